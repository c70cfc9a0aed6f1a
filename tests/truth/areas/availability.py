# SPDX-License-Identifier: GPL-2.0-only
"""
Gaps, outages, slowdowns and goodput. Most functions return the lowest and the highest value that the truth allows, from
which both the metric and its finding follow.
"""
import math
import random
from bisect import bisect_right
from itertools import pairwise
from statistics import fmean as mean

import chaos
from areas.requests import downtime, last_requests_succeed, failed, has_backlog, is_down_for_good, failures_are_unambiguous, refusals, served
from compare import ANY, NEVER, UNKNOWN, at_least, at_most, between, defect, finding, limits, metric, near, one_of, prop
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, edges, emptied, family, isolate, nodes, uniform
from truth import active, fact, fault_windows, merge, operations

NONE_OR_ZERO = one_of(UNKNOWN, 0)


@family(weight=1.5, real=False)
def degraded(rng, s):
    """An HTTP server is down, flaps, is slow or exits, and no fault explains it."""
    add_nodes(s, 1, 1)
    s['duration'] = rng.randint(18, 22)
    how = rng.choice(['outage', 'flapping', 'slow', 'end', 'exit', 'late', 'start'])
    add_workload(s, 'http', ['c1'], 'n1', rate=20 if how == 'slow' else 10, timeout=20 if how == 'start' else 0.5)
    what, at, length = rng.choice(['errors', 'hang']), uniform(rng, 3, 4), rng.choice([uniform(rng, 2, 8), uniform(rng, 11, 14)])
    if how == 'outage':
        add_episode(s, what, ['n1'], at, round(at + length, 3))
    elif how == 'start':
        add_episode(s, 'slow', ['n1'], 0, length, seconds=length)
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


def add_outages(rng, s, kind):
    """
    Adds one to three faults: apart, adjacent, nested in a delay, or so close that the server is not back in between. It
    fails all requests from the start of each until some time after its heal, or for good.
    """
    def add(at, length, kind):
        where = {'sides': isolate(s, 'n1')} if kind == 'partition' else {'source': 'c1', 'target': 'n1', 'latency': 0.002}
        add_fault(s, kind, at, length, **where)

    at, back, n = uniform(rng, 4, 6), 0, rng.choice([1, 2, 2, 3])
    for i in range(n):
        length = rng.choice([1, 2, 3])
        add(at, length, kind)
        heal = at + length
        back = max(back, FOREVER if i == n - 1 and rng.random() < 0.2 else heal + rng.choice([0, uniform(rng, 0.5, 4)]))
        add_episode(s, 'errors', ['n1'], at + 0.01, back)
        at = heal + rng.choice([0, uniform(rng, 1.2, 3), uniform(rng, 5, 7)])
    s['duration'], s['plain_outages'] = math.ceil(heal + rng.choice([3, 8, 14])), True
    if n == 1 and rng.random() < 0.5 and s['duration'] > heal + 7:
        add(2, heal + 4, 'delay')


@family(weight=2, real=False)
def sparse(rng, s):
    """Several heals, and a workload that is dense or sparse, thinks, starts late, ends early, or is a command that pauses."""
    add_nodes(s, 1, 1)
    add_outages(rng, s, rng.choice(['partition', 'delay']))
    how, end = rng.choice(['dense', 'sparse', 'sparse', 'thinks', 'part', 'pauses', 'pauses']), s['duration']
    w = add_workload(s, 'http', ['c1'], 'n1', rate=rng.choice([0.3, 1, 2]) if how == 'sparse' else 8, timeout=0.5,
                     arrival=rng.choice(['even', 'poisson']))
    if how == 'thinks':
        w.update(mode='closed', think=rng.choice([0.3, 1.5]))
    elif how == 'part':
        w['more'] = rng.choice([{'at': uniform(rng, 2, end - 2)}, {'for': uniform(rng, 5, end)}])
    elif how == 'pauses':
        start = uniform(rng, 5, end - 1)
        w['pauses'] = [[start, start + rng.choice([1, 4, 12, FOREVER])]]


@family(weight=0.5, real=False)
def stragglers(rng, s):
    """A few requests hang for long, also when the load ends. A second workload may follow the first."""
    add_nodes(s, 1, 1)
    s['duration'], end = 16, rng.choice([8, 16])
    add_workload(s, 'http', ['c1'], 'n1', rate=rng.choice([1, 3, 10]), timeout=12, **{'for': end})
    if end < 16:
        add_workload(s, 'http', ['c1'], 'n1', rate=5, timeout=0.5, at=rng.choice([8, 11]))
    ratio = rng.choice([0.1, 0.3])
    add_episode(s, rng.choice(['hang', 'slow']), ['n1'], 2, ratio=ratio, seconds=6)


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
def sides(t, by_node=False):
    """Returns the updates of each side that has clients. Without a partition, each node is a side."""
    groups = {}
    for node in nodes(t.s):
        key = tuple(node in side for f in partitions(t) for side in f.spec['sides'])
        groups.setdefault(node if by_node else key or node, []).append(node)
    return {','.join(group): [o for o in updates(t) if o[0].node in group] for group in groups.values()
            if any(node in w['nodes'] for node in group for w in t.workloads())}


def has_stalled(t):
    return any(a.cause == 'stalled' for a in t.attempts)


def unless_stalled(t, expected):
    """If clients could not run, a time without a success may be an upper bound."""
    if expected is ANY or not has_stalled(t):
        return expected
    return one_of(expected, at_most(expected))


IDLE = 0.25  # a longer time in which no request is due or in flight says nothing about the service


def waits(t, ops):
    """
    Returns when some client waited for one of `ops`, as sorted and disjoint [from, to]. A request no longer counts once a
    younger one has succeeded, nor after the end of the load if it fails or there was a success in the last second.
    """
    ends = {w['name']: t.end if 'pauses' in w else active(t, w)[1] for w in t.workloads()}
    times, overtaken, found = successes(t, ops), math.inf, []
    for o in sorted(ops, key=lambda o: (-o[0].due, -o[-1].ended)):
        end, load_end = min(o[-1].ended, overtaken, t.end), ends[o[0].workload]
        recent = bisect_right(times, load_end - 1)
        moot = not served(o) or recent < len(times) and times[recent] < o[-1].ended
        if load_end - IDLE <= end == o[-1].ended < load_end or end > load_end and moot:
            end = load_end
        found += [[o[0].due, end]] * (o[0].due <= end)
        overtaken = min(overtaken, o[-1].ended) if served(o) else overtaken
    merged = []
    for start, end in reversed(found):
        if merged and start - merged[-1][1] <= IDLE:
            merged[-1][1] = max(merged[-1][1], end)
        else:
            merged.append([start, end])
    return merged


class Clients:
    """What the clients of some requests saw. With `unsent`, a request that was never sent counts as a failure."""

    def __init__(self, t, ops, unsent):
        self.waits = waits(t, ops)
        self.failures = [(o[0].due, o[-1].ended) for o in ops
                         if not served(o) and (unsent or o[0].sent is not None and o[-1].cause != 'stalled')]

    def waiting(self, start, end):
        return [(max(a, start), min(b, end)) for a, b in self.waits if b > start and a <= end]

    def failed(self, start, end):
        return [(due, ended) for due, ended in self.failures if start <= due and ended <= end]

    def unserved(self, start, end):
        """Nothing succeeded in this time. Returns for how long the service was certainly down, and for how long it may have been."""
        parts, failures = self.waiting(start, end), self.failed(start, end)
        if not parts:
            return None
        lengths = [b - a for a, b in parts]
        if failing := [p for p in parts if any(p[0] <= due <= p[1] for due, _ in failures)]:
            lengths.append(failing[-1][1] - failing[0][0])
        return max(lengths), max(lengths + [parts[-1][1] - p[0] for p in failing[:1]])

    def earliest_return(self, heal, end):
        """Returns how soon after the heal the service may have been back, if nothing succeeded until `end`."""
        parts = [(heal, heal)] + self.waiting(heal, end) + [(end, end)]
        idle = [(a, b) for (_, a), (b, _) in pairwise(parts) if b > a]
        return end - heal - (idle[-1][1] - idle[-1][0] if idle and not self.failed(idle[-1][1], end) else 0)


def longest(times):
    """Returns the bounds of the longest of some times, each of which is (at least, at most) or None."""
    return tuple(map(max, zip(*filter(None, times)))) or None


