// SPDX-License-Identifier: GPL-2.0-only
/* test_journal.c: the order of events in the record, warnings, and the reason why a run ends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/cleanup.h"
#include "record/journal.h"

#include <string.h>

static void early_events_follow_the_run_event(void **state)
{
	static const char *const types[] = {"run", "node", "phase", "note", "phase", "end"};
	char dir[] = "/tmp/test_journal.XXXXXX", path[64], line[1024];
	struct journal *j = journal__new(NULL, NULL);
	_cleanup_fclose_ FILE *f = NULL;
	struct error err = {0};
	size_t n = 0;

	(void)state;
	assert_non_null(mkdtemp(dir));
	journal__event(j, EVENT_GARP, 0, json_object()); /* there is no directory yet */
	journal__set_dir(j, dir);
	journal__event(j, EVENT_NODE, 0, json_pack("{s:s,s:s}", "node", "n1", "event", "started"));
	journal__start_now(j);
	assert_int_equal(
		journal__begin(j,
			       json_pack("{s:i,s:s,s:i,s:i}", "version", RECORD_VERSION, "name",
					 "x", "duration_ns", 1, "traffic_bin_ns", 1),
			       &err),
		0);
	journal__enter_phase(j, "baseline");
	journal__enter_phase(j, "baseline");
	journal__show_phase(j, PHASE_ARMED);
	journal__note(j, NOTE_INFO, "hello");
	journal__end(j, RUN_ABORTED, "enough");
	journal__finish(j, &(struct sampling_losses){0});
	journal__free(j);

	snprintf(path, sizeof(path), "%s/events.jsonl", dir);
	f = fopen(path, "re");
	assert_non_null(f);
	for (; fgets(line, sizeof(line), f); n++) {
		json_auto_t *event = json_loads(line, 0, NULL);

		assert_true(n < ARRAY_SIZE(types));
		assert_string_equal(json_string_value(json_object_get(event, "type")), types[n]);
	}
	assert_int_equal(n, ARRAY_SIZE(types));
	assert_non_null(strstr(line, "\"status\":\"aborted\",\"reason\":\"enough\""));
	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(dir), 0);
}

static void only_the_latest_warnings_are_kept(void **state)
{
	struct journal *j = journal__new(NULL, NULL);

	(void)state;
	journal__note(j, NOTE_INFO, "not a warning");
	for (int i = 0; i < 20; i++)
		journal__note(j, i % 2 ? NOTE_WARNING : NOTE_ERROR, "%d", i);
	assert_int_equal(journal__n_warnings(j), 20);
	assert_int_equal(json_array_size(journal__warnings(j)), 16);
	assert_string_equal(json_string_value(json_array_get(journal__warnings(j), 0)), "4");
	journal__free(j);
}

static void the_reason_is_one_line(void **state)
{
	struct journal *j = journal__new(NULL, NULL);

	(void)state;
	assert_int_equal(journal__outcome(j), RUN_NOT_ENDED);
	journal__end(j, RUN_FAILED, "a is not ready:\nits log");
	assert_string_equal(journal__outcome_name(j), "failed");
	assert_string_equal(journal__reason(j), "a is not ready");
	journal__free(j);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(early_events_follow_the_run_event),
		cmocka_unit_test(only_the_latest_warnings_are_kept),
		cmocka_unit_test(the_reason_is_one_line),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
