/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collect.h: makes one report from the records of all nodes. Each agent that takes part in a run
 * has a collector for it, but only one of them does the work:
 *
 *   1. It waits until all nodes have ended their part, or 30 s after the run's end.
 *   2. It claims the work in status.collector {node, since, renewed}, by a merge patch with the
 *      object's version. The first node by name tries first. The claim is renewed every 20 s; after
 *      60 s without that, another node takes over.
 *   3. It fetches the records chunk by chunk (record.h), merges them, and renders the report in
 *      another process (job.h).
 *   4. It writes the Result NAME-chaos: summary.json, junit.xml, report.html.gz, as far as they fit
 *      into 1 MiB.
 *   5. It writes status.verdict and status.summary, a short summary. Then the collectors of all
 *      nodes are done.
 *
 * If a node has, or had, selected pods but its record is missing, the report names it (`missing`),
 * and no expectation passes. Nothing here blocks. All requests and clocks go through api_ops.
 */
#ifndef CHAOS_AGENT_COLLECT_H
#define CHAOS_AGENT_COLLECT_H

#include "k8s/client/api_call.h"
#include "k8s/resource/object.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#define COLLECT_WAIT_NS (30LL * 1000000000)	/* after the end, for silent nodes */
#define COLLECT_TAKEOVER_NS (60LL * 1000000000) /* then a claim is dead */
#define COLLECT_RENEW_NS (20LL * 1000000000)
#define COLLECT_RENDER_NS (600LL * 1000000000)	      /* rendering is stopped after this time */
#define COLLECT_MAP_BYTES ((size_t)(1 << 20) - 16384) /* all values of a Result together */

/* Borrowed, except @dir, which is copied. */
struct collect_config {
	const char *node; /* this node */
	/*
	 * A directory for this run only. It is emptied first, and the report stays in it. If it is
	 * inside the directory that record__pack() packs, its name must begin with a dot.
	 */
	const char *dir;
	const struct run_kind_info *kind; /* of the object */
	const struct api_ops *ops;
	void *arg;
};

struct collector;

/*
 * @obj: the run's object, with uid, name and namespace. @expected: {NODE: true} for the nodes with
 * selected pods; taken over. A node among them that reports nothing is listed as missing.
 */
struct collector *collector__new(const struct collect_config *c, const json_t *obj,
				 json_t *expected);
/* Cancels its requests and ends the rendering. @c may be NULL. */
void collector__free(struct collector *c);

void collector__put(struct collector *c, const json_t *obj);
/* When the run ends on all nodes (CLOCK_REALTIME, ns); INT64_MAX: not known yet. */
void collector__set_end(struct collector *c, int64_t end_ns);

/* Do what is due: after collector__put(), kube__wait(), and at the time that it returns. */
int64_t collector__step(struct collector *c);
/* Poll it for POLLIN, then call collector__step(). -1: there is none, or @c is NULL. */
int collector__fd(const struct collector *c);
/* The object has a verdict, written by any node; or the object is deleted. */
bool collector__done(const struct collector *c);

/* ---- parts that also work without a collector ---- */

/* DIR/NODE/SEGMENT/events.jsonl of the nodes in @have are the input. @node is this node. */
struct collect_render {
	const char *dir, *node;
	const json_t *have, *missing; /* as of collect__judge() */
};

/*
 * A job_fn. Its argument is a struct collect_render. Returns {"verdict", "summary": the short
 * summary, "data": {name: text}, "binary": {name: base64}}, or {"error": message}. Afterwards the
 * directory has the merged events.jsonl and the rendered files, but not the records of the nodes.
 */
json_t *collect__render(void *render, int told);

/* ---- pure parts ---- */

enum collect_advice { COLLECT_NOT_YET, COLLECT_GO, COLLECT_OVER };

/*
 * Should the records be collected at @now_ns? @expected may be NULL. With COLLECT_NOT_YET,
 * @ret_at_ns is when to ask again. With COLLECT_GO, the caller gets two new arrays: @ret_have of
 * {node, chunks, offset_ns, epsilon_ns} (the last two are null if the clock is not known), and
 * @ret_missing of {node, why}.
 */
enum collect_advice collect__judge(const json_t *obj, const json_t *expected, int64_t end_ns,
				   int64_t now_ns, int64_t *ret_at_ns, json_t **ret_have,
				   json_t **ret_missing);

/*
 * The short summary for status.summary, from summary.json: split_brain.level, writes.acked and
 * lost, herd.kind, recovery.time_s, and at most ten expectations that did not pass (texts are cut
 * at 256 bytes). It has no nulls, because a merge patch would remove these keys.
 */
json_t *collect__short(const json_t *summary);

#endif
