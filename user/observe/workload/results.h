/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * results.h: parses the lines in which the command of a workload reports its operations: the JSON
 * lines that chaos/docs/workloads.md defines, and the samples of k6. No I/O.
 */
#ifndef CHAOS_WORKLOAD_RESULTS_H
#define CHAOS_WORKLOAD_RESULTS_H

#include "observe/workload/k6.h"
#include "observe/workload/result.h"

struct result_parser {
	struct result_sink sink;
	bool needs_start;	 /* the lines are read long after they were written */
	bool has_fraction;	 /* a `start` was more precise than a second */
	bool has_results;	 /* a line had one of the formats */
	int64_t quoted_failures; /* other lines that seem to have a failed operation in them */
	struct k6_samples k6;
};

/*
 * Parses the @n bytes of @line, which were read at @now_ns. Returns false if they have none of the
 * formats. Such a line counts as malformed if it has the key `ok`, lacks only that, or has k6's key `metric`.
 */
bool results__parse_line(struct result_parser *p, const char *line, size_t n, int64_t now_ns);

#endif
