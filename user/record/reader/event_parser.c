// SPDX-License-Identifier: GPL-2.0-only
#include "record/reader/event_parser.h"

#include "lib/array.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

/*
 * ---- the fast path ----
 *
 * Nearly all lines of a long record are operations and samples: one flat object, as the recorder
 * writes it. These are parsed without a JSON tree, which is ten times faster. All other lines go to
 * jansson: those with white space, escapes, non-ASCII characters, fractions or arrays, and invalid
 * ones.
 */

/* True if the event @type, which ends with a quote, is parsed through event__get() only. */
static bool is_flat_type(const char *type)
{
	static const char *const types[] = {"op\"", "role\"", "traffic\"", "listen\"",
					    "role_change\""};

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (!strncmp(type, types[i], strlen(types[i])))
			return true;
	return false;
}

/* Return the closing quote of the string that starts at @p, or NULL. */
static char *string_end(char *p)
{
	for (p++; *p != '"'; p++)
		if (*p < ' ' || *p > '~' || *p == '\\')
			return NULL;
	return p;
}

static char *number_end(char *p, struct event_field *ret)
{
	bool negative = *p == '-';
	char *first = p + negative;
	int64_t v = 0;

	for (p = first; isdigit((unsigned char)*p) && p - first < 18; p++)
		v = v * 10 + (*p - '0');
	if (p == first || (*first == '0' && (p - first > 1 || negative)) ||
	    (*p != ',' && *p != '}'))
		return NULL;
	*ret = (struct event_field){.type = FIELD_INT, .i = negative ? -v : v};
	return p;
}

/* Parse the value at @p. Returns its end, or NULL. */
static char *value_end(char *p, struct event_field *ret)
{
	if (*p == '"') {
		*ret = (struct event_field){.type = FIELD_STRING, .s = p + 1};
		p = string_end(p);
		return p ? p + 1 : NULL;
	}
	*ret = (struct event_field){.type = FIELD_NONE};
	if (!strncmp(p, "null", 4))
		return p + 4;
	*ret = (struct event_field){.type = FIELD_BOOL, .i = *p == 't'};
	if (!strncmp(p, "true", 4))
		return p + 4;
	return !strncmp(p, "false", 5) ? p + 5 : number_end(p, ret);
}

static const struct event_field *find_flat(const struct flat_event *f, const char *key, size_t len)
{
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].len == len && !memcmp(f->v[i].key, key, len))
			return &f->v[i].field;
	return NULL;
}

static bool split_flat(struct flat_event *f, char *p, const char *end)
{
	do {
		char *key = p + 2, *to = p[1] == '"' ? string_end(p + 1) : NULL;

		if (!to || to[1] != ':' || f->n == ARRAY_SIZE(f->v) ||
		    find_flat(f, key, (size_t)(to - key)))
			return false;
		p = value_end(to + 2, &f->v[f->n].field);
		f->v[f->n].key = key;
		f->v[f->n++].len = (size_t)(to - key);
	} while (p && *p == ',');
	return p && *p == '}' && (p + 1 == end || (p[1] == '\n' && p + 2 == end));
}

bool event__parse_flat(struct event_parser *ep, char *line, size_t len)
{
	struct flat_event *f = &ep->flat;
	const struct event_field *type;

	f->n = 0;
	type = *line == '{' && split_flat(f, line, line + len) ? find_flat(f, "type", 4) : NULL;
	if (!type || type->type != FIELD_STRING || !is_flat_type(type->s)) {
		f->n = 0; /* otherwise event__get() would return these fields for a NULL object */
		return false;
	}
	/* Modify the line only now, when it is certain that jansson will not need it. */
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].field.type == FIELD_STRING) {
			char *s = (char *)f->v[i].field.s;

			s[strcspn(s, "\"")] = '\0';
		}
	return true;
}

struct event_field event__get(struct event_parser *ep, const json_t *o, const char *key)
{
	const struct event_field *flat = o ? NULL : find_flat(&ep->flat, key, strlen(key));
	const json_t *v = json_object_get(o, key);

