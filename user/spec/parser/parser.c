// SPDX-License-Identifier: GPL-2.0-only
/*
 * parser.c: the entry points of the experiment parser, and the top-level keys of the file. The YAML
 * tree is first rewritten (Chaos Mesh manifests, variables, included files, shorthands for several faults),
 * then parsed section by section, and finally checked as a whole.
 */
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/experiment/experiment.h"
#include "spec/experiment/steps.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "spec/parser/sections.h"
#include "spec/parser/selector.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/memory.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define API_VERSION "netchaos.dev/v1alpha1"
#define DURATION_MAX_NS (30 * 24 * 3600 * NS_PER_S)

/* --- top-level keys --------------------------------------------------------------------------- */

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

static void read_settle(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;

	e->has_settle = true;
	reader__duration(r, n, 0, DURATION_MAX_NS, &e->settle_ns);
}

static const struct option_def metadata_options[] = {
	FIELD("name", STRING, experiment, name, .hi = NAME_MAX_LEN, .pattern = NAME_PATTERN,
	      .help = "Name of the experiment. Defaults to the file name."),
	FIELD("description", STRING, experiment, description,
	      .help = "Description of the experiment, shown in reports."),
	FIELD("cure", STRING, experiment, cure,
	      .help = "What prevents the failure that the experiment shows. It is reported if the verdict is fail, unless the variable `cure` is true."),
	OPTION("namespace", MANUAL, .value_type = OPTION_STRING, .example = "shop",
	       .help = "In a cluster: the namespace of the object."),
	OPTION("labels", MANUAL, .help = "In a cluster: standard Kubernetes object metadata."),
	OPTION("annotations", MANUAL, .help = "In a cluster: standard Kubernetes object metadata."),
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
	OPTION("vars", MANUAL, .forms = FORM_NAMED, .example = "{rate: 30/s, cure: false}",
	       .help = "Variables with their default values, which `--set NAME=VALUE` overrides. `${NAME}` inserts one into any value. `{if: NAME, then: A, else: B}` in place of a value chooses by a boolean variable; if the chosen branch is missing, the key or list item is omitted."),
	OPTION("seed", CUSTOM, .parse = read_seed, .value_type = OPTION_UINT, .hi = INT64_MAX,
	       .pattern = "^[0-9]{1,19}$",
	       .help = "Seed for all random choices: the same seed gives the same faults. If omitted, one is generated and recorded."),
	OPTION("duration", CUSTOM, .required = true, .parse = read_run_duration,
	       .choices = run_durations, .pattern = " *" TIME_PATTERN " *", .example = "60s",
	       .help = "Duration of the run, or until-stopped."),
	OPTION("settle", CUSTOM, .parse = read_settle, .value_type = OPTION_DURATION,
	       .hi = DURATION_MAX_NS, .example = "10s",
	       .help = "How long the system may settle after the clients have stopped, before its state is final. If omitted, the run waits while replicas differ or missing writes still arrive, for at most 30s, and as long again if invariants have taken longer to settle."),
	FIELD("allowHost", BOOL, experiment, allow_host, .def = "false",
	      .help = "Allow faults in the network namespace that chaos itself runs in. Not available in a cluster."),
	FIELD("maxEndpoints", UINT, experiment, max_endpoints, .lo = 1, .hi = 1000000,
	      .help = "Refuse to run if the selectors match more processes, containers or pods than this."),
	OPTION("lab", CUSTOM, .parse = parse_lab, .sub = &lab_table, .local_only = true),
	OPTION("endpoints", CUSTOM, .parse = parse_endpoints, .sub = &selector_table,
	       .forms = FORM_NAMED | FORM_MAP | FORM_SCALAR | FORM_LIST,
	       .help = "Named targets for faults, probes and workloads. Each is a selector or a list of selectors. A selector is a mapping, or a string as on the command line, such as compose:shop/web."),
	ARRAY_FIELD(
		"systems", "a list of systems", experiment, systems, n_systems, parse_system,
		.sub = &system_table, .forms = FORM_LIST | FORM_FILE, .example = "mine.yaml",
		.help = "User-defined systems, with their role probe and their workload operations."),
	OPTION("steps", CUSTOM, .parse = parse_steps, .sub = &step_table, .forms = FORM_LIST,
	       .items_max = STEPS_MAX),
	OPTION("faults", CUSTOM, .parse = parse_faults, .sub = &fault_table, .forms = FORM_LIST,
	       .items_max = FAULTS_MAX, .help = "Faults to inject, and their schedule."),
	OPTION("observe", TABLE, .sub = &observe_table),
	ARRAY_FIELD(
		"invariants", "a list of invariants", experiment, probes, n_probes, parse_invariant,
		.sub = &invariant_table, .forms = FORM_LIST,
		.help = "Your own rules about the state of the system. A wrong result fails the run, and no result makes it unknown."),
	ARRAY_FIELD("guard", "a list of guards", experiment, guards, n_guards, parse_guard,
		    .sub = &guard_table, .forms = FORM_LIST,
		    .help = "Conditions that abort the run."),
	ARRAY_FIELD(
		"expect", "a list of expectations", experiment, expect, n_expect, parse_expectation,
		.value_type = OPTION_STRING, .unit = "an expectation, e.g. writes.lost == 0",
		.forms = FORM_LIST, .example = "[writes.lost == 0]",
		.help = "Assertions that are evaluated at the end. The run passes only if all of them are true. One without a phase replaces the default on exactly its metric."),
	ARRAY_FIELD(
		"allow", "a list of default checks", experiment, allow, n_allow, parse_expectation,
		.value_type = OPTION_STRING, .unit = "a default check, e.g. split_brain",
		.forms = FORM_LIST, .example = "[split_brain]",
		.help = "Default expectations that may fail without failing the run, by metric or by group. `chaos help verdict` lists them."),
};

