// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/json.h"
#include "k8s/client/kube.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <string.h>

enum {
	SPEC_BYTES_MAX = 128 * 1024, /* a server escapes more characters than we do */
	META_BYTES_MAX = 384 * 1024, /* Kubernetes allows 256 KiB of annotations */
	META_VALUES_MAX = 2048,	     /* a label or an annotation counts twice */
	PART_DEPTH_MAX = 64,
	SCALARS_MAX = 64,
	SCALAR_BYTES_MAX = 512, /* including the key */
};

/* A range of JSON text that is not validated yet. */
struct json_span {
	const char *start, *end;
	size_t depth, values;
};

/*
 * Measure the text up to the first comma or closing bracket that is not nested. Each value except
 * the first follows a bracket, a comma or a colon.
 */
static struct json_span measure(const char *start, const char *end)
{
	struct json_span s = {.start = start, .values = 1};
	bool in_string = false;
	size_t depth = 0;

	for (s.end = start; s.end < end; s.end++) {
		const char c = *s.end;

		if (in_string) {
			s.end += c == '\\' && s.end + 1 < end;
			in_string = c != '"';
			continue;
		}
		if (!depth && (c == ',' || c == '}' || c == ']'))
			break;
		in_string = c == '"';
		depth += c == '{' || c == '[';
		depth -= c == '}' || c == ']';
		s.depth = depth > s.depth ? depth : s.depth;
		s.values += c == '{' || c == '[' || c == ',' || c == ':';
	}
	return s;
}

static size_t length(const struct json_span *s)
{
	return (size_t)(s->end - s->start);
}

static bool exceeds(const struct json_span *s, size_t bytes, size_t values)
{
	return length(s) > bytes || s->values > values || s->depth > PART_DEPTH_MAX;
}

/* Advance @m, which starts zeroed, to the next `"key":value` of the JSON object @of. */
static bool next_member(const struct json_span *of, struct json_span *m)
{
	const char *at = m->start ? m->end : of->start;

	while (at < of->end && (*at == ' ' || *at == '\n'))
		at++;
	if (at == of->end || *at != (m->start ? ',' : '{'))
		return false;
	*m = measure(at + 1, of->end);
	return true;
}

/* The value of the member @m. The keys that matter here have no colon. */
static struct json_span value_of(const struct json_span *m)
{
	const char *colon = memchr(m->start, ':', length(m));

	return (struct json_span){colon ? colon + 1 : m->end, m->end, m->depth, m->values};
}

static bool has_key(const struct json_span *m, const char *quoted)
{
	const char *at = m->start;

	while (at < m->end && (*at == ' ' || *at == '\n'))
		at++;
	return (size_t)(m->end - at) > strlen(quoted) && !memcmp(at, quoted, strlen(quoted));
}

/* A \u0000 in one annotation must not make the whole list unreadable. */
#define LOAD_FLAGS (JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL)

/* A copy of a text, in which some ranges are replaced. */
struct json_copy {
	struct text t;
	const char *from; /* the original is handled up to here */
	bool validates;	  /* parts that cannot be parsed are replaced too */
};

static void append(struct json_copy *c, const char *text, size_t len)
{
	text__put(&c->t, text, len);
}

/*
 * The API server stores JSON that jansson rejects, such as a NUL in a key, or an integer beyond 64
 * bits. @m is a member that is within the limits.
 */
static bool is_unreadable(const struct json_copy *c, const struct json_span *m)
{
	_cleanup_free_ char *object =
		c->validates ? xasprintf("{%.*s}", (int)length(m), m->start) : NULL;
	json_auto_t *parsed = object ? json_loads(object, LOAD_FLAGS, NULL) : NULL;

	return object && !parsed;
}

/* Ranges must be replaced in order. */
static void replace(struct json_copy *c, const struct json_span *s, const char *with)
{
	append(c, c->from, (size_t)(s->start - c->from));
	append(c, with, strlen(with));
	c->from = s->end;
}

/* The scalars are kept because of a pod's `nodeName` and `hostNetwork`. */
static void truncate_spec(struct json_copy *c, const struct json_span *spec)
{
	struct json_span m = {0};
	size_t n = 0;

	replace(c, spec, "{\"" KUBE_TRUNCATED "\":true");
	while (n < SCALARS_MAX && next_member(spec, &m)) {
		if (m.depth || m.values != 2 || length(&m) > SCALAR_BYTES_MAX ||
		    is_unreadable(c, &m))
			continue;
		append(c, ",", 1);
		append(c, m.start, length(&m));
		n++;
	}
	append(c, "}", 1);
}

static void limit_metadata(struct json_copy *c, const struct json_span *meta)
{
	for (struct json_span m = {0}; next_member(meta, &m);) {
		const struct json_span v = value_of(&m);

		if (exceeds(&v, META_BYTES_MAX, META_VALUES_MAX) ||
		    (v.depth && is_unreadable(c, &m)))
			replace(c, &v, "false");
	}
}

static void limit_object(struct json_copy *c, const struct json_span *obj, bool may_be_event)
{
	for (struct json_span m = {0}; next_member(obj, &m);) {
		const struct json_span v = value_of(&m);

		if (may_be_event && has_key(&m, "\"object\":"))
			limit_object(c, &v, false);
		else if (has_key(&m, "\"metadata\":"))
			limit_metadata(c, &v);
		else if (has_key(&m, "\"spec\":") &&
			 (exceeds(&v, SPEC_BYTES_MAX, KUBE_SPEC_VALUES_MAX) ||
			  is_unreadable(c, &m)))
			truncate_spec(c, &v);
	}
}

static json_t *load(const char *text, size_t len, bool validates)
{
	struct json_span all = measure(text, text + len);
	struct json_copy c = {.from = text, .validates = validates};
	_cleanup_free_ char *copy = NULL;

	if (validates || exceeds(&all, SPEC_BYTES_MAX, META_VALUES_MAX)) {
		limit_object(&c, &all, true);
		append(&c, c.from, (size_t)(text + len - c.from));
		text = copy = c.t.v;
		len = c.t.n;
		all = measure(text, text + len);
	}
	if (all.depth > KUBE_DEPTH_MAX || all.values > KUBE_VALUES_MAX)
		return NULL;
	return json_loadb(text, len, LOAD_FLAGS, NULL);
}

json_t *kube_json__load(const char *text, size_t len)
{
	return len ? load(text, len, false) ?: load(text, len, true) : NULL;
}
