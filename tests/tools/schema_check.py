#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""schema_check.py CHAOS: `chaos schema` is a valid schema; it accepts the shipped experiments and refuses mistakes."""
import glob
import json
import os
import subprocess
import sys

import jsonschema
import yaml

root = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
HEAD = "{apiVersion: netchaos.dev/v1alpha1, kind: Experiment, spec: {duration: 60s, "
MISTAKES = [
    "fautls: []", "duration: 10", "duration: soon", "seed: -1", "maxEndpoints: many", "allowHost: 3",
    "lab: {}", "lab: {nodes: {n1: {ready: {tcp: 70000}}}}", "lab: {nodes: {n1: {raedy: {}}}}",
    "endpoints: {a: {pods: {lables: {app: web}}}}", "endpoints: {a: {cidr: 10.0.0.0/8, proto: tpc}}",
    "endpoints: {a: {cidr: 10.0.0.0/8, ports: 70000}}", "endpoints: {a: {pods: {name: a}, pick: some}}",
    "observe: {capture: {snaplen: 10}}", "guard: [{then: abort}]", "guard: [{when: x, then: stop}]",
    "expect: [3]", "faults: [{at: 10, loss: 1%}]", "faults: [{at: 1s, dealy: 1s}]", "faults: [{at: 1s, loss: 5}]",
    "faults: [{at: 1s, delay: {latency: 1s, order: kept}}]", "faults: [{at: 1s, partition: {halves: [a]}}]",
    "faults: [{at: 1s, mtu: 20}]", "faults: [{at: 1s, match: {proto: tpc}, reset: true}]", "faults: [{loss: 1%}]",
    "observe: {workloads: [{name: w, system: redis, endpoints: a, check: sets}]}",
    "observe: {roles: [{resource: r, system: redis}]}", "systems: [{name: s, leadr: x}]",
    "maxEndpoints: {then: 1}", "lab: {nodes: {n1: {files: {a: {path: b}}}}}",
]

schema = json.loads(subprocess.run([sys.argv[1], "schema"], capture_output=True, text=True, check=True).stdout)
jsonschema.Draft202012Validator.check_schema(schema)
validator = jsonschema.Draft202012Validator(schema)
wrong = []
files = sorted(glob.glob(f"{root}/chaos/**/*.yaml", recursive=True))
experiments = [(name, d) for name in files for d in yaml.safe_load_all(open(name, encoding="utf-8"))
               if d and d.get("kind") == "Experiment"]
for name, document in experiments:
    wrong += [f"{name}: {list(e.absolute_path)}: {e.message[:200]}" for e in validator.iter_errors(document)]
for text in MISTAKES:
    if validator.is_valid(yaml.safe_load(HEAD + text + "}}")):
        wrong.append(f"accepted: {text}")
if len(experiments) < 20:
    wrong.append(f"only {len(experiments)} experiments found")
print("\n".join(wrong) if wrong else "all as expected")
