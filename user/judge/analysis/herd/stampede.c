// SPDX-License-Identifier: GPL-2.0-only
/*
 * stampede.c: in a cache stampede, a cache has many fetches of one object in flight. The recorder
 * measures that for cleartext HTTP and SQL (bpf/lib/record_reads.h). The kind is named only if
 *
 *   - a server had FETCHES_MIN identical reads in flight to another service, the origin
 *   - it is a cache: in the baseline and at the end, it did not call the origin for most requests
 *   - the reads are more than its usual calls, even if all of those were held up (Little's law),
 *     were hedged, or have failed over from other servers
 *   - about as many requests like those of the baseline were waiting; with SQL, in which
 *     the fetches of different objects may share a statement, for at most half as many keys
 *
 * There was no stampede if the GETs of each path were fewer, and the other calls, whose content is
 * not known, had no burst. A server that calls the origin for most requests has many equal reads in
 * flight whenever that is slow, so there they must come with a burst too. All else is unknown.
 */
#include "judge/analysis/herd/stampede.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/traffic.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/param.h>

/* Fewer may be one from each of a few worker processes, or a hedged request. */
#define FETCHES_MIN 5
#define HEDGED_MAX 3		  /* copies of one call */
#define CALLS_PER_REQUEST_MAX 1.5 /* of a proxy; a stampede could hide among more */
#define BRIEF_NS (3 * HERD_BIN_NS)
#define LONG_NS (10 * NS_PER_S)
#define HANDSHAKE_MAX_NS (3 * NS_PER_S)
#define BINS_MAX 1000000
#define REDIS_PORT 6379
#define MEMCACHED_PORT 11211
/* Fewer requests in the baseline do not show what a node forwards. */
#define BASELINE_REQUESTS_MIN 10

/* Running totals: v[i] is the count before bin i, so any window is summed in O(1). */
struct totals {
	double *v;
	size_t n;
	int64_t width_ns;
};

/* A server that calls another service, and their traffic. */
struct link {
	const struct history *h;
	const struct history_bins *edge; /* one of the bins from the server to that service */
	struct window baseline, observed;
	struct totals requests;		    /* to the server */
	struct totals calls, gets;	    /* to the service */
	struct totals syn, opened, dropped; /* likewise */
	bool forwards;			    /* it calls the service for most requests */
};

static void link__free(struct link *l)
{
	free(l->requests.v);
	free(l->calls.v);
	free(l->gets.v);
	free(l->syn.v);
	free(l->opened.v);
	free(l->dropped.v);
}

static bool is_to_origin(const struct link *l, const struct history_bins *b)
{
	return b->client == l->edge->client && bins__same_service(b, l->edge);
}

static bool is_to_cache(const struct link *l, const struct history_bins *b)
{
	return b->server == l->edge->client && !bins__same_service(b, l->edge);
}

static double count_in(const struct history_bins *b, enum bins_count c, size_t i)
{
	return b->counts[c] ? (double)b->counts[c][i] : 0;
}

/* A call is a packet with payload that is no retransmission. */
static double calls_in(const struct history_bins *b, size_t i)
{
	return fmax(0, count_in(b, BINS_DATA_PACKETS, i) -
			       fmax(0, count_in(b, BINS_RETRANSMITS, i) -
					       count_in(b, BINS_SYN_RETRANSMITS, i)));
}

/* Sums @counter over the TCP bins that @matches accepts. BINS_DATA_PACKETS stands for calls. */
static struct totals totals__of(const struct link *l, typeof(is_to_origin) *matches,
				enum bins_count counter)
{
	struct totals t = {.width_ns = MAX(l->edge->bin_ns, l->observed.end_ns / BINS_MAX + 1)};

