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

/* The spec of an Experiment that takes many seconds to parse: each draw is a fault. */
static inline json_t *slow_spec(void)
{
	json_t *endpoints = json_object(), *all = json_array();

	for (int i = 0; i < 900; i++) {
		char name[16];

		snprintf(name, sizeof(name), "e%d", i);
		json_object_set_new(endpoints, name, json("{'pods':{'name':'p%d'}}", i));
		json_array_append_new(all, json_string(name));
	}
	return json_pack("{s:s,s:o,s:[{s:s,s:s,s:s,s:i,s:{s:i,s:O},s:o,s:s}]}", "duration", "1h",
			 "endpoints", endpoints, "faults", "at", "0s", "every", "2s", "for", "1s",
			 "times", 900, "from", "random", 895, "of", all, "to", all, "loss", "1%");
}

#endif
