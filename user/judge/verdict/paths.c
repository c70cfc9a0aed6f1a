// SPDX-License-Identifier: GPL-2.0-only
#include "judge/verdict/paths.h"
#include "judge/analysis/workload/demand.h"
#include "lib/clock.h"
#include "judge/analysis/format.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "systems/system.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* ---- the syntax of a path ---- */

/* Copies @s up to the first character in @until. @s is from the table, so it fits. */
static const char *copy_until(const char *s, const char *until, char *ret, size_t size)
{
	size_t n = strcspn(s, until);

	if (n >= size)
		n = size - 1;
	memcpy(ret, s, n);
	ret[n] = '\0';
	return s + strcspn(s, until);
}

size_t metric__steps(const struct metric *m, struct metric_step *ret)
{
	const char *p = m->path;
	size_t n = 0;

	while (*p && n < METRIC_STEPS_MAX) {
		struct metric_step *step = &ret[n++];

		*step = (struct metric_step){0};
		p = copy_until(p, ".[{", step->name, sizeof(step->name));
		if (*p == '[' || *p == '{') {
			step->mark = p[1] == '#' ? '#' : *p;
			p = copy_until(p + 1, "]}", step->key, sizeof(step->key)) + 1;
		}
		p += *p == '.';
	}
	return n;
}

void metric__strip_indexes(const char *path, char *ret, size_t size)
{
	size_t n = 0;

	for (; *path && n + 1 < size; path++) {
		if (*path == '[' || *path == '{')
			path += strcspn(path, "]}");
		else
			ret[n++] = *path;
		if (!*path)
			break;
	}
	ret[n] = '\0';
}

const char *metric__unit_suffix(const char *name)
{
	/* Longer suffixes come first, because `_per_s` also ends in `_s`. */
	static const char *const suffixes[] = {"_per_s", "_ms", "_bytes", "_s"};
	size_t len = strlen(name);

	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++) {
		size_t n = strlen(suffixes[i]);

		if (len > n && !strcmp(name + len - n, suffixes[i]))
			return name + len - n;
	}
	return "";
}

const char *metric_unit__name(enum metric_unit unit)
{
	static const char *const names[] = {
		[UNIT_COUNT] = "count", [UNIT_BYTES] = "bytes", [UNIT_SECONDS] = "s",
		[UNIT_MS] = "ms",	[UNIT_PER_S] = "per_s", [UNIT_RATIO] = "ratio",
		[UNIT_LEVEL] = "level", [UNIT_BOOL] = "bool",	[UNIT_STRING] = "string",
	};

	return names[unit];
}

const char *metric__unit(const struct metric *m)
{
	return m->unit >= UNIT_BYTES && m->unit <= UNIT_PER_S ? metric_unit__name(m->unit) : NULL;
}

const char *metric__phase_error(const struct metric *m, enum expect_phase w)
{
	if (w == IN_WHOLE_RUN || m->scope == SCOPE_COMPLETED || m->scope == SCOPE_SCHEDULED)
		return NULL;
	if (m->scope == SCOPE_SIBLING && w == IN_NAMED_FAULT)
		return "it is measured for all faults together";
	if (m->scope == SCOPE_SIBLING && m->siblings[w])
		return NULL;
	return m->why_no_phase ?: "it is about the whole run";
}

/* ---- values ---- */

struct metric_value metric_value__from_json(const json_t *x, enum metric_unit unit)
{
	const char *s = json_string_value(x);

	if (unit == UNIT_STRING)
		return (struct metric_value){s ? VALUE_EXACT : VALUE_UNKNOWN, .string = s};
	if (s && unit == UNIT_LEVEL && *s == 'L')
		return (struct metric_value){VALUE_EXACT, s[1] - '0'};
	if (s && !strcmp(s, "never"))
		return (struct metric_value){VALUE_NEVER, INFINITY};
	if (json_is_boolean(x))
		return (struct metric_value){VALUE_EXACT, json_is_true(x)};
	return (struct metric_value){json_is_number(x) ? VALUE_EXACT : VALUE_UNKNOWN,
				     json_number_value(x)};
}

