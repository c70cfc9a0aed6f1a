# SPDX-License-Identifier: GPL-2.0-only
"""Thundering herds, and what only looks like one."""
import cmath
import copy
import math
import random
from collections import Counter

import chaos
from compare import ANY, OTHERS, UNKNOWN, at_most, between, defect, finding, metric, metrics, near, one_of, prop
from scenario import add_episode, add_fault, add_nodes, add_workload, emptied, family, isolate, uniform
from truth import active, fact, fault_windows, operations

BIN = 0.1


@family()
def overload(rng, s):
    """Clients that may retry use a server with a queue, which is paused or cut off. Afterwards it may be broken."""
    add_nodes(s, 1, 1)
    s['duration'], s['traffic'] = 8 if s['real'] else rng.randint(14, 16), BIN
    start, length = s['duration'] / 4, uniform(rng, 1.5, s['duration'] / 4)
    broken = rng.choice([None, None, None, 'hang', 'errors', 'slow'])
    if broken:
        add_episode(s, broken, ['n1'], start + length, start + length + rng.choice([1.5, 100, 100]),
                    **{'slow': {'seconds': 0.8}}.get(broken, {}))
    else:
        s['queue'] = {'workers': 1, 'seconds': rng.choice([0.005, 0.04, 0.04]), 'limit': 1000}
    add_workload(s, 'http', ['c1'], 'n1', clients=100, rate=24 if broken else 15, timeout=0.5,
                 connections=rng.choice(['new', 'keep']),
                 retry={'policy': rng.choice(['none', 'immediate', 'immediate', 'fixed', 'full-jitter']), 'attempts': 3})
    if rng.random() < 0.6:
        add_fault(s, 'pause', start, length, target='n1')
    else:
        add_fault(s, 'partition', start, length, sides=isolate(s, 'n1'))


@family(weight=0.3, real=False)
def crowd(rng, s):
    """Many clients fail at the same time. Without retries, their timeout or their backlog still causes bursts."""
    add_nodes(s, 1, 1)
    s['duration'], s['traffic'] = 9, BIN
    policy = rng.choice(['none', 'none', 'fixed', 'fixed', 'full-jitter'])
    if policy == 'fixed':
        s['duration'] = 14.3
        add_workload(s, 'http', ['c1'], 'n1', clients=150, mode='closed', think=0.25,
                     retry={'policy': policy, 'delay': 1, 'attempts': 100})
        if rng.random() < 0.4:
            add_workload(s, 'http', ['c1'], 'n1', clients=50, rate=10, retry={'policy': 'immediate', 'attempts': 3})
        start = rng.choice([1.1, 1.5, 1.5])
        s['duration'] += start - 1.5
        add_fault(s, 'partition', start, 10.9, sides=isolate(s, 'n1'))
        return
    if policy == 'none' and rng.random() < 0.5:
        add_workload(s, 'http', ['c1'], 'n1', clients=10, rate=60, connections='new', max_clients=10)
    else:
        add_workload(s, 'http', ['c1'], 'n1', clients=50, mode='closed', think=0.08, timeout=0.5,
                     retry={'policy': policy, 'delay': 0.5, 'base': 0.5, 'cap': 3, 'attempts': 100})
    add_fault(s, 'partition', 1.5, uniform(rng, 5.7, 6), sides=isolate(s, 'n1'))


@fact
def phases(t):
    """Returns the start and the end of each phase by name, or None if the truth does not have them exactly."""
    faults, end = fault_windows(t), t.s['duration']
    if t.real or t.s['impairments'] or not faults or faults[-1][1] >= end or t.end < end:
        return None
    if any('pauses' in w or active(t, w) != (0, end) for w in t.workloads()):
        return None
    first, clear = faults[0][0], faults[-1][1]
    return {'baseline': (min(first / 5, 2), first), 'fault': (first, clear), 'recovery': (clear, end),
            'heal': (clear, min(end, clear + max(5, (clear - first) / 2))), 'later': (first, t.end),
            'end': (max(clear, end - max(5, (end - clear) / 5)), end)}


