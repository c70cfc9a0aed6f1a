#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Steps whose timing depends on a check. The next step starts when the check passes, and the run ends with the last
# step. Nothing starts after a must_pass check has failed.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/steps-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# experiment NAME MORE [KEYS]: runs an experiment whose check `ready` passes once a file exists. MORE is added to its
# probe, and KEYS to its step.
experiment()
{
	cat >"$tmp/$1.yaml" <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: $1}
	spec:
	  duration: 60s
	  lab: {nodes: {a: {}, b: {}}}
	  steps:
	    - {name: all, run: serial}
	    - {name: ready, in: all, run: check, must_pass: true${3-}}
	    - {name: both, in: all, run: parallel}
	    - {name: cut, in: both, run: wait, for: 2s}
	    - {name: slow, in: both, run: wait, for: 1s}
	    - {name: last, in: all, run: wait, for: 1s}
	  faults:
	    - {name: cut, after: {step: cut}, for: 9s, partition: {halves: [a, b]}}
	    - {name: slow, after: {step: slow}, from: a, to: b, ecn: {probability: 50%}}
	    - {name: last, after: {step: last, wait: 500ms}, partition: {halves: [a, b]}}
	  observe: {probes: [{name: ready, step: ready, command: "test -e $tmp/$1.ready", every: 100ms, timeout: 30s, $2}]}
	  guard: [{when: "probes[ready].verdict == fail"}]
	  expect: ["probes[ready].verdict == pass"]
	END
	"$CHAOS" run "$tmp/$1.yaml" --out "$tmp/$1" >"$tmp/$1.out" 2>&1
}
# tenths NAME JQ: evaluates JQ on the record, and prints the result in tenths of a second.
tenths()
{
	jq -s "$2 | . / 1e8 | floor" "$tmp/$1/events.jsonl"
}
event()
{
	echo "(map(select(.type == \"fault\" and .fault == \"$1\" and .event == \"$2\"))[0].t_ns)"
}

(wait_until 60 grep -q "step ready" "$tmp/passes.out" && touch "$tmp/passes.ready") &
experiment passes "successes: 3, failures: 1000"
# The nodes send nothing, so the faults hit nothing and the verdict is unknown.
is "a run whose check has passed goes on to its end" "1 complete" "$? $(jq -sr last.status "$tmp/passes/events.jsonl")" || diag "$(cat "$tmp/passes.out")"
passed='(map(select(.type == "probe" and .good))[2].t_ns)'
delay=$(tenths passes "$(event cut armed) - $passed")
check "the next steps start then" test "$delay" -ge 0 -a "$delay" -lt 150
# These faults reach the kernel some time after their step has started, and are recorded from then on. Their ends are exact.
check "both are active at the same time" test "$(tenths passes "$(event slow cleared) - $(event cut armed)")" -ge 0
is "each ends with its step" 10 "$(tenths passes "$(event cut cleared) - $(event slow cleared)")"
is "the step after both waits for the longer one" 5 "$(tenths passes "$(event last armed) - $(event cut cleared)")"
is "the run ends with the last step" 10 "$(tenths passes "$(event last cleared) - $(event cut cleared)")"

experiment fails "successes: 1, failures: 3" ", for: 40s"
is "a run whose check has failed" 3 $?
is "has ended because of it" "aborted true" "$(jq -sr '"\(last.status) \(last.reason | test("ready"))"' "$tmp/fails/events.jsonl")"
is "no fault has started" null "$(jq -s "$(event cut armed)" "$tmp/fails/events.jsonl")"

# More faults wait for a check than one pair of endpoints has slots for, but only one is active at a time.
cat >"$tmp/many.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 90s
  lab: {nodes: {a: {run: "ping -q -i 0.02 \${b.ip}"}, b: {}}}
  steps: [{name: all, run: serial}, {name: ready, in: all, run: check}, $(printf '{name: s%d, in: all, run: wait, for: 200ms}, ' {1..17})
    {name: s18, in: all, run: wait, for: 6s}]
  faults: [$(for i in {1..18}; do echo -n "{name: f$i, after: {step: s$i}, from: a, to: b, loss: 100%}, "; done)]
  observe: {probes: [{name: ready, step: ready, command: "true", successes: 1, timeout: 30s}]}
END
"$CHAOS" run "$tmp/many.yaml" --out "$tmp/many" >"$tmp/many.out" 2>&1
check "the last of 18 serial faults takes effect" jq -e '.faults[17].hits.dropped > 0' "$tmp/many/summary.json" || diag "$(cat "$tmp/many.out")"
finish
