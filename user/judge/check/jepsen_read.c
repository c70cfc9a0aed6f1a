// SPDX-License-Identifier: GPL-2.0-only
/* jepsen_read.c: reads histories in the form of Jepsen. jepsen_write.c writes them. */
#include "judge/check/check.h"
#include "judge/check/edn.h"
#include "judge/check/jepsen.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/error.h"
#include "lib/intern.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/nearest.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum shape {
	ONE, /* a value */
	TWO, /* [arg value] */
	ALL, /* [value ...]: everything that is there */
};

static const struct verb {
	enum checker c;
	const char *f;
	enum check_kind kind;
	enum shape shape;
	bool told; /* only the answer has the value */
} verbs[] = {
	{CHECKER_REGISTER, "read", CHECK_READ, ONE, true},
	{CHECKER_REGISTER, "write", CHECK_WRITE, ONE, false},
	{CHECKER_CAS, "read", CHECK_READ, ONE, true},
	{CHECKER_CAS, "write", CHECK_WRITE, ONE, false},
	{CHECKER_CAS, "cas", CHECK_CAS, TWO, false},
	{CHECKER_SET, "read", CHECK_CONTAINS, ALL, true},
	{CHECKER_SET, "add", CHECK_ADD, ONE, false},
	{CHECKER_QUEUE, "enqueue", CHECK_PUSH, ONE, false},
	{CHECKER_QUEUE, "dequeue", CHECK_POP, ONE, true},
	{CHECKER_QUEUE, "drain", CHECK_POP, ALL, true},
	{CHECKER_COUNTER, "read", CHECK_READ, ONE, true},
	{CHECKER_COUNTER, "add", CHECK_ADD, ONE, false},
	{CHECKER_COUNTER, "add-and-get", CHECK_ADD, TWO, true},
	{CHECKER_LOCK, "acquire", CHECK_ACQUIRE, ONE, true},
	{CHECKER_LOCK, "release", CHECK_RELEASE, ONE, true},
};

/* The values that an operation of shape ALL found. */
struct list {
	size_t op;
	json_t *values; /* NULL: no answer */
};

struct process {
	const struct verb *verb; /* NULL: no operation is open */
	size_t op;
};

struct reading {
	enum checker c;
	struct edn edn;
	struct jepsen *j;
	const char *at; /* the event */
	size_t line;
	int64_t base, now;
	struct intern names; /* of processes */
	struct process *processes;
	size_t n_processes;
	struct list *lists;
	size_t n_lists;
	struct intern holders; /* process and key */
	int64_t *holds;	       /* by holder */
	size_t n_holds;
	bool tokens; /* the file numbers the holds */
};

static void cleanup_reading(struct reading *r)
{
	for (size_t i = 0; i < r->n_lists; i++)
		json_decref(r->lists[i].values);
	intern__reset(&r->names);
	intern__reset(&r->holders);
	free(r->processes);
	free(r->lists);
	free(r->holds);
}

static void add(struct reading *r, size_t line, struct check_op op)
{
	*ARRAY_ADD(r->j->ops, r->j->n) = op;
	*ARRAY_ADD(r->j->lines, r->j->n_lines) = (uint32_t)line;
}

/* ---- values ---- */

static uint32_t put_text(struct intern *names, const json_t *x)
{
	_cleanup_free_ char *text = x ? json_dumps(x, JSON_ENCODE_ANY | JSON_COMPACT) : xstrdup("");

	return intern__put(names, text, strlen(text) + 1);
}

/* A number stays as it is, nil becomes CHECK_NIL, and each other value gets its own number. */
static int take(struct reading *r, const json_t *x, bool may_be_nil, int64_t *ret)
{
	if (json_is_integer(x)) {
		*ret = json_integer_value(x);
		return 0;
	}
	if (!x || json_is_null(x)) {
		*ret = CHECK_NIL;
		return may_be_nil ? 0 : edn__error(&r->edn, r->at, "expected a value, found none");
	}
	if (r->c == CHECKER_COUNTER)
		return edn__error(&r->edn, r->at, "expected a whole number as the value");
	*ret = JEPSEN_INTERNED + put_text(&r->j->values, x);
	return 0;
}

static int take_key(struct reading *r, const json_t *x, struct check_op *op)
{
	uint32_t key = put_text(&r->j->keys, x);

	if (key >= CHECK_KEYS)
		return edn__error(&r->edn, r->at, "more than %u keys", CHECK_KEYS);
	op->key = key;
	return 0;
}

