// SPDX-License-Identifier: GPL-2.0-only
/*
 * verdict.c: decides whether the expectations are met, and whether enough was observed to say so.
 * rules.c lists the rules. What this file knows about a metric comes from its row in metrics.c.
 */
#include "judge/verdict/verdict.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/fault_hits.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "judge/verdict/summary.h"
#include "judge/verdict/windowed.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/error.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <string.h>

const char *verdict__name(enum verdict v)
{
	static const char *const names[] = {
		[VERDICT_PASS] = "pass", [VERDICT_FAIL] = "fail", [VERDICT_UNKNOWN] = "unknown"};

	return names[v];
}

enum verdict summary__verdict(const json_t *summary)
{
	const char *s = json_string_value(json_object_get(summary, "verdict"));

	for (enum verdict v = VERDICT_PASS; s && v < VERDICT_UNKNOWN; v++)
		if (!strcmp(s, verdict__name(v)))
			return v;
	return VERDICT_UNKNOWN;
}

/* ---- reasons why a run is inconclusive ---- */

/* Each of these makes the run unknown, whatever it expects. */
struct evidence_gaps {
	json_t *record;	     /* the record is incomplete, which affects every value */
	json_t *faults;	     /* a fault was weaker than the experiment says */
	json_t *not_applied; /* those of @faults that say that it did not take place */
	json_t *workloads;   /* one had no success, missed the faults, or lost results */
	json_t *roles;	     /* a role probe never succeeded */
};

static void cleanup_evidence_gaps(struct evidence_gaps *d)
{
	json_decref(d->record);
	json_decref(d->faults);
	json_decref(d->not_applied);
	json_decref(d->workloads);
	json_decref(d->roles);
}

static void add_once(json_t *list, const char *s)
{
	json_auto_t *new = json_utf8(s);
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x)
		if (json_equal(x, new))
			return;
	json_array_append(list, new);
}

/* Adds a reason, followed by the underlying @error, which may be "". */
static __attribute__((format(printf, 3, 4))) void add_reason(json_t *to, const char *error,
							     const char *fmt, ...)
{
	_cleanup_free_ char *s = NULL;
	struct text t = {0};
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	if (*error)
		text__add(&t, ": %.200s", error);
	s = text__take(&t);
	add_once(to, s);
}

static bool had_effect(const struct history *h, size_t fault)
{
	return h->faults[fault].actual.n && !fault__hit_nothing(h, fault);
}

/*
 * One fault of the experiment may be recorded as several. Returns whether another of them had an
 * effect: with two leaders, the fault on one may already have isolated the other. If @f was never
 * armed, one that was has the better explanation.
 */
static bool is_covered_by_sibling(const struct history *h, const struct history_fault *f)
{
	for (size_t i = 0; i < h->n_faults; i++)
		if (fault__is_sibling(&h->faults[i], f) &&
		    (had_effect(h, i) ||
		     (!f->actual.n && h->faults[i].actual.n && !h->faults[i].skipped)))
			return true;
	return false;
}

/* The events count from the start of the run or of a restarted agent, so any of them may differ. */
static bool had_no_pod(const struct history *h, size_t fault)
{
	int64_t had_pods = HISTORY_NONE;

	for (size_t i = 0; i < h->n_fault_events && had_pods != 1; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		if (e->fault == (int)fault && e->event == FAULT_CLEARED)
			had_pods = e->had_pods;
	}
	return !had_pods;
}

/*
 * Why a fault without an effect has not taken place, to follow its name. Returns NULL for a fault
 * on packets that was in place, even if there was no traffic.
 */
static char *why_not_applied(const struct history *h, size_t fault)
{
	const struct history_fault *f = &h->faults[fault];

	if (!f->actual.n && !timing__knows_faults(h, INT64_MAX))
		return xstrdup("was not armed in the records that have arrived");
	if (!f->actual.n && f->vacant.n)
		return xstrdup("was never armed: none of its endpoints had the role");
	if (!f->actual.n)
		return xasprintf("was never armed%s%s",
				 f->waits_for ? ": its trigger did not occur, " : "",
				 f->waits_for ?: "");
	if (f->processes_of.n && history__is_incomplete(h))
		return xstrdup("reached no process in the records that have arrived");
	if (f->processes_of.n)
		return xasprintf(
			"reached no process%s",
			f->types.n && !strncmp(f->types.v[0], "disk", strlen("disk"))
				? " that calls fsync() or the like (O_SYNC, O_DSYNC, O_DIRECT and io_uring are not covered)"
				: "");
	if (had_no_pod(h, fault))
		return xstrdup("had no pod: the selected pods or their targets were gone");
	return NULL;
}

static void check_faults(const struct history *h, struct evidence_gaps *d)
{
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];
		/* A vacant role is the same reason for each endpoint. */
		const char *name = !f->actual.n && f->vacant.n ? f->written_as ?: f->name : f->name;
		_cleanup_free_ char *why = NULL;

		if (f->skipped || had_effect(h, i) || is_covered_by_sibling(h, f))
			continue;
		why = why_not_applied(h, i);
		if (why) {
			add_reason(d->faults, "", "fault `%s` %s", name, why);
			add_reason(d->not_applied, "", "fault `%s` %s", name, why);
		} else {
			why = fault__likely_reason(h, f);
			add_reason(d->faults, "", "fault `%s` hit no packet%s", f->name, why);
		}
	}
}

