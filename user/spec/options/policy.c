// SPDX-License-Identifier: GPL-2.0-only
/*
 * policy.c: each table becomes a variable with all mappings of the object that it describes, so a
 * rule is written once however often its table is embedded. CEL cannot flatten lists in Kubernetes
 * 1.30, so these are lists of lists, as deep as the deepest occurrence of the table.
 */
#include "spec/options/policy.h"
#include "spec/options/reader.h"
#include "spec/options/schema.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/units.h"

#include <string.h>

struct table_use {
	const struct option_table *table;
	json_t *sources;    /* [CEL expression, its depth] for each option that has this table */
	unsigned int depth; /* 1: a list of mappings */
	char *path;	    /* for messages; NULL if the table is used in several places */
	bool single;	    /* an object has at most one such mapping */
	bool hidden;	    /* the CRD does not describe its keys everywhere */
	bool open;	    /* it is one of several forms, for which the CRD keeps unknown keys */
	bool shorthand;	    /* a scalar may stand for its first key */
};

/* A table comes after all tables that it embeds. */
struct table_uses {
	struct table_use *v;
	size_t n;
};

static struct table_use *find(const struct table_uses *uses, const struct option_table *t)
{
	for (size_t i = 0; i < uses->n; i++)
		if (uses->v[i].table == t)
			return &uses->v[i];
	return NULL;
}

static bool has_table(const struct option_def *o)
{
	return o->sub && !o->local_only;
}

static void collect(struct table_uses *uses, const struct option_table *t)
{
	if (find(uses, t))
		return;
	for (size_t i = t->n; i-- > 0;)
		if (has_table(&t->v[i]))
			collect(uses, t->v[i].sub);
	*ARRAY_ADD(uses->v, uses->n) = (struct table_use){.table = t, .sources = json_array()};
}

/* --- variables -------------------------------------------------------------------------------- */

void policy__add_variable(json_t *policy, const char *name, json_t *expression)
{
	json_array_append_new(json_object_get(policy, "variables"),
			      json_pack("{s:s,s:o}", "name", name, "expression", expression));
}

static void add_source(struct table_use *u, const char *expression, unsigned int depth,
		       const char *path, bool single)
{
	const bool first = !json_array_size(u->sources);

	json_array_append_new(u->sources, json_pack("[s,i]", expression, (int)depth));
	u->depth = depth > u->depth ? depth : u->depth;
	u->single = first && single;
	free(u->path);
	u->path = first && path ? xstrdup(path) : NULL;
}

/* Returns @body inside the CEL macro @macro for each of the outer @levels of @variable. */
static char *nest(const char *variable, unsigned int levels, const char *macro, const char *body)
{
	struct text t = {0};

	text__add(&t, "variables.%s", variable);
	for (unsigned int i = 0; i < levels; i++)
		text__add(&t, ".%s(l%u, l%u", macro, i, i);
	text__add(&t, "%s", body);
	for (unsigned int i = 0; i < levels; i++)
		text__add(&t, ")");
	return text__take(&t);
}

static bool is_shorthand(const struct option_def *o)
{
	return o->forms & FORM_SCALAR && !o->sub->scalar && option_table__has_scalar(o->sub);
}

/* Returns the CEL that turns a list of values of @o into a list of mappings. */
static char *to_mappings(const struct option_def *o)
{
	if (!is_shorthand(o))
		return xstrdup(".filter(v, type(v) == map)");
	return xasprintf("%s.map(v, type(v) == map ? v : dyn({'%s': v}))",
			 o->sub->or_true ? ".filter(v, v != true)" : "", o->sub->v[0].key);
}

