/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dataplane.h: the kernel side of a run. From a plan (plan.h), the data plane compiles its tables,
 * loads the BPF programs, attaches the hooks, and keeps them up to date as devices and addresses
 * change. It sets the windows of faults and reads the counters. It knows nothing about experiments.
 *
 * Not thread-safe: only the run's control thread may use a data plane.
 */
#ifndef CHAOS_DATAPLANE_H
#define CHAOS_DATAPLANE_H

#include "lib/error.h"

#include "inject/datapath/capture.h"
#include "inject/datapath/plan.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "../../../bpf/record_abi.h"

struct dataplane;

/*
 * Compiles the plan, then loads and attaches the programs. No fault acts before dataplane__arm().
 * On failure everything is undone, and @err names any missing capability or kernel feature. Returns
 * -EINVAL if the plan is contradictory: an address is on both sides of a partition, a pair has too
 * many rules, or neither side of an edge is on this host. @plan is borrowed until
 * dataplane__close().
 */
int dataplane__open(const struct dp_plan *plan, struct dataplane **ret, struct error *err);

/*
 * Disarms all faults, detaches the hooks and frees @dp. Accepts NULL. A clsact qdisc is removed
 * only if a run added it and it is otherwise unused.
 */
void dataplane__close(struct dataplane *dp);
static inline void cleanup_dataplane(struct dataplane **dp)
{
	dataplane__close(*dp);
}

/*
 * Enables the windows. Run time 0 is the CLOCK_MONOTONIC timestamp @t0_ns, which is negative if the
 * host booted after the run started.
 */
void dataplane__arm(struct dataplane *dp, int64_t t0_ns);
/*
 * After dataplane__arm(), ends the faults that a killed process of this run left pinned
 * (dp_plan.pin_dir) and adds its counters to ours. Returns true if there were any. Packets that
 * those faults have queued are still delivered.
 */
bool dataplane__take_over(struct dataplane *dp);
/* Turns off all faults with a single store. */
void dataplane__disarm(struct dataplane *dp);

/*
 * Sets window @slot of @fault to the run time [@start_ns, @end_ns); an end of 0 disables it. Makes
 * no system call.
 */
void dataplane__set_window(struct dataplane *dp, size_t fault, unsigned int slot, uint64_t start_ns,
			   uint64_t end_ns);
/*
 * Divides slot 0 of @fault into pulses of @on_ns that start every @period_ns. Call it before the
 * slot is set.
 */
void dataplane__set_pulses(struct dataplane *dp, size_t fault, uint64_t period_ns, uint64_t on_ns);
/* Returns the run time at which a packet triggered @fault (chaos_rule.trigger), or -1. */
int64_t dataplane__triggered_at(const struct dataplane *dp, size_t fault);
/* Changes only the end of a window, without interrupting the fault. */
void dataplane__set_window_end(struct dataplane *dp, size_t fault, unsigned int slot,
			       uint64_t end_ns);

/* Adds or removes an exempt flow during the run, such as a probe's socket. */
int dataplane__exempt(struct dataplane *dp, const struct dp_exempt *x, bool add);

/* Adds or removes a connection that was established when its fault started. -E2BIG: map full. */
int dataplane__set_established(struct dataplane *dp, uint64_t key, bool add);

/*
 * For tests of the callers: a data plane that loads nothing and only writes @windows, which has one
 * element per fault and is borrowed. It reports tcx unless the plan's mode is clsact.
 */
struct dataplane *dataplane__open_dry(const struct dp_plan *plan, struct chaos_windows *windows);

/* --- counters --------------------------------------------------------------------------------- */

struct dp_edge_hits {
	const char *from, *to;		 /* endpoint names; "other": no member */
	struct chaos_edge_counts counts; /* summed over CPUs; first/last in CLOCK_MONOTONIC */
};

/* Returns the counters of @fault for each pair of endpoints with traffic. The caller frees *ret. */
int dataplane__hits(struct dataplane *dp, size_t fault, struct dp_edge_hits **ret, size_t *ret_n);
/*
 * Notes that user space has just aborted @n connections for @fault. The kernel counts their resets
 * only if they match its rule, which they may not in direction or, after NAT, in address.
 */
