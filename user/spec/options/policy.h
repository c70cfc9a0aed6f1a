/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * policy.h: option tables as the CEL of a ValidatingAdmissionPolicy. Pure functions.
 *
 * The rules of a CRD cannot see a value that has several forms, and are bounded by its size and by
 * an estimate of their worst cost. A policy sees the whole object and pays only the actual cost.
 * A rule that cannot be evaluated, e.g. because a key is missing, does not reject the object.
 */
#ifndef CHAOS_POLICY_H
#define CHAOS_POLICY_H

#include <jansson.h>

struct option_table;

struct policy_root {
	const struct option_table *table;
	const char *list; /* a CEL list with the spec, or an empty one for another kind */
};

/*
 * Appends to the lists `variables` and `validations` of @policy. They check what the tables say and
 * the schema of the CRD cannot, and the rules in option_table.policy.
 */
void policy__add_tables(json_t *policy, const struct policy_root *roots, size_t n);
/* Appends a variable. Takes ownership of the string @expression. */
void policy__add_variable(json_t *policy, const char *name, json_t *expression);

/* Parts of rules. KEYS is the contents of a CEL list of keys of `self`, e.g. "'from', 'to'". */
/* clang-format off */
#define CEL_LIST(x) "(type(" x ") == list ? " x " : [" x "])"
#define CEL_TIME(x) "duration(string(" x ").trim())"
#define CEL_GET(key, otherwise) "self[?'" key "'].orValue(dyn(" otherwise "))"
#define CEL_HAS(keys) "[" keys "].exists(k, k in self)"
#define CEL_COUNT(keys) "size([" keys "].filter(k, k in self && self[k] != null))"
#define CEL_IF(keys, rule) "!" CEL_HAS(keys) " || (" rule ")"
#define CEL_UNIQUE(list) "[" list "].all(l, l.all(a, l.exists_one(b, a == b)))"
#define CEL_PERCENT(x) \
	"(string(" x ").endsWith('%') ? double(" x ".replace('%', '')) : double(" x ") * 100.0)"
/* @rule is about `v`, the text of each scalar, or of each scalar in a list. */
#define CEL_EACH(keys, rule) \
	"[" keys "].all(k, !(k in self) || " CEL_LIST("self[k]") \
	".all(x, type(x) == map || [string(x)].all(v, " rule ")))"
#define CEL_MATCH(keys, regex) CEL_EACH(keys, "v.matches(r'" regex "')")
/* @rule is about each name `k` and value `v` of mappings. */
#define CEL_PAIRS(keys, rule) \
	"[" keys "].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, " rule ")))"
/* `v` is a number, or two in ascending order with @separator between them. */
#define CEL_ASCENDING(separator) "[v.split('" separator "')].all(p, int(p[0]) <= int(p[size(p) - 1]))"
/* clang-format on */

#endif
