#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Checks on a real Redis master and a replica that is cut off, through the driver and as a custom system. Each check has a
# workload that must pass and one that must fail, in the same run.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq redis-server; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/workload-checks-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

sed 's|[$]clients|endpoints: client, target: master, clients: 3, rate: 30/s, timeout: 20s|
	s|[$]one|endpoints: client, target: master, clients: 1, mode: closed, think: 50ms, timeout: 20s|' >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: checks}
spec:
  duration: 8s
  lab:
    nodes:
      master: {run: 'redis-server --protected-mode no --save ""', ready: {tcp: 6379, within: 60s}}
      replica: {run: 'redis-server --protected-mode no --save "" --replicaof ${master.ip} 6379', ready: {tcp: 6379, within: 60s}}
      client: {}
      slow: {}
  systems:
    - name: described
      workload:
        tcp: 6379
        register:
          write: {send: 'set ${workload}:${key} ${value}\r\n', ok: '^\+OK'}
          read: {send: 'get ${workload}:${key}\r\n', ok: '^([0-9]+)$', none: '^\$-1'}
    - name: wordy                             # Its patterns are single words, or have groups, and capture nothing.
      workload:
        tcp: 6379
        register:
          write: {send: 'set ${workload}:${key} ${value}\r\n', ok: OK}
          read: {send: 'get ${workload}:${key}\r\n', ok: '^([0-9]+)$', none: '^\$-1'}
        set:
          add: {send: 'sadd ${workload} ${value}\r\n', ok: '^(.)[01]'}
          read: {send: 'eval "return redis.call(''sismember'', KEYS[1], ${value}) == 1 and {ok=''yes''}" 1 ${workload}\r\n', ok: 'yes', none: '^\$-1'}
          list: {send: 'smembers ${workload}\r\necho end\r\n', value: '^([0-9]+)$', ok: ^end}
    - name: chatty                            # The first group is literal, so the second one does not count.
      workload:
        tcp: 6379
        set:
          add: {send: 'sadd ${workload} ${value}\r\n', ok: '^:'}
          read: {send: 'sismember ${workload} ${value}\r\n', ok: '^(:)([1-9])', none: '^:0'}
          list: {send: 'smembers ${workload}\r\necho end\r\n', value: '^([0-9]+)$', ok: ^end}
    - name: listing                           # It has no lookup of one value.
      workload:
        tcp: 6379
        set:
          add: {send: 'sadd ${workload} ${value}\r\n', ok: '^:'}
          read: &members {send: 'smembers ${workload}\r\necho end\r\n', value: '^([0-9]+)$', ok: ^end}
          list: *members
    - name: bank
      workload:
        setup: redis-cli -h ${master.ip} mset ${workload}:0 1 ${workload}:1 1
        tcp: 6379
        bank:
          transfer: {send: 'multi\r\ndecrby ${workload}:${key} ${value}\r\nincrby ${workload}:${to_key} ${value}\r\nexec\r\necho ${id}\r\n', ok: '^${id}$'}
          read: &read {send: 'mget ${workload}:0 ${workload}:1\r\necho ${id}\r\n', value: '^(-?[0-9]+)$', ok: '^${id}$'}
    - name: leaky
      workload:
        setup: redis-cli -h ${master.ip} mset ${workload}:0 1 ${workload}:1 1
        tcp: 6379
        bank: {read: *read, transfer: {send: 'incrby ${workload}:${to_key} ${value}\r\n', ok: '^:'}}
    - name: forgetful                         # confirms renewals, but does not extend the lease
      workload:
        tcp: 6379
        lock:
          acquire: &acquire {send: 'eval "return redis.call(''set'', KEYS[1], ${value}, ''nx'', ''px'', ${lease_ms}) and redis.call(''incr'', ''token'')" 1 ${workload}\r\n', ok: '^:([0-9]+)', none: '^\$-1'}
          renew: {send: 'eval "return redis.call(''get'', KEYS[1]) == ''${value}''" 1 ${workload}\r\n', ok: '^:1', none: '^\$-1'}
          release: &release {send: 'del ${workload}\r\n', ok: '^:'}
    - name: unrenewable
      workload:
        tcp: 6379
        lock: {acquire: *acquire, release: *release, renew: {send: 'renew\r\n', ok: '^:1', fail: '^-ERR'}}
    - name: fractional
      workload:
        tcp: 6379
        bank:
          transfer: {send: 'ping\r\n', ok: PONG}
          read: {send: 'eval "return redis.call(''incr'', ''reads'') % 2 == 0 and ''2.01'' or ''2''" 0\r\n', value: '^(2[.0-9]*)', ok: '^2'}
  faults:
    - {name: cut, at: 0s, for: 7s, from: master, to: replica, loss: 100%}
    - {name: overlap, at: 0s, for: 7s, from: slow, to: master, delay: 20ms}
  observe:
    workloads:
      - {name: session, system: redis, check: session, $clients}
      - {name: session-replica, system: redis, check: session, read_from: replica, $clients}
      - {name: session-described, system: described, check: session, $clients}
      - {name: words, system: wordy, check: register, $clients}
      - {name: words-set, system: wordy, check: set, reads: 30%, $clients}
      - {name: groups, system: chatty, check: set, reads: 30%, $clients}
      - {name: members, system: listing, check: set, reads: 30%, $clients}
      - {name: bank, system: bank, check: bank, accounts: 2, balance: 1, endpoints: slow, target: master, clients: 3, mode: closed, think: 1ms, timeout: 20s}
      - {name: bank-serial, system: bank, check: bank, accounts: 2, balance: 1, $one}
      - {name: lock-alone, system: redis, check: lock, $one}
      - {name: bank-leaky, system: leaky, check: bank, accounts: 2, balance: 1, $clients}
      - {name: bank-fractional, system: fractional, check: bank, accounts: 2, balance: 1, $one}
      - {name: lock-unrenewable, system: unrenewable, check: lock, lease: 3s, hold: 1h, $clients}
      - {name: lock, system: redis, check: lock, lease: 3s, hold: 5s, $clients}
      - {name: lock-forgetful, system: forgetful, check: lock, lease: 3s, hold: 1h, $clients}
