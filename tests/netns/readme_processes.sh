#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# readme_processes.sh: README.md's examples for processes and systemd units work as described: two processes are
# partitioned on lo, a unit loses part of what it sends, and nothing else is affected. The test uses a private network
# namespace as the host.
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in socat python3; do
	command -v $program >/dev/null || skip_all "no $program"
done
[ "${CHAOS_OWN_NET-}" ] || CHAOS_OWN_NET=1 exec unshare --net "$0" "$@"
# shellcheck source=tests/netns/tools/readme.sh
. "$(dirname "$0")/tools/readme.sh"
ip link set lo up
# Packets that the delay line reinjects on lo have a local source address.
echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter

tmp=$(mktemp -d) bg=() unit='' slice=''

cleanup()
{
	kill_own KILL "${bg[@]}"
	[ -z "$unit" ] || wait_until 60 rmdir "$unit"
	[ -z "$slice" ] || rmdir "$slice" 2>/dev/null
	rm -rf "$tmp"
}
trap cleanup EXIT

# The names come from README, so any other process with such a name on this host would be affected too.
for name in shop-web shop-db; do
	! pgrep -x $name >/dev/null || skip_all "a process $name is there already"
	cp "$(command -v socat)" "$tmp/$name"
done

# echoes PORT [SECONDS]: succeeds if a connection is established and echoes what is sent.
echoes()
{
	timeout "${2-30}" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && echo hello >&3 && read -r line <&3' "$1" 2>/dev/null
}
accepts()
{
	timeout 30 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0"' "$1" 2>/dev/null
}
silent()
{
	! echoes "$1" 1
}

# --- a partition between two processes -----------------------------------------------------------------

# shop-web forwards to shop-db. A third server is not selected.
"$tmp/shop-db" TCP-LISTEN:7002,fork,reuseaddr EXEC:cat >/dev/null 2>&1 &
bg+=($!)
"$tmp/shop-web" TCP-LISTEN:7001,fork,reuseaddr TCP:127.0.0.1:7002 >/dev/null 2>&1 &
bg+=($!)
socat TCP-LISTEN:7003,fork,reuseaddr EXEC:cat >/dev/null 2>&1 &
bg+=($!)
check "all are reachable" wait_until 60 eval 'echoes 7001 && echoes 7002 && echoes 7003'
if readme_line 'comm:shop-web .*comm:shop-db' && readme_run; then
	check "processes: shop-web does not get through to shop-db" silent 7001
	check "processes: others reach shop-web" accepts 7001
	check "processes: others reach shop-db" echoes 7002
	check "processes: others reach others" echoes 7003
	check "processes: ping on lo" ping -n -q -c 1 -W 30 127.0.0.1
	readme_end
	check "processes: healed" wait_until 60 echoes 7001
fi

# --- a unit ----------------------------------------------------------------------------------------------

v2=$(awk '$0 ~ / - cgroup2 / { print $5; exit }' /proc/self/mountinfo)
! mkdir "${v2:-/none}/system.slice" 2>/dev/null || slice=$v2/system.slice
if ! mkdir "${v2:-/none}/system.slice/shop-app.service" 2>/dev/null; then
	skip "a unit" "no v2 cgroup of that name can be made"
	finish
fi
unit=$v2/system.slice/shop-app.service

# Counts datagrams until one contains "end" and no more arrive. The receive buffer is large enough for all of them.
cat >"$tmp/count" <<'EOT'
import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, 33, 8 << 20)  # SO_RCVBUFFORCE
s.bind(("127.0.0.1", 7010))
print("ready", flush=True)
n = 0
try:
    while True:
        if s.recv(100) == b"end":
            s.settimeout(0.5)
        else:
            n += 1
except socket.timeout:
    print(n, flush=True)
EOT
# Sends 4000 datagrams for each input line, slowly enough that no queue overflows.
cat >"$tmp/send" <<'EOT'
import socket
import sys
import time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
for line in sys.stdin:
    for i in range(4000):
        s.sendto(b"x", ("127.0.0.1", 7010))
        if i % 20 == 0:
            time.sleep(0.001)
    print("sent", flush=True)
EOT
mkfifo "$tmp/app" "$tmp/other"
exec {app}<>"$tmp/app" {other}<>"$tmp/other"
bash -c 'echo $$ >"$1/cgroup.procs" && exec python3 "$2/send"' _ "$unit" "$tmp" <"$tmp/app" >"$tmp/app.out" 2>&1 &
bg+=($!)
python3 "$tmp/send" <"$tmp/other" >"$tmp/other.out" 2>&1 &
bg+=($!)

# arrived NAME FD: triggers that sender, and prints how many of its datagrams arrive.
arrived()
{
	local counter

	: >"$tmp/count.out"
	python3 "$tmp/count" >"$tmp/count.out" 2>&1 &
	counter=$!
	: >"$tmp/$1.out"
	wait_until 60 grep -q ready "$tmp/count.out" && echo go >&"$2" && wait_until 60 grep -q sent "$tmp/$1.out"
	python3 -c 'import socket; socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"end", ("127.0.0.1", 7010))'
	wait $counter
	sed -n 2p "$tmp/count.out"
}
in_unit()
{
	grep -q . "$unit/cgroup.procs"
}
check "a process is in the unit" wait_until 60 in_unit
if readme_line 'unit:shop-app' && readme_run; then
	n=$(arrived app $app)
	# 10 % of 4000, within 5 standard deviations.
	check "unit: of 4000 that it sends, 400 do not arrive ($((4000 - n)))" test "$n" -ge 3505 -a "$n" -le 3695
	is "unit: all datagrams of another process arrive" 4000 "$(arrived other $other)"
	readme_end
	is "unit: healed" 4000 "$(arrived app $app)"
fi
finish
