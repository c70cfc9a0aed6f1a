// SPDX-License-Identifier: GPL-2.0-only
/* The record has only complete lines, even with concurrent writers or a full disk. */
#include "unit/observe/live.h"
#include "record/fields.h"
#include "record/reader/legacy.h"
#include "record/recorder.h"
#include "record/validate.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>

#define T0 (1000 * NS_PER_S)

static struct recorder *recorder;

static int setup_t0(void **state)
{
	if (setup_directory(state) || recorder__open(env.dir, &recorder, &env.err))
		return -1;
	recorder__start(recorder, T0);
	return 0;
}

static int teardown_recorder(void **state)
{
	recorder__close(recorder);
	return teardown(state);
}

static json_t *text_fields(const char *text)
{
	json_t *o = json_object();

	fields__string(o, "text", text);
	return o;
}

static void test_format(void **state)
{
	char line[256] = "";
	FILE *file;

	(void)state;
	assert_int_equal(0, recorder__event(recorder, EVENT_PHASE, T0 + 5,
					    json_pack("{s:s}", "phase", "lab")));
	assert_int_equal(0,
			 recorder__event(recorder, EVENT_GUARD, T0 - 7, text_fields("a \"b\"\n")));
	file = fopen(env.path, "r");
	assert_non_null(file);
	assert_non_null(fgets(line, sizeof(line), file));
	assert_string_equal(line, "{\"t_ns\":5,\"type\":\"phase\",\"phase\":\"lab\"}\n");
	assert_non_null(fgets(line, sizeof(line), file));
	assert_string_equal(line, "{\"t_ns\":-7,\"type\":\"guard\",\"text\":\"a \\\"b\\\"\\n\"}\n");
	assert_null(fgets(line, sizeof(line), file));
	fclose(file);
	assert_int_equal(recorder__events(recorder), 2);
	assert_int_equal(recorder__lost(recorder), 0);
}

/* Nothing is written that the table of events does not declare, and the run learns of it. */
static void test_undeclared(void **state)
{
	static const char *const invalid[] = {
		"{\"status\":\"complete\",\"recorder\":{\"evnts\":1}}",
		"{\"status\":\"complete\",\"colour\":1}",
		"{\"status\":\"complete\",\"restored\":1}",
		"{\"status\":\"complete\",\"recorder\":{\"events\":-1}}",
		"{\"status\":\"done\"}",
		"{\"status\":null}",
		"{}",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(invalid); i++)
		assert_int_equal(-EINVAL, recorder__event(recorder, EVENT_END, T0,
							  json_loads(invalid[i], 0, NULL)));
	assert_int_equal(recorder__events(recorder), 0);
	assert_int_equal(recorder__lost(recorder), ARRAY_SIZE(invalid));
	assert_int_equal(recorder__failed(recorder), -EINVAL);
	assert_string_equal(recorder__failure(recorder),
			    "event `end`: `recorder.evnts` is not in the table of events");
}

static void check_fields(const struct field_spec *fields)
{
	for (const struct field_spec *f = fields; f && f->name; f++) {
		assert_true(f - fields < EVENT_FIELDS_MAX);
		assert_ptr_equal(field__find(fields, NULL, f->name), f);
		assert_true(f->help && f->help[strlen(f->help) - 1] == '.');
		assert_true(f->since <= RECORD_VERSION);
		check_fields(f->items ? f->items->fields : f->fields);
	}
}

static void test_table(void **state)
{
	(void)state;
	for (enum event_type type = 0; type < EVENT_TYPES; type++) {
		const struct event_spec *e = &event_specs[type];

		assert_true(e->name && e->help && e->since <= RECORD_VERSION);
		assert_int_equal(event__find_type(e->name), type);
		check_fields(e->fields);
		for (size_t i = 0; i < HEAD_FIELDS; i++)
			assert_null(field__find(e->fields, NULL, head_fields[i].name));
	}
}

static void test_causes_in_old_records(void **state)
{
	(void)state;
	assert_int_equal(legacy__cause("no answer within the time limit"), CAUSE_TIMEOUT);
	assert_int_equal(legacy__cause("Connection refused"), CAUSE_CONNECTION);
	assert_int_equal(legacy__cause("status 503"), CAUSE_ERROR_RESPONSE);
	assert_int_equal(legacy__cause("the value was another one"), CAUSE_CONFLICT);
	assert_int_equal(legacy__cause(NULL), CAUSE_OTHER);
}

static void test_t0(void **state)
{
	json_t *all;

	(void)state;
	assert_int_equal(recorder__t0(recorder), T0);
	recorder__event(recorder, EVENT_GUARD, T0 + 10, text_fields(""));
	all = events(NULL);
	assert_int_equal(num(json_array_get(all, 0), "t_ns"), 10);
	json_decref(all);
}

