// SPDX-License-Identifier: GPL-2.0-only
/*
 * expand_selectors.c: replaces each selector in the syntax of the command line by its mapping, so
 * that the other passes and the parser know only one form.
 */
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "spec/selector/selector.h"

#include <jansson.h>

static void expand_each(struct reader *r, struct yaml *y, struct yaml_node **value, bool nested);

static void expand_one(struct reader *r, struct yaml *y, struct yaml_node **slot, bool nested)
{
	struct yaml_node *n = *slot;
	struct selector s = {0};
	struct error err = {0};
	json_t *json;

	for (size_t i = 0; !nested && n->kind == YAML_MAPPING && i < n->n; i += 2)
		if (yaml__is(n->items[i], "not"))
			expand_each(r, y, &n->items[i + 1], true);
	if (!yaml__is_string(n))
		return;
	if (selector__parse_short(n->text, &s, &err)) {
		reader__error(r, n->pos, "%s", err.msg);
		return;
	}
	json = selector__json(&s);
	selector__reset(&s);
	if (json)
		*slot = yaml__from_json(y, n->pos, json);
}

static void expand_each(struct reader *r, struct yaml *y, struct yaml_node **value, bool nested)
{
	if ((*value)->kind != YAML_SEQUENCE) {
		expand_one(r, y, value, nested);
		return;
	}
	for (size_t i = 0; i < (*value)->n; i++)
		expand_one(r, y, &(*value)->items[i], nested);
}

bool parse_expand_selectors(struct reader *r, struct yaml *y)
{
	struct yaml_node *endpoints = yaml__get(yaml__get(y->root, "spec"), "endpoints");
	const size_t errors = reader__errors(r);

	for (size_t i = 1; endpoints && endpoints->kind == YAML_MAPPING && i < endpoints->n; i += 2)
		expand_each(r, y, &endpoints->items[i], false);
	return reader__errors(r) == errors;
}
