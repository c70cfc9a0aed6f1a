// SPDX-License-Identifier: GPL-2.0-only
/* test_owner_sockets.c: the owners of created, accepted and short-lived sockets. */
#include "owner_rig.h"

#include <sys/socket.h>
#include <sys/wait.h>

enum { CONNECTIONS = 10000, CONNECTIONS_PER_SET = 500, CHILDREN = 200 };

static void test_created(void **state)
{
	static const int kinds[][2] = {{AF_INET, SOCK_STREAM},
				       {AF_INET, SOCK_DGRAM},
				       {AF_INET, SOCK_RAW},
				       {AF_INET6, SOCK_STREAM},
				       {AF_INET6, SOCK_DGRAM}};
	_rig_ struct rig rig = rig__open(0);
	struct chaos_socket s;
	int fd;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		fd = socket(kinds[i][0], kinds[i][1] | SOCK_CLOEXEC,
			    kinds[i][1] == SOCK_RAW ? IPPROTO_ICMP : 0);
		assert_true(fd >= 0);
		assert_true(rig__socket(&rig, fd, &s));
		assert_int_equal(s.tgid, getpid());
		assert_int_equal(s.epoch, 0);
		close(fd);
	}
	fd = socket__make(AF_UNIX, SOCK_STREAM);
	assert_false(rig__socket(&rig, fd, &s));
	close(fd);
}

static bool creates_own_socket(const struct rig *rig)
{
	/* A socket that a child creates does not belong to the parent. */
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	return rig__tgid(rig, fd) == getpid();
}

static void test_accepted(void **state)
{
	/* The listener's and the client's family: IPv4, IPv6, and IPv4 to an IPv6 socket. */
	static const struct {
		int family, from_family;
		const char *at, *to;
	} ways[] = {{AF_INET, AF_INET, "127.0.0.1", "127.0.0.1"},
		    {AF_INET6, AF_INET6, "::1", "::1"},
		    {AF_INET6, AF_INET, "::", "127.0.0.1"},
		    {AF_INET6, AF_INET6, "::", "::ffff:127.0.0.1"}};
	_rig_ struct rig rig = rig__open(0);
	const struct owner_process self = {.pid = getpid(), .owner = 4};

	(void)state;
	rig__set(&rig, &self, 1);
	in_child(creates_own_socket, &rig);
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
		uint16_t port;
		int listener = socket__listen(ways[i].family, ways[i].at, &port);
		int client = socket__connect(ways[i].from_family, ways[i].to, port);
		int accepted = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

		assert_true(accepted >= 0);
		assert_int_equal(rig__owner(&rig, listener), 4);
		assert_int_equal(rig__owner(&rig, client), 4);
		assert_int_equal(rig__owner(&rig, accepted), 4);
		assert_int_equal(rig__tgid(&rig, accepted), getpid());
		close(accepted);
		close(client);
		close(listener);
	}
}

/* A listener that another process created belongs to that process, as do its accepted sockets. */
static void test_accepted_elsewhere(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	uint16_t port;
	int listener = socket__listen(AF_INET, "127.0.0.1", &port), client, accepted, status;
	pid_t pid = fork();

	(void)state;
	assert_true(pid >= 0);
	if (!pid) {
		accepted = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
		_exit(rig__tgid(&rig, accepted) == getppid() ? 0 : 1);
	}
	client = socket__connect(AF_INET, "127.0.0.1", port);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	close(client);
	close(listener);
}

static void short_connections(const struct rig *rig, uint16_t port, int listener)
{
	const struct owner_process self = {.pid = getpid(), .owner = 1, .inherited_owner = 1};
	int unowned = 0;

	for (int i = 0; i < CONNECTIONS; i++) {
		int client, accepted;

		if (i % CONNECTIONS_PER_SET == 0)
			rig__set(rig, &self, 1);
		client = socket__connect(AF_INET, "127.0.0.1", port);
		accepted = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
		assert_true(accepted >= 0);
		unowned += rig__owner(rig, client) != 1;
		unowned += rig__owner(rig, accepted) != 1;
		socket__reset(client);
		close(accepted);
	}
	assert_int_equal(unowned, 0);
}

static bool new_socket_has_owner(const struct rig *rig)
{
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	return rig__owner(rig, fd) == 1;
}

static void test_short_lived(void **state)
{
	_rig_ struct rig rig = rig__open(0);
	uint16_t port;
	int listener = socket__listen(AF_INET, "127.0.0.1", &port);

	(void)state;
	short_connections(&rig, port, listener);
	close(listener);
	for (int i = 0; i < CHILDREN; i++)
		in_child(new_socket_has_owner, &rig);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_created),
		bpf_test(test_accepted),
		bpf_test(test_accepted_elsewhere),
		bpf_test(test_short_lived),
	};

	return rig__main("owner_sockets", tests, sizeof(tests) / sizeof(tests[0]));
}
