/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * selector.h: a selector is a query that the user wrote for processes, containers, pods, namespaces
 * or networks. struct selector_query is the part that is looked up on the host, and struct selector
 * adds ports and the source position. Pure: inject/discover does the lookup, and
 * spec/parser/selector.c parses the YAML syntax.
 */
#ifndef CHAOS_SELECTOR_H
#define CHAOS_SELECTOR_H

#include "spec/options/ports.h"
#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <string.h>

enum selector_kind {
	SELECTOR_PROCESS, /* the sockets of processes */
	SELECTOR_CGROUP,
	SELECTOR_UNIT,
	SELECTOR_CONTAINER,
	SELECTOR_PODS,
	SELECTOR_NETNS,	    /* a network namespace: name in /run/netns, path or pid */
	SELECTOR_CIDR,	    /* an address range, local or remote */
	SELECTOR_INTERFACE, /* a network device */
	/* These two are not looked up on the host, so a struct selector_query never has them. */
	SELECTOR_NODE, /* a lab node, by name */
	SELECTOR_HOST, /* a DNS name */
};

/* A Kubernetes label selector requirement. A pod without the label satisfies NOT_IN. */
enum label_operator { OPERATOR_IN, OPERATOR_NOT_IN, OPERATOR_EXISTS, OPERATOR_DOES_NOT_EXIST };
extern const char *const label_operator_names[4];

struct label_requirement {
	char *key;
	enum label_operator op;
	char **values;
	size_t n_values;
};

/*
 * How many of the matching pods are selected. They are sampled once, so pods that start later are
 * not included.
 */
enum pick_mode {
	PICK_ALL, /* all, also those that start later */
	PICK_ONE,
	PICK_FIXED,	     /* value pods, or all if there are fewer */
	PICK_FIXED_PERCENT,  /* value % of them, rounded up */
	PICK_RANDOM_PERCENT, /* a seeded random 1 to value %, rounded up */
};
extern const char *const pick_modes[5];

struct pod_pick {
	enum pick_mode mode;
	unsigned int value;
};

/* The supported field selectors, and the pod phases. */
enum pod_field { FIELD_NAME, FIELD_NAMESPACE, FIELD_NODE, FIELD_PHASE, FIELD_IP };
extern const char *const pod_field_names[5];
extern const char *const pod_phase_names[5];

/* A query owns all its strings; selector_query__reset() frees them. */
struct selector_query {
	enum selector_kind kind;

	/* SELECTOR_PROCESS: all criteria that are set must match. */
	pid_t pid;  /* 0: any */
	char *comm; /* exact */
	char *exe;  /* exact path, or the basename if it has no '/' */
	char *args; /* glob over the arguments joined by spaces */
	char *user; /* name or number */
	bool tree;  /* and all descendants */

	/* SELECTOR_CGROUP: excludes descendant cgroups. */
	bool exact;

	/* SELECTOR_CONTAINER: @name is an ID prefix, not a name. */
	bool by_id;

	/*
	 * Depends on the kind:
	 *   CGROUP     path
	 *   UNIT       name or glob; the suffix defaults to .service
	 *   CONTAINER  name, or else an ID prefix
	 *   NETNS      name, path or pid
	 *   INTERFACE  device name
	 *   PODS       pod name or podman pod ID; NULL: any
	 */
	char *name;
	char *netns; /* SELECTOR_INTERFACE: name, path or pid; NULL: the one chaos runs in */
	char *pod_namespace; /* SELECTOR_PODS, SELECTOR_CONTAINER: of its pod; NULL: any */
	char *pod;     /* SELECTOR_CONTAINER: name or podman id of its pod; NULL: any or none */
	char *node;    /* SELECTOR_PODS: only on this node; NULL: any */
	char **labels; /* SELECTOR_PODS: "key=value"; all must match */
	size_t n_labels;

	/* SELECTOR_PODS: in one of @namespaces, and one of @pods (NAMESPACE/NAME); empty: any. */
	char **namespaces;
	size_t n_namespaces;
	char **pods;
	size_t n_pods;
	struct label_requirement *expressions; /* all must match */
	size_t n_expressions;
	bool no_host_network; /* SELECTOR_PODS: excludes hostNetwork pods */
	char *device; /* SELECTOR_PODS: only packets on this device of the pods; NULL: all */
	/*
	 * SELECTOR_PODS: only the sockets of this container, given by name or by at least 12 digits
	 * of its ID. @comm restricts them further.
	 */
	char *container;
	struct pod_pick pick; /* SELECTOR_PODS */

