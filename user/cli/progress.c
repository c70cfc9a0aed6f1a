// SPDX-License-Identifier: GPL-2.0-only
/*
 * progress.c: displays a run in progress. On a terminal, a status block is redrawn in place below
 * the events. Elsewhere, each event is a line, and a status line is printed every five seconds.
 */
#include "cli/cli.h"
#include "cli/printable.h"

#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/secret.h"
#include "lib/text.h"
#include "lib/units.h"

#include <locale.h>
#include <langinfo.h>
#include <string.h>

/* The block must fit on the screen, because lines that have scrolled off cannot be redrawn. */
enum { FAULT_LINES = 6, NODE_LINES = 12 };
enum { BAR_CELLS = 30, PLAIN_EVERY_S = 5, STEP_TTY_MS = 100, STEP_PLAIN_MS = 2000 };

struct progress {
	bool quiet, tty, colour, utf8;
	unsigned int drawn;   /* lines of the block on the screen */
	json_t *status;	      /* what the block shows; NULL before the first update */
	double plain_next_s;  /* run time at which the next status line is due */
	int64_t next_step_ns; /* earliest time for the next startup message; 0 before the first */
	struct text out;      /* one frame, written at once to avoid flicker */
};

struct progress *progress__new(bool quiet)
{
	struct progress *p = xcalloc(1, sizeof(*p));

	p->quiet = quiet;
	p->plain_next_s = PLAIN_EVERY_S;
	p->tty = cli__is_terminal();
	p->colour = cli__colour();
	setlocale(LC_CTYPE, "");
	p->utf8 = !strcmp(nl_langinfo(CODESET), "UTF-8");
	return p;
}

static const char *style(const struct progress *p, const char *code)
{
	return p->colour ? code : "";
}

#define BOLD style(p, "\033[1m")
#define DIM style(p, "\033[2m")
#define RED style(p, "\033[1;31m")
#define GREEN style(p, "\033[32m")
#define YELLOW style(p, "\033[33m")
#define OFF style(p, "\033[0m")

static void end_line(struct progress *p)
{
	text__add(&p->out, "\033[K\n");
	p->drawn++;
}

static void erase(struct progress *p)
{
	if (p->drawn)
		text__add(&p->out, "\033[%uA\033[J", p->drawn);
	p->drawn = 0;
}

static void flush(struct progress *p)
{
	if (p->out.n && p->tty) {
		secret__redact(p->out.v, p->out.n);
		cli__print_frame(p->out.v, p->out.n);
	} else if (p->out.n) {
		fputs(p->out.v, stdout);
		fflush(stdout);
	}
	p->out.n = 0;
}

static void draw_bar(struct progress *p, double fraction)
{
	for (int i = 0; i < BAR_CELLS; i++) {
		if (i < (int)(fraction * BAR_CELLS))
			text__add(&p->out, "%s", p->utf8 ? "━" : "=");
		else
			text__add(&p->out, "%s%s%s", DIM, p->utf8 ? "─" : "-", OFF);
	}
}

/*
 * Names the phase as "Requests by phase" in the summary does. The record has "recovery" after every
 * heal, and stays in "baseline" if a fault has started and ended between two ticks.
 */
static const char *phase_name(const json_t *status)
{
	const char *phase = json__text(status, "phase", "");
	bool healed = !strcmp(phase, "recovery"), pending = false;
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(status, "faults"), i, f) {
		healed |= !strcmp(phase, "baseline") && json__number(f, "cleared_at_s", -1) >= 0;
		/* A fault on a role is listed for each candidate, also for those that it has skipped. */
		pending |= json__number(f, "start_s", -1) > json__number(status, "t_s", 0);
	}
	return healed && pending ? "between faults" : phase;
}

static void draw_head(struct progress *p, const json_t *status)
{
	double t = json__number(status, "t_s", 0), duration = json__number(status, "duration_s", 0);
	const char *phase = phase_name(status);

	text__add(&p->out, "%s%s%s  %s%-14s%s  ", BOLD, json__text(status, "name", ""), OFF,
		  !strcmp(phase, "fault") ? RED : GREEN, phase, OFF);
	if (duration > 0) {
		draw_bar(p, t / duration);
		text__add(&p->out, "  %.1f of %.0f s", t, duration);
	} else {
		text__add(&p->out, "%.1f s, until Ctrl-C", t);
	}
	end_line(p);
}

