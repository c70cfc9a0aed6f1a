#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""
fake_api.py: a single-file Kubernetes API server for tests. It serves any collection of objects, with paginated lists,
watches with bookmarks, optimistic concurrency and merge patches, and can inject errors into any response.

  fake_api.py [--port P] [--ready FILE] [--pods N] [--nodes N] [--rule RULE]... [--token T] [--log FILE]

It listens on 127.0.0.1 (--host) and then writes its URL to --ready. --tls FILE enables TLS with this key and certificate;
--clients CA requires client certificates signed by this CA. There is no discovery, validation or admission: a POSTed
object is stored, gets metadata.uid, resourceVersion, generation and creationTimestamp, and is sent to watches. Every
resource exists: /api/v1/..., /apis/GROUP/VERSION/..., [namespaces/NS/]RESOURCE[/NAME[/status]]. --missing PATH makes that
collection a 404 (a CRD that is not installed). DELETE cascades along `ownerReferences`, by uid.

A RULE is WHICH=ACTION[,ACTION]. WHICH is list, watch or METHOD, optionally followed by `:` and a substring of the path and
query, and by #N (only the Nth such request), #N- (from the Nth on) or #N-M. The first matching rule applies. ACTIONs:
  status:CODE[:SECONDS]  a Status with this code (and Retry-After)    latency:SECONDS  wait before responding
  cut:BYTES              close after this many bytes of the body      reset            send RST instead of a response
  garbage                200 with HTML                                wrong            200 with JSON of other types
  wrong-list             200 with a malformed list
  huge:BYTES             200 with this many bytes of JSON             silent           never respond
  slow:BYTES             this many bytes of the body per second       split            send each byte separately
  event:CODE             a watch: an ERROR event with this code       end              a watch: ends immediately
  junk                   a watch: a line that is not JSON             redirect:URL     302
  stale:SECONDS          the Date header is off by this many seconds
  hold                   wait until the rules are replaced
