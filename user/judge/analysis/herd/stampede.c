// SPDX-License-Identifier: GPL-2.0-only
/*
 * stampede.c: detects a cache that sends concurrent fetches for the same key to its origin.
 *
 * A cache is a node that is the server of one service (downstream) and a client of another
 * (upstream). The fetches in flight are the opened minus the closed connections from the cache to
 * the upstream service. If the downstream clients record their keys, the pigeonhole principle gives
 * a proof: with more fetches in flight than distinct keys, some key has two. The keys are those of
 * the whole time in which the fetches began, since one may outlast its request. The fetches must
 * also have been more frequent than usual, and no more than the requests, each of which may otherwise
 * need several keys of the origin. Distinct keys are no proof of the opposite: requests for different
 * keys may all have needed one object of the origin.
 * Without keys, the evidence is a spike. At its peak, 5
 * times as many fetches are in flight as in the baseline, and in the surrounding second 5 times as
 * many are opened, relative to the downstream traffic, as in the baseline. So the cache
 * forwarded more although its clients did not request more. Downstream traffic is measured in
 * bytes, because one connection may carry many requests, or in connections if no bytes were
 * recorded. If there are workloads, about as many of their reads must have been waiting, because a
 * queue that is drained in the background has such a spike too. So have retries, with or without keys,
 * so there must not be several fetches for each request that waited.
 *
 * A node that forwards most requests even before the fault is an ordinary client, not a cache, also
 * if it fails over to another replica or balances its load over several. If the baseline has almost
 * no traffic, the whole run decides this. Such a node may still cache something else of the same
 * server, so the kind is unknown if it makes many more calls per request during a fault.
 * Members of a cluster are not caches of each other either: a node is not a cache of a server that
 * also connects to it, or that serves other clients on the same port as the node. But an origin may
 * purge its cache, or be probed, so a stampede of the workloads' reads between such nodes is unknown.
 *
 * The backlog of chaos's own clients is no stampede: requests that they sent late, or that a fault
 * kept from the cache until it ended, arrive at once. Each of those may explain one fetch.
 *
 * Nor are the usual calls of an application a stampede if a fault has deferred them until its end.
 *
 * An idle connection would count as a fetch. So the lowest number of open connections before the
 * peak is subtracted. Connections that stay open may only refill a pool. They count if the keys are
 * known, if they carried requests, if about as many clients were waiting for the cache, and if most
 * requests of the baseline were hits.
 * Other fetches on open connections cannot be counted, so a spike of their packets makes the kind unknown.
 * If several services show a stampede, the one with the most fetches is reported.
 */
#include "judge/analysis/herd/stampede.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/herd/service.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/traffic.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/param.h>

#define FETCHES_MIN 3
#define FETCHES_PER_S_MIN 4
#define SPIKE 5
#define FRAGMENTS_MAX 10 /* of one key of the cache, if its fetches are too brief to show more */
#define BRIEF_NS (3 * HERD_BIN_NS) /* a stampede lasts only as long as one fetch */
#define BINS_MAX 1000000
#define REDIS_PORT 6379
#define MEMCACHED_PORT 11211
/* Fewer packets in the baseline do not show what a node forwards. */
#define BASELINE_PACKETS_MIN 10

struct conn_series {
	int64_t *opened, *closed, *bytes, *data;
	int64_t *syn, *retransmits;
	int64_t *waited_us; /* BINS_FIRST_BYTE_US */
	size_t n;
	int64_t width_ns;
};

static void conn_series__free(struct conn_series *f)
{
	free(f->opened);
	free(f->closed);
	free(f->bytes);
	free(f->data);
	free(f->syn);
	free(f->retransmits);
	free(f->waited_us);
}

#define ALL_CLIENTS (HISTORY_OTHER - 1)

static bool bins_match(const struct history_bins *b, const struct history_bins *like, int client)
{
	return bins__same_service(b, like) && (client == ALL_CLIENTS || b->client == client);
}

/* Collects the connections of @client to the service of @like. */
static void conn_series__collect(const struct history *h, const struct timing *t,
				 const struct history_bins *like, int client, struct conn_series *f)
{
	f->width_ns = like->bin_ns;
	if (t->end_ns / f->width_ns >= BINS_MAX)
		f->width_ns = t->end_ns / BINS_MAX + 1;
	f->n = (size_t)(t->end_ns / f->width_ns) + 1;
	f->opened = xcalloc(f->n, sizeof(*f->opened));
	f->closed = xcalloc(f->n, sizeof(*f->closed));
	f->bytes = xcalloc(f->n, sizeof(*f->bytes));
	f->data = xcalloc(f->n, sizeof(*f->data));
	f->syn = xcalloc(f->n, sizeof(*f->syn));
	f->retransmits = xcalloc(f->n, sizeof(*f->retransmits));
	f->waited_us = xcalloc(f->n, sizeof(*f->waited_us));
	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!bins_match(b, like, client))
			continue;
		bins__add(b, BINS_OPENED, f->width_ns, f->opened, f->n);
		bins__add(b, BINS_CLOSED, f->width_ns, f->closed, f->n);
		bins__add(b, BINS_BYTES, f->width_ns, f->bytes, f->n);
		bins__add(b, BINS_DATA_PACKETS, f->width_ns, f->data, f->n);
		bins__add(b, BINS_SYN, f->width_ns, f->syn, f->n);
		bins__add(b, BINS_RETRANSMITS, f->width_ns, f->retransmits, f->n);
		bins__add(b, BINS_FIRST_BYTE_US, f->width_ns, f->waited_us, f->n);
	}
}

