// SPDX-License-Identifier: GPL-2.0-only
/*
 * chaosmesh_workflow.c: turns a Workflow into faults with start times. If a step waits for a check
 * or for a container, the times of what follows are not known. Then the experiment gets `steps`,
 * and these faults begin with their steps.
 */
#include "spec/chaosmesh/emit.h"
#include "spec/experiment/steps.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

/*
 * Limits on nesting and on the number of steps. A template may be the child of several others, so
 * few templates can give many steps.
 */
enum { DEPTH_MAX = 32, NODES_MAX = 10000 };

/* How long a Synchronous check without a deadline lasts at most. */
#define CHECK_NS (3600 * NS_PER_S)

/* What a template does. From TYPE_CHAOS on, these are the faults in the order of mesh_kinds. */
enum type {
	TYPE_SERIAL,
	TYPE_PARALLEL,
	TYPE_SUSPEND,
	TYPE_TASK,
	TYPE_CHECK,
	TYPE_SCHEDULE,
	TYPE_CHAOS
};
#define TYPES (TYPE_CHAOS + MESH_KINDS)

static const char *type_name(int type)
{
	static const char *const names[] = {"Serial", "Parallel",    "Suspend",
					    "Task",   "StatusCheck", "Schedule"};

	return type < TYPE_CHAOS ? names[type] : mesh_kinds[type - TYPE_CHAOS];
}

/* What runs after a Task if the condition holds. */
struct branch {
	char *target, *when; /* when: condition.h; NULL: always */
	struct pos pos;
};

struct template
{
	char *name;
	int type;	     /* enum type; -1: an error was reported */
	bool skipped;	     /* not supported: the step only waits until its deadline */
	int64_t deadline_ns; /* 0: none */
	const struct yaml_node *children, *spec; /* spec: of the fault or the Schedule */
	struct branch *branches;		 /* of a Task */
	size_t n_branches;
	struct mesh_chaos chaos;
	struct mesh_check check;
	bool aborts; /* a failed check ends the run */
	bool open;   /* walk() is inside this template: used to find loops */
	struct pos pos;
};

struct workflow {
	char *entry;
	struct template *v;
	size_t n;
	const struct mesh_chaos *meta;

	struct emission *em;
	/* In the order of steps.h. Names are not set, and conditions are borrowed. */
	struct experiment_step *steps;
	size_t n_steps;
	struct template **of; /* of each step */
	bool waits;	      /* for a check or a task: its times are not known */
	bool acts;	      /* a step is a fault */
};

/* --- templates -------------------------------------------------------------------------------- */

/* What a step of this type does that is not supported where the run will be; NULL: nothing. */
static const char *unsupported(const struct reader *r, const char *type)
{
	if (!strcmp(type, type_name(TYPE_TASK)) && r->ctx->place == EXPERIMENT_LOCAL)
		return "a container that only a cluster starts";
	return mesh__unsupported(type);
}

static void template_type(struct reader *r, const struct yaml_node *n, void *obj)
{
	const char *words[TYPES], *what = n->kind == YAML_SCALAR ? unsupported(r, n->text) : NULL;
	struct template *t = obj;

	for (int i = 0; i < TYPES; i++)
		words[i] = type_name(i);
	if (!what) {
		t->type = reader__word(r, n, "type of a template", words, TYPES);
		return;
	}
	if (r->ctx->skips) {
		t->type = TYPE_SUSPEND;
		t->skipped = true;
		return;
	}
	reader__error(
		r, n->pos,
		"%s is %s; expected Serial, Parallel, Suspend, StatusCheck, Schedule, NetworkChaos, PodChaos, DNSChaos or HTTPChaos, or the annotation netchaos.dev/skip-unsupported: \"true\" to leave such steps out",
		n->text, what);
}

static void template_children(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct template *t = obj;
	size_t count = reader__list(r, n, "names of templates");

	for (size_t i = 0; i < count; i++)
		if (reader__item(n, i)->kind != YAML_SCALAR) {
			reader__expected(r, reader__item(n, i), "the name of a template");
			return;
		}
	t->children = count ? n : NULL;
}

