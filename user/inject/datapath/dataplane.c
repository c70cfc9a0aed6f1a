// SPDX-License-Identifier: GPL-2.0-only
/* dataplane.c: opens and closes a data plane, arms it, and sets the windows of its faults. */
#include "inject/datapath/dataplane_internal.h"

#include "../../../bpf/lib/connection.h"
#include "inject/datapath/bpf_log.h"
#include "lib/clock.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <malloc.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/resource.h>

/* How long a closing run waits for delayed packets. */
#define LINE_DRAIN_NS (10 * NS_PER_S)

static size_t pages(size_t size)
{
	const size_t page = (size_t)sysconf(_SC_PAGESIZE);

	return (size + page - 1) / page * page;
}

void *dataplane__mmap(const struct dataplane *dp, enum dp_map which, size_t size)
{
	void *p = mmap(NULL, pages(size), PROT_READ | PROT_WRITE, MAP_SHARED, dp->map[which], 0);

	return p == MAP_FAILED ? NULL : p;
}

void dataplane__munmap(void *p, size_t size)
{
	if (p)
		munmap(p, pages(size));
}

static size_t windows_size(const struct dataplane *dp)
{
	return at_least_1(dp->plan->n_faults) * sizeof(*dp->windows);
}

static int map_memory(struct dataplane *dp, struct error *err)
{
	dp->control = dataplane__mmap(dp, DP_MAP_control, sizeof(*dp->control));
	if (!dp->control)
		return dataplane__fail(err, -errno, "map the controls into memory");
	dp->windows = dataplane__mmap(dp, DP_MAP_windows, windows_size(dp));
	return dp->windows ? 0 : dataplane__fail(err, -errno, "map the windows into memory");
}

/* --- open and close --------------------------------------------------------------------------- */

/* A namespace with one device takes five open files: programs, links, a monitor. */
static void raise_file_limit(size_t n_netns, bool growing)
{
	struct rlimit l;

	n_netns += growing ? 1024 : 0;
	if (getrlimit(RLIMIT_NOFILE, &l) < 0 || l.rlim_cur >= 512 + 16 * n_netns)
		return;
	l.rlim_cur = l.rlim_max;
	/* If it fails, a large run may later fail with EMFILE, and says so. */
	setrlimit(RLIMIT_NOFILE, &l);
}

static int first_tables(struct dataplane *dp, struct error *err)
{
	const struct compiled nothing = {0};
	int r = tables__update(dp, &nothing, &dp->now, err);

	dataplane__changed(dp);
	for (size_t i = 0; i < dp->plan->n_exempts && !r; i++) {
		r = dataplane__exempt(dp, &dp->plan->exempts[i], true);
		if (r)
			err__set(err, r, "cannot keep %s open: %m", dp->plan->exempts[i].what);
	}
	return r;
}

static int open_line(struct dataplane *dp, struct error *err)
{
	struct delay_line_needs needs = delay_line__needs(dp->plan);
	int r;

	if (!needs.any)
		return 0;
	r = dataplane__line_programs(dp, err);
	return r ?: delay_line__open(dp, &needs, &dp->line, err);
}

/* This comes before hooks are attached, so that the first packet already has its owner. */
static int open_owners(struct dataplane *dp, struct error *err)
{
	const struct owner_maps maps = {
		.sockets = dp->map[DP_MAP_sockets],
		.holders = dp->map[DP_MAP_holders],
		.processes = dp->map[DP_MAP_processes],
		.cgroups = dp->map[DP_MAP_cgroups],
		.control = dp->control,
	};
	struct epoll_event ev = {.events = EPOLLIN};
	struct owner_progs progs;
	int r;

	if (!dp->plan->by_socket)
		return 0;
	r = dataplane__owner_programs(dp, &progs, err)
		    ?: owners__open(&maps, &progs, &dp->owners, err);
	if (!r &&
	    epoll_ctl(dp->places.epoll_fd, EPOLL_CTL_ADD, owners__event_fd(dp->owners), &ev) < 0)
		r = err__set(err, -errno, "epoll: %m");
	return r ?: dataplane__set_owners(dp, err);
}

/* Can the faults of the plan go on without this process, until their lease ends? */
static bool may_stay(const struct dp_plan *plan)
{
	/* Nobody would note the owners of new sockets. The faults could hit the wrong ones. */
	if (!plan->pin_dir || plan->by_socket)
		return false;
	/* The packet that begins such a fault may come hours later. */
	for (size_t i = 0; i < plan->n_faults; i++)
		if (plan->faults[i].rule.trigger.packets)
			return false;
	return true;
}

