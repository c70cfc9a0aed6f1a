// SPDX-License-Identifier: GPL-2.0-only
/*
 * watch.c: events about processes, cgroups and namespaces. There are three sources: the proc
 * connector for processes (it needs CAP_NET_ADMIN in the initial user namespace); inotify for
 * cgroups, where a write to cgroup.procs moves a process; and mountinfo for namespaces, because `ip
 * netns` mounts them. A timer replaces a source that is not available.
 */
#include "inject/discover/discover.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/netlink.h"

#include <fcntl.h>
#include <linux/cn_proc.h>
#include <linux/connector.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>

enum {
	RESCAN_MS = 250,
	RECEIVE_BUFFER = 4 * 1024 * 1024, /* about 20,000 unread forks */
	MAX_DEPTH = 64,			  /* of nested cgroups */
};

#define INOTIFY_MASK \
	(IN_CREATE | IN_DELETE | IN_MODIFY | IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE_SELF)

struct host_watch {
	int epoll;
	struct mnl_socket *connector;  /* NULL: not available */
	int inotify, mountinfo, timer; /* -1: not available */
	bool full;		       /* no more cgroups can be watched */
	char *cgroup_mount;
	char **path; /* by watch descriptor; NULL once it is removed */
	size_t n_paths;
};

static void cleanup_watch(struct host_watch **w)
{
	host_watch__close(*w);
}

static int add_fd(struct host_watch *w, int fd, uint32_t events)
{
	struct epoll_event e = {.events = events, .data.fd = fd};

	return epoll_ctl(w->epoll, EPOLL_CTL_ADD, fd, &e) < 0 ? -errno : 0;
}

/* ---- processes ---- */

/* Subscribe to the connector's events, or unsubscribe. */
static int connector_request(struct mnl_socket *nl, enum proc_cn_mcast_op op)
{
	char buf[128];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct cn_msg *m = mnl_nlmsg_put_extra_header(h, sizeof(*m) + sizeof(op));

	h->nlmsg_type = NLMSG_DONE;
	m->id = (struct cb_id){.idx = CN_IDX_PROC, .val = CN_VAL_PROC};
	m->len = sizeof(op);
	memcpy(m->data, &op, sizeof(op));
	return mnl_socket_sendto(nl, h, h->nlmsg_len) < 0 ? -errno : 0;
}

/*
 * Extract the event from a datagram, with zeros for missing fields. Returns false if it has none.
 */
static bool event_of(const void *datagram, size_t len, struct proc_event *ret)
{
	const size_t head = NLMSG_LENGTH(sizeof(struct cn_msg));

	if (len <= head)
		return false;
	len -= head;
	memset(ret, 0, sizeof(*ret));
	memcpy(ret, (const char *)datagram + head, len < sizeof(*ret) ? len : sizeof(*ret));
	return true;
}

/*
 * Does the connector work? The kernel acknowledges the request, except in a PID namespace, where it
 * still delivers the events that other processes have subscribed to.
 */
static bool connector_works(struct mnl_socket *nl)
{
	struct timeval timeout = {.tv_usec = 200 * 1000};
	int64_t end = clock__now() + 200 * NS_PER_MS;
	char buf[4096];

	setsockopt(mnl_socket_get_fd(nl), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	while (clock__now() < end) {
		ssize_t n = netlink__receive(nl, buf, sizeof(buf));
		struct proc_event e;

		if (n < 0 && n != -EINTR)
			return false;
		if (n > 0 && event_of(buf, (size_t)n, &e) && e.what == PROC_EVENT_NONE)
			return e.event_data.ack.err == 0;
	}
	return false;
}

static void open_connector(struct host_watch *w)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl =
		mnl_socket_open2(NETLINK_CONNECTOR, SOCK_CLOEXEC);
	int fd = nl ? mnl_socket_get_fd(nl) : -1, size = RECEIVE_BUFFER;

	if (!nl || mnl_socket_bind(nl, CN_IDX_PROC, MNL_SOCKET_AUTOPID) < 0)
		return;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)) < 0)
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
	if (connector_request(nl, PROC_CN_MCAST_LISTEN) < 0 || !connector_works(nl) ||
	    fcntl(fd, F_SETFL, O_NONBLOCK) < 0 || add_fd(w, fd, EPOLLIN) < 0)
		return;
	w->connector = TAKE_PTR(nl);
}

