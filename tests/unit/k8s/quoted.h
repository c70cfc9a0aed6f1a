/* SPDX-License-Identifier: GPL-2.0-only */
/* quoted.h: JSON in C strings, where ' stands for a double quote and ~ for a single one. */
#ifndef TESTS_K8S_QUOTED_H
#define TESTS_K8S_QUOTED_H

#include "lib/json.h"

#include <stdio.h>

#include "unit/unit.h"

__attribute__((format(printf, 1, 2))) static inline json_t *json(const char *fmt, ...)
{
	json_error_t why;
	char text[4096];
	json_t *j;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	for (char *s = text; *s; s++)
		*s = *s == '\'' ? '"' : *s == '~' ? '\'' : *s;
	j = json_loads(text, JSON_DECODE_ANY, &why);
	if (!j)
		fail_msg("%s at %d: %s", why.text, why.position, text);
	return j;
}

#endif
