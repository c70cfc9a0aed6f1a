// SPDX-License-Identifier: GPL-2.0-only
#include "observe/instance.h"
#include "inject/selection/members_file.h"
#include "inject/selection/plan.h"
#include "inject/selection/servers.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/os/resolver.h"
#include "lib/text.h"
#include "spec/experiment/commands.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <string.h>

struct instances {
	const struct experiment *e;
	const struct selection *selection;
	struct journal *journal;
	struct instance **v; /* sorted by endpoint, then by name */
	size_t n;
	bool *multiple; /* for each endpoint: its instances have names of their own */
	int own_fd;	/* the namespace of chaos */
	struct netns_id own_netns;
	char *named_hosts;    /* endpoints that the experiment refers to by name, in hosts format */
	char *resolver_hosts; /* @named_hosts, or all endpoints if there are commands */
	unsigned int names_generation;
};

/*
 * Finds the first global address in a namespace, preferring IPv4. If there is none, returns false
 * and sets @buf to 127.0.0.1.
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
			bool link_local = v6 && addr_info__is_link_local(a);

			if (a->family == (v6 ? AF_INET6 : AF_INET) && !loopback && !link_local)
				found = a;
		}
	if (found)
		inet_ntop(found->family, found->addr, buf, (socklen_t)size);
	netns_scan__reset(&scan);
	return found;
}

/* ---- what the selectors of an endpoint match now ---- */

/* A network namespace of an endpoint, or a pod of the members file that has none on this host. */
struct instance_match {
	const char *label; /* the instance's name from the members file, or NULL */
	const struct selector *selector;
	struct netns_id netns;
	int fd; /* borrowed; -1 if it is not on this host */
	const struct member_pod *pod;
};

struct instance_matches {
	struct instance_match *v;
	size_t n;
};

static bool has_netns(const struct instance_matches *l, const struct netns_id *id)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->v[i].fd >= 0 && netns_id__equal(&l->v[i].netns, id))
			return true;
	return false;
}

static bool has_label(const struct instance_matches *l, const char *label)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->v[i].label && !strcmp(l->v[i].label, label))
			return true;
	return false;
}

/* With `ssh`: the entry of the members file if @x matches only in the machine's own namespace. */
static const struct member_pod *machine_entry(const struct selection *sel,
					      const struct selection_member *x)
{
	size_t n = 0;
	const struct member_pod *v =
		sel->members && sel->e->has_ssh
			? members_file__pods(sel->members, x->endpoint, x->index, &n)
			: NULL;

	return n == 1 && v->own && v->n_ips ? v : NULL;
}

/*
 * Adds the member's own namespace first, then the shared ones in which it only has sockets.
 */
static void find_namespaces(const struct selection *sel, const struct selection_member *x,
			    struct instance_matches *l)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	int own = dp_member__netns(m);

	for (int others = 0; others < 2; others++)
		for (size_t i = 0; i < m->n_instances; i++) {
			const struct dp_instance *p = &m->instances[i];
			struct instance_match f = {.label = p->label, .fd = p->netns_fd};

			if ((p->netns_fd != own) != others || netns__id(p->netns_fd, &f.netns) ||
			    has_netns(l, &f.netns))
				continue;
			f.selector = x->selector;
			f.pod = machine_entry(sel, x);
			*ARRAY_ADD(l->v, l->n) = f;
		}
}

static void find_remote_pods(const struct selection *sel, const struct selection_member *x,
			     struct instance_matches *l)
{
	size_t n = 0;
	const struct member_pod *v =
		sel->members ? members_file__pods(sel->members, x->endpoint, x->index, &n) : NULL;

	for (size_t i = 0; i < n; i++)
		if (!has_label(l, v[i].instance) && !(sel->e->has_ssh && v[i].here))
			*ARRAY_ADD(l->v, l->n) = (struct instance_match){
				.label = v[i].instance, .fd = -1, .pod = &v[i]};
}