def time_without_success(t, variants, partial=False, unseen=0):
    """
    Each variant is (at least, at most) or None. The value is the latter, and an upper bound if they differ by over a quarter.
    With `partial`, the truth may lie between the variants, and be an upper bound although neither is.
    An upper bound may be higher by `unseen`.
    """
    known, m = list(filter(None, variants)), 2 * margin(t)
    if not known:
        return UNKNOWN
    value = between(min(high for _, high in known) - m, max(high for _, high in known) + m)
    upper = between(min(high for _, high in known) - m, max(high for _, high in known) + m + unseen)
    excess = [high - low - max(IDLE, high / 4) for low, high in known]
    return unless_stalled(t, one_of(*[value] * (min(excess) <= m), *[at_most(upper)] * (partial or max(excess) >= -m or has_stalled(t)),
                                    *[UNKNOWN] * (None in variants)))


def gaps_in(t, ops, start, end, unsent, redirects=()):
    clients, times = Clients(t, ops, unsent), sorted(x for x in [*successes(t, ops), *redirects] if start <= x <= end)
    return longest([clients.unserved(a, b) for a, b in pairwise([start] + times + [end])] + [(0, 0)] * bool(times))


@fact
def redirected(t):
    """Returns the ids of the refusals whose client may have been able to go to the node of the last successful write."""
    found = set()
    by_workload = {w['name']: sorted((o[-1].ended, o[0].node) for o in updates(t) if served(o) and o[0].workload == w['name'])
                   for w in t.workloads()}
    for o in refusals(t)[1]:
        writes = by_workload[o[0].workload]
        cut = {e for f in partitions(t) if any(a < o[-1].ended < b for a, b in f.windows) for e in edges(f.spec)}
        last = bisect_right(writes, (o[-1].ended, ''))
        if any((o[0].node, node) not in cut for _, node in writes[max(last - 1, 0):last + t.real]):
            found.add(id(o))
    return found


def gaps_with_reads(t, side, most):
    """Returns for each workload on a side the longest time in which not even a read succeeded, if any read failed or was slow."""
    if all(served(o) and o[-1].ended - o[0].due <= IDLE for o in operations(t) if o[0].op == 'read'):
        return []
    if not most and (refusals(t)[1] or has_stalled(t) or any(a.sent is None for a in t.attempts)):
        return []
    series = ([o for o in operations(t) if o[0].node in side and o[0].workload == w['name']] for w in t.workloads('kv'))
    return [gaps_in(t, ops, min([o[0].due for o in ops] + [a for a, _ in partition_windows(t)]), t.end, most) for ops in series if ops]


@fact
def gaps(t, most, by_node=False):
    """
    Returns the longest gap of each side, if all that may count against the service does (`most`), or only what certainly does.
    A gap counts from the first request or partition. Clients that have only replicas have none. It ends when a replica
    could have redirected them.
    """
    declined, found = set(map(id, refusals(t)[not most])), {}
    for name, all_ops in sides(t, by_node).items():
        times = []
        for ops in [all_ops] + [own for w in t.workloads() if (own := [o for o in all_ops if o[0].workload == w['name']]) != all_ops]:
            first = successes(t, ops)[:1]
            if not first and any(id(o) in declined for o in ops):
                continue
            due = [o[0].due for o in ops if id(o) not in declined and (most or o[0].sent is not None and o[-1].cause != 'stalled')]
            start = min(due + [a for a, _ in partition_windows(t)], default=None)
            redirects = [o[-1].ended for o in ops if id(o) in redirected(t)] * (not most)
            times += [gaps_in(t, ops, start, t.end, most, redirects)] if start is not None else []
        found[name] = longest(times + gaps_with_reads(t, name.split(','), most))
    return found


def ends_in_gap(t, side, most):
    """Returns whether the last requests of a workload on a side have failed for a second, possibly (`most`) or certainly."""
    if not most and (not counts_against_the_service(t) or t.real):
        return False
    own = [o for o in (operations(t) if most else updates(t)) if o[0].node in side.split(',')]
    series = [[o for o in own if o[0].workload == w['name']] for w in t.workloads()] + [own] * most
    for ops in series + [[o for o in ops if o[0].op != 'read'] for ops in series]:
        clients, since = Clients(t, ops, most), max([0] + [o[-1].ended for o in ops if served(o)])
        if clients.failed(since, math.inf) and (clients.unserved(since, t.end) or [0])[0] >= (0.9 - margin(t) if most else 1.1):
            return True
    return False


def longest_idle(t, of_sides):
    """Returns the longest time between two requests of a workload on any of the sides. An outage may begin at its start."""
    series = [[o for o in updates(t) if o[0].node in side.split(',') and o[0].workload == w['name']] for side in of_sides for w in t.workloads()]
    return max([IDLE] + [b - a for ops in series for (_, a), (b, _) in pairwise(waits(t, ops))])


def gap_metric(t, of_sides, variants):
    """A gap that has not ended makes the longest one a lower bound."""
    ended, m = time_without_success(t, variants, bool(redirected(t)), longest_idle(t, of_sides)), 2 * margin(t)
    if not any(variants) or not any(ends_in_gap(t, side, True) for side in of_sides):
        return ended
    bound = at_least(between(min((x or [0])[0] for x in variants) - m, max(x[0] for x in variants if x) + m))
    return bound if any(ends_in_gap(t, side, False) for side in of_sides) else one_of(bound, ended)


@metric('availability.sides[side].longest_gap_s')
def _(t):
    return {name: gap_metric(t, [name], [gaps(t, most)[name] for most in (False, True)]) for name in sides(t)}


@metric('availability.gap_s')
def _(t):
    outages = [x > 0 and (x, x) for x in outage(t) or (0, 0)]
    by_node = any(f.windows and f.spec['kind'] != 'partition' for f in t.faults.values())
    return gap_metric(t, {**sides(t), **sides(t, by_node)},
                      [longest([*gaps(t, most).values(), *gaps(t, most, by_node).values(), outages[most]]) for most in (False, True)])


@prop
def the_range_of_a_gap_covers_the_outage(t, run):
    """However rare the requests are, no limit below the scripted length of an outage can pass once one has failed in it."""
    if t.real or t.s['family'] != 'sparse' or t.s['impairments']:
        return
    times, found = successes(t, updates(t)), limits(run.summary, 'availability.gap_s', run.summary['availability']['gap_s'])[1]
    for start, end in merge([[e['from'], e['to']] for e in t.s['script']]):
        seen = any(start <= o[0].due and o[-1].ended <= end and not served(o) for o in updates(t))
        if seen and times and times[0] < start and end < times[-1] and found < end - start - IDLE - 0.02:
            yield f'the gap is at most {found}, but the server was down from {start} to {end}'


@finding('availability.gap')
def _(t):
    if not any(map(served, updates(t))):
        return False
    if not successes(t, updates(t)):
        return ANY
    return bool(t.faults) or exceeds([(longest(gaps(t, most).values()) or [0])[0] + (2 * most - 1) * margin(t) for most in (0, 1)], 2)


@fact
def workloads_by_side(t):
    """Returns the updates of each workload on each side that has several."""
    return [own for ops in sides(t).values() for w in t.workloads()
            if (own := [o for o in ops if o[0].workload == w['name']]) and own != ops]


def between_stops(t, heal, until):
    """A server that chaos has kept down after the heal may have been ready at any time before, and one that it stops may have been needed."""
    stops = [w for f in t.faults.values() if f.spec['kind'] in ('kill', 'pause') for w in f.windows]
    start = max([heal] + [b for _, b in stops if b <= until])
    return start, max(start, min([until] + [a for a, b in stops if b > until]))


@fact
def after_heals(t):
    """Returns (heal, next fault). Without a partition, a fault that lies within a delay or a loss has a heal of its own."""
    every = [(f.spec['kind'], w) for f in t.faults.values() for w in f.windows]
    inner = [(start, end) for kind, (start, end) in every if kind in ('kill', 'pause') or
             not any(a > start - 0.05 and b + (a < start + 0.05) < end for _, (a, b) in every)]
    return {(heal, until) for windows in (partition_windows(t), [] if partitions(t) else inner)
            for (_, heal), (until, _) in pairwise(merge(windows) + [(math.inf, None)])}


