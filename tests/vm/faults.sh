#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# faults.sh: tests every fault against its definition on the running kernel, with each supported attach mode and delay
# backend, and checks that nothing is left behind. matrix.sh runs it on each kernel of the matrix.
#
# Tolerances are four standard errors, so a correct fault fails a check for one seed in 16,000; the seeds are fixed, so
# the result is deterministic. For correlated outcomes, the variance of a mean is that of independent ones times (1 +
# rho) / (1 - rho), where rho is the lag-1 autocorrelation (of a two-state chain).
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_meter
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }

# make_vlan: adds a VLAN on the same link, if the kernel supports it.
make_vlan()
{
	local ns i=0

	for ns in a b; do
		i=$((i + 1))
		ip -n $ns link add link eth0 name eth0.5 type vlan id 5 &&
			ip -n $ns link set eth0.5 addrgenmode none up &&
			ip -n $ns addr add 198.51.100.$i/24 dev eth0.5 || return
	done
	wait_until 10 can_ping a 198.51.100.2
}

vlan=
! make_vlan 2>/dev/null || vlan=yes

N=2000

# begin FILE OPTION...: starts the experiment, which runs until `stop`.
begin()
{
	local file=$1

	shift
	rm -rf "$work/run"
	start "$CHAOS" run "$here/../vm/faults/$file" --out "$work/run" "$@"
	fault_pid=$pid
	wait_until 90 is_armed_or_gone && ! gone "$fault_pid" && return
	fail "$how: $file is armed" "$(cat "$work/out")"
	end_chaos
	return 1
}

# is_armed_or_gone: succeeds if it is armed, or has exited so that waiting is pointless; its output is in $work/out.
is_armed_or_gone()
{
	gone "$fault_pid" || [[ $(<"$work/out") == *": armed"* ]]
}

# stop: ends the run and sets summary.
stop()
{
	kill -INT "$fault_pid"
	wait_gone 30 "$fault_pid"
	wait "$fault_pid"
	summary=$work/run/summary.json
}

# send NAME PORT OPTION...: sends N packets to the port in the background. The meter's output is in $work/m.NAME.
send()
{
	local name=$1 port=$2

	shift 2
	"$METER" udp --send-netns a --recv-netns b --to 192.0.2.2 --port "$port" --count $N --interval 1ms --size 200 \
		--linger 1s "$@" >"$work/m.$name" 2>&1 &
	sending+=($!)
}

# wait_senders: waits for the senders.
wait_senders()
{
	wait "${sending[@]}"
	sending=()
}

# expect_of FILE EXPRESSION: queues a check of the meter's output.
expect_of()
{
	expect "$how: $1" "$2" "$(<"$work/m.$1")"
}