@fact
def times(t, name, what):
    attempts = [a for a in t.attempts if a.workload == name]
    return {'sent': [a.sent for a in attempts if a.sent is not None],
            'retried': [a.sent for a in attempts if a.sent is not None and a.number],
            'reconnected': [a.sent for a in attempts if a.connected and a.number],
            'offered': [a.due for a in attempts if not a.number],
            'goodput': [a.ended for a in attempts if a.outcome == 'ok' and a.status not in (429, 503)]}[what]


def intervals(t, phase):
    """The fault phase excludes the time between faults."""
    return fault_windows(t) if phase == 'fault' else [phases(t)[phase]]


def length(t, phase):
    return sum(end - start for start, end in intervals(t, phase))


def rate(t, name, what, phase):
    return sum(start <= x < end for start, end in intervals(t, phase) for x in times(t, name, what)) / max(length(t, phase), 1e-9)


@fact
def bins(t, name, phase, what='sent'):
    start, end = phases(t)[phase]
    counts = Counter(math.floor((x - start) / BIN) for x in times(t, name, what))
    return [counts[i] for i in range(int((end - start) / BIN + 1e-9))]


def mean(t, name, phase):
    if len(intervals(t, phase)) > 1:
        return rate(t, name, 'sent', phase)
    return sum(bins(t, name, phase)) / len(bins(t, name, phase)) / BIN


def peak(t, name, phase):
    return max(bins(t, name, phase)) / BIN


def fano(t, name, phase):
    v = bins(t, name, phase)
    return sum((x - sum(v) / len(v)) ** 2 for x in v) / sum(v)


def per_operation(t, name):
    sent = [sum(a.sent is not None for a in op) for op in operations(t) for start, end in intervals(t, 'fault')
            if op[0].workload == name and start <= op[0].due < end]
    return sum(sent) / sum(n > 0 for n in sent)


NUMBERS = {
    'peak_per_s': lambda t, w: peak(t, w, 'later'),
    'pbr': lambda t, w: peak(t, w, 'later') / mean(t, w, 'baseline'),
    'fano': lambda t, w: fano(t, w, 'heal'),
    'amplification': lambda t, w: mean(t, w, 'fault') / mean(t, w, 'baseline'),
    'attempts_per_request': per_operation,
    'attempts_end_per_s': lambda t, w: rate(t, w, 'sent', 'end'),
    'goodput_end_per_s': lambda t, w: rate(t, w, 'goodput', 'end'),
}
for _x in ('baseline', 'fault', 'recovery'):
    NUMBERS[f'{_x}_per_s'] = lambda t, w, x=_x: mean(t, w, x)
    NUMBERS[f'{_x}_peak_per_s'] = lambda t, w, x=_x: peak(t, w, x)
    NUMBERS[f'{_x}_fano'] = lambda t, w, x=_x: fano(t, w, x)
    NUMBERS[f'offered_{_x}_per_s'] = lambda t, w, x=_x: rate(t, w, 'offered', x)
    NUMBERS[f'goodput_{_x}_per_s'] = lambda t, w, x=_x: rate(t, w, 'goodput', x)
    if _x != 'baseline':
        NUMBERS[f'{_x}_pbr'] = lambda t, w, x=_x: peak(t, w, x) / mean(t, w, 'baseline')


def by_workload(t, function):
    """The attempts of each workload. A ratio whose denominator is 0 is not compared."""
    def one(name):
        try:
            return function(name) if times(t, name, 'sent') else ANY
        except (ZeroDivisionError, ValueError):
            return ANY
    return {OTHERS: ANY, **{f"attempts@{w['name']}": one(w['name']) for w in t.workloads()}} if phases(t) else ANY


@metrics('herd.metrics[metric@].%s', NUMBERS)
def _(t, key):
    # An operation of an even schedule may be due exactly at either end of a window.
    return by_workload(t, lambda name: near(NUMBERS[key](t, name),
                                            1.01 / length(t, key.split('_')[1]) if 'offered' in key else 1e-6, 1e-6))


@metrics('herd.windows.%s_s[#]', ['baseline', 'fault', 'recovery', 'heal'])
def _(t, phase):
    return [near(x, 1e-6) for x in phases(t)[phase]] if phases(t) and length(t, phase) > 0 else ANY


@metric('herd.metrics[metric@].workload')
def _(t):
    return by_workload(t, lambda name: name)


