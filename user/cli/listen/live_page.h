/* SPDX-License-Identifier: GPL-2.0-only */
/* live_page.h: report.html of a run that is not over, rendered on demand by a child process. */
#ifndef CHAOS_CLI_LISTEN_LIVE_PAGE_H
#define CHAOS_CLI_LISTEN_LIVE_PAGE_H

#include <jansson.h>
#include <stdbool.h>

struct http_page;
struct live_page;

/* It lasts as long as the process. */
struct live_page *live_page__new(void);
/*
 * Responds with a recent page, or with HTTP_LATER while one is rendered. @status is that of the run
 * (run/run.h), or NULL.
 */
void live_page__serve(struct live_page *p, const json_t *status, struct http_page *ret);
/* The descriptor to poll for POLLIN, or -1. */
int live_page__fd(const struct live_page *p);
/* Does what is ready, without waiting. Returns true if a new page is complete. */
bool live_page__step(struct live_page *p);

#endif
