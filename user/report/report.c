// SPDX-License-Identifier: GPL-2.0-only
/*
 * report.c: writes the files that people read. Each file is written under a temporary name, synced
 * and renamed. So after a kill, or on a full disk, there is the old file or the new one, never a
 * part of it.
 *
 * report.html is one file: head, data, scripts. Names in the data come from users and servers. So
 * the data is in a script element of type application/json, as pure ASCII, and all characters that
 * are special in HTML are escaped.
 */
#include "report/report.h"

#include "judge/judge.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "links_code.h"
#include "links_head.h"
#include "map_code.h"
#include "map_head.h"
#include "page_code.h"
#include "page_head.h"

#include <fcntl.h>
#include <pthread.h>
#include <string.h>

struct directory {
	int fd;
	const char *path;
};

static void name_new(const char *name, char ret[64])
{
	snprintf(ret, 64, ".%s.%d.tmp", name, (int)getpid());
}

/* Open the file that will replace @name. NULL with errno. */
static FILE *begin(const struct directory *d, const char *name)
{
	char tmp[64];
	int fd;

	name_new(name, tmp);
	/*
	 * Not a file that is there: in the directory of a user, it may be another name of a file of
	 * root's.
	 */
	unlinkat(d->fd, tmp, 0);
	fd = openat(d->fd, tmp, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	return fd < 0 ? NULL : fdopen(fd, "w");
}

/* Close @f, the result of begin(), and replace @name by it. */
static int replace(const struct directory *d, const char *name, FILE *f, struct error *err)
{
	char tmp[64];
	int r = 0;

	name_new(name, tmp);
	if (!f || ferror(f) || fflush(f) || fsync(fileno(f)) < 0)
		r = errno ? -errno : -EIO;
	if (f && fclose(f) && !r)
		r = -errno;
	if (!r && renameat(d->fd, tmp, d->fd, name) < 0)
		r = -errno;
	if (!r)
		return 0;
	unlinkat(d->fd, tmp, 0);
	return err__set(err, r, "%s/%s: cannot be written: %s", d->path, name, strerror(-r));
}

/* Replace @name by @text, which is freed. */
static int write_text(const struct directory *d, const char *name, char *text, struct error *err)
{
	FILE *f = begin(d, name);

	if (f)
		fputs(text, f);
	free(text);
	return replace(d, name, f, err);
}

static int write_json(const struct directory *d, const json_t *summary, struct error *err)
{
	FILE *f = begin(d, "summary.json");

	if (f) {
		json_dumpf(summary, f, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
		fputc('\n', f);
	}
	return replace(d, "summary.json", f, err);
}

/* The parts of an HTML report before and after its data. */
struct page {
	const unsigned char *head, *code;
	size_t n_head, n_code;
};

static const struct page run_page = {page_head, page_code, sizeof(page_head), sizeof(page_code)};
static const struct page links_page = {links_head, links_code, sizeof(links_head),
				       sizeof(links_code)};
static const struct page map_page = {map_head, map_code, sizeof(map_head), sizeof(map_code)};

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

static int write_html(const struct directory *d, const char *name, const struct page *page,
		      json_t *summary, json_t *lanes, struct error *err)
{
	json_auto_t *data = json_pack("{s:O, s:O*}", "summary", summary, "lanes", lanes);
	FILE *f = begin(d, name);

	if (f) {
		fwrite(page->head, 1, page->n_head, f);
		fputs("<script id=\"data\" type=\"application/json\">", f);
		json_dump_callback(data, put_for_html, f, JSON_COMPACT | JSON_ENSURE_ASCII);
		fputs("</script>\n", f);
		fwrite(page->code, 1, page->n_code, f);
	}
	return replace(d, name, f, err);
}

static int open_dir(const char *dir, struct directory *ret, struct error *err)
{
	*ret = (struct directory){open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC), dir};
	return ret->fd < 0 ? err__set(err, -EIO, "%s: cannot be opened", dir) : 0;
}

static void cleanup_dir(const struct directory *d)
{
	safe_close(d->fd);
}

int report__links(const char *dir, const struct history *h, json_t *summary, struct error *err)
{
	_cleanup_(cleanup_dir) struct directory d;

	return open_dir(dir, &d, err)
		       ?: write_json(&d, summary, err)
		       ?: write_text(&d, "junit.xml", report__junit(h, summary), err)
		       ?: write_html(&d, "report.html", &links_page, summary, NULL, err);
}

int report__search(const char *dir, json_t *map, struct error *err)
{
	_cleanup_(cleanup_dir) struct directory d;

	return open_dir(dir, &d, err) ?: write_html(&d, "explore.html", &map_page, map, NULL, err);
}

int report__summary(const char *dir, json_t **ret_summary, struct error *err)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	int r = history__load(dir, &h, err);

	if (!r)
		*ret_summary = judge__summary(h);
	return r;
}

struct drawing {
	const struct history *h;
	json_t *lanes;
};

static void *draw(void *arg)
{
	struct drawing *d = arg;

	d->lanes = report__lanes(d->h, NULL);
	return NULL;
}

/* Make the summary and the lanes at the same time: people wait for the verdict of a long run. */
static json_t *analyse(const struct history *h, json_t **ret_lanes)
{
	struct drawing d = {.h = h};
	json_t *summary;
	pthread_t thread;
	bool apart = !pthread_create(&thread, NULL, draw, &d);

	summary = judge__summary(h);
	if (apart)
		pthread_join(thread, NULL);
	else
		draw(&d);
	report__add_phase_plot(h, summary, d.lanes);
	*ret_lanes = d.lanes;
	return summary;
}

int report__write(const char *dir, const struct history *h, json_t **ret_summary, struct error *err)
{
	json_auto_t *lanes = NULL, *summary = analyse(h, &lanes);
	_cleanup_(cleanup_dir) struct directory d;
	int r = open_dir(dir, &d, err)
			?: write_json(&d, summary, err)
			?: write_text(&d, "series.csv", report__series_csv(h), err)
			?: write_text(&d, "junit.xml", report__junit(h, summary), err)
			?: write_html(&d, "report.html", &run_page, summary, lanes, err);

	if (r)
		return r;
	fsync(d.fd); /* also sync the names; the contents are on disk already */
	if (ret_summary)
		*ret_summary = TAKE_PTR(summary);
	return 0;
}

int report__render(const char *dir, json_t **ret_summary, struct error *err)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	int r = history__load(dir, &h, err);

	return r ?: report__write(dir, h, ret_summary, err);
}
