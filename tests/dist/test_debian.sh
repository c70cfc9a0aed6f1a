#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
#
# test_debian.sh: the package installs on a minimal Debian 11, 12, 13 and sid that has only Redis added, and runs an example
# there to its verdict. SUITES selects among them.
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"

for suite in ${SUITES:-bullseye bookworm trixie sid}; do
	root=$work/$suite
	bootstrap "$suite" "$root" redis-server,redis-sentinel || { fail "$suite: a root file system can be built"; continue; }
	cp "$dist/chaos_${VERSION}_amd64.deb" "$root/chaos.deb"
	start=${EPOCHREALTIME/./}
	check "$suite: the package installs, and needs no other" "$enter" "$root" dpkg -i /chaos.deb
	diag "installed in $(((${EPOCHREALTIME/./} - start) / 1000)) ms"

	"$enter" "$root" chaos run --example redis-sentinel-split-brain --out /out >"$work/log" 2>&1
	is "$suite: the example fails, as it should" 1 $? || diag "$(tail -n 20 "$work/log")"
	is "$suite: with a split brain and lost writes" 'fail true true' \
		"$(jq -r '"\(.verdict) \(.split_brain.resources[0].must_overlap_s > 0) \(.writes.lost > 0)"' "$root/out/summary.json")"

	# The library for clock faults is loaded into the system's own programs.
	cat >"$root/clock.yaml" <<-'END'
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: clock}
	spec:
	  duration: 8s
	  lab:
	    nodes:
	      n1: {run: ["sh -c 'while sleep 0.2; do date +%s; done'"]}
	  faults: [{at: 1s, for: 6s, to: n1, clock: 24h}]
	END
	"$enter" "$root" chaos run --out /clock /clock.yaml >"$work/log" 2>&1
	latest=$(grep -rhoE '\b[0-9]{10}$' --include='*.log' "$root/clock" | sort -n | tail -n 1)
	check "$suite: a clock fault reaches a lab's programs" test "${latest:-0}" -gt $((EPOCHSECONDS + 80000)) ||
		diag "$(tail -n 20 "$work/log")"

	check "$suite: the package can be removed" "$enter" "$root" dpkg --purge chaos
	is "$suite: and leaves no file" '' "$(find "$root/usr" -name '*chaos*')"
	rm -rf "$root"
done
finish
