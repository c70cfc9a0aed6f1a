// SPDX-License-Identifier: GPL-2.0-only
/*
 * merge.c: reads all files twice. The first reading finds what must be known before the first line
 * is written: names, where and how each file ends, and how many nodes armed each occurrence of a
 * fault. The second reading merges the lines.
 */
#include "record/merge/merge_internal.h"
#include "lib/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/heap.h"

#include <string.h>

#define TIME_MOST 1000000000000000LL /* limit for times in files from elsewhere: 12 days */

/* --- first reading: run events ---------------------------------------------------------------- */

/*
 * Limit the clock values to what history.h reads. The run event is from another machine and may
 * have any values. If the offset is larger than the limit, nothing is certain about this clock.
 */
static void bound_clock(struct part *p)
{
	if (p->clock_epsilon_ns < 0)
		p->clock_epsilon_ns = RECORD_CLOCK_UNKNOWN;
	if (p->clock_epsilon_ns > TIME_MOST)
		p->clock_epsilon_ns = TIME_MOST;
	if (p->clock_offset_ns == RECORD_CLOCK_UNKNOWN ||
	    (p->clock_offset_ns >= -TIME_MOST && p->clock_offset_ns <= TIME_MOST))
		return;
	p->clock_offset_ns = p->clock_offset_ns < 0 ? -TIME_MOST : TIME_MOST;
	p->clock_epsilon_ns = TIME_MOST;
}

static int take_run(struct merge *m, struct part *p, const struct merge_input *from)
{
	if (strcmp(p->type, "run") != 0)
		return merge__bad(m, p, "event `%s`: expected the run event first", p->type);
	p->run = part__json(m, p);
	if (!p->run)
		return m->err->code;
	if (!json_is_string(json_object_get(p->run, "name")))
		return merge__bad(m, p, "event `run`: `name` is missing");
	if (json_object_get(p->run, "cluster"))
		return merge__bad(m, p, "this record is of several nodes already");
	if (json__integer(p->run, "version", 0) != 1)
		return merge__bad(m, p, "event `run`: expected `version` 1");
	p->node = xstrdup(from->node ?: json__text(p->run, "node", "node"));
	p->clock_offset_ns =
		from->clock_offset_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_offset_ns
			: json__integer(p->run, "clock_offset_ns", RECORD_CLOCK_UNKNOWN);
	p->clock_epsilon_ns =
		from->clock_epsilon_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_epsilon_ns
			: json__integer(p->run, "clock_epsilon_ns", RECORD_CLOCK_UNKNOWN);
	bound_clock(p);
	return 0;
}

static int open_part(struct merge *m, struct part *p, const struct merge_input *from)
{
	int r;

	p->file = from->file;
	p->key = INT64_MIN;
	p->f = fopen(from->file, "re");
	if (!p->f)
		return err__set(m->err, -errno, "%s: %s", p->file, strerror(errno));
	r = part__next(m, p);
	return r <= 0 ? r : take_run(m, p, from);
}

static int make_host(struct merge *m, struct part *p)
{
	json_auto_t *s = json_string(p->node);
	_cleanup_free_ char *text = json_dumps(s, JSON_ENCODE_ANY);

	if (!s)
		return err__set(m->err, -EINVAL, "%s: a node's name is not UTF-8", p->file);
	p->host = xasprintf(",\"host\":%s", text);
	return 0;
}

static void make_faults(struct merge *m)
{
	const json_t *x;
	size_t k, n = 0;

	for (size_t i = 0; i < m->n; i++)
		n += json_array_size(json_object_get(m->parts[i].run, "faults"));
	m->faults = xcalloc(n + 1, sizeof(*m->faults));
	m->index = json_object();
	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(json_object_get(m->parts[i].run, "faults"), k, x) {
			const char *name = json__text(x, "name", NULL);

			if (!name || json_object_get(m->index, name))
				continue;
			json_object_set_new(m->index, name, json_integer((json_int_t)m->n_faults));
			m->faults[m->n_faults++].name = name;
		}
	for (size_t i = 0; i < m->n; i++) {
		struct part *p = &m->parts[i];

		p->open = xcalloc(m->n_faults + 1, sizeof(*p->open));
		p->cleared = xcalloc(m->n_faults + 1, sizeof(json_t *));
		for (k = 0; k < m->n_faults; k++)
			p->open[k] = -1;
	}
}

/* --- first reading: the rest ------------------------------------------------------------------ */

static int scan_place(struct merge *m, struct part *p)
{
	json_auto_t *o = part__json(m, p);

	if (!o)
		return m->err->code;
	if (!strcmp(json__text(o, "event", ""), "joined"))
		bins__place(m, p, json_object_get(o, "place"));
	return 0;
}

