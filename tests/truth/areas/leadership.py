# SPDX-License-Identifier: GPL-2.0-only
"""Claims, split brains and failovers."""
import itertools
from collections import namedtuple

from compare import UNKNOWN, between, metric
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, family, isolate, uniform
from truth import fact
from virtual.probes import RESOURCE

Claim = namedtuple('Claim', 'node epoch start end')


@family(weight=2)
def failover(rng, s):
    """The leader is isolated, and another node takes over."""
    add_nodes(s, 3)
    s['duration'], s['roles'] = 7 if s['real'] else rng.randint(10, 14), 0.1
    at, length = uniform(rng, 1, 2), uniform(rng, 2, s['duration'] / 2.5)
    add_fault(s, 'partition', at, length, sides=isolate(s, 'n1'))
    add_workload(s, 'kv', s['servers'], rate=24)
    add_episode(s, 'lead', ['n1'], 0, round(at + uniform(rng, 0.3, length + 2), 3), epoch=1, deposed=at,
                then=rng.choice(['refuse', 'hang', 'merge', 'keep', 'discard']))
    add_episode(s, 'lead', ['n2'], round(at + uniform(rng, 0.5, 1.5), 3), epoch=2)


@fact
def claims(t):
    found, began = [], {}
    for e in t.entries('lead', 'resign', 'exit', 'killed'):
        if e.kind == 'lead':
            began[e.node] = e
        elif lead := began.pop(e.node, None):
            found.append(Claim(e.node, lead.epoch, max(lead.t, 0), e.t))
    found += [Claim(e.node, e.epoch, max(e.t, 0), FOREVER) for e in began.values()]
    return sorted(found, key=lambda c: c.start)


@fact
def overlaps(t):
    both = ((max(a.start, b.start), min(a.end, b.end, t.end)) for a, b in itertools.combinations(claims(t), 2))
    return [(start, end) for start, end in both if start < end]


@metric('split_brain.resources[resource].must_overlap_s')
def _(t):
    """It is never more than the truth, and misses at most one sampling interval at each end of an overlap."""
    if not t.s['roles']:
        return UNKNOWN
    total = sum(end - start for start, end in overlaps(t))
    return {RESOURCE: between(total - 2 * len(overlaps(t)) * (t.s['roles'] + t.slack + 0.001), total + t.slack)}
