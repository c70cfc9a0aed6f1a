// SPDX-License-Identifier: GPL-2.0-only
/*
 * lab.c: creates a lab, waits until it is ready, applies clock and disk faults, and tears it down.
 */
#include "lab/lab.h"

#include "lab/clock_page.h"
#include "lab/failing_disk.h"
#include "lab/files.h"
#include "lab/network.h"
#include "lab/nodes.h"
#include "lab/procs.h"
#include "lab/servers.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/log.h"
#include "lib/os/environment.h"
#include "lib/os/resolver.h"
#include "lib/os/wait.h"
#include "lib/os/worker.h"
#include "lib/str/secret.h"
#include "lib/text.h"
#include "lib/units.h"
#include "systems/transport/http.h"
#include "systems/transport/sock.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* How long servers get to exit after SIGTERM. */
#define GRACE_NS (1 * NS_PER_S)
int lab__netns(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	return n ? n->netns : -ENOENT;
}

const char *lab__node_of(const struct lab *lab, const struct netns_id *id)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		if (netns_id__equal(&lab->nodes->v[i].id, id))
			return lab->e->nodes[i].name;
	return NULL;
}

const char *lab__ip(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	return n ? n->ip : NULL;
}

pid_t lab__init_pid(const struct lab *lab)
{
	return lab->pidns.init;
}

int lab__bridge_netns(const struct lab *lab)
{
	return lab->bridge_netns;
}

char *lab__expand(const struct lab *lab, const char *node, const char *template, struct error *err)
{
	return lab_nodes__expand(lab->nodes, node, template, err);
}

const char *lab__lookup(const struct lab *lab, const char *node, const char *name)
{
	return lab_nodes__lookup(lab->nodes, node, name);
}

/* --- logs ------------------------------------------------------------------------------------- */

const char *lab__log(const struct lab *lab, size_t i, const char **ret_log)
{
	if (i >= lab->nodes->n_commands)
		return NULL;
	*ret_log = lab->nodes->commands[i].log;
	return lab->nodes->commands[i].node->spec->name;
}

void lab__rotate_logs(struct lab *lab)
{
	for (size_t i = 0; i < lab->nodes->n_commands; i++) {
		struct lab_command *c = &lab->nodes->commands[i];

		if (lab_log__rotate(c->log, LAB_LOG_MAX, &c->discarded) > 0)
			c->rotated = true;
	}
	for (size_t i = 0; i < lab->n_actions; i++)
		lab_log__rotate(lab->actions[i]->log, LAB_LOG_MAX, &(off_t){0});
}

const char *lab__next_rotated(struct lab *lab, const char **ret_log)
{
	for (size_t i = 0; i < lab->nodes->n_commands; i++) {
		struct lab_command *c = &lab->nodes->commands[i];

		if (!c->rotated || c->rotation_reported)
			continue;
		c->rotation_reported = true;
		*ret_log = c->log;
		return c->node->spec->name;
	}
	return NULL;
}

const char *lab__next_truncated(struct lab *lab, const char **ret_log, off_t *ret_bytes)
{
	for (size_t i = 0; i < lab->nodes->n_commands; i++) {
		struct lab_command *c = &lab->nodes->commands[i];

		if (!c->discarded)
			continue;
		*ret_log = c->log;
		*ret_bytes = c->discarded;
		c->discarded = 0;
		return c->node->spec->name;
	}
	return NULL;
}

/* --- clock and disk faults -------------------------------------------------------------------- */

/*
 * Clock and disk faults affect only the node's own processes. For the clock, they preload a library
 * that reads the offset from a file (preload/clock.c). The disk is a file system in the mount
 * namespace of the lab's init, so the kernel removes it with the last process.
 */

#define CLOCK_LIBRARY "chaos-clock.so"

bool lab__is_target(const struct experiment *e, const struct fault *f, const char *node)
{
	for (size_t k = 0; k < f->to.n; k++) {
		const struct endpoint *ep = experiment__endpoint(e, f->to.names[k]);

		for (size_t s = 0; ep && s < ep->n_selectors; s++)
			if (ep->selectors[s].kind == SELECTOR_NODE &&
			    !strcmp(ep->selectors[s].value, node))
				return true;
	}
	return false;
}