/* Set the number of the hold: from the file, or the next free one. */
static void take_hold(struct reading *r, const json_t *x, bool answered, struct check_op *op)
{
	struct {
		int32_t process;
		uint32_t key;
	} who = {op->process, op->key};
	uint32_t holder = intern__put(&r->holders, &who, sizeof(who));

	if (holder == r->n_holds)
		ARRAY_ADD(r->holds, r->n_holds);
	r->tokens |= json_is_integer(x);
	if (json_is_integer(x))
		op->value = json_integer_value(x);
	else if (op->value == CHECK_NIL)
		op->value = op->kind == CHECK_RELEASE && r->holds[holder] ? r->holds[holder]
									  : -(int64_t)r->j->n - 1;
	if (answered && op->kind == CHECK_ACQUIRE)
		r->holds[holder] = op->value;
}

/* Replace the values in @x by their numbers. */
static int take_all(struct reading *r, json_t *x)
{
	size_t n = json_array_size(x);
	int64_t v = 0;
	int e = json_is_array(x) ? 0
				 : edn__error(&r->edn, r->at,
					      "expected all values that are there, as [1 2 3]");

	for (size_t i = 0; i < n && !e; i++) {
		e = take(r, json_array_get(x, i), false, &v);
		json_array_set_new(x, i, json_integer(v));
	}
	return e;
}

/* @answered: the value is that of the answer. */
static int take_value(struct reading *r, const struct verb *v, json_t *x, bool answered,
		      struct check_op *op)
{
	json_t *second = json_array_get(x, 1);
	bool keyed = json_array_size(x) == 2 && (v->shape == ONE || json_is_array(second));
	int e = 0;

	if (!v->told || !answered || keyed)
		e = take_key(r, keyed ? json_array_get(x, 0) : NULL, op);
	x = keyed ? second : x;
	if (e)
		return e;
	if (r->c == CHECKER_LOCK)
		return take_hold(r, x, answered, op), 0;
	if (v->told && !answered)
		return 0;
	if (v->shape == ALL)
		return take_all(r, x);
	if (v->shape == ONE)
		return take(r, x, v->told,
			    r->c == CHECKER_COUNTER && !v->told ? &op->arg : &op->value);
	if (json_array_size(x) != 2)
		return edn__error(&r->edn, r->at, "expected a value as [%s]",
				  r->c == CHECKER_CAS ? "OLD NEW" : "ADDED TOTAL");
	e = take(r, json_array_get(x, 0), r->c == CHECKER_CAS, &op->arg);
	return e ? e : take(r, json_array_get(x, 1), false, &op->value);
}

/* ---- events ---- */

static int find_verb(struct reading *r, const json_t *o, const struct verb **ret)
{
	const char *f = json__text(o, "f", NULL), *words[ARRAY_SIZE(verbs)];
	enum checker c = r->c == CHECKER_FIFO ? CHECKER_QUEUE : r->c;
	char all[128] = "", hint[HINT_SIZE];
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++) {
		if (verbs[i].c != c)
			continue;
		if (f && !strcmp(verbs[i].f, f)) {
			*ret = &verbs[i];
			return 0;
		}
		words[n++] = verbs[i].f;
		snprintf(all + strlen(all), sizeof(all) - strlen(all), "%s%s", n > 1 ? ", " : "",
			 verbs[i].f);
	}
	return edn__error(&r->edn, r->at, ":f is `%.40s`%s; expected one of %s for a %s", f ?: "",
			  nearest__hint(f ?: "", words, n, hint), all, checker__name(r->c));
}

static int begin(struct reading *r, const json_t *o, int32_t process, struct process *p)
{
	struct check_op op = {
		.invoke_ns = r->now,
		.complete_ns = r->now,
		.value = CHECK_NIL,
		.process = process,
		.outcome = CHECK_UNKNOWN,
	};
	const struct verb *v = NULL;
	int e;

	if (p->verb)
		return edn__error(&r->edn, r->at,
				  "process %d begins an operation, but that of line %u has no end",
				  process, r->j->lines[p->op]);
	e = find_verb(r, o, &v);
	if (e)
		return e;
	op.kind = v->kind;
	e = take_value(r, v, json_object_get(o, "value"), false, &op);
	if (e)
		return e;
	*p = (struct process){v, r->j->n};
	add(r, r->line, op);
	r->j->n_begun++;
	if (v->shape == ALL)
		ARRAY_ADD(r->lists, r->n_lists)->op = p->op;
	return 0;
}

