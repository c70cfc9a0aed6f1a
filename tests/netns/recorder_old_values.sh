#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A set outside a lab, which has values of earlier runs.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# run NAME ADD LIST: the set is the file NAME.set, which has the values 0 to 9. ADD and LIST precede its operations.
run()
{
	seq 0 9 >"$tmp/$1.set"
	cat >"$tmp/$1.yaml" <<-YAML
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 3s
		  settle: 1s
		  systems:
		    - name: file
		      workload:
		        set:
		          add: {sh: true, command: '$2; echo \${value} >>$tmp/$1.set'}
		          read: {sh: true, command: 'grep -cx \${value} $tmp/$1.set; true', ok: '^[1-9]', none: '^0$'}
		          list: {sh: true, command: '$3; cat $tmp/$1.set', value: '([0-9]+)'}
		  observe:
		    workloads: [{name: w, system: file, check: set, rate: 5/s, reads: 0, timeout: 30s}]
	YAML
	"$CHAOS" run "$tmp/$1.yaml" --out "$tmp/$1" >"$tmp/$1.out" 2>&1 </dev/null
}
result() { jq -r '"\(.writes.lost) \(.writes.duplicated)"' "$tmp/$1/summary.json"; }

run slow true "test -e $tmp/slow.used || sleep 6; touch $tmp/slow.used" &
run late "mkdir $tmp/late.once && seq 10 19 >>$tmp/late.set" true &
run down "touch $tmp/down.used" "test -e $tmp/down.used || sleep 60" &
wait
is "a slow list is awaited before the run" "0 0" "$(result slow)" || diag "$(cat "$tmp/slow.out")"
is "values of an earlier run that arrive late are no duplicates" "0 0" "$(result late)" || diag "$(cat "$tmp/late.out")"
is "without a list before the run, nothing is known" "null null" "$(result down)" || diag "$(cat "$tmp/down.out")"
finish
