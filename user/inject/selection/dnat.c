// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/dnat.h"
#include "inject/discover/discover.h"
#include "inject/selection/prefix.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <linux/filter.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>

enum {
	SCAN_INTERVAL_MS = 1000,
	/* Conntrack tables can be large, so wait this multiple of the duration of the last scan. */
	SCAN_COST_FACTOR = 50,
	PROBED_PORTS_MAX = 16,
};

static struct chaos_addr *list_servers(const struct snapshot *s, size_t *ret_n)
{
	struct chaos_addr *v = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < s->n_netns; i++)
		for (size_t k = 0; k < s->netns[i].n_nat; k++)
			*ARRAY_ADD(v, *ret_n) =
				addr__from(s->netns[i].nat[k].family, s->netns[i].nat[k].server);
	*ret_n = addrs__sort(v, *ret_n);
	return v;
}

/* Addresses do not matter if every fault is between all endpoints and everyone else. */
static bool depends_on_addresses(const struct dp_plan *dp)
{
	for (size_t i = 0; i < dp->n_faults; i++)
		for (size_t k = 0; k < dp->faults[i].n_edges; k++) {
			const struct dp_edge *e = &dp->faults[i].edges[k];
			const struct dp_side *side = e->from.any ? &e->to : &e->from;

			if ((!e->from.any && !e->to.any) || side->n_members < dp->n_members)
				return true;
		}
	return false;
}

bool dnat__scan(const struct selection *sel, int64_t *next_ns)
{
	struct dp_plan *dp = sel->dp;
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const int64_t start = clock__now();
	struct chaos_addr *v;
	struct error err;
	bool changed;
	size_t n;

	if (start < *next_ns || !depends_on_addresses(dp) || !snapshot__has_conntrack())
		return false;
	/*
	 * selection__snapshot() would not do: the namespace that translates may contain no process
	 * of a pod.
	 */
	if (snapshot__take_netns("", &s, &err))
		return false;
	snapshot__load_nat(&s, selection__lists_pods(sel));
	v = list_servers(&s, &n);
	*next_ns = start + SCAN_COST_FACTOR * (clock__now() - start);
	if (*next_ns < start + SCAN_INTERVAL_MS * NS_PER_MS)
		*next_ns = start + SCAN_INTERVAL_MS * NS_PER_MS;
	changed = n != dp->n_dnat_addrs || (n && memcmp(v, dp->dnat_addrs, n * sizeof(*v)));
	free(dp->dnat_addrs);
	dp->dnat_addrs = v;
	dp->n_dnat_addrs = n;
	return changed;
}

static void send_syn(const struct addrinfo *to)
{
	struct sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
	const struct sock_fprog filter = {1, &drop};
	_cleanup_close_ int fd =
		socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd >= 0 && !setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)))
		(void)!connect(fd, to->ai_addr, to->ai_addrlen);
}

static void probe_ports(const char *host, const struct port_list *ports)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};

	for (size_t i = 0; i < ports->n && i < PROBED_PORTS_MAX; i++) {
		struct addrinfo *all;
		char port[8];

		snprintf(port, sizeof(port), "%u", ports->v[i].lo);
		if (ports->v[i].lo != ports->v[i].hi || getaddrinfo(host, port, &hints, &all))
			continue;
		for (const struct addrinfo *a = all; a; a = a->ai_next)
			send_syn(a);
		freeaddrinfo(all);
	}
}

void dnat__probe(const struct experiment *e, const struct fault *f)
{
	if (f->match.proto == IPPROTO_UDP || !snapshot__has_conntrack())
		return;
	for (const struct endpoint *ep = e->endpoints; ep < e->endpoints + e->n_endpoints; ep++) {
		bool spared = false;

		for (size_t i = 0; i < f->except.n; i++)
			spared |= !strcmp(f->except.names[i], ep->name);
		for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors;
		     s++) {
			_cleanup_free_ char *host = NULL;

			if (spared || !selector__is_address(s) || s->proto == IPPROTO_UDP)
				continue;
			host = xstrndup(s->value, strcspn(s->value, "/"));
			probe_ports(host, s->ports.n	      ? &s->ports
					  : f->match.dports.n ? &f->match.dports
							      : &f->match.ports);
		}
	}
}
