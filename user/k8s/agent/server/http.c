// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/server/http.h"

#include "lib/cleanup.h"
#include "lib/clock.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>

enum { PER_ADDRESS_MAX = 16, MEMORY_BYTES = 16384, CONNECTION_S = 10 };

struct http_connection {
	struct MHD_Connection *c; /* NULL if unused */
	int fd;
	int64_t end_ns;
	bool local, suspended;
};

struct http_server {
	struct http_connection connections[HTTP_CONNECTIONS_MAX];
	struct MHD_Daemon *daemon;
	server_handler_fn *handler;
	void *arg;
	int epoll_fd;
	uint16_t port;
};

/* ---- one request ---- */

void server_response__printf(struct server_response *p, int status, const char *fmt, ...)
{
	_cleanup_free_ char *s = NULL;
	va_list ap;

	va_start(ap, fmt);
	s = xvasprintf(fmt, ap);
	va_end(ap);
	free(TAKE_PTR(p->body));
	*p = (struct server_response){.status = status, .type = "text/plain; charset=utf-8"};
	p->body = xasprintf("%s\n", s);
	p->len = strlen(p->body);
}

/* A page may be a report from any tenant, so its scripts must not be able to read other pages. */
#define POLICY \
	"sandbox allow-scripts; default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'"

static enum MHD_Result respond(struct MHD_Connection *c, struct server_response *p)
{
	struct MHD_Response *r =
		MHD_create_response_from_buffer(p->len, TAKE_PTR(p->body), MHD_RESPMEM_MUST_FREE);
	enum MHD_Result done;

