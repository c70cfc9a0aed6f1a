// SPDX-License-Identifier: GPL-2.0-only
#include "cli/init/services.h"

#include "lib/algo/binary_search.h"
#include "lib/abi.h"
#include "inject/discover/listeners.h"
#include "inject/selection/selection.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/units.h"
#include "systems/system.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <dirent.h>
#include <string.h>

static const struct known_server known_servers[] = {
	{"Redis", "redis-server valkey-server keydb-server", 6379, "system: redis, check: set"},
	{"PostgreSQL", "postgres postmaster", 5432},
	{"PgBouncer", "pgbouncer", 6432},
	{"MySQL", "mysqld mariadbd", 3306},
	{"MongoDB", "mongod mongos", 27017},
	{"memcached", "memcached", 11211, "system: memcached, check: counter"},
	{"etcd", "etcd", 2379, "system: etcd, check: set"},
	{"Consul", "consul", 8500},
	{"Vault", "vault", 8200},
	{"NATS", "nats-server", 4222},
	{"RabbitMQ", "", 5672},
	{"Kafka", "", 9092},
	{"ZooKeeper", "", 2181},
	{"Elasticsearch", "", 9200},
};

/* A fault on these would cut the user off, or hit all containers at once. */
static const char machine_daemons[] =
	"sshd sshd-session systemd systemd-resolve systemd-network dnsmasq aardvark-dns dockerd docker-proxy containerd conmon rootlessport rootlesskit slirp4netns pasta kubelet cupsd rpcbind exim4 master tailscaled chaos";

static const char proxies[] = "nginx openresty traefik haproxy envoy caddy httpd apache2 varnishd";

/* ---- which service a process belongs to ---- */

static const char *label(const struct discover_container *c, const char *prefix)
{
	for (size_t i = 0; i < c->n_labels; i++)
		if (!strncmp(c->labels[i], prefix, strlen(prefix)))
			return c->labels[i] + strlen(prefix);
	return NULL;
}

static bool have_same_arguments(const struct discover_process *a, const struct discover_process *b)
{
	return a->argv_len && a->argv_len == b->argv_len && !memcmp(a->argv, b->argv, a->argv_len);
}

/* Returns how many of the listening TCP sockets of @a the process @b has too. */
static size_t shared_listeners(const struct snapshot *s, const struct discover_process *a,
			       const struct discover_process *b)
{
	const size_t of_a = (size_t)(a - s->processes), of_b = (size_t)(b - s->processes);
	const size_t first_of_b = LOWER_BOUND(s->n_owners, i, s->owners[i].process < of_b);
	size_t n = 0;

	for (size_t i = LOWER_BOUND(s->n_owners, k, s->owners[k].process < of_a);
	     i < s->n_owners && s->owners[i].process == of_a; i++) {
		const struct discover_owner *o = &s->owners[i];
		const struct discover_socket *socket = &s->netns[o->netns].sockets[o->socket];

		if (!socket->listening || socket->proto != DISCOVER_TCP)
			continue;
		for (size_t k = first_of_b; k < s->n_owners && s->owners[k].process == of_b; k++)
			if (s->owners[k].netns == o->netns && s->owners[k].socket == o->socket) {
				n++;
				break;
			}
	}
	return n;
}

static bool have_same_listeners(const struct snapshot *s, const struct discover_process *a,
				const struct discover_process *b)
{
	const size_t n = shared_listeners(s, a, b);

	return n && n == shared_listeners(s, a, a) && n == shared_listeners(s, b, b);
}

/*
 * A worker may change its name, as that of Varnish does, or its arguments, as those of nginx do.
 * Those of uvicorn change both, and keep only the listening sockets. But forks that take different
 * names are different services, of which their parent is only the launcher.
 */
static bool is_worker_of(const struct snapshot *s, const struct discover_process *p,
			 const struct discover_process *parent)
{
	if (!strcmp(p->comm, parent->comm) || have_same_listeners(s, p, parent))
		return true;
	if (!have_same_arguments(p, parent))
		return false;
	for (const struct discover_process *x = s->processes; x < s->processes + s->n_processes;
	     x++)
		if (x->ppid == parent->pid && have_same_arguments(x, parent) &&
		    strcmp(x->comm, p->comm) != 0 && strcmp(x->comm, parent->comm) != 0)
			return false;
	return true;
}

