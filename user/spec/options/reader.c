// SPDX-License-Identifier: GPL-2.0-only
#include "spec/options/reader.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "lib/units.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- errors ----------------------------------------------------------------------------------- */

/* Keeps each error on one line, even if the input has control characters. */
static void replace_control_chars(char *s)
{
	for (; *s; s++)
		if (iscntrl((unsigned char)*s))
			*s = '?';
}

void reader__error(struct reader *r, struct pos pos, const char *fmt, ...)
{
	struct input_error *error;
	va_list ap;

	if (r->n_errors == ERRORS_MAX) {
		r->n_dropped++;
		return;
	}
	error = &r->errors[r->n_errors];
	error->pos = pos;
	va_start(ap, fmt);
	error->text = xvasprintf(fmt, ap);
	va_end(ap);
	if (r->path[0]) {
		_cleanup_free_ char *message = error->text;

		error->text = xasprintf("%s: %s", r->path, message);
	}
	replace_control_chars(error->text);
	/* One field of Chaos Mesh may become several faults, which have the same error. */
	for (const struct input_error *e = r->errors; e < error; e++)
		if (e->pos.file == pos.file && e->pos.line == pos.line && e->pos.col == pos.col &&
		    !strcmp(e->text, error->text))
			return free(TAKE_PTR(error->text));
	r->n_errors++;
}

size_t reader__enter(struct reader *r, const char *key, size_t index)
{
	size_t n = strlen(r->path);

	if (r->prefix_with_path && key)
		snprintf(r->path + n, sizeof(r->path) - n, "%s%.64s", n ? "." : "", key);
	else if (r->prefix_with_path)
		snprintf(r->path + n, sizeof(r->path) - n, "[%zu]", index);
	return n;
}

void reader__leave(struct reader *r, size_t path)
{
	r->path[path] = '\0';
}

static int by_pos(const void *a, const void *b)
{
	const struct input_error *x = a, *y = b;

	if (x->pos.file != y->pos.file)
		return !x->pos.file ? -1 : !y->pos.file ? 1 : strcmp(x->pos.file, y->pos.file);
	return COMPARE_2(pos.line, pos.col);
}

/* True if @a is at or before @b. */
static bool is_before(struct pos a, struct pos b)
{
	return a.line < b.line || (a.line == b.line && a.col <= b.col);
}

const char *reader__path_to(const struct yaml_node *root, struct pos pos, char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	/* The children of a node lie between its position and that of its next sibling. */
	while (root->kind != YAML_SCALAR &&
	       (root->pos.line != pos.line || root->pos.col != pos.col)) {
		size_t step = root->kind == YAML_MAPPING ? 2 : 1, at = SIZE_MAX;

		for (size_t i = 0; i < root->n; i += step)
			if (is_before(root->items[i]->pos, pos) &&
			    (at == SIZE_MAX ||
			     is_before(root->items[at]->pos, root->items[i]->pos)))
				at = i;
		if (at == SIZE_MAX)
			break;
		if (step == 1)
			text__add(&t, "[%zu]", at);
		else if (root->items[at]->kind == YAML_SCALAR)
			text__add(&t, "%s%.64s", t.n ? "." : "", root->items[at]->text);
		root = root->items[at + step - 1];
	}
	return buf;
}

/* The location of an error: "file:line:col", or its field path. */
static const char *format_location(const struct reader *r, const struct input_error *error,
				   char *buf, size_t size)
{
	if (r->root) {
		reader__path_to(r->root, error->pos, buf, size);
		replace_control_chars(buf);
	} else {
		snprintf(buf, size, "%s:%d:%d", error->pos.file ? error->pos.file : r->file,
			 error->pos.line, error->pos.col);
	}
	return buf;
}

/* Space reserved for the line that counts the omitted errors. */
#define MORE_SIZE 40
#define LOCATION_SIZE 1024

int reader__finish(struct reader *r, struct error *err)
{
	struct error all = {.code = -EINVAL};
	size_t used = 0, shown = 0;

	qsort(r->errors, r->n_errors, sizeof(*r->errors), by_pos);
	for (size_t i = 0; i < r->n_errors; i++) {
		const struct input_error *error = &r->errors[i];
		size_t space = sizeof(all.msg) - MORE_SIZE - used;
		char location[LOCATION_SIZE];
		int n;

		format_location(r, error, location, sizeof(location));
		n = snprintf(all.msg + used, space, "%s%s%s%s", used ? "\n" : "", location,
			     *location ? ": " : "", error->text);

		/* Only whole lines are kept, but the first one is truncated if necessary. */
		if (n < 0 || ((size_t)n >= space && used)) {
			all.msg[used] = '\0';
			break;
		}
		used += (size_t)n < space ? (size_t)n : space - 1;
		shown++;
	}
	if (shown < r->n_errors + r->n_dropped)
		snprintf(all.msg + used, MORE_SIZE, "\n... and %zu more",
			 r->n_errors + r->n_dropped - shown);
	for (size_t i = 0; i < r->n_errors; i++)
		free(r->errors[i].text);
	if (!r->n_errors)
		return 0;
	r->n_errors = 0;
	if (err)
		*err = all;
	return -EINVAL;
}

