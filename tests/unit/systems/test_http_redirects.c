// SPDX-License-Identifier: GPL-2.0-only
/* A request that follows redirects gives its secrets only to the server that it names. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/transport/http.h"

#include <errno.h>
#include <stdio.h>

#include "unit/systems/fake.h"
#include "unit/unit.h"

static struct fake first, second;

/* Redirects /here to its own /end, /away to that of the second server, and /loop to itself. */
static void serve(struct fake *f, int fd)
{
	char request[4096] = "", location[64] = "";

	fake__read(f, fd, request, sizeof(request) - 1);
	if (strstr(request, " /here "))
		snprintf(location, sizeof(location), "/end");
	else if (strstr(request, " /away "))
		snprintf(location, sizeof(location), "http://127.0.0.1:%u/end", second.port);
	else if (strstr(request, " /loop "))
		snprintf(location, sizeof(location), "/loop");
	if (*location)
		dprintf(fd, "HTTP/1.1 302 Found\r\nLocation: %s\r\nConnection: close\r\n\r\n",
			location);
	else
		dprintf(fd, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n%s", request);
}

static int get(struct http *h, const char *path)
{
	struct http_header headers[] = {
		{.name = (char *)"X-Key", .secret.text = (char *)"swordfish"}};
	const struct http_options o = {
		.headers = headers, .n_headers = 1, .follow_redirects = true};
	_cleanup_free_ char *url = xasprintf("http://127.0.0.1:%u%s", first.port, path);
	struct http_request rq = {.url = url, .options = &o};
	int r;

	rq.headers = curl_slist_append(rq.headers, "X-Key: swordfish");
	rq.headers = curl_slist_append(rq.headers, "Authorization: swordfish");
	rq.headers = curl_slist_append(rq.headers, "Cookie: swordfish");
	rq.headers = curl_slist_append(rq.headers, "X-Key-Name: public");
	r = http__send(h, &rq, clock__now() + 60 * NS_PER_S);
	curl_slist_free_all(rq.headers);
	return r;
}

static void secrets_stay_with_their_server(void **state)
{
	struct http h;

	first.serve = second.serve = serve;
	assert_int_equal(fake__start(&first), 0);
	assert_int_equal(fake__start(&second), 0);
	http__init(&h, 4096);
	h.no_resend = true;

	assert_int_equal(get(&h, "/here"), 0);
	assert_non_null(strstr(h.body, "X-Key: swordfish"));
	assert_int_equal(get(&h, "/away"), 0);
	assert_non_null(strstr(h.body, "X-Key-Name: public"));
	assert_null(strstr(h.body, "swordfish"));
	assert_int_equal(get(&h, "/loop"), -EPROTO);

	fake__end(&second);
	assert_int_equal(get(&h, "/away"), -ECONNREFUSED);
	assert_true(h.sent);
	fake__end(&first);
	http__reset(&h);
}

UNIT_TESTS(cmocka_unit_test(secrets_stay_with_their_server))
