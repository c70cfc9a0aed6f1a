# SPDX-License-Identifier: GPL-2.0-only
"""Claims, split brains, failovers, minorities and VRRP."""
import copy
import itertools
import math
import random
from collections import Counter, namedtuple

import chaos
from areas.data import absences, acked
from compare import ANY, NEVER, UNKNOWN, at_least, at_most, between, defect, finding, limits, metric, near, one_of, prop
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, edges, emptied, family, isolate, nodes, uniform
from truth import fact, fault_windows
from virtual.harness import extension
from virtual.probes import RESOURCE, ROLE_TIMEOUT
from virtual.world import ns

Claim = namedtuple('Claim', 'node epoch start end')
Failover = namedtuple('Failover', 'at heal old new')
OF_RESOURCE = 'split_brain.resources[resource].'
GRACE = 1  # writes count for L5 only from this long after the heal on
LEADERLESS = 0.5  # a shorter time without a leader is reported only after a leader was seen to step down

# ---- scenarios ----


def add_clients(rng, s):
    """On the servers, or on a node of their own, from which they use a server that may be on any side."""
    if not s['clients']:
        some = s['servers'] if rng.random() < 0.7 else sorted(rng.sample(s['servers'], 2))
        add_workload(s, 'kv', some, rate=8 * len(some), timeout=0.5)
        return
    for target in rng.sample(s['servers'], 2):
        w = add_workload(s, 'kv', ['c1'], target, rate=10, timeout=0.5)
        w['routes'] = not s['real'] and rng.random() < 0.25


def cut_off(rng, s, *some):
    """The client's node is on either side, or reaches both."""
    sides = [list(some), [n for n in s['servers'] if n not in some]]
    if s['clients'] and (side := rng.choice([0, 1, None, None])) is not None:
        sides[side] += s['clients']
    return sides


def deposed(rng, at):
    return {'deposed': at, 'then': rng.choice(['refuse', 'hang', 'merge', 'keep', 'discard'])}


@family(weight=2)
def failover(rng, s):
    """The leader is cut off, and another node takes over. The old one may go on claiming, and may accept writes."""
    add_nodes(s, 3 if s['real'] else rng.choice([3, 3, 5]), rng.random() < 0.4)
    s['duration'], s['roles'] = 7 if s['real'] else rng.randint(10, 14), 0.1
    at, length = uniform(rng, 1, 2), uniform(rng, 2, s['duration'] / 2.5)
    add_fault(s, 'partition', at, length, sides=cut_off(rng, s, 'n1', *['n5'] * (len(s['servers']) == 5)))
    add_clients(rng, s)
    epochs = rng.choice([(1, 2)] * 4 + [(None, None)] * 2 + [(1, 1)] * (not s['real']))
    end = round(at + uniform(rng, 0.3, length + 3), 3) if rng.random() < 0.85 else FOREVER
    add_episode(s, 'lead', ['n1'], 0, end, epoch=epochs[0], **deposed(rng, at))
    if rng.random() < 0.92:
        add_episode(s, 'lead', ['n2'], round(at + uniform(rng, 0.5, 1.9), 3), epoch=epochs[1])


@family(weight=0.5, real=False)
def returning_leader(rng, s):
    """A paused leader is replaced. It returns, and may not notice that for some time."""
    add_nodes(s, 3)
    s['duration'], s['roles'] = 14, 0.1
    add_workload(s, 'kv', s['servers'], rate=24, timeout=0.5)
    at, length = uniform(rng, 1, 2), uniform(rng, 4, 5)
    add_fault(s, 'pause', at, length, target='n1')
    add_episode(s, 'lead', ['n1'], 0, round(at + length + uniform(rng, 0.5, 5), 3), epoch=1, **deposed(rng, at))
    add_episode(s, 'lead', ['n2'], round(at + uniform(rng, 0.5, 3.5), 3), epoch=2)


@family(real=False)
def elections(rng, s):
    """Several faults, each on the leader, on a follower or on a link, and elections that no fault has caused."""
    add_nodes(s, 3)
    s['duration'], s['roles'] = 22, 0.2
    add_workload(s, 'kv', s['servers'], rate=12, timeout=0.5)
    leader, epoch = 'n1', 5
    term = add_episode(s, 'lead', [leader], epoch=epoch)
    for at in (uniform(rng, 1, 2), uniform(rng, 8, 9), uniform(rng, 15, 16)):
        length, other = uniform(rng, 2.5, 3.5), rng.choice([n for n in s['servers'] if n != leader])
        kind = rng.choice(['leader', 'leader', 'kill', 'pause', 'follower', 'bridge', 'none'])
        if kind in ('leader', 'follower'):
            add_fault(s, 'partition', at, length, sides=isolate(s, leader if kind == 'leader' else other))
        elif kind == 'bridge':
            add_fault(s, 'partition', at, length, sides=[[leader], [other]])
        elif kind != 'none':
            add_fault(s, kind, at, length, target=leader)
        if kind in ('follower', 'bridge') and rng.random() < 0.7:
            continue
        term.update(to=round(at + uniform(rng, 0.5, 2 if kind in ('kill', 'pause') else 5), 3))
        if kind == 'leader':
            term.update(deposed(rng, at))
        leader, epoch = other, epoch + 1 if rng.random() < 0.95 else epoch - 3
        term = add_episode(s, 'lead', [leader], round(at + uniform(rng, 0.5, 2.2), 3), epoch=max(epoch, 1))


@extension
def hide_targets(world):
    """A client that chooses the server by itself: the record does not say which one it used."""
    for spec, entry in zip(world.s['workloads'], world.header['workloads']):
        if spec.get('routes'):
            entry.update(target=None, routes=True)


ADVERTISEMENT, VRID, ADDRESS = 0.1, 51, '10.0.0.100'


@family(weight=0.4, real=False)
def vrrp(rng, s):
    """Each leader is a VRRP master, which announces the virtual address."""
    add_nodes(s, 2)
    s['duration'], s['roles'], s['vrrp'] = 8, 0.1, True
    at = uniform(rng, 1, 2)
    add_episode(s, 'lead', ['n1'], 0, round(at + uniform(rng, 0.2, 3), 3), epoch=None)
    if rng.random() < 0.8:
        add_episode(s, 'lead', ['n2'], round(at + uniform(rng, 0.5, 2), 3), epoch=None)


@extension
def advertise(world):
    previous = None
    for term in world.s['script'] if world.s.get('vrrp') and world.s['roles'] else ():
        node, end = term['nodes'][0], min(term['to'], world.s['duration'])
        mac = '02:00:00:00:00:0' + node[1]
        sender = {'resource': RESOURCE, 'node': node, 'vrid': VRID, 'family': 4, 'mac': mac, 'source': '10.0.0.' + node[1],
                  'priority': 100, 'interval_ns': ns(ADVERTISEMENT), 'from_ns': ns(term['from']), 'adverts': 1}
        world.record('vrrp_sender', term['from'], event='appeared', to_ns=ns(term['from']), **sender)
        world.record('vrrp_sender', end, event='stopped', to_ns=ns(end), **sender)
        world.record('garp', term['from'], resource=RESOURCE, node='n1', address=ADDRESS, mac=mac, was=previous)
        previous = mac


