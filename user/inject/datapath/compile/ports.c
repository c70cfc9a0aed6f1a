// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/compile/ports.h"
#include "lib/compare.h"

#include "lib/cleanup.h"

#include <string.h>

ORDER_BY(by_lo, struct chaos_port_range, lo, hi);

/* Appends @r, merging it with the last range if they touch. Ranges must be sorted by lo. */
static int append(struct port_set *s, struct chaos_port_range r)
{
	struct chaos_port_range *last = s->n ? &s->r[s->n - 1] : NULL;

	if (last && r.lo <= (__u32)last->hi + 1) {
		if (r.hi > last->hi)
			last->hi = r.hi;
		return 0;
	}
	if (s->n == PORT_SET_MAX)
		return -E2BIG;
	s->r[s->n++] = r;
	return 0;
}

int port_set__from(const struct chaos_port_range *ranges, size_t n, struct port_set *ret)
{
	_cleanup_free_ struct chaos_port_range *v = NULL;
	struct port_set s = {0};
	int r;

	if (!n) {
		*ret = s;
		return 0;
	}
	v = xmalloc(n * sizeof(*v));
	memcpy(v, ranges, n * sizeof(*v));
	qsort(v, n, sizeof(*v), by_lo);
	for (size_t i = 0; i < n; i++) {
		if (v[i].lo > v[i].hi)
			return -EINVAL;
		r = append(&s, v[i]);
		if (r)
			return r;
	}
	*ret = s;
	return 0;
}

/* Returns whether @port is in the set. @ret is the last port with the same result. */
static bool has(const struct port_set *s, __u32 port, __u32 *ret)
{
	*ret = 65535;
	for (__u32 i = 0; i < s->n; i++) {
		if (port < s->r[i].lo) {
			*ret = s->r[i].lo - 1U;
			return false;
		}
		if (port <= s->r[i].hi) {
			*ret = s->r[i].hi;
			return true;
		}
	}
	return !s->n;
}

enum { ONLY_A = 1, ONLY_B = 2, BOTH = 4 };

/* Computes the ports in the regions @which. Returns -ENOENT if there are none, or -E2BIG. */
static int combine(const struct port_set *a, const struct port_set *b, int which,
		   struct port_set *ret)
{
	struct port_set s = {0};

	for (__u32 lo = 0, hi, end_b; lo <= 65535; lo = hi + 1) {
		bool in_a = has(a, lo, &hi), in_b = has(b, lo, &end_b);
		int in = in_a && in_b ? BOTH : in_a ? ONLY_A : in_b ? ONLY_B : 0;

		hi = hi < end_b ? hi : end_b;
		if ((in & which) && append(&s, (struct chaos_port_range){(__u16)lo, (__u16)hi}))
			return -E2BIG;
	}
	if (!s.n)
		return -ENOENT;
	*ret = s;
	return 0;
}

int port_set__intersect(const struct port_set *a, const struct port_set *b, struct port_set *ret)
{
	if (a->n && b->n)
		return combine(a, b, BOTH, ret);
	*ret = a->n ? *a : *b;
	return 0;
}

static bool set_contains(const struct port_set *a, const struct port_set *b)
{
	struct port_set rest;

	return combine(b, a, ONLY_A, &rest) == -ENOENT;
}

bool port_box__contains(const struct port_box *a, const struct port_box *b)
{
	/* A box without constraints also matches packets without ports; no other box does. */
	if (port_box__all(a) || port_box__all(b))
		return port_box__all(a);
	return set_contains(&a->sport, &b->sport) && set_contains(&a->dport, &b->dport);
}

/* Adds the ports of @b to @a if the sets of the other dimension are equal. */
static bool join(struct port_set *a, const struct port_set *b, const struct port_set *other_a,
		 const struct port_set *other_b)
{
	struct port_set u;

	if (memcmp(other_a, other_b, sizeof(*other_a)) != 0 || !a->n || !b->n ||
	    combine(a, b, ONLY_A | ONLY_B | BOTH, &u) || u.n > CHAOS_PORTS_PER_MATCH)
		return false;
	*a = u;
	return true;
}

