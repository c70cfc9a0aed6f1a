# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: compose-payment-retry
  annotations:
    risk: Work done twice
    target: a Compose project, whose files it includes
    system: a service and PostgreSQL {postgresql-[0-9]*} under podman-compose {podman-compose}
    expected: A request whose response is lost takes effect again with each retry, unless it has an idempotency key.
    source: IETF draft, The Idempotency-Key HTTP Header Field
    fails: invariants[charged-once].verdict
  description: >-
    Acts on a running Compose project: `chaos examples compose-payment-retry` writes it, and `docker compose up -d` in
    its directory starts it. Clients retry a payment after a timeout of one second. For 4 seconds the responses are
    lost, so customers are charged for each attempt.
  cure: >-
    The client sends the same Idempotency-Key with each attempt, and the service stores it under a unique constraint.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
    project: compose-payment-retry
    outage: 4s
  duration: 14s
  endpoints:
    payments: compose:${project}/payments
    db: compose:${project}/db
  faults:
    - name: lost-responses
      at: 4s
      for: ${outage}
      to: payments
      direction: from
      match: {http: {method: POST, path: /charges}}
      loss: 100%
  observe:
    workloads:
      - name: checkout
        system: http
        url: http://payments:8080/charges
        body: '{"order": "${run_tag}-${id}"}'
        headers: {if: cure, then: {Idempotency-Key: "${uuid}"}}
        rate: 5/s
        retry: {policy: fixed, delay: 500ms, attempts: 5}
  invariants:
    - name: charged-once
      sql:
        host: db
        user: postgres
        # The database outlives a run, so only the orders of this one count.
        query: select count(*) - count(distinct order_id) from charges where order_id like '${run_tag}-%'
      expect: 0
