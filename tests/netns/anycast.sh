#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# Two nodes have the same address, and the client's route leads to one of them. A fault hits only the node that it names.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# is_hit SERVER FAULT [PREFIX]: prints whether requests that are routed to SERVER timed out.
is_hit()
{
	cat >"$tmp/e.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 4s
		  lab:
		    nodes:
		      a: &server {sh: true, run: "ip addr add 192.0.2.53/${3-32 dev lo}; exec python3 -m http.server 80", ready: {tcp: 80, within: 60s}}
		      b: *server
		      peer: {run: sleep 100}
		      client: {sh: true, run: "ip route add 192.0.2.53 via \${$1.ip}; exec sleep 100", ready: {http: "http://192.0.2.53/", within: 60s}}
		  faults: [{name: cut, at: 500ms, for: 3s, $2}]
		  observe:
		    workloads: [{name: users, system: http, url: "http://192.0.2.53/", endpoints: [client], rate: 10/s, timeout: 2s}]
	END
	rm -rf "$tmp/run"
	"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1
	jq '.requests.timed_out > 2' "$tmp/run/summary.json" || diag "$(cat "$tmp/out")"
}

# The address counts as that of the node that got it last, which may be either.
for server in a b; do
	idle=$(tr ab ba <<<$server)
	is "the responses of $server are lost" true "$(is_hit $server "from: $server, to: client, loss: 100%")"
	is "$server goes on while $idle is isolated" false "$(is_hit $server "partition: {isolate: $idle}")"
	is "also if the address has a subnet" false "$(is_hit $server "partition: {isolate: $idle}" "24 dev eth0")"
	is "and if the client is on its side of a partition" false "$(is_hit $server "partition: {groups: [[$server, client], [$idle, peer]]}")"
	is "but not if it is on the other" true "$(is_hit $server "partition: {groups: [[$server, peer], [$idle, client]]}")"
done

# Multicast packets, such as those of VRRP, are identified only at their receivers. Each node saves what it gets.
cat >"$tmp/multicast.py" <<'END'
import socket, sys, threading, time
s = socket.socket(type=socket.SOCK_DGRAM)
s.bind(('', 5000))
s.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton('239.0.0.1') + socket.inet_aton(sys.argv[2]))
s.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(sys.argv[2]))
def send():
    for n in range(10000):
        s.sendto(b'%s %d' % (sys.argv[1].encode(), n), ('239.0.0.1', 5000))
        time.sleep(0.05)
threading.Thread(target=send, daemon=True).start()
with open(sys.argv[3], 'w') as f:
    while True:
        print(s.recv(100).decode(), file=f, flush=True)
END
run="exec python3 $tmp/multicast.py \${node} \${ip} $tmp/\${node}.log"
ready="{command: \"grep -q '^a ' $tmp/\${node}.log\", within: 60s}"
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  lab:
    nodes:
      a: &holder {sh: true, run: "ip addr add 192.0.2.53/32 dev lo; $run", ready: $ready}
      b: *holder
      c: &other {sh: true, run: "$run", ready: $ready}
      d: *other
  faults: [{name: cut, at: 500ms, for: 2s, partition: {groups: [[a], [b, c]]}}]
END
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/multicast" >"$tmp/out" 2>&1 || diag "$(cat "$tmp/out")"
has_gap() # NODE: prints whether it has missed at least 5 packets of a in a row.
{
	awk '$1 == "a" { gap += seen && $2 - last > 5; seen = 1; last = $2 } END { print !seen ? "none" : gap ? "true" : "false" }' "$tmp/$1.log"
}
is "multicast to the other holder is dropped" true "$(has_gap b)"
is "and to another node on that side" true "$(has_gap c)"
is "but not to a node on neither side" false "$(has_gap d)"
finish
