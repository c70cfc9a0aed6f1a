// SPDX-License-Identifier: GPL-2.0-only
/*
 * merge.c: makes two passes over all files. The first collects what must be known before the first
 * line is written: names, where and how each file ends, and how many nodes armed each occurrence of
 * a fault. The second merges the lines.
 */
#include "record/merge/merge.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/algo/heap.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/str/utf8.h"
#include "record/impairment.h"
#include "record/merge/agreement.h"
#include "record/merge/combine.h"
#include "record/merge/role_audit.h"
#include "record/reader/event_parser.h"
#include "record/writer.h"

#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* One input file: its current line, and the results of the first pass. */
struct merge_segment {
	struct event_parser in;
	int64_t key; /* sort key: the greatest t_ns of its lines so far */

	json_t *run; /* the run event; NULL: there is none, and the file is skipped */
	char *node;
	char *host; /* the end of a copied line: ,"host":"NODE"} and a newline */
	size_t node_index;
	size_t seq; /* number of the segment within its node */
	bool last_segment;
	int64_t clock_offset_ns, clock_epsilon_ns; /* or RECORD_CLOCK_UNKNOWN */
	bool clock_corrected;
	int64_t from_ns, last_ns; /* of its events after the run event */
	uint64_t events;
	uint64_t queued; /* events after the run event that the second pass has read */
	json_t *end;	 /* the end event, or NULL */
	uint64_t phases; /* number of its current phase; see emit_phase() */
	/* for each fault */
	int64_t *open;	  /* the occurrence that is armed here; -1: none */
	json_t **cleared; /* the latest cleared event, or NULL */
};

/* One occurrence of a fault, over all segments. */
struct merged_occurrence {
	int64_t armed_ns, hit_ns, cleared_ns;
	/* In the current window: when the last segment armed it, and when the first cleared it. */
	struct window everywhere;
	uint32_t armed; /* segments that have armed it in the current window */
	uint32_t
		handed_over; /* those that have ended, and whose successors have yet to take it over */
	uint32_t pending;    /* how often segments have yet to clear it */
	uint32_t active;     /* segments in which it is armed now */
	const struct merge_segment *armed_by;
	/* A segment arms it more than once, as when it follows a role, so it has several windows. */
	bool repeats;
	bool armed_written, hit_written;
};

struct merged_fault {
	const char *name;
	bool on_processes;
	/* One node decides when to arm it. For other faults, a node notices itself if it is late. */
	bool conditional;
	struct agreement agreement; /* only if @conditional */
	struct merged_occurrence *v;
	size_t n;
};

struct merge {
	struct merge_segment *segments; /* sorted by node, then by time */
	size_t n;
	size_t n_nodes;
	const json_t *missing; /* {node, why} of each; may be NULL */
	const json_t *end;     /* see record__merge_coordinated() */
	json_t *index;	       /* {name: index in faults} */
	struct merged_fault *faults;
	size_t n_faults;
	json_t **node_instances; /* for each node, an object with its instances as keys */
	json_t *all_instances;	 /* {instance: its endpoint}, of all nodes */
	struct role_audit *roles;
	uint64_t phases; /* number of phases written so far */
	int phase;	 /* the last one of them, or -1 */
	FILE *out;
	struct error *err;
};

/* ---- reading lines and writing events ---- */

/* Read the next event. Returns 1, 0 at the end, or a negative errno. */
static int segment__next(struct merge_segment *seg)
{
	int r = event_parser__next(&seg->in, true);

	if (r > 0 && seg->in.t_ns > seg->key)
		seg->key = seg->in.t_ns;
	return r;
}

static int segment__rewind(struct merge_segment *seg)
{
	event_parser__rewind(&seg->in);
	seg->key = INT64_MIN;
	return segment__next(seg);
}

/* Return a string of the current event, or NULL. */
static const char *segment__string(struct merge_segment *seg, const char *key)
{
	return event__get(&seg->in, seg->in.root, key).s;
}

#define CLOCK_MAX_NS 1000000000000000LL /* bound for times in untrusted files: 12 days */

/* Return when the agent joined the run: 0 if it was there at the start, or the time is invalid. */
static int64_t joined_at(const json_t *run)
{
	int64_t t = json__integer(run, "joined_ns", 0);

	return t > 0 && t <= CLOCK_MAX_NS ? t : 0;
}

/* True if the faults of the previous segment stayed active until @seg took them over. */
static bool took_over(const struct merge_segment *seg)
{
	return json_is_true(json_object_get(seg->run, "took_over"));
}

static void segment__reset(struct merge_segment *seg, size_t n_faults)
{
	if (seg->in.f)
		fclose(seg->in.f);
	event_parser__reset(&seg->in);
	for (size_t i = 0; seg->cleared && i < n_faults; i++)
		json_decref(seg->cleared[i]);
	free(seg->cleared);
	free(seg->open);
	json_decref(seg->run);
	json_decref(seg->end);
	free(seg->node);
	free(seg->host);
}

static int check_write(const struct merge *m, bool ok)
{
	int e = errno ?: EIO;

	return ok ? 0 : err__set(m->err, -e, "cannot write the merged record: %s", strerror(e));
}

/* Write the current line with its host, otherwise unchanged. */
static int copy_line(struct merge *m, const struct merge_segment *seg)
{
	size_t len = seg->in.len - 1; /* without the closing brace */

	return check_write(m, fwrite(seg->in.text, 1, len, m->out) == len &&
				      fputs(seg->host, m->out) >= 0);
}