/* The maximum length of a value in a message. It is truncated at a character boundary. */
#define SHOWN_MAX 48

const char *reader__describe(const struct yaml_node *n, char *buf)
{
	size_t len;

	if (n->kind != YAML_SCALAR) {
		snprintf(buf, DESCRIPTION_SIZE, n->kind == YAML_MAPPING ? "a mapping" : "a list");
	} else if (yaml__is_null(n)) {
		snprintf(buf, DESCRIPTION_SIZE, "nothing");
	} else {
		len = strlen(n->text);
		if (len > SHOWN_MAX)
			for (len = SHOWN_MAX; (n->text[len] & 0xc0) == 0x80; len--)
				;
		snprintf(buf, DESCRIPTION_SIZE, "`%.*s%s`", (int)len, n->text,
			 n->text[len] ? "..." : "");
	}
	return buf;
}

const char *reader__hint(const struct reader *r, const char *choice, const char *const *choices,
			 size_t n, char buf[HINT_SIZE])
{
	/* The search is expensive: skip it for errors that will not be shown. */
	return suggest__hint(choice, choices, r->n_errors < ERRORS_MAX ? n : 0, buf);
}

/* --- scalars ---------------------------------------------------------------------------------- */

/* The value of the scalar @n, or NULL for a list or a mapping. */
static const char *text_of(const struct yaml_node *n)
{
	return n->kind == YAML_SCALAR ? n->text : NULL;
}

bool reader__invalid(struct reader *r, const struct yaml_node *n, const char *fmt, ...)
{
	_cleanup_free_ char *why = NULL;
	char found[DESCRIPTION_SIZE];
	va_list ap;

	va_start(ap, fmt);
	why = xvasprintf(fmt, ap);
	va_end(ap);
	reader__error(r, n->pos, "%s %s", reader__describe(n, found), why);
	return false;
}

bool reader__expected(struct reader *r, const struct yaml_node *n, const char *what)
{
	char found[DESCRIPTION_SIZE];

	reader__error(r, n->pos, "found %s; expected %s", reader__describe(n, found), what);
	return false;
}

bool reader__string(struct reader *r, const struct yaml_node *n, const char *what, char **ret)
{
	if (!yaml__is_string(n))
		return reader__expected(r, n, what);
	if (!*n->text) {
		reader__error(r, n->pos, "empty string; expected %s", what);
		return false;
	}
	free(*ret);
	*ret = xstrdup(n->text);
	return true;
}

bool reader__reject_variables(struct reader *r, const struct yaml_node *n)
{
	if (!n || n->kind != YAML_SCALAR || !strstr(n->text, "${"))
		return false;
	reader__invalid(r, n,
			"would be matched as it stands; expected only variables of `vars` here");
	return true;
}

bool reader__bool(struct reader *r, const struct yaml_node *n, bool *ret)
{
	const bool is_true = text_of(n) && !strcmp(n->text, "true");

	if (!n->plain || !text_of(n) || (!is_true && strcmp(n->text, "false") != 0))
		return reader__invalid(r, n, "is not a valid boolean; expected true or false");
	*ret = is_true;
	return true;
}

bool reader__u64(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		 uint64_t *ret)
{
	const char *s = text_of(n) ?: "";
	uint64_t x;
	char *end;

	errno = 0;
	x = strtoull(s, &end, 10);
	if (!isdigit((unsigned char)*s) || *end)
		return reader__invalid(r, n, "is not a valid integer; expected %llu to %llu",
				       (unsigned long long)lo, (unsigned long long)hi);
	if (errno || x < lo || x > hi)
		return reader__invalid(r, n, "is out of range; expected %llu to %llu",
				       (unsigned long long)lo, (unsigned long long)hi);
	*ret = x;
	return true;
}

/* --- durations -------------------------------------------------------------------------------- */

