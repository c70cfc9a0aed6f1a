// SPDX-License-Identifier: GPL-2.0-only
/* members.c: what a selector matches, and how its packets are recognised. */
#include "cli/check/check.h"

#include "cli/printable.h"
#include "inject/datapath/delay_line/delay_line.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/os/netns.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

enum { SHOWN_MAX = 8 };

/* ---- members as JSON ---- */

/* Passes NULL through, so that json_pack() omits the key. */
static json_t *string_json(const char *s)
{
	return s ? printable__json(s) : NULL;
}

static bool has_string(const json_t *list, const char *text)
{
	json_t *x;
	size_t i;

	json_array_foreach(list, i, x)
		if (!strcmp(json_string_value(x), text))
			return true;
	return false;
}

/*
 * Add the devices that programs would be attached to. That includes lo only if packets are matched
 * by socket.
 */
static void add_devices(const struct dp_member *m, const struct dp_instance *p,
			const struct netns_scan *scan, json_t *to)
{
	for (size_t i = 0; i < scan->n_links; i++) {
		const struct link_info *l = &scan->links[i];

		if (l->master || (l->loopback && !p->by_socket) ||
		    (m->ifname && strcmp(m->ifname, l->name) != 0) ||
		    delay_line__is_device(l->name) || has_string(to, l->name))
			continue;
		json_array_append_new(to, json_string(l->name));
	}
}

/* Add the addresses of the namespace, or of the selected device. */
static void add_addresses(const struct dp_member *m, const struct netns_scan *scan, json_t *to)
{
	char buf[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < scan->n_addrs; i++) {
		bool selected = !m->ifname;

		for (size_t k = 0; k < scan->n_links && !selected; k++)
			selected = scan->links[k].ifindex == scan->addrs[i].ifindex &&
				   !strcmp(scan->links[k].name, m->ifname);
		if (selected &&
		    inet_ntop(scan->addrs[i].family, scan->addrs[i].addr, buf, sizeof(buf)))
			json_array_append_new(to, json_string(buf));
	}
}

static void add_prefixes(const struct dp_member *m, json_t *to)
{
	for (size_t i = 0; i < m->n_prefixes; i++) {
		const struct dp_prefix *p = &m->prefixes[i];
		char buf[INET6_ADDRSTRLEN], text[80];

		addr__format(&p->addr, buf, sizeof(buf));
		snprintf(text, sizeof(text), "%s/%d", buf, strchr(buf, ':') ? p->len : p->len - 96);
		json_array_append_new(to, json_string(text));
	}
}

static const struct discover_netns *find_netns(const struct selection *sel, int fd)
{
	struct netns_id id;

	if (netns__id(fd, &id) < 0)
		return NULL;
	for (size_t i = 0; i < sel->snapshot.n_netns; i++)
		if (sel->snapshot.netns[i].id.ino == id.ino)
			return &sel->snapshot.netns[i];
	return NULL;
}

static json_t *netns_json(const struct selection *sel, const struct dp_instance *p)
{
	const struct discover_netns *n = find_netns(sel, p->netns_fd);
	struct netns_id id = {0};

	netns__id(p->netns_fd, &id);
	return json_pack("{s:I,s:b,s:o*,s:o*}", "id", (json_int_t)id.ino, "whole", !p->by_socket,
			 "name", n ? string_json(n->name) : NULL, "host",
			 n ? json_boolean(n->host) : NULL);
}

static json_t *processes_json(const struct selection *sel, const struct selection_member *x)
{
	const struct snapshot *s = &sel->snapshot;
	json_t *a = json_array();

	for (size_t i = 0; i < x->match.n_processes; i++) {
		const struct discover_process *p = &s->processes[x->match.processes[i]];

		if (!p->kernel)
			json_array_append_new(a, json_pack("{s:i,s:o}", "pid", (int)p->pid, "comm",
							   string_json(p->comm)));
	}
	return a;
}

static bool has_container(const struct selection *sel, const struct selection_member *x, uint32_t k)
{
	for (size_t i = 0; i < x->match.n_cgroups; i++)
		if (sel->snapshot.cgroups[x->match.cgroups[i]].container == k)
			return true;
	return false;
}

static json_t *containers_json(const struct selection *sel, const struct selection_member *x)
{
	const struct snapshot *s = &sel->snapshot;
	json_t *a = json_array();

	for (uint32_t k = 0; k < s->n_containers; k++) {
		const struct discover_container *c = &s->containers[k];
		const char *pod = c->pod == DISCOVER_NONE ? NULL : s->pods[c->pod].name;

		if (has_container(sel, x, k))
			json_array_append_new(
				a, json_pack("{s:o,s:s,s:o*,s:o*}", "id", string_json(c->id),
					     "runtime", discover_runtime__name(c->runtime), "name",
					     string_json(c->name), "pod", string_json(pod)));
	}
	return a;
}