/* Steals the reference to @fields. @host may be NULL. */
static int emit_event_of(struct merge *m, const char *host, enum event_type type, int64_t t_ns,
			 json_t *fields)
{
	_cleanup_(event_line__reset) struct event_line line;
	int r = event_line__format(&line, type, t_ns, host, fields, m->err);

	json_decref(fields);
	if (r)
		return r;
	return check_write(m, fwrite(line.text, 1, line.len, m->out) == line.len);
}

static int emit_event(struct merge *m, enum event_type type, int64_t t_ns, json_t *fields)
{
	return emit_event_of(m, NULL, type, t_ns, fields);
}

static __attribute__((format(printf, 3, 4))) int emit_warning(struct merge *m, int64_t t_ns,
							      const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	utf8__trim(text); /* JSON needs valid UTF-8 */
	return emit_event(m, EVENT_NOTE, t_ns,
			  json_pack("{s:s,s:s}", "level", "warning", "text", text));
}

/*
 * ---- events that are copied ----
 *
 * A packet between instances on two nodes is counted by both, so only those counters of a node are
 * used that concern its own instances. A dropped packet is counted only by the node that drops it.
 */

static void add_instance(struct merge *m, const struct merge_segment *seg, const char *instance,
			 const char *endpoint)
{
	json_object_set_new(m->node_instances[seg->node_index], instance, json_true());
	json_object_set_new(m->all_instances, instance, json_string(endpoint ?: instance));
}

/* True if the instance at the @end ("client" or "server") of the event is on another node. */
static bool is_remote(const struct merge *m, struct merge_segment *seg, const char *end)
{
	const char *instance = segment__string(seg, end);

	return !json_object_get(m->node_instances[seg->node_index], instance) &&
	       json_object_get(m->all_instances, instance);
}

/* True if the field @f of the current event cannot be copied as it is. */
static bool must_change(const struct merge *m, struct merge_segment *seg,
			const struct field_spec *f)
{
	if (f->merge == MERGE_AT_CLIENT || f->merge == MERGE_AT_SERVER)
		return is_remote(m, seg, f->merge == MERGE_AT_CLIENT ? "client" : "server");
	return f->merge == MERGE_PREFIX;
}

static int copy_event(struct merge *m, struct merge_segment *seg)
{
	/* Operations and samples are too many to build a JSON tree for each. */
	json_t *o = seg->in.flat ? NULL : event__fields(&seg->in);

	for (const struct field_spec *f = event_specs[seg->in.type].fields; f->name; f++) {
		if (!must_change(m, seg, f))
			continue;
		o = o ?: event__fields(&seg->in);
		/* Messages are displayed without their "host". */
		if (f->merge == MERGE_PREFIX)
			json_object_set_new(
				o, f->name,
				json_sprintf("%s: %s", seg->node, json__text(o, f->name, "")));
		else
			json_object_del(o, f->name);
	}
	return o ? emit_event_of(m, seg->node, seg->in.type, seg->in.t_ns, o) : copy_line(m, seg);
}

/*
 * ---- fault events ----
 *
 * Every node records them; the merged record has each only once. The hits of a node count from the
 * start of its segment, so the merged hits are the sum of the latest counts in each segment.
 */

static struct merged_occurrence *find_occurrence(struct merge *m, struct merge_segment *seg,
						 size_t *ret_fault, size_t *ret_i)
{
	const json_t *index = json_object_get(m->index, segment__string(seg, "fault"));
	int64_t i = event__int(&seg->in, seg->in.root, "occurrence");
	struct merged_fault *f;

	if (!index) {
		event__error(&seg->in, "fault `%.60s` is not in the run event",
			     segment__string(seg, "fault"));
		return NULL;
	}
	*ret_fault = (size_t)json_integer_value(index);
	*ret_i = (size_t)i;
	f = &m->faults[*ret_fault];
	if (*ret_i >= f->n) {
		f->v = xreallocarray(f->v, 2 * *ret_i + 1, sizeof(*f->v));
		for (; f->n < 2 * *ret_i + 1; f->n++)
			f->v[f->n] = (struct merged_occurrence){.armed_ns = INT64_MAX,
								.hit_ns = INT64_MAX,
								.cleared_ns = INT64_MIN};
	}
	return &f->v[*ret_i];
}

/* Sets the occurrence of @fault that is armed in @seg from @t_ns on; -1 is none. */
static void set_open(struct merge *m, struct merge_segment *seg, size_t fault, int64_t occurrence,
		     int64_t t_ns)
{
	struct merged_fault *f = &m->faults[fault];
	const int64_t previous = seg->open[fault];

	seg->open[fault] = occurrence;
	if (!f->conditional || previous == occurrence)
		return;
	if (previous >= 0)
		agreement__add(&f->agreement, seg->node_index, (size_t)previous, t_ns, false);
	if (occurrence >= 0)
		agreement__add(&f->agreement, seg->node_index, (size_t)occurrence, t_ns, true);
}

