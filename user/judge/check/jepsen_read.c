// SPDX-License-Identifier: GPL-2.0-only
/* jepsen_read.c: parses histories in Jepsen's format (jepsen.h). */
#include "judge/check/check.h"
#include "judge/check/edn.h"
#include "judge/check/jepsen.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/error.h"
#include "lib/algo/intern.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"

#include <errno.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum shape {
	ONE,	  /* a value */
	TWO,	  /* [arg value] */
	ALL,	  /* [value ...]: the entire contents */
	BALANCES, /* {account balance ...} or [balance ...], of which the sum counts */
	IGNORED,
};

static const struct verb {
	enum checker c;
	const char *f;
	enum check_kind kind;
	enum shape shape;
	bool in_completion; /* only the completion has the value */
} verbs[] = {
	{CHECKER_REGISTER, "read", CHECK_READ, ONE, true},
	{CHECKER_REGISTER, "write", CHECK_WRITE, ONE, false},
	{CHECKER_SESSION, "read", CHECK_READ, ONE, true},
	{CHECKER_SESSION, "write", CHECK_WRITE, ONE, false},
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
	{CHECKER_BANK, "read", CHECK_READ, BALANCES, true},
	{CHECKER_BANK, "transfer", CHECK_WRITE, IGNORED, false},
	{CHECKER_LOCK, "acquire", CHECK_ACQUIRE, ONE, true},
	{CHECKER_LOCK, "release", CHECK_RELEASE, ONE, true},
};

/* The values that an operation of shape ALL returned. */
struct full_read {
	size_t op;
	json_t *values; /* NULL without a response */
};

struct jepsen_process {
	const struct verb *verb; /* NULL if no operation is pending */
	size_t op;
};

struct jepsen_reader {
	enum checker c;
	struct edn edn;
	struct jepsen *j;
	const char *at; /* start of the current event */
	size_t line;
	int64_t base, now;
	struct intern names; /* of processes */
	struct jepsen_process *processes;
	size_t n_processes;
	struct full_read *lists;
	size_t n_lists;
	struct intern holders; /* process and key */
	int64_t *acquisitions; /* by holder: its last acquisition */
	size_t n_acquisitions;
	bool tokens; /* the file numbers the acquisitions */
};

static void cleanup_reader(struct jepsen_reader *r)
{
	for (size_t i = 0; i < r->n_lists; i++)
		json_decref(r->lists[i].values);
	intern__reset(&r->names);
	intern__reset(&r->holders);
	free(r->processes);
	free(r->lists);
	free(r->acquisitions);
}

static void add(struct jepsen_reader *r, size_t line, struct check_op op)
{
	*ARRAY_ADD(r->j->ops, r->j->n) = op;
	*ARRAY_ADD(r->j->lines, r->j->n_lines) = (uint32_t)line;
}

/* ---- values ---- */

static uint32_t intern_value(struct intern *names, const json_t *x)
{
	_cleanup_free_ char *text = x ? json_dumps(x, JSON_ENCODE_ANY | JSON_COMPACT) : xstrdup("");

	return intern__put(names, text, strlen(text) + 1);
}

/* An integer is unchanged, nil becomes CHECK_NIL, and any other value is interned. */
static int parse_scalar(struct jepsen_reader *r, const json_t *x, bool may_be_nil, int64_t *ret)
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
		return edn__error(&r->edn, r->at, "expected an integer as the value");
	*ret = JEPSEN_INTERNED + intern_value(&r->j->values, x);
	return 0;
}

static int parse_key(struct jepsen_reader *r, const json_t *x, struct check_op *op)
{
	uint32_t key = intern_value(&r->j->keys, x);

	if (key >= CHECK_KEYS)
		return edn__error(&r->edn, r->at, "more than %u keys", CHECK_KEYS);
	op->key = key;
	return 0;
}

/* Sets the id of the acquisition: the one in the file, or else a new one. */
static void parse_acquisition(struct jepsen_reader *r, const json_t *x, bool completed,
			      struct check_op *op)
{
	struct {
		int32_t process;
		uint32_t key;
	} who = {op->process, op->key};
	uint32_t holder = intern__put(&r->holders, &who, sizeof(who));

	if (holder == r->n_acquisitions)
		ARRAY_ADD(r->acquisitions, r->n_acquisitions);
	r->tokens |= json_is_integer(x);
	if (json_is_integer(x))
		op->value = json_integer_value(x);
	else if (op->value == CHECK_NIL)
		op->value = op->kind == CHECK_RELEASE && r->acquisitions[holder]
				    ? r->acquisitions[holder]
				    : -(int64_t)r->j->n - 1;
	if (completed && op->kind == CHECK_ACQUIRE)
		r->acquisitions[holder] = op->value;
}

