#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# child_members.sh: two nodes run the same experiment, each with its local pods and the addresses of the remote ones. A
# fault between the nodes is applied once, is counted per pod, and follows changes to the members file.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"

# Pods 1, 2 and 3 are on n1, 11 and 12 on n2. 254 is a node's own address, 200 an address that the experiment names.
for n in 1 2; do
	pod $n n1 || fail "pod $n"
done
pod 11 n2 || fail "pod 11"
host 254
host 200
check "they reach each other" wait_until 60 eval 'reach 1 11 && reach 2 11 && reach 1 254'

# start RUN: starts it on both nodes at the same time, and waits until p1 and p11 are attached.
start()
{
	local t0=$(($(now_ns) + 3000000000))

	rm -f "$tmp"/live-*.json
	start_node_run n1 "$1" $t0
	start_node_run n2 "$1" $t0
	wait_until 60 eval 'phase fault && attached n1 web/p1 && attached n2 db/p11' ||
		diag "$(cat "$tmp/$1"-n?.log)"
}

stop()
{
	kill -TERM "$child_n1" "$child_n2"
	wait "$child_n1"
	is "$1: n1 exits cleanly" 130 $?
	wait "$child_n2"
	is "$1: n2 exits cleanly" 130 $?
	is "$1: the final status" "end interrupted" "$(live n1 '[.phase, .status] | join(" ")')"
	# A members file that stays half-written for more than a second is an impairment too, and so is a stall.
	is "$1: no unexpected warnings" "${2:-0} 0" \
		"$(live n1 '.warnings | map(select(test("wrong targets.*do not change|stalled") | not)) | length') $(
			live n2 '.warnings | map(select(test("stalled") | not)) | length')" ||
		diag "$(live n1 .warnings) $(live n2 .warnings)"
	[[ $(live n1 .warnings; live n2 .warnings) != *stalled* ]] || flaky "$1: a run was stalled"
}

# --- a delay ------------------------------------------------------------------------------------------

members n1 1 11
members n2 1 11
experiment slow 300s '{name: slow, at: 0s, for: 300s, from: web, to: db, direction: both, delay: {latency: 200ms}}'
start slow
# 200 ms each way; applied twice, the RTT would be 800 ms. A busy host only adds to it, so the fastest ping counts.
delayed_once()
{
	in_pod 1 ping -n -c 3 -i 0.2 -W 5 10.77.0.11 | grep 'mdev = [45][0-9][0-9]\.'
}
check_twice "a delay of 200 ms each way is applied once" delayed_once
stop slow

# --- a loss -------------------------------------------------------------------------------------------

members n1 1 11 10.77.0.254
members n2 1 11
experiment cut 300s '{name: cut, at: 0s, for: 300s, from: web, to: db, direction: both, loss: 100%}'
start cut
in_pod 1 ping -n -q -c 10 -i 0.05 -W 1 10.77.0.11 >/dev/null
in_pod 11 ping -n -q -c 5 -i 0.05 -W 1 10.77.0.1 >/dev/null
check "all packets from p1 are dropped on p11's node" wait_until 60 \
	eval '[ "$(dropped n2 web/p1 db/p11)" = 10 ]'
check "packets from p11 are dropped on p1's node" wait_until 60 eval '[ "$(dropped n1 db/p11 web/p1)" = 5 ]'
is "none is dropped on both nodes" "0 0" "$(dropped n1 web/p1 db/p11) $(dropped n2 db/p11 web/p1)"

# --- pods are added, removed and moved ------------------------------------------------------------------

check "p2 is unaffected before it is a member" reach 2 11
members n1 "1 2" 11 10.77.0.254
members n2 "1 2" 11
check_eventually "the fault applies to p2" no_reach 2 11
no_reach 2 11 >/dev/null
check "and is counted under its name" wait_until 60 eval '[ "$(dropped n2 web/p2 db/p11)" -gt 0 ]'
check "n1 has both" wait_until 60 attached n1 web/p1 web/p2

printf '{"node":"n1","endpoints":[{"endp' >"$tmp/n1.json"
check "a half-written file is a warning" \
	wait_until 60 eval 'live n1 ".warnings[]" | grep -q "the targets of the faults do not change"'
check "and the previous members remain" attached n1 web/p1 web/p2
check "the fault still applies to p2" no_reach 2 11

members n1 2 11 10.77.0.254
members n2 2 11
check_eventually "p1 is removed and unaffected" reach 1 11
check "n1 has only p2" wait_until 60 attached n1 web/p2
check "p2 is still affected" no_reach 2 11