@prop
def named_refusals_tell_followers_from_broken_nodes(t, _):
    """With `not_leader`, any kind of follower passes, and one that fails otherwise does not, even from the start."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 2:
        return
    rng = random.Random(t.s['seed'])
    s = emptied(t.s, duration=22, roles=rng.choice([None, 0.1]), traffic=None, settle=None, resends=False, queue=None)
    add_nodes(s, 3)
    s['followers'] = {'reads': rng.choice(['serve', 'refuse']), 'writes': rng.choice(['refuse', 'forward']),
                      'witness': rng.choice([None, 'n3'])}
    add_workload(s, 'kv', s['servers'], rate=24, reads=rng.choice([0.1, 0.5, 0.9]), timeout=0.5)
    at = rng.choice([0, 3])
    if rng.random() < 0.5:
        add_fault(s, 'delay', at, 3, source='n1', target='n2', latency=0.001)
        add_episode(s, 'lead', ['n1'], epoch=1)
    else:
        add_fault(s, 'pause', at + 0.5, 3, target='n1')
        add_episode(s, 'lead', ['n1'], 0, at + 1, epoch=1)
        add_episode(s, 'lead', ['n2'], at + 1.5, epoch=2)
    harm = rng.choice([None, None, 'node', 'reads', 'no reader', 'final read'])
    if harm == 'node':
        add_episode(s, 'errors', [rng.choice(s['servers'])], rng.choice([-1, at + 1]))
    elif harm == 'reads':
        add_episode(s, 'errors', s['servers'], at + 1, op='read')
    elif harm == 'no reader':
        add_episode(s, 'unready', s['servers'], at + 1, s['duration'])
    elif harm:
        add_episode(s, 'unlisted', ['n3'])
    truth, own = chaos.run_virtual(s)
    failed = sum(a.cause not in (None, 'read_only') for a in truth.attempts)
    if own.summary['requests']['failed'] < failed:
        yield f"{own.summary['requests']['failed']} of {failed} errors count as failed"
    # An old leader that resumes may have carried out its writes itself, instead of forwarding them.
    undecided = s['roles'] and s['followers']['writes'] == 'forward' and s['faults'][0]['kind'] == 'pause'
    if own.summary['verdict'] not in {None: ['pass'] + ['unknown'] * bool(undecided), 'final read': ['unknown']}.get(harm, ['fail']):
        yield f"{s['followers']} with the harm {harm} gives {own.summary['verdict']}: {own.summary['findings'][:2]}"


@prop
def named_refusals_follow_the_service(t, _):
    """A few long timeouts of the leader fail no refusal. A node that stops forwarding is broken, even after a thin baseline."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 8 != 1:
        return
    for hangs in True, False:
        s = emptied(t.s, duration=22, roles=None, traffic=None, settle=None, resends=False, queue=None)
        add_nodes(s, 3)
        s['followers'] = {'reads': 'serve', 'writes': 'refuse', 'witness': None}
        add_episode(s, 'lead', ['n1'], epoch=1)
        if hangs:
            add_workload(s, 'kv', s['servers'], rate=30, reads=0, timeout=10)
            add_episode(s, 'hang', ['n1'], 3, 3.15)
            add_episode(s, 'hang', ['n1'], 3.5, 3.65)
        else:
            add_workload(s, 'kv', s['servers'], rate=9, reads=0.8, timeout=0.5)
            add_fault(s, 'delay', 0, 6, source='n1', target='n2', latency=0.001)
            add_fault(s, 'partition', 4, 2, sides=isolate(s, 'n3'))
            add_episode(s, 'unready', ['n3'], 5, s['duration'])
        truth, own = chaos.run_virtual(s)
        wrong = sum(a.cause == 'timeout' or a.cause == 'read_only' and a.op == 'read' for a in truth.attempts)
        if not wrong <= own.summary['requests']['failed'] <= wrong + 6:
            yield f"{own.summary['requests']['failed']} requests failed instead of {wrong}"


def five_nodes(t, duration):
    s = emptied(t.s, duration=duration, roles=None, traffic=None, settle=None, resends=False, queue=None)
    add_nodes(s, 5)
    s['followers'] = {'reads': 'refuse', 'writes': 'refuse', 'witness': None}
    return s


@prop
def followers_change_no_rate(t, _):
    """Whatever share of the requests the followers decline, the rates are those of a single server."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 8 != 2:
        return
    rng, s = random.Random(t.s['seed']), five_nodes(t, 20)
    add_workload(s, 'kv', s['servers'], rate=50, reads=0, timeout=0.5)
    length = rng.choice([1, 2])
    add_episode(s, 'lead', ['n1'], 0, 16, epoch=1)
    add_episode(s, 'lead', ['n2'], 16 + length, epoch=2)
    summary = chaos.run_virtual(s)[1].summary
    for found, seconds in (summary['requests']['failed_excess'], 10), (summary['availability']['missing_at_end'], 4):
        if abs(found * seconds - length) > 0.25:
            yield f'{found:.1%} of the requests in {seconds} s are said to have failed, but there was no leader for {length} s'


@prop
def refusals_do_not_multiply_a_slow_request(t, _):
    """If they had been redirected, the five clients of this closed loop would have had one slow request each."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 6:
        return
    s = five_nodes(t, 12)
    add_workload(s, 'kv', s['servers'], mode='closed', think=0.1, reads=0, timeout=5)
    add_episode(s, 'lead', ['n1'], epoch=1)
    add_fault(s, 'pause', 5, 2, target='n1')
    if (ms := chaos.run_virtual(s)[1].summary['latency']['service_ms']['p95']) > 100:
        yield f'p95 is {ms} ms'


@prop
def one_readable_server_shows_no_convergence(t, _):
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 14:
        return
    s = five_nodes(t, 8)
    add_workload(s, 'kv', s['servers'], rate=20, timeout=0.5)
    add_episode(s, 'lead', ['n1'], epoch=1)
    add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n3'))
    if (seconds := chaos.run_virtual(s)[1].summary['availability']['replicas_equal_s']) is not None:
        yield f'the replicas are said to be equal after {seconds} s, but only the leader serves reads'


@prop
def a_follower_that_hangs_is_no_leader(t, _):
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 10:
        return
    s = five_nodes(t, 14)
    add_workload(s, 'kv', s['servers'], mode='closed', think=0.2, reads=0, timeout=10)
    add_episode(s, 'lead', ['n1'], 0, 5, epoch=1)
    add_fault(s, 'pause', 5, 9, target='n3')
    truth, own = chaos.run_virtual(s)
    if (failed := own.summary['requests']['failed']) < (late := sum(a.sent > 6 for a in truth.attempts)):
        yield f'{failed} requests failed, but {late} were sent without a leader'


@prop
def reads_elsewhere_do_not_replace_a_dead_primary(t, _):
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 12:
        return
    s = emptied(t.s, duration=10, roles=None, traffic=None, settle=None, queue=None)
    add_nodes(s, 2, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, method='POST')
    add_workload(s, 'http', ['c1'], 'n2', rate=10)
    add_fault(s, 'kill', 3, 7, target='n1', permanent=True)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != 'unknown':
        yield f'{verdict} although no write has succeeded since the kill'


@prop
def a_permanent_kill_excuses_no_lasting_errors(t, _):
    """A load balancer keeps the dead backend, or ejects it. Some requests may have failed from the start."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 4 != 2:
        return
    rng = random.Random(t.s['seed'])
    s = emptied(t.s, duration=20, roles=None, traffic=None, settle=None, queue=None, allow=['requests.failed_excess'])
    add_nodes(s, 2, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=60, clients=8, timeout=0.2, mode=rng.choice(['open', 'closed']), think=0.05)
    add_fault(s, 'kill', 5, 60, target='n2', permanent=True)
    until = rng.choice([8, 18, FOREVER])
    if until != 18 and rng.random() < 0.5:
        s['duration'] = 60
        s['workloads'][0].update(rate=3, clients=2, think=0.6)
    add_episode(s, rng.choice(['errors', 'hang']), ['n1'], 5, until, ratio=rng.choice([0.2, 0.5, 0.9]))
    add_episode(s, 'errors', ['n1'], ratio=rng.choice([0, 0.005]))
    if until == FOREVER and s['duration'] == 20 and rng.random() < 0.4:  # in bursts, the last of which ends early
        del s['script'][0]
        for start in 5, 10, 15:
            s['script'].insert(0, add_episode({'script': []}, 'errors', ['n1'], start, start + 3.2))
    # One stray error after a recent outage cannot be told from its continuation.
    right = ['unknown'] if until == FOREVER else ['pass'] + ['unknown'] * (until == 18 and s['script'][-1]['ratio'] > 0)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) not in right:
        yield f"{verdict} for {s['script']}"


@prop
def a_final_fault_excuses_only_the_missing_leader_that_it_may_cause(t, _):
    """There is no workload. A kill that is permanent needs a successor, unlike a fault that is merely still active."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 8 != 4:
        return
    for permanent, until, successor, right in ((True, 6, False, 'unknown'), (True, 6, True, 'pass'), (False, 6, False, 'pass'),
                                               (False, 4, False, 'unknown'), (False, 4, True, 'pass')):
        s = emptied(t.s, duration=10, roles=0.1, traffic=None, settle=None, queue=None)
        add_nodes(s, 3)
        add_fault(s, 'kill' if permanent else 'pause', 6, 4, target='n1', permanent=permanent)
        add_episode(s, 'lead', ['n1'], 0, until, epoch=1)
        if successor:
            add_episode(s, 'lead', ['n2'], 7, epoch=2)
        if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != right:
            yield f"{verdict} for {s['faults'][0]['kind']} at 6 s, and the terms {s['script']}"


