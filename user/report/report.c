// SPDX-License-Identifier: GPL-2.0-only
/*
 * report.c: writes the report files. Each is written under a temporary name, synced and renamed, so
 * that a crash or a full disk leaves the old file or the new one, never a partial one.
 *
 * report.html is self-contained: head, data, scripts. The data has untrusted strings from users and
 * servers, so it goes into a script element of type application/json, as pure ASCII, with all
 * characters that are special in HTML escaped.
 */
#include "report/report.h"

#include "report/chart.h"
#include "judge/analysis/format.h"
#include "judge/judge.h"
#include "lib/clock.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"

#include <fcntl.h>
#include <pthread.h>
#include <string.h>

#define LIVE_AXIS_NS (600 * NS_PER_S)

struct report_dir {
	int fd;
	const char *path;
};

static void tmp_name(const char *name, char ret[64])
{
	snprintf(ret, 64, ".%s.%d.tmp", name, (int)getpid());
}

/* Open the temporary file that will replace @name. Returns NULL with errno set. */
static FILE *open_tmp(const struct report_dir *d, const char *name)
{
	char tmp[64];
	int fd;

	tmp_name(name, tmp);
	/*
	 * Never reuse an existing file: in a user's directory, it may be a hard link to a file of
	 * root.
	 */
	unlinkat(d->fd, tmp, 0);
	fd = openat(d->fd, tmp, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	return fd < 0 ? NULL : fdopen(fd, "w");
}

/* Flush @f to disk and rename it from @tmp to @name. Always closes @f, which may be NULL. */
static int close_and_rename(int dir_fd, FILE *f, const char *tmp, const char *name)
{
	if (!f || ferror(f) || fflush(f) || fsync(fileno(f)) < 0) {
		int r = errno ? -errno : -EIO;

		if (f)
			fclose(f);
		return r;
	}
	if (fclose(f) || renameat(dir_fd, tmp, dir_fd, name) < 0)
		return -errno;
	return 0;
}

/* Close @f, the result of open_tmp(), and rename it to @name. */
static int commit_tmp(const struct report_dir *d, const char *name, FILE *f, struct error *err)
{
	char tmp[64];
	int r;

	tmp_name(name, tmp);
	r = close_and_rename(d->fd, f, tmp, name);
	if (!r)
		return 0;
	unlinkat(d->fd, tmp, 0);
	return err__set(err, r, "%s/%s: cannot be written: %s", d->path, name, strerror(-r));
}

/* Replace @name with @contents, which is freed. */
static int write_string(const struct report_dir *d, const char *name, char *contents,
			struct error *err)
{
	FILE *f = open_tmp(d, name);

	if (f)
		fputs(contents, f);
	free(contents);
	return commit_tmp(d, name, f, err);
}

static int write_json(const struct report_dir *d, const char *name, const json_t *summary,
		      struct error *err)
{
	FILE *f = open_tmp(d, name);

	if (f) {
		json_dumpf(summary, f, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
		fputc('\n', f);
	}
	return commit_tmp(d, name, f, err);
}

/* The markup of each report, and its scripts in execution order. */
static const unsigned char page_head[] = {
#embed "html/head.html" suffix(, )
#embed "html/style.css" suffix(, )
#embed "html/body.html" suffix(, )
};
static const unsigned char page_code[] = {
#embed "html/core.js" suffix(, )
#embed "html/glossary.js" suffix(, )
#embed "html/summary.js" suffix(, )
#embed "html/draw.js" suffix(, )
#embed "html/roles.js" suffix(, )
#embed "html/logs.js" suffix(, )
#embed "html/model.js" suffix(, )
#embed "html/timeline.js" suffix(, )
#embed "html/navigation.js" suffix(, )
#embed "html/phase.js" suffix(, )
#embed "html/tables.js" suffix(, )
#embed "html/live.js" suffix(, )
};
static const unsigned char compare_code[] = {
#embed "html/core.js" suffix(, )
#embed "html/glossary.js" suffix(, )
#embed "html/compare.js" suffix(, )
#embed "html/draw.js" suffix(, )
#embed "html/roles.js" suffix(, )
#embed "html/model.js" suffix(, )
#embed "html/timeline.js" suffix(, )
#embed "html/navigation.js" suffix(, )
};
static const unsigned char links_head[] = {
#embed "html/head.html" suffix(, )
#embed "html/style.css" suffix(, )
#embed "html/links.html" suffix(, )
};
static const unsigned char links_code[] = {
#embed "html/core.js" suffix(, )
#embed "html/links.js" suffix(, )
};
static const unsigned char search_head[] = {
#embed "html/head.html" suffix(, )
#embed "html/style.css" suffix(, )
#embed "html/search.html" suffix(, )
};
static const unsigned char search_code[] = {
#embed "html/core.js" suffix(, )
#embed "html/search.js" suffix(, )
};
static const unsigned char vary_head[] = {
#embed "html/head.html" suffix(, )
#embed "html/style.css" suffix(, )
#embed "html/vary.html" suffix(, )
};
static const unsigned char vary_code[] = {
#embed "html/core.js" suffix(, )
#embed "html/vary.js" suffix(, )
};

/* The parts of an HTML report before and after its data. */
struct html_page {
	const unsigned char *head, *code;
	size_t n_head, n_code;
};

static const struct html_page run_page = {page_head, page_code, sizeof(page_head),
					  sizeof(page_code)};
static const struct html_page compare_page = {page_head, compare_code, sizeof(page_head),
					      sizeof(compare_code)};
static const struct html_page links_page = {links_head, links_code, sizeof(links_head),
					    sizeof(links_code)};
static const struct html_page search_page = {search_head, search_code, sizeof(search_head),
					     sizeof(search_code)};
static const struct html_page vary_page = {vary_head, vary_code, sizeof(vary_head),
					   sizeof(vary_code)};

/* '<', '>' and '&' occur only in strings of the JSON, where \u003c means the same character. */
static int put_for_html(const char *s, size_t n, void *f)
{
	for (size_t i = 0; i < n; i++)
		if (s[i] == '<' || s[i] == '>' || s[i] == '&')
			fprintf(f, "\\u%04x", (unsigned int)s[i]);
		else
			putc_unlocked(s[i], f);
	return 0;
}

static void put_html(FILE *f, const struct html_page *page, json_t *summary, json_t *lanes)
{
	json_auto_t *data = json_pack("{s:O, s:O*}", "summary", summary, "lanes", lanes);

	fwrite(page->head, 1, page->n_head, f);
	fputs("<script id=\"data\" type=\"application/json\">", f);
	json_dump_callback(data, put_for_html, f, JSON_COMPACT | JSON_ENSURE_ASCII);
	fputs("</script>\n<script>\n", f);
	fwrite(page->code, 1, page->n_code, f);
	fputs("</script></body></html>\n", f);
}

static int write_html(const struct report_dir *d, const char *name, const struct html_page *page,
		      json_t *summary, json_t *lanes, struct error *err)
{
	FILE *f = open_tmp(d, name);

	if (f)
		put_html(f, page, summary, lanes);
	return commit_tmp(d, name, f, err);
}

static int open_dir(const char *dir, struct report_dir *ret, struct error *err)
{
	*ret = (struct report_dir){open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC), dir};
	return ret->fd < 0 ? err__set(err, -EIO, "%s: cannot be opened", dir) : 0;
}

static void cleanup_dir(const struct report_dir *d)
{
	safe_close(d->fd);
}

int report__links(const char *dir, const struct history *h, json_t *summary, struct error *err)
{
	_cleanup_(cleanup_dir) struct report_dir d;
	int r = open_dir(dir, &d, err);

	if (r)
		return r;
	r = write_json(&d, "summary.json", summary, err);
	if (r)
		return r;
	r = write_string(&d, "junit.xml", report__junit(h, summary), err);
	if (r)
		return r;
	return write_html(&d, "report.html", &links_page, summary, NULL, err);
}

int report__search(const char *dir, json_t *coverage, struct error *err)
{
	_cleanup_(cleanup_dir) struct report_dir d;
	int r = open_dir(dir, &d, err);

	if (r)
		return r;
	return write_html(&d, "explore.html", &search_page, coverage, NULL, err);
}

int report__vary(const char *dir, json_t *result, struct error *err)
{
	_cleanup_(cleanup_dir) struct report_dir d;
	int r = open_dir(dir, &d, err);

	if (r)
		return r;
	r = write_json(&d, "vary.json", result, err);
	if (r)
		return r;
	return write_html(&d, "explore.html", &vary_page, result, NULL, err);
}

/* Two runs must fit into the size of one page, so it has no logs. */
static json_t *lanes_without_logs(const struct report_run *run)
{
	json_t *lanes = report__lanes(run->h, run->summary);

	json_object_del(lanes, "logs");
	return lanes;
}

int report__compare(const char *dir, const struct report_run *before,
		    const struct report_run *after, json_t *comparison, struct error *err)
{
	json_auto_t *lanes = lanes_without_logs(after), *summary = json_copy(after->summary);
	_cleanup_(cleanup_dir) struct report_dir d;
	int r = open_dir(dir, &d, err);

	if (r)
		return r;
	json_object_set(summary, "comparison", comparison);
	json_object_set_new(summary, "before",
			    json_pack("{s:O, s:o}", "summary", before->summary, "lanes",
				      lanes_without_logs(before)));
	return write_html(&d, "compare.html", &compare_page, summary, lanes, err);
}

static void bound_rates(const json_t *rows)
{
	const json_t *row;
	size_t i;

	json_array_foreach(rows, i, row) {
		json_object_set_new(json_object_get(row, "bounds"), "requests_per_s",
				    json_string("at least"));
		bound_rates(json_object_get(row, "workloads"));
	}
}

void report__live(FILE *f, const char *dir, const struct history *h)
{
	static const char *const judged[] = {"verdict", "finding_details", "expectations",
					     "defaults"};
	static const char policy[] = "default-src 'none';";
	json_auto_t *summary = judge__summary_with_phases(h), *lanes = report__lanes(h, summary);
	const unsigned char *at = memmem(page_head, sizeof(page_head), policy, strlen(policy));
	struct html_page rest = run_page;

	/* A run that is still in progress would be judged as if it had crashed. */
	for (size_t i = 0; i < ARRAY_SIZE(judged); i++)
		json_object_del(summary, judged[i]);
	/* A request is recorded when it completes, so a hang would look like a drop of the load. */
	bound_rates(json_object_get(summary, "phases"));
	/* A run that lasts until it is stopped has a nominal duration, too long for an axis. */
	json_object_set_new(
		summary, "live",
		json_pack("{s:o, s:b, s:o}", "dir", json_utf8(dir), "judges",
			  h->expect.n || h->n_workloads || h->n_resources || h->n_probes,
			  "until_us",
			  chart__us(h->duration_ns <= LIVE_AXIS_NS ? h->duration_ns : 0)));
	/* Unlike the file, this page asks its server whether the run goes on. */
	fwrite(page_head, 1, (size_t)(at - page_head), f);
	fputs("connect-src 'self'; ", f);
	rest.head = at;
	rest.n_head -= (size_t)(at - page_head);
	put_html(f, &rest, summary, lanes);
}

int report__summary(const char *dir, json_t **ret_summary, struct error *err)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	int r = history__load(dir, &h, err);

	if (r)
		return r;
	*ret_summary = judge__summary_with_phases(h);
	return 0;
}

