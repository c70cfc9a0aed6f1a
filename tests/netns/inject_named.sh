#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# A detached fault with a name is replaced without a gap, and stopped by that name.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

name=link$$ other=other$$
# shellcheck disable=SC2317 # called on exit
pair_cleanup()
{
	"$CHAOS" stop "$name" >/dev/null 2>&1
	"$CHAOS" stop "$other" >/dev/null 2>&1
}
detach()
{
	"$CHAOS" inject "$@" --from "netns:$A" --to "netns:$B" --for 4m --detach --rcu-expedited on 2>&1
}
runs()
{
	"$CHAOS" status | grep -c "^$1-"
}
pings()
{
	ip netns exec "$A" ping -nqc1 -W"$1" 192.0.2.2 >/dev/null
}

check "the link works" pings 60
"$CHAOS" inject partition --from "netns:$A" --to "netns:$B" --for 4m --detach --name "$name" >/dev/full 2>/dev/null
is "a fault whose name cannot be printed is ended" "3 0" "$? $(runs "$name")"
is "--id names a dns fault" "$other" "$(detach dns nxdomain --name db.example --id "$other")"
is "--detach prints the name" "$name" "$(detach partition --name "$name")"
ip netns exec "$A" ping -nq -i 0.002 192.0.2.2 >"$tmp/ping" &
pinger=$!
bg+=($!)
for fault_args in "loss 100%" partition "loss 100%"; do
	# shellcheck disable=SC2086 # the fault and its value
	is "$fault_args replaces it" "$name" "$(detach $fault_args --name "$name")"
done
like "an invalid fault is refused" "out of range" "$(detach loss 200% --name "$name")"
kill -INT $pinger
wait $pinger
like "no packet has passed meanwhile" "[1-9][0-9]* packets transmitted, 0 received" "$(cat "$tmp/ping")"
is "one run has the name" 1 "$(runs "$name")"

serve "$B" 7
like "--after warns that the earlier fault has no counts" "warning: .*--after" "$(detach delay 1ms --after 1kb --name "$name")"
wait_until 60 echoes "$A" 192.0.2.2 7
coproc client { exec ip netns exec "$A" socat - TCP:192.0.2.2:7 2>/dev/null; }
bg+=($!)
# answer TEXT: sets $length to the number of bytes that are echoed on that connection.
answer()
{
	local line

	echo "$1" >&"${client[1]}" && read -rt 60 line <&"${client[0]}"
	length=${#line}
}
answer "$(printf %02000d 0)"
is "a connection sends more than --after" 2000 "$length"
is "the next fault with --after does not warn" "$name" "$(detach reset --after 1kb --name "$name")"
answer x
is "and hits that connection at once" 0 "$length"
check "but not a new one" wait_until 60 echoes "$A" 192.0.2.2 7
for n in 1 2; do
	detach loss 100% --connections 30% --name "$name" --out "$tmp/ratio$n" >/dev/null
done
seed_of()
{
	grep -om1 '"seed": *"\?[0-9]*' "$tmp/$1/events.jsonl" || echo "none in $1"
}
is "a replacement has the same seed, and so the same connections" "$(seed_of ratio1)" "$(seed_of ratio2)"

detach ttl 9 --name "$name" >/dev/null
check "the earlier fault is gone" pings 60
like "it is stopped by its name" "ended; ttl" "$("$CHAOS" stop "$name")"
is "only that one" "0 1" "$(runs "$name") $(runs "$other")"

"$CHAOS" inject ttl 9 --from "netns:$A" --to "netns:$B" --for 10m --detach --name "$name" 3>"$tmp/inherited" >/dev/null
is "a detached fault closes the descriptors of its caller" "" "$(find /proc/[0-9]*/fd -lname "$tmp/inherited" 2>/dev/null)"
printf '%s\n' "apiVersion: netchaos.dev/v1alpha1" "kind: Experiment" "metadata: {name: $name}" \
	"spec: {duration: 10m, lab: {nodes: {n1: {run: sleep 600}}}}" >"$tmp/same.yaml"
"$CHAOS" run "$tmp/same.yaml" --out "$tmp/same" >/dev/null 2>&1 &
experiment=$!
bg+=("$experiment")
check "an experiment has the same name" wait_until 60 test -s "$tmp/same/events.jsonl"
is "the name stops the fault first" 1 "$("$CHAOS" stop "$name" | wc -l)"
like "and then the experiment" "ended$" "$("$CHAOS" stop "$name")"
wait "$experiment"

# Even a process that sleeps is scheduled when it is resumed, and so has more context switches.
for n in 1 2; do
	sleep 600 &
	bg+=($!)
done
first=${bg[-2]} second=${bg[-1]}
pause()
{
	"$CHAOS" inject pause "$@" --for 4m --detach --name "$name" --rcu-expedited on 2>&1
}
is_paused()
{
	[ "$(cut -d' ' -f3 "/proc/$1/stat")" = t ]
}
is_free()
{
	grep -q '^TracerPid:.0' "/proc/$1/status"
}
switches()
{
	grep ctxt_switches "/proc/$1/status"
}
pause --to "pid:$first" --to "pid:$second" --out "$tmp/paused" >/dev/null
wait_until 60 is_paused "$first" && wait_until 60 is_paused "$second"
tracer=$(awk '/^Tgid/ { print $2 }' "/proc/$(awk '/^TracerPid/ { print $2 }' "/proc/$first/status")/status")
before=$(switches "$first")
is "a pause replaces a pause without a warning" "$name" "$(pause --to "pid:$first" --to "pid:$second")"
is "and again, for fewer processes" "$name 1" "$(pause --to "pid:$first") $(runs "$name")"
is "the process has not run in between" "$before" "$(switches "$first")"
check "the one that is no longer selected is resumed" wait_until 60 is_free "$second"
like "the last one is stopped" "ended; pause" "$("$CHAOS" stop "$name")"
check "which resumes the process" wait_until 60 is_free "$first"
check "and ends its tracer" wait_gone 60 "$tracer"
pause --to "pid:$first" >/dev/null && pause --to "pid:$first" >/dev/null
id=$("$CHAOS" status | grep -o "^$name-[^ ]*")
kill -KILL "$(jq .pid "/run/chaos/$id/info.json")"
check "so does a SIGKILL of the replacement" wait_until 60 is_free "$first"
forget_runs "\"$name\""
sh -c 'python3 -c "import threading, time; threading.Thread(target=time.sleep, args=(300,)).start(); open(\"$1\", \"w\")" &
	echo $! >"$1.pid"; wait' sh "$tmp/threads" &
parent=$!
wait_until 60 test -e "$tmp/threads" -a -s "$tmp/threads.pid"
pause --to "pid:$(<"$tmp/threads.pid")" >/dev/null
kill -KILL "$(<"$tmp/threads.pid")"
check "a parent learns that its paused child was killed" wait_gone 20 "$parent"
"$CHAOS" stop "$name" >/dev/null
like "a name needs --detach" "only a fault with --detach" "$("$CHAOS" inject loss 1% --to "netns:$B" --name x --for 1s 2>&1)"
like "an invalid name" "^chaos: --name: " "$(detach loss 1% --name ../x)"
finish
