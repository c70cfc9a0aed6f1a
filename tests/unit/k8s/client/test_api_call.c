// SPDX-License-Identifier: GPL-2.0-only
/* An api_call has one request in flight at a time, and backs off with jitter after a failure. */
#include "k8s/client/api_call.h"
#include "lib/cleanup.h"

#include <string.h>

#include "unit/unit.h"

enum { NODES = 200 };

static struct {
	int64_t now;
	int refuse; /* what request() returns */
	unsigned int sent, cancelled;
	char path[64];
	struct kube_request last_request;
} w;

static int request(void *arg, const struct kube_request *r)
{
	(void)arg;
	snprintf(w.path, sizeof(w.path), "%s %s", r->method, r->path);
	w.sent += !w.refuse;
	w.last_request = *r;
	return w.refuse;
}

static void cancel(void *arg, const void *who)
{
	(void)arg;
	(void)who;
	w.cancelled++;
}

static int64_t now(void *arg)
{
	(void)arg;
	return w.now;
}

static const struct api_ops ops = {request, cancel, now, now};

static void done(struct api_call *c, const struct kube_response *resp)
{
	assert_true(api_call__succeeded(c, resp));
}

static int setup(void **state)
{
	memset(&w, 0, sizeof(w));
	w.now = 1000 * NS_PER_S;
	return 0;
}

static void test_one_at_a_time(void **state)
{
	struct api_call c;

	api_call__init(&c, &ops, NULL, NULL, "x", "n1", "uid");
	assert_true(api_call__is_idle(&c));
	api_call__send(&c, "GET", NULL, done, "/api/%s", "v1");
	assert_string_equal(w.path, "GET /api/v1");
	assert_false(api_call__is_idle(&c));
	w.last_request.done(w.last_request.arg, &(struct kube_response){.status = 200});
	assert_true(api_call__is_idle(&c));
	/* a body that json_pack() could not make */
	api_call__send(&c, "DELETE", NULL, done, "/x");
	assert_false(c.busy);
	assert_false(api_call__is_idle(&c));
	api_call__reset(&c);
	w.refuse = -EINVAL;
	api_call__send(&c, "PUT", json_object(), done, "/x");
	assert_false(c.busy);
	assert_false(api_call__is_idle(&c));
	assert_int_equal(w.sent, 1);
	api_call__cancel(&c);
	assert_int_equal(w.cancelled, 1);
}

/* After an outage of an hour, the retries of the nodes are spread over half a minute. */
static void test_no_herd(void **state)
{
	static struct api_call calls[NODES];
	unsigned int seconds[31] = {0}, peak = 0;
	char node[16];

	for (size_t i = 0; i < NODES; i++) {
		snprintf(node, sizeof(node), "node-%zu", i);
		api_call__init(&calls[i], &ops, NULL, NULL, "Events", node, "uid");
		for (int k = 0; k < 20; k++)
			api_call__back_off(&calls[i], 0);
		assert_in_range(calls[i].not_before_ns, w.now, w.now + BACKOFF_MAX_NS);
		seconds[(calls[i].not_before_ns - w.now) / NS_PER_S]++;
	}
	for (size_t i = 0; i < ARRAY_SIZE(seconds); i++)
		peak = seconds[i] > peak ? seconds[i] : peak;
	assert_in_range(peak, 1, NODES / 10);
}

UNIT_TESTS(cmocka_unit_test_setup(test_one_at_a_time, setup),
	   cmocka_unit_test_setup(test_no_herd, setup))
