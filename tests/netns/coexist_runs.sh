#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1200
#
# coexist_runs.sh: the faults of two runs on one device add up, in either order and with either attach mode. Each run
# removes only its own faults, whatever happens to the other.
# shellcheck source=tools/coexist.sh
. "$(dirname "$0")/tools/coexist.sh"
private_host "$@"
need_meter
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }
traces >"$work/before"

# Where the rules apply: at b's ingress if both ends are local, at a's egress if only the sender is.
declare -A edge=([ingress]="--from netns:a --to netns:b" [egress]="--from netns:a --to cidr:192.0.2.2/32")

# losses MODE MODE HOOK: with tcx, the program attached later runs first.
losses()
{
	local e=()

	read -ra e <<<"${edge[$3]}"
	how="$1 then $2 at $3"
	run one loss 20% "${e[@]}" --attach "$1" || return
	lost "20 % alone" 0.2
	run two loss 30% "${e[@]}" --attach "$2" || return
	# 1 - 0.8 * 0.7
	lost "20 % and 30 %" 0.44
	if [ "$3" = ingress ]; then
		end one
		lost "the first has ended" 0.3
		end two
	else
		end two
		lost "the second has ended" 0.2
		end one
	fi
	lost "both have ended" 0
}

delays()
{
	local e=()

	read -ra e <<<"${edge[$3]}"
	how="$1 then $2 at $3"
	run one delay 20ms "${e[@]}" --attach "$1" || return
	delayed "alone" 20
	run two delay 30ms "${e[@]}" --attach "$2" || return
	delayed "together" 50
	end one
	delayed "the first has ended" 30
	# The same two delays in the opposite order.
	run one delay 20ms "${e[@]}" --attach "$1" || return
	delayed "together again" 50
	end two
	delayed "the second has ended" 20
	end one
}

# carries BYTES [OPTION...]: succeeds if TCP carries more than that, by default in a second, which it does not during a stall.
carries()
{
	[ "$(value bytes "$(meter_tcp --seconds 1 "${@:2}")")" -gt "$1" ]
}

# A partition and a delay, in both orders. TCP is tested too; its GSO packets are not segmented.
partitions()
{
	local e=()

	read -ra e <<<"${edge[$3]}"
	how="$1 then $2 at $3"
	run one delay 20ms "${e[@]}" --attach "$1" || return
	run two partition "${e[@]}" --direction to --attach "$2" || return
	check "$how: a partition works together with a delay" silent a 192.0.2.2
	end two
	delayed "the partition has ended, the delay continues" 20
	run two partition "${e[@]}" --direction to --attach "$2" || return
	end one
	check "$how: the delay has ended, the partition continues" silent a 192.0.2.2
	run one delay 20ms "${e[@]}" --attach "$1" || return
	check "$how: a later delay does not bypass the partition" silent a 192.0.2.2
	end two
	check_twice "$how: TCP keeps its throughput under the remaining delay" carries 15000000 --seconds 3
	end one
}

# Both directions at once: one run delays what a sends, the other what b sends.
opposite()
{
	how="$1 against $2"
	run one delay 20ms --from netns:a --to netns:b --attach "$1" || return
	run two delay 30ms --from netns:b --to netns:a --attach "$2" || return
	delayed "forward" 20
	delayed "reverse" 30 --send-netns b --recv-netns a --to 192.0.2.1 --port 5202
	end_all
}

# On loopback, where reinjected IPv4 packets need special handling.
loopback()
{
	local to

	how="$1 on loopback"
	local_run one --mode "$1" --loss a,a,0.2 && local_run two --mode "$1" --loss a,a,0.3 || return
	for to in 127.0.0.1 192.0.2.1 2001:db8::1; do
		local_lost "together" 0.44 $to
	done
	# At a loss of 44 %, a connection may spend its whole second in retransmission timeouts, so this waits for the first byte.
	check "$how: TCP makes progress" wait_until 120 carries 0 --recv-netns a --to 127.0.0.1 --port 5203
	local_end one
	if [ -n "${CHAOS_VM-}" ]; then
		local_end two
		return
	fi
	local_lost "the first has ended" 0.3 127.0.0.1
	local_run one --mode "$1" --oneway a,a || return
	local_lost "a partition before a loss" 1 127.0.0.1
	local_end two
	local_run two --mode "$1" --loss a,a,0.3 || return
	local_lost "a loss does not bypass the partition" 1 127.0.0.1
	local_end one
	# The clsact filters that a killed run leaves behind do not disturb the other run.
	local_run one --mode "$1" --loss a,a,0.2 || return
	local_end two KILL
	check "$how: clear --crashed" "$CHAOS" clear --crashed
	local_lost "one is killed, the other continues" 0.2 127.0.0.1
	local_end one
	local_lost "all ended" 0 127.0.0.1
	settled "nothing is left"
}

