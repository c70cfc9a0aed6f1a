// SPDX-License-Identifier: GPL-2.0-only
/* compile_hooks.c: the devices that get hooks, and the constants of each hook. */
#include "inject/datapath/compile_internal.h"

#include "inject/datapath/delay_line.h"

static bool kind_is(const struct link_info *l, const char *const *kinds, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(l->kind, kinds[i]))
			return true;
	return false;
}

/*
 * Does the traffic of this device also pass another device of the namespace, which has the hook?
 * This is so for ports of a bridge or a bond. It is also so for macvlan, whose frames pass the
 * lower device unchanged, and for a VRF, which only gives its name to packets of its ports.
 */
static bool seen_elsewhere(const struct netns_scan *s, const struct link_info *l)
{
	static const char *const masters[] = {"bridge", "bond", "team", "openvswitch"};
	static const char *const shares[] = {"macvlan", "macvtap", "ipvlan", "ipvtap"};
	const struct link_info *master = netns_scan__link(s, l->master);

	if (master && kind_is(master, masters, ARRAY_SIZE(masters)))
		return true;
	if (kind_is(l, shares, ARRAY_SIZE(shares)))
		return netns_scan__link(s, l->lower) != NULL;
	return !strcmp(l->kind, "vrf");
}

static bool has_vlans(const struct netns_scan *s, const struct link_info *l)
{
	for (size_t i = 0; i < s->n_links; i++)
		if (s->links[i].lower == l->ifindex && !strcmp(s->links[i].kind, "vlan"))
			return true;
	return false;
}

/* Tunnels that carry Ethernet. Others (WireGuard, IPIP) have no delay line of their own. */
static bool has_tunnels(const struct netns_scan *s)
{
	static const char *const tunnels[] = {"vxlan",	   "geneve", "gretap",
					      "ip6gretap", "erspan", "ip6erspan"};

	for (size_t i = 0; i < s->n_links; i++)
		if (kind_is(&s->links[i], tunnels, ARRAY_SIZE(tunnels)))
			return true;
	return false;
}

bool compiler__device(struct compiler *c, size_t netns, const struct link_info *link,
		      struct chaos_ident *ret)
{
	const struct dp_member *named = NULL;
	uint32_t sig = 0;

	for (size_t k = c->netns_places.off[netns]; k < c->netns_places.off[netns + 1]; k++) {
		uint32_t place = c->netns_places.v[k], number = c->in->places[place].member;
		const struct dp_member *m = &c->plan->members[number];

		if (m->ifname && strcmp(m->ifname, link->name) != 0)
			continue;
		sig = compiler__sig_union(c, sig, c->member_sig[number]);
		/* The whole namespace gives the name; else a device. */
		if (!named || (named->ifname && !m->ifname)) {
			named = m;
			ret->endpoint = c->place_endpoint[place];
		}
	}
	if (!named && !c->by_socket[netns])
		return false;
	if (!named)
		ret->endpoint = CHAOS_ENDPOINT_OTHER;
	ret->group_id = compiler__group(c, sig, compiler__home(c, netns), ret->endpoint);
	return true;
}

static bool has_whole_member(const struct compiler *c, size_t netns)
{
	for (size_t k = c->netns_places.off[netns]; k < c->netns_places.off[netns + 1]; k++)
		if (!c->plan->members[c->in->places[c->netns_places.v[k]].member].ifname)
			return true;
	return false;
}

/* What is known of one namespace. */
struct netns_info {
	size_t netns;
	const struct netns_scan *scan;
	const struct own_addr *own; /* its addresses */
	size_t n_own;
	/* All its devices get hooks: a member is the whole namespace, or sockets in it. */
	bool whole;
};

/* Are all its addresses in this group? Then the hook need not look up local addresses. */
static bool is_one(const struct netns_info *p, const struct link_info *l, uint32_t group_id)
{
	for (size_t i = 0; i < p->n_own; i++)
		if ((p->whole || p->own[i].ifindex == l->ifindex) && p->own[i].group_id != group_id)
			return false;
	return true;
}

static void add_hook(struct compiler *c, const struct netns_info *p, const struct link_info *l)
{
	struct compiled_hook h = {
		.netns = p->netns,
		.ifindex = l->ifindex,
		.loopback = l->loopback,
		.hook = {.netns = (uint32_t)p->netns, .flags = CHAOS_HOOK_MULTICAST},
	};

	if (delay_line__is_device(l->name) ||
	    (l->loopback && !(p->whole && c->lo_needed[p->netns])) ||
	    (p->whole && seen_elsewhere(p->scan, l)) ||
	    !compiler__device(c, p->netns, l, &h.hook.ident))
		return;
	if (is_one(p, l, h.hook.ident.group_id))
		h.hook.flags = p->whole && p->scan->forwards
				       ? CHAOS_HOOK_MULTICAST | CHAOS_HOOK_SENDER
				       : CHAOS_HOOK_FIXED;
	if (p->whole && has_vlans(p->scan, l))
		h.hook.flags |= CHAOS_HOOK_SKIP_TAGGED;
	if (p->whole && has_tunnels(p->scan))
		h.hook.flags |= CHAOS_HOOK_TUNNELS;
	if (c->plan->count_traffic && !l->loopback && h.hook.ident.endpoint != CHAOS_ENDPOINT_OTHER)
		h.hook.flags |= CHAOS_HOOK_TRAFFIC;
	if (c->by_socket[p->netns])
		h.hook.flags |= CHAOS_HOOK_OWNERS;
	if (home__scope(compiler__home(c, p->netns)))
		h.hook.flags |= CHAOS_HOOK_SCOPE;
	memcpy(h.ifname, l->name, sizeof(h.ifname));
	*ARRAY_ADD(c->out->hooks, c->out->n_hooks) = h;
}

ORDER_BY(by_netns, struct own_addr, netns);

void compiler__hooks(struct compiler *c)
{
	size_t at = 0;

	if (c->n_own)
		qsort(c->own, c->n_own, sizeof(*c->own), by_netns);
	for (size_t i = 0; i < c->in->n_netns; i++) {
		struct netns_info p = {
			.netns = i,
			.scan = c->in->netns[i].scan,
			.own = c->own + at,
			.whole = has_whole_member(c, i) || c->by_socket[i],
		};

		for (; at < c->n_own && c->own[at].netns == i; at++)
			p.n_own++;
		for (size_t j = 0; j < p.scan->n_links; j++)
			add_hook(c, &p, &p.scan->links[j]);
	}
}
