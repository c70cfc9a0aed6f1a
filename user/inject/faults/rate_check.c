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
/* Only whole GSO packets come this fast. Their sender runs out of CPU time before they queue up. */
#define GSO_BYTES_PER_S 125e6
/*
 * Any host can shape 100 Mbit/s in full-size packets. If the delay line is busy below that and there
 * is another fault, that is the likely cause.
 */
#define SHAPEABLE_BYTES_PER_S 12.5e6
/* The cost of the delay line is mostly per packet, so small ones saturate it at a lower rate. */
#define SHAPEABLE_PACKETS_PER_S (SHAPEABLE_BYTES_PER_S / 1500)
/* A link has carried what entered it, unless this part of the packets has stayed in the queue. */
#define BACKLOG_RATIO 0.05

/* The acknowledgements of a stream of full-size segments are less than this part of its bytes. */
#define ACK_RATIO 0.1

/* The CPUs are all busy if together they were idle for less than this part of one's time. */
#define IDLE_RATIO 0.2

/* What has entered a link. */
struct link_traffic {
	uint64_t bytes, packets;
};

/* Consecutive samples below the rate: their number, start, total duration and traffic. */
struct limited_samples {
	unsigned int n;
	int64_t from_ns, ns;
	struct link_traffic traffic;
	struct dp_delay_line_stats line; /* at @from_ns */
};

struct checked_fault {
	json_t *links;	    /* [bytes, packets] of each link at the last sample, or NULL */
	uint64_t all_bytes; /* their sum */
	/* The traffic during the last sample, or none unless it was @measured. */
	bool measured;
	struct link_traffic busiest; /* of one link, since each has the whole rate */
	double bytes;		     /* of all links */
	struct limited_samples by_delay_line, on_busy_host, without_rate;
};

/* What was saturated during a sample. */
struct saturation {
	bool cpus;
	bool partly;	 /* the delay line was overdue for half of OVERDUE_RATIO or more */
	bool backlog;	 /* packets queued up for the delay line */
	bool delay_line; /* that, or it was busy and no CPU was left */
};

