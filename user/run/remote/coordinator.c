// SPDX-License-Identifier: GPL-2.0-only
/*
 * coordinator.c: coordinator__run() takes all machines through the same stages, and begins each
 * stage only when every machine has finished the one before. agent.h lists the messages.
 */
#include "run/remote/coordinator.h"
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/log.h"
#include "run/control.h"
#include "run/coordination.h"
#include "run/guards.h"
#include "run/remote/clock_offset.h"
#include "run/remote/connection.h"
#include "run/remote/members.h"
#include "run/remote/overview.h"
#include "run/remote/package.h"
#include "run/remote/records.h"

#include <inttypes.h>
#include <string.h>
#include <sys/random.h>

enum {
	TICK_MS = 100,
	HEARTBEAT_MS = 500,
	CLOCK_SAMPLES = 16,
	/* The start is this far ahead, plus some round trips, so that no machine is late. */
	LEAD_MS = 500,
	LEAD_ROUND_TRIPS = 4,
	/* Likewise for a decision, which needs at most one round trip to get to another machine. */
	DECISION_LEAD_MS = 100,
	DECISION_ROUND_TRIPS = 2,
	/*
	 * Limits the messages read from one machine at a time, so that it cannot starve the others.
	 */
	MESSAGES_PER_BATCH = 64,
	REPEAT_MS = 2000, /* a line that several machines log within this time is shown once */
	RECENT_LINES_MAX = 1000,
	/*
	 * How long a machine that responds may take to get ready, or to end once that is due. The
	 * final reads of a large system take minutes.
	 */
	STAGE_TIMEOUT_S = 900,
	/* By default, the sshd of a jump host begins to drop connections at 10 that are logging in. */
	CONNECTING_MAX = 8,
};

enum machine_stage {
	MACHINE_CONNECTING,
	MACHINE_PREPARING,
	MACHINE_PREPARED, /* its inventory has arrived */
	MACHINE_ATTACHING,
	MACHINE_READY,
	MACHINE_RUNNING,
	MACHINE_ENDED, /* it has sent "ended", or its connection is lost */
};

struct machine {
	const char *name;
	char id[48];		       /* of its record there */
	struct connection *connection; /* NULL once it is lost */
	enum machine_stage stage;
	int record_fd;
	bool has_record, complete;
	int64_t recorded_ns; /* its record has arrived up to this time of our CLOCK_MONOTONIC */
	int64_t final_stage; /* the last enum final_stage that it has completed, or 0 */
	int64_t ticket, ticket_ns; /* its request for the lock, or 0; and when that arrived */

	struct clock_offset before, after; /* measured before and after the run */
	struct clock_offset *measuring;	   /* where the samples go, or NULL */
	unsigned int samples_left;
	int64_t ping_ns; /* when the unanswered ping was sent, or 0 */

	int64_t silent_ns; /* when its last long silence began, after which it may give up; or 0 */
	json_t *view;	   /* the last one that was sent */
	int64_t next_heartbeat_ns;
};

struct coordinator {
	const struct experiment *e;
	const struct run_options *opts;
	struct machine *machines;
	size_t n;
	json_t *package;
	int64_t run_number; /* see struct run_coordinator */
	/* By the name of the machine: */
	json_t *inventories, *statuses, *reports, *endings;
	json_t *reads;	/* {workload: {machine: the result of its last final read}} */
	json_t *owners; /* {instance: the name of its machine} */
	json_t *status; /* of the whole run, as last shown */
	json_t *recent; /* {line: {at_ns, machine}} of when it was shown */
	json_t *steps;	/* the results of checks, as steps__times() accepts them */
	struct decider decider;
	bool views_dirty; /* the views may have changed since they were sent */

	char id[160];
	char *dir; /* NULL without a record */
	int log_fd;
	struct journal *journal; /* the clock and the outcome; it records nothing */
	struct registration *registration;
	struct control *control;
	struct analysis_worker *analysis;
	struct guards *guards;

	bool started;
	bool checking;	     /* for `chaos check`: a machine ends with its description */
	int64_t deadline_ns; /* of the current stage, in CLOCK_MONOTONIC */
	int64_t ended_ns;    /* the run time at which it was ended early */
	char *loss;	     /* names the first machine that was lost after the start, or NULL */
	bool rejected;	     /* a machine has found the experiment invalid */
	struct error *err;
};

#define for_each_machine(c, m) \
	for (struct machine *m = (c)->machines; m < (c)->machines + (c)->n; m++)

static int64_t run_time(const struct coordinator *c)
{
	return c->started ? journal__now(c->journal) : 0;
}

static bool is_ending(const struct coordinator *c)
{
	return journal__outcome(c->journal) != RUN_NOT_ENDED;
}

static size_t count_reached(const struct coordinator *c, enum machine_stage at_least)
{
	size_t n = 0;

	for_each_machine(c, m)
		n += m->stage >= at_least;
	return n;
}

/* ---- ending early ---- */

