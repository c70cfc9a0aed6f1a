#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 90
# cpus: 1
#
# The vrrp probe reports whether a namespace holds a virtual IP, and runs inside that namespace.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
rec_needs stat

vip=192.0.2.100 vip6=2001:db8::100
processes_inside()
{
	local id n=0 pid

	id=$(stat -Lc %i "/run/netns/$netns")
	for pid in $(pgrep -P "$rec_pid"); do
		[ "$(stat -Lc %i "/proc/$pid/ns/net" 2>/dev/null)" = "$id" ] && n=$((n + 1))
	done
	[ "$n" -eq "$1" ]
}
rec_up -e 10 -p vrrp,n1,,0,$vip -p vrrp,n2,,0,$vip6/64
is "probes start" 0 $?
# Two processes per probe: one polls the address, one captures packets.
check "each has its processes in the namespace" processes_inside 4
check "the address is not assigned" wait_until 60 role_is n1 none
is "and there is no claim" "false null" "$(role n1 claim) $(role n1 epoch)"
inside ip addr add $vip/32 dev lo
now_ns
after=$now
check "it is added: a claim" wait_until 60 role_is n1 leader
check "by the first sample after that" seen_at_once n1 none "$after"
is "claimed" "true null" "$(role n1 claim) $(role n1 epoch)"
is "an address of another family does not count" none "$(role n2)"
inside ip addr del $vip/32 dev lo
check "it is removed: none" wait_until 60 role_is n1 none
inside ip addr add $vip6/128 dev lo nodad
check "IPv6 too" wait_until 60 role_is n2 leader
inside ip addr add 192.0.2.1 peer $vip dev lo
n=$(samples n1)
more_samples()
{
	[ "$(samples n1)" -ge $((n + 5)) ]
}
check "sampling goes on" wait_until 60 more_samples
is "a point-to-point peer address does not count" none "$(role n1)"
ip netns del "$netns"
n=$(samples n1)
check "the namespace loses its name: the probe stays inside" wait_until 60 more_samples
is "and reports the same role" leader "$(role n2)"
rec_down
is "clean shutdown" 0 $?
is "no errors" 0 "$(rec '[.[] | select(.role == "error")] | length')"
# The number of gaps depends on the host's load.
diag "$(rec '[.[] | select(.type == "probe_gap")] | length') probe gaps"

# isolate NODES: prints the progress line that warns about multicast, if any.
isolate()
{
	local dir

	dir=$(mktemp -d) || return
	cat >"$dir/e.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 1s
		  lab: {nodes: {a: {}, b: {}, c: {}}}
		  faults: [{name: cut, at: 0s, partition: {isolate: [$1]}}]
		  observe: {roles: [{resource: vip, system: vrrp, vip: $vip, endpoints: [a, b]}]}
	END
	"$CHAOS" run "$dir/e.yaml" --out "$dir/run" 2>&1 | grep -E '^ *[+-][0-9.]+s .*multicast'
	rm -rf "$dir"
}

like "isolating two nodes together gets a warning, at the start" '^ *\+0\.0s ' "$(isolate 'a, b')"
is "isolating one does not" "" "$(isolate a)"
finish
