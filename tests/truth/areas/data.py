# SPDX-License-Identifier: GPL-2.0-only
"""Writes, reads and replicas."""
import json
import math
import random
from collections import Counter, defaultdict
from types import SimpleNamespace

import chaos
from compare import (ANY, NEVER, OTHERS, UNKNOWN, Expected, at_least, at_most, between, defect, finding, is_number, metric,
                     metrics, one_of, prop)
from scenario import add_episode, add_fault, add_nodes, add_workload, emptied, family, isolate, uniform
from truth import fact, fault_windows, is_resent, operations

SAMPLING = 0.16  # the sampling interval, plus the batch of writes that one sampled value represents
BOUND = 1  # a time that is more uncertain than this is reported as a bound
POLLING, QUIET, LIMIT = 0.5, 3, 30  # of the final reads
NOTABLE = 0.25  # a shorter staleness or convergence time gets no finding


def add_store(rng, s, servers, **workload):
    add_nodes(s, servers)
    s['duration'] = 5 if s['real'] else rng.randint(6, 12)
    add_workload(s, 'kv', s['servers'], rate=rng.choice([15, 30]), reads=rng.choice([0.1, 0.5]), **workload)


@family(weight=2)
def replication(rng, s):
    """Every node accepts writes, and replicates them."""
    add_store(rng, s, rng.randint(2, 3))
    if rng.random() < 0.5:
        add_fault(s, 'partition', uniform(rng, 1, 2), uniform(rng, 1, s['duration'] - 3), sides=isolate(s, 'n1'))
    elif rng.random() < 0.5:
        add_fault(s, 'partition', 1, uniform(rng, 0.4, 1), every=2, times=2, sides=isolate(s, 'n2'))
    if rng.random() < 0.4:
        add_episode(s, 'lag', ['n1'], seconds=uniform(rng, 0.1, 2))
    if rng.random() < 0.3:
        add_episode(s, 'drop', ['n1'], 1, 3, ratio=0.3)


@family(weight=2)
def anomalies(rng, s):
    """Writes are lost, stored twice, not replicated, rolled back, or applied although they failed."""
    retry = {'policy': 'fixed', 'delay': 0.1, 'attempts': 2} if rng.random() < 0.3 else None
    add_store(rng, s, rng.randint(1, 3), timeout=0.3, retry=retry)
    # Replicas that stay different keep a real run waiting for 30 s.
    s['settle'] = 1 if s['real'] else None
    for what in rng.sample(['drop', 'twice', 'local', 'invent', 'silent', 'denied', 'dirty'], rng.randint(1, 2)):
        if what == 'dirty':
            add_episode(s, 'silent', ['n1'], 1, 1.5, op='add')
            add_episode(s, 'forget', ['n1'], 1, 1.5, seconds=2)
        else:
            add_episode(s, what, ['n1'], 2, 3, op='add', ratio=0.5)
    s['resends'] = not s['real'] and rng.random() < 0.5


@family()
def outbox(rng, s):
    """Writes take effect late, or are replicated late; none is lost."""
    add_store(rng, s, rng.randint(1, 2))
    add_episode(s, rng.choice(['late', 'lag']), s['servers'], seconds=uniform(rng, 0.5, 2.4))
    if rng.random() < 0.3:
        s['settle'] = 1 if s['real'] else rng.choice([1, 5])
    elif not s['real'] and rng.random() < 0.5:
        add_episode(s, 'lag', ['n1'], s['duration'] - 4, seconds=rng.choice([12, 29, 32]))
        s['script'].reverse()


@family(real=False)
def absent_replica(rng, s):
    """A replica does not respond to the final reads, or rejects them. It may have been restarted."""
    add_store(rng, s, rng.randint(2, 3))
    what, nodes = rng.choice(['unlisted', 'unlisted', 'mute']), rng.choice([['n1'], ['n1'], s['servers']])
    add_episode(s, what, nodes)
    if what == 'unlisted' and nodes == ['n1'] and rng.random() < 0.7:
        add_episode(s, 'errors', nodes, api='kv', op='read', status=503)
    if rng.random() < 0.7:
        add_episode(s, rng.choice(['local', 'drop']), [rng.choice(['n1', 'n2'])], 1, 3, ratio=0.5)
    if rng.random() < 0.4:
        add_fault(s, 'kill', s['duration'] - 2, 1, target='n1')


# ---- writes ----