	t.n = (size_t)(MAX(l->observed.end_ns, 0) / t.width_ns) + 1;
	t.v = xcalloc(t.n + 1, sizeof(*t.v));
	for (const struct history_bins *b = l->h->bins; b < l->h->bins + l->h->n_bins; b++) {
		if (b->proto != IPPROTO_TCP || !b->counts[counter] || !matches(l, b))
			continue;
		for (size_t i = 0; i < b->n; i++) {
			const int64_t bin = bins__middle(b, i) / t.width_ns;

			if (bin >= 0 && (size_t)bin < t.n)
				t.v[bin + 1] += counter == BINS_DATA_PACKETS
							? calls_in(b, i)
							: count_in(b, counter, i);
		}
	}
	for (size_t i = 0; i < t.n; i++)
		t.v[i + 1] += t.v[i];
	return t;
}

static double totals__in(const struct totals *t, struct window w)
{
	const int64_t from = CLAMP(w.start_ns / t->width_ns, 0, (int64_t)t->n),
		      to = CLAMP(w.end_ns / t->width_ns, from, (int64_t)t->n);

	return t->v[to] - t->v[from];
}

/* Returns the count that @length_ns have at the mean rate of the baseline. */
static double usual(const struct link *l, const struct totals *t, int64_t length_ns)
{
	return totals__in(t, l->baseline) * (double)length_ns /
	       (double)MAX(window__length(l->baseline), 1);
}

/* Returns how many times as many requests as usual the server got in @w, but at least 1. */
static double growth(const struct link *l, struct window w)
{
	return fmax(1, totals__in(&l->requests, w) /
			       fmax(1, usual(l, &l->requests, window__length(w))));
}

/* Returns whether @n has a stampede's fetches more than a Poisson count with the mean @expected. */
static bool exceeds(double n, double expected)
{
	return n >= expected + 4 * sqrt(expected) + FETCHES_MIN;
}

struct peak {
	int64_t reads;
	struct window bin;
};

/* Returns the highest value of the maximum @counter in @w. */
static struct peak find_peak(const struct link *l, enum bins_count counter, struct window w)
{
	struct peak p = {0};

	for (const struct history_bins *b = l->h->bins; b < l->h->bins + l->h->n_bins; b++)
		for (size_t i = 0; b->counts[counter] && is_to_origin(l, b) && i < b->n; i++) {
			const int64_t ns = b->start_ns + (int64_t)i * b->bin_ns;

			if (b->counts[counter][i] > p.reads && ns >= w.start_ns && ns < w.end_ns)
				p = (struct peak){b->counts[counter][i], {ns, ns + b->bin_ns}};
		}
	return p;
}

/* Returns the most identical reads of the baseline. Long polls are always in flight. */
static int64_t usual_reads(const struct link *l)
{
	return find_peak(l, BINS_IDENTICAL_MAX, l->baseline).reads;
}

/* Returns the last window with a fault that began before @ns, or NULL. */
static const struct window *last_fault(const struct timing *t, int64_t ns)
{
	const size_t k = LOWER_BOUND(t->faults.n, i, t->faults.v[i].start_ns < ns);

	return k ? &t->faults.v[k - 1] : NULL;
}

/* ---- the evidence for a stampede ---- */

static bool is_same_endpoint(const struct history *h, int a, int b)
{
	return a >= 0 && b >= 0 && h->endpoint_of[a] == h->endpoint_of[b];
}

static bool is_cache_port(int port)
{
	return port == REDIS_PORT || port == MEMCACHED_PORT;
}

static bool is_origin_or_store(const struct link *l, int node)
{
	for (const struct history_bins *b = l->h->bins; b < l->h->bins + l->h->n_bins; b++)
		if (is_cache_port(b->port) && is_same_endpoint(l->h, b->server, node))
			return true;
	return is_same_endpoint(l->h, l->edge->server, node);
}

/* Returns whether the faults act only on the origin, on Redis or memcached, and on the cache's processes. */
static bool spares_other_servers(const struct link *l)
{
	const struct history *h = l->h;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		for (size_t i = 0; i < f->n_edges; i++)
			if (!is_origin_or_store(l, f->edges[i].from) &&
			    !is_origin_or_store(l, f->edges[i].to))
				return false;
		for (size_t i = 0; i < f->processes_of.n; i++)
			if (!is_origin_or_store(l, f->processes_of.v[i]) &&
			    !is_same_endpoint(h, f->processes_of.v[i], l->edge->client))
				return false;
	}
	return true;
}

