// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/http.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/transport/ca_store.h"
#include "systems/transport/sock.h"
#include "systems/system.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>

/* X509_V_ERR_UNSPECIFIED: libcurl's initial result, which any error in the chain replaces. */
#define OPENSSL_NO_CHAIN_ERROR 1

static size_t on_body(const char *data, size_t item_size, size_t n, void *arg)
{
	struct http *h = arg;
	size_t want = n < h->max - h->len ? n : h->max - h->len;

	if (h->len + want + 1 > h->cap) {
		h->cap = h->cap * 2 > h->len + want + 1 ? h->cap * 2 : h->len + want + 1;
		h->body = xreallocarray(h->body, h->cap, 1);
	}
	memcpy(h->body + h->len, data, want);
	h->len += want;
	h->body[h->len] = '\0';
	if (want == n)
		return n * item_size;
	h->truncated = true;
	return h->drains ? n * item_size : 0; /* 0 aborts the transfer. */
}

bool http__is_in_headers(bool was, const char *line, size_t n)
{
	if (n > strlen("HTTP/") && !strncmp(line, "HTTP/", strlen("HTTP/")))
		return true;
	return was && !(n && (*line == '\r' || *line == '\n'));
}

/*
 * Record that part of the request was sent. If a reused connection turns out to be dead, libcurl
 * resends the request, and its own statistics cover only the second attempt.
 */
static int on_debug(CURL *easy, curl_infotype type, char *data, size_t size, void *arg)
{
	struct http *h = arg;

	(void)easy;
	if (type == CURLINFO_HEADER_OUT || type == CURLINFO_DATA_OUT)
		h->sent = true;
	if (type == CURLINFO_HEADER_IN)
		h->in_headers = http__is_in_headers(h->in_headers, data, size);
	return 0;
}

/* libcurl calls this before each attempt to send the request. */
static int on_request(void *arg, char *ip, char *local_ip, int port, int local_port)
{
	struct http *h = arg;

	(void)ip, (void)local_ip, (void)port, (void)local_port;
	return h->no_resend && h->sent && !h->crossed_close ? CURL_PREREQFUNC_ABORT
							    : CURL_PREREQFUNC_OK;
}

bool http__is_closed(int fd)
{
	return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0) > 0;
}

#define IDLE_TIMEOUT_MIN_NS (900 * NS_PER_MS) /* the shortest usual one is 1 s */
#define AT_ONCE_NS (100 * NS_PER_MS)	      /* in addition to the round-trip time */

bool http__crossed_close(int fd, const char *url, const struct http_activity *activity)
{
	/* With TLS, libcurl may just have sent a close_notify. */
	const unsigned int alerts = !strncasecmp(url, "https", strlen("https"));
	struct tcp_info info;
	socklen_t size = sizeof(info);

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) ||
	    info.tcpi_state != TCP_CLOSE_WAIT)
		return false;
	return info.tcpi_unacked > alerts ||
	       (activity->request_ns - activity->idle_since_ns >= IDLE_TIMEOUT_MIN_NS &&
		clock__now() - activity->request_ns <= 2 * NS_PER_US * info.tcpi_rtt + AT_ONCE_NS);
}

static int on_close_socket(void *arg, curl_socket_t fd)
{
	struct http *h = arg;

	h->crossed_close = h->get_url && http__crossed_close(fd, h->get_url, &h->activity);
	return close(fd);
}

void http__init(struct http *h, size_t max)
{
	*h = (struct http){.easy = curl_easy_init(), .max = max, .cap = 4096};
	h->body = xcalloc(1, h->cap);
	http__set_token(h, NULL, NULL);
}

static void end_stream(struct http *h)
{
	if (!h->multi)
		return;
	curl_multi_remove_handle(h->multi, h->easy);
	curl_multi_cleanup(TAKE_PTR(h->multi));
}

void http__reset(struct http *h)
{
	end_stream(h);
	curl_easy_cleanup(h->easy);
	curl_slist_free_all(h->headers);
	curl_slist_free_all(h->token_headers);
	free(h->login);
	free(h->body);
	*h = (struct http){0};
}

void http__authorize(struct http *h, const char *user, const char *password,
		     const struct tls_options *tls)
{
	if (user || password)
		h->login = xasprintf("%s:%s", user ?: "", password ?: "");
	h->tls = tls;
}