/* Call it after journal__end(). */
static void stop_all(struct coordinator *c)
{
	c->ended_ns = run_time(c);
	c->deadline_ns = clock__now() + STAGE_TIMEOUT_S * NS_PER_S;
	for_each_machine(c, m)
		if (m->stage > MACHINE_CONNECTING && m->stage < MACHINE_ENDED)
			connection__send(m->connection, "stop", NULL);
}

/* The first failure is the reason why the run ends. The user also gets the others. */
static void fail(struct coordinator *c, struct error *why)
{
	if (!is_ending(c)) {
		journal__end(c->journal, RUN_FAILED, "%s", why->msg);
		stop_all(c);
	}
	err__collect(c->err, why);
}

/* @since_ns is in CLOCK_MONOTONIC. */
static void say_missing(const struct coordinator *c, const struct machine *m, int64_t since_ns,
			struct error *why)
{
	const int64_t t_ns = since_ns - journal__t0(c->journal);

	err__prefix(why, "%s is missing from %.1f s on", m->name,
		    (double)(t_ns > 0 ? t_ns : 0) / NS_PER_S);
}

/* A machine has dropped out, whether we have noticed that or it has given up by itself. */
static void fail_machine(struct coordinator *c, struct error *why)
{
	if (c->started && !c->loss)
		c->loss = xstrdup(why->msg);
	fail(c, why);
}

static void mark_lost(struct coordinator *c, struct machine *m, struct error *why)
{
	const int64_t since_ns = connection__last_received(m->connection);

	connection__close(TAKE_PTR(m->connection), false);
	m->samples_left = 0;
	json_object_del(c->statuses, m->name);
	json_object_del(c->reports, m->name);
	if (m->stage == MACHINE_ENDED)
		return;
	m->stage = MACHINE_ENDED;
	if (c->started)
		say_missing(c, m, since_ns, why);
	else
		err__prefix(why, "%s", m->name);
	fail_machine(c, why);
}

static void check_interrupt(struct coordinator *c)
{
	const int sig = c->opts->stop ? *c->opts->stop : 0;

	if (is_ending(c) || (!sig && !control__stop_requested(c->control)))
		return;
	if (sig)
		journal__end(c->journal, RUN_INTERRUPTED, "SIG%s", sigabbrev_np(sig) ?: "?");
	else
		journal__end(c->journal, RUN_INTERRUPTED, "chaos stop");
	stop_all(c);
}

/* ---- messages of a machine ---- */

static void ping(struct machine *m)
{
	if (m->ping_ns)
		return;
	m->ping_ns = clock__now();
	connection__send(m->connection, "ping", NULL);
}

static int on_pong(struct machine *m, const json_t *pong, struct error *err)
{
	const struct clock_sample s = {
		.sent_ns = m->ping_ns,
		.received_ns = clock__now(),
		.received_realtime_ns = clock__realtime(),
		.monotonic_ns = json__integer(pong, "monotonic_ns", -1),
		.realtime_ns = json__integer(pong, "realtime_ns", -1),
	};

	m->ping_ns = 0;
	if (!s.sent_ns || !m->samples_left)
		return 0;
	if (!clock_offset__add(m->measuring, &s))
		return err__set(err, -ERANGE, "its clock is out of range");
	if (--m->samples_left)
		ping(m);
	return 0;
}

static void on_hello(struct coordinator *c, struct machine *m)
{
	m->stage = MACHINE_PREPARING;
	connection__send(m->connection, "prepare",
			 json_pack("{s:I,s:s,s:s,s:O,s:b,s:i,s:i,s:i}", "run_number",
				   (json_int_t)c->run_number, "id", m->id, "machine", m->name,
				   "package", c->package, "record", c->dir != NULL, "attach",
				   (int)c->opts->mode, "queue", (int)c->opts->queue, "rcu",
				   (int)c->opts->rcu));
}

static void on_log(struct coordinator *c, const struct machine *m, const json_t *message)
{
	const bool is_count = json_is_true(json_object_get(message, "is_count"));
	const int64_t now = clock__now(), t_ns = json__integer(message, "t_ns", 0);
	char line[400];
	const json_t *shown;

	snprintf(line, sizeof(line), "%s", json__text(message, "text", ""));
	/* A line that one machine repeats is news, and so is a count, which is that of its machine. */
	shown = json_object_get(c->recent, line);
	if (now - json__integer(shown, "at_ns", INT64_MIN / 2) < REPEAT_MS * NS_PER_MS &&
	    strcmp(json__text(shown, "machine", ""), m->name) != 0 && !is_count)
		return;
	if (json_object_size(c->recent) > RECENT_LINES_MAX)
		json_object_clear(c->recent);
	json_object_set_new(c->recent, line,
			    json_pack("{s:I,s:s}", "at_ns", (json_int_t)now, "machine", m->name));
	journal__log(c->journal, c->started ? t_ns : 0, "%s [%s]", line, m->name);
}

static void on_status(struct coordinator *c, const struct machine *m, json_t *status)
{
	json_t *report = overview__report(c->e, status, c->owners, m->name);

	c->views_dirty |= !json_equal(report, json_object_get(c->reports, m->name));
	json_object_set_new(c->reports, m->name, report);
	json_object_set(c->statuses, m->name, status);
}