static struct instance_matches find_matches(const struct instances *set, size_t endpoint)
{
	const struct selection *sel = set->selection;
	struct instance_matches l = {0};

	for (size_t i = 0; i < sel->n; i++)
		if (sel->v[i].endpoint == endpoint)
			find_namespaces(sel, &sel->v[i], &l);
	for (size_t i = 0; i < sel->n; i++)
		if (sel->v[i].endpoint == endpoint)
			find_remote_pods(sel, &sel->v[i], &l);
	return l;
}

/* ---- names ---- */

/* Returns true if the endpoint can have several instances, each of which then has its own name. */
static bool may_be_multiple(const struct instances *set, size_t endpoint,
			    const struct instance_matches *l)
{
	const struct endpoint *e = &set->e->endpoints[endpoint];

	for (size_t i = 0; i < e->n_selectors; i++) {
		const struct selector_query *t = e->selectors[i].query;

		if (e->selectors[i].kind == SELECTOR_NODE && e->n_selectors == 1)
			return false;
		if (set->e->has_ssh) /* all machines must agree, so only the members file counts */
			break;
		if (e->selectors[i].kind == SELECTOR_PODS && t && !t->name && t->n_pods != 1)
			return true;
	}
	return l->n > 1;
}

/* The name of a pod, container or namespace that has a process in @id, or NULL. */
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

static char *name_of(const struct instances *set, size_t endpoint, const struct instance_match *x)
{
	const char *e = set->e->endpoints[endpoint].name, *own, *slash;
	char *name;

	if (x->label)
		return xstrdup(x->label);
	own = x->selector->value;
	slash = strrchr(own, '/');
	if (x->selector->kind != SELECTOR_NETNS && x->selector->kind != SELECTOR_NODE)
		own = name_of_netns(&set->selection->snapshot, &x->netns);
	else if (slash)
		own = slash + 1;
	name = own ? xasprintf("%s/%s", e, own)
		   : xasprintf("%s/netns-%llu", e, (unsigned long long)x->netns.ino);
	/* The files of container runtimes may contain arbitrary bytes. */
	for (unsigned char *c = (unsigned char *)name; *c; c++)
		if (*c < 0x20 || *c >= 0x7f)
			*c = '?';
	return name;
}

/* ---- the instances ---- */

struct instance *instances__at(const struct instances *set, size_t i)
{
	return i < set->n ? set->v[i] : NULL;
}

struct instance *instances__next(const struct instances *set, const char *name,
				 const struct instance *after)
{
	bool past = !after;

	for (size_t i = 0; i < set->n; i++) {
		struct instance *p = set->v[i];

		if (past && !strcmp(set->e->endpoints[p->endpoint].name, name))
			return p;
		past |= p == after;
	}
	return NULL;
}

/* Takes ownership of @name. */
static struct instance *add_instance(struct instances *set, size_t endpoint, char *name)
{
	struct instance *p = xcalloc(1, sizeof(*p));

	*p = (struct instance){.name = name, .set = set, .endpoint = endpoint, .netns_fd = -1};
	*ARRAY_ADD(set->v, set->n) = p;
	return p;
}

static struct instance *find_instance(const struct instances *set, size_t endpoint,
				      const char *name)
{
	for (size_t i = 0; i < set->n; i++)
		if (set->v[i]->endpoint == endpoint && !strcmp(set->v[i]->name, name))
			return set->v[i];
	return NULL;
}

static const char *outside_address(const struct instance *p)
{
	return *p->outside_ip ? p->outside_ip : p->ip;
}

/* The address by which other servers know @p. Only on one machine may that be a loopback address. */
static const char *recorded_address(const struct instance *p)
{
	const bool local = !p->set->e->has_ssh && netns_id__equal(&p->netns, &p->set->own_netns);

	return !*p->ip ? NULL : local ? p->ip : outside_address(p);
}

