/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * store.h: the driver interface for workloads. A store is one client's connection to a system. It
 * belongs to one thread, which is in the network namespace of the client. It connects on demand,
 * and the connect time counts as part of the operation.
 */
#ifndef CHAOS_SYSTEMS_STORE_H
#define CHAOS_SYSTEMS_STORE_H

#include "systems/cause.h"
#include "systems/consumer.h"
#include "systems/custom/description.h"
#include "systems/library.h"
#include "systems/settings.h"
#include "systems/topic.h"
#include "systems/transport/sock.h"
#include "systems/values.h"

#include <hiredis/hiredis.h>
#include <stddef.h>
#include <stdint.h>

enum outcome {
	OUTCOME_OK,
	OUTCOME_FAIL,	 /* it certainly did not take effect */
	OUTCOME_UNKNOWN, /* it may have taken effect (Jepsen's :info) */
};
extern const char *const outcome_names[];

/* The data types that a workload can use. Each is named after its check. */
enum object {
	OBJECT_SET,
	OBJECT_REGISTER, /* several keys; each value is written only once */
	OBJECT_CAS,	 /* the same, but changed by compare-and-set */
	OBJECT_COUNTER,
	OBJECT_QUEUE,
	OBJECT_LOCK, /* with a lease, and a new fencing token for each holder */
	OBJECT_BANK, /* accounts, which are numbered from 0, and transfers between them */
	OBJECT_COUNT
};
extern const char *const object_names[OBJECT_COUNT];
/*
 * Return the name of the data type that @check uses. That is @check itself, except that `session`
 * uses registers.
 */
const char *object__of_check(const char *check);

enum action {
	ACTION_ADD,	/* set: add a value */
	ACTION_FIND,	/* set: test for membership */
	ACTION_READ,	/* register, cas, counter; bank: the total, if `found` */
	ACTION_WRITE,	/* register */
	ACTION_CAS,	/* expect -> value */
	ACTION_INC,	/* counter: by 1 */
	ACTION_PUSH,	/* queue */
	ACTION_POP,	/* queue */
	ACTION_ACQUIRE, /* lock: the value is unique to this acquisition */
	ACTION_RELEASE,
	ACTION_USE,	 /* write to the resource that the lock protects: value is the token */
	ACTION_RENEW,	 /* lock: restart the lease of the acquisition `value` */
	ACTION_TRANSFER, /* bank: move `value` from the account `key` to `to_key` */
};
extern const char *const action_names[]; /* as recorded; ACTION_FIND is "read" too */

/*
 * The default lease of a lock. Several operations fit into it, but it can expire during a
 * partition.
 */
#define DEFAULT_LEASE_NS 3000000000LL
#define NO_VALUE (-1) /* the key does not exist, or the queue is empty */

struct request {
	enum action action;
	enum object object;
	uint64_t id; /* the number of the operation in its workload */
	unsigned int key, to_key;
	int64_t value, expect;
	int64_t lease_ns;    /* ACTION_ACQUIRE and ACTION_RENEW */
	bool fenced;	     /* ACTION_USE: reject a token that is lower than an earlier one */
	bool accounts_exist; /* ACTION_TRANSFER: an earlier one succeeded, so do not create them */
};

struct response {
	enum outcome outcome;
	enum cause cause; /* of a failure */
	bool found;	  /* ACTION_FIND; a read of a bank: the accounts exist */
	int64_t value;	  /* result of ACTION_READ, INC and POP if OK; may be NO_VALUE */
	int64_t token; /* ACTION_ACQUIRE: the token, or NO_VALUE; ACTION_USE: its number, from 1 */
	int64_t lease_ns; /* ACTION_ACQUIRE and ACTION_RENEW: as granted; 0: as requested */
	int status;	  /* of HTTP, if the operation of a custom system has failed; otherwise 0 */
	int64_t ended_ns; /* CLOCK_MONOTONIC, if the driver did other work after the response; or 0 */
	uint32_t checksum; /* a final read of a bank: of its balances; 0: only the total is known */
	unsigned int resent;  /* how often the client library has retried the request internally */
	bool non_retryable;   /* a precondition failed, so a retry is pointless */
	bool retry_elsewhere; /* this server rejected it; another (the leader) may accept it */
	bool unframed;	      /* nothing marks the end of the response, so it may be truncated */
	bool has_partition;
	int32_t partition; /* of the topic that was written to */
	char error[128];
	/* The address or id of the server that responded; "": not known. */
	char server[SOCK_ADDRESS_SIZE];
};