static void on_read(struct coordinator *c, const struct machine *m, const json_t *message)
{
	json_object_set(json_object_get(c->reads, json__text(message, "workload", "")), m->name,
			json_object_get(message, "result"));
	c->views_dirty = true;
}

/* If the machines can no longer be told apart, they keep the addresses that they know. */
static void on_addresses(struct coordinator *c, const struct machine *from, const json_t *message)
{
	json_auto_t *members = NULL;
	struct error ignored = {0};

	inventory__set_addresses(json_object_get(c->inventories, from->name),
				 json_object_get(message, "addresses"));
	if (members__combine(c->e, c->inventories, &members, &ignored))
		return;
	for_each_machine(c, m)
		if (m->stage == MACHINE_RUNNING)
			connection__send(m->connection, "moved", members__for(members, m->name));
}

/* The name of the file comes from the experiment, not from the machine. */
static int on_output(const struct coordinator *c, const json_t *message, struct error *err)
{
	for (size_t i = 0; i < c->e->n_workloads; i++)
		if (!strcmp(c->e->workloads[i].name, json__text(message, "workload", "")))
			return records__write_output(c->dir, c->e->workloads[i].name, message, err);
	return 0;
}

static void on_ended(struct coordinator *c, struct machine *m, json_t *message)
{
	const int64_t status = json__integer(message, "exit", EXIT_RUNTIME);
	const bool checked = c->checking && m->stage >= MACHINE_ATTACHING &&
			     json_object_get(message, "description");
	const bool early = m->stage != MACHINE_RUNNING && !checked;
	const char *text = json__text(message, "error", "");
	struct error why = {0};

	m->complete = m->stage == MACHINE_RUNNING;
	m->stage = MACHINE_ENDED;
	m->final_stage = FINAL_INVARIANTS_SETTLED;
	c->views_dirty = true;
	json_object_set(c->endings, m->name, message);
	if (status == EXIT_PASS && !early)
		return;
	if (is_ending(c) && (status == EXIT_INTERRUPTED || !*text))
		return;
	c->rejected |= status == EXIT_USAGE && !c->started;
	err__set(&why, -EIO, "%s", *text ? text : "the run was stopped there");
	if (c->started && m->silent_ns && clock__now() - m->silent_ns < 3 * LEASE_S * NS_PER_S)
		say_missing(c, m, m->silent_ns, &why);
	else
		err__prefix(&why, "%s", m->name);
	fail_machine(c, &why);
}

/* A message that does not fit the stage of its machine is ignored. */
static int on_message(struct coordinator *c, struct machine *m, json_t *message, struct error *err)
{
	if (message__is(message, "pong"))
		return on_pong(m, message, err);
	if (m->stage == MACHINE_ENDED)
		return 0;
	if (message__is(message, "hello") && m->stage == MACHINE_CONNECTING) {
		on_hello(c, m);
	} else if (message__is(message, "inventory") && m->stage == MACHINE_PREPARING) {
		json_object_set(c->inventories, m->name, message);
		m->stage = MACHINE_PREPARED;
	} else if (message__is(message, "ready") && m->stage == MACHINE_ATTACHING) {
		m->stage = MACHINE_READY;
	} else if (message__is(message, "status") && m->stage == MACHINE_RUNNING) {
		on_status(c, m, message);
	} else if (message__is(message, "record") && m->record_fd >= 0) {
		m->has_record = true;
		return records__append(m->record_fd, message, err);
	} else if (message__is(message, "recorded")) {
		m->recorded_ns =
			CLAMP(json__integer(message, "monotonic_ns", 0), 0, INT64_MAX / 2) -
			m->before.monotonic_ns;
	} else if (message__is(message, "output") && c->dir) {
		return on_output(c, message, err);
	} else if (message__is(message, "read")) {
		on_read(c, m, message);
	} else if (message__is(message, "addresses") && m->stage == MACHINE_RUNNING) {
		on_addresses(c, m, message);
	} else if (message__is(message, "final")) {
		m->final_stage = json__integer(message, "stage", 0);
		c->views_dirty = true;
	} else if (message__is(message, "lock") || message__is(message, "unlock")) {
		m->ticket = json__integer(message, "ticket", 0);
		m->ticket_ns = clock__now();
		c->views_dirty = true;
	} else if (message__is(message, "log")) {
		on_log(c, m, message);
	} else if (message__is(message, "ended")) {
		on_ended(c, m, message);
	}
	return 0;
}

static int check_silence(const struct coordinator *c, const struct machine *m, struct error *err)
{
	const int64_t limit = c->started ? LEASE_S * NS_PER_S : CONNECTION_TIMEOUT_NS;
	const int64_t now = clock__now();

	if (now - connection__last_received(m->connection) > limit)
		return err__set(err, -ETIMEDOUT, "it has not responded for %lld s",
				limit / NS_PER_S);
	if (now > c->deadline_ns)
		return err__set(err, -ETIMEDOUT, "it responds, but makes no progress");
	return 0;
}

