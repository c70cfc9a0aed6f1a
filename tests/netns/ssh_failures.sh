#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# Nobody is locked out: no fault begins unless all machines are ready, and all of them heal by themselves when the
# coordinator or one of them fails in the middle of a partition.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
need_root
d=$machines_dir

machines_init && machine_start m1 && machine_start m2 || exit

# write_experiment NAME MACHINE: writes an experiment that isolates m1 from the start, for longer than this test may take.
write_experiment()
{
	experiment "$1" <<-END
		duration: 900s
		endpoints: {a: {ssh: m1}, b: {ssh: "$2"}}
		faults: [{name: cut, at: 0s, for: 900s, partition: {isolate: a}}]
	END
}

# refused NAME MACHINE ERE: the run fails with this message about the machine, before anything begins.
refused()
{
	local out

	write_experiment refused "$2"
	out=$("${controller[@]}" timeout 100 "$CHAOS" run "$d/refused.yaml" --out "$d/refused" 2>&1)
	is "$1: the run fails, without a fault or a directory" "3 0" "$? $(grep -c armed <<<"$out")$(ls "$d/refused" 2>/dev/null)"
	like "$1: the message has the machine and the reason" "^chaos: $2: $3" "$out"
}

# start NAME: starts the partition, waits until it is active and has been recorded, and sets $pid.
start()
{
	write_experiment "$1" m2
	"${controller[@]}" "$CHAOS" run "$d/$1.yaml" --out "$d/$1" >"$d/out" 2>&1 &
	pid=$!
	if ! wait_until 60 is_partitioned m2 m1 || ! wait_until 60 grep -q armed "$d/$1/machines/0.jsonl" ||
		! wait_until 60 grep -q armed "$d/$1/machines/1.jsonl"; then
		fail "the partition begins" "$(cat "$d/out")"
		kill_own TERM $pid
		finish
	fi
}

fetch()
{
	"${controller[@]}" "$CHAOS" report --fetch "$d/$1" 2>&1
}

# ---- before the start ----

printf 'Host changed\nHostName 10.77.0.2\nHostKeyAlias changed\nHost new\nHostName 10.77.0.2\nHostKeyAlias new\n' >>"$d/ssh_config"
echo "changed $(cat "$d/key.pub")" >>"$d/known_hosts"
cp "$d/known_hosts" "$d/known_hosts.before"
refused "a wrong host key" changed 'its host key is unknown or has changed'
refused "an unknown host key" new 'its host key is unknown or has changed'
check "no key was accepted" cmp "$d/known_hosts" "$d/known_hosts.before"
# A configuration as Vagrant writes it, with which ssh accepts any key without a word.
cp "$d/known_hosts" "$d/lax_hosts"
printf 'StrictHostKeyChecking no\nLogLevel FATAL\nUserKnownHostsFile %s\n' "$d/lax_hosts" | cat - "$d/ssh_config" >"$d/lax_config"
for key in new CHANGED; do
	like "a $key key that ssh accepts is reported" "accepted a $key host key" "$("${controller[@]}" env \
		CHAOS_SSH_COMMAND="ssh -q -oLogLevel=ERROR -4qF $d/lax_config" timeout 100 "$CHAOS" status --ssh "${key,,}" 2>&1)"
done
refused "no server" ssh://10.77.0.2:23 'cannot connect: .*refused'
refused "no sudo" admin@m2 'chaos needs root there; .*sudo'

experiment unprepared <<-'END'
	duration: 900s
	endpoints: {a: {ssh: m1}, b: {ssh: m2}, net: {cidr: 10.0.0.0/8}}
	faults: [{name: cut, at: 0s, for: 900s, partition: {isolate: a}}]
	observe:
	  workloads: [{name: web, system: http, url: "http://${net.ip}/", endpoints: [b]}]
END
out=$("${controller[@]}" timeout 100 "$CHAOS" run "$d/unprepared.yaml" --out "$d/unprepared" 2>&1)
like "clients that cannot be prepared are reported" '^chaos: m[12]: .*net\.ip' "$out"
check "before the run starts" test ! -e "$d/unprepared"

