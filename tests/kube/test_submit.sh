#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# test_submit.sh: `chaos run --kubeconfig` submits a local file to the cluster and downloads the run directory.
# shellcheck source=tests/kube/lib.sh disable=SC2016
. "$(dirname "$0")/lib.sh"

submit()
{
	"$cluster" sh "$KUBE_DIR" "$CHAOS" run --kubeconfig "$KUBE_DIR/kubeconfig" --namespace "$ns" "$@"
}
dir_has()
{
	local f

	for f in experiment.yaml events.jsonl summary.json report.html junit.xml; do
		[ -s "$work/$1/$f" ] || { echo "no $f"; return 1; }
	done
}
summary_field()
{
	jq -r "$2" "$work/$1/summary.json"
}
nothing_left()
{
	local names

	names=$(kn get "$1" -o name) && [ -z "$names" ]
}

start_pods a:n1 b:n2

# --- an Experiment, with a description, a field that the API server does not know
{
	experiment cut 8s | sed 's/{name: cut}/{name: cut, description: "What a cut does."}/'
	cat <<-END
	  endpoints:
	    a: {pods: {name: a}}
	    b: {pods: {name: b}}
	  faults:
	    - {name: cut, at: 2s, for: 4s, partition: {halves: [a, b]}}
	  expect: ["faults[cut].hits.dropped > 0"]
	END
} >"$work/cut.yaml"
nsenter --net="/proc/${pid[a]}/ns/net" ping -n -i 0.1 -w 200 "${ip[b]}" >/dev/null 2>&1 &
ping=$!
cleanup()
{
	kill "$ping" 2>/dev/null
}
submit --out "$work/cut" "$work/cut.yaml" >"$work/cut.out" 2>&1
is "its expectations are met: exit status 0" 0 $?
sed 's/^/# /' "$work/cut.out"
check "the run directory is downloaded" dir_has cut
is "the status is complete" complete "$(summary_field cut .status)"
check "packets were dropped ($(summary_field cut .faults[0].hits.dropped))" test "$(summary_field cut .faults[0].hits.dropped)" -gt 0
is "the summary covers both nodes" "n1 n2" "$(summary_field cut '[.cluster.nodes[].node] | join(" ")')"
is "the downloaded summary has the collector's verdict" pass "$(summary_field cut .verdict)"
check "the object is deleted" nothing_left experiments
check "chaos report renders it again" "$CHAOS" report "$work/cut"

# --- interrupted, as by Ctrl-C
sed 's/cut, desc/long, desc/; s/8s/100s/; s/for: 4s/for: 90s/' "$work/cut.yaml" >"$work/long.yaml"
# Not through submit(), because $! would then be the PID of a subshell.
"$cluster" sh "$KUBE_DIR" "$CHAOS" run --kubeconfig "$KUBE_DIR/kubeconfig" --namespace "$ns" \
	--out "$work/long" "$work/long.yaml" >"$work/long.out" 2>&1 &
run=$!
check "the partition is active" wait_until 30 path_is_blocked a b
kill -TERM "$run" # background jobs of a script ignore SIGINT
wait "$run"
is "interrupted: exit status 130" 130 $?
check "the partition heals" wait_until 10 path_is_open a b
check "the interrupted run's directory is downloaded" dir_has long
is "the status is interrupted" interrupted "$(summary_field long .status)"

# --- NetworkChaos
cat >"$work/loss.yaml" <<END
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: lossy}
spec:
  action: loss
  mode: all
  selector: {labelSelectors: {name: a}}
  loss: {loss: "100"}
  duration: 4s
END
submit --out "$work/loss" "$work/loss.yaml" >"$work/loss.out" 2>&1
is "a NetworkChaos: exit status 0" 0 $?
check "packets were dropped ($(summary_field loss .faults[0].hits.dropped))" test "$(summary_field loss .faults[0].hits.dropped)" -gt 0

# --- an invalid file is rejected before the API server is contacted
sed 's/partition: .*}}/loss: {probability: 130%}}/' "$work/cut.yaml" >"$work/bad.yaml"
submit --out "$work/bad" "$work/bad.yaml" >"$work/bad.out" 2>&1
is "a loss of 130%: exit status 2" 2 $?
like "the error gives the line and column" 'bad\.yaml:[0-9]+:[0-9]+: ' "$(<"$work/bad.out")"
check "no run directory is created" test ! -e "$work/bad"
check "no object is created" nothing_left experiments,networkchaos
finish
