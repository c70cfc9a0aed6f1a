// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/members.h"
#include "inject/datapath/compile/compile.h"
#include "inject/selection/servers.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/os/netns.h"

#include <arpa/inet.h>
#include <string.h>

/* Bounds on an inventory: the addresses of a namespace, and the namespaces of a selector. */
enum { ADDRESSES_MAX = 1024, NAMESPACES_MAX = 1024 };

/* ---- on a machine ---- */

/*
 * The global addresses of a namespace, those of IPv4 first. For each of them, @lengths gets the
 * prefix length, as addr__in() takes it, and @bridges whether its device leads to containers. Both
 * may be NULL.
 */
static json_t *addresses_of(int netns_fd, json_t *lengths, json_t *bridges)
{
	_cleanup_(netns_scan__reset) struct netns_scan scan = {0};
	json_t *list = json_array();
	char text[INET6_ADDRSTRLEN];

	netns__scan(netns_fd, &scan);
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < scan.n_addrs; i++) {
			const struct addr_info *a = &scan.addrs[i];
			const struct chaos_addr addr = addr__from(a->family, a->addr);

			if (a->family == (v6 ? AF_INET6 : AF_INET) && !addr__is_loopback(&addr) &&
			    !addr_info__is_link_local(a) &&
			    inet_ntop(a->family, a->addr, text, sizeof(text))) {
				json_array_append_new(list, json_string(text));
				json_array_append_new(lengths,
						      json_integer(a->prefixlen + (v6 ? 0 : 96)));
				json_array_append_new(
					bridges,
					json_boolean(compile__is_container_bridge(
						&scan, netns_scan__link(&scan, a->ifindex))));
			}
		}
	return list;
}

/*
 * The first address of a machine is the default for clients and probes. That is the one at which it
 * was reached, which the user can choose.
 */
json_t *inventory__addresses(const char *ssh_connection)
{
	_cleanup_close_ int own_fd = netns__open_self();
	json_t *list = addresses_of(own_fd, NULL, NULL), *x;
	char server[INET6_ADDRSTRLEN] = "";
	size_t i;

	sscanf(ssh_connection ?: "", "%*s %*s %45s", server);
	json_array_foreach(list, i, x)
		if (!strcmp(json_string_value(x), server)) {
			json_array_insert(list, 0, x);
			json_array_remove(list, i + 1);
		}
	return list;
}

static json_t *listening_addresses(const struct selection *sel, size_t endpoint, int netns_fd,
				   struct snapshot *sockets)
{
	_cleanup_(listen_addresses__reset) struct listen_addresses l =
		selection__server_addresses(sel, endpoint, netns_fd, false, sockets);
	json_t *list = json_array();

	for (size_t i = 0; i < l.n; i++)
		json_array_append_new(list, json_string(l.v[i].ip));
	return list;
}

static json_t *namespaces_of(const struct selection *sel, const struct selection_member *x,
			     int own_fd, struct snapshot *sockets)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	json_t *list = json_array();
	struct netns_id id;

	for (size_t i = 0; i < m->n_instances; i++) {
		const int fd = m->instances[i].netns_fd;
		json_auto_t *lengths = json_array(), *bridges = json_array();

		if (!netns__id(fd, &id))
			json_array_append_new(
				list,
				json_pack("{s:I,s:b,s:o,s:O,s:O,s:o}", "netns", (json_int_t)id.ino,
					  "own", netns__same(fd, own_fd), "addresses",
					  addresses_of(fd, lengths, bridges), "lengths", lengths,
					  "bridges", bridges, "listening",
					  listening_addresses(sel, x->endpoint, fd, sockets)));
	}
	return list;
}

json_t *inventory__take(const struct selection *sel, const char *ssh_connection)
{
	_cleanup_close_ int own_fd = netns__open_self();
	_cleanup_(snapshot__reset) struct snapshot sockets = {0};
	json_t *endpoints = json_object();

	for (const struct selection_member *x = sel->v; x < sel->v + sel->n; x++) {
		const char *name = sel->e->endpoints[x->endpoint].name;

		if (!x->index)
			json_object_set_new(endpoints, name, json_array());
		json_array_append_new(json_object_get(endpoints, name),
				      namespaces_of(sel, x, own_fd, &sockets));
	}
	return json_pack("{s:o,s:s*,s:o}", "addresses", inventory__addresses(ssh_connection), "ssh",
			 ssh_connection, "endpoints", endpoints);
}

/* ---- in the coordinator ---- */

void inventory__set_addresses(json_t *inventory, json_t *addresses)
{
	if (!json_object_get(inventory, "first_addresses"))
		json_object_set(inventory, "first_addresses",
				json_object_get(inventory, "addresses"));
	json_object_set(inventory, "addresses", addresses);
}

