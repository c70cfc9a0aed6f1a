// SPDX-License-Identifier: GPL-2.0-only
/*
 * verdict.c: decides whether the expectations are met, and whether enough was observed to say so.
 *
 * An expectation that is not met always fails. One that is met is nevertheless unknown if:
 *
 * - the run did not complete, or events were lost;
 * - a fault hit no packet or was never armed, or no operation of some type succeeded (this affects
 *   the values that faults or operations influence);
 * - the value was not measured, for example because a final read is missing;
 * - it is about split_brain, and would not be met had the nodes claimed during their sampling gaps.
 */
#include "judge/verdict/verdict.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/fault_hits.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/workload/writes.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/summary.h"
#include "judge/verdict/windowed.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/error.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <errno.h>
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

struct evidence_gaps {
	json_t *always;	 /* reasons that affect every value */
	json_t *effects; /* reasons that affect only values that faults and operations influence */
};

static void cleanup_evidence_gaps(struct evidence_gaps *d)
{
	json_decref(d->always);
	json_decref(d->effects);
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
	json_array_append_new(to, json_utf8(s));
}

static bool had_effect(const struct history *h, size_t fault)
{
	return h->faults[fault].actual.n && !fault__hit_nothing(h, fault);
}

/*
 * One fault of the experiment may be recorded as several. Returns whether another of them had an
 * effect: with two leaders, the fault on one may already have isolated the other.
 */
static bool sibling_had_effect(const struct history *h, const struct history_fault *f)
{
	for (size_t i = 0; i < h->n_faults && f->written_as; i++)
		if (h->faults[i].written_as && !strcmp(h->faults[i].written_as, f->written_as) &&
		    had_effect(h, i))
			return true;
	return false;
}

static void check_faults(const struct history *h, struct evidence_gaps *d)
{
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];

		if (f->skipped || had_effect(h, i) || sibling_had_effect(h, f))
			continue;
		if (!f->actual.n)
			add_reason(d->effects, "", "fault `%s` was never armed%s%s", f->name,
				   f->waits_for ? ": its trigger did not occur, " : "",
				   f->waits_for ?: "");
		else if (f->processes_of.n)
			add_reason(d->effects, "", "fault `%s` reached no process", f->name);
		else {
			_cleanup_free_ char *why = fault__likely_reason(h, f);

			add_reason(d->effects, "", "fault `%s` hit no packet%s", f->name, why);
		}
	}
}

/* Returns the first error of an operation of @kind, or "". */
static const char *first_error(const struct history *h, enum op_kind kind)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.kind == kind && o.error)
			return o.error;
	}
	return "";
}

/* Returns the first error of a role probe of @resource, or "". */
static const char *first_role_error(const struct history *h, size_t resource)
{
	for (size_t i = 0; i < h->n_roles; i++)
		if ((size_t)h->roles[i].resource == resource && h->roles[i].error)
			return h->roles[i].error;
	return "";
}

/* Returns the last error of a final read, or "". */
static const char *final_error(const struct history *h)
{
	for (size_t i = h->n_finals; i-- > 0;)
		if (!h->finals[i].ok && h->finals[i].error)
			return h->finals[i].error;
	return "";
}

static void check_ops(const struct analysis *a, struct evidence_gaps *d)
{
	const struct writes *w = &a->writes;

	if (a->h->n_workloads && !w->attempted && !w->requests)
		add_reason(d->effects, "", "no write was attempted");
	else if (w->requests && !w->requests_ok)
		add_reason(d->effects, first_error(a->h, OP_REQUEST),
			   "no request succeeded (of %lld)", (long long)w->requests);
	else if (w->attempted && !w->acked)
		add_reason(d->effects, first_error(a->h, OP_ADD), "no write succeeded (of %lld)",
			   (long long)w->attempted);
	if (w->reads && !w->reads_ok)
		add_reason(d->effects, first_error(a->h, OP_READ), "no read succeeded (of %lld)",
			   (long long)w->reads);
}

static void find_evidence_gaps(const struct analysis *a, struct evidence_gaps *d)
{
	const struct history_end *e = &a->h->end;
	bool was = !strcmp(e->status, "interrupted") || !strcmp(e->status, "aborted");

	if (strcmp(e->status, "complete") != 0)
		add_reason(d->always, "", "the run did not complete: it %s%s%s%s",
			   was ? "was " : "", e->status, e->reason ? ", " : "", e->reason ?: "");
	if (e->lost_events > 0)
		add_reason(d->always, "", "events were lost by the recorder: %lld",
			   (long long)e->lost_events);
	check_faults(a->h, d);
	check_ops(a, d);
}

