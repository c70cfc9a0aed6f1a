// SPDX-License-Identifier: GPL-2.0-only
/* metrics.c: the table of metrics, after the lists and the functions that its rows refer to. */
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/format.h"
#include "judge/analysis/herd/classify.h"
#include "judge/analysis/servers.h"
#include "judge/verdict/evidence.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hits.h"
#include "lib/json.h"

#include <math.h>

struct metric_value metric_value__of(int64_t x, enum metric_unit unit)
{
	double per_unit = unit == UNIT_SECONDS ? NS_PER_S : unit == UNIT_MS ? NS_PER_MS : 1;

	if (x == HISTORY_NEVER)
		return (struct metric_value){VALUE_NEVER, INFINITY};
	return (struct metric_value){x == HISTORY_NONE ? VALUE_UNKNOWN : VALUE_EXACT,
				     (double)x / per_unit};
}

static struct metric_value count(int64_t n)
{
	return metric_value__of(n, UNIT_COUNT);
}

static struct metric_value seconds(int64_t ns)
{
	return metric_value__of(ns, UNIT_SECONDS);
}

struct metric_value metric_value__of_time(struct bounded_time x)
{
	if (!time__is_finite(x))
		return seconds(x.ns);
	if (x.at_least)
		return (struct metric_value){VALUE_AT_LEAST, seconds(time__low(x)).number};
	if (x.at_most)
		return (struct metric_value){
			VALUE_AT_MOST, seconds(time__high(x)).number,
			.under = x.seen_low && time__low(x) > 0
					 ? seconds(time__high(x) - time__low(x)).number
					 : 0};
	return (struct metric_value){VALUE_EXACT, seconds(x.ns).number,
				     .under = seconds(x.under_ns).number,
				     .over = seconds(x.over_ns).number};
}

static struct metric_value seconds_at_least(int64_t ns)
{
	return metric_value__of_time(time__at_least(ns));
}

static struct metric_value seconds_at_most(int64_t ns)
{
	return metric_value__of_time((struct bounded_time){ns, .at_most = true});
}

static struct metric_value string(const char *s)
{
	return (struct metric_value){s ? VALUE_EXACT : VALUE_UNKNOWN, .string = s};
}

static void set_name(struct metric_at *at, const char *key, const char *name)
{
	json_object_set_new(at->json, key, json_utf8(name));
}

/* ---- the start and the end of a window ---- */

static size_t two(const struct metric_at *outer)
{
	(void)outer;
	return 2;
}

static const struct metric_list ends = {.count = two};

static struct metric_value end_of(const struct metric_at *at, struct window w)
{
	return seconds(at->i ? w.end_ns : w.start_ns);
}

/* ---- writes ---- */

static struct metric_value lost_window(const struct metric_at *at)
{
	return end_of(at, at->a->writes.lost);
}

static size_t n_sides(const struct metric_at *outer)
{
	return outer->a->timing.n_sides;
}

static bool side_with_clients(struct metric_at *at)
{
	const struct history *h = at->a->h;

	at->name = at->a->timing.side_names[at->i];
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t i = 0; i < h->workloads[w].nodes.n; i++)
			if ((size_t)at->a->timing.side_of[workload__location(
				    h, w, h->workloads[w].nodes.v[i])] == at->i)
				return true;
	return false;
}

static const struct metric_list client_sides = {
	.names = NAMES_SIDES, .count = n_sides, .element = side_with_clients};

/* Of the values that are @missing, @lost are certainly gone. */
static struct metric_value count_lost(int64_t lost, int64_t missing)
{
	if (lost == missing)
		return count(lost);
	return lost ? (struct metric_value){VALUE_AT_LEAST, (double)lost}
		    : (struct metric_value){VALUE_AT_MOST, (double)missing};
}

static struct metric_value lost_by_side(const struct metric_at *at)
{
	return count_lost(at->a->writes.lost_by_side[at->i], at->a->writes.missing_by_side[at->i]);
}

static struct metric_value check_violations(const struct metric_at *at)
{
	struct metric_value v = count(json__integer(at->json, "violations", HISTORY_NONE));

	if (v.kind == VALUE_EXACT && json_is_true(json_object_get(at->json, "stopped_early")))
		v.kind = VALUE_AT_LEAST;
	return v;
}

static struct metric_value lost_messages(const struct metric_at *at)
{
	const struct messages *m =
		writes__messages(at->a->h, &at->a->writes, json__text(at->json, "name", ""));

	return m ? count_lost(m->lost, m->undelivered) : count(HISTORY_NONE);
}

/* ---- split brain ---- */

static size_t n_resources(const struct metric_at *outer)
{
	return outer->a->h->n_resources;
}

static bool resource(struct metric_at *at)
{
	const struct split_resource *r = &at->a->split.v[at->i];
	json_t *overlaps = json_array();

	at->element = r;
	set_name(at, "resource", at->a->h->resources[at->i].name);
	for (size_t i = 0; i < r->must.n; i++)
		json_array_append_new(overlaps, json_window(r->must.v[i]));
	json_object_set_new(at->json, "overlaps_s", overlaps);
	return true;
}

static const struct metric_list resources = {
	.names = NAMES_RESOURCES, .count = n_resources, .element = resource};

static struct metric_value resource_system(const struct metric_at *at)
{
	return string(at->a->h->resources[at->i].system);
}

static struct metric_value resource_stepdown(const struct metric_at *at)
{
	return metric_value__of_time(at->a->failovers[at->i].stepdown);
}

static struct metric_value resource_elect(const struct metric_at *at)
{
	return metric_value__of_time(at->a->failovers[at->i].elect);
}

static struct metric_value resource_leaderless(const struct metric_at *at)
{
	return metric_value__of_time(at->a->failovers[at->i].leaderless);
}

static struct metric_value resource_leaderless_in_fault(const struct metric_at *at)
{
	return metric_value__of_time(at->a->failovers[at->i].leaderless_in_fault);
}

static struct metric_value resource_sampling_gap(const struct metric_at *at)
{
	return seconds(at->a->failovers[at->i].sampling_gap_ns);
}

static size_t n_failovers(const struct metric_at *outer)
{
	return outer->a->failovers[outer->i].n;
}

static bool failover(struct metric_at *at)
{
	at->element = &at->a->failovers[at->outer->i].v[at->i];
	return true;
}

static const struct metric_list failovers = {
	.in = &resources, .count = n_failovers, .element = failover};

static size_t n_unresponsive(const struct metric_at *outer)
{
	return outer->a->failovers[outer->i].n_unresponsive;
}

static bool unresponsive_node(struct metric_at *at)
{
	const struct unresponsive_node *x = &at->a->failovers[at->outer->i].unresponsive[at->i];

	at->element = x;
	set_name(at, "node", history__node(at->a->h, x->node));
	return true;
}

static const struct metric_list unresponsive = {
	.in = &resources, .count = n_unresponsive, .element = unresponsive_node};

static size_t n_minorities(const struct metric_at *outer)
{
	return outer->a->minorities.n;
}

static bool minority(struct metric_at *at)
{
	at->element = &at->a->minorities.v[at->i];
	set_name(at, "nodes", at->a->minorities.v[at->i].nodes);
	return true;
}

static const struct metric_list minorities = {.count = n_minorities, .element = minority};

static size_t n_claims(const struct metric_at *outer)
{
	return outer->a->claims[outer->i].n;
}

static bool claim(struct metric_at *at)
{
	at->element = &at->a->claims[at->outer->i].v[at->i];
	return true;
}

static const struct metric_list claims = {.in = &resources, .count = n_claims, .element = claim};

static struct metric_value claim_node(const struct metric_at *at)
{
	const struct claim *c = at->element;

	return string(history__node(at->a->h, c->node));
}

/* A claim from a single sample has no certain duration; it is shown at that sample's time. */
static struct metric_value claim_start(const struct metric_at *at)
{
	const struct claim *c = at->element;

	return seconds(c->inner.start_ns < c->inner.end_ns ? c->inner.start_ns : c->inner.end_ns);
}

static struct metric_value claim_ended(const struct metric_at *at)
{
	const struct claim *c = at->element;

	return count(c->end == CLAIM_OTHER_ROLE || c->end == CLAIM_EPOCH);
}

/* ---- availability, requests, latency ---- */

static bool side_with_gap(struct metric_at *at)
{
	set_name(at, "side", at->a->timing.side_names[at->i]);
	return at->a->availability.side_gap[at->i].time.ns != HISTORY_NONE;
}

static const struct metric_list sides = {
	.names = NAMES_SIDES, .count = n_sides, .element = side_with_gap};

/* Idle time, and clients that could not run, leave only an upper bound. */
static struct metric_value gap_of_clients(const struct analysis *a, struct gap x)
{
	if (x.open && !a->clients.stalled)
		return seconds_at_least(time__low(x.time));
	x.time.at_most |= a->clients.stalled || a->latency.stall_ns > x.time.ns / 2;
	x.time.at_least = !x.time.at_most && demand__may_hide_gaps(a->h);
	return metric_value__of_time(x.time);
}

static struct metric_value side_gap(const struct metric_at *at)
{
	return gap_of_clients(at->a, at->a->availability.side_gap[at->i]);
}

/* An outage may be longer than the gaps, because it joins the failures of all sides. */
static struct metric_value longest_gap(const struct metric_at *at)
{
	const struct analysis *a = at->a;
	struct gap longest = {TIME_NONE};
	int64_t stall = 0;

	if (a->clients.outage_ns > 0)
		longest.time = time__exact(a->clients.outage_ns);
	for (size_t s = 0; s < a->timing.n_sides; s++)
		gap__add(&longest, a->availability.side_gap[s]);
	gap__add(&longest, a->availability.node_gap);
	for (size_t i = 0; i < a->h->n_consumers; i++)
		if (a->consumers[i].stall_ns > stall)
			stall = a->consumers[i].stall_ns;
	if (stall > 0 && time__raise(&longest.time, time__exact(stall)))
		return metric_value__of_time(longest.time);
	return gap_of_clients(a, longest);
}

static struct metric_value time_after_syn(const struct metric_at *at, const char *member,
					  bool handshake)
{
	struct metric_value v = metric_value__from_json(json_object_get(at->json, member), UNIT_MS);

	if (v.kind == VALUE_EXACT &&
	    service__has_faulted_responses(
		    at->a->h, json_string_value(json_object_get(at->json, "service")), handshake))
		v.kind = VALUE_AT_LEAST;
	return v;
}

static struct metric_value connect_time(const struct metric_at *at)
{
	return time_after_syn(at, "connect_ms", true);
}

static struct metric_value first_byte_time(const struct metric_at *at)
{
	return time_after_syn(at, "first_byte_ms", false);
}

static struct metric_value longest_outage(const struct metric_at *at)
{
	return metric_value__of_time(clients__outage(&at->a->clients));
}

/*
 * Failures that chaos itself caused must not fail the service, so they leave only an upper bound.
 */
static struct metric_value of_failures(const struct request_counts *c, double x)
{
	if (!c->due)
		return count(HISTORY_NONE);
	if ((requests__are_pending(c) || requests__are_overdue(c)) && !requests__are_stalled(c))
		return (struct metric_value){VALUE_AT_LEAST, x};
	return (struct metric_value){requests__are_stalled(c) ? VALUE_AT_MOST : VALUE_EXACT, x};
}

static struct metric_value failed_requests(const struct metric_at *at)
{
	const struct request_counts *c = &at->a->requests.all;

	return of_failures(c, (double)c->failed);
}

static struct metric_value error_rate_of(const struct request_counts *c)
{
	return of_failures(c, requests__error_rate(c));
}