/* Does a fault change the clock of the node, or fail or delay its sync calls? */
static void find_faults(const struct experiment *e, const char *node, bool *ret_clock,
			bool *ret_disk)
{
	*ret_clock = *ret_disk = false;
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *f = &e->faults[i];

		if (!lab__is_target(e, f, node))
			continue;
		*ret_clock |= f->types >> FAULT_CLOCK & 1;
		*ret_disk |= fault__affects_syncs(f);
	}
}

/* The node's own libraries stay first, as a sanitizer requires. */
static char *preload_with_clock(const struct running_node *n)
{
	static const char variable[] = "LD_PRELOAD=";
	const char *own = environment__get("LD_PRELOAD") ?: "";

	for (size_t i = 0; i < n->spec->n_env; i++)
		if (!strncmp(n->env[i], variable, strlen(variable)))
			own = n->env[i] + strlen(variable);
	return xasprintf("%s%s%s%s/" CLOCK_LIBRARY, variable, own, *own ? ":" : "", n->dir);
}

static const unsigned char clock_so[] = {
#embed "clock.so"
};

static int create_clock_files(struct running_node *n, int dir)
{
	_cleanup_close_ int lib =
		openat(dir, CLOCK_LIBRARY, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0755);
	const struct clock_page page = {0};

	if (lib < 0 || write(lib, clock_so, sizeof(clock_so)) != sizeof(clock_so))
		return -errno;
	n->clock = openat(dir, CLOCK_FILE, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	/* The node's servers write a counter to this file, and they may run as any user. */
	if (n->clock < 0 || fchmod(n->clock, 0666) ||
	    write(n->clock, &page, sizeof(page)) != sizeof(page))
		return -errno;
	n->clock_env[0] = preload_with_clock(n);
	n->clock_env[1] = xasprintf(CLOCK_PAGE_VARIABLE "=%s/" CLOCK_FILE, n->dir);
	return 0;
}

static int create_disk_page(struct running_node *n)
{
	const struct disk_page page = {0};
	int fd = memfd_create("chaos-disk", MFD_CLOEXEC);

	if (fd < 0)
		return -errno;
	n->disk = fd;
	return write(fd, &page, sizeof(page)) == sizeof(page) ? 0 : -EIO;
}

/*
 * Creates the files that control the node's clock and disk faults, and the mount point of its disk.
 */
static int prepare_faults(const struct lab *lab, struct running_node *n, struct error *err)
{
	_cleanup_close_ int dir = lab_files__open_dir(n);
	bool clock, disk;
	int r;

	if (dir < 0)
		return err__set(err, dir, "%s: %m", n->dir);
	find_faults(lab->e, n->spec->name, &clock, &disk);
	/* LD_PRELOAD is a list, separated by spaces or colons. */
	if (clock && strpbrk(n->dir, " :"))
		return err__set(err, -EINVAL, "%s: `clock` needs a path without spaces and colons",
				n->dir);
	r = clock ? create_clock_files(n, dir) : 0;
	if (r)
		return err__set(err, r, "%s: %m", n->dir);
	r = disk ? create_disk_page(n) : 0;
	if (r)
		return err__set(err, r, "%s: %m", n->dir);
	if (n->spec->disk_bytes && mkdirat(dir, LAB_DISK, 0755))
		return err__set(err, -errno, "%s: %m", n->dir);
	return 0;
}

int lab__set_clock(struct lab *lab, const char *node, int64_t offset_ns, double drift,
		   struct window during)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);
	/* Write a drift of 0 first, so that the old drift is never used with the new @since_ns. */
	struct clock_page page = {
		.offset_ns = offset_ns, .since_ns = during.start_ns, .until_ns = during.end_ns};

	if (!n || n->clock < 0)
		return -ENOENT;
	/* If the clock is correct again, this also resets the counter @reads. */
	if (pwrite(n->clock, &page,
		   offset_ns || drift != 0 ? offsetof(struct clock_page, reads) : sizeof(page),
		   0) < 0)
		return -errno;
	page.drift_ppb = (int64_t)(drift * NS_PER_S);
	if (pwrite(n->clock, &page.drift_ppb, sizeof(page.drift_ppb),
		   offsetof(struct clock_page, drift_ppb)) < 0)
		return -errno;
	return 0;
}

