// SPDX-License-Identifier: GPL-2.0-only
#include "spec/options/yaml.h"
#include "lib/cleanup.h"
#include "lib/array.h"
#include "lib/str/utf8.h"
#include "lib/text.h"

#include <ctype.h>
#include <libfyaml.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>

/* Limits against hostile input. No experiment needs more. */
#define DEPTH_MAX 24
#define MERGED_KEYS_MAX 256
#define TEXT_PER_WEIGHT 32 /* bytes of text that count as one node */

struct yaml_anchor {
	char *name;
	struct yaml_node *node;
};

struct yaml_builder {
	struct yaml *y;
	struct fy_parser *fyp;
	const char *source;
	size_t source_len;
	struct pos pos; /* of the last event, then of the error */
	struct error *err;
	struct yaml_anchor *anchors;
	size_t n_anchors;
	size_t weight;
};

/* YAML 1.2 is UTF-8 without control characters. libfyaml silently stops at some invalid bytes. */
static int check_text(const char *text, size_t len, struct pos *ret_pos, struct error *err)
{
	const unsigned char *s = (const unsigned char *)text;
	struct pos pos = {1, 1};
	size_t step;

	for (size_t i = 0; i < len; i += step) {
		bool control = (s[i] < 0x20 && s[i] != '\t' && s[i] != '\n' && s[i] != '\r') ||
			       s[i] == 0x7f;

		step = utf8__decode(text + i, len - i, NULL);
		if (control || !step) {
			*ret_pos = pos;
			return err__set(err, -EINVAL, "byte 0x%02x is %s", s[i],
					control ? "a control character" : "not UTF-8 text");
		}
		pos.col++;
		if (s[i] == '\n')
			pos = (struct pos){pos.line + 1, 1};
	}
	return 0;
}

static void clear_anchors(struct yaml_builder *b)
{
	for (size_t i = 0; i < b->n_anchors; i++)
		free(b->anchors[i].name);
	free(b->anchors);
	b->anchors = NULL;
	b->n_anchors = 0;
}

static struct yaml_node *new_node(struct yaml *y, enum yaml_kind kind, struct pos pos)
{
	struct yaml_node *n = xcalloc(1, sizeof(*n));

	n->kind = kind;
	n->pos = pos;
	n->weight = 1;
	n->next = y->nodes;
	y->nodes = n;
	return n;
}

void yaml__add(struct yaml_node *parent, struct yaml_node *child)
{
	*ARRAY_ADD(parent->items, parent->n) = child;
	parent->weight += child->weight;
}

static int next_event(struct yaml_builder *b, struct fy_event **ret)
{
	struct fy_event *ev = fy_parser_parse(b->fyp);
	const struct fy_mark *mark;

	*ret = ev;
	if (!ev)
		return fy_parser_get_stream_error(b->fyp) ? -EBADMSG : 0;
	mark = fy_event_start_mark(ev);
	if (mark)
		b->pos = (struct pos){mark->line + 1, mark->column + 1};
	return 0;
}

static void add_anchor(struct yaml_builder *b, struct fy_event *ev, struct yaml_node *node)
{
	struct fy_token *token = fy_event_get_anchor_token(ev);

	if (token)
		*ARRAY_ADD(b->anchors, b->n_anchors) =
			(struct yaml_anchor){xstrdup(fy_token_get_text0(token)), node};
}

static int resolve_alias(struct yaml_builder *b, struct fy_event *ev, struct yaml_node **ret)
{
	const char *name = fy_token_get_text0(ev->alias.anchor);

	for (size_t i = b->n_anchors; i-- > 0;)
		if (!strcmp(b->anchors[i].name, name)) {
			*ret = b->anchors[i].node;
			return 0;
		}
	return err__set(b->err, -EINVAL, "alias `*%.64s` without an anchor `&%.64s` before it",
			name, name);
}

/*
 * libfyaml 0.7 corrupts a single-quoted scalar that has two escaped quotes in a row, as SQL's empty
 * string does, so that style is decoded here (YAML 1.2, section 7.3.2). @s follows the opening quote.
 */
