// SPDX-License-Identifier: GPL-2.0-only
/*
 * include.c: `systems: FILE`, or a list that contains file names. Before the tree is parsed, each
 * file name is replaced by the systems in that file, which keep their positions there. An included
 * file cannot include others, so there are no cycles.
 */
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/passes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <errno.h>
#include <string.h>

struct include_state {
	struct reader *r;
	struct yaml *y;
	const struct experiment_source *source;
	struct yaml_node *out; /* the systems so far */
	size_t len;	       /* total input size so far, in bytes */
};

/* Resolves @name relative to the experiment file. The experiment owns the result. */
static const char *path_of(struct reader *r, const char *name)
{
	const char *slash = strrchr(r->file, '/');
	int dir = *name != '/' && slash ? (int)(slash + 1 - r->file) : 0;
	char **path = ARRAY_ADD(r->e->system_files, r->e->n_system_files);

	*path = xasprintf("%.*s%s", dir, r->file, name);
	return *path;
}

/* The tree of the file, or NULL after an error was reported. */
static struct yaml_node *read_tree(struct include_state *in, const struct yaml_node *name)
{
	struct reader *r = in->r;
	_cleanup_free_ char *text = NULL;
	struct yaml_node *root = NULL;
	struct error why = {0};
	struct pos pos = {0};
	const char *path;
	size_t len = 0;
	int err;

	if (r->e->n_system_files == EXPERIMENT_MAX_FILES) {
		reader__error(r, name->pos, "more than %d files", EXPERIMENT_MAX_FILES);
		return NULL;
	}
	path = path_of(r, name->text);
	if (in->source->read(path, in->source->arg, &text, &len, &why)) {
		reader__error(r, name->pos, "%s: %s; expected a file with a list of systems", path,
			      why.msg);
		return NULL;
	}
	in->len += len;
	if (in->len > EXPERIMENT_MAX_BYTES) {
		reader__error(r, name->pos, "the experiment and its included files exceed 1 MiB");
		return NULL;
	}
	err = yaml__parse_included(in->y, path, text, len, &root, &pos, &why);
	if (err)
		reader__error(r, pos, "%s%s", why.msg,
			      err == -ENODATA ? "; expected a list of systems" : "");
	return root;
}

static void include_file(struct include_state *in, const struct yaml_node *name)
{
	struct yaml_node *root = read_tree(in, name);
	size_t n = root ? reader__list(in->r, root, "a list of systems") : 0;

	for (size_t i = 0; i < n; i++) {
		struct yaml_node *item = root->kind == YAML_SEQUENCE ? root->items[i] : root;

		if (item->kind == YAML_MAPPING)
			yaml__add(in->out, item);
		else
			reader__expected(in->r, item,
					 "a system: an included file cannot include others");
	}
}

static bool is_file(const struct yaml_node *n)
{
	return yaml__is_string(n) && *n->text;
}

static bool names_files(const struct yaml_node *systems)
{
	bool any = is_file(systems);

	for (size_t i = 0; systems->kind == YAML_SEQUENCE && i < systems->n; i++)
		any |= is_file(systems->items[i]);
	return any;
}

void parse_include_systems(struct reader *r, struct yaml *y, size_t len,
			   const struct experiment_source *source)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *old = yaml__get(spec, "systems");
	struct include_state in = {.r = r, .y = y, .source = source, .len = len};
	size_t n;

	if (!old || !names_files(old))
		return;
	n = reader__list(r, old, "a list of systems");
	if (n && !source) {
		reader__error(r, old->pos,
			      "files cannot be included here; expected the systems inline");
		return;
	}
	in.out = yaml__new_sequence(y);
	in.out->pos = old->pos;
	for (size_t i = 0; i < n; i++) {
		struct yaml_node *item = old->kind == YAML_SEQUENCE ? old->items[i] : old;

		if (is_file(item))
			include_file(&in, item);
		else
			yaml__add(in.out, item);
	}
	if (y->root->weight - old->weight + in.out->weight > YAML_WEIGHT_MAX)
		reader__error(r, old->pos, "more than %d values after including files",
			      YAML_WEIGHT_MAX);
	else if (in.out->n)
		yaml__replace(spec, "systems", in.out);
}