# Three runs, of which the middle one ends.
three()
{
	how="three by $1"
	for ms in 10 20 40; do
		run d$ms delay ${ms}ms --from netns:a --to netns:b --attach "$1" || return
	done
	delayed "together" 70
	end d20
	delayed "without the middle one" 50
	end_all
	settled "nothing is left"
}

# lines_are N: succeeds if each namespace has N delay-line devices.
lines_are()
{
	local ns

	for ns in a b; do
		[ "$(ip -n $ns -o link show | grep -c ' chaos-')" -eq "$1" ] || return
	done
}

# One run is killed: the other continues, and `chaos clear --crashed` affects only the dead one.
killed()
{
	how="$1 killed beside $2"
	run one delay 20ms --from netns:a --to netns:b --for 10m --attach "$1" || return
	run two loss 30% --from netns:a --to netns:b --attach "$2" || return
	end one KILL
	# Its delay line disappears with its namespace, which the kernel destroys asynchronously. Until then a leftover
	# clsact filter still redirects packets to it.
	wait_until 60 lines_are 1
	lost "the other continues" 0.3
	out=$("$CHAOS" clear --crashed)
	like "$how: clear --crashed cleans up the dead run" 'ended 0 runs; cleaned up 1 crashed run' "$out"
	lost "and leaves the other" 0.3
	out=$("$CHAOS" status --json)
	is "$how: one is left" 1 "$(jq '[.[] | select(.alive)] | length' <<<"$out")"
	end two
	settled "nothing is left"

	# The opposite case: the run that started first continues.
	run one loss 30% --from netns:a --to netns:b --attach "$1" || return
	run two partition --from netns:a --to netns:b --for 10m --attach "$2" || return
	end two KILL
	check "$how: clear --crashed" "$CHAOS" clear --crashed
	lost "the first continues" 0.3
	end one
	settled "and then nothing is left"
}

# Stopping a run by name.
named()
{
	how=names
	run one delay 20ms --from netns:a --to netns:b || return
	run two delay 30ms --from netns:a --to netns:b || return
	out=$("$CHAOS" status --json)
	is "two runs have two names" 2 "$(jq -r '.[].id' <<<"$out" | sort -u | wc -l)"
	id=$(jq -r --argjson pid "${run_pid[one]}" '.[] | select(.info.pid == $pid) | .id' <<<"$out")
	check "the first is found by its pid" test -n "$id"
	if "$CHAOS" stop >"$work/stop" 2>&1; then
		fail "stop without a name ends neither" "$(cat "$work/stop")"
	else
		like "stop without a name ends neither" "2 runs are active; name one" "$(cat "$work/stop")"
	fi
	check "stop by name" "$CHAOS" stop "$id"
	check "ends that one" wait_gone 60 "${run_pid[one]}"
	check "and no other" is_alive "${run_pid[two]}"
	delayed "the remaining delay" 30
	end_all
	settled "nothing is left"
}

is_alive()
{
	! gone "$1"
}

modes=(clsact)
pairs=("clsact clsact")
if can tcx; then
	modes=(tcx clsact)
	pairs=("tcx tcx" "clsact clsact" "tcx clsact" "clsact tcx")
else
	skip "tcx" "not on $(uname -r)"
fi
how=bare
lost "before" 0
# An emulated VM is slow, so there we test only what depends on the kernel.
if [ -n "${CHAOS_VM-}" ]; then
	read -r a b <<<"${pairs[0]}"
	delays "$a" "$b" egress
	end_all
	loopback "$a"
	end_all
	finish
fi
for pair in "${pairs[@]}"; do
	read -r a b <<<"$pair"
	losses "$a" "$b" ingress
	end_all
	delays "$a" "$b" egress
	end_all
	partitions "$a" "$b" ingress
	end_all
	opposite "$a" "$b"
	killed "$a" "$b"
	end_all
done
losses "$a" "$b" egress
end_all
delays "$a" "$b" ingress
end_all
partitions "$a" "$b" egress
end_all
for mode in "${modes[@]}"; do
	three "$mode"
	end_all
	loopback "$mode"
	end_all
done
named
end_all
finish
