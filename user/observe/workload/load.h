/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * load.h: workloads: clients that write and read during the run, and the final reads after the last
 * fault. Each client is in the network namespace of an instance, so it is on that instance's side
 * of a partition. The clients of one instance share an unprivileged worker process
 * (lib/os/worker.h). In it, each client of a store (systems/store.h) is a thread, and all HTTP
 * clients share one thread (loop.h).
 *
 * Open model: operations are due at a fixed arrival rate, whether or not earlier ones have
 * completed. Clients are added as needed, up to a limit (pool.h). An operation that is overdue by
 * more than the timeout is not sent; it is recorded as failed, with invoke_ns null. So the offered
 * load stays as configured, and response times, measured from the due time, are free of coordinated
 * omission.
 * Closed model: each client alternates between think time and an operation.
 *
 * If an operation fails, the retry policy decides whether it is retried. Each attempt is an event
 * of its own; the record calls the number of the operation "intent". After an unknown outcome there
 * is a retry only if the operation is idempotent: a read, an HTTP request, or adding the same value
 * to a set.
 *
 * Check "set": each add writes a new value (0, 1, 2 ...; above the values that an earlier run left
 * on any server, unless the driver marks those of this run). A read looks up the value whose add
 * was acknowledged last, by any client. The seed decides which operations are reads.
 * replica.c measures how far each server lags.
 *
 * Check "log": a set without reads. Its consumers are separate workloads (consumer.c).
 *
 * The other checks (objects.c) use keys that are unique to this run, and never write a value twice.
 *   register  write and read 5 keys
 *   cas       compare-and-set of 5 keys, from the value that the client saw last to a new one;
 *             if the client has seen no value yet, it reads first
 *   session   one register for each client, which only that client writes. Half of a client's reads
 *             are of its own register, the others of that of a random initial client
 *   counter   one counter: increment and read
 *   queue     one queue: push and pop, half of each
 *   bank      transfers of 1 to 5 between two accounts, and reads of the total of all
 *   lock      one lock with a lease: acquire, renew for the time `hold`, then release.
 *             With a resource (another server), the holder writes its fencing token there in
 *             between, and learns how many tokens were written so far
 */
#ifndef CHAOS_WORKLOAD_LOAD_H
#define CHAOS_WORKLOAD_LOAD_H

#include "spec/experiment/experiment.h"
#include "record/journal.h"

#include <stdint.h>

struct load_instance {
	const char *node;
	int netns_fd;	  /* borrowed; -1: none now, until load__resume() */
	bool remote;	  /* with netns_fd -1: another node of the run has these clients */
	const char *ip;	  /* address of the server that these clients use */
	const char *host; /* its DNS name, for TLS; or NULL */
	uint16_t port;	  /* of that server; 0: that of the workload */
	/*
	 * Returns the value of the template variable ${@name}: a name of the lab, or "node" or "ip"
	 * of this instance. Returns NULL for an unknown name.
	 */
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
};

/*
 * Lets the processes of a distributed workload compare their final reads. @exchange takes ownership
 * of this process's result @own. It returns the latest result of each peer as a borrowed
 * {NAME: RESULT}, or NULL if the peers cannot be reached. @lock waits until this process is the only
 * one that may read, until it calls @unlock. It returns false if *@stop was set (@stop may be NULL)
 * or the peers cannot be reached.
 */
struct load_peers {
	const json_t *(*exchange)(void *arg, const char *workload, json_t *own);
	bool (*lock)(void *arg, const _Atomic int *stop);
	void (*unlock)(void *arg);
	void *arg;
};

/* Everything that it points to is borrowed until the load is freed. */
struct load_config {
	struct workload w;		      /* without its endpoints, target and resource */
	const struct custom_workload *custom; /* NULL: a built-in system */
	bool is_set_up;			      /* another workload has run its `setup` */
	int64_t skipped_values; /* it never writes the lowest values, so they are another workload's */
	const struct load *log; /* the workload that w.consumer.log names, or NULL */
	const struct load_instance *instances;
	size_t n_instances;
	const char *aux_ip;   /* the auxiliary server, of `resource` or `read_from`; or NULL */
	const char *aux_host; /* its DNS name, for TLS; or NULL */
	uint16_t aux_port;    /* 0: that of the other server */
	bool in_lab;	      /* nobody else uses the servers, or removes values from them */
	uint64_t seed;
	int64_t max_run_ns;	 /* the duration of the run and of its settling; 0: not known */
	uint64_t memory_max;	 /* of each of its processes, as in struct worker_job */
	int64_t unresponsive_ns; /* see experiment__unresponsive_ns() */
	/*
	 * For a workload that is distributed over several processes, each with some of the
	 * instances, @shared_run_id is a number that all of them have in common and no other run
	 * has; otherwise 0. Clients are numbered over all instances, so each process needs the same
	 * instances in the same order. @process_name is the name of the process, and @joined_ns the
	 * run time at which it joined. Both go into the numbers of operations and values, so that
	 * no number is used twice.
	 */
	uint64_t shared_run_id;
	const char *process_name;
	int64_t joined_ns;
	struct load_peers peers; /* optional */
	/*
	 * Before the start, poll the servers of all instances until each has responded, at most
	 * until this time (CLOCK_MONOTONIC). 0: read once, and only for a set. Unused if
	 * @shared_run_id is set without @peers: the nodes of a cluster have agreed on their start
	 * already.
	 */
	int64_t ready_by_ns;
	int64_t first_fault_ns;	 /* run time; in a cluster, no topic is waited for beyond it */
	const _Atomic int *stop; /* non-zero cancels the polling; may be NULL */
};

