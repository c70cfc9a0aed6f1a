// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/exits.h"

#include "inject/discover/discover.h"
#include "inject/selection/selection.h"
#include "record/fields.h"
#include "record/journal.h"
#include "lib/addr.h"
#include "lib/algo/hash.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/os/process.h"

#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/wait.h>

/* This bounds the cost of polling if a selector matches a whole host. */
enum { SERVERS_MAX = 256 };
/* This guards against a cycle of pids that were reused while they were read. */
enum { DEPTH_MAX = 32 };
/* A launcher gets at least this long to follow its killed child. */
#define FOLLOW_NS (2 * NS_PER_S)
/* The init process of a container may take seconds to reap an orphan. */
#define REAP_NS (10 * NS_PER_S)

struct watched_server {
	pid_t pid; /* 0 once its exit is recorded */
	uint64_t start;
	int pidfd; /* or negative */
	const struct selector *selector;
	const char *endpoint, *fault;
	int64_t fault_until_ns; /* @fault has killed only a descendant; else 0 */
	uint64_t argv_hash;	/* identifies its replacement after a restart */
	/* Arguments are not recorded, because they may contain secrets. */
	char comm[DISCOVER_COMM];
	bool may_be_client, gone;
	int64_t gone_ns;
};

struct server_exits {
	struct journal *journal;
	struct watched_server *v;
	size_t n;
};

/* Returns whether @a and @b belong to one service, which has only one main process. */
static bool same_service(const struct snapshot *s, enum selector_kind kind,
			 const struct discover_process *a, const struct discover_process *b)
{
	if (process__container(s, a))
		return process__container(s, a) == process__container(s, b) &&
		       kind != SELECTOR_PROCESS;
	return kind == SELECTOR_UNIT && a->cgroup == b->cgroup;
}

static bool is_server(const struct snapshot *s, enum selector_kind kind,
		      const struct discover_match *m, const struct discover_process *p)
{
	const struct discover_netns *netns = DISCOVER_AT(s->netns, p->netns);
	const struct discover_container *c = process__container(s, p);

	if (p->kernel || (c && c->infra) ||
	    (kind == SELECTOR_NETNS && netns && (netns->host || netns->self)))
		return false;
	for (size_t i = 0; i < m->n_processes; i++) {
		const struct discover_process *o = &s->processes[m->processes[i]];
		const bool older = o->start < p->start || (o->start == p->start && o->pid < p->pid);

		if (o->pid == p->ppid || (older && same_service(s, kind, p, o)))
			return false;
	}
	return true;
}

static struct watched_server *find(const struct server_exits *x, pid_t pid)
{
	for (size_t i = 0; x && i < x->n; i++)
		if (x->v[i].pid == pid)
			return &x->v[i];
	return NULL;
}

static uint64_t hash_argv(const struct discover_process *p)
{
	return hash__update(HASH_INIT, p->argv, p->argv_len);
}

static struct watched_server watch(const struct discover_process *p,
				   const struct selector *selector, const char *endpoint)
{
	struct watched_server w = {.pid = p->pid,
				   .start = p->start,
				   .pidfd = discover_process__open(p->pid, p->start),
				   .selector = selector,
				   .endpoint = endpoint,
				   .argv_hash = hash_argv(p)};

	memcpy(w.comm, p->comm, sizeof(w.comm));
	return w;
}

/* If the server @w, which has exited, runs again, watches the new process instead. */
static void follow_restart(struct server_exits *x, const struct snapshot *s,
			   struct watched_server *w)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	const bool may_be_client = w->may_be_client;
	struct error err = {0};

	if (discover__match(s, w->selector->query, &m, &err))
		return;
	for (size_t i = 0; i < m.n_processes; i++) {
		const struct discover_process *p = &s->processes[m.processes[i]];

		if (p->start <= w->start || hash_argv(p) != w->argv_hash || find(x, p->pid) ||
		    !is_server(s, w->selector->kind, &m, p))
			continue;
		safe_close(w->pidfd);
		*w = watch(p, w->selector, w->endpoint);
		w->may_be_client = may_be_client;
		journal__event(x->journal, EVENT_NODE, journal__now(x->journal),
			       json_pack("{s:s,s:s}", "node", w->endpoint, "event", "started"));
		return;
	}
}