/* Adds the values of @o in the mappings of @parent, which are in @variable, to @child. */
static void descend(const struct table_use *parent, const char *variable,
		    const struct option_def *o, struct table_use *child)
{
	const bool named = o->forms & FORM_NAMED, list = o->forms & (FORM_LIST | FORM_EACH);
	_cleanup_free_ char *mappings = to_mappings(o), *all = NULL,
			    *path = parent->path ? xasprintf("%s.%s", parent->path, o->key) : NULL;
	_cleanup_(cleanup_text) struct text t = {0};
	unsigned int depth = parent->depth + named + list;

	text__add(&t, ".filter(p, '%s' in p && p['%s'] != null).map(p, p['%s'])", o->key, o->key,
		  o->key);
	if (named && list)
		text__add(&t, ".map(m, m.map(k, " CEL_LIST("m[k]") "%s))", mappings);
	else if (named)
		text__add(&t, ".map(m, m.map(k, m[k])%s)", mappings);
	else if (list)
		text__add(&t, ".map(m, " CEL_LIST("m") "%s)", mappings);
	else
		text__add(&t, "%s", mappings);
	if (parent->single && depth > 1) {
		text__add(&t, "[?0].orValue([])");
		depth--;
	}
	all = nest(variable, parent->depth - 1, "map", t.v);
	add_source(child, all, depth, path, parent->single && !named && !list);
	child->open |= o->forms & FORM_SCALAR && option_table__has_scalar(o->sub);
	child->shorthand |= is_shorthand(o);
	child->hidden |=
		parent->hidden || o->sub->brief || (o->forms & FORM_LIST && o->forms & FORM_MAP);
}

static json_t *join_sources(const struct table_use *u)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const json_t *source;
	size_t i;

	json_array_foreach(u->sources, i, source) {
		const int missing = (int)(u->depth - json_integer_value(json_array_get(source, 1)));

		text__add(&t, "%sdyn(%.*s%s%.*s)", i ? " + " : "", missing, "[[[[[[[[",
			  json_string_value(json_array_get(source, 0)), missing, "]]]]]]]]");
	}
	return json_string(t.v);
}

/* --- the rules of one option ------------------------------------------------------------------ */

#define TIME_UNITS "{'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}"
#define RATIO_UNITS "{'': 100.0, '%': 1.0}"

/* The factors of lib/units.c. With a unit that is not here, the agents check the range. */
static const char *const units[] = {
	[OPTION_DURATION] = TIME_UNITS,
	[OPTION_DURATION_RAMP] = TIME_UNITS,
	[OPTION_PROBABILITY] = RATIO_UNITS,
	[OPTION_RATIO] = RATIO_UNITS,
	[OPTION_FRACTION] = RATIO_UNITS,
	[OPTION_BANDWIDTH] =
		"{'bit': 1.0, 'kbit': 1e3, 'mbit': 1e6, 'gbit': 1e9, 'tbit': 1e12, 'bps': 8.0, 'kbps': 8e3, 'mbps': 8e6, 'gbps': 8e9, 'tbps': 8e12}",
	[OPTION_SIZE] =
		"{'': 1.0, 'b': 1.0, 'kb': 1024.0, 'mb': 1048576.0, 'gb': 1073741824.0, 'kbit': 128.0, 'mbit': 131072.0}",
	[OPTION_NUMBER] = "{'': 1.0}",
	[OPTION_RATE] = "{'': 1.0, '/s': 1.0, '/m': 1.0 / 60.0, '/h': 1.0 / 3600.0}",
	[OPTION_UNSUPPORTED] = NULL,
};

/* Writes the bounds of @o as CEL on `n`, the list of its one or two numbers, and in words. */
static void bounds(const struct option_def *o, struct text *rule, struct text *words)
{
	const enum option_type type = option__value_type(o);
	const bool is_time = type == OPTION_DURATION || type == OPTION_DURATION_RAMP;
	char lo[32], hi[32];

	if (type == OPTION_PROBABILITY) {
		text__add(rule, "n.exists(x, x > 0.0) && n.all(x, x <= 100.0)");
		text__add(words, "more than 0%% and at most 100%%");
	} else if (type == OPTION_RATIO || type == OPTION_FRACTION) {
		text__add(rule, "n.all(x, x %s 100.0)", type == OPTION_RATIO ? "<=" : "<");
		text__add(words, "%s 100%%", type == OPTION_RATIO ? "at most" : "less than");
	} else if (type == OPTION_BANDWIDTH) {
		text__add(rule, "n.all(x, x > 0.0 && x <= 1e15)");
		text__add(words, "more than 0 and at most 1000tbit");
	} else if (type == OPTION_RATE) {
		text__add(rule, "n.all(x, x > 0.0 && x <= %lld.0)", (long long)o->hi);
		text__add(words, "more than 0 and at most %lld/s", (long long)o->hi);
	} else if (is_time && o->hi) {
		/* The parser rounds to nanoseconds. */
		text__add(rule, "n.all(x, x + 0.5 >= %lld.0 && x <= %lld.5)", (long long)o->lo,
			  (long long)o->hi);
		text__add(words, "at least %s and at most %s",
			  units__format_duration(o->lo, lo, sizeof(lo)),
			  units__format_duration(o->hi, hi, sizeof(hi)));
	} else if (units[type] && o->hi) {
		text__add(rule, "n.all(x, x >= %lld.0 && x <= %lld.0)", (long long)o->lo,
			  (long long)o->hi);
		text__add(words, "%lld to %lld", (long long)o->lo, (long long)o->hi);
	}
}

