#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# Under a delay, requests cross the FIN of a server that closes idle connections. A GET is retried, and a POST is not.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in /usr/bin/python3 jq nginx openssl; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# The idle timeout is shorter than the delay, so every request on a reused connection comes too late.
cat >"$tmp/server.py" <<'END'
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def do_GET(self):
        self.send_response(204)
        self.end_headers()
        self.connection.settimeout(0.5)

    do_POST = do_GET

ThreadingHTTPServer(('', 80), Handler).serve_forever()
END
for method in GET POST; do
	cat >"$tmp/$method.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 12s
		  lab: {nodes: {web: {run: "/usr/bin/python3 $tmp/server.py", ready: {tcp: 80, within: 60s}}}}
		  faults: [{at: 0s, to: web, delay: 2s, match: {http: $method}}]
		  settle: 0s
		  systems: [{name: own, workload: {set: {add: {http: "http://web/?\${value}"}, read: &op {http: "http://web/"}, list: {<<: *op, value: '([0-9]+)'}}}}]
		  observe:
		    workloads:
		      - {name: w, system: http, method: $method, url: "http://web/", mode: closed, clients: 1, think: 100ms, timeout: 20s}
		      - {name: own, system: own, check: set, target: web, reads: 0, mode: closed, clients: 1, think: 100ms, timeout: 20s}
	END
	"$CHAOS" run --out "$tmp/$method" "$tmp/$method.yaml" >"$tmp/$method.out" 2>&1 </dev/null &
done
# This server closes a connection when a second request arrives on it. After an idle time, that looks like a late idle timeout.
sed 's/self.connection.settimeout(0.5)/self.rfile.read1(); self.close_connection = True/' "$tmp/server.py" >"$tmp/late.py"
for rate in 0.5 20; do
	cat >"$tmp/$rate.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 18s
		  lab: {nodes: {web: {run: "/usr/bin/python3 $tmp/late.py", ready: {tcp: 80, within: 60s}}}}
		  observe:
		    workloads: [{name: w, system: http, url: "http://web/", clients: 1, max_clients: 1, rate: $rate/s, timeout: 20s}]
	END
	"$CHAOS" run --out "$tmp/$rate" "$tmp/$rate.yaml" >"$tmp/$rate.out" 2>&1 </dev/null &
done
# shellcheck disable=SC2016 # chaos expands the variable.
sed 's|system: http, url: "http://web/"|system: own, check: set, target: web, reads: 0|
	s|^  observe:|  systems: [{name: own, workload: {set: {add: {http: "http://web/?${value}"}, read: \&op {http: "http://web/"}, list: {<<: *op, value: "([0-9]+)"}}}}]\n&|' \
	"$tmp/0.5.yaml" >"$tmp/write.yaml"
"$CHAOS" run --out "$tmp/write" "$tmp/write.yaml" >"$tmp/write.out" 2>&1 </dev/null &
# The server closes each connection long before its next request, with a close_notify.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web -keyout "$tmp/key" -out "$tmp/crt" 2>/dev/null
cat >"$tmp/nginx.conf" <<END
daemon off; master_process off; pid $tmp/nginx.pid; error_log stderr;
events {}
http {
	access_log off; keepalive_timeout 100ms; ssl_certificate $tmp/crt; ssl_certificate_key $tmp/key;
	server { listen 443 ssl; return 204; }
}
END
cat >"$tmp/tls.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 12s
  lab: {nodes: {web: {run: "nginx -c $tmp/nginx.conf", ready: {tcp: 443, within: 60s}}}}
  observe:
    workloads: [{name: w, system: http, method: POST, url: "https://web/", insecure: true, rate: 0.5/s, clients: 1, timeout: 20s}]
    probes: [{name: p, http: {url: "https://web/", insecure: true}, every: 3s, timeout: 20s}]
END
"$CHAOS" run --out "$tmp/tls" "$tmp/tls.yaml" >"$tmp/tls.out" 2>&1 </dev/null
wait
check "a TLS connection that was closed is not used" jq -e '.requests.due > 1 and .requests.failed + .probes[0].failed == 0' \
	"$tmp/tls/summary.json" || diag "$(cat "$tmp/tls.out")"
check "no GET fails" jq -e '.requests | .due > 2 and .failed == 0' "$tmp/GET/summary.json" || diag "$(cat "$tmp/GET.out")"
check "a POST does" jq -e '.requests.failed > 0' "$tmp/POST/summary.json" || diag "$(cat "$tmp/POST.out")"
# A GET is retried only if the FIN comes within 0.1 s, after 0.9 s of idle time. So it may fail if the record shows that a stall has
# delayed it or the previous one. Without the retry, every second request fails.
excused=$(jq -s 'map(select(.type == "op")) | [range(length) as $i | select(.[$i].outcome != "ok") |
	select(.[$i].t_ns - .[$i].intended_ns > 1e8 or $i > 0 and .[$i].intended_ns - .[$i - 1].t_ns < 9e8)] | [length, 2] | min' \
	"$tmp/0.5/events.jsonl")
[ "$excused" = 0 ] || flaky "a stall has delayed a request on an idle connection"
check "no GET fails that gets a FIN on an idle connection" jq -e ".requests | .due > 2 and .failed <= $excused" "$tmp/0.5/summary.json" ||
	diag "$(cat "$tmp/0.5.out")"
check "one on a busy connection does" jq -e '.requests.failed > 0' "$tmp/20/summary.json" || diag "$(cat "$tmp/20.out")"
check "and a write, which may have taken effect" jq -e '.requests.failed > 0' "$tmp/write/summary.json" || diag "$(cat "$tmp/write.out")"
finish
