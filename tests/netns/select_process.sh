#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# select_process.sh: process selectors within one namespace, on lo. A fault on one process does not affect another. It
# covers processes that restart, fork or move into a selected cgroup, and releases those that no longer match.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v socat >/dev/null || skip_all "no socat"

ns=selp$$ tmp=$(mktemp -d) v2='' group=chaos-selp$$
# comm is the file name, so these two names are unique on the host.
a=sa$$ b=sb$$
bg=()
in_ns=(nsenter "--net=/run/netns/$ns") # ip-netns-exec hides the cgroup mounts

cleanup()
{
	kill_own KILL "${bg[@]}"
	ip netns pids "$ns" 2>/dev/null | xargs -r kill -9 2>/dev/null
	ip netns del "$ns" 2>/dev/null
	[ -z "$v2" ] || wait_until 60 rmdir "$v2/$group"
	umount -l "$tmp/bpf" 2>/dev/null
	forget_runs "\"$tmp/"
	rm -rf "$tmp"
}
trap cleanup EXIT

ip netns add $ns
ip -n $ns link set lo up
for name in $a $b; do
	cp "$(command -v socat)" "$tmp/$name"
done

# serve NAME PORT: sets pid
serve()
{
	"${in_ns[@]}" "$tmp/$1" "TCP-LISTEN:$2,fork,reuseaddr" EXEC:cat >/dev/null 2>&1 &
	pid=$!
	bg+=("$pid")
}

# reach PORT: succeeds if a connection is established and echoes what is sent.
reach()
{
	"${in_ns[@]}" timeout "${limit:-30}" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && echo hello >&3 && read -r line <&3' \
		"$1" 2>/dev/null
}
is_blocked()
{
	! limit=0.5 reach "$@"
}

# start COMMAND...: starts chaos, sets run, and returns when its fault is armed.
start()
{
	: >"$tmp/out"
	"$@" >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	wait_until 60 grep -q "armed" "$tmp/out"
}
inject()
{
	start "$CHAOS" inject partition "$@" --for 10m
}
heal()
{
	kill -INT "$run"
	wait "$run"
}

ms_since()
{
	echo $(((${EPOCHREALTIME/./} - $1) / 1000))
}

# becomes_blocked NAME START PORT: checks that connections start to time out. The reaction time is from
# START to the last successful connection. $fastest keeps the minimum, since a stall of the host inflates only some.
fastest=60000
becomes_blocked()
{
	local name=$1 start=$2 last=0 timeouts=0 now

	shift 2
	while [ $timeouts -lt 2 ] && now=$(ms_since "$start") && [ "$now" -lt 60000 ]; do
		limit=0.5 reach "$@"
		case $? in
		0) last=$now timeouts=0 ;;
		124) timeouts=$((timeouts + 1)) ;;
		esac
	done
	[ "$last" -ge "$fastest" ] || fastest=$last
	is "$name (after $last ms)" 2 $timeouts
}

serve $a 7001
a_pid=$pid
serve $b 7002
b_pid=$pid
check "both are reachable" wait_until 60 eval 'reach 7001 && reach 7002'

# --- it restarts -----------------------------------------------------------------------------------

inject --isolate comm:$a || { fail "it starts" "$(cat "$tmp/out")"; finish; }
check "the first is isolated" is_blocked 7001
check "the other is not" reach 7002
kill_own KILL "$a_pid"
check "the member that left is logged" wait_until 60 grep -q "$a .*left" "$tmp/out" ||
	diag "$(cat "$tmp/out"; ps -o pid,stat,args -C "$a")"
for attempt in 1 2; do
	kill_own TERM "$a_pid"
	start=${EPOCHREALTIME/./}
	serve $a 7001
	a_pid=$pid
	becomes_blocked "the fault applies to it after a restart" "$start" 7001
	[ "$fastest" -ge 1000 ] || break
	[ $attempt = 2 ] || flaky "the fault followed a restart only after $fastest ms"
done
check "within 1 s ($fastest ms)" test "$fastest" -lt 1000
check "the member that joined is logged" wait_until 60 grep -q "$a .*joined" "$tmp/out"
check "the other still is not" reach 7002