/* Earlier versions did not record which packets have a payload. */
static enum bins_count request_counter(const struct history *h)
{
	for (size_t i = 0; i < h->n_bins; i++)
		if (h->bins[i].counts[BINS_DATA_PACKETS])
			return BINS_DATA_PACKETS;
	return BINS_PACKETS;
}

static double packets_in(const struct history_bins *b, enum bins_count counter, struct window w)
{
	double n = 0;

	for (size_t k = 0; b->counts[counter] && k < b->n; k++) {
		const int64_t t = b->start_ns + (int64_t)k * b->bin_ns;

		if (t >= w.start_ns && t < w.end_ns)
			n += (double)b->counts[counter][k];
	}
	return n;
}

struct forwarding {
	double received, sent; /* packets with payload, since an idle pool sends TCP keepalives */
	double to_server;      /* the part of @sent that went to the server in question */
};

/* All servers on the port of @up count, because a load balancer divides its requests among them. */
static struct forwarding forwarding_in(const struct history *h, const struct history_bins *up,
				       const struct history_bins *down, struct window w)
{
	const enum bins_count counter = request_counter(h);
	struct forwarding f = {0};

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (bins__same_service(b, down))
			f.received += packets_in(b, counter, w);
		else if (b->client == up->client && b->port == up->port && b->proto == up->proto)
			f.sent += packets_in(b, counter, w);
		if (bins_match(b, up, up->client))
			f.to_server += packets_in(b, counter, w);
	}
	return f;
}

static struct forwarding usual_forwarding(const struct history *h, const struct timing *t,
					  const struct herd *x, const struct history_bins *up,
					  const struct history_bins *down)
{
	const struct forwarding f = forwarding_in(h, up, down, x->run.baseline);

	return f.received >= BASELINE_PACKETS_MIN
		       ? f
		       : forwarding_in(h, up, down, (struct window){0, t->end_ns});
}

/* True if the node sends more than one packet upstream for each two that it receives downstream. */
static bool forwards_most(struct forwarding f)
{
	return f.received > 0 && 2 * f.sent > f.received;
}

/*
 * Returns whether the server of @up may be another service on the same port as those to which the
 * node forwards: it gets hardly any of those requests, and takes over few of them during the faults.
 */
static bool may_only_share_port(const struct history *h, const struct herd *x,
				const struct history_bins *up, const struct history_bins *down,
				struct forwarding usual)
{
	double received = 0, to_others = 0;

	if (10 * usual.to_server >= usual.sent)
		return false;
	for (size_t i = 0; i < x->run.active.n; i++) {
		const struct forwarding f = forwarding_in(h, up, down, x->run.active.v[i]);

		received += f.received;
		to_others += f.sent - f.to_server;
	}
	return 4 * to_others * usual.received >= 3 * (usual.sent - usual.to_server) * received;
}

static double responses_in(const struct history *h, const struct herd_metric *m, int64_t from_ns,
			   int64_t to_ns)
{
	return service__rates(h, m->bins, (struct window){from_ns, to_ns})
		.of[BINS_REPLY_DATA_PACKETS];
}

static bool fails_before(const struct history *h, const struct herd_metric *m,
			 struct window baseline, int64_t t_ns)
{
	const struct service_rates usual = service__rates(h, m->bins, baseline);
	const struct service_rates now =
		service__rates(h, m->bins, (struct window){t_ns - NS_PER_S, t_ns + HERD_BIN_NS});

	return service__is_failing(&now, &usual);
}

/*
 * Returns whether the service of @up is used at @peak_ns while another, which had most requests, does
 * not respond. That one may be a replica, unless it has the port of Redis or memcached. Without @keys,
 * the failure of any other server that the node uses may be what it reports or works around.
 */
static bool is_fallback(const struct history *h, const struct herd *x,
			const struct history_bins *up, const struct history_bins *down,
			int64_t peak_ns, int64_t keys)
{
	const struct window baseline = x->run.baseline;

	for (const struct herd_metric *m = x->v; m < x->v + x->n; m++) {
		struct history_bins other;
		struct forwarding f;

		if (!m->service || !m->connects)
			continue;
		other = h->bins[m->bins.first];
		other.client = up->client;
		f = forwarding_in(h, &other, down, baseline);
		if (other.port == REDIS_PORT || other.port == MEMCACHED_PORT)
			continue;
		if (keys <= 0 && f.sent && other.server != up->server &&
		    other.server != up->client && fails_before(h, m, baseline, peak_ns))
			return true;
		if (2 * f.sent > f.received &&
		    2 * fmin(responses_in(h, m, peak_ns - NS_PER_S, peak_ns),
			     responses_in(h, m, peak_ns, peak_ns + NS_PER_S)) <
			    responses_in(h, m, baseline.start_ns, baseline.end_ns))
			return true;
	}
	return false;
}

static bool are_peers(const struct history *h, int cache, int origin,
		      const struct history_bins *down)
{
	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if ((b->client == origin && b->server == cache) ||
		    (b->server == origin && b->client != cache && b->port == down->port &&
		     b->proto == down->proto))
			return true;
	}
	return false;
}

struct open_peak {
	int64_t open;	/* the most that were open within one bin */
	int64_t median; /* median over all bins */
	int64_t min;	/* the minimum before the peak */
	size_t bin;
	size_t rise_bin; /* the last bin before the peak with the minimum */
};

ORDER_VALUES(by_int, int64_t);

