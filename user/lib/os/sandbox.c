// SPDX-License-Identifier: GPL-2.0-only
/*
 * sandbox.c: to find out which system call a new library is denied, run chaos under
 * `strace -f -Z` and look for EPERM and ENOSYS.
 */
#include "lib/os/sandbox.h"

#include "lib/cleanup.h"
#include "lib/os/privilege.h"

#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <linux/landlock.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <sched.h>
#include <seccomp.h>
#include <signal.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>

/* Each is a user and a group. Distributions and systemd assign neither 65529 nor its neighbours. */
enum { NOBODY = 65534, AGENT_ID = 65529 };

/* --- seccomp ---------------------------------------------------------------------------------- */

enum profile {
	READONLY = 1 << 0,
	ANALYSIS = 1 << 1,
	CLIENT = 1 << 2,
	SERVER = 1 << 3,
	AGENT = 1 << 4,
	/* The agent's jobs nest the analysis sandbox in the agent's, which must allow it all. */
	JOBS = ANALYSIS | AGENT,
	NETWORK = CLIENT | AGENT,
	ALL = READONLY | ANALYSIS | CLIENT | SERVER | AGENT,
};

/*
 * Allows the system calls @names, separated by spaces, if all conditions hold. Calls that the
 * architecture does not have are skipped: arm64 has no open() or poll().
 */
struct syscall_rule {
	unsigned int profiles;
	const char *names;
	struct scmp_arg_cmp conditions[3]; /* up to the first without an operator */
};

#define ARG_MASKED(i, mask, value)                 \
	{                                          \
		i, SCMP_CMP_MASKED_EQ, mask, value \
	}
/* For an int, the kernel ignores the upper half of the register. */
#define ARG_INT(i, value) ARG_MASKED(i, UINT32_MAX, value)
#define ARG_NULL(i)                  \
	{                            \
		i, SCMP_CMP_EQ, 0, 0 \
	}
#define ARG_SOCKET_TYPE(type) ARG_MASKED(1, UINT32_MAX & ~(SOCK_CLOEXEC | SOCK_NONBLOCK), type)

/* isatty() uses it since glibc 2.42. The kernel's header with its struct conflicts with glibc's. */
#define IOCTL_TCGETS2 _IOR('T', 0x2a, char[44])
#ifndef PR_SET_VMA
#define PR_SET_VMA 0x53564d41 /* Linux 5.17 */
#endif
#define OPEN_MODIFIES (O_ACCMODE | O_CREAT | O_TRUNC)
#define CLONE_NAMESPACES                                                                           \
	(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS | \
	 CLONE_NEWCGROUP)

