// SPDX-License-Identifier: GPL-2.0-only
/*
 * schema.c: each value becomes one schema object with the constraints of all its forms. This works
 * because `pattern` applies only to strings, `minimum` only to numbers, and `properties` only to
 * mappings. Both dialects get the same constraints, and differ only in how they name types.
 */
#include "spec/options/schema.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "spec/options/reader.h"

#include <string.h>

enum json_types {
	IS_STRING = 1,
	IS_INTEGER = 2,
	IS_NUMBER = 4,
	IS_BOOLEAN = 8,
	IS_ARRAY = 16,
	IS_OBJECT = 32,
	IS_NULL = 64,
};
static const char *const type_names[] = {"string", "integer", "number", "boolean",
					 "array",  "object",  "null"};

/* --- scalars ---------------------------------------------------------------------------------- */

#define NUMBER "[0-9]+(\\.[0-9]+)?"
#define RATIO NUMBER "%?"
#define BANDWIDTH NUMBER "([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])"
#define BYTES NUMBER "([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?"
#define ONE(x) "^ *" x " *$"
#define RAMP(x) "^ *" x "(\\.\\." x ")? *$"

/* The JSON types of each option type. A duration without a unit can only be the number 0. */
static const struct {
	unsigned int types;
	const char *pattern;
	int min, max; /* 0: those of the option */
	bool zero;    /* 0 is the only number allowed */
} scalars[] = {
	[OPTION_STRING] = {IS_STRING},
	[OPTION_TEXT] = {IS_STRING},
	[OPTION_BOOL] = {IS_BOOLEAN},
	[OPTION_UINT] = {IS_INTEGER},
	[OPTION_PORT] = {IS_INTEGER, .min = 1, .max = UINT16_MAX},
	[OPTION_DURATION] = {IS_STRING | IS_INTEGER, ONE(TIME_PATTERN), .zero = true},
	[OPTION_PROBABILITY] = {IS_STRING | IS_NUMBER, RAMP(RATIO), .max = 1},
	[OPTION_RATIO] = {IS_STRING | IS_NUMBER, RAMP(RATIO), .max = 1},
	[OPTION_DURATION_RAMP] = {IS_STRING | IS_INTEGER, RAMP(TIME_PATTERN), .zero = true},
	[OPTION_BANDWIDTH] = {IS_STRING, RAMP(BANDWIDTH)},
	[OPTION_SIZE] = {IS_STRING | IS_INTEGER, RAMP(BYTES)},
	[OPTION_NUMBER] = {IS_STRING | IS_NUMBER, RAMP(NUMBER)},
	[OPTION_FRACTION] = {IS_STRING | IS_NUMBER, ONE(RATIO), .max = 1},
	[OPTION_RATE] = {IS_STRING | IS_NUMBER, ONE(NUMBER "(/[smh])?")},
	[OPTION_UNSUPPORTED] = {0},
};

static void set(json_t *s, const char *key, json_t *value)
{
	json_object_set_new(s, key, value);
}

/* "^(a|b|PATTERN)$" */
static json_t *choices_pattern(const char *const *choices, const char *pattern)
{
	_cleanup_(cleanup_text) struct text t = {0};

	for (size_t i = 0; choices[i]; i++)
		text__add(&t, "%s%s", i ? "|" : "^(", choices[i]);
	text__add(&t, "%s%s)$", pattern ? "|" : "", pattern ?: "");
	return json_string(t.v);
}