/* The cold start of a cache, before @from_ns, is no effect of the run. */
static void find_peak(const struct conn_series *f, int64_t from_ns, struct open_peak *ret)
{
	_cleanup_free_ int64_t *open = xcalloc(f->n + 1, sizeof(*open));
	struct open_peak c = {0};
	int64_t now = 0, lowest = 0;

	for (size_t i = 0; i < f->n; i++) {
		/* A connection that opens and closes in the same bin was open in it. */
		open[i] = now + f->opened[i];
		now = open[i] - f->closed[i];
		/* A negative balance is connections that were open before the record started. */
		lowest = now < lowest ? now : lowest;
		if (open[i] > c.open && (int64_t)i * f->width_ns >= from_ns) {
			c.open = open[i];
			c.bin = i;
		}
	}
	c.open -= lowest;
	c.min = c.open;
	for (size_t i = 0; i < c.bin; i++)
		if (open[i] - lowest <= c.min) {
			c.min = open[i] - lowest;
			c.rise_bin = i;
		}
	qsort(open, f->n, sizeof(*open), by_int);
	c.median = open[f->n / 2] - lowest;
	*ret = c;
}

/* Returns whether @a was in flight during @w, and its workload targets @server or has no target. */
static bool is_in_flight(const struct history *h, const struct history_op *a, int server,
			 struct window w)
{
	const int target = h->workloads[a->workload].target;

	return a->invoke_ns < w.end_ns && a->return_ns >= w.start_ns &&
	       (target < 0 || target == server);
}

static int64_t count_in_flight(const struct history *h, int server, struct window w)
{
	struct history_op a;
	int64_t n = 0;

	for (size_t i = 0; i < h->n_attempts; i++)
		n += history__attempt(h, i, &a) && is_in_flight(h, &a, server, w);
	return n;
}

/*
 * Returns the most reads that were in flight at any of a few times of @w. A read may wait for a cache
 * by way of a proxy, so its target does not matter.
 */
static int64_t most_reads_waiting(const struct history *h, struct window w)
{
	enum { STEPS = 8 };
	const int64_t step_ns = window__length(w) / STEPS;
	int64_t most = 0;

	for (int k = 0; k < STEPS; k++) {
		const int64_t at_ns = w.end_ns - k * step_ns;
		struct history_op a;
		int64_t n = 0;

		for (size_t i = 0; i < h->n_attempts; i++)
			n += history__attempt(h, i, &a) && !h->workloads[a.workload].writes &&
			     a.invoke_ns < at_ns && a.return_ns >= at_ns;
		most = n > most ? n : most;
	}
	return most;
}

/*
 * Counts the distinct keys that were requested from @server during @w. A request without a key, or a
 * write, may differ from all others. Returns -1 if there are only such requests. The same key of two
 * workloads counts twice, because their URLs may differ. So the result is an upper bound.
 */
static int64_t distinct_keys(const struct history *h, int server, struct window w)
{
	_cleanup_free_ int64_t *keys = xcalloc(h->n_attempts + 1, sizeof(*keys));
	size_t n = 0;
	int64_t distinct = 0;

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;

		if (!history__attempt(h, i, &a) || !is_in_flight(h, &a, server, w))
			continue;
		if (a.key == HISTORY_KEY_NONE || h->workloads[a.workload].writes)
			distinct++;
		else
			keys[n++] = (int64_t)a.key * (int64_t)h->n_workloads + a.workload;
	}
	if (!n)
		return -1;
	qsort(keys, n, sizeof(*keys), by_int);
	for (size_t i = 0; i < n; i++)
		distinct += !i || keys[i] != keys[i - 1];
	return distinct;
}

/* Returns whether @f keeps requests from @client away from @cache. */
static bool holds_requests(const struct history *h, const struct history_fault *f, int client,
			   int cache)
{
	for (size_t i = 0; i < f->processes_of.n; i++)
		if (h->endpoint_of[f->processes_of.v[i]] == h->endpoint_of[cache])
			return true;
	for (const struct history_edge *e = f->edges; f->n_edges && e < f->edges + f->n_edges; e++)
		if ((e->from == client && e->to == cache) || (e->from == cache && e->to == client))
			return true;
	return false;
}

/* Returns whether @a waited in its client, or for the end of a fault, before @at_ns. */
static bool is_backlog(const struct history *h, const struct history_op *a, int cache,
		       int64_t at_ns)
{
	if (a->invoke_ns - a->scheduled_ns > HERD_BIN_NS)
		return true;
	for (size_t i = 0; i < h->n_faults; i++) {
		const struct history_fault *f = &h->faults[i];
		const size_t k = windows__after(&f->actual, a->invoke_ns);

		if (k < f->actual.n && f->actual.v[k].end_ns <= at_ns &&
		    holds_requests(h, f, a->node, cache))
			return true;
	}
	return false;
}

/* Counts the first attempts of the backlog that were in flight to @cache during @w. */
static int64_t own_backlog(const struct history *h, int cache, struct window w)
{
	int64_t n = 0;

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;

		if (history__attempt(h, i, &a) && !a.attempt && is_in_flight(h, &a, cache, w))
			n += is_backlog(h, &a, cache, w.end_ns);
	}
	return n;
}

static int64_t sum(const int64_t *v, size_t from, size_t to, size_t n)
{
	int64_t x = 0;

	for (size_t i = from; i < to && i < n; i++)
		x += v[i];
	return x;
}

/* Splits the sum of the @n bins of @v into the part in the bins @in, and the part in the other bins of @all. */
static void split_sum(const int64_t *v, size_t n, const size_t all[2], const size_t in[2],
		      double *ret_in, double *ret_out)
{
	*ret_in = (double)sum(v, in[0], in[1], n);
	*ret_out = (double)(sum(v, all[0], all[1], n) -
			    sum(v, MAX(in[0], all[0]), MIN(in[1], all[1]), n));
}

/*
 * Returns the fetches per downstream traffic in the second around the peak, divided by the same in
 * the rest of @w, or -1 if there is nothing to compare with.
 */