static void decode_single_quoted(const char *s, const char *end, struct text *t)
{
	while (s < end && (*s != '\'' || (s + 1 < end && s[1] == '\''))) {
		size_t n = 0, breaks = 0;

		for (; s + n < end && s[n] && strchr(" \t\r\n", s[n]); n++)
			breaks += s[n] == '\n';
		if (!breaks)
			text__put(t, s, n ?: 1);
		else if (breaks == 1)
			text__put(t, " ", 1);
		for (; breaks > 1; breaks--)
			text__put(t, "\n", 1);
		s += n ?: 1 + (*s == '\'');
	}
}

/*
 * libfyaml 0.7 also corrupts a double-quoted scalar in which an escaped line break follows `\\`, as
 * YAML emitters may write it. So such line breaks are removed (YAML 1.2, section 7.3.1), and the rest
 * is parsed again. @s follows the opening quote. Returns false if there is no escaped line break.
 */
static bool decode_escaped_breaks(const char *s, const char *end, struct text *t)
{
	const struct fy_parse_cfg cfg = {.flags = FYPCF_QUIET};
	_cleanup_(cleanup_text) struct text joined = {0};
	struct fy_document *doc;
	const char *text;
	bool found = false;
	size_t len = 0;

	text__put(&joined, "\"", 1);
	while (s + 1 < end && *s != '"') {
		if (*s != '\\' || (s[1] != '\n' && s[1] != '\r')) {
			const size_t n = 1 + (*s == '\\');

			text__put(&joined, s, n);
			s += n;
			continue;
		}
		found = true;
		s++;
		for (size_t breaks = 0; s < end && *s && strchr(" \t\r\n", *s); s++)
			if (*s == '\n' && breaks++)
				text__put(&joined, "\\n", 2);
	}
	text__put(&joined, "\"", 1);
	doc = found ? fy_document_build_from_string(&cfg, joined.v, joined.n) : NULL;
	if (!doc)
		return false;
	text = fy_node_get_scalar(fy_document_root(doc), &len);
	text__put(t, text ?: "", len);
	fy_document_destroy(doc);
	return true;
}

/* Decodes the scalars that libfyaml may corrupt. Returns false for all others. */
static bool decode_quoted(const struct yaml_builder *b, struct fy_event *ev, struct text *t)
{
	const enum fy_node_style style = fy_event_get_node_style(ev);
	const struct fy_mark *mark = style == FYNS_SINGLE_QUOTED || style == FYNS_DOUBLE_QUOTED
					     ? fy_token_start_mark(ev->scalar.value)
					     : NULL;
	const char *s, *end = b->source + b->source_len;

	if (!mark || !mark->input_pos || mark->input_pos > b->source_len)
		return false;
	s = b->source + mark->input_pos;
	if (style == FYNS_DOUBLE_QUOTED)
		return s[-1] == '"' && decode_escaped_breaks(s, end, t);
	if (s[-1] != '\'')
		return false;
	decode_single_quoted(s, end, t);
	return true;
}

static int build_scalar(struct yaml_builder *b, struct fy_event *ev, struct yaml_node **ret)
{
	struct yaml_node *n = new_node(b->y, YAML_SCALAR, b->pos);
	struct fy_token *token = ev->scalar.value;
	enum fy_node_style style = fy_event_get_node_style(ev);
	size_t len = 0;
	const char *text = "";
	_cleanup_(cleanup_text) struct text decoded = {0};

	if (decode_quoted(b, ev, &decoded)) {
		text = decoded.v ?: "";
		len = decoded.n;
	} else if (token) {
		text = fy_token_get_text(token, &len);
	}
	n->plain = !token || style == FYNS_PLAIN;
	n->literal = style == FYNS_LITERAL;
	/* libfyaml reports the position after the quote. */
	if ((style == FYNS_SINGLE_QUOTED || style == FYNS_DOUBLE_QUOTED) && n->pos.col > 1)
		n->pos.col--;
	for (size_t i = 0, step; i < len; i += step) {
		/* Escapes can produce characters that are not allowed in the file itself. */
		step = utf8__decode(text + i, len - i, NULL);
		if (!step || !text[i])
			return err__set(b->err, -EINVAL,
					"an escape yields a NUL byte or invalid Unicode");
	}
	n->text = xstrndup(text, len);
	n->weight += len / TEXT_PER_WEIGHT;
	*ret = n;
	add_anchor(b, ev, n);
	return 0;
}

