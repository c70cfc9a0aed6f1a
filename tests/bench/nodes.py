#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""Simulates the nodes of a cluster on one host, each with its pods and an agent.

  nodes.py BRIDGE_NS SERVER CGROUP NODES EACH HOST TOKEN DIR AGENT...

A node has its own PID namespace and cgroups, so its agent finds only the pods of this node. A pod is a process in a network
namespace. Its device is connected to the bridge br0 of the namespace BRIDGE_NS. From each pod, two datagrams a second go to 10.78.0.1, an address of
the namespace SERVER. DIR/arrived has a line for each that has arrived: "POD SECONDS".

The pods are created at the API server HOST, in the namespace shop. It prints `ready` when they run.
Each line on stdin then starts the agents
of all nodes: AGENT, with {} for the name of the node. EOF on stdin terminates everything.
"""

import ctypes
import fcntl
import http.client
import json
import os
import select
import signal
import socket
import ssl
import struct
import subprocess
import sys
import time

bridge_ns, server, cgroup, nodes, each, host, token, directory, *agent = sys.argv[1:]
nodes, each = int(nodes), int(each)
libc = ctypes.CDLL(None, use_errno=True)
NEWNS, NEWCGROUP, NEWPID, NEWNET = 0x20000, 0x2000000, 0x20000000, 0x40000000
MS_REC_PRIVATE = 0x44000
SIOCSIFFLAGS, SIOCSIFADDR, SIOCSIFNETMASK = 0x8914, 0x8916, 0x891C


def call(name, *args):
    if getattr(libc, name)(*args):
        raise OSError(ctypes.get_errno(), name)


def address(n):
    return "10.78.%d.%d" % (1 + n // 200, 1 + n % 200)


def cgroup_of(n):
    return "%s/n%d/kubepods/besteffort/pod%s/%064x" % (cgroup, n // each + 1, uids[n], n)


def enter_cgroup(path):
    os.makedirs(path, exist_ok=True)
    with open(path + "/cgroup.procs", "w") as f:
        f.write("0")


def fork():
    """The child is killed when its parent exits."""
    pid = os.fork()
    if not pid:
        call("prctl", 1, signal.SIGKILL)
    return pid


def pod(n):
    enter_cgroup(cgroup_of(n))
    call("unshare", NEWNET)
    os.write(up[1], b"x")
    signal.sigwait([signal.SIGUSR1])  # now it has a device
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    for what, value in ((SIOCSIFADDR, struct.pack("HH4s", socket.AF_INET, 0, socket.inet_aton(address(n)))),
                        (SIOCSIFNETMASK, struct.pack("HH4s", socket.AF_INET, 0, b"\xff\xff\0\0")),
                        (SIOCSIFFLAGS, struct.pack("H", 1))):
        fcntl.ioctl(s, what, struct.pack("16s", b"eth0") + value.ljust(24, b"\0"))
    s.connect(("10.78.0.1", 9))
    socket.send_fds(sockets[1], [b"%d" % n], [s.fileno()])
    while True:
        signal.pause()


def start_agent(name):
    if fork():
        return
    enter_cgroup("%s/%s/agent" % (cgroup, name))
    os.dup2(os.open("%s/agent-%s.log" % (directory, name), os.O_CREAT | os.O_APPEND | os.O_WRONLY, 0o600), 1)
    os.dup2(1, 2)
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    for which in (signal.SIGCHLD, signal.SIGPIPE):
        signal.signal(which, signal.SIG_DFL)
    os.execv(agent[0], [a.replace("{}", name) for a in agent])


def node(i):
    """PID 1 of the node."""
    name = "n%d" % (i + 1)
    enter_cgroup("%s/%s" % (cgroup, name))
    call("unshare", NEWCGROUP | NEWNS)
    call("mount", None, b"/", None, MS_REC_PRIVATE, None)
    call("mount", b"proc", b"/proc", b"proc", 0, None)
    call("mount", b"run", b"/run", b"tmpfs", 0, None)  # where `chaos stop` finds the runs of a host
    for n in range(i * each, (i + 1) * each):
        if not fork():
            pod(n)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while signal.sigwait([signal.SIGUSR2]):
        start_agent(name)


def start_node(i):
    """Returns a process whose child is PID 1 of the node."""
    pid = fork()
    if pid:
        return pid
    call("unshare", NEWPID)
    child = fork()
    if not child:
        node(i)
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    signal.signal(signal.SIGUSR2, lambda *_: os.kill(child, signal.SIGUSR2))
    while True:
        signal.pause()


def pid_of(n):
    with open(cgroup_of(n) + "/cgroup.procs") as f:
        return int(f.readline())


def request(method, path, kind, body):
    api.request(method, "/api/v1/namespaces/shop/pods" + path, json.dumps(body), {
        "Content-Type": "application/" + kind, "Authorization": "Bearer " + token})
    response = api.getresponse()
    text = response.read()
    if response.status >= 300:
        sys.exit("%s %s: %s" % (method, path, text))
    return json.loads(text)


def create(n):
    """Returns the pod's uid."""
    made = request("POST", "", "json", {
        "metadata": {"name": "p%d" % n, "labels": {"app": "web"}},
        "spec": {"nodeName": "n%d" % (n // each + 1), "containers": [{"name": "c", "image": "none"}]}})
    request("PATCH", "/p%d/status" % n, "merge-patch+json", {"status": {
        "phase": "Running", "podIP": address(n), "podIPs": [{"ip": address(n)}]}})
    return made["metadata"]["uid"]


def listen():
    with open("/run/netns/" + server) as f:
        call("setns", f.fileno(), NEWNET)
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.setsockopt(socket.SOL_SOCKET, 33, 16 << 20)  # SO_RCVBUFFORCE
    s.setsockopt(socket.SOL_SOCKET, 35, 1)  # SO_TIMESTAMPNS: the arrival time, not the time of the read
    s.bind(("10.78.0.1", 9))
    return s


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGUSR2])
api = http.client.HTTPSConnection(host, context=ssl._create_unverified_context())
uids = [create(n) for n in range(nodes * each)]
api.close()
up = os.pipe()
sockets = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
running = [start_node(i) for i in range(nodes)]
for _ in range(nodes * each):
    os.read(up[0], 1)
pids = [pid_of(n) for n in range(nodes * each)]
subprocess.run(["ip", "-n", bridge_ns, "-batch", "-"], check=True, text=True, input="".join(
    "link add q%d type veth peer name eth0 netns %d\nlink set q%d master br0 up\n" % (n, pid, n) for n, pid in enumerate(pids)))
for pid in pids:
    os.kill(pid, signal.SIGUSR1)
senders = {}
while len(senders) < len(pids):
    name, fds, _, _ = socket.recv_fds(sockets[0], 16, 1)
    senders[name] = socket.socket(fileno=fds[0])
receiver = listen()
print("ready", flush=True)
order, at = list(senders.items()), time.monotonic()
with open(directory + "/arrived", "w") as out:
    while True:
        # Send one datagram per pod every 0.5 s. Sending from here needs fewer wakeups than sending from the pods.
        now = time.monotonic()
        while at < now:
            name, sender = order.pop(0)
            order.append((name, sender))
            at += 0.5 / len(order)
            try:
                sender.send(name)
            except OSError:
                pass
        ready = select.select([0, receiver], [], [], 0.01)[0]
        if 0 in ready:
            if not os.read(0, 1):
                break
            for pid in running:
                os.kill(pid, signal.SIGUSR2)
        while receiver in ready:
            try:
                data, more, _, _ = receiver.recvmsg(64, 256, socket.MSG_DONTWAIT)
            except BlockingIOError:
                break
            out.write("%s %d.%09d\n" % (data.decode(), *struct.unpack("qq", more[0][2][:16])))
