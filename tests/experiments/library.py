#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""Runs the examples of the library, each with its bug and its cure, checks their verdicts, and prints TAP.

All that it knows about an example is in that example's file: see "Adding an example" in tests/README.md.
The run directories are kept in .output/test-runs/library until the next time.
"""
import argparse
import concurrent.futures
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = Path(os.environ.get("O", ROOT / ".output")).resolve()
CHAOS = os.environ.get("CHAOS", str(OUTPUT / "chaos"))
SETUPS = ROOT / "tests/experiments/setups"
TABLE = ROOT / "chaos/docs/outcomes.md"
SKIP = 77


class Example:
    def __init__(self, listed):
        self.name = listed["name"]
        self.needs = listed["needs"]
        text = (ROOT / "chaos/experiments" / f"{self.name}.yaml").read_text()
        source = yaml.safe_load(text)
        self.notes = source["metadata"].get("annotations", {})
        self.faults = source["spec"].get("faults", [])
        # An example that says what prevents its failure must fail.
        self.verdicts = {"bug": self.notes.get("verdict", "fail" if listed["cure"] else "pass")}
        if listed["has_cure"]:
            self.verdicts["cure"] = "pass"
        self.fails = self.notes.get("fails", "").split()
        self.setup = [SETUPS / self.notes["setup"]] if "setup" in self.notes else []
        if not self.setup and (SETUPS / self.name).exists():
            self.setup = [SETUPS / self.name]


class Run:
    def __init__(self, example, variant, number):
        self.example, self.variant = example, variant
        self.directory = OUTPUT / "test-runs/library" / f"{example.name}-{variant}-{number}"
        self.log = Path(f"{self.directory}.out")
        self.summary = {}
        self.skipped = False

    def execute(self):
        command = [*self.example.setup, CHAOS, "run", "--out", self.directory, "--example", self.example.name]
        if self.variant == "cure":
            command += ["--set", "cure=true"]
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.parent.mkdir(parents=True, exist_ok=True)
        with self.log.open("w") as log:
            status = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=False).returncode
        if (self.directory / "summary.json").exists():
            self.summary = json.loads((self.directory / "summary.json").read_text())
        else:
            self.skipped = status == SKIP
        return self

    def judged(self):
        """Returns the expectations and the defaults by their metric, with its window."""
        return {re.split(r" *[<>=!]", x["expr"])[0]: x
                for x in self.summary.get("defaults", []) + self.summary.get("expectations", [])}

    def failed(self):
        return [metric for metric, x in self.judged().items() if x["verdict"] == "fail"]

    def problem(self):
        """Says how this run differs from what its example promises, or returns None."""
        expected = self.example.verdicts[self.variant]
        if self.summary.get("status") != "complete":
            return "the run did not complete"
        if self.summary["verdict"] != expected:
            return f"expected the verdict {expected}, found {self.summary['verdict']}"
        for metric in self.example.fails if expected == "fail" else []:
            if not any(failed.split()[0] == metric for failed in self.failed()):
                return f"{metric} did not fail"
        return None

    def value(self, metric):
        """Returns an expectation's result as the report prints it, or else a field of the summary."""
        # The number that has violated an invariant is only in its finding.
        invariant = re.fullmatch(r"invariants\[(.*)\]\.verdict", metric)
        for finding in self.summary["findings"] if invariant else []:
            if found := re.match(rf"Invariant {re.escape(invariant[1])} was violated .*?(expected .*?, found [\d.]*\d)", finding):
                return f"fail: {found[1]}"
        if metric in self.judged():
            return self.judged()[metric]["found"]
        x = self.summary
        for key, name in re.findall(r"(\w+)(?:\[([^]]*)\])?", metric):
            x = (x or {}).get(key)
            if name:
                x = next((element for element in x or [] if element.get("name") == name), None)
        return f"{x:.{2 if x < 10 else 0}f}" if isinstance(x, float) else x if x is None else str(x)


def span(values):
    """Returns the range of values that differ only in their number, or else all that occur."""
    values = sorted({"unknown" if v is None else v for v in values})
    parts = [re.fullmatch(r"(.*?)(\d[\d,.]*)(\D*)", v) for v in values]
    if len(values) == 1 or not all(parts) or len({(p[1], p[3]) for p in parts}) > 1:
        return " or ".join(values)
    parts.sort(key=lambda p: float(p[2].replace(",", "")))
    return f"{parts[0][1]}{parts[0][2]}–{parts[-1][2]}{parts[0][3]}"


def metrics_to_show(example, runs):
    """Those of `shows`, or else those that must fail, or else those that the example expects something of."""
    judged = [metric for run in runs for metric in run.judged()]
    own = [re.split(r" *[<>=!]", x["expr"])[0] for x in runs[0].summary.get("expectations", [])]
    names = example.notes.get("shows", "").split() or example.fails
    return [next((metric for metric in judged if metric.split()[0] == name), name) for name in names] or own


def seen(runs, metrics):
    if not runs:
        return "–"
    verdicts = [run.summary.get("verdict", "no verdict") for run in runs]
    counts = ", ".join(f"**{v}** {verdicts.count(v)}/{len(runs)}" for v in sorted(set(verdicts)))
    values = {metric: [run.value(metric) for run in runs if run.summary] for metric in metrics}
    return "; ".join([counts] + [f"`{metric}` {span(v)}" for metric, v in values.items() if any(v)])


