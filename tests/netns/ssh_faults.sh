#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# The commands on machines that chaos reaches by SSH: each fault is applied once, to what it names; triggers, steps and
# guards use what all machines observe; and servers at an address are observed from the controller.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
command -v redis-server >/dev/null || skip_all "needs redis-server"
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 host-pids && machine_start m3 || exit
for m in m1 m2; do
	# Like the address of docker0, this one identifies no machine.
	on $m ip addr add 172.17.0.1/16 dev lo
	on $m sh -c "redis-server --dir /var/tmp --protected-mode no --save '' --pidfile pid --loglevel verbose >/var/tmp/log 2>&1 &"
	wait_until 60 on $m redis-cli ping
done

chaos()
{
	"${controller[@]}" "$CHAOS" "$@" 2>&1
}

# run NAME: runs the experiment on the standard input, and sets $out and $status.
run()
{
	experiment "$1"
	out=$(chaos run "$d/$1.yaml" --out "$d/$1")
	status=$?
}

# expect NAME RUN FILTER EXPECTED: compares a part of summary.json.
expect()
{
	is "$1" "$4" "$(jq -c "$3" "$d/$2/summary.json")" || diag "$out"
}

# The controller only probes an address. m2 sees its namespace, which has a server but is no container.
"${controller[@]}" redis-server --dir "$d" --save '' >/dev/null &
pid=$!
wait_until 60 "${controller[@]}" redis-cli ping
on m2 touch /var/tmp/flag
run observer <<-'END'
	duration: 2s
	endpoints: {db: {cidr: 10.77.0.1}, app: {ssh: m2}}
	faults: [{name: slow, at: 0s, for: 2s, to: db, delay: 1ms}, {name: lag, at: 0s, for: 2s, from: app, delay: 1ms}]
	observe: {roles: [{resource: r, system: redis, endpoints: [db]}]}
END
kill $pid
expect "a probe on the controller does not make a fault on an address invalid" observer .status '"complete"'
is "the controller is not taken for a container of the only machine" 0 "$(grep -c 'misses the container' <<<"$out")"

run located <<-'END'
	duration: 2s
	endpoints: {a: {ssh: m1}, b: {ssh: m2}}
	invariants: [{name: i, command: test -e /var/tmp/flag, endpoints: [a, b]}]
	observe: {probes: [{name: p, command: test -e /var/tmp/flag, endpoints: [a, b]}]}
END
like "a violated invariant names its instance" 'Invariant i was violated on a ' "$(jq -r '.finding_details[].text' "$d/located/summary.json")"
like "and so does a probe" 'the last error on a was' "$(jq -r '.finding_details[].text' "$d/located/summary.json")"

# ---- inject, status, clear ----

"${controller[@]}" "$CHAOS" inject partition --from ssh:m1 --to ssh:m2 >"$d/inject" 2>&1 &
pid=$!
check "inject partitions two machines" wait_until 60 is_partitioned m1 m2 || diag "$(cat "$d/inject")"
check "the third is not affected" on m1 ping -qc1 -W30 10.77.0.3
shows_fault()
{
	chaos status --ssh m2 | grep ACTIVE
}
check "status shows the part of a machine" wait_until 60 shows_fault
like "and says so" 'only the counts of m2' "$(chaos status --ssh m2)"
is "status has a document for each machine" '[1,0]' "$(chaos status --json --ssh m1 --ssh m3 | jq -c '[.m1, .m3 | arrays | length]')"
kill -TERM $pid
wait $pid
is "a signal is the normal end" 0 $?
like "the counters of the machines are added up" 'packets: [1-9][0-9]* matched, [1-9][0-9]* dropped' "$(cat "$d/inject")"
check "the partition has healed" wait_until 60 reaches m1 m2

"${controller[@]}" "$CHAOS" inject partition --from ssh:m1 --to ssh:m2 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 is_partitioned m1 m2
like "stop ends the run of a machine" ': ended; partition.* only the counts of this machine' "$(chaos stop --ssh m1)" || kill -TERM $pid
wait $pid

chaos inject loss 100% --from ssh:m1 --to ssh:m2 --proto udp --port 9 --detach --name "counted$$" >/dev/null
on m1 bash -c "for i in {1..100}; do echo >/dev/udp/10.77.0.2/9; done"
like "stop prints the final counts, not those of the last status" ': 100 packets were dropped' "$(chaos stop "counted$$")"

"${controller[@]}" "$CHAOS" inject partition --isolate ssh:m1 >"$d/inject" 2>&1 &
pid=$!
check "a machine is isolated" wait_until 60 is_partitioned m3 m1
like "a new login still gets through, and clear ends the fault" '^ended 1 run' "$(chaos clear --ssh m1)"
wait $pid
like "the controller says where the run was stopped" 'm1: the run was stopped there' "$(cat "$d/inject")"

# An address moves from m2, which is cut off from m1, to m3, which is not, and back.
from_floating()
{
	on "$1" ping -qc1 -W1 -I 10.77.0.100 10.77.0.1
}
move_floating()
{
	on "$1" ip addr del 10.77.0.100/24 dev eth0
	on "$2" ip addr add 10.77.0.100/24 dev eth0
	on m1 ip neigh flush dev eth0
}
on m2 ip addr add 10.77.0.100/24 dev eth0
"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m2 --to ssh:m1 >"$d/inject" 2>&1 &
pid=$!
check "a fault hits a floating address" wait_until 60 eval '! from_floating m2'
move_floating m2 m3
check "but not once it has moved to another machine" wait_until 60 from_floating m3
move_floating m3 m2
check "and again when it is back" wait_until 60 eval '! from_floating m2'
kill -TERM $pid
wait $pid
check "the address works after the fault" wait_until 60 from_floating m2

# m2 has the address at the start, and it moves to m3, which is on the same side. Then both have it.
"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m2 --from ssh:m3 --to ssh:m1 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 eval '! from_floating m2'
move_floating m2 m3
check "the receiver learns that it has moved" wait_until 20 grep -q 'm3 at 10.77.0.100 joined' "$d/inject"
# The message precedes the update of the maps.
check "and the fault follows it to another endpoint" wait_until 20 eval '! from_floating m3'
on m2 ip addr add 10.77.0.100/24 dev eth0
check "two holders are reported" wait_until 20 grep -q 'several machines have the address 10.77.0.100' "$d/inject" || diag "$(cat "$d/inject")"
kill -TERM $pid
wait $pid
like "also if they have had it from the start" "several machines have the address 10.77.0.100" \
	"$(chaos inject loss 100% --from ssh:m2 --from ssh:m3 --to ssh:m1 --for 1s)"
on m2 ip addr del 10.77.0.100/24 dev eth0
on m3 ip addr del 10.77.0.100/24 dev eth0

