#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# `chaos init` without selectors puts no fault on what belongs to somebody else, and still finds the application's servers.
. "$(dirname "$0")/../lib/tap.sh"
command -v python3 >/dev/null || skip_all "no python3"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# Each role is a process with that name, and creates the file of that name when it is ready.
cat >"$tmp/roles.py" <<'END'
import ctypes, os, socket, sys, threading, time
os.chdir(sys.argv[1])
def call(port, ip='127.0.0.1'):
    socket.create_connection((ip, port)).close()
def pooled(port):
    s = socket.create_connection(('127.0.0.1', port))
    return lambda: s.send(b'x') and s.recv(1)
def serve(port, handle, ip='127.0.0.1'):
    s = socket.create_server((ip, port))
    def accept():
        while True:
            threading.Thread(target=handle, args=(s.accept()[0],)).start()
    threading.Thread(target=accept).start()
def echo(c):
    while c.recv(1):
        c.send(b'x')
    c.close()
def http(port, work=lambda: None, ip='127.0.0.1'):
    def handle(c):
        c.recv(4096)
        work()
        c.send(b'HTTP/1.0 200 OK\r\n\r\n')
        c.close()
    serve(port, handle, ip)
def every(seconds, work):
    def loop():
        while True:
            work()
            time.sleep(seconds)
    threading.Thread(target=loop).start()
def role(name, start):
    if not os.fork():
        ctypes.CDLL(None).prctl(15, name.encode())
        start()
        open(name, 'w').close()
        threading.Event().wait()
    while not os.path.exists(name):
        time.sleep(0.01)

if sys.argv[2] == 'remote':
    def query():
        socket.create_connection(('192.0.2.1', 7006), source_address=('198.51.100.9', 0)).close()
    role('remote', lambda: http(8080, query, '0.0.0.0'))
    os.wait()
role('x-redis', lambda: serve(6379, echo))
role('x-backend', lambda: serve(7006, echo, '192.0.2.1'))
role('x-samedb', lambda: serve(7000, echo, '127.0.0.2'))
role('x-sameweb', lambda: http(8080, ip='127.0.0.2'))
for name, port in ('db', 7000), ('cached', 7001), ('x-logs', 7002), ('x-once', 7003), ('x-site', 7004), ('upstream', 7005):
    role(name, lambda: serve(port, echo))
log = os.pipe()
def web():
    cached, state = pooled(7001), {'expires': 0, 'requests': 0}
    def work():
        call(7000)
        if time.monotonic() > state['expires']:
            cached()
            state['expires'] = time.monotonic() + 1.9
        os.write(log[1], b'x')
        # These stand for somebody's job that happens to run during the first burst of requests.
        state['requests'] += 1
        if 2 <= state['requests'] <= 6:
            call(7003)
    http(8080, work)
role('web', web)
def shipper():
    send = pooled(7002)
    every(0, lambda: os.read(log[0], 1) and send())
role('x-shipper', shipper)
role('x-client', lambda: every(0.1, lambda: call(6379)))
def proxy():
    every(0.01, pooled(7004))
    http(8081, pooled(7005))
role('nginx', proxy)
os.wait()
END
nsenter --net="/run/netns/$A" python3 "$tmp/roles.py" "$tmp" local &
bg+=($!)
nsenter --net="/run/netns/$B" python3 "$tmp/roles.py" "$tmp" remote &
bg+=($!)
check "the servers are ready" wait_until 120 test -e "$tmp/nginx" -a -e "$tmp/remote"

# init URL: the file is in $out, the exit status in $status.
init()
{
	out=$(timeout 120 nsenter --net="/run/netns/$A" "$CHAOS" init --url "$1" 2>&1)
	status=$?
}

init http://127.0.0.1:8080/
check "the file is valid" nsenter --net="/run/netns/$A" "$CHAOS" check - <<<"$out"
is "no server on the same port, log shipper or coincident job is in it" "" "$(grep -E '\bx-' <<<"$out")"
like "a server with short connections is cut off from the application only" '^    - .*halves: \[\[web\], \[db\]\]' "$out"
like "a server behind a short-lived cache is found" '^    - .*halves: \[\[web\], \[cached\]\]' "$out"

init http://127.0.0.1:8081/
is "the other site of a shared proxy is left alone" "" "$(grep -E '\bx-' <<<"$out")"
like "its own upstream is not" '^    - .*halves: \[\[nginx\], \[upstream\]\]' "$out"

# No interface has this address, as if it were on another machine. Each request makes it call a server of this one.
ip -n "$B" route add local 198.51.100.0/24 dev lo
ip -n "$A" route add 198.51.100.0/24 via 192.0.2.2
init http://198.51.100.9:8080/
like "a URL of another machine is not that of a local server" "^2 .*no service of this machine" "$status $out"
finish