/*
 * Options with the same rule share a validation, because each one costs time in every request.
 * @rules has for each rule its message and its keys.
 */
static void add_rule(json_t *rules, const char *key, const char *rule, const char *message)
{
	_cleanup_free_ char *id = xasprintf("%s\n%s", rule, message);

	if (!json_object_get(rules, id))
		json_object_set_new(rules, id, json_pack("[s,s,[]]", rule, message));
	json_array_append_new(json_array_get(json_object_get(rules, id), 2), json_string(key));
}

static void add_range(json_t *rules, const struct option_def *o)
{
	_cleanup_(cleanup_text) struct text test = {0}, words = {0};
	_cleanup_free_ char *rule = NULL, *message = NULL;

	bounds(o, &test, &words);
	if (!test.n)
		return;
	rule = xasprintf(
		"[string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * %s[s.find('[a-zA-Z%%/]+').lowerAscii()])].all(n, %s)",
		units[option__value_type(o)], test.v);
	message = xasprintf("is out of range; expected %s", words.v);
	add_rule(rules, o->key, rule, message);
}

/* Writes the constraints that @schema has for the scalar `v`. Like the parser, they test its text. */
static void scalar_test(const json_t *schema, struct text *t)
{
	const char *pattern = json__text(schema, "pattern", NULL);
	const json_t *max = json_object_get(schema, "maximum");

	text__add(t, "type(v) != map && type(v) != list");
	if (!strcmp(json__text(schema, "type", ""), "boolean"))
		text__add(t, " && type(v) == bool");
	else if (!strcmp(json__text(schema, "type", ""), "integer"))
		pattern = "^[0-9]+$";
	/* CEL prints a small number with an exponent. */
	if (pattern)
		text__add(t, " && (type(v) == double && v < 0.001 || string(v).matches(r'%s'))",
			  pattern);
	if (json_object_get(schema, "minLength"))
		text__add(t, " && v != ''");
	if (max)
		text__add(
			t,
			" && (!string(v).matches('^[0-9]+$') || double(v) >= %lld.0 && double(v) <= %lld.0)",
			(long long)json__integer(schema, "minimum", 0),
			(long long)json_integer_value(max));
}

static char *form_message(const struct option_def *o)
{
	struct text t = {0};

	text__add(&t, "has an invalid value");
	for (size_t i = 0; o->choices && o->choices[i]; i++)
		text__add(&t, "%s%s", i ? ", " : "; expected e.g. ", o->choices[i]);
	if (!o->choices && !o->sub && (o->example || o->def))
		text__add(&t, "; expected e.g. %s", o->example ?: o->def);
	return text__take(&t);
}

/* The CRD has no type for a value of several forms, and does not describe the items of its list. */
static void add_form(json_t *rules, const struct option_def *o, bool hidden)
{
	json_auto_t *schema = schema__of_scalar(o);
	const bool list = o->forms & FORM_LIST, scalar = o->forms & FORM_SCALAR || !o->sub;
	const bool typed = !json_object_get(schema, "x-kubernetes-preserve-unknown-fields");
	_cleanup_(cleanup_text) struct text t = {0};
	_cleanup_free_ char *message = form_message(o);

	if (o->forms & FORM_NAMED || o->forms & FORM_EACH ||
	    (!o->sub && !o->choices && option__value_type(o) == OPTION_ANY))
		return;
	if (!hidden && (o->sub ? !scalar : typed && !(list && o->forms & FORM_SCALAR)))
		return;
	if (list && !(o->forms & FORM_NULL))
		text__add(&t, "self[k] != [] && ");
	text__add(&t, "%s.all(v, ", list ? CEL_LIST("self[k]") : "[self[k]]");
	if (!o->sub)
		scalar_test(schema, &t);
	else if (scalar && o->sub->scalar)
		text__add(&t, "type(v) == map || type(v) != list && string(v).matches(r'%s')",
			  o->sub->scalar);
	else if (scalar && option_table__has_scalar(o->sub))
		text__add(&t, "type(v) != list");
	else
		text__add(&t, "type(v) == map");
	text__add(&t, ")");
	add_rule(rules, o->key, t.v, message);
}

