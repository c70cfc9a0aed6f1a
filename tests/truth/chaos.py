# SPDX-License-Identifier: GPL-2.0-only
"""The program under test."""
import functools
import json
import os
import subprocess
import tempfile
import threading

from virtual.harness import simulate

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
OUTPUT = os.path.join(ROOT, os.environ.get('O', '.output'))
PROGRAM = os.path.abspath(os.environ.get('CHAOS', os.path.join(OUTPUT, 'chaos')))

encode = json.JSONEncoder(separators=(',', ':'), check_circular=False).encode


class Failed(Exception):
    """chaos gave no verdict."""


def call(*args, timeout=500, beside=None):
    """
    Returns the JSON that a command prints. Its exit status is the verdict, so it is ignored here. `beside(process)` runs in
    a thread meanwhile.
    """
    with subprocess.Popen([PROGRAM, *args], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        if beside:
            threading.Thread(target=beside, args=[process], daemon=True).start()
        try:
            out, errors = process.communicate(timeout=timeout)
        finally:
            process.kill()
    try:
        return json.loads(out)
    except ValueError:
        raise Failed(f"chaos {args[0]}: exit status {process.returncode}: {errors.strip()[-1000:]}") from None


@functools.cache
def table(name):
    """Returns the rows of the table of 'metrics' or of 'findings'."""
    return call('help', name, '--json')


def scratch():
    return tempfile.TemporaryDirectory(prefix='chaos-truth-', dir='/dev/shm' if os.access('/dev/shm', os.W_OK) else None)


def report(header, body, directory):
    with open(os.path.join(directory, 'events.jsonl'), 'w', encoding='utf-8') as f:
        f.write(encode(header) + '\n' + body)
    return call('report', '--json', directory)


class Run:
    """A record and its summary.json."""

    def __init__(self, header, body, summary):
        self.header, self.body, self.summary = header, body, summary
        self.covered = set()

    def findings(self, name):
        return [f['text'] for f in self.summary.get('finding_details', []) if f['id'] == name]

    def judge(self, **changes):
        """Returns the summary of the same record with other fields in its event "run", such as `expect`."""
        with scratch() as directory:
            return report({**self.header, **changes}, self.body, directory)

    def cover(self, name, how='value'):
        """A property that has compared a metric or a finding by itself says so to the coverage gate."""
        self.covered.add((name, how))


def run_virtual(s, directory=None):
    """Returns the truth and the Run."""
    if not directory:
        with scratch() as temporary:
            return run_virtual(s, temporary)
    events, t = simulate(s)
    body = '\n'.join(map(encode, events[1:])) + '\n'
    return t, Run(events[0], body, report(events[0], body, directory))
