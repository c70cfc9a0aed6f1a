#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# retry: the controller itself applies process faults, so a stall of the host makes it miss a window of one second
#
# Process faults: pause, kill and restart. Paused processes resume when chaos is killed.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d) run='' own=''
trap '[ -z "$run" ] || kill -INT $run 2>/dev/null; [ -z "$own" ] || kill -KILL $own; wait; forget_runs "\"$tmp/"; rm -rf "$tmp"' EXIT
summary() { jq -r "$1" "$tmp/run/summary.json"; }

served()
{
	jq -es '[.[] | select(.type == "op" and .outcome == "ok").return_ns / 1e9 | floor] | contains([2, 4, 6])' \
		"$tmp/run/events.jsonl" >/dev/null
}
expected_exits="again exit status 0, crash SIGKILL, gone SIGKILL, slow SIGKILL"

if command -v redis-server >/dev/null; then
	cat >"$tmp/x.yaml" <<-'YAML'
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 7s
		  lab:
		    nodes:
		      n1:
		        run: "redis-server --bind 0.0.0.0 --protected-mode no --appendonly yes --appendfsync no --dir ${dir} --save ''"
		        ready: {tcp: 6379, within: 120s}
		      n2: {}
		      n4: {run: sleep 600}
		      n3: {sh: true, run: "trap : TERM; while :; do sleep 1; done"}
		  faults:
		    - {name: slow, at: 500ms, to: n3, restart: true}
		    - {name: stop, at: 1s, for: 1s, to: n1, pause: true}
		    - {name: within, at: 1200ms, for: 200ms, to: n1, pause: true}
		    - {name: crash, at: 3s, for: 1s, to: n1, kill: redis-server}
		    - {name: gone, after: {fault: crash}, to: n4, kill: true}
		    - {name: again, at: 5s, to: n1, restart: true}
		    - {name: nobody, at: 1s, for: 1s, to: n2, pause: true}
		    - {name: never, after: {writes: 1000000, within: 1s}, for: 1s, to: n1, pause: true}
		  observe:
		    workloads:
		      - {name: w, system: redis, check: set, endpoints: [n2], target: n1, clients: 2, rate: 50/s, timeout: 300ms}
	YAML
	"$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 </dev/null
	exits=$(summary '[.servers.exits[] | "\(.fault) \(.status)"] | sort | join(", ")')
	is "a server that was paused, killed and restarted has not crashed, and keeps its data" "0 0" \
		"$(summary '"\(.servers.crashed) \(.writes.lost)"')" || diag "$(cat "$tmp/out")"
	is "every exit is attributed to a fault, including the forced one" "$expected_exits" "$exits"
	like "the report says so" "Fault crash: redis-server in n1 was killed at .3\.[0-9] s, until .4\.[0-9] s, and then restarted" "$(summary '.findings[]')"
	is "a server that is killed without \`for\` stays down" 1 \
		"$(jq -s 'map(select(.type == "node" and .node == "n4" and .event == "started")) | length' "$tmp/run/events.jsonl")"
	check "clients got no response from a paused server" \
		jq -es '[.[] | select(.type == "op" and .outcome == "ok" and .invoke_ns > 1.4e9 and .return_ns < 2e9)] == []' "$tmp/run/events.jsonl"
	check "they did after each fault" served
	like "a fault that reached no process is not a success" "fault .nobody. reached no process" "$(summary '.verdict_reasons[]')"
	like "nor is one whose trigger never occurred" "fault .never. was never armed: its trigger did not occur, 1000000 completed writes" \
		"$(summary '.verdict_reasons[]')"
else
	skip "a server is paused, killed and restarted" "redis-server is not installed"
fi

# The states of all its threads.
state() { sed -n 's/^State:\t\(.\).*/\1/p' "/proc/$own/task/"*/status | sort -u | xargs; }
is_in() { [ "$(state)" = "$1" ]; }
python3 -c 'import ctypes, threading, time; threading.Thread(target=time.sleep, args=(1000,)).start(); ctypes.CDLL(None).pthread_exit(0)' &
own=$!
wait_until 60 is_in "S Z"
"$CHAOS" inject pause --to "pid:$own" --for 10m >"$tmp/out" 2>&1 </dev/null &
run=$!
check "a process whose main thread has exited is paused" wait_until 60 eval 'is_in "Z t" || is_in "t Z"' || diag "$(cat "$tmp/out")"
kill -INT $run
wait $run
kill -KILL $own
wait $own 2>/dev/null
# A child that is forked between the scan and the stop of its parent must not keep running.
python3 -c 'import os, signal, time
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
while os.fork():
    time.sleep(0.01)
