// SPDX-License-Identifier: GPL-2.0-only
/* phase_table.c: the table of phases as text, which the terminal and summary.md share. */
#include "report/report.h"
#include "lib/json.h"

#include <math.h>
#include <string.h>

static const char *sign_of(const json_t *row, const char *name)
{
	const char *bound = json__text(json_object_get(row, "bounds"), name, "");

	return !*bound ? "" : strcmp(bound, "at least") ? "<= " : ">= ";
}

static json_t *percentage(const json_t *row, const char *name)
{
	const double p = 100 * json__number(row, name, NAN);

	if (isnan(p))
		return json_string("-");
	/* Rounding must neither hide the only failure nor the only success. */
	if (p > 0 && p < 0.1)
		return json_string("< 0.1 %");
	if (p > 99.9 && p < 100)
		return json_string("> 99.9 %");
	return json_sprintf("%s%.1f %%", sign_of(row, name), p);
}

static json_t *duration(const json_t *row, const char *name)
{
	const double ms = json__number(row, name, NAN);

	if (isnan(ms))
		return json_string("-");
	if (ms >= 999.5)
		return json_sprintf("%s%.2f s", sign_of(row, name), ms / 1000);
	return json_sprintf("%s%.*f ms", sign_of(row, name), (ms < 10) + (ms < 100), ms);
}

json_t *report__phase_table(const json_t *summary)
{
	json_t *table = json_array();
	const json_t *row;
	size_t i;

	json_array_foreach(json_object_get(summary, "phases"), i, row) {
		const double rate = json__number(row, "requests_per_s", 0);

		if (!i)
			json_array_append_new(table, json_pack("[ssssss]", "phase", "requests/s",
							       "error rate", "p50", "p95", "p99"));
		json_array_append_new(
			table, json_pack("[sooooo]", json__text(row, "window", ""),
					 json_sprintf("%.*f", rate < 100, rate),
					 percentage(row, "error_rate"), duration(row, "p50_ms"),
					 duration(row, "p95_ms"), duration(row, "p99_ms")));
	}
	return table;
}
