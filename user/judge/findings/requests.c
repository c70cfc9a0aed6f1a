// SPDX-License-Identifier: GPL-2.0-only
/* requests.c: the findings about what clients saw: errors, outages, slowdowns and recovery. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/findings/finding.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <string.h>
#include <sys/param.h>

/* Some time always passes between two operations. Without a fault, a shorter gap is normal. */
#define PAUSE_NS (2 * NS_PER_S)
#define IMMEDIATE_NS (10 * NS_PER_MS)

static bool has_clients(const struct history *h, int workload, int node)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t i = 0; i < h->workloads[w].nodes.n; i++)
			if (h->workloads[w].nodes.v[i] == node &&
			    (workload == ALL_WORKLOADS || workload == (int)w))
				return true;
	return false;
}

/* Names the workload that had the longest gap on @side, and the nodes at which clients ran. */
static void describe_clients(struct finding *f, size_t side)
{
	const int workload = f->a->availability.side_gap[side].workload;
	size_t n = 0, sides = 0;
	bool named = false;

	for (size_t s = 0; s < side; s++)
		named |= f->a->availability.side_gap[s].time.ns != HISTORY_NONE &&
			 f->a->availability.side_gap[s].workload != ALL_WORKLOADS;
	if (workload != ALL_WORKLOADS && f->h->n_workloads > 1)
		finding__add(f, "of workload `%s` ", f->h->workloads[workload].name);
	else if (named && f->h->n_workloads > 1)
		finding__add(f, "of all workloads "); /* "those" would mean the one named before */
	for (size_t s = 0; s < f->a->timing.n_sides; s++)
		sides += f->a->availability.side_gap[s].time.ns != HISTORY_NONE;
	if (sides < 2)
		return;
	finding__add(f, "at ");
	for (size_t i = 0; i < f->h->nodes.n; i++)
		if (f->a->timing.side_of[i] == (int)side && has_clients(f->h, workload, (int)i))
			finding__add(f, "%s%s", n++ ? "," : "", f->h->nodes.v[i]);
	finding__add(f, "%s ", n ? "" : f->a->timing.side_names[side]);
}

/* A gap ends with the record of its host, but may span the time between two segments of it. */
static bool has_resumed_record(const struct history *h)
{
	for (size_t i = 0; i < h->n_hosts; i++)
		if (h->hosts[i].n_segments > 1)
			return true;
	return false;
}

/* Returns whether the clients of some side were idle for more than a tenth of their time. */
static bool has_long_idle_time(const struct finding *f)
{
	for (size_t i = 0; i < f->a->timing.n_sides; i++) {
		const struct windows *busy =
			&demands__of_side(&f->a->demands, i,
					  f->a->availability.side_gap[i].workload)
				 ->busy;
		int64_t busy_ns = 0;

		for (size_t k = 0; k < busy->n; k++)
			busy_ns += window__length(busy->v[k]);
		if (busy->n > 1 &&
		    10 * busy_ns < 9 * (busy->v[busy->n - 1].end_ns - busy->v[0].start_ns))
			return true;
	}
	return false;
}

/* The other nodes of its side hide the gap of one node. */
static void add_node_gap(struct finding *f)
{
	const struct availability *a = &f->a->availability;
	const struct bounded_time side = a->side_gap[f->a->timing.side_of[a->gap_node]].time;

	if (a->node_gap.time.ns > 0 &&
	    time__is_coarse(time__is_finite(side) ? side.ns : 0, a->node_gap.time.ns) &&
	    llabs(finding__ns(f, "availability.gap_s") - a->node_gap.time.ns) < NS_PER_MS)
		finding__add(f, "; those at %s alone for %s", f->h->nodes.v[a->gap_node],
			     finding__seconds(f, "availability.gap_s").v);
}

/* A real client there could not have gone to the primary either, but that was not measured. */
static void add_replica_sides(struct finding *f)
{
	const struct timing *t = &f->a->timing;
	int64_t longest_ns = 0;

	for (size_t s = 0; s < t->n_sides; s++)
		longest_ns = MAX(longest_ns, f->a->availability.side_gap[s].time.ns);
	if (!t->partitioned || longest_ns >= windows__length(&t->cut))
		return;
	for (size_t s = 0; s < t->n_sides; s++) {
		const struct demand *d = demands__of_side(&f->a->demands, s, ALL_WORKLOADS);

		if (d->declined && !d->served)
			return finding__add(
				f,
				"; that does not cover the clients on the side of %s, which used only replicas",
				t->side_names[s]);
	}
}

