// SPDX-License-Identifier: GPL-2.0-only
/*
 * dataplane.c: composes the parts of the data plane. start() shows the order in which they are set
 * up, and dataplane__resync() how changes reach them.
 */
#include "inject/datapath/dataplane.h"

#include "inject/datapath/attach/attach.h"
#include "inject/datapath/bpf_log.h"
#include "inject/datapath/counters.h"
#include "inject/datapath/delay_line/delay_line.h"
#include "inject/datapath/attach/rcu_expedited.h"
#include "inject/datapath/attach/hooks.h"
#include "inject/datapath/loader.h"
#include "inject/datapath/series.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/memory.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>

/* How long closing waits for queued packets. */
#define LINE_DRAIN_NS (10 * NS_PER_S)

struct dataplane {
	const struct dp_plan *plan; /* borrowed until dataplane__close() */
	struct netns_table netns;
	struct compile_numbers numbers;
	struct compiled tables; /* the current contents of the maps */
	bool *endpoint_local;	/* by endpoint number: it has or had a namespace on this host */
	size_t n_endpoint_local;

	struct dp_maps maps;
	struct attach_progs hook_progs; /* open, so that tools can show their owner */
	int line_progs[N_LINE_PROGS];	/* -1: not loaded */
	bool has_tcx;			/* the kernel supports it */

	struct chaos_edge_counts *aborted; /* by fault, or NULL; see dataplane__add_aborted() */
	struct hooks *hooks;
	struct dp_series *series; /* NULL: the plan records none */
	struct owners *owners;	  /* NULL: no member is selected by socket */
	struct delay_line *line;  /* NULL: no fault needs it */

	struct pins *pins; /* NULL: the faults end with this process */
	int names;	   /* the pinned map of endpoint names; -1: not created yet */
	size_t n_names;
};

static bool uses_tcx(const struct dataplane *dp)
{
	return dp->has_tcx && dp->plan->mode != DP_ATTACH_CLSACT;
}

/* --- open and close --------------------------------------------------------------------------- */

/* A namespace with one device needs five descriptors: programs, links and a netlink monitor. */
static void raise_file_limit(size_t n_netns, bool growing)
{
	struct rlimit l;

	n_netns += growing ? 1024 : 0;
	if (getrlimit(RLIMIT_NOFILE, &l) < 0 || l.rlim_cur >= 512 + 16 * n_netns)
		return;
	l.rlim_cur = l.rlim_max;
	/* If this fails, a large run later fails with EMFILE and reports that. */
	setrlimit(RLIMIT_NOFILE, &l);
}

/* Returns whether the faults can continue without this process until their lease expires. */
static bool can_pin(const struct dp_plan *plan)
{
	/* New sockets would not get an owner, so the faults could hit the wrong ones. */
	if (!plan->pin_dir || plan->by_socket)
		return false;
	/* The packet that triggers such a fault may arrive hours later. */
	for (size_t i = 0; i < plan->n_faults; i++)
		if (plan->faults[i].rule.trigger.packets)
			return false;
	return true;
}

static int compile_plan(struct dataplane *dp, bool recompile, struct compiled *ret,
			struct error *err)
{
	_cleanup_free_ struct compile_netns *ns = xcalloc(dp->netns.n + 1, sizeof(*ns));
	struct compile_input in = {
		.plan = dp->plan,
		.netns = ns,
		.n_netns = dp->netns.n,
		.instances = dp->netns.instances,
		.n_instances = dp->netns.n_instances,
		.recompile = recompile,
	};

	for (size_t i = 0; i < dp->netns.n; i++)
		ns[i] = (struct compile_netns){&dp->netns.v[i].scan, dp->netns.v[i].acquired_seq};
	return compile__plan(&in, &dp->numbers, ret, err);
}

/* Adds the endpoint's entry to traffic[], because the programs do not create entries. */
static int add_traffic_entry(const struct dataplane *dp, uint32_t endpoint)
{
	const int cpus = libbpf_num_possible_cpus();
	_cleanup_free_ struct chaos_traffic *none = xcalloc((size_t)cpus, sizeof(*none));

	return bpf_map_update_elem(dp->maps.fd[DP_MAP_traffic], &endpoint, none, BPF_ANY);
}

