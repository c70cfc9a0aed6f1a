// SPDX-License-Identifier: GPL-2.0-only
/*
 * http.c: HTTP and gRPC clients. libcurl's multi interface runs on the loop's epoll. Each client
 * has its own cache of one connection, so 600 clients with kept connections have 600 connections.
 *
 * If the server closed an idle connection, the client opens a new one in the same attempt, as HTTP
 * clients do (RFC 9110, 9.2.2); the attempt then has "conn": true. The server gets at most one
 * request from an attempt. If the connection proves to be dead after it may have got one, the outcome
 * is unknown, and the retry policy decides.
 */
#include "lib/cleanup.h"
#include "systems/transport/http.h"
#include "observe/workload/loop.h"
#include "lib/str/pattern.h"
#include "lib/units.h"
#include "lib/str/template.h"
#include "systems/transport/grpc.h"

#include <inttypes.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/epoll.h>
#include <strings.h>

#define RESPONSE_MAX (1U << 20) /* what is kept of a body */
#define DRAIN_MAX 64 /* extra reads in a row, so that an endless response cannot block the loop */

/* --- the response ----------------------------------------------------------------------------- */

static size_t on_body(const char *data, size_t item_size, size_t n, void *arg)
{
	struct loop_client *lc = arg;
	const struct http_workload *h = &lc->c->load->cfg.w.http;
	const size_t left = RESPONSE_MAX - lc->response.n;

	lc->loop->has_received = true;
	if (h->ok || h->grpc)
		text__put(&lc->response, data, n < left ? n : left);
	return item_size * n;
}

/* Copy the value to @buf and return true if the @n bytes of @line are the header @name. */
static bool header_value(const char *line, size_t n, const char *name, char *buf, size_t size)
{
	size_t at = strlen(name);

	if (n <= at || strncasecmp(line, name, at) != 0 || line[at++] != ':')
		return false;
	at += at < n && line[at] == ' ';
	snprintf(buf, size, "%.*s", (int)(n - at), line + at);
	buf[strcspn(buf, "\r\n")] = '\0';
	return true;
}

/* libcurl passes trailers here too. */
static size_t on_header(const char *line, size_t item_size, size_t n, void *arg)
{
	struct loop_client *lc = arg;
	uint64_t status;
	char text[8];

	lc->in_headers = http__is_in_headers(lc->in_headers, line, n);
	if (header_value(line, n, "grpc-status", text, sizeof(text)) &&
	    units__unsigned(text, GRPC_STATUSES - 1, &status))
		lc->grpc_status = (int)status;
	header_value(line, n, "grpc-message", lc->grpc_message, sizeof(lc->grpc_message));
	return item_size * n;
}

static struct request_variables variables_of(const struct http_loop *lp,
					     const struct loop_client *lc)
{
	struct request_variables v = load__variables(lp->load, lp->owner);

	v.operation = lc->op.id;
	v.value = (int64_t)lc->op.id;
	v.key = lc->key;
	v.client = lc->c->index;
	return v;
}

static void check_body(const struct http_loop *lp, struct loop_client *lc)
{
	struct request_variables v = variables_of(lp, lc);
	struct text *body = &lc->response;
	_cleanup_free_ char *text = NULL;
	struct pattern *own = NULL;
	struct error err = {0};
	size_t n = 0;
	int found;

	if (!lp->ok) {
		text = request_variables__expand(&v, lp->load->cfg.w.http.ok, &err);
		if (!text || pattern__compile(text, &own, &err))
			worker__fail("`ok` of workload %s: %s", v.workload, err.msg);
	}
	/*
	 * A pattern sees neither the NULs of a binary body nor the CRs of its lines. Nor does it see
	 * empty lines, so that `^$` matches only an empty body.
	 */
	for (size_t i = 0; i < body->n; i++)
		if (body->v[i] && body->v[i] != '\r' && body->v[i] != '\n')
			body->v[n++] = body->v[i];
		else if (n && body->v[n - 1] != '\n')
			body->v[n++] = '\n';
	n -= n && body->v[n - 1] == '\n';
	if (n)
		body->v[n] = '\0';
	found = pattern__find(lp->ok ?: own, n ? body->v : "", n, 0, NULL);
	pattern__free(own);
	if (found < 0)
		response__fail(&lc->op.response, OUTCOME_UNKNOWN, CAUSE_OTHER, PATTERN_TOO_SLOW);
	else if (!found)
		response__fail(&lc->op.response, OUTCOME_FAIL, CAUSE_WRONG_RESPONSE,
			       "the %sbody does not match `ok`",
			       body->n == RESPONSE_MAX ? "first MiB of the " : "");
}