# wire_faults: the faults that are measured per packet, with UDP.
wire_faults()
{
	begin wire.yaml "$@" || return
	sending=()
	send loss 9001; send correlated 9002; send burst 9003; send ge 9004; send state 9005
	send every 9006; send duplicate 9010; send length 9015; send long 9016 --size 201; wait_senders
	# The kernel counts checksum errors per namespace, so run these one at a time.
	send silent 9011; wait_senders
	send detected 9012; wait_senders
	# Timing measurements run with less concurrent traffic.
	send normal 9007; send uniform 9008; send together 9014; wait_senders
	send reorder 9009; wait_senders
	send rate 9013; wait_senders
	stop

	expect_of loss ".lost.ratio | ratio(0.1; $N)"
	expect_of correlated "(.lost.ratio | spread(0.1; $N; 0.5)) and (.lost.autocorrelation | near(0.5; 0.17))"
	# Bursts with a mean length of 5 start with probability 1/45: rho = 1 - 1/5 - 1/45.
	expect_of burst "(.lost.ratio | spread(0.1; $N; 0.778)) and (.lost.burst_mean | near(5; 2.8))"
	# In the bad state 1/11 of the time, with 80 % loss there and 1 % otherwise; the state's rho is 1 - 0.22.
	expect_of ge ".lost.ratio | spread(0.0818; $N; 0.78)"
	# The stationary distribution of the four states gives 14.7 % loss.
	expect_of state ".lost.ratio | spread(0.147; $N; 0.6)"
	expect_of every ".lost.packets == ($N / 7 | floor) and .lost.burst_mean == 1"
	expect_of duplicate "(.duplicate_ratio | ratio(0.05; $N)) and .lost.packets == 0"
	# A packet counts as lost if all its copies are, and as duplicated if both arrive.
	expect_of together "(.lost.ratio | ratio(0.0476; $N)) and (.duplicate_ratio | ratio(0.0451; $N)) and .delay_us.p10 > 20000"
	expect_of silent "(.corrupted_ratio | ratio(0.05; $N)) and .lost.packets == 0 and .kernel.in_csum_errors == 0"
	expect_of detected "(.lost.ratio | ratio(0.05; $N)) and .kernel.in_csum_errors == .lost.packets and .corrupted == 0"
	expect_of length ".lost.packets == 0"
	mv "$work/m.long" "$work/m.longer than the match"
	expect_of "longer than the match" ".received == 0"
	# A quantile's standard error is sqrt(q (1 - q) / N) divided by the density there: 0.8 ms for the first decile
	# of the normal distribution, 0.9 ms for that of the uniform one with its correlation.
	expect_of normal "(.delay_us.p10 | late(54369; 3200)) and (.delay_us.p50 | late(80000; 3200)) and .lost.packets == 0"
	# 6/pi asin(rho/2), the rank correlation of the copula.
	expect_of uniform "(.delay_us.p10 | late(48000; 3600)) and (.delay_us.p50 | late(80000; 3600))
		and (.delay_us.autocorrelation | near(0.4826; 0.2)) and .delay_us.min >= 40000"
	expect_of reorder '.delay_us.p1 < 40000 and (.delay_us.p50 >= 50000) and .lost.packets == 0'
	# Each cycle has 4 delayed packets and 1/0.25 trials, so every 8th overtakes, with less variance than
	# independent trials.
	expect "$how: every eighth overtakes" "hits(\"reorder\"; \"reordered\") | near($N / 8; 4 * ($N / 8 | sqrt))"
	# 500 kbit/s is 258 packets of 242 bytes per second; expect 2 s of them plus a queue of 84.
	expect_of rate ". as \$m | (.received | near(258 * \$m.send_seconds + 84; 30)) and (.delay_us.p90 | late(331600; 1000))"
	expect "$how: queue overflows are counted" '.lost.packets == hits("rate"; "overflowed")' "$(<"$work/m.rate")"
	expect "$how: so are corrupted packets" '.corrupted == hits("silent"; "corrupted")' "$(<"$work/m.silent")"
	expect "$how: and the drops of every seventh packet" '.lost.packets == hits("every"; "dropped")' "$(<"$work/m.every")"
	judge "$summary"
}

# connect PORT: prints the error that a TCP client in a gets.
connect()
{
	ip netns exec a timeout 3 bash -c "exec 3<>/dev/tcp/192.0.2.2/$1" 2>&1
}

netstat_counter()
{
	# shellcheck disable=SC2016
	ip netns exec b awk -v want="$1" '{ if ($1 == "IpExt:" || $1 == "TcpExt:") {
		if (head == $1) { for (i = 2; i <= NF; i++) if (name[i] == want) print $i; head = "" }
		else { head = $1; for (i = 2; i <= NF; i++) name[i] = $i } } }' /proc/net/netstat
}