static double forwarding_ratio(const struct conn_series *up, const struct conn_series *down,
			       size_t bin, struct window w)
{
	const size_t all[] = {(size_t)(MAX(w.start_ns, 0) / up->width_ns),
			      (size_t)(MAX(w.end_ns, 0) / up->width_ns)};
	size_t second = (size_t)(NS_PER_S / up->width_ns) + 1;
	size_t from = bin > second / 2 ? bin - second / 2 : 0;
	const size_t in[] = {from, from + second};
	double up_in, up_out, down_in, down_out;

	/* A client whose persistent connections time out opens more without requesting more. */
	split_sum(up->data, up->n, all, in, &up_in, &up_out);
	if (up_in + up_out <= 0)
		split_sum(up->opened, up->n, all, in, &up_in, &up_out);
	split_sum(down->bytes, down->n, all, in, &down_in, &down_out);
	if (down_in + down_out <= 0)
		split_sum(down->opened, down->n, all, in, &down_in, &down_out);
	if (down_in <= 0 || down_out <= 0 || up_out <= 0)
		return -1;
	return up_in / down_in / (up_out / down_out);
}

/*
 * The highest forwarding_ratio() at the peak or at the start of its rise, because a delay separates
 * the requests from the connections. The rest of the run may have more stampedes, so the baseline is
 * preferred. The cold start before that may be a stampede too, and never counts.
 */
static double spike_ratio(const struct conn_series *up, const struct conn_series *down,
			  const struct open_peak *c, struct window baseline)
{
	const double times = fmax(forwarding_ratio(up, down, c->bin, baseline),
				  forwarding_ratio(up, down, c->rise_bin, baseline));

	return times >= 0 ? times
			  : forwarding_ratio(up, down, c->bin,
					     (struct window){baseline.start_ns,
							     (int64_t)up->n * up->width_ns});
}

/*
 * Returns whether the fetches in the bins from @first to before @end are more than the rate of @baseline
 * explains, by 4 standard deviations. Otherwise they only took longer (Little's law) or came later, and
 * the node may have no cache at all.
 */
static bool fetched_more(const struct conn_series *up, size_t first, size_t end,
			 struct window baseline)
{
	const size_t from = (size_t)(baseline.start_ns / up->width_ns),
		     to = (size_t)(baseline.end_ns / up->width_ns);
	const int64_t *usual = up->opened;
	double expected;

	if (baseline.start_ns < 0 || window__length(baseline) < HERD_BASELINE_MIN_NS || to <= from)
		return true;
	/* A pool needs no new connection for a fetch. */
	if (sum(up->data, from, to, up->n) > SPIKE * sum(up->opened, from, to, up->n))
		usual = up->data;
	expected =
		(double)sum(usual, from, to, up->n) / (double)(to - from) * (double)(end - first);
	return (double)sum(up->opened, first, end, up->n) >= expected + 4 * sqrt(expected);
}

/* Returns whether the peak may be only the usual fetches of the last fault, which that has deferred. */
static bool may_be_deferred(const struct timing *t, const struct conn_series *up,
			    const struct open_peak *c, struct window baseline)
{
	const size_t k = LOWER_BOUND(t->faults.n, i,
				     t->faults.v[i].start_ns <= (int64_t)c->bin * up->width_ns);
	const size_t first = k ? (size_t)(MAX(t->faults.v[k - 1].start_ns, 0) / up->width_ns) : 0;
	const int64_t usual = sum(up->opened, (size_t)(MAX(baseline.start_ns, 0) / up->width_ns),
				  (size_t)(MAX(baseline.end_ns, 0) / up->width_ns), up->n);

	return k && first < c->rise_bin && usual &&
	       !fetched_more(up, first, c->bin + 1, baseline) &&
	       2 * sum(up->opened, first, c->rise_bin, up->n) * window__length(baseline) <
		       usual * (int64_t)(c->rise_bin - first) * up->width_ns;
}

/*
 * Connections that open and close within one bin may have followed each other. Returns how many were
 * certainly open at once: those at an edge of the bin of the peak, or as many as the waits for their
 * responses need to fit into it. A wait that began in an earlier bin says nothing about that.
 */
static int64_t certainly_open(const struct conn_series *up, const struct open_peak *c)
{
	const int64_t at_start = c->open - up->opened[c->bin],
		      at_end = c->open - up->closed[c->bin];
	const int64_t waiting = howmany(up->waited_us[c->bin] * NS_PER_US, up->width_ns);

	return MAX(MAX(at_start, at_end),
		   at_start <= c->min ? MIN(at_start + waiting, c->open) : 0);
}

/* Returns whether the @open connections of the peak are too many for @keys, or for the usual number if those are unknown. */
static bool are_too_many(const struct open_peak *c, int64_t open, int64_t keys)
{
	return open - c->min >= FETCHES_MIN &&
	       (keys > 0 ? open - c->min >= 2 * keys : open >= SPIKE * MAX(c->median, 1));
}

/*
 * Returns whether many more fetches followed the peak without a pause, and were seldom near it. If each
 * key of the origin has one fetch at a time, a steady load keeps them at their limit instead. Reads must
 * have waited for them, as they do not for a job that warms the cache.
 */
static bool continues_without_limit(const struct history *h, const struct conn_series *up,
				    const struct open_peak *c)
{
	const int64_t peak = c->open - c->min;
	int64_t open = peak - up->closed[c->bin], later = 0, bins = 0, near_peak = 0, open_sum = 0;
	struct window second_half;

	for (size_t i = c->bin + 1; i < up->n && open > 0; i++, bins++) {
		later += up->opened[i];
		open += up->opened[i];
		open_sum += open;
		near_peak += open >= peak - 1;
		open -= up->closed[i];
	}
	second_half = (struct window){((int64_t)c->bin + bins / 2) * up->width_ns,
				      ((int64_t)c->bin + bins) * up->width_ns};
	return later >= 3 * peak && 4 * near_peak < bins && 4 * open_sum >= peak * bins &&
	       most_reads_waiting(h, second_half) * bins >= open_sum / 2;
}