Control endpoints: POST /fake/rules (a JSON list that replaces all rules), /fake/compact (expires all versions so far: 410)
and /fake/drop (aborts all watches); GET /fake/log lists the requests so far, one per line.
"""
import argparse, base64, http.server, json, os, re, socket, socketserver, ssl, struct, sys, threading, time, uuid
from email.utils import formatdate
from urllib.parse import parse_qs, urlsplit

HISTORY_SIZE = 100000  # events from which a watch can resume


class Store:
    def __init__(self):
        self.lock = threading.Condition()
        self.version = 1000
        self.collections = {}  # (prefix, resource) -> {(ns, name): JSON text}
        self.events = []  # (version, collection, type, text, text before or None)
        self.compacted = 0
        self.epoch = 0  # counts /fake/drop

    def put(self, where, ns, name, obj, kind, before=None):
        """lock is held"""
        self.version += 1
        obj["metadata"]["resourceVersion"] = str(self.version)
        text = json.dumps(obj, separators=(",", ":"))
        self.collections.setdefault(where, {})[(ns, name)] = text
        self.notify(where, kind, text, before)

    def notify(self, where, kind, text, before):
        self.events.append((self.version, where, kind, text, before))
        if len(self.events) > HISTORY_SIZE:
            self.compacted = self.events[HISTORY_SIZE // 2][0]
            del self.events[: HISTORY_SIZE // 2]
        self.lock.notify_all()

    def delete(self, where, key):
        """lock is held"""
        text = self.collections[where].pop(key)
        obj = json.loads(text)
        self.version += 1
        obj["metadata"]["resourceVersion"] = str(self.version)
        self.notify(where, "DELETED", json.dumps(obj), text)
        uid = obj["metadata"].get("uid")
        for other, objects in self.collections.items():
            for k in [k for k, t in objects.items() if uid in t and any(
                    o.get("uid") == uid for o in json.loads(t)["metadata"].get("ownerReferences", []))]:
                self.delete(other, k)
        return obj


def pod(i, nodes):
    """A pod of realistic size: about 3 KB, half of it managedFields."""
    name = "web-%06d" % i
    owned = {"f:metadata": {"f:labels": {"f:" + k: {} for k in ("app", "tier", "pod-template-hash")}},
             "f:spec": {"f:containers": {'k:{"name":"c%d"}' % c: {
                 "f:" + f: {} for f in ("image", "imagePullPolicy", "name", "resources", "terminationMessagePath",
                                        "terminationMessagePolicy", "env", "ports", "livenessProbe", "readinessProbe")}
                 for c in range(2)}, "f:dnsPolicy": {}, "f:restartPolicy": {}, "f:schedulerName": {}}}
    container = {"image": "registry.example/shop/web:1.2.3", "imagePullPolicy": "IfNotPresent", "resources": {
        "limits": {"cpu": "1", "memory": "512Mi"}, "requests": {"cpu": "100m", "memory": "128Mi"}},
        "env": [{"name": "VARIABLE_%d" % e, "value": "value of it"} for e in range(4)]}
    return {
        "metadata": {"name": name, "namespace": "shop", "uid": str(uuid.UUID(int=i + 1)),
                     "labels": {"app": "web" if i % 2 else "db", "tier": "t%d" % (i % 5), "pod-template-hash": "5d8f7c"},
                     "creationTimestamp": "2026-01-01T00:00:00Z",
                     "managedFields": [{"manager": m, "operation": "Update", "apiVersion": "v1", "fieldsType": "FieldsV1",
                                        "fieldsV1": owned} for m in ("kube-controller-manager",)]},
        "spec": {"nodeName": "n%d" % (i % nodes + 1), "restartPolicy": "Always", "dnsPolicy": "ClusterFirst",
                 "containers": [dict(container, name="c%d" % c) for c in range(2)]},
        "status": {"phase": "Running", "hostIP": "10.0.0.%d" % (i % nodes + 1),
                   "podIP": "10.%d.%d.%d" % (64 + i // 62500, i // 250 % 250, i % 250 + 1),
                   "podIPs": [{"ip": "10.%d.%d.%d" % (64 + i // 62500, i // 250 % 250, i % 250 + 1)}],
                   "containerStatuses": [{"name": "c%d" % c, "ready": True, "restartCount": 0,
                                          "containerID": "containerd://%064x" % (i * 2 + c)} for c in range(2)]}}


class Rule:
    def __init__(self, text):
        m = re.fullmatch(r"(\w+)(?::([^#]*?))?(?:#(\d+)(-(\d*))?)?=([a-z].*)", text)
        if not m:
            raise ValueError("invalid rule: %s" % text)
        self.which, self.part = m[1], m[2] or ""
        self.first = int(m[3]) if m[3] else 1
        self.last = self.first if m[3] and not m[4] else int(m[5]) if m[5] else 1 << 60
        self.actions = [a.split(":", 1) for a in m[6].split(",")]
        self.seen = 0

    def matches(self, kind, method, path):
        if self.which not in (kind, method, "any") or self.part not in path:
            return False
        self.seen += 1
        return self.first <= self.seen <= self.last


def selects(query, text, obj=None):
    fields, labels = query.get("fieldSelector", [""])[0], query.get("labelSelector", [""])[0]
    if not fields and not labels:
        return True
    obj = obj or json.loads(text)
    have = obj["metadata"].get("labels") or {}
    for term in filter(None, fields.split(",")):
        key, _, value = term.replace("==", "=").partition("=")
        found = obj
        for part in key.rstrip("!").split("."):
            found = (found or {}).get(part)
        if ((found or "") == value) == key.endswith("!"):
            return False
    for term in filter(None, re.split(r",(?![^(]*\))", labels)):
        m = re.fullmatch(r"\s*(!?)([^=! ]+)\s*(?:(==?|!=)\s*(\S*)|(in|notin)\s*\(([^)]*)\))?\s*", term)
        if not m:
            return False
        value = have.get(m[2])
        if m[5]:
            ok = (value in [v.strip() for v in m[6].split(",")]) == (m[5] == "in")
        elif m[3]:
            ok = (value == m[4]) == (m[3] != "!=")
        else:
            ok = (value is None) == bool(m[1])
        if not ok:
            return False
    return True


def merge(target, patch):
    """RFC 7386"""
    if not isinstance(patch, dict):
        return patch
    target = dict(target) if isinstance(target, dict) else {}
    for k, v in patch.items():
        if v is None:
            target.pop(k, None)
        else:
            target[k] = merge(target.get(k), v)
    return target


class Refused(Exception):
    def __init__(self, code, message):
        self.code, self.message = code, message


REASONS = {400: "BadRequest", 401: "Unauthorized", 403: "Forbidden", 404: "NotFound", 409: "Conflict", 410: "Expired",
           422: "Invalid", 429: "TooManyRequests", 500: "InternalError", 503: "ServiceUnavailable"}


def status(code, message):
    return {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure", "message": message,
            "reason": REASONS.get(code, "Unknown"), "code": code}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    offset = 0.0

    def log_message(self, *args):
        pass

    def date_time_string(self, timestamp=None):
        return formatdate(time.time() + self.server.clock + self.offset, usegmt=True)

    # --- error injection

    def inject_errors(self, kind):
        self.cut = self.slow = None
        self.split = False
        self.event = None
        self.offset = 0.0
        with self.server.lock:
            rule = next((r for r in self.server.rules if r.matches(kind, self.command, self.path)), None)
        for action in rule.actions if rule else []:
            name, arg = action[0], action[1] if len(action) > 1 else ""
            if name == "latency":
                time.sleep(float(arg))
            elif name == "hold":
                while rule in self.server.rules:
                    time.sleep(0.02)
            elif name == "cut":
                self.cut = int(arg)
            elif name == "slow":
                self.slow = int(arg)
            elif name == "split":
                self.split = True
            elif name == "stale":
                self.offset = float(arg)
            elif name in ("event", "end", "junk"):
                self.event = (name, arg)
            elif name == "silent":
                self.server.ending.wait()
                return self.disconnect()
            elif name == "reset":
                self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                return self.disconnect()
            elif name == "status":
                code, _, after = arg.partition(":")
                self.respond(int(code), status(int(code), "the rule says %s" % code), after)
                return False
            elif name == "redirect":
                self.send_response(302)
                self.send_header("Location", arg)
                self.send_header("Content-Length", "0")
                self.end_headers()
                return False
            else:
                wrong = {"kind": 7, "metadata": [], "items": {"a": [1, None]}, "type": [], "object": "x"}
                bodies = {"garbage": "<html><body>Bad gateway</body></html>\n", "wrong": json.dumps(wrong),
                          "wrong-list": '{"kind":"Status","items":[]}',
                          "huge": '{"kind":"' + "x" * int(arg or 0) + '"}' if name == "huge" else ""}
                if name not in bodies:
                    raise ValueError("unknown action: %s" % name)
                self.raw(200, bodies[name].encode())
                return False
        return True

    def disconnect(self):
        self.close_connection = True
        # Close the connection here, even if other references to it exist.
        if not self.connection.getsockopt(socket.SOL_SOCKET, socket.SO_LINGER):
            self.connection.shutdown(socket.SHUT_RDWR)
        self.connection.close()
        self.dropped = True
        return False

    def write(self, data):
        if self.cut is not None:
            data, self.cut = data[: self.cut], self.cut - len(data)
        if self.split or self.slow:
            for b in data:
                self.wfile.write(bytes((b,)))
                self.wfile.flush()
                if self.slow:
                    time.sleep(1 / self.slow)
        else:
            self.wfile.write(data)
            self.wfile.flush()
        if self.cut is not None and self.cut <= 0:
            self.disconnect()
            raise ConnectionAbortedError

    def raw(self, code, body, after=""):
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        if after:
            self.send_header("Retry-After", after)
        self.end_headers()
        self.write(body)

    def respond(self, code, obj, after=""):
        self.raw(code, json.dumps(obj, separators=(",", ":")).encode() if not isinstance(obj, bytes) else obj, after)

    # --- the API

    def locate(self, path):
        parts = path.strip("/").split("/")
        n = 2 if parts[0] == "api" else 3
        if parts[0] not in ("api", "apis") or len(parts) <= n:
            raise Refused(404, "the server could not find the requested resource")
        prefix, rest = "/" + "/".join(parts[:n]), parts[n:]
        ns = ""
        if rest[0] == "namespaces" and len(rest) > 2:
            ns, rest = rest[1], rest[2:]
        resource, name, sub = (rest + ["", ""])[:3]
        if any(m in (prefix + "/" + resource, resource) for m in self.server.missing):
            raise Refused(404, "the server could not find the requested resource")
        return (prefix, resource), ns, name, sub

    def body(self):
        raw = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        try:
            return json.loads(raw) if raw else None
        except ValueError:
            raise Refused(400, "the body is no JSON")

    def serve(self):
        self.dropped = False
        # A watch that has passed the old rules must not survive the /fake/drop that follows new ones.
        self.epoch = self.server.store.epoch
        self.cut = self.slow = None
        self.split = False
        url = urlsplit(self.path)
        query = parse_qs(url.query)
        watch = query.get("watch", ["0"])[0] in ("1", "true")
        body = None
        self.server.record_request("%s %s" % (self.command, self.path))
        try:
            body = self.body()
            if url.path.startswith("/fake/"):
                return self.fake(url.path[6:], body)
            token = self.server.token and open(self.server.token).read().strip()
            if token and self.headers.get("Authorization") != "Bearer " + token:
                raise Refused(401, "Unauthorized")
            where, ns, name, sub = self.locate(url.path)
            kind = "watch" if watch else "list" if self.command == "GET" and not name else self.command
            if not self.inject_errors(kind):
                return None
            if watch:
                return self.watch(where, ns, name, query)
            if sub == "exec":
                return self.exec(where, ns, name, query)
            if kind == "list":
                return self.list(where, ns, query)
            with self.server.store.lock:
                code, obj = getattr(self, "do_one_" + self.command.lower())(where, ns, name, sub, body, query)
            return self.respond(code, obj)
        except Refused as e:
            return self.respond(e.code, status(e.code, e.message))
        except (ConnectionError, TimeoutError, ValueError) as e:
            if isinstance(e, ValueError) and not self.wfile.closed:
                raise
            self.close_connection = True
        return None

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = serve

    def fake(self, what, body):
        store = self.server.store
        if what == "rules":
            rules = [Rule(r) for r in body or []]
            with self.server.lock:
                self.server.rules = rules
        elif what == "compact":
            with store.lock:
                store.compacted = store.version
                store.events.clear()
        elif what == "drop":
            with store.lock:
                store.epoch += 1
                store.lock.notify_all()
        elif what == "log":
            with self.server.lock:
                return self.raw(200, ("\n".join(self.server.requests) + "\n").encode())
        else:
            raise Refused(404, "no /fake/" + what)
        return self.respond(200, {})

    def lookup(self, where, ns, name):
        text = self.server.store.collections.get(where, {}).get((ns, name))
        if text is None:
            raise Refused(404, '%s "%s" not found' % (where[1], name))
        return text

    def do_one_get(self, where, ns, name, sub, body, query):
        text = self.lookup(where, ns, name)
        # A pod's log is whatever fake_jobs.py stored in it.
        return 200, json.loads(text)["log"] if sub == "log" else text.encode()

    def exec(self, where, ns, name, query):
        """Runs no command: it prints the pod's name and its arguments, and exits with the last one if that is a number."""
        self.lookup(where, ns, name)
        if self.headers.get("Accept") == "application/json":
            raise Refused(406, "Not Acceptable")
        argv = query["command"]
        result = {"status": "Success"}
        if argv[-1].isdigit():
            result = {"status": "Failure", "details": {"causes": [{"reason": "ExitCode", "message": argv[-1]}]}}
        self.send_response(101)
        self.end_headers()
        for message in b"\1", b"\1" + "|".join([name] + argv).encode(), b"\3" + json.dumps(result).encode():
            self.write(struct.pack("!BBH", 0x82, 126, len(message)) + message)
        self.write(b"\x88\0")
        self.close_connection = True

    def review(self, what, spec):
        """The token `NAME-token` belongs to account NAME, and only `reader` is authorized. The caller may do all but read Secrets.
        Others may use resources only in the namespace `granted`."""
        if what == "tokenreviews":
            name, known, _ = spec["token"].partition("-token")
            return {"authenticated": bool(known), "user": {"username": name, "groups": ["all"]} if known else {}}
        if what == "selfsubjectaccessreviews":
            return {"allowed": spec["resourceAttributes"]["resource"] != "secrets"}
        if "resourceAttributes" in spec:
            return {"allowed": spec["resourceAttributes"]["namespace"] == "granted"}
        return {"allowed": spec["user"] == "reader" and spec["nonResourceAttributes"] == {"path": "/metrics", "verb": "get"}}

    def do_one_post(self, where, ns, name, sub, body, query):
        if where[1] in ("tokenreviews", "subjectaccessreviews", "selfsubjectaccessreviews"):
            return 201, dict(body, metadata={}, status=self.review(where[1], body["spec"]))
        if not isinstance(body, dict) or not isinstance(body.get("metadata"), dict):
            raise Refused(422, "metadata is missing")
        meta = body["metadata"]
        if not meta.get("name") and meta.get("generateName"):
            meta["name"] = meta["generateName"] + "%05x" % (self.server.store.version % (1 << 20))
        name = meta.get("name")
        if not name:
            raise Refused(422, "metadata.name: Required value")
        if (ns, name) in self.server.store.collections.get(where, {}):
            raise Refused(409, '%s "%s" already exists' % (where[1], name))
        meta.update(uid=meta.get("uid") or str(uuid.uuid4()), generation=1,
                    creationTimestamp=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))
        if ns:
            meta["namespace"] = ns
        self.server.store.put(where, ns, name, body, "ADDED")
        return 201, body

    def change(self, where, ns, name, sub, old_text, new):
        old = json.loads(old_text)
        given = new.get("metadata", {}).get("resourceVersion")
        if given and given != old["metadata"]["resourceVersion"]:
            raise Refused(409, "the object has been modified; please apply your changes to the latest version")
        if sub == "status":
            new = dict(old, status=new.get("status"))
        elif old.get("status") is not None and where[0] != "/api/v1":
            new = dict(new, status=old["status"])
        new["metadata"] = dict(new.get("metadata", {}), name=name, uid=old["metadata"].get("uid"),
                               generation=old["metadata"].get("generation", 1) + (new.get("spec") != old.get("spec")))
        if ns:
            new["metadata"]["namespace"] = ns
        self.server.store.put(where, ns, name, new, "MODIFIED", old_text)
        return 200, new

    def do_one_put(self, where, ns, name, sub, body, query):
        return self.change(where, ns, name, sub, self.lookup(where, ns, name), body)

    def do_one_patch(self, where, ns, name, sub, body, query):
        if self.headers.get("Content-Type") != "application/merge-patch+json":
            raise Refused(415, "only application/merge-patch+json")
        text = self.lookup(where, ns, name)
        return self.change(where, ns, name, sub, text, merge(json.loads(text), body))

    def do_one_delete(self, where, ns, name, sub, body, query):
        self.lookup(where, ns, name)
        return 200, self.server.store.delete(where, (ns, name))

    def list(self, where, ns, query):
        store, start = self.server.store, ""
        limit = int(query.get("limit", ["0"])[0])
        with store.lock:
            version = store.version
            if "continue" in query:
                token = json.loads(base64.b64decode(query["continue"][0]))
                version, start = token["rv"], token["start"]
                if version < store.compacted:
                    raise Refused(410, "The provided continue parameter is too old")
            items = sorted((k, t) for k, t in store.collections.get(where, {}).items() if not ns or k[0] == ns)
        items = [(k, t) for k, t in items if "/".join(k) > start and selects(query, t)]
        meta = {"resourceVersion": str(version)}
        if limit and len(items) > limit:
            items = items[:limit]
            token = {"rv": version, "start": "/".join(items[-1][0])}
            meta["continue"] = base64.b64encode(json.dumps(token).encode()).decode()
        head = json.dumps({"kind": "List", "apiVersion": "v1", "metadata": meta})
        self.raw(200, (head[:-1] + ',"items":[' + ",".join(t for _, t in items) + "]}\n").encode())

    def watch(self, where, ns, name, query):
        store = self.server.store
        since = int(query.get("resourceVersion", ["0"])[0] or 0)
        end = time.monotonic() + float(query.get("timeoutSeconds", ["300"])[0])
        self.close_connection = True  # the stream ends with it
        if since < store.compacted:
            raise Refused(410, "too old resource version: %d (%d)" % (since, store.compacted))
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Connection", "close")
        self.end_headers()
        if self.event:
            what, arg = self.event
            if what == "event":
                self.send_event("ERROR", json.dumps(status(int(arg), "the rule says %s" % arg)))
            elif what == "junk":
                self.write(b"{]junk\n")
            if what != "junk":
                return
        seen, epoch = since, self.epoch
        while time.monotonic() < end and not self.server.ending.is_set():
            with store.lock:
                new = [e for e in self.after(store, seen) if e[1] == where]
                bookmark_version = store.version
                if not new and store.epoch == epoch:
                    store.lock.wait(min(self.server.bookmark, max(0, end - time.monotonic())))
                    new = [e for e in self.after(store, seen) if e[1] == where]
                    bookmark_version = store.version
                dropped = store.epoch != epoch
            if dropped:
                self.disconnect()
                return
            for _, _, kind, text, before in new:
                self.send_if_selected(kind, text, before, ns, name, query)
            seen = bookmark_version
            if not new and query.get("allowWatchBookmarks"):
                self.send_event("BOOKMARK", json.dumps({"metadata": {"resourceVersion": str(bookmark_version)}}))

    @staticmethod
    def after(store, seen):
        i = len(store.events)
        while i and store.events[i - 1][0] > seen:
            i -= 1
        return store.events[i:]

    def send_if_selected(self, kind, text, before, ns, name, query):
        obj = json.loads(text)
        if (ns and obj["metadata"].get("namespace") != ns) or (name and obj["metadata"]["name"] != name):
            return
        now = kind != "DELETED" and selects(query, text, obj)
        was = before is not None and selects(query, before)
        if now or was:
            self.send_event("ADDED" if not was else "MODIFIED" if now else "DELETED", text)

    def send_event(self, kind, text):
        self.write(('{"type":"%s","object":%s}\n' % (kind, text)).encode())


