// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/process.h"
#include "inject/faults/ptrace_stop.h"
#include "inject/selection/exits.h"
#include "inject/selection/members_file.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/file.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include <sys/pidfd.h>

/* Processes that are not paused may keep starting ones that match. */
enum { RESCANS_MAX = 4 };

#define TRACED_HINT "is a debugger attached, or has another fault paused them?"

struct process_fault_state {
	const struct fault *f;
	bool active;
	bool failed;		    /* processes outside the lab could not be paused or killed */
	struct window during;	    /* as planned, in run time */
	struct ptrace_stop **stops; /* of a pause outside the lab, or of a kill */
	size_t n_stops;
	json_t *containers;	 /* the IDs of those of its pods that a pause has seen, as keys */
	uint64_t syncs;		 /* calls that it failed or delayed in earlier occurrences */
	uint64_t syncs_at_start; /* count_syncs() at the start of this occurrence */
};

struct process_faults {
	const struct inject_context *ctx;
	struct process_fault_state *faults; /* for each fault; terminated by a zeroed element */
	json_t *pods_to_delete;
};

struct victim {
	pid_t pid;
	uint64_t start; /* with this, a reused pid cannot misdirect a signal */
};

struct process_list {
	pid_t *v;
	size_t n;
	struct victim *victims; /* of a kill */
	size_t n_victims;
	int n_pods;	     /* pods that the agent deletes */
	int error;	     /* of a process that could not be killed */
	const char *missed;  /* an endpoint or a pod that has no process, or NULL */
	const json_t *known; /* IDs of containers to leave out, as keys, or NULL */
	bool spares_ssh;     /* such a process may carry a control connection, as on a jump host */
};

static bool has_type(const struct fault *f, enum process_fault_type type)
{
	return f->types >> type & 1;
}

/* Adds @p if @f applies to it. */
static void add_process(const struct snapshot *s, const struct discover_process *p,
			const struct fault *f, struct process_list *ret)
{
	const char *comm = f->process.name;
	_cleanup_close_ int fd = -1;

	/* Faults must not affect the ancestors of chaos, such as a shell, sudo or init. */
	if (p->kernel || (comm && strncmp(p->comm, comm, 15)) ||
	    process__is_ancestor(s, p, snapshot__process(s, s->self)))
		return;
	if (ret->spares_ssh && snapshot__is_ssh(s, p) && p->netns != DISCOVER_NONE &&
	    s->netns[p->netns].self)
		return;
	fd = discover_process__open(p->pid, p->start);
	if (fd < 0)
		return;
	if (has_type(f, FAULT_KILL))
		*ARRAY_ADD(ret->victims, ret->n_victims) = (struct victim){p->pid, p->start};
	*ARRAY_ADD(ret->v, ret->n) = p->pid;
}

static void kill_victims(struct process_list *l)
{
	for (size_t i = 0; i < l->n_victims; i++) {
		_cleanup_close_ int fd =
			discover_process__open(l->victims[i].pid, l->victims[i].start);

		if (fd >= 0 && pidfd_send_signal(fd, SIGKILL, NULL, 0) && errno != ESRCH)
			l->error = -errno;
	}
}

static void add_matches(const struct snapshot *s, const struct selection_member *x,
			const struct fault *f, struct process_list *ret)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	const char *name = f->process.container;
	struct error err;

	if (discover__match_subset(s, x->selector->query, x->picked ? &x->only : NULL, &m, &err))
		return;
	for (size_t i = 0; i < m.n_processes; i++) {
		const struct discover_process *p = &s->processes[m.processes[i]];
		const struct discover_container *c = process__container(s, p);

		/* Skip the pod's infrastructure (pause) container. */
		if ((x->selector->kind == SELECTOR_PODS && c && c->infra) ||
		    (name && (!c || !c->name || strcmp(c->name, name) != 0)))
			continue;
		add_process(s, p, f, ret);
	}
}

/* ---- pods of the members file ---- */

