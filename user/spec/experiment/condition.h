/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * condition.h: the conditions of a task's branches, e.g. `exitCode == 0 && stdout contains "ok"`.
 * As in Chaos Mesh, the language is that of github.com/expr-lang/expr. The supported subset has
 * comparisons, `contains`, `startsWith`, `endsWith`, `matches`, and, or, not and parentheses. Pure
 * functions.
 */
#ifndef CHAOS_CONDITION_H
#define CHAOS_CONDITION_H

#include "lib/error.h"

struct task_result {
	int exit_code;
	const char *output; /* stdout, with surrounding whitespace trimmed */
};

/*
 * Returns -EINVAL with a message if @text is not a valid condition. Validity does not depend on
 * @result, so any result can be used to check the syntax.
 */
int condition__eval(const char *text, const struct task_result *result, bool *ret,
		    struct error *err);

#endif
