// SPDX-License-Identifier: GPL-2.0-only
/* impact.c: the result of a trial: its verdict, the impact on users, and retry amplification. */
#include "explore/links/links.h"

#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/fisher.h"
#include "lib/algo/hist.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <math.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>

/* Responses are slower if their median exceeds twice that of the baseline by this much. */
#define SLOWER_NS (100 * NS_PER_MS)
/*
 * A trial may be too short for `recovery.time` to be `never`. Users have not recovered either if
 * goodput in this last interval is below half of the baseline.
 */
#define FINAL_INTERVAL_NS NS_PER_S
/* A stall of the host does not explain a longer wait. */
#define LONG_WAIT_MIN_NS (700 * NS_PER_MS)
/* The first call follows the start of a fault within this many mean intervals between requests. */
#define FIRST_CALL_INTERVALS 3
/* A connection with a single call may need this many segments, with those of a TLS handshake. */
#define SEGMENTS_PER_CONNECTION 4
/* With authentication and the setup of a session, it may need this many before its first call. */
#define HANDSHAKE_SEGMENTS_MAX 16
/* The payload of a segment that is no call: a PING frame of HTTP/2, or a shorter RST_STREAM (RFC 9113, 6.4 and 6.7). */
#define CONTROL_BYTES 17
#define TLS_RECORD_BYTES 29 /* what TLS 1.2 with AES-GCM adds to it; TLS 1.3 adds 22 */
/* Segments of this fraction of the usual size differ only as requests do. */
#define SAME_SIZE 0.97
/* Fewer calls than this are not a retry storm. */
#define CALLS_MIN 10
/* Fewer requests for a key do not show that it is always slow. */
#define KEY_SAMPLES_MIN 3
/* Amplification is known to within this factor, because the heal cuts the last retries short. */
#define RETRIES_ERROR 1.1

const char *const link_impact_names[IMPACT_UNKNOWN + 1] = {
	"unaffected", "slower", "errors", "hangs", "never came back", "unknown"};

/* ---- requests ---- */

/* Returns -1 if @h is empty. */
static int64_t median(const struct hist *h)
{
	return hist__quantile(h, 0.5);
}

/* A run, and the requests of its users. */
struct link_run {
	const struct history *h;
	struct history_op *v;
	bool *has_slow_key; /* by request; see mark_slow_keys() */
	size_t n, n_slow;
};

static void cleanup_run(struct link_run *run)
{
	free(run->v);
	free(run->has_slow_key);
}

/*
 * Each attempt counts as a request, because the retries of a client are not those of the service. As
 * in the verdict of a run, one that a replica has refused does not count.
 */
static struct link_run read_run(const struct history *h)
{
	_cleanup_(outcomes__free) struct outcomes x = {0};
	struct link_run run = {h};
	struct timing t = {0};
	struct history_op o;

	timing__compute(h, &t);
	outcomes__compute(h, &t, &x);
	timing__free(&t);
	for (size_t i = 0; i < h->n_attempts; i++) {
		size_t op;

		if (!history__attempt(h, i, &o))
			continue;
		op = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < o.return_ns);
		if (op == h->n_ops || history__op(h, op).return_ns != o.return_ns ||
		    x.result[op] != REQUEST_REPLICA_REFUSED)
			*ARRAY_ADD(run.v, run.n) = o;
	}
	return run;
}

struct key_latency {
	int workload, key;
	int64_t ns;
};
ORDER_BY(by_key, struct key_latency, workload, key, ns);

/* Marks the requests of @run whose key is always slow in @control, as that of a report or an export is. */
static void mark_slow_keys(struct link_run *run, const struct link_run *control)
{
	_cleanup_free_ struct key_latency *v = xcalloc(control->n + 1, sizeof(*v));
	_cleanup_free_ struct hist *all = xcalloc(1, sizeof(*all));
	int64_t slow_ns;

	for (size_t i = 0; i < control->n; i++) {
		const struct history_op *o = &control->v[i];

		v[i] = (struct key_latency){o->workload, o->key, o->return_ns - o->invoke_ns};
		hist__add(all, v[i].ns);
	}
	qsort(v, control->n, sizeof(*v), by_key);
	slow_ns = 2 * hist__quantile(all, 0.1) + SLOWER_NS;
	run->has_slow_key = xcalloc(run->n + 1, sizeof(*run->has_slow_key));
	for (size_t i = 0; i < run->n; i++) {
		const struct key_latency own = {run->v[i].workload, run->v[i].key, 0};
		const size_t first = LOWER_BOUND(control->n, k, by_key(&v[k], &own) < 0),
			     last = first + KEY_SAMPLES_MIN - 1;

		run->has_slow_key[i] = own.key != HISTORY_KEY_NONE && last < control->n &&
				       v[last].workload == own.workload && v[last].key == own.key &&
				       v[first].ns > slow_ns;
		run->n_slow += run->has_slow_key[i];
	}
}

/* The fault of a trial, and its recovery period up to @end_ns. */
struct link_episode {
	const struct history *h;
	int workload; /* whose requests count, or -1 for all */
	struct window w;
	int64_t fault_start_ns;
	int64_t end_ns;
	const struct link_run *trial, *control; /* the latter is the run without faults */
	bool fast_keys;	      /* only the requests for keys that are not always slow count */
	bool never_recovered; /* according to the verdict of the trial */
	/* requests */
	struct hist baseline, ok, failed; /* latencies */
	struct hist healed; /* those of the successes that were sent after the fault */
	size_t requests, failed_before, pending, ok_at_end;
	size_t shed, shed_before;     /* with an expected status, during the fault and before it */
	size_t early;		      /* the requests that were sent soon enough to be pending */
	size_t before, waited_before; /* those of the baseline that could wait long, and that did */
	bool degraded_at_end; /* a request failed, or was slow, in the final interval or after it */
	int64_t timeout_ns;   /* the longest wait that the service itself ended during the fault */
	int64_t until_ns;     /* when the last pending request completed */
	bool unanswered;      /* the client gave up a pending request */
	int64_t longest_pending_ns;
	struct hist usual; /* the latencies of the control run */
	int64_t slowest_usual_ns;
	bool timeout_uncertain; /* slow work explains the waits only if fast routes do not use the link */
	int64_t outlasting_ns; /* the longest latency beyond the heal that no timeout explains */
	int64_t abandoned_ns; /* the longest wait that a client's own timeout may have ended during the fault */
	int64_t last_pending_ns; /* when the last pending request was sent */
};

/* The baseline of a trial lacks the responses that take longer than it lasts, but the control run has them. */
static int64_t usual_time(const struct link_episode *x)
{
	const int64_t own_ns = median(&x->baseline), control_ns = median(&x->usual);

	return own_ns >= 0 && control_ns > own_ns + SLOWER_NS ? control_ns : own_ns;
}

static bool is_delay(const struct history_fault *f)
{
	return f->types.n && !strcmp(f->types.v[0], "delay");
}