/* A stalled controller may leave hundreds of impairments, so each kind of a fault is named once. */
static void check_impairments(const struct history *h, struct evidence_gaps *d)
{
	json_auto_t *seen = json_object();

	for (size_t i = 0; i < h->n_impairments; i++) {
		const struct history_impairment *x = &h->impairments[i];
		char key[32];

		snprintf(key, sizeof(key), "%d %d", (int)x->kind, x->fault);
		if (json_object_get(seen, key))
			continue;
		add_reason(d->faults, "", "%s", x->text);
		if (x->kind == IMPAIRMENT_FAULT_FAILED)
			add_reason(d->not_applied, "", "%s", x->text);
		json_object_set_new(seen, key, json_true());
	}
}

/* Returns whether an expectation says how many requests may fail. */
static bool expects_failures(const struct history *h)
{
	for (size_t i = 0; i < h->expect.n; i++) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		struct error ignored = {0};

		if (!expect__parse(h->expect.v[i], &e, &ignored) &&
		    (!strcmp(e->metric->path, "requests.failed") ||
		     !strcmp(e->metric->path, "requests.error_rate")))
			return true;
	}
	return false;
}

/* The operations of one kind of one workload. */
struct op_tally {
	int64_t n, ok;
	const char *error; /* the first */
};

/* Each workload needs successes of its own: those of another say nothing about its service. */
static void check_workloads(const struct history *h, struct evidence_gaps *d)
{
	static const char *const kinds[] = {
		[OP_ADD] = "write", [OP_READ] = "read", [OP_REQUEST] = "request"};
	_cleanup_free_ struct op_tally(*all)[ARRAY_SIZE(kinds)] =
		xcalloc(h->n_workloads + 1, sizeof(*all));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct op_tally *t = &all[o.workload][o.kind];

		t->n++;
		t->ok += o.outcome == OP_OK;
		t->error = t->error ?: o.error;
	}
	for (size_t w = 0; w < h->n_workloads; w++) {
		_cleanup_free_ char *of =
			h->n_workloads > 1 ? xasprintf(" of workload `%s`", h->workloads[w].name)
					   : xstrdup("");
		const struct op_tally *t = all[w];
		const struct history_command *c = &h->workloads[w].command;

		if (c->too_long)
			add_reason(
				d->workloads, "",
				"the command%s reported a `duration` that is longer than it had run; expected seconds, not milliseconds",
				of);
		if (c->buffered)
			add_reason(
				d->workloads, "",
				"the JSON lines of the command%s arrived in batches, so their times are not known; flush each line, or add `start`",
				of);
		if (c->overwritten)
			add_reason(
				d->workloads, "",
				"the command%s overwrote its results, so some may be missing; write ${results} only once, or use several files and a pattern in `results`",
				of);
		if (c->unreported)
			add_reason(
				d->workloads, "",
				"the command%s may have had gRPC calls that timed out, which k6 does not report; expected the same number of calls in each iteration of a scenario, a check of the status of each, and no more failed checks than failed requests; otherwise use `system: grpc`, or write a JSON line for each call",
				of);
		/* A script may well throw once for each request that has failed. */
		if (t[OP_REQUEST].n && c->exceptions > t[OP_REQUEST].n - t[OP_REQUEST].ok)
			add_reason(
				d->workloads, "",
				"the command%s logged %s of its script, but only %s failed; see its log; k6 ignores exceptions, so catch them and use a check with a threshold",
				of, as_plural(c->exceptions, "exception", "exceptions").v,
				as_plural(t[OP_REQUEST].n - t[OP_REQUEST].ok, "request", "requests")
					.v);
		if (c->unfinished)
			add_reason(
				d->workloads, "",
				"the command%s gave up at least %lld of its iterations at the end, so their requests may have hung; expected a request `timeout` and a sleep that fit into k6's `gracefulStop`",
				of, (long long)c->unfinished);
		if (c->malformed)
			add_reason(
				d->workloads, "",
				"the command%s wrote %s that could not be parsed; each must be one JSON object in which `ok` is true or false, `duration` is a number, and `start`, which a file of `results` needs, is in seconds since 1970 UTC and while the command ran; JUnit XML must be complete, and the `systemTags` of k6 must include name, status and error_code",
				of, as_plural(c->malformed, "result line", "result lines").v);
		else if (c->junit && !c->status && t[OP_REQUEST].ok < t[OP_REQUEST].n &&
			 !expects_failures(h))
			add_reason(
				d->workloads, "",
				"the command%s exited with status 0, although %s failed; a pipe needs `set -o pipefail`; if tests may fail, add an expectation such as `requests.error_rate <= 10%%`",
				of,
				as_plural(t[OP_REQUEST].n - t[OP_REQUEST].ok, "test", "tests").v);
		else if (c->reports && !t[OP_REQUEST].n)
			add_reason(
				d->workloads, "",
				"the command%s wrote no results, or only skipped tests; expected JUnit XML, the JSON output of k6, or JSON lines",
				of);
		else if (!c->exists && !t[OP_ADD].n && !t[OP_READ].n && !t[OP_REQUEST].n)
			add_reason(d->workloads, "", "no operation%s was attempted", of);
		if (workload__was_always_shed(h, w))
			add_reason(
				d->workloads, "",
				"no request%s succeeded (of %lld), because the service shed them",
				of, (long long)t[OP_REQUEST].n);
		for (size_t k = 0; k < ARRAY_SIZE(kinds); k++)
			if (t[k].n && !t[k].ok)
				add_reason(d->workloads, t[k].error ?: "",
					   "no %s%s succeeded (of %lld)", kinds[k], of,
					   (long long)t[k].n);
	}
}

