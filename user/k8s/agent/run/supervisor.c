// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/supervisor.h"

#include "inject/datapath/dataplane.h"
#include "k8s/agent/run/child.h"
#include "k8s/agent/run/work_dir.h"
#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "run/coordination.h"
#include "run/run.h"

#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum {
	LIVE_EVERY_MS = 500, /* the interval for polling the state file */
	LIVE_URGENT_MS = 50, /* the same, while others depend on it */
	GRACE_PERIOD_S = 20, /* from SIGTERM to SIGKILL; the cleanup of a run takes 1-2 s */
	RESTARTS_MAX = 3,    /* of a child that something else has killed */
};

struct supervisor {
	struct run_object *object;
	struct supervisor_state state;
	int64_t spawned_ns; /* the run time at which the last child was started */
	int64_t next_poll_ns;
	enum { SENT_NOTHING, SENT_SIGTERM, SENT_SIGKILL } signalled;
	int64_t sigterm_ns;
	unsigned int kills; /* children that something else has killed */
	int64_t restart_at_ns;
	/* Since when a child should be running but is not (CLOCK_REALTIME), or 0. */
	int64_t outage_since_ns;
	const char *outage_cause;
	int64_t orphan_since_ns; /* when an orphan was first looked for; -1 once there is none */
	bool unpinned;		 /* supervisor__unpin() has been called since the last child */
};

struct supervisor *supervisor__new(struct run_object *object)
{
	struct supervisor *s = xcalloc(1, sizeof(*s));
	_cleanup_free_ char *path = work_dir__path(object->config->dir, object->uid);
	struct stat st;

	s->object = object;
	if (stat(path, &st) == 0) {
		s->state.disk = work_dir__bytes(path);
		s->state.directory = TAKE_PTR(path);
	}
	return s;
}

void supervisor__free(struct supervisor *s)
{
	if (!s)
		return;
	child__free(s->state.child);
	json_decref(s->state.members);
	json_decref(s->state.live);
	json_decref(s->state.report);
	free(s->state.directory);
	free(s);
}

const struct supervisor_state *supervisor__state(const struct supervisor *s)
{
	return &s->state;
}

/* --- the state of a previous agent ------------------------------------------------------------ */

/* The child of the previous agent died with it, at about the time of its last state file. */
static void detect_outage(struct supervisor *s, const json_t *status, const char *live)
{
	const char *phase = json__text(status, "phase", "");
	_cleanup_free_ char *path = work_dir__path(s->state.directory, live);
	struct stat st;

	if ((strcmp(phase, "Running") != 0 && strcmp(phase, "Interrupted") != 0) ||
	    stat(path, &st) < 0)
		return;
	/* There was no outage if the child exited on its own. */
	if (strcmp(json__text(s->state.live, "status", "interrupted"), "interrupted") != 0)
		return;
	s->outage_since_ns = timespec_ns(&st.st_mtim);
	s->outage_cause = "the agent was restarted";
}

void supervisor__restore(struct supervisor *s, const json_t *status)
{
	int64_t reported = json__integer(status, "segments", 0);

	if (s->state.directory)
		s->state.segments = work_dir__segments(s->state.directory);
	if (reported > s->state.segments && reported < RECORD_SEGMENTS_MAX)
		s->state.segments = (unsigned int)reported;
	if (s->state.directory && !s->state.members)
		s->state.members = work_dir__read_json(s->state.directory, "members.json");
	if (s->state.directory && s->state.segments && !s->state.live) {
		char name[40];

		snprintf(name, sizeof(name), "segment-%u.json", s->state.segments);
		s->state.live = work_dir__read_json(s->state.directory, name);
		detect_outage(s, status, name);
	}
}

bool supervisor__stop_orphan(struct supervisor *s)
{
	int64_t now = run_object__now(s->object);

	if (!s->state.directory || s->orphan_since_ns < 0)
		return true;
	if (!s->orphan_since_ns)
		s->orphan_since_ns = now;
	if (launcher__signal_orphan(s->object->config->launcher, s->object->uid,
				    s->object->config->pins ||
					    now > s->orphan_since_ns + 5 * NS_PER_S)) {
		s->orphan_since_ns = -1;
		return true;
	}
	run_object__requeue_at(s->object, now + 100 * NS_PER_MS);
	return false;
}

