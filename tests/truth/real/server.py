# SPDX-License-Identifier: GPL-2.0-only
"""
One server of the test service on real sockets, as a node of a lab.

    python3 -m real.server DIRECTORY NAME NAME=ADDRESS...

DIRECTORY has scenario.json, and the run directory `run`. The log is appended to NAME.log there, before any packet that
depends on it is sent. Besides the entries of service/, it has:

    sent      peer       a datagram was sent
    received  peer       a datagram has arrived
    late      seconds    the process woke up late by this time
"""
import heapq
import itertools
import json
import os
import select
import socket
import sys
import time
from types import SimpleNamespace

from scenario import HTTP_PORT, KV_PORT, PEER_PORT, ROLE_PORT
from service.node import Node

BEFORE_START = -1.0  # the clock is frozen at this time until the run starts
TICK = 0.02  # the longest sleep, so that every longer wait for a CPU is noticed


def read_log(path):
    with open(path, encoding='utf-8') as f:
        return [SimpleNamespace(**json.loads(line)) for line in f if line.endswith('\n')]


def run_start(directory):
    """Returns run time 0 on the monotonic clock, or None if the run has not started."""
    try:
        with open(os.path.join(directory, 'run', 'events.jsonl'), encoding='utf-8') as f:
            return json.loads(f.readline())['start_monotonic_ns'] / 1e9
    except (OSError, ValueError):
        return None


class Server:
    """The `env` of a node."""

    def __init__(self, directory, name, addresses):
        self.directory, self.name, self.addresses = directory, name, addresses
        self.names = {address: n for n, address in addresses.items()}
        self.start = None
        self.timers, self.order = [], itertools.count()
        self.poll, self.handlers = select.epoll(), {}
        path = os.path.join(directory, name + '.log')
        self.file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind(('', PEER_PORT))
        self.watch(self.udp, self.on_datagram)
        with open(os.path.join(directory, 'scenario.json'), encoding='utf-8') as f:
            scenario = json.load(f)
        past = read_log(path)
        # The trials of a sweep share the log, and their script does not depend on the time.
        if scenario['sweep']:
            self.start, past = time.monotonic(), []
        self.read_clock()
        self.node = Node(name, scenario, self, past)
        for port, protocol in ((HTTP_PORT, Http), (ROLE_PORT, Http), (KV_PORT, Lines)):
            listener = socket.create_server(('', port), backlog=4096)
            self.watch(listener, lambda listener=listener, protocol=protocol: protocol(self, listener.accept()[0]))

    def read_clock(self):
        self.start = self.start or run_start(self.directory)
        self.now = time.monotonic() - self.start if self.start else BEFORE_START

    def after(self, delay, function, *args):
        heapq.heappush(self.timers, (self.now + delay, next(self.order), function, args))

    def send(self, peer, message):
        self.log('sent', peer=peer)
        try:
            self.udp.sendto(json.dumps(message).encode(), (self.addresses[peer], PEER_PORT))
        except OSError:
            pass  # a fault has dropped it

    def call(self, peer, request, timeout, done):
        Call(self, peer, request, timeout, done)

    def log(self, kind, **fields):
        os.write(self.file, json.dumps({'t': self.now, 'node': self.name, 'kind': kind, **fields}).encode() + b'\n')

    def exit(self, status):
        os._exit(status)

    def watch(self, sock, handler, events=select.EPOLLIN):
        sock.setblocking(False)
        self.handlers[sock.fileno()] = handler
        self.poll.register(sock, events)

    def close(self, sock):
        del self.handlers[sock.fileno()]
        sock.close()

    def on_datagram(self):
        data, (address, _) = self.udp.recvfrom(65536)
        self.read_clock()
        self.log('received', peer=self.names[address])
        self.node.receive(self.names[address], json.loads(data))

    def serve(self):
        while True:
            before = self.now
            wait = max(0, min(TICK, self.timers[0][0] - before)) if self.timers else TICK
            for fd, _ in self.poll.poll(wait):
                if fd in self.handlers:
                    self.handlers[fd]()
            self.read_clock()
            if before >= 0 and self.now - before - wait > 0.002:
                self.log('late', seconds=self.now - before - wait)
            while self.timers and self.timers[0][0] <= self.now:
                _, _, function, args = heapq.heappop(self.timers)
                function(*args)


class Call:
    """An HTTP request to another server."""

    def __init__(self, server, peer, request, timeout, done):
        self.server, self.done, self.sock = server, done, socket.socket()
        self.text = f"GET /{request['op']}/{request['workload']} HTTP/1.1\r\n\r\n".encode()
        server.watch(self.sock, self.on_ready, select.EPOLLOUT)
        self.sock.connect_ex((server.addresses[peer], HTTP_PORT))
        server.after(timeout, self.end, None)

    def on_ready(self):
        self.server.read_clock()
        try:
            if self.text:
                self.sock.send(self.text)
                self.text = None
                self.server.poll.modify(self.sock, select.EPOLLIN)
            else:
                response = self.sock.recv(65536).split()
                self.end(int(response[1]) if response else None)
        except BlockingIOError:
            pass
        except OSError:
            self.end(None)

    def end(self, status):
        done, self.done = self.done, None
        if done:
            self.server.close(self.sock)
            done(status)


class Stream:
    """A connection. A subclass has the SEPARATOR of its requests, and handle()."""

    def __init__(self, server, sock):
        self.server, self.sock, self.buffer = server, sock, b''
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        server.watch(sock, self.on_readable)

    def on_readable(self):
        try:
            data = self.sock.recv(65536)
        except BlockingIOError:
            return
        except OSError:
            data = b''
        if not data:
            self.server.close(self.sock)
            return
        *requests, self.buffer = (self.buffer + data).split(self.SEPARATOR)
        for text in requests:
            self.server.read_clock()
            self.handle(text.decode().split())

    def write(self, text):
        try:
            self.sock.sendall(text.encode())
        except OSError:
            pass  # the client has given up


class Lines(Stream):
    """The key-value API: `OP WORKLOAD [VALUE [CLIENT]]` gets `STATUS [RESULT]`, after the values of a list."""
    SEPARATOR = b'\n'

    def handle(self, words):
        numbers = {'value': None, **dict(zip(('value', 'client'), map(int, words[2:])))}
        self.server.node.request({'api': 'kv', 'op': words[0], 'workload': words[1], **numbers}, self.reply)

    def reply(self, status, result):
        if isinstance(result, list):
            self.write(''.join(f'{value}\n' for value in result) + f'{status}\n')
        else:
            self.write(f'{status}\n' if result is None else f'{status} {result}\n')


class Http(Stream):
    """The HTTP API: GET /OP/WORKLOAD, and GET /role."""
    SEPARATOR = b'\r\n\r\n'

    def handle(self, words):
        path = words[1].split('/')
        if words[0] == 'HEAD':  # chaos waits for the server
            self.reply(200, '')
        elif path[1] == 'role':
            self.server.node.request({'op': 'role'}, lambda role, epoch: self.reply(200, f'{role} epoch {epoch}'))
        else:
            self.server.node.request({'api': 'http', 'op': path[1], 'workload': path[2], 'value': None}, self.reply)

    def reply(self, status, body):
        self.write(f"HTTP/1.1 {status} Scripted\r\nContent-Length: {len(body or '')}\r\n\r\n{body or ''}")


if __name__ == '__main__':
    Server(sys.argv[1], sys.argv[2], dict(a.split('=') for a in sys.argv[3:])).serve()
