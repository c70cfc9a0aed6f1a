#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# A detached fault with a name is replaced without a gap, and stopped by that name.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

name=link$$ other=other$$
# shellcheck disable=SC2317 # called on exit
pair_cleanup()
{
	"$CHAOS" stop "$name" >/dev/null 2>&1
	"$CHAOS" stop "$other" >/dev/null 2>&1
}
detach()
{
	"$CHAOS" inject "$@" --from "netns:$A" --to "netns:$B" --for 4m --detach --rcu-expedited on 2>&1
}
runs()
{
	"$CHAOS" status | grep -c "^$1-"
}
pings()
{
	ip netns exec "$A" ping -nqc1 -W"$1" 192.0.2.2 >/dev/null
}

check "the link works" pings 60
"$CHAOS" inject partition --from "netns:$A" --to "netns:$B" --for 4m --detach --name "$name" >/dev/full 2>/dev/null
is "a fault whose name cannot be printed is ended" "3 0" "$? $(runs "$name")"
is "--id names a dns fault" "$other" "$(detach dns nxdomain --name db.example --id "$other")"
is "--detach prints the name" "$name" "$(detach partition --name "$name")"
ip netns exec "$A" ping -nq -i 0.002 192.0.2.2 >"$tmp/ping" &
pinger=$!
bg+=($!)
for fault_args in "loss 100%" partition "loss 100%"; do
	# shellcheck disable=SC2086 # the fault and its value
	is "$fault_args replaces it" "$name" "$(detach $fault_args --name "$name")"
done
like "an invalid fault is refused" "out of range" "$(detach loss 200% --name "$name")"
kill -INT $pinger
wait $pinger
like "no packet has passed meanwhile" "[1-9][0-9]* packets transmitted, 0 received" "$(cat "$tmp/ping")"
is "one run has the name" 1 "$(runs "$name")"

like "--after warns of its gap" "warning: .*--after" "$(detach loss 100% --after 1kb --name "$name")"
for n in 1 2; do
	detach loss 100% --connections 30% --name "$name" --out "$tmp/ratio$n" >/dev/null
done
seed_of()
{
	grep -om1 '"seed": *"\?[0-9]*' "$tmp/$1/events.jsonl" || echo "none in $1"
}
is "a replacement has the same seed, and so the same connections" "$(seed_of ratio1)" "$(seed_of ratio2)"

detach ttl 9 --name "$name" >/dev/null
check "the earlier fault is gone" pings 60
like "it is stopped by its name" "ended; ttl" "$("$CHAOS" stop "$name")"
is "only that one" "0 1" "$(runs "$name") $(runs "$other")"

"$CHAOS" inject ttl 9 --from "netns:$A" --to "netns:$B" --for 10m --detach --name "$name" 3>"$tmp/inherited" >/dev/null
is "a detached fault closes the descriptors of its caller" "" "$(find /proc/[0-9]*/fd -lname "$tmp/inherited" 2>/dev/null)"
printf '%s\n' "apiVersion: netchaos.dev/v1alpha1" "kind: Experiment" "metadata: {name: $name}" \
	"spec: {duration: 10m, lab: {nodes: {n1: {run: sleep 600}}}}" >"$tmp/same.yaml"
"$CHAOS" run "$tmp/same.yaml" --out "$tmp/same" >/dev/null 2>&1 &
experiment=$!
bg+=("$experiment")
check "an experiment has the same name" wait_until 60 test -s "$tmp/same/events.jsonl"
is "the name stops the fault first" 1 "$("$CHAOS" stop "$name" | wc -l)"
like "and then the experiment" "ended$" "$("$CHAOS" stop "$name")"
wait "$experiment"

sleep 600 &
bg+=($!)
for n in 1 2; do
	"$CHAOS" inject pause --to "pid:${bg[-1]}" --for 60s --detach --name "$name" >/dev/null 2>"$tmp/pause$n"
	is "pause $n starts" 0 $?
done
is "only the second warns of a gap" "$tmp/pause2" "$(grep -l "run in between" "$tmp"/pause?)"
is "a pause replaces a pause" "1 t" "$(runs "$name") $(cut -d' ' -f3 "/proc/${bg[-1]}/stat")"
"$CHAOS" stop "$name" >/dev/null
like "a name needs --detach" "only a fault with --detach" "$("$CHAOS" inject loss 1% --to "netns:$B" --name x --for 1s 2>&1)"
like "an invalid name" "^chaos: --name: " "$(detach loss 1% --name ../x)"
finish
