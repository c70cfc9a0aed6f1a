#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# Whatever keeps chaos from applying its faults is recorded as an impairment: a stalled controller, a hook that another
# program removes, and guards that can no longer be evaluated. Periodic pulses do not need the controller.
. "$(dirname "$0")/../lib/tap.sh"
command -v jq >/dev/null || skip_all "jq is not installed"
. "$(dirname "$0")/tools/pair.sh"

pair_cleanup() { kill_own CONT "$fault" "$victim"; }
victim='' n=0

# start ARGUMENT...: runs chaos with a new run directory, until its fault is active.
start()
{
	dir=$tmp/run$((++n))
	start_and_wait_armed "$@" -o "$dir"
}
ended()
{
	wait "$fault"
	status=$? fault=''
}
record() { jq -cs "$1" "$dir/events.jsonl"; }
kinds() { record '[.[] | select(.type == "impairment").kind] | unique'; }
# A stall of the host adds these kinds.
other_kinds()
{
	[[ $(kinds) != *_missed* ]] || flaky "a stall has added an impairment: $(kinds)" >&2
	kinds | jq -c '. - ["member_missed", "window_missed"]'
}
is_impaired() { grep -q '"not_attached"' "$dir/events.jsonl"; }
can_ping() { ip netns exec "$A" ping -q -n -c 1 -W 0.2 192.0.2.2 >/dev/null; }
silent() { ! can_ping; }
# flips N: the network is cut and heals N times.
flips()
{
	for _ in $(seq "$1"); do
		wait_until 60 silent && wait_until 60 can_ping || return 1
	done
}

# --- a stalled controller ---

if "$CHAOS" doctor --json | jq -e '.features[] | select(.name == "tcx").ok' >/dev/null; then
	start inject partition --isolate "netns:$A" --for 600ms --every 1200ms --times 400 --attach tcx
	kill -STOP "$fault"
	check "pulses go on while the controller is stopped" flips 4
	kill -CONT "$fault"
	heal
	is "which is no impairment" '[]' "$(kinds)"
	is "each is recorded at its time" '[0,600,1200,1800,2400,3000]' \
		"$(record '[.[] | select(.event == "armed" or .event == "cleared").t_ns / 1e6][:6]')"
else
	skip "pulses go on while the controller is stopped" "no tcx"
fi

start inject partition --isolate "netns:$A" --for 10m --attach clsact
kill -STOP "$fault"
check "the lease of a stopped controller ends" wait_until 60 can_ping
kill -CONT "$fault"
check "the fault resumes with the controller" wait_until 60 silent
heal
is "the lapse is an impairment" '["lease_lapsed"]' "$(kinds)"
is "for which the fault is not recorded as armed" \
	"$(record '[.[] | select(.type == "impairment") | .from_ns, .to_ns]')" \
	"$(record '[.[] | select(.event == "armed" or .event == "cleared").t_ns][1:3]')"
like "chaos inject says so" "the faults were not applied as requested" "$(cat "$tmp/fault")"

sleep 1000 &
victim=$!
bg+=("$victim")
# If this script is stalled, the pause ends before the controller is stopped.
for attempt in 1 2; do
	[ $attempt = 1 ] || flaky "the pause ended before the controller was stopped"
	start inject pause --to "pid:$victim" --for 2s
	# A controller that is stopped while it still looks for the process would also begin late.
	wait_until 2 grep -qi '^State:.t' "/proc/$victim/status"
	kill -STOP "$fault"
	grep -q cleared "$tmp/fault" || break
	kill -CONT "$fault"
	ended
done
sleep 4 # the length of the stall
kill -CONT "$fault"
ended
is "a pause that ends late is an impairment" '["window_overrun"]' "$(other_kinds)"
is "and is recorded with its real end" true "$(record 'any(.event == "cleared" and .t_ns >= 3e9)')"
is "chaos inject then exits with 1" 1 "$status"

# --- devices and hooks ---