/* A pending request has waited for two thirds of the fault, which may not fit the baseline. */
static int64_t long_wait(const struct link_episode *x)
{
	return MIN(window__length(x->w) * 2 / 3, x->fault_start_ns / 2);
}

/* A wait that the control run has too may be that of a slow route, which does not use the link. */
static int64_t proven_timeout(const struct link_episode *x)
{
	return x->slowest_usual_ns > SLOWER_NS && x->timeout_ns <= x->slowest_usual_ns + SLOWER_NS
		       ? 0
		       : x->timeout_ns;
}

/*
 * Returns whether the client of @o may have given up before any timeout of the service. A failure of a command
 * without a `cause` counts as an error response, but only a status proves one.
 */
static bool may_have_given_up(const struct link_episode *x, const struct history_op *o)
{
	if (o->cause == CAUSE_TIMEOUT)
		return o->return_ns - o->invoke_ns > proven_timeout(x) + SLOWER_NS;
	return o->cause == CAUSE_ERROR_RESPONSE && !o->status &&
	       x->h->workloads[o->workload].command.exists;
}

static void count_request(struct link_episode *x, const struct history_op *o)
{
	const int64_t latency = o->return_ns - o->invoke_ns;
	const bool ok = request__is_served(o);
	const bool early = o->invoke_ns - x->w.start_ns < window__length(x->w) / 3;

	if (o->invoke_ns + long_wait(x) <= x->fault_start_ns) {
		x->before++;
		x->waited_before += latency >= long_wait(x);
	}
	if (ok && o->return_ns > x->end_ns - FINAL_INTERVAL_NS && o->return_ns <= x->end_ns)
		x->ok_at_end++;
	if (o->return_ns > x->end_ns - FINAL_INTERVAL_NS && !x->degraded_at_end)
		x->degraded_at_end = !ok || latency > 2 * usual_time(x) + SLOWER_NS;
	if (o->return_ns < x->fault_start_ns && ok)
		hist__add(&x->baseline, latency);
	if (o->invoke_ns >= x->w.end_ns && ok)
		hist__add(&x->healed, latency);
	x->shed_before += o->return_ns < x->fault_start_ns && request__is_shed(o);
	x->failed_before += o->return_ns < x->fault_start_ns && !ok;
	if (o->invoke_ns >= x->w.end_ns || o->return_ns < x->w.start_ns ||
	    (ok && o->invoke_ns < x->w.start_ns && o->return_ns <= x->w.end_ns))
		return;
	x->requests++;
	x->shed += request__is_shed(o);
	x->early += early;
	/* The timeout of one route says nothing about a request that took much longer than that. */
	if (!is_delay(x->h->faults) && o->return_ns > x->w.end_ns &&
	    (x->w.end_ns - o->invoke_ns > proven_timeout(x) + SLOWER_NS ||
	     (proven_timeout(x) > SLOWER_NS &&
	      latency > proven_timeout(x) + x->slowest_usual_ns + LONG_WAIT_MIN_NS)))
		x->outlasting_ns = MAX(x->outlasting_ns, latency);
	/* The timeout of a command cannot be replaced, and shows none of the service. */
	if (!is_delay(x->h->faults) && may_have_given_up(x, o) && o->return_ns <= x->w.end_ns)
		x->abandoned_ns = MAX(x->abandoned_ns, latency);
	/*
	 * Only requests from the first third of the fault count as pending. For a later one, the
	 * service's own timeout may not have expired yet. Nor has it if another request showed a longer one.
	 * Under a delay, each call returns, and a request may just make many.
	 */
	if (!(ok && is_delay(x->h->faults)) && o->return_ns > x->w.end_ns &&
	    x->w.end_ns - o->invoke_ns > x->timeout_ns + SLOWER_NS && early) {
		x->pending++;
		x->unanswered |= o->cause == CAUSE_TIMEOUT;
		x->longest_pending_ns = MAX(x->longest_pending_ns, latency);
		x->last_pending_ns = MAX(x->last_pending_ns, o->invoke_ns);
		x->until_ns = o->return_ns > x->until_ns ? o->return_ns : x->until_ns;
	} else if (ok) {
		hist__add(&x->ok, latency);
	} else {
		hist__add(&x->failed, latency);
	}
}

/* Returns whether request @i of @run counts for @x. */
static bool get_request(const struct link_episode *x, const struct link_run *run, size_t i,
			struct history_op *ret)
{
	*ret = run->v[i];
	return (x->workload < 0 || ret->workload == x->workload) &&
	       !(x->fast_keys && run->has_slow_key[i]);
}

/*
 * Returns the longest wait that the service has ended during the fault. A single one may have another
 * cause, such as a connection that was closed. It is no timeout if other requests have waited longer.
 */
static int64_t find_timeout(const struct link_episode *x)
{
	int64_t longest_ns = 0, second_ns = 0, outlasting_ns = 0;

	for (size_t i = 0; i < x->trial->n; i++) {
		struct history_op o;
		int64_t ns;

		if (!get_request(x, x->trial, i, &o) || o.invoke_ns < x->w.start_ns ||
		    o.invoke_ns >= x->w.end_ns)
			continue;
		ns = o.return_ns - o.invoke_ns;
		if (o.return_ns >= x->w.end_ns) {
			outlasting_ns = MAX(outlasting_ns, ns);
		} else if (o.cause != CAUSE_TIMEOUT) {
			second_ns = MAX(second_ns, MIN(longest_ns, ns));
			longest_ns = MAX(longest_ns, ns);
		}
	}
	return second_ns < longest_ns / 2 &&
			       outlasting_ns > MAX(longest_ns + SLOWER_NS, window__length(x->w))
		       ? second_ns
		       : longest_ns;
}

static void count_requests(struct link_episode *x, int64_t timeout_ns)
{
	struct history_op o;

	x->timeout_ns = timeout_ns;
	for (size_t i = 0; i < x->control->n; i++)
		if (get_request(x, x->control, i, &o))
			hist__add(&x->usual, o.return_ns - o.invoke_ns);
	x->slowest_usual_ns = hist__quantile(&x->usual, 1);
	for (size_t i = 0; i < x->trial->n; i++)
		if (get_request(x, x->trial, i, &o))
			count_request(x, &o);
}

/*
 * The usual work of a slow service may carry all responses beyond the end of the fault, although a
 * timeout has ended their calls. Without one, a call from the start of the fault waits for all of it.
 */
static bool work_hides_timeout(const struct link_episode *x, int64_t usual_ns)
{
	const int64_t fault_ns = window__length(x->w);

	return x->pending && usual_ns > SLOWER_NS &&
	       x->longest_pending_ns - usual_ns <
		       fault_ns - FIRST_CALL_INTERVALS * fault_ns / (int64_t)x->requests;
}

static void read_requests(struct link_episode *x)
{
	struct link_episode empty = *x;
	int64_t timeout_ns;

	count_requests(x, find_timeout(x));
	if (!work_hides_timeout(x, median(&x->usual)))
		return;
	empty.timeout_uncertain = !work_hides_timeout(x, hist__quantile(&x->usual, 0.02)) &&
				  x->longest_pending_ns > x->slowest_usual_ns + LONG_WAIT_MIN_NS;
	timeout_ns = x->longest_pending_ns;
	*x = empty;
	count_requests(x, timeout_ns);
}

