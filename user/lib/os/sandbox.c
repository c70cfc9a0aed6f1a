// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/sandbox.h"

#include "lib/cleanup.h"
#include "lib/os/privilege.h"

#include <linux/audit.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <sched.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#if defined(__x86_64__)
#define ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCH AUDIT_ARCH_AARCH64
#else
#define ARCH 0
#endif

enum { NOBODY = 65534 }; /* the user and the group */

#define FIELD_OF(member) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member))
#define ANSWER(what) BPF_STMT(BPF_RET | BPF_K, what)
#define REFUSE ANSWER(SECCOMP_RET_ERRNO | EPERM)
#define NAMESPACES                                                                                 \
	(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS | \
	 CLONE_NEWCGROUP)
#define WITHOUT(call) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##call, 0, 1), REFUSE

/* Linux 6.6 and 6.13; the headers of Debian 12 are older. */
#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif
#ifndef SYS_setxattrat
#define SYS_setxattrat 463
#endif

/* For processes that only compute. The kernel runs both filters, and the stricter answer counts. */
static struct sock_filter no_network[] = {
	FIELD_OF(nr),
	WITHOUT(socket),
	WITHOUT(connect),
	ANSWER(SECCOMP_RET_ALLOW),
};

/*
 * For clients: they may start threads, but no processes, which could outlive the run. They also may
 * not slow down other processes of the user "nobody".
 */
static struct sock_filter no_process[] = {
	FIELD_OF(nr),
#ifdef SYS_fork
	WITHOUT(fork),
	WITHOUT(vfork),
#endif
	WITHOUT(setpriority),
	WITHOUT(sched_setaffinity),
	WITHOUT(sched_setattr),
	WITHOUT(sched_setparam),
	WITHOUT(sched_setscheduler),
	WITHOUT(ioprio_set),
	WITHOUT(migrate_pages),
	WITHOUT(move_pages),
	WITHOUT(process_madvise),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 3),
	FIELD_OF(args[0]),
	BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, CLONE_THREAD, 1, 0),
	REFUSE,
	ANSWER(SECCOMP_RET_ALLOW),
};

static struct sock_filter filter[] = {
	FIELD_OF(arch),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCH, 1, 0),
	REFUSE,
	FIELD_OF(nr),
	/* system calls of x32, which have other numbers */
	BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, 0, 1),
	REFUSE,
	WITHOUT(execve),
	WITHOUT(execveat),
	WITHOUT(ptrace),
	WITHOUT(process_vm_readv),
	WITHOUT(process_vm_writev),
	WITHOUT(pidfd_getfd),
	/* No signals: the controller may be a process of the same user. */
	WITHOUT(kill),
	WITHOUT(tkill),
	WITHOUT(tgkill),
	WITHOUT(rt_sigqueueinfo),
	WITHOUT(rt_tgsigqueueinfo),
	WITHOUT(pidfd_send_signal),
	WITHOUT(bpf),
	WITHOUT(perf_event_open),
	WITHOUT(userfaultfd),
	WITHOUT(io_uring_setup),
	WITHOUT(setns),
	WITHOUT(unshare),
	WITHOUT(mount),
	WITHOUT(umount2),
	WITHOUT(open_by_handle_at),
	WITHOUT(keyctl),
/* Landlock does not prevent chmod and access lists, and root owns /etc/shadow and /bin/sh. */
#ifdef SYS_chmod
	WITHOUT(chmod),
#endif
	WITHOUT(fchmod),
	WITHOUT(fchmodat),
	WITHOUT(fchmodat2),
	WITHOUT(setxattr),
	WITHOUT(lsetxattr),
	WITHOUT(fsetxattr),
	WITHOUT(setxattrat),
	/* A filter cannot read the flags of clone3(). After ENOSYS, glibc calls clone(). */
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone3, 0, 1),
	ANSWER(SECCOMP_RET_ERRNO | ENOSYS),
	/* Allow prlimit() for this process (pid 0), but not for others. */
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_prlimit64, 0, 4),
	FIELD_OF(args[0]),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 1, 0),
	REFUSE,
	ANSWER(SECCOMP_RET_ALLOW),
	/*
	 * The kernel sends a signal to the owner of a pipe or socket when data comes. It can be any
	 * signal, even SIGKILL, so the owner must not be changed.
	 */
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fcntl, 0, 5),
	FIELD_OF(args[1]),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, F_SETOWN, 1, 0),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, F_SETOWN_EX, 0, 1),
	REFUSE,
	ANSWER(SECCOMP_RET_ALLOW),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_ioctl, 0, 5),
	FIELD_OF(args[1]),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FIOSETOWN, 1, 0),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SIOCSPGRP, 0, 1),
	REFUSE,
	ANSWER(SECCOMP_RET_ALLOW),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 3),
	FIELD_OF(args[0]),
	BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, NAMESPACES, 0, 1),
	REFUSE,
	ANSWER(SECCOMP_RET_ALLOW),
};

