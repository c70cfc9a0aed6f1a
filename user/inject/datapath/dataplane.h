/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dataplane.h: the kernel's side of a run. A plan has members (with addresses and namespaces) and
 * faults (with edges between members). From a plan, the data plane compiles its tables (compile.h),
 * loads the programs, attaches hooks, and keeps both up to date while devices and addresses change.
 * It sets the windows of faults and reads counters. It knows nothing of experiments.
 *
 * Not thread-safe: one thread, that of the run's controller, uses a data plane.
 */
#ifndef CHAOS_DATAPLANE_H
#define CHAOS_DATAPLANE_H

#include "lib/error.h"
#include "lib/window.h"

#include "inject/datapath/chaos_abi_user.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "../../../bpf/record_abi.h"

struct dp_prefix {
	struct chaos_addr addr; /* ::ffff:a.b.c.d for IPv4 */
	uint8_t len;		/* of 128 bits */
	/* Another machine has hooks for this address, and the rules for packets to it. */
	bool remote;
	/* Its name in reports, borrowed as long as the plan lives; NULL: the member's. */
	const char *label;
};

/* A network namespace on this machine that a member is in. */
struct dp_instance {
	int netns_fd; /* borrowed */
	/* The member is only the sockets of its processes and cgroups, not the whole namespace. */
	bool by_socket;
	const char *label; /* as in struct dp_prefix */
};

struct dp_process {
	pid_t pid;
	bool inherit; /* its children belong to the member, too */
};

/*
 * One thing that sends and receives packets: a lab node, namespaces, a CIDR, a host's addresses, a
 * device, the sockets of processes. All but the name may change while a dataplane is open: change
 * it, then call dataplane__resync() with @changed.
 */
struct dp_member {
	char *name;   /* in reports; members with the same name are one endpoint */
	char *ifname; /* only packets of this device; NULL: of the whole namespace */
	struct dp_instance *instances; /* none: not on this machine, or only known by addresses */
	size_t n_instances;
	struct dp_process *processes; /* of the places by_socket */
	size_t n_processes;
	/* ids of cgroups v2: processes that start in them belong to the member */
	uint64_t *cgroups;
	size_t n_cgroups;
	/* given addresses (cidr, host); those of namespaces are found */
	struct dp_prefix *prefixes;
	size_t n_prefixes;
};

/* The first namespace that belongs to the member as a whole; -1: none. */
int dp_member__netns(const struct dp_member *m);

/* One side of an edge: members, perhaps only some ports. any: everybody except the other side. */
struct dp_side {
	bool any;
	size_t *members; /* indices into plan->members */
	size_t n_members;
	struct chaos_port_range *ports; /* of this side */
	size_t n_ports;
};

struct dp_edge {
	struct dp_side from, to;
	/* Only this machine knows the sender: the rule is here, whoever has the receiver. */
	bool at_sender;
};

struct dp_fault {
	char *name;
	/*
	 * What the kernel gets. The compilation sets .fault, restricts match.sport and match.dport
	 * to the ports of the sides, and sets .delay.table if `table` is given.
	 */
	struct chaos_rule rule;
	enum chaos_fault_side side; /* where it acts, if that side is on this machine */
	/* For rule.delay: table_len values in ascending order; NULL: a built-in table. */
	int16_t *table;
	struct dp_edge *edges;
	size_t n_edges;
	size_t *excluded; /* members: packets from or to them are not touched */
	size_t n_excluded;
	/*
	 * When the fault is on; borrowed; NULL: always. next_window is the first window that is not
	 * over. If it changes while dataplane__has_deferred_rules() is true, call
	 * dataplane__resync() with @changed.
	 */
	const struct windows *windows;
	size_t next_window;
};

/* For dp_fault.side: at the sender if one of the rule's fault types is (bpf/chaos_faults.h). */
enum chaos_fault_side dp_rule__side(const struct chaos_rule *r);

/* One side of a flow that no fault may touch. */
struct dp_exempt {
	struct chaos_addr addr;
	uint16_t port; /* 0 = any */
	uint8_t proto;
	char what[64]; /* for people: "ssh session from 192.0.2.1:5000" */
};

