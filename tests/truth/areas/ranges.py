# SPDX-License-Identifier: GPL-2.0-only
"""
One scripted outage, seen by any kind of client. The workload, the latency of the server, the fault and the outage are drawn
independently, so that no combination is left out because nobody thought of it. The times that chaos reports, with their
bounds and ranges, must cover those of the script.
"""
import copy
import math
import random
from itertools import pairwise

import chaos
from compare import defect, limits, prop
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, emptied, isolate, uniform

TOLERANCE = 0.3  # the judge takes a pause of 0.25 s between two requests for demand
RETRY = {'policy': 'fixed', 'delay': 0.5, 'attempts': 3}
AFTER_A_HEAL = ['recovery.time_s'] + [f'availability.{name}_s' for name in (
    'heal_tail', 'first_ack_everywhere', 'replicas_equal', 'old_claim_end_after_heal', 't_elect', 't_stepdown')]
AFTER_A_HEAL += ['split_brain.resources[service].outlived_heal_s']


def draw_workload(rng, s):
    rate, timeout, how = rng.choice([0.5, 1, 2, 5, 20]), rng.choice([1, 3, 12]), rng.choice(['open', 'open', 'closed', 'command'])
    api, retry = ('http', None) if how == 'command' else rng.choice([('http', None), ('http', RETRY), ('kv', None)])
    w = add_workload(s, api, ['c1'], 'n1', rate=rate, timeout=timeout, arrival=rng.choice(['even', 'poisson']),
                     clients=math.ceil(4 * rate * timeout) + 4, retry=retry)
    if how == 'closed' or how == 'command' and rng.random() < 0.5:
        w.update(mode='closed', clients=rng.choice([1, 2, 6]), think=rng.choice([0.1, 0.4, 1.5]))
    if how == 'command':
        w['pauses'] = []
    return w


def draw(rng, s):
    """Returns the workload, the time of the last heal, for how long the outage outlasts it, and the usual response time."""
    add_nodes(s, 1, 1)
    w, at = draw_workload(rng, s), uniform(rng, 5, 12)
    if rng.random() < 0.2:
        add_fault(s, 'delay', at, 1, source='c1', target='n1', latency=0.002)
        at += uniform(rng, 2, 9)
    length, kind = uniform(rng, 1, 5), rng.choice(['delay', 'partition', 'kill', 'pause'])
    add_fault(s, kind, at, length, **({'sides': isolate(s, 'n1')} if kind == 'partition' else {'target': 'n1'}),
              **({'source': 'c1', 'latency': 0.002} if kind == 'delay' else {}))
    heal, after = at + length, rng.choice([0, uniform(rng, 0.5, 4), uniform(rng, 0.5, 9), uniform(rng, 11, 16), FOREVER])
    s['duration'] = math.ceil(heal + (after if after < FOREVER else 0) + rng.choice([12, 20]))
    usual, what = rng.choice([0, 0, 0.03, 0.1]), rng.choice(['errors', 'hang', 'stall', 'errors', 'hang', 'slow'])
    more = {'seconds': 0.8 * w['timeout'] + 1} if what == 'slow' else {'ratio': rng.choice([1, 0.5])}
    add_episode(s, what, ['n1'], at + 0.01, min(heal + after, FOREVER), **more)
    if usual:
        add_episode(s, 'slow', ['n1'], seconds=usual, sigma=rng.choice([0, 0.4, 1]) * (w['timeout'] > 3))
    return w, heal, after, usual


def reported(summary, path):
    group, *element, name = path.split('.')
    value = ((summary[group]['resources'] or [{}])[0] if element else summary[group]).get(name)
    return (-math.inf, math.inf) if value is None else (FOREVER, FOREVER) if value == 'never' else limits(summary, path, value)


