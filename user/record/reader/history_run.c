// SPDX-License-Identifier: GPL-2.0-only
/* history_run.c: reads the "run" event: the plan, and all names that later events may use. */
#include "record/reader/history_reader.h"

#include <string.h>

#define WINDOW_MAX 1000000 /* for one fault, as with flapping in milliseconds over hours */

static void strings(struct line_reader *rd, const json_t *o, const char *key,
		    struct history_names *ret)
{
	const json_t *a = line__array(rd, o, key, OPTIONAL), *s;
	size_t i;

	json_array_foreach(a, i, s) {
		if (!json_is_string(s))
			line__bad(rd, "`%s`[%zu]: expected a string", key, i);
		*ARRAY_ADD(ret->v, ret->n) = line__keep(rd, json_string_value(s));
	}
}

static void node_list(struct line_reader *rd, const json_t *a, struct history_nodes *ret)
{
	const json_t *s;
	size_t i;

	json_array_foreach(a, i, s)
		*ARRAY_ADD(ret->v, ret->n) = line__known(rd, &rd->nodes, json_string_value(s));
}

static void windows(struct line_reader *rd, const json_t *o, struct history_fault *f)
{
	const json_t *a = line__array(rd, o, "windows", OPTIONAL), *w;
	size_t i;

	if (json_array_size(a) > WINDOW_MAX)
		line__bad(rd, "`windows`: more than %d", WINDOW_MAX);
	json_array_foreach(a, i, w) {
		int64_t t[2];

		if (!line__pair(w, -HISTORY_T_MAX, HISTORY_T_MAX, t))
			line__bad(rd, "`windows`[%zu]: expected [start_ns, end_ns]", i);
		*ARRAY_ADD(f->windows.v, f->windows.n) = (struct window){t[0], t[1]};
	}
}

static void edges(struct line_reader *rd, const json_t *o, struct history_fault *f)
{
	const json_t *a = line__array(rd, o, "edges", OPTIONAL), *e;
	size_t i;

	json_array_foreach(a, i, e) {
		struct history_edge *edge = ARRAY_ADD(f->edges, f->n_edges);

		if (json_array_size(e) != 2)
			line__bad(rd, "`edges`[%zu]: expected [from, to]", i);
		edge->from = line__end(rd, json_array_get(e, 0));
		edge->to = line__end(rd, json_array_get(e, 1));
	}
}

static void sides(struct line_reader *rd, const json_t *o, struct history_fault *f)
{
	const json_t *a = line__array(rd, o, "sides", OPTIONAL), *s;
	size_t i;

	json_array_foreach(a, i, s) {
		if (!json_is_array(s))
			line__bad(rd, "`sides`[%zu]: expected an array", i);
		node_list(rd, s, ARRAY_ADD(f->sides, f->n_sides));
	}
}

static void fault(struct line_reader *rd, const json_t *o)
{
	struct history_fault *f = ARRAY_ADD(rd->h->faults, rd->h->n_faults);

	f->name = line__string(rd, o, "name", REQUIRED);
	line__declare(rd, &rd->faults, f->name);
	f->mechanism = line__string(rd, o, "mechanism", OPTIONAL);
	strings(rd, o, "parts", &f->types);
	windows(rd, o, f);
	edges(rd, o, f);
	sides(rd, o, f);
	f->waits_for = line__string(rd, o, "waits_for", OPTIONAL);
	f->written_as = line__string(rd, o, "written_as", OPTIONAL);
	node_list(rd, json_object_get(o, "processes_of"), &f->processes_of);
	for (size_t p = 0; p < f->types.n && !rd->err->code; p++)
		f->partition |= !strcmp(f->types.v[p], "partition");
}

static void resource(struct line_reader *rd, const json_t *o)
{
	struct history_resource *x = ARRAY_ADD(rd->h->resources, rd->h->n_resources);

	x->name = line__string(rd, o, "resource", REQUIRED);
	line__declare(rd, &rd->resources, x->name);
	x->system = line__string(rd, o, "system", REQUIRED);
	node_list(rd, line__array(rd, o, "nodes", REQUIRED), &x->nodes);
	x->every_ns = line__int(rd, o, "every_ns", REQUIRED, 1, HISTORY_T_MAX / 10);
}

