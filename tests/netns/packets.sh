#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# packets.sh: packets of unusual size, shape and origin meet their faults as all others do.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }

# in_ns NS PYTHON ARGUMENT...
in_ns()
{
	local ns=$1

	shift
	timeout 30 ip netns exec "$ns" python3 "$dp_dir/$1.py" "${@:2}"
}

# listen PYTHON: in b, until it says `ready`
listen()
{
	: >"$dp_dir/got"
	in_ns "$B" "$1" from >"$dp_dir/got" &
	listener=$!
	wait_until 10 grep -q ready "$dp_dir/got"
}

# heard: $said is what the listener said at last. Not in a subshell, whose child it is not.
heard()
{
	wait "$listener"
	said=$(tail -1 "$dp_dir/got")
}

# --- longer than 16 KB, and not cut by a device: what lo sends has up to 64 KB ---

cat >"$dp_dir/large.py" <<'PY'
import socket
a, b = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(2))
a.bind(("127.0.0.1", 0))
a.settimeout(5)
arrived = 0
for size in 1000, 15950, 16100, 17000, 40000, 65507:
    data = bytes(i * 7 % 251 for i in range(size))
    b.sendto(data, a.getsockname())
    try:
        arrived += a.recv(1 << 17) == data
    except socket.timeout:
        print(size, "bytes are lost", end=" ")
print(arrived)
PY
for hold in auto tap; do
	dp_start --hold $hold -m "a=netns:$A" -f a,a,delay=2000 || fail "a delay on lo"
	is "$hold: a delay on lo keeps datagrams of any length" 6 "$(in_ns "$A" large)"
	dp_stop
done

# --- a fast rate: no packet passes another ---

cat >"$dp_dir/stream.py" <<'PY'
import socket, sys
size = 40000000
if sys.argv[1] == "to":
    s = socket.create_connection(("10.77.0.2", 7000))
    s.sendall(bytes(size))
else:
    l = socket.create_server(("10.77.0.2", 7000))
    print("ready", flush=True)
    s, n = l.accept()[0], 0
    while n < size:
        n += len(s.recv(1 << 20)) or sys.exit("cut off")
    print(n)
PY

# stream: 40 MB from a to b; what b says
stream()
{
	listen stream
	in_ns "$A" stream to
	heard
	echo "$said"
}

# counted NAME: by the kernel of b
counted()
{
	NSTAT_HISTORY=$dp_dir/nstat ip netns exec "$B" nstat -sz "$1" | awk -v n="$1" '$1 == n { print $2 }'
}

# The counters are then from 0 on.
nstat_forget()
{
	NSTAT_HISTORY=$dp_dir/nstat ip netns exec "$B" nstat -n
}

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,rate=125000000 || fail "a rate"
is "1 Gbit/s: all arrives" 40000000 "$(stream)"
# On a busy machine a sender that changes its CPU overtakes itself now and then, also without a fault.
for _ in 1 2 3; do
	out_of_order=$(counted TcpExtTCPOFOQueue)
	[ "$out_of_order" -gt 50 ] || break
	nstat_forget
	stream >/dev/null
done
check "1 Gbit/s: in the order in which it was sent, but for $out_of_order" test "$out_of_order" -le 50
dp_stop

# --- flags that only the last packet of a GSO packet has ---

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,ecn=1,tcp=8/0 || fail "flags"
is "without PSH: all arrives" 40000000 "$(stream)"
read -r matched _ <<<"$(hits fault1 a b)"
check "without PSH: nearly all packets are ($matched)" test "$matched" -gt 25000
dp_stop

# --- a virtual machine's GSO packets: their number of segments is not given ---

