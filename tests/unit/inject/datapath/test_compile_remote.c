// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_compile_remote.c: addresses whose hooks are on another host, and instances with their own
 * names.
 */
#include "world.h"

static void label_instance(struct compile_world *w, size_t instance, const char *label)
{
	w->instances[instance].label = label;
}

/* Adds a remote address to @member, under @label. */
static void add_remote(struct compile_world *w, size_t member, const char *ip, const char *label)
{
	struct dp_prefix *p;

	world__prefix(w, member, ip);
	p = &w->plan.members[member].prefixes[w->plan.members[member].n_prefixes - 1];
	p->remote = true;
	p->label = label;
}

static const char *name_of(const struct compile_world *w, const char *ip)
{
	struct chaos_addr a = world__ip(ip);

	return w->out.endpoints[world__lookup(w, &a).endpoint];
}

/* Both directions between web and db, each of which has one local and one remote instance. */
static struct compile_world *two_hosts(void **state)
{
	struct compile_world *w = *state;
	struct dp_fault *f = world__fault(w, "slow", CHAOS_BIT_DELAY);
	size_t web = world__local_member(w, "web", "10.0.1.1");
	size_t db = world__local_member(w, "db", "10.0.1.2");

	w->plan.dynamic = true;
	add_remote(w, web, "10.0.2.1", "web/b");
	add_remote(w, db, "10.0.2.2", "db/b");
	label_instance(w, 0, "web/a");
	label_instance(w, 1, "db/a");
	world__edge(f, world__side(web), world__side(db));
	world__edge(f, world__side(db), world__side(web));
	return w;
}

static void rules_are_on_the_receivers_host(void **state)
{
	struct compile_world *w = two_hosts(state);

	assert_int_equal(world__compile(w), 0);
	/* Remote to local: the rule is at our ingress. */
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.2.2", "10.0.1.1"), 1);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.2.1", "10.0.1.2"), 1);
	/* Local to remote: there is no rule here. */
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.2.2"), 0);
	assert_int_equal(world__hits_at(w, 1, OUT, "10.0.1.2", "10.0.2.1"), 0);
	/* Local to local: the rule is at the receiver's ingress. */
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.1.1", "10.0.1.2"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.1.2"), 0);
	/* Remote to remote: there is no rule here. */
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.2.1", "10.0.2.2"), 0);
}

#define SERVICE "10.96.0.10"

static unsigned int tcp_hits(const struct compile_world *w, size_t ns, int direction,
			     const char *src, const char *dst, bool is_response)
{
	const struct pkt p = {.src = world__ip(src),
			      .dst = world__ip(dst),
			      .sport = is_response ? 80 : 40000,
			      .dport = is_response ? 40000 : 80,
			      .ports = true,
			      .proto = 6};
	unsigned int counts[64] = {0};

	world__apply_rules(w, world__hook(w, ns, "eth0"), direction, &p, counts);
	return counts[0];
}

/*
 * Checks that TCP from web to db is hit once, on one host and on two, directly and through a
 * Service. The other host is the mirror image of this one.
 */
static void assert_hit_once(const struct compile_world *w)
{
	for (int i = 0; i < 8; i++) {
		const bool is_response = i & 1, by_service = i & 2, two_hosts = i & 4;
		const char *dst = by_service && !is_response ? SERVICE
				  : two_hosts		     ? "10.0.2.2"
							     : "10.0.1.2";
		const char *src = by_service && is_response ? SERVICE
				  : two_hosts		    ? "10.0.2.1"
							    : "10.0.1.1";

		assert_int_equal(tcp_hits(w, 0, OUT, "10.0.1.1", dst, is_response) +
					 tcp_hits(w, 1, IN, src, "10.0.1.2", is_response),
				 1);
	}
}

/* Conntrack shows only the Services that clients on this host have used. */
static void add_backend(struct compile_world *w, const char *ip)
{
	*ARRAY_ADD(w->plan.dnat_addrs, w->plan.n_dnat_addrs) = world__ip(ip);
	w->recompile = true;
	assert_int_equal(world__compile(w), 0);
}

static void packets_through_a_service_are_hit_once(void **state)
{
	struct compile_world *w = two_hosts(state);

	assert_int_equal(world__compile(w), 0);
	assert_hit_once(w);
	add_backend(w, "10.0.1.1");
	assert_hit_once(w);
	add_backend(w, "10.0.1.2");
	assert_hit_once(w);
}

static void packets_to_any_address_are_hit_once(void **state)
{
	struct compile_world *w = two_hosts(state);
	struct dp_fault *f = &w->plan.faults[0];

	for (size_t i = 0; i < 2; i++) {
		struct dp_side *db = i ? &f->edges[i].from : &f->edges[i].to;

		db->any = true;
		db->n_members = 0;
	}
	assert_int_equal(world__compile(w), 0);
	assert_hit_once(w);
}

/* Two hooks would each allow the full rate. */
static void a_rate_stays_at_the_receiver(void **state)
{
	struct compile_world *w = two_hosts(state);

	w->plan.faults[0].rule.types = CHAOS_BIT_RATE;
	assert_int_equal(world__compile(w), 0);
	add_backend(w, "10.0.1.1");
	for (int is_response = 0; is_response < 2; is_response++) {
		assert_int_equal(tcp_hits(w, 0, OUT, "10.0.1.1", "10.0.2.2", is_response), 0);
		assert_int_equal(tcp_hits(w, 1, IN, "10.0.2.1", "10.0.1.2", is_response), 1);
	}
}

