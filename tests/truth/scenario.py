# SPDX-License-Identifier: GPL-2.0-only
"""
A scenario is plain data that JSON can encode. Times are seconds of run time. The functions here add its parts, and their
parameters are the list of its keys.
"""
import copy
import hashlib
import random

FOREVER = 1e6
KV_PORT, HTTP_PORT, PEER_PORT, ROLE_PORT, UNUSED_PORT = 7000, 8080, 7001, 8081, 9

FAMILIES, VARIATIONS = {}, []


def family(weight=1, real=True, virtual=True):
    """Registers `draw(rng, s)`, which fills an empty scenario. With real=False it runs only in virtual time."""
    def register(draw):
        draw.weight, draw.real, draw.virtual = weight, real, virtual
        assert draw.__name__ not in FAMILIES, draw.__name__
        FAMILIES[draw.__name__] = draw
        return draw
    return register


def variation(draw):
    """Registers `draw(rng, s)`, which may add something to a scenario of any family."""
    VARIATIONS.append(draw)
    return draw


def choose_family(seed, names):
    """By rendezvous hashing, so that most seeds keep their scenario when a family is added."""
    return max(names, key=lambda n: (int.from_bytes(hashlib.sha256(f'{seed} {n}'.encode()).digest()[:6]) / 2**48)
               ** (1 / FAMILIES[n].weight))


def generate(seed, name, real):
    s = {
        'seed': seed, 'family': name, 'real': real, 'duration': 10,
        'servers': [],  # nodes that run the service
        'clients': [],  # nodes that run nothing
        'script': [], 'queue': None,  # the behaviour of the servers: see service/
        'workloads': [], 'faults': [], 'impairments': [], 'probes': [],
        'roles': None,  # the interval of the role probes
        'traffic': None,  # the width of the traffic bins
        'busy_host': None,  # in virtual time: {lateness, stall: [from, to]} of clients that wait for a CPU
        'stall': None,  # with real packets: for how long the controller is stopped, from the first fault on
        'sweep': False,  # it is for `chaos explore --links`
        'settle': None, 'expect': [], 'allow': [],
    }
    for draw in [FAMILIES[name]] + VARIATIONS:
        if not s['sweep']:
            draw(random.Random(f'{seed} {draw.__module__} {draw.__name__}'), s)
    return s


def emptied(s, **changes):
    """Returns a copy of `s` for a property to fill: without behaviour, load, faults and expectations."""
    return {**copy.deepcopy(s), 'script': [], 'workloads': [], 'faults': [], 'probes': [], 'impairments': [], 'expect': [],
            'allow': [], 'busy_host': None, **changes}


def uniform(rng, low, high):
    """A number that is short to print, and a whole number of milliseconds."""
    return round(rng.uniform(low, high), 3)


def add_nodes(s, servers, clients=0):
    s['servers'] = [f'n{i + 1}' for i in range(servers)]
    s['clients'] = [f'c{i + 1}' for i in range(clients)]


def nodes(s):
    return s['servers'] + s['clients']


def _add(s, key, item):
    s[key].append(item)
    return item


def add_episode(s, what, on, start=0, end=FOREVER, **parameters):
    """Scripts the servers `on` from `start` to `end`. The modules of service/ list the episodes."""
    return _add(s, 'script', {'what': what, 'nodes': list(on), 'from': start, 'to': end, **parameters})


def add_workload(s, api, on, target=None, *, clients=None, mode='open', rate=20, arrival='even', think=0.1, reads=0.2,
                 timeout=1, connections='keep', retry=None, **more):
    """
    Clients on the nodes `on` use the API 'kv' or 'http' of `target`, or of their own node. `retry` has the keys of an
    experiment's `retry`. `more` has further keys of the workload, which are copied into the experiment.
    """
    retry = {'policy': 'none', 'delay': 1, 'base': 0.1, 'cap': 10, 'attempts': 10, 'budget': 0, **(retry or {})}
    return _add(s, 'workloads', {
        'name': f"{api}{len(s['workloads']) + 1}", 'api': api, 'nodes': list(on), 'target': target,
        'clients': clients or len(on), 'mode': mode, 'rate': rate, 'arrival': arrival, 'think': think, 'reads': reads,
        'timeout': timeout, 'connections': connections, 'retry': retry, 'more': more})


def add_fault(s, kind, at, length, *, every=None, times=1, no_hits=False, **parameters):
    """
    partition: sides; delay: source, target, latency; loss: source, target, probability; kill and pause: target;
    a kill may be `permanent`, in virtual time. command: target, status, vacant (the times of further occurrences, which are skipped);
    disk latency: target, syncs in each occurrence.
    A fault with `no_hits` matches a port that nothing uses.
    """
    return _add(s, 'faults', {'name': f"{kind.split()[0]}{len(s['faults']) + 1}", 'kind': kind, 'at': at, 'for': length,
                              'every': every, 'times': times, 'no_hits': no_hits, **parameters})


def isolate(s, *some):
    """Returns the sides of a partition."""
    return [list(some), [n for n in nodes(s) if n not in some]]


def add_impairment(s, kind, fault, start, end):
    """The fault with this name is not in effect from `start` to `end`. Only in virtual time."""
    return _add(s, 'impairments', {'kind': kind, 'fault': fault, 'from': start, 'to': end})


def add_probe(s, on, target, *, every=0.5, timeout=0.4, failures=3):
    """A health probe from the node `on`. It expects the status 200 and the right body."""
    return _add(s, 'probes', {'name': f"probe{len(s['probes']) + 1}", 'node': on, 'target': target, 'every': every,
                              'timeout': timeout, 'failures': failures})


def windows(s, fault):
    starts = (fault['at'] + i * (fault['every'] or 0) for i in range(fault['times']))
    return [(t, min(t + fault['for'], s['duration'])) for t in starts if t < s['duration']]


def edges(fault):
    if fault['kind'] == 'partition':
        return [(a, b) for x in fault['sides'] for y in fault['sides'] if x is not y for a in x for b in y]
    return [(fault['source'], fault['target'])] if 'source' in fault else []


def simpler(s):
    """Yields scenarios that are one step simpler than `s`."""
    def changed(change):
        c = copy.deepcopy(s)
        change(c)
        c['impairments'] = [i for i in c['impairments'] if i['fault'] in [None] + [f['name'] for f in c['faults']]]
        return c

    for key in ('expect', 'allow', 'probes', 'impairments', 'workloads', 'faults', 'script'):
        for i in range(len(s[key])):
            yield changed(lambda c: c[key].pop(i))
    for key in ('queue', 'roles', 'traffic', 'settle'):
        if s[key]:
            yield changed(lambda c: c.update({key: None}))
    for i, fault in enumerate(s['faults']):
        if fault['times'] > 1:
            yield changed(lambda c: c['faults'][i].update(times=fault['times'] // 2))
    for i, w in enumerate(s['workloads']):
        plain = {'arrival': 'even', 'connections': 'keep', 'retry': {**w['retry'], 'policy': 'none'},
                 'clients': max(len(w['nodes']), w['clients'] // 2), 'rate': min(w['rate'], max(5, w['rate'] // 2))}
        for key, value in plain.items():
            if w[key] != value:
                yield changed(lambda c: c['workloads'][i].update({key: value}))
    shorter = s['duration'] * 3 // 4
    if shorter >= max([2] + [end + 1 for f in s['faults'] for _, end in windows(s, f)]):
        yield changed(lambda c: c.update(duration=shorter))
