// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/schedule/cron.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>

#define DAY_S 86400
/* The longest gap between two times is 8 years: 29 February 2096 to 29 February 2104. */
#define SEARCH_DAYS (9 * 366)
/* The year 10000: later times are rejected. */
#define LAST_S 253402300800LL
#define EVERY_MAX_S (10LL * 365 * DAY_S)

static const char *const month_names[] = {"jan", "feb", "mar", "apr", "may", "jun",
					  "jul", "aug", "sep", "oct", "nov", "dec"};
static const char *const weekday_names[] = {"sun", "mon", "tue", "wed", "thu", "fri", "sat"};

static const struct cron_field {
	const char *what;
	unsigned int lo, hi;
	const char *const *names; /* of lo, lo + 1 ... */
	size_t n_names;
} fields[CRON_FIELDS] = {
	{"a second", 0, 59, NULL, 0},
	{"a minute", 0, 59, NULL, 0},
	{"an hour", 0, 23, NULL, 0},
	{"a day of the month", 1, 31, NULL, 0},
	{"a month", 1, 12, month_names, ARRAY_SIZE(month_names)},
	{"a day of the week", 0, 6, weekday_names, ARRAY_SIZE(weekday_names)},
};

struct cron_parser {
	const char *whole, *at;
	struct error *err;
};

static int syntax_error(const struct cron_parser *t, const char *at, const char *expected)
{
	size_t n = strcspn(at, " \t,");

	if (!*at)
		return err__set(t->err, -EINVAL, "column %zu: unexpected end; expected %s",
				(size_t)(at - t->whole) + 1, expected);
	return err__set(t->err, -EINVAL, "column %zu: `%.*s`; expected %s",
			(size_t)(at - t->whole) + 1, n ? n > 32 ? 32 : (int)n : 1, at, expected);
}

static int range_error(const struct cron_parser *t, const char *at, const struct cron_field *f)
{
	char expected[96];

	snprintf(expected, sizeof(expected), "%s, %u to %u%s%s%s%s", f->what, f->lo, f->hi,
		 f->n_names ? " or " : "", f->n_names ? f->names[0] : "", f->n_names ? " to " : "",
		 f->n_names ? f->names[f->n_names - 1] : "");
	return syntax_error(t, at, expected);
}

/* Parse a number of at most six digits at @t->at. Returns -1 if there is none. */
static long read_number(struct cron_parser *t)
{
	long v = 0;
	int digits = 0;

	for (; isdigit((unsigned char)*t->at); t->at++)
		if (++digits <= 6)
			v = v * 10 + (*t->at - '0');
	return digits && digits <= 6 ? v : -1;
}

static int read_value(struct cron_parser *t, const struct cron_field *f, unsigned int *ret)
{
	const char *start = t->at;
	long v = -1;

	if (isdigit((unsigned char)*start)) {
		v = read_number(t);
	} else {
		while (isalpha((unsigned char)*t->at))
			t->at++;
		for (size_t i = 0; i < f->n_names; i++)
			if ((size_t)(t->at - start) == strlen(f->names[i]) &&
			    !strncasecmp(start, f->names[i], strlen(f->names[i])))
				v = (long)(f->lo + i);
	}
	if (v < (long)f->lo || v > (long)f->hi)
		return range_error(t, start, f);
	*ret = (unsigned int)v;
	return 0;
}

/* One item of a list: `*`, `?`, A, A-B, each with an optional /STEP; A/STEP is A-last/STEP. */
static int read_item(struct cron_parser *t, const struct cron_field *f, uint64_t *bits, bool *any)
{
	unsigned int lo = f->lo, hi = f->hi;
	const char *start = t->at;
	bool star = *start == '*' || *start == '?', range = star;
	long step = 1;
	int r;

	if (star) {
		t->at++;
	} else {
		r = read_value(t, f, &lo);
		if (r)
			return r;
	}
	if (!star && *t->at == '-') {
		t->at++;
		range = true;
		r = read_value(t, f, &hi);
		if (r)
			return r;
		if (hi < lo)
			return syntax_error(t, start, "an ascending range");
	}
	if (*t->at == '/') {
		const char *at = ++t->at;

		step = read_number(t);
		if (step < 1)
			return syntax_error(t, at, "a step, 1 or more");
	} else if (!range) {
		hi = lo;
	}
	if (*t->at && *t->at != ',' && !isblank((unsigned char)*t->at))
		return syntax_error(t, t->at, "`,`, `-`, `/` or the next field");
	for (unsigned int v = lo; v <= hi; v += (unsigned int)step)
		*bits |= 1ULL << v;
	*any |= star && step == 1;
	return 0;
}