/* A delay separates a SYN from its connection. Returns by how long, up to 2 s, for those of the bins @first to before @end. */
static int64_t handshake_time(const struct conn_series *up, size_t first, size_t end)
{
	int64_t least = INT64_MAX, ns = 0;

	for (size_t k = 0; k <= first && (int64_t)k * up->width_ns <= 2 * NS_PER_S; k++) {
		int64_t unmatched = 0;

		for (size_t i = first; i < end; i++)
			unmatched += llabs(up->syn[i - k] - up->opened[i]);
		if (unmatched < least) {
			least = unmatched;
			ns = (int64_t)k * up->width_ns;
		}
	}
	return ns;
}

/*
 * In a stampede, each request causes a fetch until the first one has its response. Returns whether the
 * fetches died down well before that, as they do once all keys of the origin are being fetched,
 * or were too brief to tell and not @too_many for the fragments of a page.
 */
static bool may_be_fan_out(const struct history *h, const struct conn_series *up,
			   const struct open_peak *c, bool too_many)
{
	size_t first = c->rise_bin + !up->opened[c->rise_bin], end = c->bin, middle;
	double requests[2] = {0};
	int64_t lag_ns;
	struct history_op a;

	if (continues_without_limit(h, up, c))
		return false;
	while (end < up->n && !up->closed[end])
		end++;
	/* Connections that stay open do not show when their fetches ended. */
	if (end == up->n)
		end = c->bin + 1;
	middle = (first + end + 1) / 2;
	lag_ns = handshake_time(up, first, end);
	for (size_t i = 0; i < h->n_attempts; i++) {
		const size_t bin = history__attempt(h, i, &a)
					   ? (size_t)((a.invoke_ns + lag_ns) / up->width_ns)
					   : end;

		requests[bin >= middle] += bin >= first && bin < end;
	}
	if (end - first <= 2)
		return !too_many;
	/* All clients of a closed loop may be waiting. In a stampede, each then has a fetch. */
	if (!requests[1])
		return !too_many &&
		       5 * (c->open - c->min) <
			       4 * most_reads_waiting(h,
						      (struct window){(int64_t)first * up->width_ns,
								      (int64_t)end * up->width_ns});
	return 2 * (double)sum(up->opened, middle, end, up->n) * requests[0] <
	       (double)sum(up->opened, first, middle, up->n) * requests[1];
}

/* Returns the @length_ns of @w in which the most packets with payload were sent, without retransmissions. */
static struct window busiest(const struct conn_series *up, struct window w, int64_t length_ns,
			     int64_t *ret_packets)
{
	struct window most = {0, 0};

	*ret_packets = 0;
	for (int64_t ns = w.start_ns; ns < w.end_ns; ns += MAX(up->width_ns, HERD_BIN_NS)) {
		const struct window part =
			window__intersect(w, (struct window){ns, ns + length_ns});
		const size_t from = (size_t)(ns / up->width_ns),
			     to = (size_t)(part.end_ns / up->width_ns);
		const int64_t n =
			sum(up->data, from, to, up->n) - sum(up->retransmits, from, to, up->n);

		if (n > *ret_packets) {
			*ret_packets = n;
			most = part;
		}
	}
	return most;
}

/*
 * Without keys, all requests may be for one object. Returns whether the @packets of the second @w are a spike on
 * connections that stayed open, and may be the fetches of those requests.
 */
static bool may_share_pool(const struct history *h, int cache, const struct conn_series *up,
			   struct window w, int64_t packets, int64_t usual)
{
	const int64_t closed = sum(up->closed, (size_t)(w.start_ns / up->width_ns),
				   (size_t)((w.end_ns + 2 * NS_PER_S) / up->width_ns), up->n);

	packets -= own_backlog(h, cache, w);
	if (packets < SPIKE || 2 * closed >= packets)
		return false;
	return MIN(packets, most_reads_waiting(h, w)) >= 2 * SPIKE ||
	       (packets >= SPIKE * usual && count_in_flight(h, cache, w) >= packets);
}

/* A cache with a stampede at each expiry has one in its @baseline too, but is idle between them. */
static bool has_idle_second(const struct conn_series *up, struct window baseline)
{
	for (int64_t ns = MAX(baseline.start_ns, 0); ns + NS_PER_S <= baseline.end_ns;
	     ns += MAX(up->width_ns, HERD_BIN_NS))
		if (!sum(up->data, (size_t)(ns / up->width_ns),
			 (size_t)howmany(ns + NS_PER_S, up->width_ns), up->n))
			return true;
	return false;
}

/* A pool or HTTP/2 needs no new connections for a stampede, so only the packets rise. @fetches is the peak of connections. */
static bool may_hide_stampede(const struct history *h, const struct timing *t, int cache,
			      const struct conn_series *up, struct window baseline, int64_t fetches)
{
	int64_t packets, usual, keys, earlier;
	const struct window w = busiest(
		up, (struct window){t->faults.n ? MAX(t->first_fault_ns, 0) : t->end_ns, t->end_ns},
		NS_PER_S, &packets);

	busiest(up, baseline, NS_PER_S, &usual);
	if (packets < SPIKE || (packets < 2 * usual && !has_idle_second(up, baseline)))
		return false;
	keys = distinct_keys(h, cache, w);
	if (keys <= 0)
		return may_share_pool(h, cache, up, w, packets, usual);
	if (packets < 2 * SPIKE)
		return false;
	earlier = sum(up->data, 0, (size_t)(t->first_fault_ns / up->width_ns), up->n);
	/* Keys that have needed fewer fetches so far may share one of the origin. */
	if (earlier && 2 * earlier < keys)
		keys = earlier;
	else if ((fetches < 2 * SPIKE || packets < usual + keys) &&
		 2 * sum(up->closed, (size_t)(w.start_ns / up->width_ns), up->n, up->n) >= packets)
		return false;
	return 2 * (packets - own_backlog(h, cache, w)) > 3 * keys;
}

