/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * experiment.h: a validated experiment with its defaults filled in. Pure: it depends only on the
 * contents of the file, never on the host. Durations are in ns, and timestamps in ns since the
 * start of the run. The experiment owns all strings.
 */
#ifndef CHAOS_EXPERIMENT_H
#define CHAOS_EXPERIMENT_H

#include "spec/experiment/steps.h"
#include "spec/faults/fault.h"
#include "systems/consumer.h"
#include "systems/role.h"
#include "systems/settle.h"
#include "systems/topic.h"
#include "spec/selector/selector.h"
#include "lib/error.h"

struct option_table;

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* A seed is written to JSON, and integers there and in Kubernetes are int64_t. */
#define EXPERIMENT_SEED_MAX ((uint64_t)INT64_MAX)

/*
 * A name for the union of its selectors. Each lab node is an endpoint of the same name. An endpoint
 * without selectors stands for this machine: clients run there by default, and no fault selects it.
 */
struct endpoint {
	char *name;
	struct selector *selectors;
	size_t n_selectors;
	struct pos pos;
};

/* --- lab ------------------------------------------------------------------------------------ */

struct lab_file {
	char *name;	/* relative to ${dir}, no ".." */
	char *template; /* with ${...}; see template__expand() */
	struct pos pos;
};

struct lab_dependency {
	char *program;
	char *package; /* Debian package that provides it or, with a space in it, how to get it */
};

enum ready_kind { READY_NONE, READY_TCP, READY_HTTP, READY_COMMAND };

struct ready {
	enum ready_kind kind;
	uint16_t port;	   /* TCP */
	char *url;	   /* HTTP, template; 2xx is ready */
	char *command;	   /* COMMAND, template; exit 0 is ready */
	int64_t within_ns; /* default 10 s */
	struct pos pos;
};

struct lab_node {
	char *name;
	struct lab_file *files;
	size_t n_files;
	char **run; /* command lines, templates; started in order */
	size_t n_run;
	bool sh;	     /* run each with /bin/sh -c instead of splitting it into argv */
	char *user;	     /* owner of its commands, files and directory; NULL = the caller */
	uint64_t disk_bytes; /* size of its own file system at ${dir}/disk; 0: none */
	char **env;	     /* "NAME=VALUE", templates */
	size_t n_env;
	size_t *depends_on; /* indices of the nodes that must be ready first; no cycles */
	size_t n_depends_on;
	struct ready ready;
	struct lab_dependency *needs;
	size_t n_needs;
	struct pos pos;
};

/* --- observation ------------------------------------------------------------------------------ */

/* The request of a health probe (`observe.probes`). It succeeds or fails, and reports no role. */
struct health_probe_spec {
	struct custom_exchange exchange;
	int64_t at_ns, for_ns; /* when the probe runs; for_ns 0: until the end of the run */
	char *step;	       /* if set, it runs during this step instead */
	int64_t within_ns;     /* PURPOSE_WITHIN */
};

struct probe_spec {
	char *resource;
	char *system; /* a name from systems/system.h, or the name of a custom_system */
	char **endpoints;
	size_t n_endpoints;
	struct probe_config config;	 /* the options; url and identity are templates */
	char *password_ref, *token_ref;	 /* see experiment__secret() */
	struct health_probe_spec health; /* health probes only; @resource is then the name */
	struct pos pos;
};

/* True if @w is a health probe, not a role probe. It then has no system and no leader. */
static inline bool probe_spec__is_health(const struct probe_spec *w)
{
	return w->health.exchange.text;
}

enum load_mode {
	LOAD_OPEN,  /* open loop: operations start at a fixed rate, regardless of responses */
	LOAD_CLOSED /* closed loop: a client completes an operation, waits, and starts the next */
};

enum retry_policy {
	RETRY_NONE,
	RETRY_IMMEDIATE,
	RETRY_FIXED,	   /* delay_ns */
	RETRY_EXPONENTIAL, /* min(cap_ns, base_ns * 2^k) after attempt k = 0, 1, ... */
	RETRY_FULL_JITTER, /* uniform from 0 to the exponential delay */
};
#define RETRY_POLICIES (RETRY_FULL_JITTER + 1)
extern const char *const retry_policies[RETRY_POLICIES + 1]; /* NULL-terminated */

