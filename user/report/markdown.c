// SPDX-License-Identifier: GPL-2.0-only
/*
 * markdown.c: generates summary.md, the verdict for the page of a CI job or a review comment. It is
 * GitHub Flavored Markdown, which GitLab renders too.
 */
#include "report/report.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/text.h"

#include <string.h>

/*
 * Returns the length of the code span that starts at @s, or 0. Nothing can be escaped within one, so
 * it must have no character that ends a table cell or a line, and touch no other backtick.
 */
static size_t code_span(const char *start, const char *s)
{
	size_t n = 1;

	if (*s != '`' || (s > start && s[-1] == '`'))
		return 0;
	while ((unsigned char)s[n] >= ' ' && s[n] != '`' && s[n] != '|')
		n++;
	return n > 1 && s[n] == '`' && s[n + 1] != '`' ? n + 1 : 0;
}

/*
 * Findings quote servers, so no character of @s may become a link, a new line, or any markup other
 * than code.
 */
static void put_text(struct text *t, const char *s)
{
	for (const char *start = s; *s; s++) {
		const size_t code = code_span(start, s);

		if (code) {
			text__put(t, s, code);
			s += code - 1;
			continue;
		}
		if (strchr("\\`*_[]<>|&~#$@", *s) || (*s == ':' && s[1] == '/'))
			text__put(t, "\\", 1);
		text__put(t, (unsigned char)*s < ' ' ? " " : s, 1);
	}
}

static void put_list(struct text *t, const json_t *list)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		text__add(t, "%s- ", i ? "" : "\n");
		put_text(t, json_string_value(x) ?: "");
		text__add(t, "\n");
	}
}

/* The user did not write the @defaults, so they come with the definitions of their metrics. */
static void put_expectations(struct text *t, const json_t *list, bool defaults)
{
	const json_t *x;
	size_t i;

	if (json_array_size(list))
		text__add(
			t, "%s",
			defaults
				? "\n| verdict | default expectation | actual | definition |\n|---|---|---|---|\n"
				: "\n| verdict | expectation | actual |\n|---|---|---|\n");
	json_array_foreach(list, i, x) {
		const char *verdict = json__text(x, "verdict", "unknown");
		const bool unknown = !strcmp(verdict, "unknown");
		_cleanup_free_ char *code = xasprintf("`%s`", json__text(x, "expr", ""));
		const char *bold = unknown || !strcmp(verdict, "fail") ? "**" : "";

		text__add(t, "| %s%s%s | ", bold, verdict, bold);
		put_text(t,
			 code_span(code, code) == strlen(code) ? code : json__text(x, "expr", ""));
		text__add(t, " | ");
		put_text(t, json__text(x, unknown ? "reason" : "found", ""));
		if (defaults) {
			text__add(t, " | ");
			put_text(t, json__text(x, "definition", ""));
		}
		text__add(t, " |\n");
	}
}

/* Defaults that have all passed are folded, to keep a comment on a pull request short. */
static void put_defaults(struct text *t, const json_t *list)
{
	bool fold = json_array_size(list);
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x)
		fold &= !strcmp(json__text(x, "verdict", ""), "pass");
	if (fold)
		text__add(t, "\n<details><summary>All default expectations passed</summary>\n");
	put_expectations(t, list, true);
	if (fold)
		text__add(t, "\n</details>\n");
}

static void put_phases(struct text *t, const json_t *summary)
{
	json_auto_t *table = report__phase_table(summary);
	const json_t *row, *cell;
	size_t i, k;

	json_array_foreach(table, i, row) {
		text__add(t, "%s|", i ? "" : "\n");
		json_array_foreach(row, k, cell) {
			text__add(t, " ");
			put_text(t, json_string_value(cell));
			text__add(t, " |");
		}
		text__add(t, "\n%s", i ? "" : "|---|--:|--:|--:|--:|--:|\n");
	}
}

static void put_settings(struct text *t, const json_t *list)
{
	static const char *const columns[] = {"workload", "name", "value", "source"};
	const json_t *x;
	size_t i;

	if (json_array_size(list))
		text__add(t, "\n| workload | setting | value | chosen by |\n|---|---|---|---|\n");
	json_array_foreach(list, i, x) {
		for (size_t k = 0; k < ARRAY_SIZE(columns); k++) {
			text__add(t, "| ");
			put_text(t, json__text(x, columns[k], ""));
			text__add(t, " ");
		}
		text__add(t, "|\n");
	}
}

static void put_findings(struct text *t, const json_t *summary)
{
	json_auto_t *list = report__findings(summary);
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		text__add(t, "%s", !i ? "\n**" : i == 1 ? "\n- " : "- ");
		put_text(t, json__text(x, "text", ""));
		text__add(t, "%s\n", i ? "" : "**");
	}
}

char *report__markdown(const json_t *summary)
{
	const char *verdict = json__text(summary, "verdict", "unknown");
	const char *cure = json__text(summary, "cure", NULL);
	struct text t = {0};

	text__add(&t, "## ");
	put_text(&t, json__text(summary, "name", "chaos"));
	text__add(&t, ": %s\n", verdict);
	put_findings(&t, summary);
	if (!strcmp(verdict, "unknown")) {
		text__add(&t, "\nThe verdict is unknown because:\n");
		put_list(&t, json_object_get(summary, "verdict_reasons"));
	}
	if (cure) {
		text__add(&t, "\n**Cure:** ");
		put_text(&t, cure);
		text__add(&t, "\n");
	}
	put_phases(&t, summary);
	put_expectations(&t, json_object_get(summary, "expectations"), false);
	put_defaults(&t, json_object_get(summary, "defaults"));
	put_settings(&t, json_object_get(summary, "settings"));
	return text__take(&t);
}
