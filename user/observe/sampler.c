// SPDX-License-Identifier: GPL-2.0-only
#include "observe/sampler.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "observe/traffic/bins.h"
#include "observe/traffic/listen.h"
#include "observe/traffic/port_owners.h"

#include <string.h>

/*
 * A bin is read this long after its end, by when the BPF programs that were writing to it have
 * returned.
 */
#define GRACE_NS (50 * NS_PER_MS)
#define REASONS_EVERY_NS NS_PER_S
/* The number of bins per event, limited by these bounds on their total duration. */
#define BINS_PER_EVENT 10
#define EVENT_MIN_NS (500 * NS_PER_MS)
#define EVENT_MAX_NS (2 * NS_PER_S)

struct sampler {
	const struct observer_config *cfg;
	const struct instances *instances;
	struct dataplane *dp;

	struct chaos_traffic *traffic; /* for each endpoint: counters at the end of the last bin */
	int64_t next_bin_ns, last_bin_ns; /* run time */
	uint64_t late_bins;		  /* bins that were read too late */
	uint64_t unnamed_flows;		  /* connections that got no service row of their own */

	struct listen_monitor *listens;
	struct port_owners *owners;
	uint64_t next_bin; /* the first bin that was not read yet */
	int64_t next_reasons_ns, reasons_from_ns;
	struct dp_reason *reasons[DP_N_REASON_KINDS]; /* the last ones that were recorded */
	size_t n_reasons[DP_N_REASON_KINDS];
};

/* Samples the listening sockets of all instances from now on. Returns the last error. */
static int add_instances(const struct sampler *t, struct error *err)
{
	const struct instance *p;
	int last = 0;

	for (size_t i = 0; (p = instances__at(t->instances, i)); i++) {
		int r = p->netns_fd < 0
				? 0
				: listen_monitor__add(t->listens, p->name, p->netns_fd, err);

		if (r)
			last = r;
	}
	return last;
}

int sampler__open(const struct observer_config *cfg, const struct instances *instances,
		  struct dataplane *dp, struct sampler **ret, struct error *err)
{
	struct sampler *t = xcalloc(1, sizeof(*t));
	int r;

	*t = (struct sampler){.cfg = cfg, .instances = instances, .dp = dp};
	t->traffic = xcalloc(cfg->e->n_endpoints + 1, sizeof(*t->traffic));
	t->listens = listen_monitor__new();
	t->owners = port_owners__new(cfg->selection->dp);
	r = add_instances(t, err);
	if (r) {
		sampler__free(t);
		return r;
	}
	if (dataplane__bins_missing(dp))
		journal__log(t->cfg->journal, 0, "%s", dataplane__bins_missing(dp));
	*ret = t;
	return 0;
}

void sampler__free(struct sampler *t)
{
	if (!t)
		return;
	listen_monitor__free(t->listens);
	port_owners__free(t->owners);
	for (size_t i = 0; i < DP_N_REASON_KINDS; i++)
		free(t->reasons[i]);
	free(t->traffic);
	free(t);
}

void sampler__update(struct sampler *t)
{
	struct error err = {0};

	if (t && add_instances(t, &err))
		journal__note(t->cfg->journal, NOTE_WARNING, "%s", err.msg);
}

void sampler__start(struct sampler *t, int64_t now)
{
	int64_t bin_ns, joined_ns;

	if (!t)
		return;
	bin_ns = t->cfg->e->traffic_bin_ns;
	joined_ns = journal__joined(t->cfg->journal);
	t->next_bin_ns = bin_ns;
	if (!joined_ns)
		return;
	t->last_bin_ns = now;
	t->next_bin_ns *= now / bin_ns + 1;
	t->next_bin = (uint64_t)(joined_ns / bin_ns);
	t->next_reasons_ns = t->reasons_from_ns = joined_ns;
}

int64_t sampler__next(const struct sampler *t)
{
	return t ? t->next_bin_ns : INT64_MAX;
}