/* Set @resp from the negative errno @r. The outcome is unknown if anything was @sent, else fail. */
void response__errno(struct response *resp, int r, bool sent);
void response__fail(struct response *resp, enum outcome outcome, enum cause cause, const char *fmt,
		    ...) __attribute__((format(printf, 4, 5)));
/* The server responded with an error. */
#define response__error(resp, outcome, ...) \
	response__fail((resp), (outcome), CAUSE_ERROR_RESPONSE, __VA_ARGS__)
#define REFUSED_CAS_MISMATCH "the current value is not the expected one"
#define REFUSED_CHANGED "another client changed the key concurrently"
#define REFUSED_LOCK_HELD "another client holds the lock"
#define REFUSED_LOCK_LOST "the lock was no longer held by this client"
/* Mark @resp as a definite failure, with the message @why, that must not be retried. */
void response__non_retryable(struct response *resp, const char *why);
/*
 * The same for CAUSE_CONFLICT. Use it for a compare-and-set only if the key had another value: the
 * checker relies on that.
 */
void response__conflict(struct response *resp, const char *why);

/*
 * The token that a login has returned, in memory that the stores of one workload and instance share.
 * It has no lock, because a worker may be killed at any time.
 */
struct login_token {
	_Atomic int64_t busy_until_ns; /* the deadline of the login in progress, or 0 */
	_Atomic int error;	       /* the result of the last login */
	_Atomic unsigned int version;  /* the number of tokens so far */
	char text[2][2048];	       /* by parity of @version; enough for a JWT */
};

/* The server and the client of a store. The pointers are borrowed for the life of the workload. */
struct store_spec {
	const char *ip;
	const char *host; /* the DNS name of @ip, for TLS; or NULL */
	uint16_t port;
	/* the workload's name; except for sets, followed by a colon and a run id in hex */
	const char *name;
	uint64_t run;  /* a random number, which no earlier run had */
	uint64_t mark; /* likewise, but the same on all machines; see store_ops.marks */
	enum object object;
	bool log; /* the set is a log, which has consumers */
	unsigned int accounts,
		balance; /* of a bank: their number, and the initial balance of each */
	bool unchecked;	 /* store_custom: each operation is custom__request() */
	int client;	 /* -1: the store belongs to no client */
	/* store_ops.prepare() has run, so a topic that is missing now was lost, and must stay so. */
	bool prepared;
	const struct workload_login *login;
	struct login_token *login_token; /* needed only with a user */
	const struct tls_options *tls;	 /* may be NULL */
	const char *token;		 /* for authentication; NULL: none */
	const struct topic_options *topic;
	const struct custom_workload *custom; /* store_custom */
	/* Returns the values of template variables; see struct load_instance. */
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
	/*
	 * For each of PARTITIONS_MAX partitions, the offset of the next message before the run, or 0
	 * if that is not known. store_ops.prepare() sets it, in memory that the stores of a workload
	 * share. It is NULL for producers on several machines, which cannot keep it up to date.
	 */
	_Atomic int64_t *first_offsets;
	int64_t timeout_ns;	    /* of an operation */
	int64_t session_timeout_ns; /* 0: the default */
	int64_t lease_ns;	    /* of a lock; 0: the default */
	/* For a consumer; the members above @first_offsets are those of its log. */
	const struct consumer_options *consumer;
	char subscription[SUBSCRIPTION_SIZE]; /* its name, which the members of a group share */
	int64_t max_run_ns; /* the subscription is needed for at most this time; 0: not known */
};

/* The first member of each driver's store. */
struct store {
	const struct store_ops *ops;
	struct store_spec spec;
	struct tls_options tls; /* spec.tls points here, unless it is NULL */
	int64_t deadline_ns;	/* of the current operation (CLOCK_MONOTONIC) */
	/* The producers have stopped: a list is final, and a poll reports whether it has drained. */
	bool draining;
	int64_t start_wait_ns; /* operations have waited this long for a `session` program; the caller resets it */
};

