# SPDX-License-Identifier: GPL-2.0-only
"""
Runs a scenario in a lab of chaos, with its real clients and faults.

The servers' logs are the truth. What only a client can know, such as when a response arrived, has to come from the record;
areas/wire.py checks each such statement against the logs.
"""
import json
import os
import pathlib
import signal
import threading
import time
from types import SimpleNamespace

import chaos
import scenario
from real.experiment import experiment
from real.server import TICK, read_log
from truth import Attempt, Fault, Truth

MIN_SLACK = 0.01


class Lateness(threading.Thread):
    """Measures how long a process waits for a CPU, also in a scenario whose servers are paused or dead."""

    def __init__(self):
        super().__init__(daemon=True)
        self.worst, self.stop = 0, threading.Event()
        self.start()

    def run(self):
        last = time.monotonic()
        while not self.stop.wait(TICK):
            now = time.monotonic()
            self.worst, last = max(self.worst, now - last - TICK), now


def seconds(ns):
    return None if ns is None else ns / 1e9


def add_clients(t, events):
    targets = {w['name']: w['target'] for w in t.s['workloads']}
    for e in events:
        if e['type'] == 'op':
            t.attempts.append(Attempt(
                e['workload'], e['client'], e['node'], targets[e['workload']] or e['node'], e['op'], e.get('value'),
                e['intent'], e.get('attempt', 0), seconds(e['intended_ns']), seconds(e.get('invoke_ns')),
                seconds(e['t_ns']), e['outcome'], e.get('cause'), e.get('status'), e.get('found'), e.get('conn', False)))
        elif e['type'] == 'probe':
            t.probes[e['probe']].append((seconds(e['send_ns']), seconds(e['t_ns']), e.get('cause')))
        elif e['type'] == 'stall':
            t.stalls.append((e['workload'], max(0, seconds(e['from_ns'])), seconds(e['t_ns'])))
        elif e['type'] == 'impairment':
            scenario.add_impairment(t.s, e['kind'], e.get('fault'), seconds(e['from_ns']), seconds(e['to_ns']))
        elif e['type'] == 'phase' and e['phase'] == 'final':
            t.end = seconds(e['t_ns'])
    t.attempts.sort(key=lambda a: a.ended)
    t.finished = seconds(next(e['t_ns'] for e in reversed(events) if e['type'] == 'final' or e.get('phase') == 'final'))


def windows_of(t, spec):
    """A window does not happen if chaos gets no CPU in all of it. The record must then say so."""
    missed = [i for i in t.s['impairments'] if i['kind'] == 'window_missed' and i['fault'] == spec['name']]
    return [(start, end) for start, end in scenario.windows(t.s, spec)
            if not any(i['from'] <= start + 1e-6 and end - 1e-6 <= i['to'] for i in missed)]


def add_log(t, directory):
    for node in t.s['servers']:
        t.log += read_log(os.path.join(directory, node + '.log'))
    for f in t.s['faults']:
        for window in windows_of(t, f):
            kinds = {'kill': ['killed'], 'pause': ['paused', 'resumed']}.get(f['kind'], [])
            t.log += [SimpleNamespace(t=at, node=f['target'], kind=kind) for kind, at in zip(kinds, window)]
    t.log.sort(key=lambda e: e.t)


def server_lateness(t):
    pauses = t.entries('paused')
    return max((e.seconds for e in t.entries('late') if e.t < t.finished and
                not any(p.node == e.node and e.t - e.seconds - 2 * TICK < p.t < e.t for p in pauses)), default=0)


def was_hit(t, spec, windows):
    """Returns None if the logs cannot tell."""
    edges = scenario.edges(spec)
    if spec['no_hits'] or not windows:
        return False
    if not edges:
        return True
    if spec['kind'] == 'loss':  # it may have dropped no packet
        return None
    packets = [(e.t, e.t, (e.node, e.peer)) for e in t.entries('sent')]
    packets += [(a.sent, a.sent, (a.node, a.server)) for a in t.attempts if a.sent]
    packets += [(a.sent, a.ended, (a.server, a.node)) for a in t.attempts if a.outcome == 'ok']
    # Another fault may have dropped the packet first.
    others = [w for f in t.s['faults'] if f is not spec for w in scenario.windows(t.s, f)]
    return any(edge in edges and any(start + t.slack < first and last < end - t.slack for start, end in windows) and
               not any(start - t.slack < last and first < end + t.slack for start, end in others)
               for first, last, edge in packets) or None


def stall(process, record, length):
    while process.poll() is None and not (record.exists() and b'"armed"' in record.read_bytes()):
        time.sleep(0.05)
    process.send_signal(signal.SIGSTOP)
    time.sleep(length)
    process.send_signal(signal.SIGCONT)


def run_real(s, directory=None):
    """Returns the truth and the Run."""
    if not directory:
        with chaos.scratch() as temporary:
            return run_real(s, temporary)
    directory = os.path.abspath(directory)
    for name, content in (('scenario.json', s), ('experiment.yaml', experiment(s, directory))):
        with open(os.path.join(directory, name), 'w', encoding='utf-8') as f:
            json.dump(content, f, indent=1)
    lateness = Lateness()
    command = ['explore', '--links', '--hold', '2s', '--jobs', '2'] if s['sweep'] else ['run']
    try:
        summary = chaos.call(*command, '--json', '-o', os.path.join(directory, 'run'), os.path.join(directory, 'experiment.yaml'),
                             beside=s.get('stall') and (lambda p: stall(p, pathlib.Path(directory, 'run', 'events.jsonl'), s['stall'])))
    finally:
        lateness.stop.set()
    t = Truth({**s, 'impairments': []})
    if s['sweep']:
        add_log(t, directory)
        t.slack = MIN_SLACK + 2 * max([lateness.worst] + [e.seconds for e in t.entries('late')])
        return t, chaos.Run(None, None, summary)
    with open(os.path.join(directory, 'run', 'events.jsonl'), encoding='utf-8') as f:
        header, body = json.loads(f.readline()), f.read()
    events = [json.loads(line) for line in body.splitlines()]

    add_clients(t, events)
    add_log(t, directory)
    # A message can wait for a CPU at its sender, and again at its receiver. A worker can be held up alone, such as on one CPU.
    t.slack = MIN_SLACK + 2 * max(lateness.worst, server_lateness(t), seconds(events[-1]['recorder']['held_up_ns'] or 0),
                                  *(end - start for _, start, end in t.stalls))
    for spec in s['faults']:
        windows = windows_of(t, spec)
        t.faults[spec['name']] = Fault(spec, windows, was_hit(t, spec, windows), hits=None, edges=None)
    return t, chaos.Run(header, body, summary)