static void record_change(struct instances *set, const struct instance *p, const char *event,
			  bool here)
{
	journal__event(set->journal, EVENT_PLACE, journal__now(set->journal),
		       json_pack("{s:s,s:s,s:s,s:b,s:s*}", "place", p->name, "endpoint",
				 set->e->endpoints[p->endpoint].name, "event", event, "here", here,
				 "ip", recorded_address(p)));
}

static void detach(struct instance *p)
{
	if (!p->lab)
		resolver__forget(p->netns_fd);
	p->netns_fd = safe_close(p->netns_fd);
	p->netns = (struct netns_id){0};
	p->ip[0] = p->outside_ip[0] = '\0';
	p->on_localhost = true;
	p->addressless = false;
	p->remote = false;
}

/*
 * A namespace may exist, and be named, before it has an address. Returns true if it has just got
 * one.
 */
static bool refresh_address(struct instance *p)
{
	char ip[sizeof(p->ip)];

	if (!p->addressless || !first_address(p->netns_fd, ip, sizeof(ip)))
		return false;
	memcpy(p->ip, ip, sizeof(ip));
	p->addressless = false;
	p->generation++;
	return true;
}

/* Updates @p to be @pod, which has no namespace on this host. Returns true if that is a change. */
static bool move_to_remote(struct instance *p, const struct member_pod *pod)
{
	char ip[INET6_ADDRSTRLEN] = "";

	/* A pod on this node that has not started yet has no address to connect to. */
	if (!pod->here && pod->n_ips)
		addr__format(&pod->ips[pod->server_ip], ip, sizeof(ip));
	if (p->netns_fd < 0 && p->remote == !pod->here && !strcmp(p->ip, ip))
		return false;
	detach(p);
	p->remote = !pod->here;
	snprintf(p->ip, sizeof(p->ip), "%s", ip);
	return true;
}

/* Updates @p to be in the namespace @x. Returns true if that is a change. */
static bool move_to(struct instance *p, const struct instance_match *x)
{
	const char *ip = p->lab ? lab__ip(p->lab, p->name) : NULL;

	if (p->netns_fd >= 0 && netns_id__equal(&p->netns, &x->netns))
		return refresh_address(p);
	detach(p);
	p->netns = x->netns;
	p->netns_fd = fcntl(x->fd, F_DUPFD_CLOEXEC, 3);
	p->generation++;
	if (ip)
		snprintf(p->ip, sizeof(p->ip), "%s", ip);
	else if (x->pod) /* the first address of a machine may be one that the others have too */
		addr__format(&x->pod->ips[0], p->ip, sizeof(p->ip));
	else if (p->netns_fd >= 0)
		p->addressless = !first_address(p->netns_fd, p->ip, sizeof(p->ip));
	return true;
}

static void move_to_this_machine(struct instance *p)
{
	p->netns_fd = fcntl(p->set->own_fd, F_DUPFD_CLOEXEC, 3);
	netns__id(p->netns_fd, &p->netns);
	snprintf(p->ip, sizeof(p->ip), "127.0.0.1");
}

static bool move(struct instance *p, const struct instance_match *x)
{
	return x->fd < 0 ? move_to_remote(p, x->pod) : move_to(p, x);
}

/*
 * The only instance of an endpoint stays in its namespace as long as the selectors match that one,
 * whatever else they match.
 */
static bool update_single(struct instances *set, struct instance *p,
			  const struct instance_matches *l, bool record)
{
	bool changed = l->n && (p->netns_fd >= 0 && has_netns(l, &p->netns) ? refresh_address(p)
									    : move(p, &l->v[0]));

	if (changed && record)
		record_change(set, p, "joined", true);
	return changed;
}

/* Updates one of several instances of an endpoint. */
static bool update_instance(struct instances *set, struct instance *p,
			    const struct instance_match *x, bool record)
{
	bool was_here = p->netns_fd >= 0, was_seen = p->seen;

	p->seen = true;
	/* If two matches have the same name, the first one wins. */
	if (was_seen || !move(p, x))
		return false;
	if (record && was_here && p->netns_fd < 0)
		record_change(set, p, "left", true);
	if (record && (p->netns_fd >= 0 || p->remote))
		record_change(set, p, "joined", p->netns_fd >= 0);
	return true;
}

