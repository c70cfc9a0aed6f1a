#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A release that the server refuses before the end of its lease shows a lost lock. One that could not be sent does not.
. "$(dirname "$0")/../experiments/lib.sh"
command -v etcd >/dev/null || skip_all "no etcd"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# The holder renews at 2 and 4 s, and releases at 6 s. The reset ends its connection before that, so the release is not sent.
cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  vars: {revoke: false}
  duration: 10s
  lab:
    nodes:
      db:
        run: etcd --data-dir ${dir}/data --unsafe-no-fsync --listen-client-urls http://${ip}:2379 --advertise-client-urls http://${ip}:2379
        ready: {tcp: 2379, within: 60s}
  faults:
    - if: revoke
      then: {at: 5s, to: db, command: {run: "export ETCDCTL_ENDPOINTS=${ip}:2379; etcdctl lease list | tail -n +2 | xargs -n 1 etcdctl lease revoke", sh: true}}
      else: {at: 3s, for: 5s, to: db, reset: true}
  observe:
    workloads:
      - {name: lock, system: etcd, check: lock, target: db, clients: 1, rate: 0.5/s, lease: 30s, hold: 5s, retry: exponential}
END
for revoke in false true; do
	run=$tmp/$revoke
	"$CHAOS" run --out "$run" --set revoke=$revoke "$tmp/e.yaml" 2>&1 | sed 's/^/# /'
	check "revoke=$revoke: a release fails" grep -q '"op":"release".*"outcome":"fail"' "$run/events.jsonl"
	is "revoke=$revoke: the lock counts as lost only if it was" $revoke \
		"$(jq '.checks[] | select(.name == "lock-renewals").verdict == "fail"' "$run/summary.json")"
done

# etcd has no lease below 1.5 election timeouts.
sed -i 's|rate: 0.5/s, lease: 30s|rate: 5/s, lease: 1s|' "$tmp/e.yaml"
"$CHAOS" run --out "$tmp/short" "$tmp/e.yaml" 2>&1 | sed 's/^/# /'
check "the record has the lease that was granted" grep -q '"op":"acquire".*"lease_ns":2000000000' "$tmp/short/events.jsonl"
check "and so have the settings" grep -q '"name":"granted lease","value":"2 s"' "$tmp/short/events.jsonl"
finish
