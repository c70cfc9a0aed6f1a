// SPDX-License-Identifier: GPL-2.0-only
#include "record/reader/event_parser.h"

#include "lib/array.h"
#include "lib/cleanup.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

void event__error(struct event_parser *ep, const char *fmt, ...)
{
	char message[512];
	va_list ap;

	if (ep->err->code)
		return;
	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	if (ep->type < EVENT_TYPES)
		err__set(ep->err, -EINVAL, "%s:%zu: event `%s`: %s", ep->name, ep->line,
			 event_specs[ep->type].name, message);
	else
		err__set(ep->err, -EINVAL, "%s:%zu: %s", ep->name, ep->line, message);
}

/* ---- validation ---- */

static void check_order(struct event_parser *ep)
{
	if ((ep->type == EVENT_RUN) != !ep->n_events)
		event__error(ep, ep->n_events ? "there can be only one"
					      : "expected the run event first");
	if (ep->ended)
		event__error(ep, "it comes after the end event");
}

/* The version comes first, because it explains whatever else is unknown in a newer record. */
static void check_version(struct event_parser *ep)
{
	struct event_value version = event__get(ep, ep->root, "version");

	if (version.type != VALUE_INT)
		return;
	ep->version = (unsigned int)version.i;
	if (version.i > RECORD_VERSION)
		event__error(
			ep,
			"the record has version %lld, written by a newer chaos; this one reads versions 1 to %d",
			(long long)version.i, RECORD_VERSION);
}

static void check_fields(struct event_parser *ep, const struct field_spec *fields,
			 struct event_value *values)
{
	struct validation v = {.version = ep->version};
	char problem[256];

	for (const struct field_spec *f = fields; f->name; f++)
		if (!validate__field(&v, f, values++))
			return event__error(ep, "%s",
					    validation__describe(&v, problem, sizeof(problem)));
}

/* ep->type and ep->values are set. */
static void check_event(struct event_parser *ep, struct event_value head[HEAD_FIELDS])
{
	ep->hint = NULL;
	check_fields(ep, head_fields, head);
	ep->t_ns = head[HEAD_T_NS].i;
	ep->host = head[HEAD_HOST].s;
	check_order(ep);
	if (ep->type == EVENT_RUN)
		check_version(ep);
	check_fields(ep, event_specs[ep->type].fields, ep->values);
	ep->ended = ep->type == EVENT_END;
	ep->n_events++;
}

/*
 * ---- the fast path ----
 *
 * Nearly all lines of a long record are operations and samples: one flat object, as the recorder
 * writes it. These are parsed without a JSON tree, which is ten times faster. All other lines go to
 * jansson: those with white space, escapes, non-ASCII characters, fractions, arrays, or fields that
 * are unknown or repeated, and invalid ones.
 */

/* Return the closing quote of the string that starts at @p, or NULL. */
static char *string_end(char *p)
{
	for (p++; *p != '"'; p++)
		if (*p < ' ' || *p > '~' || *p == '\\')
			return NULL;
	return p;
}

static char *number_end(char *p, struct event_value *ret)
{
	bool negative = *p == '-';
	char *first = p + negative;
	int64_t v = 0;

	for (p = first; isdigit((unsigned char)*p) && p - first < 18; p++)
		v = v * 10 + (*p - '0');
	if (p == first || (*first == '0' && (p - first > 1 || negative)) ||
	    (*p != ',' && *p != '}'))
		return NULL;
	*ret = (struct event_value){.type = VALUE_INT, .i = negative ? -v : v};
	return p;
}

/* Parse the value at @p. Returns its end, or NULL. */
static char *value_end(char *p, struct event_value *ret)
{
	if (*p == '"') {
		*ret = (struct event_value){.type = VALUE_STRING, .s = p + 1};
		p = string_end(p);
		return p ? p + 1 : NULL;
	}
	*ret = (struct event_value){.type = VALUE_NONE};
	if (!strncmp(p, "null", 4))
		return p + 4;
	*ret = (struct event_value){.type = VALUE_BOOL, .i = *p == 't'};
	if (!strncmp(p, "true", 4))
		return p + 4;
	return !strncmp(p, "false", 5) ? p + 5 : number_end(p, ret);
}

