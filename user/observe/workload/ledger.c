// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/ledger.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/os/worker.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>

/* This is enough for 74 hours at 1,000 writes per second. Only pages in use take memory. */
#define VALUES (1LL << 28)
#define BATCH_NS (50 * NS_PER_MS)
#define BATCHES (1U << 16) /* at least 54 minutes */
#define WRITES (1U << 16)
#define INDETERMINATE 16
#define KEYS 8

struct batch_ring {
	_Atomic uint64_t n;
	/* A copy of the last write, which the controller can read without the lock. */
	_Atomic int64_t last_ns, last_in_order, last_value;
	_Atomic int64_t known_until_ns;
	struct write_batch v[BATCHES];
	_Atomic uint64_t n_writes;
	struct acked_write writes[WRITES];
};

struct ledger_memory {
	pthread_mutex_t lock; /* for the batches; the controller must never take it */
	_Atomic int64_t increments;
	_Atomic bool indeterminate_pop;
	_Atomic int64_t current[KEYS]; /* by key of a register: the last acknowledged value */
	_Atomic uint64_t n_indeterminate;
	_Atomic int64_t indeterminate[INDETERMINATE];
	_Atomic int64_t highest; /* the highest bit that is set in a bitmap */
	/* a bit for each value: it must be present; it was popped or overwritten since */
	_Atomic uint64_t expected[VALUES / 64], removed[VALUES / 64];
	struct batch_ring rings[]; /* by instance */
};

struct ledger {
	enum object object;
	int64_t base;
	size_t size;
	struct ledger_memory *m;
};

struct ledger *ledger__new(enum object object, size_t n_instances, int64_t base)
{
	struct ledger *g = xcalloc(1, sizeof(*g));
	pthread_mutexattr_t a;

	g->object = object;
	g->base = base;
	g->size = sizeof(*g->m) + n_instances * sizeof(*g->m->rings);
	g->m = shared__new(g->size);
	pthread_mutexattr_init(&a);
	pthread_mutexattr_setpshared(&a, PTHREAD_PROCESS_SHARED);
	pthread_mutexattr_setrobust(&a, PTHREAD_MUTEX_ROBUST);
	pthread_mutex_init(&g->m->lock, &a);
	pthread_mutexattr_destroy(&a);
	for (size_t k = 0; k < KEYS; k++)
		g->m->current[k] = NO_VALUE;
	for (size_t i = 0; i < n_instances; i++)
		g->m->rings[i].last_value = NO_VALUE;
	return g;
}

struct ledger *ledger__new_like(const struct ledger *g)
{
	return ledger__new(g->object, 0, g->base);
}

void ledger__free(struct ledger *g)
{
	if (g)
		shared__free(g->m, g->size);
	free(g);
}

static void lock(struct ledger *g)
{
	if (pthread_mutex_lock(&g->m->lock) == EOWNERDEAD)
		pthread_mutex_consistent(&g->m->lock);
}

static void mark(struct ledger *g, _Atomic uint64_t *bitmap, int64_t value)
{
	int64_t i = value - g->base, highest = g->m->highest;

	if (i < 0 || i >= VALUES)
		return;
	bitmap[i / 64] |= 1ULL << i % 64;
	while (highest < i && !atomic_compare_exchange_weak(&g->m->highest, &highest, i))
		;
}

void ledger__expect(struct ledger *g, int64_t value)
{
	mark(g, g->m->expected, value);
}

bool ledger__includes(const struct ledger *g, const struct ledger *other, bool only_highest)
{
	const int64_t last = (int64_t)((uint64_t)other->m->highest % VALUES / 64);

	/* Two 64-bit words have at least 65 values, and so some of each partition. */
	for (int64_t i = only_highest && last ? last - 1 : 0; i <= last; i++)
		if (other->m->expected[i] & ~g->m->expected[i])
			return false;
	return true;
}

/* Readers need no lock, because a write is complete when it is counted. */
static void add_write(struct batch_ring *r, int64_t value, int64_t acked_ns)
{
	r->writes[r->n_writes % WRITES] = (struct acked_write){value, acked_ns};
	r->n_writes++;
}

static void add_to_batch(struct ledger *g, struct batch_ring *r, int64_t value, bool retried)
{
	struct write_batch *b;
	int64_t now, in_order;

	lock(g);
	now = clock__now();
	b = &r->v[(r->n - 1) % BATCHES];
	in_order = !retried ? value : r->n ? b->in_order : NO_VALUE;
	if (!r->n || now - b->first_ns >= BATCH_NS) {
		b = &r->v[r->n++ % BATCHES];
		b->first_ns = now;
	}
	b->last_ns = now;
	b->value = value;
	b->in_order = in_order;
	r->last_ns = now;
	r->last_in_order = in_order;
	r->last_value = value;
	add_write(r, value, now);
	pthread_mutex_unlock(&g->m->lock);
}

struct write_batch ledger__last(const struct ledger *g, size_t instance)
{
	const struct batch_ring *r = &g->m->rings[instance];
	struct write_batch b;

	/* This is the reverse of the order of the stores, so that no value is dated too early. */
	b.value = r->last_value;
	b.in_order = r->last_in_order;
	b.first_ns = b.last_ns = r->last_ns;
	return b;
}

void ledger__record_remote(struct ledger *g, size_t instance, struct write_batch last,
			   int64_t as_of_ns)
{
	struct batch_ring *r = &g->m->rings[instance];
	const uint64_t n = r->n;

	/* This needs no lock, because nobody else writes here and a batch is complete when counted. */
	if (last.value != NO_VALUE && (!n || r->v[(n - 1) % BATCHES].value != last.value)) {
		if (r->known_until_ns < last.first_ns)
			last.first_ns = r->known_until_ns;
		r->v[n % BATCHES] = last;
		r->n = n + 1;
		add_write(r, last.value, last.last_ns);
	}
	r->known_until_ns = as_of_ns;
}