def tails(t, most, shift, declined):
    """Returns (at least, at most) or NEVER for each side and heal, if that is `shift` later. At most is None if it was cut short."""
    declined, found = set(map(id, declined)), []
    for ops, pooled in [(ops, True) for ops in sides(t).values()] + [(ops, False) for ops in workloads_by_side(t)]:
        clients = Clients(t, ops, most)
        start = next((w.get('at') or 0 for w in t.workloads() if ops and w['name'] == ops[0][0].workload), 0)
        for heal, until in ((heal + shift, until) for heal, until in after_heals(t)):
            after = sorted((o for o in ops if heal <= o[-1].ended < until), key=lambda o: o[-1].ended)
            # A side that is a replica when another fault begins is back, whatever that fault does to it.
            fault = min((begin for f in t.faults.values() for begin, _ in f.windows if begin > heal), default=math.inf)
            after = next((after[:i] for i in range(1, len(after)) if id(after[i - 1]) in declined and after[i][-1].ended >= fault), after)
            back = [o[-1].ended for o in after if served(o)][:1]
            if not back and after and id(after[-1]) in declined:
                back = [b[-1].ended for a, b in pairwise(after) if id(a) not in declined and id(b) in declined][-1:]
            elif not back and until - heal >= 1 and (unserved := clients.unserved(heal, until)) and unserved[1]:
                end = clients.waiting(heal, until)[-1][1]
                found.append(NEVER if until == math.inf and unserved[0] >= 5 else (clients.earliest_return(heal, end), None))
            found += [(low := clients.earliest_return(*between_stops(t, heal, x)), x - heal if pooled or start <= heal else low) for x in back]
    return found


def longest_overlapped_heal(t):
    """Returns the longest time from the end of a fault until a second after that of another, which overlaps or follows it."""
    return max((other_end + 1 - end for f in t.faults.values() for g in t.faults.values() if f is not g
                for _, end in f.windows for other_start, other_end in g.windows if other_start - 1 < end < other_end), default=0)


@fact
def first_ack(t):
    if not partition_windows(t) or not updates(t):
        return UNKNOWN
    m, results = margin(t), []
    if t.real and (m > 1 or max(end for _, end in partition_windows(t)) + m >= t.s['duration']) or not replicas_are_known(t):
        return ANY
    certain, possible = refusals(t)
    # A deposed leader that refuses writes is a replica only from the end of its claim.
    unclaimed = [o for o in possible if not any(
        e['what'] == 'lead' and o[0].server in e['nodes'] and e['from'] < o[-1].ended < e['to'] for e in t.s['script'])]
    for found in (tails(t, most, shift, declined) for most, declined in ((False, possible), (False, unclaimed), (True, certain))
                  for shift in (-m, 0, m)):
        if NEVER in found:
            results.append(NEVER)
        elif any(high is None for _, high in found):
            results.append(at_least(near(max(low for low, _ in found), 2 * m)))
        else:
            results.append(time_without_success(t, [longest(found)]))
            if found and (low := longest(found)[1] - 2 * m) < (high := longest_overlapped_heal(t)):
                # An upper bound that is close to the time itself is given as a range.
                results += [at_most(between(low, high)), between(low, min(high, low + 2 * m + IDLE))]
    return one_of(*{repr(x): x for x in results}.values())


def replicas_are_known(t):
    """They are not if a side that has no success after some heal may have been a replica, or broken."""
    certain, possible = (set(map(id, some)) for some in refusals(t))
    for heal, until in after_heals(t):
        for ops in [*sides(t).values(), *workloads_by_side(t)]:
            after = [o for o in ops if heal <= o[-1].ended < until]
            if not any(map(served, after)) and any(id(o) in possible and id(o) not in certain for o in after):
                return False
    return True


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


def fault_free_gaps(t, ops, certain=False, cut=False):
    """
    Yields for each fault-free time without a success how long clients certainly waited, whether it follows a heal or the start,
    and how many requests failed in it. In a closed loop or a command, a wait for responses of the usual duration is no outage.
    With `cut`, it yields only the times that no success follows, and those that a fault ends while clients go on sending.
    """
    w = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)
    declined = set(map(id, refusals(t)[certain]))
    clients = Clients(t, [o for o in ops if id(o) not in declined], not certain)
    lag = max_goodput_lag(t, ops) if certain else min_goodput_lag(t, ops)
    usual = 3 * mean([o[-1].ended - o[0].sent for o in ops if served(o)] or [0])
    times = successes(t, ops)
    begin = min([a + lag for a, _ in clients.waits[:1]] + times[:1] + [t.end])
    for start, end in pairwise([begin] * bool(times) + times + [t.end]):
        if (w['mode'] == 'closed' or 'pauses' in w) and end < t.end and not any(start < x <= end for _, x in clients.failures):
            if (clients.unserved(start, end) or [0])[0] <= usual + t.slack * (2 * certain - 1):
                continue
        healed, parts = start == begin or certain and any(0 <= start - last < lag for _, last in fault_windows(t)), []
        for first, last in fault_windows(t):
            last += lag  # no response can arrive earlier
            if first < end and last > start:
                parts.append((start, first, healed))
                start, healed = last, True
        for a, b, healed in parts + [(start, end, healed)] * (not cut or end == t.end):
            if cut and end < t.end and not any(o[-1].ended > b + margin(t) * (2 * certain - 1) for o in ops):
                continue
            if b > a and (unserved := clients.unserved(a, b)):
                m = margin(t) * (2 * certain - 1) * bool(t.faults)
                yield unserved[0], healed, len(clients.failed(a + m, b - m))


def min_outage(t, ops, hang=False):
    """
    An outage is at least as long as the time in which ten requests are due, without those that a fault made a closed loop send.
    For a `hang` of 1 s, two may suffice.
    """
    w = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)
    extra = sum(w['mode'] == 'closed' and not served(o) and any(a <= o[0].due < b for a, b in fault_windows(t)) for o in ops)
    start = min(o[0].due for o in ops) if 'pauses' in w else active(t, w)[0]
    interval = (min(t.end, start + w['more'].get('for', t.end)) - start) / max(1, len(ops) - extra)
    return 10 * interval if 'pauses' in w or not hang else min(10 * interval, max(1, 2 * interval))


def with_reads(t):
    series = ([o for o in operations(t) if o[0].workload == w['name']] for w in t.workloads('kv'))
    return [ops for ops in series if successes(t, ops) and any(o[0].op == 'read' for o in ops)]


@fact
def outage(t):
    m, found = 2 * margin(t), []
    for ops in by_workload(t):
        if successes(t, ops):
            least = min_outage(t, ops)
            low = max((x - m for x, _, n in fault_free_gaps(t, ops, True) if x - m >= least or n >= 2), default=0)
            high = max((x + m for x, _, n in fault_free_gaps(t, ops) if x + m >= min_outage(t, ops, True) or n >= 2), default=0)
            found.append((low * counts_against_the_service(t), high))
    # It may also be a time in which reads were sent, and nothing succeeded.
    for ops in with_reads(t) if found else ():
        found += [(0, x + m) for x, _, _ in fault_free_gaps(t, ops) if x + m >= 1]
    return tuple(map(max, zip(*found))) or UNKNOWN


def outage_metric(t):
    """It is a lower bound if a fault began or the load ended after 5 s or more of an outage."""
    def is_cut(certain):
        m = 2 * margin(t) * (1 - 2 * certain) + 1e-6 * (1 - 2 * certain)
        return any(x + m >= 5 and (x + m >= min_outage(t, ops, not certain) or n >= 2)
                   for ops in by_workload(t) + with_reads(t) * (not certain) if successes(t, ops)
                   for x, _, n in fault_free_gaps(t, ops, certain, cut=True))

    exact = within(outage(t))
    if not is_cut(False):
        idle = longest_idle(t, sides(t))
        if idle > IDLE and outage(t) and outage(t)[1]:  # it may have begun and ended while no request was due
            exact = one_of(exact, at_most(between(outage(t)[0], outage(t)[1] + 2 * idle)))
        return unless_stalled(t, exact)
    if is_cut(True) and counts_against_the_service(t) and not has_stalled(t):
        return at_least(exact)
    return one_of(at_least(exact), unless_stalled(t, exact))


