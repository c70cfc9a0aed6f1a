// SPDX-License-Identifier: GPL-2.0-only
/* summary.c: builds summary.json by walking the table of metrics. */
#include "judge/verdict/summary.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/leadership/vrrp.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/servers.h"
#include "judge/analysis/traffic.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <math.h>
#include <string.h>

/* ---- one value ---- */

static const void *field_at(const struct metric_at *at, struct metric_field f)
{
	return (const char *)at->element + f.offset;
}

static struct metric_value unless_negative(double x)
{
	return (struct metric_value){isfinite(x) && x >= 0 ? VALUE_EXACT : VALUE_UNKNOWN, x};
}

static struct metric_value read_field(const struct metric *m, const struct metric_at *at,
				      struct metric_field field)
{
	const void *p = field_at(at, field);

	switch (field.type) {
	case MEMBER_INT64:
		return metric_value__of(*(const int64_t *)p, m->unit);
	case MEMBER_SIZE:
		return unless_negative((double)*(const size_t *)p);
	case MEMBER_INT:
		return unless_negative(*(const int *)p);
	case MEMBER_DOUBLE:
		return unless_negative(*(const double *)p);
	case MEMBER_BOOL:
		return unless_negative(*(const bool *)p);
	case MEMBER_STRING:
		return (struct metric_value){*(const char *const *)p ? VALUE_EXACT : VALUE_UNKNOWN,
					     .string = *(const char *const *)p};
	case MEMBER_TIME:
		return metric_value__of_time(*(const struct bounded_time *)p);
	case MEMBER_NONE:
		break;
	}
	return (struct metric_value){VALUE_UNKNOWN};
}

static bool is_set(const struct metric_at *at, struct metric_field flag)
{
	return flag.type == MEMBER_BOOL && *(const bool *)field_at(at, flag);
}

static bool is_computed(const struct metric *m)
{
	return m->get || m->field.type;
}

/* @listed is what the analyzer wrote for a metric that the table does not compute. */
static struct metric_value measure(const struct metric *m, const struct metric_at *at,
				   const json_t *listed)
{
	struct metric_value v = m->get		? m->get(at)
				: m->field.type ? read_field(m, at, m->field)
						: metric_value__from_json(listed, m->unit);

	if (v.kind == VALUE_EXACT && is_set(at, m->at_least))
		v.kind = VALUE_AT_LEAST;
	else if (v.kind == VALUE_EXACT && is_set(at, m->at_most))
		v = (struct metric_value){VALUE_AT_MOST, v.number};
	return v;
}

struct metric_value summary__value(const struct analysis *a, const struct metric *m)
{
	const struct metric_at at = {.a = a, .element = a, .quantile = m->quantile};

	return evidence__missing(m->needs, METRIC_NEEDS_MAX, &at)
		       ? (struct metric_value){VALUE_UNKNOWN}
		       : measure(m, &at, NULL);
}

/* ---- walking the table ---- */

struct summary_row {
	const struct metric *m;
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n;
};

struct summary_builder {
	struct summary_row *rows;
	size_t n_rows;
	json_t *bounds, *ranges, *unknown, *defaults; /* members of the summary, or NULL */
	struct text path;			      /* the full path of the current value */
};

static void cleanup_builder(struct summary_builder *b)
{
	free(b->rows);
	cleanup_text(&b->path);
}

static void add_default(struct summary_builder *b, const struct metric *m,
			const struct metric_at *at)
{
	_cleanup_free_ char *missing = NULL;
	bool cannot_fail = false;
	json_t *o;

	for (size_t i = 0; i < METRIC_NEEDS_MAX && m->default_needs[i]; i++) {
		const struct evidence *e = m->default_needs[i];

		if (e->holds(at))
			continue;
		if (e->optional)
			return;
		missing = missing ?: evidence__reason(e, at);
		cannot_fail |= e->to_fail;
	}
	o = default__json(m, b->path.v);
	json_object_set_new(o, "missing", json_utf8(missing));
	json_object_set_new(o, "cannot_fail", json_boolean(cannot_fail));
	json_array_append_new(b->defaults, o);
}

