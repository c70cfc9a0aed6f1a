/* SPDX-License-Identifier: GPL-2.0-only */
/* cmd_report.h: `chaos report` with --history, --export or --compare. */
#ifndef CHAOS_CLI_CMD_REPORT_H
#define CHAOS_CLI_CMD_REPORT_H

#include "judge/check/check.h"

/* Look up the model @name. Returns CHECKER_COUNT if there is none. */
enum checker jepsen__model(const char *name);
#define JEPSEN_MODELS "register|cas|set|queue|fifo|counter|lock|session|bank"

/*
 * Check the history in @file and print the verdict. @initial is CHECK_NIL if registers start empty.
 * Returns an exit status.
 */
int jepsen__check(const char *file, enum checker model, int64_t initial, bool json);

/*
 * Write the operations of a run to @file: as EDN if its name ends in .edn, otherwise as JSON lines.
 * Returns an exit status.
 */
int jepsen__export(const char *dir, const char *workload, const char *file);

/*
 * Compare two comma-separated lists of run directories and print the result, with @all also the
 * differences that are not significant. compare.html goes into the first directory of @after. Returns
 * an exit status, EXIT_EXPECTATION if there is a regression.
 */
int compare__command(const char *before, const char *after, bool json, bool all);
/* Returns the first directory of such a list, which the caller frees. */
char *compare__first_dir(const char *dirs);

#endif
