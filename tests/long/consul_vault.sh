#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# What the examples on Consul and Vault claim beyond their verdicts, which library.sh checks.
. "$(dirname "$0")/../experiments/lib.sh"
for program in consul vault; do
	PATH=$("$tap_root/tests/tools/conda" $program):$PATH || { echo "Bail out! $program cannot be installed"; exit 1; }
done

run_experiment consul-session-lock cure=true
holds "no lock has two holders, and a renewed one is kept" '.checks | length >= 4 and all(.verdict == "pass")' .checks
check "after a lost release, nobody gets the lock for more than twice its TTL" jq -e -s '
	map(select(.type == "op" and .workload == "lock" and .op == "acquire" and .outcome == "ok").t_ns) | sort |
	[.[:-1], .[1:]] | transpose | any(.[1] - .[0] > 20e9)' "$run/events.jsonl"
holds "the sessions are as the file says" \
	'[.settings[] | select(.workload == "lock") | "\(.name) \(.value) \(.source)"] | sort ==
	 ["LockDelay 0.001s file", "NodeChecks none file"]' .settings

cat >"$run.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 5s
  lab:
    nodes:
      n1: {run: consul agent -dev -client 0.0.0.0, ready: {http: "http://${ip}:8500/v1/catalog/nodes", within: 90s}}
  observe: {workloads: [{name: lock, system: consul, check: lock, target: n1, rate: 4/s, timeout: 3s}]}
END
rm -rf "$run.defaults"
"$CHAOS" run --out "$run.defaults" "$run.yaml" >"$run.out" 2>&1
is "without these keys, a session has the defaults of Consul" "LockDelay 15s server,NodeChecks serfHealth server" \
	"$(jq -r '[.settings[] | "\(.name) \(.value) \(.source)"] | sort | join(",")' "$run.defaults/summary.json")" || diag "$(cat "$run.out")"

run_experiment vault-leader-isolated follower=true cure=true
holds "a standby of Vault was isolated" 'any(.faults[]; .hits.dropped > 0)' .faults
holds "its return causes no election" '.split_brain.resources[0].claims | map(.node) | unique | length == 1' .split_brain
holds "and no time without an active server" '.availability.leaderless_s == 0' .availability
finish
