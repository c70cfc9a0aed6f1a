#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# The packets of failover protocols: multicast, gratuitous ARP, and those that a program reads from a packet socket.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# run FAULT A B C: runs three nodes with these roles of node.py. Each logs the sender and number of what it gets.
run()
{
	local fault=$1 node

	shift
	rm -rf "$tmp/run" "$tmp"/*.log
	{
		printf '%s\n' "apiVersion: netchaos.dev/v1alpha1" "kind: Experiment" "spec:" "  duration: ${duration:-4s}" \
			"  faults: [{name: f, at: 1s, for: 2s, $fault}]" "  lab:" "    nodes:"
		for node in a b c; do
			echo "      $node: {sh: true, run: \"exec python3 -u $tmp/node.py \${node} \${ip} $1 >$tmp/$node.log\"," \
				"ready: {command: \"grep -q ready $tmp/$node.log\", within: 60s}}"
			shift
		done
	} >"$tmp/e.yaml"
	"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1
}

cat >"$tmp/node.py" <<'END'
import itertools, socket, subprocess, sys, threading, time
node, ip, role = sys.argv[1:]
ARP, ALL, VIP, GROUP = 0x0806, 3, '192.0.2.1', '239.0.0.1'

def repeat(send):
    for n in itertools.count():
        send(b'|%s %d' % (node.encode(), n))
        time.sleep(0.05)

if role in ('send', 'receive'):
    s = socket.socket(type=socket.SOCK_DGRAM)
    s.bind(('', 5000))
    s.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(GROUP) + socket.inet_aton(ip))
    s.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(ip))
    send = lambda text: s.sendto(b'payload' + text, (GROUP, 5000))
else:
    s = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL if role == 'capture' else ARP))
    s.bind(('eth0', ALL if role == 'capture' else ARP))
    arp = bytes.fromhex('0001080006040001') + s.getsockname()[4] + socket.inet_aton(VIP) + bytes(6) + socket.inet_aton(VIP)
    send = lambda text: s.sendto(arp + b'payload' + text, ('eth0', ARP, 0, 0, b'\xff' * 6))
if role == 'announce':
    subprocess.run(['ip', 'addr', 'add', VIP + '/24', 'dev', 'eth0'], check=True)
if role in ('send', 'announce'):
    threading.Thread(target=repeat, args=[send], daemon=True).start()
print('ready')
while True:
    print(s.recv(200).partition(b'payload|')[2].decode())
END

copies() # RECEIVER: prints how many times at most it got one packet of a.
{
	awk '$1 == "a" && ++n[$2] > max { max = n[$2] } END { print max + 0 }' "$tmp/$1.log"
}
has_gap() # SENDER: prints whether c has missed at least 5 of its packets in a row.
{
	awk -v from="$1" '$1 == from { gap += seen && $2 - last > 5; seen = 1; last = $2 }
		END { print !seen ? "none" : gap ? "true" : "false" }' "$tmp/c.log"
}
reasons()
{
	echo "$(verdict_without_stalls "$tmp/run") $(jq -c .verdict_reasons "$tmp/run/summary.json")"
}

run "from: a, duplicate: 100%}, {name: g, at: 1s, for: 2s, from: a, to: b, delay: 1ms" send receive receive
is "a fault to everyone hits a multicast packet once" "2 2" "$(copies b) $(copies c)"

run "from: [a, b], to: [a, b], duplicate: 100%" send receive receive
is "the sender's own copy is not hit" "1 2 1" "$(copies a) $(copies b) $(copies c)"
like "and does not count as one that passed without its fault" '^pass' "$(reasons)"

# The address counts as that of the node that got it last, which may be either.
# A gap shows only if a packet follows it, so the run lasts longer after the heal than a stall of the sender.
duration=5s run "partition: {groups: [[a], [b, c]], l2: true}" announce announce listen
is "ARP for a shared address is dropped by its real sender" "true false" "$(has_gap a) $(has_gap b)"
like "a packet socket for one protocol is no impairment" '^pass' "$(reasons)"

run "from: a, to: c, loss: 100%" send receive capture
like "one for all protocols is" '^unknown .*python3 in c receives on its packet socket' "$(reasons)"
run "from: a, to: b, loss: 100%" send receive capture
like "but not in a namespace that the fault leaves alone" '^pass' "$(reasons)"
finish
