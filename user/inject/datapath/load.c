// SPDX-License-Identifier: GPL-2.0-only
/* load.c: loads the programs and makes their maps. No other file includes the skeletons. */
#include "inject/datapath/dataplane_internal.h"

#include "inject/datapath/bpf_log.h"
#include "lib/os/privilege.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <fcntl.h>
#include <signal.h>

#include "chaos.skel.h"
#include "line.skel.h"
#include "owner.skel.h"
#include "traffic.skel.h"

/* Extra room in the maps, for addresses and groups that appear later. */
#define SPARE(n) ((n) + (n) / 2 + 256)
/*
 * How many places a growing plan has room for, each with a name and two or three addresses. If
 * there are more, the run says so, and counters that do not fit are counted as overflow. The agents
 * allow 500 pods. Hash maps have a bucket for each entry that they have room for, rounded up to a
 * power of two: with this number, most have 8,192.
 */
#define GROWTH 640
/* How many others each of them has edges with, on average. */
#define GROWTH_PEERS 8
/* Rows of edges[]: one for each fault and pair of endpoints. */
#define EDGES_MAX 65536
/* Connections that exist when faults begin, for all faults that are on. */
#define EXISTING_MAX (1U << 18)
#define LOAD_TRIES 4
/* Bytes of the ring of captured packets: drained every 50 ms or so. A power of two. */
#define CAPTURE_RING (16U << 20)

int dataplane__fail(struct error *err, int r, const char *what)
{
	const uint64_t missing = privilege__missing(CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_BPF) |
						    CAP_BIT(CAP_PERFMON));
	const char *said = bpf_log__tail();
	char names[128];

	/* The verifier's refusal is EACCES. */
	if ((r == -EPERM || r == -EACCES) && missing)
		return err__set(err, r, "may not %s: missing privileges: %s%s%s", what,
				privilege__names(missing, names, sizeof(names)), *said ? "\n" : "",
				said);
	if (r == -EPERM && privilege__in_user_namespace())
		return err__set(err, r, "may not %s in a user namespace; run chaos outside of it",
				what);
	if (r == -EPERM)
		return err__set(
			err, r,
			"may not %s: %m; before Linux 5.11 the limit on locked memory must have room for BPF maps: raise it (ulimit -l), or add CAP_SYS_RESOURCE%s%s",
			what, *said ? "\n" : "", said);
	return err__set(err, r, "cannot %s: %m; `chaos doctor` says what this kernel lacks%s%s",
			what, *said ? "\n" : "", said);
}

#define OBJECT(name)                                      \
	static void cleanup_##name(struct name##_bpf **s) \
	{                                                 \
		name##_bpf__destroy(*s);                  \
	}                                                 \
	_Static_assert(1, "takes the semicolon")

OBJECT(chaos);
OBJECT(line);
OBJECT(owner);
OBJECT(traffic);

static const char *const map_names[DP_N_MAPS] = {
#define X(name, ...) [DP_MAP_##name] = #name,
	CHAOS_MAPS(X) X(captured)
#undef X
};

/* The largest number of pairs of endpoints that a fault's edges have. */
static size_t joined(const struct dp_fault *f, size_t n_endpoints)
{
	size_t n = 0;

	for (size_t i = 0; i < f->n_edges && n < EDGES_MAX; i++) {
		const struct dp_side *a = &f->edges[i].from, *b = &f->edges[i].to;

		n += (a->any ? n_endpoints : a->n_members) * (b->any ? n_endpoints : b->n_members);
	}
	return n;
}

/* Rows of edges[], or links[]: for each pair of endpoints and each fault, or rule. */
static size_t rows_needed(const struct dataplane *dp, bool of_links)
{
	const struct compiled *c = &dp->now;
	size_t n = 0;

	for (size_t i = 0; i < dp->plan->n_faults && n < EDGES_MAX; i++) {
		size_t rules = !of_links;

		for (size_t k = 0; k < c->n_rules && of_links; k++)
			rules += c->rules[k].fault == i;
		/* While no member is on this machine, there are no rules. */
		if (!rules && dp->plan->dynamic)
			rules = 1;
		n += rules * joined(&dp->plan->faults[i], c->n_endpoints);
		if (dp->plan->dynamic)
			n += rules * GROWTH_PEERS * GROWTH;
	}
	return n < EDGES_MAX ? SPARE(n) : EDGES_MAX;
}

