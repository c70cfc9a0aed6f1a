# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lab.sh: part of tests/bench/run. Starts and removes 100 servers, with `chaos run` and with an equivalent shell script.
# shellcheck disable=SC2154 # run, work and pids are set by that script
lab_nodes=100

lab_plan()
{
	local i

	printf '%s\n' 'apiVersion: netchaos.dev/v1alpha1' 'kind: Experiment' 'spec:' '  duration: 1s' '  lab:' '    nodes:'
	for ((i = 1; i <= lab_nodes; i++)); do
		# shellcheck disable=SC2016 # chaos replaces ${ip}
		printf '      n%d: {run: ["redis-server --bind ${ip} --port 6379 --protected-mode no"], ready: {tcp: 6379}}\n' $i
	done
}

lab_by_hand()
{
	local i ns=$run-l

	ip netns add "$ns" && ip -n "$ns" link add br0 type bridge && ip -n "$ns" link set br0 up &&
		ip -n "$ns" addr add 10.89.255.254/16 dev br0 || return
	for ((i = 1; i <= lab_nodes; i++)); do
		ip netns add "$ns$i" && ip -n "$ns" link add "p$i" type veth peer name eth0 netns "$ns$i" || return
		printf '%s\n' 'link set lo up' 'link set eth0 up' "addr add 10.89.0.$i/16 dev eth0" | ip -n "$ns$i" -batch - || return
		ip -n "$ns" link set "p$i" master br0 up || return
		(cd "$work" && exec ip netns exec "$ns$i" redis-server --bind "10.89.0.$i" --port 6379 --protected-mode no \
			--save '') >/dev/null &
		pids+=($!)
	done
	# shellcheck disable=SC2016
	ip netns exec "$ns" bash -c 'for ((i = 1; i <= $1; i++)); do
		until (exec 3<>"/dev/tcp/10.89.0.$i/6379") 2>/dev/null; do sleep 0.02; done; done' - $lab_nodes
	sleep 1
	kill "${pids[@]}"
	wait "${pids[@]}"
	pids=()
	remove_namespaces l
}

# lab_times ROW ROUND COMMAND...: print the CPU time including all children, and the wall time minus the run's one second.
lab_times()
{
	local TIMEFORMAT='%R %U %S' took

	took=$({ time "${@:3}" >"$work/lab.log" 2>&1; } 2>&1) || die "a lab: $(tail -n 3 "$work/lab.log")"
	awk -v row="$1" -v round="$2" 'BEGIN { OFS = "\t" } { print "lab-cpu", row, round, $2 + $3; print "lab-time", row, round, $1 - 1 }' <<<"$took"
}

lab()
{
	local round

	type -P redis-server >/dev/null || { note "Not measured: a lab (redis-server is missing)."; return; }
	printf '#group\tlab-cpu\tTo start and remove 100 Redis servers: CPU time, with that of the servers\ts\t-\ta shell script\n'
	printf '#group\tlab-time\tThe same: time\ts\t-\ta shell script\n'
	lab_plan >"$work/lab.yaml"
	for ((round = 1; round <= (ROUNDS + 4) / 5; round++)); do
		lab_times 'chaos run' "$round" "$O/chaos" run "$work/lab.yaml" --out "$work/lab-$round"
		lab_times 'a shell script' "$round" lab_by_hand
	done
	target 'Start and remove 100 servers, CPU time' lab-cpu 'chaos run' 'a shell script' '<= 1.2' ratio
	target 'The same, wall-clock time' lab-time 'chaos run' 'a shell script' '<= 1.2' ratio
}