static void unavailability(struct finding *f)
{
	const char *success =
		f->a->writes.attempted ? "an acknowledgement" : "a successful response";
	const struct timing *p = &f->a->timing;
	_cleanup_free_ bool *served = xcalloc(p->n_sides + 1, sizeof(*served));
	bool described = false, notable = f->h->n_faults > 0;
	size_t listed = 0;

	for (size_t s = 0; s < p->n_sides; s++)
		notable |= time__low(f->a->availability.side_gap[s].time) > PAUSE_NS;
	if (!notable || !(f->a->writes.acked + f->a->writes.requests_ok))
		return;
	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);
		const int side = p->side_of[o.node],
			  of = f->a->availability.side_gap[side].workload;

		if (o.kind != OP_READ && request__is_served(&o) &&
		    (of == ALL_WORKLOADS || of == o.workload))
			served[side] = true;
	}
	for (size_t s = 0; s < p->n_sides && listed < 6; s++) {
		_cleanup_free_ char *path =
			xasprintf("availability.sides[%s].longest_gap_s", p->side_names[s]);

		if (!finding__has(f, path))
			continue;
		finding__add(f, listed++ ? ", those " : "Clients ");
		describe_clients(f, s);
		if (!served[s]) {
			finding__add(f, "never had %s", success);
			continue;
		}
		if (!described)
			finding__add(f, "went without %s ", success);
		finding__add(f, "for %s", finding__seconds(f, path).v);
		described = true;
	}
	if (described)
		add_node_gap(f);
	if (described && has_long_idle_time(f))
		finding__add(f, ", not counting the time in which no request was due");
	if (described)
		add_replica_sides(f);
	if (listed && history__is_incomplete(f->h) && has_resumed_record(f->h))
		finding__add(f, ", but this may include time that is missing from the record");
}

/* Returns whether the baseline includes a workload that did not see the last recovery. */
static bool baseline_is_outdated(const struct finding *f, int64_t recovery_ns)
{
	const struct timing *t = &f->a->timing;
	const int64_t until = t->faults.v[t->faults.n - 1].end_ns;

	for (size_t i = 0; i < f->h->n_workloads && f->h->n_workloads > 1; i++) {
		const struct window active = timing__active(f->h, t, i);

		if (active.start_ns < t->first_fault_ns && active.end_ns < t->end_ns - NS_PER_S &&
		    active.end_ns - until < recovery_ns + NS_PER_S)
			return true;
	}
	return false;
}

/* A command chooses its own rate, so its recovery says only that its requests succeeded. */
static bool has_command_results(const struct history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		if (h->workloads[i].command.exists && h->workloads[i].active.end_ns)
			return true;
	return false;
}

/* Only the clients of a check mix reads and writes. */
static bool has_reads(const struct history_workload *w)
{
	return w->reads > 0 && w->check && strcmp(w->check, "none") != 0;
}

/* Goodput leaves out reads, so it is then below the request rate that the report shows. */
static const char *goodput_unit(const struct history *h)
{
	bool reads = false, http = false;

	for (size_t i = 0; i < h->n_workloads; i++) {
		reads |= has_reads(&h->workloads[i]);
		http |= !h->workloads[i].check || !strcmp(h->workloads[i].check, "none");
	}
	return !reads ? "/s" : http ? "/s (without reads)" : " writes/s";
}

/* The goodput of a closed loop falls with the speed of the service, even without errors. */
static bool all_are_closed(const struct history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		if (!h->workloads[i].closed)
			return false;
	return true;
}

/* The baseline goodput lacks the writes that were lost later, so it is not what the clients saw. */
static bool baseline_has_losses(const struct analysis *a)
{
	return a->writes.all.lost > 0 &&
	       a->writes.lost.start_ns < a->timing.first_fault_ns / 10 * 9;
}