/* Adds the constraints of a scalar of @o to @s. Returns its JSON types, or 0 for any. */
static unsigned int add_scalar(json_t *s, const struct option_def *o)
{
	const enum option_type type = option__value_type(o);
	unsigned int types = scalars[type].types;
	const char *pattern = scalars[type].pattern;

	types |= o->choices || o->pattern ? IS_STRING : 0;
	if (o->choices)
		set(s, "pattern", choices_pattern(o->choices, o->pattern));
	else if (o->pattern || pattern)
		set(s, "pattern", json_string(o->pattern ? o->pattern : pattern));
	if (type == OPTION_STRING)
		set(s, "minLength", json_integer(1));
	if ((type == OPTION_STRING || type == OPTION_TEXT) && o->hi)
		set(s, "maxLength", json_integer(o->hi));
	if (!(types & (IS_INTEGER | IS_NUMBER)))
		return types;
	if (scalars[type].max || scalars[type].zero) {
		set(s, "minimum", json_integer(scalars[type].min));
		set(s, "maximum", json_integer(scalars[type].max));
	} else {
		set(s, "minimum", json_integer(o->lo));
		if (o->hi && o->hi < INT64_MAX)
			set(s, "maximum", json_integer(o->hi));
	}
	return types;
}

/* --- values of several forms ------------------------------------------------------------------ */

static json_t *of_option(const struct option_def *o, unsigned int forms, enum schema_dialect d);

/* In a file, a variable or a conditional may stand for any value. Takes ownership of @s. */
static json_t *or_variable(json_t *s, enum schema_dialect d)
{
	return d == SCHEMA_JSON ? json_pack("{s:[o,{s:s}]}", "anyOf", s, "$ref", "#/$defs/variable")
				: s;
}

static void add_rules(json_t *s, const struct cel_rule *v)
{
	json_t *list = json_array();

	for (; v->rule; v++)
		json_array_append_new(
			list, json_pack("{s:s,s:s}", "rule", v->rule, "message", v->message));
	set(s, "x-kubernetes-validations", list);
}

/*
 * The API server lets an old, invalid object lose its finalizers only if it can tell that the spec is
 * unchanged, and it compares no key that the schema lacks. So describe the keys of the mapping @s:
 * those of @o->choices, or else any that has a string.
 */
static void add_foreign_keys(json_t *s, const struct option_def *o)
{
	static const char preserve[] = "x-kubernetes-preserve-unknown-fields";
	json_t *properties;

	if (!o->choices)
		return set(s, "additionalProperties", json_pack("{s:s}", "type", "string"));
	properties = json_object();
	for (const char *const *key = o->choices; *key; key++)
		set(properties, *key,
		    json_pack("{s:b,s:{s:b}}", preserve, true, "additionalProperties", preserve,
			      true));
	set(s, preserve, json_true());
	set(s, "properties", properties);
}

/*
 * Unless the client asks for strict validation, the API server silently removes a key that the
 * schema lacks, and the object would run without it. So the schema has the key, and rejects it.
 */
static json_t *of_unsupported(const struct option_def *o)
{
	_cleanup_free_ char *message = xasprintf("not supported; use %s", o->alternative);
	json_t *s = json_pack("{s:s,s:s}", "description", "Not supported.", "type",
			      o->value_type == OPTION_UINT ? "integer" : "object");

	if (o->value_type != OPTION_UINT)
		add_foreign_keys(s, o);
	add_rules(s, (const struct cel_rule[]){{"false", message}, {0}});
	return s;
}

static unsigned int add_keys(json_t *s, const struct option_table *t, enum schema_dialect d)
{
	json_t *properties = json_object(), *required = json_array();

	for (size_t i = 0; i < t->n; i++) {
		const struct option_def *o = &t->v[i];

		/* Only the keys of other tools declare the form of their value. */
		if (o->type == OPTION_UNSUPPORTED && o->forms && d == SCHEMA_KUBERNETES)
			set(properties, o->key, of_unsupported(o));
		if (o->type == OPTION_UNSUPPORTED)
			continue;
		set(properties, o->key, of_option(o, o->forms, d));
		if (o->required && o->unless)
			set(s, "anyOf",
			    json_pack("[{s:[s]},{s:[s]}]", "required", o->key, "required",
				      o->unless));
		else if (o->required)
			json_array_append_new(required, json_string(o->key));
		if (o->required && o->or_unless)
			json_array_append_new(json_object_get(s, "anyOf"),
					      json_pack("{s:[s]}", "required", o->or_unless));
	}
	set(s, "properties", properties);
	if (json_array_size(required))
		json_object_set(s, "required", required);
	json_decref(required);
	if (d == SCHEMA_JSON)
		set(s, "additionalProperties", json_false());
	else if (t->rules)
		add_rules(s, t->rules);
	return IS_OBJECT;
}