static void branch_when(struct reader *r, const struct yaml_node *n, void *field)
{
	char **when = field;

	if (yaml__is_null(n) || (n->kind == YAML_SCALAR && !*n->text))
		return;
	if (reader__string(r, n, "a condition", when))
		parse_check_condition(r, n->pos, *when);
}

static const struct option_def branch_options[] = {
	FIELD("target", STRING, branch, target, .required = true, .help = "A template."),
	FIELD("expression", CUSTOM, branch, when, .parse = branch_when, .like = OPTION_TEXT,
	      .example = "exitCode == 0",
	      .help = "It runs if this holds for `exitCode` and `stdout`. Default: always."),
};
static const struct option_table branch_table =
	KEYS("a branch", "What runs after a Task.", branch_options);

static void read_branch(struct reader *r, const struct yaml_node *n, void *branch)
{
	((struct branch *)branch)->pos = n->pos;
	reader__table(r, n, &branch_table, branch);
}

static void read_aborts(struct reader *r, const struct yaml_node *n, void *aborts)
{
	if (!yaml__is_null(n))
		reader__bool(r, n, aborts);
}

/* The agents pass all of it to the API server as it is. */
static const struct option_def task_options[] = {
	OPTION("container", MANUAL, .required = true, .help = "As in a pod. It runs once."),
	OPTION("volumes", MANUAL, .help = "As in a pod."),
	OPTION("serviceAccountName", MANUAL, .like = OPTION_STRING, .help = "As in a pod."),
	OPTION("nodeSelector", MANUAL, .help = "As in a pod."),
	OPTION("tolerations", MANUAL, .help = "As in a pod."),
	OPTION("imagePullSecrets", MANUAL, .help = "As in a pod."),
};
static const struct option_table task_table =
	KEYS("a task", "A pod with one container.", task_options);

static const struct option_def template_options[] = {
	FIELD("name", STRING, template, name, .required = true, .help = "Its name for `children`."),
	OPTION("templateType", CUSTOM, .required = true, .parse = template_type,
	       .like = OPTION_STRING, .help = "What the step does."),
	FIELD("deadline", CUSTOM, template, deadline_ns, .parse = netchaos__read_duration,
	      .like = OPTION_TEXT, .pattern = NETCHAOS_TIME,
	      .help = "How long the step lasts at most."),
	OPTION("children", CUSTOM, .parse = template_children, .like = OPTION_STRING,
	       .forms = FORM_LIST | FORM_NULL, .help = "Templates that Serial and Parallel run."),
	OPTION("schedule", MANUAL, .help = "The spec of a Schedule."),
	OPTION("task", MANUAL, .sub = &task_table),
	ARRAY_FIELD("conditionalBranches", "branches", template, branches, n_branches, read_branch,
		    .sub = &branch_table, .forms = FORM_LIST | FORM_NULL),
	OPTION("statusCheck", MANUAL, .sub = &mesh_check_table),
	FIELD("abortWithStatusCheck", CUSTOM, template, aborts, .parse = read_aborts,
	      .like = OPTION_BOOL, .forms = FORM_SCALAR | FORM_NULL, .def = "false",
	      .help = "Of a StatusCheck: whether the Workflow ends when it has failed."),
	MESH_KEYS,
};
static const struct option_table template_table =
	KEYS("a template", "A step that `entry` or `children` name.", template_options);