@fact
def interrupted(t):
    m, found = 2 * margin(t), []
    uncertainty = m * (len(fault_windows(t)) + 1)
    if outage(t) is UNKNOWN:
        return UNKNOWN
    for ops in by_workload(t):
        if ops:
            w = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)
            first = active(t, w)[0]
            last = min(t.end, first + w['more'].get('for', math.inf))
            fault_free = last - first - sum(max(0, min(end, last) - max(start, first)) for start, end in fault_windows(t))
            if fault_free <= uncertainty:
                return ANY
            least, all_gaps = max(1, min_outage(t, ops)), list(fault_free_gaps(t, ops))
            # With real packets, it is not certain whether a success came just before a heal or just after it.
            closed = w['mode'] == 'closed'
            certain = [x - m for x, healed, n in fault_free_gaps(t, ops, True) if x - m >= least and not healed and (n or not closed) and
                       counts_against_the_service(t) and not (t.real and t.faults)]
            possible = [x + m for x, healed, _ in all_gaps if x + m >= least and (t.real or not healed)]
            found.append((sum(sorted(certain)[:-1]) / (fault_free + uncertainty), sum(sorted(possible)[:-1]) / (fault_free - uncertainty)))
    return ANY if m >= 1 else tuple(map(max, zip(*found)))


@fact
def missing_at_end(t):
    """A fault explains the failures in the 5 to 10 s after its heal."""
    end = t.end if any('pauses' in w for w in t.workloads()) else min(t.end, t.s['duration'])
    start, m = end - 5, margin(t)
    baseline_end, heal = (fault_windows(t)[0][0], fault_windows(t)[-1][1]) if fault_windows(t) else (start, -math.inf)
    if not updates(t) or heal + 5 - m >= end - 1:
        return UNKNOWN
    if all(served(o) for o in updates(t) if o[0].due >= max(start, heal + 5) - m):
        return NONE_OR_ZERO
    if heal + 10 + m > start or not counts_against_the_service(t) or t.real and t.faults:
        return ANY
    found = []
    for ops in by_workload(t):
        before = [served(o) for o in ops if o[0].due < baseline_end]
        last = [served(o) for o in ops if start <= o[0].due < end - 1]
        expected = len(last) * sum(before) / max(1, len(before))
        if 9 <= expected < 11 or expected < 9 and not all(last):
            return ANY
        if expected >= 11:  # the tolerance is one request at the edge of a window
            fraction, tolerance = max(0, 1 - sum(last) / expected), 1 / expected + 1 / sum(before)
            found.append((fraction - tolerance, fraction + tolerance))
    return tuple(map(max, zip(*found))) or UNKNOWN


@fact
def slowdown(t):
    """Medians are taken over a second or 20 requests, so each end of a slowdown may be off by half of that. Retries take time too."""
    m = margin(t)
    good = [a for a in t.attempts if a.outcome == 'ok' and a.ended <= t.end]
    slow = [a for a in good if (a.number or a.ended - a.sent > 0.099 - 2 * t.slack) and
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
    metric('availability.' + path)(outage_metric if function is outage else
                                   lambda t, function=function: unless_stalled(t, within(function(t))))
    finding('availability.' + name)(lambda t, function=function, limit=limit:
                                    ANY if has_stalled(t) else exceeds(function(t), limit))


def one_server(t, duration):
    s = emptied(t.s, duration=duration)
    add_nodes(s, 1, 1)
    return s


@prop
def a_slowdown_has_its_length_at_any_rate(t, _):
    """It may begin in a fault, in the 5 s after it, or later."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 4:
        return
    rng = random.Random(t.s['seed'])
    rate, start, heal = rng.choice([1, 1.5, 2, 5]), uniform(rng, 13, 28), uniform(rng, 13, 16)
    end = round(max(start, heal + 5) + uniform(rng, 11 / rate + 2, 20), 3)
    s = one_server(t, round(end + 25))
    add_workload(s, 'http', ['c1'], 'n1', rate=rate, timeout=2, clients=8)
    add_fault(s, 'delay', 12, round(heal - 12, 3), source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], start, end, seconds=0.3)
    if t.s['seed'] % 8:  # a shorter one follows after six fast responses
        add_episode(s, 'slow', ['n1'], round(end + 6.5 / rate, 3), round(end + 16 / rate, 3), seconds=0.3)
    length = end - max(start, heal + 5)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s'] or 0) - length) > 2 / rate + 0.4:
        yield f'the service was slow for {length:.1f} s at {rate}/s; found {found}'


@prop
def one_slow_server_among_several_is_a_slowdown(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 4 != 2:
        return
    rng, s = random.Random(t.s['seed']), emptied(t.s, duration=45)
    add_nodes(s, rng.choice([3, 5]))
    start, length = uniform(rng, 15, 20), uniform(rng, 12, 20)
    add_workload(s, 'http', s['servers'], rate=30, timeout=2, clients=8 * len(s['servers']))
    add_fault(s, 'partition', 6, 2, sides=isolate(s, 'n1'))
    add_episode(s, 'slow', ['n2'], start, round(start + length, 3), seconds=0.3)
    summary = chaos.run_virtual(s)[1].summary
    if abs((found := summary['availability']['slow_s'] or 0) - length) > 1 or ' at n2 was 0.30 s' not in str(summary['findings']):
        yield f'n2 was slow for {length:.1f} s; found {found}'


@prop
def a_background_delay_hides_no_heal_tail(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 7:
        return
    s = one_server(t, 20)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'delay', 1, 16, source='c1', target='n1', latency=0.002)
    add_fault(s, 'pause', 4, 2, target='n1')
    add_episode(s, 'errors', ['n1'], 4, 12)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['heal_tail_s']) - 6) > 0.3:
        yield f'the first success came 6 s after the pause; found {found}'


@prop
def a_slowdown_needs_no_fault_and_few_fast_responses(t, _):
    """It may fill most of a short run at a low rate."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 4 != 1:
        return
    rng = random.Random(t.s['seed'])
    rate, start, length = rng.choice([1, 2, 3]), uniform(rng, 6, 15), uniform(rng, 13, 25)
    s = one_server(t, math.ceil(start + length + rng.choice([0, 3, 10])))
    add_workload(s, 'http', ['c1'], 'n1', rate=rate, timeout=2, clients=8)
    add_episode(s, 'slow', ['n1'], start, round(start + length, 3), seconds=rng.choice([0.2, 1.5]))
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s'] or 0) - length) > 2 / rate:
        yield f'the service was slow for {length:.1f} s at {rate}/s; found {found}'


@prop
def a_rate_limiter_does_not_split_a_slowdown(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 2:
        return
    s = one_server(t, 35)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, clients=8)['expect_status'] = 429
    for start in range(0, 35, 5):
        add_episode(s, 'errors', ['n1'], start + 3.5, start + 5, status=429)
    add_episode(s, 'slow', ['n1'], 11, 27, seconds=0.3)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) - 16) > 1:
        yield f'the service was slow for 16 s; found {found}'


@prop
def more_misses_of_a_cache_are_a_slowdown(t, _):
    """The median is that of the hits before the fault, and that of the misses after it."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 3:
        return
    s = one_server(t, 45)
    add_workload(s, 'http', ['c1'], 'n1', rate=40, clients=20)
    add_fault(s, 'delay', 10, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 0, 12, seconds=0.3, ratio=0.3)
    add_episode(s, 'slow', ['n1'], 12, seconds=0.3, ratio=0.65)
    if (found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) <= 10:
        yield f'most responses were slow for 28 s; found {found}'


@prop
def the_burst_of_a_limiter_is_no_baseline(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 4:
        return
    s = one_server(t, 25)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=5, think=0.02)
    add_fault(s, 'delay', 6, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 0.5, seconds=0.25)
    if found := chaos.run_virtual(s)[1].summary['availability']['slow_s']:
        yield f'a slowdown of {found} s'


@prop
def a_backlog_is_slow_until_it_has_drained(t, _):
    """The server is at half of its capacity, so that takes as long as the pause."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 5:
        return
    s = one_server(t, 50)
    s['queue'] = {'workers': 1, 'seconds': 0.05, 'limit': 1000}
    add_workload(s, 'http', ['c1'], 'n1', rate=10, clients=20, timeout=30)
    add_fault(s, 'pause', 5, 18, target='n1')
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) - 12.1) > 0.7:
        yield f'responses were slow for 12.1 s; found {found}'


