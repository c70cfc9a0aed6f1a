#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# child_start.sh: runs with an absolute start time (--start-at): two start together, one is joined midway, one has
# already ended.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "no jq"

a=sta$$ b=stb$$ peer=stp$$ bg=()
tmp=$(mktemp -d)

cleanup()
{
	local ns

	kill_own KILL "${bg[@]}"
	wait_gone 60 "${bg[@]}"
	for ns in $a $b $peer; do
		ip netns del "$ns" 2>/dev/null
	done
	umount -l "$tmp/bpf" 2>/dev/null
	forget_runs "\"$tmp/"
	rm -rf "$tmp"
}
trap cleanup EXIT

for ns in $a $b $peer; do
	ip netns add "$ns"
	ip -n "$ns" link set lo up
done
n=1
for ns in $a $b; do
	ip -n "$ns" link add eth0 type veth peer name "e$n" netns $peer
	ip -n "$ns" addr add "10.77.$n.1/24" dev eth0
	ip -n $peer addr add "10.77.$n.2/24" dev "e$n"
	ip -n "$ns" link set eth0 up
	ip -n $peer link set "e$n" up
	n=$((n + 1))
done

# reach NETNS [SECONDS]
reach()
{
	local net=1

	[ "$1" = $a ] || net=2
	ip netns exec "$1" ping -n -q -c 1 -W "${2-10}" 10.77.$net.2
}
is_blocked()
{
	! reach "$1" 0.3
}

# experiment NETNS DURATION FAULT
experiment()
{
	cat >"$tmp/$1.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: start}
		spec:
		  seed: 7
		  duration: $2
		  endpoints:
		    it: {netns: $1}
		  faults:
		    - $3
	END
}

# child NETNS OUT START_NS [OPTION...]
child()
{
	"$CHAOS" run --out "$tmp/$2" --start-at "$3" --live "$tmp/$2.json" --no-report "${@:4}" "$tmp/$1.yaml" \
		>"$tmp/$2.log" 2>&1 &
	child=$!
	bg+=("$child")
}

live()
{
	jq -r "$2" "$tmp/$1.json" 2>/dev/null
}
phase()
{
	[ "$(live "$1" .phase)" = "$2" ]
}
now_ns()
{
	echo "${EPOCHREALTIME/./}000"
}
# recorded OUT FILTER: applies a jq filter to the run's events.
recorded()
{
	jq -r "$2" "$tmp/$1/events.jsonl"
}

# start_ahead NETNS...: starts a run in each namespace, with that name and the same start time t0, and sets children.
# Checks their state before t0. If the host is too slow for that, it starts them again with a later t0.
start_ahead()
{
	local lead ns state

	for lead in 4 60; do
		[ $lead = 4 ] || flaky "the runs were not armed within 4 s"
		t0=$(($(now_ns) + lead * 1000000000)) children=() state=''
		for ns; do
			rm -rf "${tmp:?}/$ns" "$tmp/$ns.json"
			child "$ns" "$ns" $t0
			children+=("$child")
		done
		for ns; do
			wait_until 60 eval 'phase $ns armed || phase $ns fault'
			phase "$ns" armed && reach "$ns" 1 >/dev/null && [ ! -s "$tmp/$ns/events.jsonl" ] && state+=" $ns"
		done
		[[ $(now_ns) -ge $t0 && $lead -lt 60 ]] || break
		kill_own TERM "${children[@]}"
	done
	is "before the start: armed, reachable, and nothing is recorded" " $*" "$state"
}

# --- two runs start together --------------------------------------------------------------------------

# Sends a packet every 2 ms. On SIGTERM it prints an upper bound of the gaps between two packets, in seconds.
cat >"$tmp/send.py" <<-'END'
	import signal, socket, sys, time
	signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
	s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
	gap, last = 0, time.monotonic()
	while not signal.sigtimedwait([signal.SIGTERM], 0.002):
	    before = time.monotonic()
	    s.sendto(b"x", (sys.argv[1], 9))
	    gap, last = max(gap, time.monotonic() - last), before
	print(gap)
END

for ns in $a $b; do
	experiment "$ns" 300s '{name: cut, at: 0s, for: 300s, partition: {isolate: [it]}}'
	reach "$ns" >/dev/null || fail "$ns reaches the other end"