@metric('herd.metrics[metric@].service')
def _(t):
    services = (f'{flow[1]}:{flow[3]}' for flow, counters in (t.traffic or {}).items() if counters.get('syn'))
    return {OTHERS: ANY, **{f'syn@{service}': service for service in services}}


def retry_period(t, name):
    """Returns the period and the phase coherence (Rayleigh R) of clients that retry in step during a long fault, or None."""
    w = next(w for w in t.workloads() if w['name'] == name)
    period = w['timeout'] + w['retry']['delay']
    if w['retry']['policy'] != 'fixed' or w['mode'] != 'closed' or w['clients'] < 30 or length(t, 'fault') < 5 * period:
        return None
    sent = [x for x in times(t, name, 'sent') if phases(t)['fault'][0] <= x < phases(t)['heal'][1]]
    r = abs(sum(cmath.exp(2j * math.pi * x / period) for x in sent)) / len(sent)
    return (period, r) if r > 0.4 else None


@metrics('herd.metrics[metric@].synchrony_%s', ['period_s', 'r', 'p'])
def _(t, key):
    def expected(name):
        found = retry_period(t, name)
        return {'period_s': near(found[0], 0, 0.1), 'r': near(found[1], 0.15), 'p': between(0, 0.001)}[key] if found else ANY
    return by_workload(t, expected)


def undisturbed_after(t, name):
    """Returns whether an even load was served at once from the heal on."""
    w = next(w for w in t.workloads() if w['name'] == name)
    return w['mode'] == 'open' and w['arrival'] == 'even' and w['rate'] >= 15 and length(t, 'recovery') >= 5 and all(
        a.outcome == 'ok' and a.ended - a.due < 0.1 for a in t.attempts
        if a.workload == name and not phases(t)['fault'][0] - 0.1 <= a.due < phases(t)['recovery'][0])


@metrics('herd.metrics[metric@].%s', ['recovery_s', 'settled_s'])
def _(t, key):
    """An even load is as before when the last failed or slow attempt has ended. Settling needs 20 attempts/s."""
    def expected(name):
        w, clear = next(w for w in t.workloads() if w['name'] == name), phases(t)['recovery'][0]
        bad = [a for a in t.attempts if a.workload == name and (a.outcome != 'ok' or a.ended - a.due > 0.1)]
        over = max([0] + [a.ended - clear for a in bad])
        decided = (w['mode'] == 'open' and w['arrival'] == 'even' and mean(t, name, 'baseline') > 22
                   and length(t, 'baseline') >= 2 and over + 4 < length(t, 'recovery')
                   and all(a.due >= phases(t)['fault'][0] - 0.1 for a in bad))
        return one_of(between(0, over + 1), at_most(between(0, over + 1))) if decided else ANY
    return by_workload(t, expected)


def is_metastable(t, name):
    """The server's queue is too long for the timeout throughout the end of the run, and only because of the retries."""
    queue, w = t.s['queue'], next(w for w in t.workloads() if w['name'] == name)
    if not phases(t):
        return ANY if queue else one_of(False, UNKNOWN)
    start, end = phases(t)['end']
    if undisturbed_after(t, name) and length(t, 'baseline') >= 1:
        return False
    lengths = [e.length for e in t.entries('queue') if start <= e.t < end]
    if not lengths:
        return one_of(False, UNKNOWN)
    capacity = queue['workers'] / queue['seconds']
    clear_cut = (t.s['traffic'] and not t.s['script'] and len(t.workloads()) == len(t.s['servers']) == 1
                 and w['nodes'] != t.s['servers'] and length(t, 'recovery') >= 5 and length(t, 'baseline') >= 2
                 and min(lengths) / capacity > w['timeout']
                 and 1.25 * rate(t, name, 'sent', 'baseline') < capacity < 0.85 * rate(t, name, 'sent', 'end'))
    return True if clear_cut else ANY if times(t, name, 'retried') else one_of(False, UNKNOWN)


@metric('herd.metrics[metric@].metastable')
def _(t):
    return by_workload(t, lambda name: is_metastable(t, name))


@metric('herd.metastable')
@fact
def metastable(t):
    if len(t.workloads()) == 1 and t.attempts and not t.s['probes']:
        return is_metastable(t, t.workloads()[0]['name'])
    return ANY if t.s['queue'] else one_of(False, UNKNOWN)


