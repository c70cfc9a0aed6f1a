// SPDX-License-Identifier: GPL-2.0-only
/* inject_not.c: decides from what each --not excludes: a side, or everyone. */
#include "cli/inject.h"
#include "inject/discover/discover.h"
#include "spec/experiment/experiment.h"
#include "lib/cleanup.h"

static bool same_start(const uint8_t *a, const uint8_t *b, unsigned int bits)
{
	for (unsigned int i = 0; i < bits; i++)
		if ((a[i / 8] ^ b[i / 8]) & (0x80 >> i % 8))
			return false;
	return true;
}

static bool any_common(const uint32_t *a, size_t n_a, const uint32_t *b, size_t n_b)
{
	for (size_t i = 0, k = 0; i < n_a && k < n_b;) {
		if (a[i] == b[k])
			return true;
		if (a[i] < b[k])
			i++;
		else
			k++;
	}
	return false;
}

static bool share_something(const struct snapshot *s, const struct selector_query *a,
			    const struct selector_query *b)
{
	struct discover_match of_a = {0}, of_b = {0};
	struct error err = {0};
	bool found = true;

	/* If @a itself is wrong, this is reported when the side is used. */
	if (!discover__match(s, a, &of_a, &err))
		found = !discover__match(s, b, &of_b, &err) &&
			(any_common(of_a.processes, of_a.n_processes, of_b.processes,
				    of_b.n_processes) ||
			 (a->kind == SELECTOR_NETNS && b->kind == SELECTOR_NETNS &&
			  any_common(of_a.netns, of_a.n_netns, of_b.netns, of_b.n_netns)));
	discover_match__reset(&of_a);
	discover_match__reset(&of_b);
	return found;
}

/*
 * Does @part choose some of the processes of @side, as user:root after unit:app? Then --not stays
 * with this side, even if there are no such processes now. Two names of programs do not narrow each
 * other.
 */
static bool narrows(const struct selector_query *side, const struct selector_query *part)
{
	if (part->kind != SELECTOR_PROCESS || part->pid || side->kind == SELECTOR_CIDR)
		return false;
	if (side->kind != SELECTOR_PROCESS)
		return true;
	return !side->pid && !(side->comm && part->comm) && !(side->exe && part->exe) &&
	       !(side->args && part->args) && !(side->user && part->user);
}

/* Do @side and @part have targets in common? Also true if it is not known, as for DNS names. */
static bool has(const struct snapshot *s, const char *side, const char *part)
{
	struct selector a = {0}, b = {0};
	struct error err = {0};
	bool found = true;

	if (!selector__parse_short(side, &a, &err) && !selector__parse_short(part, &b, &err) &&
	    a.query && b.query) {
		const struct selector_query *x = a.query, *y = b.query;

		if (x->kind == SELECTOR_CIDR && y->kind == SELECTOR_CIDR)
			found = x->family == y->family &&
				same_start(x->addr, y->addr,
					   x->prefixlen < y->prefixlen ? x->prefixlen
								       : y->prefixlen);
		else
			found = narrows(x, y) || share_something(s, x, y);
	}
	selector__reset(&a);
	selector__reset(&b);
	return found;
}

/* The selector in @sides that has targets in common with @text. NULL: none. */
static struct inject_side *find_side(const struct snapshot *s, struct inject_sides *sides,
				     const char *text)
{
	for (size_t i = 0; i < sides->n; i++)
		if (has(s, sides->v[i].text, text))
			return &sides->v[i];
	return NULL;
}

static int settle(struct inject_line *l, const struct snapshot *s, struct inject_sides *sides,
		  struct inject_sides *other, struct error *err)
{
	for (size_t i = 0; i < sides->n; i++) {
		struct inject_side *side = &sides->v[i], *to;
		size_t n = side->n_excludes;

		side->n_excludes = 0;
		for (size_t k = 0; k < n; k++) {
			const char *text = side->excludes[k];

			to = has(s, side->text, text) ? side : find_side(s, sides, text);
			if (!to)
				to = other->n ? find_side(s, other, text) : &l->spared;
			if (!to)
				return err__set(
					err, -EINVAL,
					"--not %.64s excludes nothing: it is in neither side",
					text);
			if (to->n_excludes == INJECT_NOT_MAX)
				return err__set(err, -EINVAL, "--not more than %d times",
						INJECT_NOT_MAX);
			to->excludes[to->n_excludes++] = text;
		}
	}
	return 0;
}

static size_t count_excludes(const struct inject_sides *sides)
{
	size_t n = 0;

	for (size_t i = 0; i < sides->n; i++)
		n += sides->v[i].n_excludes;
	return n;
}

int inject_line__settle(struct inject_line *l, struct error *err)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct inject_sides nobody = {0};
	int r;

	if (!count_excludes(&l->isolate) && !count_excludes(&l->from) && !count_excludes(&l->to))
		return 0;
	r = snapshot__take("", &s, err);
	if (r)
		return r;
	snapshot__load(&s, SNAPSHOT_LINKS);
	r = settle(l, &s, &l->isolate, &nobody, err);
	if (!r)
		r = settle(l, &s, &l->from, &l->to, err);
	return r ?: settle(l, &s, &l->to, &l->from, err);
}