/* Try each length around the size of the stack buffer. */
static void test_long_lines(void **state)
{
	char text[2200];
	json_t *all;
	size_t i;

	(void)state;
	for (size_t n = 1900; n < sizeof(text); n++) {
		memset(text, 'x', n);
		text[n] = '\0';
		assert_int_equal(0, recorder__event(recorder, EVENT_GUARD, T0, text_fields(text)));
	}
	all = events(NULL);
	assert_int_equal(json_array_size(all), sizeof(text) - 1900);
	for (i = 0; i < json_array_size(all); i++)
		assert_int_equal(1900 + i, json_string_length(json_object_get(
						   json_array_get(all, i), "text")));
	json_decref(all);
}

static void test_no_utf8(void **state)
{
	json_t *all;

	(void)state;
	assert_int_equal(0, recorder__event(recorder, EVENT_GUARD, T0,
					    text_fields("a\xff\xfe"
							"b")));
	all = events(NULL);
	assert_string_equal(str(json_array_get(all, 0), "text"), "a\\ufffd\\ufffdb");
	json_decref(all);
}

static void test_exists(void **state)
{
	struct recorder *second = NULL;
	struct error err;

	(void)state;
	assert_int_equal(-EEXIST, recorder__open(env.dir, &second, &err));
	assert_null(second);
	assert_non_null(strstr(err.msg, env.path));
	assert_int_equal(-ENOENT, recorder__open("/nonexistent/dir", &second, &err));
}

#define THREADS 8
#define EACH 500

static void *writer(void *arg)
{
	struct recorder *r = arg;
	char text[400];

	for (int i = 0; i < EACH; i++) {
		memset(text, 'a' + i % 26, sizeof(text));
		text[i % (int)sizeof(text)] = '\0';
		recorder__event(r, EVENT_GUARD, T0 + i, text_fields(text));
	}
	return NULL;
}

static void test_threads(void **state)
{
	pthread_t t[THREADS];
	json_t *all;

	(void)state;
	for (int i = 0; i < THREADS; i++)
		assert_int_equal(0, pthread_create(&t[i], NULL, writer, recorder));
	for (int i = 0; i < THREADS; i++)
		pthread_join(t[i], NULL);
	all = events(NULL);
	assert_int_equal(json_array_size(all), THREADS * EACH);
	assert_int_equal(recorder__events(recorder), THREADS * EACH);
	json_decref(all);
}

/* RLIMIT_FSIZE simulates a disk that fills up in the middle of a line. */
static void test_full_disk(void **state)
{
	struct rlimit old, small;
	struct stat st;
	json_t *all;
	size_t before;
	int r = 0;

	(void)state;
	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &old);
	small = (struct rlimit){1000, old.rlim_max};
	assert_int_equal(0, setrlimit(RLIMIT_FSIZE, &small));
	for (int i = 0; i < 100 && !r; i++)
		r = recorder__event(recorder, EVENT_GUARD, T0,
				    text_fields("some thirty bytes of some text"));
	assert_int_equal(r, -EFBIG);
	assert_int_equal(recorder__failed(recorder), -EFBIG);
	assert_int_equal(recorder__lost(recorder), 1);
	all = events(NULL);
	before = json_array_size(all);
	assert_true(before > 5);
	assert_int_equal(before, recorder__events(recorder));
	json_decref(all);
	/* A longer line does not fit, but a shorter one may. Lines stay complete. */
	assert_int_equal(-EFBIG, recorder__event(recorder, EVENT_GUARD, T0,
						 text_fields("some thirty bytes of some text")));
	assert_int_equal(recorder__lost(recorder), 2);
	assert_int_equal(0, stat(env.path, &st));
	assert_true(st.st_size <= 1000);

	/* With free space, recording resumes, and the first error is remembered. */
	assert_int_equal(0, setrlimit(RLIMIT_FSIZE, &old));
	assert_int_equal(0, recorder__event(recorder, EVENT_GUARD, T0, text_fields("after")));
	assert_int_equal(recorder__failed(recorder), -EFBIG);
	all = events(NULL);
	assert_int_equal(json_array_size(all), before + 1);
	assert_string_equal("after", str(json_array_get(all, before), "text"));
	json_decref(all);
}

static void test_close_null(void **state)
{
	(void)state;
	recorder__close(NULL);
}

#define with_recorder(test) cmocka_unit_test_setup_teardown(test, setup_t0, teardown_recorder)

int main(void)
{
	const struct CMUnitTest tests[] = {
		with_recorder(test_format),
		with_recorder(test_t0),
		with_recorder(test_undeclared),
		cmocka_unit_test(test_table),
		cmocka_unit_test(test_causes_in_old_records),
		with_recorder(test_long_lines),
		with_recorder(test_no_utf8),
		with_recorder(test_exists),
		with_recorder(test_threads),
		with_recorder(test_full_disk),
		cmocka_unit_test(test_close_null),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
