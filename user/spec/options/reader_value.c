// SPDX-License-Identifier: GPL-2.0-only
/* reader_value.c: reads single values. */
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "lib/units.h"

#include <ctype.h>
#include <string.h>

/* The text of @n; NULL: it is a list or a mapping. */
static const char *text_of(const struct yaml_node *n)
{
	return n->kind == YAML_SCALAR ? n->text : NULL;
}

bool reader__refuse(struct reader *r, const struct yaml_node *n, const char *fmt, ...)
{
	_cleanup_free_ char *why = NULL;
	char found[FOUND_SIZE];
	va_list ap;

	va_start(ap, fmt);
	why = xvasprintf(fmt, ap);
	va_end(ap);
	reader__error(r, n->pos, "%s %s", reader__found(n, found), why);
	return false;
}

bool reader__expected(struct reader *r, const struct yaml_node *n, const char *what)
{
	char found[FOUND_SIZE];

	reader__error(r, n->pos, "found %s; expected %s", reader__found(n, found), what);
	return false;
}

bool reader__string(struct reader *r, const struct yaml_node *n, const char *what, char **ret)
{
	if (!yaml__is_string(n))
		return reader__expected(r, n, what);
	if (!*n->text) {
		reader__error(r, n->pos, "empty text; expected %s", what);
		return false;
	}
	free(*ret);
	*ret = xstrdup(n->text);
	return true;
}

bool reader__bool(struct reader *r, const struct yaml_node *n, bool *ret)
{
	const bool is_true = text_of(n) && !strcmp(n->text, "true");

	if (!n->plain || !text_of(n) || (!is_true && strcmp(n->text, "false") != 0))
		return reader__refuse(r, n, "is not a valid truth value; expected true or false");
	*ret = is_true;
	return true;
}

bool reader__u64(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		 uint64_t *ret)
{
	const char *s = text_of(n) ?: "";
	uint64_t x;
	char *end;

	errno = 0;
	x = strtoull(s, &end, 10);
	if (!isdigit((unsigned char)*s) || *end)
		return reader__refuse(r, n, "is not a valid whole number; expected %llu to %llu",
				      (unsigned long long)lo, (unsigned long long)hi);
	if (errno || x < lo || x > hi)
		return reader__refuse(r, n, "is out of range; expected %llu to %llu",
				      (unsigned long long)lo, (unsigned long long)hi);
	*ret = x;
	return true;
}

/* --- time ------------------------------------------------------------------------------------- */

static bool out_of_time(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi)
{
	char a[32], b[32];

	return reader__refuse(r, n, "is out of range; expected %s to %s",
			      units__format_duration(lo, a, sizeof(a)),
			      units__format_duration(hi, b, sizeof(b)));
}

static bool in_range(struct reader *r, const struct yaml_node *n, int64_t ns, int64_t lo,
		     int64_t hi)
{
	if (lo == 1 && ns < lo)
		return reader__refuse(r, n, "is not a valid time span; expected more than 0");
	return (ns >= lo && ns <= hi) || out_of_time(r, n, lo, hi);
}

static bool bad_duration(struct reader *r, const struct yaml_node *n, int why, const char *expected)
{
	if (why == -ERANGE)
		return reader__refuse(r, n, "is too long; expected at most 292 years");
	if (text_of(n) && *n->text == '-')
		expected = "one that is not negative";
	return reader__refuse(r, n, "is not a valid duration; expected %s", expected);
}

bool reader__duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
		      int64_t *ret)
{
	int64_t ns;
	int err = text_of(n) ? units__duration(n->text, &ns) : -EINVAL;

	if (err)
		return bad_duration(r, n, err, "a number with ns us ms s m h, as in 100ms");
	if (!in_range(r, n, ns, lo, hi))
		return false;
	*ret = ns;
	return true;
}

bool reader__duration_range(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
			    int64_t *ret_lo, int64_t *ret_hi)
{
	int64_t from, to;
	int err = text_of(n) ? units__duration_range(n->text, &from, &to) : -EINVAL;

	if (err)
		return bad_duration(r, n, err, "one or two in ascending order, as in 0.5s..2s");
	if (!in_range(r, n, from, lo, hi) || !in_range(r, n, to, lo, hi))
		return false;
	*ret_lo = from;
	*ret_hi = to;
	return true;
}

/* --- other quantities ------------------------------------------------------------------------- */

