#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Faults act once on the packets of a VPN, whose device has no Ethernet header, and whose outer packets belong to the
# same endpoints as the inner ones.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# make_KIND NAMESPACE N: creates end N, 1 or 2, of the tunnel.
make_tun()
{
	ip netns exec "$1" socat "UDP-DATAGRAM:192.0.2.$((3 - $2)):5000,bind=:5000" TUN,tun-name=tun,iff-no-pi &
	bg+=($!)
	wait_until 60 ip -n "$1" link show dev tun >/dev/null 2>&1
}

make_wireguard()
{
	ip -n "$1" link add name wireguard type wireguard &&
		ip netns exec "$1" wg set wireguard private-key "$tmp/key$2" listen-port 5001 \
			peer "$(wg pubkey <"$tmp/key$((3 - $2))")" allowed-ips 0.0.0.0/0,::/0 endpoint "192.0.2.$((3 - $2)):5001"
}

# connect KIND SUBNET: the ends are 192.0.SUBNET.N and fd00:SUBNET::N.
connect()
{
	local n=0 ns

	for ns in "$A" "$B"; do
		n=$((n + 1))
		"make_$1" "$ns" $n && ip -n "$ns" link set dev "$1" addrgenmode none mtu 1400 up &&
			ip -n "$ns" addr add "192.0.$2.$n/24" dev "$1" && ip -n "$ns" addr add "fd00:$2::$n/64" dev "$1" nodad || return
	done
	wait_until 60 ip netns exec "$A" ping -qc1 -W1 "192.0.$2.2" >/dev/null
}

# hits ADDRESS SELECTORS...: prints how often a delay acts on each of 20 pings, rounded down because of ARP. If a reply
# is late, ping sends more requests, and those may still be in the tunnel when the fault ends.
hits()
{
	local to=$1

	shift
	"$CHAOS" inject delay 1ms "$@" -- ip netns exec "$A" ping -qc 20 -i 0.02 -w 60 "$to" 2>&1 |
		awk '/^delay: packets:/ { hits = $3 } /packets transmitted/ { sent = $1; received = $4 }
			END { print (hits >= received && hits < sent ? 1 : int(hits / sent)) }'
}

# is_delayed ADDRESS: succeeds if a ping takes at least 200 ms.
is_delayed()
{
	ip netns exec "$A" ping -c 1 -W 30 "$1" | awk -F'time=' '/time=/ { ok = $2 + 0 >= 200 } END { exit !ok }'
}

test_vpn()
{
	local inner=192.0.$2.2

	connect "$1" "$2" || { fail "$1: the tunnel works"; return; }
	is "$1: a packet is hit once" 1 "$(hits "$inner" --from "netns:$A" --to "netns:$B")"
	is "$1: so is one beside the tunnel" 1 "$(hits 192.0.2.2 --from "netns:$A" --to "netns:$B")"
	is "$1: and one to a prefix with both addresses" 1 "$(hits "$inner" --from "netns:$A" --to 192.0.0.0/16)"
	inject delay 200ms --from "netns:$B" --to "netns:$A"
	check "$1: IPv4 is delayed" is_delayed "$inner"
	check "$1: IPv6 is delayed" is_delayed "fd00:$2::2"
	limit=30 check "$1: TCP works meanwhile" echoes "$A" "$inner" 7000
	heal
	is "$1: no packet passed without its fault" "" "$(grep 'without their fault' "$tmp/fault")"
	inject delay 200ms --from "netns:$A" --to 192.0.2.2
	check "$1: a fault on the outer address acts on the outer packets" is_delayed "$inner"
	heal
	inject reject --from "netns:$A" --to "$inner"
	like "$1: a reply returns through the device" "refused" \
		"$(ip netns exec "$A" socat - "TCP:$inner:7000,connect-timeout=30" 2>&1 </dev/null)"
	heal
}

serve "$B" 7000
test_vpn tun 3
if ip -n "$A" link add name probe type wireguard 2>/dev/null; then
	ip -n "$A" link del dev probe
	(umask 077 && wg genkey >"$tmp/key1" && wg genkey >"$tmp/key2")
	test_vpn wireguard 4
else
	skip "wireguard" "this kernel has no WireGuard"
fi
finish
