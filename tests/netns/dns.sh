#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# The dns fault, with real clients (dig, glibc) and a real server (dnsmasq).
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
for program in dnsmasq dig getent nft; do
	command -v $program >/dev/null || skip_all "no $program"
done

ip netns exec "$B" dnsmasq --keep-in-foreground --conf-file=/dev/null --no-hosts --no-resolv \
	--pid-file= --user=root --address=/example.org/192.0.2.80 --address=/example.org/fd00:2::80 \
	--address=/example.net/192.0.2.90 >"$tmp/dnsmasq" 2>&1 &
bg+=($!)

# lookup NAME TYPE [OPTION...]: prints the status and addresses that dig gets.
lookup()
{
	local out

	out=$(ip netns exec "$A" dig +tries=1 +time="${limit:-30}" "${@:3}" "@${server:-192.0.2.2}" "$1" "$2" 2>&1)
	sed -nE 's/.*status: ([A-Z]+),.*/\1/p; s/^[^;].*IN\s+A+\s+//p; s/.*(timed out|connection reset|mismatch|malformed).*/\1/p' <<<"$out" |
		sort -u | paste -sd' '
}
# slow NAME ANSWER [OPTION...]: succeeds if the response arrives, but after at least 700 ms.
slow()
{
	local from=$EPOCHREALTIME got ms

	got=$(lookup "$1" A "${@:3}")
	ms=$(((${EPOCHREALTIME/./} - ${from/./}) / 1000))
	diag "$got after $ms ms"
	[ "$got" = "$2" ] && [ "$ms" -ge 700 ]
}
# fast NAME ADDRESS: succeeds if the response arrives sooner, by dig's own measurement.
# shellcheck disable=SC2317 # called by check_twice
fast()
{
	local out

	out=$(ip netns exec "$A" dig +tries=1 +time=30 @192.0.2.2 "$1")
	[[ $out == *"$2"* && $out =~ Query\ time:\ ([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -lt 600 ]
}
# shellcheck disable=SC2317 # called by wait_until
ready()
{
	[ "$(limit=1 lookup www.example.org A)" = "192.0.2.80 NOERROR" ]
}
check "the server responds" wait_until 60 ready

inject dns nxdomain --name '*.example.org' --from "netns:$A"
is "nxdomain" NXDOMAIN "$(lookup www.example.org A)"
is "nxdomain: AAAA" NXDOMAIN "$(lookup a.b.example.org AAAA)"
is "nxdomain: over IPv6" NXDOMAIN "$(server=fd00:2::2 lookup www.example.org A)"
like "nxdomain: with EDNS, as the query" "EDNS: version: 0" \
	"$(ip netns exec "$A" dig +tries=1 +time=30 @192.0.2.2 www.example.org)"
is "nxdomain: without EDNS" NXDOMAIN "$(lookup www.example.org A +noedns)"
is "nxdomain: in capitals" NXDOMAIN "$(lookup WwW.eXample.ORG A)"
is "nxdomain: over TCP" NXDOMAIN "$(lookup www.example.org A +tcp)"
is "nxdomain: over TCP and IPv6" NXDOMAIN "$(server=fd00:2::2 lookup www.example.org A +tcp)"
is "not the parent domain" "192.0.2.80 NOERROR" "$(lookup example.org A)"
is "not other names" "192.0.2.90 NOERROR" "$(lookup www.example.net A)"
is "not other names, over TCP" "192.0.2.90 NOERROR" "$(lookup www.example.net A +tcp)"
heal
like "the queries were counted" "[1-9][0-9]* answered" "$(cat "$tmp/fault")"

inject dns 192.0.2.7 --name 'www.*' --from "netns:$A"
is "an address" "192.0.2.7 NOERROR" "$(lookup www.example.org A)"
is "an address: none of the other family" NOERROR "$(lookup www.example.org AAAA)"
is "an address: over TCP" "192.0.2.7 NOERROR" "$(lookup www.example.org A +tcp)"
heal
inject dns --answer fd00:2::7 --name www.example.org --from "netns:$A"
is "an IPv6 address" "NOERROR fd00:2::7" "$(lookup www.example.org AAAA)"
is "an IPv6 address: none of the other family" NOERROR "$(lookup www.example.org A)"
is "without a wildcard: that name only" "192.0.2.80 NOERROR" "$(lookup www2.example.org A)"
heal
inject dns timeout --name '*.example.org' --from "netns:$A"
is "timeout" "timed out" "$(limit=1 lookup www.example.org A)"
is "timeout: not other names" "192.0.2.90 NOERROR" "$(lookup www.example.net A)"
heal

# A multicast DNS query has no single server whose response could be forged.
ip -n "$A" route add 224.0.0.0/4 dev eth0
inject dns timeout --name '*.local' --from "netns:$A"
is "a multicast query is sent" "timed out" "$(server=224.0.0.251 limit=1 lookup printer.local A -p 5353)"
heal
like "multicast DNS does not match" "no packet was hit" "$(cat "$tmp/fault")"

# glibc, with a private resolv.conf.
mkdir -p "/etc/netns/$A"
pair_cleanup()
{
	rm -r "/etc/netns/$A"
}
printf 'search example.org\nnameserver 192.0.2.2\noptions timeout:30 attempts:1\n' >"/etc/netns/$A/resolv.conf"
# resolve NAME [ahostsv4]
resolve()
{
	ip netns exec "$A" getent -s dns "${2:-ahosts}" "$1" | awk '{ print $1 }' | sort -u | paste -sd' '
}
is "glibc: without a fault" "192.0.2.80 fd00:2::80" "$(resolve www)"
inject dns servfail --name 'www.example.org' --from "netns:$A"
is "glibc: servfail" "" "$(resolve www)"
is "glibc: other names" "192.0.2.80 fd00:2::80" "$(resolve db)"
heal
inject dns 192.0.2.7 --name 'www.example.org' --from "netns:$A"
is "glibc: an address, by a search domain" 192.0.2.7 "$(resolve www)"
echo "options use-vc" >>"/etc/netns/$A/resolv.conf"
is "glibc: an address, over TCP" 192.0.2.7 "$(resolve www ahostsv4)"
is "glibc: two queries in one TCP segment" 192.0.2.7 "$(resolve www)"
heal

inject dns delay 700ms --name 'www.example.org' --from "netns:$A"
check "a delay alone" slow www.example.org "192.0.2.80 NOERROR"
heal
inject dns nxdomain delay 700ms --name 'www.example.org' --from "netns:$A"
check "a delayed error" slow www.example.org NXDOMAIN
check "a delayed error, over TCP" slow www.example.org NXDOMAIN +tcp
check_twice "other names are not delayed" fast www.example.net 192.0.2.90
heal

# As in a container: the resolver is in the same namespace, behind DNAT of port 53. dnsmasq closes TCP connections to an
# address that is not assigned to a device.
ip -n "$A" addr add 127.0.0.11/32 dev lo
ip netns exec "$A" dnsmasq --keep-in-foreground --conf-file=/dev/null --no-hosts --no-resolv --pid-file= --user=root --port=5300 \
	--address=/example.org/192.0.2.80 --address=/example.net/192.0.2.90 >/dev/null 2>&1 &
bg+=($!)
ip netns exec "$A" nft -f - <<'EOT'
table ip dns {
	chain out {
		type nat hook output priority -100
		ip daddr 127.0.0.11 udp dport 53 dnat to 127.0.0.11:5300
		ip daddr 127.0.0.11 tcp dport 53 dnat to 127.0.0.11:5300
	}
}
EOT
server=127.0.0.11
check "a resolver on loopback" wait_until 60 ready
inject dns nxdomain --name '*.example.org' --from "netns:$A"
for port in 53 5300; do
	is "a resolver on loopback: nxdomain from port $port" NXDOMAIN "$(lookup www.example.org A -p $port)"
	is "a resolver on loopback: nxdomain from port $port over TCP" NXDOMAIN "$(lookup www.example.org A -p $port +tcp)"
done
is "a resolver on loopback: other names" "192.0.2.90 NOERROR" "$(lookup www.example.net A)"
is "a resolver on loopback: other names over TCP" "192.0.2.90 NOERROR" "$(lookup www.example.net A +tcp)"
heal
inject dns nxdomain delay 700ms --name '*.example.org' --from "netns:$A"
check "a resolver on loopback: a delayed error" slow www.example.org NXDOMAIN
check "a resolver on loopback: a delayed error, over TCP" slow www.example.org NXDOMAIN +tcp
heal
finish
