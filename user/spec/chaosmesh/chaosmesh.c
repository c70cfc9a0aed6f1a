// SPDX-License-Identifier: GPL-2.0-only
/* chaosmesh.c: dispatches the documents of a file by kind, and assembles the experiment. */
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/statuscheck.h"
#include "spec/chaosmesh/value.h"
#include "spec/chaosmesh/workflow.h"
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define GROUP "chaos-mesh.org/"
#define VERSION GROUP "v1alpha1"

static bool is_manifest(const struct yaml_node *root)
{
	const struct yaml_node *version = yaml__get(root, "apiVersion");
	const struct yaml_node *kind = yaml__get(root, "kind");

	if (version && version->kind == YAML_SCALAR &&
	    !strncmp(version->text, GROUP, strlen(GROUP)))
		return true;
	return kind && kind->kind == YAML_SCALAR && chaosmesh__find_kind(kind->text) >= 0;
}

/* --- one fault -------------------------------------------------------------------------------- */

static void read_chaos(struct reader *r, const struct yaml_node *n, enum chaosmesh_kind kind,
		       struct chaosmesh_fault *c, struct chaosmesh_output *out)
{
	struct chaosmesh_timing t = {0};
	size_t before = reader__errors(r);

	chaosmesh_fault__read(r, n, kind, c);
	if (reader__errors(r) != before)
		return;
	/* In Chaos Mesh, an object is finished once it has killed, whatever its duration. */
	if (r->ctx->scope != EXPERIMENT_LOCAL && chaosmesh_fault__is_kill(c))
		c->duration_ns = 0;
	t.for_ns = chaosmesh_fault__duration(c);
	if (!t.for_ns) {
		out->n_unbounded++;
		out->unbounded_pos = n->pos;
	} else if (out->end_ns < t.for_ns) {
		out->end_ns = t.for_ns;
	}
	chaosmesh_fault__emit(out, c, &t);
}

/* --- metadata --------------------------------------------------------------------------------- */

static void read_annotations(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct chaosmesh_fault *c = obj;
	size_t count = yaml__is_null(n) ? 0 : reader__pairs(r, n, "annotations");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		size_t path = reader__enter(r, key->text, 0);
		uint64_t seed;

		if (!strcmp(key->text, "netchaos.dev/seed")) {
			if (reader__u64(r, value, 0, EXPERIMENT_SEED_MAX, &seed))
				c->seed = (int64_t)seed;
			c->seed_pos = value->pos;
		} else if (!strcmp(key->text, "netchaos.dev/duration")) {
			chaosmesh__read_duration(r, value, &c->run_ns);
		} else if (!strcmp(key->text, "netchaos.dev/max-endpoints")) {
			reader__u64(r, value, 1, 1000000, &c->max_endpoints);
		} else if (!strcmp(key->text, "netchaos.dev/skip-unsupported")) {
			r->ctx->skip_unsupported = yaml__is(value, "true");
		} else if (!strcmp(key->text, "experiment.chaos-mesh.org/pause") &&
			   r->ctx->scope == EXPERIMENT_LOCAL && yaml__is(value, "true")) {
			reader__error(r, value->pos,
				      "the object is paused, so there is nothing to run");
		}
		reader__leave(r, path);
	}
}

/* ObjectMeta of Kubernetes. The API server uses the fields that are ignored here. */
static const struct option_def metadata_options[] = {
	FIELD("name", STRING, chaosmesh_fault, name),
	FIELD("namespace", STRING, chaosmesh_fault, ns),
	OPTION("annotations", CUSTOM, .parse = read_annotations),
	OPTION("labels", MANUAL),
	OPTION("generateName", MANUAL),
	OPTION("uid", MANUAL),
	OPTION("resourceVersion", MANUAL),
	OPTION("generation", MANUAL),
	OPTION("creationTimestamp", MANUAL),
	OPTION("deletionTimestamp", MANUAL),
	OPTION("deletionGracePeriodSeconds", MANUAL),
	OPTION("ownerReferences", MANUAL),
	OPTION("finalizers", MANUAL),
	OPTION("managedFields", MANUAL),
	OPTION("selfLink", MANUAL),
};
static const struct option_table metadata_table = KEYS("metadata", NULL, metadata_options);

