# SPDX-License-Identifier: GPL-2.0-only
"""Requests, latency, availability and recovery."""
import copy
import math
import random
import re
from collections import Counter
from itertools import pairwise

import chaos
from compare import ANY, NEVER, OTHERS, UNKNOWN, agrees, at_least, at_most, between, defect, finding, metric, metrics, near, one_of, prop
from scenario import FOREVER, add_episode, add_fault, add_nodes, add_workload, emptied, family, isolate, uniform
from truth import active, fact, fault_windows, operations


@family(weight=2)
def web(rng, s):
    """An HTTP server that fails, hangs or is slow for a while, with or without a fault."""
    add_nodes(s, 1, 1)
    s['duration'] = 7 if s['real'] else rng.randint(10, 25)
    add_workload(s, 'http', ['c1'], 'n1', clients=rng.choice([1, 10]), rate=rng.choice([10, 25]), timeout=0.5,
                 arrival=rng.choice(['even', 'poisson']))
    at, length = uniform(rng, 2, 3), uniform(rng, 1, s['duration'] / 3)
    if rng.random() < 0.7:
        add_fault(s, 'partition', at, length, sides=isolate(s, 'n1'))
    if rng.random() < 0.6:
        what, parameters = rng.choice([('errors', {'status': 500}), ('hang', {}), ('slow', {'seconds': 0.2})])
        add_episode(s, what, ['n1'], at, at + 2 * length, ratio=rng.choice([0.1, 0.5, 1]), **parameters)


@family(weight=0.2, real=False)
def mistyped(rng, s):
    """Every request gets the same error, as with a wrong URL."""
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, timeout=0.5)
    add_episode(s, 'errors', ['n1'], status=rng.choice([404, 500]))
    if rng.random() < 0.5:
        add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))


@family(weight=0.3, real=False)
def wrong_bodies(rng, s):
    """While a server is delayed, some of its responses have the wrong body. The clients may retry them."""
    add_nodes(s, 1, 1)
    s['duration'] = 10
    w = add_workload(s, 'http', ['c1'], 'n1', rate=10, timeout=0.5, ok='^right$')
    if rng.random() < 0.5:
        w['retry'] = {**w['retry'], 'policy': 'immediate', 'attempts': 3}
    add_fault(s, 'delay', 3, 2, source='c1', target='n1', latency=0.02)
    add_episode(s, 'wrong', ['n1'], 3.2, 4.8, ratio=rng.choice([0.05, 0.3]))


@family(real=False)
def comeback(rng, s):
    """After the heal, a server fails for a while or for good: all requests or a third of them, fast or by hanging."""
    add_nodes(s, 1, 1)
    s['duration'] = rng.randint(20, 26)
    add_workload(s, rng.choice(['http', 'kv']), ['c1'], 'n1', rate=rng.choice([10, 20]), timeout=0.5, reads=0,
                 arrival=rng.choice(['even', 'poisson']), max_clients=rng.choice([1, 100]))
    add_fault(s, 'partition', 4, 2, sides=isolate(s, 'n1'))
    if rng.random() < 0.5:
        add_episode(s, rng.choice(['errors', 'hang']), ['n1'], 5, 6 + uniform(rng, 1, 4))
    else:
        add_episode(s, rng.choice(['errors', 'hang']), ['n1'], rng.choice([5, 9]), ratio=rng.choice([0.34, 1]))


@family(weight=0.5, real=False)
def repeated(rng, s):
    """A partition recurs until the end of the run. The server survives it, or fails for good in one of the first two."""
    add_nodes(s, 1, 1)
    every, times = rng.choice([5, 6, 9]), 4
    s['duration'] = 3 + every * (times - 1) + rng.choice([1, 2, 2.5])
    add_workload(s, 'http', ['c1'], 'n1', rate=10, timeout=0.5)
    add_fault(s, 'partition', 3, 2, every=every, times=times, sides=isolate(s, 'n1'))
    if rng.random() < 0.6:
        add_episode(s, rng.choice(['errors', 'hang']), ['n1'], 4 + rng.choice([0, every]))


@family(weight=0.4, real=False)
def busy_host(rng, s):
    """The service is healthy, but its clients send late, and for a while cannot read the responses."""
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', timeout=0.5)
    s['busy_host'] = {'lateness': rng.choice([0.001, 0.005]), 'stall': [3, 3 + rng.choice([0, 0.3, 1])]}


def served(o):
    return any(a.outcome == 'ok' for a in o)


@fact
def failed(t):
    return [o for o in operations(t) if not served(o)]


def failures_are_unambiguous(t):
    """They are not if a follower may have rejected a write, or if this host may have caused a failure."""
    return (operations(t) and not t.entries('lead') and not any(a.cause == 'stalled' for a in t.attempts) and
            not (t.real and any(a.sent is None for a in t.attempts)))


def no_response(o):
    return not served(o) and o[-1].cause in ('timeout', 'not_sent', 'stalled')


@metrics('requests.%s', ['due', 'sent', 'failed', 'error_rate', 'not_sent', 'timed_out'])
def _(t, name):
    if not operations(t):
        return UNKNOWN
    if name in ('due', 'sent'):
        return sum(name == 'due' or o[0].sent is not None for o in operations(t))
    if not failures_are_unambiguous(t):
        return ANY
    if name == 'timed_out':  # the attempts of a request may have failed in different ways
        return between(*(sum(which(a.cause == 'timeout' for a in o) for o in failed(t)) for which in (all, any)))
    return {'failed': len(failed(t)), 'error_rate': len(failed(t)) / len(operations(t)),
            'not_sent': sum(o[0].sent is None for o in failed(t))}[name]


