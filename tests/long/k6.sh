#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# k6 as a workload: chaos counts the same requests and failures as k6's own summary, and places them in the fault. It
# installs k6 from conda-forge into $CHAOS_KUBE_CACHE, so only `make test-all` runs it.
. "$(dirname "$0")/../lib/tap.sh"
need_root
prefix=${CHAOS_KUBE_CACHE:-/var/cache/chaos-kube}/k6
[ -x "$prefix/bin/k6" ] || micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge k6 >/dev/null 2>&1 ||
	skip_all "k6 cannot be installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/k6-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

cat >load.js <<'END'
import http from 'k6/http';
export const options = {
  scenarios: {open: {executor: 'constant-arrival-rate', rate: 10, duration: '12s', preAllocatedVUs: 5}},
  thresholds: {http_req_failed: ['rate<0.01']},
};
export default () => http.get('http://web:8080/', {timeout: '1s'});
END
cat >e.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 25s
  lab:
    nodes:
      web: {run: python3 -m http.server 8080, ready: {tcp: 8080, within: 90s}}
  faults:
    - {name: cut, after: {writes: 20}, for: 3s, partition: {isolate: web}}
  observe:
    workloads:
      - {name: k6, timeout: 4m, command: "$prefix/bin/k6 run -q --no-usage-report --summary-export k6.json --out json=\${results} load.js"}
  expect: ["requests.failed in fault > 0"]
END
TZ=Asia/Kolkata "$CHAOS" run e.yaml --out run >out 2>&1
is "a threshold of k6 fails the run" "1 99" "$? $(jq '.commands[0].exit_status' run/summary.json)" || diag "$(cat out)"
is "requests, failures and dropped iterations are those of k6" \
	"$(jq -r '.metrics | (.dropped_iterations.count // 0) as $d | "\(.http_reqs.count + $d) \(.http_req_failed.passes + $d) \($d)"' k6.json)" \
	"$(jq -r '.requests | "\(.due) \(.failed) \(.not_sent)"' run/summary.json)"
is "the failures are in the fault" pass "$(jq -r '.expectations[0].verdict' run/summary.json)"
is "the time after k6 has exited is no outage" true "$(jq '(.availability.outage_s | numbers) < 10' run/summary.json)"

# The sleep stands for a usage report that a firewall drops.
printf '#!/bin/sh\n"%s" "$@"\nsleep 2\n' "$prefix/bin/k6" >slow
chmod +x slow
sed "s|$prefix/bin/k6|$tmp/slow|" e.yaml >slow.yaml
"$CHAOS" run slow.yaml --out slow-run >out 2>&1
check "k6 is not active while it only exits" jq -se '
	(map(select(.type == "command"))[0] | .t_ns - .to_ns) >= 2e9' slow-run/events.jsonl

# The requests hang until k6 gives them up, and the one of the teardown then succeeds.
cat >hang.js <<'END'
import http from 'k6/http';
import {sleep} from 'k6';
export const options = {scenarios: {s: {executor: 'constant-vus', vus: 2, duration: '6s', gracefulStop: '3s'}}};
export default () => { http.get(__ITER < 20 ? 'http://web:8080/' : 'http://web:8081/'); sleep(0.05); };
export const teardown = () => { http.get('http://web:8080/'); };
END
cat >hang.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 20s
  lab: {nodes: {web: {run: python3 -m http.server 8080, ready: {tcp: 8080, within: 90s}}}}
  faults: [{at: 0s, to: web, loss: 100%, match: {ports: [8081]}}]
  observe: {workloads: [{name: k6, timeout: 4m, command: "$prefix/bin/k6 run --no-usage-report --out json=\${results} hang.js"}]}
END
"$CHAOS" run hang.yaml --out hang >out 2>&1
is "a gap is a lower bound if k6 has given up iterations" "at least" "$(jq -r '.bounds["availability.gap_s"]' hang/summary.json)" ||
	diag "$(cat out)"
like "and the finding says so" "without a successful response for at least" "$(jq -r '.findings[]' hang/summary.json)"

if ! /usr/bin/python3 -c 'import grpc' 2>/dev/null; then
	skip "gRPC" "no python3-grpcio"
	finish
fi
echo 'syntax = "proto3"; message M {} service S { rpc Call(M) returns (M); }' >s.proto
cat >rpc.py <<'END'
import concurrent.futures, grpc
server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler('S', {'Call': grpc.unary_unary_rpc_method_handler(lambda m, c: b'')})])
server.add_insecure_port('0.0.0.0:50051')
server.start()
server.wait_for_termination()
END
cat >load.js <<'END'
import {group} from 'k6';
import http from 'k6/http';
import grpc from 'k6/net/grpc';
const client = new grpc.Client();
client.load([], 's.proto');
export const options = {scenarios: {open: {executor: 'constant-arrival-rate', rate: 10, duration: '12s', preAllocatedVUs: 20}}};
export const setup = () => group('login', () => http.get('http://web:8080/').status);
export default () => {
  client.connect('rpc:50051', {plaintext: true, timeout: '1s'});
  client.invoke('S/Call', {}, {timeout: '1s'});
  client.close();
};
END
sed -i -e "/^      web:/a\\      rpc: {run: /usr/bin/python3 $tmp/rpc.py, ready: {tcp: 50051, within: 90s}}" -e 's/isolate: web/isolate: rpc/' \
	-e 's/run -q/run -q --log-format json/' e.yaml
"$CHAOS" run e.yaml --out rpc >out 2>&1
is "gRPC connections that time out count, with a login in setup() and a JSON log" true \
	"$(jq -s 'any(.type == "op" and .cause == "timeout")' rpc/events.jsonl)" || diag "$(cat out)"
finish