/*
 * Parse "key":value at @p, and terminate its strings in place. Returns the comma or brace after it,
 * or NULL.
 */
static char *member_end(char *p, const char **ret_key, struct event_value *ret)
{
	char *to = *p == '"' ? string_end(p) : NULL;

	if (!to || to[1] != ':')
		return NULL;
	*to = '\0';
	*ret_key = p + 1;
	p = value_end(to + 2, ret);
	if (p && ret->type == VALUE_STRING)
		p[-1] = '\0';
	return p;
}

/* Parse t_ns and type, with which the recorder starts a line. Returns what follows, or NULL. */
static char *head_end(char *p, struct event_value head[HEAD_FIELDS])
{
	const char *key;

	for (int i = HEAD_T_NS; i <= HEAD_TYPE; i++) {
		p = *p == (i ? ',' : '{') ? member_end(p + 1, &key, &head[i]) : NULL;
		if (!p || strcmp(key, head_fields[i].name) != 0)
			return NULL;
	}
	return head[HEAD_TYPE].s ? p : NULL;
}

#define FLAT_MAX \
	65536 /* bytes; a longer line is not worth a copy, since no frequent event has one */

static bool parse_flat(struct event_parser *ep, struct event_value head[HEAD_FIELDS])
{
	const struct field_spec *fields, *f = NULL;
	uint64_t seen = 0;
	enum event_type type;
	char *p;

	if (ep->len > FLAT_MAX)
		return false;
	if (ep->copy_size <= ep->len) {
		ep->copy_size = 2 * ep->len + 1;
		ep->copy = xreallocarray(ep->copy, ep->copy_size, 1);
	}
	memcpy(ep->copy, ep->text, ep->len + 1);
	p = head_end(ep->copy, head);
	type = p ? event__find_type(head[HEAD_TYPE].s) : EVENT_TYPES;
	if (type == EVENT_TYPES || !event_specs[type].frequent)
		return false;
	fields = event_specs[type].fields;
	for (size_t i = 0; fields[i].name; i++)
		ep->values[i] = (struct event_value){0};
	while (*p == ',') {
		struct event_value x;
		const char *key;

		p = member_end(p + 1, &key, &x);
		if (!p)
			return false;
		if (x.s && !head[HEAD_HOST].s && !strcmp(key, head_fields[HEAD_HOST].name)) {
			head[HEAD_HOST] = x;
			continue;
		}
		f = field__find(fields, f, key);
		if (!f || seen >> (f - fields) & 1)
			return false;
		seen |= 1ULL << (f - fields);
		ep->values[f - fields] = x;
	}
	if (*p != '}' || p + 1 != ep->copy + ep->len)
		return false;
	ep->type = type;
	return true;
}

/* Parses a number of a range, and the character @next after it. Returns the position after that, or NULL. */
static const char *parse_bound(const char *p, char next, int64_t *ret)
{
	const size_t n = strspn(p, "0123456789");

	if (!n || n > 15 || (n > 1 && *p == '0') || p[n] != next)
		return NULL;
	*ret = strtoll(p, NULL, 10);
	return p + n + 1;
}

/*
 * A final read after an hour may have a million ranges, which take 200 bytes each in a JSON tree. This
 * parses them into ep->ranges, and returns the tree of the rest; or NULL if the line is any other.
 */
static json_t *parse_final_read(struct event_parser *ep)
{
	static const char type[] = ",\"type\":\"final\",", key[] = ",\"values\":[";
	const char *start = strchr(ep->text, ','), *p;
	_cleanup_free_ struct history_range *v = NULL;
	_cleanup_free_ char *rest = NULL;
	json_t *root;
	size_t n = 0;

	start = start && !strncmp(start, type, strlen(type)) ? strstr(start, key) : NULL;
	if (!start || strlen(ep->text) != ep->len)
		return NULL;
	start += strlen(key);
	p = start - 1;
	do {
		struct history_range *x = ARRAY_ADD(v, n);

		p = p[1] == '[' ? parse_bound(p + 2, ',', &x->first) : NULL;
		p = p ? parse_bound(p, ']', &x->last) : NULL;
		if (!p || x->first > x->last || (n > 1 && x->first <= x[-1].last + 1))
			return NULL;
	} while (*p == ',');
	rest = xasprintf("%.*s%s", (int)(start - ep->text), ep->text, p);
	root = *p == ']' ? json_loads(rest, JSON_REJECT_DUPLICATES, NULL) : NULL;
	if (root) {
		ep->ranges = TAKE_PTR(v);
		ep->n_ranges = n;
	}
	return root;
}