/* Read the spec of its fault, Schedule, StatusCheck or Task. */
static void read_spec(struct reader *r, const struct yaml_node *n, struct template *t)
{
	const char *key = t->type == TYPE_SCHEDULE ? "schedule"
			  : t->type == TYPE_CHECK  ? "statusCheck"
			  : t->type == TYPE_TASK   ? "task"
						   : mesh_keys[t->type - TYPE_CHAOS];
	size_t path;

	t->spec = yaml__get(n, key);
	if (!t->spec)
		reader__error(r, n->pos, "a template of type %s needs `%s`", type_name(t->type),
			      key);
	if (!t->spec || t->type == TYPE_SCHEDULE)
		return;
	path = reader__enter(r, key, 0);
	if (t->type == TYPE_CHECK)
		mesh_check__read(r, t->spec, &t->check);
	else if (t->type == TYPE_TASK)
		reader__table(r, t->spec, &task_table, t);
	else
		mesh__read(r, t->spec, (enum mesh_kind)(t->type - TYPE_CHAOS), &t->chaos);
	reader__leave(r, path);
}

static void check_template(struct reader *r, const struct yaml_node *n, struct template *t)
{
	bool acts = t->type >= TYPE_TASK, parent = t->type <= TYPE_PARALLEL;

	if (t->type < 0)
		return;
	for (size_t i = 0; i < MESH_KINDS && !acts && !t->skipped; i++)
		if (yaml__get(n, mesh_keys[i]))
			reader__error(r, n->pos, "`%s` in a template of type %s", mesh_keys[i],
				      type_name(t->type));
	if (acts)
		read_spec(r, n, t);
	if (!parent && t->children)
		reader__error(r, t->children->pos, "`children` in a template of type %s",
			      type_name(t->type));
	if (parent && !t->children)
		reader__error(r, n->pos, "a template of type %s needs `children`",
			      type_name(t->type));
	if (t->n_branches && t->type != TYPE_TASK)
		reader__error(r, t->branches[0].pos,
			      "`conditionalBranches` in a template of type %s", type_name(t->type));
	/* A Task and a Synchronous check end by themselves. */
	if (!t->deadline_ns && !parent && !t->skipped && !t->check.duration_ns &&
	    t->type != TYPE_TASK && t->check.mode != CHECK_SYNCHRONOUS &&
	    !(t->type >= TYPE_CHAOS && (!t->spec || mesh__span(&t->chaos))))
		reader__error(r, n->pos, "how long? a template of type %s needs its `deadline`",
			      type_name(t->type));
}

static void read_template(struct reader *r, const struct yaml_node *n, void *template)
{
	struct template *t = template;

	t->type = -1;
	t->pos = n->pos;
	if (reader__table(r, n, &template_table, t))
		check_template(r, n, t);
}

static const struct option_def workflow_options[] = {
	FIELD("entry", STRING, workflow, entry, .required = true,
	      .help = "The template that runs first."),
	ARRAY_FIELD("templates", "templates", workflow, v, n, read_template, .required = true,
		    .sub = &template_table, .forms = FORM_LIST),
};
const struct option_table chaosmesh_workflow_table =
	KEYS("a Workflow", "Faults one after the other, and beside each other.", workflow_options);

/* --- when the steps run ----------------------------------------------------------------------- */

/* NULL after an error was reported. */
static struct template *find(struct workflow *w, const char *name, struct pos pos)
{
	struct reader *r = w->em->r;
	_cleanup_free_ const char **words = NULL;
	char hint[HINT_SIZE];

	for (size_t i = 0; i < w->n; i++)
		if (!strcmp(w->v[i].name, name))
			return &w->v[i];
	words = xcalloc(w->n + 1, sizeof(*words));
	for (size_t i = 0; i < w->n; i++)
		words[i] = w->v[i].name;
	reader__hint(r, name, words, w->n, hint);
	reader__error(r, pos, "no template `%.64s`%s", name, hint);
	return NULL;
}

/* How long a step of @t lasts at most; 0: as long as its children. */
static int64_t length_of(const struct template *t)
{
	int64_t span = t->check.duration_ns;

	if (t->type != TYPE_CHECK)
		return t->deadline_ns ?: t->type >= TYPE_CHAOS ? mesh__span(&t->chaos) : 0;
	if (span && (!t->deadline_ns || span < t->deadline_ns))
		return span;
	return t->deadline_ns ?: CHECK_NS;
}

