// SPDX-License-Identifier: GPL-2.0-only
/* run_child.c: this node's part of a run: its pods, and the child process that acts on them. */
#include "k8s/agent/run/runs_internal.h"

#include "inject/datapath/dataplane.h"
#include "k8s/client/json.h"
#include "k8s/pods/quota.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "run/run.h"

#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum {
	LIVE_EVERY_MS = 500,
	LIVE_FIRST_MS = 50,
	START_TOLD_MS = 2000,
	END_LIMIT_S = 20,  /* from SIGTERM to SIGKILL; the clean-up of a run takes 1-2 s */
	KILLED_MAX = 3,	   /* how often a killed child is started again */
	LATE_LIMIT_S = 60, /* how long a child may run after the run's end */
};

void agent_run__set_message(struct agent_run *r, const char *words)
{
	char *was = r->message;

	r->message = words ? xstrdup(words) : NULL;
	free(was);
	r->reason = NULL;
	r->dirty = true;
}

/* What this node's agent has written, not others because it did not answer. */
static const json_t *own_status(const struct agent_run *r)
{
	const json_t *own = json_object_get(kube__status(r->obj, "nodes"), r->runs->c.node);

	return status__is_missing(own) ? NULL : own;
}

/* True if everything is attached and the child only waits for the start. */
static bool is_ready(const struct agent_run *r)
{
	return !strcmp(json__text(r->live, "phase", ""), "armed");
}

bool agent_run__concerned(const struct agent_run *r)
{
	return r->begun && (r->segments || r->child || r->n_here || r->failed || own_status(r));
}

enum node_phase agent_run__node_phase(const struct agent_run *r)
{
	int64_t now = agent_run__realtime(r);
	bool before = !r->start_at_ns || now < r->start_at_ns;

	/*
	 * Report the start together with the first effects, which the child tells a little later.
	 */
	if (r->child && !before && is_ready(r) && now < r->start_at_ns + START_TOLD_MS * NS_PER_MS)
		return NODE_ARMED;
	if (r->child)
		return !before ? NODE_RUNNING : is_ready(r) ? NODE_ARMED : NODE_WAITING;
	/* The collector does not wait for a node that is Done or Failed: send the record before. */
	if (r->over && r->segments && (r->record == RECORD_NONE || r->record == RECORD_PACKED))
		return NODE_RUNNING;
	if (r->failed)
		return r->segments ? NODE_FAILED : NODE_REFUSED;
	if (r->over)
		return NODE_DONE;
	if (coordinate__paused(r->obj))
		return NODE_PAUSED;
	return r->runs->ending && r->segments ? NODE_INTERRUPTED : NODE_WAITING;
}

/* --- state of a previous agent ---------------------------------------------------------------- */

/* This node's last status. A late patch may have reached a new object of this name: see the uid. */
static const json_t *said_before(const struct agent_run *r)
{
	const json_t *own = own_status(r);

	return !strcmp(json__text(own, "uid", r->uid), r->uid) ? own : NULL;
}

/* Restore the state from the status. True if this node's part was over. */
static bool said_it_was_over(struct agent_run *r)
{
	const json_t *own = said_before(r), *record = json_object_get(own, "record");
	const char *phase = json__text(own, "phase", ""),
		   *message = json__text(own, "message", NULL);
	bool failed = !strcmp(phase, "Failed");

	if (strcmp(phase, "Done") != 0 && !failed)
		return false;
	r->failed = failed;
	if (message)
		agent_run__set_message(r, message);
	r->record = record ? RECORD_SENT : RECORD_LOST;
	r->size.chunks = (unsigned int)json__integer(record, "chunks", 0);
	r->size.bytes = (uint64_t)json__integer(record, "bytes", 0);
	return true;
}

/* The child of the previous agent ended with it, at the time of its last state file. */
static void note_gap(struct agent_run *r, const json_t *own, const char *live)
{
	const char *phase = json__text(own, "phase", "");
	_cleanup_free_ char *path = run_dir__path(r->directory, live);
	struct stat st;

	if ((strcmp(phase, "Running") != 0 && strcmp(phase, "Interrupted") != 0) ||
	    stat(path, &st) < 0)
		return;
	/* The child ended by itself: there is no gap. */
	if (strcmp(json__text(r->live, "status", "interrupted"), "interrupted") != 0)
		return;
	r->off_since_ns = timespec_ns(&st.st_mtim);
	r->off_why = "the agent was started again";
}

