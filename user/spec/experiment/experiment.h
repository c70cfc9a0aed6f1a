/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * experiment.h: a checked experiment with its defaults filled in. Pure: everything here comes from
 * the text of the file alone, never from this machine. Durations are in ns, points in time in ns of
 * run time. The experiment owns all strings.
 */
#ifndef CHAOS_EXPERIMENT_H
#define CHAOS_EXPERIMENT_H

#include "spec/experiment/steps.h"
#include "spec/faults/fault.h"
#include "systems/role.h"
#include "spec/selector/selector.h"
#include "lib/error.h"

struct option_table;

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A seed is written to JSON, and integers there and in Kubernetes are int64_t. */
#define EXPERIMENT_SEED_MAX ((uint64_t)INT64_MAX)

/* A name for the union of its selectors. Each lab node is an endpoint of the same name. */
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

struct lab_need {
	char *program;
	char *package; /* Debian package that has it */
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
	bool sh;	     /* run each by /bin/sh -c instead of splitting into words */
	char *user;	     /* owner of its commands, files and directory; NULL = the caller */
	uint64_t disk_bytes; /* of a file system of its own at ${dir}/disk; 0: none */
	struct ready ready;
	struct lab_need *needs;
	size_t n_needs;
	struct pos pos;
};

/* --- observation ------------------------------------------------------------------------------ */

/* What a probe of `observe: probes:` asks. The answer is good or bad; it tells no role. */
struct health_probe {
	struct custom_exchange exchange;
	int64_t at_ns, for_ns; /* when it is asked; for_ns 0: to the end of the run */
	char *step; /* it is asked while this step lasts; NULL: @at_ns and @for_ns say when */
};

struct probe_spec {
	char *resource;
	char *system; /* a name from systems/system.h, or the name of a custom_system */
	char **endpoints;
	size_t n_endpoints;
	struct probe_config config;	/* the options; url and identity are templates */
	char *password_ref, *token_ref; /* "SECRET/KEY" of Secrets that have them */
	struct health_probe health;	/* of `probes`, where @resource is the name */
	struct pos pos;
};

/* True if @w is one of `probes`. These have no system and no leader. */
static inline bool probe_spec__is_health(const struct probe_spec *w)
{
	return w->health.exchange.text;
}

enum load_mode {
	LOAD_OPEN,  /* operations start at a fixed rate, even if earlier ones have not ended */
	LOAD_CLOSED /* each client waits after each operation, then does the next */
};

enum retry_policy {
	RETRY_NONE,
	RETRY_IMMEDIATE,
	RETRY_FIXED,	   /* delay_ns */
	RETRY_EXPONENTIAL, /* min(cap_ns, base_ns * 2^k) after attempt k = 0, 1, ... */
	RETRY_FULL_JITTER, /* uniform from 0 to the exponential delay */
};
#define RETRY_POLICIES (RETRY_FULL_JITTER + 1)
extern const char *const retry_policies[RETRY_POLICIES + 1]; /* NULL at the end */

/* When an operation that failed is tried again. */
struct retry {
	enum retry_policy policy;
	int64_t delay_ns;	 /* default 1 s */
	int64_t base_ns, cap_ns; /* defaults 100 ms and 10 s */
	unsigned int attempts;	 /* for one operation, including the first; default 10 */
	double budget;		 /* retries are at most this share of operations; 0: none */
};

struct http_header {
	char *name, *value;
};

/* The request of an HTTP client. Texts are templates, also with ${key}. */
struct http_workload {
	char *url, *method, *body; /* method: default GET, with a body POST; body may be NULL */
	struct http_header *headers;
	size_t n_headers;
	unsigned int status_lo, status_hi; /* inclusive range that is a success; default 200..399 */
	unsigned int keys;		   /* ${key} is 0 to keys - 1; default 1 */
	double zipf;			   /* exponent of the keys' popularity; 0: uniform */
};

struct workload {
	char *name;
	char *system; /* as in probe_spec */
	struct workload_login login;
	char *check; /* set | register | cas | counter | queue | lock | none */
	char **endpoints;
	size_t n_endpoints;
	char *resource; /* lock: endpoint whose server the holders write to; NULL: none */
	bool fenced;	/* that server refuses a token lower than one it has seen */
	char *target;	/* endpoint whose server all clients use; NULL: each uses its own */
	uint16_t port;
	unsigned int clients; /* total; client i runs inside endpoint i mod n */
	enum load_mode mode;
	double rate_per_s;    /* LOAD_OPEN: of all clients together */
	unsigned int poisson; /* LOAD_OPEN: 1: arrivals are random instead of even */
	int64_t think_ns;     /* LOAD_CLOSED: mean, exponential; default 1 s */
	double reads; /* fraction of operations that read, [0,1), default 0.1; register, cas: 0.5 */
	int64_t timeout_ns; /* of one attempt, default 1 s */
	struct retry retry;
	bool ordered; /* queue: values must come out in the order they were pushed */
	unsigned int
		/* 1: a new connection for each attempt; 0: each client keeps one */
		connection_per_attempt;
	struct http_workload http;
	struct pos pos;
};

