/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fault.h: the kinds that inject a fault: NetworkChaos, PodChaos, DNSChaos and HTTPChaos. Each has
 * one file, which defines its struct chaosmesh_kind_ops.
 */
#ifndef CHAOS_CHAOSMESH_FAULT_H
#define CHAOS_CHAOSMESH_FAULT_H

#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/selector.h"
#include "spec/chaosmesh/value.h"
#include "spec/faults/fault.h"
#include "spec/options/reader.h"
#include "lib/clock.h"

enum chaosmesh_action {
	ACTION_NETEM,
	ACTION_DELAY,
	ACTION_LOSS,
	ACTION_DUPLICATE,
	ACTION_CORRUPT,
	ACTION_PARTITION,
	ACTION_BANDWIDTH,
};

struct chaosmesh_external {
	char *addr; /* a.b.c.d/len or IPv6, without host bits; NULL: use host */
	char *host;
	uint16_t port; /* of the external side; 0: all */
	struct pos pos;
};

/* In percent, 0 to 100. */
struct chaosmesh_probability {
	const struct yaml_node *at; /* its node in the manifest; NULL if not given */
	double percent, correlation;
};

struct chaosmesh_delay {
	const struct yaml_node *at;
	int64_t latency_ns, jitter_ns;
	double correlation;
	struct chaosmesh_probability reorder;
	unsigned int gap; /* 0: not given */
};

struct chaosmesh_rate {
	const struct yaml_node *at;
	char *rate;		    /* in tc's units: "bps" is bytes per second */
	unsigned int limit, buffer; /* bytes; these and the next two are only for `bandwidth` */
	uint64_t peak_bits;	    /* per second; 0: none */
	unsigned int min_burst;	    /* bucket size for the peak rate, in bytes */
};

enum chaosmesh_kind { CHAOSMESH_NETWORK, CHAOSMESH_POD, CHAOSMESH_DNS, CHAOSMESH_HTTP };
#define CHAOSMESH_KINDS (CHAOSMESH_HTTP + 1)
extern const char *const chaosmesh_kinds[CHAOSMESH_KINDS];
/* The keys under which a Schedule or a template embeds the spec of each kind. */
extern const char *const chaosmesh_keys[CHAOSMESH_KINDS];
/* These keys as options, followed by the keys of unsupported kinds. */
#define CHAOSMESH_KIND_OPTIONS                                                   \
	OPTION("networkChaos", MANUAL, .sub = &chaosmesh_network_table),         \
		OPTION("podChaos", MANUAL, .sub = &chaosmesh_pod_table),         \
		OPTION("dnsChaos", MANUAL, .sub = &chaosmesh_dns_table),         \
		OPTION("httpChaos", MANUAL, .sub = &chaosmesh_http_table),       \
		OPTION("stressChaos", MANUAL), OPTION("ioChaos", MANUAL),        \
		OPTION("timeChaos", MANUAL), OPTION("kernelChaos", MANUAL),      \
		OPTION("jvmChaos", MANUAL), OPTION("blockChaos", MANUAL),        \
		OPTION("awsChaos", MANUAL), OPTION("azureChaos", MANUAL),        \
		OPTION("gcpChaos", MANUAL), OPTION("cloudStackVMChaos", MANUAL), \
		OPTION("physicalmachineChaos", MANUAL)

/* CEL rules: if the field @type names a kind, the spec of that kind must be present. */
#define CHAOSMESH_NEEDS(type, kind, key)                            \
	{                                                           \
		"self." type " != '" kind "' || has(self." key ")", \
			type " " kind " needs `" key "`"            \
	}
#define CHAOSMESH_KIND_RULES(type)                             \
	CHAOSMESH_NEEDS(type, "NetworkChaos", "networkChaos"), \
		CHAOSMESH_NEEDS(type, "PodChaos", "podChaos"), \
		CHAOSMESH_NEEDS(type, "DNSChaos", "dnsChaos"), \
		CHAOSMESH_NEEDS(type, "HTTPChaos", "httpChaos")

enum pod_action { POD_KILL, POD_FAILURE, POD_CONTAINER_KILL };

struct chaosmesh_pod {
	enum pod_action action;
	struct chaosmesh_strings containers;
	unsigned int grace_s;
};

struct chaosmesh_dns {
	enum { DNS_ERROR, DNS_RANDOM } action; /* answer with an error, or with a wrong address */
	struct chaosmesh_strings patterns;
};

struct chaosmesh_http {
	enum { HTTP_ON_REQUEST, HTTP_ON_RESPONSE } target;
	bool abort;
	int64_t delay_ns;
	uint16_t port; /* of the server, which is in the pod or is called by it */
	char *path, *method;
	char *header; /* "name:value" */
};