struct rate_check {
	const struct inject_context *ctx;
	struct checked_fault *faults;
	int64_t sampled_ns;
	struct dp_delay_line_stats before, line; /* at the last sample, and at this one */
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
	/* All counters begin at 0, so the first sample has a predecessor. */
	for (size_t i = 0; i < ctx->e->n_faults; i++)
		c->faults[i].links = json_object();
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

/* Returns whether @t in @ns is enough load to explain a saturated delay line. */
static bool is_heavy(struct link_traffic t, int64_t ns)
{
	return per_second(t.bytes, ns) >= SHAPEABLE_BYTES_PER_S ||
	       per_second(t.packets, ns) >= SHAPEABLE_PACKETS_PER_S;
}

/* Packets are counted when they enter the delay line, so this qualifies a number of @s. */
static const char *bound_of(const struct rate_check *c, const struct limited_samples *s)
{
	const double backlog = (double)c->line.queued - (double)s->line.queued;

	return c->line.overflowed > s->line.overflowed ||
			       backlog > BACKLOG_RATIO * (double)s->traffic.packets
		       ? "at most "
		       : "";
}

static double throughput_of(const struct limited_samples *s)
{
	return gbit_per_s(per_second(s->traffic.bytes, s->ns));
}

static void record_limit(const struct rate_check *c, const struct fault_state *fs,
			 const struct limited_samples *s, int64_t now)
{
	const struct impairment event = {.kind = IMPAIRMENT_RATE_NOT_REACHED,
					 .fault = fs->f->name,
					 .from_ns = s->from_ns,
					 .to_ns = now};

	journal__impair(c->ctx->journal, &event,
			"%s: requested %.3g Gbit/s; this machine shaped %s%.2g Gbit/s", fs->f->name,
			gbit_per_s(rate_at(fs, now)), bound_of(c, s), throughput_of(s));
}

/* This is no impairment, because the sender may have had no more to send. */
static void warn_of_busy_host(const struct rate_check *c, const struct fault_state *fs,
			      const struct limited_samples *s, bool all_cpus, int64_t now)
{
	journal__note(
		c->ctx->journal, NOTE_WARNING,
		"%s: the link carried %s%.2g of %.3g Gbit/s while %s busy; this machine may be the limit",
		fs->f->name, bound_of(c, s), throughput_of(s), gbit_per_s(rate_at(fs, now)),
		all_cpus ? "all CPUs were" : "the delay line was");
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

static struct link_traffic traffic_in(const json_t *links, const char *link)
{
	const json_t *pair = json_object_get(links, link);

	return (struct link_traffic){(uint64_t)json_integer_value(json_array_get(pair, 0)),
				     (uint64_t)json_integer_value(json_array_get(pair, 1))};
}

/*
 * Returns the bytes that have gone on to the link, assuming that copies and dropped packets have the
 * mean size. The copies that another fault makes are counted only among the shaped packets.
 */
static uint64_t forwarded_bytes(const struct chaos_edge_counts *c)
{
	const double packets =
		fmax((double)c->shaped, (double)(c->matched + c->duplicated) - (double)c->dropped);

	return c->matched ? (uint64_t)((double)c->matched_bytes * packets / (double)c->matched) : 0;
}

/* Sets the traffic of @fs since the last call. */
static void read_links(const struct rate_check *c, const struct fault_state *fs)
{
	struct checked_fault *s = &c->faults[fs->i];
	_cleanup_free_ struct dp_edge_hits *edges = NULL;
	json_auto_t *before = s->links;
	const uint64_t bytes_before = s->all_bytes;
	size_t n = 0;

	s->links = NULL;
	if (dataplane__hits(c->ctx->dp, fs->i, &edges, &n))
		return;
	s->links = json_object();
	s->all_bytes = 0;
	for (const struct dp_edge_hits *x = edges; x < edges + n; x++) {
		_cleanup_free_ char *link = xasprintf(
			"%s>%s", x->from, fs->f->rate.per == RATE_PER_SENDER ? "" : x->to);
		const struct link_traffic old = traffic_in(before, link);
		struct link_traffic t = traffic_in(s->links, link);

		t.bytes += forwarded_bytes(&x->counts);
		t.packets += x->counts.matched;
		s->all_bytes += forwarded_bytes(&x->counts);
		json_object_set_new(s->links, link,
				    json_pack("[I,I]", (json_int_t)t.bytes, (json_int_t)t.packets));
		if (before && t.bytes > old.bytes + s->busiest.bytes)
			s->busiest =
				(struct link_traffic){t.bytes - old.bytes, t.packets - old.packets};
	}
	s->measured = before;
	s->bytes = before ? (double)s->all_bytes - (double)bytes_before : 0;
}

/* The links are read only if the result may be needed, since a fault may have thousands. */
static void measure(const struct rate_check *c, const struct fault_state *fs, bool saturated)
{
	const struct ramp rate = fs->f->rate.bytes_per_s;
	struct checked_fault *x = &c->faults[fs->i];

	x->measured = false;
	x->busiest = (struct link_traffic){0};
	x->bytes = 0;
	if (fmax(rate.from, rate.to) > SHAPEABLE_BYTES_PER_S ||
	    (saturated && (fs->active || rate.to)))
		read_links(c, fs);
	else
		json_decref(TAKE_PTR(x->links));
}

static bool is_rate_reached(const struct rate_check *c, const struct fault_state *fs, int64_t now)
{
	return fs->f->rate.bytes_per_s.to &&
	       per_second(c->faults[fs->i].busiest.bytes, now - c->sampled_ns) >=
		       REACHED_RATIO * requested_rate(fs, c->sampled_ns, now);
}

/*
 * All faults share the delay line, so its load says nothing about @own if that may be only the
 * traffic that another rate lets through, or the acknowledgements of another fault's streams.
 */
static bool may_depend_on_other(const struct rate_check *c, const struct fault_state *faults,
				const struct fault_state *own, int64_t now)
{
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs != own && fs->active &&
		    c->faults[own->i].bytes <
			    c->faults[fs->i].bytes *
				    (is_rate_reached(c, fs, now) ? 1 / REACHED_RATIO : ACK_RATIO))
			return true;
	return false;
}

static bool has_other_active_fault(const struct fault_state *faults, const struct fault_state *own)
{
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs != own && fs->active)
			return true;
	return false;
}

static bool may_slow_senders(const struct fault_state *faults)
{
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs->active &&
		    fs->f->types & (CHAOS_BIT_LOSS | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN |
				    CHAOS_BIT_REORDER | CHAOS_BIT_DELAY))
			return true;
	return false;
}

/* Adds a sample to @s, or ends the row. Returns true for the one that completes it. */
static bool add_sample(const struct rate_check *c, struct limited_samples *s, bool limited,
		       int64_t now, struct link_traffic t)
{
	if (s->n == LIMITED_SAMPLES)
		return false;
	if (!limited || !s->n)
		*s = (struct limited_samples){.from_ns = c->sampled_ns, .line = c->before};
	if (!limited)
		return false;
	s->ns += now - c->sampled_ns;
	s->traffic.bytes += t.bytes;
	s->traffic.packets += t.packets;
	return ++s->n == LIMITED_SAMPLES;
}