static void recovered(struct finding *f)
{
	const struct recovery *r = &f->a->recovery;
	const double baseline = finding__number(f, "recovery.goodput_baseline_per_s");
	const double after = finding__has(f, "recovery.goodput_after_per_s")
				     ? finding__number(f, "recovery.goodput_after_per_s")
				     : baseline;
	const double at_most = after + f->a->goodput.after_resolution;
	const int64_t ns = finding__ns(f, "recovery.time_s");

	if (ns == HISTORY_NEVER || r->time.open || baseline <= 0)
		return;
	if (r->may_reject)
		return finding__add(
			f,
			"More requests were shed or got a conflict after the heal than before the faults, but the baseline does not show whether that is normal");
	if (r->end == RECOVERY_NEXT_FAULT)
		return finding__add(
			f,
			"Goodput was still below its baseline %s after the heal at %s; the next fault began before a recovery could be seen",
			finding__seconds(f, "recovery.time_s").v, as_time(r->heal_ns).v);
	if (r->end == RECOVERY_WORKLOAD_ENDED)
		return finding__add(
			f,
			"Workload %s ended before its goodput had recovered; another workload showed the recovery",
			f->h->workloads[r->workload].name);
	if (ns >= IMMEDIATE_NS && f->a->writes.all.lost > 0 &&
	    f->a->writes.lost.end_ns > r->heal_ns &&
	    (!f->a->requests.all.failed || f->a->writes.lost.end_ns > r->heal_ns + ns / 2))
		return finding__add(
			f,
			"Goodput, which excludes writes that the final reads lack, recovered %s after the heal",
			finding__seconds(f, "recovery.time_s").v);
	if (ns >= IMMEDIATE_NS && r->time.ns == r->stall_ns)
		return finding__add(
			f, "Late responses kept goodput below its baseline until %s after the heal",
			finding__seconds(f, "recovery.time_s").v);
	if (r->omits_killed)
		return finding__add(
			f,
			"Not counting a server that was killed permanently, the service had recovered %s after the heal",
			ns < IMMEDIATE_NS ? "immediately"
					  : finding__seconds(f, "recovery.time_s").v);
	/* With replicas, goodput depends on which node leads, and on how many clients that has. */
	if (has_command_results(f->h) || baseline_has_losses(f->a) ||
	    (f->a->requests.all.declined && (ns >= IMMEDIATE_NS || at_most < 0.9 * baseline)))
		return finding__add(f, "The %s %s after the heal",
				    !f->a->requests.all.failed ? "service kept up with its load"
				    : f->a->requests.excess.rate > 0
					    ? "success rate was near its baseline"
					    : "error rate was back to normal",
				    ns < IMMEDIATE_NS ? "immediately"
						      : finding__seconds(f, "recovery.time_s").v);
	if (baseline_is_outdated(f, ns))
		return finding__add(
			f,
			"The workloads that were still running had their baseline goodput %s after the heal",
			ns < IMMEDIATE_NS ? "immediately"
					  : finding__seconds(f, "recovery.time_s").v);
	if (all_are_closed(f->h) && at_most < 0.9 * baseline)
		return finding__add(
			f,
			"Goodput was within 20 %% of its baseline of %s%s %s after the heal, but it was %s/s at the end",
			as_rate(baseline).v, goodput_unit(f->h),
			ns < IMMEDIATE_NS ? "immediately"
					  : finding__seconds(f, "recovery.time_s").v,
			as_rate(after).v);
	if (ns < IMMEDIATE_NS)
		finding__add(f, "Goodput was at its baseline of %s%s immediately after the heal",
			     as_rate(baseline).v, goodput_unit(f->h));
	else
		finding__add(f, "Goodput returned to its baseline of %s%s %s after the heal",
			     as_rate(baseline).v, goodput_unit(f->h),
			     finding__seconds(f, "recovery.time_s").v);
	if (at_most < 0.6 * baseline && f->a->requests.excess.rate > 0)
		finding__add(f, ", but it was %s/s at the end", as_rate(after).v);
}

static int64_t last_success(const struct history *h, int workload)
{
	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && request__is_served(&o))
			return o.return_ns;
	}
	return HISTORY_NONE;
}

/* With several faults, names the one in which the workload had its last success, if there is one. */
static void describe_last_fault(struct finding *f, int workload)
{
	const struct history *h = f->h;
	const int64_t last_ns = last_success(h, workload);
	int64_t start_ns = INT64_MIN;
	const char *name = NULL;

	if (last_ns == HISTORY_NONE)
		return finding__add(f, " (the workload has never had a success)");
	if (h->n_faults < 2 || last_ns > f->a->timing.end_ns - RECOVERY_NEVER_NS)
		return;
	for (const struct history_fault *x = h->faults; x < h->faults + h->n_faults; x++)
		for (const struct window *w = x->actual.v; w < x->actual.v + x->actual.n; w++)
			if (w->start_ns > start_ns && w->start_ns <= last_ns + PAUSE_NS &&
			    w->end_ns > last_ns) {
				start_ns = w->start_ns;
				name = x->name;
			}
	if (name)
		finding__add(f, " (no request has succeeded since fault %s)", name);
}

/* A shorter time without failures may be chance. */
#define RESPITE_MIN_NS (3 * NS_PER_S)

/*
 * Returns the longest time from @from_ns on in which all requests of @workload succeeded, at nearly the rate
 * of its baseline, until one failed.
 */
static struct window longest_respite(const struct analysis *a, int workload, int64_t from_ns)
{
	const int64_t baseline_ns =
		a->timing.first_fault_ns - a->h->workloads[workload].active.start_ns;
	struct window longest = {0}, now = {0};
	double before = 0, n = 0;

	for (size_t i = 0; i < a->h->n_ops; i++) {
		const struct history_op o = history__op(a->h, i);
		const bool ok = a->outcomes.result[i] == REQUEST_SUCCEEDED;

		before += o.workload == workload && ok && o.return_ns < a->timing.first_fault_ns;
		if (o.workload != workload || o.scheduled_ns < from_ns)
			continue;
		n += ok;
		if (ok)
			now = (struct window){now.start_ns ?: o.return_ns, o.return_ns};
		if (!request__has_failed(a->outcomes.result[i]))
			continue;
		/* A request that hangs has failed since it was due. */
		now.end_ns = MIN(now.end_ns, o.scheduled_ns);
		if (now.end_ns - now.start_ns > window__length(longest) &&
		    n * (double)baseline_ns >= 0.8 * before * (double)window__length(now))
			longest = now;
		now = (struct window){0};
		n = 0;
	}
	return longest;
}

