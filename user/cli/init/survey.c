// SPDX-License-Identifier: GPL-2.0-only
#include "cli/init/survey.h"

#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/clock.h"
#include "lib/os/resolver.h"
#include "lib/os/worker.h"
#include "lib/text.h"
#include "spec/experiment/experiment.h"
#include "systems/system.h"
#include "systems/transport/grpc.h"
#include "systems/transport/http.h"
#include "systems/transport/sock.h"

#include <ctype.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

/* A port that does not speak HTTP may never respond, so a guess has a shorter timeout. */
#define GUESS_TIMEOUT_NS (3 * NS_PER_S)
#define REQUEST_TIMEOUT_NS (10 * NS_PER_S)
/* More than one, because a cache or a load balancer may hide a dependency from the first. */
enum { REQUESTS = 5, BODY_MAX = 4096 };
/* An application that responds within this time gets three times as many requests. */
#define FAST_NS (200 * NS_PER_MS)
enum { GRPC_ATTEMPTS = 20 };
/* A cache that lasts longer could let the file's shortest fault pass without a call. */
#define PAUSE_NS (2 * NS_PER_S)
/* How often a pause and the requests are repeated for a call that may be somebody else's. */
enum { CONFIRMATIONS = 2 };

/* ---- requests ---- */

/* In the order in which they are tried on a port. */
static const struct scheme {
	const char *name;
	const char *in_file; /* a workload has only http and https, and `system` selects gRPC */
	bool grpc;
} schemes[] = {
	{"http://", "http://"},
	{"https://", "https://"},
	{"grpc://", "http://", true},
	{"grpcs://", "https://", true},
};

static const struct scheme *scheme_of(const char *url)
{
	for (size_t i = 0; i < ARRAY_SIZE(schemes); i++)
		if (!strncmp(url, schemes[i].name, strlen(schemes[i].name)))
			return &schemes[i];
	return NULL;
}

bool survey__is_supported_scheme(const char *url)
{
	return scheme_of(url);
}

/* Converts @url to the form of a workload's `url`. */
static char *workload_url(const char *url)
{
	const struct scheme *s = scheme_of(url);
	const char *rest = url + strlen(s->name);

	return xasprintf("%s%.*s", s->in_file, (int)strcspn(rest, s->grpc ? "/" : ""), rest);
}

/* Returns a template that expands to @s, except for its ${uuid} and ${id}. */
static char *to_template(const char *s)
{
	struct text t = {0};

	for (; *s; s++) {
		const bool kept = !strncmp(s, "${uuid}", strlen("${uuid}")) ||
				  !strncmp(s, "${id}", strlen("${id}"));

		text__add(&t, "%s%c", *s == '$' && !kept ? "$" : "", *s);
	}
	return t.v ?: xstrdup("");
}

struct survey_request {
	const char *url, *body;
	int64_t timeout_ns;
	struct survey_response *response; /* shared with the worker */
};

static void save_peer(CURL *c, struct survey_response *response)
{
	char *ip = NULL;

	if (!c || curl_easy_getinfo(c, CURLINFO_PRIMARY_IP, &ip) || !ip)
		return;
	/* Servers print this address when they start, and Linux takes it for the loopback address. */
	addr__parse(strcmp(ip, "0.0.0.0") ? ip : "127.0.0.1", &response->peer);
}

/* The status is in a trailer, or in a header if there is no message. */
static size_t on_grpc_header(char *line, size_t size, size_t n, void *status)
{
	_cleanup_free_ char *text = xstrndup(line, size * n);
	const char *name = "grpc-status:";

	if (!strncmp(text, name, strlen(name))) {
		const unsigned long value = strtoul(text + strlen(name), NULL, 10);

		*(int *)status = value < GRPC_STATUSES ? (int)value : GRPC_UNKNOWN;
	}
	return size * n;
}

static size_t discard(char *data, size_t size, size_t n, void *arg)
{
	(void)data, (void)arg;
	return size * n;
}

