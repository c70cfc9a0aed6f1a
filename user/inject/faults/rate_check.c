// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/rate_check.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <fcntl.h>
#include <math.h>
#include <string.h>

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

/* The CPUs are all busy if together they were idle for less than this part of one's time. */
#define IDLE_RATIO 0.2

/* Consecutive samples below the rate: their number, start, total duration and bytes. */
struct limited_samples {
	unsigned int n;
	int64_t from_ns, ns;
	uint64_t bytes;
};

struct checked_fault {
	json_t *links; /* the bytes that each link had carried at the last sample */
	struct limited_samples by_delay_line, on_busy_host, without_rate;
};

/* What was saturated during a sample. */
struct saturation {
	bool delay_line, cpus;
};

struct rate_check {
	const struct inject_context *ctx;
	struct checked_fault *faults;
	int64_t sampled_ns;
	uint64_t overdue_ns;
	double idle_s;
};

/* The bandwidth of @fs at the run time @t_ns, in bytes per second, or 0 if it has no rate. */
static double rate_at(const struct fault_state *fs, int64_t t_ns)
{
	const struct ramp r = fs->f->rate.bytes_per_s;
	const double progress =
		fs->f->ramp_ns ? (double)(t_ns - fs->started_ns) / (double)fs->f->ramp_ns : 1;

	return r.from + (r.to - r.from) * CLAMP(progress, 0, 1);
}

/* The lowest bandwidth that @fs has allowed from @from_ns to @to_ns. */
static double requested_rate(const struct fault_state *fs, int64_t from_ns, int64_t to_ns)
{
	return fmin(rate_at(fs, from_ns), rate_at(fs, to_ns));
}

struct rate_check *rate_check__new(const struct inject_context *ctx)
{
	struct rate_check *c = xcalloc(1, sizeof(*c));