void supervisor__unpin(struct supervisor *s)
{
	if (s->unpinned)
		return;
	s->unpinned = true;
	if (launcher__unpin(s->object->config->launcher, s->object->uid) > 0)
		log_info("%s/%s: removed the pinned faults", s->object->ns, s->object->name);
}

/* --- members.json ----------------------------------------------------------------------------- */

static bool shares_roles(const struct supervisor *s)
{
	return s->object->spec.e && coordination__needs_decider(s->object->spec.e);
}

static json_t *view_of(const struct run_object *o)
{
	/* A decision gets as much time to reach all nodes as the result of a step. */
	const struct decider decider = {coordinate__decider(o->json), o->config->lead_ns / 2};
	json_auto_t *reports = status__reports(o->json);

	if (decider.node &&
	    status__is_unresponsive(json_object_get(reports, decider.node),
				    run_object__realtime(o) - run_object__clock_ahead(o)))
		json_object_del(reports, decider.node);
	return coordination__view(reports, o->config->node, &decider);
}

void supervisor__drop_members(struct supervisor *s)
{
	json_decref(TAKE_PTR(s->state.members));
}

void supervisor__set_members(struct supervisor *s, json_t *members)
{
	const struct runs_config *c = s->object->config;
	struct error err = {0};
	json_t *exempt =
		object__faults_node_traffic(s->object->json) ? NULL : c->ops->exempt(c->arg);

	if (exempt)
		json_object_set_new(members, "exempt", exempt);
	if (s->object->start_at_ns)
		json_object_set_new(members, "start_ns", json_integer(s->object->start_at_ns));
	if (s->spawned_ns > 0)
		json_object_set_new(members, "spawned_ns", json_integer(s->spawned_ns));
	if (kube__status(s->object->json, "steps"))
		json_object_set(members, "steps", kube__status(s->object->json, "steps"));
	if (shares_roles(s))
		json_object_set_new(members, "view", view_of(s->object));
	if (s->outage_since_ns)
		json_object_set_new(members, "off",
				    json_pack("{s:I,s:s}", "since_ns",
					      (json_int_t)s->outage_since_ns, "why",
					      s->outage_cause));
	if (s->state.members && json_equal(s->state.members, members)) {
		json_decref(members);
		return;
	}
	if (s->state.directory &&
	    work_dir__write_json(s->state.directory, "members.json", members, &err) < 0) {
		log_error("%s", err.msg);
		json_decref(members);
		return;
	}
	json_decref(s->state.members);
	s->state.members = members;
}

void supervisor__deny_logs(struct supervisor *s)
{
	json_t *members;

	if (!json_object_get(s->state.members, "logs"))
		return;
	members = json_deep_copy(s->state.members);
	json_object_del(members, "logs");
	supervisor__set_members(s, members);
}

void supervisor__update_members(struct supervisor *s)
{
	const json_t *steps = kube__status(s->object->json, "steps");

	if (s->object->start_at_ns && s->state.members &&
	    (!json_object_get(s->state.members, "start_ns") || shares_roles(s) ||
	     (steps && !json_equal(steps, json_object_get(s->state.members, "steps")))))
		supervisor__set_members(s, json_copy(s->state.members));
}

/* --- starting and stopping -------------------------------------------------------------------- */

static int prepare_dir(struct supervisor *s, struct error *err)
{
	const bool fresh = !s->state.directory;
	int r;

	if (fresh) {
		r = work_dir__create(s->object->config->dir, s->object->uid, &s->state.directory,
				     err);
		if (r)
			return r;
	}
	if (fresh || !s->state.segments) {
		r = work_dir__write_json(s->state.directory, "object.json", s->object->json, err);
		if (r)
			return r;
	}
	r = work_dir__write(s->state.directory, "experiment.yaml", s->object->spec.e->resolved,
			    err);
	if (r)
		return r;
	return work_dir__write_json(s->state.directory, "members.json", s->state.members, err);
}

bool supervisor__backoff_expired(struct supervisor *s)
{
	if (run_object__now(s->object) >= s->restart_at_ns)
		return true;
	run_object__requeue_at(s->object, s->restart_at_ns);
	return false;
}

