// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/fair_queue.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <stdlib.h>
#include <sys/resource.h>

#define STEP_NS (200 * NS_PER_MS)
/*
 * Taking turns is not enough: the start of a run needs a dozen steps, and each would wait for a slow
 * object. So a namespace pauses after one, for this multiple of the time that it took.
 */
#define PAUSE_FACTOR 3

struct fair_entry {
	void *object;
	char *ns; /* a copy, because serving an object may free it */
	int64_t turn_ns, since_ns;
	size_t index;
};

ORDER_BY(by_turn, struct fair_entry, turn_ns, since_ns, index);

/* This includes the child of preflight.h. A busy host must not make an object count as slow. */
static int64_t cpu_time(void)
{
	struct rusage self = {0}, children = {0};

	getrusage(RUSAGE_SELF, &self);
	getrusage(RUSAGE_CHILDREN, &children);
	return (self.ru_utime.tv_sec + children.ru_utime.tv_sec) * NS_PER_S +
	       (self.ru_utime.tv_usec + children.ru_utime.tv_usec) * 1000;
}

static void clear_entries(struct fair_queue *q)
{
	for (size_t i = 0; i < q->n; i++)
		free(q->v[i].ns);
	free(TAKE_PTR(q->v));
	q->n = q->served = 0;
}

void fair_queue__reset(struct fair_queue *q)
{
	clear_entries(q);
	json_decref(q->turns);
	json_decref(q->pauses);
	*q = (struct fair_queue){0};
}

void fair_queue__begin(struct fair_queue *q, int64_t now_ns)
{
	const char *ns;
	json_t *until;
	void *next;

	clear_entries(q);
	q->start_ns = now_ns;
	q->turns = q->turns ?: json_object();
	q->pauses = q->pauses ?: json_object();
	json_object_foreach_safe(q->pauses, next, ns, until)
		if (json_integer_value(until) <= now_ns)
			json_object_del(q->pauses, ns);
}

int64_t fair_queue__ready_at(const struct fair_queue *q, const char *ns, int64_t due_ns,
			     bool urgent)
{
	const int64_t until_ns = urgent ? 0 : json__integer(q->pauses, ns, 0);

	return until_ns > due_ns ? until_ns : due_ns;
}

void fair_queue__add(struct fair_queue *q, void *object, const char *ns, int64_t since_ns,
		     bool urgent)
{
	const size_t index = q->n;

	if (fair_queue__ready_at(q, ns, 0, urgent) > q->start_ns)
		return;
	*ARRAY_ADD(q->v, q->n) = (struct fair_entry){
		object, xstrdup(ns), json__integer(q->turns, ns, 0), since_ns, index};
}

void *fair_queue__next(struct fair_queue *q, int64_t now_ns)
{
	const struct fair_entry *last = q->served ? &q->v[q->served - 1] : NULL;
	const int64_t elapsed_ns = now_ns - q->start_ns;
	const int64_t took_ns = now_ns - q->served_ns;
	int64_t used_ns;

	if (!q->n)
		return NULL;
	used_ns = cpu_time() - q->cpu_ns;
	q->cpu_ns += used_ns;
	q->served_ns = now_ns;
	if (!last) {
		qsort(q->v, q->n, sizeof(*q->v), by_turn);
		return q->v[q->served++].object;
	}
	/* After a long step, the others come first for as long again. */
	json_object_set_new(q->turns, last->ns, json_integer(now_ns + elapsed_ns));
	if (used_ns > STEP_NS)
		json_object_set_new(q->pauses, last->ns,
				    json_integer(now_ns + PAUSE_FACTOR * took_ns));
	if (elapsed_ns > STEP_NS)
		return NULL;
	if (q->served < q->n)
		return q->v[q->served++].object;
	/* Nothing waits, so the past no longer matters. */
	json_object_clear(q->turns);
	return NULL;
}
