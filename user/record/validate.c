// SPDX-License-Identifier: GPL-2.0-only
/*
 * validate.c: every operation passes through here twice, so valid events cost no allocation and no
 * formatting. The path of a violation is built as the recursion unwinds.
 */
#include "record/validate.h"
#include "lib/str/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct event_value event_value__of(const json_t *v)
{
	if (!v || json_is_null(v))
		return (struct event_value){.type = VALUE_NONE};
	if (json_is_integer(v))
		return (struct event_value){.type = VALUE_INT, .i = json_integer_value(v)};
	if (json_is_string(v))
		return (struct event_value){.type = VALUE_STRING, .s = json_string_value(v)};
	if (json_is_boolean(v))
		return (struct event_value){.type = VALUE_BOOL, .i = json_is_true(v)};
	return (struct event_value){.type = VALUE_JSON, .json = (json_t *)v};
}

static bool has_name(const struct field_spec *f, const char *name)
{
	return *f->name == *name && !strcmp(f->name, name);
}

const struct field_spec *field__find(const struct field_spec *fields, const struct field_spec *hint,
				     const char *name)
{
	for (const struct field_spec *f = hint; f && f->name; f++)
		if (has_name(f, name))
			return f;
	for (const struct field_spec *f = fields; f != hint && f->name; f++)
		if (has_name(f, name))
			return f;
	return NULL;
}

/* @fmt continues the path in the message, so it starts with a colon or a space. */
static __attribute__((format(printf, 2, 3))) bool violation(struct validation *v, const char *fmt,
							    ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(v->problem, sizeof(v->problem), fmt, ap);
	va_end(ap);
	v->path[0] = '\0';
	return false;
}

/* The violation is inside @parent, a key or an index in brackets. */
static bool within(struct validation *v, const char *parent)
{
	char path[sizeof(v->path)];

	snprintf(path, sizeof(path), "%.40s%s%s", parent, *v->path && *v->path != '[' ? "." : "",
		 v->path);
	memcpy(v->path, path, sizeof(path));
	return false;
}

const char *validation__describe(const struct validation *v, char *buf, size_t size)
{
	snprintf(buf, size, "`%s`%s", v->path, v->problem);
	utf8__trim(buf);
	return buf;
}

static bool has_type(const struct field_spec *f, const struct event_value *x)
{
	switch (f->type) {
	case FIELD_INT:
		return x->type == VALUE_INT;
	case FIELD_NUMBER:
		return x->type == VALUE_INT || json_is_real(x->json);
	case FIELD_BOOL:
		return x->type == VALUE_BOOL;
	case FIELD_STRING:
	case FIELD_DECLARED:
	case FIELD_ENUM:
		return x->type == VALUE_STRING;
	case FIELD_RANGE:
	case FIELD_ARRAY:
		return json_is_array(x->json);
	case FIELD_MAP:
	case FIELD_OBJECT:
		return json_is_object(x->json);
	}
	return false;
}

static bool wrong_type(struct validation *v, const struct field_spec *f)
{
	static const char *const types[] = {
		[FIELD_INT] = "an integer",	[FIELD_NUMBER] = "a number",
		[FIELD_BOOL] = "true or false", [FIELD_STRING] = "a string",
		[FIELD_ENUM] = "a string",	[FIELD_RANGE] = "[first, last]",
		[FIELD_ARRAY] = "an array",	[FIELD_MAP] = "an object",
		[FIELD_OBJECT] = "an object",
	};

	if (f->type == FIELD_DECLARED)
		return violation(v, ": expected the name of a %s", f->name_of);
	return violation(v, ": expected %s%s%s", types[f->type], f->or_else ? " or " : "",
			 f->or_else ? types[f->or_else->type] : "");
}

static bool check_number(struct validation *v, const struct field_spec *f,
			 const struct event_value *x)
{
	double real = json_real_value(x->json);

	if (x->json && (real < (double)f->lo || real > (double)f->hi))
		return violation(v, ": %g is out of range, expected %lld to %lld", real,
				 (long long)f->lo, (long long)f->hi);
	if (!x->json && (x->i < f->lo || x->i > f->hi))
		return violation(v, ": %lld is out of range, expected %lld to %lld",
				 (long long)x->i, (long long)f->lo, (long long)f->hi);
	return true;
}

