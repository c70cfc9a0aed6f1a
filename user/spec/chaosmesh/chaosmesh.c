// SPDX-License-Identifier: GPL-2.0-only
/*
 * chaosmesh.c: turns manifests of Chaos Mesh into an experiment.
 */
#include "spec/chaosmesh/emit.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <inttypes.h>
#include <string.h>

#define GROUP "chaos-mesh.org/"
#define VERSION GROUP "v1alpha1"

/* A Schedule has no end: its run ends after the longest duration, or most windows, of a fault. */
#define ENDLESS_NS (30 * 24 * 3600 * NS_PER_S)
#define OCCURRENCES_MAX 100000

bool chaosmesh__is(const struct yaml_node *root)
{
	const struct yaml_node *version = yaml__get(root, "apiVersion");
	const struct yaml_node *kind = yaml__get(root, "kind");

	if (version && version->kind == YAML_SCALAR &&
	    !strncmp(version->text, GROUP, strlen(GROUP)))
		return true;
	return kind && kind->kind == YAML_SCALAR && mesh__kind(kind->text) >= 0;
}

/* --- Schedule --------------------------------------------------------------------------------- */

struct schedule {
	int type; /* enum mesh_kind; -1: an error was reported */
	int64_t every_ns;
	enum { POLICY_FORBID, POLICY_ALLOW } policy; /* concurrencyPolicy */
};

static void read_every(struct reader *r, const struct yaml_node *n, void *every_ns)
{
	static const char every[] = "@every ";
	char found[FOUND_SIZE];
	int64_t ns = 0;

	if (n->kind == YAML_SCALAR && !strncmp(n->text, every, strlen(every)) &&
	    !units__go_duration(n->text + strlen(every), &ns) && ns >= NS_PER_S &&
	    ns <= ENDLESS_NS) {
		*(int64_t *)every_ns = ns / NS_PER_S * NS_PER_S;
		return;
	}
	reader__error(
		r, n->pos,
		"%s: a run has no calendar, times in it count from its start; expected `@every` and a time from 1s to 720h, as in \"@every 10m\"",
		reader__found(n, found));
}

/* `historyLimit` and `startingDeadlineSeconds`: checked, but not used here. */
static void schedule_number(struct reader *r, const struct yaml_node *n, void *obj)
{
	uint64_t ignored;

	(void)obj;
	if (!yaml__is_null(n))
		reader__u64(r, n, 0, INT64_MAX, &ignored);
}

static void schedule_workflow(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	reader__error(r, n->pos, "a Schedule of Workflows runs only in a cluster");
}

static const char *const schedule_types[] = {"NetworkChaos", "PodChaos", "DNSChaos",
					     "HTTPChaos",    "Workflow", NULL};
static const char *const policies[] = {"Forbid", "Allow", NULL};

static const struct option_def schedule_options[] = {
	FIELD("schedule", CUSTOM, schedule, every_ns, .required = true, .parse = read_every,
	      .like = OPTION_STRING, .help = "When: the five fields of cron, or `@every 10m`."),
	FIELD("type", CUSTOM, schedule, type, .required = true, .parse = mesh__read_type,
	      .words = schedule_types, .help = "The kind of object that is made each time."),
	FIELD("concurrencyPolicy", ENUM, schedule, policy, .words = policies,
	      .unit = "concurrency policy",
	      .help = "Whether a new one may begin while the previous one is still active. "
		      "Default: Forbid."),
	OPTION("historyLimit", CUSTOM, .parse = schedule_number, .like = OPTION_UINT, .lo = 1,
	       .help = "How many finished objects are kept. Default: 1."),
	OPTION("startingDeadlineSeconds", CUSTOM, .parse = schedule_number, .like = OPTION_UINT,
	       .help = "How late a missed one may still begin."),
	MESH_KEYS,
	OPTION("workflow", CUSTOM, .parse = schedule_workflow, .sub = &chaosmesh_workflow_table),
};
const struct option_table chaosmesh_schedule_table =
	KEYS("a Schedule", "Makes a fault or a Workflow again and again.", schedule_options);

