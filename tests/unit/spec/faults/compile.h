/* SPDX-License-Identifier: GPL-2.0-only */
/* compile.h: helpers that compile a fault to a kernel rule. */
#ifndef TESTS_SPEC_FAULTS_COMPILE_H
#define TESTS_SPEC_FAULTS_COMPILE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "spec/faults/fault.h"
#include "lib/algo/markov_loss.h"
#include "lib/algo/dist.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const uint64_t ONE = 1ULL << 32;

struct compiled {
	struct chaos_rule rule;
	int16_t *table;
};

/* A fault with the parser's defaults. */
static inline struct fault fault_of(unsigned int parts)
{
	struct fault f = {.types = parts};

	f.name = (char *)(uintptr_t) "f";
	f.match.length_hi = UINT16_MAX;
	f.match.dscp = -1;
	return f;
}

static inline struct ramp constant_ramp(double v)
{
	return (struct ramp){v, v};
}

static inline struct compiled compile(const struct fault *f)
{
	struct compiled d = {0};
	struct error err = {0};

	if (fault__compile(f, 42, "dir/e.yaml", &d.rule, &d.table, &err))
		fail_msg("%s", err.msg);
	assert_int_equal(d.rule.seed, 42);
	return d;
}

static inline void assert_param(struct chaos_param p, uint64_t from, uint64_t to)
{
	assert_int_equal(p.from, from);
	assert_int_equal(p.to, to);
}

static inline void assert_rejected(const struct fault *f, const char *file, const char *message)
{
	struct compiled d = {0};
	struct error err = {0};

	assert_true(fault__compile(f, 42, file, &d.rule, &d.table, &err) < 0);
	if (!strstr(err.msg, message))
		fail_msg("expected `%s` in: %s", message, err.msg);
	free(d.table);
}

#endif
