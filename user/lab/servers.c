// SPDX-License-Identifier: GPL-2.0-only
/*
 * servers.c: supervises the servers of a lab: the commands of `run`, and the daemons that they or
 * an action leave to the init. It decides whether a fault explains an exit, and runs the commands
 * again when that fault ends. Each command has a mount namespace of its own, which tells whose a
 * daemon is.
 */
#include "lab/clock_page.h"
#include "lab/servers.h"

#include "lab/failing_disk.h"
#include "lab/procs.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/os/process.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/wait.h>

/* How long processes get to exit after SIGKILL. */
#define KILL_NS (2 * NS_PER_S)
/* An orphan that lives for less than this is taken for a helper of its parent. */
#define DAEMON_MIN_NS (1 * NS_PER_S)
/* A server that replaces a killed one may start this long before the exit of that one is known. */
#define REPLACEMENT_NS (100 * NS_PER_MS)
/* A fault that has ended less than this before the run has lasted as long as it should. */
#define MISSING_MIN_NS (1 * NS_PER_S)
/* A server whose disk has failed may take this long to give up. PostgreSQL once needed 4.5 s. */
#define LATE_EXIT_NS (10 * NS_PER_S)

/* A fault has terminated servers named @comm, and fewer than @count have been seen since it ended. */
struct missing_server {
	const struct running_node *node;
	char comm[16];
	const char *fault;
	size_t count;
	int64_t since_ns; /* CLOCK_MONOTONIC */
};

/*
 * A server that was running when a disk fault began. The init does not report its exit if it has
 * another parent, such as a shell that has started several.
 */
struct exposed_server {
	struct missing_server as_missing; /* since_ns is the end of the fault, or 0 */
	struct spawned id;
};

/* A process of a node that the init has adopted. */
struct lab_daemon {
	struct lab_command c;	    /* its text is the name of the process; its log is borrowed */
	struct lab_command *origin; /* the command of `run` that it descends from, or NULL */
	int64_t started_ns, adopted_ns; /* CLOCK_BOOTTIME */
	bool is_worker;			/* it is an orphan because its server has died */
};

/* --- causes of exits, and daemons ------------------------------------------------------------- */

static const char *find_termination(const struct lab_command *c, bool with_past)
{
	for (size_t i = c->node->n_terminations; i-- > 0;) {
		const struct termination *t = &c->node->terminations[i];

		if ((with_past || !t->is_past) && (!t->comm || !strcmp(t->comm, c->hit_name ?: "")))
			return t->fault;
	}
	return NULL;
}

/* Returns the latest active fault that has terminated @c, or NULL. */
static const char *killed_by(const struct lab_command *c)
{
	return find_termination(c, true);
}

/* Returns the disk fault, or the fault that has just ended, that may have made @c exit with @status now, or NULL. */
static const char *indirect_cause(const struct lab_command *c, int status)
{
	const bool was_stopped =
		c->met_action && !process__crashed(status) && (!status || WIFSIGNALED(status));
	const bool is_own = c->awaits ? process__crashed(status) : was_stopped;

	if (c->node->disk_fault)
		return c->node->disk_fault;
	return clock__now() < c->late_until_ns && !is_own ? c->late_fault : NULL;
}

/* Returns the fault that explains an exit of @c with @status now, or NULL. */
static const char *terminated_by(const struct lab_command *c, int status)
{
	/* A killed process may take long to exit, and its launcher to pass that on. */
	return find_termination(c, process__was_killed(status)) ?: indirect_cause(c, status);
}

/*
 * A command that is rerun beside a daemon of its own may fail, as when the port is taken. Returns
 * the fault that has rerun @c if its program has not been seen since, else NULL.
 */
static const char *failed_rerun(const struct lab *lab, const struct lab_command *c)
{
	for (size_t i = 0; c->rerun_by && i < lab->n_missing; i++)
		if (lab->missing[i].node == c->node && lab->missing[i].fault == c->rerun_by)
			return c->rerun_by;
	return NULL;
}

/* The workers of a server become orphans just before its exit is reported, or after that. */
static bool is_worker(const struct lab_daemon *d)
{
	const int64_t since_ns = d->c.node->died_ns - REPLACEMENT_NS;

	return d->started_ns < since_ns && d->adopted_ns >= since_ns &&
	       d->adopted_ns < since_ns + DAEMON_MIN_NS;
}

/* Returns whether @c starts a server in a pipeline or before `wait`, which hide a failure. */
static bool masks_status(const struct lab_command *c)
{
	if (c->node->spec->ready.kind == READY_NONE || !c->argv || !c->argv[1] ||
	    strcmp(c->argv[1], "-c") != 0 || !c->argv[2])
		return false;
	return !fnmatch("*[!|]|[!|]*", c->argv[2], 0) ||
	       !fnmatch("*&*[ \t\n;]wait*", c->argv[2], 0);
}

