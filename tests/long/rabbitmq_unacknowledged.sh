#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# cpus: 1
#
# A message that RabbitMQ holds for a connection that its client has abandoned is not lost. The final
# reads wait for it, and the verdict is unknown if they may not.
. "$(dirname "$0")/../experiments/lib.sh"
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || skip_all "rabbitmq-server is not installed"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cp "$(dirname "$0")/../tools/lossy_proxy.py" "$tmp"
cat >"$tmp/waits.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  lab:
    nodes:
      broker:
        files:
          rabbitmq.conf: "loopback_users = none"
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
      proxy:
        files: {proxy.py: {file: lossy_proxy.py}}
        run: ["python3 proxy.py rabbitmq ${broker.ip}"]
        depends_on: [broker]
        ready: {tcp: 5672}
  seed: 1
  observe:
    workloads:
      - {name: jobs, system: rabbitmq, check: queue, target: proxy, clients: 4, rate: 50/s}
END
sed 's/^  duration: .*/&\n  settle: 1s/' "$tmp/waits.yaml" >"$tmp/hurries.yaml"

run=$tmp/waits
"$CHAOS" run --out "$run" "$run.yaml" 2>&1 | sed 's/^/# /'
holds "the final reads wait for the message" '.checks[0] | .verdict == "pass" and .lost == 0' .checks
run=$tmp/hurries
"$CHAOS" run --out "$run" "$run.yaml" 2>&1 | sed 's/^/# /'
holds "without it, the loss is unknown" '.verdict == "unknown" and .checks[0].violations == 0' .checks
finish