static int build_node(struct yaml_builder *b, struct fy_event *ev, unsigned int depth,
		      struct yaml_node **ret);

/* Adds the keys of @from that @map does not have yet. */
static int merge_from(struct yaml_builder *b, struct yaml_node *map, const struct yaml_node *from)
{
	if (from->kind != YAML_MAPPING)
		return err__set(
			b->err, -EINVAL,
			"`<<` merges only mappings; expected e.g. `<<: *base` or `<<: [*a, *b]`");
	if (map->n + from->n > 2 * MERGED_KEYS_MAX)
		return err__set(b->err, -EINVAL, "more than %d keys to merge", MERGED_KEYS_MAX);
	for (size_t i = 0; i < from->n; i += 2)
		if (from->items[i]->kind != YAML_SCALAR || !yaml__get(map, from->items[i]->text)) {
			yaml__add(map, from->items[i]);
			yaml__add(map, from->items[i + 1]);
		}
	return 0;
}

/*
 * The merge key of YAML 1.1, which Compose files use (yaml.org/type/merge.html). The keys of @map
 * take precedence, then those of earlier mappings.
 */
static int resolve_merge_key(struct yaml_builder *b, struct yaml_node *map)
{
	const struct yaml_node *from = yaml__get(map, "<<");
	bool plain = false;

	for (size_t i = 0; from && i < map->n && !plain; i += 2)
		plain = map->items[i + 1] == from && map->items[i]->plain &&
			yaml__is(map->items[i], "<<");
	if (!plain)
		return 0;
	b->pos = map->pos;
	yaml__remove(map, "<<");
	if (yaml__get(map, "<<"))
		return err__set(b->err, -EINVAL, "a second `<<`; expected `<<: [*a, *b]`");
	if (from->kind != YAML_SEQUENCE)
		return merge_from(b, map, from);
	for (size_t i = 0; i < from->n; i++) {
		const int r = merge_from(b, map, from->items[i]);

		if (r)
			return r;
	}
	return 0;
}

/* The anchor is added at the end, so that an alias cannot make a cycle. */
static int build_collection(struct yaml_builder *b, struct fy_event *ev, unsigned int depth,
			    struct yaml_node **ret)
{
	bool mapping = ev->type == FYET_MAPPING_START;
	enum fy_event_type end = mapping ? FYET_MAPPING_END : FYET_SEQUENCE_END;
	struct yaml_node *n = new_node(b->y, mapping ? YAML_MAPPING : YAML_SEQUENCE, b->pos);
	int r;

	if (depth >= DEPTH_MAX)
		return err__set(b->err, -EINVAL, "nested deeper than %d levels", DEPTH_MAX);
	for (;;) {
		struct yaml_node *child = NULL;
		struct fy_event *item;

		r = next_event(b, &item);
		if (r)
			return r;
		if (!item)
			return -EBADMSG;
		if (item->type == end) {
			fy_parser_event_free(b->fyp, item);
			break;
		}
		r = build_node(b, item, depth + 1, &child);
		fy_parser_event_free(b->fyp, item);
		if (r)
			return r;
		yaml__add(n, child);
	}
	r = resolve_merge_key(b, n);
	if (r)
		return r;
	*ret = n;
	add_anchor(b, ev, n);
	return 0;
}

static int build_node(struct yaml_builder *b, struct fy_event *ev, unsigned int depth,
		      struct yaml_node **ret)
{
	int r;