static const struct syscall_rule syscall_rules[] = {
	/* What the C library and the sanitizers need in any process. */
	{ALL, "brk mmap munmap mremap mprotect madvise membarrier"},
	{ALL, "exit exit_group futex rseq set_robust_list restart_syscall sched_yield"},
	{ALL, "rt_sigaction rt_sigprocmask rt_sigreturn rt_sigpending rt_sigtimedwait sigaltstack"},
	{ALL, "clock_gettime clock_getres gettimeofday time clock_nanosleep nanosleep pause alarm"},
	{ALL, "getpid getppid gettid getuid geteuid getresuid getgid getegid getresgid getgroups"},
	{ALL, "getrandom getrlimit getrusage times sysinfo uname capget getcpu getpriority"},
	{ALL, "sched_getaffinity sched_getparam sched_getscheduler"},
	{ALL, "sched_get_priority_min sched_get_priority_max"},
	{ALL, "prlimit64", {ARG_INT(0, 0)}},
	{ALL, "prctl", {ARG_INT(0, PR_SET_NAME)}},
	{ALL, "prctl", {ARG_INT(0, PR_GET_NAME)}},
	{ALL, "prctl", {ARG_INT(0, PR_SET_VMA)}},
	{ALL, "prctl", {ARG_INT(0, PR_CAPBSET_READ)}},
	/* The parent-death signal can be armed but not cleared, so nothing outlives the run. */
	{ALL, "prctl", {ARG_INT(0, PR_SET_PDEATHSIG), ARG_INT(1, SIGKILL)}},

	/* File descriptors that are already open. */
	{ALL, "read readv pread64 write writev pwrite64 lseek fsync fdatasync ftruncate fadvise64"},
	{ALL, "close dup dup2 dup3 pipe pipe2 eventfd2 poll ppoll select pselect6"},
	/* Not F_SETOWN or F_SETLEASE: the kernel would signal another process on our behalf. */
	{ALL, "fcntl", {ARG_INT(1, F_GETFD)}},
	{ALL, "fcntl", {ARG_INT(1, F_SETFD)}},
	{ALL, "fcntl", {ARG_INT(1, F_GETFL)}},
	{ALL, "fcntl", {ARG_INT(1, F_SETFL)}},
	{ALL, "fcntl", {ARG_INT(1, F_DUPFD)}},
	{ALL, "fcntl", {ARG_INT(1, F_DUPFD_CLOEXEC)}},
	/* librdkafka shrinks its wakeup pipes. */
	{CLIENT, "fcntl", {ARG_INT(1, F_SETPIPE_SZ)}},
	/* SQLite and gcov lock their files. */
	{READONLY | JOBS, "fcntl", {ARG_INT(1, F_GETLK)}},
	{READONLY | JOBS, "fcntl", {ARG_INT(1, F_SETLK)}},
	{READONLY | JOBS, "fcntl", {ARG_INT(1, F_SETLKW)}},
	/* Not TIOCSTI, which types into the user's terminal, and not FIOSETOWN. */
	{ALL, "ioctl", {ARG_INT(1, TCGETS)}},
	{ALL, "ioctl", {ARG_INT(1, IOCTL_TCGETS2)}},
	{ALL, "ioctl", {ARG_INT(1, TIOCGWINSZ)}},
	{ALL, "ioctl", {ARG_INT(1, FIONREAD)}},
	{ALL, "ioctl", {ARG_INT(1, FIONBIO)}},

	/* Reading files. Landlock decides which. */
	{ALL, "stat lstat fstat newfstatat statx statfs fstatfs access faccessat faccessat2"},
	{ALL, "readlink readlinkat getdents64 getcwd"},
	{READONLY | CLIENT | SERVER, "open", {ARG_MASKED(1, OPEN_MODIFIES, O_RDONLY)}},
	{READONLY | CLIENT | SERVER, "openat", {ARG_MASKED(2, OPEN_MODIFIES, O_RDONLY)}},

	/* Writing files. Landlock decides where. */
	{JOBS, "open openat openat2 creat mkdir mkdirat rmdir unlink unlinkat umask"},
	{JOBS, "rename renameat renameat2 fallocate flock msync sendfile copy_file_range"},
	{JOBS, "memfd_create"},

	/* Guards are evaluated in a child with a lower priority. */
	{JOBS, "clone", {ARG_MASKED(0, CLONE_NAMESPACES, 0)}},
	{JOBS, "fork wait4 waitid"},
	{JOBS, "setpriority", {ARG_INT(0, PRIO_PROCESS), ARG_INT(1, 0)}},

	/*
	 * An inherited socket reaches only its peer: send() is sendto() without an address. A
	 * filter cannot see the address of sendmsg().
	 */
	{JOBS, "sendto", {ARG_NULL(4)}},
	{JOBS, "recvfrom shutdown"},

	/*
	 * The controller is in this sandbox while the report is written, and replaces an analysis
	 * worker that was killed (job__start()). A nested sandbox can only add restrictions.
	 */
	{JOBS, "socketpair", {ARG_INT(0, AF_UNIX), ARG_SOCKET_TYPE(SOCK_STREAM)}},
	{JOBS, "close_range capset seccomp"},
	{JOBS, "landlock_create_ruleset landlock_add_rule landlock_restrict_self"},
	{JOBS, "prctl", {ARG_INT(0, PR_SET_NO_NEW_PRIVS)}},
	{JOBS, "prctl", {ARG_INT(0, PR_SET_SECCOMP)}},

	/*
	 * A server has only TCP sockets and a connected pair, which ignore the address of a
	 * message. With MSG_FASTOPEN, a listening socket that was shut down would connect to it.
	 */
	{SERVER, "accept accept4 shutdown getsockname getsockopt setsockopt recvfrom"},
	{SERVER, "sendto", {ARG_MASKED(3, MSG_FASTOPEN, 0)}},
	{SERVER, "sendmsg", {ARG_MASKED(2, MSG_FASTOPEN, 0)}},
	{SERVER, "epoll_ctl epoll_wait epoll_pwait fork wait4 close_range"},
	{SERVER, "clone", {ARG_MASKED(0, CLONE_NAMESPACES, 0)}},
	{SERVER, "setpriority", {ARG_INT(0, PRIO_PROCESS), ARG_INT(1, 0)}},

	/* It polls the pidfds of the runs. As a user of its own, it can kill only its jobs. */
	{AGENT, "accept accept4 pidfd_open setsid"},
	{AGENT, "kill", {ARG_INT(1, SIGKILL)}},
	/* A trial parse limits its own CPU time. */
	{AGENT, "setitimer"},

	{CLIENT, "clone", {ARG_MASKED(0, CLONE_THREAD | CLONE_NAMESPACES, CLONE_THREAD)}},
	{NETWORK, "epoll_create epoll_create1 epoll_ctl epoll_wait epoll_pwait epoll_pwait2"},
	{NETWORK, "timerfd_create timerfd_settime timerfd_gettime"},
	{NETWORK, "connect bind shutdown getsockname getpeername getsockopt setsockopt"},
	{NETWORK, "sendto sendmsg sendmmsg recvfrom recvmsg recvmmsg"},
	{NETWORK, "socket", {ARG_INT(0, AF_INET), ARG_SOCKET_TYPE(SOCK_STREAM), ARG_INT(2, 0)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET), ARG_SOCKET_TYPE(SOCK_DGRAM), ARG_INT(2, 0)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET), ARG_INT(2, IPPROTO_TCP)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET), ARG_INT(2, IPPROTO_UDP)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET6), ARG_SOCKET_TYPE(SOCK_STREAM), ARG_INT(2, 0)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET6), ARG_SOCKET_TYPE(SOCK_DGRAM), ARG_INT(2, 0)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET6), ARG_INT(2, IPPROTO_TCP)}},
	{NETWORK, "socket", {ARG_INT(0, AF_INET6), ARG_INT(2, IPPROTO_UDP)}},
	/* getaddrinfo() and the VRRP probe list the local addresses. */
	{NETWORK, "socket", {ARG_INT(0, AF_NETLINK), ARG_INT(2, NETLINK_ROUTE)}},
	{NETWORK, "ioctl", {ARG_INT(1, SIOCGIFINDEX)}},
	{NETWORK, "ioctl", {ARG_INT(1, SIOCGIFNAME)}},
	/*
	 * libcurl wakes its threads through a socket pair. A stream pair stays tied to its peer,
	 * whereas a datagram pair could send to any Unix socket. Without socket(AF_UNIX), NSS falls
	 * back from nscd and systemd-resolved to /etc/hosts and DNS.
	 */
	{NETWORK, "socketpair", {ARG_INT(0, AF_UNIX), ARG_SOCKET_TYPE(SOCK_STREAM)}},
};

