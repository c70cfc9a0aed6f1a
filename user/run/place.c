// SPDX-License-Identifier: GPL-2.0-only
#include "run/internal.h"

#include "inject/discover/discover.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/compare.h"
#include "inject/selection/members_file.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <string.h>

/*
 * The first global address in a namespace, IPv4 before IPv6. False: there is none; @buf is then
 * 127.0.0.1.
 */
static bool first_address(int netns_fd, char *buf, size_t size)
{
	const struct addr_info *found = NULL;
	struct netns_scan scan = {0};

	snprintf(buf, size, "127.0.0.1");
	if (netns__scan(netns_fd, &scan) < 0)
		return false;
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < scan.n_addrs && !found; i++) {
			const struct addr_info *a = &scan.addrs[i];
			bool loopback = v6 ? !a->addr[0] : a->addr[0] == 127;
			bool link_local = v6 && a->addr[0] == 0xfe;

			if (a->family == (v6 ? AF_INET6 : AF_INET) && !loopback && !link_local)
				found = a;
		}
	if (found)
		inet_ntop(found->family, found->addr, buf, (socklen_t)size);
	netns_scan__reset(&scan);
	return found;
}

/* ---- what the selectors of an endpoint match now ---- */

/*
 * A network namespace of an endpoint, or a pod of the members' file that has none on this machine.
 */
struct found {
	const char *label; /* the place's name, if the members' file gives it; else NULL */
	const struct selector *selector;
	struct netns_id netns;
	int fd; /* borrowed; -1: not on this machine */
	const struct member_pod *pod;
};

struct found_list {
	struct found *v;
	size_t n;
};

static bool has_netns(const struct found_list *l, const struct netns_id *id)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->v[i].fd >= 0 && netns_id__equal(&l->v[i].netns, id))
			return true;
	return false;
}

static bool has_label(const struct found_list *l, const char *label)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->v[i].label && !strcmp(l->v[i].label, label))
			return true;
	return false;
}

/* First the namespace that the member has to itself, then others that it has sockets in. */
static void find_namespaces(const struct selection *sel, const struct selection_member *x,
			    struct found_list *l)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	int own = dp_member__netns(m);

	for (int others = 0; others < 2; others++)
		for (size_t i = 0; i < m->n_instances; i++) {
			const struct dp_instance *p = &m->instances[i];
			struct found f = {.label = p->label, .fd = p->netns_fd};

			if ((p->netns_fd != own) != others || netns__id(p->netns_fd, &f.netns) ||
			    has_netns(l, &f.netns))
				continue;
			f.selector = x->selector;
			*ARRAY_ADD(l->v, l->n) = f;
		}
}

static void find_other_pods(const struct selection *sel, const struct selection_member *x,
			    struct found_list *l)
{
	size_t n = 0;
	const struct member_pod *v =
		sel->members ? members_file__pods(sel->members, x->endpoint, x->index, &n) : NULL;

	for (size_t i = 0; i < n; i++)
		if (!has_label(l, v[i].place))
			*ARRAY_ADD(l->v, l->n) =
				(struct found){.label = v[i].place, .fd = -1, .pod = &v[i]};
}

static struct found_list find(const struct run *run, size_t endpoint)
{
	const struct selection *sel = run->plan->selection;
	struct found_list l = {0};

	for (size_t i = 0; i < sel->n; i++)
		if (sel->v[i].endpoint == endpoint)
			find_namespaces(sel, &sel->v[i], &l);
	for (size_t i = 0; i < sel->n; i++)
		if (sel->v[i].endpoint == endpoint)
			find_other_pods(sel, &sel->v[i], &l);
	return l;
}

/* ---- names ---- */

/* Can the endpoint have several places? Then each has a name of its own. */
static bool may_be_many(const struct run *run, size_t endpoint, const struct found_list *l)
{
	const struct endpoint *e = &run->e->endpoints[endpoint];

	for (size_t i = 0; i < e->n_selectors; i++) {
		const struct selector_query *t = e->selectors[i].query;

		if (e->selectors[i].kind == SELECTOR_NODE)
			return false;
		if (e->selectors[i].kind == SELECTOR_PODS && t && !t->name && t->n_pods != 1)
			return true;
	}
	return l->n > 1;
}

/* The name of a pod, container or namespace that has a process in @id; NULL: none. */
static const char *name_of_netns(const struct snapshot *s, const struct netns_id *id)
{
	const char *container = NULL, *name = NULL;

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		const struct discover_cgroup *c = DISCOVER_AT(s->cgroups, p->cgroup);

		if (p->netns == DISCOVER_NONE || !c || !netns_id__equal(&s->netns[p->netns].id, id))
			continue;
		if (c->pod != DISCOVER_NONE && s->pods[c->pod].name)
			return s->pods[c->pod].name;
		if (c->container != DISCOVER_NONE && !container)
			container =
				s->containers[c->container].name ?: s->containers[c->container].id;
	}
	for (size_t i = 0; i < s->n_netns && !container && !name; i++)
		if (netns_id__equal(&s->netns[i].id, id))
			name = s->netns[i].name;
	return container ?: name;
}

