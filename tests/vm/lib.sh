# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: helpers for the scripts in this directory: two namespaces connected by a veth pair, a fault between them by
# chaos or netem, and the meter's measurements of it. They run on a private host: see ../safety/lib.sh, which this
# builds on.
#
#   a 192.0.2.1 2001:db8::1  ----  192.0.2.2 2001:db8::2 b        eth0 on both sides, no other qdisc, filter or rule
. "$(dirname "${BASH_SOURCE[0]}")/../safety/lib.sh"

METER=$O/tools/meter
SEED=1
fault_pid=
features=
expected=()

need_meter()
{
	need_chaos
	[ -x "$METER" ] || { echo "Bail out! $METER is not built"; exit 1; }
}

# can FEATURE: succeeds if `chaos doctor` found the feature. suite.sh runs the doctor once and exports DOCTOR.
can()
{
	: "${DOCTOR:=$("$CHAOS" doctor --json)}"
	: "${features:=$(jq -r '[.features[] | select(.ok) | .name] | join(" ")' <<<"$DOCTOR")}"
	[[ " $features " == *" $1 "* ]]
}

make_veth_pair()
{
	local ns

	mkfifo "$work/pause" || return
	add_netns a b && ip link add eth0 netns a type veth peer name eth0 netns b || return
	for ns in a b; do
		# No link-local addresses, so that only the test sends packets.
		ip -n $ns link set lo up && ip -n $ns link set eth0 addrgenmode none up || return
	done
	ip -n a addr add 192.0.2.1/24 dev eth0 && ip -n b addr add 192.0.2.2/24 dev eth0 &&
		ip -n a addr add 2001:db8::1/64 dev eth0 nodad && ip -n b addr add 2001:db8::2/64 dev eth0 nodad &&
		wait_until 10 can_ping a 192.0.2.2 && wait_until 10 can_ping a 2001:db8::2
}

# set_chaos FAULT [VALUE] [OPTION...]: applies the fault to a's traffic to b until end_chaos. Returns 1 if it is not
# armed. It polls the output instead of `chaos status`, because starting a process is slow under emulation.
set_chaos()
{
	local end=$((SECONDS + 60)) output

	start "$CHAOS" inject "$@" --from netns:a --to netns:b --seed "$SEED"
	fault_pid=$pid
	until output=$(<"$work/out"); [[ $output == *": armed"* ]]; do
		if gone "$fault_pid" || [ $SECONDS -ge $end ]; then
			end_chaos
			return 1
		fi
		# Sleep without starting a process.
		read -rt 0.05 <>"$work/pause"
	done
	return 0
}

end_chaos()
{
	kill -INT "$fault_pid" 2>/dev/null
	wait_gone 60 "$fault_pid" && wait "$fault_pid"
}

# set_netem ARGUMENT...: the same with netem.
set_netem()
{
	tc -n a qdisc add dev eth0 root netem "$@" seed "$SEED" 2>/dev/null || tc -n a qdisc add dev eth0 root netem "$@"
}

end_netem()
{
	tc -n a qdisc del dev eth0 root
}

# meter_udp OPTION...: from a to b.
meter_udp()
{
	"$METER" udp --send-netns a --recv-netns b --to 192.0.2.2 --port 5201 "$@"
}

meter_udp6()
{
	"$METER" udp --send-netns a --recv-netns b --to 2001:db8::2 --port 5201 "$@"
}

meter_tcp()
{
	"$METER" tcp --send-netns a --recv-netns b --to 192.0.2.2 --port 5201 "$@"
}

