// SPDX-License-Identifier: GPL-2.0-only
/* A fault is active in half-open windows relative to t0, to the nanosecond. */
#include "harness.h"

static const uint64_t MS = 1000000, HOUR = 3600ULL * 1000000000;

static struct frame packet(void)
{
	return udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
}

static bool drops_now(struct fixture *b)
{
	struct frame f = packet();

	return fixture__drops(b, CHAOS_INGRESS, &f);
}

static void open_partition(struct fixture *b)
{
	fixture__open_default(b);
	fixture__partition(b, NULL);
	fixture__window(b, 0, 0, 0, 0);
}

static void test_not_armed(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_partition(&b);
	fixture__window(&b, 0, 0, 0, FOREVER);
	assert_true(drops_now(&b));
	fixture__arm(&b, 0);
	assert_false(drops_now(&b));
	assert_int_equal(fixture__stats(&b).packets, 1);
	fixture__arm(&b, 1);
	assert_true(drops_now(&b));
}

static void test_before_t0(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_partition(&b);
	fixture__window(&b, 0, 0, 0, FOREVER);
	fixture__arm(&b, now_ns() + HOUR);
	assert_false(drops_now(&b));
	fixture__arm(&b, now_ns());
	assert_true(drops_now(&b));
}

/* A run that started before the host booted has a negative t0. */
static void test_t0_before_boot(void **state)
{
	_fixture_ struct fixture b;
	uint64_t run;

	(void)state;
	open_partition(&b);
	fixture__arm(&b, -HOUR);
	run = now_ns() + HOUR;
	fixture__window(&b, 0, 0, 0, FOREVER);
	assert_true(drops_now(&b));
	fixture__window(&b, 0, 0, run - HOUR / 2, run + HOUR);
	assert_true(drops_now(&b));
	fixture__window(&b, 0, 0, run / 2, run - 1);
	assert_false(drops_now(&b));
	fixture__window(&b, 0, 0, run + HOUR / 2, run + HOUR);
	assert_false(drops_now(&b));
}

/* Both slots apply, but not those of another fault. */
static void test_slots(void **state)
{
	_fixture_ struct fixture b;
	uint64_t run;

	(void)state;
	open_partition(&b);
	run = now_ns(); /* t0 is 1: run time is the clock */
	assert_false(drops_now(&b));
	for (unsigned int slot = 0; slot < CHAOS_WINDOWS; slot++) {
		fixture__window(&b, 0, slot, run / 2, run + HOUR);
		assert_true(drops_now(&b));
		fixture__window(&b, 0, slot, run + HOUR, run + 2 * HOUR);
		assert_false(drops_now(&b));
		fixture__window(&b, 0, slot, run / 4, run / 2);
		assert_false(drops_now(&b));
		fixture__window(&b, 0, slot, run / 2, 0);
		assert_false(drops_now(&b));
		fixture__window(&b, 0, slot, run + HOUR, run / 2);
		assert_false(drops_now(&b));
		fixture__window(&b, 0, slot, 0, 0);
	}
	fixture__window(&b, 1, 0, 0, FOREVER);
	assert_false(drops_now(&b));
}

static void set_pulses(struct fixture *b, uint64_t start, uint64_t end)
{
	const struct chaos_windows w = {
		.slot = {{start, end}}, .period_ns = 3 * HOUR, .on_ns = 2 * HOUR};
	const uint32_t fault = 0;

	assert_int_equal(bpf_map_update_elem(bpf_map__fd(b->skel->maps.windows), &fault, &w, 0), 0);
}

/* The run time is 100 h. Pulses of 2 h start every 3 h, but only within their slot. */
static void test_pulses(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_partition(&b);
	fixture__arm(&b, now_ns() - 100 * HOUR);
	for (uint64_t start = 0; start <= 100; start++) {
		set_pulses(&b, start * HOUR, FOREVER);
		assert_int_equal(drops_now(&b), (100 - start) % 3 < 2);
	}
	set_pulses(&b, 102 * HOUR, FOREVER);
	assert_false(drops_now(&b));
	set_pulses(&b, 0, 100 * HOUR);
	assert_false(drops_now(&b));
}

/*
 * Sends packets across the start and the end of a window. Those clearly before, inside or after it
 * must have the right verdict, and the first and last hit must be inside. Returns false if the host
 * was too busy to send any inside.
 */
static bool flips_on_time(uint64_t start, uint64_t end)
{
	unsigned int before = 0, inside = 0, after = 0;
	struct chaos_edge_counts counts;
	_fixture_ struct fixture b;
	uint64_t t0;

	open_partition(&b);
	fixture__window(&b, 0, 1, start, end);
	t0 = now_ns();
	fixture__arm(&b, t0);
	while (after < 10) {
		uint64_t a = now_ns() - t0;
		bool dropped = drops_now(&b);
		uint64_t z = now_ns() - t0;

		if (z < start || a >= end) {
			assert_false(dropped);
			before += z < start;
			after += a >= end;
		} else if (a >= start && z < end) {
			assert_true(dropped);
			inside++;
		}
	}
	if (!before || !inside)
		return false;
	counts = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B);
	assert_in_range(counts.first_hit_ns, t0 + start, t0 + end - 1);
	assert_in_range(counts.last_hit_ns, counts.first_hit_ns, t0 + end - 1);
	assert_in_range(counts.dropped, inside, inside + 2);
	assert_int_equal(counts.matched, counts.dropped);
	return true;
}

static void test_flips_on_time(void **state)
{
	(void)state;
	if (flips_on_time(40 * MS, 80 * MS))
		return;
	print_message("# flaky: no packet was sent before or within a window of 40 ms\n");
	assert_true(flips_on_time(1280 * MS, 2560 * MS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_not_armed), bpf_test(test_before_t0), bpf_test(test_t0_before_boot),
		bpf_test(test_slots),	  bpf_test(test_pulses),    bpf_test(test_flips_on_time),
	};

	return harness__main("window", tests, sizeof(tests) / sizeof(tests[0]));
}
