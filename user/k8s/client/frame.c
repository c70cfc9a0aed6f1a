// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/frame.h"
#include "k8s/client/json.h"
#include "k8s/client/kube.h"

#include "lib/cleanup.h"

#include <string.h>

/* An object has fewer fields, so all of its short ones fit into the second half of the limit. */
enum { FIELDS_MAX = 256 };

void frame__init(struct json_frame *f, enum frame_kind kind, size_t object_max, uint64_t bytes_max)
{
	*f = (struct json_frame){.kind = kind, .object_max = object_max, .bytes_max = bytes_max};
}

void frame__reset(struct json_frame *f)
{
	free(f->object.v);
	free(f->rest.v);
	*f = (struct json_frame){0};
}

int frame__append(struct text *t, size_t max, const char *data, size_t n)
{
	if (n > max - t->n)
		return -EMSGSIZE;
	text__put(t, data, n);
	return 0;
}

static bool is_space(char c)
{
	return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* True if the next brace starts an object that is extracted. */
static bool starts_object(const struct json_frame *f)
{
	return f->kind == FRAME_STREAM ? f->depth == 0 : f->in_items && f->depth == 2;
}

/*
 * A string outside the extracted objects starts or ends at @f->rest.n. Check whether it is the key
 * "items".
 */
static void note_string(struct json_frame *f, bool starts)
{
	static const char items[] = "\"items";
	const char *s;

	if (f->in_object || f->depth != 1 || f->kind != FRAME_LIST)
		return;
	if (starts) {
		f->string_from = f->rest.n;
		return;
	}
	s = f->rest.v + f->string_from;
	f->at_items =
		f->rest.n - f->string_from == strlen(items) && !memcmp(s, items, strlen(items));
}

static int open_bracket(struct json_frame *f, char c)
{
	if (!f->in_object && f->depth == 0 && (c != '{' || f->complete))
		return -EPROTO;
	if (!f->in_object && c == '{' && starts_object(f)) {
		f->in_object = true;
		f->base = f->depth;
		f->object.n = 0;
	}
	if (f->kind == FRAME_LIST && !f->in_object && f->depth == 1 && c == '[' && f->at_items)
		f->in_items = true;
	/* kube_json__load() limits the depth within an object, which must not end the watch. */
	return ++f->depth > KUBE_DEPTH_MAX && !f->in_object ? -EMSGSIZE : 0;
}

static int close_bracket(struct json_frame *f)
{
	if (!f->depth)
		return -EPROTO;
	f->depth--;
	if (f->in_items && f->depth == 1)
		f->in_items = f->at_items = false;
	if (f->kind == FRAME_LIST && !f->depth)
		f->complete = true;
	return 0;
}

/* Update the state for the character @c before it is stored. */
static int scan_char(struct json_frame *f, char c)
{
	if (f->in_string) {
		if (!f->escaped && c == '"') {
			f->in_string = false;
			note_string(f, false);
		}
		f->escaped = !f->escaped && c == '\\';
		return 0;
	}
	if (c == '"') {
		f->in_string = true;
		note_string(f, true);
		return f->depth ? 0 : -EPROTO;
	}
	if (c == '{' || c == '[')
		return open_bracket(f, c);
	if (c == '}' || c == ']')
		return close_bracket(f);
	return f->depth || is_space(c) ? 0 : -EPROTO;
}

/* Commas between extracted objects are dropped too. */
static bool belongs_to_rest(const struct json_frame *f, char c)
{
	return f->kind == FRAME_LIST &&
	       !(f->in_items && f->depth == 2 && (c == ',' || is_space(c)));
}

/* True directly inside a member of the API object, such as its spec. A watch event adds a level. */
static bool is_between_fields(const struct json_frame *f)
{
	return f->in_object && !f->in_string &&
	       f->depth == f->base + (f->kind == FRAME_STREAM ? 3 : 2);
}

static bool follows_colon(const struct text *t)
{
	size_t n = t->n;

	while (n && is_space(t->v[n - 1]))
		n--;
	return n && t->v[n - 1] == ':';
}

/* Append to the object that is being extracted. */
static int store(struct json_frame *f, const char *data, size_t n)
{
	static const char truncated[] = "{\"" KUBE_TRUNCATED "\":true}";
	const size_t end = f->object.n + n;

	if (f->dropping)
		return 0;
	if (!f->field_from || end <= f->object_max / 2 ||
	    end - f->field_from <= f->object_max / 2 / FIELDS_MAX + sizeof(truncated))
		return frame__append(&f->object, f->object_max, data, n);
	f->dropping = true;
	f->object.n = f->field_from;
	return frame__append(&f->object, f->object_max, truncated, strlen(truncated));
}

static int feed_one(struct json_frame *f, char c, frame_fn *fn, void *arg)
{
	bool was_object = f->in_object;
	int r;

	if ((c == '"' || c == '{' || c == '[') && is_between_fields(f) && follows_colon(&f->object))
		f->field_from = f->object.n;
	r = scan_char(f, c);
	if (r)
		return r;
	if (was_object || f->in_object) {
		r = store(f, &c, 1);
		if (is_between_fields(f)) {
			f->field_from = 0;
			f->dropping = false;
		}
		if (r || f->in_string || f->depth != f->base || (c != '}' && c != ']'))
			return r;
		f->in_object = false;
		return fn(arg, f->object.v, f->object.n);
	}
	return belongs_to_rest(f, c) ? frame__append(&f->rest, f->object_max, &c, 1) : 0;
}

/* The number of leading bytes of @data that do not change the state, and can be copied in bulk. */
static size_t plain_run(const struct json_frame *f, const char *data, size_t n)
{
	size_t i = 0;

	if (!f->in_object || f->escaped)
		return 0;
	if (f->in_string) {
		while (i < n && data[i] != '"' && data[i] != '\\')
			i++;
	} else {
		while (i < n && data[i] != '"' && data[i] != '{' && data[i] != '[' &&
		       data[i] != '}' && data[i] != ']')
			i++;
	}
	return i;
}

int frame__feed(struct json_frame *f, const char *data, size_t n, frame_fn *fn, void *arg)
{
	f->bytes += n;
	if (f->bytes > f->bytes_max)
		return -EMSGSIZE;
	while (n) {
		size_t run = plain_run(f, data, n);
		int r = run ? store(f, data, run) : feed_one(f, *data, fn, arg);

		if (r)
			return r;
		run = run ? run : 1;
		data += run;
		n -= run;
	}
	return 0;
}