static void never_recovered(struct finding *f)
{
	const struct timing *t = &f->a->timing;
	struct window respite;
	double before, after;
	int64_t tail_ns;

	if (!finding__is_never(f, "recovery.time_s"))
		return;
	tail_ns = timing__load_end(f->h, t, (size_t)f->a->recovery.workload) -
		  t->faults.v[t->faults.n - 1].end_ns;
	finding__add(f, "Goodput");
	if (f->h->n_workloads > 1)
		finding__add(f, " of %s", f->h->workloads[f->a->recovery.workload].name);
	respite =
		longest_respite(f->a, f->a->recovery.workload, t->faults.v[t->faults.n - 1].end_ns);
	if (window__length(respite) >= RESPITE_MIN_NS)
		return finding__add(
			f,
			" had no lasting recovery after the heal: no request failed from %s to %s, but later ones did",
			as_time(respite.start_ns).v, as_time(respite.end_ns).v);
	finding__add(f, " %s",
		     finding__has(f, "recovery.goodput_baseline_per_s") ||
				     f->a->goodput.why_no_baseline
			     ? "did not recover"
			     : "did not reach 90 % of the offered load");
	if (tail_ns >= RECOVERY_NEVER_NS)
		finding__add(f, " in the %s after the heal", as_seconds(tail_ns).v);
	else
		finding__add(f,
			     " between the faults (if it only needs more time, end them earlier)");
	describe_last_fault(f, f->a->recovery.workload);
	if (f->h->n_workloads > 1 || !finding__has(f, "recovery.goodput_baseline_per_s") ||
	    !finding__has(f, "recovery.goodput_after_per_s"))
		return;
	before = finding__number(f, "recovery.goodput_baseline_per_s");
	after = finding__number(f, "recovery.goodput_after_per_s");
	if (before <= 0 || baseline_has_losses(f->a))
		return;
	/* These rates omit the reads, which may be all that still fails, as at a dead replica. */
	if (after >= 0.9 * before && f->a->recovery.of_reads)
		finding__add(f, ": too few reads succeeded, although the writes recovered");
	else if (after < 0.9 * before)
		finding__add(f, ": %s/s at the end, %s/s before the fault", as_rate(after).v,
			     as_rate(before).v);
	else if (tail_ns >= RECOVERY_NEVER_NS)
		finding__add(
			f,
			": the success rate stayed low, although %s requests/s succeeded at the end, and %s/s before the fault",
			as_rate(after).v, as_rate(before).v);
}

static void recovery_unfinished(struct finding *f)
{
	const struct recovery *r = &f->a->recovery;
	const struct history_fault *lasting =
		r->failing_after_kill >= 0 ? permanent_kill__last(f->h) : r->unhealed;

	if (lasting)
		finding__add(
			f,
			"Requests were still failing under fault %s, which lasted until the end of the run, so the recovery from it was not measured",
			lasting->name);
	else if (r->degraded)
		finding__add(f, "After the last heal, %s, unlike before the faults", r->degraded);
	else if (r->time.open && r->lacks_clients)
		finding__add(
			f,
			"The service responded as fast as before the faults, but the clients were too few for the rate (see `max_clients`), so the recovery was not measured");
	else if (r->time.open && r->trend)
		finding__add(
			f,
			"Goodput stayed below its baseline, but had been falling before the first fault, so the recovery was not measured");
	else if (r->before_heal)
		finding__add(f, "Workload %s ended at %s, before the last heal",
			     f->h->workloads[r->unfinished].name,
			     as_time(f->h->workloads[r->unfinished].active.end_ns).v);
	else if (r->time.open && last_success(f->h, r->workload) == HISTORY_NONE)
		finding__add(f, "Workload %s never had a success, so it shows no recovery",
			     f->h->workloads[r->workload].name);
	else if (r->time.open && r->censored)
		finding__add(f, "Whether goodput recovered is unknown: " BASELINE_CENSORED);
	else if (r->time.open && r->low_rate)
		finding__add(f,
			     "The goodput of workload %s stayed below its baseline after the heal",
			     f->h->workloads[r->unfinished].name);
	else if (r->time.open && r->unfinished < 0 && r->masked_ns != HISTORY_NONE)
		finding__add(
			f,
			"Goodput was below its baseline after the heal at %s, but only while another fault was active; end both together to measure the recovery",
			as_time(r->masked_ns).v);
	else if (r->time.open && r->unfinished >= 0)
		finding__add(f, "Workload %s ended at %s, before its goodput had recovered",
			     f->h->workloads[r->unfinished].name,
			     as_time(f->h->workloads[r->unfinished].active.end_ns).v);
	else if (r->time.open && !timing__knows_faults(f->h, INT64_MAX))
		finding__add(f,
			     "A record breaks off before goodput had recovered from the last heal");
	else if (r->time.open && r->heal_ns != HISTORY_NONE &&
		 f->h->duration_ns - r->heal_ns > r->time.ns + 2 * RECOVERY_NEVER_NS)
		finding__add(
			f,
			"The responses after the heal at %s do not show whether goodput recovered",
			as_time(r->heal_ns).v);
	else if (r->time.open && r->time.ns < IMMEDIATE_NS)
		finding__add(
			f,
			"The run ended too soon after the last heal to show a recovery; set a longer `duration`, or end the fault earlier");
	else if (r->time.open)
		finding__add(
			f,
			"The run ended too soon after the last heal: goodput had not recovered for %s; set a longer `duration`, or end the fault earlier",
			finding__seconds(f, "recovery.time_s").v);
}

