#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# `chaos init` finds a service and the server that it calls, and its file is valid. tests/long/init_compose.sh runs one.
. "$(dirname "$0")/../lib/tap.sh"
for program in python3 redis-server curl openssl; do
	command -v "$program" >/dev/null || skip_all "no $program"
done
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

ip netns exec "$B" redis-server --protected-mode no --save '' --dir "$tmp" >/dev/null &
redis=$!
ip netns exec "$A" python3 "$(dirname "$0")/tools/shop.py" --reconnect redis=192.0.2.2 &
web=$!
ip netns exec "$A" socat TCP-LISTEN:7000,fork,reuseaddr EXEC:cat &
unused=$!
bg+=("$redis" "$web" "$unused")
check "the service responds" wait_until 120 ip netns exec "$A" curl -sf http://127.0.0.1:8080/
# listens PORT: a connection would leave a child of socat behind for a while.
listens()
{
	ip netns exec "$A" ss -Htln sport = ":$1" | grep .
}
check "the unused server listens" wait_until 120 listens 7000

# init NAME ARGUMENT...: runs `chaos init` in the namespace of the service, and checks its file, which is then in $out.
init()
{
	out=$(nsenter --net="/run/netns/$A" "$CHAOS" init "${@:2}" 2>"$tmp/stderr")
	is "$1: a file" 0 $? || diag "$(cat "$tmp/stderr")"
	check "$1: it is valid" nsenter --net="/run/netns/$A" "$CHAOS" check - <<<"$out"
}

init "with a URL" "pid:$web" "netns:$B" "pid:$unused" --url http://localhost:8080/cart
like "the server is recognized, with its caller" "^    $B: netns:$B +# Redis, port 6379; called by python3$" "$out"
like "the call is cut" "^    - .*halves: \[\[python3\], \[$B\]\]" "$out"
like "a server that the request does not use is left alone" "^    # - .*isolate: socat" "$out"
like "its expectation is a comment too" "^    # - requests.timed_out in fault socat-down == 0 " "$out"
like "requests must not hang while it is cut" "^    - requests.timed_out in fault $B-down == 0$" "$out"
like "the URL is the user's" "url: http://localhost:8080/cart$" "$out"

init "the server is not selected" "pid:$web" --url http://localhost:8080/cart
# If another test has the same addresses, the server is an endpoint by its address.
like "its call is cut all the same" "^    - .*halves: \[\[python3\], \[($B|redis)\]\]" "$out"

# It serves one request, as if the others exceeded a rate limit.
ip netns exec "$A" python3 -c 'import http.server
statuses = iter([200])
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(next(statuses, 403))
        self.end_headers()
http.server.HTTPServer(("", 8089), Handler).serve_forever()' &
limited=$!
bg+=("$limited")
check "a service with a rate limit listens" wait_until 120 listens 8089
init "a rate limit" "pid:$limited" --url http://localhost:8089/
is "neither its response nor a redirection is expected" "expect_status: [200..299]" "$(grep -o 'expect_status.*' <<<"$out")"
like "the workload is slow enough" "^        rate: 1/s$" "$out"
kill "$limited"

# No interface has this address, as if it were on another machine.
ip -n "$B" route add local 198.51.100.0/24 dev lo
ip -n "$A" route add 198.51.100.0/24 via 192.0.2.2
PORT=8081 ip netns exec "$A" python3 "$(dirname "$0")/tools/shop.py" redis=198.51.100.9 &
far=$!
bg+=("$far")
check "a service with a remote server responds" wait_until 120 ip netns exec "$A" curl -sf http://127.0.0.1:8081/
init "a server on another machine" "pid:$far" --url http://localhost:8081/cart
like "it is an endpoint by its address" '^    redis: "cidr:198.51.100.9#6379" +# Redis, port 6379; called by python3$' "$out"
like "its call is cut" '^    - .*halves: \[\[python3\], \[redis\]\]' "$out"
kill "$far"

# Many TLS clients end their connections with a reset too, which leaves no socket at either end.
# shellcheck disable=SC2016
ip netns exec "$A" python3 -c 'import http.server, socket, struct
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        assert self.rfile.read(int(self.headers["Content-Length"])) == b"{\"a\": \"$x\"}"
        assert self.headers["Content-Type"] == "application/json"
        with socket.create_connection(("192.0.2.2", 6379)) as redis:
            redis.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            redis.send(b"PING\r\n")
            redis.recv(16)
        self.send_response_only(200)
        self.end_headers()
http.server.HTTPServer(("", 8088), Handler).serve_forever()' &
abrupt=$!
bg+=("$abrupt")
check "a service that resets its connections listens" wait_until 120 listens 8088
# A stranger calls the same address all the time, in a network of its own.
twin=tw$$
pair_cleanup() { ip netns del "$twin"; }
add_netns "$twin" && ip -n "$twin" link set lo up && ip -n "$twin" addr add 192.0.2.2/32 dev lo &&
	ip -n "$twin" addr add 192.0.2.1/32 dev lo
