// SPDX-License-Identifier: GPL-2.0-only
#include "lib/hits.h"

#include <string.h>

const char *const hit_names[HITS] = {
#define X(field, ...) #field,
	CHAOS_HITS(X)
#undef X
};

enum hit hits__counter(const char *type)
{
#define X(NAME, key, side, needs, counter) \
	if (!strcmp(type, #key))           \
		return HIT_##counter;
	CHAOS_FAULTS(X)
#undef X
	return HITS;
}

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

const char *hits__unreadable(int64_t tls, int64_t http2)
{
	if (tls > 0)
		return "the connections use TLS, and `http` reads only cleartext HTTP/1.1; match them by `sni` or by port";
	if (http2 > 0)
		return "the connections use HTTP/2 or gRPC, and `http` reads only HTTP/1.1; match them by port";
	return NULL;
}