/* clang-format off */
static const struct foreign_spelling foreign_spec_keys[] = {
	{"services nodes", "use `lab: {nodes: {db: {}}}` for servers that chaos starts, or `endpoints` for those that are running"},
	{"targets selector selectors proxies", "use `endpoints: {cache: container:redis}`"},
	{"toxics attacks chaos method", "use `faults: [{at: 1s, to: db, delay: 100ms}]`"},
	{"workloads workload clients load scenarios probes roles", "it belongs under `observe`, as in `observe: {workloads: [{name: users, system: http, url: http://web/}]}`"},
	{"thresholds assert assertions checks slo", "use `expect: [requests.error_rate < 1%]`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule spec_policy[] = {
	{"variables.end > duration('0s') && variables.end <= duration('720h') && !self.duration.matches('^[1-9][0-9]{6,}h')",
	 "`duration` is out of range; expected more than 0 and at most 720h"},
	{"variables.endpoints.all(n, n.matches(r'" NAME_PATTERN "') && size(n) <= 63 && !(n in ['all', 'other']))",
	 "an endpoint has an invalid name; expected at most 63 letters, digits, `-`, `_` and `.`, and not `all` or `other`"},
	{"variables.endpoints.all(n, self.endpoints[n] != [] && " CEL_LIST("self.endpoints[n]") ".all(s, type(s) == map) && " CEL_UNIQUE(CEL_LIST("self.endpoints[n]")) ")",
	 "spec.endpoints needs different selectors such as {pods: {labels: {app: web}}}; `chaos run --kubeconfig` converts the short forms"},
	{"[self.?faults.orValue([]), variables.steps, variables.systems, variables.workloads].all(items, "
	 CEL_UNIQUE("items.filter(i, has(i.name)).map(i, i.name)") ")",
	 "two faults, steps, systems or workloads have the same name"},
	{CEL_UNIQUE("variables.roles.map(r, r.resource) + (self.?observe.?probes.orValue([]) + self.?invariants.orValue([])).map(p, p.name)"),
	 "two roles, probes or invariants have the same name"},
	{CEL_MATCH("'expect'", EXPECTATION_REGEX), "`expect` is not valid; expected PATH OP VALUE, e.g. `writes.lost == 0`"},
	{0},
};
/* clang-format on */

const struct option_table spec_table =
	KEYS("spec", "Specification of the experiment.", spec_options, .foreign = foreign_spec_keys,
	     .policy = spec_policy);

static const char *const api_versions[] = {API_VERSION, NULL};
static const char *const kinds[] = {"Experiment", NULL};
static const struct option_def root_options[] = {
	OPTION("apiVersion", MANUAL, .required = true, .choices = api_versions,
	       .help = "Version of the file format."),
	OPTION("kind", MANUAL, .required = true, .choices = kinds, .help = "Kind of the object."),
	OPTION("metadata", CUSTOM, .parse = read_metadata, .sub = &metadata_table),
	OPTION("spec", TABLE, .required = true, .sub = &spec_table),
};

/* clang-format off */
static const struct foreign_spelling foreign_experiment_keys[] = {
	{"duration lab endpoints faults observe expect seed", "it belongs under `spec:`; `chaos init` prints a whole file"},
	{"name description", "it belongs under `metadata:`"},
	{0},
};
/* clang-format on */

const struct option_table experiment_table =
	KEYS("an experiment", "A fault-injection experiment.", root_options,
	     .foreign = foreign_experiment_keys, .example = "what `chaos init` prints");

/* Checks apiVersion and kind. Returns false if further errors would not be useful. */
static bool check_kind(struct reader *r, const struct yaml_node *root)
{
	const struct yaml_node *kind = yaml__get(root, "kind");
	const struct yaml_node *version = yaml__get(root, "apiVersion");
	char found[DESCRIPTION_SIZE];

	if (!kind && !yaml__get(root, "spec") && yaml__get(root, "services")) {
		reader__error(
			r, root->pos,
			"this is a Compose file, not an experiment; start the project, and `chaos init` prints an experiment for it");
		return false;
	}
	if (kind && !yaml__is(kind, "Experiment")) {
		reader__error(r, kind->pos,
			      "kind %s; expected Experiment, or a Chaos Mesh manifest",
			      reader__describe(kind, found));
		return false;
	}
	if (version && !yaml__is(version, API_VERSION))
		reader__error(r, version->pos, "apiVersion %s; expected " API_VERSION,
			      reader__describe(version, found));
	return true;
}

/* --- the resolved experiment ------------------------------------------------------------------ */

/*
 * The basename of @file without its extension, reduced to the characters that are valid in names.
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

/* True if the text from @s to @end is a variable of ours or of a shell, and so is no secret. */
static bool is_variable(const char *s, const char *end)
{
	const char *name = s + strspn(s, "$");

	return name > s && (*name == '{' || *name == '(' ||
			    name + strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == end);
}

/*
 * Returns @text with the password of each URL replaced by an undefined variable, so that a replay
 * asks for it; or NULL if it has none.
 */
static char *without_url_passwords(const char *text)
{
	struct text t = {0};
	const char *copied = text;

	for (const char *p = text; (p = strstr(p, "://"));) {
		const char *user = p + strlen("://");
		const char *at = memrchr(user, '@', strcspn(user, "/?# \n\"'"));
		const char *colon = at ? memchr(user, ':', (size_t)(at - user)) : NULL;

		p = user;
		if (!colon || is_variable(colon + 1, at))
			continue;
		text__add(&t, "%.*s${password}", (int)(colon + 1 - copied), copied);
		copied = at;
	}
	if (t.n)
		text__add(&t, "%s", copied);
	return t.v;
}

/*
 * Replaces literal passwords and tokens below @n by `env: CHAOS_SECRET`, because run directories
 * are shared with others. Returns true if there were any.
 */
static bool redact_secrets(struct yaml *y, struct yaml_node *n)
{
	bool found = false;

	for (size_t i = 0; i < n->n; i++) {
		const char *key = n->kind == YAML_MAPPING && i % 2 ? n->items[i - 1]->text : "";

		if (n->items[i]->kind != YAML_SCALAR) {
			found |= redact_secrets(y, n->items[i]);
		} else if (!strcmp(key, "password") || !strcmp(key, "token") ||
			   !strcasecmp(key, "Authorization")) {
			n->items[i] = yaml__from_json(y, n->pos,
						      json_pack("{s:s}", "env", "CHAOS_SECRET"));
			found = true;
		} else {
			_cleanup_free_ char *text = without_url_passwords(n->items[i]->text);

			if (text)
				n->items[i] = yaml__new_string(y, text);
			found |= text != NULL;
		}
	}
	return found;
}

/* Points the delays at the copies of their tables. Returns true if that changes a path. */
static bool use_table_copies(struct yaml *y, const struct yaml_node *faults)
{
	bool changed = false;

	for (size_t i = 0; i < parse_count(faults); i++) {
		struct yaml_node *delay = yaml__get(reader__item(faults, i), "delay");
		const struct yaml_node *table = yaml__get(delay, "table");
		_cleanup_free_ char *copy = table ? fault__table_copy_path(table->text) : NULL;

		if (!copy || !strcmp(copy, table->text))
			continue;
		yaml__replace(delay, "table", yaml__new_like(y, table, copy));
		changed = true;
	}
	return changed;
}

/* Adds the seed and the name to the tree if they are missing, and serializes it. */
static void resolve(struct yaml *y, struct experiment *e)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *meta = yaml__get(y->root, "metadata");
	static const char *const with_secrets[] = {"systems", "observe", "invariants"};
	bool redacted = false;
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
	/* A lab starts its servers with the passwords in this file, so they are not redacted. */
	for (size_t i = 0; i < ARRAY_SIZE(with_secrets) && !e->has_lab; i++)
		if (yaml__get(spec, with_secrets[i]))
			redacted |= redact_secrets(y, yaml__get(spec, with_secrets[i]));
	if (use_table_copies(y, yaml__get(spec, "faults")) || redacted)
		e->recorded = yaml__emit(y->root);
}

