/* SPDX-License-Identifier: GPL-2.0-only */
/* junit.h: reads the test cases of a JUnit XML report as operations. No I/O. */
#ifndef CHAOS_WORKLOAD_JUNIT_H
#define CHAOS_WORKLOAD_JUNIT_H

#include "observe/workload/result.h"

/* Returns whether a file that starts with @text is XML. */
bool junit__is_xml(const char *text);
/*
 * Reports each test case of @xml that was not skipped. JUnit has only their durations, so they are
 * taken to have run one after the other until @to_ns, and to overlap if they do not fit after
 * @from_ns. A document that is cut off counts as one malformed report.
 */
void junit__parse(struct result_sink *to, const char *xml, int64_t from_ns, int64_t to_ns);

#endif
