# SPDX-License-Identifier: GPL-2.0-only
"""A model of the final reads of chaos, which it repeats until the system has settled."""
from collections import Counter

EVERY, LIMIT, QUIET = 0.5, 30, 3


def ranges(values):
    found = []
    for value in sorted(values):
        if found and found[-1][1] == value - 1:
            found[-1][1] = value
        else:
            found.append([value, value])
    return found


def read(world, workload, node, attempt):
    """Returns how often each value is on the server that the clients of `node` use, or None."""
    process, replies = world.processes[workload['target'] or node], []
    if process.alive and process.held is None:
        process.node.request({'face': 'kv', 'op': 'list', 'workload': workload['name'], 'value': None},
                             lambda _, values: replies.append(values))
    values = Counter(replies[0]) if replies and replies[0] is not None else None
    result = {'ok': False, 'error': 'Connection refused'} if values is None else {'ok': True, 'values': ranges(values)}
    world.record('final', workload=workload['name'], node=node, attempt=attempt, **result)
    return values


def settle(world):
    t, start = world.truth, world.now
    limit, quiet = (world.s['settle'],) * 2 if world.s['settle'] is not None else (LIMIT, QUIET)
    pending = {w['name']: (w, None, start) for w in t.workloads('kv')}
    acked = {name: {a.value for a in t.attempts if a.workload == name and a.op == 'add' and a.outcome == 'ok'}
             for name in pending}
    attempt = 0
    while pending:
        world.run_until(start + 0.01 + attempt * EVERY)
        attempt += 1
        for name, (workload, before, changed) in list(pending.items()):
            replicas = [read(world, workload, node, attempt) for node in workload['nodes']]
            changed = changed if replicas == before else world.now
            equal = replicas[0] is not None and all(r == replicas[0] for r in replicas)
            pending[name] = (workload, replicas, changed)
            if world.now - start >= limit or equal and (acked[name] <= replicas[0].keys() or world.now - changed >= quiet):
                del pending[name]