/* Where packets are inspected, and how they are attributed to the member. */
static struct attribution {
	const char *where, *mechanism;
} attribution_of(const struct selector *s, const struct dp_member *m)
{
	const bool whole = dp_member__netns(m) >= 0, sockets = m->n_processes > 0;
	static const char node[] = "a lab node, created by the run";

	if (s->kind == SELECTOR_NODE)
		return (struct attribution){node, "all packets of its network namespace"};
	if (s->kind == SELECTOR_INTERFACE)
		return (struct attribution){whole ? "a local network namespace" : node,
					    "packets that pass the device"};
	if (whole && sockets)
		return (struct attribution){
			"local network namespaces and process sockets",
			"all packets of the namespaces that are selected as a whole; elsewhere, packets of the processes' sockets"};
	if (whole)
		return (struct attribution){m->n_instances > 1 ? "local network namespaces"
							       : "a local network namespace",
					    "all packets of the namespace"};
	if (!sockets)
		return (struct attribution){
			"addresses",
			"packets to and from these addresses that pass an endpoint on this host"};
	return (struct attribution){
		"local process sockets",
		m->n_cgroups
			? "packets of the processes' sockets; new processes in their cgroups are included at once"
		: m->processes[0].inherit
			? "packets of the processes' sockets; their child processes are included at once"
			: "packets of the process's sockets"};
}

static json_t *member_json(const struct plan *p, const struct selection_member *x)
{
	const struct selector *s = x->selector;
	const struct dp_member *m = &p->dp.members[x->member];
	json_t *devices = json_array(), *addresses = json_array(), *namespaces = json_array();
	const struct attribution attribution = attribution_of(s, m);

	add_prefixes(m, addresses);
	if (s->kind == SELECTOR_NODE)
		json_array_append_new(devices, json_string("eth0"));
	for (size_t i = 0; i < m->n_instances; i++) {
		struct netns_scan scan = {0};

		json_array_append_new(namespaces, netns_json(p->selection, &m->instances[i]));
		if (netns__scan(m->instances[i].netns_fd, &scan) < 0)
			continue;
		add_devices(m, &m->instances[i], &scan, devices);
		if (!m->instances[i].by_socket)
			add_addresses(m, &scan, addresses);
		netns_scan__reset(&scan);
	}
	return json_pack("{s:o,s:s,s:s,s:o,s:o,s:o,s:o,s:o,s:o*}", "match", string_json(s->value),
			 "where", attribution.where, "mechanism", attribution.mechanism,
			 "processes", processes_json(p->selection, x), "containers",
			 containers_json(p->selection, x), "namespaces", namespaces, "devices",
			 devices, "addresses", addresses, "left_out_of_chaos_itself",
			 x->match.n_self ? json_integer((json_int_t)x->match.n_self) : NULL);
}

json_t *check_members__json(const struct plan *p, size_t i)
{
	json_t *members = json_array();

	for (size_t j = 0; j < p->selection->n; j++)
		if (p->selection->v[j].endpoint == i)
			json_array_append_new(members, member_json(p, &p->selection->v[j]));
	return json_pack("{s:s,s:o}", "endpoint", p->e->endpoints[i].name, "members", members);
}

/* ---- members as text ---- */

static void print_escaped(const char *s)
{
	char buf[512];

	printf("%s", printable__escape(s ?: "", false, buf, sizeof(buf)));
}

static void print_item(const json_t *x)
{
	const json_t *name = json_object_get(x, "name"), *id = json_object_get(x, "id");
	const json_t *comm = json_object_get(x, "comm"), *pod = json_object_get(x, "pod");

	if (json_is_string(x)) {
		print_escaped(json_string_value(x));
	} else if (comm) {
		printf("%lld ", (long long)json__integer(x, "pid", 0));
		print_escaped(json_string_value(comm));
	} else if (json_is_integer(id)) {
		printf("%lld", (long long)json_integer_value(id));
		if (name)
			printf(" "), print_escaped(json_string_value(name));
		printf("%s%s", json_is_true(json_object_get(x, "host")) ? " (host)" : "",
		       json_is_true(json_object_get(x, "whole")) ? "" : ", in part");
	} else {
		if (pod)
			print_escaped(json_string_value(pod)), printf("/");
		if (name)
			print_escaped(json_string_value(name));
		else
			printf("%.12s", json_string_value(id));
		printf(" (%s)", json__text(x, "runtime", NULL));
	}
}

static void print_list(const char *head, const json_t *list)
{
	size_t n = json_array_size(list);

	if (!n)
		return;
	printf("      %s:", head);
	for (size_t i = 0; i < n && i < SHOWN_MAX; i++) {
		printf("%s ", i ? "," : "");
		print_item(json_array_get(list, i));
	}
	if (n > SHOWN_MAX)
		printf(" and %zu more, %zu in all", n - SHOWN_MAX, n);
	printf("\n");
}

static void print_member(const json_t *m)
{
	static const char *const lists[] = {"processes", "containers", "namespaces", "devices",
					    "addresses"};
	json_int_t n_self = json__integer(m, "left_out_of_chaos_itself", 0);

	printf("    ");
	print_escaped(json__text(m, "match", NULL));
	printf(": %s\n", json__text(m, "where", NULL));
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		print_list(lists[i], json_object_get(m, lists[i]));
	if (n_self)
		printf("      excluded: %lld of chaos's own processes\n", (long long)n_self);
	printf("      matches: %s\n", json__text(m, "mechanism", NULL));
}

void check_members__print(const json_t *endpoints)
{
	json_t *ep, *m;
	size_t i, j;

	json_array_foreach(endpoints, i, ep) {
		printf("  %s\n", json__text(ep, "endpoint", NULL));
		json_array_foreach(json_object_get(ep, "members"), j, m)
			print_member(m);
	}
}
