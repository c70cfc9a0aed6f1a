// SPDX-License-Identifier: GPL-2.0-only
/*
 * clear.c: removes the clsact filters and qdiscs that a killed controller left behind, and restores
 * lo (delay_line/loopback.h).
 *
 * A filter is ours if it has one of our handles (attach/tc.h) and its program has one of our names.
 * It is stale if no process has the program open: a controller has its programs open for its whole
 * life, and /proc/PID/fdinfo shows their IDs. No state on disk is needed.
 *
 * This works only if the caller sees all processes: on the host, or in a container in the host's
 * PID namespace.
 */
#include "inject/datapath/dataplane.h"

#include "inject/datapath/bpf_log.h"
#include "inject/datapath/attach/dispatcher.h"
#include "inject/datapath/attach/rcu_expedited.h"
#include "lib/algo/intern.h"
#include "lib/os/netns.h"
#include "inject/datapath/delay_line/loopback.h"
#include "inject/datapath/attach/tc.h"
#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <string.h>

struct stale_scan {
	struct intern seen;  /* namespaces already visited: dev, ino */
	struct intern alive; /* IDs of the programs that some process has open */
	unsigned int removed;
	unsigned int unreadable; /* processes whose descriptors we may not read */
	unsigned int undecided;	 /* filters that one of those processes may own */
	struct error *err;
	int first_error;
};

static bool is_number(const char *s)
{
	return *s && strspn(s, "0123456789") == strlen(s);
}

/* --- programs in use -------------------------------------------------------------------------- */

static void record_program(struct stale_scan *c, int proc_fd, const char *pid, const char *fd)
{
	char path[600], line[128];
	_cleanup_fclose_ FILE *f = NULL;
	uint32_t id;
	int file;

	snprintf(path, sizeof(path), "%s/fdinfo/%s", pid, fd);
	file = openat(proc_fd, path, O_RDONLY | O_CLOEXEC);
	f = file < 0 ? NULL : fdopen(file, "r");
	if (!f) {
		safe_close(file);
		return;
	}
	while (fgets(line, sizeof(line), f))
		if (sscanf(line, "prog_id: %u", &id) == 1)
			intern__put(&c->alive, &id, sizeof(id));
}