"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m1 --from ssh:m2 --to ssh:m1 --to ssh:m2 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 eval 'is_partitioned m1 m2 && is_partitioned m2 m1'
check "a machine on both sides keeps its loopback" on m1 ping -qc1 -W10 127.0.0.1
kill -TERM $pid
wait $pid

echo nameserver 10.77.0.1 >"$d/resolv.conf"
on m1 mount --bind "$d/resolv.conf" /etc/resolv.conf
"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m2 --to ssh:m1 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 is_partitioned m2 m1
on m2 bash -c 'echo >/dev/udp/10.77.0.1/53'
kill -TERM $pid
wait $pid
# shellcheck disable=SC2016
is "a machine that is its own name server loses the queries of others" 0 "$(on m1 awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp)"
on m1 umount /etc/resolv.conf

on m1 sh -c 'mkdir -p /run/systemd/resolve && echo nameserver 10.77.0.3 >/run/systemd/resolve/resolv.conf'
# shellcheck disable=SC2016
unexpected_datagrams() { on m3 awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp; }
before=$(unexpected_datagrams)
"${controller[@]}" "$CHAOS" inject partition --isolate ssh:m1 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 is_partitioned m1 m3
on m1 bash -c 'echo >/dev/udp/10.77.0.3/54; echo >/dev/udp/10.77.0.3/53'
kill -TERM $pid
wait $pid
is "an isolated machine reaches the name server behind systemd-resolved, on that port only" $((before + 1)) "$(unexpected_datagrams)"
on m1 rm -r /run/systemd/resolve

# m3 gets a container behind a bridge, as with Docker.
on m3 sh -ec 'ip netns add box
	ip link add docker0 up type bridge
	ip addr add 172.18.0.1/16 dev docker0
	ip link add box up master docker0 type veth peer eth0 netns box
	ip -n box addr add 172.18.0.2/16 dev eth0
	ip -n box link set eth0 up
	ip -n box link set lo up
	ip -n box route add default via 172.18.0.1
	echo 1 >/proc/sys/net/ipv4/ip_forward'
on m1 ip route add 172.18.0.0/16 via 10.77.0.3
reaches_box()
{
	on "$1" ping -qc1 -W1 172.18.0.2
}
check "another machine reaches a container" wait_until 60 reaches_box m1
"${controller[@]}" "$CHAOS" inject partition --isolate ssh:m3 --out "$d/endless" >"$d/inject" 2>&1 &
pid=$!
check "the machine of the container is isolated" wait_until 60 is_partitioned m1 m3
check "it still reaches its container" on m3 ping -qc1 -W30 172.18.0.2
check "the other machine does not" eval '! reaches_box m1'
kill -TERM $pid
wait $pid
is "a signal completes the record of an inject without a duration" complete "$(jq -r .status "$d/endless/summary.json")"

on m3 ip netns exec box timeout 120 python3 -uc 'import socket
s = socket.create_connection(("10.77.0.1", 6379))
print("open")
s.recv(1)' >"$d/idle" 2>&1 &
wait_until 60 test -s "$d/idle"
out=$(chaos inject reset --connections existing --to ssh:m3 --for 2s)
check "a reset of a machine reaches the idle connections of its containers" wait_until 60 grep -q 'Connection.*Error' "$d/idle" || diag "$out"

# The receiver applies a fault, so it must know the subnet of the sender's containers.
box_reaches()
{
	on m3 ip netns exec box ping -qc1 -W1 "10.77.0.$1"
}
on m2 ip route add 172.18.0.0/16 via 10.77.0.3
"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m3 --to ssh:m1 >"$d/inject" 2>&1 &
pid=$!
check "a fault between two machines is on" wait_until 60 is_partitioned m1 m3
check "it hits the routed packets of the sender's container" eval '! box_reaches 1'
check "but not those to a third machine" wait_until 60 box_reaches 2
kill -TERM $pid
wait $pid

# For m1, the same subnet is now that of a stranger behind m2.
on m2 ip addr add 172.18.0.9/32 dev lo
on m1 ip route replace 172.18.0.0/16 via 10.77.0.2
"${controller[@]}" "$CHAOS" inject loss 100% --from ssh:m3 --to ssh:m1 >"$d/inject" 2>&1 &
pid=$!
wait_until 60 is_partitioned m1 m3
check "a subnet that is routed elsewhere is not hit" on m1 ping -qc1 -W10 172.18.0.9
kill -TERM $pid
wait $pid
on m2 ip addr del 172.18.0.9/32 dev lo
on m1 ip route replace 172.18.0.0/16 via 10.77.0.3

# The container's port 7000 is published as 7001, and the client is a container too.
on m3 nft 'add table ip nat; add chain ip nat in { type nat hook prerouting priority -100; }
	add rule ip nat in ip daddr 10.77.0.3 tcp dport 7001 dnat to 172.18.0.2:7000'
on m1 sh -ec 'ip netns add app
	ip link add app up type veth peer eth0 netns app
	ip addr add 172.19.0.1/24 dev app
	ip -n app addr add 172.19.0.2/24 dev eth0
	ip -n app link set eth0 up
	ip -n app route add default via 172.19.0.1
	echo 1 >/proc/sys/net/ipv4/ip_forward
	nft "add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }
		add rule ip nat out ip saddr 172.19.0.2 masquerade"'
is_on()
{
	chaos status --json --ssh m1 --ssh m3 | jq -e '.m3[0].status.faults[0].active'
}
for server in 'ssh:m3/netns:box#7000' 'ssh:m3/netns:box --port 7000'; do
	# shellcheck disable=SC2086 # it may have an option
	"${controller[@]}" "$CHAOS" inject delay 1ms --direction both --from ssh:m1/netns:app --to $server --json >"$d/inject" 2>&1 &
	pid=$!
	wait_until 60 is_on
	on m1 ip netns exec app bash -c ': </dev/tcp/10.77.0.3/7001' 2>/dev/null
	kill -TERM $pid
	wait $pid
	is "$server: the SYN to a port that is published under another number is delayed, and so is the RST" 2 \
		"$(jq '.[0].hits.delayed' "$d/inject")" || diag "$(cat "$d/inject")"
done
on m1 sh -c 'nft delete table ip nat; ip link del app; ip netns del app'
on m3 nft delete table ip nat

# A server in that container is part of the machine, but not once its device is routed instead.
on m3 ip netns exec box redis-server --dir /var/tmp --save '' --daemonize yes --pidfile box.pid >/dev/null
wait_until 60 on m3 ip netns exec box redis-cli ping
missed()
{
	run "$1" <<-'END'
		duration: 200ms
		endpoints: {a: {ssh: m3}}
		faults: [{name: cut, at: 0s, partition: {isolate: a}}]
		observe: {probes: [{name: up, endpoints: [a], command: "true"}]}
	END
	jq '[.verdict_reasons[] | select(test("misses the container at 172.18.0.2"))] | length' "$d/$1/summary.json"
}
is "a fault does not miss a container behind a bridge" 0 "$(missed bridged)"
on m3 sh -c 'ip link del docker0; ip route add 172.18.0.2 dev box'
is "one that it misses is a reason for the verdict" 1 "$(missed routed)"
on m3 sh -c 'ip netns exec box redis-cli shutdown; ip netns del box'

