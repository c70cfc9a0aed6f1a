// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/findings.h"

#include "explore/search/shrink.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <string.h>

enum {
	FAILURES_NEEDED = 2,
	PASSES_TO_REJECT = 2,  /* a smaller variant of a failing trial */
	PASSES_TO_GIVE_UP = 3, /* the trial that has shown a violation */
	REPEATS = 5,	       /* runs of the minimal trial; no trial gets more */
	HOST_CHECK_RUNS = 3,
};

enum decision { UNDECIDED, FAILS, DOES_NOT_FAIL };

void findings__reset(struct search_findings *f)
{
	free(f->v);
	*f = (struct search_findings){0};
}

/*
 * Shrinking takes two shortcuts: it reuses labs, and ends runs early. Either may hide a violation or
 * cause one. So a trial fails only if a full run does, and the longest duration that passes gets a
 * full run too. If that fails, the shrinking is repeated with full runs.
 */
static bool is_full(const struct trial_entry *x)
{
	return !x->reused && !x->ended_early;
}

static bool is_run_of(const struct trial_entry *x, const struct trial *trial, uint64_t hash)
{
	return x->trial.v[0].for_ns == trial->v[0].for_ns && trial__hash(&x->trial) == hash;
}

static bool shows(const struct trial_entry *x, const struct violation *v)
{
	return x->result.verdict == RESULT_FAIL && trial_result__shows(&x->result, v);
}

/* True if a step of shrinking has shown @v in a full run, but not with a shortcut. */
static bool is_hidden_by_shortcuts(const struct strategy *s, const struct violation *v)
{
	for (const struct trial_entry *x = s->v; x < s->v + s->n; x++) {
		uint64_t hash;

		if (!is_full(x) || !shows(x, v))
			continue;
		hash = trial__hash(&x->trial);
		for (const struct trial_entry *y = s->v; y < s->v + s->n; y++)
			if (y->origin == ORIGIN_SHRINK &&
			    y->trial.warmup_ns == x->trial.warmup_ns && !is_full(y) &&
			    !shows(y, v) &&
			    (y->result.verdict == RESULT_PASS ||
			     y->result.verdict == RESULT_FAIL) &&
			    is_run_of(y, &x->trial, hash))
				return true;
	}
	return false;
}

static struct trial_tally count(const struct strategy *s, const struct trial *trial,
				const struct violation *v, bool needs_full_runs)
{
	struct trial_tally t = {.last_failed = SIZE_MAX, .last_passed = SIZE_MAX};
	const uint64_t hash = trial__hash(trial);

	for (size_t i = 0; i < s->n; i++) {
		const struct trial_result *r = &s->v[i].result;

		if (!is_run_of(&s->v[i], trial, hash) ||
		    (needs_full_runs && r->verdict != RESULT_RUNNING && !is_full(&s->v[i]) &&
		     !shows(&s->v[i], v)))
			continue;
		/* A run proves nothing if it may have ended too soon, or have hit other servers. */
		if ((r->verdict == RESULT_PASS ||
		     (r->verdict == RESULT_FAIL && !trial_result__shows(r, v))) &&
		    (s->v[i].trial.tail_ns < trial->tail_ns ||
		     (s->v[i].trial.seed != trial->seed && trial__draws_servers(trial))))
			continue;
		t.running += r->verdict == RESULT_RUNNING;
		t.ended += r->verdict != RESULT_RUNNING;
		/* A run whose faults had to start later is inconclusive, unless it has failed too. */
		if (s->v[i].trial.warmup_ns != trial->warmup_ns && !shows(&s->v[i], v))
			continue;
		t.full_passes += is_full(&s->v[i]) && r->verdict == RESULT_PASS;
		t.full_runs += is_full(&s->v[i]) &&
			       (r->verdict == RESULT_PASS || r->verdict == RESULT_FAIL);
		t.full_failures += is_full(&s->v[i]) && shows(&s->v[i], v);
		if (r->verdict == RESULT_PASS) {
			t.runs++;
			t.passes++;
			t.last_passed = i;
		} else if (shows(&s->v[i], v)) {
			t.runs++;
			t.failures++;
			t.last_failed = i;
		} else if (r->verdict == RESULT_FAIL) {
			t.runs++;
		}
	}
	return t;
}