/*
 * The requests still failed, so the verdict does not change. Any host's firewall drops some
 * packets, and nothing shows whose these were, so this says only what was counted.
 */
static void describe_firewall_drops(struct finding *f, struct window when)
{
	int64_t packets = 0;
	int node = HISTORY_OTHER;
	bool elsewhere = false;

	for (size_t i = 0; i < f->h->n_drops; i++) {
		const struct history_reason_count *x = &f->h->drops[i];

		if (x->node == HISTORY_OTHER || strcmp(x->reason, "NETFILTER_DROP") != 0 ||
		    x->t_ns < when.start_ns || x->from_ns > when.end_ns)
			continue;
		elsewhere |= packets && x->node != node;
		node = packets ? node : x->node;
		packets += packets < HISTORY_N_MAX ? x->packets : 0;
	}
	if (packets)
		finding__add(f, "; around that time, firewall rules on %s%s dropped %s",
			     history__node(f->h, node), elsewhere ? " and other nodes" : "",
			     as_plural(packets, "packet", "packets").v);
}

/* Results without the key `test` are treated as requests, so a slow one counts as hung. */
static void suggest_tests(struct finding *f, int workload)
{
	const struct history_command *c = &f->h->workloads[workload].command;

	if (c->exists && !c->tests && !f->a->requests.all.failed)
		finding__add(f, "; if its results are test cases, name each with the key `test`");
}

static void outage(struct finding *f)
{
	const struct clients *s = &f->a->clients;

	if (clients__outage(s).at_most || !finding__misses_default(f, "availability.outage_s") ||
	    !timing__knows_faults(f->h, s->outage_from_ns + s->outage_ns))
		return;
	finding__add(
		f,
		"Workload %s had an outage of %s from %s: no %s succeeded although no fault of this run was active",
		f->h->workloads[s->outage_workload].name,
		finding__seconds(f, "availability.outage_s").v, as_time(s->outage_from_ns).v,
		f->a->writes.reads && f->a->writes.attempted ? "write" : "request");
	describe_firewall_drops(
		f, (struct window){s->outage_from_ns, s->outage_from_ns + s->outage_ns});
	suggest_tests(f, s->outage_workload);
}

static void client_limit(struct finding *f)
{
	const int64_t *at_limit = f->a->requests.at_limit;
	size_t n = 0, listed = 0;
	int64_t sum = 0;

	for (size_t i = 0; i < f->h->n_workloads; i++) {
		n += at_limit[i] > 0;
		sum += at_limit[i];
	}
	if (!n)
		return;
	finding__add(f, n > 1 ? "Workloads " : "Workload ");
	for (size_t i = 0; i < f->h->n_workloads; i++)
		if (at_limit[i]) {
			listed++;
			finding__add(f, "%s%s",
				     listed == 1   ? ""
				     : listed == n ? " and "
						   : ", ",
				     f->h->workloads[i].name);
		}
	finding__add(
		f,
		" reached %s client limit (max_clients): %s not sent because all were waiting for responses",
		n > 1 ? "their" : "its", as_plural(sum, "request was", "requests were").v);
}

/* Counts error messages. */
struct error_tally {
	json_t *counts; /* by message */
	const char *commonest;
	int64_t n, most; /* of all errors; of those with the message @commonest */
};

static void error_tally__add(struct error_tally *t, const char *error)
{
	int64_t same;

	t->n++;
	if (!error)
		return;
	t->counts = t->counts ?: json_object();
	same = json__integer(t->counts, error, 0) + 1;
	json_object_set_new_nocheck(t->counts, error, json_integer(same));
	if (same > t->most) {
		t->commonest = error;
		t->most = same;
	}
}

/* Returns the words that introduce the most common message. */
static const char *error_tally__prefix(const struct error_tally *t)
{
	return t->most == t->n ? "" : t->most == 1 ? "for example: " : "most often: ";
}

static void error_tally__free(struct error_tally *t)
{
	json_decref(t->counts);
}

static void declined(struct finding *f)
{
	_cleanup_(error_tally__free) struct error_tally inferred = {0};

	if (!finding__count(f, "requests.declined"))
		return;
	finding__add(
		f,
		"Replicas refused %s of %s while another node was serving; these do not count as failed",
		as_count(finding__count(f, "requests.declined")).v,
		as_plural(finding__count(f, "requests.due"), "request", "requests").v);
	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);

		if (f->a->outcomes.result[i] == REQUEST_REPLICA_REFUSED &&
		    o.cause == CAUSE_ERROR_RESPONSE)
			error_tally__add(&inferred, o.error);
	}
	if (inferred.commonest)
		finding__add(
			f,
			". Their errors (%s%.100s) were assumed to mean that the node is a follower; to be sure, set `not_leader` in the workload of the system",
			error_tally__prefix(&inferred), inferred.commonest);
}

static void shed(struct finding *f)
{
	if (finding__count(f, "requests.shed"))
		finding__add(
			f,
			"%s of %s got an expected status that means a rejection (429 or 5xx), which is neither goodput nor an error",
			as_count(finding__count(f, "requests.shed")).v,
			as_plural(finding__count(f, "requests.due"), "request", "requests").v);
}