static bool overlaps_faults(const struct timing *t, struct window w)
{
	const size_t i = windows__after(&t->faults, w.start_ns);

	return window__exists(w) && i < t->faults.n && t->faults.v[i].start_ns < w.end_ns;
}

/* A fault may begin or end this much later than planned. */
#define SCHEDULE_SLACK_NS (500 * NS_PER_MS)

/* Returns whether `at` or `for` keeps the command of @w away from the faults on purpose. */
static bool avoids_faults(const struct timing *t, const struct history_workload *w)
{
	struct window scheduled = w->command.scheduled;

	scheduled.start_ns += scheduled.start_ns ? SCHEDULE_SLACK_NS : 0;
	return window__exists(scheduled) && !overlaps_faults(t, scheduled);
}

/* Returns when @w sent requests. For a command without results, only its lifetime is known. */
static struct window load_window(const struct history_workload *w)
{
	if (!w->command.exists || window__exists(w->active))
		return w->active;
	return (struct window){w->command.scheduled.start_ns, w->command.exit_ns};
}

/* A suite may take this long to shut down, in addition to the test that was running. */
#define SHUTDOWN_NS (5 * NS_PER_S)

/*
 * A slow test is not an outage, so the silence of a suite counts in no metric. But if chaos had to
 * end that silence, status 0 says nothing about the test that was running. Any other status is
 * unknown anyway. JUnit XML has only durations, so its silence is all the time that no test
 * accounts for.
 */
static int64_t hanging_ns(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];
	int64_t longest_ns = 0, silent_ns;

	if (!w->command.tests || !w->command.interrupted || w->command.status ||
	    !window__exists(w->active))
		return 0;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if ((size_t)o.workload == workload && o.return_ns - o.scheduled_ns > longest_ns)
			longest_ns = o.return_ns - o.scheduled_ns;
	}
	silent_ns = w->command.exit_ns - w->active.end_ns;
	if (w->command.junit)
		silent_ns += w->active.start_ns - w->command.scheduled.start_ns;
	return silent_ns > longest_ns + SHUTDOWN_NS ? silent_ns : 0;
}

/* Random arrivals leave out this many requests in a row once in e^10 times. */
#define SILENT_REQUESTS 10

/*
 * A command reports a request only when it ends. Returns whether it had none in flight for the middle
 * half of @fault, unlike at any time before it, and no failure from which it may have backed off.
 */
static bool is_silent_in(const struct history *h, size_t workload, struct window fault)
{
	const struct window w = {fault.start_ns + window__length(fault) / 4,
				 fault.end_ns - window__length(fault) / 4};
	const int64_t start_ns = h->workloads[workload].active.start_ns;
	int64_t last_ns = start_ns;
	double before = 0;

	if (start_ns >= fault.start_ns || window__length(fault) < NS_PER_S)
		return false;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if ((size_t)o.workload != workload)
			continue;
		if (o.scheduled_ns < w.end_ns &&
		    o.return_ns >
			    (o.outcome == OP_OK ? w.start_ns : fault.start_ns - EFFECT_MAX_NS))
			return false;
		if (o.return_ns >= fault.start_ns)
			continue;
		if (o.scheduled_ns - last_ns > window__length(w) / 2)
			return false;
		last_ns = o.return_ns;
		before++;
	}
	return fault.start_ns - last_ns <= window__length(w) / 2 &&
	       before * (double)window__length(w) >=
		       SILENT_REQUESTS * (double)(fault.start_ns - start_ns);
}

static void check_silence(const struct history *h, size_t workload, struct evidence_gaps *d)
{
	const struct history_workload *w = &h->workloads[workload];

	for (size_t i = 0; w->command.exists && !w->command.tests && i < h->n_faults; i++)
		if (h->faults[i].actual.n &&
		    is_silent_in(h, workload,
				 window__intersect(h->faults[i].actual.v[0],
						   (struct window){0, w->command.exit_ns})))
			add_reason(
				d->workloads, "",
				"the command of workload `%s` reported no request for most of fault `%s`, so they may have hung; report each with its `duration`, and give it a timeout",
				w->name, h->faults[i].name);
}

/*
 * A command has its own schedule, so it may miss the faults, which still hit the packets of others.
 * One without results may only prepare the data for another workload.
 */
