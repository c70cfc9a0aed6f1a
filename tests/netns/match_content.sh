#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Faults that start after a connection has carried a number of bytes (--after).
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v python3 >/dev/null || skip_all "no python3"

# --- after a number of bytes ---

# The server in B responds to each request with 1,000,000 bytes.
ip netns exec "$B" python3 - <<'EOT' &
import socket
import threading
s = socket.create_server(("::", 8080), family=socket.AF_INET6, dualstack_ipv6=True)
def serve(c):
    try:
        c.recv(1)
        c.sendall(bytes(1000000))
    except OSError:
        pass
    c.close()
while True:
    threading.Thread(target=serve, args=(s.accept()[0],), daemon=True).start()
EOT
bg+=($!)

# receive ADDRESS [ENDING]: prints the number of bytes received and how the stream ended: eof, reset, or timeout. If ENDING is
# timeout, one second suffices once the bytes before the fault have arrived.
receive()
{
	ip netns exec "$A" python3 - "$1" "${2-}" <<'EOT'
import socket
import sys
n, ending = 0, "eof"
try:
    s = socket.create_connection((sys.argv[1], 8080), 30)
    s.sendall(b"x")
    while data := s.recv(65536):
        n += len(data)
        if sys.argv[2] == "timeout" and n > 65536 - 1500:
            s.settimeout(1)
except socket.timeout:
    ending = "timeout"
except ConnectionResetError:
    ending = "reset"
except OSError:
    ending = "none"
print(n, ending)
EOT
}
# shellcheck disable=SC2317 # called by wait_until
whole()
{
	[ "$(receive 192.0.2.2)" = "1000000 eof" ]
}
check "the whole response arrives without a fault" wait_until 60 whole

# after ADDRESS ENDING: succeeds if the response ends in that way, less than one packet before 64 KiB.
after()
{
	local got

	got=$(receive "$1" "$2")
	diag "$got"
	[ "${got#* }" = "$2" ] && [ "${got% *}" -le 65536 ] && [ "${got% *}" -gt $((65536 - 1500)) ]
}
inject reset --after 64kb --from "netns:$B" --to "netns:$A"
check "after: reset" after 192.0.2.2 reset
check "after: reset, IPv6" after fd00:2::2 reset
heal
inject partition --after 64kb --from "netns:$B" --to "netns:$A"
check "after: timeout" after 192.0.2.2 timeout
check "after: each connection is counted separately" after 192.0.2.2 timeout
heal
inject reset --after 64kb --from "netns:$A" --to "netns:$B"
check "after: bytes from the other side do not count" whole
heal
serve "$B" 7443
ip netns exec "$A" socat -u TCP:192.0.2.2:7443,retry=600,interval=0.1 /dev/null &
bg+=($!)
check "a connection to another port is open" wait_until 60 bash -c "ss -N $A -Htn dport = :7443 | grep ESTAB"
like "sni: that is not taken for the reason if it matches nothing" "try without .sni." \
	"$("$CHAOS" inject reset --sni b.test --port 443 --from "netns:$A" --to "netns:$B" --for 100ms 2>&1)"
like "after: TCP only" "udp has no connections" \
	"$("$CHAOS" inject loss 1% --proto udp --after 1kb --to "netns:$B" --for 1s 2>&1)"
finish