/* As with the cron library of Chaos Mesh, the first fault starts one period after the creation. */
static void emit_schedule(struct emission *em, const struct yaml_node *n, const struct schedule *s,
			  const struct mesh_chaos *c, const struct mesh_times *on)
{
	const int64_t span = mesh__span(c);
	struct mesh_times t = {.at_ns = on->at_ns + s->every_ns, .for_ns = span, .step = on->step};
	int64_t every = s->every_ns, end;

	if (!span) {
		reader__error(em->r, c->pos, "a scheduled fault needs its `duration`");
		return;
	}
	if (span > every && s->policy == POLICY_ALLOW) {
		reader__error(
			em->r, n->pos,
			"each lasts longer than the time to the next one, and with concurrencyPolicy Allow they would overlap; expected Forbid");
		return;
	}
	/* Forbid: skip what is due while the previous one is on */
	every *= (span + every - 1) / every;
	t.every_ns = every;
	if (on->for_ns) {
		end = on->at_ns + on->for_ns;
		/* Only faults that end before the Schedule ends. */
		if (end - t.at_ns < span)
			return;
		t.times = (unsigned int)((end - t.at_ns - span) / every + 1);
	} else {
		end = every > ENDLESS_NS / OCCURRENCES_MAX ? ENDLESS_NS
							   : every * (OCCURRENCES_MAX - 1);
	}
	if (em->end_ns < end)
		em->end_ns = end;
	netchaos__emit(em, c, &t);
}

void chaosmesh__schedule(struct reader *r, const struct yaml_node *n, const struct mesh_chaos *meta,
			 struct emission *em, const struct mesh_times *t)
{
	_cleanup_(mesh_chaos__reset) struct mesh_chaos c = {0};
	struct schedule s = {.type = -1};
	size_t before = reader__errors(r), path;
	const struct yaml_node *spec;

	if (!reader__table(r, n, &chaosmesh_schedule_table, &s) || s.type < 0)
		return;
	spec = yaml__get(n, mesh_keys[s.type]);
	if (!spec) {
		reader__error(r, n->pos, "a Schedule of type %s needs `%s`", mesh_kinds[s.type],
			      mesh_keys[s.type]);
		return;
	}
	c.name = meta->name ? xstrdup(meta->name) : NULL;
	c.ns = meta->ns ? xstrdup(meta->ns) : NULL;
	path = reader__enter(r, mesh_keys[s.type], 0);
	mesh__read(r, spec, (enum mesh_kind)s.type, &c);
	if (reader__errors(r) == before)
		emit_schedule(em, n, &s, &c, t);
	reader__leave(r, path);
}

/* --- one fault -------------------------------------------------------------------------------- */

static void read_chaos(struct reader *r, const struct yaml_node *n, enum mesh_kind kind,
		       struct mesh_chaos *c, struct emission *em)
{
	struct mesh_times t = {0};
	size_t before = reader__errors(r);

	mesh__read(r, n, kind, c);
	if (reader__errors(r) != before)
		return;
	t.for_ns = mesh__span(c);
	if (!t.for_ns) {
		em->n_endless++;
		em->endless_pos = n->pos;
	} else if (em->end_ns < t.for_ns) {
		em->end_ns = t.for_ns;
	}
	netchaos__emit(em, c, &t);
}

/* --- metadata --------------------------------------------------------------------------------- */

static void read_annotations(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct mesh_chaos *c = obj;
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
			netchaos__read_duration(r, value, &c->run_ns);
		} else if (!strcmp(key->text, "netchaos.dev/max-endpoints")) {
			reader__u64(r, value, 1, 1000000, &c->max_endpoints);
		} else if (!strcmp(key->text, "netchaos.dev/skip-unsupported")) {
			r->ctx->skips = yaml__is(value, "true");
		} else if (!strcmp(key->text, "experiment.chaos-mesh.org/pause") &&
			   r->ctx->place == EXPERIMENT_LOCAL && yaml__is(value, "true")) {
			reader__error(r, value->pos, "it is paused: there is nothing to run");
		}
		reader__leave(r, path);
	}
}

