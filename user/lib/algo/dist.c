// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/dist.h"

#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/file.h"

#include <ctype.h>
#include <math.h>
#include <string.h>
#include <sys/stat.h>

#define VALUE_MAX ((double)INT16_MAX / DIST_UNIT)
#define VALUE_MIN ((double)INT16_MIN / DIST_UNIT)

enum {
	PHI_LEN_MAX = 65536,
	WEIGHT_BITS = 16,
};

/* P(Z <= z). erfc() keeps its relative precision in the lower tail, 1 - Phi(-z) does not. */
static double phi(double z)
{
	return 0.5 * erfc(-z * M_SQRT1_2);
}

/* Abramowitz, Stegun: Handbook of Mathematical Functions, 26.2.23. @p <= 0.5, error < 4.5e-4. */
static double normal_quantile_approx(double p)
{
	double t = sqrt(-2 * log(p));
	double numerator = 2.515517 + t * (0.802853 + t * 0.010328);
	double denominator = 1 + t * (1.432788 + t * (0.189269 + t * 0.001308));

	return numerator / denominator - t;
}

double dist__normal_quantile(double p)
{
	double z, step;

	if (p > 0.5)
		return -dist__normal_quantile(1 - p);
	z = normal_quantile_approx(p);
	/*
	 * One step of Halley's method turns an error e into (z^2 / 12 + 1/6) e^3, so 4.5e-4 becomes
	 * 1.4e-10 at z = -4.
	 */
	step = (phi(z) - p) * sqrt(2 * M_PI) * exp(0.5 * z * z);
	return z - step / (1 + 0.5 * z * step);
}

static double clamp(double x)
{
	return fmin(fmax(x, VALUE_MIN), VALUE_MAX);
}

/* The quantile at (i + 0.5) / n. The upper half mirrors the lower: the table is symmetric. */
static double normal_at(size_t i, size_t n)
{
	if (i >= n - i)
		return -normal_at(n - 1 - i, n);
	return dist__normal_quantile(((double)i + 0.5) / (double)n);
}

static double pareto_at(size_t i, size_t n)
{
	double tail = ((double)(n - i) - 0.5) / (double)n;

	return clamp((1 / cbrt(tail) - 1.5) * 4 / 3);
}

static double quantile_at(enum dist_kind kind, size_t i, size_t n)
{
	switch (kind) {
	case DIST_NORMAL:
		return normal_at(i, n);
	case DIST_PARETO:
		return pareto_at(i, n);
	case DIST_PARETONORMAL:
		return 0.75 * pareto_at(i, n) + 0.25 * normal_at(i, n);
	}
	return NAN;
}

int dist__build(enum dist_kind kind, int16_t *table, size_t n)
{
	if (n < DIST_LEN_MIN || n > DIST_LEN_MAX || (unsigned int)kind > DIST_PARETONORMAL)
		return -EINVAL;
	for (size_t i = 0; i < n; i++)
		table[i] = (int16_t)lrint(clamp(quantile_at(kind, i, n)) * DIST_UNIT);
	return 0;
}

int dist__phi(uint32_t *table, size_t n)
{
	if (n < DIST_LEN_MIN || n > PHI_LEN_MAX)
		return -EINVAL;
	for (size_t i = 0; i < n; i++)
		table[i] = (uint32_t)ldexp(phi(((double)i + 0.5) * 8 / (double)n - 4), 32);
	return 0;
}

/* --- .dist files ------------------------------------------------------------------------------ */

/* Prefix the message with "name:line:column" of @at. */
static void prefix_position(struct error *err, const char *name, const char *text, const char *at)
{
	const char *line = text;
	int n = 1;

	for (const char *s = text; s < at; s++)
		if (*s == '\n') {
			line = s + 1;
			n++;
		}
	err__prefix(err, "%.512s:%d:%td", name, n, at - line + 1);
}

/* Parse the token from @at to @end. The error message quotes the token, or its first byte. */
static int read_number(const char *at, const char *end, int16_t *ret, struct error *err)
{
	char *after, found[48];
	long value = strtol(at, &after, 10);
	int shown = 0;

	if (after == end && value >= INT16_MIN && value <= INT16_MAX) {
		*ret = (int16_t)value;
		return 0;
	}
	while (at + shown < end && shown < 24 && isgraph((unsigned char)at[shown]))
		shown++;
	if (shown)
		snprintf(found, sizeof(found), "`%.*s`%s", shown, at,
			 at + shown < end ? "..." : "");
	else
		snprintf(found, sizeof(found), "byte 0x%02x", (unsigned char)*at);
	return err__set(err, after == end ? -ERANGE : -EINVAL,
			"found %s; expected a whole number from %d to %d", found, INT16_MIN,
			INT16_MAX);
}

ORDER_VALUES(compare, int16_t);

int dist__parse(const char *name, const char *text, size_t len, int16_t **ret, size_t *ret_n,
		struct error *err)
{
	_cleanup_free_ int16_t *table = xcalloc(DIST_LEN_MAX, sizeof(*table));
	const char *at = text, *end = text + len, *after;
	size_t n = 0;
	int r;

	for (; at < end; at = after) {
		after = at + 1;
		if (isspace((unsigned char)*at))
			continue;
		if (*at == '#') {
			after = memchr(at, '\n', (size_t)(end - at)) ?: end;
			continue;
		}
		while (after < end && !isspace((unsigned char)*after) && *after != '#')
			after++;
		r = n < DIST_LEN_MAX ? read_number(at, after, &table[n++], err)
				     : err__set(err, -ERANGE,
						"more than %d numbers; expected at most that many",
						DIST_LEN_MAX);
		if (r) {
			prefix_position(err, name, text, at);
			return r;
		}
	}
	if (!n) {
		r = err__set(err, -EINVAL, "found no number; expected 1 to %d of them",
			     DIST_LEN_MAX);
		prefix_position(err, name, text, at);
		return r;
	}
	qsort(table, n, sizeof(*table), compare);
	*ret = TAKE_PTR(table);
	*ret_n = n;
	return 0;
}

int dist__load(const char *path, int16_t **ret, size_t *ret_n, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	struct stat st;
	size_t len;
	int r;

	/* If stat() fails, so does the read, with the same error. */
	if (!stat(path, &st) && !S_ISREG(st.st_mode))
		return err__set(err, S_ISDIR(st.st_mode) ? -EISDIR : -EINVAL,
				"%.512s: found a %s; expected a file, a distribution table", path,
				S_ISDIR(st.st_mode) ? "directory" : "device, pipe or socket");
	r = file__read(path, DIST_FILE_MAX, &text, &len);
	if (r == -EFBIG)
		return err__set(err, r,
				"%.512s: found more than %d bytes; expected at most that many",
				path, DIST_FILE_MAX);
	if (r)
		return err__set(err, r, "%.512s: %s; expected a distribution table", path,
				strerror(-r));
	return dist__parse(path, text, len, ret, ret_n, err);
}

/* --- correlation ------------------------------------------------------------------------------ */

int dist__weights(double rho, uint32_t *ret_correlation, uint32_t *ret_innovation)
{
	double one = 1 << WEIGHT_BITS, c;

	if (!(rho >= 0 && rho < 1))
		return -EINVAL;
	c = fmin(rint(rho * one), one - 1);
	*ret_correlation = (uint32_t)c;
	*ret_innovation = (uint32_t)lrint(sqrt(one * one - c * c));
	return 0;
}