static int scan_line(struct merge *m, struct part *p)
{
	if (!p->events++ || p->t_ns < p->from_ns)
		p->from_ns = p->t_ns;
	if (p->t_ns > p->last_ns)
		p->last_ns = p->t_ns;
	if (p->end)
		return merge__bad(m, p, "event `%s`: it comes after the end event", p->type);
	if (!strcmp(p->type, "run"))
		return merge__bad(m, p, "event `run`: there can be only one");
	if (!strcmp(p->type, "fault"))
		return fault__scan(m, p);
	if (!strcmp(p->type, "place"))
		return scan_place(m, p);
	if (strcmp(p->type, "end") != 0)
		return 0;
	p->end = part__json(m, p);
	return p->end ? 0 : m->err->code;
}

/* When the process joined the run; 0: at the start, or the time is not valid. */
static int64_t joined(const json_t *run)
{
	int64_t t = json__integer(run, "joined_ns", 0);

	return t > 0 && t <= TIME_MOST ? t : 0;
}

static int scan(struct merge *m, struct part *p)
{
	const json_t *x;
	size_t i;
	int r;

	json_array_foreach(json_object_get(p->run, "places"), i, x)
		if (json_is_true(json_object_get(x, "here")))
			bins__place(m, p, json_object_get(x, "place"));
	/* if the process was killed before it recorded any event */
	p->from_ns = p->last_ns = joined(p->run);
	while ((r = part__next(m, p)) > 0 && !(r = scan_line(m, p)))
		;
	fault__scan_end(m, p);
	p->events++; /* the run event */
	return r;
}

static int by_node(const void *a, const void *b)
{
	const struct part *x = a, *y = b;
	return strcmp(x->node, y->node) ?: COMPARE_1(from_ns) ?: strcmp(x->file, y->file);
}

static bool is_first(const struct merge *m, size_t i)
{
	return !i || strcmp(m->parts[i - 1].node, m->parts[i].node) != 0;
}

static void number_nodes(struct merge *m)
{
	m->n_nodes = 0;
	for (size_t i = 0; i < m->n; i++) {
		struct part *p = &m->parts[i];

		m->n_nodes += is_first(m, i);
		p->node_index = m->n_nodes - 1;
		p->segment = is_first(m, i) ? 0 : p[-1].segment + 1;
		p->last_segment = i + 1 == m->n || is_first(m, i + 1);
	}
}

/* Is @p a record of the same run as the first file? */
static int check_same(struct merge *m, const struct part *p)
{
	const char *a = json__text(m->parts[0].run, "name", NULL);
	const char *b = json__text(p->run, "name", NULL);

	if (!strcmp(a, b))
		return 0;
	return err__set(m->err, -EINVAL, "%s is of run `%.100s`, %s of run `%.100s`",
			m->parts[0].file, a, p->file, b);
}

static int read_first(struct merge *m)
{
	int r = 0;

	/* sort by node, so that the places of each node can be collected */
	qsort(m->parts, m->n, sizeof(*m->parts), by_node);
	number_nodes(m);
	m->here = xcalloc(m->n_nodes + 1, sizeof(json_t *));
	m->anywhere = json_object();
	for (size_t i = 0; i < m->n_nodes; i++)
		m->here[i] = json_object();
	make_faults(m);
	for (size_t i = 0; i < m->n && !r; i++) {
		r = check_same(m, &m->parts[i]);
		r = r ?: make_host(m, &m->parts[i]);
		r = r ?: scan(m, &m->parts[i]);
	}
	/* sort again: now the segments of a node can be in the order of their times */
	qsort(m->parts, m->n, sizeof(*m->parts), by_node);
	number_nodes(m);
	return r;
}

/* --- second reading --------------------------------------------------------------------------- */

/* People read the text of a note without its "host", so begin it with the node. */
static int tell_note(struct merge *m, struct part *p)
{
	json_auto_t *o = part__json(m, p);
	const char *text = json__text(o, "text", NULL);

	if (!o)
		return m->err->code;
	if (text)
		json_object_set_new(o, "text", json_sprintf("%s: %s", p->node, text));
	json_object_del(o, "t_ns");
	json_object_del(o, "type");
	return merge__emit(m, p->type, p->t_ns, json_incref(o));
}

