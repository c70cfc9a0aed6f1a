// SPDX-License-Identifier: GPL-2.0-only
/*
 * messages.c: counts the acknowledged messages of a queue that no client received. The checker
 * cannot provide that number. It reports an empty final read as one violation, no matter how many
 * messages are missing, and reports nothing if at least as many pops had no response. Such a pop
 * may have removed one message, but nothing shows that it did, so the count is then a bound.
 */
#include "judge/analysis/workload/messages.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"

#include <stdlib.h>

ORDER_VALUES(by_value, int64_t);

struct messages messages__count(const struct history *h, size_t workload, const struct finals *f)
{
	_cleanup_free_ int64_t *popped = NULL;
	int64_t indeterminate = 0;
	struct messages x = {0};
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < h->n_attempts; i++) {
		if (!history__attempt(h, i, &o) || o.workload != (int)workload ||
		    o.verb != VERB_POP || o.outcome == OP_FAIL)
			continue;
		if (o.value != HISTORY_NONE)
			*ARRAY_ADD(popped, n) = o.value;
		else
			indeterminate += o.outcome == OP_UNKNOWN;
	}
	for (size_t i = 0; i < h->n_finals; i++)
		indeterminate +=
			h->finals[i].workload == (int)workload && h->finals[i].indeterminate;
	if (n)
		qsort(popped, n, sizeof(*popped), by_value);
	for (size_t i = 0; i < h->n_ops; i++) {
		o = history__op(h, i);
		x.undelivered += o.workload == (int)workload && o.verb == VERB_PUSH &&
				 o.outcome == OP_OK && !range_set__has(&f->any, o.value) &&
				 !(n && bsearch(&o.value, popped, n, sizeof(*popped), by_value));
	}
	if (history__is_incomplete(h)) {
		x.why_unknown = "operations are missing from the record";
	} else if (!finals__prove_loss(f)) {
		x.why_unknown = finals__why_loss_unknown(f);
	} else {
		x.why_unknown =
			"pops with an unknown outcome may have removed them; raise its `timeout`, match definite errors with `fail`, or set `allow: [checks.lost]`";
		x.lost = x.undelivered > indeterminate ? x.undelivered - indeterminate : 0;
	}
	return x;
}