static void check_commands(const struct history *h, const struct timing *t, struct evidence_gaps *d)
{
	bool any_overlaps = false;

	for (size_t i = 0; i < h->n_workloads; i++)
		any_overlaps |= overlaps_faults(t, load_window(&h->workloads[i]));
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];
		const struct window load = load_window(w);
		const bool reported = window__exists(w->active);
		const int64_t silent_ns = hanging_ns(h, i);

		check_silence(h, i, d);
		if (silent_ns) {
			add_reason(
				d->workloads, "",
				"the command of workload `%s` reported no test for %s, and was interrupted at %s, so a test may hang; give the tests a timeout, or the command more time",
				w->name, as_seconds(silent_ns).v, as_time(w->command.exit_ns).v);
			continue;
		}
		if (!t->faults.n || !w->command.exists || w->command.status == HISTORY_NONE ||
		    overlaps_faults(t, load) || avoids_faults(t, w) ||
		    (!reported && any_overlaps) || !timing__knows_faults(h, load.end_ns))
			continue;
		add_reason(
			d->workloads, "",
			"the command of workload `%s` %s from %s to %s, when no fault was active; %s",
			w->name, reported ? "had results only" : "ran", as_time(load.start_ns).v,
			as_time(load.end_ns).v,
			load.start_ns >= t->end_ns
				? "set a longer `duration`"
				: "move it or the faults, or say with `at` and `for` that this is intended");
	}
}

static bool has_sent_in(const struct history *h, int workload, const struct windows *w)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && o.invoke_ns != HISTORY_NONE &&
		    windows__overlap(w, (struct window){o.invoke_ns, o.invoke_ns + 1}))
			return true;
	}
	return false;
}

/* Other traffic may have hit a fault, but it has not tested a workload whose clients could not run. */
static void check_stalls(const struct history *h, struct evidence_gaps *d)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (size_t i = 0; i < h->n_stalls && windows__length(&f->actual) >= NS_PER_S;
		     i++) {
			const struct history_stall *s = &h->stalls[i];

			if (s->during.start_ns > f->actual.v[0].start_ns ||
			    s->during.end_ns < f->actual.v[f->actual.n - 1].end_ns ||
			    has_sent_in(h, s->workload, &f->actual))
				continue;
			add_reason(
				d->workloads, "",
				"the clients of workload `%s` could not run during fault `%s`, as on an overloaded host",
				h->workloads[s->workload].name, f->name);
			break;
		}
}

/* Returns the first error of a role probe of @resource, or "". */
static const char *first_role_error(const struct history *h, size_t resource)
{
	for (size_t i = 0; i < h->n_roles; i++)
		if ((size_t)h->roles[i].resource == resource && h->roles[i].error)
			return h->roles[i].error;
	return "";
}

static void find_evidence_gaps(const struct analysis *a, struct evidence_gaps *d)
{
	const struct history *h = a->h;
	const struct history_end *e = &h->end;
	bool was = !strcmp(e->status, "interrupted") || !strcmp(e->status, "aborted");

	*d = (struct evidence_gaps){json_array(), json_array(), json_array(), json_array(),
				    json_array()};
	if (strcmp(e->status, "complete") != 0)
		add_reason(d->record, "", "the run did not complete: it %s%s%s%s",
			   was ? "was " : "", e->status, e->reason ? ", " : "", e->reason ?: "");
	/* A machine that is lost after an abort is not the reason of the end. */
	for (size_t i = 0; i < h->n_hosts && !strcmp(e->status, "aborted"); i++) {
		const struct history_host *host = &h->hosts[i];

		if (host->n_segments && !host->segments[host->n_segments - 1].status)
			add_reason(d->record, "", "the record of %s is missing from %s on",
				   host->name,
				   as_time(host->segments[host->n_segments - 1].to_ns).v);
	}
	if (e->lost_events > 0)
		add_reason(d->record, "", "events were lost by the recorder: %lld",
			   (long long)e->lost_events);
	check_faults(h, d);
	check_impairments(h, d);
	check_workloads(h, d);
	check_stalls(h, d);
	check_commands(h, &a->timing, d);
	for (size_t r = 0; r < h->n_resources; r++)
		if (!a->claims[r].sampled)
			add_reason(d->roles, first_role_error(h, r),
				   "%s returned no valid role sample", h->resources[r].name);
}

/* ---- one expectation ---- */

/* The summaries against which an expectation is evaluated: of the run, or of its phase. */
struct summaries {
	json_t *summary, *worst; /* @worst: as if every node had claimed during its sampling gaps */
};

static void cleanup_summaries(struct summaries *x)
{
	json_decref(x->summary);
	json_decref(x->worst);
}

/* The state of judging one run. */
struct judgement {
	const struct analysis *a; /* NULL if there is only a summary */
	struct summaries run;
	struct evidence_gaps gaps;
	struct history_names expect, allow;
	json_t *replaced;     /* its keys are the full paths of the expectations without a phase */
	json_t *reasons;      /* of the verdict */
	json_t *inconclusive; /* the distinct reasons why something is unknown */
	enum verdict verdict;
};

static void cleanup_judgement(struct judgement *x)
{
	cleanup_summaries(&x->run);
	cleanup_evidence_gaps(&x->gaps);
	json_decref(x->replaced);
	json_decref(x->reasons);
	json_decref(x->inconclusive);
}

struct evaluation {
	struct expect *e; /* NULL if it is not valid */
	struct summaries by;
	struct text path;
	struct metric_value value;
	enum verdict verdict;
	json_t *own, *shared; /* why it is unknown: for its own reasons, and for those of the run */
};

static void cleanup_evaluation(struct evaluation *j)
{
	expect__free(j->e);
	cleanup_summaries(&j->by);
	cleanup_text(&j->path);
	json_decref(j->own);
	json_decref(j->shared);
}