void agent_run__look(struct agent_run *r)
{
	const json_t *own = said_before(r);
	int64_t told = json__integer(own, "segments", 0);

	if (r->looked)
		return;
	r->looked = true;
	if (r->directory)
		r->segments = run_dir__segments(r->directory);
	if (told > r->segments && told < RECORD_SEGMENTS_MAX)
		r->segments = (unsigned int)told;
	if (r->directory && !r->members)
		r->members = run_dir__read_json(r->directory, "members.json");
	if (r->directory && r->segments && !r->live) {
		char name[40];

		snprintf(name, sizeof(name), "segment-%u.json", r->segments);
		r->live = run_dir__read_json(r->directory, name);
		note_gap(r, own, name);
	}
	r->over = own && said_it_was_over(r);
}

bool agent_run__end_left_over(struct agent_run *r)
{
	int64_t now = agent_run__now(r);

	if (!r->directory || r->left_over_since_ns < 0)
		return true;
	if (!r->left_over_since_ns)
		r->left_over_since_ns = now;
	if (!child__end_left_over(r->directory,
				  r->runs->c.pins || now > r->left_over_since_ns + 5 * NS_PER_S)) {
		r->left_over_since_ns = -1;
		return true;
	}
	agent_run__wake_at(r, now + 100 * NS_PER_MS);
	return false;
}

void agent_run__fail(struct agent_run *r, const char *reason, const char *why)
{
	r->failed = true;
	agent_run__set_message(r, why);
	r->reason = reason;
	agent_run__event(r, true, reason, why);
}

/* --- the child -------------------------------------------------------------------------------- */

/* The directory in which the child pins its faults, so that they stay on without it; NULL: none. */
static char *pins_of(const struct agent_run *r)
{
	return r->runs->c.pins ? run_dir__path(r->runs->c.pins, r->uid) : NULL;
}

void agent_run__end_kept(struct agent_run *r)
{
	_cleanup_free_ char *path = r->kept_ended ? NULL : pins_of(r);

	r->kept_ended = true;
	if (path && dataplane__unpin(path))
		log_info("%s/%s: the faults that had stayed on are off", r->ns, r->name);
}

static int prepare_dir(struct agent_run *r, struct error *err)
{
	bool fresh = !r->directory;
	int rc = 0;

	if (fresh)
		rc = run_dir__make(r->runs->c.dir, r->uid, &r->directory, err);
	if (rc == 0 && (fresh || !r->segments))
		rc = run_dir__write_json(r->directory, "object.json", r->obj, err);
	if (rc == 0)
		rc = run_dir__write(r->directory, "experiment.yaml", r->o.e->resolved, err);
	if (rc == 0)
		rc = run_dir__write_json(r->directory, "members.json", r->members, err);
	return rc;
}

static void start_child(struct agent_run *r)
{
	struct child_spec s = {
		.exe = r->runs->c.exe,
		.node = r->runs->c.node,
		.expedite_rcu = r->runs->c.expedite_rcu,
		.segment = r->segments + 1,
		.start_at_ns = r->start_at_ns,
	};
	_cleanup_free_ char *pins = pins_of(r);
	struct error err = {0};
	char words[100];

	if (runs__children(r->runs) >= RUNS_CHILDREN_MAX) {
		snprintf(words, sizeof(words),
			 "%d runs are active on this node, which is the limit", RUNS_CHILDREN_MAX);
		if (!r->message || strcmp(r->message, words) != 0)
			agent_run__set_message(r, words);
		agent_run__wake_at(r, agent_run__now(r) + NS_PER_S);
		return;
	}
	if (!agent_run__have_secrets(r) || !agent_run__may_prepare(r))
		return;
	s.secrets = r->secrets;
	if (s.segment > RECORD_SEGMENTS_MAX) {
		agent_run__fail(r, "TooManyRestarts", "its process was started too many times");
		r->over = true;
		return;
	}
	if (r->off_since_ns)
		agent_run__write_members(r, json_copy(r->members));
	if (prepare_dir(r, &err) == 0) {
		s.directory = r->directory;
		s.pins = pins;
		child__start(&s, &r->child, &err);
	}
	if (!r->child) {
		agent_run__fail(r, "NotStarted", err.msg);
		r->over = true;
		return;
	}
	agent_run__set_message(r, NULL);
	r->segments = s.segment;
	r->kept_ended = false;
	r->off_since_ns = 0;
	r->child_since_ns = agent_run__now(r);
	r->ending = END_NONE;
	json_decref(r->live);
	r->live = NULL;
	r->n_deleted = 0;
	r->live_at_ns = 0;
	r->clock_known = r->runs->c.ops->clock(r->runs->c.arg, &r->clock_lo_ns, &r->clock_hi_ns);
	log_info("%s %s/%s: segment %u started", r->kind->kind, r->ns, r->name, s.segment);
}