ip netns exec "$twin" python3 -c 'import socket, time
server = socket.create_server(("", 6379))
while True:
    with socket.create_connection(("192.0.2.2", 6379)), server.accept()[0]:
        time.sleep(0.01)' &
stranger=$!
bg+=("$stranger")
init "connections that are reset" "pid:$abrupt" "netns:$B" --url http://localhost:8088/ --data "{\"a\": \"\$x\"}"
like "the workload sends the same POST" '^        body: ".."a.": ."[$][$]x."}"' "$out"
like "their server is a dependency" "^    - .name: $B-down" "$out"
init "the caller's address is not unique" --url http://localhost:8088/ --data "{\"a\": \"\$x\"}"
like "the server is a dependency without a selector too" "^    - .name: $B-down" "$out"
kill "$abrupt" "$stranger"

ip netns exec "$A" python3 -c 'import http.server
seen = set()
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(409 if body in seen else 201)
        self.end_headers()
        seen.add(body)
http.server.HTTPServer(("", 8087), Handler).serve_forever()' &
unique=$!
bg+=("$unique")
check "a service that rejects duplicates listens" wait_until 120 listens 8087
like "a body that it accepts only once is refused" "status 409; .* make each one unique" \
	"$(nsenter --net="/run/netns/$A" "$CHAOS" init "pid:$unique" --url http://localhost:8087/ --data a 2>&1)"
init "a unique body" "pid:$unique" --url http://localhost:8087/ --data "a\${uuid}"
like "it stays unique in the file" '^        body: "a[$].uuid."$' "$out"
kill "$unique"

# The proxy reaches the service through a Unix socket, so no TCP connection leads there.
ip netns exec "$A" python3 -c 'import http.server, socket, socketserver, sys
redis = socket.create_connection(("192.0.2.2", 6379))
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        redis.send(b"PING\r\n")
        redis.recv(16)
        self.send_response_only(200)
        self.end_headers()
socketserver.UnixStreamServer(sys.argv[1], Handler).serve_forever()' "$tmp/app.sock" &
app=$!
ip netns exec "$A" socat TCP-LISTEN:8082,fork,reuseaddr "UNIX:$tmp/app.sock" &
proxy=$!
bg+=("$app" "$proxy")
check "a service behind a proxy responds" wait_until 120 ip netns exec "$A" curl -sf http://127.0.0.1:8082/
init "behind a Unix socket" --url http://localhost:8082/
like "the service is found by its calls" ": tree:$app( |$)" "$out"
like "and its call is cut" "^    - .*halves: " "$out"
kill "$app" "$proxy"

# This stands in for Docker's, with the same name and options.
cat >"$tmp/docker-proxy" <<'END'
#!/bin/sh
exec python3 -c 'import ctypes, socket, sys, threading
ctypes.CDLL(None).prctl(15, b"docker-proxy")
def copy(a, b):
    while data := a.recv(4096):
        b.sendall(data)
server = socket.create_server(("127.0.0.1", int(sys.argv[2])))
while True:
    ends = server.accept()[0], socket.create_connection((sys.argv[4], int(sys.argv[6])))
    for pair in ends, ends[::-1]:
        threading.Thread(target=copy, args=pair, daemon=True).start()' "$@"
END
ip netns exec "$A" sh "$tmp/docker-proxy" -host-port 6379 -container-ip 192.0.2.2 -container-port 6379 &
proxy=$!
bg+=("$proxy")
wait_until 120 listens 6379
PORT=8083 ip netns exec "$A" python3 "$(dirname "$0")/tools/shop.py" redis=127.0.0.1 &
app=$!
bg+=("$app")
check "a service that uses a published port responds" wait_until 120 ip netns exec "$A" curl -sf http://127.0.0.1:8083/
init "through docker-proxy" "pid:$app" --url http://localhost:8083/cart
like "the server behind it is cut off as a whole" "^    - .*isolate: ($B|redis)" "$out"
kill "$app" "$proxy"

# shellcheck disable=SC2016
init "a URL that looks like a template" "pid:$web" "netns:$B" --url 'http://localhost:8080/cart?q=${x}'

init "without a URL" "pid:$web" "netns:$B"
like "the service is found" "url: http://127.0.0.1:8080/ " "$out"
like "its idle connection is reset" "^    - .*to: $B, match: .connections: existing., reset" "$out"
like "the call is reset" "^    - .*from: \[python3\], to: $B, direction: from, match: .tcp_flags: psh., reset" "$out"

ip netns exec "$A" socat TCP-LISTEN:7002,fork,reuseaddr SYSTEM:'read -r _; sleep 2; echo HTTP/1.0 200 OK; echo' &
slow=$!
bg+=("$slow")
check "a server that takes 2 s listens" wait_until 120 listens 7002
init "a slow server" "pid:$slow" --url http://localhost:7002/
timeout=$(sed -n 's/^ *timeout: \([0-9]*\)s$/\1/p' <<<"$out")
partition=$(sed -n 's/^    - .*for: \([0-9]*\)s, partition.*/\1/p' <<<"$out")
check "its timeout is longer than that, and shorter than the partition" test "$timeout" -ge 6 -a "$timeout" -lt "$partition"
kill "$slow"

