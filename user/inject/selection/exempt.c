// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/exempt.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/os/netlink.h"
#include "lib/os/netns.h"
#include "lib/os/rtnl.h"
#include "inject/discover/discover.h"
#include "inject/discover/listeners.h"
#include "inject/selection/members_file.h"
#include "inject/selection/prefix.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/types.h>

enum { TUN_FD_MAX = 256 };

/* Returns true if @addr is in a prefix of the plan. With @exact, only single addresses count. */
static bool is_in_plan(const struct dp_plan *plan, const struct chaos_addr *addr, bool exact)
{
	const struct dp_prefix x = {.addr = *addr, .len = 128};

	for (size_t i = 0; i < plan->n_members; i++)
		for (size_t j = 0; j < plan->members[i].n_prefixes; j++) {
			const struct dp_prefix *p = &plan->members[i].prefixes[j];

			if (prefix__contains(p, &x) && (exact ? p->len == 128 : !p->remote))
				return true;
		}
	return false;
}

static bool is_same(const struct dp_exempt *a, const struct dp_exempt *b)
{
	return a->port == b->port && a->peer_port == b->peer_port && a->proto == b->proto &&
	       addr__equal(&a->addr, &b->addr);
}

static void append(struct dp_plan *plan, const struct dp_exempt *x)
{
	for (size_t i = 0; i < plan->n_exempts; i++)
		if (is_same(&plan->exempts[i], x)) {
			/* The SSH session of this process is also a control connection. */
			plan->exempts[i].control |= x->control;
			return;
		}
	*ARRAY_ADD(plan->exempts, plan->n_exempts) = *x;
}

/*
 * Exempts @port of @addr, and also its neighbour discovery, which a partition with l2 would block.
 */
static void add(struct dp_plan *plan, const char *addr, unsigned int port, uint8_t proto,
		const char *what)
{
	struct dp_exempt x = {.port = (uint16_t)port, .proto = proto};

	if (port > 65535 || addr__parse(addr, &x.addr) || is_in_plan(plan, &x.addr, true))
		return; /* the experiment names it as a target */
	snprintf(x.what, sizeof(x.what), "%s %.46s", what, addr);
	append(plan, &x);
	x.port = 0;
	x.proto = 0; /* ARP and IPv6 neighbour discovery, see chaos_abi.h */
	snprintf(x.what, sizeof(x.what), "neighbour discovery of %.40s", addr);
	append(plan, &x);
}

/* Returns whether an address of the device @ifindex is the end of an exempt connection. */
static bool has_exempt_end(const struct dp_plan *plan, const struct netns_scan *own, int ifindex,
			   bool v4)
{
	for (const struct dp_exempt *x = plan->exempts; x < plan->exempts + plan->n_exempts; x++) {
		const struct addr_info *a =
			x->proto == IPPROTO_TCP ? netns_scan__address(own, &x->addr) : NULL;

		if (a && a->ifindex == ifindex && addr__is_v4(&x->addr) == v4)
			return true;
	}
	return false;
}

static void add_neighbour(struct dp_plan *plan, struct chaos_addr addr, bool control)
{
	static const uint8_t solicited_node[13] = {0xff, 0x02, [11] = 0x01, 0xff};
	struct dp_exempt x = {.addr = addr, .control = control};
	char text[INET6_ADDRSTRLEN];

	snprintf(x.what, sizeof(x.what), "neighbour discovery of %.40s",
		 addr__format(&addr, text, sizeof(text)));
	append(plan, &x);
	if (addr__is_v4(&addr))
		return;
	/* The first solicitation goes to this multicast group (RFC 4291, 2.7.1). */
	memcpy(&x.addr, solicited_node, sizeof(solicited_node));
	append(plan, &x);
}