def disagreements(t, seed):
    s = {**emptied(t), 'seed': seed}
    w, heal, after, usual = draw(random.Random(seed), s)
    truth, run = chaos.run_virtual(s)
    summary, outage, slack = run.summary, s['script'][0], TOLERANCE + 3 * usual
    # A request that was dropped, or is retried, keeps its client waiting. That delays the recovery of a closed loop.
    back = max([after] + [a.ended - heal for a in truth.attempts if a.due < heal + after and
                          (w['mode'] == 'closed' or 'pauses' in w or a.outcome == 'ok')])
    served = [a for a in truth.attempts if a.outcome == 'ok']
    low, high = reported(summary, 'recovery.time_s')
    # A few responses from a heavy tail do lower the goodput of a closed loop for seconds.
    by_chance = w['mode'] == 'closed' and s['script'][-1].get('sigma') == 1
    if low > back + slack + 10 * usual and not by_chance and any(heal + back < a.due < s['duration'] - 3 and a.op != 'read' for a in served):
        yield f'recovery.time is at least {low}, but the server was back after {after}'
    if summary['verdict'] == 'fail' and back < 4:
        yield f"fail for a server that was back after {after}: {summary['verdict_reasons']}"
    if outage.get('ratio') != 1:
        hit = [a.due for a in truth.attempts if a.due > heal and (a.outcome != 'ok' or a.ended - a.due > 1.5 + 20 * usual)]
        if summary['verdict'] == 'pass' and after == FOREVER and len(hit) >= 5 and w['retry']['policy'] == 'none':
            yield f'pass for a server that stays degraded, and has hit {len(hit)} requests since the heal'
        return
    if high < after - slack:
        yield f'recovery.time is at most {high}, but the server was back after {after}'
    # A response that the fault has held back may arrive in the outage.
    due = [a.due for a in truth.attempts if a.op != 'read']
    start, end = max(outage['from'], min(due)), min(heal + after, max(due))
    times = [start, *sorted(a.ended for a in served if start < a.ended < end), end]
    if (high := reported(summary, 'availability.gap_s')[1]) < (down := max(b - a for a, b in pairwise(times))) - slack:
        yield f'the gap is at most {high}, but the server was down for {down}'
    if (high := reported(summary, 'availability.outage_s')[1]) < (down := end - max(heal, times[-2])) - slack and down > 10:
        yield f'the outage is at most {high}, but the server was down for {down} after the heal'
    if summary['verdict'] == 'pass' and down > 10 + slack:
        yield f'pass for a server that was down for {down} after the heal'


@prop
def a_scripted_outage_is_within_every_range(t, _):
    if not t.real and t.s['family'] == 'sparse':
        yield from disagreements(t.s, t.s['seed'])


@prop
def one_slowdown_is_not_repeated_outages(t, _):
    """The clients of a closed loop all wait for slow responses at once, several times in a row. A hang of that length passes."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4:
        return
    rng, s = random.Random(t.s['seed']), emptied(t.s, duration=30)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=rng.choice([1, 4]), think=0.02, timeout=10)
    add_episode(s, 'slow', ['n1'], 10, 17, seconds=uniform(rng, 1.2, 2))
    if found := chaos.run_virtual(s)[1].summary['availability']['interrupted']:
        yield f'availability.interrupted is {found}'


@prop
def a_backlog_makes_up_for_no_failure(t, _):
    """The requests of a pause succeed one by one after it, while half of the new ones fail."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=25)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, clients=150, timeout=10)
    add_fault(s, 'delay', 5, 4, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 5, 8.9, seconds=3.9)
    add_episode(s, 'errors', ['n1'], 9, 12, ratio=0.5)
    if (high := reported(chaos.run_virtual(s)[1].summary, 'recovery.time_s')[1]) < 2:
        yield f'recovery.time is at most {high}, but requests failed for 3 s after the heal'


