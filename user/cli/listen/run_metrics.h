/* SPDX-License-Identifier: GPL-2.0-only */
/* run_metrics.h: /metrics of one run, from its status and from the operations in its record. */
#ifndef CHAOS_CLI_LISTEN_RUN_METRICS_H
#define CHAOS_CLI_LISTEN_RUN_METRICS_H

#include <jansson.h>
#include <stdbool.h>

struct experiment;
struct http_page;
struct run_metrics;

/* It lasts as long as the process, and so must @e. */
struct run_metrics *run_metrics__new(const struct experiment *e);
/* @status is that of the run (run/run.h), with the edges of its faults. */
void run_metrics__set_status(struct run_metrics *m, const json_t *status);
/* Counts a bounded part of what was added to the record. Returns true if there is more. */
bool run_metrics__read(struct run_metrics *m);
void run_metrics__serve(const struct run_metrics *m, struct http_page *ret);

#endif
