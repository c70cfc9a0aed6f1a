#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# A custom role probe over HTTP has no result if the server rejects the request, because such a server may still be the leader.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/statuses-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# The path /STATUS/BODY selects the response, unless $RESPONSE does.
cat >"$tmp/server.py" <<'PYTHON'
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, status, body = os.environ.get("RESPONSE", self.path).split("/")
        self.send_response(int(status))
        self.end_headers()
        self.wfile.write(body.encode())

ThreadingHTTPServer(("", 80), Handler).serve_forever()
PYTHON

declare -A expected=([401-denied]=error [403-denied]=error [429-later]=error [500-broken]=error [429-standby]=follower [503-replica]=follower [200-leader]=leader)
{
	cat <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: statuses}
spec:
  duration: 3s
  lab: {nodes: {n1: {run: "$(python3 -c 'import sys; print(sys.executable)') $tmp/server.py", ready: {tcp: 80, within: 60s}}}}
  systems:
YAML
	for name in "${!expected[@]}"; do
		echo "  - {name: s$name, http: 'http://\${ip}/${name/-//}', leader: leader}"
	done
	echo "  observe:"
	echo "    roles:"
	for name in "${!expected[@]}"; do
		echo "    - {resource: s$name, system: s$name, endpoints: n1, every: 200ms}"
	done
} >"$tmp/e.yaml"
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1

# A probe may time out on a busy host, which says nothing about the status.
for name in "${!expected[@]}"; do
	is "the response $name gives the role ${expected[$name]}" "${expected[$name]}" \
		"$(jq -r --arg resource "s$name" 'select(.type == "role" and .resource == $resource and .cause != "timeout") | .role' \
			"$tmp/run/events.jsonl" | sort -u | xargs)"
done

# error_pages STATUS: whether the 503 of n2 is a sampling gap, if the follower n3 responds with STATUS.
error_pages()
{
	local node="{run: 'python3 $tmp/server.py', ready: {tcp: 80, within: 60s}, env: {RESPONSE"

	cat >"$tmp/pages.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  lab: {nodes: {n1: $node: /200/leader}}, n2: $node: /503/busy}}, n3: $node: /$1/replica}}}}
  systems: [{name: s, http: 'http://\${ip}/', leader: leader}]
  observe: {roles: [{resource: r, system: s, endpoints: [n1, n2, n3], every: 200ms}]}
YAML
	"$CHAOS" run "$tmp/pages.yaml" --out "$tmp/pages$1" >"$tmp/out" 2>&1
	jq 'any(.findings[]; test("n2.*HTTP status 503"))' "$tmp/pages$1/summary.json"
}

is "503 is an error page if followers respond with 200" true "$(error_pages 200)"
is "and a follower's response otherwise" false "$(error_pages 503)"
[ "$tap_bad" -eq 0 ] || diag "$(cat "$tmp/out")"
finish
