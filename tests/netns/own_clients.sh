#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A fault on a process hits the clients and health probes of chaos, also over loopback, but not its role probes. They run
# in the namespace of the process, and find the address on which it listens.
. "$(dirname "$0")/../lib/tap.sh"
need_root
type -P redis-server >/dev/null || skip_all "redis-server is not installed"

tmp=$(mktemp -d)
unshare -n sh -c "ip link set lo up && ip address add 192.0.2.1/32 dev lo && exec redis-server --bind 127.0.0.2 --protected-mode no --save '' --dir $tmp" >/dev/null &
server=$!
trap 'kill $server; wait $server; rm -rf "$tmp"' EXIT
is_up()
{
	[ "$(cat "/proc/$server/comm")" = redis-server ] && nsenter -t "$server" -n redis-cli -h 127.0.0.2 ping
}
check "the server is up" wait_until 60 is_up

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 7s
  endpoints: {db: {process: {pid: $server}}}
  faults: [{name: cut, at: 2s, for: 4500ms, to: db, loss: 100%}]
  observe:
    roles: [{resource: db, system: redis, endpoints: [db], every: 100ms}]
    workloads: [{name: set, system: redis, check: set, endpoints: [db], rate: 20/s, timeout: 500ms}]
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 </dev/null
# count_during_fault FILTER: counts the events of the time in which the fault was active.
count_during_fault()
{
	jq -s "(map(select(.event == \"armed\"))[0].t_ns + 1e8) as \$armed |
		map(select((.invoke_ns // .send_ns // 0) > \$armed and .t_ns < 6.4e9 and $1)) | length" "$tmp/run/events.jsonl"
}
check "requests succeed without the fault" jq -e '.writes.acked > 0' "$tmp/run/summary.json" || diag "$(cat "$tmp/out")"
is "none that is sent during the fault does" 0 "$(count_during_fault '.type == "op" and .outcome == "ok"')"
check "they time out" test "$(count_during_fault '.type == "op" and .cause == "timeout"')" -gt 0
check "the role probe still sees the leader" test "$(count_during_fault '.type == "role" and .role == "leader"')" -gt 0

cat >"$tmp/other.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 200ms
  endpoints: {db: {process: {pid: $server}}, api: {netns: /proc/$server/ns/net, ports: 6379}}
  faults: [{name: cut, at: 0s, partition: {isolate: db}}, {name: lossy, at: 0s, to: api, loss: 1%}]
  observe:
    probes:
      - {name: health, endpoints: [db], http: "http://127.0.0.2:8081/"}
      - {name: query, endpoints: [db], sql: {query: select 1, host: 192.0.2.2}, ok: "1"}
    workloads:
      - {name: own, system: http, endpoints: [db, api], url: "http://127.0.0.2:6379/", rate: 5/s, timeout: 500ms}
      - {name: store, system: redis, check: set, endpoints: [db], rate: 5/s, timeout: 500ms}
      - {name: port, system: http, endpoints: [db], url: "http://127.0.0.2:8081/a:6379", rate: 5/s, timeout: 500ms}
      - {name: bound, system: http, endpoints: [db], url: "http://127.0.0.3:6379/", rate: 5/s, timeout: 500ms}
      - {name: remote, system: http, endpoints: [api], url: "http://192.0.2.2:6379/", rate: 5/s, timeout: 500ms}
      - {name: suite, endpoints: [db], command: "true"}
END
"$CHAOS" run --out "$tmp/other" "$tmp/other.yaml" >"$tmp/out" 2>&1 </dev/null
is "clients that may call another server are an impairment, and those of its own server are not" \
	"bound:cut health:cut port:cut query:cut remote:lossy suite:cut" \
	"$(jq -rs 'map(select(.kind == "unfaulted_packets") | (.text | split("`")[3]) + ":" + .fault) | sort | join(" ")' \
		"$tmp/other/events.jsonl")" || diag "$(cat "$tmp/out")"

nsenter -t "$server" -n timeout 60 python3 -m http.server -b 127.0.0.1 -d "$tmp" 8090 >/dev/null 2>&1 &
web=$!
check "an HTTP server is up" wait_until 60 nsenter -t "$server" -n curl -sf http://127.0.0.1:8090/
cat >"$tmp/name.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 5s
  endpoints: {web: tree:$web}
  faults: [{name: cut, at: 2s, partition: {isolate: web}}]
  observe: {workloads: [{name: own, system: http, endpoints: [web], url: "http://localhost:8090/", rate: 20/s, timeout: 1s}]}
END
"$CHAOS" run --out "$tmp/name" "$tmp/name.yaml" >"$tmp/out" 2>&1 </dev/null
kill "$web"
check "requests to a name with both families time out" jq -e '.requests.timed_out >= 30' "$tmp/name/summary.json" || diag "$(cat "$tmp/out")"
check "and do not connect by the other family too, as if they were retried" \
	test "$(awk '$1 == "Ip6OutRequests" { print $2 }' "/proc/$server/net/snmp6")" -lt 30
finish