@metrics('requests.endpoints[endpoint].%s', ['due', 'sent', 'failed', 'error_rate'])
def _(t, name):
    if not failures_are_unambiguous(t) or any('pauses' in w for w in t.workloads()):  # a command does not name its server
        return ANY
    due, bad = (Counter(o[0].server for o in some) for some in (operations(t), failed(t)))
    sent = Counter(o[0].server for o in operations(t) if o[0].sent is not None)
    return {e: {'due': n, 'sent': sent[e], 'failed': bad[e], 'error_rate': bad[e] / n}[name] for e, n in due.items()}


@metric('requests.failed_by_status{status}')
def _(t):
    if not failures_are_unambiguous(t) or any(len(o) > 1 for o in failed(t)):
        return ANY
    return {OTHERS: 0, **Counter(str(o[0].status or 'none') for o in failed(t))}


@finding('requests.failed')
def _(t):
    if not failures_are_unambiguous(t):
        return ANY
    return bool(failed(t)) and f'^{len(failed(t)):,} of {len(operations(t)):,} requests? failed'


def wrong_responses(t):
    return sum(a.cause == 'wrong_response' for a in t.attempts)


@metric('requests.wrong')
def _(t):
    return wrong_responses(t) if operations(t) else UNKNOWN


@finding('requests.wrong')
def _(t):
    return bool(wrong_responses(t)) and f'^{wrong_responses(t)} responses? had'


@prop
def a_wrong_response_fails_the_run(t, run):
    if wrong_responses(t) and not t.s['allow'] and not t.s['expect'] and run.summary['verdict'] != 'fail':
        yield f"the verdict is {run.summary['verdict']}"


@fact
def refusals(t):
    """Returns the requests that a replica certainly refused while a leader accepted writes, and those that it may have."""
    refused = [o for o in failed(t) if o[0].op != 'request' and any(a.cause == 'error_response' for a in o)]
    if sum(len(w['nodes']) for w in t.workloads('kv')) < 2:
        return [], []
    terms = [e for e in t.s['script'] if e['what'] == 'lead']
    if not terms:
        return [], refused
    writes = [a for a in t.attempts if a.op == 'add' and a.outcome == 'ok']

    def has_term(o, margin):
        return any(o[0].server in e['nodes'] and e['from'] - margin < o[-1].ended and o[0].sent < e['to'] + margin for e in terms)

    def outage(o):
        """Returns the writes that the last node to acknowledge one before `o` got from then on, until any acknowledged the next."""
        own = [a for a in writes if a.workload == o[0].workload]
        last = max((a for a in own if a.ended <= o[-1].ended), key=lambda a: a.ended, default=None)
        end = min((a.ended for a in own if a.ended > o[-1].ended), default=math.inf)
        return [a for a in t.attempts if last and a.op == 'add' and (a.workload, a.node) == (last.workload, last.node) and
                a.sent is not None and last.ended <= a.sent < end]

    def is_leaderless(o):
        return not t.real and len(o) == 1 and sum(a.outcome != 'ok' and a.cause != 'stalled' and a.sent < o[0].ended - 0.3 for a in outage(o)) > 2

    certain = [o for o in refused if o[0].op == 'add' and len(o) == 1 and o[0].node == o[0].server and not has_term(o, math.inf) and
               all(a.outcome == 'ok' and a.ended - a.sent < 1.9 or a.sent > o[0].ended for a in outage(o)) and
               any(a.workload == o[0].workload and o[0].ended - 1.9 < a.ended < o[0].ended and
                   not any(r.node == a.node and a.ended <= r.ended <= o[0].ended for x in refused for r in x) for a in writes)]
    # A leader that rejects a write does not count as a replica. With real packets, its role may not have been sampled at that time.
    margin = -0.6 - 2 * t.s['roles'] if t.s['roles'] and not t.real and not any(w.get('routes') for w in t.workloads()) else -math.inf
    return certain * (not t.real), [o for o in refused if not has_term(o, margin) and not is_leaderless(o)]


def declined(t):
    return tuple(map(len, refusals(t)))


@metric('requests.declined')
def _(t):
    return between(*declined(t)) if operations(t) else UNKNOWN


@finding('requests.declined')
def _(t):
    least, most = declined(t)
    return bool(least) or bool(most) and ANY


@family(weight=0.2, real=False)
def shedding(rng, s):
    """A server turns some requests away, with a status that the clients expect."""
    add_nodes(s, 1, 1)
    status = rng.choice([429, 503])
    add_workload(s, 'http', ['c1'], 'n1')['expect_status'] = status
    add_episode(s, 'errors', ['n1'], -1, status=status, ratio=rng.choice([0, 0.3, 1]))


def shed(t):
    expected = {w['name']: w['expect_status'] for w in t.workloads() if 'expect_status' in w}
    return sum(e.workload in expected and e.status == expected[e.workload] for e in t.entries('response'))


@metric('requests.shed')
def _(t):
    return shed(t) if operations(t) else UNKNOWN


@finding('requests.shed')
def _(t):
    return bool(shed(t))


@metric('reads.sampling')
def _(t):
    """A server does not log the reads that a fault kept from it."""
    clients = {w['name']: w['more'].get('max_clients', w['clients']) for w in t.workloads('kv')}
    if not clients:
        return one_of(0, UNKNOWN)
    if not t.real:
        return t.sampling_reads
    logged = sum(hasattr(e, 'client') and e.op == 'read' and e.client >= clients[e.workload] for e in t.entries('request'))
    return near(logged, sum(len(w['nodes']) for w in t.workloads('kv')) * (15 + t.end / 0.3))


