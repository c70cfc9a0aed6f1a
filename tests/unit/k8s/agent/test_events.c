// SPDX-License-Identifier: GPL-2.0-only
/* Repeated Events are counted, excess ones are dropped, and queued ones survive an API outage. */
#include "k8s/agent/events.h"
#include "lib/json.h"

#include <stdlib.h>
#include <string.h>

#include "unit/unit.h"

#define S 1000000000LL

static struct world {
	int64_t now;
	int status; /* of the next responses */
	bool busy;
	kube_done_fn *done;
	void *arg;
	char method[8], path[512];
	json_t *body; /* of the last request */
	unsigned int requests;
	struct events *e;
	json_t *obj;
} w;

static int request(void *arg, const struct kube_request *r)
{
	(void)arg;
	assert_false(w.busy);
	w.busy = true;
	w.done = r->done;
	w.arg = r->arg;
	snprintf(w.method, sizeof(w.method), "%s", r->method);
	snprintf(w.path, sizeof(w.path), "%s", r->path);
	json_decref(w.body);
	w.body = json_deep_copy(r->body);
	w.requests++;
	return 0;
}

static void cancel(void *arg, const void *who)
{
	(void)arg;
	assert_ptr_equal(who, w.arg);
	w.busy = false;
}

static int64_t now(void *arg)
{
	(void)arg;
	return w.now;
}

static int64_t realtime(void *arg)
{
	(void)arg;
	return 1800000000 * S + w.now;
}

static const struct api_ops ops = {request, cancel, now, realtime};

static int setup(void **state)
{
	w = (struct world){.now = S, .status = 201};
	w.obj = json_pack("{s:s,s:s,s:{s:s,s:s,s:s}}", "kind", "Experiment", "apiVersion",
			  "netchaos.dev/v1alpha1", "metadata", "name", "cut", "namespace", "shop",
			  "uid", "u-1");
	w.e = events__new("n1", "chaos-x", &ops, NULL);
	return 0;
}

static int teardown(void **state)
{
	events__free(w.e);
	assert_false(w.busy);
	json_decref(w.obj);
	json_decref(w.body);
	return 0;
}

static void respond(void)
{
	struct kube_response resp = {.status = w.status};

	assert_true(w.busy);
	w.busy = false;
	w.done(w.arg, &resp);
}

/* Send all that is due, advancing the time as needed. */
static void flush(void)
{
	for (;;) {
		int64_t due = events__step(w.e);

		if (w.busy)
			respond();
		else if (due == INT64_MAX)
			return;
		else
			w.now = due;
	}
}

static const char *text(const char *key)
{
	return json__text(w.body, key, "");
}

static void test_one(void **state)
{
	const json_t *involved;

	events__emit(w.e, w.obj, true, "Refused", "spec.x: no");
	flush();
	assert_int_equal(w.requests, 1);
	assert_string_equal(w.method, "POST");
	assert_string_equal(w.path, "/api/v1/namespaces/shop/events");
	assert_string_equal(text("type"), "Warning");
	assert_string_equal(text("reason"), "Refused");
	assert_string_equal(text("message"), "spec.x: no");
	assert_string_equal(text("firstTimestamp"), "2027-01-15T08:00:01Z");
	involved = json_object_get(w.body, "involvedObject");
	assert_string_equal(json__text(involved, "uid", ""), "u-1");
	assert_string_equal(json__text(involved, "kind", ""), "Experiment");
	assert_int_equal(events__dropped(w.e), 0);
}

static void test_repeated(void **state)
{
	events__emit(w.e, w.obj, false, "Injected", "a");
	flush();
	w.now += 2 * S;
	events__emit(w.e, w.obj, false, "Injected", "a");
	events__emit(w.e, w.obj, false, "Injected", "a");
	flush();
	assert_int_equal(w.requests, 2);
	assert_string_equal(w.method, "PATCH");
	assert_int_equal(strncmp(w.path, "/api/v1/namespaces/shop/events/cut.", 35), 0);
	assert_int_equal(json__integer(w.body, "count", 0), 3);
	assert_string_equal(text("lastTimestamp"), "2027-01-15T08:00:03Z");
	/* the Event has expired on the server (after an hour), so a new one gets the whole count */
	w.status = 404;
	events__emit(w.e, w.obj, false, "Injected", "a");
	events__step(w.e);
	respond();
	w.status = 201;
	flush();
	assert_string_equal(w.method, "POST");
	assert_int_equal(json__integer(w.body, "count", 0), 4);
	/* a different message is a different Event */
	events__emit(w.e, w.obj, false, "Injected", "b");
	flush();
	assert_int_equal(json__integer(w.body, "count", 0), 1);
}