# The port is now served by another program, which is not selected.
kill "$a_pid"
wait_until 60 gone "$a_pid"
"${in_ns[@]}" bash -c 'exec -a x "$0" TCP-LISTEN:7001,fork,reuseaddr EXEC:cat' "$tmp/$b" >/dev/null 2>&1 &
bg+=($!)
a_pid=$!
check "a process that does not match starts" wait_until 60 reach 7001
sleep 1.2 # Processes are rescanned at least once a second.
check "and is unaffected" reach 7001
heal
kill "$a_pid"
wait_gone 60 "$a_pid"

# --- it forks ----------------------------------------------------------------------------------------

cp "$(command -v bash)" "$tmp/shell"
mkfifo "$tmp/do"
exec {ctl}<>"$tmp/do"
"${in_ns[@]}" "$tmp/shell" -c 'while read -r line; do eval "$line"; done' <"$tmp/do" >/dev/null 2>&1 &
shell=$!
bg+=("$shell")
wait_until 60 test "/proc/$shell/exe" -ef "$tmp/shell"
inject --isolate "tree:$shell" || fail "tree: it starts" "$(cat "$tmp/out")"
# The child starts listening while the fault is active, so no connection ever succeeds.
echo "'$tmp/$b' TCP-LISTEN:7003,fork,reuseaddr EXEC:cat & child=\$!" >&"$ctl"
listens()
{
	[ -n "$("${in_ns[@]}" ss -Htnl "sport = :$1")" ]
}
check "its child listens" wait_until 60 listens 7003
check "and is isolated from the first packet" is_blocked 7003
check "and stays isolated" is_blocked 7003
check "another process is not" reach 7002
heal
check "tree: healed" wait_until 60 reach 7003
echo 'kill $child' >&"$ctl"

# --- it moves to another cgroup ----------------------------------------------------------------------

v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
if [ -n "$v2" ] && mkdir "$v2/$group" 2>/dev/null; then
	sleep 1000 &
	bg+=($!)
	echo $! >"$v2/$group/cgroup.procs"
	inject --isolate "cgroup:/$group" || fail "cgroup: it starts" "$(cat "$tmp/out")"
	check "outside the cgroup it is reachable" reach 7002
	start=${EPOCHREALTIME/./}
	echo "$b_pid" >"$v2/$group/cgroup.procs"
	becomes_blocked "moved into the cgroup, the fault applies to it" "$start" 7002
	echo "$b_pid" >"$v2/cgroup.procs"
	check "moved out again, it is reachable" wait_until 60 reach 7002
	heal
	kill "${bg[-2]}" 2>/dev/null
else
	v2=''
	skip "moved into the cgroup, it is under the fault" "no v2 cgroup can be made"
fi

# --- the record, and maxEndpoints --------------------------------------------------------------------

serve $a 7001
a_pid=$pid
wait_until 60 reach 7001
wait_until 60 eval '! pgrep -P "$a_pid"'
cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: bound}
spec:
  duration: 10m
  maxEndpoints: 1
  endpoints:
    web: {process: {comm: $a}}
  faults:
    - {partition: {isolate: web}, at: 0s}
EOF
start "$CHAOS" run "$tmp/x.yaml" --out "$tmp/run"
check "within maxEndpoints it is isolated" is_blocked 7001
"${in_ns[@]}" "$tmp/$a" TCP-LISTEN:7005,fork,reuseaddr EXEC:cat >/dev/null 2>&1 &
bg+=($!)
wait_gone 60 "$run"
wait "$run"
is "a second one is more than maxEndpoints allows: the run ends" 3 $?
like "the reason is reported" "match 2 members and maxEndpoints allows 1" "$(cat "$tmp/out")"
check "and the network is back" reach 7001

sed -i '/maxEndpoints/d; s/10m/4s/' "$tmp/x.yaml"
start "$CHAOS" run "$tmp/x.yaml" --out "$tmp/run2"
kill "$a_pid"
wait_gone 60 "$run"
wait "$run"
is "a run without the limit completes, and fails because its server was killed" "1 complete 1" \
	"$? $(jq -r '"\(.status) \(.servers.crashed)"' "$tmp/run2/summary.json")"