	/*
	 * SELECTOR_PODS: criteria that only the API server can evaluate. All @annotations
	 * ("key=value") and @fields ("status.podIP=10.0.0.1") must match. The pod must be in one of
	 * @phases, and either on one of @nodes or on a node with all @node_labels.
	 */
	char **annotations, **nodes, **node_labels, **phases, **fields;
	size_t n_annotations, n_nodes, n_node_labels, n_phases, n_fields;

	/* SELECTOR_CIDR; no bit of @addr is set past @prefixlen. */
	uint8_t family, addr[16], prefixlen;

	struct selector_query *excludes; /* from `not:`; they cannot be nested */
	size_t n_excludes;
};

/*
 * Parses the command-line syntax, or returns -EINVAL with a message:
 *
 *   pid:N  tree:N  comm:NAME  exe:PATH  args:GLOB  user:NAME  cgroup:PATH  unit:NAME
 *   container:[[NS/]POD/]NAME  pod:[NS/]NAME  pods:NS  pods:[NS/]KEY=VALUE[,...]
 *   netns:NAME  cidr:ADDRESS[/LENGTH]  interface:[NETNS/]NAME
 */
int selector_query__parse(const char *text, struct selector_query *ret, struct error *err);
void selector_query__reset(struct selector_query *t);

/* The prefixes of that syntax, without the colon. */
extern const char *const selector_prefixes[];
extern const size_t n_selector_prefixes;

/* The criteria that a query can have. */
enum selector_key {
	SELECTOR_KEY_PID,
	SELECTOR_KEY_COMM,
	SELECTOR_KEY_EXE,
	SELECTOR_KEY_ARGS,
	SELECTOR_KEY_USER,
	SELECTOR_KEY_CGROUP,
	SELECTOR_KEY_UNIT,
	SELECTOR_KEY_CONTAINER,		/* a name, a glob, an ID prefix, or a label as KEY=VALUE */
	SELECTOR_KEY_CONTAINER_COMPOSE, /* PROJECT/SERVICE */
	SELECTOR_KEY_CONTAINER_ID,
	SELECTOR_KEY_CONTAINER_POD,
	SELECTOR_KEY_POD,
	SELECTOR_KEY_POD_NAMESPACE,
	SELECTOR_KEY_POD_NODE,
	SELECTOR_KEY_POD_LABEL,	     /* KEY=VALUE; appends */
	SELECTOR_KEY_POD_NAMESPACES, /* appends */
	SELECTOR_KEY_PODS,	     /* NAMESPACE/NAME; appends */
	SELECTOR_KEY_POD_DEVICE,
	SELECTOR_KEY_POD_CONTAINER,
	/* These five append: */
	SELECTOR_KEY_POD_ANNOTATION, /* KEY=VALUE */
	SELECTOR_KEY_POD_NODES,
	SELECTOR_KEY_POD_NODE_LABEL, /* KEY=VALUE */
	SELECTOR_KEY_POD_PHASE,
	SELECTOR_KEY_POD_FIELD, /* KEY=VALUE */
	SELECTOR_KEY_NETNS,
	SELECTOR_KEY_CIDR,
	SELECTOR_KEY_DEVICE,
	SELECTOR_KEY_DEVICE_NETNS,
	N_SELECTOR_KEYS,
};

/*
 * Validates @value and sets @key of @t to its canonical form, replacing the old value or appending
 * to a list. @t->kind does not change. Returns -EINVAL with a message.
 */
int selector_query__set(struct selector_query *t, enum selector_key key, const char *value,
			struct error *err);

/* Appends a label requirement and copies @values. Returns -EINVAL with a message. */
int selector_query__add_expression(struct selector_query *t, const char *key,
				   enum label_operator op, const char *const *values,
				   size_t n_values, struct error *err);

/* True if @labels, each "key=value", satisfy @x. */
bool label_requirement__matches(const struct label_requirement *x, const char *const *labels,
				size_t n_labels);