/* Describes the longest sampling gap of a node that may have been the leader. */
static char *describe_longest_gap(const struct analysis *a)
{
	const struct sampling_gap *longest = NULL;
	size_t resource = 0;

	for (size_t r = 0; r < a->h->n_resources; r++) {
		const struct sampling_gap *u = claims__longest_gap(&a->claims[r]);

		if (!u || (longest && window__length(u->w) <= window__length(longest->w)))
			continue;
		longest = u;
		resource = r;
	}
	if (!longest)
		return xstrdup("");
	return xasprintf("%s on %s was not sampled for %.1f s from %s",
			 a->h->resources[resource].name, history__node(a->h, longest->node),
			 (double)window__length(longest->w) / NS_PER_S,
			 as_time(longest->w.start_ns).v);
}

/* ---- one expectation ---- */

struct evaluation {
	enum verdict verdict;
	json_t *value;	  /* a reference; NULL if there is none */
	const char *unit; /* of the value, or NULL */
	struct text reason;
	json_t *inconclusive; /* the distinct reasons of all expectations, in order */
};

static bool is_effect(const struct expect *e)
{
	static const char *const tops[] = {"split_brain", "writes",  "reads", "availability",
					   "recovery",	  "latency", "herd",  "checks"};

	for (size_t i = 0; i < ARRAY_SIZE(tops); i++)
		if (expect__is_about(e, tops[i]))
			return true;
	return false;
}

static void mark_unknown(struct evaluation *j, const char *why)
{
	const json_t *x;
	size_t i;

	j->verdict = VERDICT_UNKNOWN;
	text__add(&j->reason, "%s%s", j->reason.n ? "; " : "", why);
	json_array_foreach(j->inconclusive, i, x)
		if (!strcmp(json_string_value(x), why))
			return;
	json_array_append_new(j->inconclusive, json_utf8(why));
}

static void mark_unknown_for(struct evaluation *j, const json_t *inconclusive)
{
	const json_t *s;
	size_t i;

	json_array_foreach(inconclusive, i, s)
		mark_unknown(j, json_string_value(s));
}

static const char *why_null(const struct analysis *a, const struct expect *e,
			    const struct error *why)
{
	if (why->code != -ENODATA)
		return why->msg;
	if (expect__is_about(e, "writes"))
		return !a->h->n_workloads     ? "there was no workload"
		       : !a->writes.n_sets    ? "no workload has the check `set`"
		       : !a->writes.has_final ? "there was no final read"
					      : why->msg;
	if (expect__is_about(e, "split_brain") && a->split.level < 0)
		return a->h->n_resources ? "no role probe returned a valid result"
					 : "no role was probed";
	return why->msg;
}

/* "Nothing was lost" is vacuous in a window in which no write was acknowledged. */
static void check_window_writes(const struct expect *e, const json_t *summary, struct evaluation *j)
{
	static const char *const about[] = {"writes.lost", "writes.recovered",
					    "writes.lost_by_side"};
	const json_t *w = json_object_get(summary, "writes");

	for (size_t i = 0; i < ARRAY_SIZE(about); i++)
		if (!strncmp(e->metric->path, about[i], strlen(about[i])) &&
		    json_integer_value(json_object_get(w, "acked")) == 0) {
			mark_unknown(j, "no write succeeded in that window");
			return;
		}
}

/* The summaries against which an expectation is evaluated: of the run, or of its window. */
struct summaries {
	json_t *summary, *worst; /* @worst: as if every node had claimed during its sampling gaps */
};

static void cleanup_summaries(struct summaries *x)
{
	json_decref(x->summary);
	json_decref(x->worst);
}

static int summaries__find(const struct analysis *a, const struct expect *e,
			   const struct summaries *run, struct summaries *ret, struct error *why)
{
	if (e->window != WINDOW_RUN)
		return windowed__summary(a, e, &ret->summary, &ret->worst, why);
	ret->summary = json_incref(run->summary);
	ret->worst = json_incref(run->worst);
	return 0;
}

/* The state of judging one run. */
struct judgement {
	const struct analysis *a;
	const struct summaries *run;
	const struct evidence_gaps *d;
	json_t *reasons;      /* of the verdict */
	json_t *inconclusive; /* the distinct reasons why expectations are unknown */
	enum verdict verdict;
};

