// SPDX-License-Identifier: GPL-2.0-only
#include "lib/hits.h"

const char *const hit_names[HITS] = {
#define X(field, ...) #field,
	CHAOS_HITS(X)
#undef X
};

void hits__of(const struct chaos_edge_counts *c, int64_t ret[HITS])
{
#define X(field, ...) ret[HIT_##field] = (int64_t)c->field;
	CHAOS_HITS(X)
#undef X
}

void hits__describe(const int64_t hits[HITS], struct text *t)
{
	static const char *const phrases[HITS][2] = {
#define X(field, unit, one, many) {one, many},
		CHAOS_HITS(X)
#undef X
	};
	const char *separator = "";

	for (size_t i = 0; i < HITS; i++) {
		if (hits[i] <= 0)
			continue;
		text__add(t, "%s", separator);
		text__plural(t, hits[i], phrases[i][0], phrases[i][1]);
		separator = ", ";
	}
}