@prop
def a_fault_during_a_stall_is_no_error_of_the_baseline(t, _):
    """The requests that wait in a short stall would all have succeeded."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 2:
        return
    rng, s = random.Random(t.s['seed']), emptied(t.s, duration=22)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=100, timeout=3)
    add_episode(s, 'stall', ['n1'], 6, 7.5)
    kind = rng.choice(['kill', 'partition'])
    add_fault(s, kind, uniform(rng, 6.5, 7.2), 4, **({'target': 'n1'} if kind == 'kill' else {'sides': isolate(s, 'n1')}))
    if (summary := chaos.run_virtual(s)[1].summary)['verdict'] == 'fail' or summary['requests']['baseline_error_rate']:
        yield f"{summary['verdict_reasons']}, and a baseline error rate of {summary['requests']['baseline_error_rate']}"
    if summary['bounds'].get('requests.baseline_error_rate') != 'at least':
        yield 'the baseline error rate is exact, but nothing shows what would have become of those requests'


@prop
def a_paused_primary_ends_no_gap_of_a_replica(t, _):
    """n1 is paused, and n2 refuses writes until it takes over 6 s later."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 3:
        return
    s = emptied(t.s, duration=20, roles=0.1)
    add_nodes(s, 3)
    add_workload(s, 'kv', s['servers'], rate=30, reads=0.7, timeout=(3, 10)[t.s['seed'] // 4 % 2])
    add_fault(s, 'pause', 6, 8, target='n1')
    add_episode(s, 'lead', ['n1'], 0, 14, epoch=1)
    add_episode(s, 'lead', ['n2'], 12, epoch=2)
    summary = chaos.run_virtual(s)[1].summary
    gap = next(x['longest_gap_s'] for x in summary['availability']['sides'] if x['side'] == 'n2')
    if (high := limits(summary, 'availability.sides[n2].longest_gap_s', gap)[1]) < 5:
        yield f'the gap of n2 is at most {high}'


def draw_unrelated(rng, s):
    """Adds faults between two idle nodes. They end before the other faults do, or go on until the end, with short pauses."""
    first, heal = min(f['at'] for f in s['faults']), max(f['at'] + f['for'] for f in s['faults'])
    at = rng.choice([uniform(rng, 0.5, first), uniform(rng, first, heal), heal + uniform(rng, 0, 0.9)])
    end = uniform(rng, at + 0.2, heal) if at + 0.2 < heal and rng.random() < 0.3 else s['duration']
    how = rng.choice(['one', 'several', 'pulses'])
    kind, where = rng.choice([('partition', {'sides': [['c8'], ['c9']]}), ('delay', {'source': 'c8', 'target': 'c9', 'latency': 0.005})])
    if how == 'pulses' and end - at > 3:
        times = math.ceil((end - at) / 1.5)
        every = (end - at) / (times - 0.2)
        add_fault(s, kind, round(at, 3), round(0.8 * every, 3), every=every, times=times, **where)
        return
    while at < end:
        until = at + uniform(rng, 1, 4) if how == 'several' else end
        until = end if until > end - 1 else until
        add_fault(s, kind, round(at, 3), round(max(until - at, 0.1), 3), **where)
        at = until + (until < end) * uniform(rng, -0.5, 0.8)


def changed_by_unrelated(s):
    s, rng = copy.deepcopy({**s, 'impairments': [], 'busy_host': None}), random.Random(s['seed'])
    s['clients'] += ['c8', 'c9']
    before = chaos.run_virtual(s)[1].summary
    draw_unrelated(rng, s)
    after = chaos.run_virtual(s)[1].summary
    for path in AFTER_A_HEAL:
        # "never" says that 5 s were not enough.
        a, b = ([min(x, 5) for x in reported(summary, path)] for summary in (before, after))
        # Under other faults, a replica is back with its first refusal, and otherwise with its last.
        if ('heal_tail' in path or 'first_ack' in path) and before['requests']['declined']:
            continue
        # After one of the further heals, several requests in a row may fail by chance.
        if ('heal_tail' in path or 'first_ack' in path) and any(e.get('ratio', 1) < 1 and e['to'] == FOREVER for e in s['script']):
            continue
        # Either fault may have destroyed a write that was lost between the two heals.
        if ('replicas_equal' in path or 'recovery' in path) and before['writes']['lost']:
            continue
        if b[1] < a[0] - TOLERANCE or a[1] + TOLERANCE < b[0]:
            yield f"{path} was {a[0]} to {a[1]}, and is {b[0]} to {b[1]} with {s['faults']}"


@prop
def unrelated_faults_change_no_time(t, _):
    if not t.real and t.s['family'] in ('failover', 'returning_leader', 'comeback') and [f['every'] for f in t.s['faults']] == [None]:
        yield from changed_by_unrelated(t.s)


@prop
def a_brief_fault_elsewhere_proves_no_slow_recovery(t, _):
    """A cache expires 2 s into a long partition, and the service falls back to a default 6 s later."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4:
        return
    s = emptied(t.s, duration=25)
    add_nodes(s, 2, 3)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'partition', 3, 13, sides=[['n1'], ['n2']])
    add_fault(s, 'partition', 5.5, 1, sides=[['c2'], ['c3']])
    add_episode(s, 'errors', ['n1'], 6, 12, ratio=1)
    if (low := reported(chaos.run_virtual(s)[1].summary, 'recovery.time_s')[0]) > TOLERANCE:
        yield f'recovery.time is at least {low}, but the service was back before the heal'


@prop
def a_partition_elsewhere_prolongs_no_election(t, _):
    """The leader survives a cut of 0.5 s, which begins together with a long one elsewhere. Later it is replaced in 1 s."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=25, roles=0.1)
    add_nodes(s, 3, 2)
    for at, length in (3, 0.5), (14, 5):
        add_fault(s, 'partition', at, length, sides=[['n1'], ['n2', 'n3']])
    add_fault(s, 'partition', 3, 9, sides=[['c1'], ['c2']])
    add_episode(s, 'lead', ['n1'], 0, 14.8, epoch=1)
    add_episode(s, 'lead', ['n2'], 15, epoch=2)
    if not (found := reported(chaos.run_virtual(s)[1].summary, 'availability.t_elect_s'))[1] < 1 + TOLERANCE:
        yield f't_elect is {found}'


@prop
def an_election_counts_from_the_fault_that_the_leader_did_not_survive(t, _):
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 2:
        return
    for what, cut_for, kill_at, elected_at, expected in ('back to back', 1.5, 4.51, 7, 4), ('later', 1, 10, 12, 2):
        s = emptied(t.s, duration=20, roles=0.1)
        add_nodes(s, 3, 2)
        add_fault(s, 'partition', 3, cut_for, sides=[['n1'], ['n2', 'n3']])
        add_fault(s, 'kill', kill_at, 6, target='n1')
        if what == 'later':
            add_fault(s, 'partition', 3.5, 11, sides=[['c1'], ['c2']])
        add_episode(s, 'lead', ['n1'], 0, kill_at, epoch=1)
        add_episode(s, 'lead', ['n2'], elected_at, epoch=2)
        low, high = reported(chaos.run_virtual(s)[1].summary, 'availability.t_elect_s')
        if not low - TOLERANCE < expected < high + TOLERANCE:
            yield f'{what}: t_elect is {low} to {high}, not {expected}'


@prop
def a_leader_that_returns_in_its_epoch_has_stepped_down(t, _):
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 3:
        return
    s = emptied(t.s, duration=20, roles=0.1)
    add_nodes(s, 3, 1)
    add_fault(s, 'delay', 5, 4, source='n1', target='c1', latency=0.6)
    add_episode(s, 'lead', ['n1'], 0, 6.8, epoch=1)
    add_episode(s, 'lead', ['n1'], 9.5, epoch=1)
    if not 1.8 - TOLERANCE < (high := reported(chaos.run_virtual(s)[1].summary, 'availability.t_stepdown_s')[1]) < 1.8 + TOLERANCE:
        yield f't_stepdown is at most {high}'


@prop
def the_fault_that_causes_an_outage_may_be_a_short_delay(t, _):
    """It exceeds a timeout in the service. A brief fault elsewhere lies within it, or another delay outlasts it."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4:
        return
    for kind, at, length, after in ('partition', 5, 1, 0.4), ('delay', 10, 10, 5):
        s = emptied(t.s, duration=28)
        add_nodes(s, 2, 3)
        add_workload(s, 'http', ['c1'], 'n1', rate=20)
        add_fault(s, 'delay', 3, 9, source='n1', target='n2', latency=0.4)
        add_fault(s, kind, at, length, sides=[['c2'], ['c3']] * (kind == 'partition'), source='c2', target='c3', latency=0.005)
        add_episode(s, 'errors', ['n1'], 3, 12 + after, ratio=1)
        summary = chaos.run_virtual(s)[1].summary
        for path in 'recovery.time_s', 'availability.heal_tail_s':
            low, high = reported(summary, path)
            if not low - TOLERANCE < after < high + TOLERANCE:
                yield f'{path} is {low} to {high}, not {after}'


@prop
def a_delay_hides_no_outage_in_which_requests_wait(t, _):
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=25)
    add_nodes(s, 2, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, clients=200, timeout=15)
    add_fault(s, 'partition', 3, 3, sides=[['n1'], ['n2']])
    add_fault(s, 'delay', 6, 5, source='n1', target='n2', latency=0.02)
    add_episode(s, 'stall', ['n1'], 3, 12)
    if (high := reported(chaos.run_virtual(s)[1].summary, 'recovery.time_s')[1]) < 6 - TOLERANCE:
        yield f'recovery.time is at most {high}, but nothing was served for 6 s after the partition'


@prop
def a_final_delay_hides_no_relapse(t, _):
    """The service fails for good 4 s after a partition. Delays that do it no harm began earlier, and last until the end."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 2:
        return
    for delays in [(8, 16)], [(at, 2) for at in range(5, 23, 2)] + [(23.1, 0.9)]:
        s = emptied(t.s, duration=24)
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', rate=20)
        add_fault(s, 'partition', 3, 3, sides=isolate(s, 'n1'))
        for at, length in delays:
            add_fault(s, 'delay', at, length, source='c1', target='n1', latency=0.002)
        add_episode(s, 'errors', ['n1'], 10, ratio=0.5)
        summary = chaos.run_virtual(s)[1].summary
        if summary['verdict'] == 'pass' or reported(summary, 'recovery.time_s')[1] < 5:
            yield f"{summary['verdict']} and a recovery.time of {reported(summary, 'recovery.time_s')} with the delays {delays}"


@prop
def a_slow_closed_loop_has_no_goodput_of_zero(t, _):
    """Four clients get their responses together every 3 s, so the last fifth of the time after the heal may have none."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 3:
        return
    s = emptied(t.s, duration=random.Random(t.s['seed']).randrange(26, 30))
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=4, think=0, timeout=10)
    add_episode(s, 'slow', ['n1'], seconds=3)
    add_fault(s, 'delay', 16, 3, source='c1', target='n1', latency=0.002)
    summary = chaos.run_virtual(s)[1].summary
    low, high = reported(summary, 'recovery.goodput_after_per_s')
    if not low <= 4 / 3 <= high or any('at the end' in text for text in summary['findings']):
        yield f"the goodput at the end is {low} to {high}: {summary['findings']}"


DAMAGES = 'errors', 'few errors', 'shed', 'hang', 'slow', 'slow open loop', 'stalls', 'no leader', 'invariant'


def add_damage(s, damage, at):
    """From `at` on, the service stays broken."""
    if damage == 'no leader':
        s['roles'] = 0.1
        add_episode(s, 'lead', ['n1'], 0, at, epoch=1)
    elif damage == 'invariant':
        s['invariants'] = [{'name': 'within', 'within': 3, 'state': 'false', 'from': at + 2, 'to': s['duration'], 'since': 0}]
    elif damage == 'stalls':
        for start in range(at + 3, s['duration'] - 3, 4):
            add_episode(s, 'stall', ['n1'], start, start + 2.5)
    elif damage == 'slow open loop':
        add_episode(s, 'slow', ['n1'], at, seconds=0.7)
    else:
        more = {'few errors': {'ratio': 0.08}, 'shed': {'status': 429}, 'slow': {'seconds': 0.3}}.get(damage, {})
        add_episode(s, damage if damage in ('hang', 'slow') else 'errors', ['n1'], at, **more)


@prop
def a_harmless_final_delay_hides_no_damage(t, _):
    """The second of two partitions breaks the service for good. The delay begins at any time before its heal."""
    if t.real or t.s['family'] not in ('sparse', 'comeback'):
        return
    rng, s = random.Random(t.s['seed']), emptied(t.s, duration=32, invariants=[])
    damage, at = rng.choice(DAMAGES), uniform(rng, 0, 12)
    add_nodes(s, 1, 1)
    closed = damage == 'slow' or damage not in ('few errors', 'slow open loop', 'stalls') and rng.random() < 0.5
    if damage != 'no leader':
        add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=4 if closed else 100, mode='closed' if closed else 'open', think=0.05,
                     timeout=rng.choice([1, 25]) if closed else 5 if damage == 'stalls' else 1)['expect_status'] = 429
    for start in 3, 10:
        add_fault(s, 'partition', start, 2, sides=isolate(s, 'n1'))
    add_fault(s, 'delay', at, s['duration'] - at, source='c1', target='n1', latency=0.002)
    for is_broken in False, True:
        if is_broken:
            add_damage(s, damage, 11)
        summary = chaos.run_virtual(s)[1].summary
        reasons = [reason for reason in summary['verdict_reasons'] if 'hit no packet' not in reason]
        if bool(reasons) != is_broken:
            yield f"{damage if is_broken else 'no damage'}, closed: {closed}, a delay from {at} s: {summary['verdict']}, {reasons}"


@prop
def a_harmless_background_fault_turns_no_run_into_a_pass(t, _):
    """After a pause, a few requests fail for good."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 2:
        return
    rng = random.Random(t.s['seed'])
    s = emptied(t.s, duration=rng.choice([11, 15, 22]), roles=None, traffic=None, settle=None, queue=None)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=60, clients=20, timeout=0.5)
    add_fault(s, 'pause', 5, 2, target='n1')
    add_episode(s, 'errors', ['n1'], 7, ratio=rng.choice([0.05, 0.1]))
    add_episode(s, 'errors', ['n1'], 3.5, 3.5 + rng.choice([0, 0.03]))
    alone = chaos.run_virtual(s)[1].summary['verdict']
    add_fault(s, 'delay', at := rng.choice([0, 2]), s['duration'] - at, source='c1', target='n1', latency=0.001)
    if alone != 'pass' and chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield f"a delay of 1 ms from {at} s on turns {alone} into pass: {s['script']}"


@prop
def a_background_outage_hides_no_new_errors(t, _):
    """A server that the clients can do without is down from early on. After a partition, some requests fail for good."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 8 != 3:
        return
    for ratio in 0, 0.1:
        s = emptied(t.s, duration=30, invariants=[])
        add_nodes(s, 2, 1)
        add_workload(s, 'http', ['c1'], 'n1', rate=20)
        add_workload(s, 'http', ['c1'], 'n2', rate=20, **{'for': 0.5})
        add_fault(s, 'pause', 2, 28, target='n2')
        add_fault(s, 'partition', 6, 3, sides=isolate(s, 'n1'))
        add_episode(s, 'errors', ['n1'], 9, ratio=ratio)
        if ((verdict := chaos.run_virtual(s)[1].summary['verdict']) == 'pass') == bool(ratio):
            yield f'{verdict} with an error rate of {ratio} after the heal'


@prop
def a_recovery_under_a_final_delay_counts(t, _):
    """The delay begins while the service is still down after a partition. It comes back later, or never."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 8 != 1:
        return
    for until in 8, 99:
        s = emptied(t.s, duration=25, invariants=[])
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=100)
        add_fault(s, 'partition', 3, 2, sides=isolate(s, 'n1'))
        add_fault(s, 'delay', 6.5, 18.5, source='c1', target='n1', latency=0.002)
        add_episode(s, 'errors', ['n1'], 4, until)
        if ((verdict := chaos.run_virtual(s)[1].summary['verdict']) == 'pass') != (until == 8):
            yield f'errors until {until} s give {verdict}'