start inject partition --isolate "netns:$A" --attach clsact
ip -n "$A" link add extra type veth peer name extra-peer
check "a new device gets a hook" wait_until 60 eval "tc -n $A filter show dev extra egress | grep -q bpf"
ip -n "$A" link del extra
check "its removal is noticed" wait_until 60 grep -q "is gone" "$tmp/fault"
is "a device that comes and goes is no impairment" '[]' "$(other_kinds)"
tc -n "$A" qdisc del dev eth0 clsact
check "a hook that is removed is an impairment" wait_until 60 is_impaired
check "and is attached again" wait_until 60 silent
heal
is "its kind" '["not_attached"]' "$(other_kinds)"

# --- guards ---

cat >"$tmp/guard.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: guard}
spec:
  duration: 10m
  endpoints: {a: {netns: $A}, b: {netns: $B}}
  faults: [{name: cut, at: 0s, partition: {halves: [a, b]}}]
  guard: [{when: "faults[cut].dropped > 1000000"}]
END
# The analysis worker is the child that the OOM killer would choose.
find_worker()
{
	for victim in $(pgrep -P "$fault"); do
		[ "$(cat "/proc/$victim/oom_score_adj")" = 1000 ] && return
	done
	victim=''
	return 1
}
for signal in KILL STOP; do
	start run "$tmp/guard.yaml"
	wait_until 60 find_worker
	kill -$signal "$victim"
	check "SIG$signal to the process that evaluates the guards heals the network" wait_until 60 can_ping
	ended
	is "the run is aborted" '3 ["guard_lost"] aborted' "$status $(kinds) $(record 'last.status' | tr -d '"')"
	check "and still has its report" test -s "$dir/report.html"
done

sed 's|^  guard:.*|  observe: {workloads: [{name: w, system: http, url: "http://192.0.2.2/", endpoints: [a], rate: 5/s}]}\
  guard: [{when: latency.intended.p99 > 5m}]|' "$tmp/guard.yaml" >"$tmp/latency.yaml"
start run "$tmp/latency.yaml"
check "a guard whose limit is beyond the timeout of the requests ends the run" \
	wait_until 60 grep -qs 'requests timed out before they could reach the limit' "$dir/events.jsonl" || kill "$fault"
ended
is "as aborted" '3 aborted' "$status $(record 'last.status' | tr -d '"')"

# --- clients that die, and a fault that cannot be applied ---

sed 's|^  guard:.*|  observe: {workloads: [{name: w, system: http, url: "http://192.0.2.2/", endpoints: [a], rate: 2/s}]}|' \
	"$tmp/guard.yaml" >"$tmp/clients.yaml"
start run "$tmp/clients.yaml"
wait_until 60 grep -q '"type":"op"' "$dir/events.jsonl"
mapfile -t clients < <(pgrep -P "$fault" | grep -Fx "$(ip netns pids "$A")")
kill -KILL "${clients[@]}"
ended
is "clients that die end the run" '3 true' "$status $(record 'any(.kind == "worker_lost")')"

# A process can have only one tracer, and this one makes its parent that tracer.
python3 -c 'import ctypes, time; ctypes.CDLL(None).ptrace(0, 0, 0, 0); time.sleep(1000)' &
victim=$!
wait_until 60 grep -q '^TracerPid:.[1-9]' "/proc/$victim/status"
dir=$tmp/traced
"$CHAOS" inject pause --to "pid:$victim" --for 1s -o "$dir" >"$tmp/fault" 2>&1
is "a pause that cannot be applied" '1 true' "$? $(record 'any(.kind == "fault_failed")')" || diag "$(cat "$tmp/fault")"
is "is not explained by idle targets" 1 "$(grep -c '^chaos: nothing was hit$' "$tmp/fault")"
kill -KILL "$victim"

# --- established connections in a lab, whose namespaces are reached through their processes ---

cat >"$tmp/existing.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: existing}
spec:
  duration: 10m
  lab:
    nodes:
      db: {run: 'socat TCP-LISTEN:7,fork EXEC:cat', ready: {tcp: 7, within: 60s}}
      app: {sh: true, run: 'while echo x; do sleep 0.1; done | socat - TCP:${db.ip}:7,retry=1000,interval=0.05'}
  faults: [{name: dead, at: 0s, for: 1s, every: 2s, from: app, to: db, match: {connections: existing}, loss: 100%}]
END
start run "$tmp/existing.yaml"
check "a fault on existing connections hits those of a lab" wait_until 60 grep -q "first packet hit" "$tmp/fault"
heal
finish