# Every packet is duplicated, so a fault that both machines applied would make four of one.
"${controller[@]}" "$CHAOS" inject duplicate 100% --proto udp --from ssh:m1 --to ssh:m2 --json >"$d/inject" 2>&1 &
pid=$!
is_active()
{
	chaos status --json --ssh m1 --ssh m2 | jq -e 'all(.m1, .m2; .[0].status.faults[0].active)'
}
wait_until 60 is_active
on m1 bash -c 'echo >/dev/udp/10.77.0.2/9'
udp_received()
{
	# shellcheck disable=SC2016
	[ "$(on m2 awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp)" -ge 2 ]
}
wait_until 60 udp_received
kill -TERM $pid
wait $pid
is "a fault is applied by one machine only" '[1,1]' "$(jq -c '.[0] | [.matched, .hits.duplicated]' "$d/inject")"

# Each datagram is sent only once, so it keeps its distance from both ends of the fault, which a stalled machine may arm late.
run each <<-'END'
	duration: 4s
	endpoints: {a: ssh:m1, b: ssh:m2}
	faults: [{name: copy, at: 0s, to: [a, b], direction: both, duplicate: 100%, match: {proto: udp}}]
	observe:
	  workloads:
	    - {name: ab, endpoints: [a], at: 2s, command: bash -c 'echo >/dev/udp/10.77.0.2/9'}
	    - {name: ba, endpoints: [b], at: 2s, command: bash -c 'echo >/dev/udp/10.77.0.1/9'}
END
expect "also between two that each have it with everyone" each '.faults[0].hits.duplicated' 2
experiment parts <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1, b: {ssh: m2, ports: 6379}}
	faults: [{name: slow, at: 0s, to: [a, b], direction: both, delay: 5ms}]
END
like "a part of a machine cannot be one of them" 'applied twice between them' "$(chaos check "$d/parts.yaml")"
sed -i 's/{a: ssh:m1, b: \(.*\)}$/{a: [ssh:m1, \1]}/; s/\[a, b\]/a/' "$d/parts.yaml"
like "nor a part of an endpoint with a whole one" 'on only some of its machines' "$(chaos check "$d/parts.yaml")"
on m1 sh -c "redis-server --port 6380 --dir /var/tmp --protected-mode no --save '' >/dev/null 2>&1 &"
wait_until 60 on m1 redis-cli -p 6380 ping
run other-ports <<-'END'
	duration: 2s
	endpoints: {cache: {ssh: m1, ports: 6379}, app: ssh:m3}
	faults: [{name: cut, at: 0s, partition: {isolate: [app, cache]}}]
	observe:
	  probes:
	    - {name: inside, endpoints: [app], at: 500ms, every: 200ms, timeout: 30s, command: redis-cli -h 10.77.0.1 ping}
	    - {name: outside, endpoints: [app], at: 500ms, every: 200ms, timeout: 300ms, command: redis-cli -h 10.77.0.1 -p 6380 ping}
END
on m1 redis-cli -p 6380 shutdown
expect "the other ports of a machine are outside of an isolated set" other-ports '[.probes[] | .failed > 0]' '[false,true]'
run combined <<-'END'
	duration: 2s
	endpoints: {a: ssh:m1, g: [ssh:m3, {cidr: 192.0.2.9}], c: ssh:m3}
	faults: [{name: lossy, at: 0s, to: [a, g], match: {dports: 6379}, loss: 100%}]
	observe: {probes: [{name: p, endpoints: [c], at: 500ms, every: 200ms, timeout: 300ms, command: redis-cli -h 10.77.0.1 ping}]}
END
expect "an endpoint with a machine and an address is not spared at another one" combined '.probes[0].failed > 0' true
# A role probe times out after ten intervals, and with the default one a short stall of a server would make it unresponsive.
run cut-probe <<-'END'
	duration: 4s
	endpoints: {a: ssh:m1, db: {cidr: 10.77.0.1}, peer: {cidr: 10.77.0.2}}
	faults: [{name: cut, at: 1s, for: 2s, partition: {isolate: a}}]
	observe: {roles: [{resource: r, system: redis, endpoints: [db, peer], every: 100ms}]}
END
expect "a server is not unresponsive if a fault has cut its probe" cut-probe \
	'[(.findings | any(test("unresponsive"))), .split_brain.resources[0].sampling_gap_s > 1]' '[false,true]'
experiment overlap <<-'END'
	duration: 1s
	allowHost: true
	endpoints: {a: ssh:m1, b: ssh:m3, daemon: ssh:m3/comm:sshd}
	faults: [{name: slow, at: 0s, from: [daemon, b], to: a, delay: 5ms}]
END
like "a fault cannot have a machine and a process on it" 'applied twice to packets from .daemon. to .a., because it also has .b.' \
	"$(chaos check "$d/overlap.yaml")"
like "two machines cannot share the rate of an address" 'would each give .* the whole rate' \
	"$(chaos inject rate 1mbit --per sender --from cidr:10.77.0.3 --to ssh:m1 --to ssh:m2 --for 1s)"
experiment spread <<-'END'
	duration: 1s
	endpoints: {a: ssh:m3, db: [ssh:m1, ssh:m2]}
	faults: [{name: slow, at: 0s, from: a, to: db, rate: 1mbit}]
END
like "and those of one endpoint get a warning" 'machines of .db. may each get the whole rate' "$(chaos run --out "$d/spread" "$d/spread.yaml")"
experiment spared <<-'END'
	duration: 1s
	allowHost: true
	endpoints: {db: [ssh:m1/comm:sshd, ssh:m3/comm:sshd], app: ssh:m1}
	faults: [{name: slow, at: 0s, to: db, delay: 5ms}]
END
like "a side on two machines spares both entirely, which is reported" 'spares all packets between .db. and the machine .m1.' \
	"$(chaos run --out "$d/spared" "$d/spared.yaml")"
echo '  observe: {probes: [{name: up, endpoints: [app], http: "http://10.77.0.2/"}]}' >>"$d/spared.yaml"
like "and refused if clients are there" 'would spare the clients of .up. in .app.' "$(chaos check "$d/spared.yaml")"

# The queue of 3 kB takes a few of these datagrams, and would take as many for each receiver if it were not shared.
"${controller[@]}" "$CHAOS" inject rate 800bit --queue 3kb --per sender --proto udp --from ssh:m1 --to ssh:m2 --to ssh:m3 \
	--json >"$d/inject" 2>&1 &