static bool update_multiple(struct instances *set, size_t endpoint,
			    const struct instance_matches *l, bool record)
{
	bool changed = false;

	for (size_t i = 0; i < set->n; i++)
		set->v[i]->seen = set->v[i]->endpoint != endpoint;
	for (size_t i = 0; i < l->n; i++) {
		char *name = name_of(set, endpoint, &l->v[i]);
		struct instance *p = find_instance(set, endpoint, name);

		if (p)
			free(name);
		else
			p = add_instance(set, endpoint, name);
		changed |= update_instance(set, p, &l->v[i], record);
	}
	for (size_t i = 0; i < set->n; i++) {
		struct instance *p = set->v[i];

		if (p->seen || (p->netns_fd < 0 && !*p->ip && !p->remote))
			continue;
		changed = true;
		if (record)
			record_change(set, p, "left", p->netns_fd >= 0);
		detach(p);
	}
	return changed;
}

/* Several addresses of one family may well be several servers, of which only one is observed. */
static void warn_of_other_addresses(const struct instances *set, const struct instance *p,
				    const struct dp_member *m, const struct dp_prefix *used)
{
	const struct experiment *e = set->e;
	bool probed = false;
	size_t n = 0;

	for (size_t i = 0; i < e->n_roles; i++)
		probed |= names__contain(e->roles[i].endpoints, e->roles[i].n_endpoints, p->name);
	for (size_t k = 0; k < m->n_prefixes; k++)
		n += addr__is_v4(&m->prefixes[k].addr) == addr__is_v4(&used->addr);
	if (probed && n > 1 && !*p->ip && !p->remote)
		journal__note(
			set->journal, NOTE_WARNING,
			"`%s` has %zu addresses, of which only one is asked for its role. If they are several servers, give each an endpoint.",
			p->name, n);
}

/* An endpoint of `cidr` or `host` has no namespace, but may be the address of a server. */
static bool update_address(const struct instances *set, struct instance *p)
{
	const struct selection *sel = set->selection;
	const struct dp_prefix *found = NULL;
	const struct dp_member *m = NULL;
	char ip[sizeof(p->ip)] = "";
	size_t n = 0;

	for (size_t i = 0; i < sel->n; i++) {
		if (sel->v[i].endpoint != p->endpoint)
			continue;
		m = &sel->dp->members[sel->v[i].member];
		n++;
		/* All addresses of a DNS name lead to its server. The one in use is kept. */
		for (size_t k = 0; k < m->n_prefixes && m->prefixes[k].len == 128; k++) {
			if (!strcmp(addr__format(&m->prefixes[k].addr, ip, sizeof(ip)), p->ip))
				return false;
			if (!found ||
			    (!addr__is_v4(&found->addr) && addr__is_v4(&m->prefixes[k].addr)))
				found = &m->prefixes[k];
		}
	}
	if (!found || n > 1)
		return false;
	warn_of_other_addresses(set, p, m, found);
	addr__format(&found->addr, p->ip, sizeof(p->ip));
	p->generation++;
	return true;
}

/*
 * Compares the instances of endpoint @i with what its selectors match now. With @record, changes
 * are recorded.
 */
static bool update_endpoint(struct instances *set, size_t i, bool record)
{
	struct instance_matches l = find_matches(set, i);
	struct instance *only =
		set->multiple[i] ? NULL : instances__next(set, set->e->endpoints[i].name, NULL);
	bool changed =
		only ? update_single(set, only, &l, record) : update_multiple(set, i, &l, record);

	if (only && only->netns_fd < 0 && !l.n)
		changed |= update_address(set, only);
	free(l.v);
	return changed;
}

/* ---- addresses and DNS names of endpoints ---- */

