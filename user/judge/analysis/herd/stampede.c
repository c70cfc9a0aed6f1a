// SPDX-License-Identifier: GPL-2.0-only
/*
 * stampede.c: does a cache send more than one fetch for the same key to its origin?
 *
 * A cache is a node that is the server of one service (downstream) and a client of another one
 * (upstream). The number of open fetches is opened minus closed connections, from the bins of the
 * upstream service with the cache as client. If the clients downstream record their keys, counting
 * gives a proof: with more open fetches than different keys, at least one key has two fetches.
 * Without keys, the sign is a peak. At the peak, 5 times as many fetches are open as usual. In the
 * second around it, 5 times as many are opened as in the rest of the run, relative to what the
 * clients send: so the cache forwarded more, while the clients did not ask for more. The clients'
 * traffic is measured in bytes, because one connection may have many requests; or in connections,
 * if no bytes are recorded.
 *
 * A node that forwards most requests even before the fault is no cache, but a normal client of that
 * service. Members of a cluster are not caches of each other: a node is no cache of a server that
 * also connects to it, or that others ask for the same as the node.
 *
 * A connection that stays open without a fetch would count as one. So the lowest number of open
 * connections before the peak is subtracted, and only connections that end again are fetches,
 * unlike those of a connection pool. If several services show a stampede, the one with the most
 * fetches is reported.
 */
#include "judge/analysis/herd/stampede.h"
#include "judge/analysis/format.h"
#include "judge/analysis/traffic.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <stdlib.h>

#define FETCHES_MIN 3
#define SPIKE 5
#define BINS_MAX 1000000

struct flow {
	int64_t *opened, *closed, *bytes;
	size_t n;
	int64_t width_ns;
};

static void flow__free(struct flow *f)
{
	free(f->opened);
	free(f->closed);
	free(f->bytes);
}

#define ALL_CLIENTS (HISTORY_OTHER - 1)

static bool is_of(const struct history_bins *b, const struct history_bins *like, int client)
{
	return bins__same_service(b, like) && (client == ALL_CLIENTS || b->client == client);
}

/* The connections of @client to service @like. */
static void flow__make(const struct history *h, const struct timing *t,
		       const struct history_bins *like, int client, struct flow *f)
{
	f->width_ns = like->bin_ns;
	if (t->end_ns / f->width_ns >= BINS_MAX)
		f->width_ns = t->end_ns / BINS_MAX + 1;
	f->n = (size_t)(t->end_ns / f->width_ns) + 1;
	f->opened = xcalloc(f->n, sizeof(*f->opened));
	f->closed = xcalloc(f->n, sizeof(*f->closed));
	f->bytes = xcalloc(f->n, sizeof(*f->bytes));
	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!is_of(b, like, client))
			continue;
		bins__add(b, BINS_OPENED, f->width_ns, f->opened, f->n);
		bins__add(b, BINS_CLOSED, f->width_ns, f->closed, f->n);
		bins__add(b, BINS_BYTES, f->width_ns, f->bytes, f->n);
	}
}

/* The packets of @client to service @like in @w. */
static double packets(const struct history *h, const struct history_bins *like, int client,
		      struct window w)
{
	double n = 0;

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!b->counts[BINS_PACKETS] || !is_of(b, like, client))
			continue;
		for (size_t k = 0; k < b->n; k++) {
			int64_t t = b->start_ns + (int64_t)k * b->bin_ns;

			if (t >= w.start_ns && t < w.end_ns)
				n += (double)b->counts[BINS_PACKETS][k];
		}
	}
	return n;
}

/* True if the node sends more than one packet upstream for each two that it receives downstream. */
static bool passes_all_on(const struct history *h, const struct herd *x,
			  const struct history_bins *up, const struct history_bins *down)
{
	double asked = packets(h, down, ALL_CLIENTS, x->baseline);

	return asked > 0 && 2 * packets(h, up, up->client, x->baseline) > asked;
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

struct crest {
	int64_t open;  /* most at the same time */
	int64_t usual; /* median over all bins */
	int64_t least; /* lowest number before the peak */
	size_t bin;
};

ORDER_VALUES(by_int, int64_t);

static void crest__make(const struct flow *f, struct crest *ret)
{
	_cleanup_free_ int64_t *open = xcalloc(f->n + 1, sizeof(*open));
	struct crest c = {0};
	int64_t now = 0, lowest = 0;

	for (size_t i = 0; i < f->n; i++) {
		/* a connection that opens and closes in the same bin was open in it */
		open[i] = now + f->opened[i];
		now = open[i] - f->closed[i];
		/* more were closed than opened: these had been open before the record began */
		lowest = now < lowest ? now : lowest;
		if (open[i] > c.open) {
			c.open = open[i];
			c.bin = i;
		}
	}
	c.open -= lowest;
	c.least = c.open;
	for (size_t i = 0; i < c.bin; i++)
		c.least = open[i] - lowest < c.least ? open[i] - lowest : c.least;
	qsort(open, f->n, sizeof(*open), by_int);
	c.usual = open[f->n / 2] - lowest;
	*ret = c;
}

/*
 * The number of different keys requested at any time in [@from, @to). -1: some requests have no
 * key. @server: count only workloads that use this server, or that do not name one.
 */
static int64_t keys_asked(const struct history *h, int server, int64_t from, int64_t to)
{
	_cleanup_free_ int64_t *keys = xcalloc(h->n_attempts + 1, sizeof(*keys));
	size_t n = 0;
	int64_t different = 0;

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op a;
		int target;

		if (!history__attempt(h, i, &a) || a.invoke_ns >= to || a.return_ns < from)
			continue;
		target = h->workloads[a.workload].target;
		if (target >= 0 && target != server)
			continue;
		if (a.key == HISTORY_KEY_NONE)
			return -1;
		keys[n++] = a.key;
	}
	if (!n)
		return -1;
	qsort(keys, n, sizeof(*keys), by_int);
	for (size_t i = 0; i < n; i++)
		different += !i || keys[i] != keys[i - 1];
	return different;
}

