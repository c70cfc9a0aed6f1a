// SPDX-License-Identifier: GPL-2.0-only
/* excludes.c: decides which selector each --not applies to, by what they currently match. */
#include "cli/inject/experiment.h"
#include "inject/discover/discover.h"
#include "spec/experiment/experiment.h"
#include "lib/cleanup.h"

static bool same_prefix(const uint8_t *a, const uint8_t *b, unsigned int bits)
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

static bool matches_intersect(const struct snapshot *s, const struct selector_query *a,
			      const struct selector_query *b)
{
	struct discover_match of_a = {0}, of_b = {0};
	struct error err = {0};
	bool found = true;

	/* If @a itself is invalid, the error is reported when the side is resolved. */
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
 * True if @part can select a subset of the processes of @selector, such as user:root after
 * unit:app. The --not then stays with this side, even if no such process exists now. Two values of
 * the same key, such as two program names, do not narrow each other.
 */
static bool narrows(const struct selector_query *selector, const struct selector_query *part)
{
	if (part->kind != SELECTOR_PROCESS || part->pid || selector->kind == SELECTOR_CIDR)
		return false;
	if (selector->kind != SELECTOR_PROCESS)
		return true;
	return !selector->pid && !(selector->comm && part->comm) && !(selector->exe && part->exe) &&
	       !(selector->args && part->args) && !(selector->user && part->user);
}

/* True if @selector and @part have targets in common, or if that is unknown, as for DNS names. */
static bool overlaps(const struct snapshot *s, const char *selector, const char *part)
{
	struct selector a = {0}, b = {0};
	struct error err = {0};
	bool found = true;

	if (!selector__parse_short(selector, &a, &err) && !selector__parse_short(part, &b, &err) &&
	    a.query && b.query) {
		const struct selector_query *x = a.query, *y = b.query;

		/* What runs on another machine is not known here, so any local selector narrows it. */
		if (a.ssh || b.ssh)
			found = !b.ssh && !a.whole_machine && y->kind != SELECTOR_CIDR;
		else if (x->kind == SELECTOR_CIDR && y->kind == SELECTOR_CIDR)
			found = x->family == y->family &&
				same_prefix(x->addr, y->addr,
					    x->prefixlen < y->prefixlen ? x->prefixlen
									: y->prefixlen);
		else
			found = narrows(x, y) || matches_intersect(s, x, y);
	}
	selector__reset(&a);
	selector__reset(&b);
	return found;
}

/* Find the selector in @side that overlaps @text, or return NULL. */
static struct inject_selector *find_overlapping(const struct snapshot *s, struct inject_side *side,
						const char *text)
{
	for (size_t i = 0; i < side->n; i++)
		if (overlaps(s, side->v[i].text, text))
			return &side->v[i];
	return NULL;
}

static int assign_excludes(struct inject_spec *spec, const struct snapshot *s,
			   struct inject_side *side, struct inject_side *other, struct error *err)
{
	for (size_t i = 0; i < side->n; i++) {
		struct inject_selector *selector = &side->v[i], *to;
		size_t n = selector->n_excludes;

		selector->n_excludes = 0;
		for (size_t k = 0; k < n; k++) {
			const char *text = selector->excludes[k];

			to = overlaps(s, selector->text, text) ? selector
							       : find_overlapping(s, side, text);
			if (!to)
				to = other->n ? find_overlapping(s, other, text) : &spec->except;
			if (!to && !strncmp(text, "ssh:", strlen("ssh:")))
				return err__set(
					err, -EINVAL,
					"--not %.64s cannot narrow a side; expected the selector without `ssh:HOST/`, or the address of the machine",
					text);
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

static size_t count_excludes(const struct inject_side *side)
{
	size_t n = 0;

	for (size_t i = 0; i < side->n; i++)
		n += side->v[i].n_excludes;
	return n;
}

int inject_spec__assign_excludes(struct inject_spec *spec, struct error *err)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct inject_side none = {0};
	int r;

	if (!count_excludes(&spec->isolate) && !count_excludes(&spec->from) &&
	    !count_excludes(&spec->to))
		return 0;
	r = snapshot__take("", &s, err);
	if (r)
		return r;
	snapshot__load(&s, SNAPSHOT_LINKS);
	r = assign_excludes(spec, &s, &spec->isolate, &none, err);
	if (r)
		return r;
	r = assign_excludes(spec, &s, &spec->from, &spec->to, err);
	if (r)
		return r;
	return assign_excludes(spec, &s, &spec->to, &spec->from, err);
}
