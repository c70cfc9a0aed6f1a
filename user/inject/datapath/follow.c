// SPDX-License-Identifier: GPL-2.0-only
/* follow.c: keeps hooks and tables up to date while devices, addresses and members change. */
#include "inject/datapath/dataplane_internal.h"

#include "inject/datapath/bpf_log.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <fcntl.h>
#include <poll.h>

int dataplane__compile(struct dataplane *dp, bool again, struct compiled *ret, struct error *err)
{
	_cleanup_free_ struct compile_netns *ns = xcalloc(dp->places.n + 1, sizeof(*ns));
	struct compile_input in = {
		.plan = dp->plan,
		.netns = ns,
		.n_netns = dp->places.n,
		.places = dp->places.members,
		.n_places = dp->places.n_members,
		.again = again,
	};

	for (size_t i = 0; i < dp->places.n; i++)
		ns[i] = (struct compile_netns){&dp->places.v[i].scan, dp->places.v[i].since};
	return compile(&in, &dp->numbers, ret, err);
}

/* Move the message of @one, if it has one, to the end of @err. The first code stays. */
static void collect(struct error *err, struct error *one)
{
	size_t n = err ? strlen(err->msg) : 0;

	if (err && one->msg[0]) {
		err->code = err->code ?: one->code;
		snprintf(err->msg + n, sizeof(err->msg) - n, "%s%s", n ? "\n" : "", one->msg);
	}
	*one = (struct error){0};
}

static void forget(struct dataplane *dp, size_t i)
{
	dp->n_attached--;
	memmove(&dp->attached[i], &dp->attached[i + 1],
		(dp->n_attached - i) * sizeof(*dp->attached));
	memmove(&dp->shown[i], &dp->shown[i + 1], (dp->n_attached - i) * sizeof(*dp->shown));
}

static struct attached *find(struct dataplane *dp, const struct compiled_hook *h)
{
	for (size_t i = 0; i < dp->n_attached; i++)
		if (dp->attached[i].netns == h->netns && dp->attached[i].at.ifindex == h->ifindex)
			return &dp->attached[i];
	return NULL;
}

/* Add the row of the endpoint to traffic[]: the programs do not. */
static int count_traffic_of(const struct dataplane *dp, uint32_t endpoint)
{
	const int cpus = libbpf_num_possible_cpus();
	_cleanup_free_ struct chaos_traffic *none = xcalloc((size_t)cpus, sizeof(*none));

	return bpf_map_update_elem(dp->map[DP_MAP_traffic], &endpoint, none, BPF_ANY);
}

/* Mark the endpoints that have, or had, a namespace here. Each place may have its own name. */
int dataplane__note_here(struct dataplane *dp, struct error *err)
{
	while (dp->n_endpoint_here < dp->now.n_endpoints)
		ARRAY_ADD(dp->endpoint_here, dp->n_endpoint_here);
	for (size_t i = 0; i < dp->places.n_members; i++) {
		const struct compile_place *p = &dp->places.members[i];
		const char *name = p->label ?: dp->plan->members[p->member].name;
		uint32_t id = intern__find(&dp->numbers.endpoints, name, strlen(name)) + 1;

		if (dp->endpoint_here[id])
			continue;
		dp->endpoint_here[id] = true;
		if (dp->plan->dynamic && count_traffic_of(dp, id))
			return err__set(err, -ENOMEM, "no room to count the traffic of %s", name);
	}
	return 0;
}

/* The endpoint that a hook is for. */
static const char *served(const struct dataplane *dp, const struct compiled_hook *h)
{
	if (h->hook.ident.endpoint != CHAOS_ENDPOINT_OTHER)
		return dp->now.endpoints[h->hook.ident.endpoint];
	for (size_t i = 0; i < dp->places.n_members; i++)
		if (dp->places.members[i].netns == h->netns)
			return dp->plan->members[dp->places.members[i].member].name;
	return "?";
}

static void let_go(struct dataplane *dp, struct attached *a)
{
	pins__remove_links(dp->pins, "hook", &a->at);
	attach__close(dp->places.v[a->netns].fd, &a->at);
	entry__close(&a->entry);
	dp->numbers_taken[a->number] = false;
}

/* Tell the programs about the hook @number. */
static int write_hook(struct dataplane *dp, uint32_t number, const struct compiled_hook *h,
		      struct error *err)
{
	int r = bpf_map_update_elem(dp->map[DP_MAP_hooks], &number, &h->hook, BPF_ANY);

	dataplane__changed(dp);
	return r ? dataplane__fail(err, r, "write the hooks of a device") : 0;
}

static int make_entry(struct dataplane *dp, const struct compiled_hook *h, struct attached *a,
		      struct error *err)
{
	uint32_t n = 0;
	int r;

