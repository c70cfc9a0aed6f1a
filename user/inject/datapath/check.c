// SPDX-License-Identifier: GPL-2.0-only
/* check.c: compiles a plan without loading anything. */
#include "inject/datapath/compile/compile.h"
#include "inject/datapath/dataplane.h"
#include "inject/datapath/netns_table.h"

#include "lib/cleanup.h"
#include "lib/file.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <string.h>

static void cleanup_netns_table(struct netns_table *p)
{
	netns_table__close(p);
}

static void cleanup_numbers(struct compile_numbers *n)
{
	compile_numbers__reset(n);
}

/*
 * Returns whether the member may get a namespace later. Networks and hosts have prefixes instead.
 */
static bool awaits_netns(const struct dp_member *m)
{
	return !m->n_instances && !m->n_prefixes;
}

/* The programs compare our deadlines with the kernel's clock, which no namespace shifts. */
int dataplane__check_clock(struct error *err)
{
	_cleanup_free_ char *text = NULL;
	char *rest;
	size_t n;

	if (file__read_at(AT_FDCWD, "/proc/self/timens_offsets", 4096, true, &text, &n))
		return 0;
	/* The first line is "monotonic SECONDS NANOSECONDS". */
	if (!strtoll(text + strcspn(text, " "), &rest, 10) && !strtoll(rest, NULL, 10))
		return 0;
	return err__set(
		err, -EOPNOTSUPP,
		"the monotonic clock of this time namespace has an offset, so faults would act at the wrong time; run chaos outside it, as with `nsenter -t 1 -T`");
}

int dataplane__check(const struct dp_plan *plan, struct error *err)
{
	_cleanup_(cleanup_numbers) struct compile_numbers numbers = {0};
	_cleanup_(cleanup_compiled) struct compiled out = {0};
	_cleanup_(cleanup_netns_table) struct netns_table p = {.epoll_fd = -1};
	_cleanup_free_ struct compile_instance *instances = NULL;
	_cleanup_free_ struct compile_netns *netns = NULL;
	_cleanup_free_ struct netns_scan *scans = NULL;
	_cleanup_free_ struct addr_info *addrs = NULL;
	/* The device that the namespace of a lab node will have. */
	struct link_info link = {.ifindex = 2, .name = "eth0", .kind = "veth", .up = true};
	struct compile_input in = {.plan = plan};
	size_t at = 0;
	int r = dataplane__check_clock(err);

	if (r)
		return r;
	r = netns_table__open(plan, &p, err);
	if (r == -EPERM || r == -EACCES)
		*err = (struct error){0};
	if (r)
		return r == -EPERM || r == -EACCES ? 0 : r;
	instances = xcalloc(p.n_instances + plan->n_members + 1, sizeof(*instances));
	netns = xcalloc(p.n + plan->n_members + 1, sizeof(*netns));
	scans = xcalloc(plan->n_members + 1, sizeof(*scans));
	addrs = xcalloc(plan->n_members + 1, sizeof(*addrs));
	for (; in.n_netns < p.n; in.n_netns++)
		netns[in.n_netns] =
			(struct compile_netns){&p.v[in.n_netns].scan, p.v[in.n_netns].acquired_seq};
	for (uint32_t i = 0; i < plan->n_members; i++) {
		const uint32_t address = htonl(0xc6120000 + i + 1); /* 198.18.0.0/15: RFC 2544 */

		while (at < p.n_instances && p.instances[at].member == i)
			instances[in.n_instances++] = p.instances[at++];
		if (!awaits_netns(&plan->members[i]))
			continue;
		addrs[i] = (struct addr_info){.ifindex = 2, .family = AF_INET, .prefixlen = 15};
		memcpy(addrs[i].addr, &address, sizeof(address));
		scans[i] = (struct netns_scan){&link, 1, &addrs[i], 1, false};
		instances[in.n_instances++] =
			(struct compile_instance){i, (uint32_t)in.n_netns, false, NULL};
		netns[in.n_netns++].scan = &scans[i];
	}
	in.instances = instances;
	in.netns = netns;
	return compile__plan(&in, &numbers, &out, err);
}