/* The topmost ancestor that runs the same program, since a server's workers belong to it. */
static const struct discover_process *main_process_of(const struct snapshot *s,
						      const struct discover_process *p)
{
	const struct discover_process *self = snapshot__process(s, s->self), *up;

	for (size_t i = 0; i < s->n_processes; i++, p = up) {
		up = snapshot__process(s, p->ppid);
		if (!up || !is_worker_of(s, p, up) || up->netns != p->netns ||
		    process__is_ancestor(s, up, self))
			break;
	}
	return p;
}

/*
 * Select by PID. A program name would survive a restart, but would also match any python3 that
 * someone starts later.
 */
static char *program_selector(const struct snapshot *s, const struct discover_process *p)
{
	return xasprintf("tree:%d", main_process_of(s, p)->pid);
}

/* Returns the selector of the service of @p, and a name for it in @ret_name. */
static char *selector_of(const struct snapshot *s, const struct discover_process *p,
			 const char **ret_name)
{
	const struct discover_process *self = snapshot__process(s, s->self);
	const struct discover_cgroup *cgroup = DISCOVER_AT(s->cgroups, p->cgroup);
	const struct discover_container *c = process__container(s, p);
	const struct discover_pod *pod = cgroup ? DISCOVER_AT(s->pods, cgroup->pod) : NULL;
	const struct discover_netns *netns = &s->netns[p->netns];
	const char *project = c ? label(c, "com.docker.compose.project=") : NULL;
	/* The container or unit in which chaos runs, such as a CI job, is not one service. */
	const bool ours = self && self->cgroup == p->cgroup;

	if (!ours && project && (*ret_name = label(c, "com.docker.compose.service=")))
		return xasprintf("compose:%s/%s", project, *ret_name);
	if (!ours && pod && pod->ns && (*ret_name = pod->name))
		return xasprintf("pod:%s/%s", pod->ns, pod->name);
	if (!ours && c)
		return xasprintf("container:%s", *ret_name = c->name ?: c->id);
	if (!netns->self && !netns->host && (*ret_name = netns->name))
		return xasprintf("netns:%s", netns->name);
	if (!ours && cgroup && cgroup->unit && strstr(cgroup->unit, ".service") &&
	    strncmp(cgroup->unit, "user@", strlen("user@")) != 0)
		return xasprintf("unit:%s", *ret_name = cgroup->unit);
	*ret_name = p->comm;
	return program_selector(s, p);
}

static bool is_taken(const struct app_services *all, const char *name)
{
	for (size_t i = 0; i < all->n; i++)
		if (!strcmp(all->v[i].name, name))
			return true;
	/* The last three are not strings in YAML. */
	return system__has("all other localhost null Null NULL", name);
}

static void set_unique_name(const struct app_services *all, struct app_service *x)
{
	char name[sizeof(x->name)];

	snprintf(name, sizeof(name), "%s", x->base);
	for (int i = 2; is_taken(all, name); i++)
		snprintf(name, sizeof(name), "%s-%d", x->base, i);
	memcpy(x->name, name, sizeof(name));
}

static void name_service(const struct app_services *all, const char *text, struct app_service *x)
{
	size_t n = 0;

	for (; *text && strcmp(text, ".service") != 0 && n < sizeof(x->base) - 1; text++)
		if (n || isalnum((unsigned char)*text))
			x->base[n++] = isalnum((unsigned char)*text) || *text == '_' ? *text : '-';
	if (!n)
		snprintf(x->base, sizeof(x->base), "service");
	set_unique_name(all, x);
}

void app_services__rename(struct app_services *all, const bool *keep)
{
	for (size_t i = 0; i < all->n; i++)
		all->v[i].name[0] = '\0';
	for (size_t i = 0; i < all->n; i++)
		if (keep[i])
			set_unique_name(all, &all->v[i]);
	for (size_t i = 0; i < all->n; i++)
		if (!keep[i])
			set_unique_name(all, &all->v[i]);
}

