/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * population.h: simulates the clients of one server and records their attempts as a history, to
 * calibrate the herd metrics.
 *
 * Each client has a session with an exponentially distributed duration (mean think_s); then it
 * reconnects, which is an attempt. The server serves per_s attempts per second, first come, first
 * served. An attempt that it cannot serve within the client's timeout of 1 s fails at no cost to
 * the server, because the client has disconnected. The network is partitioned from 20 s to 30 s,
 * which ends every session. Each client detects that after a time uniform in [detect_min_s,
 * detect_max_s] (its next request times out after 1 s) and tries to connect, which during the
 * partition times out after 1 s. It then retries until it succeeds:
 *
 *   immediate    at once
 *   fixed        after 2 s, plus or minus timer_error_s for timer and scheduling error
 *   full jitter  after a time uniform in [0, min(cap_s, base_s * 2^attempt)]
 */
#ifndef TESTS_JUDGE_ANALYSIS_POPULATION_H
#define TESTS_JUDGE_ANALYSIS_POPULATION_H

#include "judge/analysis/analysis.h"
#include "judge/analysis/arrivals.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/text.h"
#include "lib/clock.h"
#include "lib/algo/heap.h"

#include <complex.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum policy { IMMEDIATE, FIXED, FULL_JITTER, POLICIES };

struct population {
	double think_s, detect_min_s, detect_max_s, per_s, base_s, cap_s, timer_error_s;
};

#define POPULATION 600
#define CUT_S 20.0
#define HEAL_S 30.0
#define END_S 60.0
#define TIMEOUT_S 1.0
#define ATTEMPTS_MAX 65536

/* splitmix64 (Steele, Lea, Flood 2014), which is reproducible on every platform */
static inline double draw(uint64_t *seed)
{
	uint64_t x = *seed += 0x9e3779b97f4a7c15;

	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
	x = (x ^ x >> 27) * 0x94d049bb133111eb;
	return ((double)((x ^ x >> 31) >> 11) + 0.5) / (double)(1ULL << 53);
}

static inline double exponential(uint64_t *seed, double mean)
{
	return -mean * log(draw(seed));
}

/* |sum n exp(2 pi i t / period)| / n over @w: 0 to 1. -1: no arrivals. */
static inline double synchrony__r(const struct arrivals *a, struct window w, int64_t period_ns)
{
	double complex sum = 0;
	double n = 0;

	for (size_t i = arrivals__from(a, w.start_ns); i < a->n && a->v[i].t_ns < w.end_ns; i++) {
		double turn = (double)(a->v[i].t_ns % period_ns) / (double)period_ns;

		sum += (double)a->v[i].n * cexp(2 * M_PI * I * turn);
		n += (double)a->v[i].n;
	}
	return n > 0 ? cabs(sum) / n : -1;
}

struct simulated_client {
	double at, intended; /* the next attempt */
	double detects_at;   /* when it detects that the partition ended its session */
	int attempt;
	int64_t request_id;
};

struct simulation {
	struct history_op *ops, *attempts;
	size_t n_ops, n_attempts;
};

static inline void population__attempt(struct simulation *h, const struct simulated_client *c,
				       int client, double end, bool ok)
{
	assert_true(h->n_attempts < ATTEMPTS_MAX);
	h->attempts[h->n_attempts++] = (struct history_op){
		.scheduled_ns = (int64_t)(c->intended * NS_PER_S),
		.invoke_ns = (int64_t)(c->at * NS_PER_S),
		.return_ns = (int64_t)(end * NS_PER_S),
		.request_id = c->request_id,
		.client = client,
		.attempt = c->attempt,
		.key = HISTORY_KEY_NONE,
		.outcome = ok ? OP_OK : OP_FAIL,
		.new_conn = true,
	};
}

static inline void population__op(struct simulation *h, const struct simulated_client *c,
				  int client, double end)
{
	assert_true(h->n_ops < ATTEMPTS_MAX);
	h->ops[h->n_ops++] = (struct history_op){
		.scheduled_ns = (int64_t)(c->intended * NS_PER_S),
		.invoke_ns = (int64_t)(c->intended * NS_PER_S),
		.return_ns = (int64_t)(end * NS_PER_S),
		.request_id = c->request_id,
		.client = client,
		.attempts = c->attempt + 1,
		.kind = OP_REQUEST,
		.verb = VERB_REQUEST,
		.outcome = OP_OK,
	};
}

static inline double backoff_s(enum policy policy, const struct population *p, int attempt,
			       uint64_t *seed)
{
	if (policy == IMMEDIATE)
		return 0;
	if (policy == FIXED)
		return 2 + (2 * draw(seed) - 1) * p->timer_error_s;
	return draw(seed) * fmin(p->cap_s, p->base_s * pow(2, attempt));
}

/* The partition ends every open session. */
static inline void client__connected(struct simulated_client *c, double now,
				     const struct population *p, uint64_t *seed)
{
	c->at = now + exponential(seed, p->think_s);
	if (now < CUT_S && c->at >= CUT_S)
		c->at = c->detects_at;
	c->intended = c->at;
	c->attempt = 0;
}

static inline void population__store(struct simulation *x, struct history *h)
{
	for (size_t i = 0; i < x->n_ops; i++) {
		x->ops[i].merged = true;
		history__add(h, &x->ops[i]);
	}
	for (size_t i = 0; i < x->n_attempts; i++)
		history__add(h, &x->attempts[i]);
	h->n_ops = x->n_ops;
	h->n_attempts = x->n_ops + x->n_attempts;
	free(x->ops);
	free(x->attempts);
}

/* Fills @h with the operations, in order of completion, and their attempts. */
static inline void population__run(const struct population *p, enum policy policy, uint64_t seed,
				   struct history *h)
{
	struct simulated_client c[POPULATION] = {0};
	struct heap heap = {0};
	double free_at = 0;
	int64_t n_requests = 0;
	struct simulation all = {calloc(ATTEMPTS_MAX, sizeof(*all.ops)),
				 calloc(ATTEMPTS_MAX, sizeof(*all.attempts)), 0, 0};

	assert_true(all.attempts && all.ops);
	heap__init(&heap, POPULATION);
	for (size_t i = 0; i < POPULATION; i++) {
		c[i].detects_at =
			CUT_S + p->detect_min_s + draw(&seed) * (p->detect_max_s - p->detect_min_s);
		client__connected(&c[i], 0, p, &seed);
		c[i].request_id = n_requests++;
		heap__set(&heap, i, (int64_t)(c[i].at * NS_PER_S));
	}
	for (;;) {
		size_t i = heap__pop(&heap, (int64_t)(END_S * NS_PER_S));
		struct simulated_client *x;
		double end;
		bool ok = false;

		if (i == SIZE_MAX)
			break;
		x = &c[i];
		end = x->at + TIMEOUT_S;
		if (x->at < CUT_S || x->at >= HEAL_S) {
			double done = fmax(free_at, x->at) + 1 / p->per_s;

			ok = done <= end;
			free_at = ok ? done : free_at;
			end = ok ? done : end;
		}
		population__attempt(&all, x, (int)i, end, ok);
		if (ok) {
			population__op(&all, x, (int)i, end);
			client__connected(x, end, p, &seed);
			x->request_id = n_requests++;
		} else {
			x->at = end + backoff_s(policy, p, x->attempt, &seed);
			x->attempt++;
		}
		heap__set(&heap, i, (int64_t)(x->at * NS_PER_S));
	}
	heap__reset(&heap);
	population__store(&all, h);
}

#endif
