// SPDX-License-Identifier: GPL-2.0-only
/* Splitting a stream into objects, for any fragmentation; and the limits on untrusted JSON. */
#include "k8s/client/frame.h"
#include "k8s/client/json.h"
#include "k8s/client/kube.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "unit/unit.h"

/* The extracted objects, each followed by a newline. */
struct got {
	char text[4096];
	size_t len;
};

static int on_object(void *arg, const char *text, size_t len)
{
	struct got *g = arg;

	assert_true(g->len + len + 2 < sizeof(g->text));
	memcpy(g->text + g->len, text, len);
	g->len += len;
	g->text[g->len++] = '\n';
	g->text[g->len] = '\0';
	return 0;
}

/* Each piece has its own allocation, so that ASan detects reads beyond it. */
static int feed(struct json_frame *f, const char *text, size_t n, struct got *g)
{
	char *piece = malloc(n ? n : 1);
	int r;

	assert_non_null(piece);
	memcpy(piece, text, n);
	r = frame__feed(f, piece, n, on_object, g);
	free(piece);
	return r;
}

/* Split in two at every offset, and into single bytes. */
static void check(enum frame_kind kind, const char *text, const char *want, const char *rest)
{
	size_t len = strlen(text);

	for (size_t cut = 0; cut <= len + 1; cut++) {
		struct got g = {.text = ""};
		struct json_frame f;

		frame__init(&f, kind, 1000, 10000);
		if (cut <= len) {
			assert_int_equal(0, feed(&f, text, cut, &g));
			assert_int_equal(0, feed(&f, text + cut, len - cut, &g));
		}
		for (size_t i = 0; cut > len && i < len; i++)
			assert_int_equal(0, feed(&f, text + i, 1, &g));
		assert_string_equal(g.text, want);
		assert_false(f.depth);
		if (rest) {
			assert_true(f.complete);
			assert_int_equal(f.rest.n, strlen(rest));
			assert_memory_equal(f.rest.v, rest, f.rest.n);
		}
		frame__reset(&f);
	}
}

static void test_stream(void **state)
{
	check(FRAME_STREAM, "", "", NULL);
	check(FRAME_STREAM, " \r\n\t", "", NULL);
	check(FRAME_STREAM, "{\"a\":1}\n{\"b\":[{}]}", "{\"a\":1}\n{\"b\":[{}]}\n", NULL);
	check(FRAME_STREAM, "{\"a\":\"}{\\\"\\\\\"}{}", "{\"a\":\"}{\\\"\\\\\"}\n{}\n", NULL);
	check(FRAME_STREAM, "{\n \"a\" : { }\n}\n\n{}", "{\n \"a\" : { }\n}\n{}\n", NULL);
}

static void test_list(void **state)
{
	check(FRAME_LIST,
	      "{\"kind\":\"PodList\",\"metadata\":{\"continue\":\"x\"},\"items\":[{\"a\":[{}]},\n "
	      "{\"b\":\"],{\"}]}\n",
	      "{\"a\":[{}]}\n{\"b\":\"],{\"}\n",
	      "{\"kind\":\"PodList\",\"metadata\":{\"continue\":\"x\"},\"items\":[]}\n");
	check(FRAME_LIST, "{\"items\": [{\"items\":[{}]}], \"metadata\":{}}", "{\"items\":[{}]}\n",
	      "{\"items\": [], \"metadata\":{}}");
	check(FRAME_LIST, "{\"items\":null}", "", "{\"items\":null}");
	check(FRAME_LIST, "{\"items\":[]}", "", "{\"items\":[]}");
	/* Not the items: in a deeper object, or as a value. */
	check(FRAME_LIST, "{\"a\":{\"items\":[{}]},\"b\":\"items\",\"c\":[{}]}", "",
	      "{\"a\":{\"items\":[{}]},\"b\":\"items\",\"c\":[{}]}");
	/* Elements that are not objects stay in the rest. */
	check(FRAME_LIST, "{\"items\":[1,{\"a\":2}]}", "{\"a\":2}\n", "{\"items\":[1]}");
	check(FRAME_LIST, "{\"items\":[[{}]]}", "", "{\"items\":[[{}]]}");
}