# Something else calls the unused server all the time, over one persistent connection and many short ones.
ip netns exec "$A" python3 -c 'import socket, time
kept = socket.create_connection(("127.0.0.1", 7000))
while kept.send(b"x") and kept.recv(1):
    socket.create_connection(("127.0.0.1", 7000)).close()
    time.sleep(0.02)' &
caller=$!
bg+=("$caller")
check "a bystander is busy" wait_until 120 pgrep -P "$unused" -x socat
init "with a bystander" "pid:$web" "netns:$B" "pid:$unused" --url http://localhost:8080/cart
like "its traffic is not taken for that of the requests" "^    # - .*isolate: socat" "$out"
kill "$caller"

# The name is unique, so that it matches nothing else on this machine.
ln -s "$(command -v socat)" "$tmp/echo$$"
nsenter --net="/run/netns/$A" "$tmp/echo$$" TCP-LISTEN:7001,fork,reuseaddr EXEC:cat &
named=$!
bg+=("$named")
check "a server with a name of its own listens" wait_until 120 listens 7001
init "a plain process" "comm:echo$$"
like "is not selected by its name, which others may get" "^    echo$$: tree:$named " "$out"

ip netns exec "$A" socat -u TCP:127.0.0.1:7001 /dev/null &
bg+=($!)
check "it forks a worker" wait_until 120 pgrep -P "$named" -x "echo$$"
init "a PID" "pid:$named"
like "includes its workers" "^    echo$$: tree:$named " "$out"

ip netns exec "$A" python3 - <<'END' &
import ctypes, os, socket, time
PR_SET_PDEATHSIG, PR_SET_NAME, SIGKILL = 1, 15, 9
if not os.fork():
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, SIGKILL)
    ctypes.CDLL(None).prctl(PR_SET_NAME, b'renamed')
    server = socket.create_server(('', 7003))
time.sleep(600)
END
renaming=$!
bg+=("$renaming")
check "a worker with another name listens" wait_until 120 listens 7003
init "its parent" "pid:$renaming"
like "includes that worker too" "^    python3: tree:$renaming +# port 7003" "$out"
kill "$renaming"

ip netns exec "$A" python3 - <<'END' &
import socket, subprocess
server = socket.create_server(('', 7013))
subprocess.run(['setpriv', '--pdeathsig', 'KILL', 'sleep', '600'], pass_fds=[server.fileno()])
END
spawning=$!
bg+=("$spawning")
check "another program inherits a listening socket" wait_until 120 pgrep -P "$spawning" -x sleep
init "the owner of that socket" "pid:$spawning"
like "includes it as a worker" "^    python3: tree:$spawning +# port 7013" "$out"
kill "$spawning"

# Its program has the name of the service above, which is not part of this application.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -keyout "$tmp/tls.pem" -out "$tmp/tls.pem" 2>/dev/null
ip netns exec "$A" python3 - "$tmp/tls.pem" <<'END' 2>/dev/null &
import http.server, ssl, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(401)
server, context = http.server.HTTPServer(('', 8443), Handler), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1])
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
END
secure=$!
bg+=("$secure")
check "an HTTPS server listens" wait_until 120 listens 8443
init "HTTPS" "pid:$secure"
like "is found" "url: https://127.0.0.1:8443/ " "$out"
init "a private CA" --url https://localhost:8443/
like "needs no ca_file to run" "^        insecure: true " "$out"
like "a rejected request shows where the token goes" "^        # token: \{env: TOKEN\}" "$out"
like "other services do not change the name" "^    python3: tree:$secure " "$out"

if /usr/bin/python3 -c 'import grpc' 2>/dev/null; then
	ip netns exec "$A" /usr/bin/python3 -c 'import concurrent.futures, grpc
server = grpc.server(concurrent.futures.ThreadPoolExecutor(1))
server.add_insecure_port("0.0.0.0:50051")
server.start()
server.wait_for_termination()' &
	rpc=$!
	bg+=("$rpc")
	check "a gRPC server listens" wait_until 120 listens 50051
	init "gRPC" "pid:$rpc"
	like "is found" "^        system: grpc$" "$out"
	init "a gRPC URL" "pid:$rpc" --url grpc://localhost:50051
	like "becomes that of a workload" "url: http://localhost:50051$" "$out"
	like "the server needs no health check" "expect_status: \[UNIMPLEMENTED\]" "$out"
else
	skip "a gRPC server" "no python3-grpcio"
fi

init "a server alone" "netns:$B"
like "gets the clients of chaos" "system: redis, check: set, target: $B, port: 6379" "$out"

out=$(nsenter --net="/run/netns/$B" "$CHAOS" init "netns:$B" 2>&1)
like "the namespace of chaos itself is refused, as in a file" "^2 .*run .chaos init. outside it" "$? $out"

out=$(nsenter --net="/run/netns/$A" "$CHAOS" init "netns:$B" --url http://localhost:1/ 2>&1)
like "a URL that does not respond is an error" "^2 .*Connection refused" "$? $out"
finish
