#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# alone
#
# test_abnormal_exits.sh: unplanned ends of a run: it is stopped past its deadline, the disk fills up, a server dies, a
# namespace disappears, or the terminal closes.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_chaos

make_pair
light_experiment >"$work/light.yaml"
snapshot a b >"$work/before"

# None of 30 pings in 6 s gets a reply: ping exits with 1 only in that case.
stays_silent() { ! ip netns exec a ping -q -n -c 30 -i 0.2 -W 0.3 192.0.2.2; }

# --- SIGSTOP: user space does nothing, and the BPF programs enforce the deadline ---

for mode in tcx clsact; do
	start "$CHAOS" inject partition --isolate netns:a --for 3s --attach $mode
	check "$mode: a fault is active" wait_until 10 silent a 192.0.2.2
	kill -STOP "$pid"
	check "$mode: the fault ends on time while the process is stopped" wait_until 4 can_ping a 192.0.2.2
	kill -CONT "$pid"
	ends "$mode: the process exits when it is continued" 10
	is "$mode: with status 0" 0 "$status"
	as_before "$mode: nothing is left" "$work/before" a b

	start "$CHAOS" inject partition --isolate netns:a --for 25s --attach $mode
	check "$mode: a long fault is active" wait_until 10 silent a 192.0.2.2
	kill -STOP "$pid"
	if [ $mode = clsact ]; then
		check "$mode: filters outlive their process, so the fault has a lease" wait_until 7 can_ping a 192.0.2.2
		kill -CONT "$pid"
		check "$mode: the fault resumes with the process" wait_until 5 silent a 192.0.2.2
		like "$mode: and the lapse is reported" "fault was off" "$(cat "$work/out")"
	else
		check "$mode: links do not outlive their process, so the fault stays active" stays_silent
		kill -CONT "$pid"
	fi
	kill -INT "$pid"
	ends "$mode: interrupted" 10
	as_before "$mode: nothing is left of that" "$work/before" a b

	start "$CHAOS" inject partition --isolate netns:a --attach $mode
	check "$mode: a leased fault is active" wait_until 10 silent a 192.0.2.2
	kill -STOP "$pid"
	check "$mode: stopped, its lease expires" wait_until 7 can_ping a 192.0.2.2
	like "$mode: status says that it does not respond" "does not respond" "$("$CHAOS" status)"
	check "$mode: clear ends it" "$CHAOS" clear
	ends "$mode: the process is gone" 5
	as_before "$mode: nothing is left of it" "$work/before" a b
done

# --- SIGKILL of a fault on lo ---

for n in 1 2; do
	start "$CHAOS" inject delay 100ms --from netns:a --to netns:a
	check "lo $n: a delay is active" wait_until 10 grep -q armed "$work/out"
	check "lo $n: packets return" can_ping a 192.0.2.1
	check "lo $n: clear --crashed leaves it alone" "$CHAOS" clear --crashed
	check "lo $n: it is still active" wait_until 10 active
	check "lo $n: packets still return" can_ping a 192.0.2.1
	kill -KILL "$pid"
	ends "lo $n: SIGKILL ends it" 10
done
rm -r /run/chaos/inject-* # the state that `chaos status` shows until the next run
as_before "lo: nothing is left of two that were killed, without a chaos clear" "$work/before" a b

# --- the run directory's disk is full ---

mkdir "$work/small"
mount -t tmpfs -o size=1m chaos-small "$work/small"
snapshot a b >"$work/with-disk"
head -c 900k /dev/zero >"$work/small/ballast"
sed 's|50/s|2000/s|' "$work/light.yaml" >"$work/busy.yaml"
start "$CHAOS" run --out "$work/small/run" "$work/busy.yaml"
ends "a full disk ends the run" 30
is "a full disk: failed at run time" 3 "$status"
like "a full disk: it is reported" "No space left" "$(cat "$work/out")"
is "a full disk: the record has the final status" failed "$(tail -n 1 "$work/small/run/events.jsonl" | jq -r .status)"
is "a full disk: no report path is printed" 0 "$(grep -c '^Report:' "$work/out")"
as_before "a full disk: nothing is left" "$work/with-disk" a b
umount "$work/small"

# --- the run directory is deleted ---

start "$CHAOS" run --out "$work/deleted" "$work/light.yaml"
check "the run has started" wait_until 20 grep -qs '"op"' "$work/deleted/events.jsonl"
rm -rf "$work/deleted"
ends "a deleted run directory ends the run" 15
is "a deleted run directory: failed at run time" 3 "$status"
like "a deleted run directory: it is reported" "was deleted or moved" "$(cat "$work/out")"
as_before "a deleted run directory: nothing is left" "$work/before" a b

# --- a server dies during the run ---

sed 's|"redis-server.*"|&, "sleep 2"|' "$work/light.yaml" >"$work/dies.yaml"
start "$CHAOS" run --out "$work/dies" "$work/dies.yaml"
ends "a command that exits does not abort the run" 30
like "the run exits with its verdict" '^[01]$' "$status"
is "the command's exit is recorded" 2 "$(grep -c '"event": *"exited"' "$work/dies/events.jsonl")"
is "the run is recorded to its end" complete \
	"$(tail -n 1 "$work/dies/events.jsonl" | jq -r 'select(.type == "end") | .status')"
as_before "nothing is left" "$work/before" a b

# --- a namespace is deleted during the run ---

ip netns add c
ip link add eth1 netns c type veth peer name eth1 netns b
ip -n c addr add 198.51.100.1/24 dev eth1
ip -n b addr add 198.51.100.2/24 dev eth1
ip -n c link set eth1 up
ip -n b link set eth1 up
wait_until 5 can_ping b 198.51.100.1
start "$CHAOS" inject partition --isolate netns:c --for 4s
check "the namespace is isolated" wait_until 10 silent b 198.51.100.1
ip -n b link del eth1
ip netns del c
ends "a deleted namespace: the run ends on time" 10
is "a deleted namespace: no error" 0 "$status"
as_before "nothing is left, not even the namespace" "$work/before" a b

# --- the run is ended from outside ---

start "$CHAOS" run --out "$work/hup" "$work/light.yaml"
check "a run is active" wait_until 10 active
kill -HUP "$pid"
ends "a terminal that closes ends it" 20
is "a terminal that closes: interrupted" 130 "$status"
like "the report names the signal" 'interrupted \(SIGHUP\)' "$(jq -r '.findings[]' "$work/hup/summary.json")"
like "the partial record has a report" "html" "$(head -c 200 "$work/hup/report.html")"
as_before "a terminal that closes: nothing is left" "$work/before" a b

start "$CHAOS" run --out "$work/stop" "$work/light.yaml"
check "another run is active" wait_until 10 active
check "chaos stop ends it" "$CHAOS" stop
ends "chaos stop: the process is gone" 5
is "chaos stop: interrupted" 130 "$status"
as_before "chaos stop: nothing is left" "$work/before" a b

# --- two at once ---

start "$CHAOS" inject partition --isolate netns:a
first=$pid
check "the first fault is active" wait_until 10 silent a 192.0.2.2
start "$CHAOS" inject loss 100% --from netns:b --to netns:a --attach clsact
two_runs() { [ "$("$CHAOS" status --json | jq length)" = 2 ]; }
check "two runs are active" wait_until 60 two_runs
kill -INT "$first"
wait "$first"
check "ending the first leaves the second active" wait_until 5 silent b 192.0.2.1
kill -INT "$pid"
ends "the second ends" 10
check "traffic passes" can_ping a 192.0.2.2
as_before "two at once: nothing is left" "$work/before" a b

finish
