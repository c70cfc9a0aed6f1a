// SPDX-License-Identifier: GPL-2.0-only
#include "explore/runner/capacity.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

/* A trial may need half a CPU while its servers start, and this much memory. */
#define JOBS_PER_CPU 2
#define MEMORY_PER_JOB (1ull << 30)

/* The start of a lab keeps the CPUs busy for a while, and must not decide by itself. */
#define INTERVAL_NS (20 * NS_PER_S)
/* A job is added if the CPUs were idle for more than the first share, and removed below the second. */
#define IDLE_TO_ADD 0.3
#define IDLE_TO_REMOVE 0.1

/* The fields of the first line of /proc/stat. Those after them are already part of these. */
enum { STAT_IDLE = 3, STAT_FIELDS = 8 };

/* Returns the text after @key near the start of the file @path, or "". The caller frees @ret_text. */
static char *find(const char *path, const char *key, char **ret_text)
{
	static char none[] = "";
	char *at = NULL;
	size_t n;

	if (!file__read_at(AT_FDCWD, path, 1024, true, ret_text, &n))
		at = strstr(*ret_text, key);
	return at ? at + strlen(key) : none;
}

struct host_usage host_usage__read(void)
{
	_cleanup_free_ char *stat = NULL, *meminfo = NULL;
	struct host_usage u = {
		.t_ns = clock__now(),
		.available =
			1024 * strtoull(find("/proc/meminfo", "MemAvailable:", &meminfo), NULL, 10),
	};
	char *at = find("/proc/stat", "cpu ", &stat);

	/* Waiting for the disk does not count as idle, since more servers would wait even longer. */
	for (int i = 0; i < STAT_FIELDS; i++) {
		const uint64_t ticks = strtoull(at, &at, 10);

		u.total += ticks;
		u.idle += i == STAT_IDLE ? ticks : 0;
	}
	return u;
}

size_t capacity__default_jobs(void)
{
	const size_t cpus = (size_t)MAX(sysconf(_SC_NPROCESSORS_ONLN), 1),
		     fit = (size_t)(host_usage__read().available / MEMORY_PER_JOB);

	return MAX(MIN(cpus * JOBS_PER_CPU, fit), 1);
}

void capacity__init(struct capacity *c, size_t min, size_t max, const struct host_usage *now)
{
	*c = (struct capacity){
		.jobs = min, .min = min, .max = max, .reserve = now->available / 2, .last = *now};
}

void capacity__update(struct capacity *c, const struct host_usage *now, bool saturated)
{
	double idle;

	if (now->t_ns - c->last.t_ns < INTERVAL_NS || now->total <= c->last.total)
		return;
	idle = ((double)now->idle - (double)c->last.idle) / (double)(now->total - c->last.total);
	c->last = *now;
	if (idle < IDLE_TO_REMOVE || now->available <= c->reserve)
		c->jobs -= c->jobs > c->min;
	else if (idle > IDLE_TO_ADD && saturated)
		c->jobs += c->jobs < c->max;
}
