#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 420
#
# Health probes before, during and after a fault: HTTP, a command, and a query to a real Prometheus. A guard aborts a
# run when a probe fails.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in python3 prometheus jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/probes-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

cat >"$tmp/e.yaml" <<'END2'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: probes}
spec:
  duration: 9s
  lab:
    nodes:
      web: {run: [python3 -m http.server 8080], ready: {tcp: 8080, within: 60s}}
      mon:
        files: {prometheus.yml: "global: {}"}
        run:
          - prometheus --config.file=${dir}/prometheus.yml --storage.tsdb.path=${dir}/data --web.listen-address=${ip}:9090
        ready: {http: "http://${ip}:9090/-/ready", within: 60s}
      app: {}
  faults:
    - {name: cut, at: 2500ms, for: 4s, partition: {halves: [web, app]}}
  observe:
    probes:
      - {name: page, http: "http://${web.ip}:8080/", endpoints: app, every: 100ms, timeout: 200ms}
      - {name: missing, http: {url: "http://${web.ip}:8080/no", status: 404}, endpoints: app, for: 8s, every: 100ms, successes: 2,
         timeout: 30s}
      - {name: wrong, http: {url: "http://${web.ip}:8080/", status: 404}, endpoints: web, timeout: 30s}
      - {name: text, http: "http://${web.ip}:8080/", ok: Directory listing, endpoints: web, timeout: 30s}
      - {name: holds, promql: {url: "http://${mon.ip}:9090", query: 'label_replace(vector(1), "a", "${mon.ip}", "", "") and label_replace(vector(1), "a", "10.99.0.2", "", "") < 2'}, endpoints: web, timeout: 30s}
      - {name: exceeded, promql: {url: "http://${mon.ip}:9090/", query: "vector(3) < 2"}, endpoints: web, timeout: 30s}
      - {name: bool-false, promql: {url: "http://${mon.ip}:9090/", query: "count(vector(3) > 2) < bool 1"}, endpoints: web, timeout: 30s}
      - {name: bool-true, promql: {url: "http://${mon.ip}:9090/", query: "1 < bool 2"}, endpoints: web, timeout: 30s}
      - {name: zero, promql: {url: "http://${mon.ip}:9090/", query: "(vector(3) < bool 2) == 0"}, endpoints: web, timeout: 30s}
      - {name: absent, http: "http://nosuch.shop.svc/", endpoints: web, timeout: 30s}
      - {name: here, command: "test ${ip} = 127.0.0.1", timeout: 30s}
      - {name: large, command: "echo healthy; head -c 6000000 /dev/zero", sh: true, ok: healthy, timeout: 30s}
      - {name: piped, command: "false | cat", sh: true, ok: healthy, timeout: 30s}
      - {name: later, command: "false", sh: true, at: 6s, for: 2s}
      - {name: hangs, command: sleep 70, timeout: 70s}
      - {name: stops, command: "mkdir ${dir}/once || sleep 70", sh: true, endpoints: app, timeout: 70s}
  allow: ["probes[later]", "probes[hangs]", "probes[stops]"] # they end without a verdict
  expect:
    - probes[text].failed in baseline == 0
    - probes[page].failed_in_row in fault cut >= 5
    - probes[page].verdict == fail
    - probes[missing].answers == 2
    - probes[missing].verdict == pass
    - probes[wrong].verdict == fail
    - probes[text].verdict == pass
    - probes[holds].verdict == pass
    - probes[exceeded].verdict == fail
    - probes[bool-false].verdict == fail
    - probes[bool-true].verdict == pass
    - probes[zero].verdict == pass
    - probes[absent].verdict == fail
    - probes[here].verdict == pass
    - probes[large].verdict == pass
    - probes[piped].verdict == fail
    - probes[later].answers <= 2
    - probes[hangs].answers == 0
