#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# `chaos explore --listen` serves the list of its trials, their reports, and the metrics of those that are running.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in redis-server promtool curl; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d) pid=''
trap 'kill_own TERM $pid; wait; rm -rf "$tmp"' EXIT
cat >"$tmp/x.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: store}
spec:
  duration: 6s
  lab:
    nodes:
      db: {run: "redis-server --bind 0.0.0.0 --protected-mode no --dir ${dir} --save ''", ready: {tcp: 6379, within: 30s}}
      replica: {run: "redis-server --dir ${dir} --replicaof ${db.ip} 6379"}
      app: {}
  observe:
    workloads: [{name: set, system: redis, check: set, endpoints: [app], target: db, clients: 2, rate: 20/s, timeout: 1s}]
  allow: [availability, requests, recovery]
YAML

get() { curl -s --noproxy '*' --max-time 30 "$url$1" "${@:2}"; }
serves() { get "$1" >"$tmp/body" && grep -q "$2" "$tmp/body"; }

# start OPTION...
start()
{
	rm -rf "$tmp/out"
	"$CHAOS" explore "$tmp/x.yaml" --out "$tmp/out" --jobs 2 --seed 1 --listen 0 "$@" >"$tmp/output" 2>&1 </dev/null &
	pid=$!
	wait_until 60 grep -q 'the report is at' "$tmp/output"
	url=$(grep -om1 'http://.*' "$tmp/output")
}

stop()
{
	kill -TERM "$pid"
	wait "$pid"
	is "a signal ends it" 130 $?
	pid=''
	is "and its server" 000 "$(get healthz -w '%{http_code}')"
	is "no status file is left" "" "$(find "$tmp/out" -name '*.live')"
}

"$CHAOS" explore "$tmp/x.yaml" --out "$tmp/out" --listen nowhere 2>"$tmp/output"
is "an invalid address is a usage error" 2 $?

start --faults partition
check "the control run is listed" wait_until 60 serves "" '<a href=1/>0</a><td class=running>running<td>without faults'
check "its report grows" wait_until 60 serves 1/ '"live":{'
check "it passes" wait_until 120 serves "" '<a href=1/>0</a><td class=pass>'
check "its report is then the final one" cmp <(get 1/) "$tmp/out/trials/0/report.html"
check "the fault of a trial is active" wait_until 120 serves metrics '^chaos_fault_active{.*run="store/[1-9].*} 1$'
check "its requests are counted" grep -q '^chaos_requests_total{run="store/[1-9].*} [1-9]' "$tmp/body"
is "a trial that has ended has no series" 0 "$(grep -c 'run="store/0"' "$tmp/body")"
check "promtool accepts the metrics" promtool check metrics <"$tmp/body"
for path in 0/ 999/ -1/ 1/events.jsonl 1/../../trials.jsonl; do
	is "there is no /$path" 404 "$(get $path --path-as-is -o /dev/null -w '%{http_code}')"
done
is "a foreign Host is refused" 403 "$(get 1/ -H 'Host: attacker.example' -o /dev/null -w '%{http_code}')"
stop

start --links
check "--links: the fault of a link is active" wait_until 120 serves metrics '^chaos_fault_active{.*run="store/.*replica-db.*} 1$'
stop
[ "$tap_bad" = 0 ] || diag "$(cat "$tmp/output")"
finish
