#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# A fault on the leader is triggered by a number of writes. If no node leads at that time, it waits for a leader.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
cd "$tmp" || exit 1

# The server reports that it leads from the tenth request of the workload on.
cat >server.py <<'END'
import http.server


class Handler(http.server.BaseHTTPRequestHandler):
    writes = 0

    def do_GET(self):
        Handler.writes += self.path == "/write"
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"leader" if Handler.writes >= 10 else b"follower")


http.server.HTTPServer(("", 80), Handler).serve_forever()
END
cat >experiment.yaml <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: after-writes}
spec:
  duration: 10s
  lab: {nodes: {n1: {files: {server.py: {file: server.py}}, run: python3 server.py, ready: {tcp: 80, within: 60s}}}}
  systems: [{name: toy, http: "http://${ip}/role", leader: leader}]
  faults: [{name: slow, after: {writes: 1}, for: 1s, to: {role: leader}, delay: 1ms}]
  observe:
    roles: [{resource: toy, system: toy, endpoints: [n1], every: 200ms}]
    workloads: [{name: w, system: http, url: "http://n1/write", rate: 10/s, timeout: 5s}]
END
"$CHAOS" run --out run experiment.yaml 2>&1 | sed 's/^/# /'
# shellcheck disable=SC2016 # a variable of jq
check "the fault starts after the first claim" jq -e -s '
	(map(select(.type == "role" and .claim)) | first.send_ns) as $claim |
	$claim != null and (map(select(.type == "fault" and .event == "armed")) | first.t_ns) >= $claim' run/events.jsonl
finish
