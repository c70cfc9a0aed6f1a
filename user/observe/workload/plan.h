/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h: decides when a client does its next operation, how long it waits before a retry, and
 * which key it uses. All random choices depend on the seed. Nothing here waits or sends.
 */
#ifndef CHAOS_WORKLOAD_PLAN_H
#define CHAOS_WORKLOAD_PLAN_H

#include "spec/experiment/experiment.h"
#include "lib/rng.h"

#include <stdatomic.h>

/* --- pace ------------------------------------------------------------------------------------- */

struct pacing {
	enum load_mode mode;
	double rate_per_s; /* LOAD_OPEN: of all clients together */
	bool poisson;
	int64_t think_ns; /* LOAD_CLOSED: mean */
	unsigned int clients;
	int64_t start_ns;
	uint64_t first; /* for each client, numbers of operations begin here */
};

/* State of one client. */
struct pace {
	struct rng rng;
	uint64_t n; /* operations so far */
	double at;  /* poisson: ns after the start */
};

void pace__init(struct pace *p, uint64_t seed, unsigned int client);
/*
 * When the client's next operation is due, if its last one ended at @now_ns (not before the start).
 * @ret_intent is the number of the operation, unique in the workload.
 *
 * Even: operation i of the workload is due at i / rate, and client i mod n does it. Poisson: each
 * client has a Poisson process of its own with rate / n; together they are one with the full rate.
 */
int64_t pace__next(struct pace *p, const struct pacing *how, unsigned int client, int64_t now_ns,
		   uint64_t *ret_intent);

/* The number of operation @n of client @client. It is unique in the workload. */
uint64_t pacing__number(const struct pacing *how, uint64_t n, unsigned int client);
/* The client begins at @now_ns: skip the operations that were due before. */
void pace__skip(struct pace *p, const struct pacing *how, unsigned int client, int64_t now_ns);

/* Exponential with mean @mean_ns: the time between events of a Poisson process. */
int64_t draw__exponential(struct rng *r, double mean_ns);
/* Uniform in [0, 1). */
double draw__unit(struct rng *r);

/* --- retries ---------------------------------------------------------------------------------- */

/*
 * How long to wait after failed attempt @attempt (0, 1, ...). Exponential: min(cap, base *
 * 2^attempt). Full jitter: uniform from 0 to that value, see "Exponential Backoff And Jitter" (AWS
 * Architecture Blog, 2015).
 */
int64_t retry__delay_ns(const struct retry *r, unsigned int attempt, struct rng *rng);

/*
 * A retry budget, as in Finagle and gRPC: a token bucket. Each operation adds @share tokens, each
 * retry takes one. The bucket begins empty, so retries never exceed that share of operations. It
 * holds at most BUDGET_TOKENS, so that a long quiet time does not allow a burst of retries.
 */
#define BUDGET_TOKENS 10
struct retry_budget {
	_Atomic int64_t millionths;
};
void budget__deposit(struct retry_budget *b, double share);
bool budget__take(struct retry_budget *b, double share); /* @share 0: no limit */

/* --- keys ------------------------------------------------------------------------------------- */

/* 0 ... n - 1, where key k is drawn in proportion to (k + 1)^-zipf. */
struct keyspace {
	unsigned int n;
	double *up_to; /* cumulative; NULL: uniform */
};
void keyspace__init(struct keyspace *k, unsigned int n, double zipf);
void keyspace__reset(struct keyspace *k);
unsigned int keyspace__draw(const struct keyspace *k, struct rng *r);

/* Is operation @i a read? It depends only on @seed and @i. */
bool load__is_read(uint64_t seed, uint64_t i, double reads);
/* The time of operation @i after the start, at an even rate of @rate_per_s. */
int64_t load__due_ns(uint64_t i, double rate_per_s);

#endif