check "the member that left is in the record" grep -q '"type":"member".*"event":"left".*"what":"'$a'"' "$tmp/run2/events.jsonl"
like "which can be read again" "exited unexpectedly on web" "$("$CHAOS" report "$tmp/run2")"

# --- chaos is killed ---------------------------------------------------------------------------------------

# With --pins other faults would stay active. Faults on processes cannot, since nothing would attribute new sockets to
# their owners.
serve $a 7001
wait_until 60 reach 7001
mkdir "$tmp/bpf"
if mount -t bpf bpf "$tmp/bpf"; then
	sed -i 's/4s/10m/' "$tmp/x.yaml"
	start "$CHAOS" run "$tmp/x.yaml" --pins "$tmp/bpf/run" --out "$tmp/killed"
	check "isolated, with --pins" is_blocked 7001
	{ kill -9 "$run" && wait "$run"; } 2>/dev/null
	check "killed, its faults on processes end" wait_until 60 reach 7001
	umount "$tmp/bpf"
else
	skip "pinned links" "no bpffs"
fi

# --- chaos's own probes ----------------------------------------------------------------------------------

cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: probed}
spec:
  duration: 10m
  endpoints:
    web: {process: {comm: $a}}
    place: {netns: $ns}
  systems:
    - {name: echo, tcp: {port: 7001, send: 'I lead\n'}, leader: 'I lead'}
  faults:
    - {partition: {isolate: web}, at: 0s}
  observe:
    roles: [{resource: echo, system: echo, endpoints: [place], every: 100ms}]
EOF
start "$CHAOS" run "$tmp/x.yaml" --out "$tmp/run3"
check "with a probe on it, it is still isolated from others" is_blocked 7001
wait_until 60 eval 'is_blocked 7001 && grep -q "first packet hit" "$tmp/out"'
# Probes that time out are not counted, since a stall causes those too.
claims()
{
	jq -es '(map(select(.type == "fault" and .event == "armed"))[0].t_ns) as $armed |
		map(select(.type == "role" and .claim and .send_ns > $armed)) | length >= 5' "$tmp/run3/events.jsonl"
}
check "the probe gets responses" wait_until 60 claims
heal
check "other traffic was dropped" jq -es 'any(.[]; .type == "fault" and .event == "cleared" and .hits.dropped > 0)' "$tmp/run3/events.jsonl"

# --- chaos check -------------------------------------------------------------------------------------

out=$("$CHAOS" check "$tmp/x.yaml")
like "check: the processes" "processes: [0-9]+ $a" "$out"
like "check: lo" "devices: lo" "$out"
check "check --json" jq -ne 'input[0].endpoints[0].members[0] | .processes[0].comm == "'$a'" and .namespaces[0].whole == false' \
	<<<"$("$CHAOS" check --json "$tmp/x.yaml")"

# --- the caller's SSH session ------------------------------------------------------------------------

# The server of the caller's session is itself selected. The session, from 127.0.0.1 port 20000, must stay open.
# That is no ephemeral port, so no earlier connection has left it in TIME_WAIT.
serve $b 2222
mkfifo "$tmp/in"
exec {in}<>"$tmp/in"
"${in_ns[@]}" socat -u -T 600 "PIPE:$tmp/in" TCP:127.0.0.1:2222,sourceport=20000,retry=1200,interval=0.05 >/dev/null 2>&1 &
bg+=($!)
wait_until 60 eval '"${in_ns[@]}" ss -Htn state established sport = :2222 | grep -q 20000'
export SSH_CONNECTION="127.0.0.1 20000 127.0.0.1 2222"
start "${in_ns[@]}" "$CHAOS" inject partition --isolate comm:$b --for 10m
check "a socket fault in the caller's own namespace needs no --allow-host" is_blocked 7002
echo hello >&"$in"
received()
{
	"${in_ns[@]}" ss -Htin state established sport = :2222 | grep -q "bytes_received:6"
}
check "the caller's SSH session survives" wait_until 60 received
check "other connections to that server are blocked" is_blocked 2222
heal
finish
