// SPDX-License-Identifier: GPL-2.0-only
/*
 * no_match.c: explains why a fault matches no packet. It examines the sockets of this host and the NAT
 * entries between them, and reports only what these prove.
 */
#include "inject/flows/flows.h"

#include "inject/flows/labels.h"
#include "inject/flows/peers.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/text.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <string.h>

struct diagnosis {
	bool inconclusive; /* the sockets do not show that the selectors or ports are wrong */
	const struct snapshot *s;
	struct scope_run *r;
	const struct scope_fault *f;
	struct scope_fault any_port; /* the same fault without ports */
	struct peers *peers;
	struct flow_labels labels;
	struct arena *arena; /* of @labels */
	json_t *suggestions;
	bool by_process;    /* some members are sockets of processes */
	struct text advice; /* what to select instead */
};

static bool matches(const struct diagnosis *d, const struct scope_fault *f, uint8_t proto,
		    const struct flow_end *a, const struct flow_end *b)
{
	return scope_fault__matches(d->r, f, proto, a, b) ||
	       scope_fault__matches(d->r, f, proto, b, a);
}

/* Builds the end of a flow from the socket @k, which may be absent. */
static struct flow_end end_of(const struct diagnosis *d, struct flow_socket k, uint8_t family,
			      const uint8_t *addr, uint16_t port)
{
	uint32_t owner = peers__owner(d->peers, k);

	return (struct flow_end){
		.netns = k.netns == DISCOVER_NONE ? NULL : &d->s->netns[k.netns],
		.addr = addr__from(family, addr),
		.port = port,
		.pid = owner == DISCOVER_NONE ? 0 : d->s->processes[owner].pid,
	};
}

/* Find the process that has a socket on @e's port. */
static void find_owner(const struct diagnosis *d, struct flow_end *e)
{
	for (uint32_t i = 0; e->netns && i < e->netns->n_sockets && !e->pid; i++) {
		struct flow_socket k = {(uint32_t)(e->netns - d->s->netns), i};
		uint32_t owner = e->netns->sockets[i].local_port == e->port
					 ? peers__owner(d->peers, k)
					 : DISCOVER_NONE;

		e->pid = owner == DISCOVER_NONE ? 0 : d->s->processes[owner].pid;
	}
}

/* Returns the end at @addr as seen from @netns, with its process if the fault selects processes. */
static struct flow_end end_at(const struct diagnosis *d, uint32_t netns, uint8_t family,
			      const uint8_t *addr, uint16_t port)
{
	struct flow_end e = {.addr = addr__from(family, addr), .port = port};
	uint32_t in = peers__netns(d->peers, netns, &e.addr);

	e.netns = in == DISCOVER_NONE ? NULL : &d->s->netns[in];
	if (d->by_process)
		find_owner(d, &e);
	return e;
}

static const char *netns_name(struct diagnosis *d, const struct discover_netns *n)
{
	const char *name = n ? flow_labels__netns(&d->labels, (uint32_t)(n - d->s->netns)) : "";

	return *name ? name : "the host's namespace";
}

/* ---- translated addresses and ports ---- */

/*
 * Record what the fault must also select: @port, and @addr unless it is NULL. @member is the member
 * that the address stands for, or NULL if unknown.
 */
static void add_suggestion(struct diagnosis *d, const char *addr, uint16_t port, const char *member)
{
	json_t *x = json_pack("{s:s*,s:i,s:s*}", "address", addr, "port", port, "beside", member),
	       *other;
	size_t i;

	json_array_foreach(d->suggestions, i, other)
		if (json_equal(other, x)) {
			json_decref(x);
			return;
		}
	json_array_append_new(d->suggestions, x);
}

