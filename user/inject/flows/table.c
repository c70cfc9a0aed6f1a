// SPDX-License-Identifier: GPL-2.0-only
/* table.c: one row for all connections from one party to one port of another. */
#include "inject/flows/internal.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

/* Limit on rows, since people read them. All further connections share one more row. */
enum { MAX_ROWS = 4096 };

struct making {
	const struct snapshot *s;
	const struct flow_baseline *past;
	struct peers *peers;
	struct names names;
	struct intern rows; /* their keys */
	const struct flow_filter *filter;
	bool *process, *netns; /* chosen by the filter; NULL: no filter */
	struct flow_table *t;
};

/* A connection: one socket, or two if both ends are here. */
struct connection_ends {
	struct flow_socket caller, callee; /* one of them may be DISCOVER_NONE */
	struct flow_end end[2]; /* FLOW_FORWARD: the caller's, FLOW_REVERSE: the callee's */
	struct flow_peer party[2];
	uint8_t proto;
};

static const struct discover_socket *socket_of(const struct making *m, struct flow_socket k)
{
	return &m->s->netns[k.netns].sockets[k.socket];
}

static const struct discover_traffic *traffic_of(const struct making *m, struct flow_socket k)
{
	return &m->s->netns[k.netns].traffic[k.socket];
}

/* ---- the two ends ---- */

static struct flow_end end_of(const struct making *m, const struct discover_socket *k, bool remote,
			      uint32_t netns)
{
	return (struct flow_end){
		.netns = netns == DISCOVER_NONE ? NULL : &m->s->netns[netns],
		.addr = addr__from(k->family, remote ? k->remote : k->local),
		.port = remote ? k->remote_port : k->local_port,
	};
}

static const char *name_end(struct making *m, const struct flow_end *e, uint32_t netns,
			    uint32_t process)
{
	char text[64];
	const char *place;

	if (process != DISCOVER_NONE)
		return names__process(&m->names, process);
	addr__format(&e->addr, text, sizeof(text));
	place = names__netns(&m->names, netns);
	return *place ? arena__printf(m->t->arena, "%s/%s", place, text)
		      : arena__str(m->t->arena, text);
}

static void set_party(struct making *m, struct connection_ends *f, int which,
		      struct flow_socket here)
{
	struct flow_socket other = which == FLOW_FORWARD ? f->callee : f->caller;
	struct flow_peer *p = &f->party[which];
	struct flow_end *e = &f->end[which];

	p->netns = here.netns;
	if (here.netns != DISCOVER_NONE) {
		*e = end_of(m, socket_of(m, here), false, here.netns);
	} else {
		*e = end_of(m, socket_of(m, other), true, DISCOVER_NONE);
		p->netns = peers__netns(m->peers, other.netns, &e->addr);
		if (p->netns != DISCOVER_NONE)
			e->netns = &m->s->netns[p->netns];
	}
	p->process = peers__owner(m->peers, here);
	/* No process has accepted the connection yet: name the one that listens. */
	if (p->process == DISCOVER_NONE && p->netns != DISCOVER_NONE && which == FLOW_REVERSE)
		p->process = peers__owner(
			m->peers, peers__listener(m->peers, p->netns, f->proto, &e->addr, e->port));
	if (p->process != DISCOVER_NONE)
		e->pid = m->s->processes[p->process].pid;
	p->addr = e->addr;
	p->name = name_end(m, e, p->netns, p->process);
}

/* Is @a the caller? That is who was not accepted; if neither was, who has the higher port. */
static bool calls(const struct discover_socket *a, const struct discover_socket *b)
{
	if (a->accepted != b->accepted)
		return b->accepted;
	return a->local_port > b->local_port;
}

/* False: the connection is counted from its other end. */
static bool take_ends(struct making *m, struct flow_socket k, struct connection_ends *f)
{
	const struct flow_socket none = {DISCOVER_NONE, DISCOVER_NONE};
	const struct discover_socket *here = socket_of(m, k);
	struct flow_socket mirror = peers__mirror(m->peers, k);

	*f = (struct connection_ends){.caller = k, .callee = mirror, .proto = here->proto};
	if (mirror.netns != DISCOVER_NONE) {
		const struct discover_socket *there = socket_of(m, mirror);
		bool even =
			here->accepted == there->accepted && here->local_port == there->local_port;

		/* If the two cannot be told apart, count the first one in the snapshot. */
		if (even)
			return k.netns != mirror.netns ? k.netns < mirror.netns
						       : k.socket < mirror.socket;
		return calls(here, there);
	}
	if (here->accepted)
		*f = (struct connection_ends){.caller = none, .callee = k, .proto = here->proto};
	return true;
}