bool lab__clock_was_read(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);
	struct clock_page page;

	return n && n->clock >= 0 && pread(n->clock, &page, sizeof(page), 0) == sizeof(page) &&
	       page.reads;
}

int lab__slow_disk(struct lab *lab, const char *node, int64_t latency_ns)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	if (!n || !n->disk)
		return -ENOENT;
	if (pwrite(n->disk, &latency_ns, sizeof(latency_ns),
		   offsetof(struct disk_page, latency_ns)) < 0)
		return -errno;
	return 0;
}

uint64_t lab__count_syncs(const struct lab *lab, const char *node, bool failed)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);
	struct disk_page page;

	if (!n || !n->disk || pread(n->disk, &page, sizeof(page), 0) != sizeof(page))
		return 0;
	return failed ? page.failed : page.delayed;
}

static int resize_disk(struct lab *lab, const struct running_node *n, uint64_t bytes)
{
	_cleanup_free_ char *path = xasprintf("%s/" LAB_DISK, n->dir);

	return pidns__disk(&lab->pidns, (uint32_t)(n - lab->nodes->v), path, &n->as, bytes);
}

static int create_disks(struct lab *lab, struct error *err)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		const struct running_node *n = &lab->nodes->v[i];
		int r = n->spec->disk_bytes ? resize_disk(lab, n, n->spec->disk_bytes) : 0;

		if (r)
			return err__set(err, r, "%s: cannot create its disk: %s", n->spec->name,
					strerror(-r));
	}
	return 0;
}

int lab__fill_disk(struct lab *lab, const char *node, bool full)
{
	const struct running_node *n = lab_nodes__find(lab->nodes, node);

	if (!n || !n->spec->disk_bytes)
		return -ENOENT;
	return resize_disk(lab, n, full ? 0 : n->spec->disk_bytes);
}

/* --- creation and teardown -------------------------------------------------------------------- */

static int open_events(struct lab *lab, struct error *err)
{
	struct epoll_event ev = {.events = EPOLLIN};

	lab->epoll = epoll_create1(EPOLL_CLOEXEC);
	lab->event = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (lab->epoll < 0 || lab->event < 0 ||
	    epoll_ctl(lab->epoll, EPOLL_CTL_ADD, lab->pidns.sock, &ev) ||
	    epoll_ctl(lab->epoll, EPOLL_CTL_ADD, lab->event, &ev))
		return err__set(err, -errno, "epoll: %s", strerror(errno));
	return 0;
}

/* The init must be started afterwards, because it inherits the hosts files (resolver.h). */
static void define_host_names(const struct lab *lab)
{
	_cleanup_(cleanup_text) struct text hosts = {0};

	for (size_t i = 0; i < lab->e->n_nodes; i++)
		text__add(&hosts, "%s %s\n", lab->nodes->v[i].ip, lab->e->nodes[i].name);
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		resolver__add_hosts(lab->nodes->v[i].netns, hosts.v);
}

/* The commands of workloads, probes and invariants see the processes and the disks of the nodes. */
static void bind_workers(const struct lab *lab)
{
	bool has_disks = false;

	for (size_t i = 0; i < lab->e->n_nodes; i++)
		has_disks |= lab->e->nodes[i].disk_bytes > 0;
	if (has_disks && geteuid() && (lab->e->n_workloads || lab->e->n_probes))
		log_warn(
			"without root, only servers and actions see the files in ${dir}/" LAB_DISK);
	for (size_t i = 0; i < lab->e->n_nodes; i++)
		worker__bind_pidns(lab->nodes->v[i].netns, lab->pidns.fd,
				   has_disks && !geteuid() ? lab->pidns.init_pidfd : 0);
}

