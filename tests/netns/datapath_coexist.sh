#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# datapath_coexist.sh: third-party programs and qdiscs on the same device keep running, do not hide ours, and are still
# there afterwards.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }

# counted ADDRESS: succeeds if pings from c to the address increase the third-party programs' counters.
counted()
{
	local a b c d

	read -r a b <<<"$(other_counters)"
	reach "$C" "$1"
	read -r c d <<<"$(other_counters)"
	[ "$c" -gt "$a" ] && { [ "$d" -gt "$b" ] || [ "$how" = xdp ]; }
}

ip -n "$A" link show eth0 >/dev/null
tc -n "$B" qdisc add dev eth0 root handle 77: pfifo limit 123
for how in tcx clsact xdp; do
	other_start "$B" eth0 $how || { fail "a third-party $how program"; continue; }
	before=$(state "$B")
	for mode in tcx clsact; do
		name="$mode beside $how"
		dp_start --mode $mode -m "a=netns:$A" -m "b=netns:$B" --cut a,b || { fail "$name"; continue; }
		check "$name: other traffic reaches their programs" counted 10.77.0.2
		# Ours run first, so theirs do not see what we drop, except XDP, which runs before everything. A tcx
		# program that returns a final pass verdict hides all clsact filters; tcx is required then, and it is
		# the default.
		read -r in1 _ <<<"$(other_counters)"
		ip netns exec "$A" ping -q -c 40 -i 0.005 -W 0.2 10.77.0.2 >/dev/null
		read -r in2 _ <<<"$(other_counters)"
		seen=$((in2 - in1))
		case $mode-$how in
		*-xdp) check "$name: XDP sees the packets that we drop later ($seen)" test $seen -ge 40 ;;
		clsact-tcx) check "$name: clsact is hidden ($seen)" test $seen -ge 40 ;;
		*) check "$name: they do not see the packets that we dropped ($seen)" test $seen -lt 20 ;;
		esac
		if [ $mode-$how != clsact-tcx ]; then
			is "$name: the partition drops all packets" 40 "$(hits cut1 a b | cut -d ' ' -f 2)"
			check "$name: in the other direction too" no_reach "$B" 10.77.0.1
		fi
		dp_stop
		is "$name: it exits with 0" 0 $?
		as_before "$name: nothing has changed" "$before" "$B"
		check "$name: they still run afterwards" counted 10.77.0.2
	done
	other_stop
	case $how in
	clsact) tc -n "$B" qdisc del dev eth0 clsact ;;
	xdp) ip -n "$B" link set dev eth0 xdpgeneric off ;;
	esac
done
like "the root qdisc is unchanged" "pfifo 77: root .*limit 123p" \
	"$(tc -n "$B" qdisc show dev eth0)"

# An empty clsact qdisc belongs to a third party too.
tc -n "$B" qdisc add dev eth0 clsact
before=$(state "$B")
dp_start --mode clsact -m "b=netns:$B" -m "a=netns:$A" --cut a,b || fail "empty clsact"
dp_stop
as_before "a pre-existing clsact qdisc stays" "$before" "$B"
tc -n "$B" qdisc del dev eth0 clsact

# An ingress qdisc excludes a clsact qdisc: clsact mode reports an error, tcx is unaffected.
tc -n "$B" qdisc add dev eth0 ingress
before=$(state "$B")
if out=$("$DPCTL" --mode clsact -m "b=netns:$B" -m "a=netns:$A" --cut a,b 2>&1 </dev/null); then
	fail "an ingress qdisc: clsact refuses" "$out"
else
	like "an ingress qdisc: clsact refuses with an explanation" 'already has an .ingress. qdisc' "$out"
fi
as_before "and nothing has changed" "$before" "$B"
dp_start --mode tcx -m "b=netns:$B" -m "a=netns:$A" --cut a,b || fail "tcx beside ingress"
check "an ingress qdisc: tcx works beside it" no_reach "$A" 10.77.0.2
dp_stop
tc -n "$B" qdisc del dev eth0 ingress

# We cannot get ahead of a filter of another kind at priority 1, so ours goes after it.
tc -n "$B" qdisc add dev eth0 clsact
tc -n "$B" filter add dev eth0 ingress pref 1 protocol ip u32 match ip dport 9 0xffff flowid 1:1
before=$(state "$B")
dp_start --mode clsact -m "b=netns:$B" -m "a=netns:$A" --cut a,b || fail "u32"
check "a u32 filter at priority 1: ours still drops what it passes" no_reach "$A" 10.77.0.2
dp_stop
as_before "and it stays" "$before" "$B"
tc -n "$B" qdisc del dev eth0 clsact

# Two instances with clsact: the last one to exit removes the qdisc.
before=$(state "$B")
dp_start --mode clsact -m "b=netns:$B" -m "a=netns:$A" --cut a,b || fail "two: the first"
mkfifo "$dp_dir/second"
(
	exec {dp_in}>&-
	exec "$DPCTL" --mode clsact -m "b=netns:$B" -m "c=netns:$C" --cut c,b
) <"$dp_dir/second" >"$dp_dir/second.out" &
second=$!
exec {second_in}>"$dp_dir/second"
check "two at once: the second is ready" wait_until 60 grep -q ready "$dp_dir/second.out"
check "two at once: the first partitions a" no_reach "$A" 10.77.0.2
check "two at once: the second partitions c" no_reach "$C" 10.77.0.2
dp_stop
check "the first has exited: c is still partitioned" no_reach "$C" 10.77.0.2
check "the first has exited: a is not" reach "$A" 10.77.0.2
exec {second_in}>&-
wait $second
as_before "both have exited: nothing has changed" "$before" "$B"
finish
