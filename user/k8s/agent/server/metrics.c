// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/server/metrics.h"

#include "k8s/resource/status.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/intern.h"
#include "lib/json.h"
#include "lib/text.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/resource.h>

/* A counter ends in _total; a histogram ends in _duration_seconds; the others are gauges. */
static const struct metric_family {
	const char *name, *labels[METRICS_LABELS_MAX + 1], *help;
} families[METRIC_COUNT] = {
	{"chaos_build_info",
	 {"version", "kernel"},
	 "Always 1; version of the agent and of its kernel."},
	{"chaos_runs", {"phase"}, "Objects that specify faults, by the phase of the whole run."},
	{"chaos_children", {0}, "Child processes that execute runs on this node."},
	{"chaos_fault_active",
	 {"kind", "namespace", "run", "fault"},
	 "1 while the fault is active on this node."},
	{"chaos_fault_hits_total",
	 {"kind", "namespace", "run", "fault", "effect", "place"},
	 "Packets that a fault has hit, by instance (label `place`) on this node."},
	{"chaos_fault_first_hit_seconds",
	 {"kind", "namespace", "run", "fault"},
	 "Time from the start of the run to the first packet or process hit on this node."},
	{"chaos_api_requests_total",
	 {"code"},
	 "Requests to the API server by HTTP status; 0 if there was no response."},
	{"chaos_api_last_contact_seconds",
	 {0},
	 "Time since the last response from the API server."},
	{"chaos_watch_restarts_total",
	 {0},
	 "How often a watch lost its connection to the API server."},
	{"chaos_clock_offset_seconds",
	 {0},
	 "Estimate of this node's clock minus the API server's clock."},
	{"chaos_clock_epsilon_seconds",
	 {0},
	 "Largest possible error of the estimated clock offset."},
	{"chaos_recorder_lost_events_total",
	 {"kind", "namespace", "run"},
	 "Events that the recorder of a run has lost on this node."},
	{"chaos_events_dropped_total",
	 {0},
	 "Kubernetes Events that were not sent: rate-limited or rejected."},
	{"chaos_metrics_series_refused_total",
	 {0},
	 "Values that were not stored because the metric had too many series."},
	{"chaos_requests_total",
	 {"run", "workload"},
	 "Requests of a workload that have ended; each retry counts."},
	{"chaos_request_errors_total",
	 {"run", "workload", "cause"},
	 "Those that did not succeed, by cause."},
	{"chaos_request_duration_seconds",
	 {"run", "workload"},
	 "Response time of successful requests, from when their first attempt was due."},
	{"chaos_leader",
	 {"run", "resource", "node"},
	 "1 while the node claims to be the leader of the resource."},
};

static const double bucket_bounds[] = {0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1,
				       0.25,  0.5,    1,     2.5,  5,	  10,	INFINITY};

static bool is_histogram(const char *name)
{
	return strstr(name, "_duration_seconds");
}

static bool is_counter(const char *name)
{
	return !strcmp(strrchr(name, '_'), "_total");
}

struct metric_series {
	char *labels; /* {a="x",b="y"} as in the exposition format, or "" */
	double value, last_mirrored;
	double *buckets; /* of a histogram, cumulative; @value is the sum of its samples */
	uint64_t round;	 /* the last round in which its run existed; 0 if it belongs to no run */
};

struct metrics {
	struct metric_table {
		struct metric_series *v;
		size_t n;
		json_t *index; /* labels -> index in v */
	} tables[METRIC_COUNT];
	int64_t started_ns; /* CLOCK_REALTIME */
	uint64_t round;
	bool for_run;
};

/* ---- series ---- */

static void put_escaped(struct text *t, const char *s)
{
	for (; *s; s++)
		if (*s == '\n')
			text__put(t, "\\n", 2);
		else
			text__add(t, "%s%c", *s == '\\' || *s == '"' ? "\\" : "", *s);
}

/* The formatted labels, which are also the key of the series. */
static char *format_labels(const struct metric_family *f, const char *const *values)
{
	struct text t = {0};

	for (size_t i = 0; f->labels[i]; i++) {
		text__add(&t, "%s%s=\"", i ? "," : "{", f->labels[i]);
		put_escaped(&t, *values ? *values : "");
		values += *values != NULL;
		text__add(&t, "\"");
	}
	if (t.n)
		text__add(&t, "}");
	return text__take(&t);
}

