# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: pool-dead-connections
  annotations:
    risk: Never recovers
    system: SQLAlchemy {python3-sqlalchemy}, psycopg2 {python3-psycopg2}, PostgreSQL {postgresql-[0-9]*}
    expected: A query on a silently dropped connection waits until TCP gives up, after about 15 minutes.
    source: tcp(7), `tcp_retries2`; SQLAlchemy documentation, Dealing with Disconnects
    fails: requests.error_rate
    shows: requests.error_rate latency.intended_ms.max
  description: >-
    A service has a SQLAlchemy pool of four connections to PostgreSQL. A firewall or NAT forgets them: their packets
    are dropped, while new connections would work. Each of the four hangs in its next query, and all other requests
    wait for the pool. `pool_pre_ping` is on, but the ping hangs too.
  cure: >-
    A timeout on the socket (`tcp_user_timeout` in libpq): the ping then fails after a second, and the pool replaces
    its connections. `--set cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 12s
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
      web:
        files:
          web.py: {file: pool-dead-connections/web.py}
        run: /usr/bin/python3 web.py
        env:
          DATABASE_URL:
            if: cure
            then: postgresql+psycopg2://postgres@db/postgres?tcp_user_timeout=1000
            else: postgresql+psycopg2://postgres@db/postgres
        depends_on: [db]
        ready: {tcp: 8080, within: 60s}
        needs:
          /usr/lib/python3/dist-packages/flask: python3-flask
          /usr/lib/python3/dist-packages/psycopg2: python3-psycopg2
          /usr/lib/python3/dist-packages/sqlalchemy: python3-sqlalchemy
  faults:
    # A firewall never restores their state, so this fault lasts until the end.
    - {name: forgotten, at: 4s, from: web, to: db, direction: both, match: {connections: existing}, loss: 100%}
  observe:
    workloads:
      - {name: users, system: http, url: "http://web:8080/", rate: 10/s, timeout: 3s}
  expect:
    - requests.error_rate in fault <= 10%