static void record_exit(struct lab *lab, struct lab_command *c, int status)
{
	struct running_node *n = c->node;
	uint64_t one = 1;

	c->running = false;
	c->status = status;
	c->fault = terminated_by(c, status);
	c->unreported = true;
	/* A server may well abort if its disk fails, but no kill or restart makes it crash. */
	c->exit = (struct lab_exit){.node = n->spec->name,
				    .command = c->text,
				    .log = c->log,
				    .pid = c->id.pid,
				    .status = status,
				    .masked = !status && masks_status(c),
				    .before_ready = !lab->ready,
				    .fault = process__crashed(status)
						     ? indirect_cause(c, status)
						     : (c->fault ?: failed_rerun(lab, c)),
				    .is_late = c->fault && !killed_by(c) && !n->disk_fault};
	/* An uncaught exception of C++ ends in abort(). */
	if ((status || c->exit.masked) && !c->exit.fault && c->doubt && c->restarted_by &&
	    (!process__crashed(status) || (WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT)) &&
	    clock__now() < c->restarted_ns + LATE_EXIT_NS) {
		c->exit.fault = c->restarted_by;
		c->exit.doubt = c->doubt;
	}
	(void)!write(lab->event, &one, sizeof(one));
	if (!status)
		return;
	n->died_ns = clock__boottime();
	for (size_t i = 0; i < lab->n_daemons; i++)
		lab->daemons[i]->is_worker |= is_worker(lab->daemons[i]);
}

/* Returns the commands of `run` and then the daemons, or NULL after the last. */
static struct lab_command *server_at(const struct lab *lab, size_t i)
{
	if (i < lab->nodes->n_commands)
		return &lab->nodes->commands[i];
	i -= lab->nodes->n_commands;
	return i < lab->n_daemons ? &lab->daemons[i]->c : NULL;
}

static bool is_known(const struct lab *lab, const struct running_node *n, pid_t ns_pid)
{
	const struct lab_command *c;

	for (size_t i = 0; (c = server_at(lab, i)); i++)
		if (c->running && c->id.ns_pid == ns_pid)
			return true;
	for (size_t i = 0; i < lab->n_actions; i++)
		if (lab->actions[i]->running && lab->actions[i]->ns_pid == ns_pid)
			return true;
	return n->ready.id.ns_pid == ns_pid;
}