/* A device loses its address or its route if a fault outlasts their lifetime. */
static void add_autoconfiguration(struct dp_plan *plan, const struct addr_info *a, int family)
{
	enum { DHCP_CLIENT = 68, DHCPV6_CLIENT = 546 };
	struct dp_exempt dhcp = {.addr = addr__from(a->family, a->addr),
				 .port = family == AF_INET ? DHCP_CLIENT : DHCPV6_CLIENT,
				 .proto = IPPROTO_UDP,
				 .what = "DHCP"};
	struct dp_exempt advertisements = {.what = "router advertisements"};

	if (a->family != family || (family == AF_INET6 && !addr_info__is_link_local(a)))
		return;
	append(plan, &dhcp);
	if (family == AF_INET6 && !addr__parse("ff02::1", &advertisements.addr))
		append(plan, &advertisements);
}

static bool is_vpn(const struct link_info *link)
{
	return !strcmp(link->kind, "tun") || !strcmp(link->kind, "wireguard");
}

/* Returns whether process @pid has the TUN device @name open. */
static bool serves_tun(pid_t pid, const char *name)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/fdinfo", pid);
	_cleanup_free_ char *line = xasprintf("\niff:\t%s\n", name);
	_cleanup_closedir_ DIR *dir = opendir(path);
	const struct dirent *d;

	/* A VPN opens its device early, and a server may have very many descriptors. */
	for (int i = 0; dir && i < TUN_FD_MAX && (d = readdir(dir)); i++) {
		_cleanup_free_ char *text = NULL;
		size_t n;

		if (!file__read_at(dirfd(dir), d->d_name, 4096, true, &text, &n) &&
		    strstr(text, line))
			return true;
	}
	return false;
}

static void add_tunnel_socket(struct dp_plan *plan, const struct netns_scan *own,
			      const struct link_info *link, const struct discover_socket *k,
			      const char *why)
{
	struct dp_exempt x = {.port = k->local_port,
			      .proto = k->proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP};

	snprintf(x.what, sizeof(x.what), "the tunnel %s, %s", link->name, why);
	for (const struct addr_info *a = own->addrs; a < own->addrs + own->n_addrs; a++) {
		x.addr = addr__from(a->family, a->addr);
		if (a->ifindex == link->ifindex || addr__is_loopback(&x.addr) ||
		    !discover_socket__accepts(k, &x.addr))
			continue;
		append(plan, &x);
		add_neighbour(plan, x.addr, false);
	}
}

/*
 * Exempts the outer packets of @link, a VPN in @netns_fd. Faults still act on the inner ones, at
 * that device. A VPN's sockets are those of the process that has its TUN device open, and the UDP
 * socket of WireGuard, like that of any tunnel in the kernel, belongs to no process.
 */
static void add_tunnel(struct dp_plan *plan, int netns_fd, const struct netns_scan *own,
		       const struct link_info *link, const char *why)
{
	const bool is_tun = !strcmp(link->kind, "tun");
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const struct discover_netns *n = NULL;
	_cleanup_free_ bool *is_owned = NULL;
	bool serves = false;
	struct netns_id id;

	if (netns__id(netns_fd, &id) || snapshot__take("", &s, NULL))
		return;
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	for (size_t i = 0; i < s.n_netns; i++)
		n = netns_id__equal(&s.netns[i].id, &id) ? &s.netns[i] : n;
	if (!n)
		return;
	is_owned = xcalloc(n->n_sockets + 1, sizeof(*is_owned));
	for (const struct discover_owner *o = s.owners; o < s.owners + s.n_owners; o++) {
		if (is_tun && (o == s.owners || o->process != o[-1].process))
			serves = serves_tun(s.processes[o->process].pid, link->name);
		if (&s.netns[o->netns] != n)
			continue;
		is_owned[o->socket] = true;
		if (serves)
			add_tunnel_socket(plan, own, link, &n->sockets[o->socket], why);
	}
	for (size_t i = 0; !is_tun && i < n->n_sockets; i++)
		if (!is_owned[i] && n->sockets[i].proto == DISCOVER_UDP)
			add_tunnel_socket(plan, own, link, &n->sockets[i], why);
}

/*
 * Exempts what keeps the device usable that carries the connection with @peer. A router resolves an
 * address of that device. If the connection does not end there, it is not known which, nor of which
 * family (RFC 8950), so all are exempted. @is_done marks the tunnels that are exempt already.
 */
