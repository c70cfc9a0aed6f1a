// SPDX-License-Identifier: GPL-2.0-only
/*
 * submit.c: prints the progress of a run in a cluster: a status at the bottom, and a log above it.
 */
#include "cli/submit.h"

#include "cli/cli.h"
#include "cli/printable.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"

#include <string.h>
#include <sys/ioctl.h>

enum { BAR_CELLS = 36 };

/* The interval between status lines if the output is not a terminal. */
#define SCREEN_PLAIN_NS (5 * NS_PER_S)

struct submit_screen {
	bool tty, quiet, json;
	unsigned int drawn; /* lines of the status that are on the terminal */
	int64_t plain_ns;   /* when to print the status next if the output is not a terminal */
};

/* Strings from the API server are printed on a terminal, so control characters are removed. */
static void add_sanitized(struct text *t, const char *s)
{
	char buf[2048];

	text__add(t, "%s", printable__escape(s, false, buf, sizeof(buf)));
}

/* "Running: message" of @now if it differs from @before. */
static void add_change(struct text *t, const char *subject, const json_t *before, const json_t *now)
{
	const char *phase = json__text(now, "phase", ""), *message = json__text(now, "message", "");

	if (!strcmp(phase, json__text(before, "phase", "")) &&
	    !strcmp(message, json__text(before, "message", "")))
		return;
	add_sanitized(t, subject);
	text__add(t, *subject ? " " : "");
	add_sanitized(t, phase);
	text__add(t, *message ? ": " : "");
	add_sanitized(t, message);
	text__add(t, "\n");
}

/* One line for each change from @before to @now. The caller frees the string. */
static char *describe_changes(const json_t *before, const json_t *now)
{
	json_t *nodes = json_object_get(now, "nodes"), *node, *pod;
	const char *name, *pod_name;
	struct text t = {0};

	add_change(&t, "", before, now);
	json_object_foreach(nodes, name, node) {
		const json_t *old_node = json_object_get(json_object_get(before, "nodes"), name);

		add_change(&t, name, old_node, node);
		json_object_foreach(json_object_get(node, "pods"), pod_name, pod) {
			const json_t *old_pod =
				json_object_get(json_object_get(old_node, "pods"), pod_name);
			char subject[300];

			snprintf(subject, sizeof(subject), "%s: pod %s", name, pod_name);
			/* Before the start all nodes are waiting: don't list them. */
			if (old_pod || strcmp(json__text(pod, "phase", ""), "Waiting") != 0)
				add_change(&t, subject, old_pod, pod);
		}
	}
	return text__take(&t);
}

static void add_head(struct text *t, const struct submission *s, const json_t *status, int64_t t_ns)
{
	const char *phase = json__text(status, "phase", "");
	const double now = (double)t_ns / NS_PER_S, duration = (double)s->duration_ns / NS_PER_S;
	const int cells = now >= duration ? BAR_CELLS
			  : now > 0	  ? (int)(now * BAR_CELLS / duration)
					  : 0;

	text__add(t, "%s/%s  ", s->ns, s->name);
	add_sanitized(t, *phase ? phase : "waits for an agent");
	if (!*json__text(status, "startAt", "")) {
		text__add(t, "\n");
	} else if (now < 0) {
		text__add(t, "  starts in %.1f s\n", -now);
	} else if (!s->duration_ns) {
		text__add(t, "  %.1f s, until Ctrl-C\n", now);
	} else {
		text__add(t, "  ");
		for (int i = 0; i < BAR_CELLS; i++)
			text__add(t, i < cells ? "=" : "-");
		text__add(t, "  %.1f of %.0f s\n", now < duration ? now : duration, duration);
	}
}

/* The effects of the faults on a node: the sum over its pods. */
static void add_hits(struct text *t, json_t *pods)
{
	json_auto_t *sum = json_object();
	const char *name, *separator = "  ";
	json_t *pod, *n;

	json_object_foreach(pods, name, pod)
		json_object_foreach(json_object_get(pod, "hits"), name, n)
			json_object_set_new(
				sum, name,
				json_integer(json__integer(sum, name, 0) + json_integer_value(n)));
	json_object_foreach(sum, name, n) {
		text__add(t, "%s%lld ", separator, (long long)json_integer_value(n));
		add_sanitized(t, name);
		separator = ", ";
	}
}

static void add_node(struct text *t, const char *name, const json_t *node)
{
	json_t *pods = json_object_get(node, "pods"), *pod;
	size_t n = json_object_size(pods), injected = 0;
	const char *pod_name;

	json_object_foreach(pods, pod_name, pod)
		injected += !strcmp(json__text(pod, "phase", ""), "Injected");
	text__add(t, "  %-16.16s %-8.8s  %zu pod%s, %zu under a fault", name,
		  json__text(node, "phase", ""), n, n == 1 ? " " : "s", injected);
	if (*json__text(node, "mechanism", ""))
		text__add(t, " (%.16s)", json__text(node, "mechanism", ""));
	add_hits(t, pods);
	text__add(t, "\n");
}

