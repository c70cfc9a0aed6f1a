# SPDX-License-Identifier: GPL-2.0-only
"""
What no scenario causes: the counters of the recorder and of the kernel, the hosts of a cluster, a register, and a run
that ends early. These facts are drawn and written into the record of a scenario, so only the judge is tested with them.
"""
import json
import random
import re

import chaos
from compare import ANY, OTHERS, UNKNOWN, agrees, near, pairs, prop, steps
from virtual.faults import HITS
from virtual.world import ns


class Amended:
    """A copy of a record, with the metrics and the findings that it must give."""

    def __init__(self, t, run):
        self.t, self.rng = t, random.Random(f"{t.s['seed']} record")
        self.header, self.events = dict(run.header), [json.loads(line) for line in run.body.splitlines()]
        self.end = self.events[-1]
        self.metrics, self.findings = {}, {}

    def add(self, time, type_, **fields):
        self.events.insert(-1, {'t_ns': ns(time), 'type': type_, **fields})


def recorder(a):
    counts = {name: a.rng.randint(1, 999) for name in ('lost_events', 'probe_gaps', 'late_bins', 'unnamed_flows')}
    held_up = a.rng.uniform(0.001, 0.5)
    a.end['recorder'].update(counts, held_up_ns=ns(held_up))
    a.metrics = {'recorder.' + name: n for name, n in counts.items()}
    a.metrics.update({'recorder.events': len(a.events) + 1, 'recorder.held_up_ms': near(1000 * held_up, 1e-3)})


def kernel(a):
    """Two clients of one more service. Drops and resets are counted by interval, and overflows since the start."""
    node, rng = a.t.s['servers'][0], a.rng
    for type_ in ('drops', 'resets'):
        counts = [{reason: rng.randint(1, 99) for reason in ('NO_SOCKET', 'OTHER')} for _ in range(3)]
        for i, reasons in enumerate(counts):
            a.add(i + 1, type_, node=node, from_ns=ns(i), reasons=reasons)
        a.metrics[f'traffic.{type_}[reason@].packets'] = {f'{r}@{node}': sum(c[r] for c in counts) for r in counts[0]}
    queues, overflows = rng.sample(range(1, 128), 3), sorted(rng.sample(range(1, 99), 3))
    for i in range(3):
        a.add(i + 1, 'listen', node=node, port=99, queue=queues[i], backlog=128, overflows=overflows[i])
    rtts = {client: [rng.randint(100, 9999) for _ in range(rng.randint(1, 5))] for client in ('other', a.header['nodes'][-1])}
    for client, samples in rtts.items():
        a.add(1, 'bins', client=client, server=node, proto='tcp', port=99, start_ns=0, bin_ns=a.header['traffic_bin_ns'], n=1,
              packets=[9], rst=[len(samples)], rtt_us=[sum(samples)], rtt_n=[len(samples)])
    samples = sum(rtts.values(), [])
    for name, value in (('accept_queue_max', max(queues)), ('backlog', 128), ('overflows', overflows[-1]), ('rst', len(samples)),
                        ('rtt_ms', near(sum(samples) / len(samples) / 1000, 1e-3))):
        a.metrics['traffic.services[service].' + name] = {f'{node}:99': value, OTHERS: ANY}


def full_queue(a):
    """Without the connections to a service, its full accept queue is no evidence of a storm."""
    node = a.t.s['servers'][0]
    a.add(1, 'listen', node=node, port=99, queue=129, backlog=128, overflows=0)
    a.findings['herd.observation'] = f'^Load: the accept queue of {node}:99 was full: 129 connections'


def hits(a):
    """The model of the network only drops and delays packets. tests/netns/ compares the other counters with real ones."""
    counts = {f['name']: {name: a.rng.randint(1, 999) for name in HITS} for f in a.header['faults']}
    cleared = [e for e in a.events if e['type'] == 'fault' and e['event'] == 'cleared']
    for e in cleared:
        e['hits'] = counts[e['fault']]
    for name in HITS:
        a.metrics['faults[name].hits.' + name] = {**{e['fault']: e['hits'][name] for e in cleared}, OTHERS: ANY}


def probe_without_results(a):
    a.header['probes'] = [{'name': 'idle', 'nodes': [], 'failures': 1, 'successes': 0, 'until_ns': ns(1)}] + a.header['probes']
    a.metrics['probes[name].verdict'] = {'idle': UNKNOWN, OTHERS: ANY}
    a.findings = {'probe.no_results': '^Probe idle has', 'run.inconclusive': 'probe `idle` has neither'}