static int scan_fault(struct merge *m, struct merge_segment *seg)
{
	struct merged_occurrence *x;
	size_t fault = 0, i = 0;

	x = find_occurrence(m, seg, &fault, &i);
	if (!x)
		return m->err->code;
	switch ((enum fault_event)event__enum(&seg->in, "event")) {
	case FAULT_ARMED:
		x->armed_ns = seg->in.t_ns < x->armed_ns ? seg->in.t_ns : x->armed_ns;
		if (seg->open[fault] != (int64_t)i) {
			x->pending++;
			x->repeats |= x->armed_by == seg;
		}
		x->armed_by = seg;
		set_open(m, seg, fault, (int64_t)i, seg->in.t_ns);
		return 0;
	case FAULT_FIRST_HIT:
		x->hit_ns = seg->in.t_ns < x->hit_ns ? seg->in.t_ns : x->hit_ns;
		return 0;
	case FAULT_CLEARED:
		if (seg->open[fault] != (int64_t)i)
			x->pending++;
		x->cleared_ns = seg->in.t_ns > x->cleared_ns ? seg->in.t_ns : x->cleared_ns;
		set_open(m, seg, fault, -1, seg->in.t_ns);
		return 0;
	}
	return 0;
}

static void scan_open_faults(struct merge *m, struct merge_segment *seg)
{
	for (size_t i = 0; i < m->n_faults; i++) {
		struct merged_occurrence *x =
			seg->open[i] < 0 ? NULL : &m->faults[i].v[seg->open[i]];

		/* The BPF links ended with the process, so not before its last event. */
		if (x && seg->last_ns > x->cleared_ns)
			x->cleared_ns = seg->last_ns;
		set_open(m, seg, i, -1, seg->last_ns);
	}
}

/* ---- fault events, second pass ---- */

static json_t *fault_event_json(const struct merge *m, size_t fault, size_t i, const char *name)
{
	return json_pack("{s:s,s:I,s:s}", "fault", m->faults[fault].name, "occurrence",
			 (json_int_t)i, "event", name);
}

/* True if a later segment of the same node includes these counts. */
static bool is_in_next(const struct merge *m, size_t k, size_t fault)
{
	while (++k < m->n && m->segments[k].seq && took_over(&m->segments[k]))
		if (m->segments[k].cleared && m->segments[k].cleared[fault])
			return true;
	return false;
}

/* Nothing says which nodes apply a fault, so it is certainly active only while all have it armed. */
static struct window armed_everywhere(const struct merge *m, const struct merged_occurrence *x)
{
	const struct window w = {x->everywhere.start_ns, x->everywhere.end_ns < x->cleared_ns
								 ? x->everywhere.end_ns
								 : x->cleared_ns};
	uint32_t present = 0;

	for (const struct merge_segment *seg = m->segments; seg < m->segments + m->n; seg++)
		present += joined_at(seg->run) <= w.start_ns && seg->last_ns > w.start_ns;
	if (x->armed && x->armed >= present && w.start_ns < w.end_ns)
		return w;
	return (struct window){x->cleared_ns, x->cleared_ns};
}

static int emit_cleared(struct merge *m, size_t fault, size_t i)
{
	const struct merged_occurrence *x = &m->faults[fault].v[i];
	const struct window w = armed_everywhere(m, x);
	json_auto_t *counts = json_array();
	json_t *o;

	for (size_t k = 0; k < m->n; k++)
		if (m->segments[k].cleared && m->segments[k].cleared[fault] &&
		    !is_in_next(m, k, fault))
			json_array_append(counts, m->segments[k].cleared[fault]);
	o = combine__fields(event_specs[EVENT_FAULT].fields, counts);
	json_object_update_new(o, fault_event_json(m, fault, i, "cleared"));
	if (w.start_ns > x->armed_ns)
		json_object_set_new(o, "last_armed_ns", json_integer(w.start_ns));
	if (w.end_ns < x->cleared_ns)
		json_object_set_new(o, "first_cleared_ns", json_integer(w.end_ns));
	return emit_event(m, EVENT_FAULT, x->cleared_ns, o);
}

static int clear_on_segment(struct merge *m, struct merge_segment *seg, size_t fault, size_t i,
			    int64_t t_ns)
{
	struct merged_occurrence *x = &m->faults[fault].v[i];
	int r;

	if (t_ns == seg->last_ns && !seg->last_segment && took_over(seg + 1))
		x->handed_over++;
	else if (t_ns < x->everywhere.end_ns)
		x->everywhere.end_ns = t_ns;
	if (x->pending)
		x->pending--;
	if (x->active && seg->open[fault] == (int64_t)i)
		x->active--;
	seg->open[fault] = -1;
	if (t_ns > x->cleared_ns)
		x->cleared_ns = t_ns;
	if (x->repeats ? x->active : x->pending)
		return 0;
	x->armed_written = x->hit_written = false;
	r = emit_cleared(m, fault, i);
	x->armed = x->handed_over = 0;
	return r;
}

static void arm_on_segment(struct merged_occurrence *x, const struct merge_segment *seg)
{
	x->active++;
	if (x->handed_over && took_over(seg)) {
		x->handed_over--;
		return;
	}
	if (!x->armed++)
		x->everywhere = (struct window){seg->in.t_ns, INT64_MAX};
	else if (seg->in.t_ns > x->everywhere.start_ns)
		x->everywhere.start_ns = seg->in.t_ns;
}