int64_t ledger__known_until(const struct ledger *g, size_t instance)
{
	return g->m->rings[instance].known_until_ns;
}

int64_t ledger__current(const struct ledger *g, const struct request *rq)
{
	return g->m->current[rq->key % KEYS];
}

void ledger__record(struct ledger *g, size_t instance, const struct request *rq,
		    const struct response *resp, int64_t overwritten, bool retried)
{
	struct ledger_memory *m = g->m;

	if (rq->action == ACTION_ADD && resp->outcome == OUTCOME_UNKNOWN) {
		lock(g);
		m->indeterminate[m->n_indeterminate % INDETERMINATE] = rq->value;
		m->n_indeterminate++;
		pthread_mutex_unlock(&m->lock);
	}
	if (rq->action == ACTION_POP && resp->outcome == OUTCOME_UNKNOWN)
		m->indeterminate_pop = true;
	if (resp->outcome != OUTCOME_OK)
		return;
	if (rq->action == ACTION_ADD)
		add_to_batch(g, &m->rings[instance], rq->value, retried);
	if (rq->action == ACTION_ADD || rq->action == ACTION_PUSH)
		mark(g, m->expected, rq->value);
	if (rq->action == ACTION_POP)
		mark(g, m->removed, resp->value);
	if (rq->action == ACTION_INC)
		m->increments++;
	if (rq->action == ACTION_WRITE || rq->action == ACTION_CAS) {
		mark(g, m->removed, overwritten);
		m->current[rq->key % KEYS] = rq->value;
	}
}

int64_t ledger__missing(const struct ledger *g, const struct values *v)
{
	const struct ledger_memory *m = g->m;
	const bool registers = g->object == OBJECT_REGISTER || g->object == OBJECT_CAS;
	int64_t n = 0;

	if (g->object == OBJECT_COUNTER)
		return m->increments > values__max(v) ? m->increments - values__max(v) : 0;
	/* A register lacks a write if it has no value, or one that was overwritten. */
	for (size_t k = 0; k < KEYS; k++)
		n += m->current[k] != NO_VALUE;
	n = n > (int64_t)v->n ? n - (int64_t)v->n : 0;
	if (registers)
		return n + ledger__removed(g, v);
	for (int64_t i = 0; i <= m->highest / 64 && i < VALUES / 64; i++)
		for (uint64_t bits = m->expected[i] & ~m->removed[i]; bits; bits &= bits - 1)
			n += !values__has(v, g->base + i * 64 + __builtin_ctzll(bits));
	return n;
}

int64_t ledger__removed(const struct ledger *g, const struct values *v)
{
	const struct ledger_memory *m = g->m;
	int64_t n = 0;

	for (int64_t i = 0; i <= m->highest / 64 && i < VALUES / 64; i++)
		for (uint64_t bits = m->removed[i]; bits; bits &= bits - 1)
			n += values__has(v, g->base + i * 64 + __builtin_ctzll(bits));
	return n;
}

int64_t ledger__nth_missing(const struct ledger *g, const struct values *v, int64_t n)
{
	const struct ledger_memory *m = g->m;

	for (int64_t i = 0; i <= m->highest / 64 && i < VALUES / 64; i++)
		for (uint64_t bits = m->expected[i]; bits; bits &= bits - 1)
			if (!values__has(v, g->base + i * 64 + __builtin_ctzll(bits)) && !n--)
				return g->base + i * 64 + __builtin_ctzll(bits);
	return NO_VALUE;
}

bool ledger__has_indeterminate_pop(const struct ledger *g)
{
	return g->m->indeterminate_pop;
}

uint64_t ledger__batches(const struct ledger *g, size_t instance)
{
	return g->m->rings[instance].n;
}

struct write_batch ledger__batch(struct ledger *g, size_t instance, uint64_t i)
{
	const struct batch_ring *r = &g->m->rings[instance];
	struct write_batch b;

	lock(g);
	b = r->v[(r->n - i > BATCHES ? r->n : i) % BATCHES];
	pthread_mutex_unlock(&g->m->lock);
	return b;
}

/* The margin keeps a reader away from the entries that are being overwritten. */
static uint64_t oldest_write(const struct batch_ring *r)
{
	const uint64_t n = r->n_writes, stored = WRITES - WRITES / 16;

	return n > stored ? n - stored : 0;
}

uint64_t ledger__writes_before(const struct ledger *g, size_t instance, int64_t ns)
{
	const struct batch_ring *r = &g->m->rings[instance];
	uint64_t lo = oldest_write(r), hi = r->n_writes;

	while (lo < hi) {
		const uint64_t i = lo + (hi - lo) / 2;

		if (r->writes[i % WRITES].acked_ns < ns)
			lo = i + 1;
		else
			hi = i;
	}
	return lo;
}

struct acked_write ledger__write(const struct ledger *g, size_t instance, uint64_t i)
{
	const struct batch_ring *r = &g->m->rings[instance];
	const uint64_t oldest = oldest_write(r);

	return r->writes[(i > oldest ? i : oldest) % WRITES];
}

int64_t ledger__next_indeterminate(const struct ledger *g, uint64_t *cursor)
{
	uint64_t n = g->m->n_indeterminate;

	if (*cursor >= n)
		return NO_VALUE;
	if (n - *cursor > INDETERMINATE)
		*cursor = n - INDETERMINATE;
	return g->m->indeterminate[(*cursor)++ % INDETERMINATE];
}
