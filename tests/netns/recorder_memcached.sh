#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Counter, compare-and-set and register workloads on a real memcached.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
rec_needs memcached

memcached()
{
	server memcached memcached -u root -l 127.0.0.1 -p 11211
}

memcached
check "memcached is up" wait_until 60 sh -c "ip netns exec $netns ss -ltn | grep -q :11211"

# ---- a counter ----

rec_up -w memcached,11211,127.0.0.1 -k counter -c 6 -r 300 -R 0.1
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 400
rec_down
is "clean shutdown" 0 $?
# A busy host may send some operations too late, or not at all.
is "no increment is refused" 0 "$(rec '[.[] | select(.type == "op" and .op == "inc" and .outcome == "fail" and .invoke_ns)] | length')"
is "each returns a distinct value" true \
	"$(rec '[.[] | select(.type == "op" and .op == "inc" and .outcome == "ok").value] | length > 300 and (unique | length) == length')"

# ---- compare-and-set ----

rec_up -w memcached,11211,127.0.0.1 -k cas -c 6 -r 300 -R 0.5
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 300
n=$(ops_ok)
end_server "$server"
failed()
{
	grep -q '"outcome":"fail".*refused' "$events"
}
check "without a server, they fail" wait_until 60 failed
memcached
check "after a restart they succeed again" wait_until 60 more_ok_than $((n + 100))
rec_down
is "clean shutdown" 0 $?
is "no value is replaced twice" true "$(rec '[.[] | select(.type == "op" and .op == "cas" and .outcome == "ok" and .expect) |
	[.key, .expect]] | length > 20 and (unique | length) == length')"

# ---- registers ----

rec_up -w memcached,11211,127.0.0.1 -k register -c 4 -r 200 -R 0.5
is "clients start" 0 $?
check "operations succeed" wait_until 60 more_ok_than 200
rec_down
is "clean shutdown" 0 $?
check "reads return values" test "$(rec '[.[] | select(.type == "op" and .op == "read" and .outcome == "ok" and .value != null)] | length')" -gt 0
# Each value is written once, so a read's value identifies the write that it observed.
is "every value read was written" '[]' "$(jq -s -c '
	map(select(.type == "op")) as $o |
	[$o[] | select(.op == "read" and .outcome == "ok" and .value != null) | [.key, .value]] -
	[$o[] | select(.op == "write") | [.key, .value]]' "$events")"

# ---- a proxy whose server does not respond ----

server proxy python3 -c '
import socket
listener = socket.create_server(("127.0.0.1", 11212))
while True:
    with listener.accept()[0] as c:
        while request := c.recv(4096):
            c.sendall(b"END\r\n" if request.startswith(b"get") else b"SERVER_ERROR Connection timed out\r\n")'
check "the proxy is up" wait_until 60 sh -c "ip netns exec $netns ss -ltn | grep -q :11212"
rec_up -w memcached,11212,127.0.0.1 -k register -c 1 -r 20 -R 0.5
check "writes get its error" wait_until 60 grep -q SERVER_ERROR "$events"
rec_down
is "they are indeterminate" '["unknown"]' \
	"$(jq -s -c '[.[] | select(.op == "write" and (.error // "" | test("SERVER_ERROR"))).outcome] | unique' "$events")"
finish
