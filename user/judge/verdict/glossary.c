// SPDX-License-Identifier: GPL-2.0-only
#include "judge/verdict/glossary.h"
#include "judge/verdict/evidence.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"

#include <string.h>

static void print_metric(FILE *f, const struct metric *m)
{
	const char *unit = metric__unit(m);

	fprintf(f, "  %s%s%s%s\n      %s\n", m->path, unit ? " (" : "", unit ?: "", unit ? ")" : "",
		m->help);
	for (size_t i = 0; i < METRIC_NEEDS_MAX && m->needs[i]; i++)
		fprintf(f, "%s%s", i ? ", " : "      Needs ", m->needs[i]->name);
	if (m->needs[0])
		fputs(".\n", f);
	if (m->by_default)
		fprintf(f, "      Expected by default: %s\n", m->by_default);
	if (m->old_name)
		fprintf(f, "      Also named %s.\n", m->old_name);
}

/* An expectation writes latency.intended_ms.p50 as latency.intended.p50. */
static bool starts_with(const char *path, const char *prefix)
{
	const char *unit = strstr(path, "_ms.");
	const size_t n = unit ? (size_t)(unit - path) : 0;

	if (unit && !strncmp(path, prefix, n) && prefix[n] == '.')
		return starts_with(unit + strlen("_ms"), prefix + n);
	return !strncmp(path, prefix, strlen(prefix));
}

size_t glossary__print(FILE *f, const char *start)
{
	char prefix[160], path[160], old[200];
	size_t n = 0;

	metric__strip_indexes(start, prefix, sizeof(prefix));
	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++) {
		const char *last;

		metric__strip_indexes(m->path, path, sizeof(path));
		last = strrchr(path, '.') ?: path;
		snprintf(old, sizeof(old), "%.*s.%s", (int)(last - path), path, m->old_name ?: "");
		if (!starts_with(path, prefix) && (!m->old_name || strcmp(old, prefix)))
			continue;
		print_metric(f, m);
		n++;
	}
	return n;
}

static json_t *needs_json(const struct evidence *const *needs)
{
	json_t *names = json_array();

	for (size_t i = 0; i < METRIC_NEEDS_MAX && needs[i]; i++)
		json_array_append_new(names, json_string(needs[i]->name));
	return names;
}

static json_t *choices_json(const char *const *choices)
{
	json_t *all = choices ? json_array() : json_null();

	for (; choices && *choices; choices++)
		json_array_append_new(all, json_string(*choices));
	return all;
}

static json_t *phases_json(const struct metric *m)
{
	static const char *const names[] = {[IN_BASELINE] = "baseline",
					    [IN_FAULT] = "fault",
					    [IN_RECOVERY] = "recovery",
					    [IN_NAMED_FAULT] = "fault NAME"};
	json_t *all = json_array();

	for (enum expect_phase w = IN_BASELINE; w <= IN_NAMED_FAULT; w++)
		if (!metric__phase_error(m, w))
			json_array_append_new(all, json_string(names[w]));
	return all;
}

static json_t *metric_json(const struct metric *m)
{
	static const char *const subjects[] = {
		[SUBJECT_SYSTEM] = "system", [SUBJECT_FAULT] = "fault", [SUBJECT_RUN] = "run"};
	static const char *const directions[] = {
		[WORSE_HIGHER] = "higher", [WORSE_LOWER] = "lower"};
	json_t *o = json_pack("{s:s,s:s,s:s,s:s?,s:o,s:s?}", "path", m->path, "unit",
			      metric_unit__name(m->unit), "description", m->help, "old_name",
			      m->old_name, "choices", choices_json(m->choices), "good", m->good);

	json_object_update_new(o, json_pack("{s:o,s:b,s:b,s:b,s:b}", "most",
					    m->max ? json_real(m->max) : json_null(), "negative",
					    m->negative, "finite", m->finite, "label", m->label,
					    "any_percentile", m->any_percentile));
	json_object_update_new(o, json_pack("{s:o,s:b,s:s,s:s?,s:o}", "needs", needs_json(m->needs),
					    "performance", m->performance, "subject",
					    subjects[m->subject], "worse", directions[m->worse],
					    "windows", phases_json(m)));
	json_object_update_new(o, json_pack("{s:s?,s:o,s:s?}", "default", m->by_default,
					    "default_needs", needs_json(m->default_needs),
					    "allow_as", m->allow_as));
	return o;
}

json_t *glossary__json(void)
{
	json_t *table = json_array();

	for (size_t i = 0; i < metric_table_size; i++)
		json_array_append_new(table, metric_json(&metric_table[i]));
	return table;
}
