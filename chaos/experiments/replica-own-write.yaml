# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: replica-own-write
  annotations:
    risk: Stale reads
    system: PostgreSQL {postgresql-[0-9]*} ×2
    expected: A client misses its own write on a lagging standby. With `remote_apply`, a commit waits until it is visible there.
    source: Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994; PostgreSQL manual, `synchronous_commit`
    fails: checks[profile].violations
  description: >-
    Clients write to a PostgreSQL primary and read from its replica, which lags by half a second for 6 seconds. Nobody
    expects a replica to be current, but here users save their profile, reload it, and see the old one.
  cure: >-
    With `synchronous_commit = remote_apply`, a commit returns only when the replica shows it. `--set cure=true`
    applies it. Writes then take as long as the lag; to avoid that, a client can read from the primary after a write.
spec:
  vars:
    cure: false
    options: {if: cure, then: "-c synchronous_standby_names='*' -c synchronous_commit=remote_apply"}
  duration: 13s
  lab:
    nodes:
      primary:
        user: postgres
        sh: true
        run: >-
          PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH;
          initdb -D data -A trust --no-sync --locale=C -E UTF8 && echo host all,replication all all trust >>data/pg_hba.conf &&
          exec postgres -D data -h '*' -k '' -c fsync=off ${options}
        ready: {command: grep -q ^ready data/postmaster.pid, within: 90s}
        needs: {/usr/lib/postgresql/*/bin/postgres: postgresql}
      replica:
        user: postgres
        sh: true
        run: >-
          PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH;
          pg_basebackup -h primary -D data -c fast --no-sync --write-recovery-conf &&
          exec postgres -D data -h '*' -k '' -c fsync=off
        depends_on: [primary]
        ready: {command: grep -q ^ready data/postmaster.pid, within: 90s}
  faults:
    - {name: lag, at: 3s, for: 6s, from: primary, to: replica, delay: 500ms}
  observe:
    workloads:
      - {name: profile, system: postgres, user: postgres, check: session, target: primary, read_from: replica,
         clients: 3, mode: closed, think: 100ms, timeout: 3s}
  expect:
    - checks[profile].violations == 0
