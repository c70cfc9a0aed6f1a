#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# kube_explore.sh: `chaos explore --kubeconfig` against a fake API server and fake Jobs (tests/tools/fake_api.py,
# fake_jobs.py). tests/kube/test_explore.sh uses a real cluster.
# shellcheck source=../explore/lib.sh
. "$(dirname "$0")/../explore/lib.sh"

CHAOS=$O/tests/netns/chaos-sanitized
export ASAN_OPTIONS=exitcode=86
tmp=$(mktemp -d)
server='' jobs=''
trap 'kill_own TERM $server $jobs; wait; rm -rf "$tmp"' EXIT
command -v python3 >/dev/null || skip_all "no python3"
command -v curl >/dev/null || skip_all "no curl"

python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" --log "$tmp/requests" 2>"$tmp/server.log" &
server=$!
wait_until 60 test -s "$tmp/url" || { fail "the server comes up" "$(cat "$tmp/server.log")"; finish; }
url=$(<"$tmp/url")
cat >"$tmp/config" <<END
current-context: a
contexts: [{name: a, context: {cluster: c, user: u, namespace: shop}}]
clusters: [{name: c, cluster: {server: "$url"}}]
users: [{name: u, user: {}}]
END
store_file none 3 3 >"$tmp/store.yaml"
cat >"$tmp/running.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec: {duration: 3s, endpoints: {a: {netns: a}}}
END

# explore NAME RULE JOBS-OPTION...: runs a search, and sets status and out to its exit status and output.
explore()
{
	local name=$1 rule=$2

	shift 2
	curl -s -X POST -d "[$rule]" "$url/fake/rules" >/dev/null
	python3 "$tap_root/tests/tools/fake_jobs.py" "$url" shop "$@" >"$tmp/$name.jobs" 2>"$tmp/$name.err" &
	jobs=$!
	out=$("$CHAOS" explore --kubeconfig "$tmp/config" --image store:1 --jobs 6 --seed 1 --first --out "$tmp/$name" "$tmp/store.yaml" 2>&1)
	status=$?
	kill_own TERM "$jobs"
	wait "$jobs" 2>/dev/null
	jobs=''
}
left()
{
	curl -s "$url/$1" | jq '.items | length'
}
# attempts NAME N: counts the trials that took N attempts.
attempts()
{
	jq -s --argjson n "$2" '[.[] | select(.attempts == $n)] | length' "$tmp/$1/trials.jsonl"
}

explore found ''
is "a search ends as it does on one host" 1 "$status" || diag "$out"
like "with the smallest fault" 'isolate: \{role: leader' "$(cat "$tmp/found/minimal.yaml")"
is "the control run has a Job to itself" 1 "$(head -n 1 "$tmp/found.jobs")"
is "parallel trials share one Job" 6 "$(sed -n 2p "$tmp/found.jobs")"
is "files come back intact" 100000 "$(wc -c <"$tmp/found/trials/0/nodes/n1/store.log")"
is "no Job is left" 0 "$(left apis/batch/v1/namespaces/shop/jobs)"
is "nor any ConfigMap" 0 "$(left api/v1/namespaces/shop/configmaps)"

explore evicted '' --evict 2
is "evicted pods do not change the result" 1 "$status" || diag "$out"
is "their trials are repeated" 1 "$(attempts evicted 3)"

explore cut '"GET:/log#2=cut:1000"'
is "nor does a truncated log" 1 "$status" || diag "$out"
is "it is read again, not run again" 0 "$(attempts cut 2)"

explore lost '"POST:/jobs#3=status:500"'
is "nor a transient server error" 1 "$status" || diag "$out"

explore forbidden '"GET:/log=status:403"'
is "without permission to read logs the search fails" 2 "$status"
like "and it says so" '^chaos: no pod can run trials: its result cannot be read: HTTP 403' "$out"
explore quota '"POST:/jobs=status:403"'
is "and without permission to create Jobs" 2 "$status"
like "with the reason" '^chaos: cannot create a Job in namespace shop: HTTP 403' "$out"

like "already running services cannot be explored in a cluster" "expected servers that a pod can start" \
	"$("$CHAOS" explore --links --kubeconfig "$tmp/config" --image store:1 --out "$tmp/links" "$tmp/running.yaml" 2>&1)"

explore escape '' --escape
is "a result that would write outside its directory is refused" 2 "$status" || diag "$out"
like "because of that file" 'cannot write .*/\.\./\.\./escaped' "$out"
check "and wrote nothing" test ! -e "$tmp/escape/escaped"
finish