static void add_daemon(struct lab *lab, struct running_node *n, const struct lab_process *p)
{
	struct lab_daemon *d = xmalloc(sizeof(*d));

	*d = (struct lab_daemon){
		.c = {.node = n,
		      .text = xstrdup(p->comm),
		      .log = (char *)"",
		      .id = p->id,
		      .running = true},
		.started_ns = p->started_ns,
		.adopted_ns = clock__boottime(),
	};
	d->is_worker = is_worker(d);
	for (size_t i = 0; i < lab->n_actions; i++)
		if (lab->actions[i]->mounts == p->id.mounts)
			d->c.log = lab->actions[i]->log;
	for (struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (c->id.mounts == p->id.mounts) {
			d->origin = c;
			d->c.log = c->log;
			d->c.hit_name = c->running ? c->hit_name : NULL;
		}
	*ARRAY_ADD(lab->daemons, lab->n_daemons) = d;
}

static void find_daemons(struct lab *lab)
{
	_cleanup_free_ char *before = lab->children;
	_cleanup_free_ struct lab_process *v = NULL;
	size_t count;

	lab->children = procs__list_children(&lab->pidns);
	if (lab->lost || (before && lab->children && !strcmp(before, lab->children)))
		return;
	count = procs__list(&lab->pidns, false, &v);
	for (size_t i = 0; i < count; i++) {
		const char *name = lab__node_of(lab, &v[i].netns);
		struct running_node *n = name ? lab_nodes__find(lab->nodes, name) : NULL;

		if (n && v[i].parent == lab->pidns.init && !is_known(lab, n, v[i].id.ns_pid))
			add_daemon(lab, n, &v[i]);
	}
}

/* --- servers that do not come back ------------------------------------------------------------ */

/* Returns whether @p, one of the @count processes @v, is on @n and no worker of its own program. */
static bool is_server_on(const struct running_node *n, const struct lab_process *p,
			 const struct lab_process *v, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (v[i].id.pid == p->parent && !strcmp(v[i].comm, p->comm))
			return false;
	return netns_id__equal(&p->netns, &n->id);
}

static size_t count_servers(const struct missing_server *x, const struct lab_process *v,
			    size_t count)
{
	size_t found = 0;

	for (size_t i = 0; i < count; i++)
		found += !strcmp(v[i].comm, x->comm) && is_server_on(x->node, &v[i], v, count);
	return found;
}

static struct missing_server missing_server(const struct running_node *n, const char *comm,
					    const char *fault)
{
	struct missing_server x = {.node = n, .fault = fault, .count = 1, .since_ns = clock__now()};

	/* The kernel keeps 15 characters of a name. */
	snprintf(x.comm, sizeof(x.comm), "%s", comm);
	return x;
}

static void add_missing(struct lab *lab, struct missing_server x)
{
	for (struct missing_server *m = lab->missing; m < lab->missing + lab->n_missing; m++)
		if (m->node == x.node && m->fault == x.fault && !strcmp(m->comm, x.comm)) {
			m->count = MAX(m->count, x.count);
			return;
		}
	*ARRAY_ADD(lab->missing, lab->n_missing) = x;
}

/* Notes the servers of @n that nothing would bring back if the disk fault @fault ended them. */
static void expose_servers(struct lab *lab, const struct running_node *n, const char *fault)
{
	const int64_t until_ns = MAX(lab->ready_ns, clock__boottime() - DAEMON_MIN_NS);
	_cleanup_free_ struct lab_process *v = NULL;
	const size_t count = procs__list(&lab->pidns, false, &v);

	for (const struct lab_process *p = v; p < v + count; p++) {
		struct exposed_server x = {missing_server(n, p->comm, fault), p->id};
		bool is_server = p->started_ns <= until_ns && is_server_on(n, p, v, count);

		for (size_t k = 0; k < n->spec->n_run; k++)
			is_server &= n->commands[k].id.pid != p->id.pid;
		/* What an action is still waiting for is its job. */
		for (size_t k = 0; k < lab->n_actions; k++)
			is_server &= !lab->actions[k]->running ||
				     lab->actions[k]->mounts != p->id.mounts;
		if (!is_server)
			continue;
		x.as_missing.count = count_servers(&x.as_missing, v, count);
		x.as_missing.since_ns = 0;
		*ARRAY_ADD(lab->exposed, lab->n_exposed) = x;
	}
}

static void check_exposed(struct lab *lab)
{
	for (size_t i = lab->n_exposed; i-- > 0;) {
		const struct missing_server *x = &lab->exposed[i].as_missing;
		const bool is_alive = procs__is_alive(lab->exposed[i].id.pid);

		if (!x->since_ns || (is_alive && clock__now() < x->since_ns + LATE_EXIT_NS))
			continue;
		if (!is_alive && !x->node->n_terminations)
			add_missing(lab, *x);
		lab->exposed[i] = lab->exposed[--lab->n_exposed];
	}
}

/* Returns whether a launcher has yet to notice that the processes of @t are gone, as one that polls. */
static bool is_awaited(const struct lab *lab, const struct running_node *n,
		       const struct termination *t)
{
	_cleanup_free_ pid_t *v = NULL;

	for (const struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (!t->is_past && t->comm && c->running && !strcmp(c->hit_name ?: "", t->comm))
			return !procs__find(&lab->pidns, &n->id, t->comm, &v);
	return false;
}

/* A stall of chaos must not make an exit seem later than it was. */
static void expire_terminations(struct lab *lab)
{
	const int64_t now = clock__now();

	servers__collect_exits(lab);
	for (struct running_node *n = lab->nodes->v; n < lab->nodes->v + lab->e->n_nodes; n++)
		for (size_t i = 0; i < n->n_terminations; i++)
			n->terminations[i].is_past |= now > n->terminations[i].until_ns &&
						      !is_awaited(lab, n, &n->terminations[i]);
}

void lab__poll(struct lab *lab)
{
	_cleanup_free_ struct lab_process *v = NULL;
	size_t count;

	find_daemons(lab);
	check_exposed(lab);
	expire_terminations(lab);
	count = lab->n_missing ? procs__list(&lab->pidns, false, &v) : 0;
	for (size_t i = lab->n_missing; i-- > 0;) {
		const struct missing_server *x = &lab->missing[i];

		if (count_servers(x, v, count) < x->count)
			continue;
		/* A launcher that has brought its server back is a supervisor. */
		for (size_t k = 0; k < x->node->spec->n_run; k++) {
			struct lab_command *c = &x->node->commands[k];

			if (c->awaits && c->late_fault == x->fault) {
				c->awaits = false;
				c->late_fault = NULL;
			}
		}
		lab->missing[i] = lab->missing[--lab->n_missing];
	}
}

/* --- exits ------------------------------------------------------------------------------------ */

static bool has_daemon(const struct lab *lab, const struct lab_command *c)
{
	for (size_t i = 0; i < lab->n_daemons; i++)
		if (lab->daemons[i]->origin == c && lab->daemons[i]->c.running &&
		    lab->daemons[i]->c.id.mounts == c->id.mounts)
			return true;
	return false;
}

/* Returns the command that brings @d back if it is run again, or NULL. */
static struct lab_command *command_for(const struct lab_daemon *d)
{
	const struct running_node *n = d->c.node;

	if (d->origin)
		return d->origin->running ? NULL : d->origin;
	/* An action may have replaced a command by a daemon. */
	for (struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (!c->running && c->met_action && strstr(c->text, d->c.text))
			return c;
	return NULL;
}

/* Only a failure is reported, because a daemon may just as well be a job that has finished. */
static void record_daemon_exit(struct lab *lab, struct lab_daemon *d, int status)
{
	const bool is_server = !d->is_worker && clock__boottime() - d->adopted_ns >= DAEMON_MIN_NS;
	const char *fault = terminated_by(&d->c, status);
	struct lab_command *c = fault ? command_for(d) : NULL;

	d->c.running = false;
	if (c && !c->fault) {
		c->fault = fault;
		c->hit_name = d->c.hit_name;
	}
	if (fault && !c && is_server && !killed_by(&d->c))
		add_missing(lab, missing_server(d->c.node, d->c.text, fault));
	if (process__crashed(status) || (is_server && (status || (c && !killed_by(&d->c)))))
		record_exit(lab, &d->c, status);
}

/* Record the exit of the process @ns_pid, or of all if it is 0. */
static void record_exits(struct lab *lab, pid_t ns_pid, int status)
{
	for (size_t i = 0; i < lab->n_daemons; i++) {
		struct lab_daemon *d = lab->daemons[i];

		if (d->c.running && (!ns_pid || d->c.id.ns_pid == ns_pid))
			record_daemon_exit(lab, d, status);
	}
	for (size_t i = 0; i < lab->nodes->n_commands; i++) {
		struct lab_command *c = &lab->nodes->commands[i];

		if (!c->running || (ns_pid && c->id.ns_pid != ns_pid))
			continue;
		record_exit(lab, c, status);
		if (status || !lab->ready || c->fault)
			continue;
		/* A server that has only forked into the background has not exited. */
		find_daemons(lab);
		c->unreported = !has_daemon(lab, c);
	}
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct lab_command *ready = &lab->nodes->v[i].ready;

		if (ready->running && (!ns_pid || ready->id.ns_pid == ns_pid)) {
			ready->running = false;
			ready->status = status;
		}
	}
	for (size_t i = 0; i < lab->n_actions; i++) {
		struct lab_action *a = lab->actions[i];

		if (a->running && (!ns_pid || a->ns_pid == ns_pid)) {
			a->running = false;
			a->status = status;
			a->exit_ns = clock__now();
		}
	}
}

void servers__collect_exits(struct lab *lab)
{
	struct pidns_exit x;
	int r = 0;

	while (!lab->lost && (r = pidns__next_exit(&lab->pidns, &x)) > 0)
		record_exits(lab, x.ns_pid, x.status);
	if (r >= 0)
		return;
	/* The init was killed, and the kernel has killed all other processes. */
	lab->lost = true;
	epoll_ctl(lab->epoll, EPOLL_CTL_DEL, lab->pidns.sock, NULL);
	record_exits(lab, 0, SIGKILL);
}

/* --- starting commands ------------------------------------------------------------------------ */

int servers__run_command(struct lab *lab, const struct spawn *s, struct lab_command *c,
			 struct error *err)
{
	struct spawned id = {0};
	int r;

	servers__collect_exits(lab);
	r = spawn__run(&lab->pidns, s, &id, err);
	/* The kernel reuses the number of a namespace that has no process left. */
	for (size_t i = 0; i < lab->nodes->n_commands; i++)
		if (lab->nodes->commands[i].id.mounts == id.mounts)
			lab->nodes->commands[i].id.mounts = 0;
	c->id = id;
	c->running = !r;
	c->met_action = c->awaits = false;
	c->hit_name = c->late_fault = c->rerun_by = c->doubt = NULL;
	return r;
}

/* The node's variables, and then those for its clock: the last LD_PRELOAD wins, and has both. */
static char **environment_of(const struct running_node *n)
{
	char **v = xcalloc(n->spec->n_env + ARRAY_SIZE(n->clock_env), sizeof(*v));

	memcpy(v, n->env, n->spec->n_env * sizeof(*v));
	memcpy(v + n->spec->n_env, n->clock_env, sizeof(n->clock_env));
	return v;
}

/* Returns the bit of @c in disk_page.failed_in. Actions, which are NULL, share the last one. */
static uint64_t disk_bit(const struct running_node *n, const struct lab_command *c)
{
	return 1ULL << (c && c - n->commands < 63 ? c - n->commands : 63);
}

/* Run @s with the network, the variables, the clock and the disk of @n. */
static int run_in_node(struct lab *lab, const struct running_node *n, struct spawn s,
		       struct lab_command *c, struct error *err)
{
	_cleanup_free_ char **environment = environment_of(n);

	s.netns = n->netns;
	s.disk = n->disk;
	s.environment = environment;
	return servers__run_command(lab, &s, c, err);
}

static int start_command(struct lab *lab, struct lab_command *c, struct error *err)
{
	const struct running_node *n = c->node;
	const struct spawn s = {.argv = c->argv,
				.dir = n->dir,
				.log = c->log,
				.as = n->as,
				.disk_bit = disk_bit(n, c)};
	struct error why = {0};
	int r = run_in_node(lab, n, s, c, &why);

	return r ? err__set(err, r, "%s: %s", n->spec->name, why.msg) : 0;
}

int servers__start_node(struct lab *lab, struct running_node *n, struct error *err)
{
	for (size_t k = 0; k < n->spec->n_run; k++) {
		int r = start_command(lab, &n->commands[k], err);

		if (r)
			return r;
	}
	return 0;
}

int lab__start(struct lab *lab, struct error *err)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct running_node *n = &lab->nodes->v[i];
		int r = n->spec->n_depends_on ? 0 : servers__start_node(lab, n, err);

		if (r)
			return r;
		if (lab->progress)
			lab->progress(lab->progress_arg, "servers are started", i + 1,
				      lab->e->n_nodes);
	}
	return 0;
}

