#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""conformance.py NAMESPACE POD=PID=ADDRESS...: measures the rows of chaos/docs/chaos-mesh.md. It prints the title of each,
and after a tab what is wrong.

It runs where kubectl reaches the cluster. The pods form groups, which take rows from one list: in group G, a1-G and a2-G have the
label app=a, t-G is the target and o-G is none of these. Once an object has the condition AllInjected, each pod of its group sends to
each other one, and what arrives must be what Chaos Mesh documents.
"""
import ctypes
import http.client
import http.server
import itertools
import json
import os
import socket
import struct
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

NAMESPACE = sys.argv[1]
PODS = {name: (pid, address) for name, pid, address in (a.split("=") for a in sys.argv[2:])}
ROLES = ("a1", "a2", "t", "o")
PAIRS = list(itertools.permutations(ROLES, 2))
SO_TIMESTAMPNS, CLONE_NEWNET = 35, 0x40000000
COUNT, HTTP_PORT = 5, 8000
DELAY_S = 1  # long enough that no scheduling delay is mistaken for it


def in_pod(pod, function):
    """Calls the function in a thread in the pod's network namespace."""

    def call():
        with open(f"/proc/{PODS[pod][0]}/ns/net") as f:
            if ctypes.CDLL(None).setns(f.fileno(), CLONE_NEWNET):
                raise OSError(f"cannot enter {pod}")
        return function()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(call).result()


def kubectl(*args, text=None):
    subprocess.run(["kubectl", "-n", NAMESPACE, *args], input=text, text=True, check=True, capture_output=True)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.seen[self.path] = time.time()
        # A response of several segments, of which only the last has PSH.
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + bytes(8000))

    do_POST = do_GET

    def log_message(self, *args):
        pass


class Server(http.server.ThreadingHTTPServer):
    def server_bind(self):
        """Unlike that of the base class, it does not look up the host name."""
        self.socket.bind(self.server_address)

    def handle_error(self, *args):
        pass


class Group:
    def __init__(self, name):
        self.name, self.serial, self.seen, self.sockets = name, 0, {}, {}
        for role in ROLES:
            s = self.sockets[role] = in_pod(self.pod(role), lambda: socket.socket(type=socket.SOCK_DGRAM))
            s.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
            s.bind(("", 4000))
            server = in_pod(self.pod(role), lambda: Server(("", HTTP_PORT), Handler))
            server.seen = self.seen
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def pod(self, role):
        return f"{role}-{self.name}"

    def address(self, role):
        return PODS[self.pod(role)][1]

    def selector(self, **labels):
        return {"labelSelectors": {"group": self.name, **labels}}

    def receive(self, sent, latencies):
        for s in self.sockets.values():
            while True:
                try:
                    data, control, _, _ = s.recvmsg(2000, 64, socket.MSG_DONTWAIT)
                except BlockingIOError:
                    break
                if data in sent:
                    seconds, ns = struct.unpack("ll", control[0][2])
                    latencies[sent[data][0]].append(seconds + ns / 1e9 - sent[data][1])

    def datagrams(self, expected):
        """Returns the latencies of the intact datagrams of each pair. It waits for the expected number, and then for further ones."""
        sent, latencies = {}, {pair: [] for pair in PAIRS}
        for _, pair in itertools.product(range(COUNT), PAIRS):
            data = os.urandom(1000)
            sent[data] = pair, time.time()
            self.sockets[pair[0]].sendto(data, (self.address(pair[1]), 4000))
        end = time.time() + 30
        while time.time() < end and sum(map(len, latencies.values())) < expected:
            time.sleep(0.05)
            self.receive(sent, latencies)
        time.sleep(0.3)
        self.receive(sent, latencies)
        return latencies

    def request(self, pair, method, path, headers, port):
        """Returns how many times the request and the response were delayed; None for one that did not arrive."""
        self.serial += 1
        path += str(self.serial) + "".join(pair)
        c = http.client.HTTPConnection(self.address(pair[1]), port, timeout=30)
        in_pod(self.pod(pair[0]), c.connect)
        start, done = time.time(), None
        try:
            c.request(method, path, headers=headers)
            response = c.getresponse()
            done = time.time()
            response.read()
        except ConnectionError:
            time.sleep(DELAY_S)
        c.close()
        seen = self.seen.get(path, start if port != HTTP_PORT else None)
        return seen and int((seen - start) / (2 * DELAY_S)), done and int((done - seen) / (2 * DELAY_S))

    def is_healed(self):
        return all(classify(v) == "" for v in self.datagrams(0).values())


def classify(latencies):
    if len(latencies) not in (COUNT, 2 * COUNT):
        return f"{len(latencies)} arrive"
    delays = int(min(latencies) / DELAY_S)
    effects = ["delayed"] * delays + ["duplicated"] * (len(latencies) > COUNT)
    return " ".join(effects)


