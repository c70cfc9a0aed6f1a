#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# coexist_qdiscs.sh: third-party root qdiscs and an nftables ruleset on the device of a fault keep working before,
# during and after the fault, and their configuration never changes.
# shellcheck source=tools/coexist.sh
. "$(dirname "$0")/tools/coexist.sh"
private_host "$@"
need_meter
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }
N=1000
declare -A faults=([partition]="partition --direction to" [loss]="loss 30%" [delay]="delay 20ms")

# qdiscs NS: prints the configuration, without statistics and without our clsact qdisc.
qdiscs()
{
	tc -n "$1" qdisc show dev eth0 | grep -v '^qdisc clsact'
	tc -n "$1" class show dev eth0
	tc -n "$1" filter show dev eth0
}

# counted NS: packets that the root qdisc has sent.
counted()
{
	tc -n "$1" -s qdisc show dev eth0 | awk '/Sent/ { print $4; exit }'
}

# through NAME FAULT: sends N packets through the fault, and checks that those it passes go through the qdisc in a.
through()
{
	local name=$1 before received

	before=$(counted a)
	until_done "$2"
	out=$(meter_udp --count $N --interval 500us --size 200 "${ending[@]}" 2>&1)
	received=$(value received "$out")
	case $2 in
	none) queue_check "$name: all arrive" ".lost.packets == 0" "$out" ;;
	partition) queue_check "$name: none arrives" ".received == 0" "$out" ;;
	loss) queue_check "$name: 30 % are lost" ".lost.ratio | ratio(0.3; $N)" "$out" ;;
	delay) queue_check "$name: all are delayed" ".lost.packets == 0 and .delay_us.min >= 20000" "$out" ;;
	esac
	before=$(($(counted a) - before))
	# Allow for occasional neighbour discovery packets.
	check "$how: $name: only the packets that we passed went through it ($before)" \
		test "$before" -ge "$received" -a "$before" -le $((received + 20))
}

# check_unchanged FAULT: checks the qdiscs while the fault is active.
check_unchanged()
{
	is "$how: $1: its configuration is unchanged" "$configured" "$(qdiscs a)"
}

# check_qdisc: checks the qdisc on a's eth0 while faults on a's egress start and end.
check_qdisc()
{
	local fault mode words

	configured=$(qdiscs a)
	traces >"$work/before"
	through before none
	for mode in "${modes[@]}"; do
		for fault in "${!faults[@]}"; do
			read -ra words <<<"${faults[$fault]}"
			run "$fault" "${words[@]}" --from netns:a --to cidr:192.0.2.2/32 --attach "$mode" || continue
			through "$fault by $mode" "$fault"
			check_unchanged "$fault by $mode"
			end "$fault"
		done
	done
	through after none
	settled "nothing has changed"
}

# add KIND ARGUMENT...: adds a root qdisc. Returns 1 if the kernel does not support it.
add()
{
	how=$1
	tc -n a qdisc add dev eth0 root handle 7: "$@" 2>"$work/err" && return
	skip "$how" "not on $(uname -r): $(tail -n 1 "$work/err")"
	return 1
}

remove()
{
	tc -n a qdisc del dev eth0 root
}

modes=(clsact)
if can tcx; then
	modes=(tcx clsact)
else
	skip "tcx" "not on $(uname -r)"
fi
# An emulated VM is slow, so there we test only the qdiscs that the host's kernel may lack.
if [ -n "${CHAOS_VM-}" ]; then
	modes=("${modes[0]}")
	unset "faults[loss]"
	if add fq limit 4321 flow_limit 234 quantum 4000; then check_qdisc; remove; fi
	if add fq_codel limit 4321 target 7ms interval 70ms; then check_qdisc; remove; fi
	judge
	finish
fi

if add htb default 10; then
	tc -n a class add dev eth0 parent 7: classid 7:1 htb rate 1gbit
	tc -n a class add dev eth0 parent 7:1 classid 7:10 htb rate 500mbit ceil 1gbit
	tc -n a class add dev eth0 parent 7:1 classid 7:20 htb rate 100mbit
	tc -n a filter add dev eth0 parent 7: protocol ip prio 3 u32 match ip dport 5201 0xffff flowid 7:20
	class_before=$(tc -n a -s class show dev eth0 classid 7:20 | awk '/Sent/ { print $4 }')
	check_qdisc
	class_after=$(tc -n a -s class show dev eth0 classid 7:20 | awk '/Sent/ { print $4 }')
	check "htb: the filter sent the packets to its class" test $((class_after - class_before)) -gt $((2 * N))
	remove
fi
if add tbf rate 200mbit burst 256kb latency 100ms; then check_qdisc; remove; fi
if add pfifo limit 777; then check_qdisc; remove; fi
if add bfifo limit 400000; then check_qdisc; remove; fi
if add fq limit 4321 flow_limit 234 quantum 4000; then check_qdisc; remove; fi
if add fq_codel limit 4321 target 7ms interval 70ms; then check_qdisc; remove; fi

# rate: prints the payload rate from the first send to the last arrival, or less. The rate between the first and the last
# arrival is too high if the receiver is stalled at first.
rate()
{
	meter_udp --count 2000 --interval 200us --size 250 | jq '.received * 250 * 8 / (.send_seconds + .delay_us.max / 1e6)'
}

# A token bucket still limits the rate of packets from the delay line.
if add tbf rate 4mbit burst 3000 latency 400ms; then
	how="tbf of 4 Mbit/s and a loss"
	# 250 bytes of payload per 292-byte frame give 3.42 Mbit/s of payload, plus the burst. A slow host gets less.
	fast=$(rate)
	run loss loss 10% --from netns:a --to cidr:192.0.2.2/32 || fail "$how"
	slow=$(rate)
	end loss
	check "$how: the rate is limited without the fault ($fast)" jq -ne "$fast > 0 and $fast < 3600000"
	check "$how: and with the loss ($slow)" jq -ne "$slow > 0 and $slow < 3600000"
	remove
fi

# --- a ruleset ---

how=nftables
if ! type -P nft >/dev/null || ! ip netns exec b nft -f - 2>"$work/err" <<'EOF'
table inet theirs {
	counter seen { }
	chain in {
		type filter hook input priority filter; policy accept;
		udp dport 5201 counter name seen
		udp dport 5202 drop
	}
}
EOF
then
	skip "$how" "not on $(uname -r): $(tail -n 1 "$work/err" 2>/dev/null)"
	judge
	finish
fi

# rule_packets: prints the rule's packet counter.
rule_packets()
{
	ip netns exec b nft -j list counter inet theirs seen | jq '.nftables[] | select(.counter) | .counter.packets'
}

rules=$(ip netns exec b nft -s list ruleset)
for mode in "${modes[@]}"; do
	for fault in partition loss delay none; do
		read -ra words <<<"${faults[$fault]-}"
		if [ $fault != none ]; then
			run $fault "${words[@]}" --from netns:a --to netns:b --attach "$mode" || continue
		fi
		seen=$(rule_packets)
		until_done $fault
		out=$(meter_udp --count $N --interval 500us --size 200 "${ending[@]}")
		is "$how: $fault by $mode: the ruleset counts the packets that we pass" "$(value received "$out")" $(($(rule_packets) - seen))
		out=$("$METER" udp --send-netns a --recv-netns b --to 192.0.2.2 --port 5202 --count 100 --interval 500us)
		is "$how: $fault by $mode: its drop rule still works" 0 "$(value received "$out")"
		is "$how: $fault by $mode: it is unchanged" "$rules" "$(ip netns exec b nft -s list ruleset)"
		[ $fault = none ] || end $fault
	done
done
judge
finish
