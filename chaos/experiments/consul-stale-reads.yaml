# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: consul-stale-reads
  annotations:
    risk: Stale reads
    system: Consul {consul} ×3
    expected: Reads in the mode stale are arbitrarily old, and those in the mode consistent are not.
    source: Consul's documentation, Consistency Modes
    setup: consul
    fails: checks[register].violations
    shows: checks[register].violations requests.failed_excess
  description: >-
    Three Consul servers; a follower is isolated for 6 seconds. Clients read from their local server in the mode
    `stale`, as Consul's DNS interface does by default. The isolated server goes on responding with the values that it
    had, although they were overwritten seconds earlier.
  cure: >-
    Read in the mode `consistent`: the isolated server then responds with errors instead of old values.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
    consistency: {if: cure, then: consistent, else: stale}
  duration: 28s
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
            # A server that gossip has declared failed may need 30 s to rejoin, which is longer than this run.
            gossip_lan { suspicion_mult = 30 }
        disk: 200mb
        run: consul agent -config-file ${dir}/consul.hcl
        # This request needs a leader.
        ready: {http: "http://${ip}:8500/v1/catalog/nodes", within: 90s}
        needs: {consul: download it from HashiCorp or conda-forge and put it in PATH}
      n2: *consul
      n3: *consul
  faults:
    - {name: cut, at: 4s, for: 6s, partition: {isolate: {role: follower, random: 1}}}
  observe:
    roles:
      - {resource: consul, system: consul, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: register, system: consul, check: register, consistency: "${consistency}", endpoints: [n1, n2, n3],
         rate: 20/s, timeout: 3s}
  expect:
    - checks[register].violations == 0
    # The server that returns causes an election, in which requests fail.
    - requests.failed_excess <= 20%
  # The follower's return may cause elections: see consul-follower-returns.
  allow: [availability.interrupted]
