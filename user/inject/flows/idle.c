// SPDX-License-Identifier: GPL-2.0-only
/*
 * idle.c: finds out why a fault applies to no packet. It looks at the sockets of this machine, and
 * at the addresses and ports that the kernel translates between them. It reports only what these
 * prove.
 */
#include "inject/flows/internal.h"

#include "lib/text.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <string.h>

struct looking {
	const struct snapshot *s;
	struct scope_run *r;
	const struct scope_fault *f;
	struct scope_fault any_port; /* the same fault without ports */
	struct peers *peers;
	struct names names;
	struct arena *arena; /* of @names */
	json_t *instead;
	bool by_process;    /* some members are sockets of processes */
	struct text advice; /* what to choose instead, in words */
};

static bool meets(const struct looking *l, const struct scope_fault *f, uint8_t proto,
		  const struct flow_end *a, const struct flow_end *b)
{
	return scope_fault__matches(l->r, f, proto, a, b) ||
	       scope_fault__matches(l->r, f, proto, b, a);
}

/* The end with the socket @k, which may be none. */
static struct flow_end end_of(const struct looking *l, struct flow_socket k, uint8_t family,
			      const uint8_t *addr, uint16_t port)
{
	uint32_t owner = peers__owner(l->peers, k);

	return (struct flow_end){
		.netns = k.netns == DISCOVER_NONE ? NULL : &l->s->netns[k.netns],
		.addr = addr__from(family, addr),
		.port = port,
		.pid = owner == DISCOVER_NONE ? 0 : l->s->processes[owner].pid,
	};
}

/* The process that has a socket of @e's port. */
static void find_owner(const struct looking *l, struct flow_end *e)
{
	for (uint32_t i = 0; e->netns && i < e->netns->n_sockets && !e->pid; i++) {
		struct flow_socket k = {(uint32_t)(e->netns - l->s->netns), i};
		uint32_t owner = e->netns->sockets[i].local_port == e->port
					 ? peers__owner(l->peers, k)
					 : DISCOVER_NONE;

		e->pid = owner == DISCOVER_NONE ? 0 : l->s->processes[owner].pid;
	}
}

/* The end at @addr as @netns sees it, with its process if the fault chooses processes. */
static struct flow_end end_at(const struct looking *l, uint32_t netns, uint8_t family,
			      const uint8_t *addr, uint16_t port)
{
	struct flow_end e = {.addr = addr__from(family, addr), .port = port};
	uint32_t in = peers__netns(l->peers, netns, &e.addr);

	e.netns = in == DISCOVER_NONE ? NULL : &l->s->netns[in];
	if (l->by_process)
		find_owner(l, &e);
	return e;
}

static const char *place_of(struct looking *l, const struct discover_netns *n)
{
	const char *name = n ? names__netns(&l->names, (uint32_t)(n - l->s->netns)) : "";

	return *name ? name : "this machine's own namespace";
}

/* ---- translated addresses and ports ---- */

/*
 * Note what the fault must choose in addition: @port, and @addr (NULL: it is already chosen).
 * @member: the member that the address stands for; NULL: not known.
 */
static void add_instead(struct looking *l, const char *addr, uint16_t port, const char *member)
{
	json_t *x = json_pack("{s:s*,s:i,s:s*}", "address", addr, "port", port, "beside", member),
	       *other;
	size_t i;

	json_array_foreach(l->instead, i, other)
		if (json_equal(other, x)) {
			json_decref(x);
			return;
		}
	json_array_append_new(l->instead, x);
}

