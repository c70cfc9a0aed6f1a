// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks_stream.c: judge/check/stream.h forgets the writes of a long run. The check of registers
 * still needs to know which keys were written, and to which key each value of the final reads
 * belongs. This file stores it.
 */
#include "judge/analysis/internal.h"
#include "judge/check/check.h"

void final_homes__free(struct final_homes *x)
{
	free(x->last);
	free(x->v);
	free(x->keys);
}

void final_homes__open(const struct history *h, size_t w, struct final_homes *ret)
{
	*ret = (struct final_homes){.h = h};
	ret->last = writes__last_finals(h, w);
	ret->keys = xcalloc(CHECK_KEYS / 8, 1);
}

static bool is_final(const struct final_homes *x, int64_t value)
{
	for (size_t i = 0; i < x->h->nodes.n; i++) {
		const struct history_final *f = x->last[i];

		if (f && runs__find(f->ranges, f->n_ranges, value))
			return true;
	}
	return false;
}

void final_homes__add(struct final_homes *x, int64_t value, uint32_t key)
{
	bool known = x->keys[key / 8] >> key % 8 & 1;

	x->writes++;
	if (known && !is_final(x, value))
		return;
	x->keys[key / 8] |= (uint8_t)(1 << key % 8);
	*ARRAY_ADD(x->v, x->n) = (struct home){value, key, 0};
}
