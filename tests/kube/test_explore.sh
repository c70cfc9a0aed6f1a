#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_explore.sh: `chaos explore --kubeconfig` runs the trials of a search as pods, in an image that contains only the server,
# without a shell or libraries.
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

# explore NAME OPTION...: run the search in $work/NAME.yaml, with its output in $work/NAME.output.
explore()
{
	"$cluster" sh "$KUBE_DIR" "$CHAOS" explore --kubeconfig "$work/kubeconfig" --namespace "$ns" \
		--image docker.io/chaos-test/store:1 --seed 1 --faults partition --out "$work/$1" "${@:2}" "$work/$1.yaml" \
		>>"$work/$1.output" 2>&1 </dev/null
}
nothing_left()
{
	local names

	names=$(kn get jobs,pods,configmaps -o name) && ! printf %s "$names" | grep -qv kube-root-ca
}
pods_made()
{
	kn get events --field-selector reason=SuccessfulCreate -o name | wc -l
}
# more_than N: whether more than N pods have been created.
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
check "the server's image is loaded" "$cluster" load "$KUBE_DIR" "$work/store.tar"

check "a service account with the documented permissions is created" account

# --- a search, from the control run to the minimal file

store_file lost-update 3 3 >"$work/bug.yaml"
explore bug --first --jobs 4 --for 60s
is "a bug is found" 1 $? || diag "$(cat "$work/bug.output")"
like "the minimal experiment partitions the leader" 'partition: .*role: leader' "$(cat "$work/bug/minimal.yaml")"
check "each trial's run directory is downloaded" test -s "$work/bug/trials/0/report.html"
check "it includes the server logs" test -e "$work/bug/trials/0/nodes/n1/store.log"
check "nothing is left in the cluster" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"

# --- a pod that is deleted, and Ctrl-C

store_file none 3 20 >"$work/correct.yaml"
explore correct --jobs 2 &
search=$!
check "a pod runs the control run" wait_until 60 pods_run_now
made=$(pods_made)
kn delete pod --all --wait=false >/dev/null
check "a deleted pod is replaced" wait_until 60 more_than "$made"
interrupt()
{
	kill -INT "$(pgrep -f -- "explore.*--out $work/correct" | tail -n 1)"
}
interrupt
wait "$search"
is "Ctrl-C ends the search" 130 $? || diag "$(cat "$work/correct.output")"
check "Ctrl-C deletes its pods" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"

# --- errors

cp "$work/bug.yaml" "$work/image.yaml"
explore image --image docker.io/chaos-test/none:1
is "a missing image fails the search" 2 $?
like "the error names the image" '^chaos: no pod can run trials: .*chaos-test/none:1' "$(cat "$work/image.output")"
sed 's,/store,/missing,' "$work/bug.yaml" >"$work/server.yaml"
explore server
is "a missing server binary fails the search" 2 $?
like "the error names the binary" '^chaos: .*/missing' "$(cat "$work/server.output")"
k label namespace "$ns" pod-security.kubernetes.io/enforce=baseline >/dev/null
cp "$work/bug.yaml" "$work/policy.yaml"
explore policy
is "a policy that rejects the pods fails the search" 2 $?
like "the error gives the policy's reason" '^chaos: .*PodSecurity' "$(cat "$work/policy.output")"
check "the failed searches leave nothing in the cluster" wait_until 60 nothing_left || diag "$(kn get jobs,pods,configmaps)"
finish