reply_faults()
{
	local before after ecn ns

	begin replies.yaml "$@" || return
	like "$how: an RST refuses a new connection" "refused" "$(connect 7001)"
	like "$how: so does an unreachable port" "refused" "$(connect 7003)"
	like "$how: a packet too large for the MTU black hole is lost" "100% packet loss" \
		"$(ip netns exec a ping -n -c 2 -i 0.2 -W 1 -s 1100 192.0.2.2)"
	check "$how: a small one passes" can_ping a 192.0.2.2
	like "$how: IPv6 gets a Packet Too Big error" "mtu[= ]*1300" \
		"$(ip netns exec a ping -n -c 2 -i 0.2 -W 1 -M "do" -s 1400 2001:db8::2)"
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 7002 --seconds 1 >"$work/rst-old" 2>&1
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 7004 --seconds 1 >"$work/pmtu" 2>&1
	ecn=$(ip netns exec a sysctl -n net.ipv4.tcp_ecn)
	for ns in a b; do ip netns exec $ns sysctl -qw net.ipv4.tcp_ecn=1; done
	before=$(netstat_counter InCEPkts)
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 7005 --seconds 1 >"$work/ce" 2>&1
	after=$(netstat_counter InCEPkts)
	for ns in a b; do ip netns exec $ns sysctl -qw "net.ipv4.tcp_ecn=$ecn"; done
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 7006 --seconds 2 >"$work/loss" 2>&1
	stop
	# Nothing listens on these ports, so the kernel of b would refuse the connections too.
	expect "$how: the refusals came from the faults" 'hits("rst"; "reset") > 0 and hits("reject"; "rejected") > 0'
	like "$how: an established connection is reset" "reset by peer" "$(cat "$work/rst-old")"
	expect "$how: TCP discovers the path MTU from the ICMP error" '.bytes > 100000 and hits("pmtu"; "rejected") > 0' "$(<"$work/pmtu")"
	expect "$how: the CE marks arrive ($((after - before)))" \
		"$((after - before)) | . > 0 and . >= (hits(\"ce\"; \"marked\") / 2 | floor)"
	# Loss applies to each segment of a GSO packet separately.
	# shellcheck disable=SC2016
	expect "$how: 1 % of TCP's wire packets are lost" \
		'([fault("wire-loss").edges[].matched] | add) as $n | hits("wire-loss"; "dropped") / $n | ratio(0.01; $n)' "$(<"$work/loss")"
	judge "$summary"
}

# whole_faults: a constant delay, which leaves GSO packets unsegmented.
whole_faults()
{
	begin whole.yaml "$@" || return
	sending=()
	send constant 9001; wait_senders
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 5201 --seconds 1 >"$work/tcp" 2>&1
	# Fragments, IPv6, VLAN.
	ip netns exec a ping -n -c 3 -i 0.2 -W 2 -s 4000 192.0.2.2 >"$work/fragments" 2>&1
	ip netns exec a ping -n -c 3 -i 0.2 -W 2 2001:db8::2 >"$work/ipv6" 2>&1
	[ -z "$vlan" ] || ip netns exec a ping -n -c 3 -i 0.2 -W 2 -s 3000 198.51.100.2 >"$work/vlan" 2>&1
	stop
	# When the sender or the delay line's process migrates to another CPU, it leaves packets in the first CPU's
	# backlog, where an emulated VM may delay them. We saw no reordering on the host, and up to 2.5 % on 5.10 under
	# qemu.
	expect_of constant '.delay_us.min >= 30000 and (.delay_us.p50 | late(30000; 0)) and .lost.packets == 0
		and .reordered.ratio < 0.05'
	# A 64 KiB window without scaling would transfer 2 MB.
	expect "$how: TCP keeps its window under delay" '.bytes > 5000000' "$(<"$work/tcp")"
	judge "$summary"
	for what in fragments ipv6; do
		check "$how: $what get the same delay" slow_enough "$work/$what"
	done
	if [ -n "$vlan" ]; then
		check "$how: VLAN packets get the same delay" slow_enough "$work/vlan"
	else
		skip "$how: VLAN is held as long" "no 8021q here"
	fi
	is "$how: no timestamp of ours reaches a receiver" "" "$(grep -h 'time of day' "$work"/{fragments,ipv6})"
}

# slow_enough FILE: succeeds if there are three replies, none faster than 30 ms.
slow_enough()
{
	awk -F'time=' '/time=/ { n++; if ($2 + 0 < 30) exit bad = 1 } END { exit bad || n != 3 }' "$1"
}

traces >"$work/before"
backends=()
for backend in fq tap; do
	if can $backend; then backends+=("$backend"); else skip "$backend" "not on $(uname -r)"; fi
done
if [ ${#backends[@]} -eq 0 ]; then
	fail "fq or tap can delay packets" "$DOCTOR"
	finish
fi
attach=clsact
! can tcx || attach=tcx
# The rules do not depend on the delay backend, so test all faults once and the delay for each backend.
for backend in "${backends[@]}"; do
	how=$attach,$backend
	[ "$backend" != "${backends[0]}" ] || wire_faults --attach $attach --queue-backend "$backend"
	whole_faults --attach $attach --queue-backend "$backend"
done
how=$attach
reply_faults --attach $attach
if [ $attach = tcx ]; then
	how=clsact,${backends[0]}
	whole_faults --attach clsact --queue-backend "${backends[0]}"
fi
clean "nothing is left"
finish
