// SPDX-License-Identifier: GPL-2.0-only
/* key_result.c: counts violations and keeps the witness of the earliest. */
#include "judge/check/checkers/key_result.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

bool key_result__count_later(struct key_result *f, int64_t at_ns)
{
	bool later = f->core && f->at_ns <= at_ns;

	f->count += later;
	return later;
}

void key_result__add(struct key_result *f, int64_t at_ns, const size_t *core, size_t n)
{
	size_t *copy;

	f->verdict = CHECK_VIOLATION;
	if (key_result__count_later(f, at_ns))
		return;
	f->count++;
	copy = xcalloc(n + 1, sizeof(*copy));
	memcpy(copy, core, n * sizeof(*copy));
	free(f->core);
	f->core = copy;
	f->n_core = n;
	f->at_ns = at_ns;
}

void key_result__add_pair(struct key_result *f, const struct check_op *ops, size_t a, size_t b)
{
	const size_t core[] = {a, b};
	int64_t x = ops[a].complete_ns, y = ops[b].complete_ns;

	key_result__add(f, x > y ? x : y, core, 2);
}

void key_result__add_all(struct key_result *f, int64_t at_ns, size_t n)
{
	_cleanup_free_ size_t *all = xcalloc(n + 1, sizeof(*all));

	for (size_t i = 0; i < n; i++)
		all[i] = i;
	key_result__add(f, at_ns, all, n);
	f->at_least = true;
}
