#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# cpus: 1
#
# The clients of RabbitMQ negotiate heartbeats, and an idle one keeps its connection by sending them.
. "$(dirname "$0")/../experiments/lib.sh"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# The broker closes a connection that is silent for three timeouts, and these clients are idle for five.
cat >"$tmp/run.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 32s
  lab:
    nodes:
      broker:
        files:
          rabbitmq.conf: |
            loopback_users = none
            heartbeat = 3
          enabled_plugins: "[]."
        run:
          - >-
            env HOME=${dir} RABBITMQ_NODENAME=rabbit@${ip} RABBITMQ_USE_LONGNAME=true
            RABBITMQ_SCHEDULER_BIND_TYPE=u RABBITMQ_MNESIA_BASE=${dir}/mnesia
            RABBITMQ_LOG_BASE=${dir} RABBITMQ_LOGS=- RABBITMQ_CONFIG_FILE=${dir}/rabbitmq.conf
            RABBITMQ_ENABLED_PLUGINS_FILE=${dir}/enabled_plugins RABBITMQ_PID_FILE=${dir}/pid
            RABBITMQ_CONF_ENV_FILE=/dev/null
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-setcookie lab +S 2:1"
            /usr/lib/rabbitmq/bin/rabbitmq-server
        ready: {tcp: 5672, within: 150s}
  observe:
    workloads:
      - &idle {name: plain, system: rabbitmq, check: queue, target: broker, clients: 1, rate: 4/m, timeout: 10s}
      - {<<: *idle, name: shorter, heartbeat: 2s}
      - {<<: *idle, name: longer, heartbeat: 60s}
      - {<<: *idle, name: none, heartbeat: 0s}
END
run=$tmp/run
"$CHAOS" run --out "$run" "$run.yaml" 2>&1 | sed 's/^/# /'
holds "what was negotiated is recorded" \
	'[.settings[] | select(.name == "heartbeat") | "\(.workload) \(.value) \(.source)"] | sort ==
	 ["longer 3s server", "none 0s file", "plain 3s server", "shorter 2s file"]' .settings
check "all operations succeed" jq -e -s 'map(select(.type == "op")) | length >= 8 and all(.outcome == "ok")' "$run/events.jsonl"
check "the broker logs its connections" grep -rq 'accepting AMQP connection' "$run"
is "and has missed no heartbeat" "" "$(grep -rh 'missed heartbeats' "$run")"
finish
