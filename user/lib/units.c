// SPDX-License-Identifier: GPL-2.0-only
#include "lib/units.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <math.h>
#include <string.h>
#include <strings.h>

/* A decimal number as written: digits / 10^scale, exact. */
struct decimal {
	unsigned __int128 digits;
	unsigned int scale;
};

/* Further fraction digits are below the resolution of every unit, and are ignored. */
#define SCALE_MAX 18

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static const char *skip_whitespace(const char *s)
{
	while (*s == ' ' || *s == '\t')
		s++;
	return s;
}

/* Is only whitespace left at @s? */
static bool at_end(const char *s)
{
	return *skip_whitespace(s) == '\0';
}

/*
 * Digits with an optional fraction, at least one digit on each side of the point; no sign, no
 * exponent, no hex. Advances *@s past them.
 */
static int scan_decimal(const char **s, struct decimal *ret)
{
	struct decimal d = {0};
	const char *p = skip_whitespace(*s);
	bool overflow = false;

	if (!is_digit(*p))
		return -EINVAL;
	for (; is_digit(*p); p++) {
		d.digits = d.digits * 10 + (unsigned int)(*p - '0');
		overflow |= d.digits > UINT64_MAX;
		if (overflow)
			d.digits = 0;
	}
	/* Two dots separate the bounds of a range. */
	if (*p == '.' && p[1] != '.') {
		if (!is_digit(*++p))
			return -EINVAL;
		for (; is_digit(*p); p++) {
			if (d.scale >= SCALE_MAX)
				continue;
			d.digits = d.digits * 10 + (unsigned int)(*p - '0');
			d.scale++;
		}
	}
	*s = p;
	if (overflow)
		return -ERANGE;
	*ret = d;
	return 0;
}

static double decimal_double(const struct decimal *d)
{
	double x = (double)d->digits;

	for (unsigned int i = 0; i < d->scale; i++)
		x /= 10;
	return x;
}

static const struct {
	const char *name;
	int64_t ns;
} duration_units[] = {
	/* A unit must come before those that are a prefix of it: "ms" before "m". */
	{"ns", 1},	 {"us", NS_PER_US},    {"ms", NS_PER_MS},
	{"s", NS_PER_S}, {"m", 60 * NS_PER_S}, {"h", 3600 * NS_PER_S},
};

/* Parse a unit at *@s and advance past it. Returns 0 if there is none. */
static int64_t scan_time_unit(const char **s)
{
	for (size_t i = 0; i < ARRAY_SIZE(duration_units); i++) {
		size_t len = strlen(duration_units[i].name);

		if (strncmp(*s, duration_units[i].name, len))
			continue;
		*s += len;
		return duration_units[i].ns;
	}
	return 0;
}

/* One duration at *@s, up to the end of its unit; rounded to the nanosecond. */
static int scan_duration(const char **s, int64_t *ret)
{
	struct decimal d;
	unsigned __int128 ns, divisor = 1;
	const char *p = *s;
	int r = scan_decimal(&p, &d);
	int64_t unit = r == -EINVAL ? 0 : scan_time_unit(&p);

	if (r)
		return unit ? r : -EINVAL;
	if (!unit && d.digits)
		return -EINVAL;
	for (unsigned int i = 0; i < d.scale; i++)
		divisor *= 10;
	/* Scale the integer part first, because the digits times an hour may exceed 128 bits. */
	ns = d.digits / divisor;
	if (unit && ns > (unsigned __int128)INT64_MAX / (unsigned __int128)unit)
		return -ERANGE;
	ns = ns * (unsigned __int128)unit +
	     ((d.digits % divisor) * (unsigned __int128)unit + divisor / 2) / divisor;
	if (ns > INT64_MAX)
		return -ERANGE;
	*s = p;
	*ret = (int64_t)ns;
	return 0;
}

int units__duration(const char *s, int64_t *ret_ns)
{
	int64_t ns;
	int r = scan_duration(&s, &ns);

	if (r)
		return r;
	if (!at_end(s))
		return -EINVAL;
	*ret_ns = ns;
	return 0;
}

