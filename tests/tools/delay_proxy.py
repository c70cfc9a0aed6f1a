#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""delay_proxy.py HOST FILE: a ProxyCommand for ssh that delays each direction by the seconds that FILE has at the time."""
import os
import pathlib
import queue
import socket
import sys
import threading
import time


def read(receive, chunks):
    while True:
        try:
            data = receive(65536)
            chunks.put((time.monotonic() + float(pathlib.Path(sys.argv[2]).read_text()), data))
        except OSError:
            os._exit(1)
        if not data:
            return


def relay(receive, send):
    chunks = queue.Queue()
    threading.Thread(target=read, args=(receive, chunks), daemon=True).start()
    try:
        for due, data in iter(chunks.get, None):
            time.sleep(max(0, due - time.monotonic()))
            if not data:
                break
            send(data)
    finally:
        os._exit(0)


def to_ssh(data):
    sys.stdout.buffer.write(data)
    sys.stdout.buffer.flush()


server = socket.create_connection((sys.argv[1], 22))
server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
threading.Thread(target=relay, args=(server.recv, to_ssh), daemon=True).start()
relay(lambda n: os.read(0, n), server.sendall)