int lab__start_action(struct lab *lab, const char *node, char *const *argv,
		      const struct lab_action **ret, struct error *err)
{
	struct running_node *n = lab_nodes__find(lab->nodes, node);
	_cleanup_free_ char *cwd = getcwd(NULL, 0), *log = NULL;
	struct lab_command c = {0}, *server;
	struct lab_action *a;
	int r;

	if (!n)
		return err__set(err, -ENOENT, "%s is not a node of the lab", node);
	log = xasprintf("%s/action-%zu.log", n->dir, lab->n_actions + 1);
	r = run_in_node(lab, n,
			(struct spawn){.argv = argv,
				       .dir = cwd ?: "/",
				       .log = log,
				       .log_flags = O_TRUNC,
				       .disk_bit = disk_bit(n, NULL)},
			&c, err);
	if (r)
		return r;
	for (size_t i = 0; (server = server_at(lab, i)); i++)
		server->met_action |= server->node == n && server->running;
	for (size_t k = 0; k < n->n_terminations; k++)
		n->terminations[k].met_action = true;
	a = xmalloc(sizeof(*a));
	*a = (struct lab_action){.log = TAKE_PTR(log),
				 .ns_pid = c.id.ns_pid,
				 .mounts = c.id.mounts,
				 .running = true};
	*ret = *ARRAY_ADD(lab->actions, lab->n_actions) = a;
	return 0;
}