/*
 * Since Linux 5.1, new system calls have the same number on all architectures. Those that are not
 * allowed fail with ENOSYS instead of EPERM, so that the C library falls back to older ones. It
 * must do so for clone3(), whose flags a filter cannot see.
 */
enum { FIRST_RECENT_SYSCALL = 424, LAST_RECENT_SYSCALL = 511 };

struct syscall_filter {
	enum profile profile;
	scmp_filter_ctx ctx;
	bool allowed[LAST_RECENT_SYSCALL + 1];
};

static void syscall_filter__reset(struct syscall_filter *f)
{
	if (f->ctx)
		seccomp_release(f->ctx);
}

static int syscall_filter__allow(struct syscall_filter *f, const struct syscall_rule *rule)
{
	_cleanup_free_ char *names = xstrdup(rule->names);
	unsigned int n = 0;

	if (!(rule->profiles & f->profile))
		return 0;
	while (n < ARRAY_SIZE(rule->conditions) && rule->conditions[n].op)
		n++;
	for (char *rest = names, *name; (name = strsep(&rest, " "));) {
		int r, nr = seccomp_syscall_resolve_name(name);

		if (nr < 0)
			continue;
		r = seccomp_rule_add_array(f->ctx, SCMP_ACT_ALLOW, nr, n, rule->conditions);
		if (r)
			return r;
		if (nr <= LAST_RECENT_SYSCALL)
			f->allowed[nr] = true;
	}
	return 0;
}