struct member_combiner {
	const struct experiment *e;
	const json_t *inventories;
	json_t *owners; /* {address: the machine that has it, or null if several do} */
};

/* The canonical form of element @i of @list in @buf, or NULL if that is not an address. */
static const char *address_at(const json_t *list, size_t i, char buf[INET6_ADDRSTRLEN])
{
	const char *text = json_string_value(json_array_get(list, i));
	struct chaos_addr addr;

	if (i >= ADDRESSES_MAX || !text || addr__parse(text, &addr) || addr__is_loopback(&addr))
		return NULL;
	return addr__format(&addr, buf, INET6_ADDRSTRLEN);
}

static void claim_addresses(struct member_combiner *c, const char *machine, const json_t *entry)
{
	const json_t *list = json_object_get(entry, "addresses");
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++) {
		if (!address_at(list, i, buf))
			continue;
		if (!json_object_get(c->owners, buf))
			json_object_set_new(c->owners, buf, json_string(machine));
		else if (strcmp(json__text(c->owners, buf, ""), machine) != 0)
			json_object_set_new(c->owners, buf, json_null());
	}
}

/* An address that several machines have, like that of docker0, identifies none of them. */
static void add_unique(const struct member_combiner *c, const json_t *entry, json_t *to)
{
	const json_t *list = json_object_get(entry, "addresses");
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (address_at(list, i, buf) && json__text(c->owners, buf, NULL))
			json_array_append_new(to, json_string(buf));
}

/* The namespaces of selector @k of @ep, according to the machine of that selector. */
static const json_t *namespaces_at(const struct member_combiner *c, const struct endpoint *ep,
				   size_t k)
{
	const char *machine = selector__machine(&ep->selectors[k]);
	const json_t *inventory = machine ? json_object_get(c->inventories, machine) : NULL;
	const json_t *list = json_array_get(
		json_object_get(json_object_get(inventory, "endpoints"), ep->name), k);

	return json_array_size(list) <= NAMESPACES_MAX ? list : NULL;
}

static void claim_all_addresses(struct member_combiner *c)
{
	const char *machine;
	json_t *x;
	size_t n;

	json_object_foreach((json_t *)c->inventories, machine, x)
		claim_addresses(c, machine, x);
	for (const struct endpoint *ep = c->e->endpoints; ep < c->e->endpoints + c->e->n_endpoints;
	     ep++)
		for (size_t k = 0; k < ep->n_selectors; k++)
			json_array_foreach(namespaces_at(c, ep, k), n, x)
				/* Those of the machine itself are current only in its own list. */
				if (!json_is_true(json_object_get(x, "own")))
					claim_addresses(c, selector__machine(&ep->selectors[k]), x);
}

static bool has_address(const json_t *list, const char *address)
{
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (address_at(list, i, buf) && !strcmp(buf, address))
			return true;
	return false;
}

/* Returns whether @text is an address in the subnet of address @i of the namespace @ns. */
static bool in_subnet(const json_t *ns, size_t i, const char *text)
{
	const json_int_t len =
		json_integer_value(json_array_get(json_object_get(ns, "lengths"), i));
	char buf[INET6_ADDRSTRLEN];
	struct chaos_addr peer, own;

	return address_at(json_object_get(ns, "addresses"), i, buf) && !addr__parse(buf, &own) &&
	       !addr__parse(text, &peer) && len > 0 && len <= 128 &&
	       addr__in(&peer, &own, (unsigned int)len);
}

/* Returns whether a machine has got @address during the run. */
static bool is_new(const struct member_combiner *c, const char *address)
{
	const char *machine;
	json_t *x;

	json_object_foreach((json_t *)c->inventories, machine, x) {
		const json_t *first = json_object_get(x, "first_addresses");

		if (first && !has_address(first, address) &&
		    has_address(json_object_get(x, "addresses"), address))
			return true;
	}
	return false;
}

/* Returns whether @address is in the subnet of one that identifies the namespace @ns. */
static bool is_beside_unique(const struct member_combiner *c, const json_t *ns, const char *address)
{
	const json_t *list = json_object_get(ns, "addresses");
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (address_at(list, i, buf) && json__text(c->owners, buf, NULL) &&
		    in_subnet(ns, i, address))
			return true;
	return false;
}

/*
 * Returns a floating address that @machine shares with another, or NULL. One that they have shared
 * from the start may also be that of docker0, which has a subnet of its own. A container there may
 * have a unique address by chance, so @ns counts only if it is reached @directly.
 */
static json_t *contested_address(const struct member_combiner *c, const char *machine,
				 const json_t *ns, bool directly)
{
	const json_t *list = json_object_get(json_object_get(c->inventories, machine), "addresses");
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (address_at(list, i, buf) && !json__text(c->owners, buf, NULL) &&
		    (is_new(c, buf) || (directly && is_beside_unique(c, ns, buf))))
			return json_string(buf);
	return NULL;
}