static void serve_machine(struct coordinator *c, struct machine *m)
{
	struct error why = {0};
	int r = 0;

	for (int i = 0; i < MESSAGES_PER_BATCH && !r; i++) {
		json_auto_t *message = NULL;

		r = connection__receive(m->connection, &message, &why);
		if (r <= 0)
			break;
		r = on_message(c, m, message, &why);
	}
	if (r || check_silence(c, m, &why))
		mark_lost(c, m, &why);
	else if (clock__now() - connection__last_received(m->connection) > LEASE_S * NS_PER_S / 2)
		m->silent_ns = connection__last_received(m->connection);
}

/* ---- the event loop ---- */

static int64_t common_final_stage(const struct coordinator *c)
{
	int64_t stage = FINAL_INVARIANTS_SETTLED;

	for_each_machine(c, m)
		stage = m->final_stage < stage ? m->final_stage : stage;
	return stage;
}

/* The machines get the lock for their final reads in the order of their requests. */
static const struct machine *lock_holder(const struct coordinator *c)
{
	const struct machine *first = NULL;

	for_each_machine(c, m)
		if (m->ticket && m->connection && m->stage != MACHINE_ENDED &&
		    (!first || m->ticket_ns < first->ticket_ns))
			first = m;
	return first;
}

static json_t *view_of(const struct coordinator *c, const struct machine *m)
{
	json_t *view = coordination__view(c->reports, m->name, &c->decider), *x;
	json_t *reads = json_deep_copy(c->reads);
	const char *workload;

	json_object_foreach(reads, workload, x)
		json_object_del(x, m->name);
	json_object_set_new(view, "reads", reads);
	/* A machine that has not reported yet may be running any action. */
	if (json_object_size(c->reports) < c->n)
		json_object_del(view, "actions");
	json_object_set_new(view, "final", json_integer(common_final_stage(c)));
	if (m == lock_holder(c))
		json_object_set_new(view, "lock", json_integer(m->ticket));
	return view;
}

/* Sends a machine its view when that has changed, and in any case as the heartbeat. */
static void send_view(struct coordinator *c, struct machine *m)
{
	const int64_t now = clock__now();
	json_auto_t *view = c->views_dirty ? view_of(c, m) : NULL;
	const bool due = now >= m->next_heartbeat_ns;

	if (view && !json_equal(view, m->view)) {
		json_decref(m->view);
		m->view = json_incref(view);
	} else if (!due) {
		return;
	}
	connection__send(m->connection, "view", json_copy(m->view));
	if (!due)
		return;
	m->next_heartbeat_ns = now + HEARTBEAT_MS * NS_PER_MS;
	ping(m);
}

static void send_views(struct coordinator *c)
{
	for_each_machine(c, m)
		if (m->connection && m->stage > MACHINE_CONNECTING)
			send_view(c, m);
	c->views_dirty = false;
}

/* Waits for at most a tick, and handles all that has arrived. */
static void serve(struct coordinator *c)
{
	const size_t n = c->n * CONNECTION_FDS;
	_cleanup_free_ struct pollfd *fds = xcalloc(n + 2, sizeof(*fds));
	bool ready = false;

	for (size_t i = 0; i < n + 2; i++)
		fds[i] = (struct pollfd){.fd = -1, .events = POLLIN};
	for (size_t i = 0; i < c->n; i++)
		if (c->machines[i].connection)
			ready |= connection__poll_fds(c->machines[i].connection,
						      fds + i * CONNECTION_FDS);
	if (c->registration)
		fds[n].fd = registration__fd(c->registration);
	if (c->opts->stop && !is_ending(c))
		fds[n + 1].fd = c->opts->wake_fd;
	poll(fds, n + 2, ready ? 0 : TICK_MS);
	if (fds[n].revents)
		control__serve(c->control, c->status);
	check_interrupt(c);
	for_each_machine(c, m)
		if (m->connection)
			serve_machine(c, m);
	send_views(c);
}

/* Returns false if the run ends before all machines have reached @stage. */
static bool await_stage(struct coordinator *c, enum machine_stage stage, const char *what)
{
	const struct run_ui *ui = &c->opts->ui;

	c->deadline_ns = clock__now() + STAGE_TIMEOUT_S * NS_PER_S;
	while (!is_ending(c) && count_reached(c, stage) < c->n) {
		if (ui->step)
			ui->step(ui->arg, what, count_reached(c, stage), c->n);
		serve(c);
	}
	return !is_ending(c);
}

static void measure_clocks(struct coordinator *c)
{
	bool busy = true;

	for_each_machine(c, m) {
		if (!m->connection)
			continue;
		m->measuring = c->started ? &m->after : &m->before;
		m->samples_left = CLOCK_SAMPLES;
		ping(m);
	}
	while (busy && (c->started || !is_ending(c))) {
		serve(c);
		busy = false;
		for_each_machine(c, m)
			busy |= m->samples_left > 0;
	}
}

/* ---- before the start ---- */

/* Fails the run if @r is an error. Returns true if it is not. */
static bool succeeded(struct coordinator *c, int r, struct error *why)
{
	c->rejected |= r == -EINVAL;
	if (r)
		fail(c, why);
	return !r;
}