/* Marks the endpoints that have or had a local namespace. Each instance may have its own name. */
static int mark_local_endpoints(struct dataplane *dp, struct error *err)
{
	while (dp->n_endpoint_local < dp->tables.n_endpoints)
		ARRAY_ADD(dp->endpoint_local, dp->n_endpoint_local);
	for (size_t i = 0; i < dp->netns.n_instances; i++) {
		const struct compile_instance *p = &dp->netns.instances[i];
		const char *name = p->label ?: dp->plan->members[p->member].name;
		uint32_t id = intern__find(&dp->numbers.endpoints, name, strlen(name)) + 1;

		if (dp->endpoint_local[id])
			continue;
		dp->endpoint_local[id] = true;
		if (dp->plan->dynamic && add_traffic_entry(dp, id))
			return err__set(err, -ENOMEM, "no capacity to count the traffic of %s",
					name);
	}
	return 0;
}

static int update_owners(struct dataplane *dp, struct error *err)
{
	const struct compiled *c = &dp->tables;
	_cleanup_free_ int *netns = xcalloc(dp->netns.n, sizeof(*netns));
	_cleanup_free_ bool *by_socket = xcalloc(dp->netns.n, sizeof(*by_socket));
	size_t n_netns = 0;
	int r;

	for (size_t i = 0; i < dp->netns.n_instances; i++)
		if (dp->netns.instances[i].by_socket)
			by_socket[dp->netns.instances[i].netns] = true;
	for (size_t i = 0; i < dp->netns.n; i++)
		if (by_socket[i] && dp->netns.v[i].fd >= 0)
			netns[n_netns++] = dp->netns.v[i].fd;
	r = owners__set_netns(dp->owners, netns, n_netns, err);
	if (r)
		return r;
	return owners__set(dp->owners, c->processes, c->n_processes, c->cgroups, c->n_cgroups,
			   dp->plan->as_of_ns, err);
}

static int write_initial_tables(struct dataplane *dp, struct error *err)
{
	const struct compiled empty = {0};
	int r = dp_maps__update(&dp->maps, &empty, &dp->tables, err);

	dp_maps__invalidate(&dp->maps);
	if (r)
		return r;
	for (size_t i = 0; i < dp->plan->n_exempts; i++) {
		r = dataplane__exempt(dp, &dp->plan->exempts[i], true);
		if (r)
			return err__set(err, r, "cannot exempt %s: %m", dp->plan->exempts[i].what);
	}
	return 0;
}

static int open_line(struct dataplane *dp, struct error *err)
{
	const struct delay_line_config config = {.plan = dp->plan,
						 .netns = &dp->netns,
						 .maps = &dp->maps,
						 .progs = dp->line_progs,
						 .pins = dp->pins,
						 .tcx = uses_tcx(dp)};
	int r;

	if (!delay_line__needs(dp->plan).any)
		return 0;
	r = loader__load_line(dp->plan, &dp->maps, dp->line_progs, err);
	if (r)
		return r;
	return delay_line__open(&config, &dp->line, err);
}

/* Runs before the hooks are attached, so that the first packet already has an owner. */
static int open_owners(struct dataplane *dp, struct error *err)
{
	const struct owner_maps maps = {
		.sockets = dp->maps.fd[DP_MAP_sockets],
		.open_sockets = dp->maps.fd[DP_MAP_open_sockets],
		.processes = dp->maps.fd[DP_MAP_processes],
		.cgroups = dp->maps.fd[DP_MAP_cgroups],
		.control = dp->maps.control,
	};
	struct epoll_event ev = {.events = EPOLLIN};
	struct owner_progs progs;
	int r;

	if (!dp->plan->by_socket)
		return 0;
	r = loader__load_owners(&dp->maps, &progs, err);
	if (r)
		return r;
	r = owners__open(&maps, &progs, &dp->owners, err);
	if (r)
		return r;
	if (epoll_ctl(dp->netns.epoll_fd, EPOLL_CTL_ADD, owners__event_fd(dp->owners), &ev) < 0)
		return err__set(err, -errno, "epoll: %m");
	return update_owners(dp, err);
}