static enum step_kind kind_of(const struct template *t)
{
	switch (t->type) {
	case TYPE_SERIAL:
		return STEP_SERIAL;
	case TYPE_PARALLEL:
		return STEP_PARALLEL;
	case TYPE_TASK:
		return STEP_TASK;
	case TYPE_CHECK:
		return t->check.mode == CHECK_SYNCHRONOUS ? STEP_CHECK : STEP_WAIT;
	default:
		return STEP_WAIT;
	}
}

/* Add a step of @t, and the steps of its children. */
static void walk(struct workflow *w, struct template *t, const char *when, unsigned int depth)
{
	const size_t i = w->n_steps;
	struct reader *r = w->em->r;
	struct experiment_step *s;

	if (r->n_errors)
		return;
	if (t->open || depth > DEPTH_MAX || i == NODES_MAX) {
		reader__error(r, t->pos,
			      t->open ? "template `%.64s` is a child of itself"
				      : "template `%.64s` is nested too deep or comes too often",
			      t->name);
		return;
	}
	s = ARRAY_ADD(w->steps, w->n_steps);
	*s = (struct experiment_step){
		.kind = kind_of(t), .for_ns = length_of(t), .when = (char *)when};
	s->must_pass = s->kind == STEP_CHECK && t->aborts;
	w->of[i] = t;
	w->waits |= s->kind == STEP_CHECK || s->kind == STEP_TASK;
	t->open = true;
	for (size_t k = 0;
	     t->children && k < (t->children->kind == YAML_SEQUENCE ? t->children->n : 1); k++) {
		const struct yaml_node *name = reader__item(t->children, k);
		struct template *child = find(w, name->text, name->pos);

		if (child)
			walk(w, child, NULL, depth + 1);
	}
	for (size_t k = 0; k < t->n_branches; k++) {
		struct template *child = find(w, t->branches[k].target, t->branches[k].pos);

		if (child)
			walk(w, child, t->branches[k].when, depth + 1);
	}
	t->open = false;
	w->steps[i].size = w->n_steps - i;
}

static void note_skipped(struct emission *em, const char *name)
{
	size_t n = strlen(em->skipped);

	snprintf(em->skipped + n, sizeof(em->skipped) - n, "%s%s", n ? ", " : "", name);
}

/* Add what @t does at the times @on, where its step is. */
static void emit_action(struct workflow *w, struct template *t, const struct mesh_times *on)
{
	struct reader *r = w->em->r;
	struct mesh_times times = *on;
	int64_t span;

	if (t->skipped)
		note_skipped(w->em, t->name);
	if (t->type == TYPE_CHECK) {
		mesh_check__emit(w->em, &t->check, on->step ? on->step : t->name, t->aborts, on);
	} else if (t->type == TYPE_SCHEDULE) {
		w->acts = true;
		chaosmesh__schedule(r, t->spec, &t->chaos, w->em, on);
	} else if (t->type >= TYPE_CHAOS) {
		/* A fault ends after its duration, or with its step if that is earlier. */
		span = mesh__span(&t->chaos);
		if (span && span < on->for_ns)
			times.for_ns = span;
		w->acts = true;
		netchaos__emit(w->em, &t->chaos, &times);
	}
}

/* Add step @i to `steps`, as a part of the step called @in. Writes its name to @name. */
static void emit_step(struct workflow *w, size_t i, const char *in, char name[64])
{
	const struct template *t = w->of[i];
	const struct experiment_step *s = &w->steps[i];
	json_t *o = json_object();

	/* A template may have several steps. */
	emit__new_name(w->em->steps, t->name, name);
	json_object_set_new(o, "name", json_string_nocheck(name));
	json_object_set_new(o, "run", json_string(step_kinds[s->kind]));
	json_object_set_new(o, "in", in ? json_string_nocheck(in) : NULL);
	json_object_set_new(o, "for", s->for_ns ? emit__time(s->for_ns) : NULL);
	json_object_set_new(o, "must_pass", s->must_pass ? json_true() : NULL);
	json_object_set_new(o, "when", json_string(s->when));
	json_object_set_new(o, "template", s->kind == STEP_TASK ? json_string(t->name) : NULL);
	yaml__add(w->em->steps, emit__node(w->em->y, t->pos, o));
}