/* Like scan_time_unit(), but also accepts Go's "µs", with the micro sign or the Greek letter. */
static int64_t scan_go_unit(const char **s)
{
	if (strncmp(*s, "\xc2\xb5s", 3) != 0 && strncmp(*s, "\xce\xbcs", 3) != 0)
		return scan_time_unit(s);
	*s += 3;
	return NS_PER_US;
}

int units__go_duration(const char *s, int64_t *ret_ns)
{
	unsigned __int128 sum = 0;
	bool negative = *s == '-';

	if (*s == '-' || *s == '+')
		s++;
	if (!strcmp(s, "0")) {
		*ret_ns = 0;
		return 0;
	}
	if (!*s)
		return -EINVAL;
	while (*s) {
		unsigned __int128 divisor = 1;
		struct decimal d;
		int64_t unit;
		int r = is_digit(*s) ? scan_decimal(&s, &d) : -EINVAL;

		unit = r == -EINVAL ? 0 : scan_go_unit(&s);
		if (!unit)
			return -EINVAL;
		if (r)
			return r;
		for (unsigned int i = 0; i < d.scale; i++)
			divisor *= 10;
		sum += d.digits * (unsigned __int128)unit / divisor;
		if (sum > INT64_MAX)
			return -ERANGE;
	}
	if (negative && sum)
		return -ERANGE;
	*ret_ns = (int64_t)sum;
	return 0;
}

int units__duration_range(const char *s, int64_t *ret_lo, int64_t *ret_hi)
{
	int64_t lo, hi;
	int r = scan_duration(&s, &lo);

	if (r)
		return r;
	s = skip_whitespace(s);
	hi = lo;
	if (!strncmp(s, "..", 2)) {
		s += 2;
		r = scan_duration(&s, &hi);
		if (r)
			return r;
	}
	if (!at_end(s) || lo > hi)
		return -EINVAL;
	*ret_lo = lo;
	*ret_hi = hi;
	return 0;
}

/* A unit suffix. The number before it is multiplied by @times and divided by @per. */
struct unit_scale {
	const char *name;
	double times, per;
};

/* Parse @s as a number followed by one of the @n @scales. @compare is strncmp or strncasecmp. */
static int scan_scaled(const char *s, const struct unit_scale *scales, size_t n,
		       int (*compare)(const char *, const char *, size_t), double *ret)
{
	struct decimal d;
	int r = scan_decimal(&s, &d);
	size_t len = strcspn(s, " \t");

	if (r == -EINVAL || !at_end(s + len))
		return -EINVAL;
	for (; n; n--, scales++) {
		if (strlen(scales->name) != len || compare(s, scales->name, len) != 0)
			continue;
		if (!r)
			*ret = decimal_double(&d) * scales->times / scales->per;
		return r;
	}
	return -EINVAL;
}

int units__number(const char *s, double *ret)
{
	return scan_scaled(s, &(struct unit_scale){"", 1, 1}, 1, strncmp, ret);
}

bool units__unsigned(const char *s, uint64_t max, uint64_t *ret)
{
	uint64_t v = 0;

	if (!*s)
		return false;
	for (; *s; s++) {
		if (!is_digit(*s))
			return false;
		v = v * 10 + (uint64_t)(*s - '0');
		if (v > max)
			return false;
	}
	*ret = v;
	return true;
}

int units__probability(const char *s, double *ret)
{
	static const struct unit_scale scales[] = {{"", 1, 1}, {"%", 1, 100}};
	double x;
	int r = scan_scaled(s, scales, ARRAY_SIZE(scales), strncmp, &x);

	if (r)
		return r;
	if (x > 1)
		return -ERANGE;
	*ret = x;
	return 0;
}

int units__rate(const char *s, double *ret_per_s)
{
	static const struct unit_scale scales[] = {
		{"", 1, 1}, {"/s", 1, 1}, {"/m", 1, 60}, {"/h", 1, 3600}};
	double x;
	int r = scan_scaled(s, scales, ARRAY_SIZE(scales), strncmp, &x);

	if (r)
		return r;
	if (x == 0)
		return -ERANGE;
	*ret_per_s = x;
	return 0;
}

