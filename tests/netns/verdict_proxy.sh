#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A write counts for the server that its URL names, not for the node on which its client runs.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/proxy-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# Each server claims to lead, and acknowledges every write.
cat >"$tmp/server.py" <<'PYTHON'
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"leader")

    do_PUT = do_GET

ThreadingHTTPServer(("", 80), Handler).serve_forever()
PYTHON

# level NAME WORKLOAD: prints the level of the split brain, and whether that is a bound.
level()
{
	cat >"$tmp/$1.yaml" <<-YAML
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 3s
		  lab:
		    nodes:
		      n1: &node {run: "$(python3 -c 'import sys; print(sys.executable)') $tmp/server.py", ready: {tcp: 80, within: 60s}}
		      n2: *node
		      lb: *node
		  faults: [{name: cut, at: 0s, partition: {halves: [n1, n2]}}]
		  systems:
		    - {name: own, http: 'http://\${ip}/', leader: leader}
		    - {name: store, workload: {set: {add: {http: 'http://lb/\${value}'}, read: {http: 'http://lb/', ok: leader}, list: {http: 'http://lb/', value: '^([0-9]+)'}}}}
		    - {name: seeds, workload: {set: {add: {command: 'echo db://n1:80,n2:80 \${value}'}, read: &seeds {command: 'echo db://n1:80,n2:80'}, list: {<<: *seeds, value: '^([0-9]+)'}}}}
		  settle: 0s
		  observe:
		    roles: [{resource: r, system: own, endpoints: [n1, n2], every: 200ms}]
		    workloads: [{name: w, $2, rate: 10/s, timeout: 10s}]
	YAML
	"$CHAOS" run "$tmp/$1.yaml" --out "$tmp/$1" >"$tmp/$1.out" 2>&1
	jq -r '[.bounds["split_brain.level"] // empty, .split_brain.level] | join(" ")' "$tmp/$1/summary.json" || cat "$tmp/$1.out"
}

put='system: http, method: PUT'
is "clients that use their own servers show writes on both sides" L3 "$(level own "$put, endpoints: [n1, n2], url: 'http://\${ip}/'")"
is "behind a load balancer, their nodes prove nothing" "at least L1" "$(level both "$put, endpoints: [n1, n2], url: 'http://lb/'")"
is "nor does a single node prove that only one side wrote" "at least L1" "$(level one "$put, endpoints: [n1], url: 'http://lb/\${node}'")"
is "the same holds for a custom system" "at least L1" "$(level custom "system: store, check: set, reads: 0, endpoints: [n1, n2]")"
level seeds "system: seeds, check: set, reads: 0, endpoints: [n1, n2]" >/dev/null
is "a list of servers does not stand for its first" null "$(head -n1 "$tmp/seeds/events.jsonl" | jq '.workloads[0].via')"
finish