/*
 * Remove the series of runs that no longer exist, which Prometheus has scraped long ago, and those
 * with the formatted @label, unless it is NULL.
 */
static void drop_stale(struct metrics *m, struct metric_table *t, const char *label)
{
	size_t n = 0;

	for (size_t i = 0; i < t->n; i++) {
		struct metric_series s = t->v[i];

		/* The run was missing in this round and in the one before. */
		if ((s.round && s.round + 1 < m->round) || (label && strstr(s.labels, label))) {
			json_object_del(t->index, s.labels);
			free(s.labels);
			free(s.buckets);
			continue;
		}
		json_object_set_new(t->index, s.labels, json_integer((json_int_t)n));
		t->v[n++] = s;
	}
	t->n = n;
}

static struct metric_series *series(struct metrics *m, enum agent_metric what,
				    const char *const *values)
{
	_cleanup_free_ char *labels = format_labels(&families[what], values);
	struct metric_table *t = &m->tables[what];
	const json_t *at = json_object_get(t->index, labels);
	struct metric_series *v;

	if (at)
		return &t->v[json_integer_value(at)];
	if (t->n == METRICS_SERIES_MAX)
		drop_stale(m, t, NULL);
	if (t->n == METRICS_SERIES_MAX) {
		metrics__add(m, METRIC_SERIES_REFUSED, NO_LABELS, 1);
		return NULL;
	}
	/* This fails if a label is not UTF-8, which Prometheus requires too. */
	if (json_object_set_new(t->index, labels, json_integer((json_int_t)t->n)) < 0)
		return NULL;
	v = ARRAY_ADD(t->v, t->n);
	v->labels = TAKE_PTR(labels);
	return v;
}

void metrics__set(struct metrics *m, enum agent_metric what, const char *const *labels,
		  double value)
{
	struct metric_series *s = series(m, what, labels);

	if (s)
		s->value = value;
}

void metrics__add(struct metrics *m, enum agent_metric what, const char *const *labels, double by)
{
	struct metric_series *s = series(m, what, labels);

	if (s && (by >= 0 || !is_counter(families[what].name)))
		s->value += by;
}

void metrics__mirror(struct metrics *m, enum agent_metric what, const char *const *labels,
		     double value)
{
	struct metric_series *s = series(m, what, labels);

	if (!s)
		return;
	s->round = m->round;
	if (!(value >= 0) || isinf(value))
		return;
	s->value += value < s->last_mirrored ? value : value - s->last_mirrored;
	s->last_mirrored = value;
}

void metrics__observe(struct metrics *m, enum agent_metric what, const char *const *labels,
		      double seconds)
{
	struct metric_series *s = series(m, what, labels);

	if (!s)
		return;
	s->buckets = s->buckets ?: xcalloc(ARRAY_SIZE(bucket_bounds), sizeof(*s->buckets));
	s->value += seconds;
	for (size_t i = 0; i < ARRAY_SIZE(bucket_bounds); i++)
		s->buckets[i] += seconds <= bucket_bounds[i];
}

void metrics__clear(struct metrics *m, enum agent_metric what)
{
	struct metric_table *t = &m->tables[what];

	for (size_t i = 0; i < t->n; i++) {
		free(t->v[i].labels);
		free(t->v[i].buckets);
	}
	free(t->v);
	json_object_clear(t->index);
	t->v = NULL;
	t->n = 0;
}

/* ---- runs ---- */

void metrics__remove_run(struct metrics *m, const char *name)
{
	_cleanup_(cleanup_text) struct text label = {0};

	text__add(&label, "run=\"");
	put_escaped(&label, name);
	text__add(&label, "\"");
	for (size_t i = 0; i < METRIC_COUNT; i++)
		drop_stale(m, &m->tables[i], label.v);
}

