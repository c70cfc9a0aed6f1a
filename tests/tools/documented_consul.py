#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""documented_consul.py: a mock of the KV store and sessions of a single Consul server, written from the documentation,
to test a workload on a system that Debian does not package:

    documented_consul.py LOG STATE ADDRESS

Acknowledged writes are appended to LOG and recovered on restart. Sessions then get their full TTL again, as they do from
a new leader. STATE is a JSON file that is read for every request:
    {"leader": false}       there is no leader, and requests have no effect
    {"error": TEXT}         key writes take effect, but the response is status 500 with this text
    {"silent": true}        key writes take effect, then the connection is closed without a response
    {"forgets": true}       key writes are acknowledged but not written to LOG, which a test must detect
Requests that a workload must not make are logged to stdout. Sources:
  https://developer.hashicorp.com/consul/api-docs/kv, .../session, .../txn, .../features/consistency
"""
import base64
import http.server
import json
import re
import sys
import threading
import time
import urllib.parse
import uuid


class Refused(Exception):
    """An HTTP status and its message."""


class Store:
    def __init__(self, path):
        self.lock = threading.Lock()
        self.keys, self.sessions, self.expiries, self.index = {}, {}, {}, 1
        self.log = open(path, "a+b")
        self.log.seek(0)
        valid_bytes = 0
        for line in self.log:
            if not line.endswith(b"\n"):
                break  # it was never acknowledged
            valid_bytes += len(line)
            self.apply(json.loads(line))
        self.log.truncate(valid_bytes)

    def apply(self, entry):
        self.index = entry["index"]
        if "key" in entry:
            self.keys[entry["key"]] = entry["to"]
        elif entry["to"]:
            self.sessions[entry["session"]] = entry["to"]
            self.expiries[entry["session"]] = time.monotonic() + entry["to"]["ttl"]
        else:
            del self.sessions[entry["session"]], self.expiries[entry["session"]]
            for key in self.keys.values():
                if key.get("Session") == entry["session"]:
                    del key["Session"]

    def commit(self, entry, persist=True):
        entry["index"] = self.index + 1
        if persist:
            self.log.write(json.dumps(entry).encode() + b"\n")
            self.log.flush()
        self.apply(json.loads(json.dumps(entry)))

    def expire(self):
        for session in [s for s, end in self.expiries.items() if end <= time.monotonic()]:
            self.commit({"session": session, "to": None})

    def put(self, key, value, persist, **changes):
        old = self.keys.get(key, {})
        new = {"LockIndex": 0, "Key": key, "Flags": 0, "CreateIndex": self.index + 1, **old, **changes,
               "Value": base64.b64encode(value).decode() or None, "ModifyIndex": self.index + 1}
        if changes.get("Session", 0) is None:
            del new["Session"]
        self.commit({"key": key, "to": new}, persist)
        return new

    def acquire(self, key, value, session, persist):
        """Returns the entry, or None if another session holds it."""
        if session not in self.sessions:
            raise Refused(500, f"rpc error making call: invalid session {json.dumps(session)}")
        old = self.keys.get(key, {})
        if old.get("Session") not in (None, session):
            return None
        more = 0 if old.get("Session") == session else 1
        return self.put(key, value, persist, Session=session, LockIndex=old.get("LockIndex", 0) + more)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.handle_with(self.get)

    def do_PUT(self):
        self.handle_with(self.put)

    def handle_with(self, what):
        url = urllib.parse.urlsplit(self.path)
        query = {k: v[0] for k, v in urllib.parse.parse_qs(url.query, keep_blank_values=True).items()}
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        with open(sys.argv[2], encoding="utf-8") as f:
            state = json.load(f)
        try:
            if not state.get("leader", True):
                raise Refused(500, "No cluster leader")
            with store.lock:
                store.expire()
                response = what(url.path, query, body, not state.get("forgets"))
            done = self.command == "PUT" and url.path.startswith("/v1/kv/") and response is True
            if done and state.get("silent"):
                self.close_connection = True
                return
            if done and "error" in state:
                raise Refused(500, state["error"])
            if response is None:
                self.send_body(404, b"")
            else:
                self.send_body(200, json.dumps(response).encode())
        except Refused as e:
            self.send_body(e.args[0], e.args[1].encode() if isinstance(e.args[1], str) else json.dumps(e.args[1]).encode())

    def send_body(self, status, text):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        if self.command == "GET" and status in (200, 404):
            self.send_header("X-Consul-Index", str(store.index))
            self.send_header("X-Consul-KnownLeader", "true")
            self.send_header("X-Consul-LastContact", "0")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def key(self, path):
        key = urllib.parse.unquote(path[len("/v1/kv/"):])
        if not path.startswith("/v1/kv/") or not re.fullmatch(r"[A-Za-z0-9,_./-]+", key) or key.startswith("/"):
            raise Refused(400, f"Invalid key {key}")
        return key

    def get(self, path, query, _body, _persist):
        if path.startswith("/v1/session/info/"):
            session = store.sessions.get(path.rsplit("/", 1)[1])
            return [{"LockDelay": 1_000_000, "NodeChecks": []}] if session else []
        key = self.key(path)
        if "consistent" not in query or "stale" in query:
            print("not consistent:", self.path, flush=True)
        if "keys" in query:
            return sorted(k for k in store.keys if k.startswith(key)) or None
        return [store.keys[key]] if key in store.keys else None

    def put(self, path, query, body, persist):
        if path == "/v1/session/create":
            return self.create(json.loads(body or b"{}"))
        if path.startswith("/v1/session/destroy/"):
            session = path.rsplit("/", 1)[1]
            if session in store.sessions:
                store.commit({"session": session, "to": None})
            return True
        if path == "/v1/txn":
            return self.transact(json.loads(body), persist)
        key = self.key(path)
        if len({"cas", "acquire", "release"} & query.keys()) > 1:
            raise Refused(400, "Conflicting flags")
        if "cas" in query and store.keys.get(key, {}).get("ModifyIndex", 0) != int(query["cas"]):
            return False
        if "acquire" in query:
            return store.acquire(key, body, query["acquire"], persist) is not None
        if "release" in query:
            if store.keys.get(key, {}).get("Session") != query["release"]:
                return False
            store.put(key, body, persist, Session=None)
            return True
        store.put(key, body, persist)
        return True

    def create(self, o):
        ttl = re.fullmatch(r"(\d+)s", o.get("TTL", ""))
        if not ttl or not 10 <= int(ttl[1]) <= 86400:
            raise Refused(500, f"Invalid Session TTL '{o.get('TTL')}', must be between [10s=24h0m0s]")
        # This mock has no lock delay and no health checks, so a test must turn them off.
        if o.get("LockDelay", "15s") != "1ms" or o.get("NodeChecks") != [] or o.get("Behavior", "release") != "release":
            print("a session that is not as short as it can be:", o, flush=True)
        session = str(uuid.uuid4())
        store.commit({"session": session, "to": {"ttl": int(ttl[1])}})
        return {"ID": session}

    def transact(self, operations, persist):
        """Supports the single KV operation `lock`, the only one that workloads use."""
        (operation,) = operations
        kv = operation["KV"]
        if kv["Verb"] != "lock":
            raise Refused(400, f"unknown operation {kv['Verb']}")
        entry = store.acquire(kv["Key"], base64.b64decode(kv["Value"] or ""), kv["Session"], persist)
        if not entry:
            why = f"failed to lock key {json.dumps(kv['Key'])}, lock is already held"
            raise Refused(409, {"Results": None, "Errors": [{"OpIndex": 0, "What": why}]})
        return {"Results": [{"KV": {**entry, "Value": None}}], "Errors": None}

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 128

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


store = Store(sys.argv[1])
Server((sys.argv[3], 8500), Handler).serve_forever()