/*
 * A server may end a call when the deadline that we sent expires, just before our own timeout. An
 * earlier DEADLINE_EXCEEDED is about a deadline of its own, and is a response.
 */
static enum cause cause_of_grpc(const struct loop_client *lc)
{
	const int64_t timeout_ns = lc->c->load->cfg.w.timeout_ns;

	return lc->grpc_status == GRPC_DEADLINE_EXCEEDED &&
			       clock__now() - lc->op.invoke_ns > timeout_ns / 10 * 9
		       ? CAUSE_TIMEOUT
		       : CAUSE_ERROR_RESPONSE;
}

static void classify_grpc(const struct http_workload *h, struct loop_client *lc)
{
	struct response *resp = &lc->op.response;
	const int status = lc->grpc_status;

	if (status < 0 || status >= GRPC_STATUSES)
		return response__error(resp, OUTCOME_FAIL, "status %ld without a gRPC status",
				       lc->status);
	lc->status = grpc__http_status(status);
	if (!statuses__has(&h->expected, status))
		response__fail(resp, OUTCOME_FAIL, cause_of_grpc(lc), "gRPC status %s%s%s",
			       grpc_status_names[status], *lc->grpc_message ? ": " : "",
			       lc->grpc_message);
	else if (grpc__decompress(&lc->response, RESPONSE_MAX) && h->ok)
		response__fail(
			resp, OUTCOME_UNKNOWN, CAUSE_OTHER,
			"the response is compressed, but not by gzip or deflate, so `ok` cannot be checked");
	else if (status == GRPC_OK && !strcmp(h->method, GRPC_HEALTH_CHECK) &&
		 !grpc__is_serving(lc->response.v, lc->response.n))
		response__error(resp, OUTCOME_FAIL, "the health check does not report SERVING");
}