static int syscall_filter__build(struct syscall_filter *f)
{
	/* abort(), raise() and pthread_cancel() signal a thread of the same process. */
	const struct syscall_rule signal_self = {NETWORK, "tgkill", {ARG_INT(0, getpid())}};
	int r;

	/*
	 * A denied call fails instead of killing the process, because libraries probe for optional
	 * features.
	 */
	f->ctx = memory__check(seccomp_init(SCMP_ACT_ERRNO(EPERM)));
	r = seccomp_attr_set(f->ctx, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(EPERM));
	if (r)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(syscall_rules); i++) {
		r = syscall_filter__allow(f, &syscall_rules[i]);
		if (r)
			return r;
	}
	r = syscall_filter__allow(f, &signal_self);
	if (r)
		return r;
	for (int nr = FIRST_RECENT_SYSCALL; nr <= LAST_RECENT_SYSCALL; nr++) {
		if (f->allowed[nr])
			continue;
		r = seccomp_rule_add(f->ctx, SCMP_ACT_ERRNO(ENOSYS), nr, 0);
		if (r)
			return r;
	}
	return 0;
}

static int restrict_syscalls(enum profile profile)
{
	_cleanup_(syscall_filter__reset) struct syscall_filter f = {.profile = profile};
	int r;

	/*
	 * A kernel with seccomp filters returns EFAULT. On other kernels, continue without a
	 * filter.
	 */
	if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL, 0, 0) < 0 && errno == EINVAL)
		return 0;
	r = syscall_filter__build(&f);
	if (r)
		return r;
	return seccomp_load(f.ctx);
}

/* --- Landlock --------------------------------------------------------------------------------- */

/* Linux 6.2; the headers of Debian 12 are older. */
#define FS_TRUNCATE (1ULL << 14)
#define FS_WRITE                                                         \
	(LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR | \
	 LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_CHAR | \
	 LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |     \
	 LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |   \
	 LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_SYM)

static int permit(int ruleset, const char *path, uint64_t access)
{
	_cleanup_close_ int fd = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	const struct landlock_path_beneath_attr beneath = {.allowed_access = access,
							   .parent_fd = fd};

	/* Skip what is not a directory: the code that uses it will report the error. */
	if (fd < 0)
		return 0;
	if (syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &beneath, 0) < 0)
		return -errno;
	return 0;
}

/* Such a file may be replaced, and may be a symbolic link that is pointed elsewhere. */
static int permit_next_to(int ruleset, const char *file)
{
	_cleanup_free_ char *target = realpath(file, NULL);

	return target ? permit(ruleset, dirname(target), LANDLOCK_ACCESS_FS_READ_FILE) : 0;
}

/*
 * A client needs to read libraries loaded with dlopen(), resolver files, certificates and its own
 * /proc entries.
 */