cat >"$dp_dir/machine.py" <<'PY'
import fcntl, os, socket, struct, subprocess
tap = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tap, 0x400454CA, struct.pack("16sH22x", b"vm0", 0x5002))  # TAP, NO_PI, VNET_HDR
subprocess.check_call("ip link set vm0 address 02:00:00:00:00:01 up && ip addr add 10.78.0.1/24 dev vm0", shell=True)
seen = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
seen.settimeout(5)
total = 10 * 1000
def checksum(b):
    s = sum(struct.unpack("!%dH" % (len(b) // 2), b))
    s = (s & 0xFFFF) + (s >> 16)
    return (s & 0xFFFF) + (s >> 16)
ends = socket.inet_aton("10.78.0.2") + socket.inet_aton("10.78.0.1")
ip = struct.pack("!BBHHHBBH", 0x45, 0, 40 + total, 0, 0x4000, 64, 6, 0) + ends
ip = ip[:10] + struct.pack("!H", ~checksum(ip) & 0xFFFF) + ip[12:]
tcp = struct.pack("!HHIIBBHHH", 1000, 2000, 1, 1, 0x50, 0x10, 1000, checksum(ends + struct.pack("!HH", 6, 20 + total)), 0)
# virtio: a checksum to fill in, TCP over IPv4, segments of 1000 bytes
virtio = struct.pack("<BBHHHH", 1, 1, 54, 1000, 34, 16)
os.write(tap, virtio + bytes.fromhex("020000000001 020000000002 0800") + ip + tcp + bytes(total))
n = 0
try:
    while n < 10:
        n += len(seen.recv(1 << 17)) == 1040
except socket.timeout:
    pass
print(n)
PY
if [ -c /dev/net/tun ]; then
	dp_start -m "a=netns:$A" -m vm=cidr:10.78.0.2 -f vm,a,ecn=1 || fail "a virtual machine"
	# The device is new: until its hook is there, a packet does not count.
	machine()
	{
		[ "$(in_ns "$A" machine)" = 10 ]
	}
	check "a virtual machine's GSO packet arrives in single packets" wait_until 20 machine
	dp_stop
fi

# --- what a namespace sends from an address that it does not have (yet) ---

cat >"$dp_dir/from.py" <<'PY'
import socket, sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_IP, 19, 1)  # IP_TRANSPARENT
s.bind((sys.argv[1], 0))
for _ in range(5):
    s.sendto(b"x", ("10.77.0.2", 9))
PY
ip netns exec "$A" sysctl -qw net.ipv4.ip_forward=1
for what in partition ecn=1; do
	option="-f a,any,$what"
	[ $what != partition ] || option='-o a,any'
	# shellcheck disable=SC2086
	dp_start -m "a=netns:$A" $option || fail "$what of a router"
	in_ns "$A" from 10.77.0.77
	matched=$(dp hits | awk '$2 == "a" { print $4 }')
	is "$what: a router's own packets from an address that nobody has" 5 "$matched"
	dp_stop
done

# --- of several prefixes the longest, with few lengths (a hash) and with many (a trie) ---

for more in '' '-m p1=cidr:10.1.0.0/16 -m p2=cidr:10.2.0.0/17 -m p3=cidr:10.3.0.0/18'; do
	# shellcheck disable=SC2086
	dp_start -m "b=netns:$B" -m wide=cidr:10.77.0.0/24 -m narrow=cidr:10.77.0.2/31 $more -o narrow,b -o b,wide ||
		fail "prefixes"
	is "the longest prefix, ${more:+not }one of few" "10 10, 10 0" \
		"$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 10), $("$NETIO" udp "$C" 10.77.0.3 "$B" 10.77.0.2 10)"
	dp_stop
done

# --- duplicates are no packets of their own for `nth` ---

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,duplicate=1,nth=2 || fail "every second one twice"
is "every second one twice" "1000 1500" "$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 1000)"
dp_stop

# --- two VLAN tags, held ---

cat >"$dp_dir/tagged.py" <<'PY'
import socket, struct, sys
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
s.bind(("eth0", 0))
ip = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 228, 0, 0, 64, 253, 0, socket.inet_aton("10.77.0.1"), socket.inet_aton("10.77.0.2"))
behind = bytes.fromhex("88a80007 81000009 0800") + ip + bytes(range(200)) + b"\0" * 8
if sys.argv[1] == "to":
    s.send(b"\xff" * 6 + b"\2\0\0\0\0\1" + behind)
    sys.exit()
s.setsockopt(263, 8, 1)  # PACKET_AUXDATA: the outer tag
s.settimeout(10)
print("ready", flush=True)
while True:
    data, aux, _, _ = s.recvmsg(2000, 100)
    for _, _, a in aux:
        status, _, _, _, _, tci, tpid = struct.unpack("IIIHHHH", a)
        if status & 16:
            data = data[:12] + struct.pack("!HH", tpid, tci) + data[12:]
    if data[12:14] == b"\x88\xa8":
        sys.exit(print("same" if data[12:] == behind else data.hex()))
PY
for hold in auto tap; do
	# At the sender: a packet socket sees what arrives before any hook does.
	dp_start --hold $hold -m "a=netns:$A" -m far=cidr:10.77.0.2 -f a,far,delay=20000 || fail "two tags"
	listen tagged
	in_ns "$A" tagged to
	heard
	is "$hold: two VLAN tags and what is behind them come through a delay" same "$said"
	is "$hold: it was delayed" "fault1 a far 1" "$(dp effects | cut -d ' ' -f -4)"
	dp_stop
done

# --- the end of a run ---

cat >"$dp_dir/late.py" <<'PY'
import socket, sys, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
if sys.argv[1] == "to":
    sys.exit(s.sendto(str(time.monotonic()).encode(), ("10.77.0.2", 7000)) < 0)
s.bind(("10.77.0.2", 7000))
s.settimeout(10)
print("ready", flush=True)
sent = float(s.recv(100))
print("held" if time.monotonic() - sent >= 0.8 else "early")
PY
for hold in auto tap; do
	dp_start --hold $hold -m "a=netns:$A" -m "b=netns:$B" -f a,b,delay=800000 || fail "a delay"
	listen late
	in_ns "$A" late to
	# The listener has the pipe open, too.
	echo quit >&"$dp_in"
	dp_stop
	heard
	is "$hold: a run ends when what it holds is due" held "$said"
done
finish
