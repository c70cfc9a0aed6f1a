// SPDX-License-Identifier: GPL-2.0-only
#include "judge/analysis/format.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "lib/window.h"

#include <math.h>
#include <stdio.h>

struct formatted as_seconds(int64_t ns)
{
	struct formatted w;
	struct text t = text__in(w.v, sizeof(w.v));

	text__seconds(&t, ns);
	return w;
}

struct formatted as_time(int64_t ns)
{
	struct formatted w;

	snprintf(w.v, sizeof(w.v), "%+.1f s", (double)ns / NS_PER_S);
	return w;
}

struct formatted as_count(int64_t n)
{
	struct formatted w;
	struct text t = text__in(w.v, sizeof(w.v));

	text__count(&t, n);
	return w;
}

struct formatted as_plural(int64_t n, const char *one, const char *many)
{
	struct formatted w;
	struct text t = text__in(w.v, sizeof(w.v));

	text__plural(&t, n, one, many);
	return w;
}

struct formatted as_rate(double per_s)
{
	struct formatted w;

	if (fabs(per_s) >= 1000 && fabs(per_s) < 1e15)
		return as_count(llround(per_s));
	snprintf(w.v, sizeof(w.v), "%.3g", per_s);
	return w;
}

json_t *json_seconds(int64_t ns)
{
	return ns == HISTORY_NONE ? json_null() : json_real((double)ns / NS_PER_S);
}

json_t *json_count(int64_t n)
{
	return n == HISTORY_NONE ? json_null() : json_integer(n);
}

json_t *json_rate(double x)
{
	return isfinite(x) && x >= 0 ? json_real(x) : json_null();
}

json_t *json_maybe(int x)
{
	return x < 0 ? json_null() : json_boolean(x);
}

json_t *json_window(struct window w)
{
	return json_pack("[o,o]", json_seconds(w.start_ns), json_seconds(w.end_ns));
}

json_t *json_names(const struct history_names *names)
{
	json_t *a = json_array();

	for (size_t i = 0; i < names->n; i++)
		json_array_append_new(a, json_string(names->v[i]));
	return a;
}

json_t *json_utf8(const char *s)
{
	json_t *o = s ? json_string(s) : json_null();
	_cleanup_free_ char *plain = o ? NULL : xstrdup(s);

	/* A truncated message may end in an incomplete character. */
	for (char *p = plain; p && *p; p++)
		if ((unsigned char)*p >= 0x80)
			*p = '?';
	return o ?: json_string(plain);
}