/* ---- what is wanted ---- */

static bool in_range(const struct flow_filter *w, const struct chaos_addr *a)
{
	struct chaos_addr prefix = addr__from(w->t->family, w->t->addr);
	unsigned int len = w->t->prefixlen + (w->t->family == AF_INET ? 96u : 0u);

	return addr__in(a, &prefix, (uint8_t)len);
}

static bool wanted(const struct making *m, const struct connection_ends *f)
{
	if (!m->process)
		return true;
	for (int i = FLOW_FORWARD; i <= FLOW_REVERSE; i++) {
		const struct flow_peer *p = &f->party[i];

		if (m->filter->t->kind == SELECTOR_CIDR) {
			if (in_range(m->filter, &p->addr))
				return true;
		} else if (p->process != DISCOVER_NONE
				   ? m->process[p->process]
				   : p->netns != DISCOVER_NONE && m->netns[p->netns]) {
			return true;
		}
	}
	return false;
}

/* ---- rows ---- */

static struct flow_row *new_row(struct making *m, const struct connection_ends *f, uint16_t port)
{
	struct flow_table *t = m->t;
	struct flow_row *v = ARRAY_ADD(t->rows, t->n_rows);

	*v = (struct flow_row){
		.from = f->party[FLOW_FORWARD],
		.to = f->party[FLOW_REVERSE],
		.proto = f->proto,
		.port = port,
	};
	return v;
}

/* The last row, for connections above the limit on rows. */
static struct flow_row *others(struct making *m, const struct connection_ends *f)
{
	struct flow_table *t = m->t;
	struct flow_row *r;

	t->n_folded++;
	if (t->n_rows > MAX_ROWS)
		return &t->rows[MAX_ROWS];
	r = new_row(m, f, 0);
	r->from = r->to = (struct flow_peer){"(others)", DISCOVER_NONE, DISCOVER_NONE, {{0}}};
	return r;
}

static struct flow_row *row_of(struct making *m, const struct connection_ends *f)
{
	uint16_t port = f->end[FLOW_REVERSE].port;
	_cleanup_free_ char *key = NULL;
	uint32_t i;

	/* Names may contain a newline, so the key has the length of the first. */
	key = xasprintf("%zu\n%s\n%s\n%u\n%u", strlen(f->party[FLOW_FORWARD].name),
			f->party[FLOW_FORWARD].name, f->party[FLOW_REVERSE].name, port, f->proto);
	i = intern__find(&m->rows, key, strlen(key));
	if (i != HASH_NONE)
		return &m->t->rows[i];
	if (m->t->n_rows >= MAX_ROWS)
		return others(m, f);
	intern__put(&m->rows, key, strlen(key));
	return new_row(m, f, port);
}

static void add_end(struct making *m, struct flow_row *r, struct flow_socket k, int which,
		    bool both)
{
	const struct discover_traffic *t = traffic_of(m, k);
	struct flow_delta d = flow_baseline__delta(m->past, t);
	/* Packets that the caller sends count as FLOW_FORWARD. */
	int sent = which, received = !which;

	r->queued += (uint64_t)t->rqueue + t->wqueue;
	r->done.drops += d.drops;
	if (d.fresh && (which == FLOW_FORWARD || !both))
		r->done.opened++;
	if (t->rtt_us > r->rtt_us)
		r->rtt_us = t->rtt_us;
	if (!d.known)
		return;
	r->counted = true;
	r->done.retrans += d.retrans;
	r->done.bytes[sent] += (double)d.bytes_sent;
	/* If both ends are here, each one counts only what it has sent. */
	if (!both)
		r->done.bytes[received] += (double)d.bytes_received;
	r->done.segs[sent] += d.segs_out;
	if (!both)
		r->done.segs[received] += d.segs_in;
}

static void mark_faults(struct making *m, struct flow_row *r, const struct connection_ends *f)
{
	uint8_t proto = f->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP;

	for (size_t i = 0; i < m->t->n_active; i++) {
		const struct flow_active *a = &m->t->active[i];

		for (int d = FLOW_FORWARD; d <= FLOW_REVERSE; d++)
			if (!(r->faults[d] & 1ULL << i) &&
			    scope_fault__matches(a->run, a->fault, proto, &f->end[d], &f->end[!d]))
				r->faults[d] |= 1ULL << i;
	}
}

