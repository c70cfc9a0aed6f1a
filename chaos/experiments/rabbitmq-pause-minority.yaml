# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: rabbitmq-pause-minority
  description: >-
    Three RabbitMQ servers with a mirrored queue and cluster_partition_handling=pause_minority; one is isolated for
    15 seconds. If it hosts the queue's leader, it keeps delivering messages until it detects the partition
    (net_ticktime: here 4 s, by default 60 s), and may confirm a last one. It then pauses, and rejoins after the
    heal. The messages it delivered are delivered again on the other side, but no split remains. A quorum queue
    closes the window (rabbitmq-quorum-queue).
spec:
  duration: 45s
  lab:
    nodes:
      n1: &node
        files: &files
          rabbitmq.conf: |
            cluster_formation.peer_discovery_backend = classic_config
            cluster_formation.classic_config.nodes.1 = rabbit@${n1.ip}
            cluster_formation.classic_config.nodes.2 = rabbit@${n2.ip}
            cluster_formation.classic_config.nodes.3 = rabbit@${n3.ip}
            cluster_formation.randomized_startup_delay_range.min = 0
            cluster_formation.randomized_startup_delay_range.max = 1
            cluster_partition_handling = pause_minority
            net_ticktime = 4
            loopback_users = none
            log.console = true
            log.console.level = info
            log.file = false
          enabled_plugins: "[rabbitmq_management]."
        # Each server would bind its first thread to the first CPU.
        run: &run
          - >-
            env HOME=${dir} RABBITMQ_NODENAME=rabbit@${ip} RABBITMQ_USE_LONGNAME=true RABBITMQ_SCHEDULER_BIND_TYPE=u
            RABBITMQ_MNESIA_BASE=${dir}/mnesia RABBITMQ_LOG_BASE=${dir} RABBITMQ_LOGS=-
            RABBITMQ_CONFIG_FILE=${dir}/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=${dir}/enabled_plugins
            RABBITMQ_PID_FILE=${dir}/pid RABBITMQ_CONF_ENV_FILE=/dev/null
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-setcookie lab +S 2:1"
            /usr/lib/rabbitmq/bin/rabbitmq-server
        ready: &ready
          # A mirror on every node.
          command: >-
            sh -c 'curl -fsX PUT http://guest:guest@${ip}:15672/api/policies/%2f/mirrors
            -d "{\"pattern\": \"\", \"definition\": {\"ha-mode\": \"all\", \"ha-sync-mode\": \"automatic\"}}" &&
            [ $$(curl -fs http://guest:guest@${ip}:15672/api/nodes | grep -o "\"running\":true" | wc -l) = 3 ]'
          within: 150s
        needs: &needs {/usr/lib/rabbitmq/bin/rabbitmq-server: rabbitmq-server, curl: curl}
      n2: *node
      n3: *node
  faults:
    - {name: cut, at: 8s, for: 15s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: rabbitmq, system: rabbitmq, endpoints: [n1, n2, n3], every: 500ms}
    workloads:
      - {name: queue, system: rabbitmq, queue_type: classic, check: queue, ordered: true, endpoints: [n1, n2, n3], clients: 3, rate: 60/s}
  expect:
    - checks[queue].violations == 0