/* Says why there is no value at the current path. @lacks is the missing evidence, or NULL. */
static void set_unknown(struct summary_builder *b, const struct metric *m,
			const struct evidence *lacks, const struct metric_at *at)
{
	_cleanup_free_ char *why = lacks ? evidence__reason(lacks, at) : NULL;
	const char *own = !lacks && m->why.type ? *(const char *const *)field_at(at, m->why) : NULL;

	json_object_set_new(b->unknown, b->path.v,
			    json_utf8(why ?: own ?: m->if_absent ?: "it was not measured"));
}

/*
 * With only a part of its evidence, a count @v is a lower bound. If that bound says nothing, @v
 * becomes unknown, and the evidence is returned.
 */
static const struct evidence *bound_by_evidence(const struct metric *m, const struct metric_at *at,
						struct metric_value *v)
{
	for (size_t i = 0; i < METRIC_NEEDS_MAX && m->needs[i] && m->unit == UNIT_COUNT; i++) {
		if (!m->needs[i]->is_partial || !m->needs[i]->is_partial(at))
			continue;
		if (!v->number || v->kind == VALUE_AT_MOST) {
			*v = (struct metric_value){VALUE_UNKNOWN};
			return m->needs[i];
		}
		v->kind = VALUE_AT_LEAST;
	}
	return NULL;
}

static json_t *range_json(struct metric_value v, enum metric_unit unit)
{
	const struct metric_value low = {VALUE_EXACT, v.number - v.under};
	const struct metric_value high = {VALUE_EXACT, v.number + v.over};

	return json_pack("[o,o]", metric_value__json(low, unit), metric_value__json(high, unit));
}

/* Returns the JSON for the current path, in place of @listed (new reference). */
static json_t *value_json(struct summary_builder *b, const struct metric *m,
			  const struct metric_at *at, json_t *listed)
{
	const struct evidence *lacks = evidence__missing(m->needs, METRIC_NEEDS_MAX, at);
	struct metric_value v = lacks ? (struct metric_value){0} : measure(m, at, listed);
	bool applies;

	lacks = lacks ?: bound_by_evidence(m, at, &v);
	applies = v.kind != VALUE_UNKNOWN || !(lacks ? lacks->optional : m->optional);
	if (v.kind == VALUE_UNKNOWN)
		set_unknown(b, m, lacks, at);
	if (metric_value__bound(v))
		json_object_set_new(b->bounds, b->path.v, json_string(metric_value__bound(v)));
	if ((v.kind == VALUE_EXACT || v.kind == VALUE_AT_MOST) && (v.under || v.over))
		json_object_set_new(b->ranges, b->path.v, range_json(v, m->unit));
	if (m->by_default && applies && b->defaults)
		add_default(b, m, at);
	/* A listed string stays even without its evidence: a check has the verdict "unknown". */
	if (!is_computed(m) && (v.kind != VALUE_UNKNOWN || json_is_string(listed)))
		return json_incref(listed);
	return metric_value__json(v, m->unit);
}

static void add_member(struct summary_builder *b, const struct metric *m, const char *name,
		       struct metric_at at, json_t *o)
{
	json_t *listed = json_object_get(o, name), *x;

	if (!listed && !is_computed(m))
		return;
	at.quantile = m->quantile ?: at.quantile;
	x = value_json(b, m, &at, listed);
	json_object_set_new(o, name, x);
	if (m->old_name)
		json_object_set(o, m->old_name, x);
}

static void add_rows(struct summary_builder *b, const struct metric_list *list, size_t first,
		     const struct metric_at *at);