/* Returns true if @c is a container of @pod that both @f and the selector @t select. */
static bool selects_container(const struct member_pod *pod, const struct discover_container *c,
			      const struct fault *f, const struct selector_query *t,
			      const json_t *known)
{
	const json_t *id;
	const char *name;

	json_object_foreach((json_t *)pod->containers, name, id)
		if (json_is_string(id) && c &&
		    !strncmp(c->id, json_string_value(id), json_string_length(id)))
			return !json_object_get(known, json_string_value(id)) &&
			       (!f->process.container || !strcmp(f->process.container, name)) &&
			       (!t->container || !strcmp(t->container, name));
	return false;
}

static void add_pod(const struct snapshot *s, const struct member_pod *pod, const struct fault *f,
		    const struct selector_query *t, struct process_list *ret)
{
	const char *container = f->process.container ?: t->container;
	const size_t before = ret->n;

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		uint32_t in =
			p->cgroup == DISCOVER_NONE ? DISCOVER_NONE : s->cgroups[p->cgroup].pod;

		if (in != DISCOVER_NONE && !strcmp(s->pods[in].uid, pod->uid) &&
		    (!t->comm || !strcmp(p->comm, t->comm)) &&
		    selects_container(pod, process__container(s, p), f, t, ret->known))
			add_process(s, p, f, ret);
	}
	/* The kubelet backs off before it restarts a container again. */
	if (ret->n == before && has_type(f, FAULT_KILL) &&
	    (container ? !!json_object_get(pod->containers, container)
		       : json_object_size(pod->containers)))
		ret->missed = pod->name;
}

/* The agent reads the list from the status of the run ("doomed"), and deletes these pods. */
static void request_pod_deletion(struct process_faults *pf, const struct member_pod *pod,
				 const struct fault *f)
{
	if (!pf->pods_to_delete)
		pf->pods_to_delete = json_array();
	json_array_append_new(pf->pods_to_delete,
			      json_pack("{s:s,s:s,s:s,s:I}", "namespace", pod->ns, "name",
					pod->name, "uid", pod->uid, "grace_s",
					(json_int_t)(f->process.grace_ns / NS_PER_S)));
}

static void add_members(struct process_faults *pf, const struct snapshot *s,
			const struct selection_member *x, const struct fault *f,
			struct process_list *ret)
{
	size_t n;
	const struct member_pod *v =
		members_file__pods(pf->ctx->plan->selection->members, x->endpoint, x->index, &n);

	for (size_t i = 0; i < n; i++) {
		if (v[i].here && f->process.delete_pods) {
			request_pod_deletion(pf, &v[i], f);
			ret->n_pods++;
		} else if (v[i].here) {
			add_pod(s, &v[i], f, x->selector->query, ret);
		}
	}
}

/* Finds the processes outside the lab that @f applies to now. */
static int find_outside_lab(struct process_faults *pf, const struct fault *f,
			    struct process_list *ret)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const struct selection *sel = pf->ctx->plan->selection;
	struct error err;

	for (size_t i = 0; i < sel->n; i++) {
		const struct selection_member *x = &sel->v[i];
		const size_t before = ret->n;

		if (!x->selector->query || !experiment__is_here(sel->e, x->selector) ||
		    !names__contain(f->to.names, f->to.n, pf->ctx->e->endpoints[x->endpoint].name))
			continue;
		if (!s.processes) {
			int r = snapshot__take("", &s, &err);

			if (r)
				return r;
		}
		if (selection__lists_pods(sel) && x->selector->kind == SELECTOR_PODS) {
			add_members(pf, &s, x, f, ret);
			continue;
		}
		add_matches(&s, x, f, ret);
		if (ret->n == before)
			ret->missed = sel->e->endpoints[x->endpoint].name;
	}
	return 0;
}

