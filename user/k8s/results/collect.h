/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collect.h: builds one report from the records of all nodes. Each agent that takes part in a run
 * has a collector for it, but only one of them does the work:
 *   1. It waits until all nodes have finished their part, or until 30 s after the end of the run.
 *   2. It acquires a lease in status.collector {node, since, renewed}, with a merge patch that is
 *      conditional on the resourceVersion. Nodes try in the order of their names. The lease is
 *      renewed every 20 s; after 60 s without a renewal, another node takes over.
 *   3. It fetches the records chunk by chunk (record.h), merges them, and renders the report in
 *      another process.
 *   4. It writes the Result NAME-chaos with summary.json, junit.xml and report.html.gz, as far as
 *      they fit into 1 MiB.
 *   5. It writes status.verdict and a short status.summary. The collectors of all nodes are then
 *      done.
 * If a node has or had selected pods but its record is missing, the report lists it under
 * `missing`, and no expectation passes. Nothing here blocks. All requests and clocks go through
 * api_ops.
 */
#ifndef CHAOS_K8S_RESULTS_COLLECT_H
#define CHAOS_K8S_RESULTS_COLLECT_H

#include "k8s/client/api_call.h"
#include "k8s/resource/object.h"

#include <jansson.h>
#include <stdint.h>

#define COLLECT_WAIT_NS (30LL * 1000000000)  /* after the end, for unresponsive nodes */
#define COLLECT_LEASE_NS (60LL * 1000000000) /* a lease expires after this */
#define COLLECT_RENEW_NS (20LL * 1000000000)
#define COLLECT_RENDER_NS (600LL * 1000000000)		 /* the timeout of rendering */
#define COLLECT_RESULT_BYTES ((size_t)(1 << 20) - 16384) /* all values of a Result together */

/* All members are borrowed, except @dir, which is copied. */
struct collect_config {
	const char *node; /* this node */
	/*
	 * A directory for this run only. It is emptied first, and the report stays in it. If it is
	 * inside the directory that record__pack() reads, its name must start with a dot.
	 */
	const char *dir;
	const struct run_kind_info *kind; /* of the object */
	const struct api_ops *ops;
	void *arg;
};

struct collector;

/*
 * @obj is the run's object, with uid, name and namespace. Takes ownership of @expected, which is
 * {NODE: true} for the nodes with selected pods. If one of them reports nothing, it is listed as
 * missing.
 */
struct collector *collector__new(const struct collect_config *c, const json_t *obj,
				 json_t *expected);
/* Cancels its requests and the rendering. Accepts NULL. */
void collector__free(struct collector *c);

/* Update the cached object. An older version, or another object of that name, is ignored. */
void collector__put(struct collector *c, const json_t *obj);
/*
 * Set the time at which the run ends on all nodes (CLOCK_REALTIME, ns); INT64_MAX if that is not
 * known yet.
 */
void collector__set_end(struct collector *c, int64_t end_ns);
/* The bytes that rendering may allocate; at first there is no limit. With 0, it waits. */
void collector__set_memory(struct collector *c, uint64_t bytes);

/* Call this after collector__put() and kube__wait(), and at the time that it returns. */
int64_t collector__step(struct collector *c);
/* A descriptor to poll for POLLIN before collector__step(), or -1. Accepts NULL. */
int collector__fd(const struct collector *c);
/* True if any node has written the verdict, or if the object was deleted. */
bool collector__done(const struct collector *c);

/* --- functions that also work without a collector --------------------------------------------- */

/* DIR/NODE/SEGMENT/events.jsonl of the nodes in @records are the input. @node is this node. */
struct collect_render {
	const char *dir, *node;
	const json_t *records, *missing; /* from collect__check() */
	uint64_t memory;		 /* bytes that the job may allocate; 0: no limit */
};

/*
 * A job_fn. Its argument is a struct collect_render. Returns {"verdict", "summary": the short
 * summary, "data": {name: text}, "binary": {name: base64}}, or {"error": message}. Afterwards the
 * directory has the merged events.jsonl and the rendered files, but not the records of the nodes.
 */
json_t *collect__render(void *render, int progress_fd);

/* --- pure functions --------------------------------------------------------------------------- */

enum collect_readiness { COLLECT_NOT_YET, COLLECT_READY, COLLECT_COMPLETE };

/*
 * Decide whether the records can be collected at @now_ns. @expected may be NULL. With
 * COLLECT_NOT_YET, @ret_at_ns is when to check again. With COLLECT_READY, the caller gets two new
 * arrays: @ret_records of {node, chunks, offset_ns, epsilon_ns} (the last two are null if the clock
 * is not known), and @ret_missing of {node, why}. The record of a node that is not Done also has
 * the message `failure`.
 */
enum collect_readiness collect__check(const json_t *obj, const json_t *expected, int64_t end_ns,
				      int64_t now_ns, int64_t *ret_at_ns, json_t **ret_records,
				      json_t **ret_missing);

/*
 * Derive status.summary from summary.json: split_brain.level, writes.acked and lost, herd.kind,
 * recovery.time_s, and at most ten expectations that did not pass (strings are truncated to 256
 * bytes). It contains no nulls, because a merge patch would remove those keys.
 */
json_t *collect__short_summary(const json_t *summary);

#endif
