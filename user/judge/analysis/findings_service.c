// SPDX-License-Identifier: GPL-2.0-only
/* findings_service.c: describes servers that ended, and clients that were not served. */
#include "judge/analysis/internal.h"

#include <string.h>

/* A smaller share may be chance, or a short after-effect of the last fault. */
#define MISSING 0.5

static const char *last_line(const char *lines)
{
	const char *last = strrchr(lines, '\n');

	return last && last[1] ? last + 1 : lines;
}

/* Up to this many times are listed: "Fault stop: n1 was paused at +10.0 s, until +13.0 s". */
#define TIMES_EACH 3

static void ordered(const struct history *h, const struct history_fault *f, json_t *out)
{
	/* For one node, and for several. */
	static const char *const words[][3] = {
		{"pause", "was paused", "were paused"},
		{"kill", "was killed", "were killed"},
		{"restart", "was restarted", "were restarted"},
		{"clock", "had another wall clock", "had another wall clock"},
		{"disk", "had a full disk", "had full disks"},
		{"disk errors", "could save nothing on its disk",
		 "could save nothing on their disks"},
	};
	struct text t = {0};

	if (!f->processes_of.n || !f->actual.n || !f->types.n)
		return;
	text__add(&t, "Fault %s: ", f->name);
	for (size_t i = 0; i < f->processes_of.n; i++)
		text__add(&t, "%s%s", i ? ", " : "", history__node(h, f->processes_of.v[i]));
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcmp(f->types.v[0], words[i][0]))
			text__add(&t, " %s", words[i][f->processes_of.n > 1 ? 2 : 1]);
	for (size_t i = 0; i < f->actual.n && f->actual.n <= TIMES_EACH; i++) {
		text__add(&t, "%s at %s, until %s", i ? ", and" : "",
			  as_time(f->actual.v[i].start_ns).v, as_time(f->actual.v[i].end_ns).v);
	}
	if (f->actual.n > TIMES_EACH)
		text__add(&t, " %zu times", f->actual.n);
	findings__take(out, &t);
}

#define COMMAND_MAX 60 /* characters: enough to recognize it */

/* With status 0 it may have done its work, unless clients missed answers at the end. */
void findings__servers(const struct analysis *a, json_t *out)
{
	const struct history *h = a->h;
	bool missed = a->clients.missing > MISSING;

	for (size_t i = 0; i < h->n_faults; i++)
		ordered(h, &h->faults[i], out);
	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];
		struct text t = {0};

		if (!servers__crashed(e) &&
		    !(missed && !e->fault && !strcmp(e->event, "server_exit")))
			continue;
		text__add(&t, "%.*s%s ended by itself on %s at %s: %s", COMMAND_MAX,
			  e->command ? e->command : "A server",
			  e->command && strlen(e->command) > COMMAND_MAX ? "..." : "",
			  history__node(h, e->node), as_time(e->t_ns).v, e->status);
		if (e->output_tail && *e->output_tail)
			text__add(&t, "; it wrote last: %.300s", last_line(e->output_tail));
		findings__take(out, &t);
	}
}

/* A shorter time may be normal for a recovery. */
#define OUTAGE_NS (10 * NS_PER_S)
/* Shorter times are normal on a busy machine. */
#define SLOW_NS (5 * NS_PER_S)
#define UNSENT_NS NS_PER_S

static void interruptions(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	const struct history_workload *w = a->h->workloads;

	if (s->outage_ns > OUTAGE_NS)
		findings__say(
			out,
			"No client of %s was answered for %s from %s, while no fault was in force",
			w[s->outage_workload].name, as_seconds(s->outage_ns).v,
			as_time(s->outage_from_ns).v);
	if (s->unsent_ns > UNSENT_NS)
		findings__say(
			out,
			"The clients of %s sent nothing for %s from %s: this machine was too slow for their rate",
			w[s->unsent_workload].name, as_seconds(s->unsent_ns).v,
			as_time(s->unsent_from_ns).v);
	if (s->interrupted > 0.1)
		findings__say(
			out,
			"While no fault was in force, the clients of %s repeatedly got no answer: for %.0f %% of the time, not counting the longest interruption",
			w[s->interrupted_workload].name, 100 * s->interrupted);
	if (s->slow_ns >= SLOW_NS)
		findings__say(
			out,
			"The median answer to %s rose from %s to %s for %s from %s, while no fault was in force",
			w[s->slow_workload].name, as_seconds(s->usual_ns).v,
			as_seconds(s->slowest_ns).v, as_seconds(s->slow_ns).v,
			as_time(s->slow_from_ns).v);
}

static void missing(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	char answers[50] = "no answer";

	if (s->missing <= MISSING)
		return;
	if (s->missing < 1)
		snprintf(answers, sizeof(answers), "%.1f %% fewer answers than usual",
			 100 * s->missing);
	findings__say(
		out,
		"The clients of %s got %s in the last 5 s of the run, while no fault was in force",
		a->h->workloads[s->missing_workload].name, answers);
}

static void failed_requests(const struct analysis *a, json_t *out)
{
	const struct clients *s = &a->clients;
	struct text t = {0};
	int most = 0;

	if (s->excess <= 0)
		return;
	for (int i = 0; i < STATUSES; i++)
		most = s->failed_by[i] > s->failed_by[most] ? i : most;
	text__add(&t, "%s of %s failed (%.1f %%), most ", as_count(s->failed).v,
		  as_several(s->requests, "request", "requests").v,
		  100.0 * (double)s->failed / (double)s->requests);
	if (most >= 200 && most < 300)
		text__add(&t,
			  "with status %d, but the answer was incomplete or not the expected one",
			  most);
	else if (most)
		text__add(&t, "with status %d", most);
	else
		text__add(&t, "without an answer");
	findings__take(out, &t);
}

void findings__service(const struct analysis *a, json_t *out)
{
	interruptions(a, out);
	missing(a, out);
	failed_requests(a, out);
}
