#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""
fake_jobs.py: simulates the Jobs that `chaos explore` creates. Runs against fake_api.py.

  fake_jobs.py URL NAMESPACE [--evict N] [--escape]

Each index of a Job gets a pod that exits immediately, with a result in its log: the system fails if its leader is isolated,
and passes all other trials. --evict N evicts the first N pods. --escape adds a file ../../escaped to the results.
Prints the number of indexes of each Job.
"""
import argparse, base64, json, time, urllib.request, zlib


def call(method, path, body=None):
    data = json.dumps(body).encode() if body is not None else None
    rq = urllib.request.Request(a.url + path, data, {"Content-Type": "application/json"}, method=method)
    with urllib.request.urlopen(rq, timeout=20) as response:
        return json.load(response)


def result(experiment):
    breaks = "isolate: {role: leader" in " ".join(experiment.split())
    summary = {
        "status": "complete", "verdict": "fail" if breaks else "pass",
        "expectations": [{"expr": "writes.lost == 0", "verdict": "fail" if breaks else "pass", "value": 3 * breaks}],
        "faults": [{"armed_at_s": 1.0, "cleared_at_s": 2.0}] if "faults:" in experiment else [],
        "split_brain": {"level": "L0", "resources": [
            {"resource": "store", "claims": [{"node": "n1", "from_s": 0.0, "ended": False}]}]}}
    files = {"summary.json": json.dumps(summary), "nodes/n1/store.log": "x" * 100000}
    if a.escape:
        files["../../escaped"] = "x"
    return {"status": int(breaks), "said": "", "left_out": [], "files": {
        name: [len(text), base64.b64encode(zlib.compress(text.encode())).decode()] for name, text in files.items()}}


def run(job, index, experiment):
    """Builds a pod in its terminated state."""
    meta = job["metadata"]
    pod = {"metadata": {"name": "%s-%d" % (meta["name"], index), "labels": dict(meta["labels"], **{"job-name": meta["name"]}),
                        "annotations": {"batch.kubernetes.io/job-completion-index": str(index)},
                        "ownerReferences": [{"uid": meta["uid"]}]}}
    if a.evict > 0:
        a.evict -= 1
        pod["status"] = {"phase": "Failed", "reason": "Evicted", "message": "The node was low on resource: memory."}
    else:
        pod["log"] = result(experiment)
        pod["status"] = {"phase": "Succeeded", "containerStatuses": [
            {"name": "trial", "state": {"terminated": {"exitCode": 0, "reason": "Completed"}}}]}
    call("POST", "/api/v1/namespaces/%s/pods" % a.ns, pod)


def main():
    known = set()
    while True:
        maps = {m["metadata"]["name"]: m["data"] for m in call("GET", "/api/v1/namespaces/%s/configmaps" % a.ns)["items"]}
        for job in call("GET", "/apis/batch/v1/namespaces/%s/jobs" % a.ns)["items"]:
            name = job["metadata"]["name"]
            if name in known or name not in maps:
                continue
            known.add(name)
            print(job["spec"]["completions"], flush=True)
            for i in range(job["spec"]["completions"]):
                run(job, i, maps[name][str(i)])
        time.sleep(0.05)


p = argparse.ArgumentParser()
p.add_argument("url")
p.add_argument("ns")
p.add_argument("--evict", type=int, default=0)
p.add_argument("--escape", action="store_true")
a = p.parse_args()
main()