pid=$!
wait_until 60 is_active
# shellcheck disable=SC2016
on m1 bash -c 'for n in 2 2 2 2 3 3 3 3; do printf %01000d 0 >/dev/udp/10.77.0.$n/9; done'
kill -TERM $pid
wait $pid
is "receivers on two machines share the rate of a sender" '[8,5]' "$(jq -c '.[0] | [.matched, .hits.overflowed]' <(grep -v ^chaos "$d/inject"))" ||
	diag "$(cat "$d/inject")"

# ---- check, targets, doctor ----

experiment check <<-'END'
	duration: 1s
	endpoints:
	  db: {ssh: m1, process: redis-server}
	  peer: {ssh: m2}
	faults: [{name: cut, at: 0s, for: 1s, partition: {groups: [[db], [peer]]}}]
END
out=$(chaos check "$d/check.yaml")
like "check lists the processes there" 'processes: [0-9]+ redis-server' "$out"
like "and the exempt connections" 'exempt: .*ssh at 10\.77\.0\.1' "$out"
sed -i 's/redis-server/etcd/' "$d/check.yaml"
out=$(chaos check "$d/check.yaml")
is "a selector that matches nothing there is a usage error" 2 $?
like "with the machine and the position in the file" "^chaos: m1: $d/check.yaml:6:9: " "$out"
out=$(chaos targets ssh:m1/comm:redis-server)
like "targets lists what is there" '^0 .*[0-9]+ +redis-server' "$? $(paste -sd ' ' <<<"$out")"
like "init says that it does not go there" 'examines only this machine' "$(chaos init ssh:m1)"
like "doctor examines the kernel there" "$(uname -r)" "$(chaos doctor --ssh m3)"

# ---- triggers, guards, steps ----

# Only m1 has clients, and only m2 has the process.
run guard <<-END
	duration: 120s
	endpoints:
	  client: {ssh: m1}
	  db: {ssh: m2, process: {pid: $(cat "$d/m2/pid")}}
	faults: [{name: freeze, after: {writes: 5}, for: 100s, to: db, pause: true}]
	observe:
	  workloads: [{name: set, system: redis, check: set, endpoints: [client], target: db, clients: 1, rate: 10/s, timeout: 4s}]
	guard: [{when: writes.unknown > 0, then: abort}]
END
is "a guard aborts the run" 3 "$status" || diag "$out"
like "it is named" 'guard: writes.unknown > 0' "$out"
is "the merged record has it once" 1 "$(grep -c '"type":"guard"' "$d/guard/events.jsonl")"
expect "a fault has followed the writes of another machine" guard '.faults[0].armed_at_s > 0' true

run hang <<-'END'
	duration: 40s
	endpoints: {a: ssh:m1, b: ssh:m2}
	faults: [{name: cut, after: {writes: 20}, partition: {isolate: b}}]
	observe: {workloads: [{name: w, system: redis, check: set, endpoints: [b], target: a, rate: 20/s, timeout: 50s}]}
	guard: [{when: availability.gap > 1s}]
	settle: 0s
END
like "a guard sees requests that hang" 'guard: availability.gap' "$out"
check "the process runs again" on m2 timeout 30 redis-cli ping

# The delay makes m1 the decider. Later it grows far beyond the lead time that was derived from it.
machine_far m2 0.02
on m1 redis-cli config set min-replicas-to-write 1 >/dev/null
experiment late <<-'END'
	duration: 120s
	endpoints: {a: ssh:m1, b: ssh:far}
	steps: [{name: all, run: serial}, {name: done, run: check, in: all, for: 100s}]
	faults: [{name: cut, after: {writes: 1}, for: 2s, partition: {halves: [a, b]}}]
	observe:
	  workloads: [{name: set, system: redis, check: set, endpoints: [a], clients: 1, rate: 10/s, timeout: 4s}]
	  probes: [{name: done, endpoints: [a], command: test -e /var/tmp/done, step: done, successes: 1, failures: 1000, every: 200ms}]
	expect: [requests.failed == 0]
END
"${controller[@]}" "$CHAOS" run "$d/late.yaml" --out "$d/late" >"$d/inject" 2>&1 &
pid=$!
wait_until 60 grep -qs '"type":"op"' "$d"/m1/chaos-record-*/run/events.jsonl
set_delay 1
on m1 redis-cli config set min-replicas-to-write 0 >/dev/null
wait_until 60 grep -qs '"event":"cleared"' "$d"/m2/chaos-record-*/run/events.jsonl
set_delay 0
touch "$d/m1/done"
wait $pid
out=$(cat "$d/inject")
expect "a machine that learns late of a trigger makes the run unknown, though requests failed" late \
	'[.verdict, .requests.failed > 0, any(.verdict_reasons[]; test("cut: the fault was off on far from"))]' '["unknown",true,true]'

run steps <<-END
	duration: 120s
	endpoints: {a: ssh:m1, b: ssh:m2/pid:$(cat "$d/m2/pid")}
	steps:
	  - {name: all, run: serial}
	  - {name: healthy, run: check, in: all, for: 100s}
	  - {name: cut, run: wait, in: all, for: 1s}
	faults: [{name: cut, after: {step: cut}, for: 1s, partition: {isolate: a}}]
	observe:
	  probes: [{name: ping, endpoints: [b], command: redis-cli ping, step: healthy, successes: 8, every: 200ms, timeout: 20s}]
END
expect "a check on one machine starts the next step on all" steps '(.faults[0].armed_at_s | . > 0 and . < 100) and .duration_s < 101' true
check "the log of the server there is in the record" grep -q '"type":"log".*Accepted.*"host":"m2"' "$d/steps/events.jsonl"

# The two servers do not replicate, so each lacks the writes of the other.
run remote <<-END
	duration: 6s
	endpoints: {a: ssh:m1, b: ssh:m2}
	observe:
	  workloads:
	    - {name: other, system: redis, check: set, endpoints: [a, b], clients: 2, rate: 20/s, reads: 0.8, timeout: 4s}
	    - {name: own, system: own, check: none, endpoints: [a, b], clients: 2, rate: 2/s, timeout: 4s}
	    - {name: suite, endpoints: [a], command: echo all is well}
	systems: [{name: own, workload: {setup: redis-cli -h 10.77.0.1 incr setups, request: {command: 'true'}}}]
	settle: 0s
END
expect "clients read the writes of other machines" remote '.reads.stale > 0' true
is "a setup runs once" 1 "$(on m1 redis-cli get setups)"
is "the output of a command arrives" "all is well" "$(cat "$d/remote/workloads/suite.log")"