@finding('herd.metastable')
def _(t):
    return ANY if metastable(t) is ANY else metastable(t) is True


@fact
def kinds(t):
    """Returns whether there was a retry storm and a reconnect flood, each None near its threshold."""
    if not any(a.number for a in t.attempts):
        return False, False
    if not phases(t) or length(t, 'baseline') < 1 or length(t, 'recovery') < 1:
        return None, None
    each = [kinds_of(t, w) for w in t.workloads()]
    return each[0] if len(each) == 1 else tuple(any(of_kind) or None for of_kind in zip(*each))


def kinds_of(t, w):
    name, baseline_rate, during = w['name'], rate(t, w['name'], 'sent', 'baseline'), rate(t, w['name'], 'sent', 'fault')
    if not baseline_rate or not during:
        return None, None
    factor = min(during / baseline_rate, 1 + rate(t, name, 'retried', 'fault') / max(rate(t, name, 'offered', 'fault'), 1e-9))
    # With fewer attempts, the retries may be within the usual budget: 10 % of the requests, and a burst of 10.
    storm = True if factor > 1.5 and during * length(t, 'fault') > 38 else False if during / baseline_rate < 1.1 else None
    # An outage may outlast the fault, or end long before it.
    for start in ([heal + after for _, heal in fault_windows(t) for after in (1, 4, 7)] +
                  [start for start, end in fault_windows(t) if end - start > 3]):
        sent, retried = (sum(start <= x < start + 3 for x in times(t, name, what)) / 3 for what in ('sent', 'retried'))
        if storm is not True and 1.5 * sent > 1.1 * baseline_rate and retried:  # the end may leave only 2 s
            alone = len(fault_windows(t)) == 1 and start + 3 < t.s['duration']
            storm = True if alone and sent > max(2 * baseline_rate, 20) and 2 * retried > sent else None
    burst = max(bins(t, name, 'heal', 'reconnected'))
    flood = (False if max(bins(t, name, 'later', 'retried')) < 10 else
             True if burst >= 32 and burst > 5 * during * BIN and w['connections'] == 'keep' and w['api'] == 'http' else None)
    return storm, flood


@metric('herd.kind')
def _(t):
    storm, flood = kinds(t)
    if flood is False and storm is not None:
        return 'retry storm' if storm else one_of('none', UNKNOWN)
    return 'reconnect flood' if flood and metastable(t) is not True and metastable(t) is not ANY else ANY


@finding('herd.kind')
def _(t):
    return True if any(kinds(t)) else False if kinds(t) == (False, False) else ANY


@finding('herd.other_kind')
def _(t):
    return True if all(kinds(t)) else False if False in kinds(t) else ANY


@finding('herd.synchrony')
def _(t):
    """The timeout of clients that do not retry is the load generator's own period."""
    if not any(a.number for a in t.attempts):
        return False
    in_step = phases(t) and len(t.workloads()) == 1 and retry_period(t, t.workloads()[0]['name'])
    return 'the clients retry' if in_step and kinds(t)[1] and t.s['traffic'] else ANY


@finding('herd.observation')
def _(t):
    """Only chaos's clients use the service, and their first attempts are expected."""
    if phases(t) and t.s['traffic'] and 0.2 < length(t, 'baseline') < 1 <= length(t, 'recovery') and len(t.workloads()) == 1:
        # Without a baseline, a burst of retries cannot be called a flood.
        if kinds_of(t, t.workloads()[0])[1] and mean(t, t.workloads()[0]['name'], 'fault') > 50:
            return ANY if not t.traffic else one_burst(t)
    return ANY if any(a.number for a in t.attempts) else False


def one_burst(t):
    start, end = phases(t)['baseline']
    baseline_rate = sum(start <= x < end for counters in t.traffic.values() for x in counters.get('syn', ())) / (end - start) * BIN
    return 'after the heal' if max(bins(t, t.workloads()[0]['name'], 'heal', 'reconnected')) > 3.5 * baseline_rate else ANY


