#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# packets.sh: faults apply to packets of unusual size, shape and origin as they do to all others.
# shellcheck source=tests/netns/tools/dp.sh
. "$(dirname "$0")/tools/dp.sh"

three_nodes || { fail "three nodes"; finish; }

# in_ns NS PYTHON ARGUMENT...
in_ns()
{
	local ns=$1

	shift
	timeout 120 ip netns exec "$ns" python3 "$dp_dir/$1.py" "${@:2}"
}

# listen PYTHON: starts the script in b and waits until it prints `ready`.
listen()
{
	: >"$dp_dir/got"
	in_ns "$B" "$1" from >"$dp_dir/got" &
	listener=$!
	wait_until 60 grep -q ready "$dp_dir/got"
}

# wait_listener: waits for the listener and sets last_line. Do not call it in a subshell, which cannot wait for the listener.
wait_listener()
{
	wait "$listener"
	last_line=$(tail -1 "$dp_dir/got")
}

# --- unsegmented packets over 16 KB: lo sends up to 64 KB ---

cat >"$dp_dir/large.py" <<'PY'
import socket
a, b = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(2))
a.bind(("127.0.0.1", 0))
a.settimeout(30)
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
for backend in auto tap; do
	dp_start --queue-backend $backend -m "a=netns:$A" -f a,a,delay=2000 || fail "a delay on lo"
	is "$backend: a delay on lo keeps datagrams of any length" 6 "$(in_ns "$A" large)"
	like "$backend: they were delayed" '^fault1 a a ([6-9]|[0-9]{2,}) ' "$(dp effects)"
	dp_stop
done

# --- a high rate limit does not reorder packets ---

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

# stream: sends 40 MB from a to b, and prints the number of bytes that b received.
stream()
{
	listen stream
	# A sender that migrates between CPUs can reorder its own packets, even without a fault.
	(taskset -cp "$(taskset -cp $$ | grep -oE '[0-9]+$')" $BASHPID >/dev/null && in_ns "$A" stream to)
	wait_listener
	echo "$last_line"
}

# nstat_counter NAME: prints an nstat counter of b.
nstat_counter()
{
	NSTAT_HISTORY=$dp_dir/nstat ip netns exec "$B" nstat -sz "$1" | awk -v n="$1" '$1 == n { print $2 }'
}

# Resets the counters to 0.
nstat_reset()
{
	NSTAT_HISTORY=$dp_dir/nstat ip netns exec "$B" nstat -n
}

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,rate=125000000 || fail "a rate"
is "1 Gbit/s: all arrives" 40000000 "$(stream)"
out_of_order=$(nstat_counter TcpExtTCPOFOQueue)
check "1 Gbit/s: in order, except for $out_of_order packets" test "$out_of_order" -le 50
dp_stop

# --- flags that only the last segment of a GSO packet has ---

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,ecn=1,tcp=8/0 || fail "flags"
is "without PSH: all arrives" 40000000 "$(stream)"
read -r matched _ <<<"$(hits fault1 a b)"
check "without PSH: nearly all segments match ($matched)" test "$matched" -gt 25000
dp_stop

# --- GSO packets from a virtual machine, which have no segment count ---

cat >"$dp_dir/machine.py" <<'PY'
import fcntl, os, socket, struct, subprocess, time
tap = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tap, 0x400454CA, struct.pack("16sH22x", b"vm0", 0x5002))  # TAP, NO_PI, VNET_HDR
subprocess.check_call("ip link set vm0 address 02:00:00:00:00:01 up && ip addr add 10.78.0.1/24 dev vm0", shell=True)
seen = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
seen.settimeout(30)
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
# The device is new, and packets stay whole until the hook is attached.
for _ in range(1000):
    os.write(tap, virtio + bytes.fromhex("020000000001 020000000002 0800") + ip + tcp + bytes(total))
    if n := int(len(seen.recv(1 << 17)) == 1040):
        break
    time.sleep(0.05)
try:
    while n < 10:
        n += len(seen.recv(1 << 17)) == 1040
except socket.timeout:
    pass
