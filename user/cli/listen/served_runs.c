// SPDX-License-Identifier: GPL-2.0-only
#include "cli/listen/served_runs.h"
#include "cli/listen/live_page.h"
#include "cli/listen/run_metrics.h"
#include "k8s/agent/server/http.h"
#include "k8s/agent/server/metrics.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/escape.h"
#include "spec/experiment/experiment.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

enum { POLL_MS = 200, RENDER_POLL_MS = 5, FILE_BYTES = 16 << 20 };

#define INDEX_HEAD \
	"<!doctype html><meta charset=utf-8><meta http-equiv=refresh content=2><style>body{font:15px system-ui;margin:2em}td,th{padding:.3em 1em .3em 0;text-align:left;vertical-align:top}.pass{color:#187a2f}.fail{color:#c0211f;font-weight:bold}</style>"

struct served_run {
	char *dir;	/* NULL until the run has one */
	json_t *trial;	/* its events, merged; NULL for `chaos run` */
	json_t *status; /* the latest, or NULL */
	/* Both are freed when a trial has ended. */
	struct run_metrics *metrics;
	struct live_page *page;
};

struct served_runs {
	const struct experiment *e;
	bool trials;
	struct metrics *metrics;
	struct served_run *v;
	size_t n;
	int64_t next_status_ns;
};

static struct served_run *add(struct served_runs *all, const char *name)
{
	struct served_run *run = ARRAY_ADD(all->v, all->n);

	run->metrics = run_metrics__new(all->metrics, all->e, name);
	run->page = live_page__new();
	return run;
}

struct served_runs *served_runs__new(const struct experiment *e, bool trials)
{
	struct served_runs *all = xcalloc(1, sizeof(*all));
	struct utsname u = {0};

	*all = (struct served_runs){.e = e, .trials = trials, .metrics = metrics__new_for_run()};
	uname(&u);
	metrics__set(all->metrics, METRIC_BUILD_INFO, LABELS(CHAOS_VERSION, u.release), 1);
	if (!trials)
		add(all, e->name);
	return all;
}

static const char *verdict_of(const struct served_run *run)
{
	return json__text(run->trial, "verdict", NULL);
}

static void update_trial(struct served_runs *all, json_t *event)
{
	const char *dir = json__text(event, "dir", NULL);

	if (dir) {
		_cleanup_free_ char *name = xasprintf("%s%s", all->e->name, strrchr(dir, '/'));
		struct served_run *run = add(all, name);

		run->dir = xstrdup(dir);
		run->trial = json_incref(event);
		return;
	}
	for (struct served_run *run = all->v; run < all->v + all->n; run++) {
		if (verdict_of(run) ||
		    json__integer(run->trial, "id", 0) != json__integer(event, "id", 0))
			continue;
		json_object_update(run->trial, event);
		run_metrics__free(TAKE_PTR(run->metrics));
		json_decref(TAKE_PTR(run->status));
	}
}

void served_runs__update(struct served_runs *all, json_t *message)
{
	struct served_run *run = all->v;

	all->next_status_ns = 0;
	if (all->trials) {
		update_trial(all, message);
		return;
	}
	json_decref(run->status);
	run->status = json_incref(message);
	if (!run->dir && json__text(message, "dir", NULL))
		run->dir = xstrdup(json__text(message, "dir", NULL));
}

/*
 * Returns the contents of the file @dir@suffix, or NULL. This process may be able to read all files,
 * and the user controls the path, so the file must be the user's own.
 */
static char *read_own_file(const char *dir, const char *suffix)
{
	_cleanup_free_ char *path = xasprintf("%s%s", dir, suffix), *text = NULL;
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
	struct stat st;

	if (fd < 0 || fstat(fd, &st) || st.st_size > FILE_BYTES ||
	    (getuid() && st.st_uid != getuid()))
		return NULL;
	text = xcalloc(1, (size_t)st.st_size + 1);
	return read(fd, text, (size_t)st.st_size) == st.st_size ? TAKE_PTR(text) : NULL;
}

