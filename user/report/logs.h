/* SPDX-License-Identifier: GPL-2.0-only */
/* logs.h: selects and marks the log lines that report.html shows. */
#ifndef CHAOS_REPORT_LOGS_H
#define CHAOS_REPORT_LOGS_H

#include "report/chart.h"

/*
 * Returns the member "logs" of the lanes (new reference), of less than 1 MB. @first_fault_ns is the
 * end of the baseline, or HISTORY_NONE.
 */
json_t *logs__json(const struct history *h, const struct chart_axis *a, int64_t first_fault_ns);

#endif