/* The client connects to a virtual IP, which is translated before packets leave its namespace. */
static void explain_dnat(struct diagnosis *d, const struct flow_end *client,
			 const struct flow_end *orig_dst, struct flow_end *server, struct text *t)
{
	const struct discover_process *p;
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN];

	addr__format(&orig_dst->addr, from, sizeof(from));
	addr__format(&server->addr, to, sizeof(to));
	if (!server->netns || server->netns != client->netns)
		add_suggestion(d, to, server->port, NULL);
	if (t->n) /* this is a further backend, and the message already names the first */
		return;
	find_owner(d, server);
	p = server->pid ? snapshot__process(d->s, server->pid) : NULL;
	if (!server->netns || server->netns != client->netns) {
		text__add(t, "%s port %u is translated to %s port %u in %s", from, orig_dst->port,
			  to, server->port, netns_name(d, client->netns));
		text__add(&d->advice, "select cidr:%s#%u", to, server->port);
	} else if (p) {
		text__add(t, "connections to %s port %u go through the local proxy `%s` of user %s",
			  from, orig_dst->port, p->comm, p->user);
		text__add(&d->advice, "for what it sends, select comm:%s", p->comm);
	} else {
		text__add(t, "connections to %s port %u go through a local proxy at port %u", from,
			  orig_dst->port, server->port);
		text__add(&d->advice, "select its process");
	}
}

/* Is there another backend for the same original destination? */
static bool has_other_backend(const struct discover_netns *n, const struct discover_nat *x)
{
	for (size_t i = 0; i < n->n_nat; i++) {
		const struct discover_nat *o = &n->nat[i];

		if (o->proto == x->proto && o->orig_port == x->orig_port &&
		    !memcmp(o->orig_dst, x->orig_dst, sizeof(x->orig_dst)) &&
		    memcmp(o->server, x->server, sizeof(x->server)) != 0)
			return true;
	}
	return false;
}

/*
 * The server's address is translated on the way, so the client's device never sees it. The server's
 * own device sees both addresses, unless the server is on another host, or the client's address is
 * translated too.
 */
static bool explain_virtual_address(struct diagnosis *d, uint32_t netns,
				    const struct discover_nat *x, const struct flow_end *client,
				    const struct flow_end *orig_dst, const struct flow_end *server,
				    struct text *t)
{
	char addr[INET6_ADDRSTRLEN];

	if (client->netns == &d->s->netns[netns] || matches(d, d->f, x->proto, client, orig_dst) ||
	    (server->netns && !x->snat))
		return false;
	addr__format(&orig_dst->addr, addr, sizeof(addr));
	if (!has_other_backend(&d->s->netns[netns], x))
		add_suggestion(d, addr, orig_dst->port, scope_run__member(d->r, server));
	if (t->n)
		return true;
	text__add(t, "the server is reached by the virtual address %s port %u", addr,
		  orig_dst->port);
	text__add(&d->advice, "select cidr:%s instead", addr);
	return true;
}

/*
 * Returns whether the fault matches the connection of @client to @server, or would if a selected
 * process of that namespace had opened it. The translation would be the same.
 */
static bool would_match(const struct diagnosis *d, uint8_t proto, struct flow_end client,
			const struct flow_end *server)
{
	if (matches(d, d->f, proto, &client, server))
		return true;
	for (const struct scope_member *m = d->r->members; m < d->r->members + d->r->n_members; m++)
		for (size_t i = 0; i < m->n_processes; i++) {
			const struct discover_process *p =
				snapshot__process(d->s, (pid_t)m->processes[i]);

			if (!p || DISCOVER_AT(d->s->netns, p->netns) != client.netns)
				continue;
			client.pid = p->pid;
			if (matches(d, d->f, proto, &client, server))
				return true;
			break;
		}
	return false;
}

static bool explain_translation(struct diagnosis *d, uint32_t netns, const struct discover_nat *x,
				struct text *t)
{
	struct flow_end client = end_at(d, netns, x->family, x->client, x->client_port),
			orig_dst = end_at(d, netns, x->family, x->orig_dst, x->orig_port),
			server = end_at(d, netns, x->family, x->server, x->server_port),
			published = server;

	if (matches(d, d->f, x->proto, &client, &server))
		return explain_virtual_address(d, netns, x, &client, &orig_dst, &server, t);
	if (client.netns == &d->s->netns[netns] && would_match(d, x->proto, client, &orig_dst) &&
	    !would_match(d, x->proto, client, &server)) {
		explain_dnat(d, &client, &orig_dst, &server, t);
		return true;
	}
	published.port = x->orig_port;
	if (x->orig_port == x->server_port || !matches(d, d->f, x->proto, &client, &published))
		return false;
	add_suggestion(d, NULL, x->server_port, NULL);
	if (t->n)
		return true;
	text__add(t, "port %u is translated by %s, the server's own port is %u", x->orig_port,
		  netns_name(d, &d->s->netns[netns]), x->server_port);
	text__add(&d->advice, "select port %u", x->server_port);
	return true;
}

