#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# Role probes for custom systems defined in the experiment file: the man page's Pacemaker example (with a stub for
# crm_mon), and Redis through a TCP exchange with patterns for all roles.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in redis-server redis-cli jq; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done

tmp=$(mktemp -d "${TMPDIR:-/tmp}/roles-test-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# The relevant part of crm_mon 2.1's output. n1 is the DC and has quorum.
cat >"$tmp/crm_mon" <<'XML'
#!/bin/sh
echo '<pacemaker-result api-version="2.25"><summary><stack type="corosync"/>'
echo '<current_dc present="true" version="2.1.5-a3f44794f94" name="n1" id="1" with_quorum="true" mixed_version="false"/>'
echo '</summary></pacemaker-result>'
XML
chmod +x "$tmp/crm_mon"
# The example, verbatim from the man page.
example=$(sed -n '/^systems:$/,/^\.Ed$/p' "$tap_root/user/cli/chaos-experiment.5" | sed '/^\.Ed$/d; s/^/  /')
like "the manual has the example" 'crm_mon -1' "$example"
cat >"$tmp/x.yaml" <<YAML
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 4s
  lab:
    nodes:
      n1: {run: ["redis-server --protected-mode no --repl-diskless-sync-delay 0 --bind \${ip} --save ''"], ready: {tcp: 6379, within: 60s}}
      n2: {run: ["redis-server --protected-mode no --repl-diskless-sync-delay 0 --bind \${ip} --save '' --replicaof \${n1.ip} 6379"],
           ready: {command: "sh -c 'redis-cli -h \${ip} info | grep -q link_status:up'", within: 60s}}
$example
    - name: by-hand
      tcp: {port: 6379, send: "INFO replication\\\\r\\\\n"}
      leader: "^role:master"
      candidate: "^master_link_status:down"
      follower: "^role:slave"
      epoch: "^master_repl_offset:([0-9]+)"
    - {name: words, sh: false, command: "echo 'I am \${node} |' at \${n1.ip}", leader: "^I am n1 . at \${n1.ip}$", follower: "^I am \${node} "}
    - {name: shell, sh: true, command: "echo 'I am \${node}' | tr I i", leader: "^i am n1", follower: "^i am \${node}"}
    - {name: echo, tcp: {port: 6379, send: "ECHO \${node}\\\\r\\\\n"}, leader: "^n1$", follower: "^\${node}$"}
  observe:
    roles:
      - {resource: words, system: words, endpoints: [n1, n2], every: 200ms}
      - {resource: shell, system: shell, endpoints: [n1, n2], every: 200ms}
      - {resource: echo, system: echo, endpoints: [n1, n2], every: 200ms}
      - {resource: dc, system: pacemaker, endpoints: [n1, n2], every: 200ms}
      - {resource: redis, system: by-hand, endpoints: [n1, n2], every: 50ms}
YAML
PATH=$tmp:$PATH "$CHAOS" run --out "$tmp/run" "$tmp/x.yaml" >"$tmp/out" 2>&1 </dev/null
is "the run succeeds" pass "$(verdict_without_stalls "$tmp/run")" || diag "$(cat "$tmp/out")"
[ -s "$tmp/run/events.jsonl" ] || diag "$(cat "$tmp/out")"

roles()
{
	jq -s -r --arg r "$1" --arg n "$2" '[.[] | select(.type == "role" and .resource == $r and .node == $n and .cause != "timeout").role] |
		unique | join(" ")' "$tmp/run/events.jsonl"
}
is "the node that crm_mon names is the leader" leader "$(roles dc n1)"
is "the other is a follower" follower "$(roles dc n2)"
is "the Redis master is the leader" leader "$(roles redis n1)"
is "its replica is a follower" follower "$(roles redis n2)"
for resource in words shell echo; do
	is "\${node} in commands and patterns: $resource" "leader follower" "$(roles $resource n1) $(roles $resource n2)"
done
is "the epoch is a number" number "$(jq -s -r '[.[] | select(.type == "role" and .resource == "redis" and .node == "n1" and .claim).epoch | type] |
	unique | join(" ")' "$tmp/run/events.jsonl")"
finish