struct trial_tally findings__count(const struct strategy *s, const struct trial *trial,
				   const struct violation *v)
{
	return count(s, trial, v, is_hidden_by_shortcuts(s, v));
}

const struct trial_result *findings__last_failure(const struct strategy *s,
						  const struct search_finding *f)
{
	return &s->v[count(s, &f->trial, &f->violation, false).last_failed].result;
}

/* ---- one finding ---- */

static void request_run(struct search_finding *f, const struct trial *trial, bool now)
{
	f->next = *trial;
	f->wants_run = now;
	f->origin = ORIGIN_FOLLOW_UP;
}

/* Decide whether most runs of @trial show the violation of @f, or else request another run. */
static enum decision decide(const struct strategy *s, struct search_finding *f,
			    const struct trial *trial, size_t passes_needed)
{
	const struct trial_tally t = count(s, trial, &f->violation, f->needs_full_runs);
	const size_t others = t.runs - t.failures;

	if (t.failures >= FAILURES_NEEDED && t.failures > others && t.full_failures)
		return FAILS;
	if (t.ended >= REPEATS || (others >= passes_needed && others > t.failures) ||
	    t.ended - t.runs >= passes_needed + t.failures)
		return DOES_NOT_FAIL;
	/* A new trial needs two runs in any case, so they may run at the same time. */
	request_run(f, trial, t.running < (t.ended ? 1 : FAILURES_NEEDED));
	if (f->stage == STAGE_SHRINK && !f->needs_full_runs && !t.failures)
		f->origin = ORIGIN_SHRINK;
	return UNDECIDED;
}

/* Returns false if @trial, which does not fail with shortcuts, still awaits a full run. */
static bool verify(const struct strategy *s, struct search_finding *f, const struct trial *trial)
{
	const struct trial_tally t = count(s, trial, &f->violation, f->needs_full_runs);

	if (t.full_runs || !t.runs || t.ended >= REPEATS)
		return true;
	request_run(f, trial, !t.running);
	return false;
}

/* Returns false if a candidate is undecided. */
static bool simplify(const struct strategy *s, struct search_finding *f)
{
	struct trial simpler;

	for (size_t i = 0; shrink__candidate(&f->trial, s->servers, i, &simpler);) {
		enum decision d = DOES_NOT_FAIL;

		/*
		 * Stay within the class: another one gets its own trials, and may show another bug.
		 */
		if ((simpler.n < f->trial.n || trial__class(&simpler) == trial__class(&f->trial)) &&
		    !(trial__actions(&simpler) & ~(s->actions | trial__actions(&f->trial))))
			d = decide(s, f, &simpler, PASSES_TO_REJECT);
		if (d == UNDECIDED)
			return false;
		if (d == FAILS)
			f->trial = simpler;
		i = d == FAILS ? 0 : i + 1;
	}
	return true;
}

/* A violation may come long after the start of a fault, so the run does not get shorter. */
static struct trial with_duration(const struct trial *t, size_t i, int64_t ns)
{
	struct trial shorter = *t;

	shorter.v[i].for_ns = ns;
	trial__keep_duration(&shorter, t);
	return shorter;
}

/*
 * Bisect the duration of fault @i. Returns false if a candidate is undecided. Just above the longest
 * duration that passes, a violation depends on chance. So the result is the shortest that has failed
 * and is at least a quarter longer.
 */