@fact
def acked(t):
    """Returns when each (workload, value) was acknowledged to its client."""
    return {(a.workload, a.value): a.ended for a in t.attempts if a.op == 'add' and a.outcome == 'ok'}


@fact
def replicas(t, time):
    """Returns for each server its number of copies of each (workload, value) at that time."""
    found = defaultdict(Counter)
    for e in t.entries('apply'):
        if e.t <= time:
            found[e.node][e.workload, e.value] += e.copies
    return {node: +found[node] for node in t.s['servers']}


@fact
def adds(t):
    """Returns the attempts of each (workload, value)."""
    return {(o[0].workload, o[0].value): o for o in operations(t) if o[0].op == 'add'}


def outcome(attempts):
    return next(x for x in ('ok', 'unknown', 'fail') if any(a.outcome == x for a in attempts))


def servers_of(w):
    return [w['target']] if w['target'] else w['nodes']


def scripted(t, what, node):
    return any(e['what'] == what and node in e['nodes'] and e['to'] > t.end for e in t.s['script'])


def is_down(t, node):
    return [e.kind for e in t.entries('start', 'exit', 'killed') if e.node == node and e.t <= t.finished][-1:] in (
        ['exit'], ['killed'])


@fact
def final(t, name):
    """What the replicas of a workload had when it was last read, and whether that is all that can be known."""
    w = next(w for w in t.workloads('kv') if w['name'] == name)
    until = t.read_until.get(name, t.finished)
    # A node that serves no reads at all is no replica, unless others serve them without being the only writer.
    readers = {n for n in servers_of(w) if not scripted(t, 'errors', n)}
    writers = {a.server for a in t.attempts if a.workload == name and a.op == 'add' and a.outcome == 'ok'}
    followers_read = len(readers) > 1 or bool(readers - writers)
    listable = [n for n in servers_of(w) if not is_down(t, n) and (followers_read or n in readers or not scripted(t, 'unlisted', n))]
    sets = {n: Counter({k: c for k, c in replicas(t, until)[n].items() if k[0] == name})
            for n in listable if not scripted(t, 'mute', n) and not scripted(t, 'unlisted', n)}
    f = SimpleNamespace(sets=sets, until=until, unresponsive=len(sets) < len(listable), any=set().union(*sets.values()))
    # A server that was restarted may reject reads only until it has loaded its writes.
    f.unread = f.unresponsive or any(e.node in servers_of(w) and e.node not in sets and not is_down(t, e.node) and
                                     any(a.workload == name and a.server == e.node and a.op == 'add' and a.outcome == 'ok'
                                         for a in t.attempts) for e in t.entries('killed'))
    f.all = {k for k in f.any if all(k in s for s in sets.values())}
    f.acked = {k for k in acked(t) if k[0] == name}
    changes = [e.t for e in t.entries('apply') if e.workload == name and e.node in sets and t.end + 0.02 < e.t <= until]
    pauses = [b - a for a, b in zip([t.end] + changes, changes)]
    incomplete = f.any != f.all or not f.acked <= f.any
    quiet = until - max(changes, default=-math.inf)
    f.changing = incomplete and quiet < QUIET - t.slack
    # A change is noticed with the next read, and a system that had paused for long may just be pausing again.
    f.unclear = incomplete and not f.changing and quiet < max(QUIET, 1.5 * (max(pauses, default=0) + POLLING)) + POLLING + t.slack
    # With real packets, the time of the last read is not known exactly.
    f.unclear |= t.real and incomplete and any(e.workload == name and abs(e.t - until) < POLLING + t.slack
                                               for e in t.entries('apply'))
    return f


def finals(t):
    return [final(t, w['name']) for w in t.workloads('kv')]


def was_read(t):
    """Returns the values that a read has found."""
    return t.found | {(e.workload, e.value) for e in t.entries('response') if e.op == 'read' and e.status == 'ok'} | {
        k for time in (t.end + 0.011,) for values in replicas(t, time).values() for k in values}


