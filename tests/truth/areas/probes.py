# SPDX-License-Identifier: GPL-2.0-only
"""Health probes."""
from compare import UNKNOWN, finding, metric
from scenario import add_episode, add_nodes, add_probe, family, uniform


@family()
def health(rng, s):
    """A probed server that fails, hangs or responds wrongly for a while."""
    add_nodes(s, 1, 1)
    s['duration'] = 5 if s['real'] else rng.randint(5, 15)
    add_probe(s, 'c1', 'n1', failures=rng.choice([1, 3]))
    if rng.random() < 0.7:
        start = uniform(rng, 0, 3)
        add_episode(s, rng.choice(['errors', 'hang', 'wrong']), ['n1'], start, round(start + uniform(rng, 0.2, 4), 3))


@metric('probes[name].answers')
def _(t):
    return {p['name']: len(t.probes[p['name']]) for p in t.s['probes']}


@metric('probes[name].failed')
def _(t):
    return {p['name']: sum(cause is not None for _, _, cause in t.probes[p['name']]) for p in t.s['probes']}


@metric('probes[name].failed_in_row')
def _(t):
    outcomes = {p['name']: ''.join('x' if cause else ' ' for _, _, cause in t.probes[p['name']]) for p in t.s['probes']}
    return {name: max(map(len, text.split()), default=0) for name, text in outcomes.items()}


def outcomes_of(t, p):
    return ''.join('x' if cause else '+' for _, _, cause in t.probes[p['name']])


def has_failed(t, p):
    return 'x' * p['failures'] in outcomes_of(t, p)


@metric('probes[name].verdict')
def _(t):
    return {p['name']: 'fail' if has_failed(t, p) else 'pass' if '+' in outcomes_of(t, p) else UNKNOWN for p in t.s['probes']}


@finding('probe.failed')
def _(t):
    return any(has_failed(t, p) for p in t.s['probes'])


@finding('probe.errors')
def _(t):
    return any('x' in outcomes_of(t, p) and not has_failed(t, p) for p in t.s['probes'])
