// SPDX-License-Identifier: GPL-2.0-only
/* loader.c: this is the only file that includes the skeletons. */
#include "inject/datapath/loader.h"

#include "inject/datapath/delay_line/distributions.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include "inject/datapath/bpf_log.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <fcntl.h>
#include <signal.h>

#include "chaos.skel.h"
#include "delay_line.skel.h"
#include "owner.skel.h"
#include "traffic.skel.h"

/* Headroom in the maps for addresses and groups that appear later. */
#define HEADROOM(n) ((n) + (n) / 2 + 256)
/*
 * The number of instances that a dynamic plan is sized for, each with a name and two or three
 * addresses. If there are more, the run reports it, and counters that do not fit count as overflow.
 * The agents allow 500 pods. Hash maps round their capacity up to a power of two buckets; with this
 * number, most have 8,192.
 */
#define DYNAMIC_INSTANCES 640
/* The average number of peers that each of them has edges with. */
#define DYNAMIC_PEERS 8
/* Maximum entries of edges[], which has one for each fault and pair of endpoints. */
#define EDGES_MAX 65536
/* Maximum connections that are established when faults start, summed over all active faults. */
#define ESTABLISHED_MAX (1U << 18)
#define LOAD_ATTEMPTS 4
/*
 * Size of the capture ring buffer, which is drained about every 50 ms. It must be a power of two.
 */
#define CAPTURE_RING (16U << 20)

#define OBJECT(name)                                      \
	static void cleanup_##name(struct name##_bpf **s) \
	{                                                 \
		name##_bpf__destroy(*s);                  \
	}                                                 \
	static_assert(1, "consumes the semicolon")

OBJECT(chaos);
OBJECT(delay_line);
OBJECT(owner);
OBJECT(traffic);

static const char *const map_names[DP_N_MAPS] = {
#define X(name, ...) [DP_MAP_##name] = #name,
	CHAOS_MAPS(X) X(captured)
#undef X
};

/* Returns an upper bound on the endpoint pairs that a fault's edges cover. */
static size_t edge_pairs(const struct dp_fault *f, size_t n_endpoints)
{
	size_t n = 0;

	for (size_t i = 0; i < f->n_edges && n < EDGES_MAX; i++) {
		const struct dp_side *a = &f->edges[i].from, *b = &f->edges[i].to;

		n += (a->any ? n_endpoints : a->n_members) * (b->any ? n_endpoints : b->n_members);
	}
	return n;
}

