// SPDX-License-Identifier: GPL-2.0-only
/*
 * probes.c: the results of probes. A probe has failed if it got enough bad answers in a row at one
 * node. If it needs good answers (`successes`), it has also failed if they did not come in time;
 * after them, it cannot fail any more.
 */
#include "judge/analysis/internal.h"

struct tally {
	int64_t answers, bad;
	int64_t row;	   /* most bad answers in a row, at one node */
	bool failed, open; /* open: some node has neither passed nor failed */
	const char *error; /* of the last bad answer */
};

/* Count the answers of one node, from index @i on. Returns the index after them. */
static size_t count_node(const struct history *h, const struct history_probe *p, size_t i,
			 bool is_over, struct tally *t)
{
	const struct history_probe_result *first = &h->probe_results[i];
	int64_t good = 0, bad = 0;
	/* a probe passes only with at least one good answer */
	const int64_t needed = p->successes ?: 1;
	bool passed = false, failed = false;

	for (; i < h->n_probe_results && h->probe_results[i].probe == first->probe &&
	       h->probe_results[i].node == first->node;
	     i++) {
		const struct history_probe_result *a = &h->probe_results[i];

		t->answers++;
		t->bad += a->error != NULL;
		t->error = a->error ? a->error : t->error;
		good = a->error ? 0 : good + 1;
		bad = a->error ? bad + 1 : 0;
		t->row = bad > t->row ? bad : t->row;
		passed |= good >= needed;
		failed |= !(p->successes && passed) && bad >= p->failures;
	}
	failed |= p->successes && !passed && is_over;
	t->failed |= failed;
	t->open |= !passed && !failed;
	return i;
}

static struct tally count(const struct history *h, size_t probe)
{
	const struct history_probe *p = &h->probes[probe];
	struct tally t = {0};

	for (size_t i = 0; i < h->n_probe_results;)
		if (h->probe_results[i].probe == (int)probe)
			i = count_node(h, p, i, h->last_ns >= p->until_ns, &t);
		else
			i++;
	return t;
}

json_t *probes__json(const struct history *h)
{
	json_t *a = json_array();

	for (size_t i = 0; i < h->n_probes; i++) {
		struct tally t = count(h, i);

		json_array_append_new(a, json_pack("{s:s,s:s?,s:I,s:I,s:I,s:s?}", "name",
						   h->probes[i].name, "verdict",
						   t.failed		  ? "fail"
						   : t.answers && !t.open ? "pass"
									  : NULL,
						   "answers", (json_int_t)t.answers, "failed",
						   (json_int_t)t.bad, "failed_in_row",
						   (json_int_t)t.row, "error", t.error));
	}
	return a;
}

void findings__probes(const struct analysis *a, json_t *out)
{
	for (size_t i = 0; i < a->h->n_probes; i++) {
		struct tally t = count(a->h, i);
		const char *name = a->h->probes[i].name;

		if (!t.answers)
			findings__say(out, "Probe %s has had no answer", name);
		else if (t.bad)
			findings__say(out, "Probe %s: %s of %s, at most %s in a row; the last: %s",
				      name, as_count(t.bad).v,
				      as_several(t.answers, "answer was bad", "answers were bad").v,
				      as_count(t.row).v, t.error);
	}
}
