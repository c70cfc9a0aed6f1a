// SPDX-License-Identifier: GPL-2.0-only
/* lab.c: makes a lab, starts its servers, watches them and takes everything down. */
#include "lab/failing_disk.h"
#include "lab/internal.h"
#include "lab/procs.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"

#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/wait.h>

/* Time for servers to end after SIGTERM. */
#define GRACE_NS (1 * NS_PER_S)
/* Time for processes to end after SIGKILL. */
#define END_NS (2 * NS_PER_S)

static int watch(struct lab *lab, struct error *err)
{
	struct epoll_event ev = {.events = EPOLLIN};

	lab->epoll = epoll_create1(EPOLL_CLOEXEC);
	lab->event = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (lab->epoll < 0 || lab->event < 0 ||
	    epoll_ctl(lab->epoll, EPOLL_CTL_ADD, lab->pidns.line, &ev) ||
	    epoll_ctl(lab->epoll, EPOLL_CTL_ADD, lab->event, &ev))
		return err__set(err, -errno, "epoll: %s", strerror(errno));
	return 0;
}

static int make(struct lab *lab, struct error *err)
{
	return lab__expand_all(lab, err)
		       ?: lab__find_users(lab, err)
		       ?: lab__make_files(lab, err)
		       ?: lab__make_network(lab, err)
		       ?: pidns__create(&lab->pidns, err)
		       ?: lab__make_disks(lab, err)
		       ?: watch(lab, err);
}

void lab__tell(const struct lab *lab, const char *what, size_t done)
{
	if (lab->progress)
		lab->progress(lab->progress_arg, what, done, lab->e->n_nodes);
}

static void take_down(struct lab *lab, bool keep_files)
{
	if (lab->pidns.init > 0) {
		pidns__terminate(&lab->pidns);
		wait__for(lab->pidns.init_pidfd, POLLIN, clock__now() + GRACE_NS);
	}
	pidns__close(&lab->pidns);
	safe_close(lab->epoll);
	safe_close(lab->event);
	safe_close(lab->bridge_netns);
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		safe_close(lab->nodes[i].netns);
	lab__remove_files(lab, keep_files);
	lab__free(lab);
}

int lab__create(const struct experiment *e, const char *run_dir, lab_progress_fn *progress,
		void *arg, struct lab **ret, struct error *err)
{
	struct lab *lab;
	int r = lab__name(e, run_dir, &lab, err);

	if (r)
		return r;
	lab->progress = progress;
	lab->progress_arg = arg;
	r = make(lab, err);
	if (r)
		take_down(lab, false);
	else
		*ret = lab;
	return r;
}

int lab__run(struct lab *lab, const struct spawn *s, struct lab_command *c, struct error *err)
{
	int r;

	lab__collect(lab);
	r = spawn__run(&lab->pidns, s, &c->pid, &c->inner, err);
	c->running = !r;
	return r;
}

static int start_command(struct lab *lab, struct lab_command *c, struct error *err)
{
	const struct running_node *n = c->node;
	struct spawn s = {.argv = c->argv,
			  .dir = n->dir,
			  .log = c->log,
			  .netns = n->netns,
			  .disk = n->disk,
			  .environment = n->environment,
			  .as = n->as};
	struct error why = {0};
	int r = lab__run(lab, &s, c, &why);

	return r ? err__set(err, r, "%s: %s", n->spec->name, why.msg) : 0;
}

int lab__start(struct lab *lab, struct error *err)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct running_node *n = &lab->nodes[i];

		for (size_t k = 0; k < n->spec->n_run; k++) {
			int r = start_command(lab, &n->commands[k], err);

			if (r)
				return r;
		}
		lab__tell(lab, "servers are started", i + 1);
	}
	return 0;
}

int lab__netns(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab__node(lab, node);

	return n ? n->netns : -ENOENT;
}

int lab__event_fd(const struct lab *lab)
{
	return lab->epoll;
}

static void note_exit(struct lab *lab, struct lab_command *c, int status)
{
	const struct running_node *n = c->node;
	uint64_t one = 1;

	c->running = false;
	c->status = status;
	c->fault = n->fault ? n->fault : n->disk_fault;
	c->unreported = true;
	c->exit = (struct lab_exit){.node = n->spec->name,
				    .command = c->text,
				    .log = c->log,
				    .pid = c->pid,
				    .status = status,
				    .before_ready = !lab->ready,
				    .fault = c->fault};
	(void)!write(lab->event, &one, sizeof(one));
}

/* Note the exit of a command; @inner 0: of all. Any other process was a daemon, and is ignored. */
static void note_exits(struct lab *lab, pid_t inner, int status)
{
	for (size_t i = 0; i < lab->n_commands; i++) {
		struct lab_command *c = &lab->commands[i];

		if (c->running && (!inner || c->inner == inner))
			note_exit(lab, c, status);
	}
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		struct lab_command *ready = &lab->nodes[i].ready;

		if (ready->running && (!inner || ready->inner == inner)) {
			ready->running = false;
			ready->status = status;
		}
	}
}

