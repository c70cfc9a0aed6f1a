# SPDX-License-Identifier: GPL-2.0-only
"""Writes, reads and replicas."""
from collections import Counter, defaultdict

from compare import UNKNOWN, metric, one_of
from scenario import add_episode, add_fault, add_nodes, add_workload, family, isolate, uniform
from truth import fact, operations


@family(weight=2)
def replication(rng, s):
    """Every node accepts writes, and replicates them."""
    add_nodes(s, rng.randint(2, 3))
    s['duration'] = 6 if s['real'] else rng.randint(8, 16)
    add_workload(s, 'kv', s['servers'], rate=rng.choice([15, 30]), reads=rng.choice([0.1, 0.5]))
    if rng.random() < 0.6:
        add_fault(s, 'partition', uniform(rng, 1, 2), uniform(rng, 1, s['duration'] - 4), sides=isolate(s, 'n1'))
    if rng.random() < 0.4:
        add_episode(s, 'lag', ['n1'], seconds=uniform(rng, 0.1, 2))
    if rng.random() < 0.3:
        add_episode(s, 'drop', ['n1'], 1, 3, ratio=0.3)


@fact
def acked(t):
    """Returns when each (workload, value) was acknowledged to its client."""
    return {(a.workload, a.value): a.ended for a in t.attempts if a.op == 'add' and a.outcome == 'ok'}


@fact
def replicas(t, time):
    """Returns for each server how often it had each (workload, value) at that time."""
    found = defaultdict(Counter)
    for e in t.entries('apply'):
        if e.t <= time:
            found[e.node][e.workload, e.value] += e.copies
    return {node: +found[node] for node in t.s['servers']}


@metric('writes.acked')
def _(t):
    return len(acked(t)) if t.workloads('kv') else one_of(0, UNKNOWN)


@metric('writes.attempted')
def _(t):
    return sum(o[0].op == 'add' for o in operations(t)) if t.workloads('kv') else one_of(0, UNKNOWN)