def with_harmless_addition(s, rng):
    """Returns the scenario with a delay of 1 ms, or with a light workload that does not retry, at any time."""
    s = copy.deepcopy(s)
    at = rng.choice([0, uniform(rng, 0, s['duration'] - 1), uniform(rng, 0, s['duration'] - 1)])
    length = uniform(rng, 0.5, rng.choice([min(3, s['duration'] - at), s['duration'] - at]))
    if rng.random() < 0.6:
        return s, add_fault(s, 'delay', at, length, source='c1', target='n1', latency=0.001)
    return s, add_workload(s, 'http', ['c1'], 'n1', clients=5, rate=1, **{'at': at, 'for': length})


@prop
def harmless_additions_neither_hide_nor_invent_a_herd(t, run):
    """An addition may take the baseline away, so the kind may become unknown, but not that of an open loop's storm."""
    if t.real or t.s['seed'] % 2 == 0 or t.s['family'] not in ('overload', 'crowd') or not phases(t) or not t.workloads():
        return
    s, added = with_harmless_addition(t.s, random.Random(t.s['seed']))
    herd = chaos.run_virtual(s)[1].summary['herd']
    found = {e['kind'] for e in herd['evidence']}
    # If the retries only follow the fault, an added one may as well have met an outage of another origin.
    is_open = all(w['mode'] == 'open' for w in t.workloads()) and any(
        rate(t, w['name'], 'retried', 'fault') > rate(t, w['name'], 'offered', 'fault') / 2 for w in t.workloads())
    for kind, happened in zip(('retry storm', 'reconnect flood'), kinds(t)):
        if happened and kind not in found and (herd['kind'] == 'none' or is_open and kind == 'retry storm'):
            yield f"the {kind} is hidden by {added}: the kind is {herd['kind']}"
        if happened is False and kind in found:
            yield f'a {kind} is invented by {added}'


@prop
def a_server_that_gradually_becomes_slow_is_not_metastable(t, _):
    """In the end each request takes longer than the timeout, with or without the retries."""
    if t.real or t.s['family'] != 'overload' or t.s['seed'] % 16 != 4:
        return
    s = emptied(t.s, duration=22, queue={'workers': 16, 'seconds': 0.6, 'limit': 1000, 'ramp': [6, 10]})
    add_workload(s, 'http', ['c1'], 'n1', clients=100, rate=20, timeout=0.5, retry={'policy': 'immediate', 'attempts': 3})
    add_fault(s, 'pause', 5, 1, target='n1')
    if chaos.run_virtual(s)[1].summary['herd']['metastable']:
        yield 'the failure is called metastable'


HERD = 'user/judge/analysis/herd/'
defect('herd: a server that hangs is metastable', HERD + 'metastable.c', 'if (find_bottleneck(h, x, m))',
       'if (find_bottleneck(h, x, m) || (m->overload.service = "n1"))', family='overload', caught_by='herd.metastable')
defect('herd: a server that returns 500 is metastable', HERD + 'metastable.c', 'fails_fast(h, w, m->workload))\n\t\treturn;',
       'fails_fast(h, w, m->workload))\n\t\treturn (void)(m->metastable = !!(m->overload.service = "n1"));', family='overload',
       caught_by='herd.metastable')
defect('herd: a new connection after a failure is a retry', HERD + 'retries.c',
       'return fmax(base + own->added +', 'return before->of[BINS_SYN] + 0 * fmax(base + own->added +',
       HERD + 'retries.c', 'attempts < most_misses(&own, &before)', 'attempts < 0 * most_misses(&own, &before)', family='crowd', caught_by='herd.kind')
defect('herd: the first attempts of a workload are a flood', HERD + 'connections.c', '(int64_t)fmax(0, rest);',
       'c->all.v[i] + 0 * (int64_t)rest;', family='crowd', caught_by='herd.kind')
defect('herd: the timeout of a workload is a period of the system', HERD + 'classify.c', '(generated)\n\t\treturn PERIOD_GENERATOR;',
       '(generated)\n\t\treturn PERIOD_RETRIES;', family='crowd', caught_by='finding herd.synchrony')
defect('herd: only the last fault is examined', HERD + 'episodes.c',
       'for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {\n\t\tconst size_t n',
       'for (const struct history_fault *f = h->faults + h->n_faults - !!h->n_faults; f < h->faults + h->n_faults; f++) {\n\t\tconst size_t n',
       family='overload', caught_by='harmless_additions')
