/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge.h: merges the records (events.jsonl) of all nodes of a cluster that took part in one run.
 * The result is read like the record of one run. If a node's agent was started again, the node has
 * several files (segments). All files count run time from the same instant, each by the clock of
 * its node.
 *
 * - Lines are sorted by time. The lines of one file keep their order, and get only "host": the
 *   node.
 * - There is one run event with all names. Its `cluster` describes each node (record/recorder.h).
 * - Each event of a fault or phase is written once. A fault is armed by the first node, has its
 *   first hit at the first hit on any node, and is cleared by the last node, with the sums of hits
 *   and edges. If a node was killed, its faults ended with it.
 * - A packet that two nodes have in their "bins" is counted only where it was sent. If the sender
 *   is on no node, it is counted where it was received.
 * - There is one end event. It is complete if the last segment of each node is complete, and no
 *   node is missing.
 *
 * A segment without an end event (its agent was killed) ends at its last whole event. Notes tell
 * about such segments, and about gaps between segments. The files are read twice, and memory does
 * not grow with their size: it holds one line of each file, and 40 bytes for each occurrence of a
 * fault.
 */
#ifndef CHAOS_REPORT_MERGE_H
#define CHAOS_REPORT_MERGE_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define RECORD_CLOCK_UNKNOWN INT64_MIN

/* A file, and what is known about its node from elsewhere, instead of from the run event. */
struct merge_input {
	const char *file;
	const char *node; /* NULL: as in the file */
	/* The clock of the node minus the reference; RECORD_CLOCK_UNKNOWN: as in the file. */
	int64_t clock_offset_ns, clock_epsilon_ns;
};

/*
 * Merge @parts into @out, which is replaced when the new file is complete. A file without a whole
 * run event is left out, with a note. @missing (an array of {node, why}; may be NULL): the nodes
 * that took part, but have no record. -EINVAL: no file has a run event, the files are of different
 * runs, one is merged already, or a line is not an event. Else 0 or the errno of a file.
 */
int record__merge(const struct merge_input *parts, size_t n, const json_t *missing, const char *out,
		  struct error *err);

#endif
