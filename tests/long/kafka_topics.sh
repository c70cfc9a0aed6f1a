#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# cpus: 1
#
# The workload on one broker of Kafka 4.1: a topic has the broker's settings, except for those in the file, and a file that
# the topic cannot satisfy is refused.
. "$(dirname "$0")/../lib/tap.sh"
need_root
KAFKA_HOME=$("$tap_root/tests/tools/kafka" 4.1.0) || { echo "Bail out! Kafka cannot be installed"; exit 1; }
export KAFKA_HOME
[ "${CHAOS_OWN_NET-}" ] || CHAOS_OWN_NET=1 exec unshare --net "$0"
tmp=$(mktemp -d) || exit 1
other=
trap 'kill_own KILL $broker $other; wait; rm -rf "$tmp"' EXIT
cd "$tmp" || exit 1

is_listening()
{
	[ "$(ss -Hlnt 'sport = 9092')" ]
}

# run WORKLOAD_KEYS [SPEC_LINE]: runs a workload, and sets out and status.
run()
{
	cat >experiment.yaml <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: topics}
	spec:
	  duration: 5s
	  ${2-}
	  observe:
	    workloads: [{name: w, system: kafka, check: set, clients: 2, rate: 10/s, timeout: 20s, $1}]
	END
	rm -rf run
	out=$("$CHAOS" run --out run experiment.yaml 2>&1)
	status=$?
}

# settings NAME...: prints these settings as VALUE/SOURCE.
settings()
{
	jq -r '[$ARGS.positional[] as $name | .settings[] | select(.name == $name) | "\(.value)/\(.source)"] | join(" ")' \
		run/summary.json --args "$@"
}

all_are_read()
{
	jq -e '.writes | .acked > 3 and .lost == 0 and .final >= .acked' run/summary.json
}

ip link set lo up
printf '%s\n' controller.quorum.voters=1@127.0.0.1:9093 num.partitions=2 min.insync.replicas=1 \
	transaction.state.log.{replication.factor,min.isr,num.partitions}=1 >kafka.properties
sh "$tap_root/chaos/experiments/kafka/node.sh" n1 127.0.0.1 >broker.log 2>&1 &
broker=$!
check "the broker starts" wait_until 300 is_listening

run "topic: plain"
is "a topic has the defaults of the broker" "plain/file 2/server 1/server 1/server all/driver" \
	"$(settings topic partitions replicas min.insync.replicas acks)"
check "all its partitions are read" all_are_read
is "a connection may take as long as an operation" 20000/driver "$(settings socket.connection.setup.timeout.ms)"

own='partitions: 3, replicas: 1, topic_config: {retention.ms: 3600000, min.cleanable.dirty.ratio: 0.50}, acks: 1, isolation: read_committed'
run "$own"
is "and what the file says" "chaos-w/driver 3/file 1/file 3600000/file 1/file read_committed/file" \
	"$(settings topic partitions replicas retention.ms acks isolation.level)"
is "a number may be spelled differently, and the timers of the client are recorded" "0.5/file 500/driver" \
	"$(settings min.cleanable.dirty.ratio reconnect.backoff.max.ms)"
check "all its partitions are read" all_are_read
run "$own"
check "the same file runs again" all_are_read

run "topic: plain, client_config: {linger.ms: 400, reconnect.backoff.max.ms: 10000}"
is "the properties of the file replace those of the driver" "400/file 10000/file 50/driver" \
	"$(settings linger.ms reconnect.backoff.max.ms reconnect.backoff.ms)"
check "and the producer has them" jq -e -s \
	'map(select(.type == "op" and .op == "add" and .outcome == "ok") | .t_ns - .invoke_ns) | length > 0 and min > 390e6' run/events.jsonl
run "topic: compressed, topic_config: {compression.type: gzip}, client_config: {compression.type: lz4}"
is "the compression of the topic and that of the client are both recorded" "gzip/file lz4/file" \
	"$(settings topic.compression.type compression.type)"
run "client_config: {client.id: a, linger.ms: soon}"
like "a value that the library refuses has its position" '^2 .*:[0-9]+:[0-9]+: workload w: librdkafka refuses .*Invalid value' \
	"$status $(paste -sd ' ' <<<"$out")"
run "client_config: {reconnect.backoff.ms: 600}"
like "and so has one that contradicts another" '^2 .*:[0-9]+:[0-9]+: workload w: librdkafka refuses .*reconnect.backoff.max.ms' \
	"$status $(paste -sd ' ' <<<"$out")"

group="}, {name: c, consumes: w, group: true, session_timeout"
run "client_config: {max.poll.interval.ms: 50000}$group: 60s"
sed -i 's/check: set/check: log/' experiment.yaml
like "or the session of a consumer" 'workload c: librdkafka refuses .*max.poll.interval.ms' "$("$CHAOS" check experiment.yaml 2>&1)"
sed -i 's/50000/10000/; s/60s/6s/' experiment.yaml
check "which may be shorter than the library's" "$CHAOS" check experiment.yaml

run "topic_config: {retention.ms: 7200000}"
like "a topic with another setting is refused" '^[1-9] .*topic chaos-w exists with retention.ms=3600000, not 7200000' \
	"$status $(paste -sd ' ' <<<"$out")"
run "topic: plain, partitions: 3"
like "and one with other partitions" '^[1-9] .*topic plain exists with partitions=2, not 3' "$status $(paste -sd ' ' <<<"$out")"
run "topic: new, topic_config: {min.insync.replica: 2}"
like "and a setting that Kafka does not know" '^[1-9] .*cannot create the topic: .*min.insync.replica' \
	"$status $(paste -sd ' ' <<<"$out")"

# Another application sends messages in a transaction, which it never ends.
java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$KAFKA_HOME/libs/*" org.apache.kafka.tools.ProducerPerformance --topic plain \
	--num-records 100000 --record-size 20000 --throughput 5 --transactional-id other --transaction-duration-ms 900000 \
	--producer-props bootstrap.servers=127.0.0.1:9092 transaction.timeout.ms=900000 >other.log 2>&1 &
other=$!
check "a transaction is open" wait_until 120 grep -q 'records sent' other.log
run "topic: plain, isolation: read_committed" "settle: 0s"
check "the writes that it hides are not lost" jq -e '.checks[0].verdict == "unknown" and .writes.lost == null' run/summary.json
like "and the reason is given" 'an open transaction hides' "$(paste -sd ' ' <<<"$out")"

finish