struct stampede {
	int64_t fetches;
	struct open_peak peak;
	struct text text;
	const char *doubt; /* why a burst that resembles a stampede may be none */
};

static void stampede__free(struct stampede *s)
{
	free(s->text.v);
}

static void describe(const struct history *h, int cache, const char *origin,
		     const struct open_peak *c, int64_t at, int64_t keys, double times,
		     struct text *text)
{
	text__add(text, "%s had %lld connections to %s open at once at %s", history__node(h, cache),
		  (long long)c->open, origin, as_time(at).v);
	if (keys > 0)
		text__add(text, ", while its clients requested %s%lld %s",
			  h->n_workloads > 1 && keys > 1 ? "at most " : "", (long long)keys,
			  keys == 1 ? "key" : "distinct keys");
	else if (c->median > 0)
		text__add(text, ", usually %lld", (long long)c->median);
	else
		text__add(text, ", usually none");
	if (times >= SPIKE)
		text__add(text, "; then it fetched %.0f times as often per client request as usual",
			  times);
	text__add(
		text,
		" (only the traffic is known, in which other calls for each request, such as error reports, look like fetches)");
}

/* Returns whether @cache sent less than one request upstream for each two of the workloads in @w. */
static bool has_hits(const struct history *h, int cache, const struct conn_series *up,
		     struct window w)
{
	return w.start_ns >= 0 && 2 * sum(up->data, (size_t)(w.start_ns / up->width_ns),
					  (size_t)(w.end_ns / up->width_ns), up->n) <
					  count_in_flight(h, cache, w);
}

/* Such a peak may be a stampede too, as whenever a key expires, and is then no measure of what is usual. */
static bool has_peak_in_baseline(const struct conn_series *up, const struct open_peak *all,
				 struct window baseline)
{
	struct conn_series early = *up;
	struct open_peak c;

	early.n = CLAMP((size_t)(MAX(baseline.end_ns, 0) / up->width_ns), 1, up->n);
	find_peak(&early, baseline.start_ns, &c);
	return c.open - c.min >= 2 * SPIKE && c.open >= SPIKE * c.median &&
	       all->open >= SPIKE * all->median;
}

static struct window peak_window(const struct conn_series *up, const struct open_peak *c)
{
	return (struct window){(int64_t)c->bin * up->width_ns,
			       (int64_t)(c->bin + 1) * up->width_ns};
}

static bool is_peak_of_backlog(const struct history *h, int cache, const struct conn_series *up,
			       const struct open_peak *c)
{
	const int64_t fetches = c->open - c->min;

	return fetches - own_backlog(h, cache, peak_window(up, c)) <
	       fmax(FETCHES_MIN, (double)fetches / 2);
}

/* Returns whether workloads that the @baseline does not have had @n requests in flight during @w. */
static bool has_new_requests(const struct history *h, struct window baseline, struct window w,
			     int64_t n)
{
	struct history_op a;

	for (size_t i = 0; i < h->n_attempts && n > 0 && window__exists(baseline); i++)
		n -= history__attempt(h, i, &a) && a.invoke_ns < w.end_ns &&
		     a.return_ns >= w.start_ns &&
		     h->workloads[a.workload].active.start_ns >
			     baseline.end_ns - HERD_BASELINE_MIN_NS;
	return n <= 0;
}

/*
 * Returns whether the peak may be a stampede that the @keys of the clients do not prove: more fetches began
 * in its last second than usual, and either there was over one for each key, or few waiting requests shared a key.
 */
static bool may_share_object(const struct history *h, int cache, const struct conn_series *up,
			     const struct open_peak *c, int64_t keys, struct window baseline)
{
	const int64_t open = certainly_open(up, c), fetches = open - c->min;
	const int64_t waiting = count_in_flight(h, cache, peak_window(up, c));
	const size_t bins = MIN(c->bin - c->rise_bin, (size_t)howmany(NS_PER_S, up->width_ns));

	return fetches >= 2 * SPIKE && 2 * waiting >= fetches &&
	       (fetches > keys || 2 * distinct_keys(h, cache, peak_window(up, c)) > waiting) &&
	       fetched_more(up, c->bin + 1 - bins, c->bin + 1, baseline);
}

/*
 * Returns whether clearly more fetches began in the rise of @c than requests lasted long enough to await one.
 * In a stampede, each request adds one fetch. Here each may have had several, as with retries or hedging.
 */
static bool exceed_waiting_requests(const struct history *h, const struct conn_series *up,
				    const struct open_peak *c, struct window rise)
{
	const int64_t opened = sum(up->opened, c->rise_bin + 1, c->bin + 1, up->n);
	int64_t open = 0, open_ns = 0, waiting = 0;
	struct history_op a;

	for (size_t i = c->rise_bin + 1; i < c->bin; i++) {
		open += up->opened[i] - up->closed[i];
		open_ns += open * up->width_ns;
	}
	/* By Little's law, a fetch took at least open_ns / opened on average. */
	for (size_t i = 0; i < h->n_attempts && opened; i++)
		waiting += history__attempt(h, i, &a) && a.invoke_ns < rise.end_ns &&
			   a.return_ns >= rise.start_ns &&
			   a.return_ns - a.invoke_ns >= open_ns / opened / 2;
	return h->n_attempts && 2 * opened > 3 * waiting;
}