/* How failed operations are retried. */
struct retry {
	enum retry_policy policy;
	int64_t delay_ns;	 /* default 1 s */
	int64_t base_ns, cap_ns; /* defaults 100 ms and 10 s */
	unsigned int attempts;	 /* for one operation, including the first; default 10 */
	double budget;		 /* maximum ratio of retries to operations; 0: unlimited */
};

/* The request of an HTTP or gRPC client. Its strings are templates (systems/variables.h). */
struct http_workload {
	char *url, *method, *body; /* method: default GET, with a body POST; body may be NULL */
	struct http_options options;
	/*
	 * The statuses that are a success; default 200..399. For gRPC, gRPC statuses; default OK.
	 */
	struct statuses expected;
	char *ok;	   /* a pattern that the body must match; or NULL */
	bool grpc;	   /* @method is then SERVICE/METHOD */
	json_t *message;   /* see grpc__encode() */
	unsigned int keys; /* ${key} is 0 to keys - 1; default 1 */
	double zipf;	   /* exponent of the keys' popularity; 0: uniform */
};

/* @variable is written as in a request: "${key}". */
static inline bool http_workload__uses(const struct http_workload *h, const char *variable)
{
	bool found = strstr(h->url ?: "", variable) || strstr(h->body ?: "", variable);

	for (size_t i = 0; i < h->options.n_headers; i++)
		found |= strstr(h->options.headers[i].value ?: "", variable) != NULL;
	return found;
}

/* A workload that is the user's own program. */
struct command_workload {
	char *line; /* a template; NULL: the workload has the clients of chaos */
	bool sh;
	char *results; /* a glob pattern for files that it writes; or NULL */
};

struct workload {
	char *name;
	char *system; /* as in probe_spec */
	struct workload_login login;
	struct topic_options topic;
	char *check; /* set | register | cas | counter | queue | lock | session | bank | none */
	char **endpoints;
	size_t n_endpoints;
	char *resource;	 /* lock: endpoint of the server that the lock protects; or NULL */
	bool fenced;	 /* that server rejects a fencing token lower than one it has seen */
	char *read_from; /* endpoint whose server all clients read from; NULL: as for writes */
	char *target;	 /* endpoint whose server all clients use; NULL: each uses its own */
	uint16_t port;
	unsigned int clients;	  /* total; client i runs inside endpoint i mod n */
	unsigned int max_clients; /* LOAD_OPEN: clients are added up to this total */
	bool max_clients_given;	  /* false: it is the default */
	enum load_mode mode;
	double rate_per_s;    /* LOAD_OPEN: total over all clients */
	unsigned int poisson; /* LOAD_OPEN: 1 for Poisson arrivals, 0 for constant intervals */
	int64_t think_ns;     /* LOAD_CLOSED: mean, exponential; default 1 s */
	double reads; /* fraction of operations that read, [0,1), default 0.1; register, cas: 0.5 */
	bool no_sampling;   /* set: no further reads measure the staleness */
	int64_t timeout_ns; /* per attempt; default 1 s */
	struct retry retry;
	int64_t lease_ns; /* lock; 0: the default of the system */
	int64_t hold_ns;  /* lock: for how long a holder renews its lease before it releases it */
	unsigned int accounts, balance; /* bank: their number, and the initial balance of each */
	bool ordered;			/* queue: FIFO order is checked */
	/* 0: each client reuses its connection */
	unsigned int connection_per_attempt;
	struct http_workload http;
	struct command_workload command;
	struct consumer_options consumer;
	int64_t session_timeout_ns; /* 0: the default */
	int64_t at_ns, for_ns;	    /* when it runs; for_ns 0: until the end of the run */
	struct pos pos;
};

struct expectation {
	char *text;
	struct pos pos;
	bool quoted; /* the text then starts one column after @pos */
};

/* capture.pcapng of the run directory. */
struct capture_options {
	bool on;
	unsigned int snaplen; /* bytes kept of each packet; default 256, 64 ... 2048 */
	struct ramp max;      /* size limit of the file in bytes, both ends equal; default 64 MiB */
	char **endpoints;     /* capture at their devices; none: at all devices that have hooks */
	size_t n_endpoints;
};

