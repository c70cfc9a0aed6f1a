// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks.c: passes the recorded operations of each workload to the checkers (judge/check/check.h),
 * and writes the results into summary.json:
 *   name, check, verdict (pass|fail|unknown), violations, witness [], words
 * Each workload has one result with the name of its check. A lock also has one for its tokens
 * (NAME-tokens), and one for the tokens that the protected resource accepted (NAME-fence), if there
 * is a resource. A register or cas also has one for the final contents (NAME-final).
 *
 * A lease may end at any time after its length has passed since the acquire was sent. It cannot end
 * earlier, because the system cannot have started to count earlier.
 */
#include "judge/analysis/checks_internal.h"
#include "judge/check/jepsen.h"

#include <string.h>

/* For workload @w. A set has one operation for each intent, however often a value was sent. */
static struct checks begin(const struct history *h, size_t w)
{
	return (struct checks){.h = h,
			       .workload = w,
			       .n_tries = h->workloads[w].is_set ? h->n_ops : h->n_attempts,
			       .holes = history__is_incomplete(h)};
}

bool checks__op(const struct checks *c, size_t i, struct history_op *ret)
{
	if (!c->h->workloads[c->workload].is_set)
		return history__attempt(c->h, i, ret) && ret->workload == (int)c->workload;
	*ret = history__op(c->h, i);
	return ret->workload == (int)c->workload;
}

static void cleanup_checks(struct checks *c)
{
	check_stream__free(c->stream);
	final_homes__free(&c->homes);
	free(c->ops);
	free(c->from);
}

void checks__add(struct checks *c, int from, struct check_op op)
{
	if (c->foresee) {
		check_stream__foresee(c->stream, &op);
		return;
	}
	if (c->stream)
		check_stream__add(c->stream, &op);
	if (c->stream && from >= 0) {
		c->n_explained++;
		if (op.kind != CHECK_READ && c->homes.keys)
			final_homes__add(&c->homes, op.value, op.key);
		return;
	}
	*ARRAY_ADD(c->ops, c->n) = op;
	*ARRAY_ADD(c->from, c->n_from) = from;
}

/* ---- operations ---- */

/*
 * In a cluster, an operation lasts from its earliest to its latest possible time by a clock in the
 * middle of all hosts' clocks. So the order of two operations is only certain if the clocks are
 * good enough. Messages give these times.
 */
struct check_op checks__timed(const struct history *h, const struct history_op *o)
{
	static const enum check_outcome outcomes[] = {
		[OP_OK] = CHECK_OK, [OP_FAIL] = CHECK_FAIL, [OP_UNKNOWN] = CHECK_UNKNOWN};
	int64_t error = history__clock_error(h, o->host);

	return (struct check_op){
		.invoke_ns = o->invoke_ns == HISTORY_NONE ? HISTORY_NONE : o->invoke_ns - error,
		.complete_ns = o->return_ns + error,
		.value = o->value,
		.arg = o->aux,
		.process = o->client,
		.key = o->key == HISTORY_KEY_NONE ? 0 : (unsigned int)o->key,
		.outcome = outcomes[o->outcome],
	};
}

/* The error text that all systems use when a compare-and-set finds another value than expected. */
#define OTHER_VALUE "the value was another one"

void checks__add_op(struct checks *c, size_t i, const struct history_op *o)
{
	static const enum check_kind kinds[VERB_COUNT] = {
		[VERB_ADD] = CHECK_ADD,		[VERB_READ] = CHECK_READ,
		[VERB_WRITE] = CHECK_WRITE,	[VERB_CAS] = CHECK_CAS,
		[VERB_INC] = CHECK_ADD,		[VERB_PUSH] = CHECK_PUSH,
		[VERB_POP] = CHECK_POP,		[VERB_ACQUIRE] = CHECK_ACQUIRE,
		[VERB_RELEASE] = CHECK_RELEASE,
	};
	struct check_op op = checks__timed(c->h, o);

	op.kind = kinds[o->verb];
	if (o->verb == VERB_INC)
		op.arg = 1;
	if (o->verb == VERB_CAS && o->outcome == OP_FAIL && o->error &&
	    !strcmp(o->error, OTHER_VALUE)) {
		op.kind = CHECK_OTHER;
		op.outcome = CHECK_OK;
		checks__add(c, (int)i, op);
		return;
	}
	/* Reads of a set ask for the value that was written last: see reads.stale. */
	if (o->invoke_ns == HISTORY_NONE || o->outcome == OP_FAIL || o->verb == VERB_USE ||
	    (o->verb == VERB_READ && c->h->workloads[c->workload].is_set))
		return;
	checks__add(c, (int)i, op);
	if (o->verb != VERB_ACQUIRE || o->outcome != OP_OK || o->lease_ns == HISTORY_NONE)
		return;
	op.kind = CHECK_EXPIRE;
	op.outcome = CHECK_UNKNOWN;
	op.invoke_ns += o->lease_ns;
	op.complete_ns = op.invoke_ns;
	if (op.invoke_ns <= CHECK_T_MAX)
		checks__add(c, (int)i, op);
}

