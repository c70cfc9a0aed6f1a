// SPDX-License-Identifier: GPL-2.0-only
/* findings.c: goes through the table of findings, for a run or for the help. */
#include "judge/findings/findings.h"
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "lib/cleanup.h"
#include "lib/json.h"

static const struct finding_type *const areas[] = {
#define X(area) area##_findings,
	FINDING_AREAS(X)
#undef X
};

static void add_all(struct finding f, json_t *summary)
{
	json_t *details = json_array(), *sentences = json_array(), *x;
	size_t i;

	for (enum severity s = 0; s < SEVERITIES; s++)
		for (i = 0; i < ARRAY_SIZE(areas); i++)
			for (const struct finding_type *t = areas[i]; t->id; t++)
				if (t->severity == s && (f.a || t->in_sweep))
					finding__run(f, t, details);
	json_array_foreach(details, i, x)
		json_array_append(sentences, json_object_get(x, "text"));
	json_object_set_new(summary, "findings", sentences);
	json_object_set_new(summary, "finding_details", details);
}

void findings__add(const struct analysis *a, const json_t *inconclusive, json_t *summary)
{
	add_all((struct finding){a, a->h, summary, inconclusive}, summary);
}

void findings__add_sweep(const json_t *control, const json_t *inconclusive, json_t *summary)
{
	add_all((struct finding){NULL, NULL, summary, inconclusive, control}, summary);
}

static json_t *row_json(const struct finding_type *t)
{
	json_t *metrics = json_array();

	for (size_t i = 0; i < FINDING_METRICS_MAX && t->metrics[i]; i++)
		json_array_append_new(metrics,
				      *t->metrics[i] == '.'
					      ? json_sprintf("%s[]%s", t->each, t->metrics[i])
					      : json_string(t->metrics[i]));
	return json_pack("{s:s,s:s,s:s,s:o}", "id", t->id, "severity", severity__name(t->severity),
			 "description", t->help, "metrics", metrics);
}

json_t *findings__table(void)
{
	json_t *table = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(areas); i++)
		for (const struct finding_type *t = areas[i]; t->id; t++)
			json_array_append_new(table, row_json(t));
	return table;
}

void findings__print_table(FILE *f)
{
	json_auto_t *table = findings__table();
	const json_t *row, *metric;
	size_t i, k;

	fputs("Findings, with their severity and the metrics without which they are not reported:\n",
	      f);
	json_array_foreach(table, i, row) {
		fprintf(f, "  %s (%s)\n      %s\n", json__text(row, "id", ""),
			json__text(row, "severity", ""), json__text(row, "description", ""));
		json_array_foreach(json_object_get(row, "metrics"), k, metric)
			fprintf(f, "        %s\n", json_string_value(metric));
	}
}
