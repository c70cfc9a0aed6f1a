# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# faults.sh: part of tests/bench/run. Measures the side effects of `chaos inject`: on a fast stream, on the time that a script
# waits for it, and on the rest of the host.
# shellcheck disable=SC2154 # root, run, tools, work and has_nft are set by that script

# inject_on WIRE FAULT...: start a fault that lasts until this part ends.
inject_on()
{
	local log=$work/inject.${#pids[@]}

	"$O/chaos" inject "${@:2}" --from "netns:$run-$1-a" --to "netns:$run-$1-b" --for 1h --allow-idle >"$log" 2>&1 &
	pids+=($!)
	until grep -qs armed "$log"; do
		kill -0 $! 2>/dev/null || die "chaos inject: $(cat "$log")"
		sleep 0.1
	done
}

# stream ROW [FAULT...]: add a row whose TCP uses cubic, which does not pace.
stream()
{
	local name=f${#stream_rows[@]}

	wire "$name"
	ip -n "$run-$name-a" route add 198.19.0.2/32 dev eth0 congctl cubic
	[ $# -eq 1 ] || inject_on "$name" "${@:2}"
	add_stream_row "$1" "$name"
}

# fast_targets GROUP TEXT: TEXT is that of the first row.
fast_targets()
{
	target "$2" "$1" 'loss 0.0001%' 'no fault' '>= 0.8' ratio
	target 'The same, with corruption' "$1" 'corrupt 0.0001%' 'no fault' '>= 0.8' ratio
	# The headers take 4.4 % of the rate.
	target 'The same, limited to 5 Gbit/s' "$1" 'rate 5gbit' - '>= 4.7' value
	target 'The same, limited to 10 Gbit/s' "$1" 'rate 10gbit' - '>= 9.4' value
}

fast()
{
	printf '#group\tfast\tTCP throughput under a fault\tGbit/s\t-\tno fault\n'
	stream 'no fault'
	stream 'loss 0.0001%' loss 0.0001%
	stream 'corrupt 0.0001%' corrupt 0.0001%
	stream 'rate 5gbit' rate 5gbit
	stream 'rate 10gbit' rate 10gbit
	"$tools/throughput" -r "$ROUNDS" -t 300 "${stream_rows[@]}" >"$work/throughput" || die "throughput"
	sed -n 's/^tcp\t/fast\t/p' "$work/throughput"
	fast_targets fast 'TCP throughput under a loss of 0.0001 %'
}

# The same in a VM whose kernel has the fq qdisc. Without KVM, its one CPU is emulated, and takes 2 ns for an instruction.
fq()
{
	local kernel=6.12 status

	printf '#group\tfq\tLinux %s with fq in qemu, TCP throughput under a fault\tGbit/s\t-\tno fault\n' "$kernel"
	install -D -t "$work/tree/chaos/.output/bench" "$tools/throughput" "$tools/blast"
	VM_TREE=$work/tree VM_FILES=$(type -P getconf) "$root/tests/vm/run" -t 1200 "$kernel" \
		bash -c 'ROUNDS=2 tests/bench/run fast >/dev/null && cat .output/bench/samples.tsv' >"$work/fq" 2>"$work/fq.log"
	status=$?
	if [ $status -eq 3 ]; then
		note "Not measured: throughput with fq. No VM can be started here: $(tail -n 1 "$work/fq.log")"
	elif [ $status -ne 0 ] || ! grep -q '^fast' "$work/fq"; then
		die "fq: $(tail -n 3 "$work/fq" "$work/fq.log")"
	fi
	sed -n 's/^fast\t/fq\t/p' "$work/fq"
	fast_targets fq 'With fq in a VM, under a loss of 0.0001 %'
}

detach()
{
	local round fault

	printf '#group\tdetach\tFrom the command until it returns\tms\t-\t-\n'
	wire d
	nft_set netdev "$ingress" 1 >"$work/nft"
	for ((round = 1; round <= ROUNDS; round++)); do
		for fault in partition 'loss 1%' 'delay 1ms'; do
			# shellcheck disable=SC2086 # the fault and its value
			timed "$fault: start" "$round" "$O/chaos" inject $fault --from "netns:$run-d-a" --to "netns:$run-d-b" \
				--for 1m --detach --name "$run"
			timed "$fault: stop" "$round" "$O/chaos" stop "$run"
		done
		[ -n "$has_nft" ] || continue
		timed 'nft: start' "$round" ip netns exec "$run-d-b" nft -f "$work/nft"
		timed 'nft: stop' "$round" ip netns exec "$run-d-b" nft delete table netdev t
	done | sed 's/^arm/detach/'
	target 'chaos inject partition --detach' detach 'partition: start' 'nft: start=nft -f' '<= 3' ratio
	target 'The same, with a loss' detach 'loss 1%: start' 'partition: start=partition' '<= 2' ratio
	target 'The same, with a delay' detach 'delay 1ms: start' 'partition: start=partition' '<= 2' ratio
	target 'chaos stop of a partition' detach 'partition: stop' 'nft: stop=nft delete' '<= 1' ratio
	target 'The same, with a loss' detach 'loss 1%: stop' 'partition: stop=partition' '<= 2' ratio
	target 'The same, with a delay' detach 'delay 1ms: stop' 'partition: stop=partition' '<= 2' ratio
}

# Recording runs trace the drops of the whole host, so these rows cannot be interleaved.
bystanders()
{
	local n

	[ -n "$has_nft" ] || return 0
	printf '#group\tbystander\tnftables drops a packet in an unrelated namespace, while N runs record\tns\t-\t0\n'
	namespace "$run-tx"
	lane by
	nft_set netdev "$ingress" 1 | nft_in "$run-by"
	wire rec
	for n in 0 1 ${RUNS:-50}; do
		while [ ${#pids[@]} -lt "$n" ]; do
			inject_on rec partition --out "$work/run.${#pids[@]}"
		done
		row bystander "$n" by 1
		receive -r $((ROUNDS * 10)) -p 5000
	done
	target "Another namespace drops a packet, $n runs record" bystander "$n" '1=one run' '<= 1.2' ratio
}
