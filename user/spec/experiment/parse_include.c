// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_include.c: `systems: FILE`, or a list that contains files. The systems of a file replace
 * its name in the tree before the tree is read, and keep their positions in that file. So all other
 * code sees only systems. An included file cannot include others, so there is no cycle.
 */
#include "spec/experiment/parse.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <string.h>

struct include {
	struct reader *r;
	struct yaml *y;
	const struct experiment_source *source;
	struct yaml_node *out; /* the systems so far */
	size_t len;	       /* bytes of all text read so far */
};

/*
 * The path of @name, relative to the experiment's directory. The experiment keeps it for messages.
 */
static const char *path_of(struct reader *r, const char *name)
{
	const char *slash = strrchr(r->file, '/');
	int dir = *name != '/' && slash ? (int)(slash + 1 - r->file) : 0;
	char **path = ARRAY_ADD(r->e->system_files, r->e->n_system_files);

	*path = xasprintf("%.*s%s", dir, r->file, name);
	return *path;
}

/* The tree of the file, or NULL after an error was reported. */
static struct yaml_node *read_tree(struct include *in, const struct yaml_node *name)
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
		reader__error(r, name->pos, "an experiment with its files of more than 1 MiB");
		return NULL;
	}
	err = yaml__parse_included(in->y, path, text, len, &root, &pos, &why);
	if (err)
		reader__error(r, pos, "%s%s", why.msg,
			      err == -ENODATA ? "; expected a list of systems" : "");
	return root;
}

static void include_file(struct include *in, const struct yaml_node *name)
{
	struct yaml_node *root = read_tree(in, name);
	size_t n = root ? reader__list(in->r, root, "a list of systems") : 0;

	for (size_t i = 0; i < n; i++) {
		struct yaml_node *item = root->kind == YAML_SEQUENCE ? root->items[i] : root;

		if (item->kind == YAML_MAPPING)
			yaml__add(in->out, item);
		else
			reader__expected(in->r, item, "a system: a file of systems names no file");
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
	struct include in = {.r = r, .y = y, .source = source, .len = len};
	size_t n;

	if (!old || !names_files(old))
		return;
	n = reader__list(r, old, "a list of systems");
	if (n && !source) {
		reader__error(
			r, old->pos,
			"a file of systems; expected the systems: there is no directory for it to be in");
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
		reader__error(r, old->pos, "more than %d values with those of the files",
			      YAML_WEIGHT_MAX);
	else if (in.out->n)
		yaml__replace(spec, "systems", in.out);
}