	c->ctx = ctx;
	c->faults = xcalloc(ctx->e->n_faults + 1, sizeof(*c->faults));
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

static double gbit_per_s(double bytes_per_s)
{
	return bytes_per_s * 8 / 1e9;
}

static void record_limit(const struct rate_check *c, const struct fault_state *fs,
			 const struct limited_samples *s, int64_t now)
{
	const struct impairment event = {.kind = IMPAIRMENT_RATE_NOT_REACHED,
					 .fault = fs->f->name,
					 .from_ns = s->from_ns,
					 .to_ns = now};

	journal__impair(c->ctx->journal, &event,
			"%s: requested %.3g Gbit/s; this machine shaped %.2g Gbit/s", fs->f->name,
			gbit_per_s(requested_rate(fs, s->from_ns, now)),
			gbit_per_s(per_second(s->bytes, s->ns)));
}

/* This is no impairment, because the sender may have had no more to send. */
static void warn_of_busy_host(const struct rate_check *c, const struct fault_state *fs,
			      const struct limited_samples *s, int64_t now)
{
	journal__note(
		c->ctx->journal, NOTE_WARNING,
		"%s: the link carried %.2g of %.3g Gbit/s while all CPUs were busy; this machine may be the limit",
		fs->f->name, gbit_per_s(per_second(s->bytes, s->ns)),
		gbit_per_s(requested_rate(fs, s->from_ns, now)));
}

/* Returns the time for which the CPUs have been idle, as a sum, or NAN. */
static double idle_seconds(void)
{
	_cleanup_free_ char *text = NULL;
	size_t len;

	if (file__read_at(AT_FDCWD, "/proc/uptime", 256, false, &text, &len) || !strchr(text, ' '))
		return NAN;
	return strtod(strchr(text, ' '), NULL);
}

/*
 * Returns the most bytes that one link of @fs has carried since the last call. Each has the whole
 * rate, so their sum says nothing about it.
 */
static uint64_t busiest_link(const struct rate_check *c, const struct fault_state *fs)
{
	struct checked_fault *s = &c->faults[fs->i];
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

/* Adds a sample to @s, or ends the row. Returns true for the one that completes it. */
static bool add_sample(struct limited_samples *s, bool limited, int64_t from_ns, int64_t to_ns,
		       uint64_t bytes)
{
	if (s->n == LIMITED_SAMPLES)
		return false;
	if (!limited || !s->n)
		*s = (struct limited_samples){.from_ns = from_ns};
	if (!limited)
		return false;
	s->ns += to_ns - from_ns;
	s->bytes += bytes;
	return ++s->n == LIMITED_SAMPLES;
}

/*
 * A fault without a rate promises no bandwidth, but a stream that it slows down measures chaos. The
 * links are read only while the delay line is saturated, since a fault may have thousands.
 */
static void sample_unlimited(struct rate_check *c, const struct fault_state *fs, bool saturated,
			     int64_t now)
{
	struct checked_fault *x = &c->faults[fs->i];
	const bool measured = x->links;
	/* Packets that `nth` or `first` spare take the delay line too, but are not counted. */
	const bool counts_all = fs->f->match.nth <= 1 && !fs->f->match.first;
	uint64_t bytes = 0;
	bool fast;

	if (x->without_rate.n == LIMITED_SAMPLES)
		return;
	if (saturated && fs->active)
		bytes = busiest_link(c, fs);
	else
		json_decref(TAKE_PTR(x->links));
	fast = !counts_all || per_second(bytes, now - c->sampled_ns) >= SHAPEABLE_BYTES_PER_S;
	if (!add_sample(&x->without_rate, measured && x->links && fast, c->sampled_ns, now, bytes))
		return;
	if (!counts_all)
		journal__note(c->ctx->journal, NOTE_WARNING,
			      "%s: the delay line was saturated; chaos may be the limit",
			      fs->f->name);
	else
		journal__note(
			c->ctx->journal, NOTE_WARNING,
			"%s: the link carried %.2g Gbit/s while the delay line was saturated; chaos may be the limit",
			fs->f->name,
			gbit_per_s(per_second(x->without_rate.bytes, x->without_rate.ns)));
}

static void sample_fault(struct rate_check *c, const struct fault_state *faults,
			 const struct fault_state *fs, struct saturation saturated, int64_t now)
{
	struct checked_fault *x = &c->faults[fs->i];
	const double requested = requested_rate(fs, c->sampled_ns, now);
	bool below, fast;
	uint64_t bytes;
	double throughput;

	if (x->by_delay_line.n == LIMITED_SAMPLES ||
	    fmax(fs->f->rate.bytes_per_s.from, fs->f->rate.bytes_per_s.to) <= SHAPEABLE_BYTES_PER_S)
		return;
	bytes = busiest_link(c, fs);
	/* The samples of short pulses add up. */
	if (!fs->active || fs->started_ns > c->sampled_ns)
		return;
	throughput = per_second(bytes, now - c->sampled_ns);
	fast = throughput >= SHAPEABLE_BYTES_PER_S;
	below = requested > SHAPEABLE_BYTES_PER_S && throughput < REACHED_RATIO * requested;
	if (add_sample(&x->by_delay_line,
		       below && saturated.delay_line &&
			       (fast || !has_other_active_fault(faults, fs)),
		       c->sampled_ns, now, bytes))
		record_limit(c, fs, &x->by_delay_line, now);
	else if (add_sample(&x->on_busy_host, below && saturated.cpus && fast, c->sampled_ns, now,
			    bytes))
		warn_of_busy_host(c, fs, &x->on_busy_host, now);
}

void rate_check__tick(struct rate_check *c, const struct fault_state *faults, int64_t now)
{
	const double elapsed_ns = (double)(now - c->sampled_ns);
	struct dp_delay_line_stats line;
	struct saturation saturated;
	double idle_s;

	if (now - c->sampled_ns < SAMPLE_NS || dataplane__delay_line_stats(c->ctx->dp, &line))
		return;
	idle_s = idle_seconds();
	saturated.delay_line =
		(double)(line.overdue_ns - c->overdue_ns) >= OVERDUE_RATIO * elapsed_ns;
	saturated.cpus = (idle_s - c->idle_s) * NS_PER_S < IDLE_RATIO * elapsed_ns;
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs->f->rate.bytes_per_s.to)
			sample_fault(c, faults, fs, saturated, now);
		else if (!fault__is_process(fs->f) && !(fs->f->types & CHAOS_BIT_PARTITION))
			sample_unlimited(c, fs, saturated.delay_line, now);
	c->sampled_ns = now;
	c->overdue_ns = line.overdue_ns;
	c->idle_s = idle_s;
}
