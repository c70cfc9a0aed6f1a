#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A custom system whose followers forward writes and refuse reads, with a witness that refuses everything. Only `not_leader` tells
# them from broken nodes. A health probe notices a server that has closed its listener.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/node.py" <<'END'
import http.client, http.server, sys, threading
role, values = sys.argv[1], []

class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def handle_path(self, _, op, value=''):
        if op == 'close':
            server.shutdown()
            server.socket.close()
            return 200, ''
        if role == 'broken':
            return 503, 'disk full'
        if op == 'add' and role == 'follower':
            leader = http.client.HTTPConnection('n1', 8080)
            leader.request('GET', self.path)
            return leader.getresponse().status, ''
        if role != 'leader':
            return 503, 'this node is a ' + role
        if op == 'add':
            values.append(value)
        return 200, ' '.join(values) if op == 'list' else str(value in values)

    def do_GET(self):
        status, body = self.handle_path(*self.path.split('/'))
        self.wfile.write(f'HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\n\r\n{body}'.encode())

server = http.server.ThreadingHTTPServer(('', 8080), Handler)
server.serve_forever()
threading.Event().wait()
END
cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  vars: {third: witness, named: true, killed: false, retry: none}
  seed: 1
  duration: 4s
  settle: 2s
  lab:
    warm_up: 1s
    nodes:
      n1: {files: &files {node.py: {file: node.py}}, run: python3 node.py leader, ready: &ready {tcp: 8080, within: 60s}}
      n2: {files: *files, run: python3 node.py follower, ready: *ready}
      n3: {files: *files, run: "python3 node.py ${third}", ready: *ready}
  systems:
    - name: store
      workload:
        not_leader: {if: named, then: is a (follower|witness)}
        set:
          add: {http: "http://${ip}:8080/add/${value}", fail: HTTP 503}
          read: {http: "http://${ip}:8080/has/${value}", ok: true, none: false, fail: HTTP 503}
          list: {http: "http://${ip}:8080/list", value: '([0-9]+)', fail: HTTP 503}
  faults: {if: killed, then: [{at: 1s, to: n1, kill: true}]}
  invariants: {if: killed, then: [{name: up, command: "true", within: 1s}]}
  observe:
    workloads: [{name: set, system: store, check: set, endpoints: [n1, n2, n3], rate: 30/s, reads: 50%, timeout: 30s, retry: "${retry}"}]
END
run()
{
	"$CHAOS" run "$tmp/e.yaml" --out "$tmp/$1" "${@:2}" >"$tmp/$1.out" 2>&1
}
refusals() { jq -s "map(select(.type == \"op\" and .outcome == \"fail\" and ($2))) | length" "$tmp/$1/events.jsonl"; }

run named
is "followers and a witness are no broken nodes" pass "$(verdict_without_stalls "$tmp/named")" || diag "$(cat "$tmp/named.out")"
is "each of their refusals is declined" "$(refusals named '.cause == "read_only"')" "$(jq .requests.declined "$tmp/named/summary.json")"
check "reads are among them" test "$(refusals named '.op == "read" and .node == "n2"')" -gt 0

run retried --set retry=exponential
is "the retries of a refusal end while the leader serves" 0 "$(refusals retried '.attempt > 4 and .t_ns < 4e9')"
run leaderless --set retry=exponential --set killed=true
check "without a leader they go on" test "$(refusals leaderless '.cause == "read_only" and .attempt > 3')" -gt 0

run broken --set third=broken
is "a node that fails from the start with another error fails the run" fail "$(jq -r .verdict "$tmp/broken/summary.json")"
is "each of its errors counts" "$(refusals broken '.node == "n3"')" "$(jq .requests.failed "$tmp/broken/summary.json")"

run inferred --set named=false
check "without the pattern, a finding suggests it" grep -q 'match it with `not_leader`' "$tmp/inferred/summary.json" ||
	diag "$(cat "$tmp/inferred.out")"

# No write succeeds after the kill, so the samples of n1 have nothing new to read.
run killed --set killed=true
is "a dead server has no samples" 0 "$(jq -s '(map(select(.type == "server_exit"))[0].t_ns + 1e9) as $dead |
	map(select(.type == "replica" and .node == "n1" and .t_ns > $dead)) | length' "$tmp/killed/events.jsonl")"
like "nothing has taken over, which is no pass" 'writes of workload `set` were still failing or shed at the end' \
	"$(jq -r '.verdict_reasons[]' "$tmp/killed/summary.json")"
like "the end of its kill is no heal" 'invariant `up` counts from a heal, and fault .* has none' \
	"$(jq -r '.verdict_reasons[]' "$tmp/killed/summary.json")"
is "nor does any other time count from it" "[null,null]" \
	"$(jq -c '.availability | [.heal_tail_s, .replicas_equal_s]' "$tmp/killed/summary.json")"

cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 6s
  lab:
    nodes:
      n1: {files: {node.py: {file: node.py}}, run: python3 node.py leader, ready: {tcp: 8080, within: 60s}}
  observe:
    probes:
      - {name: health, http: "http://n1:8080/list", endpoints: n1, every: 100ms, timeout: 30s}
      - {name: close, http: "http://n1:8080/close", endpoints: n1, at: 1s, successes: 1, timeout: 30s}
END
run listener
is "a probe fails once its server accepts no connections" fail \
	"$(jq -r '.probes[] | select(.name == "health").verdict' "$tmp/listener/summary.json")" || diag "$(cat "$tmp/listener.out")"
finish
