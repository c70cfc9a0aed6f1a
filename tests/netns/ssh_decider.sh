#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# One machine decides who holds a role and when a trigger has occurred, so all apply the same faults, although one of them
# is a round trip of 200 ms away. If the decider is lost, the others heal.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
need_root
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 || exit
machine_far m2 0.1

# lead mN EPOCH: makes this machine the leader, and the other one its follower.
lead()
{
	local m

	for m in m1 m2; do
		echo "$([ $m = "$1" ] && echo leader || echo follower) $2" >"$d/$m/role.new"
		mv "$d/$m/role.new" "$d/$m/role"
	done
}

# Prints run time 0 in ms since the epoch, once it is known.
start_time()
{
	jq -e '.start_ns | numbers | . / 1e6 | floor' "$d"/m1/chaos-record-*/members.json
}

# start NAME: starts an experiment with the duration and the faults on the standard input, and sets $pid.
start()
{
	lead m1 1
	cat - <(
		cat <<-'END'
			endpoints: {a: ssh:m1, b: ssh:far}
			systems:
			  - {name: db, command: cat /var/tmp/role, leader: ^leader, follower: ^follower, epoch: '([0-9]+)'}
			  - {name: own, workload: {request: {command: 'true'}}}
			observe:
			  roles: [{resource: db, system: db, endpoints: [a, b], every: 40ms}]
			  workloads: [{name: load, system: own, check: none, endpoints: [a], clients: 1, rate: 5/s, timeout: 10s}]
			settle: 0s
		END
	) | experiment "$1"
	"${controller[@]}" timeout 200 "$CHAOS" run "$d/$1.yaml" --out "$d/$1" >"$d/out" 2>&1 &
	pid=$!
	wait_until 60 start_time >/dev/null && return
	fail "the run starts" "$(cat "$d/out")"
	kill_own TERM $pid
	finish
}

# ---- the role moves at the start of a fault; one fault follows another ----

start moves <<-'END'
	duration: 8s
	faults:
	  - {name: cut, at: 2s, for: 1s, every: 1500ms, times: 4, partition: {isolate: {role: leader}}}
	  - {name: first, after: {writes: 1}, for: 1s, from: a, to: b, loss: 100%}
	  - {name: second, after: {fault: first, ends: 0s}, for: 1s, from: b, to: a, loss: 100%}
END
start_ms=$(start_time)
# The role moves 70 ms before each of the first three windows, too late for the news to cross, and at about the times at
# which they are decided. For the last window it is stable.
for epoch in {2..9}; do
	left_ms=$((start_ms + 430 + 500 * epoch - $(date +%s%3N)))
	[ "$left_ms" -le 0 ] || sleep "${left_ms}e-3"
	lead "m$((1 + epoch % 2))" "$epoch"
done
wait $pid

# events FILTER: applies it to [[the fault events of m1], [those of m2]].
events()
{
	local record

	for record in "$d"/moves/machines/[01].jsonl; do
		jq -sc 'map(select(.type == "fault"))' "$record"
	done | jq -sc "$1"
}
chosen='map(select(.event == "armed" and (.fault | startswith("cut"))) | [.occurrence, .fault]) | sort'
is "both machines isolate the same servers" "$(events ".[0] | $chosen")" "$(events ".[1] | $chosen")" || diag "$(cat "$d/out")"
is "never two at once" true "$(events "map($chosen | map(.[0]) | . == unique) | all")"
is "and a stable leader is one of them" '[3,"cut-b"]' "$(events ".[0] | $chosen | last")"
times_of()
{
	events "map(.[] | select(.fault == \"$1\" and .event == \"$2\").t_ns)"
}
is "a triggered fault ends at the same time on both" '[2,1]' "$(times_of first cleared | jq -c '[length, (unique | length)]')"
is "the next one begins on neither before that" true \
	"$(jq -n "$(times_of second armed) | length == 2 and min >= ($(times_of first cleared) | max)")"

# ---- an action ends when it has exited on all machines, also if the decider runs none of it ----

start acts <<-'END'
	duration: 12s
	faults:
	  - {name: slow, at: 0s, to: b, command: {sh: true, run: "sleep 2; echo slow >>/var/tmp/acts"}}
	  - {name: both, after: {fault: slow}, to: [a, b], command: {sh: true, run: "echo both >>/var/tmp/acts; [ ${node} = a ] || sleep 1"}}
	  - {name: leader, after: {fault: both}, to: {role: leader}, command: {sh: true, run: "echo leader >>/var/tmp/acts"}}
	  - {name: last, after: {fault: leader}, to: b, command: {sh: true, run: "echo last >>/var/tmp/acts"}}