static int setup(struct lab *lab, struct error *err)
{
	int r = lab_nodes__expand_all(lab->nodes, err);

	if (r)
		return r;
	r = lab_nodes__find_users(lab->nodes, err);
	if (r)
		return r;
	r = lab_files__create(lab->nodes, err);
	if (r)
		return r;
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		r = prepare_faults(lab, &lab->nodes->v[i], err);
		if (r)
			return r;
	}
	r = lab_network__create(lab->nodes, &lab->bridge_netns, lab->progress, lab->progress_arg,
				err);
	if (r)
		return r;
	define_host_names(lab);
	r = pidns__create(&lab->pidns, err);
	if (r)
		return r;
	bind_workers(lab);
	if (secret__any())
		lab->redactor = lab_files__remove_after_exit(lab->nodes, lab->pidns.init_pidfd);
	if (lab->redactor < 0)
		return err__set(err, lab->redactor, "cannot start a process: %s",
				strerror(-lab->redactor));
	r = create_disks(lab, err);
	if (r)
		return r;
	return open_events(lab, err);
}

static void teardown(struct lab *lab, bool keep_files)
{
	if (lab->pidns.init > 0) {
		pidns__terminate(&lab->pidns);
		wait__for(lab->pidns.init_pidfd, POLLIN, clock__now() + GRACE_NS);
	}
	worker__unbind_pidns(lab->pidns.fd);
	pidns__close(&lab->pidns);
	servers__free(lab);
	safe_close(lab->epoll);
	safe_close(lab->event);
	safe_close(lab->bridge_netns);
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		resolver__forget(lab->nodes->v[i].netns);
		safe_close(lab->nodes->v[i].netns);
	}
	lab_files__remove(lab->nodes, keep_files);
	if (lab->redactor > 0 && !kill(lab->redactor, SIGKILL))
		TEMP_FAILURE_RETRY(waitpid(lab->redactor, NULL, 0));
	lab_nodes__free(lab->nodes);
	free(lab);
}

int lab__create(const struct experiment *e, const char *run_dir, lab_progress_fn *progress,
		void *arg, struct lab **ret, struct error *err)
{
	struct lab_nodes *nodes;
	struct lab *lab;
	int r = lab_nodes__new(e, run_dir, &nodes, err);

	if (r)
		return r;
	lab = xmalloc(sizeof(*lab));
	*lab = (struct lab){
		.e = e,
		.nodes = nodes,
		.bridge_netns = -1,
		.pidns = PIDNS_NONE,
		.epoll = -1,
		.event = -1,
		.progress = progress,
		.progress_arg = arg,
	};
	r = setup(lab, err);
	if (r) {
		teardown(lab, false);
		return r;
	}
	*ret = lab;
	return 0;
}

void lab__destroy(struct lab *lab)
{
	if (lab)
		teardown(lab, true);
}

/* --- readiness checks ------------------------------------------------------------------------- */

#define ATTEMPT_INTERVAL_NS (20 * NS_PER_MS) /* from the end of one attempt to the next */

enum { REASON_SIZE = 160 };

enum attempt_result { ATTEMPT_PENDING, ATTEMPT_READY, ATTEMPT_FAILED };

struct ready_attempt {
	struct lab *lab;
	struct running_node *node;
	bool running;
	int64_t deadline_ns;  /* CLOCK_MONOTONIC; the attempt fails if it has no result by then */
	struct worker worker; /* HTTP */
	char *shared_reason;  /* HTTP: shared memory in which the worker reports @reason */
	char reason[REASON_SIZE]; /* why the last attempt failed */
};

/*
 * Timeouts of one attempt. A local TCP connection takes microseconds, so the attempt waits for it.
 * A command has to start a process, perhaps while the host is busy starting the servers.
 */
#define TCP_TIMEOUT_NS (20 * NS_PER_MS)
#define HTTP_TIMEOUT_NS (1 * NS_PER_S)
#define COMMAND_TIMEOUT_NS (5 * NS_PER_S)

static void attempt__init(struct ready_attempt *a, struct lab *lab, struct running_node *node)
{
	*a = (struct ready_attempt){.lab = lab, .node = node};
	snprintf(a->reason, sizeof(a->reason), "no response yet");
}

static enum attempt_result attempt_failed(struct ready_attempt *a, const char *why)
{
	snprintf(a->reason, sizeof(a->reason), "%s", why);
	return ATTEMPT_FAILED;
}

/* --- readiness by TCP ------------------------------------------------------------------------- */

