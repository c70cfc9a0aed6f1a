// SPDX-License-Identifier: GPL-2.0-only
#include "judge/verdict/evidence.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/verdict/expect.h"
#include "judge/analysis/probes.h"
#include "judge/analysis/servers.h"
#include "judge/verdict/metrics.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "systems/system.h"

#include <string.h>

const struct evidence *evidence__missing(const struct evidence *const *needs, size_t n,
					 const struct metric_at *at)
{
	for (size_t i = 0; i < n && needs[i]; i++)
		if (needs[i]->holds && !needs[i]->holds(at))
			return needs[i];
	return NULL;
}

char *evidence__reason(const struct evidence *e, const struct metric_at *at)
{
	struct text t = {0};

	text__add(&t, "%s", e->why ?: "");
	if (e->explain)
		e->explain(at, &t);
	return text__take(&t);
}

/* ---- workloads ---- */

/*
 * Returns whether the check of some workload is @check (if @is) or is not (if !@is). Returns true
 * if the checks are unknown.
 */
static bool may_check(const struct expect_names *x, const char *check, bool is)
{
	for (size_t i = 0; x->checks && i < x->n_workloads; i++)
		if (!strcmp(x->checks[i], check) == is)
			return true;
	return !x->checks;
}

static bool has_workloads(const struct metric_at *at)
{
	const struct history *h = at->a->h;

	/* A command need not report any operations. */
	for (size_t i = 0; i < h->n_workloads; i++)
		if (!h->workloads[i].command.exists)
			return true;
	return h->n_ops;
}

static void describe_workloads(const struct metric_at *at, struct text *t)
{
	text__add(t, "%s",
		  at->a->h->n_workloads ? "no command reported a result in that time"
					: "there was no workload");
}

static bool lists_workloads(const struct expect_names *x)
{
	return x->n_workloads;
}

static int64_t lost_since(const struct history *h)
{
	return h->last_ns - SOURCE_LOST_S * NS_PER_S;
}

/* Returns whether a command has failed, and no workload has run since. */
static bool last_command_has_died(const struct history *h)
{
	bool died = false;

	for (const struct history_workload *w = h->workloads;
	     w && w < h->workloads + h->n_workloads; w++) {
		const bool exited = w->command.exists && w->command.status != HISTORY_NONE;

		if ((exited ? w->command.exit_ns : w->active.end_ns) > lost_since(h))
			return false;
		died |= exited && w->command.status;
	}
	return died;
}

/* A command that buffers its results, or has none, shows nothing of what a fault does. */
static bool commands_are_silent(const struct history *h)
{
	bool silent = false;

	if (h->n_ops || !h->n_fault_events || h->fault_events[0].t_ns > h->last_ns - NS_PER_S)
		return false;
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];

		if (!w->command.exists)
			return false;
		silent |= w->command.status == HISTORY_NONE && lost_since(h) >= 0 &&
			  w->active.start_ns <= lost_since(h);
	}
	return silent;
}

/* Slow clients may send nothing for long, so only those that could not run count as lost. */
static bool clients_are_lost(const struct history *h, const char *name)
{
	_cleanup_free_ struct {
		bool stalled, ran;
	} *recent = xcalloc(h->n_workloads + 1, sizeof(*recent));

	(void)name;
	for (size_t i = h->n_ops; lost_since(h) >= 0 && i-- > 0;) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns < lost_since(h))
			break;
		recent[o.workload].stalled |= o.cause == CAUSE_STALLED;
		recent[o.workload].ran |= o.cause != CAUSE_STALLED;
	}
	for (size_t w = 0; w < h->n_workloads; w++)
		if (recent[w].stalled && !recent[w].ran)
			return true;
	return last_command_has_died(h) || commands_are_silent(h);
}

const struct evidence need_workloads = {
	.name = "a workload",
	.holds = has_workloads,
	.why = "",
	.explain = describe_workloads,
	.optional = true,
	.is_lost = clients_are_lost,
	.possible = lists_workloads,
	.impossible = "nothing measures it: there are no workloads in observe:",
};