static void add_flow(struct making *m, struct flow_socket k)
{
	const struct discover_traffic *t = traffic_of(m, k);
	const bool ended = socket_of(m, k)->proto == DISCOVER_TCP && t->state == TCP_TIME_WAIT;
	struct flow_row *r;
	struct connection_ends f;
	bool both;

	if (!take_ends(m, k, &f))
		return;
	set_party(m, &f, FLOW_FORWARD, f.caller);
	set_party(m, &f, FLOW_REVERSE, f.callee);
	if (!wanted(m, &f))
		return;
	/* Skip ended connections that an earlier snapshot had already. */
	if (ended && !flow_baseline__delta(m->past, t).fresh)
		return;
	r = row_of(m, &f);
	both = f.caller.netns != DISCOVER_NONE && f.callee.netns != DISCOVER_NONE;
	if (f.proto == DISCOVER_TCP && t->state == TCP_SYN_SENT)
		r->connecting++;
	else if (!ended)
		r->connections++;
	if (f.caller.netns != DISCOVER_NONE)
		add_end(m, r, f.caller, FLOW_FORWARD, both);
	if (f.callee.netns != DISCOVER_NONE)
		add_end(m, r, f.callee, FLOW_REVERSE, both);
	mark_faults(m, r, &f);
	m->t->n_connections += !ended;
}

static void add_all(struct making *m)
{
	for (uint32_t i = 0; i < m->s->n_netns; i++) {
		const struct discover_netns *n = &m->s->netns[i];

		m->t->n_sockets += n->n_sockets;
		for (uint32_t j = 0; n->traffic && j < n->n_sockets; j++)
			if (!n->sockets[j].listening)
				add_flow(m, (struct flow_socket){i, j});
	}
}

static void divide(struct flow_table *t, double seconds)
{
	for (size_t i = 0; i < t->n_rows; i++) {
		struct flow_counters *d = &t->rows[i].done;

		for (int k = FLOW_FORWARD; k <= FLOW_REVERSE; k++) {
			d->bytes[k] /= seconds;
			d->segs[k] /= seconds;
		}
		d->retrans /= seconds;
		d->opened /= seconds;
		d->drops /= seconds;
	}
}

static void take_active(struct flow_table *t, struct scopes *scopes, int64_t now_ns)
{
	for (size_t i = 0; scopes && i < scopes->n_runs; i++) {
		struct scope_run *r = &scopes->runs[i];

		for (size_t k = 0; r->alive && k < r->n_faults; k++)
			if (t->n_active < FLOW_MAX_ACTIVE &&
			    scope_fault__active(&r->faults[k], now_ns))
				t->active[t->n_active++] = (struct flow_active){r, &r->faults[k]};
	}
}

static void take_filter(struct making *m)
{
	const struct discover_match *d = m->filter->m;

	m->process = xcalloc(m->s->n_processes + 1, sizeof(*m->process));
	m->netns = xcalloc(m->s->n_netns + 1, sizeof(*m->netns));
	for (size_t i = 0; i < d->n_processes; i++)
		m->process[d->processes[i]] = true;
	/* All of a namespace is wanted only if the selector chose the namespace itself. */
	for (size_t i = 0; i < d->n_netns; i++)
		m->netns[d->netns[i]] = m->filter->t->kind >= SELECTOR_NETNS;
}

static void making__reset(struct making *m)
{
	peers__free(m->peers);
	names__reset(&m->names);
	intern__reset(&m->rows);
	free(m->process);
	free(m->netns);
}

void flow_table__build(const struct snapshot *s, const struct flow_baseline *past, double seconds,
		       struct scopes *scopes, int64_t now_ns, const struct flow_filter *filter,
		       struct flow_table *ret)
{
	_cleanup_(making__reset) struct making m = {
		.s = s, .past = past, .peers = peers__of(s), .filter = filter, .t = ret};

	*ret = (struct flow_table){.arena = arena__new(), .rated = past && seconds > 0};
	names__init(&m.names, s, scopes, ret->arena);
	if (filter)
		take_filter(&m);
	take_active(ret, scopes, now_ns);
	add_all(&m);
	flow_table__devices(ret, s, past, seconds, &m.names, m.netns);
	if (ret->rated)
		divide(ret, seconds);
}

void flow_table__reset(struct flow_table *t)
{
	free(t->rows);
	free(t->devices);
	arena__free(t->arena);
	*t = (struct flow_table){0};
}