on m1 redis-cli sadd reused 7 >/dev/null
run slow_setup <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1, b: ssh:m2}
	systems:
	  - name: own
	    workload:
	      setup: sh -c 'sleep 1; redis-cli -h 10.77.0.1 del reused'
	      set:
	        add: {command: 'redis-cli -h 10.77.0.1 sadd reused ${value}'}
	        read: {command: 'redis-cli -h 10.77.0.1 sismember reused ${value}', ok: '^1', none: '^0'}
	        list: {command: redis-cli -h 10.77.0.1 smembers reused, value: '^([0-9]+)'}
	observe: {workloads: [{name: own, system: own, check: set, endpoints: [a, b], reads: 0, rate: 4/s, timeout: 10s}]}
END
expect "the other machines wait until it has removed old values" slow_setup .status '"complete"'

# Like a broker, `list` hides the messages while it reads them.
cat >"$d/list" <<-'END'
	redis-cli -h 10.77.0.1 rename "$1" "$1-held" | grep -q OK || exit 0
	redis-cli -h 10.77.0.1 lrange "$1-held" 0 -1
	sleep 0.3
	redis-cli -h 10.77.0.1 rename "$1-held" "$1"
END
run queues <<-END
	duration: 1s
	endpoints: {a: ssh:m2, b: ssh:m3, db: ssh:m1}
	systems:
	  - name: popped
	    workload:
	      queue:
	        push: {command: 'redis-cli -h 10.77.0.1 rpush \${workload} \${value}', ok: '^[0-9]+'}
	        pop: {command: 'redis-cli --no-raw -h 10.77.0.1 lpop \${workload}', ok: '^"([0-9]+)', none: nil}
	  - name: held
	    workload:
	      queue:
	        push: {command: 'redis-cli -h 10.77.0.1 rpush \${workload} \${value}', ok: '^[0-9]+'}
	        pop: {command: 'redis-cli --no-raw -h 10.77.0.1 lpop \${workload}', ok: '^"([0-9]+)', none: nil}
	        list: {command: 'sh $d/list \${workload}', value: '^([0-9]+)'}
	observe:
	  workloads:
	    - {name: held, system: held, check: queue, endpoints: [a, b], target: db, rate: 10/s, reads: 0, timeout: 20s}
	    - {name: popped, system: popped, check: queue, endpoints: [a, b], target: db, rate: 10/s, reads: 0, timeout: 20s}
	settle: 0s
END
expect "two machines find all that is left in one queue" queues '[.checks[].verdict]' '["pass","pass"]'

run invariant <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1, b: ssh:m2}
	observe: {workloads: [{name: job, endpoints: [b], sh: true, command: sleep 3; redis-cli -h 10.77.0.1 set done 1}]}
	invariants: [{name: done, endpoints: [a], command: redis-cli exists done, expect: 1, timeout: 20s}]
	settle: 0s
END
expect "an invariant waits for the commands of other machines" invariant '.invariants[0].verdict' '"pass"'

run drains <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1, b: ssh:m2}
	faults: [{name: drain, at: 0s, to: a, command: {run: 'setsid --wait sh -c "(sleep 8; redis-cli set drained 1) &"', sh: true}}]
	invariants:
	  - {name: drains, endpoints: [a], command: redis-cli exists drained, expect: 1, within: 60s, timeout: 20s}
	  - {name: books, endpoints: [b], command: redis-cli -h 10.77.0.1 exists drained, expect: 1, timeout: 20s}
END
expect "and for the invariants of other machines" drains '[.invariants[].verdict]' '["pass","pass"]'

run own_address <<-'END'
	duration: 200ms
	endpoints: {a: ssh:m1}
	invariants: [{name: address, endpoints: [a], command: 'echo ${a.ip}', ok: '^10.77.0.1', timeout: 20s}]
	settle: 0s
END
expect "a machine knows itself by the address that the others use" own_address '.invariants[0].verdict' '"pass"'

run several <<-'END'
	duration: 2s
	endpoints: {db: [ssh:m1, ssh:m2], c: ssh:m3}
	faults: [{name: cut, at: 0s, from: db, to: db, loss: 100%}]
	systems: [{name: own, workload: {request: {command: 'true'}}}]
	observe:
	  workloads: [{name: set, system: own, check: none, endpoints: [db, c], rate: 10/s, timeout: 20s}]
	  probes: [{name: loopback, endpoints: [db], command: ping -c1 -W20 127.0.0.1, timeout: 20s}]
END
expect "a fault among machines spares their loopback" several '.probes[0].verdict' '"pass"'
expect "each endpoint gets a client, and an instance without one has no gap" several \
	'[.availability.sides[] | select(.longest_gap_s).side]' '["c","db/m1"]'

like "a machine cannot be on one side twice" 'applied twice' \
	"$(chaos inject delay 5ms --from ssh:m1 --to ssh:m3 --to cidr:10.77.0.0/24 --for 1s)"
like "nor can two machines be on both sides" 'applied twice' \
	"$(chaos inject delay 5ms --direction both --from ssh:m1 --from ssh:m2 --to cidr:10.77.0.0/24 --for 1s)"
experiment holder <<-'END'
	duration: 1s
	allowHost: true
	endpoints: {a: ssh:m1, b: ssh:m3, service: {host: 10.77.0.3}}
	faults: [{name: slow, at: 0s, to: service, delay: 5ms}]
END
like "an address of a machine needs its peer named" 'applied twice; expected both' "$(chaos check "$d/holder.yaml")"
experiment group <<-'END'
	duration: 1s
	endpoints: {db: [ssh:m1, ssh:m2]}
	faults: [{name: cut, at: 0s, partition: {isolate: {role: leader}}}]
	observe: {roles: [{resource: r, system: redis, endpoints: [db]}]}
END
like "a fault on a role needs an endpoint for each server" 'has several servers' "$(chaos check "$d/group.yaml")"

run stale <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1}
	systems: [{name: own, workload: {set: {add: {command: 'true ${value}'}, read: {command: echo 7, ok: '7'}, list: {command: echo 7, value: '^([0-9]+)'}}}}]
	observe: {workloads: [{name: own, system: own, check: set, endpoints: [a], reads: 0, timeout: 10s}]}
END
like "the values of an earlier run are refused" 'already has values' "$out"
run stale-counter <<-'END'
	duration: 1s
	endpoints: {a: ssh:m1}
	systems: [{name: own, workload: {counter: {inc: {command: echo 8, ok: '([0-9]+)'}, read: {command: echo 7, ok: '([0-9]+)'}}}}]
	observe: {workloads: [{name: own, system: own, check: counter, endpoints: [a], timeout: 10s}]}
END
like "also those of a counter" 'already have values' "$out"