/*
 * Returns whether the responses of the cache did not wait for the fetches of the peak @c. Until the first of
 * those ended, each bin has about as many errors and unusually slow responses as new connections. So it is if
 * an application reports each such request to a tracing or logging server.
 */
static bool follow_responses(const struct history *h, const struct conn_series *up,
			     const struct open_peak *c, struct window baseline)
{
	_cleanup_free_ int64_t *unusual = xcalloc(up->n, sizeof(*unusual));
	int64_t slowest_ns = 0, opened = 0, unmatched = 0;
	struct history_op a;

	for (size_t i = 0; i < h->n_attempts; i++) {
		if (!history__attempt(h, i, &a) || cause__is_no_response(a.cause) ||
		    a.return_ns < MAX(baseline.start_ns, 0) ||
		    (size_t)(a.return_ns / up->width_ns) >= up->n)
			continue;
		if (a.return_ns < baseline.end_ns)
			slowest_ns = MAX(slowest_ns, a.return_ns - a.invoke_ns);
		else
			unusual[a.return_ns / up->width_ns] +=
				a.outcome != OP_OK ||
				a.return_ns - a.invoke_ns > slowest_ns + HERD_BIN_NS;
	}
	for (size_t i = c->rise_bin + 1; i <= c->bin && !up->closed[i]; i++) {
		opened += up->opened[i];
		unmatched += llabs(unusual[i] - up->opened[i]);
	}
	return opened >= FETCHES_MIN && 2 * unmatched <= opened;
}

static void evaluate(const struct history *h, const struct timing *t, const struct herd *x,
		     const struct herd_metric *down, const struct history_bins *edge,
		     const char *up_name, struct stampede *best)
{
	_cleanup_(conn_series__free) struct conn_series up = {0}, in = {0};
	const struct history_bins *service = &h->bins[down->bins.first];
	const struct window baseline = x->run.baseline;
	struct open_peak c;
	struct window peak, rise;
	double times;
	int64_t keys, fetches;
	bool awaited;

	conn_series__collect(h, t, edge, edge->client, &up);
	conn_series__collect(h, t, service, ALL_CLIENTS, &in);
	find_peak(&up, MIN(baseline.start_ns, x->run.fault.start_ns), &c);
	/* A stall of the clients must not hide a stampede that outlasts their backlog. */
	if (continues_without_limit(h, &up, &c) && is_peak_of_backlog(h, edge->client, &up, &c))
		find_peak(&up, peak_window(&up, &c).end_ns + NS_PER_S, &c);
	fetches = c.open - c.min;
	if (has_hits(h, edge->client, &up, baseline) &&
	    may_hide_stampede(h, t, edge->client, &up, baseline, fetches))
		best->doubt =
			"a cache sent far more to its origin than usual, and the traffic does not show how many fetches were in flight for one key";
	if (fetches < FETCHES_MIN || fetches <= best->fetches)
		return;
	/* A single client that times out and reconnects leaves connections that a hung server never closes. */
	if (sum(up.opened, c.rise_bin, c.bin + 1, up.n) * NS_PER_S <
	    FETCHES_PER_S_MIN * (int64_t)(c.bin - c.rise_bin) * up.width_ns)
		return;
	peak = peak_window(&up, &c);
	if (is_peak_of_backlog(h, edge->client, &up, &c))
		return;
	rise = (struct window){(int64_t)c.rise_bin * up.width_ns, peak.end_ns};
	keys = distinct_keys(h, edge->client, rise);
	if (2 * sum(up.closed, c.bin, up.n, up.n) < fetches &&
	    (keys <= 0 || sum(up.data, c.rise_bin, up.n, up.n) < fetches ||
	     2 * count_in_flight(h, edge->client, peak) < fetches ||
	     !has_hits(h, edge->client, &up, baseline)))
		return;
	times = spike_ratio(&up, &in, &c, baseline);
	if (!are_too_many(&c, c.open, keys) ||
	    (keys > 0 ? !fetched_more(&up, c.rise_bin + 1, c.bin + 1, baseline)
		      : times >= 0 && times < SPIKE)) {
		if (keys > 0 && may_share_object(h, edge->client, &up, &c, keys, baseline))
			best->doubt =
				"a cache sent many more fetches at once than usual, and the keys of its clients do not show whether they were for one object";
		else if (keys <= 0 && h->n_attempts && has_peak_in_baseline(&up, &c, baseline) &&
			 2 * most_reads_waiting(h, rise) >= fetches)
			best->doubt =
				"a service got many connections at once both before and after the first fault, and without `${key}` the requests do not show whether they were for one object";
		return;
	}
	if (is_fallback(h, x, edge, service, peak.start_ns, keys)) {
		best->doubt =
			"a service was used while another was failing, and the traffic does not show whether that was a failover or the loss of a cache";
		return;
	}
	if (follow_responses(h, &up, &c, baseline)) {
		best->doubt =
			"a service got many connections at once, but no responses seem to have waited for them, so they may be reports of slow or failed requests";
		return;
	}
	if (has_new_requests(h, baseline, peak, (fetches + 1) / 2)) {
		best->doubt =
			"a service got many connections at once while a workload ran that began too late to show whether a cache serves its requests";
		return;
	}
	if (may_be_deferred(t, &up, &c, baseline)) {
		best->doubt =
			"a service got many connections at once, but no more than a fault had kept from it, so they may be a backlog";
		return;
	}
	if (!are_too_many(&c, certainly_open(&up, &c), keys)) {
		best->doubt =
			"a service got many connections in a short time, but they were so brief that they may have followed each other";
		return;
	}
	if (keys > 0 && 4 * fetches > 5 * count_in_flight(h, edge->client, rise)) {
		best->doubt =
			"a service got more connections at once than the cache got requests, so each request may need several keys of it";
		return;
	}
	awaited = 2 * most_reads_waiting(h, rise) >= fetches;
	if (keys <= 0 && h->n_attempts && !awaited) {
		best->doubt =
			"a service got many connections at once, but few reads were waiting for them, so the traffic does not show that they were fetches of a cache";
		return;
	}
	if (h->n_attempts &&
	    may_be_fan_out(h, &up, &c, awaited && fetches > FRAGMENTS_MAX * MAX(keys, 1))) {
		best->doubt =
			"a service got several connections at once for each key of a cache, but they were not seen to grow with the requests, so each key may need several of the service";
		return;
	}
	if (exceed_waiting_requests(h, &up, &c, rise)) {
		best->doubt =
			"a service got more connections than requests waited for them, so they may be retries or background work rather than fetches of a cache";
		return;
	}
	stampede__free(best);
	c.open = certainly_open(&up, &c);
	*best = (struct stampede){.fetches = fetches, .peak = c};
	describe(h, edge->client, up_name, &c, peak.start_ns, keys, times, &best->text);
}

