#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""differential.py LOAD_OBJECTS [--all]: compares the API server of $KUBECONFIG with the parser. Prints TAP.

It mutates valid_objects.yaml field by field, also inside a schedule or a Workflow. The API server
must reject what the parser refuses, except for the mistakes that chaos/docs/chaos-mesh.md lists,
and accept all else, including the objects of the examples, the documents and the tests.

The parser judges all mutants. The API server is much slower, so it gets one mutant for each field
and reason, and with --all every mutant.
"""
import collections
import concurrent.futures
import copy
import glob
import http.client
import json
import os
import re
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import zlib

import yaml

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
GUIDE = "chaos/docs/chaos-mesh.md"
FAULT_KEYS = {"NetworkChaos": "networkChaos", "PodChaos": "podChaos", "DNSChaos": "dnsChaos", "HTTPChaos": "httpChaos"}
KINDS = [*FAULT_KEYS, "Schedule", "Workflow", "Experiment", "ExperimentSchedule"]
DELETE = object()

# `field` and `change` describe the mutation. `refusal` is the parser's message, or "".
Case = collections.namedtuple("Case", "obj field change refusal", defaults=[""])


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8", errors="replace") as f:
        return f.read()


def make(kind, spec, annotations=None):
    group = "netchaos.dev" if kind.startswith("Experiment") else "chaos-mesh.org"
    return {"apiVersion": f"{group}/v1alpha1", "kind": kind, "spec": spec,
            "metadata": {"name": "x", "namespace": "default", "annotations": annotations or {}}}


# --- mutations ------------------------------------------------------------------------------------

ANY_VALUE = [DELETE, "", "zzz", 5, True, [], {}]
ANY_STRING = ["a b", "a/b", "A", "a", "all", "x" * 70, "x" * 300, "${zzz}", "$HOME", "a\nb", "("]
INTEGERS = [-1, 0, 1, 2, 101, 65536, 2**32, 1.5, "2"]
# More values for strings of the same shape as the valid one.
BY_SHAPE = {
    r"[\d.]+m?[smh](\.\..*)?": ["0", "0s", "1ns", "1ms", "1.5s", "5.s", "1m30s", "5 s", "-1s", "10", "1d", "20s", "59s", "61s", "2h", "721h",
                                "9999999h", "1s..2s", "2s..1s", "1s..2h"],
    r"[\d.]+%": ["0%", "100%", "101%", "99%", "-1%", "5", "0.5", "5 %", "1%..5%", "1%..200%", 0, 1, 0.5],
    r"\d+": ["0", "1", "100", "101", "-1", "0.5", "5%", "1e1", "007", "1000001", "9" * 20],
    r"\d+[km](bps|bit|b)": ["0mbit", "1Mbps", "1 mbit", "1kibit", "1", "1kb", "0kb", "1.5gbit", "2000tbit", "1mbit..2mbit", "1mb/s"],
    r"\d+(-|\.\.)\d+": ["299-200", "299..200", "200", "0", "99", "600", "70000", "1-70000", "2xx"],
    r"\d+/s": ["0/s", "5/m", "5/d", "200000/s", 0, 0.5],
    r"[\d./]{7,}|.*\.org.*|\[.*": ["10.0.0.256", "10.0.0.1/8", "10.0.0.0/33", "10.0.0", "10.0.0.1", "fd00::/8", "fd00:::1", "fd00::/129",
                                   "a..b", "-a.org", "a.org.", "a.org:65536", "a.org:0", "*.*", "*", "http://a.org"],
    r"https?://.*": ["web/health", "ftp://web/", "http://", "http://web/a b", "http://web/", "https://web/", "http://web/${zzz}", "http://web/$HOME"],
    r"/.*": ["api", "/a?b", "/*/*", "*", "/${id}"],
    r"[A-Z]{3,4}": ["get", "HEAD"],
    r".* \* \* .*|@every .*": ["61 * * * *", "* * * *", "5-1 * * * *", "0 0 30 2 *", "0 0 31 4,6 *", "0 0 * * fri-mon", "*/0 * * * *", "@daily",
                               "@often", "@every 1s", "@every 0.5s", "@every 2s", "@every 2m", "@every 1d", "@every 99999h", "TZ=UTC 0 3 * * *",
                               "TZ=Mars/Base 0 3 * * *"],
    r".*[=<>].*": ["exitCode = 0", "exitCode ==", "exitcode == 0", "stdout == 0", "stdout contains 'a' && !(exitCode > 1)", "== 1", "=> 1",
                   "zzz.zzz > 1", "requests.error_rate", "requests.error_rate < 1ms"],
}
# Names for which the schemas have no `enum`.
BY_KEY = {
    "templateType": ["Serial", "Suspend", "Task", "StatusCheck", "NetworkChaos", "StressChaos"],
    "system": ["redis", "postgres", "vrrp", "http", "grpc", "mine"],
    "proto": ["udp", "icmp", "0", "256"],
    "pick": ["fixed"],
    "phases": ["Succeeded"],
    "duration": ["until-stopped"],
    "children": ["b", "c"], "entry": ["b", "d"], "name": ["b", "ping"], "to": ["b"], "halves": ["b"],
}


def child_schema(schema, key):
    if isinstance(key, int):
        return schema.get("items", schema)
    return schema.get("properties", {}).get(key) or schema.get("additionalProperties") or {}


def walk(value, schema, path=()):
    yield path, value, schema
    for key, child in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from walk(child, child_schema(schema, key), path + (key,))


def put(value, path, new):
    """Returns a copy of @value with @new at @path. The parts that do not change are shared."""
    if not path:
        return new
    value = copy.copy(value)
    if len(path) == 1 and new is DELETE:
        del value[path[0]]
    else:
        value[path[0]] = put(value[path[0]], path[1:], new) if path[1:] else new
    return value


def replacements(key, value, schema):
    yield from ANY_VALUE + schema.get("enum", [])
    if isinstance(value, str):
        yield from ANY_STRING + [[value]] + BY_KEY.get(key, [])
        yield from (v for shape, values in BY_SHAPE.items() if re.fullmatch(shape, value) for v in values)
    elif isinstance(value, bool):
        yield from [False, "true"]
    elif isinstance(value, (int, float)):
        yield from INTEGERS
    elif isinstance(value, list):
        yield from [value + value[:1], value[0]]


def guesses(schema):
    """Values for a key that no valid object has."""
    by_type = {"boolean": [True], "integer": [schema.get("minimum", 0) + 1], "object": [{}, {"a": "b"}], "array": [["a"]]}
    return schema.get("enum", [])[:2] or by_type.get(schema.get("type"), ["a", "1s", "5%", "2h", 1])


def table_of(schema):
    return tuple(schema.get("properties", ()))


def mutants(seeds):
    """@seeds has for each valid object its schema and the keys of the spec to mutate."""
    known = collections.defaultdict(list)
    for obj, schema, _ in seeds:
        for _, value, s in walk(obj, schema):
            for key, child in value.items() if isinstance(value, dict) and table_of(s) else ():
                known[table_of(s), key].append(child)
    for obj, schema, keys in seeds:
        for path, value, s in walk(obj, schema):
            if path[:1] != ("spec",) and path[1:-1] != ("annotations",) or path[0] == "spec" and path[1:] and path[1] not in keys:
                continue
            changes = []
            if path[1:]:
                name = next(k for k in reversed(path) if isinstance(k, str))
                changes += [(path, v) for v in replacements(name, value, s) if path[0] == "spec" or isinstance(v, str)]
            if isinstance(value, dict) and (path[1:] or "spec" in keys):
                changes += [(path + (key,), next(iter(value.values()), "a")) for key in ("zzz", "a b", "a=b", "all", "")]
                changes += [(path + (key,), v) for key in table_of(s) if key not in value
                            for v in known[table_of(s), key][:2] or guesses(s["properties"][key])]
            for at, new in changes:
                field = ".".join(k for k in at if isinstance(k, str))
                yield Case(put(obj, at, new), field, "deleted" if new is DELETE else json.dumps(new)[:80])


def load_seeds(schemas):
    for kind, group in yaml.load(read("tests/kube/valid_objects.yaml"), LOADER).items():
        for i, own in enumerate(group["specs"]):
            annotations = own.pop("annotations", None)
            spec = {**group["base"], **own}
            yield make(kind, spec, annotations), schemas[kind], set(own) if i and kind == "Experiment" else {"spec", *own, *(() if i else spec)}


def nested(obj):
    """Returns the objects that embed the spec of @obj."""
    kind, spec, annotations = obj["kind"], obj["spec"], obj["metadata"]["annotations"]
    if kind == "Experiment":
        return [make("ExperimentSchedule", {"schedule": "@daily", "experiment": spec}, annotations)]
    if kind == "Workflow":
        return [make("Schedule", {"schedule": "@daily", "type": kind, "workflow": spec}, annotations)]
    if kind not in FAULT_KEYS:
        return []
    schedule = {"schedule": "@every 10s", "type": kind, FAULT_KEYS[kind]: spec}
    workflows = [make("Workflow", {"entry": "a", "templates": [{"name": "a", "deadline": "1m", **step}]}, annotations) for step in (
        {"templateType": kind, FAULT_KEYS[kind]: spec}, {"templateType": "Schedule", "schedule": schedule})]
    return [make("Schedule", schedule, annotations), *workflows, *(nested(w)[0] for w in workflows)]


def shuffled(cases):
    """The order is arbitrary but the same in each run."""
    return sorted(cases, key=lambda c: zlib.crc32(f"{c.field}{c.change}".encode()))


def sample(cases):
    """Keeps a refused mutant for each field and reason, and an accepted one for each field."""
    classes = {}
    for c in shuffled(cases):
        reason = re.sub(r"`[^`]*`|\d+", "", c.refusal.split("\t")[0].partition(": ")[2].split(";")[0])
        # The schemas check types in the same way everywhere, so the kind of mistake is enough.
        is_plain = re.match("found |a list |a mapping |empty |expected a value of type", reason) or c.change in ("[]", "{}", "true", '""')
        # The keys that a mapping lacks count as one field.
        is_added = re.match("unknown key| does not apply| is not a valid (label|annotation)", reason)
        field = c.field.rpartition(".")[0] if is_added else c.field
        classes.setdefault((c.obj["kind"], "" if is_plain and reason else field, reason), c)
    return list(classes.values())


# --- the objects of the repository ----------------------------------------------------------------

def documents(text):
    """Finds the manifests in YAML, Markdown or a script, whose variables become the name `a`."""
    for m in re.finditer(r"^([ \t]*)apiVersion: (?:chaos-mesh.org|netchaos.dev)/.*\n(?:\1(?:kind|metadata|spec):.*\n|\1[ #].*\n|\n)+", text, re.M):
        block = re.sub(f"^{m[1]}", "", m[0], flags=re.M)
        yield from {block, re.sub(r"\$\w+", "a", block)}
    yield from re.findall(r"\{\"?apiVersion\"?: .*\}", text)


def without_lab(obj):
    """Makes the nodes of a lab pods, so that the rest of a shipped example can be in a cluster."""
    lab = obj["spec"].pop("lab", None)
    for name in lab.get("nodes", ()) if isinstance(lab, dict) else ():
        obj["spec"].setdefault("endpoints", {})[name] = {"pods": {"name": "a"}}
    return obj


def shipped(tool):
    files = [f for top in ("chaos", "tests") for f in glob.glob(f"{ROOT}/{top}/**", recursive=True)
             if os.path.isfile(f) and os.path.getsize(f) < 200000]
    with tempfile.TemporaryDirectory() as tmp:
        found = []
        for file in sorted(files):
            for text in sorted(documents(read(file))):
                try:
                    obj = yaml.load(text, LOADER)
                    obj = without_lab(make(obj["kind"], obj["spec"]))
                    with open(f"{tmp}/{len(found)}", "w", encoding="utf-8") as f:
                        yaml.safe_dump(obj, f)
                except (yaml.YAMLError, KeyError, TypeError, AttributeError):
                    continue
                found.append(Case(obj, os.path.relpath(file, ROOT), "unchanged"))
        lines = subprocess.run([tool, *(f"{tmp}/{i}" for i in range(len(found)))], capture_output=True, text=True, check=True).stdout
    # `chaos run --kubeconfig` expands variables and short selectors before it creates an object.
    found = [c._replace(obj=json.loads(line)) if line else c for c, line in zip(found, lines.splitlines())]
    return [c for c in judge(tool, found) if not c.refusal]


# --- the two judges -------------------------------------------------------------------------------

def judge(tool, cases):
    def run(part):
        lines = "".join(json.dumps(c.obj, default=str) + "\n" for c in part)
        out = subprocess.run([tool], input=lines.encode(), stdout=subprocess.PIPE, check=True).stdout
        return [c._replace(refusal=line) for c, line in zip(part, out.decode(errors="replace").split("\n")[:-1], strict=True)]

    cases = list(cases)
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        return [c for part in pool.map(run, (cases[i:i + 1000] for i in range(0, len(cases), 1000))) for c in part]


def collection(obj):
    plural = obj["kind"].lower() + ("" if obj["kind"].endswith("Chaos") else "s")
    return f"/apis/{obj['apiVersion']}/namespaces/default/{plural}"


class Server:
    def __init__(self):
        with open(os.environ["KUBECONFIG"], encoding="utf-8") as f:
            config = yaml.safe_load(f)
        self.cluster, self.token = config["clusters"][0]["cluster"], config["users"][0]["user"]["token"]
        self.local = threading.local()

    def request(self, method, path, body=None, content_type="application/json"):
        if not hasattr(self.local, "connection"):
            context = ssl.create_default_context(cafile=self.cluster["certificate-authority"])
            self.local.connection = http.client.HTTPSConnection(self.cluster["server"].split("//")[1], context=context, timeout=120)
        self.local.connection.request(method, path, body and json.dumps(body, default=str).encode(),
                                      {"Authorization": f"Bearer {self.token}", "Content-Type": content_type})
        response = self.local.connection.getresponse()
        return response.status, json.load(response)

    def schemas(self):
        crds = self.request("GET", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions")[1]["items"]
        return {c["spec"]["names"]["kind"]: c["spec"]["versions"][0]["schema"]["openAPIV3Schema"] for c in crds}

    def rejection(self, obj):
        """Makes the request of `kubectl apply --dry-run=server` for a new object. Returns the message, or ""."""
        status, body = self.request("POST", f"{collection(obj)}?dryRun=All&fieldValidation=Strict", obj)
        if status not in (201, 400, 403, 422):
            sys.exit(f"Bail out! {status}: {body}")
        return "" if status == 201 else body["message"]

    def apply_rejection(self, obj):
        """The same for server-side apply, which Helm 4 uses. It does not drop a null that the schema forbids."""
        status, body = self.request("PATCH", f"{collection(obj)}/x?dryRun=All&fieldManager=test", obj, "application/apply-patch+yaml")
        return "" if status == 201 else body["message"]

    def wait_for_policies(self):
        """The server compiles policies in the background. Only they reject these objects."""
        wrong = [make("Experiment", {"duration": "0s"}), make("Experiment", {"duration": "1s", "allowHost": True}),
                 make("PodChaos", {"action": "pod-kill", "mode": "all", "selector": {"nodes": ["a/b"]}})]
        deadline = time.monotonic() + 60
        while not all(map(self.rejection, wrong)) and time.monotonic() < deadline:
            time.sleep(0.2)


# --- the comparison -------------------------------------------------------------------------------

def listed():
    """Returns the rows of the guide's table, as their kinds, their mistake and the parts of messages that they quote."""
    section = read(GUIDE).split("\n## What `kubectl apply` does not check\n")[1].split("\n## ")[0]
    rows = [line.strip("| ").split(" | ") for line in section.splitlines() if line.startswith("| ")][1:]
    return [(set(kinds.split(", ")), mistake, re.findall(r'"(.*?)"', parts)) for kinds, mistake, parts in rows]