static void set_after(struct checks *c)
{
	c->after_ns = -CHECK_T_MAX;
	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op o = history__op(c->h, i);
		int64_t after = o.return_ns + history__clock_error(c->h, o.host);

		if (o.workload == (int)c->workload && after > c->after_ns)
			c->after_ns = after;
	}
}

struct retried {
	int64_t return_ns;
	size_t i;
};

ORDER_BY(by_return, struct retried, return_ns, i);

/* Add the operations in the order of time: the history has retried attempts at its end. */
static void add_ops(struct checks *c)
{
	_cleanup_free_ struct retried *v = NULL;
	size_t n = 0, next = 0;
	struct history_op o, again;

	set_after(c);
	for (size_t i = c->h->n_ops; i < c->n_tries; i++)
		if (checks__op(c, i, &o))
			*ARRAY_ADD(v, n) = (struct retried){o.return_ns, i};
	if (n)
		qsort(v, n, sizeof(*v), by_return);
	for (size_t i = 0; i <= c->h->n_ops; i++) {
		bool last = i == c->h->n_ops, there = !last && checks__op(c, i, &o);

		for (; next < n && (last || (there && v[next].return_ns < o.return_ns)); next++)
			if (checks__op(c, v[next].i, &again))
				checks__add_op(c, v[next].i, &again);
		if (there)
			checks__add_op(c, i, &o);
	}
}

/* ---- a set ---- */

/* Add the operations of a set and its final values, except those that explain each other. */
static bool add_set(struct checks *c, const struct claims *claims)
{
	_cleanup_free_ struct history_range *runs = NULL;
	_cleanup_(explained__free) struct explained known = {0};
	size_t n = 0, k = 0, n_ops;
	struct history_op o;

	if (!writes__final(c->h, c->workload, claims, &runs, &n))
		return false;
	if (!c->all)
		explained__make(c->h, c->workload, runs, n, &known);
	set_after(c);
	for (size_t i = 0; i < c->n_tries; i++) {
		if (!checks__op(c, i, &o))
			continue;
		if (explained__by(&o) && explained__has(&known, o.value))
			c->n_explained++;
		else
			checks__add_op(c, i, &o);
	}
	n_ops = c->n;
	for (size_t i = 0; i < n; i++)
		for (int64_t v = runs[i].first; v <= runs[i].last && k < c->h->n_ops; v++, k++) {
			struct check_op op = checks__final_op(c, -1, CHECK_CONTAINS, v);

			op.arg = 1;
			if (explained__has(&known, v))
				c->n_explained++;
			else
				checks__add(c, -1, op);
		}
	for (size_t i = 0; i < n_ops; i++) {
		struct check_op op = checks__final_op(c, -1, CHECK_CONTAINS, c->ops[i].value);

		op.invoke_ns = op.complete_ns = c->after_ns + 1;
		if (!runs__find(runs, n, op.value))
			checks__add(c, -1, op);
	}
	return true;
}

/* Could missing operations be the reason why @checker failed? */
static bool may_explain(enum checker checker)
{
	return checker == CHECKER_CAS || checker == CHECKER_LOCK || checker == CHECKER_COUNTER ||
	       checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
}

/* ---- what is said ---- */

