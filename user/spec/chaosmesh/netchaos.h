/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * netchaos.h: reads a NetworkChaos, PodChaos, DNSChaos or HTTPChaos of Chaos Mesh
 * (chaos-mesh.org/v1alpha1) into a struct, and turns that into faults of an experiment. Reading
 * accepts all valid objects. What one machine cannot know or do is refused later, by
 * netchaos__check(). Pure.
 */
#ifndef CHAOS_NETCHAOS_H
#define CHAOS_NETCHAOS_H

#include "spec/experiment/parse.h"

enum netchaos_action {
	NETCHAOS_NETEM,
	NETCHAOS_DELAY,
	NETCHAOS_LOSS,
	NETCHAOS_DUPLICATE,
	NETCHAOS_CORRUPT,
	NETCHAOS_PARTITION,
	NETCHAOS_BANDWIDTH,
};
#define NETCHAOS_ACTIONS (NETCHAOS_BANDWIDTH + 1)
extern const char *const netchaos_actions[NETCHAOS_ACTIONS + 1]; /* NULL at the end */

extern const struct option_table netchaos_selector_table;

/* A time as Go writes it. */
#define NETCHAOS_TIME "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"

struct netchaos_texts {
	char **v;
	size_t n;
	struct pos pos;
};

/* `selector`, `mode` and `value` of the object or of its target. */
struct netchaos_peer {
	const struct yaml_node *at;	  /* NULL: not given; so in the other parts below */
	const struct yaml_node *selector; /* some of its parts are used as they are */
	struct selector_query pods;	  /* namespaces, names, device, pick */
	struct netchaos_texts nodes;
};
/* The value of @key in the selector. NULL: it has none, or an empty one. */
struct yaml_node *netchaos__part(const struct netchaos_peer *p, const char *key);

struct netchaos_external {
	char *addr; /* a.b.c.d/len or IPv6, without host bits; NULL: use host */
	char *host;
	uint16_t port; /* of the external side; 0: all */
	struct pos pos;
};

/* In percent, 0 to 100. */
struct netchaos_chance {
	const struct yaml_node *at;
	double percent, correlation;
};

struct netchaos_delay {
	const struct yaml_node *at;
	int64_t latency_ns, jitter_ns;
	double correlation;
	struct netchaos_chance reorder;
	unsigned int gap; /* 0: not given */
};

struct netchaos_rate {
	const struct yaml_node *at;
	char *rate;		    /* as tc writes it: "bps" means bytes a second */
	unsigned int limit, buffer; /* bytes; these and the next two: only for bandwidth */
	uint64_t peak_bits;	    /* a second; 0: none */
	unsigned int min_burst;	    /* bytes that may pass at once in spite of the peak rate */
};

/* The kinds of faults. */
enum mesh_kind { MESH_NETWORK, MESH_POD, MESH_DNS, MESH_HTTP };
#define MESH_KINDS (MESH_HTTP + 1)
extern const char *const mesh_kinds[MESH_KINDS];
/* The keys under which a Schedule or a template has the spec of each kind. */
extern const char *const mesh_keys[MESH_KINDS];
/* These keys for a table of options, and the keys of unsupported kinds. */
#define MESH_KEYS                                                           \
	OPTION("networkChaos", MANUAL, .sub = &chaosmesh_network_table),    \
		OPTION("podChaos", MANUAL), OPTION("dnsChaos", MANUAL),     \
		OPTION("httpChaos", MANUAL), OPTION("stressChaos", MANUAL), \
		OPTION("ioChaos", MANUAL), OPTION("timeChaos", MANUAL),     \
		OPTION("kernelChaos", MANUAL), OPTION("jvmChaos", MANUAL),  \
		OPTION("blockChaos", MANUAL), OPTION("awsChaos", MANUAL),   \
		OPTION("azureChaos", MANUAL), OPTION("gcpChaos", MANUAL),   \
		OPTION("cloudStackVMChaos", MANUAL), OPTION("physicalmachineChaos", MANUAL)

enum pod_action { POD_KILL, POD_FAILURE, POD_CONTAINER_KILL };

struct pod_chaos {
	enum pod_action action;
	struct netchaos_texts containers;
	unsigned int grace_s;
};

struct dns_chaos {
	enum { DNS_ERROR, DNS_RANDOM } action; /* the answer: an error, or a wrong address */
	struct netchaos_texts patterns;
};

