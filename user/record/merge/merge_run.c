// SPDX-License-Identifier: GPL-2.0-only
/* merge_run.c: writes the merged run event and the merged end event. */
#include "record/merge/merge_internal.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "lib/json.h"

#include <string.h>

/* --- one member from the run events of all parts ---------------------------------------------- */

/* A member of the run event itself, or of the element of @list whose @key is @name. */
struct thing {
	const char *list, *key, *name;
};

static const json_t *element(const json_t *array, const char *key, const char *name)
{
	const json_t *x;
	size_t i;

	json_array_foreach(array, i, x)
		if (!strcmp(json__text(x, key, ""), name))
			return x;
	return NULL;
}

static json_t *member_of(const struct part *p, const struct thing *t, const char *member)
{
	const json_t *o = p->run;

	if (t)
		o = element(json_object_get(o, t->list), t->key, t->name);
	return json_object_get(o, member);
}

/* Add @name to @seen. False: it is there already, or NULL. */
static bool is_new(json_t *seen, const char *name)
{
	return name && !json_object_get(seen, name) &&
	       !json_object_set_new(seen, name, json_true());
}

/* All elements that the arrays of the parts have, each once. */
static json_t *united(const struct merge *m, const struct thing *t, const char *member)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array(), *x;
	size_t k;

	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(member_of(&m->parts[i], t, member), k, x) {
			_cleanup_free_ char *text = json_dumps(x, JSON_COMPACT | JSON_ENCODE_ANY);

			if (is_new(seen, text))
				json_array_append(all, x);
		}
	return all;
}

/* All different texts of the parts, as "6.1.0 x86_64, 5.10.0 x86_64"; null if there is none. */
static json_t *listed(const struct merge *m, const struct thing *t, const char *member)
{
	_cleanup_(cleanup_text) struct text all = {0};
	json_auto_t *seen = json_object();

	for (size_t i = 0; i < m->n; i++) {
		const char *s = json_string_value(member_of(&m->parts[i], t, member));

		if (is_new(seen, s))
			text__add(&all, "%s%s", all.n ? ", " : "", s);
	}
	return all.n ? json_string(all.v) : json_null();
}

/* The longest array: a node that joined late may have left out the past. */
static json_t *longest(const struct merge *m, const struct thing *t, const char *member)
{
	json_t *best = NULL;

	for (size_t i = 0; i < m->n; i++) {
		json_t *v = member_of(&m->parts[i], t, member);

		if (!best || json_array_size(v) > json_array_size(best))
			best = v;
	}
	return best ? json_incref(best) : json_array();
}

/* All elements of @list in any part, each name once. The first part that has a name counts. */
static json_t *all_of(const struct merge *m, const char *list, const char *key)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array(), *x;
	size_t k;

	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(json_object_get(m->parts[i].run, list), k, x)
			if (is_new(seen, json__text(x, key, NULL)))
				json_array_append_new(all, json_deep_copy(x));
	return all;
}

static struct thing thing_of(const char *list, const char *key, const json_t *x)
{
	return (struct thing){list, key, json__text(x, key, NULL)};
}

/* --- the run event ---------------------------------------------------------------------------- */

static json_t *faults(struct merge *m)
{
	json_t *all = all_of(m, "faults", "name"), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		struct thing t = thing_of("faults", "name", x);

		json_object_set_new(x, "windows", longest(m, &t, "windows"));
		json_object_set_new(x, "edges", united(m, &t, "edges"));
		json_object_set_new(x, "sides", longest(m, &t, "sides"));
		json_object_set_new(x, "mechanism", listed(m, &t, "mechanism"));
	}
	return all;
}

static json_t *with_nodes(const struct merge *m, const char *list, const char *key)
{
	json_t *all = all_of(m, list, key), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		struct thing t = thing_of(list, key, x);

		json_object_set_new(x, "nodes", united(m, &t, "nodes"));
	}
	return all;
}

static json_t *time_or_null(int64_t ns)
{
	return ns == RECORD_CLOCK_UNKNOWN ? json_null() : json_integer(ns);
}

/* Each place once. It is `here` if any node has it; its events tell which one. */
static json_t *places(const struct merge *m)
{
	json_t *all = all_of(m, "places", "place"), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		const char *name = json__text(x, "place", NULL);

		json_object_set_new(x, "here", json_boolean(json_object_get(m->anywhere, name)));
	}
	return all;
}

static json_t *segment(const struct part *p)
{
	return json_pack("{s:I,s:I,s:O?,s:O*}", "from_ns", (json_int_t)p->from_ns, "to_ns",
			 (json_int_t)p->last_ns, "status", json_object_get(p->end, "status"),
			 "took_over", json_object_get(p->run, "took_over"));
}

static json_t *cluster(const struct merge *m)
{
	json_t *nodes = json_array(), *segments = NULL;

	for (size_t i = 0; i < m->n; i++) {
		const struct part *p = &m->parts[i];
		const json_t *run = p->run;

		if (!p->segment) {
			segments = json_array();
			json_array_append_new(
				nodes,
				json_pack("{s:s,s:O?,s:O?,s:O?,s:o,s:o,s:o}", "node", p->node,
					  "kernel", json_object_get(run, "kernel"), "mechanism",
					  json_object_get(run, "mechanism"), "run_id",
					  json_object_get(run, "run_id"), "clock_offset_ns",
					  time_or_null(p->clock_offset_ns), "clock_epsilon_ns",
					  time_or_null(p->clock_epsilon_ns), "segments", segments));
		}
		json_array_append_new(segments, segment(p));
	}
	return json_pack("{s:o,s:o}", "nodes", nodes, "missing",
			 m->missing ? json_deep_copy(m->missing) : json_array());
}