/* Try the node's address, loopback, and its IPv6 address. */
static enum attempt_result tcp_poll(struct ready_attempt *a)
{
	const struct running_node *n = a->node;
	const char *const addresses[] = {n->ip, "127.0.0.1", n->has_ip6 ? n->ip6 : NULL};
	_cleanup_(netns__leave) int old_netns = -1;
	int r = netns__enter(n->netns, &old_netns);

	if (r)
		return attempt_failed(a, strerror(-r));
	for (size_t i = 0; i < ARRAY_SIZE(addresses) && addresses[i]; i++) {
		_cleanup_close_ int fd = sock__connect(addresses[i], n->spec->ready.port,
						       clock__now() + TCP_TIMEOUT_NS);

		if (fd >= 0)
			return ATTEMPT_READY;
		attempt_failed(a, strerror(-fd));
	}
	return ATTEMPT_FAILED;
}

/* --- readiness by HTTP: a sandboxed worker sends requests until the server is ready ----------- */

enum { BODY_MAX = 1 << 16 }; /* of a response body, which is ignored */

static void http_worker(void *arg)
{
	struct ready_attempt *a = arg;
	struct http h;

	http__init(&h, BODY_MAX);
	h.any_certificate = true; /* the server is the lab's own */
	do {
		int r = http__request(&h, a->node->ready_url, NULL, clock__now() + HTTP_TIMEOUT_NS);

		if (!r && h.status >= 200 && h.status <= 299)
			return;
		if (r)
			snprintf(a->shared_reason, REASON_SIZE, "%s", strerror(-r));
		else
			snprintf(a->shared_reason, REASON_SIZE, "HTTP status %ld", h.status);
	} while (!halt__wait_until(&a->worker.halt, clock__now() + ATTEMPT_INTERVAL_NS));
}

static int http_start(struct ready_attempt *a, struct error *err)
{
	const struct worker_job job = {.netns_fd = a->node->netns, .run = http_worker, .arg = a};

	a->shared_reason = shared__new(REASON_SIZE);
	return worker__start(&a->worker, &job, err);
}

static enum attempt_result http_poll(struct ready_attempt *a)
{
	char cause[32];

	if (worker__has_failed(&a->worker, cause, sizeof(cause))) {
		snprintf(a->reason, REASON_SIZE, "the HTTP check has crashed: %s", cause);
		return ATTEMPT_FAILED;
	}
	if (wait__for(a->worker.pidfd, POLLIN, 0) > 0)
		return ATTEMPT_READY;
	if (*a->shared_reason)
		memcpy(a->reason, a->shared_reason, REASON_SIZE - 1);
	return ATTEMPT_PENDING;
}

static void http_stop(struct ready_attempt *a)
{
	worker__join(&a->worker, 0);
	shared__free(a->shared_reason, REASON_SIZE);
	a->shared_reason = NULL;
}

/* --- readiness by command --------------------------------------------------------------------- */

static int command_start(struct ready_attempt *a, struct error *err)
{
	struct lab_command *c = &a->node->ready;
	struct spawn s = {
		.argv = c->argv,
		.dir = a->node->dir,
		.log = c->log,
		.log_flags = O_TRUNC,
		.netns = a->node->netns,
		.environment = a->node->env,
		.as = a->node->as,
	};

	return servers__run_command(a->lab, &s, c, err);
}

static enum attempt_result command_poll(struct ready_attempt *a)
{
	const struct lab_command *c = &a->node->ready;

	if (c->running)
		return ATTEMPT_PENDING;
	exit__describe(c->status, a->reason, sizeof(a->reason));
	return WIFEXITED(c->status) && !WEXITSTATUS(c->status) ? ATTEMPT_READY : ATTEMPT_FAILED;
}

static void command_stop(struct ready_attempt *a)
{
	struct lab_command *c = &a->node->ready;

	/* The command leads its own session: kill its children too. */
	if (c->running)
		pidns__kill_group(&a->lab->pidns, c->id.ns_pid);
	c->running = false;
}

/* --- one attempt of any kind ------------------------------------------------------------------ */