@fact
def classes(t):
    """Returns the values of each class, or None without a final read."""
    if not finals(t) or not all(f.sets for f in finals(t)):
        return None
    somewhere, everywhere = (set().union(*(getattr(f, key) for f in finals(t))) for key in ('any', 'all'))
    sent = {k: outcome(o) for k, o in adds(t).items() if any(a.sent is not None for a in o)}
    twice = {k for f in finals(t) for s in f.sets.values() for k in s if s[k] > 1}
    resent = {k for k in twice & sent.keys() if is_resent(t.s, 'add', k[1])}
    twice -= resent
    return {'final': somewhere, 'lost': acked(t).keys() - somewhere, 'unreplicated': acked(t).keys() & somewhere - everywhere,
            'duplicated': twice, 'duplicated_retries': {k for k in twice if len(adds(t).get(k, ())) > 1},
            'duplicated_resends': resent,
            'vanished': (was_read(t) & sent.keys()) - acked(t).keys() - somewhere,
            'recovered': {k for k in somewhere if sent.get(k) == 'unknown'},
            'failed_present': {k for k in somewhere if sent.get(k) == 'fail'}, 'unexpected': somewhere - sent.keys()}


def has_one_replica(t):
    return all(len(f.sets) + bool(f.unresponsive) < 2 for f in finals(t))


def any_final(t, what):
    return any(getattr(f, what) for f in finals(t))


def lost_or_missing(t, n):
    """The `n` values that no final read has found are an upper bound if they may still be somewhere."""
    unread = any_final(t, 'unread')
    if n and unread and t.s['roles']:
        return one_of(n, at_most(n))
    return at_most(n) if n and (unread or any_final(t, 'changing')) else n


@metrics('writes.%s', ['final', 'lost', 'unreplicated', 'duplicated', 'duplicated_retries', 'duplicated_resends', 'vanished',
                       'recovered', 'failed_present', 'unexpected'])
def writes(t, name):
    if not classes(t):
        return UNKNOWN
    if any_final(t, 'unclear'):
        return ANY
    if name == 'unreplicated' and has_one_replica(t):
        return UNKNOWN
    n = len(classes(t)[name])
    if name in ('lost', 'vanished'):
        return lost_or_missing(t, n)
    if name == 'unreplicated' and any(f.changing and len(f.sets) > 1 for f in finals(t)):
        return UNKNOWN
    return at_least(n) if name == 'unreplicated' and any_final(t, 'unresponsive') else n


@metric('writes.diverged')
def diverged(t):
    if any_final(t, 'unclear'):
        return ANY
    if has_one_replica(t):
        return UNKNOWN
    if any(f.any != f.all and not f.changing for f in finals(t)):
        return True
    return False if finals(t) and all(f.sets and f.any == f.all and not f.unresponsive for f in finals(t)) else UNKNOWN


@metrics('writes.%s', ['attempted', 'acked', 'set_acked', 'failed', 'unknown'])
def _(t, name):
    wanted = {'acked': 'ok', 'set_acked': 'ok', 'failed': 'fail'}.get(name, name)
    n = sum(wanted in ('attempted', outcome(o)) for o in adds(t).values())
    return n if t.workloads('kv') else one_of(0, UNKNOWN)


@metric('writes.lost_window_s[#]')
def _(t):
    if not classes(t) or any_final(t, 'unclear'):
        return ANY
    times = [acked(t)[k] for k in classes(t)['lost']]
    return {i: between(f(times) - t.slack, f(times) + t.slack) for i, f in enumerate((min, max))} if times else {}


@metric('writes.lost_by_side{side}')
def _(t):
    """Without a partition, each node is a side."""
    if not classes(t) or any_final(t, 'unclear') or any(f['kind'] == 'partition' for f in t.s['faults']):
        return ANY
    by_server = Counter(adds(t)[k][0].server for k in classes(t)['lost'])
    return {**{server: lost_or_missing(t, n) for server, n in by_server.items()}, OTHERS: one_of(0, UNKNOWN)}


def violated(t, *names):
    """Returns whether one of these counts is certainly above 0, or ANY."""
    values = [writes(t, name) for name in names]
    if any(is_number(v) and v for v in values):
        return True
    return ANY if any(v is ANY or isinstance(v, Expected) and ' or ' in v.text for v in values) else False


for _name in ('lost', 'duplicated', 'vanished', 'failed_present', 'unexpected', 'recovered'):
    finding('writes.' + _name)(lambda t, name=_name: violated(t, name))


@finding('writes.resent')
def _(t):
    return violated(t, 'duplicated_resends')


@finding('writes.unreplicated')
def _(t):
    n = writes(t, 'unreplicated')
    return n if n is ANY else n is not UNKNOWN and bool(classes(t)['unreplicated'])


@finding('writes.missing')
def _(t):
    lost = violated(t, 'lost')
    return lost if lost is ANY else bool(classes(t) and classes(t)['lost'] and not lost)


