#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# coexist_processes.sh: a packet loses its socket on the delay line. A fault that selects its sender by process still
# applies beside another run that uses the delay line, in either order, or its run reports that it was impaired.
# shellcheck source=tools/coexist.sh
. "$(dirname "$0")/tools/coexist.sh"
host_pids=1 private_host "$@"
need_chaos
for tool in python3 nft setpriv; do
	command -v $tool >/dev/null || skip_all "no $tool"
done
# The runs end with this script, however it ends.
printf '#!/bin/sh\nexec setpriv --pdeathsig TERM %q "$@"\n' "$CHAOS" >"$work/chaos"
chmod +x "$work/chaos"
CHAOS=$work/chaos
make_veth_pair || { fail "two namespaces and a veth pair"; finish; }

cat >"$work/peer.py" <<'EOF'
import socket, sys, time

def echo(s):
    while True:
        s.sendto(*s.recvfrom(9))

def round_trip(proto, address, port, timeout):
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM if proto == "tcp" else socket.SOCK_DGRAM) as s:
        s.settimeout(float(timeout))
        start = time.monotonic()
        try:
            s.connect((address, int(port)))
            if proto == "udp":
                s.send(b"x")
                s.recv(9)
        except TimeoutError:
            return 9999
        return int((time.monotonic() - start) * 1000)

if sys.argv[1] == "server":
    tcp = socket.create_server(("::", 5300), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096)
    udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    udp.bind(("::", 5300))
    print("ready", flush=True)
    echo(udp)
for line in sys.stdin:
    first = round_trip(*line.split())
    print(first if first == 9999 else min(first, round_trip(*line.split())), flush=True)
EOF

# Only the client's process is selected. It answers each line "PROTO ADDRESS PORT TIMEOUT" with a round-trip time in ms.
servers=()
for ns in a b; do
	ip netns exec $ns setpriv --pdeathsig KILL python3 "$work/peer.py" server >"$work/server.$ns" &
	servers+=($!)
	wait_until 60 grep -q ready "$work/server.$ns"
done
coproc client { exec ip netns exec a python3 "$work/peer.py" client; }
# shellcheck disable=SC2154
process=pid:$client_PID

# takes NAME MIN_MS PROTO ADDRESS [PORT]: 9999 stands for a timeout.
takes()
{
	local ms=0 timeout=0.7

	# A response that is expected may be late, because a stall of the host holds it in the delay line.
	[ "$2" = 9999 ] || timeout=5
	echo "$3 $4 ${5:-5300} $timeout" >&"${client[1]}"
	read -r -t 60 ms <&"${client[0]}"
	check "$how: $1, $3" test "$ms" -ge "$2" -a "$ms" -lt $(($2 + 500)) || diag "$ms ms"
}

impaired()
{
	grep -q "their process was unknown" "$work/run.$1"
}

# both FROM TO ADDRESS [PORT]: the other run delays what FROM sends, and starts last and then first.
both()
{
	local delay=(delay 30ms --from "$1" --to "$2" --direction to) own=(--from "$process" --to "$2" --direction to) proto

	run one loss 100% "${own[@]}" && run two "${delay[@]}" || return
	for proto in tcp udp; do
		takes "a later delay does not bypass the loss" 9999 $proto "${@:3}"
	done
	end one
	is "$how: the loss was not impaired" "" "$(grep -i "process was unknown" "$work/run.one")"
	run one delay 100ms "${own[@]}" || return
	takes "delays add up" 130 udp "${@:3}"
	end two
	run two "${delay[@]}" || return
	takes "also in the other order" 130 tcp "${@:3}"
	end_all
}

how=bare
takes "before" 0 udp 192.0.2.2
for from in "$process" netns:a; do
	how="${from%:*} at the receiver"
	both "$from" netns:b 192.0.2.2
	how="${from%:*} at the sender"
	both "$from" cidr:2001:db8::2/128 2001:db8::2
	how="${from%:*} on loopback"
	both "$from" "pid:${servers[0]}" 127.0.0.1
done

how="another process"
run one loss 100% --from "pid:${servers[0]}" --to netns:b && run two delay 30ms --from netns:a --to cidr:192.0.2.2/32 &&
	takes "is only delayed" 30 udp 192.0.2.2
end_all

# After NAT, no lookup finds the socket.
ip netns exec a nft -f - <<'EOF' || { skip "NAT" "no nftables NAT"; finish; }
table ip nat {
	chain output {
		type nat hook output priority -100
		ip daddr 192.0.2.9 dnat to 192.0.2.2
	}
}
EOF
how="NAT, both by process"
both "$process" cidr:192.0.2.2/32 192.0.2.9
how="NAT, the delay by address"
run one loss 100% --from "$process" --to cidr:192.0.2.2/32 && run two delay 30ms --from netns:a --to cidr:192.0.2.2/32 &&
	takes "the loss is bypassed" 30 tcp 192.0.2.9
end_all
check "$how: and its run is impaired" impaired one

# With a tunnel in the namespace, the tag of the delay line stays on the packet. The tunnel gets no IPv6: no lookup finds a
# socket for its encapsulated router solicitations, so they would count as packets of an unknown process.
for ns in a b; do
	ip netns exec $ns sh -c 'echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6'
done
if ip -n a link add vx0 up type vxlan id 1 remote 192.0.2.2 dstport 4789 && ip -n a addr add 198.51.100.1/24 dev vx0 &&
	ip -n b link add vx0 up type vxlan id 1 remote 192.0.2.1 dstport 4789 && ip -n b addr add 198.51.100.2/24 dev vx0; then
	how="beside a tunnel"
	both netns:a cidr:192.0.2.2/32 192.0.2.2
	how="through a tunnel"
	both netns:a cidr:198.51.100.2/32 198.51.100.2
else
	skip "tunnels" "no VXLAN"
fi
finish
