/* SPDX-License-Identifier: GPL-2.0-only */
/* format.h: formats numbers, which may be missing, for summary.json and for findings. */
#ifndef CHAOS_ANALYSIS_FORMAT_H
#define CHAOS_ANALYSIS_FORMAT_H

#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stdint.h>

json_t *json_seconds(int64_t ns);     /* null for HISTORY_NONE */
json_t *json_count(int64_t n);	      /* null for HISTORY_NONE */
json_t *json_rate(double x);	      /* null if negative or not finite */
json_t *json_maybe(int x);	      /* true or false; null if negative */
json_t *json_window(struct window w); /* [start, end] in seconds */
json_t *json_names(const struct history_names *names);
json_t *json_utf8(const char *s); /* null for NULL; invalid UTF-8 becomes question marks */

/* For use as a printf argument: as_seconds(ns).v is valid until the end of the statement. */
struct formatted {
	char v[64];
};

struct formatted as_seconds(int64_t ns); /* 22.4 s, 0.48 s, 7 ms */
struct formatted as_time(int64_t ns);	 /* a timestamp in run time: +10.1 s */
struct formatted as_count(int64_t n);	 /* 1,208 */
struct formatted as_plural(int64_t n, const char *one, const char *many); /* 1 write, 2 writes */
struct formatted as_rate(double per_s); /* at least three significant digits: 29.5, 1,177 */

#endif