/* Returns the IDs of the containers that the pods of @f have on this node, as keys. */
static json_t *list_containers(const struct process_faults *pf, const struct fault *f)
{
	const struct selection *sel = pf->ctx->plan->selection;
	json_t *ids = json_object(), *id;
	const char *name;

	for (size_t i = 0; selection__lists_pods(sel) && i < sel->members->n_pods; i++) {
		const struct member_pod *pod = &sel->members->pods[i];

		if (!pod->here || !names__contain(f->to.names, f->to.n,
						  pf->ctx->e->endpoints[pod->endpoint].name))
			continue;
		json_object_foreach((json_t *)pod->containers, name, id)
			if (json_is_string(id))
				json_object_set_new(ids, json_string_value(id), json_true());
	}
	return ids;
}

static int add_stop(struct process_fault_state *fs, const pid_t *pids, size_t n)
{
	struct ptrace_stop *stop;
	const int r = ptrace_stop__begin(pids, n, &stop);

	if (r > 0)
		*ARRAY_ADD(fs->stops, fs->n_stops) = stop;
	return r;
}

static void end_stops(struct process_fault_state *fs)
{
	while (fs->n_stops)
		ptrace_stop__end(fs->stops[--fs->n_stops]);
	free(TAKE_PTR(fs->stops));
}

ORDER_VALUES(by_pid, pid_t);

/*
 * Stops the processes @v, and those that they have forked since they were found, which are added to
 * @v. Returns their number, or -errno if none was stopped.
 */
static int stop_processes(struct process_faults *pf, struct process_fault_state *fs,
			  struct process_list *v)
{
	size_t distinct = 1;
	int n;

	/* Several selectors may match a process. */
	qsort(v->v, v->n, sizeof(*v->v), by_pid);
	for (size_t i = 1; i < v->n; i++)
		if (v->v[i] != v->v[distinct - 1])
			v->v[distinct++] = v->v[i];
	v->n = distinct;
	n = add_stop(fs, v->v, v->n);
	if (n > 0 && has_type(fs->f, FAULT_PAUSE) &&
	    ptrace_stop__is_partial(fs->stops[fs->n_stops - 1])) {
		fs->failed = true;
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, fs->f->name,
				    "%s: not all processes were stopped; " TRACED_HINT,
				    fs->f->name);
	}
	for (int scan = 0; n > 0 && scan < RESCANS_MAX; scan++) {
		struct process_list now = {.known = v->known, .spares_ssh = v->spares_ssh};
		const size_t seen = v->n;
		int r;

		qsort(v->v, seen, sizeof(*v->v), by_pid);
		find_outside_lab(pf, fs->f, &now);
		for (size_t i = 0; i < now.n; i++) {
			if (bsearch(&now.v[i], v->v, seen, sizeof(*v->v), by_pid))
				continue;
			*ARRAY_ADD(v->v, v->n) = now.v[i];
			if (now.victims)
				*ARRAY_ADD(v->victims, v->n_victims) = now.victims[i];
		}
		free(now.v);
		free(now.victims);
		if (v->n == seen)
			break;
		/* This fails for the child of a traced process, which is stopped from its start. */
		r = add_stop(fs, v->v + seen, v->n - seen);
		n += r > 0 ? r : 0;
		if (r > 0 && scan == RESCANS_MAX - 1)
			journal__note(
				pf->ctx->journal, NOTE_WARNING,
				"%s: matching processes keep starting, and later ones are not affected; select their parent too",
				fs->f->name);
	}
	return n;
}

static unsigned int pause_new_containers(struct process_faults *pf, struct process_fault_state *fs)
{
	struct process_list found = {.known = fs->containers};
	json_auto_t *all = list_containers(pf, fs->f);
	int r;

	json_object_update(all, fs->containers);
	if (json_object_size(all) == json_object_size(fs->containers))
		return 0;
	r = find_outside_lab(pf, fs->f, &found);
	if (!r && found.n)
		r = stop_processes(pf, fs, &found);
	free(found.v);
	json_object_update(fs->containers, all);
	if (r < 0 && r != -ESRCH)
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, fs->f->name,
				    "%s: a new container was not paused: %s", fs->f->name,
				    strerror(-r));
	return r > 0 ? (unsigned int)r : 0;
}

