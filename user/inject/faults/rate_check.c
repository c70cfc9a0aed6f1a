// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/rate_check.h"
#include "inject/discover/procfs.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <math.h>

#define SAMPLE_NS (500 * NS_PER_MS)
/* This many samples in a row must be limited, so that a brief stall of the host does not count. */
#define LIMITED_SAMPLES 3
#define REACHED_RATIO 0.9
/*
 * A saturated delay line does not use all the CPU time that it could get, because TCP needs its
 * share. Measured on two CPUs: 0.55 of one on a busy host, and 0.2 to 0.3 on an overloaded one.
 */
#define BUSY_RATIO 0.5
#define BUSY_MIN 0.15
/*
 * Any host can shape 100 Mbit/s. If the delay line is busy below that, another fault is the cause.
 */
#define SHAPEABLE_BYTES_PER_S 12.5e6

struct limited_samples {
	uint64_t bytes; /* that the fault had matched at the last sample */
	/* The limited samples in a row, and the run time and the bytes at their start. */
	unsigned int limited;
	int64_t from_ns;
	uint64_t from_bytes;
};

struct rate_check {
	const struct inject_context *ctx;
	struct limited_samples *faults;
	bool has_high_rate; /* some fault's rate is above SHAPEABLE_BYTES_PER_S */
	int64_t sampled_ns;
	uint64_t busy_ns;
	int64_t host_idle_ns;
};

/* The lowest bandwidth that @f allows, in bytes per second, or 0 if it has no rate. */
static double requested_rate(const struct fault *f)
{
	return fmin(f->rate.bytes_per_s.from, f->rate.bytes_per_s.to);
}

struct rate_check *rate_check__new(const struct inject_context *ctx)
{
	struct rate_check *c = xcalloc(1, sizeof(*c));

	c->ctx = ctx;
	c->faults = xcalloc(ctx->e->n_faults + 1, sizeof(*c->faults));
	for (size_t i = 0; i < ctx->e->n_faults; i++)
		c->has_high_rate |= requested_rate(&ctx->e->faults[i]) > SHAPEABLE_BYTES_PER_S;
	return c;
}

void rate_check__free(struct rate_check *c)
{
	free(c->faults);
	free(c);
}

static double per_second(uint64_t n, int64_t ns)
{
	return (double)n * NS_PER_S / (double)ns;
}

static void record_limit(const struct rate_check *c, const struct fault *f,
			 const struct limited_samples *s, int64_t now)
{
	const struct impairment event = {.kind = IMPAIRMENT_RATE_NOT_REACHED,
					 .fault = f->name,
					 .from_ns = s->from_ns,
					 .to_ns = now};
	const double gbit = 8 / 1e9;

	journal__impair(c->ctx->journal, &event,
			"%s: requested %.3g Gbit/s; this machine shaped %.2g Gbit/s", f->name,
			requested_rate(f) * gbit,
			per_second(s->bytes - s->from_bytes, now - s->from_ns) * gbit);
}

static void sample_fault(struct rate_check *c, const struct fault_state *fs, bool busy, int64_t now)
{
	struct limited_samples *s = &c->faults[fs->i];
	const uint64_t before = s->bytes;
	double throughput;

	if (s->limited == LIMITED_SAMPLES)
		return;
	s->bytes = fs->total.matched_bytes;
	throughput = per_second(s->bytes - before, now - c->sampled_ns);
	if (!busy || !fs->active || fs->started_ns > c->sampled_ns ||
	    throughput < SHAPEABLE_BYTES_PER_S ||
	    throughput >= REACHED_RATIO * requested_rate(fs->f)) {
		s->limited = 0;
		return;
	}
	if (!s->limited++) {
		s->from_ns = c->sampled_ns;
		s->from_bytes = before;
	}
	if (s->limited == LIMITED_SAMPLES)
		record_limit(c, fs->f, s, now);
}

static bool is_saturated(const struct rate_check *c, uint64_t busy_ns, int64_t host_idle_ns,
			 int64_t now)
{
	const double interval = (double)(now - c->sampled_ns),
		     busy = (double)(busy_ns - c->busy_ns) / interval,
		     idle = host_idle_ns < 0 ? 1
					     : (double)(host_idle_ns - c->host_idle_ns) / interval;

	/* It could get the idle time of the host too, but no more than one CPU. */
	return busy >= BUSY_MIN && busy >= BUSY_RATIO * fmin(1, busy + idle);
}

void rate_check__tick(struct rate_check *c, const struct fault_state *faults, int64_t now)
{
	struct dp_delay_line_stats line;
	int64_t host_idle_ns;
	bool busy;

	if (!c->has_high_rate || now - c->sampled_ns < SAMPLE_NS ||
	    dataplane__delay_line_stats(c->ctx->dp, &line))
		return;
	host_idle_ns = procfs__idle_ns();
	busy = is_saturated(c, line.busy_ns, host_idle_ns, now);
	for (const struct fault_state *fs = faults; fs->f; fs++)
		sample_fault(c, fs, busy, now);
	c->sampled_ns = now;
	c->busy_ns = line.busy_ns;
	c->host_idle_ns = host_idle_ns;
}