void http__set_token(struct http *h, const char *prefix, const char *token)
{
	/* The value of a Secret often ends with a newline. */
	_cleanup_free_ char *line =
		token ? xasprintf("%s%.*s", prefix, (int)strcspn(token, "\r\n"), token) : NULL;

	curl_slist_free_all(TAKE_PTR(h->headers));
	curl_slist_free_all(TAKE_PTR(h->token_headers));
	/* No "Expect: 100-continue": libcurl would wait for a response before it sends the body. */
	h->headers = curl_slist_append(NULL, "Expect:");
	h->headers = curl_slist_append(h->headers, "Content-Type: application/json");
	if (!line)
		return;
	h->headers = curl_slist_append(h->headers, line);
	h->token_headers = curl_slist_append(NULL, line);
}

/* Apply the options of http__authorize(). */
static void authorize(struct http *h)
{
	if (h->login)
		curl_easy_setopt(h->easy, CURLOPT_USERPWD, h->login);
	if (h->token_headers)
		curl_easy_setopt(h->easy, CURLOPT_HTTPHEADER, h->token_headers);
	if (h->tls)
		http__configure_tls(h->easy, h->tls);
}

int http__errno(CURL *easy, CURLcode code)
{
	long os = 0, request_size = 0, verified = 0;

	switch (code) {
	case CURLE_OK:
		return 0;
	case CURLE_OPERATION_TIMEDOUT:
		return -ETIMEDOUT;
	case CURLE_COULDNT_CONNECT:
		curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &os);
		return os > 0 ? -(int)os : -ECONNREFUSED;
	case CURLE_GOT_NOTHING:
	case CURLE_SEND_ERROR:
	case CURLE_RECV_ERROR:
	case CURLE_PARTIAL_FILE:
	case CURLE_HTTP2_STREAM:
	case CURLE_ABORTED_BY_CALLBACK: /* on_request() */
		return -ECONNRESET;
	case CURLE_UNSUPPORTED_PROTOCOL:
		/*
		 * This also covers a response without a status line, which libcurl treats as
		 * HTTP/0.9.
		 */
		curl_easy_getinfo(easy, CURLINFO_REQUEST_SIZE, &request_size);
		return request_size > 0 ? -EPROTO : -EINVAL;
	case CURLE_URL_MALFORMAT:
	case CURLE_COULDNT_RESOLVE_HOST:
		return -EINVAL;
	case CURLE_PEER_FAILED_VERIFICATION:
		/* Only with OpenSSL can a wrong name be told from a chain that is not trusted. */
		curl_easy_getinfo(easy, CURLINFO_SSL_VERIFYRESULT, &verified);
		return verified == OPENSSL_NO_CHAIN_ERROR ? -ENOTUNIQ : -EKEYREJECTED;
	case CURLE_SSL_CACERT_BADFILE:
		return -EKEYREJECTED;
	case CURLE_SSL_CERTPROBLEM:
		return -ENOKEY;
	case CURLE_SSL_CONNECT_ERROR:
		return -ENOTCONN;
	case CURLE_FAILED_INIT:
		return -ELIBACC;
	default:
		return -EPROTO;
	}
}

int http__request(struct http *h, const char *url, const char *json, int64_t deadline_ns)
{
	struct http_request rq = {.url = url, .body = json, .headers = json ? h->headers : NULL};

	return http__send(h, &rq, deadline_ns);
}

/*
 * With a CA directory, libcurl does not cache the CA bundle, and parses it for each connection.
 * Distributions that have both generate them from the same certificates.
 */
static void use_only_ca_bundle(CURL *easy)
{
	char *bundle = NULL;

	if (!curl_easy_getinfo(easy, CURLINFO_CAINFO, &bundle) && bundle)
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
}

void http__prepare(CURL *easy, const char *method)
{
	use_only_ca_bundle(easy);
	curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
	curl_easy_setopt(easy, CURLOPT_PROXY, ""); /* ignore proxies in the environment */
	curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	/* After a timeout, do not wait for name resolution, which has the limits of resolv.conf. */
	curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
	curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(easy, CURLOPT_MAXCONNECTS, 1L);
	if (method && !strcmp(method, "HEAD"))
		curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
	else if (method)
		curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, method);
}