/* Returns the list of @step, which is the last step of @m, with a value for each element. */
static json_t *values_json(struct summary_builder *b, const struct metric *m,
			   const struct metric_step *step, const struct metric_at *outer,
			   json_t *listed)
{
	const struct evidence *lacks = evidence__missing(m->needs, METRIC_NEEDS_MAX, outer);
	json_t *all = step->mark == '{' ? json_object() : json_array(), *x;
	size_t length = b->path.n;

	if (!lacks && !m->list->count) {
		json_decref(all);
		return json_incref(listed);
	}
	for (size_t i = 0; !lacks && i < m->list->count(outer); i++) {
		struct metric_at at = {.a = outer->a, .outer = outer, .i = i};

		if (m->list->element && !m->list->element(&at))
			continue;
		/* A window without its start is null as a whole. */
		if (step->mark == '#' && !i && measure(m, &at, NULL).kind == VALUE_UNKNOWN)
			break;
		b->path.n = length;
		if (at.name)
			text__add(&b->path, "[%s]", at.name);
		else
			text__add(&b->path, "[%zu]", i);
		x = value_json(b, m, &at, NULL);
		if (at.name)
			json_object_set_new(all, at.name, x);
		else
			json_array_append_new(all, x);
	}
	if (!lacks && (step->mark == '{' || json_array_size(all)))
		return all;
	json_decref(all);
	set_unknown(b, m, lacks, outer);
	return json_null();
}

/* Adds the elements of @list, which is step @k of @row, to the object @o. */
static void add_list(struct summary_builder *b, const struct metric_list *list,
		     const struct summary_row *row, size_t k, const struct metric_at *outer,
		     json_t *o)
{
	json_t *all = json_object_get(o, row->steps[k].name);
	size_t length = b->path.n, n = list->count ? list->count(outer) : json_array_size(all);

	if (list->count) {
		all = json_array();
		json_object_set_new(o, row->steps[k].name, all);
	}
	for (size_t i = 0; i < n; i++) {
		json_auto_t *element =
			list->count ? json_object() : json_incref(json_array_get(all, i));
		struct metric_at at = {.a = outer->a, .outer = outer, .i = i, .json = element};

		if (list->count && !list->element(&at))
			continue;
		if (list->count)
			json_array_append(all, element);
		b->path.n = length;
		metric_step__add_index(&row->steps[k], element, i, &b->path);
		add_rows(b, list, k + 1, &at);
	}
}

/*
 * Follows the steps of @row from *@k on to the first that has an index, or to the last. Returns the
 * object that has this step, or NULL if the summary does not have that group.
 */
static json_t *descend(struct summary_builder *b, const struct summary_row *row, size_t *k,
		       json_t *o)
{
	for (;; ++*k) {
		const struct metric_step *step = &row->steps[*k];

		text__add(&b->path, "%s%s", *k ? "." : "", step->name);
		if (step->mark || *k + 1 == row->n)
			return o;
		if (!json_object_get(o, step->name))
			json_object_set_new(o, step->name, json_object());
		o = json_object_get(o, step->name);
		if (json_is_null(o))
			return NULL;
	}
}

/* Returns the list of @m that is directly in @outer, or NULL. */
static const struct metric_list *list_in(const struct metric *m, const struct metric_list *outer)
{
	const struct metric_list *list = m->list;

	while (list && list->in != outer)
		list = list->in;
	return list;
}

/* The first row of a list adds the elements, with the values of all its rows. */
static bool is_first_of(const struct summary_builder *b, const struct summary_row *row,
			const struct metric_list *list)
{
	for (; row > b->rows; row--)
		if (list_in(row[-1].m, list->in) == list)
			return false;
	return true;
}

/* Adds the metrics in one element of @list, or in the run; their paths continue at step @first. */
static void add_rows(struct summary_builder *b, const struct metric_list *list, size_t first,
		     const struct metric_at *at)
{
	size_t length = b->path.n;

	for (const struct summary_row *row = b->rows; row < b->rows + b->n_rows; row++) {
		const struct metric_list *inner = list_in(row->m, list);
		const struct metric_step *step;
		size_t k = first;
		json_t *o;

		if (row->m->list != list && !inner)
			continue;
		b->path.n = length;
		o = descend(b, row, &k, at->json);
		step = &row->steps[k];
		if (!o)
			continue;
		if (!step->mark) {
			add_member(b, row->m, step->name, *at, o);
		} else if (k + 1 == row->n) {
			json_object_set_new(
				o, step->name,
				values_json(b, row->m, step, at, json_object_get(o, step->name)));
		} else if (is_first_of(b, row, inner)) {
			add_list(b, inner, row, k, at, o);
		}
	}
}

