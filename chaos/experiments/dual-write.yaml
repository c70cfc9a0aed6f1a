# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: dual-write
  annotations:
    risk: Lost writes
    system: PostgreSQL {postgresql-[0-9]*}, Redis {redis-server} as the broker
    expected: Orders are committed without their events. With an outbox, each event is published at least once.
    source: Richardson, Microservices Patterns, section 3.3.7
    fails: writes.lost
  description: >-
    A service commits each order to PostgreSQL, and then publishes an event to a broker. The two writes share no
    transaction. For 4 seconds the broker is unreachable: the orders are committed and acknowledged, but their events
    are never published.
  cure: >-
    A transactional outbox: the event is committed with the order, and a relay publishes it until the broker
    confirms. Consumers must then tolerate duplicates. `--set cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 14s
  lab:
    nodes:
      db:
        user: postgres
        sh: true
        run: >-
          PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH;
          initdb -D data -A trust --no-sync --locale=C -E UTF8 && echo host all all all trust >>data/pg_hba.conf &&
          exec postgres -D data -h '*' -k '' -c fsync=off
        ready: {command: grep -q ^ready data/postmaster.pid, within: 90s}
        needs: {/usr/lib/postgresql/*/bin/postgres: postgresql}
      broker:
        run: redis-server --protected-mode no --save ""
        ready: {tcp: 6379, within: 30s}
        needs: {redis-server: redis-server}
      orders:
        files:
          orders.py: {file: dual-write/orders.py}
        run: /usr/bin/python3 orders.py
        env: {OUTBOX: "${cure}"}
        depends_on: [db, broker]
        ready: {tcp: 8080, within: 60s}
        needs:
          /usr/lib/python3/dist-packages/flask: python3-flask
          /usr/lib/python3/dist-packages/psycopg2: python3-psycopg2
          /usr/lib/python3/dist-packages/redis: python3-redis
      client: {}
  systems:
    # An order is written through the service, and read as a consumer would: from the broker.
    - name: shop
      workload:
        tcp: 6379
        set:
          add: {http: {method: POST, url: "http://orders:8080/orders/${value}"}}
          read: {send: 'lpos events ${value}\r\n', ok: '^:', none: '^\$-1'}
          list: {send: 'lrange events 0 -1\r\necho end-${id}\r\n', value: '^([0-9]+)$', ok: '^end-${id}$'}
  faults:
    - {name: cut, at: 4s, for: 4s, partition: {halves: [orders, broker]}}
  observe:
    workloads:
      - {name: orders, system: shop, check: set, endpoints: [client], target: broker, rate: 5/s, timeout: 5s}
  expect:
    - writes.lost == 0
  # If the broker's confirmation is lost, the relay publishes the event again.
  allow: {if: cure, then: [writes.duplicated]}