/* Returns how many response times of @h are above @ns. */
static double count_above(const struct hist *h, int64_t ns)
{
	return (double)(h->n -
			LOWER_BOUND(h->n, i,
				    hist__quantile(h, ((double)i + 0.5) / (double)h->n) <= ns));
}

/* Returns whether @k of @n is a greater share than @k0 of @n0, by three standard errors. */
static bool is_more(double k, double n, double k0, double n0)
{
	const double pooled = (k + k0) / (n + n0);

	return k / n - k0 / n0 > 3 * sqrt(pooled * (1 - pooled) * (1 / n + 1 / n0));
}

/*
 * Returns whether @k events in @n requests are too many for chance, if the baseline and the control
 * run had none: the probability that all fall on these requests is below 1 % (binomial test).
 */
static bool is_beyond_chance(const struct link_episode *x, size_t k, size_t n)
{
	const double others = (double)(x->baseline.n + x->usual.n);

	return k && pow((double)n / ((double)n + others), (double)k) < 0.01;
}

/*
 * Returns whether more responses in the fault took over @long_ns than in the baseline and the control
 * run together. If they were all in flight at the same time, one stall of the host would explain them.
 */
static bool has_long_waits(const struct link_episode *x, int64_t long_ns)
{
	int64_t first_end_ns = INT64_MAX, last_start_ns = 0;
	struct history_op o;
	size_t k = 0;

	for (size_t i = 0; i < x->trial->n; i++) {
		if (!get_request(x, x->trial, i, &o) || !request__is_served(&o) ||
		    o.invoke_ns < x->w.start_ns || o.invoke_ns >= x->w.end_ns ||
		    o.return_ns - o.invoke_ns <= long_ns)
			continue;
		first_end_ns = MIN(first_end_ns, o.return_ns);
		last_start_ns = MAX(last_start_ns, o.invoke_ns);
		k++;
	}
	return first_end_ns < last_start_ns && is_beyond_chance(x, k, x->requests) &&
	       is_more((double)k, (double)x->requests,
		       count_above(&x->baseline, long_ns) + count_above(&x->usual, long_ns),
		       (double)(x->baseline.n + x->usual.n));
}

/*
 * Returns the fraction of the responses that the fault has made slow, or 0. A link may serve only some
 * requests. Below the median, their share must exceed that of the baseline by three standard errors,
 * and always that of the control run, because a service may have a slow tail of its own.
 */
static double slow_fraction(const struct link_episode *x, const struct hist *times)
{
	const int64_t slow_ns = 2 * usual_time(x) + SLOWER_NS;
	const double n = (double)times->n, n_before = (double)x->baseline.n;
	const double slow = count_above(times, slow_ns),
		     slow_before = count_above(&x->baseline, slow_ns);
	const double slow_usually = count_above(&x->usual, slow_ns);

	if (!n || !n_before ||
	    (slow_usually && !is_more(slow, n, slow_usually, (double)x->usual.n)))
		return 0;
	if (times == &x->ok && has_long_waits(x, slow_ns + SLOWER_NS))
		return slow / n;
	return median(times) > slow_ns || is_more(slow, n, slow_before, n_before) ? slow / n : 0;
}

/*
 * Returns whether more requests of the first half of the fault ended within @horizon_ns after the heal than the
 * response times of the control run predict. This finds a hang that is shorter than a slow route. Only a
 * request that has failed shows a timeout then.
 */
static bool piles_up(const struct link_episode *x, int64_t horizon_ns)
{
	const int64_t least_ns = MAX(window__length(x->w) / 2, x->failed.max + SLOWER_NS);
	struct error_count late = {0};
	struct history_op o;
	double expected = 0;

	for (size_t i = 0; i < x->trial->n; i++) {
		int64_t age_ns;

		if (!get_request(x, x->trial, i, &o) || o.invoke_ns < x->w.start_ns)
			continue;
		age_ns = x->w.end_ns - o.invoke_ns;
		if (age_ns < least_ns)
			continue;
		late.n++;
		late.failed += o.return_ns > x->w.end_ns && o.return_ns - x->w.end_ns <= horizon_ns;
		expected += count_above(&x->usual, age_ns) -
			    count_above(&x->usual, age_ns + horizon_ns);
	}
	return late.failed > 1 && x->usual.n &&
	       fisher__test(late, (struct error_count){(double)x->usual.n,
						       round(expected / late.n)}) < 0.05;
}

/* Returns whether a request has waited until the heal, or as long as its client would, and no timeout or slow tail explains that. */
static bool may_hang(const struct link_episode *x)
{
	const int64_t slowest_ns = MAX(x->slowest_usual_ns, hist__quantile(&x->baseline, 1));

	if (x->timeout_uncertain || x->outlasting_ns > slowest_ns + LONG_WAIT_MIN_NS ||
	    x->abandoned_ns > slowest_ns + SLOWER_NS)
		return true;
	/* TCP retransmits a SYN after a second, but backs off for data. */
	return x->outlasting_ns && slowest_ns > LONG_WAIT_MIN_NS &&
	       (piles_up(x, NS_PER_S + SLOWER_NS) || piles_up(x, x->end_ns));
}

/* Without a read timeout, only the first requests hang: they get the connections of the pool. */
static size_t count_until_last_pending(const struct link_episode *x)
{
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < x->trial->n; i++)
		n += get_request(x, x->trial, i, &o) && o.invoke_ns >= x->w.start_ns &&
		     o.invoke_ns <= x->last_pending_ns;
	return MAX(n, x->pending);
}

/* Returns whether about as many requests are pending at the same time of the control run, and for as long. */
static bool is_usually_pending(const struct link_episode *x)
{
	double early = 0, pending = 0;
	struct history_op o;

	for (size_t i = 0; i < x->control->n; i++) {
		if (!get_request(x, x->control, i, &o) ||
		    o.invoke_ns - x->w.start_ns >= window__length(x->w) / 3)
			continue;
		early += o.invoke_ns >= x->w.start_ns || o.return_ns > x->w.end_ns;
		pending += o.return_ns > x->w.end_ns;
	}
	return pending && x->longest_pending_ns <= x->slowest_usual_ns + SLOWER_NS &&
	       !is_more((double)x->pending, (double)x->early, pending, early);
}

