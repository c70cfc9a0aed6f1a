// SPDX-License-Identifier: GPL-2.0-only
/*
 * series.c: generates series.csv. It has a row for each node and bin with any activity: the packets
 * that the node's devices counted, and the operations of its clients that completed in that bin. If
 * the record has per-service counters, there are more columns: client, server, proto, port and
 * their counts. These are empty in the rows of nodes. They are followed by rows that have only
 * these columns, one per bin with traffic, service by service.
 */
#include "judge/analysis/analysis.h"
#include "report/report.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"

#include <string.h>

/* The columns of a node: its traffic counters, followed by these for its operations. */
enum series_column { ADD_OK = TRAFFIC_COUNT, ADD_FAIL, ADD_UNKNOWN, READ_OK, READ_FAIL, COLUMNS };

/*
 * Return the bin k of @t_ns, which covers (k bin, (k + 1) bin], because a bin is recorded at its
 * end.
 */
static int64_t bin_of(const struct history *h, int64_t t_ns)
{
	int64_t b = h->traffic_bin_ns, t = t_ns - 1;

	return t >= 0 ? t / b : -((-t + b - 1) / b);
}

static enum series_column column_of(const struct history_op *o)
{
	if (o->kind == OP_READ)
		return o->outcome == OP_OK ? READ_OK : READ_FAIL;
	return o->outcome == OP_OK ? ADD_OK : o->outcome == OP_FAIL ? ADD_FAIL : ADD_UNKNOWN;
}

/* The rows of one bin. */
struct bin_rows {
	int64_t (*sums)[COLUMNS]; /* by node */
	bool *any;
	size_t *at;	/* by node: the index of its next traffic sample */
	size_t next_op; /* operations are sorted by return time */
};

static void bin_rows__reset(struct bin_rows *r)
{
	free(r->sums);
	free(r->any);
	free(r->at);
}

static void bin_rows__init(const struct history *h, struct bin_rows *r)
{
	r->sums = xcalloc(h->nodes.n + 1, sizeof(*r->sums));
	r->any = xcalloc(h->nodes.n + 1, sizeof(*r->any));
	r->at = xcalloc(h->nodes.n + 1, sizeof(*r->at));
	for (size_t n = 0; n < h->nodes.n; n++)
		r->at[n] = LOWER_BOUND(h->n_traffic, i, h->traffic[i].node < (int)n);
}

static bool more_traffic(const struct history *h, const struct bin_rows *r, size_t n)
{
	return r->at[n] < h->n_traffic && h->traffic[r->at[n]].node == (int)n;
}

/* Return the next bin with any data, or INT64_MAX. */
static int64_t next_bin(const struct history *h, const struct bin_rows *r)
{
	int64_t bin =
		r->next_op < h->n_ops ? bin_of(h, history__op(h, r->next_op).return_ns) : INT64_MAX;

	for (size_t n = 0; n < h->nodes.n; n++)
		if (more_traffic(h, r, n) && bin_of(h, h->traffic[r->at[n]].t_ns) < bin)
			bin = bin_of(h, h->traffic[r->at[n]].t_ns);
	return bin;
}

static void sum_bin(const struct history *h, struct bin_rows *r, int64_t bin)
{
	memset(r->sums, 0, h->nodes.n * sizeof(*r->sums));
	memset(r->any, 0, h->nodes.n * sizeof(*r->any));
	for (size_t n = 0; n < h->nodes.n; n++)
		for (; more_traffic(h, r, n) && bin_of(h, h->traffic[r->at[n]].t_ns) == bin;
		     r->at[n]++) {
			for (size_t c = 0; c < TRAFFIC_COUNT; c++)
				r->sums[n][c] += h->traffic[r->at[n]].counts[c];
			r->any[n] = true;
		}
	for (; r->next_op < h->n_ops; r->next_op++) {
		const struct history_op o = history__op(h, r->next_op);

		if (bin_of(h, o.return_ns) != bin)
			break;
		r->sums[o.node][column_of(&o)]++;
		r->any[o.node] = true;
	}
}

/* Quote a field if RFC 4180 requires it. */
static void field(struct text *t, const char *s)
{
	if (!s[strcspn(s, ",\"\r\n")]) {
		text__put(t, s, strlen(s));
		return;
	}
	text__put(t, "\"", 1);
	for (; *s; s++)
		text__put(t, *s == '"' ? "\"\"" : s, *s == '"' ? 2 : 1);
	text__put(t, "\"", 1);
}

/* ---- clients and services ---- */

enum { KEY_COLUMNS = 4 }; /* client, server, proto, port */

static void commas(struct text *t, size_t n)
{
	while (n--)
		text__put(t, ",", 1);
}

static void header_row(struct text *t, bool services)
{
	text__add(t, "t_s,node");
	for (size_t c = 0; c < TRAFFIC_COUNT; c++)
		text__add(t, ",%s", history_traffic_names[c]);
	text__add(t, ",adds_acked,adds_failed,adds_unknown,reads_ok,reads_failed");
	if (services)
		text__add(t, ",client,server,proto,port");
	for (size_t c = 0; services && c < BINS_COUNT; c++)
		/* Rows of nodes already have a column with this name. */
		text__add(t, ",%s%s", c == BINS_DROPPED ? "service_" : "", history_bins_names[c]);
	text__add(t, "\r\n");
}

static bool any_in(const struct history_bins *b, size_t i)
{
	for (size_t c = 0; c < BINS_COUNT; c++)
		if (b->counts[c] && b->counts[c][i])
			return true;
	return false;
}

static void service_row(struct text *t, const struct history *h, const struct history_bins *b,
			size_t i)
{
	text__add(t, "%.9g,", ((double)b->start_ns + (double)i * (double)b->bin_ns) / NS_PER_S);
	commas(t, COLUMNS + 1);
	field(t, history__node(h, b->client));
	text__put(t, ",", 1);
	field(t, history__node(h, b->server));
	text__add(t, ",%d,%d", b->proto, b->port);
	for (size_t c = 0; c < BINS_COUNT; c++)
		text__add(t, ",%lld", b->counts[c] ? (long long)b->counts[c][i] : 0LL);
	text__put(t, "\r\n", 2);
}

static void node_row(struct text *t, const struct history *h, int64_t bin, size_t node,
		     const int64_t *sums)
{
	text__add(t, "%.9g,", (double)bin * (double)h->traffic_bin_ns / NS_PER_S);
	field(t, h->nodes.v[node]);
	for (size_t c = 0; c < COLUMNS; c++)
		text__add(t, ",%lld", (long long)sums[c]);
	if (h->n_bins)
		commas(t, KEY_COLUMNS + BINS_COUNT);
	text__put(t, "\r\n", 2);
}

char *report__series_csv(const struct history *h)
{
	_cleanup_(bin_rows__reset) struct bin_rows r = {0};
	struct text t = {0};

	bin_rows__init(h, &r);
	header_row(&t, h->n_bins);
	for (int64_t bin; (bin = next_bin(h, &r)) != INT64_MAX;) {
		sum_bin(h, &r, bin);
		for (size_t i = 0; i < h->nodes.n; i++)
			if (r.any[i])
				node_row(&t, h, bin, i, r.sums[i]);
	}
	for (size_t i = 0; i < h->n_bins; i++)
		for (size_t k = 0; k < h->bins[i].n; k++)
			if (any_in(&h->bins[i], k))
				service_row(&t, h, &h->bins[i], k);
	return text__take(&t);
}