bool reader__fraction(struct reader *r, const struct yaml_node *n, double *ret)
{
	double x = 0;
	int err = text_of(n) ? units__probability(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__refuse(r, n,
				      "is not a valid fraction; expected one as in 1%% or 0.01");
	if (err || x >= 1)
		return reader__refuse(r, n,
				      "is out of range; expected 0%% up to, not including, 100%%");
	*ret = x;
	return true;
}

bool reader__rate(struct reader *r, const struct yaml_node *n, int64_t hi, double *ret)
{
	double x = 0;
	int err = text_of(n) ? units__rate(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__refuse(
			r, n, "is not a valid rate; expected a number with /s /m /h, as in 100/s");
	if (err || x > (double)hi)
		return reader__refuse(r, n,
				      "is out of range; expected more than 0 and at most %lld/s",
				      (long long)hi);
	*ret = x;
	return true;
}

bool reader__size(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		  uint64_t *ret)
{
	char a[32], b[32];
	uint64_t x = 0;
	int err = text_of(n) ? units__size(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__refuse(
			r, n, "is not a valid size; expected bytes with b kb mb gb, as in 16kb");
	if (err || x < lo || x > hi)
		return reader__refuse(r, n, "is out of range; expected %s to %s",
				      units__format_size(lo, a, sizeof(a)),
				      units__format_size(hi, b, sizeof(b)));
	*ret = x;
	return true;
}

int reader__word(struct reader *r, const struct yaml_node *n, const char *what,
		 const char *const *words, size_t n_words)
{
	char hint[HINT_SIZE] = "", list[160];
	struct text t = text__in(list, sizeof(list));

	for (size_t i = 0; text_of(n) && i < n_words; i++)
		if (!strcmp(n->text, words[i]))
			return (int)i;
	for (size_t i = 0; i < n_words; i++)
		text__add(&t, "%s%s", !i ? "" : i + 1 < n_words ? ", " : " or ", words[i]);
	if (text_of(n))
		reader__hint(r, n->text, words, n_words, hint);
	reader__refuse(r, n, "is not a valid %s; expected %s%s", what, list, hint);
	return -1;
}

/* --- ramps ------------------------------------------------------------------------------------ */

/* Bytes a second: faster than any device, and still exact as a double. */
#define BANDWIDTH_MAX (1000e12 / 8)

static int one_value(const char *s, enum option_type type, double *ret)
{
	uint64_t bytes = 0;
	int64_t ns = 0;
	int err;

	switch (type) {
	case OPTION_PROBABILITY:
	case OPTION_RATIO:
		return units__probability(s, ret);
	case OPTION_DURATION_RAMP:
		err = units__duration(s, &ns);
		*ret = (double)ns;
		return err;
	case OPTION_BANDWIDTH:
		/* Mbps means bits to people, but bytes in tc: refuse it, and name both. */
		return strpbrk(s, "KMGT") && strstr(s, "bps") ? -EINVAL : units__bandwidth(s, ret);
	case OPTION_SIZE:
		err = units__size(s, &bytes);
		*ret = (double)bytes;
		return err;
	default:
		return units__number(s, ret);
	}
}

/* @s, or both sides of its "..". */
static int scan_ramp(const char *s, enum option_type type, struct ramp *ret)
{
	const char *dots = strstr(s, "..");
	_cleanup_free_ char *first = xstrndup(s, dots ? (size_t)(dots - s) : strlen(s));

	return one_value(first, type, &ret->from) ?: one_value(dots ? dots + 2 : s, type, &ret->to);
}

static bool fits(const struct ramp *m, const struct option_def *o)
{
	double lo = m->from < m->to ? m->from : m->to, hi = m->from < m->to ? m->to : m->from;

	switch (o->type) {
	case OPTION_PROBABILITY:
		return hi > 0;
	case OPTION_RATIO:
		return true;
	case OPTION_BANDWIDTH:
		return hi <= BANDWIDTH_MAX;
	default:
		return lo >= (double)o->lo && hi <= (double)o->hi;
	}
}

/* What is expected of each type that may be a ramp. */
static const struct {
	const char *name, *example;
	const char *range; /* NULL: the bounds of the option */
} ramps[] = {
	[OPTION_PROBABILITY] = {"probability", "one as in 1% or 0.01, or 1%..5% in a ramp",
				"more than 0% and at most 100%"},
	[OPTION_RATIO] = {"probability", "one as in 1% or 0.01, or 1%..5% in a ramp", "0% to 100%"},
	[OPTION_DURATION_RAMP] =
		{"duration", "a number with ns us ms s m h, as in 100ms, or 0ms..100ms in a ramp"},
	[OPTION_BANDWIDTH] =
		{"bandwidth",
		 "a number with bit kbit mbit gbit tbit (bits a second) or bps kbps mbps gbps tbps (bytes a second), as in 10mbit, or 10mbit..1mbit in a ramp",
		 "more than 0 (a rate of 0 is a partition) and at most 1000 tbit"},
	[OPTION_SIZE] = {"size", "a number of bytes, as in 1400 or 16kb"},
	[OPTION_NUMBER] = {"number", "one as in 5 or 2.5"},
};

bool reader__ramp(struct reader *r, const struct yaml_node *n, const struct option_def *o,
		  struct ramp *ret)
{
	struct ramp m = {0};
	int err = text_of(n) ? scan_ramp(n->text, o->type, &m) : -EINVAL;

	if (err == -EINVAL)
		return reader__refuse(r, n, "is not a valid %s; expected %s", ramps[o->type].name,
				      ramps[o->type].example);
	if (!err && fits(&m, o)) {
		if (m.from != m.to && !r->has_ramp) {
			r->has_ramp = true;
			r->ramp_pos = n->pos;
		}
		*ret = m;
		return true;
	}
	if (ramps[o->type].range)
		return reader__refuse(r, n, "is out of range; expected %s", ramps[o->type].range);
	if (o->type == OPTION_DURATION_RAMP)
		return out_of_time(r, n, o->lo, o->hi);
	return reader__refuse(r, n, "is out of range; expected %lld to %lld", (long long)o->lo,
			      (long long)o->hi);
}