static void sampling_load(struct finding *f)
{
	if (finding__count(f, "reads.sampling"))
		finding__add(
			f,
			"To measure staleness, chaos sent %s in addition to the %s; `sample_replicas: false` removes that load, and any read repair that it causes",
			as_plural(finding__count(f, "reads.sampling"), "read", "reads").v,
			as_plural(finding__count(f, "requests.due"), "request", "requests").v);
}

static void host_stalled(struct finding *f)
{
	if (finding__ns(f, "requests.longest_stall_s") >= NS_PER_S / 2)
		finding__add(
			f,
			"The clients of chaos could not run for %s, as on an overloaded host. Response times and gaps that this may explain are upper bounds",
			finding__seconds(f, "requests.longest_stall_s").v);
}

static void stalled(struct finding *f)
{
	if (finding__count(f, "requests.stalled"))
		finding__add(
			f,
			"%s on the client side: the clients got no CPU time, their pod or container was gone, or their `session` program was restarting",
			as_plural(finding__count(f, "requests.stalled"), "request failed",
				  "requests failed")
				.v);
}

static void repeated_outages(struct finding *f)
{
	if (f->a->clients.stalled || !finding__misses_default(f, "availability.interrupted") ||
	    !timing__knows_faults(f->h, f->a->timing.end_ns))
		return;
	finding__add(
		f,
		"Workload %s had repeated outages for %.0f %% of the time in which no fault of this run was active, not counting the longest one",
		f->h->workloads[f->a->clients.interrupted_workload].name,
		100 * finding__number(f, "availability.interrupted"));
	suggest_tests(f, f->a->clients.interrupted_workload);
}

static void slowdown(struct finding *f)
{
	const struct slowdown *s = &f->a->slowdown;

	if ((finding__misses_default(f, "availability.slow_s") || s->at_end) &&
	    timing__knows_faults(f->h, s->from_ns + s->time.ns))
		finding__add(
			f,
			"The median service time of %s%s%s was %s%s instead of %s for %s from %s, although no fault of this run was active",
			f->h->workloads[s->series / 2].name, s->node < 0 ? "" : " at ",
			s->node < 0 ? "" : f->h->nodes.v[s->node],
			s->median_at_least ? "at least " : "", as_seconds(s->median_ns).v,
			as_seconds(s->baseline_ns).v, finding__seconds(f, "availability.slow_s").v,
			as_time(s->from_ns).v);
}

/* The metrics of availability leave out the reads of a store, which may well have succeeded. */
static const char *request_name(const struct history *h, int workload)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && o.kind == OP_READ)
			return "write";
	}
	return "request";
}

static void missing_at_end(struct finding *f)
{
	double missing = finding__number(f, "availability.missing_at_end");
	const int workload = f->a->clients.missing_workload;
	const char *name;

	if (!finding__misses_default(f, "availability.missing_at_end") ||
	    !timing__knows_faults(f->h, f->a->timing.end_ns))
		return;
	name = f->h->workloads[workload].name;
	if (missing < 1)
		finding__add(f, "The success rate of %s was %.1f %% below its baseline", name,
			     100 * missing);
	else
		finding__add(f, "No %s of %s succeeded that was due", request_name(f->h, workload),
			     name);
	finding__add(f,
		     " at the end of the run (%s to %s), although no fault of this run was active",
		     as_time(f->a->clients.missing_in.start_ns).v,
		     as_time(f->a->clients.missing_in.end_ns).v);
}

#define CAUSES_LISTED_MAX 4

/* The failed requests that have one cause. */
struct failure_cause {
	int64_t n;
	char text[200]; /* follows the number */
	size_t order;
};

struct failure_causes {
	struct failure_cause *v;
	size_t n;
};

static __attribute__((format(printf, 3, 4))) void add_cause(struct failure_causes *c, int64_t n,
							    const char *fmt, ...)
{
	struct failure_cause x = {.n = n, .order = c->n};
	struct text t = text__in(x.text, sizeof(x.text));
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&t, fmt, ap);
	va_end(ap);
	if (n)
		*ARRAY_ADD(c->v, c->n) = x;
}

static int by_frequency(const void *a, const void *b)
{
	const struct failure_cause *x = a, *y = b;

	return CMP(y->n, x->n) ?: CMP(x->order, y->order);
}

/* Adds the failures with @cause that have no error status, with their most common message. */
static void add_errors(const struct finding *f, enum cause cause, const char *what,
		       struct failure_causes *c)
{
	_cleanup_(error_tally__free) struct error_tally t = {0};

	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);

		if (o.cause != cause || o.status >= 300 || o.invoke_ns == HISTORY_NONE ||
		    !request__has_failed(f->a->outcomes.result[i]) ||
		    (cause == CAUSE_WRONG_RESPONSE && o.status))
			continue;
		error_tally__add(&t, o.error);
	}
	if (t.commonest)
		add_cause(c, t.n, "with %s (%s%.100s)", what, error_tally__prefix(&t), t.commonest);
	else
		add_cause(c, t.n, "with %s", what);
}