static bool find_translated(struct diagnosis *d, struct text *t)
{
	bool found = false;

	for (uint32_t i = 0; i < d->s->n_netns; i++)
		for (size_t k = 0; k < d->s->netns[i].n_nat; k++)
			found |= explain_translation(d, i, &d->s->netns[i].nat[k], t);
	return found;
}

/* ---- both sides at the same end of a link ---- */

static bool side_has_member(const struct scope_side *s, size_t member)
{
	return !s->any && s->members[member / 64] >> member % 64 & 1;
}

/* Is one side a device of the namespace on the other side? Then both are the same end of a link. */
static bool find_own_device(struct diagnosis *d, struct text *t)
{
	const struct scope_run *r = d->r;

	for (size_t i = 0; i < d->f->n_edges; i++)
		for (size_t a = 0; a < r->n_members; a++)
			for (size_t b = 0; b < r->n_members; b++) {
				const struct scope_edge *e = &d->f->edges[i];
				const struct scope_member *dev = &r->members[a],
							  *all = &r->members[b];

				if (!((side_has_member(&e->from, a) &&
				       side_has_member(&e->to, b)) ||
				      (side_has_member(&e->to, a) &&
				       side_has_member(&e->from, b))) ||
				    !dev->device || all->device || !dev->n_netns ||
				    !scope_member__has_netns(all, dev->netns[0]))
					continue;
				text__add(
					t,
					"interface %s is in the namespace that is the other side too",
					dev->device);
				text__add(
					&d->advice,
					"omit that side, or name the peer at the other end of the link");
				return true;
			}
	return false;
}

/* ---- connections ---- */

struct connection_summary {
	size_t matched; /* connections that the fault applies to */
	/* the server of a connection that would match except for its port; port 0: none */
	struct flow_end wrong_port;
	const struct discover_netns *inside; /* a namespace with connections that do not leave it */
};

/* Is one side the whole namespace @n, and the other side everything else? */
static bool is_isolated(const struct diagnosis *d, const struct discover_netns *n)
{
	for (size_t i = 0; i < d->f->n_edges; i++) {
		const struct scope_edge *e = &d->f->edges[i];

		for (size_t k = 0; k < d->r->n_members; k++)
			if (e->from.any != e->to.any &&
			    side_has_member(e->from.any ? &e->to : &e->from, k) &&
			    !d->r->members[k].n_processes &&
			    scope_member__has_netns(&d->r->members[k], n->id.ino))
				return true;
	}
	return false;
}

/*
 * Finds the namespace of @b as seen from @netns. If several have the address, prefers one that the
 * fault applies to.
 */
static void find_netns(const struct diagnosis *d, uint32_t netns, uint8_t proto,
		       const struct flow_end *a, struct flow_end *b)
{
	uint32_t in = peers__netns(d->peers, netns, &b->addr);

	if (in != DISCOVER_NONE) {
		b->netns = &d->s->netns[in];
		return;
	}
	for (size_t i = 0; i < d->s->n_netns; i++) {
		struct flow_end other_end = *b;

		other_end.netns = &d->s->netns[i];
		if (netns_scan__address(&other_end.netns->scan, &b->addr) &&
		    matches(d, &d->any_port, proto, a, &other_end))
			*b = other_end;
	}
}

/* Find the ends of a socket's connection. Returns the peer's socket, if it is on this host. */
static struct flow_socket find_ends(const struct diagnosis *d, struct flow_socket this_end,
				    struct flow_end *a, struct flow_end *b)
{
	const struct discover_socket *k = &d->s->netns[this_end.netns].sockets[this_end.socket];
	struct flow_socket other_end = peers__other_end(d->peers, this_end);

	*a = end_of(d, this_end, k->family, k->local, k->local_port);
	*b = end_of(d, other_end, k->family, k->remote, k->remote_port);
	if (other_end.netns == DISCOVER_NONE)
		find_netns(d, this_end.netns, k->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP,
			   a, b);
	return other_end;
}

static void examine_socket(struct diagnosis *d, uint32_t netns, uint32_t socket,
			   struct connection_summary *seen)
{
	const struct discover_socket *k = &d->s->netns[netns].sockets[socket];
	const uint8_t proto = k->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP;
	struct flow_end a, b;
	bool matched;