static int emit_fault(struct merge *m, struct merge_segment *seg)
{
	struct merged_occurrence *x;
	size_t fault = 0, i = 0;

	x = find_occurrence(m, seg, &fault, &i);
	if (!x)
		return m->err->code;
	switch ((enum fault_event)event__enum(&seg->in, "event")) {
	case FAULT_ARMED:
		if (seg->open[fault] != (int64_t)i)
			arm_on_segment(x, seg);
		seg->open[fault] = (int64_t)i;
		if (x->armed_written)
			return 0;
		/* All nodes arm a fault on processes, but it begins where the processes are. */
		if (m->faults[fault].on_processes && !x->repeats && x->hit_ns != INT64_MAX) {
			if (seg->in.t_ns < x->hit_ns)
				return 0;
			x->armed_ns = x->hit_ns;
		}
		x->armed_written = true;
		if (x->repeats)
			x->armed_ns = x->cleared_ns = seg->in.t_ns;
		return emit_event(m, EVENT_FAULT, x->armed_ns,
				  fault_event_json(m, fault, i, "armed"));
	case FAULT_FIRST_HIT:
		if (x->hit_written)
			return 0;
		x->hit_written = true;
		if (x->repeats)
			x->hit_ns = seg->in.t_ns;
		return emit_event(m, EVENT_FAULT, x->hit_ns,
				  fault_event_json(m, fault, i, "first_hit"));
	case FAULT_CLEARED:
		json_decref(seg->cleared[fault]);
		seg->cleared[fault] = event__fields(&seg->in);
		return clear_on_segment(m, seg, fault, i, seg->in.t_ns);
	}
	return 0;
}

static int clear_open_faults(struct merge *m, struct merge_segment *seg)
{
	for (size_t i = 0; i < m->n_faults; i++) {
		int r;

		if (seg->open[i] < 0)
			continue;
		r = clear_on_segment(m, seg, i, (size_t)seg->open[i], seg->last_ns);
		if (r)
			return r;
	}
	return 0;
}

/* ---- phases ---- */

/*
 * All nodes go through the same phases, some a little later than others, and the first node to
 * reach a phase writes it. To detect that, the phases of each node are numbered. A node that joins
 * late starts with the number of the current phase.
 */
static int emit_phase(struct merge *m, struct merge_segment *seg)
{
	int phase = event__enum(&seg->in, "phase");

	if (!strcmp(segment__string(seg, "phase"), "end"))
		return 0; /* emit_end_event() writes this phase */
	if (seg->phases)
		seg->phases++;
	else
		seg->phases = m->phases + (phase != m->phase);
	if (seg->phases <= m->phases || phase == m->phase)
		return 0;
	m->phases = seg->phases;
	m->phase = phase;
	return emit_event(m, EVENT_PHASE, seg->in.t_ns, event__fields(&seg->in));
}

/* ---- the run event ---- */

static json_t *time_or_null(int64_t ns)
{
	return ns == RECORD_CLOCK_UNKNOWN ? json_null() : json_integer(ns);
}

static json_t *segment_json(const struct merge_segment *seg)
{
	return json_pack("{s:I,s:I,s:O?,s:O*}", "from_ns", (json_int_t)seg->from_ns, "to_ns",
			 (json_int_t)seg->last_ns, "status", json_object_get(seg->end, "status"),
			 "took_over", json_object_get(seg->run, "took_over"));
}

static json_t *cluster_json(const struct merge *m)
{
	json_t *nodes = json_array(), *segments = NULL;

	for (size_t i = 0; i < m->n; i++) {
		const struct merge_segment *seg = &m->segments[i];
		const json_t *run = seg->run;

		if (!seg->seq) {
			segments = json_array();
			json_array_append_new(
				nodes,
				json_pack("{s:s,s:O?,s:O?,s:O?,s:o,s:o,s:o}", "node", seg->node,
					  "kernel", json_object_get(run, "kernel"), "mechanism",
					  json_object_get(run, "mechanism"), "run_id",
					  json_object_get(run, "run_id"), "clock_offset_ns",
					  time_or_null(seg->clock_offset_ns), "clock_epsilon_ns",
					  time_or_null(seg->clock_epsilon_ns), "segments",
					  segments));
		}
		if (seg->clock_corrected)
			json_object_set_new(json_array_get(nodes, seg->node_index),
					    "clock_corrected", json_true());
		json_array_append_new(segments, segment_json(seg));
	}
	return json_pack("{s:o,s:o}", "nodes", nodes, "missing",
			 m->missing ? json_deep_copy(m->missing) : json_array());
}

static int emit_run_event(struct merge *m)
{
	json_auto_t *runs = json_array();
	json_t *o, *x;
	size_t i;

	for (i = 0; i < m->n; i++)
		json_array_append(runs, m->segments[i].run);
	o = combine__fields(event_specs[EVENT_RUN].fields, runs);
	/* An instance is `here` if any node has had it; its events name that node. */
	json_array_foreach(json_object_get(o, "places"), i, x)
		json_object_set_new(x, "here",
				    json_boolean(json_object_get(m->all_instances,
								 json__text(x, "place", ""))));
	json_object_set_new(o, "cluster", cluster_json(m));
	return emit_event(m, EVENT_RUN, 0, o);
}

/* ---- the end event ---- */

/* The worst first. */
static const char *const statuses[] = {"failed", "aborted", "interrupted", "complete"};

static size_t status_rank(const char *status)
{
	size_t i = 0;

	while (i < ARRAY_SIZE(statuses) - 1 && strcmp(status, statuses[i]) != 0)
		i++;
	return i;
}