/* Adds the failures that have an error status. A gRPC status is given by its own name. */
static void add_statuses(const struct finding *f, struct failure_causes *c)
{
	json_auto_t *grpc = json_object();
	int64_t http[HTTP_STATUSES];
	const char *name;
	json_t *n;

	memcpy(http, f->a->requests.failed_by, sizeof(http));
	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);
		char status[64];

		if (!finding__grpc_status(&o) || !request__has_failed(f->a->outcomes.result[i]))
			continue;
		http[o.status]--;
		/* DEADLINE_EXCEEDED is among those that timed out. */
		if (o.cause == CAUSE_TIMEOUT)
			continue;
		snprintf(status, sizeof(status), "%.*s", finding__grpc_status(&o), o.error);
		json_object_set_new_nocheck(grpc, status,
					    json_integer(json__integer(grpc, status, 0) + 1));
	}
	/* With a success status, it was the rest of the response that failed. */
	for (int status = 300; status < HTTP_STATUSES; status++)
		add_cause(c, http[status], "with status %d", status);
	json_object_foreach(grpc, name, n)
		add_cause(c, json_integer_value(n), "with %s", name);
}

static void describe_causes(struct finding *f)
{
	static const char *const errors[CAUSE_COUNT] = {
		[CAUSE_CONNECTION] = "a connection error",
		[CAUSE_ERROR_RESPONSE] = "an error response",
		[CAUSE_WRONG_RESPONSE] = "an unexpected result",
		[CAUSE_CONFLICT] = "a conflict while no write was acknowledged",
		[CAUSE_READ_ONLY] = "the refusal of a replica",
		[CAUSE_OTHER] = "an error",
	};
	const struct requests *r = &f->a->requests;
	const int64_t not_sent = finding__count(f, "requests.not_sent");
	struct failure_causes c = {0};
	int64_t rest = r->all.failed;

	add_statuses(f, &c);
	add_cause(&c, r->wrong_body, "with a wrong body");
	add_cause(&c, finding__count(f, "requests.timed_out"), "timed out");
	add_cause(&c, not_sent, "%s not sent", not_sent == 1 ? "was" : "were");
	for (enum cause cause = 0; cause < CAUSE_COUNT; cause++)
		if (errors[cause])
			add_errors(f, cause, errors[cause], &c);
	if (c.n)
		qsort(c.v, c.n, sizeof(*c.v), by_frequency);
	for (size_t i = 0; i < c.n && i < CAUSES_LISTED_MAX; i++) {
		finding__add(f, "%s%s %s", i ? ", " : ": ", as_count(c.v[i].n).v, c.v[i].text);
		rest -= c.v[i].n;
	}
	if (c.n > CAUSES_LISTED_MAX && rest > 0)
		finding__add(f, ", %s for other reasons", as_count(rest).v);
	free(c.v);
}

/* Without this, a pass would seem to show that the service deduplicates retries. */
static void describe_unretried(struct finding *f)
{
	int64_t n = 0;

	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);
		const struct history_workload *w = &f->h->workloads[o.workload];

		n += o.kind == OP_ADD && o.outcome == OP_UNKNOWN && !w->is_set && w->retry &&
		     strcmp(w->retry, "none") != 0;
	}
	if (n)
		finding__add(
			f,
			". %s not retried after an unknown outcome; to test idempotency, use `check: set`",
			as_plural(n, "write was", "writes were").v);
}

/* Returns whether a node of a custom system failed before the faults in a way that a follower might. */
static bool may_be_refusals(const struct finding *f)
{
	const struct timing *t = &f->a->timing;

	for (size_t i = 0; i < f->h->n_ops; i++) {
		const struct history_op o = history__op(f->h, i);
		const struct history_workload *w = &f->h->workloads[o.workload];

		if (t->faults.n && o.return_ns >= t->first_fault_ns)
			break;
		if (o.cause == CAUSE_ERROR_RESPONSE && f->a->outcomes.result[i] == REQUEST_FAILED &&
		    w->target < 0 && w->nodes.n > 1 &&
		    !workload__has_typed_refusals(f->h, (size_t)o.workload))
			return true;
	}
	return false;
}

static void failed_requests(struct finding *f)
{
	const int64_t failed = finding__count(f, "requests.failed"),
		      due = finding__count(f, "requests.due");
	const int64_t would_fail = f->a->requests.all.would_fail;
	const double percent = 100 * finding__number(f, "requests.error_rate");
	struct formatted rate;

	if (!failed)
		return;
	snprintf(rate.v, sizeof(rate.v), "%s%.1f %%", percent < 0.05 ? "<" : "",
		 percent < 0.05 ? 0.1 : percent);
	finding__add(f, "%s of %s failed", as_count(failed).v,
		     as_plural(due, "request", "requests").v);
	if (!would_fail)
		finding__add(f, " (%s)", rate.v);
	describe_causes(f);
	if (would_fail)
		finding__add(
			f,
			". The error rate is %s, including %s that a replica refused while the primary was failing",
			rate.v, as_count(would_fail).v);
	describe_unretried(f);
	if (may_be_refusals(f))
		finding__add(
			f,
			". If followers refuse requests with such an error, match it with `not_leader` in the workload of the system");
	if (f->a->requests.only_unmatched)
		finding__add(
			f,
			". Output that matches no pattern may be an error message or wrong data; to rule it out, match the errors with `fail`, or with `unknown` if the operation may have taken effect, and expect `requests.wrong == 0`");
}