def classify_rate(latencies):
    """At 4 kB/s and with a bucket of 1.5 kB, the fourth of these datagrams waits for 0.6 s or more."""
    if len(latencies) != COUNT:
        return f"{len(latencies)} arrive"
    return "limited" if min(latencies[-2:]) > 0.5 else ""


# Each action with its fields, its effect, and the number of copies of a datagram that arrive.
LOST = "0 arrive"
ACTIONS = {
    "partition": ({}, LOST, 0),
    "loss": ({"loss": {"loss": "100"}}, LOST, 0),
    "corrupt": ({"corrupt": {"corrupt": "100"}}, LOST, 0),
    "duplicate": ({"duplicate": {"duplicate": "100"}}, "duplicated", 2),
    "delay": ({"delay": {"latency": f"{DELAY_S}s"}}, "delayed", 1),
    "netem": ({"delay": {"latency": f"{DELAY_S}s"}, "duplicate": {"duplicate": "100"}}, "delayed duplicated", 2),
    "bandwidth": ({"bandwidth": {"rate": "4kbps", "limit": 1000000, "buffer": 1500}}, "limited", 1),
}


def effects(g, action, n_hit):
    latencies = g.datagrams(COUNT * (len(PAIRS) + n_hit * (ACTIONS[action][2] - 1)))
    found = {pair: (classify_rate if action == "bandwidth" else classify)(v) for pair, v in latencies.items()}
    return {pair: effect for pair, effect in found.items() if effect}


def network(action, spec, hit):
    """A row in which the action hits exactly these pairs. Each row is (kind, spec, expected, measurement)."""
    fields, effect, _ = ACTIONS[action]
    return "NetworkChaos", {"action": action, "mode": "all", **fields, **spec}, dict.fromkeys(hit, effect), lambda g: effects(g, action, len(hit))


def matrix_row(action, direction, target, selected):
    to = {(a, b) for a, b in PAIRS if a in selected and (b == "t" or not target)}
    hit = (to if direction != "from" else set()) | ({(b, a) for a, b in to} if direction != "to" else set())

    def build(g):
        spec = {"direction": direction, "selector": g.selector(app="a") if len(selected) > 1 else g.selector(role="a1")}
        if target:
            spec["target"] = {"mode": "all", "selector": g.selector(role="t")}
        return network(action, spec, hit)

    return f"{action}, direction {direction}, {'a' if target else 'no'} target, {len(selected)} selected", build


def selector_row(field, value, selected):
    def build(g):
        selector = {field: value(g)} if field == "pods" else {**g.selector(), field: value(g)}
        return network("partition", {"selector": selector}, [p for p in PAIRS if p[0] in selected])

    return f"selector.{field}", build


def mode_row(mode, value, counts):
    def measure(g):
        cut = effects(g, "partition", len(PAIRS))
        senders = {a for a, _ in cut}
        return len(senders) in counts and len(cut) == 3 * len(senders) or cut

    return f"mode {mode} {value}", lambda g: (
        "NetworkChaos", {"action": "partition", "mode": mode, "value": value, "selector": g.selector()}, True, measure)


def error_of(function):
    try:
        function()
    except OSError as e:
        return type(e).__name__
    return "no error"


def reject_row(direction, has_target):
    """New and open connections fail at once, whether or not the peer is on the same node."""

    def build(g):
        def connect(role):
            return in_pod(g.pod(role), lambda: socket.create_connection((g.address("t"), HTTP_PORT), 20))

        def measure(g):
            return [(error_of(lambda: connect(role).close()), error_of(lambda: s.send(b"G") and s.recv(1))) for role, s in opened.items()]

        opened = {role: connect(role) for role in ("a1", "a2")}
        spec = {"action": "partition", "partitionBehavior": "reject", "direction": direction, "mode": "all", "selector": g.selector(app="a")}
        if has_target:
            spec["target"] = {"mode": "all", "selector": g.selector(role="t")}
        return "NetworkChaos", spec, [("ConnectionRefusedError", "ConnectionResetError")] * 2, measure

    return f"partitionBehavior reject, {direction}, {'with' if has_target else 'without'} a target", build


def shared_rate_row(g, **target):
    """At 4 kB/s, the last of 15 datagrams waits for more than 3 s. With a rate for each of the three pairs, it would wait for 1 s."""

    def measure(g):
        latencies = g.datagrams(COUNT * len(PAIRS))
        return max(x for (sender, _), v in latencies.items() if sender == "a1" for x in v) > 3

    spec = {"action": "bandwidth", "mode": "all", "selector": g.selector(role="a1"), **ACTIONS["bandwidth"][0], **target}
    return "NetworkChaos", spec, True, measure


