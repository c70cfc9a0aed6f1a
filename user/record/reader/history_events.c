// SPDX-License-Identifier: GPL-2.0-only
/* history_events.c: reads every type of event except "run". */
#include "record/reader/history_reader.h"
#include "lib/compare.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

static const char *const role_names[] = {
	[ROLE_NONE] = "none",	  [ROLE_FOLLOWER] = "follower", [ROLE_CANDIDATE] = "candidate",
	[ROLE_LEADER] = "leader", [ROLE_ERROR] = "error",
};

const char *role__name(enum role r)
{
	return role_names[r];
}

static void phase(struct line_reader *rd, const json_t *o)
{
	struct history_phase *p = ARRAY_ADD(rd->h->phases, rd->h->n_phases);

	p->t_ns = rd->t_ns;
	p->phase = line__string(rd, o, "phase", REQUIRED);
}

static void node(struct line_reader *rd, const json_t *o)
{
	struct history_node_event *e = ARRAY_ADD(rd->h->node_events, rd->h->n_node_events);

	e->t_ns = rd->t_ns;
	e->node = line__name(rd, &rd->nodes, o, "node");
	e->event = line__string(rd, o, "event", REQUIRED);
	e->command = line__string(rd, o, "command", OPTIONAL);
	e->status = line__string(rd, o, "status", OPTIONAL);
}

/* A server that ended during the run. Its status has the same words as in the event "node". */
static void server_exit(struct line_reader *rd, const json_t *o)
{
	struct history_node_event *e = ARRAY_ADD(rd->h->node_events, rd->h->n_node_events);
	char status[40];

	e->t_ns = rd->t_ns;
	e->event = "server_exit";
	e->node = line__name(rd, &rd->nodes, o, "node");
	e->command = line__string(rd, o, "command", OPTIONAL);
	e->output_tail = line__string(rd, o, "last", OPTIONAL);
	e->fault = line__string(rd, o, "fault", OPTIONAL);
	e->status = line__string(rd, o, "signal", OPTIONAL);
	snprintf(status, sizeof(status), "exit status %d", line__small(rd, o, "status", 255));
	if (!e->status)
		e->status = line__keep(rd, status);
}

static void cleared(struct line_reader *rd, const json_t *o, struct history_fault_event *e)
{
	const json_t *hits = line__object(rd, o, "hits"), *edges, *x;
	size_t i;

	for (i = 0; i < HITS; i++)
		e->hits[i] = line__count(rd, hits, hit_names[i], OPTIONAL);
	edges = line__array(rd, o, "edges", OPTIONAL);
	json_array_foreach(edges, i, x) {
		struct history_edge_hits *to = ARRAY_ADD(e->edges, e->n_edges);

		if (!json_is_object(x))
			line__bad(rd, "`edges`: expected objects");
		to->edge.from = line__end(rd, json_object_get(x, "from"));
		to->edge.to = line__end(rd, json_object_get(x, "to"));
		to->matched = line__count(rd, x, "matched", OPTIONAL);
		to->matched_bytes = line__count(rd, x, "matched_bytes", OPTIONAL);
		to->dropped = line__count(rd, x, "dropped", OPTIONAL);
		to->first_hit_ns = line__time(rd, x, "first_hit_ns", OPTIONAL);
		to->last_hit_ns = line__time(rd, x, "last_hit_ns", OPTIONAL);
	}
}

static void fault(struct line_reader *rd, const json_t *o)
{
	static const char *const events[] = {
		[FAULT_ARMED] = "armed",
		[FAULT_FIRST_HIT] = "first_hit",
		[FAULT_CLEARED] = "cleared",
	};
	struct history_fault_event *e = ARRAY_ADD(rd->h->fault_events, rd->h->n_fault_events);

	e->t_ns = rd->t_ns;
	for (size_t i = 0; i < HITS; i++)
		e->hits[i] = HISTORY_NONE;
	e->fault = line__name(rd, &rd->faults, o, "fault");
	e->occurrence = line__count(rd, o, "occurrence", REQUIRED);
	e->event = (enum fault_event)line__word(rd, o, "event", events, ARRAY_SIZE(events));
	if (e->event == FAULT_CLEARED)
		cleared(rd, o, e);
}