int64_t sampler__backoff_end(const struct sampler *t)
{
	const int64_t ns = t ? listen_monitor__backoff_ns(t->listens) : 0;

	return ns ? clock__now() + ns : 0;
}

void sampler__losses(const struct sampler *t, struct sampling_losses *ret)
{
	ret->late_bins = t ? t->late_bins : 0;
	ret->unnamed_flows = t ? t->unnamed_flows : 0;
}

/* ---- counters of endpoints ---- */

#define DELTA(f) (json_int_t)(cur.f - last->f)

/*
 * bin_ns is the actual width of the bin: if we wake up late, the bin is longer and the rate stays
 * correct.
 */
static void record_traffic(struct sampler *t, const char *name, struct chaos_traffic *last,
			   int64_t bin_end)
{
	struct chaos_traffic cur;

	if (dataplane__traffic(t->dp, name, &cur) < 0)
		return;
	journal__event(t->cfg->journal, EVENT_TRAFFIC, bin_end,
		       json_pack("{s:s,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "node", name,
				 "bin_ns", (json_int_t)(bin_end - t->last_bin_ns), "rx_packets",
				 DELTA(rx_packets), "rx_bytes", DELTA(rx_bytes), "tx_packets",
				 DELTA(tx_packets), "tx_bytes", DELTA(tx_bytes), "rx_syn",
				 DELTA(rx_syn), "tx_syn", DELTA(tx_syn), "rx_rst", DELTA(rx_rst),
				 "tx_rst", DELTA(tx_rst), "dropped", DELTA(dropped)));
	*last = cur;
}

void sampler__record_counters(struct sampler *t, int64_t now)
{
	struct instance *p;

	if (!t || now < t->next_bin_ns)
		return;
	for (size_t i = 0; i < t->cfg->e->n_endpoints; i++)
		record_traffic(t, t->cfg->e->endpoints[i].name, &t->traffic[i], now);
	/* With a members file, the data plane counts each instance as well. */
	for (size_t i = 0; t->cfg->selection->members && (p = instances__at(t->instances, i)); i++)
		if (strcmp(p->name, t->cfg->e->endpoints[p->endpoint].name) != 0 &&
		    p->netns_fd >= 0)
			record_traffic(t, p->name, &p->traffic, now);
	t->last_bin_ns = now;
	while (t->next_bin_ns <= now)
		t->next_bin_ns += t->cfg->e->traffic_bin_ns;
}

/* ---- bins of services ---- */

struct bin_batch {
	struct sampler *sampler;
	int64_t now, start_ns, bin_ns;
};

static void record_bins(const struct dp_bins *b, void *arg)
{
	const struct bin_batch *batch = arg;
	struct dp_bins named = *b;

	if (!port_owners__resolve(batch->sampler->owners, &named))
		return;
	journal__event(batch->sampler->cfg->journal, EVENT_BINS, batch->now,
		       bins__event(&named, batch->start_ns, batch->bin_ns));
}

static uint64_t bins_per_event(int64_t bin_ns)
{
	int64_t ns = CLAMP(BINS_PER_EVENT * bin_ns, EVENT_MIN_NS, EVENT_MAX_NS);

	return ns > bin_ns ? (uint64_t)(ns / bin_ns) : 1;
}

/* Records the bins before @end, in events of at most @per_event bins. */
static void consume_bins(struct sampler *t, int64_t now, uint64_t end, uint64_t per_event)
{
	const int64_t bin_ns = t->cfg->e->traffic_bin_ns;
	/* The usable size of the ring excludes the bins that the kernel is writing to. */
	const uint64_t ring = CHAOS_BINS - 2 - (uint64_t)(GRACE_NS / bin_ns);

	if (end > t->next_bin + ring) {
		t->late_bins += end - ring - t->next_bin;
		t->next_bin = end - ring;
	}
	while (t->next_bin < end) {
		uint64_t to = t->next_bin + per_event < end ? t->next_bin + per_event : end;
		struct bin_batch b = {t, now, (int64_t)t->next_bin * bin_ns, bin_ns};

		if (dataplane__drain_bins(t->dp, t->next_bin, to, record_bins, &b))
			return;
		t->next_bin = to;
	}
}

