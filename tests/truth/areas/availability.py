# SPDX-License-Identifier: GPL-2.0-only
"""
Gaps, outages, slowdowns and goodput. Most functions return the lowest and the highest value that the truth allows, from
which both the metric and its finding follow.
"""
import math
from itertools import pairwise

from areas.requests import downtime, last_requests_succeed, failed, has_backlog, is_down_for_good, failures_are_unambiguous, served
from compare import ANY, NEVER, UNKNOWN, at_least, at_most, between, defect, finding, metric, near, one_of
from scenario import add_episode, add_fault, add_nodes, add_workload, family, isolate, nodes, uniform
from truth import fact, fault_windows, operations

NONE_OR_ZERO = one_of(UNKNOWN, 0)


@family(weight=1.5, real=False)
def degraded(rng, s):
    """An HTTP server is down, flaps, is slow or exits, and no fault explains it."""
    add_nodes(s, 1, 1)
    s['duration'] = rng.randint(18, 22)
    how = rng.choice(['outage', 'flapping', 'slow', 'end', 'exit', 'late'])
    add_workload(s, 'http', ['c1'], 'n1', rate=20 if how == 'slow' else 10, timeout=0.5)
    what, at, length = rng.choice(['errors', 'hang']), uniform(rng, 3, 4), rng.choice([uniform(rng, 2, 8), uniform(rng, 11, 14)])
    if how == 'outage':
        add_episode(s, what, ['n1'], at, round(at + length, 3))
    elif how == 'flapping':
        for i in range(rng.randint(2, 4)):
            add_episode(s, what, ['n1'], round(at + 3.5 * i, 3), round(at + 3.5 * i + uniform(rng, 0.5, 2.5), 3))
    elif how == 'slow':
        add_episode(s, 'slow', ['n1'], at, round(at + length, 3), seconds=rng.choice([0.05, 0.15, 0.3]))
    elif how == 'end':
        add_episode(s, what, ['n1'], s['duration'] - uniform(rng, 1, 7), ratio=rng.choice([0.3, 1, 1]))
    elif how == 'exit':
        add_episode(s, 'crash', ['n1'], s['duration'] - uniform(rng, 1, 7), status=0)
    else:  # the run ends soon after the heal, and the server is still down
        add_fault(s, 'partition', s['duration'] - 5, 2, sides=isolate(s, 'n1'))
        add_episode(s, what, ['n1'], s['duration'] - 4)
    if how in ('outage', 'flapping') and rng.random() < 0.4:
        add_fault(s, 'partition', uniform(rng, 2, 9), 2, sides=isolate(s, 'n1'))


def margin(t):
    """The tolerance of the start and the end of a fault. Real processes take time to stop and to start."""
    if t.real and (t.s['impairments'] or any(end > t.s['duration'] - 0.1 for _, end in fault_windows(t))):
        return t.end
    return t.slack + (t.real and any(f['kind'] in ('kill', 'pause') for f in t.s['faults']))


def within(bounds):
    return bounds if bounds is ANY or bounds is UNKNOWN or bounds is NONE_OR_ZERO else between(*bounds)


def exceeds(bounds, limit):
    if bounds is ANY:
        return ANY
    if bounds is UNKNOWN or bounds is NONE_OR_ZERO or bounds[1] < limit - 1e-6:
        return False
    return bounds[0] > limit + 1e-6 or ANY


@fact
def updates(t):
    """Returns the writes and the HTTP requests. Reads do not count as availability."""
    return [o for o in operations(t) if o[0].op != 'read']


def successes(t, ops):
    return sorted(o[-1].ended for o in ops if served(o) and o[-1].ended <= t.end)


def by_workload(t):
    return [[o for o in updates(t) if o[0].workload == w['name']] for w in t.workloads()]


@fact
def counts_against_the_service(t):
    """Returns whether the service certainly caused each failure: none is due to the clients, or to a replica that rejects writes."""
    has_replicas = sum(len(w['nodes']) for w in t.workloads('kv')) > 1
    return not any(a.sent is None or a.cause == 'stalled' or has_replicas and a.op == 'add' and a.cause == 'error_response'
                   for a in t.attempts)


# The sides

def partitions(t):
    return [f for f in t.faults.values() if f.spec['kind'] == 'partition' and f.windows]