/* A link may serve few requests, and the service may make some wait by itself. */
static bool hangs(const struct link_episode *x)
{
	if (is_usually_pending(x))
		return false;
	/* Requests that take as long after the heal are not waiting for the link. */
	if (x->healed.n >= CALLS_MIN &&
	    hist__quantile(&x->healed, 0.02) + SLOWER_NS > x->longest_pending_ns)
		return false;
	if (x->pending > 1 && 2 * x->pending > x->early)
		return true;
	/* Among few calls, a shorter wait may have ended by a timeout that no other one showed. */
	if (x->longest_pending_ns < window__length(x->w))
		return false;
	if (2 * x->pending > x->early)
		return true;
	if (x->waited_before)
		return is_more((double)x->pending, (double)x->early, (double)x->waited_before,
			       (double)x->before);
	if (x->pending > 1 && x->pending * 10 > x->early)
		return true;
	return x->slowest_usual_ns < long_wait(x) &&
	       is_beyond_chance(x, x->pending, count_until_last_pending(x));
}

/* Counts the requests of @run that were sent from @from_ns on. */
static struct error_count count_errors(const struct link_episode *x, const struct link_run *run,
				       int64_t from_ns)
{
	struct error_count c = {0};
	struct history_op o;

	for (size_t i = 0; i < run->n; i++) {
		if (!get_request(x, run, i, &o) || o.invoke_ns < from_ns ||
		    o.cause == CAUSE_STALLED)
			continue;
		c.n++;
		c.failed += !request__is_served(&o);
	}
	return c;
}

static struct error_count usual_errors(const struct link_episode *x)
{
	struct error_count usual = count_errors(x, x->control, 0);

	usual.n += (double)(x->baseline.n + x->failed_before);
	usual.failed += (double)x->failed_before;
	return usual;
}

static struct error_count errors_in_fault(const struct link_episode *x)
{
	return (struct error_count){(double)x->requests, (double)x->failed.n};
}

/* Returns whether the errors are too many to call the users unaffected, even if they prove nothing. */
static bool may_have_errors(const struct link_episode *x)
{
	return x->failed.n > 1 && fisher__test(errors_in_fault(x), usual_errors(x)) < 0.05;
}

/*
 * Returns whether @c has more errors than the baseline and the control run explain. A sweep makes
 * dozens of these tests, so a service with errors of its own needs a low p-value.
 */
static bool exceeds_usual_errors(const struct link_episode *x, struct error_count c)
{
	const struct error_count usual = usual_errors(x);

	if (usual.failed)
		return fisher__test(c, usual) < 0.001;
	return (c.failed > 1 && c.failed > 0.02 * c.n) || fisher__test(c, usual) < 0.01;
}

/* A fault can take effect late, as when a lease expires that could not be renewed. */
static struct error_count errors_after_heal(const struct link_episode *x)
{
	return count_errors(x, x->trial, x->w.end_ns);
}

/* The baseline is too short to show a periodic job, but the control run does. */
static bool is_slower_after_heal(const struct link_episode *x)
{
	const int64_t slow_ns = 2 * usual_time(x) + SLOWER_NS;
	const double n = (double)x->healed.n;
	struct history_op o;
	double slow = 0;

	if (!slow_fraction(x, &x->healed))
		return false;
	for (size_t i = 0; i < x->control->n; i++)
		slow += get_request(x, x->control, i, &o) && o.return_ns - o.invoke_ns > slow_ns;
	return is_more(count_above(&x->healed, slow_ns), n, fmin(slow, n), n);
}

static enum link_impact classify(struct link_episode *x)
{
	const double expected =
		(double)x->baseline.n * FINAL_INTERVAL_NS / (double)x->fault_start_ns;

	if (!x->requests || !x->baseline.n)
		return IMPACT_UNKNOWN;
	if (x->never_recovered || ((double)x->ok_at_end < expected / 2 && x->degraded_at_end))
		return IMPACT_NO_RECOVERY;
	if (hangs(x))
		return IMPACT_HANGS;
	if (exceeds_usual_errors(x, errors_in_fault(x)) ||
	    exceeds_usual_errors(x, errors_after_heal(x)))
		return IMPACT_ERRORS;
	return slow_fraction(x, &x->ok) || is_slower_after_heal(x) ? IMPACT_SLOWER : IMPACT_NONE;
}

/* Orders the impacts. Errors or a hang that are only possible come just below certain errors. */
static int severity(struct link_episode *x)
{
	const enum link_impact impact = classify(x);

	return impact < IMPACT_ERRORS && (may_have_errors(x) || may_hang(x)) ? 2 * IMPACT_ERRORS - 1
									     : 2 * (int)impact;
}

static void narrow_if_worse(struct link_episode *x, int workload, bool fast_keys)
{
	struct link_episode own = {x->h,      workload, x->w,	    x->fault_start_ns,
				   x->end_ns, x->trial, x->control, fast_keys};

	read_requests(&own);
	if (classify(&own) != IMPACT_UNKNOWN && severity(&own) > severity(x))
		*x = own;
}

/* Replaces @x by the part of its requests with the worst impact, if the others hide that. */
static void narrow_to_worst(struct link_episode *x)
{
	const int n = x->h->n_workloads > 1 ? (int)x->h->n_workloads : 0;

	for (int i = 0; i < n; i++)
		narrow_if_worse(x, i, false);
	for (int i = -1; i < n && x->control->n_slow; i++)
		narrow_if_worse(x, i, true);
}

/* ---- calls between services ---- */

#define HEADER_BYTES 66 /* Ethernet, IPv4, and TCP with timestamps */

/* The traffic of one link in a period, and the requests that users sent in it. */
struct link_calls {
	double seconds, requests;
	double sampling; /* the reads with which chaos has measured staleness */
	double connections, over_ipv6;
	double segments, responses; /* those with payload of each side, without retransmissions */
	double payload;		    /* the bytes of the caller, by estimate */
	double idle_seconds, idle_connections; /* while no request was in flight */
};

static bool same_link(const struct history *ha, const struct history_bins *a,
		      const struct history *hb, const struct history_bins *b)
{
	return a->port == b->port && a->proto == b->proto &&
	       !strcmp(history__node(ha, a->client), history__node(hb, b->client)) &&
	       !strcmp(history__node(ha, a->server), history__node(hb, b->server));
}

static double bin_of(const struct history_bins *b, size_t field, size_t i)
{
	return b->counts[field] ? (double)b->counts[field][i] : 0;
}

static void add_bins(const struct history_bins *b, struct window w, const struct windows *busy,
		     struct link_calls *c)
{
	for (size_t i = 0; i < b->n; i++) {
		const int64_t start = b->start_ns + (int64_t)i * b->bin_ns;
		const size_t k = windows__after(busy, start);

		if (start + b->bin_ns / 2 < w.start_ns || start + b->bin_ns / 2 >= w.end_ns)
			continue;
		c->connections += bin_of(b, BINS_SYN, i);
		c->over_ipv6 += bin_of(b, BINS_SYN_IPV6, i);
		c->segments += b->proto != IPPROTO_TCP ? bin_of(b, BINS_PACKETS, i)
						       : bin_of(b, BINS_DATA_PACKETS, i) -
								 bin_of(b, BINS_RETRANSMITS, i);
		if (b->proto == IPPROTO_TCP)
			c->payload += bin_of(b, BINS_BYTES, i) -
				      HEADER_BYTES * bin_of(b, BINS_PACKETS, i);
		c->responses += bin_of(b, BINS_REPLY_DATA_PACKETS, i) -
				bin_of(b, BINS_REPLY_RETRANSMITS, i);
		if (k == busy->n || busy->v[k].start_ns >= start + b->bin_ns) {
			c->idle_seconds += SECONDS(b->bin_ns);
			c->idle_connections += bin_of(b, BINS_SYN, i);
		}
	}
}