/* Replaces the values in @x by their numbers. */
static int parse_list(struct jepsen_reader *r, json_t *x)
{
	if (!json_is_array(x))
		return edn__error(&r->edn, r->at, "expected a list of all values, such as [1 2 3]");
	for (size_t i = 0; i < json_array_size(x); i++) {
		int64_t v = 0;
		int e = parse_scalar(r, json_array_get(x, i), false, &v);

		if (e)
			return e;
		json_array_set_new(x, i, json_integer(v));
	}
	return 0;
}

/*
 * Jepsen reports the balance of a missing account as nil, and its checker fails such a read. Its
 * total is then CHECK_NIL. Until bank_reads(), op->arg says whether any account was found.
 */
static int parse_total(struct jepsen_reader *r, json_t *x, struct check_op *op)
{
	json_auto_t *balances = json_is_array(x) ? json_incref(x) : json_array();
	const char *account;
	int64_t total = 0;
	bool any = false, missing = false;
	json_t *balance;
	size_t i;

	if (!json_is_array(x) && !json_is_object(x) && !json_is_null(x))
		return edn__error(&r->edn, r->at, "expected the balances, such as {0 40, 1 60}");
	json_object_foreach(x, account, balance)
		json_array_append(balances, balance);
	json_array_foreach(balances, i, balance) {
		if ((!json_is_integer(balance) && !json_is_null(balance)) ||
		    ckd_add(&total, total, json_integer_value(balance)))
			return edn__error(&r->edn, r->at, "expected integers as the balances");
		any |= json_is_integer(balance);
		missing |= json_is_null(balance);
	}
	op->value = missing ? CHECK_NIL : total;
	op->arg = any;
	return 0;
}

/* With @completed, @x is the value of the completion rather than of the invocation. */
static int parse_value(struct jepsen_reader *r, const struct verb *v, json_t *x, bool completed,
		       struct check_op *op)
{
	json_t *second = json_array_get(x, 1);
	bool keyed = json_array_size(x) == 2 && (v->shape == ONE || json_is_array(second) ||
						 (r->c == CHECKER_BANK && json_is_object(second)));
	int e;

	if (!v->in_completion || !completed || keyed) {
		e = parse_key(r, keyed ? json_array_get(x, 0) : NULL, op);
		if (e)
			return e;
	}
	if (keyed && v->shape == BALANCES &&
	    (json_is_array(json_array_get(x, 0)) || json_is_object(json_array_get(x, 0))))
		return edn__error(&r->edn, r->at,
				  "expected the balances as a map, such as {0 45, 1 55}");
	x = keyed ? second : x;
	if (r->c == CHECKER_LOCK) {
		parse_acquisition(r, x, completed, op);
		return 0;
	}
	if ((v->in_completion && !completed) || v->shape == IGNORED)
		return 0;
	if (v->shape == BALANCES)
		return parse_total(r, x, op);
	if (v->shape == ALL)
		return parse_list(r, x);
	if (v->shape == ONE)
		return parse_scalar(r, x, v->in_completion,
				    r->c == CHECKER_COUNTER && !v->in_completion ? &op->arg
										 : &op->value);
	if (json_array_size(x) != 2)
		return edn__error(&r->edn, r->at, "expected a value as [%s]",
				  r->c == CHECKER_CAS ? "OLD NEW" : "ADDED TOTAL");
	e = parse_scalar(r, json_array_get(x, 0), r->c == CHECKER_CAS, &op->arg);
	if (e)
		return e;
	return parse_scalar(r, json_array_get(x, 1), false, &op->value);
}

/* ---- events ---- */

static int find_verb(struct jepsen_reader *r, const json_t *o, const struct verb **ret)
{
	const char *f = json__text(o, "f", NULL), *names[ARRAY_SIZE(verbs)];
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
		names[n++] = verbs[i].f;
		snprintf(all + strlen(all), sizeof(all) - strlen(all), "%s%s", n > 1 ? ", " : "",
			 verbs[i].f);
	}
	return edn__error(&r->edn, r->at, ":f is `%.40s`%s; expected one of %s for a %s", f ?: "",
			  suggest__hint(f ?: "", names, n, hint), all, checker__name(r->c));
}