# p3 is listed before it exists.
members n1 "2 3" 11 10.77.0.254
members n2 "2 3" 11
check "n1 has only p2 until p3 exists" attached n1 web/p2
pod 3 n1 || fail "pod 3"
check_eventually "the fault applies to p3" no_reach 3 11
check "n1 has it" wait_until 60 attached n1 web/p2 web/p3

# p2 moves to n2 and back. As in a real cluster, it keeps its name and gets a new UID and address.
pod 12 n2 || fail "pod 12"
moved='{"place":"web/p2","namespace":"shop","name":"p2","uid":"'$(uid_of 12)'","node":"n2","ips":["10.77.0.12"],"here":'
db=$(entry 11 n1 db)
put()
{
	printf '{"node":"%s","endpoints":[{"endpoint":"web","selector":0,"pods":[%s]},{"endpoint":"db","selector":0,"pods":[%s]}]}' \
		"$1" "$2" "$3" >"$tmp/$1.new"
	mv "$tmp/$1.new" "$tmp/$1.json"
}
put n1 "${moved}false}" "$db"
put n2 "${moved}true}" "$(entry 11 n2 db)"
check_eventually "after moving to n2, the fault applies to it there" no_reach 12 11
check "n2 has both" wait_until 60 attached n2 db/p11 web/p2
check "n1 has no pods" wait_until 60 attached n1
check_eventually "the old pod is unaffected" reach 2 11
members n1 2 11
members n2 2 11
check_eventually "the fault follows it back" no_reach 2 11
check "n2 has only its own pod" wait_until 60 attached n2 db/p11
check_eventually "the pod on n2 is unaffected" reach 12 11
# Like a Deployment's pods, each replacement has a new name. Its BPF programs must be released with it.
programs()
{
	find "/proc/$child_n1/fd" -lname 'anon_inode:bpf-prog' | wc -l
}
wait_until 60 attached n1 web/p2
programs_before=$(programs)
check "n1 has programs open" test "$programs_before" -gt 0
for n in {1..12}; do
	put n1 "$(entry 2 n1 web | sed "s|web/p2|web/x$n|")" "$db"
	wait_until 60 attached n1 "web/x$n" || fail "web/x$n"
done
members n1 2 11
check "back under its name" wait_until 60 attached n1 web/p2
is "as many programs as before" "$programs_before" "$(programs)"

# A pod that both endpoints select is an instance of each, whichever of the two names its devices are attached under.
members n1 2 "2 11"
check "it is attached for both endpoints" wait_until 60 attached n1 db/p2 web/p2
members n1 "" "2 11"
check "then for the remaining endpoint" wait_until 60 attached n1 db/p2
members n1 2 11
check "then for the other one again" wait_until 60 attached n1 web/p2
stop cut 1
check "after the fault, all reach each other" eval 'reach 1 11 && reach 2 11'
is "no chaos device is left" "2 2 2 2 2 2 2" \
	"$(for ns in "${pods[@]}"; do ip -n "$ns" -o link show | wc -l; done | xargs)"

# --- the node's own address -------------------------------------------------------------------------------

members n1 1 11 10.77.0.254
members n2 1 11
experiment alone 300s '{name: alone, at: 0s, for: 300s, partition: {isolate: [web]}}'
start alone
check "isolated, it cannot reach another pod" no_reach 1 11
check "but it reaches its node" reach 1 254
check "and its node reaches it" reach 254 1
check "it cannot reach an address that is not a node" no_reach 1 200
members n1 1 11 10.77.0.200
check_eventually "an address removed from the file is no longer exempt" no_reach 1 254
check "an address that the experiment names is not exempt" no_reach 1 200
members n1 1 11 10.77.0.254
check_eventually "exempt again" reach 1 254
stop alone

# --- clients whose server has no pod yet ---------------------------------------------------------------

members n1 1 ''
experiment early 4s '{name: cut, at: 1s, for: 1s, from: web, to: db, loss: 100%}'
cat >>"$tmp/early.yaml" <<-END
	  observe:
	    workloads: [{name: calls, system: http, url: "http://\${ip}:1/", target: db, endpoints: web, rate: 10/s}]
END
rm -f "$tmp"/live-*.json
start_node_run n1 early "$(now_ns)"
wait "$child_n1"
[ "$(live n1 .status)" = complete ] || diag "$(cat "$tmp/early-n1.log")"
is "a server without a pod does not fail the run" complete "$(live n1 .status)"
like "a warning is reported" "workload calls: there is no pod for its clients to connect to" "$(live n1 '.warnings[]')"
finish