static void evaluate(const struct judgement *x, const char *text, struct evaluation *j)
{
	_cleanup_(cleanup_summaries) struct summaries by = {0};
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};
	const json_t *worst_value;

	if (expect__parse(text, &e, &err) < 0) {
		mark_unknown(j, err.msg);
		return;
	}
	j->unit = metric__unit(e->metric);
	if (summaries__find(x->a, e, x->run, &by, &err) == 0)
		j->value = json_incref((json_t *)expect__value(e, by.summary, &err));
	if (j->value && !expect__is_met(e, j->value)) {
		j->verdict = VERDICT_FAIL;
		return;
	}
	if (!j->value)
		mark_unknown(j, why_null(x->a, e, &err));
	mark_unknown_for(j, x->d->always);
	if (is_effect(e))
		mark_unknown_for(j, x->d->effects);
	if (j->value && e->window != WINDOW_RUN)
		check_window_writes(e, by.summary, j);
	if (!j->value || !expect__is_about(e, "split_brain"))
		return;
	worst_value = expect__value(e, by.worst, &err);
	if (!worst_value || !expect__is_met(e, worst_value)) {
		_cleanup_free_ char *gap = describe_longest_gap(x->a);
		_cleanup_free_ char *s = xasprintf(
			"%s; the expectation fails if that node was the leader during this gap",
			gap);

		mark_unknown(j, s);
	}
}

static char *value_text(const json_t *value)
{
	if (json_is_real(value))
		return xasprintf("%.4g", json_real_value(value));
	if (json_is_string(value))
		return xstrdup(json_string_value(value));
	return json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
}

static enum verdict worse(enum verdict a, enum verdict b)
{
	if (a == VERDICT_FAIL || b == VERDICT_FAIL)
		return VERDICT_FAIL;
	return a == VERDICT_UNKNOWN ? a : b;
}

/*
 * Evaluates the expectation @text and adds the result to @list. A default can make a run fail, but
 * cannot make it unknown; for an experiment without expectations, check_evidence() does that.
 */
static void apply_expectation(struct judgement *x, const char *text, bool by_default, json_t *list)
{
	json_auto_t *own_reasons = json_array(), *value = NULL;
	struct evaluation j = {.verdict = VERDICT_PASS,
			       .inconclusive = by_default ? own_reasons : x->inconclusive};
	bool allowed = by_default && defaults__allowed(x->a->h, text);
	_cleanup_free_ char *reason = NULL, *found = NULL;
	json_t *o;

	evaluate(x, text, &j);
	value = j.value;
	if (allowed && j.verdict == VERDICT_FAIL) {
		j.verdict = VERDICT_PASS;
		text__add(&j.reason, "it is not met, but the experiment allows that");
	}
	reason = text__take(&j.reason);
	o = json_pack("{s:o,s:s,s:O?,s:o,s:o}", "expr", json_utf8(text), "verdict",
		      verdict__name(j.verdict), "value", value, "unit", json_utf8(j.unit), "reason",
		      json_utf8(*reason ? reason : NULL));
	if (by_default)
		json_object_set_new(o, "allowed", json_boolean(allowed));
	json_array_append_new(list, o);
	if (j.verdict == VERDICT_PASS || (by_default && j.verdict == VERDICT_UNKNOWN))
		return;
	x->verdict = worse(x->verdict, j.verdict);
	found = j.verdict == VERDICT_FAIL ? value_text(value) : NULL;
	add_reason(x->reasons, "", "%s: %s%s", text, found ? "found " : "", found ?: reason);
}

static void apply_all(struct judgement *x)
{
	const struct history *h = x->a->h;
	json_t *summary = x->run->summary, *own = json_object_get(summary, "expectations");
	json_auto_t *texts = defaults__list(x->a, json_object_get(summary, "checks"));
	json_t *defaults = json_array(), *text;
	size_t i;

	json_object_set_new(summary, "defaults", defaults);
	for (i = 0; i < h->expect.n; i++)
		apply_expectation(x, h->expect.v[i], false, own);
	json_array_foreach(texts, i, text)
		apply_expectation(x, json_string_value(text), true, defaults);
}

/* An old leader needs some time to step down after it learns of the new one. */
#define FAILOVER_NS NS_PER_S

