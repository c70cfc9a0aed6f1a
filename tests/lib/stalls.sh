# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# stalls.sh: for tests of verdicts and findings on a host that may stall.

# verdict_without_stalls DIR: prints the verdict of this run, and pass if it is unknown only because of a stall: chaos was late
# with a fault, which may then have hit nothing, a role was sampled late, or the clients could not send.
verdict_without_stalls()
{
	jq -r 'if .verdict == "unknown" and (.verdict_reasons | any(test("was stalled")) as $late | all(
			test("was stalled|was not sampled for|only a bound is known for `(requests|recovery|availability)") or
			$late and test("was never armed|hit no packet")))
		then "pass" else .verdict end' "$1/summary.json"
}

# was_stalled DIR: succeeds if the record of this run shows that a role probe was late, or a client by more than 0.25 s.
was_stalled()
{
	jq -ne 'any(inputs; .type == "probe_gap" or .type == "op" and (.invoke_ns // .t_ns) - .intended_ns > 25e7 and .attempt == null)' \
		"$1/events.jsonl" >/dev/null
}
