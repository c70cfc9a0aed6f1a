// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/netchaos.h"
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/words.h"

#include <ctype.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>

#define API_VERSION "netchaos.dev/v1alpha1"
#define DURATION_MAX_NS (30 * 24 * 3600 * NS_PER_S)

/* --- the tables of the outer mappings --------------------------------------------------------- */

static void read_seed(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;

	if (reader__u64(r, n, 0, EXPERIMENT_SEED_MAX, &e->seed))
		e->seed_generated = false;
}

static void read_run_duration(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;

	if (yaml__is(n, "until-stopped")) {
		e->until_stopped = true;
		e->duration_ns = DURATION_MAX_NS;
		return;
	}
	reader__duration(r, n, 1, DURATION_MAX_NS, &e->duration_ns);
}

static const struct option_def metadata_options[] = {
	FIELD("name", STRING, experiment, name, .hi = NAME_MAX_LEN, .pattern = NAME_PATTERN,
	      .help = "Name of the experiment. Without it, the name of the file."),
	FIELD("description", STRING, experiment, description,
	      .help = "What the experiment shows. Reports print it."),
	OPTION("namespace", MANUAL, .like = OPTION_STRING, .example = "shop",
	       .help = "In a cluster: the namespace of the object."),
	OPTION("labels", MANUAL, .help = "In a cluster: as of any object."),
	OPTION("annotations", MANUAL, .help = "In a cluster: as of any object."),
};
static const struct option_table metadata_table =
	KEYS("metadata", "Name and description.", metadata_options);

static void read_metadata(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;

	if (reader__table(r, n, &metadata_table, e) && e->name)
		reader__check_name(r, yaml__get(n, "name")->pos, e->name);
}

static const char *const run_durations[] = {"until-stopped", NULL};

/* In this order, because later sections refer to earlier ones. */
static const struct option_def spec_options[] = {
	OPTION("seed", CUSTOM, .parse = read_seed, .like = OPTION_UINT, .hi = INT64_MAX,
	       .pattern = "^[0-9]{1,19}$",
	       .help = "Seed of all random choices: the same seed gives the same faults. Without it, one is drawn and recorded."),
	OPTION("duration", CUSTOM, .required = true, .parse = read_run_duration,
	       .words = run_durations, .pattern = " *" TIME_PATTERN " *", .example = "60s",
	       .help = "How long the run lasts: a time, or until-stopped."),
	FIELD("allowHost", BOOL, experiment, allow_host, .def = "false",
	      .help = "Allow faults in the network namespace that chaos itself runs in. Not in a cluster."),
	FIELD("maxEndpoints", UINT, experiment, max_endpoints, .lo = 1, .hi = 1000000,
	      .help = "Refuse to run if the selectors find more processes, containers or pods than this."),
	OPTION("lab", CUSTOM, .parse = parse_lab, .sub = &lab_table),
	OPTION("endpoints", CUSTOM, .parse = parse_endpoints, .sub = &selector_table,
	       .forms = FORM_NAMED | FORM_MAP | FORM_LIST,
	       .help = "Names for what faults act on. Each is a selector or a list of selectors."),
	ARRAY_FIELD(
		"systems", "a list of systems", experiment, systems, n_systems, parse_system,
		.sub = &system_table, .forms = FORM_LIST | FORM_FILE, .example = "mine.yaml",
		.help = "Systems that chaos does not know: how to ask for their role and how to use them."),
	OPTION("steps", CUSTOM, .parse = parse_steps, .sub = &step_table, .forms = FORM_LIST,
	       .items_max = STEPS_MAX),
	OPTION("faults", CUSTOM, .parse = parse_faults, .sub = &fault_table, .forms = FORM_LIST,
	       .items_max = FAULTS_MAX, .help = "What is done to packets, and when."),
	OPTION("observe", TABLE, .sub = &observe_table),
	ARRAY_FIELD("guard", "a list of guards", experiment, guards, n_guards, parse_guard,
		    .sub = &guard_table, .forms = FORM_LIST,
		    .help = "Conditions that end the run early."),
	ARRAY_FIELD("expect", "a list of expectations", experiment, expect, n_expect,
		    parse_expectation, .like = OPTION_STRING,
		    .unit = "an expectation, as in writes.lost == 0", .forms = FORM_LIST,
		    .example = "[writes.lost == 0]",
		    .help = "What must hold at the end. The run passes only if all of it holds."),
	ARRAY_FIELD("allow", "a list of what may happen", experiment, allow, n_allow,
		    parse_expectation, .like = OPTION_STRING,
		    .unit = "what may happen, as in split_brain", .forms = FORM_LIST,
		    .example = "[split_brain]",
		    .help = "What would fail a run by default, but is allowed in this one."),
};

