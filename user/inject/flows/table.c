// SPDX-License-Identifier: GPL-2.0-only
/* table.c: one row for all connections from one peer to one port of another. */
#include "inject/flows/flows.h"

#include "inject/flows/labels.h"
#include "inject/flows/peers.h"
#include "lib/addr.h"
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

/*
 * The table is for human readers, so its size is limited. Further connections share an overflow
 * row.
 */
enum { MAX_ROWS = 4096 };

struct table_builder {
	const struct snapshot *s;
	const struct flow_baseline *baseline;
	struct peers *peers;
	struct flow_labels labels;
	struct intern rows; /* their keys */
	const struct flow_filter *filter;
	bool *process, *netns; /* selected by the filter; NULL without one */
	struct flow_table *t;
};

/* A connection: one socket, or two if both ends are here. */
struct flow_connection {
	struct flow_socket client, server; /* one of them may be DISCOVER_NONE */
	struct flow_end end[2]; /* FLOW_FORWARD: the client's, FLOW_REVERSE: the server's */
	struct flow_peer peer[2];
	uint8_t proto;
};

static const struct discover_socket *socket_of(const struct table_builder *b, struct flow_socket k)
{
	return &b->s->netns[k.netns].sockets[k.socket];
}

static const struct discover_traffic *traffic_of(const struct table_builder *b,
						 struct flow_socket k)
{
	return &b->s->netns[k.netns].traffic[k.socket];
}

/* ---- the two ends ---- */

static struct flow_end end_of(const struct table_builder *b, const struct discover_socket *k,
			      bool remote, uint32_t netns)
{
	return (struct flow_end){
		.netns = netns == DISCOVER_NONE ? NULL : &b->s->netns[netns],
		.addr = addr__from(k->family, remote ? k->remote : k->local),
		.port = remote ? k->remote_port : k->local_port,
	};
}

static const char *name_end(struct table_builder *b, const struct flow_end *e, uint32_t netns,
			    uint32_t process)
{
	char text[64];
	const char *netns_name;

	if (process != DISCOVER_NONE)
		return flow_labels__process(&b->labels, process);
	addr__format(&e->addr, text, sizeof(text));
	netns_name = flow_labels__netns(&b->labels, netns);
	return *netns_name ? arena__printf(b->t->arena, "%s/%s", netns_name, text)
			   : arena__str(b->t->arena, text);
}

static void set_peer(struct table_builder *b, struct flow_connection *f, int which,
		     struct flow_socket this_end)
{
	struct flow_socket other = which == FLOW_FORWARD ? f->server : f->client;
	struct flow_peer *p = &f->peer[which];
	struct flow_end *e = &f->end[which];

	p->netns = this_end.netns;
	if (this_end.netns != DISCOVER_NONE) {
		*e = end_of(b, socket_of(b, this_end), false, this_end.netns);
	} else {
		*e = end_of(b, socket_of(b, other), true, DISCOVER_NONE);
		p->netns = peers__netns(b->peers, other.netns, &e->addr);
		if (p->netns != DISCOVER_NONE)
			e->netns = &b->s->netns[p->netns];
	}
	p->process = peers__owner(b->peers, this_end);
	/* The connection has not been accepted yet, so use the listener's process. */
	if (p->process == DISCOVER_NONE && p->netns != DISCOVER_NONE && which == FLOW_REVERSE)
		p->process = peers__owner(
			b->peers, peers__listener(b->peers, p->netns, f->proto, &e->addr, e->port));
	if (p->process != DISCOVER_NONE)
		e->pid = b->s->processes[p->process].pid;
	p->addr = e->addr;
	p->name = name_end(b, e, p->netns, p->process);
}

/*
 * Is @a the client? That is the socket that was not accepted, or else the one with the higher port.
 */
static bool is_client(const struct discover_socket *a, const struct discover_socket *b)
{
	if (a->accepted != b->accepted)
		return b->accepted;
	return a->local_port > b->local_port;
}

/* Returns false if the connection is counted from its other end. */
static bool find_ends(struct table_builder *b, struct flow_socket k, struct flow_connection *f)
{
	const struct flow_socket none = {DISCOVER_NONE, DISCOVER_NONE};
	const struct discover_socket *this_end = socket_of(b, k);
	struct flow_socket peer_socket = peers__other_end(b->peers, k);

	*f = (struct flow_connection){.client = k, .server = peer_socket, .proto = this_end->proto};
	if (peer_socket.netns != DISCOVER_NONE) {
		const struct discover_socket *other_end = socket_of(b, peer_socket);
		bool symmetric = this_end->accepted == other_end->accepted &&
				 this_end->local_port == other_end->local_port;

		/* If the two cannot be told apart, count the first one in the snapshot. */
		if (symmetric)
			return k.netns != peer_socket.netns ? k.netns < peer_socket.netns
							    : k.socket < peer_socket.socket;
		return is_client(this_end, other_end);
	}
	if (this_end->accepted)
		*f = (struct flow_connection){
			.client = none, .server = k, .proto = this_end->proto};
	return true;
}

