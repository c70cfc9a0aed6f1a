#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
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
	[ -z "$v2" ] || wait_until 5 rmdir "$v2/$group"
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

# reach PORT [SECONDS]: succeeds if a connection is established and echoes what is sent.
reach()
{
	"${in_ns[@]}" timeout "${2:-0.5}" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && echo hello >&3 && read -r line <&3' \
		"$1" 2>/dev/null
}
is_blocked()
{
	! reach "$@"
}

# inject ARGUMENT...: sets run; returns when it is armed
inject()
{
	: >"$tmp/out"
	"$CHAOS" inject partition "$@" --for 60s >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	wait_until 10 grep -q "armed" "$tmp/out"
}
lift()
{
	kill -INT "$run"
	wait "$run"
}

ms_since()
{
	echo $(((${EPOCHREALTIME/./} - $1) / 1000))
}

# under NAME START PORT: checks that connections fail from 1 s after START. On a slow host a connection can take a while
# to fail, so only those that start after that second count.
under()
{
	local name=$1 start=$2 port=$3 last=''

	while [ "$(ms_since "$start")" -lt 1000 ]; do
		reach "$port" 0.1 && last=$(ms_since "$start")
	done
	diag "$name: the last connection that got through ended ${last:-(none)}${last:+ ms} after it began to match"
	check "$name" is_blocked "$port"
}

serve $a 7001
a_pid=$pid
serve $b 7002
check "both are reachable" wait_until 10 eval 'reach 7001 && reach 7002'

# --- it restarts -----------------------------------------------------------------------------------

inject --isolate comm:$a || { fail "it starts" "$(cat "$tmp/out")"; finish; }
check "the first is isolated" wait_until 5 is_blocked 7001
check "the other is not" reach 7002
kill "$a_pid"
check "the member that left is logged" wait_until 5 grep -q "$a .*left" "$tmp/out"
start=${EPOCHREALTIME/./}
serve $a 7001
a_pid=$pid
under "the fault applies to it after a restart" "$start" 7001
check "the member that joined is logged" wait_until 5 grep -q "$a .*joined" "$tmp/out"
check "the other still is not" reach 7002

# The port is now served by another program, which is not selected.
kill "$a_pid"
wait_until 5 gone "$a_pid"
"${in_ns[@]}" bash -c 'exec -a x "$0" TCP-LISTEN:7001,fork,reuseaddr EXEC:cat' "$tmp/$b" >/dev/null 2>&1 &
bg+=($!)
a_pid=$!
check "a process that does not match is unaffected" wait_until 5 reach 7001
lift
check "healed" wait_until 5 reach 7002
kill "$a_pid"

# --- it forks ----------------------------------------------------------------------------------------

cp "$(command -v bash)" "$tmp/shell"
mkfifo "$tmp/do"
exec {ctl}<>"$tmp/do"
"${in_ns[@]}" "$tmp/shell" -c 'while read -r line; do eval "$line"; done' <"$tmp/do" >/dev/null 2>&1 &
shell=$!
bg+=("$shell")
inject --isolate "tree:$shell" || fail "tree: it starts" "$(cat "$tmp/out")"
# The child starts listening while the fault is active, so no connection ever succeeds.
echo "'$tmp/$b' TCP-LISTEN:7003,fork,reuseaddr EXEC:cat & child=\$!" >&"$ctl"
listens()
{
	[ -n "$("${in_ns[@]}" ss -Htnl "sport = :$1")" ]
}
check "its child listens" wait_until 5 listens 7003
check "and is isolated from the first packet" is_blocked 7003
check "and stays isolated" is_blocked 7003
check "another process is not" reach 7002
lift
check "tree: healed" wait_until 5 reach 7003
echo 'kill $child' >&"$ctl"

# --- it moves to another cgroup ----------------------------------------------------------------------

v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
if [ -n "$v2" ] && mkdir "$v2/$group" 2>/dev/null; then
	sleep 200 &
	bg+=($!)
	echo $! >"$v2/$group/cgroup.procs"
	b_pid=$("${in_ns[@]}" ss -Htnlp 'sport = :7002' | grep -o 'pid=[0-9]*' | cut -d= -f2)
	inject --isolate "cgroup:/$group" || fail "cgroup: it starts" "$(cat "$tmp/out")"
	check "outside the cgroup it is reachable" reach 7002
	start=${EPOCHREALTIME/./}
	echo "$b_pid" >"$v2/$group/cgroup.procs"
	under "moved into the cgroup, the fault applies to it" "$start" 7002
	echo "$b_pid" >"$v2/cgroup.procs"
	check "moved out again, it is reachable" wait_until 5 reach 7002
	lift
	kill "${bg[-2]}" 2>/dev/null
else
	v2=''
	skip "moved into the cgroup, it is under the fault" "no v2 cgroup can be made"
fi

# --- the record, and maxEndpoints --------------------------------------------------------------------

serve $a 7001
a_pid=$pid
wait_until 5 reach 7001
cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: bound}
spec:
  duration: 60s
  maxEndpoints: 1
  endpoints:
    web: {process: {comm: $a}}
  faults:
    - {partition: {isolate: web}, at: 0s}
