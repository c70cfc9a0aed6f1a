#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# The length of a trial of `chaos explore` follows the system: it ends early only after its faults have passed, and it is
# extended if the system has not recovered. Servers that were killed are used again once they are back.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in redis-server jq python3; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# explore NAME OPTION...: searches $tmp/NAME.yaml.
explore() { "$CHAOS" explore --out "$tmp/$1" --jobs 1 --seed 1 "${@:2}" "$tmp/$1.yaml" >"$tmp/output" 2>&1 </dev/null; }
# trials NAME FILTER: applies the jq filter to the array of the trials with faults.
trials() { jq -cs "map(select(.trial.faults[0])) | $2" "$tmp/$1/trials.jsonl"; }

cat >"$tmp/steady.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: steady}
spec:
  duration: 10s
  lab:
    nodes:
      n1:
        run: redis-server --bind 0.0.0.0 --protected-mode no --save '' --repl-diskless-sync-delay 0
        ready: {tcp: 6379, within: 30s}
      n2:
        run: redis-server --bind 0.0.0.0 --protected-mode no --save '' --replicaof ${n1.ip} 6379
        ready: {command: "sh -c 'redis-cli -h ${ip} info replication | grep -q master_link_status:up'", within: 30s}
      app: {}
  observe:
    roles: [{resource: redis, system: redis, endpoints: [n1, n2], every: 200ms}]
    workloads:
      - {name: set, system: redis, check: set, endpoints: [app], target: n1, clients: 4, rate: 10/s, timeout: 1s}
  expect: [writes.lost == 0]
YAML
explore steady --faults reset --trials 3
is "a reset loses nothing" 0 $? || diag "$(cat "$tmp/output")"
is "the first trial of a fault runs to its end" false "$(trials steady '.[0].ended_early')"
is "a later one ends early, also in a lab that is reused" true "$(trials steady 'any(.ended_early and .reused)')" ||
	diag "$(trials steady 'map({words, reused, ended_early})')"
like "the result says so" 'trials? ended early' "$(cat "$tmp/output")"

sed 's/^      - {name: set, \(.*\)}$/&\n      - {name: early, for: 1s, \1}\n      - {name: suite, command: "true"}/' "$tmp/steady.yaml" >"$tmp/early.yaml"
explore early --faults reset --trials 1
like "a workload that no fault has met is named" 'Not tried: any fault during the workload .early.' "$(cat "$tmp/output")"
like "and so is a command that has exited by then" 'Not tried: any fault during the workload .suite.' "$(cat "$tmp/output")"

sed "s/--save ''/& --dir \${dir} --appendonly yes --appendfsync always/" "$tmp/steady.yaml" >"$tmp/durable.yaml"
explore durable --faults kill --trials 2
is "servers that have rejoined after a kill are used again" "[true,true]" "$(trials durable 'map(.reused)')" ||
	diag "$(cat "$tmp/output")"

cat >"$tmp/slow.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: slow}
spec:
  duration: 3s
  lab:
    nodes:
      web:
        files:
          server.py: |
            # It responds with 503 for 7 s after a pause.
            import http.server, time
            seen, down_until = None, 0
            class Handler(http.server.BaseHTTPRequestHandler):
                def do_GET(self):
                    global seen, down_until
                    if seen and time.time() - seen > 2:
                        down_until = time.time() + 7
                    seen = time.time()
                    self.send_response(503 if seen < down_until else 200)
                    self.end_headers()
            http.server.ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
        run: python3 server.py
        ready: {tcp: 8080, within: 30s}
  observe:
    workloads: [{name: users, system: http, url: "http://${web.ip}:8080/", rate: 10/s, timeout: 1s}]
  allow: [availability, requests]
YAML
explore slow --faults pause --trials 1 --fresh
is "a recovery that takes longer than the trial is no finding" 0 $? || diag "$(cat "$tmp/output")"
is "because the trial was repeated with more time" true "$(trials slow '.[0] | .attempts > 1 and .min_tail_ns > 15e9')"

# This server stops responding after the length of the first run without faults.
sed 's/seen and time.time() - seen > 2/time.time() - started > 6/; s/^\( *\)seen, down_until = .*/&\n\1started = time.time()/; /allow:/d' \
	"$tmp/slow.yaml" >"$tmp/ages.yaml"
explore ages --faults pause --trials 1 --fresh
is "an outage that needs only time fails the search" 1 $? || diag "$(cat "$tmp/output")"
like "and is not blamed on a fault" 'It needs no fault' "$(cat "$tmp/output")"
cat >"$tmp/links.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: links}
spec:
  duration: 16s
  lab:
    nodes:
      db: {run: python3 -m http.server 8080, ready: {tcp: 8080, within: 60s}}
      web:
        files:
          server.py: |
            import http.server, urllib.request
            class Handler(http.server.BaseHTTPRequestHandler):
                def do_GET(self):
                    while self.path == '/pay':  # it never gives up
                        try:
                            urllib.request.urlopen('http://db:8080/').read()
                            break
                        except OSError:
                            __import__('time').sleep(1)
                    self.send_response(200)
                    self.end_headers()
            http.server.ThreadingHTTPServer(('', 8080), Handler).serve_forever()
        run: python3 server.py
        ready: {tcp: 8080, within: 60s}
  observe:
    workloads:
      - {name: browse, system: http, url: "http://web:8080/", rate: 40/s}
      - {name: pay, system: http, url: "http://web:8080/pay", rate: 1/s}
  faults: [{at: 1s, for: 1s, partition: {isolate: db}}] # `within` needs one; the sweep replaces it
  invariants: [{name: up, http: "http://web:8080/", within: 10s}]
  expect: [requests.due >= 550]
YAML
"$CHAOS" explore --links --jobs 3 --out "$tmp/links" "$tmp/links.yaml" >"$tmp/output" 2>&1 </dev/null
is "a sweep sees a rare workload hang" true "$(jq '.links[0].hangs' "$tmp/links/summary.json")" || diag "$(cat "$tmp/output")"
is "its runs last long enough for a lower limit" pass \
	"$(find "$tmp/links" -mindepth 2 -name summary.json -exec cat {} + | jq -r '.expectations[0].verdict' | sort -u)" || diag "$(cat "$tmp/output")"
finish
