/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * selector.h: a selector describes which processes, containers, pods, namespaces or networks the
 * user means. This room is pure: it does not look at the machine. inject/discover/discover.h finds
 * what a selector matches.
 */
#ifndef CHAOS_SELECTOR_H
#define CHAOS_SELECTOR_H

#include "spec/options/ports.h"
#include "lib/error.h"

#include <stdbool.h>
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

/* A condition on one label. IN and NOT_IN have values; a pod without the label meets NOT_IN. */
enum label_operator { OPERATOR_IN, OPERATOR_NOT_IN, OPERATOR_EXISTS, OPERATOR_DOES_NOT_EXIST };
extern const char *const label_operator_names[4];

struct label_requirement {
	char *key;
	enum label_operator op;
	char **values;
	size_t n_values;
};

/*
 * How many of the matching pods are chosen. The choice is made once: pods that start later are not
 * in it.
 */
enum pick_mode {
	PICK_ALL, /* all, also those that start later */
	PICK_ONE,
	PICK_FIXED,	     /* value pods, or all if there are fewer */
	PICK_FIXED_PERCENT,  /* value % of them, rounded up */
	PICK_RANDOM_PERCENT, /* 1 to value %, random, from the seed, rounded up */
};
extern const char *const pick_modes[5];

struct pod_pick {
	enum pick_mode mode;
	unsigned int value;
};

/* What a field selector may name; phases of a pod. */
enum pod_field { FIELD_NAME, FIELD_NAMESPACE, FIELD_NODE, FIELD_PHASE, FIELD_IP };
extern const char *const pod_field_names[5];
extern const char *const pod_phase_names[5];

/* The selector owns all its strings; selector_query__reset() frees them. */
struct selector_query {
	enum selector_kind kind;

	/* SELECTOR_PROCESS: all that is set must hold. */
	pid_t pid;  /* 0: any */
	char *comm; /* exact */
	char *exe;  /* path, exact; without a '/' the last component */
	char *args; /* glob over the arguments joined by blanks */
	char *user; /* name or number */
	bool tree;  /* and all descendants */

	/* SELECTOR_CGROUP: a path, with all below it unless @exact. */
	bool exact;

	/* SELECTOR_CONTAINER: @name is the beginning of an id, not a name. */
	bool by_id;

	/*
	 * SELECTOR_CGROUP: path. SELECTOR_UNIT: name, without a suffix a .service; may be a glob.
	 * SELECTOR_CONTAINER: name, else the beginning of an id. SELECTOR_NETNS: name, path or pid.
	 * SELECTOR_INTERFACE: device name. SELECTOR_PODS: pod name, or podman pod id; NULL: any.
	 */
	char *name;
	char *netns; /* SELECTOR_INTERFACE: name, path or pid; NULL: the one chaos runs in */
	char *pod_namespace; /* SELECTOR_PODS, SELECTOR_CONTAINER: of its pod; NULL: any */
	char *pod;     /* SELECTOR_CONTAINER: name or podman id of its pod; NULL: any or none */
	char *node;    /* SELECTOR_PODS: only on the machine of this name; NULL: any */
	char **labels; /* SELECTOR_PODS: "key=value", all must hold */
	size_t n_labels;

	/* SELECTOR_PODS: in one of @namespaces, and one of @pods (NAMESPACE/NAME); empty: any. */
	char **namespaces;
	size_t n_namespaces;
	char **pods;
	size_t n_pods;
	struct label_requirement *expressions; /* all must hold */
	size_t n_expressions;
	bool no_host_network; /* SELECTOR_PODS: not those in the machine's own network namespace */
	char *device; /* SELECTOR_PODS: only packets on this device of the pods; NULL: all */
	/*
	 * SELECTOR_PODS: only the sockets of this container, by name or at least 12 digits of its
	 * id; and of @comm
	 */
	char *container;
	struct pod_pick pick; /* SELECTOR_PODS */

	/*
	 * SELECTOR_PODS, conditions that only the API server can check. @annotations: "key=value",
	 * all must hold. @nodes, @node_labels: the pod is on one of the nodes, or on a node with
	 * all the labels. @phases: it is in one of them. @fields: "status.podIP=10.0.0.1", all must
	 * hold.
	 */
	char **annotations, **nodes, **node_labels, **phases, **fields;
	size_t n_annotations, n_nodes, n_node_labels, n_phases, n_fields;

	/* SELECTOR_CIDR; no bit of @addr is set past @prefixlen. */
	uint8_t family, addr[16], prefixlen;

	struct selector_query
		*excludes; /* what matches one of these does not match; they have no excludes */
	size_t n_excludes;
};

/*
 * The short form: pid:N comm:NAME exe:PATH args:GLOB user:NAME tree:N cgroup:PATH unit:NAME
 * container:[[NS/]POD/]NAME pod:[NS/]NAME pods:NS pods:[NS/]KEY=VALUE[,...] netns:NAME
 * cidr:ADDRESS[/LENGTH] interface:[NETNS/]NAME. -EINVAL with a message.
 */
int selector_query__parse(const char *text, struct selector_query *ret, struct error *err);
void selector_query__reset(struct selector_query *t);