EOF
"$CHAOS" run "$tmp/x.yaml" --out "$tmp/run" >"$tmp/out" 2>&1 &
run=$!
bg+=("$run")
check "within maxEndpoints it is isolated" wait_until 10 is_blocked 7001
"${in_ns[@]}" "$tmp/$a" TCP-LISTEN:7005,fork,reuseaddr EXEC:cat >/dev/null 2>&1 &
bg+=($!)
wait_gone 10 "$run"
wait "$run"
is "a second one is more than maxEndpoints allows: the run ends" 3 $?
like "the reason is reported" "match 2 members and maxEndpoints allows 1" "$(cat "$tmp/out")"
check "and the network is back" reach 7001

sed -i '/maxEndpoints/d; s/60s/4s/' "$tmp/x.yaml"
"$CHAOS" run "$tmp/x.yaml" --out "$tmp/run2" >"$tmp/out" 2>&1 &
run=$!
bg+=("$run")
wait_until 10 is_blocked 7001
kill "$a_pid"
wait_gone 20 "$run"
wait "$run"
is "a run without the limit completes, and fails because its server was killed" "1 complete 1" \
	"$? $(jq -r '"\(.status) \(.servers.crashed)"' "$tmp/run2/summary.json")"
check "the member that left is in the record" grep -q '"type":"member".*"event":"left".*"what":"'$a'"' "$tmp/run2/events.jsonl"
like "which can be read again" "exited unexpectedly on web" "$("$CHAOS" report "$tmp/run2")"

# --- chaos is killed ---------------------------------------------------------------------------------------

# With --pins other faults would stay active. Faults on processes cannot, since nothing would attribute new sockets to
# their owners.
serve $a 7001
wait_until 5 reach 7001
mkdir "$tmp/bpf"
if mount -t bpf bpf "$tmp/bpf"; then
	sed -i 's/4s/60s/' "$tmp/x.yaml"
	"$CHAOS" run "$tmp/x.yaml" --pins "$tmp/bpf/run" --out "$tmp/killed" >"$tmp/out" 2>&1 &
	run=$!
	bg+=("$run")
	check "isolated, with --pins" wait_until 60 is_blocked 7001
	{ kill -9 "$run" && wait "$run"; } 2>/dev/null
	check "killed, its faults on processes end" wait_until 5 reach 7001
	umount "$tmp/bpf"
fi

# --- chaos's own probes ----------------------------------------------------------------------------------

cat >"$tmp/x.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: probed}
spec:
  duration: 3s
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
"$CHAOS" run "$tmp/x.yaml" --out "$tmp/run3" >"$tmp/out" 2>&1 &
run=$!
bg+=("$run")
check "with a probe on it, it is still isolated from others" wait_until 10 is_blocked 7001
wait "$run"
is "a run with a probe exits with 0" 0 $?
# The first probe may have been in flight when the fault started.
like "the probe gets responses" "^[1-9][0-9]* 0$" "$(jq -rs '[.[] | select(.type == "role")] |
	"\([.[] | select(.claim)] | length) \([.[1:][] | select(.role == "error")] | length)"' "$tmp/run3/events.jsonl")"
check "other traffic was dropped" jq -es 'any(.[]; .type == "fault" and .event == "cleared" and .hits.dropped > 0)' "$tmp/run3/events.jsonl"

# --- chaos check -------------------------------------------------------------------------------------

out=$("$CHAOS" check "$tmp/x.yaml")
like "check: the processes" "processes: [0-9]+ $a" "$out"
like "check: lo" "devices: lo" "$out"
check "check --json" jq -e '.[0].endpoints[0].members[0] | .processes[0].comm == "'$a'" and (.namespaces[0].whole | not)' \
	<<<"$("$CHAOS" check --json "$tmp/x.yaml")"

# --- the caller's SSH session ------------------------------------------------------------------------

# The server of the caller's session is itself selected. The session, from 127.0.0.1 port 40000, must stay open.
serve $b 2222
mkfifo "$tmp/in"
exec {in}<>"$tmp/in"
"${in_ns[@]}" socat -u -T 20 "PIPE:$tmp/in" TCP:127.0.0.1:2222,sourceport=40000,retry=20,interval=0.05 >/dev/null 2>&1 &
bg+=($!)
wait_until 5 eval '"${in_ns[@]}" ss -Htn state established sport = :2222 | grep -q 40000'
export SSH_CONNECTION="127.0.0.1 40000 127.0.0.1 2222"
: >"$tmp/out"
"${in_ns[@]}" "$CHAOS" inject partition --isolate comm:$b --for 20s >"$tmp/out" 2>&1 &
run=$!
bg+=("$run")
check "a socket fault in the caller's own namespace needs no --allow-host" wait_until 10 is_blocked 7002
echo hello >&"$in"
received()
{
	"${in_ns[@]}" ss -Htin state established sport = :2222 | grep -q "bytes_received:6"
}
check "the caller's SSH session survives" wait_until 5 received
check "other connections to that server are blocked" is_blocked 2222
lift
finish
