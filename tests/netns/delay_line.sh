#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# delay_line.sh: the user-space delay line on a real TAP device: ordering, timing, VLAN headers, queue limits and
# shutdown.
. "$(dirname "$0")/../lib/tap.sh"

need_root
TAPQCTL=$O/tests/netns/tapqctl
TAPQ_PATH=$O/tests/netns/tapq_path.bpf.o
for tool in "$TAPQCTL" "$TAPQ_PATH"; do
	[ -e "$tool" ] || skip_all "no $tool: make check-netns builds it"
done
[ -c /dev/net/tun ] || skip_all "no /dev/net/tun"

dir=$(mktemp -d)
A=tapq$$-a B=tapq$$-b
ctl_pid=''

cleanup()
{
	[ -z "$ctl_pid" ] || kill "$ctl_pid" 2>/dev/null
	for ns in "$A" "$B"; do
		ip netns pids "$ns" 2>/dev/null | xargs -r kill 2>/dev/null
		ip netns del "$ns" 2>/dev/null
	done
	rm -rf "$dir"
}
trap cleanup EXIT
trap 'exit 1' INT TERM HUP

in_a()
{
	ip netns exec "$A" "$@"
}

tapqctl()
{
	in_a "$TAPQCTL" "$@" 2>&1
}

# ctl_start VERB...: starts tapqctl in the background and sets line_pid to the delay line's process.
ctl_start()
{
	rm -f "$dir/in" "$dir/out"
	mkfifo "$dir/in" "$dir/out"
	# With exec, $! is tapqctl itself.
	(exec ip netns exec "$A" "$TAPQCTL" "$@" <"$dir/in" >"$dir/out") &
	ctl_pid=$!
	exec {ctl_in}>"$dir/in" {ctl_out}<"$dir/out"
	read -r -t 60 line_pid _ <&"$ctl_out"
}

ctl()
{
	local response

	echo "$1" >&"$ctl_in"
	read -r -t 60 response <&"$ctl_out"
	echo "$response"
}

# tapqctl exits at the end of its input.
ctl_stop()
{
	exec {ctl_in}>&- {ctl_out}<&-
	wait "$ctl_pid" 2>/dev/null
	ctl_pid=''
}

# field NAME LINE: the word after NAME.
field()
{
	awk -v name="$1" '{ for (i = 1; i < NF; i++) if ($i == name) print $(i + 1) }' <<<"$2"
}

# started: succeeds if the delay line's process ignores SIGHUP, SIGINT and SIGTERM, which it does after closing descriptors.
started()
{
	(((0x$(sed -n 's/^SigIgn:\t//p' "/proc/$line_pid/status") & 0x4003) == 0x4003))
}

no_device()
{
	! ip -n "$A" link show tapq0
}

for ns in "$A" "$B"; do
	ip netns add "$ns" || { fail "namespaces"; finish; }
done
ip -n "$A" link set lo up

# --- crafted frames ---

out=$(tapqctl order 5000 200 50)
like "5000 frames, many of equal due time, are released in order, none early" "^received 5000 disorder 0 early 0 " "$out"
diag "in a burst: $out"
out=$(tapqctl order 3000 200 0)
like "3000 frames with the same due time are released in arrival order" "^received 3000 disorder 0 early 0 " "$out"
out=$(tapqctl steady 1000 2000 10)
like "a frame every 2 ms, delayed by 10 ms" "^received 1000 disorder 0 early 0 " "$out"
diag "one by one: $out"

is "the frame's own VLAN tag is kept after ours" "tci 2abc proto 8100 tci 2064 payload same" "$(tapqctl tag 8100 2064)"
is "so is an 802.1ad tag" "tci 2abc proto 88a8 tci fff payload same" "$(tapqctl tag 88a8 fff)"
is "a flush releases all frames in order, and the delay line continues" "before 0 after 500 took ok again 1" "$(tapqctl flush 500)"
is "overflow of the packet limit is counted" "queued ok overflowed 200 received 200 bytes ok" "$(tapqctl limit packets)"
is "and overflow of the byte limit" "queued ok overflowed 200 received 200 bytes ok" "$(tapqctl limit bytes)"
out=$(tapqctl hostile 5000)
like "malformed frames are counted and dropped, and the delay line continues" "malformed [1-9][0-9]* lost 0 again 1" "$out"
is "all of them were read" "$(field sent "$out")" "$(field read "$out")"

# --- shutdown ---

