#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_submit.sh: files for a cluster are checked before it is contacted.
. "$(dirname "$0")/../../lib/tap.sh"

[ -x "$CHAOS" ] || skip_all "no $CHAOS"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/config" <<END
{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}],
 clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"}}], users: [{name: u, user: {}}]}
END

# refuses NAME ERE: the file on stdin is refused with this message
refuses()
{
	local out

	cat >"$tmp/e.yaml"
	out=$(cd "$tmp" && "$CHAOS" check --kubeconfig config e.yaml 2>&1)
	is "$1: exit status" 2 "$?"
	like "$1: message" "$2" "$out"
}

head="{apiVersion: netchaos.dev/v1alpha1, kind: Experiment, metadata: {name: a}"
refuses "a list as a key" "^chaos: e.yaml:1:[0-9]+: a list as a key; expected a string" <<<"$head, spec: {[a]: b}}"
refuses "a duration" "^chaos: e.yaml:1:[0-9]+: .x. is not a valid duration" <<<"$head, spec: {duration: x}}"
refuses "a name" "metadata.name .A.: expected a-z" <<<"${head/: a\}/: A\}}, spec: {}}"
refuses "no object" "expected an object with metadata" <<<"a"
refuses "two documents" "^chaos: e.yaml:2:5: a second document" <<<"$head, spec: {}}
--- b"
finish
