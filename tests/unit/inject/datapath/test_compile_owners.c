// SPDX-License-Identifier: GPL-2.0-only
/* test_compile_owners.c: members that are the sockets of processes. */
#include "world.h"

enum { X = 100, Y = 200, Z = 300, NOBODY = 900 };

/* Counts the matches of fault 0 for a TCP packet between these processes at a device of @ns. */
static unsigned int matches_at(const struct compile_world *w, size_t ns, const char *ifname,
			       int direction, const char *src, pid_t from, const char *dst,
			       pid_t to)
{
	struct pkt p = {
		.src_owner = world__owner(w, from),
		.dst_owner = world__owner(w, to),
		.src = world__ip(src),
		.dst = world__ip(dst),
		.proto = 6,
	};
	const struct compiled_hook *h = world__hook(w, ns, ifname);
	unsigned int counts[64] = {0};

	assert_non_null(h);
	world__apply_rules(w, h, direction, &p, counts);
	return counts[0];
}

/* Counts the matches at both loopback hooks, for a packet within @ns. */
static unsigned int on_lo(const struct compile_world *w, size_t ns, pid_t from, pid_t to)
{
	return matches_at(w, ns, "lo", OUT, "127.0.0.1", from, "127.0.0.1", to) +
	       matches_at(w, ns, "lo", IN, "127.0.0.1", from, "127.0.0.1", to);
}

static unsigned int between(const struct compile_world *w, size_t a, const char *src, pid_t from,
			    size_t b, const char *dst, pid_t to)
{
	return matches_at(w, a, "eth0", OUT, src, from, dst, to) +
	       matches_at(w, b, "eth0", IN, src, from, dst, to);
}

static void cut(struct compile_world *w, size_t a, size_t b)
{
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__edge(f, world__side(a), world__side(b));
	world__edge(f, world__side(b), world__side(a));
}

static void processes_of_one_namespace_are_distinguished_on_lo(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t y = world__process_member(w, "y", ns, Y);

	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_true(world__hook(w, ns, "lo")->hook.flags & CHAOS_HOOK_OWNERS);
	assert_int_equal(on_lo(w, ns, X, Y), 1);
	assert_int_equal(on_lo(w, ns, Y, X), 1);
	assert_int_equal(on_lo(w, ns, X, NOBODY), 0);
	assert_int_equal(on_lo(w, ns, NOBODY, Y), 0);
	assert_int_equal(on_lo(w, ns, X, X), 0);
	assert_int_equal(on_lo(w, ns, NOBODY, NOBODY), 0);
}

static void a_rule_between_namespaces_matches_once(void **state)
{
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b = world__node(w, "10.0.0.2");
	size_t x = world__process_member(w, "x", a, X), y = world__process_member(w, "y", b, Y);

	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(between(w, a, "10.0.0.1", X, b, "10.0.0.2", Y), 1);
	assert_int_equal(matches_at(w, b, "eth0", IN, "10.0.0.1", X, "10.0.0.2", Y), 1);
	assert_int_equal(between(w, b, "10.0.0.2", Y, a, "10.0.0.1", X), 1);
	assert_int_equal(between(w, a, "10.0.0.1", NOBODY, b, "10.0.0.2", Y), 0);
	assert_int_equal(between(w, a, "10.0.0.1", X, b, "10.0.0.2", NOBODY), 0);
}

static void any_includes_the_same_namespace(void **state)
{
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b = world__node(w, "10.0.0.2");
	size_t x = world__process_member(w, "x", a, X);
	struct dp_fault *f = world__fault(w, "isolate", CHAOS_BIT_LOSS);

	world__member(w, "b", (ssize_t)b, NULL);
	world__edge(f, world__side(x), world__any());
	world__edge(f, world__any(), world__side(x));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(on_lo(w, a, X, NOBODY), 1);
	assert_int_equal(on_lo(w, a, NOBODY, X), 1);
	assert_int_equal(on_lo(w, a, X, X), 0);
	assert_int_equal(between(w, a, "10.0.0.1", X, b, "10.0.0.2", NOBODY), 1);
	assert_int_equal(between(w, b, "10.0.0.2", NOBODY, a, "10.0.0.1", X), 1);
	assert_int_equal(between(w, a, "10.0.0.1", NOBODY, b, "10.0.0.2", NOBODY), 0);
	/* Also for packets that leave this host. */
	assert_int_equal(matches_at(w, a, "eth0", OUT, "10.0.0.1", X, "192.0.2.1", NOBODY), 1);
	assert_int_equal(matches_at(w, a, "eth0", OUT, "10.0.0.1", NOBODY, "192.0.2.1", NOBODY), 0);
}

