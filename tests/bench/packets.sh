# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# packets.sh: part of tests/bench/run. Measures the cost of a packet that passes, and of one that is dropped.
# shellcheck disable=SC2154 # run and has_… are set by that script

packets_that_pass()
{
	printf '#group\tpass\tA packet that a device receives for a socket (net: minus bare)\tns\tbare\tnft: empty chain at ingress\n'
	lane bare
	row pass 'bare' bare 1
	lane none
	hold hook nothing "$run-none" eth0
	row pass 'an empty BPF program' none 1
	lane idle
	hold arm --idle "$run-idle"
	row pass 'chaos: idle' idle 1
	lane other
	hold arm --first 11.0.0.0 "$run-other"
	row pass 'chaos: armed, no rule for the pair' other 1
	lane othercnt
	hold arm --count --first 11.0.0.0 "$run-othercnt"
	row pass 'chaos: armed, no rule, counting' othercnt 1
	lane keep
	hold arm --keep "$run-keep"
	row pass 'chaos: a loss matches, drops nothing' keep 1
	if [ -n "$has_nft" ]; then
		lane nftin
		nft_in "$run-nftin" <<<"table netdev t { chain c { $ingress; }; }"
		row pass 'nft: empty chain at ingress' nftin 1
		lane nftmiss
		nft_set netdev "$ingress" 100000 | sed 's/^10\./11./' | nft_in "$run-nftmiss"
		row pass 'nft: a set of 100000, without it' nftmiss 1
	fi
	if [ -n "$has_iptables" ]; then
		lane ipt
		with_iptables "$run-ipt" "$iptables" -P INPUT ACCEPT
		row pass 'iptables: empty INPUT' ipt 1
	fi
}

# over_veth: the same rows with a sender. It and the veth pair cost much more than any hook.
over_veth()
{
	local arg name ns rest args=()

	if [ -n "$has_netem" ]; then
		lane netem
		tc -n "$run-tx" qdisc add dev netem root netem loss 0.0001% || die "netem"
		args=("veth|tc netem: a loss|$run-netem|netem|1")
	fi
	for arg in "${lane_rows[@]}"; do
		IFS='|' read -r _ name ns rest <<<"$arg"
		args+=("veth|$name|$ns|${ns#"$run-"}|1")
	done
	ip netns exec "$run-tx" "$tools/blast" -r $((ROUNDS * 10)) -p 2000 "${args[@]}" || die "blast"
}

# by_count NAME LANE COUNT
by_count()
{
	row drop "$1, $3, from one" "$2" 1
	[ "$3" -eq 1 ] || row drop "$1, $3, from all" "$2" "$3"
}

packets_that_drop()
{
	local n counts='1 10000 100000'

	printf '#group\tdrop\tA packet that is dropped, by the number of blocked addresses (net: minus a BPF program that drops all)\tns\tdrop all\tnft set, 1, from one\n'
	lane dropall
	hold hook drop_all "$run-dropall" eth0
	row drop 'drop all' dropall 1
	for n in $counts; do
		lane "group$n"
		hold arm --endpoints "$n" "$run-group$n"
		by_count 'chaos: one rule for all' "group$n" "$n"
		lane "each$n"
		hold arm --endpoints "$n" --each "$run-each$n"
		by_count 'chaos: a rule each' "each$n" "$n"
		if [ -n "$has_nft" ]; then
			lane "nset$n"
			nft_set netdev "$ingress" "$n" | nft_in "$run-nset$n"
			by_count 'nft set' "nset$n" "$n"
		fi
		if [ -n "$has_ipset" ]; then
			lane "ips$n"
			ipset_members "$n" | with_iptables "$run-ips$n" ipset restore
			with_iptables "$run-ips$n" "$iptables" -A INPUT -m set --match-set s src -j DROP
			by_count 'ipset' "ips$n" "$n"
		fi
	done
	for n in 1 100; do
		[ -n "$has_iptables" ] || break
		lane "iptr$n"
		iptables_rules "$n" | with_iptables "$run-iptr$n" "$iptables-restore"
		by_count 'iptables rules' "iptr$n" "$n"
	done
}

packets()
{
	namespace "$run-tx"
	packets_that_pass
	printf '#group\tveth\tA packet from a socket over veth to a socket\tns\t-\tbare\n'
	over_veth
	# Many short slices: some of them are undisturbed.
	receive -r $((ROUNDS * 10)) -p 5000
	packets_that_drop
	receive -r $((ROUNDS * 10)) -p 5000

	target 'A packet passes a hook without a fault' pass 'chaos: idle' 'nft: empty chain at ingress=nft, an empty chain' '<= 1' net-ratio
	target 'A packet is dropped' drop 'chaos: one rule for all, 1, from one' 'nft set, 1, from one=nft set' '<= 1' net-ratio
	target 'The same, against iptables' drop 'chaos: one rule for all, 1, from one' 'iptables rules, 1, from one=iptables rule' \
		'<= 1' net-ratio
	target 'The same, one address of 100,000' drop 'chaos: one rule for all, 100000, from one' \
		'nft set, 100000, from one=nft set' '<= 1' net-ratio
	target 'The same, cycling through all 100,000' drop 'chaos: one rule for all, 100000, from all' \
		'nft set, 100000, from all=nft set' '<= 1' net-ratio
	target 'The same, a rule for each of 100,000' drop 'chaos: a rule each, 100000, from one' \
		'chaos: a rule each, 1, from one=one rule' '<= 1.2' net-ratio
	target 'A packet over veth, matched but not dropped' veth 'chaos: a loss matches, drops nothing' 'bare=no fault' '<= 1.2' ratio
	target 'The same, against netem' veth 'chaos: a loss matches, drops nothing' 'tc netem: a loss=tc netem' '<= 1.2' ratio
}
