#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A workload on a real MariaDB server that is killed and restarted.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
rec_needs setpriv mariadbd mariadb-install-db

chmod 711 "$tmp"
mkdir "$tmp/db" && chown mysql "$tmp/db"
as_user mysql
# A server that starts removes the temporary tables of all others from its temporary directory.
mkdir "$tmp/tables" && chown mysql "$tmp/tables"
export TMPDIR=$tmp/tables
"${as[@]}" mariadb-install-db --no-defaults --datadir="$tmp/db" --auth-root-authentication-method=normal \
	--innodb-log-file-size=8M >"$tmp/install.log" 2>&1
up()
{
	server db "${as[@]}" mariadbd --no-defaults --datadir="$tmp/db" --socket="$tmp/db/socket" \
		--pid-file="$tmp/db/pid" --bind-address=127.0.0.1 --skip-name-resolve --skip-grant-tables \
		--innodb-flush-log-at-trx-commit=2 --innodb-buffer-pool-size=32M --innodb-log-file-size=8M
	wait_until 60 accepts_connections
}
accepts_connections()
{
	inside bash -c 'exec 2>/dev/null 3<>/dev/tcp/127.0.0.1/3306'
}
kill_and_restart mysql 3306 up -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent

# A table that a read creates on a replica stops its replication.
sql() { inside mariadb --no-defaults --socket="$tmp/db/socket" -N -e "$1" test; }
check "the tables are dropped" sql 'DROP TABLE chaos_data, chaos_queue'
rec_up -w mysql,3306,127.0.0.1 -k register -c 2 -r 100 -R 0.999999999
is "clients that only read start" 0 $?
check "reads succeed without them" wait_until 60 more_ok_than 20
rec_down
is "and do not create them" "" "$(sql 'SHOW TABLES' 2>&1)"

rec_up -w mysql,3306,127.0.0.1 -k queue -c 4 -r 200
is "clients of a queue start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 200
rec_down
is "values are popped, each by one client" true \
	"$(rec '[.[] | select(.type == "op" and .op == "pop" and .outcome == "ok") | .value // empty] | length > 20 and length == (unique | length)')"
finish
