#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# Packets on a device without a link-layer header (TUN) are parsed correctly, even if their bytes look like an Ethernet
# frame that contains an IPv4 packet.
. "$(dirname "$0")/tools/dp.sh"

ip netns add "$A" || skip_all "cannot make a namespace"
ip netns exec "$A" sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv6.conf.default.disable_ipv6=1
ip -n "$A" tuntap add dev tun0 mode tun || skip_all "no tun devices"
ip -n "$A" addr add 10.77.0.1/24 dev tun0
ip -n "$A" link set tun0 up

# arrives SOURCE SPORT DPORT [TEXT]: injects a packet into tun0: UDP, or TCP with this payload.
arrives()
{
	ip netns exec "$A" python3 - "$@" <<'PY'
import fcntl, os, socket, struct, sys
source, sport, dport = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
udp = struct.pack("!HHHH", sport, dport, 40, 0) + bytes(32)
tcp = struct.pack("!HHIIBBHHH", sport, dport, 1, 1, 5 << 4, 0x18, 1000, 0, 0) + sys.argv[-1].encode()
data = tcp if len(sys.argv) > 4 else udp
tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, 0x400454CA, struct.pack("16sH22x", b"tun0", 0x1001))  # IFF_TUN | IFF_NO_PI
ip = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 20 + len(data), 0, 0, 64, 6 if data == tcp else 17, 0,
                 socket.inet_aton(source), socket.inet_aton("10.77.0.1"))
total = sum(struct.unpack("!10H", ip))
total = (total & 0xFFFF) + (total >> 16)
total = ~((total & 0xFFFF) + (total >> 16)) & 0xFFFF
ip = ip[:10] + struct.pack("!H", total) + ip[12:]
os.write(tun, ip + data)
PY
}

# With source 8.0.69.0, bytes 12 to 15 are 08 00 45 00: an EtherType and the start of an IPv4 header. The ports are
# where that header would have its fragment field and its protocol (17).
dp_start -m "a=netns:$A" -m b=cidr:8.0.69.0 -m c=cidr:192.0.2.7 -m d=cidr:192.0.2.8 -o b,a -o c,a \
	-f d,a,http=/cut || exit 1
check "a packet arrives" arrives 192.0.2.7 1000 2000
is "it is dropped" "1 1" "$(hits oneway2 c a)"
check "a packet that looks like a frame arrives" arrives 8.0.69.0 0 17
is "it is dropped too" "1 1" "$(hits oneway1 b a)"
check "a request arrives" arrives 192.0.2.8 1000 80 $'GET /pass HTTP/1.1\r\n\r\n'
is "it passes" "0 0" "$(hits fault3 d a)"
check "another request arrives" arrives 192.0.2.8 1001 80 $'GET /cut HTTP/1.1\r\n\r\n'
is "that one is dropped" "1 1" "$(hits fault3 d a)"
dp_stop

finish