# with_program NAME TEXT: gives m2 a script, in place of a program.
with_program()
{
	# shellcheck disable=SC2016
	on m2 sh -c 'rm -f /run/bin/*; printf "#!/bin/sh\n%s\n" "$2" >"/run/bin/$1"; chmod +x "/run/bin/$1"' sh "$@"
}

with_program only-here true
experiment programs <<-'END'
	duration: 1s
	endpoints: {a: {ssh: m1}, b: {ssh: m2}}
	observe:
	  probes: [{name: there, command: only-here, endpoints: [b]}, {name: built-in, command: exit, sh: true, endpoints: [a]}]
END
check "a program is needed only where it runs" "${controller[@]}" "$CHAOS" check "$d/programs.yaml"
sed -i 's/\[b\]/[a, b]/' "$d/programs.yaml"
like "a machine that lacks it is named before the run" 'm1: .*only-here. is not in PATH' \
	"$("${controller[@]}" "$CHAOS" check "$d/programs.yaml" 2>&1)"
sed -i 's|only-here|/run/bin/&|' "$d/programs.yaml"
like "also if it has a path" 'm1: .*only-here. is not an executable file' "$("${controller[@]}" "$CHAOS" check "$d/programs.yaml" 2>&1)"
with_program uname 'echo Linux sparc64'
refused "another architecture" m2 'its architecture is sparc64.*install chaos'
with_program head '/usr/bin/head "$@" >/dev/null; echo "#!/lib/missing"'
refused "a copy that does not run" m2 'the copy of this executable does not run there'
with_program head '/usr/bin/head "$@" >/dev/full'
refused "a full disk" m2 'chaos cannot be copied there; check the free space'
with_program chaos "[ \$1 = agent ] || exec $CHAOS --version
echo '{\"type\":\"hello\",\"version\":\"$("$CHAOS" --version | awk '{ print $2 }')\"}'
printf '%s\\n' '{\"type\":\"ended\",\"error\":\"\\u001b]0;title\\u0007\"}'; cat >/dev/null"
refused "a machine that sends terminal commands" m2 '\?]0;title\?$'
on m2 ln -sf "$CHAOS" /run/bin/chaos
check "nothing is left on the machines" wait_until 60 nothing_left m1 m2

# ---- the coordinator is killed ----

start killed
like "a run in progress is not fetched" '^chaos: the run in .* is in progress' "$(fetch killed)"
mkdir "$d/copy" && cp -r "$d/killed/machines" "$d/copy"
like "nor through a copy of its directory" '^chaos: m1: the record in .* is in use' "$(fetch copy)"
check "and it keeps its records" test -s "$d"/m1/chaos-record-*/run/events.jsonl
kill_own KILL $pid
check "the coordinator is killed: the machines heal" wait_until 60 reaches m2 m1
check "their processes exit" wait_until 60 eval '! runs_chaos m1 && ! runs_chaos m2'
check "they keep their records" test -s "$d"/m1/chaos-record-*/run/events.jsonl
like "the report says how to get them" 'report --fetch' "$("${controller[@]}" "$CHAOS" report "$d/killed" 2>&1)"

# The record of m1 is replaced by a directory of another user, who could forge its contents.
record=$(echo "$d"/m1/chaos-record-*)
chown 1000 "$record"
cp "$d/killed/machines/0.jsonl" "$d/streamed"
like "a record that belongs to another user is not fetched" '^chaos: m1: there is no record in' "$(fetch killed)"
check "what had arrived of it is kept" cmp "$d/streamed" "$d/killed/machines/0.jsonl"
is "the other machine's is fetched nevertheless" '[false,true]' "$(jq -c '[.machines[].complete]' "$d/killed/machines/index.json")"
chown 0 "$record"
cp -r "$d/killed" "$d/foreign"
jq '.machines[0].name = "-oProxyCommand=false"' "$d/killed/machines/index.json" >"$d/foreign/machines/index.json"
like "a directory from someone else cannot pass options to ssh" 'this is not the name of a machine' "$(fetch foreign)"

