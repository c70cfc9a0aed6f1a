// SPDX-License-Identifier: GPL-2.0-only
#include "explore/vary/boundary.h"

enum {
	RUNS_1D = 3,	 /* of each point next to a threshold */
	RUNS_2D = 2,	 /* the same with two variables, where other lines add evidence */
	INVALID_MAX = 3, /* a point is given up after so many runs that host load has invalidated */
	EIGHTHS = 8,
};

/*
 * The candidate with the highest priority runs next. That of a bisection is the width of its
 * interval as a fraction of the axis, which lies between PRIORITY_REPEAT and 1.
 */
#define PRIORITY_CORNER 4.0
#define PRIORITY_HALF 3.0
#define PRIORITY_QUARTER 2.0
#define PRIORITY_OUTLIER 1.5
#define PRIORITY_REPEAT (0.1 / AXIS_VALUES_MAX)
#define PRIORITY_FILL (PRIORITY_REPEAT / 10)

struct boundary_choice {
	const struct boundary_search *b;
	struct grid_point best;
	double priority; /* 0: there is no candidate */
	bool bisecting;	 /* the interval of some threshold can still shrink */
};

static bool is_2d(const struct boundary_search *b)
{
	return b->size[1] > 1;
}

struct point_tally boundary__tally(const struct boundary_search *b, struct grid_point p)
{
	struct point_tally t = {0};

	for (size_t i = 0; i < b->n; i++) {
		const struct boundary_trial *x = &b->v[i];
		const enum trial_verdict verdict = b->of_recovery ? x->recovery : x->verdict;

		if (x->point.at[0] != p.at[0] || x->point.at[1] != p.at[1])
			continue;
		t.passed += verdict == RESULT_PASS;
		t.failed += verdict == RESULT_FAIL;
		t.unknown += verdict == RESULT_UNKNOWN;
		t.invalid += verdict == RESULT_INVALID;
		t.running += verdict == RESULT_RUNNING;
	}
	if (t.passed || t.failed)
		t.verdict = !t.failed ? POINT_PASS : !t.passed ? POINT_FAIL : POINT_MIXED;
	else if (t.unknown || t.invalid >= INVALID_MAX)
		t.verdict = POINT_UNKNOWN;
	return t;
}

static bool is_clear(enum point_verdict v)
{
	return v == POINT_PASS || v == POINT_FAIL;
}

static enum point_verdict verdict_at(const struct boundary_search *b, const struct grid_line *line,
				     size_t i)
{
	return boundary__tally(b, grid_line__point(line, i)).verdict;
}

/* Return the index at @eighths / 8 of @axis. */
static size_t index_at(const struct boundary_search *b, size_t axis, size_t eighths)
{
	return ((b->size[axis] - 1) * eighths + EIGHTHS / 2) / EIGHTHS;
}

static struct grid_point point_at(const struct boundary_search *b, size_t x_eighths,
				  size_t y_eighths)
{
	return (struct grid_point){{index_at(b, 0, x_eighths), index_at(b, 1, y_eighths)}};
}

size_t boundary__lines(const struct boundary_search *b, struct grid_line ret[BOUNDARY_LINES_MAX])
{
	size_t n = 0;

	for (size_t fixed_axis = 0; fixed_axis < AXES_MAX; fixed_axis++)
		for (size_t k = 0; k <= EIGHTHS && b->size[!fixed_axis] > 1; k += 2) {
			/* An axis with fewer than five values has fewer lines. */
			if (k && index_at(b, fixed_axis, k) == index_at(b, fixed_axis, k - 2))
				continue;
			ret[n] = (struct grid_line){.axis = !fixed_axis};
			ret[n++].origin.at[fixed_axis] = index_at(b, fixed_axis, k);
		}
	return n;
}

/*
 * Among mixed points, one may be clear by chance. So move @end of a threshold in the direction @step,
 * to the first clear point beyond the last mixed one.
 */
static size_t widen(const struct boundary_search *b, const struct grid_line *line, size_t end,
		    int step)
{
	bool mixed = false;

	for (size_t i = end; i < b->size[line->axis]; i += (size_t)step) {
		const enum point_verdict v = verdict_at(b, line, i);

		if (mixed && is_clear(v))
			end = i;
		mixed = v == POINT_MIXED || (mixed && !is_clear(v));
	}
	return end;
}

size_t boundary__thresholds(const struct boundary_search *b, const struct grid_line *line,
			    struct threshold ret[AXIS_VALUES_MAX])
{
	enum point_verdict before = POINT_UNTRIED;
	size_t n = 0, last = 0;

	for (size_t i = 0; i < b->size[line->axis]; i++) {
		const enum point_verdict v = verdict_at(b, line, i);

		if (!is_clear(v))
			continue;
		if (is_clear(before) && v != before)
			ret[n++] = (struct threshold){last, i};
		before = v;
		last = i;
	}
	if (n) {
		ret[0].from = widen(b, line, ret[0].from, -1);
		ret[n - 1].to = widen(b, line, ret[n - 1].to, 1);
	}
	return n;
}

/* ---- the next trial ---- */

/* Make @p a candidate unless it has @runs runs. */
static void consider(struct boundary_choice *c, struct grid_point p, size_t runs, double priority)
{
	struct point_tally t;

	if (priority <= c->priority)
		return;
	t = boundary__tally(c->b, p);
	if (t.passed + t.failed + t.unknown + t.running >= runs || t.invalid >= INVALID_MAX)
		return;
	c->best = p;
	c->priority = priority;
}

