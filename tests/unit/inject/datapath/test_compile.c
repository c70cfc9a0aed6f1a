// SPDX-License-Identifier: GPL-2.0-only
/* test_compile.c: the compiled result of each part of a plan. */
#include "world.h"

static void cut_is_at_the_receivers_ingress_only(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__edge(f, world__side(0), world__side(1));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "10.0.0.2"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.2", "10.0.0.1"), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.3", "10.0.0.2"), 0);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.3"), 0);
}

static void an_external_peer_is_cut_at_the_senders_egress(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	size_t far = world__cidr(w, "far", "192.0.2.0/24");

	world__edge(f, world__side(0), world__side(far));
	world__edge(f, world__side(far), world__side(0));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "192.0.2.7"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "192.0.2.7", "10.0.0.1"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "192.0.3.7"), 0);
	assert_int_equal(world__hits_at(w, 1, OUT, "10.0.0.2", "192.0.2.7"), 0);
}

/* This is what `--from netns:a --to netns:a` produces. */
static void a_namespace_may_be_two_members(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), from = world__member(w, "from", (ssize_t)ns, NULL);
	size_t to = world__member(w, "to", (ssize_t)ns, NULL);

	world__edge(world__fault(w, "loss", CHAOS_BIT_LOSS), world__side(from), world__side(to));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits(w, world__hook(w, ns, "lo"), IN, "127.0.0.1", "127.0.0.1", 0),
			 1);
}

static void any_matches_all_but_the_other_side(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "isolate", CHAOS_BIT_PARTITION);

	world__cidr(w, "far", "192.0.2.0/24");
	world__edge(f, world__side(0), world__any());
	world__edge(f, world__any(), world__side(0));
	assert_int_equal(world__compile(w), 0);
	/*
	 * The rule is at the receiver's ingress for local endpoints, and at a's egress for all
	 * others.
	 */
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "10.0.0.2"), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "192.0.2.1"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "8.8.8.8"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "8.8.8.8", "10.0.0.1"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.3", "10.0.0.1"), 1);
	/* Traffic among the others is unaffected, as is a's traffic to itself. */
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.2", "10.0.0.3"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.1", "10.0.0.1"), 0);
	assert_null(world__hook(w, 0, "lo"));
}

static void a_fault_may_act_at_the_sender(void **state)
{
	struct compile_world *w = *state;
	struct dp_fault *f;

	world__local_member(w, "a", "10.0.0.1");
	world__local_member(w, "b", "10.0.0.2");
	f = world__fault(w, "sent", CHAOS_BIT_LOSS);
	f->side = CHAOS_AT_SENDER;
	world__cidr(w, "far", "192.0.2.0/24");
	world__edge(f, world__any(), world__side(0));
	world__edge(f, world__side(0), world__side(1));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 0);
	/* With a remote sender, the rule is at the receiver. */
	assert_int_equal(world__hits_at(w, 0, IN, "192.0.2.1", "10.0.0.1"), 1);
}

static void equivalent_members_share_a_group(void **state)
{
	struct compile_world *w = *state;
	struct dp_fault *f = world__fault(w, "halves", CHAOS_BIT_PARTITION);
	char ip[32], name[16];

	/* 30 against 30, as one edge per pair, which is how a partition lists them. */
	for (int i = 0; i < 60; i++) {
		snprintf(ip, sizeof(ip), "10.0.1.%d", i + 1);
		snprintf(name, sizeof(name), "n%d", i);
		world__local_member(w, name, ip);
	}
	for (size_t i = 0; i < 30; i++) {
		for (size_t j = 30; j < 60; j++) {
			world__edge(f, world__side(i), world__side(j));
			world__edge(f, world__side(j), world__side(i));
		}
	}
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->numbers.groups.n, 3); /* CHAOS_GROUP_OTHER, and the two halves */
	assert_int_equal(w->out.n_pairs, 2);
	assert_int_equal(w->out.n_rules, 1);
	assert_int_equal(w->out.n_endpoints, 61);
	assert_int_equal(world__hits_at(w, 40, IN, "10.0.1.5", "10.0.1.41"), 1);
	assert_int_equal(world__hits_at(w, 4, IN, "10.0.1.6", "10.0.1.5"), 0);
}

static void all_to_all_needs_a_group_per_member(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	for (size_t i = 0; i < 3; i++)
		for (size_t j = 0; j < 3; j++)
			if (i != j)
				world__edge(f, world__side(i), world__side(j));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->numbers.groups.n, 4);
	assert_int_equal(w->out.n_pairs, 6);
}

