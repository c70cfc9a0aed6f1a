// SPDX-License-Identifier: GPL-2.0-only
#include "cli/init/survey.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/resolver.h"
#include "lib/os/worker.h"
#include "lib/text.h"
#include "spec/experiment/experiment.h"
#include "systems/system.h"
#include "systems/transport/http.h"

#include <ctype.h>
#include <fcntl.h>
#include <string.h>

/* A port that does not speak HTTP may keep silent, so a guess gets less time. */
#define GUESS_TIMEOUT_NS (3 * NS_PER_S)
#define REQUEST_TIMEOUT_NS (10 * NS_PER_S)
/* More than one, because a cache or a load balancer may hide a dependency from the first. */
enum { REQUESTS = 5, BODY_MAX = 4096 };

/* ---- requests ---- */

struct survey_request {
	const char *url;
	int64_t timeout_ns;
	int *status; /* shared with the worker */
};

static void send_request(void *arg)
{
	const struct survey_request *q = arg;
	struct http h;

	http__init(&h, BODY_MAX);
	*q->status = http__request(&h, q->url, NULL, clock__now() + q->timeout_ns) ?: (int)h.status;
}

/* GETs @url from the namespace of @inside, or of chaos. Returns the status or a negative errno. */
static int get(const struct survey *v, const struct app_service *inside, const char *url,
	       int64_t timeout_ns)
{
	_cleanup_free_ char *path = xasprintf(
		"/proc/%d/ns/net", inside ? v->snapshot.netns[inside->netns].pid : getpid());
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct survey_request q = {url, timeout_ns, shared__new(sizeof(int))};
	const struct worker_job job = {.netns_fd = fd, .run = send_request, .arg = &q};
	struct error ignored = {0};
	struct worker w = {0};
	int r;

	*q.status = -ETIMEDOUT;
	r = worker__start(&w, &job, &ignored);
	worker__join(&w, clock__now() + 2 * timeout_ns);
	if (!r)
		r = *q.status ?: -EPROTO;
	shared__free(q.status, sizeof(int));
	return r;
}

/* The experiment may name a service in its URL, so these requests must resolve it too. */
static void define_names(const struct app_services *all, const char *url)
{
	_cleanup_(cleanup_text) struct text hosts = {0};
	_cleanup_close_ int own = netns__open_self();

	for (const struct app_service *x = all->v; x < all->v + all->n; x++)
		if (endpoint__is_named_in(x->name, url))
			text__add(&hosts, "%s %s\n", x->ip, x->name);
	if (hosts.n)
		resolver__add_hosts(own, hosts.v);
}

/* ---- the entry point ---- */

/* Returns the URL that has responded on @port of @x, and fills in @v; or NULL. */
static char *try_port(struct survey *v, const struct app_service *x, uint16_t port)
{
	static const char *const paths[] = {"/", "/health", "/healthz"};
	const char *ip = x->ip, *path = paths[0];
	_cleanup_free_ char *url = xasprintf("http://%s:%u/", ip, port);
	int status = get(v, NULL, url, GUESS_TIMEOUT_NS);
	/* A rootless container, or one on an internal network, has no route from this machine. */
	const bool inside = status < 0 && x->own_netns;

	if (inside)
		ip = "127.0.0.1";
	for (size_t i = !inside; i < ARRAY_SIZE(paths) && (!i || status >= 400); i++) {
		_cleanup_free_ char *other = xasprintf("http://%s:%u%s", ip, port, paths[i]);
		const int r = get(v, inside ? x : NULL, other, GUESS_TIMEOUT_NS);

		if (!i || (r > 0 && r < 400)) {
			status = r;
			path = paths[i];
		}
	}
	if (status < 0)
		return NULL;
	v->entry = x;
	v->status = status;
	v->from_inside = inside;
	v->url = x->own_netns && !inside && !x->replicated
			 ? xasprintf("http://${%s.ip}:%u%s", x->name, port, path)
			 : xasprintf("http://%s:%u%s", ip, port, path);
	return xasprintf("http://%s:%u%s", ip, port, path);
}