/* --- entry points ----------------------------------------------------------------------------- */

static void cleanup_context(struct parse_context *ctx)
{
	free(ctx->endpoints.v);
	free(ctx->endpoints.used);
}

/* Stores the field paths of selectors for later messages, since the tree is freed after parsing. */
static void store_paths(const struct yaml_node *root, struct experiment *e)
{
	char path[256];

	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			struct selector *s = &e->endpoints[i].selectors[k];

			s->path = xstrdup(reader__path_to(root, s->pos, path, sizeof(path)));
		}
}

static struct experiment *new_experiment(const char *file, uint64_t default_seed)
{
	struct experiment *e = xcalloc(1, sizeof(*e));

	e->file = xstrdup(file);
	e->seed = default_seed;
	e->seed_generated = true;
	e->logs = true;
	e->traffic_bin_ns = 100 * NS_PER_MS;
	e->capture.snaplen = 256;
	e->capture.max = (struct ramp){.from = 64 << 20, .to = 64 << 20};
	return e;
}

static int report_syntax_error(const char *file, int r, struct pos pos, const struct error *why,
			       bool paths, struct error *err)
{
	if (paths)
		return err__set(err, -EINVAL, "%s", why->msg);
	return err__set(err, -EINVAL, "%s:%d:%d: %s%s", file, pos.line, pos.col, why->msg,
			r == -ENODATA ? "; expected an experiment" : "");
}