/* The body may have been longer than what was kept of it. */
static size_t body_size(const struct loop_client *lc)
{
	curl_off_t received = 0;

	curl_easy_getinfo(lc->easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
	return lc->response.n < RESPONSE_MAX ? lc->response.n : (size_t)received;
}

/* Beside a success, an expected error such as 429 has another body, which `ok` does not describe. */
static bool is_body_checked(const struct http_workload *h, long status)
{
	bool expects_success = h->grpc;

	for (long s = 200; h->ok && s < 300; s++)
		expects_success |= statuses__has(&h->expected, s);
	return h->ok && (status / 100 == 2 || !expects_success);
}

static void classify_response(const struct http_loop *lp, struct loop_client *lc)
{
	const struct http_workload *h = &lp->load->cfg.w.http;
	struct response *resp = &lc->op.response;

	/* If the status was lost, the message tells it: a unary call that fails has none. */
	if (h->grpc && lc->grpc_status < 0 && lc->status == 200 && http__drops_trailers() &&
	    grpc__has_message(lc->response.v, body_size(lc)))
		lc->grpc_status = GRPC_OK;
	if (http__fell_back(lc->easy, &h->options))
		response__errno(resp, -EPROTONOSUPPORT, true);
	else if (h->grpc)
		classify_grpc(h, lc);
	else if (!statuses__has(&h->expected, lc->status))
		response__error(resp, OUTCOME_FAIL, "status %ld", lc->status);
	if (resp->outcome == OUTCOME_OK && is_body_checked(h, lc->status))
		check_body(lp, lc);
}

/* --- libcurl and the loop --------------------------------------------------------------------- */

static int on_socket(CURL *easy, curl_socket_t fd, int what, void *arg, void *known)
{
	struct http_loop *lp = arg;
	struct epoll_event ev = {.data.u64 = (uint64_t)fd};

	(void)easy;
	if (what == CURL_POLL_REMOVE) {
		epoll_ctl(lp->epoll_fd, EPOLL_CTL_DEL, fd, NULL);
		return 0;
	}
	if (what & CURL_POLL_IN)
		ev.events |= EPOLLIN;
	if (what & CURL_POLL_OUT)
		ev.events |= EPOLLOUT;
	/* epoll forgets a descriptor that was closed, even if its number is reused. */
	if (!known || (epoll_ctl(lp->epoll_fd, EPOLL_CTL_MOD, fd, &ev) < 0 && errno == ENOENT))
		epoll_ctl(lp->epoll_fd, EPOLL_CTL_ADD, fd, &ev);
	curl_multi_assign(lp->multi, fd, lp);
	return 0;
}

static int on_timeout(CURLM *multi, long ms, void *arg)
{
	struct http_loop *lp = arg;

	(void)multi;
	if (ms < 0)
		heap__clear(&lp->timers, lp->pool.limit);
	else
		heap__set(&lp->timers, lp->pool.limit, clock__now() + ms * NS_PER_MS);
	return 0;
}

/* Returns false if no part of the request was sent. */
static bool end_transfer(struct http_loop *lp, struct loop_client *lc)
{
	long connects = 0, sent = 0;

	curl_easy_getinfo(lc->easy, CURLINFO_NUM_CONNECTS, &connects);
	curl_easy_getinfo(lc->easy, CURLINFO_REQUEST_SIZE, &sent);
	curl_easy_getinfo(lc->easy, CURLINFO_RESPONSE_CODE, &lc->status);
	/* If nothing was sent, it was still connecting: libcurl counts only connections made. */
	lc->new_connection = connects > 0 || sent <= 0;
	curl_multi_remove_handle(lp->multi, lc->easy);
	return sent > 0;
}

/* This closes the connection in the previous cache. */
static void new_connection_cache(struct loop_client *lc)
{
	CURLSH *old = lc->share;

	lc->share = curl_share_init();
	curl_share_setopt(lc->share, CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT);
	curl_easy_setopt(lc->easy, CURLOPT_SHARE, lc->share);
	if (old)
		curl_share_cleanup(old);
}

/*
 * With HTTP/2, libcurl resets only the stream. The connection may be in retransmission backoff
 * until long after a heal, and the timeouts on it would be blamed on the server.
 */
bool http__abort(struct http_loop *lp, struct loop_client *lc)
{
	const bool sent = end_transfer(lp, lc);

	if (lp->load->cfg.w.http.options.http2)
		new_connection_cache(lc);
	return sent;
}

/* A server may respond before it has read the request, and then refuse the rest (RFC 9113, 8.1). */
static bool has_whole_response(const struct loop_client *lc)
{
	curl_off_t length = -1, received = 0;

	curl_easy_getinfo(lc->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
	curl_easy_getinfo(lc->easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
	if (lc->status < 200)
		return false;
	/* The status of a call comes last, and one that succeeds has a message. */
	if (lc->c->load->cfg.w.http.grpc)
		return lc->grpc_status > GRPC_OK || (lc->grpc_status == GRPC_OK && received);
	return lc->status == 204 || received == length;
}

static void classify(struct http_loop *lp, struct loop_client *lc, CURLcode code)
{
	struct response *resp = &lc->op.response;
	int r = http__errno(lc->easy, code);
	bool sent = end_transfer(lp, lc) || lc->tries > 1;

	lc->activity.idle_since_ns = clock__now();
	/* libcurl wanted to resend the request, and on_open_socket() refused. */
	if (lc->needs_connection && lc->tries)
		r = -ECONNRESET;
	if (r == -ECONNRESET && has_whole_response(lc))
		r = 0;
	if (!r && lc->in_headers)
		r = -ECONNRESET;
	if (code == CURLE_COULDNT_RESOLVE_HOST)
		response__fail(resp, OUTCOME_FAIL, CAUSE_CONNECTION,
			       "the host name in the URL does not resolve");
	else if (r)
		response__errno(resp, r, sent);
	else
		classify_response(lp, lc);
	if (r && code == CURLE_HTTP2_STREAM)
		snprintf(resp->error, sizeof(resp->error), "the HTTP/2 stream was reset");
	/* A transfer that broke off after its status has no body that could be wrong. */
	if (r && lc->status && resp->cause == CAUSE_WRONG_RESPONSE)
		resp->cause = CAUSE_OTHER;
	/* The clients take turns, so in time each would keep a buffer for the largest response. */
	free(lc->response.v);
	lc->response = (struct text){0};
}

static bool add_transfer(struct http_loop *lp, struct loop_client *lc, bool reuse_only)
{
	lc->reuse_only = reuse_only;
	lc->needs_connection = lc->crossed_close = false;
	if (lp->repeats_preface)
		curl_easy_setopt(lc->easy, CURLOPT_HTTP_VERSION,
				 reuse_only ? CURL_HTTP_VERSION_2TLS
					    : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE);
	return curl_multi_add_handle(lp->multi, lc->easy) == CURLM_OK;
}

static curl_socket_t on_open_socket(void *arg, curlsocktype purpose, struct curl_sockaddr *a)
{
	struct loop_client *lc = arg;

	(void)purpose;
	/* libcurl would connect again to resend a request, which the server would see as a reconnect. */
	lc->needs_connection = lc->reuse_only || lc->tries;
	/* With CURLOPT_IPRESOLVE instead, libcurl would not reuse the first connection. */
	if (lc->needs_connection || (lc->loop->family && a->family != lc->loop->family))
		return CURL_SOCKET_BAD;
	lc->fd = socket(a->family, a->socktype, a->protocol);
	return lc->fd;
}

static int on_close_socket(void *arg, curl_socket_t fd)
{
	struct loop_client *lc = arg;
	const struct http_workload *h = &lc->c->load->cfg.w.http;

	if (!h->body && !strcmp(h->method ?: "GET", "GET") &&
	    http__crossed_close(fd, h->url, &lc->activity)) {
		lc->tries = 0;
		lc->crossed_close = true;
	}
	if (fd == lc->fd)
		lc->fd = -1;
	return close(fd);
}

static void set_cork(const struct loop_client *lc, int on)
{
	setsockopt(lc->fd, IPPROTO_TCP, TCP_CORK, &on, sizeof(on));
}

/*
 * libcurl 7.88 reads between sending the headers and the body. If it then finds a response and the
 * RST_STREAM that refuses the body, it discards the response. So the two are sent together, as
 * later versions do.
 */
static void cork(struct loop_client *lc)
{
	set_cork(lc, 1);
	lc->next_corked = lc->loop->corked;
	lc->loop->corked = lc;
}

static void send_corked(struct http_loop *lp)
{
	struct loop_client *lc;
	int running;

	while ((lc = lp->corked)) {
		lp->corked = lc->next_corked;
		curl_multi_socket_action(lp->multi, lc->fd, CURL_CSELECT_OUT, &running);
		set_cork(lc, 0);
	}
}

static void act(struct http_loop *lp, curl_socket_t fd, int what)
{
	struct loop_client *lc;
	int running, left;
	CURLMsg *m;

	curl_multi_socket_action(lp->multi, fd, what, &running);
	send_corked(lp);
	while ((m = curl_multi_info_read(lp->multi, &left))) {
		CURLcode code = m->data.result;

		if (m->msg != CURLMSG_DONE)
			continue;
		curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, (char **)&lc);
		/* libcurl 7.88 counts the resends of a handle, not of a request, and refuses every sixth. */
		if (!lc->tries &&
		    (lc->needs_connection || (lc->crossed_close && code == CURLE_SEND_ERROR))) {
			curl_multi_remove_handle(lp->multi, lc->easy);
			if (add_transfer(lp, lc, false))
				continue;
		}
		classify(lp, lc, code); /* frees @m */
		loop__complete(lp, lc);
	}
}

void http__ready(struct http_loop *lp, curl_socket_t fd, uint32_t events)
{
	act(lp, fd,
	    (events & EPOLLIN ? CURL_CSELECT_IN : 0) | (events & EPOLLOUT ? CURL_CSELECT_OUT : 0) |
		    (events & (EPOLLERR | EPOLLHUP) ? CURL_CSELECT_ERR : 0));
	lp->has_received = events & EPOLLIN;
	/* libcurl 7.88 may leave the end of a large HTTP/2 response in its buffer, where epoll does not see it. */
	for (int i = 0; i < DRAIN_MAX && lp->repeats_preface && lp->has_received; i++) {
		lp->has_received = false;
		act(lp, fd, CURL_CSELECT_IN);
	}
}

/* libcurl calls this before it sends the request. A resend is aborted. */
static int on_request(void *arg, char *ip, char *local_ip, int port, int local_port)
{
	struct loop_client *lc = arg;

	(void)local_ip, (void)port, (void)local_port;
	if (!lc->loop->family && *ip)
		lc->loop->family = strchr(ip, ':') ? AF_INET6 : AF_INET;
	if (lc->tries++)
		return CURL_PREREQFUNC_ABORT;
	if (lc->loop->repeats_preface && lc->body.n)
		cork(lc);
	return CURL_PREREQFUNC_OK;
}

/* --- an attempt ------------------------------------------------------------------------------- */

static void add_grpc_headers(struct loop_client *lc, int64_t timeout_ns)
{
	_cleanup_free_ char *timeout =
		xasprintf("grpc-timeout: %" PRId64 "m", (int64_t)(timeout_ns / NS_PER_MS));

	lc->headers = curl_slist_append(lc->headers, "Content-Type: application/grpc");
	lc->headers = curl_slist_append(lc->headers, "TE: trailers");
	lc->headers = curl_slist_append(lc->headers, "grpc-accept-encoding: gzip,deflate");
	lc->headers = curl_slist_append(lc->headers, timeout);
}

/* Give the transfer of @lc the request of its operation. */
static int set_request(struct http_loop *lp, struct loop_client *lc, struct error *err)
{
	const struct http_workload *h = &lp->load->cfg.w.http;
	struct request_variables v = variables_of(lp, lc);
	_cleanup_free_ char *base = request_variables__expand(&v, h->url, err), *url = NULL;
	_cleanup_free_ char *body = request_variables__expand(&v, h->body ?: "", err);

	curl_slist_free_all(lc->headers);
	lc->headers = http__headers(&h->options, h->method, body, &v, err);
	lc->body.n = 0;
	if (!base || !body || !lc->headers ||
	    (h->grpc && grpc__encode(h->message, &v, &lc->body, err)))
		return -EINVAL;
	text__put(&lc->body, body, strlen(body));
	if (h->grpc) {
		url = xasprintf("%s/%s", base, h->method);
		add_grpc_headers(lc, lp->load->cfg.w.timeout_ns);
	}
	curl_easy_setopt(lc->easy, CURLOPT_URL, url ?: base);
	curl_easy_setopt(lc->easy, CURLOPT_HTTPHEADER, lc->headers);
	if (h->body || h->grpc) {
		curl_easy_setopt(lc->easy, CURLOPT_POSTFIELDSIZE, (long)lc->body.n);
		curl_easy_setopt(lc->easy, CURLOPT_POSTFIELDS, lc->body.v ?: "");
	}
	return 0;
}

void http__begin(struct http_loop *lp, struct loop_client *lc)
{
	struct error err = {0};

	if (!lp->load->cfg.w.http.options.http2 && http__is_closed(lc->fd))
		new_connection_cache(lc);
	lc->tries = 0;
	lc->activity.request_ns = clock__now();
	lc->response.n = 0;
	lc->in_headers = false;
	lc->grpc_status = -1;
	*lc->grpc_message = '\0';
	if (set_request(lp, lc, &err) || !add_transfer(lp, lc, lp->repeats_preface)) {
		response__fail(&lc->op.response, OUTCOME_FAIL, CAUSE_OTHER, "%s",
			       err.code ? err.msg : "libcurl cannot start the transfer");
		loop__complete(lp, lc);
		return;
	}
	/* Start the transfer now, ahead of other clients whose timers are due. */
	act(lp, CURL_SOCKET_TIMEOUT, 0);
}

/* --- setup and teardown ----------------------------------------------------------------------- */

void http__add(struct http_loop *lp, struct loop_client *lc)
{
	const struct load_config *cfg = &lp->load->cfg;
	const struct http_workload *h = &cfg->w.http;
	CURL *e = curl_easy_init();

	lc->loop = lp;
	lc->easy = e;
	lc->fd = -1;
	new_connection_cache(lc);
	curl_easy_setopt(e, CURLOPT_PRIVATE, lc);
	curl_easy_setopt(e, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(e, CURLOPT_WRITEDATA, lc);
	curl_easy_setopt(e, CURLOPT_PREREQFUNCTION, on_request);
	curl_easy_setopt(e, CURLOPT_PREREQDATA, lc);
	/* This is only a fallback: the loop's own timeout comes first and is exact. */
	curl_easy_setopt(e, CURLOPT_CONNECTTIMEOUT_MS,
			 (long)(cfg->w.timeout_ns / NS_PER_MS) + 1000);
	if (cfg->w.connection_per_attempt) {
		curl_easy_setopt(e, CURLOPT_FRESH_CONNECT, 1L);
		curl_easy_setopt(e, CURLOPT_FORBID_REUSE, 1L);
	}
	curl_easy_setopt(e, CURLOPT_HEADERFUNCTION, on_header);
	curl_easy_setopt(e, CURLOPT_HEADERDATA, lc);
	curl_easy_setopt(e, CURLOPT_OPENSOCKETFUNCTION, on_open_socket);
	curl_easy_setopt(e, CURLOPT_OPENSOCKETDATA, lc);
	if (!h->options.http2) {
		curl_easy_setopt(e, CURLOPT_CLOSESOCKETFUNCTION, on_close_socket);
		curl_easy_setopt(e, CURLOPT_CLOSESOCKETDATA, lc);
	}
	http__prepare(e, h->grpc ? NULL : h->method);
	http__configure(e, &h->options);
	/* With a smaller buffer than its own input's, libcurl 7.88 suspends HTTP/2 and may not resume. */
	if (lp->repeats_preface)
		curl_easy_setopt(e, CURLOPT_BUFFERSIZE, 128 * 1024L);
	if (h->ok)
		http__decompress(e, &h->options);
}

void http__close(struct http_loop *lp)
{
	for (size_t i = 0; i < lp->n; i++) {
		struct loop_client *lc = &lp->clients[i];

		curl_easy_cleanup(lc->easy);
		curl_share_cleanup(lc->share);
		curl_slist_free_all(lc->headers);
		free(lc->body.v);
		free(lc->response.v);
	}
	pattern__free(lp->ok);
	curl_multi_cleanup(lp->multi);
}

void http__open(struct http_loop *lp)
{
	const struct http_workload *h = &lp->load->cfg.w.http;
	struct error err = {0};

	if (h->ok && !template__is_in_pattern(h->ok) && pattern__compile(h->ok, &lp->ok, &err))
		worker__fail("`ok` of workload %s: %s", lp->load->cfg.w.name, err.msg);
	lp->repeats_preface = h->options.http2 && http__repeats_preface();
	lp->multi = curl_multi_init();
	curl_multi_setopt(lp->multi, CURLMOPT_SOCKETFUNCTION, on_socket);
	curl_multi_setopt(lp->multi, CURLMOPT_SOCKETDATA, lp);
	curl_multi_setopt(lp->multi, CURLMOPT_TIMERFUNCTION, on_timeout);
	curl_multi_setopt(lp->multi, CURLMOPT_TIMERDATA, lp);
}