/* --- validations ------------------------------------------------------------------------------ */

static void add_validation(json_t *policy, const struct table_use *u, const char *variable,
			   const char *rule, const char *message)
{
	_cleanup_free_ char *body = xasprintf(".all(self, %s)", rule),
			    *all = nest(variable, u->depth - 1, "all", body);

	json_array_append_new(
		json_object_get(policy, "validations"),
		json_pack("{s:s,s:o}", "expression", all, "message",
			  json_sprintf("%s: %s", u->path ?: u->table->what, message)));
}

static void add_option_rules(json_t *policy, const struct table_use *u, const char *variable)
{
	json_auto_t *rules = json_object();
	const json_t *group, *key;
	const char *id;
	size_t i;

	for (const struct option_def *o = u->table->v; o < u->table->v + u->table->n; o++) {
		if (o->local_only)
			add_rule(rules, o->key, "false", "is not available in a cluster");
		if (o->local_only || o->type == OPTION_UNSUPPORTED)
			continue;
		add_range(rules, o);
		add_form(rules, o, u->hidden || (u->shorthand && o == u->table->v));
	}
	json_object_foreach(rules, id, group) {
		const json_t *keys = json_array_get(group, 2);
		_cleanup_(cleanup_text) struct text message = {0};
		_cleanup_free_ char *list = json_dumps(keys, 0), *rule = NULL;

		json_array_foreach(keys, i, key)
			text__add(&message, "%s`%s`", i ? " or " : "", json_string_value(key));
		text__add(&message, " %s", json_string_value(json_array_get(group, 1)));
		rule = xasprintf("%s.all(k, !(k in self) || self[k] == null || %s)", list,
				 json_string_value(json_array_get(group, 0)));
		add_validation(policy, u, variable, rule, message.v);
	}
}

/* Where the CRD does not describe a mapping, it neither removes nor requires any key. */
static void add_key_rules(json_t *policy, const struct table_use *u, const char *variable)
{
	_cleanup_(cleanup_text) struct text rule = {0}, message = {0};

	text__add(&rule, "self.all(k, k in [");
	text__add(&message, "unknown or missing key; expected");
	for (size_t i = 0; i < u->table->n; i++) {
		const struct option_def *o = &u->table->v[i];

		text__add(&rule, "%s'%s'", i ? ", " : "", o->key);
		if (!o->local_only)
			text__add(&message, " `%s`%s", o->key, o->required ? " (required)" : "");
	}
	text__add(&rule, "])");
	for (const struct option_def *o = u->table->v; o < u->table->v + u->table->n; o++)
		if (o->required && !o->unless)
			text__add(&rule, " && '%s' in self", o->key);
	add_validation(policy, u, variable, rule.v, message.v);
}

void policy__add_tables(json_t *policy, const struct policy_root *roots, size_t n)
{
	struct table_uses uses = {0};

	for (size_t i = 0; i < n; i++)
		collect(&uses, roots[i].table);
	for (size_t i = 0; i < n; i++)
		add_source(find(&uses, roots[i].table), roots[i].list, 1, "spec", true);
	for (size_t i = uses.n; i-- > 0;) {
		struct table_use *u = &uses.v[i];
		char variable[24];

		snprintf(variable, sizeof(variable), "t%zu", uses.n - i);
		policy__add_variable(policy, variable, join_sources(u));
		for (const struct option_def *o = u->table->v; o < u->table->v + u->table->n; o++)
			if (has_table(o))
				descend(u, variable, o, find(&uses, o->sub));
		if (u->hidden || u->open)
			add_key_rules(policy, u, variable);
		add_option_rules(policy, u, variable);
		for (const struct cel_rule *r = u->table->policy; r && r->rule; r++)
			add_validation(policy, u, variable, r->rule, r->message);
		json_decref(u->sources);
		free(u->path);
	}
	free(uses.v);
}
