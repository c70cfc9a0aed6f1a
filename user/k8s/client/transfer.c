// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/transfer.h"

#include "k8s/client/exec.h"
#include "k8s/client/frame.h"
#include "k8s/client/json.h"
#include "k8s/client/skew.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/str/secret.h"
#include "systems/transport/http.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

#define RETRY_AFTER_MAX_NS (60 * NS_PER_S)
#define CONNECT_TIMEOUT_MS 10000L
#define TOKEN_MAX (64 * 1024)
/* TCP keepalive: 3 probes, 5 s apart, after 10 s idle. Unacknowledged data times out after 30 s. */
#define KEEPALIVE_IDLE_S 10
#define KEEPALIVE_INTERVAL_S 5
#define KEEPALIVE_COUNT 3
#define USER_TIMEOUT_MS 30000

#define POLL_MAX_NS (3600 * NS_PER_S)
#define EXEC_EARLY_NS (30 * NS_PER_S) /* renew credentials this long before they expire */
#define EXEC_EVERY_NS (10 * NS_PER_S)

struct kube_transport {
	struct kube_config *config; /* borrowed */
	int64_t exec_until_ns;	    /* CLOCK_REALTIME: when the plugin's credentials expire */
	int64_t exec_next_ns;	    /* CLOCK_MONOTONIC: the earliest time to run the plugin again */
	char *base;		    /* the prefix of all URLs */
	char *host;		    /* the Host header if it differs from @base, else NULL */
	struct curl_slist *connect_to; /* in that case, the real address of the server */
	CURLM *multi;
	struct transfer *transfers;
	struct skew skew;
};

int kube_transport__refresh_credentials(struct kube_transport *tp, bool force, struct error *err)
{
	int64_t now = clock__now();
	bool expiring = clock__realtime() > tp->exec_until_ns - EXEC_EARLY_NS;

	if (!tp->config->exec || !(expiring || force))
		return 0;
	/* The command ran a moment ago: use the credentials that we have. */
	if (now < tp->exec_next_ns)
		return 0;
	tp->exec_next_ns = now + EXEC_EVERY_NS;
	return kube_exec__run(tp->config, KUBE_EXEC_TIMEOUT_NS, &tp->exec_until_ns, err);
}

bool transfer__path_is_valid(const char *path)
{
	if (!path || *path != '/')
		return false;
	for (; *path; path++) {
		if ((unsigned char)*path <= ' ' || *path == 0x7f || *path == '#')
			return false;
	}
	return true;
}

struct transfer *transfer__new(struct kube_transport *tp, const struct transfer_call *call)
{
	struct transfer *t = xcalloc(1, sizeof(*t)), **last;

	t->transport = tp;
	t->call = *call;
	/* Requests are sent in the order in which they were made. */
	for (last = &tp->transfers; *last; last = &(*last)->next)
		;
	*last = t;
	return t;
}

static void release_handle(struct transfer *t)
{
	if (t->easy) {
		curl_multi_remove_handle(t->transport->multi, t->easy);
		curl_easy_cleanup(t->easy);
	}
	for (struct curl_slist *h = t->headers; h; h = h->next)
		explicit_bzero(h->data, strlen(h->data));
	curl_slist_free_all(t->headers);
	t->easy = NULL;
	t->headers = NULL;
}

static void unlink_and_free(struct transfer *t)
{
	struct transfer **at = &t->transport->transfers;

	while (*at != t)
		at = &(*at)->next;
	*at = t->next;
	release_handle(t);
	free(t->call.path);
	free(t->call.content_type);
	free(t->call.body);
	free(t->body.v);
	free(t);
}

void transfer__cancel(struct transfer *t)
{
	if (t)
		t->dead = true;
}

/* --- libcurl's callbacks ---------------------------------------------------------------------- */