/* Returns the file with the CA certificates that @tls trusts, or NULL if there is none. */
static const char *ca_path(CURL *easy, const struct tls_options *tls, char buf[TLS_PATH_SIZE])
{
	char *bundle = NULL;

	if (tls->insecure)
		return NULL;
	if (tls->pem[PEM_CA].text)
		return tls->fds[PEM_CA] ? tls__path(tls, PEM_CA, buf) : NULL;
	return curl_easy_getinfo(easy, CURLINFO_CAINFO, &bundle) ? NULL : bundle;
}

void http__configure_tls(CURL *easy, const struct tls_options *tls)
{
	static const CURLoption blobs[PEM_COUNT] = {[PEM_CA] = CURLOPT_CAINFO_BLOB,
						    [PEM_CERT] = CURLOPT_SSLCERT_BLOB,
						    [PEM_KEY] = CURLOPT_SSLKEY_BLOB};
	char buf[TLS_PATH_SIZE];
	const bool is_shared = ca_store__use(easy, ca_path(easy, tls, buf));

	for (enum tls_pem i = 0; i < PEM_COUNT; i++) {
		char *pem = (char *)tls__pem(tls, i);
		struct curl_blob blob = {pem, pem ? strlen(pem) : 0, CURL_BLOB_NOCOPY};

		if (pem && !(is_shared && i == PEM_CA))
			curl_easy_setopt(easy, blobs[i], &blob);
	}
	/* Without a passphrase, OpenSSL would prompt for that of an encrypted key in a Secret. */
	if (tls__pem(tls, PEM_KEY))
		curl_easy_setopt(easy, CURLOPT_KEYPASSWD, "");
	/* Only the given authorities are trusted. Reading the public ones takes long, too. */
	if (tls->pem[PEM_CA].text || tls->insecure || is_shared) {
		curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	}
	if (tls->insecure) {
		curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	}
}

void http__configure(CURL *easy, const struct http_options *o)
{
	http__configure_tls(easy, &o->tls);
	if (o->http2)
		curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE);
}

struct curl_slist *http__headers(const struct http_options *o, const char *method, const char *body,
				 struct request_variables *v, struct error *err)
{
	/* No "Expect: 100-continue": libcurl would wait for a response before it sends the body. */
	struct curl_slist *list = curl_slist_append(NULL, "Expect:");
	const char *start = body ? body + strspn(body, " \t\r\n") : "";
	bool is_json = *start == '{' || *start == '[';

	/* Some servers reject such a request with status 411 if it has no length. */
	if ((!body || !*body) && method &&
	    (!strcmp(method, "POST") || !strcmp(method, "PUT") || !strcmp(method, "PATCH")))
		list = curl_slist_append(list, "Content-Length: 0");
	for (const struct http_header *x = o->headers; x < o->headers + o->n_headers; x++) {
		_cleanup_free_ char *value = request_variables__expand(v, x->value ?: "", err);
		_cleanup_free_ char *line = NULL;

		if (!value) {
			curl_slist_free_all(list);
			return NULL;
		}
		line = xasprintf("%s: %s%s", x->name, value, x->secret.text ?: "");
		/* The value of a Secret often ends with a newline. */
		line[strcspn(line, "\r\n")] = '\0';
		list = curl_slist_append(list, line);
		is_json &= strcasecmp(x->name, "Content-Type") != 0;
	}
	/* libcurl would call it a form, which frameworks do not parse as JSON. */
	return is_json ? curl_slist_append(list, "Content-Type: application/json") : list;
}

void http__decompress(CURL *easy, const struct http_options *o)
{
	/*
	 * The option also sends Accept-Encoding, so set it only if the user's header overrides
	 * that.
	 */
	for (size_t i = 0; i < o->n_headers; i++)
		if (!strcasecmp(o->headers[i].name, "Accept-Encoding"))
			curl_easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, "");
}

static bool is_7_88(void)
{
	const curl_version_info_data *v = curl_version_info(CURLVERSION_NOW);

	return v && v->version_num >> 8 == 0x0758;
}

bool http__repeats_preface(void)
{
	return is_7_88();
}