void changes__add(struct changes *c, const void *datagram, size_t len)
{
	struct change x = {.kind = CHANGE_RENAMED};
	struct proc_event e = {0};
	pid_t thread;

	event_of(datagram, len, &e);
	/* All events except PROC_EVENT_FORK start with these two fields. */
	thread = e.event_data.exec.process_pid;
	x.pid = e.event_data.exec.process_tgid;
	switch ((unsigned int)e.what) {
	case PROC_EVENT_FORK:
		thread = e.event_data.fork.child_pid;
		x = (struct change){CHANGE_STARTED, e.event_data.fork.child_tgid,
				    e.event_data.fork.parent_tgid};
		break;
	case PROC_EVENT_EXEC:
		x.kind = CHANGE_EXEC;
		break;
	case PROC_EVENT_EXIT:
		x.kind = CHANGE_EXITED;
		x.status = (int)(e.event_data.exit.exit_code & 0xffff);
		break;
	case PROC_EVENT_UID:
	case PROC_EVENT_COMM:
		break;
	default:
		return;
	}
	/* There are events of threads too; only the leader of a thread group is a process. */
	if (thread == x.pid)
		*ARRAY_ADD(c->processes, c->n_processes) = x;
}

static void read_connector(struct host_watch *w, struct changes *c)
{
	char buf[4096];
	ssize_t n;

	while ((n = netlink__receive(w->connector, buf, sizeof(buf))) > 0 || n == -ENOBUFS) {
		if (n > 0)
			changes__add(c, buf, (size_t)n);
		else
			c->all = true;
	}
}

/* ---- cgroups ---- */

/* The kernel numbers watch descriptors from 1, and does not reuse them. */
static void add_path(struct host_watch *w, int wd, const char *path)
{
	while (w->n_paths <= (size_t)wd)
		ARRAY_ADD(w->path, w->n_paths);
	free(w->path[wd]);
	w->path[wd] = xstrdup(path);
}

/*
 * Watch @path and everything below it. The watch is added before the directory is read, so that no
 * new directory is missed. A directory that disappears meanwhile is no error.
 */
static int watch_tree(struct host_watch *w, const char *path, int depth)
{
	_cleanup_closedir_ DIR *d = NULL;
	int wd = inotify_add_watch(w->inotify, path, INOTIFY_MASK | IN_ONLYDIR | IN_DONT_FOLLOW);
	struct dirent *e;
	int r;

	if (wd < 0)
		return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
	add_path(w, wd, path);
	if (depth == MAX_DEPTH)
		return 0;
	d = opendir(path);
	while (d && (e = readdir(d))) {
		_cleanup_free_ char *below = NULL;

		if (e->d_type != DT_DIR || e->d_name[0] == '.')
			continue;
		below = xasprintf("%s/%s", path, e->d_name);
		r = watch_tree(w, below, depth + 1);
		if (r)
			return r;
	}
	return 0;
}

static void free_paths(struct host_watch *w)
{
	for (size_t i = 0; i < w->n_paths; i++)
		free(w->path[i]);
	free(w->path);
	w->path = NULL;
	w->n_paths = 0;
}

/* If this fails, for example with -EMFILE or -ENOSPC, the timer replaces it. */
static void open_inotify(struct host_watch *w)
{
	if (!w->cgroup_mount)
		return;
	w->inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (w->inotify >= 0 && watch_tree(w, w->cgroup_mount, 0) == 0 &&
	    add_fd(w, w->inotify, EPOLLIN) == 0)
		return;
	w->inotify = safe_close(w->inotify);
	free_paths(w);
}

static int handle_cgroup_event(struct host_watch *w, const struct inotify_event *e,
			       struct changes *c)
{
	const bool directory = e->mask & (IN_ISDIR | IN_DELETE_SELF);
	_cleanup_free_ char *below = NULL;

	if (e->mask & IN_Q_OVERFLOW) {
		c->all = true;
		/* Otherwise the paths of removed directories would accumulate. */
		free_paths(w);
		return watch_tree(w, w->cgroup_mount, 0);
	}
	if ((size_t)e->wd >= w->n_paths || !w->path[e->wd])
		return 0;
	if (e->mask & IN_IGNORED)
		free(TAKE_PTR(w->path[e->wd]));
	c->cgroups |= directory ||
		      (e->mask & IN_MODIFY && e->len &&
		       (!strcmp(e->name, "cgroup.procs") || !strcmp(e->name, "cgroup.threads")));
	if (!directory || !(e->mask & (IN_CREATE | IN_MOVED_TO)))
		return 0;
	below = xasprintf("%s/%s", w->path[e->wd], e->name);
	return watch_tree(w, below, 1);
}