static struct metric_value error_rate(const struct metric_at *at)
{
	return error_rate_of(&at->a->requests.all);
}

static struct metric_value baseline_error_rate(const struct metric_at *at)
{
	struct metric_value v = error_rate_of(&at->a->requests.baseline);

	if (v.kind == VALUE_EXACT && at->a->requests.baseline_may_have_failed)
		v.kind = VALUE_AT_LEAST;
	return v;
}

static struct metric_value endpoint_error_rate(const struct metric_at *at)
{
	const struct history *h = at->a->h;

	for (size_t i = 0; i < h->nodes.n; i++)
		if (!strcmp(h->nodes.v[i], json__text(at->json, "endpoint", "")))
			return error_rate_of(&at->a->requests.by_endpoint[i]);
	return count(HISTORY_NONE);
}

static struct metric_value percentile_value(struct percentile p)
{
	struct metric_value v = metric_value__of(p.ns, UNIT_MS);

	if (v.kind == VALUE_EXACT && p.at_least)
		v.kind = VALUE_AT_LEAST;
	else if (v.kind == VALUE_EXACT && p.at_most)
		v.kind = VALUE_AT_MOST;
	return v;
}

static struct metric_value percentile(const struct metric_at *at, const struct latencies *of)
{
	return percentile_value(latencies__quantile(of, at->quantile));
}

static struct metric_value response_time(const struct metric_at *at)
{
	return percentile(at, &at->a->latency.response);
}

static struct metric_value service_time(const struct metric_at *at)
{
	return percentile(at, &at->a->latency.service);
}

static struct metric_value lateness(const struct metric_at *at)
{
	return percentile(at, &at->a->latency.lateness);
}

static struct metric_value longest_leaderless(const struct metric_at *at)
{
	struct bounded_time longest = TIME_NONE;

	for (size_t r = 0; r < at->a->h->n_resources; r++)
		time__raise(&longest, at->a->failovers[r].leaderless);
	return metric_value__of_time(longest);
}

static struct metric_value servers_crashed(const struct metric_at *at)
{
	return count(servers__count_crashed(at->a->h));
}

/* ---- consumers ---- */

static size_t n_consumers(const struct metric_at *outer)
{
	return outer->a->h->n_consumers;
}

static bool consumption(struct metric_at *at)
{
	at->element = &at->a->consumers[at->i];
	set_name(at, "name", at->a->h->consumers[at->i].name);
	return true;
}

static const struct metric_list consumers = {
	.names = NAMES_CONSUMERS, .count = n_consumers, .element = consumption};

static struct metric_value missed_messages(const struct metric_at *at)
{
	const struct consumption *x = at->element;

	if (!x->pending)
		return count(x->missed);
	return x->missed ? (struct metric_value){VALUE_AT_LEAST, (double)x->missed}
			 : (struct metric_value){VALUE_AT_MOST, (double)x->pending};
}

static struct metric_value delivery_delay(const struct metric_at *at)
{
	return percentile_value(consumption__delay(&at->a->consumers[at->i], at->quantile));
}

/* Of a lower and an upper bound, this is the one that can decide the default expectation. */
static struct metric_value consumer_outage(const struct metric_at *at)
{
	const struct consumption *x = &at->a->consumers[at->i];
	const int64_t by_default_ns = 10 * NS_PER_S;
	const bool is_masked = x->max_outage_ns > x->outage_ns;

	if (x->outage_at_least || x->outage_unbounded ||
	    (is_masked && x->outage_ns > by_default_ns))
		return seconds_at_least(x->outage_ns);
	return is_masked ? seconds_at_most(x->max_outage_ns) : seconds(x->outage_ns);
}

static struct metric_value goodput_after(const struct metric_at *at)
{
	const struct goodput *g = &at->a->goodput;

	return (struct metric_value){
		g->after_per_s < 0 ? VALUE_UNKNOWN : VALUE_EXACT, g->after_per_s,
		.under = fmin(g->after_resolution, g->after_per_s), .over = g->after_resolution};
}

/* ---- herds ---- */

static size_t n_loads(const struct metric_at *outer)
{
	return outer->a->herd.n;
}

/*
 * "metric" is "syn" (connection attempts), "packets" or "bytes" for a service, and "attempts" or
 * "connections" (attempts that opened a connection) for a workload. An element without service and
 * workload is the total of all nodes.
 */
static bool load(struct metric_at *at)
{
	const struct herd_metric *m = &at->a->herd.v[at->i];

	at->element = m;
	set_name(at, "metric", m->metric);
	if (m->service)
		set_name(at, "service", m->service);
	if (m->workload >= 0)
		set_name(at, "workload", at->a->h->workloads[m->workload].name);
	return true;
}

static const struct metric_list loads = {.names = NAMES_LOADS, .count = n_loads, .element = load};

static struct metric_value herd_kind(const struct metric_at *at)
{
	const struct herd *x = &at->a->herd;

	return string(x->kind_unknown ? NULL : herd_kind__name(x->kind) ?: "none");
}

static int has_herd_kind(const struct analysis *a, const char *name, const char **ret_why)
{
	return herd__has_kind(&a->herd, name, ret_why);
}

static struct metric_value load_fano(const struct metric_at *at)
{
	const struct herd_metric *m = at->element;
	double fano = m->heal.fano >= 0 ? m->heal.fano : m->later.fano;

	return (struct metric_value){fano >= 0 ? VALUE_EXACT : VALUE_UNKNOWN, fano};
}

static struct metric_value herd_window(const struct metric_at *at, struct window w)
{
	return w.end_ns > w.start_ns ? end_of(at, w) : seconds(HISTORY_NONE);
}

static struct metric_value baseline_window(const struct metric_at *at)
{
	return herd_window(at, at->a->herd.run.baseline);
}

static struct metric_value fault_window(const struct metric_at *at)
{
	return herd_window(at, at->a->herd.run.fault);
}

static struct metric_value recovery_window(const struct metric_at *at)
{
	return herd_window(at, at->a->herd.run.recovery);
}

static struct metric_value heal_window(const struct metric_at *at)
{
	return herd_window(at, at->a->herd.run.heal);
}

/* ---- faults ---- */

static size_t n_faults(const struct metric_at *outer)
{
	return outer->a->h->n_faults;
}

/* The element is the event with the fault's totals, or NULL. */
static bool fault(struct metric_at *at)
{
	const struct history_fault *f = &at->a->h->faults[at->i];

	at->element = history__totals(at->a->h, at->i);
	set_name(at, "name", f->name);
	if (f->written_as)
		set_name(at, "written_as", f->written_as);
	json_object_set_new(at->json, "parts", json_names(&f->types));
	return true;
}

static const struct metric_list faults = {
	.names = NAMES_FAULTS, .count = n_faults, .element = fault};

static struct metric_value fault_armed(const struct metric_at *at)
{
	const struct windows *actual = &at->a->h->faults[at->i].actual;

	return seconds(actual->n ? actual->v[0].start_ns : HISTORY_NONE);
}

static struct metric_value fault_first_hit(const struct metric_at *at)
{
	const struct history *h = at->a->h;

	for (size_t i = 0; i < h->n_fault_events; i++)
		if (h->fault_events[i].fault == (int)at->i &&
		    h->fault_events[i].event == FAULT_FIRST_HIT)
			return seconds(h->fault_events[i].t_ns);
	return seconds(HISTORY_NONE);
}

static struct metric_value fault_cleared(const struct metric_at *at)
{
	const struct history_fault_event *e = at->element;

	return seconds(e && !at->a->h->faults[at->i].uncleared ? e->t_ns : HISTORY_NONE);
}

static struct metric_value fault_mechanism(const struct metric_at *at)
{
	return string(at->a->h->faults[at->i].mechanism);
}

static struct metric_value fault_occurrences(const struct metric_at *at)
{
	return count((int64_t)at->a->h->faults[at->i].actual.n);
}

/* These are the edges with their counters or, without counters, the planned edges. */
static size_t n_edges(const struct metric_at *outer)
{
	const struct history_fault_event *e = outer->element;

	return e ? e->n_edges : outer->a->h->faults[outer->i].n_edges;
}

static bool edge(struct metric_at *at)
{
	const struct history_fault_event *e = at->outer->element;
	const struct history *h = at->a->h;
	struct history_edge x = e ? e->edges[at->i].edge : h->faults[at->outer->i].edges[at->i];

	at->element = e ? &e->edges[at->i] : NULL;
	set_name(at, "from", history__node(h, x.from));
	set_name(at, "to", history__node(h, x.to));
	return true;
}

static const struct metric_list edges = {
	.in = &faults, .names = NAMES_EDGES, .count = n_edges, .element = edge};

/* ---- the run ---- */

static struct metric_value recorded_events(const struct metric_at *at)
{
	const struct history *h = at->a->h;

	return count(h->end.events == HISTORY_NONE ? (int64_t)h->n_events : h->end.events);
}

static struct metric_value lost_events(const struct metric_at *at)
{
	return count(at->a->h->end.lost_events);
}

static struct metric_value probe_gaps(const struct metric_at *at)
{
	const struct history *h = at->a->h;

	return count(h->end.probe_gaps == HISTORY_NONE ? (int64_t)h->n_gaps : h->end.probe_gaps);
}

static struct metric_value probe_delay(const struct metric_at *at)
{
	return metric_value__of(at->a->h->end.sched_delay_ns, UNIT_MS);
}

static struct metric_value late_bins(const struct metric_at *at)
{
	return count(at->a->h->end.late_bins);
}

static struct metric_value unnamed_flows(const struct metric_at *at)
{
	return count(at->a->h->end.unnamed_flows);
}

static bool has_recovered(const struct analysis *a)
{
	return !a->recovery.time.open;
}

/* Returns the time since a fault last began or, with @heal, ended; 0 if none has. */
static int64_t time_since(const struct analysis *a, bool heal)
{
	const int64_t now = a->timing.end_ns;
	int64_t last_ns = HISTORY_NONE;

	for (const struct history_fault *f = a->h->faults; f < a->h->faults + a->h->n_faults; f++)
		for (const struct window *w = f->actual.v; w < f->actual.v + f->actual.n; w++) {
			const int64_t at = heal ? w->end_ns : w->start_ns;

			if (at < now && at > last_ns)
				last_ns = at;
		}
	return last_ns == HISTORY_NONE ? 0 : now - last_ns;
}

static int64_t since_fault_start(const struct analysis *a)
{
	int64_t ns = time_since(a, false);

	/* The failover that has not ended may be that of an earlier fault. */
	for (size_t r = 0; r < a->h->n_resources; r++)
		for (size_t i = 0; i < a->failovers[r].n; i++) {
			const struct failover *x = &a->failovers[r].v[i];

			if (x->elect.ns == HISTORY_NEVER || x->stepdown.ns == HISTORY_NEVER)
				ns = CLAMP(ns, a->timing.end_ns - x->at_ns, INT64_MAX);
		}
	return ns;
}

static int64_t unrecovered_for(const struct analysis *a)
{
	return CLAMP(time_since(a, true), a->recovery.down_ns, INT64_MAX);
}

struct metric_value metric__time_so_far(const struct metric *m, const struct analysis *a)
{
	return seconds_at_least(m->so_far ? m->so_far(a) : time_since(a, true));
}

static struct metric_value run_status(const struct metric_at *at)
{
	return string(at->a->h->end.status);
}

static size_t n_hosts(const struct metric_at *outer)
{
	return outer->a->h->n_hosts;
}

