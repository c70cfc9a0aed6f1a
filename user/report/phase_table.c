// SPDX-License-Identifier: GPL-2.0-only
/* phase_table.c: the phases as a table and as findings, for the terminal and summary.md. */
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

static json_t *cells(const char *phase, const json_t *row)
{
	const double rate = json__number(row, "requests_per_s", NAN);
	const char *workload = json__text(row, "workload", "");

	return json_pack("[oooooo]", json_sprintf("%s%s%s", phase, *workload ? ": " : "", workload),
			 isnan(rate) ? json_string("-") : json_sprintf("%.*f", rate < 100, rate),
			 percentage(row, "error_rate"), duration(row, "p50_ms"),
			 duration(row, "p95_ms"), duration(row, "p99_ms"));
}

json_t *report__phase_table(const json_t *summary)
{
	json_t *table = json_array();
	const json_t *row, *part;
	size_t i, k;

	json_array_foreach(json_object_get(summary, "phases"), i, row) {
		const char *phase = json__text(row, "window", "");

		if (!i)
			json_array_append_new(table, json_pack("[ssssss]", "phase", "requests/s",
							       "error rate", "p50", "p95", "p99"));
		json_array_append_new(table, cells(phase, row));
		json_array_foreach(json_object_get(row, "workloads"), k, part)
			json_array_append_new(table, cells(phase, part));
	}
	return table;
}

/* The phase with the highest error rate comes first. */
static void insert_changes(const json_t *summary, json_t *list, size_t first)
{
	size_t i, end = first;
	const json_t *row;

	json_array_foreach(json_object_get(summary, "phases"), i, row) {
		const double rate = json__number(row, "error_rate", 0);
		const char *change = json__text(row, "change", NULL);
		size_t at = first;

		if (!change)
			continue;
		while (at < end && json__number(json_array_get(list, at), "error_rate", 0) >= rate)
			at++;
		json_array_insert_new(list, at,
				      json_pack("{s:s,s:f}", "text", change, "error_rate", rate));
		end++;
	}
}

/* Inserts the failed ones of the @expectations at @at. Returns the index that follows them. */
static size_t insert_failed(const json_t *expectations, json_t *list, size_t at)
{
	const json_t *x;
	size_t i;

	json_array_foreach(expectations, i, x) {
		const char *found = json__text(x, "found", NULL);

		if (strcmp(json__text(x, "verdict", ""), "fail") != 0)
			continue;
		json_array_insert_new(
			list, at++,
			json_pack("{s:o,s:s}", "text",
				  json_sprintf("Expected `%s`%s%s.", json__text(x, "expr", ""),
					       found ? ", but found " : ", which failed",
					       found ?: ""),
				  "severity", "error"));
	}
	return at;
}

/* Moves the reasons of an unknown verdict forward to @at. Returns the index that follows them. */
static size_t move_inconclusive(json_t *list, size_t at)
{
	for (size_t i = at; i < json_array_size(list); i++) {
		json_t *x = json_array_get(list, i);

		if (strcmp(json__text(x, "id", ""), "run.inconclusive") != 0)
			continue;
		json_array_insert(list, at++, x);
		json_array_remove(list, i + 1);
	}
	return at;
}

json_t *report__findings(const json_t *summary)
{
	const json_t *details = json_object_get(summary, "finding_details"), *text;
	json_t *list = json_array();
	size_t i, errors = 0;

	json_array_foreach(json_object_get(summary, "findings"), i, text) {
		const json_t *x = json_array_get(details, i);
		const char *severity = json__text(x, "severity", "");

		if (!json_is_string(text))
			continue;
		errors += !strcmp(severity, "error");
		json_array_append_new(list, json_pack("{s:s,s:s,s:s}", "text",
						      json_string_value(text), "severity", severity,
						      "id", json__text(x, "id", "")));
	}
	/* The reason of a failure must come first. An error says more than the default that it fails. */
	errors = insert_failed(json_object_get(summary, "expectations"), list, errors);
	if (!errors)
		errors = insert_failed(json_object_get(summary, "defaults"), list, errors);
	if (!strcmp(json__text(summary, "verdict", ""), "unknown"))
		errors = move_inconclusive(list, errors);
	insert_changes(summary, list, errors);
	return list;
}
