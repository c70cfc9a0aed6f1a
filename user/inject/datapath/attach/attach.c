// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/attach.h"

#include "inject/datapath/bpf_log.h"
#include "lib/abi.h"
#include "lib/os/netns.h"
#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <limits.h>
#include <net/if.h>

/* From linux/bpf.h of Linux 6.6. The headers that we build with may be older. */
enum {
	ATTACH_TCX_INGRESS = 46,
	ATTACH_TCX_EGRESS = 47,
	ATTACH_F_BEFORE = 1 << 3, /* without a relative program: before all others */
};

static int link_create(int prog_fd, int ifindex, int direction, __u32 where)
{
	LIBBPF_OPTS(bpf_link_create_opts, opts, .flags = where);

	return bpf_link_create(prog_fd, ifindex,
			       (enum bpf_attach_type)(direction == CHAOS_INGRESS
							      ? ATTACH_TCX_INGRESS
							      : ATTACH_TCX_EGRESS),
			       &opts);
}

bool attach__has_tcx(int prog_fd)
{
	/* A kernel with tcx fails to find the device. Other kernels reject the attach type. */
	int fd = link_create(prog_fd, INT_MAX, CHAOS_INGRESS, ATTACH_F_BEFORE);

	safe_close(fd);
	return fd >= 0 || fd == -ENODEV;
}

static int open_tcx(struct attach *a, const char *ifname, const struct attach_progs *progs,
		    struct error *err)
{
	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		int fd;

		if (progs->fd[d] < 0)
			continue;
		fd = link_create(progs->fd[d], a->ifindex, d, ATTACH_F_BEFORE);
		if (fd < 0)
			return err__set(err, fd, "%s: cannot attach with tcx: %m", ifname);
		a->link_fd[d] = fd;
	}
	return 0;
}

static int open_clsact(struct attach *a, const char *ifname, const struct attach_progs *progs,
		       struct error *err)
{
	int r = tc__ensure_clsact(a->ifindex, ifname, err);

	if (r)
		return r;
	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		if (progs->fd[d] < 0)
			continue;
		r = tc__attach(a->ifindex, d, progs->fd[d], &a->filter[d]);
		if (r)
			return err__set(err, r, "%s: cannot add a filter: %m%s%s", ifname,
					*bpf_log__tail() ? ": " : "", bpf_log__tail());
	}
	return 0;
}

/* The caller has entered the namespace of the device. */
static void detach(struct attach *a)
{
	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		a->link_fd[d] = safe_close(a->link_fd[d]);
		if (!a->tcx && a->filter[d].handle)
			tc__detach(a->ifindex, d, &a->filter[d]);
	}
	if (!a->tcx)
		tc__drop_empty_clsact(a->ifindex);
}

int attach__open(int netns_fd, int ifindex, const char *ifname, const struct attach_progs *progs,
		 bool tcx, struct attach *ret, struct error *err)
{
	struct attach a = {.tcx = tcx, .ifindex = ifindex, .link_fd = {-1, -1}};
	_cleanup_(netns__leave) int old = -1;
	int r = netns__enter(netns_fd, &old);

	if (r)
		return err__set(err, r, "cannot enter the namespace of %s: %m", ifname);
	r = tcx ? open_tcx(&a, ifname, progs, err) : open_clsact(&a, ifname, progs, err);
	if (r) {
		detach(&a);
		return r;
	}
	*ret = a;
	return 0;
}

static bool link_is_detached(int link_fd)
{
	/* This is struct bpf_link_info of a tcx link, which older headers lack. */
	struct {
		__u32 type, id, prog_id, pad, ifindex, attach_type;
	} info = {0};
	__u32 len = sizeof(info);

	return link_fd >= 0 && !bpf_obj_get_info_by_fd(link_fd, &info, &len) && !info.ifindex;
}

bool attach__was_removed(int netns_fd, const struct attach *a)
{
	_cleanup_(netns__leave) int old = -1;
	char name[IF_NAMESIZE];

	if (a->tcx && !link_is_detached(a->link_fd[CHAOS_INGRESS]) &&
	    !link_is_detached(a->link_fd[CHAOS_EGRESS]))
		return false;
	if (netns__enter(netns_fd, &old))
		return false;
	if (!a->tcx && !tc__is_missing(a->ifindex, CHAOS_INGRESS, &a->filter[CHAOS_INGRESS]) &&
	    !tc__is_missing(a->ifindex, CHAOS_EGRESS, &a->filter[CHAOS_EGRESS]))
		return false;
	/* The kernel unlists a device before it removes the hooks, so this check comes last. */
	return if_indextoname((unsigned int)a->ifindex, name);
}

void attach__close(int netns_fd, struct attach *a)
{
	_cleanup_(netns__leave) int old = -1;

	/* A link can be closed from any namespace. */
	if (a->tcx || netns__enter(netns_fd, &old) == 0)
		detach(a);
}
