# SPDX-License-Identifier: GPL-2.0-only
"""Invariants, the commands of workloads, and workloads that cover only a part of the run."""
import copy
import random

import chaos
from compare import ANY, NEVER, UNKNOWN, agrees, between, defect, finding, metric, near, prop
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, emptied, family, isolate, uniform
from virtual.harness import extension
from virtual.world import ns

EVERY, QUIET, TOOK = 0.25, 3, 0.002


@family(weight=0.5, real=False)
def rules(rng, s):
    """Each rule is false, or cannot be evaluated, for a while. A command exits or is interrupted."""
    add_nodes(s, 1, 1)
    s['duration'] = 10
    add_workload(s, 'http', ['c1'], 'n1', rate=5, timeout=0.5)
    add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))
    s['invariants'] = [{'name': when, 'within': 2 if when == 'within' else 0, 'state': rng.choice(['false', 'false', 'silent']),
                        'from': uniform(rng, 0.5, 3), 'to': rng.choice([0, uniform(rng, 4.5, 9), FOREVER])}
                       for when in ('end', 'always', 'within')]
    s['command'] = {'status': rng.choice([0, 0, 1, 99]), 'interrupted': rng.random() < 0.3}
    s['command']['junit'], s['command_exits'] = rng.random() < 0.5, rng.choice([5, 12.5])
    if rng.random() < 0.25:
        s['faults'], s['invariants'], s['command_exits'] = [], [], 12.5
        add_fault(s, 'loss', 2, 8, source='c1', target='n1', probability=1e-9)
    elif rng.random() < 0.3:
        s['workloads'], s['command']['status'] = [], 0


def heal(s):
    return max((f['at'] + f['for'] for f in s['faults']), default=None)


def rules_of(s):
    return [r for r in s.get('invariants', []) if r['name'] != 'within' or heal(s)]


def is_violated(r, at):
    return any(start <= at < end for start, end in [(r['from'], r['to']), *r.get('again', [])])


def is_healed(s, at):
    return any(f['at'] + f['for'] <= at for f in s['faults'])


@extension
def evaluate(world):
    """A model of the probes that evaluate the invariants, and of the supervisor of the command."""
    s = world.s
    for r in rules_of(s):
        world.header['probes'].append({'name': r['name'], 'nodes': ['c1'], 'failures': 3, 'successes': 0, 'purpose': r['name'],
                                       'until_ns': ns(s['duration']), 'within_ns': ns(r['within']),
                                       'every_ns': ns(r.get('every', EVERY))})
        at = {'end': s['duration'] + 1, 'always': 0, 'within': r.get('since', heal(s))}[r['name']] + 0.01
        while at < s['duration'] + QUIET:
            if r['name'] == 'within' and not is_healed(s, at):
                at += EVERY
                continue
            cause = {'false': 'wrong_response', 'silent': 'connection'}[r['state']] if is_violated(r, at) else None
            hangs_from, hangs_to = r.get('hangs', (0, 0))
            took = hangs_to - at if hangs_from <= at < hangs_to else r.get('took', TOOK)
            world.record('probe', at + took, probe=r['name'], node='c1', send_ns=ns(at), good=not cause,
                         **({'cause': cause, 'error': r['state']} if cause else {}))
            at += max(r.get('every', EVERY), took)
    if 'command' in s:
        world.header['workloads'].append({'name': 'suite', 'system': 'command', 'check': 'none', 'nodes': ['c1'], 'command': True})
        world.record('command', s['command_exits'], workload='suite', **s['command'])


def verdict(s, r):
    if r['to'] <= r['from'] or r['name'] == 'end' and r['to'] < FOREVER:
        return 'pass'
    late = r['to'] - heal(s) - r['within'] if r['name'] == 'within' else FOREVER
    if abs(late) <= EVERY + 0.02 or s['duration'] < 10:
        return ANY
    return 'pass' if late < 0 else 'fail' if r['state'] == 'false' else UNKNOWN


@metric('invariants[name].verdict')
def _(t):
    return {r['name']: verdict(t.s, r) for r in rules_of(t.s)}


