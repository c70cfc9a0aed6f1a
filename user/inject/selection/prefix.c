// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/prefix.h"

#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/socket.h>

void prefixes__reset(struct prefixes *p)
{
	free(p->v);
	*p = (struct prefixes){0};
}

void prefixes__add(struct prefixes *p, struct dp_prefix x)
{
	*ARRAY_ADD(p->v, p->n) = x;
}

/* Sets bit @i of the address, where bit 0 is the most significant. */
static void set_bit(struct chaos_addr *a, unsigned int i, bool on)
{
	uint32_t bit = htonl(1U << (31 - i % 32));

	a->w[i / 32] = on ? a->w[i / 32] | bit : a->w[i / 32] & ~bit;
}

static bool get_bit(const struct chaos_addr *a, unsigned int i)
{
	return a->w[i / 32] & htonl(1U << (31 - i % 32));
}

struct dp_prefix prefix__make(int family, const uint8_t *addr, unsigned int len)
{
	struct dp_prefix p = {.addr = {.w = {0, 0, htonl(0xffff), 0}}};

	if (family == AF_INET) {
		memcpy(&p.addr.w[3], addr, 4);
		len += 96;
	} else {
		memcpy(&p.addr, addr, 16);
	}
	p.len = (uint8_t)(len < 128 ? len : 128);
	for (unsigned int i = p.len; i < 128; i++)
		set_bit(&p.addr, i, false);
	return p;
}

int prefix__order(const void *a, const void *b)
{
	const struct dp_prefix *x = a, *y = b;

	return memcmp(&x->addr, &y->addr, sizeof(x->addr))
		       ?: strcmp(x->label ?: "", y->label ?: "");
}

bool prefix__contains(const struct dp_prefix *outer, const struct dp_prefix *inner)
{
	return outer->len <= inner->len && addr__in(&inner->addr, &outer->addr, outer->len);
}

/* Adds all of @outer except its subnet @x, which takes one prefix for each additional bit. */
static void add_rest(struct prefixes *to, const struct dp_prefix *outer, const struct dp_prefix *x)
{
	for (unsigned int len = outer->len; len < x->len; len++) {
		struct dp_prefix half = {.addr = x->addr, .len = (uint8_t)(len + 1)};

		set_bit(&half.addr, len, !get_bit(&x->addr, len));
		for (unsigned int i = len + 1; i < 128; i++)
			set_bit(&half.addr, i, false);
		prefixes__add(to, half);
	}
}

void prefixes__subtract(struct prefixes *p, struct dp_prefix x)
{
	struct prefixes left = {0};

	for (size_t i = 0; i < p->n; i++) {
		const struct dp_prefix *q = &p->v[i];

		if (prefix__contains(&x, q))
			continue;
		if (prefix__contains(q, &x))
			add_rest(&left, q, &x);
		else
			prefixes__add(&left, *q);
	}
	prefixes__reset(p);
	*p = left;
}

static int by_bytes(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct chaos_addr));
}

size_t addrs__sort(struct chaos_addr *v, size_t n)
{
	size_t kept = 0;

	if (n)
		qsort(v, n, sizeof(*v), by_bytes);
	for (size_t i = 0; i < n; i++)
		if (!kept || by_bytes(&v[kept - 1], &v[i]) != 0)
			v[kept++] = v[i];
	return kept;
}
