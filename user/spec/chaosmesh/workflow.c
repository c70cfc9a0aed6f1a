// SPDX-License-Identifier: GPL-2.0-only
/*
 * workflow.c: translates a Workflow to faults with start times. If a step waits for a check or a
 * container, the later times are not known in advance. The experiment then gets `steps`, and each
 * fault starts with its step.
 */
#include "spec/chaosmesh/workflow.h"
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/statuscheck.h"
#include "spec/chaosmesh/value.h"
#include "spec/experiment/steps.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/*
 * A limit on the number of steps. A template may be the child of several others, so a few templates
 * can expand to many steps.
 */
enum { NODES_MAX = 10000 };

/* The timeout of a Synchronous check without a deadline. */
#define CHECK_NS (3600 * NS_PER_S)

/* `templateType`. The values from TYPE_CHAOS on are in the order of chaosmesh_kinds. */
enum template_type {
	TYPE_SERIAL,
	TYPE_PARALLEL,
	TYPE_SUSPEND,
	TYPE_TASK,
	TYPE_CHECK,
	TYPE_SCHEDULE,
	TYPE_CHAOS
};
#define TYPES (TYPE_CHAOS + CHAOSMESH_KINDS)

static const char *type_name(int type)
{
	static const char *const names[] = {"Serial", "Parallel",    "Suspend",
					    "Task",   "StatusCheck", "Schedule"};

	return type < TYPE_CHAOS ? names[type] : chaosmesh_kinds[type - TYPE_CHAOS];
}

/* The template that runs after a Task if the condition is true. */
struct workflow_branch {
	char *target, *when; /* when: condition.h; NULL: always */
	struct pos pos;
};

struct workflow_template {
	char *name;
	int type;	     /* enum template_type; -1: an error was reported */
	bool skipped;	     /* unsupported: the step only waits until its deadline */
	int64_t deadline_ns; /* 0: none */
	const struct yaml_node *children, *spec; /* spec: of the fault or the Schedule */
	struct workflow_branch *branches;	 /* of a Task */
	size_t n_branches;
	struct chaosmesh_fault chaos;
	struct chaosmesh_check check;
	bool aborts;   /* a failed check ends the run */
	bool visiting; /* walk() is inside this template; detects cycles */
	struct pos pos;
};

struct chaosmesh_workflow {
	char *entry;
	struct workflow_template *v;
	size_t n;
	const struct chaosmesh_fault *meta;

	struct chaosmesh_output *out;
	/* In the order of steps.h. Names are not set, and conditions are borrowed. */
	struct experiment_step *steps;
	size_t n_steps;
	struct workflow_template **step_templates; /* of each step */
	bool dynamic_timing; /* a step waits for a check or a task, so timing is dynamic */
	bool has_action;     /* at least one step is a fault */
};

/* --- templates -------------------------------------------------------------------------------- */

/* Describes @type if it is unsupported where the experiment will run, or returns NULL. */
static const char *unsupported(const struct reader *r, const char *type)
{
	if (!strcmp(type, type_name(TYPE_TASK)) && r->ctx->scope == EXPERIMENT_LOCAL)
		return "a container, which requires a cluster";
	return chaosmesh__unsupported_kind(type);
}

static void template_type(struct reader *r, const struct yaml_node *n, void *obj)
{
	const char *choices[TYPES], *what = n->kind == YAML_SCALAR ? unsupported(r, n->text) : NULL;
	struct workflow_template *t = obj;

	for (int i = 0; i < TYPES; i++)
		choices[i] = type_name(i);
	if (!what) {
		t->type = reader__enum(r, n, "template type", choices, TYPES);
		return;
	}
	if (r->ctx->skip_unsupported) {
		t->type = TYPE_SUSPEND;
		t->skipped = true;
		return;
	}
	reader__error(
		r, n->pos,
		"%s is %s; expected Serial, Parallel, Suspend, StatusCheck, Schedule, NetworkChaos, PodChaos, DNSChaos or HTTPChaos, or the annotation netchaos.dev/skip-unsupported: \"true\" to skip such steps",
		n->text, what);
}