static void role(struct line_reader *rd, const json_t *o)
{
	struct history_role *x = ARRAY_ADD(rd->h->roles, rd->h->n_roles);

	x->resource = line__name(rd, &rd->resources, o, "resource");
	x->node = line__name(rd, &rd->nodes, o, "node");
	x->host = line__host(rd, o);
	x->role = (enum role)line__word(rd, o, "role", role_names, ARRAY_SIZE(role_names));
	x->send_ns = line__time(rd, o, "send_ns", REQUIRED);
	x->recv_ns = line__time(rd, o, "recv_ns", REQUIRED);
	x->claim = line__bool(rd, o, "claim", OPTIONAL) && x->role != ROLE_ERROR;
	x->epoch = line__int(rd, o, "epoch", OPTIONAL, INT64_MIN + 1, INT64_MAX);
	x->leader = line__string(rd, o, "leader", OPTIONAL);
	x->error = line__string(rd, o, "error", OPTIONAL);
	if (x->recv_ns < x->send_ns)
		line__bad(rd, "`recv_ns` is before `send_ns`");
}

/* Operations that always have a value, whatever their outcome. */
static bool has_value(enum op_verb v)
{
	return v == VERB_ADD || v == VERB_WRITE || v == VERB_CAS || v == VERB_PUSH ||
	       v == VERB_ACQUIRE || v == VERB_RELEASE || v == VERB_USE;
}

/* The operations that each check allows: a register has no push, for example. */
static bool belongs(const struct history_workload *w, enum op_verb v)
{
	static const struct {
		const char *check;
		unsigned int verbs;
	} has[] = {
		{"set", 1u << VERB_ADD | 1u << VERB_READ},
		{"register", 1u << VERB_WRITE | 1u << VERB_READ},
		{"cas", 1u << VERB_CAS | 1u << VERB_WRITE | 1u << VERB_READ},
		{"counter", 1u << VERB_INC | 1u << VERB_READ},
		{"queue", 1u << VERB_PUSH | 1u << VERB_POP},
		{"lock", 1u << VERB_ACQUIRE | 1u << VERB_RELEASE | 1u << VERB_USE},
		{"none", 1u << VERB_REQUEST},
	};

	for (size_t i = 0; i < ARRAY_SIZE(has); i++)
		if (!strcmp(w->check, has[i].check))
			return has[i].verbs >> v & 1;
	/* a record of an earlier version */
	return v == VERB_ADD || v == VERB_READ;
}

static void op_what(struct line_reader *rd, const json_t *o, struct history_op *x)
{
	static const char *const verbs[VERB_COUNT] = {
		[VERB_ADD] = "add",	    [VERB_READ] = "read",	[VERB_WRITE] = "write",
		[VERB_CAS] = "cas",	    [VERB_INC] = "inc",		[VERB_PUSH] = "push",
		[VERB_POP] = "pop",	    [VERB_ACQUIRE] = "acquire", [VERB_RELEASE] = "release",
		[VERB_REQUEST] = "request", [VERB_USE] = "use",
	};
	static const char *const more[VERB_COUNT] = {[VERB_CAS] = "expect", [VERB_USE] = "place"};

	x->verb = (enum op_verb)line__word(rd, o, "op", verbs, ARRAY_SIZE(verbs));
	x->kind = x->verb == VERB_READ ? OP_READ : x->verb == VERB_REQUEST ? OP_REQUEST : OP_ADD;
	if (!rd->err->code && !belongs(&rd->h->workloads[x->workload], x->verb))
		line__bad(rd, "`op`: a %s has no %s", rd->h->workloads[x->workload].check,
			  verbs[x->verb]);
	x->value = line__int(rd, o, "value", has_value(x->verb) ? REQUIRED : OPTIONAL,
			     -HISTORY_N_MAX, HISTORY_N_MAX);
	x->aux =
		line__int(rd, o, more[x->verb] ?: "token", OPTIONAL, -HISTORY_N_MAX, HISTORY_N_MAX);
	x->lease_ns = line__int(rd, o, "lease_ns", OPTIONAL, 0, HISTORY_T_MAX / 2);
}