static bool is_compose(const struct app_service *x)
{
	return !strncmp(x->selector, "compose:", strlen("compose:"));
}

/* A higher rank is more likely to be what the users of the application call. */
static int rank_of(const struct survey *v, const struct app_service *x)
{
	int rank = 4 * is_compose(x) + 4 * x->own_netns + 2;

	for (size_t i = 0; i < v->n_calls; i++)
		if (v->calls[i].to == x && v->calls[i].from)
			return rank - 2;
	return rank + system__has("web www app api frontend gateway proxy nginx", x->name);
}

enum { RANK_MAX = 11 };

static char *guess_url(struct survey *v)
{
	const struct app_services *all = &v->services;
	char *url = NULL;

	for (int rank = RANK_MAX; rank >= 0; rank--)
		for (const struct app_service *x = all->v; x < all->v + all->n; x++)
			for (size_t i = 0; i < x->n_ports && !url && !x->known; i++)
				if (rank_of(v, x) == rank)
					url = try_port(v, x, x->ports[i]);
	return url;
}

static uint16_t port_of(const char *url)
{
	const char *host = strstr(url, "//") + 2;
	const char *colon = memrchr(host, ':', strcspn(host, "/?#"));

	if (colon && isdigit((unsigned char)colon[1]))
		return (uint16_t)strtoul(colon + 1, NULL, 10);
	return strncmp(url, "https", strlen("https")) ? 80 : 443;
}

/* The service behind the user's URL: by its name, its address, a published port, or its port. */
static const struct app_service *entry_of(const struct survey *v, const char *url)
{
	const struct app_services *all = &v->services;
	const struct app_service *found = NULL;
	const uint16_t port = port_of(url);

	for (const struct app_service *x = all->v; x < all->v + all->n; x++)
		if (endpoint__is_named_in(x->name, url) ||
		    (app_service__listens_on(x, port) &&
		     (x->own_netns ? endpoint__is_named_in(x->ip, url)
				   : v->snapshot.netns[x->netns].self)))
			return x;
	for (uint32_t i = 0; i < v->snapshot.n_netns; i++)
		for (size_t k = 0; k < v->snapshot.netns[i].n_nat && !found; k++) {
			const struct discover_nat *t = &v->snapshot.netns[i].nat[k];

			if (v->snapshot.netns[i].self && t->orig_port == port)
				found = app_services__server(all, i, t->family, t->server,
							     t->server_port);
		}
	/* A proxy such as docker-proxy has connected to it from outside the application. */
	for (size_t i = 0; i < v->n_calls && !found; i++)
		if (v->calls[i].used && !v->calls[i].from && !v->calls[i].to->known)
			found = v->calls[i].to;
	return found;
}

/* ---- calls ---- */

static void add_call(struct survey *v, const struct app_service *from, const struct app_service *to,
		     bool used)
{
	size_t i = 0;

	if (!to || from == to)
		return;
	while (i < v->n_calls && (v->calls[i].from != from || v->calls[i].to != to))
		i++;
	if (i == v->n_calls)
		*ARRAY_ADD(v->calls, v->n_calls) = (struct service_call){from, to};
	v->calls[i].used |= used;
}

/* True if the socket with the counters @t did not exist in @before, or has carried data since. */
static bool was_used(const struct snapshot *before, const struct discover_netns *netns,
		     const struct discover_traffic *t)
{
	for (const struct discover_netns *n = before->netns; n < before->netns + before->n_netns;
	     n++)
		for (size_t i = 0; netns_id__equal(&n->id, &netns->id) && i < n->n_sockets; i++)
			if (n->traffic[i].cookie == t->cookie)
				return t->counted && t->bytes_sent != n->traffic[i].bytes_sent;
	return true;
}