struct experiment {
	char *name;
	char *description; /* metadata.description; may be NULL */
	char *cure;	   /* metadata.cure; NULL if there is none, or it is applied */
	char *source;	   /* the text of the file */
	char *file;	   /* as given, for messages */
	uint64_t seed;
	bool seed_generated; /* the file had no seed */
	int64_t duration_ns;
	/* `duration: until-stopped`: faults are always active; duration_ns is only a limit. */
	bool until_stopped;
	bool endless; /* a stop is its normal end; with `chaos inject`, also if its fault repeats */
	bool allow_host;  /* or --allow-host: faults may target the caller's own netns */
	bool gets_faults; /* `chaos explore` runs it with faults of its own choice */
	bool has_settle;  /* false: the run waits for the final state as long as necessary */
	int64_t settle_ns;
	unsigned int max_endpoints; /* 0 = no bound */

	bool has_ssh; /* some selectors are on other machines */
	/* With @has_ssh: the machine whose part this process runs, or NULL in the coordinator. */
	char *machine;

	bool has_lab;
	struct lab_node *nodes;
	size_t n_nodes;
	struct endpoint *endpoints; /* lab nodes first, then the named ones */
	size_t n_endpoints;
	struct experiment_step *steps; /* none if all times are known in advance */
	size_t n_steps;
	struct fault *faults;
	size_t n_faults;
	struct custom_system *systems;
	size_t n_systems;
	bool logs;		/* record the logs of the endpoints; default true */
	int64_t traffic_bin_ns; /* default 100 ms, 10 ms ... 10 s */
	struct capture_options capture;
	struct probe_spec *roles;
	size_t n_roles;
	struct probe_spec *probes; /* a probe without endpoints runs where chaos runs */
	size_t n_probes;
	size_t n_invariants; /* they are the last of @probes */
	struct workload *workloads;
	size_t n_workloads;
	struct expectation *expect;
	size_t n_expect;
	struct expectation *allow; /* default checks that may fail, e.g. split_brain */
	size_t n_allow;
	struct expectation *guards; /* the run is aborted if one of them becomes true */
	size_t n_guards;

	char **system_files; /* paths of the included files, for messages */
	size_t n_system_files;
	/* The file as YAML with seed, name and included systems. Running it reproduces the run. */
	char *resolved;
	char *recorded; /* the same for the run directory, without secrets; NULL if it is equal */

	int64_t warm_up_ns;	 /* `lab.warm_up`; 0 = the default */
	struct pos fraction_pos; /* of the first probability without a unit; line 0: none */
};

/*
 * Reads a file that the experiment includes (`systems: FILE`, `{file: FILE}`). Returns 0 and
 * @ret_text, which the caller frees, or a negative errno and a message that does not contain the
 * path.
 */
struct experiment_source {
	int (*read)(const char *path, void *arg, char **ret_text, size_t *ret_len,
		    struct error *err);
	void *arg;
};

/*
 * Parses @len bytes of YAML 1.2 or JSON. @file is the name for messages. @default_seed is used if
 * the file has no seed. On failure returns -EINVAL, and @err holds all errors, one per line, as
 * "file:line:col: what; expected ...; did you mean `x`?". The input may be hostile.
 */
int experiment__parse(const char *file, const char *text, size_t len, uint64_t default_seed,
		      struct experiment **ret, struct error *err);

/*
 * Iterates over the passwords, tokens, headers and certificates that are given by reference.
 * Returns where to store the value of number @i, as a string from malloc(), or NULL if there are no
 * more. @ret_ref is its source: "SECRET/KEY" in a cluster, otherwise as for secret__read().
 */
char **experiment__secret(const struct experiment *e, size_t i, const char **ret_ref);

/* Where an experiment will run, which determines what it may contain. */
enum experiment_scope {
	EXPERIMENT_LOCAL,   /* on this host only */
	EXPERIMENT_CLUSTER, /* in a cluster, where the API server resolves pods */
	/*
	 * One node's part of a cluster run. The input is `resolved` of the whole experiment, and
	 * members.json lists the selected pods.
	 */
	EXPERIMENT_AGENT,
};

/*
 * Returns the members that @t currently matches as a new reference to {"NAME": selector}. Fails
 * with a negative errno and a message, also if there is only one member.
 */
typedef int experiment_members_fn(const struct selector_query *t, json_t **ret, struct error *err);