@finding('reads.sampling')
def _(t):
    return ANY if t.real or not operations(t) else bool(t.sampling_reads) and f'chaos sent {t.sampling_reads:,} read'


@finding('requests.client_limit')
def _(t):
    return any(a.sent is None for a in t.attempts) if failures_are_unambiguous(t) else ANY


def stalled(t):
    """The attempts of a request may have failed in different ways."""
    return [sum(which(a.cause == 'stalled' for a in o) for o in failed(t)) for which in (all, any)]


@metric('requests.stalled')
def _(t):
    return between(*stalled(t)) if operations(t) else UNKNOWN


def longest_stall(t):
    if t.real:
        return max((end - start for _, start, end in t.stalls), default=0)
    start, end = (t.s.get('busy_host') or {}).get('stall', (0, 0))
    return end - start if end < t.s['duration'] else 0


@metric('requests.longest_stall_s')
def _(t):
    return near(longest_stall(t), 1e-6) if operations(t) else UNKNOWN


@finding('requests.host_stalled')
def _(t):
    return bool(operations(t)) and longest_stall(t) >= 0.5


@finding('requests.stalled')
def _(t):
    least, most = stalled(t)
    return bool(least) or bool(most) and ANY


QUANTILES = {'p50': 0.5, 'p90': 0.9, 'p95': 0.95, 'p99': 0.99, 'p999': 0.999, 'max': 1}
OTHER_QUANTILES = {'p33': 0.33, 'p75': 0.75, 'p97.5': 0.975}


def rank_of(name, n):
    return math.ceil(round((QUANTILES | OTHER_QUANTILES)[name] * n, 6)) - 1


def percentile(t, name, samples):
    """Requests without a response are censored. The value is a lower bound if counting them as infinite raises it by over 1 %."""
    if not samples:
        return UNKNOWN
    if t.real or any(len(o) > 1 for o in failed(t)):
        return ANY
    rank = rank_of(name, len(samples))
    if refused := set(map(id, refusals(t)[1])):  # such a request may have the latency of any other
        value = between(*(1000 * sorted(x if id(o) in refused else seconds for seconds, o in samples)[rank] + error
                          for x, error in ((0, -1e-3), (max(seconds for seconds, _ in samples), 1e-3))))
        return one_of(value, at_least(value), at_most(value))
    low = sorted(seconds for seconds, _ in samples)[rank]
    high = sorted(math.inf if no_response(o) else seconds for seconds, o in samples)[rank]
    value = near(1000 * low, 1e-3)
    if longest_stall(t):
        # A lower bound may leave out the time for which the clients were stalled.
        bound = at_least(between(1000 * (low - longest_stall(t)) - 1e-3, 1000 * low + 1e-3))
        return one_of(value, bound, at_most(value)) if high <= 1.011 * low else bound
    return value if high <= 1.009 * low else at_least(value) if high > 1.011 * low else one_of(value, at_least(value))


@metrics('latency.intended_ms.%s', QUANTILES)
def intended(t, name):
    return percentile(t, name, [(o[-1].ended - o[0].due, o) for o in operations(t)])


@metrics('latency.service_ms.%s', QUANTILES)
def service(t, name):
    return percentile(t, name, [(o[-1].ended - o[0].sent, o) for o in operations(t) if o[0].sent is not None])


@metrics('latency.lateness_ms.%s', QUANTILES)
def lateness(t, name):
    """The record has a histogram, whose buckets are less than 1 % wide."""
    if t.real:
        return ANY
    return near(1000 * sorted(t.lateness)[rank_of(name, len(t.lateness))], relative=0.01) if t.lateness else UNKNOWN


@prop
def latency_has_any_percentile(t, run):
    if t.real or t.s['seed'] % 8 != 5 or not operations(t):
        return
    cases = [(f'latency.{f.__name__}_ms.', name, f(t, name)) for f in (intended, service, lateness) for name in OTHER_QUANTILES]
    results = run.judge(expect=[f'{path}{name} < 999s' for path, name, _ in cases])['expectations']
    for (path, name, expected), result in zip(cases, results, strict=True):
        if not agrees(expected, result['value'], 'at least' if result.get('bound') == 'at least' else None):
            yield f"{path}{name}: expected {expected!r}, found {result['found']}"
        elif expected is not ANY and result['value']:
            run.cover(path + 'pN')


@fact
def downtime(t):
    """Returns for how long after the heal the script of the family `comeback` fails requests, or None."""
    episodes = t.s['script']
    if (t.s.get('plain_outages') or len(episodes) != 1 or episodes[0]['what'] not in ('errors', 'hang') or fault_windows(t) != [(4, 6)] or
            t.s['duration'] < 20 or len(t.workloads()) != 1 or t.s['impairments'] or episodes[0]['from'] < 5):
        return None
    return episodes[0]['to'] - 6


def is_down_for_good(t):
    return downtime(t) > t.s['duration']


def last_requests_succeed(t):
    """By chance, a service that fails a third of its requests may serve most of the last ones."""
    last = sorted(operations(t), key=lambda o: o[0].due)
    return any(sum(not served(o) for o in last[-n:]) < 0.1 * n - 0.45 for n in range(5, 60))


def has_backlog(t):
    """The requests that waited for a client are served in bursts, and the last burst may be the start of a recovery."""
    return any(a.sent is None for a in t.attempts) and any(a.outcome == 'ok' and a.ended > t.s['duration'] - 2 for a in t.attempts)


