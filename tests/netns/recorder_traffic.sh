#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# Compares the recorded traffic statistics (bins and listen events) with what a test client and server know they did.
. "$(dirname "$0")/../lib/tap.sh"
need_root

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/server.py" <<'END'
# Ports: 7000 responds after the requested delay, 7002 never accepts, 7003 resets, 7004 only listens.
import json, socket, struct, sys, threading, time

tmp = sys.argv[1]
self_reported = {}

def listen(port, backlog):
    s = socket.socket()
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.bind(("0.0.0.0", port))
    s.listen(backlog)
    return s

def respond(c):
    time.sleep(float(c.recv(100)))
    c.sendall(b"x" * 1000)
    c.recv(100)
    c.close()

def reset(c):
    c.recv(100)
    c.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    c.close()

def serve(s, port, fn):
    while True:
        c, _ = s.accept()
        self_reported[port] = self_reported.get(port, 0) + 1
        threading.Thread(target=fn, args=(c,), daemon=True).start()

full, quiet = listen(7002, 1), listen(7004, 16)
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind(("0.0.0.0", 7005))
for port, fn in ((7003, reset), (7000, respond)):
    threading.Thread(target=serve, args=(listen(port, 64), port, fn), daemon=True).start()
while True:
    time.sleep(0.1)
    names, values = [l.split() for l in open("/proc/net/netstat") if l.startswith("TcpExt")]
    self_reported["overflows"] = int(values[names.index("ListenOverflows")])
    with open(tmp + "/server.new", "w") as f:
        json.dump(self_reported, f)
    import os
    os.rename(tmp + "/server.new", tmp + "/server.json")
END

cat >"$tmp/client.py" <<'END'
import json, os, select, socket, struct, sys, time

tmp, ip = sys.argv[1:]
self_reported = {"first_byte_us": 0}

def wait_for(text):
    while True:
        try:
            if text in open(tmp + "/run/events.jsonl").read():
                return
        except FileNotFoundError:
            pass
        time.sleep(0.02)

def total_retrans(s):
    return struct.unpack_from("I", s.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104), 100)[0]

wait_for('"phase":"baseline"')
for i in range(12):
    before = time.monotonic()
    c = socket.create_connection((ip, 7000))
    c.sendall(b"0.2" if i < 5 else b"0")
    c.recv(1, socket.MSG_WAITALL)
    self_reported["first_byte_us"] += int((time.monotonic() - before) * 1e6)
    c.recv(999, socket.MSG_WAITALL)
    if i >= 9:
        c.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    c.close()
for i in range(4):
    try:
        socket.create_connection((ip, 7001))
    except ConnectionRefusedError:
        pass
for i in range(6):
    c = socket.create_connection((ip, 7003))
    c.sendall(b"x")
    try:
        c.recv(1)
    except ConnectionResetError:
        pass
    c.close()
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
for i in range(100):
    udp.sendto(b"x" * 100, (ip, 7005))
wait = []
for i in range(5):
    c = socket.socket()
    c.setblocking(False)
    c.connect_ex((ip, 7002))
    wait.append(c)
wait_for('"event":"armed"')
tries = []
for i in range(3):
    c = socket.socket()
    c.setblocking(False)
    c.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 3500)
    c.connect_ex((ip, 7004))
    tries.append(c)
# The counters are final when the kernel has given up.
for c in tries:
    select.select([], [c], [])
self_reported["syn_again"] = sum(total_retrans(c) for c in tries)
for c in tries:
    c.close()
with open(tmp + "/client.new", "w") as f:
    json.dump(self_reported, f)
os.rename(tmp + "/client.new", tmp + "/client.json")
time.sleep(600)
END

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: traffic-$$}
spec:
  duration: 120s
  lab:
    nodes:
      srv: {run: ["python3 $tmp/server.py $tmp"], ready: {tcp: 7000, within: 60s}}
      cli: {run: ["python3 $tmp/client.py $tmp \${srv.ip}"]}
  faults:
    - {name: cut, at: 7s, for: 100s, partition: {isolate: srv}}
  observe:
    traffic: {bin: 100ms} # The kernel keeps a fixed number of bins, which must outlast a stall of chaos.
END

"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 &
check "the client completed" wait_until 100 test -s "$tmp/client.json" || diag "$(cat "$tmp/out")"
kill -INT $!
wait $!
is "the run ends on SIGINT" 130 $?

# Each line is PROTO PORT NAME and the sum over all bins from cli to srv.
python3 - "$tmp/run/events.jsonl" >"$tmp/sums" <<'END'
import collections, json, sys

sums = collections.Counter()
for e in map(json.loads, open(sys.argv[1])):
    if e["type"] == "bins" and (e["client"], e["server"]) == ("cli", "srv"):
        for name, v in e.items():
            if isinstance(v, list):
                assert e["bin_ns"] == 100000000 and len(v) == e["n"]
                sums[e["proto"], e["port"], name] += sum(v)
for key, n in sums.items():
    print(*key, n)
END

# sum_of PROTO PORT NAME
sum_of()
{
	awk -v key="$* " 'index($0, key) == 1 { n = $4 } END { print n ? n : 0 }' "$tmp/sums"
}

self_reported()
{
	jq --arg name "$2" '.[$name] // 0' "$tmp/$1.json"
}

