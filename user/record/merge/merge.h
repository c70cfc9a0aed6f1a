/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge.h: merges the records (events.jsonl) of all cluster nodes that took part in one run. The
 * result is read like the record of a single-host run. If a node's agent was restarted, the node
 * has several files (segments). All files count run time from the same start, each by the clock of
 * its node.
 *
 *   - Lines are sorted by time. The lines of one file keep their order, and only gain "host".
 *   - There is one run event with all names. Its `cluster` describes each node. The table of
 *     events (record/events.h) says how the other fields are combined.
 *   - Each fault or phase event is written once. A fault is armed by the first node, has its first
 *     hit at the earliest hit on any node, and is cleared by the last node, with the sums of hits
 *     and edges. If an agent was killed, its faults ended with it. An occurrence that is armed
 *     several times, because it follows a role, has a window whenever any node has it armed.
 *     The `cleared` event also says in which part of the window all nodes had it armed.
 *   - If the nodes did not arm a fault with a role or a trigger at the same time (agreement.h),
 *     there is an impairment.
 *   - A packet that two nodes have in their "bins" is counted only where it was sent. If the sender
 *     is on none of the nodes, it is counted where it was received.
 *   - There is one end event. It is complete if the last segment of each node is complete, and no
 *     node is missing.
 *
 * A segment without an end event (its agent was killed) ends at its last complete event. Notes
 * report such segments, and gaps between segments. The files are read twice, and memory use does
 * not grow with their size: one line per file, 72 bytes per occurrence of a fault, and 64 more for each
 * node if the fault has a role or a trigger.
 */
#ifndef CHAOS_RECORD_MERGE_H
#define CHAOS_RECORD_MERGE_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define RECORD_CLOCK_UNKNOWN INT64_MIN

/* An input file, with values that override those in its run event. */
struct merge_input {
	const char *file;
	const char *node; /* NULL: as in the file */
	/* The clock of the node minus the reference; RECORD_CLOCK_UNKNOWN: as in the file. */
	int64_t clock_offset_ns, clock_epsilon_ns;
	bool clock_corrected; /* its run time was corrected for the offset */
};

/*
 * Merge @inputs into @out, which is replaced atomically. A file without a complete run event is
 * skipped, with a note. @missing (an array of {node, why}; may be NULL) lists the nodes that took
 * part but have no record. Returns 0, the errno of a file, or -EINVAL if no file has a run event,
 * the files are from different runs, one is already merged, or a line is not an event.
 */
int record__merge(const struct merge_input *inputs, size_t n, const json_t *missing,
		  const char *out, struct error *err);

/*
 * The same for a run that a coordinator may have ended early. @end is NULL, or {status, reason,
 * t_ns, guard (optional)}, and replaces what the nodes report, which were only told to stop.
 */
int record__merge_coordinated(const struct merge_input *inputs, size_t n, const json_t *missing,
			      const json_t *end, const char *out, struct error *err);

#endif