/* The summary holds only one choice, so the one that the expectation names takes its place if it is true too. */
static void find_choice(const struct analysis *a, struct evaluation *j, struct error *why)
{
	const char *reason = NULL;
	const int r = j->e->metric->has_choice(a, j->e->string, &reason);

	if (r > 0)
		j->value.string = j->e->string;
	if (r >= 0)
		return;
	j->value.kind = VALUE_UNKNOWN;
	err__set(why, -ENOENT, "%s", reason);
}

static void find_value(const struct judgement *x, struct evaluation *j, struct error *why)
{
	if (j->e->phase == IN_WHOLE_RUN && (!j->e->percentile || !x->a))
		j->by = (struct summaries){json_incref(x->run.summary), json_incref(x->run.worst)};
	else if (!x->a)
		err__set(why, -ENOENT, "only a single run has phases");
	else
		windowed__summary(x->a, j->e, &j->by.summary, &j->by.worst, why);
	if (j->by.summary)
		j->value = expect__value(j->e, j->by.summary, &j->path, why);
	if (x->a && j->e->metric->has_choice && j->value.kind != VALUE_UNKNOWN)
		find_choice(x->a, j, why);
}

/* A guard must decide, so it takes a time as it was measured, whatever its resolution. */
static void find_guarded_value(const struct judgement *x, struct evaluation *j, struct error *why)
{
	find_value(x, j, why);
	j->value.under = j->value.over = 0;
}

/* Returns whether the count that the metric needs in its phase is 0 there. */
static bool is_phase_empty(const struct evaluation *j)
{
	_cleanup_free_ char *text = xasprintf("%s == 0", j->e->metric->phase_needs);
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return expect__parse(text, &e, &err) ||
	       expect__test(e, expect__value(e, j->by.summary, NULL, &err));
}

static void check_limit(const struct judgement *x, struct evaluation *j)
{
	const struct expect *e = j->e;
	const struct evidence *limit = e->metric->limit_needs;
	const struct metric_at at = {.a = x->a};

	if (limit && x->a && (e->op == EXPECT_LE || e->op == EXPECT_LT) && j->value.number > 0 &&
	    !limit->holds(&at)) {
		_cleanup_free_ char *why = evidence__reason(limit, &at);

		add_once(j->own, why);
	}
}

static bool metric_needs(const struct metric *m, const struct evidence *e)
{
	for (size_t i = 0; i < METRIC_NEEDS_MAX; i++)
		if (m->needs[i] == e)
			return true;
	return false;
}

/* Returns whether @m is computed from operations such as @o. */
static bool depends_on(const struct history *h, const struct metric *m, const struct history_op *o)
{
	return !m->replication || (o->kind == OP_ADD && (h->workloads[o->workload].is_set ||
							 !metric_needs(m, &need_sets)));
}

static bool is_exposed(const struct history *h, const struct metric *m,
		       const struct history_fault *f)
{
	/* A restart also puts earlier writes at risk. */
	if (f->command || windows__length(&f->actual) < NS_PER_S ||
	    (m->replication && f->processes_of.n))
		return true;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (depends_on(h, m, &o) &&
		    windows__overlap(&f->actual, (struct window){o.scheduled_ns, o.return_ns + 1}))
			return true;
	}
	return false;
}

/* A limit on the requests of the whole run, or of all faults, is meant for each fault. */
static void check_exposure(const struct history *h, struct evaluation *j)
{
	const struct metric *m = j->e->metric;
	const bool of_requests = m->performance && m->worse == WORSE_HIGHER &&
				 m->scope != SCOPE_RUN && metric_needs(m, &need_workloads);

	if ((j->e->phase != IN_WHOLE_RUN && j->e->phase != IN_FAULT) ||
	    !(of_requests || m->replication))
		return;
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (!is_exposed(h, m, f))
			add_reason(
				j->own, "", "no %s was sent during fault `%s`%s",
				m->replication ? "write that it measures" : "request", f->name,
				m->scope == SCOPE_RUN
					? ""
					: "; if that is intended, name a phase such as `in recovery`");
}

/* Adds the reasons why an expectation that is met proves nothing. */
static void check_vacuous(const struct judgement *x, struct evaluation *j)
{
	const struct expect *e = j->e;
	struct error err = {0};

	if (e->phase != IN_WHOLE_RUN && e->metric->phase_needs && is_phase_empty(j))
		add_once(j->own, e->metric->if_phase_empty);
	check_limit(x, j);
	if (e->metric->sampled && x->a &&
	    expect__test(e, expect__value(e, j->by.worst, NULL, &err)) != 1) {
		_cleanup_(cleanup_text) struct text t = {0};

		evidence__describe_gap(x->a, &t);
		text__add(&t,
			  "; the expectation fails if that node was the leader during this gap");
		add_once(j->own, t.v);
	}
}

static bool was_too_strong(const struct judgement *x)
{
	for (size_t i = 0; x->a && i < x->a->h->n_impairments; i++)
		if (impairment__may_add_harm(x->a->h->impairments[i].kind))
			return true;
	return false;
}

/*
 * A fault that was too weak explains why an expected violation did not occur, and why its
 * own counters are off. It does not explain a violation. A fault that may have been too strong
 * explains an outage, but no loss of data.
 */