static json_t *the_same(const struct merge *m, const char *key)
{
	json_t *v = json_object_get(m->parts[0].run, key);

	for (size_t i = 1; i < m->n; i++)
		if (!json_equal(v, json_object_get(m->parts[i].run, key)))
			return json_null();
	return v ? json_incref(v) : json_null();
}

int merge__run(struct merge *m)
{
	json_t *o = json_deep_copy(m->parts[0].run);
	/* what belongs to one node only */
	static const char *const own[] = {
		"t_ns", "type", "node", "joined_ns", "clock_offset_ns", "clock_epsilon_ns"};
	static const char *const words[] = {"kernel", "tool", "mechanism"};
	static const char *const lists[] = {"nodes", "expect", "allow", "exempt"};

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		json_object_del(o, own[i]);
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		json_object_set_new(o, words[i], listed(m, NULL, words[i]));
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		json_object_set_new(o, lists[i], united(m, NULL, lists[i]));
	json_object_set_new(o, "seed", the_same(m, "seed"));
	/* null if the parts are from several machines, or from several boots */
	json_object_set_new(o, "start_monotonic_ns", the_same(m, "start_monotonic_ns"));
	json_object_set_new(o, "faults", faults(m));
	json_object_set_new(o, "resources", with_nodes(m, "resources", "resource"));
	json_object_set_new(o, "probes", with_nodes(m, "probes", "name"));
	json_object_set_new(o, "workloads", with_nodes(m, "workloads", "name"));
	if (json_object_size(m->anywhere) || json_object_get(o, "places"))
		json_object_set_new(o, "places", places(m));
	json_object_set_new(o, "cluster", cluster(m));
	return merge__emit(m, "run", 0, o);
}

/* --- the end event ---------------------------------------------------------------------------- */

/* The worst first. */
static const char *const statuses[] = {"failed", "aborted", "interrupted", "complete"};

static size_t rank(const char *status)
{
	size_t i = 0;

	while (i < ARRAY_SIZE(statuses) - 1 && strcmp(status, statuses[i]) != 0)
		i++;
	return i;
}

/* The status of a node, by its last segment. */
static const char *status_of(const struct part *p)
{
	return json__text(p->end, "status", "failed");
}

static const char *reason_of(const struct part *p)
{
	const char *s = json__text(p->end, "reason", "");

	return !p->end ? "its record has no end" : *s ? s : status_of(p);
}

/* "no record came from node n3 (why); n1: killed; n2: ..." of all nodes that are not complete. */
static json_t *reasons(const struct merge *m)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const json_t *x;
	size_t k;

	json_array_foreach(m->missing, k, x)
		text__add(&t, "%snode %s (%s)", k ? ", " : "no record came from ",
			  json__text(x, "node", ""), json__text(x, "why", ""));
	for (size_t i = 0; i < m->n; i++)
		if (m->parts[i].last_segment && strcmp(status_of(&m->parts[i]), "complete") != 0)
			text__add(&t, "%s%s: %s", t.n ? "; " : "", m->parts[i].node,
				  reason_of(&m->parts[i]));
	return json_string(t.n ? t.v : "");
}

static json_t *recorder(const struct merge *m)
{
	static const char *const keys[] = {"events",	"lost_events",	 "probe_gaps",
					   "late_bins", "unnamed_flows", "held_up_ns"};
	json_t *o = json_object();

	for (size_t k = 0; k < ARRAY_SIZE(keys); k++) {
		bool any = false, longest = !strcmp(keys[k], "held_up_ns");
		json_int_t sum = 0;

		for (size_t i = 0; i < m->n; i++) {
			const json_t *rec = json_object_get(m->parts[i].end, "recorder");
			const json_t *v = json_object_get(rec, keys[k]);
			json_int_t n = json_integer_value(v);

			/* without an end event, use the number of events that were read */
			if (!k && !json_is_integer(v))
				n = (json_int_t)m->parts[i].events;
			any |= !k || json_is_integer(v);
			if (longest)
				sum = n > sum ? n : sum;
			else if (n < 0 || __builtin_add_overflow(sum, n, &sum))
				sum = INT64_MAX / 2;
		}
		json_object_set_new(o, keys[k], any ? json_integer(sum) : json_null());
	}
	return o;
}

int merge__end(struct merge *m)
{
	size_t worst = ARRAY_SIZE(statuses) - 1;
	int64_t last = INT64_MIN;
	bool missing = json_array_size(m->missing) > 0, any = missing, restored = true;
	int r;

	for (size_t i = 0; i < m->n; i++) {
		const struct part *p = &m->parts[i];

		any |= p->end != NULL;
		last = p->last_ns > last ? p->last_ns : last;
		if (!p->last_segment)
			continue;
		if (rank(status_of(p)) < worst)
			worst = rank(status_of(p));
		/* if a process was killed, the kernel has removed its faults */
		restored &= !p->end || json_is_true(json_object_get(p->end, "restored"));
	}
	if (!any)
		return 0; /* no node has ended, so the merged record has no end either */
	/* a run of which a node's record is missing did not end well, whatever the others say */
	if (missing && worst == rank("complete"))
		worst = rank("failed");
	r = merge__emit(m, "phase", last, json_pack("{s:s}", "phase", "end"));
	return r
		       ?: merge__emit(m, "end", last,
				      json_pack("{s:s,s:o,s:b,s:o}", "status", statuses[worst],
						"reason", reasons(m), "restored", (int)restored,
						"recorder", recorder(m)));
}
