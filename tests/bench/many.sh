# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# many.sh: part of tests/bench/run. Partitions many namespaces with `chaos run`, and measures the time to arm, the time until
# the first and the last namespace heal after SIGKILL, and the run's private memory.
# shellcheck disable=SC2154 # run, work and tools are set by that script

# many_up FROM TO: create targets at 10.88.0.0 + number, each with a veth pair to $run-hub. Neighbour entries are static,
# because the kernel's table holds only 1,024 dynamic ones.
many_up()
{
	local i ns address

	seq "$1" "$2" | sed "s/.*/netns add $run-m&/" | ip -batch - || die "namespaces"
	for ((i = $1; i <= $2; i++)); do
		ns=$run-m$i address=10.88.$((i >> 8)).$((i & 255))
		echo "link add m$i address 02:00:00:00:00:02 type veth peer name eth0 address 02:00:00:00:00:01 netns $ns"
		echo "link set m$i up"
		echo "route add $address/32 dev m$i"
		echo "neigh add $address lladdr 02:00:00:00:00:01 nud permanent dev m$i"
		printf '%s\n' "link set eth0 up" "addr add $address/32 dev eth0" "route add default dev eth0" \
			"neigh add 10.88.255.254 lladdr 02:00:00:00:00:02 nud permanent dev eth0" >"$work/m$i"
	done | ip -n "$run-hub" -batch - || die "cables"
	for ((i = $1; i <= $2; i++)); do
		ip -n "$run-m$i" -batch "$work/m$i" || die "addresses"
	done
}

many_down()
{
	seq "$1" | sed "s/.*/netns del $run-m&/" | ip -force -batch - 2>/dev/null
}

# many_plan N: print an experiment with N targets.
many_plan()
{
	printf '%s\n' 'apiVersion: netchaos.dev/v1alpha1' 'kind: Experiment' 'metadata: {name: many}' 'spec:' \
		'  duration: 10m' '  endpoints:' '    targets:'
	seq "$1" | sed "s/.*/      - netns: $run-m&/"
	echo '  faults: [{name: cut, at: 0s, partition: {isolate: targets}}]'
}

# many_round N ROUND
many_round()
{
	local began=$EPOCHREALTIME line pid memory healed

	exec {many}< <(exec "$O/chaos" run "$work/many.yaml" --out "$work/many-run" 2>&1)
	pid=$!
	until [[ ${line-} == *armed* ]]; do
		read -r -t 120 line <&"$many" || die "chaos run: no fault in force: $line"
	done
	printf 'many-armed\t%s namespaces\t%s\t%s\n' "$1" "$2" $(((${EPOCHREALTIME/./} - ${began/./}) / 1000))
	# Let it poll its counters and record them a few times.
	sleep 2
	# Clean pages belong to libraries. They are shared with other programs, and the kernel can drop them.
	memory=$(awk '/^Private_Dirty/ { sum += $2 } END { printf "%.2f", sum / 1024 }' /proc/"$pid"/smaps_rollup)
	printf 'many-memory\t%s namespaces\t%s\t%s\n' "$1" "$2" "$memory"
	healed=$(ip netns exec "$run-hub" "$tools/heal" "$pid" 10.88.0.1 "$1") || die "heal: $healed"
	printf 'many-healed\t%s: first\t%s\t%s\nmany-healed\t%s: last\t%s\t%s\n' \
		"$1" "$2" "${healed% *}" "$1" "$2" "${healed#* }"
	exec {many}<&-
	wait "$pid" 2>/dev/null
	rm -rf "$work/many-run"
	"$O/chaos" clear >/dev/null 2>&1
}

# nft_each N ROUND: the same with nft, run in each namespace in turn.
nft_each()
{
	local began=$EPOCHREALTIME i

	for ((i = 1; i <= $1; i++)); do
		nft_in "$run-m$i" <<<"table netdev t { chain c { $ingress; drop; }; }"
	done
	printf 'many-armed\tnft in each of %s\t%s\t%s\n' "$1" "$2" $(((${EPOCHREALTIME/./} - ${began/./}) / 1000))
	for ((i = 1; i <= $1; i++)); do
		nft_in "$run-m$i" <<<'delete table netdev t'
	done
}

many()
{
	local n created=0 round

	printf '#group\tmany-armed\tA partition of N namespaces: from the command to "armed"\tms\t-\t-\n'
	printf '#group\tmany-healed\tUntil they respond again after SIGKILL\tms\t-\t-\n'
	printf '#group\tmany-memory\tMemory that only this run has (libraries and shared maps not counted)\tMiB\t-\t-\n'
	namespace "$run-hub"
	ip -n "$run-hub" addr add 10.88.255.254/32 dev lo
	for n in ${MANY:-100 250 1000}; do
		many_up $((created + 1)) "$n"
		created=$n
		many_plan "$n" >"$work/many.yaml"
		for ((round = 1; round <= (ROUNDS + 4) / 5; round++)); do
			many_round "$n" "$round"
			[ -z "$has_nft" ] || [ "$n" -gt 250 ] || nft_each "$n" "$round"
		done
	done
	many_down "$created"
	target 'Isolate 250 namespaces' many-armed '250 namespaces' 'nft in each of 250=nft in each' '<= 500' value
	target 'Isolate 1,000 namespaces' many-armed '1000 namespaces' - '<= 2000' value
	target 'Heal all 1,000 after SIGKILL' many-healed '1000: last' - '<= 20' value
	target 'Memory of this run' many-memory '1000 namespaces' - '<= 4' value
}
