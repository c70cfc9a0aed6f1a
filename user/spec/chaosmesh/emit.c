// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "lib/clock.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

json_t *chaosmesh__percent_json(double percent)
{
	char text[40];
	size_t n;

	/* Enough digits for handwritten values, but not the rounding error of a double. */
	snprintf(text, sizeof(text), "%.15f", percent);
	for (n = strlen(text); text[n - 1] == '0'; n--)
		;
	n -= text[n - 1] == '.';
	return json_sprintf("%.*s%%", (int)n, text);
}

json_t *chaosmesh__duration_json(int64_t ns)
{
	static const struct {
		int64_t ns;
		const char *name;
	} units[] = {{3600 * NS_PER_S, "h"}, {60 * NS_PER_S, "m"}, {NS_PER_S, "s"},
		     {NS_PER_MS, "ms"},	     {NS_PER_US, "us"},	   {1, "ns"}};
	size_t i = ns ? 0 : 2;

	while (ns % units[i].ns)
		i++;
	return json_sprintf("%" PRId64 "%s", ns / units[i].ns, units[i].name);
}

static bool has_name(const struct yaml_node *list, const char *name)
{
	for (size_t i = 0; i < list->n; i++) {
		const struct yaml_node *other = yaml__get(list->items[i], "name");

		if (other && !strcmp(other->text, name))
			return true;
	}
	return false;
}

void chaosmesh__unique_name(const struct yaml_node *list, const char *name, char ret[64])
{
	snprintf(ret, 64, "%.63s", name);
	for (unsigned int k = 2; has_name(list, ret); k++)
		snprintf(ret, 64, "%.50s-%u", name, k);
}

json_t *chaosmesh_output__new_fault(const struct chaosmesh_output *out,
				    const struct chaosmesh_fault *c, const char *suffix,
				    const struct chaosmesh_timing *t)
{
	json_t *f = json_object(),
	       *at = t->at_ns || !t->step ? chaosmesh__duration_json(t->at_ns) : NULL, *after;
	char name[64], unique[64];

	snprintf(name, sizeof(name), "%.*s%s", (int)(sizeof(name) - 1 - strlen(suffix)),
		 c->name ? c->name : "", suffix);
	/* Different objects may have the same name. Truncation may split a UTF-8 character. */
	if (has_name(out->faults, name))
		snprintf(name, sizeof(name), "%.32s-%zu%s", c->name ?: "", out->faults->n + 1,
			 suffix);
	chaosmesh__unique_name(out->faults, name, unique);
	if (c->name)
		json_object_set_new(f, "name", json_string_nocheck(unique));
	if (t->step) {
		after = json_object();
		json_object_set_new(after, "step", json_string_nocheck(t->step));
		json_object_set_new(after, "wait", at);
		json_object_set_new(f, "after", after);
	} else {
		json_object_set_new(f, "at", at);
	}
	json_object_set_new(f, "for", t->for_ns ? chaosmesh__duration_json(t->for_ns) : NULL);
	json_object_set_new(f, "every", t->every_ns ? chaosmesh__duration_json(t->every_ns) : NULL);
	json_object_set_new(f, "times", t->times ? json_integer(t->times) : NULL);
	return f;
}

void chaosmesh_output__add_fault(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
				 json_t *fault)
{
	yaml__add(out->faults, yaml__from_json(out->y, c->pos, fault));
}
