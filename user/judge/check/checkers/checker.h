/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * checker.h: the interface of the checkers. Each one receives the operations of a single key,
 * normalized by op__normalize().
 */
#ifndef CHAOS_CHECK_CHECKER_H
#define CHAOS_CHECK_CHECKER_H

#include "judge/check/check.h"
#include "judge/check/checkers/key_result.h"
#include "lib/error.h"

#include <stddef.h>

/* Validates operation @i of a history for checker @c. Returns 0 or -EINVAL. */
int checker__validate(enum checker c, const struct check_op *o, size_t i, struct error *err);
/* Runs checker @c. @ret must be zeroed, here and in the functions below. */
void checker__run(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct key_result *ret);

void register__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		     struct key_result *ret);
void search__check(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *l, struct key_result *ret);
void counter__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		    struct key_result *ret);
void queue__check(bool fifo, const struct check_op *ops, size_t n, struct key_result *ret);
void set__check(const struct check_op *ops, size_t n, struct key_result *ret);
void session__check(const struct check_op *ops, size_t n, struct key_result *ret);
void bank__check(const struct check_op *ops, size_t n, struct key_result *ret);
void lease__check(const struct check_op *ops, size_t n, struct key_result *ret);
void token__check(bool strict, const struct check_op *ops, size_t n, struct key_result *ret);
void agree__check(const struct check_op *ops, size_t n, struct key_result *ret);

#endif
