#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# `chaos explore --vary` finds the delay at which a limit on the response time is exceeded, resumes, and draws its pages.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in redis-server jq python3; do
	command -v $program >/dev/null || skip_all "no $program"
done
# shellcheck source=../lib/browser.sh
. "$(dirname "$0")/../lib/browser.sh"

tmp=$(mktemp -d) server=''
trap 'stop_browser; [ -z "$server" ] || kill $server; ip netns del "vary$$" 2>/dev/null; rm -rf "$tmp"' EXIT
cat >"$tmp/x.yaml" <<'YAML'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: slow}
spec:
  vars: {hundreds: 1, limit: 3, seconds: 2}
  duration: 4s
  lab:
    nodes:
      db: {run: "redis-server --bind 0.0.0.0 --protected-mode no --dir ${dir} --save ''", ready: {tcp: 6379, within: 60s}}
      app: {}
  faults: [{at: 1s, for: "${seconds}s", from: app, to: db, delay: "${hundreds}00ms"}]
  observe:
    workloads: [{name: set, system: redis, check: set, endpoints: [app], target: db, clients: 10, rate: 10/s, timeout: 3s}]
  expect: ["latency.service.p50 in fault <= ${limit}99ms"]
  allow: [availability, requests, recovery]
YAML
explore() { "$CHAOS" explore --out "$tmp/out" --jobs 2 "$@" "$tmp/x.yaml" >"$tmp/output" 2>"$tmp/err" </dev/null; }
result() { jq -c "$1" "$tmp/out/vary.json"; }

like "a pipe cannot be read for each trial" 'expected a regular file' "$("$CHAOS" explore --vary hundreds=2..5 <(cat "$tmp/x.yaml") 2>&1)"
mkdir -p "$tmp/out/trials/1" && touch "$tmp/out/trials/1/own"
explore --vary hundreds=2..5
is "files of the user are not replaced" "2 own" "$? $(ls "$tmp/out/trials/1")"
rm -r "$tmp/out"
explore --vary hundreds=2..5 --trials 2
is "a failure is found" 1 $? || diag "$(cat "$tmp/output" "$tmp/err")"
like "the search is not complete" 'same command to continue' "$(cat "$tmp/output")"
earlier=$(result '.trials')
explore --vary hundreds=2..5 --json
is "the next search keeps the earlier trials" "$earlier" "$(result '.trials[:2]')"
check "--json prints vary.json" cmp "$tmp/output" "$tmp/out/vary.json"
# shellcheck disable=SC2016 # a variable of jq
is "the threshold is at the limit" '[true,["3",3,"4",3]]' \
	"$(result '. as $r | [.complete, (.thresholds[] | [($r.points[.from] | .values.hundreds, .passed), ($r.points[.to] | .values.hundreds, .failed)])]')"
is "the latency follows the delay" true "$(result '.points | all(.metrics["latency.intended_ms.p99"].value >= (.values.hundreds | tonumber) * 100)')"

start_browser
page=$(dom "$tmp/out/explore.html")
is "the plots are drawn without an error" 0 "$(attr errors "$page")" || diag "$(attr error "$page")"
like "with the interval of the threshold" 'class="band"' "$page"

explore --vary hundreds=2..3 --vary limit=1..2 --trials 5
like "two variables give a heat map" '2 \|  o  X' "$(cat "$tmp/output")"
page=$(dom "$tmp/out/explore.html")
is "the heat map is drawn without an error" 0 "$(attr errors "$page")" || diag "$(attr error "$page")"
like "with its thresholds" 'class="threshold"' "$page"

sed -i 's/delay: "[^"]*"/loss: 100%/; s/timeout: 3s/timeout: 200ms/; /expect:/d' "$tmp/x.yaml"
explore --vary seconds=1..3 --trials 2
is "a fault that was varied to the end of the run gives no pass" '["pass","unknown"]' "$(result '.points | map(.verdict)')" ||
	diag "$(cat "$tmp/output" "$tmp/err")"

# A server outside a lab, which stays slow for good once it has had more than 35 requests in a second.
add_netns "vary$$" && ip -n "vary$$" link set lo up
ip netns exec "vary$$" python3 -c 'import http.server, time
times = []
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        times.append(time.monotonic())
        time.sleep(0.1 if any(b - a < 1 for a, b in zip(times, times[35:])) else 0)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()
    do_HEAD = do_GET
http.server.HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()' 2>/dev/null &
server=$!
cat >"$tmp/x.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: shared}
spec:
  vars: {rate: 5}
  duration: 3s
  endpoints: {app: "netns:vary$$"}
  observe:
    workloads: [{name: users, system: http, url: "http://127.0.0.1:8080/", endpoints: [app], rate: "\${rate}/s"}]
YAML
rm -rf "$tmp/out"
check "the server listens" wait_until 60 ip netns exec "vary$$" bash -c ': </dev/tcp/127.0.0.1/8080'
explore --vary rate=5..100
is "it stops when a trial has broken the server" "3 2" "$? $(result '.trials | length')" || diag "$(cat "$tmp/output" "$tmp/err")"
like "and says so" 'after trial 2, a run without faults does not pass.* with a median of' "$(cat "$tmp/err")"
finish