static bool lists_checks(const struct expect_names *x)
{
	return may_check(x, "none", false);
}

const struct evidence need_checked_workloads = {
	.name = "a workload with a check",
	.optional = true,
	.possible = lists_checks,
	.impossible = "no workload has a `check:`",
};

static bool has_sets(const struct metric_at *at)
{
	return at->a->writes.n_sets;
}

static bool lists_sets(const struct expect_names *x)
{
	return may_check(x, "set", true) || may_check(x, "log", true);
}

const struct evidence need_sets = {
	.name = "a workload with the check `set`",
	.holds = has_sets,
	.why = "no workload has the check `set`",
	.optional = true,
	.possible = lists_sets,
	.impossible = "no workload has `check: set`",
};

/* Replicas that do not respond give no samples either, so this needs clients that are served. */
static bool samples_are_lost(const struct history *h, const char *name)
{
	_cleanup_free_ bool *sampled = xcalloc(h->n_workloads * h->nodes.n + 1, sizeof(*sampled));

	(void)name;
	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		sampled[(size_t)s->workload * h->nodes.n + (size_t)s->node] |=
			s->t_ns >= lost_since(h);
	}
	for (size_t i = h->n_ops; lost_since(h) >= 0 && i-- > 0;) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns < lost_since(h) + NS_PER_S)
			break;
		if (h->workloads[o.workload].is_set && o.outcome == OP_OK &&
		    !sampled[(size_t)o.workload * h->nodes.n + (size_t)o.node] &&
		    o.return_ns < h->last_ns - SOURCE_LOST_S * NS_PER_S / 2)
			return true;
	}
	return false;
}

const struct evidence need_replica_samples = {
	.name = "samples of the replicas, for more than a bound",
	.optional = true,
	.is_lost = samples_are_lost,
};

static bool has_final_reads(const struct metric_at *at)
{
	return at->a->writes.has_final;
}

static bool lacks_final_read(const struct metric_at *at)
{
	return at->a->writes.lacks_final;
}

static void add_final_error(const struct metric_at *at, struct text *t)
{
	const struct history *h = at->a->h;

	for (size_t i = h->n_finals; i-- > 0;)
		if (!h->finals[i].ok && h->finals[i].error) {
			text__add(t, ": %.200s", h->finals[i].error);
			return;
		}
}

const struct evidence need_final_reads = {
	.name = "the final reads",
	.holds = has_final_reads,
	.is_partial = lacks_final_read,
	.why = "there was no final read",
	.explain = add_final_error,
	.final = true,
};

static bool has_final_state(const struct metric_at *at)
{
	for (size_t i = 0; i < at->a->writes.n_workloads; i++)
		if (at->a->writes.workloads[i].finals.responded)
			return true;
	return false;
}

const struct evidence need_final_state = {
	.name = "the final reads",
	.holds = has_final_state,
	.why = "there was no final read",
	.explain = add_final_error,
	.final = true,
};

/* Without final reads, the lost messages are a bound, which is exact if all were popped. */
const struct evidence need_end_of_queue = {.name = "the end of the run", .final = true};

static bool has_several_finals(const struct metric_at *at)
{
	const struct writes *w = &at->a->writes;

	for (size_t i = 0; i < w->n_workloads; i++)
		if (finals__are_several(&w->workloads[i].finals))
			return true;
	return false;
}

const struct evidence need_several_finals = {
	.name = "final reads of several servers",
	.holds = has_several_finals,
	.why = "only one server was read; to compare replicas, list them in the workload's `endpoints`, without a `target`",
	.optional = true,
};

static bool has_replicas(const struct metric_at *at)
{
	return at->a->writes.n_replicated;
}

const struct evidence need_replicas = {
	.name = "a set, a queue or a bank with several replicas, or other replicas that differ",
	.holds = has_replicas,
	.why = "no set, queue or bank has several replicas",
	.optional = true,
};

static bool has_whole_record(const struct metric_at *at)
{
	return !history__is_incomplete(at->a->h);
}