/* ---- the filter ---- */

static bool in_range(const struct flow_filter *w, const struct chaos_addr *a)
{
	struct chaos_addr prefix = addr__from(w->t->family, w->t->addr);
	unsigned int len = w->t->prefixlen + (w->t->family == AF_INET ? 96u : 0u);

	return addr__in(a, &prefix, (uint8_t)len);
}

static bool passes_filter(const struct table_builder *b, const struct flow_connection *f)
{
	if (!b->process)
		return true;
	for (int i = FLOW_FORWARD; i <= FLOW_REVERSE; i++) {
		const struct flow_peer *p = &f->peer[i];

		if (b->filter->t->kind == SELECTOR_CIDR) {
			if (in_range(b->filter, &p->addr))
				return true;
		} else if (p->process != DISCOVER_NONE
				   ? b->process[p->process]
				   : p->netns != DISCOVER_NONE && b->netns[p->netns]) {
			return true;
		}
	}
	return false;
}

/* ---- rows ---- */

static struct flow_row *new_row(struct table_builder *b, const struct flow_connection *f,
				uint16_t port)
{
	struct flow_table *t = b->t;
	struct flow_row *v = ARRAY_ADD(t->rows, t->n_rows);

	*v = (struct flow_row){
		.from = f->peer[FLOW_FORWARD],
		.to = f->peer[FLOW_REVERSE],
		.proto = f->proto,
		.port = port,
	};
	return v;
}

/* The last row, for connections above the limit on rows. */
static struct flow_row *overflow_row(struct table_builder *b, const struct flow_connection *f)
{
	struct flow_table *t = b->t;
	struct flow_row *r;

	t->n_in_overflow_row++;
	if (t->n_rows > MAX_ROWS)
		return &t->rows[MAX_ROWS];
	r = new_row(b, f, 0);
	r->from = r->to = (struct flow_peer){"(others)", DISCOVER_NONE, DISCOVER_NONE, {{0}}};
	return r;
}

static struct flow_row *row_of(struct table_builder *b, const struct flow_connection *f)
{
	uint16_t port = f->end[FLOW_REVERSE].port;
	_cleanup_free_ char *key = NULL;
	uint32_t i;

	/* Names may contain a newline, so the key starts with the length of the first. */
	key = xasprintf("%zu\n%s\n%s\n%u\n%u", strlen(f->peer[FLOW_FORWARD].name),
			f->peer[FLOW_FORWARD].name, f->peer[FLOW_REVERSE].name, port, f->proto);
	i = intern__find(&b->rows, key, strlen(key));
	if (i != HASH_NONE)
		return &b->t->rows[i];
	if (b->t->n_rows >= MAX_ROWS)
		return overflow_row(b, f);
	intern__put(&b->rows, key, strlen(key));
	return new_row(b, f, port);
}

static void add_end(struct table_builder *b, struct flow_row *r, struct flow_socket k, int which,
		    bool both)
{
	const struct discover_traffic *t = traffic_of(b, k);
	struct flow_delta d = flow_baseline__delta(b->baseline, t);
	/* Packets that the client sends count as FLOW_FORWARD. */
	int sent = which, received = !which;

	r->queued += (uint64_t)t->rqueue + t->wqueue;
	r->counters.drops += d.drops;
	if (d.fresh && (which == FLOW_FORWARD || !both))
		r->counters.opened++;
	if (t->rtt_us > r->rtt_us)
		r->rtt_us = t->rtt_us;
	if (!d.known)
		return;
	r->has_counters = true;
	r->counters.retrans += d.retrans;
	r->counters.bytes[sent] += (double)d.bytes_sent;
	/* If both ends are here, each one counts only what it has sent. */
	if (!both)
		r->counters.bytes[received] += (double)d.bytes_received;
	r->counters.segs[sent] += d.segs_out;
	if (!both)
		r->counters.segs[received] += d.segs_in;
}

static void mark_faults(struct table_builder *b, struct flow_row *r,
			const struct flow_connection *f)
{
	uint8_t proto = f->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP;

	for (size_t i = 0; i < b->t->n_active; i++) {
		const struct flow_active *a = &b->t->active[i];

		for (int d = FLOW_FORWARD; d <= FLOW_REVERSE; d++)
			if (!(r->faults[d] & 1ULL << i) &&
			    scope_fault__matches(a->run, a->fault, proto, &f->end[d], &f->end[!d]))
				r->faults[d] |= 1ULL << i;
	}
}

