// SPDX-License-Identifier: GPL-2.0-only
/*
 * processes.c: faults of processes. The processes of a lab node are found by its network namespace,
 * and the kernel kills them when the controller ends. Other processes are paused by hold.c.
 */
#include "run/internal.h"

#include "lib/array.h"
#include "inject/selection/members_file.h"

#include <signal.h>
#include <string.h>
#include <sys/pidfd.h>

struct found {
	pid_t *v;
	size_t n;
	int n_doomed; /* pods that the agent deletes */
};

static bool is(const struct fault *f, enum process_fault_type type)
{
	return f->types >> type & 1;
}

/* Add @p if @f applies to it. Kill it here, while the pid is certain to be its own. */
static void add_process(const struct snapshot *s, const struct discover_process *p,
			const struct fault *f, struct found *ret)
{
	const char *comm = f->process.name;
	_cleanup_close_ int fd = -1;

	/* Faults must not touch what has started chaos, such as a shell, sudo or init. */
	if (p->kernel || (comm && strncmp(p->comm, comm, 15)) ||
	    process__is_ancestor(s, p, snapshot__process(s, s->self)))
		return;
	fd = discover_process__open(p->pid, p->start);
	if (fd < 0 || (is(f, FAULT_KILL) && pidfd_send_signal(fd, SIGKILL, NULL, 0)))
		return;
	*ARRAY_ADD(ret->v, ret->n) = p->pid;
}

static void add_matches(const struct snapshot *s, const struct selection_member *x,
			const struct fault *f, struct found *ret)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	const char *name = f->process.container;
	struct error err;

	if (discover__match_only(s, x->selector->query, x->picked ? &x->only : NULL, &m, &err))
		return;
	for (size_t i = 0; i < m.n_processes; i++) {
		const struct discover_process *p = &s->processes[m.processes[i]];
		const struct discover_container *c = process__container(s, p);

		/* Skip the container that only keeps the namespaces of the pod. */
		if ((x->selector->kind == SELECTOR_PODS && c && c->infra) ||
		    (name && (!c || !c->name || strcmp(c->name, name) != 0)))
			continue;
		add_process(s, p, f, ret);
	}
}

/* --- pods of the members' file --- */

/* Does @pod have container @c, and do @f and the selector @t mean it? */
static bool is_meant(const struct member_pod *pod, const struct discover_container *c,
		     const struct fault *f, const struct selector_query *t)
{
	const json_t *id;
	const char *name;

	json_object_foreach((json_t *)pod->containers, name, id)
		if (json_is_string(id) && c &&
		    !strncmp(c->id, json_string_value(id), json_string_length(id)))
			return (!f->process.container || !strcmp(f->process.container, name)) &&
			       (!t->container || !strcmp(t->container, name));
	return false;
}

static void add_pod(const struct snapshot *s, const struct member_pod *pod, const struct fault *f,
		    const struct selector_query *t, struct found *ret)
{
	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		uint32_t in =
			p->cgroup == DISCOVER_NONE ? DISCOVER_NONE : s->cgroups[p->cgroup].pod;

		if (in != DISCOVER_NONE && !strcmp(s->pods[in].uid, pod->uid) &&
		    (!t->comm || !strcmp(p->comm, t->comm)) &&
		    is_meant(pod, process__container(s, p), f, t))
			add_process(s, p, f, ret);
	}
}

/* The agent reads run->doomed in the status of the run, and deletes these pods. */
static void doom(struct run *run, const struct member_pod *pod, const struct fault *f)
{
	if (!run->doomed)
		run->doomed = json_array();
	json_array_append_new(run->doomed, json_pack("{s:s,s:s,s:s,s:I}", "namespace", pod->ns,
						     "name", pod->name, "uid", pod->uid, "grace_s",
						     (json_int_t)(f->process.grace_ns / NS_PER_S)));
}