@finding('writes.diverged')
def _(t):
    return diverged(t) or False


@finding('writes.none_lost')
def _(t):
    return ANY if any_final(t, 'unclear') else bool(classes(t) and acked(t) and not classes(t)['lost'])


@finding('writes.no_final_read')
def _(t):
    return bool(acked(t) and not classes(t))


@finding('writes.none_acknowledged')
def _(t):
    return bool(adds(t) and not acked(t))


@prop
def waits_for_late_writes(t, _):
    """A run that stops before its limit leaves no write on its way, unless nothing had arrived for 3 s."""
    for w in t.workloads('kv') if t.s['settle'] is None else ():
        f = final(t, w['name'])
        times = [e.t for e in t.entries('apply') if e.workload == w['name'] and e.node in f.sets]
        late = [e.t for e in t.entries('apply') if e.t > f.until and e.copies > 0 and e.node in f.sets and
                (e.workload, e.value) in f.acked and (e.workload, e.value) not in f.sets[e.node]]
        if late and f.until - t.end < LIMIT and late[0] - max([t.end] + [x for x in times if x <= f.until]) < QUIET - t.slack:
            yield f"{w['name']}: the final reads ended at {f.until:.2f} s, and a write arrived at {late[0]:.2f} s"


# ---- reads, staleness and convergence ----

def reads(t):
    return [o for o in operations(t) if o[0].op == 'read']


@metrics('reads.%s', ['ok', 'set_ok'])
def _(t, name):
    n = sum(outcome(o) == 'ok' for o in reads(t))
    return n if reads(t) else one_of(0, UNKNOWN)


@metric('reads.stale')
def stale_reads(t):
    found = [o[-1].found for o in reads(t) if outcome(o) == 'ok']
    return found.count(False) if found else UNKNOWN


@finding('reads.stale')
def _(t):
    return bool(stale_reads(t))


@fact
def lost(t):
    """Returns the writes that the final reads prove to be lost."""
    return {k for f in finals(t) if f.sets and not f.changing and not f.unread for k in f.acked - f.any}


@fact
def absences(t, with_lost=True):
    """Returns (server, acknowledged, start, end) for each time in which a server lacked an acknowledged write."""
    changes, found = defaultdict(list), []
    for e in t.entries('apply'):
        changes[e.node, e.workload, e.value].append(e)
    servers = {w['name']: servers_of(w) for w in t.workloads('kv')}
    for (name, value), ack in acked(t).items():
        for node in servers[name] if with_lost or (name, value) not in lost(t) else ():
            copies, since = 0, ack
            for e in changes[node, name, value]:
                if copies <= 0 and e.t > since:
                    found.append((node, ack, since, e.t))
                copies, since = copies + e.copies, max(e.t, ack)
            if copies <= 0:
                found.append((node, ack, since, math.inf))
    return found


@fact
def unobserved(t):
    """Returns whether some replica may not have responded to its samples for a while."""
    return bool(any(f['kind'] in ('kill', 'pause') or any(w['target'] for w in t.workloads('kv')) for f in t.s['faults']) or
                t.s['queue'] or any(e['what'] in ('hang', 'errors', 'silent', 'slow', 'crash') and e.get('op') != 'add'
                                    for e in t.s['script']))


def out_of_order(t):
    """The samples assume that writes arrive in order, so they may miss one that is lacking for a while."""
    return any(e['what'] == 'forget' or e.get('then') == 'discard' for e in t.s['script'])


def unread(t):
    return not classes(t) or any(len(f.sets) < len(servers_of(w)) for w, f in zip(t.workloads('kv'), finals(t)))


def staleness(t):
    """A lost write is no staleness."""
    return max([0] + [min(end, t.end) - ack for _, ack, start, end in absences(t, False) if start <= t.end])


