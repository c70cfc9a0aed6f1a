# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: consul-follower-returns
  annotations:
    risk: Two leaders
    system: Consul {consul} ×3
    expected: The returning server deposes the leader, because it has no pre-vote.
    source: "Ongaro, Consensus: Bridging Theory and Practice, section 9.6"
    setup: consul
    fails: availability.leaderless
  description: >-
    Three Consul servers; a follower is isolated for 5 seconds. Clients of the others notice nothing. But the
    follower raises its term with each election that it starts, and when it returns, that term deposes the healthy
    leader: the outage comes after the heal.
  cure: >-
    Raft's pre-vote, which Consul has from 1.20 on; `vault-leader-isolated --set follower=true` shows it on the same Raft
    library. Before that release, an election timeout that is longer than the interruption, at the price of a slower
    failover. `--set cure=true` applies that.
spec:
  vars:
    cure: false
    multiplier: {if: cure, then: 10, else: 2}
  duration: 32s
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
            # An election starts after once to twice this many seconds without a heartbeat; the default is 5.
            performance { raft_multiplier = ${multiplier} }
            # Otherwise the follower may be removed, and rejoin only half a minute later.
            autopilot { cleanup_dead_servers = false }
        disk: 200mb
        run: consul agent -config-file ${dir}/consul.hcl
        # This request needs a leader.
        ready: {http: "http://${ip}:8500/v1/catalog/nodes", within: 90s}
        needs: {consul: download it from HashiCorp or conda-forge and put it in PATH}
      n2: *consul
      n3: *consul
  faults:
    - {name: cut, at: 4s, for: 5s, partition: {isolate: {role: follower, random: 1}}}
  observe:
    roles:
      - {resource: consul, system: consul, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: set, system: consul, check: set, endpoints: [n1, n2, n3], rate: 10/s, reads: 0, timeout: 3s}
  expect:
    - writes.lost == 0
    - availability.leaderless <= 500ms
