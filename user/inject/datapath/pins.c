// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/pins.h"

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
	int lock;		 /* on our directory, as long as we live */
};

static void dir_of(const struct pins *p, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%u", p->dir, p->number);
}

/* --- directories ---------------------------------------------------------------------------------- */

static void end_programs(const char *directory)
{
	int fd = pins__get(directory, "programs");

	if (fd >= 0)
		entry__end(fd);
}

/*
 * Remove the files of @directory whose names do not begin with @but, and the directory if it is
 * empty.
 */
static void remove_dir(const char *directory, const char *but)
{
	_cleanup_closedir_ DIR *d = opendir(directory);

	/* End the faults first, in one step. To remove the links takes longer. */
	end_programs(directory);
	for (const struct dirent *e; d && (e = readdir(d));)
		if (e->d_name[0] != '.' && (!but || strncmp(e->d_name, but, strlen(but)) != 0))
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

static void count_up(void *arg, unsigned int number, const char *path)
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
 * Returns 0 if faults can be kept in @dir, or a negative errno. On some machines, every user may
 * write to the bpffs. In a directory of another user, a name could be a link to any other
 * directory, and we would remove its files.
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

/* End the faults that the processes up to number @last have left. False: there were none. */
static bool end_kept(const char *dir, unsigned int last)
{
	unsigned int next = 0;

	if (check_dir(dir))
		return false;
	for_each_dir(dir, count_up, &next);
	for_each_dir(dir, remove_up_to, &last);
	rmdir(dir);
	return next > 0;
}

bool dataplane__unpin(const char *dir)
{
	return end_kept(dir, UINT_MAX);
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

int pins__open(const char *dir, struct pins **ret, struct error *err)
{
	struct pins *p = xcalloc(1, sizeof(*p));
	char path[PATH_MAX];
	int r;

	p->number = 1;
	p->lock = -1;
	r = snprintf(p->dir, sizeof(p->dir), "%s", dir) < (int)sizeof(p->dir)
		    ? dataplane__prepare_pin_dir(dir)
		    : -ENAMETOOLONG;
	if (!r) {
		for_each_dir(dir, count_up, &p->number);
		dir_of(p, path);
		/* `chaos clear` removes a directory without a lock. */
		if (mkdir(path, 0700) < 0 ||
		    (p->lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0 ||
		    flock(p->lock, LOCK_EX) < 0)
			r = -errno;
	}
	if (r) {
		safe_close(p->lock);
		free(p);
		return err__set(err, r, "%s: %m", dir);
	}
	*ret = p;
	return 0;
}

void pins__close(struct pins *p)
{
	if (!p)
		return;
	/* The next process may already be there. Its faults must stay. */
	end_kept(p->dir, p->number);
	safe_close(p->lock);
	free(p);
}

/* --- what is pinned --------------------------------------------------------------------------- */

int pins__add(const struct pins *p, const char *name, int fd)
{
	char directory[PATH_MAX], path[PATH_MAX + NAME_MAX];
	int r;

	if (!p)
		return 0;
	dir_of(p, directory);
	snprintf(path, sizeof(path), "%s/%s", directory, name);
	r = bpf_obj_pin(fd, path);
	if (r)
		log_warn("%s: %s: this part of the faults ends with the process", path,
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

	for (size_t d = 0; p && a->tcx && d < ARRAY_SIZE(a->link_fd); d++)
		if (name_link(kind, a->link_fd[d], name))
			pins__add(p, name, a->link_fd[d]);
}

void pins__remove_links(const struct pins *p, const char *kind, const struct attach *a)
{
	char directory[PATH_MAX], path[PATH_MAX + 64], name[64];

	for (size_t d = 0; p && a->tcx && d < ARRAY_SIZE(a->link_fd); d++) {
		if (!name_link(kind, a->link_fd[d], name))
			continue;
		dir_of(p, directory);
		snprintf(path, sizeof(path), "%s/%s", directory, name);
		unlink(path);
	}
}

/* linux/bpf.h of Linux 6.4; the headers that we build with may be older. */
enum { PROG_TYPE_NETFILTER = 32, ATTACH_NETFILTER = 45 };
struct netfilter_link {
	__u32 prog_fd, target, attach_type, flags;
	__u32 pf, hook;
	__s32 priority;
	__u32 hook_flags;
	char pad[64];
};

/*
 * A network namespace lives as long as something is in it or holds it. Of all objects that a bpffs
 * can pin, only a netfilter link holds its namespace. Its program accepts all packets that the
 * namespace itself sends: there are none.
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

	if (!p)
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

/* --- the next process ------------------------------------------------------------------------- */

struct take_over {
	const struct pins *p;
	pins_old_fn *fn;
	void *arg;
	unsigned int n;
};

static void take_one(void *arg, unsigned int number, const char *path)
{
	struct take_over *t = arg;
	_cleanup_close_ int programs = -1;

	if (number >= t->p->number)
		return;
	programs = pins__get(path, "programs");
	if (programs < 0) {
		/* It had no faults yet, or another process has taken them over before. */
		remove_dir(path, NULL);
		return;
	}
	t->n++;
	entry__end(TAKE_FD(programs));
	t->fn(t->arg, path);
	remove_dir(path, "line");
}

unsigned int pins__take_over(const struct pins *p, pins_old_fn *fn, void *arg)
{
	struct take_over t = {.p = p, .fn = fn, .arg = arg};

	if (p)
		for_each_dir(p->dir, take_one, &t);
	return t.n;
}

int pins__get(const char *directory, const char *name)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	return bpf_obj_get(path);
}