static void prefixes_nest(void **state)
{
	struct compile_world *w = world__three(state);
	size_t wide = world__cidr(w, "wide", "10.0.0.0/8"),
	       narrow = world__cidr(w, "narrow", "10.1.0.0/16"),
	       one = world__cidr(w, "one", "10.1.2.3");
	struct dp_fault *f = world__fault(w, "wide", CHAOS_BIT_LOSS);
	const struct compiled_hook *c;

	world__edge(f, world__side(2), world__side(wide));
	f = world__fault(w, "narrow", CHAOS_BIT_LOSS);
	world__edge(f, world__side(2), world__side(narrow));
	f = world__fault(w, "one", CHAOS_BIT_LOSS);
	world__edge(f, world__side(2), world__side(one));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_prefixes, 2);
	c = world__hook(w, 2, "eth0");
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(world__hits(w, c, OUT, "10.0.0.3", "10.1.2.3", i), 1);
		assert_int_equal(world__hits(w, c, OUT, "10.0.0.3", "10.1.2.4", i), i < 2);
		assert_int_equal(world__hits(w, c, OUT, "10.0.0.3", "10.2.2.4", i), i < 1);
		assert_int_equal(world__hits(w, c, OUT, "10.0.0.3", "11.2.2.4", i), 0);
		/* a is also in the wide prefix, and its rule is at its own ingress. */
		assert_int_equal(world__hits(w, c, OUT, "10.0.0.3", "10.0.0.1", i), 0);
		assert_int_equal(
			world__hits(w, world__hook(w, 0, "eth0"), IN, "10.0.0.3", "10.0.0.1", i),
			i < 1);
	}
	/* The report names the most specific prefix. */
	struct chaos_addr a = world__ip("10.1.2.3"), b = world__ip("10.1.9.9"),
			  own = world__ip("10.0.0.1");

	assert_string_equal(w->out.endpoints[world__lookup(w, &a).endpoint], "one");
	assert_string_equal(w->out.endpoints[world__lookup(w, &b).endpoint], "narrow");
	assert_string_equal(w->out.endpoints[world__lookup(w, &own).endpoint], "a");
}

static void zero_length_prefixes(void **state)
{
	struct compile_world *w = world__three(state);
	size_t v4 = world__cidr(w, "v4", "0.0.0.0/0"), all = world__cidr(w, "all", "::/0");
	struct dp_fault *f = world__fault(w, "v4", CHAOS_BIT_LOSS);

	world__edge(f, world__side(0), world__side(v4));
	f = world__fault(w, "all", CHAOS_BIT_LOSS);
	world__edge(f, world__side(0), world__side(all));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "1.2.3.4"), 1);
	assert_int_equal(world__hits(w, world__hook(w, 0, "eth0"), OUT, "10.0.0.1", "1.2.3.4", 1),
			 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.0.1", "2001:db8::1"), 0);
	assert_int_equal(
		world__hits(w, world__hook(w, 0, "eth0"), OUT, "10.0.0.1", "2001:db8::1", 1), 1);
}

static void both_families_of_an_endpoint(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__ip_on(w, 0, 2, "fd00::1");
	world__ip_on(w, 1, 2, "fd00::2");
	world__ip_on(w, 1, 2, "fe80::2");
	world__edge(f, world__side(0), world__side(1));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "fd00::1", "fd00::2"), 1);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_true(world__hook(w, 1, "eth0")->hook.flags & CHAOS_HOOK_FIXED);
}

static void a_single_member_namespace_needs_no_lookup(void **state)
{
	struct compile_world *w = world__three(state);
	size_t inside = world__cidr(w, "inside", "10.0.0.3");
	struct dp_fault *f = world__fault(w, "loss", CHAOS_BIT_LOSS);

	w->scans[1].forwards = true;
	world__ip_on(w, 2, 2, "10.0.0.33");
	world__edge(f, world__side(0), world__side(inside));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hook(w, 0, "eth0")->hook.flags, CHAOS_HOOK_FIXED);
	/* It forwards, so only locally generated packets are its own. */
	assert_int_equal(world__hook(w, 1, "eth0")->hook.flags,
			 CHAOS_HOOK_MULTICAST | CHAOS_HOOK_SENDER | CHAOS_HOOK_SCOPE);
	/* One of its addresses is on a side that the other is not. */
	assert_int_equal(world__hook(w, 2, "eth0")->hook.flags, CHAOS_HOOK_MULTICAST);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.3"), 1);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.33"), 0);
}

