// SPDX-License-Identifier: GPL-2.0-only
#include "cli/listen/live_page.h"
#include "k8s/agent/server/http.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/process.h"
#include "lib/text.h"
#include "record/reader/history.h"
#include "report/report.h"

#include <fcntl.h>
#include <string.h>
#include <sys/wait.h>

/*
 * A page is reused for CACHE_COST_FACTOR times as long as it took to render, which bounds the load
 * that clients can cause.
 */
enum { CACHE_COST_FACTOR = 4, LINES_PER_STEP = 10000, NICE = 10 };

#define POLICY \
	"default-src 'none'; connect-src 'self'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; frame-ancestors 'none'"
#define WAITING \
	"<!doctype html><meta http-equiv=refresh content=1><title>chaos</title><p>The run is starting.\n"

struct live_page {
	struct history_reader *reader; /* NULL until the first request */
	pid_t renderer;
	int fd;			/* the renderer's output, or -1 */
	struct text next, last; /* the page being rendered, and the last complete one */
	int64_t started_ns, fresh_until_ns;
};

struct live_page *live_page__new(void)
{
	struct live_page *p = xcalloc(1, sizeof(*p));

	p->fd = -1;
	return p;
}

void live_page__free(struct live_page *p)
{
	history_reader__free(p->reader);
	cleanup_text(&p->last);
	free(p);
}

[[noreturn]] static void render(struct live_page *p, const char *dir, int fd)
{
	FILE *f = fdopen(fd, "w");
	struct history *h = NULL;
	struct error err = {0};

	(void)!nice(NICE);
	if (!f || history_reader__forked(p->reader, &err) ||
	    history_reader__finish(p->reader, &h, &err))
		_exit(1);
	report__live(f, dir, h);
	_exit(fclose(f) != 0);
}

static void start_renderer(struct live_page *p, const char *dir)
{
	struct error ignored = {0};
	int fds[2];

	if (!dir || (!p->reader && history_reader__open(dir, &p->reader, &ignored)) ||
	    pipe2(fds, O_CLOEXEC))
		return;
	p->started_ns = clock__now();
	p->renderer = process__fork(&(struct fork_options){.flags = FORK_CLOSE_FDS,
							   .death_signal = SIGKILL,
							   .keep_fds = &fds[1],
							   .n_keep_fds = 1});
	if (!p->renderer)
		render(p, dir, fds[1]);
	close(fds[1]);
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	p->fd = fds[0];
}

void live_page__respond(int status, char *html, struct server_response *ret)
{
	*ret = (struct server_response){.status = status,
					.type = "text/html; charset=utf-8",
					.policy = POLICY,
					.body = html,
					.len = strlen(html)};
}

void live_page__serve(struct live_page *p, const char *dir, struct server_response *ret)
{
	if (p->fd < 0 && clock__now() >= p->fresh_until_ns)
		start_renderer(p, dir);
	if (p->fd >= 0)
		ret->status = HTTP_LATER;
	else
		live_page__respond(p->last.n ? 200 : 503, xstrdup(p->last.n ? p->last.v : WAITING),
				   ret);
}

bool live_page__is_rendering(const struct live_page *p)
{
	return p->fd >= 0;
}

bool live_page__step(struct live_page *p)
{
	int status = -1;
	char buf[16384];
	int64_t now;
	ssize_t n;

	if (p->reader)
		history_reader__more(p->reader, LINES_PER_STEP);
	if (p->fd < 0)
		return false;
	while ((n = read(p->fd, buf, sizeof(buf))) > 0)
		text__put(&p->next, buf, (size_t)n);
	if (n < 0 && errno == EAGAIN)
		return false;
	p->fd = safe_close(p->fd);
	if (p->renderer > 0)
		waitpid(p->renderer, &status, 0);
	cleanup_text(status ? &p->next : &p->last);
	if (!status)
		p->last = p->next;
	p->next = (struct text){0};
	now = clock__now();
	p->fresh_until_ns = now + NS_PER_S + CACHE_COST_FACTOR * (now - p->started_ns);
	return true;
}
