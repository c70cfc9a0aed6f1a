#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# rcu_expedited.sh: chaos writes the host-wide /sys/kernel/rcu_expedited only if --rcu-expedited allows it, and reports it.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

knob=/sys/kernel/rcu_expedited
[ -e $knob ] || { skip "rcu_expedited" "the kernel has no $knob"; finish; }

trap 'seq -f "netns del dp$$-%g" 10 | ip -force -batch - 2>/dev/null; dp_cleanup' EXIT

# Enough devices for chaos to want expedited grace periods.
for i in {1..10}; do
	add_netns "dp$$-$i" && ip -n "dp$$-$i" link add eth0 type veth peer name eth1 &&
		ip -n "dp$$-$i" addr add "10.77.0.$i/24" dev eth0 && ip -n "dp$$-$i" link set eth0 up
done
cat >"$dp_dir/x.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: rcu}
spec:
  duration: 200ms
  endpoints:
$(seq 10 | sed "s/.*/    e&: {netns: dp$$-&}/")
  faults:
    - {name: lossy, at: 0s, for: 100ms, loss: 1%, from: [$(seq -s, -f 'e%g' 10)]}
END

# outcome VALUE OPTION...: runs the experiment with a private file, which contains VALUE, mounted over the real one. Prints
# whether chaos wrote to the file, and how often it reported that.
outcome()
{
	local state=written

	rm -rf "$dp_dir/out"
	echo "$1" >"$dp_dir/knob"
	touch -d @1 "$dp_dir/knob"
	# shellcheck disable=SC2016
	unshare -m sh -c 'mount --bind "$0" "$1" && shift && exec "$@"' "$dp_dir/knob" $knob \
		"$CHAOS" run --no-report -o "$dp_dir/out" "${@:2}" "$dp_dir/x.yaml" >"$dp_dir/log" 2>&1 || cat "$dp_dir/log"
	[ "$(stat -c %Y "$dp_dir/knob")" != 1 ] || state=untouched
	echo "$state $(grep -c $knob "$dp_dir/log")"
}

is "on a host it is written and reported by default" "written 1" "$(outcome 0)"
check "the log of the run records it" grep -q $knob "$dp_dir/out/chaos.log"
is "off: it is never written" "untouched 0" "$(outcome 0 --rcu-expedited off)"
is "off: not even to reset the value of a killed run" "untouched 0" "$(outcome 25448 --rcu-expedited off)"
is "a run of the agent does not write it by default" "untouched 0" "$(outcome 0 --node n1)"
is "a run of the agent writes it on request" "written 1" "$(outcome 0 --node n1 --rcu-expedited=on)"

# few_devices OPTION...: prints whether a fault between two namespaces wrote to the file, by the time that it has ended.
few_devices()
{
	echo 0 >"$dp_dir/knob"
	touch -d @1 "$dp_dir/knob"
	# shellcheck disable=SC2016
	unshare -m sh -c 'mount --bind "$0" "$1" && shift && exec "$@"' "$dp_dir/knob" $knob \
		"$CHAOS" inject partition --from "netns:dp$$-1" --to "netns:dp$$-2" --allow-idle "$@" >"$dp_dir/log" 2>&1
	[[ $* != *--detach* ]] || "$CHAOS" stop "dp$$" >/dev/null
	if [ "$(stat -c %Y "$dp_dir/knob")" = 1 ]; then echo untouched; else echo written; fi
}

is "a few devices do not need it" untouched "$(few_devices --for 100ms)"
is "a detached fault sets it for a few too" written "$(few_devices --for 1m --detach --name "dp$$")"
check "and says so" grep -q $knob "$dp_dir/log"
is "unless it is off" untouched "$(few_devices --for 1m --detach --name "dp$$" --rcu-expedited off)"
finish