/* ObjectMeta of Kubernetes. The API server uses the fields that are ignored here. */
static const struct option_def metadata_options[] = {
	FIELD("name", STRING, mesh_chaos, name),
	FIELD("namespace", STRING, mesh_chaos, ns),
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

static void read_metadata(struct reader *r, const struct yaml_node *n, struct mesh_chaos *c)
{
	const struct yaml_node *name = yaml__get(n, "name");

	if (reader__table(r, n, &metadata_table, c) && name && c->name)
		reader__check_name(r, name->pos, c->name);
}

/* --- documents -------------------------------------------------------------------------------- */

/* Properties of the run, from all documents. */
struct all {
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

/* The kinds of mesh_kinds come first. */
enum { KIND_SCHEDULE = MESH_KINDS, KIND_WORKFLOW, KINDS };

static const char *kind_name(int kind)
{
	return kind == KIND_SCHEDULE   ? "Schedule"
	       : kind == KIND_WORKFLOW ? "Workflow"
				       : mesh_kinds[kind];
}

/* Returns the kind, or -1 after an error was reported. */
static int kind_of(struct reader *r, const struct yaml_node *doc)
{
	const struct yaml_node *version = yaml__get(doc, "apiVersion"),
			       *kind = yaml__get(doc, "kind");
	const char *words[KINDS], *what;
	char found[FOUND_SIZE];

	if (!reader__table(r, doc, &object_table, NULL))
		return -1;
	if (version && !yaml__is(version, VERSION)) {
		reader__error(r, version->pos, "apiVersion %s; expected " VERSION,
			      reader__found(version, found));
		return -1;
	}
	for (int i = 0; i < KINDS; i++)
		words[i] = kind_name(i);
	what = kind && kind->kind == YAML_SCALAR ? mesh__unsupported(kind->text) : NULL;
	if (!kind || !what)
		return kind ? reader__word(r, kind, "kind", words, KINDS) : -1;
	reader__error(
		r, kind->pos,
		"%s is %s, which chaos has not; expected NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Schedule or Workflow",
		kind->text, what);
	return -1;
}

static void note(struct reader *r, struct all *all, const struct mesh_chaos *c, const char *kind)
{
	if (!all->n++)
		snprintf(all->first, sizeof(all->first), "%s %s/%s", kind,
			 c->ns ? c->ns : "default", c->name ? c->name : "");
	if (!all->name && c->name)
		all->name = xstrdup(c->name);
	if (all->run_ns < c->run_ns)
		all->run_ns = c->run_ns;
	/* the lowest of several limits */
	if (c->max_endpoints && (!all->max_endpoints || c->max_endpoints < all->max_endpoints))
		all->max_endpoints = c->max_endpoints;
	if (c->seed < 0)
		return;
	if (all->seed >= 0 && all->seed != c->seed)
		reader__error(r, c->seed_pos, "a second seed, %" PRId64 "; a run has one, %" PRId64,
			      c->seed, all->seed);
	all->seed = c->seed;
	all->seed_pos = c->seed_pos;
}

static void read_document(struct reader *r, const struct yaml_node *doc, struct emission *em,
			  struct all *all)
{
	_cleanup_(mesh_chaos__reset) struct mesh_chaos c = {.seed = -1};
	const struct yaml_node *spec = yaml__get(doc, "spec");
	int kind = kind_of(r, doc);
	size_t path;

	if (kind < 0)
		return;
	r->ctx->skips = false;
	if (yaml__get(doc, "metadata")) {
		path = reader__enter(r, "metadata", 0);
		read_metadata(r, yaml__get(doc, "metadata"), &c);
		reader__leave(r, path);
	}
	note(r, all, &c, kind_name(kind));
	path = reader__enter(r, "spec", 0);
	if (spec && kind == KIND_SCHEDULE)
		chaosmesh__schedule(r, spec, &c, em, &(struct mesh_times){0});
	else if (spec && kind == KIND_WORKFLOW)
		chaosmesh__workflow(r, spec, &c, em);
	else if (spec)
		read_chaos(r, spec, (enum mesh_kind)kind, &c, em);
	reader__leave(r, path);
}

static struct yaml_node *build(struct emission *em, const struct all *all)
{
	struct yaml *y = em->y;
	const struct pos pos = y->root->pos;
	const int64_t span = all->run_ns ? all->run_ns : em->end_ns;
	json_t *duration = span ? json_sprintf("%" PRId64 "%s",
					       (int64_t)(span % NS_PER_S ? span : span / NS_PER_S),
					       span % NS_PER_S ? "ns" : "s")
				: json_string("until-stopped");
	char description[256], more[40] = "";
	struct yaml_node *root, *spec;

	mesh_check__add_asker(em);
	if (all->n > 1)
		snprintf(more, sizeof(more), " and %zu more", all->n - 1);
	snprintf(description, sizeof(description), "%s%s, of Chaos Mesh%s%.100s", all->first, more,
		 *em->skipped ? ", without " : "", em->skipped);
	root = emit__node(y, pos,
			  json_pack("{s:s,s:s,s:{s:s*,s:o},s:{}}", "apiVersion",
				    "netchaos.dev/v1alpha1", "kind", "Experiment", "metadata",
				    "name", all->name, "description",
				    json_string_nocheck(description), "spec"));
	spec = yaml__get(root, "spec");
	emit__put(y, spec, "seed", all->seed_pos, all->seed < 0 ? NULL : json_integer(all->seed));
	emit__put(y, spec, "duration", pos, duration);
	emit__put(y, spec, "maxEndpoints", pos,
		  all->max_endpoints ? json_integer((json_int_t)all->max_endpoints) : NULL);
	yaml__put(y, spec, "endpoints", em->endpoints);
	if (em->steps->n)
		yaml__put(y, spec, "steps", em->steps);
	yaml__put(y, spec, "faults", em->faults);
	if (em->probes->n) {
		emit__put(y, spec, "observe", pos, json_object());
		yaml__put(y, yaml__get(spec, "observe"), "probes", em->probes);
	}
	if (em->guards->n)
		yaml__put(y, spec, "guard", em->guards);
	return root;
}

struct yaml_node *chaosmesh__translate(struct reader *r, struct yaml *y)
{
	struct emission em = {.r = r,
			      .y = y,
			      .endpoints = yaml__new_mapping(y),
			      .faults = yaml__new_sequence(y),
			      .probes = yaml__new_sequence(y),
			      .guards = yaml__new_sequence(y),
			      .steps = yaml__new_sequence(y),
			      .namespaces = yaml__new_sequence(y)};
	struct yaml_node *root = NULL;
	struct all all = {.seed = -1};

	r->tells_path = !r->root; /* the root's path is in each message anyway */
	em.endpoints->pos = em.faults->pos = em.steps->pos = y->root->pos;
	em.probes->pos = em.guards->pos = em.namespaces->pos = y->root->pos;
	if (!yaml__is_null(y->root))
		read_document(r, y->root, &em, &all);
	for (size_t i = 0; i < y->n_extra_docs; i++)
		if (!yaml__is_null(y->more[i]))
			read_document(r, y->more[i], &em, &all);
	r->tells_path = false;
	r->path[0] = '\0';
	/* If some faults end and others do not, nobody has said how long the run is. */
	if (em.n_endless && em.n_endless < em.n && !all.run_ns)
		reader__error(
			r, em.endless_pos,
			"no `duration` but other faults end: how long is the run? expected a duration, or annotation netchaos.dev/duration");
	if (!r->n_errors)
		root = build(&em, &all);
	free(all.name);
	return root;
}
