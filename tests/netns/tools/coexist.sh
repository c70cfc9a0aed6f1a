# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# coexist.sh: helpers for coexist_*.sh. They start concurrent runs on a private host and measure the effect on packets
# between a and b. The veth pair, the meter and the tolerances come from tests/vm/lib.sh.
. "$(dirname "${BASH_SOURCE[0]}")/../../vm/lib.sh"

# The current scenario, used as the prefix of test names.
how=

# Packets per measurement. Four standard errors are 4.4 % at a loss rate of 44 %, and 3.6 % at 20 %.
N=2000
declare -A run_pid=()

# run NAME FAULT [VALUE] [OPTION...]: starts another run and waits until it is armed. Its output is in $work/run.NAME.
run()
{
	local name=$1 end=$((SECONDS + 60)) output

	shift
	# Discard the output of the previous run with this name.
	: >"$work/run.$name"
	set -m
	"$CHAOS" inject "$@" --seed "$SEED" >"$work/run.$name" 2>&1 </dev/null &
	run_pid[$name]=$!
	set +m
	until output=$(<"$work/run.$name"); [[ $output == *": armed"* ]]; do
		if gone "${run_pid[$name]}" || [ $SECONDS -ge $end ]; then
			fail "$how: the run $name is armed" "$output"
			return 1
		fi
		read -rt 0.05 <>"$work/pause"
	done
	return 0
}

# end NAME [SIGNAL]
end()
{
	local pid=${run_pid[$1]-}

	[ -n "$pid" ] || return
	unset "run_pid[$1]"
	kill "-${2:-INT}" "$pid" 2>/dev/null
	wait_gone 60 "$pid" && wait "$pid" 2>/dev/null
}

end_all()
{
	local name

	for name in "${!run_pid[@]}"; do
		end "$name"
	done
	judge ''
}

# until_done WHAT: sets ending to the meter's options for a flow under a fault of this type, or with this loss ratio. If
# all packets must arrive, it waits for them however late they are. A UDP packet that survives a loss is not queued.
until_done()
{
	case $1 in
	none | delay | 0) ending=(--linger 20ms --wait 30s) ;;
	*) ending=(--linger 300ms) ;;
	esac
}

# lost NAME P [OPTION...]: checks that a fraction P of N packets from a to b is lost, within four standard errors.
lost()
{
	local name=$1 p=$2 out

	shift 2
	until_done "$p"
	out=$(meter_udp --count $N --interval 500us --size 200 "${ending[@]}" "$@" 2>&1)
	queue_check "$name: $p lost" ".lost.ratio | ratio($p; $N)" "$out"
}

# delayed NAME MS [OPTION...]: checks that none of 200 packets is lost, and that the fastest takes between MS and MS +
# 25 ms. A stall of the host can delay all of them further, so the measurement is repeated in that case only.
delayed()
{
	local name=$1 us=$(($2 * 1000)) out fastest attempt

	until_done delay
	for attempt in 1 2; do
		out=$(meter_udp --count 200 --interval 2ms --size 200 "${ending[@]}" "${@:3}" 2>&1)
		fastest=$(value min "$out")
		if [ "$(value received "$out")" != 200 ] || [ "${fastest%.*}" -lt $((us + 25000)) ]; then
			break
		fi
		[ "$attempt" -eq 2 ] || flaky "$how: $name: the fastest packet took $fastest us"
	done
	queue_check "$name: $2 ms" \
		".lost.packets == 0 and .delay_us.min >= $us and .delay_us.min < $us + 25000" "$out"
}

# queue_check NAME EXPRESSION JSON: queues a check, which the next `judge` evaluates.
queue_check()
{
	expect "$how: $1" "$2" "$3"
}

# settled NAME: checks that links, qdiscs and filters are as in $work/before. BPF programs are ignored, because the
# kernel frees them asynchronously and other tests may run chaos on this host.
settled()
{
	judge ''
	if wait_until 60 no_traces_here; then
		pass "$how: $1"
	else
		fail "$how: $1" "$(cat "$work/difference")"
	fi
}

no_traces_here()
{
	traces >"$work/now"
	diff <(grep -v '^name chaos' "$work/before") <(grep -v '^name chaos' "$work/now") >"$work/difference"
}

OTHER=$O/tests/netns/other
other_pid='' other_in='' other_out=''

need_other()
{
	[ -x "$OTHER" ] || { echo "Bail out! $OTHER is not built"; exit 1; }
}

# other_start NS IFNAME HOW [OPTION...]: attaches third-party programs that count the packets to the meter's port.
other_start()
{
	local ns=$1 dev=$2 kind=$3 line

	shift 3
	rm -f "$work/to" "$work/from"
	mkfifo "$work/to" "$work/from"
	"$OTHER" "$ns" "$dev" "$kind" "$O/tests/netns/other.bpf.o" only=5201 "$@" <"$work/to" >"$work/from" 2>"$work/other" &
	other_pid=$! other_what=("$ns" "$dev" "$kind")
	exec {other_in}>"$work/to" {other_out}<"$work/from"
	read -r -t 60 line <&"$other_out" && return
	diag "$(cat "$work/other")"
	other_end
	return 1
}

# other_counters: prints their counters as "INGRESS EGRESS".
other_counters()
{
	local line

	echo >&"$other_in" && read -r -t 60 line <&"$other_out" && echo "$line"
}

# other_end: detaches them, and removes their qdisc, which must still exist.
other_end()
{
	[ -n "$other_in" ] || return
	exec {other_in}>&- {other_out}<&-
	wait "$other_pid"
	other_in=''
	case ${other_what[2]} in
	clsact) check "$how: their qdisc still exists" tc -n "${other_what[0]}" qdisc del dev "${other_what[1]}" clsact ;;
	xdp) ip -n "${other_what[0]}" link set dev "${other_what[1]}" xdpgeneric off ;;
	esac
}

DPCTL=$O/tests/netns/dpctl
declare -A local_in=() local_pid=()

# local_run NAME OPTION...: starts dpctl on the traffic that a sends to itself, which chaos's selectors cannot select by
# address, and waits until it is armed.
local_run()
{
	local name=$1 in out line

	shift
	rm -f "$work/in" "$work/ready"
	mkfifo "$work/in" "$work/ready"
	(
		for in in "${local_in[@]}"; do
			exec {in}>&-
		done
		exec "$DPCTL" -m a=netns:a "$@"
	) <"$work/in" >"$work/ready" 2>"$work/run.$name" &
	local_pid[$name]=$!
	exec {in}>"$work/in" {out}<"$work/ready"
	local_in[$name]=$in
	read -r -t 60 line <&"$out"
	exec {out}<&-
	[[ $line != ready* ]] || return 0
	fail "$how: the run $name is armed" "$(cat "$work/run.$name")"
	return 1
}

# local_end NAME [SIGNAL]: closes its input, which makes it exit.
local_end()
{
	local in=${local_in[$1]}

	[ $# -lt 2 ] || kill "-$2" "${local_pid[$1]}"
	exec {in}>&-
	wait "${local_pid[$1]}" 2>/dev/null
	unset "local_in[$1]" "local_pid[$1]"
}

# local_lost NAME P ADDRESS: checks the loss rate of the packets that a sends to itself.
local_lost()
{
	until_done "$2"
	out=$("$METER" udp --send-netns a --recv-netns a --to "$3" --port 5201 --count $N --interval 300us \
		"${ending[@]}" 2>&1)
	queue_check "$1: $2 of the packets to $3 are lost" ".lost.ratio | ratio($2; $N)" "$out"
}
