# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: patroni-primary-isolated
  annotations:
    risk: Lost writes
    system: Patroni {patroni}, PostgreSQL {postgresql-[0-9]*} ×3
    expected: An asynchronous failover loses the last commits; a synchronous one does not.
    source: Patroni documentation, Replication modes
    fails: writes.lost
    shows: writes.lost requests.failed_excess
  description: >-
    PostgreSQL with two standbys under Patroni, and one etcd; the primary is isolated for 20 seconds. Its Patroni
    cannot renew the leader lock and demotes PostgreSQL before the lock (ttl 8 s) expires, so there are never two
    primaries. But replication is asynchronous: writes that the old primary acknowledged between the partition and
    its demotion are not on the new primary's timeline, and pg_rewind discards them.
  cure: >-
    With Patroni's synchronous_mode, a commit waits for a standby, and only that standby can be promoted. `--set
    cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 60s
  lab:
    nodes:
      n1: &node
        user: postgres
        files: &files
          start.sh: |
            PATH=$(dirname $(ls -v /usr/lib/postgresql/*/bin/postgres | tail -n 1)):$PATH
            exec patroni "$1/patroni.yml"
          patroni.yml: |
            scope: lab
            name: ${node}
            restapi: {listen: "${ip}:8008", connect_address: "${ip}:8008"}
            etcd3: {host: "${dcs.ip}:2379"}
            bootstrap:
              dcs:
                ttl: 8
                loop_wait: 2
                retry_timeout: 3
                synchronous_mode: ${cure}
                postgresql: {use_pg_rewind: true}
              initdb: [{encoding: UTF8}, no-sync]
            postgresql:
              listen: "${ip},127.0.0.1:5432"
              connect_address: "${ip}:5432"
              data_dir: "${dir}/data"
              # Otherwise the second standby may wait minutes for a spread checkpoint.
              basebackup: {checkpoint: fast}
              pgpass: "${dir}/pgpass"
              pg_hba: [host all all 0.0.0.0/0 trust, host replication all 0.0.0.0/0 trust]
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator}
                rewind: {username: postgres}
              parameters: {unix_socket_directories: "", shared_buffers: 16MB, fsync: "off", wal_sender_timeout: 3s}
        run: "sh -c 'until curl -fso health http://${dcs.ip}:2379/health; do sleep 0.2; done; exec sh ${dir}/start.sh ${dir}'"
        ready:
          if: cure
          then: {command: "sh -c 'curl -fs http://${ip}:8008/cluster | grep -q sync_standby'", within: 180s}
          else: {http: "http://${ip}:8008/primary", within: 180s}
        needs: &needs
          patroni: patroni
          /usr/lib/python3/dist-packages/etcd: python3-etcd
          curl: curl
          /usr/lib/postgresql/*/bin/postgres: postgresql
      n2: &standby
        user: postgres
        files: *files
        # n1 must be the initial primary.
        run: "sh -c 'until curl -fso primary http://${n1.ip}:8008/primary; do sleep 0.2; done; exec sh ${dir}/start.sh ${dir}'"
        ready: {http: "http://${ip}:8008/replica", within: 180s}
        needs: *needs
      n3: *standby
      # On its own node: next to the primary it would be isolated too but still serve reads (see chaos/docs/experiments.md).
      # This experiment involves no crash, so nothing needs to be synced to disk.
      dcs:
        run: >-
          etcd --name dcs --data-dir ${dir}/etcd --unsafe-no-fsync
          --listen-client-urls http://${ip}:2379 --advertise-client-urls http://${ip}:2379
          --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
          --initial-cluster dcs=http://${ip}:2380
        ready: {tcp: 2379, within: 30s}
        needs: {etcd: etcd-server}
  faults:
    - {name: cut, at: 8s, for: 20s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: patroni, system: patroni, endpoints: [n1, n2, n3], every: 500ms}
    workloads:
      - {name: set, system: postgres, user: postgres, check: set, endpoints: [n1, n2, n3], clients: 3, rate: 50/s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
    # The old primary may need more than 10 s for pg_rewind and its restart. Since the standby refuses
    # its client, which does not count, that is about half of the requests.
    - requests.failed_excess <= 60%
  # A commit that waits for a standby is in the WAL already. So the demoted primary may show it until pg_rewind.
  allow: {if: cure, then: [writes.vanished]}