/* Return the status of a node, given its last segment. */
static const char *status_of(const struct merge_segment *seg)
{
	return json__text(seg->end, "status", "failed");
}

static const char *reason_of(const struct merge_segment *seg)
{
	const char *s = json__text(seg->end, "reason", "");

	return !seg->end ? "its record has no end" : *s ? s : status_of(seg);
}

/* Return "no record came from node n3 (why); n1: killed; n2: ..." for all incomplete nodes. */
static json_t *end_reason(const struct merge *m)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const json_t *x;
	size_t k;

	if (json__text(m->end, "reason", NULL))
		return json_string(json__text(m->end, "reason", NULL));
	json_array_foreach(m->missing, k, x)
		text__add(&t, "%snode %s (%s)", k ? ", " : "no record came from ",
			  json__text(x, "node", ""), json__text(x, "why", ""));
	for (size_t i = 0; i < m->n; i++)
		if (m->segments[i].last_segment &&
		    strcmp(status_of(&m->segments[i]), "complete") != 0)
			text__add(&t, "%s%s: %s", t.n ? "; " : "", m->segments[i].node,
				  reason_of(&m->segments[i]));
	return json_string(t.n ? t.v : "");
}

static json_t *recorder_totals(const struct merge *m)
{
	const struct field_spec *f = field__find(event_specs[EVENT_END].fields, NULL, "recorder");
	json_auto_t *all = json_array();

	for (size_t i = 0; i < m->n; i++) {
		json_t *counts = json_object_get(m->segments[i].end, f->name);

		json_array_append(all, counts);
		/* Without an end event, use the number of events that were read. */
		if (!json_is_integer(json_object_get(counts, "events")))
			json_array_append_new(all, json_pack("{s:I}", "events",
							     (json_int_t)m->segments[i].events));
	}
	return combine__fields(f->fields, all);
}

static int emit_guard(struct merge *m, int64_t t_ns)
{
	const char *condition = json__text(m->end, "guard", NULL);

	if (!condition)
		return 0;
	return emit_event(m, EVENT_GUARD, json__integer(m->end, "t_ns", t_ns),
			  json_pack("{s:s,s:s}", "expr", condition, "text",
				    json__text(m->end, "reason", "")));
}

/* Writes nothing if no segment has an end event and no node is missing. */
static int emit_end_event(struct merge *m)
{
	size_t worst = ARRAY_SIZE(statuses) - 1;
	int64_t last = INT64_MIN;
	bool missing = json_array_size(m->missing) > 0, any = missing || m->end, restored = true;
	int r;

	for (size_t i = 0; i < m->n; i++) {
		const struct merge_segment *seg = &m->segments[i];

		any |= seg->end != NULL;
		last = seg->last_ns > last ? seg->last_ns : last;
		if (!seg->last_segment)
			continue;
		if (status_rank(status_of(seg)) < worst)
			worst = status_rank(status_of(seg));
		/* If an agent was killed, the kernel has removed its faults. */
		restored &= !seg->end || json_is_true(json_object_get(seg->end, "restored"));
	}
	if (!any)
		return 0; /* no node has ended, so the merged record has no end either */
	/* A run that lacks the record of a node has failed, whatever the other nodes report. */
	if (missing && worst == status_rank("complete"))
		worst = status_rank("failed");
	if (m->end)
		worst = status_rank(json__text(m->end, "status", "failed"));
	r = emit_guard(m, last);
	if (r)
		return r;
	r = emit_event(m, EVENT_PHASE, last, json_pack("{s:s}", "phase", "end"));
	if (r)
		return r;
	return emit_event(m, EVENT_END, last,
			  json_pack("{s:s,s:o,s:b,s:o}", "status", statuses[worst], "reason",
				    end_reason(m), "restored", (int)restored, "recorder",
				    recorder_totals(m)));
}

/* ---- first pass: run events ---- */

/*
 * Clamp the clock values to what history.h accepts, because the run event comes from another host
 * and may have any values. If the offset exceeds the limit, nothing is certain about this clock.
 */
static void clamp_clock(struct merge_segment *seg)
{
	if (seg->clock_epsilon_ns < 0)
		seg->clock_epsilon_ns = RECORD_CLOCK_UNKNOWN;
	if (seg->clock_epsilon_ns > CLOCK_MAX_NS)
		seg->clock_epsilon_ns = CLOCK_MAX_NS;
	if (seg->clock_offset_ns == RECORD_CLOCK_UNKNOWN ||
	    (seg->clock_offset_ns >= -CLOCK_MAX_NS && seg->clock_offset_ns <= CLOCK_MAX_NS))
		return;
	seg->clock_offset_ns = seg->clock_offset_ns < 0 ? -CLOCK_MAX_NS : CLOCK_MAX_NS;
	if (!seg->clock_corrected)
		seg->clock_epsilon_ns = CLOCK_MAX_NS;
}