bool http__drops_trailers(void)
{
	return is_7_88();
}

bool http__fell_back(CURL *easy, const struct http_options *o)
{
	long version = 0;

	curl_easy_getinfo(easy, CURLINFO_HTTP_VERSION, &version);
	return o->http2 && version != CURL_HTTP_VERSION_2_0;
}

static struct {
	unsigned int first, n, next;
} local_ports;

void http__bind_ports(uint16_t first, uint16_t n)
{
	local_ports.first = first;
	local_ports.n = n;
}

/* A socket in TIME_WAIT would occupy its port for a minute, so it is closed with an RST. */
static int on_socket(void *arg, curl_socket_t fd, curlsocktype purpose)
{
	const struct linger abort = {.l_onoff = 1};

	(void)arg, (void)purpose;
	setsockopt(fd, SOL_SOCKET, SO_LINGER, &abort, sizeof(abort));
	return CURL_SOCKOPT_OK;
}

/* The port changes, because conntrack would send a retry to the backend that has not responded. */
static void bind_port(CURL *easy)
{
	const unsigned int half = local_ports.n / 2;

	if (!half)
		return;
	curl_easy_setopt(easy, CURLOPT_LOCALPORT,
			 (long)(local_ports.first + local_ports.next++ % half));
	curl_easy_setopt(easy, CURLOPT_LOCALPORTRANGE, (long)half);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, on_socket);
}