const struct evidence need_whole_record = {
	.name = "the record of every node",
	.holds = has_whole_record,
	.why = "operations are missing from the record",
};

static bool has_reads(const struct metric_at *at)
{
	return at->a->writes.reads;
}

const struct evidence need_reads = {
	.name = "reads",
	.holds = has_reads,
	.why = "no read was attempted",
	.optional = true,
};

static bool has_set_reads(const struct metric_at *at)
{
	return at->a->writes.reads_set;
}

const struct evidence need_set_reads = {
	.name = "a successful read of a set",
	.holds = has_set_reads,
	.why = "no read of a set succeeded",
};

static bool has_lost_writes(const struct metric_at *at)
{
	return at->a->writes.all.lost;
}

const struct evidence need_lost_writes = {
	.name = "a lost write",
	.holds = has_lost_writes,
	.why = "no write was lost",
	.optional = true,
};

/* A workload that made no operation at all makes the run unknown by itself; see verdict.c. */
static bool has_requests(const struct metric_at *at)
{
	return at->a->requests.all.due;
}

const struct evidence need_requests = {
	.name = "requests",
	.holds = has_requests,
	.why = "there was no request",
	.optional = true,
};

/* The record does not say which workloads check the body, so only a wrong one shows that. */
static bool has_wrong_response(const struct metric_at *at)
{
	return at->a->requests.wrong && !at->a->requests.only_unmatched;
}

const struct evidence need_wrong_response = {
	.name = "a response with a wrong body",
	.holds = has_wrong_response,
	.optional = true,
};

/* ---- consumers ---- */

static bool lists_consumers(const struct expect_names *x)
{
	return x->n_consumers;
}

const struct evidence need_consumers = {
	.name = "a workload with `consumes`",
	.optional = true,
	.possible = lists_consumers,
	.impossible = "nothing measures it: no workload has `consumes`",
};

static bool has_consumer_start(const struct metric_at *at)
{
	return at->a->consumers[at->i].started;
}

const struct evidence need_consumer_start = {
	.name = "a consumer that has started",
	.holds = has_consumer_start,
	.why = "no consumer has started",
};

static bool has_ordered_consumers(const struct metric_at *at)
{
	return at->a->h->consumers[at->i].ordered;
}

const struct evidence need_ordered_consumers = {
	.name = "consumers that are `ordered`",
	.holds = has_ordered_consumers,
	.optional = true,
};

/* ---- checks, probes, servers ---- */

static bool has_check_result(const struct metric_at *at)
{
	return strcmp(json__text(at->json, "verdict", ""), "unknown") != 0;
}

static void describe_check(const struct metric_at *at, struct text *t)
{
	text__add(t, "the check of %s was inconclusive: %s", json__text(at->json, "name", ""),
		  json__text(at->json, "words", ""));
}

const struct evidence need_check_result = {
	.name = "a history that the checker can decide",
	.holds = has_check_result,
	.explain = describe_check,
};

static bool is_other_than_set(const struct metric_at *at)
{
	return strcmp(json__text(at->json, "check", ""), "set") != 0 &&
	       strcmp(json__text(at->json, "check", ""), "log") != 0;
}

const struct evidence need_other_than_set = {
	.name = "a check other than `set` and `log`, which the defaults on writes and consumers cover",
	.holds = is_other_than_set,
	.optional = true,
};

static bool is_queue(const struct metric_at *at)
{
	return !strcmp(json__text(at->json, "check", ""), "queue");
}

static bool lists_queues(const struct expect_names *x)
{
	return may_check(x, "queue", true);
}

const struct evidence need_queue = {
	.name = "the check `queue`",
	.holds = is_queue,
	.why = "it is measured only for a queue",
	.optional = true,
	.possible = lists_queues,
	.impossible = "no workload has `check: queue`",
};

static bool lists_probes(const struct expect_names *x)
{
	return x->n_probes;
}

const struct evidence need_probes = {
	.name = "a probe",
	.optional = true,
	.possible = lists_probes,
	.impossible = "nothing measures it: there are no probes in observe:",
};