static int invoke(struct jepsen_reader *r, const json_t *o, int32_t process,
		  struct jepsen_process *p)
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
		return edn__error(
			&r->edn, r->at,
			"process %d invokes an operation, but the one on line %u has not completed",
			process, r->j->lines[p->op]);
	e = find_verb(r, o, &v);
	if (e)
		return e;
	op.kind = v->kind;
	e = parse_value(r, v, json_object_get(o, "value"), false, &op);
	if (e)
		return e;
	*p = (struct jepsen_process){v, r->j->n};
	add(r, r->line, op);
	r->j->n_invoked++;
	if (v->shape == ALL)
		ARRAY_ADD(r->lists, r->n_lists)->op = p->op;
	return 0;
}

static int complete(struct jepsen_reader *r, const json_t *o, enum check_outcome outcome,
		    struct jepsen_process *p)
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
	return v->in_completion ? parse_value(r, v, value, true, op) : 0;
}

/* Sets the time of event @o. Times are strictly increasing, to preserve the file's order. */
static void advance_time(struct jepsen_reader *r, const json_t *o)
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
	if (!r->j->timed && at > CHECK_T_MAX / 2) /* Unix timestamps */
		r->base = at;
	r->j->timed = true;
	at -= at > r->base ? r->base : at;
	r->now = at > r->now && at < CHECK_T_MAX / 2 ? at : r->now + 1;
}

static int parse_event(struct jepsen_reader *r, const json_t *o)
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
	advance_time(r, o);
	if (i == ARRAY_SIZE(types) - 1)
		return invoke(r, o, number, &r->processes[id]);
	if (r->processes[id].verb)
		return complete(r, o, (enum check_outcome)i, &r->processes[id]);
	return i == CHECK_UNKNOWN
		       ? 0
		       : edn__error(&r->edn, r->at, "process %d has no pending operation", number);
}

/* ---- reads of the entire contents ---- */

static int drains(struct jepsen_reader *r)
{
	for (size_t i = 0; i < r->n_lists; i++) {
		struct check_op op = r->j->ops[r->lists[i].op];
		uint32_t line = r->j->lines[r->lists[i].op];
		json_t *v;
		size_t k;

		if (op.outcome == CHECK_UNKNOWN)
			return err__set(
				r->edn.err, -EINVAL,
				"%s:%u:1: this drain is indeterminate, so the history cannot be checked",
				r->edn.name, line);
		json_array_foreach(r->lists[i].values, k, v) {
			op.value = json_integer_value(v);
			add(r, line, op);
		}
	}
	return 0;
}

/*
 * An element of a set. Only two of its reads can show a violation: the first that found it, and the
 * last that did not.
 */
struct set_reads {
	uint32_t key;
	int64_t value;
	size_t found, missed; /* operation + 1 */
};

ORDER_BY(by_element, struct set_reads, key, value);