@prop
def a_backlog_is_no_higher_baseline(t, _):
    """The response time falls from 2 s to nothing before the fault."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 6:
        return
    s = one_server(t, 15)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, clients=50, timeout=5)
    add_fault(s, 'delay', 5, 2, source='c1', target='n1', latency=0.002)
    for k in range(9):
        add_episode(s, 'slow', ['n1'], k / 2, (k + 1) / 2, seconds=2 - k * 0.22)
    if abs((found := chaos.run_virtual(s)[1].summary['recovery']['goodput_baseline_per_s']) - 20) > 1:
        yield f'a baseline of {found}/s at a load of 20/s'


@prop
def late_responses_join_no_slowdowns(t, _):
    """They arrive among the fast ones that were sent after them."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16:
        return
    s = one_server(t, 42)
    add_workload(s, 'http', ['c1'], 'n1', rate=2, timeout=5, clients=8)
    add_fault(s, 'delay', 7, 1, source='c1', target='n1', latency=0.002)
    for start in 14, 23:
        add_episode(s, 'slow', ['n1'], start, start + 6, seconds=1.7)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) - 6) > 1:
        yield f'the service was slow twice for 6 s; found {found}'


@prop
def shedding_and_errors_are_no_part_of_a_slowdown(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16:
        return
    s = one_server(t, 32)
    add_workload(s, 'http', ['c1'], 'n1', rate=8, clients=8)['expect_status'] = 429
    add_episode(s, 'slow', ['n1'], 10, 14, seconds=0.3)
    add_episode(s, 'errors', ['n1'], 14, 21, status=[429, 500][t.s['seed'] // 16 % 2])
    add_episode(s, 'slow', ['n1'], 21, 25, seconds=0.3)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) - 4) > 1:
        yield f'the service was slow twice for 4 s; found {found}'


@prop
def few_responses_before_the_fault_hide_no_slowdown(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16:
        return
    s = one_server(t, 30)
    rate, ratio = [(1, 1), (3, 0.8)][t.s['seed'] // 16 % 2]
    add_workload(s, 'http', ['c1'], 'n1', rate=rate, timeout=2, clients=8)
    add_fault(s, 'delay', 1.9, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 3, 26, seconds=0.9, ratio=ratio)
    if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield 'a service that was slow for 17 s has passed'


@prop
def one_error_among_slower_responses_is_no_relapse(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16:
        return
    s = one_server(t, 25)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, clients=8)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'errors', ['n1'], 13, 13.1)
    add_episode(s, 'slow', ['n1'], 12, 14, seconds=0.35)
    if (found := chaos.run_virtual(s)[1].summary['recovery']['time_s']) > 1:
        yield f'1 request failed after the heal; found a recovery time of {found} s'


@prop
def slow_responses_delay_the_recovery_of_a_command(t, _):
    """It is a closed loop, but chaos is not told so. The usual tail of its responses neither hides that delay nor makes one."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 2:
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 36)
    think, length = rng.choice([0.05, 0.2]), rng.choice([0, uniform(rng, 8, 14)])
    clients, tail = rng.choice([2, 4]), rng.choice([0, 0.03])
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=clients, think=think, timeout=10)['pauses'] = []
    add_fault(s, 'delay', 12, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 14, 14 + length, seconds=think * rng.choice([3, 6]) + 0.15)
    add_episode(s, 'slow', ['n1'], seconds=0.5, sigma=0.3, ratio=tail)
    add_episode(s, 'slow', ['n1'], seconds=0.02)
    s['expect'] = ['recovery.time <= 5s']
    summary = chaos.run_virtual(s)[1].summary
    found, verdict = summary['recovery']['time_s'], summary['expectations'][0]['verdict']
    bound = summary['bounds'].get('recovery.time_s')
    # A response from the tail may adjoin the slow time, and lower goodput for longer.
    if ((verdict == 'fail' if not length else verdict != 'fail' and not (tail and bound)) or
            length and ((bound != 'at least' and found < length - 2) or (bound != 'at most' and found > length + 3 and not tail))):
        yield f"{clients} clients that think for {think} s were slowed for {length} s; found {found}, {verdict}"


@prop
def an_early_fault_hides_no_slowdown(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16:
        return
    s = one_server(t, 25)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'delay', 0.1, 0.5, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 8, seconds=0.7)
    if (found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) is None or found < 14:
        yield f'the service was slow for 17 s; found {found}'
    s['faults'][0]['at'], s['script'][0]['from'] = 0, 0
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != 'unknown':
        yield f'{verdict} for a service that was slow ever since a fault at the start'


def random_schedule(rng, s):
    """Adds faults from 4 s on, and sets the duration. At least 2 s follow one of the heals, with at most a background fault."""
    def add(kind, at, length):
        more = {'sides': isolate(s, 'n1')} if kind == 'partition' else {'source': 'c1', 'target': 'n1', 'latency': 0.002}
        add_fault(s, kind, at, length, **more)

    gaps = [rng.choice([2, 4, 7, 12])] + [rng.choice([0, 0.5, 1, 2, 4, 7]) for _ in range(rng.randint(0, 2))]
    rng.shuffle(gaps)
    s['duration'] = 4
    for gap in gaps:
        length = rng.choice([1, 2, 4])
        add(rng.choice(['partition', 'delay']), s['duration'], length)
        s['duration'] += length + gap
    if rng.random() < 0.4:
        start = rng.choice([0, 2])
        add('delay', start, s['duration'] - start - rng.choice([0, 0, gaps[-1] / 2]))


@prop
def lasting_harm_passes_under_no_schedule(t, _):
    """From the first fault on, the service is harmed for good. Without that harm, it must not fail."""
    if t.real or t.s['family'] != 'degraded':
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 0)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, clients=4, timeout=2, mode=rng.choice(['open', 'closed']), think=0.3)['expect_status'] = 429
    random_schedule(rng, s)
    what, parameters = rng.choice([(None, {}), ('hang', {}), ('slow', {'seconds': 0.3}), ('errors', {'status': 429}), ('errors', {})])
    if what:
        add_episode(s, what, ['n1'], 4.5, **parameters)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) == ('pass' if what else 'fail'):
        faults = [(f['kind'], f['at'], f['for']) for f in s['faults']]
        yield f"{verdict} for {what} {parameters}: {s['workloads'][0]['mode']} loop, {s['duration']} s, {faults}"


@prop
def shedding_more_than_before_is_no_recovery(t, _):
    """The service sheds most requests, from the start as a rate limiter does, or only since the fault."""
    if t.real or t.s['family'] != 'degraded' or t.s['seed'] % 2:
        return
    for since, right in (-1, 'pass'), (5, 'unknown'):
        s = one_server(t, 14)
        add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=4, timeout=0.5, mode='open')['expect_status'] = 429
        add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.01)
        add_episode(s, 'errors', ['n1'], since, status=429, ratio=0.6)
        if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != right:
            yield f'{verdict} if it sheds from {since} s on'


@prop
def shedding_delays_the_recovery(t, _):
    """The service sheds all requests until some seconds after the heal at 6 s, and perhaps a few just before the fault."""
    if t.real or t.s['family'] != 'degraded' or t.s['seed'] % 2 == 0:
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 16)
    seconds = rng.uniform(2, 6)
    add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=4, timeout=0.5, mode='open', arrival='even')['expect_status'] = 429
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.01)
    add_episode(s, 'errors', ['n1'], rng.choice([3.8, 5]), 6 + seconds, status=429)
    summary = chaos.run_virtual(s)[1].summary
    if summary['verdict'] != 'pass' or abs(summary['recovery']['time_s'] - seconds) > 0.1:
        yield f"{summary['verdict']} and {summary['recovery']} after {seconds} s of shedding"


def add_usual_behaviour(pick, s, w):
    """Adds what a healthy service does: it has cache misses, a latency tail, garbage collections or a rate limit."""
    what = pick(['cache', 'cache', 'tail', 'collector'] + ['limit'] * (w['api'] == 'http'))
    if what == 'cache':
        add_episode(s, 'slow', ['n1'], seconds=0.15, ratio=pick([0, 0.02, 0.2, 1]))
    elif what == 'tail':
        add_episode(s, 'slow', ['n1'], seconds=pick([0.005, 0.02]), sigma=0.8)
    elif what == 'collector':
        for at in range(pick([1, 4]), s['duration'], pick([2, 7])):
            add_episode(s, 'stall', ['n1'], at, at + 0.2)
    else:
        w['expect_status'] = 429
        add_episode(s, 'limit', ['n1'], rate=w['rate'] * pick([0.5, 0.8, 2]), burst=pick([2, 20]))


@prop
def the_shape_of_the_load_decides_no_verdict(t, _):
    """Whatever the clients, the response times and the faults, a healthy service does not fail, and a broken one does not pass."""
    if t.real or t.s['family'] != 'sparse':
        return
    pick, s = random.Random(t.s['seed']).choice, one_server(t, 0)
    w = add_workload(s, pick(['http', 'kv']), ['c1'], 'n1', mode=pick(['open', 'closed']), rate=pick([1, 2, 5, 10]),
                     arrival=pick(['even', 'poisson']), think=pick([0.3, 1]), clients=pick([1, 2, 4]), timeout=pick([0.5, 2, 10]),
                     connections=pick(['keep', 'new']))
    link, at = {'source': 'c1', 'target': 'n1'}, pick([2, 3, 5, 10])
    kinds = {'partition': {'sides': isolate(s, 'n1')}, 'pause': {'target': 'n1'}, 'kill': {'target': 'n1'},
             'delay': {**link, 'latency': 0.3}, 'loss': {**link, 'probability': 0.3}}
    for _ in range(pick([1, 2, 3])):
        kind = pick(sorted(kinds))
        heal = at + add_fault(s, kind, at, pick([1, 3, 6]), **kinds[kind])['for']
        at = heal + pick([0, 1, 3, 8])
    s['duration'] = heal + pick([6, 10, 15])
    if harm := pick([None, None, 'hang', 'errors']):
        add_episode(s, harm, ['n1'], heal - 0.5)
    add_usual_behaviour(pick, s, w)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) == ('pass' if harm else 'fail'):
        yield f"{verdict} for {harm}: {w}, {s['duration']} s, {s['faults']}, {s['script'][-1]}"


@prop
def a_relapse_that_ends_is_not_never(t, _):
    """The service fails once more after the heal at 8 s, and then serves every request for 8 s."""
    if t.real or t.s['family'] != 'sparse':
        return
    pick, s = random.Random(t.s['seed']).choice, one_server(t, 25)
    w = add_workload(s, 'http', ['c1'], 'n1', mode='open', rate=pick([1, 2, 5]), arrival='even', clients=4, timeout=0.5)
    add_fault(s, 'delay', 6, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'errors', ['n1'], pick([11, 13.5]), 17)
    seconds = chaos.run_virtual(s)[1].summary['recovery']['time_s']
    if not isinstance(seconds, float) or not 7.9 < seconds < 10.1:
        yield f"{seconds} instead of 9 s at {w['rate']}/s, {s['script']}"


@prop
def a_closed_loop_that_slows_down_late_does_not_pass(t, _):
    """From 11 s after the heal on, responses take up to five times as long, which is below the limit of a slowdown."""
    if t.real or t.s['family'] != 'stragglers':
        return
    s, seconds = one_server(t, 25), (0.04, 0.08, 0.2)[t.s['seed'] % 3]
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', think=0.001, clients=1, timeout=2)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 0, 17, seconds=0.04)
    add_episode(s, 'slow', ['n1'], 17, seconds=seconds)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != ('pass' if seconds == 0.04 else 'unknown'):
        yield f'{verdict} for {seconds} s'


@prop
def a_timeout_does_not_shorten_a_slowdown(t, _):
    """Writes are slow for 14 s, and reads are not. For 6 s of that, they take longer than the timeout."""
    if t.real or t.s['family'] != 'stragglers':
        return
    s, worst = one_server(t, 24), (5, 9, 13)[t.s['seed'] % 3]
    add_workload(s, 'kv', ['c1'], 'n1', rate=80, reads=0.7, arrival='even', clients=40, timeout=0.5)
    for start, end, seconds in (5, worst, 0.3), (worst, worst + 6, 1), (worst + 6, 19, 0.3):
        add_episode(s, 'slow', ['n1'], start, end, seconds=seconds, op='add')
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['slow_s']) - 14) > 1.5:
        yield f'{found} s with timeouts from {worst} s on'


@prop
def the_tail_of_a_closed_loop_is_no_late_recovery(t, _):
    """With these seeds, chance makes the responses after the heal slower than before, or so fast that their mean hides a stall."""
    if t.real or t.s['family'] != 'stragglers':
        return
    for stalls in False, True:
        s = {**one_server(t, 24), 'seed': (1, 10, 21, 34)[t.s['seed'] % 4], 'expect': ['recovery.time <= 2s']}
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', think=0.001, timeout=10)
        add_fault(s, 'delay', 5, 2, source='c1', target='n1', latency=0.002)
        add_episode(s, 'slow', ['n1'], seconds=0.05, sigma=1)
        if stalls:
            add_episode(s, 'stall', ['n1'], 7.5, 12)
        if (result := chaos.run_virtual(s)[1].summary['expectations'][0])['verdict'] == ('pass' if stalls else 'fail'):
            yield str(result)


@prop
def a_latency_tail_is_not_blamed_on_a_fault(t, _):
    """The slow responses of this service take about as long as its baseline, or as the fault."""
    if t.real or t.s['family'] != 'stragglers':
        return
    pick, s = random.Random(t.s['seed']).choice, one_server(t, 20)
    w = add_workload(s, 'http', ['c1'], 'n1', mode=pick(['open', 'closed']), rate=20, think=0.3, clients=20, timeout=20)
    add_episode(s, 'slow', ['n1'], seconds=pick([2, 4, 6]), ratio=0.2)
    kind = pick(['kill', 'delay'])
    add_fault(s, kind, pick([3, 5]), 2, target='n1', **({'source': 'c1', 'latency': 0.02} if kind == 'delay' else {}))
    run = chaos.run_virtual(s)[1]
    if run.summary['verdict'] == 'fail':
        yield f"{run.summary['verdict_reasons']} for {w['mode']}, {s['script']}, {s['faults']}"
    if kind == 'delay' and w['mode'] == 'open' and (n := run.summary['phases'][1]['requests']) > 41:
        yield f'a fault of 40 requests has {n}, because slow ones were in flight'


@prop
def rare_requests_give_a_range_around_the_truth(t, _):
    """A few clients wait for slow responses, or send at a low rate, so that none sees when the scripted episode begins or ends."""
    if t.real or t.s['family'] != 'stragglers':
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 45)
    path, length = rng.choice(['availability.slow_s', 'availability.outage_s', 'recovery.time_s']), uniform(rng, 8, 9.5)
    if path == 'availability.slow_s':
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=4, think=0.05, timeout=10)
        add_episode(s, 'slow', ['n1'], 5, 5 + length, seconds=uniform(rng, 1.5, 3.5))
    elif path == 'availability.outage_s':
        add_workload(s, 'http', ['c1'], 'n1', rate=rng.choice([0.5, 1]), clients=10, timeout=20)
        add_episode(s, rng.choice(['errors', 'stall']), ['n1'], 5.1, 5.1 + length)
    else:
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=2, think=1, timeout=10)
        add_episode(s, 'slow', ['n1'], 6, 6 + length, seconds=1.1)
        add_episode(s, 'slow', ['n1'], seconds=0.3)
        add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.1)
        length -= 3  # the last slow request may be sent that much earlier
    summary, (group, name) = chaos.run_virtual(s)[1].summary, path.split('.')
    low, high = limits(summary, path, summary[group][name])
    if high < length - 0.01 or group == 'availability' and low > length + 0.01:
        yield f'{path} is {low} to {high}, but the episode took {length}'


@prop
def a_recovery_is_not_before_the_responses_that_were_waiting(t, _):
    """The server stalls from a fault until some time after its heal, and then answers everything at once."""
    if t.real or t.s['family'] != 'stragglers':
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 30)
    heal, length = uniform(rng, 9, 10), uniform(rng, 0.1, 1.5)
    add_workload(s, 'http', ['c1'], 'n1', rate=rng.choice([0.7, 1, 5, 20]), clients=100, timeout=10)
    add_fault(s, 'delay', 6, heal - 6, source='c1', target='n1', latency=0.01)
    add_episode(s, 'stall', ['n1'], 6, heal + length)
    summary = chaos.run_virtual(s)[1].summary
    low, high = limits(summary, 'recovery.time_s', summary['recovery']['time_s'])
    if not low - 0.02 <= length <= high + 0.02:
        yield f'recovery.time is {low} to {high}, but the server stalled until {length} after the heal'


@prop
def a_slow_or_stalled_baseline_hides_no_part_of_a_recovery(t, _):
    """The server stalls, or drops requests, until seconds after the heal. Its baseline is slow, has a stall, or has few requests."""
    if t.real or t.s['family'] != 'stragglers' or t.s['seed'] % 2:
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 35)
    heal, length, how = uniform(rng, 11, 12), uniform(rng, 2.5, 4), rng.choice(['slow', 'stall', 'hang'])
    add_workload(s, 'http', ['c1'], 'n1', rate=rng.choice([0.5, 1] if how == 'hang' else [5, 10]), clients=100, timeout=12)
    add_fault(s, 'delay', 8, heal - 8, source='c1', target='n1', latency=0.01)
    add_episode(s, 'hang' if how == 'hang' else 'stall', ['n1'], 8, heal + length)
    if how != 'hang':
        add_episode(s, how, ['n1'], **({'seconds': 1.5} if how == 'slow' else {'start': 2, 'end': 5}))
    summary = chaos.run_virtual(s)[1].summary
    low, high = limits(summary, 'recovery.time_s', summary['recovery']['time_s'])
    # The clients of a slow server cannot tell that it answered at once when the stall ended.
    if not low - 0.25 <= length <= high + 0.02 + 1.5 * (how == 'slow'):
        yield f'recovery.time is {low} to {high}, but the server was down until {length} after the heal ({how})'


@prop
def a_partition_hides_no_gap_of_another_fault(t, _):
    """n3 is paused long after a partition in which it was on the side of n2."""
    if t.real or t.s['family'] != 'stragglers' or t.s['seed'] % 4:
        return
    s = one_server(t, 16)
    add_nodes(s, 3)
    add_workload(s, 'http', s['servers'], rate=30, clients=60)
    add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))
    add_fault(s, 'pause', 7, 5, target='n3')
    if abs((gap := chaos.run_virtual(s)[1].summary['availability']['gap_s']) - 5) > 0.3:
        yield f'the gap is {gap}, but n3 was paused for 5 s'


@prop
def a_small_delay_leaves_the_tail_in_its_phase(t, _):
    """The requests in flight at the start of the fault are nearly all from the tail."""
    if t.real or t.s['family'] != 'stragglers' or t.s['seed'] % 4:
        return
    s = one_server(t, 14)
    add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=60, timeout=8)
    add_episode(s, 'slow', ['n1'], seconds=2, ratio=0.1)
    add_fault(s, 'delay', 7, 3, source='n1', target='c1', latency=0.02)
    if (n := chaos.run_virtual(s)[1].summary['phases'][1]['requests']) > 91:
        yield f'a fault of 90 requests has {n}'


@prop
def a_write_that_times_out_after_the_heal_belongs_to_the_fault(t, _):
    if t.real or t.s['family'] != 'stragglers' or t.s['seed'] % 4:
        return
    s = one_server(t, 14)
    add_workload(s, 'kv', ['c1'], 'n1', rate=10, clients=60, reads=0, timeout=5)
    add_episode(s, 'hang', ['n1'], 4.05, 5.95)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.001)
    s['expect'] = ['writes.unknown in fault >= 18', 'writes.unknown in recovery == 0']
    yield from (str(x) for x in chaos.run_virtual(s)[1].summary['expectations'][:2] if x['verdict'] != 'pass')


@prop
def a_delay_of_responses_in_flight_is_not_in_the_baseline(t, _):
    """The delay is small for the service, or below an outlier of its baseline."""
    if t.real or t.s['family'] != 'stragglers':
        return
    rng, s = random.Random(t.s['seed']), one_server(t, 16)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, clients=80, timeout=8)
    add_episode(s, 'slow', ['n1'], seconds=1)
    if rng.random() < 0.5:
        add_episode(s, 'slow', ['n1'], 2, 2.05, seconds=2)
    add_fault(s, 'delay', 6, 4, source='n1', target='c1', latency=rng.choice([0.02, uniform(rng, 0.06, 0.5)]))
    s['expect'] = ['latency.intended.p95 in baseline <= 1015ms']
    if (result := chaos.run_virtual(s)[1].summary['expectations'][0])['verdict'] != 'pass':
        yield str(result)


@prop
def a_slow_request_in_flight_hides_no_slowdown(t, _):
    """The baseline has eight requests, and the fifth is still in flight at the fault."""
    if t.real or t.s['family'] != 'stragglers':
        return
    s = one_server(t, 45)
    add_workload(s, 'http', ['c1'], 'n1', rate=2, clients=20, timeout=20)
    add_episode(s, 'slow', ['n1'], 2, 2.5, seconds=4)
    add_episode(s, 'slow', ['n1'], 4.5, seconds=5)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.02)
    if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield 'a service that takes 5 s for good passes'


@prop
def cache_hits_are_no_baseline(t, _):
    """At first only the hits arrive, although most requests miss from the start."""
    if t.real or t.s['family'] != 'stragglers':
        return
    pick, s = random.Random(t.s['seed']).choice, one_server(t, 25)
    add_workload(s, 'http', ['c1'], 'n1', rate=40, clients=20, timeout=10)
    add_episode(s, 'slow', ['n1'], seconds=pick([1, 1.5, 3]), ratio=0.7)
    if at := pick([None, 2, 5]):
        add_fault(s, 'delay', at, 1, source='c1', target='n1', latency=0.02)
    if (summary := chaos.run_virtual(s)[1].summary)['verdict'] == 'fail':
        yield f"{summary['verdict_reasons']} for {s['script']}, {s['faults']}"
    s['script'] = []
    add_episode(s, 'slow', ['n1'], 6, seconds=3)
    add_episode(s, 'slow', ['n1'], seconds=0.5, ratio=0.3)
    if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield f"a service that has lost its cache for good passes with {s['faults']}"


@prop
def a_second_fault_distorts_no_time_after_the_heal(t, _):
    """A delay that slows a closed loop does not hide 6 s of errors, and a pause is no slow recovery."""
    if t.real or t.s['family'] != 'stragglers':
        return
    s = one_server(t, 22)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=2, think=0.1)
    add_fault(s, 'partition', 6, 2, sides=isolate(s, 'n1'))
    if broken := t.s['seed'] % 2:
        add_fault(s, 'delay', 2, 17, source='c1', target='n1', latency=0.05)
        add_episode(s, 'errors', ['n1'], 7, 14)
    else:
        add_fault(s, 'pause', 7, 6, target='n1')
    s['expect'] = ['recovery.time <= 2s' if broken else 'availability.heal_tail <= 2s']
    if (result := chaos.run_virtual(s)[1].summary['expectations'][0])['verdict'] == ('pass' if broken else 'fail'):
        yield str(result)


@prop
def time_without_load_dilutes_no_outages(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 4:
        return
    s = one_server(t, 60)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, **{'for': 15})
    for at in (2, 6, 10):
        add_episode(s, 'errors', ['n1'], at, at + 1.5)
    if abs((found := chaos.run_virtual(s)[1].summary['availability']['interrupted']) - 0.2) > 0.02:
        yield f'two further outages took 3 of 15 s; found {found}'


@prop
def a_hang_does_not_raise_its_own_threshold(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 5:
        return
    s = one_server(t, 24)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', think=0.5, timeout=30)
    add_episode(s, 'slow', ['n1'], 2, 10, seconds=18)
    if (found := chaos.run_virtual(s)[1].summary['availability']['outage_s']) < 17:
        yield f'the only client waited for 18 s; found {found}'


@prop
def a_short_stall_at_a_low_rate_is_an_outage(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 8:
        return
    s = one_server(t, 12)
    add_workload(s, 'http', ['c1'], 'n1', rate=2, timeout=10)
    add_episode(s, 'stall', ['n1'], 4, 8)
    if (found := chaos.run_virtual(s)[1].summary['availability']['outage_s']) < 3.5:
        yield f'eight requests waited for up to 4 s; found {found}'


@prop
def a_low_rate_tells_a_hang_from_a_slow_service(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 6:
        return
    for usual, verdict in ((0.001, 'fail'), (4, 'pass')):
        s = one_server(t, 70)
        add_workload(s, 'http', ['c1'], 'n1', rate=0.4, clients=20, timeout=30)
        add_episode(s, 'slow', ['n1'], 20, 35, seconds=15)
        add_episode(s, 'slow', ['n1'], seconds=usual)
        found = next(d for d in chaos.run_virtual(s)[1].summary['defaults'] if 'outage' in d['expr'])
        if found['verdict'] != verdict:
            yield f"responses of {usual} s took 15 s for a while; found {found['found']}"


@prop
def a_step_in_latency_is_no_late_recovery(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 7:
        return
    s = one_server(t, 20)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, clients=20, timeout=5)
    add_fault(s, 'delay', 5, 2, source='c1', target='n1', latency=0.002)
    add_episode(s, 'slow', ['n1'], 8, 13, seconds=0.5)
    if (found := chaos.run_virtual(s)[1].summary['recovery']['time_s']) > 1.6:
        yield f'responses were missing only until 1.5 s after the heal; found {found}'


@prop
def timeouts_do_not_move_the_end_of_the_run(t, _):
    """The run waits for the requests that hang, but its last 5 s are those in which requests were sent."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 3:
        return
    s = one_server(t, 12)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, timeout=4)
    add_episode(s, 'hang', ['n1'], 10.5)
    if (found := chaos.run_virtual(s)[1].summary['availability']['missing_at_end']) is None or found > 0.3:
        yield f'the service failed only for the last 1.5 s; found {found}'


@prop
def a_steady_slow_tail_is_no_slowdown(t, _):
    """Some requests are slow throughout the run. When the load has ended, only such ones are left."""
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 1:
        return
    s = one_server(t, 15)
    add_workload(s, 'http', ['c1'], 'n1', rate=40, timeout=10)
    add_episode(s, 'slow', ['n1'], seconds=4, ratio=0.1)
    if found := chaos.run_virtual(s)[1].summary['availability']['slow_s']:
        yield f'a slowdown of {found} s'


@prop
def a_workload_is_not_healed_by_another(t, _):
    if t.s['family'] != 'degraded' or t.s['seed'] % 16 != 2:
        return
    s = one_server(t, 12)
    add_nodes(s, 2, 1)
    for server in s['servers']:
        add_workload(s, 'http', ['c1'], server, rate=10, timeout=0.5)
    add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))
    add_episode(s, 'errors', ['n1'], 2, 9)
    if (found := chaos.run_virtual(s)[1].summary['availability']['heal_tail_s']) < 4.8:
        yield f'a server failed until 5 s after the heal; found {found}'