static int64_t nearest_bin_start(const struct history_bins *b, int64_t t_ns)
{
	return b->start_ns + llround((double)(t_ns - b->start_ns) / (double)b->bin_ns) * b->bin_ns;
}

/*
 * Counts @link, which is one of the trial, in about the @period of the run @h. Calls are known only by
 * bin, and the requests must be those of the same time.
 */
static struct link_calls count_calls(const struct link_episode *x, const struct history_bins *link,
				     const struct history *h, struct window period)
{
	const struct window w = {nearest_bin_start(link, period.start_ns),
				 nearest_bin_start(link, period.end_ns)};
	_cleanup_(cleanup_windows) struct windows busy = {0};
	struct link_calls c = {.seconds = SECONDS(window__length(w))};
	struct history_op o;

	for (size_t i = 0; i < h->n_attempts; i++) {
		if (!history__attempt(h, i, &o))
			continue;
		c.requests += o.invoke_ns >= w.start_ns && o.invoke_ns < w.end_ns;
		*ARRAY_ADD(busy.v, busy.n) = (struct window){o.invoke_ns, o.return_ns};
	}
	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->t_ns >= w.start_ns && s->t_ns < w.end_ns && s->reads > 0)
			c.sampling += (double)s->reads;
	}
	windows__merge(&busy);
	for (size_t i = 0; i < h->n_bins; i++)
		if (same_link(h, &h->bins[i], x->h, link))
			add_bins(&h->bins[i], w, &busy, &c);
	/* A call that fails may try both IP versions (RFC 8305). */
	c.connections = fmax(c.over_ipv6, c.connections - c.over_ipv6);
	return c;
}

/*
 * In the short baseline of a trial, many slow requests have not made their calls yet. So the control
 * run is preferred, but it lacks the links of processes.
 */
static struct link_calls usual_calls(const struct link_episode *x, const struct history_bins *link)
{
	const struct history *h = x->control->h;
	const struct link_calls c = count_calls(x, link, h, (struct window){0, h->duration_ns});
	const struct link_calls then = count_calls(x, link, h, x->w);

	/* A periodic job may run at the time of the fault. */
	if (then.requests && (then.connections + then.segments) * c.requests >
				     1.1 * (c.connections + c.segments) * then.requests)
		return then;
	return c.connections || c.segments
		       ? c
		       : count_calls(x, link, x->h, (struct window){0, x->fault_start_ns});
}

static bool is_faulted(const struct history *h, const struct history_bins *link)
{
	for (size_t i = 0; i < h->faults->n_edges; i++)
		if (h->faults->edges[i].from == link->client &&
		    h->faults->edges[i].to == link->server)
			return true;
	return false;
}

/* Returns the link with the fault, for which @link may be a fallback; or @link if that had no traffic. */
static const struct history_bins *replaced_link(const struct history *h,
						const struct history_bins *link)
{
	for (const struct history_bins *b = h->bins; b < h->bins + h->n_bins; b++)
		if (is_faulted(h, b))
			return b;
	return link;
}

/*
 * Returns the lowest share of the requests that may cause the calls on @link. Those may be the retries
 * of the few that have failed, or the cache misses of all, which the traffic does not tell apart.
 */
static double least_share(const struct link_episode *x, const struct history_bins *link)
{
	return x->requests && (is_faulted(x->h, link) ||
			       exceeds_usual_errors(x, errors_in_fault(x)))
		       ? (double)x->failed.n / (double)x->requests
		       : 1;
}

struct link_load {
	struct link_calls usual, fault;
};

static bool have_slowed_down(const struct link_load *l)
{
	return 2 * l->fault.requests * l->usual.seconds < l->usual.requests * l->fault.seconds;
}

/* Returns the calls per user request in the fault that are beyond the usual rate of the link. */
static double added_calls(const struct link_load *l)
{
	const double scale = l->fault.seconds / l->usual.seconds;

	return fmax(l->fault.connections - l->usual.connections * scale,
		    l->fault.segments - l->usual.segments * scale) /
	       fmax(1, l->fault.requests);
}

/*
 * Returns the calls per user request, @in_fault relative to @usual. One call for each of the @share of
 * the requests that need the link is never amplification: a cache may just have stopped hiding them.
 */
static double calls_per_request(const struct link_load *l, double usual, double in_fault,
				double share)
{
	const double scale = l->fault.seconds / l->usual.seconds;
	double factor;

	if (usual <= 0 || in_fault < CALLS_MIN || !l->fault.requests || !l->usual.requests)
		return 0;
	factor = in_fault / fmax(share, usual / l->usual.requests) / l->fault.requests;
	/* If the users have slowed down, calls that the service makes by itself weigh more. */
	if (have_slowed_down(l))
		factor = fmin(factor,
			      (in_fault - (usual - l->usual.requests) * scale) / l->fault.requests);
	return factor;
}

/* Returns the share of segments of the size @usual that gives the size @mean, if the others have the size @small. */
static double share_of_size(double mean, double usual, double small)
{
	return usual > small ? CLAMP((mean - small) / (usual - small), 0.0, 1.0) : 0;
}

/*
 * Returns the fraction of the segments in the fault that must be calls, by their payload. A retry repeats
 * its request, whereas a cancellation or a ping, as in HTTP/2, is a small segment and no call. With TLS it
 * may be nearly as large as a request, but a call is taken to cause at most one.
 */
static double full_size_fraction(const struct link_load *l)
{
	double usual, mean;

	if (l->usual.payload <= 0 || l->fault.segments <= 0)
		return 1;
	usual = l->usual.payload / l->usual.segments;
	mean = l->fault.payload / l->fault.segments;
	if (mean >= SAME_SIZE * usual)
		return fmin(1, mean / usual);
	return fmax(share_of_size(mean, usual, CONTROL_BYTES + TLS_RECORD_BYTES),
		    fmin(0.5, share_of_size(mean, usual, CONTROL_BYTES)));
}

/* Returns the connections in @c beyond those that the requests in it usually take. */
static double added_connections(const struct link_calls *usual, const struct link_calls *c)
{
	return fmax(0,
		    c->connections - usual->connections * c->requests / fmax(1, usual->requests));
}

/*
 * On a connection that outlives a cut, the calls wait in the socket, and are sent after the heal in a
 * few large segments. Returns the amplification that their payload allows, or 0.
 */
