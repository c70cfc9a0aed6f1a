#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# `disk: {latency: ...}` holds fsync() during the fault, counts the calls, and releases them when the fault ends. Nothing
# is left waiting if chaos is killed.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
summary() { jq -r "$1" "$tmp/run/summary.json"; }
log() { cat "$tmp/$1/nodes/$2/python3.log"; }

# Two threads sync a file in memory, and print errno and the duration in ms. Python would retry after EINTR.
cat >"$tmp/syncs.py" <<'END'
import ctypes, os, signal, threading, time
libc = ctypes.CDLL(None, use_errno=True)
fd = libc.memfd_create(b'data', 0)  # Python lacks it if it was built for an old glibc.
def sync(call):
    while True:
        start = time.monotonic()
        result = call(fd) and ctypes.get_errno()
        os.write(1, b'%d %d\n' % (result, (time.monotonic() - start) * 1000))
        time.sleep(0.1)
if 'SIGNALS' in os.environ:
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
threading.Thread(target=sync, args=[libc.fdatasync]).start()
sync(libc.fsync)
END
signals=SIGNALS
printf '5.19\n%s\n' "$(uname -r)" | sort -VC || signals=NO_SIGNALS
cat >"$tmp/x.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: slow}
spec:
  vars: {duration: 7s, for: 4s}
  duration: \${duration}
  lab:
    nodes:
      stuck: &node
        run: python3 $tmp/syncs.py
        env: {$signals: "1"}
        ready: {command: test -s python3.log, within: 60s}
      slow: *node
      idle: {run: sleep 100}
  faults:
    - {name: stuck, at: 500ms, for: "\${for}", to: stuck, disk: {latency: 1h}}
    - {name: slow, at: 500ms, for: 4s, to: slow, disk: {latency: 300ms}}
    - {name: slower, at: 500ms, for: 4s, to: slow, disk: {latency: 400ms}}
    - {name: idle, at: 500ms, for: 4s, to: idle, disk: {latency: 1s}}
END
"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1
is "concurrent calls are held, and each is counted once" 2 "$(summary '.faults[] | select(.name == "stuck").syncs')" ||
	diag "$(cat "$tmp/out")"
check "they succeed when the fault ends, in spite of signals" test "$(log run stuck | awk '$1 == 0 && $2 >= 2000' | wc -l)" -ge 2
check "the latencies of two faults add up, for each call" test "$(log run slow | awk '$1 == 0 && $2 >= 700' | wc -l)" -ge 4
# The kernel lets a signal interrupt a call until the supervisor has received it (EINTR is 4). A held call that was
# interrupted would be repeated, and counted again above.
is "no call fails for another reason" 0 "$({ log run stuck; log run slow; } | awk '$1 != 4 { print $1 }' | sort -u)"
like "the report says so" "Fault stuck: stuck had a slow disk at .*; it affected 2 sync calls" "$(summary '.findings[]')"
like "a fault that delayed nothing is not a success" "fault .idle. reached no process" "$(summary '.verdict_reasons[]')"

"$CHAOS" run --out "$tmp/killed" --set duration=100s --set for=90s "$tmp/x.yaml" >"$tmp/out" 2>&1 &
chaos=$!
check "a call is held" wait_until 90 grep -qsE '"fault":"stuck".*"first_hit"' "$tmp/killed/events.jsonl"
kill_own KILL $chaos
nothing_runs() { ! pgrep -f "$tmp/" >/dev/null; }
check "after SIGKILL no server or supervisor is left" wait_until 20 nothing_runs
forget_runs "\"$tmp/"

cat >"$tmp/unused.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab: {nodes: {db: {run: sleep 100, disk: 1mb}}}
  faults: [{name: full, at: 0s, to: db, disk: full}]
END
"$CHAOS" run --out "$tmp/unused" "$tmp/unused.yaml" >"$tmp/out" 2>&1
like "a full disk that nothing uses proves nothing" "^unknown .*never created a file" "$(jq -r '[.verdict, .verdict_reasons[]] | join(" ")' "$tmp/unused/summary.json")"

cat >"$tmp/seen.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab: {nodes: {db: {sh: true, run: touch disk/data; sleep 100, disk: 1mb}}}
  invariants: [{name: stored, endpoints: [db], command: "test -e ${dir}/disk/data -a -e seen.yaml -a -d /proc/self/fd", timeout: 30s}]
END
(cd "$tmp" && "$CHAOS" run --out seen seen.yaml >out 2>&1)
is "an invariant sees the disk, and keeps its working directory" pass "$(jq -r '.invariants[0].verdict' "$tmp/seen/summary.json")" ||
	diag "$(cat "$tmp/out")"

sed 's/disk: {latency: 1s}/disk: {state: errors, latency: 1s}/' "$tmp/x.yaml" >"$tmp/both.yaml"
like "a state and a latency are two faults" "both.yaml:[0-9]+:[0-9]+: .state. cannot be combined with .latency." \
	"$("$CHAOS" check "$tmp/both.yaml" 2>&1)"
finish
