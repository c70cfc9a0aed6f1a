// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/hooks.h"

#include "inject/datapath/bpf_log.h"
#include "inject/datapath/attach/rcu_expedited.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

struct hooked_device {
	size_t netns; /* index into the netns_table */
	uint32_t number;
	struct chaos_hook hook; /* the value of hooks[number] */
	/* With clsact it stays open, so that clear.c can see that its owner is alive. */
	struct attach_progs dispatcher;
	struct attach at;
};

struct hooks {
	struct hooks_config cfg;
	int programs;		   /* the program array */
	bool *number_used;	   /* per entry of hooks[] */
	struct rcu_expedited *rcu; /* NULL until many devices change at once */
	struct hooked_device *attached;
	struct dp_attachment *devices; /* the public part of each, in the same order */
	size_t n_attached;
};

int hooks__open(const struct hooks_config *config, struct hooks **ret, struct error *err)
{
	int programs = dispatcher__open_array(config->progs);
	struct hooks *hooks;

	if (programs < 0)
		return bpf_log__error(err, programs, "create the program array");
	hooks = xmalloc(sizeof(*hooks));
	*hooks = (struct hooks){.cfg = *config, .programs = programs};
	hooks->number_used = xcalloc(config->maps->max_hooks, sizeof(*hooks->number_used));
	*ret = hooks;
	return 0;
}

void hooks__close(struct hooks *hooks)
{
	if (!hooks)
		return;
	dispatcher__close_array(hooks->programs);
	rcu_expedited__close(hooks->rcu);
	free(hooks->number_used);
	free(hooks->attached);
	free(hooks->devices);
	free(hooks);
}

int hooks__program_array(const struct hooks *hooks)
{
	return hooks->programs;
}

const struct dp_attachment *hooks__device(const struct hooks *hooks, size_t netns, int ifindex)
{
	for (size_t i = 0; i < hooks->n_attached; i++)
		if (hooks->attached[i].netns == netns && hooks->devices[i].ifindex == ifindex)
			return &hooks->devices[i];
	return NULL;
}

static void remove_at(struct hooks *hooks, size_t i)
{
	hooks->n_attached--;
	memmove(&hooks->attached[i], &hooks->attached[i + 1],
		(hooks->n_attached - i) * sizeof(*hooks->attached));
	memmove(&hooks->devices[i], &hooks->devices[i + 1],
		(hooks->n_attached - i) * sizeof(*hooks->devices));
}

static struct hooked_device *find(struct hooks *hooks, const struct compiled_hook *h)
{
	for (size_t i = 0; i < hooks->n_attached; i++)
		if (hooks->attached[i].netns == h->netns &&
		    hooks->attached[i].at.ifindex == h->ifindex)
			return &hooks->attached[i];
	return NULL;
}

/* Returns the name of the endpoint that a hook serves. */
static const char *endpoint_of(const struct hooks *hooks, const struct compiled_hook *h)
{
	if (h->hook.ident.endpoint != CHAOS_ENDPOINT_OTHER)
		return hooks->cfg.tables->endpoints[h->hook.ident.endpoint];
	for (size_t i = 0; i < hooks->cfg.netns->n_instances; i++) {
		const struct compile_instance *p = &hooks->cfg.netns->instances[i];

		if (p->netns == h->netns)
			return p->label ?: hooks->cfg.plan->members[p->member].name;
	}
	return "?";
}

static void detach_device(struct hooks *hooks, struct hooked_device *a)
{
	pins__remove_links(hooks->cfg.pins, "hook", &a->at);
	attach__close(hooks->cfg.netns->v[a->netns].fd, &a->at);
	attach_progs__close(&a->dispatcher);
	hooks->number_used[a->number] = false;
}

/* Writes hooks[@number]. */
static int write_hook(struct hooks *hooks, uint32_t number, const struct compiled_hook *h,
		      struct error *err)
{
	int r = bpf_map_update_elem(hooks->cfg.maps->fd[DP_MAP_hooks], &number, &h->hook, BPF_ANY);

	dp_maps__invalidate(hooks->cfg.maps);
	return r ? bpf_log__error(err, r, "write the hook configuration of a device") : 0;
}

static int load_dispatcher(struct hooks *hooks, const struct compiled_hook *h,
			   struct hooked_device *a, struct error *err)
{
	uint32_t n = 0;
	int r;

