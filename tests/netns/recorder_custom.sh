#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Runs the example in chaos/docs/experiments.md that defines custom systems in the experiment file: with a program, over
# TCP, and with commands.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in redis-server redis-cli jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/described-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# Extract the code block with this name from chaos/docs/experiments.md.
awk '/^```yaml$/ { block = ""; on = 1; next }
	/^```$/ { if (on && block ~ /name: described-system/) printf "%s", block; on = 0 }
	on { block = block $0 "\n" }' "$tap_root/chaos/docs/experiments.md" >"$tmp/e.yaml"
check "chaos/docs/experiments.md has the experiment" test -s "$tmp/e.yaml"
check "chaos check accepts it" "$CHAOS" check "$tmp/e.yaml"
# The throughput of clients that run a command for each operation depends on the load of this host.
echo "  allow: [availability, recovery, requests]" >>"$tmp/e.yaml"
# A stall of the host must not cover the whole fault, nor all the time after it.
sed -i 's/at: 3s, for: 2s/at: 1500ms, for: 3500ms/; s/ready: {tcp: 6379}/ready: {tcp: 6379, within: 60s}/' "$tmp/e.yaml"
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1 &
run=$!
events=$tmp/run/events.jsonl
has_clients()
{
	[ "$(ps -o uid=,comm= --ppid "$run" | awk '$2 == "chaos-client" { print $1 }' | sort -n | xargs)" = "0 0 65534" ]
}
wait_until 60 grep -q '"type":"op"' "$events"
check "TCP clients are unprivileged; those that run commands are root" wait_until 10 has_clients
wait "$run"
is "it runs, and its expectations hold" pass "$(verdict_without_stalls "$tmp/run")" || diag "$(cat "$tmp/out")"
ops()
{
	jq -s "map(select(.type == \"op\" and .workload == \"$1\" and $2)) | length" "$events"
}
for w in set register counter; do
	check "operations of $w succeed" test "$(ops "$w" '.outcome == "ok"')" -gt 0
	check "those during the partition are unknown, since they may have been sent" test "$(ops "$w" '.outcome == "unknown" and .invoke_ns > 1500000000 and .invoke_ns < 5000000000')" -gt 0
	is "none fails, except by timeout" 0 "$(ops "$w" '.outcome == "fail" and .invoke_ns != null and (.error | test("timeout") | not)')"
done
check "operations succeed again after the partition" test "$(ops set '.outcome == "ok" and .invoke_ns > 5000000000')" -gt 0

cat >"$tmp/kept.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab: {nodes: {n1: {}}}
  systems: [{name: kept, workload: {register: {read: {command: echo 7.00, value: '^(.+)$'}, write: {command: 'true ${value}'}}}}]
  observe: {workloads: [{name: w, system: kept, check: register, endpoints: [n1]}]}
END
like "a register with a value of an earlier run, here a decimal, is refused" "keys already have values" \
	"$("$CHAOS" run --out "$tmp/kept" "$tmp/kept.yaml" 2>&1)"

# The systems a and b are frontends of one set. The writes through b are lost.
: >"$tmp/set"
cat >"$tmp/shared.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 2s
  lab: {nodes: {n1: {}}}
  systems:
    - name: a
      workload:
        set:
          add: {command: 'echo \${value} >>$tmp/set', sh: true}
          read: &read {command: 'grep -cx \${value} $tmp/set || true', sh: true, ok: ^1, none: ^0}
          list: &list {command: cat $tmp/set, value: '^([0-9]+)'}
        register:
          write: {command: 'ln -sf \${value} $tmp/register'}
          read: {command: 'readlink $tmp/register || echo none', sh: true, value: '^([0-9]+)', none: none}
    - {name: b, workload: {set: {add: {command: 'true \${value} \${workload}'}, read: *read, list: *list}}}
  observe:
    workloads:
      - {name: a, system: a, check: set, endpoints: [n1], rate: 10/s, reads: 0, timeout: 10s}
      - {name: b, system: b, check: set, endpoints: [n1], rate: 10/s, reads: 0, timeout: 10s}
      - {name: one, system: a, check: register, endpoints: [n1], rate: 20/s, timeout: 10s}
END
"$CHAOS" run --out "$tmp/shared" "$tmp/shared.yaml" >"$tmp/out" 2>&1
like "the values of one workload do not stand in for those of another" "it has the values of another workload" \
	"$(jq -r '.verdict_reasons[]' "$tmp/shared/summary.json")" || diag "$(cat "$tmp/out")"
is "operations without \${key} have a single register" "pass 0" \
	"$(jq -r '.checks[] | select(.name == "one") | "\(.verdict) \(.violations)"' "$tmp/shared/summary.json")"
finish