static bool host(struct metric_at *at)
{
	const struct history_host *x = &at->a->h->hosts[at->i];

	at->element = x;
	set_name(at, "node", x->name);
	set_name(at, "kernel", x->kernel);
	return true;
}

static const struct metric_list hosts = {.count = n_hosts, .element = host};

static struct metric_value host_status(const struct metric_at *at)
{
	const struct history_host *x = at->element;

	return string(x->n_segments ? x->segments[x->n_segments - 1].status : NULL);
}

static struct metric_value clock_error(const struct metric_at *at)
{
	const struct history *h = at->a->h;
	int64_t worst = 0;

	for (size_t i = 0; i < h->n_hosts; i++) {
		if (h->n_hosts > 1 && h->hosts[i].epsilon_ns == HISTORY_NONE)
			return count(HISTORY_NONE);
		worst = h->hosts[i].error_ns > worst ? h->hosts[i].error_ns : worst;
	}
	return metric_value__of(worst, UNIT_MS);
}

/* ---- lists that their analyzers write ---- */

static size_t n_invariants(const struct metric_at *outer)
{
	return outer->a->invariants.n;
}

static bool invariant(struct metric_at *at)
{
	const struct invariant *x = &at->a->invariants.v[at->i];

	at->element = x;
	set_name(at, "name", x->probe->name);
	return true;
}

static size_t n_workloads(const struct metric_at *outer)
{
	return outer->a->h->n_workloads;
}

static bool command(struct metric_at *at)
{
	const struct history_workload *w = &at->a->h->workloads[at->i];

	at->element = &w->command;
	set_name(at, "name", w->name);
	return w->command.exists;
}

static const struct metric_list routers, addresses, services, drops, resets;
static const struct metric_list checks = {.names = NAMES_CHECKS};
static const struct metric_list probes = {.names = NAMES_PROBES};
static const struct metric_list invariants = {
	.names = NAMES_INVARIANTS, .count = n_invariants, .element = invariant};
static const struct metric_list commands = {
	.names = NAMES_COMMANDS, .count = n_workloads, .element = command};
static const struct metric_list requested = {.names = NAMES_REQUESTED};
static const struct metric_list statuses = {.names = NAMES_STATUSES};
static const struct metric_list links = {.names = NAMES_EDGES}; /* see explore/links/links.h */

/* ---- the table ---- */

#define PENDING \
	"requests were overdue when the next fault began, or a fault held requests until the run ended; end it earlier, or give them a shorter `timeout`"

/* Related columns share a line. */
/* clang-format off */
#define OF(member) MEMBER(struct analysis, member)
#define CHOICES(...)              \
	(const char *const[])     \
	{                         \
		__VA_ARGS__, NULL \
	}

#define NEEDS_WRITES                                     \
	{                                                \
		&need_workloads, &need_checked_workloads \
	}
#define NEEDS_FINAL(...)                                                    \
	{                                                                   \
		&need_workloads, &need_sets, &need_final_reads, __VA_ARGS__ \
	}
#define NEEDS_REQUESTS                          \
	{                                       \
		&need_workloads, &need_requests \
	}
#define WHOLE_FINAL "the final reads cover the whole run"
#define SAMPLED_WRITES \
	"At a high write rate, on a slow server, after a long lag or on several machines, not every write is read, so a few that later ones overtake may go unnoticed. A write that was found is read again only at random, one to five of them a second."
#define FROM_FAULT "it is measured from the start or the end of the fault"
#define COUNTED "it is counted over the whole run"
#define AGAINST_BASELINE "it compares the time after the faults with the baseline"
/* "Nothing was lost" is vacuous in a phase in which no write was acknowledged. */
#define OF_ACKED                                                     \
	.scope = SCOPE_COMPLETED, .phase_needs = "writes.set_acked", \
	.if_phase_empty = "no write succeeded in that phase"

#define RESOURCE(name)                                                       \
	.path = "split_brain.resources[resource]." name, .list = &resources, \
	.needs = {&need_roles}, .sampled = true
#define CLAIM(name)                                                                 \
	.path = "split_brain.resources[resource].claims[#]." name, .list = &claims, \
	.needs = {&need_roles}, .sampled = true, .label = true
#define FAILOVER(name, member)                                                            \
	.path = "split_brain.resources[resource].failovers[#]." name, .list = &failovers, \
	.needs = {&need_roles}, .unit = UNIT_SECONDS, .label = true,                      \
	.field = MEMBER(struct failover, member), .why_no_phase = FROM_FAULT
#define NO_SAMPLE "no role probe of this resource returned a valid result"
#define NO_STEPDOWN "no leader that was cut off was seen to step down"
#define NO_ELECTION "no new leader was seen after a fault"

#define PERCENTILE(name, of, step, q, sampled, in, text)                                        \
	{                                                                                       \
		.path = "latency." name "_ms." step, .unit = UNIT_MS, .get = of, .quantile = q, \
		.any_percentile = q == 0, .help = text, .needs = {&need_workloads},             \
		.if_absent = "it was not measured for any operation", .worse = WORSE_HIGHER,    \
		.samples = sampled, .scope = in, .performance = true, .censored = true,         \
		.neutral_up_to = in == SCOPE_RUN ? INFINITY : 0 /* the lateness of chaos */     \
	}
#define LATENCY(name, of, sampled, in, what)                                                       \
	PERCENTILE(name, of, "p50", 0.5, sampled, in, "Median " what "."),                         \
		PERCENTILE(name, of, "p90", 0.9, sampled, in, "90th percentile of the " what "."), \
		PERCENTILE(name, of, "p95", 0.95, sampled, in,                                     \
			   "95th percentile of the " what "."),                                    \
		PERCENTILE(name, of, "p99", 0.99, sampled, in,                                     \
			   "99th percentile of the " what "."),                                    \
		PERCENTILE(name, of, "p999", 0.999, sampled, in,                                   \
			   "99.9th percentile of the " what "."),                                  \
		PERCENTILE(name, of, "max", 1, SAMPLES_NONE, in, "Longest " what "."),             \
		PERCENTILE(name, of, "pN", 0, SAMPLES_NONE, in,                                    \
			   "Any other percentile, such as p75 or p99.99, of the " what ".")

#define CONSUMERS(name, ...)                                 \
	.path = "consumers[name]." name, .list = &consumers, \
	.needs = {&need_consumers, &need_consumer_start, __VA_ARGS__}
#define OF_CONSUMERS(member) MEMBER(struct consumption, member)
#define DELIVERY_DELAY(step, q, which)                                                              \
	CONSUMERS("delay_ms." step),                                                                \
		.unit = UNIT_MS, .get = delivery_delay, .quantile = q,                              \
		.help = which                                                                       \
		" delivery delay, from when a message was first sent until it was first received.", \
		.if_absent = "no message was sent", .worse = WORSE_HIGHER,                          \
		.scope = SCOPE_SCHEDULED, .performance = true

#define NEUTRAL .neutral_up_to = INFINITY
#define LOAD(name) .path = "herd.metrics[metric@]." name, .list = &loads, .performance = true
#define OF_LOAD(member) MEMBER(struct herd_metric, member)
#define OF_WORKLOAD(member) .field = OF_LOAD(member), .needs = {&need_herd_workload}
#define COUNTS_RETRIES                  \
	.at_least = OF_LOAD(of_command), \
	.if_at_least = "a command may retry without reporting it; the connections to its service, herd.metrics[syn@NODE:PORT], show more"
#define BY_PHASE(baseline, name)                                         \
	.scope = SCOPE_SIBLING, .siblings = {[IN_BASELINE] = baseline,   \
					     [IN_FAULT] = "fault_" name, \
					     [IN_RECOVERY] = "recovery_" name}