const struct option_table spec_table = KEYS("spec", "The experiment.", spec_options);

static const char *const api_versions[] = {API_VERSION, NULL};
static const char *const kinds[] = {"Experiment", NULL};
static const struct option_def root_options[] = {
	OPTION("apiVersion", MANUAL, .required = true, .words = api_versions,
	       .help = "Version of the format."),
	OPTION("kind", MANUAL, .required = true, .words = kinds, .help = "What the file is."),
	OPTION("metadata", CUSTOM, .parse = read_metadata, .sub = &metadata_table),
	OPTION("spec", TABLE, .required = true, .sub = &spec_table),
};
const struct option_table experiment_table =
	KEYS("an experiment", "An experiment of chaos.", root_options);

/* Check apiVersion and kind. False if errors about the rest would not help. */
static bool check_kind(struct reader *r, const struct yaml_node *root)
{
	const struct yaml_node *kind = yaml__get(root, "kind");
	const struct yaml_node *version = yaml__get(root, "apiVersion");
	char found[FOUND_SIZE];

	if (kind && !yaml__is(kind, "Experiment")) {
		reader__error(r, kind->pos,
			      "kind %s; expected Experiment, or a manifest of Chaos Mesh",
			      reader__found(kind, found));
		return false;
	}
	if (version && !yaml__is(version, API_VERSION))
		reader__error(r, version->pos, "apiVersion %s; expected " API_VERSION,
			      reader__found(version, found));
	return true;
}

/* --- what is filled in ------------------------------------------------------------------------ */

/*
 * The file's name without directory and extension, reduced to the characters that a name may have.
 */
static char *name_from_file(const char *file)
{
	const char *base = strrchr(file, '/');
	char name[64];
	size_t n = 0;

	base = base ? base + 1 : file;
	for (; *base && *base != '.' && n < sizeof(name) - 1; base++) {
		bool ok = isalnum((unsigned char)*base) || (n && strchr("-_", *base));

		if (ok || n)
			name[n++] = *base;
		if (!ok && n)
			name[n - 1] = '-';
	}
	name[n] = '\0';
	return xstrdup(n ? name : "experiment");
}

/*
 * Replace the text of passwords and tokens below @n by `env: CHAOS_SECRET`, because records are
 * given to others. Returns true if there was one.
 */
static bool hide_secrets(struct yaml *y, struct yaml_node *n)
{
	bool found = false;

	for (size_t i = 0; i < n->n; i++) {
		const char *key = n->kind == YAML_MAPPING && i % 2 ? n->items[i - 1]->text : "";

		if (n->items[i]->kind != YAML_SCALAR) {
			found |= hide_secrets(y, n->items[i]);
		} else if (!strcmp(key, "password") || !strcmp(key, "token")) {
			n->items[i] =
				emit__node(y, n->pos, json_pack("{s:s}", "env", "CHAOS_SECRET"));
			found = true;
		}
	}
	return found;
}

