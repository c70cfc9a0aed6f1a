// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_rate_check.c: when a rate that is not reached is an impairment. A real one would take several
 * Gbit/s, so this file stands in for the data plane, the journal and /proc/uptime.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "inject/faults/rate_check.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define STEP_NS (500 * NS_PER_MS)
#define REQUESTED 1e9 /* bytes per second */

static struct dp_delay_line_stats line;
static struct impairment recorded;
static int n_recorded, n_warnings;
static double idle_s;
static uint64_t bytes, packet_size = 1500, overflows_per_sample;
static double duplicated, dropped; /* for each packet that matches */
/* The rate of the second fault, or 0 for a partition; and its traffic as a multiple of the first. */
static double other_rate, other_traffic;
static unsigned int types, length_hi = UINT16_MAX;
static char message[200];
static struct ramp requested = {REQUESTED, REQUESTED};

int dataplane__delay_line_stats(struct dataplane *dp, struct dp_delay_line_stats *ret)
{
	*ret = line;
	return 0;
}

/* Both directions carry the same. */
int dataplane__hits(struct dataplane *dp, size_t fault, struct dp_edge_hits **ret, size_t *ret_n)
{
	const uint64_t n = fault ? (uint64_t)(other_traffic * (double)bytes) : bytes;

	*ret_n = 2;
	*ret = calloc(2, sizeof(**ret));
	(*ret)[0] =
		(struct dp_edge_hits){"a", "b", {.matched = n / packet_size, .matched_bytes = n}};
	(*ret)[0].counts.duplicated = (uint64_t)(duplicated * (double)(*ret)[0].counts.matched);
	(*ret)[0].counts.dropped = (uint64_t)(dropped * (double)(*ret)[0].counts.matched);
	(*ret)[1] = (struct dp_edge_hits){"b", "a", (*ret)[0].counts};
	return 0;
}

void journal__impair(struct journal *j, const struct impairment *imp, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	recorded = *imp;
	n_recorded++;
}

void journal__note(struct journal *j, enum note_level level, const char *fmt, ...)
{
	n_warnings++;
}

int file__read_at(int dir, const char *name, size_t max, bool truncate, char **ret, size_t *ret_len)
{
	*ret = xasprintf("1000.00 %.2f\n", idle_s);
	return 0;
}

/*
 * Returns the number of impairments. Each character is a sample: `x` is half of the rate with a busy
 * delay line, `i` the same with an idle one, `r` the whole rate, and `l` very little. With `p` the
 * delay line is partly busy, and so are all CPUs. With `w` it is busy without a backlog, and
 * with `h` all CPUs are too. With @other, a second fault is active.
 */
static int impairments_of(const char *samples, bool other)
{
	struct fault f = {.name = (char[]){"slow"},
			  .types = types,
			  .match.length_hi = length_hi,
			  .rate.bytes_per_s = requested,
			  .ramp_ns = STEP_NS};
	struct fault cut = {.match.length_hi = UINT16_MAX,
			    .name = (char[]){"other"},
			    .types = other_rate ? CHAOS_BIT_RATE : CHAOS_BIT_PARTITION,
			    .rate.bytes_per_s = {other_rate, other_rate}};
	struct experiment e = {.faults = &f, .n_faults = 2};
	struct fault_state states[3] = {{.f = &f, .active = true},
					{.f = &cut, .i = 1, .active = other}};
	struct inject_context ctx = {.e = &e};
	struct rate_check *c = rate_check__new(&ctx);

	line = (struct dp_delay_line_stats){0};
	n_recorded = n_warnings = 0;
	bytes = 0;
	idle_s = 0;
	for (const char *s = samples; *s; s++) {
		line.overdue_ns += *s == 'i' ? 0 : *s == 'p' ? STEP_NS / 4 : STEP_NS;
		line.backlog_ns += strchr("iphw", *s) ? 0 : STEP_NS;
		bytes += (uint64_t)(REQUESTED / (*s == 'r' ? 2 : *s == 'l' ? 2000 : 4));
		line.overflowed += overflows_per_sample;
		idle_s += *s == 'p' || *s == 'h' ? 0 : 0.5;
		rate_check__tick(c, states, (s - samples + 1) * STEP_NS);
	}
	rate_check__free(c);
	return n_recorded;
}

static void a_saturated_delay_line_is_reported_once(void **state)
{
	assert_int_equal(impairments_of("rxxxxxxx", true), 1);
	assert_int_equal(recorded.kind, IMPAIRMENT_RATE_NOT_REACHED);
	assert_int_equal(recorded.from_ns, STEP_NS);
	assert_int_equal(recorded.to_ns, 4 * STEP_NS);
	assert_int_equal(impairments_of("llll", false), 1);
}

static void other_limits_are_no_impairment(void **state)
{
	assert_int_equal(impairments_of("rrrr", true), 0);
	assert_int_equal(impairments_of("iiii", true), 0);
	assert_int_equal(impairments_of("pppp", true), 0);
	assert_int_equal(impairments_of("llll", true), 0);
	assert_int_equal(impairments_of("xxrxx", true), 0);
}