/* Calls the standard health check. http__send() cannot, because the body has NUL bytes. */
static int check_health(const struct survey_request *q, const char *server)
{
	static const char empty_message[5];
	const struct http_options options = {.tls.insecure = q->response->untrusted, .http2 = true};
	_cleanup_free_ char *url = xasprintf("%s/%s", server, GRPC_HEALTH_CHECK);
	struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/grpc");
	CURL *c = curl_easy_init();
	CURLcode code;
	int r;

	headers = curl_slist_append(headers, "TE: trailers");
	q->response->grpc_status = -1;
	http__prepare(c, NULL);
	http__configure(c, &options);
	curl_easy_setopt(c, CURLOPT_URL, url);
	curl_easy_setopt(c, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(c, CURLOPT_POSTFIELDSIZE, (long)sizeof(empty_message));
	curl_easy_setopt(c, CURLOPT_POSTFIELDS, empty_message);
	curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, on_grpc_header);
	curl_easy_setopt(c, CURLOPT_HEADERDATA, &q->response->grpc_status);
	curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, discard);
	curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)(q->timeout_ns / NS_PER_MS));
	code = curl_easy_perform(c);
	r = http__errno(c, code);
	save_peer(c, q->response);
	curl_easy_cleanup(c);
	curl_slist_free_all(headers);
	if (code == CURLE_HTTP2_STREAM)
		return -EAGAIN;
	if (r)
		return r;
	return q->response->grpc_status < 0 ? -EPROTO : 200;
}

/*
 * A server that rejects a call before it has read the request also resets the stream. If both
 * arrive together, libcurl 7.88 discards the response.
 */
static int send_grpc(const struct survey_request *q, const char *server)
{
	int r = -EAGAIN;

	for (int i = 0; i < GRPC_ATTEMPTS && r == -EAGAIN; i++)
		r = check_health(q, server);
	return r == -EAGAIN ? -ECONNRESET : r;
}

static int send_http(const struct survey_request *q, const char *url)
{
	struct request_variables unique = {.run = request_variables__new_run()};
	_cleanup_free_ char *body =
		q->body ? request_variables__expand(&unique, q->body, NULL) : NULL;
	_cleanup_free_ char *template = to_template(url);
	_cleanup_free_ char *expanded = request_variables__expand(&unique, template, NULL);
	const char *method = body ? "POST" : NULL;
	/* The workload will have the same headers. */
	const struct http_request rq = {
		.url = expanded,
		.method = method,
		.body = body && *body ? body : NULL,
		.headers = http__headers(&(struct http_options){0}, method, body, NULL, NULL)};
	_cleanup_(http__reset) struct http h;
	int r;

	http__init(&h, BODY_MAX);
	h.any_certificate = q->response->untrusted;
	r = http__send(&h, &rq, clock__now() + q->timeout_ns);
	curl_slist_free_all(rq.headers);
	save_peer(h.easy, q->response);
	return r ?: (int)h.status;
}

static void send_request(void *arg)
{
	const struct survey_request *q = arg;
	_cleanup_free_ char *url = workload_url(q->url);
	const bool grpc = scheme_of(q->url)->grpc;
	const int64_t start_ns = clock__now();
	int r = grpc ? send_grpc(q, url) : send_http(q, url);

	q->response->elapsed_ns = clock__now() - start_ns;
	/* A password in the URL must not go to a server that has not been verified. */
	if (r == -EKEYREJECTED && !memchr(url, '@', strcspn(url, "?#"))) {
		q->response->untrusted = true;
		r = grpc ? send_grpc(q, url) : send_http(q, url);
	}
	q->response->status = r ?: -EPROTO;
}

