// SPDX-License-Identifier: GPL-2.0-only
/*
 * logs.c: the logs on the timeline of report.html.
 *
 *   logs {bin_us, sources [{node, source, values [lines in each bin], total, new, errors, omitted}],
 *         lines [[us, index of the source, flags, text]], total}
 *
 * The counts include the lines that the collector omitted; `new` and `errors` count recorded lines.
 * The page has a fixed budget for the text, so `lines` may be a sample, in which new lines and errors
 * come first.
 */
#include "report/logs.h"
#include "judge/analysis/format.h"
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/str/log_line.h"

#include <string.h>

enum { SOURCES_MAX = 48, TEXT_BUDGET = 700 << 10 };

/* The flags of a line; html/logs.js has the same. */
enum {
	LINE_NEW = 1, /* no line before the first fault has its template */
	LINE_ERROR = 2,
	LINE_FIRST = 4, /* marked, and the first of its template in its log */
};

/* The order in which lines get the budget. */
enum line_rank { RANK_FIRST, RANK_MARKED, RANK_PLAIN, RANKS };

struct log_lane {
	const struct history_log *first;
	int64_t *values, n_new, n_errors, n_omitted;
};

struct log_marks {
	struct log_lane lanes[SOURCES_MAX];
	size_t n_lanes;
	struct line_mark {
		int8_t lane; /* -1: the line is not shown */
		uint8_t flags;
	} * lines;
	size_t bytes[RANKS];
};

static int find_lane(struct log_marks *m, const struct history_log *x, const struct chart_axis *a)
{
	size_t i = 0;

	/* The history interns its strings. */
	while (i < m->n_lanes &&
	       (m->lanes[i].first->node != x->node || m->lanes[i].first->source != x->source))
		i++;
	if (i == SOURCES_MAX)
		return -1;
	if (i == m->n_lanes)
		m->lanes[m->n_lanes++] = (struct log_lane){x, chart_values__new(a)};
	return (int)i;
}

/* An upper bound of what a line adds to the page, where some characters are written as \u003c. */
static size_t cost(const char *text)
{
	size_t n = 24;

	for (; *text; text++)
		n += strchr("<>&", *text) || (unsigned char)*text < ' ' ? 6
		     : *text & 0x80					? 3
		     : strchr("\\\"", *text)				? 2
									: 1;
	return n;
}

static enum line_rank rank_of(unsigned int flags)
{
	return flags & LINE_FIRST ? RANK_FIRST : flags ? RANK_MARKED : RANK_PLAIN;
}

/* Returns whether @key was not yet in @set. */
static bool insert(struct intern *set, const void *key, size_t size)
{
	const size_t n = set->n;

	return intern__put(set, key, size) == n;
}

static void mark_lines(const struct history *h, const struct chart_axis *a, int64_t first_fault_ns,
		       struct log_marks *m)
{
	_cleanup_(intern__reset) struct intern templates = {0}, shown = {0};
	size_t n_baseline = 0, id;

	for (size_t i = 0; i < h->n_logs; i++) {
		const struct history_log *x = &h->logs[i];
		const int lane = find_lane(m, x, a);
		uint64_t key[2] = {0, (uint64_t)lane};
		unsigned int flags;

		m->lines[i].lane = (int8_t)(x->text ? lane : -1);
		if (lane >= 0) {
			m->lanes[lane].values[chart_axis__bin(a, x->t_ns)] +=
				x->omitted + !!x->text;
			m->lanes[lane].n_omitted += x->omitted;
		}
		if (m->lines[i].lane < 0)
			continue;
		/* The lines are sorted by time, so the templates of the baseline get the first ids. */
		key[0] = log_line__template(x->text);
		id = intern__put(&templates, key, sizeof(key[0]));
		if (first_fault_ns == HISTORY_NONE || x->t_ns < first_fault_ns)
			n_baseline = templates.n;
		flags = id >= n_baseline ? LINE_NEW : 0;
		flags |= log_line__is_error(x->text) ? LINE_ERROR : 0;
		flags |= flags && insert(&shown, key, sizeof(key)) ? LINE_FIRST : 0;
		m->lines[i].flags = (uint8_t)flags;
		m->lanes[lane].n_new += !!(flags & LINE_NEW);
		m->lanes[lane].n_errors += !!(flags & LINE_ERROR);
		m->bytes[rank_of(flags)] += cost(x->text);
	}
}

/* A rank that exceeds its part of the budget is sampled evenly over the run. */
static json_t *lines_json(const struct history *h, const struct log_marks *m)
{
	double ratio[RANKS], credit[RANKS] = {0}, left = TEXT_BUDGET;
	json_t *out = json_array();

	for (int r = 0; r < RANKS; r++) {
		const double part = r == RANK_PLAIN ? left : 0.7 * left;

		ratio[r] = (double)m->bytes[r] > part ? part / (double)m->bytes[r] : 1;
		left -= ratio[r] * (double)m->bytes[r];
	}
	for (size_t i = 0; i < h->n_logs; i++) {
		const struct line_mark x = m->lines[i];
		const enum line_rank r = rank_of(x.flags);
		const double bytes = x.lane < 0 ? 0 : (double)cost(h->logs[i].text);

		credit[r] += ratio[r] * bytes;
		if (x.lane < 0 || credit[r] < bytes)
			continue;
		credit[r] -= bytes;
		json_array_append_new(out, json_pack("[o,i,i,o]", chart__us(h->logs[i].t_ns),
						     x.lane, x.flags, json_utf8(h->logs[i].text)));
	}
	return out;
}

json_t *logs__json(const struct history *h, const struct chart_axis *a, int64_t first_fault_ns)
{
	_cleanup_free_ struct line_mark *lines = xcalloc(h->n_logs + 1, sizeof(*lines));
	struct log_marks m = {.lines = lines};
	json_t *sources = json_array();
	int64_t all = 0;

	mark_lines(h, a, first_fault_ns, &m);
	for (const struct log_lane *l = m.lanes; l < m.lanes + m.n_lanes; l++) {
		int64_t total;
		json_t *values = chart_values__json(l->values, a, &total);

		json_array_append_new(sources,
				      json_pack("{s:s,s:s,s:o,s:I,s:I,s:I,s:I}", "node",
						history__node(h, l->first->node), "source",
						l->first->source, "values", values, "total",
						(json_int_t)total, "new", (json_int_t)l->n_new,
						"errors", (json_int_t)l->n_errors, "omitted",
						(json_int_t)l->n_omitted));
	}
	for (size_t i = 0; i < h->n_logs; i++)
		all += h->logs[i].omitted + !!h->logs[i].text;
	return json_pack("{s:o,s:o,s:o,s:I}", "bin_us", chart__us(a->bin_ns), "sources", sources,
			 "lines", lines_json(h, &m), "total", (json_int_t)all);
}
