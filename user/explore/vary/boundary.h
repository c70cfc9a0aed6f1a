/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * boundary.h: finds the pass/fail boundary on a grid of one or two variables, and selects the next
 * trial from the earlier ones. Pure: equal arguments give equal results.
 *
 * The first trials cover the grid coarsely. Along each line of that coarse grid, the interval between
 * a point that passes and one that fails is then bisected, and the two points that remain are
 * repeated. Nothing is assumed about the system: a line may have several thresholds, in either
 * direction, and the runs of one point may disagree.
 *
 * A system that fails may still recover. If some trial never does, that boundary is searched too.
 */
#ifndef CHAOS_EXPLORE_BOUNDARY_H
#define CHAOS_EXPLORE_BOUNDARY_H

#include "explore/search/result.h"
#include "explore/vary/axis.h"

#include <stddef.h>

struct boundary_trial {
	struct grid_point point;
	enum trial_verdict verdict;
	enum trial_verdict
		recovery; /* RESULT_PASS if the system recovered, RESULT_FAIL if it never did */
};

struct boundary_search {
	size_t size[AXES_MAX];	  /* number of values; with one variable, the second is 1 */
	struct boundary_trial *v; /* including the running ones */
	size_t n;
	bool of_recovery; /* the functions below take the `recovery` of a trial as its verdict */
};

enum point_verdict {
	POINT_UNTRIED,
	POINT_PASS,    /* all conclusive runs passed */
	POINT_FAIL,    /* all of them failed */
	POINT_MIXED,   /* they disagree */
	POINT_UNKNOWN, /* no run was conclusive */
};

struct point_tally {
	size_t passed, failed, unknown, invalid, running;
	enum point_verdict verdict;
};

struct point_tally boundary__tally(const struct boundary_search *b, struct grid_point p);

/* The points that differ from @origin only on @axis. Its own index on that axis is 0. */
struct grid_line {
	size_t axis;
	struct grid_point origin;
};

static inline struct grid_point grid_line__point(const struct grid_line *line, size_t i)
{
	struct grid_point p = line->origin;

	p.at[line->axis] = i;
	return p;
}

/* Write the lines along which the boundary is searched, and return their number. */
enum { BOUNDARY_LINES_MAX = 10 };
size_t boundary__lines(const struct boundary_search *b, struct grid_line ret[BOUNDARY_LINES_MAX]);

/*
 * Two indexes on a line, @from < @to, of which one passes and the other fails. The points between
 * them are untried, mixed or unknown, or lie among mixed ones, so the interval is the uncertainty of
 * the threshold.
 */
struct threshold {
	size_t from, to;
};

/* Write the thresholds of @line in ascending order, and return their number. */
size_t boundary__thresholds(const struct boundary_search *b, const struct grid_line *line,
			    struct threshold ret[AXIS_VALUES_MAX]);

/* Select the next trial. Returns false if none is useful until a running one has ended, if any. */
bool boundary__next(const struct boundary_search *b, struct grid_point *ret);

#endif
