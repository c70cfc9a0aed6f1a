// SPDX-License-Identifier: GPL-2.0-only
/*
 * values.c: a bitmap in chunks of 65,536 values that are allocated on demand. The values of a
 * workload are dense, so 30 million of them take 4 MB.
 */
#include "systems/values.h"
#include "lib/str/base64.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/algo/hash.h"
#include "lib/memory.h"

#include <inttypes.h>
#include <string.h>

#define CHUNK_SHIFT 16
#define CHUNK_WORDS ((1 << CHUNK_SHIFT) / 64)

struct values_chunk {
	int64_t number; /* the first value of the chunk / 65,536 */
	uint64_t bits[CHUNK_WORDS];
};

int64_t values__extend(const struct values *s, int64_t deadline_ns, int64_t now)
{
	if (!s->idle_timeout_ns)
		return deadline_ns;
	if (s->deadline_ns)
		*s->deadline_ns = now + s->idle_timeout_ns;
	return now + s->idle_timeout_ns;
}

int64_t values__deadline(const struct values *s, size_t before, int64_t deadline_ns, int64_t now)
{
	return s->n > before ? values__extend(s, deadline_ns, now) : deadline_ns;
}

/* The index of chunk @number, or the index at which to insert it. */
static size_t chunk_index(const struct values *s, int64_t number)
{
	return LOWER_BOUND(s->n_chunks, i, s->chunks[i]->number < number);
}

static bool is_at(const struct values *s, size_t i, int64_t number)
{
	return i < s->n_chunks && s->chunks[i]->number == number;
}

static int insert(struct values *s, size_t at, int64_t number)
{
	struct values_chunk *c;

	if (s->n_chunks == VALUES_CHUNKS_MAX)
		return -EMSGSIZE;
	if (s->n_chunks == s->cap) {
		s->cap = s->cap ? s->cap * 2 : 16;
		s->chunks = xreallocarray(s->chunks, s->cap, sizeof(*s->chunks));
	}
	c = xcalloc(1, sizeof(*c));
	c->number = number;
	memmove(s->chunks + at + 1, s->chunks + at, (s->n_chunks - at) * sizeof(*s->chunks));
	s->chunks[at] = c;
	s->n_chunks++;
	return 0;
}

static int set_bit(struct values *s, int64_t value)
{
	int64_t number = value >> CHUNK_SHIFT;
	size_t word = (size_t)value % (1 << CHUNK_SHIFT) / 64, at = chunk_index(s, number);
	uint64_t bit = 1ULL << (value % 64);
	int r = is_at(s, at, number) ? 0 : insert(s, at, number);

	if (r)
		return r;
	s->n += !(s->chunks[at]->bits[word] & bit);
	s->chunks[at]->bits[word] |= bit;
	return 0;
}

int values__add(struct values *s, int64_t value)
{
	size_t before = s->n;
	int r = set_bit(s, value);

	if (r || s->n > before)
		return r;
	if (!s->duplicates)
		s->duplicates = xcalloc(1, sizeof(*s->duplicates));
	return set_bit(s->duplicates, value);
}

int values__add_text(struct values *s, const char *text, size_t len)
{
	int64_t value;

	if (value__parse(text, len, &value))
		return values__add(s, value);
	s->invalid++;
	return 0;
}

static void free_chunks(struct values *s)
{
	for (size_t i = 0; i < s->n_chunks; i++)
		free(s->chunks[i]);
	free(s->chunks);
}

static void free_subset(struct values **s)
{
	if (*s)
		free_chunks(*s);
	free(*s);
	*s = NULL;
}

void values__forget_duplicates(struct values *s)
{
	free_subset(&s->duplicates);
}

int values__hide_after(struct values *s, int64_t last, const char *why)
{
	if (!s->hidden)
		s->hidden_after = xcalloc(1, sizeof(*s->hidden_after));
	s->hidden = why;
	if (last < 0)
		free_subset(&s->hidden_after);
	return s->hidden_after ? set_bit(s->hidden_after, last) : 0;
}

bool values__has(const struct values *s, int64_t value)
{
	size_t at = chunk_index(s, value >> CHUNK_SHIFT);

	return is_at(s, at, value >> CHUNK_SHIFT) &&
	       s->chunks[at]->bits[(size_t)value % (1 << CHUNK_SHIFT) / 64] >> (value % 64) & 1;
}

