// SPDX-License-Identifier: GPL-2.0-only
/* jepsen_write.c: writes histories in Jepsen's format (jepsen.h). */
#include "judge/check/check.h"
#include "judge/check/jepsen.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/algo/intern.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct jepsen_event {
	int64_t t_ns;
	size_t op; /* index, or n for the final read of the entire contents */
	bool completion;
};

/* Jepsen gives a client a new process number after an indeterminate operation. */
struct jepsen_client {
	int32_t process;
	bool busy;
};

struct jepsen_writer {
	enum checker c;
	const struct check_op *ops;
	size_t n;
	struct jepsen_event *events;
	size_t n_events;
	int32_t *processes; /* by operation */
	struct intern names;
	struct jepsen_client *clients;
	size_t n_clients;
	int32_t next; /* the next unused process number */
	bool keyed, json;
};

static void cleanup_writer(struct jepsen_writer *w)
{
	intern__reset(&w->names);
	free(w->events);
	free(w->processes);
	free(w->clients);
}

/* Final operations of a set or queue are written as one: a read of all values, or a drain. */
static bool is_final(const struct check_op *o)
{
	return o->process < 0 && (o->kind == CHECK_CONTAINS || o->kind == CHECK_POP);
}

/* Operations with equal times are concurrent, so invocations sort before completions. */
ORDER_BY(by_time, struct jepsen_event, t_ns, completion, op);

static void list_events(struct jepsen_writer *w)
{
	int64_t first = INT64_MAX, last = INT64_MIN;

	w->events = xcalloc(2 * w->n + 2, sizeof(*w->events));
	w->processes = xcalloc(w->n + 1, sizeof(*w->processes));
	for (size_t i = 0; i < w->n; i++) {
		const struct check_op *o = &w->ops[i];

		w->next = o->process >= w->next ? o->process + 1 : w->next;
		w->keyed |= o->key != w->ops[0].key;
		if (is_final(o)) {
			first = o->invoke_ns < first ? o->invoke_ns : first;
			last = o->complete_ns > last ? o->complete_ns : last;
			continue;
		}
		w->events[w->n_events++] = (struct jepsen_event){o->invoke_ns, i, false};
		w->events[w->n_events++] = (struct jepsen_event){o->complete_ns, i, true};
	}
	if (first <= last) {
		w->events[w->n_events++] = (struct jepsen_event){first, w->n, false};
		w->events[w->n_events++] = (struct jepsen_event){last, w->n, true};
	}
	qsort(w->events, w->n_events, sizeof(*w->events), by_time);
}

static void name_process(struct jepsen_writer *w, const struct jepsen_event *e)
{
	const struct check_op *o = e->op < w->n ? &w->ops[e->op] : NULL;
	struct jepsen_client *client;
	uint32_t id;

	if (!o || o->process < 0 || o->kind == CHECK_EXPIRE) {
		if (!e->completion)
			w->processes[e->op] = w->next++;
		return;
	}
	id = intern__put(&w->names, &o->process, sizeof(o->process));
	if (id == w->n_clients)
		ARRAY_ADD(w->clients, w->n_clients)->process = o->process;
	client = &w->clients[id];
	if (!e->completion) {
		w->processes[e->op] = client->busy ? w->next++ : client->process;
		client->busy = true;
	} else if (w->processes[e->op] == client->process) {
		client->busy = false;
		if (o->outcome == CHECK_UNKNOWN)
			client->process = w->next++;
	}
}

/* ---- output ---- */

static void put_number(struct text *t, const struct jepsen_writer *w, int64_t v)
{
	if (v == CHECK_NIL)
		text__add(t, w->json ? "null" : "nil");
	else
		text__add(t, "%" PRId64, v);
}