static bool check_enum(struct validation *v, const struct field_spec *f, struct event_value *x)
{
	for (size_t i = 0; i < f->n_values; i++)
		if (f->values[i] && !strcmp(x->s, f->values[i])) {
			x->i = (int64_t)i;
			return true;
		}
	return violation(v, ": unknown value `%.60s`", x->s);
}

static bool check_range(struct validation *v, const struct field_spec *f, const json_t *x)
{
	const json_t *first = json_array_get(x, 0), *last = json_array_get(x, 1);

	if (json_array_size(x) == 2 && json_is_integer(first) && json_is_integer(last) &&
	    f->lo <= json_integer_value(first) &&
	    json_integer_value(first) <= json_integer_value(last) &&
	    json_integer_value(last) <= f->hi)
		return true;
	return wrong_type(v, f);
}

static bool check_value(struct validation *v, const struct field_spec *f, struct event_value *x);

static bool check_array(struct validation *v, const struct field_spec *f, const json_t *a)
{
	int64_t n = (int64_t)json_array_size(a);
	const json_t *item;
	char index[24];
	size_t i;

	if (n < f->lo || n > f->hi)
		return violation(v, ": expected %s %lld elements",
				 n < f->lo ? "at least" : "at most",
				 (long long)(n < f->lo ? f->lo : f->hi));
	json_array_foreach(a, i, item) {
		struct event_value x = event_value__of(item);

		if (check_value(v, f->items, &x))
			continue;
		snprintf(index, sizeof(index), "[%zu]", i);
		return within(v, index);
	}
	return true;
}

static bool check_map(struct validation *v, const struct field_spec *f, json_t *o)
{
	const char *key;
	json_t *item;

	json_object_foreach(o, key, item) {
		struct event_value x = event_value__of(item);

		if (!check_value(v, f->items, &x))
			return within(v, key);
	}
	return true;
}

static bool check_value(struct validation *v, const struct field_spec *f, struct event_value *x)
{
	if (f->or_else && has_type(f->or_else, x))
		f = f->or_else;
	if (!has_type(f, x))
		return wrong_type(v, f);
	switch (f->type) {
	case FIELD_INT:
	case FIELD_NUMBER:
		return check_number(v, f, x);
	case FIELD_ENUM:
		return check_enum(v, f, x);
	case FIELD_RANGE:
		return check_range(v, f, x->json);
	case FIELD_ARRAY:
		return check_array(v, f, x->json);
	case FIELD_MAP:
		return check_map(v, f, x->json);
	case FIELD_OBJECT:
		return validate__object(v, f->fields, x->json);
	default:
		return true;
	}
}

bool validate__field(struct validation *v, const struct field_spec *f, struct event_value *x)
{
	if (x->type != VALUE_NONE)
		return check_value(v, f, x) || within(v, f->name);
	if (!f->required || f->since > v->version)
		return true;
	violation(v, " is missing");
	return within(v, f->name);
}

bool validate__object(struct validation *v, const struct field_spec *fields, json_t *o)
{
	const struct field_spec *hint = fields;
	struct event_value none = {0};
	uint64_t seen = 0;
	json_t *item;
	const char *key;
	void *next;

	json_object_foreach_safe(o, next, key, item) {
		const struct field_spec *f = field__find(fields, hint, key);
		struct event_value x = event_value__of(item);

		if (!f && v->strict) {
			violation(v, " is not in the table of events");
			return within(v, key);
		}
		if (!f) {
			json_object_del(o, key);
			continue;
		}
		if (!validate__field(v, f, &x))
			return false;
		seen |= 1ULL << (f - fields);
		hint = f + 1;
	}
	for (const struct field_spec *f = fields; f->name; f++, seen >>= 1)
		if (!(seen & 1) && !validate__field(v, f, &none))
			return false;
	return true;
}
