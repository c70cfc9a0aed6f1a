// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/owners/owners.h"
#include "inject/datapath/owners/cgroup_root.h"
#include "inject/datapath/owners/fd_scan.h"
#include "inject/datapath/owners/owner_maps.h"

#include "lib/os/netns.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>

/* Scans take at most 1/SCAN_DUTY_DIVISOR of the time. */
#define SCAN_DUTY_DIVISOR 10
/* The entries of exited processes are deleted when there are this many. The map has 65,536. */
#define EXITED_MAX 8192
/* PROC_PID_INIT_INO of the kernel: the inode number of the initial pid namespace. */
#define INIT_PID_NS_INO 0xeffffffcU

struct owners {
	struct owner_maps maps;
	struct owner_progs link; /* -1: not supported by the kernel */
	int *netns;		 /* whose sockets are scanned; none: the current one */
	size_t n_netns;
	int timer;
	struct intern tagged; /* the state of fd_scan__run(), without iterators */
};

/* --- open and close --------------------------------------------------------------------------- */

static void close_netns(struct owners *o)
{
	for (size_t i = 0; i < o->n_netns; i++)
		close(o->netns[i]);
	free(o->netns);
	o->netns = NULL;
	o->n_netns = 0;
}

static void close_progs(const struct owner_progs *p)
{
	safe_close(p->created);
	safe_close(p->fork);
	safe_close(p->exit);
	safe_close(p->scan);
	safe_close(p->tcp);
	safe_close(p->udp);
}

void owners__close(struct owners *o)
{
	if (!o)
		return;
	close_progs(&o->link);
	safe_close(o->timer);
	close_netns(o);
	intern__reset(&o->tagged);
	free(o);
}

static void cleanup_owners(struct owners **o)
{
	owners__close(*o);
}

/* The programs use the process ids of the initial pid namespace. */
static int check_pid_namespace(struct error *err)
{
	struct stat st;

	if (stat("/proc/self/ns/pid", &st) < 0)
		return err__set(err, -errno, "cannot stat /proc/self/ns/pid: %m");
	if (st.st_ino != INIT_PID_NS_INO)
		return err__set(
			err, -EOPNOTSUPP,
			"selecting processes needs the host's PID namespace (hostPID: true in a pod, --pid=host in a container)");
	return 0;
}

static int attach_tracepoint(int prog, const char *name, int *ret, struct error *err)
{
	int fd = prog < 0 ? -1 : bpf_raw_tracepoint_open(NULL, prog);

	if (prog >= 0 && fd < 0)
		return err__set(err, fd, "cannot attach to the %s tracepoint: %m", name);
	*ret = fd;
	return 0;
}

static int attach_iterator(int prog, int *ret, struct error *err)
{
	if (prog < 0)
		return 0;
	*ret = bpf_link_create(prog, 0, BPF_TRACE_ITER, NULL);
	return *ret < 0 ? err__set(err, *ret, "cannot scan open sockets: %m") : 0;
}

static int attach(struct owners *o, const struct owner_progs *p, struct error *err)
{
	_cleanup_close_ int root = -1;
	int r;

	r = attach_tracepoint(p->exit, "sched_process_exit", &o->link.exit, err);
	if (r)
		return r;
	r = attach_tracepoint(p->fork, "sched_process_fork", &o->link.fork, err);
	if (r)
		return r;
	r = attach_iterator(p->scan, &o->link.scan, err);
	if (r)
		return r;
	r = attach_iterator(p->tcp, &o->link.tcp, err);
	if (r)
		return r;
	r = attach_iterator(p->udp, &o->link.udp, err);
	if (r)
		return r;
	if (p->created < 0)
		return 0;
	root = cgroup_root__open(err);
	if (root < 0)
		return root;
	o->link.created = bpf_link_create(p->created, root, BPF_CGROUP_INET_SOCK_CREATE, NULL);
	if (o->link.created < 0)
		return err__set(
			err, o->link.created, "cannot attach to socket creation: %m%s",
			o->link.created == -EPERM
				? "; another program is attached exclusively to the root cgroup"
				: "");
	return 0;
}

/* Checks that socket storage works. On Linux 7 it needs a 16-byte cmpxchg (kmalloc_nolock()). */
static int check_socket_storage(const struct owners *o, struct error *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct chaos_socket s;

	if (fd < 0 || o->link.created < 0 || !bpf_map_lookup_elem(o->maps.sockets, &fd, &s))
		return 0;
	return err__set(
		err, -EOPNOTSUPP,
		"BPF socket storage does not work on this kernel, so processes cannot be selected: select addresses or network namespaces instead");
}

/* Schedules the next scan in @ns. */
static int arm(const struct owners *o, int64_t ns)
{
	struct itimerspec at = {.it_value = ns_timespec(ns)};

	return timerfd_settime(o->timer, 0, &at, NULL) < 0 ? -errno : 0;
}

int owners__open(const struct owner_maps *maps, const struct owner_progs *progs,
		 struct owners **ret, struct error *err)
{
	/* The links hold their own references to the programs. */
	_cleanup_(close_progs) const struct owner_progs loaded = *progs;
	_cleanup_(cleanup_owners) struct owners *o = xcalloc(1, sizeof(*o));
	int r;

	*o = (struct owners){.maps = *maps, .link = {-1, -1, -1, -1, -1, -1}};
	o->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (o->timer < 0)
		return err__set(err, -errno, "cannot create a timer: %m");
	r = check_pid_namespace(err);
	if (r)
		return r;
	r = attach(o, &loaded, err);
	if (r)
		return r;
	r = check_socket_storage(o, err);
	if (r)
		return r;
	r = arm(o, OWNERS_SCAN_NS);
	if (r)
		return err__set(err, r, "cannot set a timer: %m");
	*ret = TAKE_PTR(o);
	return 0;
}