static void refresh_statuses(struct served_runs *all)
{
	metrics__start_round(all->metrics);
	metrics__clear(all->metrics, METRIC_LEADER);
	for (struct served_run *run = all->v; run < all->v + all->n; run++) {
		_cleanup_free_ char *text =
			run->trial && run->metrics ? read_own_file(run->dir, ".live") : NULL;

		if (text) {
			json_decref(run->status);
			run->status = json_loads(text, 0, NULL);
		}
		if (run->status)
			run_metrics__set_status(run->metrics, run->dir, run->status);
	}
}

int served_runs__step(struct served_runs *all, bool *ret_resume)
{
	bool behind = false, rendering = false;

	*ret_resume = false;
	if (clock__now() >= all->next_status_ns) {
		all->next_status_ns = clock__now() + POLL_MS * NS_PER_MS;
		refresh_statuses(all);
	}
	for (struct served_run *run = all->v; run < all->v + all->n; run++) {
		behind |= run->metrics && run_metrics__read(run->metrics);
		if (!run->page)
			continue;
		*ret_resume |= live_page__step(run->page);
		if (live_page__is_rendering(run->page))
			rendering = true;
		else if (verdict_of(run))
			live_page__free(TAKE_PTR(run->page));
	}
	return behind ? 0 : rendering ? RENDER_POLL_MS : POLL_MS;
}

static void put_row(struct text *t, const struct served_run *run, size_t number)
{
	const char *verdict = verdict_of(run) ?: "running";

	text__add(t, "<tr><td><a href=%zu/>", number);
	escape__xml(t, strrchr(run->dir, '/') + 1);
	/* In a cluster, the verdict comes from a pod. */
	if (verdict[strspn(verdict, "abcdefghijklmnopqrstuvwxyz")])
		verdict = "unknown";
	text__add(t, "</a><td class=%s>%s<td>", verdict, verdict);
	escape__xml(t, json__text(run->trial, "faults", ""));
	text__add(t, "<td>");
	escape__xml(t, json__text(run->trial, "reason", ""));
	text__add(t, "\n");
}

static char *index_html(const struct served_runs *all)
{
	size_t running = 0, failed = 0;
	struct text t = {0};

	for (const struct served_run *run = all->v; run < all->v + all->n; run++) {
		running += !verdict_of(run);
		failed += !strcmp(verdict_of(run) ?: "", "fail");
	}
	text__add(&t, INDEX_HEAD "<title>chaos explore</title><h1>");
	escape__xml(&t, all->e->name);
	text__add(&t, "</h1><p>Trials: %zu running, %zu ended, %zu of them failed.\n", running,
		  all->n - running, failed);
	text__add(&t, "<table><tr><th>Trial<th>Verdict<th>Faults<th>Reason\n");
	for (size_t i = all->n; i; i--)
		put_row(&t, &all->v[i - 1], i);
	text__add(&t, "</table>\n");
	return text__take(&t);
}

static void serve_report(struct served_run *run, struct server_response *ret)
{
	char *html = verdict_of(run) ? read_own_file(run->dir, "/report.html") : NULL;

	if (html)
		live_page__respond(200, html, ret);
	else if (verdict_of(run))
		server_response__printf(ret, 404, "this trial has no report");
	else
		live_page__serve(run->page, run->dir, ret);
}

void served_runs__serve(struct served_runs *all, const char *path, struct server_response *ret)
{
	struct served_run *run = all->trials ? NULL : all->v;
	char *rest = NULL;
	const unsigned long number = *path ? strtoul(path + 1, &rest, 10) : 0;

	if (all->trials && number && number <= all->n) {
		run = &all->v[number - 1];
		path = rest;
	}
	if (!strcmp(path, "/healthz")) {
		server_response__printf(ret, 200, "ok");
	} else if (!strcmp(path, "/metrics")) {
		*ret = (struct server_response){.status = 200,
						.type = "text/plain; version=0.0.4; charset=utf-8"};
		ret->body = metrics__text(all->metrics, &ret->len);
	} else if (strcmp(path, "/") != 0) {
		server_response__printf(ret, 404,
					"not found; the paths are /, /metrics and /healthz");
	} else if (run) {
		serve_report(run, ret);
	} else {
		live_page__respond(200, index_html(all), ret);
	}
}