static bool duration_out_of_range(struct reader *r, const struct yaml_node *n, int64_t lo,
				  int64_t hi)
{
	char a[32], b[32];

	return reader__invalid(r, n, "is out of range; expected %s to %s",
			       units__format_duration(lo, a, sizeof(a)),
			       units__format_duration(hi, b, sizeof(b)));
}

static bool in_range(struct reader *r, const struct yaml_node *n, int64_t ns, int64_t lo,
		     int64_t hi)
{
	if (lo == 1 && ns < lo)
		return reader__invalid(r, n, "is not a valid duration; expected more than 0");
	return (ns >= lo && ns <= hi) || duration_out_of_range(r, n, lo, hi);
}

static bool bad_duration(struct reader *r, const struct yaml_node *n, int why, const char *expected)
{
	if (why == -ERANGE)
		return reader__invalid(r, n, "is too long; expected at most 292 years");
	if (text_of(n) && *n->text == '-')
		expected = "a non-negative value";
	return reader__invalid(r, n, "is not a valid duration; expected %s", expected);
}

bool reader__duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
		      int64_t *ret)
{
	int64_t ns;
	int err = text_of(n) ? units__duration(n->text, &ns) : -EINVAL;

	if (err)
		return bad_duration(r, n, err, "a number with ns us ms s m h, e.g. 100ms");
	if (!in_range(r, n, ns, lo, hi))
		return false;
	*ret = ns;
	return true;
}

bool reader__duration_range(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t hi,
			    int64_t *ret_lo, int64_t *ret_hi)
{
	int64_t from, to;
	int err = text_of(n) ? units__duration_range(n->text, &from, &to) : -EINVAL;

	if (err)
		return bad_duration(r, n, err, "one or two in ascending order, e.g. 0.5s..2s");
	if (!in_range(r, n, from, lo, hi) || !in_range(r, n, to, lo, hi))
		return false;
	*ret_lo = from;
	*ret_hi = to;
	return true;
}

/* --- other quantities ------------------------------------------------------------------------- */

