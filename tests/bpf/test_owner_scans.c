// SPDX-License-Identifier: GPL-2.0-only
/* test_owner_scans.c: scans find the owners of sockets that predate the run or were passed on. */
#include "owner_rig.h"

#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>

enum { N_SCANS = 200 };

/* The iterators visit only bound sockets. The others get their owner with their first packet. */
static int socket__bound(int family, int type)
{
	struct sockaddr_in6 any = {.sin6_family = (sa_family_t)family};
	int fd = socket__make(family, type);

	assert_int_equal(bind(fd, (void *)&any,
			      family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(any)),
			 0);
	if (type == SOCK_STREAM)
		assert_int_equal(listen(fd, 1), 0);
	return fd;
}

static void sockets_from_before(int how)
{
	const struct owner_process self = {.pid = getpid(), .owner = 6};
	const struct owner_process other = {.pid = getpid(), .owner = 8};
	int fds[4] = {socket__bound(AF_INET, SOCK_STREAM), socket__bound(AF_INET, SOCK_DGRAM),
		      socket__bound(AF_INET6, SOCK_STREAM), socket__bound(AF_INET6, SOCK_DGRAM)};
	int local = socket__make(AF_UNIX, SOCK_STREAM);
	_rig_ struct rig rig = rig__open(how);
	struct chaos_socket s;

	for (int i = 0; i < 4; i++)
		assert_false(rig__socket(&rig, fds[i], &s));
	rig__set(&rig, &self, 1);
	for (int i = 0; i < 4; i++) {
		assert_int_equal(rig__owner(&rig, fds[i]), 6);
		assert_int_equal(rig__tgid(&rig, fds[i]), getpid());
	}
	/* A scan updates the sockets, so their process may exit before they send anything. */
	rig__set(&rig, &other, 1);
	for (int i = 0; i < 4; i++) {
		assert_true(rig__socket(&rig, fds[i], &s));
		if (kernel_has_scan && how != BY_PIDFD) {
			assert_int_equal(s.epoch, rig.control->owners_epoch);
			assert_int_equal(s.owner, 8);
		}
		assert_int_equal(rig__owner(&rig, fds[i]), 8);
		close(fds[i]);
	}
	assert_false(rig__socket(&rig, local, &s));
	close(local);
}

static void test_before(void **state)
{
	(void)state;
	sockets_from_before(BY_PIDFD);
	sockets_from_before(0);
}

static void passed_on(int how)
{
	_rig_ struct rig rig = rig__open(how);
	int fd = socket__bound(AF_INET, SOCK_STREAM);
	struct rig_child child = child__start();
	const struct owner_process self = {.pid = getpid(), .owner = 1};
	const struct owner_process both[] = {{.pid = child.pid, .owner = 2}, self};
	pid_t first = getpid() < child.pid ? getpid() : child.pid;

	rig__set(&rig, both, 1);
	assert_int_equal(rig__owner(&rig, fd), CHAOS_OWNER_NONE);
	child__send_fd(&child, fd);
	/* A process with an owner beats one without, regardless of PIDs. */
	rig__scan(&rig);
	assert_int_equal(rig__owner(&rig, fd), 2);
	rig__scan(&rig);
	assert_int_equal(rig__tgid(&rig, fd), child.pid);
	/* Among processes with owners, the lower PID wins. */
	rig__set(&rig, both, 2);
	assert_int_equal(rig__tgid(&rig, fd), first);
	rig__scan(&rig);
	assert_int_equal(rig__tgid(&rig, fd), first);
	rig__set(&rig, &self, 1);
	assert_int_equal(rig__owner(&rig, fd), 1);
	rig__set(&rig, both, 1);
	assert_int_equal(rig__owner(&rig, fd), 2);
	/* Its process closes it but keeps running. */
	child__close_fds(&child);
	rig__scan(&rig);
	if (kernel_has_scan && how != BY_PIDFD) {
		assert_int_equal(rig__tgid(&rig, fd), getpid());
		assert_int_equal(rig__owner(&rig, fd), CHAOS_OWNER_NONE);
	}
	child__terminate(&child);
	close(fd);
}

static void test_passed(void **state)
{
	(void)state;
	passed_on(BY_PIDFD);
	passed_on(0);
}

static void shared_with_passive(int how)
{
	_rig_ struct rig rig = rig__open(how);
	struct rig_child a = child__start(), b = child__start();
	_cleanup_close_ int fd = socket__bound(AF_INET, SOCK_STREAM);
	const struct owner_process owners[] = {
		{.pid = a.pid < b.pid ? a.pid : b.pid, .owner = CHAOS_OWNER_PASSIVE | 1},
		{.pid = a.pid < b.pid ? b.pid : a.pid, .owner = 3},
	};

	child__send_fd(&a, fd);
	child__send_fd(&b, fd);
	rig__set(&rig, owners, 2);
	assert_int_equal(rig__owner(&rig, fd), 3);
	child__terminate(&b);
	child__terminate(&a);
}

/* A process that is only recorded does not take a shared socket away from a fault. */
static void test_passive(void **state)
{
	(void)state;
	shared_with_passive(BY_PIDFD);
	shared_with_passive(0);
}

struct owner_watch {
	const struct rig *rig;
	int fd;
	uint32_t owner;
	bool stop;
	unsigned int polls, wrong_owner;
};

static void *watch(void *arg)
{
	struct owner_watch *w = arg;

	while (!__atomic_load_n(&w->stop, __ATOMIC_ACQUIRE)) {
		__atomic_add_fetch(&w->polls, 1, __ATOMIC_RELEASE);
		w->wrong_owner += rig__owner(w->rig, w->fd) != w->owner;
	}
	return NULL;
}

/* A socket shared with an ownerless process of lower PID does not lose its owner during a scan. */
static void test_steady(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	struct rig_child a = child__start(), b = child__start();
	struct owner_watch w = {.rig = &rig, .fd = socket__bound(AF_INET, SOCK_STREAM)};
	const struct rig_child *last = a.pid > b.pid ? &a : &b;
	const struct owner_process owner = {.pid = last->pid, .owner = 3};
	pthread_t thread;

	(void)state;
	child__send_fd(&a, w.fd);
	child__send_fd(&b, w.fd);
	rig__set(&rig, &owner, 1);
	w.owner = 3;
	assert_int_equal(rig__owner(&rig, w.fd), 3);
	assert_int_equal(pthread_create(&thread, NULL, watch, &w), 0);
	while (!__atomic_load_n(&w.polls, __ATOMIC_ACQUIRE))
		sched_yield();
	for (int i = 0; i < N_SCANS; i++)
		rig__scan(&rig);
	__atomic_store_n(&w.stop, true, __ATOMIC_RELEASE);
	pthread_join(thread, NULL);
	print_message("# %u polls of the socket, %u of them with another owner\n", w.polls,
		      w.wrong_owner);
	assert_int_equal(w.wrong_owner, 0);
	child__terminate(&a);
	child__terminate(&b);
	close(w.fd);
}

/* The timer requests a scan, and a scan rearms it. */
static void test_due(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	struct pollfd due = {.fd = owners__event_fd(rig.o), .events = POLLIN};

	(void)state;
	assert_int_equal(poll(&due, 1, -1), 1);
	rig__scan(&rig);
	assert_int_equal(poll(&due, 1, 0), 0);
	assert_int_equal(poll(&due, 1, -1), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_before), bpf_test(test_passed), bpf_test(test_passive),
		bpf_test(test_steady), bpf_test(test_due),
	};

	return rig__main("owner_scans", tests, sizeof(tests) / sizeof(tests[0]));
}