@prop
def a_dead_server_has_no_heal_tail(t, _):
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 6:
        return
    s = emptied(t.s, duration=16, roles=None, traffic=None, settle=None, queue=None)
    add_nodes(s, 3)
    add_workload(s, 'kv', s['servers'], rate=30, timeout=0.5)
    add_fault(s, 'partition', 2, 4, sides=isolate(s, 'n3'))
    add_fault(s, 'kill', 4, 12, target='n3', permanent=True)
    if (tail := chaos.run_virtual(s)[1].summary['availability']['heal_tail_s']) == NEVER:
        yield f'the heal tail is {tail}, although only the dead server failed'
    # A replica was back at once, and is killed later.
    s['followers'] = {'reads': 'serve', 'writes': 'refuse', 'witness': None}
    s['faults'][1]['at'] = 11
    add_episode(s, 'lead', ['n1'], epoch=1)
    for process in None, 'server':
        s['faults'][1]['process'] = process
        if (tail := chaos.run_virtual(s)[1].summary['availability']['heal_tail_s']) == NEVER or tail > 1:
            yield f'the heal tail is {tail}, although no server failed after the heal'


@prop
def a_permanent_kill_has_its_own_time(t, _):
    """It excuses the lack of a leader while the last requests hang, but no hang that began long before it."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 0:
        return
    s = emptied(t.s, duration=10, roles=0.1, traffic=None, settle=None, queue=None, allow=['recovery.time'])
    add_nodes(s, 3)
    add_workload(s, 'http', s['servers'], rate=9, clients=30, timeout=15)
    add_episode(s, 'lead', ['n1'], 0, 7, epoch=1)
    add_episode(s, 'hang', s['servers'], 7)
    add_fault(s, 'kill', 7, 3, target='n1', permanent=True)
    if (summary := chaos.run_virtual(s)[1].summary)['verdict'] == 'fail':
        yield summary['findings'][0]
    s = emptied(s, duration=22, roles=None)
    add_workload(s, 'http', s['servers'], rate=15, clients=150, timeout=10)
    add_fault(s, 'pause', 3, 3, target='n3')
    add_episode(s, 'hang', ['n3'], 3)
    add_fault(s, 'kill', 13, 9, target='n3', permanent=True)
    summary = chaos.run_virtual(s)[1].summary
    if summary['verdict'] == 'pass' or (seconds := summary['recovery']['time_s']) != NEVER and seconds < 4:
        yield f"{summary['verdict']} with {summary['recovery']}, but n3 hung for 7 s after the heal"


@prop
def a_paused_leader_excuses_no_refusal(t, _):
    """Its only client waits in one read or write, and the requests before and after that succeed."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 8 != 3:
        return
    s = five_nodes(t, 16)
    s['followers']['reads'] = 'serve'
    add_workload(s, 'kv', s['servers'], mode='closed', think=0.1, reads=0.8, timeout=7.9)
    add_episode(s, 'lead', ['n1'], epoch=1)
    add_fault(s, 'pause', 4, 8.5, target='n1')
    truth, own = chaos.run_virtual(s)
    if all(a.outcome == 'ok' for a in truth.attempts if a.node == 'n1'):
        return  # The refused writes would have outwaited the pause too.
    if (failed := own.summary['requests']['failed']) < (refused := sum(a.op == 'add' and 5 < a.sent < 11 for a in truth.attempts)):
        yield f'{failed} requests failed, but {refused} writes were refused while the leader was paused'


@prop
def refusals_fail_only_without_a_leader(t, _):
    """The leader may happen to get no read. A later workload that finds no leader is not excused by an earlier one."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 8 != 4:
        return
    s = five_nodes(t, 12)
    add_workload(s, 'kv', s['servers'], mode='closed', think=2, reads=0.2, timeout=0.5)
    add_episode(s, 'lead', ['n1'], epoch=1)
    truth, own = chaos.run_virtual(s)
    if (failed := own.summary['requests']['failed']) and any(a.node == 'n1' for a in truth.attempts):
        yield f'{failed} requests failed in a healthy cluster'
    s = five_nodes(t, 12)
    for part in {'for': 3}, {'at': 5}:
        add_workload(s, 'kv', s['servers'], rate=20, reads=0, timeout=0.5, **part)
    add_episode(s, 'lead', ['n1'], 0, 4, epoch=1)
    if (failed := chaos.run_virtual(s)[1].summary['requests']['failed']) < 135:
        yield f'{failed} of the 140 requests failed that were sent without a leader'


@prop
def reads_say_nothing_about_the_writes_of_two_leaders(t, _):
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16:
        return
    s = emptied(t.s, duration=14, roles=0.1, traffic=None, settle=None, queue=None)
    add_nodes(s, 3)
    add_workload(s, 'http', s['servers'], rate=15)
    add_fault(s, 'partition', 2, 5, sides=isolate(s, 'n1'))
    add_episode(s, 'lead', ['n1'], 0, 7, epoch=None)
    add_episode(s, 'lead', ['n2'], 3, epoch=None)
    if not any('no client wrote to' in text for text in chaos.run_virtual(s)[1].summary['findings']):
        yield 'two leaders without epochs got only GET requests, and their level is taken as known'


@prop
def a_replica_whose_reads_fail_has_a_gap(t, _):
    """The old leader declines writes as it should, but serves nothing for 12 s."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 16 != 8:
        return
    s = emptied(t.s, duration=20, roles=0.1, traffic=None, settle=None, resends=False, queue=None)
    add_nodes(s, 3)
    s['followers'] = {'reads': 'serve', 'writes': 'refuse', 'witness': None}
    add_workload(s, 'kv', s['servers'], rate=30, reads=0.5, timeout=0.5)
    add_fault(s, 'pause', 3, 1, target='n1')
    add_episode(s, 'lead', ['n1'], 0, 3.5, epoch=1)
    add_episode(s, 'lead', ['n2'], 3.6, epoch=2)
    add_episode(s, 'errors', ['n1'], 3, 15, op='read')
    if not 10.5 < (gap := chaos.run_virtual(s)[1].summary['availability']['gap_s']) < 13:
        yield f'the gap is {gap}, but n1 served nothing for 12 s'
    # A rare read must not prolong the gap of a replica that is back.
    s['script'].pop()
    s['workloads'][0].update(reads=0.02, rate=60)
    add_fault(s, 'kill', 3, 6, target='n1')
    if not (gap := chaos.run_virtual(s)[1].summary['availability']['gap_s']) < 6.5:
        yield f'the gap is {gap}, but n1 was down for 6 s'