	find_ends(d, (struct flow_socket){netns, socket}, &a, &b);
	matched = matches(d, d->f, proto, &a, &b);
	/* Only a fault on processes sees the connections within a namespace. */
	if (!matched && !seen->wrong_port.port &&
	    (d->by_process || !a.netns || a.netns != b.netns) &&
	    matches(d, &d->any_port, proto, &a, &b))
		seen->wrong_port = k->accepted ? a : b;
	if (a.netns && a.netns == b.netns && !(matched && d->by_process)) {
		if (matched || is_isolated(d, a.netns))
			seen->inside = a.netns;
		return;
	}
	/* A connection that is closing may have nothing more to send. */
	seen->matched += matched && d->s->netns[netns].traffic[socket].state == TCP_ESTABLISHED;
}

/* Returns the PID of a member that is a single process with children, or 0. */
static int single_parent(const struct diagnosis *d)
{
	for (const struct scope_member *m = d->r->members; m < d->r->members + d->r->n_members; m++)
		for (size_t i = 0; m->n_processes == 1 && i < d->s->n_processes; i++) {
			const struct discover_process *p = &d->s->processes[i];

			if (m->processes[0] == (uint64_t)p->ppid && p->pid != d->s->self)
				return p->ppid;
		}
	return 0;
}

static void find_connections(struct diagnosis *d, struct text *t)
{
	struct connection_summary seen = {0};

	for (uint32_t i = 0; i < d->s->n_netns; i++)
		for (uint32_t k = 0; k < d->s->netns[i].n_sockets; k++)
			if (!d->s->netns[i].sockets[k].listening)
				examine_socket(d, i, k, &seen);
	if (seen.matched) {
		text__add(t, "the connections between them sent nothing that it matches");
		d->inconclusive = true;
	} else if (seen.wrong_port.port) {
		text__add(t, "their connections use %s, as %u",
			  d->f->not_ports ? "only excluded ports" : "other ports",
			  seen.wrong_port.port);
		/* A connection to the right port may have been closed since. */
		d->inconclusive = true;
	} else if (seen.inside) {
		text__add(t, "the connections of %s do not leave it", netns_name(d, seen.inside));
		text__add(&d->advice, "select it on both sides, or select the processes");
	} else {
		const int pid = single_parent(d);

		/* A connection that was closed has left no trace of its process. */
		text__add(t, "there is no connection between them now");
		d->inconclusive = true;
		if (pid)
			text__add(&d->advice,
				  "if a child of process %d has the connection, select `tree:%d`",
				  pid, pid);
	}
}

/* ---- the fault ---- */

static struct diagnosis diagnosis__init(struct scope_run *r, const struct scope_fault *f,
					const struct snapshot *s)
{
	struct diagnosis d = {.s = s, .r = r, .f = f, .any_port = *f, .peers = peers__of(s)};
	struct scope_fault *any = &d.any_port;

	for (size_t i = 0; i < r->n_members; i++)
		d.by_process |= r->members[i].n_processes > 0;
	any->n_ports = any->n_sports = any->n_dports = 0;
	any->edges = xcalloc(f->n_edges + 1, sizeof(*f->edges));
	for (size_t i = 0; i < f->n_edges; i++) {
		any->edges[i] = f->edges[i];
		any->edges[i].from.n_ports = any->edges[i].to.n_ports = 0;
	}
	return d;
}

static void diagnosis__reset(struct diagnosis *d)
{
	free(d->any_port.edges);
	peers__free(d->peers);
	flow_labels__reset(&d->labels);
	arena__free(d->arena);
	json_decref(d->suggestions);
	cleanup_text(&d->advice);
}

json_t *scope_fault__explain_no_match(struct scope_run *r, const struct scope_fault *f,
				      const struct snapshot *s, bool after_run)
{
	_cleanup_(diagnosis__reset) struct diagnosis d = diagnosis__init(r, f, s);
	_cleanup_(cleanup_text) struct text t = {0};

	d.arena = arena__new();
	d.suggestions = json_array();
	flow_labels__init(&d.labels, s, NULL, d.arena);
	if (!find_translated(&d, &t) && !find_own_device(&d, &t) && after_run)
		find_connections(&d, &t);
	return t.n ? json_pack("{s:s,s:s*,s:O,s:o*}", "fact", t.v, "advice", d.advice.v, "instead",
			       d.suggestions, "inconclusive", d.inconclusive ? json_true() : NULL)
		   : NULL;
}

