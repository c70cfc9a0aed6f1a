# SPDX-License-Identifier: GPL-2.0-only
"""The faults: their schedule, what they do to a packet or a process, and their events."""
import scenario
from truth import Fault
from virtual.world import Process, ns

HITS = ('dropped', 'delayed', 'reordered', 'duplicated', 'corrupted', 'shaped', 'reset', 'rejected', 'marked',
        'ttl_changed', 'answered', 'overflowed')
MECHANISM = 'tcx, BPF drop'


class Injector:
    def __init__(self, world, spec):
        self.world, self.spec, self.name = world, spec, spec['name']
        self.edges = scenario.edges(spec)
        self.truth = world.truth.faults[self.name] = Fault(spec, scenario.windows(world.s, spec))
        self.rng = world.rng(self.name)
        self.lapses = [(i['from'], i['to']) for i in world.s['impairments'] if i['fault'] in (None, self.name)]
        for occurrence, (start, end) in enumerate(self.truth.windows):
            world.at(start, self.arm, occurrence)
            world.at(end, self.clear, occurrence)
        for start in spec.get('vacant', []):
            world.at(start, self.skip, start)

    def describe(self):
        """Returns its entry in the event "run"."""
        spec = self.spec
        entry = {'name': self.name, 'parts': [spec['kind']], 'windows': [[ns(a), ns(b)] for a, b in self.truth.windows],
                 'edges': self.edges, 'sides': spec.get('sides', []), 'mechanism': MECHANISM,
                 **{key: spec[key] for key in ('filtered', 'process', 'permanent') if spec.get(key)}}
        if not self.edges:
            entry.update(processes_of=[spec['target']], mechanism='command' if spec['kind'] == 'command' else 'signals')
        return entry

    def record(self, event, **fields):
        self.world.record('fault', fault=self.name, occurrence=self.occurrence, event=event, **fields)

    def skip(self, start):
        self.world.record('role_vacant', fault=self.name, from_ns=ns(start), to_ns=ns(start + self.spec['for']))

    def arm(self, occurrence):
        self.occurrence = occurrence
        self.record('armed')
        if self.spec['kind'] in ('command', 'disk latency'):  # the service has no disk and no operator
            self.hit()
        elif not self.edges:
            process = self.world.processes[self.spec['target']]
            if process.alive:
                self.hit()
            if self.spec['kind'] == 'kill':
                process.kill(self.name)
            else:
                process.pause()
        elif not self.spec['no_hits']:
            for edge in self.edges:
                self.world.network.faults.setdefault(edge, []).append(self)

    def clear(self, occurrence):
        self.occurrence = occurrence
        if self.spec['kind'] == 'kill':
            if not self.world.processes[self.spec['target']].alive and not self.spec.get('permanent'):
                Process(self.world, self.spec['target'])
                self.world.record('node', node=self.spec['target'], event='started')
        elif self.spec['kind'] == 'pause':
            self.world.processes[self.spec['target']].resume()
        elif self.spec['kind'] == 'command':
            start, end = self.truth.windows[occurrence]
            status = self.spec['status']
            self.world.record('action', fault=self.name, node=self.spec['target'], command='promote', from_ns=ns(start),
                              to_ns=ns(end), status=status, error=f'exit status {status}' if status else None,
                              output='first\nlast')
        elif not self.spec['no_hits']:
            for edge in self.edges:
                self.world.network.faults[edge].remove(self)
        syncs = {'syncs': self.spec['syncs'] * (occurrence + 1)} if 'syncs' in self.spec else {}
        self.record('cleared', **syncs, hits={k: self.truth.hits[k] for k in HITS},
                    edges=[{'from': a, 'to': b, **counts} for (a, b), counts in self.truth.edges.items()])

    def hit(self):
        self.truth.hit_in.add(self.occurrence)
        if not self.truth.hit:
            self.truth.hit, self.truth.first_hit = True, self.world.now
            self.record('first_hit')

    def apply(self, edge, size):
        """Returns the delay of a packet, or None if it is dropped."""
        now, spec = self.world.now, self.spec
        if any(start <= now < end for start, end in self.lapses):
            return 0
        counts = self.truth.edges.setdefault(
            edge, {'matched': 0, 'matched_bytes': 0, 'dropped': 0, 'delayed': 0, 'first_hit_ns': None, 'last_hit_ns': None})
        counts['matched'] += 1
        counts['matched_bytes'] += size
        if spec['kind'] == 'loss' and self.rng.random() >= spec['probability']:
            return 0
        counts.update(first_hit_ns=counts['first_hit_ns'] or ns(now), last_hit_ns=ns(now))
        self.hit()
        effect = 'delayed' if spec['kind'] == 'delay' else 'dropped'
        counts[effect] += 1
        self.truth.hits[effect] += 1
        return spec.get('latency')


def start(world):
    injectors = [Injector(world, spec) for spec in world.s['faults']]
    world.header['faults'] = [i.describe() for i in injectors]
    for i in world.s['impairments']:
        world.at(i['to'], record_impairment, world, i)
    windows = [w for i in injectors for w in i.truth.windows]
    if windows:
        world.at(min(a for a, _ in windows), lambda: world.record('phase', phase='fault'))
        world.at(max(b for _, b in windows), lambda: world.record('phase', phase='recovery'))


def record_impairment(world, i):
    world.record('impairment', kind=i['kind'], from_ns=ns(i['from']), to_ns=ns(i['to']), text='it was not in effect',
                 **({'fault': i['fault']} if i['fault'] else {}))
