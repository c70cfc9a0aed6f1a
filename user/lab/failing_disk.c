// SPDX-License-Identifier: GPL-2.0-only
#include "lab/failing_disk.h"

#include "lab/init.h"
#include "lib/os/process.h"

#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#if defined(__x86_64__)
#define ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCH AUDIT_ARCH_AARCH64
#endif

#define LOAD(member) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member))
#define NOTIFY_ON(call)                                  \
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), \
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

/* 32-bit programs have other numbers for system calls, so all their calls are allowed. */
static struct sock_filter filter[] = {
	LOAD(arch),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCH, 1, 0),
	BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	LOAD(nr),
	NOTIFY_ON(SYS_fsync),
	NOTIFY_ON(SYS_fdatasync),
	NOTIFY_ON(SYS_msync),
	NOTIFY_ON(SYS_sync_file_range),
	NOTIFY_ON(SYS_syncfs),
	BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
};

/*
 * Runs until the last filtered process has exited. A call that a signal interrupts is notified
 * again.
 */
static void supervise(int listener, struct disk_page *page)
{
	struct pollfd p = {.fd = listener, .events = POLLIN};

	while (poll(&p, 1, -1) < 0 || !(p.revents & POLLHUP)) {
		struct seccomp_notif call = {0};
		struct seccomp_notif_resp response = {0};

		if (!(p.revents & POLLIN) || ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call))
			continue;
		response.id = call.id;
		if (__atomic_load_n(&page->failing, __ATOMIC_RELAXED))
			response.error = -EIO;
		else
			response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
		if (!ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) && response.error)
			__atomic_fetch_add(&page->failed, 1, __ATOMIC_RELAXED);
	}
}

static _Noreturn void supervisor_main(int sock, int file)
{
	struct disk_page *page =
		mmap(NULL, sizeof(*page), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	int fds[INIT_FDS];

	if (page != MAP_FAILED && init__receive(sock, fds) > 0)
		supervise(fds[0], page);
	_exit(0);
}

bool failing_disk__attach(int page)
{
	struct sock_fprog program = {.len = sizeof(filter) / sizeof(*filter), .filter = filter};
	struct init_request empty = {0};
	int sock[2], listener, r = -1;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sock))
		return false;
	/*
	 * The supervisor is a child of the init, because the command does not expect one. It must
	 * outlive signals to the command, and keep none of its files open: others wait for their
	 * EOF.
	 */
	pid = process__fork(&(struct fork_options){
		.flags = FORK_RAW_CLONE | FORK_BLOCK_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS,
		.clone_flags = CLONE_PARENT,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = (const int[]){sock[1], page},
		.n_keep_fds = 2,
	});
	if (!pid)
		supervisor_main(sock[1], page);
	close(sock[1]);
	listener = pid < 0 ? -1
			   : (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
					  SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
	if (listener >= 0)
		r = init__send(sock[0], &empty, sizeof(empty),
			       (const int[INIT_FDS]){listener, listener, listener, listener});
	close(sock[0]);
	close(listener);
	return !r;
}
