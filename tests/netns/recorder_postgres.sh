#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A workload on a real PostgreSQL server that is killed and restarted.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
bin=/usr/lib/postgresql/15/bin
[ -x $bin/postgres ] || skip_all "postgresql-15 is not installed"
rec_needs setpriv

data=$tmp/pg
chmod 711 "$tmp"
mkdir "$data" && chown postgres "$data"
as_user postgres
"${as[@]}" "$bin/initdb" -D "$data" -U postgres --no-sync --locale=C -E UTF8 -A trust >"$tmp/initdb.log" 2>&1
cat >>"$data/postgresql.conf" <<END
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
shared_buffers = 16MB
fsync = off
END
up()
{
	# The resources of a killed server stay in use until its last child has exited.
	for _ in $(seq 50); do
		server pg "${as[@]}" "$bin/postgres" -D "$data"
		wait_until 60 is_ready_or_exited && ! gone "$server" && return
		sleep 0.2
	done
	return 1
}
is_ready_or_exited()
{
	inside "$bin/pg_isready" -q -h 127.0.0.1 || gone "$server"
}
kill_and_restart postgres 5432 up -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent

sql() { inside "$bin/psql" -qAt -h 127.0.0.1 -U postgres -c "$1" >/dev/null; }
# An increment that waits for this transaction is aborted when it commits.
provoke_abort()
{
	sql 'BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE chaos_data SET v = v WHERE k = 0; SELECT pg_sleep(0.1); COMMIT'
	grep -q 'could not serialize' "$events"
}
sql 'ALTER ROLE postgres SET default_transaction_isolation = serializable'
rec_up -w postgres,5432,127.0.0.1 -k counter -c 4 -r 100
check "the server aborts an increment" wait_until 60 provoke_abort
rec_down
is "which is a conflict, and no error" conflict "$(rec '[.[] | select(.error // "" | test("could not serialize")).cause] | unique[]')"
finish
