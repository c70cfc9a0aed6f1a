#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# discover.sh: `chaos targets` on real namespaces, cgroups, sockets and processes with odd names.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root

a=disca$$ b=discb$$ empty=disce$$ left=/run/netns/discl$$
# Selectors by address search the whole host, so no other test may have this subnet.
net=100.$((64 + $$ / 256 % 64)).$(($$ % 256))
tmp=$(mktemp -d)
bg=()
v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
group=$v2/disc$$.service

cleanup()
{
	local ns

	# Kill their descendants too.
	for ns in $a $b $empty; do
		ip netns pids "$ns" 2>/dev/null | xargs -r kill -9 2>/dev/null
	done
	kill_own KILL "${bg[@]}"
	wait_gone 60 "${bg[@]}"
	[ -z "$v2" ] || rmdir "$group/in side" "$group" 2>/dev/null
	for ns in $a $b $empty; do
		ip netns del "$ns" 2>/dev/null
	done
	rm -f "$left"
	rm -rf "$tmp"
}
trap cleanup EXIT

for ns in $a $b $empty; do
	ip netns add "$ns"
	ip -n "$ns" link set lo up
done
ip -n "$a" link add eth0 type veth peer name eth0 netns "$b"
ip -n "$a" addr add "$net.1/24" dev eth0
ip -n "$b" addr add "$net.2/24" dev eth0
ip -n "$a" link set eth0 up
ip -n "$b" link set eth0 up

# in_ns NETNS COMMAND...: runs the command in the background; its pid is in $!.
in_ns()
{
	ip netns exec "$@" </dev/null >/dev/null 2>&1 &
	bg+=($!)
	disown # suppresses bash's job message
}

json()
{
	"$CHAOS" targets --json "$@"
}

# process PID: prints its JSON object from the listing.
process()
{
	json "pid:$1" | jq -c ".namespaces[].groups[].processes[] | select(.pid == $1)"
}

# found SELECTOR: prints the matching pids in ascending order.
found()
{
	json "$1" | jq -r '[.namespaces[].groups[].processes[].pid] | sort | join(" ")'
}

refused()
{
	local name=$1 ere=$2 out

	shift 2
	out=$("$CHAOS" targets "$@" 2>&1)
	is "$name: exit status 2" 2 $?
	like "$name: the message" "$ere" "$out"
}

# --- sockets and their owners ---------------------------------------------------------------------

in_ns "$a" socat TCP4-LISTEN:7001,reuseaddr,fork SYSTEM:'sleep 1000'
server=$!
in_ns "$a" socat -u "UDP4-RECV:7002,bind=$net.1" OPEN:/dev/null
udp=$!
wait_until 60 ip netns exec "$b" socat -u OPEN:/dev/null "TCP4:$net.1:7001"
in_ns "$b" socat "TCP4:$net.1:7001" EXEC:'sleep 1000'
client=$!
connected()
{
	process "$client" | jq -en 'input | .peers | length == 1'
}
check "the client connects" wait_until 60 connected
wait_until 60 eval 'ip netns exec "$a" ss -Hlun | grep :7002'

is "a TCP listener" '["tcp:7001"]' "$(process "$server" | jq -c .listens)"
is "a UDP socket bound to one address" "[\"udp:$net.1:7002\"]" "$(process "$udp" | jq -c .listens)"
is "a client and its peer" "[[\"$net.1:7001\",false,1]]" \
	"$(process "$client" | jq -c '[.peers[] | [.remote, .accepted, .connections]]')"
accepted()
{
	json "tree:$server" | jq -en --arg peer "$net.2" 'input | [.namespaces[].groups[].processes[].peers[]?] | any(.remote == $peer)'
}
check "an accepted connection belongs to the server's child" wait_until 60 accepted
is "a namespace's devices and addresses" "[\"$net.1/24\"]" \
	"$(json "netns:$a" | jq -c '.namespaces[0].devices[] | select(.name == "eth0") | .addresses | map(select(contains(".")))')"
is "by address" "netns:$b" "$(json "cidr:$net.2/32" | jq -r '.namespaces[].selector')"
is "by device" "netns:$b" "$(json interface:"$b"/eth0 | jq -r '.namespaces[].selector')"
is "a namespace without a process" 0 "$(json "netns:$empty" | jq '.namespaces[0].n_processes')"
like "it is in the tree" "netns:$empty \(no process\)" "$("$CHAOS" targets)"
like "the tree has the listener" "socat .* tcp:7001" "$("$CHAOS" targets "netns:$a")"
like "the tree has the peer" "socat .*-> $net.1:7001" "$("$CHAOS" targets "netns:$b")"

# --- odd names ------------------------------------------------------------------------------------

