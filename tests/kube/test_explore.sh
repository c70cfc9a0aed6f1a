#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_explore.sh: `chaos explore --kubeconfig`: a search whose trials are pods, in an image that has the servers and nothing else:
# no shell, no libraries.
# shellcheck source=tests/explore/lib.sh
. "$(dirname "$0")/../explore/lib.sh"
# shellcheck source=tests/kube/lib.sh
. "$(dirname "$0")/lib.sh"

# A service account with exactly the permissions that chaos/docs/explore.md lists.
account()
{
	awk '/^apiVersion: rbac/ { on = 1 } /^```/ { on = 0 } on' "$tap_root/chaos/docs/explore.md" | kn apply -f - && kn create serviceaccount searcher &&
		kn create rolebinding searcher --role chaos-explore --serviceaccount "$ns:searcher" &&
		sed "s/token: [0-9a-f]*/token: $(kn create token searcher)/" "$KUBE_DIR/kubeconfig" >"$work/kubeconfig"
}

# explore NAME OPTION...: the search in $work/NAME.yaml; what it says is in $work/NAME.said
explore()
{
	"$cluster" sh "$KUBE_DIR" "$CHAOS" explore --kubeconfig "$work/kubeconfig" --namespace "$ns" \
		--image docker.io/chaos-test/store:1 --seed 1 --faults partition --out "$work/$1" "${@:2}" "$work/$1.yaml" \
		>>"$work/$1.said" 2>&1 </dev/null
}
nothing_left()
{
	! kn get jobs,pods,configmaps -o name | grep -qv kube-root-ca
}
pods_made()
{
	kn get events --field-selector reason=SuccessfulCreate -o name | wc -l
}
# more_than N: pods were made
more_than()
{
	[ "$(pods_made)" -gt "$1" ]
}
pods_run_now()
{
	kn get pods --field-selector status.phase=Running -o name | grep -q .
}

mkdir "$work/image"
cp "$STORE" "$work/image/store"
STORE=/store
"$kube_here/image" "$work/store.tar" docker.io/chaos-test/store:1 "$work/image" /store
check "its image is loaded" "$cluster" load "$KUBE_DIR" "$work/store.tar"

check "an account that may do what the guide says" account

# --- a search, from the control run to the minimal file

store_file lost-update 3 3 >"$work/bug.yaml"
explore bug --jobs 4 --for 60s
is "a bug is found" 1 $? || diag "$(cat "$work/bug.said")"
like "by a cut of the leader" 'partition: .*role: leader' "$(cat "$work/bug/minimal.yaml")"
check "each trial has its run directory here" test -s "$work/bug/trials/0/report.html"
check "with the logs of its servers" test -e "$work/bug/trials/0/nodes/n1/store.log"
check "nothing is left in the cluster" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"

# --- a pod that is deleted, and Ctrl-C

store_file none 3 20 >"$work/sound.yaml"
explore sound --jobs 2 &
search=$!
check "a pod runs the control run" wait_until 60 pods_run_now
made=$(pods_made)
kn delete pod --all --wait=false >/dev/null
check "it is deleted: another one runs it" wait_until 60 more_than "$made"
interrupt()
{
	kill -INT "$(pgrep -f -- "explore.*--out $work/sound" | tail -n 1)"
}
interrupt
wait "$search"
is "Ctrl-C ends the search" 130 $? || diag "$(cat "$work/sound.said")"
check "and its pods" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"

# --- what can be wrong

cp "$work/bug.yaml" "$work/image.yaml"
explore image --image docker.io/chaos-test/none:1
is "without the image there is no search" 2 $?
like "and it says so" '^chaos: no pod can run trials: .*chaos-test/none:1' "$(cat "$work/image.said")"
sed 's,/store,/missing,' "$work/bug.yaml" >"$work/server.yaml"
explore server
is "nor without the server" 2 $?
like "whose name is reported" '^chaos: .*/missing' "$(cat "$work/server.said")"
k label namespace "$ns" pod-security.kubernetes.io/enforce=baseline >/dev/null
cp "$work/bug.yaml" "$work/policy.yaml"
explore policy
is "nor where a policy refuses the pods" 2 $?
like "with its reason" '^chaos: .*PodSecurity' "$(cat "$work/policy.said")"
check "nothing is left of these" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"
finish