@finding('server.exited')
def _(t):
    exits = [e.t for e in t.entries('exit') if e.status == 0]
    if not exits:
        return False
    return exceeds(missing_at_end(t), 0.5) if min(exits) < t.end - t.slack else ANY


@finding('server.exited_in_fault')
def _(t):
    def exits(slack):
        return any(e.status == 0 and start - slack < e.t < end + slack for e in t.entries('exit') for start, end in fault_windows(t))
    if not exits(t.slack + 0.01):
        return False
    has_error = exceeds(missing_at_end(t), 0.5)
    return ANY if has_error is ANY or not exits(-t.slack - 0.01) else not has_error


# Goodput

def load(t, ops):
    """Returns when the workload of `ops` ran. A command runs from its first request to its last."""
    w = next(w for w in t.workloads() if w['name'] == ops[0][0].workload)
    return (waits(t, ops)[0][0], waits(t, ops)[-1][1]) if 'pauses' in w else active(t, w)


def is_shed(o):
    return served(o) and o[-1].status in (429, 503)


def goodput(t, part, phase, lag=0):
    """
    Sums the rates of the workloads, each in `part(start, end)` of its load. A write that was lost later is no goodput. A
    single server that is never killed loses none. A workload that another one follows within `phase` is left out.
    """
    m, rates = margin(t), []
    durable = (len(t.s['servers']) == 1 and not t.entries('killed') and
               all(e['what'] in ('errors', 'hang', 'slow') for e in t.s['script']))
    if not updates(t):
        return UNKNOWN
    for ops in filter(None, by_workload(t)):
        start, end = part(*load(t, ops))
        if end <= start:
            continue
        own_end = min(load(t, ops)[1], phase[1])
        later = [(max(a, phase[0]) - own_end, min(b, phase[1]) - own_end) for a, b in (load(t, x) for x in by_workload(t) if x)]
        if any(-0.1 <= a < b and b > 1 for a, b in later):
            continue
        if any(-1 < a < b and b > 0.1 for a, b in later) or end - start - lag <= 4 * m:
            return ANY
        low = sum(start + m <= x < end - m for x in successes(t, [o for o in ops if (durable or o[0].op == 'request') and not is_shed(o)]))
        high = sum(served(o) and not is_shed(o) and start - m <= o[-1].ended < end + m for o in ops)
        rates.append((low / (end - start + 2 * m), high / (end - start - lag - 2 * m)))
    return between(*map(sum, zip(*rates))) if rates else UNKNOWN


