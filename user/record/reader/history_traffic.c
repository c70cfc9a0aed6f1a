// SPDX-License-Identifier: GPL-2.0-only
/* history_traffic.c: reads what the kernel counted, and what was seen on the wire. */
#include "record/reader/history_reader.h"

#include <string.h>

/* By node and bin: history.h has the order. */
const char *const history_traffic_names[TRAFFIC_COUNT] = {
	"rx_packets", "rx_bytes", "tx_packets", "tx_bytes", "rx_syn",
	"tx_syn",     "rx_rst",	  "tx_rst",	"dropped",
};

const char *const history_bins_names[BINS_COUNT] = {
#define X(count, name) name,
	HISTORY_BINS(X)
#undef X
};

void line__traffic(struct line_reader *rd, const json_t *o)
{
	struct history_traffic *x = ARRAY_ADD(rd->h->traffic, rd->h->n_traffic);

	x->t_ns = rd->t_ns;
	x->node = line__name(rd, &rd->nodes, o, "node");
	x->bin_ns = line__int(rd, o, "bin_ns", REQUIRED, 0, HISTORY_T_MAX);
	for (size_t i = 0; i < TRAFFIC_COUNT; i++)
		x->counts[i] = line__count(rd, o, history_traffic_names[i], REQUIRED);
}

static int proto(struct line_reader *rd, const json_t *o)
{
	const char *s = json_string_value(json_object_get(o, "proto"));

	if (!s)
		return (int)line__int(rd, o, "proto", REQUIRED, 0, 255);
	if (strcmp(s, "tcp") && strcmp(s, "udp"))
		line__bad(rd, "`proto`: unknown value `%.60s`", s);
	return *s == 't' ? 6 : 17;
}

/* An array with a count for each bin. If it is absent, all counts are 0: NULL. */
static int64_t *counts(struct line_reader *rd, const json_t *o, const char *key, size_t n)
{
	const json_t *a = line__array(rd, o, key, OPTIONAL), *x;
	int64_t *v;
	size_t i;

	if (!a)
		return NULL;
	if (json_array_size(a) != n) {
		line__bad(rd, "`%s`: expected %zu integers, found %zu", key, n, json_array_size(a));
		return NULL;
	}
	v = xcalloc(n, sizeof(*v));
	json_array_foreach(a, i, x) {
		v[i] = json_integer_value(x);
		if (!json_is_integer(x) || v[i] < 0 || v[i] > HISTORY_BIN_MAX)
			line__bad(rd, "`%s`[%zu]: expected an integer from 0 to %lld", key, i,
				  HISTORY_BIN_MAX);
	}
	return v;
}

void line__bins(struct line_reader *rd, const json_t *o)
{
	struct history_bins *b = ARRAY_ADD(rd->h->bins, rd->h->n_bins);

	b->client = line__end(rd, json_object_get(o, "client"));
	b->server = line__end(rd, json_object_get(o, "server"));
	b->proto = proto(rd, o);
	b->port = line__small(rd, o, "port", 65535);
	b->start_ns = line__time(rd, o, "start_ns", REQUIRED);
	b->bin_ns = line__int(rd, o, "bin_ns", REQUIRED, 1, HISTORY_T_MAX);
	b->n = (size_t)line__int(rd, o, "n", REQUIRED, 1, HISTORY_BINS_MAX);
	if (b->bin_ns > (HISTORY_T_MAX - (b->start_ns > 0 ? b->start_ns : 0)) / (int64_t)b->n)
		line__bad(rd, "the bins end later than any run");
	for (size_t i = 0; i < BINS_COUNT; i++)
		b->counts[i] = counts(rd, o, history_bins_names[i], b->n);
}

void line__listen(struct line_reader *rd, const json_t *o)
{
	struct history_listen *l = ARRAY_ADD(rd->h->listens, rd->h->n_listens);

	l->t_ns = rd->t_ns;
	l->node = line__name(rd, &rd->nodes, o, "node");
	l->port = (int)line__int(rd, o, "port", REQUIRED, 0, 65535);
	l->queue = line__count(rd, o, "queue", REQUIRED);
	l->backlog = line__count(rd, o, "backlog", OPTIONAL);
	l->overflows = line__count(rd, o, "overflows", OPTIONAL);
	l->drops = line__count(rd, o, "drops", OPTIONAL);
}

static void reasons(struct line_reader *rd, const json_t *o, struct history_reason_count **v,
		    size_t *n)
{
	json_t *packets = json_object_get(o, "reasons"), *unused;
	int64_t from_ns = line__time(rd, o, "from_ns", OPTIONAL);
	const json_t *node = json_object_get(o, "node");
	int at = !node || json_is_null(node) ? HISTORY_OTHER : line__end(rd, node);
	const char *name;

	if (!json_is_object(packets))
		line__bad(rd, "`reasons`: expected an object");
	json_object_foreach(packets, name, unused)
		*ARRAY_ADD(*v, *n) = (struct history_reason_count){
			.t_ns = rd->t_ns,
			.from_ns = from_ns,
			.node = at,
			.reason = line__keep(rd, name),
			.packets = line__count(rd, packets, name, REQUIRED),
		};
}

void line__drops(struct line_reader *rd, const json_t *o)
{
	reasons(rd, o, &rd->h->drops, &rd->h->n_drops);
}

void line__resets(struct line_reader *rd, const json_t *o)
{
	reasons(rd, o, &rd->h->resets, &rd->h->n_resets);
}

/* ---- VRRP and gratuitous ARP ---- */

void line__vrrp_sender(struct line_reader *rd, const json_t *o)
{
	static const char *const events[] = {"appeared", "stopped"};
	struct history_sender *x = ARRAY_ADD(rd->h->senders, rd->h->n_senders);
	const char *source, *mac;
	char who[128];

	x->resource = line__name(rd, &rd->resources, o, "resource");
	x->node = line__name(rd, &rd->nodes, o, "node");
	x->stopped = line__word(rd, o, "event", events, ARRAY_SIZE(events));
	source = line__string(rd, o, "source", REQUIRED);
	mac = line__string(rd, o, "mac", REQUIRED);
	snprintf(who, sizeof(who), "%.64s (%.32s)", source ?: "", mac ?: "");
	x->source = line__keep(rd, who);
	x->vrid = line__int(rd, o, "vrid", REQUIRED, 0, 255);
	x->family = line__int(rd, o, "family", REQUIRED, 4, 6);
	x->interval_ns = line__int(rd, o, "interval_ns", REQUIRED, 0, HISTORY_T_MAX);
	x->from_ns = line__time(rd, o, "from_ns", REQUIRED);
	x->to_ns = line__time(rd, o, "to_ns", REQUIRED);
	if (x->to_ns < x->from_ns)
		line__bad(rd, "`to_ns` is before `from_ns`");
}

void line__garp(struct line_reader *rd, const json_t *o)
{
	struct history_garp *x = ARRAY_ADD(rd->h->garps, rd->h->n_garps);

	x->t_ns = rd->t_ns;
	x->resource = line__name(rd, &rd->resources, o, "resource");
	x->node = line__name(rd, &rd->nodes, o, "node");
	x->address = line__string(rd, o, "address", REQUIRED);
	x->mac = line__string(rd, o, "mac", REQUIRED);
	x->previous_mac = line__string(rd, o, "was", OPTIONAL);
}