/* Join two boxes that are equal in one dimension. */
static bool merge(struct port_box *a, const struct port_box *b)
{
	return join(&a->dport, &b->dport, &a->sport, &b->sport) ||
	       join(&a->sport, &b->sport, &a->dport, &b->dport);
}

/* Reduce the boxes: remove those inside others, and join those that can be joined. */
static size_t simplify(struct port_box *boxes, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		for (size_t j = 0; j < n; j++) {
			if (i == j || (!port_box__contains(&boxes[i], &boxes[j]) &&
				       !merge(&boxes[i], &boxes[j])))
				continue;
			memmove(&boxes[j], &boxes[j + 1], (n - j - 1) * sizeof(*boxes));
			n--;
			/* Box i may have grown, so compare it with all others again. */
			i = (size_t)-1;
			break;
		}
	}
	return n;
}

/*
 * Appends @p minus @d as two boxes: the source ports that are not in @d, with all destination
 * ports, and the remaining source ports, with the destination ports that are not in @d.
 */
static int subtract(const struct port_box *p, const struct port_box *d, struct port_box *out,
		    size_t *n)
{
	struct port_box outside = *p, inside = *p;
	int r = combine(&p->sport, &d->sport, ONLY_A, &outside.sport);

	if (!r && *n < BOXES_MAX)
		out[(*n)++] = outside;
	else if (r != -ENOENT)
		return -E2BIG;
	r = combine(&p->sport, &d->sport, BOTH, &inside.sport);
	if (r)
		return r == -ENOENT ? 0 : -E2BIG;
	r = combine(&p->dport, &d->dport, ONLY_A, &inside.dport);
	if (!r && *n < BOXES_MAX)
		out[(*n)++] = inside;
	else if (r != -ENOENT)
		return -E2BIG;
	return 0;
}

/* A range with all ports means no constraint, if the other set already requires ports. */
static void normalize(struct port_box *b)
{
	struct port_set all = {.n = 1, .r = {{0, 65535}}};

	if (b->dport.n && !memcmp(&b->sport, &all, sizeof(all)))
		b->sport = (struct port_set){0};
	else if (b->sport.n && !memcmp(&b->dport, &all, sizeof(all)))
		b->dport = (struct port_set){0};
}

int port_boxes__disjoint(struct port_box *boxes, size_t n)
{
	_cleanup_free_ struct port_box *done = NULL, *now = NULL, *next = NULL;
	size_t n_done = 0;

	for (size_t i = 0; i < n; i++)
		normalize(&boxes[i]);
	n = simplify(boxes, n);
	if (n < 2)
		return (int)n;
	done = xcalloc(BOXES_MAX, sizeof(*done));
	now = xcalloc(BOXES_MAX, sizeof(*now));
	next = xcalloc(BOXES_MAX, sizeof(*next));
	for (size_t i = 0; i < n; i++) {
		size_t n_now = 1;

		now[0] = boxes[i];
		for (size_t d = 0; d < n_done; d++) {
			struct port_box *swap = now;
			size_t n_next = 0;

			for (size_t k = 0; k < n_now; k++)
				if (subtract(&now[k], &done[d], next, &n_next))
					return -E2BIG;
			now = next;
			next = swap;
			n_now = n_next;
		}
		for (size_t k = 0; k < n_now; k++) {
			if (n_done == BOXES_MAX)
				return -E2BIG;
			done[n_done++] = now[k];
		}
	}
	for (size_t i = 0; i < n_done; i++) {
		normalize(&done[i]);
		if (done[i].sport.n > CHAOS_PORTS_PER_MATCH ||
		    done[i].dport.n > CHAOS_PORTS_PER_MATCH)
			return -E2BIG;
	}
	memcpy(boxes, done, n_done * sizeof(*boxes));
	return (int)n_done;
}
