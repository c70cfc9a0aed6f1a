#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# A bridge floods the frames for a MAC address that it has not learned. They are not the traffic of a target that sees them.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# outcome ADDRESS: prints what becomes of a connection from A.
outcome()
{
	ip netns exec "$A" socat -u /dev/null "TCP:$1:7000,connect-timeout=3" 2>&1 | grep -oE 'refused|timed out'
}

# B gets the frames for this neighbour, as it would from a bridge.
ip -n "$A" neigh add 192.0.2.3 lladdr 02:00:00:00:00:03 dev eth0
serve "$B" 7000
wait_until 60 echoes "$A" 192.0.2.2 7000
for type in reset reject; do
	inject $type --to "netns:$B"
	is "$type: the target is hit" refused "$(outcome 192.0.2.2)"
	is "$type: it does not respond for its neighbour" "timed out" "$(outcome 192.0.2.3)"
	heal
done
finish