def heals(t):
    """Returns (heal, next fault) for each fault, unless another one goes on that is no mere background."""
    every = sorted(w for f in t.faults.values() for w in f.windows)
    inner = [w for w in every if not any(w[0] < a and b < w[1] for a, b in every)]
    return [(end, min((a for a, _ in every if a > end), default=t.s['duration'])) for end in {b for _, b in every}
            if not any(a <= end < b for a, b in inner)]


def recovery_of_script(t):
    """
    The script says when the server was back after each heal, whatever the clients saw of that. An upper bound must not be
    below that time, a lower bound not above it, and a value must be within a quarter. Enough requests must give a value.
    """
    if t.s['impairments'] or not t.s['workloads']:
        return ANY
    tolerance, w, ops = 0.28, t.workloads()[0], operations(t)
    start, end = active(t, w)
    seen, true, decided, failing = [], [0], True, 0
    for heal, until in heals(t):
        back = max((e['to'] for e in t.s['script'] if e['from'] <= heal < e['to']), default=heal)
        after = [o for o in ops if heal + 0.01 <= o[0].due < until - 0.15]
        true.append(back - heal)
        decided &= start < heal and sum(map(served, after)) >= (40 if 'pauses' in w else 8)
        if start < heal and after and min(until, end) - heal > 1.1:
            seen.append(min(back, until) - heal)
        if start < heal and until == t.s['duration'] and back > until and len(after) >= 4:
            failing = max(failing, after[-1][0].due - heal)
    # A command whose rate drops after the last heal may hang.
    decided &= all(b < fault_windows(t)[-1][1] for _, b in w.get('pauses', ()))
    if failing > 5.1 and len(heals(t)) == len(fault_windows(t)):
        return NEVER
    low, high = max(seen, default=0) - tolerance, max(true) + tolerance
    high += w['timeout'] * (w['mode'] == 'closed')  # its client first waits for the request that the fault has hit
    results = [between(low, high / 0.75), at_most(between(low, t.end))]
    if not decided:
        results += [at_least(between(0, high))] + [UNKNOWN] * (not seen) + [NEVER] * (high > t.end)
    return one_of(*results)


@metric('recovery.time_s')
def _(t):
    """A client may wait for one timeout after the service is back, and the requests that waited for it one more."""
    if not fault_windows(t) or not operations(t):
        return UNKNOWN
    if t.s.get('plain_outages'):
        return recovery_of_script(t)
    if downtime(t) is None:
        return ANY
    if is_down_for_good(t):
        almost_all = at_least(between(t.s['duration'] - 8, t.end - 6))
        return ANY if last_requests_succeed(t) else one_of(NEVER, almost_all) if has_backlog(t) else NEVER
    value, back = between(downtime(t) - 0.6, downtime(t) + 1.2), 6 + downtime(t)
    due = [o[0].due for o in operations(t)]
    # If no request was due for a while around the comeback, the clients know only by when it had happened.
    idle = min((x for x in due if x >= back), default=back) - max(x for x in due if x < back)
    return one_of(value, at_most(between(downtime(t), downtime(t) + 1.2))) if idle > 0.25 else value


@finding('recovery.never')
def _(t):
    return ANY if downtime(t) is None or (is_down_for_good(t) and (last_requests_succeed(t) or has_backlog(t))) else is_down_for_good(t)


@fact
def fails_outside_faults(t):
    """Returns True or False if that is clear, also for the 5 to 10 s after a heal."""
    def outside(some, before, after):
        return sum(not any(start - before <= o[0].due < end + after for start, end in fault_windows(t)) for o in some)

    if not failures_are_unambiguous(t) or any(o[0].sent is None for o in failed(t)) or not outside(operations(t), 3, 10):
        return ANY
    if not outside(failed(t), 0, 5):
        return False
    return outside(failed(t), 3, 10) > 8 + 0.05 * outside(operations(t), 0, 5) or ANY


@metric('requests.failed_excess')
def _(t):
    """The baseline alone does not make it 0 if requests fail after a heal."""
    windows = fault_windows(t)
    later = [o for o in operations(t) if windows and o[0].due >= windows[0][1] - t.slack]
    undecided = not all(map(served, later)) and all(any(a - 3 <= o[0].due < b + 10 for a, b in windows) for o in later)
    none = one_of(0, UNKNOWN) if undecided else 0
    if failures_at_the_end(t, 2.2) >= 2 or failures_at_the_end(t, 2.2) and sum(not served(o) for o in later) >= 3:
        none = one_of(0, UNKNOWN, at_least(0))
    return {True: between(0.05, 1), False: none}.get(fails_outside_faults(t), ANY)


def failures_at_the_end(t, seconds):
    return sum(o[0].due >= t.s['duration'] - seconds for o in failed(t))


@prop
def a_run_that_ends_while_requests_fail_does_not_pass(t, run):
    """A few requests fail from the heal on, and the run ends before they would count against the service."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 2:
        return
    s = emptied(t.s, duration=9)
    add_nodes(s, 1, 1)
    add_fault(s, 'delay', 3, 2, source='c1', target='n1', latency=0.05)
    add_workload(s, 'http', ['c1'], 'n1', rate=80)
    add_episode(s, 'errors', ['n1'], 5, 9, ratio=0.05)
    truth, own = chaos.run_virtual(s)
    if failures_at_the_end(truth, 1.8) > 5 and own.summary['verdict'] == 'pass':
        yield 'the verdict is pass'
    # One connection of a pool stays broken, so one request in 15 fails.
    s.update(duration=10.5, script=[])
    s['workloads'][0]['rate'] = 10
    add_workload(s, 'http', ['c1'], 'n1', rate=100)
    for at in 6.5, 8, 9.5:
        add_episode(s, 'errors', ['n1'], at, at + 0.1, workload='http1')
    if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
        yield 'the verdict is pass with a failure every 1.5 s'


@prop
def only_an_isolated_timeout_of_a_closed_loop_counts_once(t, _):
    """The server loses one request, or all that arrive within 5 s. Other clients go on in the first case only."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 3:
        return
    for length, right in ((0.02, 'pass'), (5, 'fail')):
        s = emptied(t.s, duration=20)
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=4, think=0.08, timeout=5)
        add_episode(s, 'hang', ['n1'], 5, 5 + length)
        truth, own = chaos.run_virtual(s)
        if len(failed(truth)) in (1, 4) and own.summary['verdict'] != right:
            yield f"{len(failed(truth))} requests timed out; the verdict is {own.summary['verdict']}"


