// SPDX-License-Identifier: GPL-2.0-only
/*
 * traffic.c: reads the kernel's counts of traffic a few times a second and records them: bins,
 * queues of listening sockets, and the reasons of drops and resets.
 */
#include "run/internal.h"

#include "observe/traffic/bins.h"
#include "observe/traffic/listen.h"

/* A bin is read this long after its end: BPF programs that still write to it have ended by then. */
#define GRACE_NS (50 * NS_PER_MS)
#define REASONS_EVERY_NS NS_PER_S
/* Bins per event, within these bounds of time. */
#define EVENT_BINS 10
#define EVENT_MIN_NS (500 * NS_PER_MS)
#define EVENT_MAX_NS (2 * NS_PER_S)

struct run_traffic {
	struct listen_monitor *listens;
	uint64_t next_bin; /* the first bin that was not read yet */
	int64_t next_reasons_ns, reasons_from_ns;
	struct dp_reason *reasons[DP_N_REASON_KINDS]; /* the last ones that were recorded */
	size_t n_reasons[DP_N_REASON_KINDS];
};

/* Look at the listening sockets of all places. An error is that of the last place that has one. */
static int add_places(const struct run *run, struct error *err)
{
	int r = 0;

	for (size_t i = 0; i < run->n_places; i++)
		if (run->places[i]->netns_fd >= 0)
			r = listen_monitor__add(run->bins->listens, run->places[i]->name,
						run->places[i]->netns_fd, err)
				    ?: r;
	return r;
}

int traffic__open(struct run *run, struct error *err)
{
	int r;

	run->bins = xcalloc(1, sizeof(*run->bins));
	run->bins->listens = listen_monitor__new();
	r = add_places(run, err);
	if (!r && dataplane__bins_missing(run->dp))
		run__say(run, 0, "%s", dataplane__bins_missing(run->dp));
	return r;
}

void traffic__follow(struct run *run)
{
	struct error err = {0};

	if (run->bins && add_places(run, &err))
		run__note(run, "warning", "%s", err.msg);
}

void traffic__join(struct run *run, int64_t now)
{
	struct run_traffic *t = run->bins;

	if (!t)
		return;
	t->next_bin = (uint64_t)(now / run->e->traffic_bin_ns);
	t->next_reasons_ns = t->reasons_from_ns = now;
}

void traffic__free(struct run *run)
{
	if (!run->bins)
		return;
	listen_monitor__free(run->bins->listens);
	for (size_t i = 0; i < DP_N_REASON_KINDS; i++)
		free(run->bins->reasons[i]);
	free(run->bins);
	run->bins = NULL;
}

/* --- bins ------------------------------------------------------------------------------------- */

struct batch {
	struct run *run;
	int64_t now, start_ns, bin_ns;
};

static void record_bins(const struct dp_bins *b, void *arg)
{
	const struct batch *batch = arg;

	run__record(batch->run, "bins", batch->now, bins__event(b, batch->start_ns, batch->bin_ns));
}

static uint64_t bins_per_event(int64_t bin_ns)
{
	int64_t ns = clamp(EVENT_BINS * bin_ns, EVENT_MIN_NS, EVENT_MAX_NS);

	return ns > bin_ns ? (uint64_t)(ns / bin_ns) : 1;
}

/* Record the bins before @end, in events of at most @per bins. */
static void take_bins(struct run *run, int64_t now, uint64_t end, uint64_t per)
{
	struct run_traffic *t = run->bins;
	const int64_t bin_ns = run->e->traffic_bin_ns;
	/* Without the bins that the kernel is writing to. */
	const uint64_t ring = CHAOS_BINS - 2 - (uint64_t)(GRACE_NS / bin_ns);

	if (end > t->next_bin + ring) {
		run->late_bins += end - ring - t->next_bin;
		t->next_bin = end - ring;
	}
	while (t->next_bin < end) {
		uint64_t to = t->next_bin + per < end ? t->next_bin + per : end;
		struct batch b = {run, now, (int64_t)t->next_bin * bin_ns, bin_ns};

		if (dataplane__drain_bins(run->dp, t->next_bin, to, record_bins, &b))
			return;
		t->next_bin = to;
	}
}

/* --- listening sockets ------------------------------------------------------------------------ */

static void record_listen(const struct listen_sample *s, void *arg)
{
	struct run *run = arg;

	dataplane__add_service(run->dp, s->port);
	run__record(run, "listen", run__time(run),
		    json_pack("{s:s,s:i,s:I,s:I,s:I,s:I}", "node", s->node, "port", (int)s->port,
			      "queue", (json_int_t)s->queue, "backlog", (json_int_t)s->backlog,
			      "overflows", (json_int_t)s->overflows, "drops",
			      (json_int_t)s->drops));
}

/* --- reasons ---------------------------------------------------------------------------------- */

static void record_why(struct run *run, enum dp_reason_kind why, const char *event, int64_t now)
{
	struct run_traffic *t = run->bins;
	json_auto_t *events = NULL;
	struct dp_reason *v;
	json_t *e;
	size_t n, i;

	if (dataplane__reasons(run->dp, why, &v, &n))
		return;
	events = reasons__events(t->reasons[why], t->n_reasons[why], v, n, t->reasons_from_ns);
	json_array_foreach(events, i, e)
		run__record(run, event, now, json_incref(e));
	free(t->reasons[why]);
	t->reasons[why] = v;
	t->n_reasons[why] = n;
}

static void record_reasons(struct run *run, int64_t now)
{
	record_why(run, DP_REASON_DROP, "drops", now);
	record_why(run, DP_REASON_RESET, "resets", now);
	run->bins->reasons_from_ns = now;
}

/* --- the run ---------------------------------------------------------------------------------- */

void traffic__tick(struct run *run, int64_t now)
{
	struct run_traffic *t = run->bins;
	const int64_t bin_ns = run->e->traffic_bin_ns;
	uint64_t per, end;

	if (!t)
		return;
	listen_monitor__sample(t->listens, record_listen, run);
	if (now >= t->next_reasons_ns) {
		record_reasons(run, now);
		t->next_reasons_ns = now + REASONS_EVERY_NS;
	}
	per = bins_per_event(bin_ns);
	end = now > GRACE_NS ? (uint64_t)((now - GRACE_NS) / bin_ns) : 0;
	/* Only complete events, so that all series begin and end at the same bins. */
	end -= end % per;
	take_bins(run, now, end, per);
}

void traffic__end(struct run *run, int64_t now)
{
	struct run_traffic *t = run->bins;

	if (!t)
		return;
	listen_monitor__sample(t->listens, record_listen, run);
	record_reasons(run, now);
	take_bins(run, now, (uint64_t)(now / run->e->traffic_bin_ns) + 1,
		  bins_per_event(run->e->traffic_bin_ns));
	run->unnamed_flows = dataplane__series_overflows(run->dp);
	if (run->unnamed_flows)
		run__note(
			run, "warning",
			"too many services: %llu connections and packets are recorded under port 0",
			(unsigned long long)run->unnamed_flows);
	if (run->late_bins)
		run__note(
			run, "warning",
			"%llu traffic intervals were read late: their packets may be counted in later intervals",
			(unsigned long long)run->late_bins);
}