json_t *metric_value__json(struct metric_value v, enum metric_unit unit)
{
	if (v.kind == VALUE_UNKNOWN)
		return json_null();
	if (v.kind == VALUE_NEVER)
		return json_string("never");
	if (unit == UNIT_STRING)
		return json_utf8(v.string);
	if (unit == UNIT_LEVEL)
		return json_sprintf("L%d", (int)v.number);
	if (unit == UNIT_BOOL)
		return json_boolean(v.number);
	if ((unit == UNIT_COUNT || unit == UNIT_BYTES) && fabs(v.number) < 0x1p63)
		return json_integer((json_int_t)v.number);
	return json_real(v.number);
}

const char *metric_value__bound(struct metric_value v)
{
	return v.kind == VALUE_AT_LEAST ? "at least" : v.kind == VALUE_AT_MOST ? "at most" : NULL;
}

bool metric_value__is_coarse(struct metric_value v)
{
	return v.kind == VALUE_EXACT && (v.under || v.over) &&
	       time__is_coarse(llround((v.number - v.under) * NS_PER_S),
			       llround((v.number + v.over) * NS_PER_S));
}

struct metric_value metric_value__at(enum metric_unit unit, const json_t *summary, const char *path,
				     const json_t *x)
{
	const char *bound = json__text(json_object_get(summary, "bounds"), path, NULL);
	const json_t *range = json_object_get(json_object_get(summary, "ranges"), path);
	struct metric_value v = metric_value__from_json(x, unit);

	if (json_object_get(json_object_get(summary, "unknown"), path))
		return (struct metric_value){VALUE_UNKNOWN};
	if (bound && v.kind == VALUE_EXACT)
		v.kind = !strcmp(bound, "at least") ? VALUE_AT_LEAST : VALUE_AT_MOST;
	if (json_array_size(range) == 2 && (v.kind == VALUE_EXACT || v.kind == VALUE_AT_MOST)) {
		v.under = v.number - json_number_value(json_array_get(range, 0));
		v.over = json_number_value(json_array_get(range, 1)) - v.number;
	}
	return v;
}

/* ---- elements ---- */

/* A Sentinel only monitors and never leads, so a path without an index does not refer to it. */
static bool only_monitors(const json_t *x)
{
	const char *system = json_string_value(json_object_get(x, "system"));

	return system && system__only_monitors(system);
}

static bool parse_index(const char *s, size_t *ret)
{
	char *end;
	unsigned long x;

	if (*s < '0' || *s > '9')
		return false;
	errno = 0;
	x = strtoul(s, &end, 10);
	*ret = x;
	return !errno && !*end;
}

/* Returns whether @x has the name @index, in its member @key or in two members: `key>other`. */
static bool is_named(const json_t *x, const char *key, const char *index)
{
	const char *to = strchr(key, '>');
	size_t n = to ? (size_t)(to - key) : strlen(key);
	const char *name = json_string_value(json_object_getn(x, key, n));

	if (!to)
		return name && !strcmp(name, index);
	n = name ? strlen(name) : 0;
	to = json_string_value(json_object_get(x, to + 1));
	return name && to && !strncmp(name, index, n) && index[n] == '>' &&
	       !strcmp(to, index + n + 1);
}

/* Returns the service, workload or node that @x belongs to, or NULL. */
static const char *owner_of(const json_t *x)
{
	static const char *const names[] = {"service", "workload", "node"};
	const char *s = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(names) && !s; i++)
		s = json_string_value(json_object_get(x, names[i]));
	return s;
}

/*
 * Finds `name@owner`. Without an owner in @index, finds the element of that name that has no owner,
 * or the only one of that name.
 */