static int record_process(struct stale_scan *c, int proc_fd, const char *pid)
{
	_cleanup_closedir_ DIR *d = NULL;
	char path[300], link[64];
	bool by_link;
	int fd;

	snprintf(path, sizeof(path), "%s/fd", pid);
	fd = openat(proc_fd, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	by_link = fd >= 0;
	if (!by_link) {
		/* Another user's process. Since Linux 5.14, CAP_SYS_PTRACE suffices for fdinfo. */
		snprintf(path, sizeof(path), "%s/fdinfo", pid);
		fd = openat(proc_fd, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	}
	c->unreadable += fd < 0 && (errno == EACCES || errno == EPERM);
	d = fd < 0 ? NULL : fdopendir(fd);
	if (!d) {
		safe_close(fd);
		return 0;
	}
	for (struct dirent *e; (e = readdir(d));) {
		ssize_t n = by_link ? readlinkat(dirfd(d), e->d_name, link, sizeof(link) - 1) : 0;

		if (by_link && n <= 0)
			continue;
		link[n] = 0;
		if (is_number(e->d_name) && (!by_link || !strcmp(link, "anon_inode:bpf-prog")))
			record_program(c, proc_fd, pid, e->d_name);
	}
	return 0;
}

/* --- one namespace ---------------------------------------------------------------------------- */

/*
 * Do not open the map to read its name. When the last descriptor of a program array is closed, the
 * kernel clears the array shortly afterwards. If the array is opened and closed again before that,
 * the kernel leaks it.
 */
static bool program_is_ours(uint32_t prog_id)
{
	struct bpf_prog_info info = {0};
	__u32 len = sizeof(info);
	_cleanup_close_ int fd = bpf_prog_get_fd_by_id(prog_id);

	if (fd < 0 || bpf_obj_get_info_by_fd(fd, &info, &len))
		return false;
	return info.nr_map_ids == 1 && (!strcmp(info.name, dispatcher_names[CHAOS_INGRESS]) ||
					!strcmp(info.name, dispatcher_names[CHAOS_EGRESS]));
}

static bool is_stale(uint32_t prog_id, void *arg)
{
	struct stale_scan *c = arg;

	if (intern__find(&c->alive, &prog_id, sizeof(prog_id)) != HASH_NONE ||
	    !program_is_ours(prog_id))
		return false;
	c->undecided += c->unreadable > 0;
	return !c->unreadable;
}

static void clear_device(struct stale_scan *c, int ifindex)
{
	int r = tc__remove(ifindex, is_stale, c, &c->removed);

	if (r && !c->first_error)
		c->first_error =
			err__set(c->err, r, "cannot remove a filter from device %d: %m", ifindex);
	tc__drop_empty_clsact(ifindex);
}

static int clear_netns(struct stale_scan *c, int netns_fd)
{
	_cleanup_(netns__leave) int old = -1;
	struct tc_clsacts all = {0};
	size_t n_before = c->seen.n;
	struct netns_id id;
	int r = netns__id(netns_fd, &id);

	if (r || intern__put(&c->seen, &id, sizeof(id)) < n_before)
		return 0;
	r = netns__enter(netns_fd, &old);
	if (r)
		return r == -EPERM ? r : 0;
	loopback__restore(netns_fd);
	if (!tc__clsacts(&all))
		for (size_t i = 0; i < all.n; i++)
			if (all.v[i].clsact)
				clear_device(c, all.v[i].ifindex);
	free(all.v);
	return 0;
}

/* --- all namespaces --------------------------------------------------------------------------- */

static int for_each_process(struct stale_scan *c, int (*cb)(struct stale_scan *, int, const char *))
{
	_cleanup_closedir_ DIR *d = opendir("/proc");
	int r;

	if (!d)
		return -errno;
	for (struct dirent *e; (e = readdir(d));) {
		if (!is_number(e->d_name))
			continue;
		r = cb(c, dirfd(d), e->d_name);
		if (r)
			return r;
	}
	return 0;
}

static int clear_process(struct stale_scan *c, int proc_fd, const char *pid)
{
	_cleanup_close_ int fd = -1;
	char path[300];

	snprintf(path, sizeof(path), "%s/ns/net", pid);
	fd = openat(proc_fd, path, O_RDONLY | O_CLOEXEC);
	return fd < 0 ? 0 : clear_netns(c, fd);
}

static int clear_named(struct stale_scan *c)
{
	_cleanup_closedir_ DIR *d = opendir("/run/netns");
	int r;

	for (struct dirent *e; d && (e = readdir(d));) {
		_cleanup_close_ int fd = -1;

		if (e->d_name[0] == '.')
			continue;
		fd = netns__open(e->d_name, NULL);
		if (fd < 0)
			continue;
		r = clear_netns(c, fd);
		if (r)
			return r;
	}
	return 0;
}

static int clear_all(struct stale_scan *c)
{
	_cleanup_close_ int self = netns__open_self();
	int r;

	if (self < 0)
		return self;
	r = for_each_process(c, record_process);
	if (r)
		return r;
	r = clear_netns(c, self);
	if (r)
		return r;
	r = clear_named(c);
	if (r)
		return r;
	return for_each_process(c, clear_process);
}

int dataplane__clear_stale(unsigned int *ret_removed, struct error *err)
{

	struct stale_scan c = {.err = err};
	int r;

	bpf_log__begin();
	rcu_expedited__restore();
	r = clear_all(&c);
	intern__reset(&c.seen);
	intern__reset(&c.alive);
	if (r)
		return err__set(err, r,
				r == -EPERM
					? "entering all namespaces needs root (CAP_SYS_ADMIN): %s"
					: "cannot search for stale filters: %s",
				strerror(-r));
	*ret_removed = c.removed;
	if (c.undecided && !c.first_error)
		return err__set(
			err, -EACCES,
			"%u filters may be left over, but %u processes could not be checked: run this command as root",
			c.undecided, c.unreadable);
	return c.first_error;
}