@prop
def a_workload_that_the_final_fault_hits_hides_no_other(t, _):
    """The final delay fails the requests to n1 at once. Those to n2 stall again and again, or begin to fail, by themselves."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4:
        return
    for damage in None, 'stalls', 'few errors':
        s = emptied(t.s, duration=34)
        add_nodes(s, 2, 1)
        for target in 'n2', 'n1':
            add_workload(s, 'http', ['c1'], target, rate=30, clients=200, timeout=5)
        add_fault(s, 'partition', 5, 2, sides=isolate(s, 'c1'))
        add_fault(s, 'delay', 10, 24, source='c1', target='n1', latency=0.002)
        for start in 10, 17, 24, 31:
            add_episode(s, 'errors', ['n1'], start, start + 6.5, ratio=1)
        if damage == 'stalls':
            for start in range(14, 31, 4):
                add_episode(s, 'stall', ['n2'], start, start + 2.5)
        elif damage:
            add_episode(s, 'errors', ['n2'], 13, ratio=0.08)
        summary = chaos.run_virtual(s)[1].summary
        if bool(reasons := [reason for reason in summary['verdict_reasons'] if 'hit no packet' not in reason]) != bool(damage):
            yield f"{damage or 'no damage'}: {summary['verdict']}, {reasons}"


@prop
def a_slower_closed_loop_explains_only_its_rate(t, _):
    """A delay slows it down until the end. That explains no errors, and does not hide its recovery before a final kill."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 3:
        return
    for delay_at, passes in (9, False), (1, True):
        s = emptied(t.s, duration=24)
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=4, think=0.02)
        add_fault(s, 'partition', 4, 2, sides=isolate(s, 'n1'))
        add_fault(s, 'delay', delay_at, 24 - delay_at, source='c1', target='n1', latency=0.03)
        if passes:
            add_fault(s, 'kill', 16, 8, target='n1')
        else:
            add_episode(s, 'errors', ['n1'], 15, ratio=1)
        if ((summary := chaos.run_virtual(s)[1].summary)['verdict'] == 'pass') != passes:
            yield f"{summary['verdict']} with a delay from {delay_at} s: {summary['verdict_reasons']}"


