// SPDX-License-Identifier: GPL-2.0-only
/*
 * slow.c: finds the longest time in which the answers to a workload took far longer than usual,
 * while no fault was active.
 *
 * The run is cut into parts of at least a second and at least ten answers. A part ends if no answer
 * comes for three times as long: that is an outage. The usual time is that of the fastest part
 * before the first fault, or of the whole run if there was no fault. Far longer means ten times as
 * long, and at least 100 ms longer: less than that is normal on a busy machine. All these times are
 * medians of successful attempts, from when they were sent. Reads and writes of a workload are
 * judged separately, because only writes may wait for a disk.
 */
#include "judge/analysis/internal.h"
#include "lib/hist.h"

#include <stdlib.h>

#define TIMES 10
#define LONGER_NS (100 * NS_PER_MS)
#define ANSWERS 10		/* for a useful median */
#define SILENCE 3		/* times the least length of a part */
#define AFTER_NS (5 * NS_PER_S) /* slow answers up to this long after a fault are its effect */

struct part {
	int64_t from_ns, to_ns, median_ns;
};

struct course {
	int64_t width_ns;	  /* least length of a part */
	int64_t from_ns, last_ns; /* of the current part: its start, and its last answer */
	struct hist *hist;	  /* of the current part; NULL: the workload has no operations */
	struct part *v;
	size_t n;
	bool last; /* the end of the array */
};

static void cleanup_courses(struct course **c)
{
	for (struct course *x = *c; x && !x->last; x++) {
		free(x->hist);
		free(x->v);
	}
	free(*c);
}

static void end_part(struct course *c, int64_t at)
{
	if (c->hist->n >= ANSWERS)
		c->v[c->n++] = (struct part){c->from_ns, at, hist__quantile(c->hist, 0.5)};
	if (c->hist->n)
		*c->hist = (struct hist){0};
}

static void add_answer(struct course *c, const struct history_op *o)
{
	if (c->hist->n && o->return_ns - c->last_ns > SILENCE * c->width_ns)
		end_part(c, c->last_ns);
	else if (c->hist->n >= ANSWERS && o->return_ns - c->from_ns >= c->width_ns)
		end_part(c, o->return_ns);
	if (!c->hist->n)
		c->from_ns = o->return_ns;
	c->last_ns = o->return_ns;
	hist__add(c->hist, o->service_ns);
}

/* Each workload has two courses: one for writes, one for reads. */
static size_t course_of(const struct history_op *o)
{
	return 2 * (size_t)o->workload + (o->kind == OP_READ);
}

static void open_courses(const struct history *h, const struct timing *t, struct course *c,
			 size_t n_courses)
{
	_cleanup_free_ int64_t *n = xcalloc(n_courses + 1, sizeof(*n));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		n[course_of(&o)]++;
	}
	for (size_t w = 0; w < n_courses; w++) {
		if (!n[w])
			continue;
		c[w].width_ns = t->end_ns / (n[w] / (2 * ANSWERS) + 1);
		c[w].width_ns = c[w].width_ns > NS_PER_S ? c[w].width_ns : NS_PER_S;
		c[w].hist = xcalloc(1, sizeof(*c[w].hist));
		/* each part has at least ANSWERS answers, which limits their number */
		c[w].v = xcalloc((size_t)(n[w] / ANSWERS) + 1, sizeof(*c[w].v));
	}
}

/* Was there no fault from @from to @to, or shortly before? */
static bool is_quiet(const struct windows *faults, int64_t from, int64_t to)
{
	size_t i = windows__after(faults, from - AFTER_NS);

	return i == faults->n || faults->v[i].start_ns >= to;
}

static void find_slow(const struct course *c, int workload, const struct windows *faults,
		      struct clients *s)
{
	int64_t first_fault = faults->n ? faults->v[0].start_ns : INT64_MAX;
	int64_t usual = INT64_MAX, from = HISTORY_NONE, slowest = 0;

	for (size_t i = 0; i < c->n && c->v[i].to_ns <= first_fault; i++)
		usual = c->v[i].median_ns < usual ? c->v[i].median_ns : usual;
	if (usual == INT64_MAX)
		return;
	s->slow_ns = s->slow_ns < 0 ? 0 : s->slow_ns;
	for (size_t i = 0; i < c->n; i++) {
		const struct part *p = &c->v[i];
		bool slow = p->median_ns >= TIMES * usual && p->median_ns >= usual + LONGER_NS &&
			    is_quiet(faults, p->from_ns, p->to_ns);

		if (!slow || (i && p->from_ns != p[-1].to_ns)) {
			from = HISTORY_NONE;
			slowest = 0;
		}
		if (!slow)
			continue;
		from = from == HISTORY_NONE ? p->from_ns : from;
		slowest = p->median_ns > slowest ? p->median_ns : slowest;
		if (p->to_ns - from <= s->slow_ns)
			continue;
		s->slow_ns = p->to_ns - from;
		s->slow_from_ns = from;
		s->slow_workload = workload;
		s->slowest_ns = slowest;
		s->usual_ns = usual;
	}
}

void slow__find(const struct history *h, const struct timing *t, struct clients *ret)
{
	const struct windows *faults = &t->faults;
	const size_t n = 2 * h->n_workloads;
	_cleanup_(cleanup_courses) struct course *c = xcalloc(n + 1, sizeof(*c));
	int64_t first_fault = faults->n ? faults->v[0].start_ns : INT64_MAX;

	c[n].last = true;
	open_courses(h, t, c, n);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		for (size_t w = 0; o.return_ns >= first_fault && w < n; w++)
			if (c[w].hist)
				end_part(&c[w], first_fault);
		if (o.return_ns >= first_fault)
			first_fault = INT64_MAX;
		if (o.outcome == OP_OK && o.return_ns >= 0 && o.return_ns <= t->end_ns)
			add_answer(&c[course_of(&o)], &o);
	}
	for (size_t w = 0; w < n; w++) {
		if (!c[w].hist)
			continue;
		end_part(&c[w], c[w].last_ns);
		find_slow(&c[w], (int)(w / 2), faults, ret);
	}
}
