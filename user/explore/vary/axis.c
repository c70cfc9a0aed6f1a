// SPDX-License-Identifier: GPL-2.0-only
#include "explore/vary/axis.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "lib/units.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#define LINEAR_STEPS_MAX 50
#define LOGARITHMIC_FROM 10 /* ratio of the ends */
/* These limits keep each value within AXIS_VALUES_MAX, and its text free of an exponent. */
#define NUMBER_MIN 1e-9
#define NUMBER_MAX 1e13
#define RATIO_MAX 1e12
#define UNIT_LEN_MAX 8
#define EPSILON 1e-9 /* relative; covers the rounding of decimal fractions */

struct axis_unit {
	const char *suffix;
	double size;
};

struct axis_range {
	double lo, hi;
	bool integers;
	struct axis_unit units[5]; /* ascending, up to one without a suffix */
};

/* Split "1.5ms" into its number and @ret_suffix, which points into @s. */
static bool parse_end(const char *s, double *ret, const char **ret_suffix)
{
	const size_t n = strspn(s, "0123456789.");
	_cleanup_free_ char *digits = xstrndup(s, n);

	*ret_suffix = s + n;
	return !units__number(digits, ret) && strlen(s + n) <= UNIT_LEN_MAX &&
	       !s[n + strspn(s + n, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ%/")];
}

/* The units in @ret may point into @hi. */
static int parse_range(const char *lo, const char *hi, struct axis_range *ret, struct error *err)
{
	const char *lo_unit, *hi_unit;
	uint64_t lo_bytes, hi_bytes;
	int64_t lo_ns, hi_ns;
	double a, b;

	if (!parse_end(lo, &a, &lo_unit) || !parse_end(hi, &b, &hi_unit))
		return err__set(err, -EINVAL,
				"expected two numbers of 0 or more, as in 10..50 or 1ms..1s");
	if (!strcmp(lo_unit, hi_unit) || (a == 0 && !*lo_unit))
		*ret = (struct axis_range){
			a, b, !*hi_unit && !strchr(lo, '.') && !strchr(hi, '.'), {{hi_unit, 1}}};
	else if (!units__duration(lo, &lo_ns) && !units__duration(hi, &hi_ns))
		*ret = (struct axis_range){(double)lo_ns / NS_PER_S,
					   (double)hi_ns / NS_PER_S,
					   false,
					   {{"ns", 1e-9}, {"us", 1e-6}, {"ms", 1e-3}, {"s", 1}}};
	else if (!units__bandwidth(lo, &a) && !units__bandwidth(hi, &b))
		*ret = (struct axis_range){
			a * 8,
			b * 8,
			false,
			{{"bit", 1}, {"kbit", 1e3}, {"mbit", 1e6}, {"gbit", 1e9}}};
	else if (!units__size(lo, &lo_bytes) && !units__size(hi, &hi_bytes))
		*ret = (struct axis_range){(double)lo_bytes, (double)hi_bytes, true, {{"b", 1}}};
	else
		return err__set(
			err, -EINVAL,
			"the units differ; expected one unit, as in 1%%..20%%, or two durations, bandwidths or sizes");
	if (ret->lo >= ret->hi)
		return err__set(err, -EINVAL, "expected a first value below the second");
	if (ret->hi > NUMBER_MAX || (ret->lo ?: ret->hi) < NUMBER_MIN ||
	    (ret->lo && ret->hi / ret->lo > RATIO_MAX))
		return err__set(err, -EINVAL, "the range is too wide; expected at most 12 decades");
	return 0;
}

static void add(struct axis *a, const struct axis_range *range, double x)
{
	const struct axis_unit *unit = range->units;
	struct axis_value *value = &a->v[a->n];
	char digits[sizeof(value->text) - UNIT_LEN_MAX];
	size_t n;

	while (unit[1].suffix && x >= unit[1].size * (1 - EPSILON))
		unit++;
	n = (size_t)snprintf(digits, sizeof(digits), "%.*f", x / unit->size < 1e5 ? 9 : 1,
			     x / unit->size);
	while (digits[n - 1] == '0')
		n--;
	n -= digits[n - 1] == '.';
	value->number = x;
	snprintf(value->text, sizeof(value->text), "%.*s%s", (int)n, digits, unit->suffix);
	/* In a very narrow range, neighbours may have the same text. */
	a->n += !a->n || strcmp(value->text, value[-1].text) != 0;
}

static void add_inner(struct axis *a, const struct axis_range *range, double x)
{
	if (range->integers)
		x = round(x);
	if (x > range->lo * (1 + EPSILON) && x < range->hi * (1 - EPSILON))
		add(a, range, x);
}

static void add_logarithmic(struct axis *a, const struct axis_range *range)
{
	/* The preferred numbers R20, rounded to two digits. */
	static const double steps[] = {1,   1.1, 1.2, 1.4, 1.6, 1.8, 2,	  2.2, 2.5, 2.8,
				       3.2, 3.6, 4,   4.5, 5,	5.6, 6.3, 7,   8,   9};

	for (int decade = (int)floor(log10(range->lo)); pow(10, decade) < range->hi; decade++)
		for (size_t i = 0; i < ARRAY_SIZE(steps); i++)
			add_inner(a, range, steps[i] * pow(10, decade));
}

static void add_linear(struct axis *a, const struct axis_range *range)
{
	const double least = (range->hi - range->lo) / LINEAR_STEPS_MAX * (1 - EPSILON);
	const double decade = pow(10, floor(log10(least)));
	const double step = decade * (least <= 2 * decade ? 2 : least <= 5 * decade ? 5 : 10);

	for (int i = 1; i <= LINEAR_STEPS_MAX; i++)
		add_inner(a, range, (floor(range->lo / step) + i) * step);
}

int axis__parse(const char *text, struct axis *ret, struct error *err)
{
	const size_t name_len = strcspn(text, "=");
	const char *dots = strstr(text + name_len, "..");
	_cleanup_free_ char *lo = NULL;
	struct axis_range range = {0};
	struct axis a = {0};
	int r;

	if (!name_len || name_len >= sizeof(a.name) || !dots)
		return err__set(err, -EINVAL, "expected NAME=LO..HI, as in delay=1ms..1s");
	lo = xstrndup(text + name_len + 1, (size_t)(dots - text) - name_len - 1);
	r = parse_range(lo, dots + 2, &range, err);
	if (r)
		return r;
	memcpy(a.name, text, name_len);
	a.logarithmic = range.lo > 0 && range.hi / range.lo >= LOGARITHMIC_FROM * (1 - EPSILON);
	add(&a, &range, range.lo);
	(a.logarithmic ? add_logarithmic : add_linear)(&a, &range);
	add(&a, &range, range.hi);
	if (a.n < 2)
		return err__set(err, -EINVAL, "expected a first value below the second");
	*ret = a;
	return 0;
}

char *axes__describe(const struct axis *axes, size_t n, struct grid_point p)
{
	struct text t = {0};

	for (size_t i = 0; i < n; i++)
		text__add(&t, "%s%s=%s", i ? " " : "", axes[i].name, axes[i].v[p.at[i]].text);
	return text__take(&t);
}
