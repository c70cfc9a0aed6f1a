#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# alone
#
# A rate that this machine does not reach is reported. A slow sender on a busy host is only warned of.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/../netns/tools/pair.sh"
command -v iperf3 >/dev/null || skip_all "no iperf3"

ip netns exec "$B" iperf3 --server --forceflush >"$tmp/server" &
bg+=($!)
wait_until 60 grep -q listening "$tmp/server"

# stream RATE OPTION...: prints what chaos says of a stream under this rate.
stream()
{
	"$CHAOS" inject rate "$1" --from "netns:$A" --to "netns:$B" -- \
		ip netns exec "$A" iperf3 --client 192.0.2.2 --congestion cubic --time 8 --logfile "$tmp/client" "${@:2}" 2>&1
}

like "a rate that no machine reaches" 'this machine (shaped|may be the limit)' "$(stream 400gbit)"
like "packets that a match spares" 'delay line was saturated' "$("$CHAOS" inject loss --nth 100000 --from "netns:$A" --to "netns:$B" -- \
	ip netns exec "$A" iperf3 --client 192.0.2.2 --congestion cubic --time 8 --logfile "$tmp/client" 2>&1)"
for _ in $(seq "$(nproc)"); do
	timeout 60 nice sh -c 'while :; do :; done' &
	bg+=($!)
done
output=$(stream 5gbit --bitrate 300M)
like "a slow sender on a busy host" 'warning: .*carried 0\.[0-9]+ of 5 Gbit/s while all CPUs were busy' "$output"
is "is not blamed on the shaping" 0 "$(grep -c 'this machine shaped' <<<"$output")"
"$CHAOS" inject rate 5gbit --from "netns:$A" --to "netns:$B" --for 1m --detach --name "rate$$" >/dev/null 2>&1
ip netns exec "$A" iperf3 --client 192.0.2.2 --time 8 --bitrate 300M >"$tmp/client"
like "chaos stop has the warnings of a detached fault" 'warning: .*all CPUs were busy' "$("$CHAOS" stop "rate$$" 2>&1)"
finish
