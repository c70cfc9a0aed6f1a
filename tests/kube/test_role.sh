#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_role.sh: a fault on a role hits its holder from both nodes, although only one of them probes it, and follows the role
# to the other node. A check waits for the probes of both nodes. Each pod serves its role from a file.
# shellcheck source=tests/kube/lib.sh
. "$(dirname "$0")/lib.sh"

# The pause container has the pod's /dev/shm too, but read-only.
set_role()
{
	local pid

	for pid in $(procs_of "$(kn get pod "$1" -o jsonpath='{.metadata.uid}')"); do
		! grep -qsx httpd "/proc/$pid/comm" || echo "$2" >"/proc/$pid/root/dev/shm/role"
	done
}

# on_leader NAME ENDPOINTS: an Experiment that isolates whichever of them is the leader.
on_leader()
{
	experiment "$1" 4m
	cat <<-END
	  endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}, c: {pods: {name: c}}, dbs: {pods: {labels: {app: db}}}}
	  systems: [{name: db, http: "http://\${ip}:8080/dev/shm/role", leader: ^leader, follower: ^follower}]
	  observe: {roles: [{resource: db, system: db, endpoints: [$2], every: 100ms}]}
	  faults: [{name: cut, at: 2s, partition: {isolate: {role: leader, follow: true}}}]
	END
}

{
	pod a n1 app=db
	pod b n2 app=db
	pod c n2 app=db
} | kn apply -f - >/dev/null
pods_run a b c
set_role a leader
set_role b follower
set_role c follower

on_leader follow "a, b, c" | kn apply -f - >/dev/null
check "the node of the leader drops what a follower sends" wait_until 90 path_is_blocked b a
check "the other node drops what the leader sends" wait_until 30 path_is_blocked a b
is "the followers reach each other" 20 "$(count_received b c)"
is "one node decides for both" true "$(status experiment/follow '[.decider] == (.nodes | map_values(.decisions // empty) | keys)')"

set_role a follower
set_role b leader
check "the fault follows the role to the other node" wait_until 30 path_is_blocked c b
check "the first node lets the old leader receive again" wait_until 30 path_is_open c a
check "the second node lets it send again" wait_until 30 path_is_open a c
is "the first node drops what the new leader sends" 0 "$(count_received b a)"

kn annotate experiment follow netchaos.dev/stop=true >/dev/null
check "the run gets a verdict" kn wait experiment/follow --for=condition=Complete --timeout=90s
is "the merged record has the fault on both holders, and not on the third pod" "cut-a cut-b" \
	"$(kn get result follow-chaos -o json | jq -r '.data["summary.json"] | fromjson | [.faults[] | select(.armed_at_s) | .name] | unique | join(" ")')"

{
	experiment ready 4m
	cat <<-'END'
	  endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}, c: {pods: {name: c}}}
	  steps: [{name: all, run: serial}, {name: ready, in: all, run: check, for: 2m}, {name: cut, in: all, run: wait, for: 1m}]
	  observe:
	    probes: [{name: up, step: ready, endpoints: [a, b], http: "http://${ip}:8080/dev/shm/role", ok: ^follower, every: 200ms, successes: 1, failures: 1000}]
	  faults: [{name: cut, after: {step: cut}, partition: {isolate: c}}]
	END
} | kn apply -f - >/dev/null
checks() { status experiment/ready '[.nodes[]?.checks.ready] | join(" ")'; }
passed_on_one() { [[ $(checks) == *passed* ]]; }
check "a check passes on the first node" wait_until 90 passed_on_one
is "it is pending on the other" "passed pending" "$(checks)"
is "so the next step has not started" "20 null" "$(count_received a c) $(status experiment/ready .steps)"
set_role b follower
check "it starts when the check has passed on both" wait_until 30 path_is_blocked a c
kn delete experiment ready >/dev/null

on_leader several dbs | kn apply -f - >/dev/null
check "an endpoint that may be several pods is refused" wait_phase experiment/several Refused
like "the refusal suggests what works" "an endpoint for each server" "$(status experiment/several .message)"
finish