/* Sends a request to @url from the namespace of @inside, or of chaos. */
static struct survey_response request(const struct survey *v, const struct app_service *inside,
				      const char *url, int64_t timeout_ns)
{
	_cleanup_free_ char *path = xasprintf(
		"/proc/%d/ns/net", inside ? v->snapshot.netns[inside->netns].pid : getpid());
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct survey_response response;
	struct survey_request q = {url, v->body, timeout_ns, shared__new(sizeof(response))};
	const struct worker_job job = {.netns_fd = fd, .run = send_request, .arg = &q};
	struct error ignored = {0};
	struct worker w = {0};
	int r;

	*q.response = (struct survey_response){.status = -ETIMEDOUT};
	r = worker__start(&w, &job, &ignored);
	worker__join(&w, clock__now() + 3 * timeout_ns);
	response = *q.response;
	response.status = r ?: response.status;
	response.elapsed_ns = CLAMP(response.elapsed_ns, 0, 3 * timeout_ns);
	/* The worker has read what a server sent, so its results are not trusted. */
	if (response.grpc_status < 0 || response.grpc_status >= GRPC_STATUSES)
		response.grpc_status = GRPC_UNKNOWN;
	shared__free(q.response, sizeof(response));
	return response;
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

/* Returns the URL of the first scheme that @port speaks, or NULL. @ret is the response to it. */
static char *find_scheme(const struct survey *v, const struct app_service *inside, const char *ip,
			 uint16_t port, struct survey_response *ret)
{
	char *found = NULL, address[SOCK_ADDRESS_SIZE];

	sock__address(ip, port, address);
	for (const struct scheme *s = schemes; s < schemes + ARRAY_SIZE(schemes); s++) {
		_cleanup_free_ char *url = xasprintf("%s%s", s->name, address);
		/*
		 * After the first, the port is known to react, and TLS takes time on a busy host.
		 */
		const struct survey_response r = request(
			v, inside, url, s == schemes ? GUESS_TIMEOUT_NS : REQUEST_TIMEOUT_NS);
		/* With these, a TLS server rejects plain HTTP, and a gRPC server a GET. */
		const bool wrong_protocol = r.status == 400 || r.status == 415;

		if (r.status > 0 && (!found || !wrong_protocol)) {
			free(found);
			found = TAKE_PTR(url);
			*ret = r;
		}
		/* Each further scheme would only wait for an unresponsive port again. */
		if ((r.status > 0 && !wrong_protocol) || r.status == -ETIMEDOUT ||
		    r.status == -ECONNREFUSED)
			break;
	}
	return found;
}

/* Returns the URL that has responded on @port of @x, and fills in @v; or NULL. */
static char *try_port(struct survey *v, const struct app_service *x, uint16_t port)
{
	static const char *const paths[] = {"/health", "/healthz"};
	_cleanup_free_ char *server = find_scheme(v, NULL, x->ip, port, &v->response);
	/* A rootless container, or one on an internal network, has no route from this machine. */
	const struct app_service *inside = !server && x->own_netns ? x : NULL;
	const char *path = "/";

	if (inside)
		server = find_scheme(v, inside, "127.0.0.1", port, &v->response);
	if (!server)
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(paths) && v->response.status >= 400; i++) {
		_cleanup_free_ char *url = xasprintf("%s%s", server, paths[i]);
		const struct survey_response r = request(v, inside, url, GUESS_TIMEOUT_NS);

		if (r.status > 0 && r.status < 400) {
			v->response = r;
			path = paths[i];
		}
	}
	v->entry = x;
	v->from_inside = inside;
	return xasprintf("%s%s", server, path);
}

/* Returns @url with its address replaced by ${NAME.ip}, if a restart may change the address. */
static char *with_variable(const struct survey *v, const char *url)
{
	const struct app_service *x = v->entry;

	if (!x || !x->own_netns || v->from_inside || x->replicated)
		return xstrdup(url);
	return xasprintf("%s${%s.ip}%s", scheme_of(url)->name, x->name, strrchr(url, ':'));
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
	return strcmp(scheme_of(url)->in_file, "https://") ? 80 : 443;
}

/* Returns the service that a client in @netns has reached at the response's peer and @port. */
static const struct app_service *server_at_peer(const struct survey *v, uint32_t netns,
						uint16_t port)
{
	const struct discover_netns *n = &v->snapshot.netns[netns];
	const struct chaos_addr *peer = &v->response.peer;

	for (size_t i = 0; i < n->n_nat; i++) {
		const struct discover_nat *t = &n->nat[i];
		const struct chaos_addr published = addr__from(t->family, t->orig_dst);

		if (t->proto == IPPROTO_TCP && t->orig_port == port &&
		    addr__equal(&published, peer))
			return app_services__server(&v->services, netns, t->family, t->server,
						    t->server_port);
	}
	return app_services__server(&v->services, netns, AF_INET6, (const uint8_t *)peer, port);
}

