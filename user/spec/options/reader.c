// SPDX-License-Identifier: GPL-2.0-only
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/text.h"

#include <ctype.h>
#include <string.h>

/* One error is one line, even if the file has control characters. */
static void make_line(char *s)
{
	for (; *s; s++)
		if (iscntrl((unsigned char)*s))
			*s = '?';
}

void reader__error(struct reader *r, struct pos pos, const char *fmt, ...)
{
	struct input_error *f;
	va_list ap;

	if (r->n_errors == ERRORS_MAX) {
		r->n_dropped++;
		return;
	}
	f = &r->errors[r->n_errors];
	f->pos = pos;
	va_start(ap, fmt);
	f->text = xvasprintf(fmt, ap);
	va_end(ap);
	if (r->path[0]) {
		_cleanup_free_ char *words = f->text;

		f->text = xasprintf("%s: %s", r->path, words);
	}
	make_line(f->text);
	r->n_errors++;
}

size_t reader__enter(struct reader *r, const char *key, size_t index)
{
	size_t n = strlen(r->path);

	if (r->tells_path && key)
		snprintf(r->path + n, sizeof(r->path) - n, "%s%.64s", n ? "." : "", key);
	else if (r->tells_path)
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

/* Is @a before @b in a text, or at the same place? */
static bool is_before(struct pos a, struct pos b)
{
	return a.line < b.line || (a.line == b.line && a.col <= b.col);
}

const char *reader__path_to(const struct yaml_node *root, struct pos pos, char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	/* the children of a node come after it, and before the next node */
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

/* "file:line:col" of an error, or the path to it. */
static const char *place_of(const struct reader *r, const struct input_error *f, char *buf,
			    size_t size)
{
	if (r->root) {
		reader__path_to(r->root, f->pos, buf, size);
		make_line(buf);
	} else {
		snprintf(buf, size, "%s:%d:%d", f->pos.file ? f->pos.file : r->file, f->pos.line,
			 f->pos.col);
	}
	return buf;
}

/* Room for the line that counts the errors which did not fit. */
#define MORE_SIZE 40
#define PLACE_SIZE 1024

int reader__finish(struct reader *r, struct error *err)
{
	struct error all = {.code = -EINVAL};
	size_t used = 0, shown = 0;

	qsort(r->errors, r->n_errors, sizeof(*r->errors), by_pos);
	for (size_t i = 0; i < r->n_errors; i++) {
		const struct input_error *f = &r->errors[i];
		size_t room = sizeof(all.msg) - MORE_SIZE - used;
		char place[PLACE_SIZE];
		int n;

		place_of(r, f, place, sizeof(place));
		n = snprintf(all.msg + used, room, "%s%s%s%s", used ? "\n" : "", place,
			     *place ? ": " : "", f->text);

		/* whole lines only, but the first one in any case */
		if (n < 0 || ((size_t)n >= room && used)) {
			all.msg[used] = '\0';
			break;
		}
		used += (size_t)n < room ? (size_t)n : room - 1;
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

/* What fits a message, cut at a whole character. */
#define SHOWN_MAX 48

const char *reader__found(const struct yaml_node *n, char *buf)
{
	size_t len;

	if (n->kind != YAML_SCALAR) {
		snprintf(buf, FOUND_SIZE, n->kind == YAML_MAPPING ? "a mapping" : "a list");
	} else if (yaml__is_null(n)) {
		snprintf(buf, FOUND_SIZE, "nothing");
	} else {
		len = strlen(n->text);
		if (len > SHOWN_MAX)
			for (len = SHOWN_MAX; (n->text[len] & 0xc0) == 0x80; len--)
				;
		snprintf(buf, FOUND_SIZE, "`%.*s%s`", (int)len, n->text, n->text[len] ? "..." : "");
	}
	return buf;
}

const char *reader__hint(const struct reader *r, const char *word, const char *const *words,
			 size_t n, char buf[HINT_SIZE])
{
	/* The search is expensive: skip it for errors that will not be shown. */
	return nearest__hint(word, words, r->n_errors < ERRORS_MAX ? n : 0, buf);
}
