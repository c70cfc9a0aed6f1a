#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# A selected process calls a container through a published port, as podman sets it up: a bridge, DNAT and masquerading.
# Faults hit the replies, and a delay does not break the connection.
. "$(dirname "$0")/../lib/tap.sh"
for program in python3 nft socat; do
	command -v "$program" >/dev/null || skip_all "no $program"
done
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# Translations are learned from all namespaces, so no other test may have these addresses.
ip -n "$A" link add br0 up type bridge
ip -n "$A" link set eth0 master br0
ip -n "$A" addr add 10.211.7.1/24 dev br0
ip -n "$B" addr add 10.211.7.2/24 dev eth0
ip netns exec "$A" sysctl -qw net.ipv4.conf.all.route_localnet=1
ip netns exec "$A" nft 'add table ip nat; add chain ip nat out { type nat hook output priority -100; };
	add chain ip nat post { type nat hook postrouting priority 100; };
	add rule ip nat out tcp dport 2222 dnat to 10.211.7.2:7; add rule ip nat post ip saddr 127.0.0.1 oifname br0 masquerade'
serve "$B" 7
check "the published port responds" wait_until 120 echoes "$A" 127.0.0.1 2222

# No connection has used this port yet, so conntrack does not know its translation.
ip netns exec "$A" nft 'add rule ip nat out tcp dport 2223 dnat to 10.211.7.2:7'
out=$(ip netns exec "$A" "$CHAOS" inject delay 300ms --to 10.211.7.1:2223 -- python3 -c 'import socket, time
start = time.monotonic()
socket.create_connection(("10.211.7.1", 2223))
print("delayed" if time.monotonic() - start >= 0.3 else "fast")' 2>&1)
like "a fault on a published port hits the first connection of a command" "^0 .*delayed" "$? ${out//$'\n'/ }"

ip netns exec "$A" nft 'add rule ip nat out tcp dport 2224 dnat to 10.211.7.2:7'
like "so does a partition" TimeoutError "$(ip netns exec "$A" "$CHAOS" inject partition --to 10.211.7.1:2224 -- \
	python3 -c 'import socket; socket.create_connection(("10.211.7.1", 2224), 1)' 2>&1)"

# start_client NAME ADDRESS PORT: logs the time of each round trip in ms to $tmp/NAME, and exits at the first error.
start_client()
{
	ip netns exec "$A" python3 -uc 'import socket, sys, time
s = socket.create_connection((sys.argv[1], int(sys.argv[2])))
while True:
    start = time.monotonic()
    s.send(b"x")
    assert s.recv(1)
    print(int((time.monotonic() - start) * 1000))
    time.sleep(0.05)' "$2" "$3" >"$tmp/$1" 2>&1 &
	client=$!
	bg+=("$client")
	wait_until 120 test -s "$tmp/$1"
}
# was_delayed NAME: succeeds after three round trips of 300 ms or more.
was_delayed()
{
	[ "$(awk '$1 + 0 >= 300' "$tmp/$1" | wc -l)" -ge 3 ]
}

start_client bystander 127.0.0.1 2222
bystander=$client
while read -r name address port server; do
	start_client "$name" "$address" "$port"
	inject delay 300ms --from "$server" --to "pid:$client" --for 2m
	check "$name: the replies are delayed" wait_until 60 was_delayed "$name"
	heal
	inject reset --from "$server" --to "pid:$client" --for 2m
	check "$name: they are reset" wait_until 60 grep -q ConnectionResetError "$tmp/$name"
	heal
done <<END
loopback 127.0.0.1 2222 netns:$B
bridge 10.211.7.1 2222 netns:$B
no-hooks 10.211.7.1 2222 cidr:10.211.7.2
direct 10.211.7.2 7 netns:$B
END
ip netns exec "$A" python3 -uc 'import socket
s = socket.create_connection(("127.0.0.1", 2222))
print("open")
s.recv(1)' >"$tmp/idle" 2>&1 &
bg+=("$!")
wait_until 120 test -s "$tmp/idle"
idle=${bg[-1]}
"$CHAOS" inject reset --connections existing --from "pid:$idle" --not "netns:$B" --for 1s >/dev/null 2>&1
check "a reset spares an excluded server behind a published port" kill -0 "$idle"
inject reset --connections existing --from "pid:$idle" --to "netns:$B" --for 2m
check "an idle connection of a process is reset" wait_until 60 grep -q 'Connection.*Error' "$tmp/idle"
heal
ip netns exec "$A" nft 'add rule ip nat out tcp dport 2225 dnat to 10.211.7.2:8'
ip netns exec "$B" python3 -uc 'import socket
s = socket.create_server(("", 8))
print("listening")
c = s.accept()
print("accepted")
s.accept()' >"$tmp/holder" 2>&1 &
bg+=("$!")
wait_until 120 test -s "$tmp/holder"
ip netns exec "$A" python3 -c 'import socket; socket.create_connection(("10.211.7.1", 2225)).recv(1)' >"$tmp/held" 2>&1 &
bg+=("$!")
wait_until 120 grep -q accepted "$tmp/holder"
inject reset --connections existing --from "pid:${bg[-1]}" --to "pid:${bg[-2]}" --for 2m
check "so is one between two processes" wait_until 60 grep -q 'Connection.*Error' "$tmp/held"
heal
check "another process keeps its connection" kill -0 "$bystander"
finish