/* The client connects to a virtual address. Packets that leave its namespace have another. */
static void say_translated(struct looking *l, const struct flow_end *client,
			   const struct flow_end *asked, struct flow_end *server, struct text *t)
{
	const struct discover_process *p;
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN];

	addr__format(&asked->addr, from, sizeof(from));
	addr__format(&server->addr, to, sizeof(to));
	if (!server->netns || server->netns != client->netns)
		add_instead(l, to, server->port, NULL);
	if (t->n) /* one of several servers; the first was named */
		return;
	find_owner(l, server);
	p = server->pid ? snapshot__process(l->s, server->pid) : NULL;
	if (!server->netns || server->netns != client->netns)
		text__add(t, "%s port %u is translated to %s port %u in %s", from, asked->port, to,
			  server->port, place_of(l, client->netns)),
			text__add(&l->advice, "choose cidr:%s#%u", to, server->port);
	else if (p)
		text__add(t, "connections to %s port %u go through the local proxy `%s` of user %s",
			  from, asked->port, p->comm, p->user),
			text__add(&l->advice, "for what it sends, choose comm:%s", p->comm);
	else
		text__add(t, "connections to %s port %u go through a local proxy at port %u", from,
			  asked->port, server->port),
			text__add(&l->advice, "choose its process");
}

/* Does another server answer for @x->asked too? */
static bool is_shared(const struct discover_netns *n, const struct discover_nat *x)
{
	for (size_t i = 0; i < n->n_nat; i++) {
		const struct discover_nat *o = &n->nat[i];

		if (o->proto == x->proto && o->asked_port == x->asked_port &&
		    !memcmp(o->asked, x->asked, sizeof(x->asked)) &&
		    memcmp(o->server, x->server, sizeof(x->server)) != 0)
			return true;
	}
	return false;
}

/*
 * The server's address is translated on the way, so the client's device never sees it. The server's
 * own device sees both addresses, unless the server is on another machine, or the client's address
 * is translated too.
 */
static bool is_virtual(struct looking *l, uint32_t netns, const struct discover_nat *x,
		       const struct flow_end *client, const struct flow_end *asked,
		       const struct flow_end *server, struct text *t)
{
	char addr[INET6_ADDRSTRLEN];

	if (client->netns == &l->s->netns[netns] || meets(l, l->f, x->proto, client, asked) ||
	    (server->netns && !x->masked))
		return false;
	addr__format(&asked->addr, addr, sizeof(addr));
	if (!is_shared(&l->s->netns[netns], x))
		add_instead(l, addr, asked->port, scope_run__member(l->r, server));
	if (t->n)
		return true;
	text__add(t, "the server is reached by the virtual address %s port %u", addr, asked->port);
	text__add(&l->advice, "choose cidr:%s in its place", addr);
	return true;
}

static bool is_translated(struct looking *l, uint32_t netns, const struct discover_nat *x,
			  struct text *t)
{
	struct flow_end client = end_at(l, netns, x->family, x->client, x->client_port),
			asked = end_at(l, netns, x->family, x->asked, x->asked_port),
			server = end_at(l, netns, x->family, x->server, x->server_port),
			published = server;

	if (meets(l, l->f, x->proto, &client, &server))
		return is_virtual(l, netns, x, &client, &asked, &server, t);
	if (client.netns == &l->s->netns[netns] && meets(l, l->f, x->proto, &client, &asked)) {
		say_translated(l, &client, &asked, &server, t);
		return true;
	}
	published.port = x->asked_port;
	if (x->asked_port == x->server_port || !meets(l, l->f, x->proto, &client, &published))
		return false;
	add_instead(l, NULL, x->server_port, NULL);
	if (t->n)
		return true;
	text__add(t, "port %u is translated by %s, the server's own port is %u", x->asked_port,
		  place_of(l, &l->s->netns[netns]), x->server_port);
	text__add(&l->advice, "choose port %u", x->server_port);
	return true;
}

static bool find_translated(struct looking *l, struct text *t)
{
	bool found = false;

	for (uint32_t i = 0; i < l->s->n_netns; i++)
		for (size_t k = 0; k < l->s->netns[i].n_nat; k++)
			found |= is_translated(l, i, &l->s->netns[i].nat[k], t);
	return found;
}