/* Adds process @i to its service. @selector, unless NULL, replaces the one that it would get. */
static void add_process(struct app_services *all, size_t i, const char *selector)
{
	const struct discover_process *p = &all->s->processes[i];
	const struct discover_container *c = process__container(all->s, p);
	_cleanup_free_ char *own = NULL;
	struct app_service *x = all->v;
	const char *name;

	if (p->kernel || p->netns == DISCOVER_NONE || (c && c->infra) || all->of_process[i])
		return;
	own = selector_of(all->s, p, &name);
	selector = selector ?: own;
	while (x < all->v + all->n && strcmp(x->selector, selector) != 0)
		x++;
	if (x == all->v + all->n) {
		const struct discover_netns *netns = &all->s->netns[p->netns];

		*x = (struct app_service){.selector = xstrdup(selector), .netns = p->netns};
		x->own_netns = !netns->self && !netns->host &&
			       (c || !strncmp(selector, "netns:", strlen("netns:")));
		name_service(all, name, x);
		all->n++;
	}
	x->replicated |= x->netns != p->netns;
	all->of_process[i] = x;
}

/* Returns whether @m is a single process that has forked workers, as PostgreSQL and nginx do. */
static bool has_workers(const struct snapshot *s, const struct discover_match *m)
{
	const struct discover_process *parent =
		m->n_processes == 1 ? &s->processes[m->processes[0]] : NULL;

	for (size_t i = 0; parent && i < s->n_processes; i++)
		if (s->processes[i].ppid == parent->pid &&
		    is_worker_of(s, &s->processes[i], parent))
			return true;
	return false;
}

/*
 * A container or pod selector may match several services, a program name is replaced by the
 * processes that have it now, and a PID includes its workers. Any other stays as the user wrote it.
 */
static int add_selector(struct app_services *all, const char *text, struct error *err)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_(selector__reset) struct selector sel = {0};
	bool may_match_several;
	int r = selector__parse_short(text, &sel, err);

	if (r)
		return r;
	if (!sel.query || sel.kind == SELECTOR_CIDR || sel.kind == SELECTOR_INTERFACE)
		return err__set(
			err, -EINVAL,
			"`%.64s` selects no processes; expected e.g. `compose:shop/*`, `container:web` or `unit:app`",
			text);
	r = discover__match(all->s, sel.query, &m, err);
	if (r)
		return r;
	if (sel.kind == SELECTOR_NETNS && m.n_processes &&
	    all->s->processes[m.processes[0]].netns != DISCOVER_NONE &&
	    all->s->netns[all->s->processes[m.processes[0]].netns].self)
		return err__set(
			err, -EINVAL,
			"`%.64s` is the namespace that chaos itself runs in; run `chaos init` outside it, or select the server's processes, as in `comm:nginx`",
			text);
	if (!strncmp(text, "pid:", strlen("pid:")) && has_workers(all->s, &m)) {
		_cleanup_free_ char *tree = xasprintf("tree:%s", text + strlen("pid:"));

		return add_selector(all, tree, err);
	}
	may_match_several = sel.kind == SELECTOR_CONTAINER || sel.kind == SELECTOR_PODS ||
			    (sel.kind == SELECTOR_UNIT && strpbrk(text, "*?"));
	for (size_t i = 0; i < m.n_processes; i++) {
		_cleanup_free_ char *tree =
			sel.query->comm
				? program_selector(all->s, &all->s->processes[m.processes[i]])
				: NULL;

		add_process(all, m.processes[i], may_match_several ? NULL : tree ?: text);
	}
	return 0;
}

/* ---- what they listen on ---- */

bool app_service__listens_on(const struct app_service *x, uint16_t port)
{
	for (size_t i = 0; i < x->n_ports; i++)
		if (x->ports[i] == port)
			return true;
	return false;
}