def partition_windows(t):
    """Returns the windows of the partitions, or else of all faults."""
    return [w for f in partitions(t) for w in f.windows] or fault_windows(t)


@fact
def sides(t):
    """Returns the updates of each side that has clients. Without a partition, each node is a side."""
    groups = {}
    for node in nodes(t.s):
        key = tuple(node in side for f in partitions(t) for side in f.spec['sides'])
        groups.setdefault(key or node, []).append(node)
    return {','.join(group): [o for o in updates(t) if o[0].node in group] for group in groups.values()
            if any(node in w['nodes'] for node in group for w in t.workloads())}


def has_stalled(t):
    return any(a.cause == 'stalled' for a in t.attempts)


def unless_stalled(t, expected):
    """If clients could not run, a time without a success may be an upper bound."""
    if expected is ANY or not has_stalled(t):
        return expected
    return one_of(expected, at_most(expected))


def gap_end(t, start, end, within):
    """Returns the earliest end of a gap: the wait for the last responses need not count if there was a success just before."""
    return min(end, max(start, t.s['duration'])) if start > t.s['duration'] - within - 2 * margin(t) else end


def success_gaps(t, ops, certain):
    """A gap counts from the first success, or from the start of the partition or a failed request if that is earlier."""
    times = successes(t, ops)
    failures = [o[0].due for o in ops if not served(o) and (not times or o[-1].ended < times[0])]
    starts = sorted([start for start, _ in partition_windows(t)] + failures * (not certain or counts_against_the_service(t)))[:1]
    return list(pairwise([start for start in starts if not times or start < times[0]] + times + [t.end]))


def busy_from(t, ops, start, end):
    """Returns from when on a gap certainly counts: clients that are slow or think may send nothing for a while."""
    if end - start <= 0.25 or all(w['rate'] >= 20 and w['mode'] == 'open' for w in t.workloads()):
        return start
    due = min((o[0].due for o in ops if o[-1].ended > start), default=end)
    return min(due, end) if due - start > 0.25 - 2 * t.slack else start


@fact
def gaps(t):
    """One workload's successes must not hide the gap of another whose requests fail."""
    found, m = {}, 2 * margin(t)
    for name, ops in sides(t).items():
        if all_gaps := success_gaps(t, ops, False):
            low = max((gap_end(t, a, b, 1) - busy_from(t, ops, a, b) for a, b in success_gaps(t, ops, True)), default=0)
            high = max(b - a for a, b in all_gaps)
            if len(updates(t)) < len(operations(t)):
                # Between rare writes, reads show that the service is up. A write that waits is still a gap.
                low = max((b - a for a, b in success_gaps(t, ops, True) if b < t.s['duration'] - 1 and len(t.workloads()) == 1 and
                           any(o[-1].ended == b and b - o[-1].sent > (b - a) / 2 + m for o in ops if served(o))), default=0)
            for workload in {o[0].workload for o in ops}:
                own = [o for o in ops if o[0].workload == workload]
                failures = [o[-1].ended for o in own if not served(o) and counts_against_the_service(t)]
                high = max([high] + [b - a for a, b in success_gaps(t, own, False)])
                for a, b in success_gaps(t, own, True):
                    if b - a > low and any(a + m < x < b - m for x in failures):
                        low = max(low, gap_end(t, a, b, 1) - a)
            found[name] = (low - m, high + m)
    return found


@metric('availability.sides[side].longest_gap_s')
def _(t):
    """A side that has only replicas, which refuse all writes, has no gap."""
    replicas = {name for name, ops in sides(t).items() if not any(map(served, ops)) and not counts_against_the_service(t)}
    expected = {name: unless_stalled(t, between(*bounds)) for name, bounds in gaps(t).items()}
    return {name: one_of(UNKNOWN, x) if name in replicas else x for name, x in expected.items()}


@fact
def gap(t):
    found = list(gaps(t).values()) + [outage(t)] * bool(outage(t))
    return tuple(map(max, zip(*found))) or UNKNOWN


@metric('availability.gap_s')
def _(t):
    return unless_stalled(t, within(gap(t)))


@finding('availability.gap')
def _(t):
    if not any(map(served, updates(t))):
        return False
    if not successes(t, updates(t)):
        return ANY
    return bool(t.faults) or exceeds(tuple(map(max, zip(*gaps(t).values()))), 2)