static void op(struct line_reader *rd, const json_t *o)
{
	static const char *const outcomes[] = {
		[OP_OK] = "ok", [OP_FAIL] = "fail", [OP_UNKNOWN] = "unknown"};
	struct history_op x;

	memset(&x, 0, sizeof(x)); /* also its padding, see history_ops.c */
	x.workload = line__name(rd, &rd->workloads, o, "workload");
	x.client = (int)line__int(rd, o, "client", REQUIRED, 0, INT_MAX);
	x.node = line__name(rd, &rd->nodes, o, "node");
	x.host = line__host(rd, o);
	x.outcome = (enum op_outcome)line__word(rd, o, "outcome", outcomes, ARRAY_SIZE(outcomes));
	op_what(rd, o, &x);
	x.intended_ns = line__time(rd, o, "intended_ns", REQUIRED);
	x.invoke_ns = line__time(rd, o, "invoke_ns", OPTIONAL);
	x.return_ns = line__time(rd, o, "return_ns", OPTIONAL);
	x.found = line__bool(rd, o, "found", OPTIONAL);
	x.error = line__string(rd, o, "error", OPTIONAL);
	if (x.return_ns == HISTORY_NONE)
		x.return_ns = rd->t_ns;
	if (x.invoke_ns != HISTORY_NONE && x.return_ns < x.invoke_ns)
		line__bad(rd, "it returned before it was invoked");
	if (x.outcome == OP_OK && x.invoke_ns == HISTORY_NONE)
		line__bad(rd, "it succeeded without having been sent");
	intents__attempt(rd, o, &x);
	history__add(rd->h, &x);
}

ORDER_BY(by_first, struct history_range, first);

/* Sort the runs of values, and join those that overlap or touch. */
static void merge_runs(struct history_final *f)
{
	size_t n = 0;

	qsort(f->ranges, f->n_ranges, sizeof(*f->ranges), by_first);
	for (size_t i = 0; i < f->n_ranges; i++) {
		struct history_range *last = n ? &f->ranges[n - 1] : NULL, x = f->ranges[i];

		if (!last || x.first > last->last + 1)
			f->ranges[n++] = x;
		else if (x.last > last->last)
			last->last = x.last;
	}
	f->n_ranges = n;
}

static void final(struct line_reader *rd, const json_t *o)
{
	struct history_final *f = ARRAY_ADD(rd->h->finals, rd->h->n_finals);
	const json_t *values, *x;
	size_t i;

	f->t_ns = rd->t_ns;
	f->workload = line__name(rd, &rd->workloads, o, "workload");
	f->node = line__name(rd, &rd->nodes, o, "node");
	f->ok = line__bool(rd, o, "ok", REQUIRED);
	f->attempt = line__count(rd, o, "attempt", OPTIONAL);
	f->attempt = f->attempt == HISTORY_NONE ? 0 : f->attempt;
	f->error = line__string(rd, o, "error", OPTIONAL);
	values = line__array(rd, o, "values", f->ok ? REQUIRED : OPTIONAL);
	f->ranges = xcalloc(json_array_size(values) + 1, sizeof(*f->ranges));
	json_array_foreach(values, i, x) {
		int64_t run[2];

		if (line__pair(x, -HISTORY_N_MAX, HISTORY_N_MAX, run))
			f->ranges[f->n_ranges++] = (struct history_range){run[0], run[1]};
		else
			line__bad(rd, "`values`[%zu]: expected [first, last]", i);
	}
	merge_runs(f);
}

static void probe_gap(struct line_reader *rd, const json_t *o)
{
	struct history_gap *g = ARRAY_ADD(rd->h->gaps, rd->h->n_gaps);

	g->resource = line__name(rd, &rd->resources, o, "resource");
	g->node = line__name(rd, &rd->nodes, o, "node");
	g->from_ns = line__time(rd, o, "from_ns", REQUIRED);
	g->to_ns = line__time(rd, o, "to_ns", REQUIRED);
	if (g->to_ns < g->from_ns)
		line__bad(rd, "`to_ns` is before `from_ns`");
}

/* The lateness of a workload's clients. The workloads are added up. */
static void load(struct line_reader *rd, const json_t *o)
{
	const json_t *counts;

	line__name(rd, &rd->workloads, o, "workload");
	counts = line__array(rd, o, "lateness_counts", OPTIONAL);
	for (size_t i = 0; i + 1 < json_array_size(counts); i += 2) {
		const json_t *bucket = json_array_get(counts, i),
			     *count = json_array_get(counts, i + 1);
		json_int_t b = json_integer_value(bucket), n = json_integer_value(count);

		if (!json_is_integer(bucket) || !json_is_integer(count) || b < 0 ||
		    b >= HIST_BUCKETS || n < 0 || n > HISTORY_N_MAX) {
			line__bad(rd, "`lateness_counts`[%zu]: no bucket and its count", i);
			return;
		}
		if (!rd->h->lateness)
			rd->h->lateness = xcalloc(1, sizeof(*rd->h->lateness));
		hist__add_many(rd->h->lateness,
			       hist__bucket_low((size_t)b) + hist__bucket_width((size_t)b) / 2,
			       (uint64_t)n);
	}
}

