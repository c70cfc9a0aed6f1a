#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# soak.sh: a leak test that lasts MINUTES (60). A partition is active for half of each second, the target gains and
# loses a device each second, and the controller is killed at the end of each minute. Its resources and the kernel's
# must not grow: the last minute is compared with the first. No other chaos run may be active on this host. `make soak`
# runs it; `make test` does not.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_chaos
: "${MINUTES:=60}"

make_pair
# Each second, adds a veth pair with its own address between a and b, and removes the fourth newest.
churn()
{
	local i

	for ((i = 0; ; i++)); do
		sleep 1
		ip link add "s$i" netns a type veth peer name "s$i" netns b
		ip -n a addr add "198.51.100.$((i % 250 + 1))/32" dev "s$i"
		ip -n a link set "s$i" up
		ip -n b link set "s$i" up
		ip -n a link del "s$((i - 3))" 2>/dev/null
	done
}

# held KIND: prints the ids of the BPF objects of this KIND (prog, map, link) that the controller has open.
held()
{
	cat "/proc/$pid"/fdinfo/* 2>/dev/null | awk -v k="$1_id:" '$1 == k { print $2 }' | sort -un
}

# existing KIND: prints the ids of all such objects in the kernel.
existing()
{
	bpftool "$1" show | awk -F: '/^[0-9]+:/ { print $1 }' | sort -un
}

freed()
{
	local kind

	for kind in prog map link; do
		[ -z "$(comm -12 <(sort "$work/held.$kind") <(existing "$kind" | sort))" ] || return 1
	done
}

# measure: descriptors, programs, maps and private memory (KiB) of the controller.
measure()
{
	echo "$(find "/proc/$pid/fd" -mindepth 1 | wc -l) $(held prog | wc -l) $(held map | wc -l)" \
		"$(awk '/^Private/ { n += $2 } END { print n }' "/proc/$pid/smaps_rollup")"
}

snapshot a b >"$work/before"
churn &
churn_pid=$!
for ((minute = 1; minute <= MINUTES; minute++)); do
	start "$CHAOS" inject partition --isolate netns:a --every 1s --for 500ms
	if ! wait_until 10 silent a 192.0.2.2; then
		fail "minute $minute: the fault is active" "$(cat "$work/out")"
		break
	fi
	sleep $((60 - SECONDS % 60))
	for kind in prog map link; do
		held $kind >"$work/held.$kind"
	done
	measure >"$work/now.figures"
	[ -s "$work/first.figures" ] || cp "$work/now.figures" "$work/first.figures"
	diag "minute $minute: descriptors, programs, maps, KiB: $(cat "$work/now.figures")"
	! freed || fail "minute $minute: its programs, maps and links are seen while it runs"
	kill -KILL "$pid"
	wait "$pid" 2>/dev/null
	wait_until 1 can_ping a 192.0.2.2 || fail "minute $minute: traffic passes after SIGKILL"
	wait_until 10 freed || fail "minute $minute: the kernel has freed its programs, maps and links"
done
kill $churn_pid
wait $churn_pid 2>/dev/null
ip -n a -o link | awk -F'[ :@]+' '$2 ~ /^s[0-9]/ { print $2 }' | xargs -rn 1 ip -n a link del
"$CHAOS" clear >"$work/clear" 2>&1
read -r fds progs maps kib <"$work/first.figures"
read -r fds_now progs_now maps_now kib_now <"$work/now.figures"
check "descriptors: $fds, then $fds_now" test "$fds_now" -le $((fds + 3))
check "programs: $progs, then $progs_now" test "$progs_now" -le $((progs + 1))
check "maps: $maps, then $maps_now" test "$maps_now" -le $((maps + 1))
check "private memory: $kib KiB, then $kib_now KiB" test "$kib_now" -le $((kib * 5 / 4))
as_before "nothing is left" "$work/before" a b
finish
