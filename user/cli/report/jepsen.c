// SPDX-License-Identifier: GPL-2.0-only
#include "cli/report/cmd_report.h"
#include "judge/analysis/workload/checks.h"
#include "judge/check/check.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "lib/compare.h"

#include "judge/check/jepsen.h"
#include "cli/cli.h"
#include "lib/clock.h"
#include "lib/text.h"

#include <string.h>

#define LINES_LISTED 20

enum checker jepsen__model(const char *name)
{
	enum checker c = 0;

	while (c < CHECKER_TOKEN && strcmp(checker__name(c), name) != 0)
		c++;
	return c < CHECKER_TOKEN ? c : CHECKER_COUNT;
}

struct jepsen_names {
	const struct jepsen *history;
	enum checker model;
	char process[32], key[128];
};

static const char *process_name(const void *ctx, int32_t process)
{
	struct jepsen_names *n = (struct jepsen_names *)ctx;

	if (process < 0)
		return "the start";
	snprintf(n->process, sizeof(n->process), "process %d", process);
	return n->process;
}

static const char *key_name(const void *ctx, uint32_t key)
{
	struct jepsen_names *n = (struct jepsen_names *)ctx;
	size_t len;
	const char *name = intern__get(&n->history->keys, key, &len);

	snprintf(n->key, sizeof(n->key), *name ? "key %s" : "the %s",
		 *name ? name
		 : n->model == CHECKER_CAS || n->model == CHECKER_SESSION
			 ? "register"
			 : checker__name(n->model));
	return n->key;
}

static const char *value_name(const void *ctx, int64_t value)
{
	const struct intern *values = &((const struct jepsen_names *)ctx)->history->values;
	size_t len;

	return value >= JEPSEN_INTERNED && value - JEPSEN_INTERNED < (int64_t)values->n
		       ? intern__get(values, (uint32_t)(value - JEPSEN_INTERNED), &len)
		       : NULL;
}

ORDER_VALUES(by_line, uint32_t);

/*
 * Describe in @t the input lines of the operations that prove the violation, and return their
 * numbers.
 */
static json_t *witness(const struct jepsen *h, const struct check_result *res, struct text *t)
{
	_cleanup_free_ uint32_t *lines = xcalloc(res->n_witness + 1, sizeof(*lines));
	json_t *all = json_array();
	size_t n = 0, unique;

	for (size_t i = 0; i < res->n_witness; i++)
		if (h->lines[res->witness[i]])
			lines[n++] = h->lines[res->witness[i]];
	if (!n)
		return all;
	qsort(lines, n, sizeof(*lines), by_line);
	unique = 0;
	for (size_t i = 0; i < n; i++)
		if (!i || lines[i] != lines[i - 1]) {
			json_array_append_new(all, json_integer(lines[i]));
			lines[unique++] = lines[i];
		}
	n = unique;
	text__add(t, "The operations that prove it start on line%s ", n == 1 ? "" : "s");
	for (size_t i = 0; i < n && i < LINES_LISTED; i++)
		text__add(t, "%s%u", !i ? "" : i + 1 == n ? " and " : ", ", lines[i]);
	if (n > LINES_LISTED)
		text__add(t, " and %zu more", n - LINES_LISTED);
	text__add(t, ".");
	return all;
}

static void add_finding(json_t *findings, struct text *t)
{
	if (t->n)
		json_array_append_new(findings, json_string(t->v));
	cleanup_text(t);
	*t = (struct text){0};
}

static json_t *summary(const struct jepsen *h, enum checker model, int64_t initial,
		       const struct check_result *res)
{
	json_t *findings = json_array(), *lines = json_array();
	struct text t = {0};

	if (res->verdict == CHECK_PASS) {
		text__add(&t, "No violation was found in ");
	} else if (res->verdict == CHECK_INCONCLUSIVE) {
		text__add(&t, "Inconclusive: %s, for ", res->reason);
	} else {
		text__plural(&t, res->violations, "violation", "violations");
		text__add(&t, "%s: %s.", res->violations == 1 ? "" : ", the first",
			  res->message ? res->message : "");
		add_finding(findings, &t);
		json_decref(lines);
		lines = witness(h, res, &t);
		add_finding(findings, &t);
	}
	if (res->verdict != CHECK_VIOLATION) {
		text__plural(&t, (int64_t)h->n_invoked, "operation", "operations");
		if (res->keys > 1)
			text__add(&t, " on %zu keys", res->keys);
		if (res->verdict == CHECK_INCONCLUSIVE && res->decided_ns > 0)
			text__add(&t, "; no violation until %.3f s",
				  (double)res->decided_ns / NS_PER_S);
		text__add(&t, ".");
		add_finding(findings, &t);
	}
	/*
	 * A witness of one operation is a read of a value that was never written, which may predate
	 * the history.
	 */
	if (res->n_witness == 1 && initial == CHECK_NIL &&
	    (model == CHECKER_REGISTER || model == CHECKER_CAS))
		json_array_append_new(
			findings,
			json_string(
				"If the register had an initial value, give it with --initial."));
	if (model == CHECKER_BANK && initial == CHECK_NIL && res->verdict != CHECK_INCONCLUSIVE)
		json_array_append_new(
			findings,
			json_string(
				"The total of the first read was taken as the right one; --initial gives another."));
	if (!h->timed)
		json_array_append_new(
			findings,
			json_string("The history has no timestamps: each event counts as 1 ms."));
	return json_pack("{s:s, s:s, s:I, s:I, s:I, s:o, s:o}", "verdict",
			 check_verdict__name(res->verdict), "model", checker__name(model),
			 "operations", (json_int_t)h->n_invoked, "keys", (json_int_t)res->keys,
			 "violations", (json_int_t)res->violations, "findings", findings, "lines",
			 lines);
}