static int read_field(struct cron_parser *t, const struct cron_field *f, uint64_t *bits, bool *any)
{
	*bits = 0;
	*any = false;
	while (isblank((unsigned char)*t->at))
		t->at++;
	for (;;) {
		int r = read_item(t, f, bits, any);

		if (r || *t->at != ',')
			return r;
		t->at++;
	}
}

static size_t count_fields(const char *s)
{
	size_t n = 0;

	for (; *(s += strspn(s, " \t")); s += strcspn(s, " \t"))
		n++;
	return n;
}

static int read_fields(struct cron_parser *t, struct cron *c)
{
	bool any[CRON_FIELDS];

	/* The seconds field is optional. */
	c->at[CRON_SECOND] = 1;
	for (size_t i = count_fields(t->at) != CRON_FIELDS; i < CRON_FIELDS; i++) {
		int r = read_field(t, &fields[i], &c->at[i], &any[i]);

		if (r)
			return r;
	}
	while (isblank((unsigned char)*t->at))
		t->at++;
	if (*t->at)
		return syntax_error(
			t, t->at,
			"five fields: minute, hour, day of the month, month, day of the week; or six, with a second first");
	c->any_day = any[CRON_DAY];
	c->any_weekday = any[CRON_WEEKDAY];
	return 0;
}