def violations(s, r):
    if verdict(s, r) != 'fail':
        return 0 if verdict(s, r) == 'pass' else verdict(s, r)
    if r['name'] == 'end':
        return 1
    length = min(r['to'], s['duration'] + QUIET) - (r['from'] if r['name'] == 'always' else heal(s) + r['within'])
    return between(length / EVERY - 1, length / EVERY + 1)


@metric('invariants[name].violations')
def _(t):
    return {r['name']: violations(t.s, r) for r in rules_of(t.s)}


def time_until_true(s, r):
    if r['name'] != 'within':
        return UNKNOWN
    if r['to'] == FOREVER:
        return NEVER if r['state'] == 'false' else UNKNOWN
    return between(max(0, r['to'] - heal(s)), max(0, r['to'] - heal(s)) + EVERY + TOOK) if s['duration'] == 10 else ANY


@metric('invariants[name].time_s')
def _(t):
    return {r['name']: time_until_true(t.s, r) for r in rules_of(t.s)}


@finding('invariant.violated')
def _(t):
    verdicts = [verdict(t.s, r) for r in rules_of(t.s)]
    return any(v == 'fail' for v in verdicts) or any(v is ANY for v in verdicts) and ANY


@finding('invariant.restored')
def _(t):
    return any(r['name'] == 'within' and r['to'] < FOREVER for r in rules_of(t.s))


def exit_status(s):
    return UNKNOWN if s['command']['interrupted'] and s['command']['status'] else s['command']['status']


@metric('commands[name].exit_status')
def _(t):
    return {'suite': exit_status(t.s)} if 'command' in t.s else {w['name']: 0 for w in t.workloads() if 'pauses' in w}


@finding('command.failed')
def _(t):
    return 'command' in t.s and exit_status(t.s) not in (0, UNKNOWN)


@finding('command.outlasted_faults')
def _(t):
    return 'command' in t.s and (heal(t.s) or 0) > t.s['duration'] - 1 and t.s['command_exits'] > t.s['duration'] + 1


@finding('command.estimated_times')
def _(t):
    return 'command' in t.s and t.s['command']['junit'] and bool(t.s['faults'])


@finding('command.no_results')
def _(t):
    return 'command' in t.s and exit_status(t.s) == 0 and bool(t.s['faults']) and not t.s['workloads']


@prop
def load_may_make_a_rule_false_for_a_while(t, run):
    """The rule is true soon after the heal at 4 s. It turns false again, briefly or for too long, with or without load."""
    if t.s['family'] != 'rules' or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    length, loaded = rng.choice([0.3, 1.5, 1.5, 3, FOREVER]), rng.random() < 0.7
    s.update(duration=16, expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 2, 'to': 4.5,
                        'again': [(7.1, 7.4), (11.1, 11.1 + length)]}]
    s['workloads'][0]['more'] = {} if loaded else {'for': 9}
    found = chaos.run_virtual(s)[1].summary['invariants'][0]
    time = NEVER if length == FOREVER else near(max(0.5, length) if loaded else 7.1 + length, EVERY)
    if found['verdict'] != ('pass' if loaded and length < 2 else 'fail') or not agrees(time, found['time_s']):
        yield f'false for {length} s, {loaded=}: {found}'


@prop
def a_right_server_does_not_hide_a_wrong_one(t, run):
    """Every other result is false after the heal at 4 s: until a server has recovered, or as long as there is load."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=20, expect=[], allow=[], impairments=[], busy_host=None)
    s['workloads'][0]['more'] = {'for': 16}
    for until, right in (6, 'pass'), (10, UNKNOWN), (16, 'pass'):
        s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 2, 'to': 4,
                            'again': [(i / 2, i / 2 + EVERY) for i in range(8, 2 * until)]}]
        if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != right:
            yield f'alternating until {until} s: {found}'


@prop
def a_permanent_kill_does_not_extend_within(t, run):
    """The server is killed for good soon after the heal at 4 s."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 == 0 or not t.s['faults'] or not t.s['invariants']:
        return
    true_from, s = random.Random(t.s['seed']).choice([4.5, 12]), copy.deepcopy(t.s)
    s.update(duration=20, expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 3, 'state': 'false', 'from': 2, 'to': true_from, 'since': 4}]
    add_fault(s, 'kill', 5.5, 15, target='n1', permanent=True)
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != ('pass' if true_from < 6 else UNKNOWN):
        yield f'true from {true_from} s on: {found}'