time.sleep(0.5)
os.write(1, b".")
os._exit(0)' >"$tmp/dots" &
own=$!
"$CHAOS" inject pause --to "tree:$own" --for 10m -- sh -c "wc -c <$tmp/dots; sleep 1; wc -c <$tmp/dots" >"$tmp/out" 2>"$tmp/err" </dev/null
is "no child of a process that forks keeps running" 2 "$(grep -cx "$(grep -xm1 '[0-9]\+' "$tmp/out")" "$tmp/out")" || diag "$(cat "$tmp/out" "$tmp/err")"
kill -KILL $own
wait $own 2>/dev/null
# The children ask for SIGTERM when their parent dies, as those of keepalived do, and would then shut down cleanly.
# So would the parent when a child dies.
cat >"$tmp/family.py" <<'PYTHON'
import ctypes, os, signal, sys, time
for number in signal.SIGTERM, signal.SIGHUP:
    signal.signal(number, lambda *_: open(sys.argv[1] + '.clean', 'w'))
for _ in range(200):
    if not os.fork():
        ctypes.CDLL(None).prctl(1, signal.SIGTERM)
        os.setpgid(0, 0)  # a stopped group gets SIGHUP and SIGCONT when it is orphaned
        break
else:
    signal.signal(signal.SIGCHLD, signal.getsignal(signal.SIGTERM))
    open(sys.argv[1], 'w')
time.sleep(100)
PYTHON
python3 "$tmp/family.py" "$tmp/host" &
own=$!
wait_until 60 test -e "$tmp/host"
"$CHAOS" inject kill --to "tree:$own" >"$tmp/out" 2>&1 </dev/null
wait_gone 60 $own && wait $own 2>/dev/null
check "no process of a kill sees the death of another" test ! -e "$tmp/host.clean"
cat >"$tmp/family.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab:
    nodes:
      n1: {run: flock $tmp/lock python3 $tmp/family.py $tmp/lab, ready: {command: test -e $tmp/lab, within: 120s}}
      n3: {run: unshare --pid --fork sleep 600, ready: {command: "sh -c 'cat /proc/*/comm | grep -qx sleep'", within: 120s}}
      n2: {sh: true, run: "(until test -e $tmp/lab; do sleep 0.1; done; flock $tmp/lock false) | tee log", ready: {command: "true"}}
  faults: [{name: k, at: 1s, to: n1, kill: true}, {name: nested, at: 1s, to: n3, kill: sleep}]
YAML
"$CHAOS" run --out "$tmp/family" "$tmp/family.yaml" >"$tmp/out" 2>&1 </dev/null
is "nor in a lab" "1 absent" "$(jq '.faults[0].occurrences' "$tmp/family/summary.json") $(test -e "$tmp/lab.clean" || echo absent)"
like "a kill reaches a nested PID namespace" "kill sleep on n3: 1 process" "$(cat "$tmp/out")"
is "the status of a pipeline does not show that its server has not crashed" null "$(jq .servers.crashed "$tmp/family/summary.json")"
cat >"$tmp/starved.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab: {nodes: {n1: {}}}
  systems:
    - {name: busy, workload: {request: {command: "taskset -c $(awk '/^Cpus_allowed_list/ { print $2 + 0 }' /proc/self/status) sh -c 'for i in 1 2 3; do yes >/dev/null & done; wait'"}}}
  observe: {workloads: [{name: w, system: busy, check: none, endpoints: [n1], rate: 1/s, timeout: 1s}]}
YAML
"$CHAOS" run --out "$tmp/starved" "$tmp/starved.yaml" >"$tmp/out" 2>&1 </dev/null
check "a command that waits for a CPU is no timeout of the server" \
	jq -e '.requests | .failed > 0 and .stalled == .failed' "$tmp/starved/summary.json" || diag "$(cat "$tmp/out")"
# execve() waits until the threads that it ends have been reaped, and keeps their tracer from attaching to the others.
hung=0
for _ in $(seq 20); do
	"$O/tests/netns/reexec" &
	own=$!
	timeout -s KILL 30 "$CHAOS" inject kill --to "pid:$own" >/dev/null 2>&1 </dev/null
	[ $? -ne 137 ] || hung=1
	kill -KILL $own 2>/dev/null
	wait $own 2>/dev/null
	[ $hung -eq 0 ] || break
