// SPDX-License-Identifier: GPL-2.0-only
/*
 * writes.c: classifies writes as Jepsen's set checker does, and finds stale reads.
 *
 *   lost            acknowledged, and on no replica
 *   unreplicated    acknowledged, and on some replicas but not on all
 *   duplicated      more than once on a replica. Adding to a set is idempotent, so this also counts
 *                   if the client has retried the write. It does not count if the client library
 *                   has sent it again by itself, which the experiment cannot prevent
 *   vanished        not acknowledged, but read, and on no replica at the end
 *   recovered       on a replica, after a write whose outcome is unknown
 *   failed_present  on a replica, although every attempt to write it definitely failed
 *   unexpected      on a replica, but never sent
 *
 * Each value counts once, even if it was written several times. finals.c defines the final state.
 *
 * For workloads that do not use a set, operations are only counted here; checks.c checks them.
 *
 * A read is stale if it misses a value whose write was acknowledged before the read was invoked.
 */
#include "judge/analysis/workload/writes.h"
#include "judge/analysis/connectivity.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/algo/stable_sort.h"

#include <stdlib.h>
#include <string.h>

/* ---- accounting ---- */

/*
 * A sparse bitmap of the values written to a set. Clients write consecutive numbers, so one chunk
 * covers 64 adjacent values.
 */
struct bitmap_chunk {
	int64_t base; /* the first value, divided by 64 */
	uint64_t sent, acked, indeterminate, retried, resent;
};

struct value_bitmap {
	struct bitmap_chunk *v; /* sorted */
	size_t n;
};

static void cleanup_value_bitmap(struct value_bitmap *w)
{
	free(w->v);
}

ORDER_BY(by_base, struct bitmap_chunk, base);

/* Searches the last few chunks for @base, because concurrent clients interleave their writes. */
static struct bitmap_chunk *recent_chunk(struct value_bitmap *bitmap, int64_t base)
{
	for (size_t i = bitmap->n; i > 0 && bitmap->n - i < 4; i--)
		if (bitmap->v[i - 1].base == base)
			return &bitmap->v[i - 1];
	return NULL;
}

static void collect_writes(const struct history *h, int workload, struct value_bitmap *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int64_t base = (int64_t)((uint64_t)(o.value + HISTORY_N_MAX) / 64);
		uint64_t bit = 1ULL << (uint64_t)(o.value + HISTORY_N_MAX) % 64;
		struct bitmap_chunk *w;

		if (o.workload != workload || o.kind != OP_ADD || o.invoke_ns == HISTORY_NONE)
			continue;
		w = recent_chunk(ret, base);
		w = w ? w : ARRAY_ADD(ret->v, ret->n);
		w->base = base;
		w->sent |= bit;
		w->acked |= o.outcome == OP_OK ? bit : 0;
		w->indeterminate |= o.outcome == OP_UNKNOWN ? bit : 0;
		w->retried |= o.attempts > 1 ? bit : 0;
		w->resent |= o.resent ? bit : 0;
	}
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_base);
	for (size_t i = 0; i < ret->n; i++) {
		struct bitmap_chunk *last = n ? &ret->v[n - 1] : NULL, x = ret->v[i];

		if (!last || last->base != x.base) {
			ret->v[n++] = x;
			continue;
		}
		last->sent |= x.sent;
		last->acked |= x.acked;
		last->indeterminate |= x.indeterminate;
		last->retried |= x.retried;
		last->resent |= x.resent;
	}
	ret->n = n;
}

ORDER_BY(by_first, struct history_range, first);

/* Finds the values that a client, a consumer, a sample of a replica or any final read has found. */
static void find_read_values(const struct history *h, const struct timing *t, int workload,
			     const struct range_set *final, struct range_set *ret)
{
	_cleanup_free_ struct history_range *v = NULL;
	const struct history_final *previous = NULL;
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && o.kind == OP_READ && o.outcome == OP_OK && o.found &&
		    o.value != HISTORY_NONE && !range_set__has(final, o.value))
			*ARRAY_ADD(v, n) = (struct history_range){o.value, o.value};
	}
	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload == workload && s->found != HISTORY_NONE)
			*ARRAY_ADD(v, n) = (struct history_range){s->found, s->found};
	}
	/* Consumers go on during the final reads, which an indeterminate write may come too late for. */
	for (size_t i = 0; i < h->n_consumer_events && h->consumer_events[i].t_ns < t->end_ns;
	     i++) {
		const struct history_consumer_event *e = &h->consumer_events[i];

		if (h->consumers[e->consumers].workload == workload &&
		    e->kind == CONSUMER_RECEIVED && !range_set__has(final, e->value))
			*ARRAY_ADD(v, n) = (struct history_range){e->value, e->value};
	}
	stable_sort(v, n, sizeof(*v), by_first);
	range_set__add(ret, v, n);
	for (size_t i = 0; i < h->n_finals; i++) {
		const struct history_final *f = &h->finals[i];

		if (f->workload != workload || !f->ok || (previous && finals__agree(previous, f)))
			continue;
		range_set__add_final(ret, f);
		previous = f;
	}
}