@prop
def a_background_fault_does_not_extend_within(t, run):
    """A delay, or a partition elsewhere, begins before the partition, and ends long after its heal at 4 s."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    true_from, s = random.Random(t.s['seed']).choice([5, 8]), copy.deepcopy(t.s)
    s.update(duration=12, expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 2, 'to': true_from, 'since': 4}]
    if t.s['seed'] % 4:
        add_fault(s, 'delay', 1, 9, source='c1', target='n1', latency=0.005)
    else:
        s['clients'] += ['c8', 'c9']
        add_fault(s, 'partition', 1, 9, sides=[['c8'], ['c9']])
    found = chaos.run_virtual(s)[1].summary['invariants'][0]
    if found['verdict'] != ('pass' if true_from == 5 else UNKNOWN) or not agrees(near(true_from - 4, EVERY), found['time_s']):
        yield f'true from {true_from} s on: {found}'


@prop
def a_delay_that_outlasts_a_partition_does_not_extend_within(t, _):
    if t.s['family'] != 'rules' or t.s['seed'] % 4 != 1:
        return
    for true_from, right in ((8, 'pass'), (13, UNKNOWN)):
        s = emptied(t.s, duration=20)
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', rate=20)
        add_fault(s, 'partition', 4, 3, sides=[['n1'], ['c1']])
        add_fault(s, 'delay', 6, 9, source='c1', target='n1', latency=0.005)
        s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 4, 'to': true_from, 'since': 7}]
        if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != right:
            yield f'true from {true_from} s on: {found}'


@prop
def a_delay_hides_no_relapse_that_began_before_it(t, _):
    if t.s['family'] != 'rules' or t.s['seed'] % 4 != 2:
        return
    s = emptied(t.s, duration=24)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'partition', 3, 3, sides=[['n1'], ['c1']])
    add_fault(s, 'delay', 9, 10, source='c1', target='n1', latency=0.005)
    s['invariants'] = [{'name': 'within', 'within': 4, 'state': 'false', 'from': 8, 'to': 19.5, 'since': 6}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] == 'pass':
        yield f'{found}'


@prop
def faults_elsewhere_do_not_extend_within(t, _):
    """They follow each other from before the heal at 7 s, or from just after it, until well after the rule is true."""
    if t.s['family'] != 'rules' or t.s['seed'] % 4 != 3:
        return
    for true_from, right in ((8, 'pass'), (11, UNKNOWN)):
        s, rng = emptied(t.s, duration=20), random.Random(t.s['seed'])
        add_nodes(s, 1, 3)
        add_fault(s, 'partition', 4, 3, sides=[['n1'], ['c1']])
        add_fault(s, 'partition', uniform(rng, 5, 7.8), rng.choice([0.8, 1.5]), every=1.6, times=6, sides=[['c2'], ['c3']])
        s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 4, 'to': true_from, 'since': 5}]
        if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != right:
            yield f'true from {true_from} s on: {found}'


@prop
def a_delay_elsewhere_hides_no_time_of_within(t, _):
    """The rule turns false just after the heal at 7 s. It is true again during the delay, or only while the system settles."""
    if t.s['family'] != 'rules' or t.s['seed'] % 4 != 1:
        return
    for false_from, true_from, within, at, wan in (7.3, 13, 2, 7.5, False), (4, 17.5, 10, 7.5, False), (4, 15.5, 3, 8.5, True):
        s = emptied(t.s, duration=16)
        add_nodes(s, 1, 3)
        add_fault(s, 'partition', 4, 3, sides=[['n1'], ['c1']])
        add_fault(s, 'delay', at, 15 - at, source='c2', target='c3', latency=0.005)
        if wan:
            add_fault(s, 'delay', 0, 16, source='c1', target='n1', latency=0.01)
        s['invariants'] = [{'name': 'within', 'within': within, 'state': 'false', 'from': false_from, 'to': true_from, 'since': 7}]
        if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] == 'pass':
            yield f'false from {false_from} to {true_from} s: {found}'


@prop
def a_true_result_counts_from_its_response(t, run):
    """The query blocks for longer than `within`, so nothing shows that the rule was true in time."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 1, 'state': 'false', 'from': 0, 'to': 0, 'took': 2.5}]
    found = chaos.run_virtual(s)[1].summary['invariants'][0]
    if found['verdict'] == 'pass' or found['time_s'] < 2.5:
        yield f'{found}'