bool reader__fraction(struct reader *r, const struct yaml_node *n, double *ret)
{
	double x = 0;
	int err = text_of(n) ? units__probability(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__invalid(r, n, "is not a valid fraction; expected e.g. 1.5%%");
	if (err || x >= 1)
		return reader__invalid(r, n,
				       "is out of range; expected 0%% up to, not including, 100%%");
	*ret = x;
	return true;
}

bool reader__rate(struct reader *r, const struct yaml_node *n, int64_t hi, double *ret)
{
	double x = 0;
	int err = text_of(n) ? units__rate(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__invalid(
			r, n, "is not a valid rate; expected a number with /s /m /h, e.g. 100/s");
	if (err || x > (double)hi)
		return reader__invalid(r, n,
				       "is out of range; expected more than 0 and at most %lld/s",
				       (long long)hi);
	*ret = x;
	return true;
}

bool reader__size(struct reader *r, const struct yaml_node *n, uint64_t lo, uint64_t hi,
		  uint64_t *ret)
{
	char a[32], b[32];
	uint64_t x = 0;
	int err = text_of(n) ? units__size(n->text, &x) : -EINVAL;

	if (err == -EINVAL)
		return reader__invalid(
			r, n, "is not a valid size; expected bytes with b kb mb gb, e.g. 16kb");
	if (err || x < lo || x > hi)
		return reader__invalid(r, n, "is out of range; expected %s to %s",
				       units__format_size(lo, a, sizeof(a)),
				       units__format_size(hi, b, sizeof(b)));
	*ret = x;
	return true;
}

int reader__enum(struct reader *r, const struct yaml_node *n, const char *what,
		 const char *const *choices, size_t n_choices)
{
	char hint[HINT_SIZE] = "", list[160];
	struct text t = text__in(list, sizeof(list));

	for (size_t i = 0; text_of(n) && i < n_choices; i++)
		if (!strcmp(n->text, choices[i]))
			return (int)i;
	for (size_t i = 0; i < n_choices; i++)
		text__add(&t, "%s%s", !i ? "" : i + 1 < n_choices ? ", " : " or ", choices[i]);
	if (text_of(n))
		reader__hint(r, n->text, choices, n_choices, hint);
	reader__invalid(r, n, "is not a valid %s; expected %s%s", what, list, hint);
	return -1;
}

/* --- ramps ------------------------------------------------------------------------------------ */

/* In bytes per second: faster than any device, and still exact as a double. */
#define BANDWIDTH_MAX (1000e12 / 8)

static int parse_value(const char *s, enum option_type type, double *ret)
{
	uint64_t bytes = 0;
	int64_t ns = 0;
	int err;

	switch (type) {
	case OPTION_PROBABILITY:
	case OPTION_RATIO:
		return units__probability(s, ret);
	case OPTION_DURATION_RAMP:
		err = units__duration(s, &ns);
		*ret = (double)ns;
		return err;
	case OPTION_BANDWIDTH:
		/*
		 * People read Mbps as bits, but tc as bytes. Reject it; the error lists both units.
		 */
		return strpbrk(s, "KMGT") && strstr(s, "bps") ? -EINVAL : units__bandwidth(s, ret);
	case OPTION_SIZE:
		err = units__size(s, &bytes);
		*ret = (double)bytes;
		return err;
	default:
		return units__number(s, ret);
	}
}

/* Parses a single value, or both ends of A..B. */
static int scan_ramp(const char *s, enum option_type type, struct ramp *ret)
{
	const char *dots = strstr(s, "..");
	_cleanup_free_ char *first = xstrndup(s, dots ? (size_t)(dots - s) : strlen(s));
	int r;

	r = parse_value(first, type, &ret->from);
	if (r)
		return r;
	return parse_value(dots ? dots + 2 : s, type, &ret->to);
}

static bool fits(const struct ramp *m, const struct option_def *o)
{
	double lo = m->from < m->to ? m->from : m->to, hi = m->from < m->to ? m->to : m->from;

	switch (o->type) {
	case OPTION_PROBABILITY:
		return hi > 0;
	case OPTION_RATIO:
		return true;
	case OPTION_BANDWIDTH:
		return hi <= BANDWIDTH_MAX;
	default:
		return lo >= (double)o->lo && hi <= (double)o->hi;
	}
}

/* For error messages, by ramp type. */
static const struct {
	const char *name, *example;
	const char *range; /* NULL: the bounds of the option */
} ramps[] = {
	[OPTION_PROBABILITY] = {"probability", "e.g. 1% or 0.01, or 1%..5% in a ramp",
				"more than 0% and at most 100%"},
	[OPTION_RATIO] = {"probability", "e.g. 1% or 0.01, or 1%..5% in a ramp", "0% to 100%"},
	[OPTION_DURATION_RAMP] =
		{"duration", "a number with ns us ms s m h, e.g. 100ms, or 0ms..100ms in a ramp"},
	[OPTION_BANDWIDTH] =
		{"bandwidth",
		 "a number with bit kbit mbit gbit tbit (bits per second) or bps kbps mbps gbps tbps (bytes per second), e.g. 10mbit, or 10mbit..1mbit in a ramp",
		 "more than 0 (a rate of 0 is a partition) and at most 1000 tbit"},
	[OPTION_SIZE] = {"size", "a number of bytes, e.g. 1400 or 16kb"},
	[OPTION_NUMBER] = {"number", "e.g. 5 or 2.5"},
};

bool reader__ramp(struct reader *r, const struct yaml_node *n, const struct option_def *o,
		  struct ramp *ret)
{
	struct ramp m = {0};
	int err = text_of(n) ? scan_ramp(n->text, o->type, &m) : -EINVAL;
	const bool is_fraction = (o->type == OPTION_PROBABILITY || o->type == OPTION_RATIO) &&
				 text_of(n) && !strchr(n->text, '%');

	if (err == -EINVAL)
		return reader__invalid(r, n, "is not a valid %s; expected %s", ramps[o->type].name,
				       ramps[o->type].example);
	if (!err && fits(&m, o)) {
		if (m.from != m.to && !r->has_ramp) {
			r->has_ramp = true;
			r->ramp_pos = n->pos;
		}
		if (is_fraction && (m.from > 0 || m.to > 0) && !r->fraction_pos.line)
			r->fraction_pos = n->pos;
		*ret = m;
		return true;
	}
	if (is_fraction && err)
		return reader__invalid(
			r, n, "is out of range for a fraction; expected a percentage, e.g. 5%%");
	if (ramps[o->type].range)
		return reader__invalid(r, n, "is out of range; expected %s", ramps[o->type].range);
	if (o->type == OPTION_DURATION_RAMP)
		return duration_out_of_range(r, n, o->lo, o->hi);
	return reader__invalid(r, n, "is out of range; expected %lld to %lld", (long long)o->lo,
			       (long long)o->hi);
}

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

/* Sorting makes duplicates adjacent, which is fast even for thousands of keys. */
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
			return reader__invalid(r, n->items[i], "as a key; expected a string");
	}
	return unique_keys(r, n) ? n->n / 2 : 0;
}