/* The kinds of the short form, without colons. */
extern const char *const selector_prefixes[];
extern const size_t n_selector_prefixes;

/* The conditions that a selector can have. */
enum selector_key {
	SELECTOR_KEY_PID,
	SELECTOR_KEY_COMM,
	SELECTOR_KEY_EXE,
	SELECTOR_KEY_ARGS,
	SELECTOR_KEY_USER,
	SELECTOR_KEY_CGROUP,
	SELECTOR_KEY_UNIT,
	SELECTOR_KEY_CONTAINER, /* a name, a glob, the beginning of an id, or KEY=VALUE: a label */
	SELECTOR_KEY_CONTAINER_COMPOSE, /* PROJECT/SERVICE */
	SELECTOR_KEY_CONTAINER_ID,
	SELECTOR_KEY_CONTAINER_POD,
	SELECTOR_KEY_POD,
	SELECTOR_KEY_POD_NAMESPACE,
	SELECTOR_KEY_POD_NODE,
	SELECTOR_KEY_POD_LABEL,	     /* KEY=VALUE; one more at each call */
	SELECTOR_KEY_POD_NAMESPACES, /* one more at each call */
	SELECTOR_KEY_PODS,	     /* NAMESPACE/NAME; one more at each call */
	SELECTOR_KEY_POD_DEVICE,
	SELECTOR_KEY_POD_CONTAINER,
	/* one more at each call: */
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
 * Check @value, and set @key of @t to its canonical form. This replaces the old value, or adds one
 * to a list. @t->kind does not change. -EINVAL with a message that says what was expected.
 */
int selector_query__set(struct selector_query *t, enum selector_key key, const char *value,
			struct error *err);

/* One more expression; @values are copied. -EINVAL with what was expected. */
int selector_query__add_expression(struct selector_query *t, const char *key,
				   enum label_operator op, const char *const *values,
				   size_t n_values, struct error *err);

/* Do the @labels, "key=value", meet @x? */
bool label_requirement__matches(const struct label_requirement *x, const char *const *labels,
				size_t n_labels);

/*
 * Count: how many of @n pods are chosen, at most @n. Rank: the pods are sorted by it, and the first
 * ones are chosen. Both depend only on the seed, @salt and the pods' names, so that all nodes that
 * see the same pods choose the same.
 */
size_t pod_pick__count(const struct pod_pick *p, size_t n, uint64_t seed, const char *salt);
uint64_t pod_pick__rank(uint64_t seed, const char *salt, const char *pod);

/* Does it choose only some processes of pods? */
static inline bool selector_query__is_partial(const struct selector_query *t)
{
	return t->kind == SELECTOR_PODS && (t->container || t->comm);
}

/* Is the container chosen by PROJECT/SERVICE? Names have no slash, and labels have a `=`. */
static inline bool selector_query__is_compose(const struct selector_query *t)
{
	return strchr(t->name, '/') && !strchr(t->name, '=');
}

/* A total order; 0: they are equal, also in the order of their excludes. */
int selector_query__compare(const struct selector_query *x, const struct selector_query *y);

/*
 * As text in the short form: "comm:etcd user:postgres", "cgroup:/a (not below)", "cidr:10.0.0.0/8
 * but not cidr:10.1.0.0/16". Writes @buf, cut after a whole character if @size is too small, and
 * returns it.
 */
const char *selector_query__describe(const struct selector_query *t, char *buf, size_t size);

/* --- selectors -------------------------------------------------------------------------------- */

struct selector {
	enum selector_kind kind;
	/*
	 * As the user wrote it, for messages: the name, path or network. For processes and pods,
	 * what they are chosen by: "comm:etcd user:postgres", "shop/app=web".
	 */
	char *value;
	char *netns; /* SELECTOR_INTERFACE only; NULL = the caller's namespace */
	/*
	 * What discover__match() looks for, with the excludes of `not:`. NULL for nodes, hosts, and
	 * an interface in the namespace of a lab node: these cannot have `not:`.
	 */
	struct selector_query *query;
	/* Only packets of this protocol, on these ports of the endpoint's own side. */
	uint8_t proto; /* IPPROTO_*, 0 = any */
	struct port_list ports;
	struct pos pos;
	char *path; /* the field in an API object, as "spec.endpoints.web"; else NULL */
};

/*
 * Parse a selector of the command line: one of selector_query__parse(), or host:NAME. It may end
 * with #PORT[,PORT...][/PROTO]; a # in the value is written ##. Returns -EINVAL with a message.
 */
int selector__parse_short(const char *s, struct selector *ret, struct error *err);
void selector__reset(struct selector *s); /* free what it owns and zero it */

/* A total order. 0: both choose the same packets in the same words, whatever their positions. */
int selector__compare(const struct selector *a, const struct selector *b);

/* "comm:etcd but not user:postgres, port 80,8000-8100 tcp". Writes @buf, cut at @size. */
const char *selector__describe(const struct selector *s, char *buf, size_t size);

/* Is @s a DNS name? */
bool selector__is_host(const char *s);
/* Set @s->value and @s->netns from @s->target. */
void selector__fill(struct selector *s);

#endif
