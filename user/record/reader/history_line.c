// SPDX-License-Identifier: GPL-2.0-only
/*
 * history_line.c: parses an event without a JSON tree, which is ten times faster. Nearly all lines
 * of a long record are operations and samples: one flat object, as the recorder writes it. All
 * other lines go to the JSON library: lines with other spaces, escapes, characters beyond ASCII,
 * fractions or lists, and lines that are not valid.
 */
#include "record/reader/history_reader.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <string.h>

/* Is @type, which ends with a quote, an event whose reader uses line__get() only? */
static bool is_plain(const char *type)
{
	static const char *const types[] = {"op\"", "role\"", "traffic\"", "listen\"",
					    "role_change\""};

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (!strncmp(type, types[i], strlen(types[i])))
			return true;
	return false;
}

/* The end of the string that begins after the quote at @p, or NULL. */
static char *string_end(char *p)
{
	for (p++; *p != '"'; p++)
		if (*p < ' ' || *p > '~' || *p == '\\')
			return NULL;
	return p;
}

static char *number_end(char *p, struct member *ret)
{
	bool negative = *p == '-';
	char *first = p + negative;
	int64_t v = 0;

	for (p = first; isdigit((unsigned char)*p) && p - first < 18; p++)
		v = v * 10 + (*p - '0');
	if (p == first || (*first == '0' && (p - first > 1 || negative)) ||
	    (*p != ',' && *p != '}'))
		return NULL;
	*ret = (struct member){.type = MEMBER_INT, .i = negative ? -v : v};
	return p;
}

/* Parse the value at @p. Returns its end, or NULL. */
static char *value_end(char *p, struct member *ret)
{
	if (*p == '"') {
		*ret = (struct member){.type = MEMBER_STRING, .s = p + 1};
		p = string_end(p);
		return p ? p + 1 : NULL;
	}
	*ret = (struct member){.type = MEMBER_NONE};
	if (!strncmp(p, "null", 4))
		return p + 4;
	*ret = (struct member){.type = MEMBER_BOOL, .i = *p == 't'};
	if (!strncmp(p, "true", 4))
		return p + 4;
	return !strncmp(p, "false", 5) ? p + 5 : number_end(p, ret);
}

static const struct member *find(const struct line_flat *f, const char *key, size_t len)
{
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].len == len && !memcmp(f->v[i].key, key, len))
			return &f->v[i].member;
	return NULL;
}

static bool split(struct line_flat *f, char *p, const char *end)
{
	do {
		char *key = p + 2, *to = p[1] == '"' ? string_end(p + 1) : NULL;

		if (!to || to[1] != ':' || f->n == ARRAY_SIZE(f->v) ||
		    find(f, key, (size_t)(to - key)))
			return false;
		p = value_end(to + 2, &f->v[f->n].member);
		f->v[f->n].key = key;
		f->v[f->n++].len = (size_t)(to - key);
	} while (p && *p == ',');
	return p && *p == '}' && (p + 1 == end || (p[1] == '\n' && p + 2 == end));
}

bool line__flat(struct line_reader *rd, char *line, size_t len)
{
	struct line_flat *f = &rd->flat;
	const struct member *type;

	f->n = 0;
	type = *line == '{' && split(f, line, line + len) ? find(f, "type", 4) : NULL;
	if (!type || type->type != MEMBER_STRING || !is_plain(type->s)) {
		f->n = 0; /* else line__get() would find these members in objects that are missing */
		return false;
	}
	/* change the line only now: before, the JSON library may still need it */
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].member.type == MEMBER_STRING) {
			char *s = (char *)f->v[i].member.s;

			s[strcspn(s, "\"")] = '\0';
		}
	return true;
}

struct member line__get(struct line_reader *rd, const json_t *o, const char *key)
{
	const struct member *flat = o ? NULL : find(&rd->flat, key, strlen(key));
	const json_t *v = json_object_get(o, key);

	if (flat)
		return *flat;
	if (!v || json_is_null(v))
		return (struct member){.type = MEMBER_NONE};
	if (json_is_integer(v))
		return (struct member){.type = MEMBER_INT, .i = json_integer_value(v)};
	if (json_is_string(v))
		return (struct member){.type = MEMBER_STRING, .s = json_string_value(v)};
	if (json_is_boolean(v))
		return (struct member){.type = MEMBER_BOOL, .i = json_is_true(v)};
	return (struct member){.type = json_is_array(v) ? MEMBER_ARRAY : MEMBER_OTHER, .json = v};
}
