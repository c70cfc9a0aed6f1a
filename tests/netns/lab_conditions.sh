#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# shellcheck disable=SC2016 # $2 and the like are for awk
# retry: the controller itself applies clock and disk faults, so a stall of the host can cover a whole window of 2 s
#
# Clock and disk faults on a lab node: they do not affect other nodes, they end, and a fault that reaches no process is
# reported.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in jq python3; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/conditions-test-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
# Debian's busybox-static. The clock fault reaches every dynamically linked program.
static=$(command -v busybox) && ! ldd "$static" >/dev/null 2>&1 || static=''

cat >"$tmp/lab.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: conditions}
spec:
  duration: 6500ms
  lab:
    nodes:
      clock:
        files:
          # Each line: the monotonic clock, the offset of the wall clock, and the duration of a 0.1 s wait, which
          # the C library implements with an absolute wall-clock deadline.
          clock.py: &clock |
            import ctypes, multiprocessing, os, socket, struct, time
            def offset():
                while True:
                    m, wall = time.monotonic(), time.time()
                    if time.monotonic() - m < 0.001:
                        return m, wall - m
            start = offset()[1]
            never = multiprocessing.get_context('fork').Semaphore(0)
            def futex():  # as std::future waits: FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME
                deadline = (ctypes.c_long * 2)(*divmod(time.time_ns() + 10**8, 10**9))
                ctypes.CDLL(None).syscall({'x86_64': 202, 'aarch64': 98}[os.uname().machine], ctypes.byref(ctypes.c_int()), 9 | 256, 0, deadline, None, -1)
            def packet_age(option, unit):
                with socket.socket(type=socket.SOCK_DGRAM) as s:
                    s.setsockopt(socket.SOL_SOCKET, option, 1)
                    s.bind(('127.0.0.1', 0))
                    s.sendto(b'x', s.getsockname())
                    seconds, fraction = struct.unpack('ll', s.recvmsg(1, 64)[1][0][2])
                    return time.time() - seconds - fraction * unit
            for wait in [futex, lambda: never.acquire(timeout=0.1)] * 10000:
                m, off = offset()
                age = max(packet_age(29, 1e-6), packet_age(35, 1e-9))  # SO_TIMESTAMP, SO_TIMESTAMPNS
                wait()
                print(m, off - start, time.monotonic() - m, age, flush=True)
        run: python3 \${dir}/clock.py
        ready: &ready {command: 'test -s \${dir}/python3.log', within: 60s}
      apart: {files: {clock.py: *clock}, run: 'python3 \${dir}/clock.py', ready: *ready}
      disk:
        disk: 1mb
        # It lists the disk at each start, and then prints whether each write succeeds.
        run: sh -c 'ls disk; while :; do head -c 8192 /dev/zero >>disk/data && echo yes || echo no; sleep 0.1; done'
      # It writes all the time, also at the moment at which the disk is filled.
      busy: {disk: 40mb, run: "nice sh -c 'while :; do dd if=/dev/zero of=disk/data bs=4k count=8000 2>/dev/null; done'"}
  faults:
    - {name: busy, at: 100ms, every: 100ms, for: 50ms, times: 50, to: busy, disk: full}
    - {name: jump, at: 500ms, for: 2s, to: clock, clock: 1h}
    - {name: drift, at: 3500ms, for: 2s, to: clock, clock: {behind: 10s, slow: 50%}}
    - {name: full, at: 1s, for: 2s, to: disk, disk: full}
    - {name: again, at: 4s, to: disk, restart: true}
END

# wrong NAME FROM TO ERE: expects a matching error for the file with FROM replaced by TO.
wrong()
{
	sed "s/$2/$3/" "$tmp/lab.yaml" >"$tmp/wrong.yaml"
	like "$1" "wrong.yaml:[0-9]+:[0-9]+: $4" "$("$CHAOS" check "$tmp/wrong.yaml" 2>&1)"
}
wrong "a clock fault without offset or drift" 'clock: 1h' 'clock: {}' 'no clock offset or drift; expected .ahead., .behind., .fast. or .slow.'
wrong "a full disk on a node without a disk" 'to: disk, disk' 'to: apart, disk' '.apart. has no disk of its own; expected .disk: 100mb.'

# The caller already preloads a library.
out=$(LD_PRELOAD=libm.so.6 "$CHAOS" run -o "$tmp/run" "$tmp/lab.yaml" 2>&1)
is "the run" pass "$(verdict_without_stalls "$tmp/run")" || diag "$out"

like "the report says so" \
	"Fault drift: clock had clock skew at .[3-5]\.[0-9] s, until .[5-8]\.[0-9] s.*Fault full: disk had a full disk at .[12]\.[0-9] s" \
	"$(jq -c .findings "$tmp/run/summary.json")"