@metric('reads.max_staleness_s')
def _(t):
    if not acked(t):
        return UNKNOWN
    actual, slack = staleness(t), t.slack + 0.001
    if out_of_order(t) or unread(t) or any_final(t, 'unclear'):
        # A final read may show that a write is gone, but not since when.
        most = max([actual] + [t.end - ack for _, ack, start, _ in absences(t, any_final(t, 'unclear')) if start <= t.finished])
        return one_of(between(0, most + slack), at_least(between(0, most + slack)))
    # A sample shows only the oldest write that is missing, so a lost one hides the others.
    if unobserved(t) or lost(t):
        return one_of(between(actual - BOUND - slack, actual + slack), at_least(between(0, actual + slack)))
    exact = between(actual - SAMPLING - t.real * 0.2 - slack, actual + slack)
    # A replica that still lacks a write when the clients stop would have become staler.
    if any(start < t.end - 0.8 and end > t.end - 0.4 - slack for _, _, start, end in absences(t, False)):
        return one_of(exact, at_least(exact), at_least(between(0, actual + slack)) if t.real else exact)
    # A stall of a real host leaves a gap in the samples, and then only a bound is known.
    return one_of(exact, at_least(between(0, actual + slack))) if t.real else exact


def heals(t):
    partitions = [w for f in t.faults.values() if f.spec['kind'] == 'partition' for w in f.windows]
    return {end for _, end in fault_windows(t)} | {end for _, end in partitions if not any(a <= end < b for a, b in partitions)}


def convergence(t, margin):
    """For the writes that were acknowledged up to `margin` after a heal."""
    read = {n for f in finals(t) for n in f.sets}
    return max([0] + [end - heal for heal in heals(t) for node, ack, start, end in absences(t)
                      if node in read and ack < heal + margin and start <= t.finished])


@metric('availability.replicas_equal_s')
def replicas_equal(t):
    """The clients of a target read no second server, so they can show only that it never gets a write."""
    several = {w['name'] for w in t.workloads('kv') if not w['target'] and len(w['nodes']) > 1 or w.get('routes')}
    expected = time_until_equal(t)
    if any(workload in several for workload, _ in acked(t)) or expected in (UNKNOWN, NEVER, ANY):
        return expected
    return one_of(NEVER, UNKNOWN) if expected.accepts('never', None) else UNKNOWN


def time_until_equal(t):
    if not acked(t) or not heals(t):
        return UNKNOWN
    if not classes(t) or unread(t) or any_final(t, 'unclear') or t.s['impairments']:
        return ANY
    if diverged(t) is True:
        return NEVER
    low, high, slack = convergence(t, -t.slack), convergence(t, 0.05 + t.slack), t.slack + 0.001
    waited = min(f.until for f in finals(t)) - max(heals(t))
    if high > waited:
        unfinished = at_least(between(0, high + slack)) if any_final(t, 'changing') else NEVER
        if low > t.finished - min(heals(t)):
            return unfinished
        return one_of(unfinished, between(0, t.finished), at_most(between(low - slack, t.finished)))
    if unobserved(t) or out_of_order(t):
        return one_of(between(low - BOUND, high + BOUND), at_most(between(low - slack, t.finished)))
    # After the clients have stopped, only the final reads show it.
    step = POLLING if max(heals(t)) + high > t.s['duration'] - SAMPLING else SAMPLING
    # They give only an upper bound, and so does a time that a later fault may have prolonged.
    prolonged = any(a < b <= a + high + step for a in heals(t) for b in heals(t))
    late = at_most(between(low, t.finished)) if step == POLLING or prolonged or t.slack > 0.05 else None
    exact = between(0 if low < step + t.real * 0.3 else low - slack, high + step + t.real * 0.2 + slack)
    return one_of(exact, late) if late else exact


@prop
def the_range_of_convergence_contains_the_truth(t, run):
    """A limit between the samples of a replica must not be decided against the time at which it really converged."""
    path = 'availability.replicas_equal_s'
    if t.real or t.s['family'] != 'replication' or not is_number(found := run.summary['availability']['replicas_equal_s']) or \
            path in run.summary['bounds'] or replicas_equal(t) is ANY:
        return
    low, high = run.summary['ranges'].get(path, (found, found))
    if not low - 0.02 <= convergence(t, 0.02) or not convergence(t, -0.02) <= high + 0.02:
        yield f'the replicas converged after {convergence(t, 0):.3f} s, not {low:.3f} to {high:.3f} s'


@prop
def a_silent_replica_has_not_converged(t, _):
    """A replica is cut off, and both reject reads from then until 0.7 s after the heal."""
    if t.real or t.s['family'] != 'replication' or t.s['seed'] % 8:
        return
    s = emptied(t.s)
    add_store(random.Random(s['seed']), s, 2)
    add_fault(s, 'partition', 1, 2, sides=isolate(s, 'n1'))
    add_episode(s, 'errors', s['servers'], 2, 3.7, api='kv', op='read', status=503)
    summary = chaos.run_virtual(s)[1].summary
    if summary['bounds'].get('availability.replicas_equal_s') != 'at most':
        yield f"replicas_equal is exactly {summary['availability']['replicas_equal_s']} s"


