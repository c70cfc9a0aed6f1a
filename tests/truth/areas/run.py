# SPDX-License-Identifier: GPL-2.0-only
"""The run itself, its faults and its servers."""
from compare import ANY, UNKNOWN, defect, finding, metric, near
from scenario import add_episode, add_fault, add_nodes, add_workload, family, isolate, uniform


@family()
def faults(rng, s):
    """A healthy service under faults of every kind, also in pulses."""
    add_nodes(s, rng.randint(1, 2), 1)
    s['duration'] = 6 if s['real'] else rng.randint(8, 14)
    s['traffic'] = 0.1
    add_workload(s, rng.choice(['http', 'kv']), ['c1'], 'n1', clients=4, timeout=0.5)
    for _ in range(rng.randint(1, 2)):
        kind = rng.choice(['partition', 'delay', 'loss', 'kill', 'pause'])
        if kind in ('kill', 'pause') and any(f['kind'] in ('kill', 'pause') for f in s['faults']):
            continue
        at, length = uniform(rng, 1.5, 2.5), uniform(rng, 0.3, 1.5)
        pulses = {'every': round(length + 0.5, 3), 'times': 2 if s['real'] else 3} if rng.random() < 0.3 else {}
        path = dict(zip(('source', 'target'), rng.sample(['c1', 'n1'], 2)))
        add_fault(s, kind, at, length, **pulses, **{
            'partition': {'sides': isolate(s, 'n1'), 'unhit': rng.random() < 0.3},
            'delay': {**path, 'latency': uniform(rng, 0.02, 0.2)},
            'loss': {**path, 'probability': rng.choice([0.2, 0.5])},
        }.get(kind, {'target': 'n1'}))


@family(weight=0.3)
def crash(rng, s):
    """A server exits by itself."""
    add_nodes(s, 2, 1)
    s['duration'] = 4 if s['real'] else rng.randint(4, 10)
    add_workload(s, 'http', ['c1'], 'n1', clients=2)
    add_episode(s, 'crash', [rng.choice(s['servers'])], uniform(rng, 1, 3), status=rng.choice([0, 1, 3]))


@metric('servers.crashed')
def _(t):
    return sum(e.status != 0 and e.t < t.finished for e in t.entries('exit'))


@finding('server.crashed')
def _(t):
    return any(e.status != 0 and e.t < t.finished for e in t.entries('exit'))


@metric('faults[name].occurrences')
def _(t):
    return {name: len(f.windows) for name, f in t.faults.items()}


@metric('faults[name].armed_at_s')
def _(t):
    return {name: near(f.windows[0][0], t.slack) if f.windows else UNKNOWN for name, f in t.faults.items()}


@metric('faults[name].hits.dropped')
def _(t):
    return {name: ANY if f.hits is None else f.hits['dropped'] for name, f in t.faults.items()}


defect('run: an exit status is no crash', 'user/judge/analysis/servers.c', 'strcmp(e->status, "exit status 0") != 0;',
       'strncmp(e->status, "exit status", 11) != 0;', family='crash', caught_by='servers.crashed')