/* The socket at either end reveals a call. After a close, only the one in TIME_WAIT remains. */
static void find_calls(struct survey *v, const struct snapshot *before)
{
	const struct app_services *all = &v->services;

	v->n_calls = 0;
	for (uint32_t n = 0; n < v->snapshot.n_netns; n++) {
		const struct discover_netns *netns = &v->snapshot.netns[n];

		for (size_t i = 0; i < netns->n_sockets; i++) {
			const struct discover_socket *k = &netns->sockets[i];
			const struct app_service *from, *to;

			if (k->listening || k->proto != DISCOVER_TCP)
				continue;
			to = k->accepted ? app_services__server(all, n, k->family, k->local,
								k->local_port)
					 : app_services__server(all, n, k->family, k->remote,
								k->remote_port);
			if (!to)
				continue;
			from = k->accepted ? app_services__at(all, k->family, k->remote)
					   : app_services__owner(all, n, i);
			add_call(v, from, to,
				 before && was_used(before, netns, &netns->traffic[i]));
		}
	}
}

static bool same_project(const struct app_service *a, const struct app_service *b)
{
	return is_compose(a) && !strncmp(a->selector, b->selector, strcspn(a->selector, "/") + 1);
}

/* Without selectors, the application is the entry point, its project, and all that these call. */
static void mark_relevant(struct survey *v, bool selected)
{
	const struct app_services *all = &v->services;
	const struct app_service *entry = v->entry;

	v->relevant = xcalloc(all->n + 1, sizeof(*v->relevant));
	for (size_t i = 0; i < all->n; i++)
		v->relevant[i] =
			selected || (entry ? entry == &all->v[i] || same_project(entry, &all->v[i])
					   : all->v[i].known != NULL);
	for (size_t round = 0; round < v->n_calls; round++)
		for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
			if (c->from ? v->relevant[c->from - all->v]
				    : c->used && entry && c->to->netns == entry->netns)
				v->relevant[c->to - all->v] = true;
}

/* ---- the survey ---- */

static int discover_services(struct survey *v, const char *const *selectors, size_t n,
			     struct error *err)
{
	int r = snapshot__take("", &v->snapshot, err);

	if (r)
		return r;
	snapshot__load(&v->snapshot, SNAPSHOT_TRAFFIC);
	snapshot__load_nat(&v->snapshot);
	return app_services__find(&v->snapshot, selectors, n, &v->services, err);
}

static const struct app_service *same_service(const struct app_services *all,
					      const struct app_service *x)
{
	for (size_t i = 0; x && i < all->n; i++)
		if (!strcmp(all->v[i].selector, x->selector))
			return &all->v[i];
	return NULL;
}

int survey__take(const char *const *selectors, size_t n, const char *url, struct survey *ret,
		 struct error *err)
{
	_cleanup_(survey__reset) struct survey before = {0};
	_cleanup_free_ char *guess = NULL;
	int r = discover_services(&before, selectors, n, err);

	if (r)
		return r;
	find_calls(&before, NULL);
	if (url)
		define_names(&before.services, url);
	else
		url = guess = guess_url(&before);
	for (int i = 0; url && i < REQUESTS && before.status >= 0; i++)
		before.status = get(&before, before.from_inside ? before.entry : NULL, url,
				    REQUEST_TIMEOUT_NS);
	r = discover_services(ret, selectors, n, err);
	if (r)
		return r;
	find_calls(ret, &before.snapshot);
	ret->guessed = guess;
	ret->from_inside = before.from_inside;
	ret->status = before.status;
	ret->url = guess ? TAKE_PTR(before.url) : url ? xstrdup(url) : NULL;
	ret->entry = guess ? same_service(&ret->services, before.entry)
		     : url ? entry_of(ret, url)
			   : NULL;
	mark_relevant(ret, n);
	return 0;
}

void survey__reset(struct survey *v)
{
	app_services__reset(&v->services);
	snapshot__reset(&v->snapshot);
	free(v->relevant);
	free(v->calls);
	free(v->url);
	*v = (struct survey){0};
}