static int load_hook(struct dataplane *dp, struct error *err)
{
	const struct loader_input in = {
		.plan = dp->plan, .tables = &dp->tables, .n_netns = dp->netns.n};
	int r = loader__load_hook(&in, &dp->maps, &dp->hook_progs, err);

	if (r)
		return r;
	dp->has_tcx = attach__has_tcx(dp->hook_progs.fd[CHAOS_INGRESS]);
	if (dp->plan->mode == DP_ATTACH_TCX && !dp->has_tcx)
		return err__set(err, -EOPNOTSUPP,
				"this kernel does not support tcx (Linux 6.6); use clsact instead");
	return dp_maps__mmap_control(&dp->maps, err);
}

static int open_series(struct dataplane *dp, struct error *err)
{
	if (!dp->plan->traffic_bin_ns)
		return 0;
	return dp_series__open(&dp->maps, &dp->tables, &dp->netns, &dp->series, err);
}

static int open_hooks(struct dataplane *dp, struct error *err)
{
	const struct hooks_config config = {.plan = dp->plan,
					    .tables = &dp->tables,
					    .netns = &dp->netns,
					    .maps = &dp->maps,
					    .progs = &dp->hook_progs,
					    .pins = dp->pins,
					    .line = dp->line,
					    .tcx = uses_tcx(dp)};
	int r = hooks__open(&config, &dp->hooks, err);

	if (r)
		return r;
	return hooks__sync(dp->hooks, true, err);
}

static int start(struct dataplane *dp, struct error *err)
{
	int r;

	r = dataplane__check_clock(err);
	if (r)
		return r;
	r = netns_table__open(dp->plan, &dp->netns, err);
	if (r)
		return r;
	r = compile_plan(dp, false, &dp->tables, err);
	if (r)
		return r;
	raise_file_limit(dp->netns.n, dp->plan->dynamic);
	r = can_pin(dp->plan) ? pins__open(dp->plan->pin_dir, &dp->pins, err) : 0;
	if (r)
		return r;
	r = load_hook(dp, err);
	if (r)
		return r;
	r = mark_local_endpoints(dp, err);
	if (r)
		return r;
	r = write_initial_tables(dp, err);
	if (r)
		return r;
	r = open_series(dp, err);
	if (r)
		return r;
	r = open_owners(dp, err);
	if (r)
		return r;
	r = open_line(dp, err);
	if (r)
		return r;
	return open_hooks(dp, err);
}

static struct dataplane *allocate(const struct dp_plan *plan)
{
	struct dataplane *dp = xmalloc(sizeof(*dp));

	*dp = (struct dataplane){
		.plan = plan, .netns.epoll_fd = -1, .hook_progs = {{-1, -1}}, .names = -1};
	dp_maps__init(&dp->maps);
	for (int i = 0; i < N_LINE_PROGS; i++)
		dp->line_progs[i] = -1;
	return dp;
}

struct dataplane *dataplane__open_dry(const struct dp_plan *plan, struct chaos_windows *windows)
{
	struct dataplane *dp = allocate(plan);

	dp->maps.windows = windows;
	dp->has_tcx = true;
	return dp;
}

int dataplane__open(const struct dp_plan *plan, struct dataplane **ret, struct error *err)
{
	_cleanup_(cleanup_dataplane) struct dataplane *dp = allocate(plan);
	int r;

	bpf_log__begin();
	if (plan->expedite_rcu_from)
		rcu_expedited__restore();
	r = start(dp, err);
	if (r)
		return r;
	/* Return the memory that only the setup needed. */
	malloc_trim(0);
	*ret = TAKE_PTR(dp);
	return 0;
}