@prop
def a_closed_loop_holds_back_nothing_after_its_end(t, _):
    """The server hangs in the last 1.7 s, which are 0.7 s of the 4 s that `missing_at_end` covers."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 2:
        return
    s = emptied(t.s, duration=20)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=4, think=0.08, timeout=10)
    add_episode(s, 'hang', ['n1'], 18.3)
    if (missing := chaos.run_virtual(s)[1].summary['availability']['missing_at_end']) > 0.3:
        yield f'missing_at_end is {missing}'


@prop
def one_pause_at_the_end_is_not_never(t, _):
    """The service works for 7 s after the heal. Then its responses take 1.5 s, and none fails."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 6:
        return
    s = emptied(t.s, duration=16)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, timeout=5)
    add_fault(s, 'delay', 4, 3, source='c1', target='n1', latency=0.05)
    add_episode(s, 'slow', ['n1'], 14.5, seconds=1.5)
    if chaos.run_virtual(s)[1].summary['recovery']['time_s'] == 'never':
        yield 'recovery.time is never'


@prop
def a_client_that_hangs_until_the_end_does_not_pass(t, _):
    """One of six servers never responds again, and the timeout outlasts the run."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 0:
        return
    for duration, start in ((25, random.Random(t.s['seed']).choice([3.99, 7, 14])), (13, 3.99)):
        s = emptied(t.s, duration=duration)
        add_nodes(s, 6)
        add_workload(s, 'http', s['servers'], mode='closed', think=0.1, timeout=25)
        add_fault(s, 'pause', 4, 2, target='n6')
        add_episode(s, 'hang', ['n6'], start)
        if chaos.run_virtual(s)[1].summary['verdict'] == 'pass':
            yield f'a run of {duration} s passes'


@prop
def the_backoff_of_the_clients_is_no_outage_of_the_service(t, _):
    """All clients wait to retransmit for some 12 s after a long partition. Only a server that stays down fails."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 4:
        return
    for duration, down in ((26, 0), (40, 0), (45, 45)):
        s = emptied(t.s, duration=duration, expect=['recovery.time <= 3s'] * (duration == 40))
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=2, think=0.05, timeout=40)
        for at, length in [(4, 14)] if t.s['seed'] % 16 == 4 else [(4, 7), (11, 7)]:
            add_fault(s, 'partition', at, length, sides=[['n1'], ['c1']])
        add_episode(s, 'hang', ['n1'], 5, max(5, down))
        if ((verdict := chaos.run_virtual(s)[1].summary['verdict']) == 'fail') != bool(down):
            yield f'a run of {duration} s with a server that is down until {down} s gives {verdict}'


@prop
def a_relapse_belongs_to_the_last_heal(t, _):
    """The service recovers at once from a partition within a delay, and fails for a second after that has ended too."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 6:
        return
    s = emptied(t.s, duration=25, expect=['recovery.time <= 3s'])
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20)
    add_fault(s, 'delay', 3, 9, source='c1', target='n1', latency=0.02)
    add_fault(s, 'partition', 5, 2, sides=[['n1'], ['c1']])
    add_episode(s, 'errors', ['n1'], 12.5, 13.5)
    if (verdict := chaos.run_virtual(s)[1].summary['verdict']) != 'pass':
        yield f'the verdict is {verdict}'


@prop
def a_delay_that_outlasts_a_partition_hides_no_slow_recovery(t, _):
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 2:
        return
    for delays, down in [([(6, 15)], 0), ([(6, 15)], 10), ([(6, 15)], 13.5), ([(7.5, 15)], 0), ([(7.5, 15)], 4),
                         ([(7, 2), (9, 6)], 5), ([(7.5, 14), (10, 2)], 10), ([(7.5 + i, 0.5) for i in range(8)], 5),
                         ([(6, 4.5)], 4), ([(6, 2.8)], 3), ([(7.5, 3)], 4)]:
        s = emptied(t.s, duration=28, expect=['recovery.time <= 2s'])
        add_nodes(s, 1, 1)
        add_workload(s, 'http', ['c1'], 'n1', rate=20)
        add_fault(s, 'partition', 4, 3, sides=[['n1'], ['c1']])
        for at, length in delays:
            add_fault(s, 'delay', at, length, source='c1', target='n1', latency=0.01)
        add_episode(s, 'errors', ['n1'], 7, 7 + down)
        if ((verdict := chaos.run_virtual(s)[1].summary['verdict']) == 'pass') != (not down):
            yield f'a recovery of {down} s with the delays {delays} gives {verdict}'


@prop
def unsent_requests_do_not_pass(t, run):
    """A single client is a little too slow for its rate, so that some requests of a run without faults are not sent."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=20)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', rate=20, timeout=0.5, max_clients=1)
    add_episode(s, 'slow', ['n1'], seconds=0.053)
    truth, own = chaos.run_virtual(s)
    if len(failed(truth)) < 8:
        yield 'too few requests have failed for this test'
    elif own.summary['verdict'] == 'pass':
        yield f'the verdict is pass, although {len(failed(truth))} requests were not sent'