static bool is_exempt(const struct judgement *x, const struct evaluation *j)
{
	enum metric_subject subject = j->e->metric->subject;

	return json_array_size(x->gaps.faults) && subject != SUBJECT_RUN &&
	       (subject == SUBJECT_FAULT || !expect__is_worse(j->e, j->value) ||
		(j->e->metric->performance && was_too_strong(x)));
}

/*
 * The rest of a run that was cut short could have changed a ratio, a rate or a percentile of all its
 * requests, or raised a count. If it has also lost a machine, what happened there could explain any
 * value, also once its record has been fetched: it does not say why the machine was lost.
 */
static bool is_premature(const struct judgement *x, const struct evaluation *j)
{
	const struct metric *m = j->e->metric;

	if (!x->a || !strcmp(x->a->h->end.status, "complete"))
		return false;
	if (history__is_incomplete(x->a->h) ||
	    (x->a->h->n_hosts && !strcmp(x->a->h->end.status, "failed")))
		return true;
	if (j->e->phase == IN_BASELINE)
		return false;
	/* Which failures a fault explains depends on the recovery, which may have been about to come. */
	if (m->performance && m->unit == UNIT_RATIO && x->a->recovery.time.ns == HISTORY_NEVER &&
	    x->a->recovery.down_ns < EFFECT_MAX_NS)
		return true;
	if (j->value.kind == VALUE_NEVER && m->performance)
		return isinf(j->e->number) ? x->a->recovery.down_ns < EFFECT_MAX_NS
					   : expect__test(j->e, metric__time_so_far(m, x->a)) != 0;
	if (m->unit == UNIT_COUNT || m->samples == SAMPLES_GOODPUT_AFTER)
		return j->value.number < j->e->number;
	return m->scope != SCOPE_RUN && m->quantile != 1 &&
	       (m->unit == UNIT_RATIO || m->unit == UNIT_PER_S || m->unit == UNIT_MS);
}

/* A failover is `never` if it is under way at the end. A recovery has its own minimum time for that. */
static bool is_cut_short(const struct judgement *x, const struct evaluation *j)
{
	const struct metric *m = j->e->metric;

	return x->a && j->value.kind == VALUE_NEVER && m->so_far && !m->by_default &&
	       !isinf(j->e->number) && metric__time_so_far(m, x->a).number < j->e->number;
}

/* For a comparison with `never`, a lower bound of a finite time is as good as the time itself. */
static struct metric_value value_to_test(const struct judgement *x, const struct evaluation *j)
{
	const struct metric *m = j->e->metric;
	struct metric_value v = j->value;

	if (v.kind == VALUE_AT_LEAST && isinf(j->e->number) && x->a && m->is_finite &&
	    m->is_finite(x->a))
		v.kind = VALUE_EXACT;
	return v;
}

/* Says why the value may be on either side of the limit. */
static void explain_undecided(struct evaluation *j)
{
	_cleanup_free_ char *found = expect__format(j->e, j->value);
	const char *why = j->value.kind == VALUE_AT_LEAST ? j->e->metric->if_at_least
							  : j->e->metric->if_at_most;

	if (j->value.kind == VALUE_EXACT)
		add_reason(j->own, "",
			   "`%s` is %s: too few requests or probes had a result to tell more",
			   j->path.v, found);
	else
		add_reason(j->own, "", "only a bound is known for `%s`: %s%s%s", j->path.v, found,
			   why ? ": " : "", why ?: "");
}

/* For a default, @pending says which further evidence is missing. It is NULL otherwise. */
static void evaluate(const struct judgement *x, const char *text, const json_t *pending,
		     struct evaluation *j)
{
	const char *missing = json__text(pending, "missing", NULL);
	const bool can_fail = !json_is_true(json_object_get(pending, "cannot_fail"));
	struct error err = {0};
	int met;

	*j = (struct evaluation){
		.verdict = VERDICT_UNKNOWN, .own = json_array(), .shared = json_array()};
	if (expect__parse(text, &j->e, &err)) {
		add_once(j->own, err.msg);
		return;
	}
	find_value(x, j, &err);
	if (is_cut_short(x, j)) {
		add_once(
			j->own,
			"the run ended before the limit had passed since the fault; set a longer `duration`");
		return;
	}
	met = expect__test(j->e, value_to_test(x, j));
	if (!met && can_fail && !is_exempt(x, j) && !is_premature(x, j)) {
		j->verdict = VERDICT_FAIL;
		return;
	}
	if (j->value.kind == VALUE_UNKNOWN) {
		add_once(j->own, err.msg);
	} else if (missing && (met || !can_fail)) {
		add_once(j->own, missing);
	} else if (met < 0) {
		explain_undecided(j);
		check_limit(x, j);
	} else if (met) {
		check_vacuous(x, j);
		if (!pending && x->a)
			check_exposure(x->a->h, j);
	}
	json_array_extend(j->shared, x->gaps.record);
	if (j->e->metric->subject == SUBJECT_SYSTEM || !met)
		json_array_extend(j->shared, x->gaps.faults);
	if (j->e->metric->subject == SUBJECT_SYSTEM)
		json_array_extend(j->shared, x->gaps.workloads);
	if (j->e->metric->sampled)
		json_array_extend(j->shared, x->gaps.roles);
	if (!json_array_size(j->own) && !json_array_size(j->shared))
		j->verdict = VERDICT_PASS;
}