static void a_router_ignores_forwarded_packets(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "loss", CHAOS_BIT_LOSS);

	/* c routes between a and b, and is on a side itself. */
	w->scans[2].forwards = true;
	world__edge(f, world__side(0), world__side(1));
	world__edge(f, world__side(0), world__side(2));
	world__edge(f, world__side(2), world__any());
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.2"), 0);
	assert_int_equal(world__hits_at(w, 2, OUT, "10.0.0.1", "10.0.0.2"), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.3"), 1);
	assert_int_equal(world__hits_at(w, 2, OUT, "10.0.0.3", "8.8.8.8"), 1);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.3", "10.0.0.2"), 1);
}

static void traffic_is_counted_on_request(void **state)
{
	struct compile_world *w = world__three(state);

	w->plan.count_traffic = true;
	world__edge(world__fault(w, "self", CHAOS_BIT_LOSS), world__side(0), world__side(0));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_hooks, 4);
	assert_true(world__hook(w, 2, "eth0")->hook.flags & CHAOS_HOOK_TRAFFIC);
	assert_false(world__hook(w, 0, "lo")->hook.flags & CHAOS_HOOK_TRAFFIC);
}

static void devices_that_carry_the_traffic(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1");
	int br, bond, vrf, eth0 = 2;

	world__member(w, "n", (ssize_t)ns, NULL);
	br = world__link(w, ns, "br0", "bridge");
	world__link(w, ns, "port", "veth");
	w->scans[ns].links[3].master = br;
	world__link(w, ns, "eth0.5", "vlan");
	w->scans[ns].links[4].lower = eth0;
	bond = world__link(w, ns, "bond0", "bond");
	world__link(w, ns, "slave", "");
	w->scans[ns].links[6].master = bond;
	vrf = world__link(w, ns, "vrf0", "vrf");
	world__link(w, ns, "eth1", "veth");
	w->scans[ns].links[8].master = vrf;
	world__link(w, ns, "mv0", "macvlan");
	w->scans[ns].links[9].lower = eth0;
	world__link(w, ns, "mv1", "macvlan"); /* its lower device is in another namespace */
	world__link(w, ns, "down", "veth");
	w->scans[ns].links[11].up = false;
	assert_int_equal(world__compile(w), 0);
	assert_null(world__hook(w, ns, "lo"));
	assert_null(world__hook(w, ns, "port"));
	assert_null(world__hook(w, ns, "slave"));
	assert_null(world__hook(w, ns, "vrf0"));
	assert_null(world__hook(w, ns, "mv0"));
	assert_int_equal(world__hook(w, ns, "eth0")->hook.flags,
			 CHAOS_HOOK_FIXED | CHAOS_HOOK_SKIP_TAGGED);
	assert_int_equal(world__hook(w, ns, "eth0.5")->hook.flags, CHAOS_HOOK_FIXED);
	assert_non_null(world__hook(w, ns, "br0"));
	assert_non_null(world__hook(w, ns, "bond0"));
	assert_non_null(world__hook(w, ns, "eth1"));
	assert_non_null(world__hook(w, ns, "mv1"));
	assert_non_null(world__hook(w, ns, "down"));
	assert_int_equal(w->out.n_hooks, 7);
}

static void a_device_is_a_member(void **state)
{
	struct compile_world *w = *state;
	size_t host = world__node(w, "192.168.0.1"), b = world__node(w, "192.168.0.2");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__ip_on(w, host, world__link(w, host, "eth1", ""), "172.16.0.1");
	w->scans[host].forwards = true;
	world__member(w, "uplink", (ssize_t)host, "eth0");
	world__member(w, "b", (ssize_t)b, NULL);
	world__edge(f, world__side(0), world__side(1));
	world__edge(f, world__side(1), world__side(0));
	assert_int_equal(world__compile(w), 0);
	assert_null(world__hook(w, host, "eth1"));
	assert_null(world__hook(w, host, "lo"));
	/* All traffic of the device belongs to it, forwarded or not. */
	assert_int_equal(world__hook(w, host, "eth0")->hook.flags,
			 CHAOS_HOOK_FIXED | CHAOS_HOOK_SCOPE);
	assert_int_equal(world__hits_at(w, host, IN, "192.168.0.2", "192.168.0.1"), 1);
	assert_int_equal(world__hits_at(w, b, IN, "192.168.0.1", "192.168.0.2"), 1);
	assert_int_equal(world__hits_at(w, b, IN, "172.16.0.1", "192.168.0.2"), 0);
}

