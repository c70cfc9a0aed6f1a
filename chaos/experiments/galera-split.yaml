# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: galera-split
  description: >-
    Three MariaDB servers in a Galera cluster; one is isolated for 15 seconds. After evs.suspect_timeout (5 s), the
    other two continue as the Primary component, and the isolated one rejects all requests until it rejoins. No
    acknowledged write is lost, but no node accepts writes during that timeout. Compare galera-ignore-sb.
spec:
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
            wsrep_cluster_address=gcomm://${n1.ip},${n2.ip},${n3.ip}
            wsrep_node_address=${ip}
            wsrep_node_name=${node}
            wsrep_sst_method=rsync
            wsrep_provider_options=gcache.size=16M
        run:
          - >-
            sh -c 'mariadb-install-db --no-defaults --datadir=${dir}/data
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
      n3: *joiner
  faults:
    - {name: cut, at: 8s, for: 15s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: galera, system: galera, endpoints: [n1, n2, n3], user: root, every: 100ms}
    workloads:
      - {name: set, system: mysql, user: root, check: set, endpoints: [n1, n2, n3], rate: 100/s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