static bool has_probe_results(const struct metric_at *at)
{
	return json__number(at->json, "samples", 0) > 0;
}

const struct evidence need_probe_results = {
	.name = "a result of the probe",
	.holds = has_probe_results,
	.why = "the probe did not run",
};

/* A probe does not run if its step is skipped, which the record shows by the skipped faults. */
static bool probe_was_due(const struct metric_at *at)
{
	const struct history *h = at->a->h;
	bool skipped = false;

	for (size_t i = 0; i < h->n_faults; i++)
		skipped |= h->faults[i].skipped;
	return has_probe_results(at) || !skipped;
}

const struct evidence need_probe_start = {
	.name = "a probe whose step was not skipped",
	.holds = probe_was_due,
	.why = "the step of the probe did not run",
	.optional = true,
};

static bool has_probe_response(const struct metric_at *at)
{
	const struct probe_totals t = probes__totals(at->a->h, at->i);

	return !t.failed || t.conclusive;
}

static void describe_probe(const struct metric_at *at, struct text *t)
{
	const struct probe_totals totals = probes__totals(at->a->h, at->i);

	text__add(t, "probe `%s` %s, which proves no violation: %.200s",
		  json__text(at->json, "name", ""),
		  totals.unavailable ? "got no result during a fault or in the 5 s after it"
				     : "got no response",
		  totals.no_response ?: "");
}

const struct evidence need_probe_response = {
	.name = "a response to the probe",
	.holds = has_probe_response,
	.why = "",
	.explain = describe_probe,
	.to_fail = true,
};

static bool lists_invariants(const struct expect_names *x)
{
	return x->n_invariants;
}

/* Only an invariant with `when: always` must have a result while a fault is active. */
static bool invariants_are_lost(const struct history *h, const char *name)
{
	_cleanup_free_ struct {
		bool tried, has_result;
	} *recent = xcalloc(h->n_probes + 1, sizeof(*recent));

	for (size_t i = 0; i < h->n_probe_results && lost_since(h) >= 0; i++) {
		const struct history_probe_result *x = &h->probe_results[i];

		if (x->t_ns < lost_since(h))
			continue;
		recent[x->probe].tried = true;
		recent[x->probe].has_result |= !x->error || x->cause == CAUSE_WRONG_RESPONSE;
	}
	for (size_t p = 0; p < h->n_probes; p++)
		if (h->probes[p].purpose == PURPOSE_ALWAYS && recent[p].tried &&
		    !recent[p].has_result && (!name || !strcmp(name, h->probes[p].name)))
			return true;
	return false;
}

const struct evidence need_invariants = {
	.name = "an invariant",
	.optional = true,
	.is_lost = invariants_are_lost,
	.possible = lists_invariants,
	.impossible = "nothing measures it: there are no invariants:",
};

static bool lists_commands(const struct expect_names *x)
{
	return x->n_commands;
}

const struct evidence need_commands = {
	.name = "a workload with a command",
	.optional = true,
	.possible = lists_commands,
	.impossible = "nothing measures it: no workload has a command",
};

/* After SIGINT, a status other than 0 may be about the signal. */
static bool has_own_exit(const struct metric_at *at)
{
	const struct history_command *c = &at->a->h->workloads[at->i].command;

	return c->status != HISTORY_NONE && (!c->interrupted || !c->status);
}

static void describe_exit(const struct metric_at *at, struct text *t)
{
	const struct history_workload *w = &at->a->h->workloads[at->i];

	text__add(
		t, "the command of workload `%s` %s", w->name,
		w->command.interrupted && strcmp(at->a->h->end.status, "complete") != 0
			? "was interrupted when the run ended early"
		: w->command.interrupted
			? "was interrupted because it timed out; give it more time with `duration`, `for` or `timeout`"
			: "has not exited");
}

const struct evidence need_own_exit = {
	.name = "a command that exited by itself",
	.holds = has_own_exit,
	.why = "",
	.explain = describe_exit,
};