static bool has_after(const struct dp_plan *plan)
{
	for (size_t i = 0; i < plan->n_faults; i++)
		if (plan->faults[i].rule.match.after)
			return true;
	return false;
}

static size_t n_triggers(const struct dp_plan *plan)
{
	size_t n = 0;

	for (size_t i = 0; i < plan->n_faults; i++)
		n += plan->faults[i].rule.trigger.packets > 0;
	return n;
}

/* enum chaos_match_flags of any fault */
static unsigned int match_flags(const struct dp_plan *plan)
{
	unsigned int flags = 0;

	for (size_t i = 0; i < plan->n_faults; i++)
		flags |= plan->faults[i].rule.match.flags;
	return flags;
}

/*
 * Room for 1,024 flows, and 128 more for each CPU, which may keep this many free entries of such a
 * map for itself. Otherwise, a machine with many CPUs would forget flows that are alive, and the
 * same seed would hit other packets.
 */
static size_t places_needed(void)
{
	const int cpus = libbpf_num_possible_cpus();

	return 1024 + 128 * (size_t)(cpus > 0 ? cpus : 1);
}

/* Six for each device (struct chaos_device). Those of a device that has gone are not used again. */
static size_t ports_needed(size_t n_devices)
{
	const size_t n = 6 * SPARE(n_devices);

	/* The last number must fit too, and the first one is 2. */
	return n < CHAOS_LINE_PORT ? n : CHAOS_LINE_PORT - 1;
}

/* Room for the kernel's reasons at each endpoint: mostly less than ten. */
static size_t reasons_needed(const struct dataplane *dp)
{
	return 512 + 16 * dp->now.n_endpoints;
}

/*
 * A growing plan has room for far more than most runs ever need, and an agent has many runs. So
 * these maps take memory only for what is in them. Counters are per CPU: with 64 CPUs all rows of
 * edges[] would be 120 MB.
 */
static int grow_slowly(const struct dp_plan *plan, enum dp_map which, struct bpf_map *map)
{
	int r = 0;

	if (!plan->dynamic)
		return 0;
	if (which == DP_MAP_ports)
		r = bpf_map__set_type(map, BPF_MAP_TYPE_HASH);
	/* With a row for each endpoint here: dataplane__note_here() */
	if (which == DP_MAP_traffic)
		r = bpf_map__set_type(map, BPF_MAP_TYPE_PERCPU_HASH);
	if (which == DP_MAP_ports || which == DP_MAP_traffic || which == DP_MAP_pairs ||
	    which == DP_MAP_idents || which == DP_MAP_devices || which == DP_MAP_links ||
	    which == DP_MAP_edges)
		r = r ?: bpf_map__set_map_flags(map, BPF_F_NO_PREALLOC);
	return r;
}