static void ask_to_end(struct agent_run *r)
{
	int64_t now = agent_run__now(r);

	if (r->ending == END_NONE) {
		child__end(r->child, false);
		r->ending = END_ASKED;
		r->ending_since_ns = now;
	} else if (r->ending == END_ASKED && now >= r->ending_since_ns + END_LIMIT_S * NS_PER_S) {
		child__end(r->child, true);
		r->ending = END_KILLED;
	}
	if (r->ending == END_ASKED)
		agent_run__wake_at(r, r->ending_since_ns + END_LIMIT_S * NS_PER_S);
}

bool agent_run__end_child(struct agent_run *r)
{
	int status;

	if (!r->child)
		return true;
	if (child__ended(r->child, &status)) {
		child__free(r->child);
		r->child = NULL;
		return true;
	}
	ask_to_end(r);
	return false;
}

static void read_live(struct agent_run *r, bool now)
{
	json_t *live, *was = r->live;

	/* Other nodes may wait for this one before the start, and other runs until it is ready. */
	int64_t every_ms = r->start_at_ns && r->live ? LIVE_EVERY_MS : LIVE_FIRST_MS;

	if (!now && agent_run__now(r) < r->live_at_ns) {
		agent_run__wake_at(r, r->live_at_ns);
		return;
	}
	live = child__live(r->child);
	if (json_is_object(live)) {
		r->live = live;
		if (!was)
			agent_run__prepared(r);
		json_decref(was);
	} else {
		json_decref(live);
	}
	r->memory = child__memory(r->child);
	r->disk = run_dir__bytes(r->directory);
	r->live_at_ns = agent_run__now(r) + every_ms * NS_PER_MS;
	agent_run__wake_at(r, r->live_at_ns);
}

/* Why the child has ended, by its last state file; NULL: it does not say. */
static const char *reason_of(const struct agent_run *r)
{
	const char *s = json__text(r->live, "reason", "");

	return *s ? s : NULL;
}

static bool was_aborted(const struct agent_run *r)
{
	return !strcmp(json__text(r->live, "status", ""), "aborted");
}

/* Did the child end by itself, with a status that `chaos run` does not use or that is a failure? */
static bool is_crash(const struct agent_run *r, int status)
{
	if (WIFSIGNALED(status))
		return false;
	switch (WEXITSTATUS(status)) {
	case EXIT_HOLDS:
	case EXIT_EXPECTATION:
	case EXIT_INTERRUPTED:
		return false;
	case EXIT_RUNTIME:
		return !was_aborted(r);
	default:
		return true;
	}
}

/* Report why the child failed: its own reason, else the last line of its output. */
static void crashed(struct agent_run *r, int status)
{
	const char *why = reason_of(r);
	char words[600];

	if (why)
		snprintf(words, sizeof(words), "%s", why);
	else if (!*child__last_words(r->child, words, 400))
		snprintf(words, sizeof(words), "the run's process ended with status %d",
			 WEXITSTATUS(status));
	agent_run__fail(r, "ProcessFailed", words);
}

/* Start a killed child again. After too many times, the run ends on all nodes, not only here. */
static void killed(struct agent_run *r, int status)
{
	bool memory = WTERMSIG(status) == SIGKILL && child__memory_ran_out(r->child);
	char words[200];

	r->off_since_ns = agent_run__realtime(r);
	r->off_why = memory ? "out of memory, its process was killed" : "its process was killed";
	r->again_at_ns = agent_run__now(r) + r->killed * NS_PER_S;
	if (++r->killed <= KILLED_MAX)
		return;
	snprintf(words, sizeof(words), "%s %u times",
		 memory ? "out of memory: the run's process was killed"
			: "the run's process was killed",
		 r->killed);
	agent_run__fail(r, memory ? "OutOfMemory" : "ProcessKilled", words);
}

static void child_has_ended(struct agent_run *r, int status)
{
	bool asked = r->ending != END_NONE, again = WIFSIGNALED(status) && !asked;

	read_live(r, true);
	if (again)
		killed(r, status);
	else if (is_crash(r, status))
		crashed(r, status);
	else if (!asked && WEXITSTATUS(status) == EXIT_INTERRUPTED)
		agent_run__set_message(r, "ended by a user on the node");
	/*
	 * A child that was asked to end is started again if the reason was a pause, which may be
	 * over by now. It is not started again after a stop. agent_run__follow() handles the end of
	 * the run and an abort by a guard.
	 */
	r->over = (!asked && !again) || r->failed || coordinate__stop(r->obj);
	log_info("%s %s/%s: segment %u ended, status %d", r->kind->kind, r->ns, r->name,
		 r->segments, WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status));
	child__free(r->child);
	r->child = NULL;
	r->ending = END_NONE;
	agent_run__prepared(r);
	r->record = RECORD_NONE;
	r->dirty = true;
}

static uint64_t used(const struct agent_run *r, enum quota q)
{
	return q == QUOTA_DISK ? r->disk : r->child ? r->memory : 0;
}

