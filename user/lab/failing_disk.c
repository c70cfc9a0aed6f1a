// SPDX-License-Identifier: GPL-2.0-only
#include "lab/failing_disk.h"

#include "lab/init.h"
#include "lib/clock.h"
#include "lib/os/process.h"

#include <errno.h>
#include <fcntl.h>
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

#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

/* Further calls wait in the kernel until a slot is free, and so take longer. */
#define DELAYED_MAX 4096
/* The interval at which delayed calls are checked for the end of the fault. */
#define RECHECK_NS (10 * NS_PER_MS)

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

/* The calls that wait for a slow disk, as a ring in the order of their arrival. */
struct delayed_calls {
	struct {
		uint64_t id;
		int64_t received_ns;
	} v[DELAYED_MAX];
	size_t first, n;
};

/* Each supervisor is a process of its own, for one command. */
static uint64_t own_bit;

static void respond(int listener, struct disk_page *page, uint64_t id)
{
	struct seccomp_notif_resp response = {.id = id};

	if (__atomic_load_n(&page->failing, __ATOMIC_RELAXED))
		response.error = -EIO;
	else
		response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
	if (response.error)
		__atomic_fetch_or(&page->failed_in, own_bit, __ATOMIC_RELAXED);
	if (!ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) && response.error)
		__atomic_fetch_add(&page->failed, 1, __ATOMIC_RELAXED);
}

/* A call that only starts the writeback, as PostgreSQL makes many, does not wait for the disk. */
static bool waits_for_disk(const struct seccomp_data *call)
{
	if (call->nr == SYS_msync)
		return call->args[2] & MS_SYNC;
	if (call->nr == SYS_sync_file_range)
		return call->args[3] & (SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER);
	return true;
}

static void receive_call(int listener, struct disk_page *page, struct delayed_calls *queue)
{
	const size_t last = (queue->first + queue->n) % DELAYED_MAX;
	struct seccomp_notif call = {0};

	if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call))
		return;
	if (!__atomic_load_n(&page->latency_ns, __ATOMIC_RELAXED) || !waits_for_disk(&call.data)) {
		respond(listener, page, call.id);
		return;
	}
	queue->v[last].id = call.id;
	queue->v[last].received_ns = clock__now();
	queue->n++;
	__atomic_fetch_add(&page->delayed, 1, __ATOMIC_RELAXED);
}

/* Releases the calls that are due. Returns the time until the next check in ns, or -1 for none. */
static int64_t release_calls(int listener, struct disk_page *page, struct delayed_calls *queue)
{
	for (; queue->n; queue->n--, queue->first = (queue->first + 1) % DELAYED_MAX) {
		const int64_t left = queue->v[queue->first].received_ns - clock__now() +
				     __atomic_load_n(&page->latency_ns, __ATOMIC_RELAXED);

		if (left > 0)
			return left < RECHECK_NS ? left : RECHECK_NS;
		respond(listener, page, queue->v[queue->first].id);
	}
	return -1;
}

/* Runs until the last filtered process has exited. */
static void supervise(int listener, struct disk_page *page)
{
	static struct delayed_calls queue;
	struct pollfd p = {.fd = listener};

	while (!(p.revents & POLLHUP)) {
		const int64_t wait_ns = release_calls(listener, page, &queue);
		const struct timespec timeout = {.tv_nsec = wait_ns};

		p.events = queue.n < DELAYED_MAX ? POLLIN : 0;
		if (ppoll(&p, 1, wait_ns < 0 ? NULL : &timeout, NULL) > 0 && p.revents & POLLIN)
			receive_call(listener, page, &queue);
	}
}

/*
 * A signal does not interrupt the wait for a real disk. It does interrupt a call that the
 * supervisor has not received yet, and before Linux 5.19 also a delayed one. That call then fails
 * with EINTR or is restarted.
 */
static int install_filter(void)
{
	struct sock_fprog program = {.len = sizeof(filter) / sizeof(*filter), .filter = filter};
	long fd = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
			  SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV,
			  &program);

	if (fd < 0 && errno == EINVAL)
		fd = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER,
			     &program);
	return (int)fd;
}

[[noreturn]] static void supervisor_main(int sock, int file)
{
	struct disk_page *page =
		mmap(NULL, sizeof(*page), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	int fds[INIT_FDS];

	if (page != MAP_FAILED && init__receive(sock, fds) > 0)
		supervise(fds[0], page);
	_exit(0);
}

bool failing_disk__attach(int page, uint64_t user_bit)
{
	struct init_request empty = {0};
	int sock[2], listener, r = -1;
	pid_t pid;

	own_bit = user_bit;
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
	listener = pid < 0 ? -1 : install_filter();
	if (listener >= 0)
		r = init__send(sock[0], &empty, sizeof(empty),
			       (const int[INIT_FDS]){listener, listener, listener, listener});
	close(sock[0]);
	close(listener);
	return !r;
}
