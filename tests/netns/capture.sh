#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Packet capture: tshark can read capture.pcapng, packet comments record each fault action and agree with the counters,
# and the size limit, snaplen and endpoint filter are honoured.
. "$(dirname "$0")/../lib/tap.sh"
command -v tshark >/dev/null || skip_all "needs tshark"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# experiment OBSERVE: prints an experiment with this observe section. Each fault has its own port.
experiment()
{
	cat <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: captured}
spec:
  duration: 300s
  endpoints: {a: {netns: $A}, b: {netns: $B}}
  faults:
    - {name: cut, at: 0s, partition: {halves: [[a], [b]]}, match: {proto: udp, ports: [7001]}}
    - {name: spoil, at: 0s, from: a, to: b, corrupt: 100%, duplicate: 100%, match: {proto: udp, ports: [7002]}}
    - {name: slow, at: 0s, from: a, to: b, delay: 30ms, match: {proto: udp, ports: [7003]}}
  observe: {$1}
END
}

ip netns exec "$B" socat -u UDP-RECV:7003 "CREATE:$tmp/received" &
bg+=($!)
wait_until 60 sh -c "ip netns exec $B ss -Huln sport = :7003 | grep -q ."

# record RUN OBSERVE [OPTION...]: runs the experiment until five datagrams to each port and 400 pings have been sent.
# Writes the fields of the captured packets to $tmp/RUN.fields.
record()
{
	experiment "$2" >"$tmp/$1.yaml"
	start_and_wait_armed run --out "$tmp/$1" "${@:3}" "$tmp/$1.yaml"
	# shellcheck disable=SC2016 # what bash -c expands
	ip netns exec "$A" bash -c 'for port in 700{1,2,3}; do for _ in {1..5}; do echo "$0" >/dev/udp/192.0.2.2/$port; done; done' "$1"
	wait_until 60 sh -c "[ \$(grep -cx $1 $tmp/received) -ge 5 ]"
	ip netns exec "$A" ping -n -q -f -c 400 192.0.2.2 >/dev/null
	heal
	tshark -r "$tmp/$1/capture.pcapng" -T fields -e frame.comment -e frame.interface_name -e frame.time_epoch \
		-e frame.cap_len >"$tmp/$1.fields" 2>"$tmp/err"
}

# hits RUN FAULT WHAT
hits()
{
	jq --arg f "$2" --arg w "$3" '.faults[] | select(.name == $f) | .hits[$w]' "$tmp/$1/summary.json"
}

# commented RUN PATTERN: counts the packets with a matching comment.
commented()
{
	cut -f 1 "$tmp/$1.fields" | grep -c -E -- "$2"
}

began=$EPOCHSECONDS
record flag "" --capture
is "run --capture writes a file that tshark reads to its end" 0 $? || diag "$(cat "$tmp/err" "$tmp/fault")"
for what in "cut dropped" "slow delayed" "spoil duplicated"; do
	read -r name word <<<"$what"
	n=$(hits flag "$name" "$word")
	check "something was $word by $name" test "$n" -gt 0
	is "each packet that $name $word has a comment" "$n" "$(commented flag "^fault $name: (.*, )?$word")"
done
check "something was corrupted by spoil" test "$(hits flag spoil corrupted)" -gt 0
is "so do corrupted packets and their duplicates" "$(hits flag spoil corrupted)" "$(commented flag 'fault spoil: .*corrupted$')"
check "the comment has the delay" test "$(commented flag 'delayed by (29|30)\.[0-9]{3} ms$')" -gt 0
check "packets that no fault touched are there without a comment" test "$(commented flag '^$')" -gt 50
is "an interface for each device" "a/eth0 b/eth0" "$(cut -f 2 "$tmp/flag.fields" | sort -u | paste -sd ' ')"
is "its timestamps are from this run" "" \
	"$(awk -F '\t' -v from=$((began - 10)) -v to=$((EPOCHSECONDS + 10)) '$3 < from || $3 > to' "$tmp/flag.fields")"

record small "capture: {max: 64kb, snaplen: 64, endpoints: [b]}"
check "the size limit is honoured" test "$(stat -c %s "$tmp/small/capture.pcapng")" -le 65536
is "only the selected endpoint is captured" "b/eth0" "$(cut -f 2 "$tmp/small.fields" | sort -u)"
is "packets are truncated to the snaplen" "64" "$(cut -f 4 "$tmp/small.fields" | sort -n | tail -n 1)"
start_and_wait_armed run --out "$tmp/none" "$tmp/flag.yaml" && heal
check "no capture by default" test -e "$tmp/none/summary.json" -a ! -e "$tmp/none/capture.pcapng"
out=$("$CHAOS" check <(experiment "capture: {snaplen: 9999}") 2>&1)
is "an out-of-range snaplen is refused" 2 $?
like "the error has line and column" ':11:32: ' "$out"
finish
