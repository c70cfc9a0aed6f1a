# SPDX-License-Identifier: GPL-2.0-only
"""The consumers of a log. `Truth` does not model them, so they run as a separate scenario."""
import math
import random
from types import SimpleNamespace

import chaos
from compare import agrees, at_least, at_most, between, defect, near, one_of, prop
from scenario import add_fault, add_nodes, generate, isolate
from virtual.harness import extension
from virtual.settle import ranges
from virtual.world import ns

DURATION, EVERY, RTT = 20, 0.1, 0.01
CUT = (3, 6)
TICK = 0.05  # consumers poll at this interval, out of step with the producer
STOP = DURATION - 0.5  # when they stop
ANOMALIES = ['none', 'stall', 'long stall', 'stuck', 'skip', 'swap', 'rebalance', 'rewind', 'repeat', 'invent', 'lose']


class Subscription:
    """The offset in each partition, and what was received. The expected metrics are computed from it."""

    def __init__(self, partitions):
        self.position = [0] * partitions
        self.received = {}  # value: the time of its first delivery
        self.idle_since = [None] * partitions


@extension
def produce_and_consume(world):
    """A model of a partitioned log. One anomaly affects partition 0 of the first subscription."""
    spec = world.s.get('log')
    if not spec:
        return
    n, anomaly, group = spec['partitions'], spec['anomaly'], spec['group']
    world.header['workloads'].append({'name': 'orders', 'system': 'truth', 'check': 'log', 'nodes': ['n1']})
    world.header['consumers'] = [{'name': 'billing', 'workload': 'orders', 'nodes': ['c1'], 'clients': 2, 'group': group,
                                  'ordered': spec['ordered']}]
    messages = [SimpleNamespace(value=i, sent=(i + 1) * EVERY, acked=(i + 1) * EVERY + RTT)
                for i in range(round((STOP - 1) / EVERY))]
    for m in messages:
        world.record('op', m.acked, workload='orders', client=0, node='n1', op='add', value=m.value, outcome='ok',
                     intended_ns=ns(m.sent), invoke_ns=ns(m.sent), return_ns=ns(m.acked))
    stored = [m for m in messages if not (anomaly == 'lose' and CUT[0] < m.sent < CUT[1])]
    world.record('final', DURATION, workload='orders', node='n1', ok=True, attempt=1, values=ranges(m.value for m in stored))
    partitions = [[m for m in stored if m.value % n == p] for p in range(n)]
    truth = SimpleNamespace(received=0, missed=0, pending=0, unexpected=0, duplicates=0, reordered=0, rebalances=0, lag=0,
                            stalls=[], delays=[])
    spec['truth'] = truth

    def record(at, client, event, **more):
        world.record('consumer', at, consumers='billing', client=client, node='c1', event=event, **more)

    for client in (0, 1):
        record(0, client, 'started')
        if group:
            record(0.01, client, 'assigned')
    pause = {'stall': (CUT[0], CUT[1] + 1), 'long stall': (CUT[0], CUT[1] + 11), 'stuck': (STOP - 4, math.inf),
             'rebalance': (CUT[0], CUT[0] + 2)}.get(anomaly, (0, 0))
    for index in range(1 if group else 2):
        s, skipped, anomaly_pending = Subscription(n), set(), index == 0
        for tick in range(int(STOP / TICK)):
            now = tick * TICK + 0.025
            ready = [[m for m in log if m.acked < now] for log in partitions]
            waiting = [[m for m in log if m.value not in s.received and m.value not in skipped] for log in ready]
            truth.lag = max(truth.lag, sum(map(len, waiting)))
            for p in range(n):
                client = p % 2 if group else index
                if waiting[p] and s.idle_since[p] is None:
                    s.idle_since[p] = waiting[p][0].acked
                if index == p == 0 and pause[0] <= now < pause[1]:
                    continue
                offsets = list(range(s.position[p], len(ready[p])))
                if anomaly_pending and p == 0 and now > CUT[0] and offsets:
                    if anomaly == 'swap' and len(offsets) < 2:
                        continue
                    anomaly_pending = False
                    if anomaly == 'skip':
                        skipped.add(ready[p][offsets.pop(0)].value)
                        s.idle_since[p] = None
                    elif anomaly == 'swap':
                        offsets.reverse()
                        truth.reordered += 1
                    elif anomaly == 'invent':
                        record(now, client, 'received', partition=p, offset=offsets[0], value=10 ** 6)
                        truth.unexpected += 1
                    elif anomaly == 'repeat':
                        offsets.insert(0, offsets[0])
                    elif anomaly in ('rebalance', 'rewind'):
                        offsets = list(range(s.position[p] - 3, len(ready[p])))
                        if anomaly == 'rebalance' and group:
                            record(now, client, 'assigned')
                            truth.rebalances += 1
                        else:
                            truth.reordered += 1
                s.position[p] = len(ready[p])
                for offset in offsets:
                    m = ready[p][offset]
                    record(now, client, 'received', partition=p, offset=offset, value=m.value)
                    truth.duplicates += m.value in s.received
                    if m.value not in s.received:
                        s.received[m.value] = now
                        truth.delays.append(now - m.sent)
                if offsets:
                    truth.stalls.append((s.idle_since[p], now))
                    s.idle_since[p] = None
        pending = [m for m in stored if m.value not in s.received and m.value not in skipped]
        truth.received += len(s.received)
        truth.missed += len(skipped)
        truth.pending += len(pending)
        truth.stalls += [(since, STOP) for since in s.idle_since if since is not None]
        truth.delays += [STOP - m.sent for m in pending]
    for client in (0, 1):
        record(STOP, client, 'stopped', drained=not truth.pending)