out=$(fetch killed)
is "which can be fetched, and give no verdict" unknown "$(jq -r .verdict "$d/killed/summary.json")" || diag "$out"
like "the report says why" 'coordinator' "$out"
is "and has the packets that were dropped" true "$(jq '.faults[0].hits.dropped > 0' "$d/killed/summary.json")"
check "then nothing is left" wait_until 60 nothing_left m1 m2
is "a second fetch needs no machine, and gives the same report" "$out" "$(CHAOS_SSH_COMMAND=false fetch killed)"

# ---- what a machine has left ----

experiment output <<-'END'
	duration: 900s
	endpoints: {a: {ssh: m1}}
	observe: {workloads: [{name: job, endpoints: [a], sh: true, command: "echo working; sleep 900"}]}
END
"${controller[@]}" "$CHAOS" run "$d/output.yaml" --out "$d/output" >"$d/out" 2>&1 &
pid=$!
wait_until 60 eval "grep -qs working $d/m1/chaos-record-*/run/workloads/job.log"
kill_own KILL $pid
wait_until 60 eval '! runs_chaos m1'
like "clear keeps a record that can be fetched" 'chaos-record-.*: kept' "$(on m1 "$CHAOS" clear)"
fetch output >/dev/null
check "a fetch brings the output of a command" grep -q working "$d/output/workloads/job.log"

"${controller[@]}" "$CHAOS" inject partition --from ssh:m1 --to ssh:m2 --for 900s >"$d/out" 2>&1 &
pid=$!
wait_until 60 is_partitioned m1 m2
on m1 "$CHAOS" clear --crashed >/dev/null
check "clear keeps the directory of an active run" test -d "$d"/m1/chaos-record-*
mapfile -t pids < <(runs_chaos m1)
kill -KILL "${pids[@]}"
wait $pid
"${controller[@]}" "$CHAOS" clear --crashed --ssh m1 >/dev/null
check "and removes that of a killed one, which has no record" wait_until 60 nothing_left m1 m2

# ---- the coordinator hangs, and so does the process that applies the partition ----

start stopped
mapfile -t pids < <(runs_chaos m1)
check "the machine runs chaos" test "${#pids[@]}" -gt 0
kill -STOP "${pids[@]}" $pid
check "nothing runs any more: the kernel ends the partition" wait_until 60 reaches m2 m1
kill -CONT "${pids[@]}"
wait_until 60 on m2 test ! -e /run/chaos
is "a machine that loses contact with the coordinator ends its run" 0 $?
kill -CONT $pid
wait $pid
is "the run has failed" "3 unknown" "$? $(jq -r .verdict "$d/stopped/summary.json")" || diag "$(cat "$d/out")"
fetch stopped >/dev/null

# ---- the run is ended before the loss of a machine is noticed ----

start unnoticed
mapfile -t pids < <(runs_chaos m2)
kill -STOP "${pids[@]}"
kill -TERM $pid
wait $pid
kill -CONT "${pids[@]}"
wait_until 60 eval '! runs_chaos m2'
like "the fetched report names the machine" 'm2 is missing from [0-9.]+ s on: ' "$(fetch unnoticed | tr -s ' \n' ' ')"

# ---- a machine reboots ----

start reboot
machine_kill m2
wait $pid
is "a machine is lost: the run ends without a verdict" "3 unknown" "$? $(jq -r .verdict "$d/reboot/summary.json")"
check "the report says which one, and since when" grep -qE 'm2 is missing from [0-9.]+ s on' "$d/reboot/summary.json" ||
	diag "$(cat "$d/out")"
# Whether the connection fails or times out depends on the state of the neighbour cache.
like "it cannot be fetched while it is down" '^chaos: m2: (cannot connect|it does not respond)' "$(fetch reboot)"
machine_start m2
check "the other machine has healed" wait_until 60 reaches m2 m1
fetch reboot >/dev/null
like "the fetched report still says why" 'm2 is missing from [0-9.]+ s on: ' "$(jq -r '.verdict_reasons[]' "$d/reboot/summary.json")"
is "after the reboot its record is fetched" '[true,true]' "$(jq -c '[.machines[].complete]' "$d/reboot/machines/index.json")"
check "and nothing is left" wait_until 60 nothing_left m1 m2
finish