static size_t on_body(const char *data, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;

	if (!t->dead)
		t->error =
			t->on_data && t->status == 200
				? t->on_data(t, data, size * n)
				: frame__append(&t->body, t->call.response_max ?: KUBE_RESPONSE_MAX,
						data, size * n);
	/* libcurl aborts the transfer unless all data is accepted. */
	return t->dead || t->error ? 0 : size * n;
}

/* Call this after the headers. A response with Age comes from a cache, so its Date is stale. */
static void sample_clock(const struct transfer *t)
{
	struct curl_header *date, *age;
	curl_off_t before_us = 0;
	time_t date_s;

	if (curl_easy_header(t->easy, "Date", 0, CURLH_HEADER, -1, &date) ||
	    !curl_easy_header(t->easy, "Age", 0, CURLH_HEADER, -1, &age))
		return;
	date_s = curl_getdate(date->value, NULL);
	/*
	 * The round trip starts after name resolution and the handshakes. libcurl may take its
	 * pretransfer time after it has sent the request, which is too late for a bound.
	 */
	curl_easy_getinfo(t->easy, CURLINFO_APPCONNECT_TIME_T, &before_us);
	if (!before_us)
		curl_easy_getinfo(t->easy, CURLINFO_CONNECT_TIME_T, &before_us);
	if (date_s > 0)
		skew__add(&t->transport->skew, t->sent_ns + before_us * NS_PER_US, clock__now(),
			  date_s);
}

static size_t on_header(const char *line, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;
	long status = 0;

	(void)line;
	/* An empty line ends the headers. */
	if (!t->dead && n * size <= 2)
		curl_easy_getinfo(t->easy, CURLINFO_RESPONSE_CODE, &status);
	/* Other 1xx statuses precede the final one. */
	if ((status >= 200 || (status == 101 && t->call.websocket)) && !t->status) {
		t->status = (int)status;
		sample_clock(t);
		if (t->on_headers)
			t->on_headers(t);
	}
	return t->dead ? 0 : n * size;
}

static int on_socket(void *arg, curl_socket_t fd, curlsocktype purpose)
{
	static const struct {
		int level, name, value;
	} options[] = {
		{SOL_SOCKET, SO_KEEPALIVE, 1},
		{IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_IDLE_S},
		{IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_INTERVAL_S},
		{IPPROTO_TCP, TCP_KEEPCNT, KEEPALIVE_COUNT},
		{IPPROTO_TCP, TCP_USER_TIMEOUT, USER_TIMEOUT_MS},
	};

	(void)arg, (void)purpose;
	/* If these options fail, a dead connection is found later, by the timeout. */
	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		setsockopt(fd, options[i].level, options[i].name, &options[i].value, sizeof(int));
	return CURL_SOCKOPT_OK;
}

/* --- starting a request ----------------------------------------------------------------------- */

static void add_header(struct transfer *t, const char *fmt, const char *value)
{
	_cleanup_free_ char *line = xasprintf(fmt, value);

	t->headers = curl_slist_append(t->headers, line);
	explicit_bzero(line, strlen(line));
}

/* The token file rotates, so it is read each time. A credential plugin sets c->token. */
static void add_token(struct transfer *t)
{
	const struct kube_config *c = t->transport->config;
	char *text = NULL;
	size_t len;

	if (c->token_file && !file__read(c->token_file, TOKEN_MAX, &text, &len)) {
		text[strcspn(text, " \t\r\n")] = '\0';
		if (*text)
			add_header(t, "Authorization: Bearer %s", text);
		secret__free(text);
	} else if (c->token) {
		add_header(t, "Authorization: Bearer %s", c->token);
	}
}