enum dp_attach_mode { DP_ATTACH_AUTO, DP_ATTACH_TCX, DP_ATTACH_CLSACT };

/* What holds delayed packets. */
enum dp_queue_mode { DP_QUEUE_AUTO, DP_QUEUE_FQ, DP_QUEUE_TAP };

/* The values of --rcu-expedited. AUTO means on, except in the runs of a cluster's agent. */
enum dp_rcu_mode { DP_RCU_AUTO, DP_RCU_ON, DP_RCU_OFF };

struct dp_plan {
	struct dp_member *members;
	size_t n_members;
	struct dp_fault *faults;
	size_t n_faults;
	struct dp_exempt *exempts;
	size_t n_exempts;
	/*
	 * Addresses of servers behind NAT on this machine: clients use another address. A client's
	 * device sees only that other address, so packets from the server meet their rules at the
	 * server's device. Sorted by their bytes; may change like the members.
	 */
	struct chaos_addr *dnat_addrs;
	size_t n_dnat_addrs;
	bool by_socket; /* some members are, or may become, sockets of processes */
	/* Hundreds of places and addresses may come later. At first there may be none here. */
	bool dynamic;
	/* With by_socket: processes whose sockets no fault touches, nor those of later children. */
	const pid_t *exempt_pids;
	size_t n_exempt_pids;
	uint64_t as_of_ns;  /* CLOCK_MONOTONIC: when the members' processes were listed */
	bool count_traffic; /* per member that has a namespace */
	/* With count_traffic: record traffic series in bins of this length; 0: not. */
	uint64_t traffic_bin_ns;
	uint32_t capture_snaplen; /* bytes of each packet to capture (capture.h); 0: no capture */
	enum dp_attach_mode mode; /* AUTO: tcx where the kernel has it, else clsact */
	enum dp_queue_mode
		queue; /* AUTO: fq where the kernel has it, else a process behind a TAP */
	/* Called by dataplane__open() for each device that has got its hooks. NULL is fine. */
	void (*progress)(void *arg, const char *what, size_t done, size_t of);
	/* Reports a change to a host-wide setting to the user. May be NULL. */
	void (*notify)(void *arg, const char *message);
	void *progress_arg; /* passed to both callbacks */
	/* Allows setting the host-wide /sys/kernel/rcu_expedited while many hooks change. */
	bool expedite_rcu;
	/*
	 * A directory of this run on a bpffs. If this process is killed, armed faults then stay
	 * until their windows end, or until the next process of the run calls
	 * dataplane__take_over(). NULL, or with by_socket or a trigger: they end with the process.
	 */
	const char *pin_dir;
};

void dp_plan__reset(struct dp_plan *p); /* frees what it owns; not the namespace fds */

/* Where the table of @fault is in the map tables: they follow the built-in ones, in this order. */
uint32_t dp_plan__table_offset(const struct dp_plan *plan, size_t fault);

struct dataplane;

/*
 * Compile the plan, load the programs and attach them. No fault acts before dataplane__arm(). On
 * failure everything is undone, and @err says what to do (a missing capability or kernel feature).
 * -EINVAL: the plan contradicts itself: an address is on both sides of a partition, a pair has too
 * many rules, or no side of an edge is on this machine. @plan is borrowed until dataplane__close().
 */
int dataplane__open(const struct dp_plan *plan, struct dataplane **ret, struct error *err);

/*
 * Lift all faults with one store, detach the hooks, and free @dp. NULL is fine. The clsact qdisc is
 * removed only if a run has added it and nobody else uses it.
 */
void dataplane__close(struct dataplane *dp);
static inline void cleanup_dataplane(struct dataplane **dp)
{
	dataplane__close(*dp);
}

/*
 * From now on windows apply. Run time 0 is the instant @t0_ns of CLOCK_MONOTONIC, which is negative
 * if the machine booted after the run had begun.
 */
void dataplane__arm(struct dataplane *dp, int64_t t0_ns);
/*
 * After dataplane__arm(): end the faults that a killed process of this run has left
 * (dp_plan.pin_dir), and add its counters to ours. Returns true if there were some. Packets that
 * they delay still arrive.
 */