static void read_metadata(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	const struct yaml_node *name = yaml__get(n, "name");

	if (reader__table(r, n, &metadata_table, c) && name && c->name)
		reader__check_name(r, name->pos, c->name);
}

/* --- documents -------------------------------------------------------------------------------- */

/* Properties of the run, from all documents. */
struct chaosmesh_run {
	char *name;
	int64_t seed; /* -1: none */
	uint64_t max_endpoints;
	struct pos seed_pos;
	char first[128]; /* "NetworkChaos shop/web-delay" */
	int64_t run_ns;
	size_t n;
};

static const struct option_def object_options[] = {
	OPTION("apiVersion", MANUAL, .required = true),
	OPTION("kind", MANUAL, .required = true),
	OPTION("metadata", MANUAL, .required = true),
	OPTION("spec", MANUAL, .required = true),
	OPTION("status", MANUAL),
};
static const struct option_table object_table = KEYS("an object", NULL, object_options);

/* The kinds of chaosmesh_kinds come first. */
enum { KIND_SCHEDULE = CHAOSMESH_KINDS, KIND_WORKFLOW, KINDS };

static const char *kind_name(int kind)
{
	return kind == KIND_SCHEDULE   ? "Schedule"
	       : kind == KIND_WORKFLOW ? "Workflow"
				       : chaosmesh_kinds[kind];
}

/* Returns the kind, or -1 after an error was reported. */
static int kind_of(struct reader *r, const struct yaml_node *doc)
{
	const struct yaml_node *version = yaml__get(doc, "apiVersion"),
			       *kind = yaml__get(doc, "kind");
	const char *choices[KINDS], *what;
	char found[DESCRIPTION_SIZE];

	if (!reader__table(r, doc, &object_table, NULL))
		return -1;
	if (version && !yaml__is(version, VERSION)) {
		reader__error(r, version->pos, "apiVersion %s; expected " VERSION,
			      reader__describe(version, found));
		return -1;
	}
	for (int i = 0; i < KINDS; i++)
		choices[i] = kind_name(i);
	what = kind && kind->kind == YAML_SCALAR ? chaosmesh__unsupported_kind(kind->text) : NULL;
	if (!kind || !what)
		return kind ? reader__enum(r, kind, "kind", choices, KINDS) : -1;
	reader__error(
		r, kind->pos,
		"%s is %s, which chaos does not support; expected NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Schedule or Workflow",
		kind->text, what);
	return -1;
}

static void merge_metadata(struct reader *r, struct chaosmesh_run *run,
			   const struct chaosmesh_fault *c, const char *kind)
{
	if (!run->n++)
		snprintf(run->first, sizeof(run->first), "%s %s/%s", kind,
			 c->ns ? c->ns : "default", c->name ? c->name : "");
	if (!run->name && c->name)
		run->name = xstrdup(c->name);
	if (run->run_ns < c->run_ns)
		run->run_ns = c->run_ns;
	/* The lowest limit applies. */
	if (c->max_endpoints && (!run->max_endpoints || c->max_endpoints < run->max_endpoints))
		run->max_endpoints = c->max_endpoints;
	if (c->seed < 0)
		return;
	if (run->seed >= 0 && run->seed != c->seed)
		reader__error(r, c->seed_pos, "a second seed, %" PRId64 "; a run has one, %" PRId64,
			      c->seed, run->seed);
	run->seed = c->seed;
	run->seed_pos = c->seed_pos;
}

static void read_document(struct reader *r, const struct yaml_node *doc,
			  struct chaosmesh_output *out, struct chaosmesh_run *run)
{
	_cleanup_(chaosmesh_fault__reset) struct chaosmesh_fault c = {.seed = -1};
	const struct yaml_node *spec = yaml__get(doc, "spec");
	int kind = kind_of(r, doc);
	size_t path;

	if (kind < 0)
		return;
	r->ctx->skip_unsupported = false;
	if (yaml__get(doc, "metadata")) {
		path = reader__enter(r, "metadata", 0);
		read_metadata(r, yaml__get(doc, "metadata"), &c);
		reader__leave(r, path);
	}
	merge_metadata(r, run, &c, kind_name(kind));
	path = reader__enter(r, "spec", 0);
	if (spec && kind == KIND_SCHEDULE)
		chaosmesh__translate_schedule(r, spec, &c, out, &(struct chaosmesh_timing){0});
	else if (spec && kind == KIND_WORKFLOW)
		chaosmesh__translate_workflow(r, spec, &c, out);
	else if (spec)
		read_chaos(r, spec, (enum chaosmesh_kind)kind, &c, out);
	reader__leave(r, path);
}