def earlier_tails(t):
    """Returns the bounds of the longest wait after the heals before the last, and whether one lasted until the next cut."""
    low, high, unfinished, heal, m = 0, 0, False, None, margin(t)
    for start, end in sorted(partition_windows(t)):
        for ops in sides(t).values() if heal is not None and start > heal else ():
            times = [x for x in successes(t, ops) if heal - m <= x < start + m]
            certain = [x for x in times if heal + m <= x < start - m]
            low = max(low, min(times) - heal) if certain else low
            high, unfinished = max(high, min(certain, default=start) - heal), unfinished or not certain
        heal = max(heal or 0, end)
    return low, high, unfinished


@fact
def first_ack(t):
    if not partition_windows(t) or not updates(t):
        return UNKNOWN
    heal, m = max(end for _, end in partition_windows(t)), margin(t)
    if heal + m >= t.s['duration']:
        return ANY
    low, high, unfinished = earlier_tails(t)
    for ops in sides(t).values():
        times = [o[-1].ended for o in ops if served(o) and o[-1].ended >= heal - m]
        if not any(x >= heal + m for x in times):
            if times or len(sides(t)) > 1 or not counts_against_the_service(t) or not any(o[0].due > heal + m for o in ops):
                return ANY
            tail = t.end - heal
            return ANY if abs(tail - 5) <= m else NEVER if tail > 5 else at_least(between(tail - m, max(tail, high) + m))
        low, high = max(low, min(times) - heal), max(high, min(x for x in times if x >= heal + m) - heal)
    expected = between(low - 2 * m, high + 2 * m)
    return one_of(expected, at_least(expected)) if unfinished else expected


metric('availability.first_ack_everywhere_s')(lambda t: unless_stalled(t, first_ack(t)))


@metric('availability.heal_tail_s')
def _(t):
    """With roles it also covers the old claim, which leadership.py compares."""
    return ANY if t.s['roles'] else unless_stalled(t, first_ack(t))


# Outages

def max_goodput_lag(t, ops):
    """Returns an upper bound of the time by which the goodput of a slow service lags behind the load."""
    fastest = min((o[-1].ended - o[0].due for o in ops if o[-1].outcome == 'ok'), default=0) + t.slack
    return fastest if fastest >= 0.1 else 0


def min_goodput_lag(t, ops):
    fastest = min((o[-1].ended - o[-1].sent for o in ops if o[-1].outcome == 'ok'), default=0) - t.slack - 1e-6
    return fastest if fastest >= 0.1 else 0


def fault_free_gaps(t, ops, certain=False):
    """
    Yields the length of each fault-free time without a success, and whether it follows a heal. In a closed loop, only a
    request that fails for good makes it certain that the clients were not merely thinking.
    """
    w = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)
    failures = [o[-1].ended for o in ops if not served(o)]
    lag = max_goodput_lag(t, ops) if certain else min_goodput_lag(t, ops)
    for start, end in pairwise(successes(t, ops) + [t.end]):
        if certain and w['mode'] == 'closed' and not any(start < x < end for x in failures):
            continue
        if certain and end > t.s['duration']:
            end = gap_end(t, start, end, min_outage(t, ops))
        healed = certain and any(0 <= start - last < lag for _, last in fault_windows(t))
        for first, last in fault_windows(t):
            last += lag  # no response can arrive earlier
            if first < end and last > start:
                if first > start:
                    yield first - start, healed
                start, healed = last, True
        if end > start:
            yield end - start, healed


def min_outage(t, ops):
    """An outage is at least as long as the time in which ten requests are due, without those that a fault made a closed loop send."""
    closed = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)['mode'] == 'closed'
    extra = sum(closed and not served(o) and any(a <= o[0].due < b for a, b in fault_windows(t)) for o in ops)
    return 10 * t.end / max(1, len(ops) - extra)


@fact
def outage(t):
    m, found = 2 * margin(t), []
    for ops in by_workload(t):
        if successes(t, ops):
            low, high = (max((x for x, _ in fault_free_gaps(t, ops, certain)), default=0) for certain in (True, False))
            least = min_outage(t, ops)
            possible = high + m >= least or sum(not served(o) for o in ops) >= 2
            found.append(((low - m) * (low - m >= least and counts_against_the_service(t)), (high + m) * possible))
    return tuple(map(max, zip(*found))) or UNKNOWN