static bool is_to_any_server(const struct link *l, const struct history_bins *b)
{
	return is_to_origin(l, b) || (b->client == l->edge->client && !is_cache_port(b->port));
}

static bool is_to_origin_or_pool(const struct link *l, const struct history_bins *b)
{
	return is_to_any_server(l, b) && (b->port == l->edge->port || b->server == l->edge->server);
}

/* The requests of the workloads at a peak. */
struct waiting {
	double reads; /* the most at one time, beyond the mean of the baseline */
	int64_t keys; /* the distinct ones of those reads; one key of two workloads counts twice */
	/* When the first was due whose call may still be in flight, because it waits or has failed. */
	int64_t since_ns;
};

ORDER_VALUES(by_int, int64_t);

/* Sorts the @n values @v, and returns how many differ. */
static int64_t count_distinct(int64_t *v, size_t n)
{
	int64_t distinct = 0;

	if (n)
		qsort(v, n, sizeof(*v), by_int);
	for (size_t i = 0; i < n; i++)
		distinct += !i || v[i] != v[i - 1];
	return distinct;
}

/*
 * Returns whether the baseline shows that a cache serves the requests of @w. A command may move on to
 * other requests, which are never cached.
 */
static bool is_known_read(const struct link *l, const struct history_workload *w)
{
	return !w->writes && !w->command.exists &&
	       w->active.start_ns <= l->baseline.end_ns - HERD_BASELINE_MIN_NS;
}

/* Returns whether a fault kept @a from the cache, so that it need not have waited for a fetch. */
static bool was_held_up(const struct link *l, const struct history_op *a)
{
	const struct history *h = l->h;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		bool holds = history_fault__has_edge(f, a->node, l->edge->client) ||
			     history_fault__has_edge(f, l->edge->client, a->node);

		for (size_t i = 0; f->pause && i < f->processes_of.n; i++)
			holds |= is_same_endpoint(h, f->processes_of.v[i], l->edge->client);
		if (holds &&
		    windows__overlap(&f->actual, (struct window){a->invoke_ns, a->return_ns}))
			return true;
	}
	return false;
}

static struct waiting find_waiting(const struct link *l, const struct timing *t, struct window bin)
{
	enum { STEPS = 8 };
	const struct window *fault = last_fault(t, bin.end_ns);
	const int64_t fault_ns = fault ? fault->start_ns : l->baseline.start_ns;
	struct waiting w = {.since_ns = bin.start_ns};
	double at[STEPS + 1] = {0}, usual_ns = 0;
	_cleanup_free_ int64_t *keys = NULL;
	size_t n_keys = 0;
	struct history_op a;

	for (size_t i = 0; i < l->h->n_attempts; i++) {
		const struct history_workload *of;
		struct window pending;
		bool waits;

		if (!history__attempt(l->h, i, &a) || a.invoke_ns >= bin.end_ns)
			continue;
		of = &l->h->workloads[a.workload];
		pending = (struct window){a.invoke_ns, a.return_ns};
		waits = a.return_ns >= bin.start_ns;
		if (waits || (a.outcome != OP_OK && a.return_ns >= fault_ns))
			w.since_ns = MIN(w.since_ns, a.scheduled_ns);
		if (!is_known_read(l, of) || (waits && was_held_up(l, &a)))
			continue;
		if (!waits)
			usual_ns += (double)window__length(window__intersect(pending, l->baseline));
		for (int k = 0; waits && k <= STEPS; k++) {
			const int64_t ns = bin.start_ns + window__length(bin) / STEPS * k;

			at[k] += pending.start_ns <= ns && ns <= pending.end_ns;
		}
		if (waits)
			*ARRAY_ADD(keys, n_keys) =
				(int64_t)a.key * (int64_t)l->h->n_workloads + a.workload;
	}
	w.keys = count_distinct(keys, n_keys);
	for (int k = 0; k <= STEPS; k++)
		w.reads = fmax(w.reads, at[k]);
	w.reads -= usual_ns / (double)MAX(window__length(l->baseline), 1);
	return w;
}

