#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# cpus: 1
# retry: the servers restore their routes by timers of their own, and a stall of the host can prolong those beyond the final reads
#
# The leader of a NATS stream is isolated. The stream has the server's default of one replica, so no other server can take
# over. Nothing here depends on an election; tests/long/library.sh runs the cure, which does.
. "$(dirname "$0")/lib.sh"

run_experiment nats-stream-leader-isolated
is "its expectation fails, as intended" 1 "$status"
holds "the run completed" '.status == "complete"' .status
holds "one server was cut off" '[.faults[] | select(.hits.dropped > 0)] | length == 1' .faults
holds "it was the only leader that the stream ever had" '.split_brain.resources[0].claims | map(.node) | unique | length == 1' .split_brain
holds "the stream was unavailable" '.expectations[0].verdict == "fail"' .expectations
holds "the settings are those of the server, except for the file's" \
	'[.settings[] | select(.name == "storage" or .name == "num_replicas" or .name == "billing: ack_wait") | [.value, .source]] | sort ==
	[["1", "file"], ["5s", "file"], ["file", "server"]]' .settings
holds "no message was lost" '.writes.acked > 0 and .writes.lost == 0' .writes
holds "the group has received them all" '.consumers[0].missed == 0 and .consumers[0].received >= .writes.acked' .consumers
finish
