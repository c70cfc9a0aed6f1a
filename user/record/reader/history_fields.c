// SPDX-License-Identifier: GPL-2.0-only
/* history_fields.c: reads members of an event, and checks their type and range. */
#include "record/reader/history_reader.h"

#include <math.h>
#include <string.h>

void line__bad(struct line_reader *rd, const char *fmt, ...)
{
	char what[512];
	va_list ap;

	if (rd->err->code)
		return;
	va_start(ap, fmt);
	vsnprintf(what, sizeof(what), fmt, ap);
	va_end(ap);
	if (rd->type)
		err__set(rd->err, -EINVAL, "%s:%zu: event `%.40s`: %s", rd->name, rd->line,
			 rd->type, what);
	else
		err__set(rd->err, -EINVAL, "%s:%zu: %s", rd->name, rd->line, what);
}

/* The member @key, if it has the right @type; else MEMBER_NONE. */
static struct member find(struct line_reader *rd, const json_t *o, const char *key, enum need need,
			  enum member_type type, const char *expected)
{
	struct member m = line__get(rd, o, key);

	if (m.type == type)
		return m;
	if (m.type != MEMBER_NONE)
		line__bad(rd, "`%s`: expected %s", key, expected);
	else if (need == REQUIRED)
		line__bad(rd, "`%s` is missing", key);
	return (struct member){.type = MEMBER_NONE};
}

int64_t line__int(struct line_reader *rd, const json_t *o, const char *key, enum need need,
		  int64_t lo, int64_t hi)
{
	struct member m = find(rd, o, key, need, MEMBER_INT, "an integer");

	if (m.type == MEMBER_NONE)
		return need == REQUIRED ? lo : HISTORY_NONE;
	if (m.i >= lo && m.i <= hi)
		return m.i;
	line__bad(rd, "`%s`: %lld is out of range, expected %lld to %lld", key, (long long)m.i,
		  (long long)lo, (long long)hi);
	return lo;
}

int line__small(struct line_reader *rd, const json_t *o, const char *key, int hi)
{
	int64_t x = line__int(rd, o, key, OPTIONAL, 0, hi);

	return x == HISTORY_NONE ? 0 : (int)x;
}

int64_t line__time(struct line_reader *rd, const json_t *o, const char *key, enum need need)
{
	return line__int(rd, o, key, need, -HISTORY_T_MAX, HISTORY_T_MAX);
}

int64_t line__count(struct line_reader *rd, const json_t *o, const char *key, enum need need)
{
	return line__int(rd, o, key, need, 0, HISTORY_N_MAX);
}

double line__number(struct line_reader *rd, const json_t *o, const char *key)
{
	struct member m = line__get(rd, o, key);
	double x = m.type == MEMBER_INT ? (double)m.i : json_real_value(m.json);

	if (m.type == MEMBER_NONE)
		return -1;
	if (m.type != MEMBER_INT && !json_is_real(m.json))
		line__bad(rd, "`%s`: expected a number", key);
	else if (!isfinite(x) || x < 0 || x > 1e15)
		line__bad(rd, "`%s`: out of range, expected 0 to 1e15", key);
	return x;
}

const char *line__keep(struct line_reader *rd, const char *s)
{
	void *at = json_object_iter_at(rd->h->strings, s);

	if (!at) {
		/* jansson does not move a key as long as its object exists. */
		json_object_set_new_nocheck(rd->h->strings, s, json_null());
		at = json_object_iter_at(rd->h->strings, s);
	}
	return json_object_iter_key(at);
}

const char *line__string(struct line_reader *rd, const json_t *o, const char *key, enum need need)
{
	struct member m = find(rd, o, key, need, MEMBER_STRING, "a string");

	return m.s ? line__keep(rd, m.s) : NULL;
}

bool line__bool(struct line_reader *rd, const json_t *o, const char *key, enum need need)
{
	return find(rd, o, key, need, MEMBER_BOOL, "true or false").i;
}

int line__word(struct line_reader *rd, const json_t *o, const char *key, const char *const *words,
	       size_t n)
{
	struct member m = find(rd, o, key, REQUIRED, MEMBER_STRING, "a string");

	for (size_t i = 0; m.s && i < n; i++)
		if (!strcmp(m.s, words[i]))
			return (int)i;
	if (m.s)
		line__bad(rd, "`%s`: unknown value `%.60s`", key, m.s);
	return 0;
}

const json_t *line__array(struct line_reader *rd, const json_t *o, const char *key, enum need need)
{
	return find(rd, o, key, need, MEMBER_ARRAY, "an array").json;
}

const json_t *line__object(struct line_reader *rd, const json_t *o, const char *key)
{
	const json_t *x = json_object_get(o, key);

	if (x && !json_is_object(x) && !json_is_null(x))
		line__bad(rd, "`%s`: expected an object", key);
	return x;
}

void line__element(struct line_reader *rd, const json_t *x, const char *array, size_t i)
{
	if (!json_is_object(x))
		line__bad(rd, "`%s`[%zu]: expected an object", array, i);
}

bool line__pair(const json_t *x, int64_t lo, int64_t hi, int64_t ret[2])
{
	const json_t *first = json_array_get(x, 0), *last = json_array_get(x, 1);

	ret[0] = json_integer_value(first);
	ret[1] = json_integer_value(last);
	return json_array_size(x) == 2 && json_is_integer(first) && json_is_integer(last) &&
	       lo <= ret[0] && ret[0] <= ret[1] && ret[1] <= hi;
}

void line__declare(struct line_reader *rd, struct reader_names *names, const char *name)
{
	if (!names->index)
		names->index = json_object();
	if (json_object_get(names->index, name))
		line__bad(rd, "%s `%.60s` is declared twice", names->what, name);
	json_object_set_new_nocheck(names->index, name,
				    json_integer((json_int_t)json_object_size(names->index)));
}

int line__known(struct line_reader *rd, const struct reader_names *names, const char *name)
{
	const json_t *i = json_object_get(names->index, name);

	if (!name)
		line__bad(rd, "expected the name of a %s", names->what);
	else if (!i)
		line__bad(rd, "%s `%.60s` is not in the run event", names->what, name);
	return (int)json_integer_value(i);
}

int line__name(struct line_reader *rd, const struct reader_names *names, const json_t *o,
	       const char *key)
{
	struct member m = line__get(rd, o, key);

	if (m.type == MEMBER_NONE)
		line__bad(rd, "`%s` is missing", key);
	return line__known(rd, names, m.s);
}

int line__node(struct line_reader *rd, const json_t *o, const char *key)
{
	return line__get(rd, o, key).type == MEMBER_NONE ? HISTORY_OTHER
							 : line__name(rd, &rd->nodes, o, key);
}

int line__end(struct line_reader *rd, const json_t *string)
{
	const char *name = json_string_value(string);

	if (name && !strcmp(name, "other") && !json_object_get(rd->nodes.index, "other"))
		return HISTORY_OTHER;
	return line__known(rd, &rd->nodes, name);
}
