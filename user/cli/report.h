/* SPDX-License-Identifier: GPL-2.0-only */
/* report.h: `chaos report` with --history, --export or --compare. All return an exit status. */
#ifndef CHAOS_CLI_REPORT_H
#define CHAOS_CLI_REPORT_H

#include "judge/check/check.h"

#include <stdbool.h>

/* The model @name, or CHECKER_COUNT. */
enum checker jepsen__model(const char *name);
#define JEPSEN_MODELS "register|cas|set|queue|fifo|counter|lock"

/* Check the history in @file, and print the verdict. @initial: CHECK_NIL if there was no value. */
int jepsen__verb(const char *file, enum checker model, int64_t initial, bool json);

/* Write the operations of a run to @file: as EDN if its name ends in .edn, else as JSON lines. */
int jepsen__export(const char *dir, const char *workload, const char *file);

/*
 * Load the runs of both sides (directories separated by commas), and print what compare__runs()
 * says. EXIT_EXPECTATION: something became worse.
 */
int compare__verb(const char *before, const char *after, bool json);

#endif