# seen NODE AWK: runs AWK on the node's clock log, and removes consecutive duplicates.
seen()
{
	awk "$2" "$tmp/run/nodes/$1/python3.log" | uniq | paste -sd ' '
}
# A fault that ends late may be followed at once by the next.
like "the clock jumps, is behind, and is restored" '^0 3600 (0 )?behind 0$' \
	"$(seen clock '{ print ($2 < -9.9 && $2 > -13) ? "behind" : $2 < -0.5 ? int($2) : int($2 + 0.5) }')"
is "it is also slow" 0.5 "$(seen clock '$2 < -9.9 && !m { m = $1; off = $2 } $2 < -9.9 { lost = off - $2; took = $1 - m }
	END { printf "%.1f", took ? lost / took : 0 }')"
# The clock is 11 s behind when it is restored, and that step ends the last wait.
is "timed waits keep their duration" "" "$(seen clock '($3 < 0.05 && $2 > -10.9) || $3 > 30')"
# A step may fall between a packet and the reading of the clock, so it takes two in a row.
is "the timestamps of packets follow the clock" "" "$(seen clock '$4 > 1000 && before > 1000; { before = $4 }')"
is "other nodes are unaffected" "" "$(seen apart '$2 > 0.5 || $2 < -0.5')"
if [ "$static" ]; then
	cat >"$tmp/unreached.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: unreached}
		spec:
		  duration: 1s
		  lab: {nodes: {static: {run: "$static sh -c 'while :; do date; sleep 0.1; done'"}}}
		  faults: [{name: jump, at: 100ms, for: 500ms, to: static, clock: 1h}]
	END
	out=$("$CHAOS" run -o "$tmp/unreached" "$tmp/unreached.yaml" 2>&1 | tr '\n' ' ')
	[[ $out == *"reached no process"* ]] || flaky "the clock fault was never armed"
	like "a clock fault that reached no process is not a success" "Verdict: unknown.*fault .jump. (reached no process|was never armed.*chaos was stalled)" "$out"
else
	skip "a process that the fault cannot reach is reported" "no static busybox"
fi
cat >"$tmp/tick.py" <<'END'
import multiprocessing, time
never, due = multiprocessing.get_context('fork').Semaphore(0), time.time()
while True:
    due += 0.1
    while time.time() < due:
        never.acquire(timeout=due - time.time())
    print(time.monotonic(), flush=True)
END
# tick COMMAND: runs it beside COMMAND, with a clock that is behind.
tick()
{
	cat >"$tmp/tick.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 4s
		  lab: {nodes: {n1: {run: [python3 $tmp/tick.py, $1], ready: {command: 'test -s \${dir}/python3.log', within: 60s}}}}
		  faults: [{name: back, at: 500ms, for: 1s, to: n1, clock: {behind: 1h}}]
	END
	rm -rf "$tmp/tick"
	"$CHAOS" run -o "$tmp/tick" "$tmp/tick.yaml" 2>&1 | tr -s '\n ' ' '
}
tick "sleep 100" >/dev/null
is "a wait ends when the restored clock passes its deadline" true \
	"$(awk 'NR == 1 { first = $1 } END { print ($1 - first > 2.5) ? "true" : "false" }' "$tmp/tick/nodes/n1/python3.log")"
sed -e 's/, sleep 100//' -e 's/nodes: {/&n2: {run: env -i sleep 100}, /' -e 's/to: n1/to: [n1, n2]/' "$tmp/tick.yaml" >"$tmp/two.yaml"
like "another node does not hide one that the fault cannot reach" "Verdict: unknown.*(no process of n2 used the changed clock|sleep on n2 .* LD_PRELOAD)" \
	"$("$CHAOS" run -o "$tmp/two" "$tmp/two.yaml" 2>&1 | tr -s '\n ' ' ')"
like "nor does another process" "Verdict: unknown.*sleep on n1 .* LD_PRELOAD" "$(tick "env -i sleep 100")"
if command -v etcd >/dev/null; then
	like "another process does not hide a Go program" "Verdict: unknown.*etcd on n1 is written in Go" "$(tick etcd)"
else
	skip "another process does not hide a Go program" "no etcd"
fi
cat >"$tmp/job.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 100ms
  lab: {nodes: {job: {run: "sh -c 'sleep 0.3; touch done'", ready: {command: "sh -c 'test -e done && sleep 0.5'", within: 60s}}}}
END
aborted=$("$CHAOS" run -o "$tmp/job" "$tmp/job.yaml" 2>&1 | grep -c "before the node was ready")
is "a job may exit before its ready command has seen the result" 0 "$aborted"
is "a disk is filled while a server writes" "" "$(jq -r 'select(.type == "note" and .level == "error").text' "$tmp/run/events.jsonl")"
like "a directory name that LD_PRELOAD would split is refused" "needs a path without spaces and colons" \
	"$("$CHAOS" run -o "$tmp/a b" "$tmp/lab.yaml" 2>&1)"
is "writes fail during the fault; a restarted server finds its data" "yes no yes data yes" \
	"$(grep -vE '^(head|Terminated)' "$tmp/run/nodes/disk/sh.log" | uniq | paste -sd ' ')"
is "the file system is not mounted on the host" "" "$(grep "$tmp" /proc/mounts)"
finish