void dataplane__close(struct dataplane *dp)
{
	if (!dp)
		return;
	bpf_log__begin();
	if (dp->maps.control) {
		dataplane__disarm(dp);
		/*
		 * Queued packets are still delivered. They pass the hooks, so those must stay until
		 * then.
		 */
		if (dp->line)
			delay_line__drain(dp->line, LINE_DRAIN_NS);
	}
	hooks__detach_all(dp->hooks);
	free(dp->aborted);
	/* The delay line still refers to the pins. */
	pins__disable(dp->pins);
	safe_close(dp->names);
	dp_series__close(dp->series);
	owners__close(dp->owners);
	delay_line__close(dp->line);
	for (int i = 0; i < N_LINE_PROGS; i++)
		safe_close(dp->line_progs[i]);
	hooks__close(dp->hooks);
	pins__close(dp->pins);
	attach_progs__close(&dp->hook_progs);
	dp_maps__close(&dp->maps);
	free(dp->endpoint_local);
	compiled__reset(&dp->tables);
	compile_numbers__reset(&dp->numbers);
	netns_table__close(&dp->netns);

	free(dp);
}

/* --- pinning and takeover --------------------------------------------------------------------- */

/* Publishes the endpoint numbers for the next process. */
static void publish_names(struct dataplane *dp)
{
	for (; dp->n_names < dp->tables.n_endpoints && dp->names >= 0; dp->n_names++) {
		__u64 hash = hash__string(dp->tables.endpoints[dp->n_names]);
		__u32 key = (__u32)dp->n_names;

		bpf_map_update_elem(dp->names, &key, &hash, BPF_ANY);
	}
}

static void pin_faults(struct dataplane *dp)
{
	if (!pins__enabled(dp->pins) || dp->names >= 0)
		return;
	dp->names = bpf_map_create(BPF_MAP_TYPE_ARRAY, "chaos_names", sizeof(__u32), sizeof(__u64),
				   dp->maps.max_endpoints, NULL);
	publish_names(dp);
	pins__add(dp->pins, "names", dp->names);
	pins__add(dp->pins, "edges", dp->maps.fd[DP_MAP_edges]);
	/* Once this is pinned, the faults survive the process. */
	if (pins__add(dp->pins, "programs", hooks__program_array(dp->hooks)))
		pins__disable(dp->pins);
}

static void inherit(void *arg, const char *directory)
{
	struct dataplane *dp = arg;
	_cleanup_close_ int programs = pins__get(directory, "programs"),
			    edges = pins__get(directory, "edges"),
			    names = pins__get(directory, "names");

	hooks__remove_old_filters(dp->hooks, programs);
	counters__inherit(&dp->maps, &dp->tables, edges, names);
}

bool dataplane__take_over(struct dataplane *dp)
{
	return pins__take_over(dp->pins, inherit, dp) > 0;
}

/* --- arming and windows ----------------------------------------------------------------------- */

void dataplane__arm(struct dataplane *dp, int64_t t0_ns)
{
	/* 0 means disarmed, so the timestamp 0 becomes 1 ns. */
	uint64_t t0 = t0_ns ? (uint64_t)t0_ns : 1;

	hooks__order_fds(dp->hooks);
	pin_faults(dp);
	/* The release store makes the windows visible to the programs first. */
	__atomic_store_n(&dp->maps.control->t0_ns, t0, __ATOMIC_RELEASE);
}

void dataplane__disarm(struct dataplane *dp)
{
	__atomic_store_n(&dp->maps.control->t0_ns, 0, __ATOMIC_RELEASE);
}

void dataplane__set_window(struct dataplane *dp, size_t fault, unsigned int slot, uint64_t start_ns,
			   uint64_t end_ns)
{
	struct chaos_window *w = &dp->maps.windows[fault].slot[slot];

	/* The kernel has already triggered the fault, which must continue without a gap. */
	if (dp->plan->faults[fault].rule.trigger.packets && w->end_ns && w->start_ns == start_ns) {
		dataplane__set_window_end(dp, fault, slot, end_ns);
		return;
	}
	/* A packet must not see the new start with the old end. */
	__atomic_store_n(&w->end_ns, 0, __ATOMIC_RELEASE);
	__atomic_thread_fence(__ATOMIC_SEQ_CST);
	__atomic_store_n(&w->start_ns, start_ns, __ATOMIC_RELEASE);
	__atomic_store_n(&w->end_ns, end_ns, __ATOMIC_RELEASE);
}

void dataplane__set_pulses(struct dataplane *dp, size_t fault, uint64_t period_ns, uint64_t on_ns)
{
	dp->maps.windows[fault].on_ns = on_ns;
	dp->maps.windows[fault].period_ns = period_ns;
}