/* Add the seed and the name to the tree if they are missing, then write the tree as text. */
static void resolve(struct yaml *y, struct experiment *e)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *meta = yaml__get(y->root, "metadata");
	char seed[24];

	snprintf(seed, sizeof(seed), "%" PRIu64, e->seed);
	if (e->seed_generated)
		yaml__prepend(y, spec, "seed", yaml__new_scalar(y, seed));
	if (!meta) {
		meta = yaml__new_mapping(y);
		yaml__prepend(y, y->root, "metadata", meta);
	}
	if (!yaml__get(meta, "name"))
		yaml__prepend(y, meta, "name", yaml__new_scalar(y, e->name));
	e->resolved = yaml__emit(y->root);
	/* A lab starts its servers with the passwords in this file: do not hide them. */
	spec = e->has_lab ? NULL : yaml__get(spec, "observe");
	if (spec && hide_secrets(y, spec))
		e->recorded = yaml__emit(y->root);
}

/* Does the file hold manifests of Chaos Mesh? The first document that is not empty decides. */
static bool is_foreign(const struct yaml *y)
{
	const struct yaml_node *first = y->root;

	for (size_t i = 0; i < y->n_extra_docs && yaml__is_null(first); i++)
		first = y->more[i];
	return chaosmesh__is(first);
}

/* --- shared by the parsers -------------------------------------------------------------------- */

struct endpoint *parse_new_endpoint(struct reader *r, const struct yaml_node *name)
{
	struct endpoint *ep = ARRAY_ADD(r->e->endpoints, r->e->n_endpoints);
	struct endpoint_scope *names = r->endpoints;
	size_t n = names->n;

	ep->name = xstrdup(name->text);
	ep->pos = name->pos;
	*ARRAY_ADD(names->used, n) = false;
	*ARRAY_ADD(names->v, names->n) = ep->name;
	/* lab nodes are the first endpoints */
	names->n_default = r->e->n_nodes ? r->e->n_nodes : names->n;
	return ep;
}

size_t parse_count(const struct yaml_node *n)
{
	return !n ? 0 : n->kind == YAML_SEQUENCE ? n->n : 1;
}

const struct lab_node *parse_find_node(const struct experiment *e, const char *name)
{
	size_t i = INDEX_OF(e->nodes, e->n_nodes, name, name);

	return i < e->n_nodes ? &e->nodes[i] : NULL;
}

const struct custom_system *parse_find_system(const struct experiment *e, const char *name)
{
	size_t i = INDEX_OF(e->systems, e->n_systems, name, name);

	return i < e->n_systems ? &e->systems[i] : NULL;
}

void parse_refuse_twin(struct reader *r, struct pos pos, const char *what, const char *name,
		       struct pos first)
{
	reader__error(r, pos, "a second %s `%s`; the first is on line %d%s%s", what, name,
		      first.line, first.file ? " of " : "", first.file ? first.file : "");
}

void parse_check_url(struct reader *r, struct pos pos, const char *url, const char *example)
{
	if (strncmp(url, "http://", 7) != 0 && strncmp(url, "https://", 8) != 0)
		reader__error(r, pos, "`%.64s` is not a valid URL; expected one as %s", url,
			      example);
}

void parse_check_command(struct reader *r, struct pos pos, const char *command)
{
	_cleanup_free_ char **words = NULL;

	if (words__split(command, &words) <= 0)
		reader__error(r, pos, "`%.64s`: an empty command, or a quote that is not closed",
			      command);
}

/* --- entry points ----------------------------------------------------------------------------- */

static void cleanup_context(struct parse_context *ctx)
{
	free(ctx->endpoints.v);
	free(ctx->endpoints.used);
}

/* Keep the paths of selectors for later messages, because the tree is freed before these. */
static void note_paths(const struct yaml_node *root, struct experiment *e)
{
	char path[256];

	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			struct selector *s = &e->endpoints[i].selectors[k];

			s->path = xstrdup(reader__path_to(root, s->pos, path, sizeof(path)));
		}
}

static struct experiment *new_experiment(const char *file, uint64_t draw_seed)
{
	struct experiment *e = xcalloc(1, sizeof(*e));

	e->file = xstrdup(file);
	e->seed = draw_seed;
	e->seed_generated = true;
	e->traffic_bin_ns = 100 * NS_PER_MS;
	e->capture.snaplen = 256;
	e->capture.max = (struct ramp){.from = 64 << 20, .to = 64 << 20};
	return e;
}

