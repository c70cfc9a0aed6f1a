#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# The check `log` on a real etcd: two watches receive every put once and in order, although one is cut off and then
# loses its connection. After a compaction during the cut, that consumer reads the keys instead.
. "$(dirname "$0")/../experiments/lib.sh"
command -v etcd >/dev/null || skip_all "no etcd"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/log.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: log-etcd}
spec:
  vars: {retention: "0"}
  duration: 14s
  lab:
    nodes:
      db:
        run:
          - >-
            etcd --data-dir ${dir}/data --listen-client-urls http://${ip}:2379,http://127.0.0.1:2379
            --advertise-client-urls http://${ip}:2379 --auto-compaction-mode periodic --auto-compaction-retention ${retention}
        ready: {command: "etcdctl --endpoints ${ip}:2379 put ready 1", within: 60s}
      producer: {}
      near: {}
      far: {}
  faults:
    - {name: cut, at: 4s, for: 6s, from: db, to: far, reset: true}
  observe:
    workloads:
      - {name: puts, system: etcd, check: log, endpoints: [producer], target: db, rate: 20/s, timeout: 5s}
      - {name: near, consumes: puts, endpoints: [near]}
      - {name: far, consumes: puts, endpoints: [far]}
END

run=$tmp/whole
"$CHAOS" run --out "$run" "$tmp/log.yaml" 2>&1 | sed 's/^/# /'
holds "the check passes" '.checks[0].verdict == "pass"' .checks
# shellcheck disable=SC2016
holds "each watch has received every message once, in order" '.writes.final as $n | $n > 0 and (.consumers |
	all(.received == $n and .missed == 0 and .duplicates == 0 and .reordered == 0))' '[.writes, .consumers]'
is "each put names the member that has answered it" '[true]' \
	"$(jq -cs 'map(select(.type == "op" and .outcome == "ok") | .server // "" | test("^[0-9a-f]{8,16}$")) | unique' "$run/events.jsonl")"
holds "the watch that was cut off has stalled" '.consumers[1] | .stall_s > 2 and .lag > 1' .consumers
holds "that is the longest gap" '.availability.gap_s >= .consumers[1].stall_s' .availability

run=$tmp/compacted
"$CHAOS" run --out "$run" --set retention=1s "$tmp/log.yaml" 2>&1 | sed 's/^/# /'
check "a compaction ends the watch" grep -q '"consumers":"far".*were compacted\|were compacted.*"consumers":"far"' "$run/events.jsonl"
holds "the check still passes" '.checks[0].verdict == "pass"' .checks
# shellcheck disable=SC2016
holds "the consumer has received every message once, in order" '.writes.final as $n | .consumers[1] |
	.received == $n and .missed == 0 and .duplicates == 0 and .reordered == 0' '[.writes, .consumers]'

# The server aborts the connection during a partition, so its reset is lost.
# shellcheck disable=SC2016
sed -i 's|from: db, to: far, reset: true}|partition: {isolate: far}}\n    - {name: abort, at: 6s, to: db, command: "ss -K dst ${far.ip}"}|' "$tmp/log.yaml"
run=$tmp/aborted
"$CHAOS" run --out "$run" "$tmp/log.yaml" 2>&1 | sed 's/^/# /'
holds "a watch notices a connection that the server has lost" '.consumers[1].received == .writes.final' '[.writes, .consumers]'
finish
