// SPDX-License-Identifier: GPL-2.0-only
/* summary.c: prints the summary of a run. */
#include "cli/cli.h"
#include "lib/json.h"
#include "report/report.h"

#include <limits.h>
#include <string.h>

static unsigned int columns(void)
{
	unsigned int n = cli__columns(0, 100);

	return n < 40 || n > 100 ? 100 : n;
}

/* Print @text after the prefix @first, word-wrapped with a hanging indent. */
static void print_wrapped(const char *first, const char *text)
{
	size_t indent = strlen(first), width = columns() - indent;
	const char *p = text;

	printf("%s", first);
	while (strlen(p) > width) {
		size_t n = width;

		while (n && p[n] != ' ')
			n--;
		if (!n)
			n = width;
		printf("%.*s\n%*s", (int)n, p, (int)indent, "");
		p += n;
		while (*p == ' ')
			p++;
	}
	printf("%s\n", p);
}

static const char *colour(const char *verdict, bool on)
{
	if (!on)
		return "";
	if (!strcmp(verdict, "pass"))
		return "\033[1;32m";
	return !strcmp(verdict, "fail") ? "\033[1;31m" : "\033[1;33m";
}

/* Consecutive expectations may be unknown for the same reason, which is printed only once. */
static void print_expectation(const json_t *x, const json_t *previous, bool use_colour)
{
	const char *verdict = json__text(x, "verdict", NULL);
	const char *expr = json__text(x, "expr", NULL);
	const char *reason = json__text(x, "reason", NULL);
	const char *found = json__text(x, "found", NULL);

	if (!verdict || !expr)
		return;
	printf("  %s%-7s%s %s%s%s\n", colour(verdict, use_colour), verdict,
	       use_colour ? "\033[0m" : "", expr, found ? ", found " : "", found ?: "");
	/* What is allowed may be unknown too, and then seems to be met. */
	if (reason && *reason && (!strcmp(verdict, "unknown") || !strcmp(verdict, "allowed")) &&
	    strcmp(reason, json__text(previous, "reason", "")) != 0)
		print_wrapped("          ", reason);
}

static void print_expectations(const char *head, const json_t *list, bool use_colour)
{
	const json_t *x;
	size_t i;

	if (json_array_size(list))
		printf("%s\n", head);
	json_array_foreach(list, i, x)
		print_expectation(x, i ? json_array_get(list, i - 1) : NULL, use_colour);
}

void cli__print_table(const json_t *table)
{
	const json_t *row, *cell;
	int widths[16] = {0};
	size_t i, k;

	json_array_foreach(table, i, row)
		for (k = 0; k < ARRAY_SIZE(widths) && (cell = json_array_get(row, k)); k++)
			if (widths[k] < (int)json_string_length(cell))
				widths[k] = (int)json_string_length(cell);
	json_array_foreach(table, i, row) {
		for (k = 0; k < ARRAY_SIZE(widths) && (cell = json_array_get(row, k)); k++)
			printf("  %*s", k ? widths[k] + 1 : -widths[k], json_string_value(cell));
		putchar('\n');
	}
}

static void print_phases(const json_t *summary)
{
	json_auto_t *table = report__phase_table(summary);

	if (!json_array_size(table))
		return;
	printf("Requests by phase:\n");
	cli__print_table(table);
}

/* The headline and errors are bold, and the packet counts are dimmed. */
static const char *emphasis(const json_t *finding, bool headline, bool use_colour)
{
	if (use_colour && (headline || !strcmp(json__text(finding, "severity", ""), "error")))
		return "\033[1m";
	return use_colour && !strcmp(json__text(finding, "id", ""), "fault.hits") ? "\033[2m" : "";
}

/* Print the path of a file, if it exists. It may be missing after the disk was full. */
static void print_path(const char *what, const char *dir, const char *file)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", dir, file);
	if (!access(path, F_OK))
		printf("%s: %s\n", what, path);
}

void cli__print_summary(const json_t *summary, const char *dir)
{
	bool use_colour = cli__colour();
	const char *verdict = json__text(summary, "verdict", NULL);
	json_auto_t *findings = report__findings(summary);
	json_t *x;
	size_t i;

	printf("\nVerdict: %s%s%s\n", colour(verdict ?: "", use_colour), verdict ?: "?",
	       use_colour ? "\033[0m" : "");
	json_array_foreach(findings, i, x) {
		const char *style = emphasis(x, !i, use_colour);

		fputs(style, stdout);
		print_wrapped("  - ", json__text(x, "text", ""));
		fputs(*style ? "\033[0m" : "", stdout);
	}
	print_expectations("Expectations:", json_object_get(summary, "expectations"), use_colour);
	print_expectations("Default expectations:", json_object_get(summary, "defaults"),
			   use_colour);
	print_phases(summary);
	if (json__text(summary, "cure", NULL))
		print_wrapped("Cure: ", json__text(summary, "cure", NULL));
	if (dir) {
		print_path("Report", dir, "report.html");
		print_path("Record", dir, "events.jsonl");
	}
	fflush(stdout); /* keeps the order with messages on stderr */
}

void cli__print_failed(const json_t *summary)
{
	const char *verdict = json__text(summary, "verdict", NULL);
	const json_t *x;
	size_t i;

	if (!verdict || !strcmp(verdict, "pass"))
		return;
	fprintf(stderr, "chaos: %s: verdict: %s\n", json__text(summary, "name", NULL), verdict);
	json_array_foreach(json_object_get(summary, "verdict_reasons"), i, x)
		if (json_is_string(x))
			fprintf(stderr, "  - %s\n", json_string_value(x));
}
