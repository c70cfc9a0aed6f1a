// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_impairments.c: which counters of the data plane are impairments. Real ones would take a million
 * queued packets or a full map, so this file stands in for the data plane and the journal.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "inject/impairments.h"
#include "lib/clock.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static struct dp_delay_line_stats line;
static struct chaos_stats stats;
static struct impairment recorded;
static int n_recorded;

int dataplane__delay_line_stats(struct dataplane *dp, struct dp_delay_line_stats *ret)
{
	*ret = line;
	return 0;
}

int dataplane__stats(struct dataplane *dp, struct chaos_stats *ret)
{
	*ret = stats;
	return 0;
}

bool dataplane__find_removed_hooks(struct dataplane *dp, struct error *err)
{
	return false;
}

void journal__impair(struct journal *j, const struct impairment *imp, const char *fmt, ...)
{
	recorded = *imp;
	n_recorded++;
}

void journal__note(struct journal *j, enum note_level level, const char *fmt, ...)
{
}

int64_t journal__joined(const struct journal *j)
{
	return 0;
}

static struct impairments *start(void)
{
	struct impairments *imp = impairments__new(NULL);

	line = (struct dp_delay_line_stats){0};
	stats = (struct chaos_stats){0};
	n_recorded = 0;
	impairments__tick(imp, NULL, 0, 0);
	return imp;
}

/* A fault is active until the end, at 5 s. Returns the number of impairments. */
static int finish(struct impairments *imp)
{
	impairments__finish(imp, NULL, 5 * NS_PER_S, 5 * NS_PER_S);
	impairments__free(imp);
	return n_recorded;
}

static void assert_one(struct impairments *imp, enum impairment_kind kind, uint64_t packets)
{
	assert_int_equal(finish(imp), 1);
	assert_int_equal(recorded.kind, kind);
	assert_int_equal(recorded.packets, packets);
}

static void lost_and_unfaulted_packets(void **state)
{
	struct impairments *imp = start();

	line.overflowed = 1;
	assert_one(imp, IMPAIRMENT_QUEUE_FULL, 1);
	imp = start();
	line.redirect_failed = 2;
	assert_one(imp, IMPAIRMENT_UNFAULTED_PACKETS, 2);
	imp = start();
	stats.map_full = 3;
	assert_one(imp, IMPAIRMENT_UNFAULTED_PACKETS, 3);
	imp = start();
	stats.sender_lost = 4;
	assert_one(imp, IMPAIRMENT_UNFAULTED_PACKETS, 4);
}

static void late_packets(void **state)
{
	struct impairments *imp = start();

	line.late_ns = NS_PER_S;
	assert_int_equal(finish(imp), 0);
	imp = start();
	line.late_ns = NS_PER_S + 1;
	assert_one(imp, IMPAIRMENT_PACKETS_LATE, 0);
}

static void missed_members(void **state)
{
	struct impairments *imp = start();

	impairments__added(imp, NS_PER_S);
	impairments__updated(imp, UPDATE_SELECTORS, "it failed", NS_PER_S);
	impairments__updated(imp, UPDATE_SELECTORS, NULL, NS_PER_S + 1);
	assert_int_equal(finish(imp), 0);
	imp = start();
	impairments__added(imp, 3 * NS_PER_S);
	assert_one(imp, IMPAIRMENT_MEMBER_MISSED, 0);
	imp = start();
	impairments__updated(imp, UPDATE_SELECTORS, "it failed", NS_PER_S);
	assert_one(imp, IMPAIRMENT_MEMBER_MISSED, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(lost_and_unfaulted_packets),
		cmocka_unit_test(late_packets),
		cmocka_unit_test(missed_members),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
