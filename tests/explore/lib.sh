# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: experiments on the test store, see store.c. The store is described by `systems:`, as a user would do it.
# shellcheck source=../lib/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "no jq"
: "${STORE:=$O/tools/store}"
[ -x "$STORE" ] || { echo "Bail out! $STORE is not built"; exit 1; }

# store_file BUGS SERVERS SECONDS [FAULT...]: print an experiment. Each FAULT is an item of `faults:`.
store_file()
{
	local bugs=$1 servers=$2 seconds=$3 i ips='' names=''

	shift 3
	for ((i = 1; i <= servers; i++)); do
		ips+=" \${n$i.ip}"
		names+="${names:+, }n$i"
	done
	cat <<-YAML
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: store}
		spec:
		  duration: ${seconds}s
		  lab:
		    nodes:
	YAML
	for ((i = 1; i <= servers; i++)); do
		echo "      n$i: {run: ['$STORE $((i - 1)) \${dir} $bugs$ips'], ready: {tcp: 7000, within: 60s}}"
	done
	cat <<-YAML
		  systems:
		    - name: store
		      tcp: {port: 7000, send: 'status\n'}
		      leader: '^leader'
		      candidate: '^candidate'
		      follower: '^follower'
		      epoch: '([0-9]+)$'
		      workload:
		        tcp: 7000
		        set:
		          add: {send: 'put \${workload}/\${value} 1\n', ok: '^ok', fail: '^no:', unknown: '^maybe'}
		          read: {send: 'get \${workload}/\${value}\n', ok: '^1', none: '^none', fail: '^no:'}
		          list: {send: 'keys \${workload}/\n', value: '^([0-9]+)$', ok: '^end', fail: '^no:'}
		        register:
		          write: {send: 'put \${workload}:\${key} \${value}\n', ok: '^ok', fail: '^no:', unknown: '^maybe'}
		          read: {send: 'get \${workload}:\${key}\n', ok: '^([0-9]+)$', none: '^none', fail: '^no:'}
		  observe:
		    roles: [{resource: store, system: store, endpoints: [$names], every: 50ms}]
		    workloads:
		      - {name: set, system: store, check: set, endpoints: [$names], clients: $servers, rate: 100/s}
		      - {name: register, system: store, check: register, endpoints: [$names], clients: $((4 * servers)),
		         rate: 200/s, reads: 70%}
		  # On a busy host the servers miss their short timeouts, and have no leader for a while. That is not a bug.
		  allow: [availability, requests, recovery]
	YAML
	[ $# -eq 0 ] || printf '  faults:\n'
	[ $# -eq 0 ] || printf '    - %s\n' "$@"
}