void metrics__start_round(struct metrics *m)
{
	static const char *const phases[] = {"Pending", "Running", "Paused",  "Finished",
					     "Failed",	"Refused", "Stopped", "Interrupted"};

	m->round++;
	metrics__clear(m, METRIC_RUNS);
	metrics__clear(m, METRIC_FAULT_ACTIVE);
	metrics__clear(m, METRIC_FAULT_FIRST_HIT);
	for (size_t i = 0; i < ARRAY_SIZE(phases); i++)
		metrics__set(m, METRIC_RUNS, LABELS(phases[i]), 0);
}

struct run_labels {
	const char *kind, *ns, *name;
};

/* Count the hits of a fault by instance. Between two local instances, they count for the sender. */
static void count_hits(struct metrics *m, const struct run_labels *l, const json_t *live,
		       const json_t *fault)
{
	const json_t *hits = json_object_get(fault, "hits"), *edge;
	_cleanup_(intern__reset) struct intern instances = {0};
	_cleanup_free_ double(*sums)[HITS] = NULL;
	size_t i, n = 0;

	json_array_foreach(json_object_get(fault, "edges"), i, edge) {
		const char *from = json__text(edge, "from", ""), *to = json__text(edge, "to", ""),
			   *instance = status__instance_flag(live, from, "here") ? from
				       : status__instance_flag(live, to, "here") ? to
										 : "";
		uint32_t p = intern__put(&instances, instance, strlen(instance) + 1);

		if (p == n)
			ARRAY_ADD(sums, n);
		for (size_t k = 0; k < HITS; k++)
			sums[p][k] += (double)json__integer(edge, hit_names[k], 0);
	}
	for (uint32_t p = 0; p < n; p++)
		for (size_t k = 0; k < HITS; k++)
			/* The count is null if this fault cannot have that effect. */
			if (json_is_integer(json_object_get(hits, hit_names[k])))
				metrics__mirror(m, METRIC_FAULT_HITS,
						LABELS(l->kind, l->ns, l->name,
						       json__text(fault, "name", ""), hit_names[k],
						       intern__get(&instances, p, NULL)),
						sums[p][k]);
}

void metrics__run(void *metrics, const json_t *obj, const json_t *live)
{
	const json_t *meta = json_object_get(obj, "metadata"), *fault;
	const char *phase = json__text(json_object_get(obj, "status"), "phase", "");
	struct run_labels l = {json__text(obj, "kind", ""), json__text(meta, "namespace", ""),
			       json__text(meta, "name", "")};
	const json_t *lost = json_object_get(live, "lost_events");
	struct metrics *m = metrics;
	size_t i;

	if (json_is_integer(lost))
		metrics__mirror(m, METRIC_RECORDER_LOST_EVENTS, LABELS(l.kind, l.ns, l.name),
				(double)json_integer_value(lost));
	metrics__add(m, METRIC_RUNS, LABELS(*phase ? phase : "Pending"), 1);
	json_array_foreach(json_object_get(live, "faults"), i, fault) {
		const char *const *labels =
			LABELS(l.kind, l.ns, l.name, json__text(fault, "name", ""));
		const json_t *first = json_object_get(fault, "first_hit_at_s");

		metrics__set(m, METRIC_FAULT_ACTIVE, labels,
			     json_is_true(json_object_get(fault, "active")));
		if (json_is_number(first))
			metrics__set(m, METRIC_FAULT_FIRST_HIT, labels, json_number_value(first));
		count_hits(m, &l, live, fault);
	}
}

/* --- the exposition format -------------------------------------------------------------------- */

static void put_value(struct text *t, const char *name, const char *labels, double v)
{
	text__add(t, "%s%s ", name, labels);
	if (isnan(v))
		text__add(t, "NaN\n");
	else if (isinf(v))
		text__add(t, v > 0 ? "+Inf\n" : "-Inf\n");
	else if (v == floor(v) && fabs(v) < 9007199254740992.0) /* 2^53: exact */
		text__add(t, "%" PRId64 "\n", (int64_t)v);
	else
		text__add(t, "%.15g\n", v);
}

static void put_header(struct text *t, const char *name, const char *help)
{
	text__add(t, "# HELP %s %s\n# TYPE %s %s\n", name, help, name,
		  is_counter(name)     ? "counter"
		  : is_histogram(name) ? "histogram"
				       : "gauge");
}