static char *name_of(const struct run *run, size_t endpoint, const struct found *x)
{
	const char *e = run->e->endpoints[endpoint].name, *own, *slash;
	char *name;

	if (x->label)
		return xstrdup(x->label);
	own = x->selector->value;
	slash = strrchr(own, '/');
	if (x->selector->kind != SELECTOR_NETNS)
		own = name_of_netns(&run->plan->selection->snapshot, &x->netns);
	else if (slash)
		own = slash + 1;
	name = own ? xasprintf("%s/%s", e, own)
		   : xasprintf("%s/netns-%llu", e, (unsigned long long)x->netns.ino);
	/* The files of container runtimes may hold any bytes. */
	for (unsigned char *c = (unsigned char *)name; *c; c++)
		if (*c < 0x20 || *c >= 0x7f)
			*c = '?';
	return name;
}

/* ---- the places ---- */

struct place *run_places__of(const struct run *run, const char *name, const struct place *after)
{
	bool past = !after;

	for (size_t i = 0; i < run->n_places; i++) {
		struct place *p = run->places[i];

		if (past && !strcmp(run->e->endpoints[p->endpoint].name, name))
			return p;
		past |= p == after;
	}
	return NULL;
}

/* Takes @name over. */
static struct place *make(struct run *run, size_t endpoint, char *name)
{
	struct place *p = xcalloc(1, sizeof(*p));

	*p = (struct place){.name = name, .endpoint = endpoint, .netns_fd = -1};
	*ARRAY_ADD(run->places, run->n_places) = p;
	return p;
}

static struct place *find_place(const struct run *run, size_t endpoint, const char *name)
{
	for (size_t i = 0; i < run->n_places; i++)
		if (run->places[i]->endpoint == endpoint && !strcmp(run->places[i]->name, name))
			return run->places[i];
	return NULL;
}

static void record(struct run *run, const struct place *p, const char *event, bool here)
{
	run__record(run, "place", run__time(run),
		    json_pack("{s:s,s:s,s:s,s:b,s:s*}", "place", p->name, "endpoint",
			      run->e->endpoints[p->endpoint].name, "event", event, "here", here,
			      "ip", *p->ip ? p->ip : NULL));
}

static void leave(struct place *p)
{
	p->netns_fd = safe_close(p->netns_fd);
	p->netns = (struct netns_id){0};
	p->ip[0] = '\0';
	p->addressless = false;
	p->elsewhere = false;
}

/* A namespace may exist, and have its name, before it has an address. True: it has one now. */
static bool look_for_address(struct place *p)
{
	char ip[sizeof(p->ip)];

	if (!p->addressless || !first_address(p->netns_fd, ip, sizeof(ip)))
		return false;
	memcpy(p->ip, ip, sizeof(ip));
	p->addressless = false;
	p->generation++;
	return true;
}

/* @p is the pod @pod, which has no namespace on this machine. True: this is a change. */
static bool move_elsewhere(struct place *p, const struct member_pod *pod)
{
	char ip[INET6_ADDRSTRLEN] = "";

	/* A pod of this node that has not started yet has no address to talk to. */
	if (!pod->here && pod->n_ips)
		addr__format(&pod->ips[0], ip, sizeof(ip));
	if (p->netns_fd < 0 && p->elsewhere == !pod->here && !strcmp(p->ip, ip))
		return false;
	leave(p);
	p->elsewhere = !pod->here;
	snprintf(p->ip, sizeof(p->ip), "%s", ip);
	return true;
}

/* @p is in the namespace @x. True: this is a change. */
static bool move_to(const struct run *run, struct place *p, const struct found *x)
{
	const char *ip = p->node ? lab__ip(run->lab, p->node) : NULL;

	if (p->netns_fd >= 0 && netns_id__equal(&p->netns, &x->netns))
		return look_for_address(p);
	leave(p);
	p->netns = x->netns;
	p->netns_fd = fcntl(x->fd, F_DUPFD_CLOEXEC, 3);
	p->generation++;
	if (ip)
		snprintf(p->ip, sizeof(p->ip), "%s", ip);
	else if (p->netns_fd >= 0)
		p->addressless = !first_address(p->netns_fd, p->ip, sizeof(p->ip));
	return true;
}

static bool move(const struct run *run, struct place *p, const struct found *x)
{
	return x->fd < 0 ? move_elsewhere(p, x->pod) : move_to(run, p, x);
}

/*
 * The only place of an endpoint keeps its namespace while the selectors match that one, whatever
 * else they match.
 */