unsigned int process_faults__follow_pods(struct process_faults *pf, size_t fault)
{
	return pf->faults[fault].containers ? pause_new_containers(pf, &pf->faults[fault]) : 0;
}

/* Returns true if @f selects pods of a cluster, and no node has one. */
static bool has_no_pods(const struct process_faults *pf, const struct fault *f)
{
	const struct selection *sel = pf->ctx->plan->selection;
	const struct experiment *e = pf->ctx->e;

	if (!selection__lists_pods(sel))
		return false;
	for (size_t i = 0; i < sel->members->n_pods; i++)
		if (names__contain(f->to.names, f->to.n,
				   e->endpoints[sel->members->pods[i].endpoint].name))
			return false;
	return true;
}

/* Calls @fn for each lab node of the fault, and returns the sum of its positive results. */
static int for_each_node(struct process_faults *pf, const struct process_fault_state *fs,
			 int (*fn)(struct process_faults *pf, const struct process_fault_state *fs,
				   const char *node))
{
	int sum = 0;

	for (size_t i = 0; i < pf->ctx->e->n_nodes; i++) {
		const char *node = pf->ctx->e->nodes[i].name;
		int n = lab__is_target(pf->ctx->e, fs->f, node) ? fn(pf, fs, node) : 0;

		sum += n > 0 ? n : 0;
	}
	return sum;
}

/*
 * Returns true if the fault changes the node for as long as it is active. The others only terminate
 * processes.
 */
static bool is_persistent(const struct fault *f)
{
	return has_type(f, FAULT_PAUSE) || has_type(f, FAULT_CLOCK) || has_type(f, FAULT_DISK);
}

static int set_clock(const struct process_faults *pf, const struct process_fault_state *fs,
		     const char *node)
{
	const struct clock_fault *c = &fs->f->clock;
	const int64_t t0_ns = journal__t0(pf->ctx->journal);

	return lab__set_clock(pf->ctx->lab, node, c->ahead_ns - c->behind_ns, c->fast - c->slow,
			      (struct window){t0_ns + fs->during.start_ns,
					      t0_ns + MIN(fs->during.end_ns, INT64_MAX - t0_ns)});
}

static bool fails_disk(const struct fault *f)
{
	return has_type(f, FAULT_DISK) && f->disk.state == DISK_ERRORS;
}

static bool slows_disk(const struct fault *f)
{
	return has_type(f, FAULT_DISK) && f->disk.state == DISK_SLOW;
}

/* Gives the disk of @node the sum of the latencies of the active faults. */
static int update_disk_latency(const struct process_faults *pf, const char *node)
{
	int64_t sum_ns = 0;

	for (const struct process_fault_state *o = pf->faults; o->f; o++)
		if (o->active && slows_disk(o->f) && lab__is_target(pf->ctx->e, o->f, node))
			sum_ns += o->f->disk.latency_ns;
	return lab__slow_disk(pf->ctx->lab, node, sum_ns);
}

/* Counts the calls on the nodes of @f that faults of its kind have failed or delayed so far. */
static uint64_t count_syncs(const struct process_faults *pf, const struct fault *f)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < pf->ctx->e->n_nodes && fault__affects_syncs(f); i++) {
		const char *node = pf->ctx->e->nodes[i].name;

		if (lab__is_target(pf->ctx->e, f, node))
			sum += lab__count_syncs(pf->ctx->lab, node, fails_disk(f));
	}
	return sum;
}

/* Returns a child of the main thread of @pid that is not among the @n processes @v, or 0. */
static pid_t other_child(pid_t pid, const pid_t *v, size_t n)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/task/%d/children", pid, pid), *text = NULL;
	size_t len;
	pid_t child;

	if (file__read_at(AT_FDCWD, path, 4096, true, &text, &len) < 0)
		return 0;
	for (char *at = text; (child = (pid_t)strtol(at, &at, 10)) && *at;)
		if (!bsearch(&child, v, n, sizeof(*v), by_pid) &&
		    file__process_status(child, "\nVmSize:") > 0)
			return child;
	return 0;
}

