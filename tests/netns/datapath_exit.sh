#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# alone
#
# datapath_exit.sh: the network recovers however the process that owns the faults exits.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }
before=$(state "$A" "$B" "$C")

# programs PID: prints the ids of the BPF programs that the process has open.
programs()
{
	awk '$1 == "prog_id:" { print $2 }' /proc/"$1"/fdinfo/* 2>/dev/null | sort -un
}

loaded()
{
	bpftool prog show id "$1" >/dev/null 2>&1
}

# reap SIGNAL: terminates dpctl with the signal, suppressing the shell's job message.
reap()
{
	kill -"$1" "$dp_pid"
	wait "$dp_pid" 2>/dev/null
	exec {dp_in}>&- {dp_out}<&-
	dp_pid='' dp_in=''
}

# shellcheck disable=SC2086
dp_start --mode tcx $members --cut a,b || fail "starts"
ids=$(programs "$dp_pid")
check "tcx: programs are loaded" loaded "${ids%%$'\n'*}"
check "tcx: partitioned" no_reach "$A" 10.77.0.2
reap KILL
check "tcx, killed: a reaches b" reach "$A" 10.77.0.2
for id in $ids; do
	wait_until 60 eval "! loaded $id" || fail "tcx, killed: program $id is gone"
done
as_before "tcx, killed: nothing is left" "$before" "$A" "$B" "$C"

# stopped_in_window: stops dpctl in a window of 1.5 s, and succeeds if the partition continues. If this script was so slow that
# the window may have ended, it tries a longer one.
stopped_in_window()
{
	local ms start

	for ms in 1500 24000; do
		[ $ms = 1500 ] || flaky "the window ended before the controller was stopped"
		start=${EPOCHREALTIME/./}
		dp "window 0 ${ms}e-3"
		kill -STOP "$dp_pid"
		no_reach "$A" 10.77.0.2 && return
		[ $((${EPOCHREALTIME/./} - start)) -ge $((ms * 1000)) ] || return
		kill -CONT "$dp_pid"
	done
	return 1
}

for mode in tcx clsact; do
	# shellcheck disable=SC2086
	dp_start --mode $mode $members --cut a,b || fail "starts"
	check "$mode, stopped: partitioned" stopped_in_window
	check "$mode, stopped: a reaches b when the window is over" wait_until 60 reach "$A" 10.77.0.2
	like "$mode, stopped: it is still stopped" "^T" "$(sed 's/.*) //' /proc/"$dp_pid"/stat)"
	kill -CONT "$dp_pid"
	dp_stop
	as_before "$mode, stopped and continued: nothing has changed" "$before" "$A" "$B" "$C"
done

# shellcheck disable=SC2086
dp_start --mode clsact $members --cut a,b || fail "starts"
check "clsact: partitioned" no_reach "$A" 10.77.0.2
dp "window 0 1.5"
reap KILL
check "clsact, killed: filters are left" test "$before" != "$(state "$A" "$B" "$C")"
check "clsact, killed: a reaches b when the window is over" wait_until 60 reach "$A" 10.77.0.2
# Clearing must not touch a live instance.
dp_start --mode clsact -m "b=netns:$B" -m "c=netns:$C" --cut b,c || fail "starts"
n=$("$DPCTL" clear)
check "clear: removed at least the six leftover filters ($n)" test "$n" -ge 6
check "clear: the live instance continues" no_reach "$C" 10.77.0.2
like "clear: its filters are there" "chaos_ingress" "$(tc -n "$B" filter show dev eth0 ingress)"
dp_stop
as_before "clear: nothing has changed" "$before" "$A" "$B" "$C"
check "clear: it succeeds with nothing to do" "$DPCTL" clear

# Killed on a device with third-party filters: only ours are removed, and the qdisc stays.
other_start "$B" eth0 clsact || fail "a third-party program"
with_other=$(state "$B")
dp_start --mode clsact -m "b=netns:$B" -m "a=netns:$A" --cut a,b || fail "starts"
reap KILL
"$DPCTL" clear >/dev/null
as_before "clear: the third-party filters and qdisc stay" "$with_other" "$B"
other_stop
tc -n "$B" qdisc del dev eth0 clsact

# Missing privileges are reported.
as_nobody()
{
	setpriv --reuid 65534 --clear-groups --bounding-set -all --inh-caps -all "$@" 2>&1 </dev/null
}

chmod 755 "$dp_dir"
cp "$DPCTL" "$dp_dir/dpctl" && chmod 755 "$dp_dir/dpctl"
out=$(as_nobody "$dp_dir/dpctl" -m "a=netns:$A" -m far=cidr:10.0.0.0/8 --cut a,far)
like "not root: the error gives advice" "run as root" "$out"
out=$(as_nobody "$dp_dir/dpctl" features)
like "not root: the feature probe names the missing privileges" "missing privileges: .*CAP_NET_ADMIN" "$out"
as_before "and nothing has changed" "$before" "$A" "$B" "$C"
finish