struct http_chaos {
	bool abort;
	int64_t delay_ns;
	uint16_t port; /* of the server in the pod */
	char *path, *method;
	char *header; /* "name:value" */
};

struct mesh_chaos {
	enum mesh_kind kind;
	char *name, *ns;
	int64_t seed;		/* annotation netchaos.dev/seed; -1: none */
	int64_t run_ns;		/* annotation netchaos.dev/duration; 0: none */
	uint64_t max_endpoints; /* annotation netchaos.dev/max-endpoints; 0: none */
	struct pos seed_pos;
	enum netchaos_action action;
	struct netchaos_peer source, target;
	enum direction direction;
	struct netchaos_external *externals;
	size_t n_externals;
	int64_t duration_ns; /* 0: until it is stopped */
	enum { PARTITION_DROPS, PARTITION_REJECTS } behavior;
	struct netchaos_delay delay;
	struct netchaos_chance loss, duplicate, corrupt;
	struct netchaos_rate rate, bandwidth;
	struct pod_chaos pod;
	struct dns_chaos dns;
	struct http_chaos http;
	struct pos pos;
};

void mesh_chaos__reset(struct mesh_chaos *c);

/* ---- netchaos_read.c: reads an object; errors are reported to @r ---- */

/* Read the `spec` of a NetworkChaos, also inside other objects. */
void netchaos__read_spec(struct reader *r, const struct yaml_node *n, struct mesh_chaos *c);
/*
 * The options that choose pods for the struct netchaos_peer at offset @to. Order matters: the
 * meaning of `value` depends on `mode`.
 */
#define MESH_PODS(to)                                                                            \
	OPTION("selector", CUSTOM, .offset = (to), .required = true,                             \
	       .parse = netchaos__read_selector, .sub = &netchaos_selector_table),               \
		OPTION("mode", ENUM,                                                             \
		       .offset = (to) + offsetof(struct netchaos_peer, pods.pick.mode),          \
		       .required = true, .words = pick_words,                                    \
		       .help = "How many of the selected pods."),                                \
		OPTION("value", CUSTOM,                                                          \
		       .offset = (to) + offsetof(struct netchaos_peer, pods.pick),               \
		       .parse = mesh_spec__value, .like = OPTION_TEXT, .pattern = "^[0-9]*$",    \
		       .help = "How many pods, or how many percent of them, for the last three " \
			       "modes.")
/* The keys that `spec` of each kind has, for a table of options of a struct mesh_chaos. */
#define MESH_SELECTION                                                                        \
	MESH_PODS(offsetof(struct mesh_chaos, source)),                                       \
		FIELD("duration", CUSTOM, mesh_chaos, duration_ns,                            \
		      .parse = netchaos__read_duration, .like = OPTION_TEXT,                  \
		      .pattern = NETCHAOS_TIME,                                               \
		      .help = "How long it lasts. Without it: until the object is deleted."), \
		OPTION("remoteCluster", CUSTOM, .parse = mesh_spec__remote,                   \
		       .words = mesh_no_words,                                                \
		       .help = "Another cluster cannot be reached from here.")
extern const char *const mesh_no_words[];
void mesh_spec__value(struct reader *r, const struct yaml_node *n, void *pick);
void mesh_spec__remote(struct reader *r, const struct yaml_node *n, void *obj);
/* Report an error if the mode needs a `value` but @n has none. */
void mesh_spec__check_value(struct reader *r, const struct yaml_node *n,
			    const struct netchaos_peer *p);
/* A Go duration above 0 into an int64_t. */
void netchaos__read_duration(struct reader *r, const struct yaml_node *n, void *ns);

/* netchaos_selector.c */
void netchaos__read_selector(struct reader *r, const struct yaml_node *n, void *peer);
/* Read a list of texts, or null, into a struct netchaos_texts. Messages call it `unit`. */
void netchaos__read_texts(struct reader *r, const struct yaml_node *n, void *texts);
/* Check that @n is a mapping of texts, or null. */
void netchaos__check_pairs(struct reader *r, const struct yaml_node *n, void *unused);
/* Read one item of `externalTargets` into a struct netchaos_external. */
void netchaos__read_external(struct reader *r, const struct yaml_node *n, void *external);

/* ---- chaosmesh_kinds.c ---- */