int supervisor__start(struct supervisor *s, const json_t *secrets, struct error *err)
{
	struct child_spec spec = {
		.launcher = s->object->config->launcher,
		.uid = s->object->uid,
		.secrets = secrets,
		.segment = s->state.segments + 1,
		.start_at_ns = s->object->start_at_ns,
	};
	int r;

	if (spec.segment > RECORD_SEGMENTS_MAX)
		return err__set(err, -EUSERS, "its process was restarted too many times");
	if (s->object->start_at_ns)
		s->spawned_ns = run_object__realtime(s->object) - s->object->start_at_ns;
	if (s->outage_since_ns || s->spawned_ns > 0)
		supervisor__set_members(s, json_copy(s->state.members));
	r = prepare_dir(s, err);
	if (r)
		return r;
	spec.directory = s->state.directory;
	r = child__start(&spec, &s->state.child, err);
	if (r)
		return r;
	s->state.segments = spec.segment;
	s->unpinned = false;
	s->outage_since_ns = 0;
	s->state.started_ns = run_object__now(s->object);
	s->signalled = SENT_NOTHING;
	json_decref(TAKE_PTR(s->state.live));
	json_decref(TAKE_PTR(s->state.report));
	s->next_poll_ns = 0;
	s->state.clock_known = s->object->config->ops->clock(
		s->object->config->arg, &s->state.clock_lo_ns, &s->state.clock_hi_ns);
	log_info("%s %s/%s: segment %u started", s->object->kind->kind, s->object->ns,
		 s->object->name, spec.segment);
	return 0;
}

void supervisor__terminate(struct supervisor *s)
{
	int64_t now = run_object__now(s->object);

	if (s->signalled == SENT_NOTHING) {
		child__terminate(s->state.child, false);
		s->signalled = SENT_SIGTERM;
		s->sigterm_ns = now;
	} else if (s->signalled == SENT_SIGTERM &&
		   now >= s->sigterm_ns + GRACE_PERIOD_S * NS_PER_S) {
		child__terminate(s->state.child, true);
		s->signalled = SENT_SIGKILL;
	}
	if (s->signalled == SENT_SIGTERM)
		run_object__requeue_at(s->object, s->sigterm_ns + GRACE_PERIOD_S * NS_PER_S);
}

void supervisor__kill(struct supervisor *s)
{
	if (s->state.child)
		child__terminate(s->state.child, true);
}

bool supervisor__has_exited(const struct supervisor *s)
{
	int status;

	return s->state.child && child__has_exited(s->state.child, &status);
}

bool supervisor__stop(struct supervisor *s)
{
	if (supervisor__has_exited(s))
		child__free(TAKE_PTR(s->state.child));
	if (s->state.child)
		supervisor__terminate(s);
	return !s->state.child;
}

/* --- the child's state and exit --------------------------------------------------------------- */

static void update_report(struct supervisor *s)
{
	const struct experiment *e = s->object->spec.e;

	json_decref(s->state.report);
	s->state.report = e ? coordination__report(e, s->state.live) : NULL;
	/* This key changes with each write of a client, which is too often for the API server. */
	json_object_del(s->state.report, "last_acked");
}

static void read_live(struct supervisor *s)
{
	json_t *live = child__read_state(s->state.child);
	/* Other nodes wait for its readiness and its roles, and other runs until it is ready. */
	const bool awaited = !s->object->start_at_ns || !s->state.live || shares_roles(s);
	const int64_t every_ms = awaited ? LIVE_URGENT_MS : LIVE_EVERY_MS;

	if (json_is_object(live)) {
		json_decref(s->state.live);
		s->state.live = live;
		update_report(s);
	} else {
		json_decref(live);
	}
	s->state.memory = child__memory(s->state.child);
	s->state.disk = work_dir__bytes(s->state.directory);
	s->next_poll_ns = run_object__now(s->object) + every_ms * NS_PER_MS;
}

void supervisor__poll(struct supervisor *s)
{
	if (run_object__now(s->object) >= s->next_poll_ns)
		read_live(s);
	run_object__requeue_at(s->object, s->next_poll_ns);
}

bool supervisor__is_armed(const struct supervisor *s)
{
	return !strcmp(json__text(s->state.live, "phase", ""), "armed");
}

/* The reason for the exit according to the child's last state file, or NULL. */
static const char *reason_of(const struct supervisor *s)
{
	const char *reason = json__text(s->state.live, "reason", "");

	return *reason ? reason : NULL;
}

static bool was_aborted(const struct supervisor *s)
{
	return !strcmp(json__text(s->state.live, "status", ""), "aborted");
}

const char *supervisor__abort_message(const struct supervisor *s)
{
	if (!s->state.segments || !was_aborted(s))
		return NULL;
	return reason_of(s) ?: "a guard has aborted the run";
}

