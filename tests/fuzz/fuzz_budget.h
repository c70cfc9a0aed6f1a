/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fuzz_budget.h: for the targets whose input a tenant of a cluster writes. The agent has one thread
 * and 512 MiB for all tenants, so an input that needs much memory or CPU time is a finding, long
 * before libFuzzer's own limits. Each target is one source file.
 */
#ifndef TEST_FUZZ_BUDGET_H
#define TEST_FUZZ_BUDGET_H

#include "fuzz.h"

#include <sanitizer/allocator_interface.h>
#include <stdio.h>
#include <time.h>

struct fuzz_budget {
	size_t input_max; /* the most that the API server lets a tenant send */
	int64_t heap_mib; /* at any moment */
	int64_t cpu_ms;	  /* with sanitizers and without optimization */
};

/* libFuzzer has a thread of its own, which must not count. */
static thread_local int64_t fuzz_heap, fuzz_heap_peak;

/* A target sets this if no tenant could have caused the input. The budget then does not apply. */
static int fuzz_is_exempt;

static void fuzz__on_malloc(const volatile void *p, size_t size)
{
	(void)p;
	fuzz_heap += (int64_t)size;
	if (fuzz_heap > fuzz_heap_peak)
		fuzz_heap_peak = fuzz_heap;
}

static void fuzz__on_free(const volatile void *p)
{
	if (p && __sanitizer_get_ownership(p))
		fuzz_heap -= (int64_t)__sanitizer_get_allocated_size(p);
}

/* CPU time, unlike elapsed time, does not depend on the load of the host. */
static inline int64_t fuzz__cpu_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/*
 * Mutation does not build large inputs, where a quadratic cost would show. So in "HEAD«N PART»TAIL",
 * PART is repeated 2^N times or until the input has @max bytes, with `#` replaced by a counter. N is
 * a letter, from `a` for 0.
 */
static inline uint8_t *fuzz__inflate(const uint8_t *data, size_t size, size_t max, size_t *ret_size)
{
	const size_t mark = strlen("«");
	const uint8_t *end = data + size, *open = size ? memmem(data, size, "«", mark) : NULL,
		      *close = open ? memmem(open, (size_t)(end - open), "»", mark) : NULL;
	char *text = NULL;
	FILE *f;

	*ret_size = size;
	if (!close || close <= open + mark + 1)
		return fuzz__bytes(data, size);
	f = open_memstream(&text, ret_size);
	MUST(f);
	fwrite(data, 1, (size_t)(open - data), f);
	for (size_t i = 0, n = size; n < max && !(i >> (uint8_t)(open[mark] - 'a') % 26); i++)
		for (const uint8_t *c = open + mark + 1; c < close; c++)
			n += (size_t)(*c == '#' ? fprintf(f, "%zu", i) : fputc(*c, f) != EOF);
	fwrite(close + mark, 1, (size_t)(end - close) - mark, f);
	MUST(!fclose(f));
	return (uint8_t *)text;
}

/* Calls @fn with the inflated input, and aborts if it exceeds @b. FUZZ_COSTS=1 prints the costs. */
static inline int fuzz__within(const struct fuzz_budget *b, void (*fn)(const uint8_t *, size_t),
			       const uint8_t *data, size_t size)
{
	static int installed;
	uint8_t *input = fuzz__inflate(data, size, b->input_max, &size);
	int64_t ms = fuzz__cpu_ms();
	int exceeded;

	if (!installed)
		installed =
			__sanitizer_install_malloc_and_free_hooks(fuzz__on_malloc, fuzz__on_free);
	MUST(installed);
	fuzz_heap = fuzz_heap_peak = fuzz_is_exempt = 0;
	fn(input, size);
	ms = fuzz__cpu_ms() - ms;
	exceeded = !fuzz_is_exempt && (fuzz_heap_peak > b->heap_mib << 20 || ms > b->cpu_ms);
	if (exceeded || getenv("FUZZ_COSTS"))
		fprintf(stderr, "%s%zu bytes took %lld KiB of heap and %lld ms of CPU time\n",
			exceeded ? "SUMMARY: over budget: " : "", size,
			(long long)fuzz_heap_peak >> 10, (long long)ms);
	MUST(!exceeded);
	free(input);
	return 0;
}

#endif
