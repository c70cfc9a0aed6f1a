// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/netns_table.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <fcntl.h>
#include <sys/epoll.h>

static const char *name_of(const struct netns_table *p, const struct dp_plan *plan, size_t netns)
{
	for (size_t i = 0; i < p->n_instances; i++)
		if (p->instances[i].netns == netns)
			return plan->members[p->instances[i].member].name;
	return "?";
}

static int monitor_netns(struct netns_table *p, struct netns_slot *ns)
{
	struct epoll_event ev = {.events = EPOLLIN};

	ns->monitor = netns__monitor(ns->fd);
	if (ns->monitor < 0)
		return ns->monitor;
	return epoll_ctl(p->epoll_fd, EPOLL_CTL_ADD, ns->monitor, &ev) < 0 ? -errno : 0;
}

/*
 * Returns the sequence numbers of the addresses. Known ones keep theirs; new ones get higher ones.
 */
static uint64_t *sequence_addrs(struct netns_table *p, const struct netns_slot *old,
				const struct netns_scan *now)
{
	struct intern old_addrs = {0};
	uint64_t *acquired_seq = xcalloc(now->n_addrs, sizeof(*acquired_seq));
	_cleanup_free_ uint64_t *old_seq = xcalloc(old->scan.n_addrs, sizeof(*old_seq));

	/* If two devices have the address, use the first one's sequence number. */
	for (size_t i = 0; i < old->scan.n_addrs; i++) {
		const struct addr_info *a = &old->scan.addrs[i];
		size_t before = old_addrs.n;
		uint32_t k = intern__put(&old_addrs, a->addr, sizeof(a->addr));

		if (k == before)
			old_seq[k] = old->acquired_seq[i];
	}
	for (size_t i = 0; i < now->n_addrs; i++) {
		uint32_t k =
			intern__find(&old_addrs, now->addrs[i].addr, sizeof(now->addrs[i].addr));

		acquired_seq[i] = k == HASH_NONE ? ++p->addr_seq : old_seq[k];
	}
	intern__reset(&old_addrs);
	return acquired_seq;
}

static int scan_netns(struct netns_table *p, struct netns_slot *ns)
{
	struct netns_scan now;
	uint64_t *acquired_seq;
	int r = netns__scan(ns->fd, &now);

	if (r)
		return r;
	acquired_seq = sequence_addrs(p, ns, &now);
	netns_scan__reset(&ns->scan);
	free(ns->acquired_seq);
	ns->scan = now;
	ns->acquired_seq = acquired_seq;
	return 0;
}

static void slot__reset(struct netns_slot *ns)
{
	safe_close(ns->monitor);
	safe_close(ns->fd);
	netns_scan__reset(&ns->scan);
	free(ns->acquired_seq);
	*ns = (struct netns_slot){.fd = -1, .monitor = -1};
}

/* Monitoring starts before the scan, so that no change is missed. */
static int monitor_and_scan(struct netns_table *p, struct netns_slot *ns)
{
	int r = monitor_netns(p, ns);

	if (r)
		return r;
	return scan_netns(p, ns);
}

/* --- instances -------------------------------------------------------------------------------- */

/* Returns an unused namespace number. */
static size_t free_number(struct netns_table *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].fd < 0)
			return i;
	*ARRAY_ADD(p->v, p->n) = (struct netns_slot){.fd = -1, .monitor = -1};
	return p->n - 1;
}

/* Adds a namespace and returns its number. */
static ssize_t add_netns(struct netns_table *p, int fd, const struct netns_id *id)
{
	size_t at = free_number(p);
	struct netns_slot *ns = &p->v[at];
	int r;

	ns->id = *id;
	ns->fd = fcntl(fd, F_DUPFD_CLOEXEC, 3);
	r = ns->fd < 0 ? -errno : monitor_and_scan(p, ns);
	if (r) {
		slot__reset(ns);
		return r;
	}
	return (ssize_t)at;
}

static int cannot_enter(const struct dp_member *m, int r, struct error *err)
{
	if (r == -EPERM)
		return err__set(
			err, r,
			"may not enter the network namespace of `%s`: run as root, or with CAP_SYS_ADMIN, CAP_NET_ADMIN and CAP_BPF",
			m->name);
	return err__set(err, r, "cannot list the devices of `%s`: %m", m->name);
}