static int tell_line(struct merge *m, struct part *p)
{
	if (!strcmp(p->type, "fault"))
		return fault__tell(m, p);
	if (!strcmp(p->type, "phase"))
		return phase__tell(m, p);
	if (!strcmp(p->type, "bins"))
		return bins__tell(m, p);
	if (!strcmp(p->type, "note") || !strcmp(p->type, "guard"))
		return tell_note(m, p);
	if (!strcmp(p->type, "run") || !strcmp(p->type, "end"))
		return 0;
	return part__copy(m, p);
}

#define SECONDS(ns) ((double)(ns) / NS_PER_S)

static int tell_end(struct merge *m, struct part *p)
{
	const char *status = json__text(p->end, "status", NULL);
	const char *cut = p->cut ? ", in the middle of a line" : "";
	int r = fault__tell_end(m, p);

	if (r)
		return r;
	if (!p->last_segment)
		return merge__note(
			m, p->last_ns,
			"%s: its record ends at %.3f s%s%s%s, and goes on at %.3f s: in between, no fault was active there and nothing was recorded",
			p->node, SECONDS(p->last_ns), status ? " (" : "", status ?: cut,
			status ? ")" : "", SECONDS(p[1].from_ns));
	if (p->end)
		return 0;
	return merge__note(
		m, p->last_ns,
		"%s: its record ends at %.3f s without an end event%s: the process was killed, or the rest is missing; later faults and events of this node are not known",
		p->node, SECONDS(p->last_ns), cut);
}

/* Read the next line of @p, and queue it by its time. If there is none, write how the file ends. */
static int queue(struct merge *m, struct heap *h, struct part *p)
{
	int r = part__next(m, p);

	if (r > 0)
		heap__set(h, (size_t)(p - m->parts), p->key);
	else if (!r)
		r = tell_end(m, p);
	return r < 0 ? r : 0;
}

static int read_second(struct merge *m)
{
	_cleanup_(heap__reset) struct heap h = {0};
	size_t i;
	int r = 0;

	heap__init(&h, m->n);
	for (i = 0; i < m->n && !r; i++) {
		r = part__rewind(m, &m->parts[i]);
		r = r < 0 ? r : queue(m, &h, &m->parts[i]); /* what follows the run event */
	}
	while (!r && (i = heap__pop(&h, INT64_MAX)) != SIZE_MAX) {
		r = tell_line(m, &m->parts[i]);
		r = r ?: queue(m, &h, &m->parts[i]);
	}
	return r;
}

static int write_all(struct merge *m, size_t left_out)
{
	int r = merge__run(m);

	if (!r && left_out)
		r = merge__note(m, 0, "%zu of the records hold no whole event and are left out",
				left_out);
	r = r ?: read_second(m);
	return r ?: merge__end(m);
}

/* Write to a temporary file, and rename it to @out when it is complete. */
static int write_out(struct merge *m, const char *out, size_t left_out)
{
	_cleanup_free_ char *tmp = xasprintf("%s.%d.tmp", out, (int)getpid());
	int r;

	m->out = fopen(tmp, "we");
	if (!m->out)
		return err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	r = write_all(m, left_out);
	if (!r && (fflush(m->out) || fsync(fileno(m->out)) < 0))
		r = err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	if (fclose(m->out) && !r)
		r = err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	if (!r && rename(tmp, out) < 0)
		r = err__set(m->err, -errno, "%s: %s", out, strerror(errno));
	if (r)
		unlink(tmp);
	return r;
}

static void cleanup_merge(struct merge *m)
{
	for (size_t i = 0; i < m->n; i++)
		part__free(&m->parts[i], m->n_faults);
	for (size_t i = 0; m->here && i < m->n_nodes; i++)
		json_decref(m->here[i]);
	for (size_t i = 0; i < m->n_faults; i++)
		free(m->faults[i].v);
	free(m->faults);
	free(m->here);
	free(m->parts);
	json_decref(m->anywhere);
	json_decref(m->index);
}

int record__merge(const struct merge_input *parts, size_t n, const json_t *missing, const char *out,
		  struct error *err)
{
	struct error unasked = {0};
	_cleanup_(cleanup_merge) struct merge m = {
		.missing = missing,
		.err = err ?: &unasked,
	};
	int r = 0;

	m.parts = xcalloc(n + 1, sizeof(*m.parts));
	for (size_t i = 0; i < n && !r; i++) {
		struct part *p = &m.parts[m.n++];

		r = open_part(&m, p, &parts[i]);
		if (r || p->run)
			continue;
		part__free(p, 0);
		*p = (struct part){0};
		m.n--;
	}
	if (r)
		return r;
	if (!m.n)
		return err__set(m.err, -EINVAL, "%s: no event was recorded",
				n ? parts[0].file : "no record");
	r = read_first(&m);
	return r ?: write_out(&m, out, n - m.n);
}