/* Returns whether the node of @edge made more calls in @length_ns of a fault than its requests explain. */
static bool has_extra_calls(const struct history *h, const struct timing *t, const struct herd *x,
			    const struct history_bins *edge, const struct history_bins *service,
			    int64_t length_ns)
{
	_cleanup_(conn_series__free) struct conn_series up = {0}, in = {0};
	const struct window baseline = x->run.baseline;
	int64_t usual_calls, usual_requests, requests, calls;
	double expected;

	if (!h->n_attempts || window__length(baseline) < HERD_BASELINE_MIN_NS)
		return false;
	conn_series__collect(h, t, edge, edge->client, &up);
	conn_series__collect(h, t, service, ALL_CLIENTS, &in);
	busiest(&up, baseline, length_ns, &usual_calls);
	busiest(&in, baseline, length_ns, &usual_requests);
	busiest(&in, x->run.fault, length_ns, &requests);
	/* After a failover, one server gets the calls of all. */
	expected = fmax((double)usual_calls, forwarding_in(h, edge, service, baseline).sent *
						     (double)length_ns /
						     (double)window__length(baseline)) *
		   fmax(1, (double)requests / fmax(1, (double)usual_requests));
	for (size_t i = 0; i < x->run.active.n; i++) {
		busiest(&up, x->run.active.v[i], length_ns, &calls);
		if ((double)calls >=
		    fmax(1.5 * expected, expected + fmax(2 * SPIKE, 4 * sqrt(expected))))
			return true;
	}
	return false;
}

/* Evaluates the client of @edge, which uses service @up, if it is a cache for some service. */
static void check_cache(const struct history *h, const struct timing *t, const struct herd *x,
			const struct herd_metric *up, const struct history_bins *edge,
			struct stampede *best)
{
	for (size_t d = 0; d < x->n; d++) {
		const struct herd_metric *down = &x->v[d];
		_cleanup_(stampede__free) struct stampede doubtful = {0};
		const struct history_bins *service;
		struct forwarding f;

		if (down == up || !down->is_first)
			continue;
		service = &h->bins[down->bins.first];
		if (service->proto != IPPROTO_TCP || service->server != edge->client)
			continue;
		f = usual_forwarding(h, t, x, edge, service);
		if (forwards_most(f) && !may_only_share_port(h, x, edge, service, f)) {
			if (!best->doubt && !are_peers(h, edge->client, edge->server, service) &&
			    (has_extra_calls(h, t, x, edge, service, NS_PER_S) ||
			     has_extra_calls(h, t, x, edge, service, BRIEF_NS)))
				best->doubt =
					"a server made a burst of calls during a fault, and the traffic does not show whether they were delayed, retries, or fetches of a cache";
			continue;
		}
		if (!forwards_most(f) && !are_peers(h, edge->client, edge->server, service)) {
			evaluate(h, t, x, down, edge, up->service, best);
			continue;
		}
		if (h->n_attempts)
			evaluate(h, t, x, down, edge, up->service, &doubtful);
		if (forwards_most(f) && (doubtful.fetches || doubtful.doubt))
			best->doubt =
				"a server sent many fetches at once to another, which may be the origin of a cache, or a standby of the servers with the same port to which it forwards its requests";
		else if (doubtful.fetches)
			best->doubt =
				"a server sent many fetches at once to another, but they may be members of a cluster: that one calls it too, or has other clients on the same port";
	}
}

void stampede__find(const struct history *h, const struct timing *t, struct herd *x)
{
	_cleanup_(stampede__free) struct stampede best = {0};

	for (size_t u = 0; u < x->n; u++) {
		const struct herd_metric *up = &x->v[u];
		_cleanup_free_ bool *seen = xcalloc(h->nodes.n + 1, sizeof(*seen));

		for (size_t i = up->bins.first; up->is_first && i < up->bins.last; i++) {
			const struct history_bins *edge = &h->bins[i];

			if (edge->client < 0 || seen[edge->client])
				continue;
			seen[edge->client] = true;
			check_cache(h, t, x, up, edge, &best);
		}
	}
	if (!best.fetches && best.doubt)
		x->kind_unknown = best.doubt;
	if (!best.fetches)
		return;
	/* Only the baseline shows whether the node is a cache or forwards every request. */
	if (window__length(x->run.baseline) < HERD_BASELINE_MIN_NS || x->censored_baseline) {
		x->kind_unknown = HERD_NO_BASELINE;
		return;
	}
	herd__add_evidence(x, SIGN_CONCURRENT_FETCHES, (double)best.peak.open,
			   (double)best.peak.median, &best.text);
	best.text = (struct text){0};
}
