// SPDX-License-Identifier: GPL-2.0-only
#include "explore/variant.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/expect.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "spec/options/yaml.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A greater limit, such as `never`, is not worth waiting for. */
#define TIME_LIMIT_MAX_S 600

bool variant__can_evaluate(const char *text, bool has_faults)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (!text || expect__parse(text, &e, &err) || e->phase == IN_NAMED_FAULT ||
	    e->metric->subject == SUBJECT_FAULT ||
	    (e->metric->list && e->metric->list->names == NAMES_EDGES))
		return false;
	for (size_t i = 0; i < METRIC_NEEDS_MAX && !has_faults; i++)
		if (e->metric->needs[i] == &need_faults)
			return false;
	return has_faults || (e->phase != IN_FAULT && e->phase != IN_RECOVERY);
}

bool variant__can_expect(const char *text, bool has_faults)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (!variant__can_evaluate(text, has_faults) || expect__parse(text, &e, &err) ||
	    e->phase == IN_BASELINE)
		return false;
	return e->phase == IN_WHOLE_RUN || !e->number ||
	       (e->metric->unit != UNIT_COUNT && e->metric->unit != UNIT_BYTES) ||
	       expect__test(e, (struct metric_value){VALUE_EXACT, 0});
}

/* Returns true if @e limits how bad a value may be, and does not ask for a bad one. */
static bool is_limit(const struct expect *e)
{
	if (e->metric->worse == WORSE_LOWER)
		return e->op == EXPECT_GE || e->op == EXPECT_GT;
	return e->metric->worse == WORSE_HIGHER &&
	       (e->op == EXPECT_LE || e->op == EXPECT_LT || (e->op == EXPECT_EQ && !e->number));
}

/* Returns true for an upper limit on a latency, an error rate or another metric of performance. */
static bool is_performance_limit(const struct expect *e)
{
	return e->metric->performance && e->metric->worse == WORSE_HIGHER && is_limit(e);
}

bool variant__depends_on_duration(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err) || (e->phase != IN_WHOLE_RUN && e->phase != IN_RECOVERY))
		return false;
	return e->number && e->metric->subject != SUBJECT_FAULT &&
	       (e->metric->unit == UNIT_COUNT || e->metric->unit == UNIT_BYTES ||
		e->metric->unit == UNIT_RATIO || e->metric->unit == UNIT_MS ||
		e->metric->unit == UNIT_PER_S);
}

bool variant__is_met_by_length(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return variant__depends_on_duration(text) && !expect__parse(text, &e, &err) &&
	       e->phase == IN_WHOLE_RUN &&
	       (e->metric->unit == UNIT_COUNT || e->metric->unit == UNIT_BYTES) &&
	       (e->op == EXPECT_GE || e->op == EXPECT_GT);
}

int64_t variant__time_limit(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err) || !is_performance_limit(e) ||
	    e->metric->unit != UNIT_SECONDS || e->phase != IN_WHOLE_RUN ||
	    e->number > TIME_LIMIT_MAX_S)
		return 0;
	return (int64_t)(e->number * NS_PER_S);
}

char *variant__without_faults(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	_cleanup_free_ char *whole = NULL;
	struct error err = {0};
	const char *phase = strstr(text, " in ");

	if (!phase || !variant__can_expect(text, true) || expect__parse(text, &e, &err) ||
	    !is_limit(e) || (e->phase != IN_FAULT && e->phase != IN_RECOVERY))
		return xstrdup(text);
	whole = xasprintf("%.*s %s", (int)(phase - text), text, phase + strcspn(phase, "<=>"));
	return variant__can_evaluate(whole, false) ? TAKE_PTR(whole) : xstrdup(text);
}

/* Return the elements of the list @key of @spec. A single one may be written without brackets. */
static struct yaml_node **elements_of(struct yaml_node *spec, const char *key, size_t *ret_n)
{
	const struct yaml_node *list = yaml__get(spec, key);

	*ret_n = !list ? 0 : list->kind == YAML_SEQUENCE ? list->n : 1;
	for (size_t i = 1; list && i < spec->n; i += 2)
		if (spec->items[i] == list)
			return list->kind == YAML_SEQUENCE ? list->items : &spec->items[i];
	return NULL;
}

/* A system that exceeds a limit without any fault does so during one too. */
static void remove_phases(struct yaml *y, struct yaml_node *spec)
{
	size_t n;
	struct yaml_node **expect = elements_of(spec, "expect", &n);

	for (size_t i = 0; expect && i < n; i++) {
		_cleanup_free_ char *text = NULL;

		if (expect[i]->kind != YAML_SCALAR)
			continue;
		text = variant__without_faults(expect[i]->text);
		if (strcmp(text, expect[i]->text) != 0)
			expect[i] = yaml__new_scalar(y, text);
	}
}

static const char *condition_of(const struct yaml_node *n)
{
	return (yaml__get(n, "when") ?: n)->text;
}

static void filter_list(struct yaml_node *spec, const char *key,
			bool (*applies)(const char *, bool), bool has_faults)
{
	struct yaml_node *list = yaml__get(spec, key);
	size_t n = 0;

	for (size_t i = 0; list && list->kind == YAML_SEQUENCE && i < list->n; i++)
		if (applies(condition_of(list->items[i]), has_faults))
			list->items[n++] = list->items[i];
	if (n)
		list->n = n;
	else if (list && !applies(condition_of(list), has_faults))
		yaml__remove(spec, key);
}

void variant__filter_conditions(struct yaml_node *spec, bool has_faults)
{
	filter_list(spec, "expect", variant__can_expect, has_faults);
	filter_list(spec, "guard", variant__can_evaluate, has_faults);
}

static void set_duration(struct yaml *y, struct yaml_node *spec, int64_t ns)
{
	char text[32];

	snprintf(text, sizeof(text), "%" PRId64 "ms", ns / 1000000);
	yaml__set(y, spec, "duration", yaml__new_scalar(y, text));
}

int variant__generate(const char *resolved, const struct variant *v, char **ret, struct error *err)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	struct yaml_node *spec, *faults = NULL;
	char seed[32];
	const json_t *x;
	const char *name;
	struct pos pos;
	int r = yaml__parse(resolved, strlen(resolved), &y, &pos, err);

	if (r)
		return r;
	if (v->faults) {
		r = yaml__parse_included(&y, "faults", v->faults, strlen(v->faults), &faults, &pos,
					 err);
		if (r)
			return r;
	}
	spec = yaml__get(y.root, "spec");
	if (!spec)
		return err__set(err, -EINVAL, "no `spec`");
	snprintf(seed, sizeof(seed), "%" PRIu64, v->seed);
	json_object_foreach((json_t *)v->removed_endpoints, name, x)
		if (yaml__get(spec, "endpoints"))
			yaml__remove(yaml__get(spec, "endpoints"), name);
	yaml__remove(spec, "faults");
	if (!faults)
		remove_phases(&y, spec);
	variant__filter_conditions(spec, faults);
	if (faults)
		yaml__set(&y, spec, "faults", faults);
	set_duration(&y, spec, v->duration_ns);
	yaml__set(&y, spec, "seed", yaml__new_scalar(&y, seed));
	*ret = yaml__emit(y.root);
	return 0;
}
