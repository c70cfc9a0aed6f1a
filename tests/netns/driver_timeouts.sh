#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Clients report a timeout if a server stops responding where their library blocks, or calls it another error.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq openssl python3; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/driver-timeouts-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -keyout tls.pem -out tls.pem 2>/dev/null
cat >server.py <<'END'
import socket, ssl, struct, sys, threading
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1])
def packet(number, data):
    return struct.pack('<I', number << 24 | len(data)) + data
def handle(c, port):
    if port != 4222:  # MySQL's greeting offers TLS
        c.send(packet(0, b'\x0a8.0.0\0' + struct.pack('<I8sxHBHHB10x13s', 1, b'a' * 8, 0x8a01, 33, 2, 8, 21, b'b' * 12)
                      + b'mysql_native_password\0'))
    if port == 3306:  # the login succeeds, and no query does
        c.recv(36, socket.MSG_WAITALL)
        c = context.wrap_socket(c, server_side=True)
        c.recv(4096)
        c.send(packet(3, b'\0\0\0\2\0\0\0'))
    while c.recv(4096):
        pass
def serve(port):
    s = socket.create_server(('', port))
    while True:
        threading.Thread(target=handle, args=(s.accept()[0], port)).start()
for port in 4222, 3307, 3306:
    threading.Thread(target=serve, args=(port,)).start()
END
keys='check: set, target: db, clients: 1, rate: 2/s, timeout: 300ms'
cat >e.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  settle: 0s
  lab:
    nodes:
      db: {run: python3 $tmp/server.py $tmp/tls.pem, ready: {tcp: 3306, within: 90s}}
  observe:
    workloads:
      - {name: nats-greeting, system: nats, $keys}
      - {name: mysql-handshake, system: mysql, port: 3307, insecure: true, $keys}
      - {name: mysql-query, system: mysql, insecure: true, $keys}
END
timeout 150 "$CHAOS" run -q e.yaml --out run >out 2>&1
# A timeout has the cause `stalled` if the host did not run the client for half of it. All others must remain, and at least one.
! grep -qs '"cause":"stalled"' run/events.jsonl || flaky "a client was stalled"
for name in nats-greeting mysql-handshake mysql-query; do
	is "$name: each operation times out" timeout \
		"$(jq -rs --arg w $name 'map(select(.type == "op" and .workload == $w and .invoke_ns).cause) |
			unique - ["stalled"] | join(" ")' run/events.jsonl)" ||
		diag "$(grep -m 3 "\"$name\".*\"error\"" run/events.jsonl; tail -n 5 out)"
done
finish
