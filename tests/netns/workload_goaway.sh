#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# A response that ends after a GOAWAY has the outcome that the server gave it. The server writes the frames itself, and
# sends the rest of a response only when the client has read its start, so each request meets the case.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/workload-goaway-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

cat >server.py <<'END'
import socket, socketserver, struct, threading

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY = 0, 1, 3, 4, 6, 7
END_STREAM, END_HEADERS = 1, 4

def frame(kind, flags, stream, payload=b''):
    return struct.pack('>IBI', len(payload) << 8 | kind, flags, stream) + payload

def field(name, value):
    return bytes([0, len(name)]) + name + bytes([len(value)]) + value

def data(payload, flags=0):
    return frame(DATA, flags, 1, payload)

def status(code):
    return frame(HEADERS, END_STREAM | END_HEADERS, 1, field(b'grpc-status', code))

message = data(b'\0\0\0\0\2\x08\x01')
# By port: more headers, the start of the body, and the rest.
CASES = {
    8001: (b'', b'', message + status(b'0')),
    8002: (b'', b'', status(b'5')),
    8003: (b'', b'', message + status(b'13')),
    8004: (b'', b'', data(b'', END_STREAM)),
    8005: (b'', data(b'order '), data(b'paid', END_STREAM)),
    8006: (b'', data(b'order '), data(b'paid') + status(b'0')),
    8007: (field(b'content-length', b'10'), data(b'order '), data(b'paid') + status(b'0')),
    8008: (b'', data(b'order '), data(b'pa') + frame(RST_STREAM, 0, 1, bytes(4))),
    8009: (b'', data(b'order '), data(b'pa')),
}

class Handler(socketserver.StreamRequestHandler):
    def wait_for(self, kinds):
        while True:
            head, flags, _ = struct.unpack('>IBI', self.rfile.read(9))
            self.rfile.read(head >> 8)
            if head & 255 in kinds and flags & 1:
                return

    def handle(self):
        headers, start, rest = CASES[self.server.server_address[1]]
        if not self.rfile.read(24).startswith(b'PRI'):
            return
        self.wfile.write(frame(SETTINGS, 0, 0) + frame(SETTINGS, 1, 0))
        self.wait_for((DATA, HEADERS))
        self.wfile.write(frame(HEADERS, END_HEADERS, 1, b'\x88' + headers) + start +
                         frame(GOAWAY, 0, 0, struct.pack('>II', 1, 0)) + frame(PING, 0, 0, bytes(8)))
        self.wait_for((PING,))
        # The FIN arrives together with the rest.
        self.request.send(rest, socket.MSG_MORE)
        self.request.shutdown(socket.SHUT_WR)
        self.rfile.read()

for port in CASES:
    threading.Thread(target=socketserver.ThreadingTCPServer(('', port), Handler).serve_forever).start()
END
cat >e.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab: {nodes: {web: {run: python3 $tmp/server.py, ready: {tcp: 8009, within: 60s}}}}
  observe:
    probes:
      - {name: probe, endpoints: web, timeout: 30s, http: {url: "http://127.0.0.1:8006/", http2: true}, ok: order paid}
    workloads:
END
# workload NAME PORT KEYS
workload()
{
	echo "      - {name: $1, url: 'http://127.0.0.1:$2', endpoints: web, rate: 3/s, max_clients: 1, timeout: 30s, $3}" >>e.yaml
}
http='system: http, http2: true, ok: order paid'
workload call 8001 'system: grpc'
workload expected 8002 'system: grpc, expect_status: [NOT_FOUND]'
workload error 8003 'system: grpc'
workload no-status 8004 'system: grpc'
workload body 8005 "$http"
workload trailers 8006 "$http"
workload length 8007 "$http"
workload reset 8008 "$http"
workload closed 8009 "$http"
"$CHAOS" run e.yaml --out run >out 2>&1
is "the run completes, and some of its workloads fail" 1 $? || diag "$(cat out)"

# results WORKLOAD FIELD: its distinct values in the requests that were sent.
results()
{
	jq -rs --arg w "$1" --arg f "$2" 'map(select(.type == "op" and .workload == $w and .invoke_ns) | .[$f] // "ok") | unique | join("; ")' run/events.jsonl
}
for name in call expected body trailers length; do
	is "$name succeeds" ok "$(results $name error)"
done
is "an error after a message is no success" "gRPC status INTERNAL" "$(results error error)"
is "a server that sends no status is blamed" "status 200 without a gRPC status" "$(results no-status error)"
for name in reset closed; do
	is "a body that is truncated ($name) is neither a success nor wrong" connection "$(results $name cause)"
done
is "a probe gets the whole body too" ok "$(jq -rs 'map(select(.type == "probe") | .error // "ok") | unique | join("; ")' run/events.jsonl)"
finish
