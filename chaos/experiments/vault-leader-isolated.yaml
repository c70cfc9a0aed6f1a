# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: vault-leader-isolated
  annotations:
    risk: Two leaders
    system: Vault {vault} ×3
    expected: A standby takes over, and no write is lost. With the default timing, that takes longer.
    source: Vault's documentation, Integrated Storage, performance_multiplier
    setup: vault
    fails: availability.t_elect
    shows: availability.t_elect writes.lost split_brain.level
  description: >-
    Three Vault servers with integrated storage (Raft); the active one is isolated for 28 seconds while clients on
    both sides write secrets. It steps down, a standby takes over, and no acknowledged secret is lost. But the default
    timing is meant for small machines: a standby waits at least 5 seconds for a heartbeat before it starts an election.
    With `--set follower=true` a standby is isolated instead; because of pre-vote, its return causes no election.
  cure: >-
    Set `performance_multiplier = 1` in the storage stanza, as HashiCorp recommends for production; the default is 5.
    The price is that an active server which stalls for a second may be deposed.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
    multiplier: {if: cure, then: 1, else: 5}
    follower: false
    isolated: {if: follower, then: {role: follower, random: 1}, else: {role: leader}}
  duration: 46s
  lab:
    nodes:
      n1: &vault
        files:
          vault.hcl: |
            api_addr = "http://${ip}:8200"
            cluster_addr = "https://${ip}:8201"
            disable_mlock = true
            listener "tcp" {
              address = "0.0.0.0:8200"
              tls_disable = true
            }
            storage "raft" {
              path = "${dir}/disk"
              node_id = "${node}"
              performance_multiplier = ${multiplier}
            }
        disk: 200mb
        run: vault server -config ${dir}/vault.hcl
        ready: {tcp: 8200, within: 90s}
        needs: {vault: download it from HashiCorp or conda-forge and put it in PATH}
      n2: *vault
      n3: *vault
      operator:
        files: {setup.py: {file: vault-leader-isolated/setup.py}}
        run: python3 setup.py ${n1.ip} ${n2.ip} ${n3.ip}
        depends_on: [n1, n2, n3]
        ready: {command: test -e done, within: 120s}
        needs: {python3: python3}
  systems:
    - name: secrets
      workload:
        set:
          add:
            http: {url: "http://${ip}:8200/v1/secret/${value}", method: PUT, body: '{"a": "b"}',
                   headers: &token {X-Vault-Token: lab}}
          read:
            http: {url: "http://${ip}:8200/v1/secret/${value}", headers: *token}
            none: '^HTTP 404'
          list:
            http: {url: "http://${ip}:8200/v1/secret?list=true", headers: *token}
            value: '"([0-9]+)"'
            none: '^HTTP 404'
  faults:
    - {name: cut, at: 4s, for: 28s, partition: {isolate: "${isolated}"}}
  observe:
    roles:
      - {resource: vault, system: vault, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      - {name: set, system: secrets, check: set, endpoints: [n1, n2, n3], rate: 10/s, reads: 0, timeout: 3s}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
    - {if: follower, else: availability.t_elect <= 7500ms}