@finding('requests.failed_outside_faults')
def _(t):
    return fails_outside_faults(t)


@prop
def a_service_that_stays_down_fails(t, run):
    if downtime(t) is not None and is_down_for_good(t) and not t.s['allow'] and not t.s['expect']:
        if run.summary['verdict'] != 'fail':
            yield f"the verdict is {run.summary['verdict']}"


@prop
def a_service_that_is_down_between_faults_never_recovered(t, run):
    last = max((a.ended for a in t.attempts if a.outcome == 'ok'), default=0)
    failures = [o[0].due for o in failed(t)]
    idle = [max((x for x in failures if a < x < b), default=a) - a for (_, a), (b, _) in pairwise(fault_windows(t)) if a > last]
    if failures_are_unambiguous(t) and last and not t.s['impairments'] and sum(x for x in idle if x > 2.1) > 5.1:
        if run.summary['recovery']['time_s'] != 'never':
            yield f"recovery.time is {run.summary['recovery']['time_s']}"


@prop
def clients_that_hang_beyond_the_run_have_not_recovered(t, run):
    """About half of the clients of a closed loop hang from the heal on, with a timeout that outlasts the run."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 1:
        return
    s = emptied(t.s, duration=20)
    add_nodes(s, 1, 1)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.05)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=20, think=0.5, timeout=15)
    add_episode(s, 'hang', ['n1'], 6.1, 6.4)
    truth, own = chaos.run_virtual(s)
    found = own.summary['recovery']['time_s'], own.summary['bounds'].get('recovery.time_s')
    # The other clients think for random times, so the run may end in a burst of their requests.
    if len(failed(truth)) >= 8 and not agrees(one_of(NEVER, at_least(between(13, 14))), *found):
        yield f"recovery.time is {own.summary['recovery']['time_s']}"


@prop
def a_heal_that_no_request_follows_is_not_measured(t, run):
    """An earlier heal, from which the service has recovered, must not hide that."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 4:
        return
    s = emptied(t.s, duration=12, roles=None)
    add_nodes(s, 1, 1)
    for at in (2, 6):
        add_fault(s, 'delay', at, 2, source='c1', target='n1', latency=0.01)
    add_workload(s, 'http', ['c1'], 'n1', **{'for': 7})
    summary = chaos.run_virtual(s)[1].summary
    if summary['verdict'] != 'unknown' or 'no request followed' not in str(summary['verdict_reasons']):
        yield f"the verdict is {summary['verdict']}: {summary['verdict_reasons']}"


@finding('run.no_success')
def _(t):
    for w in t.workloads():
        sent = [a for a in t.attempts if a.workload == w['name'] and a.sent is not None]
        if sent and not any(a.outcome == 'ok' and a.status not in (429, 503) for a in sent):
            status, n = Counter(a.status for a in sent).most_common(1)[0]
            if not failures_are_unambiguous(t):
                return ANY
            return f"^No request of workload {w['name']} ever succeeded" + (f'.*status {status}' if status and n == len(sent) else '')
    return False


@prop
def a_workload_that_ends_while_failing_shows_no_recovery(t, run):
    """It ends in the fault or soon after it. Only a second workload can show that the server has come back."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 2:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    s.update(duration=16, script=[], workloads=[], faults=[], probes=[], impairments=[], expect=[], allow=[], busy_host=None)
    api, end, second = rng.choice(['http', 'kv']), rng.choice([5, 6, 6.5, 8]), rng.choice([None, 'same', 'same', 'other'])
    add_nodes(s, 1 + (second == 'other'), 1)
    add_fault(s, 'partition', 3, 3, sides=isolate(s, 'n1'))
    add_episode(s, 'errors', ['n1'], 3, 9)
    add_workload(s, api, ['c1'], 'n1', rate=10, timeout=0.5, reads=0, **{'for': end})
    if second:
        add_workload(s, 'http' if second == 'other' else api, ['c1'], s['servers'][-1], rate=10, timeout=0.5, reads=0,
                     at=10 * (second == 'same'))
    summary = chaos.run_virtual(s)[1].summary
    result = next((d for d in summary['defaults'] if d['expr'].startswith('recovery.time')), {'verdict': 'pass'})
    if result['verdict'] != ('pass' if second == 'same' else 'unknown') or second != 'same' and 'ended while' not in result['reason']:
        yield f'{api} until {end}, second workload {second}: {result}'
    yield from (text for text in summary['findings'] if 'its baseline of' in text or 'The run ended too soon' in text)


@prop
def a_background_fault_hides_no_heal(t, run):
    """A delay lasts throughout the run. After a partition, the server comes back late or never."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 1:
        return
    back, s = random.Random(t.s['seed']).choice([5, 8, FOREVER]), copy.deepcopy(t.s)
    s.update(duration=14, script=[], workloads=[], faults=[], probes=[], impairments=[], expect=[], allow=[], busy_host=None)
    add_workload(s, 'http', ['c1'], 'n1', rate=10, timeout=0.5, connections='new')
    add_fault(s, 'delay', 0, 14, source='c1', target='n1', latency=0.005)
    add_fault(s, 'partition', 3, 2, sides=isolate(s, 'n1'))
    add_episode(s, 'errors', ['n1'], 3, back)
    summary = chaos.run_virtual(s)[1].summary
    found, bound = summary['recovery']['time_s'], summary['bounds'].get('recovery.time_s')
    expected, verdict = (at_least(0), 'unknown') if back == FOREVER else (near(back - 5, 0.6), 'pass')
    if not agrees(expected, found, bound) or summary['verdict'] != verdict:
        yield f"back at {back} s: recovery.time is {found}, and the verdict {summary['verdict']}"