bool lab__action_is_running(struct lab *lab, const struct lab_action *a)
{
	servers__collect_exits(lab);
	return a->running;
}

void lab__kill_action(struct lab *lab, const struct lab_action *a)
{
	pidns__kill_group(&lab->pidns, a->ns_pid);
}

int lab__event_fd(const struct lab *lab)
{
	return lab->epoll;
}

const char *exit__describe(int status, char *buf, size_t size)
{
	if (WIFSIGNALED(status))
		snprintf(buf, size, "killed by signal %d (%s)", WTERMSIG(status),
			 strsignal(WTERMSIG(status)));
	else
		snprintf(buf, size, "exit status %d", WEXITSTATUS(status));
	return buf;
}

int lab__next_exit(struct lab *lab, struct lab_exit *ret)
{
	struct lab_command *c;
	uint64_t n_exits;

	servers__collect_exits(lab);
	for (size_t i = 0; (c = server_at(lab, i)); i++) {
		if (!c->unreported)
			continue;
		c->unreported = false;
		*ret = c->exit;
		return 1;
	}
	(void)!read(lab->event, &n_exits, sizeof(n_exits));
	return 0;
}

/* --- faults that terminate servers ------------------------------------------------------------ */

int lab__kill(struct lab *lab, const char *node, const char *comm, int sig)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	return n ? procs__kill(&lab->pidns, &n->id, comm, sig) : -ENOENT;
}

size_t lab__find(const struct lab *lab, const char *node, const char *comm, pid_t **ret)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	return n ? procs__find(&lab->pidns, &n->id, comm, ret) : 0;
}

#define GO_NOTE_WITHIN_BYTES 32768
#define MAPS_MAX_BYTES (16 << 20)