@prop
def a_permanent_kill_erases_no_convergence(t, _):
    """n3 is slow to catch up after the heal at 5 s, and is killed much later."""
    if t.real or t.s['family'] != 'replication' or t.s['seed'] % 8 != 4:
        return
    s = emptied(t.s, duration=16, roles=None, settle=None)
    add_nodes(s, 3)
    add_workload(s, 'kv', s['servers'], rate=20)
    add_fault(s, 'partition', 2, 3, sides=isolate(s, 'n3'))
    add_episode(s, 'lag', ['n1', 'n2'], 2, 8, seconds=3, peers=['n3'])
    expected = chaos.run_virtual(s)[1].summary['availability']['replicas_equal_s']
    add_fault(s, 'kill', 13, 3, target='n3', permanent=True)
    if expected < 1 or abs(chaos.run_virtual(s)[1].summary['availability']['replicas_equal_s'] - expected) > 0.3:
        yield f'the kill changes replicas_equal from {expected} s'


@prop
def a_restart_changes_no_earlier_result(t, _):
    """n2 converges after the heal at 3 s. Its first sample after a kill at 8 s is rewritten to lack the oldest write."""
    if t.real or t.s['family'] != 'replication' or t.s['seed'] % 8 != 2:
        return
    s = emptied(t.s, duration=12, roles=None)
    add_nodes(s, 2)
    add_workload(s, 'kv', s['servers'], rate=20)
    add_fault(s, 'partition', 2, 1, sides=isolate(s, 'n2'))
    before = add_fault(s, 'delay', 6, 2, source='n1', target='n2', latency=0.002)
    add_fault(s, 'kill', 8, 1, target='n2')
    run = chaos.run_virtual(s)[1]
    events = [json.loads(line) for line in run.body.splitlines()]
    oldest = next(e for e in events if e.get('op') == 'add' and e['outcome'] == 'ok')
    sample = next(e for e in events if e['type'] == 'replica' and e['node'] == 'n2' and e['t_ns'] > 9e9)
    sample.update(has_until_ns=oldest['t_ns'], lacks_from_ns=oldest['t_ns'], lacks=oldest['value'], lacked_ns=sample['t_ns'])
    run.body = ''.join(json.dumps(e) + '\n' for e in events)
    for result in run.judge(expect=['availability.replicas_equal <= 2s', 'reads.max_staleness in fault ' + before['name'] + ' <= 1s'])['expectations']:
        if result['verdict'] != 'pass':
            yield str(result)


@prop
def a_fault_that_follows_the_heal_is_no_slow_convergence(t, _):
    if t.real or t.s['family'] != 'replication' or t.s['seed'] % 8 != 1:
        return
    s = emptied(t.s)
    add_store(random.Random(s['seed']), s, 2)
    s['duration'] = 12
    add_fault(s, 'partition', 1, 2, sides=isolate(s, 'n1'))
    add_episode(s, 'lag', s['servers'], 0, 12, seconds=1)
    add_fault(s, 'pause', random.Random(s['seed']).choice([3, 3.5]), 5, target='n1')
    summary = chaos.run_virtual(s)[1].summary
    if summary['availability']['replicas_equal_s'] > 4 and summary['bounds'].get('availability.replicas_equal_s') != 'at most':
        yield f"replicas_equal is {summary['availability']['replicas_equal_s']} s"


@prop
def a_lag_that_was_seen_fails_its_limit(t, _):
    """n2 catches up only after the clients have stopped, 5 s after the heal, so the final reads give an upper bound."""
    if t.real or t.s['family'] != 'replication' or t.s['seed'] % 8 != 3:
        return
    s = emptied(t.s, duration=8, roles=None, settle=None)
    add_nodes(s, 2)
    add_workload(s, 'kv', s['servers'], rate=20)
    add_fault(s, 'partition', 2, 1, sides=isolate(s, 'n2'))
    add_episode(s, 'lag', ['n1'], 1, 3, seconds=7)
    run = chaos.run_virtual(s)[1]
    result = run.judge(expect=['availability.replicas_equal <= 2s'])['expectations'][0]
    if run.summary['bounds'].get('availability.replicas_equal_s') != 'at most' or result['verdict'] != 'fail':
        yield f"{result} {run.summary['bounds']}"