/* ---- the wrong end of a cable ---- */

static bool is_on(const struct scope_side *s, size_t member)
{
	return !s->any && s->members[member / 64] >> member % 64 & 1;
}

/* Is one side a device of the namespace on the other side? Both are one end of the cable then. */
static bool find_own_device(struct looking *l, struct text *t)
{
	const struct scope_run *r = l->r;

	for (size_t i = 0; i < l->f->n_edges; i++)
		for (size_t a = 0; a < r->n_members; a++)
			for (size_t b = 0; b < r->n_members; b++) {
				const struct scope_edge *e = &l->f->edges[i];
				const struct scope_member *dev = &r->members[a],
							  *all = &r->members[b];

				if (!((is_on(&e->from, a) && is_on(&e->to, b)) ||
				      (is_on(&e->to, a) && is_on(&e->from, b))) ||
				    !dev->device || all->device || !dev->n_netns ||
				    !numbers__have(all->netns, all->n_netns, dev->netns[0]))
					continue;
				text__add(
					t,
					"interface %s is in the namespace that is the other side too",
					dev->device);
				text__add(
					&l->advice,
					"leave that side out, or name who is at the other end of the cable");
				return true;
			}
	return false;
}

/* ---- connections ---- */

struct seen {
	size_t met; /* connections that the fault applies to */
	/* server of a connection that only its port excludes; port 0: none */
	struct flow_end ports;
	const struct discover_netns *inside; /* has connections that do not leave it */
};

/* Is one side all of the namespace @n, and the other one everybody else? */
static bool is_side(const struct looking *l, const struct discover_netns *n)
{
	for (size_t i = 0; i < l->f->n_edges; i++) {
		const struct scope_edge *e = &l->f->edges[i];

		for (size_t k = 0; k < l->r->n_members; k++)
			if (e->from.any != e->to.any && is_on(e->from.any ? &e->to : &e->from, k) &&
			    numbers__have(l->r->members[k].netns, l->r->members[k].n_netns,
					  n->id.ino))
				return true;
	}
	return false;
}

/* Find the namespace of @b as @netns sees it; of several, one that the fault applies to. */
static void find_netns(const struct looking *l, uint32_t netns, uint8_t proto,
		       const struct flow_end *a, struct flow_end *b)
{
	uint32_t in = peers__netns(l->peers, netns, &b->addr);

	if (in != DISCOVER_NONE) {
		b->netns = &l->s->netns[in];
		return;
	}
	for (size_t i = 0; i < l->s->n_netns; i++) {
		struct flow_end there = *b;

		there.netns = &l->s->netns[i];
		if (scan__address(&there.netns->scan, &b->addr) &&
		    meets(l, &l->any_port, proto, a, &there))
			*b = there;
	}
}

/* The ends of a socket's connection. Returns the socket at the other end, if it is here. */
static struct flow_socket find_ends(const struct looking *l, struct flow_socket here,
				    struct flow_end *a, struct flow_end *b)
{
	const struct discover_socket *k = &l->s->netns[here.netns].sockets[here.socket];
	struct flow_socket there = peers__mirror(l->peers, here);

	*a = end_of(l, here, k->family, k->local, k->local_port);
	*b = end_of(l, there, k->family, k->remote, k->remote_port);
	if (there.netns == DISCOVER_NONE)
		find_netns(l, here.netns, k->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP, a,
			   b);
	return there;
}

static void look_at(struct looking *l, uint32_t netns, uint32_t socket, struct seen *seen)
{
	const struct discover_socket *k = &l->s->netns[netns].sockets[socket];
	const uint8_t proto = k->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP;
	struct flow_end a, b;
	bool met;

	find_ends(l, (struct flow_socket){netns, socket}, &a, &b);
	met = meets(l, l->f, proto, &a, &b);
	if (a.netns && a.netns == b.netns) {
		if (met || is_side(l, a.netns))
			seen->inside = a.netns;
		return;
	}
	/* One that is being closed may have nothing more to send. */
	seen->met += met && l->s->netns[netns].traffic[socket].state == TCP_ESTABLISHED;
	if (!met && !seen->ports.port && meets(l, &l->any_port, proto, &a, &b))
		seen->ports = k->accepted ? a : b;
}