	switch (ev->type) {
	case FYET_SCALAR:
		r = build_scalar(b, ev, ret);
		break;
	case FYET_ALIAS:
		r = resolve_alias(b, ev, ret);
		break;
	case FYET_MAPPING_START:
	case FYET_SEQUENCE_START:
		return build_collection(b, ev, depth, ret);
	default:
		return -EBADMSG;
	}
	if (r)
		return r;
	b->weight += (*ret)->weight;
	if (b->weight > YAML_WEIGHT_MAX)
		return err__set(b->err, -EINVAL, "more than %d values after expanding aliases",
				YAML_WEIGHT_MAX);
	return 0;
}

static int build_document(struct yaml_builder *b, struct fy_event *ev)
{
	struct yaml_node *root = NULL;
	int r = build_node(b, ev, 0, &root);

	if (r)
		return r;
	if (b->y->root)
		*ARRAY_ADD(b->y->extra_docs, b->y->n_extra_docs) = root;
	else
		b->y->root = root;
	return 0;
}

/* Anchors are valid only in their own document. */
static int start_document(struct yaml_builder *b)
{
	clear_anchors(b);
	return b->y->n_extra_docs + 1 < YAML_DOCUMENTS_MAX
		       ? 0
		       : err__set(b->err, -EINVAL, "more than %d documents", YAML_DOCUMENTS_MAX);
}

static int build_stream(struct yaml_builder *b)
{
	struct fy_event *ev;
	int r;

	while ((r = next_event(b, &ev)) == 0 && ev) {
		switch (ev->type) {
		case FYET_STREAM_START:
		case FYET_DOCUMENT_END:
		case FYET_STREAM_END:
			break;
		case FYET_DOCUMENT_START:
			r = start_document(b);
			break;
		default:
			r = build_document(b, ev);
		}
		fy_parser_event_free(b->fyp, ev);
		if (r)
			return r;
	}
	return r;
}

/* True if line @number has ${...} after a { or [, where YAML takes its braces for a mapping. */
static bool has_variable_in_flow(const char *text, size_t len, int number)
{
	const char *end = text + len, *next, *variable;

	for (; (next = memchr(text, '\n', (size_t)(end - text))) && --number > 0; text = next + 1)
		;
	variable = memmem(text, (size_t)((next ?: end) - text), "${", 2);
	return variable && (memchr(text, '{', (size_t)(variable - text)) ||
			    memchr(text, '[', (size_t)(variable - text)));
}

/* Reports the error that libfyaml found in @text, with its position. */
static int syntax_error(struct yaml_builder *b, struct fy_diag *diag, const char *text, size_t len)
{
	void *iter = NULL;
	struct fy_diag_error *e = fy_diag_errors_iterate(diag, &iter);

	if (!e)
		return err__set(b->err, -EINVAL, "invalid YAML 1.2 or JSON");
	if (e->line > 0)
		b->pos = (struct pos){e->line, e->column > 0 ? e->column : 1};
	return err__set(
		b->err, -EINVAL, "invalid YAML 1.2 or JSON: %s%s", e->msg,
		has_variable_in_flow(text, len, e->line)
			? "; inside {...} or [...], a value with ${...} needs quotes, as in `\"http://${web.ip}:8080/\"`"
			: "");
}

int yaml__parse(const char *text, size_t len, struct yaml *ret, struct pos *ret_pos,
		struct error *err)
{
	struct fy_parse_cfg cfg = {.flags = FYPCF_QUIET | FYPCF_COLLECT_DIAG |
					    FYPCF_DISABLE_MMAP_OPT | FYPCF_JSON_NONE};
	struct fy_diag_cfg diag_cfg;
	struct yaml y = {0};
	struct yaml_builder b = {
		.y = &y, .source = text, .source_len = len, .pos = {1, 1}, .err = err};
	int r = check_text(text, len, ret_pos, err);