static void add_uplink(struct dp_plan *plan, int netns_fd, struct mnl_socket *nl,
		       const struct netns_scan *own, struct dp_exempt peer, bool *is_done)
{
	const bool v4 = addr__is_v4(&peer.addr);
	const int family = v4 ? AF_INET : AF_INET6;
	struct chaos_addr next = peer.addr;
	const struct link_info *link =
		netns_scan__link(own, rtnl__next_hop(nl, family, &next.w[v4 ? 3 : 0]));
	bool routed;

	if (!link || link->loopback)
		return;
	if (is_vpn(link) && !is_done[link - own->links])
		add_tunnel(plan, netns_fd, own, link, "which carries ssh");
	is_done[link - own->links] = true;
	routed = !addr__equal(&next, &peer.addr) && !has_exempt_end(plan, own, link->ifindex, v4);
	for (size_t i = 0; i < own->n_addrs; i++) {
		const struct addr_info *a = &own->addrs[i];

		if (a->ifindex != link->ifindex)
			continue;
		add_autoconfiguration(plan, a, family);
		if (routed)
			add_neighbour(plan, addr__from(a->family, a->addr), peer.control);
	}
}

/*
 * The main routing table does not show every VPN that carries @x. Policy routing may choose the one
 * that has its address. And a client that has an address of this router may be masqueraded, and
 * then comes from any of them.
 */
static void add_vpns_of_address(struct dp_plan *plan, int netns_fd, const struct netns_scan *own,
				struct dp_exempt x, bool *is_done)
{
	const struct addr_info *a = netns_scan__address(own, &x.addr);

	for (size_t i = 0; a && i < own->n_links; i++) {
		const struct link_info *l = &own->links[i];

		if (is_done[i] || !is_vpn(l) || l->master ||
		    (l->ifindex != a->ifindex && !(own->forwards && x.peer_port)))
			continue;
		add_tunnel(plan, netns_fd, own, l, "which may carry ssh");
		is_done[i] = true;
	}
}

static void add_uplinks(struct dp_plan *plan)
{
	_cleanup_close_ int self = netns__open_self();
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	_cleanup_(netns_scan__reset) struct netns_scan own = {0};
	const size_t end = plan->n_exempts;
	_cleanup_free_ bool *is_done = NULL;

	if (!end || rtnl__open(self, &nl) || netns__scan(self, &own))
		return;
	is_done = xcalloc(own.n_links + 1, sizeof(*is_done));
	for (size_t i = 0; i < end; i++)
		if (plan->exempts[i].proto == IPPROTO_TCP)
			add_uplink(plan, self, nl, &own, plan->exempts[i], is_done);
	for (size_t i = 0; i < end; i++)
		if (plan->exempts[i].control && plan->exempts[i].proto == IPPROTO_TCP)
			add_vpns_of_address(plan, self, &own, plan->exempts[i], is_done);
}

/* Reads the client of the SSH session in which process @pid was started from its environment. */
static bool ssh_client(pid_t pid, char client[64], unsigned int *ret_port)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/environ", pid), *all = NULL;
	size_t n = 0;

	if (file__read_at(AT_FDCWD, path, 128 * 1024, true, &all, &n))
		return false;
	for (const char *p = all; p < all + n; p += strlen(p) + 1)
		if (sscanf(p, "SSH_CONNECTION=%63s %u", client, ret_port) == 2)
			return true;
	return false;
}

/* sudo drops SSH_CONNECTION, so check the ancestors too. */
static void add_ssh(struct dp_plan *plan)
{
	unsigned int port;
	char client[64];

	for (pid_t pid = getpid(); pid > 1; pid = (pid_t)file__process_status(pid, "\nPPid:"))
		if (ssh_client(pid, client, &port)) {
			add(plan, client, port, IPPROTO_TCP, "ssh session from");
			return;
		}
}