@prop
def a_permanent_kill_passes_only_if_the_service_goes_on(t, _):
    """The leader or a follower stays down, perhaps after or during another fault. Nothing is lost."""
    if t.s['family'] != 'failover' or t.real or t.s['seed'] % 2 == 0:
        return
    rng = random.Random(t.s['seed'])
    s = emptied(t.s, duration=22, roles=rng.choice([None, 0.1]), traffic=None, settle=None, resends=False, queue=None)
    add_nodes(s, 3, 1)
    api, victim, harm = rng.choice(['kv', 'http']), rng.choice(['n1', 'n3']), rng.random() < 0.4
    at, other = rng.choice([6, 7, 12]), rng.choice([None, 2, 3, 14])
    if api == 'kv' and rng.random() < 0.5:
        s['followers'] = {'reads': 'serve', 'writes': 'refuse', 'witness': None}
    if api == 'kv' or rng.random() < 0.5:
        add_workload(s, api, s['servers'], rate=24, timeout=rng.choice([0.5, 15]) if harm else 0.5,
                     mode=rng.choice(['open', 'closed']), think=0.15)
    else:
        for target in victim, 'n2':
            add_workload(s, api, ['c1'], target, rate=10, timeout=0.5)
    if other:
        add_fault(s, 'pause', other, 2, target='n2')
    add_fault(s, 'kill', at, s['duration'], target=victim, permanent=True, process=None if other else rng.choice([None, 'server']))
    add_episode(s, 'lead', ['n1'], 0, at if victim == 'n1' else FOREVER, epoch=1)
    if victim == 'n1':
        add_episode(s, 'lead', ['n2'], at + uniform(rng, 0.5, 1.5), epoch=2)
    if harm:
        add_episode(s, rng.choice(['errors', 'hang']), s['servers'], at, s['duration'])
    summary = chaos.run_virtual(s)[1].summary
    # A closed loop has a lower goodput without that server, which may hide its recovery from the other fault.
    undecided = other and s['workloads'][0]['mode'] == 'closed'
    if summary['verdict'] not in (['unknown', 'fail'] if harm else ['pass'] + ['unknown'] * bool(undecided)):
        yield (f"{summary['verdict']} for {api}, {s['workloads'][0]['mode']} loop, {victim} killed at {at}, pause at {other}, "
               f"harm {harm}: {summary['findings'][:3]}")


# ---- what the log implies ----


@fact
def claims(t):
    """A paused server claims nothing, and one whose term has expired resigns as soon as it resumes."""
    found, began, paused = [], {}, {}
    for e in t.entries('lead', 'resign', 'exit', 'killed', 'paused', 'resumed'):
        if e.kind == 'lead':
            began[e.node] = e.epoch, max(e.t, 0)
        elif e.kind == 'resumed':
            if e.node in paused:
                began[e.node] = paused.pop(e.node), e.t
        elif lead := began.pop(e.node, None):
            found.append(Claim(e.node, *lead, e.t))
            if e.kind == 'paused':
                paused[e.node] = lead[0]
    found += [Claim(node, *lead, FOREVER) for node, lead in began.items()]
    return sorted((c for c in found if c.end - c.start > 0.01 and c.start < t.finished), key=lambda c: c.start)


def resumes(t, c):
    """Whether the claim `c` begins at the end of a pause. The probe that sees it may have waited until then."""
    return any((e.node, e.t) == (c.node, c.start) for e in t.entries('resumed'))


def sampling_error(t):
    """How far a sample can be from a change."""
    return t.s['roles'] + t.slack + 0.001


@fact
def stops(t):
    """Returns (node, start, end) for each time in which a server was dead or paused."""
    found, since = [], {}
    for e in t.entries('exit', 'killed', 'paused', 'resumed', 'start'):
        if e.kind not in ('resumed', 'start'):
            since.setdefault(e.node, e.t)
        elif e.node in since:
            found.append((e.node, since.pop(e.node), e.t))
    return found + [(node, start, t.end) for node, start in since.items() if start < t.end]


@fact
def observed(t):
    """Whether every server that stopped had clients, without which nobody can tell that it did not lead."""
    return all(end - start > 2 and any(node in w['nodes'] and not w['target'] for w in t.workloads('kv'))
               for node, start, end in stops(t))


def needs_roles(function):
    """The value needs role probes."""
    return lambda t: UNKNOWN if not t.s['roles'] else function(t) if observed(t) else ANY


def resource_metric(name):
    return lambda function: metric(OF_RESOURCE + name)(needs_roles(lambda t: {RESOURCE: function(t)})) and function


def role_finding(name):
    return lambda function: finding(name)(lambda t: needs_roles(function)(t) or False)


@fact
def overlaps(t, margin=0):
    """Returns (start, end, nodes) for each pair of claims that overlap after `margin` was added at both their ends."""
    both = ((max(max(a.start, b.start) - margin, 0), min(min(a.end, b.end, t.finished) + margin, t.end), {a.node, b.node})
            for a, b in itertools.combinations(claims(t), 2) if a.node != b.node)
    return [x for x in both if x[0] < x[1]]


def overlap_time(t, margin, start=0, end=FOREVER):
    times = sorted({start, end} | {x for o in overlaps(t, margin) for x in o[:2] if start < x < end})
    return sum(b - a for a, b in zip(times, times[1:]) if any(o[0] <= a and b <= o[1] for o in overlaps(t, margin)))


@fact
def partition_windows(t):
    """The windows after which there is a heal: those of the partitions, or without one those of all faults."""
    return sorted(w for f in t.faults.values() if f.spec['kind'] == 'partition' for w in f.windows) or fault_windows(t)


def healed(t, margin):
    """Yields the time from each heal to the next partition, if there was an overlap before that heal."""
    for (start, end), (following, _) in zip(partition_windows(t), partition_windows(t)[1:] + [(FOREVER, 0)]):
        if overlap_time(t, margin, start, end):
            yield end, following


def begun_after_heal(t, start, margin):
    """Yields the time from the `start` of an overlap to the next fault, if it is after a fault."""
    windows = fault_windows(t)
    for (_, end), (following, _) in zip(windows, windows[1:] + [(FOREVER, 0)]):
        if end - margin - 0.001 <= start < following:
            yield start + margin, following


def reachable(t, node, start, end):
    """Returns the nodes that a request from `node` could reach, also through other servers, from `start` to `end`."""
    cut = {e for f in t.faults.values() if f.spec['kind'] == 'partition' and any(a <= start and end <= b for a, b in f.windows)
           for e in edges(f.spec)}
    found = {node}
    for _ in nodes(t.s):
        found |= {b for a in found for b in t.s['servers'] if (a, b) not in cut}
    return found & set(t.s['servers'])


def hides_server(t, attempt):
    return any(w['name'] == attempt.workload and w.get('routes') for w in t.workloads())


def lost_data(t, start, end):
    """Returns whether writes of this overlap or of its faults are certainly lost, and whether any replica lacks one at the end."""
    copies = Counter()
    for e in t.entries('apply'):
        copies[e.node, e.workload, e.value] += e.copies if e.t < t.finished - 0.6 else 0
    times = [(start, end)] + [(a, b) for a, b in fault_windows(t) if a < end and start < b]
    holders = [(a.ended, sum(copies[n, a.workload, a.value] > 0 for n in t.s['servers'])) for a in t.attempts
               if a.op == 'add' and a.outcome == 'ok' and a.ended < t.finished - 0.7]
    return (any(not n and a <= acked <= b for acked, n in holders for a, b in times),
            any(n < len(t.s['servers']) for _, n in holders))


@fact
def level(t, certain):
    """
    The lowest level that the probes and the clients cannot have missed, or the highest that the log allows. Only a leader
    accepts writes, so the node that acknowledged one is its side.
    """
    margin = -sampling_error(t) if certain else t.slack
    found = 0
    for start, end, leaders in overlaps(t, margin):
        served = [a for a in t.attempts if a.outcome == 'ok' and a.op != 'request' and start <= a.sent and a.ended <= end]
        if certain:
            served = [a for a in served if a.server in leaders and
                      (not hides_server(t, a) or reachable(t, a.node, a.sent, a.ended) & leaders == {a.server})]
        writes = [a for a in served if a.op == 'add']
        stale = [(a.server, acked(t).get((a.workload, a.value), 0)) for a in served if a.op == 'read' and not a.found]
        # The reads that measure staleness may have met any write that a leader lacked.
        stale += [(node, ack) for node, ack, since, until in absences(t) if not certain and node in leaders and since < end and start < until]
        latest = max((c for c in claims(t) if c.node in leaders and c.start - margin < start + 0.001), key=lambda c: c.start).node
        found = max(found, 2 if any(node != latest or ack >= start for node, ack in stale) else 1)
        if len({a.server for a in writes}) > 1:
            found = max(found, 4 if lost_data(t, start, end)[not certain] else 3)
        if any(len({a.server for a in writes if heal + GRACE - margin < a.sent and a.ended < following}) > 1
               for heal, following in [*healed(t, margin), *begun_after_heal(t, start, margin)]):
            found = 5
    return found