static void set_request(struct http *h, const struct http_request *rq)
{
	CURL *c = h->easy;

	h->len = 0;
	h->body[0] = '\0';
	h->status = 0;
	h->sent = h->in_headers = h->truncated = h->crossed_close = false;
	h->unresolved[0] = '\0';
	curl_easy_reset(c); /* This keeps the connection cache. */
	curl_easy_setopt(c, CURLOPT_URL, rq->url);
	curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(c, CURLOPT_WRITEDATA, h);
	curl_easy_setopt(c, CURLOPT_DEBUGFUNCTION, on_debug);
	curl_easy_setopt(c, CURLOPT_DEBUGDATA, h);
	curl_easy_setopt(c, CURLOPT_VERBOSE, 1L); /* on_debug() needs it */
	curl_easy_setopt(c, CURLOPT_PREREQFUNCTION, on_request);
	curl_easy_setopt(c, CURLOPT_PREREQDATA, h);
	if (h->any_certificate) {
		curl_easy_setopt(c, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(c, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	authorize(h);
	bind_port(c);
	if (rq->headers)
		curl_easy_setopt(c, CURLOPT_HTTPHEADER, rq->headers);
	if (rq->body)
		curl_easy_setopt(c, CURLOPT_POSTFIELDS, rq->body);
	http__prepare(c, rq->method);
	if (rq->options) {
		http__configure(c, rq->options);
		http__decompress(c, rq->options);
	}
	if (h->any_certificate)
		ca_store__use(c, NULL);
	if (rq->closes || (rq->options && rq->options->http2 && http__repeats_preface()))
		curl_easy_setopt(c, CURLOPT_FORBID_REUSE, 1L);
}

/* After a redirect, the host is not that of the request. */
static void keep_unresolved_host(struct http *h)
{
	char *url = NULL, *host = NULL;
	CURLU *u = curl_url();

	curl_easy_getinfo(h->easy, CURLINFO_EFFECTIVE_URL, &url);
	if (url && !curl_url_set(u, CURLUPART_URL, url, 0) &&
	    !curl_url_get(u, CURLUPART_HOST, &host, 0))
		snprintf(h->unresolved, sizeof(h->unresolved), "%s", host);
	curl_free(host);
	curl_url_cleanup(u);
}

static int send_once(struct http *h, const struct http_request *rq, int64_t deadline_ns)
{
	int64_t left = deadline_ns - clock__now();
	CURL *c = h->easy;
	const bool http2 = rq->options && rq->options->http2;
	curl_socket_t idle = CURL_SOCKET_BAD;
	CURLcode code;

	curl_easy_getinfo(c, CURLINFO_ACTIVESOCKET, &idle);
	set_request(h, rq);
	if (h->no_resend && !http2 && http__is_closed(idle))
		curl_easy_setopt(c, CURLOPT_FRESH_CONNECT, 1L);
	if (left < NS_PER_MS)
		return -ETIMEDOUT;
	curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)(left / NS_PER_MS));
	if (h->no_resend) {
		curl_easy_setopt(c, CURLOPT_CLOSESOCKETFUNCTION, on_close_socket);
		curl_easy_setopt(c, CURLOPT_CLOSESOCKETDATA, h);
	}
	if (!rq->body && !strcmp(rq->method ?: "GET", "GET") && !http2)
		h->get_url = rq->url;
	h->activity.request_ns = clock__now();
	if (rq->changes_state)
		h->activity.idle_since_ns = h->activity.request_ns;
	code = curl_easy_perform(c);
	h->activity.idle_since_ns = clock__now();
	h->get_url = NULL;
	curl_easy_getinfo(c, CURLINFO_RESPONSE_CODE, &h->status);
	if (code == CURLE_COULDNT_RESOLVE_HOST)
		keep_unresolved_host(h);
	if (code == CURLE_OK && rq->options && http__fell_back(c, rq->options))
		return -EPROTONOSUPPORT;
	if (code == CURLE_OK && h->in_headers)
		return -ECONNRESET;
	/* libcurl would keep an HTTP/2 connection, which may be in retransmission backoff. */
	if (code == CURLE_OPERATION_TIMEDOUT && rq->options && rq->options->http2) {
		end_stream(h);
		curl_easy_cleanup(c);
		h->easy = curl_easy_init();
		return -ETIMEDOUT;
	}
	/* The reconnect failed, but the request had been sent on the first connection. */
	if (h->no_resend && h->sent && code == CURLE_COULDNT_CONNECT)
		return -ECONNRESET;
	return code == CURLE_WRITE_ERROR && h->truncated ? 0 : http__errno(c, code);
}

/* Returns "scheme://host:port" for the caller to free, or NULL. */
static char *origin_of(const char *url)
{
	char *scheme = NULL, *host = NULL, *port = NULL, *origin = NULL;
	CURLU *u = curl_url();

	if (!curl_url_set(u, CURLUPART_URL, url, 0) &&
	    !curl_url_get(u, CURLUPART_SCHEME, &scheme, 0) &&
	    !curl_url_get(u, CURLUPART_HOST, &host, 0) &&
	    !curl_url_get(u, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT))
		origin = xasprintf("%s://%s:%s", scheme, host, port);
	curl_free(scheme);
	curl_free(host);
	curl_free(port);
	curl_url_cleanup(u);
	return origin;
}

static bool is_same_origin(const char *url, const char *other)
{
	_cleanup_free_ char *a = origin_of(url), *b = origin_of(other);

	return a && b && !strcasecmp(a, b);
}

static bool is_header(const char *line, const char *name)
{
	return !strncasecmp(line, name, strlen(name)) && line[strlen(name)] == ':';
}

/* Returns a copy of the headers of @rq without those that are meant only for its own server. */
static struct curl_slist *public_headers(const struct http_request *rq)
{
	const struct http_options *o = rq->options;
	struct curl_slist *list = NULL;

	for (const struct curl_slist *x = rq->headers; x; x = x->next) {
		bool own = is_header(x->data, "Authorization") || is_header(x->data, "Cookie") ||
			   is_header(x->data, "Host");

		for (size_t i = 0; i < o->n_headers; i++)
			own |= o->headers[i].secret.text && is_header(x->data, o->headers[i].name);
		if (!own)
			list = curl_slist_append(list, x->data);
	}
	return list;
}

#define REDIRECTS_MAX 10

/* libcurl does not follow them itself, because it cannot be told which headers are secret. */
static int follow_redirects(struct http *h, const struct http_request *rq, int64_t deadline_ns)
{
	struct curl_slist *others = public_headers(rq);
	struct http_request next = *rq;
	int r = 0;

	for (int n = 0; !r; n++) {
		_cleanup_free_ char *url = NULL;
		const char *location = NULL;

		curl_easy_getinfo(h->easy, CURLINFO_REDIRECT_URL, &location);
		if (!location)
			break;
		next.url = url = xstrdup(location);
		next.headers = is_same_origin(rq->url, url) ? rq->headers : others;
		if (h->status != 307 && h->status != 308)
			next.body = NULL;
		r = n < REDIRECTS_MAX ? send_once(h, &next, deadline_ns) : -EPROTO;
		/* The first request may have had an effect, whatever becomes of this one. */
		h->sent = true;
	}
	curl_slist_free_all(others);
	return r;
}

int http__send(struct http *h, const struct http_request *rq, int64_t deadline_ns)
{
	const int r = send_once(h, rq, deadline_ns);

	if (r || !rq->options || !rq->options->follow_redirects)
		return r;
	return follow_redirects(h, rq, deadline_ns);
}

#define STREAM_KEEPALIVE_S 2L

void http__start_stream(struct http *h, const struct http_request *rq, int64_t deadline_ns)
{
	const int64_t ms = (deadline_ns - clock__now()) / NS_PER_MS;

	end_stream(h);
	set_request(h, rq);
	curl_easy_setopt(h->easy, CURLOPT_CONNECTTIMEOUT_MS, (long)(ms > 0 ? ms : 1));
	/* A client that only reads would never notice that the server has lost the connection. */
	curl_easy_setopt(h->easy, CURLOPT_TCP_KEEPALIVE, 1L);
	curl_easy_setopt(h->easy, CURLOPT_TCP_KEEPIDLE, STREAM_KEEPALIVE_S);
	curl_easy_setopt(h->easy, CURLOPT_TCP_KEEPINTVL, STREAM_KEEPALIVE_S);
	h->multi = curl_multi_init();
	curl_multi_add_handle(h->multi, h->easy);
}

static bool pop_line(struct http *h, char **ret)
{
	const char *end = memchr(h->body, '\n', h->len);
	size_t n;

	if (!end)
		return false;
	n = (size_t)(end - h->body);
	*ret = xasprintf("%.*s", (int)n, h->body);
	h->len -= n + 1;
	memmove(h->body, end + 1, h->len + 1);
	return true;
}

int http__read_line(struct http *h, int64_t until_ns, char **ret)
{
	while (!pop_line(h, ret)) {
		const int64_t ms = (until_ns - clock__now()) / NS_PER_MS;
		const CURLMsg *done;
		int running, left;

		if (curl_multi_perform(h->multi, &running))
			return -ELIBACC;
		if (pop_line(h, ret))
			break;
		if (!running) {
			done = curl_multi_info_read(h->multi, &left);
			return (done ? http__errno(h->easy, done->data.result) : 0) ?: -ECONNRESET;
		}
		if (ms <= 0)
			return -EAGAIN;
		curl_multi_poll(h->multi, NULL, 0, (int)ms, NULL);
	}
	return 0;
}

bool http__has_header(const struct http *h, const char *name)
{
	struct curl_header *header;

	return !curl_easy_header(h->easy, name, 0, CURLH_HEADER, -1, &header);
}

bool http__is_unframed(const struct http *h)
{
	long version = 0;

	curl_easy_getinfo(h->easy, CURLINFO_HTTP_VERSION, &version);
	return version < CURL_HTTP_VERSION_2_0 && h->status != 204 &&
	       !http__has_header(h, "Content-Length") && !http__has_header(h, "Transfer-Encoding");
}

void http__base(char *buf, size_t size, const char *ip, uint16_t port,
		const struct tls_options *tls)
{
	char address[SOCK_ADDRESS_SIZE];

	snprintf(buf, size, "http%s://%s", tls__is_on(tls) ? "s" : "",
		 sock__address(tls__host(tls, ip), port, address));
}

int http__u64(const json_t *object, const char *key, uint64_t *ret)
{
	const json_t *v = json_object_get(object, key);
	const char *s = json_string_value(v);
	char *end;

	if (!v || json_is_null(v) || (json_is_integer(v) && json_integer_value(v) >= 0)) {
		*ret = (uint64_t)json_integer_value(v);
		return 0;
	}
	if (!s || *s < '0' || *s > '9')
		return -EPROTO;
	errno = 0;
	*ret = strtoull(s, &end, 10);
	return *end || errno ? -EPROTO : 0;
}

/*
 * There is no store: clients of this system only send requests, see user/observe/workload/http.c.
 */
static const struct store_ops requests = {.only_requests = true};

const struct system system_http = {
	.name = "http",
	.store = &requests,
};
