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

# The path /STATUS/BODY selects the response.
cat >"$tmp/server.py" <<'PYTHON'
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, status, body = self.path.split("/")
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
[ "$tap_bad" -eq 0 ] || diag "$(cat "$tmp/out")"
finish