static bool follow_only(struct run *run, struct place *p, const struct found_list *l, bool tell)
{
	bool changed =
		l->n && (p->netns_fd >= 0 && has_netns(l, &p->netns) ? look_for_address(p)
								     : move(run, p, &l->v[0]));

	if (changed && tell)
		record(run, p, "joined", true);
	return changed;
}

/* One of several places. */
static bool follow_place(struct run *run, struct place *p, const struct found *x, bool tell)
{
	bool was_here = p->netns_fd >= 0, was_seen = p->seen;

	p->seen = true;
	/* If two places have the same name, use the first one. */
	if (was_seen || !move(run, p, x))
		return false;
	if (tell && was_here && p->netns_fd < 0)
		record(run, p, "left", true);
	if (tell && (p->netns_fd >= 0 || p->elsewhere))
		record(run, p, "joined", p->netns_fd >= 0);
	return true;
}

static bool follow_many(struct run *run, size_t endpoint, const struct found_list *l, bool tell)
{
	bool changed = false;

	for (size_t i = 0; i < run->n_places; i++)
		run->places[i]->seen = run->places[i]->endpoint != endpoint;
	for (size_t i = 0; i < l->n; i++) {
		char *name = name_of(run, endpoint, &l->v[i]);
		struct place *p = find_place(run, endpoint, name);

		if (p)
			free(name);
		else
			p = make(run, endpoint, name);
		changed |= follow_place(run, p, &l->v[i], tell);
	}
	for (size_t i = 0; i < run->n_places; i++) {
		struct place *p = run->places[i];

		if (p->seen || (p->netns_fd < 0 && !*p->ip && !p->elsewhere))
			continue;
		changed = true;
		if (tell)
			record(run, p, "left", p->netns_fd >= 0);
		leave(p);
	}
	return changed;
}

/*
 * Compare the places of endpoint @i with what its selectors match now. @tell: record what changed.
 */
static bool follow_endpoint(struct run *run, size_t i, bool tell)
{
	struct found_list l = find(run, i);
	struct place *only =
		run->many[i] ? NULL : run_places__of(run, run->e->endpoints[i].name, NULL);
	bool changed = only ? follow_only(run, only, &l, tell) : follow_many(run, i, &l, tell);

	free(l.v);
	return changed;
}

static int by_name(const void *a, const void *b)
{
	const struct place *x = *(const struct place *const *)a;
	const struct place *y = *(const struct place *const *)b;

	return CMP(x->endpoint, y->endpoint) ?: strcmp(x->name, y->name);
}

/* Sort the places, so that all nodes of a cluster number their clients in the same way. */
static void sort(struct run *run)
{
	if (run->n_places)
		qsort(run->places, run->n_places, sizeof(struct place *), by_name);
}

void run_places__open(struct run *run)
{
	const struct experiment *e = run->e;
	const bool members = run->plan->selection->members;

	run->many = xcalloc(e->n_endpoints + 1, sizeof(*run->many));
	run->traffic = xcalloc(e->n_endpoints + 1, sizeof(*run->traffic));
	for (size_t i = 0; i < e->n_endpoints; i++) {
		struct found_list l = find(run, i);
		bool only_pods = true;
		struct place *p;

		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			only_pods &= e->endpoints[i].selectors[k].kind == SELECTOR_PODS;
		/*
		 * The members' file names the places of endpoints that are pods, however many they
		 * are.
		 */
		run->many[i] = (members && only_pods) || may_be_many(run, i, &l);
		free(l.v);
		if (!run->many[i]) {
			p = make(run, i, xstrdup(e->endpoints[i].name));
			p->node = run->lab && lab__ip(run->lab, p->name) ? p->name : NULL;
		}
		follow_endpoint(run, i, false);
	}
	sort(run);
}

bool run_places__follow(struct run *run)
{
	bool changed = false;

	for (size_t i = 0; i < run->e->n_endpoints; i++)
		changed |= follow_endpoint(run, i, true);
	if (changed)
		sort(run);
	return changed;
}

bool run_places__lack_address(const struct run *run)
{
	for (size_t i = 0; i < run->n_places; i++)
		if (run->places[i]->addressless)
			return true;
	return false;
}

void run_places__free(struct run *run)
{
	for (size_t i = 0; i < run->n_places; i++) {
		safe_close(run->places[i]->netns_fd);
		free(run->places[i]->name);
		free(run->places[i]);
	}
	free(run->places);
	free(run->many);
	free(run->traffic);
}

json_t *run_places__json(const struct run *run)
{
	json_t *a = json_array();

	for (size_t i = 0; i < run->n_places; i++) {
		const struct place *p = run->places[i];

		json_array_append_new(a, json_pack("{s:s,s:s,s:b}", "place", p->name, "endpoint",
						   run->e->endpoints[p->endpoint].name, "here",
						   p->netns_fd >= 0));
	}
	return a;
}
