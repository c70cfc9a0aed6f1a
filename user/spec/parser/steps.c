// SPDX-License-Identifier: GPL-2.0-only
/*
 * steps.c: parses `steps`. A Chaos Mesh Workflow is translated to steps if its timing is not known
 * in advance.
 */
#include "spec/experiment/experiment.h"
#include "spec/experiment/steps.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/clock.h"

#include <stdlib.h>
#include <string.h>

#define TIME_MAX (30LL * 24 * 3600 * NS_PER_S)
#define DEPTH_MAX 64

struct step_entry {
	struct experiment_step step;
	char *in;
};

static const struct option_def step_options[] = {
	FIELD("name", STRING, step_entry, step.name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .example = "ready", .help = "Name of the step."),
	FIELD("run", ENUM, step_entry, step.kind, .required = true, .choices = step_kinds,
	      .unit = "step",
	      .help = "Type of the step. `serial` and `parallel` run their children. `wait` lasts for its duration, and `check` until the probe of the same name passes or fails. `task` is only available in a Workflow."),
	FIELD("in", STRING, step_entry, in, .example = "all",
	      .help = "Parent step. Required for all steps but the first."),
	FIELD("for", DURATION, step_entry, step.for_ns, .hi = TIME_MAX,
	      .help = "Maximum duration."),
	FIELD("must_pass", BOOL, step_entry, step.must_pass, .def = "false",
	      .help = "For a check: no further step runs if it fails."),
	FIELD("when", STRING, step_entry, step.when, .example = "exitCode == 0",
	      .help = "For a child of a task: the condition on the task's result under which it runs."),
	FIELD("template", STRING, step_entry, step.template, .example = "verify",
	      .help = "For a task: its template in the Workflow."),
};

/* clang-format off */
static const struct cel_rule step_policy[] = {
	{"self.run != 'task'", "a task runs only in a Workflow"},
	{"self == variables.steps[0] ? !('in' in self) : 'in' in self && variables.steps.exists(p, p != self && p.name == self['in'] && p.run in ['serial', 'parallel'])",
	 "each step but the first needs `in`, with the name of a serial or parallel step"},
	CONDITION_RULE("when"),
	{0},
};
/* clang-format on */

const struct option_table step_table = KEYS(
	"a step",
	"Steps whose timing depends on results. A fault is attached to one with `after: {step: NAME}`.",
	step_options, .policy = step_policy);

/*
 * Makes step @index a child of the step named @in, which must be the previous step or one of its
 * ancestors. @open holds the indices of that path, and @depth its length.
 */
static bool attach_step(struct reader *r, size_t index, const char *in, size_t *open, size_t *depth)
{
	struct experiment_step *v = r->e->steps;
	size_t d = *depth;

	while (d && (!in || strcmp(v[open[d - 1]].name, in) != 0 ||
		     v[open[d - 1]].kind == STEP_WAIT || v[open[d - 1]].kind == STEP_CHECK))
		d--;
	if ((index && !d) || (!index && in) || d == DEPTH_MAX) {
		reader__error(
			r, v[index].pos,
			"`%s` has no parent; expected `in` with the name of an enclosing serial, parallel or task step",
			v[index].name);
		return false;
	}
	for (size_t i = 0; i < d; i++)
		v[open[i]].size++;
	open[d] = index;
	*depth = d + 1;
	return true;
}

void parse_steps(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;
	size_t open[DEPTH_MAX + 1], depth = 0, count = reader__list(r, n, "a list of steps");
	bool ok = count <= STEPS_MAX;

	if (!ok)
		reader__error(r, n->pos, "%zu steps; expected at most %d", count, STEPS_MAX);
	for (size_t i = 0; i < count && ok; i++) {
		const struct yaml_node *item = reader__item(n, i);
		struct step_entry row = {.step = {.size = 1, .pos = item->pos}};
		struct experiment_step *s = ARRAY_ADD(e->steps, e->n_steps);

		ok = reader__table(r, item, &step_table, &row) && row.step.name;
		*s = row.step;
		if (ok && steps__find(e->steps, i, s->name) < i)
			reader__error(r, item->pos, "a second step `%s`", s->name);
		ok = ok && attach_step(r, i, row.in, open, &depth);
		free(row.in);
		if (s->when)
			parse_check_condition(r, yaml__get(item, "when")->pos, s->when);
		if (s->kind == STEP_TASK && (r->ctx->scope == EXPERIMENT_LOCAL || !s->template))
			reader__error(r, item->pos,
				      "`%s` is a task, which requires a Workflow in a cluster",
				      s->name);
	}
	if (!ok) {
		steps__free(e->steps, e->n_steps);
		e->steps = NULL;
		e->n_steps = 0;
	}
}