/* The linker of Go puts a note of type 4 with the name "Go" near the start of each executable. */
static bool is_go_program(pid_t pid)
{
	static const struct {
		uint32_t type;
		char name[4];
	} note = {4, "Go"};
	_cleanup_free_ char *path = xasprintf("/proc/%d/exe", pid), *head = NULL;
	size_t n;

	return !file__read_at(AT_FDCWD, path, GO_NOTE_WITHIN_BYTES, true, &head, &n) &&
	       memmem(head, n, &note, sizeof(note));
}

/* A process that has just started may not have loaded its libraries yet. */
static bool lacks_clock_page(const struct lab_process *p)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/maps", p->id.pid), *maps = NULL;
	size_t n;

	return p->started_ns < clock__boottime() - NS_PER_S &&
	       !file__read_at(AT_FDCWD, path, MAPS_MAX_BYTES, true, &maps, &n) && n &&
	       !strstr(maps, "/" CLOCK_FILE "\n");
}

char *lab__find_unskewed(const struct lab *lab, const char *node, const char **ret_why)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);
	_cleanup_free_ struct lab_process *v = NULL;
	const size_t n_processes = n ? procs__list(&lab->pidns, true, &v) : 0;

	for (size_t i = 0; i < n_processes; i++) {
		if (!netns_id__equal(&v[i].netns, &n->id))
			continue;
		*ret_why =
			is_go_program(v[i].id.pid) ? "is written in Go"
			: lacks_clock_page(&v[i])
				? "is statically linked, sandboxed, or was started without chaos's LD_PRELOAD"
				: NULL;
		if (*ret_why)
			return xstrdup(v[i].comm);
	}
	return NULL;
}

static pid_t launcher_of(const struct lab *lab, pid_t pid)
{
	return file__process_status(pid, "\nPPid:") == lab->pidns.init ? 0 : process__launcher(pid);
}

/* Marks the servers that are processes of @t, or their launchers. The exit of any other is its own. */
static void mark_hit(struct lab *lab, const struct termination *t)
{
	struct lab_command *c;

	for (size_t k = 0; k < t->n_pids; k++)
		for (pid_t pid = t->pids[k]; pid; pid = launcher_of(lab, pid))
			for (size_t i = 0; (c = server_at(lab, i)); i++)
				if (c->running && c->id.pid == pid)
					c->hit_name = t->comm;
}

int lab__terminate(struct lab *lab, const char *node, int sig, const struct fault *f)
{
	const char *comm = f->process.name;
	/* What exits later is a replacement, or has survived the fault and has a reason of its own. */
	const bool is_instant = sig == SIGKILL && (!comm || fault__is_permanent_kill(f));
	struct running_node *n = lab_nodes__find(lab->nodes, node);
	struct termination *t;

	servers__collect_exits(lab);
	find_daemons(lab);
	if (!n)
		return -ENOENT;
	t = ARRAY_ADD(n->terminations, n->n_terminations);
	*t = (struct termination){f->name, comm,
				  .until_ns = is_instant ? clock__now() + KILL_NS : INT64_MAX};
	if (comm) {
		t->n_pids = procs__find(&lab->pidns, &n->id, comm, &t->pids);
		mark_hit(lab, t);
	}
	return lab__kill(lab, node, comm, sig);
}

/* Kills what is left of the processes of @t, and returns whether anything was. */
static bool kill_rest(struct lab *lab, const struct running_node *n, const struct termination *t)
{
	_cleanup_free_ pid_t *now = NULL;
	bool any = false;

	if (!t->comm)
		return procs__kill(&lab->pidns, &n->id, NULL, SIGKILL);
	/* A supervisor or an action may have started others with the same name since. */
	for (size_t i = procs__find(&lab->pidns, &n->id, t->comm, &now); i-- > 0;)
		for (size_t k = 0; k < t->n_pids; k++)
			any |= now[i] == t->pids[k] && !kill(now[i], SIGKILL);
	return any;
}

/* Wait until the processes of @t are gone, and the init has reported their exits. */
static int wait_terminated(struct lab *lab, const struct running_node *n,
			   const struct termination *t)
{
	int64_t until = clock__now() + KILL_NS;

	for (;;) {
		bool remaining = kill_rest(lab, n, t);
		const struct lab_command *c;

		servers__collect_exits(lab);
		for (size_t i = 0; (c = server_at(lab, i)); i++)
			remaining |= c->node == n && c->running && !procs__is_alive(c->id.pid);
		if (!remaining)
			return 0;
		if (clock__now() > until)
			return -ETIMEDOUT;
		poll(NULL, 0, 2);
	}
}