	if (!r)
		return MHD_NO;
	MHD_add_response_header(r, MHD_HTTP_HEADER_CONTENT_TYPE, p->type);
	MHD_add_response_header(r, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
	MHD_add_response_header(r, MHD_HTTP_HEADER_CONNECTION, "close");
	MHD_add_response_header(r, "Content-Security-Policy", p->policy ?: POLICY);
	MHD_add_response_header(r, "X-Content-Type-Options", "nosniff");
	if (p->gzip)
		MHD_add_response_header(r, MHD_HTTP_HEADER_CONTENT_ENCODING, "gzip");
	if (p->status == MHD_HTTP_METHOD_NOT_ALLOWED)
		MHD_add_response_header(r, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
	done = MHD_queue_response(c, (unsigned int)p->status, r);
	MHD_destroy_response(r);
	return done;
}

/* Returns the entry of @c, or a free entry if @c is NULL, or NULL if there is none. */
static struct http_connection *find(struct http_server *s, const struct MHD_Connection *c)
{
	for (size_t i = 0; i < ARRAY_SIZE(s->connections); i++)
		if (s->connections[i].c == c)
			return &s->connections[i];
	return NULL;
}

static const char *token_of(struct MHD_Connection *c)
{
	static const char scheme[] = "Bearer ";
	const char *s = MHD_lookup_connection_value(c, MHD_HEADER_KIND, "Authorization");

	return s && !strncmp(s, scheme, strlen(scheme)) ? s + strlen(scheme) : NULL;
}

static enum MHD_Result count_hosts(void *n, enum MHD_ValueKind kind, const char *key,
				   const char *value)
{
	(void)kind;
	(void)value;
	*(int *)n += !strcasecmp(key, "Host");
	return MHD_YES;
}

/* Returns NULL unless there is one Host header, of the form NAME[:PORT] or [ADDRESS][:PORT]. */
static const char *host_of(struct MHD_Connection *c)
{
	const char *host = MHD_lookup_connection_value(c, MHD_HEADER_KIND, "Host"), *s = host;
	int n = 0;

	MHD_get_connection_values(c, MHD_HEADER_KIND, count_hosts, &n);
	if (!host || n != 1)
		return NULL;
	if (*s == '[') {
		s += 1 + strspn(s + 1, "0123456789abcdefABCDEF:.");
		if (*s++ != ']')
			return NULL;
	} else {
		while (isalnum((unsigned char)*s) || (*s && strchr("-._", *s)))
			s++;
	}
	if (*s == ':')
		s += 1 + strspn(s + 1, "0123456789");
	return *s ? NULL : host;
}

static enum MHD_Result handle(void *arg, struct MHD_Connection *c, const char *path,
			      const char *method, const char *version, const char *upload,
			      size_t *upload_size, void **state)
{
	static int seen;
	struct http_server *s = arg;
	struct http_connection *v = find(s, c);
	struct server_response p = {0};

	(void)version;
	(void)upload;
	/* The first call has only the headers. A request body is read and ignored. */
	if (!*state) {
		*state = &seen;
		if (!strcmp(method, "GET") || !strcmp(method, "HEAD"))
			return MHD_YES;
		server_response__printf(&p, MHD_HTTP_METHOD_NOT_ALLOWED, "read only: GET or HEAD");
		return respond(c, &p);
	}
	if (*upload_size) {
		*upload_size = 0;
		return MHD_YES;
	}
	s->handler(s->arg, &(struct server_request){path, token_of(c), v && v->local, host_of(c)},
		   &p);
	if (p.status == HTTP_LATER && v && clock__now() < v->end_ns) {
		v->suspended = true;
		MHD_suspend_connection(c);
		return MHD_YES;
	}
	if (p.status == HTTP_LATER)
		server_response__printf(&p, MHD_HTTP_SERVICE_UNAVAILABLE, "timed out");
	if (!p.status)
		server_response__printf(&p, MHD_HTTP_NOT_FOUND,
					"not found; the paths are /metrics, /healthz and /readyz");
	return respond(c, &p);
}

/* ---- listening ---- */

static int invalid_address(const char *address, struct error *err)
{
	return err__set(
		err, -EINVAL,
		"`%s`: expected ADDRESS:PORT, [IPv6 ADDRESS]:PORT or :PORT, as 127.0.0.1:9797",
		address);
}

/* An empty @host means all addresses. */
static int fill_sockaddr(const char *host, uint16_t port, struct sockaddr_storage *ret)
{
	struct sockaddr_in *v4 = (struct sockaddr_in *)ret;
	struct sockaddr_in6 *v6 = (struct sockaddr_in6 *)ret;

	*ret = (struct sockaddr_storage){0};
	if (inet_pton(AF_INET, host, &v4->sin_addr) == 1) {
		v4->sin_family = AF_INET;
		v4->sin_port = htons(port);
		return 0;
	}
	v6->sin6_family = AF_INET6;
	v6->sin6_port = htons(port);
	if (!*host || inet_pton(AF_INET6, host, &v6->sin6_addr) == 1)
		return 0;
	return -EINVAL;
}

static int parse(const char *address, struct sockaddr_storage *ret)
{
	const char *colon = strrchr(address, ':');
	char host[INET6_ADDRSTRLEN + 2] = "", *end;
	unsigned long port;
	size_t n;

	if (!colon || colon[1] < '0' || colon[1] > '9')
		return -EINVAL;
	port = strtoul(colon + 1, &end, 10);
	n = (size_t)(colon - address);
	if (*end || port > UINT16_MAX || n >= sizeof(host))
		return -EINVAL;
	memcpy(host, address, n);
	if (n >= 2 && host[0] == '[' && host[n - 1] == ']') {
		memmove(host, host + 1, n - 2);
		host[n - 2] = 0;
		return strchr(host, ':') ? fill_sockaddr(host, (uint16_t)port, ret) : -EINVAL;
	}
	return strchr(host, ':') ? -EINVAL : fill_sockaddr(host, (uint16_t)port, ret);
}

int http_server__check(const char *address, struct error *err)
{
	struct sockaddr_storage a;

	return parse(address, &a) < 0 ? invalid_address(address, err) : 0;
}

/* Returns a listening socket. Without IPv6 in the kernel, "all addresses" means IPv4. */
static int bind_to(struct sockaddr_storage *a, bool any)
{
	_cleanup_close_ int fd =
		socket(a->ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	int one = 1, zero = 0;

	if (fd < 0 && errno == EAFNOSUPPORT && any && a->ss_family == AF_INET6) {
		fill_sockaddr("0.0.0.0", ntohs(((struct sockaddr_in6 *)a)->sin6_port), a);
		return bind_to(a, false);
	}
	if (fd < 0)
		return -errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	if (a->ss_family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, any ? &zero : &one, sizeof(one));
	if (bind(fd, (struct sockaddr *)a,
		 a->ss_family == AF_INET6 ? sizeof(struct sockaddr_in6)
					  : sizeof(struct sockaddr_in)) < 0 ||
	    listen(fd, HTTP_CONNECTIONS_MAX) < 0)
		return -errno;
	return TAKE_FD(fd);
}

static uint16_t port_of(int fd)
{
	struct sockaddr_in6 a = {0}; /* sockaddr_in has its port at the same offset */
	socklen_t len = sizeof(a);

	return getsockname(fd, (struct sockaddr *)&a, &len) < 0 ? 0 : ntohs(a.sin6_port);
}

static bool is_local(const struct sockaddr *a)
{
	const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)a;
	const struct sockaddr_in *v4 = (const struct sockaddr_in *)a;

	if (a->sa_family == AF_INET)
		return ntohl(v4->sin_addr.s_addr) >> 24 == 127;
	return IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr) ||
	       (IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr) && v6->sin6_addr.s6_addr[12] == 127);
}

