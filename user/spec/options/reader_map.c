// SPDX-License-Identifier: GPL-2.0-only
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/text.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>

/* --- lists and mappings ----------------------------------------------------------------------- */

size_t reader__list(struct reader *r, const struct yaml_node *n, const char *what)
{
	if (n->kind != YAML_SEQUENCE && !yaml__is_null(n))
		return 1;
	if (n->kind != YAML_SEQUENCE || !n->n) {
		reader__error(r, n->pos, "%s; expected %s",
			      n->kind == YAML_SEQUENCE ? "empty list" : "found nothing", what);
		return 0;
	}
	if (n->n > LIST_MAX) {
		reader__error(r, n->pos, "a list of %zu; expected at most %d", n->n, LIST_MAX);
		return 0;
	}
	return n->n;
}

const struct yaml_node *reader__item(const struct yaml_node *n, size_t i)
{
	return n->kind == YAML_SEQUENCE ? n->items[i] : n;
}

static int by_text(const void *a, const void *b)
{
	const struct yaml_node *const *x = a, *const *y = b;
	int c = strcmp((*x)->text, (*y)->text);

	return c ?: CMP((*x)->pos.line, (*y)->pos.line) ?: CMP((*x)->pos.col, (*y)->pos.col);
}

/* Duplicate keys are neighbours in a sorted list, so thousands of keys are fast too. */
static bool unique_keys(struct reader *r, const struct yaml_node *n)
{
	_cleanup_free_ const struct yaml_node **keys =
		xcalloc(n->n / 2 + 1, sizeof(struct yaml_node *));
	bool ok = true;

	for (size_t i = 0; i < n->n / 2; i++)
		keys[i] = n->items[2 * i];
	qsort(keys, n->n / 2, sizeof(*keys), by_text);
	for (size_t i = 1; i < n->n / 2; i++) {
		if (strcmp(keys[i]->text, keys[i - 1]->text))
			continue;
		reader__error(r, keys[i]->pos, "duplicate key `%.64s`; the first is at %d:%d",
			      keys[i]->text, keys[i - 1]->pos.line, keys[i - 1]->pos.col);
		ok = false;
	}
	return ok;
}

size_t reader__pairs(struct reader *r, const struct yaml_node *n, const char *what)
{
	if (n->kind != YAML_MAPPING)
		return reader__expected(r, n, what);
	if (n->n / 2 > LIST_MAX) {
		reader__error(r, n->pos, "a mapping of %zu; expected at most %d", n->n / 2,
			      LIST_MAX);
		return 0;
	}
	for (size_t i = 0; i < n->n; i += 2) {
		if (n->items[i]->kind != YAML_SCALAR)
			return reader__refuse(r, n->items[i], "as a key; expected text");
	}
	return unique_keys(r, n) ? n->n / 2 : 0;
}

bool reader__check_name(struct reader *r, struct pos pos, const char *name)
{
	size_t len = strlen(name), good = 0;

	while (isalnum((unsigned char)name[good]) ||
	       (good && good < len && strchr("-_.", name[good])))
		good++;
	if (len && len <= NAME_MAX_LEN && good == len)
		return true;
	reader__error(
		r, pos,
		"`%.64s` is not a valid name; expected letters, digits, `-`, `_`, `.`, at most 63",
		name);
	return false;
}

void reader__refuse_key(struct reader *r, const struct yaml_node *map, const char *key,
			const char *why)
{
	const struct yaml_node *value = yaml__get(map, key);

	if (value)
		reader__error(r, value->pos, "`%s` %s", key, why);
}

size_t reader__count(const struct yaml_node *map, const struct option_def *options, size_t n)
{
	size_t found = 0;

	for (size_t i = 0; i < n; i++)
		found += yaml__get(map, options[i].key) != NULL;
	return found;
}

/* --- tables ----------------------------------------------------------------------------------- */

enum { KEYS_SIZE = 256 };

/* The valid keys of a table as "a, b, c", for a key that is not in this version. */
static const char *key_list(const struct option_table *t, char buf[KEYS_SIZE])
{
	struct text list = text__in(buf, KEYS_SIZE);

	for (size_t i = 0; i < t->n; i++)
		if (t->v[i].type != OPTION_UNSUPPORTED)
			text__add(&list, "%s%s", list.n ? ", " : "", t->v[i].key);
	return buf;
}

/* The hint is a key that the mapping does not have yet: for `form` beside `for`, it is `from`. */
static void unknown_key(struct reader *r, const struct yaml_node *map, const struct yaml_node *key,
			const struct option_table *t)
{
	const char *words[64];
	char hint[HINT_SIZE], list[KEYS_SIZE];
	size_t n = 0;

	for (size_t i = 0; i < t->n && n < ARRAY_SIZE(words); i++)
		if (!yaml__get(map, t->v[i].key))
			words[n++] = t->v[i].key;
	reader__hint(r, key->text, words, n, hint);
	reader__error(r, key->pos, "unknown key `%.64s`%s%s", key->text,
		      *hint ? hint : "; expected ", *hint ? "" : key_list(t, list));
}

