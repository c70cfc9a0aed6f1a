/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * status.h: computes an object's status: the part of this node, and the phase and conditions of the
 * whole object, for which all agents get the same result. JSON in, JSON out; no I/O and no clock.
 */
#ifndef CHAOS_AGENT_STATUS_H
#define CHAOS_AGENT_STATUS_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The merge patch from @have (may be NULL) to @want, which has no nulls. {}: they are equal. */
json_t *status__diff(const json_t *have, const json_t *want);

enum { STATUS_MESSAGE_MAX = 1024 };

/*
 * A message for a status: @before and @s together, cut at @most bytes (1024 at most) between
 * characters. Bytes that are not UTF-8 become question marks.
 */
json_t *status__message(size_t most, const char *before, const char *s);

enum node_phase {
	NODE_WAITING, /* no child: no pod here, or no room for one more */
	NODE_ARMED,
	NODE_RUNNING,
	NODE_PAUSED,
	NODE_DONE,
	NODE_FAILED,
	NODE_REFUSED,
	NODE_INTERRUPTED, /* its agent has ended; the next one continues */
};
extern const char *const node_phases[];

struct node_facts {
	enum node_phase phase;
	const char *agent; /* its pod; may be NULL */
	const char *uid;   /* of the object; may be NULL */
	/* Why it is in this phase: one word, and a sentence; may be NULL. */
	const char *reason, *message;
	unsigned int segments;	     /* children that were started so far */
	int64_t start_at_ns, now_ns; /* CLOCK_REALTIME */
	const json_t *members;	     /* members.json; may be NULL */
	const json_t *live;	     /* live.json of the last child; may be NULL */
	bool ended;		     /* no child is there, and none will be */
	bool clock_known;
	int64_t clock_lo_ns, clock_hi_ns; /* our clock minus the API server's is between them */
	size_t chunks;			  /* of the record, once it is in the API */
	uint64_t bytes;
};

/* Is @key true for @place in the state file @live of a child? */
bool status__place_is(const json_t *live, const char *place, const char *key);

/* status.nodes[NODE] */
json_t *status__node(const struct node_facts *f);

/* What an agent knows about a run, in addition to the object. */
struct object_facts {
	const char *refused; /* why it is refused; NULL: it is accepted */
	const char *pending; /* what it waits for before it starts; NULL: nothing */
	const char *step;    /* what a Workflow does now; NULL: nothing */
	bool chaosmesh;	     /* also write the conditions of Chaos Mesh */
	bool stop, paused;
	bool begun;		/* coordinate__has_begun() */
	const json_t *nodes;	/* {NODE: true} for nodes with selected pods; NULL: not known */
	int64_t nodes_since_ns; /* when @nodes changed last */
	int64_t stop_seen_ns;	/* CLOCK_REALTIME; 0: no stop seen yet */
	int64_t start_at_ns;	/* 0: none yet */
	int64_t end_ns;		/* 0: until it is stopped */
	int64_t now_ns;		/* CLOCK_REALTIME */
};

/* How long after the end a node may be silent. Includes the wait and work of the collector. */
#define STATUS_SILENT_NS (45LL * 1000000000)

/* After the selection, a node must write its status within this time, and then be ready. */
#define STATUS_ANSWER_NS (10LL * 1000000000)
#define STATUS_READY_NS (60LL * 1000000000)
/*
 * An active node renews status.nodes.NODE.seenAt this often. After STATUS_LOST_NS without it,
 * others report that the node does not confirm its faults.
 */
#define STATUS_BEAT_NS (15LL * 1000000000)
#define STATUS_LOST_NS (45LL * 1000000000)

/*
 * Until when (CLOCK_REALTIME, ns) to wait for @nodes. 0: all are ready; INT64_MAX: none is.
 * @ret_missing gets a status for each node that has not answered.
 */
int64_t status__ready_at(const json_t *obj, const json_t *nodes, json_t *ret_missing);
/* Was @node, an entry of status.nodes, written by another agent, since it did not answer? */
bool status__is_missing(const json_t *node);

/* The merge patch for the status of the whole object. An empty object: it is up to date. */
json_t *status__object(const json_t *obj, const struct object_facts *f);

/* True for the phases Finished, Failed and Stopped: nothing happens any more. */
bool status__is_final(const char *phase);
bool status__is_over(const json_t *obj);

#endif