/* Classifies the value of bit @k of @x, which was sent. */
static void account_value(const struct bitmap_chunk *x, int k, const struct range_set *read,
			  struct workload_writes *ret)
{
	const struct finals *f = &ret->finals;
	const int64_t value = x->base * 64 + k - HISTORY_N_MAX;
	const bool acked = x->acked >> k & 1;

	if (!range_set__has(&f->any, value)) {
		ret->lost += acked;
		ret->vanished += !acked && range_set__has(read, value);
		return;
	}
	ret->unexpected--;
	if (x->resent >> k & 1)
		ret->duplicated_resends += range_set__has(&f->duplicates, value);
	else if (x->retried >> k & 1)
		ret->duplicated_retries += range_set__has(&f->duplicates, value);
	if (acked)
		ret->unreplicated += f->differ && !range_set__has(&f->all, value);
	else if (x->indeterminate >> k & 1)
		ret->recovered++;
	else
		ret->failed_present++;
}

static void account(const struct history *h, const struct timing *t, int workload,
		    struct workload_writes *ret)
{
	_cleanup_(cleanup_value_bitmap) struct value_bitmap bitmap = {0};
	_cleanup_(range_set__free) struct range_set read = {0};
	const struct finals *f = &ret->finals;

	collect_writes(h, workload, &bitmap);
	find_read_values(h, t, workload, &f->any, &read);
	ret->final = ret->unexpected = range_set__size(&f->any);
	for (size_t i = 0; i < bitmap.n; i++)
		for (int k = 0; k < 64; k++)
			if (bitmap.v[i].sent >> k & 1)
				account_value(&bitmap.v[i], k, &read, ret);
	ret->duplicated = range_set__size(&f->duplicates) - ret->duplicated_resends;
	ret->vanished_is_upper_bound = ret->vanished && !finals__prove_loss(f);
	ret->unresponsive = f->unresponsive;
	/* Late values may yet reach all replicas, or only some. */
	if (f->unsettled && (ret->unreplicated || (ret->lost && f->responded > 1)))
		ret->unreplicated = HISTORY_NONE;
}

/* A value that was lost or that a read missed, and when it was first acknowledged. */
struct value_ack {
	int64_t value, acked_ns; /* HISTORY_NONE if it never was */
};

struct value_acks {
	struct value_ack *v; /* sorted */
	size_t n;
};

static void cleanup_value_acks(struct value_acks *vs)
{
	free(vs->v);
}

ORDER_BY(by_value, struct value_ack, value);

static struct value_ack *find_ack(const struct value_acks *vs, int64_t value)
{
	size_t at = LOWER_BOUND(vs->n, i, vs->v[i].value < value);

	return at < vs->n && vs->v[at].value == value ? &vs->v[at] : NULL;
}

/* @set is NULL if the final set is unknown. */
static bool is_lost(const struct history_op *o, const struct range_set *set)
{
	return set && o->kind == OP_ADD && o->outcome == OP_OK && !range_set__has(set, o->value);
}

static bool is_missed(const struct history_op *o)
{
	return o->kind == OP_READ && o->outcome == OP_OK && !o->found && o->value != HISTORY_NONE;
}

static void find_acks(const struct history *h, int workload, const struct range_set *set,
		      struct value_acks *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && (is_lost(&o, set) || is_missed(&o)))
			*ARRAY_ADD(ret->v, ret->n) = (struct value_ack){o.value, HISTORY_NONE};
	}
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_value);
	for (size_t i = 0; i < ret->n; i++)
		if (!i || ret->v[i].value != ret->v[n - 1].value)
			ret->v[n++] = ret->v[i];
	ret->n = n;
	for (size_t i = 0; n && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct value_ack *x =
			o.workload == workload && o.kind == OP_ADD && o.outcome == OP_OK
				? find_ack(ret, o.value)
				: NULL;

		/* Operations are sorted by completion time. */
		if (x && x->acked_ns == HISTORY_NONE)
			x->acked_ns = o.return_ns;
	}
}

