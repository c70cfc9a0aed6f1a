#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Between two processes of one namespace, each packet and connection is recorded once, with both of its ends.
. "$(dirname "$0")/../lib/tap.sh"
need_root

tmp=$(mktemp -d)
netns=rl$$
trap 'kill_own KILL $server $client; ip netns del "$netns"; rm -rf "$tmp"' EXIT
ip netns add "$netns"
ip -n "$netns" link set lo up
ip -n "$netns" addr add 192.0.2.1/32 dev lo

ip netns exec "$netns" python3 - "$tmp" <<'END' &
import pathlib, select, socket, sys

listeners = [socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True) for port in (7000, 7001, 7002)]
pathlib.Path(sys.argv[1], "listening").touch()
while True:
    with select.select(listeners, [], [])[0][0].accept()[0] as c:
        while c.recv(100):
            c.sendall(b"pong")
END
server=$!
ip netns exec "$netns" python3 - "$tmp" <<'END' &
import pathlib, socket, sys, time

record = pathlib.Path(sys.argv[1], "run/events.jsonl")
while not record.exists() or '"phase":"baseline"' not in record.read_text():
    time.sleep(0.02)
for address in [("127.0.0.1", 7000), ("::1", 7001), ("192.0.2.1", 7002)] * 5:
    with socket.create_connection(address) as c:
        for i in range(4):
            c.sendall(b"ping")
            c.recv(100)
pathlib.Path(sys.argv[1], "done").touch()
time.sleep(600)
END
client=$!
wait_until 60 test -e "$tmp/listening"
# Until the client has entered the namespace, its pid would select a process of the host.
wait_until 60 test "/proc/$client/ns/net" -ef "/run/netns/$netns"

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 120s
  endpoints: {app: "pid:$client", db: "pid:$server"}
  faults: [{name: late, at: 110s, from: app, to: db, loss: 100%}]
  observe: {traffic: {bin: 1s}}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 &
check "the client completed" wait_until 100 test -e "$tmp/done" || diag "$(cat "$tmp/out")"
kill -INT $!
wait $!

# total PORT COUNTER: its sum over the bins from app to db.
total()
{
	jq -s --argjson port "$1" --arg name "$2" 'map(select(.type == "bins" and .client == "app" and .server == "db" and
		.port == $port) | .[$name][]?) | add // 0' "$tmp/run/events.jsonl"
}
for port in 7000 7001 7002; do
	is "port $port: 5 connections" "5 0 5 5 5" \
		"$(for name in syn syn_again synack opened first_byte_n; do total $port $name; done | xargs)"
	# A stall of the host can cause retransmissions.
	is "port $port: 20 requests and responses" "20 20" \
		"$(($(total $port data_packets) - $(total $port retransmits))) $(($(total $port back_data_packets) - $(total $port back_retransmits)))"
done
finish