static int start(struct dataplane *dp, struct error *err)
{
	int r = places__open(dp->plan, &dp->places, err)
			?: dataplane__compile(dp, false, &dp->now, err);

	if (r)
		return r;
	raise_file_limit(dp->places.n, dp->plan->dynamic);
	if (may_stay(dp->plan))
		r = pins__open(dp->plan->pin_dir, &dp->pins, err);
	return r ?: dataplane__hook_programs(dp, err)
			    ?: dataplane__note_here(dp, err)
			    ?: map_memory(dp, err)
			    ?: first_tables(dp, err)
			    ?: dataplane__open_bins(dp, err)
			    ?: open_owners(dp, err)
			    ?: open_line(dp, err)
			    ?: dataplane__attach_all(dp, true, err);
}

int dataplane__open(const struct dp_plan *plan, struct dataplane **ret, struct error *err)
{
	_cleanup_(cleanup_dataplane) struct dataplane *dp = xcalloc(1, sizeof(*dp));
	int r;

	dp->plan = plan;
	dp->places.epoll_fd = -1;
	/* All descriptors are -1. */
	memset(dp->map, -1, sizeof(dp->map));
	memset(dp->tracing.link, -1, sizeof(dp->tracing.link));
	dp->programs = dp->names = -1;
	dp->hook_progs = (struct attach_progs){{-1, -1}};
	memset(dp->line_progs, -1, sizeof(dp->line_progs));
	bpf_log__begin();
	if (plan->expedite_rcu)
		grace__restore();
	dp->constants.have_set_tstamp =
		delay_line__needs(plan).any &&
		libbpf_probe_bpf_helper(BPF_PROG_TYPE_SCHED_CLS, BPF_FUNC_skb_set_tstamp, NULL) > 0;
	/* Linux 5.12 has bpf_check_mtu(), and its verifier allows pointers as keys. */
	dp->constants.have_holders =
		plan->by_socket &&
		libbpf_probe_bpf_helper(BPF_PROG_TYPE_SCHED_CLS, BPF_FUNC_check_mtu, NULL) > 0;
	r = start(dp, err);
	if (r)
		return r;
	/* Give back the memory that only the preparation needed. */
	malloc_trim(0);
	*ret = TAKE_PTR(dp);
	return 0;
}

void dataplane__close(struct dataplane *dp)
{
	if (!dp)
		return;
	bpf_log__begin();
	if (dp->control) {
		dataplane__disarm(dp);
		/* Delayed packets still arrive. They pass the hooks, which must stay until then. */
		if (dp->line)
			delay_line__drain(dp->line, LINE_DRAIN_NS);
	}
	dataplane__munmap(dp->control, sizeof(*dp->control));
	dataplane__munmap(dp->windows, windows_size(dp));
	grace__shorten(dp->grace, true);
	dataplane__detach_all(dp);
	pins__close(dp->pins);
	dp->pins = NULL;
	safe_close(dp->names);
	dataplane__close_bins(dp);
	owners__close(dp->owners);
	delay_line__close(dp->line);
	for (int i = 0; i < N_LINE_PROGS; i++)
		safe_close(dp->line_progs[i]);
	entry__end(dp->programs);
	entry__close(&dp->hook_progs);
	for (int i = 0; i < DP_N_MAPS; i++)
		safe_close(dp->map[i]);
	free(dp->numbers_taken);
	free(dp->endpoint_here);
	compiled__reset(&dp->now);
	compile_numbers__reset(&dp->numbers);
	places__close(&dp->places);
	grace__close(dp->grace);
	free(dp);
}

/* --- switches --------------------------------------------------------------------------------- */

void dataplane__arm(struct dataplane *dp, int64_t t0_ns)
{
	/* 0 would mean off, so the instant 0 becomes 1 ns. */
	uint64_t t0 = t0_ns ? (uint64_t)t0_ns : 1;

	dataplane__order_end(dp);
	dataplane__keep(dp);
	/* Release: the programs see the windows before they see this. */
	__atomic_store_n(&dp->control->t0_ns, t0, __ATOMIC_RELEASE);
}

void dataplane__disarm(struct dataplane *dp)
{
	__atomic_store_n(&dp->control->t0_ns, 0, __ATOMIC_RELEASE);
}

