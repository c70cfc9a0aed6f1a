// SPDX-License-Identifier: GPL-2.0-only
/* test_port_owners.c: an endpoint that is a process has its own ports, and no others. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/cleanup.h"
#include "observe/traffic/port_owners.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/stat.h>

static const char *server_of(struct port_owners *o, const char *client, uint16_t port,
			     uint32_t responses)
{
	const struct chaos_bin bin = {.packets = 1, .reply_data_packets = responses};
	struct dp_bins b = {client, "other", port, IPPROTO_TCP, &bin, 1};

	return port_owners__resolve(o, &b) ? b.server : "not recorded";
}

static const char *name_of(struct port_owners *o, struct tcp_listener *l, int64_t now)
{
	port_owners__name(o, l, now);
	return l->name;
}

static void a_process_in_a_shared_namespace(void **state)
{
	_cleanup_close_ int netns = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	_cleanup_close_ int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct dp_instance here = {.netns_fd = netns, .by_socket = true};
	struct dp_process self = {.pid = getpid()};
	struct dp_member members[] = {
		{.name = (char *)"web", .instances = &here, .n_instances = 1},
		{.name = (char *)"db", .instances = &here, .n_instances = 1, .processes = &self},
	};
	struct dp_plan plan = {.members = members, .n_members = 2, .by_socket = true};
	struct tcp_listener own = {.node = "web", .port = 5432}, foreign;
	struct port_owners *o = port_owners__new(&plan);
	struct stat st;

	(void)state;
	assert_int_equal(netns__id(netns, &own.netns), 0);
	assert_int_equal(fstat(fd, &st), 0);
	own.inode = (uint32_t)st.st_ino;
	foreign = (struct tcp_listener){.node = "web", .netns = own.netns, .port = 22, .inode = 1};

	/* The selection finds the process after it has begun to listen. */
	assert_null(name_of(o, &own, 0));
	members[1].n_processes = 1;
	plan.as_of_ns++;
	assert_string_equal(name_of(o, &own, 1), "db");
	assert_null(name_of(o, &foreign, 1));

	assert_string_equal(server_of(o, "web", 5432, 0), "db");
	assert_string_equal(server_of(o, "other", 5432, 0), "db");
	assert_string_equal(server_of(o, "web", 22, 0), "other");
	assert_string_equal(server_of(o, "other", 22, 0), "not recorded");
	/* A server on another host has the same port. */
	assert_string_equal(server_of(o, "web", 5432, 1), "other");
	assert_string_equal(server_of(o, "web", 5432, 0), "other");
	port_owners__free(o);

	here.by_socket = false;
	foreign.searched = false;
	o = port_owners__new(&plan);
	assert_string_equal(name_of(o, &foreign, 0), "web");
	assert_string_equal(server_of(o, "other", 22, 0), "other");
	port_owners__free(o);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_process_in_a_shared_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
