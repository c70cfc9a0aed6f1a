// SPDX-License-Identifier: GPL-2.0-only
/*
 * schema.c: the schema allows properties that it does not list, because a later version may add
 * them. It describes records of all versions so far.
 */
#include "record/schema.h"
#include "record/events.h"

static json_t *description(const char *help, unsigned int since)
{
	return since ? json_sprintf("%s Since version %u.", help, since) : json_string(help);
}

/* Limits beyond 2^53 only prevent overflows, and many validators could not represent them. */
static void set_limit(json_t *o, const char *key, int64_t limit)
{
	if (limit > -(1LL << 53) && limit < 1LL << 53)
		json_object_set_new(o, key, json_integer(limit));
}

static json_t *number_schema(const struct field_spec *f)
{
	json_t *o = json_pack("{s:s}", "type", f->type == FIELD_NUMBER ? "number" : "integer");

	set_limit(o, "minimum", f->lo);
	set_limit(o, "maximum", f->hi);
	return o;
}

static json_t *enum_schema(const struct field_spec *f)
{
	json_t *values = json_array();

	for (size_t i = 0; i < f->n_values; i++)
		if (f->values[i])
			json_array_append_new(values, json_string(f->values[i]));
	return json_pack("{s:o}", "enum", values);
}

static json_t *array_schema(json_t *items, int64_t min, int64_t max)
{
	json_t *o = json_pack("{s:s,s:o}", "type", "array", "items", items);

	if (min)
		set_limit(o, "minItems", min);
	set_limit(o, "maxItems", max);
	return o;
}

static json_t *object_schema(const struct field_spec *fields);

static json_t *value_schema(const struct field_spec *f)
{
	switch (f->type) {
	case FIELD_INT:
	case FIELD_NUMBER:
		return number_schema(f);
	case FIELD_BOOL:
		return json_pack("{s:s}", "type", "boolean");
	case FIELD_ENUM:
		return enum_schema(f);
	case FIELD_RANGE:
		return array_schema(number_schema(f), 2, 2);
	case FIELD_ARRAY:
		return array_schema(value_schema(f->items), f->lo, f->hi);
	case FIELD_MAP:
		return json_pack("{s:s,s:o}", "type", "object", "additionalProperties",
				 value_schema(f->items));
	case FIELD_OBJECT:
		return object_schema(f->fields);
	default:
		return json_pack("{s:s}", "type", "string");
	}
}

static json_t *field_schema(const struct field_spec *f)
{
	json_t *o = json_pack("{s:o}", "description", description(f->help, f->since));
	json_t *value = value_schema(f);

	if (!f->required && f->type == FIELD_ENUM)
		json_array_append_new(json_object_get(value, "enum"), json_null());
	else if (!f->required)
		json_object_set_new(value, "type",
				    json_pack("[O,s]", json_object_get(value, "type"), "null"));
	if (f->or_else)
		value = json_pack("{s:[o,o]}", "anyOf", value, value_schema(f->or_else));
	json_object_update_new(o, value);
	return o;
}

static json_t *object_schema(const struct field_spec *fields)
{
	json_t *properties = json_object(), *required = json_array();

	for (const struct field_spec *f = fields; f->name; f++) {
		json_object_set_new(properties, f->name, field_schema(f));
		if (f->required && !f->since)
			json_array_append_new(required, json_string(f->name));
	}
	return json_pack("{s:s,s:o,s:o}", "type", "object", "required", required, "properties",
			 properties);
}

json_t *events__schema(void)
{
	json_t *o = json_pack(
		"{s:s,s:o,s:s}", "$schema", "https://json-schema.org/draft/2020-12/schema", "title",
		json_sprintf("An event of chaos, version %d", RECORD_VERSION), "description",
		"One line of events.jsonl. A value that was not measured is null or absent.");
	json_t *names = json_array(), *cases = json_array(), *defs = json_object();

	for (const struct event_spec *e = event_specs; e < event_specs + EVENT_TYPES; e++) {
		json_t *def = json_pack("{s:o}", "description", description(e->help, e->since));

		json_object_update_new(def, object_schema(e->fields));
		json_object_set_new(defs, e->name, def);
		json_array_append_new(names, json_string(e->name));
		json_array_append_new(cases, json_pack("{s:{s:{s:{s:s}}},s:{s:s+}}", "if",
						       "properties", "type", "const", e->name,
						       "then", "$ref", "#/$defs/", e->name));
	}
	json_object_update_new(o, object_schema(head_fields));
	json_object_set_new(json_object_get(json_object_get(o, "properties"), "type"), "enum",
			    names);
	json_object_set_new(o, "allOf", cases);
	json_object_set_new(o, "$defs", defs);
	return o;
}