	while (n < hooks->cfg.maps->max_hooks && hooks->number_used[n])
		n++;
	if (n == hooks->cfg.maps->max_hooks)
		return err__set(
			err, -E2BIG,
			"no capacity for more devices in this run: too much has changed since it started");
	r = write_hook(hooks, n, h, err);
	if (r)
		return r;
	r = dispatcher__load(hooks->programs, n, &a->dispatcher);
	if (r)
		return bpf_log__error(err, r, "load the dispatcher of a device");
	a->number = n;
	a->hook = h->hook;
	return 0;
}

static int attach_dispatcher(struct hooks *hooks, const struct compiled_hook *h,
			     struct hooked_device *a, struct error *err)
{
	int r = load_dispatcher(hooks, h, a, err);

	if (r)
		return r;
	r = attach__open(hooks->cfg.netns->v[h->netns].fd, h->ifindex, h->ifname, &a->dispatcher,
			 hooks->cfg.tcx, &a->at, err);
	if (r || hooks->cfg.tcx)
		attach_progs__close(&a->dispatcher);
	if (r)
		return r;
	pins__add_links(hooks->cfg.pins, "hook", &a->at);
	return 0;
}

static int attach_new(struct hooks *hooks, const struct compiled_hook *h, struct error *err)
{
	size_t n = hooks->n_attached; /* of both arrays */
	struct dp_attachment *device = ARRAY_ADD(hooks->devices, n);
	struct hooked_device *a = ARRAY_ADD(hooks->attached, hooks->n_attached);
	int r;

	a->netns = h->netns;
	r = attach_dispatcher(hooks, h, a, err);
	if (r) {
		hooks->n_attached--;
		return r;
	}
	hooks->number_used[a->number] = true;
	device->endpoint = endpoint_of(hooks, h);
	device->ifindex = h->ifindex;
	memcpy(device->ifname, h->ifname, sizeof(device->ifname));
	return 0;
}

static int ensure_hook(struct hooks *hooks, const struct compiled_hook *h, struct hooked_device *a,
		       struct error *err)
{
	int r = hooks->cfg.line ? delay_line__connect(hooks->cfg.line, h, err) : 0;

	if (r)
		return r;
	if (!a)
		return attach_new(hooks, h, err);
	if (!memcmp(&a->hook, &h->hook, sizeof(a->hook)))
		return 0;
	r = write_hook(hooks, a->number, h, err);
	if (r)
		return r;
	a->hook = h->hook;
	/* The name may have changed, or another instance of the member may now be the first. */
	hooks->devices[a - hooks->attached].endpoint = endpoint_of(hooks, h);
	return 0;
}

/* Detaches the hooks that are not @wanted. */
static void detach_unwanted(struct hooks *hooks, const bool *wanted, struct error *err)
{
	for (size_t i = hooks->n_attached; i-- > 0;) {
		struct hooked_device *a = &hooks->attached[i];

		if (wanted[i])
			continue;
		if (!netns_scan__link(&hooks->cfg.netns->v[a->netns].scan, a->at.ifindex)) {
			struct error gone = {0};

			snprintf(gone.msg, sizeof(gone.msg), "%s of `%s` is gone",
				 hooks->devices[i].ifname, hooks->devices[i].endpoint);
			err__collect(err, &gone);
		}
		detach_device(hooks, a);
		remove_at(hooks, i);
	}
}

/* Descriptor numbers left free for the files that a run opens after attaching. */
#define FD_HEADROOM 512

void hooks__order_fds(struct hooks *hooks)
{
	/* Find the lowest free descriptor. There may be gaps, so links can be above it. */
	int highest = fcntl(hooks->programs, F_DUPFD_CLOEXEC, 0), moved;

	if (highest < 0)
		return;
	close(highest);
	for (size_t i = 0; i < hooks->n_attached; i++)
		for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++)
			if (hooks->attached[i].at.link_fd[d] > highest)
				highest = hooks->attached[i].at.link_fd[d];
	rcu_expedited__raise_fd(hooks->rcu, highest);
	if (highest + FD_HEADROOM / 2 < hooks->programs)
		return;
	moved = fcntl(hooks->programs, F_DUPFD_CLOEXEC, highest + FD_HEADROOM);
	if (moved < 0)
		moved = fcntl(hooks->programs, F_DUPFD_CLOEXEC, highest + 2);
	if (moved < 0)
		return;
	close(hooks->programs);
	hooks->programs = moved;
}

