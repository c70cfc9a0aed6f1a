#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Processes that are in no fault are recorded as namespaces would be: also their older connections, and each listener by itself.
. "$(dirname "$0")/../lib/tap.sh"
need_root

tmp=$(mktemp -d)
netns=rp$$
pids=()
trap 'kill_own KILL "${pids[@]}"; ip netns del "$netns"; rm -rf "$tmp"' EXIT
ip netns add "$netns"
ip -n "$netns" link set lo up

cat >"$tmp/app.py" <<'END'
import pathlib, select, signal, socket, sys, time

tmp, role = pathlib.Path(sys.argv[1]), sys.argv[2]
STUCK, DB = ("127.0.0.2", 7000), ("127.0.0.3", 7000)


def wait_for(text, name):
    while not (tmp / name).exists() or text not in (tmp / name).read_text():
        time.sleep(0.02)


if role == "stuck":
    listener = socket.create_server(STUCK, backlog=1)
    (tmp / role).touch()
elif role == "db":
    listener = socket.create_server(DB, backlog=50)
    (tmp / role).touch()
    old = [listener.accept()[0] for i in range(3)]
    (tmp / "accepted").touch()
    while True:
        with old.pop(0) if old else listener.accept()[0] as c:
            c.sendall(c.recv(100))
elif role == "app":
    wait_for("", "db")
    wait_for("", "stuck")
    old = [socket.create_connection(DB) for i in range(3)]
    wait_for('"phase":"baseline"', "run/events.jsonl")
    for c in old + [socket.create_connection(DB) for i in range(2)]:
        c.sendall(b"ping")
        while c.recv(100):
            pass
        c.close()
    waiting = [socket.socket() for i in range(6)]
    for c in waiting:
        c.setblocking(False)
        c.connect_ex(STUCK)
    waiting.pop(waiting.index(select.select([], waiting, [])[1][0])).close()
    (tmp / "done").touch()
signal.pause()
END
for role in stuck db app idle; do
	ip netns exec "$netns" python3 "$tmp/app.py" "$tmp" $role &
	pids+=($!)
done
wait_until 60 test -e "$tmp/accepted"
# Nothing else waits for the idle process. Until it has entered the namespace, its pid would select a process of the host.
wait_until 60 test "/proc/${pids[3]}/ns/net" -ef "/run/netns/$netns"

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 120s
  endpoints: {stuck: "pid:${pids[0]}", db: "pid:${pids[1]}", app: "pid:${pids[2]}", idle: "pid:${pids[3]}"}
  faults: [{name: late, at: 110s, to: idle, loss: 100%}]
  observe: {traffic: {bin: 1s}}
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 &
check "the client completed" wait_until 100 test -e "$tmp/done" || diag "$(cat "$tmp/out")"
kill -INT $!
wait $!

# service NAME FILTER
service()
{
	jq -r --arg name "$1:7000" ".traffic.services[] | select(.service == \$name) | $2" "$tmp/run/summary.json" | xargs
}
is "every packet has both of its ends" "app>db app>stuck" \
	"$(jq -r 'select(.type == "bins") | .client + ">" + .server' "$tmp/run/events.jsonl" | sort -u | xargs)"
is "db: 2 new connections, and 3 older ones closed too" "2 5" "$(service db '.syn, .closed')"
is "db has its own queue, which did not overflow" "50 0" "$(service db '.backlog, .overflows')"
is "the other queue on that port did" "6 1 true" "$(service stuck '.syn, .backlog, .overflows >= 4')"
is "a connection that its client has closed counts, although the server never accepted it" 1 "$(service stuck .closed)"
finish