@prop
def always_needs_an_evaluation_during_a_fault(t, run):
    if t.s['family'] != 'rules' or t.s['seed'] % 4 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'always', 'within': 0, 'state': 'false', 'from': 0, 'to': 0, 'every': s['duration'] + 2}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] == 'pass':
        yield f'{found}'


@prop
def always_needs_results_during_most_of_a_fault(t, run):
    """The only evaluation during the fault from 2 to 4 s times out, and the next is true."""
    if t.s['family'] != 'rules' or t.s['seed'] % 4 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'always', 'within': 0, 'state': 'silent', 'from': 2, 'to': 4, 'every': 2.1}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] == 'pass':
        yield f'{found}'


@prop
def always_needs_a_response_during_each_fault(t, run):
    """A query hangs throughout the fault from 2 to 4 s, and is true after the heal."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'always', 'within': 0, 'state': 'false', 'from': 0, 'to': 0, 'hangs': (rng.choice([1.7, 2.2]), 4.05)}]
    if rng.random() < 0.5:
        add_fault(s, 'partition', 5, 3, sides=isolate(s, 'n1'))
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] is not UNKNOWN:
        yield f'{found}'


@prop
def within_needs_results_after_its_time(t, run):
    """The rule is true in time after the heal at 4 s, and then has no result for most of the run."""
    if t.s['family'] != 'rules' or t.s['seed'] % 4 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 1, 'state': 'silent', 'from': 5, 'to': s['duration'] - 0.5, 'since': 4}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] is not UNKNOWN:
        yield f'{found}'


@prop
def within_passes_with_several_faults(t, run):
    """The rule is always true, also during a second fault of 5 s."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s['duration'], s['invariants'] = 16, [{'name': 'within', 'within': 2, 'state': 'false', 'from': 0, 'to': 0, 'since': 4}]
    add_fault(s, 'partition', 7, 5, sides=isolate(s, 'n1'))
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0]['verdict']) != 'pass':
        yield f'the verdict of the invariant is {found}'


@prop
def the_next_fault_does_not_erase_the_time(t, run):
    """The rule is false, or has no result, from the heal at 4 s until the heal of a second fault, which begins at 8 s."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=12, expect=[], allow=[], impairments=[], busy_host=None)
    s['invariants'] = [{'name': 'within', 'within': 6, 'state': 'false', 'from': 2, 'to': 9, 'since': 4}]
    add_fault(s, 'partition', 8, 1, sides=isolate(s, 'n1'))
    summary = chaos.run_virtual(s)[1].summary
    if not agrees(near(4, EVERY), summary['invariants'][0]['time_s']) or 'invariants[within].time_s' not in summary['bounds']:
        yield f"{summary['invariants']} {summary['bounds']}"
    s['invariants'][0]['state'], s['expect'] = 'silent', ['invariants[within].time <= 1s']
    summary = chaos.run_virtual(s)[1].summary
    if summary['expectations'][0]['verdict'] != 'unknown':
        yield f"without results: {summary['invariants']} {summary['expectations'][0]}"


@prop
def the_next_fault_does_not_restart_within(t, run):
    """Faults end at 4, 7 and 10 s, and each of the first two is followed by 2 s with at most a background fault."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=16, expect=[], allow=[], impairments=[], busy_host=None)
    for at in 6, 9:
        add_fault(s, 'partition', at, 1, sides=isolate(s, 'n1'))
    if t.s['seed'] % 4:
        add_fault(s, 'delay', 1, 13, source='c1', target='n1', latency=0.005)
    for true_from, right in (7.2, 'pass'), (10.2, UNKNOWN):
        s['invariants'] = [{'name': 'within', 'within': 3, 'state': 'false', 'from': 2, 'to': true_from, 'since': 4}]
        if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != right:
            yield f'true from {true_from} s on: {found}'


