// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/steps.h"

#include "lib/clock.h"

#include <stdlib.h>
#include <string.h>

const char *const step_kinds[] = {"serial", "parallel", "wait", "check", "task", NULL};

struct step_timing {
	const struct experiment_step *v;
	const json_t *results;
	int64_t now;
	struct step_time *ret;
};

static int64_t earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static const json_t *result_of(const struct step_timing *x, size_t i)
{
	return json_object_get(x->results, x->v[i].name);
}

/* The time at which the check or container of step @i ends, at most @limit. */
static int64_t result_at(const struct step_timing *x, size_t i, int64_t start, int64_t limit)
{
	const json_t *result = result_of(x, i), *at = json_object_get(result, "atMs");
	int64_t ms = later(0, earlier(json_integer_value(at), INT64_MAX / NS_PER_MS));

	if (x->v[i].must_pass && !json_is_true(json_object_get(result, "passed")))
		return x->now == STEP_TIME_UNKNOWN ? limit : STEP_TIME_UNKNOWN;
	if (json_is_integer(at))
		return earlier(later(start, ms * NS_PER_MS), limit);
	return limit <= x->now ? limit : STEP_TIME_UNKNOWN;
}

/* True if the child @child of @task runs. */
static bool is_branch_taken(const struct step_timing *x, size_t task, size_t child)
{
	const json_t *next = json_object_get(result_of(x, task), "next"), *name;
	size_t i;

	json_array_foreach(next, i, name)
		if (json_is_string(name) && !strcmp(json_string_value(name), x->v[child].name))
			return true;
	return x->now == STEP_TIME_UNKNOWN;
}

static void skip_step(const struct step_timing *x, size_t i, int64_t at)
{
	for (size_t k = i; k < i + x->v[i].size; k++)
		x->ret[k] = (struct step_time){at, at, at, true};
}

/* True if a check below step @i has begun and must pass, but has not. */
static bool is_gated(const struct step_timing *x, size_t i)
{
	for (size_t k = i + 1; k < i + x->v[i].size; k++)
		if (x->v[k].must_pass && x->ret[k].start_ns != STEP_TIME_UNKNOWN &&
		    x->ret[k].end_ns == STEP_TIME_UNKNOWN)
			return true;
	return false;
}

/* Sets the times of step @i and its descendants. Returns its end. */
static int64_t time_step(const struct step_timing *x, size_t i, int64_t start, int64_t limit)
{
	const struct experiment_step *s = &x->v[i];
	int64_t end = start;

	if (start != STEP_TIME_UNKNOWN && s->for_ns)
		limit = earlier(limit, start + s->for_ns);
	if (start == STEP_TIME_UNKNOWN)
		end = STEP_TIME_UNKNOWN;
	else if (s->kind == STEP_WAIT)
		end = limit;
	else if (s->kind == STEP_CHECK)
		end = result_at(x, i, start, limit);
	else if (s->kind == STEP_TASK)
		end = result_at(x, i, start, earlier(limit, start + step__task_timeout(s)));
	x->ret[i] = (struct step_time){start, end, limit, false};
	start = end;
	for (size_t k = i + 1; k < i + s->size; k += x->v[k].size) {
		if (s->kind == STEP_TASK && start != STEP_TIME_UNKNOWN && !is_branch_taken(x, i, k))
			skip_step(x, k, start);
		else if (s->kind == STEP_SERIAL)
			end = time_step(x, k, end, limit);
		else
			end = later(end, time_step(x, k, start, limit));
	}
	/* The step has timed out, even if its children are still waiting, but none may follow a gate. */
	if (end != STEP_TIME_UNKNOWN || (s->size > 1 && limit <= x->now && !(i && is_gated(x, i))))
		end = earlier(end, limit);
	return x->ret[i].end_ns = end;
}

void steps__times(const struct experiment_step *v, size_t n, const json_t *results, int64_t now,
		  struct step_time *ret)
{
	const struct step_timing x = {v, results, now, ret};

	if (n)
		time_step(&x, 0, 0, STEP_NO_DEADLINE);
}

size_t steps__find(const struct experiment_step *v, size_t n, const char *name)
{
	size_t i = 0;

	while (i < n && strcmp(v[i].name, name) != 0)
		i++;
	return i;
}

void steps__free(struct experiment_step *v, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		free(v[i].name);
		free(v[i].when);
		free(v[i].template);
	}
	free(v);
}