	while (n < dp->n_numbers && dp->numbers_taken[n])
		n++;
	if (n == dp->n_numbers)
		return err__set(
			err, -E2BIG,
			"no room for more devices in this run: too much has changed since it began");
	r = write_hook(dp, n, h, err);
	if (r)
		return r;
	r = entry__load(dp->programs, n, &a->entry);
	if (r)
		return dataplane__fail(err, r, "load the entry of a device");
	a->number = n;
	a->hook = h->hook;
	return 0;
}

static int attach_new(struct dataplane *dp, const struct compiled_hook *h, struct error *err)
{
	size_t n = dp->n_attached; /* of both arrays */
	struct dp_attachment *show = ARRAY_ADD(dp->shown, n);
	struct attached *a = ARRAY_ADD(dp->attached, dp->n_attached);
	int r;

	a->netns = h->netns;
	r = make_entry(dp, h, a, err);
	if (!r) {
		r = attach__open(dp->places.v[h->netns].fd, h->ifindex, h->ifname, &a->entry,
				 dp->tcx, &a->at, err);
		if (!r)
			pins__add_links(dp->pins, "hook", &a->at);
		if (r || dp->tcx)
			entry__close(&a->entry);
	}
	if (r) {
		dp->n_attached--;
		return r;
	}
	dp->numbers_taken[a->number] = true;
	show->endpoint = served(dp, h);
	show->ifindex = h->ifindex;
	memcpy(show->ifname, h->ifname, sizeof(show->ifname));
	return 0;
}

static int have_hook(struct dataplane *dp, const struct compiled_hook *h, struct attached *a,
		     struct error *err)
{
	int r = dp->line ? delay_line__connect(dp->line, h, err) : 0;

	if (r)
		return r;
	if (!a)
		return attach_new(dp, h, err);
	if (!memcmp(&a->hook, &h->hook, sizeof(a->hook)))
		return 0;
	r = write_hook(dp, a->number, h, err);
	if (r)
		return r;
	a->hook = h->hook;
	/* The name may have changed, or another place of the member is now the first. */
	dp->shown[a - dp->attached].endpoint = served(dp, h);
	return 0;
}

/* Detach hooks that are not @wanted. */
static void drop_unwanted(struct dataplane *dp, const bool *wanted, struct error *err)
{
	for (size_t i = dp->n_attached; i-- > 0;) {
		struct attached *a = &dp->attached[i];

		if (wanted[i])
			continue;
		if (!netns_scan__link(&dp->places.v[a->netns].scan, a->at.ifindex)) {
			struct error gone = {0};

			snprintf(gone.msg, sizeof(gone.msg), "%s of `%s` is gone",
				 dp->shown[i].ifname, dp->shown[i].endpoint);
			collect(err, &gone);
		}
		let_go(dp, a);
		forget(dp, i);
	}
}

/* With more devices than this, shorter grace periods save time. */
#define MANY_DEVICES 8
/* Room for the files that a run opens after it has attached its programs. */
#define FILES_MORE 512

void dataplane__order_end(struct dataplane *dp)
{
	/* The lowest number that is free. Links may be above it: there are gaps. */
	int at = fcntl(dp->programs, F_DUPFD_CLOEXEC, 0), up;

	if (at < 0)
		return;
	close(at);
	for (size_t i = 0; i < dp->n_attached; i++)
		for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++)
			if (dp->attached[i].at.link_fd[d] > at)
				at = dp->attached[i].at.link_fd[d];
	grace__stay_above(dp->grace, at);
	if (at + FILES_MORE / 2 < dp->programs)
		return;
	up = fcntl(dp->programs, F_DUPFD_CLOEXEC, at + FILES_MORE);
	if (up < 0)
		up = fcntl(dp->programs, F_DUPFD_CLOEXEC, at + 2);
	if (up < 0)
		return;
	close(dp->programs);
	dp->programs = up;
}

static int attach_all(struct dataplane *dp, bool all, struct error *err)
{
	_cleanup_free_ bool *wanted =
		xcalloc(dp->n_attached + dp->now.n_hooks + 1, sizeof(*wanted));
	int first = 0;

	for (size_t i = 0; i < dp->now.n_hooks; i++) {
		struct attached *a = dp->n_attached ? find(dp, &dp->now.hooks[i]) : NULL;
		size_t at = a ? (size_t)(a - dp->attached) : dp->n_attached;
		struct error one = {0};
		int r = have_hook(dp, &dp->now.hooks[i], a, &one);

		if (all && dp->plan->progress)
			dp->plan->progress(dp->plan->progress_arg, "devices are ready for faults",
					   i + 1, dp->now.n_hooks);

		/* -ENODEV: the device has gone since the scan; an event will tell. */
		if (at < dp->n_attached)
			wanted[at] = r != -ENODEV;
		if (!r || r == -ENODEV)
			continue;
		collect(err, &one);
		first = first ?: r;
		if (all)
			return first;
	}
	drop_unwanted(dp, wanted, err);
	return first;
}

