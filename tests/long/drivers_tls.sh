#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1200
# cpus: 1
#
# Drivers against real servers, each of which demands TLS, a client certificate and credentials (tests/tools/secure_server). With all of
# them, operations and role probes succeed. With another CA or a wrong secret, none does. SYSTEMS selects some of the servers.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq openssl curl ss; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/drivers-tls-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

# certificate NAME OPTIONS...: it has no common name, which the gateway of etcd would refuse.
certificate()
{
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/O=$1" -keyout "$1.key" \
		-out "$1.crt" "${@:2}" 2>/dev/null
}
certificate ca
certificate other
certificate intermediate -CA ca.crt -CAkey ca.key
certificate client -CA intermediate.crt -CAkey intermediate.key
cat intermediate.crt >>client.crt
cp "$tap_root/tests/tools/secure_server" .
chmod a+rx . ca.key secure_server
export SECRET=Zq7xW$RANDOM$RANDOM
client='cert_file: client.crt, key_file: client.key'

# workload NAME KEYS: for the current $system.
workload()
{
	echo "      - {name: $1, system: $system, target: db, clients: 1, rate: 2/s, timeout: 10s, $2}"
}

# probe NAME KEYS: for the current $system.
probe()
{
	echo "      - {resource: $1, system: $system, endpoints: db, every: 500ms, $2}"
}

has_only_roles()
{
	[[ $system =~ sentinel|patroni|vault ]]
}

experiment()
{
	local login='user: chaos, password' keys='check: register' user=root role='' duration=10s

	case $system in
	redis) role=, ;;
	etcd) role=, keys+=', consistency: serializable' ;;
	postgres) role=, user=postgres keys+=', session_settings: {synchronous_commit: "off"}' ;;
	mysql) user=mysql keys+=', isolation: serializable, session_settings: {lock_wait_timeout: 7}' ;;
	nats) login=token ;;
	rabbitmq) keys='check: queue' ;;
	consul) role=, login=token ;;
	patroni) user=postgres ;;
	kafka) role=', topic: orders,' keys='check: set, topic: orders' duration=40s ;;
	esac
	cat <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: $system}
spec:
  duration: $duration
  settle: 0s
  lab:
    nodes:
      db:
        user: $user
        env: {SECRET: $SECRET, PATH: "$PATH", KAFKA_HOME: "${KAFKA_HOME-}"}
        run: $tmp/secure_server $system \${ip} $tmp
        ready: {command: "test -e \${dir}/ready", within: 240s}
  observe:
END
	if has_only_roles; then
		login=", $login: {env: SECRET}"
		[ "$system" != vault ] || login=
		echo "    roles:"
		probe trusted "ca_file: ca.crt, $client$login"
		probe insecure "insecure: true, $client$login"
		probe untrusted "ca_file: other.crt, $client$login"
		probe denied "ca_file: ca.crt$login"
		return
	fi
	[ -z "$role" ] ||
		echo "    roles: [{resource: db, system: $system$role endpoints: db, every: 500ms, ca_file: ca.crt, $client, $login: {env: SECRET}}]"
	echo "    workloads:"
	workload trusted "$keys, ca_file: ca.crt, $client, $login: {env: SECRET}"
	workload insecure "${keys/orders/other}, insecure: true, $client, $login: {env: SECRET}"
	workload untrusted "${keys/orders/untrusted}, ca_file: other.crt, $client, $login: {env: SECRET}"
	workload denied "${keys/orders/denied}, ca_file: ca.crt, $client, $login: wrong"
	case $system in
	redis) workload waits "$keys, reads: 0, wait_replicas: 1, ca_file: ca.crt, $client, $login: {env: SECRET}" | sed s/10s/2s/ ;;
	etcd | consul) workload renews "check: lock, hold: 1h, ca_file: ca.crt, $client, $login: {env: SECRET}" ;;
	esac
	case $system in
	etcd | nats | kafka)
		workload log "check: log, ca_file: ca.crt, $client, $login: {env: SECRET}"
		echo "      - {name: reader, consumes: log}"
		;;
	esac
}

# events FILTER: prints the distinct results of a jq filter.
events()
{
	jq -r "$1" "$system/events.jsonl" | sort -u | paste -sd ' '
}

# setting NAME VALUE SOURCE
setting()
{
	is "$system: $1 is recorded" "$2 $3" "$(events "select(.type == \"setting\" and .workload == \"trusted\" and .name == \"$1\") | .value + \" \" + .source")"
}

for system in ${SYSTEMS:-redis sentinel memcached etcd postgres patroni mysql nats rabbitmq consul vault kafka}; do
	[[ ! $system =~ consul|vault ]] || PATH=$("$tap_root/tests/tools/conda" "$system"):$PATH
	[ "$system" != kafka ] || KAFKA_HOME=$("$tap_root/tests/tools/kafka" 3.9.1)
	experiment >"$system.yaml"
	"$CHAOS" run -q --out "$system" "$system.yaml" >"$system.log" 2>&1
	if ! grep -qsE '"type":"(op|role)"' "$system/events.jsonl"; then
		fail "$system: the run starts"
		diag "$(tail -n 30 "$system.log")"
		continue
	fi
	diag "$(jq -r 'select(.error) | "\(.workload // .resource // .type): \(.error)"' "$system/events.jsonl" | sort -u)"
	if has_only_roles; then
		is "$system: the right probes succeed" "insecure trusted" "$(events 'select(.type == "role" and .role != "error").resource')"
		is "$system: the others have tried" "denied untrusted" \
			"$(events 'select(.type == "role").resource | select(. == "denied" or . == "untrusted")')"
		continue
	fi
	is "$system: the right clients succeed" "insecure trusted" \
		"$(events 'select(.type == "op" and .outcome == "ok" and (.workload | test("renews|log|reader") | not)).workload')"
	is "$system: the others have tried" "denied untrusted" \
		"$(events 'select(.type == "op" and .invoke_ns).workload | select(. == "denied" or . == "untrusted")')"
	! grep -q roles: "$system.yaml" || like "$system: the probe finds the leader" leader "$(events 'select(.type == "role").role')"
	! grep -q consumes: "$system.yaml" ||
		check "$system: a consumer connects as the producers do" grep -q '"received"' "$system/events.jsonl"
	case $system in
	redis)
		setting min-replicas-to-write 0 server
		like "redis: WAIT finds no replica" '0 of 1 replicas' "$(events 'select(.type == "op" and .workload == "waits").error')"
		;;
	etcd | consul)
		is "$system: a lease is renewed" pass "$(jq -r '.checks[] | select(.name == "renews-renewals").verdict' "$system/summary.json")"
		[ "$system" = etcd ] || continue
		check "etcd: a user is added during the run" test -e user_added
		is "etcd: the clients then log in again" 0 "$(grep -c 'revision of auth store' etcd/events.jsonl)"
		;;
	postgres)
		setting synchronous_commit off file
		setting transaction_isolation 'read committed' server
		;;
	mysql)
		setting lock_wait_timeout 7 file
		setting tx_isolation SERIALIZABLE file
		;;
	esac
done
finish