/* Returns true if this machine is an endpoint, and others can reach it at @text. */
static bool is_selected_machine(const struct dp_plan *plan, const char *text)
{
	_cleanup_(netns_scan__reset) struct netns_scan scan = {0};
	struct chaos_addr addr;

	if (addr__parse(text, &addr) || addr__is_loopback(&addr))
		return false;
	for (size_t i = 0; i < plan->n_members && !scan.n_addrs; i++)
		if (plan->members[i].whole_machine && plan->members[i].n_instances)
			netns__scan(plan->members[i].instances->netns_fd, &scan);
	for (size_t i = 0; i < scan.n_addrs; i++) {
		const struct chaos_addr own = addr__from(scan.addrs[i].family, scan.addrs[i].addr);

		if (addr__equal(&own, &addr))
			return true;
	}
	return false;
}

static void add_name_servers(struct dp_plan *plan, const char *resolv_conf)
{
	_cleanup_fclose_ FILE *f = fopen(resolv_conf, "re");
	char line[512], server[64];

	while (f && fgets(line, sizeof(line), f)) {
		if (sscanf(line, "nameserver %63s", server) != 1 ||
		    is_selected_machine(plan, server))
			continue;
		add(plan, server, 53, IPPROTO_UDP, "name server");
		add(plan, server, 53, IPPROTO_TCP, "name server");
	}
}

void exempt__find(struct dp_plan *plan, bool host)
{
	const char *api = getenv("KUBERNETES_SERVICE_HOST");
	const char *port = getenv("KUBERNETES_SERVICE_PORT");

	add_ssh(plan);
	if (!host)
		return;
	add_uplinks(plan);
	add_name_servers(plan, "/etc/resolv.conf");
	/* That file may name only the stub of systemd-resolved, which forwards to these. */
	add_name_servers(plan, "/run/systemd/resolve/resolv.conf");
	if (api)
		add(plan, api, port ? (unsigned int)strtoul(port, NULL, 10) : 443, IPPROTO_TCP,
		    "kubernetes api server");
}

static void append_ssh(struct dp_plan *plan, const struct chaos_addr *addr, uint16_t port,
		       uint16_t peer_port)
{
	struct dp_exempt x = {.addr = *addr,
			      .port = port,
			      .peer_port = peer_port,
			      .proto = IPPROTO_TCP,
			      .control = true};
	char text[INET6_ADDRSTRLEN];

	/* The session of this process has been added with any peer. */
	for (struct dp_exempt *s = plan->exempts; s < plan->exempts + plan->n_exempts; s++)
		if (!s->control && s->port == port && s->proto == IPPROTO_TCP &&
		    addr__equal(&s->addr, addr))
			s->peer_port = peer_port;
	snprintf(x.what, sizeof(x.what), "ssh at %.46s", addr__format(addr, text, sizeof(text)));
	append(plan, &x);
	/* The connection also needs neighbour discovery, which may be that of a router. */
	add_neighbour(plan, *addr, true);
}

/* If this machine translates the server's port, its devices see another one than its sockets. */
static void add_translated_ports(struct dp_plan *plan, const struct discover_netns *n)
{
	const size_t end = plan->n_exempts;

	for (const struct discover_nat *t = n->nat; t < n->nat + n->n_nat; t++)
		for (size_t i = 0; t->proto == IPPROTO_TCP && i < end; i++) {
			const struct chaos_addr client = addr__from(t->family, t->client);
			const struct dp_exempt x = plan->exempts[i];

			if (x.port == t->client_port && addr__equal(&x.addr, &client) &&
			    (x.peer_port == t->server_port || x.peer_port == t->orig_port))
				append_ssh(plan, &client, x.port,
					   x.peer_port == t->orig_port ? t->server_port
								       : t->orig_port);
		}
}

/*
 * The two ends of a control connection do not know the hops to and between jump hosts, which ssh
 * and sshd have open. Each is exempted by its client and the port of its server, so other
 * connections to the same server are not.
 */
static void add_ssh_hops(struct dp_plan *plan)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};

	if (snapshot__take("", &s, NULL))
		return;
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	for (size_t i = 0; i < s.n_owners; i++) {
		const struct discover_netns *n = &s.netns[s.owners[i].netns];
		const struct discover_socket *k = &n->sockets[s.owners[i].socket];
		struct chaos_addr addr;

		if (!n->self || k->proto != DISCOVER_TCP || k->listening ||
		    !snapshot__is_ssh(&s, &s.processes[s.owners[i].process]))
			continue;
		addr = addr__from(k->family, k->accepted ? k->remote : k->local);
		append_ssh(plan, &addr, k->accepted ? k->remote_port : k->local_port,
			   k->accepted ? k->local_port : k->remote_port);
	}
	snapshot__load_nat(&s, false);
	for (size_t i = 0; i < s.n_netns; i++)
		add_translated_ports(plan, &s.netns[i]);
}

