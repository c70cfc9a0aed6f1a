#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# memory.sh: a run with a lab, a delay and recorded traffic uses little anonymous memory.
. "$(dirname "$0")/../lib/tap.sh"
[ "$(id -u)" = 0 ] || skip_all "needs root"

tmp=$(mktemp -d)
pid=
trap 'kill_own TERM "$pid"; wait; rm -rf "$tmp"' EXIT

cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: memory}
spec:
  duration: 200s
  lab:
    nodes:
      a: {run: ["ping -q -n -i 0.02 ${b.ip}"], needs: {ping: iputils-ping}}
      b: {run: ["sleep 300"]}
  faults:
    - {name: slow, at: 500ms, from: a, to: b, delay: 10ms}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/log" 2>&1 &
pid=$!

# The names of the drop reasons come from the kernel's BTF, which is large.
recorded()
{
	[ "$(grep -c '"type":"drops"' "$tmp/run/events.jsonl" 2>/dev/null)" -gt 0 ]
}
check "drop reasons are recorded" wait_until 60 recorded
anon=$(awk '/^RssAnon/ {print $2}' "/proc/$pid/status")
check "it has less than 5 MiB of anonymous memory (${anon:-?} KiB)" test "${anon:-99999}" -lt 5120

# Under memory pressure the OOM killer first kills the process that reads the record.
# That process raises its own score, and may not have run yet when the first drops are recorded.
find_reader()
{
	reader=$(for child in $(pgrep -P "$pid"); do [ "$(cat "/proc/$child/oom_score_adj")" != 1000 ] || echo "$child"; done)
	[ -n "$reader" ]
}
wait_until 60 find_reader
like "one process has the highest OOM score" '^[0-9]+$' "$reader"
kill -KILL "$reader"
kill -INT "$pid"
wait "$pid"
check "the report is written even if that process is killed" test -s "$tmp/run/report.html"
finish
