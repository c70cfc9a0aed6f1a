/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lanes_internal.h: shared by lanes*.c. The number of drawn elements is limited by the resolution
 * of a screen, not by the length of the run or the number of operations.
 */
#ifndef CHAOS_ANALYSIS_LANES_INTERNAL_H
#define CHAOS_ANALYSIS_LANES_INTERNAL_H

#include "judge/analysis/analysis.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/text.h"

enum {
	LANES_BINS = 600,	 /* bins in the planned duration: 3 px each in a wide plot */
	LANES_BINS_MAX = 1200,	 /* bins in the whole record, if it is longer */
	LANES_POINTS_MAX = 2000, /* points, spans or windows in one lane */
	LANES_NOTES_MAX = 200,
	LANES_ERRORS_MAX = 8, /* different errors listed for the clients of a node */
	LANES_ROWS_MAX = 12,  /* services, queues or reasons in a group */
};
#define LANES_BIN_MIN_NS 10000000LL

/* The time axis and its bins. */
struct lanes_axis {
	int64_t from_ns, to_ns; /* from < to */
	int64_t bin_ns;
	size_t n_bins; /* they cover [from, to] */
};

/*
 * The bin of instant @t_ns. Instants outside the axis count in the first or last bin, so that the
 * bins always add up to the total.
 */
static inline size_t axis__bin(const struct lanes_axis *a, int64_t t_ns)
{
	int64_t i = t_ns < a->from_ns ? 0 : (t_ns - a->from_ns) / a->bin_ns;

	return i >= (int64_t)a->n_bins ? a->n_bins - 1 : (size_t)i;
}

/* Points of a lane that are closer together than this are drawn as one. */
static inline int64_t axis__quantum(const struct lanes_axis *a)
{
	return (a->to_ns - a->from_ns) / LANES_POINTS_MAX + 1;
}

/* Make the bins a multiple of the recorded ones: else the chart would show false patterns. */
void axis__align(struct lanes_axis *a, int64_t unit_ns);

/* Points of a lane, sorted. Points that are close together become one point with a count. */
struct lanes_points {
	json_t *out;
	int64_t quantum_ns, t_ns, n;
};

static inline struct lanes_points lanes_points__init(const struct lanes_axis *a)
{
	return (struct lanes_points){.out = json_array(), .quantum_ns = axis__quantum(a)};
}
void lanes_points__add(struct lanes_points *p, int64_t t_ns, int64_t n);
json_t *lanes_points__take(struct lanes_points *p); /* [[us, count]], new reference */

/* A time in microseconds; null for HISTORY_NONE. */
json_t *lanes__us(int64_t ns);

/* [{resource, system, nodes, overlaps}] */
json_t *lanes__roles(const struct analysis *an, const struct lanes_axis *a);
/* lanes_bins.c: series with the bins of @a */
json_t *lanes__ops(const struct analysis *an, const struct lanes_axis *a);
json_t *lanes__latency(const struct history *h, const struct lanes_axis *a);
json_t *lanes__traffic(const struct history *h, const struct lanes_axis *a);
/* Parts of a group, see lanes_groups.c. */
int64_t *values__new(const struct lanes_axis *a); /* a zero for each bin */
json_t *values__json(int64_t *v, const struct lanes_axis *a, int64_t *ret_total); /* frees @v */
json_t *group__new(const char *id, const char *title, const char *what);
json_t *row__new(const struct lanes_axis *a, const char *kind, const char *label, const char *sub);
/* Add a series to @row; frees @v. Returns its total, which is shown only for counts. */
int64_t row__add(json_t *row, const struct lanes_axis *a, const char *name, const char *look,
		 const char *place, int64_t *v);
/* They take @row and @group, and free a row that is not @wanted, or a group without rows. */
void group__row(json_t *group, json_t *row, bool wanted);
void groups__add(json_t *out, json_t *group);
/* lanes_roles.c: adds its own group to @out */
void lanes__vrrp(const struct history *h, const struct lanes_axis *a, json_t *out);
/* lanes_groups.c, lanes_phase.c */
json_t *lanes__groups(const struct history *h, const struct lanes_axis *a);
json_t *lanes__phase(const struct analysis *an, const json_t *summary);

#endif
