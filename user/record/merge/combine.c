// SPDX-License-Identifier: GPL-2.0-only
/* combine.c: in each function, @values is the array of the hosts' values of one field. */
#include "record/merge/combine.h"
#include "lib/cleanup.h"
#include "lib/text.h"

static json_t *same(const json_t *values)
{
	json_t *first = json_array_get(values, 0), *x;
	size_t i;

	json_array_foreach(values, i, x)
		if (!json_equal(first, x))
			return json_null();
	return json_incref(first);
}

/* A sum saturates at the limit of its field, so that the merged record stays valid. */
static json_t *integer(const struct field_spec *f, const json_t *values)
{
	json_int_t result = 0;
	const json_t *x;
	size_t i;

	json_array_foreach(values, i, x) {
		json_int_t n = json_integer_value(x);

		if (f->merge == MERGE_SUM)
			result = n > f->hi - result ? f->hi : result + n;
		else if (!i || (f->merge == MERGE_MIN ? n < result : n > result))
			result = n;
	}
	return json_integer(result);
}

/* Append the elements of @array to @all, except for those in @seen. */
static void add_distinct(json_t *all, json_t *seen, const json_t *array)
{
	json_t *x;
	size_t i;

	json_array_foreach(array, i, x) {
		_cleanup_free_ char *text = json_dumps(x, JSON_COMPACT | JSON_ENCODE_ANY);

		if (json_object_get(seen, text))
			continue;
		json_object_set_new(seen, text, json_true());
		json_array_append(all, x);
	}
}

static json_t *join(const json_t *values)
{
	_cleanup_(cleanup_text) struct text text = {0};
	json_auto_t *seen = json_object(), *distinct = json_array();
	const json_t *x;
	size_t i;

	add_distinct(distinct, seen, values);
	json_array_foreach(distinct, i, x)
		text__add(&text, "%s%s", i ? ", " : "", json_string_value(x));
	return json_string(text.n ? text.v : "");
}

static json_t *unite(const json_t *values)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array(), *x;
	size_t i;

	json_array_foreach(values, i, x)
		add_distinct(all, seen, x);
	return all;
}

static json_t *longest(const json_t *values)
{
	json_t *best = json_array_get(values, 0), *x;
	size_t i;

	json_array_foreach(values, i, x)
		if (json_array_size(x) > json_array_size(best))
			best = x;
	return json_incref(best);
}

/* Add @element to the array in @groups of those that have the same keys. */
static void add_to_group(json_t *groups, const struct field_spec *fields, json_t *element)
{
	json_auto_t *keys = json_array();
	_cleanup_free_ char *name = NULL;

	for (const struct field_spec *f = fields; f->name; f++)
		if (f->merge == MERGE_KEY)
			json_array_append(keys, json_object_get(element, f->name));
	name = json_dumps(keys, JSON_COMPACT);
	if (!json_object_get(groups, name))
		json_object_set_new(groups, name, json_array());
	json_array_append(json_object_get(groups, name), element);
}

static json_t *elements(const struct field_spec *fields, const json_t *values)
{
	json_auto_t *groups = json_object();
	json_t *all = json_array(), *array, *x;
	const char *name;
	size_t i, k;

	json_array_foreach(values, i, array)
		json_array_foreach(array, k, x)
			add_to_group(groups, fields, x);
	json_object_foreach(groups, name, x)
		json_array_append_new(all, combine__fields(fields, x));
	return all;
}

/* @values is not empty, and has no null. */
static json_t *combine(const struct field_spec *f, const json_t *values)
{
	switch (f->merge) {
	case MERGE_SAME:
		return same(values);
	case MERGE_SUM:
	case MERGE_MIN:
	case MERGE_MAX:
		return integer(f, values);
	case MERGE_JOIN:
		return join(values);
	case MERGE_UNION:
		return unite(values);
	case MERGE_LONGEST:
		return longest(values);
	case MERGE_FIELDS:
		return combine__fields(f->fields, values);
	case MERGE_ELEMENTS:
		return elements(f->items->fields, values);
	default:
		return json_incref(json_array_get(values, 0));
	}
}

json_t *combine__fields(const struct field_spec *fields, const json_t *objects)
{
	json_t *result = json_object(), *o;
	size_t i;

	for (const struct field_spec *f = fields; f->name; f++) {
		json_auto_t *values = json_array();

		json_array_foreach(objects, i, o) {
			json_t *x = json_object_get(o, f->name);

			if (x && !json_is_null(x))
				json_array_append(values, x);
		}
		if (json_array_size(values) && f->merge != MERGE_DROP)
			json_object_set_new(result, f->name, combine(f, values));
	}
	return result;
}