	if (flat)
		return *flat;
	if (!v || json_is_null(v))
		return (struct event_field){.type = FIELD_NONE};
	if (json_is_integer(v))
		return (struct event_field){.type = FIELD_INT, .i = json_integer_value(v)};
	if (json_is_string(v))
		return (struct event_field){.type = FIELD_STRING, .s = json_string_value(v)};
	if (json_is_boolean(v))
		return (struct event_field){.type = FIELD_BOOL, .i = json_is_true(v)};
	return (struct event_field){.type = json_is_array(v) ? FIELD_ARRAY : FIELD_OTHER,
				    .json = v};
}

/* ---- typed fields ---- */

void event__error(struct event_parser *ep, const char *fmt, ...)
{
	char message[512];
	va_list ap;

	if (ep->err->code)
		return;
	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	if (ep->type)
		err__set(ep->err, -EINVAL, "%s:%zu: event `%.40s`: %s", ep->name, ep->line,
			 ep->type, message);
	else
		err__set(ep->err, -EINVAL, "%s:%zu: %s", ep->name, ep->line, message);
}

/* Return the field @key if it has the right @type, else FIELD_NONE. */
static struct event_field typed_field(struct event_parser *ep, const json_t *o, const char *key,
				      enum field_presence presence, enum field_type type,
				      const char *expected)
{
	struct event_field m = event__get(ep, o, key);

	if (m.type == type)
		return m;
	if (m.type != FIELD_NONE)
		event__error(ep, "`%s`: expected %s", key, expected);
	else if (presence == REQUIRED)
		event__error(ep, "`%s` is missing", key);
	return (struct event_field){.type = FIELD_NONE};
}

int64_t event__int(struct event_parser *ep, const json_t *o, const char *key,
		   enum field_presence presence, int64_t lo, int64_t hi)
{
	struct event_field m = typed_field(ep, o, key, presence, FIELD_INT, "an integer");

	if (m.type == FIELD_NONE)
		return presence == REQUIRED ? lo : HISTORY_NONE;
	if (m.i >= lo && m.i <= hi)
		return m.i;
	event__error(ep, "`%s`: %lld is out of range, expected %lld to %lld", key, (long long)m.i,
		     (long long)lo, (long long)hi);
	return lo;
}

int event__int_or_zero(struct event_parser *ep, const json_t *o, const char *key, int hi)
{
	int64_t x = event__int(ep, o, key, OPTIONAL, 0, hi);

	return x == HISTORY_NONE ? 0 : (int)x;
}

int64_t event__time(struct event_parser *ep, const json_t *o, const char *key,
		    enum field_presence presence)
{
	return event__int(ep, o, key, presence, -HISTORY_T_MAX, HISTORY_T_MAX);
}

int64_t event__count(struct event_parser *ep, const json_t *o, const char *key,
		     enum field_presence presence)
{
	return event__int(ep, o, key, presence, 0, HISTORY_N_MAX);
}

double event__number(struct event_parser *ep, const json_t *o, const char *key)
{
	struct event_field m = event__get(ep, o, key);
	double x = m.type == FIELD_INT ? (double)m.i : json_real_value(m.json);

	if (m.type == FIELD_NONE)
		return -1;
	if (m.type != FIELD_INT && !json_is_real(m.json))
		event__error(ep, "`%s`: expected a number", key);
	else if (!isfinite(x) || x < 0 || x > 1e15)
		event__error(ep, "`%s`: out of range, expected 0 to 1e15", key);
	return x;
}

const char *event__intern(struct event_parser *ep, const char *s)
{
	void *at = json_object_iter_at(ep->strings, s);

	if (!at) {
		/* jansson does not move a key as long as its object exists. */
		json_object_set_new_nocheck(ep->strings, s, json_null());
		at = json_object_iter_at(ep->strings, s);
	}
	return json_object_iter_key(at);
}

const char *event__string(struct event_parser *ep, const json_t *o, const char *key,
			  enum field_presence presence)
{
	struct event_field m = typed_field(ep, o, key, presence, FIELD_STRING, "a string");

	return m.s ? event__intern(ep, m.s) : NULL;
}