static void loopback_only_for_both_ends_in_one_namespace(void **state)
{
	struct compile_world *w = world__three(state);
	size_t wide = world__cidr(w, "wide", "10.0.0.0/8"), x = world__cidr(w, "x", "10.0.0.3"),
	       y = world__cidr(w, "y", "10.0.0.33");

	world__ip_on(w, 2, 2, "10.0.0.33");
	/* a to itself; b to a prefix that contains it; between two addresses of c. */
	world__edge(world__fault(w, "self", CHAOS_BIT_PARTITION), world__side(0), world__side(0));
	world__edge(world__fault(w, "around", CHAOS_BIT_LOSS), world__side(1), world__side(wide));
	world__edge(world__fault(w, "two", CHAOS_BIT_LOSS), world__side(x), world__side(y));
	assert_int_equal(world__compile(w), 0);
	assert_null(world__hook(w, 1, "lo"));
	assert_int_equal(world__hits(w, world__hook(w, 0, "lo"), IN, "127.0.0.1", "127.0.0.1", 0),
			 1);
	assert_int_equal(world__hits(w, world__hook(w, 0, "lo"), OUT, "127.0.0.1", "127.0.0.1", 0),
			 0);
	assert_int_equal(world__hits(w, world__hook(w, 2, "lo"), IN, "10.0.0.3", "10.0.0.33", 2),
			 1);
	assert_int_equal(world__hits(w, world__hook(w, 2, "lo"), IN, "10.0.0.33", "10.0.0.3", 2),
			 0);
}

/* `mode: one` and `mode: all` of the same pods. */
static void one_instance_is_cut_from_the_others(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	size_t all = world__member(w, "all", 0, NULL);

	world__instance(w, all, 1, false);
	world__instance(w, all, 2, false);
	world__edge(f, world__side(0), world__side(all));
	world__edge(f, world__side(all), world__side(0));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.2", "10.0.0.1"), 1);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.2", "10.0.0.3"), 0);
	assert_null(world__hook(w, 0, "lo"));
}

static void an_address_belongs_to_its_latest_holder(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	struct chaos_addr vip = world__ip("10.0.0.100");

	world__edge(f, world__side(2), world__side(1));
	world__ip_on(w, 0, 2, "10.0.0.100");
	w->since[0][3] = 1;
	assert_int_equal(world__compile(w), 0);
	assert_string_equal(w->out.endpoints[world__lookup(w, &vip).endpoint], "a");
	w->recompile = true;
	world__ip_on(w, 1, 2, "10.0.0.100");
	w->since[1][3] = 2;
	assert_int_equal(world__compile(w), 0);
	assert_string_equal(w->out.endpoints[world__lookup(w, &vip).endpoint], "b");
	/* Both keep their identity whichever has the address, so that two masters are visible. */
	assert_true(world__hook(w, 0, "eth0")->hook.flags & CHAOS_HOOK_FIXED);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.3", "10.0.0.100"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.3", "10.0.0.100"), 0);
	w->since[0][3] = 3;
	assert_int_equal(world__compile(w), 0);
	assert_string_equal(w->out.endpoints[world__lookup(w, &vip).endpoint], "a");
}

static void group_numbers_survive_recompilation(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	struct chaos_addr a = world__ip("10.0.0.1"), b = world__ip("10.0.0.2");
	struct chaos_ident was_a, was_b;
	size_t far = world__cidr(w, "far", "10.0.0.128/25");

	world__edge(f, world__side(0), world__side(1));
	world__edge(f, world__side(far), world__side(1));
	assert_int_equal(world__compile(w), 0);
	was_a = world__lookup(w, &a);
	was_b = world__lookup(w, &b);
	w->recompile = true;
	/* A new group appears: c gets an address inside the prefix `far`. */
	world__ip_on(w, 2, 2, "10.0.0.200");
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__lookup(w, &a).group_id, was_a.group_id);
	assert_int_equal(world__lookup(w, &b).group_id, was_b.group_id);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.200", "10.0.0.2"), 1);
	/* A namespace that has vanished is no contradiction. */
	netns_scan__reset(&w->scans[0]);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__lookup(w, &a).group_id, CHAOS_GROUP_OTHER);
}