static const json_t *owned_element(const json_t *a, const struct metric_step *step,
				   const char *index, struct error *why)
{
	size_t i, n = strcspn(step->key, "@"), len = strcspn(index, "@"), found = 0;
	const char *owner = index[len] ? index + len + 1 : NULL, *own, *some = NULL;
	const json_t *x, *only = NULL;

	json_array_foreach(a, i, x) {
		const char *name = json_string_value(json_object_getn(x, step->key, n));

		if (!name || strlen(name) != len || strncmp(name, index, len) != 0)
			continue;
		own = owner_of(x);
		if (owner ? own && !strcmp(own, owner) : !own)
			return x;
		only = x;
		some = own;
		found++;
	}
	if (!owner && found == 1)
		return only;
	if (found && !owner)
		err__set(why, -ENOENT,
			 "there are %zu of %s `%.60s`: specify one, as in %s[%.60s@%.60s]", found,
			 step->name, index, step->name, index, some);
	return NULL;
}

/*
 * A fault on a role or on random endpoints is recorded as one fault for each possible target. Finds
 * the one that was active for the fault that the experiment calls @index.
 */
static const json_t *active_alternative(const json_t *a, const char *index, struct error *why)
{
	const json_t *x, *active = NULL;
	bool found = false;
	size_t i;

	json_array_foreach(a, i, x) {
		if (!is_named(x, "written_as", index))
			continue;
		found = true;
		if (!json__integer(x, "occurrences", 0))
			continue;
		if (active) {
			err__set(
				why, -ENOENT,
				"fault `%.60s` had several targets: specify one, as in faults[%.60s]",
				index, json__text(active, "name", ""));
			return NULL;
		}
		active = x;
	}
	if (found && !active)
		err__set(why, -ENOENT, "fault `%.60s` was never armed", index);
	return active;
}

static const json_t *element(const json_t *a, const struct metric_step *step, const char *index,
			     struct error *why)
{
	const json_t *x, *only = NULL;
	size_t i, n = 0;

	if (!index) {
		json_array_foreach(a, i, x)
			if (!only_monitors(x)) {
				only = x;
				n++;
			}
		if (n == 1)
			return only;
		if (n)
			err__set(why, -ENOENT, "there are %zu of %s: specify one, as in %s[%.*s]",
				 n, step->name, step->name, (int)strcspn(step->key, "@"),
				 step->key);
		else
			err__set(why, -ENOENT, "there are no %s", step->name);
		return NULL;
	}
	if (strchr(step->key, '@')) {
		x = owned_element(a, step, index, why);
		if (x || (why && why->code))
			return x;
	} else {
		json_array_foreach(a, i, x) {
			if (is_named(x, step->key, index))
				return x;
		}
		x = active_alternative(a, index, why);
		if (x || (why && why->code))
			return x;
	}
	x = parse_index(index, &i) ? json_array_get(a, i) : NULL;
	if (!x)
		err__set(why, -ENOENT, "no %.*s `%.60s` in %s", (int)strcspn(step->key, "@"),
			 step->key, index, step->name);
	return x;
}

static const json_t *named_member(const json_t *o, const struct metric_step *step,
				  const char *index, struct error *why)
{
	void *only = json_object_iter((json_t *)o);
	const json_t *x = NULL;

	if (index) {
		x = json_object_get(o, index);
		/* A status that did not occur has the count 0. */
		x = x ?: json_object_get(o, "other");
	} else if (json_object_size(o) == 1) {
		x = json_object_iter_value(only);
	}
	if (!x && index)
		err__set(why, -ENOENT, "no %s `%.60s` in %s", step->key, index, step->name);
	else if (!x)
		err__set(why, -ENOENT, "there are %zu of %s: specify one, as in %s[%s]",
			 json_object_size(o), step->name, step->name, step->key);
	return x;
}

static const json_t *element_at(const json_t *a, const struct metric_step *step, const char *index,
				struct error *why)
{
	size_t i = 0;
	const json_t *x = index && parse_index(index, &i) ? json_array_get(a, i) : NULL;

	if (!x)
		err__set(why, -ENOENT, "%s has the indexes [0] to [%zu]", step->name,
			 json_array_size(a) ? json_array_size(a) - 1 : 0);
	return x;
}

