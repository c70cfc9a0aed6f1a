// SPDX-License-Identifier: GPL-2.0-only
#include "run/lab_events.h"
#include "lib/file.h"
#include "record/fields.h"

#include <string.h>
#include <sys/wait.h>

enum { READY_LINES = 10 }; /* for a larger lab, only the number of ready nodes is shown */

struct lab_startup {
	struct journal *journal;
	size_t n_nodes, n_ready;
	void (*progress)(void *arg, const char *what, size_t done, size_t of);
	void *arg;
};

static void record_node(struct journal *j, const char *node, const char *event)
{
	journal__event(j, EVENT_NODE, journal__now(j),
		       json_pack("{s:s,s:s}", "node", node, "event", event));
}

static void on_ready(const char *node, void *arg)
{
	struct lab_startup *s = arg;

	record_node(s->journal, node, "ready");
	if (s->n_nodes <= READY_LINES)
		journal__log(s->journal, 0, "%s: ready", node);
	else
		s->progress(s->arg, "nodes are ready", ++s->n_ready, s->n_nodes);
}

int lab_events__start(struct lab *lab, const struct experiment *e, struct journal *j,
		      const _Atomic int *cancel,
		      void (*progress)(void *arg, const char *what, size_t done, size_t of),
		      void *arg, struct error *err)
{
	struct lab_startup s = {
		.journal = j, .n_nodes = e->n_nodes, .progress = progress, .arg = arg};
	int r;

	if (!lab)
		return 0;
	journal__event(j, EVENT_PHASE, journal__now(j), json_pack("{s:s}", "phase", PHASE_LAB));
	for (size_t i = 0; i < e->n_nodes; i++)
		record_node(j, e->nodes[i].name, "started");
	r = lab__start(lab, err);
	if (r)
		return r;
	return lab__wait_ready(lab, cancel, on_ready, &s, err);
}

void lab_events__resume(const struct lab *lab, const struct experiment *e, struct journal *j)
{
	journal__event(j, EVENT_PHASE, journal__now(j), json_pack("{s:s}", "phase", PHASE_LAB));
	for (size_t i = 0; i < e->n_nodes; i++) {
		record_node(j, e->nodes[i].name, "started");
		record_node(j, e->nodes[i].name, "ready");
	}
	journal__note(
		j, NOTE_INFO,
		"the servers are those of an earlier run, with its data; their files are in %s and beside it",
		lab__lookup(lab, e->nodes[0].name, "dir"));
}

/*
 * Records a server that exited during the experiment, with the last lines of its log, for the
 * verdict.
 */
static void record_server_exit(struct journal *j, const struct lab_exit *x)
{
	enum { LINES = 5 };
	char last[1024];
	json_t *o;

	lab_log__tail(x->log, LINES, "\n", last, sizeof(last));
	o = json_pack("{s:s,s:s,s:s*}", "node", x->node, "command", x->command, "fault", x->fault);
	fields__string(o, "last", last + (*last == '\n'));
	if (!x->masked || x->fault)
		fields__exit_status(o, x->status);
	journal__event(j, EVENT_SERVER_EXIT, journal__now(j), o);
}

/* The fault that has made the server exit is over, so nothing else would restart it. */
static void restart_late(struct lab *lab, struct journal *j, const struct lab_exit *x)
{
	struct error err = {0};
	const int started = lab__restart_late(lab, x->node, &err);

	if (started < 0)
		journal__impair_now(j, IMPAIRMENT_NOT_RESTARTED, x->fault, "%s: not restarted: %s",
				    x->fault, err.msg);
	if (started <= 0)
		return;
	record_node(j, x->node, "started");
	journal__log(j, journal__now(j), "%s: restarted, because it exited soon after %s", x->node,
		     x->fault);
}

void lab_events__record_exits(struct lab *lab, struct journal *j, struct observer *observer)
{
	struct lab_exit x;
	char exit_text[64];

	while (lab && lab__next_exit(lab, &x) == 1) {
		exit__describe(x.status, exit_text, sizeof(exit_text));
		journal__event(j, EVENT_NODE, journal__now(j),
			       json_pack("{s:s,s:s,s:s,s:s}", "node", x.node, "event",
					 x.fault ? "ended" : "exited", "command", x.command,
					 "status", exit_text));
		if (x.before_ready)
			continue;
		record_server_exit(j, &x);
		journal__log(j, journal__now(j), "%s: `%s` ended: %s", x.node, x.command,
			     exit_text);
		if (x.doubt)
			journal__impair_now(
				j, IMPAIRMENT_NOT_RESTARTED, x.fault,
				"%s: `%s` on %s failed soon after chaos had restarted it %s",
				x.fault, x.command, x.node, x.doubt);
		if (!observer)
			continue;
		if (!x.fault)
			observer__node_exited(observer, x.node);
		if (x.is_late)
			restart_late(lab, j, &x);
	}
}

void lab_events__check_restarts(struct lab *lab, struct journal *j)
{
	const char *fault, *node, *comm;

	while (lab && (fault = lab__next_not_restarted(lab, &node, &comm)))
		journal__impair_now(
			j, IMPAIRMENT_NOT_RESTARTED, fault,
			"%s: %s was not restarted on %s, or has another name now; chaos can restart only a program that has a command of `run` to itself",
			fault, comm, node);
}

void lab_events__rotate_logs(struct lab *lab, struct journal *j)
{
	const char *node, *log;

	if (!lab)
		return;
	lab__rotate_logs(lab);
	while ((node = lab__next_rotated(lab, &log)))
		journal__note(
			j, NOTE_WARNING,
			"%s: its log %s is larger than %d MiB; the first and the last part of it are kept, here and beside it in files that end in .first.log and .1.log",
			node, log, LAB_LOG_MAX >> 20);
}

void lab_events__note_discarded_logs(struct lab *lab, struct journal *j)
{
	const char *node, *log;
	off_t bytes;

	while (lab && (node = lab__next_truncated(lab, &log, &bytes)))
		journal__note(j, NOTE_WARNING,
			      "%s: %.1f MiB in the middle of its log %s were not kept", node,
			      (double)bytes / (1 << 20), log);
}