/* ---- listening sockets ---- */

struct listen_round {
	struct sampler *sampler;
	int64_t now;
};

static void name_listener(struct tcp_listener *l, void *arg)
{
	const struct listen_round *round = arg;

	dataplane__add_service(round->sampler->dp, l->port);
	port_owners__name(round->sampler->owners, l, round->now);
}

static void record_listen(const struct listen_sample *s, void *arg)
{
	const struct listen_round *round = arg;
	struct sampler *t = round->sampler;

	journal__event(t->cfg->journal, EVENT_LISTEN, journal__now(t->cfg->journal),
		       json_pack("{s:s,s:i,s:I,s:I,s:I,s:I}", "node", s->node, "port", (int)s->port,
				 "queue", (json_int_t)s->queue, "backlog", (json_int_t)s->backlog,
				 "overflows", (json_int_t)s->overflows, "drops",
				 (json_int_t)s->drops));
}

/* ---- reasons for drops and resets ---- */

static void record_reason_counts(struct sampler *t, enum dp_reason_kind kind, enum event_type event,
				 int64_t now)
{
	json_auto_t *events = NULL;
	struct dp_reason *v;
	json_t *e;
	size_t n, i;

	if (dataplane__reasons(t->dp, kind, &v, &n))
		return;
	events = reasons__events(t->reasons[kind], t->n_reasons[kind], v, n, t->reasons_from_ns);
	json_array_foreach(events, i, e)
		journal__event(t->cfg->journal, event, now, json_incref(e));
	free(t->reasons[kind]);
	t->reasons[kind] = v;
	t->n_reasons[kind] = n;
}

static void record_reasons(struct sampler *t, int64_t now)
{
	record_reason_counts(t, DP_REASON_DROP, EVENT_DROPS, now);
	record_reason_counts(t, DP_REASON_RESET, EVENT_RESETS, now);
	t->reasons_from_ns = now;
}

/* ---- periodic sampling ---- */

void sampler__tick(struct sampler *t, int64_t now)
{
	uint64_t per_event, end;
	int64_t bin_ns;

	if (!t)
		return;
	bin_ns = t->cfg->e->traffic_bin_ns;
	listen_monitor__sample(t->listens, name_listener, record_listen,
			       &(struct listen_round){t, now});
	if (now >= t->next_reasons_ns) {
		record_reasons(t, now);
		t->next_reasons_ns = now + REASONS_EVERY_NS;
	}
	per_event = bins_per_event(bin_ns);
	end = now > GRACE_NS ? (uint64_t)((now - GRACE_NS) / bin_ns) : 0;
	/* Write only full events, so that all series start and end at the same bins. */
	end -= end % per_event;
	consume_bins(t, now, end, per_event);
}

void sampler__finish(struct sampler *t, int64_t now)
{

	if (!t)
		return;
	listen_monitor__sample(t->listens, name_listener, record_listen,
			       &(struct listen_round){t, now});
	record_reasons(t, now);
	consume_bins(t, now, (uint64_t)(now / t->cfg->e->traffic_bin_ns) + 1,
		     bins_per_event(t->cfg->e->traffic_bin_ns));
	t->unnamed_flows = dataplane__series_overflows(t->dp);
	if (t->unnamed_flows)
		journal__note(
			t->cfg->journal, NOTE_WARNING,
			"too many services: %llu connections and packets are recorded under port 0",
			(unsigned long long)t->unnamed_flows);
	if (t->late_bins)
		journal__note(
			t->cfg->journal, NOTE_WARNING,
			"%llu traffic intervals were read late: their packets may be counted in later intervals",
			(unsigned long long)t->late_bins);
}
