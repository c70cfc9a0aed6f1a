/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * condition.h: the conditions of a Task of Chaos Mesh, as `exitCode == 0 && stdout contains "ok"`.
 * They are written in the language of github.com/expr-lang/expr. Here it has comparisons,
 * `contains`, `startsWith`, `endsWith`, `matches`, and, or, not and parentheses. Pure.
 */
#ifndef CHAOS_CONDITION_H
#define CHAOS_CONDITION_H

#include "lib/error.h"

#include <stdbool.h>

/* The result of a task. */
struct task_result {
	int exit_code;
	const char *output; /* without blanks at both ends */
};

/*
 * -EINVAL with a message that says what was expected: @text is no condition. This does not depend
 * on @f, so any facts show whether @text is valid.
 */
int condition__eval(const char *text, const struct task_result *f, bool *ret, struct error *err);

#endif