int64_t dataplane__triggered_at(const struct dataplane *dp, size_t fault)
{
	const struct chaos_window *w = &dp->maps.windows[fault].slot[0];

	return __atomic_load_n(&w->end_ns, __ATOMIC_ACQUIRE)
		       ? (int64_t)__atomic_load_n(&w->start_ns, __ATOMIC_RELAXED)
		       : -1;
}

void dataplane__set_window_end(struct dataplane *dp, size_t fault, unsigned int slot,
			       uint64_t end_ns)
{
	__atomic_store_n(&dp->maps.windows[fault].slot[slot].end_ns, end_ns, __ATOMIC_RELEASE);
}

static int write_exempt(int fd, const struct dp_exempt *x, bool add)
{
	const struct chaos_exempt_key key = {.addr = x->addr,
					     .port = x->port,
					     .peer_port = x->peer_port,
					     .proto = x->proto},
				      marker = {.addr = x->addr, .proto = CHAOS_EXEMPT_MARKER};
	__u8 one = 1;
	int r;

	if (!add)
		return bpf_map_delete_elem(fd, &key);
	r = bpf_map_update_elem(fd, &marker, &one, BPF_ANY);
	if (r)
		return r;
	return bpf_map_update_elem(fd, &key, &one, BPF_NOEXIST);
}

int dataplane__exempt(struct dataplane *dp, const struct dp_exempt *x, bool add)
{
	int r;

	/* The programs skip the map while the count is 0, so increment first and decrement last. */
	if (add)
		__atomic_add_fetch(&dp->maps.control->n_exempt, 1, __ATOMIC_RELEASE);
	r = write_exempt(dp->maps.fd[DP_MAP_exempt], x, add);
	if (add ? r < 0 : r == 0)
		__atomic_sub_fetch(&dp->maps.control->n_exempt, 1, __ATOMIC_RELEASE);
	dp_maps__invalidate(&dp->maps);
	return r == -EEXIST || (!add && r == -ENOENT) ? 0 : r;
}

int dataplane__set_established(struct dataplane *dp, uint64_t key, bool add)
{
	__u8 one = 1;

	return add ? bpf_map_update_elem(dp->maps.fd[DP_MAP_established], &key, &one, BPF_ANY)
		   : bpf_map_delete_elem(dp->maps.fd[DP_MAP_established], &key);
}

bool dataplane__has_deferred_rules(const struct dataplane *dp)
{
	return dp->tables.has_deferred_rules;
}

const char *dataplane__mechanism(const struct dataplane *dp)
{
	return uses_tcx(dp) ? "tcx" : "clsact";
}

bool dataplane__outlives_process(const struct dataplane *dp)
{
	return !uses_tcx(dp) || pins__enabled(dp->pins);
}

bool dataplane__fault_outlives_process(const struct dataplane *dp, size_t fault)
{
	const uint32_t types = dp->plan->faults[fault].rule.types;

	return pins__enabled(dp->pins) && (!(types & ~(CHAOS_BIT_PARTITION | CHAOS_BIT_LOSS)) ||
					   !dp->line || delay_line__is_pinned(dp->line));
}

static bool uses_tapq(const struct dataplane *dp)
{
	return dataplane__failed_fd(dp) >= 0;
}

void dataplane__fault_mechanism(const struct dataplane *dp, size_t fault, char *buf, size_t size)
{
	uint32_t actions = dp->plan->faults[fault].rule.types;
	bool queued = actions & (CHAOS_BIT_DELAY | CHAOS_BIT_RATE);

	if (!dp->line || !(actions & ~CHAOS_BIT_PARTITION))
		snprintf(buf, size, "%s, BPF drop", dataplane__mechanism(dp));
	else
		snprintf(buf, size, "%s, BPF on the delay line%s%s", dataplane__mechanism(dp),
			 delay_line__needs(dp->plan).segments ? ", per wire packet" : "",
			 !queued	 ? ""
			 : uses_tapq(dp) ? ", queued behind a TAP"
					 : ", EDT with fq");
}

const char *dataplane__queue_mechanism(const struct dataplane *dp)
{
	if (!dp->line || !delay_line__needs(dp->plan).queued)
		return NULL;
	return uses_tapq(dp) ? "tap" : "fq";
}