static bool has_probe_verdict(const struct metric_at *at)
{
	return json__text(at->json, "verdict", NULL);
}

static void describe_pending_probe(const struct metric_at *at, struct text *t)
{
	const struct probe_totals totals = probes__totals(at->a->h, at->i);

	text__add(t, "probe `%s` has neither passed nor failed", json__text(at->json, "name", ""));
	if (totals.due)
		text__add(
			t,
			": it failed for the time of %lld requests, but could not send enough of them to reach `failures`; use a `timeout` no longer than `every`",
			(long long)totals.due);
	else if (totals.stall.end_ns)
		text__add(t, ": it could not run from %s to %s", as_time(totals.stall.start_ns).v,
			  as_time(totals.stall.end_ns).v);
	else if (totals.missed_faults)
		text__add(t, ": it has no result during a fault; use a shorter `every`");
	else if (totals.missed_heal)
		text__add(t, ": it has no result after the last heal; use a shorter `every`");
	else if (totals.ends_failing)
		text__add(
			t,
			": it was failing or hanging when it stopped, but had not reached `failures`");
}

const struct evidence need_probe_verdict = {
	.name = "enough results of the probe",
	.holds = has_probe_verdict,
	.explain = describe_pending_probe,
};

static bool recovery_was_seen(const struct metric_at *at)
{
	return at->a->recovery.unfinished < 0 && !at->a->recovery.masked_to_end &&
	       !at->a->recovery.degraded && at->a->recovery.failing_after_kill < 0;
}

static void explain_recovery(const struct metric_at *at, struct text *t)
{
	const struct history_fault *kill = permanent_kill__last(at->a->h);
	const int series = at->a->recovery.failing_after_kill;
	const struct history_workload *w;

	if (series >= 0)
		return text__add(
			t,
			"%s of workload `%s` were still failing or shed at the end, and fault `%s` has no heal; set a longer `duration` if the failover needs more time, or `allow: [recovery.time]` if the service cannot survive that kill",
			series % 2 ? "reads"
			: at->a->h->workloads[series / 2].reads > 0 &&
					strcmp(at->a->h->workloads[series / 2].check, "none") != 0
				? "writes"
				: "requests",
			at->a->h->workloads[series / 2].name, kill->written_as ?: kill->name);
	if (at->a->recovery.degraded)
		return text__add(
			t,
			"%s after the last heal; set a longer `duration`, or `allow: [recovery.time]`. If that also happens without a fault, start the first one later, so that the baseline shows it",
			at->a->recovery.degraded);
	if (at->a->recovery.unfinished < 0 && kill)
		return text__add(
			t,
			"goodput did not recover after a heal, but fault `%s` has none, and may be the cause; give that kill a `for`, or leave more time between it and the other faults",
			kill->written_as ?: kill->name);
	if (at->a->recovery.unfinished < 0)
		return text__add(
			t,
			"goodput did not recover after a heal, but another fault was still active; end that fault at least %s before the run ends",
			as_seconds(RECOVERY_NEVER_NS).v);
	w = &at->a->h->workloads[at->a->recovery.unfinished];
	if (at->a->recovery.before_heal)
		return text__add(
			t,
			"no request followed the last heal; give workload `%s` a longer `for`, or set `allow: [recovery.time]`",
			w->name);
	if (at->a->recovery.low_rate)
		return text__add(
			t,
			"workload `%s` reported far fewer successes per second after the heal than before the faults, so its requests may hang or be slow; if they have no timeout, give them one in the command, or set `allow: [recovery.time]` if it lowers its load on purpose",
			w->name);
	text__add(
		t,
		"workload `%s` ended while its requests were failing, and nothing shows that the service recovered; %s",
		w->name,
		w->command.exists ? "let its command run for longer, or end the fault earlier"
				  : "give it a longer `for`");
}

const struct evidence need_recovery = {
	.name = "a workload that runs until the service has recovered",
	.holds = recovery_was_seen,
	.explain = explain_recovery,
};