static void find_connections(struct looking *l, struct text *t)
{
	struct seen seen = {0};

	for (uint32_t i = 0; i < l->s->n_netns; i++)
		for (uint32_t k = 0; k < l->s->netns[i].n_sockets; k++)
			if (!l->s->netns[i].sockets[k].listening)
				look_at(l, i, k, &seen);
	if (seen.met) {
		text__add(t, "the connections between them sent nothing that it matches");
	} else if (seen.ports.port) {
		text__add(t, "their connections use %s, as %u",
			  l->f->not_ports ? "only ports that are left out" : "other ports",
			  seen.ports.port);
	} else if (seen.inside) {
		text__add(t, "the connections of %s do not leave it", place_of(l, seen.inside));
		text__add(&l->advice, "choose it on both sides, or the processes");
	} else {
		text__add(t, "there is no connection between them");
	}
}

/* ---- the fault ---- */

static struct looking look(struct scope_run *r, const struct scope_fault *f,
			   const struct snapshot *s)
{
	struct looking l = {.s = s, .r = r, .f = f, .any_port = *f, .peers = peers__of(s)};
	struct scope_fault *any = &l.any_port;

	any->n_ports = any->n_sports = any->n_dports = 0;
	any->edges = xcalloc(f->n_edges + 1, sizeof(*f->edges));
	for (size_t i = 0; i < f->n_edges; i++) {
		any->edges[i] = f->edges[i];
		any->edges[i].from.n_ports = any->edges[i].to.n_ports = 0;
	}
	return l;
}

static void looking__reset(struct looking *l)
{
	free(l->any_port.edges);
	peers__free(l->peers);
	names__reset(&l->names);
	arena__free(l->arena);
	json_decref(l->instead);
	cleanup_text(&l->advice);
}

json_t *scope_fault__explain_idle(struct scope_run *r, const struct scope_fault *f,
				  const struct snapshot *s, bool over)
{
	_cleanup_(looking__reset) struct looking l = look(r, f, s);
	_cleanup_(cleanup_text) struct text t = {0};

	l.arena = arena__new();
	l.instead = json_array();
	names__init(&l.names, s, NULL, l.arena);
	for (size_t i = 0; i < r->n_members; i++)
		l.by_process |= r->members[i].n_processes > 0;
	if (!find_translated(&l, &t) && !find_own_device(&l, &t) && over)
		find_connections(&l, &t);
	return t.n ? json_pack("{s:s,s:s*,s:O}", "fact", t.v, "advice", l.advice.v, "instead",
			       l.instead)
		   : NULL;
}

void scope_fault__connections(struct scope_run *r, const struct scope_fault *f,
			      const struct snapshot *s, flow_connection_fn *fn, void *arg)
{
	_cleanup_(looking__reset) struct looking l = look(r, f, s);
	for (uint32_t i = 0; i < s->n_netns; i++)
		for (uint32_t k = 0; k < s->netns[i].n_sockets; k++) {
			struct flow_socket there;
			struct flow_end a, b;

			if (s->netns[i].sockets[k].listening ||
			    s->netns[i].sockets[k].proto != DISCOVER_TCP)
				continue;
			there = find_ends(&l, (struct flow_socket){i, k}, &a, &b);
			/* This connection was already seen from its other end. */
			if (there.netns != DISCOVER_NONE &&
			    (there.netns < i || (there.netns == i && there.socket < k)))
				continue;
			if (meets(&l, f, IPPROTO_TCP, &a, &b))
				fn(&s->netns[i], k, arg);
		}
}