static void add_flow(struct table_builder *b, struct flow_socket k)
{
	const struct discover_traffic *t = traffic_of(b, k);
	const bool closed = socket_of(b, k)->proto == DISCOVER_TCP && t->state == TCP_TIME_WAIT;
	struct flow_row *r;
	struct flow_connection f;
	bool both;

	if (!find_ends(b, k, &f))
		return;
	set_peer(b, &f, FLOW_FORWARD, f.client);
	set_peer(b, &f, FLOW_REVERSE, f.server);
	if (!passes_filter(b, &f))
		return;
	/* Skip closed connections that the earlier snapshot already had. */
	if (closed && !flow_baseline__delta(b->baseline, t).fresh)
		return;
	r = row_of(b, &f);
	both = f.client.netns != DISCOVER_NONE && f.server.netns != DISCOVER_NONE;
	if (f.proto == DISCOVER_TCP && t->state == TCP_SYN_SENT)
		r->connecting++;
	else if (!closed)
		r->connections++;
	if (f.client.netns != DISCOVER_NONE)
		add_end(b, r, f.client, FLOW_FORWARD, both);
	if (f.server.netns != DISCOVER_NONE)
		add_end(b, r, f.server, FLOW_REVERSE, both);
	mark_faults(b, r, &f);
	b->t->n_connections += !closed;
}

static void add_all(struct table_builder *b)
{
	for (uint32_t i = 0; i < b->s->n_netns; i++) {
		const struct discover_netns *n = &b->s->netns[i];

		b->t->n_sockets += n->n_sockets;
		for (uint32_t j = 0; n->traffic && j < n->n_sockets; j++)
			if (!n->sockets[j].listening)
				add_flow(b, (struct flow_socket){i, j});
	}
}

static void divide(struct flow_table *t, double seconds)
{
	for (size_t i = 0; i < t->n_rows; i++) {
		struct flow_counters *d = &t->rows[i].counters;

		for (int k = FLOW_FORWARD; k <= FLOW_REVERSE; k++) {
			d->bytes[k] /= seconds;
			d->segs[k] /= seconds;
		}
		d->retrans /= seconds;
		d->opened /= seconds;
		d->drops /= seconds;
	}
}

static void add_active_faults(struct flow_table *t, struct scopes *scopes, int64_t now_ns)
{
	for (size_t i = 0; scopes && i < scopes->n_runs; i++) {
		struct scope_run *r = &scopes->runs[i];

		for (size_t k = 0; r->alive && k < r->n_faults; k++)
			if (t->n_active < FLOW_MAX_ACTIVE &&
			    scope_fault__active(&r->faults[k], now_ns))
				t->active[t->n_active++] = (struct flow_active){r, &r->faults[k]};
	}
}

static void apply_filter(struct table_builder *b)
{
	const struct discover_match *d = b->filter->m;

	b->process = xcalloc(b->s->n_processes + 1, sizeof(*b->process));
	b->netns = xcalloc(b->s->n_netns + 1, sizeof(*b->netns));
	for (size_t i = 0; i < d->n_processes; i++)
		b->process[d->processes[i]] = true;
	/* A whole namespace passes the filter only if the selector matched the namespace itself. */
	for (size_t i = 0; i < d->n_netns; i++)
		b->netns[d->netns[i]] = b->filter->t->kind >= SELECTOR_NETNS;
}

/* ---- devices: all protocols, including traffic without a local socket ---- */

static double per_s(uint64_t before, uint64_t now, double seconds)
{
	return now > before ? (double)(now - before) / seconds : 0;
}

static struct flow_device measure(const struct link_info *l, const struct link_stats *before,
				  double seconds)
{
	const struct link_stats *now = &l->stats;
	struct flow_device d = {.link = l, .known = before && seconds > 0};

	if (!d.known)
		return d;
	d.rx_bytes = per_s(before->rx_bytes, now->rx_bytes, seconds);
	d.tx_bytes = per_s(before->tx_bytes, now->tx_bytes, seconds);
	d.rx_packets = per_s(before->rx_packets, now->rx_packets, seconds);
	d.tx_packets = per_s(before->tx_packets, now->tx_packets, seconds);
	d.drops = per_s(before->rx_dropped + before->tx_dropped, now->rx_dropped + now->tx_dropped,
			seconds);
	return d;
}