done
ip netns exec $a python3 "$tmp/send.py" 10.77.1.2 >"$tmp/gap-$a" &
send_a=$!
ip netns exec $b python3 "$tmp/send.py" 10.77.2.2 >"$tmp/gap-$b" &
send_b=$!
bg+=("$send_a" "$send_b")
sent()
{
	[ "$(ip -n "$1" -s -j link show eth0 | jq '.[].stats64.tx.packets')" -gt 50 ]
}
check "both send" wait_until 60 eval "sent $a && sent $b"
start_ahead $a $b
hit()
{
	[ "$(live "$1" '.faults[0].first_hit_at_s != null')" = true ]
}
check "both drop" wait_until 90 eval 'hit $a && hit $b'
kill -TERM $send_a $send_b
wait $send_a $send_b
# A sender's first packet after the start is at most one gap later. 1 ms allows for the error of reading two clocks.
for x in $a $b; do
	at=$(live "$x" '.faults[0].first_hit_at_s')
	gap=$(cat "$tmp/gap-$x")
	diag "$x: the first drop at $at s, packets at most $gap s apart"
	check "$x: the first packet after the start is dropped" \
		jq -en --argjson at "$at" --argjson gap "$gap" '$at >= 0 and $at <= $gap + 0.001'
done
kill -TERM "${children[@]}"
wait "${children[0]}"
is "a exits cleanly" 130 $?
wait "${children[1]}"
is "b exits cleanly" 130 $?
is "both records have the same start time" "$t0 $t0" \
	"$(for x in $a $b; do recorded "$x" 'select(.type == "run").start_realtime_ns'; done | xargs)"
check "the faults are removed" eval "reach $a && reach $b"

# --- joined midway -------------------------------------------------------------------------------------

# The run is 4 units from its end. If the host is too slow to join it before the last window ends, the unit grows.
for unit in 1 10; do
	[ $unit = 1 ] || flaky "the run was joined too late"
	experiment $a $((20 * unit))s \
		"{name: cut, at: ${unit}s, for: $((2 * unit))s, every: $((4 * unit))s, times: 5, partition: {isolate: [it]}}"
	unit_ns=$((unit * 1000000000))
	rm -rf "$tmp/late"
	child $a late $(($(now_ns) - 16 * unit_ns))
	wait $child
	status=$?
	joined=$(recorded late 'select(.type == "run").joined_ns')
	diag "joined at $joined ns"
	[ -z "$joined" ] || [ "$joined" -ge $((18 * unit_ns)) ] || break
done
is "joined near its end, it exits with 0" 0 "$status"
is "its windows keep their original times" $((17 * unit_ns)),$((19 * unit_ns)) \
	"$(recorded late 'select(.type == "run").faults[0].windows[4] | map(tostring) | join(",")')"
check "past occurrences are not recorded" test "$(recorded late 'select(.type == "fault" and .event == "armed").occurrence')" = 4
check "the last occurrence is not armed before the join" test \
	"$(recorded late 'select(.type == "fault" and .event == "armed").t_ns')" -ge "$joined"
check "and ends on schedule" test "$(recorded late 'select(.type == "fault" and .event == "cleared").t_ns')" = $((19 * unit_ns))

# The start is before this host booted, so its monotonic clock cannot represent it.
up=$(cut -d. -f1 /proc/uptime)
experiment $a $((up + 7200))s "{name: cut, at: 10s, for: $((up + 7100))s, partition: {isolate: [it]}}"
child $a old $(($(now_ns) - (up + 3600) * 1000000000))
check "a run that started before boot is active too" wait_until 60 phase old fault
check "it partitions" is_blocked $a
kill -TERM $child
wait $child
is "and exits cleanly" 130 $?
"$CHAOS" report "$tmp/old" >/dev/null 2>"$tmp/old.err"
# The exit status is that of the verdict.
like "its record can be read" '^[01]$' "$?$(cat "$tmp/old.err")"

experiment $a 300s '{name: cut, at: 10s, for: 280s, partition: {isolate: [it]}}'
child $a in $(($(now_ns) - 60000000000))
check "a fault whose window has started becomes active" wait_until 60 phase in fault
check "it partitions" is_blocked $a
kill -TERM $child
wait $child
is "and exits cleanly" 130 $?
check "a is reachable again" reach $a

# --- killed, then resumed by another process -------------------------------------------------------------

