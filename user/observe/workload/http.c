// SPDX-License-Identifier: GPL-2.0-only
/*
 * http.c: HTTP/1.1 clients. libcurl's multi interface runs on the loop's epoll. Each client has its
 * own cache of one connection, so 600 clients with kept connections have 600 connections.
 *
 * If the server closed an idle connection, the client opens a new one in the same attempt, as HTTP
 * clients do (RFC 9110, 9.2.2); the attempt then has "conn": true. An attempt sends at most one
 * request. If the connection proves to be dead after the request was sent, the outcome is unknown,
 * and the retry policy decides.
 */
#include "lib/cleanup.h"
#include "systems/transport/http.h"
#include "observe/workload/loop.h"

#include <inttypes.h>
#include <string.h>
#include <sys/epoll.h>

static size_t on_body(const char *data, size_t one, size_t n, void *arg)
{
	(void)data, (void)arg;
	return one * n;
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

bool http__end(struct http_loop *lp, struct loop_client *lc)
{
	long connects = 0, sent = 0;

	curl_easy_getinfo(lc->easy, CURLINFO_NUM_CONNECTS, &connects);
	curl_easy_getinfo(lc->easy, CURLINFO_REQUEST_SIZE, &sent);
	curl_easy_getinfo(lc->easy, CURLINFO_RESPONSE_CODE, &lc->status);
	/* If nothing was sent, it was still connecting: libcurl counts only connections made. */
	lc->connected = connects > 0 || sent <= 0;
	curl_multi_remove_handle(lp->multi, lc->easy);
	return sent > 0;
}

static void classify(struct http_loop *lp, struct loop_client *lc, CURLcode code)
{
	const struct http_workload *h = &lp->load->cfg.w.http;
	struct response *a = &lc->op.response;
	int r = http__errno(lc->easy, code);
	bool sent = http__end(lp, lc) || lc->tries > 1;

	if (code == CURLE_COULDNT_RESOLVE_HOST)
		response__fail(a, OUTCOME_FAIL, CAUSE_CONNECTION,
			       "the host name in the URL does not resolve");
	else if (r)
		response__errno(a, r, sent);
	else if (!statuses__has(&h->expected, lc->status))
		response__error(a, OUTCOME_FAIL, "status %ld", lc->status);
}

static void act(struct http_loop *lp, curl_socket_t fd, int what)
{
	struct loop_client *lc;
	int running, left;
	CURLMsg *m;

	curl_multi_socket_action(lp->multi, fd, what, &running);
	while ((m = curl_multi_info_read(lp->multi, &left))) {
		CURLcode code = m->data.result;

		if (m->msg != CURLMSG_DONE)
			continue;
		curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, (char **)&lc);
		classify(lp, lc, code); /* frees @m */
		loop__complete(lp, lc);
	}
}

void http__ready(struct http_loop *lp, curl_socket_t fd, uint32_t events)
{
	act(lp, fd,
	    (events & EPOLLIN ? CURL_CSELECT_IN : 0) | (events & EPOLLOUT ? CURL_CSELECT_OUT : 0) |
		    (events & (EPOLLERR | EPOLLHUP) ? CURL_CSELECT_ERR : 0));
}

/* libcurl calls this before it sends the request. A resend is aborted. */
static int on_request(void *arg, char *ip, char *local_ip, int port, int local_port)
{
	struct loop_client *lc = arg;

	(void)ip, (void)local_ip, (void)port, (void)local_port;
	return lc->tries++ ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

/* --- an attempt ------------------------------------------------------------------------------- */

void http__begin(struct http_loop *lp, struct loop_client *lc)
{
	const struct load_instance *instance = &lp->owner->instance;

	free(lc->url);
	free(lc->body);
	lc->url = load__with_key(instance->url, lc->key);
	lc->body = instance->body ? load__with_key(instance->body, lc->key) : NULL;
	lc->tries = 0;
	curl_easy_setopt(lc->easy, CURLOPT_URL, lc->url);
	if (lc->body) {
		curl_easy_setopt(lc->easy, CURLOPT_POSTFIELDSIZE, (long)strlen(lc->body));
		curl_easy_setopt(lc->easy, CURLOPT_POSTFIELDS, lc->body);
	}
	if (curl_multi_add_handle(lp->multi, lc->easy) != CURLM_OK) {
		response__errno(&lc->op.response, -ELIBACC, false);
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

	lc->easy = e;
	lc->share = curl_share_init();
	curl_share_setopt(lc->share, CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT);
	curl_easy_setopt(e, CURLOPT_SHARE, lc->share);
	curl_easy_setopt(e, CURLOPT_PRIVATE, lc);
	curl_easy_setopt(e, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(e, CURLOPT_PREREQFUNCTION, on_request);
	curl_easy_setopt(e, CURLOPT_PREREQDATA, lc);
	/* This is only a fallback: the loop's own timeout comes first and is exact. */
	curl_easy_setopt(e, CURLOPT_CONNECTTIMEOUT_MS,
			 (long)(cfg->w.timeout_ns / NS_PER_MS) + 1000);
	/* Do not wait for name resolution, which ends by itself after the limits of resolv.conf. */
	curl_easy_setopt(e, CURLOPT_QUICK_EXIT, 1L);
	if (cfg->w.connection_per_attempt) {
		curl_easy_setopt(e, CURLOPT_FRESH_CONNECT, 1L);
		curl_easy_setopt(e, CURLOPT_FORBID_REUSE, 1L);
	}
	http__prepare(e, h->method);
	/* No "Expect: 100-continue": libcurl would wait for a response before it sends the body. */
	lc->headers = curl_slist_append(NULL, "Expect:");
	for (size_t i = 0; i < h->n_headers; i++) {
		const struct http_header *x = &lp->owner->instance.headers[i];
		_cleanup_free_ char *line = xasprintf("%s: %s", x->name, x->value);

		lc->headers = curl_slist_append(lc->headers, line);
	}
	curl_easy_setopt(e, CURLOPT_HTTPHEADER, lc->headers);
}

void http__close(struct http_loop *lp)
{
	for (size_t i = 0; i < lp->n; i++) {
		struct loop_client *lc = &lp->clients[i];

		curl_easy_cleanup(lc->easy);
		curl_share_cleanup(lc->share);
		curl_slist_free_all(lc->headers);
		free(lc->url);
		free(lc->body);
	}
	curl_multi_cleanup(lp->multi);
}

void http__open(struct http_loop *lp)
{
	lp->multi = curl_multi_init();
	curl_multi_setopt(lp->multi, CURLMOPT_SOCKETFUNCTION, on_socket);
	curl_multi_setopt(lp->multi, CURLMOPT_SOCKETDATA, lp);
	curl_multi_setopt(lp->multi, CURLMOPT_TIMERFUNCTION, on_timeout);
	curl_multi_setopt(lp->multi, CURLMOPT_TIMERDATA, lp);
}