/* Returns whether the namespace @ns of @machine is in the same subnet as another machine. */
static bool shares_subnet(const struct member_combiner *c, const char *machine, const json_t *ns)
{
	char buf[INET6_ADDRSTRLEN];
	const char *other;
	json_t *x;

	json_object_foreach((json_t *)c->inventories, other, x) {
		const json_t *list = json_object_get(x, "addresses");

		for (size_t k = 0; strcmp(other, machine) != 0 && k < json_array_size(list); k++) {
			if (!address_at(list, k, buf) || !json__text(c->owners, buf, NULL))
				continue;
			for (size_t i = 0; i < json_array_size(json_object_get(ns, "addresses"));
			     i++)
				if (in_subnet(ns, i, buf))
					return true;
		}
	}
	return false;
}

/*
 * Returns whether the subnet of address @i of @ns means the same on every machine. It does not if
 * several have the same address in it, like that of docker0: each then has a subnet of its own,
 * with strangers at the same addresses. With @exclusively, only @machine may have addresses in it.
 */
static bool is_unique_subnet(const struct member_combiner *c, const char *machine, const json_t *ns,
			     size_t i, bool exclusively)
{
	const char *address;
	json_t *owner;

	json_object_foreach(c->owners, address, owner)
		if (in_subnet(ns, i, address) &&
		    (json_is_null(owner) ||
		     (exclusively && strcmp(json_string_value(owner), machine) != 0)))
			return false;
	return true;
}

static void add_container_addresses(const struct member_combiner *c, const char *machine,
				    const json_t *ns, json_t *to)
{
	const json_t *list = json_object_get(ns, "addresses");
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (address_at(list, i, buf) && json__text(c->owners, buf, NULL) &&
		    is_unique_subnet(c, machine, ns, i, false))
			json_array_append_new(to, json_string(buf));
}

/* The packets of a machine's containers keep their addresses if their subnet is routed. */
static json_t *container_subnets(const struct member_combiner *c, const char *machine,
				 const json_t *ns)
{
	const json_t *list = json_object_get(ns, "addresses");
	json_t *subnets = json_array();
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_is_true(json_array_get(json_object_get(ns, "bridges"), i)) &&
		    address_at(list, i, buf) && is_unique_subnet(c, machine, ns, i, true))
			json_array_append_new(
				subnets,
				json_pack("{s:s,s:O?}", "address", buf, "length",
					  json_array_get(json_object_get(ns, "lengths"), i)));
	return subnets;
}

/* The index of the first of @ips on which the server in @ns listens, or 0. */
static json_int_t server_index(const json_t *ips, const json_t *ns)
{
	for (size_t i = 0; i < json_array_size(ips); i++)
		if (has_address(json_object_get(ns, "listening"),
				json_string_value(json_array_get(ips, i))))
			return (json_int_t)i;
	return 0;
}

/*
 * Other machines reach a container at a published port of its machine, and see its packets come
 * from there, unless its own address is routed. An instance therefore lists the machine's
 * addresses, and then the container's. A container in the machines' subnet, as with macvlan, has
 * only its own.
 */
static json_t *instance_json(const struct member_combiner *c, const char *machine, const json_t *ns)
{
	const bool own = json_is_true(json_object_get(ns, "own"));
	const bool direct = own || shares_subnet(c, machine, ns);
	json_t *ips = json_array();

	if (!own && direct) {
		add_unique(c, ns, ips);
	} else {
		add_unique(c, json_object_get(c->inventories, machine), ips);
		if (!own)
			add_container_addresses(c, machine, ns, ips);
	}
	return json_pack("{s:s,s:s,s:o,s:s,s:o,s:I,s:b,s:o*,s:o*}", "namespace", "", "name",
			 machine, "uid",
			 json_sprintf("%lld", (long long)json__integer(ns, "netns", 0)), "node",
			 machine, "ips", ips, "server_ip", direct ? server_index(ips, ns) : 0,
			 "own", own, "subnets", own ? container_subnets(c, machine, ns) : NULL,
			 "contested", contested_address(c, machine, ns, direct));
}

/* A single instance takes the name of its endpoint. Several are ENDPOINT/MACHINE[/NETNS]. */
static void name_instances(const struct endpoint *ep, json_t *instances)
{
	json_auto_t *names = json_object();
	json_t *x;
	size_t i;

	json_array_foreach(instances, i, x) {
		const bool own = json_is_true(json_object_get(x, "own"));
		json_t *name = json_sprintf("%s/%s%s%s", ep->name, json__text(x, "node", ""),
					    own ? "" : "/", own ? "" : json__text(x, "uid", ""));

		json_object_set_new(names, json_string_value(name), json_true());
		json_object_set_new(x, "place", name);
	}
	json_array_foreach(instances, i, x)
		if (json_object_size(names) == 1)
			json_object_set_new(x, "place", json_string(ep->name));
}