static int parse_run_event(struct merge_segment *seg, const struct merge_input *from)
{
	seg->run = event__fields(&seg->in);
	if (event__has(&seg->in, seg->in.root, "cluster")) {
		event__error(&seg->in, "this record is already merged");
		return -EINVAL;
	}
	seg->node = xstrdup(from->node ?: json__text(seg->run, "node", "node"));
	seg->clock_offset_ns =
		from->clock_offset_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_offset_ns
			: json__integer(seg->run, "clock_offset_ns", RECORD_CLOCK_UNKNOWN);
	seg->clock_epsilon_ns =
		from->clock_epsilon_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_epsilon_ns
			: json__integer(seg->run, "clock_epsilon_ns", RECORD_CLOCK_UNKNOWN);
	seg->clock_corrected = from->clock_corrected;
	clamp_clock(seg);
	return 0;
}

static int open_segment(struct merge *m, struct merge_segment *seg, const struct merge_input *from)
{
	int r;

	event_parser__init(&seg->in, from->file, NULL, m->err);
	seg->key = INT64_MIN;
	seg->in.f = fopen(from->file, "re");
	if (!seg->in.f)
		return err__set(m->err, -errno, "%s: %s", seg->in.name, strerror(errno));
	r = segment__next(seg);
	if (r <= 0)
		return r;
	return parse_run_event(seg, from);
}

static int format_host(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *s = json_string(seg->node);
	_cleanup_free_ char *text = json_dumps(s, JSON_ENCODE_ANY);

	if (!s)
		return err__set(m->err, -EINVAL, "%s: a node's name is not UTF-8", seg->in.name);
	seg->host = xasprintf(",\"host\":%s}\n", text);
	return 0;
}

/* A command is left out, because its window ends when it exits, on the node where it runs. */
static bool is_conditional(const json_t *fault)
{
	return (json_object_get(fault, "waits_for") || json_object_get(fault, "by_role")) &&
	       strcmp(json__text(fault, "mechanism", ""), "command") != 0;
}

static void index_faults(struct merge *m)
{
	const json_t *x;
	size_t k, n = 0;

	for (size_t i = 0; i < m->n; i++)
		n += json_array_size(json_object_get(m->segments[i].run, "faults"));
	m->faults = xcalloc(n + 1, sizeof(*m->faults));
	m->index = json_object();
	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(json_object_get(m->segments[i].run, "faults"), k, x) {
			const char *name = json__text(x, "name", NULL);

			if (!name || json_object_get(m->index, name))
				continue;
			json_object_set_new(m->index, name, json_integer((json_int_t)m->n_faults));
			m->faults[m->n_faults].on_processes =
				json_array_size(json_object_get(x, "processes_of"));
			m->faults[m->n_faults].conditional = is_conditional(x);
			m->faults[m->n_faults++].name = name;
		}
	for (size_t i = 0; i < m->n; i++) {
		struct merge_segment *seg = &m->segments[i];

		seg->open = xcalloc(m->n_faults + 1, sizeof(*seg->open));
		seg->cleared = xcalloc(m->n_faults + 1, sizeof(json_t *));
		for (k = 0; k < m->n_faults; k++)
			seg->open[k] = -1;
	}
}

/* ---- first pass: the other events ---- */

static int scan_line(struct merge *m, struct merge_segment *seg)
{
	if (!seg->events++ || seg->in.t_ns < seg->from_ns)
		seg->from_ns = seg->in.t_ns;
	if (seg->in.t_ns > seg->last_ns)
		seg->last_ns = seg->in.t_ns;
	if (seg->in.host)
		event__error(&seg->in, "this record is already merged");
	else if (seg->in.type == EVENT_FAULT)
		return scan_fault(m, seg);
	else if (seg->in.type == EVENT_PLACE && !strcmp(segment__string(seg, "event"), "joined"))
		add_instance(m, seg, segment__string(seg, "place"),
			     segment__string(seg, "endpoint"));
	else if (seg->in.type == EVENT_END)
		seg->end = event__fields(&seg->in);
	else
		role_audit__add(m->roles, &seg->in, seg->run);
	return m->err->code;
}

static int scan_segment(struct merge *m, struct merge_segment *seg)
{
	const json_t *x;
	size_t i;
	int r;

	json_array_foreach(json_object_get(seg->run, "places"), i, x)
		if (json_is_true(json_object_get(x, "here")))
			add_instance(m, seg, json__text(x, "place", ""),
				     json__text(x, "endpoint", NULL));
	/* These remain if the agent was killed before it recorded any event. */
	seg->from_ns = seg->last_ns = joined_at(seg->run);
	while ((r = segment__next(seg)) > 0 && !(r = scan_line(m, seg)))
		;
	scan_open_faults(m, seg);
	seg->events++; /* the run event */
	return r;
}

static int by_node(const void *a, const void *b)
{
	const struct merge_segment *x = a, *y = b;
	return strcmp(x->node, y->node) ?: COMPARE_1(from_ns) ?: strcmp(x->in.name, y->in.name);
}

static bool is_first(const struct merge *m, size_t i)
{
	return !i || strcmp(m->segments[i - 1].node, m->segments[i].node) != 0;
}

static void number_nodes(struct merge *m)
{
	m->n_nodes = 0;
	for (size_t i = 0; i < m->n; i++) {
		struct merge_segment *seg = &m->segments[i];

		m->n_nodes += is_first(m, i);
		seg->node_index = m->n_nodes - 1;
		seg->seq = is_first(m, i) ? 0 : seg[-1].seq + 1;
		seg->last_segment = i + 1 == m->n || is_first(m, i + 1);
	}
}

