/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * chart.h: the building blocks of the charts in report.html: a binned time axis, points, and groups
 * of rows. The number of elements is bounded by the resolution of a screen, not by the length of
 * the run or the number of operations.
 */
#ifndef CHAOS_REPORT_CHART_H
#define CHAOS_REPORT_CHART_H

#include "record/reader/history.h"

enum {
	CHART_BINS = 600,	 /* bins in the planned duration: 3 px each in a wide plot */
	CHART_BINS_MAX = 1200,	 /* bins in the whole record, if it is longer */
	CHART_POINTS_MAX = 2000, /* points, spans or windows in one lane */
	CHART_NOTES_MAX = 200,
	CHART_ERRORS_MAX = 8, /* different errors listed for the clients of a node */
	CHART_ROWS_MAX = 12,  /* services, queues or reasons in a group */
};
#define CHART_BIN_MIN_NS 10000000LL

/* The time axis and its bins. */
struct chart_axis {
	int64_t from_ns, to_ns; /* from < to */
	int64_t bin_ns;
	size_t n_bins; /* they cover [from, to] */
};

/*
 * Return the bin of @t_ns. Times outside the axis count in the first or last bin, so that the bins
 * always add up to the total.
 */
static inline size_t chart_axis__bin(const struct chart_axis *a, int64_t t_ns)
{
	int64_t i = t_ns < a->from_ns ? 0 : (t_ns - a->from_ns) / a->bin_ns;

	return i >= (int64_t)a->n_bins ? a->n_bins - 1 : (size_t)i;
}

/* Points of a lane that are closer together than this are drawn as one. */
static inline int64_t chart_axis__resolution(const struct chart_axis *a)
{
	return (a->to_ns - a->from_ns) / CHART_POINTS_MAX + 1;
}

/*
 * The axis covers the planned duration: more if the final reads took longer, less if the run was
 * stopped.
 */
void chart_axis__init(struct chart_axis *a, const struct history *h);
/* Round the bin width up to a multiple of the recorded one, to avoid aliasing in the chart. */
void chart_axis__align(struct chart_axis *a, int64_t unit_ns);

/* Points of a lane, sorted. Points that are close together become one point with a count. */
struct chart_points {
	json_t *out;
	int64_t resolution_ns, t_ns, n;
};

static inline struct chart_points chart_points__init(const struct chart_axis *a)
{
	return (struct chart_points){.out = json_array(),
				     .resolution_ns = chart_axis__resolution(a)};
}
void chart_points__add(struct chart_points *p, int64_t t_ns, int64_t n);
json_t *chart_points__finish(struct chart_points *p); /* [[us, count]], new reference */

/* Return a time in microseconds, or null for HISTORY_NONE. */
json_t *chart__us(int64_t ns);

/*
 * ---- self-describing groups ----
 *
 * A group has its own title and chart types, so the page can draw it without knowing it.
 *   group {id, title, description, rows [row]}
 *   row {label, sub, kind "bars" | "log" | "gauge", bin_us, limit (of a gauge, or null),
 *        series [{name, style, direction "up" | "down", values [integer or null], total}],
 *        points [{name, style, at [[us, count]]}]}
 * "bars" are counts per bin, drawn as rates; series are stacked above or below the zero line. "log"
 * is microseconds on a logarithmic scale, null without a measurement. "gauge" is the maximum of each
 * bin; its points mark when the limit was reached, and without points, a value above the limit is
 * an error. A style is a key of STYLES in html/draw.js.
 */

int64_t *chart_values__new(const struct chart_axis *a); /* a zero for each bin */
json_t *chart_values__json(int64_t *v, const struct chart_axis *a,
			   int64_t *ret_total); /* frees @v */
json_t *chart_group__new(const char *id, const char *title, const char *description);
json_t *chart_row__new(const struct chart_axis *a, const char *kind, const char *label,
		       const char *sub);
/* Add a series to @row, and free @v. Returns its total, which is shown only for counts. */
int64_t chart_row__add_series(json_t *row, const struct chart_axis *a, const char *name,
			      const char *style, const char *direction, int64_t *v);
/* Takes ownership of @row, which is discarded unless @keep is set. */
void chart_group__add_row(json_t *group, json_t *row, bool keep);
/* Takes ownership of @group, which is discarded if it has no rows. */
void chart_groups__add(json_t *out, json_t *group);

#endif