static int connect_all(struct coordinator *c, struct error *err)
{
	_cleanup_free_ const char **names = experiment__machines(c->e, &c->n);
	uint64_t random[2] = {(uint64_t)clock__realtime(), (uint64_t)getpid()};
	int r;

	/* Other users of a machine must not be able to guess the name of the record's directory. */
	(void)!getrandom(random, sizeof(random), 0);
	c->run_number = clock__realtime();
	c->machines = xcalloc(c->n, sizeof(*c->machines));
	for (size_t i = 0; i < c->n; i++) {
		struct machine *m = &c->machines[i];

		*m = (struct machine){.name = names[i], .stage = MACHINE_ENDED, .record_fd = -1};
		snprintf(m->id, sizeof(m->id), "%016" PRIx64 "%016" PRIx64 "-%zu", random[0],
			 random[1], i);
	}
	r = package__build(c->e, &c->package, err);
	if (r)
		return r;
	c->deadline_ns = clock__now() + STAGE_TIMEOUT_S * NS_PER_S;
	for_each_machine(c, m) {
		while (!is_ending(c) &&
		       c->n - count_reached(c, MACHINE_PREPARING) >= CONNECTING_MAX)
			serve(c);
		if (is_ending(c))
			break;
		if (connection__open(m->name, &m->connection, err))
			return err__prefix(err, "%s", m->name);
		m->stage = MACHINE_CONNECTING;
	}
	return 0;
}

static void find_owners(struct coordinator *c, const json_t *members)
{
	const json_t *selector, *x;
	size_t i, k;

	json_array_foreach(json_object_get(members, "endpoints"), i, selector)
		json_array_foreach(json_object_get(selector, "pods"), k, x)
			json_object_set(c->owners, json__text(x, "place", ""),
					json_object_get(x, "node"));
	/* Addresses are probed from this machine, which is also where clients run by default. */
	for (i = 0; i < c->e->n_endpoints; i++)
		if (!json_object_get(c->owners, c->e->endpoints[i].name))
			json_object_set_new(c->owners, c->e->endpoints[i].name,
					    json_string(MACHINE_LOCAL));
}

/* Connects, collects the inventories, and sends each machine its members in a message of @type. */
static bool distribute(struct coordinator *c, const char *type)
{
	json_auto_t *members = NULL;
	struct error why = {0};

	if (!succeeded(c, connect_all(c, &why), &why) ||
	    !await_stage(c, MACHINE_PREPARED, "machines are connected") ||
	    !succeeded(c, members__combine(c->e, c->inventories, &members, &why), &why))
		return false;
	find_owners(c, members);
	for_each_machine(c, m) {
		connection__send(m->connection, type, members__for(members, m->name));
		m->stage = MACHINE_ATTACHING;
	}
	return true;
}

static int set_up(struct coordinator *c, struct error *err)
{
	json_auto_t *info = NULL;
	int r;

	run__new_id(c->e->name, c->id, sizeof(c->id));
	if (!c->opts->no_dir) {
		r = run_dir__create(c->opts->out, c->id, sizeof(c->id), &c->dir, err);
		if (r)
			return r;
		r = run_dir__populate(c->dir, c->e, &c->log_fd, err);
		if (r)
			return r;
		log__set_file(c->log_fd);
		c->analysis = analysis_worker__new(c->e, c->dir, false);
		analysis_worker__set_merge(c->analysis, records__merge);
		c->guards = guards__new(c->e, c->journal, c->analysis);
	}
	info = json_pack("{s:s,s:i,s:s*,s:s,s:I}", "name", c->e->name, "pid", (int)getpid(), "dir",
			 c->dir, "file", c->e->file, "started_realtime_ns",
			 (json_int_t)clock__realtime());
	r = registration__create(c->id, info, &c->registration, err);
	if (r)
		return r;
	c->control = control__new(c->registration, c->journal, c->opts->stop, c->opts->wake_fd);
	c->status = json_pack("{s:s,s:s,s:s,s:f}", "id", registration__id(c->registration), "name",
			      c->e->name, "phase", PHASE_ARMED, "t_s", 0.0);
	return 0;
}

/* How the run has ended, unless it is complete or still in progress. */
static json_t *end_json(const struct coordinator *c)
{
	const enum run_end end = journal__outcome(c->journal);

	/* It takes seconds to notice a loss, whose effects may have fired a guard by then. */
	if (c->loss)
		return json_pack("{s:s,s:o?,s:I}", "status", "failed", "reason",
				 json_string(c->loss), "t_ns", (json_int_t)c->ended_ns);
	/*
	 * The machines of an endless run say themselves whether the interruption was its normal
	 * end.
	 */
	if (!is_ending(c) || end == RUN_COMPLETE || (end == RUN_INTERRUPTED && c->e->endless))
		return NULL;
	return json_pack("{s:s,s:o?,s:s*,s:I}", "status", journal__outcome_name(c->journal),
			 "reason", json_string(journal__reason(c->journal)), "guard",
			 guards__fired(c->guards), "t_ns", (json_int_t)c->ended_ns);
}

