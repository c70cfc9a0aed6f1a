// SPDX-License-Identifier: GPL-2.0-only
/* json.c: the targets as JSON, which is never truncated. */
#include "cli/printable.h"
#include "cli/targets/targets.h"

#include "lib/cleanup.h"

#include <arpa/inet.h>
#include <string.h>

static json_t *argv_json(const struct discover_process *p)
{
	json_t *a = json_array();

	for (size_t at = 0; at < p->argv_len; at += strlen(p->argv + at) + 1)
		json_array_append_new(a, printable__json(p->argv + at));
	return a;
}

static json_t *peers_json(const struct target_traffic *t)
{
	json_t *a = json_array();

	for (size_t i = 0; i < t->n_peers; i++)
		json_array_append_new(
			a,
			json_pack("{s:s,s:s,s:b,s:I}", "remote", t->peers[i].remote, "protocol",
				  t->peers[i].proto == DISCOVER_TCP ? "tcp" : "udp", "accepted",
				  t->peers[i].accepted, "connections", (json_int_t)t->peers[i].n));
	return a;
}

static json_t *process_json(const struct snapshot *s, uint32_t i)
{
	_cleanup_(target_traffic__reset) struct target_traffic t = {0};
	const struct discover_process *p = &s->processes[i];
	const struct discover_cgroup *c = DISCOVER_AT(s->cgroups, p->cgroup);
	json_t *listens = json_array(), *j;

	target_traffic__of(s, i, &t);
	for (size_t k = 0; k < t.n_listens; k++)
		json_array_append_new(listens, json_string(t.listens[k]));
	j = json_pack("{s:i,s:i,s:o,s:o,s:o,s:o,s:I}", "pid", p->pid, "ppid", p->ppid, "comm",
		      printable__json(p->comm), "exe", printable__json(*p->exe ? p->exe : NULL),
		      "args", argv_json(p), "user", printable__json(p->user), "start_ticks",
		      (json_int_t)p->start);
	json_object_set_new(j, "cgroup", printable__json(c ? c->path : NULL));
	json_object_set_new(j, "cgroup_v1", printable__json(c ? c->path_v1 : NULL));
	json_object_set_new(j, "cgroup_id",
			    c && c->id ? json_integer((json_int_t)c->id) : json_null());
	json_object_set_new(j, "unit", printable__json(c ? c->unit : NULL));
	json_object_set_new(j, "listens", listens);
	json_object_set_new(j, "peers", peers_json(&t));
	return j;
}

static json_t *container_json(const struct discover_container *c)
{
	if (!c)
		return json_null();
	return json_pack("{s:s,s:o,s:o,s:s,s:b}", "id", c->id, "name", printable__json(c->name),
			 "image", printable__json(c->image), "runtime",
			 discover_runtime__name(c->runtime), "infra", c->infra);
}

static json_t *pod_json(const struct discover_pod *p)
{
	json_t *labels;

	if (!p)
		return json_null();
	labels = p->labels_known ? json_array() : json_null();
	for (size_t k = 0; k < p->n_labels; k++)
		json_array_append_new(labels, printable__json(p->labels[k]));
	return json_pack("{s:s,s:o,s:o,s:b,s:o}", "uid", p->uid, "namespace",
			 printable__json(p->ns), "name", printable__json(p->name), "podman",
			 p->podman, "labels", labels);
}

static json_t *group_json(const struct snapshot *s, const struct target_group *g)
{
	json_t *processes = json_array();
	char selector[512];

	target_group__selector(s, g, selector, sizeof(selector));
	for (size_t i = 0; i < g->n_processes; i++)
		json_array_append_new(processes, process_json(s, g->processes[i]));
	return json_pack(
		"{s:o,s:o,s:o,s:o}", "selector", printable__json(*selector ? selector : NULL),
		"pod", pod_json(DISCOVER_AT(s->pods, g->pod)), "container",
		container_json(DISCOVER_AT(s->containers, g->container)), "processes", processes);
}

static json_t *addresses_json(const struct netns_scan *scan, int ifindex)
{
	json_t *a = json_array();
	char buf[64], line[80];

	for (size_t i = 0; i < scan->n_addrs; i++) {
		const struct addr_info *addr = &scan->addrs[i];

		if (addr->ifindex != ifindex ||
		    !inet_ntop(addr->family, addr->addr, buf, sizeof(buf)))
			continue;
		snprintf(line, sizeof(line), "%s/%u", buf, addr->prefixlen);
		json_array_append_new(a, json_string(line));
	}
	return a;
}

static json_t *devices_json(const struct discover_netns *n)
{
	json_t *a = json_array();

	for (size_t i = 0; i < n->scan.n_links; i++) {
		const struct link_info *l = &n->scan.links[i];

		json_array_append_new(
			a, json_pack("{s:o,s:s,s:b,s:o}", "name", printable__json(l->name), "kind",
				     l->loopback ? "loopback" : l->kind, "up", l->up, "addresses",
				     addresses_json(&n->scan, l->ifindex)));
	}
	return a;
}

static json_t *netns_json(const struct target_view *v, uint32_t i)
{
	const struct discover_netns *n = &v->s->netns[i];
	json_t *groups = json_array(), *j;
	char selector[4200];

	for (size_t g = 0; g < v->n_groups; g++)
		if (v->groups[g].netns == i)
			json_array_append_new(groups, group_json(v->s, &v->groups[g]));
	j = json_pack("{s:o,s:o,s:o,s:I,s:b,s:b,s:I,s:b,s:I,s:b}", "selector",
		      printable__json(target_netns__selector(n, selector, sizeof(selector))),
		      "name", printable__json(n->name), "path", printable__json(n->path), "inode",
		      (json_int_t)n->id.ino, "self", n->self, "host", n->host, "n_processes",
		      (json_int_t)n->n_processes, "entered", n->loaded, "kernel_threads",
		      (json_int_t)v->kernel_threads[i], "sockets_truncated", n->sockets_truncated);
	json_object_set_new(j, "devices", devices_json(n));
	json_object_set_new(j, "groups", groups);
	return j;
}

json_t *targets__json(const struct target_view *v)
{
	const struct discover_skipped *k = &v->s->skipped;
	json_t *list = json_array(), *unknown = json_array();

	for (uint32_t i = 0; i < v->s->n_netns; i++)
		if (v->netns[i])
			json_array_append_new(list, netns_json(v, i));
	for (size_t g = 0; g < v->n_groups; g++)
		if (v->groups[g].netns == DISCOVER_NONE)
			json_array_append_new(unknown, group_json(v->s, &v->groups[g]));
	return json_pack("{s:o,s:o,s:{s:I,s:I,s:I}}", "namespaces", list, "namespace_unknown",
			 unknown, "skipped", "gone", (json_int_t)k->gone, "denied",
			 (json_int_t)k->denied, "malformed", (json_int_t)k->malformed);
}