def one_server(t, duration, **workload):
    """Returns a scenario with a harmless fault from 4 to 6 s."""
    s = emptied(t.s, duration=duration, roles=None)
    add_nodes(s, 1, 1)
    add_fault(s, 'delay', 4, 2, source='c1', target='n1', latency=0.001)
    add_workload(s, 'http', ['c1'], 'n1', max_clients=500, **workload)
    return s


@prop
def a_limit_between_two_requests_is_undecided(t, run):
    """The server comes back between two rare requests. A limit just above that time must not fail, nor one below it pass."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4:
        return
    rng = random.Random(t.s['seed'])
    s, late = one_server(t, 30, rate=rng.choice([1, 2]), timeout=0.2), uniform(rng, 5, 8)
    add_episode(s, 'errors', ['n1'], 4, 6 + late)
    limits = {f'{path} <= {late + margin:.3f}s': wrong for margin, wrong in ((0.03, 'fail'), (-0.03, 'pass'))
              for path in ('recovery.time', 'availability.heal_tail', 'availability.first_ack_everywhere')}
    s['expect'] = list(limits)
    for e in chaos.run_virtual(s)[1].summary['expectations']:
        if e['verdict'] == limits[e['expr']]:
            yield f"back {late} s after the heal: {e['expr']}: {e['verdict']}, found {e['found']}"


@prop
def fewer_errors_are_not_judged_worse(t, run):
    """All requests fail until 8 s after the heal, or only some."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 3:
        return
    for ratio in (1, 0.07):
        s = one_server(t, 20, rate=80)
        add_episode(s, 'errors', ['n1'], 4, 14, ratio=ratio)
        if (summary := chaos.run_virtual(s)[1].summary)['verdict'] != 'pass':
            yield f"at a ratio of {ratio}: {summary['verdict_reasons']}"


@prop
def a_slower_service_that_keeps_up_has_recovered(t, run):
    if t.s['family'] != 'comeback' or t.s['seed'] % 2:
        return
    s = one_server(t, 20, rate=10, arrival='poisson', timeout=5)
    add_episode(s, 'slow', ['n1'], 4, seconds=1.5)
    summary = chaos.run_virtual(s)[1].summary
    found = summary['recovery']['time_s'], summary['bounds'].get('recovery.time_s')
    if not agrees(one_of(between(0, 1.6), at_most(between(0, 1.6))), *found):
        yield f'recovery.time is {found}'


@prop
def a_slower_service_hides_no_stall(t, run):
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 7:
        return
    s = one_server(t, 46, rate=10, timeout=9)
    add_episode(s, 'slow', ['n1'], 4, 11, seconds=0.7)
    add_episode(s, 'slow', ['n1'], 11, 14, seconds=3.7)
    add_episode(s, 'slow', ['n1'], 14, seconds=0.7)
    if not agrees(near(8.7, 0.5), found := chaos.run_virtual(s)[1].summary['recovery']['time_s'], None):
        yield f'recovery.time is {found}'


