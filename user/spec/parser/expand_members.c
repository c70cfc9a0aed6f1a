// SPDX-License-Identifier: GPL-2.0-only
/*
 * expand_members.c: an endpoint name followed by a slash and a star stands for the members that its
 * selector currently matches. Each member becomes an endpoint before the faults are parsed, so that
 * a partition can put them on different sides.
 */
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "spec/parser/selector.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct member_list {
	const char *endpoint; /* as it was written */
	struct yaml_node *names;
};

struct member_expansion {
	struct reader *r;
	struct yaml *y;
	struct yaml_node *endpoints;
	/* Cached lookups. Members can change at any time, so each name is resolved only once. */
	struct member_list *v;
	size_t n;
};

static bool is_members(const struct yaml_node *n)
{
	const size_t len = n && n->kind == YAML_SCALAR ? strlen(n->text) : 0;

	return len > 2 && !strcmp(n->text + len - 2, "/*");
}

/* Adds an endpoint for each member in @found, which maps names to selectors. */
static void add_endpoints(struct member_expansion *m, const struct yaml_node *found, struct pos pos,
			  struct yaml_node *ret)
{
	for (size_t i = 0; i < found->n; i += 2) {
		struct yaml_node *name = yaml__new_string(m->y, found->items[i]->text);

		name->pos = pos;
		yaml__add(ret, name);
		if (!yaml__get(m->endpoints, name->text))
			yaml__put(m->y, m->endpoints, name->text, found->items[i + 1]);
	}
}

static bool resolve_members(struct member_expansion *m, const struct yaml_node *n,
			    struct yaml_node **ret)
{
	_cleanup_free_ char *name = xstrndup(n->text, strlen(n->text) - 2), *text = NULL;
	const struct yaml_node *endpoint = yaml__get(m->endpoints, name);
	json_auto_t *found = NULL;
	struct selector s = {0};
	struct error err = {0};
	struct pos pos;
	int r;

	if (!m->r->ctx->members)
		reader__error(m->r, n->pos, "`%s`: members can only be listed outside a cluster",
			      n->text);
	else if (!endpoint || endpoint->kind != YAML_MAPPING)
		reader__error(m->r, n->pos, "`%s`: no `%s` in `endpoints` that has one selector",
			      n->text, name);
	else if (yaml__get(endpoint, "ssh"))
		reader__error(
			m->r, n->pos,
			"`%s`: members cannot be listed on another machine; expected an endpoint for each",
			n->text);
	else if (parse_selector(m->r, endpoint, &s), s.query && !reader__errors(m->r)) {
		r = m->r->ctx->members(s.query, &found, &err);
		if (r)
			reader__error(m->r, n->pos, "`%s`: %s", n->text, err.msg);
	} else if (!reader__errors(m->r)) {
		reader__error(m->r, n->pos, "`%s`: this selector has only one member", n->text);
	}
	selector__reset(&s);
	text = found ? json_dumps(found, 0) : NULL;
	if (!text)
		return false;
	return !yaml__parse_included(m->y, "members", text, strlen(text), ret, &pos, &err);
}

/* The list of the member names that @n stands for. It is empty after an error. */
static struct yaml_node *names_of(struct member_expansion *m, const struct yaml_node *n)
{
	struct yaml_node *list, *found = NULL;
	struct member_list *known;

	for (size_t i = 0; i < m->n; i++)
		if (!strcmp(m->v[i].endpoint, n->text))
			return m->v[i].names;
	list = yaml__new_sequence(m->y);
	known = ARRAY_ADD(m->v, m->n);
	list->pos = n->pos;
	*known = (struct member_list){n->text, list};
	if (resolve_members(m, n, &found))
		add_endpoints(m, found, n->pos, list);
	return list;
}

/* A new list with the items [@from, @to) of @list. */
static struct yaml_node *slice(struct member_expansion *m, const struct yaml_node *list,
			       size_t from, size_t to)
{
	struct yaml_node *p = yaml__new_sequence(m->y);

	p->pos = list->pos;
	for (size_t i = from; i < to; i++)
		yaml__add(p, list->items[i]);
	return p;
}

/* The value for @key of a partition: the members, divided into sides. */
static struct yaml_node *sides(struct member_expansion *m, struct yaml_node *partition,
			       const char *key, struct yaml_node *list)
{
	const size_t step = !strcmp(key, "halves") ? (list->n + 1) / 2 : 1;
	struct yaml_node *all;

	if (!strcmp(key, "bridge") && list->n && !yaml__get(partition, "of")) {
		yaml__put(m->y, partition, "of", slice(m, list, 1, list->n));
		return slice(m, list, 0, 1);
	}
	if (strcmp(key, "halves") != 0 && strcmp(key, "groups") != 0)
		return list;
	all = slice(m, list, 0, 0);
	for (size_t i = 0; i < list->n; i += step)
		yaml__add(all, slice(m, list, i, i + step < list->n ? i + step : list->n));
	return all;
}

/* @nested: the items of @n are sets, not names. */
static void expand_list(struct member_expansion *m, struct yaml_node *n, bool nested)
{
	struct yaml_node *out = slice(m, n, 0, 0), **items;
	size_t count;

	for (size_t i = 0; i < n->n; i++) {
		struct yaml_node *item = n->items[i],
				 *names = is_members(item) ? names_of(m, item) : NULL;

		if (!names || nested)
			yaml__add(out, names ? names : item);
		for (size_t k = 0; names && !nested && k < names->n; k++)
			yaml__add(out, names->items[k]);
	}
	/* Swap the items. Both nodes are owned by the document. */
	items = n->items;
	count = n->n;
	n->items = out->items;
	n->n = out->n;
	out->items = items;
	out->n = count;
}

static void expand(struct member_expansion *m, struct yaml_node *n, bool nested)
{
	struct yaml_node *value;

	if (n->kind == YAML_SEQUENCE)
		expand_list(m, n, nested);
	for (size_t i = 0; n->kind == YAML_SEQUENCE && i < n->n; i++)
		expand(m, n->items[i], false);
	for (size_t i = 0; n->kind == YAML_MAPPING && i < n->n; i += 2) {
		const char *key = n->items[i]->text;

		if (n->items[i]->kind != YAML_SCALAR)
			continue;
		if (is_members(n->items[i + 1])) {
			/* This may add a key and reallocate the items. */
			value = sides(m, n, key, names_of(m, n->items[i + 1]));
			n->items[i + 1] = value;
		} else {
			expand(m, n->items[i + 1],
			       !strcmp(key, "halves") || !strcmp(key, "groups"));
		}
	}
}

bool parse_expand_members(struct reader *r, struct yaml *y)
{
	static const char *const sets[] = {"from", "to", "except", "partition"};
	struct yaml_node *spec = yaml__get(y->root, "spec"), *faults = yaml__get(spec, "faults");
	struct member_expansion m = {.r = r, .y = y, .endpoints = yaml__get(spec, "endpoints")};
	const size_t errors = reader__errors(r);

	for (size_t i = 0; faults && faults->kind == YAML_SEQUENCE && i < faults->n; i++)
		for (size_t k = 0; k < ARRAY_SIZE(sets); k++) {
			struct yaml_node *set = yaml__get(faults->items[i], sets[k]);

			if (is_members(set))
				yaml__replace(faults->items[i], sets[k], names_of(&m, set));
			else if (set)
				expand(&m, set, false);
		}
	free(m.v);
	return reader__errors(r) == errors;
}