int units__bandwidth(const char *s, double *ret_bytes_per_s)
{
	static const struct unit_scale scales[] = {
		{"bit", 1, 8},	      {"kbit", 1e3, 8},	    {"mbit", 1e6, 8},
		{"gbit", 1e9, 8},     {"tbit", 1e12, 8},    {"kibit", 0x1p10, 8},
		{"mibit", 0x1p20, 8}, {"gibit", 0x1p30, 8}, {"tibit", 0x1p40, 8},
		{"bps", 1, 1},	      {"kbps", 1e3, 1},	    {"mbps", 1e6, 1},
		{"gbps", 1e9, 1},     {"tbps", 1e12, 1},    {"kibps", 0x1p10, 1},
		{"mibps", 0x1p20, 1}, {"gibps", 0x1p30, 1}, {"tibps", 0x1p40, 1},
	};
	double x;
	int r = scan_scaled(s, scales, ARRAY_SIZE(scales), strncasecmp, &x);

	if (r)
		return r;
	if (x == 0)
		return -ERANGE;
	*ret_bytes_per_s = x;
	return 0;
}

int units__size(const char *s, uint64_t *ret_bytes)
{
	static const struct unit_scale scales[] = {
		{"", 1, 1},	     {"b", 1, 1},	  {"kb", 0x1p10, 1},   {"mb", 0x1p20, 1},
		{"gb", 0x1p30, 1},   {"kib", 0x1p10, 1},  {"mib", 0x1p20, 1},  {"gib", 0x1p30, 1},
		{"kbit", 0x1p10, 8}, {"mbit", 0x1p20, 8}, {"gbit", 0x1p30, 8},
	};
	double x;
	int r = scan_scaled(s, scales, ARRAY_SIZE(scales), strncasecmp, &x);

	if (r)
		return r;
	if (x + 0.5 >= 0x1p53)
		return -ERANGE;
	*ret_bytes = (uint64_t)(x + 0.5);
	return 0;
}

/* Prints at most four significant digits, but all digits of the integer part. */
static const char *format(double x, const char *unit, char *buf, size_t size)
{
	snprintf(buf, size, fabs(x) >= 9999.5 ? "%.0f%s" : "%.4g%s", x, unit);
	return buf;
}

const char *units__format_bandwidth(double bytes_per_s, char *buf, size_t size)
{
	static const char *const names[] = {" bit/s", " kbit/s", " Mbit/s", " Gbit/s", " Tbit/s"};
	double x = bytes_per_s * 8;
	size_t i = 0;

	for (; i < 4 && x >= 999.95; i++)
		x /= 1000;
	return format(x, names[i], buf, size);
}

const char *units__format_size(uint64_t bytes, char *buf, size_t size)
{
	static const char *const names[] = {" B", " KiB", " MiB", " GiB"};
	double x = (double)bytes;
	size_t i = 0;

	/* Packet sizes read better in bytes: 1500 B, not 1.465 KiB. */
	for (; i < 3 && x >= 1024 && (i || bytes >= 10000 || bytes % 1024 == 0); i++)
		x /= 1024;
	return format(x, names[i], buf, size);
}

/* Use minutes and hours only for a whole number of them, or for ten and more. */
static bool unit_fits(uint64_t ns, uint64_t unit)
{
	if (unit <= (uint64_t)NS_PER_S)
		return ns >= unit;
	return ns >= 10 * unit || (ns >= unit && ns % unit == 0);
}

const char *units__format_duration(int64_t ns, char *buf, size_t size)
{
	/* -INT64_MIN does not fit into int64_t */
	uint64_t abs = ns < 0 ? -(uint64_t)ns : (uint64_t)ns;
	size_t i = ARRAY_SIZE(duration_units);
	double x;

	if (!ns)
		return format(0, "s", buf, size);
	do {
		i--;
	} while (i && !unit_fits(abs, (uint64_t)duration_units[i].ns));
	x = (double)abs / (double)duration_units[i].ns;
	/* 999.96us rounds to 1000us, which is 1ms */
	if (i < 3 && x >= 999.95) {
		x /= 1000;
		i++;
	}
	return format(ns < 0 ? -x : x, duration_units[i].name, buf, size);
}