void lab__collect(struct lab *lab)
{
	struct pidns_exit x;
	int r = 0;

	while (!lab->lost && (r = pidns__next_exit(&lab->pidns, &x)) > 0)
		note_exits(lab, x.inner, x.status);
	if (r >= 0)
		return;
	/* The init was killed, and the kernel has killed all other processes. */
	lab->lost = true;
	epoll_ctl(lab->epoll, EPOLL_CTL_DEL, lab->pidns.line, NULL);
	note_exits(lab, 0, SIGKILL);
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
	uint64_t n_exits;

	lab__collect(lab);
	for (size_t i = 0; i < lab->n_commands; i++) {
		struct lab_command *c = &lab->commands[i];

		if (!c->unreported)
			continue;
		c->unreported = false;
		*ret = c->exit;
		return 1;
	}
	(void)!read(lab->event, &n_exits, sizeof(n_exits));
	return 0;
}

void lab__rotate_logs(struct lab *lab)
{
	for (size_t i = 0; i < lab->n_commands; i++) {
		struct lab_command *c = &lab->commands[i];

		if (log__rotate(c->log, LAB_LOG_MAX, &c->left_out) > 0)
			c->rotated = true;
	}
}

const char *lab__next_rotated(struct lab *lab, const char **ret_log)
{
	for (size_t i = 0; i < lab->n_commands; i++) {
		struct lab_command *c = &lab->commands[i];

		if (!c->rotated || c->rotation_told)
			continue;
		c->rotation_told = true;
		*ret_log = c->log;
		return c->node->spec->name;
	}
	return NULL;
}

const char *lab__next_truncated(struct lab *lab, const char **ret_log, off_t *ret_bytes)
{
	for (size_t i = 0; i < lab->n_commands; i++) {
		struct lab_command *c = &lab->commands[i];

		if (!c->left_out)
			continue;
		*ret_log = c->log;
		*ret_bytes = c->left_out;
		c->left_out = 0;
		return c->node->spec->name;
	}
	return NULL;
}

int lab__kill(struct lab *lab, const char *node, const char *comm, int sig)
{
	const struct running_node *n = lab__node(lab, node);

	return n ? procs__kill(&lab->pidns, &n->id, comm, sig) : -ENOENT;
}

int lab__terminate(struct lab *lab, const char *node, const char *comm, int sig, const char *fault)
{
	struct running_node *n = lab__node(lab, node);

	lab__collect(lab);
	if (n) {
		n->fault = fault;
		n->n_faults++;
	}
	return lab__kill(lab, node, comm, sig);
}

/* Wait until nothing called @comm runs on @n, and its init has reported what ended. */
static int wait_ended(struct lab *lab, const struct running_node *n, const char *comm)
{
	int64_t until = clock__now() + END_NS;

	for (;;) {
		bool ending = procs__kill(&lab->pidns, &n->id, comm, SIGKILL) != 0;

		lab__collect(lab);
		for (size_t k = 0; k < n->spec->n_run; k++)
			ending |= n->commands[k].running && !procs__is_alive(n->commands[k].pid);
		if (!ending)
			return 0;
		if (clock__now() > until)
			return -ETIMEDOUT;
		poll(NULL, 0, 2);
	}
}

/* Start the commands that a fault has ended. Returns how many, or a negative errno. */
static int start_ended(struct lab *lab, struct running_node *n, struct error *err)
{
	int r = 0, started = 0;
	bool runs = false;

	n->fault = NULL;
	for (size_t k = 0; k < n->spec->n_run && !r; k++) {
		struct lab_command *c = &n->commands[k];

		if (!c->running && c->fault) {
			r = start_command(lab, c, err);
			started++;
		}
		c->fault = c->running ? NULL : c->fault;
		runs |= c->running;
	}
	/* Daemons may run, whose commands ended long ago. Else start the last command again. */
	if (!r && !runs && n->spec->n_run && !lab__kill(lab, n->spec->name, NULL, 0)) {
		r = start_command(lab, &n->commands[n->spec->n_run - 1], err);
		started++;
	}
	return r ? r : started;
}

int lab__restart(struct lab *lab, const char *node, const char *comm, struct error *err)
{
	struct running_node *n = lab__node(lab, node);
	int r;

	if (n && n->n_faults && --n->n_faults)
		return 0;
	r = n ? wait_ended(lab, n, comm) : -ENOENT;
	if (r)
		return err__set(err, r, "%s: its processes do not end: %s", node, strerror(-r));
	r = start_ended(lab, n, err);
	return r < 0 ? r : 0;
}

int lab__fail_disk(struct lab *lab, const char *node, const char *fault, struct error *err)
{
	const struct disk_page page = {.failing = fault != NULL};
	struct running_node *n = lab__node(lab, node);

	if (!n || !n->disk)
		return err__set(err, -ENOENT, "%s has no disk that can fail", node);
	/* First collect the exits until now: they do not belong to the new state of the disk. */
	lab__collect(lab);
	/* If the disk works again, this also sets the counter @failed to 0. */
	if (pwrite(n->disk, &page, fault ? sizeof(page.failing) : sizeof(page), 0) < 0)
		return err__set(err, -errno, "%s: %s", node, strerror(errno));
	n->disk_fault = fault;
	/* If another fault has ended the processes, they are started at the end of that fault. */
	return fault || n->n_faults ? 0 : start_ended(lab, n, err);
}

bool lab__disk_error_seen(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab__node(lab, node);
	struct disk_page page;

	return n && n->disk && pread(n->disk, &page, sizeof(page), 0) == sizeof(page) &&
	       page.failed;
}

void lab__destroy(struct lab *lab)
{
	if (lab)
		take_down(lab, true);
}