static int size_map(const struct dataplane *dp, enum dp_map which, struct bpf_map *map)
{
	const struct compiled *c = &dp->now;
	const size_t more = dp->plan->dynamic ? GROWTH : 0;
	const struct delay_line_needs needs = delay_line__needs(dp->plan);
	const unsigned int flags = match_flags(dp->plan);
	const bool traced = dp->plan->traffic_bin_ns;
	const size_t sizes[DP_N_MAPS] = {
		[DP_MAP_windows] = at_least_1(dp->plan->n_faults),
		/* While no member is on this machine, there are no rules. */
		[DP_MAP_rules] = 2 * (c->n_rules + dp->plan->n_faults) + (more ? 64 : 16),
		[DP_MAP_links] = (needs.any ? rows_needed(dp, true) : 1) + n_triggers(dp->plan),
		[DP_MAP_decided] = needs.changes ? CHAOS_DECIDED : 1,
		[DP_MAP_tables] = distributions__size(dp->plan),
		[DP_MAP_hooks] = SPARE(c->n_hooks) + more,
		[DP_MAP_devices] = SPARE(c->n_hooks) + more,
		[DP_MAP_ports] = needs.any ? ports_needed(c->n_hooks + more) : 1,
		[DP_MAP_pairs] = SPARE(c->n_pairs) + GROWTH_PEERS * more,
		[DP_MAP_idents] = SPARE(c->n_idents) + 4 * more,
		[DP_MAP_prefixes] = at_least_1(c->n_prefixes),
		[DP_MAP_owner_idents] = dp->plan->by_socket ? SPARE(4 * c->n_owner_idents) : 1,
		/* 0: as in bpf/chaos_maps.h */
		[DP_MAP_holders] = !dp->plan->by_socket,
		[DP_MAP_processes] = !dp->plan->by_socket,
		[DP_MAP_cgroups] = !dp->plan->by_socket,
		[DP_MAP_marks] = !needs.any ? 1
				 : more	    ? places_needed()
					    : 0,
		[DP_MAP_exempt] = SPARE(2 * dp->plan->n_exempts), /* CHAOS_EXEMPT_SOME */
		[DP_MAP_existing] = flags & CHAOS_MATCH_ESTABLISHED ? EXISTING_MAX : 1,
		[DP_MAP_streams] = has_after(dp->plan) ? CHAOS_CONNS_MAX : 1,
		[DP_MAP_places] = needs.any ? places_needed() : 1,
		[DP_MAP_requests] = flags & CHAOS_MATCH_HTTP ? CHAOS_CONNS_MAX : 1,
		[DP_MAP_edges] = rows_needed(dp, false),
		[DP_MAP_traffic] = c->n_endpoints + more,
		[DP_MAP_series_ids] = dataplane__series_max(dp),
		[DP_MAP_series_keys] = dataplane__series_max(dp),
		[DP_MAP_bins] = dataplane__series_max(dp),
		[DP_MAP_conns] = !traced ? 1
				 : more	 ? CHAOS_CONNS_MAX / 16
					 : CHAOS_CONNS_MAX,
		[DP_MAP_drops] = traced ? reasons_needed(dp) : 1,
		[DP_MAP_resets] = traced ? reasons_needed(dp) : 1,
		[DP_MAP_netns_endpoints] = traced ? SPARE(dp->places.n) + more : 1,
		[DP_MAP_captured] = dp->plan->capture_snaplen ? CAPTURE_RING : 0,
	};

	if (which == DP_MAP_prefixes && dp->constants.prefix_masks[0].prefixlen)
		bpf_map__set_type(map, BPF_MAP_TYPE_HASH);
	return sizes[which] ? bpf_map__set_max_entries(map, (__u32)sizes[which]) : 0;
}

/* Copy the descriptors of @n programs. -1: the program was not loaded. */
static int keep_programs(const struct bpf_program *const *progs, size_t n, int *ret)
{
	int r = 0;

	for (size_t i = 0; i < n; i++) {
		int fd = bpf_program__fd(progs[i]);

		ret[i] = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 3);
		if (fd >= 0 && ret[i] < 0)
			r = -errno;
	}
	for (size_t i = 0; i < n && r; i++)
		ret[i] = safe_close(ret[i]);
	return r;
}

/* Load an object. The first one makes all maps, with sizes from the plan; others share them. */
static int load_object(struct dataplane *dp, struct bpf_object_skeleton *s)
{
	struct bpf_map *map[DP_N_MAPS];
	int r = 0;

	for (int i = 0; i < DP_N_MAPS && !r; i++) {
		map[i] = bpf_object__find_map_by_name(*s->obj, map_names[i]);
		r = dp->map[i] >= 0 ? bpf_map__reuse_fd(map[i], dp->map[i])
				    : size_map(dp, (enum dp_map)i, map[i])
					      ?: grow_slowly(dp->plan, (enum dp_map)i, map[i]);
	}
	r = r ?: bpf_object__load_skeleton(s);
	for (int i = 0; i < DP_N_MAPS && !r && dp->map[i] < 0; i++) {
		dp->map[i] = fcntl(bpf_map__fd(map[i]), F_DUPFD_CLOEXEC, 3);
		r = dp->map[i] < 0 ? -errno : 0;
	}
	return r;
}

