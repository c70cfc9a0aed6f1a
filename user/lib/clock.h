/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clock.h: CLOCK_MONOTONIC in nanoseconds. It is also the clock of bpf_ktime_get_ns(), so
 * timestamps of user space and of the BPF programs are comparable. It stops during suspend.
 */
#ifndef CHAOS_CLOCK_H
#define CHAOS_CLOCK_H

#include <pthread.h>
#include <stdint.h>
#include <time.h>

#define NS_PER_US 1000LL
#define NS_PER_MS 1000000LL
#define NS_PER_S 1000000000LL
#define SECONDS(ns) ((double)(ns) / NS_PER_S)

static inline int64_t timespec_ns(const struct timespec *ts)
{
	return (int64_t)ts->tv_sec * NS_PER_S + ts->tv_nsec;
}

static inline struct timespec ns_timespec(int64_t ns)
{
	return (struct timespec){.tv_sec = ns / NS_PER_S, .tv_nsec = ns % NS_PER_S};
}

static inline int64_t clock__now(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return timespec_ns(&ts);
}

static inline int64_t clock__realtime(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_REALTIME, &ts);
	return timespec_ns(&ts);
}

/* The clock by which the kernel dates the start of a process. */
static inline int64_t clock__boottime(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_BOOTTIME, &ts);
	return timespec_ns(&ts);
}

/* The CPU time of this thread. It does not include waiting for a CPU. */
static inline int64_t clock__cpu(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &ts);
	return timespec_ns(&ts);
}

/* The CPU time of all threads of this process. */
static inline int64_t clock__process_cpu(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &ts);
	return timespec_ns(&ts);
}

/* Sleep until the absolute CLOCK_MONOTONIC time @ns. Interrupted sleeps are resumed. */
static inline void clock__sleep_until(int64_t ns)
{
	struct timespec ts = ns_timespec(ns);

	while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &ts, NULL) != 0)
		;
}

/*
 * Converts a CLOCK_REALTIME timestamp to CLOCK_MONOTONIC, with the current offset between the two.
 * CLOCK_REALTIME is read between two readings of CLOCK_MONOTONIC, several times; the tightest pair
 * has the smallest error.
 */
static inline int64_t clock__from_realtime(int64_t realtime_ns)
{
	int64_t best = INT64_MAX, offset = 0;

	for (int i = 0; i < 5; i++) {
		int64_t before = clock__now(), real = clock__realtime(), elapsed;

		elapsed = clock__now() - before;
		if (elapsed >= best)
			continue;
		best = elapsed;
		offset = real - (before + elapsed / 2);
	}
	return realtime_ns - offset;
}

/* Makes the timed waits for @c use the clock of clock__now(). glibc 2.28 has no pthread_cond_clockwait(). */
static inline void clock__cond_init(pthread_cond_t *c)
{
	pthread_condattr_t a;

	pthread_condattr_init(&a);
	pthread_condattr_setclock(&a, CLOCK_MONOTONIC);
	pthread_cond_init(c, &a);
	pthread_condattr_destroy(&a);
}

#endif