struct plots_job {
	const struct history *h;
	json_t *lanes;
	char *csv;
};

static void *compute_plots(void *arg)
{
	struct plots_job *d = arg;

	d->lanes = report__lanes(d->h, NULL);
	d->csv = report__series_csv(d->h);
	return NULL;
}

/* The settings of the workloads, with one element for all nodes that have the same value. */
static json_t *settings_json(const struct history *h)
{
	json_auto_t *by_key = json_object(), *listed = json_object();
	json_t *all = json_array();

	for (size_t i = 0; i < h->n_settings; i++) {
		const struct history_setting *s = &h->settings[i];
		_cleanup_free_ char *key =
			xasprintf("%d %s %s=%s", s->workload, s->source, s->name, s->value);
		_cleanup_free_ char *at_node = xasprintf("%d %s", s->node, key);
		json_t *nodes = json_object_get(by_key, key);

		if (!nodes) {
			nodes = json_array();
			json_object_set_new(by_key, key, nodes);
			json_array_append_new(all, json_pack("{s:s,s:s,s:s,s:s,s:O}", "workload",
							     h->workloads[s->workload].name, "name",
							     s->name, "value", s->value, "source",
							     s->source, "nodes", nodes));
		}
		/* Clients that are restarted report their settings again. */
		if (!json_object_get(listed, at_node))
			json_array_append_new(nodes, json_string(history__node(h, s->node)));
		json_object_set_new(listed, at_node, json_true());
	}
	return all;
}

