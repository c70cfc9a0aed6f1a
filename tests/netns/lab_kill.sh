#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 200
# alone
#
# The controller is killed with SIGKILL at random times while a lab is being created, is starting, awaits readiness, or
# is up. Everything is gone, usually within a second, without any cleanup step.
# KILLS sets the number of iterations.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/lab.sh"
lab_needs ip redis-server

: "${KILLS:=20}"
: "${SEED:=$RANDOM}"
RANDOM=$SEED
diag "$KILLS kills, SEED=$SEED"
links_before=$(host_links)

# Daemons that left their session, and a real server, on each of three nodes.
launch()
{
	# shellcheck disable=SC2016 # for labctl
	lab_launch -n n -s -r 'setsid sh -c "trap \"\" TERM HUP; sleep 1000 & exec sleep 1000" & exit 0' \
		-r 'exec redis-server --port 6379 --save "" --dir ${dir}' -t 6379 -k 3
}

# Time an undisturbed start, so that the random times cover all of it.
launch
t0=${EPOCHREALTIME/./}
wait_until 60 lab_output_has '^up '
whole=$((${EPOCHREALTIME/./} - t0))
is "undisturbed, it comes up" 3 "$(grep -c '^ready ' "$tmp/out")"
lab_down
is "and shuts down cleanly" 0 $?

slow=0 stage=() bad=
for ((i = 0; i < KILLS; i++)); do
	launch
	us=$((RANDOM * 32768 + RANDOM))
	us=$((us % (whole + whole / 4)))
	sleep "$(printf '%d.%06d' $((us / 1000000)) $((us % 1000000)))"
	mapfile -t held < <(lab_namespaces)
	last_line=$(tail -n 1 "$tmp/out")
	t0=${EPOCHREALTIME/./}
	kill -KILL "$lab_pid"
	wait_until 60 no_lab_processes || bad+=" processes after $us us ($last_line): $(lab_processes | tr '\n' ' ')"
	took=$((${EPOCHREALTIME/./} - t0))
	[ "$took" -lt 1000000 ] || slow=$((slow + 1))
	{ wait "$lab_pid"; } 2>/dev/null
	lab_pid=
	exec 7>&-
	wait_until 60 none_visible "${held[@]}" || bad+=" namespaces after $us us ($last_line): $(visible "${held[@]}" | tr '\n' ' ')"
	stage+=("${last_line%% *}")
done
diag "the last output before each kill: $(printf '%s\n' "${stage[@]}" | sort | uniq -c | awk '{ printf "%s %s, ", $1, $2 }')"
is "$KILLS kills leave no process and no namespace" "" "$bad"
is "no link is left on the host" "$links_before" "$(host_links)"
# A stall of the host makes some of them slow.
check "the processes were usually gone within a second ($slow times not)" test "$slow" -le $((KILLS / 4))

# Check that the namespaces are destroyed, not just invisible. We keep the bridge's namespace open; a node's bridge port
# disappears with the node's namespace.
launch
wait_until 60 lab_output_has '^up '
exec 8<"$(lab_get bridge)"
no_ports()
{
	[ -z "$(nsenter --net=/proc/self/fd/8 ip -o link show type veth)" ]
}
is "three ports while it is up" 3 "$(nsenter --net=/proc/self/fd/8 ip -o link show type veth | wc -l)"
t0=${EPOCHREALTIME/./}
kill -KILL "$lab_pid"
check "no node's namespace survives" wait_until 60 no_ports
diag "gone after $(((${EPOCHREALTIME/./} - t0) / 1000)) ms"
{ wait "$lab_pid"; } 2>/dev/null
lab_pid=
finish