class Server(socketserver.ThreadingMixIn, http.server.HTTPServer):
    daemon_threads = True
    request_queue_size = 128

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], (ConnectionError, ValueError, OSError)):
            super().handle_error(request, client_address)

    def shutdown_request(self, request):
        try:
            super().shutdown_request(request)
        except OSError:
            pass

    def record_request(self, line):
        with self.lock:
            self.requests.append(line)
        if self.log:
            self.log.write("%.3f %s\n" % (time.time(), line))
            self.log.flush()


def main():
    p = argparse.ArgumentParser(usage=__doc__)
    p.add_argument("--host", default="127.0.0.1")
    p.add_argument("--port", type=int, default=0)
    p.add_argument("--ready", help="the URL is written into this file")
    p.add_argument("--pods", type=int, default=0, help="the number of pods in the namespace shop")
    p.add_argument("--nodes", type=int, default=3)
    p.add_argument("--rule", action="append", default=[])
    p.add_argument("--missing", action="append", default=[], help="PREFIX/RESOURCE or RESOURCE")
    p.add_argument("--token", help="file with the required bearer token, read at each request")
    p.add_argument("--clock", type=float, default=0, help="seconds by which its Date is ahead")
    p.add_argument("--bookmark", type=float, default=1, help="idle seconds before a watch bookmark")
    p.add_argument("--tls", help="PEM file: key and certificate")
    p.add_argument("--clients", help="PEM file: the CA of client certificates")
    p.add_argument("--log", help="file: time and request, a line each")
    a = p.parse_args()
    server = Server((a.host, a.port), Handler)
    server.lock, server.ending, server.store = threading.Lock(), threading.Event(), Store()
    server.rules, server.requests = [Rule(r) for r in a.rule], []
    server.missing, server.token, server.clock, server.bookmark = a.missing, a.token, a.clock, a.bookmark
    server.log = open(a.log, "a") if a.log else None
    if a.tls:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(a.tls)
        if a.clients:
            tls.verify_mode = ssl.CERT_REQUIRED
            tls.load_verify_locations(a.clients)
        # The handshake runs in the connection's thread.
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    with server.store.lock:
        for i in range(a.nodes):
            n = "n%d" % (i + 1)
            server.store.put(("/api/v1", "nodes"), "", n, {"metadata": {"name": n, "uid": str(uuid.uuid4()), "labels": {
                "kubernetes.io/hostname": n}}, "status": {"addresses": [
                    {"type": "InternalIP", "address": "10.0.0.%d" % (i + 1)}]}}, "ADDED")
        for i in range(a.pods):
            o = pod(i, a.nodes)
            server.store.put(("/api/v1", "pods"), "shop", o["metadata"]["name"], o, "ADDED")
    url = "http%s://%s:%d" % ("s" if a.tls else "", a.host, server.server_address[1])
    if a.ready:
        with open(a.ready + ".tmp", "w") as f:
            f.write(url + "\n")
        os.rename(a.ready + ".tmp", a.ready)
    else:
        print(url, flush=True)
    try:
        server.serve_forever(poll_interval=0.1)
    except KeyboardInterrupt:
        pass
    server.ending.set()


if __name__ == "__main__":
    main()
