#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# With the same seed a fault hits the same packets of a flow, regardless of other traffic between the two ends.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v python3 >/dev/null || skip_all "no python3"

# The server logs each datagram, and the corrupted offsets in each TCP message.
ip netns exec "$B" python3 - >"$tmp/got" <<'EOT' &
import contextlib, socket
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind(("192.0.2.2", 7000))
udp.setblocking(False)
tcp = socket.create_server(("192.0.2.2", 7000))
def log_line(line):
    print(line, flush=True)
log_line("ready")
while True:
    c, n = tcp.accept()[0], 0
    while data := c.recv(200):
        damage = [(i, b) for i, b in enumerate(data) if b != 0]
        if damage:
            log_line(f"{n} {damage}")
        n += 1
        c.sendall(b"y")
    with contextlib.suppress(BlockingIOError):
        while True:
            log_line(udp.recv(100).hex())
    log_line("end")
EOT
bg+=($!)
check "the server is up" wait_until 60 grep -q ready "$tmp/got"

cat >"$tmp/send.py" <<'EOT'
import socket, subprocess, sys
others = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(int(sys.argv[1]))]
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
tcp = socket.create_connection(("192.0.2.2", 7000))
tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
if others:
    subprocess.run(["ping", "-qc7", "-i0.002", "-W0.1", "192.0.2.2"], stdout=subprocess.DEVNULL)
for i in range(60):
    for k, o in enumerate(others[:i % 4]):
        o.sendto(b"z", ("192.0.2.2", 7001 + k))
    udp.sendto(b"%d" % i, ("192.0.2.2", 7000))
    tcp.sendall(bytes(100))
    tcp.recv(1)
EOT
# run SEED OTHERS FAULT...: prints what the server received.
run()
{
	: >"$tmp/got"
	inject "${@:3}" --seed "$1" --from "netns:$A" --to "netns:$B" || return
	ip netns exec "$A" python3 "$tmp/send.py" "$2"
	wait_until 60 grep -q end "$tmp/got"
	heal
	tr -d '\0' <"$tmp/got" | sort
}
# A retransmission gets new random numbers, so a busy host must not cause any.
ip netns exec "$A" sysctl -qw net.ipv4.tcp_early_retrans=0
ip -n "$A" route add 192.0.2.2/32 dev eth0 rto_min 60s

first=$(run 7 0 loss 30% --proto udp)
n=$(wc -l <<<"$first")
diag "$((n - 1)) of 60 datagrams arrived"
check "some datagrams are lost" test "$n" -gt 20 -a "$n" -lt 60
is "the same ones are lost again, despite other traffic" "$first" "$(run 7 3 loss 30% --proto udp)"
other=$(run 8 0 loss 30% --proto udp)
check "another seed loses different ones" test "$first" != "$other" -a "$(tail -n 1 <<<"$other")" = end

first=$(run 7 0 corrupt 30% --kind silent --proto tcp | grep -F '[')
n=$(wc -l <<<"$first")
diag "$n of 60 messages were corrupted"
check "some messages are corrupted" test "$n" -gt 3 -a "$n" -lt 45
is "the same ones again, at the same offsets" "$first" "$(run 7 3 corrupt 30% --kind silent | grep -F '[')"

# A retransmission gets a new random decision, so no segment is dropped forever. The timeout doubles with each loss.
ip -n "$A" route change 192.0.2.2/32 dev eth0 rto_min 5ms
like "a connection gets through 40 % loss" '^end$' "$(run 7 0 loss 40% --proto tcp)"
check "that fault has hit it" grep -q "first packet hit" "$tmp/fault"
finish