int experiment__parse(const char *file, const char *text, size_t len, uint64_t default_seed,
		      struct experiment **ret, struct error *err)
{
	return experiment__parse_as(file, text, len, default_seed, NULL, NULL, ret, err);
}

int experiment__parse_as(const char *file, const char *text, size_t len, uint64_t default_seed,
			 const struct experiment_source *source, const struct experiment_mode *mode,
			 struct experiment **ret, struct error *err)
{
	static const struct experiment_mode local = {.scope = EXPERIMENT_LOCAL};
	_cleanup_(cleanup_experiment) struct experiment *e = new_experiment(file, default_seed);
	_cleanup_(yaml__reset) struct yaml y = {0};
	_cleanup_(cleanup_context) struct parse_context ctx = {0};
	struct reader reader = {.file = file, .e = e, .ctx = &ctx, .endpoints = &ctx.endpoints};
	struct error why = {0};
	struct pos pos = {0};
	int r;

	mode = mode ? mode : &local;
	ctx.scope = mode->scope;
	ctx.ns = mode->ns;
	ctx.members = mode->members;
	e->gets_faults = mode->gets_faults;
	r = yaml__parse(text, len, &y, &pos, &why);
	if (r)
		return report_syntax_error(file, r, pos, &why, mode->paths, err);
	reader.root = mode->paths ? y.root : NULL;
	if (!chaosmesh__translate(&reader, &y) && y.n_extra_docs)
		reader__error(
			&reader, y.extra_docs[0]->pos,
			"a second document; expected one per file, except for Chaos Mesh manifests");
	if (!reader.n_errors && check_kind(&reader, y.root) &&
	    parse_expand_vars(&reader, &y, mode->set) && parse_expand_selectors(&reader, &y)) {
		parse_include_files(&reader, &y, len, source);
		if (mode->scope == EXPERIMENT_CLUSTER)
			parse_cluster_namespaces(&reader, &y);
		if (parse_expand_members(&reader, &y) && parse_expand_faults(&reader, &y)) {
			reader__table(&reader, y.root, &experiment_table, e);
			e->fraction_pos = reader.fraction_pos;
			parse_check_only_if(&reader);
			parse_check_after(&reader);
			parse_check_addresses(&reader);
			if (!reader__errors(&reader))
				parse_check_kills(&reader);
			parse_check_workloads(&reader);
			parse_set_slots(e);
			parse_check_client(&reader);
		}
		if (mode->scope == EXPERIMENT_CLUSTER)
			parse_cluster_check(&reader, &y);
		if (reader.root)
			store_paths(reader.root, e);
	}
	r = reader__finish(&reader, err);
	if (r)
		return r;
	if (!e->name)
		e->name = name_from_file(file);
	e->source = xstrndup(text, len);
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

int experiment__load(const char *path, uint64_t default_seed, const struct experiment_mode *mode,
		     struct experiment **ret, struct error *err)
{
	static const struct experiment_source files = {.read = read_file};
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r = read_file(path, NULL, &text, &len, err);

	if (r)
		return err__prefix(err, "%s", path);
	/* An object in a cluster cannot include files of the node. */
	return experiment__parse_as(path, text, len, default_seed,
				    mode && mode->scope == EXPERIMENT_CLUSTER ? NULL : &files, mode,
				    ret, err);
}
