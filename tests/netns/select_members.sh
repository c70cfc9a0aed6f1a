#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# The members of one selector can be on different sides of a partition. The members are five processes that keep
# connecting to each other.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v python3 >/dev/null || skip_all "python3 is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/members-test-XXXXXX") || exit 1
ns=members$$ run=
cleanup()
{
	if [ "$run" ]; then
		kill -INT "$run" 2>/dev/null
		wait "$run" 2>/dev/null
	fi
	disown -a
	ip netns pids "$ns" 2>/dev/null | xargs -r kill -9
	ip netns del "$ns" 2>/dev/null
	rm -rf "$tmp"
}
trap cleanup EXIT
trap 'exit 1' HUP INT TERM

cat >"$tmp/member.py" <<'END'
# member.py DIR NUMBER: writes the numbers that it reaches, its own too, to DIR/NUMBER.
import os, socket, sys, time
directory, own = sys.argv[1], int(sys.argv[2])
server = socket.create_server(("127.0.0.1", 7000 + own), backlog=1000)
server.setblocking(False)
while True:
    reached = str(own)
    for other in [n for n in range(1, 6) if n != own]:
        try:
            while True:
                server.accept()[0].close()
        except BlockingIOError:
            pass
        try:
            socket.create_connection(("127.0.0.1", 7000 + other), timeout=0.15).close()
            reached += str(other)
        except OSError:
            pass
    with open(f"{directory}/{own}.new", "w") as f:
        f.write("".join(sorted(reached)) + "\n")
    os.rename(f"{directory}/{own}.new", f"{directory}/{own}")
    time.sleep(0.05)
END
add_netns "$ns"
ip -n "$ns" link set lo up
# Members are ordered by pid. Pids can wrap around, so the numbers are assigned after the processes have started.
pids=()
for _ in 1 2 3 4 5; do
	{
		file=$tmp/number.$BASHPID
		wait_until 60 test -s "$file"
		exec ip netns exec "$ns" python3 "$tmp/member.py" "$tmp" "$(cat "$file")"
	} &
	pids+=($!)
done
i=0
for pid in $(printf '%s\n' "${pids[@]}" | sort -n); do
	echo $((++i)) >"$tmp/number.$pid"
done
for i in 1 2 3 4 5; do
	wait_until 60 test -s "$tmp/$i"
done

# sees SETS: succeeds if SETS lists what each process currently reaches.
sees()
{
	[ "$(cat "$tmp"/[1-5] | paste -sd ' ')" = "$1" ]
}
# check_partition NAME PARTITION SETS
check_partition()
{
	cat >"$tmp/cut.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: members}
spec:
  duration: 10m
  endpoints: {all-five: {process: {args: '*$tmp/member.py*'}}}
  faults: [{name: cut, at: 0s, partition: {$2}}]
END
	"$CHAOS" run -o "$tmp/run" "$tmp/cut.yaml" >"$tmp/out" 2>&1 &
	run=$!
	check "$1" wait_until 60 sees "$3"
	sees "$3" || diag "$(cat "$tmp"/[1-5] | paste -sd ' ')" "$(cat "$tmp/out")"
	kill -INT $run
	wait $run 2>/dev/null
	run=
	rm -rf "$tmp/run"
	wait_until 60 sees "12345 12345 12345 12345 12345" || fail "$1: healed"
}
check "all reach all" wait_until 60 sees "12345 12345 12345 12345 12345"
check_partition "halves" "halves: all-five/*" "123 123 123 45 45"
check_partition "a bridge" "bridge: all-five/*" "12345 123 123 145 145"
sed 's|partition: .*|partition: {isolate: {random: 2, of: all-five/*}}}]|' "$tmp/cut.yaml" >"$tmp/random.yaml"
like "two at random" 'cut: partition: isolates python3-[0-9]+,python3-[0-9]+$' "$("$CHAOS" check "$tmp/random.yaml" 2>&1)"
sed "s,all-five/.,all-four/*," "$tmp/cut.yaml" >"$tmp/wrong.yaml"
like "an unknown endpoint" "wrong.yaml:7:[0-9]+: .all-four/\*.: no .all-four. in .endpoints." "$("$CHAOS" check "$tmp/wrong.yaml" 2>&1)"
finish