void dataplane__set_window(struct dataplane *dp, size_t fault, unsigned int slot, uint64_t start_ns,
			   uint64_t end_ns)
{
	struct chaos_window *w = &dp->windows[fault].slot[slot];

	/* The kernel has already begun the fault. It must stay on without a gap. */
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

int64_t dataplane__triggered_at(const struct dataplane *dp, size_t fault)
{
	const struct chaos_window *w = &dp->windows[fault].slot[0];

	return __atomic_load_n(&w->end_ns, __ATOMIC_ACQUIRE)
		       ? (int64_t)__atomic_load_n(&w->start_ns, __ATOMIC_RELAXED)
		       : -1;
}

void dataplane__set_window_end(struct dataplane *dp, size_t fault, unsigned int slot,
			       uint64_t end_ns)
{
	__atomic_store_n(&dp->windows[fault].slot[slot].end_ns, end_ns, __ATOMIC_RELEASE);
}

void dataplane__changed(struct dataplane *dp)
{
	__atomic_add_fetch(&dp->control->epoch, 1, __ATOMIC_RELEASE);
}

int dataplane__exempt(struct dataplane *dp, const struct dp_exempt *x, bool add)
{
	const struct chaos_exempt_key key = {.addr = x->addr, .port = x->port, .proto = x->proto},
				      some = {.addr = x->addr, .proto = CHAOS_EXEMPT_SOME};
	__u8 one = 1;
	int r = 0;

	/* Programs look only if the count is not 0: first it rises, last it falls. */
	if (add)
		__atomic_add_fetch(&dp->control->n_exempt, 1, __ATOMIC_RELEASE);
	if (add)
		r = bpf_map_update_elem(dp->map[DP_MAP_exempt], &some, &one, BPF_ANY);
	if (!r)
		r = add ? bpf_map_update_elem(dp->map[DP_MAP_exempt], &key, &one, BPF_NOEXIST)
			: bpf_map_delete_elem(dp->map[DP_MAP_exempt], &key);
	if (add ? r < 0 : r == 0)
		__atomic_sub_fetch(&dp->control->n_exempt, 1, __ATOMIC_RELEASE);
	dataplane__changed(dp);
	return r == -EEXIST || (!add && r == -ENOENT) ? 0 : r;
}

static uint64_t hash(const struct dp_connection *c, uint64_t seed)
{
	return connection__hash(&c->addr[0], c->port[0], &c->addr[1], c->port[1], seed);
}

uint64_t dp_fault__connection_key(const struct dp_fault *f, const struct dp_connection *c)
{
	return hash(c, f->rule.match.conn_seed);
}

bool dp_fault__resets(const struct dp_fault *f, const struct dp_connection *c)
{
	const struct chaos_match *m = &f->rule.match;
	const struct chaos_reset *r = &f->rule.reset;

	return f->rule.types & CHAOS_BIT_RESET && r->by_connection &&
	       r->to == (CHAOS_RESET_SENDER | CHAOS_RESET_RECEIVER) && !m->tcp_mask &&
	       !(m->flags &
		 (CHAOS_MATCH_DSCP | CHAOS_MATCH_LENGTH | CHAOS_MATCH_DNS | CHAOS_MATCH_HTTP)) &&
	       m->nth <= 1 && !m->first && !m->after &&
	       hash(c, m->conn_seed + 1ULL) >> 32 < r->probability.p.from;
}

int dataplane__set_established(struct dataplane *dp, uint64_t key, bool add)
{
	__u8 one = 1;

	return add ? bpf_map_update_elem(dp->map[DP_MAP_existing], &key, &one, BPF_ANY)
		   : bpf_map_delete_elem(dp->map[DP_MAP_existing], &key);
}

bool dataplane__has_deferred_rules(const struct dataplane *dp)
{
	return dp->now.waiting;
}

const char *dataplane__mechanism(const struct dataplane *dp)
{
	return dp->tcx ? "tcx" : "clsact";
}

bool dataplane__outlives_process(const struct dataplane *dp)
{
	return !dp->tcx || dp->pins;
}

bool dataplane__fault_outlives_process(const struct dataplane *dp, size_t fault)
{
	const uint32_t types = dp->plan->faults[fault].rule.types;

	return dp->pins &&
	       (!(types & ~(CHAOS_BIT_PARTITION | CHAOS_BIT_LOSS)) || !dp->line || dp->line->kept);
}

void dataplane__fault_mechanism(const struct dataplane *dp, size_t fault, char *buf, size_t size)
{
	uint32_t actions = dp->plan->faults[fault].rule.types;
	bool held = actions & (CHAOS_BIT_DELAY | CHAOS_BIT_RATE);

	if (!dp->line || !(actions & ~CHAOS_BIT_PARTITION))
		snprintf(buf, size, "%s, BPF drop", dataplane__mechanism(dp));
	else
		snprintf(buf, size, "%s, BPF on a veth line%s%s", dataplane__mechanism(dp),
			 dp->line->needs.wire ? ", per wire packet" : "",
			 !held		 ? ""
			 : dp->line->tap ? ", held behind a TAP"
					 : ", EDT with fq");
}

const char *dataplane__queue_mechanism(const struct dataplane *dp)
{
	if (!dp->line || !dp->line->needs.held)
		return NULL;
	return dp->line->tap ? "tap" : "fq";
}

int dataplane__line_stats(struct dataplane *dp, struct dp_line_stats *ret)
{
	struct chaos_stats stats;
	struct dp_line_stats s;
	int r = dp->line ? delay_line__stats(dp->line, &s) ?: dataplane__stats(dp, &stats)
			 : -ENOENT;

	if (r)
		return r;
	s.no_line = stats.no_line;
	s.overflowed += stats.lost;
	*ret = s;
	return 0;
}

int dataplane__failed_fd(const struct dataplane *dp)
{
	return dp->line && dp->line->hold ? dp->line->hold->pidfd : -1;
}

int dataplane__event_fd(const struct dataplane *dp)
{
	return dp->places.epoll_fd;
}
