# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: galera-ignore-sb
  annotations:
    risk: Two leaders
    system: MariaDB {mariadb-server}, Galera {galera-4}
    expected: Both halves stay Primary and diverge.
    source: Galera documentation, `pc.ignore_sb`
    fails: split_brain.level
  description: >-
    Two MariaDB servers in a Galera cluster with pc.ignore_sb=true, a setting used to keep a two-node cluster
    available; they are partitioned for 15 seconds. Each declares itself the Primary component and accepts writes,
    and after the heal they remain two diverged clusters of one.
  cure: >-
    A third member instead of pc.ignore_sb: the majority remains Primary, and the isolated server rejects all
    requests until it rejoins. No node accepts writes during evs.suspect_timeout (5 s). `--set cure=true` applies it.
spec:
  vars:
    cure: false
    nodes: [n1, n2, {if: cure, then: n3}]
    third: {if: cure, then: ",${n3.ip}"}
    options: {if: cure, then: gcache.size=16M, else: '"gcache.size=16M;pc.ignore_sb=true"'}
  duration: 35s
  lab:
    nodes:
      n1:
        user: mysql
        files: &files
          my.cnf: |
            [mysqld]
            datadir=${dir}/data
            socket=mysqld.sock
            pid-file=mysqld.pid
            bind-address=0.0.0.0
            skip-name-resolve
            skip-grant-tables
            binlog_format=ROW
            default_storage_engine=InnoDB
            innodb_autoinc_lock_mode=2
            innodb_flush_log_at_trx_commit=0
            innodb_buffer_pool_size=32M
            innodb_log_file_size=8M
            wsrep_on=ON
            wsrep_provider=/usr/lib/galera/libgalera_smm.so
            wsrep_cluster_name=lab
            wsrep_cluster_address=gcomm://${n1.ip},${n2.ip}${third}
            wsrep_node_address=${ip}
            wsrep_node_name=${node}
            wsrep_sst_method=rsync
            wsrep_provider_options=${options}
        run:
          - >-
            sh -c 'mariadb-install-db --no-defaults --datadir=${dir}/data --tmpdir=${dir}
            --auth-root-authentication-method=normal --innodb-log-file-size=8M >install.log 2>&1 &&
            exec mariadbd --defaults-file=${dir}/my.cnf --wsrep-new-cluster'
        ready: &ready
          command: >-
            sh -c 'mariadb -h ${ip} -e "show status like \"wsrep_local_state_comment\"" | grep Synced'
          within: 120s
        needs: &needs {mariadbd: mariadb-server, mariadb-install-db: mariadb-server, mariadb: mariadb-client, rsync: rsync}
      n2: &joiner
        user: mysql
        files: *files
        run:
          # Wait for n1, the donor of the state transfer (rsync).
          - >-
            sh -c 'mkdir data && until mariadb -h ${n1.ip} -e "show status like \"wsrep_local_state_comment\"" |
            grep -q Synced; do sleep 0.2; done; exec mariadbd --defaults-file=${dir}/my.cnf'
        ready: *ready
        needs: *needs
      n3: {if: cure, then: *joiner}
  faults:
    - {name: cut, at: 8s, for: 15s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: galera, system: galera, endpoints: "${nodes}", user: root, every: 200ms}
    workloads:
      - {name: set, system: mysql, user: root, check: set, endpoints: "${nodes}", clients: {if: cure, else: 2}, rate: 30/s}
  expect:
    - writes.lost == 0
    - {if: cure, else: writes.unreplicated == 0}
    - split_brain.level <= L1