/* Returns whether the clients of workload @w send their requests to @node. */
static bool targets(const struct history *h, size_t w, int node)
{
	const struct history_workload *x = &h->workloads[w];
	bool at = false;

	if (x->target >= 0)
		return x->target == node;
	for (size_t i = 0; i < x->nodes.n; i++)
		at |= x->nodes.v[i] == node;
	return at;
}

/* Returns a node of an overlapping claim on @resource that no client wrote to, or -1. */
static int unwritten_claimant(const struct analysis *a, size_t resource)
{
	const struct split_resource *s = &a->split.v[resource];

	for (size_t i = 0; i < s->n_nodes; i++) {
		bool used = false;

		for (size_t w = 0; w < a->h->n_workloads; w++)
			used |= resource__serves(a->h, w, resource) &&
				targets(a->h, w, s->nodes[i]);
		if (!used)
			return s->nodes[i];
	}
	return -1;
}

/*
 * For an experiment without expectations, adds the reasons why too little was observed to say that
 * no problem was found.
 */
static void check_evidence(const struct analysis *a, const json_t *summary,
			   const struct evidence_gaps *d, json_t *reasons)
{
	const json_t *c;
	size_t i;

	json_array_extend(reasons, d->always);
	json_array_extend(reasons, d->effects);
	if (a->writes.n_sets && !a->writes.has_final)
		add_reason(reasons, final_error(a->h), "there was no final read");
	for (size_t r = 0; r < a->h->n_resources; r++)
		if (!a->claims[r].sampled)
			add_reason(reasons, first_role_error(a->h, r),
				   "%s returned no valid role sample", a->h->resources[r].name);
	for (size_t r = 0; r < a->h->n_resources; r++) {
		const struct split_resource *s = &a->split.v[r];
		int node = unwritten_claimant(a, r);

		/* With epochs, the claim in the older epoch is known to be harmless. */
		if (s->level == 1 && s->same_epoch < 0 && node >= 0 && s->must_ns >= FAILOVER_NS)
			add_reason(
				reasons, "",
				"several nodes claimed %s at once, and no client wrote to %s: it is not known whether that node would have accepted writes",
				a->h->resources[r].name, history__node(a->h, node));
	}
	json_array_foreach(json_object_get(summary, "checks"), i, c)
		if (!strcmp(json__text(c, "verdict", ""), "unknown"))
			add_reason(reasons, "", "the check of %s was inconclusive: %s",
				   json__text(c, "name", ""), json__text(c, "words", ""));
	if (a->worst.level > a->split.level) {
		_cleanup_free_ char *gap = describe_longest_gap(a);

		add_reason(reasons, "", "%s", gap);
	}
}

json_t *verdict__decide(const struct analysis *a, json_t *summary)
{
	_cleanup_(cleanup_evidence_gaps) struct evidence_gaps d = {json_array(), json_array()};
	json_auto_t *worst = json_copy(summary), *missing = json_array();
	struct judgement x = {.a = a,
			      .run = &(struct summaries){summary, worst},
			      .d = &d,
			      .reasons = json_array(),
			      .inconclusive = json_array()};

	find_evidence_gaps(a, &d);
	json_object_set_new(worst, "split_brain", summary__split(a, &a->worst));
	apply_all(&x);
	if (!a->h->expect.n) {
		check_evidence(a, summary, &d, missing);
		json_array_extend(x.inconclusive, missing);
		json_array_extend(x.reasons, missing);
		if (json_array_size(missing))
			x.verdict = worse(x.verdict, VERDICT_UNKNOWN);
	}
	json_object_set_new(summary, "verdict", json_string(verdict__name(x.verdict)));
	json_object_set_new(summary, "verdict_reasons", x.reasons);
	return x.inconclusive;
}

int verdict__evaluate(const struct history *h, const json_t *summary, const char *text,
		      struct error *why)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	_cleanup_(cleanup_summaries) struct summaries by = {0};
	struct summaries run = {(json_t *)summary, (json_t *)summary};
	const json_t *value;
	int r;

	r = expect__parse(text, &e, why);
	if (r)
		return r;
	if (e->window != WINDOW_RUN)
		analysis__run(h, &a);
	r = summaries__find(&a, e, &run, &by, why);
	if (r)
		return r == -ENOENT ? -ENODATA : r;
	value = expect__value(e, by.summary, why);
	return value ? expect__is_met(e, value) : -ENODATA;
}