static int choose_mode(struct dataplane *dp, int any_prog, struct error *err)
{
	dp->tcx = dp->plan->mode != DP_ATTACH_CLSACT && attach__has_tcx(any_prog);
	if (dp->plan->mode == DP_ATTACH_TCX && !dp->tcx)
		return err__set(
			err, -EOPNOTSUPP,
			"this kernel does not attach by tcx (Linux 6.6); clsact does the same");
	return 0;
}

/* A mask for each length of prefixes, the longest first; none if there are too many lengths. */
static void choose_masks(struct dataplane *dp)
{
	struct chaos_prefix *masks = dp->constants.prefix_masks;
	bool has[129] = {false};
	size_t n = 0;

	for (size_t i = 0; i < dp->now.n_prefixes; i++)
		has[dp->now.prefixes[i].key.prefixlen] = true;
	/* New prefixes of any length may come. */
	if (dp->plan->dynamic || has[0])
		return;
	for (uint32_t len = 128; len; len--) {
		if (!has[len])
			continue;
		if (n == CHAOS_PREFIX_LENGTHS) {
			memset(masks, 0, sizeof(dp->constants.prefix_masks));
			return;
		}
		masks[n].prefixlen = len;
		for (uint32_t bit = 0; bit < len; bit++)
			((uint8_t *)&masks[n].addr)[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
		n++;
	}
}

static void set_constants(struct dataplane *dp)
{
	const struct dp_plan *plan = dp->plan;
	struct chaos_constants *c = &dp->constants;

	choose_masks(dp);
	c->have_prefixes = dp->now.n_prefixes > 0;
	c->have_owners = plan->by_socket;
	c->have_content = match_flags(plan) & (CHAOS_MATCH_DNS | CHAOS_MATCH_HTTP);
	c->have_faults = delay_line__needs(plan).any;
	c->have_triggers = n_triggers(plan) > 0;
	c->traffic_bin_ns = plan->traffic_bin_ns;
	c->capture_snaplen = plan->capture_snaplen;
	c->addresses_decide = !c->have_owners && !c->have_content && !c->have_triggers &&
			      !c->traffic_bin_ns && !c->capture_snaplen;
}

static int load(struct dataplane *dp, struct error *err)
{
	_cleanup_(cleanup_chaos) struct chaos_bpf *s = chaos_bpf__open();
	int *progs = dp->hook_progs.fd, r;

	if (!s)
		return dataplane__fail(err, -errno, "open the programs");
	set_constants(dp);
	s->rodata->constants = dp->constants;
	r = load_object(dp, s->skeleton)
		    ?: keep_programs((const struct bpf_program *[]){s->progs.chaos_hook,
								    s->progs.chaos_hook},
				     2, progs);
	if (r)
		return dataplane__fail(err, r, "load the programs");
	dp->programs = entry__programs(&dp->hook_progs);
	if (dp->programs < 0)
		return dataplane__fail(err, dp->programs, "make the array of programs");
	dp->n_numbers = bpf_map__max_entries(s->maps.hooks);
	dp->max_endpoints = bpf_map__max_entries(s->maps.traffic);
	dp->numbers_taken = xcalloc(dp->n_numbers, sizeof(*dp->numbers_taken));
	return choose_mode(dp, progs[CHAOS_INGRESS], err);
}

int dataplane__line_programs(struct dataplane *dp, struct error *err)
{
	_cleanup_(cleanup_line) struct line_bpf *s = line_bpf__open();
	int r;

	if (!s)
		return dataplane__fail(err, -errno, "open the line's programs");
	s->rodata->constants = dp->constants;
	r = load_object(dp, s->skeleton)
		    ?: distributions__write(dp->plan, dp->map[DP_MAP_tables])
		    ?: keep_programs((const struct bpf_program *[]){
					     [LINE_TURN] = s->progs.line_turn,
					     [LINE_DECIDE] = s->progs.line_decide,
					     [LINE_RETURN] = s->progs.line_return,
					     [LINE_BACK] = s->progs.line_back,
				     },
				     N_LINE_PROGS, dp->line_progs);
	return r ? dataplane__fail(err, r, "load the line's programs") : 0;
}

int dataplane__owner_programs(struct dataplane *dp, struct owner_progs *ret, struct error *err)
{
	int r = 0;

	/* A kernel may lack bpf_sock_from_file() (Linux 5.11), and tracing, which needs BTF and
	 * CONFIG_BPF_EVENTS. If there is no privilege, other tries would fail as well. */
	for (int without = 0; without < 3 && r != -EPERM; without++) {
		_cleanup_(cleanup_owner) struct owner_bpf *s = owner_bpf__open();
		int fd[6];

		if (!s)
			return dataplane__fail(err, -errno, "open the programs of sockets' owners");
		bpf_program__set_autoload(s->progs.owner_scan, without < 1);
		bpf_program__set_autoload(s->progs.owner_tcp, without < 1);
		bpf_program__set_autoload(s->progs.owner_udp, without < 1);
		bpf_program__set_autoload(s->progs.owner_fork, without < 2);
		bpf_program__set_autoload(s->progs.owner_exit, without < 2);
		r = load_object(dp, s->skeleton)
			    ?: keep_programs(
				       (const struct bpf_program *[]){
					       s->progs.owner_created, s->progs.owner_fork,
					       s->progs.owner_exit, s->progs.owner_scan,
					       s->progs.owner_tcp, s->progs.owner_udp},
				       ARRAY_SIZE(fd), fd);
		if (r)
			continue;
		*ret = (struct owner_progs){fd[0], fd[1], fd[2], fd[3], fd[4], fd[5]};
		return 0;
	}
	return dataplane__fail(err, r, "load the programs of sockets' owners");
}

/* Attach the programs that were loaded. */
static int attach_tracing(const struct traffic_bpf *s, int link[TRACING_PROGS])
{
	const struct bpf_program *const progs[TRACING_PROGS] = {
		s->progs.traffic_state, s->progs.traffic_retransmit, s->progs.traffic_synack,
		s->progs.traffic_drop, s->progs.traffic_reset};
	int r = 0;

	for (int i = 0; i < TRACING_PROGS && !r; i++) {
		if (bpf_program__fd(progs[i]) < 0)
			continue;
		link[i] = bpf_raw_tracepoint_open(NULL, bpf_program__fd(progs[i]));
		r = link[i] < 0 ? link[i] : 0;
	}
	for (int i = 0; i < TRACING_PROGS && r; i++)
		link[i] = safe_close(link[i]);
	return r;
}

int dataplane__open_tracing(struct dataplane *dp, struct error *err)
{
	struct tracing *t = &dp->tracing;
	int r = 0;

	/* Reasons of drops need Linux 5.17, those of resets 6.10. */
	for (int without = 0; without < 3; without++) {
		_cleanup_(cleanup_traffic) struct traffic_bpf *s = traffic_bpf__open();

		if (!s)
			return dataplane__fail(err, -errno, "open the programs that trace TCP");
		s->rodata->constants = dp->constants;
		bpf_program__set_autoload(s->progs.traffic_reset, without < 1);
		bpf_program__set_autoload(s->progs.traffic_drop, without < 2);
		r = load_object(dp, s->skeleton) ?: attach_tracing(s, t->link);
		if (r)
			continue;
		t->tcp = true;
		t->resets = without < 1;
		t->drops = without < 2;
		if (!t->drops)
			snprintf(t->missing, sizeof(t->missing),
				 "this kernel does not say why it drops packets (Linux 5.17)");
		return 0;
	}
	snprintf(
		t->missing, sizeof(t->missing),
		"retransmissions, connections opened and closed and the kernel's drops are not recorded: it lets no BPF program trace its TCP: %s",
		strerror(-r));
	return 0;
}

/*
 * Load with signals blocked. The verifier gives up with -EAGAIN if a signal is pending
 * (kernel/bpf/verifier.c, do_check()). libbpf tries five times, which is not enough for a process
 * that gets many signals on a busy machine.
 */
int dataplane__hook_programs(struct dataplane *dp, struct error *err)
{
	sigset_t all, had;
	int r, tries = 0;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &had);
	do
		r = load(dp, err);
	while (r == -EAGAIN && ++tries < LOAD_TRIES);
	pthread_sigmask(SIG_SETMASK, &had, NULL);
	return r;
}
