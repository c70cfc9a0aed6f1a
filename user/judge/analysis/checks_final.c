// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks_final.c: final reads happen after all operations, and are added as operations. For a
 * register, cas or counter: the last final read of each node is a read of all keys. For a queue:
 * the remaining values are popped, then the queue is found empty. For a set: each value is found or
 * not. The writes tell to which key a value belongs. A value that nobody wrote is assigned to a key
 * for which the node has no other value.
 */
#include "judge/analysis/checks_internal.h"

struct check_op checks__final_op(const struct checks *c, int node, enum check_kind kind,
				 int64_t value)
{
	return (struct check_op){
		.invoke_ns = c->after_ns,
		.complete_ns = c->after_ns,
		.value = value,
		.process = FINAL_OF(node),
		.kind = kind,
		.outcome = CHECK_OK,
	};
}

bool checks__final_queue(struct checks *c, const struct claims *claims)
{
	_cleanup_free_ struct history_range *runs = NULL;
	struct check_op empty;
	size_t n = 0, k = 0;

	if (!writes__final(c->h, c->workload, claims, &runs, &n))
		return false;
	c->after_ns++;
	for (size_t i = 0; i < n; i++)
		for (int64_t v = runs[i].first; v <= runs[i].last && k < c->h->n_ops; v++, k++)
			checks__add(c, -1, checks__final_op(c, -1, CHECK_POP, v));
	empty = checks__final_op(c, -1, CHECK_POP, CHECK_NIL);
	empty.invoke_ns = empty.complete_ns = c->after_ns + 1;
	checks__add(c, -1, empty);
	return true;
}

ORDER_BY(by_home, struct home, value);

ORDER_BY(by_home_key, struct home, key);

struct homes {
	struct home *v; /* sorted by value */
	size_t writes;	/* number of writes */
	uint32_t *keys;
	int64_t *held; /* by index of the key: its value at the node */
	size_t n, n_keys;
};

static void cleanup_homes(struct homes *h)
{
	free(h->v);
	free(h->keys);
	free(h->held);
}

static void find_homes(const struct checks *c, struct homes *h)
{
	size_t max = c->n + c->homes.n + 1;

	h->v = xcalloc(max, sizeof(*h->v));
	h->keys = xcalloc(max, sizeof(*h->keys));
	h->held = xcalloc(max, sizeof(*h->held));
	for (size_t i = 0; i < c->homes.n; i++)
		h->v[h->n++] = c->homes.v[i];
	for (size_t i = 0; i < c->n; i++)
		if (c->ops[i].kind != CHECK_READ)
			h->v[h->n++] = (struct home){c->ops[i].value, c->ops[i].key, 0};
	h->writes = c->stream ? c->homes.writes : h->n;
	qsort(h->v, h->n, sizeof(*h->v), by_home_key);
	for (size_t i = 0; i < h->n; i++) {
		if (!i || h->v[i].key != h->v[i - 1].key)
			h->keys[h->n_keys++] = h->v[i].key;
		h->v[i].index = h->n_keys - 1;
	}
	qsort(h->v, h->n, sizeof(*h->v), by_home);
}

/* Assign @v to the first key without a value; if there is none, to the first key. */
static void take_in(struct homes *h, int64_t v)
{
	size_t k = 0;

	while (k + 1 < h->n_keys && h->held[k] != CHECK_NIL)
		k++;
	h->held[h->held[k] == CHECK_NIL ? k : 0] = v;
}

static void read_keys(struct checks *c, const struct history_final *f, struct homes *h)
{
	/* limit the number of values that nobody wrote, because the file may be hostile */
	size_t left = h->n_keys ? h->writes + 1 : 0;
	int64_t odd = CHECK_NIL;

	for (size_t k = 0; k < h->n_keys; k++)
		h->held[k] = CHECK_NIL;
	for (size_t i = 0; i < f->n_ranges && left; i++)
		for (int64_t v = f->ranges[i].first; v <= f->ranges[i].last && left; v++, left--) {
			struct home key = {.value = v};
			const struct home *at = bsearch(&key, h->v, h->n, sizeof(key), by_home);

			if (at)
				h->held[at->index] = v;
			else
				odd = v;
		}
	if (odd != CHECK_NIL)
		take_in(h, odd);
	for (size_t k = 0; k < h->n_keys; k++) {
		struct check_op op = checks__final_op(c, f->node, CHECK_READ, h->held[k]);

		op.key = h->keys[k];
		checks__add(c, -1, op);
	}
}

void checks__final_keys(struct checks *c)
{
	_cleanup_free_ const struct history_final **last = writes__last_finals(c->h, c->workload);
	_cleanup_(cleanup_homes) struct homes homes = {0};

	find_homes(c, &homes);
	c->after_ns++;
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok)
			read_keys(c, last[i], &homes);
}

void checks__final_count(struct checks *c)
{
	_cleanup_free_ const struct history_final **last = writes__last_finals(c->h, c->workload);

	c->after_ns++;
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok && last[i]->n_ranges == 1)
			checks__add(
				c, -1,
				checks__final_op(c, (int)i, CHECK_READ, last[i]->ranges[0].first));
}