/* Returns whether @pid has one of the listening sockets in @table, which is its /proc/PID/net/unix. */
static bool has_unix_listener(pid_t pid, const char *table)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/fd", pid);
	_cleanup_closedir_ DIR *fds = opendir(path);

	for (const struct dirent *e; fds && (e = readdir(fds));) {
		char link[64], row[64];

		if (file__read_link(dirfd(fds), e->d_name, link, sizeof(link)) < 0 ||
		    strncmp(link, "socket:[", strlen("socket:[")) != 0)
			continue;
		/* The columns are the flag __SO_ACCEPTCON, SOCK_STREAM, the state and the inode. */
		snprintf(row, sizeof(row), " 00010000 0001 01 %5lu ",
			 strtoul(link + strlen("socket:["), NULL, 10));
		if (strstr(table, row))
			return true;
	}
	return false;
}

bool app_services__listens_on_unix(const struct app_services *all, const struct app_service *x)
{
	_cleanup_free_ char *table = NULL;

	for (size_t i = 0; i < all->s->n_processes; i++) {
		const pid_t pid = all->s->processes[i].pid;
		char path[64];
		size_t len;

		if (all->of_process[i] != x)
			continue;
		snprintf(path, sizeof(path), "/proc/%d/net/unix", pid);
		if ((table || !file__read(path, 16 << 20, &table, &len)) &&
		    has_unix_listener(pid, table))
			return true;
	}
	return false;
}

static void recognize(struct app_service *x, const char *comm, uint16_t port)
{
	for (size_t i = 0; i < ARRAY_SIZE(known_servers) && !x->known; i++)
		if (known_servers[i].port == port ||
		    (*comm && system__has(known_servers[i].comms, comm)))
			x->known = &known_servers[i];
}

static void add_ports(struct app_services *all)
{
	const struct snapshot *s = all->s;

	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++) {
		const struct discover_socket *k = &s->netns[o->netns].sockets[o->socket];
		struct app_service *x = all->of_process[o->process];

		if (!x || !k->listening || k->proto != DISCOVER_TCP)
			continue;
		recognize(x, s->processes[o->process].comm, k->local_port);
		x->proxy |= system__has(proxies, s->processes[o->process].comm);
		if (x->n_ports < SERVICE_PORTS_MAX && !app_service__listens_on(x, k->local_port))
			x->ports[x->n_ports++] = k->local_port;
	}
}

/* Chooses the address as a run will, so that the experiment reaches what has responded here. */
static void find_address(const struct app_services *all, struct app_service *x)
{
	const struct discover_netns *netns = &all->s->netns[x->netns];
	_cleanup_free_ bool *processes = xcalloc(all->s->n_processes + 1, sizeof(*processes));
	_cleanup_(listen_addresses__reset) struct listen_addresses l = {0};
	char usual[sizeof(x->ip)] = "127.0.0.1";

	for (size_t i = netns->scan.n_addrs; !netns->self && i-- > 0;) {
		const struct addr_info *a = &netns->scan.addrs[i];

		if (a->family == AF_INET && a->addr[0] != 127)
			inet_ntop(AF_INET, a->addr, usual, sizeof(usual));
	}
	for (size_t i = 0; i < all->s->n_processes; i++)
		processes[i] = all->of_process[i] == x;
	l = listen_addresses__find(
		all->s, &(struct listener_filter){.netns = x->netns, .processes = processes},
		netns->self);
	snprintf(x->ip, sizeof(x->ip), "%s", listen_addresses__choose(&l, usual));
}

int app_services__find(const struct snapshot *s, const char *const *selectors, size_t n,
		       struct app_services *ret, struct error *err)
{
	const struct discover_process *self = snapshot__process(s, s->self);
	/* The array never has to grow, so pointers to services stay valid. */
	_cleanup_(app_services__reset) struct app_services all = {
		.s = s,
		.v = xcalloc(s->n_processes + REMOTE_SERVICES_MAX, sizeof(*all.v)),
		.of_process = xcalloc(s->n_processes + 1, sizeof(struct app_service *)),
	};

	for (size_t i = 0; i < n; i++) {
		int r = add_selector(&all, selectors[i], err);

		if (r)
			return r;
	}
	/* A process without sockets takes no part in any call. */
	for (size_t i = 0; !n && i < s->n_owners; i++) {
		const struct discover_process *p = &s->processes[s->owners[i].process];

		if (!system__has(machine_daemons, p->comm) && !process__is_ancestor(s, p, self))
			add_process(&all, s->owners[i].process, NULL);
	}
	add_ports(&all);
	for (size_t i = 0; i < all.n; i++)
		find_address(&all, &all.v[i]);
	*ret = all;
	all = (struct app_services){0};
	return 0;
}