static void workload(struct line_reader *rd, const json_t *o)
{
	struct history_workload *x = ARRAY_ADD(rd->h->workloads, rd->h->n_workloads);
	const char *mode;

	x->name = line__string(rd, o, "name", REQUIRED);
	line__declare(rd, &rd->workloads, x->name);
	x->system = line__string(rd, o, "system", REQUIRED);
	x->check = line__string(rd, o, "check", REQUIRED);
	x->is_set = x->check && !strcmp(x->check, "set");
	x->ordered = line__bool(rd, o, "ordered", OPTIONAL);
	node_list(rd, line__array(rd, o, "nodes", REQUIRED), &x->nodes);
	x->clients = line__count(rd, o, "clients", OPTIONAL);
	x->timeout_ns = line__time(rd, o, "timeout_ns", OPTIONAL);
	x->rate_per_s = line__number(rd, o, "rate_per_s");
	x->reads = line__number(rd, o, "reads");
	mode = line__string(rd, o, "mode", OPTIONAL);
	x->closed = mode && !strcmp(mode, "closed");
	x->target = line__node(rd, o, "target");
	x->retry = line__string(rd, line__object(rd, o, "retry"), "policy", OPTIONAL);
}

static void probe(struct line_reader *rd, const json_t *o)
{
	struct history_probe *x = ARRAY_ADD(rd->h->probes, rd->h->n_probes);

	x->name = line__string(rd, o, "name", REQUIRED);
	line__declare(rd, &rd->probes, x->name);
	node_list(rd, line__array(rd, o, "nodes", REQUIRED), &x->nodes);
	x->failures = line__int(rd, o, "failures", REQUIRED, 1, HISTORY_N_MAX);
	x->successes = line__int(rd, o, "successes", REQUIRED, 0, HISTORY_N_MAX);
	x->until_ns = line__time(rd, o, "until_ns", REQUIRED);
}

/* Read an array of objects. @one reads one of them. */
static void list(struct line_reader *rd, const json_t *o, const char *key,
		 void (*one)(struct line_reader *rd, const json_t *o))
{
	const json_t *a = line__array(rd, o, key, OPTIONAL), *x;
	size_t i;

	json_array_foreach(a, i, x) {
		line__element(rd, x, key, i);
		one(rd, x);
	}
}

void line__run(struct line_reader *rd, const json_t *o)
{
	struct history *h = rd->h;
	const json_t *seed = json_object_get(o, "seed");
	int64_t version = line__int(rd, o, "version", REQUIRED, 1, INT32_MAX);

	if (version > 1)
		line__bad(
			rd,
			"the record is of version %d, written by a newer chaos; this one reads version 1",
			(int)version);
	h->name = line__string(rd, o, "name", REQUIRED);
	h->description = line__string(rd, o, "description", OPTIONAL);
	h->run_id = line__string(rd, o, "run_id", OPTIONAL);
	h->kernel = line__string(rd, o, "kernel", OPTIONAL);
	h->tool = line__string(rd, o, "tool", OPTIONAL);
	h->mechanism = line__string(rd, o, "mechanism", OPTIONAL);
	h->duration_ns = line__int(rd, o, "duration_ns", REQUIRED, 0, HISTORY_T_MAX);
	h->start_realtime_ns = line__int(rd, o, "start_realtime_ns", OPTIONAL, 0, INT64_MAX);
	h->start_monotonic_ns =
		line__int(rd, o, "start_monotonic_ns", OPTIONAL, -INT64_MAX, INT64_MAX);
	h->traffic_bin_ns = line__int(rd, o, "traffic_bin_ns", REQUIRED, 1, HISTORY_T_MAX);
	if (seed && !json_is_integer(seed) && !json_is_null(seed))
		line__bad(rd, "`seed`: expected an integer");
	h->seed = seed ? json_incref((json_t *)seed) : json_null();
	strings(rd, o, "nodes", &h->nodes);
	for (size_t i = 0; i < h->nodes.n; i++)
		line__declare(rd, &rd->nodes, h->nodes.v[i]);
	line__places(rd, o);
	line__cluster(rd, o);
	strings(rd, o, "expect", &h->expect);
	strings(rd, o, "allow", &h->allow);
	h->no_server_exits = !json_object_get(o, "allow"); /* both came in the same version */
	strings(rd, o, "exempt", &h->exempt);
	list(rd, o, "faults", fault);
	list(rd, o, "resources", resource);
	list(rd, o, "probes", probe);
	list(rd, o, "workloads", workload);
}