static void add_all(struct text *t, const json_t *reasons)
{
	const json_t *s;
	size_t i;

	json_array_foreach(reasons, i, s)
		text__add(t, "%s%s", t->n ? "; " : "", json_string_value(s));
}

static json_t *evaluation_json(const char *text, const struct evaluation *j)
{
	const struct metric *m = j->e ? j->e->metric : NULL;
	_cleanup_free_ char *found =
		j->value.kind == VALUE_UNKNOWN ? NULL : expect__format(j->e, j->value);
	_cleanup_(cleanup_text) struct text reason = {0};

	add_all(&reason, j->own);
	add_all(&reason, j->shared);
	return json_pack("{s:o,s:s,s:o,s:s*,s:s?,s:o,s:o,s:s?}", "expr", json_utf8(text), "verdict",
			 verdict__name(j->verdict), "value",
			 m ? metric_value__json(j->value, m->unit) : json_null(), "bound",
			 metric_value__bound(j->value), "unit", m ? metric__unit(m) : NULL, "found",
			 json_utf8(found), "reason", json_utf8(reason.v), "definition",
			 m ? m->help : NULL);
}

/* ---- the run ---- */

static void add_inconclusive(struct judgement *x, const json_t *reasons)
{
	const json_t *s;
	size_t i;

	json_array_foreach(reasons, i, s) {
		add_once(x->inconclusive, json_string_value(s));
		x->verdict = x->verdict == VERDICT_FAIL ? VERDICT_FAIL : VERDICT_UNKNOWN;
	}
}

/* Counts @j, whose JSON is @result, towards the verdict. The run's own gaps are added only once. */
static void count(struct judgement *x, const struct evaluation *j, const json_t *result)
{
	_cleanup_(cleanup_text) struct text own = {0};
	const char *text = json__text(result, "expr", "");

	if (j->verdict == VERDICT_FAIL) {
		x->verdict = VERDICT_FAIL;
		add_reason(x->reasons, "", "%s: found %s", text, json__text(result, "found", ""));
	}
	add_inconclusive(x, j->own);
	add_all(&own, j->own);
	if (own.n)
		add_reason(x->reasons, "", "%s: %s", text, own.v);
}

static json_t *apply_expectation(struct judgement *x, const char *text)
{
	_cleanup_(cleanup_evaluation) struct evaluation j = {0};
	json_t *result;

	evaluate(x, text, NULL, &j);
	if (j.path.v && j.e->phase == IN_WHOLE_RUN)
		json_object_set_new_nocheck(x->replaced, j.path.v, json_true());
	result = evaluation_json(text, &j);
	count(x, &j, result);
	return result;
}

/* @pending is an element of "defaults" as summary__numbers() lists it. */
static json_t *apply_default(struct judgement *x, const json_t *pending)
{
	_cleanup_(cleanup_evaluation) struct evaluation j = {0};
	const char *text = json__text(pending, "expr", "");
	bool allowed = false;
	json_t *result;

	evaluate(x, text, pending, &j);
	for (size_t i = 0; j.e && i < x->allow.n; i++)
		allowed |= allow__covers(x->allow.v[i], j.e);
	result = evaluation_json(text, &j);
	json_object_set_new(result, "allowed", json_boolean(allowed));
	if (!allowed)
		count(x, &j, result);
	else if (j.verdict != VERDICT_PASS)
		json_object_set_new(result, "verdict", json_string("allowed"));
	return result;
}

/*
 * A guard sees a request only when it ends, and one that hangs may outlast the run. The same failures
 * would have aborted the run if they had been fast, so it must not pass.
 */
static void apply_guard(struct judgement *x, const char *text)
{
	_cleanup_(cleanup_evaluation) struct evaluation j = {.own = json_array()};
	_cleanup_free_ char *found = NULL;
	struct error ignored = {0};

	if (strcmp(x->a->h->end.status, "complete") != 0 || expect__parse(text, &j.e, &ignored))
		return;
	find_guarded_value(x, &j, &ignored);
	if (expect__test(j.e, j.value) != 1 || is_cut_short(x, &j))
		return;
	found = expect__format(j.e, j.value);
	add_reason(j.own, "", "guard `%s` became true too late to abort the run: found %s", text,
		   found);
	add_inconclusive(x, j.own);
	json_array_extend(x->reasons, j.own);
}

static void decide(struct judgement *x, const json_t *defaults)
{
	json_t *summary = x->run.summary, *own = json_array(), *standard = json_array(), *d;
	size_t i;

	x->replaced = json_object();
	x->reasons = json_array();
	x->inconclusive = json_array();
	add_inconclusive(x, x->gaps.record);
	add_inconclusive(x, x->gaps.faults);
	add_inconclusive(x, x->gaps.workloads);
	add_inconclusive(x, x->gaps.roles);
	for (i = 0; i < x->expect.n; i++)
		json_array_append_new(own, apply_expectation(x, x->expect.v[i]));
	json_array_foreach(defaults, i, d)
		if (!json_object_get(x->replaced, json__text(d, "path", "")))
			json_array_append_new(standard, apply_default(x, d));
	for (i = 0; x->a && i < x->a->h->guards.n; i++)
		apply_guard(x, x->a->h->guards.v[i]);
	json_array_extend(x->reasons, x->gaps.record);
	json_array_extend(x->reasons, x->gaps.faults);
	json_array_extend(x->reasons, x->gaps.workloads);
	json_array_extend(x->reasons, x->gaps.roles);
	json_object_set_new(summary, "verdict", json_string(verdict__name(x->verdict)));
	json_object_set(summary, "verdict_reasons", x->reasons);
	json_object_set_new(summary, "expectations", own);
	json_object_set_new(summary, "defaults", standard);
}

