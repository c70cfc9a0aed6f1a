// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes netlink messages: dumps of links, addresses, qdiscs, filters and sockets, and proc
 * connector events. The kernel never sends malformed ones, but root in a container can send to our
 * port from inside its namespace.
 */
#include "lib/os/netns.h"
#include "inject/datapath/attach/tc.h"
#include "inject/discover/network.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"
#include "lib/os/rtnl.h"
#include "systems/parsers.h"
#include "fuzz.h"

#include <libmnl/libmnl.h>
#include <sys/socket.h>

static void run(const void *buf, size_t size, mnl_cb_t cb, void *data)
{
	/* Any sequence number, any port. */
	netlink__run(buf, size, 0, 0, cb, data);
}

static void try_scan(const void *buf, size_t size)
{
	struct netns_scan s = {0};

	run(buf, size, netns_scan__on_link, &s);
	run(buf, size, netns_scan__on_addr, &s);
	for (size_t i = 0; i < s.n_links; i++)
		MUST(memchr(s.links[i].name, 0, sizeof(s.links[i].name)) &&
		     memchr(s.links[i].kind, 0, sizeof(s.links[i].kind)));
	for (size_t i = 0; i < s.n_addrs; i++)
		MUST(s.addrs[i].family == AF_INET || s.addrs[i].family == AF_INET6);
	netns_scan__reset(&s);
}

static void try_tc(const void *buf, size_t size)
{
	struct tc_clsacts clsacts = {0};
	struct tc_filters filters = {0};

	run(buf, size, tc_filters__on_message, &filters);
	run(buf, size, tc_clsacts__on_message, &clsacts);
	for (size_t i = 0; i < filters.n; i++)
		MUST(memchr(filters.v[i].kind, 0, sizeof(filters.v[i].kind)));
	tc_filters__reset(&filters);
	free(clsacts.v);
}

static void try_sockets(const void *buf, size_t size)
{
	struct discover_netns n = {0};
	struct socket_dump l = {.netns = &n, .proto = DISCOVER_TCP};

	run(buf, size, socket_dump__add, &l);
	l.proto = DISCOVER_UDP;
	run(buf, size, socket_dump__add, &l);
	for (size_t i = 0; i < n.n_sockets; i++)
		MUST(n.sockets[i].inode);
	free(n.sockets);
}

static void try_others(const void *buf, size_t size)
{
	struct vrrp_address vip = {.family = AF_INET, .addr = {10, 99, 0, 100}};
	struct rtnl_queues queues = {0};

	run(buf, size, rtnl__on_queue, &queues);
	run(buf, size, vrrp__on_address, &vip);
	vip.family = AF_INET6;
	run(buf, size, vrrp__on_address, &vip);
}

static void try_connector(const void *buf, size_t size)
{
	struct changes c = {0};

	changes__add(&c, buf, size);
	MUST(c.n_processes <= 1);
	changes__reset(&c);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	void *buf = fuzz__bytes(data, size);

	try_scan(buf, size);
	try_tc(buf, size);
	try_sockets(buf, size);
	try_others(buf, size);
	try_connector(buf, size);
	free(buf);
	return 0;
}