static int add_endpoint(const struct member_combiner *c, const struct endpoint *ep, json_t *list,
			struct error *err)
{
	json_auto_t *all = json_array();

	for (size_t k = 0; k < ep->n_selectors; k++) {
		const struct selector *s = &ep->selectors[k];
		const char *machine = selector__machine(s);
		json_auto_t *instances = json_array();
		const json_t *ns;
		size_t i;

		if (!machine)
			continue;
		json_array_foreach(namespaces_at(c, ep, k), i, ns)
			json_array_append_new(instances, instance_json(c, machine, ns));
		if (s->ssh && json_object_size(c->inventories) > 1 &&
		    !json_array_size(json_object_get(json_array_get(instances, 0), "ips")))
			return err__set(
				err, -EINVAL,
				"%s:%d:%d: `%s` has no unique address; name each machine only once, and omit `ssh` for the local machine",
				c->e->file, s->pos.line, s->pos.col, machine);
		json_array_extend(all, instances);
		json_array_append_new(list,
				      json_pack("{s:s,s:I,s:O}", "endpoint", ep->name, "selector",
						(json_int_t)k, "pods", instances));
	}
	name_instances(ep, all);
	return 0;
}

/* Adds both ends of the SSH connection that @inventory reports. The server has any client. */
static void add_ssh_ends(const json_t *inventory, json_t *list)
{
	char address[2][INET6_ADDRSTRLEN + 16], port[2][6];

	if (sscanf(json__text(inventory, "ssh", ""), "%61s %5[0-9] %61s %5[0-9]", address[0],
		   port[0], address[1], port[1]) != 4)
		return;
	for (size_t i = 0; i < 2; i++) {
		address[i][strcspn(address[i], "%")] = '\0'; /* the zone of a link-local address */
		json_array_append_new(list,
				      json_pack("{s:s,s:I,s:I}", "address", address[i], "port",
						(json_int_t)strtol(port[i], NULL, 10), "peer_port",
						(json_int_t)(i ? 0 : strtol(port[1], NULL, 10))));
	}
}

static int check_size(const char *machine, const json_t *list, size_t max, const char *what,
		      struct error *err)
{
	if (json_array_size(list) <= max)
		return 0;
	return err__set(err, -E2BIG, "%s has %zu %s; expected at most %zu", machine,
			json_array_size(list), what, max);
}

/* A fault would miss what is beyond the bounds. */
static int check_bounds(const char *machine, const json_t *inventory, struct error *err)
{
	int r = check_size(machine, json_object_get(inventory, "addresses"), ADDRESSES_MAX,
			   "addresses", err);
	const json_t *selectors, *namespaces, *ns;
	const char *endpoint;
	size_t i, k;

	if (r)
		return r;
	json_object_foreach(json_object_get(inventory, "endpoints"), endpoint, selectors)
		json_array_foreach(selectors, i, namespaces) {
			r = check_size(machine, namespaces, NAMESPACES_MAX,
				       "network namespaces in one selector", err);
			if (r)
				return r;
			json_array_foreach(namespaces, k, ns) {
				r = check_size(machine, json_object_get(ns, "addresses"),
					       ADDRESSES_MAX, "addresses in one namespace", err);
				if (r)
					return r;
			}
		}
	return 0;
}

int members__combine(const struct experiment *e, const json_t *inventories, json_t **ret,
		     struct error *err)
{
	json_auto_t *owners = json_object(), *endpoints = json_array(), *ssh = json_array();
	struct member_combiner c = {.e = e, .inventories = inventories, .owners = owners};
	const char *machine;
	json_t *inventory;

	json_object_foreach((json_t *)inventories, machine, inventory) {
		int r = check_bounds(machine, inventory, err);

		if (r)
			return r;
	}
	claim_all_addresses(&c);
	for (size_t i = 0; i < e->n_endpoints; i++) {
		int r = add_endpoint(&c, &e->endpoints[i], endpoints, err);

		if (r)
			return r;
	}
	/*
	 * Each machine exempts the SSH connections of all machines, because it may be a jump host.
	 */
	json_object_foreach((json_t *)inventories, machine, inventory)
		add_ssh_ends(inventory, ssh);
	*ret = json_pack("{s:O,s:O}", "endpoints", endpoints, "ssh", ssh);
	return 0;
}

json_t *members__for(const json_t *members, const char *machine)
{
	json_t *file = json_deep_copy(members), *selector, *x;
	size_t i, k;

	json_array_foreach(json_object_get(file, "endpoints"), i, selector)
		json_array_foreach(json_object_get(selector, "pods"), k, x)
			json_object_set_new(
				x, "here",
				json_boolean(!strcmp(json__text(x, "node", ""), machine)));
	return file;
}