static bool shorten(const struct strategy *s, struct search_finding *f, size_t i)
{
	_cleanup_free_ int64_t *failed_ns = NULL; /* descending */
	int64_t passes_ns = 0, next, shortest_ns;
	struct trial longest = {0}; /* that does not fail */
	struct trial_tally t;
	size_t n = 0;
	enum decision d = FAILS;

	*ARRAY_ADD(failed_ns, n) = f->trial.v[i].for_ns;
	while (d != UNDECIDED && (next = shrink__bisect(passes_ns, failed_ns[n - 1]))) {
		const struct trial shorter = with_duration(&f->trial, i, next);

		d = decide(s, f, &shorter, PASSES_TO_REJECT);
		if (d == FAILS)
			*ARRAY_ADD(failed_ns, n) = next;
		if (d != DOES_NOT_FAIL)
			continue;
		passes_ns = next;
		longest = shorter;
		t = count(s, &shorter, &f->violation, f->needs_full_runs);
		if (t.full_passes)
			f->passes = shorter;
	}
	if (d != UNDECIDED && passes_ns && !verify(s, f, &longest))
		d = UNDECIDED;
	shortest_ns = failed_ns[n - 1];
	while (n > 1 && failed_ns[n - 1] < passes_ns + passes_ns / 4)
		n--;
	f->trial = with_duration(&f->trial, i, failed_ns[n - 1]);
	/* The bisection may have tried nothing between that one and the threshold. */
	if (d != UNDECIDED && passes_ns && failed_ns[n - 1] >= 2 * passes_ns) {
		const struct trial shorter =
			with_duration(&f->trial, i, strategy__round(passes_ns * 3 / 2));

		d = decide(s, f, &shorter, PASSES_TO_REJECT);
		if (d == FAILS)
			f->trial = shorter;
	}
	/* If the time runs out now, the margin must not cost all that the bisection has gained. */
	if (d == UNDECIDED && f->trial.v[i].for_ns >= 2 * shortest_ns)
		f->trial = with_duration(&f->trial, i, shortest_ns);
	return d != UNDECIDED;
}

/* True if @a and @b differ in a port or in a service at one end, which may have a bug of its own. */
static bool target_other_services(const struct trial_fault *a, const struct trial_fault *b)
{
	return a->port != b->port || trial_fault__service(a) != trial_fault__service(b) ||
	       trial_fault__peer_service(a) != trial_fault__peer_service(b);
}

/* True if the faults of @part have the services of some of those of @all, in the same order. */
static bool has_services_of(const struct trial *all, const struct trial *part)
{
	size_t n = 0;

	for (size_t i = 0; i < all->n && n < part->n; i++)
		n += !target_other_services(&all->v[i], &part->v[n]);
	return n == part->n;
}

/* True if @t has the class and services of @known, or the only fault of @known among its own. */
static bool is_similar(const struct trial *t, const struct trial *known)
{
	for (size_t i = 0; i < t->n && known->n == 1; i++)
		if (t->v[i].target == known->v[0].target &&
		    !target_other_services(&t->v[i], known->v) &&
		    t->v[i].direction == known->v[0].direction &&
		    trial__class(&(struct trial){.n = 1, .v = {t->v[i]}}) == trial__class(known))
			return true;
	return trial__class(t) == trial__class(known) &&
	       (has_services_of(t, known) || has_services_of(known, t));
}

/*
 * True if the violation @v, which @t has shown with the result @r, is a duplicate. One fault
 * often violates several expectations, and they are one finding as long as they occur together.
 */
static bool is_known(const struct strategy *s, const struct search_findings *all,
		     const struct trial *t, const struct trial_result *r, const struct violation *v)
{
	for (size_t i = 0; i < all->n; i++) {
		const struct search_finding *f = &all->v[i];

		if (f->stage == STAGE_FLAKY ? trial__hash(t) != trial__hash(&f->trial)
					    : !is_similar(t, &f->trial))
			continue;
		if (trial_result__shows(r, &f->violation) &&
		    trial_result__shows(findings__last_failure(s, f), v))
			return true;
	}
	return false;
}

/* ---- the load of the host ---- */

/* Count the runs without faults that check the host. Those that did not pass are failures. */
static struct trial_tally count_host_checks(const struct strategy *s, size_t first_id)
{
	struct trial_tally t = {0};