static void test_emitted_while_sending(void **state)
{
	events__emit(w.e, w.obj, false, "Started", "a");
	events__step(w.e);
	events__emit(w.e, w.obj, false, "Started", "a");
	flush();
	assert_int_equal(w.requests, 2);
	assert_string_equal(w.method, "PATCH");
	assert_int_equal(json__integer(w.body, "count", 0), 2);
}

static void test_api_outage(void **state)
{
	int64_t began = w.now;

	w.status = 0;
	events__emit(w.e, w.obj, false, "Started", "a");
	events__emit(w.e, w.obj, false, "Finished", "b");
	for (int i = 0; i < 10; i++) {
		int64_t due = events__step(w.e);

		if (w.busy)
			respond();
		else
			w.now = due;
	}
	/* five random delays, of at most 0.2, 0.4, 0.8, 1.6 and 3.2 s */
	assert_in_range(w.now - began, 5 * BACKOFF_MIN_NS, 31 * BACKOFF_INITIAL_NS);
	w.status = 409; /* the first request had succeeded after all */
	events__step(w.e);
	if (!w.busy) {
		w.now += 30 * S;
		events__step(w.e);
	}
	respond();
	w.status = 201;
	flush();
	assert_int_equal(events__dropped(w.e), 0);
	assert_string_equal(text("reason"), "Finished");
}

static void test_refused_by_server(void **state)
{
	w.status = 403;
	events__emit(w.e, w.obj, false, "Started", "a");
	flush();
	assert_int_equal(w.requests, 1);
	assert_int_equal(events__dropped(w.e), 1);
}

static void test_rate(void **state)
{
	char message[32];

	for (int i = 0; i < 100; i++) {
		snprintf(message, sizeof(message), "%d", i);
		events__emit(w.e, w.obj, false, "Injected", message);
	}
	flush();
	assert_int_equal(w.requests, EVENTS_BURST);
	assert_int_equal(events__dropped(w.e), 100 - EVENTS_BURST);
	w.now += EVENTS_REFILL_S * S;
	events__emit(w.e, w.obj, false, "Injected", "x");
	events__emit(w.e, w.obj, false, "Injected", "y");
	flush();
	assert_int_equal(w.requests, EVENTS_BURST + 1);
	/* each object has its own rate limit */
	json_object_set_new(json_object_get(w.obj, "metadata"), "name", json_string("other"));
	events__emit(w.e, w.obj, false, "Injected", "x");
	flush();
	assert_int_equal(w.requests, EVENTS_BURST + 2);
}

/* More objects than the table holds, while nothing can be sent: memory stays bounded. */
static void test_full(void **state)
{
	char name[32];

	for (int i = 0; i < 2 * EVENTS_MAX; i++) {
		snprintf(name, sizeof(name), "pod-%d", i);
		json_object_set_new(json_object_get(w.obj, "metadata"), "name", json_string(name));
		events__emit(w.e, w.obj, false, "Injected", "x");
		w.now++;
	}
	assert_int_equal(events__dropped(w.e), EVENTS_MAX);
	flush();
	assert_int_equal(w.requests, EVENTS_MAX);
	/* sent Events can be evicted */
	events__emit(w.e, w.obj, false, "Recovered", "x");
	flush();
	assert_int_equal(w.requests, EVENTS_MAX + 1);
}

static void test_unusual_input(void **state)
{
	char message[3000], name[254];
	json_t *none = json_pack("{s:[]}", "metadata");

	events__emit(w.e, NULL, false, "Started", "a");
	events__emit(w.e, none, false, "Started", "a");
	json_decref(none);
	memset(message, 'a', sizeof(message) - 1);
	message[sizeof(message) - 1] = 0;
	message[10] = '\xff';
	memset(name, 'n', sizeof(name) - 1);
	name[sizeof(name) - 1] = 0;
	json_object_set_new(json_object_get(w.obj, "metadata"), "name", json_string(name));
	events__emit(w.e, w.obj, false, "Started", message);
	events__emit(w.e, w.obj, false, "Stopped", NULL);
	events__step(w.e);
	assert_int_equal(strlen(text("message")), 1024);
	assert_true(strlen(json__text(json_object_get(w.body, "metadata"), "name", "")) <= 253);
	flush();
	assert_int_equal(w.requests, 2);
	/* a request is in flight, which the teardown cancels */
	events__emit(w.e, w.obj, false, "Paused", "x");
	events__step(w.e);
	assert_true(w.busy);
}

UNIT_TESTS(cmocka_unit_test_setup_teardown(test_one, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_repeated, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_emitted_while_sending, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_api_outage, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_refused_by_server, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_rate, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_full, setup, teardown),
	   cmocka_unit_test_setup_teardown(test_unusual_input, setup, teardown))