END
wait $pid
is "each action runs once, on the machines of its endpoints" "both leader; slow both last" \
	"$(xargs <"$d/m1/acts"); $(xargs <"$d/m2/acts")" || diag "$(cat "$d/out")"
check "none starts before the one that it waits for has exited everywhere" jq -se '
	map(select(.type == "action")) | group_by(.fault) | map([(map(.from_ns) | min), (map(.to_ns) | max)]) | sort | flatten |
	length == 8 and . == sort' "$d/acts/events.jsonl"
is "the merged record has the whole time of an action, and none has failed" "[true,0]" "$(jq -sc '
	[(map(select(.type == "fault" and .fault == "slow" and .event != "first_hit").t_ns) | length == 2 and .[1] - .[0] >= 2e9),
	(map(select(.type == "impairment" and .kind == "fault_failed")) | length)]' "$d/acts/events.jsonl")"

# ---- the reports and the record of a machine are held up ----

# The decider m1 sees its own server step down, but does not learn in time that the other one has taken over. Fails if the host was so
# slow that the role has moved too late for the decision to be wrong.
move_role_unnoticed()
{
	rm -rf "$d/stale"
	set_delay 0.02
	start stale <<-'END'
		duration: 4s
		faults: [{name: cut, at: 2500ms, for: 1s, partition: {isolate: {role: leader}}}]
		guard: [{when: requests.failed > 1000}]
	END
	# The decider waits for a server that has not responded yet, and on a busy host the first probes time out. Reports and
	# the record share the connection, so the report of the first response is here once a response of 0.3 s later is.
	wait_until 60 jq -se 'map(select(.type == "role" and .role == "follower").t_ns | [., 0] | max) | length > 0 and max - min > 3e8' \
		"$d/stale/machines/1.jsonl" >/dev/null
	set_delay 3
	lead m2 2
	wait_until 60 grep -q '"type":"end"' "$d"/m1/chaos-record-*/run/events.jsonl
	set_delay 0.02
	wait $pid
	jq -se 'any(.type == "role" and .node == "b" and .claim and .t_ns < 1.5e9)' "$d/stale/events.jsonl" >/dev/null
}

if move_role_unnoticed || { flaky "the role has moved too late" && move_role_unnoticed; }; then
	like "a decision on a stale report is an impairment" 'cut-b: .* decided to be off, although b had been a leader of db' \
		"$(jq -r 'select(.type == "impairment").text' "$d/stale/events.jsonl")" || diag "$(cat "$d/out")"
	like "guards do not wait for a record that lags" 'guards can no longer be evaluated: the record of far arrives' \
		"$(jq -r '.verdict_reasons[]' "$d/stale/summary.json")"
else
	skip "stale reports and a record that lags" "the role has moved too late"
fi

# ---- the start reaches a machine late ----

set_delay 0.02
cat >"$d/late_ssh" <<-END
	#!/bin/bash
	[[ " \$* " = *" far "* ]] || exec $CHAOS_SSH_COMMAND "\$@"
	python3 -c '
	import os, select, time
	while select.select([0], [], []) and (data := os.read(0, 65536)):
	    time.sleep(3.5 * (data.startswith(b"{") and b"start_monotonic_ns" in data))
	    while data:
	        data = data[os.write(1, data):]
	' | $CHAOS_SSH_COMMAND "\$@"
END
# m1 decides when the trigger has occurred, because it is nearer.
for when in 'at: 0s' 'after: {writes: 1}'; do
	experiment late <<-END
		duration: 5s
		endpoints: {a: ssh:m1, b: ssh:far}
		systems: [{name: own, workload: {request: {command: 'true'}}}]
		observe: {workloads: [{name: load, system: own, check: none, endpoints: [a], clients: 1, rate: 20/s}]}
		faults: [{name: cut, $when, for: 1s, partition: {isolate: b}}]
	END
	rm -rf "$d/late"
	"${controller[@]}" env CHAOS_SSH_COMMAND="bash $d/late_ssh" timeout 200 "$CHAOS" run "$d/late.yaml" --out "$d/late" >"$d/out" 2>&1
	like "a late start is an impairment: $when" 'the start time arrived late' "$(cat "$d/out")"
done
# The fault acts where its packets arrive or leave, and either is the late machine for one of the directions.
out=$("${controller[@]}" env CHAOS_SSH_COMMAND="bash $d/late_ssh" timeout 200 "$CHAOS" inject delay 300ms --from ssh:far --to ssh:m1 \
	--direction both -- ssh -F "$d/ssh_config" m1 ping -qc1 -W30 10.77.0.2 2>&1)
