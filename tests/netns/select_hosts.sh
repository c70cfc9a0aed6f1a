#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# select_hosts.sh: a host name is resolved again while a fault is active. The fault follows the name's IPv4 and IPv6
# addresses, and a name that no longer resolves keeps them.
# shellcheck source=tests/safety/lib.sh disable=SC2015,SC2016
. "$(dirname "$0")/../safety/lib.sh"
private_host "$@"
need_chaos

{
	ip netns add a && ip netns add b && ip link add eth0 netns a type veth peer name eth0 netns b &&
		ip -n a addr add 192.0.2.1/24 dev eth0 && ip -n a addr add 2001:db8::1/64 dev eth0 nodad &&
		ip -n b addr add 192.0.2.2/24 dev eth0 && ip -n b addr add 192.0.2.3/24 dev eth0 &&
		ip -n b addr add 2001:db8::3/64 dev eth0 nodad && ip -n a link set eth0 up && ip -n b link set eth0 up &&
		wait_until 60 can_ping a 192.0.2.2 && wait_until 60 can_ping a 2001:db8::3
} || { fail "two namespaces and a veth pair"; finish; }

# A private hosts file, visible only in this mount namespace.
: >"$work/hosts"
echo 'hosts: files' >"$work/nsswitch"
mount --bind "$work/hosts" /etc/hosts && mount --bind "$work/nsswitch" /etc/nsswitch.conf ||
	{ fail "a hosts file"; finish; }
trap 'umount /etc/hosts /etc/nsswitch.conf; umount -l "$work/proc"; rm -rf --one-file-system "$work"' EXIT

# named ADDRESS...: sets the addresses of db.test.
named()
{
	printf '%s db.test\n' "$@" >"$work/names"
	# Write in place, because this file is bind-mounted.
	cat "$work/names" >"$work/hosts"
}

named 192.0.2.2
start "$CHAOS" inject partition --from netns:a --to host:db.test --for 10m
check "the name's address is blocked" wait_until 60 silent a 192.0.2.2
check "another address of that host is not" can_ping a 192.0.2.3
# The name is resolved every 5 s.
named 192.0.2.3
check "the name's address changes: the partition follows" wait_until 60 silent a 192.0.2.3
check "the old address is reachable again" wait_until 60 can_ping a 192.0.2.2
named 192.0.2.3 2001:db8::3
check "an added IPv6 address is blocked" wait_until 60 silent a 2001:db8::3
check "and the IPv4 address still is" silent a 192.0.2.3
: >"$work/hosts"
sleep 7
check "the name is removed: its addresses stay blocked" eval 'silent a 192.0.2.3 && silent a 2001:db8::3'
check "the run continues" eval '! gone "$pid"'
named 192.0.2.2
check "the name returns: blocked again" wait_until 60 silent a 192.0.2.2
kill -INT "$pid"
ends "it exits" 60
check "healed" wait_until 60 can_ping a 192.0.2.2

# A dns fault could answer the lookups of chaos itself.
cat >"$work/dns.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {app: {netns: a}, db: {host: db.test}}
  faults: [{at: 0s, partition: {halves: [app, db]}}, {at: 0s, from: app, dns: {name: "*.test", answer: nxdomain}}]
END
start "$CHAOS" run --out "$work/run" "$work/dns.yaml"
check "beside a dns fault, the address is blocked too" wait_until 60 silent a 192.0.2.2
named 192.0.2.3
sleep 7
check "but the name is resolved only once" silent a 192.0.2.2
kill -INT "$pid"
ends "it exits" 60
[ "$tap_bad" -eq 0 ] || diag "$(cat "$work/out")"
finish