/* True if packets that @f does not match, and so does not count, take the delay line too. */
static bool spares_segments(const struct fault *f)
{
	const struct match *m = &f->match;

	return m->nth > 1 || m->first || m->length_lo || m->length_hi < UINT16_MAX ||
	       (m->tcp_mask & CHAOS_TCP_UNREPLICATED);
}

/* A fault without a rate promises no bandwidth, but a stream that it slows down measures chaos. */
static void sample_unlimited(struct rate_check *c, const struct fault_state *faults,
			     const struct fault_state *fs, bool saturated, int64_t now)
{
	struct limited_samples *s = &c->faults[fs->i].without_rate;
	const bool counts_all = !spares_segments(fs->f);
	const struct link_traffic t = c->faults[fs->i].busiest;
	const bool limited = saturated && c->faults[fs->i].measured &&
			     (!counts_all || (is_heavy(t, now - c->sampled_ns) &&
					      !may_depend_on_other(c, faults, fs, now)));

	if (!add_sample(c, s, limited, now, t))
		return;
	if (!counts_all)
		journal__note(c->ctx->journal, NOTE_WARNING,
			      "%s: the delay line was saturated; chaos may be the limit",
			      fs->f->name);
	else
		journal__note(
			c->ctx->journal, NOTE_WARNING,
			"%s: the link carried %s%.2g Gbit/s while the delay line was saturated; chaos may be the limit",
			fs->f->name, bound_of(c, s), throughput_of(s));
}

static void sample_fault(struct rate_check *c, const struct fault_state *faults,
			 const struct fault_state *fs, struct saturation saturated, int64_t now)
{
	struct checked_fault *x = &c->faults[fs->i];
	const double requested = requested_rate(fs, c->sampled_ns, now);
	const struct link_traffic t = x->busiest;
	const double throughput = per_second(t.bytes, now - c->sampled_ns);
	bool below, is_cause, is_loaded;

	/* The samples of short pulses add up. */
	if (x->by_delay_line.n == LIMITED_SAMPLES || !fs->active || fs->started_ns > c->sampled_ns)
		return;
	below = !is_rate_reached(c, fs, now) && !may_depend_on_other(c, faults, fs, now);
	is_cause = is_heavy(t, now - c->sampled_ns) ||
		   (requested > SHAPEABLE_BYTES_PER_S && !has_other_active_fault(faults, fs));
	is_cause &= saturated.backlog || (saturated.delay_line && throughput >= GSO_BYTES_PER_S &&
					  !may_slow_senders(faults));
	is_loaded = throughput >= SHAPEABLE_BYTES_PER_S ||
		    (saturated.delay_line && is_heavy(t, now - c->sampled_ns));
	is_loaded = (is_loaded && saturated.cpus) ||
		    (saturated.partly && throughput >= GSO_BYTES_PER_S);
	if (add_sample(c, &x->by_delay_line, below && is_cause, now, t))
		record_limit(c, fs, &x->by_delay_line, now);
	else if (add_sample(c, &x->on_busy_host, below && is_loaded, now, t))
		warn_of_busy_host(c, fs, &x->on_busy_host, saturated.cpus, now);
}

static bool may_use_delay_line(const struct fault *f)
{
	return !fault__is_process(f) && (!(f->types & CHAOS_BIT_PARTITION) || spares_segments(f));
}

void rate_check__tick(struct rate_check *c, const struct fault_state *faults, int64_t now)
{
	const double elapsed_ns = (double)(now - c->sampled_ns),
		     busy_ns = OVERDUE_RATIO * elapsed_ns;
	struct saturation saturated;
	double idle_s;

	if (now - c->sampled_ns < SAMPLE_NS || dataplane__delay_line_stats(c->ctx->dp, &c->line))
		return;
	idle_s = idle_seconds();
	saturated.cpus = (idle_s - c->idle_s) * NS_PER_S < IDLE_RATIO * elapsed_ns;
	saturated.partly = (double)(c->line.overdue_ns - c->before.overdue_ns) >= busy_ns / 2;
	saturated.backlog = (double)(c->line.backlog_ns - c->before.backlog_ns) >= busy_ns;
	saturated.delay_line =
		saturated.backlog ||
		(saturated.cpus && (double)(c->line.overdue_ns - c->before.overdue_ns) >= busy_ns);
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (may_use_delay_line(fs->f))
			measure(c, fs, saturated.delay_line);
	for (const struct fault_state *fs = faults; fs->f; fs++)
		if (fs->f->rate.bytes_per_s.to)
			sample_fault(c, faults, fs, saturated, now);
		else if (may_use_delay_line(fs->f))
			sample_unlimited(c, faults, fs, saturated.delay_line, now);
	c->sampled_ns = now;
	c->before = c->line;
	c->idle_s = idle_s;
}
