/* SPDX-License-Identifier: GPL-2.0-only */
/* live.h: a fixture with a record in a temporary directory, and helpers that read its events. */
#ifndef TESTS_OBSERVE_LIVE_H
#define TESTS_OBSERVE_LIVE_H

#include "spec/experiment/experiment.h"
#include "unit/systems/fake.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "record/journal.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static struct {
	char dir[64], path[96];
	struct journal *journal;
	int netns;
	struct error err;
} env;

static inline int begin_record(void)
{
	env.journal = journal__new(NULL, NULL);
	journal__set_dir(env.journal, env.dir);
	journal__start_now(env.journal);
	return journal__begin(env.journal, NULL, &env.err);
}

static inline int setup_directory(void **state)
{
	(void)state;
	snprintf(env.dir, sizeof(env.dir), "/tmp/recorder-unit-XXXXXX");
	if (!mkdtemp(env.dir))
		return -1;
	snprintf(env.path, sizeof(env.path), "%s/events.jsonl", env.dir);
	env.netns = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	return 0;
}

static inline int setup(void **state)
{
	return setup_directory(state) || begin_record() ? -1 : 0;
}

static inline int teardown(void **state)
{
	(void)state;
	journal__free(env.journal);
	close(env.netns);
	unlink(env.path);
	rmdir(env.dir);
	return 0;
}

/* Returns the recorded events of one type, or all of them for NULL. Every line must be complete. */
static inline json_t *events(const char *type)
{
	_cleanup_free_ char *line = NULL;
	_cleanup_fclose_ FILE *f = fopen(env.path, "r");
	json_t *all = json_array();
	size_t size = 0;
	ssize_t n;

	assert_non_null(f);
	while ((n = getline(&line, &size, f)) > 0) {
		json_t *o = json_loadb(line, (size_t)n, JSON_REJECT_DUPLICATES, NULL);

		assert_int_equal(line[n - 1], '\n');
		assert_non_null(o);
		if (!type || !strcmp(type, json_string_value(json_object_get(o, "type"))))
			json_array_append(all, o);
		json_decref(o);
	}
	return all;
}

static inline json_int_t num(const json_t *o, const char *key)
{
	assert_true(json_is_integer(json_object_get(o, key)));
	return json_integer_value(json_object_get(o, key));
}

static inline const char *str(const json_t *o, const char *key)
{
	const char *s = json_string_value(json_object_get(o, key));

	return s ? s : "(none)";
}

#define with_env(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

#endif
