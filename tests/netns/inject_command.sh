#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# `chaos inject FAULT -- COMMAND`: the fault covers exactly the command, whose signals and exit status pass through.
# shellcheck disable=SC2016 # what sh -c expands
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

serve "$B" 7000
limit=30
check "the server responds" wait_until 60 echoes "$A" 192.0.2.2 7000
connect='exec 3<>/dev/tcp/192.0.2.2/7000 && echo hello >&3 && read -r line <&3 && echo "$line"'
reset=("$CHAOS" inject reset --from "netns:$A" --to "netns:$B")

out=$("${reset[@]}" -- ip netns exec "$A" bash -c "($connect) 2>/dev/null || { echo refused; exit 7; }" 2>"$tmp/err")
is "the exit status is the command's" 7 $?
is "its first packet is hit, and standard output is its own" refused "$out"
like "the counters go to standard error" "reset: packets: [1-9]" "$(cat "$tmp/err")"
check "the fault has ended with the command" echoes "$A" 192.0.2.2 7000

# The last packets of that connection would be hits.
wait_until 60 sh -c "! ip netns exec $A ss -Htn exclude time-wait | grep -q ."
out=$(echo input | "${reset[@]}" -- cat 2>"$tmp/err")
is "a fault that hit nothing is a failure" "1 input" "$? $out"
like "... with a message" "nothing was hit" "$(cat "$tmp/err")"

out=$("$CHAOS" inject loss 0.0001% --seed 1 --from "netns:$A" --to "netns:$B" -- ip netns exec "$A" bash -c "($connect)" 2>"$tmp/err")
is "so is a loss that dropped nothing" "1 hello" "$? $out"
like "... with its own message" "matched packets, but affected none" "$(cat "$tmp/err")"

out=$("${reset[@]}" --nth 1000 -- ip netns exec "$A" bash -c "($connect)" 2>"$tmp/err")
is "so is a condition that excludes all packets" "1 hello" "$? $out"
like "... which the message names" "try without .nth." "$(cat "$tmp/err")"

out=$(nsenter --net="/run/netns/$A" "$CHAOS" inject delay 1ms --to 192.0.2.2:7000 -- bash -c "($connect)" 2>"$tmp/err")
is "with only an address, the command and its children are the senders" "0 hello" "$? $out" || diag "$(cat "$tmp/err")"

# It connects after the selection has been updated, which happens once a second.
orphan="(setsid bash -c 'sleep 2.5; $connect' &) | cat"
out=$(ip netns exec "$A" "$CHAOS" inject delay 1ms --to 192.0.2.2:7000 -- bash -c "$orphan" 2>"$tmp/err")
is "... also those whose parent has exited" "0 hello" "$? $out" || diag "$(cat "$tmp/err")"

out=$(SUDO_UID=65534 SUDO_GID=65534 "${reset[@]}" --allow-idle -- \
	sh -c 'echo $(id -u) $(id -G) $(grep CapPrm /proc/self/status) "$1"' _ -q 2>"$tmp/err")
is "under sudo it runs as the invoking user" "0 65534 65534 CapPrm: 0000000000000000 -q" "$? $out"

"$CHAOS" inject reset --to netns:no-such-$$ -- touch "$tmp/ran" 2>/dev/null
is "a wrong selector is a usage error" 2 $?
check "... and the command does not run" test ! -e "$tmp/ran"
like "a pattern of arguments matches neither chaos, nor its caller, nor the waiting command" "no process with arguments" \
	"$(timeout -k 1 60 "$CHAOS" inject kill --to "args:*no-such-$$*" -- true 2>&1)"
like "a shifted clock would misplace the fault, and is refused" "time namespace" \
	"$(unshare --time --monotonic 3 --fork "${reset[@]}" -- true 2>&1)"
like "a command that enters a namespace needs --from" "from netns:NAME" \
	"$("$CHAOS" inject reset --to 192.0.2.2 -- ip netns exec "$A" true 2>&1)"
like "so does an address among other targets, which would be spared" "192.0.2.3. is known only by address" \
	"$("$CHAOS" inject reset --to 192.0.2.3 --to "netns:$B" -- true 2>&1)"
like "... also if they are isolated" "192.0.2.3. is known only by address" \
	"$("$CHAOS" inject partition --isolate "netns:$B" --isolate 192.0.2.3 -- true 2>&1)"
like "... and so does a pair of addresses beside one that can be hit" "between which it cannot act" \
	"$("$CHAOS" inject reset --from 198.51.100.1 --to 198.51.100.2 --to "netns:$B" -- true 2>&1)"
"${reset[@]}" -- no-such-program 2>/dev/null
is "a command that does not exist" 127 $?

nsenter --net="/run/netns/$A" setpriv --reuid 65534 sleep 120 &
other=$!
wait_until 60 grep -qx sleep "/proc/$other/comm"
out=$("$CHAOS" inject delay 1ms --from "netns:/proc/$other/ns/net" -- ip netns exec "$A" bash -c "($connect)" 2>"$tmp/err")
is "a namespace may be named by the process of another user" "0 hello" "$? $out" || diag "$(cat "$tmp/err")"
kill "$other"

# start_command: starts a command that writes its pid, and on SIGTERM tries to connect.
start_command()
{
	rm -f "$tmp/pid"
	"${reset[@]}" -- ip netns exec "$A" bash -c "trap '($connect) || exit 42; exit 0' TERM
		echo \$\$ >$tmp/pid; while :; do sleep 0.1; done" >/dev/null 2>&1 &
	fault=$!
	wait_until 60 test -s "$tmp/pid"
}
start_command
kill -TERM "$fault"
wait "$fault"
is "a signal reaches the command, which handles it under the fault" 42 $?

# Only then does a shell end its loop at Ctrl-C.
is "if the command dies of SIGINT, so does chaos" -2 "$(python3 -c 'import subprocess, sys; print(subprocess.call(sys.argv[1:]))' \
	"${reset[@]}" -- env --default-signal=INT sh -c 'kill -INT $$' 2>/dev/null)"

start_command
kill -STOP "$fault"
check "if chaos is suspended, the fault ends" wait_until 60 echoes "$A" 192.0.2.2 7000
kill -CONT "$fault"
kill -TERM "$fault"
wait "$fault"

start_command
{ kill -KILL "$fault" && wait "$fault"; } 2>/dev/null
fault=''
check "if chaos is killed, the command ends" wait_until 60 gone "$(cat "$tmp/pid")"
check "... and so does the fault" wait_until 60 echoes "$A" 192.0.2.2 7000
finish