is "the death of its process is detected and reported, and the device is removed" "exit_fd 0 1 flush ESRCH device gone" "$(tapqctl crash)"
ctl_start stay
check "the delay line ignores terminal signals" wait_until 60 started
check "the TAP exists" ip -n "$A" link show tapq0
is "it has no address" "" "$(ip -n "$A" -br addr show tapq0 | awk '{ print $3 }')"
is "the delay line has three descriptors of its own" 6 "$(find "/proc/$line_pid/fd" -type l | wc -l)"
kill -INT "$line_pid" && kill -TERM "$line_pid" && kill -HUP "$line_pid"
is "terminal signals do not terminate it" alive "$(gone "$line_pid" && echo gone || echo alive)"
kill -9 "$ctl_pid"
wait "$ctl_pid" 2>/dev/null
check "kill -9 of the controller terminates it" wait_gone 60 "$line_pid"
check "and removes the TAP" wait_until 60 no_device
ctl_stop
ctl_start stay
ctl_stop
check "a normal exit of the controller terminates it" wait_gone 60 "$line_pid"
check "and removes the TAP" wait_until 60 no_device

# --- real traffic: a's egress is delayed by 20 ms ---

ip -n "$A" link add eth0 type veth peer name eth0 netns "$B"
i=0
for ns in "$A" "$B"; do
	i=$((i + 1))
	ip -n "$ns" link set lo up
	ip -n "$ns" addr add "10.79.0.$i/24" dev eth0
	ip -n "$ns" addr add "fd79::$i/64" dev eth0 nodad
	ip -n "$ns" link set eth0 up
	# Not every kernel has VLAN devices.
	ip -n "$ns" link add link eth0 name eth0.7 type vlan id 7 2>/dev/null || continue
	ip -n "$ns" addr add "10.79.7.$i/24" dev eth0.7
	ip -n "$ns" link set eth0.7 up
done
head -c 40000000 /dev/urandom >"$dir/sent"
sum=$(sha256sum <"$dir/sent")

# transfer ADDRESS FAMILY: prints the checksum of what b receives from a.
transfer()
{
	local server

	# socat truncates the file only once it has accepted a connection.
	rm -f "$dir/got"
	ip netns exec "$B" timeout 120 socat -u "TCP$2-LISTEN:7000,reuseaddr" "OPEN:$dir/got,creat,trunc" &
	server=$!
	wait_until 60 listening || return
	in_a timeout 120 socat -u "OPEN:$dir/sent" "TCP$2:$1:7000"
	wait "$server"
	sha256sum <"$dir/got"
}

listening()
{
	[ -n "$(ip netns exec "$B" ss -Hltn 'sport = 7000')" ]
}

ctl_start path "$TAPQ_PATH" eth0 20
# Other load only adds to a round trip, so the minimum of many is the delay itself.
rtt=$(in_a ping -c 100 -i 0.03 -W 60 -q 10.79.0.2 | sed -n 's|^rtt.* = \([0-9]*\).*|\1|p')
check "the fastest of 100 pings is delayed once, by 20 ms ($rtt)" test "${rtt:-0}" -ge 20 -a "${rtt:-0}" -lt 40
is "TCP over IPv4 arrives intact" "$sum" "$(transfer 10.79.0.2 4)"
out=$(ctl stats)
diag "$out"
frames=$(field released "$out")
check "GSO packets were not segmented: $frames frames for 40 MB" test "${frames:-99999}" -lt 20000
is "TCP over IPv6 too" "$sum" "$(transfer '[fd79::2]' 6)"
if ip -n "$A" link show eth0.7 >/dev/null 2>&1; then
	is "and in a VLAN" "$sum" "$(transfer 10.79.7.2 4)"
else
	skip "and in a VLAN" "this kernel has no VLAN devices"
fi
out=$(ctl stats)
diag "$out"
is "nothing was lost" 0 "$(field lost "$out")"
# The counters are not read atomically, so they can disagree while a frame passes.
balanced()
{
	out=$(ctl stats)
	[ "$(field read "$out")" = $(($(field released "$out") + $(field queued "$out"))) ]
}
check "every frame was released or is still queued" wait_until 60 balanced
kill -9 "$line_pid"
check "kill -9 of the delay line removes its TAP" wait_until 60 no_device
exec {ctl_in}>&-
wait "$ctl_pid" 2>/dev/null
ctl_pid=''
exec {ctl_out}<&-

finish