on m1 redis-cli config set repl-diskless-sync-delay 0 >/dev/null
on m2 redis-cli replicaof 10.77.0.1 6379 >/dev/null
wait_until 60 on m2 sh -c 'redis-cli info replication | grep -q link_status:up'
run lag <<-'END'
	duration: 9s
	endpoints: {a: ssh:m1, b: ssh:m2}
	faults: [{name: cut, at: 0s, for: 4s, partition: {halves: [a, b]}}]
	observe: {workloads: [{name: set, system: redis, check: set, endpoints: [a, b], reads: 0, rate: 20/s}]}
END
expect "a replica is sampled for the writes of other machines" lag '.reads.max_staleness_s > 1' true
check "and until when it knows them" jq -se 'map(select(.type == "replica")) |
	any(.node == "b" and .has_until_ns > 0 and .known_until_ns > 0 and .known_until_ns < .t_ns)' "$d/lag/events.jsonl"
run healthy <<-'END'
	duration: 8s
	endpoints: {a: ssh:m1, b: ssh:m2}
	observe: {workloads: [{name: set, system: redis, check: set, endpoints: [a, b], reads: 0, rate: 20/s, timeout: 30s}]}
END
like "progress does not show a replica as failing" ' b 0 ok/s [0-9]+ refused/s' "$out"
# The clients of one machine pop what those of the other have pushed.
run popped <<-'END'
	duration: 3s
	endpoints: {a: ssh:m1, b: ssh:m2}
	observe: {workloads: [{name: queue, system: redis, check: queue, endpoints: [a, b], target: a, rate: 50/s, timeout: 30s}]}
END
is "nor popped messages as missing" "pass 0" "$(verdict_without_stalls "$d/popped") $(grep -c 'settling.*missing' <<<"$out")" || diag "$out"
on m2 redis-cli replicaof no one >/dev/null

# ---- servers at an address ----

run address <<-'END'
	duration: 4s
	endpoints: {a: {cidr: 10.77.0.1}, b: {cidr: 10.77.0.2}}
	observe:
	  roles: [{resource: redis, system: redis, endpoints: [a, b]}]
	  workloads: [{name: set, system: redis, check: set, endpoints: [b], clients: 1, rate: 10/s}]
END
expect "servers at an address report their roles" address '[.split_brain.resources[0].claims[].node] | unique' '["a","b"]'
expect "clients use them" address '.writes | .acked > 0 and .lost == 0' true

experiment union <<-'END'
	duration: 1s
	endpoints: {db: [ssh:m1, {cidr: 10.77.0.2}]}
	observe: {roles: [{resource: redis, system: redis, endpoints: [db]}]}
END
like "an address is not left out of an endpoint silently" 'an endpoint of its own' "$(chaos check "$d/union.yaml")"

run mixed <<-'END'
	duration: 4s
	endpoints: {a: {cidr: 10.77.0.1}, b: {ssh: m2}}
	observe:
	  roles: [{resource: redis, system: redis, endpoints: [a, b]}]
	  workloads: [{name: set, system: redis, check: set, target: b, clients: 1, rate: 10/s}]
END
expect "the controller takes part like another machine" mixed '[.cluster.nodes[].node]' '["m2","this machine"]'
expect "it observes the address" mixed '[.split_brain.resources[0].claims[].node] | unique' '["a","b"]'
expect "and runs the clients" mixed '.writes | .acked > 0 and .lost == 0' true

# Only the controller knows this name.
experiment private <<-'END'
	duration: 2s
	endpoints: {db: {host: db.test}, app: {ssh: m3}}
	observe: {workloads: [{name: set, system: redis, check: set, target: db, clients: 1, rate: 10/s}]}