void dataplane__add_aborted(struct dataplane *dp, size_t fault, uint64_t n);
/* Sum over the edges of @fault. It has at least as many resets as connections were aborted. */
int dataplane__total(struct dataplane *dp, size_t fault, struct chaos_edge_counts *ret);
/* Returns the endpoint's total traffic so far. -ENOENT: it has no namespace on this host. */
int dataplane__traffic(struct dataplane *dp, const char *endpoint, struct chaos_traffic *ret);
int dataplane__stats(struct dataplane *dp, struct chaos_stats *ret);

/* Consecutive bins of one traffic series, of which at least one is not empty. */
struct dp_bins {
	const char *client, *server; /* endpoint names, "other" */
	uint16_t port;
	uint8_t proto;
	const struct chaos_bin *v; /* one for each requested bin */
	size_t n;
};
typedef void dp_bins_fn(const struct dp_bins *b, void *arg);

/*
 * Drains the bins @from to @to - 1 and calls @fn for each series. Bin i starts at run time i *
 * traffic_bin_ns. Drain each bin once, in order, some time after its end, and at most CHAOS_BINS
 * per call. -ENOENT: the plan records no series.
 */
int dataplane__drain_bins(struct dataplane *dp, uint64_t from, uint64_t to, dp_bins_fn *fn,
			  void *arg);
/* Returns the packets and connections that were only aggregated because the series ran out. */
uint64_t dataplane__series_overflows(const struct dataplane *dp);
/* Declares that a member listens on this TCP port, so that the other side counts as the client. */
void dataplane__add_service(struct dataplane *dp, uint16_t port);

/* The kernel reports why it drops packets (Linux 5.17) and why TCP sends RSTs (Linux 6.10). */
enum dp_reason_kind { DP_REASON_DROP, DP_REASON_RESET, DP_N_REASON_KINDS };

/* The number of packets with one reason since the start of the run. */
struct dp_reason {
	const char *endpoint; /* that dropped or sent them; NULL: unknown */
	/* As in enum skb_drop_reason or sk_rst_reason, without the prefix; NULL: unknown. */
	const char *reason;
	uint32_t code;
	uint64_t packets;
};
/* The caller frees *ret. -ENOENT: the kernel does not report these reasons. */
int dataplane__reasons(struct dataplane *dp, enum dp_reason_kind kind, struct dp_reason **ret,
		       size_t *ret_n);
/* Returns why some counts are missing from the bins, or NULL if none are. */
const char *dataplane__bins_missing(const struct dataplane *dp);

/* Starts reading captured packets. -ENODATA: the plan has no capture_snaplen. @dp is borrowed. */
int dataplane__open_capture(struct dataplane *dp, dp_packet_fn fn, void *arg,
			    struct dp_capture **ret, struct error *err);

/* Returns whether TCP is traced and, in @ret_resets, whether reset reasons are too. */
bool dataplane__traces_tcp(const struct dataplane *dp, bool *ret_resets);
/* Describes how the owners of sockets are found. The plan must have by_socket. */
const char *dataplane__owners_mechanism(const struct dataplane *dp);

/* How the programs are attached: "tcx" or "clsact". */
const char *dataplane__mechanism(const struct dataplane *dp);
/* Returns whether the programs survive this process. If so, use short windows and renew them. */
bool dataplane__outlives_process(const struct dataplane *dp);
/* Likewise for one fault. Faults that need the delay line survive only if it does. */
bool dataplane__fault_outlives_process(const struct dataplane *dp, size_t fault);
/* Describes how @fault is implemented, such as "tcx, BPF drop". */
void dataplane__fault_mechanism(const struct dataplane *dp, size_t fault, char *buf, size_t size);
/* Returns "fq" or "tap", or NULL if no fault of the plan queues packets. */
const char *dataplane__queue_mechanism(const struct dataplane *dp);