struct store_ops {
	const char *checks;  /* the supported checks, as "set register"; NULL: all */
	const char *options; /* the keys of a workload that this driver uses, as "user password" */
	const char *consistency; /* the values of `consistency`, if @options has that key */
	bool no_reads;		 /* it cannot read single values, only list all at the end */
	bool appends; /* an add that is sent twice is stored twice, so it is not retried */
	/*
	 * Each value of a set is stored with store_spec.mark, and reads ignore all others. So earlier
	 * runs and other applications do not matter, and there is no list() before the run.
	 */
	bool marks;
	/* An indeterminate pop may hide a message until the server closes its connection. */
	bool requeues;
	/* Returns whether @list removes the messages of this queue. NULL: it does not. */
	bool (*drains)(const struct store_spec *spec);
	bool routes;	    /* it chooses the server by itself, or follows redirections */
	bool only_requests; /* http: it stores nothing, and the other members are unused */
	bool ordered;	    /* a consumer: it receives each partition in order */
	uint16_t port;	    /* default */
	int64_t lease_ns;   /* the shortest lease of a lock, and its default; 0: no limit */
	const struct store_ops *consumer; /* for the check "log" */
	/* Load the client library; this is idempotent. NULL if the driver needs none. */
	int (*load)(struct error *err);
	enum library_id client_library; /* the one that load() loads */
	/*
	 * After load(), check the client_config of @spec with the library, without any I/O. @spec has
	 * only its topic, consumer and timeouts. Returns -EINVAL with the position of the property
	 * in @ret_pos. May be NULL.
	 */
	int (*check_client)(const struct store_spec *spec, struct pos *ret_pos, struct error *err);
	size_t size; /* of the driver's store */
	/* Initialize the zeroed members after struct store, without any I/O. May be NULL. */
	void (*open)(void *store);
	void (*close)(void *store); /* close the connection; the caller frees @store */
	/*
	 * Before the run, create what the clients need on the server. It is retried if it fails,
	 * but with @resp->non_retryable the run does not start. A run in a cluster omits this step, so
	 * the first operation must be able to do the same. May be NULL.
	 */
	void (*prepare)(void *store, struct response *resp);
	/*
	 * Start the program of a client before the run, or wait for it until the deadline. Returns
	 * false while it is starting. A failure is left to the first operation. May be NULL.
	 */
	bool (*start)(void *store);
	/* Execute one operation. On entry @ret has the outcome OK and no value. */
	void (*execute)(void *store, const struct request *rq, struct response *ret);
	/*
	 * Of a consumer: wait up to POLL_WAIT_NS for messages, starting at spec.first_offsets.
	 * On entry @ret is empty. Messages in @ret are valid even if @resp reports a failure.
	 */
	void (*poll)(void *store, struct poll_result *ret, struct response *resp);
	/*
	 * Of a consumer: after prepare(), create its subscription and wait until that can deliver.
	 * As with prepare(), the first poll must be able to do the same. May be NULL.
	 */
	void (*subscribe)(void *store, struct response *resp);
	/*
	 * Of a consumer that reads in sequence: returns whether the server confirms that it has
	 * passed all readable messages of @partition. No poll follows it. May be NULL.
	 */
	bool (*is_at_end)(void *store, int partition);
	/* Of a consumer: delete its subscription, which nobody uses any more. May be NULL. */
	void (*unsubscribe)(void *store);
	/*
	 * Read all values of a set or queue, in any order, skipping those that no workload wrote.
	 * A value that is added to @ret twice counts as stored twice.
	 * After each page of a long list, values__deadline() returns the new deadline.
	 */
	void (*list)(void *store, struct values *ret, struct response *resp);
	/*
	 * Add the settings that decide what the operations guarantee to @ret. It may query the
	 * server until the deadline. If that fails it returns false, and is called again a second
	 * later with the same @ret. The store belongs to no client. May be NULL.
	 */
	bool (*settings)(void *store, struct settings *ret);
};

struct store *store__open(const struct store_ops *ops, const struct store_spec *spec);
void store__close(struct store *s); /* accepts NULL */
struct response store__execute(struct store *s, const struct request *rq, int64_t deadline_ns);
struct response store__poll(struct store *s, int64_t deadline_ns, struct poll_result *ret);
struct response store__list(struct store *s, int64_t deadline_ns, struct values *ret);

/* Timeout for the `session` program of a custom system to become ready. */
#define SESSION_START_NS (30 * NS_PER_S)

/* Run the `setup` of a custom system in the namespace @netns_fd. Takes up to 30 s. */
int custom__setup(const struct store_spec *spec, int netns_fd, struct error *err);

#endif