static void name_types(json_t *s, unsigned int types, enum schema_dialect d)
{
	json_t *names = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(type_names); i++)
		if (types >> i & 1)
			json_array_append_new(names, json_string(type_names[i]));
	if (d == SCHEMA_KUBERNETES && types & IS_NULL) {
		set(s, "nullable", json_true());
		json_array_remove(names, json_array_size(names) - 1);
	}
	if (json_array_size(names) == 1)
		json_object_set(s, "type", json_array_get(names, 0));
	else if (d == SCHEMA_JSON && types)
		json_object_set(s, "type", names);
	else if (types == (IS_STRING | IS_INTEGER))
		set(s, "x-kubernetes-int-or-string", json_true());
	else if (d == SCHEMA_KUBERNETES)
		set(s, "x-kubernetes-preserve-unknown-fields", json_true());
	json_decref(names);
}

/* Uses an enum if possible, because editors complete enums but not patterns. */
static json_t *add_enum(json_t *s, const struct option_def *o, unsigned int types,
			enum schema_dialect d)
{
	json_t *choices = json_array();

	for (size_t i = 0; o->choices[i]; i++)
		json_array_append_new(choices, json_string(o->choices[i]));
	if (types == IS_STRING && !o->pattern) {
		json_object_del(s, "pattern");
		json_object_set(s, "enum", choices);
	} else if (d == SCHEMA_JSON) {
		s = json_pack("{s:[{s:O},o]}", "anyOf", "enum", choices, s);
	}
	json_decref(choices);
	return s;
}

/* A value of @o in one of @forms, without its description. */
static json_t *of_forms(const struct option_def *o, unsigned int forms, enum schema_dialect d)
{
	const struct option_table *t = o->sub;
	const unsigned int modifiers = FORM_NULL | FORM_FILE; /* these only modify other forms */
	unsigned int types = forms & FORM_NULL ? IS_NULL : 0;
	json_t *s = json_object();

	if (forms & FORM_NAMED) {
		set(s, "additionalProperties",
		    or_variable(of_forms(o, forms & ~(unsigned int)FORM_NAMED, d), d));
		if (o->items_min)
			set(s, "minProperties", json_integer(o->items_min));
		set(s, "maxProperties",
		    json_integer(o->items_max && forms == FORM_NAMED ? o->items_max : LIST_MAX));
		name_types(s, IS_OBJECT, d);
		return s;
	}
	if (t && !option_table__has_scalar(t))
		forms &= ~(unsigned int)FORM_SCALAR;
	if (!(forms & ~modifiers))
		forms |= t ? FORM_MAP : FORM_SCALAR;
	if (forms & (FORM_LIST | FORM_EACH)) {
		const unsigned int list = forms & FORM_EACH ? FORM_EACH : FORM_LIST;
		/* The bounds apply to the outer list. */
		const bool bounded = list == FORM_EACH || !(o->forms & FORM_EACH);

		types |= IS_ARRAY;
		if (!(forms & FORM_NULL))
			set(s, "minItems",
			    json_integer(bounded && o->items_min ? o->items_min : 1));
		set(s, "maxItems", json_integer(bounded && o->items_max ? o->items_max : LIST_MAX));
		/* A structural schema may only describe items if the value must be a list. */
		if (d == SCHEMA_JSON || list == FORM_EACH || (forms & ~modifiers) == FORM_LIST)
			set(s, "items",
			    or_variable(of_forms(o, forms & ~(list | FORM_NULL), d), d));
		if (list == FORM_EACH)
			forms = 0;
	}
	if (forms & FORM_FILE && d == SCHEMA_JSON)
		types |= IS_STRING;
	if (forms & FORM_MAP && t)
		types |= t->brief && d == SCHEMA_KUBERNETES ? IS_OBJECT : add_keys(s, t, d);
	if (forms & FORM_SCALAR && t && t->scalar) {
		set(s, "pattern", json_string(t->scalar));
		types |= IS_STRING;
	} else if (forms & FORM_SCALAR) {
		unsigned int scalar_types = add_scalar(s, t ? &t->v[0] : o);

		if (o->expected && d == SCHEMA_KUBERNETES)
			set(s, SCHEMA_EXPECTED, json_string(o->expected));
		types = scalar_types ? types | scalar_types : 0;
		if (t && t->or_true)
			types |= IS_BOOLEAN;
	}
	name_types(s, types, d);
	if (forms & FORM_SCALAR && !t && o->choices)
		s = add_enum(s, o, types, d);
	return s;
}