static void wrong_responses(struct finding *f)
{
	const struct requests *r = &f->a->requests;
	const int64_t n = finding__count(f, "requests.wrong");

	if (n && !r->only_unmatched)
		finding__add(
			f, "%s%s %s%s", r->wrong_at_least ? "At least " : "",
			as_plural(n, "response had", "responses had").v,
			r->wrong_declared ? "wrong content (`cause: wrong_response`)"
					  : "an expected status and a wrong body",
			r->wrong_at_most
				? ", but a fault may have modified or truncated it; `allow: [requests.wrong]` accepts that"
				: "");
}

static void failed_outside_faults(struct finding *f)
{
	const struct error_excess *e = &f->a->requests.excess;
	const struct timing *t = &f->a->timing;

	if (!finding__misses_default(f, "requests.failed_excess") ||
	    !timing__knows_faults(f->h, e->when.end_ns))
		return;
	finding__add(f, "Workload %s had an error rate of %.1f %%%s between %s and %s, %s",
		     f->h->workloads[e->workload].name,
		     100 * finding__number(f, "requests.failed_excess"),
		     e->of_reads				? " for reads"
		     : has_reads(&f->h->workloads[e->workload]) ? " for writes"
								: "",
		     as_time(e->when.start_ns).v, as_time(e->when.end_ns).v,
		     !t->faults.n && timing__knows_faults(f->h, t->end_ns)
			     ? "in a run without faults"
		     : !t->faults.n || e->when.end_ns <= t->first_fault_ns
			     ? "before the first fault"
			     : "not counting the failures that a fault of this run explains");
	if (e->held_back)
		finding__add(
			f, " (%s, and about %s that the waiting clients could not send meanwhile)",
			as_plural(e->failed, "failed request", "failed requests").v,
			as_count(e->held_back).v);
	describe_firewall_drops(f, e->when);
}

const struct finding_type requests_findings[] = {
	{"requests.wrong", SEVERITY_ERROR, "Responses with a success status had a wrong body.",
	 wrong_responses, .metrics = {"requests.wrong"}},
	{"availability.outage", SEVERITY_ERROR,
	 "A workload had a long outage while no fault was active.", outage,
	 .metrics = {"availability.outage_s"}},
	{"availability.repeated_outages", SEVERITY_ERROR,
	 "A workload had repeated outages while no fault was active.", repeated_outages,
	 .metrics = {"availability.interrupted"}},
	{"availability.slow", SEVERITY_ERROR, "The service was slow while no fault was active.",
	 slowdown, .metrics = {"availability.slow_s"}},
	{"availability.missing_at_end", SEVERITY_ERROR,
	 "Few requests succeeded at the end of the run.", missing_at_end,
	 .metrics = {"availability.missing_at_end"}},
	{"recovery.never", SEVERITY_ERROR, "Goodput did not return to its baseline after the heal.",
	 never_recovered, .metrics = {"recovery.time_s"}},
	{"requests.failed_outside_faults", SEVERITY_ERROR,
	 "Requests failed although no fault explains it.", failed_outside_faults,
	 .metrics = {"requests.failed_excess"}},
	{"requests.failed", SEVERITY_WARNING, "Requests failed.", failed_requests,
	 .metrics = {"requests.failed", "requests.due", "requests.error_rate"}},
	{"requests.client_limit", SEVERITY_WARNING,
	 "Requests were not sent because a workload could add no more clients.", client_limit,
	 .metrics = {"requests.not_sent"}},
	{"requests.stalled", SEVERITY_WARNING,
	 "Requests failed because their clients could not run.", stalled,
	 .metrics = {"requests.stalled"}},
	{"requests.host_stalled", SEVERITY_WARNING,
	 "The clients could not run for half a second or more.", host_stalled,
	 .metrics = {"requests.longest_stall_s"}},
	{"recovery.unfinished", SEVERITY_WARNING,
	 "The run or a workload ended before a recovery could be seen.", recovery_unfinished,
	 .metrics = {"recovery.time_s"}},
	{"requests.declined", SEVERITY_INFO,
	 "Replicas refused requests, which does not count as a failure.", declined,
	 .metrics = {"requests.declined", "requests.due"}},
	{"requests.shed", SEVERITY_INFO,
	 "The service shed requests with a status that is expected.", shed,
	 .metrics = {"requests.shed", "requests.due"}},
	{"availability.gap", SEVERITY_INFO, "The longest time without a success, for each side.",
	 unavailability, .metrics = {"availability.gap_s"}},
	{"recovery.goodput", SEVERITY_INFO, "When goodput returned to its baseline.", recovered,
	 .metrics = {"recovery.time_s", "recovery.goodput_baseline_per_s"}},
	{"reads.sampling", SEVERITY_INFO, "The measurement of staleness added load.", sampling_load,
	 .metrics = {"reads.sampling", "requests.due"}},
	{0},
};
