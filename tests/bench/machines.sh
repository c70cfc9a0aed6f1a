#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# tests/bench/machines.sh [MACHINES [ROUNDS]]: isolates that many machines by SSH, which share the CPUs of this host. Prints
# samples for table.awk: the time until all are ready, and how far apart their kernels begin the fault. Needs root.
#
# The machines have one CLOCK_MONOTONIC, which the coordinator does not know. So the starts in their records show the true
# error of the measured offsets.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
n=${1:-30} rounds=${2:-3} d=$machines_dir

machines_init >&2 || exit
for ((i = 1; i <= n; i++)); do
	machine_start "m$i" >&2 || exit
done
{
	printf 'duration: 2s\nendpoints:\n'
	seq -f 'm%g' "$n" | sed 's/.*/  &: {ssh: &}/'
	echo "faults: [{name: cut, at: 1s, for: 1s, partition: {groups: [$(seq -s, -f '[m%g]' "$n")]}}]"
} | experiment many

printf '#group\tssh-ready\tUntil %s machines are ready by SSH\ts\t-\t-\n' "$n"
printf '#group\tssh-spread\tFrom the first of them to the last that begins a fault\tms\t-\t-\n'
for ((round = 1; round <= rounds; round++)); do
	began=$EPOCHREALTIME
	"${controller[@]}" "$CHAOS" run "$d/many.yaml" --out "$d/$round" >"$d/out" 2>&1
	[ $? -le 1 ] || { cat "$d/out" >&2; exit 1; }
	jq -nr --argjson began "$began" --arg round "$round" '[inputs] |
		map(select(.type == "run")) as $runs | map(select(.event == "armed").t_ns) as $armed |
		([$runs, $armed] | transpose | map(.[0].start_monotonic_ns + .[1])) as $begin |
		["ssh-ready", "chaos run", $round, $runs[0].start_realtime_ns / 1e9 - $began],
		["ssh-spread", "chaos run", $round, (($begin | max) - ($begin | min)) / 1e6] | @tsv' "$d/$round"/machines/*.jsonl
done
printf '#target\t%s\t%s\tchaos run\t-\t%s\tvalue\n' "$n machines by SSH are ready" ssh-ready '<= 10' \
	'They begin a fault within' ssh-spread '<= 20'
