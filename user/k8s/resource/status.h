/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * status.h: computes an object's status: this node's entry, and the phase and conditions of the
 * whole object, for which all agents get the same result. It does no I/O and reads no clock.
 */
#ifndef CHAOS_K8S_RESOURCE_STATUS_H
#define CHAOS_K8S_RESOURCE_STATUS_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The merge patch from @have (may be NULL) to @want, which has no nulls; {} if they are equal. */
json_t *status__diff(const json_t *have, const json_t *want);

enum { STATUS_MESSAGE_MAX = 1024 };

/*
 * A message for a status: @before and @s concatenated, and truncated at a character boundary to
 * @max bytes (at most STATUS_MESSAGE_MAX). Bytes that are not UTF-8 become question marks.
 */
json_t *status__message(size_t max, const char *before, const char *s);

enum node_phase {
	NODE_WAITING, /* no child: no local pod, or the limit of children is reached */
	NODE_ARMED,
	NODE_RUNNING,
	NODE_PAUSED,
	NODE_DONE,
	NODE_FAILED,
	NODE_REFUSED,
	NODE_INTERRUPTED, /* its agent has exited; the next one continues */
};
extern const char *const node_phases[];

/* status.nodes[NODE].killed, for a PodChaos that kills. */
enum node_kill {
	NODE_KILL_NONE, /* it had no selected pod before the start */
	NODE_KILL_DUE,
	NODE_KILL_DONE,
};

struct node_status_input {
	enum node_phase phase;
	const char *agent; /* its pod; may be NULL */
	const char *uid;   /* of the object; may be NULL */
	/* Why it is in this phase: a CamelCase word and a sentence. Both may be NULL. */
	const char *reason, *message;
	unsigned int segments;	     /* children that were started so far */
	int64_t start_at_ns, now_ns; /* CLOCK_REALTIME */
	const json_t *members;	     /* members.json; may be NULL */
	const json_t *live;	     /* the state file of the last child; may be NULL */
	bool ended;		     /* there is no child, and none will start */
	const json_t *report;	     /* for the other nodes (run/coordination.h); may be NULL */
	bool undeleted; /* the deletion of a pod that @live lists is outstanding, or has failed */
	enum node_kill kill;
	bool clock_known;
	int64_t clock_lo_ns, clock_hi_ns; /* bounds on our clock minus the API server's */
	size_t chunks;			  /* of the record, once it is uploaded */
	uint64_t bytes;
};

/* True if @key is true for @instance in the child's state file @live. */
bool status__instance_flag(const json_t *live, const char *instance, const char *key);

/* True if the state file @live has a fault that has affected processes, and none that has failed. */
bool status__has_hit_processes(const json_t *live);

/* status.nodes[NODE] */
json_t *status__node(const struct node_status_input *f);

/* Returns the reports (run/coordination.h) of the nodes of the run @obj, as a new reference. */
json_t *status__reports(const json_t *obj);

/* What an agent knows about a run, in addition to the object. */
struct object_status_input {
	const char *refused; /* why it is refused, or NULL */
	const char *pending; /* what it waits for before it starts, or NULL */
	const char *step;    /* the current step of a Workflow, or NULL */
	bool chaosmesh;	     /* also write the conditions of Chaos Mesh */
	bool stop, paused;
	bool aborted;		/* the stop is a user's abort of a Workflow */
	bool selected;		/* coordinate__is_selected() */
	const json_t *nodes;	/* {NODE: true} for nodes with selected pods; NULL: not known */
	int64_t nodes_since_ns; /* when @nodes changed last */
	int64_t stop_seen_ns;	/* CLOCK_REALTIME; 0: no stop seen yet */
	int64_t start_at_ns;	/* 0: none yet */
	int64_t end_ns;		/* 0: until it is stopped */
	int64_t settle_ns;	/* the final reads extend STATUS_GIVE_UP_NS by this */
	int64_t now_ns;		/* CLOCK_REALTIME */
};

/* How long after the end to wait for a node. This includes the time that the collector takes. */
#define STATUS_GIVE_UP_NS (45LL * 1000000000)

/* After the selection, a node must write its status within this time, and then be ready. */
#define STATUS_RESPONSE_NS (10LL * 1000000000)
#define STATUS_READY_NS (60LL * 1000000000)
/*
 * An active node renews status.nodes.NODE.seenAt this often. After STATUS_UNRESPONSIVE_NS without a
 * renewal, other agents report that the node does not confirm its faults.
 */
#define STATUS_HEARTBEAT_NS (15LL * 1000000000)
#define STATUS_UNRESPONSIVE_NS (45LL * 1000000000)

/* @node is an entry of status.nodes, and @now_ns is by the clock of the API server. */
bool status__is_unresponsive(const json_t *node, int64_t now_ns);

/*
 * Until when (CLOCK_REALTIME, ns) to wait for @nodes: 0 if all are ready, INT64_MAX if none is.
 * @ret_missing gets a status for each node that has not responded.
 */
int64_t status__ready_at(const json_t *obj, const json_t *nodes, json_t *ret_missing);
/* True if @node, an entry of status.nodes, was written by another agent in its absence. */
bool status__is_missing(const json_t *node);

/* The merge patch for the status of the whole object, which is empty if it is up to date. */
json_t *status__object(const json_t *obj, const struct object_status_input *f);

/* True for the terminal phases Finished, Failed and Stopped. */
bool status__is_final(const char *phase);
bool status__is_over(const json_t *obj);
/* True if a node has a record, but there is no verdict and no report yet. */
bool status__awaits_verdict(const json_t *obj);
/* True for a PodChaos that kills. */
bool status__is_kill(const json_t *obj);

#endif
