# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: consul-leader-isolated
  annotations:
    risk: Two leaders
    system: Consul {consul} ×3
    expected: >-
      No write is lost, and consistent reads are linearizable. With the default timing, an election takes more than
      5 s.
    source: Consul's documentation, Consistency Modes and Server Performance
    setup: consul
    fails: availability.t_elect
    shows: availability.t_elect writes.lost checks[cas].verdict
  description: >-
    Three Consul servers; the leader is isolated for 26 seconds while clients on both sides write keys and read them
    in the mode `consistent`. The old leader steps down when its lease ends, and the others elect a new one. No
    acknowledged write is lost, and the history is linearizable. But the default timing is meant for small machines:
    a follower waits at least 5 seconds for a heartbeat, and until the election nobody can write.
  cure: >-
    Set `performance { raft_multiplier = 1 }`, as HashiCorp recommends for production; the default is 5. The price is
    that a leader which stalls for a second may be deposed.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
    multiplier: {if: cure, then: 1, else: 5}
  duration: 48s
  lab:
    nodes:
      n1: &consul
        files:
          consul.hcl: |
            server = true
            bootstrap_expect = 3
            node_name = "${node}"
            bind_addr = "${ip}"
            client_addr = "0.0.0.0"
            data_dir = "${dir}/disk"
            retry_join = ["${n1.ip}", "${n2.ip}", "${n3.ip}"]
            retry_interval = "1s"
            disable_update_check = true
            performance { raft_multiplier = ${multiplier} }
            # A server that gossip has declared failed may need 30 s to rejoin, which is longer than this run.
            gossip_lan { suspicion_mult = 40 }
        disk: 200mb
        run: consul agent -config-file ${dir}/consul.hcl
        # This request needs a leader.
        ready: {http: "http://${ip}:8500/v1/catalog/nodes", within: 90s}
        needs: {consul: download it from HashiCorp or conda-forge and put it in PATH}
      n2: *consul
      n3: *consul
  faults:
    - {name: cut, at: 4s, for: 26s, partition: {isolate: {role: leader}}}
  observe:
    roles:
      - {resource: consul, system: consul, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: set, system: consul, check: set, endpoints: [n1, n2, n3], rate: 10/s, reads: 0, timeout: 3s}
      - {name: cas, system: consul, check: cas, consistency: consistent, endpoints: [n1, n2, n3], rate: 20/s,
         timeout: 3s}
  expect:
    - writes.lost == 0
    - checks[cas].verdict == pass
    - split_brain.level <= L1
    - availability.t_elect <= 5s
    # The server that returns causes an election, in which requests fail.
    - requests.failed_excess <= 20%
