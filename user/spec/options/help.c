// SPDX-License-Identifier: GPL-2.0-only
#include "spec/options/help.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "lib/units.h"
#include "spec/options/reader.h"

#include <string.h>

enum { COLUMNS = 80 };

/* --- listing keys ----------------------------------------------------------------------------- */

struct help_key {
	const struct option_def *o;
	char path[160];
};

/* All keys below @t. The keys of a table come before the keys inside them. */
static struct help_key *list_keys(const struct option_table *t, size_t *ret_n)
{
	struct help_key *keys = NULL;
	size_t n = 0, next = 0;
	const char *path = "";

	/* Breadth-first search, with `keys` as the queue. */
	while (t) {
		char prefix[sizeof(keys->path)];

		snprintf(prefix, sizeof(prefix), "%s%s", path, *path ? "." : "");
		keys = xreallocarray(keys, n + t->n, sizeof(*keys));
		for (size_t i = 0; i < t->n; i++) {
			if (t->v[i].type == OPTION_UNSUPPORTED)
				continue;
			keys[n].o = &t->v[i];
			if (snprintf(keys[n].path, sizeof(keys[n].path), "%s%s", prefix,
				     t->v[i].key) < (int)sizeof(keys[n].path))
				n++;
		}
		while (next < n && !keys[next].o->sub)
			next++;
		t = next < n ? keys[next].o->sub : NULL;
		path = next < n ? keys[next].path : "";
		next++;
	}
	*ret_n = n;
	return keys;
}

/* --- one key ---------------------------------------------------------------------------------- */

/* Bounds above this only prevent overflows, so they are not shown. */
#define NO_BOUND (INT64_MAX / 4)

static const char *format_integer(int64_t x, char *buf, size_t size)
{
	snprintf(buf, size, "%lld", (long long)x);
	return buf;
}

static const char *format_bytes(int64_t x, char *buf, size_t size)
{
	return units__format_size((uint64_t)x, buf, size);
}

/* The parts of a sentence such as " A duration from 0s to 1m, or a ramp such as 0ms..100ms". */
static const struct {
	const char *what;
	const char *(*format)(int64_t x, char *buf, size_t size); /* of the bounds */
	const char *ramp;
} values[] = {
	[OPTION_BOOL] = {" True or false"},
	[OPTION_UINT] = {" A number", format_integer},
	[OPTION_PORT] = {" A port"},
	[OPTION_DURATION] = {" A duration", units__format_duration},
	[OPTION_DURATION_RAMP] = {" A duration", units__format_duration,
				  ", or a ramp such as 0ms..100ms"},
	[OPTION_PROBABILITY] = {" A probability such as 5%, or a ramp such as 1%..5%"},
	[OPTION_RATIO] = {" A probability such as 5%, or a ramp such as 1%..5%"},
	[OPTION_FRACTION] = {" A percentage from 0% to below 100%"},
	[OPTION_BANDWIDTH] =
		{" A bit rate such as 10mbit, a byte rate such as 1mbps, or a ramp such as 10mbit..1mbit"},
	[OPTION_SIZE] = {" A size", format_bytes},
	[OPTION_NUMBER] = {" A number", format_integer, ", or a ramp such as 2..10"},
	[OPTION_RATE] = {" A rate such as 100/s"},
	[OPTION_UNSUPPORTED] = {NULL},
};

static void put_value(struct text *t, const struct option_def *o)
{
	const enum option_type type = option__value_type(o);
	char lo[32], hi[32];

	/* A value with several forms is described by its help text. */
	if (o->pattern || (!values[type].what && !o->choices))
		return;
	if (!values[type].what)
		text__add(t, o->choices[1] && o->choices[2] ? " One of " : " ");
	for (size_t i = 0; !values[type].what && o->choices[i]; i++)
		text__add(t, "%s%s", !i ? "" : o->choices[i + 1] ? ", " : " or ", o->choices[i]);
	text__add(t, "%s", values[type].what ?: "");
	if (type == OPTION_RATE)
		text__add(t, ", at most %lld/s", (long long)o->hi);
	if (values[type].format && o->hi && o->hi < NO_BOUND)
		text__add(t, " from %s to %s", values[type].format(o->lo, lo, sizeof(lo)),
			  values[type].format(o->hi, hi, sizeof(hi)));
	text__add(t, "%s", values[type].ramp ?: "");
	if (o->unit && !o->choices)
		text__add(t, ", in %s", o->unit);
	text__add(t, ".");
}

static const char *help_of(const struct option_def *o)
{
	return o->help ? o->help : o->sub && o->sub->help ? o->sub->help : "";
}

/* The full description of @o as one paragraph. The caller frees it. */
static char *paragraph(const struct option_def *o)
{
	struct text t = {0};

	text__add(&t, "%s", help_of(o));
	put_value(&t, o);
	if (o->required && o->or_unless)
		text__add(&t, " Required without `%s` or `%s`.", o->unless, o->or_unless);
	else if (o->required && o->unless)
		text__add(&t, " Required without `%s`.", o->unless);
	else if (o->required)
		text__add(&t, " Required.");
	if (o->def)
		text__add(&t, " Default: %s.", o->def);
	if (o->example)
		text__add(&t, " Example: `%s: %s`.", o->key, o->example);
	return text__take(&t);
}

void help__print_text(FILE *f, const char *head, int indent, const char *text)
{
	int column = fprintf(f, "%s", head);

	for (bool first = true; *text; first = false) {
		int n = (int)strcspn(text, " ");

		if (!first && column + 1 + n > COLUMNS) {
			fputc('\n', f);
			column = 0;
		}
		column +=
			column < indent ? fprintf(f, "%*s", indent - column, "") : fprintf(f, " ");
		column += fprintf(f, "%.*s", n, text);
		text += n + strspn(text + n, " ");
	}
	fputc('\n', f);
}