@fact
def interrupted(t):
    m, found = 2 * margin(t), []
    fault_free = t.end - sum(end - start for start, end in fault_windows(t))
    uncertainty = m * len(fault_windows(t))
    if outage(t) is UNKNOWN:
        return UNKNOWN
    if fault_free <= uncertainty:
        return ANY
    for ops in by_workload(t):
        if ops:
            least, all_gaps = max(1, min_outage(t, ops)), list(fault_free_gaps(t, ops))
            # With real packets, it is not certain whether a success came just before a heal or just after it.
            certain = [x - m for x, healed in fault_free_gaps(t, ops, True) if x - m >= least and not healed and
                       counts_against_the_service(t) and not (t.real and t.faults)]
            possible = [x + m for x, healed in all_gaps if x + m >= least and (t.real or not healed)]
            found.append((sum(sorted(certain)[:-1]) / (fault_free + uncertainty), sum(sorted(possible)[:-1]) / (fault_free - uncertainty)))
    return ANY if m >= 1 else tuple(map(max, zip(*found)))


@fact
def missing_at_end(t):
    """A fault explains the failures in the 5 to 10 s after its heal."""
    start, m = t.end - 5, margin(t)
    baseline_end, heal = (fault_windows(t)[0][0], fault_windows(t)[-1][1]) if fault_windows(t) else (start, -math.inf)
    if not updates(t) or heal + 5 - m >= t.end - 1:
        return UNKNOWN
    if all(served(o) for o in updates(t) if o[0].due >= max(start, heal + 5) - m):
        return NONE_OR_ZERO
    if heal + 10 + m > start or not counts_against_the_service(t) or t.real and t.faults:
        return ANY
    found = []
    for ops in by_workload(t):
        before = [served(o) for o in ops if o[0].due < baseline_end]
        last = [served(o) for o in ops if start <= o[0].due < t.end - 1]
        expected = len(last) * sum(before) / max(1, len(before))
        if 9 <= expected < 11 or expected < 9 and not all(last):
            return ANY
        if expected >= 11:  # the tolerance is one request at the edge of a window
            fraction, tolerance = max(0, 1 - sum(last) / expected), 1 / expected + 1 / sum(before)
            found.append((fraction - tolerance, fraction + tolerance))
    return tuple(map(max, zip(*found))) or UNKNOWN


@fact
def slowdown(t):
    """Medians are taken over a second or 20 requests, so each end of a slowdown may be off by half of that."""
    m = margin(t)
    good = [a for a in t.attempts if a.outcome == 'ok' and a.ended <= t.end]
    slow = [a for a in good if a.ended - a.sent > 0.099 - 2 * t.slack and
            not any(start + m < a.ended < end + 5 - m for start, end in fault_windows(t))]
    if not slow:
        return NONE_OR_ZERO
    w, first, last = t.workloads()[0], slow[0].ended, slow[-1].ended
    if (t.real or t.faults or failed(t) or len(t.workloads()) > 1 or (w['api'], w['mode'], w['arrival']) != ('http', 'open', 'even') or
            w['rate'] < 20 or first < 3 or
            not all(0.11 < a.ended - a.sent < 0.5 if slow[0].sent <= a.sent <= slow[-1].sent else a.ended - a.sent < 0.01 for a in good)):
        return ANY
    tolerance = 1.2 + max(a.ended - a.sent for a in slow)
    return last - first - tolerance, last - first + tolerance


for path, name, function, limit in (('outage_s', 'outage', outage, 10), ('interrupted', 'repeated_outages', interrupted, 0.1),
                                    ('missing_at_end', 'missing_at_end', missing_at_end, 0.5), ('slow_s', 'slow', slowdown, 10)):
    metric('availability.' + path)(lambda t, function=function: unless_stalled(t, within(function(t))))
    finding('availability.' + name)(lambda t, function=function, limit=limit:
                                    ANY if has_stalled(t) else exceeds(function(t), limit))


@finding('server.exited')
def _(t):
    exits = [e.t for e in t.entries('exit') if e.status == 0]
    if not exits:
        return False
    return exceeds(missing_at_end(t), 0.5) if min(exits) < t.end - t.slack else ANY