def http_row(target, fault):
    """The proxy of each selected pod applies the fault, so a delay between two of them applies twice."""

    def outcome(pair):
        n = sum(role in ("a1", "a2") for role in pair)
        if fault == "abort":
            return (0, 0) if not n else (None, None) if target == "Request" else (0, None)
        return (n, 0) if target == "Request" else (0, n)

    def measure(g):
        header = {"X-Tenant": "acme"}
        requests = {pair: (pair, "GET", "/api/", header, HTTP_PORT) for pair in PAIRS}
        for pair in (("a1", "t"), ("t", "a1")):
            requests[pair, "method"] = pair, "POST", "/api/", header, HTTP_PORT
            requests[pair, "path"] = pair, "GET", "/other/", header, HTTP_PORT
            requests[pair, "header"] = pair, "GET", "/api/", {}, HTTP_PORT
            requests[pair, "port"] = pair, "GET", "/api/", header, 8080
        with ThreadPoolExecutor(len(requests)) as pool:
            found = {key: pool.submit(g.request, r[0], r[1], r[2] + r[1], *r[3:]) for key, r in requests.items()}
        return {key: f.result() for key, f in found.items() if f.result() != (0, 0)}

    def build(g):
        spec = {"target": target, "port": HTTP_PORT, "method": "GET", "path": "/api/*", "request_headers": {"X-Tenant": "acme"},
                "mode": "all", "selector": g.selector(app="a"), fault: True if fault == "abort" else f"{2 * DELAY_S}s"}
        return "HTTPChaos", spec, {pair: outcome(pair) for pair in PAIRS if outcome(pair) != (0, 0)}, measure

    return f"HTTPChaos, target {target}, {fault}", build


def from_a1(name, more, hit):
    return name, lambda g: network("loss", {"selector": g.selector(role="a1"), **more(g)}, hit)


ROWS = [http_row(*r) for r in itertools.product(("Request", "Response"), ("abort", "delay"))] + [
    selector_row("expressionSelectors", lambda g: [{"key": "role", "operator": "NotIn", "values": ["a1", "t"]}], ("a2", "o")),
    selector_row("annotationSelectors", lambda g: {"role": "t"}, ("t",)),
    selector_row("fieldSelectors", lambda g: {"metadata.name": g.pod("o")}, ("o",)),
    selector_row("nodes", lambda g: ["n1"], ("a1", "t")),
    selector_row("nodeSelectors", lambda g: {"kubernetes.io/hostname": "n2"}, ("a2", "o")),
    selector_row("pods", lambda g: {NAMESPACE: [g.pod("a2"), g.pod("t")]}, ("a2", "t")),
    selector_row("podPhaseSelectors", lambda g: ["Running"], ROLES),
    mode_row("one", "", (1,)),
    mode_row("fixed", "3", (3,)),
    mode_row("fixed-percent", "50", (2,)),
    mode_row("random-max-percent", "50", (1, 2)),
    from_a1("externalTargets", lambda g: {"externalTargets": [g.address("o") + ":4000", g.address("t") + ":4001"]}, [("a1", "o")]),
    from_a1("device", lambda g: {"device": "eth0"}, [p for p in PAIRS if p[0] == "a1"]),
    from_a1("targetDevice", lambda g: {"direction": "from", "targetDevice": "eth0", "target": {"mode": "all", "selector": g.selector(role="o")}},
            [("o", "a1")]),
    *(reject_row(direction, has_target) for direction in ("to", "both") for has_target in (False, True)),
    ("bandwidth is shared by all receivers", shared_rate_row),
    ("bandwidth is shared by all targets", lambda g: shared_rate_row(g, target={"mode": "all", "selector": g.selector()})),
] + [matrix_row(*r) for r in itertools.product(ACTIONS, ("to", "from", "both"), (False, True), (("a1",), ("a1", "a2")))]


def run(g, number, build):
    kind, spec, expected, measure = build(g)
    name = f"row-{number}"
    kubectl("create", "-f", "-", text=json.dumps({"apiVersion": "chaos-mesh.org/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}))
    try:
        kubectl("wait", f"{kind}/{name}", "--for=condition=AllInjected", "--timeout=120s")
        found = measure(g)
    finally:
        kubectl("delete", kind, name, "--wait=false")
    end = time.time() + 120
    while not g.is_healed() or kind == "HTTPChaos" and measure(g):
        if time.time() > end:
            return "the fault does not end"
    return "" if found == expected else f"expected {expected}, found {found}"


def work(name):
    g = Group(name)
    # The first datagrams wait for ARP.
    g.datagrams(COUNT * len(PAIRS))
    for number, (title, build) in rows:
        try:
            problem = run(g, number, build)
        except subprocess.CalledProcessError as e:
            problem = e.stderr.strip()
        os.write(1, f"{title}\t{problem!r:.2000}\n".replace("\t''", "").encode())


# $ROWS selects the rows whose title has this text.
rows = iter([row for row in enumerate(ROWS) if os.environ.get("ROWS", "") in row[1][0]])
with ThreadPoolExecutor() as executor:
    list(executor.map(work, {pod.split("-")[1] for pod in PODS}))