/* The service behind the user's URL: by its name, or by the address that has responded. */
static const struct app_service *entry_service_of(const struct survey *v, const char *url)
{
	const struct app_services *all = &v->services;
	const struct app_service *found = NULL;

	for (const struct app_service *x = all->v; x < all->v + all->n; x++)
		if (!x->outside && endpoint__is_named_in(x->name, url) &&
		    (x->own_netns || app_service__listens_on(x, port_of(url))))
			return x;
	for (uint32_t i = 0; i < v->snapshot.n_netns; i++)
		if (v->snapshot.netns[i].self)
			found = server_at_peer(v, i, port_of(url));
	return found && !found->outside ? found : NULL;
}

/* Returns whether the response has come from an address of the namespace of chaos. */
static bool is_served_here(const struct survey *v)
{
	const struct chaos_addr *peer = &v->response.peer;

	for (uint32_t i = 0; i < v->snapshot.n_netns; i++)
		if (v->snapshot.netns[i].self &&
		    netns_scan__address(&v->snapshot.netns[i].scan, peer))
			return true;
	return addr__is_loopback(peer);
}

/* The service to which a proxy such as docker-proxy has passed the requests, or NULL. */
static const struct app_service *proxied_entry(const struct survey *v, bool selected)
{
	const struct app_service *found = NULL;

	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++) {
		if (!c->used || c->from || c->to->known || c->to->outside)
			continue;
		if (c->follows)
			return c->to;
		if (selected && !found)
			found = c->to;
	}
	return found;
}

/* ---- calls ---- */

/* Returns the counters that the socket with the counters @t had in @before, or NULL. */
static const struct discover_traffic *find_earlier(const struct snapshot *before,
						   const struct discover_netns *netns,
						   const struct discover_traffic *t)
{
	for (const struct discover_netns *n = before->netns; n < before->netns + before->n_netns;
	     n++)
		for (size_t i = 0; netns_id__equal(&n->id, &netns->id) && i < n->n_sockets; i++)
			if (n->traffic[i].cookie == t->cookie)
				return &n->traffic[i];
	return NULL;
}

static struct service_call *call_of(struct survey *v, const struct app_service *from,
				    const struct app_service *to)
{
	size_t i = 0;

	while (i < v->n_calls && (v->calls[i].from != from || v->calls[i].to != to))
		i++;
	if (i == v->n_calls)
		*ARRAY_ADD(v->calls, v->n_calls) = (struct service_call){from, to};
	return &v->calls[i];
}

/* Returns the service that the client's socket @k in namespace @n leads to, also through a published port. */
static const struct app_service *server_of(const struct survey *v, uint32_t n,
					   const struct discover_socket *k)
{
	const struct discover_netns *netns = &v->snapshot.netns[n];

	for (const struct discover_nat *t = netns->nat; t < netns->nat + netns->n_nat; t++)
		if (t->proto == IPPROTO_TCP && t->client_port == k->local_port &&
		    t->orig_port == k->remote_port) {
			const struct app_service *x = app_services__server(
				&v->services, n, t->family, t->server, t->server_port);

			if (x)
				return x;
		}
	return app_services__server(&v->services, n, k->family, k->remote, k->remote_port);
}

/* A socket was used if it is new, or has carried data since it had the counters @earlier. */
static bool was_used(const struct discover_traffic *t, const struct discover_traffic *earlier)
{
	return !earlier || (t->has_counters && t->bytes_sent != earlier->bytes_sent);
}

/*
 * Adds the servers of the connections that were used since @before, if they are no services yet. A
 * connection without an owner to @url_port may be our own.
 */
static void add_called_servers(struct survey *v, const struct snapshot *before, uint16_t url_port)
{
	struct app_services *all = &v->services;

	for (uint32_t n = 0; n < v->snapshot.n_netns; n++) {
		const struct discover_netns *netns = &v->snapshot.netns[n];

		for (size_t i = 0; i < netns->n_sockets; i++) {
			const struct discover_socket *k = &netns->sockets[i];

			if (k->listening || k->accepted || k->proto != DISCOVER_TCP ||
			    !was_used(&netns->traffic[i],
				      find_earlier(before, netns, &netns->traffic[i])) ||
			    (!app_services__owner(all, n, i) &&
			     (!netns->self || k->remote_port == url_port)))
				continue;
			if (!server_of(v, n, k))
				app_services__add_server(all, n, k->family, k->remote,
							 k->remote_port);
		}
	}
}