static int end(struct reading *r, const json_t *o, enum check_outcome outcome, struct process *p)
{
	struct check_op *op = &r->j->ops[p->op];
	json_t *value = json_object_get(o, "value"), *second = json_array_get(value, 1);
	const struct verb *v = p->verb;

	p->verb = NULL;
	op->complete_ns = r->now;
	op->outcome = outcome;
	if (outcome != CHECK_OK)
		return 0;
	for (size_t i = r->n_lists; v->shape == ALL && i-- > 0;)
		if (r->lists[i].op == p->op) {
			r->lists[i].values = json_incref(
				json_array_size(value) == 2 && json_is_array(second) ? second
										     : value);
			break;
		}
	return v->told ? take_value(r, v, value, true, op) : 0;
}

/* Set the time of event @o. It always increases: events happened in the order of the file. */
static void tick(struct reading *r, const json_t *o)
{
	const json_t *t = json_object_get(o, "time");
	int64_t at = 0;

	if (!json_is_number(t)) {
		r->now += NS_PER_MS;
		return;
	}
	if (json_is_integer(t))
		at = json_integer_value(t);
	else if (json_real_value(t) > 0 && json_real_value(t) < 9e18)
		at = (int64_t)json_real_value(t);
	if (!r->j->timed && at > CHECK_T_MAX / 2) /* the times are since 1970 */
		r->base = at;
	r->j->timed = true;
	at -= at > r->base ? r->base : at;
	r->now = at > r->now && at < CHECK_T_MAX / 2 ? at : r->now + 1;
}

static int event(struct reading *r, const json_t *o)
{
	static const char *const types[] = {"ok", "fail", "info",
					    "invoke"}; /* enum check_outcome */
	const json_t *process = json_object_get(o, "process");
	const char *type = json__text(o, "type", "");
	uint32_t id, i = 0;
	int32_t number;

	if (!json_is_object(o))
		return edn__error(
			&r->edn, r->at,
			"expected an event, as {:type :invoke, :process 0, :f :read, :value nil}");
	if (json_is_string(process)) /* :nemesis, which injects the faults */
		return 0;
	number = (int32_t)json_integer_value(process);
	if (!json_is_integer(process) || number != json_integer_value(process))
		return edn__error(&r->edn, r->at, "expected a number as :process");
	while (i < ARRAY_SIZE(types) && strcmp(types[i], type) != 0)
		i++;
	if (i == ARRAY_SIZE(types))
		return edn__error(&r->edn, r->at,
				  ":type is `%.40s`; expected one of invoke, ok, fail, info", type);
	id = intern__put(&r->names, &number, sizeof(number));
	if (id == r->n_processes)
		ARRAY_ADD(r->processes, r->n_processes);
	tick(r, o);
	if (i == ARRAY_SIZE(types) - 1)
		return begin(r, o, number, &r->processes[id]);
	if (r->processes[id].verb)
		return end(r, o, (enum check_outcome)i, &r->processes[id]);
	return i == CHECK_UNKNOWN
		       ? 0
		       : edn__error(&r->edn, r->at, "process %d has begun no operation", number);
}

/* ---- reads of everything ---- */

static int drains(struct reading *r)
{
	for (size_t i = 0; i < r->n_lists; i++) {
		struct check_op op = r->j->ops[r->lists[i].op];
		uint32_t line = r->j->lines[r->lists[i].op];
		json_t *v;
		size_t k;

		if (op.outcome == CHECK_UNKNOWN)
			return err__set(
				r->edn.err, -EINVAL,
				"%s:%u:1: nobody knows what this drain took out: such a history cannot be checked",
				r->edn.name, line);
		json_array_foreach(r->lists[i].values, k, v) {
			op.value = json_integer_value(v);
			add(r, line, op);
		}
	}
	return 0;
}

/*
 * A value of a set. Only two of its reads can show an error: the first one that found it, and the
 * last one that did not.
 */
struct element {
	uint32_t key;
	int64_t value;
	size_t found, missed; /* operation + 1 */
};

ORDER_BY(by_element, struct element, key, value);

