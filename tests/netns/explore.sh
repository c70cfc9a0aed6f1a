#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# retry: chaos explore discards a trial in which it waited 400 ms for a CPU, and gives up after three such attempts
#
# `chaos explore` finds that a server without persistence loses acknowledged writes, and resumes an interrupted search.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in redis-server jq; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d) run=''
trap '[ -z "$run" ] || kill $run 2>/dev/null; wait; rm -rf "$tmp"' EXIT
cat >"$tmp/x.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: forgets}
spec:
  duration: 3s
  lab:
    nodes:
      db: {run: "redis-server --bind 0.0.0.0 --protected-mode no --dir ${dir} --save ''", ready: {tcp: 6379, within: 30s}}
      app: {}
  # The clients.
  observe:
    workloads: [{name: set, system: redis, check: set, endpoints: [app], target: db, clients: 2, rate: 50/s, timeout: 300ms}]
  expect: [writes.lost == 0]
  allow: [availability, requests, recovery]
YAML
explore() { "$CHAOS" explore --out "$tmp/out" --jobs 3 --seed 1 --first "$@" "$tmp/x.yaml" >"$tmp/output" 2>&1 </dev/null; }
# Counts the trials, except the control run without faults.
trials() { grep -c '"action"' "$tmp/out/trials.jsonl"; }
# shellcheck disable=SC2317 # wait_until calls it
has_trials() { [ "$(trials)" -ge 2 ]; }

explore --faults partitoin
like "a misspelt fault gets a suggestion" 'did you mean .partition.\?' "$(cat "$tmp/output")"
sed '/^  lab:/,/^  # The clients/c\  allowHost: true\n  endpoints: {app: {netns: /proc/self/ns/net}, db: {netns: /proc/self/ns/net}}' "$tmp/x.yaml" >"$tmp/running.yaml"
"$CHAOS" explore --out "$tmp/running" "$tmp/running.yaml" >"$tmp/output" 2>&1 </dev/null
is "an experiment without lab servers cannot be searched" "2 no servers in" "$? $(grep -o 'no servers in' "$tmp/output")" || diag "$(cat "$tmp/output")"
sed 's/^  # The clients.*/  steps: [{name: rest, run: wait, for: 1s}]/' "$tmp/x.yaml" >"$tmp/steps.yaml"
like "nor one whose steps would end its trials" 'remove .steps.' "$("$CHAOS" explore --out "$tmp/steps" "$tmp/steps.yaml" 2>&1 </dev/null)"
sed 's/expect: .*/expect: ["recovery.time < 5s", "availability.longest_gap in fault < 9s"]/' "$tmp/x.yaml" >"$tmp/recovers.yaml"
echo '  invariants: [{name: up, command: "true", within: 9s}]' >>"$tmp/recovers.yaml"
"$CHAOS" explore --out "$tmp/recovers" --for 1ms "$tmp/recovers.yaml" >"$tmp/output" 2>&1 </dev/null
is "a file without faults may have expectations about those of the search" 3 $? || diag "$(cat "$tmp/output")"
explore --for 1ms
is "a search without a trial is not a success" 3 $? || diag "$(cat "$tmp/output")"

explore --faults pause --trials 1
is "a pause loses nothing" 0 $? || diag "$(cat "$tmp/output")"
like "it says what was tried, and what was not" 'Tried: pause\. +Not tried: other sequences of faults\. One trial of each would take' \
	"$(paste -sd ' ' "$tmp/output")"

rm -r "$tmp/out"
"$CHAOS" explore --out "$tmp/out" --jobs 3 --first --faults kill "$tmp/x.yaml" >"$tmp/output" 2>&1 </dev/null &
run=$!
check "trials run" wait_until 120 has_trials || diag "$(cat "$tmp/output")"
like "a second search in the same directory is refused" "another search is using" "$("$CHAOS" explore --out "$tmp/out" "$tmp/x.yaml" 2>&1 </dev/null)"
kill -INT $run
wait $run
is "it is stopped" 130 $?
run=''
check "the first trial has used the lab of the control run" grep -q 'servers are those of an earlier run' "$tmp/out/trials/1/chaos.log"
check "and has started no server" test -e "$tmp/out/trials/0/nodes/db" -a ! -e "$tmp/out/trials/1/nodes/db"
before=$(trials)
explore --faults kill
is "the search resumes and finds that a crash loses writes" 1 $? || diag "$(cat "$tmp/output")"
like "the earlier trials are kept" "after $before trials" "$(cat "$tmp/output")"
like "the result is the user's file with one fault" 'faults: +- \{name: kill, at: [0-9.]+m?s, for: 100ms, to: db, kill: true\} +# The clients\.' \
	"$(paste -sd ' ' "$tmp/out/minimal.yaml")"
is "the failure was reproduced" true "$(jq -s 'map(select(.trial.faults[0].for_ns == 100000000).seen.verdict) |
	length >= 5 and (map(select(. == "breaks")) | length >= 3)' "$tmp/out/trials.jsonl")"
is "on fresh servers" "[false]" "$(jq -cs 'map(select(.origin == "follow-up").reused) | unique' "$tmp/out/trials.jsonl")"
cited=$(sed -n 's/.*breaks in .*(\(.*\))$/\1/p' "$tmp/output")
is "it has the seed of the trial that is cited" "$(grep -o 'seed: [0-9]*' "$cited/experiment.yaml" || echo none)" \
	"$(grep -o 'seed: [0-9]*' "$tmp/out/minimal.yaml")"
check "there is a page with the map" grep -q '"kinds":' "$tmp/out/explore.html"

"$CHAOS" run --out "$tmp/again" "$tmp/out/minimal.yaml" >"$tmp/output" 2>&1 </dev/null
is "the minimal file reproduces it" 1 $? || diag "$(cat "$tmp/output")"

jq '.servers = ["gone"]' "$tmp"/out/corpus/*.json >"$tmp/gone.json"
# As if the search had given its trials more time.
for entry in "$tmp"/out/corpus/*.json; do
	jq '.duration_ns = 9000000000' "$entry" >"$tmp/entry" && mv "$tmp/entry" "$entry"
done
mv "$tmp/gone.json" "$tmp/out/corpus/"
# Another server comes first now, so the entries must find theirs by name.
sed -i 's/^      db: /      idle: {run: "sleep 600"}\n&/' "$tmp/x.yaml"
explore --faults pause --trials 1
is "the next search tries the corpus first, whatever faults are selected" "1 1" "$? $(jq -r 'select(.seen.verdict == "breaks") | .id' "$tmp/out/trials.jsonl" | head -1)" ||
	diag "$(cat "$tmp/output")"
is "for as long as when it was found" 9 "$(jq '.duration_s | floor' "$tmp"/out/trials/1/summary.json)"
like "it warns of an entry whose server is gone" 'gone.json is not replayed' "$(cat "$tmp/output")"

sed -i 's/expect: .*/expect: ["writes.lost > 5"]/' "$tmp/x.yaml"
explore
is "a violation without any fault is the finding" 1 $? || diag "$(cat "$tmp/output")"
like "with the file that shows it" "Reproduce it: chaos run .*/trials/0/experiment.yaml" "$(cat "$tmp/output")"

# The control run attempts 150 writes, and a trial, which is longer, more.
sed -i 's/expect: .*/expect: ["writes.attempted < 180"]/' "$tmp/x.yaml"
rm -r "$tmp/out"
explore --faults pause --trials 1
like "a violation that needs only time is not blamed on a fault" "It needs no fault.*/trials/[1-9]" "$(paste -sd ' ' "$tmp/output")"
finish