int dataplane__delay_line_stats(struct dataplane *dp, struct dp_delay_line_stats *ret)
{
	struct chaos_stats stats;
	struct dp_delay_line_stats s;
	int r;

	if (!dp->line)
		return -ENOENT;
	r = delay_line__stats(dp->line, &s);
	if (r)
		return r;
	r = dataplane__stats(dp, &stats);
	if (r)
		return r;
	s.redirect_failed = stats.redirect_failed;
	s.overflowed += stats.lost;
	if (delay_line__tapq_pidfd(dp->line) < 0)
		s.overdue_ns = s.backlog_ns = stats.delay_line_busy_ns;
	*ret = s;
	return 0;
}

int dataplane__failed_fd(const struct dataplane *dp)
{
	return dp->line ? delay_line__tapq_pidfd(dp->line) : -1;
}

int dataplane__event_fd(const struct dataplane *dp)
{
	return dp->netns.epoll_fd;
}

/* --- reconciliation --------------------------------------------------------------------------- */

/* Updates the tables before the hooks, which need their entries. */
static int apply_tables(struct dataplane *dp, struct compiled *next, struct error *err)
{
	struct error step_err = {0};
	int r = dp_maps__update(&dp->maps, &dp->tables, next, &step_err);

	dp_maps__invalidate(&dp->maps);
	err__collect(err, &step_err);
	if (r)
		return r;
	compiled__reset(&dp->tables);
	dp->tables = *next;
	*next = (struct compiled){0};
	publish_names(dp);
	mark_local_endpoints(dp, &step_err);
	err__collect(err, &step_err);
	if (dp->owners)
		update_owners(dp, &step_err);
	err__collect(err, &step_err);
	if (dp->series)
		dp_series__update(dp->series, &step_err);
	err__collect(err, &step_err);
	return hooks__sync(dp->hooks, false, err);
}

static void prune_netns(struct dataplane *dp)
{
	for (size_t i = 0; i < dp->netns.n; i++)
		if (dp->netns.v[i].unused && dp->line)
			delay_line__disconnect(dp->line, i);
	netns_table__prune(&dp->netns);
}

/* Scans the sockets if the timer has expired. */
static int scan_sockets_if_due(struct dataplane *dp, struct error *err)
{
	struct pollfd due = {.fd = dp->owners ? owners__event_fd(dp->owners) : -1,
			     .events = POLLIN};

	return poll(&due, 1, 0) > 0 ? owners__scan(dp->owners, err) : 0;
}

static int recompile_and_apply(struct dataplane *dp, bool changed, struct error *err)
{
	_cleanup_(cleanup_compiled) struct compiled next = {0};
	struct error step_err = {0};
	int r = compile_plan(dp, true, &next, &step_err);

	err__collect(err, &step_err);
	if (r)
		return r;
	r = apply_tables(dp, &next, err);
	if (r)
		return r;
	if (changed)
		prune_netns(dp);
	return 0;
}

static int update_netns(struct dataplane *dp, bool changed, bool *ret_devices, struct error *err)
{
	int r = changed ? netns_table__update(&dp->netns, dp->plan, err) : 0;

	if (r)
		return r;
	return netns_table__rescan(&dp->netns, dp->plan, ret_devices, err);
}

int dataplane__resync(struct dataplane *dp, bool changed, struct error *err)
{
	struct error step_err = {0};
	bool devices_changed = false;
	int first_error, r;

	if (err)
		*err = (struct error){0};
	bpf_log__begin();
	/* A failure here does not prevent updating the other namespaces. */
	first_error = update_netns(dp, changed, &devices_changed, &step_err);
	err__collect(err, &step_err);
	if (changed || devices_changed) {
		r = recompile_and_apply(dp, changed, err);
	} else {
		r = scan_sockets_if_due(dp, &step_err);
		err__collect(err, &step_err);
	}
	return first_error ? first_error : r;
}

bool dataplane__find_removed_hooks(struct dataplane *dp, struct error *err)
{
	bpf_log__begin();
	return dp->hooks && hooks__find_removed(dp->hooks, err);
}