/* ---- lines ---- */

static void parse_tree(struct event_parser *ep)
{
	struct event_value head[HEAD_FIELDS];
	const struct field_spec *fields;

	if (!json_is_object(ep->root))
		return event__error(ep, "expected a JSON object");
	for (size_t i = 0; i < HEAD_FIELDS; i++)
		head[i] = event_value__of(json_object_get(ep->root, head_fields[i].name));
	if (!head[HEAD_TYPE].s)
		return event__error(ep, "expected an event: `type` is missing");
	ep->type = event__find_type(head[HEAD_TYPE].s);
	if (ep->type == EVENT_TYPES)
		return event__error(ep, "event `%.40s`: no such event", head[HEAD_TYPE].s);
	fields = event_specs[ep->type].fields;
	for (size_t i = 0; fields[i].name; i++)
		ep->values[i] = event_value__of(json_object_get(ep->root, fields[i].name));
	check_event(ep, head);
}

/* Skip to the last event that starts inside the line. Returns false if there is none. */
static bool skip_to_last_event(struct event_parser *ep)
{
	static const char prefix[] = "{\"t_ns\":";
	const char *end = ep->text + ep->len, *start = ep->text, *at;

	while (ep->len && (at = memmem(ep->text + 1, ep->len - 1, prefix, strlen(prefix)))) {
		ep->text = at;
		ep->len = (size_t)(end - at);
	}
	return ep->text != start;
}

/* Returns false if the line is a truncated last one. */
static bool parse_line(struct event_parser *ep, bool terminated)
{
	struct event_value head[HEAD_FIELDS] = {0};
	json_error_t je;

	ep->type = EVENT_TYPES;
	free(TAKE_PTR(ep->ranges));
	if (parse_flat(ep, head)) {
		if (!ep->flat) {
			json_decref(ep->root);
			ep->root = json_object();
			ep->flat = true;
		}
		check_event(ep, head);
		return true;
	}
	json_decref(ep->root);
	ep->root =
		parse_final_read(ep) ?: json_loadb(ep->text, ep->len, JSON_REJECT_DUPLICATES, &je);
	ep->flat = false;
	if (ep->root) {
		parse_tree(ep);
	} else if (!terminated) {
		ep->last_truncated = true;
		return false;
	} else if (skip_to_last_event(ep)) {
		/* A process was killed in the middle of a write, and another continued the line. */
		ep->n_truncated++;
		return parse_line(ep, terminated);
	} else {
		event__error(ep, "column %d: not JSON: %.200s", je.column, je.text);
	}
	return true;
}

static int io_error(struct event_parser *ep)
{
	int e = errno ?: EIO;

	return err__set(ep->err, -e, "%s: %s", ep->name, strerror(e));
}

int event_parser__next(struct event_parser *ep, bool complete)
{
	bool terminated;
	ssize_t n;

	if (ep->err->code)
		return ep->err->code;
	errno = 0;
	n = getline(&ep->buf, &ep->buf_size, ep->f);
	if (n <= 0 && !feof(ep->f))
		return io_error(ep);
	terminated = n > 0 && ep->buf[n - 1] == '\n';
	/* Seek back and drop the buffer, because the recorder may truncate an incomplete line. */
	if (n > 0 && !terminated && !complete && (fseeko(ep->f, -n, SEEK_CUR) < 0 || fflush(ep->f)))
		return io_error(ep);
	if (n <= 0 || (!terminated && !complete)) {
		clearerr(ep->f); /* the file may grow */
		return 0;
	}
	ep->line++;
	ep->at += n;
	ep->text = ep->buf;
	ep->len = (size_t)n - terminated;
	ep->buf[ep->len] = '\0';
	if (!parse_line(ep, terminated))
		return 0;
	return ep->err->code ?: 1;
}