static double queued_calls(const struct link_episode *x, const struct history_bins *link,
			   const struct link_load *l)
{
	const struct link_calls after =
		count_calls(x, link, x->h, (struct window){x->w.end_ns, x->end_ns});
	const double per_request = l->usual.payload / fmax(1, l->usual.requests);

	if (!x->h->faults->partition || !is_faulted(x->h, link) || per_request <= 0 ||
	    !l->fault.requests || after.connections || l->fault.connections)
		return 0;
	return (after.payload / per_request - after.requests) / l->fault.requests;
}

/* The calls per request in the fault, relative to the usual ones. */
struct amplification {
	double least, most;
};

/*
 * During the fault, each new connection is a call. On keep-alive connections, a call takes one segment
 * in each direction or several, and a timer may reconnect without a call, so the factor is known only
 * as a range. A call that gets an error response needs no new connection, so segments are compared too.
 * That needs few handshakes among them, and gives only an upper bound unless the baseline shows how
 * many a request takes. A datagram counts as a segment.
 * A link without usual calls is compared with the one that it replaces, which may have another protocol.
 */
static struct amplification amplification(const struct link_episode *x,
					  const struct history_bins *link, struct window w)
{
	const struct link_calls own = usual_calls(x, link);
	const bool is_fallback = !own.connections && !own.segments;
	struct link_load l = {is_fallback ? usual_calls(x, replaced_link(x->h, link)) : own,
			      count_calls(x, link, x->h, w)};
	const struct link_calls *u = &l.usual, *f = &l.fault;
	const double exchanges = u->responses > 0 ? fmin(u->segments, u->responses) : u->segments;
	const bool keepalive = exchanges > SEGMENTS_PER_CONNECTION * u->connections;
	const double calls = keepalive ? exchanges : u->connections;
	const double by_timer =
		f->idle_seconds ? f->idle_connections / f->idle_seconds * f->seconds : 0;
	const double by_sampling =
		fmax(1, f->sampling * u->seconds / fmax(1, u->sampling * f->seconds));
	struct amplification a;

	/* A few exchanges on a connection may be a handshake and one call, or as many calls. */
	a.least = calls_per_request(&l, fmax(calls, exchanges), f->connections - by_timer, 1);
	a.most = calls_per_request(&l, fmax(u->connections, fmin(calls, u->requests)),
				   f->connections, least_share(x, link));
	if (2 * added_connections(u, f) <= f->requests) {
		const double by_segments = calls_per_request(&l, u->segments, f->segments, 1);
		const double in_handshakes = HANDSHAKE_SEGMENTS_MAX * added_connections(u, f);

		a.most = fmax(a.most, by_segments);
		/* The link with the fault has no error responses, which would cause these retries. */
		if (!is_faulted(x->h, link))
			a.most = fmax(a.most, calls_per_request(&l, u->segments, f->segments,
								least_share(x, link)));
		if (!is_fallback && u->segments >= 0.9 * u->requests)
			a.least = fmax(a.least, calls_per_request(&l, u->segments,
								  f->segments - in_handshakes, 1) *
							full_size_fraction(&l));
	}
	a.most = fmax(a.most, a.least);
	if (w.start_ns == x->w.start_ns)
		a.most = fmax(a.most, queued_calls(x, link, &l));
	/* While users wait for another link, a heartbeat on this one has more calls per request too. */
	if (!is_fallback && !is_faulted(x->h, link) && have_slowed_down(&l))
		a.least = fmin(a.least, added_calls(&l));
	/* A service that only the fallback uses may always make that many calls. */
	if (is_fallback && replaced_link(x->h, link)->client != link->client)
		a.least = 0;
	/* chaos reads more while a replica lags, and this link may carry those reads. */
	if (u->sampling && calls > u->sampling)
		a.least /= by_sampling;
	return a;
}

/* Return the highest amplification of any link, at least 1. @ret_of points into @x->h. */
static struct amplification most_retried(const struct link_episode *x,
					 const struct history_bins **ret_of)
{
	const struct window late = {x->w.end_ns - window__length(x->w) / 3, x->w.end_ns};
	struct amplification highest = {1, 1};

	for (size_t i = 0; i < x->h->n_bins; i++) {
		const struct history_bins *first = &x->h->bins[i];
		bool duplicate = first->client == HISTORY_OTHER || first->server == HISTORY_OTHER;
		struct amplification f;
		double peak;

		for (size_t k = 0; k < i && !duplicate; k++)
			duplicate = same_link(x->h, &x->h->bins[k], x->h, first);
		if (duplicate)
			continue;
		f = amplification(x, first, x->w);
		/* Retries that are far apart reach their full rate only late in the fault. */
		peak = f.least > 1.1 ? amplification(x, first, late).least : 0;
		if (peak > 1.25 * f.least || x->pending || x->timeout_ns >= window__length(late))
			f.most = fmax(f.most, peak);
		/*
		 * On a tie the later link wins: the calls of a process also count for the users'
		 * namespace, which is listed first.
		 */
		if (f.least > 1 && f.least >= highest.least) {
			highest.least = f.least;
			*ret_of = first;
		}
		highest.most = fmax(highest.most, f.most);
	}
	return highest;
}

static double calls_in(const struct link_episode *x, const struct history_bins *link,
		       const struct history *h, struct window w)
{
	const struct link_calls c = count_calls(x, link, h, w);

	return fmax(c.connections, c.segments);
}

/* The second half of the time after the heal is beyond TCP's backoff. */
static bool has_late_calls(const struct link_episode *x, const struct history_bins *link)
{
	return calls_in(x, link, x->h, (struct window){(x->w.end_ns + x->end_ns) / 2, x->end_ns}) >
	       0;
}

/* Returns the link with the fault if it had no calls at the end, unlike in the control run; or NULL. */
static const struct history_bins *abandoned_link(const struct link_episode *x)
{
	const struct history *control = x->control->h;
	const struct window late = {(x->w.end_ns + control->duration_ns) / 2, control->duration_ns};

	for (const struct history_bins *b = x->h->bins; b && b < x->h->bins + x->h->n_bins; b++)
		if (is_faulted(x->h, b) && b->client >= 0 && !has_late_calls(x, b) &&
		    calls_in(x, b, control, late) > 1)
			return b;
	return NULL;
}

static bool is_silent(const struct link_episode *x, int node)
{
	for (const struct history_bins *b = x->h->bins; b < x->h->bins + x->h->n_bins; b++)
		if ((b->client == node || b->server == node) && has_late_calls(x, b))
			return false;
	return true;
}

/* ---- description ---- */

/* Returns the fraction of @times that is above @ns, beyond that of the control run. */
static double excess_above(const struct link_episode *x, const struct hist *times, int64_t ns)
{
	return count_above(times, ns) / (double)times->n -
	       count_above(&x->usual, ns) / fmax(1, (double)x->usual.n);
}

/* The slow responses that the service always has must count neither in the fraction nor in the time. */
static void describe_slow(const struct link_episode *x, const struct hist *times, struct text *t)
{
	const int64_t slow_ns = 2 * usual_time(x) + SLOWER_NS;
	const double excess = excess_above(x, times, slow_ns), n = (double)times->n;
	int64_t ns = median(times);

	if (excess <= 0.5) {
		text__add(t, "%.0f %% took ", 100 * excess);
		for (size_t i = times->n - (size_t)count_above(times, slow_ns); i < times->n; i++) {
			ns = hist__quantile(times, ((double)i + 0.5) / n);
			if (excess_above(x, times, ns) <= excess / 2)
				break;
		}
	}
	text__seconds(t, ns);
}