struct load_counts {
	/* writes and requests, and their results */
	uint64_t attempted, acked, failed, unknown;
	uint64_t
		refused; /* instead of failed or unknown, if the judge may not count it as a failure */
	uint64_t reads;
	bool at_limit; /* an operation had to wait, because there were max_clients clients */
};

/*
 * Response time (from the due time) and service time (from the send time) of the successful
 * attempts in the last full second; -1 if there were none.
 */
struct load_latency {
	int64_t response_p50_ns, response_p99_ns, service_p50_ns, service_p99_ns;
};

struct load;

/*
 * Prepare a workload: set up its system, then read from each instance what an earlier run left
 * there, which also shows that the servers respond before the clients start. The timeout of the
 * first read is min(workload timeout, 1 s), and doubles with each retry.
 */
int load__open(const struct load_config *cfg, struct load **ret, struct error *err);
/* Return the first instance whose server did not respond, with the reason in @ret_why, or NULL. */
const char *load__unresponsive(const struct load *l, const char **ret_why);
/*
 * During the warm-up, start the `session` programs of the clients and wait until they are ready, so
 * that their start does not count against the server. Otherwise as load__start().
 */
int load__start_programs(struct load *l, struct journal *journal, struct error *err);
/* Start the clients. @journal may be NULL. On failure only load__free() is allowed. */
int load__start(struct load *l, struct journal *journal, struct error *err);
/* Return the totals of the clients of @instance, for the live display. */
void load__counts(const struct load *l, size_t instance, struct load_counts *ret);
unsigned int load__max_clients(const struct load *l);
/*
 * Return {as_of_ns, writes: [{instance, value, in_order, t_ns}]}: the last acknowledged write of each
 * instance of this machine, as of that run time. Returns NULL if no other machine reads them.
 */
json_t *load__last_acked(const struct load *l);
/* Pass a list of those of the other machines to the clients, and to the samples of the replicas. */
void load__set_remote_acked(struct load *l, const json_t *reports);
void load__latency(const struct load *l, struct load_latency *ret);
/* Return an instance whose worker has died, with the cause in @buf (as "SIGSEGV"), or NULL. */
const char *load__has_failed(const struct load *l, char *buf, size_t size);
/*
 * These handle an instance whose network namespace has gone, or has moved to another node
 * (@remote). load__suspend() signals its clients to stop. load__join() waits for them, at most one
 * timeout, and aborts their connections to peers that are gone. load__resume() restarts them in
 * the new namespace. In the open model, operations that
 * were due in between are recorded as failed and never sent; after @remote they are skipped.
 * @aux_ip is the new address for all clients, or NULL if unchanged. If load__resume() fails,
 * the clients stay stopped.
 */
void load__suspend(struct load *l, size_t instance, bool remote);
void load__join(struct load *l, size_t instance);
int load__resume(struct load *l, size_t instance, const struct load_instance *p, const char *aux_ip,
		 struct error *err);
/* Start no new operations, wait for the attempts in flight, then write the "load" event. */
void load__stop(struct load *l);
/* Tells the clients to stop, without waiting for their operations in flight. */
void load__signal_stop(struct load *l);
/*
 * Let the systems of @n workloads settle, and read their final state; final.c has the rules.
 * @settle_ns is how long to wait, or -1 to wait as long as necessary. Writes a "final" event for
 * each instance and attempt, and a "settle" event for each workload. Returns 0 if the replicas of
 * each workload agree, -ETIMEDOUT if not, or -EINTR if *@stop (may be NULL) is non-zero.
 * A further call reads only the workloads that lacked writes, or whose replicas differed.
 * Until @backoff_end_ns (CLOCK_MONOTONIC, or 0), TCP may still have to retransmit missing writes.
 */
int load__settle(struct load *const *loads, size_t n, int64_t settle_ns, int64_t backoff_end_ns,
		 const _Atomic int *stop);
/* Tell the consumers @l that their producers have stopped, so they look for the end of the log. */
void load__begin_drain(struct load *l);
/*
 * Wait until the consumers @l have caught up with their producers, which stopped at @since_ns
 * (CLOCK_MONOTONIC), and stop them. @settle_ns and @stop are as for load__settle().
 */
void load__drain(struct load *l, int64_t since_ns, int64_t settle_ns, const _Atomic int *stop);
/* After the last load__stop(), delete the subscriptions of consumers, if the server responds. */
void load__unsubscribe(struct load *l);
/* Return whether the workload stores values that the final reads can check. */
bool load__has_state(const struct load *l);
void load__free(struct load *l); /* stops the clients first; accepts NULL */

#endif