static char *view_text(const struct submission *s, const json_t *status, int64_t t_ns,
		       size_t max_nodes)
{
	json_t *nodes = json_object_get(status, "nodes"), *node;
	struct text t = {0};
	const char *name;
	size_t n = 0;

	add_head(&t, s, status, t_ns);
	json_object_foreach(nodes, name, node)
		if (n++ < max_nodes)
			add_node(&t, name, node);
	if (n > max_nodes)
		text__add(&t, "  and %zu more nodes\n", n - max_nodes);
	return text__take(&t);
}

/* --- on the terminal -------------------------------------------------------------------------- */

static void screen__erase(void *arg)
{
	struct submit_screen *s = arg;
	char up[32];

	if (s->drawn)
		cli__print_frame(up, (size_t)sprintf(up, "\033[%uA\033[J", s->drawn));
	s->drawn = 0;
}

static void screen__log(void *arg, int64_t t_ns, const char *text)
{
	struct submit_screen *s = arg;

	if (s->quiet || !*text)
		return;
	screen__erase(s);
	printf("%+8.1fs  ", (double)t_ns / NS_PER_S);
	for (const char *p = text; *p; p++) {
		putchar(*p);
		if (*p == '\n' && p[1])
			printf("           ");
	}
	if (text[strlen(text) - 1] != '\n')
		putchar('\n');
	fflush(stdout);
}

/* How many nodes fit on the screen: lines that have scrolled out at the top cannot be erased. */
static size_t rows_for_nodes(const struct submit_screen *s)
{
	struct winsize w;

	if (!s->tty || ioctl(STDOUT_FILENO, TIOCGWINSZ, &w) || !w.ws_row)
		return SIZE_MAX;
	/* Leave space for the header, the line about omitted nodes, and the cursor's line. */
	return w.ws_row > 4 ? w.ws_row - 3 : 1;
}

static void screen__draw(void *arg, const struct submission *submission, const json_t *status,
			 int64_t t_ns)
{
	struct submit_screen *s = arg;
	int64_t now = clock__now();
	_cleanup_free_ char *text = NULL;

	if (s->quiet || (!s->tty && now < s->plain_ns))
		return;
	s->plain_ns = now + SCREEN_PLAIN_NS;
	text = view_text(submission, status, t_ns, rows_for_nodes(s));
	screen__erase(s);
	/* Turn off line wrapping, so that the number of lines is known on a narrow terminal too. */
	if (s->tty)
		cli__print_frame("\033[?7l", 5);
	printf("%s", text);
	if (s->tty)
		cli__print_frame("\033[?7h", 5);
	for (const char *p = text; s->tty && *p; p++)
		s->drawn += *p == '\n';
	fflush(stdout);
}

/* --- callbacks -------------------------------------------------------------------------------- */

static void on_created(void *arg, const struct submission *submission)
{
	struct submit_screen *s = arg;

	if (!s->quiet)
		printf("%s %s/%s created\n", submission->kind, submission->ns, submission->name);
	fflush(stdout);
	s->plain_ns = clock__now() + SCREEN_PLAIN_NS;
}

static void on_status_changed(void *arg, int64_t t_ns, const json_t *before, const json_t *now)
{
	_cleanup_free_ char *changes = describe_changes(before, now);

	screen__log(arg, t_ns, changes ?: "");
}

static void on_watch_ended(void *arg)
{
	screen__erase(arg);
	fflush(stdout);
}

static void on_error(void *arg, const char *message)
{
	screen__erase(arg);
	cli__error(0, "%s", message);
}

static void on_summary(void *arg, const json_t *summary, const char *dir)
{
	const struct submit_screen *s = arg;

	if (s->json)
		cli__print_json(summary);
	else if (!s->quiet)
		cli__print_summary(summary, dir);
}

static void on_kept(void *arg, const struct submission *submission)
{
	const struct submit_screen *s = arg;

	if (!s->quiet)
		printf("%s %s/%s stays in the cluster\n", submission->kind, submission->ns,
		       submission->name);
}

int submit__command(const char *file, const struct submit_options *opts, bool json)
{
	static const struct submit_ops ops = {
		.created = on_created,
		.status_changed = on_status_changed,
		.progress = screen__draw,
		.watch_ended = on_watch_ended,
		.notice = screen__log,
		.error = on_error,
		.summary = on_summary,
		.kept = on_kept,
	};
	struct submit_screen s = {
		.tty = cli__is_terminal(), .quiet = cli_quiet || json, .json = json};

	return submit__run(file, opts, &ops, &s);
}