void app_services__reset(struct app_services *all)
{
	for (size_t i = 0; i < all->n; i++)
		free(all->v[i].selector);
	free(all->v);
	free(all->of_process);
	*all = (struct app_services){0};
}

/* ---- the services at the ends of a connection ---- */

/* The service that has namespace @netns to itself, or NULL. */
static struct app_service *netns_sole_service(const struct app_services *all, uint32_t netns)
{
	for (size_t i = 0; i < all->s->n_processes; i++)
		if (all->s->processes[i].netns == netns && all->of_process[i] &&
		    all->of_process[i]->own_netns)
			return all->of_process[i];
	return NULL;
}

struct app_service *app_services__owner(const struct app_services *all, uint32_t netns,
					size_t socket)
{
	const struct snapshot *s = all->s;

	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++)
		if (o->netns == netns && o->socket == socket && all->of_process[o->process])
			return all->of_process[o->process];
	/* A closed connection has no owner, but stays for a minute in TIME_WAIT. */
	return netns_sole_service(all, netns);
}

static bool has_address(const struct discover_netns *netns, const struct chaos_addr *addr)
{
	for (size_t i = 0; i < netns->scan.n_addrs; i++) {
		const struct addr_info *a = &netns->scan.addrs[i];
		const struct chaos_addr own = addr__from(a->family, a->addr);

		if (addr__equal(&own, addr))
			return true;
	}
	return false;
}

bool app_services__is_host(const struct app_services *all, uint8_t family, const uint8_t addr[16])
{
	const struct chaos_addr a = addr__from(family, addr);
	bool found = false;

	for (uint32_t i = 0; i < all->s->n_netns && !addr__is_loopback(&a); i++) {
		if (!has_address(&all->s->netns[i], &a))
			continue;
		/* Separate networks may use the same address. */
		if (!all->s->netns[i].self)
			return false;
		found = true;
	}
	return found;
}

struct app_service *app_services__at(const struct app_services *all, uint8_t family,
				     const uint8_t addr[16])
{
	const struct chaos_addr a = addr__from(family, addr);
	struct app_service *found = NULL;
	size_t n = 0;

	for (uint32_t i = 0; i < all->s->n_netns && !addr__is_loopback(&a); i++)
		if (has_address(&all->s->netns[i], &a) && !n++)
			found = netns_sole_service(all, i);
	return n == 1 ? found : NULL;
}

static bool is_remote(const struct app_service *x)
{
	return !strncmp(x->selector, "cidr:", strlen("cidr:"));
}

/* Returns whether @o owns a socket that a client in @netns reaches at @addr and @port. */
static bool listens_at(const struct snapshot *s, const struct discover_owner *o, uint32_t netns,
		       const struct chaos_addr *addr, uint16_t port)
{
	const struct discover_socket *k = &s->netns[o->netns].sockets[o->socket];

	return k->listening && k->proto == DISCOVER_TCP && k->local_port == port &&
	       discover_socket__accepts(k, addr) &&
	       (addr__is_loopback(addr) || has_address(&s->netns[netns], addr)
			? o->netns == netns
			: has_address(&s->netns[o->netns], addr));
}

/* Returns the argument of @p that follows @option, or "". */
static const char *option_of(const struct discover_process *p, const char *option)
{
	for (const char *arg = p->argv, *end = arg + p->argv_len; arg < end; arg += strlen(arg) + 1)
		if (!strcmp(arg, option) && arg + strlen(arg) + 1 < end)
			return arg + strlen(arg) + 1;
	return "";
}

/*
 * Docker publishes a port on loopback through docker-proxy, which opens connections of its own. If
 * that listens at *@addr and *@port, this replaces them by those of the container and returns true.
 */