done
is "a process that calls execve() while it is being stopped does not block chaos" "0 true" \
	"$hung $(test -x "$O/tests/netns/reexec" && echo true)"
# runuser stops itself when its child is stopped, and then neither reaps nor restarts anything.
if command -v runuser >/dev/null; then
	cat >"$tmp/wrapped.yaml" <<-'YAML'
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 5s
		  lab:
		    nodes:
		      n1: &node
		        sh: true
		        run: runuser -u root -- sleep 600; echo reaped; exec tail -f /dev/null
		        ready: {command: "sh -c 'grep -qx sleep /proc/*/comm'", within: 120s}
		      n2: *node
		      n3: *node
		  faults:
		    - {name: all, at: 1s, for: 1s, to: n1, pause: true}
		    - {name: child, at: 1s, for: 1s, to: n2, pause: sleep}
		    - {name: k, at: 3s, to: [n1, n2, n3], kill: sleep}
	YAML
	"$CHAOS" run --out "$tmp/wrapped" "$tmp/wrapped.yaml" >"$tmp/out" 2>&1 </dev/null
	is "runuser goes on after a pause or a kill of its child" 3 "$(grep -rlx reaped "$tmp/wrapped/nodes" | wc -l)" || diag "$(cat "$tmp/out")"
fi
python3 -c 'import threading, time; threading.Thread(target=time.sleep, args=(1000,)).start()' &
own=$!
"$CHAOS" inject pause --to "pid:$own" --for 10m >"$tmp/out" 2>&1 </dev/null &
run=$!
check "a host process is paused" wait_until 60 is_in t || diag "$(cat "$tmp/out")"
sleep 60 &
like "a pause that stops only some of its processes says so" 'not all processes were stopped' \
	"$("$CHAOS" inject pause --to "pid:$own" --to "pid:$!" -- true 2>&1 </dev/null)"
kill -KILL $! $run
check "and resumes when chaos is killed" wait_until 60 is_in S
wait $run 2>/dev/null
forget_runs "\"pid\":$run,"
run=''
# applied FAULT...: succeeds if `chaos inject` does, or if it reports that a stall has kept it from being on time.
applied()
{
	"$CHAOS" inject "$@" --to "pid:$own" >"$tmp/out" 2>&1 </dev/null && return
	grep -q "was stalled" "$tmp/out" && flaky "$1: a stall kept it from being on time"
}
check "a short pause" applied pause --for 200ms || diag "$(cat "$tmp/out")"
check "it also resumes when the fault ends" wait_until 60 is_in S
check "a kill" applied kill || diag "$(cat "$tmp/out")"
wait_gone 60 $own && wait $own 2>/dev/null
is "it is killed" 137 $?
sleep 1000 &
own=$!
cat >"$tmp/twice.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  endpoints: {p: "pid:$own"}
  faults: [{name: k, at: 0s, every: 2s, times: 2, for: 1s, to: p, kill: true}]
YAML
like "a second kill that finds no process is reported" 'k: reached no process of p at \+2\.' \
	"$("$CHAOS" run --out "$tmp/twice" "$tmp/twice.yaml" 2>&1 </dev/null)"
wait_gone 60 $own && wait $own 2>/dev/null
own=''
# shellcheck disable=SC2016 # for the other shell
like "the parent of chaos is not killed" 'kill: 0 processes.* alive$' \
	"$(bash -c '"$0" inject kill --allow-host --to pid:$$ 2>&1; echo alive' "$CHAOS" | paste -sd ' ')"

cat >"$tmp/y.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  lab: {nodes: {n1: {run: "sleep 1000.$$"}}}
  faults: [{name: stop, at: 0s, to: n1, pause: true}]
YAML
"$CHAOS" run --out "$tmp/killed" "$tmp/y.yaml" >"$tmp/out" 2>&1 </dev/null &
run=$!
check "a lab node is paused" wait_until 60 grep -q "pause on n1: 1 process" "$tmp/out"
kill -KILL $run
none_left() { ! pgrep -f "^sleep 1000\.$$" >/dev/null; }
check "and exits with chaos" wait_until 60 none_left
wait $run 2>/dev/null
run=''

# shellcheck disable=SC2086 # words
refused() { like "refused: $1" "$2" "$("$CHAOS" inject $1 --for 1s 2>&1)"; }
refused "pause --to cidr:10.0.0.0/8" "selects no processes"
refused "restart --to pid:$$" "acts on a lab node"
refused "pause loss 1% --to pid:$$" "expected a fault for each"
refused "pause --to pid:$$ --port 80" "applies to packets"
finish
