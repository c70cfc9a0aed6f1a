#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A set that shows its writes only long after the clients have stopped.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# run NAME ADD SAMPLE: ADD may store a value in NAME.pending. The list has the first at once, and the others after 15 s.
run()
{
	local flush="find $tmp -name $1.first -not -newermt \"15 seconds ago\" -exec sed 1d $tmp/$1.pending \\;"

	touch "$tmp/$1.pending"
	cat >"$tmp/$1.yaml" <<-YAML
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 3s
		  systems:
		    - name: file
		      workload:
		        set:
		          add: {sh: true, command: 'test -e $tmp/$1.first || touch $tmp/$1.first; $2'}
		          read: {command: 'echo 0', ok: '^[1-9]', none: '^0$'}
		          list: {sh: true, command: 'head -1 $tmp/$1.pending; $flush', value: '([0-9]+)'}
		  observe:
		    workloads: [{name: w, system: file, check: set, rate: 5/s, reads: 0, timeout: 30s, sample_replicas: $3}]
	YAML
	"$CHAOS" run "$tmp/$1.yaml" --out "$tmp/$1" >"$tmp/$1.out" 2>&1 </dev/null
}
lost() { jq -r .writes.lost "$tmp/$1/summary.json"; }

run sampled "echo \${value} >>$tmp/sampled.pending" true &
run unsampled "echo \${value} >>$tmp/unsampled.pending" false &
run dropped "test -s $tmp/dropped.pending || echo \${value} >$tmp/dropped.pending" true &
wait
is "writes are awaited if no sample has found any" 0 "$(lost sampled)" || diag "$(cat "$tmp/sampled.out")"
is "and if there are no samples" 0 "$(lost unsampled)" || diag "$(cat "$tmp/unsampled.out")"
check "writes that never appear are lost" test "$(lost dropped)" -gt 0 || diag "$(cat "$tmp/dropped.out")"
finish