void metric_step__add_index(const struct metric_step *step, const json_t *element, size_t i,
			    struct text *path)
{
	size_t n = strcspn(step->key, ">@");
	const char *name = json_string_value(json_object_getn(element, step->key, n));
	const char *other = step->key[n] == '>'	  ? json__text(element, step->key + n + 1, NULL)
			    : step->key[n] == '@' ? owner_of(element)
						  : NULL;

	if (!name)
		text__add(path, "[%zu]", i);
	else if (other)
		text__add(path, "[%s%c%s]", name, step->key[n], other);
	else
		text__add(path, "[%s]", name);
}

/* ---- one value ---- */

static size_t position_of(const json_t *list, const json_t *x)
{
	size_t i = 0;

	while (json_array_get(list, i) != x)
		i++;
	return i;
}

/* Returns the element @index of @list, and appends its index to @path. */
static const json_t *enter(const json_t *list, const struct metric_step *step, const char *index,
			   struct text *path, struct error *why)
{
	const json_t *x = step->mark == '['   ? element(list, step, index, why)
			  : step->mark == '{' ? named_member(list, step, index, why)
					      : element_at(list, step, index, why);

	if (x && step->mark == '[')
		metric_step__add_index(step, x, position_of(list, x), path);
	else if (x)
		text__add(path, "[%s]",
			  index ?: json_object_iter_key(json_object_iter((json_t *)list)));
	return x;
}

struct metric_value metric__find(const struct metric *m, const struct metric_step *steps, size_t n,
				 char *const *index, const json_t *summary, struct text *path,
				 struct error *why)
{
	const json_t *x = summary;
	struct metric_value v;
	const char *reason;

	for (size_t i = 0; i < n && x && !json_is_null(x); i++) {
		x = json_object_get(x, steps[i].name);
		text__add(path, "%s%s", i ? "." : "", steps[i].name);
		if (!steps[i].mark || !x || json_is_null(x))
			continue;
		x = enter(x, &steps[i], index[i], path, why);
		if (!x)
			return (struct metric_value){VALUE_UNKNOWN};
	}
	v = metric_value__at(m->unit, summary, path->v, x);
	reason = json__text(json_object_get(summary, "unknown"), path->v, NULL);
	if (reason)
		err__set(why, -ENODATA, "%s", reason);
	else if (v.kind == VALUE_UNKNOWN)
		err__set(why, -ENODATA, "`%s` was not measured", path->v);
	return v;
}

/* ---- all values ---- */

struct metric_walk {
	const struct metric *m;
	const json_t *summary;
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n;
	struct text path;
	metric_value_fn *fn;
	void *arg;
};

/* Visits what is below @x, which is at the first @step steps, and at @length bytes of the path. */
static void walk(struct metric_walk *w, size_t step, const json_t *x, size_t length)
{
	const struct metric_step *s = &w->steps[step];
	const char *key;
	json_t *y;
	size_t i;

	if (step == w->n) {
		w->fn(w->arg, w->m, w->path.v,
		      metric_value__at(w->m->unit, w->summary, w->path.v, x));
		return;
	}
	x = json_object_get(x, s->name);
	w->path.n = length;
	text__add(&w->path, "%s%s", step ? "." : "", s->name);
	length = w->path.n;
	if (!s->mark) {
		if (json_is_object(x) || step + 1 == w->n)
			walk(w, step + 1, x, length);
		return;
	}
	json_object_foreach((json_t *)x, key, y) {
		w->path.n = length;
		text__add(&w->path, "[%s]", key);
		walk(w, step + 1, y, w->path.n);
	}
	json_array_foreach(x, i, y) {
		w->path.n = length;
		metric_step__add_index(s, y, i, &w->path);
		walk(w, step + 1, y, w->path.n);
	}
}

void metric__each(const struct metric *m, const json_t *summary, metric_value_fn *fn, void *arg)
{
	struct metric_walk w = {.m = m, .summary = summary, .fn = fn, .arg = arg};

	w.n = metric__steps(m, w.steps);
	walk(&w, 0, summary, 0);
	cleanup_text(&w.path);
}
