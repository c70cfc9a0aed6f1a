# SPDX-License-Identifier: GPL-2.0-only
"""Thundering herds."""
from compare import ANY, metric, one_of
from scenario import add_fault, add_nodes, add_workload, family, isolate, uniform


@family()
def overload(rng, s):
    """Clients that may retry are cut off from a server with a queue."""
    add_nodes(s, 1, 1)
    s['duration'], s['traffic'] = 8 if s['real'] else rng.randint(16, 22), 0.1
    s['queue'] = {'workers': 1, 'seconds': rng.choice([0.005, 0.04]), 'limit': 1000}
    add_workload(s, 'http', ['c1'], 'n1', clients=100, rate=15, timeout=0.5, connections='new',
                 retry={'policy': rng.choice(['none', 'immediate', 'fixed', 'full-jitter']), 'attempts': 3})
    add_fault(s, 'partition', s['duration'] / 4, uniform(rng, 1, s['duration'] / 4), sides=isolate(s, 'n1'))


@metric('herd.metastable')
def _(t):
    """Without a queue, no load can keep the service overloaded."""
    return ANY if t.s['queue'] else one_of(False, None)
