#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 90
#
# A fault on a process hits the clients and health probes of chaos, also over loopback, and spares its role probes.
. "$(dirname "$0")/../lib/tap.sh"
need_root
type -P redis-server >/dev/null || skip_all "redis-server is not installed"

tmp=$(mktemp -d)
unshare -n sh -c "ip link set lo up && exec redis-server --save '' --dir $tmp" >/dev/null &
server=$!
trap 'kill $server; wait $server; rm -rf "$tmp"' EXIT
is_up()
{
	[ "$(cat "/proc/$server/comm")" = redis-server ] && nsenter -t "$server" -n redis-cli ping
}
check "the server is up" wait_until 20 is_up

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 7s
  endpoints: {db: {process: {pid: $server}}, host: {netns: "$server"}}
  faults: [{name: cut, at: 2s, for: 3s, to: db, loss: 100%}]
  observe:
    roles: [{resource: db, system: redis, endpoints: [host], every: 100ms}]
    workloads: [{name: set, system: redis, check: set, endpoints: [host], rate: 20/s, timeout: 500ms}]
END
"$CHAOS" run --out "$tmp/run" "$tmp/e.yaml" >"$tmp/out" 2>&1 </dev/null
# in_cut FILTER: counts the events from the middle of the fault.
in_cut()
{
	jq -s "map(select(.t_ns > 3e9 and .t_ns < 4.9e9 and $1)) | length" "$tmp/run/events.jsonl"
}
check "requests succeed before the fault" jq -e '.writes.acked > 0' "$tmp/run/summary.json" || diag "$(cat "$tmp/out")"
is "none that is sent during the fault does" 0 "$(in_cut '.type == "op" and .outcome == "ok" and .invoke_ns > 2.1e9')"
check "they time out" test "$(in_cut '.type == "op" and .cause == "timeout"')" -gt 0
check "the role probe still sees the leader" test "$(in_cut '.type == "role" and .role == "leader" and .send_ns > 2.1e9')" -gt 0
finish
