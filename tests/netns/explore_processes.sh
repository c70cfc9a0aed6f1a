#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
# retry: the reset breaks the service only once, and that trial is inconclusive if the host stalls during its baseline of 2 s
#
# `chaos explore --links` finds the link between two processes on loopback. A reset breaks the caller for good, so the sweep ends.
. "$(dirname "$0")/../lib/tap.sh"
for program in jq python3 socat curl; do
	command -v "$program" >/dev/null || skip_all "no $program"
done
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

ip netns exec "$A" socat TCP-LISTEN:7000,fork,reuseaddr PIPE 2>/dev/null &
db=$!
bg+=("$db")
check "the backend listens" wait_until 120 ip netns exec "$A" bash -c ': </dev/tcp/127.0.0.1/7000'
ip netns exec "$A" python3 -c 'import http.server, socket
db = socket.create_connection(("127.0.0.1", 7000))
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        db.sendall(b"x")
        self.send_response(200 if db.recv(1) else 500)
        self.send_header("Content-Length", "0")
        self.end_headers()
http.server.HTTPServer.request_queue_size = 128
http.server.HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()' 2>/dev/null &
web=$!
bg+=("$web")
check "the service responds" wait_until 120 ip netns exec "$A" curl -sf http://127.0.0.1:8080/

ip netns exec "$A" socat TCP-LISTEN:7001 PIPE 2>/dev/null &
unused=$!
bg+=("$unused")
check "a server that nobody calls listens" wait_until 120 sh -c "ip netns exec $A ss -Htln sport = :7001 | grep -q ."
like "the connections of its neighbours do not explain why nothing was hit" "there is no connection between them" \
	"$("$CHAOS" inject delay 1ms --to "tree:$unused" -- true 2>&1)"

out=$("$CHAOS" explore --links --hold 2s -o "$tmp/out" --url http://127.0.0.1:8080/ --from "pid:$web" "tree:$web" "tree:$db" 2>&1)
is "something was found: exit status" 1 $?
is "the link and its port" "python3>socat 7000" "$(jq -r '.links[] | "\(.from)>\(.to) \(.ports[])"' "$tmp/out/summary.json")"
like "the finding" "No recovery: after a reset between python3 and socat" "$out"
is "no trial runs against the broken service" "not tested,not tested" \
	"$(jq -r '[.links[0].faults[1:][].says] | join(",")' "$tmp/out/summary.json")"
[ "$tap_bad" = 0 ] || diag "$out"
finish