/* The only instance of endpoint @name that has an address, or NULL. @ret_n is their number. */
static const struct instance *only_address(const struct instances *set, const char *name,
					   size_t *ret_n)
{
	const struct instance *found = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < set->n; i++)
		if (*set->v[i]->ip && !strcmp(set->e->endpoints[set->v[i]->endpoint].name, name)) {
			found = set->v[i];
			++*ret_n;
		}
	return *ret_n == 1 ? found : NULL;
}

/* This compares IDs because workers call it too, and they have closed the descriptors. */
static bool is_on_this_machine(const struct instance *p)
{
	return p->netns_fd >= 0 && netns_id__equal(&p->netns, &p->set->own_netns);
}

static bool shares_netns(const struct instance *p, const struct netns_id *netns)
{
	return p->netns_fd >= 0 && netns_id__equal(&p->netns, netns);
}

/* The namespace of the probes and clients of @p; see instance__worker_netns(). */
static const struct netns_id *worker_netns_id(const struct instance *p)
{
	return p->netns_fd < 0 && instance__worker_netns(p) >= 0 ? &p->set->own_netns : &p->netns;
}

/*
 * The address of @p for clients in the namespace @from. A server of this machine that has not
 * started yet may well listen only on loopback. A machine that is reached by SSH has no such default.
 */
static const char *address_from(const struct instance *p, const struct netns_id *from)
{
	if (!shares_netns(p, from))
		return outside_address(p);
	return p->on_localhost && is_on_this_machine(p) && experiment__is_local(p->set->e)
		       ? "127.0.0.1"
		       : p->ip;
}

/* Returns true if a workload in another namespace has @p as its server, and so gets its @ip. */
static bool is_target_from_outside(const struct instances *set, const struct instance *p)
{
	const struct experiment *e = set->e;
	const char *name = e->endpoints[p->endpoint].name;

	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];

		if (strcmp(w->target ?: "", name) != 0 &&
		    strcmp(w->resource ?: w->read_from ?: "", name) != 0)
			continue;
		for (size_t k = 0; k < w->n_endpoints; k++)
			for (const struct instance *c = NULL;
			     (c = instances__next(set, w->endpoints[k], c));)
				if (!shares_netns(p, worker_netns_id(c)))
					return true;
	}
	return false;
}

/* With `ssh`: the address at which the other machines reach @p, if it is not the default. */
static bool find_published_address(const struct instances *set, const struct instance *p,
				   char ret[INET6_ADDRSTRLEN])
{
	const struct members_file *m = set->selection->members;

	for (size_t i = 0; m && i < m->n_pods; i++)
		if (m->pods[i].server_ip && !strcmp(m->pods[i].instance, p->name))
			return addr__format(&m->pods[i].ips[m->pods[i].server_ip], ret,
					    INET6_ADDRSTRLEN);
	return false;
}

/* Replaces the default address of @p if its server listens on others. */
static void use_listening_address(struct instances *set, struct instance *p,
				  struct snapshot *sockets)
{
	_cleanup_(listen_addresses__reset) struct listen_addresses
		inside = selection__server_addresses(set->selection, p->endpoint, p->netns_fd, true,
						     sockets),
		outside = selection__server_addresses(set->selection, p->endpoint, p->netns_fd,
						      false, sockets);
	const bool remote_clients = is_target_from_outside(set, p);
	char usual[sizeof(p->ip)], published[sizeof(p->ip)];
	const char *outside_ip, *ip;