@finding('reads.staleness')
def _(t):
    actual = staleness(t)
    if out_of_order(t) or unread(t) or unobserved(t) or any_final(t, 'unclear') or lost(t) and actual > NOTABLE - t.slack:
        return ANY if acked(t) else False
    return False if actual < NOTABLE - t.slack else True if actual > NOTABLE + SAMPLING + t.real * 0.2 + t.slack else ANY


@finding('replicas.converged')
def _(t):
    expected = replicas_equal(t)
    if expected in (UNKNOWN, NEVER):
        return False
    if expected is ANY or ' or ' in expected.text:
        return ANY
    results = {x >= NOTABLE for x in (i / 100 for i in range(6000)) if expected.accepts(x, None)}
    return ANY if len(results) > 1 else results == {True}


# ---- checks ----

def set_violations(t, w):
    """A set is checked for values that are lost, or were never added."""
    f = final(t, w['name'])
    if not f.sets:
        return UNKNOWN
    if not classes(t) or f.unclear or f.unread and t.s['roles']:
        return ANY
    if not any(a.workload == w['name'] and a.outcome != 'fail' for a in t.attempts):
        return ANY  # every operation was refused, so there may be nothing to check
    if not any(a.workload == w['name'] and a.op == 'add' and a.outcome == 'ok' for a in t.attempts):
        return sum(k[0] == w['name'] for name in ('unexpected', 'failed_present') for k in classes(t)[name]) or UNKNOWN
    lost, wrong = (sum(k[0] == w['name'] for name in names for k in classes(t)[name])
                   for names in (['lost'], ['unexpected', 'failed_present']))
    return (wrong or UNKNOWN) if lost and (f.changing or f.unread) else lost + wrong


@metric('checks[name].violations')
def _(t):
    return {w['name']: set_violations(t, w) for w in t.workloads('kv')}


@metric('checks[name].verdict')
def _(t):
    counts = {w['name']: set_violations(t, w) for w in t.workloads('kv')}
    return {name: n if n is ANY else 'unknown' if n is UNKNOWN else 'fail' if n else 'pass' for name, n in counts.items()}


@metric('checks[name].check')
def _(t):
    return {w['name']: 'set' for w in t.workloads('kv')}


# The findings about writes describe a set. areas/record.py has a register.
for absent in ('passed', 'failed', 'inconclusive'):
    finding('check.' + absent)(lambda t: False)


defect('data: duplicates are not counted', 'user/judge/analysis/workload/writes.c',
       'range_set__size(&f->duplicates)', '0', family='anomalies', caught_by='writes.duplicated')
defect('data: what one replica lacks is lost', 'user/judge/analysis/workload/writes.c',
       'if (!range_set__has(&f->any, value)) {', 'if (!range_set__has(&f->all, value)) {',
       family='anomalies', caught_by='writes.lost')
defect('data: a value that was read may be gone', 'user/judge/analysis/workload/writes.c',
       '!acked && range_set__has(read, value)', '0', family='anomalies', caught_by='writes.vanished')
defect('data: late writes are lost', 'user/judge/analysis/workload/finals.c',
       'return !f->changing && (', 'return (', family='outbox', caught_by='writes.lost')
defect('data: the run does not wait for late writes', 'user/observe/workload/final.c',
       'if (x->missing && (!quiet || lacks_remote_reads(x)))', 'if (false)', family='outbox', caught_by='waits_for_late_writes', real=True)
defect('data: staleness and convergence are not sampled', 'user/judge/analysis/workload/replication.c',
       'if (s->workload == workload)', 'if (false)', family='replication', caught_by='reads.max_staleness')
defect('data: a lost write is stale until the end', 'user/judge/analysis/workload/replication.c',
       'if (value == HISTORY_NONE || !x->finals->responded ||', 'if (true ||', family='anomalies', caught_by='reads.max_staleness')
defect('data: only replicas that differ at the end have a time of convergence', 'user/judge/analysis/workload/replication.c',
       'if (!all.n || (!n && !x->is_replica[node]))', 'if (!x->differ || !x->is_replica[node])', family='replication',
       caught_by='availability.replicas_equal_s')
defect('data: a restarted server is no replica', 'user/judge/analysis/workload/finals.c',
       'if (started_ns >= exited_ns)', 'if (false && started_ns >= exited_ns)', family='absent_replica', caught_by='writes.lost')
