#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# A service has a race that occurs only once, so the repetition of its trial passes. The sweep must not.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

cat >"$tmp/web.py" <<'END'
import http.server, pathlib, sys, urllib.request
class Handler(http.server.BaseHTTPRequestHandler):
    stuck = False
    def do_GET(self):
        try:
            urllib.request.urlopen('http://' + sys.argv[1], timeout=1).read()
        except OSError:
            Handler.stuck |= not pathlib.Path(sys.argv[2]).exists()
            pathlib.Path(sys.argv[2]).touch()
        self.send_response(503 if Handler.stuck else 200)
        self.end_headers()
http.server.ThreadingHTTPServer(('', 80), Handler).serve_forever()
END
cat >"$tmp/race.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  lab:
    nodes:
      api: {run: python3 -m http.server 80, ready: {tcp: 80}}
      web: {run: 'python3 $tmp/web.py \${api.ip} $tmp/raced', ready: {tcp: 80}}
  observe: {workloads: [{name: users, system: http, url: 'http://web/', rate: 10/s}]}
END
out=$("$CHAOS" explore --links --jobs 1 -o "$tmp/out" "$tmp/race.yaml" 2>&1)
is "exit status" 1 $?
like "the run that failed is named" 'unknown: it passed when it was repeated, but runs/1-web-api-reset had failed' \
	"$(jq -r '.links[0].faults[0] | .verdict + ": " + .reason' "$tmp/out/summary.json")"
[ "$tap_bad" = 0 ] || diag "$out"
finish