# Goodput

def goodput(t, start, end, lag=0):
    """A write that was lost later is no goodput. A single server that is never killed loses none."""
    m = margin(t)
    if not updates(t):
        return UNKNOWN
    if end - start - lag <= 4 * m:
        return ANY
    durable = (len(t.s['servers']) == 1 and not t.entries('killed') and
               all(e['what'] in ('errors', 'hang', 'slow') for e in t.s['script']))
    low = sum(start + m <= x < end - m for x in successes(t, [o for o in updates(t) if durable or o[0].op == 'request']))
    high = sum(served(o) and start - m <= o[-1].ended < end + m for o in updates(t))
    return between(low / (end - start + 2 * m), high / (end - start - lag - 2 * m))


@metric('recovery.goodput_baseline_per_s')
def _(t):
    lag = max((max_goodput_lag(t, ops) for ops in by_workload(t)), default=0)
    if not fault_windows(t) and lag:
        return ANY
    return goodput(t, 0, fault_windows(t)[0][0] if fault_windows(t) else t.s['duration'], lag)


@metric('recovery.goodput_after_per_s')
def _(t):
    """It covers the last fifth of the time after the last heal in which requests were due, or later for a slow service."""
    if not fault_windows(t):
        return UNKNOWN
    heal = fault_windows(t)[-1][1]
    end = t.s['duration']
    if heal >= end or any(max_goodput_lag(t, ops) for ops in by_workload(t)):
        return ANY
    return goodput(t, end - (end - heal) / 5, end)


@fact
def ends_too_soon(t):
    """Returns whether nothing has been served since the last heal, which was 1 to 5 s before the end."""
    heal, m = fault_windows(t)[-1][1], margin(t)
    return (1 + m < t.end - heal < 5 - m and counts_against_the_service(t) and
            sum(heal + m < o[0].due < t.end - 1 for o in updates(t)) >= 10 * len(t.workloads()) and
            not any(served(o) and o[-1].ended > heal - m for o in operations(t)))


@finding('recovery.unfinished')
def _(t):
    if not fault_windows(t) or not operations(t):
        return False
    if downtime(t) is None:
        return ends_too_soon(t) or ANY
    return is_down_for_good(t) and (last_requests_succeed(t) or has_backlog(t)) and ANY


@finding('recovery.goodput')
def _(t):
    if not fault_windows(t) or not operations(t) or ends_too_soon(t):
        return False
    if downtime(t) is None:
        return ANY
    return last_requests_succeed(t) and ANY if is_down_for_good(t) else '^Goodput (returned to|was at) its baseline'


@metric('requests.baseline_error_rate')
def _(t):
    """A request that is in flight at the first fault belongs to that fault, certainly so if it was due in its last 0.1 s."""
    if not operations(t):
        return UNKNOWN
    start, m = fault_windows(t)[0][0] if fault_windows(t) else math.inf, margin(t)
    certain = [served(o) for o in operations(t) if o[-1].ended < start - m]
    possible = [served(o) for o in operations(t) if o[-1].ended >= start - m and o[0].due < start + m and
                not (o[0].due > start - 0.1 + m and o[-1].ended > start + m)]
    if not certain or not failures_are_unambiguous(t) or not counts_against_the_service(t):
        return ANY
    bad, more = certain.count(False), possible.count(False)
    return between(bad / (len(certain) + len(possible)), (bad + more) / (len(certain) + more))


CLIENTS = 'user/judge/analysis/workload/clients.c'
defect('availability: the longest outage is a repeated one', CLIENTS,
       's->interrupted = (double)(x->sum_ns - x->longest_ns) /', 's->interrupted = (double)x->sum_ns /',
       family='degraded', caught_by='availability.interrupted')
defect('availability: an outage that lasts until the end is none', CLIENTS,
       'add_success_gap(faults, (int)w, last[w], end_ns, end_ns, &state[w], s);', '',
       family='degraded', caught_by='availability.outage_s')
defect('availability: the longest gap ends with the heal', 'user/judge/analysis/workload/availability.c',
       'max_ns(t->end_ns, load_end(h, t, ALL_WORKLOADS))', 't->heal_ns > 0 ? t->heal_ns : t->end_ns',
       family='comeback', caught_by='availability.gap_s')