static void add_members(struct run *run, const struct snapshot *s, const struct selection_member *x,
			const struct fault *f, struct found *ret)
{
	size_t n;
	const struct member_pod *v =
		members_file__pods(run->plan->selection->members, x->endpoint, x->index, &n);

	for (size_t i = 0; i < n; i++) {
		if (v[i].here && f->process.delete_pods) {
			doom(run, &v[i], f);
			ret->n_doomed++;
		} else if (v[i].here) {
			add_pod(s, &v[i], f, x->selector->query, ret);
		}
	}
}

/* The processes of @f outside of the lab, as they are now. */
static int find_outside(struct run *run, const struct fault *f, struct found *ret)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const struct selection *sel = run->plan->selection;
	struct error err;
	int r = 0;

	for (size_t i = 0; i < sel->n && !r; i++) {
		const struct selection_member *x = &sel->v[i];

		if (!x->selector->query ||
		    !names__contain(f->to.names, f->to.n, run->e->endpoints[x->endpoint].name))
			continue;
		if (!s.processes)
			r = snapshot__take("", &s, &err);
		if (!r && sel->members && x->selector->kind == SELECTOR_PODS)
			add_members(run, &s, x, f, ret);
		else if (!r)
			add_matches(&s, x, f, ret);
	}
	return r;
}

/* Call @fn for each lab node of the fault; returns the sum. */
static int each_node(struct run *run, const struct fault_state *fs,
		     int (*fn)(struct run *run, const struct fault_state *fs, const char *node))
{
	int sum = 0;

	for (size_t i = 0; i < run->e->n_nodes; i++) {
		const char *node = run->e->nodes[i].name;
		int n = lab__is_target(run->e, fs->f, node) ? fn(run, fs, node) : 0;

		sum += n > 0 ? n : 0;
	}
	return sum;
}

/* Does the fault change the node for as long as it is active? Others only end processes. */
static bool is_state(const struct fault *f)
{
	return is(f, FAULT_PAUSE) || is(f, FAULT_CLOCK) || is(f, FAULT_DISK);
}

static int set_clock(const struct run *run, const struct fault_state *fs, const char *node)
{
	const struct clock_fault *c = &fs->f->clock;

	return lab__set_clock(run->lab, node, c->ahead_ns - c->behind_ns, c->fast - c->slow,
			      run->t0_ns + fs->began_ns);
}

static bool fails_disk(const struct fault *f)
{
	return is(f, FAULT_DISK) && f->disk == DISK_ERRORS;
}

static int strike(struct run *run, const struct fault_state *fs, const char *node)
{
	const struct fault *f = fs->f;
	int r;

	if (is(f, FAULT_CLOCK) || is(f, FAULT_DISK)) {
		r = is(f, FAULT_CLOCK) ? set_clock(run, fs, node)
		    : fails_disk(f)    ? lab__fail_disk(run->lab, node, f->name, NULL)
				       : lab__fill_disk(run->lab, node, true);
		if (r)
			run__note(run, "error", "%s: %s: %s", f->name, node, strerror(-r));
		return r ? r : lab__kill(run->lab, node, NULL, 0);
	}
	if (is(f, FAULT_PAUSE))
		return lab__kill(run->lab, node, f->process.name, SIGSTOP);
	return lab__end(run->lab, node, f->process.name, is(f, FAULT_KILL) ? SIGKILL : SIGTERM,
			f->name);
}

/* Can we see when a process meets the fault? If not, the fault counts as a hit when it begins. */
static bool shows_hits(const struct fault *f)
{
	return is(f, FAULT_CLOCK) || fails_disk(f);
}

static void record_hit(struct run *run, struct fault_state *fs, int64_t t_ns)
{
	fs->hit = true;
	timeline__record(run, fs, "first_hit", t_ns);
}