static void add_headers(struct transfer *t)
{
	add_token(t);
	/* The kubelet responds to an `exec` that asks for JSON with 406. */
	add_header(t, "Accept: %s", t->call.websocket ? "*/*" : "application/json");
	/* Suppress "Expect: 100-continue", which would cost a round trip. */
	add_header(t, "%s", "Expect:");
	/* libcurl passes on what follows the 101 as the body. The key only defeats caches. */
	if (t->call.websocket) {
		add_header(t, "%s", "Connection: Upgrade");
		add_header(t, "%s", "Upgrade: websocket");
		add_header(t, "%s", "Sec-WebSocket-Version: 13");
		add_header(t, "%s", "Sec-WebSocket-Key: Y2hhb3MtYWdlbnQtcHJvYg==");
		add_header(t, "Sec-WebSocket-Protocol: %s", t->call.websocket);
	}
	if (t->transport->host)
		add_header(t, "%s", t->transport->host);
	if (t->call.body)
		add_header(t, "Content-Type: %s",
			   t->call.content_type ? t->call.content_type : "application/json");
}

/* Pass PEM from memory; libcurl copies it. */
static void set_blob(CURL *c, CURLoption option, char *pem)
{
	struct curl_blob blob = {.data = pem, .len = strlen(pem), .flags = CURL_BLOB_COPY};

	curl_easy_setopt(c, option, &blob);
}

