#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Clients and probes use an address on which the server of an endpoint listens, on one host and by SSH.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
need_root
command -v redis-server >/dev/null || skip_all "needs redis-server"
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 host-pids || exit
for n in 1 2; do
	on m$n ip addr add 10.78.0.$n/24 dev eth0
	on m$n ip addr add fd78::$n/64 dev eth0 nodad
done
on m2 ip addr add 192.168.122.1/24 dev lo

# redis PORT ADDRESS: starts a server on m2.
redis()
{
	on m2 redis-server --port "$1" --bind "$2" --dir /var/tmp --protected-mode no --save '' --pidfile "$1.pid" --daemonize yes >/dev/null
	wait_until 60 on m2 redis-cli -h "$2" -p "$1" ping
}
redis 7000 192.168.122.1
redis 7001 10.78.0.2
redis 7002 ::
redis 7003 127.0.0.1

# reaches_server NAME ENDPOINTS OBSERVE [COMMAND...]: runs chaos on the controller, or through the command.
reaches_server()
{
	local name=$1

	experiment run <<<"{duration: 1s, endpoints: {$2}, observe: {$3}}"
	shift 3
	[ $# != 0 ] || set -- "${controller[@]}"
	rm -rf "$d/run"
	out=$("$@" "$CHAOS" run "$d/run.yaml" --out "$d/run" 2>&1)
	# After a long stall at the end of the run, some requests are not sent.
	check "$name" jq -e '.requests | .sent > 0 and .failed == .not_sent' "$d/run/summary.json" || diag "$out"
}

set='name: w, system: redis, check: set, rate: 10/s, timeout: 30s'
machines='app: {ssh: m1}, db: {ssh: m2}'
reaches_server "a machine's server on a private address" "$machines" "workloads: [{$set, port: 7001, endpoints: [app], target: db}]"
like "the run says which address it uses" 'db: using 10.78.0.2, .* instead of 10.77.0.2' "$out"
reaches_server "one that listens only on the other family" "$machines" "workloads: [{$set, port: 7002, endpoints: [app], target: db}]"
reaches_server "one on loopback, for its own clients" "$machines" "workloads: [{$set, port: 7003, endpoints: [db]}]"
reaches_server "a process by SSH" "app: {ssh: m1}, db: {ssh: m2, process: {pid: $(cat "$d/m2/7001.pid")}}" \
	"workloads: [{$set, port: 7001, endpoints: [app], target: db}]"
reaches_server "a namespace on one host" "app: {netns: /proc/${machine_pid[m1]}/ns/net}, db: {netns: /proc/${machine_pid[m2]}/ns/net}" \
	"workloads: [{$set, port: 7001, endpoints: [app], target: db}]"

# The clients must not take the server on their own loopback device for that of the target.
on m1 redis-server --port 7003 --bind 127.0.0.1 --dir /var/tmp --save '' --daemonize yes >/dev/null
wait_until 60 on m1 redis-cli -p 7003 ping
experiment other <<<"{duration: 1s, endpoints: {$machines}, observe: {workloads: [{$set, port: 7003, endpoints: [app], target: db}]}}"
like "loopback is not offered to another machine" 'listens only on 127.0.0.1' "$("${controller[@]}" "$CHAOS" run "$d/other.yaml" --out "$d/other" 2>&1)"
is "whose own server gets no write" 0 "$(on m1 redis-cli -p 7003 dbsize)"

for address in ::1 10.78.0.2; do
	on m2 sh -c "python3 -m http.server -b $address -d /run 8000 >/dev/null 2>&1 & echo \$! >/var/tmp/web.pid"
	web=$(cat "$d/m2/web.pid")
	wait_until 60 on m2 python3 -c "import socket; socket.create_connection(('$address', 8000))"
	# shellcheck disable=SC2016
	for host in web '${web.ip}'; do
		reaches_server "$host of a process on $address" "web: \"pid:$web\"" \
			"workloads: [{name: w, system: http, url: \"http://$host:8000/\", rate: 5/s, timeout: 30s}]" on m2
	done
	like "init finds it" "url: .*http://\[?$address\]?:8000/" "$(on m2 "$CHAOS" init "pid:$web" 2>&1)"
	kill "$web"
done
finish