/* The socket at either end reveals a call. After a close, it has no owner. */
static void find_calls(struct survey *v, const struct snapshot *before)
{
	const struct app_services *all = &v->services;

	v->n_calls = 0;
	for (uint32_t n = 0; n < v->snapshot.n_netns; n++) {
		const struct discover_netns *netns = &v->snapshot.netns[n];

		for (size_t i = 0; i < netns->n_sockets; i++) {
			const struct discover_socket *k = &netns->sockets[i];
			const struct app_service *from, *to;
			const struct discover_traffic *earlier;
			struct service_call *call;

			if (k->listening || k->proto != DISCOVER_TCP)
				continue;
			to = k->accepted ? app_services__server(all, n, k->family, k->local,
								k->local_port)
					 : server_of(v, n, k);
			if (!to)
				continue;
			from = k->accepted ? app_services__at(all, k->family, k->remote)
					   : app_services__owner(all, n, i);
			/*
			 * A stranger may have another server at the same address. If it calls this
			 * one, the server's end shows that.
			 */
			if (from == to || (!from && !k->accepted && !netns->self))
				continue;
			call = call_of(v, from, to);
			if (k->accepted)
				call->caller = addr__from(k->family, k->remote);
			call->proxied |=
				!k->accepted && app_services__is_proxied(all, n, k->family,
									 k->remote, k->remote_port);
			call->from_host |=
				k->accepted ? app_services__is_host(all, k->family, k->remote)
					    : netns->self;
			if (!before)
				continue;
			earlier = find_earlier(before, netns, &netns->traffic[i]);
			/* An older connection without a caller may be the other end of anybody's. */
			if (!earlier)
				call->activity++;
			else if (from && was_used(&netns->traffic[i], earlier))
				call->activity += netns->traffic[i].segs_out - earlier->segs_out;
			call->kept |= netns->traffic[i].state == TCP_ESTABLISHED &&
				      was_used(&netns->traffic[i], earlier);
			call->used |= was_used(&netns->traffic[i], earlier);
		}
	}
}

static bool same_project(const struct app_service *a, const struct app_service *b)
{
	return is_compose(a) && !strncmp(a->selector, b->selector, strcspn(a->selector, "/") + 1);
}

/* ---- what belongs to the application ---- */

/* Returns whether all traffic of @c is the application's. A proxy may serve others too. */
static bool is_own_call(const struct service_call *c)
{
	return c->from && c->from->own && (!c->from->proxy || c->to->own);
}

/* Returns whether the caller of @c may be called through a Unix socket, which no TCP socket shows. */
static bool is_indirect(const struct survey *v, const struct service_call *c)
{
	return c->follows && c->from && v->entry && c->from->netns == v->entry->netns &&
	       app_services__listens_on_unix(&v->services, c->from);
}

static bool leads_to_dependency(const struct survey *v, const struct service_call *c)
{
	if (c->from)
		return v->relevant[c->from - v->services.v] && (is_own_call(c) || c->follows);
	if (!c->follows || !v->entry)
		return false;
	/* The caller is not known if another network uses its address too. */
	return c->to->netns == v->entry->netns || (c->from_host && !v->entry->own_netns) ||
	       (!addr__is_loopback(&c->caller) &&
		netns_scan__address(&v->snapshot.netns[v->entry->netns].scan, &c->caller));
}

/*
 * Without selectors, the application is the entry point and its project; without a URL either, it
 * is the known servers. What it calls is relevant too.
 */
