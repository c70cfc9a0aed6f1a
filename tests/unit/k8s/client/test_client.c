// SPDX-License-Identifier: GPL-2.0-only
/* The client's event loop: calls from within callbacks, and additional descriptors. */
#include "k8s/client/kube.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <arpa/inet.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "unit/unit.h"

static const char list[] =
	"{\"metadata\":{\"resourceVersion\":\"5\"},\"items\":[{\"metadata\":{\"name\":\"a\","
	"\"uid\":\"1\"}},{\"metadata\":{\"name\":\"b\",\"uid\":\"2\"}}]}";

/* Serve the same response to every connection, one at a time, until the socket is shut down. */
struct server {
	int fd;
	const char *body, *headers; /* headers: NULL, or whole lines */
	int status;		    /* 0: 200 */
	pthread_t thread;
	struct kube_config c; /* of its client */
	char url[64];
};

/* Listen, but do not accept yet. */
static struct server listening(const char *body, const char *headers)
{
	struct sockaddr_in sin = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct server s = {.fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0),
			   .body = body,
			   .headers = headers};
	socklen_t len = sizeof(sin);

	assert_true(s.fd >= 0);
	assert_int_equal(0, bind(s.fd, (struct sockaddr *)&sin, sizeof(sin)));
	assert_int_equal(0, getsockname(s.fd, (struct sockaddr *)&sin, &len));
	assert_int_equal(0, listen(s.fd, 16));
	snprintf(s.url, sizeof(s.url), "http://127.0.0.1:%u", ntohs(sin.sin_port));
	return s;
}

/* A client of @s, or one of @name that goes through @s. */
static struct kube *client(struct server *s, const char *name)
{
	struct error err = {0};
	struct kube *k = NULL;

	s->c.server = name ? (char *)name : s->url;
	s->c.proxy = name ? s->url : (char *)"";
	assert_int_equal(0, kube__open(&s->c, &k, &err));
	return k;
}

static void *serve(void *arg)
{
	const struct server *s = arg;
	int c;

	while ((c = accept(s->fd, NULL, NULL)) >= 0) {
		char head[256], requests[8192];
		int n = snprintf(
			head, sizeof(head),
			"HTTP/1.1 %d OK\r\nContent-Length: %zu\r\nConnection: close\r\n%s\r\n",
			s->status ? s->status : 200, strlen(s->body), s->headers ? s->headers : "");

		if (read(c, requests, sizeof(requests)) > 0 && write(c, head, (size_t)n) == n &&
		    write(c, s->body, strlen(s->body)) < 0)
			perror("write");
		close(c);
	}
	return NULL;
}

static struct kube *start_as(struct server *s, const char *body, const char *headers,
			     const char *name)
{
	*s = listening(body, headers);
	assert_int_equal(0, pthread_create(&s->thread, NULL, serve, s));
	return client(s, name);
}

static struct kube *start(struct server *s, const char *body)
{
	return start_as(s, body, NULL, NULL);
}

static void stop(struct server *s, struct kube *k)
{
	kube__close(k);
	shutdown(s->fd, SHUT_RDWR);
	pthread_join(s->thread, NULL);
	close(s->fd);
}

struct seen {
	struct kube *k;
	int done, other, max;
	struct kube_watch *watch;
	int puts, synced;
};

static int request(struct seen *s, kube_done_fn *done, void *arg)
{
	struct kube_request rq = {.method = "GET", .path = "/x", .done = done, .arg = arg};

	return kube__request(s->k, &rq);
}

static void never(void *arg, const struct kube_response *resp)
{
	(void)resp;
	fail_msg("called after it was cancelled: %p", arg);
}

/* A callback that cancels itself and the other requests, and sends a new one. */
static void on_done(void *arg, const struct kube_response *resp)
{
	struct seen *s = arg;

	assert_int_equal(resp->status, 200);
	s->done++;
	kube__cancel(s->k, s);
	kube__cancel(s->k, &s->other);
	if (s->done < s->max)
		assert_int_equal(0, request(s, on_done, s));
}