static void draw_fault(struct progress *p, const json_t *f, double t)
{
	double start = json__number(f, "start_s", -1), end = json__number(f, "end_s", -1);
	bool active = json_is_true(json_object_get(f, "active"));

	text__add(&p->out, "  %-16.16s ", json__text(f, "name", ""));
	if (active && end >= 0)
		text__add(&p->out, "%sACTIVE%s %5.1f s left", RED, OFF, end - t);
	else if (active)
		text__add(&p->out, "%sACTIVE%s             ", RED, OFF);
	else if (start >= 0)
		text__add(&p->out, "in %5.1f s          ", start - t);
	else
		text__add(&p->out, "%sended%s              ", DIM, OFF);
	if (!json_is_null(json_object_get(f, "matched")))
		text__add(&p->out, "  %10lld matched,", (long long)json__integer(f, "matched", 0));
	text__add(&p->out, " %s", json__text(f, "effects", ""));
	end_line(p);
}

/* Sort key: 0 for active, 1 for pending, 2 for finished. */
static int fault_order(const json_t *f)
{
	if (json_is_true(json_object_get(f, "active")))
		return 0;
	return json__number(f, "start_s", -1) >= 0 ? 1 : 2;
}

/* Draw active, then pending, then finished faults, in at most FAULT_LINES lines. */
static void draw_faults(struct progress *p, const json_t *faults, double t)
{
	size_t n = json_array_size(faults), left = n > FAULT_LINES ? FAULT_LINES - 1 : n;
	size_t n_pending = 0, n_ended = 0;

	for (int order = 0; order <= 2; order++)
		for (size_t i = 0; i < n; i++) {
			const json_t *f = json_array_get(faults, i);

			if (fault_order(f) != order)
				continue;
			if (left) {
				draw_fault(p, f, t);
				left--;
			} else {
				n_pending += order < 2;
				n_ended += order == 2;
			}
		}
	if (n_pending + n_ended) {
		text__add(&p->out, "  %zu more faults: %zu pending, %zu ended", n_pending + n_ended,
			  n_pending, n_ended);
		end_line(p);
	}
}

static void draw_role(struct progress *p, const json_t *r)
{
	int64_t epoch = json__integer(r, "epoch", -1);
	const char *role = json__text(r, "role", "");
	char text[48];

	if (epoch >= 0 && strcmp(role, "error") != 0)
		snprintf(text, sizeof(text), "%.16s (%lld)", role, (long long)epoch);
	else
		snprintf(text, sizeof(text), "%s", role);
	text__add(&p->out, " %.12s %s%-14s%s", json__text(r, "resource", ""),
		  json_is_true(json_object_get(r, "claim")) ? BOLD
		  : !strcmp(role, "error")		    ? YELLOW
							    : DIM,
		  text, OFF);
}

/* A refusal, as by a replica, may or may not be a failure, so "0 failed/s" is not shown beside it. */
static void add_errors(struct progress *p, const json_t *node, int width)
{
	const double refusals = json__number(node, "refusals_per_s", 0),
		     fails = json__number(node, "fails_per_s", 0);

	if (fails > 0 || refusals <= 0)
		text__add(&p->out, " %s%*.0f failed/s%s", fails > 0 ? YELLOW : DIM, width, fails,
			  OFF);
	if (refusals > 0)
		text__add(&p->out, " %*.0f refused/s", width, refusals);
}

static void draw_node(struct progress *p, const json_t *n)
{
	double acks = json__number(n, "acks_per_s", -1);
	const json_t *role;
	size_t i;

	text__add(&p->out, "  %-12.12s", json__text(n, "node", ""));
	json_array_foreach(json_object_get(n, "roles"), i, role)
		draw_role(p, role);
	if (acks >= 0) {
		text__add(&p->out, "  %s%6.0f ok/s%s", acks > 0 ? GREEN : DIM, acks, OFF);
		add_errors(p, n, 6);
	}
	if (json_is_true(json_object_get(n, "exited")))
		text__add(&p->out, "  %sa command has exited%s", RED, OFF);
	end_line(p);
}

static const char *duration(const json_t *latency, const char *key, char *buf, size_t size)
{
	return units__format_duration((int64_t)(json__number(latency, key, 0) * NS_PER_MS), buf,
				      size);
}

static void draw_workload(struct progress *p, const json_t *l)
{
	const json_t *intended = json_object_get(l, "intended_ms");
	char p50[32], p99[32], service[32];

	text__add(&p->out, "  %-12.12s", json__text(l, "workload", ""));
	if (json_is_null(json_object_get(intended, "p50")))
		text__add(&p->out, " %snothing succeeded in the last second%s", DIM, OFF);
	else
		text__add(&p->out, " response time p50 %s p99 %s, service time p99 %s",
			  duration(intended, "p50", p50, sizeof(p50)),
			  duration(intended, "p99", p99, sizeof(p99)),
			  duration(json_object_get(l, "service_ms"), "p99", service,
				   sizeof(service)));
	end_line(p);
}

/* A command may report its results late and in batches, so it has totals instead of rates. */
static void draw_command(struct progress *p, const json_t *c)
{
	const long long ok = json__integer(c, "ok", 0), failed = json__integer(c, "failed", 0);

	text__add(&p->out, "  %-12.12s %s%lld ok%s, %s%lld failed%s so far",
		  json__text(c, "workload", ""), ok ? GREEN : DIM, ok, OFF, failed ? YELLOW : DIM,
		  failed, OFF);
	end_line(p);
}