void exempt__control_connections(struct dp_plan *plan, const struct members_file *m)
{
	const json_t *end;
	size_t i;

	json_array_foreach(json_object_get(m->root, "ssh"), i, end) {
		const int64_t port = json__integer(end, "port", 0);
		struct chaos_addr addr;

		if (port >= 1 && port <= 65535 &&
		    !addr__parse(json__text(end, "address", ""), &addr))
			append_ssh(plan, &addr, (uint16_t)port,
				   (uint16_t)json__integer(end, "peer_port", 0));
	}
	/* The list is empty if the logins have no SSH_CONNECTION. */
	if (!json_is_array(json_object_get(m->root, "ssh")))
		return;
	add_ssh_hops(plan);
	add_uplinks(plan);
}

/* ---- VPNs ---- */

struct vpn {
	const struct netns_scan *scan; /* of its namespace */
	const struct link_info *link;
	struct mnl_socket *nl;
};

static bool vpn__carries(const struct vpn *v, const struct dp_prefix *p)
{
	const bool v4 = addr__is_v4(&p->addr);
	struct chaos_addr next = p->addr;

	for (const struct addr_info *a = v->scan->addrs; a < v->scan->addrs + v->scan->n_addrs;
	     a++) {
		const struct dp_prefix own = {.addr = addr__from(a->family, a->addr), .len = 128};

		if (a->ifindex == v->link->ifindex && prefix__contains(p, &own))
			return true;
	}
	return rtnl__next_hop(v->nl, v4 ? AF_INET : AF_INET6, &next.w[v4 ? 3 : 0]) ==
	       v->link->ifindex;
}

/* Returns whether packets inside the VPN may be from or to @side, on any port. */
static bool vpn__has_side(const struct vpn *v, const struct dp_plan *plan,
			  const struct dp_side *side)
{
	if (side->n_ports)
		return false;
	for (size_t i = 0; i < side->n_members; i++) {
		const struct dp_member *m = &plan->members[side->members[i]];

		if (m->n_instances && !m->ifname)
			return true;
		for (size_t j = 0; j < m->n_prefixes; j++)
			if (vpn__carries(v, &m->prefixes[j]))
				return true;
	}
	return side->any;
}

/* A partition does not add up, and a fault on certain ports matches only one of the two packets. */
static bool is_cumulative(const struct dp_fault *f)
{
	return f->rule.types & ~(CHAOS_BIT_PARTITION | CHAOS_BIT_DNS) && !f->rule.match.n_sport &&
	       !f->rule.match.n_dport && !f->rule.match.n_port;
}

static bool vpn__has_cumulative_fault(const struct vpn *v, const struct dp_plan *plan)
{
	for (const struct dp_fault *f = plan->faults; f < plan->faults + plan->n_faults; f++)
		for (size_t i = 0; is_cumulative(f) && i < f->n_edges; i++)
			if (vpn__has_side(v, plan, &f->edges[i].from) &&
			    vpn__has_side(v, plan, &f->edges[i].to))
				return true;
	return false;
}

static void add_vpns(struct dp_plan *plan, const struct dp_instance *in)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	_cleanup_(netns_scan__reset) struct netns_scan scan = {0};

	if (netns__scan(in->netns_fd, &scan))
		return;
	for (const struct link_info *l = scan.links; l < scan.links + scan.n_links; l++) {
		/*
		 * A bridge port is the TAP device of a virtual machine. The outer packets of a TUN
		 * device are those of another process, whereas those of WireGuard keep the inner
		 * socket.
		 */
		if (!is_vpn(l) || l->master || (in->by_socket && !strcmp(l->kind, "tun")))
			continue;
		if (!nl && rtnl__open(in->netns_fd, &nl))
			return;
		if (vpn__has_cumulative_fault(&(struct vpn){&scan, l, nl}, plan))
			add_tunnel(plan, in->netns_fd, &scan, l,
				   "whose inner packets get the faults");
	}
}

