/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * role.h: asks a system for the role of a node (who leads). All of it runs in the thread of the
 * probe, which is in the network namespace of the node; see observe/probe.h.
 */
#ifndef CHAOS_SYSTEMS_ROLE_H
#define CHAOS_SYSTEMS_ROLE_H

#include "lib/error.h"
#include "systems/description.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Borrowed until the probe has started; its process has a copy of everything. */
struct probe_config {
	const char *resource, *system, *node;
	int netns_fd;			    /* borrowed for the life of the probe */
	const char *ip;			    /* address of the node; the exchange goes there */
	uint16_t port;			    /* 0 = the system's default */
	const char *master_name;	    /* sentinel */
	const char *vip;		    /* vrrp */
	const struct custom_system *custom; /* with its templates expanded for this node */
	int64_t every_ns;

	/* Options that only some systems need. NULL = the system's default, or none. */
	const char *url;	/* http://HOST:PORT in place of @ip and @port */
	const char *ca_file;	/* certificates that https trusts */
	const char *token_file; /* file with a bearer token (Kubernetes) or an ACL token (Consul) */
	const char *token;	/* the same as text */
	const char *user, *password, *database;
	const char *identity; /* the system's own name for this node; lease, kafka */
	const char *lease;    /* NAMESPACE/NAME */
	unsigned int slot;    /* redis-cluster: the node that serves this slot leads */

	/*
	 * For a question that is not about the role (role_question): the sample is an error if the
	 * answer is not the expected one. @lookup returns the values for the templates. The
	 * question is asked from @from_ns to @until_ns (CLOCK_MONOTONIC), or until @successes good
	 * answers came in a row (0: no such limit). With @once, it ends after @failures bad answers
	 * in a row too.
	 */
	const struct custom_exchange *exchange;
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
	int64_t timeout_ns, from_ns, until_ns;
	unsigned int successes, failures;
	bool once;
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
	bool claim;
	int64_t epoch;	 /* -1 = none */
	char leader[72]; /* "" = none; has room for an IPv6 address and port */
	char detail[72]; /* "" = none; Redis: replication id */
	char error[160]; /* only for PROBE_ERROR */
};

/* Make @s an error. */
void sample__error(struct sample *s, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Make @s an error with a readable text for the negative errno @r. */
void sample__errno(struct sample *s, int r);

/* The state of each system's probe begins with this. */
struct role_probe {
	const struct role_ops *ops;
	const struct probe_config *config; /* ip, port, master_name and vip are always set */
};

struct role_ops {
	const char *help;	   /* who leads, and what the epoch is: one or two sentences */
	uint16_t port;		   /* default */
	const char *options;	   /* options of a role that this system uses, as "port url" */
	const char *needs;	   /* the one of them that is required, or NULL */
	const char *needs_meaning; /* its meaning, for the error message */
	/* The server itself answers: without an answer, clients get none either. */
	bool asks_server;
	/* VRRP: its packets are watched as well; see observe/traffic/vrrp_monitor.h */
	bool is_seen_on_wire;
	/* http_probe.h: the text before a token, as "X-Consul-Token: "; NULL: it needs none */
	const char *token_header;
	size_t size; /* of the state */
	/* Prepare the zeroed members after struct role_probe. May be NULL. */
	int (*open)(void *state, struct error *err);
	/*
	 * One exchange, which ends before @deadline_ns. @s is zeroed, except that send_ns is now
	 * and epoch is -1. If recv_ns is still 0 afterwards, the caller sets it to now.
	 */
	void (*ask)(void *state, int64_t deadline_ns, struct sample *s);
	void (*close)(void *state); /* the caller frees @state; may be NULL */
};

/* @c must live as long as @ret. */
int role__open(const struct role_ops *ops, const struct probe_config *c, struct role_probe **ret,
	       struct error *err);
void role__close(struct role_probe *r);

/* question.c: for probe_config.exchange. */
extern const struct role_ops role_question;

/* The timeout of one exchange: min(1 s, max(100 ms, 10 intervals)). */
int64_t probe__limit_ns(int64_t every_ns);

#endif
