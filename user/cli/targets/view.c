// SPDX-License-Identifier: GPL-2.0-only
/* view.c: groups and sorts a snapshot for printing. */
#include "cli/targets/targets.h"

#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"

#include <arpa/inet.h>
#include <string.h>

/* ---- groups ---- */

static struct target_group group_of(const struct snapshot *s, uint32_t i)
{
	const struct discover_process *p = &s->processes[i];
	const struct discover_cgroup *c = DISCOVER_AT(s->cgroups, p->cgroup);
	struct target_group g = {
		.kind = GROUP_NONE,
		.netns = p->netns,
		.pod = c ? c->pod : DISCOVER_NONE,
		.container = c ? c->container : DISCOVER_NONE,
	};
	const char *path = c && c->path && (c->path[1] || !c->path_v1) ? c->path
			   : c					       ? c->path_v1
								       : NULL;

	if (g.pod != DISCOVER_NONE) {
		g.kind = GROUP_POD;
	} else if (g.container != DISCOVER_NONE) {
		g.kind = GROUP_CONTAINER;
	} else if (c && c->unit) {
		g.kind = GROUP_UNIT;
		g.name = c->unit;
	} else if (path && path[1]) {
		g.kind = GROUP_CGROUP;
		g.name = path;
	}
	return g;
}

static int by_group(const struct target_group *x, const struct target_group *y)
{
	return COMPARE_1(netns) ?: COMPARE_1(kind) ?: COMPARE_1(pod) ?: COMPARE_1(container)
		       ?: x->name && y->name ? strcmp(x->name, y->name) : 0;
}

static int by_group_and_pid(const void *a, const void *b, void *data)
{
	const uint32_t *x = a, *y = b;
	const struct target_group gx = group_of(data, *x), gy = group_of(data, *y);

	return by_group(&gx, &gy) ?: CMP(*x, *y);
}

static void build_groups(struct target_view *v)
{
	struct target_group *g = xcalloc(v->n_processes + 1, sizeof(*g));

	v->groups = g;
	for (size_t i = 0; i < v->n_processes; i++) {
		struct target_group next = group_of(v->s, v->processes[i]);

		if (!v->n_groups || by_group(&g[v->n_groups - 1], &next) != 0) {
			next.processes = &v->processes[i];
			g[v->n_groups++] = next;
		}
		g[v->n_groups - 1].n_processes++;
	}
}

/* Add process @i to the list. chaos itself is skipped, and kernel threads are only counted. */
static void add_process(struct target_view *v, uint32_t i)
{
	const struct discover_process *p = &v->s->processes[i];

	if (p->kernel && p->netns != DISCOVER_NONE)
		v->kernel_threads[p->netns]++;
	if (!p->kernel && p->pid != v->s->self)
		v->processes[v->n_processes++] = i;
}

void target_view__build(const struct snapshot *s, const struct discover_match *m,
			struct target_view *ret)
{
	struct target_view v = {.s = s};
	size_t n = m ? m->n_processes : s->n_processes;

	v.netns = xcalloc(s->n_netns + 1, sizeof(*v.netns));
	v.kernel_threads = xcalloc(s->n_netns + 1, sizeof(*v.kernel_threads));
	v.processes = xcalloc(n + 1, sizeof(*v.processes));
	for (size_t i = 0; i < s->n_netns; i++)
		v.netns[i] = !m;
	for (size_t i = 0; m && i < m->n_netns; i++)
		v.netns[m->netns[i]] = true;
	for (uint32_t i = 0; i < n; i++)
		add_process(&v, m ? m->processes[i] : i);
	qsort_r(v.processes, v.n_processes, sizeof(*v.processes), by_group_and_pid, (void *)s);
	build_groups(&v);
	*ret = v;
}

void target_view__reset(struct target_view *v)
{
	free(v->netns);
	free(v->processes);
	free(v->groups);
	free(v->kernel_threads);
	*v = (struct target_view){0};
}

/* ---- names ---- */

const char *target_netns__selector(const struct discover_netns *n, char *buf, size_t size)
{
	if (n->name)
		snprintf(buf, size, "netns:%s", n->name);
	else if (n->pid)
		snprintf(buf, size, "netns:%d", n->pid);
	else
		snprintf(buf, size, "netns:%s", n->path ? n->path : "?");
	return buf;
}

const char *target_group__selector(const struct snapshot *s, const struct target_group *g,
				   char *buf, size_t size)
{
	const struct discover_container *c = DISCOVER_AT(s->containers, g->container);
	const struct discover_pod *pod = DISCOVER_AT(s->pods, g->pod);

	*buf = '\0';
	switch (g->kind) {
	case GROUP_POD:
		snprintf(buf, size, "pod:%s%s%s", pod->ns ? pod->ns : "", pod->ns ? "/" : "",
			 pod->name ? pod->name : pod->uid);
		break;
	case GROUP_CONTAINER:
		snprintf(buf, size, c->name ? "container:%s" : "container:%.12s", c->name ?: c->id);
		break;
	case GROUP_UNIT:
		snprintf(buf, size, "unit:%s", g->name);
		break;
	case GROUP_CGROUP:
		snprintf(buf, size, "cgroup:%s", g->name);
		break;
	case GROUP_NONE:
		break;
	}
	return buf;
}