/* Returns an error only if retrying cannot help. */
static int attempt__start(struct ready_attempt *a, struct error *err)
{
	int64_t now = clock__now();
	int r = 0;

	switch (a->node->spec->ready.kind) {
	case READY_NONE:
	case READY_TCP:
		break;
	case READY_HTTP:
		a->deadline_ns = INT64_MAX; /* each request has HTTP_TIMEOUT_NS */
		r = http_start(a, err);
		break;
	case READY_COMMAND:
		a->deadline_ns = now + COMMAND_TIMEOUT_NS;
		r = command_start(a, err);
		break;
	}
	a->running = !r;
	return r;
}

static enum attempt_result poll_kind(struct ready_attempt *a)
{
	switch (a->node->spec->ready.kind) {
	case READY_TCP:
		return tcp_poll(a);
	case READY_HTTP:
		return http_poll(a);
	case READY_COMMAND:
		return command_poll(a);
	default:
		return ATTEMPT_READY;
	}
}

static void attempt__abort(struct ready_attempt *a)
{
	http_stop(a);
	command_stop(a);
	a->running = false;
}

/* Any result except ATTEMPT_PENDING ends the attempt. */
static enum attempt_result attempt__poll(struct ready_attempt *a)
{
	enum attempt_result r = poll_kind(a);

	if (r == ATTEMPT_PENDING && clock__now() >= a->deadline_ns)
		r = attempt_failed(a, "no response");
	if (r != ATTEMPT_PENDING)
		attempt__abort(a);
	return r;
}

#define READY_TIMEOUT_NS (10 * NS_PER_S)
/* How often /proc is searched for daemons. */
#define SCAN_INTERVAL_NS (200 * NS_PER_MS)

struct node_readiness {
	struct ready_attempt attempt;
	bool waiting; /* for the nodes that it depends on */
	bool ready;
	bool alive; /* according to the last scan of /proc */
	int64_t deadline_ns, next_ns;
	int failures_after_exit; /* of its check, since its last process was seen to be gone */
	bool exited;
	char failed_output[500]; /* of the last command that failed; each attempt empties the log */
};

struct readiness_wait {
	struct lab *lab;
	struct node_readiness *v; /* one for each node */
	size_t n;
	size_t n_ready;
	struct pollfd *fds; /* one for each node, and the socket to the init */
	int64_t next_scan_ns, next_rotation_ns;
};

static void readiness_wait__reset(struct readiness_wait *w)
{
	for (size_t i = 0; w->v && i < w->n; i++)
		attempt__abort(&w->v[i].attempt);
	free(w->v);
	free(w->fds);
}

static void start_timeout(struct node_readiness *w)
{
	const int64_t within = w->attempt.node->spec->ready.within_ns;

	w->next_ns = clock__now();
	w->deadline_ns = w->next_ns + (within > 0 ? within : READY_TIMEOUT_NS);
}

static void readiness_wait__init(struct readiness_wait *w, struct lab *lab)
{
	*w = (struct readiness_wait){.lab = lab, .n = lab->e->n_nodes};
	w->v = xcalloc(w->n + 1, sizeof(*w->v));
	w->fds = xcalloc(w->n + 1, sizeof(*w->fds));
	for (size_t i = 0; i < w->n; i++) {
		attempt__init(&w->v[i].attempt, lab, &lab->nodes->v[i]);
		w->v[i].waiting = lab->e->nodes[i].n_depends_on;
		start_timeout(&w->v[i]);
	}
}

/* --- commands that have exited ---------------------------------------------------------------- */

static int early_exit_error(const struct running_node *n, const struct lab_command *c, int status,
			    struct error *err)
{
	char cause[96], tail[640];

	exit__describe(status, cause, sizeof(cause));
	lab_log__tail(c->log, 5, "\n  ", tail, sizeof(tail));
	return err__set(err, -ECHILD, "%s: `%.160s%s` %s%s before the node was ready; %s %s%s%s",
			n->spec->name, c->text, strlen(c->text) > 160 ? "..." : "",
			WIFSIGNALED(status) ? "was " : "ended with ", cause,
			*tail ? "see" : "nothing in", c->log, *tail ? ":" : "", tail);
}

/*
 * A command that has failed is an error. One that exited with status 0 has done its work or left a
 * daemon behind. If no command of the node is running any more, *@ret_last_exited is the last of
 * those, and otherwise NULL.
 */
