// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_steps.c: reads `steps`, which a Workflow of Chaos Mesh becomes if its times are not known.
 */
#include "spec/experiment/condition.h"
#include "spec/experiment/parse.h"
#include "lib/clock.h"

#include <string.h>

#define TIME_MAX (30LL * 24 * 3600 * NS_PER_S)
#define DEPTH_MAX 64

struct row {
	struct experiment_step step;
	char *in;
};

const char *const step_kinds[] = {"serial", "parallel", "wait", "check", "task", NULL};

static const struct option_def step_options[] = {
	FIELD("name", STRING, row, step.name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .example = "ready", .help = "Its name."),
	FIELD("run", ENUM, row, step.kind, .required = true, .words = step_kinds, .unit = "step",
	      .help = "`serial` and `parallel` run their parts. `wait` lasts for its time, and `check` until the probe with its name has passed or failed. `task` is only in a Workflow."),
	FIELD("in", STRING, row, in, .example = "all",
	      .help = "The step that it is a part of. All but the first step are parts."),
	FIELD("for", DURATION, row, step.for_ns, .hi = TIME_MAX,
	      .help = "How long it lasts at most."),
	FIELD("must_pass", BOOL, row, step.must_pass, .def = "false",
	      .help = "Of a check: nothing follows it if it has failed."),
	FIELD("when", STRING, row, step.when, .example = "exitCode == 0",
	      .help = "Of a part of a task: it runs only with this result."),
	FIELD("template", STRING, row, step.template, .example = "verify",
	      .help = "Of a task: its template in the Workflow."),
};
const struct option_table step_table = KEYS(
	"a step", "Steps whose times depend on what happens. Faults begin `after: {step: NAME}`.",
	step_options);

void parse_check_condition(struct reader *r, struct pos pos, const char *text)
{
	const struct task_result none = {0, ""};
	struct error err = {0};
	bool ignored;

	if (condition__eval(text, &none, &ignored, &err))
		reader__error(r, pos, "`%.64s`: %s", text, err.msg);
}

/*
 * Put step @index into the step called @in, which must be one of the last step's chain: @open has
 * the indices of this chain, and @depth is its length.
 */
static bool enter(struct reader *r, size_t index, const char *in, size_t *open, size_t *depth)
{
	struct experiment_step *v = r->e->steps;
	size_t d = *depth;

	while (d && (!in || strcmp(v[open[d - 1]].name, in) != 0 ||
		     v[open[d - 1]].kind == STEP_WAIT || v[open[d - 1]].kind == STEP_CHECK))
		d--;
	if ((index && !d) || (!index && in) || d == DEPTH_MAX) {
		reader__error(
			r, v[index].pos,
			"`%s` is in no step; expected `in` with the name of a serial, parallel or task step, whose parts follow it",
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
		struct row row = {.step = {.size = 1, .pos = item->pos}};
		struct experiment_step *s = ARRAY_ADD(e->steps, e->n_steps);

		ok = reader__table(r, item, &step_table, &row) && row.step.name;
		*s = row.step;
		if (ok && steps__find(e->steps, i, s->name) < i)
			reader__error(r, item->pos, "a second step `%s`", s->name);
		ok = ok && enter(r, i, row.in, open, &depth);
		free(row.in);
		if (s->when)
			parse_check_condition(r, yaml__get(item, "when")->pos, s->when);
		if (s->kind == STEP_TASK && (r->ctx->place == EXPERIMENT_LOCAL || !s->template))
			reader__error(
				r, item->pos,
				"`%s` is a container that a cluster starts; expected a Workflow there",
				s->name);
	}
	if (!ok) {
		steps__free(e->steps, e->n_steps);
		e->steps = NULL;
		e->n_steps = 0;
	}
}