static void add_metrics(const struct analysis *a, bool only_sampled, json_t *summary)
{
	_cleanup_(cleanup_builder) struct summary_builder b = {
		.rows = xcalloc(metric_table_size, sizeof(*b.rows)),
		.bounds = json_object(),
		.ranges = json_object(),
		.unknown = json_object(),
		.defaults = json_object_get(summary, "defaults"),
	};

	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++) {
		struct summary_row *row = &b.rows[b.n_rows];

		if (m->any_percentile || (only_sampled && !m->sampled))
			continue;
		row->m = m;
		row->n = metric__steps(m, row->steps);
		b.n_rows++;
	}
	add_rows(&b, NULL, 0, &(struct metric_at){.a = a, .element = a, .json = summary});
	json_object_set_new(summary, "bounds", b.bounds);
	json_object_set_new(summary, "ranges", b.ranges);
	json_object_set_new(summary, "unknown", b.unknown);
}

json_t *summary__worst_case(const struct analysis *a)
{
	struct analysis worst = *a;
	json_t *summary = json_object();

	worst.split = a->worst;
	add_metrics(&worst, true, summary);
	return summary;
}

void summary__add_percentile(const struct analysis *a, const struct metric *m, const char *name,
			     double quantile, json_t *summary)
{
	_cleanup_(cleanup_builder) struct summary_builder b = {
		.bounds = json_object_get(summary, "bounds"),
		.ranges = json_object_get(summary, "ranges"),
		.unknown = json_object_get(summary, "unknown"),
	};
	struct summary_row row = {.m = m};
	size_t k = 0;

	row.n = metric__steps(m, row.steps);
	snprintf(row.steps[row.n - 1].name, sizeof(row.steps->name), "%s", name);
	add_member(&b, m, name, (struct metric_at){.a = a, .element = a, .quantile = quantile},
		   descend(&b, &row, &k, summary));
}

/* ---- the members that are not metrics ---- */

/* Returns null if a single host recorded the run. */
static json_t *cluster_json(const struct history *h)
{
	json_t *missing;

	if (!h->n_hosts)
		return json_null();
	missing = json_array();
	for (size_t i = 0; i < h->n_missing; i++)
		json_array_append_new(missing, json_pack("{s:s,s:s}", "node", h->missing[i].node,
							 "why", h->missing[i].reason));
	return json_pack("{s:[],s:o}", "nodes", "missing", missing);
}

json_t *summary__numbers(const struct analysis *a)
{
	const struct history *h = a->h;
	json_t *o = json_object();

	/* This fixes the order of the members, and adds the lists that the analyzers write. */
	json_object_set_new(o, "verdict", json_null());
	json_object_set_new(o, "name", json_string(h->name));
	json_object_set_new(o, "run_id", json_utf8(h->run_id));
	json_object_set_new(o, "status", json_null());
	json_object_set(o, "seed", h->seed);
	json_object_set_new(o, "kernel", json_utf8(h->kernel));
	json_object_set_new(o, "cluster", cluster_json(h));
	json_object_set_new(o, "duration_s", json_null());
	json_object_set_new(o, "findings", json_array());
	json_object_set_new(o, "expectations", json_array());
	json_object_set_new(o, "defaults", json_array());
	json_object_set_new(o, "verdict_reasons", json_array());
	json_object_set_new(o, "faults", json_array());
	json_object_set_new(o, "split_brain", json_object());
	json_object_set_new(o, "writes", json_object());
	json_object_set_new(o, "reads", json_object());
	json_object_set_new(o, "checks", json_deep_copy(a->checks) ?: json_null());
	consumers__amend_checks(h, a->consumers, json_object_get(o, "checks"));
	json_object_set_new(o, "wire", vrrp__json(h));
	json_object_set_new(o, "availability", json_object());
	json_object_set_new(o, "requests", requests__json(h, &a->requests));
	json_object_set_new(o, "servers", json_pack("{s:o}", "exits", servers__exits_json(h)));
	json_object_set_new(o, "probes", probes__json(h));
	json_object_set_new(o, "herd", herd__evidence_json(&a->herd));
	json_object_set_new(o, "traffic", traffic__json(h));
	add_metrics(a, false, o);
	return o;
}