def has_late_write(t):
    """Whether an old leader acknowledged a write that was sent after a newer one had acknowledged one."""
    def writes(c):
        return [a for a in t.attempts if a.outcome == 'ok' and a.op == 'add' and a.server == c.node and
                c.start <= a.ended and a.sent <= c.end]
    return any(old.start < new.start < old.end and writes(new) and
               any(min(a.ended for a in writes(new)) < a.sent for a in writes(old))
               for old in claims(t) for new in claims(t) if old.node != new.node)


def levels(t):
    """If the clients hide their server, a level below L3 is only a lower bound, and so are L3 and L4 in place of L5."""
    names = [f'L{n}' for n in range(level(t, True), level(t, False) + 1)]
    if any(w.get('routes') for w in t.workloads()) or stops(t):
        names += [at_least(name) for name in names if name in ('L1', 'L2') or name in ('L3', 'L4') and 'L5' in names]
    if has_late_write(t):
        names = [name for name in names if name not in ('L0', 'L1', 'L2')] + [at_least(name) for name in names if name in ('L0', 'L1', 'L2')]
    return one_of(*names)


metric('split_brain.level')(needs_roles(levels))
resource_metric('level')(levels)
resource_metric('system')(lambda t: ANY if t.real else 'truth')


def level_is(t, *wanted):
    possible = set(range(level(t, True), level(t, False) + 1))
    if not possible <= set(wanted):
        return ANY if possible & set(wanted) else False
    return rf"L[{''.join(map(str, possible))}]\)" if 0 not in possible else True


role_finding('split_brain.writes')(lambda t: level_is(t, 3, 4, 5))
role_finding('split_brain.stale_reads')(lambda t: level_is(t, 2))
role_finding('split_brain.claims')(lambda t: level_is(t, 1))


@role_finding('split_brain.none')
def _(t):
    if same_epoch(t) is ANY:
        return ANY
    return len(t.s['servers']) > 1 and not same_epoch(t) and level_is(t, 0)


def unless_ongoing(t, expected):
    """An overlap that lasts until the clients have stopped has only a lower bound."""
    if all(end < t.end - 3 * sampling_error(t) for _, end, _ in overlaps(t, t.slack)):
        return expected
    if not stops(t) and any(start < t.end - 1 and end >= t.end for start, end, _ in overlaps(t, -sampling_error(t))):
        return at_least(expected)
    return one_of(expected, at_least(expected))


@resource_metric('must_overlap_s')
def _(t):
    """It is never more than the truth, and misses at most one sampling interval at each end of an overlap."""
    return unless_ongoing(t, between(overlap_time(t, -sampling_error(t)), overlap_time(t, t.slack)))


@resource_metric('may_overlap_s')
def _(t):
    truncated = len(stops(t)) + (sum(c.end > t.end for c in claims(t)) > 1)  # claims that end with their last sample
    return unless_ongoing(t, between(overlap_time(t, -t.slack) - truncated * sampling_error(t),
                                     overlap_time(t, sampling_error(t)) + ROLE_TIMEOUT * sum(resumes(t, c) for c in claims(t))))


@resource_metric('outlived_heal_s')
def _(t):
    if not partition_windows(t):
        return UNKNOWN
    cuts = [a for f in t.faults.values() if f.spec['kind'] == 'partition' for a, _ in f.windows]
    returns = [b for f in t.faults.values() if f.spec['kind'] in ('partition', 'pause', 'kill') for _, b in f.windows]

    def first_break(at, margin):
        for start, end, _ in sorted(overlaps(t, margin), key=lambda x: x[0]):
            at = max(at, end) if start <= at + 1 else at
        return at

    def longest(margin):
        on_return = [(start, min([end] + [a for a in cuts if a > heal]))
                     for start, end, _ in overlaps(t, margin) for heal in returns if heal <= start <= heal + 1]
        unbroken = [(heal, min(end, first_break(heal, margin))) for heal, end in healed(t, margin)]
        return max((overlap_time(t, margin, *w) for w in unbroken + on_return), default=0)
    return unless_ongoing(t, between(longest(-sampling_error(t)), longest(t.slack)))


@resource_metric('unattributed_writes')
def _(t):
    def count(margin):
        return sum(a.op == 'add' and a.outcome == 'ok' and hides_server(t, a) and
                   any(start <= a.sent and a.ended <= end and len(reachable(t, a.node, a.sent, a.ended) & leaders) != 1
                       for start, end, leaders in overlaps(t, margin)) for a in t.attempts)
    return between(count(-sampling_error(t)), count(t.slack))


@fact
def implausible(t):
    """The nodes that were leader in a lower epoch than before."""
    return {b.node for a, b in itertools.combinations(claims(t), 2) if a.node == b.node and a.epoch and b.epoch < a.epoch}


def has_brief_claim(t):
    """Whether a claim may have fallen between two samples."""
    return any(min(c.end, t.finished) - c.start < 2 * sampling_error(t) for c in claims(t))


@resource_metric('same_epoch')
def same_epoch(t):
    known = [c for c in claims(t) if c.epoch and c.node not in implausible(t)]
    if has_brief_claim(t):
        return ANY
    overlap = max((min(a.end, b.end, t.finished) - max(a.start, b.start) for a, b in itertools.combinations(claims(t), 2)
                   if a.epoch and a.epoch == b.epoch and a.node != b.node and {a.node, b.node} & implausible(t)), default=-math.inf)
    if overlap > 0:
        return overlap > 2 * sampling_error(t) or ANY
    return any(a.epoch == b.epoch and a.node != b.node for a, b in itertools.combinations(known, 2)) if known else UNKNOWN


role_finding('split_brain.same_epoch')(same_epoch)
role_finding('leader.implausible_epochs')(lambda t: ANY if has_brief_claim(t) else bool(implausible(t)))


def claim_metric(name, function):
    resource_metric('claims[#].' + name)(lambda t: ANY if has_brief_claim(t) or not claims_are_distinct(t) else [
        function(t, c) for c in sorted(claims(t), key=lambda c: (c.node, c.start))])


def claims_are_distinct(t):
    """A node that claims again at once is seen to claim throughout."""
    return not any(a.node == b.node and b.start - a.end < 2 * sampling_error(t) for a, b in itertools.combinations(claims(t), 2))


def stopped(t, c):
    return any(node == c.node and abs(start - c.end) < 0.01 for node, start, _ in stops(t))


def last_seen(t, c, low, high):
    end = min(c.end, t.finished)
    return between(end - low - (c.end > t.finished) * sampling_error(t), end + high + (c.end > t.finished) * 5 * t.slack)


claim_metric('node', lambda t, c: c.node)
claim_metric('epoch', lambda t, c: c.epoch)
claim_metric('from_s', lambda t, c: ANY if t.real and not c.start else between(c.start - t.slack, c.start + sampling_error(t)))
claim_metric('may_from_s', lambda t, c: ANY if not c.start else between(c.start - sampling_error(t) - ROLE_TIMEOUT * resumes(t, c), c.start + t.slack))
claim_metric('to_s', lambda t, c: last_seen(t, c, sampling_error(t), t.slack))
claim_metric('may_to_s', lambda t, c: last_seen(t, c, t.slack, sampling_error(t)))
claim_metric('ended', lambda t, c: ANY if stopped(t, c) or abs(c.end - t.finished) < sampling_error(t) else c.end < t.finished)

# ---- failovers ----


@fact
def failovers(t):
    """Returns what became of the leader after each fault, or ANY if a change is too close to the start of a fault."""
    windows = sorted(w for f in t.faults.values() for w in f.windows)
    changes = [x for c in claims(t) for x in [c.start] + [c.end] * (not stopped(t, c))]
    if has_brief_claim(t) or len(windows) != len(fault_windows(t)) or any(
            abs(x - edge) < sampling_error(t) for x in changes for edge in [start for start, _ in windows] + [t.finished]):
        return ANY
    leaders = [[c for c in claims(t) if c.start < start <= c.end + 0.01] for start, _ in windows]
    if not all(leaders):
        return ANY if claims(t) else []
    found = []
    for (at, heal), (*_, old), (until, _) in zip(windows, leaders, windows[1:] + [(FOREVER - 1, 0)]):
        new = next((c for c in claims(t) if at < c.start < until), None)
        old = next((c for c in claims(t) if c.node == old.node and at < c.start < until and resumes(t, c)), old)
        if new or old.end < min(until, t.finished):
            found.append(Failover(at, heal, old, new))
    return found


