/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * report.h: writes the report files of a run directory: summary.json, summary.md, series.csv,
 * junit.xml and report.html. They are generated from the recorded events alone, and replaced atomically. The
 * events are never changed.
 */
#ifndef CHAOS_REPORT_H
#define CHAOS_REPORT_H

#include "lib/error.h"

#include <jansson.h>
#include <stdio.h>

/* Write all of these files for @dir. @ret_summary (may be NULL) gets a new reference. */
int report__render(const char *dir, json_t **ret_summary, struct error *err);

struct history;
/* The same for @h, which was read from @dir. */
int report__write(const char *dir, const struct history *h, json_t **ret_summary,
		  struct error *err);

/* Write the files of `chaos explore --links` into @dir. @h is its control run. */
int report__links(const char *dir, const struct history *h, json_t *summary, struct error *err);

/*
 * Write explore.html of a search. @coverage is from coverage__build() (explore/search/coverage.h).
 */
int report__search(const char *dir, json_t *coverage, struct error *err);

/* Write vary.json and explore.html of `chaos explore --vary`; see explore/vary/summary.h. */
int report__vary(const char *dir, json_t *result, struct error *err);

struct report_run {
	const struct history *h;
	json_t *summary;
};

/* Write compare.html into @dir. @comparison has the texts and tables that html/compare.js shows. */
int report__compare(const char *dir, const struct report_run *before,
		    const struct report_run *after, json_t *comparison, struct error *err);

/* Write to @f the page of a run that is not over. @h is what @dir has recorded so far. */
void report__live(FILE *f, const char *dir, const struct history *h);

/* Compute only the summary, a new reference. Nothing is written, so @dir may be read-only. */
int report__summary(const char *dir, json_t **ret_summary, struct error *err);

/* Generate summary.md, series.csv and junit.xml. The caller frees the string. */
char *report__markdown(const json_t *summary);
char *report__series_csv(const struct history *h);
char *report__junit(const struct history *h, const json_t *summary);

/*
 * Returns the "phases" of @summary as rows of strings (new reference). The first row has the
 * headings; without phases there is no row.
 */
json_t *report__phase_table(const json_t *summary);

/*
 * Returns the findings of @summary and the changes of its phases in the order of report.html, each
 * with its `text` (new reference). Errors come first, then the verdict's reasons, then what each
 * fault did. The first is the headline.
 */
json_t *report__findings(const json_t *summary);

/* The data for the charts of report.html (new reference); lanes.c describes it. */
json_t *report__lanes(const struct history *h, const json_t *summary);
/* report__lanes() with a @summary of NULL omits the histograms of arrivals. This adds them. */
void report__add_arrival_histograms(const struct history *h, const json_t *summary, json_t *lanes);

#endif