/* Returns whether a node that @n depends on is down, or may still be starting. */
static bool lacks_dependency(const struct lab *lab, const struct running_node *n)
{
	for (size_t i = 0; i < n->spec->n_depends_on; i++) {
		const struct running_node *d = &lab->nodes->v[n->spec->depends_on[i]];

		if (d->n_terminations)
			return true;
		for (const struct lab_command *c = d->commands; c < d->commands + d->spec->n_run;
		     c++)
			if (c->awaits ||
			    (c->restarted_ns && clock__now() < c->restarted_ns + LATE_EXIT_NS))
				return true;
	}
	return false;
}

/*
 * Restart the commands that a fault has terminated, except those that were hit by the name
 * @replaced, which may be NULL. Returns how many, or a negative errno.
 */
static int restart_terminated(struct lab *lab, struct running_node *n, const char *replaced,
			      struct error *err)
{
	/* A daemon of an action may have replaced a command, which returns as after a reboot. */
	const bool is_empty = !lab__kill(lab, n->spec->name, NULL, 0);
	int r, started = 0;
	struct lab_command *server;
	bool any_running = false;

	for (size_t k = 0; k < n->spec->n_run; k++) {
		struct lab_command *c = &n->commands[k];
		const bool is_replaced = replaced && !strcmp(c->hit_name ?: "", replaced);

		if (killed_by(c))
			continue;
		c->met_action |= is_replaced && !c->running;
		if (!c->running && !is_replaced && (c->fault || (c->met_action && is_empty))) {
			const char *rerun_by = has_daemon(lab, c) ? c->fault : NULL;

			/* If a command that starts afresh does not bring up its servers, they have failed. */
			for (size_t i = lab->n_exposed; !rerun_by && i-- > 0;)
				if (lab->exposed[i].id.mounts == c->id.mounts)
					lab->exposed[i] = lab->exposed[--lab->n_exposed];
			r = start_command(lab, c, err);
			if (r)
				return r;
			c->rerun_by = rerun_by;
			c->restarted_by = c->fault;
			c->restarted_ns = clock__now();
			c->doubt =
				rerun_by ? "beside a process that it had started before"
				: lacks_dependency(lab, n)
					? "while a node of its `depends_on` may not have been ready"
					: NULL;
			started++;
		}
		c->fault = NULL;
		any_running |= c->running;
	}
	for (size_t i = 0; (server = server_at(lab, i)); i++)
		if (server->node == n && !killed_by(server))
			server->hit_name = NULL;
	/*
	 * If no command is running, daemons may still be. If there are none either, rerun the last
	 * command.
	 */
	if (!any_running && n->spec->n_run && is_empty && !n->n_terminations) {
		r = start_command(lab, &n->commands[n->spec->n_run - 1], err);
		if (r)
			return r;
		started++;
	}
	return started;
}

static bool has_action_daemon(struct lab *lab, const struct running_node *n, const char *comm)
{
	find_daemons(lab);
	for (size_t i = 0; i < lab->n_daemons; i++) {
		const struct lab_daemon *d = lab->daemons[i];

		/* The kernel keeps 15 characters of a name. */
		if (d->c.node == n && d->c.running && !d->origin && !strncmp(d->c.text, comm, 15))
			return true;
	}
	return false;
}

/*
 * Returns whether a command has ended altogether with the processes named @comm, and so can be
 * rerun.
 */