static int write_index(const struct coordinator *c, struct error *err)
{
	const int64_t end_ns = is_ending(c) || c->e->until_stopped
				       ? clock__now()
				       : clock__now() + c->e->duration_ns;
	json_auto_t *machines = json_array(), *workloads = json_array(), *index = NULL;

	if (!c->dir)
		return 0;
	for (size_t i = 0; i < c->e->n_workloads; i++)
		json_array_append_new(workloads, json_string(c->e->workloads[i].name));
	for_each_machine(c, m)
		json_array_append_new(
			machines,
			json_pack("{s:s,s:s,s:I,s:I,s:b}", "name", m->name, "id", m->id,
				  "clock_offset_ns", (json_int_t)m->before.realtime_ns,
				  "clock_epsilon_ns",
				  (json_int_t)clock_offset__error(&m->before, &m->after, end_ns),
				  "complete", m->complete));
	index = json_pack("{s:O,s:O,s:o*}", "machines", machines, "workloads", workloads, "end",
			  end_json(c));
	return records__write_index(c->dir, index, err);
}

static int create_records(struct coordinator *c, struct error *err)
{
	for (size_t i = 0; c->dir && i < c->n; i++) {
		c->machines[i].record_fd = records__create(c->dir, i, err);
		if (c->machines[i].record_fd < 0)
			return c->machines[i].record_fd;
	}
	return write_index(c, err);
}

/* The nearest machine decides, because the reports of the others reach it first. */
static void choose_decider(struct coordinator *c, int64_t round_trip_ns)
{
	const struct machine *nearest = c->machines;

	for_each_machine(c, m)
		if (m->before.error_ns < nearest->before.error_ns)
			nearest = m;
	c->decider = (struct decider){nearest->name, DECISION_LEAD_MS * NS_PER_MS +
							     DECISION_ROUND_TRIPS * round_trip_ns};
	c->views_dirty = true;
}

/*
 * Each machine gets the same point in time in its own CLOCK_MONOTONIC, by which its kernel arms the
 * faults.
 */
static void start(struct coordinator *c)
{
	int64_t round_trip_ns = 0, start_ns;

	for_each_machine(c, m)
		if (2 * m->before.error_ns > round_trip_ns)
			round_trip_ns = 2 * m->before.error_ns;
	if (coordination__needs_decider(c->e))
		choose_decider(c, round_trip_ns);
	start_ns = clock__realtime() + LEAD_MS * NS_PER_MS + LEAD_ROUND_TRIPS * round_trip_ns;
	journal__start_at(c->journal, start_ns);
	c->started = true;
	c->deadline_ns = journal__t0(c->journal) + c->e->duration_ns + c->e->settle_ns +
			 STAGE_TIMEOUT_S * NS_PER_S;
	for_each_machine(c, m) {
		connection__send(m->connection, "view", NULL);
		connection__send(
			m->connection, "start",
			json_pack("{s:I,s:I}", "start_ns", (json_int_t)start_ns,
				  "start_monotonic_ns",
				  (json_int_t)(journal__t0(c->journal) + m->before.monotonic_ns)));
		m->stage = MACHINE_RUNNING;
	}
}

static bool prepare(struct coordinator *c)
{
	struct error why = {0};

	if (!succeeded(c, set_up(c, &why), &why) || !distribute(c, "members") ||
	    !await_stage(c, MACHINE_READY, "machines are ready"))
		return false;
	measure_clocks(c);
	return !is_ending(c) && succeeded(c, create_records(c, &why), &why);
}

/* ---- during the run ---- */

/* A result takes effect a little later, so that the next step begins on all machines at once. */
static void decide_steps(struct coordinator *c, int64_t now)
{
	/* A machine that has not reported yet may have a probe of any check. */
	if (json_object_size(c->reports) < c->n)
		return;
	for (size_t i = 0; i < c->e->n_steps; i++) {
		const struct experiment_step *s = &c->e->steps[i];
		const int result = s->kind == STEP_CHECK && !json_object_get(c->steps, s->name)
					   ? coordination__step_result(c->reports, s->name)
					   : 0;

		if (!result)
			continue;
		json_object_set_new(c->steps, s->name,
				    json_pack("{s:I,s:b}", "atMs",
					      (json_int_t)(now / NS_PER_MS + LEAD_MS), "passed",
					      result > 0));
		for_each_machine(c, m)
			if (m->stage == MACHINE_RUNNING)
				connection__send(m->connection, "steps",
						 json_pack("{s:O}", "steps", c->steps));
	}
}

static void update_status(struct coordinator *c, int64_t now)
{
	const struct experiment *e = c->e;
	json_t *duration = e->until_stopped ? json_null() : json__seconds(e->duration_ns);

	json_decref(c->status);
	c->status = overview__status(e, c->statuses, c->owners);
	json_object_update_new(c->status,
			       json_pack("{s:s,s:s,s:s*,s:o,s:I,s:o,s:O}", "id",
					 registration__id(c->registration), "name", e->name, "dir",
					 c->dir, "t_s", json__seconds(now), "at_ns",
					 (json_int_t)clock__now(), "duration_s", duration,
					 "warnings", journal__warnings(c->journal)));
}

static void abort_for_guards(struct coordinator *c)
{
	stop_all(c);
	err__set(c->err, -EIO, "%s", journal__reason(c->journal));
}

