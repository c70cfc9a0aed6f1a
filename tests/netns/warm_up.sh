#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A run waits for a server that refuses connections at first, and then starts without a warning.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d "${TMPDIR:-/tmp}/warm-up-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# The clients try ten times a second, and double their timeout each time until it has reached its limit.
cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab:
    warm_up: 90s
    nodes:
      web: {sh: true, run: sleep 12 && exec /usr/bin/python3 -m http.server 8080}
  observe:
    workloads: [{name: get, system: http, url: "http://web:8080/", rate: 5/s, timeout: 20s}]
END
out=$("$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" 2>&1)
is "all requests succeed" '[true,0]' "$(jq -c '.requests | [.sent > 0, .failed]' "$tmp/run/summary.json")" || diag "$out"
is "the server was seen to respond before the start" 0 "$(grep -c 'got no successful response within' <<<"$out")"
finish
