# SPDX-License-Identifier: GPL-2.0-only
"""Requests, latency, availability and recovery."""
from compare import UNKNOWN, metric
from scenario import add_episode, add_fault, add_nodes, add_workload, family, isolate, uniform


@family(weight=2)
def web(rng, s):
    """An HTTP server that fails, hangs or is slow for a while, with or without a fault."""
    add_nodes(s, 1, 1)
    s['duration'] = 7 if s['real'] else rng.randint(10, 25)
    add_workload(s, 'http', ['c1'], 'n1', clients=rng.choice([1, 10]), rate=rng.choice([10, 25]), timeout=0.5,
                 arrival=rng.choice(['even', 'poisson']))
    at, length = uniform(rng, 2, 3), uniform(rng, 1, s['duration'] / 3)
    if rng.random() < 0.7:
        add_fault(s, 'partition', at, length, sides=isolate(s, 'n1'))
    if rng.random() < 0.6:
        what, parameters = rng.choice([('errors', {'status': 500}), ('hang', {}), ('slow', {'seconds': 0.2})])
        add_episode(s, what, ['n1'], at, at + 2 * length, ratio=rng.choice([0.1, 0.5, 1]), **parameters)


@metric('requests.sent')
def _(t):
    if not t.workloads('http'):
        return UNKNOWN
    return sum(a.op == 'request' and a.sent is not None for a in t.attempts)