bool reader__check_name(struct reader *r, struct pos pos, const char *name)
{
	size_t len = strlen(name), valid_len = 0;

	while (isalnum((unsigned char)name[valid_len]) ||
	       (valid_len && valid_len < len && strchr("-_.", name[valid_len])))
		valid_len++;
	if (len && len <= NAME_MAX_LEN && valid_len == len)
		return true;
	reader__error(
		r, pos,
		"`%.64s` is not a valid name; expected letters, digits, `-`, `_`, `.`, at most 63",
		name);
	return false;
}

void reader__reject_key(struct reader *r, const struct yaml_node *map, const char *key,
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

enum { KEYS_SIZE = 768 };

/* Lists the valid keys of @t as "a, b, c". */
static const char *key_list(const struct option_table *t, char buf[KEYS_SIZE])
{
	struct text list = text__in(buf, KEYS_SIZE);

	for (size_t i = 0; i < t->n; i++)
		if (t->v[i].type != OPTION_UNSUPPORTED)
			text__add(&list, "%s%s", list.n ? ", " : "", t->v[i].key);
	return buf;
}

static const struct option_def *find_option(const struct option_table *t, const char *key)
{
	for (size_t i = 0; i < t->n; i++)
		if (!strcmp(t->v[i].key, key))
			return &t->v[i];
	return NULL;
}

/* Only missing keys are suggested: if `for` is present, the hint for `form` is `from`. */
static void unknown_key(struct reader *r, const struct yaml_node *map, const struct yaml_node *key,
			const struct option_table *t)
{
	const char *choices[128];
	char hint[HINT_SIZE], list[KEYS_SIZE];
	const char *advice = suggest__foreign(t->foreign, key->text);
	const struct option_def *outer = r->table ? find_option(r->table, key->text) : NULL;
	size_t n = 0;

	if (!strncmp(key->text, "x-", strlen("x-")))
		advice =
			"put an anchor on its first use, as in `a: &base {...}` and `b: {<<: *base}`";
	if (advice) {
		reader__error(r, key->pos, "unknown key `%.64s`; %s", key->text, advice);
		return;
	}
	for (size_t i = 0; i < t->n && n < ARRAY_SIZE(choices); i++)
		if (!yaml__get(map, t->v[i].key))
			choices[n++] = t->v[i].key;
	reader__hint(r, key->text, choices, n, hint);
	if (!*hint && outer && outer->type != OPTION_UNSUPPORTED)
		snprintf(hint, sizeof(hint), "; it belongs further out, as a key of %s",
			 r->table->what);
	reader__error(r, key->pos, "unknown key `%.64s`%s%s", key->text,
		      *hint ? hint : "; expected ", *hint ? "" : key_list(t, list));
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
	uint64_t x = 0;
	int choice;

	switch (o->type) {
	case OPTION_STRING:
		reader__string(r, value, o->unit ? o->unit : "a string", field);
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
		while (o->choices[n])
			n++;
		choice = reader__enum(r, value, o->unit ?: o->key, o->choices, n);
		if (choice >= 0)
			*(unsigned int *)field = (unsigned int)choice;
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
	const struct option_table *outer = r->table;
	char found[DESCRIPTION_SIZE], list[KEYS_SIZE];

	if (n->kind != YAML_MAPPING && t->example) {
		reader__error(r, n->pos, "found %s; expected %s, e.g. %s",
			      reader__describe(n, found), t->what, t->example);
		return false;
	}
	if (n->kind != YAML_MAPPING) {
		reader__error(r, n->pos, "found %s; expected %s: %s", reader__describe(n, found),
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
			reader__error(r, n->items[i]->pos, "`%s` is not supported; use %s", o->key,
				      o->alternative ?: key_list(t, list));
	}
	r->table = t;
	for (const struct option_def *o = t->v; o < t->v + t->n; o++) {
		const struct yaml_node *value = yaml__get(n, o->key);
		size_t path = reader__enter(r, o->key, 0);

		if (value)
			read_option(r, o, value, obj);
		reader__leave(r, path);
		if (!value && o->required && !(o->unless && yaml__get(n, o->unless)) &&
		    !(o->or_unless && yaml__get(n, o->or_unless)))
			reader__error(r, n->pos, "%s needs `%s`%s%s", t->what, o->key,
				      o->example ? ", e.g. " : "", o->example ?: "");
	}
	r->table = outer;
	return true;
}

bool reader__shorthand(struct reader *r, const struct yaml_node *n, const struct option_table *t,
		       void *obj)
{
	if (!yaml__is_string(n))
		return reader__table(r, n, t, obj);
	read_option(r, &t->v[0], n, obj);
	return true;
}