/* Returns why the identical reads of @p do not prove a stampede, or NULL if they do. */
static const char *doubt_about(const struct link *l, const struct timing *t, const struct herd *x,
			       const struct peak *p)
{
	const struct waiting waiting = find_waiting(l, t, p->bin);
	const struct window rise = {waiting.since_ns, p->bin.end_ns};
	const struct window last = {l->observed.end_ns - NS_PER_S, l->observed.end_ns};
	const struct totals others =
		totals__of(l, spares_other_servers(l) ? is_to_origin_or_pool : is_to_any_server,
			   BINS_DATA_PACKETS);
	const double expected = usual(l, &others, window__length(rise)) * growth(l, rise);
	const double fetches =
		fmin((double)(p->reads - (usual_reads(l) < FETCHES_MIN ? 0 : usual_reads(l))),
		     totals__in(&l->calls, rise));

	free(others.v);
	if (window__length(l->baseline) < HERD_BASELINE_MIN_NS || x->censored_baseline ||
	    totals__in(&l->requests, l->baseline) < BASELINE_REQUESTS_MIN)
		return HERD_NO_BASELINE;
	if (!exceeds(fetches, expected) || fetches < HEDGED_MAX * expected)
		return "a server had several identical reads in flight, but not clearly more than in the baseline, or than its usual calls explain if those were slow, held up, hedged or sent to a standby";
	if (waiting.reads < 0.75 * (double)p->reads)
		return "a server had several identical reads in flight, but fewer requests of a kind that it had served without them were waiting; that needs a workload with `system: http` that reads, from the start of the run";
	if (2 * totals__in(&l->calls, last) > totals__in(&l->requests, last))
		return "a server had several identical reads in flight, but went on calling their service for most requests, as one does that has become a follower; a cache would have been filled again";
	if (!totals__in(&l->gets, rise) && p->reads < 2 * waiting.keys)
		return "a server had several identical queries in flight, but requests for about as many keys were waiting, so each may have set up a session, or used that of another tenant";
	return NULL;
}

/* ---- the evidence against one ---- */

static double all_calls(const struct link *l, struct window w)
{
	return totals__in(&l->calls, w);
}

/* Returns the calls whose URL is not known. Fetches may fail to connect, or overlap only while they try. */
static double unread_calls(const struct link *l, struct window w)
{
	const struct window connecting = {w.start_ns, w.end_ns + HANDSHAKE_MAX_NS};
	const double opened = totals__in(&l->dropped, w) ? 0 : totals__in(&l->opened, connecting);

	return fmax(totals__in(&l->calls, w) - totals__in(&l->gets, w),
		    l->forwards ? 0 : totals__in(&l->syn, w) - opened);
}

/* Returns the calls that are normal in @w. Bursts in the baseline may be stampedes too, so only its mean counts. */
static double normal_calls(const struct link *l, typeof(all_calls) *count, struct window w)
{
	double most = 1;

	if (!l->forwards)
		return count(l, l->baseline) * (double)window__length(w) /
		       (double)MAX(window__length(l->baseline), 1);
	/* The calls may follow their requests late. */
	for (int64_t lag_ns = 0; lag_ns <= HANDSHAKE_MAX_NS; lag_ns += HERD_BIN_NS)
		most = fmax(most,
			    growth(l, (struct window){w.start_ns - lag_ns, w.end_ns - lag_ns}));
	return 1.25 * most * usual(l, &l->calls, window__length(w));
}

/*
 * Returns whether any @length_ns have a burst of the calls that @count counts. Those of a server that
 * forwards follow its requests, so if many were equal, chance is no reason to disregard a small one.
 */