static void put_series(struct text *t, const char *name, const struct metric_series *s)
{
	const size_t last = ARRAY_SIZE(bucket_bounds) - 1;

	if (!s->buckets) {
		put_value(t, name, s->labels, s->value);
		return;
	}
	for (size_t i = 0; i <= last; i++) {
		text__add(t, "%s_bucket%.*s,le=\"", name, (int)strlen(s->labels) - 1, s->labels);
		text__add(t, i == last ? "+Inf" : "%g", bucket_bounds[i]);
		put_value(t, "", "\"}", s->buckets[i]);
	}
	text__add(t, "%s", name);
	put_value(t, "_sum", s->labels, s->value);
	text__add(t, "%s", name);
	put_value(t, "_count", s->labels, s->buckets[last]);
}

static bool is_exposed(const struct metrics *m, enum agent_metric what)
{
	if (what >= METRIC_REQUESTS)
		return m->for_run;
	return !m->for_run || what == METRIC_BUILD_INFO || what == METRIC_RECORDER_LOST_EVENTS ||
	       (what >= METRIC_FAULT_ACTIVE && what <= METRIC_FAULT_FIRST_HIT);
}

static size_t open_files(void)
{
	_cleanup_closedir_ DIR *d = opendir("/proc/self/fd");
	size_t n = 0;

	while (d && readdir(d))
		n++;
	return n > 3 ? n - 3 : 0; /* ".", "..", and the descriptor of this directory */
}

static double resident_bytes(void)
{
	_cleanup_fclose_ FILE *f = fopen("/proc/self/statm", "re");
	unsigned long pages = 0;

	if (!f || fscanf(f, "%*u %lu", &pages) != 1)
		return 0;
	return (double)pages * (double)sysconf(_SC_PAGESIZE);
}

static void put_process(struct text *t, const struct metrics *m)
{
	struct rusage u = {0};

	getrusage(RUSAGE_SELF, &u);
	const struct {
		const char *name, *help;
		double value;
	} values[] = {
		{"process_cpu_seconds_total", "CPU time of the agent itself.",
		 (double)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) +
			 (double)(u.ru_utime.tv_usec + u.ru_stime.tv_usec) / 1e6},
		{"process_resident_memory_bytes", "Resident memory of the agent itself.",
		 resident_bytes()},
		{"process_open_fds", "Open file descriptors of the agent itself.",
		 (double)open_files()},
		{"process_start_time_seconds",
		 "Start time of the agent, in seconds since the Unix epoch.",
		 (double)m->started_ns / NS_PER_S},
	};

	for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
		put_header(t, values[i].name, values[i].help);
		put_value(t, values[i].name, "", values[i].value);
	}
}

char *metrics__text(const struct metrics *m, size_t *ret_len)
{
	struct text t = {0};

	for (size_t i = 0; i < METRIC_COUNT; i++) {
		if (!is_exposed(m, (enum agent_metric)i))
			continue;
		put_header(&t, families[i].name, families[i].help);
		for (size_t k = 0; k < m->tables[i].n; k++)
			put_series(&t, families[i].name, &m->tables[i].v[k]);
	}
	if (!m->for_run)
		put_process(&t, m);
	*ret_len = t.n;
	return text__take(&t);
}

struct metrics *metrics__new(void)
{
	struct metrics *m = xcalloc(1, sizeof(*m));

	m->started_ns = clock__realtime();
	for (size_t i = 0; i < METRIC_COUNT; i++)
		m->tables[i].index = json_object();
	/* Create counters without labels at once, so that Prometheus sees their first increase. */
	for (size_t i = 0; i < METRIC_COUNT; i++)
		if (is_counter(families[i].name) && !families[i].labels[0])
			metrics__add(m, (enum agent_metric)i, NO_LABELS, 0);
	return m;
}

struct metrics *metrics__new_for_run(void)
{
	struct metrics *m = metrics__new();

	m->for_run = true;
	return m;
}

void metrics__free(struct metrics *m)
{
	if (!m)
		return;
	for (size_t i = 0; i < METRIC_COUNT; i++) {
		metrics__clear(m, (enum agent_metric)i);
		json_decref(m->tables[i].index);
	}
	free(m);
}
