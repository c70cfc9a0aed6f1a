#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""crd_check.py: checks that the Experiment CRD and the parser of experiment files agree. Prints TAP.

 - the schema accepts each shipped experiment, and the quick start's;
 - an unknown key is rejected wherever the schema is closed;
 - each map in the schema has the keys that the parser lists for an unknown key ($CHAOS check);
 - common mistakes are rejected, and valid variants are accepted.
"""
import copy
import glob
import json
import os
import re
import subprocess
import sys
import tempfile

import yaml

root = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PRESERVE_UNKNOWN = "x-kubernetes-preserve-unknown-fields"
INT_OR_STRING = "x-kubernetes-int-or-string"
TYPES = {"string": str, "integer": int, "number": (int, float), "boolean": bool, "array": list, "object": dict}


def has_type(kind, value):
    if isinstance(value, bool):
        return kind == "boolean"
    return isinstance(value, TYPES[kind])


def bounds(schema, value, path):
    """Applies the constraints that the API server checks for a value of this type."""
    if isinstance(value, str):
        if "pattern" in schema and not re.search(schema["pattern"], value):
            yield f"{path}: `{value}` does not match {schema['pattern']}"
        if len(value) < schema.get("minLength", 0) or len(value) > schema.get("maxLength", 10**9):
            yield f"{path}: length of `{value}`"
    elif isinstance(value, (int, float)) and not isinstance(value, bool):
        if not schema.get("minimum", value) <= value <= schema.get("maximum", value):
            yield f"{path}: {value} is out of range"
    elif isinstance(value, list):
        if not schema.get("minItems", 0) <= len(value) <= schema.get("maxItems", 10**9):
            yield f"{path}: {len(value)} items"
    elif isinstance(value, dict) and len(value) < schema.get("minProperties", 0):
        yield f"{path}: empty"
    if "enum" in schema and value not in schema["enum"]:
        yield f"{path}: {value!r} is none of {schema['enum']}"


def check(schema, value, path):
    if value is None and schema.get("nullable"):
        return
    if "type" in schema and not has_type(schema["type"], value):
        yield f"{path}: no {schema['type']}"
        return
    if schema.get(INT_OR_STRING) and not (has_type("integer", value) or has_type("string", value)):
        yield f"{path}: neither a number nor text"
        return
    yield from bounds(schema, value, path)
    if isinstance(value, dict):
        known = schema.get("properties", {})
        for key in schema.get("required", []):
            if key not in value:
                yield f"{path}: no {key}"
        for key, v in value.items():
            inner = known.get(key, schema.get("additionalProperties"))
            if inner is not None:
                yield from check(inner, v, f"{path}.{key}")
            elif not schema.get(PRESERVE_UNKNOWN):
                yield f"{path}.{key}: unknown"
    elif isinstance(value, list) and "items" in schema:
        for i, v in enumerate(value):
            yield from check(schema["items"], v, f"{path}[{i}]")


def closed_maps(schema, value, keys_path=()):
    """Finds the maps in @value in which an unknown key must be rejected."""
    if isinstance(value, dict):
        known = schema.get("properties", {})
        if "additionalProperties" not in schema and not schema.get(PRESERVE_UNKNOWN):
            yield keys_path
        for key, v in value.items():
            inner = known.get(key, schema.get("additionalProperties"))
            if inner is not None:
                yield from closed_maps(inner, v, keys_path + (key,))
    elif isinstance(value, list) and "items" in schema:
        for i, v in enumerate(value):
            yield from closed_maps(schema["items"], v, keys_path + (i,))


def keyed_maps(schema, keys_path=()):
    """Finds each map of the schema, as its path of names and indices and its keys."""
    if "properties" in schema:
        yield keys_path, set(schema["properties"])
    for key, inner in schema.get("properties", {}).items():
        yield from keyed_maps(inner, keys_path + (key,))
    for name, step in (("additionalProperties", "any"), ("items", 0)):
        if isinstance(schema.get(name), dict):
            yield from keyed_maps(schema[name], keys_path + (step,))


# Keys that the parser accepts only together with another key.
COMPANION_KEYS = {"pick": {"pods": {"name": "a"}}, "not": {"pods": {"name": "a"}}, "of": {"bridge": "a"}}
# Keys that it lists but rejects there with a specific message. A match's `not` differs from a target's.
NOT_IN = {"not": {"ports", "proto", "not", "pick", "ssh"}}


def keys_of_parser(chaos, keys_path):
    """Returns the keys that the parser expects there, which it lists when it finds an unknown one."""
    value, of_match = {"zzzzzz": 1}, "match" in keys_path
    for step in reversed(keys_path):
        if step in ("halves", "groups"):
            value = value + ["a"]
        value = [value] if step == 0 else {**({} if of_match else COMPANION_KEYS.get(step, {})), step: value}
    spec = {"endpoints": {"a": {"cidr": "10.0.0.0/8"}}, **value}
    text = json.dumps({"apiVersion": "netchaos.dev/v1alpha1", "kind": "Experiment", "metadata": {"name": "x"}, "spec": spec})
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as f:
        f.write(text)
        f.flush()
        errors = subprocess.run([chaos, "check", f.name], capture_output=True, text=True, check=False).stderr
    found = re.search("unknown key `zzzzzz`; expected (.*)", errors)
    return set(found.group(1).split(", ")) - NOT_IN.get(keys_path[-1] if keys_path and not of_match else None, set()) if found else None


# path, value, whether the schema accepts it
CASES = [
    (("faults", 0, "at"), "10s", True), (("faults", 0, "at"), 0, True), (("faults", 0, "at"), 10, False),
    (("faults", 0, "at"), "10", False), (("faults", 0, "at"), "1.5 h", False), (("faults", 0, "for"), "5q", False),
    (("faults", 0, "loss"), "5%", True), (("faults", 0, "loss"), 0.05, True), (("faults", 0, "loss"), 1.5, False),
    (("faults", 0, "loss"), "5%..10%", True), (("faults", 0, "loss"), "five", False),
    (("faults", 0, "loss"), {"probability": "5%", "burst": 3}, True),
    (("faults", 0, "loss"), {"gemodel": {"p": "1%", "r": "10%", "x": 1}}, False),
    (("faults", 0, "delay"), "100ms", True), (("faults", 0, "delay"), "0ms..100ms", True),
    (("faults", 0, "delay"), {"latency": "100ms", "jitter": 3}, False),
    (("faults", 0, "delay"), {"latency": "100ms", "distribution": "gauss"}, False),
    (("faults", 0, "rate"), "10mbit", True), (("faults", 0, "rate"), "10", False),
    (("faults", 0, "rate"), {"bandwidth": "1mbps", "burst": "16kb", "queue": "50ms"}, True),
    (("faults", 0, "mtu"), 1400, True), (("faults", 0, "mtu"), 20, False), (("faults", 0, "reset"), True, True),
    (("faults", 0, "direction"), "out", False), (("faults", 0, "from"), ["a", "b"], True),
    (("faults", 0, "from"), {"random": 2, "of": ["a", "b"]}, True), (("faults", 0, "from"), {"random": 0}, False),
    (("faults", 0, "from"), "no name", False), (("faults", 0, "match"), {"proto": "tcp", "ports": "80-90"}, True),
    (("faults", 0, "match"), {"proto": "tpc"}, False), (("faults", 0, "match"), {"ports": [80, "90-99"]}, True),
    (("faults", 0, "match"), {"ports": 70000}, False), (("faults", 0, "match"), {"tcp_flags": "syn,!ack"}, True),
    (("faults", 0, "partition"), {"halves": ["a", ["b", "c"]]}, True),
    (("faults", 0, "partition"), {"halves": ["a", "b", "c"]}, False), (("faults", 0, "form"), "12s", False),
    (("duration",), "until-stopped", True), (("duration",), "soon", False), (("seed",), 7, True),
    (("seed",), "9223372036854775807", True), (("seed",), "18446744073709551615", False), (("seed",), -1, False), (("expect",), "writes.lost == 0", False),
    (("endpoints", "a"), {"pods": {"labels": {"app": "web"}}, "pick": "one"}, True),
    (("endpoints", "a"), {"pods": {"labels": {"app": 3}}}, False),
    (("endpoints", "a"), [{"cidr": "10.0.0.0/8"}, {"host": "db.example.org", "ports": [80]}], True),
    (("endpoints", "a"), {"pods": {"expressions": [{"key": "x", "operator": "Is"}]}}, False),
    (("observe", "workloads", 0, "rate"), "50/s", True), (("observe", "workloads", 0, "check"), "sets", False),
]


def put(obj, keys_path, value):
    obj = copy.deepcopy(obj)
    at = obj
    for key in keys_path[:-1]:
        at = at[key]
    at[keys_path[-1]] = value
    return obj


class Tap:
    n = bad = 0

    def result(self, name, wrong):
        self.n += 1
        self.bad += bool(wrong)
        print(f"{'not ' if wrong else ''}ok {self.n} - {name}")
        for line in wrong:
            print(f"# {line}")

    def skip(self, name, why):
        self.n += 1
        print(f"ok {self.n} - {name} # SKIP {why}")


def main():
    tap = Tap()
    with open(f"{root}/chaos/k8s/crd-experiment.yaml", encoding="utf-8") as f:
        crd = yaml.safe_load(f)
    schema = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
    files = sorted(glob.glob(f"{root}/chaos/experiments/*.yaml")) + [
        f for f in sorted(glob.glob(f"{root}/chaos/k8s/quickstart/*.yaml")) if "kind: Experiment" in open(f).read()]
    refused, silent = [], []
    for name in files:
        with open(name, encoding="utf-8") as f:
            spec = yaml.safe_load(f)["spec"]
        if "vars" in spec:  # `chaos run --kubeconfig` expands them before the API server sees the object.
            continue
        refused += [f"{os.path.basename(name)}: {w}" for w in check(schema, spec, "spec")]
        for keys_path in closed_maps(schema, spec):
            if not list(check(schema, put(spec, keys_path + ("nobodys",), 1), "spec")):
                silent.append(f"{os.path.basename(name)}: {keys_path}")
    tap.result("the shipped experiments are accepted", refused)
    tap.result("an unknown key is refused", silent)
    chaos = os.environ.get("CHAOS", "")
    if os.access(chaos, os.X_OK):
        wrong, n = [], 0
        for keys_path, keys in keyed_maps(schema):
            theirs = keys_of_parser(chaos, keys_path)
            n += 1
            if theirs != keys:
                wrong.append(f"{keys_path}: " + (f"only one of them knows {sorted(theirs ^ keys)}" if theirs else "the parser lists none"))
        tap.result(f"at {n} places the schema and the parser know the same keys", wrong)
    else:
        tap.skip("the schema and the parser know the same keys", "no $CHAOS")
    base = {"duration": "30s", "endpoints": {"a": {"pods": {"name": "a"}}}, "expect": ["writes.lost == 0"],
            "faults": [{"at": "1s", "from": "a"}],
            "observe": {"workloads": [{"name": "w", "system": "etcd", "check": "set", "endpoints": "a"}]}}
    wrong = []
    for keys_path, value, good in [(("duration",), "30s", True)] + CASES:
        found = list(check(schema, put(base, keys_path, value), "spec"))
        if good == bool(found):
            wrong.append(f"{keys_path} = {value!r}: {found or 'accepted'}")
    tap.result(f"{len(CASES)} values, right and wrong", wrong)
    print(f"1..{tap.n}")
    return tap.bad != 0


sys.exit(main())