/* Return the smallest value that is not below @from, or -1. */
static int64_t next(const struct values *s, int64_t from)
{
	size_t word = (size_t)from % (1 << CHUNK_SHIFT) / 64;
	size_t at = chunk_index(s, from >> CHUNK_SHIFT);
	uint64_t mask = ~0ULL << (from % 64);

	if (!is_at(s, at, from >> CHUNK_SHIFT)) {
		word = 0;
		mask = ~0ULL;
	}
	for (; at < s->n_chunks; at++, word = 0)
		for (; word < CHUNK_WORDS; word++, mask = ~0ULL) {
			uint64_t bits = s->chunks[at]->bits[word] & mask;

			if (bits)
				return (s->chunks[at]->number << CHUNK_SHIFT) + (int64_t)word * 64 +
				       __builtin_ctzll(bits);
		}
	return -1;
}

int values__write(const struct values *s, int fd)
{
	for (; s; s = s->duplicates)
		for (int64_t v = next(s, 0); v >= 0; v = next(s, v + 1))
			if (write(fd, &v, sizeof(v)) != sizeof(v))
				return -EIO;
	return 0;
}

int values__read(struct values *s, int fd)
{
	int64_t v;
	int r;

	for (off_t at = 0; pread(fd, &v, sizeof(v), at) == sizeof(v); at += sizeof(v)) {
		if (v < 0 || v > VALUE_MAX)
			return -EPROTO;
		r = values__add(s, v);
		if (r)
			return r;
	}
	return 0;
}

int64_t values__max(const struct values *s)
{
	const struct values_chunk *c = s->n ? s->chunks[s->n_chunks - 1] : NULL;

	for (int word = CHUNK_WORDS - 1; c && word >= 0; word--)
		if (c->bits[word])
			return (c->number << CHUNK_SHIFT) + word * 64 + 63 -
			       __builtin_clzll(c->bits[word]);
	return -1;
}

int values__drop_below(struct values *s, int64_t value)
{
	struct values kept = {.invalid = s->invalid,
			      .hidden = s->hidden,
			      .may_lag = s->may_lag,
			      .idle_timeout_ns = s->idle_timeout_ns};
	int r;

	if (next(s, 0) < 0 || next(s, 0) >= value)
		return 0;
	for (int64_t v = next(s, value); v >= 0; v = next(s, v + 1)) {
		r = values__add(&kept, v);
		if (!r && s->duplicates && values__has(s->duplicates, v))
			r = values__add(&kept, v);
		if (r) {
			values__reset(&kept);
			return r;
		}
	}
	values__reset(s);
	*s = kept;
	return 0;
}

uint64_t values__digest(const struct values *s)
{
	uint64_t hash = HASH_INIT;

	for (; s; s = s->duplicates)
		for (size_t i = 0; i < s->n_chunks; i++)
			hash = hash__update(hash, s->chunks[i], sizeof(*s->chunks[i]));
	return hash;
}

void values__format(const struct values *s, struct text *t)
{
	const char *comma = "";

	text__add(t, "[");
	for (int64_t first = next(s, 0), last, v; first >= 0; first = v, comma = ",") {
		last = first;
		while ((v = next(s, last + 1)) == last + 1)
			last = v;
		text__add(t, "%s[%" PRId64 ",%" PRId64 "]", comma, first, last);
	}
	text__add(t, "]");
}

void values__reset(struct values *s)
{
	free_subset(&s->duplicates);
	free_subset(&s->hidden_after);
	free(s->sequence);
	free_chunks(s);
	*s = (struct values){0};
}

bool value__parse(const char *s, size_t len, int64_t *ret)
{
	int64_t v = 0;

	if (!len || len > 16 || (len > 1 && s[0] == '0'))
		return false;
	for (size_t i = 0; i < len; i++) {
		if (s[i] < '0' || s[i] > '9')
			return false;
		v = v * 10 + (s[i] - '0');
	}
	if (v > VALUE_MAX)
		return false;
	*ret = v;
	return true;
}

bool value__decode(const json_t *text, int64_t *ret)
{
	char digits[32];
	ssize_t n = base64__decode(digits, sizeof(digits), json_string_value(text),
				   json_string_length(text));

	return n > 0 && value__parse(digits, (size_t)n, ret);
}