bool dataplane__take_over(struct dataplane *dp);
/* Turn off all faults with one store. */
void dataplane__disarm(struct dataplane *dp);

/* Window @slot of @fault: run time from @start_ns to before @end_ns; 0: never. No system call. */
void dataplane__set_window(struct dataplane *dp, size_t fault, unsigned int slot, uint64_t start_ns,
			   uint64_t end_ns);
/* When a packet has begun @fault in the kernel (chaos_rule.trigger), in run time; -1: not yet. */
int64_t dataplane__triggered_at(const struct dataplane *dp, size_t fault);
/* Change only the end of a window; the fault stays on meanwhile. */
void dataplane__set_window_end(struct dataplane *dp, size_t fault, unsigned int slot,
			       uint64_t end_ns);

/* Add or remove an exempt flow during the run, such as a probe's own socket. */
int dataplane__exempt(struct dataplane *dp, const struct dp_exempt *x, bool add);

struct dp_connection {
	struct chaos_addr addr[2]; /* of its ends */
	uint16_t port[2];
};

/* The key under which the rules of @fault find the connection. */
uint64_t dp_fault__connection_key(const struct dp_fault *f, const struct dp_connection *c);
/* Does the fault reset this connection, whatever its packets are? */
bool dp_fault__resets(const struct dp_fault *f, const struct dp_connection *c);
/* Add or remove a connection that existed when its fault began. -E2BIG: there is no more room. */
int dataplane__set_established(struct dataplane *dp, uint64_t key, bool add);

/* --- what it did ------------------------------------------------------------------------------ */

struct dp_edge_hits {
	const char *from, *to;		 /* endpoint names; "other": no member */
	struct chaos_edge_counts counts; /* summed over CPUs; first/last in CLOCK_MONOTONIC */
};

/* The counters of @fault for each pair of endpoints that had a packet. The caller frees *ret. */
int dataplane__hits(struct dataplane *dp, size_t fault, struct dp_edge_hits **ret, size_t *ret_n);
/* Sum over the edges of @fault. */
int dataplane__total(struct dataplane *dp, size_t fault, struct chaos_edge_counts *ret);
/* All traffic of the endpoint so far; -ENOENT: none of its namespaces is here. */
int dataplane__traffic(struct dataplane *dp, const char *endpoint, struct chaos_traffic *ret);
int dataplane__stats(struct dataplane *dp, struct chaos_stats *ret);

/* The bins of one traffic series; at least one has a count. */
struct dp_bins {
	const char *client, *server; /* endpoint names, "other" */
	uint16_t port;
	uint8_t proto;
	const struct chaos_bin *v; /* one for each bin asked for */
	size_t n;
};
typedef void dp_bins_fn(const struct dp_bins *b, void *arg);

/*
 * Take the bins @from to @to - 1 out of the kernel, and call @fn for each series. Bin i begins at
 * run time i * traffic_bin_ns. Ask for each bin once, in order, some time after its end, and for at
 * most CHAOS_BINS. -ENOENT: the plan records none.
 */
int dataplane__drain_bins(struct dataplane *dp, uint64_t from, uint64_t to, dp_bins_fn *fn,
			  void *arg);
/* Packets and connections that were only counted in sums, as there were too many series. */
uint64_t dataplane__series_overflows(const struct dataplane *dp);
/* Tell that a server listens at this TCP port of a member, so that the other side is the client. */
void dataplane__add_service(struct dataplane *dp, uint16_t port);

/* The kernel says why it drops packets (Linux 5.17), and why its TCP sends RSTs (Linux 6.10). */
enum dp_reason_kind { DP_REASON_DROP, DP_REASON_RESET, DP_N_REASON_KINDS };

/* How often there was a reason, since the start of the run. */
struct dp_reason {
	const char *endpoint; /* that dropped or sent; NULL: not known */
	/* As in enum skb_drop_reason or sk_rst_reason, without the prefix; NULL: unknown. */
	const char *reason;
	uint32_t code;
	uint64_t packets;
};
/* Caller frees *ret. -ENOENT if the kernel gives no reasons. */
int dataplane__reasons(struct dataplane *dp, enum dp_reason_kind why, struct dp_reason **ret,
		       size_t *ret_n);
