# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# pair.sh: two namespaces connected by a veth pair, and a fault between them. Source it after tap.sh. On exit it cleans
# up and then calls pair_cleanup(), if defined. Add the pids of background programs to bg.
#
#   $A 192.0.2.1 fd00:2::1  ----  192.0.2.2 fd00:2::2 $B       eth0 on both sides
need_root
A=pa$$ B=pb$$ tmp=$(mktemp -d) bg=() fault=''

cleanup()
{
	kill_own TERM "$fault" "${bg[@]}"
	ip netns del "$A" 2>/dev/null
	ip netns del "$B" 2>/dev/null
	! declare -F pair_cleanup >/dev/null || pair_cleanup
	rm -rf "$tmp"
}
trap cleanup EXIT

# start_and_wait_armed COMMAND...: starts this chaos command in the background and waits until its fault is active. The output is in
# $tmp/fault.
start_and_wait_armed()
{
	: >"$tmp/fault"
	"$CHAOS" "$@" >"$tmp/fault" 2>&1 &
	fault=$!
	wait_until 60 grep -q "armed" "$tmp/fault" || { fail "chaos $*: the fault is armed" "$(cat "$tmp/fault")"; return 1; }
}
inject()
{
	start_and_wait_armed inject "$@"
}
heal()
{
	kill -INT "$fault" && wait "$fault" 2>/dev/null
	fault=''
}

# serve NAMESPACE PORT: starts an echo server.
serve()
{
	ip netns exec "$1" socat "TCP6-LISTEN:$2,fork,reuseaddr,ipv6only=0" EXEC:cat >/dev/null 2>&1 &
	bg+=($!)
}
# echoes NAMESPACE ADDRESS PORT: succeeds if a connection echoes what is sent within $limit seconds (default 1).
# shellcheck disable=SC2016 # what bash -c expands
echoes()
{
	ip netns exec "$1" timeout "${limit:-1}" bash -c \
		'exec 3<>"/dev/tcp/$0/$1" && echo hello >&3 && read -r line <&3' "$2" "$3" 2>/dev/null
}

if ! add_netns "$A" "$B" || ! ip link add eth0 netns "$A" type veth peer name eth0 netns "$B"; then
	fail "two namespaces and a veth pair"
	finish
fi
for n in 1 2; do
	ns=$([ $n = 1 ] && echo "$A" || echo "$B")
	ip -n "$ns" link set lo up
	ip -n "$ns" link set eth0 up
	ip -n "$ns" addr add 192.0.2.$n/24 dev eth0
	ip -n "$ns" addr add fd00:2::$n/64 dev eth0 nodad
done
# The kernel activates an IPv6 address asynchronously, once the link is ready.
has_ipv6()
{
	[ -n "$(ip -n "$1" -6 route show table local "$2")" ]
}
wait_until 60 has_ipv6 "$A" fd00:2::1 && wait_until 60 has_ipv6 "$B" fd00:2::2