static int permit_system_files(int ruleset)
{
	static const char *const dirs[] = {"/etc", "/usr", "/lib", "/lib64", "/proc",
					   /* SUSE links /etc/ssl to this. */
					   "/var/lib/ca-certificates"};

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		int r = permit(ruleset, dirs[i], LANDLOCK_ACCESS_FS_READ_FILE);

		if (r)
			return r;
	}
	/* systemd-resolved and NetworkManager link it to a file below /run, which they replace. */
	return permit_next_to(ruleset, "/etc/resolv.conf");
}

/* The kubelet rotates a token by pointing a link to a new subdirectory. */
static int permit_credential(int ruleset, const char *file)
{
	_cleanup_free_ char *copy = xstrdup(file);
	const int r = permit(ruleset, dirname(copy), LANDLOCK_ACCESS_FS_READ_FILE);

	if (r)
		return r;
	return permit_next_to(ruleset, file);
}

static int permit_writing(int ruleset, const char *directory, uint64_t access)
{
	_cleanup_free_ char *parent = xasprintf("%s/..", directory);
	int r = permit(ruleset, directory, access);

	if (r)
		return r;
	return permit(ruleset, parent, LANDLOCK_ACCESS_FS_REMOVE_DIR);
}

/* NULL entries are skipped. */
struct sandbox_paths {
	const char *const *directories; /* to write */
	size_t n_directories;
	const char *const *credentials; /* files to read */
	size_t n_credentials;
};

static int permit_paths(int ruleset, enum profile profile, const struct sandbox_paths *p,
			uint64_t access)
{
	int r = profile & NETWORK ? permit_system_files(ruleset) : 0;

	if (r)
		return r;
	/* Not for the agent, which accesses files as root, and so could read the disks. */
	r = profile == CLIENT ? permit(ruleset, "/dev", LANDLOCK_ACCESS_FS_READ_FILE) : 0;
	if (r)
		return r;
	for (size_t i = 0; i < p->n_directories; i++) {
		if (!p->directories[i])
			continue;
		r = profile == AGENT ? permit(ruleset, p->directories[i], access)
				     : permit_writing(ruleset, p->directories[i], access);
		if (r)
			return r;
	}
	for (size_t i = 0; i < p->n_credentials; i++) {
		r = p->credentials[i] ? permit_credential(ruleset, p->credentials[i]) : 0;
		if (r)
			return r;
	}
	return 0;
}

static int restrict_files(enum profile profile, const struct sandbox_paths *paths)
{
	long version =
		syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
	uint64_t write = FS_WRITE | (version >= 3 ? FS_TRUNCATE : 0);
	const struct landlock_ruleset_attr attr = {
		.handled_access_fs =
			write | (profile & NETWORK ? LANDLOCK_ACCESS_FS_READ_FILE : 0)};
	_cleanup_close_ int ruleset = -1;
	int r;

	if (version < 0)
		return 0;
	ruleset = (int)syscall(SYS_landlock_create_ruleset, &attr, sizeof(attr), 0);
	if (ruleset < 0)
		return -errno;
	r = permit_paths(ruleset, profile, paths, attr.handled_access_fs);
	if (r)
		return r;
	return syscall(SYS_landlock_restrict_self, ruleset, 0) < 0 ? -errno : 0;
}

/* --- the sandboxes ---------------------------------------------------------------------------- */

static int enter(enum profile profile, uint64_t capabilities, const struct sandbox_paths *paths)
{
	int r = privilege__drop(capabilities);

	if (r)
		return r;
	r = restrict_files(profile, paths ?: &(struct sandbox_paths){0});
	if (r)
		return r;
	return restrict_syscalls(profile);
}

int sandbox__enter(const char *const directories[], size_t n)
{
	return enter(ANALYSIS, geteuid() == 0 ? CAP_BIT(CAP_DAC_OVERRIDE) : 0,
		     &(struct sandbox_paths){directories, n});
}

int sandbox__enter_readonly(void)
{
	return enter(READONLY, CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_DAC_READ_SEARCH), NULL);
}

