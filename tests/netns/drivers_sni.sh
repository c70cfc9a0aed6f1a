#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 200
#
# The MySQL and NATS clients send the DNS name of their server as SNI, although their libraries may not.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v python3 >/dev/null || skip_all "python3 is not installed"
[ "${1-}" = private ] || exec unshare --net --mount "$0" private
tmp=$(mktemp -d) || exit 1
server='' run=''
trap 'kill_own TERM "$server" "$run"; wait; rm -rf "$tmp"' EXIT
cd "$tmp" || exit 1
echo "127.0.0.1 localhost $HOSTNAME"$'\n'"192.0.2.10 db.sni.test" >hosts
ip link set lo up && ip addr add 192.0.2.10/32 dev lo && mount --bind hosts /etc/hosts || exit 1

# It offers TLS in the greeting of the protocol, and prints whether the ClientHello has the name.
cat >server.py <<'END'
import socket, sys
mysql = b"\x0a10.11.0\0\1\0\0\0abcdefgh\0\xff\xff\x21\2\0\x08\0\x15" + bytes(10) + b"abcdefghijkl\0mysql_native_password\0"
greetings = {"mysql": bytes([len(mysql), 0, 0, 0]) + mysql, "nats": b'INFO {"tls_required":true,"max_payload":1024}\r\n'}
listener = socket.create_server(("", 7000))
print("listening", flush=True)
while True:
    with listener.accept()[0] as c, c.makefile("rb") as stream:
        try:
            c.sendall(greetings[sys.argv[1]])
            stream.read(36 if sys.argv[1] == "mysql" else 0)
            header = stream.read(5)
            if header[:1] == b"\x16":
                print("hello", b"db.sni.test" in stream.read(int.from_bytes(header[3:], "big")), flush=True)
        except OSError:
            pass
END
for system in mysql nats; do
	cat >e.yaml <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 60s
		  endpoints: {db: {host: db.sni.test}}
		  observe:
		    workloads: [{name: db, system: $system, target: db, port: 7000, insecure: true, check: register, clients: 1, timeout: 10s}]
	END
	python3 server.py $system >$system.seen &
	server=$!
	wait_until 60 grep -qs listening $system.seen
	"$CHAOS" run -q --out $system e.yaml >$system.log 2>&1 &
	run=$!
	wait_until 60 grep -qE 'hello|not installed' $system.seen $system.log
	kill_own TERM "$server" "$run"
	wait
	if grep -q 'not installed' $system.log; then
		skip "$system sends SNI" "its client library is not installed"
	else
		is "$system sends SNI" "hello True" "$(grep -m1 hello $system.seen)" || diag "$(cat $system.log)"
	fi
done
finish
