/* SPDX-License-Identifier: GPL-2.0-only */
/* fixture.h: a fixture with the records of several nodes, and their merged history. */
#ifndef TESTS_REPORT_FIXTURE_H
#define TESTS_REPORT_FIXTURE_H

#include "record/merge/merge.h"
#include "record/reader/history.h"
#include "unit/judge/analysis/events.h"

#include <sys/stat.h>

#define FILES_MAX 8

struct fixture {
	char dir[64];
	char *paths[FILES_MAX];
	size_t n;
	char *out;
	struct error err;
};

static inline void fixture__open(struct fixture *s)
{
	*s = (struct fixture){0};
	snprintf(s->dir, sizeof(s->dir), "/tmp/test_merge.XXXXXX");
	assert_non_null(mkdtemp(s->dir));
	assert_true(asprintf(&s->out, "%s/events.jsonl", s->dir) > 0);
}

static inline void fixture__close(struct fixture *s)
{
	for (size_t i = 0; i < s->n; i++) {
		unlink(s->paths[i]);
		free(s->paths[i]);
	}
	unlink(s->out);
	free(s->out);
	assert_int_equal(rmdir(s->dir), 0); /* nothing else was left there */
}

/* Save the first @len bytes of the events as a separate file. */
static inline void fixture__add_bytes(struct fixture *s, const char *text, size_t len)
{
	_cleanup_fclose_ FILE *f = NULL;

	assert_true(s->n < FILES_MAX);
	assert_true(asprintf(&s->paths[s->n], "%s/%zu.jsonl", s->dir, s->n) > 0);
	f = fopen(s->paths[s->n], "w");
	assert_non_null(f);
	assert_int_equal(fwrite(text, 1, len, f), len);
	s->n++;
}

/* Save the events as a file, and clear them. */
static inline void fixture__add_record(struct fixture *s, struct ev_record *e)
{
	fclose(e->f);
	fixture__add_bytes(s, e->text, e->len);
	free(e->text);
}

/*
 * Merge the files without overriding nodes or clocks. Returns 0, or a negative errno with s->err.
 */
static inline int fixture__try_merge(struct fixture *s)
{
	struct merge_input parts[FILES_MAX];

	for (size_t i = 0; i < s->n; i++)
		parts[i] = (struct merge_input){s->paths[i], NULL, RECORD_CLOCK_UNKNOWN,
						RECORD_CLOCK_UNKNOWN};
	return record__merge(parts, s->n, NULL, s->out, &s->err);
}

static inline struct history *fixture__merge(struct fixture *s)
{
	struct history *h = NULL;

	if (fixture__try_merge(s))
		fail_msg("%s", s->err.msg);
	if (history__load(s->dir, &h, &s->err))
		fail_msg("%s", s->err.msg);
	return h;
}

/* Start the record of @node. @more has extra fields for its run event, with a leading comma. */
static inline void begin_record_with(struct ev_record *e, const char *node, const char *faults,
				     const char *more)
{
	ev__open(e);
	ev__line(e,
		 "{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"test\",\"seed\":42,"
		 "\"node\":\"%s\","
		 "\"kernel\":\"6.18\",\"duration_ns\":30000" MS_JSON
		 ",\"traffic_bin_ns\":100" MS_JSON
		 ",\"mechanism\":\"tcx\",\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[%s"
		 "],\"resources\":[" ROLES "],\"workloads\":[" CLIENTS "],\"expect\":[]%s}",
		 node, faults, more);
}

static inline void begin_record(struct ev_record *e, const char *node, const char *more)
{
	begin_record_with(e, node, CUT, more);
}

static inline const char *note_with(const struct history *h, const char *word)
{
	for (size_t i = 0; i < h->n_notes; i++)
		if (strstr(h->notes[i].text, word))
			return h->notes[i].text;
	return NULL;
}

#endif