static void mark_relevant(struct survey *v, bool selected, bool has_url)
{
	struct app_service *all = v->services.v;

	free(v->relevant);
	v->relevant = xcalloc(v->services.n + 1, sizeof(*v->relevant));
	for (struct app_service *x = all; x < all + v->services.n; x++) {
		x->own = !x->outside &&
			 (selected || (v->entry ? v->entry == x || same_project(v->entry, x)
						: !has_url && x->known));
		v->relevant[x - all] = x->own;
	}
	for (size_t i = 0; i < v->n_calls && !selected; i++)
		if (is_indirect(v, &v->calls[i]))
			v->relevant[v->calls[i].from - all] = true;
	for (size_t round = 0; round < v->n_calls; round++)
		for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
			v->relevant[c->to - all] |= leads_to_dependency(v, c);
}

/* Returns whether the file depends on @c, for which there is no evidence but its timing. */
static bool is_doubtful(const struct survey *v, const struct service_call *c)
{
	if (!c->follows || is_own_call(c) || c->to == v->entry)
		return false;
	if (c->from)
		return v->relevant[c->from - v->services.v];
	/* This may be just the server's end of the application's connections. */
	for (const struct service_call *d = v->calls; d < v->calls + v->n_calls; d++)
		if (d->to == c->to && d->used && is_own_call(d))
			return false;
	return !v->entry || v->relevant[c->to - v->services.v];
}

/* ---- the survey ---- */