static bool follow_proxy(const struct snapshot *s, uint32_t netns, struct chaos_addr *addr,
			 uint16_t *port)
{
	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++) {
		const struct discover_process *p = &s->processes[o->process];
		struct chaos_addr container;
		uint64_t number;

		if (strcmp(p->comm, "docker-proxy") != 0 || !listens_at(s, o, netns, addr, *port) ||
		    addr__parse(option_of(p, "-container-ip"), &container) ||
		    !units__unsigned(option_of(p, "-container-port"), UINT16_MAX, &number))
			continue;
		*addr = container;
		*port = (uint16_t)number;
		return true;
	}
	return false;
}

bool app_services__is_proxied(const struct app_services *all, uint32_t netns, uint8_t family,
			      const uint8_t addr[16], uint16_t port)
{
	struct chaos_addr a = addr__from(family, addr);

	return follow_proxy(all->s, netns, &a, &port);
}

struct app_service *app_services__server(const struct app_services *all, uint32_t netns,
					 uint8_t family, const uint8_t addr[16], uint16_t port)
{
	const struct snapshot *s = all->s;
	struct chaos_addr a = addr__from(family, addr);
	struct app_service *found = NULL;
	char ip[sizeof(all->v->ip)];
	uint32_t found_in = 0;
	bool ambiguous = false;

	follow_proxy(s, netns, &a, &port);
	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++) {
		if (!all->of_process[o->process] || !listens_at(s, o, netns, &a, port))
			continue;
		if (o->netns == netns)
			return all->of_process[o->process];
		/* Separate networks may use the same address. */
		ambiguous |= found && o->netns != found_in;
		found = found ?: all->of_process[o->process];
		found_in = o->netns;
	}
	if (found && !ambiguous)
		return found;
	addr__format(&a, ip, sizeof(ip));
	for (struct app_service *x = all->v; x < all->v + all->n; x++)
		if (is_remote(x) && x->ports[0] == port && !strcmp(x->ip, ip))
			return x;
	return NULL;
}

/* The service of a process includes its workers, and the rest of its container or unit. */
static struct app_service *add_local_server(struct app_services *all, size_t process)
{
	const struct snapshot *s = all->s;
	const size_t n = all->n;
	const char *name;
	_cleanup_free_ char *selector = selector_of(s, &s->processes[process], &name);

	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++) {
		_cleanup_free_ char *other =
			s->processes[o->process].netns == DISCOVER_NONE
				? NULL
				: selector_of(s, &s->processes[o->process], &name);

		if (other && !strcmp(other, selector))
			add_process(all, o->process, NULL);
	}
	add_ports(all);
	if (all->n > n)
		all->v[n].outside = true;
	return all->of_process[process];
}