/* Check that @seg is a record of the same run as the first file. */
static int check_same(struct merge *m, const struct merge_segment *seg)
{
	const char *a = json__text(m->segments[0].run, "name", NULL);
	const char *b = json__text(seg->run, "name", NULL);

	if (!strcmp(a, b))
		return 0;
	return err__set(m->err, -EINVAL, "%s is from run `%.100s`, %s from run `%.100s`",
			m->segments[0].in.name, a, seg->in.name, b);
}

static int first_pass(struct merge *m)
{
	int r;

	/* Sort by node, so that the instances of each node can be collected. */
	qsort(m->segments, m->n, sizeof(*m->segments), by_node);
	number_nodes(m);
	m->node_instances = xcalloc(m->n_nodes + 1, sizeof(json_t *));
	m->all_instances = json_object();
	m->roles = role_audit__new();
	for (size_t i = 0; i < m->n_nodes; i++)
		m->node_instances[i] = json_object();
	index_faults(m);
	for (size_t i = 0; i < m->n; i++) {
		r = check_same(m, &m->segments[i]);
		if (r)
			return r;
		r = format_host(m, &m->segments[i]);
		if (r)
			return r;
		r = scan_segment(m, &m->segments[i]);
		if (r)
			return r;
	}
	/* Sort again, now that the start time of each segment is known. */
	qsort(m->segments, m->n, sizeof(*m->segments), by_node);
	number_nodes(m);
	return 0;
}

/* ---- second pass ---- */

static int emit_line(struct merge *m, struct merge_segment *seg)
{
	switch (seg->in.type) {
	case EVENT_FAULT:
		return emit_fault(m, seg);
	case EVENT_PHASE:
		return emit_phase(m, seg);
	case EVENT_END:
		return 0; /* emit_end_event() writes one for all */
	default:
		return copy_event(m, seg);
	}
}

static int finish_segment(struct merge *m, struct merge_segment *seg)
{
	const char *status = json__text(seg->end, "status", NULL);
	const char *truncated = seg->in.last_truncated ? ", in the middle of a line" : "";
	int r = clear_open_faults(m, seg);

	if (r)
		return r;
	if (!seg->last_segment)
		return emit_warning(
			m, seg->last_ns,
			"%s: its record ends at %.3f s%s%s%s, and resumes at %.3f s: in between, %s there and nothing was recorded",
			seg->node, SECONDS(seg->last_ns), status ? " (" : "", status ?: truncated,
			status ? ")" : "", SECONDS(seg[1].from_ns),
			took_over(seg + 1) ? "packet faults stayed active" : "no fault was active");
	if (seg->end)
		return 0;
	return emit_warning(
		m, seg->last_ns,
		"%s: its record ends at %.3f s without an end event%s: the process was killed, or the rest is missing; later faults and events of this node are not known",
		seg->node, SECONDS(seg->last_ns), truncated);
}

/*
 * Read the next line of @seg and queue it by its time. At the end of the file, finish the segment.
 * The file of a run in progress grows, so it ends where it ended for the first pass.
 */
static int queue_next(struct merge *m, struct heap *h, struct merge_segment *seg)
{
	const int r = segment__next(seg);

	if (r < 0)
		return r;
	if (!r || ++seg->queued == seg->events)
		return finish_segment(m, seg);
	heap__set(h, (size_t)(seg - m->segments), seg->key);
	return 0;
}

static int second_pass(struct merge *m)
{
	_cleanup_(heap__reset) struct heap h = {0};
	size_t i;
	int r;

	heap__init(&h, m->n);
	for (i = 0; i < m->n; i++) {
		r = segment__rewind(&m->segments[i]);
		if (r < 0)
			return r;
		r = queue_next(m, &h, &m->segments[i]); /* the line after the run event */
		if (r)
			return r;
	}
	while ((i = heap__pop(&h, INT64_MAX)) != SIZE_MAX) {
		r = emit_line(m, &m->segments[i]);
		if (r)
			return r;
		r = queue_next(m, &h, &m->segments[i]);
		if (r)
			return r;
	}
	return 0;
}

/*
 * Records the first node that missed a part of @f. Only complete records are examined, because a run
 * that is stopped does not end on all nodes at once.
 */
static int emit_disagreement(struct merge *m, struct merged_fault *f)
{
	for (const struct merge_segment *seg = m->segments; seg < m->segments + m->n; seg++) {
		const struct window present = {joined_at(seg->run), seg->last_ns};
		struct window off;

		if (strcmp(status_of(seg), "complete") != 0 ||
		    !agreement__find_missed(&f->agreement, seg->node_index, present, &off))
			continue;
		return emit_event(
			m, EVENT_IMPAIRMENT, off.end_ns,
			json_pack(
				"{s:s,s:s,s:I,s:I,s:o}", "kind",
				impairment_names[IMPAIRMENT_NODES_DISAGREED], "fault", f->name,
				"from_ns", (json_int_t)off.start_ns, "to_ns",
				(json_int_t)off.end_ns, "text",
				json_sprintf(
					"%s: the fault was off on %s from %.1f s to %.1f s, but active elsewhere: the news of a role or a trigger did not reach all nodes in time",
					f->name, seg->node, SECONDS(off.start_ns),
					SECONDS(off.end_ns))));
	}
	return 0;
}