/*
 * The guards see only what has arrived. During the run, a machine that is silent is left to
 * check_silence(), which gives the better reason.
 */
static void check_lag(struct coordinator *c, int64_t now)
{
	const int64_t t0 = journal__t0(c->journal);
	const bool at_end = now > c->e->duration_ns;

	if (!c->guards || !c->e->n_guards)
		return;
	for_each_machine(c, m) {
		const int64_t recorded_ns = m->recorded_ns > t0 ? m->recorded_ns : t0;
		int64_t due_ns;

		if (is_ending(c) || m->stage != MACHINE_RUNNING)
			continue;
		due_ns = at_end ? t0 + c->e->duration_ns : connection__last_received(m->connection);
		if (guards__check_lag(c->guards, m->name, due_ns - recorded_ns, at_end, now))
			abort_for_guards(c);
	}
}

/* The guards wait for the first events of all machines, without which nothing can be merged. */
static void check_guards(struct coordinator *c, int64_t now)
{
	struct error why = {0};
	int r;

	if (!c->guards || !c->e->n_guards)
		return;
	for_each_machine(c, m)
		if (!m->has_record)
			return;
	r = analysis_worker__is_running(c->analysis) ? 0 : analysis_worker__start(c->analysis);
	if (r) {
		err__set(&why, r, "cannot start a process: %m");
		fail(c, &why);
		return;
	}
	guards__set_counts(c->guards, overview__active_counts(c->status));
	if (guards__tick(c->guards, NULL, now))
		abort_for_guards(c);
}

/* `inject` starts its command at the first tick with an active fault, so all must have it by then. */
static bool have_all_started(const struct coordinator *c)
{
	for_each_machine(c, m)
		if (!strcmp(json__text(json_object_get(c->statuses, m->name), "phase", PHASE_ARMED),
			    PHASE_ARMED))
			return false;
	return true;
}

static void monitor(struct coordinator *c)
{
	const struct run_ui *ui = &c->opts->ui;
	int64_t next_tick = 0;

	while (count_reached(c, MACHINE_ENDED) < c->n) {
		int64_t now;

		serve(c);
		now = journal__now(c->journal);
		if (now < next_tick || is_ending(c))
			continue;
		if (now > c->e->duration_ns) {
			check_lag(c, now);
			next_tick = INT64_MAX;
			continue;
		}
		/* The first tick that is shown must not wait, because a fault may be shorter. */
		if (have_all_started(c))
			next_tick = now + TICK_MS * NS_PER_MS;
		update_status(c, now);
		if (ui->tick && next_tick)
			ui->tick(ui->arg, c->status);
		decide_steps(c, now);
		check_guards(c, now);
		check_lag(c, now);
	}
	if (!is_ending(c))
		journal__end(c->journal, RUN_COMPLETE, "%s", "");
}

/* ---- after the run ---- */

/* A machine removes its record only if all of it is on the disk here. */
static void disconnect(struct coordinator *c)
{
	for_each_machine(c, m) {
		if (m->connection && m->complete && (m->record_fd < 0 || !fsync(m->record_fd)))
			connection__send(m->connection, "remove", NULL);
		m->record_fd = safe_close(m->record_fd);
	}
	for_each_machine(c, m)
		connection__close(TAKE_PTR(m->connection), m->stage > MACHINE_CONNECTING);
}

static void collect_results(const struct coordinator *c, struct run_result *ret)
{
	struct error hint = {0};

	ret->faults = overview__results(c->e, c->endings);
	ret->warnings = json_array();
	for_each_machine(c, m) {
		const json_t *ending = json_object_get(c->endings, m->name), *x;
		const char *text = json__text(ending, "impairment", NULL);
		size_t i;

		json_array_foreach(json_object_get(ending, "warnings"), i, x)
			if (json_is_string(x))
				json_array_append_new(
					ret->warnings,
					json_sprintf("%s: %s", m->name, json_string_value(x)));
		if (text && !ret->impairment)
			ret->impairment = xasprintf("%s: %s", m->name, text);
		if (!m->complete && c->dir)
			err__set(
				&hint, -EIO,
				"a machine without a connection ends its faults by itself within %d s, and keeps its record for `chaos report --fetch %s`",
				LEASE_S, c->dir);
	}
	err__collect(c->err, &hint);
}

/* The counts of a status are up to two ticks old, and only those of the end are exact. */
static void send_final_status(struct coordinator *c, const struct run_result *res)
{
	json_auto_t *status = overview__status(c->e, c->endings, NULL);
	json_auto_t *warnings = json_copy(res->warnings);

	if (c->loss)
		json_array_append_new(warnings,
				      json_sprintf("%s; its counts may be missing", c->loss));
	json_object_set(status, "warnings", warnings);
	registration__send_final(c->registration, status);
}

