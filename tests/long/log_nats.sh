#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
#
# The check `log` on one real NATS server. A producer that gets no acknowledgement retries, and the stream stores the message
# twice unless it has an id. A stream that cannot be as the file says stops the run before it starts.
. "$(dirname "$0")/../experiments/lib.sh"
command -v nats-server >/dev/null || skip_all "no nats-server"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/log.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: log-nats}
spec:
  vars: {deduplicate: false, replicas: 1}
  duration: 10s
  lab:
    nodes:
      nats:
        run: ["nats-server --http_port 8222 --jetstream --store_dir ${dir}"]
        ready: {command: "curl -sf http://${ip}:8222/healthz", within: 60s}
      producer: {}
      consumer: {}
  faults:
    - {name: acks, at: 3s, for: 3s, from: nats, to: producer, loss: 100%}
  observe:
    workloads:
      - name: orders
        system: nats
        check: log
        replicas: ${replicas}
        topic_config: {storage: memory}
        deduplicate: ${deduplicate}
        endpoints: [producer]
        target: nats
        rate: 10/s
        retry: {policy: fixed, delay: 200ms}
      - {name: readers, consumes: orders, endpoints: [consumer], clients: 2}
END

# run_log NAME [OPTION...]
run_log()
{
	run=$tmp/$1
	"$CHAOS" run --out "$run" "${@:2}" "$tmp/log.yaml" >"$run.out" 2>&1
	status=$?
	sed 's/^/# /' "$run.out"
}

run_log plain
holds "a retried message is stored twice" '.verdict == "fail" and .writes.duplicated_retries > 0' .writes
holds "both consumers receive it twice, and all others" \
	'.consumers[0].duplicates >= 2 * .writes.duplicated and .consumers[0].received == 2 * .writes.final' '[.writes, .consumers]'
holds "the stream has the file's settings" '.settings | any(.name == "storage" and .value == "memory" and .source == "file")' .settings

run_log ids --set deduplicate=true
check "messages were retried" grep -q '"op":"add".*"attempt":[1-9].*"outcome":"ok"' "$run/events.jsonl"
holds "with ids, none is stored twice" '.writes.duplicated == 0 and .checks[0].verdict == "pass"' '[.writes, .checks]'

# The server remembers the ids of purged messages, and a run on an empty stream counts from 0 again.
ns=log-nats-$$
add_netns "$ns" && ip -n "$ns" link set lo up
ip netns exec "$ns" nats-server --http_port 8222 --jetstream --store_dir "$tmp/js" 2>/dev/null &
server=$!
trap 'kill $server; wait; ip netns del "$ns"; rm -rf "$tmp"' EXIT
wait_until 60 ip netns exec "$ns" curl -sf -o /dev/null http://127.0.0.1:8222/healthz
cat >"$tmp/again.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: again}
spec:
  duration: 1s
  endpoints: {nats: "netns:$ns"}
  observe:
    workloads:
      - {name: orders, system: nats, check: log, topic: orders, deduplicate: true, endpoints: [nats], rate: 20/s}
      - {name: readers, consumes: orders, endpoints: [nats]}
END
purge()
{
	# shellcheck disable=SC2016
	ip netns exec "$ns" timeout 20 bash -c 'exec 3<>/dev/tcp/127.0.0.1/4222
		printf "%s\r\n" "CONNECT {}" "SUB r 1" "PUB \$JS.API.STREAM.PURGE.orders r 0" "" >&3
		grep -q "\"purged\":[1-9]" <&3'
}
"$CHAOS" run --out "$tmp/first" "$tmp/again.yaml" 2>&1 | sed 's/^/# /'
check "the messages of a first run are purged" purge
run=$tmp/second
"$CHAOS" run --out "$run" "$tmp/again.yaml" 2>&1 | sed 's/^/# /'
holds "those of the next run are not dropped as duplicates" '.writes.final > 0 and .writes.lost == 0' .writes

# Another application publishes to the same stream, with numbers in its subjects and bodies.
# shellcheck disable=SC2016
ip netns exec "$ns" timeout 60 bash -c 'exec 3<>/dev/tcp/127.0.0.1/4222
	printf "CONNECT {\"verbose\":false,\"headers\":true}\r\n" >&3
	for ((i = 1000; ; i += 1000)); do
		printf "HPUB orders.%d 25 %d\r\nNATS/1.0\r\nStatus: 200\r\n\r\n%d\r\n" $i $((25 + ${#i})) $i >&3
		sleep 0.1
	done' &
other=$!
run=$tmp/shared
"$CHAOS" run --out "$run" "$tmp/again.yaml" 2>&1 | sed 's/^/# /'
kill "$other"
holds "the messages of another application are ignored" \
	'.writes.final > 0 and .writes.unexpected == 0 and .consumers[0].unexpected == 0' '[.writes, .consumers]'
is "so is their header Status" 0 "$(grep -c 'status 200' "$run/events.jsonl")"
is "no run has left its consumer on the server" 0 "$(ip netns exec "$ns" curl -s http://127.0.0.1:8222/jsz | jq .consumers)"

cat >"$tmp/restart.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 9s
  lab: {nodes: {n1: {run: "nats-server --http_port 8222 --jetstream --store_dir ${dir}", ready: {tcp: 4222}}}}
  faults: [{name: restart, at: 2100ms, for: 200ms, to: n1, restart: true}]
  observe:
    roles: [{resource: orders, system: nats, topic: orders, endpoints: [n1], every: 2s}]
    workloads: [{name: a, system: nats, check: set, topic: orders, target: n1, rate: 10/s}]
END
"$CHAOS" run -q --out "$tmp/restart" "$tmp/restart.yaml" >/dev/null 2>&1
is "an unnamed server that restarts between two probes still leads" leader \
	"$(jq -rs 'map(select(.type == "role")) | last.role' "$tmp/restart/events.jsonl")"

run_log replicas --set replicas=3
check "one server cannot have three replicas" grep -q 'workload orders: .*replicas' "$run.out"
refused() { [ "$status" -gt 1 ] && ! grep -qs '"type":"op"' "$run/events.jsonl"; }
check "which stops the run before it starts" refused

sed -i 's/storage: memory/retention: workqueue/' "$tmp/log.yaml"
run_log workqueue
check "a stream that deletes what it has delivered is no log" grep -q 'has retention=workqueue; expected limits' "$run.out"
check "which stops the run too" refused

sed -i -e 's/retention: workqueue/max_msgs_per_subject: 5/; s/check: log/check: register/' -e '/consumes:/d; /deduplicate: [$]/d; s/deduplicate: false, //' "$tmp/log.yaml"
run_log history
check "a register would be read at its oldest value" grep -q 'this check needs max_msgs_per_subject=1' "$run.out"
finish