static void count_ops(const struct history *h, struct writes *w)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		bool ok = o->outcome == OP_OK, is_set = h->workloads[o->workload].is_set;

		if (o->kind == OP_ADD) {
			w->attempted++;
			w->acked += ok;
			w->failed += o->outcome == OP_FAIL;
			w->unknown += o->outcome == OP_UNKNOWN;
			w->set_acked += ok && is_set;
		} else if (o->kind == OP_REQUEST) {
			w->requests++;
			w->requests_ok += ok;
		} else {
			w->reads++;
			w->reads_ok += ok;
			w->reads_set += ok && is_set;
			w->reads_unmatched |= is_set && (o->cause == CAUSE_WRONG_RESPONSE ||
							 o->cause == CAUSE_INVALID_VALUE);
		}
	}
}

static void mark_stale(size_t i, const struct history_op *o, const struct value_ack *x,
		       struct writes *w)
{
	if (x->acked_ns == HISTORY_NONE || x->acked_ns > o->invoke_ns)
		return;
	w->op_stale[i] = true;
	w->reads_stale++;
	w->staleness_ns[i] = o->invoke_ns - x->acked_ns;
}

/* The first acknowledgement of a value determines the time and the side. */
static void mark_missing(const struct history *h, const struct timing *t, size_t i,
			 const struct history_op *o, const struct value_ack *x, struct writes *w)
{
	const int side = t->side_of[workload__location(h, (size_t)o->workload, o->node)];
	struct workload_writes *of = &w->workloads[o->workload];

	w->op_lost[i] = finals__prove_loss_of(h, &of->finals, o);
	if (o->return_ns != x->acked_ns)
		return;
	of->lost_proved += w->op_lost[i];
	if (!w->op_lost[i])
		of->why_loss_unknown = finals__why_loss_unknown(&of->finals);
	w->lost.start_ns = o->return_ns < w->lost.start_ns ? o->return_ns : w->lost.start_ns;
	w->lost.end_ns = o->return_ns > w->lost.end_ns ? o->return_ns : w->lost.end_ns;
	w->lost_by_side[side] += w->op_lost[i];
	w->missing_by_side[side]++;
}

static bool uses_several_servers(const struct history_workload *w)
{
	return w->has_read_replica || (w->target < 0 && w->nodes.n > 1);
}

static void analyze_workload(const struct history *h, const struct timing *t,
			     const struct claims *claims, size_t i, struct writes *w)
{
	_cleanup_(cleanup_value_acks) struct value_acks vs = {0};
	struct workload_writes *x = &w->workloads[i];
	const struct range_set *known;

	finals__compute(h, i, claims, &x->finals);
	x->diverged = finals__diverged(&x->finals);
	/* A single server with stale reads of a register also alternates between states. */
	if ((x->diverged > 0 && uses_several_servers(&h->workloads[i])) || h->workloads[i].is_set ||
	    !strcmp(h->workloads[i].check, "queue") ||
	    (!strcmp(h->workloads[i].check, "bank") && !x->finals.only_total))
		w->n_replicated += finals__are_several(&x->finals);
	if (!strcmp(h->workloads[i].check, "queue") && x->finals.responded)
		x->messages = messages__count(h, i, &x->finals);
	if (!h->workloads[i].is_set)
		return; /* see checks.c */
	w->n_sets++;
	w->lacks_final |= !x->finals.responded;
	known = x->finals.responded ? &x->finals.any : NULL;
	if (known)
		account(h, t, (int)i, x);
	find_acks(h, (int)i, known, &vs);
	for (size_t k = 0; vs.n && k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);

		if (o.workload != (int)i)
			continue;
		if (is_missed(&o))
			mark_stale(k, &o, find_ack(&vs, o.value), w);
		if (is_lost(&o, known))
			mark_missing(h, t, k, &o, find_ack(&vs, o.value), w);
	}
	x->lost_is_upper_bound = x->lost && !x->lost_proved;
}

/*
 * Adds @x to the totals. They have diverged if any workload has; otherwise that is unknown if it is
 * unknown for any workload.
 */