def kinds_in(obj):
    spec = obj["spec"]
    return {obj["kind"], *(["Experiment"] if "experiment" in spec else []), *(["Workflow"] if "workflow" in spec else []),
            *(kind for kind, key in FAULT_KEYS.items() if f'"{key}"' in json.dumps(spec))}


def is_left_to_server(case, rejection):
    """Permissions depend on the cluster, and `chaos check` reads no file with an ExperimentSchedule."""
    own_field = case.obj["kind"] == "ExperimentSchedule" and re.search(r'(invalid: \[?|field ")spec\.(?!experiment)', rejection)
    return own_field or re.search("may not select pods|a schedule cannot have probes", rejection)


def main():
    tool, everything = sys.argv[1], "--all" in sys.argv
    server = Server()
    results = []

    def report(name, wrong):
        results.append(not wrong)
        print(f"{'not ' if wrong else ''}ok {len(results)} - {name}", *(f"# {line}" for line in wrong), sep="\n")

    seeds = list(load_seeds(server.schemas()))
    server.wait_for_policies()
    valid = judge(tool, (Case(o, "spec", "unchanged") for seed, _, _ in seeds for o in [seed, *nested(seed)]))
    report("the parser accepts the valid objects", [f"{c.obj}: {c.refusal}" for c in valid if c.refusal and "a schedule" not in c.refusal])
    report("server-side apply accepts them", [f"{seed}: {why}" for seed, _, _ in seeds if (why := server.apply_rejection(seed))])
    judged = judge(tool, mutants(seeds))
    cases = list(judged) if everything else sample(judged)
    # The ways to embed a spec take turns. Where there is only one, a tenth of the mutants is enough.
    turns = [(c, nested(c.obj)) for c in shuffled(sample(judged))]
    cases += judge(tool, (c._replace(obj=o) for i, (c, objs) in enumerate(turns) if objs and (everything or len(objs) > 1 or i % 10 == 0)
                          for o in (objs if everything else [objs[i % len(objs)]])))
    examples = shipped(tool)
    cases += valid + examples
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        rejections = list(pool.map(lambda c: server.rejection(c.obj), cases))
    print(f"# {len(judged)} mutants; {len(cases)} objects sent in {time.monotonic() - began:.0f} s, {len(examples)} of them from the repository")

    rows, used = listed(), set()
    for kind in KINDS:
        missed, false, wrong, late = [], [], 0, 0
        for c, rejection in zip(cases, rejections):
            if c.obj["kind"] != kind:
                continue
            wrong += bool(c.refusal)
            if rejection and not c.refusal and not is_left_to_server(c, rejection):
                false.append(f"{c.field} = {c.change}: {rejection[:400]}")
            elif c.refusal and not rejection:
                mistakes = {mistake for kinds, mistake, parts in rows if kinds & kinds_in(c.obj) and any(p in c.refusal for p in parts)}
                used |= mistakes
                late += 1
                missed += [] if mistakes else [f"{c.field} = {c.change}: {c.refusal[:400]}"]
        print(f"# {kind}: {late} of {wrong} wrong objects are refused only by the agent")
        report(f"{kind}: what the parser refuses is rejected, or listed in {GUIDE}", sorted(missed))
        report(f"{kind}: what the parser accepts is accepted", sorted(false))
    report(f"each mistake that {GUIDE} lists still passes the API server", [mistake for _, mistake, _ in rows if mistake not in used])
    print(f"1..{len(results)}")
    return not all(results)


sys.exit(main())
