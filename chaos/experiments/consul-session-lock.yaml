# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: consul-session-lock
  annotations:
    risk: Two leaders
    system: Consul {consul} ×3
    expected: >-
      A session ends before its TTL if gossip declares its agent failed. Otherwise the TTL is a lower bound, and starts
      again with a new leader.
    source: Consul's documentation, Sessions
    setup: consul
    fails: checks[held-renewals].verdict
    shows: checks[held-renewals].verdict checks[lock].verdict checks[lock-tokens].verdict
  description: >-
    A client holds a Consul lock through an agent, and renews its session, whose TTL is 45 seconds. The agent is
    paused for 16 seconds. Gossip declares it failed, and by default that ends its sessions: the holder loses the lock
    although it renews in time, and another client gets it after the lock delay. Before that, clients take turns holding
    a second lock with a TTL of 10 seconds. A release is lost, and then the leader is killed. That lock never has two
    holders, but nobody gets it for much longer than the TTL: Consul waits for twice the TTL, and a new leader starts
    that time again.
  cure: >-
    Create the session without the health check serfHealth, so that only its TTL ends it. The price is that the lock of
    a machine that has really failed stays taken for up to twice the TTL.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 56s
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
            # An election starts after 2 to 4 s without a heartbeat; by default after 5 to 10 s.
            performance { raft_multiplier = 2 }
        disk: 200mb
        run: consul agent -config-file ${dir}/consul.hcl
        # This request needs a leader.
        ready: {http: "http://${ip}:8500/v1/catalog/nodes", within: 90s}
        needs: {consul: download it from HashiCorp or conda-forge and put it in PATH}
      n2: *consul
      n3: *consul
      agent:
        run: >-
          consul agent -node ${node} -bind ${ip} -client 0.0.0.0 -data-dir ${dir}/data -hcl disable_update_check=true
          -retry-join ${n1.ip} -retry-interval 1s
        depends_on: [n1, n2, n3]
        # A session needs a node whose health check is in the catalog.
        ready: {command: "sh -c 'consul watch -http-addr ${ip}:8500 -type checks -state passing | grep -q Node.*${node}'",
                within: 90s}
      c1: {}
      c2: {}
  faults:
    - {name: lost-release, at: 3s, for: 4s, from: c1, to: n1, match: {http: "PUT /v1/kv/*"}, reset: true}
    - {name: crash, at: 10s, for: 6s, to: {role: leader}, kill: true}
    - {name: stall, at: 24s, for: 16s, to: agent, pause: true}
  observe:
    roles:
      - {resource: consul, system: consul, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      # Only the TTL ends these sessions, and no lock delay follows. By default, Consul adds 15 s.
      - {name: lock, system: consul, check: lock, endpoints: [c1, c2], target: n1, clients: 2, rate: 4/s, timeout: 3s,
         lock_delay: 1ms, health_checks: false}
      - {name: held, system: consul, check: lock, lease: 45s, hold: 50s, endpoints: [c1, c2], target: agent, clients: 2,
         rate: 2/s, timeout: 3s, health_checks: {if: cure, then: false}}
  expect:
    - checks[lock].verdict == pass
    - checks[lock-tokens].verdict == pass
    - checks[held].verdict == pass
    - checks[held-renewals].verdict == pass