static void set_tls_and_auth(CURL *e, const struct kube_config *c)
{
	if (c->ca_data || c->ca_file) {
		/* Trust only this CA, not those of the system. */
		curl_easy_setopt(e, CURLOPT_CAPATH, NULL);
		curl_easy_setopt(e, CURLOPT_CAINFO, c->ca_data ? NULL : c->ca_file);
	}
	if (c->ca_data)
		set_blob(e, CURLOPT_CAINFO_BLOB, c->ca_data);
#if CURL_AT_LEAST_VERSION(7, 87, 0)
	curl_easy_setopt(e, CURLOPT_CA_CACHE_TIMEOUT, 60L); /* the file changes */
#endif
	if (c->insecure) {
		curl_easy_setopt(e, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(e, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	if (c->cert_data)
		set_blob(e, CURLOPT_SSLCERT_BLOB, c->cert_data);
	else if (c->cert_file)
		curl_easy_setopt(e, CURLOPT_SSLCERT, c->cert_file);
	if (c->key_data)
		set_blob(e, CURLOPT_SSLKEY_BLOB, c->key_data);
	else if (c->key_file)
		curl_easy_setopt(e, CURLOPT_SSLKEY, c->key_file);
	if (c->user) {
		curl_easy_setopt(e, CURLOPT_HTTPAUTH, (long)CURLAUTH_BASIC);
		curl_easy_setopt(e, CURLOPT_USERNAME, c->user);
		curl_easy_setopt(e, CURLOPT_PASSWORD, c->password ? c->password : "");
	}
	if (c->proxy)
		curl_easy_setopt(e, CURLOPT_PROXY, c->proxy);
}

static void set_method(struct transfer *t)
{
	if (t->call.body) {
		curl_easy_setopt(t->easy, CURLOPT_POSTFIELDSIZE_LARGE,
				 (curl_off_t)strlen(t->call.body));
		curl_easy_setopt(t->easy, CURLOPT_POSTFIELDS, t->call.body);
	}
	curl_easy_setopt(t->easy, CURLOPT_CUSTOMREQUEST, t->call.method);
}

static void start_transfer(struct transfer *t)
{
	_cleanup_free_ char *url = xasprintf("%s%s", t->transport->base, t->call.path);
	CURL *e = t->easy = curl_easy_init();

	add_headers(t);
	curl_easy_setopt(e, CURLOPT_URL, url);
	curl_easy_setopt(e, CURLOPT_PROTOCOLS_STR, "http,https");
	/* One connection for each watch, so that a blocked stream does not block others. */
	curl_easy_setopt(e, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(e, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(e, CURLOPT_FOLLOWLOCATION, 0L);
	curl_easy_setopt(e, CURLOPT_PRIVATE, t);
	curl_easy_setopt(e, CURLOPT_ERRORBUFFER, t->curl_error);
	curl_easy_setopt(e, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_TIMEOUT_MS);
	curl_easy_setopt(e, CURLOPT_QUICK_EXIT, 1L); /* A timeout must not wait for the resolver. */
	/* 0 would mean no timeout. */
	curl_easy_setopt(e, CURLOPT_TIMEOUT_MS, (long)(t->call.timeout_ns / NS_PER_MS) + 1);
	curl_easy_setopt(e, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(e, CURLOPT_WRITEDATA, t);
	curl_easy_setopt(e, CURLOPT_HEADERFUNCTION, on_header);
	curl_easy_setopt(e, CURLOPT_HEADERDATA, t);
	/* Ignore the headers of a proxy's response to CONNECT. */
	curl_easy_setopt(e, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
	curl_easy_setopt(e, CURLOPT_SOCKOPTFUNCTION, on_socket);
	curl_easy_setopt(e, CURLOPT_ACCEPT_ENCODING, "");
	curl_easy_setopt(e, CURLOPT_USERAGENT, "chaos/" CHAOS_VERSION);
	curl_easy_setopt(e, CURLOPT_HTTPHEADER, t->headers);
	curl_easy_setopt(e, CURLOPT_CONNECT_TO, t->transport->connect_to);
	/*
	 * libcurl resends a request if a reused connection breaks, and would run a command twice.
	 */
	curl_easy_setopt(e, CURLOPT_FRESH_CONNECT, t->call.websocket ? 1L : 0L);
	curl_easy_setopt(e, CURLOPT_FORBID_REUSE, t->call.websocket ? 1L : 0L);
	set_tls_and_auth(e, t->transport->config);
	set_method(t);
	t->sent_ns = clock__now();
	curl_multi_add_handle(t->transport->multi, e);
}

/* --- completion ------------------------------------------------------------------------------- */

static void complete(struct transfer *t, CURLcode code)
{
	curl_off_t s = 0;
	bool dead;

	if (t->easy)
		curl_easy_getinfo(t->easy, CURLINFO_RETRY_AFTER, &s);
	/* The name of the server may resolve later. */
	t->network_error =
		code == CURLE_COULDNT_RESOLVE_HOST ? -EHOSTUNREACH : http__errno(t->easy, code);
	/* Callers print strerror(), which does not mention certificates for this errno. */
	if (t->network_error == -ENOTUNIQ)
		t->network_error = -EKEYREJECTED;
	if (s > 0)
		t->retry_after_ns =
			s < RETRY_AFTER_MAX_NS / NS_PER_S ? s * NS_PER_S : RETRY_AFTER_MAX_NS;
	release_handle(t);
	dead = t->dead;
	/* Mark it first, because the callback may cancel any transfer. */
	t->dead = true;
	if (!dead)
		t->done(t, code);
}

static void time_out(struct transfer *t, const char *detail)
{
	snprintf(t->curl_error, sizeof(t->curl_error), "%.*s", CURL_ERROR_SIZE - 1, detail);
	complete(t, CURLE_OPERATION_TIMEDOUT);
}

static int64_t header_deadline(const struct transfer *t)
{
	return t->call.header_timeout_ns && !t->status ? t->sent_ns + t->call.header_timeout_ns
						       : INT64_MAX;
}

static void step(struct transfer *t, int64_t now_ns)
{
	struct error err = {0};

	if (t->easy && now_ns >= header_deadline(t))
		return time_out(t, "timed out waiting for a response");
	if (t->easy || t->due_ns > now_ns)
		return;
	if (kube_transport__refresh_credentials(t->transport, false, &err))
		return time_out(t, err.msg);
	start_transfer(t);
}

void kube_transport__dispatch(struct kube_transport *tp, int64_t now_ns)
{
	struct transfer *t, *next;

	for (t = tp->transfers; t; t = t->next) {
		if (!t->dead)
			step(t, now_ns);
	}
	for (t = tp->transfers; t; t = next) {
		next = t->next;
		if (t->dead)
			unlink_and_free(t);
	}
}

static int64_t transfers__next(const struct kube_transport *tp, int64_t ns)
{
	for (const struct transfer *t = tp->transfers; t; t = t->next) {
		int64_t due = t->dead ? 0 : t->easy ? header_deadline(t) : t->due_ns;

		ns = due < ns ? due : ns;
	}
	return ns;
}

static void transfers__reap(struct kube_transport *tp)
{
	CURLMsg *m;
	int left;

	while ((m = curl_multi_info_read(tp->multi, &left))) {
		char *private = NULL;
		CURLcode code = m->data.result;

		if (m->msg != CURLMSG_DONE)
			continue;
		curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &private);
		complete((struct transfer *)private, code);
	}
}

/* --- error messages --------------------------------------------------------------------------- */

/* Copy without control characters: only the first line, or all lines separated by @end. */
static void printable(char *dst, size_t size, const char *text, size_t len, char end)
{
	size_t n = 0;

	for (size_t i = 0; i < len && n + 1 < size; i++) {
		unsigned char c = (unsigned char)text[i];

		if (c == '\n' && n) {
			if (!end)
				break;
			dst[n++] = end;
		} else if (c == 0xc2 && i + 1 < len && (unsigned char)text[i + 1] < 0xa0) {
			i++;
		} else if (c >= ' ' && c != 0x7f) {
			dst[n++] = (char)c;
		}
	}
	dst[n] = '\0';
}

void transfer__result(const struct transfer *t, CURLcode code, json_t **ret_body, char *buf,
		      size_t size)
{
	const char *message;
	char line[256];

	*buf = '\0';
	*ret_body = NULL;
	if (t->error == -EMSGSIZE) {
		snprintf(buf, size, "HTTP %d: the response is too long", t->status);
		return;
	}
	if (code && t->error != -EPROTO) {
		const char *detail = *t->curl_error ? t->curl_error : curl_easy_strerror(code);

		snprintf(buf, size, "%s: %s%s", t->transport->config->server,
			 t->status ? "the response is incomplete: " : "", detail);
		return;
	}
	*ret_body = t->body.n ? kube_json__load(t->body.v, t->body.n) : NULL;
	message = json__text(*ret_body, "message", NULL);
	if (message)
		printable(line, sizeof(line), message, strlen(message), ' ');
	else
		printable(line, sizeof(line), t->body.v, *ret_body ? 0 : t->body.n, '\0');
	if (t->status < 200 || t->status > 299)
		snprintf(buf, size, "HTTP %d%s%s", t->status, *line ? ": " : "", line);
	else if (t->error || (!*ret_body && !t->on_data))
		snprintf(buf, size, "HTTP %d: the response is not JSON%s%s", t->status,
			 *line ? ": " : "", line);
}

/* --- the event loop --------------------------------------------------------------------------- */

/* The time until something is due here, in ms. libcurl has its own timers. */
static int poll_timeout_ms(const struct kube_transport *tp, int64_t until_ns)
{
	int64_t now = clock__now(), end = now + POLL_MAX_NS, due;

	due = transfers__next(tp, until_ns < end ? until_ns : end);
	return due <= now ? 0 : (int)((due - now + NS_PER_MS - 1) / NS_PER_MS);
}

static int wait_for(struct kube_transport *tp, struct pollfd *fds, size_t n_fds, int64_t until_ns)
{
	_cleanup_free_ struct curl_waitfd *extra = n_fds ? xcalloc(n_fds, sizeof(*extra)) : NULL;

	for (size_t i = 0; i < n_fds; i++) {
		extra[i].fd = fds[i].fd;
		extra[i].events = (short)((fds[i].events & POLLIN ? CURL_WAIT_POLLIN : 0) |
					  (fds[i].events & POLLPRI ? CURL_WAIT_POLLPRI : 0) |
					  (fds[i].events & POLLOUT ? CURL_WAIT_POLLOUT : 0));
	}
	return curl_multi_poll(tp->multi, extra, (unsigned int)n_fds, poll_timeout_ms(tp, until_ns),
			       NULL)
		       ? -EIO
		       : 0;
}

int kube_transport__poll(struct kube_transport *tp, struct pollfd *fds, size_t n_fds,
			 int64_t until_ns)
{
	int running = 0, r;

	r = wait_for(tp, fds, n_fds, until_ns);
	if (r)
		return r;
	r = curl_multi_perform(tp->multi, &running) ? -EIO : 0;
	transfers__reap(tp);
	return r;
}

bool kube_transport__clock(const struct kube_transport *tp, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	int64_t now = clock__now(), real = clock__realtime(), lo, hi;

	if (!skew__get(&tp->skew, now, &lo, &hi))
		return false;
	*ret_lo_ns = lo + (real - now);
	*ret_hi_ns = hi + (real - now);
	return true;
}

/* --- opening and closing ---------------------------------------------------------------------- */

/* libcurl verifies the name in the URL: put tls-server-name there, and connect to the address. */
static int apply_tls_name(struct kube_transport *tp, CURLU *u)
{
	const char *name = tp->config->tls_name;
	char *host = NULL, *port = NULL;
	int r = -EINVAL;

	if (!curl_url_get(u, CURLUPART_HOST, &host, 0) &&
	    !curl_url_get(u, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) &&
	    !curl_url_set(u, CURLUPART_HOST, name, 0)) {
		_cleanup_free_ char *to = xasprintf("%s:%s:%s:%s", name, port, host, port);

		tp->host = xasprintf("Host: %s:%s", host, port);
		tp->connect_to = curl_slist_append(NULL, to);
		r = 0;
	}
	curl_free(host);
	curl_free(port);
	return r;
}

static int set_base(struct kube_transport *tp, struct error *err)
{
	const char *server = tp->config->server;
	const bool rename = tp->config->tls_name && !strncmp(server, "https://", 8);
	CURLU *u = curl_url();
	char *url = NULL;

	if (!curl_url_set(u, CURLUPART_URL, server, 0) && !(rename && apply_tls_name(tp, u)) &&
	    !curl_url_get(u, CURLUPART_URL, &url, 0)) {
		size_t len = strlen(url);

		/* libcurl adds a "/" to a URL without a path. */
		while (len && url[len - 1] == '/')
			len--;
		tp->base = xstrndup(url, len);
	}
	curl_free(url);
	curl_url_cleanup(u);
	return tp->base ? 0 : err__set(err, -EINVAL, "`%s` is not a valid server URL", server);
}

static void cleanup_transport(struct kube_transport **tp)
{
	kube_transport__close(*tp);
}

int kube_transport__open(struct kube_config *c, struct kube_transport **ret, struct error *err)
{
	_cleanup_(cleanup_transport) struct kube_transport *tp = NULL;
	int r;

	if (!c->server ||
	    (strncmp(c->server, "https://", 8) != 0 && strncmp(c->server, "http://", 7) != 0))
		return err__set(err, -EINVAL, "`%s` is not an http(s) URL of a server",
				c->server ? c->server : "");
	tp = xcalloc(1, sizeof(*tp));
	tp->config = c;
	tp->multi = curl_multi_init();
	r = set_base(tp, err);
	if (r)
		return r;
	r = kube_transport__refresh_credentials(tp, false, err);
	if (r)
		return r;
	*ret = TAKE_PTR(tp);
	return 0;
}

void kube_transport__close(struct kube_transport *tp)
{
	if (!tp)
		return;
	for (struct transfer *t = tp->transfers; t; t = t->next)
		transfer__cancel(t);
	kube_transport__dispatch(tp, 0);
	curl_multi_cleanup(tp->multi);
	curl_slist_free_all(tp->connect_to);
	free(tp->base);
	free(tp->host);
	free(tp);
}