sleep=$(command -v sleep)
# No other test may have a process with one of these names.
odd=("a) S (b" $'new\nline' $'esc\e[1Jape' "unicode-é" $'no\xffutf8' "-rf" "%s%n")
for name in "${odd[@]}"; do
	cp "$sleep" "$tmp/$name"
	in_ns "$empty" "$tmp/$name" 1000
	wait_until 60 eval '[ "$(</proc/$!/comm)" = "$name" ]' # wait until ip netns exec has executed it
	is "found by its name: $(printf %q "$name")" "$!" "$(found "comm:$name")"
done
out=$("$CHAOS" targets "netns:$empty")
is "each process has one line" ${#odd[@]} "$(grep -c root <<<"$out")"
is "no terminal control characters are printed" "" "$(tr -d '\n[:print:]\200-\377' <<<"$out")"
like "newline" 'new\\nline' "$out"
like "bytes that are not UTF-8" 'no\\xffutf8' "$out"
is "the JSON has the exact name" $'new\nline' \
	"$(json "netns:$empty" | jq -r '.namespaces[].groups[].processes[].comm | select(contains("line"))')"
json >"$tmp/all.json"
check "the full listing is valid JSON" jq -en 'input | .namespaces | length >= 4' "$tmp/all.json"

# --- other selectors ------------------------------------------------------------------------------

in_ns "$empty" setpriv --reuid=65534 --clear-groups "$sleep" 1001.$$
user=$!
wait_until 60 test "/proc/$user/exe" -ef "$sleep"
wait_until 60 grep -qz 1001.$$ "/proc/$user/cmdline"
like "by user" "(^| )$user( |$)" "$(found user:nobody)"
is "by arguments" "$user" "$(found "args:*sleep 1001.$$")"
is "by executable" "${#odd[@]}" "$(for n in "${odd[@]}"; do found "exe:$tmp/$n"; done | wc -w)"

if [ -n "$v2" ] && mkdir "$group" "$group/in side" 2>/dev/null; then
	echo "$user" >"$group/in side/cgroup.procs"
	echo "$server" >"$group/cgroup.procs"
	both=$(printf '%s\n' "$user" "$server" | sort -n | xargs)
	is "by cgroup, with its descendants" "$both" "$(found "cgroup:/disc$$.service")"
	is "by the cgroup's directory" "$user" "$(found "cgroup:$group/in side")"
	is "by unit" "$both" "$(found "unit:disc$$")"
	is "the cgroup id is its inode number" "$(stat -c %i "$group/in side")" \
		"$(process "$user" | jq .cgroup_id)"
	like "the tree groups by unit" "unit:disc$$.service" "$("$CHAOS" targets "netns:$a")"
else
	skip "by cgroup and unit" "no v2 cgroup hierarchy that can be written to"
fi

# --- errors ---------------------------------------------------------------------------------------

in_ns "$empty" python3 -c 'import threading, time
t = threading.Thread(target=time.sleep, args=(1000,), daemon=True)
t.start()
open("'"$tmp"'/tid", "w").write(str(t.native_id) + "\n")
t.join()'
threads=$!
wait_until 60 grep -q . "$tmp/tid"
refused "a thread" "is a thread of process $threads \(python3" "pid:$(cat "$tmp/tid")"
true &
gone=$!
wait "$gone"
refused "no such process" "no process $gone" "pid:$gone"
refused "no such pid" "4194304. is not a valid process id" pid:4194304
refused "no such name" "did you mean .socat." comm:socta
refused "no such namespace" "did you mean .$a." "netns:${a}x"
refused "no such kind" "did you mean .comm:" com:socat
out=$(sh -c 'exec "$CHAOS" targets pid:$$' 2>&1)
is "chaos itself: exit status 2" 2 $?
like "chaos itself: the message" "is chaos itself" "$out"

touch "$left"
"$CHAOS" targets >/dev/null
is "a namespace that is not mounted disturbs nothing" 0 $?
is "and is counted" true "$(json | jq '.skipped.malformed >= 1')"
if setpriv --reuid=65534 --clear-groups test -x "$CHAOS"; then
	setpriv --reuid=65534 --clear-groups "$CHAOS" targets >"$tmp/out" 2>&1
	is "without root: it lists what is readable" 0 $?
	like "without root: it reports what is not" "permission denied" "$(cat "$tmp/out")"
else
	skip "without root" "another user may not run $CHAOS"
fi

# Processes that exit while they are being read.
churn()
{
	local i

	for ((i = 0; i < 400; i++)); do
		/bin/true
	done
}
churn &
churner=$!
bad=0 runs=0
while ! gone "$churner"; do
	"$CHAOS" targets --json >"$tmp/churn.json" && jq -en input "$tmp/churn.json" >/dev/null || bad=$((bad + 1))
	runs=$((runs + 1))
done
is "while processes start and exit ($runs times)" 0 $bad
finish