/* Add step @i and its parts. @known: the times without the results of checks and tasks. */
static void emit(struct workflow *w, size_t i, const struct step_time *known, const char *in)
{
	const struct step_time *t = &known[i];
	struct mesh_times on = {.for_ns = w->steps[i].for_ns};
	char name[64] = "";

	if (w->em->r->n_errors ||
	    (t->start_ns != STEP_TIME_UNKNOWN && t->start_ns >= t->deadline_ns))
		return;
	if (w->waits) {
		emit_step(w, i, in, name);
		on.step = name;
	} else {
		on.at_ns = t->start_ns;
		on.for_ns = t->deadline_ns - t->start_ns;
	}
	emit_action(w, w->of[i], &on);
	for (size_t k = i + 1; k < i + w->steps[i].size; k += w->steps[k].size)
		emit(w, k, known, name);
}

static void run(struct reader *r, struct workflow *w, struct pos pos)
{
	_cleanup_free_ struct step_time *known = NULL;
	struct template *entry;

	for (size_t i = 0; i < w->n; i++)
		for (size_t k = 0; k < i; k++)
			if (!strcmp(w->v[i].name, w->v[k].name)) {
				reader__error(r, w->v[i].pos, "a second template `%.64s`",
					      w->v[i].name);
				return;
			}
	entry = find(w, w->entry, pos);
	if (!entry)
		return;
	walk(w, entry, NULL, 0);
	if (!r->n_errors && w->waits && (w->n_steps > STEPS_MAX || w->em->steps->n))
		reader__error(
			r, entry->pos,
			w->em->steps->n
				? "a second Workflow that waits for checks or tasks; expected a run for each"
				: "it has more than 1000 steps");
	if (r->n_errors)
		return;
	known = xcalloc(w->n_steps, sizeof(*known));
	steps__times(w->steps, w->n_steps, NULL, 0, known);
	emit(w, 0, known, NULL);
	if (!r->n_errors && !w->acts)
		reader__error(r, entry->pos, "no step of it is a fault");
	steps__times(w->steps, w->n_steps, NULL, STEP_TIME_UNKNOWN, known);
	if (w->em->end_ns < known[0].end_ns)
		w->em->end_ns = known[0].end_ns;
}

void chaosmesh__workflow(struct reader *r, const struct yaml_node *spec,
			 const struct mesh_chaos *meta, struct emission *em)
{
	struct workflow w = {.em = em, .meta = meta, .of = xcalloc(NODES_MAX, sizeof(*w.of))};
	size_t before = reader__errors(r);
	bool ok = reader__table(r, spec, &chaosmesh_workflow_table, &w);

	/* Pods are in the Workflow's namespace by default. Faults are named as their templates. */
	for (size_t i = 0; i < w.n; i++) {
		w.v[i].chaos.ns = meta->ns ? xstrdup(meta->ns) : NULL;
		w.v[i].chaos.name = w.v[i].name ? xstrdup(w.v[i].name) : NULL;
	}
	if (ok && reader__errors(r) == before)
		run(r, &w, yaml__get(spec, "entry")->pos);
	for (size_t i = 0; i < w.n; i++) {
		mesh_chaos__reset(&w.v[i].chaos);
		mesh_check__reset(&w.v[i].check);
		for (size_t k = 0; k < w.v[i].n_branches; k++) {
			free(w.v[i].branches[k].target);
			free(w.v[i].branches[k].when);
		}
		free(w.v[i].branches);
		free(w.v[i].name);
	}
	free(w.v);
	free(w.steps);
	free(w.of);
	free(w.entry);
}