static bool has_burst(const struct link *l, const struct timing *t, typeof(all_calls) *count,
		      int64_t length_ns)
{
	for (int64_t ns = l->observed.start_ns; ns < l->observed.end_ns; ns += l->calls.width_ns) {
		const struct window w = {ns, ns + length_ns};
		const struct window *fault = last_fault(t, w.end_ns);
		double calls = count(l, w), expected;

		/* A fault may have deferred them. */
		if (l->forwards && fault && w.end_ns > fault->end_ns)
			calls -= fmax(0, usual(l, &l->calls, window__length(*fault)) -
						 totals__in(&l->calls, *fault));
		if (calls < FETCHES_MIN)
			continue;
		expected = normal_calls(l, count, w);
		if (count == all_calls ? calls >= expected + FETCHES_MIN : exceeds(calls, expected))
			return true;
	}
	return false;
}

static bool has_any_burst(const struct link *l, const struct timing *t, typeof(all_calls) *count)
{
	/* A stampede lasts as long as one fetch, which may take any time. */
	for (int64_t ns = BRIEF_NS; ns <= LONG_NS; ns *= 3)
		if (has_burst(l, t, count, MAX(ns, l->calls.width_ns)))
			return true;
	return false;
}

/* The members of a cluster call each other, and serve the same ports. */
static bool are_peers(const struct link *l)
{
	const struct history *h = l->h;
	_cleanup_free_ bool *serves = xcalloc(UINT16_MAX + 1, sizeof(*serves));
	bool calls_back = false;

	for (const struct history_bins *b = h->bins; b < h->bins + h->n_bins; b++)
		if (is_to_cache(l, b) && b->proto == IPPROTO_TCP && b->client != b->server) {
			calls_back |= b->client == l->edge->server;
			serves[(uint16_t)b->port] = true;
		}
	for (const struct history_bins *b = h->bins; calls_back && b < h->bins + h->n_bins; b++)
		if (b->server == l->edge->server && b->proto == IPPROTO_TCP &&
		    serves[(uint16_t)b->port])
			return true;
	return false;
}

/* Returns why there may have been a stampede that was not measured, or NULL. */
static const char *may_hide_stampede(const struct link *l, const struct timing *t)
{
	if (find_peak(l, BINS_SAME_URL_MAX, l->observed).reads >= FETCHES_MIN ||
	    find_peak(l, BINS_IDENTICAL_MAX, l->observed).reads >= FETCHES_MIN) {
		if (!l->forwards)
			return "a server may have fetched one URL several times at once, but the requests differed in their headers, query strings or servers, or overlapped only while their responses arrived";
		if (usual(l, &l->calls, NS_PER_S) >
		    CALLS_PER_REQUEST_MAX * usual(l, &l->requests, NS_PER_S))
			return "a server that makes several calls for each request had several equal reads in flight, and the traffic does not show whether they were those calls or the fetches of a cache";
		if (has_any_burst(l, t, all_calls))
			return "a server that calls a service for most requests made a burst of calls, and the traffic does not show whether they were retries or the fetches of a cache";
	}
	/* Replication has bursts after each heal. */
	if (!are_peers(l) && has_any_burst(l, t, unread_calls))
		return "a server made a burst of calls, and the traffic does not show whether they were for one object, as it does without TLS for an HTTP GET, or for a SELECT FROM that is sent with its parameters and without a comment before it";
	return NULL;
}

/* A cache may make as many calls in its stampedes, but hardly any between them. */
static bool forwards_most(const struct link *l, struct window w)
{
	for (int64_t ns = w.start_ns; ns + NS_PER_S <= w.end_ns; ns += l->calls.width_ns) {
		const struct window second = {ns, ns + NS_PER_S};
		const double requests = totals__in(&l->requests, second);

		if (ns >= l->baseline.start_ns && second.end_ns <= l->baseline.end_ns &&
		    requests >= FETCHES_MIN && 4 * totals__in(&l->calls, second) < requests)
			return false;
	}
	return 2 * totals__in(&l->calls, w) > totals__in(&l->requests, w);
}

/*
 * Returns whether the client of @edge may get work that its traffic does not show as requests: from a
 * queue, or from a workload on the same node, of whose requests few leave that node.
 */