/* The size of a pipe is unknown, so read up to a NUL, which a text file does not contain. */
static int read_text(const char *file, char **ret, size_t *ret_len, struct error *err)
{
	FILE *f = fopen(file, "re");
	ssize_t n = -1;
	size_t size = 0;
	int r = 0;

	if (f) {
		errno = 0;
		n = getdelim(ret, &size, '\0', f);
	}
	if (!f || (n < 0 && errno))
		r = err__set(err, -EINVAL, "%s: cannot be read: %s", file, strerror(errno));
	else if (!feof(f))
		r = err__set(err, -EINVAL, "%s: not a text file", file);
	if (f)
		fclose(f);
	*ret_len = n > 0 ? (size_t)n : 0;
	return r;
}

static bool has_observed_value(const struct check_op *o, enum checker model)
{
	if (o->outcome != CHECK_OK)
		return false;
	if (o->kind == CHECK_CONTAINS)
		return o->arg;
	if (o->kind == CHECK_CAS || o->kind == CHECK_ACQUIRE)
		return true;
	return o->value != CHECK_NIL && (o->kind == CHECK_READ || o->kind == CHECK_POP ||
					 (o->kind == CHECK_ADD && model == CHECKER_COUNTER));
}

/* A history in which nothing was observed cannot have a violation, so its pass means nothing. */
static void require_evidence(const struct jepsen *h, enum checker model, int64_t initial,
			     struct check_result *res)
{
	/* The first read of a bank only says what the total is. */
	const size_t needed = model == CHECKER_BANK && initial == CHECK_NIL ? 2 : 1;
	size_t n = 0;

	for (size_t i = 0; i < h->n; i++)
		n += has_observed_value(&h->ops[i], model);
	if (res->verdict != CHECK_PASS ||
	    (n >= needed && (model != CHECKER_BANK || h->has_transfer)))
		return;
	res->verdict = CHECK_INCONCLUSIVE;
	res->decided_ns = 0;
	res->reason = n >= needed ? "no transfer succeeded"
		      : n	  ? "only one read succeeded, and --initial does not give the total"
				  : "no operation observed a value";
}

static int check(const char *file, enum checker model, int64_t initial, json_t **ret,
		 struct error *err)
{
	_cleanup_free_ char *text = NULL;
	_cleanup_(jepsen__free) struct jepsen h = {0};
	_cleanup_(check_result__free) struct check_result res = {0};
	struct jepsen_names names = {&h, model, "", ""};
	size_t len = 0;
	int r = read_text(file, &text, &len, err);

	if (r)
		return r;
	r = jepsen__read(model, file, text, len, initial, &h, err);
	if (r)
		return r;
	r = check__history(model, h.ops, h.n, NULL,
			   &(struct check_names){process_name, key_name, value_name, &names}, &res,
			   err);
	if (r)
		return err__prefix(err, "%s", file);
	require_evidence(&h, model, initial, &res);
	*ret = summary(&h, model, initial, &res);
	return 0;
}

int jepsen__check(const char *file, enum checker model, int64_t initial, bool json)
{
	json_auto_t *s = NULL;
	struct error err = {0};

	if (check(file, model, initial, &s, &err))
		return cli__fail(EXIT_USAGE, &err);
	if (json)
		cli__print_json(s);
	else if (!cli_quiet)
		cli__print_summary(s, NULL);
	return summary__verdict(s) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}

int jepsen__export(const char *dir, const char *workload, const char *file)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	const char *dot = strrchr(file, '.');
	struct error err = {0};
	size_t w = 0;
	FILE *out;
	int r = history__load(dir, &h, &err);

	if (r || checks__find_workload(h, workload, &w, &err))
		return cli__fail(EXIT_USAGE, &err);
	if (!strcmp(h->workloads[w].check, "bank"))
		return cli__error(
			EXIT_USAGE,
			"a bank cannot be exported, because only the totals of its reads are recorded");
	out = fopen(file, "we");
	r = out ? checks__export(h, w, !dot || strcmp(dot, ".edn") != 0, out) : -errno;
	if (out && fclose(out) && !r)
		r = -errno;
	if (!r)
		return EXIT_PASS;
	return cli__error(EXIT_RUNTIME, "%s: cannot be written: %s", file, strerror(-r));
}
