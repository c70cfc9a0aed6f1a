#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# Faults that begin at an awkward time: a pause while the main thread waits for a slow disk, and a wait for the next
# leader during an election. Each role is a file.
. "$(dirname "$0")/../lib/tap.sh"
need_root
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/server.py" <<'END'
import os, threading, time

def beat():
    while True:
        print(time.monotonic(), flush=True)
        time.sleep(0.05)

threading.Thread(target=beat, daemon=True).start()
fd = os.open("data", os.O_WRONLY | os.O_CREAT)
while True:
    os.fsync(fd)
    time.sleep(0.05)
END
echo primary >"$tmp/n1"
echo replica >"$tmp/n2"
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  lab:
    nodes:
      n1: {run: sleep 100}
      n2: {run: sleep 100}
      db:
        files: {server.py: {file: server.py}}
        sh: true
        run: exec python3 server.py >$tmp/beats
        ready: {command: test -s $tmp/beats, within: 60s}
  systems: [{name: file, command: "cat $tmp/\${node}", leader: primary, follower: replica}]
  faults:
    - {name: slow, at: 1s, for: 7s, to: db, disk: {latency: 30s}}
    - {name: freeze, at: 3s, for: 4s, to: db, pause: true}
    - {name: demote, at: 2s, to: n1, command: "cp $tmp/n2 $tmp/n1"}
    - {name: promote, at: 6s, to: n2, command: "sed -i s/replica/primary/ $tmp/n2"}
    - {name: notice, at: 4s, after: {leader_change: r}, to: n2, command: "touch $tmp/noticed"}
  observe: {roles: [{resource: r, system: file, endpoints: [n1, n2], every: 200ms}]}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1

# shellcheck disable=SC2016
check "a pause stops the other threads too" awk 'NR > 1 && $1 - last > 2 { found = 1 } { last = $1 } END { exit !found }' "$tmp/beats"
check "the winner of that election is a change of the leader" test -e "$tmp/noticed" || diag "$(cat "$tmp/out")"
finish