/* Linux 6.2; the headers of Debian 12 are older. */
#define FS_TRUNCATE (1ULL << 14)
#define FS_WRITE                                                         \
	(LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR | \
	 LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_CHAR | \
	 LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |     \
	 LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |   \
	 LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_SYM)

static int permit(int rules, const char *path, uint64_t access)
{
	_cleanup_close_ int fd = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	const struct landlock_path_beneath_attr beneath = {.allowed_access = access,
							   .parent_fd = fd};

	/* Skip what is no directory: the code that uses it will report the error. */
	if (fd < 0)
		return 0;
	return syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &beneath, 0) < 0
		       ? -errno
		       : 0;
}

/* What a client may read: libraries that are loaded late, host names, certificates, its state. */
static const char *const system_dirs[] = {"/etc", "/usr", "/lib", "/lib64", "/proc", "/dev"};

/*
 * With systemd-resolved or NetworkManager, /etc/resolv.conf is a link to a file below /run, which
 * they replace.
 */
static int permit_resolv_conf(int rules)
{
	_cleanup_free_ char *path = realpath("/etc/resolv.conf", NULL);

	return path ? permit(rules, dirname(path), LANDLOCK_ACCESS_FS_READ_FILE) : 0;
}

static int permit_writing(int rules, const char *directory, uint64_t access)
{
	char above[4096];
	int r = permit(rules, directory, access);

	snprintf(above, sizeof(above), "%s/..", directory);
	return r ? r : permit(rules, above, LANDLOCK_ACCESS_FS_REMOVE_DIR);
}

/*
 * Landlock, from Linux 5.13 on: write only below @directories; if @is_client, read only files of
 * the system.
 */
static int restrict_files(const char *const directories[], size_t n, bool is_client)
{
	long version =
		syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
	uint64_t write = FS_WRITE | (version >= 3 ? FS_TRUNCATE : 0);
	const struct landlock_ruleset_attr attr = {
		.handled_access_fs = write | (is_client ? LANDLOCK_ACCESS_FS_READ_FILE : 0)};
	_cleanup_close_ int rules = -1;
	int r = 0;

	if (version < 0)
		return 0;
	rules = (int)syscall(SYS_landlock_create_ruleset, &attr, sizeof(attr), 0);
	if (rules < 0)
		return -errno;
	for (size_t i = 0; i < n && !r; i++)
		if (directories[i])
			r = permit_writing(rules, directories[i], write);
	for (size_t i = 0; i < ARRAY_SIZE(system_dirs) && is_client && !r; i++)
		r = permit(rules, system_dirs[i], LANDLOCK_ACCESS_FS_READ_FILE);
	if (is_client && !r)
		r = permit_resolv_conf(rules);
	return !r && syscall(SYS_landlock_restrict_self, rules, 0) < 0 ? -errno : r;
}

/* EINVAL: the kernel has no seccomp. Go on without it. */
static int add_filter(struct sock_filter *code, size_t n)
{
	const struct sock_fprog program = {.len = (unsigned short)n, .filter = code};

	return ARCH && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) < 0 && errno != EINVAL
		       ? -errno
		       : 0;
}

int sandbox__enter(const char *const directories[], size_t n)
{
	int r = privilege__drop(geteuid() == 0 ? CAP_BIT(CAP_DAC_OVERRIDE) : 0);

	r = r ? r : restrict_files(directories, n, false);
	r = r ? r : add_filter(no_network, ARRAY_SIZE(no_network));
	return r ? r : add_filter(filter, ARRAY_SIZE(filter));
}

/*
 * Become the user "nobody", because root still owns root's files when it has no capabilities. The
 * parent must still be able to kill this process, also by its own death (PR_SET_PDEATHSIG). For a
 * process of another user, this needs CAP_KILL.
 */
static int become_nobody(void)
{
	if (geteuid() != 0 ||
	    privilege__missing(CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID) | CAP_BIT(CAP_KILL)))
		return 0;
	return setgroups(0, NULL) < 0 || setresgid(NOBODY, NOBODY, NOBODY) < 0 ||
			       setresuid(NOBODY, NOBODY, NOBODY) < 0
		       ? -errno
		       : 0;
}

int sandbox__enter_client(void)
{
	int r = privilege__drop(CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID) | CAP_BIT(CAP_KILL));

	/*
	 * libpq makes no TLS connection if it is not allowed to read the home directory, where it
	 * looks for certificates. If there is no home directory, it does.
	 */
	setenv("HOME", "/nonexistent", 1);
	r = r ? r : become_nobody();
	r = r ? r : privilege__drop(0);
	/* The change of the user has opened the memory to other processes again. */
	privilege__set_undumpable();
	r = r ? r : restrict_files(NULL, 0, true);
	r = r ? r : add_filter(no_process, ARRAY_SIZE(no_process));
	return r ? r : add_filter(filter, ARRAY_SIZE(filter));
}