static const struct option_def *find_option(const struct option_table *t, const char *key)
{
	for (size_t i = 0; i < t->n; i++)
		if (!strcmp(t->v[i].key, key))
			return &t->v[i];
	return NULL;
}

static void read_each(struct reader *r, const struct option_def *o, const struct yaml_node *value,
		      void *array)
{
	const bool none = yaml__is_null(value) || (value->kind == YAML_SEQUENCE && !value->n);
	const size_t count = none && o->forms & FORM_NULL ? 0 : reader__list(r, value, o->list);

	for (size_t i = 0; i < count; i++) {
		size_t path = reader__enter(r, NULL, i);

		r->option = o;
		o->parse(r, reader__item(value, i),
			 array__add(array, option__length(o, array), o->size));
		reader__leave(r, path);
	}
}

static void read_option(struct reader *r, const struct option_def *o, const struct yaml_node *value,
			void *obj)
{
	/* Without @obj, the caller handles all values itself. */
	void *field = obj ? (char *)obj + o->offset : NULL;
	size_t n = 0;
	uint64_t x;
	int word;

	switch (o->type) {
	case OPTION_STRING:
		reader__string(r, value, o->unit ? o->unit : "text", field);
		break;
	case OPTION_BOOL:
		reader__bool(r, value, field);
		break;
	case OPTION_UINT:
		if (reader__u64(r, value, (uint64_t)o->lo, (uint64_t)o->hi, &x))
			*(unsigned int *)field = (unsigned int)x;
		break;
	case OPTION_PORT:
		if (reader__u64(r, value, 1, UINT16_MAX, &x))
			*(uint16_t *)field = (uint16_t)x;
		break;
	case OPTION_DURATION:
		reader__duration(r, value, o->lo, o->hi, field);
		break;
	case OPTION_FRACTION:
		reader__fraction(r, value, field);
		break;
	case OPTION_PROBABILITY:
	case OPTION_RATIO:
	case OPTION_DURATION_RAMP:
	case OPTION_BANDWIDTH:
	case OPTION_SIZE:
	case OPTION_NUMBER:
		reader__ramp(r, value, o, field);
		break;
	case OPTION_RATE:
		reader__rate(r, value, o->hi, field);
		break;
	case OPTION_ENUM:
		while (o->words[n])
			n++;
		word = reader__word(r, value, o->unit ?: o->key, o->words, n);
		if (word >= 0)
			*(unsigned int *)field = (unsigned int)word;
		break;
	case OPTION_TABLE:
		reader__table(r, value, o->sub, field);
		break;
	case OPTION_CUSTOM:
		r->option = o;
		o->parse(r, value, field);
		break;
	case OPTION_ARRAY:
		read_each(r, o, value, field);
		break;
	case OPTION_ANY:
	case OPTION_TEXT:
	case OPTION_MANUAL:
	case OPTION_UNSUPPORTED:
		break;
	}
}

bool reader__table(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		   void *obj)
{
	char found[FOUND_SIZE], list[KEYS_SIZE];

	if (n->kind != YAML_MAPPING) {
		reader__error(r, n->pos, "found %s; expected %s: %s", reader__found(n, found),
			      t->what, key_list(t, list));
		return false;
	}
	if (n->n && !reader__pairs(r, n, t->what))
		return false;
	for (size_t i = 0; i < n->n; i += 2) {
		const struct option_def *o = find_option(t, n->items[i]->text);

		if (!o)
			unknown_key(r, n, n->items[i], t);
		else if (o->type == OPTION_UNSUPPORTED)
			reader__error(r, n->items[i]->pos, "`%s` is not in this version; it has %s",
				      o->key, o->instead ?: key_list(t, list));
	}
	for (const struct option_def *o = t->v; o < t->v + t->n; o++) {
		const struct yaml_node *value = yaml__get(n, o->key);
		size_t path = reader__enter(r, o->key, 0);

		if (value)
			read_option(r, o, value, obj);
		reader__leave(r, path);
		if (!value && o->required && !(o->unless && yaml__get(n, o->unless)))
			reader__error(r, n->pos, "%s needs `%s`", t->what, o->key);
	}
	return true;
}

bool reader__short(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		   void *obj)
{
	if (!yaml__is_string(n))
		return reader__table(r, n, t, obj);
	read_option(r, &t->v[0], n, obj);
	return true;
}