static void say_pass(const struct checks *c, enum checker checker, const struct check_result *res,
		     struct text *t)
{
	if (checker == CHECKER_AGREE)
		text__add(t, "all final reads agree on ");
	else if (checker == CHECKER_FENCE)
		text__add(t, "no token was accepted after a greater one, of ");
	else if (checker == CHECKER_TOKEN)
		text__add(t, "each token is greater than those given before, over ");
	else
		text__add(t, "there is an order that explains all answers, of ");
	text__add(t, "%s",
		  as_several((int64_t)(c->n + c->n_explained), "operation", "operations").v);
	if (res->keys > 1)
		text__add(t, " on %zu keys", res->keys);
}

static void run(struct checks *c, enum checker checker, const char *suffix, const char *check,
		json_t *out)
{
	const struct check_names names = checks__names(c);
	struct check_result res = {0};
	struct error err = {0};
	struct text t = {0};
	bool doubtful;
	int r;

	if (c->holes && (checker == CHECKER_REGISTER || checker == CHECKER_SET))
		checks__leave_out_unwritten(c);
	r = check__history(checker, c->ops, c->n, NULL, &names, &res, &err);
	if (r) {
		checks__row(c, suffix, check, "unknown", NULL, err.msg, out);
		return;
	}
	if (c->part && res.verdict != CHECK_VIOLATION) {
		c->part = false; /* the other pieces may still be wrong */
		check_result__free(&res);
		return;
	}
	if (res.verdict == CHECK_PASS)
		say_pass(c, checker, &res, &t);
	if (res.verdict == CHECK_OPEN) {
		text__add(&t, "%s", res.reason);
		if (res.decided_ns > -CHECK_T_MAX)
			text__add(&t, "; all answers until %s can be explained",
				  as_time(res.decided_ns).v);
	}
	if (res.verdict == CHECK_VIOLATION && c->part) {
		text__add(&t, "%s; the check ended there", res.words);
		if (c->decided_ns > 0)
			text__add(&t, ": all answers until %s can be explained",
				  as_time(c->decided_ns).v);
	}
	doubtful = res.verdict == CHECK_VIOLATION && c->holes && may_explain(checker);
	if (doubtful)
		text__add(&t, "operations are missing from the record, which may explain this: %s",
			  res.words);
	checks__row(c, suffix, check, doubtful ? "unknown" : check_verdict__name(res.verdict), &res,
		    t.v ? t.v : res.words, out);
	free(t.v);
	check_result__free(&res);
}

/* ---- each check ---- */

/* Of a lock: the tokens that clients got, or those that the protected resource accepted. */
static void check_tokens(const struct history *h, size_t w, bool accepted, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);

	for (size_t i = 0; i < c.n_tries; i++) {
		struct check_op op;
		struct history_op o;

		if (!checks__op(&c, i, &o) || o.verb != (accepted ? VERB_USE : VERB_ACQUIRE) ||
		    o.outcome != OP_OK || (!accepted && o.aux == HISTORY_NONE))
			continue;
		op = checks__timed(h, &o);
		op.kind = accepted ? CHECK_WRITE : CHECK_ACQUIRE;
		if (accepted)
			op.arg = o.aux == HISTORY_NONE ? 0 : o.aux;
		else
			op.value = o.aux;
		checks__add(&c, (int)i, op);
	}
	if (c.n && accepted)
		run(&c, CHECKER_FENCE, "-fence", "fence", out);
	else if (c.n)
		run(&c, CHECKER_TOKEN, "-tokens", "token", out);
}

static void check_final(struct checks *all, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(all->h, all->workload);

	for (size_t i = 0; i < all->n; i++)
		if (all->from[i] < 0)
			checks__add(&c, -1, all->ops[i]);
	if (c.n)
		run(&c, CHECKER_AGREE, "-final", "agree", out);
}

/* @ret: the checker for a check, CHECKER_COUNT if there is none. */
static enum checker checker_of(const struct history_workload *w)
{
	if (!strcmp(w->check, "queue") && w->ordered)
		return CHECKER_FIFO;
	for (enum checker c = 0; c < CHECKER_COUNT; c++)
		if (!strcmp(w->check, checker__name(c)))
			return c;
	return CHECKER_COUNT; /* none, or of another version */
}