/* Macros such as @hourly expand to fields; @every is an interval. */
static int read_macro(struct cron_parser *t, struct cron *c)
{
	static const struct {
		const char *name, *fields;
	} macros[] = {
		{"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"},
		{"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},    {"@midnight", "0 0 * * *"},
		{"@hourly", "0 * * * *"},
	};
	static const char every[] = "@every ";
	int64_t ns = 0;

	for (size_t i = 0; i < ARRAY_SIZE(macros); i++) {
		struct cron_parser of = {macros[i].fields, macros[i].fields, t->err};

		if (!strcmp(t->at, macros[i].name))
			return read_fields(&of, c);
	}
	if (strncmp(t->at, every, strlen(every)) != 0)
		return syntax_error(t, t->at,
				    "@every TIME, @hourly, @daily, @weekly, @monthly or @yearly");
	t->at += strlen(every);
	if (units__go_duration(t->at, &ns) || ns < NS_PER_S || ns / NS_PER_S > EVERY_MAX_S)
		return syntax_error(t, t->at, "a time from 1s to ten years, as in @every 1h30m");
	/* Round down to whole seconds, the resolution of the fields. */
	c->every_s = ns / NS_PER_S;
	return 0;
}

#define ZONES "/usr/share/zoneinfo/"

static bool is_zone(const char *name)
{
	char path[128];
	struct stat st;

	snprintf(path, sizeof(path), ZONES "%s", name);
	return isalpha((unsigned char)*name) && !strstr(name, "..") && !stat(path, &st) &&
	       S_ISREG(st.st_mode);
}

/* Parse the optional prefix TZ=ZONE or CRON_TZ=ZONE. */
static int read_zone(struct cron_parser *t, struct cron *c)
{
	static const char *const utc[] = {"UTC", "Etc/UTC", "GMT", "Etc/GMT", "Z"};
	const char *zone;
	size_t n;

	if (strncmp(t->at, "TZ=", 3) != 0 && strncmp(t->at, "CRON_TZ=", 8) != 0)
		return 0;
	zone = strchr(t->at, '=') + 1;
	n = strcspn(zone, " \t");
	t->at = zone + n + strspn(zone + n, " \t");
	for (size_t i = 0; i < ARRAY_SIZE(utc); i++)
		if (strlen(utc[i]) == n && !strncasecmp(zone, utc[i], n))
			return 0;
	snprintf(c->zone, sizeof(c->zone), "%.*s", (int)n, zone);
	if (n < sizeof(c->zone) && is_zone(c->zone))
		return 0;
	return syntax_error(t, zone, "a time zone that is in " ZONES ", as Europe/Berlin");
}

int cron__parse(const char *text, struct cron *ret, struct error *err)
{
	struct cron_parser t = {text, text, err};
	struct cron c = {0};
	int r = read_zone(&t, &c);

	if (r)
		return r;
	r = *t.at == '@' ? read_macro(&t, &c) : read_fields(&t, &c);
	if (r)
		return r;
	*ret = c;
	return 0;
}

/* --- the next scheduled time ------------------------------------------------------------------ */

static bool is_day(const struct cron *c, time_t day)
{
	const time_t t = day * DAY_S;
	bool of_month, of_week;
	struct tm tm;

	if (!gmtime_r(&t, &tm))
		return false;
	of_month = c->at[CRON_DAY] >> tm.tm_mday & 1;
	of_week = c->at[CRON_WEEKDAY] >> tm.tm_wday & 1;
	if (!(c->at[CRON_MONTH] >> (tm.tm_mon + 1) & 1))
		return false;
	return c->any_day || c->any_weekday ? of_month && of_week : of_month || of_week;
}

/* The first matching minute of a day from @minute on, or -1. */
static int next_minute(const struct cron *c, int minute)
{
	for (; minute < 24 * 60; minute++)
		if (c->at[CRON_HOUR] >> (minute / 60) & 1 &&
		    c->at[CRON_MINUTE] >> (minute % 60) & 1)
			return minute;
	return -1;
}

/* The first time after @after_s, in local time (no time zone is applied). */
static int64_t next_local(const struct cron *c, int64_t after_s)
{
	const int64_t from_s = after_s < 0 ? 0 : after_s + 1;
	int64_t minute = from_s / 60, day;
	uint64_t left = c->at[CRON_SECOND] >> (from_s % 60);

	if (after_s >= LAST_S)
		return -1;
	minute += !left;
	day = minute / (24 * 60);
	for (int64_t last = day + SEARCH_DAYS, from = minute % (24 * 60); day <= last;
	     day++, from = 0) {
		int found = is_day(c, day) ? next_minute(c, (int)from) : -1;

		if (found < 0)
			continue;
		if (left && day * 24 * 60 + found == from_s / 60)
			return from_s + __builtin_ctzll(left);
		return day * DAY_S + found * 60 + __builtin_ctzll(c->at[CRON_SECOND]);
	}
	return -1;
}

/* The offset of the current time zone from UTC at @at_s, in seconds. */
static int64_t utc_offset_s(int64_t at_s)
{
	const time_t t = at_s;
	struct tm tm;

	return localtime_r(&t, &tm) ? tm.tm_gmtoff : 0;
}

/* Convert local time to Unix time. Returns -1 for a time that a clock change skips. */
static int64_t local_to_unix(int64_t local_s)
{
	const int64_t a = local_s - utc_offset_s(local_s - DAY_S),
		      b = local_s - utc_offset_s(local_s + DAY_S);
	const int64_t first = a < b ? a : b, second = a < b ? b : a;

	if (first + utc_offset_s(first) == local_s)
		return first;
	return second + utc_offset_s(second) == local_s ? second : -1;
}

static int64_t next_in_zone(const struct cron *c, int64_t after_s)
{
	int64_t local = after_s + utc_offset_s(after_s), at;

	do {
		local = next_local(c, local);
		at = local < 0 ? -1 : local_to_unix(local);
	} while (local >= 0 && at <= after_s);
	return at;
}

int64_t cron__next(const struct cron *c, int64_t after_s)
{
	_cleanup_free_ char *previous = NULL;
	const char *old;
	int64_t at;

	if (c->every_s)
		return after_s >= LAST_S ? -1 : after_s + c->every_s;
	if (!*c->zone)
		return next_local(c, after_s);
	old = getenv("TZ");
	previous = old ? xstrdup(old) : NULL;
	setenv("TZ", c->zone, 1);
	tzset();
	at = next_in_zone(c, after_s);
	if (previous)
		setenv("TZ", previous, 1);
	else
		unsetenv("TZ");
	tzset();
	return at;
}