struct expectation {
	char *text;
	struct pos pos;
	bool quoted; /* quoted in the file: the text begins one column after @pos */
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
	char *file;	   /* as given, for messages */
	uint64_t seed;
	bool seed_generated; /* the file had no seed, so one was drawn */
	int64_t duration_ns;
	/* `duration: until-stopped`: faults are always on, and duration_ns is only a limit. */
	bool until_stopped;
	bool allow_host; /* also by --allow-host: the caller's own namespace may be a target */
	unsigned int max_endpoints; /* 0 = no bound */

	bool has_lab;
	struct lab_node *nodes;
	size_t n_nodes;
	struct endpoint *endpoints; /* lab nodes first, then the named ones */
	size_t n_endpoints;
	struct experiment_step *steps; /* none: all times are known before the run */
	size_t n_steps;
	struct fault *faults;
	size_t n_faults;
	struct custom_system *systems;
	size_t n_systems;
	int64_t traffic_bin_ns; /* default 100 ms, 10 ms ... 10 s */
	struct capture_options capture;
	struct probe_spec *roles;
	size_t n_roles;
	struct probe_spec *probes; /* a probe without endpoints runs where chaos runs */
	size_t n_probes;
	struct workload *workloads;
	size_t n_workloads;
	struct expectation *expect;
	size_t n_expect;
	struct expectation *allow; /* default checks that may fail, as split_brain */
	size_t n_allow;
	struct expectation *guards; /* if one of them holds, the run ends */
	size_t n_guards;

	char **system_files; /* as messages name them */
	size_t n_system_files;
	/* The file as YAML, with seed, name and included systems. Running it repeats the run. */
	char *resolved;
	char *recorded; /* the same for the record, without passwords; NULL: there are none */
};

/*
 * Reads a file that the experiment names (`systems: FILE`). Returns 0 and @ret_text, which the
 * caller frees; or a negative errno, with the reason but without the path in @err.
 */
struct experiment_source {
	int (*read)(const char *path, void *arg, char **ret_text, size_t *ret_len,
		    struct error *err);
	void *arg;
};

/*
 * Parse @text (@len bytes; YAML 1.2 or JSON), which messages call @file. @draw_seed is used when
 * the file has no seed. On failure returns -EINVAL, and @err holds all errors, one a line, as
 * "file:line:col: what; expected ...; did you mean `x`?". Input may be hostile.
 */
int experiment__parse(const char *file, const char *text, size_t len, uint64_t draw_seed,
		      struct experiment **ret, struct error *err);

/*
 * Password or token @i whose value is not in the file. Returns where to store the value, as a
 * string from malloc(). @ret_ref says where to read it: "SECRET/KEY" in a cluster, "file:PATH" or
 * "env:NAME" on this machine. NULL: there are no more.
 */
char **experiment__secret(const struct experiment *e, size_t i, const char **ret_ref);

/* Where an experiment will run. This decides what it may contain. */
enum experiment_scope {
	EXPERIMENT_LOCAL,   /* on this machine alone */
	EXPERIMENT_CLUSTER, /* in a cluster: the API server knows the pods */
	/*
	 * One node's part of a run in a cluster. The text is `resolved` of the whole experiment;
	 * members.json says which pods are meant.
	 */
	EXPERIMENT_AGENT,
};

/*
 * Finds the members that @t selects now: {"NAME": selector as in the file}, a new reference.
 * Returns a negative errno with a message on failure, also if there is only one member.
 */
typedef int experiment_members_fn(const struct selector_query *t, json_t **ret, struct error *err);

struct experiment_mode {
	enum experiment_scope scope;
	/* For an API object: errors name the field, as "spec.faults[0].at", not the line. */
	bool paths;
	/* EXPERIMENT_CLUSTER: */
	const char *ns;			/* namespace of the object, and of pods that name none */
	experiment_members_fn *members; /* EXPERIMENT_LOCAL: members cannot be named without it */
};

/* @source and @mode may be NULL: no files, EXPERIMENT_LOCAL. */
int experiment__parse_as(const char *file, const char *text, size_t len, uint64_t draw_seed,
			 const struct experiment_source *source, const struct experiment_mode *mode,
			 struct experiment **ret, struct error *err);

/* All keys of an experiment file, and of its `spec` alone. */
extern const struct option_table experiment_table, spec_table;
/* The same for the kinds of Chaos Mesh. */
extern const struct option_table chaosmesh_network_table, chaosmesh_schedule_table,
	chaosmesh_workflow_table;

#define EXPERIMENT_MAX_BYTES (1024 * 1024) /* including the files that it names */
#define EXPERIMENT_MAX_FILES 16

/*
 * Read and parse @path (at most 1 MiB) and the files that it names. Returns -ENOENT etc. with a
 * message when a file cannot be read.
 */
int experiment__load(const char *path, uint64_t draw_seed, const struct experiment_mode *mode,
		     struct experiment **ret, struct error *err);

void experiment__free(struct experiment *e);
static inline void cleanup_experiment(struct experiment **e)
{
	experiment__free(*e);
}

const struct endpoint *experiment__endpoint(const struct experiment *e, const char *name);

#endif