@metric('recovery.goodput_baseline_per_s')
def _(t):
    lag = max((max_goodput_lag(t, ops) for ops in by_workload(t)), default=0)
    if not fault_windows(t) and lag:
        return ANY
    return goodput(t, lambda start, end: (start, min([end] + [a for a, _ in fault_windows(t)])),
                   (0, min([t.end] + [a for a, _ in fault_windows(t)])), lag)


@metric('recovery.goodput_after_per_s')
def _(t):
    """It covers the last fifth of the time after the last heal in which requests were due, or later for a slow service."""
    if not fault_windows(t):
        return UNKNOWN
    heal = fault_windows(t)[-1][1]
    if heal >= t.s['duration'] or any(max_goodput_lag(t, ops) for ops in by_workload(t)):
        return ANY
    return goodput(t, lambda start, end: (end - (end - max(start, heal)) / 5, end), (heal, t.end))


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
    return last_requests_succeed(t) and ANY if is_down_for_good(t) else '^Goodput (returned to|was at|was within 20 % of) its baseline'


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
    rate = between(bad / (len(certain) + len(possible)), (bad + more) / (len(certain) + more))
    # A request that was already overdue when the fault began may have failed without it.
    return one_of(rate, at_least(rate)) if more else rate


CLIENTS = 'user/judge/analysis/workload/clients.c'
defect('availability: the longest outage is a repeated one', CLIENTS,
       's->interrupted = (double)(x->sum_ns - x->longest_ns) /', 's->interrupted = (double)x->sum_ns /',
       family='degraded', caught_by='availability.interrupted')