/* ---- sockets ---- */

/*
 * Format an address and port: IPv6 in brackets, IPv4-mapped as IPv4, and without the port if it is
 * 0.
 */
static void format_address(uint8_t family, const uint8_t *addr, uint16_t port, char *buf,
			   size_t size)
{
	static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};
	char text[INET6_ADDRSTRLEN] = "?", number[8] = "";

	if (family == AF_INET6 && memcmp(addr, mapped, sizeof(mapped)) == 0) {
		family = AF_INET;
		addr += sizeof(mapped);
	}
	inet_ntop(family, addr, text, sizeof(text));
	if (port)
		snprintf(number, sizeof(number), ":%u", port);
	if (family == AF_INET6 && port)
		snprintf(buf, size, "[%s]%s", text, number);
	else
		snprintf(buf, size, "%s%s", text, number);
}

static bool is_any(const struct discover_socket *k)
{
	static const uint8_t any[16];

	return memcmp(k->local, any, k->family == AF_INET ? 4 : 16) == 0;
}

static void add_listen(struct target_traffic *t, const struct discover_socket *k)
{
	char address[72];

	if (is_any(k))
		snprintf(address, sizeof(address), "%u", k->local_port);
	else
		format_address(k->family, k->local, k->local_port, address, sizeof(address));
	*ARRAY_ADD(t->listens, t->n_listens) =
		xasprintf("%s:%s", k->proto == DISCOVER_TCP ? "tcp" : "udp", address);
}

/* Sort ports as numbers: 80 before 443. */
static int by_text(const void *a, const void *b)
{
	return strverscmp(*(char *const *)a, *(char *const *)b);
}

/* 0.0.0.0 and :: both give "tcp:80": print it once. */
static void unique_listens(struct target_traffic *t)
{
	size_t n = 0;

	if (t->listens)
		qsort(t->listens, t->n_listens, sizeof(*t->listens), by_text);
	for (size_t i = 0; i < t->n_listens; i++) {
		if (n && strcmp(t->listens[n - 1], t->listens[i]) == 0)
			free(t->listens[i]);
		else
			t->listens[n++] = t->listens[i];
	}
	t->n_listens = n;
}

static int by_remote(const void *a, const void *b)
{
	const struct target_peer *x = a, *y = b;
	return COMPARE_2(accepted, proto) ?: strcmp(x->remote, y->remote);
}

static int by_count(const void *a, const void *b)
{
	const struct target_peer *x = a, *y = b;
	return CMP(y->n, x->n) ?: by_remote(a, b);
}

static void sum_peers(struct target_traffic *t)
{
	size_t n = 0;

	qsort(t->peers, t->n_peers, sizeof(*t->peers), by_remote);
	for (size_t i = 0; i < t->n_peers; i++) {
		if (n && by_remote(&t->peers[n - 1], &t->peers[i]) == 0)
			t->peers[n - 1].n += t->peers[i].n;
		else
			t->peers[n++] = t->peers[i];
	}
	t->n_peers = n;
	qsort(t->peers, n, sizeof(*t->peers), by_count);
}

const struct discover_owner *target__owners(const struct snapshot *s, uint32_t i, size_t *ret_n)
{
	size_t from = LOWER_BOUND(s->n_owners, k, s->owners[k].process < i);

	*ret_n = LOWER_BOUND(s->n_owners, k, s->owners[k].process <= i) - from;
	return s->owners + from;
}

void target_traffic__of(const struct snapshot *s, uint32_t i, struct target_traffic *ret)
{
	struct target_traffic t = {0};
	size_t n;
	const struct discover_owner *o = target__owners(s, i, &n);

	t.peers = xcalloc(n + 1, sizeof(*t.peers));
	for (size_t k = 0; k < n; k++) {
		const struct discover_socket *x = &s->netns[o[k].netns].sockets[o[k].socket];
		struct target_peer *p = &t.peers[t.n_peers];

		if (x->listening && x->local_port)
			add_listen(&t, x);
		if (x->listening)
			continue;
		*p = (struct target_peer){.proto = x->proto, .accepted = x->accepted, .n = 1};
		format_address(x->family, x->remote, x->accepted ? 0 : x->remote_port, p->remote,
			       sizeof(p->remote));
		t.n_peers++;
	}
	unique_listens(&t);
	sum_peers(&t);
	*ret = t;
}

void target_traffic__reset(struct target_traffic *t)
{
	for (size_t i = 0; i < t->n_listens; i++)
		free(t->listens[i]);
	free(t->listens);
	free(t->peers);
	*t = (struct target_traffic){0};
}