static void our_own_sockets_are_exempt(void **state)
{
	enum { SELF = 700, PROBE = 701 };
	static const pid_t ours[] = {SELF, PROBE};
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b = world__node(w, "10.0.0.2");
	size_t x = world__process_member(w, "x", a, X);
	struct dp_fault *f = world__fault(w, "isolate", CHAOS_BIT_LOSS);

	world__member(w, "b", (ssize_t)b, NULL);
	world__edge(f, world__side(x), world__any());
	world__edge(f, world__any(), world__side(x));
	w->plan.exempt_pids = ours;
	w->plan.n_exempt_pids = 2;
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(on_lo(w, a, NOBODY, X), 1);
	assert_int_equal(on_lo(w, a, SELF, X), 0);
	assert_int_equal(on_lo(w, a, X, SELF), 0);
	assert_int_equal(on_lo(w, a, X, PROBE), 0);
	assert_int_equal(matches_at(w, a, "eth0", OUT, "10.0.0.1", SELF, "10.0.0.2", NOBODY), 0);
	for (size_t i = 0; i < w->out.n_processes; i++)
		if (w->out.processes[i].pid == SELF || w->out.processes[i].pid == PROBE)
			assert_int_equal(w->out.processes[i].inherited_owner,
					 w->out.processes[i].pid == PROBE
						 ? w->out.processes[i].owner
						 : CHAOS_OWNER_NONE);
}

/* A socket is on the sides of its process and of its address. */
static void a_socket_also_matches_by_address(void **state)
{
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b = world__node(w, "10.0.0.2");
	size_t x = world__process_member(w, "x", a, X), all = world__cidr(w, "all", "10.0.0.0/8");
	size_t m = world__member(w, "b", (ssize_t)b, NULL);
	struct dp_fault *f = world__fault(w, "from all", CHAOS_BIT_LOSS);

	world__edge(f, world__side(all), world__side(m));
	f = world__fault(w, "from x", CHAOS_BIT_LOSS);
	world__edge(f, world__side(x), world__side(m));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(matches_at(w, b, "eth0", IN, "10.0.0.1", X, "10.0.0.2", NOBODY), 1);
	assert_int_equal(matches_at(w, b, "eth0", IN, "10.0.0.1", NOBODY, "10.0.0.2", NOBODY), 1);
	assert_int_equal(matches_at(w, b, "eth0", IN, "192.0.2.1", X, "10.0.0.2", NOBODY), 0);
}

static void a_process_may_be_several_members(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t both = world__process_member(w, "both", ns, X),
	       y = world__process_member(w, "y", ns, Y);

	world__process(w, both, Z, true);
	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(on_lo(w, ns, X, Y), 1);
	assert_int_equal(on_lo(w, ns, Z, Y), 0);
	cut(w, both, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_not_equal(world__owner(w, X), world__owner(w, Z));
}

static void children_inherit_only_inheritable_members(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t y = world__member(w, "y", -1, NULL);

	world__instance(w, y, ns, true);
	world__process(w, y, Y, false);
	/* Children of X inherit its membership of x, but not that of y. */
	world__process(w, y, X, false);
	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_processes, 2);
	assert_int_equal(w->out.processes[0].pid, X);
	assert_int_not_equal(w->out.processes[0].inherited_owner, CHAOS_OWNER_NONE);
	assert_int_not_equal(w->out.processes[0].inherited_owner, w->out.processes[0].owner);
	assert_int_equal(w->out.processes[1].inherited_owner, CHAOS_OWNER_NONE);
}

static void a_process_on_no_side_has_no_owner(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t y = world__process_member(w, "y", ns, Y);

	world__process_member(w, "idle", ns, Z);
	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_processes, 2);
	assert_int_equal(world__owner(w, Z), CHAOS_OWNER_NONE);
}