defect('availability: an outage that lasts until the end is none', CLIENTS,
       'add_success_gap(faults, (int)w, last[w], end_ns, end_ns, &state[w], s);', '',
       family='degraded', caught_by='availability.outage_s')
defect('availability: the longest gap ends with the heal', 'user/judge/analysis/workload/availability.c',
       '{0, HISTORY_T_MAX}', '{0, t->heal_ns > 0 ? t->heal_ns : t->end_ns}',
       family='comeback', caught_by='availability.gap_s')
DEMAND, AVAILABILITY = (f'user/judge/analysis/workload/{name}.c' for name in ('demand', 'availability'))
defect('idle: a pause of seconds is demand', DEMAND[:-1] + 'h', '(250 * NS_PER_MS)', '(2500 * NS_PER_MS)',
       family='sparse', caught_by='availability.gap_s')
defect('idle: it ends an outage between two failures', DEMAND, 'part.end_ns < failing.start_ns ||', 'failing.end_ns >= 0 ||',
       family='sparse', caught_by='availability.outage_s')
defect('idle: the silence of a command that has ended is an outage', DEMAND, 'if (!ended)', 'if (!ended || w->command.exists)',
       family='sparse', caught_by='availability.outage_s')
defect('idle: a request that was overtaken is demand', DEMAND, 'if (later < b->served.n)', 'if (later > b->served.n)',
       family='stragglers', caught_by='availability.gap_s')
defect('idle: an outage begins with its first failure', AVAILABILITY, 'max_ns(longest_possible(', 'max_ns(0 * longest_possible(',
       family='sparse', caught_by='the_range_of_a_gap_covers_the_outage')
defect('idle: the drain is a gap', DEMAND, '#define DRAIN_NS NS_PER_S', '#define DRAIN_NS (-99 * NS_PER_S)',
       family='stragglers', caught_by='availability.gap_s')
defect('idle: a side with only replicas has a gap', AVAILABILITY, '!v[i].demand->declined)', 'v[i].demand)',
       family='failover', caught_by='availability.sides')
defect('idle: a tail that the next cut ends is exact', AVAILABILITY, 'time__at_least(demand__unserved_since(d, w))',
       '(last ? time__at_least : time__exact)(demand__unserved_since(d, w))',
       family='sparse', caught_by='availability.first_ack_everywhere_s')
defect('idle: a service has recovered before it is asked', 'user/judge/analysis/recovery/cusum.c',
       '!c.served && !s->reads &&', '!c.served && s->reads &&',
       family='sparse', caught_by='recovery.time_s')
defect('idle: an upper bound becomes a lower bound', 'user/judge/analysis/bounded_time.c',
       'time__open(low_ns) : time__at_least(low_ns)', 'time__open(longer.ns) : time__at_least(longer.ns)',
       family='sparse', caught_by='recovery.time_s')