/* To pause only a supervisor is a valid fault, but a launcher may have been mistaken for its server. */
static void warn_of_children(const struct process_faults *pf, const struct fault *f, pid_t *v,
			     size_t n)
{
	qsort(v, n, sizeof(*v), by_pid);
	for (size_t i = 0; i < n; i++)
		if (other_child(v[i], v, n))
			return journal__note(
				pf->ctx->journal, NOTE_WARNING,
				"%s: a paused process has children that keep running, because the fault does not select them",
				f->name);
}

static int pause_on_node(const struct process_faults *pf, const struct fault *f, const char *node)
{
	const int r = lab__kill(pf->ctx->lab, node, f->process.name, SIGSTOP);
	_cleanup_free_ pid_t *v = NULL;
	const size_t n = f->process.name ? lab__find(pf->ctx->lab, node, f->process.name, &v) : 0;

	if (n)
		warn_of_children(pf, f, v, n);
	return r;
}

/* Returns the number of processes that @fs affects on @node. */
static int try_on_node(struct process_faults *pf, const struct process_fault_state *fs,
		       const char *node)
{
	const struct fault *f = fs->f;
	int r;

	if (has_type(f, FAULT_CLOCK) || has_type(f, FAULT_DISK)) {
		r = has_type(f, FAULT_CLOCK) ? set_clock(pf, fs, node)
		    : fails_disk(f)	     ? lab__fail_disk(pf->ctx->lab, node, f->name, NULL)
		    : slows_disk(f)	     ? update_disk_latency(pf, node)
					     : lab__fill_disk(pf->ctx->lab, node, true);
		if (r)
			return r;
		return lab__kill(pf->ctx->lab, node, NULL, 0);
	}
	if (has_type(f, FAULT_PAUSE))
		return pause_on_node(pf, f, node);
	return lab__terminate(pf->ctx->lab, node, has_type(f, FAULT_KILL) ? SIGKILL : SIGTERM, f);
}

static int apply_to_node(struct process_faults *pf, const struct process_fault_state *fs,
			 const char *node)
{
	int r = try_on_node(pf, fs, node);

	if (r < 0)
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, fs->f->name,
				    "%s: %s: %s", fs->f->name, node, strerror(-r));
	return r;
}

bool process_fault__detects_hits(const struct fault *f)
{
	return has_type(f, FAULT_CLOCK) || fault__affects_syncs(f);
}

static int clock_was_read(struct process_faults *pf, const struct process_fault_state *fs,
			  const char *node)
{
	(void)fs;
	return lab__clock_was_read(pf->ctx->lab, node);
}

bool process_faults__was_hit(struct process_faults *pf, size_t fault)
{
	const struct process_fault_state *fs = &pf->faults[fault];

	if (has_type(fs->f, FAULT_CLOCK))
		return for_each_node(pf, fs, clock_was_read);
	return count_syncs(pf, fs->f) > fs->syncs_at_start;
}

bool process_faults__has_failed(const struct process_faults *pf, size_t fault)
{
	return pf->faults[fault].failed;
}

uint64_t process_faults__syncs(const struct process_faults *pf, size_t fault)
{
	return pf->faults[fault].syncs;
}

bool process_faults__is_done(const struct process_faults *pf, size_t fault)
{
	const struct fault *f = pf->faults[fault].f;

	return has_type(f, FAULT_COMMAND) &&
	       !pf->ctx->hooks.commands_are_running(pf->ctx->hooks.arg, f);
}

/* Returns true if another active fault has the effect of @f, a pause or a disk fault, on @node. */
static bool is_kept_by_another(const struct process_faults *pf, const struct fault *f,
			       const char *node)
{
	for (const struct process_fault_state *o = pf->faults; o->f; o++) {
		const char *name = o->f->process.name;

		if (o->f != f && o->active && o->f->types == f->types &&
		    fails_disk(o->f) == fails_disk(f) &&
		    (!name || (f->process.name && !strcmp(name, f->process.name))) &&
		    lab__is_target(pf->ctx->e, o->f, node))
			return true;
	}
	return false;
}

