#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# Three nodes of Kafka 3.9 with min.insync.replicas=1 and unclean leader election lose acknowledged writes, as in Jepsen's
# analysis of Kafka. The faults wait for events and follow the leader, so no check depends on a time or on a node.
. "$(dirname "$0")/lib.sh"
KAFKA_HOME=$("$tap_root/tests/tools/kafka" 3.9.1) || { echo "Bail out! Kafka cannot be installed"; exit 1; }
export KAFKA_HOME

# record NAME FILTER: checks a jq expression on the array of all events.
record()
{
	check "$1" jq -e -s "$2" "$run/events.jsonl"
}

run_experiment kafka-unclean-election
is "the run fails" 1 "$status"
holds "it completed" '.status == "complete"' .status
holds "acknowledged writes are lost" '.writes.lost > 0' .writes
holds "the report names the cure" '.cure | test("min.insync.replicas=2")' .cure
holds "the topic has the settings of the brokers" \
	'[.settings[] | select(.source == "server") | {(.name): .value}] | add ==
	 {partitions: "1", replicas: "3", "min.insync.replicas": "1", "unclean.leader.election.enable": "true"}' .settings
holds "the partition had two leaders, in different epochs" \
	'.split_brain.resources[0] | (.claims | map(.node) | unique | length) >= 2 and .same_epoch == false' .split_brain
record "a leader names itself, and its ISR shrank to one of three replicas" \
	'map(select(.type == "role" and .claim)) | all(.node == "n" + .leader) and any(.replicas == 3 and .in_sync == 1)'
record "each acknowledged write names its broker, and these were at least two" \
	'map(select(.type == "op" and .outcome == "ok").server) | unique | length >= 2 and . - ["1", "2", "3"] == []'

finish