bool event__bool(struct event_parser *ep, const json_t *o, const char *key,
		 enum field_presence presence)
{
	return typed_field(ep, o, key, presence, FIELD_BOOL, "true or false").i;
}

int event__enum(struct event_parser *ep, const json_t *o, const char *key, const char *const *names,
		size_t n)
{
	struct event_field m = typed_field(ep, o, key, REQUIRED, FIELD_STRING, "a string");

	for (size_t i = 0; m.s && i < n; i++)
		if (!strcmp(m.s, names[i]))
			return (int)i;
	if (m.s)
		event__error(ep, "`%s`: unknown value `%.60s`", key, m.s);
	return 0;
}

const json_t *event__array(struct event_parser *ep, const json_t *o, const char *key,
			   enum field_presence presence)
{
	return typed_field(ep, o, key, presence, FIELD_ARRAY, "an array").json;
}

const json_t *event__object(struct event_parser *ep, const json_t *o, const char *key)
{
	const json_t *x = json_object_get(o, key);

	if (x && !json_is_object(x) && !json_is_null(x))
		event__error(ep, "`%s`: expected an object", key);
	return x;
}

void event__check_element(struct event_parser *ep, const json_t *x, const char *array, size_t i)
{
	if (!json_is_object(x))
		event__error(ep, "`%s`[%zu]: expected an object", array, i);
}

bool event__range(const json_t *x, int64_t lo, int64_t hi, int64_t ret[2])
{
	const json_t *first = json_array_get(x, 0), *last = json_array_get(x, 1);

	ret[0] = json_integer_value(first);
	ret[1] = json_integer_value(last);
	return json_array_size(x) == 2 && json_is_integer(first) && json_is_integer(last) &&
	       lo <= ret[0] && ret[0] <= ret[1] && ret[1] <= hi;
}

void event__declare(struct event_parser *ep, struct name_table *names, const char *name)
{
	if (!names->index)
		names->index = json_object();
	if (json_object_get(names->index, name))
		event__error(ep, "%s `%.60s` is declared twice", names->kind, name);
	json_object_set_new_nocheck(names->index, name,
				    json_integer((json_int_t)json_object_size(names->index)));
}

int event__lookup(struct event_parser *ep, const struct name_table *names, const char *name)
{
	const json_t *i = json_object_get(names->index, name);

	if (!name)
		event__error(ep, "expected the name of a %s", names->kind);
	else if (!i)
		event__error(ep, "%s `%.60s` is not in the run event", names->kind, name);
	return (int)json_integer_value(i);
}

int event__name(struct event_parser *ep, const struct name_table *names, const json_t *o,
		const char *key)
{
	struct event_field m = event__get(ep, o, key);

	if (m.type == FIELD_NONE)
		event__error(ep, "`%s` is missing", key);
	return event__lookup(ep, names, m.s);
}

int event__node(struct event_parser *ep, const json_t *o, const char *key)
{
	return event__get(ep, o, key).type == FIELD_NONE ? HISTORY_OTHER
							 : event__name(ep, &ep->nodes, o, key);
}

int event__edge_end(struct event_parser *ep, const json_t *string)
{
	const char *name = json_string_value(string);

	if (name && !strcmp(name, "other") && !json_object_get(ep->nodes.index, "other"))
		return HISTORY_OTHER;
	return event__lookup(ep, &ep->nodes, name);
}

void event_parser__init(struct event_parser *ep, const char *name, json_t *strings,
			struct error *err)
{
	*ep = (struct event_parser){
		.name = name,
		.strings = strings,
		.err = err,
		.nodes.kind = "node",
		.faults.kind = "fault",
		.resources.kind = "resource",
		.probes.kind = "probe",
		.workloads.kind = "workload",
		.hosts.kind = "host",
	};
}

void event_parser__reset(struct event_parser *ep)
{
	json_decref(ep->nodes.index);
	json_decref(ep->faults.index);
	json_decref(ep->resources.index);
	json_decref(ep->probes.index);
	json_decref(ep->workloads.index);
	json_decref(ep->keys.index);
	json_decref(ep->hosts.index);
}
