#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
#
# Repeated final reads do not use up the delivery limit of a quorum queue, which RabbitMQ 4 has by default.
. "$(dirname "$0")/../experiments/lib.sh"
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || skip_all "rabbitmq-server is not installed"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  settle: 8s
  seed: 1
  lab:
    nodes:
      broker:
        files:
          rabbitmq.conf: "loopback_users = none\nload_definitions = ${dir}/definitions.json"
          enabled_plugins: "[]."
          definitions.json: >-
            {"vhosts": [{"name": "/"}], "users": [{"name": "guest", "password": "guest", "tags": ""}],
             "permissions": [{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
             "policies": [{"vhost": "/", "name": "limit", "pattern": ".", "apply-to": "queues", "priority": 0, "definition": {"delivery-limit": 2}}]}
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
      - {name: jobs, system: rabbitmq, queue_type: quorum, check: queue, target: broker, clients: 4, rate: 50/s, timeout: 10s}
END
run=$tmp/run
"$CHAOS" run --out "$run" "$tmp/e.yaml" 2>&1 | sed 's/^/# /'
check "messages are left for the final reads" jq -se 'any(.type == "final" and (.values | length) > 0)' "$run/events.jsonl"
holds "none of them is lost" '.checks[0] | .verdict == "pass" and .lost == 0' .checks
finish