static int check_commands(const struct running_node *n, const struct lab_command **ret_last_exited,
			  struct error *err)
{
	const struct lab_command *ended = NULL;
	bool running = false;

	for (size_t k = 0; k < n->spec->n_run; k++) {
		const struct lab_command *c = &n->commands[k];

		running = running || c->running;
		if (c->running || !c->id.pid)
			continue;
		if (!WIFEXITED(c->status) || WEXITSTATUS(c->status))
			return early_exit_error(n, c, c->status, err);
		ended = c;
	}
	*ret_last_exited = running ? NULL : ended;
	return 0;
}

static void mark_alive(pid_t pid, int pidfd, const struct netns_id *netns, void *arg)
{
	struct readiness_wait *w = arg;

	(void)pidfd;
	/* The command that checks whether a node is ready is not a server. */
	for (size_t i = 0; i < w->n; i++)
		if (w->v[i].attempt.node->ready.running &&
		    w->v[i].attempt.node->ready.id.pid == pid)
			return;
	for (size_t i = 0; i < w->n; i++)
		if (netns_id__equal(&w->v[i].attempt.node->id, netns))
			w->v[i].alive = true;
}

/* Check the commands of all nodes that are not ready. */
static int check_all_commands(struct readiness_wait *w, struct error *err)
{
	int64_t now = clock__now();
	bool scanned = false;

	for (size_t i = 0; i < w->n; i++) {
		const struct lab_command *last_exited = NULL;
		int r;

		if (w->v[i].ready)
			continue;
		r = check_commands(w->v[i].attempt.node, &last_exited, err);
		if (r)
			return r;
		/* Without a readiness check a node may have no server. */
		if (w->v[i].attempt.node->spec->ready.kind == READY_NONE)
			continue;
		if (!last_exited || (!scanned && now < w->next_scan_ns))
			continue;
		if (!scanned) {
			for (size_t k = 0; k < w->n; k++)
				w->v[k].alive = false;
			scanned = !procs__each(&w->lab->pidns, mark_alive, w);
			w->next_scan_ns = now + SCAN_INTERVAL_NS;
		}
		w->v[i].exited = scanned && !w->v[i].alive;
		/* A command may check what a finished job has left. One attempt may have begun too early. */
		if (w->v[i].exited && (w->v[i].attempt.node->spec->ready.kind != READY_COMMAND ||
				       w->v[i].failures_after_exit > 1))
			return early_exit_error(w->v[i].attempt.node, last_exited, 0, err);
	}
	return 0;
}

/* --- waiting for all nodes -------------------------------------------------------------------- */

static int timeout_error(const struct node_readiness *w, struct error *err)
{
	const struct ready *ready = &w->attempt.node->spec->ready;
	const struct lab_command *c =
		w->attempt.node->spec->n_run ? &w->attempt.node->commands[0] : NULL;
	char limit[32], what[300], tail[500] = "";

	if (ready->kind == READY_TCP)
		snprintf(what, sizeof(what), "TCP port %u", ready->port);
	else if (ready->kind == READY_HTTP)
		snprintf(what, sizeof(what), "%s", w->attempt.node->ready_url);
	else
		snprintf(what, sizeof(what), "`%s`", w->attempt.node->ready.text);
	units__format_duration(ready->within_ns > 0 ? ready->within_ns : READY_TIMEOUT_NS, limit,
			       sizeof(limit));
	if (ready->kind == READY_COMMAND)
		lab_log__tail(w->attempt.node->ready.log, 5, "\n  ", tail, sizeof(tail));
	if (!*tail)
		snprintf(tail, sizeof(tail), "%s", w->failed_output);
	if (!*tail && c)
		lab_log__tail(c->log, 5, "\n  ", tail, sizeof(tail));
	else
		c = &w->attempt.node->ready;
	return err__set(err, -ETIMEDOUT, "%s: not ready within %s: %s: %s%s%s%s%s",
			w->attempt.node->spec->name, limit, what, w->attempt.reason,
			*tail ? "; see " : "", *tail ? c->log : "", *tail ? ":" : "", tail);
}