struct dp_delay_line_stats {
	uint64_t queued; /* packets currently on the delay line */
	/* Unintended loss: packets that were dropped because a queue was full. */
	uint64_t overflowed;
	/* Packets that passed without their fault because they could not enter the delay line. */
	uint64_t redirect_failed;
	/* The longest time by which the TAP queue has been behind its departure times. */
	int64_t late_ns;
	/*
	 * The time in which packets waited for the delay line itself, and not for a fault. Without a
	 * TAP queue, that is their time in transit, summed over all CPUs.
	 */
	uint64_t overdue_ns;
	/* The same, without the time that the TAP queue takes to wake up and write a single packet. */
	uint64_t backlog_ns;
};
/* -ENOENT: there is no delay line. */
int dataplane__delay_line_stats(struct dataplane *dp, struct dp_delay_line_stats *ret);

/* Becomes readable if the TAP queue's process dies, which must end the run. -1: there is none. */
int dataplane__failed_fd(const struct dataplane *dp);

/* The devices with hooks, for `check`, `status` and messages. */
struct dp_attachment {
	const char *endpoint; /* the endpoint that the hook serves */
	char ifname[16];
	int ifindex;
};
size_t dataplane__attachments(const struct dataplane *dp, const struct dp_attachment **ret);

/* --- reconciliation --------------------------------------------------------------------------- */

/* Becomes readable when dataplane__resync() is due, such as after a device or address change. */
int dataplane__event_fd(const struct dataplane *dp);
/*
 * Attaches hooks to new devices, forgets removed ones, and updates the tables. @changed indicates
 * that the plan's members have changed too. A failure in one namespace does not stop the others;
 * @err collects all failures.
 */
int dataplane__resync(struct dataplane *dp, bool changed, struct error *err);

/*
 * Returns true if another program has removed hooks, and names one of them in @err. The next
 * dataplane__resync() with @changed attaches them again.
 */
bool dataplane__find_removed_hooks(struct dataplane *dp, struct error *err);

/*
 * Returns whether some rules are not installed yet because they need the slots of earlier faults.
 */
bool dataplane__has_deferred_rules(const struct dataplane *dp);

/*
 * Checks whether dataplane__open() would accept the plan, without loading or changing anything. A
 * member without an instance, such as the node of a lab that does not exist yet, is assumed to get
 * its own namespace. Returns -EINVAL with @err, or fails as dataplane__check_clock(). Also returns
 * 0 if the caller may not enter the namespaces.
 */
int dataplane__check(const struct dp_plan *plan, struct error *err);
/* Returns -EOPNOTSUPP with @err if a time namespace shifts the monotonic clock of the caller. */
int dataplane__check_clock(struct error *err);

/* Creates @dir if needed. -ENOTSUP: it is not on a bpffs. -EPERM: other users can write to it. */
int dataplane__prepare_pin_dir(const char *dir);
/*
 * Ends the faults pinned in a run's directory @dir and removes it. Returns false if there were
 * none.
 */
bool dataplane__unpin(const char *dir);

/* The directory in which cluster agents pin their faults (chaos/k8s/daemonset.yaml). */
#define DP_PIN_DIR "/sys/fs/bpf/chaos"
/* Ends the faults that dead processes left pinned there. Returns the number of those processes. */
unsigned int dataplane__clear_pins(void);

/* --- without a run ---------------------------------------------------------------------------- */

struct dp_feature {
	char name[32]; /* "tcx", "clsact", "btf", "bpf", "netns", ... */
	bool ok;
	char detail[256]; /* what was tested or, if it is missing, how to fix that */
};
/* Probes the kernel's features in temporary namespaces. The caller frees *ret. */
void dataplane__features(struct dp_feature **ret, size_t *ret_n);

/*
 * Removes the clsact filters of killed controllers from the caller's namespace, those in /run/netns
 * and those of all processes, and returns their number in @ret_removed. (tcx links need no
 * cleanup.)
 */
int dataplane__clear_stale(unsigned int *ret_removed, struct error *err);

#endif