	for (size_t i = first_id; i < s->n; i++) {
		const enum trial_verdict verdict = s->v[i].result.verdict;

		if (s->v[i].trial.n || s->v[i].origin != ORIGIN_FOLLOW_UP)
			continue;
		t.running += verdict == RESULT_RUNNING;
		t.ended += verdict != RESULT_RUNNING;
		t.failures += verdict != RESULT_RUNNING && verdict != RESULT_PASS;
	}
	return t;
}

/* ---- all findings ---- */

/* Fresh servers may have needed a longer warm-up than those that showed the violation first. */
static void take_warmup(const struct strategy *s, struct search_finding *f)
{
	f->trial.warmup_ns =
		s->v[count(s, &f->trial, &f->violation, false).last_failed].trial.warmup_ns;
}

/*
 * Advance @f through its stages as far as the results allow. Returns false if shrinking has made it
 * a duplicate of one of @all.
 */
static bool advance(const struct strategy *s, const struct search_findings *all, bool is_minimal,
		    struct search_finding *f)
{
	const enum decision confirmed = decide(s, f, &f->trial, PASSES_TO_GIVE_UP);
	struct trial_tally t;
	bool simplest;

	if (confirmed != FAILS) {
		f->stage = confirmed == UNDECIDED ? STAGE_CONFIRM : STAGE_FLAKY;
		return true;
	}
	f->stage = STAGE_SHRINK;
	take_warmup(s, f);
	simplest = is_minimal || simplify(s, f);
	if (is_known(s, all, &f->trial, findings__last_failure(s, f), &f->violation))
		return false;
	if (!simplest)
		return true;
	for (size_t i = 0; i < f->trial.n && !is_minimal; i++)
		if (!shorten(s, f, i))
			return true;
	t = count(s, &f->trial, &f->violation, f->needs_full_runs);
	f->stage = t.ended < REPEATS ? STAGE_REPEAT : STAGE_DONE;
	request_run(f, &f->trial, t.ended + t.running < REPEATS);
	return true;
}

static void add(const struct strategy *s, const struct trial_tally *host,
		const struct trial_entry *x, const struct violation *v, struct search_findings *all)
{
	struct search_finding f = {.violation = *v,
				   .trial = x->trial,
				   .first_id = (size_t)(x - s->v),
				   .from_corpus = x->origin == ORIGIN_CORPUS,
				   .needs_full_runs = is_hidden_by_shortcuts(s, v)};

	if (v->availability && host->ended < HOST_CHECK_RUNS)
		request_run(&f, &(struct trial){.tail_ns = trial__duration(&x->trial, 0)},
			    host->ended + host->running < HOST_CHECK_RUNS);
	else if (!advance(s, all, x->origin == ORIGIN_CORPUS, &f))
		return;
	/* The run that showed the violation may have been given more time than it was asked for. */
	f.trial.tail_ns = s->v[count(s, &f.trial, v, false).last_failed].trial.tail_ns;
	take_warmup(s, &f);
	*ARRAY_ADD(all->v, all->n) = f;
}

/*
 * Keep only the first finding that may be reproducible, and prefer one that is not about
 * availability.
 */
static void keep_first(struct search_findings *all)
{
	const struct search_finding *first = NULL;

	for (size_t i = 0; i < all->n; i++)
		if (all->v[i].stage != STAGE_FLAKY &&
		    (!first || all->v[i].violation.availability < first->violation.availability))
			first = &all->v[i];
	if (!first)
		return;
	memmove(all->v, first, sizeof(*first));
	all->n = 1;
}

static bool is_still_shrinking(const struct search_findings *all, const struct trial_result *r)
{
	for (const struct search_finding *f = all->v; f < all->v + all->n; f++)
		if ((f->stage == STAGE_CONFIRM || f->stage == STAGE_SHRINK) &&
		    !f->violation.availability && trial_result__violation(r, f->violation.expr))
			return true;
	return false;
}