int dataplane__attach_all(struct dataplane *dp, bool all, struct error *err)
{
	bool many = dp->now.n_hooks > dp->n_attached + MANY_DEVICES ||
		    dp->n_attached > dp->now.n_hooks + MANY_DEVICES;
	int r;

	if (many && dp->plan->expedite_rcu && !dp->grace) {
		dp->grace = grace__open();
		if (dp->grace && dp->plan->notify)
			dp->plan->notify(
				dp->plan->progress_arg,
				"setting the host-wide /sys/kernel/rcu_expedited while attaching and detaching (disable with --rcu-expedited off)");
	}
	if (many)
		grace__shorten(dp->grace, true);
	r = attach_all(dp, all, err);
	if (many)
		grace__shorten(dp->grace, false);
	dataplane__order_end(dp);
	return r;
}

void dataplane__detach_all(struct dataplane *dp)
{
	for (size_t i = 0; i < dp->n_attached; i++)
		let_go(dp, &dp->attached[i]);
	free(dp->attached);
	free(dp->shown);
	dp->n_attached = 0;
}

size_t dataplane__attachments(const struct dataplane *dp, const struct dp_attachment **ret)
{
	*ret = dp->shown;
	return dp->n_attached;
}

/* First the tables, then the hooks: a hook needs its entries. */
static int change_to(struct dataplane *dp, struct compiled *next, struct error *err)
{
	struct error one = {0};
	int r = tables__update(dp, &dp->now, next, &one);

	dataplane__changed(dp);
	collect(err, &one);
	if (r)
		return r;
	compiled__reset(&dp->now);
	dp->now = *next;
	*next = (struct compiled){0};
	dataplane__keep_names(dp);
	dataplane__note_here(dp, &one);
	collect(err, &one);
	if (dp->owners)
		dataplane__set_owners(dp, &one);
	collect(err, &one);
	dataplane__set_netns_endpoints(dp, &one);
	collect(err, &one);
	return dataplane__attach_all(dp, false, err);
}

int dataplane__set_owners(struct dataplane *dp, struct error *err)
{
	const struct compiled *c = &dp->now;
	_cleanup_free_ int *netns = xcalloc(dp->places.n, sizeof(*netns));
	_cleanup_free_ bool *by_socket = xcalloc(dp->places.n, sizeof(*by_socket));
	size_t n_netns = 0;

	for (size_t i = 0; i < dp->places.n_members; i++)
		if (dp->places.members[i].by_socket)
			by_socket[dp->places.members[i].netns] = true;
	for (size_t i = 0; i < dp->places.n; i++)
		if (by_socket[i] && dp->places.v[i].fd >= 0)
			netns[n_netns++] = dp->places.v[i].fd;
	return owners__set_netns(dp->owners, netns, n_netns, err)
		       ?: owners__set(dp->owners, c->processes, c->n_processes, c->cgroups,
				      c->n_cgroups, dp->plan->as_of_ns, err);
}

static void leave(struct dataplane *dp)
{
	for (size_t i = 0; i < dp->places.n; i++)
		if (dp->places.v[i].left && dp->line)
			delay_line__leave(dp->line, i);
	places__leave(&dp->places);
}

/* Look at the sockets, if the timer says so. */
static int look_at_sockets(struct dataplane *dp, struct error *err)
{
	struct pollfd due = {.fd = dp->owners ? owners__event_fd(dp->owners) : -1,
			     .events = POLLIN};

	return poll(&due, 1, 0) > 0 ? owners__scan(dp->owners, err) : 0;
}

int dataplane__resync(struct dataplane *dp, bool changed, struct error *err)
{
	_cleanup_(cleanup_compiled) struct compiled next = {0};
	struct error one = {0};
	bool devices = false;
	int r = 0, r2;

	if (err)
		*err = (struct error){0};
	bpf_log__begin();
	if (changed)
		r = places__move(&dp->places, dp->plan, &one);
	if (!r)
		r = places__rescan(&dp->places, dp->plan, &devices, &one);
	collect(err, &one);
	if (!changed && !devices) {
		r2 = look_at_sockets(dp, &one);
		collect(err, &one);
		return r ?: r2;
	}
	r2 = dataplane__compile(dp, true, &next, &one);
	collect(err, &one);
	r2 = r2 ?: change_to(dp, &next, err);
	if (changed && !r2)
		leave(dp);
	return r ?: r2;
}