static void sides_restrict_ports(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	struct dp_side to = world__side(1), from = world__side(1);
	struct pkt p = {.src = world__ip("10.0.0.1"),
			.dst = world__ip("10.0.0.2"),
			.sport = 40000,
			.dport = 6379,
			.ports = true,
			.proto = 6};
	unsigned int counts[8] = {0};

	world__side_port(&to, 6379, 6379);
	world__side_port(&from, 6379, 6379);
	world__edge(f, world__side(0), to);
	world__edge(f, from, world__side(0));
	assert_int_equal(world__compile(w), 0);
	world__apply_rules(w, world__hook(w, 1, "eth0"), IN, &p, counts);
	assert_int_equal(counts[0], 1);
	p.dport = 6380;
	world__apply_rules(w, world__hook(w, 1, "eth0"), IN, &p, counts);
	assert_int_equal(counts[0], 1);
	p = (struct pkt){.src = p.dst,
			 .dst = p.src,
			 .sport = 6379,
			 .dport = 40000,
			 .ports = true,
			 .proto = 6};
	world__apply_rules(w, world__hook(w, 0, "eth0"), IN, &p, counts);
	assert_int_equal(counts[0], 2);
	p.sport = 40000;
	world__apply_rules(w, world__hook(w, 0, "eth0"), IN, &p, counts);
	assert_int_equal(counts[0], 2);
	/* ICMP has no ports. */
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 0);
}

static void a_packet_matches_one_rule_per_fault(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "loss", CHAOS_BIT_LOSS);
	struct dp_side to = world__side(1), from = world__side(0);
	struct pkt p = {.src = world__ip("10.0.0.1"),
			.dst = world__ip("10.0.0.2"),
			.ports = true,
			.proto = 6};

	/* Two overlapping edges: to port 80, and from ports 1000-2000. */
	world__side_port(&to, 80, 80);
	world__side_port(&from, 1000, 2000);
	world__edge(f, world__side(0), to);
	world__edge(f, from, world__side(1));
	assert_int_equal(world__compile(w), 0);
	for (int i = 0; i < 4; i++) {
		unsigned int counts[8] = {0};

		p.sport = i & 1 ? 1500 : 3000;
		p.dport = i & 2 ? 80 : 81;
		world__apply_rules(w, world__hook(w, 1, "eth0"), IN, &p, counts);
		assert_int_equal(counts[0], i != 0);
	}
	/* The rules of one fault use different random numbers. */
	assert_int_equal(w->out.n_rules, 2);
	assert_true(w->out.rules[0].seed != w->out.rules[1].seed);
	/* One edge that covers everything makes the others redundant. */
	world__edge(f, world__side(0), world__side(1));
	compile_numbers__reset(&w->numbers);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_rules, 1);
	assert_int_equal(w->out.rules[0].seed, f->rule.seed);
}

static void rules_come_in_order_of_the_experiment(void **state)
{
	struct compile_world *w = world__three(state);
	const struct compiled_pair *pair;

	for (int i = 0; i < CHAOS_RULES_PER_PAIR; i++)
		world__edge(world__fault(w, "loss", CHAOS_BIT_LOSS), world__side(0),
			    world__side(1));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_pairs, 1);
	pair = &w->out.pairs[0];
	assert_int_equal(pair->pair.n_rules, CHAOS_RULES_PER_PAIR);
	for (__u32 i = 0; i < pair->pair.n_rules; i++)
		assert_int_equal(w->out.rules[pair->pair.rule[i]].fault, i);
}

UNIT_TESTS(WORLD_TEST(cut_is_at_the_receivers_ingress_only),
	   WORLD_TEST(an_external_peer_is_cut_at_the_senders_egress),
	   WORLD_TEST(a_namespace_may_be_two_members),
	   WORLD_TEST(any_matches_all_but_the_other_side),
	   WORLD_TEST(a_fault_may_act_at_the_sender), WORLD_TEST(equivalent_members_share_a_group),
	   WORLD_TEST(all_to_all_needs_a_group_per_member), WORLD_TEST(prefixes_nest),
	   WORLD_TEST(zero_length_prefixes), WORLD_TEST(both_families_of_an_endpoint),
	   WORLD_TEST(a_single_member_namespace_needs_no_lookup),
	   WORLD_TEST(a_router_ignores_forwarded_packets),
	   WORLD_TEST(traffic_is_counted_on_request), WORLD_TEST(devices_that_carry_the_traffic),
	   WORLD_TEST(a_device_is_a_member),
	   WORLD_TEST(loopback_only_for_both_ends_in_one_namespace),
	   WORLD_TEST(one_instance_is_cut_from_the_others),
	   WORLD_TEST(an_address_belongs_to_its_latest_holder),
	   WORLD_TEST(group_numbers_survive_recompilation), WORLD_TEST(sides_restrict_ports),
	   WORLD_TEST(a_packet_matches_one_rule_per_fault),
	   WORLD_TEST(rules_come_in_order_of_the_experiment))