static void any_includes_remote_and_external_peers(void **state)
{
	struct compile_world *w = *state;
	size_t web = world__local_member(w, "web", "10.0.1.1");
	struct dp_fault *f = world__fault(w, "isolate", CHAOS_BIT_PARTITION);

	add_remote(w, world__member(w, "db", -1, NULL), "10.0.2.2", NULL);
	world__edge(f, world__side(web), world__any());
	world__edge(f, world__any(), world__side(web));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "8.8.8.8"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "8.8.8.8", "10.0.1.1"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.2.2"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.2.2", "10.0.1.1"), 1);
}

/* An enclosing network has its rules at the sender, except for that address. */
static void a_remote_address_inside_a_prefix(void **state)
{
	struct compile_world *w = *state;
	size_t web = world__local_member(w, "web", "10.0.1.1");
	size_t net = world__cidr(w, "net", "10.0.2.0/24");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	add_remote(w, world__member(w, "db", -1, NULL), "10.0.2.2", NULL);
	world__edge(f, world__side(web), world__side(net));
	world__edge(f, world__side(net), world__side(web));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.2.3"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.2.2"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.2.2", "10.0.1.1"), 1);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.2.3", "10.0.1.1"), 1);
}

/* One member lists the address as remote, and another has it locally. */
static void remote_wins_over_a_plain_address(void **state)
{
	struct compile_world *w = *state;
	size_t web = world__local_member(w, "web", "10.0.1.1");
	size_t host = world__cidr(w, "host", "10.0.2.2");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	add_remote(w, world__member(w, "db", -1, NULL), "10.0.2.2", NULL);
	world__edge(f, world__side(web), world__side(host));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.2.2"), 0);
}

/* The plan may lag behind an address that moves. An address on a local device takes precedence. */
static void a_local_device_wins_over_remote(void **state)
{
	struct compile_world *w = two_hosts(state);

	add_remote(w, 1, "10.0.1.2", "db/a");
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.1.1", "10.0.1.2"), 1);
	assert_int_equal(world__hits_at(w, 0, OUT, "10.0.1.1", "10.0.1.2"), 0);
	assert_string_equal(name_of(w, "10.0.1.2"), "db/a");
}

static void a_dynamic_plan_needs_no_local_member(void **state)
{
	struct compile_world *w = *state;
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	add_remote(w, world__member(w, "web", -1, NULL), "10.0.2.1", NULL);
	add_remote(w, world__member(w, "db", -1, NULL), "10.0.2.2", NULL);
	world__edge(f, world__side(0), world__side(1));
	assert_int_equal(world__compile(w), -EINVAL);
	assert_non_null(strstr(w->err.msg, "is on this host"));
	w->plan.dynamic = true;
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_pairs, 0);
}

static void each_instance_has_its_name(void **state)
{
	struct compile_world *w = two_hosts(state);

	world__instance(w, 0, world__node(w, "10.0.1.3"), false);
	assert_int_equal(world__compile(w), 0);
	assert_string_equal(name_of(w, "10.0.1.1"), "web/a");
	assert_string_equal(name_of(w, "10.0.2.1"), "web/b");
	assert_string_equal(name_of(w, "10.0.1.2"), "db/a");
	assert_string_equal(name_of(w, "10.0.2.2"), "db/b");
	assert_string_equal(name_of(w, "10.0.1.3"), "web");
	assert_string_equal(w->out.endpoints[world__hook(w, 0, "eth0")->hook.ident.endpoint],
			    "web/a");
	/* Names do not create groups. There are five: other, and local and remote web and db. */
	assert_int_equal(w->numbers.groups.n, 5);
}

/* An instance moves to another host and back. Names keep their numbers, which are not reused. */
static void an_instance_moves_and_returns(void **state)
{
	struct compile_world *w = two_hosts(state);
	struct chaos_addr home = world__ip("10.0.1.1"), away = world__ip("10.0.2.9");
	uint32_t first, new_endpoint;

	assert_int_equal(world__compile(w), 0);
	first = world__lookup(w, &home).endpoint;
	w->recompile = true;
	/* web/a moves to another host, and web/c takes over its namespace number. */
	label_instance(w, 0, "web/c");
	add_remote(w, 0, "10.0.2.9", "web/a");
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__lookup(w, &away).endpoint, first);
	new_endpoint = world__lookup(w, &home).endpoint;
	assert_int_not_equal(new_endpoint, first);
	assert_string_equal(w->out.endpoints[new_endpoint], "web/c");
	assert_int_equal(world__hits_at(w, 1, OUT, "10.0.1.2", "10.0.2.9"), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.2.9", "10.0.1.2"), 1);
	/* And back again. */
	label_instance(w, 0, "web/a");
	w->plan.members[0].n_prefixes--;
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__lookup(w, &home).endpoint, first);
	assert_int_equal(world__hits_at(w, 1, OUT, "10.0.1.2", "10.0.1.1"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.1.2", "10.0.1.1"), 1);
	assert_string_equal(w->out.endpoints[new_endpoint], "web/c");
}

UNIT_TESTS(WORLD_TEST(rules_are_on_the_receivers_host),
	   WORLD_TEST(packets_through_a_service_are_hit_once),
	   WORLD_TEST(packets_to_any_address_are_hit_once),
	   WORLD_TEST(a_rate_stays_at_the_receiver),
	   WORLD_TEST(any_includes_remote_and_external_peers),
	   WORLD_TEST(a_remote_address_inside_a_prefix),
	   WORLD_TEST(remote_wins_over_a_plain_address),
	   WORLD_TEST(a_local_device_wins_over_remote),
	   WORLD_TEST(a_dynamic_plan_needs_no_local_member), WORLD_TEST(each_instance_has_its_name),
	   WORLD_TEST(an_instance_moves_and_returns))