/* The most by which the times in the records of two nodes may differ, as far as that is known. */
static int64_t clock_error(const struct merge *m)
{
	int64_t worst = 0;

	for (const struct merge_segment *seg = m->segments; seg < m->segments + m->n; seg++) {
		int64_t ns =
			seg->clock_epsilon_ns == RECORD_CLOCK_UNKNOWN ? 0 : seg->clock_epsilon_ns;

		if (!seg->clock_corrected && seg->clock_offset_ns != RECORD_CLOCK_UNKNOWN)
			ns += llabs(seg->clock_offset_ns);
		worst = ns > worst ? ns : worst;
	}
	return 2 * worst;
}

/* Records the first decision about @f that was based on a role that had changed long before. */
static int emit_stale_decision(struct merge *m, const struct merged_fault *f)
{
	struct stale_decision d;

	if (!role_audit__find_stale(m->roles, f->name, m->all_instances, clock_error(m), &d))
		return 0;
	return emit_event(
		m, EVENT_IMPAIRMENT, d.wrong.end_ns,
		json_pack(
			"{s:s,s:s,s:I,s:I,s:o}", "kind",
			impairment_names[IMPAIRMENT_NODES_DISAGREED], "fault", f->name, "from_ns",
			(json_int_t)d.wrong.start_ns, "to_ns", (json_int_t)d.wrong.end_ns, "text",
			json_sprintf(
				"%s: at %.1f s the fault was decided to be %s, although %s had %s a %s of %s since %.1f s: that news did not reach the deciding node in time",
				f->name, SECONDS(d.wrong.end_ns), d.held ? "on" : "off", d.endpoint,
				d.held ? "not been" : "been",
				!strcmp(d.role, "predecessor")	 ? "former leader"
				: !strcmp(d.role, "last_leader") ? "leader"
								 : d.role,
				d.resource, SECONDS(d.wrong.start_ns))));
}

static int write_all(struct merge *m, size_t skipped)
{
	int r = emit_run_event(m);

	if (r)
		return r;
	if (skipped) {
		r = emit_warning(m, 0,
				 "%zu of the records contain no complete event and were skipped",
				 skipped);
		if (r)
			return r;
	}
	r = second_pass(m);
	if (r)
		return r;
	for (size_t i = 0; i < m->n_faults; i++) {
		r = emit_disagreement(m, &m->faults[i]);
		if (r)
			return r;
		r = emit_stale_decision(m, &m->faults[i]);
		if (r)
			return r;
	}
	return emit_end_event(m);
}

static int write_and_sync(struct merge *m, const char *path, size_t skipped)
{
	int r = write_all(m, skipped);

	if (r)
		return r;
	if (fflush(m->out) || fsync(fileno(m->out)) < 0)
		return err__set(m->err, -errno, "%s: %s", path, strerror(errno));
	return 0;
}

static int write_and_rename(struct merge *m, const char *tmp, const char *out, size_t skipped)
{
	int r;

	m->out = fopen(tmp, "we");
	if (!m->out)
		return err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	r = write_and_sync(m, tmp, skipped);
	if (r) {
		fclose(m->out);
		return r;
	}
	if (fclose(m->out))
		return err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	if (rename(tmp, out) < 0)
		return err__set(m->err, -errno, "%s: %s", out, strerror(errno));
	return 0;
}

/* Write to a temporary file, and rename it to @out when it is complete. */
static int write_out(struct merge *m, const char *out, size_t skipped)
{
	_cleanup_free_ char *tmp = xasprintf("%s.%d.tmp", out, (int)getpid());
	int r;

	r = write_and_rename(m, tmp, out, skipped);
	if (r)
		unlink(tmp);
	return r;
}

static void cleanup_merge(struct merge *m)
{
	for (size_t i = 0; i < m->n; i++)
		segment__reset(&m->segments[i], m->n_faults);
	for (size_t i = 0; m->node_instances && i < m->n_nodes; i++)
		json_decref(m->node_instances[i]);
	for (size_t i = 0; i < m->n_faults; i++) {
		free(m->faults[i].v);
		free(m->faults[i].agreement.v);
	}
	free(m->faults);
	free(m->node_instances);
	free(m->segments);
	role_audit__free(m->roles);
	json_decref(m->all_instances);
	json_decref(m->index);
}

int record__merge(const struct merge_input *inputs, size_t n, const json_t *missing,
		  const char *out, struct error *err)
{
	return record__merge_coordinated(inputs, n, missing, NULL, out, err);
}

int record__merge_coordinated(const struct merge_input *inputs, size_t n, const json_t *missing,
			      const json_t *end, const char *out, struct error *err)
{
	struct error ignored = {0};
	_cleanup_(cleanup_merge) struct merge m = {
		.missing = missing,
		.end = end,
		.phase = -1,
		.err = err ?: &ignored,
	};
	int r;

	m.err->code = 0;
	m.segments = xcalloc(n + 1, sizeof(*m.segments));
	for (size_t i = 0; i < n; i++) {
		struct merge_segment *seg = &m.segments[m.n++];

		r = open_segment(&m, seg, &inputs[i]);
		if (r)
			return r;
		if (seg->run)
			continue;
		segment__reset(seg, 0);
		*seg = (struct merge_segment){0};
		m.n--;
	}
	if (!m.n)
		return err__set(m.err, -EINVAL, "%s: no event was recorded",
				n ? inputs[0].file : "no record");
	r = first_pass(&m);
	if (r)
		return r;
	return write_out(&m, out, n - m.n);
}
