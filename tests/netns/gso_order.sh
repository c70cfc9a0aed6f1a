#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# A fast stream leaves from several CPUs. Its packets must not overtake one that the delay line segments: TCP would
# retransmit that one, and its segments might get other random numbers than the seed gives on one CPU.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v python3 >/dev/null || skip_all "no python3"

# A receiver that waits for a CPU must not cause retransmissions.
ip netns exec "$A" sysctl -qw net.ipv4.tcp_early_retrans=0
ip -n "$A" route add 192.0.2.2/32 dev eth0 rto_min 60s

cat >"$tmp/stream.py" <<'EOT'
import socket, struct, sys
MESSAGE, MESSAGES, SO_RCVBUFFORCE = 40 * 1448, 1000, 33
s = socket.socket()
if sys.argv[1] == "send":
    s.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"reno")
    s.connect(("192.0.2.2", 7000))
    # With MSG_EOR, segments begin at the same offsets in each run.
    for _ in range(MESSAGES):
        s.sendall(bytes(MESSAGE), socket.MSG_EOR)
    s.shutdown(socket.SHUT_WR)
    s.recv(1)
    TCPI_TOTAL_RETRANS = 100
    print(*struct.unpack_from("I", s.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104), TCPI_TOTAL_RETRANS))
    sys.exit()
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 100 << 20)
s.bind(("192.0.2.2", 7000))
s.listen()
with s.accept()[0] as c:
    offset = 0
    while data := c.recv(1 << 20):
        rest = data
        while rest := rest.lstrip(b"\0"):
            print(offset + len(data) - len(rest))
            rest = rest[1:]
        offset += len(data)
EOT

listens()
{
	[ -n "$(ip netns exec "$B" ss -Hltn)" ]
}

# stream FILE CPUS: writes the offsets of the bytes that were corrupted to FILE, and sets retransmissions.
stream()
{
	inject corrupt 0.5% --kind silent --seed 5 --from "netns:$A" --to "netns:$B" --for 10m
	ip netns exec "$B" timeout 60 taskset -c "$2" python3 "$tmp/stream.py" receive >"$1" &
	bg=($!)
	wait_until 60 listens
	retransmissions=$(ip netns exec "$A" timeout 60 taskset -c "$2" python3 "$tmp/stream.py" send)
	wait "${bg[0]}"
	heal
}

cpus=$(sed -n 's/^Cpus_allowed_list:\s*//p' /proc/self/status)
stream "$tmp/pinned" "${cpus%%[,-]*}"
check "segments are hit on one CPU" test "$(wc -l <"$tmp/pinned")" -ge 20

# A veth itself reorders packets now and then on a busy host.
exact=0 in_order=0
for _ in $(seq 20); do
	stream "$tmp/free" "$cpus"
	! cmp -s "$tmp/free" "$tmp/pinned" || exact=$((exact + 1))
	[ "$retransmissions" != 0 ] || in_order=$((in_order + 1))
done
diag "$exact of 20 streams had the same $(wc -l <"$tmp/pinned") hits, and $in_order no retransmission"
check "most streams on all CPUs have the same hits" test "$exact" -ge 10
check "many retransmit nothing" test "$in_order" -ge 8
finish