static void list_elements(struct reading *r, struct element **v, size_t *n)
{
	size_t m = 0;

	for (size_t i = 0; i < r->j->n; i++)
		if (r->j->ops[i].kind == CHECK_ADD)
			*ARRAY_ADD(*v, *n) =
				(struct element){r->j->ops[i].key, r->j->ops[i].value, 0, 0};
	for (size_t i = 0; i < r->n_lists; i++) {
		json_t *x;
		size_t k;

		json_array_foreach(r->lists[i].values, k, x) {
			*ARRAY_ADD(*v, *n) = (struct element){r->j->ops[r->lists[i].op].key,
							      json_integer_value(x), 0, 0};
		}
	}
	if (*n)
		qsort(*v, *n, sizeof(**v), by_element);
	for (size_t i = 0; i < *n; i++)
		if (!m || by_element(&(*v)[m - 1], &(*v)[i]))
			(*v)[m++] = (*v)[i];
	*n = m;
}

static void look(struct reading *r, const struct list *l, struct element *v, size_t n)
{
	const struct check_op *ops = r->j->ops, *read = &ops[l->op];
	size_t first = LOWER_BOUND(n, at, v[at].key < read->key), k;
	_cleanup_free_ bool *found = xcalloc(n + 1, sizeof(*found));
	json_t *x;

	json_array_foreach(l->values, k, x) {
		struct element e = {read->key, json_integer_value(x), 0, 0};

		found[(struct element *)bsearch(&e, v, n, sizeof(*v), by_element) - v] = true;
	}
	for (size_t i = first; i < n && v[i].key == read->key; i++) {
		size_t *best = found[i] ? &v[i].found : &v[i].missed;
		const struct check_op *other = *best ? &ops[*best - 1] : NULL;

		if (!other || (found[i] ? read->complete_ns < other->complete_ns
					: read->invoke_ns > other->invoke_ns))
			*best = l->op + 1;
	}
}

static void set_reads(struct reading *r)
{
	_cleanup_free_ struct element *v = NULL;
	size_t n = 0;

	list_elements(r, &v, &n);
	for (size_t i = 0; i < r->n_lists; i++)
		if (r->lists[i].values)
			look(r, &r->lists[i], v, n);
	for (size_t i = 0; i < 2 * n; i++) {
		size_t at = i % 2 ? v[i / 2].missed : v[i / 2].found;
		struct check_op op;

		if (!at)
			continue;
		op = r->j->ops[at - 1];
		op.value = v[i / 2].value;
		op.arg = i % 2 == 0;
		add(r, r->j->lines[at - 1], op);
	}
	/* the reads of all values are replaced by the operations that were added */
	for (size_t i = 0; i < r->n_lists; i++)
		r->j->ops[r->lists[i].op].outcome = CHECK_FAIL;
}

/* ---- the whole ---- */

static int finish(struct reading *r, int64_t initial)
{
	struct jepsen *j = r->j;

	/* "acquired it (3)" is better read than "(-3)" */
	for (size_t i = 0; r->c == CHECKER_LOCK && !r->tokens && i < j->n; i++)
		j->ops[i].value = -j->ops[i].value;
	for (uint32_t k = 0; initial != CHECK_NIL && k < j->keys.n; k++) {
		struct check_op op = {.value = initial, .process = -1, .kind = CHECK_WRITE};

		op.key = k;
		add(r, 0, op);
	}
	if (r->c != CHECKER_SET)
		return drains(r);
	set_reads(r);
	return 0;
}

int jepsen__read(enum checker c, const char *name, const char *text, size_t len, int64_t initial,
		 struct jepsen *ret, struct error *err)
{
	struct jepsen j = {0};
	_cleanup_(cleanup_reading) struct reading r = {
		.c = c,
		.edn = {name, text, text, text + len, err},
		.j = &j,
		.at = text,
		.line = 1,
	};
	char close = 0;
	int e = 0;

	if (edn__more(&r.edn) && strchr("[(", *r.edn.at))
		close = *r.edn.at++ == '[' ? ']' : ')';
	while (!e && edn__more(&r.edn) && *r.edn.at != close) {
		json_auto_t *o = NULL;

		r.line = edn__line(r.at, r.line, r.edn.at);
		r.at = r.edn.at;
		e = edn__read(&r.edn, &o);
		e = e ? e : event(&r, o);
	}
	if (!e && close && r.edn.at == r.edn.end)
		e = edn__error(&r.edn, r.edn.end, "the history ends without its `%c`", close);
	if (!e && !j.n)
		e = edn__error(&r.edn, text, "there is no operation in this history");
	e = e ? e : finish(&r, initial);
	if (e)
		jepsen__free(&j);
	else
		*ret = j;
	return e;
}

void jepsen__free(struct jepsen *j)
{
	free(j->ops);
	free(j->lines);
	intern__reset(&j->keys);
	intern__reset(&j->values);
	*j = (struct jepsen){0};
}
