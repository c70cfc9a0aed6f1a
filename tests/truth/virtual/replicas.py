# SPDX-License-Identifier: GPL-2.0-only
"""
A model of the samples of replicas (observe/workload/replica.c). It reads the state of the servers directly, so it takes no time and adds
no load. The real search for the oldest missing write runs only with real packets.
"""
from virtual.world import ns

EVERY, BACKOFF, BATCH, INDETERMINATE = 0.1, 3, 0.05, 16


class Ledger:
    """The acknowledged writes of a workload, by the node of their client, as [first time, last time, last value, last value that was not retried]."""

    def __init__(self, world, spec):
        self.attempts, self.name, self.seen = world.truth.attempts, spec['name'], 0
        self.batches, self.indeterminate = {node: [] for node in spec['nodes']}, []

    def update(self):
        for a in self.attempts[self.seen:]:
            if a.workload == self.name and a.op == 'add' and a.outcome == 'unknown':
                self.indeterminate.append(a.value)
            elif a.workload == self.name and a.op == 'add' and a.outcome == 'ok':
                batches = self.batches[a.node]
                in_order = a.value if not a.number else batches[-1][3] if batches else None
                if not batches or a.ended - batches[-1][0] >= BATCH:
                    batches.append([a.ended])
                batches[-1][1:] = a.ended, a.value, in_order
        self.seen = len(self.attempts)


class Sampler:
    def __init__(self, world, spec, node, ledger):
        self.world, self.spec, self.node, self.ledger = world, spec, node, ledger
        self.server = spec['target'] or node
        self.lacks = {}  # by the node of the writes: the position of the oldest batch that the server lacked
        self.search_from = dict.fromkeys(spec['nodes'], 0)
        self.cursor = 0
        world.at(0.02, self.sample)

    def responds(self):
        process, faults = self.world.processes[self.server], self.world.network.faults
        read = {'api': 'kv', 'op': 'read', 'workload': self.spec['name']}
        return (process.alive and process.held is None and not process.node.store.refuses('reads') and
                not faults.get((self.node, self.server)) and not faults.get((self.server, self.node)) and
                not any(e['from'] <= self.world.now < e['to'] and all(e.get(k, v) == v for k, v in read.items())
                        for what in ('hang', 'errors', 'silent') for e in process.node.episodes(what)))

    def oldest_missing(self, origin, values):
        """Returns the times of the oldest batch that the server lacks, and the missing value."""
        def lacked(batch):
            return [v for v in batch[2:] if v is not None and values[v] <= 0]

        batches = self.ledger.batches[origin]
        lagged = self.lacks.pop(origin, None) is not None
        if batches and (lagged or lacked(batches[-1])):
            start = self.search_from[origin]
            start = start if not start or not lacked(batches[start - 1]) else 0
            for i in range(start, len(batches)):
                if lacked(batches[i]):
                    self.lacks[origin] = self.search_from[origin] = i
                    return *batches[i][:2], lacked(batches[i])[0]
        self.search_from[origin] = max(0, len(batches) - 1)
        return None

    def sample(self):
        world = self.world
        if world.now >= world.s['duration']:
            return
        if not self.responds():
            world.after(BACKOFF * EVERY, self.sample)
            return
        values = world.processes[self.server].node.store.values[self.spec['name']]
        self.ledger.update()
        missing = [b for b in (self.oldest_missing(n, values) for n in self.search_from) if b]
        event = {'has_until_ns': ns(min([world.now] + [b[0] for b in missing]))}
        if missing:
            _, acked, value = min(missing, key=lambda b: b[1])
            event.update(lacks_from_ns=ns(acked), lacks=value, lacked_ns=ns(world.now))
        unknown = self.ledger.indeterminate
        self.cursor = max(self.cursor, len(unknown) - INDETERMINATE)
        if self.cursor < len(unknown):
            self.cursor += 1
            if values[unknown[self.cursor - 1]] > 0:
                event['found'] = unknown[self.cursor - 1]
                world.truth.found.add((self.spec['name'], event['found']))
        world.truth.sampling_reads += len(missing)
        world.record('replica', workload=self.spec['name'], node=self.node, reads=len(missing), **event)
        world.after(EVERY, self.sample)


def start(world):
    for spec in world.truth.workloads('kv'):
        ledger = Ledger(world, spec)
        for node in spec['nodes']:
            Sampler(world, spec, node, ledger)
