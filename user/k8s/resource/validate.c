// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/validate.h"

#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "spec/options/schema.h"

#include <errno.h>
#include <regex.h>
#include <string.h>

struct validator {
	const char
		*pattern; /* that @regex was compiled from, or NULL; the items of a list share it */
	regex_t regex;
	struct error *err;
};

static void validator__reset(struct validator *v)
{
	if (v->pattern)
		regfree(&v->regex);
	v->pattern = NULL;
}

/* Only the pattern of cron expressions is not POSIX syntax, and cron.h checks those. */
static bool matches(struct validator *v, const char *pattern, const char *text)
{
	if (pattern != v->pattern) {
		validator__reset(v);
		if (strstr(pattern, "(?") || regcomp(&v->regex, pattern, REG_EXTENDED | REG_NOSUB))
			return true;
		v->pattern = pattern;
	}
	return !regexec(&v->regex, text, 0, NULL, 0);
}

static bool is_listed(const json_t *list, const json_t *value)
{
	const json_t *item;
	size_t i;

	json_array_foreach(list, i, item)
		if (json_equal(item, value))
			return true;
	return false;
}

static int check_bounds(struct validator *v, const json_t *s, const json_t *value, const char *path)
{
	const struct {
		bool applies;
		json_int_t n;
		const char *min, *max, *unit;
	} bounds[] = {
		{json_is_integer(value), json_integer_value(value), "minimum", "maximum", ""},
		{json_is_string(value), (json_int_t)json_string_length(value), "minLength",
		 "maxLength", " characters"},
		{json_is_array(value), (json_int_t)json_array_size(value), "minItems", "maxItems",
		 " items"},
		{json_is_object(value), (json_int_t)json_object_size(value), "minProperties",
		 "maxProperties", " keys"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(bounds); i++) {
		const long long n = bounds[i].n, min = json__integer(s, bounds[i].min, n),
				max = json__integer(s, bounds[i].max, n);

		if (bounds[i].applies && (n < min || n > max))
			return err__set(v->err, -EINVAL, "%s: %lld%s; expected at %s %lld", path, n,
					bounds[i].unit, n < min ? "least" : "most",
					n < min ? min : max);
	}
	return 0;
}

static int check(struct validator *v, const json_t *s, const json_t *value, const char *path);

static int check_keys(struct validator *v, const json_t *s, const json_t *map, const char *path)
{
	const json_t *known = json_object_get(s, "properties"), *child;
	const char *key;
	size_t i;

	json_array_foreach(json_object_get(s, "required"), i, child)
		if (json_is_null(json_object_get(map, json_string_value(child)) ?: json_null()))
			return err__set(v->err, -EINVAL, "%s.%s: missing", path,
					json_string_value(child));
	json_object_foreach((json_t *)map, key, child) {
		const json_t *of =
			json_object_get(known, key) ?: json_object_get(s, "additionalProperties");
		_cleanup_free_ char *at = xasprintf("%s.%.64s", path, key);
		int r;

		/* A field that is null is absent. In a map of labels or pods, that would select more. */
		if (known && json_is_null(child))
			continue;
		if (known && !of)
			return err__set(v->err, -EINVAL, "%s: unknown field", at);
		r = of ? check(v, of, child, at) : 0;
		if (r)
			return r;
	}
	return 0;
}

static bool has_type(const json_t *value, const char *type)
{
	static const char *const names[] = {
		[JSON_OBJECT] = "object",   [JSON_ARRAY] = "array", [JSON_STRING] = "string",
		[JSON_INTEGER] = "integer", [JSON_REAL] = "number", [JSON_TRUE] = "boolean",
		[JSON_FALSE] = "boolean",   [JSON_NULL] = "null",
	};

	return !*type || strstr(type, names[json_typeof(value)]);
}

/* The depth of the recursion is that of the schema. */
static int check(struct validator *v, const json_t *s, const json_t *value, const char *path)
{
	const json_t *choices = json_object_get(s, "enum"), *items = json_object_get(s, "items");
	const bool is_either = json_object_get(s, "x-kubernetes-int-or-string");
	const char *type = json__text(s, "type", is_either ? "integer or string" : ""),
		   *pattern = json__text(s, "pattern", NULL), *text = json_string_value(value);
	int r;

	if (!has_type(value, type))
		return err__set(v->err, -EINVAL, "%s: expected a value of type %s", path, type);
	if (choices && !is_listed(choices, value)) {
		_cleanup_free_ char *list = json_dumps(choices, 0);

		return err__set(v->err, -EINVAL, "%s: expected one of %s", path, list);
	}
	r = check_bounds(v, s, value, path);
	if (r)
		return r;
	if (pattern && text && !matches(v, pattern, text))
		return err__set(v->err, -EINVAL, "%s: `%.64s` is not valid; expected %s", path,
				text, json__text(s, SCHEMA_EXPECTED, pattern));
	for (size_t i = 0; items && i < json_array_size(value); i++) {
		_cleanup_free_ char *at = xasprintf("%s[%zu]", path, i);

		r = check(v, items, json_array_get(value, i), at);
		if (r)
			return r;
	}
	return json_is_object(value) ? check_keys(v, s, value, path) : 0;
}

int validate__spec(const struct option_table *t, const json_t *spec, struct error *err)
{
	json_auto_t *schema = schema__build(t, SCHEMA_KUBERNETES);
	_cleanup_(validator__reset) struct validator v = {.err = err};

	return check(&v, schema, spec, "spec");
}