static void note(struct line_reader *rd, const json_t *o)
{
	struct history_note *x = ARRAY_ADD(rd->h->notes, rd->h->n_notes);
	bool guard = !strcmp(rd->type, "guard");

	x->t_ns = rd->t_ns;
	x->level = guard ? "error" : line__string(rd, o, "level", REQUIRED);
	x->text = line__string(rd, o, "text", REQUIRED);
}

/* A role change repeats two samples that are recorded too, so only its format is checked. */
static void role_change(struct line_reader *rd, const json_t *o)
{
	line__name(rd, &rd->resources, o, "resource");
	line__name(rd, &rd->nodes, o, "node");
}

static void answer(struct line_reader *rd, const json_t *o)
{
	struct history_probe_result *a = ARRAY_ADD(rd->h->probe_results, rd->h->n_probe_results);

	a->t_ns = rd->t_ns;
	a->probe = line__name(rd, &rd->probes, o, "probe");
	a->node = line__node(rd, o, "node");
	a->error = line__string(rd, o, "error",
				line__bool(rd, o, "good", REQUIRED) ? OPTIONAL : REQUIRED);
}

static void left_out(struct line_reader *rd, const json_t *o)
{
	int fault = line__name(rd, &rd->faults, o, "fault");

	if (!rd->err->code)
		rd->h->faults[fault].skipped = true;
}

/* When the run began, nobody knew how long this probe would ask. */
static void probe_until(struct line_reader *rd, const json_t *o)
{
	int probe = line__name(rd, &rd->probes, o, "probe");
	int64_t until_ns = line__time(rd, o, "until_ns", REQUIRED);

	if (!rd->err->code)
		rd->h->probes[probe].until_ns = until_ns;
}

static void end(struct line_reader *rd, const json_t *o)
{
	struct history_end *e = &rd->h->end;
	const json_t *rec;

	e->present = true;
	e->t_ns = rd->t_ns;
	e->status = line__string(rd, o, "status", REQUIRED);
	e->reason = line__string(rd, o, "reason", OPTIONAL);
	e->restored = line__bool(rd, o, "restored", OPTIONAL);
	rec = line__object(rd, o, "recorder");
	e->events = line__count(rd, rec, "events", OPTIONAL);
	e->lost_events = line__count(rd, rec, "lost_events", OPTIONAL);
	e->probe_gaps = line__count(rd, rec, "probe_gaps", OPTIONAL);
	e->late_bins = line__count(rd, rec, "late_bins", OPTIONAL);
	e->unnamed_flows = line__count(rd, rec, "unnamed_flows", OPTIONAL);
	e->held_up_ns = line__count(rd, rec, "held_up_ns", OPTIONAL);
}

/* Members are recorded for people who read the file. Nothing is computed from them. */
static void member(struct line_reader *rd, const json_t *o)
{
	static const char *const events[] = {"joined", "left"};

	line__name(rd, &rd->nodes, o, "endpoint");
	line__word(rd, o, "event", events, ARRAY_SIZE(events));
}

static const struct {
	const char *type;
	void (*read)(struct line_reader *rd, const json_t *o);
} types[] = {
	/* most frequent first */
	{"op", op},
	{"role", role},
	{"bins", line__bins},
	{"traffic", line__traffic},
	{"listen", line__listen},
	{"role_change", role_change},
	{"fault", fault},
	{"phase", phase},
	{"node", node},
	{"server_exit", server_exit},
	{"final", final},
	{"probe", answer},
	{"probe_gap", probe_gap},
	{"probe_until", probe_until},
	{"left_out", left_out},
	{"vrrp_sender", line__vrrp_sender},
	{"garp", line__garp},
	{"drops", line__drops},
	{"resets", line__resets},
	{"note", note},
	{"member", member},
	{"place", line__place},
	{"load", load},
	{"guard", note},
	{"end", end},
};

void line__event(struct line_reader *rd, const json_t *o)
{
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (!strcmp(rd->type, types[i].type)) {
			types[i].read(rd, o);
			return;
		}
	line__bad(rd, "no such event");
}
