# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: consul-session-lock
  annotations:
    risk: Two leaders
    system: Consul {consul} ×3
    expected: One holder at a time. The TTL is a lower bound, and starts again with a new leader.
    source: Consul's documentation, Sessions
    setup: consul
  description: >-
    Clients on two machines take turns holding a Consul lock, each time with a session whose TTL is 10 seconds. The
    request with which one of them releases the lock is lost, and then the leader is killed. The lock never has two
    holders, and its tokens only increase. But nobody gets it for much longer than the TTL: Consul waits for twice
    the TTL, and a new leader starts that time again. The holder of a second lock renews its session, and keeps it.
spec:
  duration: 54s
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
      c1: {}
      c2: {}
  faults:
    - {name: lost-release, at: 3s, for: 4s, from: c1, to: n1, match: {http: "PUT /v1/kv/*"}, reset: true}
    - {name: crash, at: 10s, for: 6s, to: {role: leader}, kill: true}
  observe:
    roles:
      - {resource: consul, system: consul, endpoints: [n1, n2, n3], every: 200ms}
    # Only the TTL ends these sessions, and no lock delay follows. By default, Consul adds 15 s.
    workloads:
      - {name: lock, system: consul, check: lock, endpoints: [c1, c2], target: n1, clients: 2, rate: 4/s, timeout: 3s,
         lock_delay: 1ms, health_checks: false}
      - {name: held, system: consul, check: lock, hold: 30s, endpoints: [c1, c2], target: n1, clients: 2, rate: 2/s,
         timeout: 3s, lock_delay: 1ms, health_checks: false}
  expect:
    - checks[lock].verdict == pass
    - checks[lock-tokens].verdict == pass
    - checks[held].verdict == pass
    - checks[held-renewals].verdict == pass