/*
 * Beside a loss of data, poor availability is mostly a symptom, unless the service never returns.
 * So it waits until the loss has its minimal trial, which shows whether they occur together.
 */
static bool deserves_finding(const struct search_findings *all, const struct trial_result *r,
			     const struct violation *v)
{
	return !v->availability ||
	       (!all->overloaded && (!is_still_shrinking(all, r) || !strcmp(v->found, "never")));
}

void findings__derive(const struct strategy *s, const struct search_policy *policy,
		      struct search_findings *ret)
{
	const struct trial_tally host = count_host_checks(s, policy->first_id);
	struct search_findings all = {.overloaded = host.failures};

	for (size_t i = 0; i < s->n; i++) {
		const struct trial_entry *x = &s->v[i];

		if (!x->trial.n || x->result.verdict != RESULT_FAIL)
			continue;
		for (size_t k = 0; k < x->result.n_violations; k++) {
			const struct violation *v = &x->result.violations[k];

			if (deserves_finding(&all, &x->result, v) &&
			    !is_known(s, &all, &x->trial, &x->result, v))
				add(s, &host, x, v, &all);
		}
	}
	if (policy->first_only)
		keep_first(&all);
	*ret = all;
}

/* ---- the next trial ---- */

size_t findings__count_earlier(const struct search_findings *all, size_t i)
{
	size_t n = 0;

	for (size_t k = 0; k < i; k++)
		n += all->v[k].stage != STAGE_FLAKY &&
		     !strcmp(all->v[k].violation.expr, all->v[i].violation.expr) &&
		     !strcmp(all->v[k].violation.anomaly, all->v[i].violation.anomaly);
	return n;
}

/* Return the finding whose next run is the most informative, or NULL. */
static const struct search_finding *most_urgent(const struct search_findings *all, bool out_of_time)
{
	/*
	 * By stage: for a new violation, for its next two classes, and for any further one. A weakness
	 * that every fault exposes must not keep the first from being shrunk.
	 */
	static const int ranks[][3] = {[STAGE_CONFIRM] = {0, 1, 3},
				       [STAGE_SHRINK] = {2, 5, 5},
				       [STAGE_REPEAT] = {4, 6, 6}};
	const struct search_finding *best = NULL;
	int best_rank = 0;

	for (size_t i = 0; i < all->n; i++) {
		const struct search_finding *f = &all->v[i];
		const size_t earlier = findings__count_earlier(all, i);
		int rank;

		if (!f->wants_run)
			continue;
		rank = ranks[f->stage][(earlier > 0) + (earlier > 2)];
		/* A regression must not count as seen only once for lack of time. */
		if (out_of_time && rank && !(f->from_corpus && f->stage == STAGE_CONFIRM))
			continue;
		rank = 2 * rank + f->violation.availability;
		if (!best || rank < best_rank) {
			best = f;
			best_rank = rank;
		}
	}
	return best;
}

static bool is_search_due(const struct strategy *s)
{
	size_t follow_ups = 0;

	for (size_t i = 0; i < s->n; i++)
		follow_ups += s->v[i].origin == ORIGIN_FOLLOW_UP || s->v[i].origin == ORIGIN_SHRINK;
	return 2 * follow_ups >= s->n;
}

bool findings__next(const struct strategy *s, const struct search_policy *policy,
		    const struct search_findings *f, struct trial_entry *ret)
{
	const struct search_finding *urgent = most_urgent(f, policy->out_of_time);
	const bool may_search = !policy->out_of_time && !policy->out_of_trials &&
				!(policy->first_only && f->n && f->v[0].stage != STAGE_FLAKY);
	struct trial next;

	if (may_search && (!urgent || is_search_due(s)) &&
	    (policy->random ? strategy__draw : strategy__next)(s, &next))
		*ret = (struct trial_entry){.trial = next, .origin = ORIGIN_SEARCH};
	else if (urgent)
		*ret = (struct trial_entry){.trial = urgent->next, .origin = urgent->origin};
	else
		return false;
	return true;
}