static void a_busy_host_is_warned_of_once(void **state)
{
	impairments_of("pppppppp", false);
	assert_int_equal(n_warnings, 1);
	impairments_of("ppippiii", false);
	assert_int_equal(n_warnings, 0);
}

static void a_fault_without_a_rate_is_warned_of(void **state)
{
	requested = (struct ramp){0};
	assert_int_equal(impairments_of("ixxxxxxxx", false), 0);
	assert_int_equal(n_warnings, 1);
	impairments_of("iiiixxixxllllll", false);
	assert_int_equal(n_warnings, 0);
}

static void a_ramp_is_compared_with_its_present_rate(void **state)
{
	requested = (struct ramp){REQUESTED / 1000, REQUESTED};
	assert_int_equal(impairments_of("lxxx", false), 1);
	requested = (struct ramp){REQUESTED, REQUESTED / 2};
	assert_int_equal(impairments_of("xxxx", false), 0);
}

static void small_packets_saturate_a_low_rate(void **state)
{
	requested = (struct ramp){REQUESTED / 100, REQUESTED / 100};
	assert_int_equal(impairments_of("llll", false), 0);
	packet_size = 60;
	assert_int_equal(impairments_of("llll", false), 1);
	packet_size = 1500;
}

static void dropped_packets_make_the_figure_a_bound(void **state)
{
	requested = (struct ramp){REQUESTED, REQUESTED};
	impairments_of("xxxx", false);
	assert_non_null(strstr(message, "shaped 4 Gbit/s"));
	overflows_per_sample = 1000;
	impairments_of("xxxx", false);
	assert_non_null(strstr(message, "shaped at most 4 Gbit/s"));
	overflows_per_sample = 0;
}

static void the_link_carries_copies_and_no_lost_packets(void **state)
{
	duplicated = 1;
	assert_int_equal(impairments_of("xxxx", false), 0);
	duplicated = 0;
	dropped = 0.5;
	impairments_of("xxxx", false);
	assert_non_null(strstr(message, "shaped 2 Gbit/s"));
	dropped = 0;
}

static void traffic_that_another_fault_limits_is_no_impairment(void **state)
{
	/* The same stream is limited by a lower rate, which is reached. */
	other_rate = REQUESTED / 2;
	other_traffic = 1;
	assert_int_equal(impairments_of("xxxx", true), 0);
	assert_int_equal(n_warnings, 0);
	/* A rate that is reached on a slower link explains nothing. */
	other_rate = REQUESTED / 4;
	other_traffic = 0.5;
	assert_int_equal(impairments_of("xxxx", true), 1);
	/* The second fault has only the acknowledgements. */
	other_traffic = 0.04;
	assert_int_equal(impairments_of("xxxx", true), 1);
	assert_non_null(strstr(message, "slow: "));
	other_rate = 0;
}

static void a_loss_may_be_the_limit(void **state)
{
	assert_int_equal(impairments_of("hhhh", false), 1);
	assert_int_equal(n_warnings, 0);
	types = CHAOS_BIT_RATE | CHAOS_BIT_LOSS;
	assert_int_equal(impairments_of("hhhh", false), 0);
	assert_int_equal(n_warnings, 1);
	assert_int_equal(impairments_of("xxxx", false), 1);
	types = 0;
}

static void a_delay_line_without_a_backlog_is_only_warned_of(void **state)
{
	/* At 4 Gbit/s, the delay line may be the limit although a CPU is idle. */
	assert_int_equal(impairments_of("wwww", false), 0);
	assert_int_equal(n_warnings, 1);
}

static void packets_that_do_not_match_may_saturate_it(void **state)
{
	requested = (struct ramp){0};
	types = CHAOS_BIT_PARTITION;
	impairments_of("lllll", false);
	assert_int_equal(n_warnings, 0);
	length_hi = 200;
	impairments_of("lllll", false);
	assert_int_equal(n_warnings, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_saturated_delay_line_is_reported_once),
		cmocka_unit_test(other_limits_are_no_impairment),
		cmocka_unit_test(a_busy_host_is_warned_of_once),
		cmocka_unit_test(a_fault_without_a_rate_is_warned_of),
		cmocka_unit_test(a_ramp_is_compared_with_its_present_rate),
		cmocka_unit_test(small_packets_saturate_a_low_rate),
		cmocka_unit_test(dropped_packets_make_the_figure_a_bound),
		cmocka_unit_test(the_link_carries_copies_and_no_lost_packets),
		cmocka_unit_test(traffic_that_another_fault_limits_is_no_impairment),
		cmocka_unit_test(a_loss_may_be_the_limit),
		cmocka_unit_test(a_delay_line_without_a_backlog_is_only_warned_of),
		cmocka_unit_test(packets_that_do_not_match_may_saturate_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
