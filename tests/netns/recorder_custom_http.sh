#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Clients of a service over HTTP: a replica that catches up out of order, statuses and bodies of a custom system, and retries
# at the end of the run.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in python3 jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
cp "$(dirname "$0")/tools/sharded_set.py" "$tmp/"

cat >"$tmp/e.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  lab:
    nodes:
      n1: {files: &files {set.py: {file: sharded_set.py}}, run: python3 set.py n2, ready: &ready {tcp: 8080, within: 60s}}
      n2: {files: *files, run: python3 set.py n1, ready: *ready}
  systems:
    - name: set
      workload:
        set:
          add: {http: "http://${ip}:8080/add/${value}"}
          read: {http: "http://${ip}:8080/has/${value}", ok: '^(true|1)$', none: '^(false|0)$'}
          list: {http: "http://${ip}:8080/list", value: '([0-9]+)'}
    - {name: broken, workload: {request: {http: "http://n1:8080/status/500"}}}
    - {name: wrong, workload: {setup: {command: 'echo >>@TMP@/setups', sh: true}, request: {http: "http://n1:8080/status/200", ok: free}}}
  faults:
    - {name: cut, at: 1s, for: 2500ms, partition: {halves: [n1, n2]}}
  observe:
    workloads:
      - {name: set, system: set, check: set, endpoints: [n1, n2], clients: 2, rate: 30/s, reads: 0, timeout: 30s}
      - {name: broken, system: broken, check: none, endpoints: [n1], rate: 1/s, timeout: 30s}
      - {name: wrong, system: wrong, check: none, endpoints: [n1], rate: 1/s, timeout: 30s}
      - {name: wrong2, system: wrong, check: none, endpoints: [n1], rate: 1/s, timeout: 30s}
      - {name: flaky, system: http, url: "http://n1:8080/flaky/${id}", ok: 'price \$$5', endpoints: [n1], rate: 4/s, timeout: 30s,
         retry: {policy: fixed, delay: 1s, attempts: 2}}
END
sed -i "s,@TMP@,$tmp," "$tmp/e.yaml"
(cd "$tmp" && "$CHAOS" run e.yaml --out run >out 2>&1)
cat >"$tmp/late.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10s
  lab:
    nodes:
      n1: {files: {set.py: {file: sharded_set.py}}, run: python3 set.py localhost, ready: {tcp: 8080, within: 60s}}
  systems:
    - name: set
      workload:
        set:
          add: {http: "http://${ip}:8080/commit/${value}"}
          read: {http: "http://${ip}:8080/has/${value}", ok: '^true$', none: '^false$'}
          list: {http: "http://${ip}:8080/list", value: '([0-9]+)'}
  observe:
    workloads: [{name: set, system: set, check: set, endpoints: [n1], clients: 8, rate: 10/s, reads: 0, timeout: 30s}]
END
(cd "$tmp" && "$CHAOS" run late.yaml --out late >late.out 2>&1)
sed 's,/commit/,/add/,; s,8080/list,8080/page/20,; s/duration: 10s/duration: 4s\n  settle: 1s/' "$tmp/late.yaml" >"$tmp/page.yaml"
(cd "$tmp" && "$CHAOS" run page.yaml --out page >page.out 2>&1)
sed 's,/page/20,/page/0,' "$tmp/page.yaml" >"$tmp/empty.yaml"
(cd "$tmp" && "$CHAOS" run empty.yaml --out empty >empty.out 2>&1)
sed 's,/page/20,/error,; s,/has/,/error/,' "$tmp/page.yaml" >"$tmp/error.yaml"
(cd "$tmp" && "$CHAOS" run error.yaml --out error >error.out 2>&1)
sed 's,/add/,/lossy/,' "$tmp/page.yaml" >"$tmp/lossy.yaml"
(cd "$tmp" && "$CHAOS" run lossy.yaml --out lossy >lossy.out 2>&1)
sed 's,/commit/,/add/,; s,8080/list,8080/index,; s/duration: 10s/duration: 2s/' "$tmp/late.yaml" >"$tmp/index.yaml"
(cd "$tmp" && "$CHAOS" run index.yaml --out index >index.out 2>&1)
{
	sed 's,/commit/,/defer/,; s/duration: 10s/duration: 2s/' "$tmp/late.yaml"
	echo '  invariants: [{name: drained, http: "http://${n1.ip}:8080/deferred", expect: "== 0"},'
	echo '    {name: empty, http: "http://${n1.ip}:8080/depths", expect: "== 0"}]'
} >"$tmp/defer.yaml"
(cd "$tmp" && "$CHAOS" run defer.yaml --out defer >defer.out 2>&1)
summary() { jq "$1" "$tmp/run/summary.json"; }
events() { jq -s "$1" "$tmp/run/events.jsonl"; }

# On a slow server chaos reads only some of the writes, which may miss the shard. The samples must say so then.
converged_late=$(summary '.availability.replicas_equal_s >= 3')
skipped=$(events 'map(select(.type == "replica" and .t_ns > 3.5e9) | .skipped // 0) | add')
if [ "$converged_late" = false ] && [ "$skipped" -ge 4 ]; then
	flaky "the server was so slow that the samples skipped $skipped writes after the heal"
	converged_late=true
fi
is "the replicas converge only with their last shard" true "$converged_late" || diag "$(cat "$tmp/out")"
check "single writes that later ones overtake are stale" jq -e '.reads.max_staleness_s > 2.5' "$tmp/late/summary.json" ||
	diag "$(cat "$tmp/late.out")"
is "the values beyond the first page of a list are not lost" '"unknown"' "$(jq .verdict "$tmp/page/summary.json")" ||
	diag "$(cat "$tmp/page.out")"
check "nor are they if the first of them really is" jq -e '.verdict == "unknown"' "$tmp/lossy/summary.json"
check "or if the list is empty" jq -e '.verdict == "unknown"' "$tmp/empty/summary.json"
check "or if the reads fail too" jq -e '.writes.lost == null' "$tmp/error/summary.json"
check "nor are they stale" jq -e '.reads.max_staleness_s < 1' "$tmp/page/summary.json"
is "nor are those that a read finds and a list shows late" 0 "$(jq .writes.lost "$tmp/index/summary.json")" ||
	diag "$(cat "$tmp/index.out")"
is "writes that arrive while an invariant settles are not lost" 0 "$(jq .writes.lost "$tmp/defer/summary.json")" ||
	diag "$(cat "$tmp/defer.out")"
is "an invariant has not settled while any of its numbers changes" pass \
	"$(jq -r '.invariants[] | select(.name == "empty").verdict' "$tmp/defer/summary.json")"
is "a group in \`ok\` may list the responses that mean yes" true \
	"$(events 'map(select(.type == "replica")) | any(.has_until_ns > 8e9)')"
is "two workloads share one setup" 1 "$(wc -l <"$tmp/setups")"
# After a stall at the end of the run, some requests are not sent. They have no invoke_ns.
is "a custom system counts its statuses" "$(events 'map(select(.type == "op" and .invoke_ns and .workload == "broken")) | length')" \
	"$(summary '.requests.failed_by_status["500"]')"
is "and its wrong bodies, but \$\$ in a pattern is a dollar sign" \
	"$(events 'map(select(.type == "op" and .invoke_ns and (.workload | startswith("wrong")))) | length')" "$(summary .requests.wrong)"
is "a request whose backoff outlasts the run gets its retry" true \
	"$(events 'map(select(.type == "op" and .invoke_ns and .workload == "flaky")) |
		length > 0 and (group_by(.intent) | all(any(.outcome == "ok")))')"
finish