static bool has_own_command(const struct lab *lab, const struct running_node *n, const char *comm)
{
	for (const struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (!c->running && !strcmp(c->hit_name ?: "", comm) && !has_daemon(lab, c))
			return true;
	return false;
}

/*
 * Returns a daemon that another active fault keeps dead, and whose command has @comm too; or NULL.
 */
static const struct lab_daemon *find_shared(const struct lab *lab, const struct running_node *n,
					    const char *comm)
{
	for (size_t i = 0; i < lab->n_daemons; i++) {
		const struct lab_daemon *d = lab->daemons[i];

		if (d->c.node != n || !d->origin || !d->c.hit_name || !killed_by(&d->c) ||
		    !strcmp(d->c.hit_name, comm))
			continue;
		for (size_t k = 0; k < lab->n_daemons; k++)
			if (lab->daemons[k]->origin == d->origin &&
			    !strcmp(lab->daemons[k]->c.hit_name ?: "", comm))
				return d;
	}
	return NULL;
}

/* A launcher may clean up, or be paused, before it follows the processes that @t has ended. */
static void await_launchers(struct running_node *n, const struct termination *t)
{
	for (struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (c->running && !strcmp(c->hit_name ?: "", t->comm)) {
			c->awaits = true;
			c->late_fault = t->fault;
			c->late_until_ns = clock__now() + LATE_EXIT_NS;
		}
}

int lab__restart(struct lab *lab, const char *node, const char *comm, struct error *err)
{
	struct running_node *n = lab_nodes__find(lab->nodes, node);
	struct termination *t = NULL;
	const struct lab_daemon *shared;
	bool is_replaced;
	int r;

	for (size_t i = n ? n->n_terminations : 0; i-- > 0;)
		if (!strcmp(n->terminations[i].comm ?: "", comm ?: ""))
			t = &n->terminations[i];
	if (!t)
		return err__set(err, -ENOENT, "%s: nothing was terminated there", node);
	r = wait_terminated(lab, n, t);
	/* If an action has restarted the processes, a second instance would fail. */
	is_replaced = comm && t->met_action && has_action_daemon(lab, n, comm);
	if (t->n_pids && !has_own_command(lab, n, comm)) {
		add_missing(lab, missing_server(n, comm, t->fault));
		await_launchers(n, t);
	}
	free(t->pids);
	n->n_terminations--;
	memmove(t, t + 1, (size_t)(n->terminations + n->n_terminations - t) * sizeof(*t));
	if (r)
		return err__set(err, r, "%s: its processes do not exit: %s", node, strerror(-r));
	shared = comm ? find_shared(lab, n, comm) : NULL;
	if (shared) {
		shared->origin->hit_name = shared->c.hit_name;
		return err__set(
			err, -EBUSY,
			"%s: the command of %s also starts %s, which another fault has terminated; give each a command of its own",
			node, comm, shared->c.text);
	}
	r = restart_terminated(lab, n, is_replaced ? comm : NULL, err);
	return r < 0 ? r : 0;
}

const char *lab__next_not_restarted(struct lab *lab, const char **ret_node, const char **ret_comm)
{
	lab__poll(lab);
	while (lab->n_missing) {
		const struct missing_server *x = &lab->missing[--lab->n_missing];

		*ret_node = x->node->spec->name;
		*ret_comm = x->comm;
		if (clock__now() - x->since_ns >= MISSING_MIN_NS)
			return x->fault;
	}
	return NULL;
}

static void allow_late_exit(struct lab_command *c)
{
	c->late_fault = c->node->disk_fault;
	c->late_until_ns = clock__now() + LATE_EXIT_NS;
}

/* The disk of @n works again, but the servers that have seen it fail may still give up. */
static void expect_late_exits(struct lab *lab, struct running_node *n)
{
	const off_t offset = offsetof(struct disk_page, failed_in);
	uint64_t failed_in;

	if (pread(n->disk, &failed_in, sizeof(failed_in), offset) != sizeof(failed_in) ||
	    pwrite(n->disk, &(uint64_t){0}, sizeof(failed_in), offset) < 0)
		return;
	for (struct exposed_server *x = lab->exposed; x < lab->exposed + lab->n_exposed; x++)
		if (x->as_missing.node == n && !x->as_missing.since_ns)
			x->as_missing.since_ns = clock__now();
	for (struct lab_command *c = n->commands; c < n->commands + n->spec->n_run; c++)
		if (failed_in & disk_bit(n, c))
			allow_late_exit(c);
	for (size_t i = 0; i < lab->n_daemons; i++) {
		struct lab_daemon *d = lab->daemons[i];

		if (d->c.node == n && failed_in & disk_bit(n, d->origin))
			allow_late_exit(&d->c);
	}
}

int lab__restart_late(struct lab *lab, const char *node, struct error *err)
{
	return restart_terminated(lab, lab_nodes__find(lab->nodes, node), NULL, err);
}

int lab__fail_disk(struct lab *lab, const char *node, const char *fault, struct error *err)
{
	const uint32_t failing = fault != NULL;
	struct running_node *n = lab_nodes__find(lab->nodes, node);

	if (!n || !n->disk)
		return err__set(err, -ENOENT, "%s has no disk that can fail", node);
	/*
	 * Collect earlier exits first, so that they are not attributed to the new state of the
	 * disk.
	 */
	servers__collect_exits(lab);
	if (fault && !n->disk_fault)
		expose_servers(lab, n, fault);
	if (pwrite(n->disk, &failing, sizeof(failing), offsetof(struct disk_page, failing)) < 0)
		return err__set(err, -errno, "%s: %s", node, strerror(errno));
	if (!fault && n->disk_fault)
		expect_late_exits(lab, n);
	n->disk_fault = fault;
	return fault ? 0 : restart_terminated(lab, n, NULL, err);
}

void servers__free(struct lab *lab)
{
	for (size_t i = 0; i < lab->n_actions; i++) {
		free(lab->actions[i]->log);
		free(lab->actions[i]);
	}
	free(lab->actions);
	for (size_t i = 0; i < lab->n_daemons; i++) {
		free(lab->daemons[i]->c.text);
		free(lab->daemons[i]);
	}
	free(lab->daemons);
	free(lab->children);
	free(lab->missing);
	free(lab->exposed);
}