const char *owners__mechanism(const struct owners *o)
{
	return o->link.scan >= 0
		       ? "BPF finds the process of each socket"
		       : "BPF records the creator of each socket; this kernel has no socket iterator (Linux 5.11), so a socket that is passed to an unselected process keeps its faults";
}

/* --- scans ------------------------------------------------------------------------------------ */

int owners__event_fd(const struct owners *o)
{
	return o->timer;
}

/* Run an iterator program to its end. */
static int run_iterator(int link)
{
	_cleanup_close_ int fd = bpf_iter_create(link);
	char discard[64];
	ssize_t n;

	if (fd < 0)
		return fd;
	do
		n = read(fd, discard, sizeof(discard));
	while (n > 0 || (n < 0 && (errno == EAGAIN || errno == EINTR))); /* EAGAIN: not done yet */
	return n < 0 ? -errno : 0;
}

/* Writes the owning process into each socket of the current network namespace. */
static int update_sockets(const struct owners *o)
{
	int r;

	r = run_iterator(o->link.tcp);
	if (r)
		return r;
	return run_iterator(o->link.udp);
}

static int update_all_sockets(const struct owners *o)
{
	int r;

	if (!o->n_netns)
		return update_sockets(o);

	for (size_t i = 0; i < o->n_netns; i++) {
		_cleanup_(netns__leave) int old = -1;

		r = netns__enter(o->netns[i], &old);
		if (r)
			return r;
		r = update_sockets(o);
		if (r)
			return r;
	}
	return 0;
}

static void next_epoch(struct owners *o)
{
	uint32_t *epoch = &o->maps.control->owners_epoch, next = *epoch + 1;

	/* Skip 0, which is the epoch of new sockets. */
	__atomic_store_n(epoch, next ? next : 1, __ATOMIC_RELEASE);
}

/* Deletes the entries of exited processes if there are many. A hook recreates any that it needs. */
static int delete_exited(struct owners *o, struct error *err)
{
	uint32_t *n = &o->maps.control->n_exited;
	int r;

	if (__atomic_load_n(n, __ATOMIC_ACQUIRE) < EXITED_MAX)
		return 0;
	__atomic_store_n(n, 0, __ATOMIC_RELEASE);
	r = owner_maps__delete_exited(o->maps.processes, (uint64_t)clock__now());
	next_epoch(o);
	return r ? err__set(err, r, "cannot clean up the processes map: %m") : 0;
}

static int run_iterators(const struct owners *o)
{
	int r;

	r = owner_maps__clear(o->maps.open_sockets);
	if (r)
		return r;
	r = run_iterator(o->link.scan);
	if (r)
		return r;
	return update_all_sockets(o);
}

static int scan_sockets(struct owners *o, struct error *err)
{
	int r = delete_exited(o, err);

	if (r)
		return r;
	if (o->link.scan < 0)
		return fd_scan__run(&o->maps, &o->tagged, err);
	r = run_iterators(o);
	return r ? err__set(err, r, "cannot scan open sockets: %m") : 0;
}

int owners__set_netns(struct owners *o, const int *fds, size_t n, struct error *err)
{
	close_netns(o);
	o->netns = xcalloc(n + 1, sizeof(*o->netns));
	for (size_t i = 0; i < n; i++) {
		o->netns[i] = fcntl(fds[i], F_DUPFD_CLOEXEC, 0);
		if (o->netns[i] < 0)
			return err__set(err, -errno,
					"cannot duplicate a network namespace descriptor: %m");
		o->n_netns++;
	}
	return 0;
}

int owners__scan(struct owners *o, struct error *err)
{
	int64_t start = clock__now(), elapsed;
	uint64_t n;
	int r, timer_error;

	if (read(o->timer, &n, sizeof(n)) < 0 && errno != EAGAIN)
		return err__set(err, -errno, "cannot read a timer: %m");
	r = scan_sockets(o, err);
	elapsed = clock__now() - start;
	timer_error =
		arm(o, elapsed * SCAN_DUTY_DIVISOR > OWNERS_SCAN_NS ? elapsed * SCAN_DUTY_DIVISOR
								    : OWNERS_SCAN_NS);
	if (r)
		return r;
	if (timer_error)
		return err__set(err, timer_error, "cannot set a timer: %m");
	return 0;
}

static int write_maps(const struct owner_maps *maps, const struct owner_process *processes,
		      size_t n_processes, const struct owner_cgroup *cgroups, size_t n_cgroups,
		      uint64_t as_of_ns, struct error *err)
{
	int r = owner_maps__set_cgroups(maps->cgroups, cgroups, n_cgroups, err);

	if (r)
		return r;
	return owner_maps__set_processes(maps->processes, processes, n_processes, as_of_ns, err);
}

int owners__set(struct owners *o, const struct owner_process *processes, size_t n_processes,
		const struct owner_cgroup *cgroups, size_t n_cgroups, uint64_t as_of_ns,
		struct error *err)
{
	int r = write_maps(&o->maps, processes, n_processes, cgroups, n_cgroups, as_of_ns, err),
	    scan_error;

	/* Do this even after a failure, so that sockets do not cache overwritten owners. */
	next_epoch(o);
	scan_error = owners__scan(o, r ? NULL : err);
	if (r)
		return r;
	return scan_error;
}