END
echo 10.77.0.2 db.test >"$d/hosts"
# shellcheck disable=SC2016
knowing=("${controller[@]}" sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$d/hosts" "$CHAOS")
out=$("${knowing[@]}" run "$d/private.yaml" --out "$d/private" 2>&1)
expect "a name need not resolve on a machine that does not use it" private '.writes.acked > 0' true
echo '  faults: [{name: cut, at: 0s, from: app, to: db, loss: 100%}]' >>"$d/private.yaml"
like "but on one that applies a fault to it" 'm3: .*db.test' "$("${knowing[@]}" check "$d/private.yaml" 2>&1)"

echo '  faults: [{name: cut, at: 0s, for: 1s, partition: {groups: [[a], [b]]}}]' >>"$d/address.yaml"
like "a fault between two addresses is refused" 'neither .*a.* nor .*b.* is on this host' "$(chaos check "$d/address.yaml")"

experiment pair <<-'END'
	duration: 1s
	endpoints: {app: {ssh: m3}, a: {host: 10.77.0.1}, b: {host: 10.77.0.2}}
	faults: [{name: cut, at: 0s, partition: {halves: [[a], [b, app]]}}]
END
like "so is one pair of them in a larger fault" '.a. and .b. are both known only by address' "$(chaos check "$d/pair.yaml")"
sed -i 's/host: \([0-9.]*\)/cidr: \1/g; s/{halves: .*]}/{isolate: a}/' "$d/pair.yaml"
like "and the isolation of one of them" '.a. and .b. are both known only by address' "$(chaos check "$d/pair.yaml")"
sed -i 's/partition: {isolate: a}/to: a, loss: 100%/' "$d/pair.yaml"
like "and any fault on all peers of one" '.a. and .b. are both known only by address' "$(chaos check "$d/pair.yaml")"
sed -i 's/ a: \({cidr: [0-9.]*}\)/ a: [ssh:m3, \1]/' "$d/pair.yaml"
like "also if it is in a list with a machine" '.a. and .b. are both known only by address' "$(chaos check "$d/pair.yaml")"

experiment loopback <<-'END'
	duration: 1s
	endpoints: {app: {ssh: m3}, db: {cidr: 127.0.0.1}}
	observe: {workloads: [{name: w, system: http, url: 'http://db/', endpoints: [app]}]}
END
like "clients on a machine cannot use a loopback address" '.db. is a loopback address' "$(chaos check "$d/loopback.yaml")"

# spared FAULT OBSERVE [ENDPOINT]: checks a fault on a server at an address.
spared()
{
	experiment spared <<-END
		duration: 1s
		allowHost: true
		endpoints: {db: {cidr: 10.77.0.1/32}, ${3:-app: ssh:m3}}
		faults: [{name: cut, at: 0s, $1}]
		observe: {$2}
	END
	chaos check "$d/spared.yaml"
}
isolate='partition: {isolate: db}'
ping="probes: [{name: own, command: 'redis-cli -h 10.77.0.1 ping'}]"
refused='would spare .own., which runs on this machine'
like "so is an isolation that would spare the clients here" "$refused" \
	"$(spared "$isolate" "workloads: [{name: own, system: http, url: 'http://10.77.0.1/'}]")"
like "or a command" "$refused" "$(spared "$isolate" "workloads: [{name: own, command: 'redis-cli -h 10.77.0.1 ping'}]")"
like "or a probe" "$refused" "$(spared 'to: db, delay: 1ms' "$ping")"
like "or the clients of the address itself" "$refused" \
	"$(spared "$isolate" 'workloads: [{name: own, system: redis, check: set, endpoints: [db]}]')"
like "also without ssh" "$refused" "$(spared "$isolate" "$ping" "app: {netns: /proc/${machine_pid[m3]}/ns/net}")"
check "both sides of the fault are accepted" spared 'from: app, to: db, delay: 1ms' "$ping"
check "and this machine as an endpoint" spared "$isolate" "$ping" 'app: ssh:m3, here: {netns: /proc/self/ns/net}'
check "and clients on each side" spared "$isolate" 'workloads: [{name: own, system: redis, check: set, endpoints: [db, app]}]'

# The server closes no idle connection, and this client sends nothing.
on m1 timeout 100 bash -c 'exec 3<>/dev/tcp/10.77.0.2/6379 && echo connected && cat <&3' >"$d/idle" 2>&1 &
idle=$!
wait_until 60 grep -q connected "$d/idle"
out=$(chaos inject reset --connections existing --from ssh:m1 --to ssh:m2 --for 2s)
is "an idle connection between two machines is reset" 0 $? || diag "$out"
wait "$idle"
is "and its client learns of that" 1 $?

# ---- jump hosts ----

# Neither end of the control connection knows the hop from the controller to m3, which is no endpoint. Its socket
# belongs to a ProxyCommand, which a master that persists has left an orphan.
set_delay 0
printf '%s\n' 'Host gate' 'HostName 10.77.0.3' "ProxyCommand python3 $tap_root/tests/tools/delay_proxy.py %h $d/delay" \
	'ControlMaster auto' 'ControlPersist 30' "ControlPath $d/gate" \
	'Host behind' 'HostName 10.77.0.2' 'ProxyJump gate' >>"$d/ssh_config"
"${controller[@]}" ssh -F "$d/ssh_config" gate true >/dev/null 2>&1
run jump <<-'END'
	duration: 9s
	allowHost: true
	endpoints: {here: {netns: /proc/self/ns/net}, a: {ssh: behind}, jump: {host: 10.77.0.3}}
	faults: [{name: cut, at: 0s, for: 8s, partition: {halves: [here, jump]}}]
END
expect "the connection to a jump host survives a partition that is longer than the lease" jump .status '"complete"'
ssh -F "$d/ssh_config" -O exit gate 2>/dev/null

printf 'Host beyond\nHostName 10.77.0.1\nProxyJump m2\n' >>"$d/ssh_config"
run forwarder <<-END
	duration: 8s
	endpoints: {jump: {ssh: m2, process: {pid: ${machine_pid[m2]}, tree: true}}, a: {ssh: beyond}}
	faults: [{name: stop, at: 0s, for: 7s, to: jump, pause: true}]
END
expect "and a pause of the processes of a jump host" forwarder .status '"complete"'

# Only the netcat on m2 knows the hop to the second jump host.
printf '%s\n' 'Host second' 'HostName 10.77.0.3' "ProxyCommand ssh -F $d/ssh_config m2 nc %h %p" \
	'Host relayed' 'HostName 10.77.0.1' 'ProxyJump second' >>"$d/ssh_config"
run relay <<-'END'
	duration: 9s
	endpoints: {jump: {ssh: m2}, a: {ssh: relayed}}
	faults: [{name: cut, at: 0s, for: 8s, partition: {isolate: jump}}]
END
expect "and an isolation of one that relays with netcat" relay .status '"complete"'

# The control connection ends on the loopback device of m3, and only sshd knows the hop that carries it.
printf 'Host itself\nHostName 127.0.0.1\nHostKeyAlias 10.77.0.3\nProxyJump m3\n' >>"$d/ssh_config"
run itself <<-'END'
	duration: 9s
	endpoints: {a: {ssh: itself}}
	faults: [{name: cut, at: 0s, for: 8s, partition: {isolate: a}}]
END
expect "so does the connection to an isolated machine which is its own jump host" itself .status '"complete"'

on m1 ip addr add fec0::1/64 dev eth0 nodad
on m2 ip addr add fec0::2/64 dev eth0 nodad
check "site-local addresses work" wait_until 60 on m1 ping -qc1 -W1 fec0::2
out=$(chaos inject partition --from ssh:m1 --to ssh:m2 -- sh -c "! ssh -F $d/ssh_config m1 ping -qc1 -W2 fec0::2")
like "and belong to their machine" ' [1-9][0-9]* dropped' "$out"
on m1 ip addr del fec0::1/64 dev eth0
on m2 ip addr del fec0::2/64 dev eth0

# The router resolves the address of the device, which is not that of the connection, and asks from another than the gateway.
on m1 sysctl -qw net.ipv4.conf.all.arp_announce=2
"${controller[@]}" sysctl -qw net.ipv4.conf.all.arp_announce=2
on m1 ip addr add 10.77.1.1/32 dev lo
"${controller[@]}" ip addr add 10.77.1.254/32 dev lo
"${controller[@]}" ip addr add 10.77.0.253/24 dev br0
on m1 ip route add 10.77.1.254 via 10.77.0.253 src 10.77.1.1
"${controller[@]}" ip route add 10.77.1.1 via 10.77.0.1 src 10.77.1.254
printf 'Host routed\nHostName 10.77.1.1\nHostKeyAlias 10.77.0.1\n' >>"$d/ssh_config"
out=$(chaos inject partition --l2 --isolate ssh:routed -- sh -c 'ip neigh flush dev br0 && sleep 8 && ! ping -qc1 -W1 10.77.0.1')
is "a routed connection survives a partition of the link layer" 0 $? || diag "$out"

# The outer packets of a tunnel are those of the machine too, so that an isolation would drop them.
"${controller[@]}" timeout 200 socat UDP-DATAGRAM:10.77.0.1:5000,bind=:5000 TUN:10.77.2.254/24,up &
pid=$!
on m1 timeout 200 socat UDP-DATAGRAM:10.77.0.254:5000,bind=:5000 TUN:10.77.2.1/24,up &
printf 'Host vpn\nHostName 10.77.2.1\nHostKeyAlias 10.77.0.1\n' >>"$d/ssh_config"
# Like a real VPN, it must not fragment its packets.
wait_until 60 "${controller[@]}" ip link set tun0 mtu 1400
wait_until 60 on m1 ip link set tun0 mtu 1400
wait_until 60 "${controller[@]}" ping -qc1 -W1 10.77.2.1
out=$(chaos inject partition --isolate ssh:vpn -- sh -c 'sleep 6 && ! ping -qc1 -W1 10.77.2.1 && ! ping -qc1 -W1 10.77.0.1')
is "a connection through a VPN survives an isolation, and nothing else does" 0 $? || diag "$out"

"${controller[@]}" ip addr add 10.77.4.254/32 dev tun0
"${controller[@]}" ip route add 10.77.2.1 dev tun0 src 10.77.4.254
on m1 sh -c 'ip route add 10.77.4.254 dev eth0; ip route add default dev tun0 table 7; ip rule add from 10.77.2.1 lookup 7
	sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tun0.rp_filter=0'
out=$(chaos inject partition --isolate ssh:vpn -- sh -c 'sleep 6 && ! ping -qc1 -W1 10.77.0.1')
is "so does one that policy routing leads through it" 0 $? || diag "$out"
on m1 sh -c 'ip route del 10.77.4.254; ip rule del lookup 7'
"${controller[@]}" ip route del 10.77.2.1

on m3 ip addr add 10.77.5.3/24 dev eth0
on m1 sh -c 'ip addr add 10.77.5.1/24 dev eth0; sysctl -qw net.ipv4.ip_forward=1'
on m1 nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }
	add rule ip nat out ip saddr 10.77.2.0/24 masquerade'
