// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/owners_internal.h"

#include "lib/os/netns.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>

/* Looking at sockets takes at most this part of the time: 1/10. */
#define SCAN_SHARE 10
/* Rows of ended processes are deleted when there are this many. The map has 65,536 rows. */
#define ENDED_MAX 8192
/* PROC_PID_INIT_INO of the kernel: the inode number of the initial pid namespace. */
#define FIRST_PID_NAMESPACE 0xeffffffcU

struct owners {
	struct owner_maps maps;
	struct owner_progs link; /* -1: the kernel does not have it */
	int *netns;		 /* whose sockets are looked at; none: the current one */
	size_t n_netns;
	int timer;
	struct intern settled; /* without scan: owner_files__look() */
};

/* --- open and close --------------------------------------------------------------------------- */

static void forget_netns(struct owners *o)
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
	forget_netns(o);
	intern__reset(&o->settled);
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
		return err__set(err, -errno, "cannot look at /proc/self/ns/pid: %m");
	if (st.st_ino != FIRST_PID_NAMESPACE)
		return err__set(
			err, -EOPNOTSUPP,
			"processes can be told apart only from the host's pid namespace (hostPID: true in a pod, --pid=host in a container)");
	return 0;
}

static int attach_tracepoint(int prog, const char *name, int *ret, struct error *err)
{
	int fd = prog < 0 ? -1 : bpf_raw_tracepoint_open(NULL, prog);

	if (prog >= 0 && fd < 0)
		return err__set(err, fd, "cannot follow %s of processes: %m", name);
	*ret = fd;
	return 0;
}

static int attach_iterator(int prog, int *ret, struct error *err)
{
	if (prog < 0)
		return 0;
	*ret = bpf_link_create(prog, 0, BPF_TRACE_ITER, NULL);
	return *ret < 0 ? err__set(err, *ret, "cannot look at open sockets: %m") : 0;
}

static int attach(struct owners *o, const struct owner_progs *p, struct error *err)
{
	_cleanup_close_ int root = -1;
	int r = attach_tracepoint(p->exit, "the end", &o->link.exit, err)
			?: attach_tracepoint(p->fork, "the beginning", &o->link.fork, err);

	if (r)
		return r;
	r = attach_iterator(p->scan, &o->link.scan, err) ?: attach_iterator(p->tcp, &o->link.tcp, err)
						    ?: attach_iterator(p->udp, &o->link.udp, err);
	if (r)
		return r;
	if (p->created < 0)
		return 0;
	root = cgroup_root__open(err);
	if (root < 0)
		return root;
	o->link.created = bpf_link_create(p->created, root, BPF_CGROUP_INET_SOCK_CREATE, NULL);
	if (o->link.created < 0)
		return err__set(err, o->link.created, "cannot follow the creation of sockets: %m%s",
				o->link.created == -EPERM
					? "; another program at the root cgroup admits no second"
					: "");
	return 0;
}

/* Without a 16-byte compare-and-swap, sockets have no storage on Linux 7 (kmalloc_nolock()). */
static int try(const struct owners *o, struct error *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct chaos_socket s;

	if (fd < 0 || o->link.created < 0 || !bpf_map_lookup_elem(o->maps.sockets, &fd, &s))
		return 0;
	return err__set(
		err, -EOPNOTSUPP,
		"this kernel keeps nothing in sockets, so processes cannot be told apart: select addresses or network namespaces instead");
}

/* Set the timer: the next scan is due in @ns. */
static int arm(const struct owners *o, int64_t ns)
{
	struct itimerspec at = {.it_value = ns_timespec(ns)};

	return timerfd_settime(o->timer, 0, &at, NULL) < 0 ? -errno : 0;
}

int owners__open(const struct owner_maps *maps, const struct owner_progs *progs,
		 struct owners **ret, struct error *err)
{
	_cleanup_(cleanup_owners) struct owners *o = xcalloc(1, sizeof(*o));
	int r;

	*o = (struct owners){.maps = *maps, .link = {-1, -1, -1, -1, -1, -1}};
	o->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	r = o->timer < 0 ? err__set(err, -errno, "cannot make a timer: %m")
			 : check_pid_namespace(err);
	if (!r)
		r = attach(o, progs, err);
	if (!r)
		r = try(o, err);
	/* The links keep the programs. */
	close_progs(progs);
	if (!r) {
		r = arm(o, OWNERS_SCAN_NS);
		if (r)
			err__set(err, r, "cannot set a timer: %m");
	}
	if (!r)
		*ret = TAKE_PTR(o);
	return r;
}