/* Returns whether the process @pid or one of its descendants has a socket that listens. */
static bool listens(const struct snapshot *s, pid_t pid)
{
	for (size_t i = 0; i < s->n_owners; i++) {
		const struct discover_owner *o = &s->owners[i];
		const struct discover_socket *k = &s->netns[o->netns].sockets[o->socket];
		const struct discover_process *p = &s->processes[o->process];
		/* The UDP socket of a client need not have a peer either. */
		const bool serves = k->listening && (k->proto == DISCOVER_TCP ||
						     k->local_port < EPHEMERAL_PORT_MIN);

		for (int depth = 0; p && serves && depth < DEPTH_MAX; depth++) {
			if (p->pid == pid)
				return true;
			p = snapshot__process(s, p->ppid);
		}
	}
	return false;
}

/*
 * Anybody may run a client such as ping in a namespace. But a program that does not listen beside
 * one that does may also be a worker, or a server that is still starting. So it is only marked.
 * @sockets is loaded when it is first needed.
 */
static void mark_clients(struct server_exits *x, size_t first, const pid_t *programs, size_t n,
			 struct snapshot *sockets)
{
	struct error ignored = {0};
	bool any = false;

	if (n < 2)
		return;
	if (!sockets->n_netns && !snapshot__take("", sockets, &ignored))
		snapshot__load(sockets, SNAPSHOT_SOCKETS);
	for (size_t i = 0; i < n && !any; i++)
		any = listens(sockets, programs[i]);
	for (size_t i = first; i < x->n && any; i++)
		x->v[i].may_be_client = !listens(sockets, x->v[i].pid);
}

static void add_servers(struct server_exits *x, const struct snapshot *s,
			const struct selector *selector, const char *endpoint,
			struct snapshot *sockets)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_free_ pid_t *programs = NULL;
	const size_t first = x->n;
	struct error err = {0};
	size_t n = 0;

	if (discover__match(s, selector->query, &m, &err))
		return;
	for (size_t i = 0; i < m.n_processes && x->n < SERVERS_MAX; i++) {
		const struct discover_process *p = &s->processes[m.processes[i]];

		if (!is_server(s, selector->kind, &m, p))
			continue;
		*ARRAY_ADD(programs, n) = p->pid;
		if (!find(x, p->pid))
			*ARRAY_ADD(x->v, x->n) = watch(p, selector, endpoint);
	}
	if (selector->kind == SELECTOR_NETNS)
		mark_clients(x, first, programs, n, sockets);
}

bool server_exits__can_watch(const struct selector *s)
{
	return s->query && (s->kind == SELECTOR_PROCESS || s->kind == SELECTOR_CGROUP ||
			    s->kind == SELECTOR_UNIT || s->kind == SELECTOR_CONTAINER ||
			    s->kind == SELECTOR_NETNS);
}

struct server_exits *server_exits__new(const struct selection *sel, struct journal *journal)
{
	/* The selection has no snapshot if it needs none, as for namespaces with a name. */
	_cleanup_(snapshot__reset) struct snapshot own = {0}, sockets = {0};
	const struct snapshot *s = sel->needs_snapshot ? &sel->snapshot : NULL;
	struct server_exits x = {.journal = journal}, *ret;
	struct error err = {0};

	for (size_t i = 0; i < sel->n && journal__dir(journal); i++) {
		const struct selection_member *m = &sel->v[i];

		if (!server_exits__can_watch(m->selector) ||
		    !experiment__is_here(sel->e, m->selector))
			continue;
		if (!s && snapshot__take("", &own, &err))
			break;
		s = s ?: &own;
		add_servers(&x, s, m->selector, sel->e->endpoints[m->endpoint].name, &sockets);
	}
	if (!x.n)
		return NULL;
	ret = xmalloc(sizeof(*ret));
	*ret = x;
	return ret;
}

void server_exits__free(struct server_exits *x)
{
	if (!x)
		return;
	for (size_t i = 0; i < x->n; i++)
		safe_close(x->v[i].pidfd);
	free(x->v);
	free(x);
}

size_t server_exits__count(const struct server_exits *x)
{
	return x ? x->n : 0;
}

