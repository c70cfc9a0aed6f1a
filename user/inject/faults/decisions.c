// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/decisions.h"
#include "lib/array.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <string.h>

void decisions__add(struct decisions *d, struct role_change change, int64_t forget_ns)
{
	size_t old = 0;

	*ARRAY_ADD(d->changes, d->n_changes) = change;
	while (old + 1 < d->n_changes && d->changes[old + 1].t_ns < forget_ns)
		old++;
	d->n_changes -= old;
	memmove(d->changes, d->changes + old, d->n_changes * sizeof(*d->changes));
}

const struct role_change *decisions__held(const struct decisions *d, size_t window, int64_t now)
{
	for (size_t i = d->n_changes; i--;)
		if (d->changes[i].window == window && d->changes[i].t_ns <= now)
			return d->changes[i].held ? &d->changes[i] : NULL;
	return NULL;
}

int64_t decisions__next(const struct decisions *d, int64_t now)
{
	for (size_t i = 0; i < d->n_changes; i++)
		if (d->changes[i].t_ns > now)
			return d->changes[i].t_ns;
	return INT64_MAX;
}

json_t *decisions__json(const struct decisions *d)
{
	json_t *o = json_object(), *changes = d->n_changes ? json_array() : NULL;

	if (d->trigger == TRIGGER_OCCURRED)
		json_object_set_new(o, "start_ns", json_integer(d->start_ns));
	if (d->trigger == TRIGGER_SKIPPED)
		json_object_set_new(o, "skipped", json_true());
	for (size_t i = 0; i < d->n_changes; i++)
		json_array_append_new(
			changes, json_pack("[I,I,b]", (json_int_t)d->changes[i].window,
					   (json_int_t)d->changes[i].t_ns, d->changes[i].held));
	if (changes)
		json_object_set_new(o, "changes", changes);
	return o;
}

void decisions__parse(struct decisions *d, const json_t *json, int64_t duration_ns)
{
	const int64_t start_ns = json__integer(json, "start_ns", -1);
	json_int_t window, t_ns;
	json_t *x;
	size_t i;
	int held;

	d->trigger = json_object_get(json, "skipped") ? TRIGGER_SKIPPED
		     : start_ns >= 0		      ? TRIGGER_OCCURRED
						      : TRIGGER_PENDING;
	d->start_ns = CLAMP(start_ns, 0, duration_ns);
	d->n_changes = 0;
	json_array_foreach(json_object_get(json, "changes"), i, x)
		if (!json_unpack(x, "[I,I,b]", &window, &t_ns, &held))
			*ARRAY_ADD(d->changes, d->n_changes) = (struct role_change){
				(size_t)window, CLAMP((int64_t)t_ns, 0, duration_ns), held};
}