	if (r)
		return r;
	fy_diag_cfg_default(&diag_cfg);
	diag_cfg.fp = NULL;
	diag_cfg.output_fn = NULL;
	cfg.diag = memory__check(fy_diag_create(&diag_cfg));
	fy_diag_set_collect_errors(cfg.diag, true);
	b.fyp = memory__check(fy_parser_create(&cfg));
	r = fy_parser_set_string(b.fyp, text, len) ? -EBADMSG : build_stream(&b);
	if (r == -EBADMSG)
		r = syntax_error(&b, cfg.diag, text, len);
	if (!r && !y.root)
		r = err__set(err, -ENODATA, "the file is empty");
	clear_anchors(&b);
	fy_parser_destroy(b.fyp);
	fy_diag_destroy(cfg.diag);
	if (r) {
		yaml__reset(&y);
		*ret_pos = b.pos;
		return r;
	}
	*ret = y;
	return 0;
}

int yaml__parse_included(struct yaml *y, const char *file, const char *text, size_t len,
			 struct yaml_node **ret_root, struct pos *ret_pos, struct error *err)
{
	struct yaml included = {0};
	struct yaml_node *last = NULL;
	int r = yaml__parse(text, len, &included, ret_pos, err);

	ret_pos->file = file;
	if (r)
		return r;
	if (included.n_extra_docs) {
		*ret_pos = included.extra_docs[0]->pos;
		ret_pos->file = file;
		yaml__reset(&included);
		return err__set(err, -EINVAL, "a second document; expected one per file");
	}
	for (struct yaml_node *n = included.nodes; n; n = n->next) {
		n->pos.file = file;
		last = n;
	}
	last->next = y->nodes;
	y->nodes = included.nodes;
	*ret_root = included.root;
	return 0;
}

void yaml__reset(struct yaml *y)
{
	while (y->nodes) {
		struct yaml_node *n = y->nodes;

		y->nodes = n->next;
		free(n->text);
		free(n->items);
		free(n);
	}
	free(y->extra_docs);
	*y = (struct yaml){0};
}

/* The index of @key in @map, or map->n if it is missing. */
static size_t find(const struct yaml_node *map, const char *key)
{
	size_t i = 0;

	while (i < map->n &&
	       (map->items[i]->kind != YAML_SCALAR || strcmp(map->items[i]->text, key) != 0))
		i += 2;
	return i;
}

struct yaml_node *yaml__get(const struct yaml_node *map, const char *key)
{
	size_t i = map && map->kind == YAML_MAPPING ? find(map, key) : 0;

	return map && map->kind == YAML_MAPPING && i < map->n ? map->items[i + 1] : NULL;
}

bool yaml__is_null(const struct yaml_node *n)
{
	return n->kind == YAML_SCALAR && n->plain &&
	       (!*n->text || !strcmp(n->text, "~") || !strcmp(n->text, "null") ||
		!strcmp(n->text, "Null") || !strcmp(n->text, "NULL"));
}

bool yaml__is_string(const struct yaml_node *n)
{
	return n->kind == YAML_SCALAR && !yaml__is_null(n);
}

bool yaml__is(const struct yaml_node *n, const char *text)
{
	return n && n->kind == YAML_SCALAR && !strcmp(n->text, text);
}

struct yaml_node *yaml__new_scalar(struct yaml *y, const char *text)
{
	struct yaml_node *n = new_node(y, YAML_SCALAR, (struct pos){0});

	n->plain = true;
	n->text = xstrdup(text);
	return n;
}

struct yaml_node *yaml__new_mapping(struct yaml *y)
{
	return new_node(y, YAML_MAPPING, (struct pos){0});
}

struct yaml_node *yaml__new_sequence(struct yaml *y)
{
	return new_node(y, YAML_SEQUENCE, (struct pos){0});
}

struct yaml_node *yaml__new_string(struct yaml *y, const char *text)
{
	struct yaml_node *n = yaml__new_scalar(y, text);

	n->plain = false;
	return n;
}

struct yaml_node *yaml__new_like(struct yaml *y, const struct yaml_node *like, const char *text)
{
	struct yaml_node *n = new_node(y, like->kind, like->pos);

