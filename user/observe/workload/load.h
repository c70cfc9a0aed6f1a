/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * load.h: workloads: clients that write and read during the run, and the final reads after the last
 * fault. Each client is in the network namespace of a node, so it is on that node's side of a
 * partition. The clients at one place are one process without rights (lib/worker.h). In this
 * process, each client of a store (systems/store.h) is a thread; all HTTP clients share one thread
 * (loop.h).
 *
 * Mode open: operations are due at a fixed rate, whether or not earlier ones were answered. If a
 * client is still busy when the timeout of an attempt has passed, the operation is not sent. It
 * is recorded as failed, with invoke_ns null. So the offered load stays as configured, and
 * latencies from the intended time have no coordinated omission. Mode closed: each client waits
 * (think time), does an operation, and waits again.
 *
 * If an operation (intent) fails, the retry policy decides whether it is tried again. Each attempt
 * is an event of its own. If the outcome of an attempt is unknown, there is a retry only where a
 * second execution does no harm: for reads, for requests, and for adding the same value to a set.
 *
 * Check "set": each add writes a new value (0, 1, 2 ...; above the values that an earlier run left
 * at any place). A read asks for the value whose add was acknowledged last, by any client. The seed
 * decides which operations are reads.
 *
 * The other checks (objects.c) use keys of this run only. All written values are different.
 *   register  write and read 5 keys
 *   cas       compare-and-set of 5 keys, from the value that the client saw last to a new one;
 *             if the client has seen no value yet, it reads first
 *   counter   one counter: add 1, read
 *   queue     one queue: push and pop, half of each
 *   lock      one lock with a lease of 3 s (Consul: 10 s, its shortest): acquire, then release.
 *             With a resource (another server), the holder writes its fencing token there in
 *             between, and learns how many tokens were written so far
 */
#ifndef CHAOS_WORKLOAD_LOAD_H
#define CHAOS_WORKLOAD_LOAD_H

#include "spec/experiment/experiment.h"
#include "record/recorder.h"

#include <stdint.h>

struct load_place {
	const char *node;
	int netns_fd;	/* borrowed; -1: none now; the clients wait for load__return() */
	bool elsewhere; /* with netns_fd -1: another process of the same run has its clients */
	const char *ip; /* address of the server that these clients use */
	/*
	 * Value of ${@name} in templates: names of the lab, "node" and "ip" of this place. NULL:
	 * not known. The caller owns the result.
	 */
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
	/* system http: the request of these clients; may contain ${key} */
	const char *url, *body;
	const struct http_header *headers; /* borrowed; cfg.w.http.n_headers of them */
};

/* Everything that it points to is borrowed until the load is freed. */
struct load_config {
	struct workload w;		      /* without its endpoints, target and resource */
	const struct custom_workload *custom; /* NULL: a built-in system */
	const struct load_place *places;
	size_t n_places;
	const char *resource_ip; /* check lock: server that the holders write to; NULL: none */
	uint64_t seed;
	/*
	 * For a workload that several processes run together, each with some of the places. 0: only
	 * this process. Else a number that all of them share, and no other run has. Clients are
	 * numbered over all places, so each process needs the same places in the same order.
	 * @member is the name of the process, and @joined_ns the time at which it joined, after the
	 * start. Both go into the numbers of operations and values, so that no number is used
	 * twice.
	 */
	uint64_t shared;
	const char *member;
	int64_t joined_ns;
	/*
	 * Before the start, ask every place until all have answered, at most until this time
	 * (CLOCK_MONOTONIC). 0: ask once, and only for a set. Not used if @shared is set.
	 */
	int64_t answers_by_ns;
	const volatile int *stop; /* not 0: stop asking; may be NULL */
};

struct load_counts {
	/* writes and requests, and their results */
	uint64_t attempted, acked, failed, unknown;
	uint64_t reads; /* reads */
};

/* Latencies of successful attempts in the last full second. -1: there was none. */
struct load_latency {
	int64_t intended_p50_ns, intended_p99_ns, service_p50_ns, service_p99_ns;
};

struct load;

/*
 * Prepare a workload: set up its system, then read from each place what an earlier run left there.
 * So the servers have answered before the clients start. The first reads take at most min(time
 * limit, 1 s); if a place does not answer, later reads may take longer.
 */
int load__open(const struct load_config *cfg, struct load **ret, struct error *err);
/* The first place that has not answered, and why. NULL: all have answered, or none was asked. */
const char *load__silent(const struct load *l, const char **ret_why);
/* Start the clients. @r may be NULL. On failure only load__free() is allowed. */
int load__begin(struct load *l, struct recorder *r, struct error *err);
/* Totals of the clients at place number @place, for live display. */
void load__counts(const struct load *l, size_t place, struct load_counts *ret);
void load__latency(const struct load *l, struct load_latency *ret);
/* The place whose clients have died; @buf says how, as "SIGSEGV". NULL: none. */
const char *load__has_failed(const struct load *l, char *buf, size_t size);
/*
 * Use these when the network namespace of a place has gone, or when another process has it
 * (@elsewhere). load__leave() tells its clients to stop. load__settle() waits for them, at most one
 * timeout. load__return() starts them again in the new namespace. In mode open, operations that
 * were due in between are recorded as failed and never sent; after @elsewhere they are skipped.
 * @resource_ip: new address for all clients; NULL: unchanged. If load__return() fails, the clients
 * stay stopped.
 */
void load__leave(struct load *l, size_t place, bool elsewhere);
void load__settle(struct load *l, size_t place);
int load__return(struct load *l, size_t place, const struct load_place *p, const char *resource_ip,
		 struct error *err);
/* Start no new operations, wait for the attempts in flight, then write the "load" event. */
void load__stop(struct load *l);
/*
 * Read all values at every place, every 500 ms, until all places agree or @limit_ns has passed.
 * Writes one "final" event for each place and attempt. Returns 0 if they agree, else -ETIMEDOUT, or
 * -EINTR if @stop (may be NULL) is not 0.
 */
int load__final(struct load *l, int64_t limit_ns, const volatile int *stop);
/* Does the workload store values that can be read back? */
bool load__is_kept(const struct load *l);
void load__free(struct load *l); /* stops first; NULL is fine */

#endif