void exempt__vpns(struct dp_plan *plan)
{
	bool any = false;

	for (size_t i = 0; i < plan->n_faults; i++)
		any |= is_cumulative(&plan->faults[i]);
	for (const struct dp_member *m = plan->members; any && m < plan->members + plan->n_members;
	     m++)
		for (size_t i = 0; !m->ifname && i < m->n_instances; i++)
			add_vpns(plan, &m->instances[i]);
}

/* ---- the node's own addresses ---- */

/* The protocols that a kubelet and its probes use. Each exemption is for one protocol. */
static const uint8_t node_protocols[] = {IPPROTO_TCP,	 IPPROTO_UDP,  IPPROTO_ICMP,
					 IPPROTO_ICMPV6, IPPROTO_SCTP, 0 /* neighbour discovery */};

static bool contains(const struct node_exempts *l, const struct dp_exempt *x)
{
	for (size_t i = 0; i < l->n; i++)
		if (is_same(&l->v[i], x))
			return true;
	return false;
}

static void remove_exempt(struct dp_plan *plan, const struct dp_exempt *x)
{
	size_t n = 0;

	for (size_t i = 0; i < plan->n_exempts; i++)
		if (!is_same(&plan->exempts[i], x))
			plan->exempts[n++] = plan->exempts[i];
	plan->n_exempts = n;
}

static void want(struct node_exempts *l, const struct chaos_addr *addr, uint16_t port,
		 uint8_t proto, const char *what)
{
	struct dp_exempt x = {.addr = *addr, .port = port, .proto = proto};
	char text[INET6_ADDRSTRLEN];

	snprintf(x.what, sizeof(x.what), "%s, %s", what, addr__format(addr, text, sizeof(text)));
	if (!contains(l, &x))
		*ARRAY_ADD(l->v, l->n) = x;
}

static struct node_exempts list_wanted(const struct dp_plan *plan, const struct members_file *m)
{
	struct node_exempts l = {0};

	for (size_t i = 0; i < m->n_exempt; i++) {
		if (is_in_plan(plan, &m->exempt[i], false))
			continue;
		for (size_t k = 0; k < ARRAY_SIZE(node_protocols); k++)
			want(&l, &m->exempt[i], 0, node_protocols[k], "this node");
	}
	for (size_t i = 0; i < m->n_pods; i++)
		for (size_t k = 0; m->pods[i].exempt_ports && k < m->pods[i].n_ips; k++)
			for (unsigned int n = 0; n < MEMBERS_EXEMPT_PORTS; n++)
				want(&l, &m->pods[i].ips[k], (uint16_t)(MEMBERS_EXEMPT_PORT + n),
				     IPPROTO_TCP, "probes");
	return l;
}

/* Adds or removes the entries of @l that are not in @other. */
static int apply_difference(struct dp_plan *plan, struct dataplane *dp,
			    const struct node_exempts *l, const struct node_exempts *other,
			    bool add)
{
	for (size_t i = 0; i < l->n; i++) {
		int r;

		if (contains(other, &l->v[i]))
			continue;
		if (add)
			append(plan, &l->v[i]);
		else
			remove_exempt(plan, &l->v[i]);
		r = dp ? dataplane__exempt(dp, &l->v[i], add) : 0;
		if (r)
			return r;
	}
	return 0;
}

static void node_exempts__reset(struct node_exempts *l)
{
	free(l->v);
}

int exempt__node(struct node_exempts *current, struct dp_plan *plan, struct dataplane *dp,
		 const struct members_file *m)
{
	_cleanup_(node_exempts__reset) struct node_exempts wanted = list_wanted(plan, m);
	int r;

	r = apply_difference(plan, dp, current, &wanted, false);
	if (r)
		return r;
	r = apply_difference(plan, dp, &wanted, current, true);
	if (r)
		return r;
	free(current->v);
	current->v = TAKE_PTR(wanted.v);
	current->n = wanted.n;
	return 0;
}