static void template_children(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct workflow_template *t = obj;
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
	FIELD("target", STRING, workflow_branch, target, .required = true,
	      .help = "Name of the template to run."),
	FIELD("expression", CUSTOM, workflow_branch, when, .parse = branch_when,
	      .value_type = OPTION_TEXT, .example = "exitCode == 0",
	      .help = "Condition on `exitCode` and `stdout` under which the target runs. Default: always."),
};

/* clang-format off */
static const struct cel_rule branch_policy[] = {
	CONDITION_RULE("expression"),
	{0},
};
/* clang-format on */

static const struct option_table branch_table =
	KEYS("a branch", "Branch that runs after a Task.", branch_options, .policy = branch_policy);

static void read_branch(struct reader *r, const struct yaml_node *n, void *branch)
{
	((struct workflow_branch *)branch)->pos = n->pos;
	reader__table(r, n, &branch_table, branch);
}

static void read_aborts(struct reader *r, const struct yaml_node *n, void *aborts)
{
	if (!yaml__is_null(n))
		reader__bool(r, n, aborts);
}

/* The agents pass these fields to the API server unchanged. */
static const struct option_def task_options[] = {
	OPTION("container", MANUAL, .required = true,
	       .help = "Container, as in a pod spec. It runs once."),
	OPTION("volumes", MANUAL, .help = "As in a pod spec."),
	OPTION("serviceAccountName", MANUAL, .value_type = OPTION_STRING,
	       .help = "As in a pod spec."),
	OPTION("nodeSelector", MANUAL, .help = "As in a pod spec."),
	OPTION("tolerations", MANUAL, .help = "As in a pod spec."),
	OPTION("imagePullSecrets", MANUAL, .help = "As in a pod spec."),
};
static const struct option_table task_table =
	KEYS("a task", "A pod with one container.", task_options);

/* The maximum length of a name in Kubernetes. */
enum { TEMPLATE_NAME_MAX = 253 };

static const struct option_def template_options[] = {
	FIELD("name", STRING, workflow_template, name, .required = true, .hi = TEMPLATE_NAME_MAX,
	      .pattern = "^[A-Za-z0-9][A-Za-z0-9_.-]*$",
	      .expected = "letters, digits, `-`, `_` and `.`, e.g. network-delay",
	      .help = "Name that `entry` and `children` refer to."),
	OPTION("templateType", CUSTOM, .required = true, .parse = template_type,
	       .value_type = OPTION_STRING, .hi = 32, .help = "Type of the step."),
	FIELD("deadline", CUSTOM, workflow_template, deadline_ns, .parse = chaosmesh__read_duration,
	      CHAOSMESH_DURATION_SCHEMA, .help = "Maximum duration of the step."),
	OPTION("children", CUSTOM, .parse = template_children, .value_type = OPTION_STRING,
	       .forms = FORM_LIST | FORM_NULL, .help = "Templates that Serial and Parallel run."),
	OPTION("schedule", MANUAL, .sub = &chaosmesh_step_schedule_table),
	OPTION("task", MANUAL, .sub = &task_table),
	ARRAY_FIELD("conditionalBranches", "branches", workflow_template, branches, n_branches,
		    read_branch, .sub = &branch_table, .forms = FORM_LIST | FORM_NULL),
	OPTION("statusCheck", MANUAL, .sub = &chaosmesh_check_table),
	FIELD("abortWithStatusCheck", CUSTOM, workflow_template, aborts, .parse = read_aborts,
	      .value_type = OPTION_BOOL, .forms = FORM_SCALAR | FORM_NULL, .def = "false",
	      .help = "For a StatusCheck: whether a failure aborts the Workflow."),
	CHAOSMESH_KIND_OPTIONS,
};

