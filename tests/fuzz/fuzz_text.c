// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes the printing of untrusted text to a terminal, and matching a user's pattern (the first
 * line of the input) against it.
 */
#include "fuzz.h"

#include "lib/str/escape.h"
#include "lib/str/pattern.h"

static bool is_harmless(const char *s, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (((unsigned char)s[i] < ' ' && s[i] != '\n' && s[i] != '\t') || s[i] == 0x7f)
			return false;
	return !memmem(s, n, "\n::a", 4) && !memmem(s, n, "##[", 3);
}

static void try_escape(const char *s, size_t n)
{
	struct text whole = {0}, pieces = {0};
	struct escape a = {0}, b = {0};

	escape__add(&a, s, n, &whole);
	for (size_t i = 0; i < n; i++)
		escape__add(&b, s + i, 1, &pieces);
	MUST(whole.n == pieces.n && (!whole.n || !memcmp(whole.v, pieces.v, whole.n)));
	MUST(!whole.n || is_harmless(whole.v, whole.n));
	free(whole.v);
	free(pieces.v);
}

static void try_pattern(const char *pattern, const char *s, size_t n)
{
	struct pattern *p = NULL;
	struct error err = {0};
	struct pattern_span m[2];

	if (pattern__compile(pattern, &p, &err))
		return;
	if (pattern__find(p, s, n, 0, m) > 0)
		MUST(m[0].from <= m[0].to && m[0].to <= n &&
		     (m[1].from == SIZE_MAX || (m[1].from <= m[1].to && m[1].to <= n)));
	pattern__free(p);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *s = fuzz__string(data, size);
	size_t first = strcspn(s, "\n");

	try_escape(s, size);
	if (first < size) {
		s[first] = '\0';
		try_pattern(s, s + first + 1, size - first - 1);
	}
	free(s);
	return 0;
}
