// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/owners/cgroup_root.h"

#include "lib/cleanup.h"

#include <fcntl.h>
#include <linux/mount.h>
#include <mntent.h>
#include <sched.h>
#include <string.h>
#include <sys/syscall.h>

/* Only the root cgroup has no cgroup.events file. */
static bool is_root(int fd)
{
	return faccessat(fd, "cgroup.procs", F_OK, 0) == 0 &&
	       faccessat(fd, "cgroup.events", F_OK, 0) < 0 && errno == ENOENT;
}

/* Opens an existing mount of the root cgroup. Returns -ENOENT if there is none. */
static int open_mounted(void)
{
	FILE *f = setmntent("/proc/self/mounts", "re");
	int root = f ? -ENOENT : -errno;
	struct mntent m;
	char buf[4096];

	while (f && root < 0 && getmntent_r(f, &m, buf, sizeof(buf))) {
		int fd = strcmp(m.mnt_type, "cgroup2")
				 ? -1
				 : open(m.mnt_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

		if (fd >= 0 && is_root(fd))
			root = fd;
		else
			safe_close(fd);
	}
	if (f)
		endmntent(f);
	return root;
}

/*
 * A new mount replaces the options of the whole hierarchy, such as nsdelegate, so it must repeat
 * those of an existing mount in @table. Returns false if there is none.
 */
static bool copy_options(int fs, const char *table)
{
	FILE *f = setmntent(table, "re");
	bool found = false;
	struct mntent m;
	char buf[4096];

	while (f && !found && getmntent_r(f, &m, buf, sizeof(buf)))
		found = !strcmp(m.mnt_type, "cgroup2");
	if (f)
		endmntent(f);
	/* The kernel rejects the options of the mount point, such as nosuid, which does no harm. */
	for (char *option; found && (option = strsep(&m.mnt_opts, ","));)
		if (strcmp(option, "ro") != 0)
			syscall(SYS_fsconfig, fs, FSCONFIG_SET_FLAG, option, NULL, 0);
	return found;
}

/* glibc has wrappers for these system calls only since 2.36. */
static int mount_detached(void)
{
	_cleanup_close_ int fs = (int)syscall(SYS_fsopen, "cgroup2", FSOPEN_CLOEXEC);
	_cleanup_close_ int mount = -1;
	int fd;

	if (fs < 0)
		return -errno;
	if (!copy_options(fs, "/proc/self/mounts"))
		copy_options(fs, "/proc/1/mounts");
	if (syscall(SYS_fsconfig, fs, FSCONFIG_CMD_CREATE, NULL, NULL, 0) < 0)
		return -errno;
	mount = (int)syscall(SYS_fsmount, fs, FSMOUNT_CLOEXEC,
			     MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC);
	if (mount < 0)
		return -errno;
	fd = openat(mount, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

/* A cgroup namespace shows only a subtree, so mount from the namespace of PID 1. */
static int mount_from_init(void)
{
	_cleanup_close_ int own = open("/proc/self/ns/cgroup", O_RDONLY | O_CLOEXEC);
	_cleanup_close_ int init = open("/proc/1/ns/cgroup", O_RDONLY | O_CLOEXEC);
	int fd;

	if (own < 0 || init < 0 || setns(init, CLONE_NEWCGROUP) < 0)
		return -errno;
	fd = mount_detached();
	/* Returning to our own namespace needs no more privileges than leaving it. */
	if (setns(own, CLONE_NEWCGROUP) < 0) {
		int r = -errno;

		safe_close(fd);
		return r;
	}
	return fd;
}

int cgroup_root__open(struct error *err)
{
	int fd = open_mounted();

	if (fd >= 0)
		return fd;
	/* `ip netns exec` mounts a new /sys, without the hierarchy. */
	fd = mount_detached();
	if (fd >= 0 && is_root(fd))
		return fd;
	safe_close(fd);
	fd = mount_from_init();
	if (fd < 0)
		return err__set(
			err, fd,
			"faults on processes need the root of the cgroup hierarchy, which is not mounted here: %m; in a container, mount the host's (--cgroupns=host -v /sys/fs/cgroup:/sys/fs/cgroup:ro)");
	if (!is_root(fd)) {
		safe_close(fd);
		return err__set(
			err, -EOPNOTSUPP,
			"the cgroup hierarchy is only partly visible here: run in the host's PID and cgroup namespaces");
	}
	return fd;
}