/* Read `spec` of an object of @kind, and check it as netchaos__check() does. */
void mesh__read(struct reader *r, const struct yaml_node *n, enum mesh_kind kind,
		struct mesh_chaos *c);
/* The kind called @name; -1: it is none of these. */
int mesh__kind(const char *name);
/* The type of a Schedule or a template into an int; -1 after an error was reported. */
void mesh__read_type(struct reader *r, const struct yaml_node *n, void *type);
/*
 * What an unsupported kind of Chaos Mesh does, for messages: "load on CPUs and memory". NULL:
 * @kind is not one of these.
 */
const char *mesh__unsupported(const char *kind);
/* How long the fault lasts, in ns. 0: until it is stopped. */
int64_t mesh__span(const struct mesh_chaos *c);

/* ---- netchaos_check.c ---- */

/* Report what cannot be done where the experiment will run. */
void netchaos__check(struct reader *r, const struct mesh_chaos *c);

/* ---- netchaos_emit.c: to an experiment ---- */

struct emission {
	struct reader *r;
	struct yaml *y;
	struct yaml_node *endpoints, *faults;
	struct yaml_node *probes, *guards; /* of StatusChecks */
	struct yaml_node *steps;	   /* of a Workflow whose times are not known */
	struct yaml_node *namespaces;	   /* in which faults select pods, once each */
	size_t n;			   /* objects added so far */
	int64_t end_ns;
	size_t n_endless; /* how many of these last until they are stopped */
	struct pos endless_pos;
	char skipped[128]; /* names of unsupported steps that were left out: "burn, fill" */
};

/* When a fault is on: from @at_ns on for @for_ns (0: to the end), every @every_ns (0: once). */
struct mesh_times {
	int64_t at_ns, for_ns, every_ns;
	unsigned int times; /* with every_ns; 0: to the end */
	const char *step;   /* @at_ns counts from the beginning of this step; NULL: of the run */
};
/* Add the endpoints and faults of @c, or report that there are too many. */
void netchaos__emit(struct emission *em, const struct mesh_chaos *c, const struct mesh_times *t);

/* ---- chaosmesh_check.c: a StatusCheck of a Workflow ---- */

struct mesh_check {
	enum { CHECK_CONTINUOUS, CHECK_SYNCHRONOUS } mode;
	int64_t duration_ns; /* 0: to the deadline of its step */
	unsigned int timeout_s, interval_s, failures, successes;
	char *url, *method, *body;	 /* method, body: or NULL */
	char status[12];		 /* "200..299" */
	const struct yaml_node *headers; /* or NULL */
	struct pos pos;
};
extern const struct option_table mesh_check_table;

void mesh_check__read(struct reader *r, const struct yaml_node *n, struct mesh_check *c);
void mesh_check__reset(struct mesh_check *c);
/* Add a probe called @name for the check. @aborts: the run ends if the check fails. */
void mesh_check__emit(struct emission *em, const struct mesh_check *c, const char *name,
		      bool aborts, const struct mesh_times *t);
/* Note the namespaces in which @c selects pods: the pod that sends the checks is chosen there. */
void mesh_check__note_pods(struct emission *em, const struct mesh_chaos *c);
/* Add the endpoint whose pod sends the checks. Call it after all other endpoints were added. */
void mesh_check__add_asker(struct emission *em);

/* ---- chaosmesh.c, chaosmesh_workflow.c: kinds ---- */

/* Is @root an object of Chaos Mesh? */
bool chaosmesh__is(const struct yaml_node *root);
/*
 * Turn all documents of @y, which are objects of Chaos Mesh, into the tree of one experiment, in
 * @y. NULL after an error was reported.
 */
struct yaml_node *chaosmesh__translate(struct reader *r, struct yaml *y);

/*
 * Add the faults of a Schedule, whose spec is @spec: from @t->at_ns on, for @t->for_ns (0: to the
 * end of the run). They have the name of @meta, and select pods in its namespace.
 */
void chaosmesh__schedule(struct reader *r, const struct yaml_node *spec,
			 const struct mesh_chaos *meta, struct emission *em,
			 const struct mesh_times *t);

/* Add `spec` of a Workflow. @meta has the values from its metadata. */
void chaosmesh__workflow(struct reader *r, const struct yaml_node *spec,
			 const struct mesh_chaos *meta, struct emission *em);

#endif