const char *owners__mechanism(const struct owners *o)
{
	return o->link.scan >= 0
		       ? "BPF finds the process of each socket"
		       : "BPF tells who made each socket; this kernel has no iterator over sockets (Linux 5.11), so one that is handed to a process that no fault names keeps its faults";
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
	char nothing[64];
	ssize_t n;

	if (fd < 0)
		return fd;
	do
		n = read(fd, nothing, sizeof(nothing));
	while (n > 0 || (n < 0 && (errno == EAGAIN || errno == EINTR))); /* EAGAIN: not done yet */
	return n < 0 ? -errno : 0;
}

/* Write into each socket of the current network namespace which process has it. */
static int tell_sockets(const struct owners *o)
{
	return run_iterator(o->link.tcp) ?: run_iterator(o->link.udp);
}

static int tell_all_sockets(const struct owners *o)
{
	int r = o->n_netns ? 0 : tell_sockets(o);

	for (size_t i = 0; i < o->n_netns && !r; i++) {
		_cleanup_(netns__leave) int old = -1;

		r = netns__enter(o->netns[i], &old) ?: tell_sockets(o);
	}
	return r;
}

static int look(struct owners *o, struct error *err)
{
	int r;

	if (o->link.scan < 0)
		return owner_files__look(&o->maps, &o->settled, err);
	r = owner_rows__clear(o->maps.holders) ?: run_iterator(o->link.scan) ?: tell_all_sockets(o);
	return r ? err__set(err, r, "cannot look at open sockets: %m") : 0;
}

int owners__set_netns(struct owners *o, const int *fds, size_t n, struct error *err)
{
	forget_netns(o);
	o->netns = xcalloc(n + 1, sizeof(*o->netns));
	for (size_t i = 0; i < n; i++) {
		o->netns[i] = fcntl(fds[i], F_DUPFD_CLOEXEC, 0);
		if (o->netns[i] < 0)
			return err__set(err, -errno, "cannot keep a network namespace: %m");
		o->n_netns++;
	}
	return 0;
}

static void next_epoch(struct owners *o)
{
	uint32_t *epoch = &o->maps.control->owners_epoch, next = *epoch + 1;

	/* Not 0: new sockets have 0. */
	__atomic_store_n(epoch, next ? next : 1, __ATOMIC_RELEASE);
}

/* Delete rows of ended processes if they are many. A hook that needs one writes it again. */
static int forget_ended(struct owners *o, struct error *err)
{
	uint32_t *n = &o->maps.control->n_ended;
	int r;

	if (__atomic_load_n(n, __ATOMIC_ACQUIRE) < ENDED_MAX)
		return 0;
	__atomic_store_n(n, 0, __ATOMIC_RELEASE);
	r = owner_rows__forget_ended(o->maps.processes, (uint64_t)clock__now());
	next_epoch(o);
	return r ? err__set(err, r, "cannot tidy the table of processes: %m") : 0;
}

int owners__scan(struct owners *o, struct error *err)
{
	int64_t began = clock__now(), took;
	uint64_t n;
	int r, armed;

	if (read(o->timer, &n, sizeof(n)) < 0 && errno != EAGAIN)
		return err__set(err, -errno, "cannot read a timer: %m");
	r = forget_ended(o, err) ?: look(o, err);
	took = clock__now() - began;
	armed = arm(o, took * SCAN_SHARE > OWNERS_SCAN_NS ? took * SCAN_SHARE : OWNERS_SCAN_NS);
	if (!r && armed)
		r = err__set(err, armed, "cannot set a timer: %m");
	return r;
}

int owners__set(struct owners *o, const struct owner_process *processes, size_t n_processes,
		const struct owner_cgroup *cgroups, size_t n_cgroups, uint64_t as_of_ns,
		struct error *err)
{
	int r = owner_rows__set_cgroups(o->maps.cgroups, cgroups, n_cgroups, err);
	int scanned;

	if (!r)
		r = owner_rows__set_processes(o->maps.processes, processes, n_processes, as_of_ns,
					      err);
	/* Also after a failure: sockets must not keep what has been overwritten. */
	next_epoch(o);
	scanned = owners__scan(o, r ? NULL : err);
	return r ? r : scanned;
}
