// SPDX-License-Identifier: GPL-2.0-only
/* traffic.c: aggregates the kernel's traffic counters by service. */
#include "judge/analysis/traffic.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/format.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

bool bins__same_service(const struct history_bins *a, const struct history_bins *b)
{
	return a->server == b->server && a->port == b->port && a->proto == b->proto;
}

double bins__sum(const struct history_bins *b, enum bins_count c)
{
	double sum = 0;

	for (size_t i = 0; b->counts[c] && i < b->n; i++)
		sum += (double)b->counts[c][i];
	return sum;
}

void bins__add(const struct history_bins *b, enum bins_count c, int64_t width_ns, int64_t *to,
	       size_t n)
{
	for (size_t i = 0; b->counts[c] && i < b->n; i++) {
		int64_t t = bins__middle(b, i);

		if (t >= 0 && (size_t)(t / width_ns) < n)
			to[t / width_ns] += b->counts[c][i];
	}
}

static int by_packets(const void *a, const void *b)
{
	const struct service_bins *x = a, *y = b;

	return CMP(y->packets, x->packets) ?: CMP(x->first, y->first);
}

ORDER_BY(by_first, struct service_bins, first);

size_t services__find(const struct history *h, enum bins_count extra, size_t max,
		      struct service_bins **ret)
{
	struct service_bins *v = xcalloc(h->n_bins + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!i || !bins__same_service(b, b - 1))
			v[n++].first = i;
		v[n - 1].last = i + 1;
		v[n - 1].packets += bins__sum(b, BINS_PACKETS) + bins__sum(b, extra);
	}
	qsort(v, n, sizeof(*v), by_packets);
	n = n < max ? n : max;
	qsort(v, n, sizeof(*v), by_first);
	*ret = v;
	return n;
}

char *bins__service_name(const struct history *h, const struct history_bins *b)
{
	struct text t = {0};

	text__add(&t, "%s", history__node(h, b->server));
	if (b->port)
		text__add(&t, ":%d", b->port);
	if (b->proto == 17)
		text__add(&t, "/udp");
	else if (b->proto != 6)
		text__add(&t, "/%d", b->proto);
	return text__take(&t);
}

static int endpoint_of(const struct history *h, int node)
{
	return node < 0 ? node : h->endpoint_of[node];
}

static bool acts_on(const struct history *h, const struct history_fault *f, int from, int to)
{
	return history_fault__has_edge(f, from, to) ||
	       history_fault__has_edge(f, endpoint_of(h, from), endpoint_of(h, to));
}

static bool has_faulted_responses(const struct history *h, const struct history_bins *b,
				  bool handshake)
{
	const struct window w = {b->start_ns, b->start_ns + (int64_t)b->n * b->bin_ns};

	/* A partition in both directions drops the SYN, so there is no SYN-ACK to time. */
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (windows__overlap(&f->actual, w) && acts_on(h, f, b->server, b->client) &&
		    !(handshake && f->partition && acts_on(h, f, b->client, b->server)))
			return true;
	return false;
}

bool service__has_faulted_responses(const struct history *h, const char *name, bool handshake)
{
	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		_cleanup_free_ char *own = NULL;

		if (!b->counts[BINS_CONNECT_N] && !b->counts[BINS_FIRST_BYTE_N])
			continue;
		own = bins__service_name(h, b);
		if (!strcmp(own, name) && has_faulted_responses(h, b, handshake))
			return true;
	}
	return false;
}

/* ---- summary.json ---- */

static json_t *mean_ms(double us, double n)
{
	return n > 0 ? json_real(us / n / 1000) : json_null();
}

static void add_accept_queue(const struct history *h, const struct history_bins *b, json_t *o)
{
	const struct history_listen *longest = NULL;
	int64_t over = HISTORY_NONE;

	for (size_t i = 0; i < h->n_listens; i++) {
		const struct history_listen *l = &h->listens[i];

		if (l->node != b->server || l->port != b->port)
			continue;
		longest = !longest || l->queue > longest->queue ? l : longest;
		over = l->overflows > over ? l->overflows : over;
	}
	json_object_set_new(o, "accept_queue_max",
			    json_count(longest ? longest->queue : HISTORY_NONE));
	json_object_set_new(o, "backlog", json_count(longest ? longest->backlog : HISTORY_NONE));
	json_object_set_new(o, "overflows", json_count(over));
}

static json_t *service_json(const struct history *h, const struct service_bins *s)
{
	const struct history_bins *b = &h->bins[s->first];
	_cleanup_free_ char *name = bins__service_name(h, b);
	double sum[BINS_COUNT] = {0};
	json_t *o = json_object();

	for (size_t i = s->first; i < s->last; i++)
		for (size_t c = 0; c < BINS_COUNT; c++)
			sum[c] += bins__sum(&h->bins[i], c);
	json_object_set_new(o, "service", json_utf8(name));
	json_object_set_new(o, "node", json_utf8(history__node(h, b->server)));
	json_object_set_new(o, "port", json_integer(b->port));
	json_object_set_new(o, "proto",
			    b->proto == 6    ? json_string("tcp")
			    : b->proto == 17 ? json_string("udp")
					     : json_integer(b->proto));
	/* The remaining counters are sums of latencies, of which only the means are useful. */
	for (size_t c = 0; c <= BINS_DROPPED; c++)
		json_object_set_new(o, history_bins_names[c],
				    json_integer((json_int_t)fmin(sum[c], 9e18)));
	json_object_set_new(o, "connect_ms", mean_ms(sum[BINS_CONNECT_US], sum[BINS_CONNECT_N]));
	json_object_set_new(o, "first_byte_ms",
			    mean_ms(sum[BINS_FIRST_BYTE_US], sum[BINS_FIRST_BYTE_N]));
	json_object_set_new(o, "rtt_ms", mean_ms(sum[BINS_RTT_US], sum[BINS_RTT_N]));
	add_accept_queue(h, b, o);
	return o;
}

/* Sorts by node and reason. The node is HISTORY_OTHER if it is unknown. */
static int by_reason(const void *a, const void *b)
{
	const struct history_reason_count *x = a, *y = b;

	return CMP(x->node, y->node) ?: strcmp(x->reason, y->reason);
}

static json_t *reasons_json(const struct history *h, const struct history_reason_count *of,
			    size_t n_of)
{
	_cleanup_free_ struct history_reason_count *v = xcalloc(n_of + 1, sizeof(*v));
	json_t *a = json_array();

	if (n_of)
		memcpy(v, of, n_of * sizeof(*v));
	qsort(v, n_of, sizeof(*v), by_reason);
	for (size_t i = 0, next; i < n_of; i = next) {
		double n = 0;

		for (next = i; next < n_of && !by_reason(&v[i], &v[next]); next++)
			n += (double)v[next].packets;
		json_array_append_new(a, json_pack("{s:o,s:o,s:I}", "node",
						   v[i].node < 0
							   ? json_null()
							   : json_utf8(history__node(h, v[i].node)),
						   "reason", json_utf8(v[i].reason), "packets",
						   (json_int_t)fmin(n, 9e18)));
	}
	return a;
}

json_t *traffic__json(const struct history *h)
{
	_cleanup_free_ struct service_bins *v = NULL;
	size_t n = services__find(h, BINS_SYN, SIZE_MAX, &v);
	json_t *services = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(services, service_json(h, &v[i]));
	return json_pack("{s:o,s:o,s:o}", "services", services, "drops",
			 reasons_json(h, h->drops, h->n_drops), "resets",
			 reasons_json(h, h->resets, h->n_resets));
}
