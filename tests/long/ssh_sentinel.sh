#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# retry: a Sentinel that is stalled for 2 s suspends failovers for 30 s, and a stalled master is replaced before the partition
#
# The split brain of Redis Sentinel on three machines that chaos reaches by SSH has the outcome of the lab. The fault finds
# the master by its role. One machine has no chaos, and one is behind the master as its jump host.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
need_root
command -v redis-sentinel >/dev/null || skip_all "needs redis-sentinel"
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 && machine_start m3 bare || exit
printf 'Host m1\nProxyJump m2\n' >>"$d/ssh_config"
for n in 2 1 3; do
	cat >"$d/m$n/sentinel.conf" <<-END
		protected-mode no
		sentinel monitor mymaster 10.77.0.2 6379 2
		sentinel known-replica mymaster 10.77.0.1 6379
		sentinel known-replica mymaster 10.77.0.3 6379
		sentinel down-after-milliseconds mymaster 2000
		sentinel failover-timeout mymaster 3000
	END
	master="10.77.0.2 6379"
	[ $n != 2 ] || master="no one"
	# shellcheck disable=SC2086
	on m$n redis-server --daemonize yes --dir /var/tmp --protected-mode no --save '' --repl-diskless-sync-delay 0 \
		--replicaof $master >/dev/null
	on m$n redis-sentinel /var/tmp/sentinel.conf --daemonize yes --dir /var/tmp >/dev/null
done

is_ready()
{
	on "$1" redis-cli -p 26379 sentinel ckquorum mymaster | grep -q "3 usable" &&
		on "$1" redis-cli info replication | grep -qE 'connected_slaves:2|master_link_status:up'
}
for m in m1 m2 m3; do
	wait_until 60 is_ready $m || diag "$m is not ready"
done

# The election takes 3 s on an idle host.
experiment split <<-'END'
	duration: 26s
	endpoints:
	  db1: {ssh: m1}
	  db2: {ssh: root@m2}
	  db3: ssh:m3
	faults:
	  - {name: cut, at: 2s, for: 22s, partition: {isolate: {role: leader}}}
	observe:
	  roles: [{resource: redis, system: redis, endpoints: [db1, db2, db3], every: 50ms}]
	  workloads: [{name: set, system: redis, check: set, endpoints: [db1, db2, db3], clients: 3, rate: 30/s}]
	expect: [writes.lost == 0]
END
"${controller[@]}" "$CHAOS" run "$d/split.yaml" --out "$d/split" >"$d/out" 2>&1
is "the run fails its expectation" 1 $? || diag "$(cat "$d/out")"
summary()
{
	jq -c "$1" "$d/split/summary.json"
}
is "both sides accepted writes, and some were lost" true "$(summary '.split_brain.level | IN("L4", "L5")')" ||
	diag "$(cat "$d/out")"
is "they include those of the old master" true "$(summary '.writes.lost_by_side.db2 > 0')"
is "no value appeared that nobody wrote" 0 "$(summary .writes.unexpected)"
is "only the master was cut off" '["cut-db2"]' "$(summary '[.faults[] | select(.hits.dropped > 0).name]')"
is "the record has the three machines" '["m1","m3","root@m2"]' "$(summary '[.cluster.nodes[].node]')"
is "their clocks, which are the same, agree within the measured error" true \
	"$(summary 'all(.cluster.nodes[]; .clock_epsilon_ms > 0 and (.clock_offset_ms | fabs) <= .clock_epsilon_ms + 0.1)')"
like "the progress shows the roles of the machines" 'db2 leads redis' "$(cat "$d/out")"
check "there is a report" test -s "$d/split/report.html"
check "nothing is left on the machines" wait_until 60 nothing_left m1 m2 m3
finish