def version(package):
    """Returns the upstream version of an installed Debian package, whose name may be a pattern."""
    lines = subprocess.run(["dpkg-query", "-Wf", "${Version}\n", package], capture_output=True, text=True,
                           check=False).stdout.split()
    return re.match(r"(?:\d+:)?([\d.]*\d)", lines[-1])[1] if lines else "?"


def system(example, runs):
    """In `system`, {NAME} is the version that the setup has printed for NAME, or else that of the Debian package."""
    printed = dict(re.findall(r"^# version of (\S+): (.*)$", runs[0].log.read_text(), re.M))
    text = example.notes.get("system") or ", ".join(f"{p} {{{p}}}" for p in example.needs)
    return re.sub(r"\{(.*?)\}", lambda m: printed.get(m[1]) or version(m[1]), text)


def faults(example, runs):
    """Returns the faults as they are written. With variables, they are as they ran, which also expands their roles."""
    path = next((run.directory / "experiment.yaml" for run in runs if run.summary), None)
    if not path:
        return "?"
    texts = []
    for fault in yaml.safe_load(path.read_text())["spec"].get("faults", []) if "${" in str(example.faults) else example.faults:
        keys = {key: value for key, value in fault.items() if key not in ("name", "at", "for")}
        text = yaml.safe_dump(keys, default_flow_style=True, sort_keys=False, width=1000).strip()[1:-1]
        texts.append(f"`{text}`" + (f" for {fault['for']}" if "for" in fault else ""))
    return "; ".join(texts)


def row(example, runs):
    bug, cure = ([run for run in runs if run.variant == variant] for variant in ("bug", "cure"))
    metrics = metrics_to_show(example, bug)
    expected = example.notes.get("expected", f"The verdict is {example.verdicts['bug']}.")
    if "source" in example.notes:
        expected += f" ({example.notes['source']})"
    cells = [f"`{example.name}`", system(example, bug), faults(example, bug), expected, seen(bug, metrics), seen(cure, metrics)]
    return "| " + " | ".join(" ".join(cell.split()).replace("|", "\\|") for cell in cells) + " |"


def write_row(name, text, names):
    """Replaces the row of an example, and keeps the rows of the other examples that still exist."""
    lines = TABLE.read_text().splitlines()
    rows = {line.split("`")[1]: line for line in lines if line.startswith("| `")} | {name: text}
    head = [line for line in lines if not line.startswith("| `")]
    TABLE.write_text("\n".join(head + [rows[n] for n in sorted(rows) if n in names]) + "\n")


def runs_in_table(name):
    """Returns the number of runs in the row of an example: the lower one of bug and cure, or 0 without a row."""
    line = next((line for line in TABLE.read_text().splitlines() if line.startswith(f"| `{name}` |")), "")
    return min(map(int, re.findall(r"\*\* \d+/(\d+)", line)), default=0)


def report(number, example, variant, runs):
    """Prints one result of TAP, and returns whether it is a success."""
    wrong = [run for run in runs if run.problem()]
    print(f"{'not ok' if wrong else 'ok'} {number} - {example.name}, {variant}:",
          f"{example.verdicts[variant]} in {len(runs) - len(wrong)} of {len(runs)} runs")
    for run in wrong:
        for line in [f"{run.directory}: {run.problem()}", *run.log.read_text().splitlines()[-30:]]:
            print(f"# {line}")
    return not wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="the examples to run (default: all)")
    parser.add_argument("--runs", type=int, default=os.environ.get("RUNS", "5"), help="of each (default: $RUNS, or 5)")
    parser.add_argument("--jobs", type=int, default=1, help="runs at the same time (default: 1)")
    parser.add_argument("--write", action="store_true", help=f"replace their rows in {TABLE.relative_to(ROOT)}")
    parser.add_argument("--missing", action="store_true", help="run only those whose row is missing or has fewer runs")
    args = parser.parse_args()
    listed = {x["name"]: x for x in json.loads(subprocess.check_output([CHAOS, "examples", "--json"]))}
    for name in set(args.names) - set(listed):
        parser.error(f"no example {name}; `chaos examples` lists them")
    if args.runs < 1 or args.jobs < 1:
        parser.error("--runs and --jobs must be at least 1")
    examples = [Example(listed[name]) for name in dict.fromkeys(args.names or listed)
                if not args.missing or runs_in_table(name) < args.runs]

    sys.stdout.reconfigure(line_buffering=True)
    results = []
    pool = concurrent.futures.ThreadPoolExecutor(args.jobs)
    try:
        started = [[pool.submit(Run(example, variant, number + 1).execute)
                    for number in range(args.runs) for variant in example.verdicts] for example in examples]
        for example, futures in zip(examples, started):
            runs = [future.result() for future in futures]
            if all(run.skipped for run in runs):
                results.append(True)
                print(f"ok {len(results)} - {example.name} # SKIP {runs[0].log.read_text().splitlines()[-1]}")
                continue
            for variant in example.verdicts:
                results.append(report(len(results) + 1, example, variant, [r for r in runs if r.variant == variant]))
            text = row(example, runs)
            print(f"# {text}")
            # A wrong verdict is written too, since the table says what was seen.
            if args.write and any(run.summary for run in runs):
                write_row(example.name, text, listed)
    finally:
        pool.shutdown(cancel_futures=True)
    print(f"1..{len(results)}")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