def expected_metrics(x):
    # A message that waits at the end may be in any partition, so a stall that lasts until then may seem a little shorter.
    def stall(seconds):
        return one_of(*(at_least(between(seconds - 0.5, seconds + 1e-6)),) if x.pending else (near(seconds, 1e-6),))

    def delay(q):
        ms = near(1000 * sorted(x.delays)[math.ceil(q * len(x.delays) - 1e-7) - 1], 1e-3)
        return one_of(ms, at_least(ms)) if x.pending else ms

    outages = [part for start, end in x.stalls for part in (min(end, CUT[0]) - start, end - max(start, CUT[1]))]
    return {**{name: getattr(x, name) for name in ('received', 'unexpected', 'duplicates', 'reordered', 'rebalances', 'lag')},
            'missed': at_most(x.pending) if x.pending else x.missed,
            'stall_s': stall(max(end - start for start, end in x.stalls)), 'outage_s': stall(max(outages)),
            'delay_ms.p50': delay(0.5), 'delay_ms.p99': delay(0.99), 'delay_ms.max': delay(1)}


@prop
def consumers_are_measured(t, run):
    if t.real or t.s['seed'] % 8 != 5:
        return
    rng, s = random.Random(t.s['seed']), generate(t.s['seed'], 'health', False)
    # The anomalies rotate, so that a hundred seeds cover them.
    spec = {'anomaly': ANOMALIES[t.s['seed'] // 8 % len(ANOMALIES)], 'partitions': rng.choice([1, 2, 3])}
    spec['group'] = rng.random() < 0.5 or spec['anomaly'] == 'rebalance'
    spec['ordered'] = rng.random() < 0.7 or spec['anomaly'] in ('swap', 'repeat')
    s.update(duration=DURATION, script=[], probes=[], faults=[], impairments=[], workloads=[], roles=None, traffic=None,
             busy_host=None, allow=['availability', 'requests', 'recovery'], expect=[], log=spec)
    add_nodes(s, 1, 1)
    add_fault(s, 'pause', CUT[0], CUT[1] - CUT[0], target='n1')
    own = chaos.run_virtual(s)[1]
    x, found = spec.pop('truth'), own.summary['consumers'][0]
    for name, expected in expected_metrics(x).items():
        value = found['delay_ms'][name.partition('.')[2]] if '.' in name else found[name]
        bound = own.summary['bounds'].get(f'consumers[billing].{name}')
        if not agrees(expected, value, bound):
            yield f"{spec}: {name}: expected {expected!r}, found {bound or ''} {value}"
        elif value:
            run.cover(f'consumers[name].{name}')
    longest = max(end - start for start, end in x.stalls)
    if own.summary['availability']['gap_s'] < longest - 0.5:
        yield f"{spec}: consumers stalled for {longest} s, but the longest gap is {own.summary['availability']['gap_s']} s"
    violated = x.missed or x.unexpected or x.reordered and spec['ordered'] or spec['anomaly'] == 'lose'
    check = 'fail' if violated else 'unknown' if x.pending else 'pass'
    if own.summary['checks'][0]['verdict'] != check:
        yield f"{spec}: the check is not {check}: {own.summary['checks'][0]['words']}"
    if own.summary['verdict'] != ('fail' if spec['anomaly'] == 'long stall' else check):
        yield f"{spec}: the verdict is {own.summary['verdict']}: {own.summary['verdict_reasons']}"
    for name, expected in {'missed': x.missed, 'unexpected': x.unexpected, 'reordered': x.reordered and spec['ordered'],
                      'stalled': longest >= 1, 'behind': x.pending, 'duplicates': x.duplicates, 'rebalanced': x.rebalances,
                      'complete': not x.missed and not x.pending}.items():
        if bool(own.findings('consumers.' + name)) != bool(expected):
            yield f"{spec}: finding consumers.{name} is {'missing' if expected else 'invented'}"
        run.cover('finding consumers.' + name, 'present' if expected else 'absent')


defect('consumers: a rebalance does not excuse going back', 'user/judge/analysis/workload/consumers.c',
       'p->assignment == assignment && e->offset', 'p->assignment && e->offset', family='health',
       caught_by='consumers_are_measured')
defect('consumers: a stall is no gap', 'user/judge/verdict/metrics.c', 'stall = a->consumers[i].stall_ns;', '(void)0;',
       family='health', caught_by='consumers_are_measured')
