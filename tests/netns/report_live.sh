#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# report_live.sh: a run records the logs of a lab node and a process, however hostile, and `--listen`
# serves its report and its metrics meanwhile, to a real Prometheus too.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in prometheus promtool curl jq python3; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d)
pids=()
cleanup()
{
	kill_own TERM "${pids[@]}"
	rm -rf "$tmp"
}
trap cleanup EXIT
chmod 755 "$tmp"

unshare -n sleep 400 >>"$tmp/process.log" 2>&1 &
process=$!
pids+=("$process")
wait_until 60 grep -qx sleep "/proc/$process/comm"
cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: live}
spec:
  duration: 380s
  lab:
    nodes:
      web: {run: ["python3 -u -m http.server 8080"], ready: {tcp: 8080, within: 100s}}
      client: {}
  endpoints:
    app: {process: {pid: $process}}
  faults:
    - {name: slow, at: 1s, for: 370s, from: client, to: web, match: {proto: tcp, ports: [8080]}, delay: {latency: 30ms}}
  observe:
    workloads: [{name: get, system: http, endpoints: [client], target: web, url: "http://\${web.ip}:8080/", rate: 3/s, timeout: 5s}]
END

out=$("$CHAOS" run "$tmp/e.yaml" --listen nowhere --out "$tmp/refused" 2>&1)
is "an invalid address is a usage error" 2 $?
like "it says what would work" 'expected PORT, ADDRESS:PORT' "$out"
check "nothing was started" test ! -e "$tmp/refused"

"$CHAOS" run "$tmp/e.yaml" --listen 0 --out "$tmp/run" >"$tmp/out" 2>&1 &
run=$!
pids+=("$run")
check "it listens on loopback" wait_until 60 grep -q 'the report is at http://127.0.0.1:' "$tmp/out"
address=$(grep -om1 '127\.0\.0\.1:[0-9]*' "$tmp/out")
is "the server has a seccomp filter of its own" $(($(awk '/^Seccomp_filters:/ { print $2 }' /proc/$$/status) + 1)) \
	"$(awk '/^Seccomp_filters:/ { print $2 }' "/proc/$(pgrep -x -P "$run" chaos-listen)/status")"

get() { curl -s --noproxy '*' --max-time 30 "$@"; }
status() { get -o /dev/null -w '%{http_code}' "$@"; }
serves() { get "http://$address$1" >"$tmp/body" && grep -q "$2" "$tmp/body"; }
check "the fault is active in /metrics" wait_until 120 serves /metrics '^chaos_fault_active{.*fault="slow"} 1$'
check "its hits are counted" wait_until 60 serves /metrics '^chaos_fault_hits_total{.*effect="delayed".*} [1-9]'
check "requests are in the histogram" wait_until 60 serves /metrics '^chaos_request_duration_seconds_count{run="live",workload="get"} [1-9]'
check "promtool accepts the metrics" promtool check metrics <"$tmp/body"
is "a foreign Host is refused" 403 "$(status -H 'Host: attacker.example' "http://$address/metrics")"
is "it is read-only" 405 "$(status -X POST "http://$address/")"
is "it serves no files" 404 "$(status "http://$address/events.jsonl")"

echo "scrape_configs: [{job_name: chaos, scrape_interval: 2s, static_configs: [{targets: ['$address']}]}]" >"$tmp/prometheus.yml"
prometheus --config.file="$tmp/prometheus.yml" --storage.tsdb.path="$tmp/tsdb" --web.listen-address=127.0.0.1:0 >"$tmp/prometheus.log" 2>&1 &
prometheus=$!
pids+=("$prometheus")
annotation=$(jq -r '.annotations.list[0].expr' "$tap_root/chaos/k8s/monitoring/dashboard.json")
annotated()
{
	local at

	at=$(ss -Hltnp | awk -v p="pid=$prometheus," 'index($0, p) {print $4}')
	get "http://$at/api/v1/query" --data-urlencode "query=$annotation" | grep -q '"fault":"slow"'
}
check "Prometheus finds the fault with the query of the dashboard's annotations" wait_until 120 annotated
kill "$prometheus"

logged() { grep '"type":"log"' "$tmp/run/events.jsonl" | grep -q "$1"; }
check "the output of a lab node is recorded" wait_until 60 logged '"node":"web".*GET / HTTP'
python3 - >>"$tmp/process.log" <<'END'
import sys
w = sys.stdout.buffer.write
w(b'</script><img src=x onerror=alert(1)> \x1b[31mred\x1b[0m \x1b]0;title\x07 \xff\x00 markup\n')
w(b'x' * 1000000 + b'\n')
w(b'ERROR login password=hunter2 at postgres://app:hunter2@db/x\n')
for i in range(20000):
    w(b'request %d served\n' % i)
w(b'leader lost after the flood\n')
END
check "a rare line is recorded after a flood" wait_until 60 logged '"node":"app".*leader lost after the flood'
check "the page grows with the run" wait_until 120 serves / 'leader lost after the flood'
check "it has no verdict yet" grep -q '"live":{' "$tmp/body"

# A client that never finishes its request must not keep the run from ending.
exec {idle}<>"/dev/tcp/${address/://}"
printf 'GET / HT' >&$idle
kill -INT "$run"
wait "$run"
is "the run ends on SIGINT" 130 $?
exec {idle}>&-

logs() { jq -s "[.[] | select(.type == \"log\" and .node == \"app\")] | $1" "$tmp/run/events.jsonl"; }
is "every line is recorded or counted" 20004 "$(logs 'map((.omitted // 0) + (if .text then 1 else 0 end)) | add')"
is "the flood is sampled" true "$(logs 'length < 5000')"
is "a long line is truncated" 503 "$(logs 'map(.text | length) | max')"
is "passwords are in no file of the run" "" "$(grep -rl hunter2 "$tmp/run")"
is "markup is in the page, and is escaped" "1 0" "$(grep -c 'img src=x onerror' "$tmp/run/report.html") $(grep -c '<img' "$tmp/run/report.html")"
data=$(sed -n 's|^<script id="data" type="application/json">\(.*\)</script>$|\1|p' "$tmp/run/report.html")
flags() { jq "[.lanes.logs.lines[] | select(.[3] | test(\"$1\"))][0][2]" <<<"$data"; }
is "a line that the baseline did not have is marked" 5 "$(flags 'leader lost')"
is "an error is marked" 7 "$(flags 'ERROR login')"
is "the fault has its port" '"tcp port 8080"' "$(jq '.lanes.faults[0].match' <<<"$data")"
like "the terminal has the table of phases" 'fault slow  *[0-9.]* .* %' "$(cat "$tmp/out")"
check "so has summary.md" grep -q '^| fault slow | ' "$tmp/run/summary.md"
[ "$tap_bad" = 0 ] || diag "$(cat "$tmp/out")"
finish