def cluster(a):
    """The error of a clock is its own bound plus its distance from the middle of all clocks."""
    rng, end = a.rng, a.end['t_ns']
    unmeasured, restarted = rng.random() < 0.4, rng.random() < 0.5
    hosts = [{'node': f'host{i}', 'mechanism': rng.choice(['tcx, fq', 'tc, netem']), 'clock_offset_ns': rng.randint(-10**7, 10**7),
              'clock_epsilon_ns': rng.randint(1, 10**6), 'segments': [{'from_ns': 0, 'to_ns': end, 'status': 'complete'}]}
             for i in range(3)]
    if unmeasured:
        hosts[1].update(clock_offset_ns=None, clock_epsilon_ns=None)
    if restarted:
        hosts[2]['segments'] = [{'from_ns': 0, 'to_ns': ns(1)}, {'from_ns': ns(2), 'to_ns': end, 'status': 'complete'}]
    a.header['cluster'] = {'nodes': hosts}

    def ms(value):
        return UNKNOWN if value is None else near(value / 1e6, 1e-3)

    for name, value in (('clock_offset_ms', lambda h: ms(h['clock_offset_ns'])), ('clock_epsilon_ms', lambda h: ms(h['clock_epsilon_ns'])),
                        ('segments', lambda h: len(h['segments'])), ('mechanism', lambda h: h['mechanism']), ('status', lambda h: 'complete')):
        a.metrics['cluster.nodes[node].' + name] = {h['node']: value(h) for h in hosts}
    offsets = [h['clock_offset_ns'] for h in hosts]
    a.metrics['cluster.clock_epsilon_ms'] = UNKNOWN if unmeasured else ms(max(
        h['clock_epsilon_ns'] + abs(h['clock_offset_ns'] - (min(offsets) + max(offsets)) / 2) for h in hosts))
    a.findings = {'run.clock_error_unknown': unmeasured and '^The clock error of host1 is',
                  'run.record_gap': restarted and r'^host2 recorded nothing between \+1\.0+ s and \+2\.0+ s'}


def early_end(a):
    """Without its last event, the record is that of a crash."""
    status = a.rng.choice(['interrupted', 'aborted', 'failed', 'crashed'])
    if status == 'crashed':
        a.events.pop()
    else:
        a.end.update(status=status, reason='for a reason')
    a.metrics['status'], a.findings['run.incomplete'] = status, f'^The run (was )?{status}'


def nothing_observed(a):
    level = a.rng.choice(['info', 'warning'])
    a.header.update(faults=[], workloads=[], resources=[], probes=[], expect=[], allow=[])
    a.events = [e for e in a.events if e['type'] in ('phase', 'end')]
    a.events.insert(0, {'t_ns': ns(-1), 'type': 'note', 'level': level, 'text': 'n1 is not ready'})
    a.findings = {'run.nothing_judged': '^Nothing', 'run.before_start': level == 'warning' and 'n1 is not ready'}


def register(a):
    """One client writes and reads in turn. One read may return an overwritten value, or every operation may time out."""
    node, how = a.header['nodes'][0], a.rng.choice(['passed', 'failed', 'inconclusive'])
    a.header.update(faults=[], resources=[], probes=[], expect=[], allow=[],
                    workloads=[{'name': 'w', 'system': 'truth', 'check': 'register', 'nodes': [node]}])
    a.events = [e for e in a.events if e['type'] in ('phase', 'end')]
    for i in range(40):
        start, value = 0.05 * (i + 1), i // 2 + 1 - (how == 'failed' and i == 21)
        result = ({'outcome': 'unknown', 'cause': 'timeout', 'value': None if i % 2 else value} if how == 'inconclusive' else
                  {'outcome': 'ok', 'value': value})
        a.add(start + 0.01, 'op', workload='w', client=0, node=node, op='read' if i % 2 else 'write', key=0, intent=i,
              intended_ns=ns(start), invoke_ns=ns(start), return_ns=ns(start + 0.01), **result)
    a.metrics['checks[name].check'] = {'w': 'register'}
    a.findings = {'check.' + name: name == how and '^Check w ' for name in ('passed', 'failed', 'inconclusive')}
    a.add(0, 'setting', workload='w', node=node, name='replicas', value='1', source='server')
    a.findings['run.single_replica'] = 'single replica .* workload w,'


AMENDMENTS = [recorder, kernel, cluster, early_end, nothing_observed, register, full_queue, hits, probe_without_results]


@prop
def record_gives_its_facts(t, run):
    if t.real or t.s['seed'] % 8 != 7:
        return
    a = Amended(t, run)
    amend = AMENDMENTS[t.s['seed'] // 8 % len(AMENDMENTS)]
    amend(a)
    amended = chaos.Run(a.header, ''.join(chaos.encode(e) + '\n' for e in a.events), None)
    amended.summary = amended.judge()
    for name, wanted in a.metrics.items():
        for path, expected, value in pairs(steps(name), amended.summary, wanted):
            if not agrees(expected, value):
                yield f'{path}: expected {expected!r}, found {value!r}'
            elif value:
                run.cover(name)
    for name, pattern in a.findings.items():
        texts = amended.findings(name)
        if any(re.search(pattern, text) for text in texts) if pattern else not texts:
            run.cover('finding ' + name, 'present' if texts else 'absent')
        else:
            yield f'finding {name}: expected {pattern}, found {texts}'
    if amend is early_end and amended.summary['verdict'] == 'pass':
        yield 'a run that ended early passes'
    if amend is early_end and any('did not complete' in text for text in amended.findings('run.inconclusive')):
        yield 'the early end is stated twice'
