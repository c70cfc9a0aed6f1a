/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * role.h: the driver interface for role probes, which query a node for its role (leader, follower,
 * candidate). Drivers run in the probe's process, inside the network namespace of the node; see
 * observe/probe.h.
 */
#ifndef CHAOS_SYSTEMS_ROLE_H
#define CHAOS_SYSTEMS_ROLE_H

#include "lib/error.h"
#include "systems/cause.h"
#include "systems/custom/description.h"
#include "systems/purpose.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The pointers are borrowed until the probe has started; its process then has its own copy. */
struct probe_config {
	const char *resource, *system, *node;
	int netns_fd;		 /* borrowed for the life of the probe */
	const char *ip;		 /* address of the node to query */
	const char *host;	 /* the DNS name of @ip, for TLS; or NULL */
	bool outside;		 /* the node is only an address, so its loopback is not ours */
	uint16_t port;		 /* 0 = the system's default */
	const char *master_name; /* sentinel */
	const char *account;	 /* nats; NULL: the only one */
	const char *vip;	 /* vrrp */
	const struct custom_system *custom; /* with its templates expanded for this node */
	int64_t every_ns;
	uint64_t memory_max; /* as in struct worker_job */

	/* Options that only some systems need. NULL = the system's default, or none. */
	const char *url; /* http://HOST:PORT in place of @ip and @port */
	struct tls_options tls;
	const char *token_file; /* file with a bearer token (Kubernetes) or an ACL token (Consul) */
	const char *token;	/* the token itself, instead of a file */
	const char *user, *password, *database;
	const char *identity;	/* the system's own name for this node; lease, kafka */
	const char *lease;	/* NAMESPACE/NAME */
	unsigned int slot;	/* redis-cluster: the node that serves this slot is the leader */
	const char *topic;	/* the leader is that of this data, not of the cluster */
	unsigned int partition; /* of @topic */

	/*
	 * For health probes (health_probe_ops), whose sample is an error if the response is not the
	 * expected one. @lookup returns the values of template variables. The probe runs from
	 * @from_ns to @until_ns (CLOCK_MONOTONIC), or until @successes consecutive successes (0: no
	 * such limit). With @once, it also stops after @failures consecutive failures.
	 */
	const struct custom_exchange *exchange;
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
	int64_t timeout_ns, from_ns, until_ns;
	unsigned int successes, failures;
	bool once;
	uint16_t local_port, n_local_ports; /* see http__bind_ports(); 0: any port */
	enum probe_purpose purpose;
	/*
	 * With @settles, the probe stops by itself once its result is final: not before
	 * @earliest_ns, not with a wrong result before @due_ns, and when it has not changed for
	 * @quiet_ns. Without a response, it gives up after @unresponsive_ns.
	 */
	bool settles;
	bool keep_probing; /* after it has settled, until all invariants have */
	int64_t earliest_ns, due_ns, quiet_ns, unresponsive_ns;
};

enum probe_role {
	PROBE_NONE,
	PROBE_FOLLOWER,
	PROBE_CANDIDATE,
	PROBE_LEADER,
	PROBE_ERROR,
};
extern const char *const probe_role_names[];

struct sample {
	/* start and end of the exchange, or of the attempt that failed */
	int64_t send_ns, recv_ns;
	enum probe_role role;
	enum cause cause; /* only for PROBE_ERROR */
	int status;	  /* of the HTTP response to a health probe or a custom one; 0 = none */
	bool unmatched;	  /* no pattern of a custom system has matched the response */
	int64_t age_ns;	  /* of the data in that response at @send_ns, if it is known; or 0 */
	bool claim;
	int64_t epoch; /* -1 = none */
	/* The number of all replicas and of in-sync ones, counting the leader; 0, 0 = not known. */
	unsigned int replicas, in_sync;
	char leader[72]; /* "" = none; large enough for an IPv6 address and port */
	char detail[72]; /* "" = none; Redis: replication id */
	char error[160]; /* only for PROBE_ERROR */
	uint64_t hash;	 /* of a whole response that did not match `ok`; else 0 */
};

/* Turn @s into an error sample with the given message. */
void sample__fail(struct sample *s, enum cause cause, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The server responded, but not with its role. */
#define sample__error(s, ...) sample__fail((s), CAUSE_ERROR_RESPONSE, __VA_ARGS__)
/* Turn @s into an error sample that describes the negative errno @r. */
void sample__errno(struct sample *s, int r);

/* The first member of each driver's probe state. */
struct role_probe {
	const struct role_ops *ops;
	const struct probe_config *config; /* ip, port, master_name and vip are always set */
};

struct role_ops {
	const char *help;    /* one or two sentences that define the leader and the epoch */
	uint16_t port;	     /* default */
	uint16_t topic_port; /* the default with a `topic`, if it is another one */
	const char *options; /* the keys of a role probe that this driver uses, as "port url" */
	const char *needs;   /* the one of these keys that is required, or NULL */
	const char *needs_meaning; /* its meaning, for the error message */
	/*
	 * The probe queries the data server itself, so if it gets no response, neither do clients.
	 */
	bool queries_server;
	/* One leader may follow another in the same epoch. Otherwise epochs are terms, as in Raft. */
	bool shares_epochs;
	/* The system whose servers have these roles, if they are not those of its own store. */
	const char *database;
	bool only_monitors; /* it reports who leads another service, and never leads itself */
	/* Its packets are captured as well, as for VRRP; see observe/traffic/vrrp_monitor.h. */
	bool captures_packets;
	/* The header that carries a token, as "X-Consul-Token: "; NULL if there is none. */
	const char *token_header;
	bool native_auth; /* the driver logs in by itself, not by HTTP basic authentication */
	size_t size;	  /* of the driver's probe state */
	/* Initialize the zeroed members after struct role_probe. May be NULL. */
	int (*open)(void *state, struct error *err);
	/*
	 * Take one sample before @deadline_ns. On entry @s is zeroed, except that send_ns is the
	 * current time and epoch is -1. If recv_ns is still 0 on return, the caller sets it to the
	 * current time.
	 */
	void (*query)(void *state, int64_t deadline_ns, struct sample *s);
	void (*close)(void *state); /* the caller frees @state; may be NULL */
};

/* Create the probe state of a driver. @c must outlive @ret. */
int role__open(const struct role_ops *ops, const struct probe_config *c, struct role_probe **ret,
	       struct error *err);
void role__close(struct role_probe *r);

/* The driver of health probes, which sends probe_config.exchange. */
extern const struct role_ops health_probe_ops;

/* Return the timeout of one sample, in ns: min(1 s, max(100 ms, 10 * @every_ns)). */
int64_t probe__timeout_ns(int64_t every_ns);

#endif