int sandbox__enter_server(void)
{
	return enter(SERVER, CAP_BIT(CAP_DAC_READ_SEARCH), NULL);
}

#define CAPS_TO_BECOME_NOBODY (CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID) | CAP_BIT(CAP_KILL))

static bool can_become_nobody(void)
{
	return geteuid() == 0 && !privilege__missing(CAPS_TO_BECOME_NOBODY);
}

static int create_private_file(const char *text)
{
	_cleanup_close_ int fd = memfd_create("pem", MFD_CLOEXEC);
	const ssize_t len = (ssize_t)strlen(text);

	if (fd < 0 || fchmod(fd, S_IRUSR) < 0)
		return -errno;
	return write(fd, text, (size_t)len) == len ? TAKE_FD(fd) : -EIO;
}

/* Changing the filesystem user decides the owner of a new file, and needs no CAP_CHOWN. */
int sandbox__client_file(const char *text)
{
	const uid_t own = (uid_t)setfsuid(can_become_nobody() ? NOBODY : geteuid());
	const int fd = create_private_file(text);

	setfsuid(own);
	return fd;
}

/*
 * Become the user "nobody", because root still owns root's files when it has no capabilities. The
 * parent must still be able to kill this process, also by its own death (PR_SET_PDEATHSIG). For a
 * process of another user, this needs CAP_KILL.
 */
static int become_nobody(void)
{
	int r = privilege__drop(CAPS_TO_BECOME_NOBODY);

	if (r)
		return r;
	if (!can_become_nobody())
		return 0;
	if (setgroups(0, NULL) < 0 || setresgid(NOBODY, NOBODY, NOBODY) < 0 ||
	    setresuid(NOBODY, NOBODY, NOBODY) < 0)
		return -errno;
	return 0;
}

/*
 * A client may call connect() and sendto(), so an inherited Unix datagram socket would reach every
 * other one. A standard stream can be such a socket, if the caller logs to syslog.
 */
static int replace_datagram_stdio(void)
{
	_cleanup_close_ int null = -1;

	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
		int type;
		socklen_t len = sizeof(type);

		if (getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &len) < 0 || type != SOCK_DGRAM)
			continue;
		if (null < 0)
			null = open("/dev/null", O_RDWR | O_CLOEXEC);
		if (dup2(null, fd) < 0)
			return -errno;
	}
	return 0;
}

int sandbox__enter_client(void)
{
	int r = replace_datagram_stdio();

	if (r)
		return r;
	/*
	 * libpq refuses TLS connections if it may not read the home directory, where it looks for
	 * certificates. It accepts a home directory that does not exist.
	 */
	setenv("HOME", "/nonexistent", 1);
	r = become_nobody();
	if (r)
		return r;
	/* Changing the user has reset the dumpable attribute. */
	privilege__set_undumpable();
	return enter(CLIENT, 0, NULL);
}

/*
 * With hostPID, root without capabilities could still kill the kubelet, and write the memory of the
 * pods that run as root. The kernel checks both against the user ID, so the agent switches to
 * AGENT_ID. Only the filesystem user stays root, who owns the token of the service account and the
 * records of the runs.
 */
static int become_agent(void)
{
	if (geteuid() != 0)
		return 0;
	if (prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) < 0 || setgroups(0, NULL) < 0 ||
	    setresgid(AGENT_ID, AGENT_ID, AGENT_ID) < 0 ||
	    setresuid(AGENT_ID, AGENT_ID, AGENT_ID) < 0 || privilege__restore())
		return -errno;
	setfsuid(0);
	privilege__set_undumpable();
	return setfsuid((uid_t)-1) == 0 ? 0 : -EPERM;
}

int sandbox__enter_agent(const char *directory, const char *const files[], size_t n)
{
	int r = replace_datagram_stdio();

	if (r)
		return r;
	r = become_agent();
	if (r)
		return r;
	return enter(AGENT, 0, &(struct sandbox_paths){&directory, 1, files, n});
}