static int64_t sum(const int64_t *v, size_t from, size_t to, size_t n)
{
	int64_t x = 0;

	for (size_t i = from; i < to && i < n; i++)
		x += v[i];
	return x;
}

/* Split the sum of @v into the part in [@from, @to) and the rest. */
static void split(const int64_t *v, size_t n, size_t from, size_t to, double *ret_in,
		  double *ret_out)
{
	*ret_in = (double)sum(v, from, to, n);
	*ret_out = (double)sum(v, 0, n, n) - *ret_in;
}

/*
 * Fetches relative to the clients' traffic: the second around the peak divided by the rest of the
 * run. -1: there is nothing to compare with.
 */
static double passed_on(const struct flow *up, const struct flow *down, size_t bin)
{
	size_t second = (size_t)(NS_PER_S / up->width_ns) + 1;
	size_t from = bin > second / 2 ? bin - second / 2 : 0;
	double up_in, up_out, down_in, down_out;

	split(up->opened, up->n, from, from + second, &up_in, &up_out);
	split(down->bytes, down->n, from, from + second, &down_in, &down_out);
	if (down_in + down_out <= 0)
		split(down->opened, down->n, from, from + second, &down_in, &down_out);
	if (down_in <= 0 || down_out <= 0 || up_out <= 0)
		return -1;
	return up_in / down_in / (up_out / down_out);
}

struct stampede {
	int64_t fetches;
	struct text words;
};

static void stampede__free(struct stampede *s)
{
	free(s->words.v);
}

static void tell(const struct history *h, int cache, const char *origin, const struct crest *c,
		 int64_t at, int64_t keys, double times, struct text *words)
{
	text__add(words, "%s had %lld connections to %s open at once at %s",
		  history__node(h, cache), (long long)c->open, origin, as_time(at).v);
	if (keys > 0)
		text__add(words, ", while its clients asked for %lld %s", (long long)keys,
			  keys == 1 ? "key" : "different keys");
	else if (c->usual > 0)
		text__add(words, ", usually %lld", (long long)c->usual);
	else
		text__add(words, ", usually none");
	if (times >= SPIKE)
		text__add(
			words,
			"; in that second, it fetched %.0f times as often for each client request as in the rest of the run",
			times);
}

static void judge(const struct history *h, const struct timing *t, const struct herd_metric *down,
		  const struct history_bins *edge, const char *up_name, struct stampede *best)
{
	_cleanup_(flow__free) struct flow up = {0}, in = {0};
	const struct history_bins *service = &h->bins[down->first_bins];
	struct crest c;
	double times;
	int64_t keys, fetches, at;

	flow__make(h, t, edge, edge->client, &up);
	flow__make(h, t, service, ALL_CLIENTS, &in);
	crest__make(&up, &c);
	fetches = c.open - c.least;
	if (fetches < FETCHES_MIN || fetches <= best->fetches ||
	    2 * sum(up.closed, c.bin, up.n, up.n) < fetches)
		return;
	at = (int64_t)c.bin * up.width_ns;
	keys = keys_asked(h, edge->client, at, at + up.width_ns);
	times = passed_on(&up, &in, c.bin);
	if (keys > 0 ? fetches < 2 * keys
		     : c.open < SPIKE * (c.usual ? c.usual : 1) || (times >= 0 && times < SPIKE))
		return;
	stampede__free(best);
	*best = (struct stampede){.fetches = fetches};
	tell(h, edge->client, up_name, &c, at, keys, times, &best->words);
}

/* Is the client of @edge, which uses service @up, a cache? Then it serves a service itself. */
static void from_cache(const struct history *h, const struct timing *t, const struct herd *x,
		       const struct herd_metric *up, const struct history_bins *edge,
		       struct stampede *best)
{
	for (size_t d = 0; d < x->n; d++) {
		const struct herd_metric *down = &x->v[d];

		if (down == up || !down->service || !down->connects ||
		    h->bins[down->first_bins].server != edge->client ||
		    are_peers(h, edge->client, edge->server, &h->bins[down->first_bins]) ||
		    passes_all_on(h, x, edge, &h->bins[down->first_bins]))
			continue;
		judge(h, t, down, edge, up->service, best);
	}
}

void stampede__find(const struct history *h, const struct timing *t, const struct herd *x,
		    struct text *ret)
{
	_cleanup_(stampede__free) struct stampede best = {0};

	for (size_t u = 0; u < x->n; u++) {
		const struct herd_metric *up = &x->v[u];
		_cleanup_free_ bool *seen = xcalloc(h->nodes.n + 1, sizeof(*seen));

		for (int i = up->first_bins; up->service && up->connects && i < up->last_bins;
		     i++) {
			const struct history_bins *edge = &h->bins[i];

			if (edge->client < 0 || seen[edge->client])
				continue;
			seen[edge->client] = true;
			from_cache(h, t, x, up, edge, &best);
		}
	}
	*ret = best.words;
	best.words = (struct text){0};
}