static void describe_impact(struct link_episode *x, enum link_impact impact, struct text *t)
{
	const struct hist *times = slow_fraction(x, &x->ok) ? &x->ok : &x->healed;

	switch (impact) {
	case IMPACT_SLOWER:
		text__add(t, "slower%s: ", times == &x->healed ? " after the fault" : "");
		describe_slow(x, times, t);
		text__add(t, " instead of ");
		text__seconds(t, usual_time(x));
		if (x->failed.n)
			text__add(t, " (%zu of %zu failed)", (size_t)x->failed.n, x->requests);
		break;
	case IMPACT_ERRORS:
		if (!exceeds_usual_errors(x, errors_in_fault(x))) {
			text__add(t, "%.0f errors after the fault had ended",
				  errors_after_heal(x).failed);
			break;
		}
		if (median(&x->failed) <= usual_time(x) + SLOWER_NS) {
			text__add(t, "immediate errors");
			break;
		}
		text__add(t, "errors after ");
		text__seconds(t, median(&x->failed));
		break;
	case IMPACT_HANGS:
		text__add(t, "hangs until %s", x->unanswered ? "at least " : "");
		text__seconds(t, x->until_ns - x->w.end_ns);
		text__add(t, " after it");
		break;
	case IMPACT_UNKNOWN:
		if (may_have_errors(x) && !may_hang(x))
			text__add(
				t,
				"too few requests to tell its errors from the usual ones; raise `rate` or --fault-duration");
		else if (x->abandoned_ns)
			text__add(
				t,
				"requests ended after %s without a status, so a timeout of the clients may hide a hang; set it above --fault-duration, and report the `status` of each response",
				as_seconds(x->abandoned_ns).v);
		else if (x->timeout_uncertain)
			text__add(
				t,
				"requests waited until the heal, or for a timeout and their usual work; raise --fault-duration");
		else if (x->outlasting_ns)
			text__add(
				t,
				"some requests outlasted the fault, but may have a timeout or have waited for a worker; raise --fault-duration, or set a `rate` that gives more calls but no queue");
		else
			text__add(t, "no requests during the fault");
		break;
	case IMPACT_NO_RECOVERY:
		text__add(t, "not recovered ");
		text__seconds(t, x->end_ns - x->w.end_ns);
		text__add(t, " after it");
		break;
	default:
		text__add(t, "%s", link_impact_names[impact]);
		if (impact == IMPACT_NONE && x->pending + x->failed.n)
			text__add(t, " (%zu of %zu late or failed)",
				  x->pending + (size_t)x->failed.n, x->requests);
	}
}

static bool has_hit(const struct history *h, size_t fault)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		if (e->fault == (int)fault)
			for (size_t k = 0; k < e->n_edges; k++)
				if (e->edges[k].matched > 0)
					return true;
	}
	return false;
}

static bool sheds_more(const struct link_episode *x)
{
	return x->baseline.n && x->shed &&
	       is_more((double)x->shed, (double)x->requests, (double)x->shed_before,
		       (double)x->baseline.n);
}

static bool is_retry_storm(double factor)
{
	json_auto_t *value = json_real(round(factor * 10) / 10);

	return defaults__missed("links.retries", value);
}

/* Returns the upper bound of @a, or 0 if its lower bound can stand for it. */
static double retries_at_most(struct amplification a)
{
	const double tolerated = RETRIES_ERROR * a.least;

	if (a.most > tolerated)
		return a.most;
	return is_retry_storm(tolerated) && !is_retry_storm(a.least) ? tolerated : 0;
}

static json_t *describe(struct link_episode *x, size_t fault)
{
	const bool hit = has_hit(x->h, fault);
	const struct history_bins *retried = NULL;
	const struct amplification retries = most_retried(x, &retried);
	const double at_most = retries_at_most(retries);
	struct text phrase = {0};
	_cleanup_free_ char *description = NULL;
	enum link_impact impact;
	json_t *o;

	narrow_to_worst(x);
	impact = hit ? classify(x) : IMPACT_UNKNOWN;
	if ((impact < IMPACT_HANGS && may_hang(x)) ||
	    (impact < IMPACT_ERRORS && may_have_errors(x)))
		impact = IMPACT_UNKNOWN;
	if (hit && x->workload >= 0)
		text__add(&phrase, "%s: ", x->h->workloads[x->workload].name);
	if (hit)
		describe_impact(x, impact, &phrase);
	else
		text__add(&phrase, "no calls during the fault");
	if (sheds_more(x))
		text__add(&phrase, ", but %zu of %zu were shed", x->shed, x->requests);
	description = text__take(&phrase);
	o = json_pack("{s:s,s:s,s:s,s:I,s:I,s:I,s:f}", "fault", x->h->faults[fault].name, "user",
		      link_impact_names[impact], "says", description, "asked",
		      (json_int_t)x->requests, "failed", (json_int_t)x->failed.n, "waited",
		      (json_int_t)x->pending, "retries", round(retries.least * 10) / 10);
	if (sheds_more(x))
		json_object_set_new(o, "shed", json_integer((json_int_t)x->shed));
	if (at_most)
		json_object_set_new(o, "retries_at_most", json_real(round(at_most * 10) / 10));
	if (x->baseline.n)
		json_object_set_new(o, "usual_ms", json_real((double)usual_time(x) / NS_PER_MS));
	if (x->ok.n)
		json_object_set_new(o, "median_ms", json_real((double)median(&x->ok) / NS_PER_MS));
	if (x->pending)
		json_object_set_new(o, "until_s",
				    json_real((double)(x->until_ns - x->w.end_ns) / NS_PER_S));
	if (x->unanswered)
		json_object_set_new(o, "unanswered", json_true());
	if (x->pending && x->timeout_ns > 2 * usual_time(x) + SLOWER_NS)
		json_object_set_new(o, "timeout_s", json_real((double)x->timeout_ns / NS_PER_S));
	if (retried)
		json_object_set_new(o, "retried",
				    json_sprintf("%s>%s", history__node(x->h, retried->client),
						 history__node(x->h, retried->server)));
	return o;
}

/* ---- the verdict of the trial ---- */

static bool has_element(const json_t *list, const json_t *x, const char *key, const char *key2)
{
	const json_t *o;
	size_t i;

	json_array_foreach(list, i, o)
		if (json_equal(json_object_get(o, key), json_object_get(x, key)) &&
		    json_equal(json_object_get(o, key2), json_object_get(x, key2)))
			return true;
	return false;
}

