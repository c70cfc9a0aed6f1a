# SPDX-License-Identifier: GPL-2.0-only
"""A model of the final reads of chaos, which it repeats until the system has settled (observe/workload/final.c)."""
from collections import Counter

EVERY, LIMIT, QUIET, UNRESPONSIVE, DECLINED = 0.5, 30, 3, 10, 1.5


def ranges(values):
    found = []
    for value in sorted(values):
        if found and found[-1][1] == value - 1:
            found[-1][1] = value
        else:
            found.append([value, value])
    return found


def read(world, workload, node, attempt):
    """Returns the count of each value on the server that the clients of `node` use, 'declined' or 'unresponsive'."""
    process, replies = world.processes[workload['target'] or node], []
    if process.alive and process.held is None:
        process.node.request({'api': 'kv', 'op': 'list', 'workload': workload['name'], 'value': None},
                             lambda status, values: replies.extend((values, status)))
    event = {'workload': workload['name'], 'node': node, 'attempt': attempt}
    if not replies or replies[0] is None:
        declined = bool(replies) and (replies[1] == 'follower' or not world.s.get('followers'))
        world.record('final', ok=False, error='refused', no_replica=declined, **event)
        return 'declined' if declined else 'unresponsive'
    values = Counter(replies[0])
    world.record('final', ok=True, values=ranges(values), duplicates=ranges(v for v in values if values[v] > 1), **event)
    return values


class Settling:
    def __init__(self, world, workload):
        self.world, self.workload, self.start = world, workload, world.now
        self.expected = {a.value for a in world.truth.attempts if a.workload == workload['name'] and a.op == 'add' and
                         a.outcome == 'ok'} | {v for name, v in world.truth.found if name == workload['name']}
        self.last, self.changed, self.pause = {}, None, 0

    def needs_another_read(self, attempt):
        world, settle = self.world, self.world.s['settle']
        results = {node: read(world, self.workload, node, attempt) for node in self.workload['nodes']}
        sets = {node: r for node, r in results.items() if isinstance(r, Counter)}
        if any(self.last.get(node, r) != r for node, r in sets.items()):
            self.pause = max(self.pause, world.now - (self.changed or self.start))
            self.changed = world.now
        self.last.update(sets)
        waited, quiet = world.now - self.start, world.now - (self.changed or self.start)
        differ = len({frozenset(r.items()) for r in sets.values()}) > 1
        missing = any(not self.expected <= r.keys() for r in sets.values())
        at_limit = waited >= (LIMIT if settle is None else settle)
        if not at_limit and (settle is not None or differ or missing and quiet < QUIET or
                             ('unresponsive' in results.values() or not sets) and waited < UNRESPONSIVE or
                             'declined' in results.values() and waited < DECLINED):
            return True
        changing = bool(self.changed) and quiet < max(QUIET, 1.5 * self.pause * at_limit) and (differ or missing)
        world.record('settle', workload=self.workload['name'], changing=changing, partial=False)
        world.truth.read_until[self.workload['name']] = world.now
        return False


def settle(world):
    world.run_until(world.now + 0.01)
    start, attempt = world.now, 0
    pending = [Settling(world, w) for w in world.truth.workloads('kv')]
    while pending:
        world.run_until(start + attempt * EVERY + 1e-9)
        attempt += 1
        pending = [p for p in pending if p.needs_another_read(attempt)]
