#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""lossy_proxy.py nats|rabbitmq SERVER: a TCP proxy that withholds certain replies of the server.

nats: no status of an expired fetch arrives.
rabbitmq: the first message is not delivered, and its connection to the broker stays open until the
queue has been read completely 12 times, which is longer than the final reads wait for a lost write.
"""
import contextlib
import socket
import sys
import threading

GET_OK, NACK = b'\0\x3c\0\x47', b'\0\x3c\0\x78'
system, server = sys.argv[1:]
port = {'nats': 4222, 'rabbitmq': 5672}[system]
first, reads = threading.Lock(), threading.Semaphore(0)


def nats_replies(source, client):
    while line := source.readline():
        if line.startswith((b'MSG ', b'HMSG ')):
            line += source.read(int(line.split()[-1]) + 2)
        if b'NATS/1.0 408' not in line:
            client.sendall(line)


def rabbitmq_replies(source, client):
    while header := source.read(7):
        payload = source.read(int.from_bytes(header[3:], 'big') + 1)
        if payload.startswith(GET_OK) and first.acquire(blocking=False):
            for _ in range(12):
                reads.acquire()
            return
        client.sendall(header + payload)


def requests(client, upstream):
    with contextlib.suppress(OSError):
        while data := client.recv(65536):
            if NACK in data:
                reads.release()
            upstream.sendall(data)


def serve(client):
    with contextlib.suppress(OSError), socket.create_connection((server, port)) as upstream:
        for s in client, upstream:
            s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        threading.Thread(target=requests, args=(client, upstream)).start()
        with upstream.makefile('rb') as source:
            (nats_replies if system == 'nats' else rabbitmq_replies)(source, client)


listener = socket.create_server(('', port))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