#define LOAD_IN(window, bad, when)                                                                 \
	{LOAD(#window "_per_s"), .unit = UNIT_PER_S, .field = OF_LOAD(window.per_s),               \
	 .help = "Mean rate " when ".", .worse = bad, NEUTRAL},                                    \
		{LOAD(#window "_peak_per_s"), .unit = UNIT_PER_S,                                  \
		 .field = OF_LOAD(window.peak_per_s), .help = "Peak rate " when ".",               \
		 .worse = bad, NEUTRAL},                                                           \
	{                                                                                          \
		LOAD(#window "_fano"), .unit = UNIT_RATIO, .field = OF_LOAD(window.fano),          \
				       .help = "Fano factor (variance divided by mean) " when "." \
	}
#define HERD_WINDOW(name, of)                                                                 \
	.path = "herd.windows." name "_s[#]", .unit = UNIT_SECONDS, .list = &ends, .get = of, \
	.if_absent = "the run has no such window", .optional = true, .label = true,           \
	.subject = SUBJECT_FAULT, .performance = true

#define TIMED_BEFORE_FAULT "a response is timed before a fault delays or drops it"
#define TRAFFIC(name)                                                                          \
	.path = "traffic.services[service]." name, .list = &services, .why_no_phase = COUNTED, \
	.performance = true
#define FAULT(name)                                                              \
	.path = "faults[name]." name, .list = &faults, .subject = SUBJECT_FAULT, \
	.why_no_phase = "hits are counted over the whole run"
#define EDGE(name, member)                                                            \
	.path = "faults[name].edges[from>to]." name, .list = &edges,                  \
	.field = MEMBER(struct history_edge_hits, member), .needs = {&need_counters}, \
	.subject = SUBJECT_FAULT, .why_no_phase = "hits are counted over the whole run"
#define LINK(name) .path = "links[from>to]." name, .list = &links
#define LINK_RESULT                                \
	.unit = UNIT_STRING, .good = "unaffected", \
	.choices = CHOICES("unaffected", "slower", "errors", "hangs", "never came back")
#define RECORDER(name, of)                                           \
	.path = "recorder." name, .get = of, .subject = SUBJECT_RUN, \
	.if_absent = "the record does not say", NEUTRAL
#define HOST(name) .path = "cluster.nodes[node]." name, .list = &hosts, .subject = SUBJECT_RUN

const struct metric metric_table[] = {
	{.path = "writes.attempted",
	 .field = OF(writes.attempted),
	 .help = "Writes that clients attempted. In a phase, these are the writes that were due in it, as for requests.",
	 .needs = NEEDS_WRITES,
	 .scope = SCOPE_SCHEDULED},
	{.path = "writes.acked",
	 .field = OF(writes.acked),
	 .help = "Writes that were acknowledged. In a phase, these are the writes whose acknowledgement arrived in it.",
	 .needs = NEEDS_WRITES,
	 .worse = WORSE_LOWER,
	 .samples = SAMPLES_ACKED,
	 .scope = SCOPE_COMPLETED},
	{.path = "writes.set_acked",
	 .field = OF(writes.set_acked),
	 .help = "Acknowledged writes to sets, which are checked for loss.",
	 .needs = {&need_workloads, &need_sets},
	 .worse = WORSE_LOWER,
	 .scope = SCOPE_COMPLETED},
	{.path = "writes.failed",
	 .field = OF(writes.failed),
	 .help = "Writes that definitely failed. Unlike requests.failed, this includes conflicts and the refusals of replicas.",
	 .needs = NEEDS_WRITES,
	 .samples = SAMPLES_FAILED,
	 .scope = SCOPE_SCHEDULED},
	{.path = "writes.unknown",
	 .field = OF(writes.unknown),
	 .help = "Indeterminate writes, which may or may not have taken effect.",
	 .needs = NEEDS_WRITES,
	 .worse = WORSE_HIGHER,
	 .samples = SAMPLES_INDETERMINATE,
	 .scope = SCOPE_SCHEDULED},
	{.path = "writes.final",
	 .field = OF(writes.all.final),
	 .help = "Values that are on at least one replica at the end.",
	 .needs = NEEDS_FINAL(),
	 .why_no_phase = WHOLE_FINAL},
	{.path = "writes.lost",
	 .field = OF(writes.all.lost),
	 .at_least = OF(writes.lost_is_lower_bound),
	 .at_most = OF(writes.all.lost_is_upper_bound),
	 .help = "Acknowledged writes that are on no replica when the system has settled.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 OF_ACKED,
	 .by_default = "== 0"},
	{.path = "writes.unreplicated",
	 .field = OF(writes.all.unreplicated),
	 .at_least = OF(writes.all.unresponsive),
	 .help = "Acknowledged writes that are on some replicas, but not on all, when the system has settled.",
	 .needs = NEEDS_FINAL(&need_several_finals),
	 .if_absent = "the system had not settled when the final reads ended",
	 .worse = WORSE_HIGHER,
	 OF_ACKED},
	{.path = "writes.duplicated",
	 .field = OF(writes.all.duplicated),
	 .help = "Values that a replica has more than once, unless the client library resent them.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== 0"},
	{.path = "writes.duplicated_retries",
	 .field = OF(writes.all.duplicated_retries),
	 .help = "Duplicated values whose write the client had retried.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL},
	{.path = "writes.duplicated_resends",
	 .field = OF(writes.all.duplicated_resends),
	 .help = "Values that are stored more than once, and that the client library had resent.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL},
	{.path = "writes.vanished",
	 .field = OF(writes.all.vanished),
	 .at_least = OF(writes.vanished_is_lower_bound),
	 .at_most = OF(writes.all.vanished_is_upper_bound),
	 .help = "Unacknowledged writes that a read has found, and that are on no replica at the end.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== 0"},
	{.path = "writes.recovered",
	 .field = OF(writes.all.recovered),
	 .help = "Indeterminate writes that are on a replica at the end.",
	 .needs = NEEDS_FINAL(),
	 OF_ACKED},
	{.path = "writes.failed_present",
	 .field = OF(writes.all.failed_present),
	 .help = "Writes that definitely failed, and are on a replica at the end.",
	 .needs = NEEDS_FINAL(&need_whole_record),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== 0"},
	{.path = "writes.unexpected",
	 .field = OF(writes.all.unexpected),
	 .at_least = OF(writes.has_invalid),
	 .if_at_least = "a final read has elements that no client can have written, since they are no integers from 0 to 10^15; if they are not part of the set, make the `value` pattern of `list` narrower",
	 .help = "Values in the final reads that were never written.",
	 .needs = NEEDS_FINAL(&need_whole_record),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== 0"},
	{.path = "writes.diverged",
	 .unit = UNIT_BOOL,
	 .field = OF(writes.all.diverged),
	 .help = "The replicas differ when the system has settled.",
	 .needs = {&need_workloads, &need_checked_workloads, &need_final_state,
		   &need_several_finals},
	 .if_absent = "only the totals of a bank were read",
	 .why = OF(writes.all.why_unknown),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== false",
	 .default_needs = {&need_replicas},
	 .allow_as = "writes.unreplicated"},
	{.path = "writes.lost_window_s[#]",
	 .unit = UNIT_SECONDS,
	 .list = &ends,
	 .get = lost_window,
	 .help = "When the first and the last of the lost writes were acknowledged.",
	 .needs = NEEDS_FINAL(&need_lost_writes),
	 .label = true,
	 .scope = SCOPE_COMPLETED},
	{.path = "writes.lost_by_side{side}",
	 .list = &client_sides,
	 .get = lost_by_side,
	 .help = "Lost writes by the side of their server, or of their client if it chooses the server.",
	 .needs = NEEDS_FINAL(),
	 .worse = WORSE_HIGHER,
	 OF_ACKED},

	{.path = "reads.ok",
	 .field = OF(writes.reads_ok),
	 .help = "Successful reads.",
	 .needs = {&need_workloads, &need_checked_workloads, &need_reads},
	 .worse = WORSE_LOWER,
	 .samples = SAMPLES_READS,
	 .scope = SCOPE_COMPLETED},
	{.path = "reads.set_ok",
	 .field = OF(writes.reads_set),
	 .help = "Successful reads of sets, which are checked for staleness.",
	 .needs = {&need_workloads, &need_sets},
	 .worse = WORSE_LOWER,
	 .scope = SCOPE_COMPLETED},
	{.path = "reads.stale",
	 .replication = true,
	 .field = OF(writes.reads_stale),
	 .at_least = OF(writes.reads_unmatched),
	 .if_at_least = "the response to some reads matched no pattern; let `none` match a missing value, with the exit status 0, and `fail` an error",
	 .help = "Reads of the clients of a set that missed an acknowledged write. They ask only for the latest one, so 0 does not mean that no replica lagged; reads.max_staleness covers all writes. Stale reads of other workloads count in checks[NAME].violations.",
	 .needs = {&need_workloads, &need_sets, &need_reads, &need_set_reads},
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},
	{.path = "reads.sampling",
	 .field = OF(replication.sampling_reads),
	 .help = "Reads that chaos sent in addition to the workloads, to measure staleness. They count in no other metric of requests. After the HTTP status 429 they pause for 1 s, and each further time eight times as long.",
	 .needs = {&need_workloads, &need_sets},
	 .subject = SUBJECT_RUN},
	{.path = "reads.max_staleness_s",
	 .replication = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(replication.staleness),
	 .help = "Highest age of the oldest acknowledged write to a set that a replica still lacked, sampled every 100 ms until the clients stop; lost writes do not count. The replicas are the servers that the clients use, so with a `target` there is one. Behind a load balancer, it is the one that the connection of the samples has reached. " SAMPLED_WRITES,
	 .if_at_least = "a replica did not respond or catch up, lacked a lost write, was not sampled or only for some writes, or the `target` is several servers, which `endpoints` can list instead; for a replica that refuses reads while it lags, expect `reads.stale == 0`",
	 .finite = true,
	 .needs = {&need_workloads, &need_sets, &need_replica_samples},
	 .if_absent = "no write was acknowledged, or no replica was read",
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},

	{.path = "split_brain.level",
	 .unit = UNIT_LEVEL,
	 .max = 5,
	 .field = OF(split.level),
	 .at_least = OF(split.level_at_least),
	 .help = "Severity of the worst split brain, L0 to L5.",
	 .if_at_least = "the harm is not known, as when writes cannot be attributed to a leader, an old leader writes after its successor, or a check other than `set` has failed",
	 .needs = {&need_roles, &need_role_samples},
	 .sampled = true,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED,
	 .by_default = "<= L2",
	 .limit_needs = &need_written_claimants,
	 .default_needs = {&need_candidates, &need_no_gaps}},
	{RESOURCE("system"), .unit = UNIT_STRING, .get = resource_system,
	 .help = "The system of the resource."},
	{RESOURCE("level"), .unit = UNIT_LEVEL, .max = 5,
	 .field = MEMBER(struct split_resource, level),
	 .at_least = MEMBER(struct split_resource, level_at_least),
	 .help = "Severity of the worst split brain of one resource, L0 to L5.",
	 .limit_needs = &need_written_claimants, .if_absent = NO_SAMPLE, .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},
	{RESOURCE("must_overlap_s"), .unit = UNIT_SECONDS,
	 .field = MEMBER(struct split_resource, must_ns),
	 .at_least = MEMBER(struct split_resource, ongoing),
	 .help = "Time in which two nodes were certainly both leader.", .if_absent = NO_SAMPLE,
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED},
	{RESOURCE("may_overlap_s"), .unit = UNIT_SECONDS,
	 .field = MEMBER(struct split_resource, may_ns),
	 .at_least = MEMBER(struct split_resource, ongoing),
	 .help = "Time in which two nodes may both have been leader.", .if_absent = NO_SAMPLE,
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED},
	{RESOURCE("same_epoch"), .unit = UNIT_BOOL,
	 .field = MEMBER(struct split_resource, same_epoch),
	 .help = "Two nodes were leader in the same epoch at the same time or, where epochs are terms as in etcd, one after the other.",
	 .if_absent = "no claim had an epoch", .optional = true, .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED, .by_default = "== false"},
	{RESOURCE("outlived_heal_s"), .unit = UNIT_SECONDS,
	 .field = MEMBER(struct split_resource, outlived),
	 .at_least = MEMBER(struct split_resource, ongoing),
	 .help = "Longest time for which two claims that overlapped during a fault still did so after its heal, until the samples show a break of over 1 s. An overlap that begins within 1 s of the end of a partition or a fault on processes counts too, as when a paused leader returns.",
	 .if_absent = "no fault was healed", .worse = WORSE_HIGHER, .why_no_phase = FROM_FAULT},
	{RESOURCE("t_stepdown_s"), .unit = UNIT_SECONDS, .get = resource_stepdown, .so_far = since_fault_start,
	 .help = "Longest time from the start of a fault until the old leader stepped down, or stopped responding to anything and did not come back as the leader.",
	 .if_absent = NO_STEPDOWN, .worse = WORSE_HIGHER, .why_no_phase = FROM_FAULT},
	{RESOURCE("t_elect_s"), .unit = UNIT_SECONDS, .get = resource_elect, .so_far = since_fault_start,
	 .help = "Longest time from the start of a fault until a new leader was elected. With a probe whose `every` is long, it is an upper bound. So it is if the old leader won again first, and lost again during the fault.",
	 .if_absent = NO_ELECTION, .worse = WORSE_HIGHER, .why_no_phase = FROM_FAULT},
	{RESOURCE("unattributed_writes"), .field = MEMBER(struct split_resource, unattributed),
	 .help = "Writes during an overlap that cannot be attributed to either leader.",
	 .if_absent = NO_SAMPLE, .scope = SCOPE_COMPLETED},
	{RESOURCE("leaderless_s"), .unit = UNIT_SECONDS, .get = resource_leaderless,
	 .help = "Longest time after the first claim in which no leader was seen while no fault was active. The times before and after an action add up. Less than 0.5 s counts only after a leader has stepped down.",
	 .if_absent = "there never was a leader", .optional = true, .worse = WORSE_HIGHER},
	{RESOURCE("leaderless_in_fault_s"), .unit = UNIT_SECONDS,
	 .get = resource_leaderless_in_fault,
	 .help = "Longest time in which no leader was seen while a fault was active.",
	 .if_absent = "no fault was active after the first claim", .optional = true,
	 .worse = WORSE_HIGHER},
	{RESOURCE("sampling_gap_s"), .unit = UNIT_SECONDS, .get = resource_sampling_gap,
	 .help = "Longest time in which the role of a node that may have been the leader was not sampled.",
	 .if_absent = "the nodes of this resource do not lead", .optional = true, .label = true},
	{.path = "split_brain.resources[resource].unresponsive[node].longest_s",
	 .list = &unresponsive,
	 .unit = UNIT_SECONDS,
	 .field = MEMBER(struct unresponsive_node, longest),
	 .help = "Longest time in which a node responded to no probe and no client.",
	 .needs = {&need_roles},
	 .worse = WORSE_HIGHER},
	{FAILOVER("at_s", at_ns), .help = "Start of a fault after which a claim began or ended."},
	{FAILOVER("t_stepdown_s", stepdown),
	 .so_far = since_fault_start, .if_absent = NO_STEPDOWN,
	 .help = "Time from the start of this fault until the old leader stepped down, or stopped responding to anything."},
	{FAILOVER("t_elect_s", elect),
	 .so_far = since_fault_start, .if_absent = NO_ELECTION,
	 .help = "Time from the start of this fault until a new leader was elected."},
	{FAILOVER("old_claim_end_after_heal_s", old_end), .negative = true,
	 .if_absent = NO_STEPDOWN,
	 .help = "Time from the end of this fault until the old leader stepped down, or stopped responding to anything."},
	{FAILOVER("new_claim_end_after_heal_s", elected_end),
	 .if_absent = "no new leader stepped down after the heal",
	 .help = "Time from the end of this fault until the new leader stepped down."},
	{.path = "split_brain.minorities[nodes].acked",
	 .list = &minorities,
	 .field = MEMBER(struct minority, acked),
	 .help = "Writes that a minority of the servers acknowledged while a partition cut it off. "
		 "With `match`, it may have kept its quorum over other connections. "
		 "Without a role probe, the servers are the endpoints of the workload, and unknown if other nodes on the sides of a partition would change the majority.",
	 .needs = {&need_workloads},
	 .worse = WORSE_HIGHER},
	{CLAIM("node"), .unit = UNIT_STRING, .get = claim_node,
	 .help = "The node that claimed leadership."},
	{CLAIM("epoch"), .field = MEMBER(struct claim, epoch),
	 .help = "The epoch in which the node claimed leadership.",
	 .if_absent = "the claim has no epoch", .optional = true},
	{CLAIM("from_s"), .unit = UNIT_SECONDS, .negative = true, .get = claim_start,
	 .help = "Certain start of the claim."},
	{CLAIM("to_s"), .unit = UNIT_SECONDS, .negative = true,
	 .field = MEMBER(struct claim, inner.end_ns), .help = "Certain end of the claim."},
	{CLAIM("may_from_s"), .unit = UNIT_SECONDS, .negative = true,
	 .field = MEMBER(struct claim, outer.start_ns),
	 .help = "Earliest possible start of the claim."},
	{CLAIM("may_to_s"), .unit = UNIT_SECONDS, .negative = true,
	 .field = MEMBER(struct claim, outer.end_ns), .help = "Latest possible end of the claim."},
	{CLAIM("ended"), .unit = UNIT_BOOL, .get = claim_ended,
	 .help = "The claim ended before the run did."},

	{.path = "checks[name].verdict",
	 .list = &checks,
	 .unit = UNIT_STRING,
	 .choices = CHOICES("pass", "fail", "unknown"),
	 .good = "pass",
	 .help = "Result of a check: pass, fail or unknown.",
	 .needs = {&need_workloads, &need_check_result},
	 .why_no_phase = "a check needs the whole history"},
	{.path = "checks[name].check",
	 .list = &checks,
	 .unit = UNIT_STRING,
	 .choices = CHOICES("set", "register", "cas", "counter", "queue", "lock", "session", "bank",
			    "log", "lease", "token", "fence", "agree"),
	 .help = "The kind of check.",
	 .needs = {&need_workloads}},
	{.path = "checks[name].violations",
	 .list = &checks,
	 .get = check_violations,
	 .help = "Violations that the check found, each a set of operations that contradict each other; one operation can be in several. The search for a linearization, as for a lock, stops at the first one of a key, which gives a lower bound; so do repeated stale reads of a register.",
	 .if_at_least = "the check does not count every violation",
	 .needs = {&need_workloads, &need_check_result},
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "a check needs the whole history",
	 .by_default = "== 0",
	 .default_needs = {&need_other_than_set}},
	{.path = "checks[name].lost",
	 .list = &checks,
	 .get = lost_messages,
	 .help = "Acknowledged messages of a queue that no client popped, and that are on no replica at the end; a bound if pops got no response.",
	 .needs = {&need_workloads, &need_queue, &need_end_of_queue},
	 .if_absent = "there was no final read",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = WHOLE_FINAL,
	 .by_default = "== 0"},

	{CONSUMERS("received"), .field = OF_CONSUMERS(received),
	 .help = "Messages that were received, without duplicates; outside of a group, each consumer counts.",
	 .worse = WORSE_LOWER, .scope = SCOPE_COMPLETED},
	{CONSUMERS("missed", &need_final_reads, &need_whole_record), .get = missed_messages,
	 .help = "Acknowledged messages that are in the log at the end, and that the consumers skipped; a bound if they had not caught up.",
	 .worse = WORSE_HIGHER, .why_no_phase = WHOLE_FINAL, .by_default = "== 0"},
	{CONSUMERS("unexpected", &need_final_reads, &need_whole_record),
	 .field = OF_CONSUMERS(unexpected),
	 .help = "Numbers that were received, but never sent; messages of other applications are ignored.",
	 .worse = WORSE_HIGHER, .why_no_phase = COUNTED, .by_default = "== 0"},
	{CONSUMERS("reordered"), .field = OF_CONSUMERS(reordered),
	 .help = "Messages that a consumer received right after a higher offset of their partition without a rebalance, or first received after a later message.",
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED, .by_default = "== 0",
	 .default_needs = {&need_ordered_consumers}},
	{CONSUMERS("duplicates"), .field = OF_CONSUMERS(duplicates),
	 .help = "Messages that a group, or a consumer outside of one, received again; at-least-once delivery allows that.",
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED},
	{CONSUMERS("rebalances"), .field = OF_CONSUMERS(rebalances),
	 .help = "Highest number of partition reassignments of any member of a group.",
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED, .performance = true},
	{CONSUMERS("lag"), .field = OF_CONSUMERS(lag),
	 .help = "Peak consumer lag: acknowledged messages that a group, or a consumer outside of one, had not yet received.",
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED, .performance = true},
	{CONSUMERS("stall_s"), .unit = UNIT_SECONDS, .field = OF_CONSUMERS(stall_ns),
	 .at_least = OF_CONSUMERS(stall_at_least),
	 .help = "Longest time in which nothing new was received from a partition while an acknowledged message waited in it.",
	 .worse = WORSE_HIGHER, .scope = SCOPE_COMPLETED, .performance = true},
	{CONSUMERS("outage_s"), .unit = UNIT_SECONDS, .get = consumer_outage,
	 .if_at_least = "the consumers stopped, or another fault was active, before they had resumed",
	 .help = "Longest part of a stall in which no fault was active.", .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED, .performance = true, .by_default = "<= 10s"},
	{DELIVERY_DELAY("p50", 0.5, "Median")},
	{DELIVERY_DELAY("p99", 0.99, "99th percentile of the")},
	{DELIVERY_DELAY("max", 1, "Longest")},

	{.path = "wire.vrrp[router].overlap_s",
	 .list = &routers,
	 .unit = UNIT_SECONDS,
	 .help = "Time in which two senders advertised one virtual router.",
	 .needs = {&need_vrrp},
	 .worse = WORSE_HIGHER},
	{.path = "wire.garp[address].moves",
	 .list = &addresses,
	 .help = "How often an address was announced by another device.",
	 .needs = {&need_vrrp},
	 .worse = WORSE_HIGHER},

	{.path = "availability.gap_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .get = longest_gap,
	 .if_at_least = "requests were still failing when a workload ended, or the record may hide a longer gap, as when the results of a command have unfinished iterations or redirections, or are JUnit XML",
	 .help = "Longest time in which a workload had no successful write or request on one side, with or without a fault. "
		 "A side is a set of nodes that no partition separated. If the run has no partition, or another fault as well, each node counts by itself, also one that was killed; with a `target` in front of the servers, only the failover counts. "
		 "Idle time, in which none is due or in flight for over 250 ms, counts only between a failure and a later request; the rest is in its range, from the start of a fault or the last success before a failure. "
		 "It is an upper bound if over a quarter of it is idle time that is not between two failures, and a lower bound if a gap of 1 s or more had not ended when the clients stopped. "
		 "A stall of the consumers of a log also counts, and so does a time in which its reads did not succeed either. A shed request is a success here. So is a conflict, unless it counts in requests.failed. "
		 "A side's gap also ends when it declines a write while another side accepts them, unless a partition separates the two, the primary is paused or killed, or its reads fail. "
		 "A side that has declined writes and never accepted one has no gap, even behind a partition; to measure what its clients would see, let them follow redirects, or give them a `target`.",
	 .needs = {&need_workloads},
	 .if_absent = "no operation succeeded",
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},
	{.path = "availability.outage_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .get = longest_outage,
	 .help = "Longest time without a successful write or request while no fault was active; requests.failed_excess also covers reads. "
 "A time of over 1 s in which only reads were sent, and none succeeded, counts too. "
		 "Idle time, in which no request is due or in flight for over 250 ms, counts only between two failures. "
		 "An outage counts if it is as long as ten requests take to be due, or two failed in it. For test cases, only a test that runs that long is one, since a failed test says little about the time until the next. "
 "Two requests also suffice if it lasts 1 s, and ten times the lower quartile of the service time. "
		 "It is a lower bound if a fault began or the load ended after 5 s or more of an outage. Requests that time out after the end of the load do not extend it; the load of a command ends when it exits. "
		 "It is an upper bound if all clients waited for 5 s or more after a heal, and TCP's retransmission backoff can explain that. "
		 "If even the fastest write or request took 100 ms or more, a gap begins no earlier than that long after a heal, because no response can arrive sooner.",
	 .needs = {&need_workloads},
	 .if_absent = "no write or request succeeded",
	 .if_at_most = "the clients may not have asked the service in that time, as when all of them wait for TCP to retransmit (set a shorter `timeout`), could not run, or are a command that reported nothing",
	 .optional = true,
	 .worse = WORSE_HIGHER,
	 .by_default = "<= 10s"},
	{.path = "availability.interrupted",
	 .performance = true,
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .field = OF(clients.interrupted),
	 .at_least = OF(clients.interrupted_under_fault),
	 .if_at_least = "there were repeated outages under a mild fault that lasted until the end of the run; end it earlier",
	 .at_most = OF(clients.stalled),
	 .help = "Fraction of the fault-free time that a workload spent in repeated outages. "
		 "An outage counts if it lasted at least 1 s and ten requests were due in it. "
		 "The longest one is left out, and so is one that directly follows a fault. "
		 "In a closed loop, a request must have failed in it, or the response before it must have taken 1 s too. Outages that only responses of 1 s or more separate are one.",
	 .needs = {&need_workloads},
	 .optional = true,
	 .if_absent = "a fault was always active, or no write or request succeeded",
	 .worse = WORSE_HIGHER,
	 .by_default = "<= 10%"},
	{.path = "availability.missing_at_end",
	 .performance = true,
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .field = OF(clients.missing),
	 .help = "Relative drop of the fraction of a workload's requests that succeed, from 5 s to 1 s before the end of the run, compared with its baseline. The 5 to 10 s after a heal do not count. "
		 "It needs ten requests in that time, or three if all of them failed.",
	 .needs = {&need_workloads},
	 .optional = true,
	 .if_absent = "too few operations were due in the last 5 s that no fault can have affected",
	 .worse = WORSE_HIGHER,
	 .by_default = "<= 50%"},
	{.path = "availability.slow_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(slowdown.time),
	 .if_at_least = "responses were still slow after the last heal, too few came before the first fault, or the clients at one node waited over 10 s for one; give the run more time without a fault",
	 .help = "Longest slowdown: a time in which the median service time of a workload, or of its clients at one node, was ten times its baseline, and at least 100 ms above it. "
		 "Faults, the 5 s after each, and shed requests are excluded. Timeouts extend a slowdown of 3 s or more that they adjoin. "
		 "It needs 1 s, significantly more slow responses than are usual, and five of them, or three that are each 1 s above the baseline. "
		 "If no response came before the first fault, the time after it is the baseline. If that is 100 ms or more, it may be a slowdown itself, which the range includes.",
	 .needs = {&need_workloads},
	 .optional = true,
	 .if_absent =
		 "too few operations succeeded before the first fault to give a baseline, not counting test cases",
	 .worse = WORSE_HIGHER,
	 .by_default = "<= 10s"},
	{.path = "availability.leaderless_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .get = longest_leaderless,
	 .help = "Longest time after the first claim in which no leader was seen while no fault was active. The times before and after an action add up. Less than 0.5 s counts only after a leader has stepped down.",
	 .needs = {&need_roles, &need_leaders},
	 .if_absent = "a fault was active whenever there was a leader",
	 .if_at_least = "a node was not sampled, or there was no leader at the end of the run, which a fault that lasted until then does not excuse",
	 .optional = true,
	 .worse = WORSE_HIGHER,
	 .by_default = "<= 10s"},
	{.path = "availability.sides[side].longest_gap_s",
	 .performance = true,
	 .list = &sides,
	 .unit = UNIT_SECONDS,
	 .get = side_gap,
	 .help = "Longest time in which a workload had no successful operation on one side.",
	 .needs = {&need_workloads},
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},
	{.path = "availability.t_stepdown_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(availability.stepdown), .so_far = since_fault_start,
	 .if_at_least = "a fault hit a leader, its quorum or a server that it uses, and ended before that happened",
	 .help = "Longest time from the start of a fault until the old leader stepped down, or stopped responding to anything and did not come back as the leader.",
	 .needs = {&need_roles},
	 .if_absent = NO_STEPDOWN,
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},
	{.path = "availability.t_elect_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(availability.elect), .so_far = since_fault_start,
	 .if_at_least = "a fault hit a leader, its quorum or a server that it uses, and ended before that happened",
	 .help = "Longest time from the start of a fault until a new leader was elected. With a probe whose `every` is long, it is an upper bound. So it is if the old leader won again first, and lost again during the fault.",
	 .needs = {&need_roles},
	 .if_absent = NO_ELECTION,
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},
	{.path = "availability.heal_tail_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .negative = true,
	 .field = OF(availability.heal_tail),
	 .help = "Longest time from the end of a partition, or without one of any fault, until the operations of each workload succeeded on every side and the old leader had stepped down. Reads count only if the workload has no writes; recovery.time covers both.",
	 .if_absent = "no fault ended, or nothing succeeded after it",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},
	{.path = "availability.old_claim_end_after_heal_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .negative = true,
	 .field = OF(availability.old_end),
	 .help = "Longest time from the end of a fault until the old leader stepped down, or stopped responding to anything.",
	 .needs = {&need_roles},
	 .if_absent = "no old leader stepped down after a fault ended",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},
	{.path = "availability.first_ack_everywhere_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(availability.first_ack),
	 .help = "Longest time from the end of a partition, or without one of any fault, until an operation of each workload had succeeded on every side, or a side with only replicas refused writes as they do. Reads count only if the workload has no writes.",
	 .needs = {&need_workloads},
	 .if_absent = "no write or request followed a heal",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},
	{.path = "availability.replicas_equal_s",
	 .replication = true,
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(replication.convergence),
	 .help = "Longest time from a heal until every replica had all writes that were acknowledged before it; `never` if one still lacks such a write after settling, or if they differ then. The replicas are the servers that the clients use. With a check other than `set`, only the final reads show it, which gives an upper bound. " SAMPLED_WRITES,
	 .needs = {&need_workloads, &need_checked_workloads, &need_faults},
	 .if_absent = "no fault has ended, no write was acknowledged, or no replica was read, as with `check: session`; clients with a `target`, or whose followers refuse reads, read only one server, and those of a bank only its total",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = FROM_FAULT},

	{.path = "requests.due",
	 .performance = true,
	 .field = OF(requests.all.due),
	 .help = "Requests that the workloads scheduled, whether or not they were sent; retries do not count.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.sent",
	 .performance = true,
	 .field = OF(requests.all.sent),
	 .help = "Requests that were sent at least once.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.failed",
	 .failures = true,
	 .performance = true,
	 .get = failed_requests,
	 .if_at_least = PENDING,
	 .samples = SAMPLES_FAILED_REQUESTS,
	 .help = "Requests that were due and had no successful response. "
		 "Writes that a replica refused do not count. "
		 "Conflicts count only if no write succeeds on their side of a partition for 9 s or three leases of a lock, or 30 transfers or increments in a row conflict for over 1 s.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.timed_out",
	 .performance = true,
	 .field = OF(requests.all.timed_out),
	 .at_least = OF(requests.all.has_unknown_causes),
	 .if_at_least = "JUnit XML does not say which failures were timeouts",
	 .samples = SAMPLES_TIMEOUTS,
	 .help = "Failed requests that got no response within the timeout.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.not_sent",
	 .performance = true,
	 .field = OF(requests.all.not_sent),
	 .help = "Failed requests that no client could send within the timeout.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.declined",
	 .performance = true,
	 .field = OF(requests.all.declined),
	 .help = "Requests that a replica refused while another node accepted writes or, with `not_leader`, served requests of their kind. They do not count as failed, and have the latency of the next request to the primary.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.shed",
	 .performance = true,
	 .field = OF(requests.all.shed),
	 .help = "Requests that got the status 429 or 5xx, and do not count as failed because `expect_status` lists it.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.stalled",
	 .performance = true,
	 .field = OF(requests.all.stalled),
	 .help = "Requests that failed because their client got no CPU time, its pod or container was gone, or its `session` program was restarting.",
	 .needs = NEEDS_REQUESTS,
	 .subject = SUBJECT_RUN,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.longest_stall_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(latency.stall_ns),
	 .help = "Longest time in which the clients of chaos could not run, if that was 0.2 s or more. Response times that it may explain are upper bounds.",
	 .needs = NEEDS_REQUESTS,
	 .subject = SUBJECT_RUN},
	{.path = "requests.wrong",
	 .field = OF(requests.wrong),
	 .at_least = OF(requests.wrong_at_least),
	 .at_most = OF(requests.wrong_at_most),
	 .help = "Responses with a success status whose body did not match `ok`, even if a retry succeeded. "
		 "For a custom system with a check, or without HTTP, that may be an error message, which gives an upper bound and no default. "
		 "Non-numeric reads and pops of Redis or a custom system, and command results with the cause `wrong_response` also count. "
		 "It is only a bound if a fault may have modified the responses.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED,
	 .by_default = "== 0",
	 .default_needs = {&need_wrong_response}},
	{.path = "requests.error_rate",
	 .failures = true,
	 .performance = true,
	 .old_name = "failed_ratio",
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .get = error_rate,
	 .if_at_least = PENDING,
	 .samples = SAMPLES_FAILED_REQUESTS,
	 .help = "Failed requests, including timeouts and unsent requests, divided by all that were due. "
		 "One that a replica declined counts like the next one at the primary, as if it had been redirected. "
		 "In a closed loop nothing is due while a client waits, so hanging gives a lower rate than failing fast. "
		 "It is a lower bound if a fault held requests until the run ended.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.baseline_error_rate",
	 .performance = true,
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .get = baseline_error_rate,
	 .help = "Error rate before the first fault, or of the whole run if it has none.",
	 .needs = NEEDS_REQUESTS,
	 .if_absent = "no request was due before the first fault",
	 .if_at_least = "requests that were already late when the first fault began have failed",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "it is the error rate of the baseline"},
	{.path = "requests.failed_excess",
	 .performance = true,
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .field = OF(requests.excess.rate),
	 .at_least = OF(requests.excess.at_least),
	 .help = "Highest error rate that no fault explains. "
		 "Requests during a fault and in the 5 to 10 s after it are excluded. "
		 "So are those before the first response of a server that the run could not await, if that came before the faults, and within 5 s or `lab.warm_up`; if they failed for over a tenth of the baseline, the value is a lower bound. "
		 "It is measured for each workload's reads and writes separately: over the baseline, over the rest of the run, and over every 10 s window. "
		 "A declined request counts as in requests.error_rate. "
		 "Isolated failures count as 0: up to two, or up to 0.3 times the square root of the number of requests. "
		 "In a closed loop or a command, a slow failure also counts for the requests that its client could not send meanwhile, unless other requests of its node succeeded in that time and hardly any failed.",
	 .needs = NEEDS_REQUESTS,
	 .if_absent =
		 "every request was hit by a fault, or requests failed after a heal and the next fault or the end came within 5 to 10 s",
	 .if_at_least =
		 "requests were not sent because all clients were busy (see `max_clients`) or one of a closed loop hung (see `timeout`), were already overdue when a fault began, or were still failing when the run ended or the next faults began, or under a fault that lasted until the end; failures count only from 5 to 10 s after a heal, so a longer `duration` or more time between the faults may decide it; or they failed while their server started, which a stricter `ready` avoids",
	 .optional = true,
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "it covers the time outside of the faults",
	 .by_default = "<= 1%",
	 .allow_as = "requests.failed"},
	{.path = "requests.endpoints[endpoint].due",
	 .performance = true,
	 .list = &requested,
	 .help = "Requests that were due for one target or, for a workload without a target, at one endpoint.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.endpoints[endpoint].sent",
	 .performance = true,
	 .list = &requested,
	 .help = "Sent requests of one such endpoint.",
	 .needs = NEEDS_REQUESTS,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.endpoints[endpoint].failed",
	 .failures = true,
	 .performance = true,
	 .list = &requested,
	 .help = "Failed requests of one such endpoint.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.endpoints[endpoint].error_rate",
	 .failures = true,
	 .performance = true,
	 .old_name = "failed_ratio",
	 .list = &requested,
	 .unit = UNIT_RATIO,
	 .max = 1,
	 .get = endpoint_error_rate,
	 .if_at_least = PENDING,
	 .help = "Error rate of one endpoint.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},
	{.path = "requests.failed_by_status{status}",
	 .performance = true,
	 .list = &statuses,
	 .help = "Failed requests with one HTTP status.",
	 .needs = NEEDS_REQUESTS,
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_SCHEDULED},

	{.path = "servers.crashed",
	 .get = servers_crashed,
	 .help = "Servers that exited unexpectedly, by a signal or with a non-zero status. "
		 "A server that is restarted with the same arguments is watched again. "
		 "Only main processes count, not the workers that they fork and restart; select a worker by `pid:` to watch it. "
		 "A shell may hide the crash of a lab server, as in a pipeline, so start the server directly or with `exec`. "
		 "In a lab, these are the commands of `run`, and the daemons that they or an action start. A daemon is noticed within about 100 ms, and for 1 s then counts only with a signal such as SIGSEGV. "
		 "In a `netns` with a program that listens, one that does not may be a client: unless a signal such as SIGSEGV ends it, its exit makes this unknown.",
	 .needs = {&need_servers, &need_exit_status},
	 .if_absent =
		 "a server has exited, and its exit status could not be read; `allow: [servers.crashed]` accepts that",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = COUNTED,
	 .by_default = "== 0"},

	{.path = "probes[name].verdict",
	 .list = &probes,
	 .unit = UNIT_STRING,
	 .choices = CHOICES("pass", "fail"),
	 .good = "pass",
	 .help = "Result of a probe: pass or fail.",
	 .needs = {&need_probes, &need_probe_verdict},
	 .why_no_phase = "the verdict is about the whole run",
	 .by_default = "== pass",
	 .default_needs = {&need_probe_start, &need_probe_response}},
	{.path = "probes[name].samples",
	 .old_name = "answers",
	 .list = &probes,
	 .help = "Number of times that the probe ran.",
	 .needs = {&need_probes},
	 .scope = SCOPE_COMPLETED},
	{.path = "probes[name].failed",
	 .list = &probes,
	 .help = "Number of times that the probe failed or got no response.",
	 .needs = {&need_probes, &need_probe_results},
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},
	{.path = "probes[name].consecutive_failures",
	 .old_name = "failed_in_row",
	 .list = &probes,
	 .help = "Largest number of consecutive failures.",
	 .needs = {&need_probes, &need_probe_results},
	 .worse = WORSE_HIGHER,
	 .scope = SCOPE_COMPLETED},

	{.path = "invariants[name].verdict",
	 .list = &invariants,
	 .unit = UNIT_STRING,
	 .choices = CHOICES("pass", "fail"),
	 .good = "pass",
	 .field = MEMBER(struct invariant, verdict),
	 .help = "Result of an invariant: fail if it was violated while it was required, pass if it was seen to be true.",
	 .needs = {&need_invariants},
	 .why = MEMBER(struct invariant, why),
	 .why_no_phase = "an invariant already defines when it must be true",
	 .by_default = "== pass"},
	{.path = "invariants[name].violations",
	 .list = &invariants,
	 .field = MEMBER(struct invariant, violations),
	 .help = "Number of evaluations that had a wrong result when the invariant had to be true.",
	 .needs = {&need_invariants},
	 .why = MEMBER(struct invariant, why),
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "an invariant already defines when it must be true"},
	{.path = "invariants[name].time_s",
	 .list = &invariants,
	 .unit = UNIT_SECONDS,
	 .field = MEMBER(struct invariant, time),
	 .help = "With `within`: longest time until the invariant was seen to be true, from a heal or from when it turned false again under load. "
		 "It is `never` if the invariant was still false at the end, and a lower bound if the next fault came first, or `within` had not passed by the end.",
	 .needs = {&need_invariants},
	 .if_absent = "the invariant has no `within`, or no result after a heal",
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "it is measured from each heal"},

	{.path = "commands[name].exit_status",
	 .list = &commands,
	 .field = MEMBER(struct history_command, status),
	 .max = 255,
	 .help = "Exit status of a workload's command, or 128 plus the number of the signal that terminated it.",
	 .needs = {&need_commands, &need_own_exit},
	 .worse = WORSE_HIGHER,
	 .why_no_phase = "a command exits once",
	 .by_default = "== 0"},

	{.path = "recovery.time_s",
	 .performance = true,
	 .unit = UNIT_SECONDS,
	 .field = OF(recovery.time),
	 .is_finite = has_recovered,
	 .so_far = unrecovered_for,
	 .help = "Longest time from a heal until a workload's goodput was back at 90 % of its baseline, or 80 % in a closed loop, and stayed there for 10 s. With a rate, that is the share of the requests that succeed and are not lost, not counting those that replicas declined, or that were sent to a lab server after a kill without `for`; a late response counts when it arrives, so a stall of over 1 s is a relapse. For a command, it also lasts while late responses clearly lower its rate. Significantly more shed requests than usual count too, and so do conflicts that cost a quarter of the transfers or half of other writes; if they last, or a closed loop has slowed down again at the end or in its baseline, it is a lower bound. "
		 "Faults that overlap are healed together, unless one lies within a mild one, such as a short delay. If the service comes back while other faults are active, or they were all mild, the time from the earlier heal is an upper bound. So is a time in which all clients may only have waited for TCP to retransmit. "
		 "Rare reads that failed along with the writes are taken to be back with them, if the next read succeeds within 2 s. After one or two failures, 10 successes in a row over 5 s prove a recovery. Its range begins when the last failed request was due. It extends to the first success if requests were waiting for it, and over late responses that a short baseline does not rule out. "
		 "It is a lower bound if the next fault began first, at least 1 s after the heal, and an upper bound if requests are too rare or the clients could not run. "
		 "It is `never` if goodput was still lower at the end of the run, after at least 5 s without a fault; intervals of 2 s or more between faults add up.",
	 .needs = {&need_faults, &need_workloads},
	 .if_absent = "no workload sent requests both at a heal and for a second after it",
	 .optional = true,
	 .worse = WORSE_HIGHER,
	 .why_no_phase = AGAINST_BASELINE,
	 .by_default = "!= never",
	 .default_needs = {&need_recovery, &need_last_heal}},
	{.path = "recovery.goodput_baseline_per_s",
	 .performance = true,
	 .unit = UNIT_PER_S,
	 .field = OF(goodput.baseline_per_s),
	 .why = OF(goodput.why_no_baseline),
	 .help = "Successful writes and HTTP requests per second before the faults, without writes that were lost later and requests that were shed. "
		 "Of workloads that follow each other, only the last one counts. "
		 "If a closed loop had a clearly different rate at first, only the second half of that time counts. "
		 "The time until the first slow responses arrived is left out if it lowers the rate significantly.",
	 .needs = {&need_workloads},
	 .if_absent = "there was no time before the first fault",
	 .worse = WORSE_LOWER,
	 .samples = SAMPLES_GOODPUT_BEFORE,
	 .why_no_phase = AGAINST_BASELINE},
	{.path = "recovery.goodput_after_per_s",
	 .performance = true,
	 .unit = UNIT_PER_S,
	 .get = goodput_after,
	 .help = "The same rate as the baseline goodput, in the last fifth of the time after the faults. Its range is one request more or less in that time; for a slow closed loop, one for each client.",
	 .needs = {&need_workloads},
	 .if_absent = "no request followed the last heal",
	 .worse = WORSE_LOWER,
	 .samples = SAMPLES_GOODPUT_AFTER,
	 .why_no_phase = AGAINST_BASELINE},

	LATENCY("intended", response_time, SAMPLES_RESPONSE_TIMES, SCOPE_SCHEDULED,
		"response time, from when an operation was scheduled"),
	LATENCY("service", service_time, SAMPLES_SERVICE_TIMES, SCOPE_SCHEDULED,
		"service time, from when an operation was first sent, with its retries"),
	LATENCY("lateness", lateness, SAMPLES_NONE, SCOPE_RUN,
		"delay of chaos itself in sending an operation that was due and had an idle client"),

	{.path = "herd.kind",
	 .performance = true,
	 .unit = UNIT_STRING,
	 .get = herd_kind,
	 .has_choice = has_herd_kind,
	 .good = "none",
	 .choices = CHOICES("none", "cache stampede", "reconnect flood", "connection storm",
			    "retry storm"),
	 .help = "The kind of thundering herd, or none. If there were several, the summary has the first, and an expectation finds the one that it names. A retry storm is load that grows because requests fail; only in a workload are the attempts known to be retries. A cache stampede is five or more identical reads in flight, which are seen for HTTP GET and SQL SELECT without TLS, but not for prepared statements. With other calls, or on a server that calls the origin for most requests anyway, a burst makes the kind unknown, and a stampede that adds less than a quarter to the calls, or fewer than chance would, is not seen. Of other calls between services, only connections and packets are seen: calls that share a TCP segment, as those that a cut has queued in a socket, count once.",
	 .why = OF(herd.kind_unknown)},
	/* This precedes the rows of herd.metrics, so that herd.metastable means the whole run. */
	{.path = "herd.metastable",
	 .performance = true,
	 .unit = UNIT_BOOL,
	 .field = OF(herd.metastable),
	 .why = OF(herd.metastable_unknown),
	 .help = "Metastable failure: the faults have ended, but additional attempts keep the service overloaded, so goodput does not recover.",
	 .worse = WORSE_HIGHER},
	{LOAD("service"), .unit = UNIT_STRING, .help = "The service that is measured."},
	{LOAD("workload"), .unit = UNIT_STRING, .help = "The workload that is measured."},
	{LOAD("peak_per_s"), .unit = UNIT_PER_S, .field = OF_LOAD(later.peak_per_s),
	 .help = "Peak rate.", NEUTRAL, .worse = WORSE_HIGHER,
	 BY_PHASE("baseline_peak_per_s", "peak_per_s")},
	{LOAD("pbr"), .unit = UNIT_RATIO, .field = OF_LOAD(pbr),
	 .help = "Peak to baseline ratio: the highest rate divided by the mean before the faults.", .neutral_up_to = 2,
	 .worse = WORSE_HIGHER, BY_PHASE(NULL, "pbr"),
	 .why_no_phase = "it is measured against the baseline"},
	{LOAD("fano"), .unit = UNIT_RATIO, .get = load_fano,
	 .help = "Fano factor: variance divided by mean, which is 1 for independent arrivals.", NEUTRAL,
	 .worse = WORSE_HIGHER, BY_PHASE("baseline_fano", "fano")},
	{LOAD("synchrony_period_s"), .unit = UNIT_SECONDS, .field = OF_LOAD(synchrony.period_ns),
	 .help = "Period of synchronized bursts.", .if_absent = "no period was found"},
	{LOAD("synchrony_r"), .unit = UNIT_RATIO, .field = OF_LOAD(synchrony.r),
	 .help = "Strength of that period (Rayleigh's R), from 0 to 1.", NEUTRAL, .worse = WORSE_HIGHER},
	{LOAD("synchrony_p"), .unit = UNIT_RATIO, .field = OF_LOAD(synchrony.p),
	 .help = "p-value of that period."},
	{LOAD("amplification"), .unit = UNIT_RATIO, .field = OF_LOAD(amplification), COUNTS_RETRIES,
	 .help = "Attempt rate during the faults, divided by the attempt rate before them. It is a lower bound for a command.", .neutral_up_to = 1.2,
	 .worse = WORSE_HIGHER},
	LOAD_IN(baseline, WORSE_NEITHER, "before the faults"),
	LOAD_IN(fault, WORSE_HIGHER, "during the faults"),
	{LOAD("fault_pbr"), .unit = UNIT_RATIO, .field = OF_LOAD(fault_pbr),
	 .help = "Peak to baseline ratio during the faults.", .neutral_up_to = 2, .worse = WORSE_HIGHER},
	LOAD_IN(recovery, WORSE_HIGHER, "after the faults"),
	{LOAD("recovery_pbr"), .unit = UNIT_RATIO, .field = OF_LOAD(recovery_pbr),
	 .help = "Peak to baseline ratio after the faults.", .neutral_up_to = 2, .worse = WORSE_HIGHER},
	{LOAD("settled_s"), .unit = UNIT_SECONDS, .field = OF_LOAD(settled_ns),
	 .help = "Time from the end of the faults until this rate returned to its baseline.",
	 /* The ACKs for slow responses raise the bytes for a moment, although no more requests are sent. */
	 .neutral_index = "bytes",
	 .worse = WORSE_HIGHER},
	{LOAD("attempts_per_request"), .old_name = "attempts_per_intent", .unit = UNIT_RATIO,
	 OF_WORKLOAD(attempts_per_op), COUNTS_RETRIES,
	 .help = "Attempts per operation that was due during the faults and was sent. It is a lower bound for a command.", .worse = WORSE_HIGHER},
	{LOAD("offered_baseline_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(offered.baseline),
	 .help = "Offered load: operations scheduled per second before the faults."},
	{LOAD("offered_fault_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(offered.fault),
	 .help = "Offered load: operations scheduled per second during the faults."},
	{LOAD("offered_recovery_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(offered.recovery),
	 .help = "Offered load: operations scheduled per second after the faults."},
	{LOAD("goodput_baseline_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(goodput.baseline),
	 .help = "Successful operations per second before the faults. Shed requests are no goodput.", .worse = WORSE_LOWER},
	{LOAD("goodput_fault_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(goodput.fault),
	 .help = "Successful operations per second during the faults.", .worse = WORSE_LOWER},
	{LOAD("goodput_recovery_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(goodput.recovery),
	 .help = "Successful operations per second after the faults, including their backlog."},
	{LOAD("goodput_end_per_s"), .unit = UNIT_PER_S, OF_WORKLOAD(goodput.end),
	 .help = "Successful operations per second at the end of the run, including any backlog."},
	{LOAD("attempts_end_per_s"), .unit = UNIT_PER_S, .field = OF_LOAD(load.end),
	 .needs = {&need_herd_load}, .help = "Attempts per second at the end of the run.", NEUTRAL,
	 .worse = WORSE_HIGHER},
	{LOAD("recovery_s"), .unit = UNIT_SECONDS, OF_WORKLOAD(recovery_time),
	 .help = "The same as recovery.time, for one workload.",
	 .if_absent = "no workload sent requests both at a heal and for a second after it",
	 .worse = WORSE_HIGHER},
	{LOAD("metastable"), .unit = UNIT_BOOL, .field = OF_LOAD(metastable),
	 .needs = {&need_herd_load}, .why = OF_LOAD(metastable_unknown),
	 .help = "The same as herd.metastable, for one workload or service.",
	 .worse = WORSE_HIGHER},
	{HERD_WINDOW("baseline", baseline_window),
	 .help = "Start and end of the baseline, before the first fault."},
	{HERD_WINDOW("fault", fault_window), .help = "Start and end of the fault window."},
	{HERD_WINDOW("recovery", recovery_window),
	 .help = "Start and end of the recovery, after the last fault."},
	{HERD_WINDOW("heal", heal_window),
	 .help = "Start and end of the first part of the recovery, in which herds are detected."},

	{TRAFFIC("packets"), .help = "Packets to the service."},
	{TRAFFIC("bytes"), .unit = UNIT_BYTES, .help = "Bytes to the service."},
	{TRAFFIC("back_packets"), .help = "Packets from the service."},
	{TRAFFIC("back_bytes"), .unit = UNIT_BYTES, .help = "Bytes from the service."},
	{TRAFFIC("syn"), .help = "Connection attempts (SYN)."},
	{TRAFFIC("syn_again"), .help = "Retransmitted SYNs."},
	{TRAFFIC("synack"), .help = "SYN-ACKs from the service."},
	{TRAFFIC("rst"), .help = "Resets to the service."},
	{TRAFFIC("back_rst"), .help = "Resets from the service."},
	{TRAFFIC("fin"), .help = "Connections that clients closed."},
	{TRAFFIC("back_fin"), .help = "Connections that the service closed."},
	{TRAFFIC("retransmits"), .help = "Segments to the service that were retransmitted."},
	{TRAFFIC("back_retransmits"), .help = "Segments from the service that were retransmitted."},
	{TRAFFIC("opened"), .help = "Connections that were opened."},
	{TRAFFIC("closed"), .help = "Connections that were closed."},
	{TRAFFIC("dropped"), .help = "Packets of the service that were dropped."},
	{TRAFFIC("connect_ms"), .unit = UNIT_MS, .get = connect_time, .finite = true, .if_at_least = TIMED_BEFORE_FAULT,
	 .help = "Mean connect time. It is a lower bound if a fault acted on the packets from the server to a client.",
	 .if_absent = "no connection was opened", NEUTRAL, .worse = WORSE_HIGHER},
	{TRAFFIC("first_byte_ms"), .unit = UNIT_MS, .get = first_byte_time, .finite = true, .if_at_least = TIMED_BEFORE_FAULT,
	 .help = "Mean time from the SYN to the first byte of the response. It is a lower bound if a fault acted on the packets from the server to a client.",
	 .if_absent = "no new connection got a response", NEUTRAL, .worse = WORSE_HIGHER},
	{TRAFFIC("rtt_ms"), .unit = UNIT_MS, .help = "Mean round-trip time (RTT).",
	 .if_absent = "no round trip was timed", NEUTRAL, .worse = WORSE_HIGHER},
	{TRAFFIC("accept_queue_max"),
	 .help = "Largest number of connections that waited to be accepted.", NEUTRAL,
	 .if_absent = "the accept queue was not sampled", .worse = WORSE_HIGHER},
	{TRAFFIC("backlog"), .help = "Number of connections that the accept queue can hold.",
	 .if_absent = "the accept queue was not sampled"},
	{TRAFFIC("overflows"),
	 .help = "Handshake packets, including retransmitted ones, that were dropped because the accept queue was full.",
	 .if_absent = "the accept queue was not sampled", .worse = WORSE_HIGHER},
	{TRAFFIC("port"), .help = "Port of the service.", .label = true},
	{.path = "traffic.drops[reason@].packets",
	 .performance = true,
	 .list = &drops,
	 .help = "Packets that the kernel dropped, by reason.",
	 .why_no_phase = COUNTED},
	{.path = "traffic.resets[reason@].packets",
	 .performance = true,
	 .list = &resets,
	 .help = "Resets that the kernel sent, by reason.",
	 .why_no_phase = COUNTED},

	{FAULT("armed_at_s"), .unit = UNIT_SECONDS, .get = fault_armed, .label = true,
	 .help = "When the fault was first active.", .if_absent = "the fault was never armed"},
	{FAULT("first_hit_at_s"), .unit = UNIT_SECONDS, .get = fault_first_hit, .label = true,
	 .help = "When the fault first hit a packet.", .if_absent = "the fault hit no packet"},
	{FAULT("cleared_at_s"), .unit = UNIT_SECONDS, .get = fault_cleared, .label = true,
	 .help = "When the fault was removed.", .if_absent = "the fault was never cleared"},
	{FAULT("mechanism"), .unit = UNIT_STRING, .get = fault_mechanism,
	 .help = "The mechanism that queued delayed packets.",
	 .if_absent = "the fault queues no packets", .optional = true},
	{FAULT("occurrences"), .get = fault_occurrences, .help = "How often the fault was active."},
	{FAULT("syncs"), .field = MEMBER(struct history_fault_event, syncs),
	 .help = "Calls of fsync() and the like that a disk fault failed or delayed.",
	 .needs = {&need_counters}, .if_absent = "the fault has no such counter", .optional = true},
#define X(name, unit, one, many)                                        \
	{FAULT("hits." #name),                                          \
	 .field = MEMBER(struct history_fault_event, hits[HIT_##name]), \
	 .help = "How many " many ".",                                  \
	 .needs = {&need_counters},                                     \
	 .if_absent = "the fault has no such counter",                  \
	 .optional = true},
	CHAOS_HITS(X)
#undef X
		{EDGE("matched", matched),
		 .help = "Packets between two endpoints that matched the fault."},
	{EDGE("matched_bytes", matched_bytes), .unit = UNIT_BYTES,
	 .help = "Bytes of the packets that matched the fault."},
	{EDGE("dropped", dropped), .help = "Packets between two endpoints that the fault dropped."},
	{EDGE("first_hit_at_s", first_hit_ns), .unit = UNIT_SECONDS, .label = true,
	 .help = "When the fault first hit a packet between two endpoints.",
	 .if_absent = "no packet was hit"},
	{EDGE("last_hit_at_s", last_hit_ns), .unit = UNIT_SECONDS, .label = true,
	 .help = "When the fault last hit a packet between two endpoints.",
	 .if_absent = "no packet was hit"},

	{LINK("cut"), LINK_RESULT,
	 .help = "With `chaos explore --links`: what users saw while the link was cut: unaffected, slower, errors, hangs or never came back."},
	{LINK("delay"), LINK_RESULT,
	 .help = "What users saw while packets of the link were delayed."},
	{LINK("reset"), LINK_RESULT,
	 .help = "What users saw while connections of the link were reset."},
	{LINK("survives"), .unit = UNIT_BOOL,
	 .help = "Users saw no significant errors and did not wait for the end of a fault.",
	 .worse = WORSE_LOWER},
	{LINK("hangs"), .unit = UNIT_BOOL, .help = "Users waited until the end of a fault.",
	 .worse = WORSE_HIGHER, .by_default = "== false"},
	{LINK("recovers"), .unit = UNIT_BOOL, .help = "Users were served again after each fault.",
	 .worse = WORSE_LOWER, .by_default = "== true"},
	{LINK("retries"), .unit = UNIT_RATIO,
	 .help = "Calls to a service per request, relative to the run without faults, or to one call if that has fewer. A link that is otherwise unused is compared with the one that has the fault.",
	 .if_at_least = "the traffic per request rose, but does not show whether by retries, reconnects, cache misses or a timer",
	 .worse = WORSE_HIGHER, .by_default = "< 3"},
	{LINK("killed"), .help = "Servers that exited after a fault on the link had begun.",
	 .worse = WORSE_HIGHER, .by_default = "== 0"},
	{LINK("verdict"), .unit = UNIT_STRING, .choices = CHOICES("pass", "fail"), .good = "pass",
	 .help = "The worst verdict of the runs with a fault on the link.",
	 .by_default = "== pass"},

	{RECORDER("events", recorded_events), .help = "Events that were recorded.", .label = true},
	{RECORDER("lost_events", lost_events),
	 .help = "Events that were lost because the host was overloaded.", .worse = WORSE_HIGHER},
	{RECORDER("probe_gaps", probe_gaps), .help = "Gaps in the role sampling of a node.",
	 .worse = WORSE_HIGHER},
	{RECORDER("late_bins", late_bins), .help = "Traffic intervals that were read late."},
	{RECORDER("unnamed_flows", unnamed_flows),
	 .help = "Flows without a known process or service."},
	{RECORDER("held_up_ms", probe_delay), .unit = UNIT_MS,
	 .help = "Longest delay of a role probe because `chaos` got no CPU time."},

	{.path = "cluster.clock_epsilon_ms",
	 .unit = UNIT_MS,
	 .get = clock_error,
	 .help = "Largest error between the clocks of the nodes.",
	 .if_absent = "the clock of a node was not measured",
	 .subject = SUBJECT_RUN},
	{HOST("clock_offset_ms"), .unit = UNIT_MS, .negative = true,
	 .field = MEMBER(struct history_host, offset_ns), .help = "Offset of a node's clock."},
	{HOST("clock_epsilon_ms"), .unit = UNIT_MS,
	 .field = MEMBER(struct history_host, epsilon_ns), .help = "Error bound of that offset."},
	{HOST("segments"), .field = MEMBER(struct history_host, n_segments),
	 .help = "Segments in the record of a node."},
	{HOST("mechanism"), .unit = UNIT_STRING, .field = MEMBER(struct history_host, mechanism),
	 .help = "The mechanism that queued delayed packets on a node."},
	{HOST("status"), .unit = UNIT_STRING, .get = host_status,
	 .help = "How the run ended on a node.", .if_absent = "its record has no end"},

	{.path = "seed",
	 .help = "Seed of the run.",
	 .negative = true,
	 .label = true,
	 .subject = SUBJECT_RUN},
	{.path = "duration_s",
	 .unit = UNIT_SECONDS,
	 .field = OF(timing.end_ns),
	 .help = "Duration of the run.",
	 .subject = SUBJECT_RUN},
	{.path = "status",
	 .unit = UNIT_STRING,
	 .get = run_status,
	 .good = "complete",
	 .choices = CHOICES("complete", "interrupted", "aborted", "failed", "crashed"),
	 .help = "How the run ended.",
	 .subject = SUBJECT_RUN},
};
/* clang-format on */
const size_t metric_table_size = ARRAY_SIZE(metric_table);