def observed_delay(t, time, since):
    """A change is seen by the next sample."""
    return time - since - t.slack, time - since + sampling_error(t)


def stepdown(t, f, since):
    if f.old.end < t.finished:
        return observed_delay(t, f.old.end, since)
    return NEVER if f.new.end > t.finished else UNKNOWN


TIMES = {
    't_elect_s': lambda t, f: observed_delay(t, f.new.start, f.at) if f.new else NEVER if no_leader_at_end(t) else UNKNOWN,
    't_stepdown_s': lambda t, f: stepdown(t, f, f.at),
    'old_claim_end_after_heal_s': lambda t, f: stepdown(t, f, f.heal),
}


def no_leader_at_end(t):
    return all(c.end < t.end for c in claims(t))


def failover_times(t, name):
    if failovers(t) is ANY or no_leader_at_end(t) and any(c.end > t.end - 1 for c in claims(t)):
        return ANY
    return [TIMES[name](t, f) for f in failovers(t)]


def expected_time(x):
    return between(*x) if isinstance(x, tuple) else x


def longest(t, name):
    times = failover_times(t, name)
    if times is ANY or NEVER in times:
        return ANY if times is ANY else NEVER
    known = [x for x in times if x]
    if not known:  # a fault on the leader that caused no failover gives its length as a lower bound
        lengths = [at_least(near(min(b, t.end) - a, sampling_error(t))) for a, b in fault_windows(t) if name.startswith('t_')]
        return one_of(UNKNOWN, *lengths) if lengths and claims(t) else UNKNOWN
    measured = between(max(x[0] for x in known), max(x[1] for x in known))
    # An election long after the heal need not be due to the fault.
    if name.startswith('t_') and any(f.new and f.new.start > f.heal + 1 - sampling_error(t) for f in failovers(t)):
        measured = one_of(measured, at_most(measured))
    # A fault on the leader that caused no failover is a lower bound.
    if name.startswith('t_') and len(known) < len(fault_windows(t)):
        return one_of(measured, at_least(between(max(x[0] for x in known), max(b - a for a, b in fault_windows(t)) + sampling_error(t))))
    return measured


def failover_metric(name, function):
    resource_metric('failovers[#].' + name)(
        lambda t: ANY if failover_times(t, 't_elect_s') is ANY else [function(t, f) for f in failovers(t)])


for time_name in TIMES:
    metric('availability.' + time_name)(needs_roles(lambda t, name=time_name: longest(t, name)))
    failover_metric(time_name, lambda t, f, name=time_name: expected_time(TIMES[name](t, f)))
    if time_name.startswith('t_'):
        resource_metric(time_name)(lambda t, name=time_name: longest(t, name))
failover_metric('at_s', lambda t, f: near(f.at, t.slack))


def new_claim_end(t, f):
    following = min((start for start, _ in fault_windows(t) if start > f.at), default=t.finished)
    if not f.new or f.new.end < f.heal - sampling_error(t) or f.new.end > following + sampling_error(t):
        return UNKNOWN
    return between(*observed_delay(t, f.new.end, f.heal)) if f.heal < f.new.end < following - sampling_error(t) else ANY


failover_metric('new_claim_end_after_heal_s', new_claim_end)


@prop
def a_fault_that_the_leader_outlasted_has_no_election(t, run):
    """The leader resigns after a follower has rejoined, and the next fault finds none."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 4:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(duration=10, script=[], faults=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.2)
    add_fault(s, 'partition', 1, 3, sides=isolate(s, 'n3'))
    add_fault(s, 'pause', 6, 3, target='n1')
    elected = uniform(rng, 0.5, 2)
    add_episode(s, 'lead', ['n1'], 0, uniform(rng, 4.3, 5.5), epoch=1)
    add_episode(s, 'lead', ['n2'], round(6 + elected, 3), epoch=2)
    found = chaos.run_virtual(s)[1].summary['availability']['t_elect_s']
    if not elected - 0.01 <= found <= elected + 0.5:
        yield f't_elect is {found}, expected {elected}'


@prop
def only_a_fault_that_stops_the_leader_proves_a_slow_election(t, run):
    """The leader is cut off, at some ports or at all, or has a slow disk, for 5 s and stays. Later it is killed, and replaced within 2 s."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 4 != 3:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(duration=11, script=[], faults=[], workloads=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.2)
    how, elected = rng.choice(['all', 'ports', 'disk']), uniform(rng, 0.5, 2)
    if how == 'disk':
        add_fault(s, 'disk latency', 1, 5, target='n1', syncs=3)
    else:
        add_fault(s, 'partition', 1, 5, sides=isolate(s, 'n1'), filtered=how == 'ports')
    add_fault(s, 'kill', 7, 3, target='n1')
    add_episode(s, 'lead', ['n1'], 0, 7, epoch=1)
    add_episode(s, 'lead', ['n2'], round(7 + elected, 3), epoch=2)
    summary, low = chaos.run_virtual(s)[1].summary, 5 if how == 'all' else elected
    found = summary['availability']['t_elect_s']
    if not (low - 0.25 <= found <= low + 0.01 if how == 'ports' else low - 0.01 <= found <= low + 0.5) or ('availability.t_elect_s' in summary['bounds']) == (how == 'disk'):
        yield f"t_elect is {found} with the bounds {summary['bounds']}, expected {low} after a fault on {how}"


@prop
def an_isolated_leader_that_stays_is_timed(t, run):
    """It is cut off for 5 s, and never replaced, or it claims beside its successor until after the heal."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 2:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(duration=11, script=[], faults=[], workloads=[], probes=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.5)
    add_fault(s, 'partition', 1, 5, sides=isolate(s, 'n1'))
    outlived = rng.choice([None, uniform(rng, 0.2, 3)])
    add_episode(s, 'lead', ['n1'], 0, 6 + outlived if outlived else FOREVER, epoch=1)
    if outlived:
        add_episode(s, 'lead', ['n2'], 2, epoch=2)
    summary, name = chaos.run_virtual(s)[1].summary, 'outlived_heal_s' if outlived else 't_stepdown_s'
    low, high = limits(summary, f'split_brain.resources[service].{name}', summary['split_brain']['resources'][0][name])
    if not (low - 0.01 <= outlived <= high + 0.01 if outlived else low and 4.49 <= low <= 5.01 < high):
        yield f'{name} is {low} to {high}, expected {outlived or "at least 5"}'


@prop
def a_fault_that_spares_the_quorum_gives_only_a_bound(t, run):
    """After a failover, a follower is cut off long before a failback, or the leader stays without its witness."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 4 != 2:
        return
    s, failback = copy.deepcopy(t.s), t.s['seed'] % 8 == 2
    s.update(duration=13, script=[], faults=[], workloads=[], probes=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.2)
    add_nodes(s, 3, 1)
    add_fault(s, 'partition', 1, 2, sides=isolate(s, 'n1'))
    add_fault(s, 'partition', 5, 1 if failback else 6, sides=isolate(s, 'n3') if failback else [['n2'], ['c1']])
    add_episode(s, 'lead', ['n1'], 0, 1.5, epoch=1)
    add_episode(s, 'lead', ['n2'], 2, 10 if failback else FOREVER, epoch=2)
    if failback:
        add_episode(s, 'lead', ['n1'], 10.1, epoch=3)
    bound = chaos.run_virtual(s)[1].summary['bounds'].get('availability.t_elect_s')
    if bound != ('at most' if failback else 'at least'):
        yield f"t_elect has the bound {bound} with {s['faults']}"


