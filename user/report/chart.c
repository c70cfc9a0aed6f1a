// SPDX-License-Identifier: GPL-2.0-only
#include "report/chart.h"

#include "judge/analysis/format.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

json_t *chart__us(int64_t ns)
{
	return ns == HISTORY_NONE ? json_null() : json_integer(ns / NS_PER_US);
}

/* With bins that divide a second, or last whole seconds, a steady rate is drawn as a flat line. */
static int64_t round_up_bin(int64_t ns)
{
	int64_t ms = (ns + NS_PER_MS - 1) / NS_PER_MS;

	while (ms < 1000 && 1000 % ms)
		ms++;
	return ms < 1000 ? ms * NS_PER_MS : (ms + 999) / 1000 * NS_PER_S;
}

void chart_axis__init(struct chart_axis *a, const struct history *h)
{
	int64_t bin = h->duration_ns / CHART_BINS;

	a->from_ns = 0;
	a->to_ns = h->last_ns > 0 ? h->last_ns : h->duration_ns;
	if (a->to_ns < NS_PER_MS)
		a->to_ns = NS_PER_MS;
	if (a->to_ns < h->duration_ns)
		bin = a->to_ns / CHART_BINS;
	if (bin < a->to_ns / CHART_BINS_MAX + 1)
		bin = a->to_ns / CHART_BINS_MAX + 1;
	if (bin < CHART_BIN_MIN_NS)
		bin = CHART_BIN_MIN_NS;
	bin = round_up_bin(bin);
	a->bin_ns = bin;
	a->n_bins = (size_t)((a->to_ns + bin - 1) / bin);
}

void chart_axis__align(struct chart_axis *a, int64_t unit_ns)
{
	int64_t n = (a->bin_ns + unit_ns - 1) / unit_ns;

	a->bin_ns = n * unit_ns;
	a->n_bins = (size_t)((a->to_ns - a->from_ns + a->bin_ns - 1) / a->bin_ns);
}

static void points__flush(struct chart_points *p)
{
	if (p->n)
		json_array_append_new(p->out,
				      json_pack("[o, I]", chart__us(p->t_ns), (json_int_t)p->n));
	p->n = 0;
}

void chart_points__add(struct chart_points *p, int64_t t_ns, int64_t n)
{
	if (p->n && t_ns / p->resolution_ns == p->t_ns / p->resolution_ns) {
		p->n += n;
		return;
	}
	points__flush(p);
	p->t_ns = t_ns;
	p->n = n;
}

json_t *chart_points__finish(struct chart_points *p)
{
	points__flush(p);
	return p->out;
}

int64_t *chart_values__new(const struct chart_axis *a)
{
	return xcalloc(a->n_bins, sizeof(int64_t));
}

json_t *chart_values__json(int64_t *v, const struct chart_axis *a, int64_t *ret_total)
{
	json_t *out = json_array();

	*ret_total = 0;
	for (size_t i = 0; i < a->n_bins; i++) {
		json_array_append_new(out, json_count(v[i]));
		*ret_total += v[i] == HISTORY_NONE ? 0 : v[i];
	}
	free(v);
	return out;
}

json_t *chart_group__new(const char *id, const char *title, const char *description)
{
	return json_pack("{s:s, s:s, s:s, s:[]}", "id", id, "title", title, "description",
			 description, "rows");
}

json_t *chart_row__new(const struct chart_axis *a, const char *kind, const char *label,
		       const char *sub)
{
	return json_pack("{s:s, s:s?, s:s, s:o, s:n, s:[], s:[]}", "label", label, "sub", sub,
			 "kind", kind, "bin_us", chart__us(a->bin_ns), "limit", "series", "points");
}

int64_t chart_row__add_series(json_t *row, const struct chart_axis *a, const char *name,
			      const char *style, const char *direction, int64_t *v)
{
	int64_t total;
	json_t *values = chart_values__json(v, a, &total);
	bool counted = !strcmp(json_string_value(json_object_get(row, "kind")), "bars");

	json_array_append_new(json_object_get(row, "series"),
			      json_pack("{s:s, s:s, s:s, s:o, s:o}", "name", name, "style", style,
					"direction", direction, "values", values, "total",
					counted ? json_integer(total) : json_null()));
	return total;
}

void chart_group__add_row(json_t *group, json_t *row, bool keep)
{
	if (keep)
		json_array_append(json_object_get(group, "rows"), row);
	json_decref(row);
}

void chart_groups__add(json_t *out, json_t *group)
{
	if (json_array_size(json_object_get(group, "rows")))
		json_array_append(out, group);
	json_decref(group);
}