@prop
def the_failover_under_a_background_fault_is_no_baseline(t, _):
    """n2 dies for good, which takes 6 s to get over. A later partition leaves half of the requests failing."""
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=26)
    add_nodes(s, 2, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'kill', 2, 24, target='n2')
    add_fault(s, 'partition', 12, 3, sides=isolate(s, 'c1'))
    add_episode(s, 'errors', ['n1'], 2, 8, ratio=1)
    add_episode(s, 'errors', ['n1'], 15, ratio=0.5)
    if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield 'pass'


def staged(t, *, closed, at=8, think=0.02):
    """Returns a scenario with a kill from 4 to 6 s, and a second workload that takes over at `at`."""
    s = emptied(t.s, duration=26)
    add_nodes(s, 1, 1)
    for times in {'for': at}, {'at': at}:
        add_workload(s, 'http', ['c1'], 'n1', clients=4 if closed else 30, mode='closed' if closed else 'open', think=think, **times)
    add_fault(s, 'kill', 4, 2, target='n1')
    return s


@prop
def a_step_of_the_load_ends_no_outage_and_no_slowdown(t, _):
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4:
        return
    s = staged(t, closed=False)
    add_episode(s, 'errors', ['n1'], 6, 11, ratio=1)
    low, high = reported(chaos.run_virtual(s)[1].summary, 'availability.outage_s')
    if not low - TOLERANCE < 5 < high + TOLERANCE:
        yield f'the outage is {low} to {high}, not 5'
    for until, passes in (FOREVER, False), (16, True):
        s = staged(t, closed=True)
        add_episode(s, 'slow', ['n1'], 6, until, seconds=0.08)
        summary = chaos.run_virtual(s)[1].summary
        if (summary['verdict'] == 'pass') != passes or reported(summary, 'recovery.time_s')[1] < min(until - 6, 99) - 1:
            yield f"{summary['verdict']} and {reported(summary, 'recovery.time_s')} for a server that is slow until {until}"
    for closed, seconds in (False, 0.7), (True, 0.1):
        s = staged(t, closed=closed, at=5, think=0.1)
        add_episode(s, 'slow', ['n1'], 6, seconds=seconds)
        if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
            yield f'pass for responses of {seconds} s in the second stage, closed: {closed}'