void processes__begin(struct run *run, struct fault_state *fs, int64_t t_ns)
{
	const struct fault *f = fs->f;
	struct found outside = {0};
	char what[256];
	int n, r;

	if (!fault__is_process(f))
		return;
	n = each_node(run, fs, strike);
	r = find_outside(run, f, &outside);
	if (!r && outside.n)
		r = is(f, FAULT_PAUSE) ? hold__begin(outside.v, outside.n, &fs->hold)
				       : (int)outside.n;
	free(outside.v);
	if (r < 0)
		run__note(run, "warning", "%s: %s", f->name,
			  r == -EPERM ? "not allowed to stop them; are they being debugged?"
				      : strerror(-r));
	n += outside.n_doomed + (r > 0 ? r : 0);
	fault__describe(f, what, sizeof(what));
	run__say(run, t_ns, "%s: %s: %d %s%s", f->name, what, n,
		 f->process.delete_pods ? "pod" : "process",
		 n == 1			  ? ""
		 : f->process.delete_pods ? "s"
					  : "es");
	fs->processes += (uint64_t)n;
	if (n && !shows_hits(f))
		record_hit(run, fs, t_ns);
}

static int was_hit(struct run *run, const struct fault_state *fs, const char *node)
{
	return is(fs->f, FAULT_CLOCK) ? lab__has_asked_clock(run->lab, node)
				      : lab__has_failed_disk(run->lab, node);
}

void processes__look_for_hit(struct run *run, struct fault_state *fs, int64_t now)
{
	if (shows_hits(fs->f) && !fs->hit && each_node(run, fs, was_hit))
		record_hit(run, fs, now);
}

/* Does another fault pause what @f has paused at @node? */
static bool stays_paused(const struct run *run, const struct fault *f, const char *node)
{
	for (const struct fault_state *o = run->faults; o->f; o++) {
		const char *name = o->f->process.name;

		if (o->f != f && o->active && is(o->f, FAULT_PAUSE) &&
		    (!name || (f->process.name && !strcmp(name, f->process.name))) &&
		    lab__is_target(run->e, o->f, node))
			return true;
	}
	return false;
}

/* Set the clock right again, or free the room on the disk. */
static void mend_state(struct run *run, const struct fault *f, const char *node)
{
	const bool asked = lab__has_asked_clock(run->lab, node);
	int r = is(f, FAULT_CLOCK) ? lab__set_clock(run->lab, node, 0, 0, 0)
				   : lab__fill_disk(run->lab, node, false);

	if (r)
		run__note(run, "error", "%s: the effect on %s could not be undone: %s", f->name,
			  node, strerror(-r));
	else if (is(f, FAULT_CLOCK) && !asked)
		run__note(
			run, "warning",
			"%s: no process of %s used the changed clock: the fault cannot reach programs in Go and statically linked programs",
			f->name, node);
}

static int mend(struct run *run, const struct fault_state *fs, const char *node)
{
	const struct fault *f = fs->f;
	struct error err = {0};
	int r;

	if (is(f, FAULT_CLOCK) || (is(f, FAULT_DISK) && !fails_disk(f))) {
		mend_state(run, f, node);
		return 0;
	}
	if (is(f, FAULT_PAUSE))
		return stays_paused(run, f, node)
			       ? 0
			       : lab__kill(run->lab, node, f->process.name, SIGCONT);
	r = fails_disk(f) ? lab__fail_disk(run->lab, node, NULL, &err)
			  : lab__start_again(run->lab, node, f->process.name, &err);
	if (r < 0) {
		run__note(run, "error", "%s: not started again: %s", f->name, err.msg);
		return 0;
	}
	/* Servers may survive a broken disk. Then none was started again. */
	if (fails_disk(f) && !r)
		return 0;
	run__record(run, "node", run__time(run),
		    json_pack("{s:s,s:s}", "node", node, "event", "started"));
	for (size_t i = 0; i < run->n_places; i++)
		if (!strcmp(run->places[i]->name, node))
			run->places[i]->exited = false;
	return 1;
}

void processes__end(struct run *run, struct fault_state *fs)
{
	if (!fault__is_process(fs->f))
		return;
	processes__look_for_hit(run, fs, run__time(run));
	hold__end(fs->hold);
	fs->hold = NULL;
	each_node(run, fs, mend);
	/* Apply the other active faults again: their processes may run now. */
	for (const struct fault_state *o = run->faults; o->f; o++)
		if (o != fs && o->active && is_state(o->f))
			each_node(run, o, strike);
}