@prop
def a_failover_is_timed_from_the_fault_that_hit_the_leader(t, run):
    """A partition throughout the run cuts off a follower or the first leader. Meanwhile another fault hits the leader."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 4 != 1:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(duration=11, script=[], faults=[], workloads=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.2)
    add_nodes(s, 5)
    first, elected = rng.choice(['n1', 'n5']), uniform(rng, 0.5, 2)
    add_fault(s, 'partition', 1, 9, sides=isolate(s, first))
    add_fault(s, *rng.choice([('partition', 6, 3), ('kill', 6, 3)]), sides=isolate(s, 'n2'), target='n2')
    if first == 'n1':
        add_episode(s, 'lead', ['n1'], 0, 2, epoch=1)
    add_episode(s, 'lead', ['n2'], 2.5 * (first == 'n1'), 6.4, epoch=2)
    add_episode(s, 'lead', ['n3'], round(6 + elected, 3), epoch=3)
    expected = [(1, 1.5)] * (first == 'n1') + [(6, elected)]
    found = [(f['at_s'], f['t_elect_s']) for f in chaos.run_virtual(s)[1].summary['split_brain']['resources'][0]['failovers']]
    if len(found) != len(expected) or any(abs(a - b) > 0.25 for x, y in zip(found, expected) for a, b in zip(x, y)):
        yield f'the failovers are {found}, expected {expected}'


@prop
def http_requests_may_be_writes_if_their_method_says_so(t, run):
    """Two nodes lead until the end. Both respond to every request, the second also as a follower."""
    if t.real or t.s['family'] != 'elections' or t.s['seed'] % 4 != 2:
        return
    method, s = random.Random(t.s['seed']).choice(['GET', 'POST', 'PUT']), copy.deepcopy(t.s)
    s.update(duration=8, script=[], faults=[], workloads=[], impairments=[], expect=[], allow=[], busy_host=None, roles=0.2)
    add_workload(s, 'http', ['n1', 'n2'], rate=10, method=method)
    add_fault(s, 'partition', 1, 3, sides=isolate(s, 'n1'))
    add_episode(s, 'lead', ['n1'], 0, epoch=1)
    add_episode(s, 'lead', ['n2'], 2, epoch=2)
    summary = chaos.run_virtual(s)[1].summary
    found = summary['split_brain']['level'], summary['bounds'].get('split_brain.level'), 'if they only read' in str(summary['verdict_reasons'])
    if found != {'GET': ('L1', None, False), 'POST': ('L1', 'at least', True), 'PUT': ('L1', 'at least', True)}[method]:
        yield f'{found} with {method}'


@role_finding('leader.failover')
def _(t):
    if failovers(t) is ANY:
        return ANY
    last = failovers(t)[-1] if failovers(t) else None
    return last and (f'{last.new.node} (took over|became leader)' if last.new else f'{last.old.node} stopped claiming')


@fact
def leaderless(t, in_fault, margin):
    """The longest time without a claim, during or between the faults, if each claim is longer by `margin`."""
    borders = [0] + [x for w in fault_windows(t) for x in w] + [t.end]
    windows = list(zip(borders, borders[1:]))[in_fault::2]
    longest_gap = 0
    for i, c in enumerate(claims(t)):
        start = max(x.end for x in claims(t)[:i + 1]) + margin
        end = claims(t)[i + 1].start - margin if i + 1 < len(claims(t)) else t.end
        longest_gap = max([longest_gap] + [min(end, b) - max(start, a) for a, b in windows])
    return longest_gap if longest_gap >= LEADERLESS or margin <= 0 else 0


def leaderless_time(t, in_fault):
    if not claims(t) or in_fault and not fault_windows(t):
        return UNKNOWN
    return ANY if has_brief_claim(t) else between(leaderless(t, in_fault, sampling_error(t)), leaderless(t, in_fault, -t.slack))


def was_leaderless(t, in_fault):
    return ANY if has_brief_claim(t) else bool(leaderless(t, in_fault, sampling_error(t))) or bool(leaderless(t, in_fault, -t.slack)) and ANY


def leaderless_in_all(t):
    """If nobody leads in the last second, which has no fault, the time is a lower bound."""
    value = leaderless_time(t, False)
    if value is UNKNOWN or value is ANY:
        return value
    since = max([c.end for c in claims(t)] + [end for _, end in fault_windows(t)])
    return at_least(value) if since < t.end - 1 - sampling_error(t) else value if since > t.end - 1 + t.slack else one_of(value, at_least(value))


@prop
def a_resource_without_a_leader_never_passes(t, run):
    if t.s['roles'] and not t.entries('lead') and not t.s['allow'] and not t.s['expect'] and run.summary['verdict'] == 'pass':
        yield 'there never was a leader'


metric('availability.leaderless_s')(needs_roles(leaderless_in_all))
resource_metric('leaderless_s')(leaderless_in_all)
resource_metric('leaderless_in_fault_s')(lambda t: leaderless_time(t, True))
role_finding('leader.none')(lambda t: was_leaderless(t, False))
role_finding('leader.none_in_fault')(lambda t: was_leaderless(t, True))


@resource_metric('unresponsive[node].longest_s')
def _(t):
    """The probe that gets its response when the server resumes may have waited for almost its timeout."""
    lengths = {n: max(end - start for node, start, end in stops(t) if node == n) for n, _, _ in stops(t)}
    return {n: between(x - ROLE_TIMEOUT - 2 * sampling_error(t), x + t.slack) for n, x in lengths.items()}


@prop
def the_range_of_an_unresponsive_node_covers_its_stop(t, run):
    for resource in run.summary['split_brain']['resources'] if t.s['roles'] and not t.real else ():
        for x in resource.get('unresponsive', ()):
            path = f"split_brain.resources[{resource['resource']}].unresponsive[{x['node']}].longest_s"
            length = max((min(end, t.end) - start for node, start, end in stops(t) if node == x['node']), default=0)
            if (high := limits(run.summary, path, x['longest_s'])[1]) < length - 0.01:
                yield f'{path} is at most {high}, but the node was stopped for {length}'


role_finding('leader.unresponsive')(lambda t: bool(stops(t)))


@metric(OF_RESOURCE + 'sampling_gap_s')
def _(t):
    if not t.s['roles']:
        return UNKNOWN
    if observed(t):
        return {RESOURCE: between(0, 0 if not t.real else 5 * t.slack + 6 * sampling_error(t))}
    return {RESOURCE: between(0, max(end - start for _, start, end in stops(t)) + ROLE_TIMEOUT + 2 * sampling_error(t))}


@family(weight=0.2, real=False)
def unobserved(rng, s):
    """One process of a server without clients is paused, so its role is not known for that time."""
    add_nodes(s, 2)
    s['roles'] = 0.1
    add_episode(s, 'lead', ['n1'], epoch=1)
    add_fault(s, 'pause', uniform(rng, 1, 3), uniform(rng, 1, 4), target='n2', process='status')


# ---- minorities ----


@fact
def minorities(t, margin):
    """Counts the writes that a server acknowledged while it could reach less than half of the servers."""
    counts = {}
    for a in t.attempts:
        if a.op == 'add' and a.sent is not None:
            side = reachable(t, a.node if hides_server(t, a) else a.server, a.sent - margin, a.ended + margin)
            if side and 2 * len(side) < len(t.s['servers']):
                name = ','.join(sorted(side))
                counts[name] = counts.get(name, 0) + (a.outcome == 'ok')
    return counts


def servers_known(t):
    """Without role probes, the judge knows only the servers that clients run on."""
    return not any(w['retry']['policy'] != 'none' for w in t.workloads('kv')) and (
        t.s['roles'] or all(w['nodes'] == t.s['servers'] and not w['target'] for w in t.workloads('kv')))


@metric('split_brain.minorities[nodes].acked')
def _(t):
    if not servers_known(t):
        return ANY
    low, high = minorities(t, t.slack), minorities(t, -t.slack)
    return {name: one_of(between(low.get(name, 0), n), *[UNKNOWN] * (name not in low)) for name, n in high.items()}


def of_minorities(t, function):
    """`function` must not turn false with more writes."""
    low, high = (function(minorities(t, margin)) for margin in (t.slack, -t.slack))
    return low if servers_known(t) and low == high else ANY


@finding('minority.acknowledged')
def minority_acknowledged(t):
    return of_minorities(t, lambda counts: any(counts.values()))


@finding('minority.refused')
def _(t):
    acknowledged = minority_acknowledged(t)
    return of_minorities(t, bool) if acknowledged is False else False if acknowledged is True else ANY


@finding('minority.bridged')
def _(t):
    partitions = [f for f in t.faults.values() if f.spec['kind'] == 'partition' and f.windows]
    if not servers_known(t) or sum(len(f.windows) for f in t.faults.values()) != len(fault_windows(t)):
        return ANY
    return bool(t.workloads('kv')) and any(
        any(set(e) <= set(t.s['servers']) for e in edges(f.spec)) and
        len(reachable(t, t.s['servers'][0], *f.windows[0])) == len(t.s['servers']) for f in partitions)


# ---- VRRP ----


def masters(t):
    return claims(t) if t.s.get('vrrp') and t.s['roles'] else []


def two_masters(t):
    """A handover takes up to one advertisement interval."""
    both = overlap_time(t, 0) if masters(t) else 0
    return both if both > ADVERTISEMENT + 1e-6 else 0


metric('wire.vrrp[router].overlap_s')(lambda t: masters(t) and {f'{RESOURCE}/{VRID}': near(two_masters(t), 1e-6)})
metric('wire.garp[address].moves')(lambda t: masters(t) and {ADDRESS: len(masters(t)) - 1})
finding('vrrp.two_masters')(lambda t: bool(two_masters(t)))
finding('vrrp.address_moved')(lambda t: len(masters(t)) > 1)


@prop
def headline_is_most_severe(t, run):
    ranks = [('error', 'warning', 'info').index(f['severity']) for f in run.summary['finding_details']]
    if ranks != sorted(ranks) or run.summary['findings'] != [f['text'] for f in run.summary['finding_details']]:
        yield 'the findings are not in the order of their severity'


SPLIT, CONNECTIVITY = 'user/judge/analysis/leadership/split_brain.c', 'user/judge/analysis/connectivity.c'
def leadership_of(summary):
    """Returns the metrics of the resource that depend on when and whom a fault cuts off, each with its bound."""
    resource, prefix = summary['split_brain']['resources'][0], f'split_brain.resources[{RESOURCE}].'
    return {name: (resource[name], summary.get('bounds', {}).get(prefix + name))
            for name in ('level', 'outlived_heal_s', 't_elect_s', 't_stepdown_s')}


@prop
def a_total_loss_is_a_partition(t, run):
    """The first partition is rewritten as a loss of all packets in the same directions."""
    faults = copy.deepcopy(run.header['faults'])
    cut = next((f for f in faults if f['parts'] == ['partition']), None)
    if t.real or t.s['family'] not in ('failover', 'elections') or not cut or not t.s['roles']:
        return
    cut.update(parts=['loss'], sides=[], total_loss=True)
    if (found := leadership_of(run.judge(faults=faults))) != leadership_of(run.summary):
        yield f'as a partition: {leadership_of(run.summary)}; as a loss: {found}'


def three_servers(t):
    s = emptied(t.s, duration=14, roles=0.1)
    add_nodes(s, 3)
    return s


@prop
def a_background_fault_hides_nothing(t, _):
    """
    Under a delay or a partition of two followers, a further fault causes an election after 1 s, and both leaders outlive it.
    Unless the first fault is on from the start, it may have been the cause.
    """
    if t.real or t.s['family'] != 'failover' or t.s['seed'] % 8:
        return
    s = three_servers(t)
    start = [0, 2, 2][t.s['seed'] // 8 % 3]
    if t.s['seed'] // 8 % 3 == 2:
        add_fault(s, 'partition', start, 4, sides=[['n2'], ['n3']])
    else:
        add_fault(s, 'delay', start, 14 - start, source='n2', target='n3', latency=0.001)
    add_fault(s, 'delay', 4, 3, source='n1', target='n2', latency=0.5)
    add_workload(s, 'kv', s['servers'], rate=24, timeout=0.5)
    add_episode(s, 'lead', ['n1'], 0, 11, epoch=1, deposed=4, then='keep')
    add_episode(s, 'lead', ['n2'], 5, epoch=2)
    found = leadership_of(chaos.run_virtual(s)[1].summary)
    elect, bound = found['t_elect_s']
    if found['level'][0] != 'L5' or (bound != 'at most' if start else bound or elect > 1.3):
        yield f'with the first fault at {start} s: {found}'


@prop
def a_leader_that_outlasts_a_cut_has_not_stepped_down(t, _):
    """The first leader steps down at once. The second does not, and its successor yields after the heal."""
    if t.real or t.s['family'] != 'failover' or t.s['seed'] % 8 != 1:
        return
    s = three_servers(t)
    add_fault(s, 'partition', 1, 2, sides=isolate(s, 'n1'))
    add_fault(s, 'partition', 5, 5, sides=isolate(s, 'n2'))
    for epoch, (node, start, end) in enumerate([('n1', 0, 1.4), ('n2', 2, FOREVER), ('n3', 6, 10.5)], 1):
        add_episode(s, 'lead', [node], start, end, epoch=epoch)
    if (found := leadership_of(chaos.run_virtual(s)[1].summary)['t_stepdown_s']) != (5, 'at least'):
        yield f't_stepdown is {found}, not at least 5 s'


@prop
def a_leader_that_resumes_its_term_has_not_stepped_down(t, _):
    if t.real or t.s['family'] != 'failover' or t.s['seed'] % 8 != 3:
        return
    s = three_servers(t)
    add_fault(s, 'partition', 1, 3, sides=isolate(s, 'n1'))
    for node, start, end, epoch in ('n1', 0, 1.3, 1), ('n1', 1.8, 6, 1), ('n2', 3, FOREVER, 2):
        add_episode(s, 'lead', [node], start, end, epoch=epoch)
    found = chaos.run_virtual(s)[1].summary['availability']
    if abs(found['t_stepdown_s'] - 5) > 0.3 or abs(found['t_elect_s'] - 2) > 0.3:
        yield f"t_stepdown is {found['t_stepdown_s']} and t_elect {found['t_elect_s']}, not 5 s and 2 s"


@prop
def a_forgotten_term_has_two_leaders(t, _):
    if t.real or t.s['family'] != 'failover' or t.s['seed'] % 8 != 2:
        return
    s = three_servers(t)
    for node, start, end, epoch in ('n1', 0, 2, 1), ('n2', 3, 5, 2), ('n1', 6, FOREVER, 1), ('n2', 7, 10, 1):
        add_episode(s, 'lead', [node], start, end, epoch=epoch)
    if not chaos.run_virtual(s)[1].summary['split_brain']['resources'][0]['same_epoch']:
        yield 'same_epoch is not true'


defect('leadership: a claim that outlives the heal is L5, whatever it serves', SPLIT,
       '\ts->unattributed = g.served.unattributed;\n',
       '\ts->unattributed = g.served.unattributed;\n\tif (s->outlived.ns > HEAL_GRACE_NS)\n\t\ts->level = 5;\n',
       family='failover', caught_by='split_brain.level')
defect('leadership: a leader that returns from a pause is never L5', SPLIT,
       '\tadd_late_overlaps(&g->t->foreground, &w, error, &healed);\n',
       '\tadd_late_overlaps(&(struct windows){0}, &w, error, &healed);\n', family='returning_leader', caught_by='split_brain.level')
defect('leadership: the errors of a custom system are refusals in spite of not_leader', 'user/judge/analysis/workload/outcomes.c',
       'return w->names_refusals || (', 'return (', family='failover', caught_by='named_refusals_tell_followers_from_broken_nodes')
defect('leadership: lost writes are L4 without writes on both sides', SPLIT, 'if (!served.both)',
       'if (!served.both && !data_loss)', family='failover', caught_by='split_brain.level')
defect("leadership: the client's node is taken for the server", CONNECTIVITY, 'x->target >= 0 ? x->target : node', 'node',
       family='failover', caught_by='split_brain.minorities')
defect('leadership: every failover is measured from the first fault', 'user/judge/analysis/leadership/failover.c',
       'next < n && prolongs(h, c, d[next - 1], d[next]);',
       'next < n && (prolongs(h, c, d[next - 1], d[next]) || true);', family='elections',
       caught_by='availability.t_elect_s')
defect('leadership: a permanent kill excuses an outage of all other servers', 'user/judge/analysis/recovery/recovery.c',
       'r->failing_after_kill = (int)series;', '', family='failover', caught_by='a_permanent_kill_passes')