"${controller[@]}" ip route add 10.77.5.3 dev tun0
printf 'Host private\nHostName 10.77.5.3\nHostKeyAlias 10.77.0.3\n' >>"$d/ssh_config"
run gateway <<-'END'
	duration: 7s
	endpoints: {gateway: ssh:m1, app: ssh:private}
	faults: [{name: cut, at: 0s, partition: {isolate: gateway}}]
END
is "a connection through a VPN gateway survives its isolation" 0 "$((status > 1))" || diag "$out"
on m1 sh -c 'nft delete table ip nat; ip addr del 10.77.5.1/24 dev eth0; sysctl -qw net.ipv4.ip_forward=0'
on m3 ip addr del 10.77.5.3/24 dev eth0
kill $pid
on m1 pkill -x socat

for n in 1 2; do
	on m$n sh -c "timeout 200 socat UDP-DATAGRAM:10.77.0.$((3 - n)):5001,bind=:5001 TUN:10.77.3.$n/24,up & echo \$! >/var/tmp/vpn"
done
wait_until 60 on m1 ping -qc1 -W1 10.77.3.2
out=$(chaos inject duplicate 100% --from ssh:m1 --to ssh:m2 -- \
	nsenter --net="/proc/${machine_pid[m1]}/ns/net" ping -c 2 -i 2 -W 30 10.77.3.2)
is "a fault acts once on a VPN that SSH does not use" 2 "$(grep -c 'icmp_seq=1 ' <<<"$out")" || diag "$out"
like "the warnings of a machine are printed after a command" "warning: m[12]: .*nothing has matched" \
	"$(chaos inject loss 1% --from ssh:m1 --to ssh:m2 --http /x -- nsenter --net="/proc/${machine_pid[m1]}/ns/net" \
		bash -c 'printf "\26\3\1\0\5\1\0\0\1x" >/dev/tcp/10.77.0.2/6379; sleep 3')"
for m in m1 m2; do
	on $m pkill -F /var/tmp/vpn
done

# Linux gives the port of one connection to another with a different destination.
cat >"$d/reuse" <<-'END'
	port=$(ss -Htn state established dst 10.77.0.1:22 | awk -F '[: ]+' '{ print $4; exit }')
	range=$(sysctl -n net.ipv4.ip_local_port_range)
	sysctl -qw net.ipv4.ip_local_port_range="$port $port"
	socat -u OPEN:/dev/null TCP:10.77.0.1:6379,connect-timeout=2
	sysctl -qw net.ipv4.ip_local_port_range="$range"
END
like "a connection from the port of ssh to another service is not exempt" "timed out" \
	"$(chaos inject partition --isolate ssh:m1 -- sh "$d/reuse")"

on m1 nft 'add table ip nat; add chain ip nat in { type nat hook prerouting priority -100; }
	add rule ip nat in tcp dport 2222 redirect to :22'
printf 'Host redirected\nHostName 10.77.0.1\nPort 2222\nHostKeyAlias 10.77.0.1\n' >>"$d/ssh_config"
out=$(chaos inject partition --isolate ssh:redirected -- sh -c 'sleep 6 && ! ping -qc1 -W1 10.77.0.1')
is "a connection to a redirected port survives an isolation" 0 $? || diag "$out"
on m1 nft delete table ip nat

machine_start m9 host-pids || exit
for m in m2 m9; do
	on $m sh -c 'sleep 100 & echo $! >/var/tmp/sleep'
done
run same-address <<-END
	duration: 1s
	endpoints: {a: ssh:m2/pid:$(cat "$d/m2/pid"), b: ssh:m2/pid:$(cat "$d/m2/sleep"), c: ssh:m9/pid:$(cat "$d/m9/sleep")}
	faults: [{name: cut, at: 0s, partition: {groups: [[a], [b, c]]}}]
END
like "a fault that cannot tell two processes apart says so" 'cut: it also hits the packets from .b. to .c.' "$(paste -sd ' ' <<<"$out")"
kill "$(cat "$d/m2/sleep")" "$(cat "$d/m9/sleep")"

mkdir -m 755 "$d/fake"
# shellcheck disable=SC2016
printf '#!/bin/sh\necho "run by $(id -u)" >&2\nexit 255\n' >"$d/fake/ssh"
chmod 755 "$d/fake/ssh"
like "under sudo, ssh is that of the invoking user" "run by 65534" \
	"$(env -u CHAOS_SSH_COMMAND PATH="$d/fake:$PATH" SUDO_UID=65534 SUDO_GID=65534 "$CHAOS" status --ssh m1 2>&1)"

# A DHCP client renews its lease from port 68.
on m1 timeout 100 python3 -c 'import socket as s; u = s.socket(type=s.SOCK_DGRAM); u.bind(("", 68)); u.sendto(*u.recvfrom(9))' &
pid=$!
wait_until 60 on m1 grep -q ':0044 ' /proc/net/udp
out=$(chaos inject partition --isolate ssh:m1 -- sh -c "! ping -qc1 -W1 10.77.0.1 && python3 -c '
import socket as s; u = s.socket(type=s.SOCK_DGRAM); u.settimeout(20); u.sendto(b\"x\", (\"10.77.0.1\", 68)); u.recv(9)'")
is "an isolated machine keeps its DHCP lease" 0 $? || { diag "$out"; kill $pid; }

# A master connection would take the user's other sessions with it when the run ends.
printf 'Host shared\nHostName 10.77.0.1\nControlMaster auto\nControlPersist 5\nControlPath %s/master\n' "$d" >>"$d/ssh_config"
check "a machine is reached with ControlMaster" chaos status --ssh shared
check "and chaos has not become the master" test ! -e "$d/master"

check "nothing is left on the machines" wait_until 60 nothing_left m1 m2 m3
finish