static void plain_status(struct progress *p, const json_t *status)
{
	const json_t *n, *r, *f;
	size_t i, k;

	text__add(&p->out, "%+8.1fs  %s:", json__number(status, "t_s", 0), phase_name(status));
	json_array_foreach(json_object_get(status, "nodes"), i, n) {
		const char *name = json__text(n, "node", "");

		json_array_foreach(json_object_get(n, "roles"), k, r)
			if (json_is_true(json_object_get(r, "claim")))
				text__add(&p->out, " %s leads %s;", name,
					  json__text(r, "resource", ""));
		if (!json_is_number(json_object_get(n, "acks_per_s")))
			continue;
		text__add(&p->out, " %s %.0f ok/s", name, json__number(n, "acks_per_s", 0));
		add_errors(p, n, 0);
		text__add(&p->out, ";");
	}
	json_array_foreach(json_object_get(status, "commands"), i, n)
		text__add(&p->out, " %s %lld ok %lld failed so far;", json__text(n, "workload", ""),
			  (long long)json__integer(n, "ok", 0),
			  (long long)json__integer(n, "failed", 0));
	/* Finished faults are skipped: their effects were reported when they ended. */
	json_array_foreach(json_object_get(status, "faults"), i, f)
		if (json_is_true(json_object_get(f, "active")))
			text__add(&p->out, " %s: %s;", json__text(f, "name", ""),
				  json__text(f, "effects", ""));
	if (p->out.v[p->out.n - 1] == ';')
		p->out.v[--p->out.n] = '\0';
	text__add(&p->out, "\n");
}

static void draw(struct progress *p)
{
	const json_t *x;
	size_t i;

	text__add(&p->out, "\033[?7l"); /* disable line wrap for narrow terminals */
	draw_head(p, p->status);
	draw_faults(p, json_object_get(p->status, "faults"), json__number(p->status, "t_s", 0));
	json_array_foreach(json_object_get(p->status, "nodes"), i, x)
		if (i < NODE_LINES)
			draw_node(p, x);
	if (i > NODE_LINES) {
		text__add(&p->out, "  %zu more nodes", i - NODE_LINES);
		end_line(p);
	}
	json_array_foreach(json_object_get(p->status, "workloads"), i, x)
		draw_workload(p, x);
	json_array_foreach(json_object_get(p->status, "commands"), i, x)
		draw_command(p, x);
	text__add(&p->out, "\033[?7h");
}

static void on_tick(void *arg, const json_t *status)
{
	struct progress *p = arg;
	double t = json__number(status, "t_s", 0);

	if (p->quiet)
		return;
	if (p->tty) {
		json_decref(p->status);
		p->status = json_incref((json_t *)status);
		erase(p);
		draw(p);
	} else if (t >= p->plain_next_s) {
		p->plain_next_s = t + PLAIN_EVERY_S;
		plain_status(p, status);
	}
	flush(p);
}

static void on_event(void *arg, int64_t t_ns, const char *text, bool is_count)
{
	struct progress *p = arg;
	char clean[2048];

	(void)is_count;
	if (p->quiet)
		return;
	if (p->tty)
		erase(p);
	text__add(&p->out, "%s%+8.1fs%s  %s", DIM, (double)t_ns / NS_PER_S, OFF,
		  printable__escape(text, false, clean, sizeof(clean)));
	if (p->tty)
		text__add(&p->out, "\033[K");
	text__add(&p->out, "\n");
	if (p->status)
		draw(p);
	flush(p);
}

/* Show startup progress, since a large lab takes a while to start. */
static void on_step(void *arg, const char *what, size_t done, size_t of)
{
	struct progress *p = arg;
	int64_t now = clock__now(), every = (p->tty ? STEP_TTY_MS : STEP_PLAIN_MS) * NS_PER_MS;

	if (!p->next_step_ns)
		p->next_step_ns = now + every;
	if (p->quiet || now < p->next_step_ns)
		return;
	p->next_step_ns = now + every;
	if (p->tty)
		erase(p);
	text__add(&p->out, "%sstarting%s  %s: %zu of %zu", BOLD, OFF, what, done, of);
	if (p->tty)
		end_line(p);
	else
		text__add(&p->out, "\n");
	flush(p);
}

void progress__attach(struct progress *p, struct run_ui *ui)
{
	*ui = (struct run_ui){.event = on_event, .step = on_step, .tick = on_tick, .arg = p};
}

void progress__free(struct progress *p)
{
	erase(p);
	flush(p);
	json_decref(p->status);
	cleanup_text(&p->out);
	free(p);
}