	n->plain = like->plain;
	n->literal = like->literal;
	if (text) {
		n->text = xstrdup(text);
		n->weight += strlen(text) / TEXT_PER_WEIGHT;
	}
	return n;
}

void yaml__put(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value)
{
	struct yaml_node *k = yaml__new_scalar(y, key);

	k->pos = value->pos;
	yaml__add(map, k);
	yaml__add(map, value);
}

void yaml__replace(struct yaml_node *map, const char *key, struct yaml_node *value)
{
	size_t i = find(map, key);

	if (i == map->n)
		return;
	map->weight = map->weight - map->items[i + 1]->weight + value->weight;
	map->items[i + 1] = value;
}

void yaml__set(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value)
{
	if (yaml__get(map, key))
		yaml__replace(map, key, value);
	else
		yaml__put(y, map, key, value);
}

void yaml__remove(struct yaml_node *map, const char *key)
{
	size_t i = find(map, key);

	if (i == map->n)
		return;
	map->weight -= map->items[i]->weight + map->items[i + 1]->weight;
	map->n -= 2;
	memmove(&map->items[i], &map->items[i + 2], (map->n - i) * sizeof(*map->items));
}

void yaml__prepend(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value)
{
	struct yaml_node *k = yaml__new_scalar(y, key);

	yaml__add(map, k);
	yaml__add(map, value);
	memmove(map->items + 2, map->items, (map->n - 2) * sizeof(*map->items));
	map->items[0] = k;
	map->items[1] = value;
}

/* True if @s can be left unquoted. Strings such as `true` and `1` would change their type. */
static bool is_plain(const char *s)
{
	static const char *const keywords[] = {"true", "false", "null", "yes", "no", "on", "off"};
	const char last = *s ? s[strlen(s) - 1] : '\0';

	for (size_t i = 0; i < ARRAY_SIZE(keywords); i++)
		if (!strcasecmp(s, keywords[i]))
			return false;
	return isalpha((unsigned char)*s) ||
	       (isdigit((unsigned char)*s) && (isalpha((unsigned char)last) || last == '%'));
}

static struct yaml_node *from_json(struct yaml *y, struct pos pos, const json_t *value)
{
	const char *text = json_string_value(value), *key;
	struct yaml_node *n;
	json_t *x;
	size_t i;

	if (json_is_object(value)) {
		n = yaml__new_mapping(y);
		json_object_foreach((json_t *)value, key, x)
			yaml__put(y, n, key, from_json(y, pos, x));
	} else if (json_is_array(value)) {
		n = yaml__new_sequence(y);
		json_array_foreach(value, i, x)
			yaml__add(n, from_json(y, pos, x));
	} else if (text) {
		n = is_plain(text) ? yaml__new_scalar(y, text) : yaml__new_string(y, text);
	} else {
		_cleanup_free_ char *plain = json_dumps(value, JSON_ENCODE_ANY);

		n = yaml__new_scalar(y, plain);
	}
	n->pos = pos;
	return n;
}

struct yaml_node *yaml__from_json(struct yaml *y, struct pos pos, json_t *value)
{
	struct yaml_node *n = from_json(y, pos, value);

	json_decref(value);
	return n;
}

void yaml__put_json(struct yaml *y, struct yaml_node *map, const char *key, struct pos pos,
		    json_t *value)
{
	if (value)
		yaml__put(y, map, key, yaml__from_json(y, pos, value));
}

/* A JSON string is a YAML scalar, and needs no further escaping. */
void yaml__write_scalar(struct text *t, const char *s)
{
	json_auto_t *string = json_string(s);
	_cleanup_free_ char *quoted = json_dumps(string, JSON_ENCODE_ANY);
	bool plain =
		isalpha((unsigned char)*s) && s[strlen(s) - 1] != ':' && strcasecmp(s, "null") != 0;

	for (const char *p = s; *p; p++)
		plain &= isalnum((unsigned char)*p) || strchr(":/._-@", *p);
	text__add(t, "%s", plain ? s : quoted ?: "\"\"");
}