/* Why some counts of the bins are missing; NULL: none is. */
const char *dataplane__bins_missing(const struct dataplane *dp);

/* How the programs are attached: "tcx" or "clsact". */
const char *dataplane__mechanism(const struct dataplane *dp);
/* Do the programs stay when this process dies? Then windows should be short, and be renewed. */
bool dataplane__outlives_process(const struct dataplane *dp);
/* The same for one fault. If the delay line ends with the process, faults that need it end too. */
bool dataplane__fault_outlives_process(const struct dataplane *dp, size_t fault);
/* For people: how @fault acts, as "tcx, BPF drop". */
void dataplane__fault_mechanism(const struct dataplane *dp, size_t fault, char *buf, size_t size);
/* "fq", "tap"; NULL when no fault of the plan holds packets. */
const char *dataplane__queue_mechanism(const struct dataplane *dp);

struct dp_line_stats {
	uint64_t queued; /* packets on the delay line now */
	/* Packets that were dropped because a queue was full: an unwanted loss. */
	uint64_t overflowed;
	/* Packets that passed without their fault, as they could not enter the delay line. */
	uint64_t no_line;
};
/* -ENOENT: there is no delay line. */
int dataplane__line_stats(struct dataplane *dp, struct dp_line_stats *ret);

/* Readable when the process of the delay line was killed: end the run. -1: it has no process. */
int dataplane__failed_fd(const struct dataplane *dp);

/* The devices with hooks, for `check`, `status` and messages. */
struct dp_attachment {
	const char *endpoint; /* that the hook is for */
	char ifname[16];
	int ifindex;
};
size_t dataplane__attachments(const struct dataplane *dp, const struct dp_attachment **ret);

/* --- churn ------------------------------------------------------------------------------------ */

/* Readable when a device or an address has changed: then call dataplane__resync(). */
int dataplane__event_fd(const struct dataplane *dp);
/*
 * Attach hooks to new devices, forget those that have gone, and update the tables. @changed: the
 * plan's members have changed, too. If a namespace fails, the others go on; @err has all failures.
 */
int dataplane__resync(struct dataplane *dp, bool changed, struct error *err);

/* Do some faults wait for room in the kernel until others have ended? */
bool dataplane__has_deferred_rules(const struct dataplane *dp);

/*
 * Would dataplane__open() accept the plan? Loads nothing, and changes nothing on the machine. A
 * member without a place, such as a node of a lab that does not exist yet, counts as a namespace of
 * its own. -EINVAL with @err. Returns 0 also if the caller may not enter the namespaces.
 */
int dataplane__check(const struct dp_plan *plan, struct error *err);

/* Makes @dir if it is missing. -ENOTSUP: not on a bpffs. -EPERM: others can write there. */
int dataplane__prepare_pin_dir(const char *dir);
/* End the faults kept in the directory @dir of a run, and remove it. False: there were none. */
bool dataplane__unpin(const char *dir);

/* The directory where the agents of a cluster keep their faults (chaos/k8s/daemonset.yaml). */
#define DP_PIN_DIR "/sys/fs/bpf/chaos"
/* End the faults that dead processes have left there. Returns the number of these processes. */
unsigned int dataplane__clear_pins(void);

/* --- without a run ---------------------------------------------------------------------------- */

struct dp_feature {
	char name[32]; /* "tcx", "clsact", "btf", "bpf", "netns", ... */
	bool ok;
	char detail[256]; /* what was tried; when missing, what to do */
};
/* Try what the kernel can do, in namespaces that are removed afterwards. The caller frees *ret. */
void dataplane__features(struct dp_feature **ret, size_t *ret_n);

/*
 * Remove the clsact filters of killed controllers: in the caller's namespace, in all of /run/netns
 * and in those of all processes. @ret_removed: how many. (tcx links end with their process.)
 */
int dataplane__clear_stale(unsigned int *ret_removed, struct error *err);

#endif
