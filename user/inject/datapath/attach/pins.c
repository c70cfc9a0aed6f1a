// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/pins.h"

#include "inject/datapath/dataplane.h"
#include "lib/cleanup.h"
#include "lib/log.h"
#include "lib/os/netns.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/bpf.h>
#include <linux/magic.h>
#include <linux/netfilter.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>

struct pins {
	char dir[PATH_MAX - 64]; /* of the run */
	unsigned int number;	 /* of our directory in it */
	int lock;		 /* flock on our directory, held until we exit */
};

static void dir_of(const struct pins *p, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%u", p->dir, p->number);
}

/* --- directories ---------------------------------------------------------------------------------- */

static void clear_program_array(const char *directory)
{
	int fd = pins__get(directory, "programs");

	if (fd >= 0)
		dispatcher__close_array(fd);
}

/*
 * Removes the files in @directory whose names do not start with @keep_prefix, then the directory if
 * empty.
 */
static void remove_dir(const char *directory, const char *keep_prefix)
{
	_cleanup_closedir_ DIR *d = opendir(directory);

	/* End the faults first, in one step, because removing the links takes longer. */
	clear_program_array(directory);
	for (const struct dirent *e; d && (e = readdir(d));)
		if (e->d_name[0] != '.' &&
		    (!keep_prefix || strncmp(e->d_name, keep_prefix, strlen(keep_prefix)) != 0))
			unlinkat(dirfd(d), e->d_name, 0);
	rmdir(directory);
}

typedef void dir_fn(void *arg, unsigned int number, const char *path);

static void for_each_dir(const char *dir, dir_fn *fn, void *arg)
{
	_cleanup_closedir_ DIR *d = opendir(dir);
	char path[PATH_MAX];
	unsigned int n;

	for (const struct dirent *e; d && (e = readdir(d));)
		if (sscanf(e->d_name, "%u", &n) == 1 &&
		    snprintf(path, sizeof(path), "%s/%u", dir, n) < (int)sizeof(path))
			fn(arg, n, path);
}

static void update_next_number(void *arg, unsigned int number, const char *path)
{
	unsigned int *next = arg;

	(void)path;
	if (number >= *next)
		*next = number + 1;
}

static void remove_up_to(void *arg, unsigned int number, const char *path)
{
	if (number <= *(const unsigned int *)arg)
		remove_dir(path, NULL);
}

/*
 * Returns 0 if @dir is safe for pins, or a negative errno. On some hosts the bpffs is
 * world-writable. In another user's directory, a name could be a symlink to any other directory,
 * whose files we would then remove.
 */
static int check_dir(const char *dir)
{
	struct statfs fs;
	struct stat st;

	if (lstat(dir, &st) < 0 || statfs(dir, &fs) < 0)
		return -errno;
	if (fs.f_type != BPF_FS_MAGIC)
		return -ENOTSUP;
	return S_ISDIR(st.st_mode) && st.st_uid == geteuid() && !(st.st_mode & (S_IWGRP | S_IWOTH))
		       ? 0
		       : -EPERM;
}

int dataplane__prepare_pin_dir(const char *dir)
{
	if (mkdir(dir, 0700) < 0 && errno != EEXIST)
		return -errno;
	return check_dir(dir);
}

/* Ends the faults that the processes up to number @last have pinned. False if there were none. */
static bool unpin_up_to(const char *dir, unsigned int last)
{
	unsigned int next = 0;

	if (check_dir(dir))
		return false;
	for_each_dir(dir, update_next_number, &next);
	for_each_dir(dir, remove_up_to, &last);
	rmdir(dir);
	return next > 0;
}

bool dataplane__unpin(const char *dir)
{
	return unpin_up_to(dir, UINT_MAX);
}

static void remove_dead(void *arg, unsigned int number, const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	(void)number;
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0)
		return;
	remove_dir(path, NULL);
	++*(unsigned int *)arg;
}

unsigned int dataplane__clear_pins(void)
{
	_cleanup_closedir_ DIR *d = check_dir(DP_PIN_DIR) ? NULL : opendir(DP_PIN_DIR);
	char dir[PATH_MAX];
	unsigned int n = 0;

	for (const struct dirent *e; d && (e = readdir(d));) {
		if (e->d_name[0] == '.')
			continue;
		snprintf(dir, sizeof(dir), DP_PIN_DIR "/%s", e->d_name);
		for_each_dir(dir, remove_dead, &n);
		rmdir(dir);
	}
	return n;
}

static int create_dir(struct pins *p, const char *dir)
{
	char path[PATH_MAX];
	int r;

	if (snprintf(p->dir, sizeof(p->dir), "%s", dir) >= (int)sizeof(p->dir))
		return -ENAMETOOLONG;
	r = dataplane__prepare_pin_dir(dir);
	if (r)
		return r;
	for_each_dir(dir, update_next_number, &p->number);
	dir_of(p, path);
	if (mkdir(path, 0700) < 0)
		return -errno;
	/* `chaos clear` removes any directory that is not locked. */
	p->lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return p->lock < 0 || flock(p->lock, LOCK_EX) < 0 ? -errno : 0;
}

int pins__open(const char *dir, struct pins **ret, struct error *err)
{
	struct pins *p = xcalloc(1, sizeof(*p));
	int r;

	p->number = 1;
	p->lock = -1;
	r = create_dir(p, dir);
	if (r) {
		safe_close(p->lock);
		free(p);
		return err__set(err, r, "%s: %m", dir);
	}
	*ret = p;
	return 0;
}