static int by_traffic(const void *a, const void *b)
{
	const struct flow_device *x = a, *y = b;
	double dx = x->rx_bytes + x->tx_bytes, dy = y->rx_bytes + y->tx_bytes;

	if (dx != dy)
		return dx < dy ? 1 : -1;
	return strcmp(x->netns, y->netns) ?: x->link->ifindex - y->link->ifindex;
}

static void add_devices(struct flow_table *t, const struct snapshot *s,
			const struct flow_baseline *baseline, double seconds,
			struct flow_labels *labels, const bool *netns)
{
	for (uint32_t i = 0; i < s->n_netns; i++) {
		const struct discover_netns *n = &s->netns[i];
		for (size_t k = 0; k < n->scan.n_links; k++) {
			const struct link_info *l = &n->scan.links[k];
			struct flow_device *v;

			if (l->loopback || (netns && !netns[i]))
				continue;
			v = ARRAY_ADD(t->devices, t->n_devices);
			*v = measure(l, flow_baseline__link(baseline, n, l), seconds);
			v->netns = flow_labels__netns(labels, i);
		}
	}
	if (t->n_devices)
		qsort(t->devices, t->n_devices, sizeof(*t->devices), by_traffic);
}

/* ---- the table ---- */

static void table_builder__reset(struct table_builder *b)
{
	peers__free(b->peers);
	flow_labels__reset(&b->labels);
	intern__reset(&b->rows);
	free(b->process);
	free(b->netns);
}

void flow_table__build(const struct snapshot *s, const struct flow_baseline *baseline,
		       double seconds, struct scopes *scopes, int64_t now_ns,
		       const struct flow_filter *filter, struct flow_table *ret)
{
	_cleanup_(table_builder__reset) struct table_builder b = {
		.s = s, .baseline = baseline, .peers = peers__of(s), .filter = filter, .t = ret};

	*ret = (struct flow_table){.arena = arena__new(), .has_rates = baseline && seconds > 0};
	flow_labels__init(&b.labels, s, scopes, ret->arena);
	if (filter)
		apply_filter(&b);
	add_active_faults(ret, scopes, now_ns);
	add_all(&b);
	add_devices(ret, s, baseline, seconds, &b.labels, b.netns);
	if (ret->has_rates)
		divide(ret, seconds);
}

void flow_table__reset(struct flow_table *t)
{
	free(t->rows);
	free(t->devices);
	arena__free(t->arena);
	*t = (struct flow_table){0};
}

/* ---- sorting ---- */

const char *const flow_orders[FLOW_N_ORDERS + 1] = {
	"fault", "rate", "packets", "retransmits", "rtt", "connections", "new", "name", NULL};

static double sum(const double v[2])
{
	return v[0] + v[1];
}

/* Positive if @a comes first. */
static int compare_values(double a, double b)
{
	return (a > b) - (a < b);
}

static int compare(const struct flow_row *a, const struct flow_row *b, enum flow_order order)
{
	switch (order) {
	case FLOW_BY_FAULT:
		return compare_values((a->faults[0] | a->faults[1]) != 0,
				      (b->faults[0] | b->faults[1]) != 0)
			       ?: compare(a, b, FLOW_BY_RATE);
	case FLOW_BY_RATE:
		return compare_values(sum(a->counters.bytes), sum(b->counters.bytes));
	case FLOW_BY_SEGMENTS:
		return compare_values(sum(a->counters.segs), sum(b->counters.segs));
	case FLOW_BY_RETRANS:
		return compare_values(a->counters.retrans, b->counters.retrans);
	case FLOW_BY_RTT:
		return compare_values(a->rtt_us, b->rtt_us);
	case FLOW_BY_CONNECTIONS:
		return compare_values(a->connections + (double)a->connecting,
				      b->connections + (double)b->connecting);
	case FLOW_BY_NEW:
		return compare_values(a->counters.opened, b->counters.opened);
	case FLOW_BY_NAME:
	case FLOW_N_ORDERS:
		break;
	}
	return 0;
}

static int by_name(const struct flow_row *a, const struct flow_row *b)
{
	return strcmp(a->from.name, b->from.name)
		?: strcmp(a->to.name, b->to.name) ?: a->port - b->port ?: a->proto - b->proto;
}

struct sort_options {
	enum flow_order order;
	bool reverse;
};

static int by_order(const void *a, const void *b, void *data)
{
	const struct sort_options *s = data;
	int r = compare(b, a, s->order) ?: s->order == FLOW_BY_NAME ? by_name(a, b) : 0;

	return (s->reverse ? -r : r) ?: by_name(a, b);
}

void flow_table__sort(struct flow_table *t, enum flow_order order, bool reverse)
{
	struct sort_options s = {order, reverse};

	if (t->n_rows)
		qsort_r(t->rows, t->n_rows, sizeof(*t->rows), by_order, &s);
}