static bool last_fault_healed(const struct metric_at *at)
{
	return !at->a->recovery.unhealed;
}

const struct evidence need_last_heal = {
	.name = "a heal of the last fault that made requests fail",
	.holds = last_fault_healed,
	.optional = true,
};

static const struct history_node_event *exit_without_status(const struct history *h)
{
	for (size_t i = 0; i < h->n_node_events; i++)
		if (h->node_events[i].status_unknown && !h->node_events[i].fault)
			return &h->node_events[i];
	return NULL;
}

static bool has_exit_status(const struct metric_at *at)
{
	return !exit_without_status(at->a->h) || servers__count_crashed(at->a->h) > 0;
}

static void explain_exit_status(const struct metric_at *at, struct text *t)
{
	const struct history_node_event *e = exit_without_status(at->a->h);

	if (e->may_be_client)
		return text__add(
			t,
			"%.60s exited on %s at %s (%s), but listened on no port and may be only a client; select the servers by process, or set `allow: [servers.crashed]`",
			e->command ?: "a program", history__node(at->a->h, e->node),
			as_time(e->t_ns).v, e->status);
	text__add(
		t,
		"%.60s exited on %s at %s, and its exit status could not be read or was that of a shell; `allow: [servers.crashed]` accepts that",
		e->command ?: "a server", history__node(at->a->h, e->node), as_time(e->t_ns).v);
}

const struct evidence need_exit_status = {
	.name = "the exit status of each server that has exited",
	.holds = has_exit_status,
	.explain = explain_exit_status,
};

static bool has_servers(const struct metric_at *at)
{
	return at->a->h->n_node_events || at->a->h->monitors_servers;
}

static bool lists_servers(const struct expect_names *x)
{
	return !x->no_servers;
}

const struct evidence need_servers = {
	.name = "a lab, or an endpoint that selects processes",
	.holds = has_servers,
	.why = "no server was monitored",
	.optional = true,
	.possible = lists_servers,
	.impossible =
		"there is no lab, and no endpoint selects processes, a unit, a container or a network namespace",
};

/* ---- faults ---- */

static bool has_faults(const struct metric_at *at)
{
	return at->a->h->n_faults;
}

static bool lists_faults(const struct expect_names *x)
{
	return x->n_faults || x->gets_faults;
}

const struct evidence need_faults = {
	.name = "a fault",
	.holds = has_faults,
	.why = "there was no fault",
	.optional = true,
	.possible = lists_faults,
	.impossible = "there is no fault to recover from",
};

static bool has_element(const struct metric_at *at)
{
	return at->element;
}

const struct evidence need_counters = {
	.name = "the counters of the fault",
	.holds = has_element,
	.why = "the counters of the fault were not read",
};

/* ---- roles ---- */

static bool has_roles(const struct metric_at *at)
{
	return at->a->h->n_resources;
}

static bool lists_roles(const struct expect_names *x)
{
	return x->n_resources;
}

/* That a server does not respond to its own probe is a result: it does not act as a leader. */
static bool role_is_lost(const struct history *h, size_t resource)
{
	const struct system *system = system__find(h->resources[resource].system);
	bool tried = false;

	for (size_t i = 0; i < h->n_roles; i++) {
		const struct history_role *s = &h->roles[i];

		if (s->resource != (int)resource || s->recv_ns < lost_since(h))
			continue;
		if (s->role != ROLE_ERROR ||
		    (system && system->role.queries_server && cause__is_no_response(s->cause)))
			return false;
		tried = true;
	}
	return tried;
}

static bool roles_are_lost(const struct history *h, const char *name)
{
	for (size_t r = 0; r < h->n_resources && lost_since(h) >= 0; r++)
		if ((!name || !strcmp(name, h->resources[r].name)) && role_is_lost(h, r))
			return true;
	return false;
}

const struct evidence need_roles = {
	.name = "a role probe",
	.holds = has_roles,
	.why = "no role was probed",
	.optional = true,
	.is_lost = roles_are_lost,
	.possible = lists_roles,
	.impossible = "nothing measures it: there are no roles in observe:",
};

