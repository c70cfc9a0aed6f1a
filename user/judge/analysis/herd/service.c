// SPDX-License-Identifier: GPL-2.0-only
#include "judge/analysis/herd/service.h"
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>

/* Returns the total width of the bins like those of @b whose middle is in @in. */
static int64_t covered_ns(const struct history_bins *b, const struct windows *in)
{
	const double first = (double)bins__middle(b, 0), width = (double)b->bin_ns;
	double n = 0;

	for (size_t i = 0; i < in->n; i++)
		n += ceil(((double)in->v[i].end_ns - first) / width) -
		     ceil(((double)in->v[i].start_ns - first) / width);
	return (int64_t)n * b->bin_ns;
}

/* A pulse may be shorter than a bin, so the counts are divided by the time that they cover. */
static void add_rates(const struct history_bins *b, const struct windows *in,
		      struct service_rates *r)
{
	const int64_t end_ns = b->start_ns + (int64_t)b->n * b->bin_ns;
	int64_t ns = 0;

	for (size_t w = windows__after(in, b->start_ns); w < in->n && in->v[w].start_ns < end_ns;
	     w++) {
		size_t from = LOWER_BOUND(b->n, i, bins__middle(b, i) < in->v[w].start_ns);
		size_t to = LOWER_BOUND(b->n, i, bins__middle(b, i) < in->v[w].end_ns);

		if (from < to && !ns)
			ns = covered_ns(b, in);
		for (size_t c = 0; ns > 0 && c < BINS_COUNT; c++)
			for (size_t k = from; b->counts[c] && k < to; k++)
				r->of[c] += (double)b->counts[c][k] * NS_PER_S / (double)ns;
	}
}

static void estimate(struct service_rates *r)
{
	const double *of = r->of;
	double request_packets = fmax(0, of[BINS_DATA_PACKETS] - of[BINS_RETRANSMITS]);
	double response_packets = fmax(0, of[BINS_REPLY_DATA_PACKETS] - of[BINS_REPLY_RETRANSMITS]);

	r->responses = fmax(of[BINS_FIRST_BYTE_N], fmin(request_packets, response_packets));
	r->requests = fmax(of[BINS_SYN], r->responses);
	/*
	 * Earlier versions did not count payloads. A connection has three packets without a
	 * payload.
	 */
	if (!of[BINS_DATA_PACKETS] && !of[BINS_REPLY_DATA_PACKETS])
		r->requests =
			fmax(r->requests, of[BINS_PACKETS] - of[BINS_RETRANSMITS] -
						  of[BINS_SYN_RETRANSMITS] - 4 * of[BINS_SYN]);
	r->first_byte_ns = HISTORY_NONE;
	if (of[BINS_FIRST_BYTE_N] > 0)
		r->first_byte_ns = (int64_t)fmin(
			of[BINS_FIRST_BYTE_US] / of[BINS_FIRST_BYTE_N] * NS_PER_US, HISTORY_T_MAX);
}

struct service_rates service__rates_in(const struct history *h, struct service_bins s,
				       const struct windows *in)
{
	struct service_rates r = {0};

	for (size_t i = s.first; i < s.last; i++)
		add_rates(&h->bins[i], in, &r);
	estimate(&r);
	return r;
}

struct service_rates service__rates(const struct history *h, struct service_bins s, struct window w)
{
	return service__rates_in(h, s, &(struct windows){&w, 1});
}

struct service_rates service__client_rates(const struct history *h, struct service_bins s,
					   int client, const struct windows *in)
{
	struct service_rates r = {0};

	for (size_t i = s.first; i < s.last; i++)
		if (h->bins[i].client == client)
			add_rates(&h->bins[i], in, &r);
	estimate(&r);
	return r;
}

/* Returns an array that is true at the clients of @s, with the index of service__reach(). */
static bool *clients_of(const struct history *h, struct service_bins s)
{
	bool *v = xcalloc(h->nodes.n + 1, sizeof(*v));

	for (size_t i = s.first; i < s.last; i++)
		v[h->bins[i].client + 1] = true;
	return v;
}

double service__responses_to_clients(const struct history *h, struct service_bins s,
				     const struct windows *in)
{
	_cleanup_free_ bool *is_client = clients_of(h, s);
	struct service_rates r = {0};

	for (size_t i = 0; i < h->n_bins; i++)
		if (is_client[h->bins[i].client + 1])
			add_rates(&h->bins[i], in, &r);
	estimate(&r);
	return r.responses;
}

static double resets(const struct service_rates *r)
{
	return r->of[BINS_RST] + r->of[BINS_REPLY_RST];
}

bool service__is_failing(const struct service_rates *now, const struct service_rates *before)
{
	const double *of = now->of;

	if (of[BINS_DROPPED] > 0 || 2 * of[BINS_FIRST_BYTE_N] < of[BINS_SYN])
		return true;
	if (before->responses > 0 && 2 * of[BINS_REPLY_DATA_PACKETS] < of[BINS_DATA_PACKETS] &&
	    2 * now->responses < before->responses)
		return true;
	/* Some programs end every connection with a reset. */
	return 2 * resets(now) > of[BINS_SYN] && 4 * resets(before) <= before->of[BINS_SYN];
}

bool service__has_peers(const struct history *h, struct service_bins s)
{
	_cleanup_free_ bool *is_client = clients_of(h, s);

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (b->server >= 0 && is_client[b->server + 1] && b->port == h->bins[s.first].port)
			return true;
	}
	return false;
}

static int endpoint(const struct history *h, int node)
{
	return node < 0 ? node : h->endpoint_of[node];
}

/* Returns whether the record has traffic from the endpoint of @node. */
static bool sends_traffic(const struct history *h, int node)
{
	for (size_t i = 0; i < h->n_bins; i++)
		if (endpoint(h, h->bins[i].client) == endpoint(h, node))
			return true;
	return false;
}

enum service_reach *service__reach(const struct history *h, int workload)
{
	const struct history_workload *w = &h->workloads[workload];
	enum service_reach *reach = xcalloc(h->nodes.n + 1, sizeof(*reach));
	_cleanup_free_ bool *runs = xcalloc(h->nodes.n + 1, sizeof(*runs));
	const int target = w->target < 0 && w->routes ? w->via : w->target;
	bool more = true;

	for (size_t i = 0; i < w->nodes.n; i++) {
		runs[endpoint(h, w->nodes.v[i]) + 1] = true;
		/* Clients on this machine, or beside the processes of an endpoint, count as others. */
		runs[HISTORY_OTHER + 1] |= target < 0 && !sends_traffic(h, w->nodes.v[i]);
	}
	/* The target is only the name that the user gave it, so the traffic decides. */
	for (size_t i = 0; i < h->n_bins; i++)
		if (runs[endpoint(h, h->bins[i].client) + 1])
			reach[h->bins[i].server + 1] = REACH_DIRECT;
	for (size_t i = 0; i < h->nodes.n; i++)
		if (!reach[i + 1] && (target >= 0 ? endpoint(h, target) == endpoint(h, (int)i)
						  : runs[endpoint(h, (int)i) + 1]))
			reach[i + 1] = REACH_DIRECT;
	while (more) {
		more = false;
		for (size_t i = 0; i < h->n_bins; i++) {
			const struct history_bins *b = &h->bins[i];

			if (b->client >= 0 && reach[b->client + 1] && !reach[b->server + 1]) {
				reach[b->server + 1] = REACH_INDIRECT;
				more = true;
			}
		}
	}
	return reach;
}