/* True if the verdicts differ among the corners of the quadrants that touch a point. */
static bool is_near_boundary(const struct boundary_search *b, size_t x_eighths, size_t y_eighths)
{
	unsigned int seen = 0;

	for (size_t x = 0; x <= EIGHTHS; x += 4)
		for (size_t y = 0; y <= EIGHTHS; y += 4)
			if (x + 2 >= x_eighths && x <= x_eighths + 2 && y + 2 >= y_eighths &&
			    y <= y_eighths + 2)
				seen |= 1u << boundary__tally(b, point_at(b, x, y)).verdict;
	seen &= ~(1u << POINT_UNTRIED);
	return seen & (seen - 1);
}

/*
 * One variable starts with five points. Two start with three by three, and get the points between
 * them only where those disagree.
 */
static void consider_coarse(struct boundary_choice *c)
{
	for (size_t x = 0; x <= EIGHTHS; x += 2)
		for (size_t y = 0; y <= EIGHTHS; y += 2) {
			const struct grid_point p = point_at(c->b, x, y);

			if (x % 8 == 0 && y % 8 == 0)
				consider(c, p, 1, PRIORITY_CORNER);
			else if (x % 4 == 0 && y % 4 == 0)
				consider(c, p, 1, PRIORITY_HALF);
			else if (!is_2d(c->b) || is_near_boundary(c->b, x, y))
				consider(c, p, 1, PRIORITY_QUARTER);
		}
}

/*
 * Bisect between the point @from and the next one with a result in the direction @step, which is 1
 * or -1. Running trials divide that interval further. If nothing is between the two, repeat @from.
 * @weight scales the priority of a bisection.
 */
static void consider_side(struct boundary_choice *c, const struct grid_line *line, size_t from,
			  int step, double weight)
{
	const size_t size = c->b->size[line->axis];
	size_t last = from, width = 0;

	for (size_t i = from + (size_t)step; i < size; i += (size_t)step) {
		const struct point_tally t = boundary__tally(c->b, grid_line__point(line, i));
		const size_t gap = step > 0 ? i - last : last - i;

		if (t.verdict == POINT_UNTRIED && !t.running)
			continue;
		if (gap > 1)
			consider(c, grid_line__point(line, (i + last) / 2), 1,
				 weight * (double)gap / (double)size);
		last = i;
		width += gap;
		if (t.verdict != POINT_UNTRIED)
			break;
	}
	c->bisecting |= width > 1;
	if (width == 1 && verdict_at(c->b, line, last) != POINT_UNTRIED)
		consider(c, grid_line__point(line, from), is_2d(c->b) ? RUNS_2D : RUNS_1D,
			 PRIORITY_REPEAT * weight);
}

/*
 * If the results at an end of @line are mixed or unknown, find where the clear ones stop. That says
 * less than a threshold, so it has a lower priority.
 */
static void consider_end(struct boundary_choice *c, const struct grid_line *line, int step)
{
	const size_t size = c->b->size[line->axis];
	bool unclear = false;

	for (size_t i = step > 0 ? 0 : size - 1; i < size; i += (size_t)step) {
		const enum point_verdict v = verdict_at(c->b, line, i);

		if (is_clear(v) && unclear)
			consider_side(c, line, i, -step, 0.5);
		if (is_clear(v))
			return;
		unclear |= v != POINT_UNTRIED;
	}
}

static void consider_line(struct boundary_choice *c, const struct grid_line *line)
{
	struct threshold thresholds[AXIS_VALUES_MAX];
	const size_t n = boundary__thresholds(c->b, line, thresholds);

	for (size_t i = 0; i < n; i++) {
		/* A point that differs from both neighbours may be noise, so repeat it first. */
		if (i && thresholds[i].from == thresholds[i - 1].to)
			consider(c, grid_line__point(line, thresholds[i].from), 2,
				 PRIORITY_OUTLIER);
		consider_side(c, line, thresholds[i].from, 1, 1);
		consider_side(c, line, thresholds[i].to, -1, 1);
	}
}

/* True if all five points with which one variable starts have a result. */
static bool has_coarse_results(const struct boundary_search *b)
{
	for (size_t x = 0; x <= EIGHTHS; x += 2)
		if (boundary__tally(b, point_at(b, x, 0)).verdict == POINT_UNTRIED)
			return false;
	return true;
}

bool boundary__next(const struct boundary_search *b, struct grid_point *ret)
{
	const struct boundary_search recovery = {{b->size[0], b->size[1]}, b->v, b->n, true};
	struct grid_line lines[BOUNDARY_LINES_MAX];
	const size_t n = boundary__lines(b, lines);
	struct boundary_choice c = {.b = b};

	consider_coarse(&c);
	for (size_t i = 0; i < n; i++) {
		consider_line(&c, &lines[i]);
		consider_end(&c, &lines[i], 1);
		consider_end(&c, &lines[i], -1);
	}
	c.b = &recovery;
	consider_coarse(&c);
	for (size_t i = 0; i < n; i++)
		consider_line(&c, &lines[i]);
	/* Finally, one variable gets nine points at equal distances. */
	for (size_t x = 1; x < EIGHTHS && !is_2d(b) && !c.bisecting && has_coarse_results(b);
	     x += 2)
		consider(&c, point_at(b, x, 0), 1, PRIORITY_FILL);
	if (c.priority == 0)
		return false;
	*ret = c.best;
	return true;
}
