# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# stalls.sh: for tests of verdicts and findings on a host that may stall.

# verdict_without_stalls DIR: prints the verdict of this run, and pass if it is unknown only because of a stall: chaos was late
# with a fault, which may then have hit nothing, a role was sampled late, or the clients could not send. A defect gives the same
# reasons, so the record must show the stall. tests/run counts the test as flaky then.
verdict_without_stalls()
{
	local verdict

	verdict=$(jq -rn --slurpfile summary "$1/summary.json" '
		def is_late: .cause == "stalled" or .cause == "not_sent" or .attempt == null and (.invoke_ns // .t_ns) - .intended_ns > 25e7;
		# The times in which a role probe waited: for a CPU, or for a response that was then valid or timed out.
		def wait: if .type == "probe_gap" then {resource, node, from: .from_ns, to: .to_ns}
			elif .type == "role" and (.role != "error" or .cause == "timeout") and .recv_ns - .send_ns > 5e7
			then {resource, node, from: .send_ns, to: .recv_ns} else empty end;
		# Waits must fill half of a sampling gap. A gap that errors or a dead probe caused contains no waits.
		def is_explained_by($waits): capture("(?<resource>\\S+) on (?<node>\\S+) was not sampled for (?<s>[0-9.]+) s from \\+?(?<at>[0-9.]+) s") as $gap |
			(($gap.at | tonumber) * 1e9) as $from | (($gap.s | tonumber) * 1e9) as $ns |
			[$waits[] | select(.resource == $gap.resource and .node == $gap.node) |
				([.to, $from + $ns] | min) - ([.from, $from] | max) | select(. > 0)] | add >= $ns / 2;
		$summary[0] | if .verdict != "unknown" then .verdict else
			[inputs | wait, (select(.type == "op" and is_late) | {late: true})] as $waits |
			(.verdict_reasons | any(test("was stalled"))) as $late |
			if .verdict_reasons | all(test("was stalled") or ([is_explained_by($waits)] | any) or
				$late and test("was never armed|hit no packet") or
				($late or ($waits | any(.late))) and test("only a bound is known for `(requests|recovery|availability)"))
			then "pass" else "unknown" end
		end' "$1/events.jsonl")
	[ "$verdict" != pass ] ||
		jq -r 'select(.verdict == "unknown") | "# flaky: the verdict was unknown: \(.verdict_reasons[0])"' "$1/summary.json" >&2
	echo "$verdict"
}

# was_stalled DIR: succeeds if the record of this run shows that a role probe was late, or a client by more than 0.25 s.
was_stalled()
{
	jq -ne 'any(inputs; .type == "probe_gap" or .type == "op" and (.invoke_ns // .t_ns) - .intended_ns > 25e7 and .attempt == null)' \
		"$1/events.jsonl" >/dev/null
}