@prop
def the_next_fault_does_not_erase_a_relapse(t, run):
    """The rule is true after the heal at 4 s. It turns false again before a second fault, from 9 to 10 s."""
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=16, expect=['invariants[within].time <= 2s'], allow=[], impairments=[], busy_host=None)
    s['workloads'][0]['more'] = {}
    add_fault(s, 'partition', 9, 1, sides=isolate(s, 'n1'))
    for again, right, too_long in ((8.5, 10.5), 'pass', False), ((6, 10.5), 'pass', True), ((6, 11.7), UNKNOWN, True):
        s['invariants'] = [{'name': 'within', 'within': 4, 'state': 'false', 'from': 2, 'to': 4, 'since': 4, 'again': [again]}]
        summary = chaos.run_virtual(s)[1].summary
        if summary['invariants'][0]['verdict'] != right or (summary['expectations'][0]['verdict'] == 'fail') != too_long:
            yield f"false in {again}: {summary['invariants']}"


@prop
def a_request_in_flight_is_load(t, run):
    if t.s['family'] != 'rules' or t.s['seed'] % 2 or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=16, expect=[], allow=[], impairments=[], busy_host=None, script=[])
    s['workloads'][0].update(timeout=5, more={'for': 9})
    add_episode(s, 'slow', ['n1'], seconds=2.5)
    s['invariants'] = [{'name': 'within', 'within': 2, 'state': 'false', 'from': 2, 'to': 4, 'again': [(10.5, 11)]}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] != 'pass':
        yield f'{found}'


@prop
def a_relapse_is_as_long_as_it_may_have_been(t, run):
    """Under load it is false for a little longer than `within`, from and until some time between two evaluations."""
    if t.s['family'] != 'rules' or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    s, start = copy.deepcopy(t.s), uniform(random.Random(t.s['seed']), 11, 12)
    s.update(duration=20, expect=[], allow=[], impairments=[], busy_host=None, script=[])
    s['workloads'][0].update(more={})
    s['invariants'] = [{'name': 'within', 'within': 2.1, 'state': 'false', 'from': 2, 'to': 4, 'again': [(start, start + 2.15)]}]
    if (found := chaos.run_virtual(s)[1].summary['invariants'][0])['verdict'] == 'pass':
        yield f'{found}'


@prop
def partial_workload(t, run):
    """A healthy service has no outage while nobody sends to it, and the rate of its workload as its goodput."""
    if t.s['family'] != 'rules' or not t.s['faults'] or not t.s['workloads'] or not t.s['invariants']:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    del s['invariants'], s['command']
    s['duration'], s['expect'], s['allow'], s['impairments'], s['busy_host'] = 60, [], [], [], None
    s['faults'][0]['at'] = 25
    s['workloads'][0].update(rate=10, more={'at': uniform(rng, 12, 20), 'for': uniform(rng, 22, 25)})
    summary = chaos.run_virtual(s)[1].summary
    for name, value, low, high in (('gap', summary['availability']['gap_s'], 1.5, 3.5),
                                   ('outage', summary['availability']['outage_s'], 0, 1.5),
                                   ('baseline', summary['recovery']['goodput_baseline_per_s'], 9, 11),
                                   ('goodput', summary['recovery']['goodput_after_per_s'], 9, 11),
                                   ('recovery', summary['recovery']['time_s'], 0, 1.5)):
        if not isinstance(value, (int, float)) or not low <= value <= high:
            yield f"{name} is {value}, expected {low} to {high}, with {s['workloads'][0]['more']}"
    if summary['verdict'] != 'pass' or summary['herd']['kind'] not in (None, 'none'):
        yield f"the verdict is {summary['verdict']}, and the herd {summary['herd']['kind']}"


defect('invariants: a query that hangs throughout a fault is a result', 'user/judge/analysis/invariants.c',
       'x->t_ns > fault.end_ns &&', 'x->t_ns < 0 &&', family='rules', caught_by='always_needs_a_response_during_each_fault')
