// SPDX-License-Identifier: GPL-2.0-only
/*
 * rules.c: the rules that lead to a verdict, for `chaos help verdict`. Each rule is one sentence,
 * with the test that proves it. tests/unit/judge/verdict/test_rules.sh fails if that test does not
 * exist.
 */
#include "judge/verdict/verdict.h"
#include "lib/cleanup.h"

#include <stdio.h>
#include <string.h>

static const struct {
	const char *rule; /* NULL: a heading */
	const char *test; /* or the heading */
} rules[] = {
	{NULL, "The verdict"},
	{"A run fails if an expectation or a default does not hold.",
	 "harm_fails_a_run_that_expects_nothing"},
	{"It is unknown if nothing failed, and an expectation could not be decided.",
	 "vacuous_passes_are_unknown"},
	{"A default that could not be decided makes a run unknown only if the file has no expectation.",
	 "vacuous_passes_are_unknown"},
	{"An expectation on the same quantity takes the place of its default.",
	 "an_expectation_replaces_its_default"},
	{"What `allow:` lists may fail to hold.", "what_is_allowed_does_not"},
	{"A run that watched nothing passes, and says that nothing was judged.",
	 "nothing_was_watched"},

	{NULL, "Defaults"},
	{"No acknowledged write of a set is lost, and no value is there that nobody wrote.",
	 "harm_fails_a_run_that_expects_nothing"},
	{"No check is violated.", "a_violated_check"},
	{"Two nodes that lead at once do not both accept writes (below L3).",
	 "harm_fails_a_run_that_expects_nothing"},
	{"A term has one leader, however far apart two claims of it are.",
	 "one_term_has_one_leader"},
	{"While no fault is in force, no workload goes without an answer for more than 10 s.",
	 "an_outage_without_a_fault"},
	{"Clients that send nothing because this machine is too slow for them say nothing of a server.",
	 "clients_that_are_late"},
	{"While no fault is in force, a workload is not again and again without an answer, for more than 10 % of the time in all.",
	 "a_server_that_keeps_crashing"},
	{"In the last 5 s, every workload gets at least half of its usual answers, unless a fault was in force.",
	 "an_outage_until_the_end"},
	{"While no fault is in force, a resource that had a leader is not without one for more than 10 s.",
	 "nobody_leads_without_a_fault"},
	{"While no fault is in force, the median answer of a workload does not take ten times as long as usual, and 100 ms longer, for more than 10 s.",
	 "answers_that_become_slow"},
	{"Requests fail at most 1 % more often than before the first fault; those without an answer during a fault don't count.",
	 "requests_against_their_baseline"},
	{"No server of the lab ends by itself with a signal or another status than 0.",
	 "a_server_that_ends"},

	{NULL, "What makes a result unknown"},
	{"The run did not complete, or events were lost.", "vacuous_passes_are_unknown"},
	{"A fault was never armed, or hit no packet; the likely reason is told.",
	 "why_a_fault_hit_nothing"},
	{"No write, read or request succeeded.", "vacuous_passes_are_unknown"},
	{"Several nodes claimed to lead for more than 1 s, without epochs, and no client wrote to one of them.",
	 "two_leaders_without_a_client"},
	{"There was no final read.", "vacuous_passes_are_unknown"},
	{"A node that may have led was not sampled for more than 1 s, or 10 samples; the findings report shorter gaps.",
	 "a_short_gap_is_a_bound"},
	{"A server that answered nobody, for example because it was frozen or dead, is not counted as a leader.",
	 "a_frozen_server_claims_nothing"},
	{"Before the first fault, a node that follows in the same epoch before and after a gap did not lead in it.",
	 "a_follower_of_one_epoch_did_not_lead"},
	{"A checker reached its bound; it tells until when all answers can be explained.",
	 "test_bounds"},
	{"`chaos check` refuses an expectation that nothing in the file can decide.",
	 "what_nothing_can_decide"},

	{NULL, "Who leads"},
	{"A sample holds at an instant between its question and its answer; a claim is certain from the answer of its first sample to the question of its last.",
	 "must_and_may"},
	{"One sample proves a claim at that instant.", "one_sample_is_proof"},
	{"Two nodes that certainly claim at once are a split brain of L1; stale reads make it L2, writes on both sides L3, lost writes L4, more than a second after the heal L5.",
	 "every_level"},

	{NULL, "What clients were told"},
	{"Run time begins when every server that is asked has answered once, or after 5 s; the findings name who was silent.",
	 "silent_before_the_start"},
	{"Each attempt that may have taken effect is an operation of its own to the checks.",
	 "each_attempt_may_take_effect"},
	{"A lease begins with the attempt that got the lock.", "a_refused_attempt_starts_no_lease"},
	{"Final reads are operations after all others, also of values that nobody wrote.",
	 "final_reads_and_refusals"},
	{"A refused compare-and-set shows that the register had another value.",
	 "final_reads_and_refusals"},
	{"A queue gives each value once, in any order; `ordered: true` asks for the order.",
	 "order_is_asked_for"},
};

void verdict__print_rules(FILE *f)
{
	fputs("How a run is judged. After each rule comes the test that proves it.\n", f);
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
		const char *s = rules[i].rule;
		int col = 2;

		if (!s) {
			fprintf(f, "\n%s\n", rules[i].test);
			continue;
		}
		fputs("  ", f);
		while (*s) {
			int n = (int)strcspn(s, " ");

			if (col + n > 98) {
				fputs("\n  ", f);
				col = 2;
			}
			fprintf(f, "%s%.*s", col > 2 ? " " : "", n, s);
			col += n + 1;
			s += n + (s[n] == ' ');
		}
		fprintf(f, "%s[%s]\n", col + strlen(rules[i].test) > 96 ? "\n    " : " ",
			rules[i].test);
	}
}