END2
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/run" >"$tmp/out" 2>&1
is "each probe has its verdict" pass "$(verdict_without_stalls "$tmp/run")" || diag "$(cat "$tmp/out")"
check "a probe names the Service that does not exist" grep -q 'the Service nosuch.shop.svc does not resolve' "$tmp/run/events.jsonl"
is "a pipeline without output gives no wrong response" '["other"]' \
	"$(jq -cs 'map(select(.type == "probe" and .probe == "piped").cause) | unique' "$tmp/run/events.jsonl")"
is "the run does not wait for a pending probe at its end" true "$(jq -s 'map(select(.type == "end"))[0].t_ns < 60e9' "$tmp/run/events.jsonl")"
is "a probe that hangs until the end does not pass on its first result" "1 null" \
	"$(jq -r '.probes[] | select(.name == "stops") | "\(.samples) \(.verdict)"' "$tmp/run/summary.json")"
is "the HTTP probe succeeds again after the fault" true \
	"$(jq -s 'any(.type == "probe" and .probe == "page" and .good and .t_ns > 6.5e9)' "$tmp/run/events.jsonl")"

# This run needs only the first probe, and does not end before the guard has fired.
sed -i -e '/name: missing/,$d' -e '/^      mon:/,/9090\/-\/ready/d' -e 's/duration: 9s/duration: 60s/; s/for: 4s/for: 50s/' "$tmp/e.yaml"
echo '  guard: [{when: "probes[page].verdict == fail"}]' >>"$tmp/e.yaml"
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/guarded" >"$tmp/out" 2>&1
is "a guard aborts the run" "aborted guard: probes[page].verdict == fail" \
	"$(jq -rs 'map(select(.type == "end"))[0] | .status + " " + .reason' "$tmp/guarded/events.jsonl")"

# The lab is ready just after a scrape, so the next one comes long after the end of the run. The end of the run also ends the
# command of the fault, so the run must outlast a stall of the host.
cat >"$tmp/stale.yaml" <<'END2'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab:
    nodes:
      web:
        files: {m.txt: "duplicates 0\npending 1\n"}
        run: python3 -m http.server 8080
        ready: {tcp: 8080, within: 60s}
      mon:
        files: {p.yml: "scrape_configs: [{job_name: web, scrape_interval: 15s, metrics_path: /m.txt, static_configs: [{targets: ['web:8080']}]}]"}
        run: prometheus --config.file=p.yml --storage.tsdb.path=data
        depends_on: [web]
        ready: {command: "python3 -c \"import urllib.request as u; assert b'value' in u.urlopen('http://mon:9090/api/v1/query?query=pending').read()\"", within: 90s}
  faults: [{at: 0s, to: web, command: "sed -i y/01/10/ ${dir}/m.txt"}]
  invariants:
    - {name: end, promql: {url: "http://mon:9090", query: duplicates}, expect: 0, timeout: 30s}
    - {name: always, promql: {url: "http://mon:9090", query: duplicates}, expect: 0, when: always, timeout: 30s}
    - {name: drained, promql: {url: "http://mon:9090", query: pending}, expect: 0, timeout: 30s}
    - {name: up, promql: {url: "http://mon:9090", query: up}, expect: 1, within: 2m, timeout: 30s}
END2
"$CHAOS" run "$tmp/stale.yaml" --out "$tmp/stale" >"$tmp/out" 2>&1
is "a PromQL invariant waits for the next scrape" "end=fail always=fail drained=pass up=pass" \
	"$(jq -r '[.invariants[] | "\(.name)=\(.verdict)"] | join(" ")' "$tmp/stale/summary.json")" || diag "$(cat "$tmp/out")"