	memcpy(usual, p->ip, sizeof(usual));
	outside_ip = listen_addresses__choose(
		&outside, find_published_address(set, p, published) ? published : usual);
	/* In another namespace, a loopback address would lead to another server. */
	ip = remote_clients ? outside_ip : listen_addresses__choose(&inside, outside_ip);
	if (remote_clients && inside.n && !outside.n)
		journal__note(
			set->journal, NOTE_WARNING,
			"the server of `%s` listens only on %s, which the clients in other network namespaces cannot reach",
			p->name, inside.v[0].ip);
	snprintf(p->ip, sizeof(p->ip), "%s", ip);
	snprintf(p->outside_ip, sizeof(p->outside_ip), "%s",
		 strcmp(ip, outside_ip) ? outside_ip : "");
	p->only_port = inside.only_port;
	p->on_localhost = !strcmp(listen_addresses__choose(&inside, "127.0.0.1"), "127.0.0.1");
	if (!strcmp(ip, usual))
		return;
	p->addressless = false;
	/* On one machine, nobody is surprised by 127.0.0.1. */
	if (set->e->has_ssh || !is_on_this_machine(p) || strcmp(ip, "127.0.0.1") != 0)
		journal__log(set->journal, 0,
			     "%s: using %s, on which its server listens, instead of %s", p->name,
			     ip, usual);
}

/* A lab and a cluster assign the addresses of their servers, which may not have started yet. */
static void use_listening_addresses(struct instances *set)
{
	_cleanup_(snapshot__reset) struct snapshot sockets = {0};

	for (size_t i = 0; i < set->n && !selection__lists_pods(set->selection); i++) {
		struct instance *p = set->v[i];

		if (p->netns_fd >= 0 && !p->lab && set->e->endpoints[p->endpoint].n_selectors)
			use_listening_address(set, p, &sockets);
	}
}

const char *instance__address_of(const struct instance *from, const char *name, struct error *err)
{
	size_t n;
	const struct instance *p = only_address(from->set, name, &n);

	if (p)
		return address_from(p, worker_netns_id(from));
	if (err && experiment__endpoint(from->set->e, name))
		err__set(
			err, -EINVAL,
			"`${%s.ip}`: the endpoint has %s; expected one container, pod, namespace, host or address",
			name, n ? "several addresses" : "no single address");
	return NULL;
}

static char *hosts_of(const struct instances *set, bool all, const struct netns_id *from)
{
	const struct experiment *e = set->e;
	struct text t = {0};

	for (size_t i = 0; e->resolved && i < e->n_endpoints; i++) {
		const char *name = e->endpoints[i].name;

		if (!e->endpoints[i].n_selectors ||
		    !(all || endpoint__is_named_in(name, e->resolved)))
			continue;
		/* As in Compose, the name of a service with replicas has all their addresses. */
		for (const struct instance *p = NULL; (p = instances__next(set, name, p));)
			if (*p->ip && !p->lab)
				text__add(&t, "%s %s\n", address_from(p, from), name);
	}
	return text__take(&t);
}

/* A process of a container in the namespace of @p, or 0. */
static pid_t container_process(const struct snapshot *s, const struct instance *p)
{
	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *x = &s->processes[i];
		const struct discover_container *c = process__container(s, x);

		if (c && !c->infra && x->netns != DISCOVER_NONE &&
		    netns_id__equal(&s->netns[x->netns].id, &p->netns))
			return x->pid;
	}
	return 0;
}

/*
 * Replaces *@hosts by @now. Returns true only if a line is new, because an absent endpoint keeps
 * its address.
 */
static bool replace_hosts(char **hosts, char *now)
{
	_cleanup_free_ char *before = *hosts;

	*hosts = now;
	for (const char *line = now, *end; before && (end = strchr(line, '\n')); line = end + 1)
		if (!memmem(before, strlen(before), line, (size_t)(end + 1 - line)))
			return true;
	return false;
}

bool instances__are_named_in(const struct instances *set, const char *text)
{
	for (size_t i = 0; i < set->e->n_endpoints; i++)
		if (endpoint__is_named_in(set->e->endpoints[i].name, text))
			return true;
	return false;
}

unsigned int instances__names_generation(const struct instances *set)
{
	return set->names_generation;
}

static bool has_inside_address(const struct instances *set, const struct netns_id *netns)
{
	for (size_t i = 0; i < set->n; i++)
		if (*set->v[i]->outside_ip && shares_netns(set->v[i], netns))
			return true;
	return false;
}

/*
 * In a container, names resolve as they do for its own processes. Elsewhere, the names of endpoints
 * resolve too. A lab defines its names itself, and in a cluster the parser has qualified them.
 */