static void add_up(const struct workload_writes *x, struct workload_writes *all)
{
	all->final += x->final;
	all->lost += x->lost;
	all->duplicated += x->duplicated;
	all->duplicated_retries += x->duplicated_retries;
	all->duplicated_resends += x->duplicated_resends;
	all->vanished += x->vanished;
	all->recovered += x->recovered;
	all->failed_present += x->failed_present;
	all->unexpected += x->unexpected;
	if (x->unreplicated == HISTORY_NONE || all->unreplicated == HISTORY_NONE)
		all->unreplicated = HISTORY_NONE;
	else
		all->unreplicated += x->unreplicated;
	all->unresponsive |= x->unresponsive;
	all->why_loss_unknown = all->why_loss_unknown ?: x->why_loss_unknown;
	if (x->diverged < 0)
		all->why_unknown =
			x->finals.differ
				? "the system had not settled when the final reads ended (see `settle`)"
				: x->finals.no_response;
	if (x->diverged == 1 || (x->diverged < 0 && all->diverged == 0))
		all->diverged = x->diverged;
}

/*
 * A loss that is proved for one workload is a lower bound of the total, which is enough to fail the
 * run.
 */
static void bound_totals(struct writes *w)
{
	int64_t lost = 0, vanished = 0;

	for (size_t i = 0; i < w->n_workloads; i++) {
		lost += w->workloads[i].lost_proved;
		vanished += w->workloads[i].vanished_is_upper_bound ? 0 : w->workloads[i].vanished;
	}
	w->lost_is_lower_bound = lost && (lost < w->all.lost || w->lacks_final);
	w->all.lost_is_upper_bound = !lost && w->all.lost;
	w->all.lost = lost ?: w->all.lost;
	w->vanished_is_lower_bound = vanished && vanished < w->all.vanished;
	w->all.vanished_is_upper_bound = !vanished && w->all.vanished;
	w->all.vanished = vanished ?: w->all.vanished;
}

static bool proves_violation(const struct workload_writes *x)
{
	return (x->lost && !x->lost_is_upper_bound) ||
	       (x->vanished && !x->vanished_is_upper_bound) || x->unreplicated > 0 ||
	       x->duplicated || x->failed_present || x->unexpected;
}

void writes__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		     struct writes *ret)
{
	bool stateful = false;

	ret->workloads = xcalloc(h->n_workloads + 1, sizeof(*ret->workloads));
	ret->lost_by_side = xcalloc(t->n_sides + 1, sizeof(*ret->lost_by_side));
	ret->missing_by_side = xcalloc(t->n_sides + 1, sizeof(*ret->missing_by_side));
	ret->op_lost = xcalloc(h->n_ops + 1, sizeof(*ret->op_lost));
	ret->op_stale = xcalloc(h->n_ops + 1, sizeof(*ret->op_stale));
	ret->staleness_ns = xcalloc(h->n_ops + 1, sizeof(*ret->staleness_ns));
	ret->lost = (struct window){INT64_MAX, INT64_MIN};
	ret->n_workloads = h->n_workloads;
	count_ops(h, ret);
	for (size_t i = 0; i < h->n_workloads; i++) {
		analyze_workload(h, t, claims, i, ret);
		ret->has_invalid |= ret->workloads[i].finals.has_invalid;
		/* HTTP workloads and locks have no final state. */
		if (!ret->workloads[i].finals.attempted && !h->workloads[i].is_set)
			continue;
		if (ret->workloads[i].finals.only_total && ret->workloads[i].diverged < 1)
			continue;
		add_up(&ret->workloads[i], &ret->all);
		stateful = true;
	}
	if (!stateful)
		ret->all.diverged = -1;
	bound_totals(ret);
	ret->has_final = ret->n_sets && (!ret->lacks_final || proves_violation(&ret->all));
}

const struct messages *writes__messages(const struct history *h, const struct writes *w,
					const char *name)
{
	for (size_t i = 0; i < w->n_workloads; i++)
		if (w->workloads[i].messages.why_unknown && !strcmp(h->workloads[i].name, name))
			return &w->workloads[i].messages;
	return NULL;
}

void writes__free(struct writes *w)
{
	for (size_t i = 0; i < w->n_workloads; i++)
		finals__free(&w->workloads[i].finals);
	free(w->workloads);
	free(w->lost_by_side);
	free(w->missing_by_side);
	free(w->op_lost);
	free(w->op_stale);
	free(w->staleness_ns);
}