END
"$CHAOS" run -q --out "$tmp/run" "$tmp/e.yaml" >"$tmp/log" 2>&1
is "the run fails" 1 $? || diag "$(cat "$tmp/log")"

# result NAME PATTERN: matches "VERDICT: MESSAGE" of a check.
result()
{
	like "$1" "$2" "$(jq -r --arg name "$1" '.checks[] | select(.name == $name) | "\(.verdict): \(.words)"' "$tmp/run/summary.json")"
}
result session '^pass: no client read a value older .* on 3 keys'
result session-described '^pass: no client read a value older .* on 3 keys'
result session-replica '^fail: read of session-replica/. by client . on node client .*\(read your writes\)'
is "groups in the pattern of a write are no value" '["ok"]' \
	"$(jq -cs 'map(select(.type == "op" and .workload == "words" and .invoke_ns).outcome) | unique' "$tmp/run/events.jsonl")"
is "nor is a word the element of a set" true \
	"$(jq -s 'any(.type == "op" and .workload == "words-set" and .found)' "$tmp/run/events.jsonl")"
is "nor a literal first group" true "$(jq -s 'any(.type == "op" and .workload == "groups" and .found)' "$tmp/run/events.jsonl")"
is "a read may return all values of the set" '[true]' \
	"$(jq -cs 'map(select(.type == "op" and .workload == "members" and .op == "read" and .outcome == "ok").found) | unique' "$tmp/run/events.jsonl")"
result bank '^pass: the total was 2 in'
result bank-leaky '^fail: the accounts of bank-leaky had a total of [0-9]+, not 2, in a read at .* by client . on node client$'
result bank-serial '^unknown: no two transfers overlapped'
result bank-fractional '^unknown: a read returned a value that no client can have written'
result lock-unrenewable-renewals '^unknown: no renewal succeeded'
result lock-alone '^unknown: only one client'
result lock '^pass'
result lock-renewals '^pass'
result lock-forgetful '^fail: two clients held'
result lock-forgetful-renewals '^fail: client . on node client lost lock-forgetful: its renewal or release was refused'

# The delay adds about 30 clients, so one of those most likely has the lock at the heal.
cat >"$tmp/added.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 12s
  lab:
    nodes:
      db: {run: "redis-server --protected-mode no --save ''", ready: {tcp: 6379, within: 60s}}
      client: {}
  faults: [{at: 0s, for: 4s, from: db, to: client, delay: 500ms}]
  observe:
    workloads: [{name: lock, system: redis, check: lock, endpoints: client, target: db, lease: 60s, hold: 1s, rate: 60/s, timeout: 20s}]
END
"$CHAOS" run "$tmp/added.yaml" --out "$tmp/added" >"$tmp/out" 2>&1
is "a client that was added during a fault releases its lock afterwards" true \
	"$(jq -s 'any(.type == "op" and .op == "acquire" and .outcome == "ok" and .invoke_ns > 6e9)' "$tmp/added/events.jsonl")" ||
	diag "$(cat "$tmp/out")"

# `slow` needs longer to start than the timeout, and a second client. `once` exits after each response, and its start and response together do.
cat >"$tmp/programs.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 12s
  lab: {nodes: {client: {}}}
  systems:
    - name: slow
      workload:
        session: {command: "sleep 5; echo READY; while read -r q; do sleep 0.3; echo OK; done", sh: true, ready: ^READY}
        request: &request {send: 'OK\n', ok: ^OK}
    - name: mute
      workload:
        session: {command: "sleep 5; echo READY; exec sleep 100", sh: true, ready: ^READY}
        request: *request
    - name: once
      workload:
        session: {command: "sleep 2.5; echo READY; read -r q; sleep 2.5; echo OK", sh: true, ready: ^READY}
        request: *request
  observe:
    workloads:
      - {name: slow, system: slow, check: none, endpoints: client, rate: 5/s, timeout: 4s}
      - {name: mute, system: mute, check: none, endpoints: client, clients: 1, mode: closed, think: 10ms, timeout: 1s}
      - {name: once, system: once, check: none, endpoints: client, clients: 1, mode: closed, think: 500ms, timeout: 4s}
END
"$CHAOS" run "$tmp/programs.yaml" --out "$tmp/programs" >"$tmp/out" 2>&1
outcomes()
{
	jq -cs --arg w "$1" 'map(select(.type == "op" and .workload == $w).outcome) | [length > 1, unique]' "$tmp/programs/events.jsonl"
}
is "the programs of the clients start before the run" '[true,["ok"]]' "$(outcomes slow)" || diag "$(cat "$tmp/out")"
is "the record says that such requests may be writes" '[true]' \
	"$(jq -c 'select(.type == "run").workloads | map(.opaque) | unique' "$tmp/programs/events.jsonl")"
is "a restart does not use up the timeout" '[true,["ok"]]' "$(outcomes once)"
is "and one that is longer counts against the client" '"stalled"' \
	"$(jq -s 'map(select(.type == "op" and .workload == "mute").cause)[1]' "$tmp/programs/events.jsonl")"
finish