/*
 * To sample pods, sort them by rank and take the first count (at most @n). Both depend only on the
 * seed, @salt and the pod names, so all nodes that see the same pods select the same ones.
 */
size_t pod_pick__count(const struct pod_pick *p, size_t n, uint64_t seed, const char *salt);
uint64_t pod_pick__rank(uint64_t seed, const char *salt, const char *pod);

/* True if @t selects only some containers or processes of its pods. */
static inline bool selector_query__is_partial(const struct selector_query *t)
{
	return t->kind == SELECTOR_PODS && (t->container || t->comm);
}

/* True if the container is given as PROJECT/SERVICE. Names have no slash, and labels have a `=`. */
static inline bool selector_query__is_compose(const struct selector_query *t)
{
	return strchr(t->name, '/') && !strchr(t->name, '=');
}

/* A total order. Equal queries also have their excludes in the same order. */
int selector_query__compare(const struct selector_query *x, const struct selector_query *y);

/*
 * Formats @t in the command-line syntax: "comm:etcd user:postgres", "cgroup:/a (without subtree)",
 * "cidr:10.0.0.0/8 but not cidr:10.1.0.0/16". Returns @buf, truncated at a character boundary.
 */
const char *selector_query__describe(const struct selector_query *t, char *buf, size_t size);

/* --- selectors -------------------------------------------------------------------------------- */

struct selector {
	enum selector_kind kind;
	/*
	 * For messages: the name, path or network as the user wrote it. For processes and pods, the
	 * criteria: "comm:etcd user:postgres", "shop/app=web".
	 */
	char *value;
	char *netns; /* SELECTOR_INTERFACE only; NULL = the caller's namespace */
	/*
	 * The query for discover__match(), including the exclusions of `not:`. NULL for lab nodes,
	 * host names and interfaces of a lab node, which therefore cannot have `not:`.
	 */
	struct selector_query *query;
	char *ssh; /* the machine on which it is matched, as a destination of ssh(1); or NULL */
	bool whole_machine; /* `ssh` alone: the network namespace in which a login there starts */
	/* Restricts the selector to this protocol and to these local ports. */
	uint8_t proto; /* IPPROTO_*, 0 = any */
	struct port_list ports;
	struct pos pos;
	char *path; /* field path in an API object, e.g. "spec.endpoints.web"; or NULL */
};

/*
 * Parses a command-line selector: the syntax of selector_query__parse(), or host:NAME. It may end
 * with #PORT[,PORT...][/PROTO]; a literal # is written ##. Returns -EINVAL with a message.
 */
int selector__parse_short(const char *s, struct selector *ret, struct error *err);
/* Returns a result of selector__parse_short() as the mapping that means the same in a file. */
json_t *selector__json(const struct selector *s);
void selector__reset(struct selector *s); /* frees the members and zeroes the struct */

/* A total order. Returns 0 if both are the same apart from their position in the file. */
int selector__compare(const struct selector *a, const struct selector *b);

/* Returns e.g. "comm:etcd but not user:postgres, port 80 tcp" in @buf, truncated to @size. */
const char *selector__describe(const struct selector *s, char *buf, size_t size);

/*
 * Splits HOST:PORT, HOST#PORT or PORT. Returns the port, or 0 if there is none. The caller frees
 * @ret_host, which is the rest.
 */
uint16_t selector__split_port(const char *s, char **ret_host);
/* True if @host means this machine: "", "localhost" or a loopback address. */
bool selector__is_local(const char *host);

/* The machine of the selectors without `ssh`. No destination of ssh(1) has this name. */
#define MACHINE_LOCAL "this machine"
#define MACHINE_FORMS "HOST, USER@HOST or ssh://USER@HOST:PORT"

/* True if @s is one of MACHINE_FORMS, which neither ssh nor a shell takes for anything else. */
bool selector__is_machine(const char *s);
/* Makes @s, which has no kind yet, select its whole machine. */
void selector__set_whole_machine(struct selector *s);
/* The machine of @s. Addresses are the same everywhere, and have none. */
const char *selector__machine(const struct selector *s);

/* True if @s is a `host`, or a `cidr` with one address. */
bool selector__is_address(const struct selector *s);
/* True if @s is a valid DNS name. */
bool selector__is_host(const char *s);
/* Sets @s->value and @s->netns from @s->query. */
void selector__fill(struct selector *s);

#endif