/* One pod whose JSON was above the limit used to fail the list of all namespaces. */
static void test_long_fields(void **state)
{
#define POD(containers, message)                 \
	"{\"spec\":{\"containers\": " containers \
	",\"nodeName\":\"n1\"},\"status\":{\"message\":" message "}}"
#define CUT "{\"" KUBE_TRUNCATED "\":true}"
	char value[1201] = "", text[3000];

	for (int i = 0; i < 200; i++)
		strcat(value, "\\u003c");
	snprintf(text, sizeof(text), "{\"items\":[" POD("[{\"a\":\"%s]\"}]", "\"%s\"") ",{}]}",
		 value, value);
	check(FRAME_LIST, text, POD(CUT, CUT) "\n{}\n", "{\"items\":[]}");
	snprintf(text, sizeof(text), "{\"object\":" POD("[\"%s\"]", "\"a\"") "}{}", value);
	check(FRAME_STREAM, text, "{\"object\":" POD(CUT, "\"a\"") "}\n{}\n", NULL);
}

static void refuses(enum frame_kind kind, int want, const char *text, size_t max)
{
	struct got g = {.text = ""};
	struct json_frame f;
	int r = 0;

	frame__init(&f, kind, max, max * 4);
	for (size_t i = 0; !r && text[i]; i++)
		r = feed(&f, text + i, 1, &g);
	assert_int_equal(r, want);
	frame__reset(&f);
}

static void test_refused(void **state)
{
	char deep[KUBE_DEPTH_MAX + 3];

	refuses(FRAME_STREAM, -EPROTO, "<html>", 100);
	refuses(FRAME_STREAM, -EPROTO, "{}]", 100);
	refuses(FRAME_STREAM, -EPROTO, "[{}]", 100);
	refuses(FRAME_STREAM, -EPROTO, "\"a\"", 100);
	refuses(FRAME_STREAM, -EPROTO, "{} 7", 100);
	refuses(FRAME_LIST, -EPROTO, "{}{}", 100);
	refuses(FRAME_LIST, -EPROTO, "{\"items\":[]}]", 100);
	/* The limits on one object, on the rest of a list, and on the total. */
	refuses(FRAME_STREAM, 0, "{\"a\":\"345678901\"}", 17);
	refuses(FRAME_STREAM, -EMSGSIZE, "{\"a\":\"3456789012\"}", 17);
	refuses(FRAME_LIST, -EMSGSIZE, "{\"abcdefgh\":\"345678901\"}", 17);
	refuses(FRAME_STREAM, -EMSGSIZE, "{}{}{}{}{}{}{}{}{}{}", 4);
	memset(deep, '[', sizeof(deep) - 1);
	deep[0] = '{';
	deep[sizeof(deep) - 1] = '\0';
	refuses(FRAME_LIST, -EMSGSIZE, deep, 1000);
}

static int stop(void *arg, const char *text, size_t len)
{
	(void)text, (void)len;
	++*(int *)arg;
	return -ECANCELED;
}

static void test_stop(void **state)
{
	struct json_frame f;
	int n = 0;

	frame__init(&f, FRAME_STREAM, 100, 100);
	assert_int_equal(-ECANCELED, frame__feed(&f, "{}{}", 4, stop, &n));
	assert_int_equal(n, 1);
	frame__reset(&f);
}

static json_t *nested(size_t depth)
{
	char text[2 * KUBE_DEPTH_MAX + 16];

	memset(text, '[', depth);
	memset(text + depth, ']', depth);
	return kube_json__load(text, 2 * depth);
}