/*
 * If the runs of this namespace use more than its quota on this node, end the largest one. Its
 * record stays on the disk, so with QUOTA_DISK the next runs may have to end too.
 */
static void check_use(struct agent_run *r, enum quota q, const char *what, const char *key)
{
	unsigned long most = quota__of(r->runs->pods, r->ns, q);
	uint64_t sum = 0;
	char words[200];

	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		if (strcmp(x->ns, r->ns) != 0)
			continue;
		sum += used(x, q);
		if (x->child && used(x, q) > used(r, q))
			return;
	}
	if (sum >> 20 <= most || r->failed)
		return;
	snprintf(
		words, sizeof(words),
		"ended: the runs of this namespace have %lu MiB of %s on this node, and may have %lu (annotation " QUOTA_ANNOTATION
		": %s=%lu)",
		(unsigned long)(sum >> 20), what, most, key, most);
	agent_run__fail(r, "OverQuota", words);
}

static void follow_child(struct agent_run *r, bool past_end)
{
	int64_t limit = r->end_ns + LATE_LIMIT_S * NS_PER_S;
	int status;

	if (child__ended(r->child, &status)) {
		child_has_ended(r, status);
		return;
	}
	agent_run__resolve(r);
	agent_run__pass_on_start(r);
	read_live(r, false);
	check_use(r, QUOTA_MEMORY, "memory", "memory");
	check_use(r, QUOTA_DISK, "records", "disk");
	if (r->failed || r->ending != END_NONE || coordinate__stop(r->obj) ||
	    coordinate__paused(r->obj) || status__is_over(r->obj) ||
	    (past_end && agent_run__realtime(r) > limit))
		ask_to_end(r);
	else if (r->end_ns)
		agent_run__wake_at(r, agent_run__due_at(r, limit) + NS_PER_MS);
}

/* A run that a guard has aborted ends on all nodes, even if the agent died meanwhile. */
static void pass_on_abort(struct agent_run *r)
{
	const char *why = reason_of(r);

	if (!r->segments || r->child || !was_aborted(r))
		return;
	r->over = true;
	if (!r->message)
		agent_run__set_message(r, why ? why : "a guard's limit");
	agent_run__send_stop(r, "Aborted", r->message ? r->message : "aborted");
}

/* The run has ended before a child was started again: report since when the faults were off. */
static void say_off(struct agent_run *r)
{
	char words[200], at[40];
	bool processes = false;

	for (size_t i = 0; i < r->o.e->n_faults; i++)
		processes |= fault__is_process(&r->o.e->faults[i]);
	/* Faults of processes ended at once, pinned faults after their lease. */
	if (r->runs->c.pins && !processes)
		r->off_since_ns += LEASE_KEPT_S * NS_PER_S;
	if (r->end_ns && r->off_since_ns >= r->end_ns) {
		r->off_since_ns = 0;
		return;
	}
	snprintf(words, sizeof(words), "the faults%s were off from %s on: %s",
		 processes ? " of processes" : "",
		 timestamp__format(r->off_since_ns, at, sizeof(at)), r->off_why);
	agent_run__set_message(r, words);
	r->reason = "FaultsWereOff";
	r->off_since_ns = 0;
}

void agent_run__follow(struct agent_run *r)
{
	bool past_end = r->end_ns && agent_run__realtime(r) >= r->end_ns;

	if (r->child) {
		follow_child(r, past_end);
		if (r->child)
			return;
	}
	if (!r->over && !agent_run__end_left_over(r))
		return;
	/*
	 * The clock of this node may be late: if the run is over for the others, it is over here.
	 */
	if (!r->over && (past_end || coordinate__stop(r->obj) || status__is_over(r->obj)))
		r->over = true;
	pass_on_abort(r);
	if (r->killed > KILLED_MAX)
		agent_run__send_stop(r, r->reason, r->message);
	if (r->over && r->off_since_ns && !r->failed)
		say_off(r);
	if (r->over && r->segments && !r->directory && r->record == RECORD_NONE) {
		r->record = RECORD_LOST;
		agent_run__fail(r, "RecordLost", "no record of this run is left on this node");
	}
	if (r->over || r->failed || coordinate__paused(r->obj))
		agent_run__end_kept(r);
	if (r->over || r->runs->ending)
		return;
	agent_run__resolve(r);
	if (r->end_ns)
		agent_run__wake_at(r, agent_run__due_at(r, r->end_ns) + NS_PER_MS);
	if (coordinate__paused(r->obj))
		r->off_since_ns = 0;
	else if (agent_run__now(r) < r->again_at_ns)
		agent_run__wake_at(r, r->again_at_ns);
	else if (r->n_here && r->members && !r->failed)
		start_child(r);
}