# clsact filters outlive their process without being pinned. Linux before 6.6 has no other attach mode.
mkdir "$tmp/bpf"
if mount -t bpf bpf "$tmp/bpf"; then
	start=$(now_ns)
	child $a killed "$start" --attach clsact --pins "$tmp/bpf/run"
	check "with clsact the fault is active" wait_until 60 phase killed fault
	{ kill -9 $child && wait $child; } 2>/dev/null
	check "it stays active after the process is killed" is_blocked $a
	child $a next "$start" --attach clsact --pins "$tmp/bpf/run"
	check "the next process resumes it" wait_until 60 phase next fault
	check "it partitions" is_blocked $a
	kill -TERM $child
	wait $child
	check "a is reachable again" reach $a
	is "neither has left a filter or a qdisc" "" "$(tc -n $a filter show dev eth0 ingress)$(tc -n $a qdisc show dev eth0 clsact)"

	# A fault that a packet triggers after the kill would have no process to end it.
	experiment $a 300s '{name: cut, at: 0s, after: {packets: 3}, for: 280s, partition: {isolate: [it]}}'
	child $a waits "$(now_ns)" --pins "$tmp/bpf/run"
	check "a fault waits for its packet trigger" wait_until 60 phase waits baseline
	{ kill -9 $child && wait $child; } 2>/dev/null
	like "after the kill it does not start" " 8 received" "$(ip netns exec $a ping -n -q -c 8 -i 0.1 -W 10 10.77.1.2)"
	experiment $a 300s '{name: cut, at: 10s, for: 280s, partition: {isolate: [it]}}'
	umount "$tmp/bpf"
else
	skip "pinned links" "no bpffs"
fi

# --- already ended ------------------------------------------------------------------------------------

child $a over $(($(now_ns) - 301000000000))
wait $child
is "a run past its end does nothing" 0 $?
like "and reports that" "ended .* ago" "$(cat "$tmp/over.log")"
check "no directory" test ! -e "$tmp/over"
is "the final status" "end complete" "$(live over '[.phase, .status] | join(" ")')"

# --- no fixed duration ----------------------------------------------------------------------------------

experiment $a until-stopped '{name: cut, at: 0s, partition: {isolate: [it]}}'
start_ahead $a
check "without a duration, the fault starts too" wait_until 90 phase $a fault
check "it partitions" is_blocked $a
kill -TERM $child
wait $child
is "stopping it is its normal exit" 0 $?
check "a is reachable again" reach $a

# stop_when_armed OUT COMMAND...: runs that experiment with a report, and stops it after the command.
stop_when_armed()
{
	"$CHAOS" run --out "$tmp/$1" --live "$tmp/$1.json" "$tmp/$a.yaml" >"$tmp/$1.log" 2>&1 &
	child=$!
	bg+=("$child")
	wait_until 90 phase "$1" fault && "${@:2}"
	kill -TERM $child
	wait $child
	result="$? $(jq -r .verdict "$tmp/$1/summary.json")"
}
stop_when_armed hit is_blocked $a
is "with a report, a stop is its end, so it can pass" "0 pass" "$result" || diag "$(cat "$tmp/hit.log")"
experiment $a until-stopped '{name: cut, at: 0s, to: it, loss: 100%, match: {ports: [9]}}'
stop_when_armed no-hit true
is "and the exit status is that of its verdict" "1 unknown" "$result" || diag "$(cat "$tmp/no-hit.log")"

# --- before the start ------------------------------------------------------------------------------------

child $a early $(($(now_ns) + 300000000000))
check "a run with a much later start is armed" wait_until 60 phase early armed
kill -TERM $child
wait $child
is "it can be stopped before the start" 0 $?
is "and reports the interruption" "end interrupted" "$(live early '[.phase, .status] | join(" ")')"

# --- exit with the parent ----------------------------------------------------------------------------------

experiment $a 300s '{name: cut, at: 0s, for: 300s, partition: {isolate: [it]}}'
bash -c '"$0" run --out "$1/orphan" --live "$1/orphan.json" --no-report --with-parent $$ "$2" >"$1/orphan.log" 2>&1 &
	echo $! >"$1/orphan.pid"; wait' "$CHAOS" "$tmp" "$tmp/$a.yaml" &
parent=$!
bg+=("$parent")
disown
check "a run with --with-parent starts" wait_until 60 phase orphan fault
wait_until 60 test -s "$tmp/orphan.pid"
bg+=("$(cat "$tmp/orphan.pid")")
check "it partitions" is_blocked $a
kill -9 $parent
check "it exits when the parent is killed" wait_gone 60 "$(cat "$tmp/orphan.pid")"
check "a is reachable again" reach $a
is "it exited cleanly" "end interrupted" "$(live orphan '[.phase, .status] | join(" ")')"
"$CHAOS" run --out "$tmp/none" --with-parent 1 "$tmp/$a.yaml" >/dev/null 2>&1
is "a run whose parent has already exited does nothing" 130 $?
check "no directory" test ! -e "$tmp/none"
finish
