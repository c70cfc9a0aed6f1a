#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# test_differential.sh [--all]: the API server rejects what the parser refuses, and nothing else; see differential.py. Without
# KUBE_DIR, it starts its own API server, which needs no nodes.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
need_root

here=$(cd "$(dirname "$0")" && pwd)
k()
{
	"$here/cluster" sh "$KUBE_DIR" kubectl "$@"
}

if [ -z "${KUBE_DIR:-}" ]; then
	tmp=$(mktemp -d) || exit 1
	KUBE_DIR=$tmp/api
	trap '[ ! -e "$KUBE_DIR/id" ] || "$here/cluster" stop "$KUBE_DIR"; rm -rf "$tmp"' EXIT
	trap 'exit 130' INT TERM
	"$here/cluster" serve "$KUBE_DIR" 2>"$tmp/error" || skip_all "$(tail -n 1 "$tmp/error")"
fi
k get validatingadmissionpolicies >/dev/null 2>&1 || skip_all "no admission policies before Kubernetes 1.30"
# This also shows that each CRD and policy is within the size limit of `kubectl apply` and the cost limits of the server.
if [ -n "${tmp:-}" ] && ! { k apply -k "$tap_root/chaos/k8s" && k apply -k "$tap_root/chaos/k8s/chaosmesh" &&
	k wait --for=condition=Established --timeout=120s crd --all; } >"$tmp/out" 2>&1; then
	fail "the CRDs and policies are installed" "$(<"$tmp/out")"
	finish
fi
"$here/cluster" sh "$KUBE_DIR" "$here/differential.py" "$O/tools/load_objects" "$@"
