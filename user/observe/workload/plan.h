/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h: the arrival times of operations, the backoff before retries, and the choice of keys. All
 * random choices are determined by the seed. No I/O.
 */
#ifndef CHAOS_WORKLOAD_PLAN_H
#define CHAOS_WORKLOAD_PLAN_H

#include "spec/experiment/experiment.h"
#include "lib/algo/rng.h"

#include <stdatomic.h>

/* --- arrivals --------------------------------------------------------------------------------- */

struct pacing {
	enum load_mode mode;
	double rate_per_s; /* LOAD_OPEN: of all clients together */
	bool poisson;
	int64_t think_ns; /* LOAD_CLOSED: mean */
	unsigned int clients;
	int64_t start_ns;
	uint64_t first; /* the first operation number of each client */
};

/* State of one client. */
struct pace {
	struct rng rng;
	uint64_t n;   /* operations so far */
	double at_ns; /* poisson: ns after the start */
};

void pace__init(struct pace *p, uint64_t seed, unsigned int client);
/*
 * Return when the client's next operation is due, given that its last one completed at @now_ns (not
 * before the start). @ret_id is the number of the operation, unique in the workload.
 *
 * Uniform arrivals: operation i of the workload is due at i / rate, and client i mod n performs it.
 * Poisson arrivals: each client is a Poisson process with rate / n, so their sum has the full rate.
 */
int64_t pace__next(struct pace *p, const struct pacing *pacing, unsigned int client, int64_t now_ns,
		   uint64_t *ret_id);

/* The number of operation @n of client @client. It is unique in the workload. */
uint64_t pacing__op_id(const struct pacing *pacing, uint64_t n, unsigned int client);
/* Skip the operations that were due before @now_ns, for a client that starts late. */
void pace__skip(struct pace *p, const struct pacing *pacing, unsigned int client, int64_t now_ns);

/* Exponential with mean @mean_ns: the time between events of a Poisson process. */
int64_t draw__exponential(struct rng *r, double mean_ns);
/* Uniform in [0, 1). */
double draw__uniform(struct rng *r);

/* --- retries ---------------------------------------------------------------------------------- */

/*
 * How long to wait after failed attempt @attempt (0, 1, ...). Exponential: min(cap, base *
 * 2^attempt). Full jitter: uniform from 0 to that value, see "Exponential Backoff And Jitter" (AWS
 * Architecture Blog, 2015).
 */
int64_t retry__delay_ns(const struct retry *r, unsigned int attempt, struct rng *rng);

/*
 * A retry budget, as in Finagle and gRPC, is a token bucket. Each operation deposits @ratio tokens,
 * and each retry withdraws one. The bucket starts empty, so retries never exceed that ratio of
 * operations. It holds at most BUDGET_TOKENS, so that a long healthy period does not allow a burst
 * of retries.
 */
#define BUDGET_TOKENS 10
struct retry_budget {
	_Atomic int64_t millionths;
};
void budget__deposit(struct retry_budget *b, double ratio);
bool budget__withdraw(struct retry_budget *b, double ratio); /* @ratio 0: no limit */

/* --- keys ------------------------------------------------------------------------------------- */

/* 0 ... n - 1, where key k is drawn in proportion to (k + 1)^-zipf. */
struct keyspace {
	unsigned int n;
	double *cdf; /* cumulative; NULL: uniform */
};
void keyspace__init(struct keyspace *k, unsigned int n, double zipf);
void keyspace__reset(struct keyspace *k);
unsigned int keyspace__draw(const struct keyspace *k, struct rng *r);

/*
 * Return whether operation @i is a read, with probability @reads. It depends only on @seed and @i.
 */
bool load__is_read(uint64_t seed, uint64_t i, double reads);
/* Return when operation @i is due, in ns after the start, at a uniform rate of @rate_per_s. */
int64_t load__due_ns(uint64_t i, double rate_per_s);

#endif