struct chaosmesh_fault {
	enum chaosmesh_kind kind;
	char *name, *ns;
	int64_t seed;		/* annotation netchaos.dev/seed; -1: none */
	int64_t run_ns;		/* annotation netchaos.dev/duration; 0: none */
	uint64_t max_endpoints; /* annotation netchaos.dev/max-endpoints; 0: none */
	struct pos seed_pos;
	enum chaosmesh_action action;
	struct chaosmesh_side source, target;
	enum direction direction;
	struct chaosmesh_external *externals;
	size_t n_externals;
	int64_t duration_ns; /* 0: until stopped */
	enum { PARTITION_DROPS, PARTITION_REJECTS } behavior;
	struct chaosmesh_delay delay;
	struct chaosmesh_probability loss, duplicate, corrupt;
	struct chaosmesh_rate rate, bandwidth;
	struct chaosmesh_pod pod;
	struct chaosmesh_dns dns;
	struct chaosmesh_http http;
	struct pos pos;
};

void chaosmesh_fault__reset(struct chaosmesh_fault *c);

/* The keys that the `spec` of every kind has. */
#define CHAOSMESH_COMMON_OPTIONS                                                                           \
	CHAOSMESH_SIDE_OPTIONS(offsetof(struct chaosmesh_fault, source)),                                  \
		FIELD("duration", CUSTOM, chaosmesh_fault, duration_ns,                                    \
		      .parse = chaosmesh__read_duration, CHAOSMESH_DURATION_SCHEMA,                        \
		      .help = "Duration of the fault. By default, it lasts until the object is deleted."), \
		OPTION("remoteCluster", CUSTOM, .parse = chaosmesh__read_remote_cluster,                   \
		       .choices = chaosmesh_empty_choice, .help = "Not supported; must be empty.")

/* In Chaos Mesh 1, the schedule was part of the fault itself. */
#define CHAOSMESH_SCHEDULER_OPTION \
	OPTION("scheduler", UNSUPPORTED, .forms = FORM_MAP, .alternative = "the kind Schedule")

#define CHAOSMESH_COMMON_RULES CHAOSMESH_SIDE_RULES, CHAOSMESH_DURATION_RULE("duration")

/* Only pod-kill needs no network; see check_phases() in k8s/resource/object.c. */
/* clang-format off */
#define CHAOSMESH_PHASES_RULE \
	{CEL_GET("action", "''") " == 'pod-kill' || ([self] + (type(" CEL_GET("target", "0") ") == map ? [self.target] : []))" \
	 ".all(s, [s.selector.?podPhaseSelectors.orValue([])].all(l, size(l) == 0 || l.exists(p, !(p in ['Succeeded', 'Failed']))))", \
	 "`podPhaseSelectors`: terminated pods have no network; expected Running"}
/* A CEL list with the fault of the Schedule @s, unless that is a kill, whose duration is ignored. */
#define CHAOSMESH_LASTING_FAULTS(s) \
	"['networkChaos', 'podChaos', 'dnsChaos', 'httpChaos'].filter(k, k.lowerAscii() == " s ".type.lowerAscii())" \
	".map(k, " s "[k]).filter(f, !f.?action.orValue('').endsWith('-kill'))"
/* clang-format on */

/* The duration of a kill. The signal is immediate, but its effects need time to be observed. */
#define CHAOSMESH_KILL_NS (5 * NS_PER_S)

/* The endpoints of one object. From the second object on, the names end in -2, -3 and so on. */
struct chaosmesh_endpoint_names {
	char source[24], target[24], external[24];
};

struct chaosmesh_kind_ops {
	const struct option_table *table;
	/* Checks the fields of the spec @n against each other, as Chaos Mesh does. Optional. */
	void (*validate)(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c);
	/* Rejects valid objects that chaos cannot run. Optional. */
	void (*check_supported)(struct reader *r, const struct chaosmesh_fault *c);
	/* Adds the faults, and the endpoints other than @n->source. */
	void (*emit)(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		     const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t);
};

extern const struct chaosmesh_kind_ops chaosmesh_network_ops, chaosmesh_pod_ops, chaosmesh_dns_ops,
	chaosmesh_http_ops;

/* Parses and checks the `spec` of an object of @kind. */
void chaosmesh_fault__read(struct reader *r, const struct yaml_node *n, enum chaosmesh_kind kind,
			   struct chaosmesh_fault *c);
/* Returns the enum chaosmesh_kind for @name, or -1. */
int chaosmesh__find_kind(const char *name);
/* Parses the `type` of a Schedule into an int, which is -1 after an error. */
void chaosmesh__read_type(struct reader *r, const struct yaml_node *n, void *type);
/* True for pod-kill and container-kill, which act once. */
bool chaosmesh_fault__is_kill(const struct chaosmesh_fault *c);
/* The duration of the fault in ns, or 0 if it lasts until it is stopped. */
int64_t chaosmesh_fault__duration(const struct chaosmesh_fault *c);
/* Adds the endpoints and faults of @c, or reports that there are too many. */
void chaosmesh_fault__emit(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			   const struct chaosmesh_timing *t);

#endif