static bool has_role_samples(const struct metric_at *at)
{
	return at->a->split.level >= 0;
}

const struct evidence need_role_samples = {
	.name = "a valid role sample",
	.holds = has_role_samples,
	.why = "no role probe returned a valid result",
};

/* Returns the first resource that needs a leader and never had one, or the number of resources. */
static size_t unclaimed_resource(const struct analysis *a)
{
	size_t r = 0;

	while (r < a->h->n_resources && (!a->claims[r].leads || a->claims[r].n))
		r++;
	return r;
}

static bool has_leaders(const struct metric_at *at)
{
	return unclaimed_resource(at->a) == at->a->h->n_resources;
}

static void describe_unclaimed(const struct metric_at *at, struct text *t)
{
	text__add(
		t,
		"no node ever claimed %s: either none was elected, or the role probe does not recognize a leader",
		at->a->h->resources[unclaimed_resource(at->a)].name);
}

const struct evidence need_leaders = {
	.name = "a leader at some time",
	.holds = has_leaders,
	.explain = describe_unclaimed,
};

static bool has_candidates(const struct metric_at *at)
{
	for (size_t i = 0; i < at->a->h->n_resources; i++)
		if (at->a->claims[i].leads && at->a->h->resources[i].nodes.n > 1)
			return true;
	return false;
}

const struct evidence need_candidates = {
	.name = "several nodes that can lead",
	.holds = has_candidates,
	.optional = true,
};

static void add_error_response(const struct history *h, size_t resource,
			       const struct sampling_gap *gap, struct text *t)
{
	for (size_t i = 0; i < h->n_roles; i++) {
		const struct history_role *s = &h->roles[i];

		if (s->resource == (int)resource && s->node == gap->node &&
		    (s->cause == CAUSE_ERROR_RESPONSE || s->cause == CAUSE_WRONG_RESPONSE) &&
		    s->error && s->recv_ns >= gap->w.start_ns && s->send_ns <= gap->w.end_ns)
			return text__add(t, " (%.200s)", s->error);
	}
}

void evidence__describe_gap(const struct analysis *a, struct text *t)
{
	const struct sampling_gap *longest = NULL;
	size_t resource = 0;

	for (size_t r = 0; r < a->h->n_resources; r++) {
		const struct sampling_gap *u = claims__longest_gap(&a->claims[r]);

		if (!u || (longest && window__length(u->w) <= window__length(longest->w)))
			continue;
		longest = u;
		resource = r;
	}
	if (!longest)
		return;
	text__add(t, "%s on %s was not sampled for %.1f s from %s", a->h->resources[resource].name,
		  history__node(a->h, longest->node), (double)window__length(longest->w) / NS_PER_S,
		  as_time(longest->w.start_ns).v);
	add_error_response(a->h, resource, longest, t);
}

static bool has_no_gaps(const struct metric_at *at)
{
	return at->a->worst.level <= at->a->split.level;
}

static void describe_gap(const struct metric_at *at, struct text *t)
{
	evidence__describe_gap(at->a, t);
}

const struct evidence need_no_gaps = {
	.name = "no sampling gap that may hide a higher level",
	.holds = has_no_gaps,
	.explain = describe_gap,
};

/* An old leader needs some time to step down after it learns of the new one. */
#define FAILOVER_NS NS_PER_S

/* Returns whether the clients of workload @w send their requests to @node. */
static bool targets(const struct history *h, size_t w, int node)
{
	const struct history_workload *x = &h->workloads[w];
	bool at = false;

	if (x->target >= 0)
		return x->target == node;
	for (size_t i = 0; i < x->nodes.n; i++)
		at |= x->nodes.v[i] == node;
	return at;
}

static bool may_write(const struct history_workload *w)
{
	return w->writes || w->opaque || w->command.exists ||
	       strcmp(w->check ?: "none", "none") != 0 ||
	       (system__find(w->system) && strcmp(w->system, "http") != 0);
}