/* Another process or node that has read the skewed clock must not hide that this server has not. */
static void report_unskewed(const struct process_faults *pf, const struct fault *f,
			    const char *node, bool was_read)
{
	const char *why = NULL;
	_cleanup_free_ char *program = lab__find_unskewed(pf->ctx->lab, node, &why);

	if (program)
		journal__impair_now(
			pf->ctx->journal, IMPAIRMENT_MEMBER_MISSED, f->name,
			"%s: %s on %s %s, so its clock was not changed; if it is not the target, run it on another node",
			f->name, program, node, why);
	else if (!was_read)
		journal__impair_now(
			pf->ctx->journal, IMPAIRMENT_MEMBER_MISSED, f->name,
			"%s: no process of %s used the changed clock; leave out a node that is idle, or has only statically linked programs or chaos's own clients",
			f->name, node);
}

/* Restores the clock, or the speed or the free space of the disk. */
static void revert_clock_or_disk(struct process_faults *pf, const struct fault *f, const char *node)
{
	const bool was_read = lab__clock_was_read(pf->ctx->lab, node);
	int r = has_type(f, FAULT_CLOCK)
			? lab__set_clock(pf->ctx->lab, node, 0, 0, (struct window){0})
		: slows_disk(f) ? update_disk_latency(pf, node)
				: lab__fill_disk(pf->ctx->lab, node, false);

	if (r == -ENODATA)
		journal__impair_now(
			pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
			"%s: %s has never created a file on its disk, so the fault had no effect; keep its data in ${dir}/disk",
			f->name, node);
	else if (r)
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: the effect on %s could not be undone: %s", f->name, node,
				    strerror(-r));
	if (has_type(f, FAULT_CLOCK))
		report_unskewed(pf, f, node, was_read);
}

static int revert_on_node(struct process_faults *pf, const struct process_fault_state *fs,
			  const char *node)
{
	const struct fault *f = fs->f;
	struct error err = {0};
	int r;

	if (has_type(f, FAULT_CLOCK) || (has_type(f, FAULT_DISK) && !fails_disk(f))) {
		revert_clock_or_disk(pf, f, node);
		return 0;
	}
	/* A server that came back only for the final reads could take over again, with old data. */
	if (fault__is_permanent_kill(f))
		return 0;
	if (is_persistent(f) && is_kept_by_another(pf, f, node))
		return 0;
	if (has_type(f, FAULT_PAUSE))
		return lab__kill(pf->ctx->lab, node, f->process.name, SIGCONT);
	r = fails_disk(f) ? lab__fail_disk(pf->ctx->lab, node, NULL, &err)
			  : lab__restart(pf->ctx->lab, node, f->process.name, &err);
	if (r < 0) {
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_NOT_RESTARTED, f->name,
				    "%s: not restarted: %s", f->name, err.msg);
		return 0;
	}
	/* Servers may survive a failing disk, in which case none was restarted. */
	if (fails_disk(f) && !r)
		return 0;
	journal__event(pf->ctx->journal, EVENT_NODE, journal__now(pf->ctx->journal),
		       json_pack("{s:s,s:s}", "node", node, "event", "started"));
	pf->ctx->hooks.node_restarted(pf->ctx->hooks.arg, node);
	return 1;
}

/* The command of a server that has just been restarted may not have executed its program yet. */
static int check_pauses(struct process_faults *pf, const struct process_fault_state *ended,
			const char *node)
{
	for (const struct process_fault_state *o = pf->faults; o->f; o++)
		if (o->active && has_type(o->f, FAULT_PAUSE) && o->f->process.name &&
		    lab__is_target(pf->ctx->e, o->f, node) &&
		    !lab__kill(pf->ctx->lab, node, o->f->process.name, 0))
			journal__impair_now(
				pf->ctx->journal, IMPAIRMENT_MEMBER_MISSED, o->f->name,
				"%s: %s has no process %s after fault %s, and one that starts later is not paused",
				o->f->name, node, o->f->process.name, ended->f->name);
	return 0;
}