static struct app_service *add_remote_server(struct app_services *all, uint32_t netns,
					     const struct chaos_addr *addr, uint16_t port)
{
	struct app_service x = {.netns = netns, .outside = true, .ports = {port}, .n_ports = 1};
	_cleanup_free_ char *name = NULL;

	if (all->n_remote == REMOTE_SERVICES_MAX)
		return NULL;
	addr__format(addr, x.ip, sizeof(x.ip));
	x.selector = xasprintf("cidr:%s#%u", x.ip, port);
	recognize(&x, "", port);
	name = x.known ? xstrdup(x.known->name) : xasprintf("port-%u", port);
	for (char *c = name; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	name_service(all, name, &x);
	all->n_remote++;
	all->v[all->n] = x;
	return &all->v[all->n++];
}

struct app_service *app_services__add_server(struct app_services *all, uint32_t netns,
					     uint8_t family, const uint8_t addr[16], uint16_t port)
{
	const struct snapshot *s = all->s;
	const struct discover_process *self = snapshot__process(s, s->self);
	struct chaos_addr a = addr__from(family, addr);
	size_t n_namespaces = 0;

	follow_proxy(s, netns, &a, &port);
	/* Separate networks may use the same address, and then only the address is certain. */
	for (size_t i = 0; i < s->n_netns && !addr__is_loopback(&a); i++)
		n_namespaces += has_address(&s->netns[i], &a);
	for (const struct discover_owner *o = s->owners;
	     n_namespaces < 2 && o < s->owners + s->n_owners; o++) {
		const struct discover_process *p = &s->processes[o->process];

		if (!listens_at(s, o, netns, &a, port))
			continue;
		if (p->netns == DISCOVER_NONE || system__has(machine_daemons, p->comm) ||
		    process__is_ancestor(s, p, self))
			return NULL;
		return add_local_server(all, o->process);
	}
	return addr__is_loopback(&a) || port == 53 ? NULL : add_remote_server(all, netns, &a, port);
}

/* ---- suggestions for an invalid selector ---- */

/* Only a recent connection shows where a published @port leads. */
static char *guess_by_translation(const struct app_services *all, uint16_t port)
{
	for (uint32_t i = 0; i < all->s->n_netns; i++) {
		const struct discover_netns *n = &all->s->netns[i];

		for (size_t k = 0; n->self && k < n->n_nat; k++) {
			const struct discover_nat *t = &n->nat[k];
			const struct chaos_addr published = addr__from(t->family, t->orig_dst);
			const struct app_service *x;

			if (t->proto != IPPROTO_TCP || t->orig_port != port ||
			    !addr__is_loopback(&published))
				continue;
			x = app_services__server(all, i, t->family, t->server, t->server_port);
			if (x)
				return xasprintf("`%s#%u`", x->selector, t->server_port);
		}
	}
	return NULL;
}

/* A server of this machine is preferred to one in a container. */
static char *guess_by_port(const struct app_services *all, uint16_t port)
{
	const struct app_service *found = NULL;
	struct chaos_addr a;

	addr__parse("127.0.0.1", &a);
	for (uint32_t i = 0; i < all->s->n_netns; i++)
		if (all->s->netns[i].self && follow_proxy(all->s, i, &a, &port))
			found = app_services__server(all, i, AF_INET6, (const uint8_t *)&a, port);
	if (found)
		return xasprintf("`%s#%u`", found->selector, port);
	for (const struct app_service *x = all->v; x < all->v + all->n; x++)
		if (app_service__listens_on(x, port) && (!found || all->s->netns[x->netns].self))
			found = x;
	return found ? xasprintf("`%s#%u`", found->selector, port) : NULL;
}

static bool matches(const struct snapshot *s, const char *selector)
{
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	struct error ignored = {0};

	return !selector_query__parse(selector, &t, &ignored) &&
	       !discover__match(s, &t, &m, &ignored);
}

static char *guess_by_name(const struct app_services *all, const char *name, const char *port)
{
	static const char *const kinds[] = {"container", "compose", "netns", "unit", "pod", "comm"};
	char *list = NULL;

	/* Many projects have a `db`, and the first that is found may be someone else's. */
	for (const struct app_service *x = all->v; x < all->v + all->n; x++) {
		_cleanup_free_ char *before = NULL;

		/* The name of @x is no help, since it is made unique: the second `db` is `db-2`. */
		if (strncmp(x->selector, "compose:", strlen("compose:")) != 0 ||
		    strcmp(strrchr(x->selector, '/') + 1, name) != 0)
			continue;
		before = list;
		list = xasprintf("%s%s`%s%s`", before ?: "", before ? " or " : "", x->selector,
				 port);
	}
	if (list)
		return list;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		_cleanup_free_ char *selector = xasprintf("%s:%s", kinds[i], name);

		if (matches(all->s, selector))
			return xasprintf("`%s%s`", selector, port);
	}
	return NULL;
}

char *app_services__guess(const char *text)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	_cleanup_(app_services__reset) struct app_services all = {0};
	_cleanup_free_ char *host = NULL;
	const uint16_t port = selector__split_port(text, &host);
	struct error ignored = {0};
	char suffix[8] = "";

	if (strchr(host, ':') && !selector__is_local(host))
		return NULL;
	if (snapshot__take("", &s, &ignored))
		return NULL;
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	app_services__find(&s, NULL, 0, &all, &ignored);
	if (selector__is_local(host)) {
		snapshot__load_nat(&s, false);
		return guess_by_translation(&all, port) ?: guess_by_port(&all, port);
	}
	if (port)
		snprintf(suffix, sizeof(suffix), "#%u", port);
	return guess_by_name(&all, host, suffix);
}
