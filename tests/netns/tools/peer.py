#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""peer.py PORT: a process with sockets. It echoes TCP and UDP on PORT over IPv4 and IPv6 (with one socket, so IPv4
peers are v4-mapped; `--v4 PORT` uses an IPv4 socket). It reads one command per line and responds with one line:

    tcp ADDR PORT     exchanges a message on a new connection: ok | refused | timeout
    udp ADDR PORT     exchanges a datagram
    hold ADDR PORT    opens a connection and keeps it
    use               exchanges a message on that connection
    briefly COMMAND...    runs the command with a short timeout
    fork COMMAND...   runs the command in a child
    pass PATH ADDR PORT   opens a connection and passes it to the listener on the Unix socket PATH
    take PATH         receives a connection there, for `use`
    eofs              counts the accepted connections that the peer has closed
    trips KIND ADDR PORT N   N round trips (tcp or udp), one at a time and at most one every TRIP_S; prints the
                      number lost, the median and 99th percentile in µs, and TCP's retransmissions
    flood ADDR PORT N sends N datagrams, at most one every TRIP_S, without waiting for responses
    ms ADDR PORT      the connect time of a new connection, in milliseconds
"""
import array
import os
import selectors
import socket
import struct
import sys
import time

LONG_S = 30  # the timeout if a response is expected, even on a busy host
SHORT_S = 0.7  # the timeout if none is expected
wait_s = LONG_S
TRIP_S = 0.0005
TCPI_TOTAL_RETRANS = 100  # its offset in struct tcp_info (linux/tcp.h)
sel = selectors.DefaultSelector()
held = None
closed = 0


def listen(port, v4):
    family, addr = (socket.AF_INET, "0.0.0.0") if v4 else (socket.AF_INET6, "::")
    tcp = socket.socket(family, socket.SOCK_STREAM)
    udp = socket.socket(family, socket.SOCK_DGRAM)
    for s in (tcp, udp):
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if not v4:
            s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        s.bind((addr, port))
    tcp.listen(1024)
    sel.register(tcp, selectors.EVENT_READ, accept)
    sel.register(udp, selectors.EVENT_READ, echo_datagram)


def accept(s):
    c, _ = s.accept()
    sel.register(c, selectors.EVENT_READ, echo)


def echo(c):
    global closed
    try:
        data = c.recv(65536)
        if data:
            c.sendall(data)
            return
    except OSError:
        pass
    closed += 1
    sel.unregister(c)
    c.close()


def echo_datagram(s):
    data, who = s.recvfrom(65536)
    try:
        s.sendto(data, who)
    except OSError:
        pass


def connect(addr, port, kind=socket.SOCK_STREAM):
    family = socket.AF_INET6 if ":" in addr else socket.AF_INET
    s = socket.socket(family, kind)
    s.settimeout(wait_s)
    s.connect((addr, int(port)))
    return s


def exchange(s):
    s.send(b"word")
    return "ok" if s.recv(16) == b"word" else "closed"


def outcome(f, *args):
    try:
        return f(*args)
    except ConnectionRefusedError:
        return "refused"
    except ConnectionResetError:
        return "reset"
    except (TimeoutError, socket.timeout):
        return "timeout"
    except OSError as e:
        return "error %s" % e.strerror


def tcp(addr, port):
    with connect(addr, port) as s:
        return exchange(s)


def udp(addr, port):
    with connect(addr, port, socket.SOCK_DGRAM) as s:
        return exchange(s)


def hold(addr, port):
    global held
    if held:
        # Reset the old one. If it went through a partition, its FIN would arrive at an unknown time.
        held.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        held.close()
    held = connect(addr, port)
    return exchange(held)


def use():
    held.settimeout(wait_s)
    return exchange(held)


def briefly(*words):
    global wait_s
    wait_s = SHORT_S
    result = do(words)
    wait_s = LONG_S
    return result


def fork(*words):
    r, w = os.pipe()
    pid = os.fork()
    if not pid:
        os.write(w, do(words).encode())
        os._exit(0)
    os.close(w)
    text = os.read(r, 4096).decode()
    os.close(r)
    os.waitpid(pid, 0)
    return text


def hand_over(path, addr, port):
    c = connect(addr, port)
    with socket.socket(socket.AF_UNIX) as u:
        u.settimeout(LONG_S)
        u.connect(path)
        u.sendmsg([b"x"], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", [c.fileno()]))])
    c.close()
    return "ok"


def take(path):
    global held
    with socket.socket(socket.AF_UNIX) as u:
        # PATH exists only once it accepts connections.
        u.bind(path + ".new")
        u.listen(1)
        os.rename(path + ".new", path)
        u.settimeout(LONG_S)
        c, _ = u.accept()
        _, anc, _, _ = c.recvmsg(1, socket.CMSG_SPACE(4))
        fd = array.array("i")
        fd.frombytes(anc[0][2])
        held = socket.socket(fileno=fd[0])
    return "ok"


def eofs():
    return str(closed)


def one_trip(s, i):
    """Returns the RTT in µs, or None if it is lost. Late responses to earlier requests are ignored."""
    word = b"%08d" % i
    t = time.monotonic()
    try:
        s.send(word)
        while s.recv(16) != word:
            pass
    except (TimeoutError, socket.timeout):
        return None
    return 1e6 * (time.monotonic() - t)


def trips(kind, addr, port, n):
    took = []
    retransmitted = 0
    with connect(addr, port, socket.SOCK_STREAM if kind == "tcp" else socket.SOCK_DGRAM) as s:
        for i in range(int(n)):
            began = time.monotonic()
            took.append(one_trip(s, i))
            time.sleep(max(0.0, began + TRIP_S - time.monotonic()))
        if kind == "tcp":
            info = s.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 256)
            retransmitted = int.from_bytes(info[TCPI_TOTAL_RETRANS:TCPI_TOTAL_RETRANS + 4], sys.byteorder)
    rtts = sorted(t for t in took if t is not None)
    if not rtts:
        return "%s - - %d" % (n, retransmitted)
    return "%d %d %d %d" % (len(took) - len(rtts), rtts[len(rtts) // 2], rtts[len(rtts) * 99 // 100], retransmitted)


def flood(addr, port, n):
    with connect(addr, port, socket.SOCK_DGRAM) as s:
        for _ in range(int(n)):
            s.send(b"word")
            time.sleep(TRIP_S)
    return "ok"


def ms(addr, port):
    t = time.monotonic()
    with connect(addr, port):
        return "%.1f" % (1000 * (time.monotonic() - t))


def do(words):
    table = {"tcp": tcp, "udp": udp, "hold": hold, "use": use, "fork": fork, "pass": hand_over,
             "take": take, "ms": ms, "trips": trips,
             "briefly": briefly, "flood": flood, "eofs": eofs}
    return outcome(table[words[0]], *words[1:])


def command(_):
    line = sys.stdin.readline()
    if not line:
        sys.exit(0)
    print(do(line.split()), flush=True)


def main():
    v4 = sys.argv[1] == "--v4"
    listen(int(sys.argv[-1]), v4)
    sel.register(sys.stdin, selectors.EVENT_READ, command)
    print("ready", flush=True)
    while True:
        for key, _ in sel.select():
            key.data(key.fileobj)


main()
