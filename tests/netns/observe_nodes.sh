#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# observe_nodes.sh: two nodes run the same experiment, each with probes and clients only in its own pods. No client runs
# on both nodes, no value is written twice, and a new pod gets a probe on its node.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
command -v redis-server >/dev/null || skip_all "no redis-server"

# serve N: starts Redis in pod N. It is not started through a function, since $! would then be a subshell.
serve()
{
	ip netns exec "chp$1-$$" redis-server --bind "10.77.0.$1" --protected-mode no --save '' --dir "$tmp" </dev/null >/dev/null 2>&1 &
	bg+=($!)
	disown
	wait_until 60 in_pod "$1" redis-cli -h "10.77.0.$1" ping
}

# events_of NODE: prints its events. seen NODE JQ: succeeds if any of them matches.
events_of()
{
	cat "$tmp/many-$1/events.jsonl"
}
seen()
{
	events_of "$1" | jq -Rce "fromjson? | select($2)" | head -1 | grep -q .
}

pod 1 n1 || fail "pod 1"
pod 11 n2 || fail "pod 11"
serve 1
serve 11
members n1 1 11
members n2 1 11
cat >"$tmp/many.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: many}
spec:
  seed: 5
  duration: 230s
  endpoints:
    web: {pods: {namespace: shop, labels: {app: web}}}
    db: {pods: {namespace: shop, labels: {app: db}}}
  faults: [{name: cut, at: 220s, for: 1s, partition: {isolate: web}}]
  observe:
    roles: [{resource: redis, system: redis, endpoints: [web, db], port: 6379, every: 50ms}]
    workloads:
      - {name: set, system: redis, check: set, endpoints: [web, db], clients: 4, max_clients: 4, rate: 40/s, timeout: 300ms}
END
t0=$(($(now_ns) + 3000000000))
start_node_run n1 many $t0
start_node_run n2 many $t0
check "n1 probes its own pod" wait_until 60 seen n1 '.type == "role" and .node == "web/p1" and .claim'
check "n2 probes its own" wait_until 60 seen n2 '.type == "role" and .node == "db/p11" and .claim'
check "n1 writes from its own" wait_until 60 seen n1 '.type == "op" and .node == "web/p1" and .outcome == "ok" and .op == "add"'
check "n2 writes from its own" wait_until 60 seen n2 '.type == "op" and .node == "db/p11" and .outcome == "ok" and .op == "add"'
for n in 0 1 2 3; do wait_until 60 seen n$((n % 2 + 1)) ".type == \"op\" and .client == $n" || break; done

# --- a pod is added ---
pod 12 n2 || fail "pod 12"
serve 12
members n1 1 "11 12"
members n2 1 "11 12"
check "the new pod has a probe" wait_until 60 seen n2 '.type == "role" and .node == "db/p12" and .claim'
check "the other node knows of it" wait_until 60 seen n1 '.type == "place" and .place == "db/p12" and (.here | not)'

kill -TERM "$child_n1" "$child_n2"
wait "$child_n1" "$child_n2"

ops()
{
	events_of "$1" | jq -Rr "fromjson? | select(.type == \"op\" and .attempt == null) | $2" | sort -u
}
diag "operations per second that n1 sent, of 20: $(events_of n1 | jq -Rr 'fromjson? | select(.type == "op" and .attempt == null) | .intended_ns' |
	sort -n | awk 'NR == 1 { a = $1 } { b = $1 } END { print (NR - 1) / ((b - a) / 1e9) }')"
clients="$(ops n1 .client | paste -sd' ') | $(ops n2 .client | paste -sd' ')"
# db comes after web, and client i runs in instance i modulo 2.
is "both nodes number the clients consistently" "0 2 | 1 3" "$clients"
is "n1 records only its own pods" "web/p1" "$(events_of n1 | jq -Rr 'fromjson? | select(.type == "role" or .type == "op") | .node' | sort -u | paste -sd' ')"
is "so does n2" "db/p11 db/p12" "$(events_of n2 | jq -Rr 'fromjson? | select(.type == "role" or .type == "op") | .node' | sort -u | paste -sd' ')"
is "no value is written by both" "" "$(comm -12 <(ops n1 'select(.op == "add") | .value') <(ops n2 'select(.op == "add") | .value'))"
is "no operation number is used by both" "" "$(comm -12 <(ops n1 .intent) <(ops n2 .intent))"
for n in n1 n2; do
	is "$n: every instance is declared before it is referenced" "" "$(events_of $n | jq -Rr 'fromjson? |
		if .type == "run" then .places[].place | "known \(.)" elif .type == "place" then "known \(.place)"
		elif .type == "role" or .type == "op" or .type == "traffic" then "used \(.node)" else empty end' |
		awk '$1 == "known" { known[$2] = 1 } $1 == "used" && $2 != "web" && $2 != "db" && !($2 in known) { print $2 }
			$1 == "used" { used = 1 } END { if (!used) print "no instance is used" }' | sort -u)"
	check "$n: its record can be read alone" eval '"$CHAOS" report "$tmp/many-$n" 2>&1 | grep -q Report:'
done

finish
