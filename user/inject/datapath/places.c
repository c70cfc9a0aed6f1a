// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/places.h"

#include "inject/datapath/compile_internal.h"

#include <fcntl.h>
#include <sys/epoll.h>

static const char *name_of(const struct places *p, const struct dp_plan *plan, size_t netns)
{
	for (size_t i = 0; i < p->n_members; i++)
		if (p->members[i].netns == netns)
			return plan->members[p->members[i].member].name;
	return "?";
}

static int watch(struct places *p, struct place_netns *ns)
{
	struct epoll_event ev = {.events = EPOLLIN};

	ns->monitor = netns__monitor(ns->fd);
	if (ns->monitor < 0)
		return ns->monitor;
	return epoll_ctl(p->epoll_fd, EPOLL_CTL_ADD, ns->monitor, &ev) < 0 ? -errno : 0;
}

/* Addresses that were there keep their order; new ones come after them. */
static uint64_t *stamp(struct places *p, const struct place_netns *old,
		       const struct netns_scan *now)
{
	struct intern had = {0};
	uint64_t *since = xcalloc(now->n_addrs, sizeof(*since));
	_cleanup_free_ uint64_t *had_since = xcalloc(old->scan.n_addrs, sizeof(*had_since));

	/* If two devices have the address, the earlier one counts. */
	for (size_t i = 0; i < old->scan.n_addrs; i++) {
		const struct addr_info *a = &old->scan.addrs[i];
		size_t before = had.n;
		uint32_t k = intern__put(&had, a->addr, sizeof(a->addr));

		if (k == before)
			had_since[k] = old->since[i];
	}
	for (size_t i = 0; i < now->n_addrs; i++) {
		uint32_t k = intern__find(&had, now->addrs[i].addr, sizeof(now->addrs[i].addr));

		since[i] = k == HASH_NONE ? ++p->addr_seq : had_since[k];
	}
	intern__reset(&had);
	return since;
}

static int look(struct places *p, struct place_netns *ns)
{
	struct netns_scan now;
	uint64_t *since;
	int r = netns__scan(ns->fd, &now);

	if (r)
		return r;
	since = stamp(p, ns, &now);
	netns_scan__reset(&ns->scan);
	free(ns->since);
	ns->scan = now;
	ns->since = since;
	return 0;
}

static void place__reset(struct place_netns *ns)
{
	safe_close(ns->monitor);
	safe_close(ns->fd);
	netns_scan__reset(&ns->scan);
	free(ns->since);
	*ns = (struct place_netns){.fd = -1, .monitor = -1};
}

/* --- where members are ------------------------------------------------------------------------ */

/* The number for a namespace that has none yet. */
static size_t free_number(struct places *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].fd < 0)
			return i;
	*ARRAY_ADD(p->v, p->n) = (struct place_netns){.fd = -1, .monitor = -1};
	return p->n - 1;
}

/* It is watched before it is scanned, so that changes during the scan are not missed. */
static ssize_t settle(struct places *p, int fd, const struct netns_id *id)
{
	size_t at = free_number(p);
	struct place_netns *ns = &p->v[at];
	int r;

	ns->id = *id;
	ns->fd = fcntl(fd, F_DUPFD_CLOEXEC, 3);
	r = ns->fd < 0 ? -errno : watch(p, ns);
	if (!r)
		r = look(p, ns);
	if (r) {
		place__reset(ns);
		return r;
	}
	return (ssize_t)at;
}

static int no_way_in(const struct dp_member *m, int r, struct error *err)
{
	if (r == -EPERM)
		return err__set(
			err, r,
			"may not enter the network namespace of `%s`: run as root, or with CAP_SYS_ADMIN, CAP_NET_ADMIN and CAP_BPF",
			m->name);
	return err__set(err, r, "cannot list the devices of `%s`: %m", m->name);
}

/* Namespaces while members are looked for. */
struct known {
	struct intern ids;
	ssize_t *number; /* by number in @ids; -ESTALE: it cannot be entered, which was said */
	size_t n;
};

/* The number of the namespace of @place, which may be new. */
static ssize_t number_of(struct places *p, struct known *known, const struct dp_instance *place)
{
	struct netns_id id;
	ssize_t at;
	uint32_t k;
	int r = netns__id(place->netns_fd, &id);

	if (r)
		return r;
	k = intern__put(&known->ids, &id, sizeof(id));
	if (k < known->n)
		return known->number[k];
	at = settle(p, place->netns_fd, &id);
	*ARRAY_ADD(known->number, known->n) = at < 0 ? -ESTALE : at;
	return at;
}

/* @all: fail if a namespace cannot be entered. */
static int find_members(struct places *p, const struct dp_plan *plan, bool all, struct error *err)
{
	_cleanup_free_ struct compile_place *v = NULL;
	struct known known = {0};
	size_t n = 0;
	int r = 0;

	/* Namespaces that are known keep their numbers. */
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].fd >= 0) {
			intern__put(&known.ids, &p->v[i].id, sizeof(p->v[i].id));
			*ARRAY_ADD(known.number, known.n) = (ssize_t)i;
		}
	for (size_t i = 0; i < plan->n_members && !r; i++) {
		const struct dp_member *m = &plan->members[i];

		for (size_t j = 0; j < m->n_instances && !r; j++) {
			ssize_t at = number_of(p, &known, &m->instances[j]);

			if (at >= 0) {
				*ARRAY_ADD(v, n) = (struct compile_place){(uint32_t)i, (uint32_t)at,
									  m->instances[j].by_socket,
									  m->instances[j].label};
				p->v[at].left = false;
				continue;
			}
			if (at != -ESTALE)
				no_way_in(m, (int)at, err);
			r = all ? (int)at : 0;
		}
	}
	intern__reset(&known.ids);
	free(known.number);
	if (r)
		return r;
	free(p->members);
	p->members = TAKE_PTR(v);
	p->n_members = n;
	return 0;
}

int places__open(const struct dp_plan *plan, struct places *ret, struct error *err)
{
	struct places p = {.epoll_fd = epoll_create1(EPOLL_CLOEXEC)};
	int r = p.epoll_fd < 0 ? err__set(err, -errno, "epoll: %m") : 0;

	if (!r)
		r = find_members(&p, plan, true, err);
	if (r) {
		places__close(&p);
		return r;
	}
	*ret = p;
	return 0;
}

int places__move(struct places *p, const struct dp_plan *plan, struct error *err)
{
	int r;

	for (size_t i = 0; i < p->n; i++)
		p->v[i].left = p->v[i].fd >= 0;
	r = find_members(p, plan, false, err);
	for (size_t i = 0; r && i < p->n; i++)
		p->v[i].left = false;
	return r;
}

void places__leave(struct places *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].left)
			place__reset(&p->v[i]);
}

void places__close(struct places *p)
{
	for (size_t i = 0; i < p->n; i++)
		place__reset(&p->v[i]);
	free(p->v);
	free(p->members);
	safe_close(p->epoll_fd);
	*p = (struct places){.epoll_fd = -1};
}

int places__rescan(struct places *p, const struct dp_plan *plan, bool *ret_changed,
		   struct error *err)
{
	int first = 0;

	*ret_changed = false;
	for (size_t i = 0; i < p->n; i++) {
		int r;

		if (p->v[i].fd < 0 || !netns__drain(p->v[i].monitor))
			continue;
		*ret_changed = true;
		r = look(p, &p->v[i]);
		if (r && !first)
			first = err__set(err, r, "cannot list the devices of `%s`: %m",
					 name_of(p, plan, i));
	}
	return first;
}
