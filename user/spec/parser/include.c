// SPDX-License-Identifier: GPL-2.0-only
/*
 * include.c: `systems: FILE` or a list that contains file names, and `{file: FILE}` in the `files`
 * of a lab node. Before the tree is parsed, each is replaced by the contents of that file, so the
 * resolved experiment is complete. Systems keep their positions in their file. An included file
 * cannot include others, so there are no cycles.
 */
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "spec/parser/sections.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/str/utf8.h"
#include "lib/text.h"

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

/* The contents of the file @name, or NULL after an error. @what describes them for a message. */
static char *read_file(struct include_state *in, const struct yaml_node *name, const char *what,
		       const char **ret_path, size_t *ret_len)
{
	struct reader *r = in->r;
	_cleanup_free_ char *text = NULL;
	struct error why = {0};

	if (r->e->n_system_files == EXPERIMENT_MAX_FILES) {
		reader__error(r, name->pos, "more than %d files", EXPERIMENT_MAX_FILES);
		return NULL;
	}
	*ret_path = path_of(r, name->text);
	if (in->source->read(*ret_path, in->source->arg, &text, ret_len, &why)) {
		reader__error(r, name->pos, "%s: %s; expected %s", *ret_path, why.msg, what);
		return NULL;
	}
	in->len += *ret_len;
	if (in->len > EXPERIMENT_MAX_BYTES) {
		reader__error(r, name->pos, "the experiment and its included files exceed 1 MiB");
		return NULL;
	}
	return TAKE_PTR(text);
}

/* --- systems ---------------------------------------------------------------------------------- */

/* The tree of the file, or NULL after an error was reported. */
static struct yaml_node *read_tree(struct include_state *in, const struct yaml_node *name)
{
	const char *path = NULL;
	size_t len = 0;
	_cleanup_free_ char *text =
		read_file(in, name, "a file with a list of systems", &path, &len);
	struct yaml_node *root = NULL;
	struct error why = {0};
	struct pos pos = {0};
	int err = text ? yaml__parse_included(in->y, path, text, len, &root, &pos, &why) : 0;

	if (err)
		reader__error(in->r, pos, "%s%s", why.msg,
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

static void include_systems(struct include_state *in, struct yaml_node *spec)
{
	struct yaml_node *old = yaml__get(spec, "systems");
	struct reader *r = in->r;
	struct yaml *y = in->y;
	size_t n;

	if (!old || !names_files(old))
		return;
	n = reader__list(r, old, "a list of systems");
	if (n && !in->source) {
		reader__error(r, old->pos,
			      "files cannot be included here; expected the systems inline");
		return;
	}
	in->out = yaml__new_sequence(y);
	in->out->pos = old->pos;
	for (size_t i = 0; i < n; i++) {
		struct yaml_node *item = old->kind == YAML_SEQUENCE ? old->items[i] : old;

		if (is_file(item))
			include_file(in, item);
		else
			yaml__add(in->out, item);
	}
	if (y->root->weight - old->weight + in->out->weight > YAML_WEIGHT_MAX)
		reader__error(r, old->pos, "more than %d values after including files",
			      YAML_WEIGHT_MAX);
	else if (in->out->n)
		yaml__replace(spec, "systems", in->out);
}

/* --- files of lab nodes ----------------------------------------------------------------------- */

static const struct option_def file_options[] = {
	OPTION("file", MANUAL, .required = true, .value_type = OPTION_STRING, .example = "app.py",
	       .help = "Text file to copy unchanged, relative to the experiment file."),
};
const struct option_table included_file_table =
	KEYS("a file", "A file beside the experiment.", file_options, .scalar = "");

/* A block scalar whose expansion as a template is @text, or NULL if that is not UTF-8 text. */
static struct yaml_node *as_template(struct yaml *y, const char *text, size_t len, struct pos pos)
{
	const struct yaml_node block = {.kind = YAML_SCALAR, .pos = pos, .literal = true};
	_cleanup_(cleanup_text) struct text t = {0};

	for (size_t i = 0, n; i < len; i += n) {
		n = text[i] ? utf8__decode(text + i, len - i, NULL) : 0;
		if (!n)
			return NULL;
		if (text[i] == '$' && i + 1 < len && (text[i + 1] == '$' || text[i + 1] == '{'))
			text__put(&t, "$", 1);
		text__put(&t, text + i, n);
	}
	return yaml__new_like(y, &block, t.v ?: "");
}

/* The contents for `{file: NAME}`. After an error they are empty, to avoid a second error. */
static struct yaml_node *read_node_file(struct include_state *in, const struct yaml_node *n)
{
	const struct yaml_node *name = yaml__get(n, "file");
	struct yaml_node *contents = NULL;
	_cleanup_free_ char *text = NULL;
	const char *path = NULL;
	size_t len = 0;

	reader__table(in->r, n, &included_file_table, in);
	if (name && !is_file(name))
		reader__expected(in->r, name, "the path of a file");
	else if (name && !in->source)
		reader__error(in->r, name->pos,
			      "files cannot be included here; expected the contents inline");
	else if (name)
		text = read_file(in, name, "a file beside the experiment", &path, &len);
	if (text)
		contents = as_template(in->y, text, len, n->pos);
	if (text && !contents)
		reader__error(in->r, name->pos, "%s is not UTF-8 text; name such a file in `run`",
			      path);
	return contents ?: yaml__new_string(in->y, "");
}

static void include_node_files(struct include_state *in, const struct yaml_node *nodes)
{
	/* Nodes often share their files, which count towards the limits only once. */
	struct {
		const char *path;
		struct yaml_node *contents;
	} seen[EXPERIMENT_MAX_FILES];
	size_t n_seen = 0;

	for (size_t i = 1; nodes && nodes->kind == YAML_MAPPING && i < nodes->n; i += 2) {
		struct yaml_node *files = yaml__get(nodes->items[i], "files");

		for (size_t k = 1; files && files->kind == YAML_MAPPING && k < files->n; k += 2) {
			struct yaml_node **value = &files->items[k];
			const struct yaml_node *name =
				(*value)->n == 2 ? yaml__get(*value, "file") : NULL;
			size_t at = name && name->text ? INDEX_OF(seen, n_seen, path, name->text)
						       : n_seen;

			if ((*value)->kind != YAML_MAPPING)
				continue;
			*value = at < n_seen ? seen[at].contents : read_node_file(in, *value);
			if (at == n_seen && name && name->text && n_seen < ARRAY_SIZE(seen)) {
				seen[n_seen].path = name->text;
				seen[n_seen++].contents = *value;
			}
		}
	}
}

void parse_include_files(struct reader *r, struct yaml *y, size_t len,
			 const struct experiment_source *source)
{
	struct include_state in = {.r = r, .y = y, .source = source, .len = len};
	struct yaml_node *spec = yaml__get(y->root, "spec");

	include_systems(&in, spec);
	include_node_files(&in, yaml__get(yaml__get(spec, "lab"), "nodes"));
}