/* Its sockets include those that were closed since @earlier, which may be NULL. */
static int discover_services(struct survey *v, const struct survey *earlier,
			     const char *const *selectors, size_t n, struct error *err)
{
	int r = snapshot__take("", &v->snapshot, err);

	if (r)
		return r;
	snapshot__load(&v->snapshot, SNAPSHOT_TRAFFIC);
	if (earlier)
		snapshot__add_closed(&v->snapshot, &earlier->snapshot);
	snapshot__watch_closed(&v->snapshot);
	snapshot__load_nat(&v->snapshot, false);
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

/* Takes the survey @ret of the calls since @v. Returns false if that fails. */
static bool survey_again(const struct survey *v, const char *const *selectors, size_t n,
			 struct survey *ret)
{
	struct error ignored = {0};

	if (discover_services(ret, v, selectors, n, &ignored))
		return false;
	add_called_servers(ret, &v->snapshot, 0);
	find_calls(ret, &v->snapshot);
	return true;
}

/* Returns the call of @v that corresponds to @c of another survey. */
static const struct service_call *same_call(struct survey *v, const struct service_call *c)
{
	return call_of(v, same_service(&v->services, c->from), same_service(&v->services, c->to));
}

/* Returns whether a call that was @busy during the requests has all but stopped in the pause before. */
static bool follows_requests(const struct service_call *idle, const struct service_call *busy)
{
	return busy->activity > 2 * idle->activity;
}

/*
 * Returns whether @now may be the response of a rate limit, unlike the one @before. These requests
 * come faster than those of the experiment. A limit may use any status; that of nginx is 503.
 */
static bool is_throttled(const struct survey_response *before, const struct survey_response *now,
			 bool grpc)
{
	const int earlier = grpc ? grpc__http_status(before->grpc_status) : before->status;
	const int status = grpc ? grpc__http_status(now->grpc_status) : now->status;

	return before->status > 0 && now->status > 0 && status >= 400 &&
	       (earlier < 400 || status == 429 || (status == 503 && earlier < 500));
}

static void send_requests(struct survey *v, const char *url, int n)
{
	for (int i = 0; url && i < n && v->response.status >= 0; i++) {
		const struct survey_response r =
			request(v, v->from_inside ? v->entry : NULL, url, REQUEST_TIMEOUT_NS);

		if (!is_throttled(&v->response, &r, scheme_of(url)->grpc))
			v->response = r;
		else
			v->repeat_status = r.status;
	}
}

static void send_burst(struct survey *client, const char *url)
{
	send_requests(client, url, client->response.elapsed_ns < FAST_NS ? 3 * REQUESTS : REQUESTS);
}

/*
 * A closed connection has no owner, and a proxy or a dependency also makes calls for others. Such a
 * call counts only if it stops in each pause and resumes with each burst of requests, of which the
 * first began at @start_ns. A pause lasts as long as all that came since. So a periodic job that
 * has run in two bursts also runs in the next pause.
 */
static void confirm_calls(struct survey *v, struct survey *client, const char *const *selectors,
			  size_t n, const char *url, int64_t start_ns)
{
	for (int round = 0; round < CONFIRMATIONS; round++) {
		_cleanup_(survey__reset) struct survey start = {0}, idle = {0}, busy = {0};
		bool any = false, known;

		mark_relevant(v, n, true);
		for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
			any |= is_doubtful(v, c);
		if (!any)
			return;
		known = survey_again(v, selectors, n, &start);
		clock__sleep_until(clock__now() +
				   CLAMP(clock__now() - start_ns, PAUSE_NS, 60 * NS_PER_S));
		known = known && survey_again(&start, selectors, n, &idle);
		send_burst(client, url);
		known = known && survey_again(&idle, selectors, n, &busy);
		for (struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
			c->follows &=
				known && follows_requests(same_call(&idle, c), same_call(&busy, c));
	}
}

int survey__run(const char *const *selectors, size_t n, const char *url, const char *body,
		struct survey *ret, struct error *err)
{
	_cleanup_(survey__reset) struct survey before = {0}, warm = {0}, idle = {0};
	_cleanup_free_ char *guess = NULL, *written = NULL;
	int r = discover_services(&before, NULL, selectors, n, err);
	int64_t start_ns;

	if (r)
		return r;
	before.body = body ? to_template(body) : NULL;
	find_calls(&before, NULL);
	if (url)
		define_names(&before.services, url);
	else
		url = guess = guess_url(&before);
	/* The first request may fill a cache, and so call a server that no later one does. */
	send_requests(&before, url, 1);
	r = discover_services(&warm, NULL, selectors, n, err);
	if (r)
		return r;
	/* The pause shows what happens without requests, and lets a short-lived cache expire. */
	if (url && before.response.status >= 0)
		clock__sleep_until(clock__now() + PAUSE_NS);
	r = discover_services(&idle, &warm, selectors, n, err);
	if (r)
		return r;
	start_ns = clock__now();
	send_burst(&before, url);
	r = discover_services(ret, &idle, selectors, n, err);
	if (r)
		return r;
	if (url) {
		add_called_servers(&idle, &warm.snapshot, port_of(url));
		add_called_servers(ret, &idle.snapshot, port_of(url));
	}
	find_calls(&idle, &warm.snapshot);
	find_calls(ret, &idle.snapshot);
	for (struct service_call *c = ret->calls; c < ret->calls + ret->n_calls; c++)
		c->follows = url && before.response.status >= 0 &&
			     follows_requests(same_call(&idle, c), c);
	ret->guessed = guess;
	ret->from_inside = before.from_inside;
	ret->response = before.response;
	ret->entry = guess ? same_service(&ret->services, before.entry)
		     : url ? entry_service_of(ret, url)
			   : NULL;
	if (url && n && !ret->entry)
		ret->entry = proxied_entry(ret, true);
	confirm_calls(ret, &before, selectors, n, url, start_ns);
	/* Only timing links a service to the URL, which proves nothing if the proxy is elsewhere. */
	if (url && !ret->entry && is_served_here(ret))
		ret->entry = proxied_entry(ret, false);
	mark_relevant(ret, n, url);
	for (struct service_call *c = ret->calls; c < ret->calls + ret->n_calls; c++)
		c->used &= c->follows || is_own_call(c);
	/* The user's URL may have the name of a service, which must then stay. */
	if (!url || guess || !ret->entry || !endpoint__is_named_in(ret->entry->name, url) ||
	    !strcmp(ret->entry->name, ret->entry->base))
		app_services__rename(&ret->services, ret->relevant);
	if (!url)
		return 0;
	written = guess ? with_variable(ret, url) : to_template(url);
	ret->url = workload_url(written);
	ret->body = TAKE_PTR(before.body);
	ret->repeat_status = before.repeat_status;
	ret->grpc = scheme_of(url)->grpc;
	return 0;
}

void survey__reset(struct survey *v)
{
	app_services__reset(&v->services);
	snapshot__reset(&v->snapshot);
	free(v->relevant);
	free(v->calls);
	free(v->url);
	free(v->body);
	*v = (struct survey){0};
}