void event_parser__rewind(struct event_parser *ep)
{
	rewind(ep->f);
	ep->at = 0;
	ep->line = ep->n_events = ep->n_truncated = 0;
	ep->ended = ep->last_truncated = false;
}

/* ---- fields ---- */

json_t *event__fields(const struct event_parser *ep)
{
	json_auto_t *all = ep->flat || ep->ranges ? json_loadb(ep->text, ep->len, 0, NULL)
						  : json_incref(ep->root);
	json_t *o = json_object(), *v;
	const char *key;

	json_object_foreach(all, key, v)
		if (field__find(event_specs[ep->type].fields, NULL, key))
			json_object_set(o, key, v);
	return o;
}

struct event_value event__get(struct event_parser *ep, const json_t *o, const char *key)
{
	const struct field_spec *fields = event_specs[ep->type].fields;

	if (o != ep->root)
		return event_value__of(json_object_get(o, key));
	ep->hint = field__find(fields, ep->hint, key);
	assert(ep->hint); /* the key is not in the table of events */
	return ep->values[ep->hint - fields];
}

bool event__has(struct event_parser *ep, const json_t *o, const char *key)
{
	return event__get(ep, o, key).type != VALUE_NONE;
}

void event__require(struct event_parser *ep, const json_t *o, const char *key)
{
	if (!event__has(ep, o, key))
		event__error(ep, "`%s` is missing", key);
}

int64_t event__int(struct event_parser *ep, const json_t *o, const char *key)
{
	struct event_value x = event__get(ep, o, key);

	return x.type == VALUE_INT ? x.i : HISTORY_NONE;
}

int event__int_or_zero(struct event_parser *ep, const json_t *o, const char *key)
{
	return (int)event__get(ep, o, key).i;
}

double event__number(struct event_parser *ep, const json_t *o, const char *key)
{
	struct event_value x = event__get(ep, o, key);

	if (x.type == VALUE_NONE)
		return -1;
	return x.type == VALUE_INT ? (double)x.i : json_real_value(x.json);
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

const char *event__string(struct event_parser *ep, const json_t *o, const char *key)
{
	const char *s = event__get(ep, o, key).s;

	return s ? event__intern(ep, s) : NULL;
}

bool event__bool(struct event_parser *ep, const json_t *o, const char *key)
{
	return event__get(ep, o, key).i;
}

int event__enum(struct event_parser *ep, const char *key)
{
	return (int)event__get(ep, ep->root, key).i;
}

const json_t *event__json(struct event_parser *ep, const json_t *o, const char *key)
{
	return event__get(ep, o, key).json;
}

/* ---- names ---- */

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

	if (!i)
		event__error(ep, "%s `%.60s` is not in the run event", names->kind, name ?: "");
	return (int)json_integer_value(i);
}

int event__name(struct event_parser *ep, const struct name_table *names, const json_t *o,
		const char *key)
{
	return event__lookup(ep, names, event__get(ep, o, key).s);
}

int event__node(struct event_parser *ep, const json_t *o, const char *key)
{
	return event__has(ep, o, key) ? event__name(ep, &ep->nodes, o, key) : HISTORY_OTHER;
}

int event__edge_end(struct event_parser *ep, const char *name)
{
	if (!name || (!strcmp(name, "other") && !json_object_get(ep->nodes.index, "other")))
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
		.type = EVENT_TYPES,
		.nodes.kind = "node",
		.faults.kind = "fault",
		.resources.kind = "resource",
		.probes.kind = "probe",
		.workloads.kind = "workload",
		.consumers.kind = "consumer workload",
		.hosts.kind = "host",
	};
}

void event_parser__reset(struct event_parser *ep)
{
	json_decref(ep->root);
	free(ep->ranges);
	free(ep->buf);
	free(ep->copy);
	json_decref(ep->nodes.index);
	json_decref(ep->faults.index);
	json_decref(ep->resources.index);
	json_decref(ep->probes.index);
	json_decref(ep->workloads.index);
	json_decref(ep->consumers.index);
	json_decref(ep->keys.index);
	json_decref(ep->hosts.index);
}