/* Prints the full descriptions with @all, and only the help texts otherwise. */
static void print_keys(FILE *f, const struct option_table *t, bool all)
{
	size_t width = 0;

	for (size_t i = 0; i < t->n; i++)
		if (t->v[i].type != OPTION_UNSUPPORTED && strlen(t->v[i].key) > width)
			width = strlen(t->v[i].key);
	for (size_t i = 0; i < t->n; i++) {
		const struct option_def *o = &t->v[i];
		_cleanup_free_ char *text = all ? paragraph(o) : xstrdup(help_of(o));
		char head[80];

		if (o->type == OPTION_UNSUPPORTED)
			continue;
		snprintf(head, sizeof(head), "  %s", o->key);
		help__print_text(f, head, (int)width + 4, text);
	}
}

void help__print_table(FILE *f, const struct option_table *t)
{
	print_keys(f, t, false);
}

static void print_key(FILE *f, const struct help_key *key)
{
	const struct option_table *t = key->o->sub;
	_cleanup_free_ char *text = paragraph(key->o);

	fprintf(f, "%s\n", key->path);
	help__print_text(f, "", 2, text);
	if (!t)
		return;
	fprintf(f, "\nKeys%s:\n", key->o->forms & (FORM_NAMED | FORM_LIST) ? " of each" : "");
	print_keys(f, t, true);
	if (key->o->forms & FORM_SCALAR && !t->scalar && option_table__has_scalar(t))
		fprintf(f, "\n`%s: VALUE` is short for `%s: {%s: VALUE}`.\n", key->o->key,
			key->o->key, t->v[0].key);
}

/* True if @topic (delay.jitter) is a suffix of @path (faults.delay.jitter). */
static bool is_suffix_of(const char *topic, const char *path)
{
	size_t a = strlen(topic), b = strlen(path);

	return a <= b && !strcmp(path + b - a, topic) && (a == b || path[b - a - 1] == '.');
}

/* Suggests the nearest key, by full path or by last component. */
static int unknown_topic(const char *topic, const struct help_key *keys, size_t n,
			 struct error *err)
{
	_cleanup_free_ const char **choices = xcalloc(2 * n + 1, sizeof(*choices));
	char hint[HINT_SIZE];

	for (size_t i = 0; i < n; i++) {
		choices[i] = keys[i].o->key;
		choices[n + i] = keys[i].path;
	}
	return err__set(err, -ENOENT, "no command or key `%s`%s", topic,
			suggest__hint(topic, choices, 2 * n, hint));
}

/* The maximum number of other keys with the same name that are listed. */
#define ALSO_MAX 8

int help__print_key(FILE *f, const struct option_table *t, const char *topic, struct error *err)
{
	size_t n, also = 0;
	_cleanup_free_ struct help_key *keys = list_keys(t, &n);
	const struct help_key *found = NULL;

	for (size_t i = 0; i < n; i++) {
		if (!is_suffix_of(topic, keys[i].path))
			continue;
		if (!found)
			print_key(f, &keys[i]);
		else if (keys[i].o != found->o && also < ALSO_MAX)
			fprintf(f, "%s%s",
				also++ ? ", " : "\nKeys of the same name: ", keys[i].path);
		found = found ?: &keys[i];
	}
	if (also)
		fputs("\n", f);
	return found ? 0 : unknown_topic(topic, keys, n, err);
}

void help__print_names(FILE *f, const struct option_table *t)
{
	size_t n;
	_cleanup_free_ struct help_key *keys = list_keys(t, &n);

	for (size_t i = 0; i < n; i++)
		fprintf(f, "%s\n", keys[i].path);
}

/* --- the man page ----------------------------------------------------------------------------- */

void help__print_mdoc(FILE *f, const char *s)
{
	if (*s == '.' || *s == '\'')
		fputs("\\&", f);
	for (; *s; s++) {
		if (*s == '\\')
			fputs("\\e", f);
		else if (*s == ' ' && s[-1] == '.')
			fputc('\n', f); /* mdoc wants one sentence per line */
		else
			fputc(*s, f);
	}
	fputc('\n', f);
}

/* A table that was already printed. Later uses only refer to it. */
struct printed_table {
	const struct option_table *t;
	char path[160];
};

enum { TABLES_MAX = 100 };

static void print_man(FILE *f, const struct option_table *t, const char *path,
		      struct printed_table *printed, size_t *n)
{
	fputs(".Bl -tag -width Ds\n", f);
	for (size_t i = 0; i < t->n; i++) {
		const struct option_def *o = &t->v[i];
		_cleanup_free_ char *text = paragraph(o);
		size_t k = 0;

		if (o->type == OPTION_UNSUPPORTED)
			continue;
		fprintf(f, ".It Cm %s\n", o->key);
		if (*text)
			help__print_mdoc(f, text);
		if (!o->sub)
			continue;
		while (k < *n && printed[k].t != o->sub)
			k++;
		if (k < *n) {
			fprintf(f, "It has the keys of\n.Cm %s .\n", printed[k].path);
		} else if (*n < TABLES_MAX) {
			printed[k].t = o->sub;
			snprintf(printed[k].path, sizeof(printed[k].path), "%s%s%s", path,
				 *path ? "." : "", o->key);
			(*n)++;
			print_man(f, o->sub, printed[k].path, printed, n);
		}
	}
	fputs(".El\n", f);
}

void help__print_man(FILE *f, const struct option_table *t)
{
	_cleanup_free_ struct printed_table *printed = xcalloc(TABLES_MAX, sizeof(*printed));
	size_t n = 0;

	print_man(f, t, "", printed, &n);
}
