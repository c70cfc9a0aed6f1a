// SPDX-License-Identifier: GPL-2.0-only
/*
 * probes.c: the results of probes. A probe has failed if it got enough bad answers in a row at one
 * node. If it needs good answers (`successes`), it has also failed if they did not come in time;
 * after them, it cannot fail any more.
 */
#include "judge/analysis/probes.h"

/* Count the answers of one node, from index @i on. Returns the index after them. */
static size_t count_node(const struct history *h, const struct history_probe *p, size_t i,
			 bool is_over, struct probe_totals *t)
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

		t->samples++;
		t->failures += a->error != NULL;
		t->error = a->error ? a->error : t->error;
		good = a->error ? 0 : good + 1;
		bad = a->error ? bad + 1 : 0;
		t->consecutive = bad > t->consecutive ? bad : t->consecutive;
		passed |= good >= needed;
		failed |= !(p->successes && passed) && bad >= p->failures;
	}
	failed |= p->successes && !passed && is_over;
	t->failed |= failed;
	t->pending |= !passed && !failed;
	return i;
}

struct probe_totals probes__totals(const struct history *h, size_t probe)
{
	const struct history_probe *p = &h->probes[probe];
	struct probe_totals t = {0};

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
		struct probe_totals t = probes__totals(h, i);

		json_array_append_new(a, json_pack("{s:s,s:s?,s:I,s:I,s:I,s:s?}", "name",
						   h->probes[i].name, "verdict",
						   t.failed		     ? "fail"
						   : t.samples && !t.pending ? "pass"
									     : NULL,
						   "answers", (json_int_t)t.samples, "failed",
						   (json_int_t)t.failures, "failed_in_row",
						   (json_int_t)t.consecutive, "error", t.error));
	}
	return a;
}