print(n)
PY
if [ -c /dev/net/tun ]; then
	dp_start -m "a=netns:$A" -m vm=cidr:10.78.0.2 -f vm,a,ecn=1 || fail "a virtual machine"
	is "a virtual machine's GSO packet is segmented" 10 "$(in_ns "$A" machine)"
	dp_stop
else
	skip "a TUN device" "no /dev/net/tun"
fi

# --- packets from a source address that the namespace does not have (yet) ---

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
	is "$what: a router's own packets from an unassigned address" 5 "$matched"
	dp_stop
done

# --- longest prefix match, with few prefix lengths (a hash) and with many (a trie) ---

for more in '' '-m p1=cidr:10.1.0.0/16 -m p2=cidr:10.2.0.0/17 -m p3=cidr:10.3.0.0/18'; do
	# shellcheck disable=SC2086
	dp_start -m "b=netns:$B" -m wide=cidr:10.77.0.0/24 -m narrow=cidr:10.77.0.2/31 $more -o narrow,b -o b,wide ||
		fail "prefixes"
	is "the longest prefix, ${more:+not }one of few" "10 10, 10 0" \
		"$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 10), $("$NETIO" udp "$C" 10.77.0.3 "$B" 10.77.0.2 10)"
	dp_stop
done

# --- `nth` does not count duplicates ---

dp_start -m "a=netns:$A" -m "b=netns:$B" -f a,b,duplicate=1,nth=2 || fail "every second packet is duplicated"
is "every second packet is duplicated" "1000 1500" "$("$NETIO" udp "$A" 10.77.0.1 "$B" 10.77.0.2 1000 7777 1500)"
dp_stop

# --- a delayed packet with two VLAN tags ---

cat >"$dp_dir/tagged.py" <<'PY'
import socket, struct, sys
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
s.bind(("eth0", 0))
ip = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 228, 0, 0, 64, 253, 0, socket.inet_aton("10.77.0.1"), socket.inet_aton("10.77.0.2"))
tagged_frame = bytes.fromhex("88a80007 81000009 0800") + ip + bytes(range(200)) + b"\0" * 8
if sys.argv[1] == "to":
    s.send(b"\xff" * 6 + b"\2\0\0\0\0\1" + tagged_frame)
    sys.exit()
s.setsockopt(263, 8, 1)  # PACKET_AUXDATA: the outer tag
s.settimeout(60)
print("ready", flush=True)
while True:
    data, aux, _, _ = s.recvmsg(2000, 100)
    for _, _, a in aux:
        status, _, _, _, _, tci, tpid = struct.unpack("IIIHHHH", a)
        if status & 16:
            data = data[:12] + struct.pack("!HH", tpid, tci) + data[12:]
    if data[12:14] == b"\x88\xa8":
        sys.exit(print("same" if data[12:] == tagged_frame else data.hex()))
PY
for backend in auto tap; do
	# Delay at the sender, because a packet socket sees arriving packets before any hook does.
	dp_start --queue-backend $backend -m "a=netns:$A" -m far=cidr:10.77.0.2 -f a,far,delay=20000 || fail "two tags"
	listen tagged
	in_ns "$A" tagged to
	wait_listener
	is "$backend: two VLAN tags and the payload survive a delay" same "$last_line"
	is "$backend: it was delayed" "fault1 a far 1" "$(dp effects | cut -d ' ' -f -4)"
	dp_stop
done

# --- the end of a run ---

cat >"$dp_dir/late.py" <<'PY'
import socket, sys, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
if sys.argv[1] == "to":
    sys.exit(s.sendto(str(time.monotonic()).encode(), ("10.77.0.2", 7000)) < 0)
s.bind(("10.77.0.2", 7000))
s.settimeout(60)
print("ready", flush=True)
sent = float(s.recv(100))
print("held" if time.monotonic() - sent >= 0.8 else "early")
PY
for backend in auto tap; do
	dp_start --queue-backend $backend -m "a=netns:$A" -m "b=netns:$B" -f a,b,delay=800000 || fail "a delay"
	listen late
	in_ns "$A" late to
	# The listener has the pipe open, too.
	echo quit >&"$dp_in"
	dp_stop
	wait_listener
	is "$backend: a run waits for its queued packets before it ends" held "$last_line"
done
finish