/* Advance one node. Returns 1 if it has become ready, 0 if not, or a negative errno. */
static int step(struct node_readiness *w, struct error *err)
{
	int64_t now = clock__now();
	struct error why = {0};
	int r;

	if (!w->attempt.running && now >= w->next_ns && now < w->deadline_ns) {
		r = attempt__start(&w->attempt, &why);
		if (r)
			return err__set(err, r, "%s: ready: %s", w->attempt.node->spec->name,
					why.msg);
	}
	if (w->attempt.running) {
		enum attempt_result result = attempt__poll(&w->attempt);

		if (result == ATTEMPT_READY)
			return 1;
		if (result == ATTEMPT_FAILED) {
			w->next_ns = clock__now() + ATTEMPT_INTERVAL_NS;
			w->failures_after_exit += w->exited;
		}
		if (result == ATTEMPT_FAILED && w->attempt.node->spec->ready.kind == READY_COMMAND)
			lab_log__tail(w->attempt.node->ready.log, 5, "\n  ", w->failed_output,
				      sizeof(w->failed_output));
	}
	return now >= w->deadline_ns ? timeout_error(w, err) : 0;
}

/* Start a node that is waiting, if all that it depends on are ready. */
static int start_dependent(struct readiness_wait *w, struct node_readiness *x, struct error *err)
{
	const struct lab_node *spec = x->attempt.node->spec;

	for (size_t i = 0; i < spec->n_depends_on; i++)
		if (!w->v[spec->depends_on[i]].ready)
			return 0;
	x->waiting = false;
	start_timeout(x);
	return servers__start_node(w->lab, x->attempt.node, err);
}

static int step_all(struct readiness_wait *w, void (*on_ready)(const char *node, void *arg),
		    void *arg, struct error *err)
{
	for (size_t i = 0; i < w->n; i++) {
		int r;

		if (w->v[i].ready)
			continue;
		r = w->v[i].waiting ? start_dependent(w, &w->v[i], err) : step(&w->v[i], err);
		if (r < 0)
			return r;
		if (!r)
			continue;
		w->v[i].ready = true;
		w->n_ready++;
		if (on_ready)
			on_ready(w->v[i].attempt.node->spec->name, arg);
	}
	return 0;
}

/* Wait for an event of an attempt, or until the next attempt is due. */
static void readiness_wait__sleep(struct readiness_wait *w)
{
	for (size_t i = 0; i < w->n; i++) {
		const struct worker *worker = &w->v[i].attempt.worker;

		w->fds[i] =
			(struct pollfd){.fd = worker->pid ? worker->pidfd : -1, .events = POLLIN};
	}
	w->fds[w->n] =
		(struct pollfd){.fd = w->lab->lost ? -1 : w->lab->pidns.sock, .events = POLLIN};
	poll(w->fds, w->n + 1, (int)(ATTEMPT_INTERVAL_NS / NS_PER_MS));
}

int lab__wait_ready(struct lab *lab, const _Atomic int *stop,
		    void (*on_ready)(const char *node, void *arg), void *arg, struct error *err)
{
	_cleanup_(readiness_wait__reset) struct readiness_wait w = {0};
	const struct lab_command *last_exited;
	int r;

	readiness_wait__init(&w, lab);
	for (;;) {
		servers__collect_exits(lab);
		r = check_all_commands(&w, err);
		if (r)
			return r;
		r = step_all(&w, on_ready, arg, err);
		if (r)
			return r;
		if (w.n_ready == w.n)
			break;
		readiness_wait__sleep(&w);
		if (clock__now() >= w.next_rotation_ns) {
			w.next_rotation_ns = clock__now() + NS_PER_S;
			lab__rotate_logs(lab);
		}
		if (stop && *stop)
			return err__set(err, -EINTR, "interrupted while the lab started");
	}
	/*
	 * Check again: another process may have responded on a port that the server could not bind.
	 */
	servers__collect_exits(lab);
	for (size_t i = 0; i < w.n; i++) {
		r = check_commands(w.v[i].attempt.node, &last_exited, err);
		if (r)
			return r;
	}
	lab->ready = true;
	lab->ready_ns = clock__boottime();
	lab__poll(lab);
	return 0;
}