bool pins__enabled(const struct pins *p)
{
	return p && p->lock >= 0;
}

void pins__disable(struct pins *p)
{
	if (!pins__enabled(p))
		return;
	/* The next process may already have started, and its pins must stay. */
	unpin_up_to(p->dir, p->number);
	p->lock = safe_close(p->lock);
}

void pins__close(struct pins *p)
{
	pins__disable(p);
	free(p);
}

/* --- pinning ---------------------------------------------------------------------------------- */

int pins__add(const struct pins *p, const char *name, int fd)
{
	char directory[PATH_MAX], path[PATH_MAX + NAME_MAX];
	int r;

	if (!pins__enabled(p))
		return 0;
	dir_of(p, directory);
	snprintf(path, sizeof(path), "%s/%s", directory, name);
	r = bpf_obj_pin(fd, path);
	if (r)
		log_warn("%s: %s: this object is not pinned and ends with the process", path,
			 strerror(-r));
	return r;
}

static bool name_link(const char *kind, int fd, char name[64])
{
	struct bpf_link_info info = {0};
	__u32 len = sizeof(info);

	if (fd < 0 || bpf_obj_get_info_by_fd(fd, &info, &len))
		return false;
	snprintf(name, 64, "%s-%u", kind, info.id);
	return true;
}

void pins__add_links(const struct pins *p, const char *kind, const struct attach *a)
{
	char name[64];

	for (size_t d = 0; pins__enabled(p) && a->tcx && d < ARRAY_SIZE(a->link_fd); d++)
		if (name_link(kind, a->link_fd[d], name))
			pins__add(p, name, a->link_fd[d]);
}

void pins__remove_links(const struct pins *p, const char *kind, const struct attach *a)
{
	char directory[PATH_MAX], path[PATH_MAX + 64], name[64];

	for (size_t d = 0; pins__enabled(p) && a->tcx && d < ARRAY_SIZE(a->link_fd); d++) {
		if (!name_link(kind, a->link_fd[d], name))
			continue;
		dir_of(p, directory);
		snprintf(path, sizeof(path), "%s/%s", directory, name);
		unlink(path);
	}
}

/* From linux/bpf.h of Linux 6.4. The headers that we build with may be older. */
enum { PROG_TYPE_NETFILTER = 32, ATTACH_NETFILTER = 45 };
struct netfilter_link {
	__u32 prog_fd, target, attach_type, flags;
	__u32 pf, hook;
	__s32 priority;
	__u32 hook_flags;
	char pad[64];
};

/*
 * A network namespace lives as long as something references it. Of the objects that can be pinned,
 * only a netfilter link references its namespace. Its program accepts all locally generated
 * packets, of which there are none.
 */
int pins__add_netns(const struct pins *p, const char *name, int netns_fd)
{
	const struct bpf_insn accept[] = {
		{.code = BPF_ALU64 | BPF_MOV | BPF_K, .dst_reg = BPF_REG_0, .imm = NF_ACCEPT},
		{.code = BPF_JMP | BPF_EXIT},
	};
	LIBBPF_OPTS(bpf_prog_load_opts, opts,
		    .expected_attach_type = (enum bpf_attach_type)ATTACH_NETFILTER);
	_cleanup_close_ int prog = -1, link = -1;
	_cleanup_(netns__leave) int old = -1;
	struct netfilter_link attr = {.attach_type = ATTACH_NETFILTER,
				      .pf = NFPROTO_IPV4,
				      .hook = NF_INET_LOCAL_OUT,
				      .priority = 1};
	int r;

	if (!pins__enabled(p))
		return 0;
	prog = bpf_prog_load((enum bpf_prog_type)PROG_TYPE_NETFILTER, "chaos_line", "Dual BSD/GPL",
			     accept, ARRAY_SIZE(accept), &opts);
	if (prog < 0)
		return prog;
	r = netns__enter(netns_fd, &old);
	if (r)
		return r;
	attr.prog_fd = (__u32)prog;
	link = (int)syscall(SYS_bpf, BPF_LINK_CREATE, &attr, sizeof(attr));
	return link < 0 ? -errno : pins__add(p, name, link);
}

/* --- takeover --------------------------------------------------------------------------------- */

struct take_over {
	const struct pins *p;
	pins_old_fn *fn;
	void *arg;
	unsigned int n;
};

static void take_over_one(void *arg, unsigned int number, const char *path)
{
	struct take_over *t = arg;
	_cleanup_close_ int programs = -1;

	if (number >= t->p->number)
		return;
	programs = pins__get(path, "programs");
	if (programs < 0) {
		/* It was never armed, or another process has already taken it over. */
		remove_dir(path, NULL);
		return;
	}
	t->n++;
	dispatcher__close_array(TAKE_FD(programs));
	t->fn(t->arg, path);
	remove_dir(path, "line");
}

unsigned int pins__take_over(const struct pins *p, pins_old_fn *fn, void *arg)
{
	struct take_over t = {.p = p, .fn = fn, .arg = arg};

	if (pins__enabled(p))
		for_each_dir(p->dir, take_over_one, &t);
	return t.n;
}

int pins__get(const char *directory, const char *name)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	return bpf_obj_get(path);
}