/* Collect the operations and the final reads. False: final reads are needed but missing. */
static bool collect(struct checks *c, enum checker checker, const struct claims *claims)
{
	if (checker == CHECKER_SET)
		return add_set(c, claims);
	add_ops(c);
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		checks__final_keys(c);
	else if (checker == CHECKER_COUNTER)
		checks__final_count(c);
	else if (checker == CHECKER_QUEUE || checker == CHECKER_FIFO)
		return checks__final_queue(c, claims);
	return true;
}

/* The further results for the operations of @c: see the top of this file. */
static void check_more(struct checks *c, enum checker checker, json_t *out)
{
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		check_final(c, out);
	if (checker == CHECKER_LOCK) {
		check_tokens(c->h, c->workload, false, out);
		check_tokens(c->h, c->workload, true, out);
	}
}

/* Shorter histories need little memory anyway. */
#define STREAM_MIN 100000
#define STREAM_PIECE 2000

/* The longest time between the start and the end of an operation. */
static int64_t longest(const struct checks *c)
{
	int64_t max = 0;

	for (size_t i = 0; i < c->n_tries; i++) {
		struct history_op o;

		if (checks__op(c, i, &o) && o.return_ns - o.invoke_ns > max)
			max = o.return_ns - o.invoke_ns;
	}
	return max;
}

/* With more operations, a check of the whole history would need more than 300 MB. */
#define WHOLE_MAX 1000000

/* Report the wrong piece. False: the whole history must be checked instead. */
static bool check_part(const struct checks *all, enum checker checker, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(all->h, all->workload);
	struct wrong_piece w = check_stream__wrong(all->stream);
	const char *check = all->h->workloads[all->workload].check;

	if (w.n) {
		checks__take_part(&c, &w);
		run(&c, checker, "", check, out);
	}
	if (!c.part && all->h->n_ops > WHOLE_MAX)
		checks__row(
			all, "", check, "unknown", NULL,
			"it cannot be decided in pieces, and the history is too long to be checked as a whole",
			out);
	return c.part || all->h->n_ops > WHOLE_MAX;
}

/*
 * Check the registers, the counter, the queue or the lock of a long run piece by piece. False: the
 * whole history must be checked instead.
 */
static bool check_stream(const struct history *h, size_t w, enum checker checker,
			 const struct claims *claims, json_t *out)
{
	bool registers = checker == CHECKER_REGISTER || checker == CHECKER_CAS;
	bool queue = checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	struct check_result res = {.verdict = CHECK_PASS};
	_cleanup_(cleanup_text) struct text t = {0};

	if ((!registers && !queue && checker != CHECKER_COUNTER && checker != CHECKER_LOCK) ||
	    c.holes || h->n_hosts || h->n_ops < STREAM_MIN)
		return false;
	c.stream = check_stream__new(checker, longest(&c), STREAM_PIECE);
	if (registers)
		final_homes__open(h, w, &c.homes);
	c.foresee = queue;
	if (queue && !collect(&c, checker, claims))
		return false;
	c.foresee = false;
	collect(&c, checker, claims);
	if (check_stream__passes(c.stream, &res.keys)) {
		say_pass(&c, checker, &res, &t);
		checks__row(&c, "", h->workloads[w].check, "pass", &res, t.v, out);
	} else if (!check_part(&c, checker, out)) {
		return false;
	}
	check_more(&c, checker, out);
	return true;
}

static void check_workload(const struct history *h, size_t w, const struct claims *claims,
			   json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	enum checker checker = checker_of(&h->workloads[w]);
	const char *check = h->workloads[w].check;

	if (checker == CHECKER_COUNT || check_stream(h, w, checker, claims, out))
		return;
	if (!collect(&c, checker, claims)) {
		checks__row(&c, "", check, "unknown", NULL, "there was no final read", out);
		return;
	}
	run(&c, checker, "", check, out);
	check_more(&c, checker, out);
}

json_t *checks__json(const struct history *h, const struct claims *claims)
{
	json_t *out = json_array();

	for (size_t w = 0; w < h->n_workloads; w++)
		check_workload(h, w, claims, out);
	return out;
}

int checks__export(const struct history *h, size_t w, const struct claims *claims, bool json,
		   FILE *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	enum checker checker = checker_of(&h->workloads[w]);

	c.all = true;
	collect(&c, checker, claims);
	return jepsen__write(checker, c.ops, c.n, json, out);
}