static void update_names(struct instances *set)
{
	const bool all = experiment__runs_commands(set->e);
	_cleanup_free_ char *elsewhere = NULL;
	bool moved;

	if (selection__lists_pods(set->selection))
		return;
	/* Clients are restarted only for the names that they are known to use. */
	moved = replace_hosts(&set->named_hosts, hosts_of(set, false, &set->own_netns));
	set->names_generation +=
		replace_hosts(&set->resolver_hosts, hosts_of(set, all, &set->own_netns));
	if (*set->resolver_hosts)
		resolver__add_hosts(set->own_fd, set->resolver_hosts);
	elsewhere = hosts_of(set, all, &(struct netns_id){0});
	for (size_t i = 0; i < set->n; i++) {
		struct instance *p = set->v[i];
		pid_t pid;

		p->generation += moved;
		if (p->netns_fd < 0 || p->lab || is_on_this_machine(p))
			continue;
		pid = container_process(&set->selection->snapshot, p);
		if (pid) {
			resolver__copy(p->netns_fd, pid);
		} else if (*elsewhere) {
			_cleanup_free_ char *own = has_inside_address(set, &p->netns)
							   ? hosts_of(set, all, &p->netns)
							   : NULL;

			resolver__add_hosts(p->netns_fd, own ?: elsewhere);
		}
	}
}

static int by_name(const void *a, const void *b)
{
	const struct instance *x = *(const struct instance *const *)a;
	const struct instance *y = *(const struct instance *const *)b;

	return CMP(x->endpoint, y->endpoint) ?: strcmp(x->name, y->name);
}

/* Sorts the instances, so that all nodes of a cluster number their clients in the same way. */
static void sort(struct instances *set)
{
	if (set->n)
		qsort(set->v, set->n, sizeof(struct instance *), by_name);
}

struct instances *instances__new(const struct selection *sel, struct journal *journal)
{
	struct instances *set = xcalloc(1, sizeof(*set));
	const struct experiment *e = sel->e;
	const bool members = selection__lists_pods(sel);

	*set = (struct instances){.e = e, .selection = sel, .journal = journal};
	set->own_fd = netns__open_self();
	netns__id(set->own_fd, &set->own_netns);
	set->multiple = xcalloc(e->n_endpoints + 1, sizeof(*set->multiple));
	for (size_t i = 0; i < e->n_endpoints; i++) {
		struct instance_matches l = find_matches(set, i);
		bool only_pods = e->endpoints[i].n_selectors;
		struct instance *p;

		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			only_pods &= e->endpoints[i].selectors[k].kind == SELECTOR_PODS;
		/*
		 * The members file names the instances of an endpoint that consists of pods, even
		 * if there is only one.
		 */
		set->multiple[i] = (members && only_pods) || may_be_multiple(set, i, &l);
		free(l.v);
		if (!set->multiple[i]) {
			p = add_instance(set, i, xstrdup(e->endpoints[i].name));
			p->lab = sel->lab && lab__ip(sel->lab, p->name) ? sel->lab : NULL;
			if (!experiment__is_local(e))
				p->remote = !e->endpoints[i].n_selectors ||
					    endpoint__is_address(&e->endpoints[i]);
			else if (!e->endpoints[i].n_selectors)
				move_to_this_machine(p);
		}
		update_endpoint(set, i, false);
	}
	use_listening_addresses(set);
	sort(set);
	update_names(set);
	return set;
}

bool instances__update(struct instances *set)
{
	bool changed = false;

	for (size_t i = 0; i < set->e->n_endpoints; i++)
		changed |= update_endpoint(set, i, true);
	if (!changed)
		return false;
	sort(set);
	update_names(set);
	return true;
}

bool instances__lack_address(const struct instances *set)
{
	for (size_t i = 0; i < set->n; i++)
		if (set->v[i]->addressless)
			return true;
	return false;
}