struct experiment_mode {
	enum experiment_scope scope;
	/* For an API object: locate errors by field path ("spec.faults[0].at"), not by line. */
	bool paths;
	/* "NAME=VALUE" for variables of `vars`, NULL-terminated; may be NULL. The last one wins. */
	const char *const *set;
	bool gets_faults; /* as in struct experiment */
	/* EXPERIMENT_CLUSTER: */
	const char *ns;			/* namespace of the object, and the default for pods */
	experiment_members_fn *members; /* EXPERIMENT_LOCAL: needed to expand members */
};

/* @source may be NULL to disallow included files, and @mode for EXPERIMENT_LOCAL. */
int experiment__parse_as(const char *file, const char *text, size_t len, uint64_t default_seed,
			 const struct experiment_source *source, const struct experiment_mode *mode,
			 struct experiment **ret, struct error *err);

/*
 * Expands the `vars` and short selectors of the tree @y as experiment__parse_as() does, for a
 * caller that passes the tree on. @set is experiment_mode.set. Returns -EINVAL with all errors.
 */
struct yaml;
int experiment__expand(const char *file, struct yaml *y, const char *const *set, struct error *err);

/* All keys of an experiment file, and of its `spec` alone. */
extern const struct option_table experiment_table, spec_table;

#define EXPERIMENT_MAX_BYTES (1024 * 1024) /* including the included files */
#define EXPERIMENT_MAX_FILES 16

/*
 * Reads and parses @path (at most 1 MiB) and the files that it includes. Returns -ENOENT etc. with
 * a message if a file cannot be read.
 */
int experiment__load(const char *path, uint64_t default_seed, const struct experiment_mode *mode,
		     struct experiment **ret, struct error *err);

void experiment__free(struct experiment *e);
static inline void cleanup_experiment(struct experiment **e)
{
	experiment__free(*e);
}

/*
 * How long a server that does not respond is tried at the end: as long as the longest fault, from
 * SETTLE_UNRESPONSIVE_NS to SETTLE_MAX_NS. TCP doubles its retransmission timeout (RFC 6298, 5.5),
 * so a connection can stay silent after a fault for as long as the fault has lasted.
 */
int64_t experiment__unresponsive_ns(const struct experiment *e);

/* The longest time for which invariant @w is evaluated after the clients have stopped. */
int64_t probe_spec__settle_ns(const struct experiment *e, const struct probe_spec *w);

const struct endpoint *experiment__endpoint(const struct experiment *e, const char *name);
/* Returns the entry of `systems` with this @name, which may be NULL, or NULL. */
const struct custom_system *experiment__system(const struct experiment *e, const char *name);

/* Returns true if @name is among the @n names @v. */
bool names__contain(char *const *v, size_t n, const char *name);

/* True if @text refers to the endpoint @name, as ${NAME.ip}, as the host of a URL, or as `host`. */
bool endpoint__is_named_in(const char *name, const char *text);

/* True if the endpoint is one server that is known only by its address or DNS name. */
bool endpoint__is_address(const struct endpoint *ep);

/* --- machines --------------------------------------------------------------------------------- */

/* True if this process only coordinates the machines of @e. */
static inline bool experiment__is_coordinated(const struct experiment *e)
{
	return e->has_ssh && !e->machine;
}

/* True if @e selects nothing outside of its lab, so that its runs cannot affect each other. */
bool experiment__is_self_contained(const struct experiment *e);

/* True if this process resolves @s. Addresses are resolved everywhere, even by the coordinator. */
bool experiment__is_here(const struct experiment *e, const struct selector *s);
/* True if this process runs the probes and clients that have no namespace of their own. */
bool experiment__is_local(const struct experiment *e);
/* True if this process, which is no coordinator, runs probes or clients of these @n endpoints. */
bool experiment__observes_here(const struct experiment *e, char *const *endpoints, size_t n);
/* False if only other machines use the address of endpoint number @endpoint, which has a `host`. */
bool experiment__needs_address(const struct experiment *e, size_t endpoint);
/*
 * Lists the machines that have a part in @e, with MACHINE_LOCAL last if anything runs or is
 * selected there. The caller frees the list, whose names are borrowed.
 */
const char **experiment__machines(const struct experiment *e, size_t *ret_n);

#endif