/* Report text that is not valid YAML. */
static int not_yaml(const char *file, int r, struct pos pos, const struct error *why, bool paths,
		    struct error *err)
{
	if (paths)
		return err__set(err, -EINVAL, "%s", why->msg);
	return err__set(err, -EINVAL, "%s:%d:%d: %s%s", file, pos.line, pos.col, why->msg,
			r == -ENODATA ? "; expected an experiment" : "");
}

int experiment__parse(const char *file, const char *text, size_t len, uint64_t draw_seed,
		      struct experiment **ret, struct error *err)
{
	return experiment__parse_as(file, text, len, draw_seed, NULL, NULL, ret, err);
}

int experiment__parse_as(const char *file, const char *text, size_t len, uint64_t draw_seed,
			 const struct experiment_source *source, const struct experiment_mode *mode,
			 struct experiment **ret, struct error *err)
{
	static const struct experiment_mode here = {.scope = EXPERIMENT_LOCAL};
	_cleanup_(cleanup_experiment) struct experiment *e = new_experiment(file, draw_seed);
	_cleanup_(yaml__reset) struct yaml y = {0};
	_cleanup_(cleanup_context) struct parse_context ctx = {0};
	struct reader reader = {.file = file, .e = e, .ctx = &ctx, .endpoints = &ctx.endpoints};
	struct error why = {0};
	struct pos pos = {0};
	int r;

	mode = mode ? mode : &here;
	ctx.place = mode->scope;
	ctx.ns = mode->ns;
	ctx.members = mode->members;
	r = yaml__parse(text, len, &y, &pos, &why);
	if (r)
		return not_yaml(file, r, pos, &why, mode->paths, err);
	reader.root = mode->paths ? y.root : NULL;
	if (is_foreign(&y)) {
		struct yaml_node *root = chaosmesh__translate(&reader, &y);

		r = reader__finish(&reader, err);
		if (r)
			return r;
		y.root = root;
	} else if (y.n_extra_docs) {
		reader__error(
			&reader, y.more[0]->pos,
			"a second document; expected one in a file, or manifests of Chaos Mesh");
	}
	if (!reader.n_errors && check_kind(&reader, y.root)) {
		parse_include_systems(&reader, &y, len, source);
		if (mode->scope == EXPERIMENT_CLUSTER)
			parse_cluster_namespaces(&reader, &y);
		if (parse_expand_members(&reader, &y) && parse_expand_faults(&reader, &y)) {
			reader__table(&reader, y.root, &experiment_table, e);
			parse_check_only_if(&reader);
			parse_check_after(&reader);
		}
		if (mode->scope == EXPERIMENT_CLUSTER)
			parse_cluster_check(&reader, &y);
		if (reader.root)
			note_paths(reader.root, e);
	}
	r = reader__finish(&reader, err);
	if (r)
		return r;
	if (!e->name)
		e->name = name_from_file(file);
	resolve(&y, e);
	*ret = TAKE_PTR(e);
	return 0;
}

static int read_file(const char *path, void *arg, char **ret_text, size_t *ret_len,
		     struct error *err)
{
	int r = file__read(path, EXPERIMENT_MAX_BYTES, ret_text, ret_len);

	(void)arg;
	if (r == -EFBIG)
		return err__set(err, r, "the file is larger than 1 MiB");
	return r ? err__set(err, r, "%s", strerror(-r)) : 0;
}

int experiment__load(const char *path, uint64_t draw_seed, const struct experiment_mode *mode,
		     struct experiment **ret, struct error *err)
{
	static const struct experiment_source files = {.read = read_file};
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r = read_file(path, NULL, &text, &len, err);

	if (r)
		return err__prefix(err, "%s", path);
	return experiment__parse_as(path, text, len, draw_seed, &files, mode, ret, err);
}

const struct endpoint *experiment__endpoint(const struct experiment *e, const char *name)
{
	size_t i = INDEX_OF(e->endpoints, e->n_endpoints, name, name);

	return i < e->n_endpoints ? &e->endpoints[i] : NULL;
}