/* clang-format off */
static const struct cel_rule template_rules[] = {
	CHAOSMESH_DURATION_RULE("deadline"),
	CHAOSMESH_KIND_RULES("templateType"),
	CHAOSMESH_NEEDS("templateType", "Schedule", "schedule"),
	CHAOSMESH_NEEDS("templateType", "StatusCheck", "statusCheck"),
	CHAOSMESH_NEEDS("templateType", "Task", "task"),
	{"(self.templateType in ['Serial', 'Parallel']) == (has(self.children) && size(self.children) > 0)",
	 "Serial and Parallel need `children`, and the other types take none"},
	{"self.templateType == 'Task' || !has(self.conditionalBranches) || size(self.conditionalBranches) == 0",
	 "only a Task has `conditionalBranches`"},
	{"(!has(self.networkChaos) || self.templateType == 'NetworkChaos') && (!has(self.podChaos) || self.templateType == 'PodChaos')"
	 " && (!has(self.dnsChaos) || self.templateType == 'DNSChaos') && (!has(self.httpChaos) || self.templateType == 'HTTPChaos')"
	 " && (!has(self.schedule) || self.templateType == 'Schedule') && (!has(self.statusCheck) || self.templateType == 'StatusCheck')"
	 " && (!has(self.task) || self.templateType == 'Task')",
	 "the template has the spec of another type than its `templateType`"},
	{"has(self.deadline) || !(self.templateType in ['Suspend', 'Schedule']"
	 " || has(self.networkChaos) && !has(self.networkChaos.duration)"
	 " || has(self.dnsChaos) && !has(self.dnsChaos.duration)"
	 " || has(self.httpChaos) && !has(self.httpChaos.duration)"
	 " || has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure'"
	 " || has(self.statusCheck) && !has(self.statusCheck.duration) && has(self.statusCheck.mode) && self.statusCheck.mode == 'Continuous')",
	 "this template needs its `deadline`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule template_policy[] = {
	{"self.templateType in ['Serial', 'Parallel', 'Suspend', 'Task', 'StatusCheck', 'Schedule'] || self.templateType.endsWith('Chaos')",
	 "unknown `templateType`"},
	{"!has(self.schedule) || [duration(self.deadline) - duration(self.schedule.schedule.substring(7))].all(left, left > duration('-1s') && "
	 CHAOSMESH_LASTING_FAULTS("self.schedule") ".all(f, duration(f.duration) < left + duration('1s')))",
	 "no fault fits into this Schedule: the first starts after one interval, and must end by the `deadline`"},
	{0},
};
/* clang-format on */

static const struct option_table template_table =
	KEYS("a template", "Definition of a step.", template_options, .rules = template_rules,
	     .policy = template_policy);

/* The key of the embedded spec of @type, which is TYPE_TASK or a later one. */
static const char *spec_key(int type)
{
	return type == TYPE_SCHEDULE ? "schedule"
	       : type == TYPE_CHECK  ? "statusCheck"
	       : type == TYPE_TASK   ? "task"
				     : chaosmesh_keys[type - TYPE_CHAOS];
}

/* Parses the embedded spec of the fault, Schedule, StatusCheck or Task. */
static void read_spec(struct reader *r, const struct yaml_node *n, struct workflow_template *t)
{
	const char *key = spec_key(t->type);
	size_t path;

	t->spec = yaml__get(n, key);
	if (!t->spec)
		reader__error(r, n->pos, "a template of type %s needs `%s`", type_name(t->type),
			      key);
	if (!t->spec || t->type == TYPE_SCHEDULE)
		return;
	path = reader__enter(r, key, 0);
	if (t->type == TYPE_CHECK)
		chaosmesh_check__read(r, t->spec, &t->check);
	else if (t->type == TYPE_TASK)
		reader__table(r, t->spec, &task_table, t);
	else
		chaosmesh_fault__read(r, t->spec, (enum chaosmesh_kind)(t->type - TYPE_CHAOS),
				      &t->chaos);
	reader__leave(r, path);
}

static void check_template(struct reader *r, const struct yaml_node *n, struct workflow_template *t)
{
	bool has_action = t->type >= TYPE_TASK, parent = t->type <= TYPE_PARALLEL;

	if (t->type < 0)
		return;
	for (int i = TYPE_TASK; i < TYPES && !t->skipped; i++)
		if (i != t->type && yaml__get(n, spec_key(i)))
			reader__error(r, n->pos, "`%s` in a template of type %s", spec_key(i),
				      type_name(t->type));
	if (has_action)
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
	    !(t->type >= TYPE_CHAOS && (!t->spec || chaosmesh_fault__duration(&t->chaos))))
		reader__error(r, n->pos, "a template of type %s needs its `deadline`",
			      type_name(t->type));
}