static void read_inotify(struct host_watch *w, struct changes *c)
{
	alignas(struct inotify_event) char buf[16 * 1024];

	for (;;) {
		ssize_t n = read(w->inotify, buf, sizeof(buf));

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return;
		for (const char *at = buf; at < buf + n;) {
			const struct inotify_event *e = (const void *)at;

			/* The limit of watches is reached: from now on the timer replaces them. */
			if (handle_cgroup_event(w, e, c)) {
				w->full = true;
				c->all = true;
			}
			at += sizeof(*e) + e->len;
		}
	}
}

/* ---- mounts, and the timer ---- */

static void open_mountinfo(struct host_watch *w)
{
	_cleanup_close_ int fd = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);
	struct epoll_event first;

	/*
	 * EPOLLPRI signals a change of the mounts, but only to the first poll, which is our
	 * caller's. EPOLLIN is always set, so with EPOLLET it fires when mounts change, and once
	 * when the file is added.
	 */
	if (fd < 0 || add_fd(w, fd, EPOLLIN | EPOLLET) < 0)
		return;
	epoll_wait(w->epoll, &first, 1, 0);
	w->mountinfo = TAKE_FD(fd);
}

/* If a source is missing, start the timer. Cgroups need one only with a v2 hierarchy. */
static int start_fallback_timer(struct host_watch *w)
{
	const bool has_all_sources = w->connector && w->mountinfo >= 0 &&
				     (!w->cgroup_mount || (w->inotify >= 0 && !w->full));
	struct timespec period = ns_timespec(RESCAN_MS * NS_PER_MS);
	struct itimerspec every = {.it_interval = period, .it_value = period};

	if (has_all_sources || w->timer >= 0)
		return 0;
	w->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (w->timer < 0 || timerfd_settime(w->timer, 0, &every, NULL) < 0)
		return -errno;
	return add_fd(w, w->timer, EPOLLIN);
}

int host_watch__open(const struct snapshot *s, struct host_watch **ret)
{
	_cleanup_(cleanup_watch) struct host_watch *w = xmalloc(sizeof(*w));
	int r;

	*w = (struct host_watch){.epoll = -1, .inotify = -1, .mountinfo = -1, .timer = -1};
	w->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (w->epoll < 0)
		return -errno;
	w->cgroup_mount = s->cgroup_mount ? xstrdup(s->cgroup_mount) : NULL;
	open_mountinfo(w);
	open_connector(w);
	open_inotify(w);
	r = start_fallback_timer(w);
	if (r)
		return r;
	*ret = TAKE_PTR(w);
	return 0;
}

int host_watch__fd(const struct host_watch *w)
{
	return w->epoll;
}

int host_watch__read(struct host_watch *w, struct changes *ret)
{
	_cleanup_(changes__reset) struct changes c = {0};
	struct epoll_event events[4];
	int n = epoll_wait(w->epoll, events, ARRAY_SIZE(events), 0), r;

	for (int i = 0; i < n; i++) {
		int fd = events[i].data.fd;
		uint64_t ticks;

		if (w->connector && fd == mnl_socket_get_fd(w->connector))
			read_connector(w, &c);
		else if (fd == w->inotify)
			read_inotify(w, &c);
		else if (fd == w->mountinfo)
			c.netns = true;
		else if (fd == w->timer && read(fd, &ticks, sizeof(ticks)) > 0)
			c.all = true;
	}
	r = start_fallback_timer(w);
	if (r)
		return r;
	*ret = c;
	c = (struct changes){0};
	return 0;
}

void changes__reset(struct changes *c)
{
	free(c->processes);
	*c = (struct changes){0};
}

void host_watch__close(struct host_watch *w)
{
	if (!w)
		return;
	/* The kernel counts listeners, and would otherwise keep generating events. */
	if (w->connector)
		connector_request(w->connector, PROC_CN_MCAST_IGNORE);
	cleanup_mnl(&w->connector);
	safe_close(w->inotify);
	safe_close(w->mountinfo);
	safe_close(w->timer);
	safe_close(w->epoll);
	free_paths(w);
	free(w->cgroup_mount);
	free(w);
}