static bool may_be_worker(const struct history *h, const struct herd *x,
			  const struct history_bins *edge)
{
	double calls = 0, own = 0;
	bool calls_others = false;

	for (const struct history_bins *b = h->bins; b < h->bins + h->n_bins; b++)
		if (b->client == edge->client && b->proto == IPPROTO_TCP) {
			calls += bins__sum(b, BINS_DATA_PACKETS) + bins__sum(b, BINS_SYN);
			calls_others |= b->port != edge->port;
		}
	for (size_t k = 0; k < h->n_workloads; k++) {
		const struct history_nodes *nodes = &h->workloads[k].nodes;
		struct window span = x->workloads[k].attempts.span;

		for (size_t i = 0; i < nodes->n; i++)
			if (is_same_endpoint(h, nodes->v[i], edge->client))
				own += fmax(1, attempts__count(&x->workloads[k].attempts,
							       &(struct windows){&span, 1})
							       .sent /
						       (double)nodes->n);
	}
	return own ? 2 * calls < own : calls_others;
}

static void add_peak(const struct link *l, struct herd *x, const struct peak *p,
		     enum herd_sign sign)
{
	_cleanup_free_ char *origin = bins__service_name(l->h, l->edge);
	struct text t = {0};

	text__add(&t, "%s had %lld identical requests to %s in flight at %s",
		  history__node(l->h, l->edge->client), (long long)p->reads, origin,
		  as_time(p->bin.start_ns).v);
	herd__add_evidence(x, sign, (double)p->reads, (double)usual_reads(l), &t);
}

/* Returns the same as stampede__find(), for the calls of one client to one service. */
static const char *check_link(const struct history *h, const struct timing *t, struct herd *x,
			      const struct history_bins *edge)
{
	/* The cold start of a cache, before the baseline, is no effect of the run. */
	_cleanup_(link__free) struct link l = {
		h, edge, x->run.baseline, {MAX(x->run.baseline.start_ns, 0), t->end_ns}};
	const char *doubt;
	struct peak p;

	l.requests = totals__of(&l, is_to_cache, BINS_DATA_PACKETS);
	if (totals__in(&l.requests, l.observed) < FETCHES_MIN && !may_be_worker(h, x, edge))
		return NULL;
	l.calls = totals__of(&l, is_to_origin, BINS_DATA_PACKETS);
	l.gets = totals__of(&l, is_to_origin, BINS_GETS);
	l.syn = totals__of(&l, is_to_origin, BINS_SYN);
	l.opened = totals__of(&l, is_to_origin, BINS_OPENED);
	l.dropped = totals__of(&l, is_to_origin, BINS_DROPPED);
	l.forwards = forwards_most(&l, totals__in(&l.requests, l.baseline) < BASELINE_REQUESTS_MIN
					       ? l.observed
					       : l.baseline);
	if (l.forwards) {
		x->kind_unknown = x->kind_unknown ?: may_hide_stampede(&l, t);
		return NULL;
	}
	/* A cold start may reach into the baseline, so the effect of a fault is preferred. */
	p = find_peak(&l, BINS_IDENTICAL_MAX, (struct window){l.baseline.end_ns, t->end_ns});
	if (p.reads < FETCHES_MIN)
		p = find_peak(&l, BINS_IDENTICAL_MAX, l.observed);
	if (p.reads < FETCHES_MIN)
		return may_hide_stampede(&l, t);
	doubt = doubt_about(&l, t, x, &p);
	add_peak(&l, x, &p, doubt ? SIGN_IDENTICAL_READS : SIGN_CONCURRENT_FETCHES);
	return doubt;
}

const char *stampede__find(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_free_ struct service_bins *services = NULL;
	const size_t n = services__find(h, BINS_SYN, SIZE_MAX, &services);
	const char *doubt = NULL;

	for (const struct service_bins *s = services; s < services + n; s++) {
		_cleanup_free_ bool *seen = xcalloc(h->nodes.n + 1, sizeof(*seen));

		for (const struct history_bins *b = h->bins + s->first; b < h->bins + s->last;
		     b++) {
			if (b->client < 0 || b->proto != IPPROTO_TCP || seen[b->client])
				continue;
			seen[b->client] = true;
			doubt = check_link(h, t, x, b) ?: doubt;
		}
	}
	return doubt;
}