/* Finds the number of a namespace by its ID. */
struct netns_index {
	struct intern ids;
	ssize_t *number; /* by number in @ids; -ESTALE: it cannot be entered, which was reported */
	size_t n;
};

/* Returns the number of the namespace of @instance, adding it if it is new. */
static ssize_t number_of(struct netns_table *p, struct netns_index *index,
			 const struct dp_instance *instance)
{
	struct netns_id id;
	ssize_t at;
	uint32_t k;
	int r = netns__id(instance->netns_fd, &id);

	if (r)
		return r;
	k = intern__put(&index->ids, &id, sizeof(id));
	if (k < index->n)
		return index->number[k];
	at = add_netns(p, instance->netns_fd, &id);
	*ARRAY_ADD(index->number, index->n) = at < 0 ? -ESTALE : at;
	return at;
}

/* With @all, fails if any namespace cannot be entered. */
static int find_instances(struct netns_table *p, const struct dp_plan *plan, bool all,
			  struct error *err)
{
	_cleanup_free_ struct compile_instance *v = NULL;
	struct netns_index index = {0};
	size_t n = 0;
	int r = 0;

	/* Namespaces that are known keep their numbers. */
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].fd >= 0) {
			intern__put(&index.ids, &p->v[i].id, sizeof(p->v[i].id));
			*ARRAY_ADD(index.number, index.n) = (ssize_t)i;
		}
	for (size_t i = 0; i < plan->n_members && !r; i++) {
		const struct dp_member *m = &plan->members[i];

		for (size_t j = 0; j < m->n_instances && !r; j++) {
			ssize_t at = number_of(p, &index, &m->instances[j]);

			if (at >= 0) {
				*ARRAY_ADD(v, n) = (struct compile_instance){
					(uint32_t)i, (uint32_t)at, m->instances[j].by_socket,
					m->instances[j].label};
				p->v[at].unused = false;
				continue;
			}
			if (at != -ESTALE)
				cannot_enter(m, (int)at, err);
			r = all ? (int)at : 0;
		}
	}
	intern__reset(&index.ids);
	free(index.number);
	if (r)
		return r;
	free(p->instances);
	p->instances = TAKE_PTR(v);
	p->n_instances = n;
	return 0;
}

int netns_table__open(const struct dp_plan *plan, struct netns_table *ret, struct error *err)
{
	struct netns_table p = {.epoll_fd = epoll_create1(EPOLL_CLOEXEC)};
	int r;

	if (p.epoll_fd < 0)
		return err__set(err, -errno, "epoll: %m");
	r = find_instances(&p, plan, true, err);
	if (r) {
		netns_table__close(&p);
		return r;
	}
	*ret = p;
	return 0;
}

int netns_table__update(struct netns_table *p, const struct dp_plan *plan, struct error *err)
{
	int r;

	for (size_t i = 0; i < p->n; i++)
		p->v[i].unused = p->v[i].fd >= 0;
	r = find_instances(p, plan, false, err);
	for (size_t i = 0; r && i < p->n; i++)
		p->v[i].unused = false;
	return r;
}

void netns_table__prune(struct netns_table *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].unused)
			slot__reset(&p->v[i]);
}

void netns_table__close(struct netns_table *p)
{
	for (size_t i = 0; i < p->n; i++)
		slot__reset(&p->v[i]);
	free(p->v);
	free(p->instances);
	safe_close(p->epoll_fd);
	*p = (struct netns_table){.epoll_fd = -1};
}

int netns_table__rescan(struct netns_table *p, const struct dp_plan *plan, bool *ret_changed,
			struct error *err)
{
	int first_error = 0;

	*ret_changed = false;
	for (size_t i = 0; i < p->n; i++) {
		int r;

		if (p->v[i].fd < 0 || !netns__drain(p->v[i].monitor))
			continue;
		*ret_changed = true;
		r = scan_netns(p, &p->v[i]);
		if (r && !first_error)
			first_error = err__set(err, r, "cannot list the devices of `%s`: %m",
					       name_of(p, plan, i));
	}
	return first_error;
}