static void read_template(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct workflow_template *t = obj;

	t->type = -1;
	t->pos = n->pos;
	if (reader__table(r, n, &template_table, t))
		check_template(r, n, t);
}

static const struct option_def workflow_options[] = {
	FIELD("entry", STRING, chaosmesh_workflow, entry, .required = true, .hi = TEMPLATE_NAME_MAX,
	      .help = "The template that runs first."),
	ARRAY_FIELD("templates", "templates", chaosmesh_workflow, v, n, read_template,
		    .required = true, .sub = &template_table, .forms = FORM_LIST,
		    .items_max = STEPS_MAX),
};
/* The other references between templates cost too much for a CRD; see chaos/k8s/policy.yaml. */
static const struct cel_rule workflow_rules[] = {
	{"self.templates.exists(t, t.name == self.entry)", "`entry` is not the name of a template"},
	{0},
};

/* clang-format off */
static const struct cel_rule workflow_policy[] = {
	{CEL_UNIQUE("self.templates.map(t, t.name)"), "two templates have the same name"},
	{"[self.templates.map(t, t.name)].all(names, variables.reached.all(t, t.children.all(c, c != t.name && c in names)"
	 " && t.conditionalBranches.all(b, b.target != t.name && b.target in names)))",
	 "a child or the target of a branch is not the name of another template"},
	{"!variables.too_deep", "the templates form a cycle, or are nested too deeply"},
	/* Without the annotation, chaos/k8s/policy.yaml has a better message for an unsupported type. */
	{"variables.reached.exists(t, t.templateType in ['Schedule', 'NetworkChaos', 'PodChaos', 'DNSChaos', 'HTTPChaos']"
	 " || t.templateType.endsWith('Chaos') && !object.metadata.?annotations[?'netchaos.dev/skip-unsupported'].hasValue())",
	 "it has no fault step that `entry` leads to"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_workflow_table =
	KEYS("a Workflow", "Runs faults in sequence and in parallel.", workflow_options,
	     .rules = workflow_rules, .policy = workflow_policy);

/* --- timing of the steps ---------------------------------------------------------------------- */

/* Returns NULL after reporting an error. */
static struct workflow_template *find(struct chaosmesh_workflow *w, const char *name,
				      struct pos pos)
{
	struct reader *r = w->out->r;
	_cleanup_free_ const char **choices = NULL;
	char hint[HINT_SIZE];

	for (size_t i = 0; i < w->n; i++)
		if (!strcmp(w->v[i].name, name))
			return &w->v[i];
	choices = xcalloc(w->n + 1, sizeof(*choices));
	for (size_t i = 0; i < w->n; i++)
		choices[i] = w->v[i].name;
	reader__hint(r, name, choices, w->n, hint);
	reader__error(r, pos, "no template `%.64s`%s", name, hint);
	return NULL;
}

/* The maximum duration of a step of @t, or 0 if its children determine it. */
static int64_t max_duration(const struct workflow_template *t)
{
	int64_t duration = t->check.duration_ns;

	if (t->type != TYPE_CHECK)
		return t->deadline_ns
			       ?: t->type >= TYPE_CHAOS ? chaosmesh_fault__duration(&t->chaos)
							: 0;
	if (duration && (!t->deadline_ns || duration < t->deadline_ns))
		return duration;
	return t->deadline_ns ?: CHECK_NS;
}

static enum step_kind kind_of(const struct workflow_template *t)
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

/* Adds a step for @t, and the steps of its children. */
static void walk(struct chaosmesh_workflow *w, struct workflow_template *t, const char *when,
		 unsigned int depth)
{
	const size_t i = w->n_steps;
	struct reader *r = w->out->r;
	struct experiment_step *s;

	if (r->n_errors)
		return;
	if (t->visiting || depth > CHAOSMESH_DEPTH_MAX || i == NODES_MAX) {
		reader__error(r, t->pos,
			      t->visiting
				      ? "template `%.64s` is a child of itself"
				      : "template `%.64s` is nested too deeply or used too often",
			      t->name);
		return;
	}
	s = ARRAY_ADD(w->steps, w->n_steps);
	*s = (struct experiment_step){
		.kind = kind_of(t), .for_ns = max_duration(t), .when = (char *)when};
	s->must_pass = s->kind == STEP_CHECK && t->aborts;
	w->step_templates[i] = t;
	w->dynamic_timing |= s->kind == STEP_CHECK || s->kind == STEP_TASK;
	t->visiting = true;
	for (size_t k = 0;
	     t->children && k < (t->children->kind == YAML_SEQUENCE ? t->children->n : 1); k++) {
		const struct yaml_node *name = reader__item(t->children, k);
		struct workflow_template *child = find(w, name->text, name->pos);

		if (child)
			walk(w, child, NULL, depth + 1);
	}
	for (size_t k = 0; k < t->n_branches; k++) {
		struct workflow_template *child =
			find(w, t->branches[k].target, t->branches[k].pos);

		if (child)
			walk(w, child, t->branches[k].when, depth + 1);
	}
	t->visiting = false;
	w->steps[i].size = w->n_steps - i;
}

static void record_skipped(struct chaosmesh_output *out, const char *name)
{
	size_t n = strlen(out->skipped);

	snprintf(out->skipped + n, sizeof(out->skipped) - n, "%s%s", n ? ", " : "", name);
}

/* Adds the fault or probe of @t, with the timing @timing of its step. */
static void emit_action(struct chaosmesh_workflow *w, struct workflow_template *t,
			const struct chaosmesh_timing *timing)
{
	struct reader *r = w->out->r;
	struct chaosmesh_timing times = *timing;
	int64_t duration;

	if (t->skipped)
		record_skipped(w->out, t->name);
	if (t->type == TYPE_CHECK) {
		chaosmesh_check__emit(w->out, &t->check, timing->step ? timing->step : t->name,
				      t->aborts, timing);
	} else if (t->type == TYPE_SCHEDULE) {
		w->has_action = true;
		chaosmesh__translate_schedule(r, t->spec, &t->chaos, w->out, timing);
	} else if (t->type >= TYPE_CHAOS) {
		/* A fault ends after its duration, or with its step if that is earlier. */
		duration = chaosmesh_fault__duration(&t->chaos);
		if (duration && duration < timing->for_ns)
			times.for_ns = duration;
		w->has_action = true;
		chaosmesh_fault__emit(w->out, &t->chaos, &times);
	}
}

/* Adds step @i to `steps` as a child of @parent_name, and writes its name to @name. */
static void emit_step(struct chaosmesh_workflow *w, size_t i, const char *parent_name,
		      char name[64])
{
	const struct workflow_template *t = w->step_templates[i];
	const struct experiment_step *s = &w->steps[i];
	json_t *o = json_object();

	/* A template may have several steps. */
	chaosmesh__unique_name(w->out->steps, t->name, name);
	json_object_set_new(o, "name", json_string_nocheck(name));
	json_object_set_new(o, "run", json_string(step_kinds[s->kind]));
	json_object_set_new(o, "in", parent_name ? json_string_nocheck(parent_name) : NULL);
	json_object_set_new(o, "for", s->for_ns ? chaosmesh__duration_json(s->for_ns) : NULL);
	json_object_set_new(o, "must_pass", s->must_pass ? json_true() : NULL);
	json_object_set_new(o, "when", json_string(s->when));
	json_object_set_new(o, "template", s->kind == STEP_TASK ? json_string(t->name) : NULL);
	yaml__add(w->out->steps, yaml__from_json(w->out->y, t->pos, o));
}

/* Adds step @i and its descendants. @known has the times that do not depend on results. */
static void emit(struct chaosmesh_workflow *w, size_t i, const struct step_time *known,
		 const char *parent_name)
{
	const struct step_time *t = &known[i];
	struct chaosmesh_timing timing = {.for_ns = w->steps[i].for_ns};
	char name[64] = "";

	if (w->out->r->n_errors ||
	    (t->start_ns != STEP_TIME_UNKNOWN && t->start_ns >= t->deadline_ns))
		return;
	if (w->dynamic_timing) {
		emit_step(w, i, parent_name, name);
		timing.step = name;
	} else {
		timing.at_ns = t->start_ns;
		timing.for_ns = t->deadline_ns - t->start_ns;
	}
	emit_action(w, w->step_templates[i], &timing);
	for (size_t k = i + 1; k < i + w->steps[i].size; k += w->steps[k].size)
		emit(w, k, known, name);
}

static void translate(struct reader *r, struct chaosmesh_workflow *w, struct pos pos)
{
	_cleanup_free_ struct step_time *known = NULL;
	struct workflow_template *entry;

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
	if (!r->n_errors && w->dynamic_timing && (w->n_steps > STEPS_MAX || w->out->steps->n))
		reader__error(
			r, entry->pos,
			w->out->steps->n
				? "a second Workflow that waits for checks or tasks; expected a run for each"
				: "the Workflow has more than 1000 steps");
	if (r->n_errors)
		return;
	known = xcalloc(w->n_steps, sizeof(*known));
	steps__times(w->steps, w->n_steps, NULL, 0, known);
	emit(w, 0, known, NULL);
	if (!r->n_errors && !w->has_action)
		reader__error(r, entry->pos, "the Workflow has no fault step");
	steps__times(w->steps, w->n_steps, NULL, STEP_TIME_UNKNOWN, known);
	if (w->out->end_ns < known[0].end_ns)
		w->out->end_ns = known[0].end_ns;
}

void chaosmesh__translate_workflow(struct reader *r, const struct yaml_node *spec,
				   const struct chaosmesh_fault *meta, struct chaosmesh_output *out)
{
	struct chaosmesh_workflow w = {.out = out,
				       .meta = meta,
				       .step_templates =
					       xcalloc(NODES_MAX, sizeof(*w.step_templates))};
	size_t before = reader__errors(r);
	bool ok = reader__table(r, spec, &chaosmesh_workflow_table, &w);

	/* Pods default to the Workflow's namespace. Faults are named after their templates. */
	for (size_t i = 0; i < w.n; i++) {
		w.v[i].chaos.ns = meta->ns ? xstrdup(meta->ns) : NULL;
		w.v[i].chaos.name = w.v[i].name ? xstrdup(w.v[i].name) : NULL;
	}
	if (ok && reader__errors(r) == before)
		translate(r, &w, yaml__get(spec, "entry")->pos);
	for (size_t i = 0; i < w.n; i++) {
		chaosmesh_fault__reset(&w.v[i].chaos);
		chaosmesh_check__reset(&w.v[i].check);
		for (size_t k = 0; k < w.v[i].n_branches; k++) {
			free(w.v[i].branches[k].target);
			free(w.v[i].branches[k].when);
		}
		free(w.v[i].branches);
		free(w.v[i].name);
	}
	free(w.v);
	free(w.steps);
	free(w.step_templates);
	free(w.entry);
}