/* A worker that gives up at the first error may exit with status 0, so every status counts. */
static json_t *killed_servers(const json_t *summary, const json_t *control, int64_t from_ns)
{
	const json_t *control_exits = json_object_get(json_object_get(control, "servers"), "exits");
	json_t *killed = json_array(), *x;
	size_t i;

	json_array_foreach(json_object_get(json_object_get(summary, "servers"), "exits"), i, x)
		if (json__number(x, "at_s", 0) * NS_PER_S >= (double)from_ns &&
		    !has_element(control_exits, x, "node", "command"))
			json_array_append(killed, x);
	return killed;
}

/* Return the first expectation or default that has @verdict, and has another one in @control. */
static const json_t *first_with(const json_t *summary, const json_t *control, enum verdict verdict)
{
	static const char *const lists[] = {"expectations", "defaults"};
	const json_t *x;
	size_t i;

	for (size_t k = 0; k < ARRAY_SIZE(lists); k++)
		json_array_foreach(json_object_get(summary, lists[k]), i, x)
			if (!strcmp(json__text(x, "verdict", ""), verdict__name(verdict)) &&
			    !has_element(json_object_get(control, lists[k]), x, "expr", "verdict"))
				return x;
	return NULL;
}

static void set_verdict(json_t *o, enum verdict v, const char *reason)
{
	json_object_set_new(o, "verdict", json_string(verdict__name(v)));
	if (reason)
		json_object_set_new(o, "reason", json_utf8(reason));
}

static void judge_run(json_t *o, const json_t *summary, const json_t *control)
{
	const json_t *failed = first_with(summary, control, VERDICT_FAIL);
	const json_t *reasons = json_object_get(summary, "verdict_reasons");
	_cleanup_free_ char *reason = xasprintf("%s, found %s", json__text(failed, "expr", ""),
						json__text(failed, "found", ""));

	if (failed)
		set_verdict(o, VERDICT_FAIL, reason);
	else if (summary__verdict(summary) == VERDICT_PASS)
		set_verdict(o, VERDICT_PASS, NULL);
	else
		set_verdict(o, VERDICT_UNKNOWN, json_string_value(json_array_get(reasons, 0)));
}

json_t *link__not_tested(const char *fault, const char *reason)
{
	json_t *o = json_pack("{s:s,s:s,s:s}", "fault", fault, "user",
			      link_impact_names[IMPACT_UNKNOWN], "says", "not tested");

	set_verdict(o, VERDICT_UNKNOWN, reason);
	return o;
}

void link__mark_intermittent(json_t *trial, const json_t *failed)
{
	_cleanup_free_ char *reason =
		xasprintf("it passed when it was repeated, but runs/%s had failed: %s",
			  json__text(failed, "run", ""), json__text(failed, "reason", ""));

	set_verdict(trial, VERDICT_UNKNOWN, reason);
	if (!link__has_served_users(failed))
		json_object_set_new(trial, "user", json_string(link_impact_names[IMPACT_UNKNOWN]));
}

bool link__fails_without_fault(const json_t *summary, const json_t *control)
{
	const json_t *now = json_array_get(json_object_get(summary, "phases"), 0);
	const json_t *usual = json_array_get(json_object_get(control, "phases"), 0);
	const double n = json__number(now, "requests", 0), n0 = json__number(usual, "requests", 0);

	return n && n0 && !strcmp(json__text(now, "window", ""), "baseline") &&
	       is_more(json__number(now, "error_rate", 0) * n, n,
		       json__number(usual, "error_rate", 0) * n0, n0);
}

/* Returns why the trial lacks some of its users, for the caller to free, or NULL. */
static char *find_late_workload(const struct link_episode *x)
{
	for (size_t i = 0; i < x->h->n_workloads; i++) {
		const struct history_workload *w = &x->h->workloads[i];

		if (!w->command.exists && w->active.start_ns >= x->w.start_ns)
			return xasprintf(
				"workload `%s` did not start before the fault; remove its `at`",
				w->name);
	}
	return NULL;
}

/*
 * A worker's thread may die while its process lives, and no user notices. A caller that still uses or
 * serves another link may instead have failed over, or have an open circuit breaker.
 */
static void check_caller(const struct link_episode *x, json_t *o)
{
	const struct history_bins *link =
		summary__verdict(o) == VERDICT_PASS ? abandoned_link(x) : NULL;
	_cleanup_free_ char *reason = NULL;

	if (!link)
		return;
	reason =
		xasprintf("%s had not resumed its calls %s after the fault",
			  history__node(x->h, link->client), as_seconds(x->end_ns - x->w.end_ns).v);
	json_object_set_new(o, "abandoned", json_true());
	json_object_set_new(o, "says", json_sprintf("%s; %s", json__text(o, "says", ""), reason));
	if (is_silent(x, link->client))
		set_verdict(o, VERDICT_UNKNOWN, reason);
}

json_t *link__judge(const struct history *h, const json_t *summary,
		    const struct history *control_history, const json_t *control)
{
	_cleanup_(cleanup_run) struct link_run trial = read_run(h),
					       usual = read_run(control_history);
	const struct history_fault *f = &h->faults[0];
	struct link_episode x = {.h = h,
				 .workload = -1,
				 .end_ns = h->duration_ns,
				 .trial = &trial,
				 .control = &usual};
	json_t *o, *killed;

	if (!f->actual.n)
		return link__not_tested(f->name, "the fault was never armed");
	mark_slow_keys(&trial, &usual);
	mark_slow_keys(&usual, &usual);
	x.w = f->actual.v[0];
	x.fault_start_ns = x.w.start_ns;
	x.never_recovered =
		!strcmp(json__text(json_object_get(summary, "recovery"), "time_s", ""), "never");
	read_requests(&x);
	if (!x.baseline.n) {
		o = link__not_tested(f->name, "no request succeeded before the fault");
	} else if (link__fails_without_fault(summary, control)) {
		o = link__not_tested(f->name, "more requests than usual failed before the fault");
	} else if (!strcmp(h->end.status, "aborted")) {
		/* The fault has ended early, so a timeout would look like a hang. */
		o = link__not_tested(f->name, h->end.reason);
		if (summary__verdict(summary) == VERDICT_FAIL)
			judge_run(o, summary, control);
	} else {
		_cleanup_free_ char *late = find_late_workload(&x);

		o = describe(&x, 0);
		judge_run(o, summary, control);
		if (late && summary__verdict(o) == VERDICT_PASS)
			set_verdict(o, VERDICT_UNKNOWN, late);
		if (summary__verdict(o) == VERDICT_PASS &&
		    !strcmp(json__text(o, "user", ""), link_impact_names[IMPACT_UNKNOWN]))
			set_verdict(o, VERDICT_UNKNOWN, json__text(o, "says", ""));
	}
	killed = killed_servers(summary, control, x.w.start_ns);
	json_object_set_new(o, "killed", killed);
	if (json_array_size(killed))
		json_object_set_new(o, "says",
				    json_sprintf("%s exited; users: %s",
						 json__text(json_array_get(killed, 0), "node", ""),
						 json__text(o, "says", "")));
	else
		check_caller(&x, o);
	return o;
}