/* Returns the entries needed per pair of endpoints and fault (edges[]) or rule (rule_states[]). */
static size_t edge_entries_needed(const struct loader_input *in, bool per_rule)
{
	const struct compiled *c = in->tables;
	size_t n = 0;

	for (size_t i = 0; i < in->plan->n_faults && n < EDGES_MAX; i++) {
		size_t rules = !per_rule;

		for (size_t k = 0; k < c->n_rules && per_rule; k++)
			rules += c->rules[k].fault == i;
		/* There are no rules yet while no member is on this host. */
		if (!rules && in->plan->dynamic)
			rules = 1;
		n += rules * edge_pairs(&in->plan->faults[i], c->n_endpoints);
		if (in->plan->dynamic)
			n += rules * DYNAMIC_PEERS * DYNAMIC_INSTANCES;
	}
	return n < EDGES_MAX ? HEADROOM(n) : EDGES_MAX;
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

/* Returns the union of the enum chaos_match_flags of all faults. */
static unsigned int match_flags(const struct dp_plan *plan)
{
	unsigned int flags = 0;

	for (size_t i = 0; i < plan->n_faults; i++)
		flags |= plan->faults[i].rule.match.flags;
	return flags;
}

/*
 * Allows for 1,024 flows, plus the 128 free entries that an LRU map may reserve for each CPU.
 * Otherwise a host with many CPUs would evict live flows, and the same seed would hit different
 * packets.
 */
static size_t flows_needed(void)
{
	const int cpus = libbpf_num_possible_cpus();

	return 1024 + 128 * (size_t)(cpus > 0 ? cpus : 1);
}

/* Flows with packets on the delay line whose sender is remembered. Each takes about 100 bytes. */
enum { QUEUED_FLOWS = 8192 };

/* Each device needs six ports (struct chaos_device). Those of a removed device are not reused. */
static size_t ports_needed(size_t n_devices)
{
	const size_t n = 6 * HEADROOM(n_devices);

	/* Port numbers start at 2, and the last one must still fit into the tag. */
	return n < CHAOS_DELAY_LINE_PORT ? n : CHAOS_DELAY_LINE_PORT - 1;
}

/* An endpoint usually sees fewer than ten distinct reasons. */
static size_t reasons_needed(const struct loader_input *in)
{
	return 512 + 16 * in->tables->n_endpoints;
}

/*
 * A dynamic plan is sized for far more than most runs need, and an agent has many runs, so these
 * maps are not preallocated. Counters are per CPU: with 64 CPUs, a full edges[] would take 120 MB.
 */
static int disable_prealloc(const struct dp_plan *plan, enum dp_map which, struct bpf_map *map)
{
	int r = 0;

	if (!plan->dynamic)
		return 0;
	if (which == DP_MAP_ports)
		r = bpf_map__set_type(map, BPF_MAP_TYPE_HASH);
	/* User space adds an entry for each local endpoint. */
	if (which == DP_MAP_traffic)
		r = bpf_map__set_type(map, BPF_MAP_TYPE_PERCPU_HASH);
	if (r)
		return r;
	if (which == DP_MAP_ports || which == DP_MAP_traffic || which == DP_MAP_pairs ||
	    which == DP_MAP_idents || which == DP_MAP_devices || which == DP_MAP_rule_states ||
	    which == DP_MAP_edges)
		return bpf_map__set_map_flags(map, BPF_F_NO_PREALLOC);
	return 0;
}

enum {
	/* Each series takes 17 KiB of kernel memory. */
	SERIES_MIN = 128,
	SERIES_PER_ENDPOINT = 16,
	/* An agent has many runs, most of which have few pods on its node. */
	SERIES_DYNAMIC = 32,
	SERIES_PER_POD = 8,
	SERIES_MAX = 1024,
};

/* Returns the capacity for traffic series, or 1 if the plan records none. */
static uint32_t series_needed(const struct loader_input *in)
{
	size_t n = in->plan->dynamic ? SERIES_DYNAMIC + SERIES_PER_POD * in->tables->n_endpoints
				     : SERIES_MIN + SERIES_PER_ENDPOINT * in->tables->n_endpoints;

	if (!in->plan->traffic_bin_ns)
		return 1;
	return n < SERIES_MAX ? (uint32_t)n : SERIES_MAX;
}

static uint32_t at_least_1(size_t n)
{
	return n ? (uint32_t)n : 1;
}

static int size_map(const struct loader_input *in, const struct dp_maps *maps, enum dp_map which,
		    struct bpf_map *map)
{
	const struct compiled *c = in->tables;
	const size_t n_dynamic = in->plan->dynamic ? DYNAMIC_INSTANCES : 0;
	const struct delay_line_needs needs = delay_line__needs(in->plan);
	const unsigned int flags = match_flags(in->plan);
	const bool traced = in->plan->traffic_bin_ns;
	const size_t sizes[DP_N_MAPS] = {
		[DP_MAP_windows] = at_least_1(in->plan->n_faults),
		/* There are no rules yet while no member is on this host. */
		/* In a cluster, a rule may come to exist for each enum chaos_match_part. */
		[DP_MAP_rules] = (n_dynamic ? 8 : 2) * (c->n_rules + in->plan->n_faults) +
				 (n_dynamic ? 64 : 16),
		[DP_MAP_rule_states] =
			(needs.any ? edge_entries_needed(in, true) : 1) + n_triggers(in->plan),
		[DP_MAP_verdict_cache] = needs.verdicts ? CHAOS_VERDICT_SLOTS : 1,
		[DP_MAP_transit] = needs.any ? (size_t)libbpf_num_possible_cpus() : 1,
		[DP_MAP_tables] = distributions__size(in->plan),
		[DP_MAP_hooks] = HEADROOM(c->n_hooks) + n_dynamic,
		[DP_MAP_devices] = HEADROOM(c->n_hooks) + n_dynamic,
		[DP_MAP_ports] = needs.any ? ports_needed(c->n_hooks + n_dynamic) : 1,
		[DP_MAP_pairs] = HEADROOM(c->n_pairs) + DYNAMIC_PEERS * n_dynamic,
		[DP_MAP_idents] = HEADROOM(c->n_idents) + 4 * n_dynamic,
		[DP_MAP_prefixes] = at_least_1(c->n_prefixes),
		[DP_MAP_owner_idents] = in->plan->by_socket ? HEADROOM(4 * c->n_owner_idents) : 1,
		/* 0 selects the default of bpf/chaos_maps.h. */
		[DP_MAP_open_sockets] = !in->plan->by_socket,
		[DP_MAP_translated] = !in->plan->by_socket,
		[DP_MAP_processes] = !in->plan->by_socket,
		[DP_MAP_cgroups] = !in->plan->by_socket,
		[DP_MAP_marks] = !needs.any  ? 1
				 : n_dynamic ? flows_needed()
					     : 0,
		[DP_MAP_senders] = !needs.any ? 1 : flows_needed() + (n_dynamic ? 0 : QUEUED_FLOWS),
		/* Each address also has a CHAOS_EXEMPT_MARKER entry. */
		[DP_MAP_exempt] = HEADROOM(2 * in->plan->n_exempts),
		[DP_MAP_established] = flags & CHAOS_MATCH_ESTABLISHED ? ESTABLISHED_MAX : 1,
		[DP_MAP_streams] = has_after(in->plan) ? CHAOS_CONNS_MAX : 1,
		[DP_MAP_flow_positions] = needs.any ? flows_needed() : 1,
		[DP_MAP_requests] = flags & CHAOS_MATCH_REQUEST ? CHAOS_CONNS_MAX : 1,
		[DP_MAP_edges] = edge_entries_needed(in, false),
		[DP_MAP_traffic] = c->n_endpoints + n_dynamic,
		[DP_MAP_series_ids] = series_needed(in),
		[DP_MAP_series_keys] = series_needed(in),
		[DP_MAP_bins] = series_needed(in),
		[DP_MAP_conns] = !traced     ? 1
				 : n_dynamic ? CHAOS_CONNS_MAX / 16
					     : CHAOS_CONNS_MAX,
		[DP_MAP_pending_reads] = !traced     ? 1
					 : n_dynamic ? CHAOS_CONNS_MAX / 16
						     : 0,
		[DP_MAP_ended_reads] = !traced	   ? 1
				       : n_dynamic ? CHAOS_CONNS_MAX / 16
						   : 0,
		[DP_MAP_read_counts] = !traced,
		[DP_MAP_drops] = traced ? reasons_needed(in) : 1,
		[DP_MAP_resets] = traced ? reasons_needed(in) : 1,
		[DP_MAP_netns_endpoints] = traced ? HEADROOM(in->n_netns) + n_dynamic : 1,
		[DP_MAP_captured] = in->plan->capture_snaplen ? CAPTURE_RING : 0,
	};

	if (which == DP_MAP_prefixes && maps->constants.prefix_masks[0].prefixlen)
		bpf_map__set_type(map, BPF_MAP_TYPE_HASH);
	return sizes[which] ? bpf_map__set_max_entries(map, (__u32)sizes[which]) : 0;
}

/* Duplicates the descriptors of @n programs. Programs that were not loaded get -1. */
static int dup_programs(const struct bpf_program *const *progs, size_t n, int *ret)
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

static int size_maps(const struct loader_input *in, const struct dp_maps *maps,
		     struct bpf_object *obj)
{
	for (enum dp_map i = 0; i < DP_N_MAPS; i++) {
		struct bpf_map *map = bpf_object__find_map_by_name(obj, map_names[i]);
		int r = size_map(in, maps, i, map);

		if (r)
			return r;
		r = disable_prealloc(in->plan, i, map);
		if (r)
			return r;
	}
	return 0;
}

/* Loads an object. The first one creates the maps, and later ones reuse them. */
static int load_object(struct dp_maps *maps, struct bpf_object_skeleton *s)
{
	struct bpf_map *map[DP_N_MAPS];
	int r;

	for (int i = 0; i < DP_N_MAPS; i++) {
		map[i] = bpf_object__find_map_by_name(*s->obj, map_names[i]);
		r = maps->fd[i] < 0 ? 0 : bpf_map__reuse_fd(map[i], maps->fd[i]);
		if (r)
			return r;
	}
	r = bpf_object__load_skeleton(s);
	if (r)
		return r;
	for (int i = 0; i < DP_N_MAPS; i++) {
		if (maps->fd[i] >= 0)
			continue;
		maps->fd[i] = fcntl(bpf_map__fd(map[i]), F_DUPFD_CLOEXEC, 3);
		if (maps->fd[i] < 0)
			return -errno;
	}
	return 0;
}

/* Sets one mask per prefix length, longest first, or none if there are too many lengths. */
static void set_prefix_masks(const struct loader_input *in, struct chaos_prefix *masks)
{
	bool has[129] = {false};
	size_t n = 0;

	for (size_t i = 0; i < in->tables->n_prefixes; i++)
		has[in->tables->prefixes[i].key.prefixlen] = true;
	/* A dynamic plan may get prefixes of any length later. */
	if (in->plan->dynamic || has[0])
		return;
	for (uint32_t len = 128; len; len--) {
		if (!has[len])
			continue;
		if (n == CHAOS_PREFIX_LENGTHS) {
			memset(masks, 0, CHAOS_PREFIX_LENGTHS * sizeof(*masks));
			return;
		}
		masks[n].prefixlen = len;
		for (uint32_t bit = 0; bit < len; bit++)
			((uint8_t *)&masks[n].addr)[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
		n++;
	}
}

static bool has_helper(enum bpf_func_id id)
{
	return libbpf_probe_bpf_helper(BPF_PROG_TYPE_SCHED_CLS, id, NULL) > 0;
}

static void set_constants(const struct loader_input *in, struct chaos_constants *c)
{
	const struct dp_plan *plan = in->plan;

	set_prefix_masks(in, c->prefix_masks);
	c->have_set_tstamp = delay_line__needs(plan).any && has_helper(BPF_FUNC_skb_set_tstamp);
	/*
	 * Linux 5.12 was the first to allow pointers as map keys. It also added bpf_check_mtu(),
	 * which is easier to probe for.
	 */
	c->have_open_sockets = plan->by_socket && has_helper(BPF_FUNC_check_mtu);
	c->have_prefixes = in->tables->n_prefixes > 0;
	c->have_owners = plan->by_socket;
	c->have_content = match_flags(plan) & (CHAOS_MATCH_DNS | CHAOS_MATCH_REQUEST);
	c->have_triggers = n_triggers(plan) > 0;
	for (size_t i = 0; i < plan->n_faults; i++) {
		c->fault_types |= plan->faults[i].rule.types;
		c->have_pulses |= plan->faults[i].has_pulses;
	}
	c->traffic_bin_ns = plan->traffic_bin_ns;
	c->capture_snaplen = plan->capture_snaplen;
	c->use_flow_cache = !c->have_owners && !c->have_content && !c->have_triggers &&
			    !c->traffic_bin_ns && !c->capture_snaplen;
}

static int load_hook(const struct loader_input *in, struct dp_maps *maps, struct attach_progs *ret)
{
	_cleanup_(cleanup_chaos) struct chaos_bpf *s = chaos_bpf__open();
	int r;

	if (!s)
		return -errno;
	s->rodata->constants = maps->constants;
	r = size_maps(in, maps, s->obj);
	if (r)
		return r;
	r = load_object(maps, s->skeleton);
	if (r)
		return r;
	maps->max_hooks = bpf_map__max_entries(s->maps.hooks);
	maps->max_endpoints = bpf_map__max_entries(s->maps.traffic);
	maps->max_series = bpf_map__max_entries(s->maps.bins);
	maps->n_windows = bpf_map__max_entries(s->maps.windows);
	return dup_programs(
		(const struct bpf_program *[]){s->progs.chaos_hook, s->progs.chaos_hook}, 2,
		ret->fd);
}

static int load_line(const struct dp_plan *plan, struct dp_maps *maps, int ret[N_LINE_PROGS])
{
	_cleanup_(cleanup_delay_line) struct delay_line_bpf *s = delay_line_bpf__open();
	const struct bpf_program *progs[N_LINE_PROGS];
	int r;

	if (!s)
		return -errno;
	s->rodata->constants = maps->constants;
	r = load_object(maps, s->skeleton);
	if (r)
		return r;
	r = distributions__write(plan, maps->fd[DP_MAP_tables]);
	if (r)
		return r;
	progs[LINE_HAIRPIN] = s->progs.line_hairpin;
	progs[LINE_APPLY] = s->progs.line_apply;
	progs[LINE_RETURN] = s->progs.line_return;
	progs[LINE_FROM_TAP] = s->progs.line_from_tap;
	return dup_programs(progs, N_LINE_PROGS, ret);
}

int loader__load_line(const struct dp_plan *plan, struct dp_maps *maps, int ret[N_LINE_PROGS],
		      struct error *err)
{
	int r = load_line(plan, maps, ret);

	return r ? bpf_log__error(err, r, "load the delay line's programs") : 0;
}

int loader__load_owners(struct dp_maps *maps, struct owner_progs *ret, struct error *err)
{
	int r = 0;

	/*
	 * The kernel may lack bpf_sock_from_file() (Linux 5.11), or tracing, which needs BTF and
	 * CONFIG_BPF_EVENTS. After EPERM, further attempts would fail too.
	 */
	for (int omitted = 0; omitted < 3 && r != -EPERM; omitted++) {
		_cleanup_(cleanup_owner) struct owner_bpf *s = owner_bpf__open();
		int fd[6];

		if (!s)
			return bpf_log__error(err, -errno, "open the socket owner programs");
		bpf_program__set_autoload(s->progs.owner_scan, omitted < 1);
		bpf_program__set_autoload(s->progs.owner_tcp, omitted < 1);
		bpf_program__set_autoload(s->progs.owner_udp, omitted < 1);
		bpf_program__set_autoload(s->progs.owner_fork, omitted < 2);
		bpf_program__set_autoload(s->progs.owner_exit, omitted < 2);
		r = load_object(maps, s->skeleton);
		if (r)
			continue;
		r = dup_programs(
			(const struct bpf_program *[]){s->progs.owner_created, s->progs.owner_fork,
						       s->progs.owner_exit, s->progs.owner_scan,
						       s->progs.owner_tcp, s->progs.owner_udp},
			ARRAY_SIZE(fd), fd);
		if (r)
			continue;
		*ret = (struct owner_progs){fd[0], fd[1], fd[2], fd[3], fd[4], fd[5]};
		return 0;
	}
	return bpf_log__error(err, r, "load the socket owner programs");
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

int loader__attach_tracing(struct dp_maps *maps, struct tracing *t, struct error *err)
{
	int r = 0;

	/* Drop reasons need Linux 5.17, and reset reasons 6.10. */
	for (int omitted = 0; omitted < 3; omitted++) {
		_cleanup_(cleanup_traffic) struct traffic_bpf *s = traffic_bpf__open();

		if (!s)
			return bpf_log__error(err, -errno, "open the programs that trace TCP");
		s->rodata->constants = maps->constants;
		bpf_program__set_autoload(s->progs.traffic_reset, omitted < 1);
		bpf_program__set_autoload(s->progs.traffic_drop, omitted < 2);
		r = load_object(maps, s->skeleton);
		if (r)
			continue;
		r = attach_tracing(s, t->link);
		if (r)
			continue;
		t->tcp = true;
		t->resets = omitted < 1;
		t->drops = omitted < 2;
		if (!t->drops)
			snprintf(t->missing, sizeof(t->missing),
				 "this kernel does not report why it drops packets (Linux 5.17)");
		return 0;
	}
	snprintf(
		t->missing, sizeof(t->missing),
		"retransmissions, connections opened and closed and the kernel's drops are not recorded: BPF programs cannot attach to the TCP tracepoints: %s",
		strerror(-r));
	return 0;
}

/*
 * Loads with signals blocked. The verifier aborts with -EAGAIN if a signal is pending
 * (kernel/bpf/verifier.c, do_check()). libbpf makes five attempts, which is not enough for a
 * process that gets many signals on a busy host.
 */
int loader__load_hook(const struct loader_input *in, struct dp_maps *maps, struct attach_progs *ret,
		      struct error *err)
{
	sigset_t all, old;
	int r, tries = 0;

	set_constants(in, &maps->constants);
	if (in->plan->streams_fd > 0 && has_after(in->plan))
		maps->fd[DP_MAP_streams] = fcntl(in->plan->streams_fd, F_DUPFD_CLOEXEC, 3);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	do
		r = load_hook(in, maps, ret);
	while (r == -EAGAIN && ++tries < LOAD_ATTEMPTS);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return r ? bpf_log__error(err, r, "load the programs") : 0;
}