static void put_final(struct text *t, const struct jepsen_writer *w)
{
	const char *comma = "";

	text__add(t, "[");
	for (size_t i = 0; i < w->n; i++) {
		const struct check_op *o = &w->ops[i];

		if (!is_final(o) || (o->kind == CHECK_CONTAINS ? !o->arg : o->value == CHECK_NIL))
			continue;
		text__add(t, "%s%" PRId64, comma, o->value);
		comma = ", ";
	}
	text__add(t, "]");
}

static bool returns_total(const struct jepsen_writer *w, const struct check_op *o)
{
	return w->c == CHECKER_COUNTER && o->kind == CHECK_ADD && o->value != CHECK_NIL;
}

static void put_value(struct text *t, const struct jepsen_writer *w, const struct jepsen_event *e)
{
	const struct check_op *o = &w->ops[e->op];
	bool known = e->completion && o->outcome == CHECK_OK;

	if (w->keyed)
		text__add(t, "[%u, ", o->key);
	if (o->kind == CHECK_CAS || o->kind == CHECK_CAS_MISMATCH || returns_total(w, o)) {
		text__add(t, "[");
		put_number(t, w, o->arg);
		text__add(t, ", ");
		put_number(t, w, known || !returns_total(w, o) ? o->value : CHECK_NIL);
		text__add(t, "]");
	} else if (o->kind == CHECK_READ || o->kind == CHECK_POP) {
		put_number(t, w, known ? o->value : CHECK_NIL);
	} else {
		put_number(t, w, w->c == CHECKER_COUNTER ? o->arg : o->value);
	}
	if (w->keyed)
		text__add(t, "]");
}

static const char *verb(const struct jepsen_writer *w, const struct jepsen_event *e)
{
	static const char *const verbs[] = {
		[CHECK_READ] = "read",	      [CHECK_WRITE] = "write",
		[CHECK_CAS] = "cas",	      [CHECK_ADD] = "add",
		[CHECK_CONTAINS] = "read",    [CHECK_PUSH] = "enqueue",
		[CHECK_POP] = "dequeue",      [CHECK_ACQUIRE] = "acquire",
		[CHECK_RELEASE] = "release",  [CHECK_EXPIRE] = "release",
		[CHECK_CAS_MISMATCH] = "cas",
	};

	if (e->op == w->n)
		return w->c == CHECKER_SET ? "read" : "drain";
	return returns_total(w, &w->ops[e->op]) ? "add-and-get" : verbs[w->ops[e->op].kind];
}

static const char *type(const struct jepsen_writer *w, const struct jepsen_event *e)
{
	const struct check_op *o = &w->ops[e->op];

	if (!e->completion)
		return "invoke";
	if (e->op == w->n)
		return "ok";
	if (o->kind == CHECK_CAS_MISMATCH || o->outcome == CHECK_FAIL)
		return "fail";
	return o->outcome == CHECK_OK ? "ok" : "info";
}

int jepsen__write(enum checker c, const struct check_op *ops, size_t n, bool json, FILE *out)
{
	_cleanup_(cleanup_writer) struct jepsen_writer w = {
		.c = c, .ops = ops, .n = n, .json = json};

	list_events(&w);
	for (size_t i = 0; i < w.n_events; i++) {
		const struct jepsen_event *e = &w.events[i];
		_cleanup_(cleanup_text) struct text value = {0};

		name_process(&w, e);
		if (e->op < n)
			put_value(&value, &w, e);
		else if (e->completion)
			put_final(&value, &w);
		else
			put_number(&value, &w, CHECK_NIL);
		fprintf(out,
			json ? "{\"index\": %zu, \"type\": \"%s\", \"process\": %d, \"f\": \"%s\", \"value\": %s, \"time\": %" PRId64
			       "}\n"
			     : "{:index %zu, :type :%s, :process %d, :f :%s, :value %s, :time %" PRId64
			       "}\n",
			i, type(&w, e), w.processes[e->op], verb(&w, e), value.v, e->t_ns);
	}
	return ferror(out) ? -EIO : 0;
}
