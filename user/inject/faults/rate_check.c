// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/rate_check.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <math.h>

#define SAMPLE_NS (500 * NS_PER_MS)
/* This many samples in a row must be limited, so that a brief stall of the host does not count. */
#define LIMITED_SAMPLES 3
#define REACHED_RATIO 0.9
/*
 * The delay line is saturated if packets wait for it this much of the time. It does not reach 1,
 * because TCP needs its share of the CPUs. A sender of 300 Mbit/s caused 0.2 to 0.3 on a busy host.
 */
#define OVERDUE_RATIO 0.5
/*
 * Any host can shape 100 Mbit/s in full-size packets. If the delay line is busy below that and there
 * is another fault, that is the likely cause.
 */
#define SHAPEABLE_BYTES_PER_S 12.5e6

struct limited_samples {
	json_t *links; /* the bytes that each link had carried at the last sample */
	/* The limited samples in a row, the run time at their start, and their bytes. */
	unsigned int limited;
	int64_t from_ns;
	uint64_t bytes;
};

struct rate_check {
	const struct inject_context *ctx;
	struct limited_samples *faults;
	bool has_high_rate; /* some fault's rate is above SHAPEABLE_BYTES_PER_S */
	int64_t sampled_ns;
	uint64_t overdue_ns;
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
	for (size_t i = 0; i < c->ctx->e->n_faults; i++)
		json_decref(c->faults[i].links);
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
			requested_rate(f) * gbit, per_second(s->bytes, now - s->from_ns) * gbit);
}

/*
 * Returns the most bytes that one link of @fs has carried since the last call. Each has the whole
 * rate, so their sum says nothing about it.
 */
static uint64_t busiest_link(const struct rate_check *c, const struct fault_state *fs)
{
	struct limited_samples *s = &c->faults[fs->i];
	_cleanup_free_ struct dp_edge_hits *edges = NULL;
	json_auto_t *before = s->links;
	json_int_t most = 0;
	size_t n = 0;

	s->links = json_object();
	if (dataplane__hits(c->ctx->dp, fs->i, &edges, &n))
		return 0;
	for (const struct dp_edge_hits *x = edges; x < edges + n; x++) {
		_cleanup_free_ char *link = xasprintf(
			"%s>%s", x->from, fs->f->rate.per == RATE_PER_SENDER ? "" : x->to);
		const json_int_t bytes =
			json__integer(s->links, link, 0) + (json_int_t)x->counts.matched_bytes;

		json_object_set_new(s->links, link, json_integer(bytes));
		if (bytes - json__integer(before, link, 0) > most)
			most = bytes - json__integer(before, link, 0);
	}
	return (uint64_t)most;
}

static bool has_other_active_fault(const struct fault_state *faults, const struct fault_state *own)
{
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs != own && fs->active)
			return true;
	return false;
}

static void sample_fault(struct rate_check *c, const struct fault_state *faults,
			 const struct fault_state *fs, bool busy, int64_t now)
{
	struct limited_samples *s = &c->faults[fs->i];
	uint64_t bytes;
	double throughput;

	if (s->limited == LIMITED_SAMPLES || requested_rate(fs->f) <= SHAPEABLE_BYTES_PER_S)
		return;
	bytes = busiest_link(c, fs);
	throughput = per_second(bytes, now - c->sampled_ns);
	if (!busy || !fs->active || fs->started_ns > c->sampled_ns ||
	    (throughput < SHAPEABLE_BYTES_PER_S && has_other_active_fault(faults, fs)) ||
	    throughput >= REACHED_RATIO * requested_rate(fs->f)) {
		s->limited = 0;
		return;
	}
	if (!s->limited++) {
		s->from_ns = c->sampled_ns;
		s->bytes = 0;
	}
	s->bytes += bytes;
	if (s->limited == LIMITED_SAMPLES)
		record_limit(c, fs->f, s, now);
}

void rate_check__tick(struct rate_check *c, const struct fault_state *faults, int64_t now)
{
	struct dp_delay_line_stats line;
	bool busy;

	if (!c->has_high_rate || now - c->sampled_ns < SAMPLE_NS ||
	    dataplane__delay_line_stats(c->ctx->dp, &line))
		return;
	busy = (double)(line.overdue_ns - c->overdue_ns) >=
	       OVERDUE_RATIO * (double)(now - c->sampled_ns);
	for (const struct fault_state *fs = faults; fs->f; fs++)
		sample_fault(c, faults, fs, busy, now);
	c->sampled_ns = now;
	c->overdue_ns = line.overdue_ns;
}
