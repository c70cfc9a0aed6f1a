#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# With --connections existing, a fault affects the connections that are established when it starts, including idle ones,
# and no others.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
for program in socat python3; do
	command -v $program >/dev/null || skip_all "no $program"
done

limit=30
for port in 8080 9090; do
	serve "$B" $port
	check "port $port responds" wait_until 60 echoes "$A" 192.0.2.2 $port
done

# Opens connections to ports 8080 and 9090. For each input line it prints the state of the connection to that port,
# either without sending ("wait") or after sending ("send").
cat >"$tmp/old" <<'EOT'
import socket
import sys
old = {p: socket.create_connection(("192.0.2.2", int(p)), 60) for p in ("8080", "9090")}
print("open", flush=True)
for line in sys.stdin:
    what, port, limit = line.split()
    s = old[port]
    s.settimeout(float(limit))
    try:
        if what == "send":
            s.sendall(b"x\n")
        print("response" if s.recv(2) else "end", flush=True)
    except socket.timeout:
        print("silence", flush=True)
    except OSError:
        print("reset", flush=True)
EOT
old()
{
	local line=''

	echo "$*" >&"${OLD[1]}"
	read -r -t 60 -u "${OLD[0]}" line
	echo "$line"
}
for what in partition reset; do
	coproc OLD { ip netns exec "$A" python3 "$tmp/old"; }
	pid=$OLD_PID
	read -r -t 60 -u "${OLD[0]}" _
	inject $what --from "netns:$A" --to "netns:$B" --port 8080 --connections existing ||
		fail "$what of established connections: active"
	if [ $what = partition ]; then
		is "$what of established connections: no response" silence "$(old send 8080 1)"
	else
		is "$what of established connections: idle ones are reset immediately" reset "$(old wait 8080 50)"
		check "$what of established connections: counted" wait_until 60 grep -q "first packet hit" "$tmp/fault"
	fi
	is "$what of established connections: other ports are unaffected" response "$(old send 9090 50)"
	check "$what of established connections: new connections work" eval 'limit=60 echoes "$A" 192.0.2.2 8080'
	heal
	[ $what = reset ] || is "$what of established connections: the connection resumes afterwards" response "$(old wait 8080 50)"
	eval "exec ${OLD[1]}>&-"
	wait "$pid" 2>/dev/null
done

# It takes longer to list the connections than these faults last. On a busy machine the reset may be given up too.
for what in partition reset; do
	coproc OLD { ip netns exec "$A" python3 "$tmp/old"; }
	pid=$OLD_PID
	read -r -t 60 -u "${OLD[0]}" _
	out=$("$CHAOS" inject $what --from "netns:$A" --to "netns:$B" --port 8080 --connections existing --for 1ms 2>&1)
	status=$?
	if [ $what = reset ] && [[ $out != *"was stalled"* ]]; then
		is "a short reset happens, and is counted" "reset 0" "$(old wait 8080 50) $status" || diag "$out"
	else
		like "a short $what says why it was missed" "took that long to list the connections" "$out"
		is "a short $what has no effect after its end" response "$(old send 8080 50)"
	fi
	eval "exec ${OLD[1]}>&-"
	wait "$pid" 2>/dev/null
done

coproc OLD { ip netns exec "$A" python3 "$tmp/old"; }
pid=$OLD_PID
read -r -t 60 -u "${OLD[0]}" _
like "an aborted connection counts, although its reset goes the other way" "packets: [0-9]+ matched, [0-9]+ reset" \
	"$("$CHAOS" inject reset --to "netns:$B" --dport 8080 --connections existing --for 3s 2>&1)"
eval "exec ${OLD[1]}>&-"
wait "$pid" 2>/dev/null

# The only segment of this connection during the fault is a keepalive, whose sequence number is outside the window.
ip netns exec "$A" python3 -c 'import os, socket, sys, time
s = socket.create_connection(("192.0.2.2", 8080), 60, ("", 7777))
while not os.path.exists(sys.argv[1]):
    time.sleep(0.1)
s.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
s.recv(1)' "$tmp/probe" 2>/dev/null &
bg+=($!)
# shellcheck disable=SC2317
accepted() { [ -n "$(ss -N "$B" -Htn state established dport 7777)" ]; }
check "an idle connection is open" wait_until 60 accepted
inject reset --from "netns:$A" --to "netns:$B"
touch "$tmp/probe"
check "the reset of a keepalive closes it at the receiver too" wait_until 30 eval '! accepted'
heal

# Another network of this host has the same addresses, as a second lab does.
stranger=$(ip netns exec "$A" unshare -n bash -c 'ip link add eth0 up type veth peer name eth1 && ip link set eth1 up &&
	ip addr add 192.0.2.1/24 dev eth0 && ip link set lo up && exec python3 -c "$0" "$@"' 'import socket, subprocess, sys
s = socket.socket()
s.setsockopt(socket.IPPROTO_TCP, 19, 1) # TCP_REPAIR establishes it without a peer.
s.connect(("192.0.2.2", 8080))
s.setsockopt(socket.IPPROTO_TCP, 19, -1)
subprocess.run(sys.argv[1:], capture_output=True)
print(s.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))' "$CHAOS" inject reset --to "netns:$B" --connections existing --for 1s 2>&1)
is "a reset spares a connection to the same address in another network" 0 "$stranger"
like "--connections: a misspelt value" "did you mean .existing" \
	"$("$CHAOS" inject loss 1% --from "netns:$A" --to "netns:$B" --connections exsting --for 1s 2>&1)"
finish