/*
 * In a crash or a power failure, no process can react to the death of another, as by shutting down cleanly or
 * starting a new worker. So all are stopped until all have been killed. If that fails, they are killed anyway.
 */
static void hold(struct process_faults *pf, struct process_fault_state *fs,
		 struct process_list *outside)
{
	const struct experiment *e = pf->ctx->e;
	_cleanup_free_ pid_t *all = NULL;
	size_t n_all = 0;

	for (const struct lab_node *node = e->nodes; e->n_nodes && node < e->nodes + e->n_nodes;
	     node++) {
		_cleanup_free_ pid_t *v = NULL;
		size_t n = 0;

		if (lab__is_target(e, fs->f, node->name))
			n = lab__find(pf->ctx->lab, node->name, fs->f->process.name, &v);
		for (size_t i = 0; i < n; i++)
			*ARRAY_ADD(all, n_all) = v[i];
	}
	if (n_all)
		add_stop(fs, all, n_all);
	if (outside->n)
		stop_processes(pf, fs, outside);
}

/* Returns whether another fault has terminated the processes that @f names on @node. */
static bool is_terminated(const struct process_faults *pf, const struct fault *f, const char *node)
{
	for (const struct process_fault_state *o = pf->faults; o->f; o++)
		if (o->f != f && o->active && !is_persistent(o->f) &&
		    !has_type(o->f, FAULT_COMMAND) && lab__is_target(pf->ctx->e, o->f, node) &&
		    !strcmp(o->f->process.name ?: f->process.name, f->process.name))
			return true;
	return false;
}

/* Returns the number of processes, and sets *@missed to a node on which none has the fault's name. */
static int apply_to_lab(struct process_faults *pf, const struct process_fault_state *fs,
			const char **missed)
{
	int sum = 0;

	for (size_t i = 0; i < pf->ctx->e->n_nodes; i++) {
		const struct lab_node *node = &pf->ctx->e->nodes[i];
		const int n = lab__is_target(pf->ctx->e, fs->f, node->name)
				      ? apply_to_node(pf, fs, node->name)
				      : -1;

		if (!n && fs->f->process.name && !is_terminated(pf, fs->f, node->name))
			*missed = node->name;
		sum += MAX(n, 0);
	}
	return sum;
}