static struct yaml_node *build(struct chaosmesh_output *out, const struct chaosmesh_run *run)
{
	struct yaml *y = out->y;
	const struct pos pos = y->root->pos;
	const int64_t ns = run->run_ns ? run->run_ns : out->end_ns;
	json_t *duration =
		ns ? json_sprintf("%" PRId64 "%s", (int64_t)(ns % NS_PER_S ? ns : ns / NS_PER_S),
				  ns % NS_PER_S ? "ns" : "s")
		   : json_string("until-stopped");
	char description[256], suffix[40] = "";
	struct yaml_node *root, *spec;

	chaosmesh_check__add_client(out);
	if (run->n > 1)
		snprintf(suffix, sizeof(suffix), " and %zu more", run->n - 1);
	snprintf(description, sizeof(description), "%s%s, of Chaos Mesh%s%.100s", run->first,
		 suffix, *out->skipped ? ", without " : "", out->skipped);
	root = yaml__from_json(y, pos,
			       json_pack("{s:s,s:s,s:{s:s*,s:o},s:{}}", "apiVersion",
					 "netchaos.dev/v1alpha1", "kind", "Experiment", "metadata",
					 "name", run->name, "description",
					 json_string_nocheck(description), "spec"));
	spec = yaml__get(root, "spec");
	yaml__put_json(y, spec, "seed", run->seed_pos,
		       run->seed < 0 ? NULL : json_integer(run->seed));
	yaml__put_json(y, spec, "duration", pos, duration);
	yaml__put_json(y, spec, "maxEndpoints", pos,
		       run->max_endpoints ? json_integer((json_int_t)run->max_endpoints) : NULL);
	yaml__put(y, spec, "endpoints", out->endpoints);
	if (out->steps->n)
		yaml__put(y, spec, "steps", out->steps);
	yaml__put(y, spec, "faults", out->faults);
	if (out->probes->n) {
		yaml__put_json(y, spec, "observe", pos, json_object());
		yaml__put(y, yaml__get(spec, "observe"), "probes", out->probes);
	}
	if (out->guards->n)
		yaml__put(y, spec, "guard", out->guards);
	return root;
}

static struct yaml_node *translate(struct reader *r, struct yaml *y)
{
	struct chaosmesh_output out = {.r = r,
				       .y = y,
				       .endpoints = yaml__new_mapping(y),
				       .faults = yaml__new_sequence(y),
				       .probes = yaml__new_sequence(y),
				       .guards = yaml__new_sequence(y),
				       .steps = yaml__new_sequence(y),
				       .namespaces = yaml__new_sequence(y)};
	struct yaml_node *root = NULL;
	struct chaosmesh_run run = {.seed = -1};

	r->prefix_with_path = !r->root; /* with a root, messages already have the path */
	out.endpoints->pos = out.faults->pos = out.steps->pos = y->root->pos;
	out.probes->pos = out.guards->pos = out.namespaces->pos = y->root->pos;
	if (!yaml__is_null(y->root))
		read_document(r, y->root, &out, &run);
	for (size_t i = 0; i < y->n_extra_docs; i++)
		if (!yaml__is_null(y->extra_docs[i]))
			read_document(r, y->extra_docs[i], &out, &run);
	r->prefix_with_path = false;
	r->path[0] = '\0';
	/* If only some faults have a duration, the duration of the run is ambiguous. */
	if (out.n_unbounded && out.n_unbounded < out.n && !run.run_ns)
		reader__error(
			r, out.unbounded_pos,
			"no `duration` but other faults have one, so the duration of the run is ambiguous; expected a duration, or annotation netchaos.dev/duration");
	if (!r->n_errors)
		root = build(&out, &run);
	free(run.name);
	return root;
}

bool chaosmesh__translate(struct reader *r, struct yaml *y)
{
	const struct yaml_node *first = y->root;
	struct yaml_node *root;

	for (size_t i = 0; i < y->n_extra_docs && yaml__is_null(first); i++)
		first = y->extra_docs[i];
	if (!is_manifest(first))
		return false;
	root = translate(r, y);
	if (root)
		y->root = root;
	return true;
}
