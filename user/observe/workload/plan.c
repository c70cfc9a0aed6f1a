// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/plan.h"
#include "lib/algo/binary_search.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "systems/store.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

/* The stream id of the random numbers here; objects.c and load.c use others. */
#define STREAM_PACE (1ULL << 42)

/* Upper limit of a delay: about 31 years, so that times cannot overflow. */
#define WAIT_MAX_NS 1e18

double draw__uniform(struct rng *r)
{
	return (double)(rng__next(r) >> 11) * 0x1p-53;
}

int64_t draw__exponential(struct rng *r, double mean_ns)
{
	return (int64_t)fmin(-mean_ns * log1p(-draw__uniform(r)), WAIT_MAX_NS);
}

/*
 * Reads are drawn at random: if every tenth operation were a read, one client of ten could get them
 * all.
 */
bool load__is_read(uint64_t seed, uint64_t i, double reads)
{
	struct rng r = rng__fork(seed, i);

	return draw__uniform(&r) < reads;
}

int64_t load__due_ns(uint64_t i, double rate_per_s)
{
	return (int64_t)fmin((double)i / rate_per_s * (double)NS_PER_S, WAIT_MAX_NS);
}

void pace__init(struct pace *p, uint64_t seed, unsigned int client)
{
	*p = (struct pace){.rng = rng__fork(seed, STREAM_PACE + client)};
}

uint64_t pacing__op_id(const struct pacing *pacing, uint64_t n, unsigned int client)
{
	return (pacing->first + n) * pacing->clients + client;
}

void pace__skip(struct pace *p, const struct pacing *pacing, unsigned int client, int64_t now_ns)
{
	double ahead = (double)(now_ns - pacing->start_ns) / NS_PER_S * pacing->rate_per_s;

	if (pacing->mode == LOAD_CLOSED || ahead <= client)
		return;
	if (pacing->poisson) {
		/* A Poisson process is memoryless, so it can restart now. */
		p->at_ns = (double)(now_ns - pacing->start_ns);
		return;
	}
	p->n = (uint64_t)((ahead - client) / pacing->clients) + 1;
}

int64_t pace__next(struct pace *p, const struct pacing *pacing, unsigned int client, int64_t now_ns,
		   uint64_t *ret_id)
{
	uint64_t i = p->n++ * pacing->clients + client;

	*ret_id = pacing__op_id(pacing, p->n - 1, client);
	if (pacing->mode == LOAD_CLOSED)
		return now_ns + draw__exponential(&p->rng, (double)pacing->think_ns);
	if (!pacing->poisson)
		return pacing->start_ns + load__due_ns(i, pacing->rate_per_s);
	p->at_ns += (double)draw__exponential(&p->rng, (double)NS_PER_S * pacing->clients /
							       pacing->rate_per_s);
	return pacing->start_ns + (int64_t)fmin(p->at_ns, WAIT_MAX_NS);
}

int64_t retry__delay_ns(const struct retry *r, unsigned int attempt, struct rng *rng)
{
	double backoff = fmin((double)r->cap_ns, ldexp((double)r->base_ns, (int)(attempt & 0xff)));

	if (attempt > 0xff)
		backoff = (double)r->cap_ns;
	switch (r->policy) {
	case RETRY_FIXED:
		return r->delay_ns;
	case RETRY_EXPONENTIAL:
		return (int64_t)backoff;
	case RETRY_FULL_JITTER:
		return (int64_t)(draw__uniform(rng) * backoff);
	case RETRY_NONE:
	case RETRY_IMMEDIATE:
		break;
	}
	return 0;
}

#define TOKEN 1000000

void budget__deposit(struct retry_budget *b, double ratio)
{
	int64_t part = (int64_t)(ratio * TOKEN), was = b->millionths, now;

	do {
		now = was + part < (int64_t)BUDGET_TOKENS * TOKEN ? was + part
								  : (int64_t)BUDGET_TOKENS * TOKEN;
	} while (!atomic_compare_exchange_weak(&b->millionths, &was, now));
}

bool budget__withdraw(struct retry_budget *b, double ratio)
{
	int64_t was = b->millionths;

	if (ratio <= 0)
		return true;
	do {
		if (was < TOKEN)
			return false;
	} while (!atomic_compare_exchange_weak(&b->millionths, &was, was - TOKEN));
	return true;
}

void keyspace__init(struct keyspace *k, unsigned int n, double zipf)
{
	double sum = 0;

	*k = (struct keyspace){.n = n};
	if (zipf <= 0)
		return;
	k->cdf = xcalloc(n, sizeof(*k->cdf));
	for (unsigned int i = 0; i < n; i++)
		k->cdf[i] = sum += pow(i + 1.0, -zipf);
}

void keyspace__reset(struct keyspace *k)
{
	free(k->cdf);
	*k = (struct keyspace){0};
}

unsigned int keyspace__draw(const struct keyspace *k, struct rng *r)
{
	double x;

	if (!k->cdf)
		return (unsigned int)rng__below(r, k->n);
	x = draw__uniform(r) * k->cdf[k->n - 1];
	return (unsigned int)LOWER_BOUND(k->n - 1, i, k->cdf[i] <= x);
}