void instances__free(struct instances *set)
{
	for (size_t i = 0; i < set->n; i++) {
		detach(set->v[i]);
		free(set->v[i]->name);
		free(set->v[i]);
	}
	free(set->v);
	resolver__forget(set->own_fd);
	safe_close(set->own_fd);
	free(set->named_hosts);
	free(set->resolver_hosts);
	free(set->multiple);
	free(set);
}

uint16_t instance__port(const struct instance *p)
{
	const struct endpoint *endpoint = &p->set->e->endpoints[p->endpoint];
	const struct selector *s = endpoint->selectors;

	if (!endpoint__is_address(endpoint) || s->ports.n != 1 ||
	    s->ports.v[0].lo != s->ports.v[0].hi)
		return 0;
	return s->ports.v[0].lo;
}

const char *instance__host(const struct instance *p)
{
	const struct endpoint *endpoint = *p->name ? &p->set->e->endpoints[p->endpoint] : NULL;

	if (!endpoint || !endpoint__is_address(endpoint) ||
	    endpoint->selectors->kind != SELECTOR_HOST)
		return NULL;
	return strcmp(endpoint->selectors->value, p->ip) != 0 ? endpoint->selectors->value : NULL;
}

uint16_t instance__exempt_ports(const struct instance *p, uint16_t *ret_first)
{
	const struct members_file *m = p->set ? p->set->selection->members : NULL;

	*ret_first = MEMBERS_EXEMPT_PORT;
	for (size_t i = 0; m && i < m->n_pods; i++)
		if (m->pods[i].exempt_ports && !strcmp(m->pods[i].instance, p->name))
			return MEMBERS_EXEMPT_PORTS;
	return 0;
}

int instance__worker_netns(const struct instance *p)
{
	const bool at_address = p->netns_fd < 0 && p->set && *p->ip && !p->remote &&
				endpoint__is_address(&p->set->e->endpoints[p->endpoint]);

	return at_address ? p->set->own_fd : p->netns_fd;
}

json_t *instances__json(const struct instances *set)
{
	json_t *a = json_array();

	for (size_t i = 0; i < set->n; i++) {
		const struct instance *p = set->v[i];

		json_array_append_new(a, json_pack("{s:s,s:s,s:b,s:s*}", "place", p->name,
						   "endpoint", set->e->endpoints[p->endpoint].name,
						   "here", instance__worker_netns(p) >= 0, "ip",
						   recorded_address(p)));
	}
	return a;
}

static bool is_usable(const struct instance *p)
{
	return p->netns_fd >= 0 || *p->ip || (p->remote && p->set->e->has_ssh);
}

size_t instances__count_usable(const struct instances *set, const char *name)
{
	size_t n = 0;

	for (const struct instance *p = NULL; (p = instances__next(set, name, p));)
		n += is_usable(p);
	return n;
}

const struct instance *instances__first_usable(const struct instances *set, const char *name,
					       const struct pos *pos, struct error *err)
{
	const struct instance *first = instances__next(set, name, NULL);

	for (const struct instance *p = first; p; p = instances__next(set, name, p))
		if (is_usable(p))
			return p;
	err__set(err, -EINVAL, "%s:%d:%d: `%s` %s to observe from", set->e->file, pos->line,
		 pos->col, name, first ? "has no network namespace here" : "has no instance here");
	return NULL;
}

const struct instance *instances__only_used(const struct instances *set, const struct workload *w,
					    const char *name, struct error *err)
{
	const struct instance *p = instances__first_usable(set, name, &w->pos, err);
	const size_t n = instances__count_usable(set, name);

	if (n > 1)
		journal__note(set->journal, NOTE_WARNING,
			      "workload %s: `%s` has %zu instances, of which it uses only %s",
			      w->name, name, n, p->name);
	return p;
}

bool instances__may_be_absent(const struct instances *set, const char *endpoint)
{
	const struct endpoint *ep = experiment__endpoint(set->e, endpoint);

	return ep && set->multiple[ep - set->e->endpoints];
}