/*
 * Compute the summary and the plots in parallel, because users wait for the verdict of a long run.
 */
static json_t *analyse(const struct history *h, json_t **ret_lanes, char **ret_csv)
{
	struct plots_job d = {.h = h};
	json_t *summary;
	pthread_t thread;
	bool threaded = !pthread_create(&thread, NULL, compute_plots, &d);

	summary = judge__summary_with_phases(h);
	if (threaded)
		pthread_join(thread, NULL);
	else
		compute_plots(&d);
	if (h->cure && summary__verdict(summary) == VERDICT_FAIL)
		json_object_set_new(summary, "cure", json_string(h->cure));
	if (h->n_settings)
		json_object_set_new(summary, "settings", settings_json(h));
	report__add_arrival_histograms(h, summary, d.lanes);
	*ret_lanes = d.lanes;
	*ret_csv = d.csv;
	return summary;
}

int report__write(const char *dir, const struct history *h, json_t **ret_summary, struct error *err)
{
	_cleanup_free_ char *csv = NULL;
	json_auto_t *lanes = NULL, *summary = analyse(h, &lanes, &csv);
	_cleanup_(cleanup_dir) struct report_dir d;
	int r = open_dir(dir, &d, err);

	if (r)
		return r;
	r = write_json(&d, "summary.json", summary, err);
	if (r)
		return r;
	r = write_string(&d, "series.csv", TAKE_PTR(csv), err);
	if (r)
		return r;
	r = write_string(&d, "junit.xml", report__junit(h, summary), err);
	if (r)
		return r;
	r = write_string(&d, "summary.md", report__markdown(summary), err);
	if (r)
		return r;
	r = write_html(&d, "report.html", &run_page, summary, lanes, err);

	if (r)
		return r;
	fsync(d.fd); /* for the renames; the contents are already synced */
	if (ret_summary)
		*ret_summary = TAKE_PTR(summary);
	return 0;
}

int report__render(const char *dir, json_t **ret_summary, struct error *err)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	int r = history__load(dir, &h, err);

	if (r)
		return r;
	return report__write(dir, h, ret_summary, err);
}