static void test_json(void **state)
{
	static const char names[] = "{\"m\":{\"n\":\"v\",\"k\":7},\"s\":\"a\\u0000b\"}";
	size_t n = 3 * KUBE_VALUES_MAX;
	char *many = malloc(n + 1);
	json_t *o;

	o = nested(KUBE_DEPTH_MAX);
	assert_non_null(o);
	json_decref(o);
	assert_null(nested(KUBE_DEPTH_MAX + 1));
	assert_null(kube_json__load("", 0));
	assert_null(kube_json__load("{\"a\":1", 6));
	assert_null(kube_json__load("{\"a\":1,\"a\":2}", 13));
	assert_null(kube_json__load("{\"\xff\":1}", 7));
	/* Of one byte each. */
	assert_non_null(many);
	many[0] = '[';
	for (size_t i = 1; i + 1 < n; i += 2) {
		many[i] = '1';
		many[i + 1] = ',';
	}
	many[n - 1] = ']';
	assert_null(kube_json__load(many, n));
	free(many);
	o = kube_json__load(names, sizeof(names) - 1);
	assert_non_null(o);
	assert_string_equal("v", json_string_value(json_object_get(json_object_get(o, "m"), "n")));
	assert_string_equal("a", json_string_value(json_object_get(o, "s")));
	assert_null(kube__meta(o, "name"));
	assert_null(kube__meta(NULL, "name"));
	json_decref(o);
}

static json_t *with_many(const char *before, const char *item, size_t n, const char *after)
{
	char *text = malloc(strlen(before) + n * strlen(item) + strlen(after) + 1);
	char *end = stpcpy(text, before);
	json_t *o;

	while (n--)
		end = stpcpy(end, item);
	end = stpcpy(end, after);
	o = kube_json__load(text, (size_t)(end - text));
	free(text);
	assert_non_null(o);
	return o;
}

static void test_large_parts(void **state)
{
	json_t *o = with_many("{\"object\":{\"spec\":{\"x\":[", "{},", 20000,
			      "{}],\"nodeName\":\"a,}\"},\"status\":7}}");
	const json_t *obj = json_object_get(o, "object"), *spec = json_object_get(obj, "spec");

	(void)state;
	assert_int_equal(json_object_size(spec), 2);
	assert_non_null(json_object_get(spec, KUBE_TRUNCATED));
	assert_string_equal(json_string_value(json_object_get(spec, "nodeName")), "a,}");
	assert_int_equal(json_integer_value(json_object_get(obj, "status")), 7);
	json_decref(o);
	o = with_many("{\"metadata\": {\"finalizers\": [", "0,", 3000, "0], \"name\": \"a\"}}");
	assert_true(json_is_false(json_object_get(json_object_get(o, "metadata"), "finalizers")));
	assert_string_equal(kube__meta(o, "name"), "a");
	json_decref(o);
}

/* One such object of a tenant used to end the list and the watch of all namespaces. */
static void test_unreadable_parts(void **state)
{
	static const char *const specs[] = {"{\"kept\":1,\"pods\":{\"a\\u0000\":1}}",
					    "{\"a\\u0000\":1,\"kept\":1}",
					    "{\"kept\":1,\"n\":10000000000000000000}"};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(specs); i++) {
		_cleanup_free_ char *text = xasprintf(
			"{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"name\":\"x\",\"managedFields\":[{\"f:a\\u0000\":{}}]},\"spec\":%s}}",
			specs[i]);
		json_auto_t *event = kube_json__load(text, strlen(text));
		const json_t *obj = json_object_get(event, "object"),
			     *spec = json_object_get(obj, "spec");

		assert_non_null(event);
		assert_string_equal(kube__meta(obj, "name"), "x");
		assert_non_null(json_object_get(spec, KUBE_TRUNCATED));
		assert_non_null(json_object_get(spec, "kept"));
	}
}

UNIT_TESTS(cmocka_unit_test(test_large_parts), cmocka_unit_test(test_unreadable_parts),
	   cmocka_unit_test(test_stream), cmocka_unit_test(test_list),
	   cmocka_unit_test(test_long_fields), cmocka_unit_test(test_refused),
	   cmocka_unit_test(test_stop), cmocka_unit_test(test_json))