/*
 * Returns whether the socket of @e belongs to a member. Its address alone does not show that:
 * another network on this host, such as that of a second lab, may use the same addresses.
 */
static bool is_selected(const struct scope_run *r, const struct flow_end *e)
{
	for (const struct scope_member *m = r->members; m < r->members + r->n_members; m++) {
		if (scope_member__has_netns(m, e->netns->id.ino))
			return true;
		for (size_t i = 0; i < m->n_processes; i++)
			if (e->pid && m->processes[i] == (uint64_t)e->pid)
				return true;
	}
	return false;
}

static bool is_at(const struct flow_end *e, uint8_t family, const uint8_t *addr, uint16_t port)
{
	const struct chaos_addr x = addr__from(family, addr);

	return e->port == port && addr__equal(&x, &e->addr);
}

/* Returns the real peer of the socket @a, which knows it as @b, perhaps through NAT. */
static struct flow_end behind_nat(const struct diagnosis *d, const struct flow_end *a,
				  const struct flow_end *b)
{
	for (uint32_t i = 0; i < d->s->n_netns; i++)
		for (size_t k = 0; k < d->s->netns[i].n_nat; k++) {
			const struct discover_nat *x = &d->s->netns[i].nat[k];

			if (x->proto != IPPROTO_TCP ||
			    (x->client_port != a->port && x->client_port != b->port))
				continue;
			if (is_at(a, x->family, x->client, x->client_port) &&
			    is_at(b, x->family, x->orig_dst, x->orig_port))
				return end_at(d, i, x->family, x->server, x->server_port);
			/* Masquerading keeps the port if it can. */
			if (is_at(a, x->family, x->server, x->server_port) &&
			    (x->snat ? b->port == x->client_port
				     : is_at(b, x->family, x->client, x->client_port)))
				return end_at(d, i, x->family, x->client, x->client_port);
		}
	return *b;
}

/*
 * The peer counts as what it really is. Its other address counts only if the run names just that.
 */
static bool matches_through_nat(const struct diagnosis *d, const struct flow_end *a,
				const struct flow_end *b)
{
	const struct flow_end real = behind_nat(d, a, b);

	return matches(d, d->f, IPPROTO_TCP, a, &real) ||
	       (!scope_run__member(d->r, &real) && scope_run__member(d->r, b) &&
		matches(d, d->f, IPPROTO_TCP, a, b));
}

/* If both ends are selected, that of the server stands for the connection. */
static bool precedes(const struct snapshot *s, struct flow_socket x, struct flow_socket y)
{
	const bool x_accepted = s->netns[x.netns].sockets[x.socket].accepted;

	if (x_accepted != s->netns[y.netns].sockets[y.socket].accepted)
		return x_accepted;
	return x.netns != y.netns ? x.netns < y.netns : x.socket < y.socket;
}

void scope_fault__connections(struct scope_run *r, const struct scope_fault *f,
			      const struct snapshot *s, flow_connection_fn *fn, void *arg)
{
	_cleanup_(diagnosis__reset) struct diagnosis d = diagnosis__init(r, f, s);

	for (uint32_t i = 0; i < s->n_netns; i++)
		for (uint32_t k = 0; k < s->netns[i].n_sockets; k++) {
			const struct flow_socket this_end = {i, k};
			struct flow_socket other_end;
			struct flow_end a, b;

			if (!discover__is_connection(&s->netns[i], k))
				continue;
			other_end = find_ends(&d, this_end, &a, &b);
			if (other_end.netns != DISCOVER_NONE && is_selected(r, &b) &&
			    discover__is_connection(&s->netns[other_end.netns], other_end.socket) &&
			    precedes(s, other_end, this_end))
				continue;
			if (is_selected(r, &a) && (other_end.netns == DISCOVER_NONE
							   ? matches_through_nat(&d, &a, &b)
							   : matches(&d, f, IPPROTO_TCP, &a, &b)))
				fn(&s->netns[i], k, arg);
		}
}