# value KEY JSON: prints a number from the meter's output.
value()
{
	[[ $2 =~ \"$1\":\ *([0-9.]+) ]] && echo "${BASH_REMATCH[1]}"
}

# jq functions for use in expectations.
# shellcheck disable=SC2016
terms='
def near(v; tolerance): . as $x | ($x - v) | fabs <= tolerance;
# Four sigma of a binomial: a correct fault fails for one seed in 16,000, and the seed is fixed.
def ratio(p; n): near(p; 4 * ((p * (1 - p) / n) | sqrt));
# A ratio of a two-state chain whose outcomes have the autocorrelation rho.
def spread(p; n; rho): near(p; 4 * ((p * (1 - p) / n * (1 + rho) / (1 - rho)) | sqrt));
# A delay in microseconds: a busy or emulated host adds up to 25 ms, and never shortens it.
def late(v; error): . >= v - error and . <= v + error + 25000;
def fault(f): $summary[0].faults[] | select(.name == f);
def hits(f; key): fault(f).hits[key];
def figures: if has("goodput_bps") then {goodput_bps, retransmits, rtt_us} else {lost: .lost.ratio, bursts: .lost.burst_mean,
	autocorrelation: .lost.autocorrelation, duplicates, corrupted, reordered: .reordered.ratio,
	delay_us: [.delay_us | .p10, .p50, .p90]} end;
'

# expect NAME EXPRESSION [JSON]: queues a check that the expression is true of the JSON; `judge` evaluates it.
expect()
{
	expected+=("$1" "$2" "${3-}")
}

# judge [SUMMARY]: evaluates all queued expectations; `hits` and `fault` read the run's summary. It uses a single jq
# process, which takes half a second to start under emulation.
judge()
{
	local i found=() program='' results

	[ ${#expected[@]} -gt 0 ] || return 0
	for ((i = 0; i < ${#expected[@]}; i += 3)); do
		[[ ${expected[i + 2]} == "{"* ]] && found+=("${expected[i + 2]}") || found+=(null)
		program+="${program:+, }(\$ARGS.positional[$((i / 3))] |
			\"\(try first(${expected[i + 1]}) catch .) \(if . then figures else {} end)\")"
	done
	mapfile -t results < <(jq -nr --slurpfile summary "${1:-/dev/null}" "$terms $program" --jsonargs "${found[@]}" 2>&1)
	for ((i = 0; i < ${#expected[@]}; i += 3)); do
		if [[ ${results[i / 3]-} == "true "* ]]; then
			pass "${expected[i]}"
		else
			fail "${expected[i]}" "expected ${expected[i + 1]}
of ${expected[i + 2]:-${1-}}
${results[*]:i / 3:1}"
		fi
		diag "${results[i / 3]#* }"
	done
	expected=()
}

# traces: prints the state that a fault could leave behind, sorted. ../safety/snapshot shows more, but takes half a
# minute under emulation.
traces()
{
	local ns carrier='s/ state [A-Z]+//; s/NO-CARRIER,|,LOWER_UP//g'

	for ns in a b; do
		ip -n $ns -o -d link | sed -E "$carrier"
		tc -n $ns qdisc
		tc -n $ns filter show dev eth0
		tc -n $ns filter show dev eth0 ingress
		tc -n $ns filter show dev eth0 egress
		ip netns exec $ns nft list tables
		ip netns exec $ns grep -H . /proc/sys/net/ipv4/conf/lo/{accept_local,route_localnet}
	done 2>/dev/null | sort
	ip -o -d link | sed -E "$carrier"
	ls /run/netns /run/chaos /sys/fs/bpf 2>/dev/null
	# On the host, other tests load programs concurrently; tests/safety checks for leftovers there.
	[ -n "${SHARED_HOST-}" ] || bpftool prog show 2>/dev/null | grep -o 'name chaos.*' | sed 's/  tag.*//'
}

no_traces()
{
	traces >"$work/now"
	diff "$work/before" "$work/now" >"$work/difference"
}

# clean NAME: checks that the state returns to that in $work/before. The kernel frees programs asynchronously.
clean()
{
	if wait_until 30 no_traces; then
		pass "$1"
	else
		fail "$1" "$(cat "$work/difference")"
	fi
}
