#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# Queue workloads on a real RabbitMQ server: a quorum queue across a kill and restart, and a classic queue.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || skip_all "rabbitmq-server is not installed"
rec_needs erl

cat >"$tmp/rabbitmq.conf" <<END
listeners.tcp.1 = 127.0.0.1:5672
log.console = true
log.file = false
END
echo '[].' >"$tmp/plugins"
up()
{
	# Erlang distribution would need a port mapper, so none is used. The schedulers are not bound to the first CPU,
	# which may be busy.
	server rabbit env HOME="$tmp" ERL_CRASH_DUMP="$tmp/crash" RABBITMQ_SCHEDULER_BIND_TYPE=u \
		RABBITMQ_NODENAME="rabbit@localhost" RABBITMQ_MNESIA_BASE="$tmp/mnesia" \
		RABBITMQ_LOG_BASE="$tmp" RABBITMQ_LOGS=- RABBITMQ_CONFIG_FILE="$tmp/rabbitmq.conf" \
		RABBITMQ_ENABLED_PLUGINS_FILE="$tmp/plugins" RABBITMQ_PID_FILE="$tmp/pid" \
		RABBITMQ_CONF_ENV_FILE=/dev/null ERL_EPMD_ADDRESS=127.0.0.1 \
		RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-setcookie rec +S 2:1" /usr/lib/rabbitmq/bin/rabbitmq-server
	wait_until 400 accepts_connections || return 1
	# Use Erlang's own pid, because the wrapper shell is a separate process.
	server=$(cat "$tmp/pid")
	servers+=("$server")
}
accepts_connections()
{
	inside bash -c 'exec 2>/dev/null 3<>/dev/tcp/127.0.0.1/5672' && [ -s "$tmp/pid" ]
}
# The declaration of a quorum queue returns before the name of its Raft member is on disk: the name is in a DETS table
# that is flushed up to seconds later (rabbitmq/ra#443). If killed before that, RabbitMQ starts an empty member with the
# same name, which never elects a leader (rabbitmq/rabbitmq-server#15725).
may_be_killed()
{
	grep -q '%2F_set' "$tmp/mnesia/rabbit@localhost/quorum/rabbit@localhost/names.dets"
}
kill_and_restart rabbitmq 5672 up -k queue -q quorum
check "the quorum queue's history is consistent with the final reads" check_queue_history "$killed"
rec_up -w rabbitmq,5672,127.0.0.1,127.0.0.1 -k queue -c 2 -r 100
is "clients of a classic queue start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 100
check "final reads agree" rec_send final '^final 0$'
rec_down
is "clean shutdown" 0 $?
check "its history is consistent with the final reads" check_queue_history
is "nothing failed" 0 "$(rec '[.[] | select(.type == "op" and .outcome != "ok" and .invoke_ns != null)] | length')"
finish