/* True if the child exited with a runtime error, or a status that `chaos run` does not use. */
static bool is_crash(const struct supervisor *s, int status)
{
	if (WIFSIGNALED(status))
		return false;
	switch (WEXITSTATUS(status)) {
	case EXIT_PASS:
	case EXIT_EXPECTATION:
	case EXIT_INTERRUPTED:
		return false;
	case EXIT_RUNTIME:
		return !was_aborted(s);
	default:
		return true;
	}
}

/* A position in the child's experiment.yaml means nothing to the creator of the object. */
static void remove_position(char *message)
{
	static const char file[] = "/experiment.yaml:";
	const char *rest = strstr(message, file);

	if (!rest)
		return;
	rest += strlen(file);
	rest += strspn(rest, "0123456789:");
	rest += *rest == ' ';
	memmove(message, rest, strlen(rest) + 1);
}

/* The message is the child's own reason, else the last line of its output. */
static void describe_crash(const struct supervisor *s, int status, struct child_exit *ret)
{
	const char *reason = reason_of(s);

	ret->failure = "ProcessFailed";
	if (reason)
		snprintf(ret->message, sizeof(ret->message), "%s", reason);
	else if (!*child__last_output(s->state.child, ret->message, 400))
		snprintf(ret->message, sizeof(ret->message),
			 "the run's process exited with status %d", WEXITSTATUS(status));
	remove_position(ret->message);
}

/* A killed child is restarted after a growing delay, at most RESTARTS_MAX times. */
static void handle_kill(struct supervisor *s, int status, struct child_exit *ret)
{
	bool oom = WTERMSIG(status) == SIGKILL && child__oom_killed(s->state.child);

	s->outage_since_ns = run_object__realtime(s->object);
	s->outage_cause = oom ? "out of memory, its process was killed" : "its process was killed";
	s->restart_at_ns = run_object__now(s->object) + s->kills * NS_PER_S;
	if (++s->kills <= RESTARTS_MAX)
		return;
	s->state.crash_loop = true;
	ret->failure = oom ? "OutOfMemory" : "ProcessKilled";
	snprintf(ret->message, sizeof(ret->message), "%s %u times",
		 oom ? "out of memory: the run's process was killed"
		     : "the run's process was killed",
		 s->kills);
}

struct child_exit supervisor__reap(struct supervisor *s)
{
	const bool terminated = s->signalled != SENT_NOTHING;
	struct child_exit outcome = {0};
	int status = 0;

	child__has_exited(s->state.child, &status);
	read_live(s);
	outcome.interrupted = terminated || WIFSIGNALED(status);
	if (WIFSIGNALED(status) && !terminated)
		handle_kill(s, status, &outcome);
	else if (is_crash(s, status))
		describe_crash(s, status, &outcome);
	else if (!terminated && WEXITSTATUS(status) == EXIT_INTERRUPTED)
		run_object__set_message(s->object, "stopped by a user on the node");
	log_info("%s %s/%s: segment %u ended, status %d", s->object->kind->kind, s->object->ns,
		 s->object->name, s->state.segments,
		 WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status));
	child__free(TAKE_PTR(s->state.child));
	return outcome;
}

/* --- outages ---------------------------------------------------------------------------------- */

int64_t supervisor__outage_since(const struct supervisor *s)
{
	return s->outage_since_ns;
}

void supervisor__clear_outage(struct supervisor *s)
{
	s->outage_since_ns = 0;
}

void supervisor__report_outage(struct supervisor *s)
{
	char message[200], at[40];
	bool processes = false;

	if (!s->outage_since_ns)
		return;
	for (size_t i = 0; i < s->object->spec.e->n_faults; i++)
		processes |= fault__is_process(&s->object->spec.e->faults[i]);
	/* Process faults ended at once; pinned faults ended when their lease expired. */
	if (s->object->config->pins && !processes)
		s->outage_since_ns += LEASE_PINNED_S * NS_PER_S;
	if (s->object->end_ns && s->outage_since_ns >= s->object->end_ns) {
		s->outage_since_ns = 0;
		return;
	}
	snprintf(message, sizeof(message), "the faults%s were off from %s on: %s",
		 processes ? " of processes" : "",
		 timestamp__format(s->outage_since_ns, at, sizeof(at)), s->outage_cause);
	run_object__set_message(s->object, message);
	s->object->reason = "FaultsWereOff";
	s->outage_since_ns = 0;
}
