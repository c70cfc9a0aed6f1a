/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * description.h: a custom system, which the user describes under `systems:`. Its strings are
 * templates (lib/str/template.h). The templates of a workload can also use the variables of
 * systems/variables.h.
 */
#ifndef CHAOS_SYSTEMS_DESCRIPTION_H
#define CHAOS_SYSTEMS_DESCRIPTION_H

#include "lib/error.h"
#include "systems/settings.h"
#include "systems/transport/http_options.h"

#include <stddef.h>
#include <stdint.h>

enum custom_via {
	VIA_COMMAND, /* one process for each operation */
	VIA_HTTP,
	VIA_SEND, /* a request on the client's persistent session or connection */
	VIA_SQL,  /* only for health probes */
};

enum custom_pattern {
	/* Patterns, in the order in which they are tried. */
	CUSTOM_NOT_LEADER, /* a follower has refused the operation */
	CUSTOM_UNKNOWN,	   /* the operation may have taken effect */
	CUSTOM_FAIL,	   /* the operation certainly did not take effect */
	CUSTOM_NONE,	   /* a read or pop succeeded and found no value */
	CUSTOM_OK,
	CUSTOM_VALUE, /* extracts the values; by default the first group of `ok` does */
	CUSTOM_PATTERNS
};
extern const char *const custom_pattern_names[CUSTOM_PATTERNS];

#define HEARTBEAT_OFF (-1)
#define HEARTBEAT_MAX_S 65535 /* the limit of AMQP */

/* The credentials of a client. A member is NULL if the file does not set it. */
struct workload_login {
	struct settings session;    /* SQL: variables that each session sets */
	unsigned int wait_replicas; /* redis: those that must acknowledge a write */
	unsigned int slot;	    /* redis-cluster: the hash slot of all keys */
	char *sasl_mechanism;	    /* kafka */
	char *user, *password, *database;
	char *password_ref;   /* "SECRET/KEY": where a Kubernetes Secret has the password */
	char *isolation;      /* SQL and kafka: as "read_committed" */
	char *queue_type;     /* rabbitmq: classic | quorum */
	int64_t heartbeat_ns; /* rabbitmq: 0: that of the server; HEARTBEAT_OFF */
	char *consistency;    /* of reads: one of store_ops.consistency */
	/* The session of a lock in Consul. Zero selects the default of the server. */
	int64_t lock_delay_ns;
	bool no_health_checks;
};

/* The server to which a probe sends its query. */
struct sql_server {
	char *system;  /* postgres | mysql */
	char *host;    /* a template; NULL: ${ip} */
	uint16_t port; /* 0: the system's default */
	struct workload_login login;
};

struct custom_exchange {
	const char *check;  /* "set" ...: static */
	const char *action; /* "add" ...: static */
	/* The variables that its check needs in the request: static, or NULL. */
	const char *needs[2];
	enum custom_via via;
	char *text; /* the command line, URL or request, with C escapes unresolved */
	bool sh;    /* VIA_COMMAND: run it with /bin/sh -c instead of splitting it into argv */
	char *method, *body;
	struct http_options http;
	struct sql_server sql;
	char *comparison; /* health probes: for the numbers in the response, as "== 0"; or NULL */
	char *missing_targets; /* PromQL: the URL of a query for those that the result lacks; or NULL */
	bool no_value;	       /* the operation returns no value, or no pattern captures one */
	bool ok_is_number;     /* the pattern `ok` stands for one number */
	bool ok_is_boolean; /* for true or false */
	bool has_statuses;  /* VIA_HTTP: @statuses are a success, not 200..299 */
	struct statuses statuses;
	char *patterns[CUSTOM_PATTERNS]; /* POSIX extended; NULL = none */
	/* What the clients have learned on a stream; see read_trailer(). */
	_Atomic int ok_responses;
	_Atomic bool none_follows_ok;
	struct pos pos;
};

struct custom_workload {
	char *setup;   /* command line, run once before the run; NULL = none */
	char *session; /* command line of a program that runs as long as its client; NULL = none */
	bool setup_sh, session_sh;
	uint16_t port; /* port of a connection that lives as long as its client; 0 = none */
	char *hello;   /* sent first in each session or connection */
	char *ready;   /* pattern of the line that says that the server is ready for operations */
	struct custom_exchange *exchanges;
	size_t n_exchanges;
	struct pos pos;
};

/* The exchange of @w for @action (NULL: any) of @check, or NULL. */
const struct custom_exchange *custom__find(const struct custom_workload *w, const char *check,
					   const char *action);
/*
 * The exchange that the clients of @w repeat without a check: `request`, or else the first one that
 * writes unconditionally. NULL if there is neither.
 */
const struct custom_exchange *custom__request(const struct custom_workload *w);
/* Return whether the request of @x contains @variable, such as "${key}". */
bool custom_exchange__sends(const struct custom_exchange *x, const char *variable);
/* Return whether the request or a pattern of @x does. */
bool custom_exchange__uses(const struct custom_exchange *x, const char *variable);
/* Return whether an operation of @check uses ${key}. Without it, a register has a single key. */
bool custom__has_keys(const struct custom_workload *w, const char *check);
/* Return whether @w has the pattern `not_leader`, so that no other error is the refusal of a follower. */
bool custom__names_refusals(const struct custom_workload *w);
/* Return whether the queue of @w must be drained to be read, for lack of a `list` exchange. */
bool custom__drains(const struct custom_workload *w);
/* Return whether the clients of @w execute commands, which decides their sandbox. */
bool custom__runs_commands(const struct custom_workload *w);
/* Return whether the clients of @w use the address of a named endpoint, as in ${n2.ip}. */
bool custom__uses_endpoint_addresses(const struct custom_workload *w);
void custom__free(struct custom_workload *w);
/* Like http_options__secret(). */
char **custom_exchange__secret(struct custom_exchange *x, size_t *i, const char **ret_ref);
void custom_exchange__reset(struct custom_exchange *x);

/* Apply @comparison, such as "<= 1.5", to @x. Returns 1 if it is true, 0 if not, or -EINVAL. */
int comparison__apply(const char *comparison, long double x);
/*
 * Return whether @text is a finite number, apart from blanks around it. Unlike a double, @ret holds
 * every 64-bit integer exactly.
 */
bool comparison__number(const char *text, long double *ret);

/* Resolve \n \r \t \\ \" \xHH in place. Returns false for any other escape, and for a NUL. */
bool custom__unescape(char *s);

/* How the role probe of a custom system queries a node. */
enum exchange_kind {
	EXCHANGE_COMMAND,
	EXCHANGE_HTTP,
	EXCHANGE_TCP,
	EXCHANGE_SESSION, /* the request is written to a long-running program */
};

struct custom_system {
	char *name;
	enum exchange_kind kind;
	char *command;	 /* template; for EXCHANGE_SESSION, the program */
	bool no_sh;	 /* run the command without a shell */
	char *url;	 /* template */
	uint16_t port;	 /* TCP */
	char *send;	 /* what to send by TCP or to the program, C escapes already resolved */
	char *leader_re; /* POSIX extended; a match is a claim of leadership */
	/* the roles to try if leader_re does not match; the first match counts; NULL = none */
	char *candidate_re, *follower_re;
	char *epoch_re; /* its first group is the epoch; NULL = none */
	bool has_probe; /* has the fields above; else the system is for workloads only */
	struct custom_workload *workload; /* NULL = the system is for role probes only */
	struct pos pos;
};

#endif