is "12 connections, 12 new SYNs" 12 "$(sum_of tcp 7000 syn)"
is "none was retransmitted" 0 "$(sum_of tcp 7000 syn_again)"
is "all got a SYN-ACK" 12 "$(sum_of tcp 7000 synack)"
is "3 resets from the client" 3 "$(sum_of tcp 7000 rst)"
is "none from the server" 0 "$(sum_of tcp 7000 back_rst)"
is "9 FINs from the client" 9 "$(sum_of tcp 7000 fin)"
is "12 connects were timed" 12 "$(sum_of tcp 7000 connect_n)"
is "12 first bytes were timed" 12 "$(sum_of tcp 7000 first_byte_n)"
us=$(sum_of tcp 7000 first_byte_us)
check "5 of them took at least 0.2 s, consistent with the client's timing ($us us)" \
	test "$us" -ge 1000000 -a "$us" -le "$(self_reported client first_byte_us)"
check "RTTs were sampled" test "$(sum_of tcp 7000 rtt_n)" -ge 12
is "closed port: 4 SYNs" 4 "$(sum_of tcp 7001 syn)"
is "closed port: 4 resets from the server" 4 "$(sum_of tcp 7001 back_rst)"
is "6 resets from a server that accepts" 6 "$(sum_of tcp 7003 back_rst)"
is "100 datagrams" 100 "$(sum_of udp 7005 packets)"
is "of 142 bytes on the wire" 14200 "$(sum_of udp 7005 bytes)"
is "partition: 3 new SYNs" 3 "$(sum_of tcp 7004 syn)"
retransmits=$(self_reported client syn_again)
check "partition: they were retransmitted ($retransmits)" test "$retransmits" -ge 3
is "partition: each retransmission is counted" "$retransmits" "$(sum_of tcp 7004 syn_again)"
is "partition: all of them were dropped" $((3 + retransmits)) "$(sum_of tcp 7004 dropped)"
is "partition: no SYN-ACK" 0 "$(sum_of tcp 7004 synack)"

if ! "$CHAOS" doctor --json | jq -e '.features[] | select(.name == "tracing").ok' >/dev/null; then
	skip "connections opened and closed" "this kernel does not let TCP be traced"
else
	is "12 connections opened" 12 "$(sum_of tcp 7000 opened)"
	is "12 connections closed" 12 "$(sum_of tcp 7000 closed)"
	is "as many as the server accepted" "$(self_reported server 7003)" "$(sum_of tcp 7003 opened)"
	is "partition: the traced retransmissions agree with the client's" "$retransmits" "$(sum_of tcp 7004 retransmits)"
fi

# resets NODE: prints the totals of its "resets" events as NAME=N, sorted by name.
resets()
{
	jq -rs --arg node "$1" 'map(select(.type == "resets" and .node == $node).reasons | to_entries[]) |
		group_by(.key) | map("\(.[0].key)=\(map(.value) | add)") | join(" ")' "$tmp/run/events.jsonl"
}

# Linux 6.10 added the reason to the tracepoint.
if [ "$(printf '%s\n' 6.10 "$(uname -r)" | sort -V | head -n 1)" != 6.10 ]; then
	skip "reasons of resets" "$(uname -r) gives none"
else
	is "the server: 4 for a closed port, 6 for an abortive close" "NO_SOCKET=4 TCP_STATE=6" "$(resets srv)"
	is "the client: 3 for an abortive close" "TCP_STATE=3" "$(resets cli)"
	is "in the summary" 4 "$(jq '.traffic.resets[] | select(.node == "srv" and .reason == "NO_SOCKET").packets' "$tmp/run/summary.json")"
fi

last_listen()
{
	grep '"type":"listen"' "$tmp/run/events.jsonl" | grep "\"port\":$1," | tail -1
}
like "the full accept queue is recorded" '"queue":2,"backlog":1,' "$(grep '"type":"listen"' "$tmp/run/events.jsonl" | grep '"port":7002,')"
overflows=$(self_reported server overflows)
check "it overflowed ($overflows)" test "$overflows" -gt 0
like "as often as the kernel counted" "\"overflows\":$overflows," "$(last_listen 7002)"

recorder=$(tail -1 "$tmp/run/events.jsonl")
like "nothing was lost" '"lost_events":0' "$recorder"
like "nothing was late" '"late_bins":0,"unnamed_flows":0' "$recorder"

# ---- series.csv ----

columns=$(awk -F, '{ print NF }' "$tmp/run/series.csv" | sort -u)
is "series.csv: all rows have the same columns" 48 "$columns"
is "series.csv: the SYNs of a service" 12 "$(awk -F, '
	NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i }
	$at["client"] == "cli" && $at["server"] == "srv" && $at["port"] == 7000 { n += $at["syn"] }
	END { print n }' "$tmp/run/series.csv")"

# ---- a record truncated at any point, as after kill -9 ----

mkdir "$tmp/cut"
cp "$tmp/run/experiment.yaml" "$tmp/cut"
size=$(stat -c %s "$tmp/run/events.jsonl")
RANDOM=$$ bad=
for _ in $(seq 12); do
	# Truncate after the first line, which describes the run.
	first=$(head -n 1 "$tmp/run/events.jsonl" | wc -c)
	at=$((first + (RANDOM * 32768 + RANDOM) % (size - first)))
	head -c $at "$tmp/run/events.jsonl" >"$tmp/cut/events.jsonl"
	"$CHAOS" report "$tmp/cut" >"$tmp/out" 2>&1 || [ $? -eq 1 ] || bad+=" $at: $(tail -1 "$tmp/out")"
done
is "a record truncated at 12 random offsets can be read" "" "$bad"

finish