unsigned int process_faults__begin(struct process_faults *pf, size_t fault, struct window during)
{
	const int64_t t_ns = during.start_ns;
	struct process_fault_state *fs = &pf->faults[fault];
	const struct fault *f = fs->f;
	struct process_list outside = {.spares_ssh = pf->ctx->e->has_ssh};
	char description[256];
	int64_t scan_ns;
	int n, r;

	fs->active = true;
	fs->during = during;
	if (has_type(f, FAULT_COMMAND))
		return pf->ctx->hooks.start_commands(pf->ctx->hooks.arg, f);
	fs->syncs_at_start = count_syncs(pf, f);
	if (has_type(f, FAULT_PAUSE) && selection__lists_pods(pf->ctx->plan->selection))
		fs->containers = list_containers(pf, f);
	scan_ns = clock__now();
	r = find_outside_lab(pf, f, &outside);
	if (has_type(f, FAULT_KILL))
		hold(pf, fs, &outside);
	for (size_t i = 0; i < outside.n_victims; i++)
		server_exits__attribute(pf->ctx->exits, outside.victims[i].pid, f->name,
					f->for_ns > 0 ? during.end_ns : t_ns);
	kill_victims(&outside);
	scan_ns = clock__now() - scan_ns;
	n = apply_to_lab(pf, fs, &outside.missed);
	if (has_type(f, FAULT_KILL))
		end_stops(fs);
	if (outside.n && scan_ns > TOLERANCE_MAX_NS)
		journal__impair(
			pf->ctx->journal,
			&(struct impairment){.kind = IMPAIRMENT_WINDOW_MISSED,
					     .fault = f->name,
					     .from_ns = t_ns,
					     .to_ns = t_ns + scan_ns},
			"%s: it began %.1f s late: chaos was stalled while it listed the processes of the host",
			f->name, SECONDS(scan_ns));
	if (!r && outside.n)
		r = has_type(f, FAULT_PAUSE) ? stop_processes(pf, fs, &outside) : (int)outside.n;
	if (r > 0 && has_type(f, FAULT_PAUSE))
		warn_of_children(pf, f, outside.v, outside.n);
	free(outside.v);
	free(outside.victims);
	if (r < 0)
		journal__impair_now(
			pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name, "%s: %s", f->name,
			r == -EPERM ? "not permitted to stop the processes; " TRACED_HINT
				    : strerror(-r));
	if (outside.error)
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: not all processes were killed: %s", f->name,
				    strerror(-outside.error));
	/* The hits of other endpoints and occurrences would otherwise hide this. */
	else if (outside.missed &&
		 (f->to.n > 1 || f->every_ns || f->n_occurrences || outside.n || n))
		journal__impair_now(pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: reached no process of %s at +%.1f s", f->name,
				    outside.missed, (double)t_ns / NS_PER_S);
	fs->failed |= r < 0 || outside.error ||
		      (outside.missed && selection__lists_pods(pf->ctx->plan->selection));
	n += outside.n_pods + (r > 0 ? r : 0);
	if (!n && pf->ctx->e->has_ssh) /* the processes may be on another machine */
		return 0;
	/* The hits of other occurrences would otherwise hide this one. */
	if (!n && fault__is_kill(f) && has_no_pods(pf, f))
		journal__impair_now(
			pf->ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
			"%s: no pod was killed: the selected pods were gone, and no others had been selected yet",
			f->name);
	fault__describe(f, description, sizeof(description));
	journal__log(pf->ctx->journal, t_ns, "%s: %s: %d %s%s", f->name, description, n,
		     f->process.delete_pods ? "pod" : "process",
		     n == 1		      ? ""
		     : f->process.delete_pods ? "s"
					      : "es");
	return (unsigned int)n;
}

void process_faults__end(struct process_faults *pf, size_t fault)
{
	struct process_fault_state *fs = &pf->faults[fault];

	fs->active = false;
	if (has_type(fs->f, FAULT_COMMAND)) {
		pf->ctx->hooks.finish_commands(pf->ctx->hooks.arg, fs->f);
		return;
	}
	end_stops(fs);
	json_decref(TAKE_PTR(fs->containers));
	for_each_node(pf, fs, revert_on_node);
	fs->syncs += count_syncs(pf, fs->f) - fs->syncs_at_start;
	if (!is_persistent(fs->f) && !fault__is_permanent_kill(fs->f))
		for_each_node(pf, fs, check_pauses);
	/*
	 * Reapply the other active faults, because their processes may have been resumed or
	 * restarted.
	 */
	for (const struct process_fault_state *o = pf->faults; o->f; o++)
		if (o->active && is_persistent(o->f))
			for_each_node(pf, o, apply_to_node);
}

struct process_faults *process_faults__new(const struct inject_context *ctx)
{
	struct process_faults *pf = xcalloc(1, sizeof(*pf));

	pf->ctx = ctx;
	pf->faults = xcalloc(ctx->e->n_faults + 1, sizeof(*pf->faults));
	for (size_t i = 0; i < ctx->e->n_faults; i++)
		pf->faults[i].f = &ctx->e->faults[i];
	return pf;
}

void process_faults__free(struct process_faults *pf)
{
	json_decref(pf->pods_to_delete);
	free(pf->faults);
	free(pf);
}

json_t *process_faults__pods_to_delete(const struct process_faults *pf)
{
	return pf->pods_to_delete;
}