# Both invariants see the same scrape, so the last evaluation of `always` that saw the old one came first.
# shellcheck disable=SC2016 # $s is for jq
check "a result from before the heal does not count for \`within\`" jq -se --slurpfile s "$tmp/stale/summary.json" '
	(map(select(.probe == "always" and .good).send_ns) | max // 0) / 1e9 - 1 <=
	$s[0].faults[0].cleared_at_s + $s[0].invariants[3].time_s' "$tmp/stale/events.jsonl"

sed -e 's/15s/1s/' -e 's/sed -i y.01.10./rm/' -e '/^  invariants:/q' "$tmp/stale.yaml" >"$tmp/down.yaml"
cat >>"$tmp/down.yaml" <<'END2'
    - {name: lacking, promql: {url: "http://mon:9090", query: 'sum by (job) (duplicates{job=~"we{1}b"}) or vector(0)'}, expect: 0, timeout: 30s}
    - {name: other, promql: {url: "http://mon:9090", query: 'sum(duplicates {job="db"} offset 1s) or vector(0)'}, expect: 0, timeout: 30s}
END2
"$CHAOS" run "$tmp/down.yaml" --out "$tmp/down" >"$tmp/out" 2>&1
is "a failed scrape leaves no result if the query selects a series of that target" "null pass" \
	"$(jq -r '[.invariants[] | "\(.verdict)"] | join(" ")' "$tmp/down/summary.json")" || diag "$(cat "$tmp/out")"
like "and the reason names it" 'cannot scrape web:8080' "$(cat "$tmp/down/summary.json")"

# Like VictoriaMetrics, this server evaluates queries in the past, and stamps the result with the present.
cat >"$tmp/offset.py" <<'END2'
import json, os, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        then = time.time() - 12
        changed = os.path.exists('changed') and os.path.getmtime('changed') < then
        value = {'duplicates': int(changed), 'pending': int(not changed)}.get(self.path.split('=')[1])
        value = then if self.path.split('=')[1].startswith('min%28timestamp') else value
        result = [] if value is None else [{'metric': {}, 'value': [time.time(), str(value)]}]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({'status': 'success', 'data': {'resultType': 'vector', 'result': result}}, separators=',:').encode())

ThreadingHTTPServer(('', 9090), Handler).serve_forever()
END2
cat >"$tmp/offset.yaml" <<'END2'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab: {nodes: {mon: {files: {s.py: {file: offset.py}}, run: python3 s.py, ready: {tcp: 9090, within: 60s}}}}
  faults: [{at: 0s, to: mon, command: "touch ${dir}/changed"}]
  invariants:
    - {name: end, promql: {url: "http://mon:9090", query: duplicates}, expect: 0, timeout: 30s}
    - {name: drained, promql: {url: "http://mon:9090", query: pending}, expect: 0, within: 3s, timeout: 30s}
END2
"$CHAOS" run "$tmp/offset.yaml" --out "$tmp/offset" >"$tmp/out" 2>&1
is "results from the past neither pass nor fail an invariant" "end=fail drained=null" \
	"$(jq -r '[.invariants[] | "\(.name)=\(.verdict)"] | join(" ")' "$tmp/offset/summary.json")" || diag "$(cat "$tmp/out")"

# The hash is that of the password "secret".
cat >"$tmp/auth.yaml" <<'END2'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: auth}
spec:
  duration: 1s
  lab:
    nodes:
      mon:
        files: {p.yml: "", web.yml: "basic_auth_users: {admin: $$2b$$04$$2e6qKG1eEpNzLZzJK6tO8OQHrqdOvSQZnbEA.pRyV3jKu4sF6CFhW}"}
        run: prometheus --config.file=p.yml --web.config.file=web.yml --storage.tsdb.path=data
        ready: {command: "curl -sfu admin:secret http://mon:9090/-/ready", within: 90s}
  invariants:
    - {name: with, promql: {url: "http://mon:9090", query: "sum(x) or vector(0)", headers: {Authorization: {env: AUTH}}}, expect: 0, timeout: 30s}
    - {name: without, promql: {url: "http://mon:9090", query: "sum(x) or vector(0)"}, expect: 0, timeout: 30s}
END2
AUTH="Basic YWRtaW46c2VjcmV0" "$CHAOS" run "$tmp/auth.yaml" --out "$tmp/auth" >"$tmp/out" 2>&1
is "all queries of a PromQL invariant have its credentials" "pass null" \
	"$(jq -r '[.invariants[] | "\(.verdict)"] | join(" ")' "$tmp/auth/summary.json")" || diag "$(cat "$tmp/out")"
finish
