// SPDX-License-Identifier: GPL-2.0-only
/*
 * rules.c: the rules that lead to a verdict, for `chaos help verdict`. The comment before each rule
 * names the unit test that proves it; tests/unit/judge/verdict/test_rules.sh fails if a rule has
 * none, or if that test does not exist.
 */
#include "judge/verdict/verdict.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/metrics.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <stdio.h>
#include <string.h>

/* The formatter cannot lay out so long a table. */
/* clang-format off */
static const struct {
	const char *heading, *rule; /* one of them is NULL */
	bool lists_defaults;
} rules[] = {
	{.heading = "The verdict"},
	/* test: defaults_fail_a_run_without_expectations */
	{.rule = "A run fails if an expectation or a default is not met."},
	/* test: vacuous_passes_are_unknown */
	{.rule = "It is unknown if nothing failed, but an expectation or a default lacks its evidence."},
	/* test: a_default_needs_its_evidence */
	{.rule = "A default that does not apply to the experiment is omitted. One that applies is judged with or without `expect`."},
	/* test: only_the_same_value_replaces_a_default */
	{.rule = "A default is replaced only by an expectation on the same metric and the same element, without a phase."},
	/* test: allowed_defaults_do_not_fail */
	{.rule = "A default that `allow:` names, by its metric or by a group such as `split_brain`, does not count. If it is not met, it is reported as allowed."},
	/* test: a_bound_decides_one_side */
	{.rule = "If only a lower or an upper bound is known, an expectation is decided if all possible values meet it, or none does. `never` is longer than any time."},
	/* test: nothing_was_observed */
	{.rule = "A run that observed nothing passes, and reports that nothing was judged."},
	{.heading = "Defaults", .lists_defaults = true},
	/* test: defaults_fail_a_run_without_expectations */
	{.rule = "No acknowledged write to a set is lost or duplicated, no value that was read is missing at the end, and the replicas are equal at the end. The set contains no value that was never written, or whose write definitely failed."},
	/* test: a_violated_check */
	{.rule = "No check finds a violation."},
	/* test: lost_messages_are_counted */
	{.rule = "A queue loses no acknowledged message. If pops without a response may have removed all that are missing, the run is unknown."},
	/* test: a_skipped_message_fails_the_run */
	{.rule = "The consumers of a log skip no message, receive none that was never sent, and receive each partition in order if they are `ordered`. If they have not caught up at the end, the run is unknown."},
	/* test: duplicates_after_a_rebalance_are_reported */
	{.rule = "Duplicates and rebalances are only reported, because delivery is at least once."},
	/* test: a_stall_is_no_service */
	{.rule = "While no fault is active, consumers do not stall for more than 10 s. An empty poll does not end a stall. There is no stall while no message is waiting."},
	/* test: the_start_up_is_no_stall */
	{.rule = "The wait for the consumers' first message does not count as a stall for up to 30 s, or until a fault begins."},
	/* test: a_wrong_response_fails_the_run */
	{.rule = "No response with a success status has a wrong body, not even during a fault. Output of a custom system that matches no pattern may be an error message, so it only gives an upper bound of `requests.wrong`, except over HTTP with `check: none`."},
	/* test: defaults_fail_a_run_without_expectations */
	{.rule = "Two simultaneous leaders do not both accept writes (the level is below L3)."},
	/* test: one_term_has_one_leader */
	{.rule = "A term has at most one leader, no matter how far apart in time two claims are."},
	/* test: a_failed_probe_fails_the_run */
	{.rule = "Every probe passes. It needs a result during each fault of 1.5 s or more that begins while it runs."},
	/* test: no_response_proves_no_violation */
	{.rule = "A probe that fails for lack of a response, during a fault or from the start, makes the run unknown instead. So does one that stays below `failures` only because a request that hung delayed the next ones."},
	/* test: no_response_proves_no_violation */
	{.rule = "During a fault, a status 5xx, 408 or 429 counts as no response. So does a command that exits with a status above 1, as curl does, or with any but 0 if it has `ok` or `expect`."},
	/* test: an_outage_without_a_fault */
	{.rule = "While no fault is active, no workload has an outage of more than 10 s."},
	/* test: the_next_fault_cuts_an_outage_short */
	{.rule = "If a fault begins after 5 to 10 s of an outage, its length is only a lower bound, so the run is unknown."},
	/* test: clients_that_are_late */
	{.rule = "Time in which clients send nothing because this host is overloaded is not an outage."},
	/* test: a_server_that_keeps_crashing */
	{.rule = "While no fault is active, a workload spends at most 10 % of the time in repeated outages."},
	/* test: an_outage_until_the_end */
	{.rule = "From 5 s to 1 s before the end, every workload reaches at least half of its baseline success rate. Faults and the 5 to 10 s after them do not count."},
	/* test: nobody_leads_without_a_fault */
	{.rule = "While no fault is active, a resource that had a leader is not without one for more than 10 s."},
	/* test: responses_that_become_slow */
	{.rule = "While no fault is active, the median service time of a workload is not both ten times and 100 ms above its baseline for more than 10 s."},
	/* test: requests_against_their_baseline */
	{.rule = "The error rate is at most 1 %, also before the first fault. Errors and timeouts during a fault and in the 5 to 10 s after it do not count."},
	/* test: short_faults_do_not_explain_all_failures */
	{.rule = "If requests fail until the next fault begins, in intervals that add up to more than 10 s, the run is unknown."},
	/* test: only_a_replica_may_refuse */
	{.rule = "A write that a read-only replica refuses is not an error while another node accepts writes, unless the replica is the `target` of a workload that it has served as a primary. A custom system names that refusal by `not_leader`, for any operation and check: it is an error only if no other node of the same workload was serving such requests, or if the nodes had served them side by side, or with a `target`. The rest of this rule applies without that pattern. Then a node that refuses all writes counts as a replica unless it claims leadership, accepted writes alongside another node in the baseline, or has no role probe and either refuses reads too or gives an error that `fail` does not match. With a role probe, such an error is no refusal either if `fail` matches those of another node, or several nodes accept writes. With `check: none`, only an error that `fail` matches, at a node that a role probe shows not to lead, is a refusal, and never that of a GET."},
	/* test: a_server_that_exits */
	{.rule = "No server exits unexpectedly, by a signal or with a non-zero status."},
	{.heading = "What makes a result unknown"},
	/* test: vacuous_passes_are_unknown */
	{.rule = "The run did not complete, or events were lost."},
	/* test: why_a_fault_hit_nothing */
	{.rule = "A fault was never armed, or affected no packet, which can happen with a low loss rate. The likely reason is reported. A rate whose `burst` covered all traffic only gets a warning, and so does a fault of which only one type or some occurrences affected no packet."},
	/* test: an_impaired_fault_never_passes */
	{.rule = "A fault was not in effect for all of its window, or missed packets."},
	/* test: a_weak_fault_explains_missing_damage */
	{.rule = "After such a fault, a violation that was found still fails the run. An expectation that requires a violation, or is about the fault itself, is unknown. So is one on errors, outages or latency, if several machines disagreed about a fault."},
	/* test: each_workload_needs_a_success */
	{.rule = "No write, no read or no request of some workload succeeded, or a check had no operations."},
	/* test: a_workload_that_ends_while_failing */
	{.rule = "A workload ended while its requests were failing, and no other one shows that the service recovered. Or only workloads without final reads, such as HTTP, observe the run, and all ended before the last heal."},
	/* test: a_limit_needs_requests_during_a_fault */
	{.rule = "An expectation limits the errors, the latency or the gaps of the whole run, but no request was sent during some fault of a second or more."},
	/* test: staleness_needs_writes_during_a_fault */
	{.rule = "An expectation is on staleness or convergence, but no write was sent during such a fault on packets."},
	/* test: rows_that_stay_locked */
	{.rule = "After the last heal, clearly more requests than in the baseline were still shed or got a conflict. A lock has two leases for that."},
	/* test: an_election_that_the_end_cuts_short */
	{.rule = "A failover was under way at the end of the run, and had not yet taken as long as an expectation allows."},
	/* test: a_slow_closed_loop_recovers */
	{.rule = "A closed loop was slower after the last heal, but had too few responses for that to be significant."},
	/* test: a_command_that_misses_the_faults */
	{.rule = "The command of a workload missed all faults, although `at` and `for` allowed it to overlap one. Or its results stopped during a fault, without a failure. Other requests that a command never reports cannot be counted."},
	/* test: results_that_cannot_be_parsed */
	{.rule = "Results of a command could not be parsed. Or its JUnit XML has failed tests although it exited with status 0, and no expectation limits the failed requests."},
	/* test: a_command_whose_requests_hang */
	{.rule = "After the heal, the successes per second of a command stayed below 75 % of those before the faults."},
	/* test: an_invariant_that_alternates */
	{.rule = "An invariant was true at the end, but had turned false in the 3 s before."},
	/* test: two_leaders_without_a_client */
	{.rule = "Several nodes claimed leadership for more than 1 s, no client wrote to one of them directly, and there are no epochs or the older one acknowledged a write. No upper limit on the level can pass then."},
	/* test: vacuous_passes_are_unknown */
	{.rule = "There was no final read."},
	/* test: a_short_gap_is_a_bound */
	{.rule = "A node that may have been the leader has a sampling gap of more than 1 s, or 10 samples, that may hide a higher level. Shorter gaps are reported in the findings."},
	/* test: a_frozen_server_claims_nothing */
	{.rule = "An unresponsive server, for example one that is paused or dead, is not counted as a leader. But if it is probed at an address, during a fault between another endpoint and everyone else, that is a sampling gap."},
	/* test: a_follower_of_one_epoch_did_not_lead */
	{.rule = "Before the first fault, a node that is a follower in the same epoch before and after a gap was not the leader in it."},
	/* test: test_bounds */
	{.rule = "A checker reached its search limit. It reports up to when the history is valid."},
	/* test: undecidable_expectations */
	{.rule = "`chaos check` rejects an expectation that nothing in the experiment measures."},
	{.heading = "Leadership"},
	/* test: must_and_may */
	{.rule = "A sample shows the role at some time between its request and its response. A claim is certain from the response of its first sample to the request of its last."},
	/* test: one_sample_is_proof */
	{.rule = "A single sample proves a claim at that point in time."},
	/* test: every_level */
	{.rule = "Two nodes that certainly claim at the same time are a split brain of level L1. Stale reads from the old leader or its side make it L2, as do those of the new one that miss a write of that time, and writes on both sides L3. L3 is L4 if writes from that time were lost or the replicas diverged, and L5 if both sides still accept writes more than a second after the heal."},
	{.heading = "Client histories"},
	/* test: silent_before_the_start */
	{.rule = "Run time starts when every server that is probed or used has responded once, or after 5 s. The findings name those that did not. A workload with `check: lock`, or with `check: none` on another system than http, has no read for that, so its servers get that time after the start. The servers of a command are not awaited."},
	/* test: each_attempt_may_take_effect */
	{.rule = "Each attempt that may have taken effect is checked as a separate operation. After an unknown outcome, `retry` repeats only HTTP requests, reads, and additions to a set."},
	/* test: a_refused_attempt_starts_no_lease */
	{.rule = "A lease starts with the attempt that acquired the lock."},
	/* test: final_reads_and_refusals */
	{.rule = "Final reads are checked as operations after all others, including values that were never written."},
	/* test: final_reads_and_refusals */
	{.rule = "A refused compare-and-set shows that the register had a different value."},
	/* test: fifo_order_is_optional */
	{.rule = "A queue delivers each value once, in any order, and is not empty while it has one. `ordered: true` also requires FIFO order."},
};
/* clang-format on */

static void print_wrapped(FILE *f, const char *s)
{
	int col = 3;

	fputs("  -", f);
	while (*s) {
		int n = (int)strcspn(s, " ");

		if (col + n > 97) {
			fputs("\n   ", f);
			col = 3;
		}
		fprintf(f, " %.*s", n, s);
		col += n + 1;
		s += n + (s[n] == ' ');
	}
	fputc('\n', f);
}

static void print_defaults(FILE *f)
{
	for (size_t i = 0; i < metric_table_size; i++) {
		const struct metric *m = &metric_table[i];
		json_auto_t *d = m->by_default ? default__json(m, m->path) : NULL;

		if (d)
			fprintf(f, "    %s\n", json__text(d, "expr", ""));
	}
	fputs("  `chaos help METRIC` defines each of them. In short:\n", f);
}

void verdict__print_rules(FILE *f)
{
	fputs("How a run is judged.\n", f);
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
		if (rules[i].heading)
			fprintf(f, "\n%s\n", rules[i].heading);
		else
			print_wrapped(f, rules[i].rule);
		if (rules[i].lists_defaults)
			print_defaults(f);
	}
}
