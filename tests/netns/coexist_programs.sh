#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# coexist_programs.sh: third-party tcx, clsact and XDP programs on the device of a fault, ordered before or after ours,
# and attached earlier or later. They see the expected packets before, during and after the fault, and the fault has its
# expected effect.
# shellcheck source=tools/coexist.sh
. "$(dirname "$0")/tools/coexist.sh"
private_host "$@"
need_meter
need_other
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }

# What the third-party program sees of a flow of which the fault passes $received packets:
#   passed  it runs after ours: the packets that ours passed
#   twice   it runs before ours: all packets, plus those that re-enter the device from the delay line
#   all     it also runs before the point where the delay line reinjects: all packets, once
declare -A faults=([partition]="partition --direction to" [loss]="loss 30%" [delay]="delay 20ms")

# expected WHAT FAULT
expected()
{
	case $1-$2 in
	*-none) echo "$sent" ;;
	passed-*) echo "$received" ;;
	twice-partition | twice-loss | all-*) echo "$sent" ;;
	twice-*) echo $((sent + received)) ;;
	esac
}

# flow NAME WHAT FAULT: sends N packets, and checks how many arrive and how many the third-party program sees.
flow()
{
	local name=$1 seen=$theirs

	until_done "$3"
	out=$(meter_udp --count $N --interval 300us --size 200 "${ending[@]}" 2>&1)
	sent=$(value sent "$out")
	received=$(value received "$out")
	case $3 in
	none) queue_check "$name: all arrive" ".lost.packets == 0" "$out" ;;
	partition) queue_check "$name: none arrives" ".received == 0" "$out" ;;
	loss) queue_check "$name: 30 % are lost" ".lost.ratio | ratio(0.3; $N)" "$out" ;;
	delay) queue_check "$name: all are delayed" ".lost.packets == 0 and .delay_us.min >= 20000" "$out" ;;
	esac
	read_counter
	is "$how: $name: the other program sees the expected packets" "$(expected "$2" "$3")" "$((theirs - seen))"
}

# read_counter: sets theirs to the number of packets to the meter's port that the third-party program at $side has seen.
read_counter()
{
	read -r -a theirs_seen <<<"$(other_counters)"
	theirs=${theirs_seen[$side]-0}
}

# third_party_first WHAT HOW OPTION...: the third-party programs are attached first; ours are attached and detached.
third_party_first()
{
	local what=$1 fault

	shift
	other_start "$at" eth0 "$@" || { fail "$how: the other program attaches"; return; }
	traces >"$work/before"
	read_counter
	flow before passed none
	for fault in partition loss delay; do
		read -ra words <<<"${faults[$fault]}"
		run "$fault" "${words[@]}" "${edge[@]}" --attach "$mode" || continue
		flow "$fault" "$what" "$fault"
		end "$fault"
	done
	flow after passed none
	settled "the other programs are unchanged"
	other_end
}

# third_party_later WHAT HOW OPTION...: ours are attached first, then the third-party programs, then ours are detached.
third_party_later()
{
	local what=$1

	shift
	run loss loss 30% "${edge[@]}" --attach "$mode" || return
	if other_start "$at" eth0 "$@"; then
		read_counter
		flow loss "$what" loss
		end loss
		flow after passed none
		other_end
	else
		fail "$how: the other program attaches"
		end loss
	fi
}

# XDP does not see packets from the delay line: generic XDP skips redirected packets (skb_is_redirected()).
xdp()
{
	how="xdp, attached first, ours by $mode"
	third_party_first all xdp
	how="xdp, attached later, ours by $mode"
	third_party_later all xdp
	how="xdp that drops, ours by $mode"
	run loss loss 30% "${edge[@]}" --attach "$mode" || return
	other_start b eth0 xdp drop=5201 || { fail "$how: the other program attaches"; return; }
	read_counter
	out=$(meter_udp --count 200 --interval 300us --linger 200ms)
	queue_check "none arrives" ".received == 0" "$out"
	is "$how: the other program has seen all" 200 "$((-theirs + $(read_counter; echo "$theirs")))"
	other_end
	lost "after it is detached, our fault continues" 0.3
	end loss
	like "$how: XDP dropped before ours saw it, so ours counted $N and no more" "(^|[^0-9])$N matched" \
		"$(cat "$work/run.loss")"
}

# loopback: the third-party programs run after ours and return a final verdict. Packets from the delay line must not end
# there.
loopback()
{
	how="$1 on loopback, ours by $mode"
	other_start a lo "$@" || { fail "$how: the other program attaches"; return; }
	local_run loss --mode "$mode" --loss a,a,0.3 || return
	local_lost during 0.3 127.0.0.1
	local_end loss
	local_lost after 0 127.0.0.1
	other_end
}

modes=(clsact)
kinds=(clsact)
if can tcx; then
	modes=(tcx clsact)
	kinds=(tcx clsact)
else
	skip "tcx" "not on $(uname -r)"
fi
N=1000
for hook_dir in ingress egress; do
	if [ $hook_dir = ingress ]; then
		side=0 at=b edge=(--from netns:a --to netns:b)
	else
		side=1 at=a edge=(--from netns:a --to cidr:192.0.2.2/32)
	fi
	for mode in "${modes[@]}"; do
		for kind in "${kinds[@]}"; do
			# tcx runs before clsact. A third-party program that runs before ours must leave the verdict to
			# later programs, as ours do.
			case "$kind-$mode" in
			tcx-tcx | clsact-clsact) first=passed last=passed before=twice ;;
			clsact-tcx) first=passed last=passed before=passed ;;
			tcx-clsact) first=twice last=twice before=twice ;;
			esac
			next=()
			[ "$kind-$mode" != tcx-clsact ] || next=(next)
			how="$kind at $hook_dir, attached first, ours by $mode"
			third_party_first "$first" "$kind" "${next[@]}"
			how="$kind at $hook_dir, added after ours, ours by $mode"
			third_party_later "$last" "$kind" pref=100 "${next[@]}"
			how="$kind at $hook_dir, added before ours, ours by $mode"
			third_party_later "$before" "$kind" first pref=1 next
		done
	done
done
side=0 at=b edge=(--from netns:a --to netns:b)
for mode in "${modes[@]}"; do
	xdp
	loopback clsact
done
if can tcx; then
	mode=tcx
	loopback tcx
fi
judge
finish
