#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""ci_job.py github|gitlab|workflow [INPUT=VALUE...]: turns the CI definitions of chaos/ci into something that runs here.

github and gitlab print the steps of the action or the component as one shell script, which treats them as a runner does.
workflow prints the action as a reusable workflow, because actionlint does not check the steps of an action.
"""
import re
import shlex
import sys
from pathlib import Path

import yaml

CI = Path(__file__).resolve().parents[2] / "chaos/ci"


def inputs_of(declared):
    given = dict(argument.split("=", 1) for argument in sys.argv[2:])
    assert given.keys() <= declared.keys(), f"unknown inputs: {given.keys() - declared.keys()}"
    return {name: given[name] if name in given else x["default"] for name, x in declared.items()}


def exports(variables, pattern, values):
    return "".join(f"export {name}={shlex.quote(re.sub(pattern, lambda m: values[m[1]], value))}\n"
                   for name, value in variables.items())


def github(action):
    values = {f"inputs.{name}": value for name, value in inputs_of(action["inputs"]).items()}
    values["github.action_repository"] = "owner/chaos"
    print("status=0")
    for step in action["runs"]["steps"]:
        terms = step.get("if", "").split(" && ")
        assert set(terms) <= {"", "always()", "inputs.experiment != ''"}, terms
        if "run" not in step or ("if" in step and not values["inputs.experiment"]):
            continue
        print("(" if "always()" in terms else "[ $status != 0 ] || (")
        print(exports(step["env"], r"\$\{\{ (\S+) \}\}", values), end="")
        print('[ ! -s "$GITHUB_PATH" ] || PATH=$(cat "$GITHUB_PATH"):$PATH')
        print(f"bash --noprofile --norc -eo pipefail -c {shlex.quote(step['run'])}\n) || status=$?")
    print("exit $status")


def gitlab():
    header, jobs = yaml.safe_load_all((CI / "gitlab-ci.yml").read_text())
    (job,) = jobs.values()
    print("set -e")
    print(exports(job["variables"], r"\$\[\[ inputs\.(\S+) \]\]", inputs_of(header["spec"]["inputs"])), end="")
    print("".join(job["script"]))


def workflow(action):
    inputs = {name: {**x, "type": "string"} for name, x in action["inputs"].items()}
    outputs = {name: x["value"] for name, x in action["outputs"].items()}
    job = {"runs-on": "ubuntu-24.04", "outputs": outputs, "steps": action["runs"]["steps"]}
    yaml.safe_dump({"on": {"workflow_call": {"inputs": inputs}}, "jobs": {"action": job}}, sys.stdout)


if sys.argv[1] == "gitlab":
    gitlab()
else:
    {"github": github, "workflow": workflow}[sys.argv[1]](yaml.safe_load((CI / "action/action.yml").read_text()))