static void list_elements(struct jepsen_reader *r, struct set_reads **v, size_t *n)
{
	size_t m = 0;

	for (size_t i = 0; i < r->j->n; i++)
		if (r->j->ops[i].kind == CHECK_ADD)
			*ARRAY_ADD(*v, *n) =
				(struct set_reads){r->j->ops[i].key, r->j->ops[i].value, 0, 0};
	for (size_t i = 0; i < r->n_lists; i++) {
		json_t *x;
		size_t k;

		json_array_foreach(r->lists[i].values, k, x) {
			*ARRAY_ADD(*v, *n) = (struct set_reads){r->j->ops[r->lists[i].op].key,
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

static void apply_full_read(struct jepsen_reader *r, const struct full_read *l, struct set_reads *v,
			    size_t n)
{
	const struct check_op *ops = r->j->ops, *read = &ops[l->op];
	size_t first = LOWER_BOUND(n, at, v[at].key < read->key), k;
	_cleanup_free_ bool *found = xcalloc(n + 1, sizeof(*found));
	json_t *x;

	json_array_foreach(l->values, k, x) {
		struct set_reads e = {read->key, json_integer_value(x), 0, 0};

		found[(struct set_reads *)bsearch(&e, v, n, sizeof(*v), by_element) - v] = true;
	}
	for (size_t i = first; i < n && v[i].key == read->key; i++) {
		size_t *best = found[i] ? &v[i].found : &v[i].missed;
		const struct check_op *other = *best ? &ops[*best - 1] : NULL;

		if (!other || (found[i] ? read->complete_ns < other->complete_ns
					: read->invoke_ns > other->invoke_ns))
			*best = l->op + 1;
	}
}

static void set_reads(struct jepsen_reader *r)
{
	_cleanup_free_ struct set_reads *v = NULL;
	size_t n = 0;

	list_elements(r, &v, &n);
	for (size_t i = 0; i < r->n_lists; i++)
		if (r->lists[i].values)
			apply_full_read(r, &r->lists[i], v, n);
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
	/* The operations that were just added replace the reads of the whole set. */
	for (size_t i = 0; i < r->n_lists; i++)
		r->j->ops[r->lists[i].op].outcome = CHECK_FAIL;
}

/* ---- the whole history ---- */

/*
 * Keeps only the reads that succeeded, and gives each the @total that it must have. If that is
 * CHECK_NIL, reads from before the accounts were opened are skipped, and the next one of each key
 * has it.
 */
static int bank_reads(struct jepsen_reader *r, int64_t total)
{
	struct jepsen *j = r->j;
	_cleanup_free_ int64_t *totals = xcalloc(j->keys.n + 1, sizeof(*totals));
	size_t n = 0;

	for (size_t i = 0; i <= j->keys.n; i++)
		totals[i] = total;
	for (size_t i = 0; i < j->n; i++) {
		int64_t *of_key = &totals[j->ops[i].key];

		j->has_transfer |= j->ops[i].kind == CHECK_WRITE && j->ops[i].outcome != CHECK_FAIL;
		if (j->ops[i].kind != CHECK_READ || j->ops[i].outcome != CHECK_OK)
			continue;
		if (*of_key == CHECK_NIL && !j->ops[i].arg)
			continue;
		*of_key = *of_key == CHECK_NIL ? j->ops[i].value : *of_key;
		j->ops[i].arg = *of_key;
		j->lines[n] = j->lines[i];
		j->ops[n++] = j->ops[i];
	}
	j->n = j->n_lines = n;
	return n ? 0 : edn__error(&r->edn, r->edn.text, "no read of this history found an account");
}

static bool is_written(const struct jepsen *j, int64_t value)
{
	for (const struct check_op *op = j->ops; op < j->ops + j->n; op++)
		if (op->value == value && op->kind != CHECK_READ)
			return true;
	return false;
}

/*
 * Timestamps do not order different sessions, so a write before all others cannot stand for
 * @initial.
 */
static int session_reads(struct jepsen *j, int64_t initial)
{
	for (struct check_op *op = j->ops; op < j->ops + j->n; op++)
		if (op->value == initial)
			op->value = CHECK_NIL;
	return 0;
}

static int finish(struct jepsen_reader *r, int64_t initial)
{
	struct jepsen *j = r->j;

	if (r->c == CHECKER_BANK)
		return bank_reads(r, initial);
	/* "acquired it (3)" reads better than "(-3)". */
	for (size_t i = 0; r->c == CHECKER_LOCK && !r->tokens && i < j->n; i++)
		j->ops[i].value = -j->ops[i].value;
	if (r->c == CHECKER_SESSION && !is_written(j, initial))
		return session_reads(j, initial);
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

static int parse_events(struct jepsen_reader *r)
{
	char close = 0;

	if (edn__more(&r->edn) && strchr("[(", *r->edn.at))
		close = *r->edn.at++ == '[' ? ']' : ')';
	while (edn__more(&r->edn) && *r->edn.at != close) {
		json_auto_t *o = NULL;
		int e;

		r->line = edn__line(r->at, r->line, r->edn.at);
		r->at = r->edn.at;
		e = edn__read(&r->edn, &o);
		if (e)
			return e;
		e = parse_event(r, o);
		if (e)
			return e;
	}
	if (close && r->edn.at == r->edn.end)
		return edn__error(&r->edn, r->edn.end, "the history ends without its `%c`", close);
	if (!r->j->n)
		return edn__error(&r->edn, r->edn.text, "there is no operation in this history");
	return 0;
}

int jepsen__read(enum checker c, const char *name, const char *text, size_t len, int64_t initial,
		 struct jepsen *ret, struct error *err)
{
	_cleanup_(jepsen__free) struct jepsen j = {0};
	_cleanup_(cleanup_reader) struct jepsen_reader r = {
		.c = c,
		.edn = {name, text, text, text + len, err},
		.j = &j,
		.at = text,
		.line = 1,
	};
	int e;

	e = parse_events(&r);
	if (e)
		return e;
	e = finish(&r, initial);
	if (e)
		return e;
	*ret = j;
	j = (struct jepsen){0};
	return 0;
}

void jepsen__free(struct jepsen *j)
{
	free(j->ops);
	free(j->lines);
	intern__reset(&j->keys);
	intern__reset(&j->values);
	*j = (struct jepsen){0};
}
