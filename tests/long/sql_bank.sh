#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# The check `bank` on real PostgreSQL and MariaDB servers: a weak isolation level loses updates, and serializable does not,
# even when connections are reset in the middle of transactions. With two accounts and a delay, all transfers conflict.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq pgbouncer mariadbd mariadb-install-db /usr/lib/postgresql/15/bin/postgres; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/sql-bank-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
chmod 755 "$tmp"

sed 's|[$]bank|check: bank, endpoints: client, accounts: 2, clients: 4, mode: closed, think: 20ms, reads: 0.3, timeout: 20s|' \
	>"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: sql-bank}
spec:
  duration: 10s
  lab:
    nodes:
      pg:
        user: postgres
        env: {PATH: /usr/lib/postgresql/15/bin:/usr/bin:/bin}
        sh: true
        run: >-
          initdb -D data -U postgres --no-sync --locale=C -E UTF8 && echo host all all all trust >data/pg_hba.conf &&
          exec postgres -D data -h '*' -k '' -F -B 16MB -c log_statement=all
        ready: {command: 'pg_isready -h ${ip}', within: 150s}
      pool:
        user: postgres
        depends_on: [pg]
        files:
          pool.ini: |
            [databases]
            postgres = host=${pg.ip} user=postgres
            [pgbouncer]
            listen_addr = *
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            min_pool_size = 8
            server_round_robin = 1
        run: pgbouncer pool.ini
        ready: {tcp: 6432, within: 150s}
      lenient:
        user: postgres
        depends_on: [pg]
        files:
          pool.ini: |
            [databases]
            postgres = host=${pg.ip} user=postgres
            [pgbouncer]
            listen_addr = *
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            ignore_startup_parameters = options
        run: pgbouncer pool.ini
        ready: {tcp: 6432, within: 150s}
      maria:
        user: mysql
        sh: true
        run: >-
          mariadb-install-db --no-defaults --datadir=${dir}/db --innodb-log-file-size=8M &&
          exec mariadbd --no-defaults --datadir=${dir}/db --socket=${dir}/socket --skip-name-resolve --skip-grant-tables
          --autocommit=0 --innodb-flush-log-at-trx-commit=2 --innodb-buffer-pool-size=32M --innodb-log-file-size=8M
        ready: {tcp: 3306, within: 150s}
      client: {}
  faults:
    - {name: slow, at: 0s, for: 10s, from: client, to: [pg, pool, lenient, maria], delay: 10ms}
    - {name: reset, at: 5s, for: 500ms, from: client, to: [pg, pool, lenient, maria], reset: {}}
    # In a deadlock with a transfer, the transfer must be the one that is aborted.
    - {name: wipe, at: 7s, to: pg, command: "psql -h ${ip} -U postgres -c \"set deadlock_timeout = 60000; delete from chaos_data where workload like '%wiped%'\""}
  observe:
    workloads:
      - {name: pg-default, system: postgres, target: pg, $bank}
      - {name: pg-repeatable, system: postgres, target: pg, isolation: repeatable_read, $bank}
      - {name: pg-serializable, system: postgres, target: pg, isolation: serializable, $bank}
      - {name: pg-pooled, system: postgres, target: pool, port: 6432, isolation: serializable, $bank}
      - {name: pg-lenient, system: postgres, target: lenient, port: 6432, isolation: serializable, $bank}
      - {name: wiped, system: postgres, target: pg, isolation: serializable, check: bank, endpoints: client, rate: 20/s, reads: 0.01}
      - {name: maria-committed, system: mysql, target: maria, isolation: read_committed, $bank}
      - {name: maria-serializable, system: mysql, target: maria, isolation: serializable, $bank}
END
"$CHAOS" run -q --out "$tmp/run" "$tmp/e.yaml" >"$tmp/log" 2>&1
is "the run fails" 1 $? || diag "$(cat "$tmp/log")"
jq -r '.checks[] | "\(.name) \(.verdict), \(.violations) violations: \(.words)"' "$tmp/run/summary.json" >"$tmp/checks"
diag "$(cat "$tmp/checks")"

for name in pg-default maria-committed; do
	like "$name loses updates" ' fail, .* had a total of [0-9]+, not 200' "$(grep "^$name " "$tmp/checks")"
done
is "only a pooler makes the settings part of the statements" serializable \
	"$(grep -ohP 'SET TRANSACTION ISOLATION LEVEL \K\w+' "$tmp"/run/nodes/pg/*.log | sort -u | xargs)"
like "accounts that vanish are not opened again" ' fail, .* a total of 0' "$(grep '^wiped ' "$tmp/checks")"
for name in pg-repeatable pg-serializable pg-pooled pg-lenient maria-serializable; do
	like "$name does not" ' pass, .* the total was 200 in' "$(grep "^$name " "$tmp/checks")"
	for cause in conflict connection; do
		check "$name: transfers failed with the cause $cause" \
			grep -q "\"workload\":\"$name\".*\"op\":\"transfer\".*\"cause\":\"$cause\"" "$tmp/run/events.jsonl"
	done
done

cat >"$tmp/lag.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 5s
  lab:
    nodes:
      primary:
        user: postgres
        sh: true
        run: >-
          PATH=/usr/lib/postgresql/15/bin:$PATH; initdb -D data -A trust --no-sync &&
          echo host all,replication all all trust >>data/pg_hba.conf && exec postgres -D data -h '*' -k ''
        ready: &ready {command: grep -q ^ready data/postmaster.pid, within: 90s}
      replica:
        user: postgres
        sh: true
        run: >-
          PATH=/usr/lib/postgresql/15/bin:$PATH; pg_basebackup -h primary -D data -c fast --no-sync -R &&
          exec postgres -D data -h '*' -k '' -c recovery_min_apply_delay=2s
        depends_on: [primary]
        ready: *ready
  observe:
    workloads: [{name: bank, system: postgres, check: bank, endpoints: [primary, replica], clients: 4, rate: 40/s, timeout: 20s}]
END
"$CHAOS" run -q --out "$tmp/lag" "$tmp/lag.yaml" >"$tmp/log" 2>&1
is "a replica that does not have the accounts yet refuses transfers as read-only" read_only \
	"$(jq -r 'select(.op == "transfer" and .node == "replica").cause' "$tmp/lag/events.jsonl" | sort -u | xargs)" || diag "$(cat "$tmp/log")"

# The replica catches up while the run settles, or it does not.
for lag in 2s:false 1h:true; do
	sed "s/apply_delay=2s/apply_delay=${lag%:*}/; s/clients: 4/target: primary, read_from: replica, &/; s/^spec:/&\n  settle: 10s/" \
		"$tmp/lag.yaml" >"$tmp/read-from.yaml"
	"$CHAOS" run -q --out "$tmp/$lag" "$tmp/read-from.yaml" >"$tmp/log" 2>&1
	is "the final reads compare a read_from that lags by ${lag%:*}" "${lag#*:}" "$(jq .writes.diverged "$tmp/$lag/summary.json")" ||
		diag "$(cat "$tmp/log")"
done
finish
