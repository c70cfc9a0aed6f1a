# SPDX-License-Identifier: GPL-2.0-only
"""The run itself, its faults and its servers."""
from compare import ANY, UNKNOWN, between, defect, finding, metric, metrics, near
from scenario import add_episode, add_fault, add_impairment, add_nodes, add_workload, family, isolate, uniform
from virtual.faults import HITS, MECHANISM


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
            'partition': {'sides': isolate(s, 'n1'), 'no_hits': rng.random() < 0.3},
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
    if not s['real'] and rng.random() < 0.6:
        add_fault(s, 'delay', 0.5, 2.6, source='c1', target='n1', latency=0.01)


@family(real=False, weight=0.3)
def operator(rng, s):
    """A slow disk, and an operator's action that may fail, or find no endpoint with its role."""
    add_nodes(s, 2, 1)
    s['duration'] = rng.randint(10, 14)
    add_workload(s, 'http', ['c1'], 'n1', clients=2)
    add_fault(s, 'disk latency', 1, 0.5, every=1, times=rng.randint(1, 2), target='n1', syncs=rng.randint(1, 50))
    action = add_fault(s, 'command', uniform(rng, 3, 4), 0.3, target='n2', status=rng.choice([0, 0, 1]),
                       vacant=[6, 7, 8, 9][:s['duration'] % 5])
    if action['status']:
        add_impairment(s, 'fault_failed', action['name'], action['at'], action['at'] + action['for'])


@metric('faults[name].syncs')
def _(t):
    return {name: f.spec['syncs'] * len(f.windows) if 'syncs' in f.spec else UNKNOWN for name, f in t.faults.items()}


@finding('fault.action')
def _(t):
    for name, f in t.faults.items():
        if f.spec['kind'] == 'command' and f.windows:
            result = f"failed: exit status {f.spec['status']}" if f.spec['status'] else 'succeeded'
            return f"^Action {name}: `promote` ran in {f.spec['target']} .* and {result}; its last line was `last`"
    return False


@finding('fault.skipped')
def _(t):
    for name, f in t.faults.items():
        if times := [rf'\+{at:.1f} s' for at in f.spec.get('vacant', [])]:
            when = 'at ' + ' and '.join(times) if len(times) <= 3 else f'{len(times)} times from {times[0]} to {times[-1]}'
            return f'^Fault {name} was skipped {when},'
    return False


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


PROCESS_FAULTS = {'kill': 'was killed', 'pause': 'was paused', 'disk latency': 'had a slow disk'}


def affects_processes(f):
    return f.spec['kind'] in PROCESS_FAULTS


@metric('faults[name].cleared_at_s')
def _(t):
    """A real process takes time to start, and the last clients may outlast a real fault that ends with the run."""
    return {name: UNKNOWN if not f.windows else
            ANY if t.real and (affects_processes(f) or t.s['impairments'] or f.windows[-1][1] >= t.s['duration']) else
            near(f.windows[-1][1], t.slack) for name, f in t.faults.items()}


@metric('faults[name].first_hit_at_s')
def _(t):
    def first_hit(f):
        if not t.real or f.hit is False:
            return near(f.first_hit, t.slack)
        if f.hit is None or affects_processes(f) or t.s['impairments']:
            return ANY
        return between(f.windows[0][0] - t.slack, f.windows[-1][1] + t.slack)

    return {name: first_hit(f) for name, f in t.faults.items()}


@metric('faults[name].mechanism')
def _(t):
    return ANY if t.real else {
        name: 'command' if f.spec['kind'] == 'command' else 'signals' if affects_processes(f) else MECHANISM
        for name, f in t.faults.items()}


@metrics('faults[name].hits.%s', HITS)
def _(t, counter):
    return {name: ANY if f.hits is None else f.hits[counter] for name, f in t.faults.items()}


@metrics('faults[name].edges[from>to].%s', ['matched', 'matched_bytes', 'dropped', 'first_hit_at_s', 'last_hit_at_s'])
def _(t, field):
    def value(counts):
        found = counts[field.replace('at_s', 'ns')]
        return UNKNOWN if found is None else near(found / 1e9, t.slack) if field.endswith('at_s') else found

    return {name: ANY if f.edges is None else {'>'.join(edge): value(counts) for edge, counts in f.edges.items()}
            for name, f in t.faults.items()}


@finding('fault.processes')
def _(t):
    for name, f in t.faults.items():
        if affects_processes(f) and f.windows:
            process = f"{f.spec['process']} in " if 'process' in f.spec else ''
            return f"^Fault {name}: {process}{f.spec['target']} {PROCESS_FAULTS[f.spec['kind']]} "
    return False


@finding('fault.hits')
def _(t):
    if t.real:
        return any(f.hit is not False for f in t.faults.values()) and ANY
    counts = [n for f in t.faults.values() for n in f.hits.values() if n]
    return bool(counts) and (len(t.faults) > 8 or f': {counts[0]:,} packet')


@finding('fault.no_effect')
def _(t):
    if t.real:
        return any(f.spec['kind'] == 'loss' or t.s['impairments'] for f in t.faults.values()) and ANY
    return any(f.edges and not any(f.hits.values()) for f in t.faults.values())


@finding('fault.partial_effect')
def _(t):
    if t.real:
        return any(len(f.windows) > 1 for f in t.faults.values()) and ANY
    for name, f in t.faults.items():
        if f.edges and 0 < (idle := len(f.windows) - len(f.hit_in)) < len(f.windows):
            return rf'^Fault {name} was armed .* \({idle} of its {len(f.windows)} occurrences\)'
    return False


@metric('seed')
def _(t):
    return t.s['seed']


@metric('status')
def _(t):
    return 'complete'


@metric('duration_s')
def _(t):
    return near(t.end, t.slack)


# areas/record.py has the records in which these five are present.
for absent in ('incomplete', 'record_gap', 'clock_error_unknown', 'nothing_judged', 'single_replica'):
    finding('run.' + absent)(lambda t: False)


@finding('run.before_start')
def _(t):
    return t.real and ANY


@finding('run.inconclusive')
def _(t):
    if any(f.hit is False and f.windows for f in t.faults.values()) or t.s['impairments'] and not t.real:
        return True
    if t.attempts and all(a.status in (429, 503) for a in t.attempts):
        return True
    is_simple = (not t.real and t.attempts and all(a.op == 'request' and a.outcome == 'ok' for a in t.attempts) and
                 not any(t.s[key] for key in ('faults', 'roles', 'probes', 'expect', 'traffic')))
    # A slowdown that lasts until the end has no known length.
    ends_slow = is_simple and sum(a.ended - a.sent > 1 for a in t.attempts if a.ended > t.s['duration'] - 1) >= 3
    return (ends_slow or not is_simple) and ANY


defect('run: an exit status is no crash', 'user/judge/analysis/servers.c', 'strcmp(e->status, "exit status 0") != 0;',
       'strncmp(e->status, "exit status", 11) != 0;', family='crash', caught_by='servers.crashed')
