/* SPDX-License-Identifier: GPL-2.0-only */
/* live_page.h: report.html of a run that is not over, rendered on demand by a child process. */
#ifndef CHAOS_CLI_LISTEN_LIVE_PAGE_H
#define CHAOS_CLI_LISTEN_LIVE_PAGE_H

struct server_response;
struct live_page;

struct live_page *live_page__new(void);
/* @p must not be rendering. */
void live_page__free(struct live_page *p);
/*
 * Responds with a recent page of the run in @dir, or with HTTP_LATER while one is rendered. @dir is
 * NULL until the run has one.
 */
void live_page__serve(struct live_page *p, const char *dir, struct server_response *ret);
/* Responds with @html, and takes ownership of it. */
void live_page__respond(int status, char *html, struct server_response *ret);
bool live_page__is_rendering(const struct live_page *p);
/* Does what is ready, without waiting. Returns true if a new page is complete. */
bool live_page__step(struct live_page *p);

#endif
