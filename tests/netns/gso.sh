#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# A GSO packet is segmented only if a fault hits one of its segments, and the same segments are hit as if every packet
# were segmented. A high rate is shaped without segmenting.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "no $program"
done

# A retransmission gets new random numbers, so a busy host must not cause any.
ip netns exec "$A" sysctl -qw net.ipv4.tcp_early_retrans=0
ip -n "$A" route add 192.0.2.2/32 dev eth0 rto_min 60s initcwnd 30 congctl reno

# The client sends 300 messages of 10 segments of zeros. The server responds to each with the offsets of its non-zero bytes.
ip netns exec "$B" python3 - <<'EOT' &
import socket
s = socket.create_server(("192.0.2.2", 7000))
while True:
    with s.accept()[0] as c:
        while data := c.recv(14480, socket.MSG_WAITALL):
            c.sendall(b"%r\n" % ([i for i, b in enumerate(data) if b] if any(data) else []))
EOT
bg+=($!)
stream()
{
	ip netns exec "$A" python3 - <<'EOT'
import socket
s = socket.create_connection(("192.0.2.2", 7000), 60)
for i in range(300):
    s.sendall(bytes(14480))
    if (damage := s.makefile().readline()) != "[]\n":
        print(i, damage, end="")
# Flows are numbered for their random draws, so no packet of this one may be left for the next run.
s.shutdown(socket.SHUT_WR)
s.recv(1)
EOT
}
check "the server is up" wait_until 60 eval 'stream 2>/dev/null'

# run FAULT...: sets damage to what the server has found, and crossed to the packets that went to the delay line.
run()
{
	inject "$@" --seed 7 --from "netns:$A" --to "netns:$B" --for 10m
	damage=$(stream)
	crossed=$(ip -n "$B" -j -s link | jq 'map(select(.ifname | startswith("chaos-")).stats64.tx.packets) | add')
	heal
	matched=$(sed -n 's/.*packets: \([0-9]*\) matched.*/\1/p' "$tmp/fault")
	diag "$*: $matched packets matched, $crossed crossed the delay line, $(wc -l <<<"$damage") messages were corrupted"
}

# A match on the length needs every segment.
run corrupt 1% --kind silent --length 1..
segmented=$damage
check "with --length, all packets are segmented" test "$crossed" -ge 3000
check "some segments are hit" test "$(wc -l <<<"$damage")" -ge 10
run corrupt 1% --kind silent
is "without it, the same segments are hit" "$segmented" "$damage"
check "most packets are not segmented" test "$crossed" -lt 1000
check "all their segments are counted" test "$matched" -ge 3000

run loss 50% --tcp-flags rst,fin
check "a packet is not segmented for a flag that it lacks" test "$crossed" -lt 100

run rate 1gbit
check "a high rate is shaped without segmenting" test "$crossed" -lt 2900
check "its segments are counted" test "$matched" -ge 3000
check "the line of an edge counts its shaped packets" grep -q -- '->.* [1-9][0-9]* shaped$' "$tmp/fault"
run rate 1gbit --queue 64kb
check "a short queue needs segments" test "$crossed" -ge 3000
finish