static enum MHD_Result may_connect(void *arg, const struct sockaddr *from, socklen_t len)
{
	const struct http_server *s = arg;
	size_t others = 0;

	(void)len;
	for (size_t i = 0; i < ARRAY_SIZE(s->connections); i++)
		others += s->connections[i].c && !s->connections[i].local;
	return is_local(from) || others < HTTP_CONNECTIONS_MAX - PER_ADDRESS_MAX ? MHD_YES : MHD_NO;
}

static void on_connection(void *arg, struct MHD_Connection *c, void **context,
			  enum MHD_ConnectionNotificationCode code)
{
	struct http_server *s = arg;
	struct http_connection *v = find(s, code == MHD_CONNECTION_NOTIFY_STARTED ? NULL : c);

	(void)context;
	if (!v)
		return;
	*v = (struct http_connection){0};
	if (code != MHD_CONNECTION_NOTIFY_STARTED)
		return;
	v->c = c;
	v->fd = MHD_get_connection_info(c, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	v->local = is_local(
		MHD_get_connection_info(c, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr);
	v->end_ns = clock__now() + CONNECTION_S * NS_PER_S;
}

static int start(struct http_server *s, int fd)
{
	const union MHD_DaemonInfo *info;

	s->daemon = MHD_start_daemon(
		MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, may_connect, s, handle, s,
		MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT,
		(unsigned int)HTTP_CONNECTIONS_MAX, MHD_OPTION_PER_IP_CONNECTION_LIMIT,
		(unsigned int)PER_ADDRESS_MAX, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
		(size_t)MEMORY_BYTES, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned int)CONNECTION_S,
		MHD_OPTION_NOTIFY_CONNECTION, on_connection, s, MHD_OPTION_END);
	info = s->daemon ? MHD_get_daemon_info(s->daemon, MHD_DAEMON_INFO_EPOLL_FD) : NULL;
	if (!info)
		return -EIO;
	s->epoll_fd = info->epoll_fd;
	return 0;
}

int http_server__open(const char *address, server_handler_fn *handler, void *arg,
		      struct http_server **ret, struct error *err)
{
	struct sockaddr_storage a;
	struct http_server *s;
	int fd, r;

	if (parse(address, &a) < 0)
		return invalid_address(address, err);
	fd = bind_to(&a, *address == ':');
	if (fd < 0)
		return err__set(err, fd, "%s: cannot listen: %s", address, strerror(-fd));
	s = xcalloc(1, sizeof(*s));
	*s = (struct http_server){
		.handler = handler, .arg = arg, .epoll_fd = -1, .port = port_of(fd)};
	r = start(s, fd);
	if (r) {
		if (!s->daemon)
			close(fd); /* on success the daemon owns it */
		http_server__close(s);
		return err__set(err, r, "%s: the HTTP server cannot be started", address);
	}
	*ret = s;
	return 0;
}

void http_server__close(struct http_server *s)
{
	if (!s)
		return;
	http_server__resume(s);
	if (s->daemon)
		MHD_stop_daemon(s->daemon);
	free(s);
}

int http_server__fd(const struct http_server *s)
{
	return s ? s->epoll_fd : -1;
}

static void resume(struct http_connection *v)
{
	if (v->suspended)
		MHD_resume_connection(v->c);
	v->suspended = false;
}

void http_server__resume(struct http_server *s)
{
	for (size_t i = 0; i < ARRAY_SIZE(s->connections); i++)
		resume(&s->connections[i]);
}

/* Close connections that last too long, even active ones. Returns when the next one is due. */
static int64_t expire_connections(struct http_server *s)
{
	int64_t now = clock__now(), next = INT64_MAX;

	for (size_t i = 0; i < ARRAY_SIZE(s->connections); i++) {
		struct http_connection *v = &s->connections[i];

		if (v->c && v->end_ns <= now) {
			resume(v);
			shutdown(v->fd, SHUT_RDWR);
		} else if (v->c && v->end_ns < next) {
			next = v->end_ns;
		}
	}
	return next;
}

int64_t http_server__step(struct http_server *s)
{
	int64_t next = expire_connections(s), due = INT64_MAX;
	MHD_UNSIGNED_LONG_LONG ms = 0;

	MHD_run(s->daemon);
	if (MHD_get_timeout(s->daemon, &ms) == MHD_YES)
		due = clock__now() + (int64_t)ms * NS_PER_MS;
	return due < next ? due : next;
}

uint16_t http_server__port(const struct http_server *s)
{
	return s->port;
}
