#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# Workloads on a mock Consul server written from the documentation (tests/tools/documented_consul.py). The server is
# killed and restarted, has no leader, loses its leadership or the connection during a write, and loses data.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
rec_needs python3

documented=$tap_root/tests/tools/documented_consul.py
# state JSON: replaces the file atomically, because the server may read it at any time.
state()
{
	echo "$1" >"$tmp/new.json" && mv "$tmp/new.json" "$tmp/state.json"
}
up()
{
	server consul python3 "$documented" "$tmp/consul.data" "$tmp/state.json" 127.0.0.1
	wait_until 60 accepts_connections
}
accepts_connections()
{
	inside bash -c 'exec 2>/dev/null 3<>/dev/tcp/127.0.0.1/8500'
}
# some OUTCOME ERROR N: succeeds if at least N operations have this outcome and a matching error.
some()
{
	[ "$(grep "\"outcome\":\"$1\"" "$events" | grep -cE "\"error\":\"[^\"]*($2)")" -ge "$3" ]
}
none()
{
	! some "$@" 1
}

# ---- the server is killed ----

state '{}'
kill_and_restart consul 8500 up -m consistent -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent

# ---- definite failures and unknown outcomes ----

rec_up -w consul,8500,127.0.0.1 -m consistent -c 4 -r 100 -R 0.1 -t 500
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 50
state '{"leader": false}'
check "without a leader operations fail" wait_until 60 some fail 'No cluster leader' 20
check "and none of them is unknown" none unknown 'No cluster leader'
state '{"error": "rpc error making call: leadership lost while committing log"}'
check "loss of leadership during a write makes the outcome unknown" wait_until 60 some unknown 'leadership lost' 20
state '{"silent": true}'
check "so does a missing response" wait_until 60 some unknown 'closed the connection' 20
state '{}'
n=$(ops_ok)
check "operations succeed again" wait_until 60 more_ok_than $((n + 100))
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "the history is consistent with the final reads" check_set_history
check "failed writes are absent" fails_are_absent
# shellcheck disable=SC2016
check "unknown writes may have taken effect, and these have" jq -s -e '
	map(select(.type == "op" and .op == "add" and .outcome == "unknown" and (.error | test("leadership|closed"))).value) as $open |
	map(select(.type == "final")) | last | [.values[] | range(.[0]; .[1] + 1)] as $there |
	($open | length) > 0 and $open - $there == []' "$events"
check "no request was sent twice" jq -s -e 'map(select(.key).key) | length > 100 and length == (unique | length)' "$tmp/consul.data"

# ---- registers, compare-and-set, a counter and a lock; killed in the middle ----

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: consul}
spec:
  duration: 21s
  lab:
    nodes:
      s:
        files:
          state.json: "{}"
          run.sh: |
            python3 $documented \${dir}/data \${dir}/state.json \${ip} &
            until grep -qs '"event":"cleared"' $tmp/e/events.jsonl; do sleep 0.2; done
            kill -KILL \$!
            for w in register cas counter lock; do
              until grep -q "workload...\$w.,.*onnection refused" $tmp/e/events.jsonl; do sleep 0.1; done
            done
            exec python3 $documented \${dir}/data \${dir}/state.json \${ip}
        run: sh \${dir}/run.sh
        ready: {tcp: 8500, within: 60s}
      c1: {}
      c2: {}
  faults:
    - {name: cut, at: 2s, for: 3s, from: s, to: c1, loss: 100%}
  observe:
    workloads:
      - {name: register, system: consul, check: register, consistency: consistent, endpoints: [c1, c2], target: s, clients: 20, rate: 60/s}
      - {name: cas, system: consul, check: cas, consistency: consistent, endpoints: [c1, c2], target: s, clients: 4, rate: 60/s}
      - {name: counter, system: consul, check: counter, consistency: consistent, endpoints: [c1, c2], target: s, clients: 2, rate: 40/s}
      - {name: lock, system: consul, check: lock, endpoints: c2, target: s, clients: 3, rate: 40/s,
         lock_delay: 1ms, health_checks: false}
  expect: ["checks[register].violations == 0", "checks[cas].violations == 0", "checks[counter].violations == 0",
           "checks[lock].violations == 0", "checks[lock-tokens].violations == 0"]
  # The mock server is a Python program, whose throughput says more about the load of this host than about the driver.
  allow: [availability, recovery, requests]
END
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/e" >"$tmp/e.out" 2>&1
is "registers, compare-and-set, a counter and a lock pass their checks" pass "$(verdict_without_stalls "$tmp/e")" || diag "$(cat "$tmp/e.out")"
# ops WORKLOAD FILTER: counts the matching operations.
ops()
{
	jq -s "map(select(.type == \"op\" and .workload == \"$1\" and ($2))) | length" "$tmp/e/events.jsonl"
}
refused=$(jq -s 'map(select(.type == "op" and (.error // "" | test("onnection refused"))).t_ns) | min' "$tmp/e/events.jsonl")
for w in register cas counter lock; do
	is "$w passes" pass "$(jq -r ".checks[] | select(.name == \"$w\").verdict" "$tmp/e/summary.json")"
	check "operations of $w fail while there is no server" test "$(ops $w '.error // "" | test("refused")')" -gt 0
	# The lock may still belong to a session from before the restart.
	check "they are served after that" test "$(ops $w "(.outcome == \"ok\" or .cause == \"conflict\") and .invoke_ns > $refused")" -gt 0
done
# At least twenty operations at c1 time out. Half of all are writes, so at most one run in a million has no write among them.
check "writes whose response was lost are unknown" test "$(ops register '.op == "write" and .outcome == "unknown"')" -gt 0
check "a compare-and-set failed because of a conflict" test "$(ops cas '.error // "" | test("not the expected one|concurrently")')" -gt 0
check "the lock was acquired repeatedly" test "$(ops lock '.op == "acquire" and .outcome == "ok"')" -gt 1
is "every request was linearizable, and no session longer than needed" "" \
	"$(grep -hv '^Killed$' "$tmp/consul.log" "$tmp"/e/nodes/s/*.log)"

# ---- a server that loses acknowledged writes ----

end_server "$server"
state '{"forgets": true}'
kill_and_restart consul 8500 up -m consistent -R 0
is "the lost writes are detected" false "$(check_set_history)"
finish