@prop
def a_restart_hides_no_hang_in_the_baseline(t, _):
    if t.real or t.s['family'] != 'sparse' or t.s['seed'] % 4 != 2:
        return
    for mode, expression in ('closed', 'latency.intended.max in baseline <= 500ms'), ('open', 'requests.error_rate in baseline <= 1%'):
        s = emptied(t.s, duration=20, expect=[expression])
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', mode=mode, clients=4 if mode == 'closed' else 150, timeout=8)
        add_episode(s, 'hang', ['n1'], 3, 6, ratio=1)
        add_fault(s, 'kill', 6, 1, target='n1')
        if (found := chaos.run_virtual(s)[1].summary['expectations'][0])['verdict'] == 'pass':
            yield f'{found}'


WORKLOAD = 'user/judge/analysis/workload/'
defect('ranges: a dropped request proves an outage until its timeout', 'user/judge/analysis/recovery/cusum.c',
       'return w.end_ns - ns > IDLE_NS ?', 'return w.end_ns - ns > 99 * IDLE_NS ?',
       family='sparse', caught_by='a_scripted_outage_is_within_every_range')
defect('ranges: a service is up while nobody asks it', WORKLOAD + 'availability.c',
       'return from_ns < w.end_ns ?', 'return u->failures && from_ns < w.end_ns ?',
       family='sparse', caught_by='a_scripted_outage_is_within_every_range')
defect('ranges: a slow response separates two outages', WORKLOAD + 'clients.c',
       'if (state[o->workload].took_ns < NS_PER_S)', 'if (state[o->workload].took_ns)',
       family='sparse', caught_by='one_slowdown_is_not_repeated_outages')
defect('ranges: late successes make up for failures', 'user/judge/analysis/recovery/cusum.c',
       ' && c->of_failures <= c->limit)', ')', family='sparse', caught_by='a_backlog_makes_up_for_no_failure')
defect('ranges: a partition elsewhere hides the heal', 'user/judge/analysis/timing.c', '\tfind_overlapped_heals(h, ret);',
       '\tif (!h)\n\t\tfind_overlapped_heals(h, ret);',
       family='failover', caught_by='unrelated_faults_change_no_time')
