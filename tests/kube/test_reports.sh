#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# test_reports.sh: a CI job learns whether a run has passed, and the report outlives the object.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

cleanup()
{
	[ -z "${forward:-}" ] || kill "$forward" 2>/dev/null
	[ -z "${ping:-}" ] || kill "$ping" 2>/dev/null
	k delete -k "$tap_root/chaos/k8s/reports" --wait=false >/dev/null 2>&1
	k delete pv "$ns" --wait=false >/dev/null 2>&1
}
# Create a volume for the claim, as a provisioner would. It exists only on n1.
k apply -f - >/dev/null <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: $ns}
spec:
  capacity: {storage: 5Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: $KUBE_DIR/n1/reports-$$, type: Directory}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1]}]}]}}
END
install -d -o 65534 -g 65534 "$KUBE_DIR/n1/reports-$$"
check "kubectl apply -k chaos/k8s/reports" k apply -k "$tap_root/chaos/k8s/reports"

# The number of requests that the agents have sent to the API server.
requests()
{
	local n

	for n in n1 n2; do
		"$cluster" on "$KUBE_DIR" "$n" curl -s http://127.0.0.1:9797/metrics
	done | awk '/^chaos_api_requests_total/ { n += $2 } END { print n + 0 }'
}
start_pods a:n1 b:n2
# A run does not pass if its fault hits no packet.
nsenter --net="/proc/${pid[a]}/ns/net" ping -n -i 0.1 -w 400 "${ip[b]}" >/dev/null 2>&1 &
ping=$!
before=$(requests)
{
	between good 4s "at: 1s, for: 2s, partition: {halves: [a, b]}"
	echo '  expect: ["duration_s > 1"]'
	echo ---
	# A second partition at the same time could drop all packets before the first one sees them.
	between bad 4s "at: 1s, for: 2s, from: a, to: b, delay: 1ms"
	echo '  expect: ["duration_s > 1000"]'
} | kn apply -f - >/dev/null
# The commands that the guide recommends for CI.
judged()
{
	kn wait "experiment/$1" --for=condition=Complete --timeout=5m >/dev/null &&
		kn wait "experiment/$1" --for=condition=Passed --timeout=1s >/dev/null 2>&1
}
check "a run that does not pass fails the CI job" eval '! judged bad'
is "its Complete condition is true" True "$(status experiment/bad '.conditions[] | select(.type == "Complete").status')"
like "the condition's message names the failed expectation" 'duration_s' "$(status experiment/bad '.conditions[] | select(.type == "Complete").message')"
check "a run that passes ends the job successfully" judged good
n_requests=$(($(requests) - before))
check "two runs on two nodes need $n_requests requests, at most 120" test "$n_requests" -gt 0 -a "$n_requests" -le 120

check "the report server is running" k -n netchaos rollout status deployment/chaos-reports --timeout=60s
k -n netchaos port-forward deployment/chaos-reports 9797 >"$work/forward" 2>&1 &
forward=$!
page()
{
	"$cluster" sh "$KUBE_DIR" curl -s --compressed "http://127.0.0.1:9797/$1"
}
listed()
{
	page '' | grep -q "$ns.*bad-chaos.*$(status experiment/bad '.verdict // "no verdict"')"
}
check "it lists the run with its verdict" wait_until 60 listed
kn delete experiment bad --wait=true >/dev/null
check "its Result is deleted with the object" wait_until 60 eval '! kn get result bad-chaos >/dev/null 2>&1'
like "the report is still served" '<html' "$(page "$(page '' | grep -oE "${ns}_bad-chaos_[^/]*/report.html")" | head -c 2000)"
is "nothing else is served" 404 "$("$cluster" sh "$KUBE_DIR" curl -s --path-as-is -o /dev/null -w '%{http_code}' \
	http://127.0.0.1:9797/../../etc/passwd)"
finish