/* --- results ---------------------------------------------------------------------------------- */

int dataplane__hits(struct dataplane *dp, size_t fault, struct dp_edge_hits **ret, size_t *ret_n)
{
	return counters__hits(&dp->maps, &dp->tables, fault, ret, ret_n);
}

void dataplane__add_aborted(struct dataplane *dp, size_t fault, uint64_t n)
{
	struct chaos_edge_counts *c;

	if (!n)
		return;
	dp->aborted = dp->aborted ?: xcalloc(dp->plan->n_faults, sizeof(*dp->aborted));
	c = &dp->aborted[fault];
	c->reset += n;
	c->last_hit_ns = (uint64_t)clock__now();
	c->first_hit_ns = c->first_hit_ns ?: c->last_hit_ns;
}

int dataplane__total(struct dataplane *dp, size_t fault, struct chaos_edge_counts *ret)
{
	const struct chaos_edge_counts *aborted = dp->aborted ? &dp->aborted[fault] : NULL;
	const int r = counters__total(&dp->maps, fault, ret);

	if (r || !aborted || aborted->reset <= ret->reset)
		return r;
	ret->matched += aborted->reset - ret->reset;
	ret->reset = aborted->reset;
	if (!ret->first_hit_ns || ret->first_hit_ns > aborted->first_hit_ns)
		ret->first_hit_ns = aborted->first_hit_ns;
	if (ret->last_hit_ns < aborted->last_hit_ns)
		ret->last_hit_ns = aborted->last_hit_ns;
	return 0;
}

int dataplane__traffic(struct dataplane *dp, const char *endpoint, struct chaos_traffic *ret)
{
	/* HASH_NONE wraps to 0, which is CHAOS_ENDPOINT_OTHER and never local. */
	uint32_t id = intern__find(&dp->numbers.endpoints, endpoint, strlen(endpoint)) + 1;

	if (!dp->plan->count_traffic || id >= dp->n_endpoint_local || !dp->endpoint_local[id])
		return -ENOENT;
	return counters__traffic(&dp->maps, id, ret);
}

int dataplane__stats(struct dataplane *dp, struct chaos_stats *ret)
{
	return counters__stats(&dp->maps, ret);
}

int dataplane__drain_bins(struct dataplane *dp, uint64_t from, uint64_t to, dp_bins_fn *fn,
			  void *arg)
{
	return dp->series ? dp_series__drain(dp->series, from, to, fn, arg) : -ENOENT;
}

uint64_t dataplane__series_overflows(const struct dataplane *dp)
{
	return dp->series ? dp_series__overflows(dp->series) : 0;
}

void dataplane__add_service(struct dataplane *dp, uint16_t port)
{
	if (dp->series)
		dp_series__add_service(dp->series, port);
}

int dataplane__reasons(struct dataplane *dp, enum dp_reason_kind kind, struct dp_reason **ret,
		       size_t *ret_n)
{
	return dp->series ? dp_series__reasons(dp->series, kind, ret, ret_n) : -ENOENT;
}

const char *dataplane__bins_missing(const struct dataplane *dp)
{
	const char *missing = dp->series ? dp_series__tracing(dp->series)->missing : "";

	return *missing ? missing : NULL;
}

bool dataplane__traces_tcp(const struct dataplane *dp, bool *ret_resets)
{
	const struct tracing *t = dp->series ? dp_series__tracing(dp->series) : NULL;

	*ret_resets = t && t->resets;
	return t && t->tcp;
}

const char *dataplane__owners_mechanism(const struct dataplane *dp)
{
	return owners__mechanism(dp->owners);
}

size_t dataplane__attachments(const struct dataplane *dp, const struct dp_attachment **ret)
{
	*ret = NULL;
	return dp->hooks ? hooks__devices(dp->hooks, ret) : 0;
}

int dataplane__open_capture(struct dataplane *dp, dp_packet_fn fn, void *arg,
			    struct dp_capture **ret, struct error *err)
{
	if (!dp->plan->capture_snaplen)
		return err__set(err, -ENODATA, "nothing is captured");
	return dp_capture__create(&dp->maps, dp->hooks, fn, arg, ret, err);
}
