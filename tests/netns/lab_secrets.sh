#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# The files of a lab's servers keep no secret, even if chaos is killed.
. "$(dirname "$0")/../lib/tap.sh"
need_root

tmp=$(mktemp -d)
run=
trap '[ -z "$run" ] || kill -KILL "$run"; rm -rf "$tmp"' EXIT
export PASSWORD='hunter"2/x'

cat >"$tmp/server" <<'END'
printf %s "$PASSWORD" >data
printf '%s\n' "$PASSWORD" 'hunter\"2\/x' "$(printf %s "admin:$PASSWORD" | base64)" ready
exec sleep 1000
END
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 150s
  lab: {nodes: {a: {run: "sh $tmp/server"}}}
  observe: {probes: [{name: web, http: {url: "http://a:1/", token: {env: PASSWORD}}, every: 10s, failures: 100}]}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 </dev/null &
run=$!
check "the server has logged the secret" wait_until 60 grep -qs ready "$tmp/run/nodes/a/sh.log" || diag "$(cat "$tmp/out")"
# That process sets its own name, and may get a CPU later than the server.
check "a process waits to clean up" wait_until 60 pgrep -P "$run" -x chaos-redact
redactor=$(pgrep -P "$run" -x chaos-redact)
{ kill -KILL "$run" && wait "$run"; } 2>/dev/null
forget_runs "\"$tmp/"
run=
has_exited() { ! grep -qs '^State:.[^Z]' "/proc/$redactor/status"; }
check "the process that cleans up exits" wait_until 60 has_exited
is "the log stays, without the secret" '********** ************ YWRtaW46*************A== ready' \
	"$(paste -sd ' ' "$tmp/run/nodes/a/sh.log")"
is "the data is removed" sh.log "$(ls "$tmp/run/nodes/a")"

sed -i 's/^  duration: 150s/  duration: 3s\n  faults: [{at: 0s, to: a, kill: true}]/
	s|server"|&, ready: {command: grep -q ready sh.log, within: 60s}|' "$tmp/e.yaml"
"$CHAOS" run --out "$tmp/killed" "$tmp/e.yaml" >"$tmp/out" 2>&1 </dev/null
like "the last lines of a server that has exited are recorded without it" '^\*{10} ' \
	"$(jq -r 'select(.type == "server_exit").last' "$tmp/killed/events.jsonl" | paste -sd ' ')" || diag "$(cat "$tmp/out")"
finish