static json_t *of_option(const struct option_def *o, unsigned int forms, enum schema_dialect d)
{
	const char *help = o->help ? o->help : o->sub ? o->sub->help : NULL;
	json_t *s = of_forms(o, forms, d);

	/* The document and its `spec` must be mappings, because `vars` is in them. */
	if (o->key && !(o->type == OPTION_TABLE && o->required))
		s = or_variable(s, d);
	if (help && o->def)
		set(s, "description", json_sprintf("%s Default: %s.", help, o->def));
	else if (help)
		set(s, "description", json_string(help));
	return s;
}

json_t *schema__of_scalar(const struct option_def *o)
{
	json_t *s = json_object();

	name_types(s, add_scalar(s, o), SCHEMA_KUBERNETES);
	return s;
}

json_t *schema__build(const struct option_table *t, enum schema_dialect dialect)
{
	const struct option_def o = {.sub = t, .help = t->help};
	json_t *s = of_option(&o, FORM_MAP, dialect);

	if (dialect == SCHEMA_JSON)
		set(s, "$defs",
		    json_pack("{s:{s:[s,s],s:s,s:[s]}}", "variable", "type", "string", "object",
			      "pattern", "\\$\\{[A-Za-z][A-Za-z0-9_-]*\\}", "required", "if"));
	return s;
}

/* --- messages instead of patterns ------------------------------------------------------------- */

/* The API server rejects a CRD if it estimates more than 10 million for a rule, or 100 for all. */
#define RULE_COST_MAX 5e6

/* Its estimate for matching one string, of up to four bytes for each character. */
static double match_cost(const json_t *s)
{
	return (json_number_value(json_object_get(s, "maxLength")) * 0.4 + 1) *
	       ((double)json_string_length(json_object_get(s, "pattern")) / 4 + 1);
}

/* An object can have @count values of the schema @s. */
static void patterns_to_rules(json_t *s, double count)
{
	const char *expected = json_string_value(json_object_get(s, SCHEMA_EXPECTED)), *key;
	json_t *child;

	if (!json_is_object(s))
		return;
	if (expected && json_object_get(s, "maxLength") && count * match_cost(s) <= RULE_COST_MAX) {
		_cleanup_free_ char *rule = xasprintf(
			"self.matches(r'%s')", json_string_value(json_object_get(s, "pattern")));
		_cleanup_free_ char *message = xasprintf("expected %s", expected);

		add_rules(s, (const struct cel_rule[]){{rule, message}, {0}});
		json_object_del(s, "pattern");
	}
	json_object_del(s, SCHEMA_EXPECTED);
	json_object_foreach(json_object_get(s, "properties"), key, child)
		patterns_to_rules(child, count);
	patterns_to_rules(json_object_get(s, "items"),
			  count * json_number_value(json_object_get(s, "maxItems")));
	patterns_to_rules(json_object_get(s, "additionalProperties"),
			  count * json_number_value(json_object_get(s, "maxProperties")));
}

json_t *schema__for_crd(const struct option_table *t)
{
	json_t *s = schema__build(t, SCHEMA_KUBERNETES);

	patterns_to_rules(s, 1);
	return s;
}