static void cgroups_have_owners_too(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t y = world__process_member(w, "y", ns, Y);

	w->plan.members[x].cgroups = calloc(1, sizeof(uint64_t));
	w->plan.members[x].cgroups[0] = 77;
	w->plan.members[x].n_cgroups = 1;
	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_cgroups, 1);
	assert_int_equal(w->out.cgroups[0].id, 77);
	assert_int_equal(w->out.cgroups[0].owner, world__owner(w, X));
}

/* Owner numbers must be stable, because sockets cache them. */
static void owner_numbers_are_stable(void **state)
{
	struct compile_world *w = *state;
	size_t ns = world__node(w, "10.0.0.1"), x = world__process_member(w, "x", ns, X);
	size_t y = world__process_member(w, "y", ns, Y);
	uint32_t of_x, of_y;

	cut(w, x, y);
	assert_int_equal(world__compile(w), 0);
	of_x = world__owner(w, X);
	of_y = world__owner(w, Y);
	/* X exits and Z replaces it in member x. Y is now in both members. */
	w->recompile = true;
	w->plan.members[x].processes[0].pid = Z;
	world__process(w, x, Y, true);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__owner(w, Z), of_x);
	assert_int_equal(world__owner(w, X), CHAOS_OWNER_NONE);
	assert_int_not_equal(world__owner(w, Y), of_y);
	assert_int_equal(on_lo(w, ns, Z, NOBODY), 0);
}

/* Packets that a host forwards do not belong to its processes. */
static void a_process_of_a_router(void **state)
{
	struct compile_world *w = *state;
	size_t host = world__node(w, "192.0.2.1"), a = world__node(w, "10.0.0.1");
	size_t x = world__process_member(w, "x", host, X),
	       m = world__member(w, "a", (ssize_t)a, NULL);

	w->scans[host].forwards = true;
	cut(w, x, m);
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(between(w, host, "192.0.2.1", X, a, "10.0.0.1", NOBODY), 1);
	assert_int_equal(between(w, a, "10.0.0.1", NOBODY, host, "192.0.2.1", X), 1);
	assert_int_equal(between(w, a, "10.0.0.1", NOBODY, host, "192.0.2.1", NOBODY), 0);
	assert_int_equal(matches_at(w, host, "eth0", IN, "10.0.0.1", NOBODY, "203.0.113.9", NOBODY),
			 0);
}

static void a_namespace_joins_and_leaves(void **state)
{
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b, x, m;

	x = world__process_member(w, "x", a, X);
	m = world__member(w, "m", -1, NULL);
	cut(w, x, m);
	assert_int_equal(world__compile(w), 0);
	b = world__node(w, "10.0.0.2");
	world__instance(w, m, b, false);
	w->recompile = true;
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(between(w, a, "10.0.0.1", X, b, "10.0.0.2", NOBODY), 1);
	w->n_instances--;
	assert_int_equal(world__compile(w), 0);
	assert_null(world__hook(w, b, "eth0"));
	assert_int_equal(matches_at(w, a, "eth0", OUT, "10.0.0.1", X, "10.0.0.2", NOBODY), 0);
}

static void no_owners_without_process_members(void **state)
{
	struct compile_world *w = *state;
	size_t a = world__node(w, "10.0.0.1"), b = world__node(w, "10.0.0.2");

	cut(w, world__member(w, "a", (ssize_t)a, NULL), world__member(w, "b", (ssize_t)b, NULL));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(w->out.n_owner_idents, 0);
	assert_null(world__hook(w, a, "lo"));
	assert_int_equal(world__hook(w, a, "eth0")->hook.flags & CHAOS_HOOK_OWNERS, 0);
}

UNIT_TESTS(WORLD_TEST(processes_of_one_namespace_are_distinguished_on_lo),
	   WORLD_TEST(a_rule_between_namespaces_matches_once),
	   WORLD_TEST(any_includes_the_same_namespace), WORLD_TEST(our_own_sockets_are_exempt),
	   WORLD_TEST(a_socket_also_matches_by_address),
	   WORLD_TEST(a_process_may_be_several_members),
	   WORLD_TEST(children_inherit_only_inheritable_members),
	   WORLD_TEST(a_process_on_no_side_has_no_owner), WORLD_TEST(cgroups_have_owners_too),
	   WORLD_TEST(owner_numbers_are_stable), WORLD_TEST(a_process_of_a_router),
	   WORLD_TEST(a_namespace_joins_and_leaves), WORLD_TEST(no_owners_without_process_members))