@prop
def a_queue_that_grows_in_steps_is_no_recovery(t, run):
    """Of every 1.5 s, the server responds for 1 s, and so has two thirds of its goodput."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 1:
        return
    s = one_server(t, 20, rate=20, timeout=30)
    for i in range(15):
        add_episode(s, 'slow', ['n1'], 5.5 + i, 6.5 + i, seconds=0.5 * i + t.s['seed'] % 15 / 10)
    if (found := chaos.run_virtual(s)[1].summary['recovery']['time_s']) != 'never':
        yield f'recovery.time is {found}'


@prop
def requests_that_a_fault_has_missed_do_not_dilute_it(t, run):
    if t.s['family'] != 'comeback' or t.s['seed'] % 8 != 6:
        return
    s = one_server(t, 12, rate=20, timeout=5)
    add_episode(s, 'slow', ['n1'], seconds=1.5)
    if abs((due := chaos.run_virtual(s)[1].summary['phases'][1]['requests']) - 40) > 2:
        yield f'{due} requests count for a fault in which 40 were due'


@prop
def slow_successes_count_like_fast_errors(t, run):
    if t.real or t.s['family'] != 'comeback' or t.s['seed'] % 8 != 2:
        return
    s = emptied(t.s, duration=7)
    add_workload(s, 'http', ['c1'], 'n1', rate=30, clients=20, timeout=5)
    add_fault(s, 'delay', 5, 1, source='c1', target='n1', latency=0.02)
    add_episode(s, 'errors', ['n1'], ratio=0.2)
    add_episode(s, 'slow', ['n1'], seconds=2)
    found = chaos.run_virtual(s)[1].summary['requests']
    if abs(found['failed_excess'] - found['baseline_error_rate']) > 0.03:
        yield f"failed_excess is {found['failed_excess']}, but the error rate of the baseline is {found['baseline_error_rate']}"


@prop
def a_guard_that_is_true_at_the_end_does_not_pass(t, run):
    if t.s['family'] != 'web' or t.s['seed'] % 4 or run.summary['verdict'] != 'pass' or not failures_are_unambiguous(t):
        return
    for op, verdict in (('>=', 'unknown'), ('>', 'pass')):
        if (found := run.judge(guards=[f'requests.failed {op} {len(failed(t))}'])['verdict']) != verdict:
            yield f'with {op}, the verdict is {found}'


@prop
def clients_in_step_see_no_outage(t, run):
    """The clients of a closed loop all wait for a server that is always slow."""
    if t.s['family'] != 'comeback' or t.s['seed'] % 4 != 3:
        return
    s = emptied(t.s, duration=10)
    add_workload(s, 'http', ['c1'], 'n1', mode='closed', clients=20, think=0.001, timeout=5)
    add_episode(s, 'slow', ['n1'], seconds=1.2)
    summary = chaos.run_virtual(s)[1].summary
    if summary['verdict'] != 'pass':
        yield f"the verdict is {summary['verdict']}: {summary['verdict_reasons']}"


@prop
def phases_say_what_their_requests_saw(t, run):
    """A request that is due shortly before or after a window may belong to it."""
    if t.real or not failures_are_unambiguous(t) or t.s['impairments'] or len(t.faults) != 1 or len(fault_windows(t)) != 1:
        return
    start, end = fault_windows(t)[0]
    margin_s = 0.2 + max(o[-1].ended - o[0].due for o in operations(t))

    def rates(low, high, margin):
        """Returns the lowest and the highest error rate."""
        inner, outer = ([o for o in operations(t) if low + m <= o[0].due < high - m] for m in (margin, -margin))
        bad, good = (sum(served(o) == which for o in inner) for which in (False, True))
        return bad / max(1, len(outer)), 1 - good / max(1, len(outer))

    before = rates(-math.inf, start, margin_s)
    for row in run.summary['phases']:
        low, high = {'baseline': before, 'recovery': rates(end, math.inf, margin_s)}.get(row['window']) or rates(start, end, margin_s)
        reported = re.search(r'([\d.]+) % of the requests failed', row['change'] or '')
        if reported and not low - 0.001 <= float(reported[1]) / 100 <= high + 0.001:
            yield f"{row['change']} The error rate is {low:.3f} to {high:.3f}"
        if not reported and row['window'] != 'baseline' and low > before[1] + 0.011:
            yield f"at least {low:.3f} of the requests failed in {row['window']}, which says {row['change']}"
        rose = re.search(r'response time rose from .* to \D*([\d.]+) (m?s)', row['change'] or '')
        if rose and float(rose[1]) / {'s': 1, 'ms': 1000}[rose[2]] > margin_s - 0.19:
            yield f"{row['change']} No request took that long"


WORKLOAD = 'user/judge/analysis/workload/'
RECOVERY = 'user/judge/analysis/recovery/'
defect('requests: those never sent are no errors', WORKLOAD + 'requests.c', 'c->failed++;', 'c->failed += sent;',
       family='comeback', caught_by='requests.error_rate')
defect('latency: a timeout is an exact duration', WORKLOAD + 'latency.c', 'censored ? &d->censored : &d->complete',
       'censored ? &d->complete : &d->complete', family='web', caught_by='latency.intended_ms')
defect('recovery: two thirds of the goodput are enough', RECOVERY + 'recovery.h', '#define RECOVERED 0.9',
       '#define RECOVERED 0.5', family='comeback', caught_by='recovery.time_s')
defect('requests: a leader that refuses all writes is a replica', WORKLOAD + 'outcomes.c',
       '(o->cause == CAUSE_READ_ONLY || may_be_replica(c, o))', '(true || may_be_replica(c, o))',
       family='failover', caught_by='requests.declined')
defect('requests: a paused leader excuses the refusals of its followers', WORKLOAD + 'outcomes.c',
       'gap && gap->sent_ns <= o->return_ns', 'gap && !gap->sent_ns', family='returning_leader', caught_by='requests.declined')
defect('requests: errors during a fault count against the service', WORKLOAD + 'requests.c',
       'if (is_explained(t, x, recovery, &o))', 'if (is_explained(t, x, recovery, &o) && o.cause != CAUSE_ERROR_RESPONSE)',
       family='web', caught_by='requests.failed_excess')
defect('requests: a run does not say how many failed', 'user/judge/findings/requests.c', 'if (!failed)\n', 'if (!failed || f->a->requests.all.timed_out)\n',
       family='web', caught_by='finding requests.failed')
defect('recovery: a service that never came back has a recovery time', RECOVERY + 'cusum.c', 'if (is_still_down(&c, ',
       'if (!last && is_still_down(&c, ', family='comeback', caught_by='recovery.time_s')
defect('recovery: the next fault ends an outage', RECOVERY + 'recovery.c', 'b.v[i].down_ns >= TAIL_MIN_NS', 'b.v[i].down_ns < 0',
       family='repeated', caught_by='a_service_that_is_down_between_faults_never_recovered')
defect('requests: a wrong response during a fault passes', 'user/judge/verdict/evidence.c', 'return at->a->requests.wrong &&',
       'return !at &&', family='wrong_bodies', caught_by='a_wrong_response_fails_the_run')
defect('requests: clients that hang count only at their timeout', RECOVERY + 'bins.c',
       'o->scheduled_ns > FINAL_NS / 2', 'o->scheduled_ns > FINAL_NS * 9', family='comeback',
       caught_by='clients_that_hang_beyond_the_run_have_not_recovered')
defect('requests: a run may end while they fail', 'user/judge/analysis/workload/requests.c',
       '(ends_failing(h, t, x, recovery) ||', '((0 && ends_failing(h, t, x, recovery)) ||', family='comeback',
       caught_by='a_run_that_ends_while_requests_fail_does_not_pass')
