#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# alone
#
# test_caps.sh: chaos as a non-root user with exactly the capabilities that it documents. Checks what works, what is
# refused when one is missing, which capabilities each thread and process keeps while faults are active, and that such a
# user cannot attack root through the run state directory.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_chaos
for tool in setpriv jq /usr/bin/python3; do
	type -P "$tool" >/dev/null || skip_all "needs $tool"
done

private_tmp
make_pair
light_experiment >"$work/light.yaml"

# Capability numbers, from linux/capability.h.
declare -A number=([dac_override]=1 [kill]=5 [setgid]=6 [setuid]=7 [net_admin]=12 [sys_ptrace]=19 [sys_admin]=21 [perfmon]=38 [bpf]=39)
uid=65534
mine=/tmp/chaos-$uid
tool=/run/chaos-for-all
install -m 755 "$CHAOS" $tool
mkdir "$work/user"
chown $uid "$work/user"

# mask CAP,...: prints the mask in the format of /proc/PID/status.
mask()
{
	local sum=0 cap

	for cap in ${1//,/ }; do
		sum=$((sum | 1 << number[$cap]))
	done
	printf %016x $sum
}

# as CAP,... COMMAND...: runs the command as the user with these capabilities, which are also its bounding set.
as()
{
	local set=-all${1:+,+${1//,/,+}}

	shift
	(cd "$work/user" && exec setpriv --reuid=$uid --regid=$uid --clear-groups --inh-caps="$set" \
		--ambient-caps="$set" --bounding-set="$set" "$@")
}

# Prints the pid of the only run's controller.
controller()
{
	"$CHAOS" status --json | jq -r '.[0].info.pid'
}

# sets PID [NAME]: prints each distinct combination of the inheritable, permitted, effective and ambient sets and
# no_new_privs among its threads (with that name).
sets()
{
	local task

	for task in /proc/"$1"/task/*; do
		[ $# -lt 2 ] || [ "$(cat "$task/comm")" = "$2" ] || continue
		# A thread that enters a namespace is short-lived, and may have exited since the directory was listed.
		awk '/^Cap(Prm|Eff|Inh|Amb)|^NoNewPrivs/ { line = line $2 " " } END { if (line) print line }' "$task/status"
	done 2>/dev/null | sort -u
}

bounding()
{
	cat /proc/"$1"/task/*/status | awk '/^CapBnd/ { print $2 }' | sort -u
}

# has NAME PID SET [NO_NEW_PRIVS]: checks that all its threads have exactly this permitted and effective set, and no
# other capabilities.
has()
{
	local m

	m=$(mask "$3")
	is "$1" "0000000000000000 $m $m 0000000000000000 ${4-1} " "$(sets "$2" | awk '{ print $1, $2, $3, $4, $5 " " }')"
}

# second_run: succeeds if the second of two files is running and its fault is active.
second_run()
{
	"$CHAOS" status --json | jq -ne 'input[0] | (.info.file | test("again/")) and any(.status.faults[]; .active)'
}

child_named()
{
	pgrep -x "$1" | head -n 1
}

none=''
others=net_admin,sys_admin
own=bpf,net_admin,perfmon
# The user needs access to /dev/net/tun for the TAP delay line.
if [ -e /dev/net/tun ]; then
	mknod -m 666 /run/tun c 10 200
	mount --bind /run/tun /dev/net/tun
fi
snapshot a b >"$work/before"

# --- faults, by users with exactly the required capabilities ---

start as $others $tool inject partition --isolate netns:a
check "a user's partition works" wait_until 10 silent b 192.0.2.1
has "its controller keeps two capabilities" "$(controller)" $others
is "and its directory belongs to the user" "$uid 700" "$(stat -c '%u %a' $mine)"
like "root sees the run" "^inject-partition.*user $uid" "$("$CHAOS" status)"
like "the user too" "^inject-partition" "$(as "$none" $tool status)"
check "the user stops it without any capability" as "$none" $tool stop
ends "it exits" 10
is "with status 0" 0 "$status"
as_before "nothing is left" "$work/before" a b
check "not even its directory" test ! -e $mine

start as $others $tool inject partition --isolate netns:a
wait_until 10 active
check "root stops a user's run" "$CHAOS" stop
ends "that one exits" 10
as_before "nothing is left of it" "$work/before" a b

start as $others $tool inject loss 100% --from netns:a --to netns:b
check "a user's loss fault works" wait_until 10 silent a 192.0.2.2
kill -KILL "$(controller)"
ends "kill -9 ends it" 5
check "and the loss with it" wait_until 5 can_ping a 192.0.2.2
like "root sees that it crashed" "user $uid.*crashed" "$("$CHAOS" status)"
check "and clears it" "$CHAOS" clear
as_before "nothing is left of what was killed" "$work/before" a b

for backend in fq tap; do
	start as $others $tool inject delay 60ms --queue-backend $backend --from netns:a --to netns:b
	if ! wait_until 10 active; then
		ended 5
		skip "a user's delay by $backend" "$(head -n 1 "$work/out")"
		continue
	fi
	like "a user's delay by $backend" 'time=(6[0-9]|[7-9][0-9]|[0-9]{3,})' "$(ip netns exec a ping -n -c 1 192.0.2.2)"
	if [ $backend = tap ]; then
		has "the TAP delay line's process has no capabilities" "$(child_named chaos-delay)" "$none"
		is "and the user cannot ptrace it" 0 "$(stat -c %u "/proc/$(child_named chaos-delay)/environ")"
	fi
	kill -INT "$(controller)"
	ends "the delay ends" 10
	as_before "nothing is left of the delay" "$work/before" a b
done

start ip netns exec a setpriv --reuid=$uid --regid=$uid --clear-groups --inh-caps=-all,+${own//,/,+} \
	--ambient-caps=-all,+${own//,/,+} --bounding-set=-all,+${own//,/,+} $tool inject partition \
	--isolate interface:eth0 --allow-host
check "a partition of the user's own namespace needs no CAP_SYS_ADMIN" wait_until 10 silent b 192.0.2.1
has "its controller keeps the capabilities for attaching" "$(controller)" bpf,net_admin
kill -INT "$(controller)"
ends "it exits like the others" 10
as_before "nothing is left in the namespace" "$work/before" a b

# --- a whole run, with servers, probes and clients ---

if type -P redis-server >/dev/null; then
	cp "$work/light.yaml" "$work/user/"
	start as $others $tool run --out run light.yaml
	check "a user's run has an active fault" wait_until 20 active
	pid_run=$(controller)
	has "the controller keeps two capabilities" "$pid_run" $others
	has "its probes and clients: none" "$(child_named chaos-client)" "$none"
	like "and they are confined by seccomp" "Seccomp:.2" "$(cat "/proc/$(child_named chaos-client)/status")"
	has "the lab's init: CAP_SYS_ADMIN, to enter namespaces" "$(child_named chaos-lab)" sys_admin
	has "the servers: none" "$(child_named redis-server)" "$none"
	ends "the run ends" 60
	like "with its verdict" '^[01]$' "$status"
	is "with a complete record" complete \
		"$(tail -n 1 "$work/user/run/events.jsonl" | jq -r 'select(.type == "end") | .status')"
	is "that belongs to the user" $uid "$(stat -c %u "$work/user/run/report.html")"
	as_before "nothing is left of the run" "$work/before" a b
else
	skip "a whole run" "no redis-server"
fi

# --- with a capability missing ---

# refused NAME ERE COMMAND...: expects status 2, a matching message, and no change to the host.
refused()
{
	local name=$1 pattern=$2 status

	shift 2
	"$@" >"$work/out" 2>&1 </dev/null
	status=$?
	is "$name: status" 2 "$status"
	like "$name: message" "$pattern" "$(cat "$work/out")"
	as_before "$name: nothing touched" "$work/before" a b
}

refused "without CAP_NET_ADMIN" 'missing privileges: CAP_NET_ADMIN$' as sys_admin $tool inject partition --isolate netns:a
refused "without CAP_SYS_ADMIN" 'missing privileges: CAP_SYS_ADMIN$' as $own $tool inject partition --isolate netns:a
refused "without CAP_BPF" 'missing privileges: CAP_BPF$' as net_admin,perfmon $tool inject partition --isolate interface:eth0
refused "without CAP_PERFMON" 'missing privileges: CAP_PERFMON$' as bpf,net_admin $tool inject partition --isolate interface:eth0
refused "a loss without CAP_SYS_ADMIN" 'missing privileges: CAP_SYS_ADMIN$' as $own $tool inject loss 1% --from interface:eth0 --to cidr:192.0.2.2
refused "a run without CAP_SYS_ADMIN" 'missing privileges: CAP_SYS_ADMIN$' as $own $tool run --out x "$work/light.yaml"
refused "without any" 'CAP_NET_ADMIN, CAP_SYS_ADMIN$' as "$none" $tool inject partition --isolate netns:a
refused "clear without CAP_SYS_PTRACE" 'missing privileges: CAP_SYS_PTRACE$' as $others $tool clear

ip netns exec a sleep 1000 &
sleeper=$!
wait_until 5 sh -c "ip netns identify $sleeper | grep -q ."
snapshot a b >"$work/with-sleeper"
mv "$work/before" "$work/without-sleeper"
mv "$work/with-sleeper" "$work/before"
refused "another user's process without CAP_SYS_PTRACE" 'CAP_SYS_PTRACE' as $others $tool inject partition --isolate "netns:$sleeper"
start as $others,sys_ptrace $tool inject partition --isolate "netns:$sleeper"
check "with it, the process's namespace is isolated" wait_until 10 silent b 192.0.2.1
has "and it is kept, because processes are rescanned during the run" "$(controller)" $others,sys_ptrace
kill -INT "$(controller)"
ends "the partition ends" 10
kill "$sleeper"
wait "$sleeper" 2>/dev/null
mv "$work/without-sleeper" "$work/before"
as_before "nothing is left of the partition" "$work/before" a b

check "check needs none" as "$none" $tool check "$work/light.yaml"
check "targets needs none" as "$none" $tool targets
refused "a partition of an interface in another namespace" 'missing privileges: CAP_SYS_ADMIN$' \
	as $own $tool inject partition --isolate interface:a/eth0
check "clear needs three" as $others,sys_ptrace $tool clear

as $own $tool doctor --json >"$work/doctor"
is "doctor: what is missing" "CAP_DAC_READ_SEARCH CAP_SYS_ADMIN CAP_SYS_NICE CAP_SYS_PTRACE CAP_SYS_RESOURCE" \
	"$(jq -r '[.privileges.capabilities[] | select(.held | not) | .name] | sort | join(" ")' "$work/doctor")"
is "doctor: what a run lacks" CAP_SYS_ADMIN \
	"$(jq -r '.privileges.commands[] | select(.command == "run, inject") | .missing | join(" ")' "$work/doctor")"
is "doctor: what works" '[]' \
	"$(jq -c '.privileges.commands[] | select(.command | test("interface")) | .missing' "$work/doctor")"
is "doctor as root lacks nothing that a command needs" '[[]]' \
	"$("$CHAOS" doctor --json | jq -c '[.privileges.commands[].missing] | unique')"
check "doctor: faults are possible with two" as $others $tool doctor

# --- every retained capability is needed: without it, changes during a fault are not reconciled ---

dpctl=$O/tests/netns/dpctl
# attaches_new_device SET MODE NUMBER MEMBER: drops capability NUMBER in dpctl and adds a device. Returns 0 if the programs are
# attached to it, or 1 if dpctl reports an error.
attaches_new_device()
{
	local set=-all,+${1//,/,+} found

	# The background job truncates its output only later, and the last one's says "ready".
	rm -f "$work/in" "$work/err" "$work/dp"
	mkfifo -m 666 "$work/in"
	ip netns exec a setpriv --reuid=$uid --regid=$uid --clear-groups --inh-caps="$set" --ambient-caps="$set" \
		--bounding-set="$set" /run/dpctl --mode "$2" -m a=netns:/proc/self/ns/net -m b="$4" \
		--cut a,b <"$work/in" >"$work/dp" 2>"$work/err" &
	exec 7>"$work/in"
	if wait_until 10 grep -qs ready "$work/dp"; then
		[ "$3" = 0 ] || echo "without $3" >&7
		[ "$3" = 0 ] || wait_until 5 grep -q '^\.' "$work/dp"
		ip netns exec a sysctl -qw net.ipv4.ip_forward=1
		ip -n a link add br9 type bridge
		ip -n a link set br9 up
		wait_until 5 sees_change
		found=$?
	else
		found=2
	fi
	exec 7>&-
	wait
	ip -n a link del br9
	ip netns exec a sysctl -qw net.ipv4.ip_forward=0
	# Remove what dpctl no longer had the privileges to remove.
	"$CHAOS" clear >/dev/null
	[ "$found" = 0 ] || return 2
	grep -q '^a br9' "$work/dp"
}

# Either outcome: the device is attached, or an error was reported.
sees_change()
{
	echo attached >&7
	grep -q '^a br9' "$work/dp" || [ -s "$work/err" ]
}

if [ -x "$dpctl" ]; then
	install -m 755 "$dpctl" /run/dpctl
	check "own namespace: programs are attached to a new device" attaches_new_device $own tcx 0 cidr:192.0.2.2
	for cap in bpf net_admin; do
		attaches_new_device $own tcx "${number[$cap]}" cidr:192.0.2.2
		is "own namespace: not without CAP_${cap^^}" 1 $?
	done
	check "other namespaces: programs are attached to a new device" attaches_new_device $others clsact 0 netns:b
	for cap in net_admin sys_admin; do
		attaches_new_device $others clsact "${number[$cap]}" netns:b
		is "other namespaces: not without CAP_${cap^^}" 1 $?
	done
	as_before "nothing is left of those" "$work/before" a b
else
	skip "every retained capability is needed" "no $dpctl: make check-netns builds it"
fi

# --- root drops capabilities too, but its servers and commands keep root's ---

full=$(awk '/^CapEff/ { print $2 }' /proc/self/status)
# One command reports its capabilities. It appends them, because the end of the run may kill it before it has written anything.
# The other hangs as another user, so killing it needs CAP_KILL.
sed 's|^  observe:|  systems:\n    - {name: hangs, command: "exec setpriv --reuid='$uid' sleep 1000", leader: leader}\n    - {name: getcaps, command: "grep Cap /proc/self/status >>'"$work"'/cmdcaps; echo leader", leader: leader}\n  observe:|; s|roles: \[|roles: [{resource: hung, system: hangs, endpoints: [n1], every: 500ms}, {resource: cmdcaps, system: getcaps, endpoints: [n1], every: 500ms}, |' \
	"$work/light.yaml" >"$work/getcaps.yaml"
if type -P redis-server >/dev/null && [ "$(id -u)" = 0 ]; then
	# A directory in which root can write only with CAP_DAC_OVERRIDE.
	install -d -o $uid -m 700 "$work/user/private"
	# Two files: the first run must not drop anything permanently. The second has no commands, which would need
	# root's capabilities too.
	mkdir "$work/again"
	cp "$work/light.yaml" "$work/again/light.yaml"
	cd "$work/user/private" || exit
	start "$CHAOS" run "$work/getcaps.yaml" "$work/again/light.yaml"
	check "root's first run has an active fault" wait_until 20 active
	root_set=$(mask $others,dac_override,kill,setuid,setgid)
	is "the first of two runs reduces only its effective set" "$root_set" \
		"$(sets "$(controller)" | awk '{ print $3 }')"
	check "the second has an active fault" wait_until 30 second_run
	pid_run=$(controller)
	is "the controller's remaining capabilities" "0000000000000000 $root_set $root_set 0000000000000000 1 " \
		"$(sets "$pid_run")"
	check "its bounding set is reduced too" grep -q "CapBnd:.$root_set" "/proc/$pid_run/status"
	has "probes and clients: none, as nobody" "$(pgrep -x -U 65534 chaos-client | head -n 1)" "$none"
	is "servers: all of root's capabilities" "0000000000000000 $full $full 0000000000000000 0 " \
		"$(sets "$(child_named redis-server)")"
	like "commands too" "CapEff:.$full" "$(cat "$work/cmdcaps")"
	ends "both end" 60
	is "the record of both is complete" "complete complete" \
		"$(tail -qn 1 chaos-runs/*/events.jsonl | jq -r 'select(.type == "end") | .status' | xargs)"
	is "and so are the reports, written last" 2 "$(find chaos-runs -name report.html -size +0 | wc -l)"
	cd / || exit
	as_before "nothing is left of root's runs" "$work/before" a b
else
	skip "a run of root's" "no redis-server"
fi

# --- file capabilities ---

if setcap cap_net_admin,cap_sys_admin+ep $tool 2>/dev/null; then
	start setpriv --reuid=$uid --regid=$uid --clear-groups $tool inject loss 100% --from netns:a --to netns:b
	check "file capabilities are sufficient" wait_until 10 silent a 192.0.2.2
	has "and are dropped as well" "$(controller)" $others
	kill -INT "$(controller)"
	ends "it ends too" 10
	as_before "nothing is left of it either" "$work/before" a b
	setcap -r $tool
else
	skip "file capabilities" "setcap does not work here"
fi

# --- a user who attacks root ---

sleep 1000 &
victim=$!
# hostile ID: fakes a live run that never responds and whose pid is that of a root process.
hostile()
{
	setpriv --reuid=$uid --regid=$uid --clear-groups /usr/bin/python3 -c '
import fcntl, json, os, socket, sys, time
where, run, victim = sys.argv[1:]
os.makedirs(where + "/" + run, 0o700)
os.chdir(where + "/" + run)
json.dump({"pid": int(victim), "name": "x\033]0;owned\007"}, open("info.json", "w"))
s = socket.socket(socket.AF_UNIX)
s.bind("control")
s.listen(0)
lock = open("lock", "w")
fcntl.flock(lock, fcntl.LOCK_EX)
time.sleep(1000)' $mine "$1" "$victim" &
	wait_until 10 test -e "$mine/$1/lock"
}

hostile evil
evil=$!
wait_until 5 sh -c "'$CHAOS' status | grep -q evil"
mkfifo "$mine/fifo-run" 2>/dev/null
setpriv --reuid=$uid --regid=$uid --clear-groups sh -c "cd $mine && mkdir -m 700 crashed \$(printf 'esc\\033[31m') &&
	mkfifo crashed/info.json crashed/lock && ln -s /run/netns linked && ln -s /etc/passwd crashed/control"
timeout 20 "$CHAOS" status >"$work/out" 2>&1
is "status completes despite the hostile entries" 0 $?
is "and shows no control characters" 0 "$(grep -c '[[:cntrl:]]' "$work/out")"
timeout 60 "$CHAOS" clear >"$work/out" 2>&1
is "clear says that it cannot end that run" 3 $?
check "and kills no root process" kill -0 $victim
check "/run/netns is as it was" test -e /run/netns/a
kill $evil
wait $evil 2>/dev/null
"$CHAOS" clear >"$work/out" 2>&1
check "once it is dead its directory is removed" test ! -e $mine/evil
kill $victim
wait $victim 2>/dev/null
rm -rf $mine

mkdir -m 755 /run/trap
ln -s /run/trap $mine
refuses_state_dir()
{
	"$@" >"$work/out" 2>&1
	is "an unsafe state directory: refused" 3 $?
	like "an unsafe state directory: message" "$mine" "$(cat "$work/out")"
}
refuses_state_dir as $others $tool inject partition --isolate netns:a --for 1s
is "nothing was created through the symlink" "" "$(ls -A /run/trap)"
rm $mine
mkdir -m 777 $mine
chmod 777 $mine
chown $uid $mine
refuses_state_dir as $others $tool inject partition --isolate netns:a --for 1s
rm -r $mine
as_before "nothing is left in the end" "$work/before" a b

finish