static void write_report(struct coordinator *c, struct run_result *ret)
{
	json_auto_t *result = NULL;
	const char *reason = "the process that writes it has died";
	struct error why = {0};
	int code = -EIO;

	json_object_set_new(c->status, "phase", json_string(PHASE_REPORT));
	registration__publish(c->registration, REGISTRY_LIVE, c->status);
	control__start_thread(c->control, json_deep_copy(c->status));
	result = analysis_worker__report(c->analysis);
	json_unpack(result, "{s:i,s:s}", "code", &code, "error", &reason);
	ret->summary = json_incref(json_object_get(result, "summary"));
	ret->report_failed = code != 0;
	ret->dir = xstrdup(c->dir);
	if (code)
		err__set(&why, code, "no report: %s", reason);
	err__collect(c->err, &why);
}

static void finish(struct coordinator *c, struct run_result *ret)
{
	struct error why = {0};

	/*
	 * A machine that sends messages but does not respond to pings must not delay the report for
	 * long.
	 */
	c->deadline_ns = clock__now() + 3 * NS_PER_S * LEASE_S;
	measure_clocks(c);
	if (write_index(c, &why))
		for_each_machine(c, m)
			m->complete = false;
	err__collect(c->err, &why);
	disconnect(c);
	collect_results(c, ret);
	send_final_status(c, ret);
	if (c->dir)
		write_report(c, ret);
}

static int exit_status(const struct coordinator *c, const struct run_result *res)
{
	const enum run_end end = journal__outcome(c->journal);

	if (c->rejected)
		return EXIT_USAGE;
	if (end == RUN_INTERRUPTED)
		return EXIT_INTERRUPTED;
	if (res->report_failed || end == RUN_FAILED || end == RUN_ABORTED)
		return EXIT_RUNTIME;
	return !res->summary || summary__verdict(res->summary) == VERDICT_PASS ? EXIT_PASS
									       : EXIT_EXPECTATION;
}

/* ---- entry points ---- */

static struct coordinator coordinator__new(const struct experiment *e,
					   const struct run_options *opts, struct error *err)
{
	struct coordinator c = {
		.e = e,
		.opts = opts,
		.inventories = json_object(),
		.statuses = json_object(),
		.reports = json_object(),
		.endings = json_object(),
		.reads = json_object(),
		.owners = json_object(),
		.recent = json_object(),
		.steps = json_object(),
		.log_fd = -1,
		.journal = journal__new(opts->ui.event, opts->ui.arg),
		.err = err,
	};

	for (size_t i = 0; i < e->n_workloads; i++)
		json_object_set_new(c.reads, e->workloads[i].name, json_object());
	return c;
}

static void coordinator__free(struct coordinator *c)
{
	json_t *const objects[] = {c->package, c->inventories, c->statuses, c->endings, c->owners,
				   c->status,  c->recent,      c->steps,    c->reads,	c->reports};

	disconnect(c);
	for_each_machine(c, m)
		json_decref(m->view);
	for (size_t i = 0; i < ARRAY_SIZE(objects); i++)
		json_decref(objects[i]);
	control__free(c->control);
	guards__free(c->guards);
	analysis_worker__free(c->analysis);
	registration__remove(c->registration);
	journal__free(c->journal);
	log__set_file(-1);
	safe_close(c->log_fd);
	/* A run that has not started leaves no directory behind. */
	if (c->dir && !c->started)
		run_dir__remove(c->dir);
	free(c->machines);
	free(c->dir);
	free(c->loss);
}

int coordinator__run(const struct experiment *e, const struct run_options *opts,
		     struct run_result *ret, struct error *err)
{
	_cleanup_(coordinator__free) struct coordinator c = coordinator__new(e, opts, err);

	if (e->capture.on) {
		err__set(err, -EINVAL,
			 "%s: packets cannot be captured on machines with `ssh`; run chaos there",
			 e->file);
		return EXIT_USAGE;
	}
	if (prepare(&c)) {
		start(&c);
		monitor(&c);
		finish(&c, ret);
	}
	return exit_status(&c, ret);
}

int coordinator__check(const struct experiment *e, json_t **ret, struct error *err)
{
	const struct run_options opts = {.no_dir = true};
	_cleanup_(coordinator__free) struct coordinator c = coordinator__new(e, &opts, err);

	c.checking = true;
	if (!distribute(&c, "check") || !await_stage(&c, MACHINE_ENDED, ""))
		return c.rejected ? EXIT_USAGE : EXIT_RUNTIME;
	*ret = json_object();
	for_each_machine(&c, m)
		json_object_set(
			*ret, m->name,
			json_object_get(json_object_get(c.endings, m->name), "description"));
	return EXIT_PASS;
}

static int request_output(struct connection *connection, const json_t *argv, json_t **ret,
			  struct error *err)
{
	json_auto_t *hello = NULL;
	int r = connection__await(connection, &hello, err);

	if (r)
		return r;
	connection__send(connection, "execute", json_pack("{s:O}", "argv", argv));
	return connection__await(connection, ret, err);
}

int coordinator__execute(const char *machine, const json_t *argv, json_t **ret, struct error *err)
{
	struct connection *connection = NULL;
	int r = connection__open(machine, &connection, err);

	if (r)
		return err__prefix(err, "%s", machine);
	r = request_output(connection, argv, ret, err);
	connection__close(connection, !r);
	return r ? err__prefix(err, "%s", machine) : 0;
}