/* Returns a node of an overlapping claim on @resource that no client wrote to, or -1. */
static int unwritten_claimant(const struct analysis *a, size_t resource)
{
	const struct split_resource *s = &a->split.v[resource];

	/* With epochs, the claim in the older epoch is harmless, unless it was used. */
	if (s->level != 1 || (s->same_epoch >= 0 && !s->older_acked) || s->must_ns < FAILOVER_NS)
		return -1;
	for (size_t i = 0; i < s->n_nodes; i++) {
		bool used = false;

		for (size_t w = 0; w < a->h->n_workloads; w++)
			used |= may_write(&a->h->workloads[w]) &&
				resource__serves(a->h, w, resource) &&
				targets(a->h, w, s->nodes[i]);
		if (!used)
			return s->nodes[i];
	}
	return -1;
}

/* Returns the first resource with such a node or unchecked writes, or the number of resources. */
static size_t unwritten_resource(const struct analysis *a)
{
	size_t r = 0;

	while (r < a->h->n_resources && unwritten_claimant(a, r) < 0 && !a->split.v[r].doubt)
		r++;
	return r;
}

static bool has_written_claimants(const struct metric_at *at)
{
	return unwritten_resource(at->a) == at->a->h->n_resources;
}

static void describe_claimant(const struct metric_at *at, struct text *t)
{
	const struct history *h = at->a->h;
	size_t r = unwritten_resource(at->a);

	if (at->a->split.v[r].doubt == DOUBT_FORWARDED)
		return text__add(
			t,
			"an old leader of %s acknowledged writes while it could reach its successor, and may have forwarded them, as followers do; partition it from all other nodes, without `match`, to find out",
			h->resources[r].name);
	if (at->a->split.v[r].doubt == DOUBT_LATE_WRITE)
		return text__add(
			t,
			"an old leader of %s acknowledged a write that reached it after its successor had acknowledged one, so both may have carried out writes; partition the old leader for longer to find out, or set `allow: [split_brain.level]` if writes need no leader",
			h->resources[r].name);
	if (at->a->split.v[r].doubt == DOUBT_SLOW_WRITES)
		return text__add(
			t,
			"two leaders of %s acknowledged writes that were sent while both claimed it, but some ended only afterwards; partition the old leader for longer to find out",
			h->resources[r].name);
	if (at->a->split.v[r].doubt == DOUBT_REQUESTS)
		return text__add(
			t,
			"two leaders of %s both accepted requests that may be writes; use a workload with a `check` to find out, or set `allow: [split_brain.level]` if they only read, or need no leader",
			h->resources[r].name);
	text__add(
		t,
		"several nodes claimed %s at once, and no client wrote to %s directly: it is not known whether that node accepted writes, or would have",
		h->resources[r].name, history__node(h, unwritten_claimant(at->a, r)));
}

const struct evidence need_written_claimants = {
	.name = "a client at each of several leaders",
	.holds = has_written_claimants,
	.explain = describe_claimant,
};

static bool lists_vrrp(const struct expect_names *x)
{
	return !x->no_vrrp;
}

const struct evidence need_vrrp = {
	.name = "a role with the system vrrp",
	.optional = true,
	.possible = lists_vrrp,
	.impossible = "nothing measures it: no role in observe: has `system: vrrp`",
};

/* ---- herds ---- */

static bool is_herd_workload(const struct metric_at *at)
{
	const struct herd_metric *m = at->element;

	return !strcmp(m->metric, "attempts");
}

const struct evidence need_herd_workload = {
	.name = "the attempts of a workload",
	.holds = is_herd_workload,
	.why = "it is measured only for the attempts of a workload",
	.optional = true,
};

static bool is_herd_load(const struct metric_at *at)
{
	const struct herd_metric *m = at->element;

	return m->reach || (m->service && m->connects);
}

const struct evidence need_herd_load = {
	.name = "the attempts of a workload, or the connections to a service",
	.holds = is_herd_load,
	.why = "it is measured only for the attempts of a workload and the connections to a service",
	.optional = true,
};