json_t *verdict__decide(const struct analysis *a, json_t *summary)
{
	_cleanup_(cleanup_judgement) struct judgement x = {
		.a = a,
		.run = {json_incref(summary), summary__worst_case(a)},
		.expect = a->h->expect,
		.allow = a->h->allow,
	};

	find_evidence_gaps(a, &x.gaps);
	decide(&x, json_object_get(summary, "defaults"));
	if (json_array_size(x.gaps.not_applied))
		json_object_set(summary, "faults_not_applied", x.gaps.not_applied);
	/* An early end is the first reason, and has a finding of its own. */
	if (strcmp(a->h->end.status, "complete") != 0)
		json_array_remove(x.inconclusive, 0);
	return TAKE_PTR(x.inconclusive);
}

/* Returns the strings of the array @list, which may be NULL. The caller frees the member v. */
static struct history_names names_of(const json_t *list)
{
	struct history_names names = {xcalloc(json_array_size(list) + 1, sizeof(*names.v))};

	for (; names.n < json_array_size(list); names.n++)
		names.v[names.n] = json_string_value(json_array_get(list, names.n)) ?: "";
	return names;
}

void verdict__decide_summary(json_t *summary, const json_t *expect, const json_t *allow)
{
	_cleanup_(cleanup_judgement) struct judgement x = {.run = {json_incref(summary)},
							   .expect = names_of(expect),
							   .allow = names_of(allow)};
	json_auto_t *defaults = defaults__of_summary(summary);

	decide(&x, defaults);
	free(x.expect.v);
	free(x.allow.v);
}

/* Errors often end sooner than successes, which raises the error rate of a phase that has just begun. */
static void allow_for_requests_in_flight(const struct history *h, struct evaluation *j)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	_cleanup_(cleanup_windows) struct windows times = {0};
	struct error ignored = {0};
	double ended;

	if (!j->e->metric->failures || j->e->metric->unit != UNIT_RATIO ||
	    j->value.kind != VALUE_EXACT)
		return;
	timing__compute(h, &a.timing);
	if (j->e->phase == IN_WHOLE_RUN)
		*ARRAY_ADD(times.v, times.n) = (struct window){0, HISTORY_T_MAX};
	else if (windowed__times(&a, j->e, &times, &ignored))
		return;
	ended = requests__ended_fraction(h, &a.timing, &times, j->e->index[1]);
	if (ended < 0.5)
		j->value = (struct metric_value){VALUE_AT_LEAST, j->value.number * ended};
}

/*
 * A refusal counts as that of a standby only once another node has acknowledged a write. Returns whether
 * a workload has had so few requests that they may all have missed its primary. That suspends the
 * guards of all workloads, so it lasts for at most WAIT_S.
 */
static bool seeks_primary(const struct history *h)
{
	enum { REQUESTS_PER_NODE = 3, WAIT_S = 5 };

	for (size_t w = 0; w < h->n_workloads; w++) {
		const size_t nodes = h->workloads[w].nodes.n;
		size_t refused = 0, i = 0;

		for (; nodes > 1 && i < h->n_ops && refused < REQUESTS_PER_NODE * nodes; i++) {
			const struct history_op o = history__op(h, i);

			if (o.workload != (int)w || (o.kind == OP_READ && o.outcome == OP_OK))
				continue;
			if (o.outcome != OP_FAIL || o.kind == OP_REQUEST ||
			    history__op(h, h->n_ops - 1).return_ns - o.return_ns >
				    WAIT_S * NS_PER_S)
				break;
			refused++;
		}
		if (refused && i == h->n_ops)
			return true;
	}
	return false;
}

int verdict__evaluate(const struct history *h, const json_t *summary, const char *text,
		      struct error *why)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	_cleanup_(cleanup_evaluation) struct evaluation j = {0};
	const struct judgement x = {.a = &a, .run = {(json_t *)summary}};
	bool analyzed;
	int r;

	r = expect__parse(text, &j.e, why);
	if (r)
		return r;
	if (j.e->metric->failures && seeks_primary(h))
		return err__set(why, -ENODATA, "only standbys may have had requests so far");
	analyzed = j.e->phase != IN_WHOLE_RUN || j.e->percentile;
	if (analyzed)
		analysis__run(h, &a);
	find_guarded_value(&x, &j, why);
	if (j.value.kind == VALUE_UNKNOWN)
		return -ENODATA;
	if (j.value.kind == VALUE_NEVER && !isinf(j.e->number)) {
		if (!analyzed)
			analysis__run(h, &a);
		j.value = metric__time_so_far(j.e->metric, &a);
	}
	allow_for_requests_in_flight(h, &j);
	r = expect__test(j.e, j.value);
	if (r >= 0)
		return r;
	if (j.value.kind == VALUE_AT_LEAST && j.e->metric->censored)
		return err__set(why, -ETIME, "requests timed out before the limit");
	return err__set(why, -ENODATA, "only a bound of the value is known");
}