static void test_cancel(void **state)
{
	struct server server;
	struct seen s = {.max = 3};

	s.k = start(&server, "{}");
	assert_int_equal(0, request(&s, on_done, &s));
	assert_int_equal(0, request(&s, never, &s.max));
	kube__cancel(s.k, &s.max);
	while (s.done < s.max)
		assert_true(kube__wait(s.k, NULL, 0, clock__now() + NS_PER_S) >= 0);
	/* One request is in flight, and one has not started, when the client is closed. */
	assert_int_equal(0, request(&s, never, &s.puts));
	kube__wait(s.k, NULL, 0, 0);
	kube__cancel(s.k, &s.puts);
	assert_int_equal(0, request(&s, never, &s.puts));
	stop(&server, s.k);
}

static void on_event(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct seen *s = arg;

	(void)obj, (void)message;
	s->puts += ev == KUBE_UPDATED;
	s->synced += ev == KUBE_SYNCED;
	if (s->puts == s->max)
		kube_watch__stop(s->watch);
}

/* The watch is stopped at the first of two objects, and reports nothing more. */
static void test_end(void **state)
{
	struct seen s = {.max = 1};
	struct kube_watch_spec spec = {.path = "/api/v1/things", .event = on_event, .arg = &s};
	struct server server;

	s.k = start(&server, list);
	assert_int_equal(-EINVAL,
			 kube__watch(s.k,
				     &(struct kube_watch_spec){.path = "/a?b", .event = on_event},
				     &s.watch));
	assert_int_equal(0, kube__watch(s.k, &spec, &s.watch));
	while (!s.puts)
		assert_true(kube__wait(s.k, NULL, 0, clock__now() + NS_PER_S) >= 0);
	for (int i = 0; i < 3; i++)
		kube__wait(s.k, NULL, 0, clock__now() + NS_PER_MS);
	assert_int_equal(s.puts, 1);
	assert_int_equal(s.synced, 0);
	/* A watch that is not stopped continues to the end of the list. */
	s.max = 100;
	assert_int_equal(0, kube__watch(s.k, &spec, &s.watch));
	while (!s.synced)
		assert_true(kube__wait(s.k, NULL, 0, clock__now() + NS_PER_S) >= 0);
	assert_int_equal(s.puts, 3);
	assert_true(kube_watch__synced(s.watch));
	stop(&server, s.k);
}

/* A readable pipe and one whose other end is closed both wake the loop, with the right revents. */
static void test_fds(void **state)
{
	struct kube_config c = {.server = (char *)"http://127.0.0.1:1"};
	struct error err = {0};
	struct pollfd p[2];
	struct kube *k;
	int a[2], b[2];

	assert_int_equal(0, kube__open(&c, &k, &err));
	assert_int_equal(0, pipe(a));
	assert_int_equal(0, pipe(b));
	p[0] = (struct pollfd){.fd = a[0], .events = POLLIN};
	p[1] = (struct pollfd){.fd = b[0], .events = POLLIN};
	assert_int_equal(0, kube__wait(k, p, 2, clock__now() + NS_PER_MS));
	assert_int_equal(1, write(a[1], "x", 1));
	assert_int_equal(1, kube__wait(k, p, 2, clock__now() + 60 * NS_PER_S));
	assert_int_equal(p[0].revents, POLLIN);
	assert_int_equal(p[1].revents, 0);
	close(b[1]);
	assert_int_equal(2, kube__wait(k, p, 2, clock__now() + 60 * NS_PER_S));
	assert_int_equal(p[1].revents, POLLHUP);
	kube__close(k);
	close(a[0]);
	close(a[1]);
	close(b[0]);
}