void server_exits__attribute(struct server_exits *x, pid_t pid, const char *fault, int64_t end_ns)
{
	for (int depth = 0; x && pid > 0 && depth < DEPTH_MAX; depth++) {
		struct watched_server *w = find(x, pid);

		if (w && !(w->fault && !w->fault_until_ns)) {
			w->fault = fault;
			w->fault_until_ns =
				depth ? MAX(end_ns, journal__now(x->journal) + FOLLOW_NS) : 0;
		}
		pid = process__launcher(pid);
	}
}

/* @status is as from waitpid(), or -1 if it is unknown. */
static void record(struct server_exits *x, struct watched_server *w, int status)
{
	const int64_t t_ns = w->gone ? w->gone_ns : journal__now(x->journal);
	const bool crashed = status >= 0 && process__crashed(status);
	const bool is_own = w->fault_until_ns && !(status >= 0 && process__was_killed(status)) &&
			    (crashed || t_ns > w->fault_until_ns);
	json_t *o = json_pack("{s:s,s:s*}", "node", w->endpoint, "fault", is_own ? NULL : w->fault);

	fields__string(o, "command", w->comm);
	fields__exit_status(o, status);
	/* These signals come from a bug, which matters in any program of the endpoint. */
	if (w->may_be_client && !crashed)
		json_object_set_new(o, "may_be_client", json_true());
	journal__event(x->journal, EVENT_SERVER_EXIT, t_ns, o);
	w->pid = 0;
}

void server_exits__read(struct server_exits *x, const struct changes *c)
{
	for (size_t i = 0; x && i < c->n_processes; i++) {
		const struct change *e = &c->processes[i];
		struct watched_server *w = e->kind == CHANGE_EXITED ? find(x, e->pid) : NULL;

		if (w)
			record(x, w, e->status);
	}
}

/* The first version of struct pidfd_info, which the headers of older kernels lack. */
struct pidfd_exit_info {
	uint64_t mask, cgroup;
	uint32_t ids[11];
	int32_t status;
};
#define GET_EXIT_INFO _IOWR(0xff, 11, struct pidfd_exit_info)
#define EXIT_INFO_STATUS (1U << 3)

/*
 * Returns the status of a server that has been reaped, or -1 if the kernel does not keep it. That
 * of a zombie in /proc is of no use: it reads as 0 without the privilege to trace the process.
 */
static int exit_status(const struct watched_server *w)
{
	struct pidfd_exit_info info = {.mask = EXIT_INFO_STATUS};

	if (w->pidfd < 0 || ioctl(w->pidfd, GET_EXIT_INFO, &info) ||
	    !(info.mask & EXIT_INFO_STATUS))
		return -1;
	return info.status;
}

static bool awaits_reaping(const struct server_exits *x, const struct watched_server *w)
{
	struct pidfd_exit_info info = {.mask = EXIT_INFO_STATUS};

	return w->pidfd >= 0 && !ioctl(w->pidfd, GET_EXIT_INFO, &info) &&
	       !(info.mask & EXIT_INFO_STATUS) && journal__now(x->journal) - w->gone_ns < REAP_NS;
}

void server_exits__finish(struct server_exits *x)
{
	for (size_t i = 0; x && i < x->n; i++)
		if (x->v[i].pid && x->v[i].gone)
			record(x, &x->v[i], exit_status(&x->v[i]));
}

static void follow_restarts(struct server_exits *x)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct error err = {0};

	for (size_t i = 0; i < x->n; i++) {
		if (x->v[i].pid)
			continue;
		if (!s.n_processes && snapshot__take("", &s, &err))
			return;
		follow_restart(x, &s, &x->v[i]);
	}
}

void server_exits__poll(struct server_exits *x)
{
	for (size_t i = 0; x && i < x->n; i++) {
		struct watched_server *w = &x->v[i];

		if (w->pid && w->gone) {
			if (!awaits_reaping(x, w))
				record(x, w, exit_status(w));
		} else if (w->pid && discover__start_time(w->pid) != w->start) {
			w->gone = true;
			w->gone_ns = journal__now(x->journal);
		}
	}
	if (x)
		follow_restarts(x);
}
