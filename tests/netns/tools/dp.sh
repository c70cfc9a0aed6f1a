# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# dp.sh: helpers for the data path tests: three nodes on a bridge, and dpctl, which drives the data path directly. All
# names are unique to this run, and everything is removed when the script exits.
#
#   a, b, c        namespaces $A $B $C with eth0 10.77.0.1-3/24 and fd77::1-3/64; $BR contains the bridge
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/tap.sh"

need_root
DPCTL=$O/tests/netns/dpctl
NETIO=$O/tests/netns/netio
OTHER=$O/tests/netns/other
OTHER_OBJ=$O/tests/netns/other.bpf.o
for dp_tool in "$DPCTL" "$NETIO" "$OTHER" "$OTHER_OBJ"; do
	[ -e "$dp_tool" ] || skip_all "no $dp_tool: make check-netns builds it"
done

dp_dir=$(mktemp -d)
A=dp$$-a B=dp$$-b C=dp$$-c BR=dp$$-br
dp_pid='' dp_in='' dp_out=''
other_pid='' other_in='' other_out=''

dp_cleanup()
{
	local pid

	for pid in $dp_pid $other_pid; do
		kill -CONT "$pid" 2>/dev/null
		kill "$pid" 2>/dev/null
	done
	for ns in "$A" "$B" "$C" "$BR"; do
		ip netns del "$ns" 2>/dev/null
	done
	rm -rf "$dp_dir"
}
trap dp_cleanup EXIT
trap 'exit 1' INT TERM HUP

# wire NS IFNAME: connects NS to the bridge with a veth pair. It has no link-local addresses, so that only the test
# sends packets (no multicast listener reports).
wire()
{
	local port=p-${1##*-}-$2

	ip -n "$BR" link add "$port" type veth peer name "$2" netns "$1" &&
		ip -n "$BR" link set "$port" master br0 up &&
		ip -n "$1" link set "$2" addrgenmode none up
}

three_nodes()
{
	local i=0 ns

	add_netns "$BR" && ip netns exec "$BR" sysctl -qw net.ipv6.conf.all.disable_ipv6=1 \
		net.ipv6.conf.default.disable_ipv6=1 && ip -n "$BR" link add br0 type bridge forward_delay 0 mcast_snooping 0 &&
		ip -n "$BR" link set br0 up || return
	for ns in "$A" "$B" "$C"; do
		i=$((i + 1))
		add_netns "$ns" && ip -n "$ns" link set lo up && wire "$ns" eth0 || return
		ip -n "$ns" addr add 10.77.0.$i/24 dev eth0
		ip -n "$ns" addr add fd77::$i/64 dev eth0 nodad
	done
	# Wait until packets get through.
	for ns in "$A" "$B" "$C"; do
		wait_until 60 reach "$ns" 10.77.0.2 && wait_until 60 reach "$ns" fd77::1 || return
	done
}

# reach NS ADDRESS [PING OPTION...]
reach()
{
	local ns=$1 to=$2

	shift 2
	ip netns exec "$ns" ping -q -c 1 -W 0.3 "$@" "$to" >/dev/null 2>&1
}

have_vlan()
{
	ip -n "$A" link add link eth0 name vlantest type vlan id 4000 2>/dev/null &&
		ip -n "$A" link del vlantest
}

# no_reach NS ADDRESS [PING OPTION...]: succeeds if none of three pings gets a reply.
no_reach()
{
	local ns=$1 to=$2

	shift 2
	! ip netns exec "$ns" ping -q -c 3 -i 0.05 -W 0.2 "$@" "$to" >/dev/null 2>&1
}

# start_piped NAME COMMAND...: runs the command with pipes for input and output, and sets NAME_pid, NAME_in and NAME_out. A
# coproc would not work: its pipes are closed in subshells, where most requests are made.
start_piped()
{
	local name=$1 from=$dp_dir/$1.from to=$dp_dir/$1.to

	shift
	rm -f "$from" "$to"
	mkfifo "$from" "$to"
	# Close the other helper's pipe, or that helper would never see the end of its input.
	(
		[ -z "$dp_in" ] || exec {dp_in}>&-
		[ -z "$other_in" ] || exec {other_in}>&-
		exec "$@"
	) <"$to" >"$from" 2>"$dp_dir/$name.err" &
	printf -v "${name}_pid" %s $!
	exec {piped_in}>"$to" {piped_out}<"$from"
	printf -v "${name}_in" %s "$piped_in"
	printf -v "${name}_out" %s "$piped_out"
}

# dp_start DPCTL OPTION...: starts dpctl, and sets dp_mech to its attach mechanism.
dp_start()
{
	local line

	start_piped dp "$DPCTL" "$@"
	if ! read -r -t 60 line <&"$dp_out"; then
		diag "$(cat "$dp_dir/dp.err")"
		dp_stop
		return 1
	fi
	# shellcheck disable=SC2034
	dp_mech=${line#ready }
}

# dp COMMAND: sends a command to dpctl and prints the response.
dp()
{
	local line

	echo "$1" >&"$dp_in" || return
	while read -r -t 60 line <&"$dp_out"; do
		[ "$line" != . ] || return 0
		echo "$line"
	done
	return 1
}

# dp_stop: closes dpctl's input and returns its exit status. Do not call it in a subshell, which cannot wait for dpctl.
dp_stop()
{
	local pid=$dp_pid

	exec {dp_in}>&- {dp_out}<&-
	dp_pid='' dp_in=''
	wait "$pid"
}

# hits FAULT FROM TO: prints "MATCHED DROPPED", or "0 0" if there were no hits.
hits()
{
	dp hits | awk -v f="$1" -v s="$2" -v d="$3" \
		'$1 == f && $2 == s && $3 == d { m = $4; n = $5 } END { print m + 0, n + 0 }'
}

# other_start NS IFNAME HOW
other_start()
{
	local line

	start_piped other "$OTHER" "$1" "$2" "$3" "$OTHER_OBJ"
	read -r -t 60 line <&"$other_out" && return
	diag "$(cat "$dp_dir/other.err")"
	other_stop
	return 1
}

# other_counters: prints the third-party programs' counters as "INGRESS EGRESS".
other_counters()
{
	local line

	echo >&"$other_in" && read -r -t 60 line <&"$other_out" && echo "$line"
}

other_stop()
{
	local pid=$other_pid

	exec {other_in}>&- {other_out}<&-
	other_pid='' other_in=''
	wait "$pid"
}

# state NS...: links, qdiscs, filters and addresses
state()
{
	local ns

	for ns; do
		echo "namespace $ns"
		state_of "$ns"
	done
}

state_of()
{
	local ns=$1 dev

	ip -n "$ns" -d link show | sed 's/ promiscuity [0-9]*//'
	ip -n "$ns" addr show | grep inet | sed 's/ tentative//'
	tc -n "$ns" qdisc show
	for dev in $(ip -n "$ns" -o link show | awk -F': ' '{ sub(/@.*/, "", $2); print $2 }'); do
		tc -n "$ns" filter show dev "$dev" ingress 2>/dev/null
		tc -n "$ns" filter show dev "$dev" egress 2>/dev/null
	done
}

# as_before NAME BEFORE NS...
as_before()
{
	local name=$1 before=$2 now

	shift 2
	now=$(state "$@")
	if [ "$before" = "$now" ]; then
		pass "$name"
	else
		fail "$name" "$(diff <(echo "$before") <(echo "$now"))"
	fi
}

# shellcheck disable=SC2034
members="-m a=netns:$A -m b=netns:$B -m c=netns:$C"
