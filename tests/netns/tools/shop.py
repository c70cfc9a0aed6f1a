# SPDX-License-Identifier: GPL-2.0-only
"""shop.py [--reconnect] NAME=HOST...: a web service that queries `redis` and `postgres` for each request.

It keeps one connection to each. Without --reconnect it has two common bugs: a query has no useful timeout, and a
connection that has failed is never replaced.
"""
import http.server
import os
import socket
import struct
import sys
import threading


class Backend:
    def __init__(self, host):
        self.host, self.sock, self.lock = host, None, threading.Lock()
        self.has_worked = False

    def exchange(self, request, end):
        self.sock.sendall(request)
        reply = b""
        while not reply.endswith(end):
            reply += self.sock.recv(4096) or self.closed()

    def closed(self):
        raise ConnectionError

    def query(self):
        if not self.lock.acquire(timeout=0.7):
            raise TimeoutError
        try:
            if not self.sock:
                self.sock = socket.create_connection((self.host, self.port), 0.7 if "--reconnect" in sys.argv else 30)
                self.login()
            self.exchange(*self.request)
            self.has_worked = True
        except OSError:
            # A server that is still starting must not trigger the bug.
            if "--reconnect" in sys.argv or not self.has_worked:
                self.sock = None
            raise
        finally:
            self.lock.release()


class Redis(Backend):
    port, request = 6379, (b"INCR visits\r\n", b"\r\n")

    def login(self):
        pass


class Postgres(Backend):
    READY = b"Z\0\0\0\5I"
    port, request = 5432, (b"Q\0\0\0\15SELECT 1\0", READY)

    def login(self):
        startup = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
        self.exchange(struct.pack("!I", len(startup) + 4) + startup, self.READY)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            for backend in backends:
                backend.query()
            self.send_response(200)
        except OSError:
            self.send_response(503)
        self.end_headers()

    def log_message(self, *args):
        pass


kinds = {"redis": Redis, "postgres": Postgres}
backends = [kinds[a.split("=")[0]](a.split("=")[1]) for a in sys.argv[1:] if "=" in a]
http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer(("", int(os.environ.get("PORT", 8080))), Handler).serve_forever()