static int sync_devices(struct hooks *hooks, bool initial, struct error *err)
{
	_cleanup_free_ bool *wanted =
		xcalloc(hooks->n_attached + hooks->cfg.tables->n_hooks + 1, sizeof(*wanted));
	int first_error = 0;

	for (size_t i = 0; i < hooks->cfg.tables->n_hooks; i++) {
		struct hooked_device *a =
			hooks->n_attached ? find(hooks, &hooks->cfg.tables->hooks[i]) : NULL;
		size_t at = a ? (size_t)(a - hooks->attached) : hooks->n_attached;
		struct error step_err = {0};
		int r = ensure_hook(hooks, &hooks->cfg.tables->hooks[i], a, &step_err);

		if (initial && hooks->cfg.plan->progress)
			hooks->cfg.plan->progress(hooks->cfg.plan->progress_arg,
						  "devices are ready for faults", i + 1,
						  hooks->cfg.tables->n_hooks);

		/*
		 * -ENODEV means that the device was removed after the scan. A netlink event will
		 * follow.
		 */
		if (at < hooks->n_attached)
			wanted[at] = r != -ENODEV;
		if (!r || r == -ENODEV)
			continue;
		err__collect(err, &step_err);
		first_error = first_error ?: r;
		if (initial)
			return first_error;
	}
	detach_unwanted(hooks, wanted, err);
	return first_error;
}

int hooks__sync(struct hooks *hooks, bool initial, struct error *err)
{
	const size_t least = hooks->cfg.plan->expedite_rcu_from;
	const bool many = least && (hooks->cfg.tables->n_hooks >= hooks->n_attached + least ||
				    hooks->n_attached >= hooks->cfg.tables->n_hooks + least);
	int r;

	if (many && !hooks->rcu) {
		hooks->rcu = rcu_expedited__open();
		if (hooks->rcu && hooks->cfg.plan->notify)
			hooks->cfg.plan->notify(
				hooks->cfg.plan->progress_arg,
				"setting the host-wide /sys/kernel/rcu_expedited while attaching and detaching (disable with --rcu-expedited off)");
	}
	if (many)
		rcu_expedited__set(hooks->rcu, true);
	r = sync_devices(hooks, initial, err);
	if (many)
		rcu_expedited__set(hooks->rcu, false);
	hooks__order_fds(hooks);
	return r;
}

bool hooks__find_removed(struct hooks *hooks, struct error *err)
{
	const size_t before = hooks->n_attached;

	for (size_t i = before; i-- > 0;) {
		struct hooked_device *a = &hooks->attached[i];

		if (!attach__was_removed(hooks->cfg.netns->v[a->netns].fd, &a->at))
			continue;
		err__set(err, -ENOLINK, "another program has removed the hook from %s of `%s`",
			 hooks->devices[i].ifname, hooks->devices[i].endpoint);
		detach_device(hooks, a);
		remove_at(hooks, i);
	}
	return hooks->n_attached < before;
}

void hooks__detach_all(struct hooks *hooks)
{
	if (!hooks)
		return;
	rcu_expedited__set(hooks->rcu, true);
	for (size_t i = 0; i < hooks->n_attached; i++)
		detach_device(hooks, &hooks->attached[i]);
	hooks->n_attached = 0;
}

size_t hooks__devices(const struct hooks *hooks, const struct dp_attachment **ret)
{
	*ret = hooks->devices;
	return hooks->n_attached;
}

/* Returns whether the dispatcher @prog_id uses the program array @map_id. */
static bool uses_map(uint32_t prog_id, void *map_id)
{
	_cleanup_close_ int fd = bpf_prog_get_fd_by_id(prog_id);
	__u32 ids[1] = {0};
	struct bpf_prog_info info = {.nr_map_ids = 1, .map_ids = (uintptr_t)ids};
	__u32 len = sizeof(info);

	return fd >= 0 && !bpf_obj_get_info_by_fd(fd, &info, &len) &&
	       ids[0] == *(const __u32 *)map_id;
}

void hooks__remove_old_filters(const struct hooks *hooks, int old_array)
{
	struct bpf_map_info info = {0};
	__u32 len = sizeof(info);
	unsigned int removed = 0;

	if (old_array < 0 || bpf_obj_get_info_by_fd(old_array, &info, &len))
		return;
	for (size_t i = 0; i < hooks->n_attached; i++) {
		const struct hooked_device *a = &hooks->attached[i];
		_cleanup_(netns__leave) int old = -1;

		if (!a->at.tcx && !netns__enter(hooks->cfg.netns->v[a->netns].fd, &old))
			tc__remove(a->at.ifindex, uses_map, &info.id, &removed);
	}
}