like "inject starts its command when all machines have the fault" 'mdev = ([6-9][0-9]{2}|[0-9]{4,})\.' "$out"

# ---- a fault that is shorter than a tick ----

# Prints the output and the exit status. The report of the far machine arrives well after that of m1.
short()
{
	"${controller[@]}" timeout 200 "$CHAOS" inject delay 1ms --from ssh:m1 --to ssh:far --for 90ms --allow-idle -- echo started 2>&1
	echo "status $?"
}
starts_command()
{
	short | grep -x started
}
# On a busy host, the reports may take longer than the fault.
set_delay 0.02
check "a short fault starts its command" wait_until 60 starts_command
set_delay 0.1
like "one that is over before its start is known says so" 'the command was not run.*status 3' "$(short | tr '\n' ' ')"
set_delay 0.02

# ---- a machine whose clock is shifted ----

mkdir "$d/shifted"
printf '#!/bin/sh\nexec unshare --time --monotonic 3 --fork %s "$@"\n' "$CHAOS" >"$d/shifted/chaos"
chmod +x "$d/shifted/chaos"
on m1 ln -sf "$d/shifted/chaos" /run/bin/chaos
experiment shifted <<<'{duration: 1s, endpoints: {a: ssh:m1}, faults: [{name: slow, at: 0s, from: a, delay: 1ms}]}'
like "check refuses it, as a run does" 'm1: .*time namespace' "$("${controller[@]}" "$CHAOS" check "$d/shifted.yaml" 2>&1)"
on m1 ln -sf "$CHAOS" /run/bin/chaos

# ---- the decider is lost ----

start lost <<-'END'
	duration: 900s
	faults: [{name: cut, at: 0s, partition: {isolate: {role: leader, follow: true}}}]
END
far_has()
{
	jq -se --arg f "$1" --arg e "$2" 'any(.fault == $f and .event == $e)' "$d"/m2/chaos-record-*/run/events.jsonl
}
check "the far machine applies a decision" wait_until 60 far_has cut-a armed
lead m2 2
check "and follows the role" wait_until 60 eval 'far_has cut-a cleared && far_has cut-b armed'
check "which cuts it off from the controller" eval '! on m2 ping -qc1 -W1 10.77.0.254'
machine_kill m1
wait $pid
is "without the decider the run has no verdict" "3 unknown" "$? $(jq -r .verdict "$d/lost/summary.json")" || diag "$(cat "$d/out")"
like "the reason has the machine, the time and the cause" 'm1 is missing from [0-9.]+ s on: it has not responded for 5 s' \
	"$(jq -r '.verdict_reasons[]' "$d/lost/summary.json")"
check "the other machine has healed" on m2 ping -qc1 -W30 10.77.0.254

# ---- the decider is lost before a fault that it may have begun ----

machine_start m1 || exit
# Address resolution that began while the machine was down would fail the first connection.
wait_until 60 "${controller[@]}" ping -qc1 -W1 10.77.0.1 >/dev/null
rm -rf "$d"/m1/chaos-record-*
lead m1 1
experiment unknown <<-'END'
	duration: 900s
	endpoints: {a: ssh:m1, b: ssh:far}
	faults: [{name: cut, at: 800s, partition: {isolate: {role: leader}}}]
	systems:
	  - {name: db, command: cat /var/tmp/role, leader: ^leader, follower: ^follower}
	  - {name: own, workload: {request: {command: ping -qc1 -W0.2 10.77.0.1}}}
	observe:
	  roles: [{resource: db, system: db, endpoints: [a, b]}]
	  workloads: [{name: load, system: own, check: none, endpoints: [b], rate: 10/s, timeout: 10s}]
END
"${controller[@]}" timeout 200 "$CHAOS" run "$d/unknown.yaml" --out "$d/unknown" >"$d/out" 2>&1 &
pid=$!
wait_until 60 jq -se 'any(.type == "role" and .t_ns > 2e9)' "$d/unknown/machines/0.jsonl" >/dev/null
machine_kill m1
wait $pid
findings=$(jq -r '.findings[]' "$d/unknown/summary.json")
like "the requests that failed after the loss are reported" 'requests failed' "$findings" || diag "$(cat "$d/out")"
is "but not that no fault was active" "" "$(grep -E 'no fault|without faults|never armed' <<<"$findings")"
finish