/* The clock is estimated from the server's Date, not from a proxy's or a cached response's. */
static void test_date(void **state)
{
#define DATE "Date: Sun, 06 Nov 1994 08:49:37 GMT\r\n"
	static const struct {
		const char *headers, *name;
		bool known;
	} cases[] = {
		{DATE, NULL, true},
		{DATE "Age: 100\r\n", NULL, false},
		{"Age: 100\r\n" DATE, NULL, false},
		{DATE, "https://elsewhere.invalid", false},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct kube_request rq = {.method = "GET", .path = "/x"};
		struct server server;
		struct kube_response resp;
		int64_t lo, hi;
		struct kube *k = start_as(&server, "{}", cases[i].headers, cases[i].name);
		int r = kube__call(k, &rq, -1, &resp, NULL);

		if ((r == 0) != !cases[i].name || kube__clock(k, &lo, &hi) != cases[i].known)
			fail_msg("%zu: %s", i, resp.message);
		stop(&server, k);
	}
}

/* Server errors are printed on terminals: all of a Status message, else only the first line. */
static void test_messages(void **state)
{
	static const struct {
		const char *body, *want;
	} cases[] = {
		{"{\"message\":\"no\\u001b[2J\\n\\tway \\u009b2J\\u00e9\\u007f\"}",
		 "HTTP 403: no[2J way 2J\303\251"},
		{"\nno\033[2J\tway \302\2332J\303\251\177\nat all",
		 "HTTP 403: no[2Jway 2J\303\251"},
	};
	struct kube_request rq = {.method = "GET", .path = "/x"};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct server server;
		struct kube_response resp;
		struct kube *k = start(&server, cases[i].body);

		server.status = 403;
		assert_int_equal(-EACCES, kube__call(k, &rq, -1, &resp, NULL));
		assert_string_equal(resp.message, cases[i].want);
		stop(&server, k);
	}
}

/* A blocking call is interrupted by the wake descriptor. */
static void test_call_until(void **state)
{
	struct server s = listening("", NULL);
	struct kube_request rq = {.method = "GET", .path = "/x"};
	struct kube *k = client(&s, NULL);
	struct kube_response resp;
	int p[2];

	assert_int_equal(0, pipe(p));
	assert_int_equal(1, write(p[1], "x", 1));
	assert_int_equal(-EINTR, kube__call(k, &rq, p[0], &resp, NULL));
	assert_int_equal(resp.status, 0);
	kube__close(k);
	close(s.fd);
	close(p[0]);
	close(p[1]);
}

static void test_bad(void **state)
{
	struct kube_config c = {.server = (char *)"ftp://x"};
	struct kube_request rq = {.method = "GET", .path = "/x", .done = never};
	struct error err = {0};
	struct kube *k = NULL;
	int64_t lo, hi;

	assert_int_equal(-EINVAL, kube__open(&c, &k, &err));
	assert_null(k);
	c.server = (char *)"http://127.0.0.1:1";
	assert_int_equal(0, kube__open(&c, &k, &err));
	assert_false(kube__clock(k, &lo, &hi));
	rq.path = "x";
	assert_int_equal(-EINVAL, kube__request(k, &rq));
	rq.path = "/x y";
	assert_int_equal(-EINVAL, kube__request(k, &rq));
	rq.path = "/x\r\nHost: y";
	assert_int_equal(-EINVAL, kube__request(k, &rq));
	rq.path = "/x";
	rq.method = "get";
	assert_int_equal(-EINVAL, kube__request(k, &rq));
	rq.method = "GET";
	rq.content_type = "a\r\nb: c";
	assert_int_equal(-EINVAL, kube__request(k, &rq));
	kube__close(k);
	kube__close(NULL);
}

UNIT_TESTS(cmocka_unit_test(test_cancel), cmocka_unit_test(test_end), cmocka_unit_test(test_fds),
	   cmocka_unit_test(test_date), cmocka_unit_test(test_messages),
	   cmocka_unit_test(test_call_until), cmocka_unit_test(test_bad))
