# SPDX-License-Identifier: GPL-2.0-only
"""
With real packets: the record of the clients and probes agrees with what the servers saw, and the faults were on the wire.
The models in virtual/ have to pass the same checks, in every tenth scenario.
"""
import math
from collections import defaultdict, namedtuple

import scenario
from compare import prop
from truth import active, fact, fault_windows, operations

# `status` is what the client says it received, or None. `arrived` is False if it says that the request never left.
Exchange = namedtuple('Exchange', 'sent ended timeout status cause arrived source')
ERROR = 'an error'


def checked(t):
    return t.real or t.s['seed'] % 10 == 0


def status_of(a):
    if a.op == 'request' or a.cause not in (None, 'error_response'):
        return a.status
    return 'fail' if a.cause else 'none' if a.found is False else 'ok'


@fact
def exchanges(t):
    """Returns what the clients and probes have recorded, by (server, workload, op, value)."""
    found, timeouts = defaultdict(list), {w['name']: w['timeout'] for w in t.workloads()}
    for a in t.attempts:
        if a.sent is not None:
            found[a.server, a.workload, a.op, a.value].append(Exchange(
                a.sent, a.ended, timeouts[a.workload], status_of(a), a.cause,
                a.outcome != 'fail' or a.cause not in ('timeout', 'connection'), a.node))
    for p in t.s['probes']:
        for sent, ended, cause in t.probes[p['name']]:
            status = {None: 'right', 'wrong_response': 'wrong', 'error_response': ERROR}.get(cause)
            found[p['target'], p['name'], 'health', None].append(
                Exchange(sent, ended, p['timeout'], status, cause, True, p['node']))
    return found


def logged(t, kind):
    """Omits the samples of replicas. Their client numbers follow those of the workload's clients."""
    found, clients = defaultdict(list), {w['name']: w['more'].get('max_clients', w['clients']) for w in t.workloads('kv')}
    for e in t.entries(kind):
        if not hasattr(e, 'client') or e.client < clients[e.workload]:
            found[e.node, e.workload, e.op, e.value].append(e)
    return found


def logged_status(e):
    return e.status if e.op != 'health' else e.result if e.status == 200 else ERROR


def disturbed(t, start, end):
    """Returns whether a fault or an exit may have kept a packet from arriving in this time."""
    # TCP backs off, so a fault has effects for about as long again. A window that begins meanwhile prolongs the backoff.
    since, until = 0, -math.inf
    for a, b in sorted(fault_windows(t)):
        since = since if a < until else a
        until = max(until, 2 * b - since + 1)
        if a - t.slack < end and start < until + t.slack:
            return True
    return any(e.t < end + t.slack for e in t.entries('exit'))


def assign(x, responses, taken, tried):
    """Assigns a response to the exchange, by bipartite matching with augmenting paths."""
    fits = [i for i, e in enumerate(responses)
            if x.sent - 1e-6 <= e.received and e.t <= x.ended + 1e-6 and logged_status(e) == x.status]
    for i in sorted(fits, key=lambda i: i in taken):
        if i not in tried:
            tried.add(i)
            if i not in taken or assign(taken[i], responses, taken, tried):
                taken[i] = x
                return True
    return False


@prop
def recorded_responses_were_sent(t, _):
    """And the other way round: a response that was sent in time, and was hit by no fault, is recorded."""
    if not checked(t):
        return
    responses = logged(t, 'response')
    for key, recorded in exchanges(t).items():
        taken = {}
        for x in sorted((x for x in recorded if x.status), key=lambda x: (x.ended, -x.sent)):
            if not assign(x, responses[key], taken, set()):
                yield f'{key}: the server sent no response for {x}'
        unused = [e for i, e in enumerate(responses[key]) if i not in taken]
        timeout = recorded[0].timeout
        stalls = [a for a in t.attempts if a.cause == 'stalled'] if unused else []  # such a client reads no response
        for e in unused:
            if e.t - e.received < timeout - 2 * t.slack - 0.001 and e.t < t.s['duration'] - t.slack and \
                    not disturbed(t, e.received - timeout, e.received + timeout) and \
                    not any(a.sent is not None and a.sent <= e.t <= a.ended for a in stalls):
                yield f'{key}: the response at {e.t:.3f} s is not recorded'


@prop
def recorded_requests_were_received(t, _):
    """No request arrives that was not recorded, or that is recorded as certainly not sent."""
    if not checked(t):
        return
    requests = logged(t, 'request')
    # libcurl repeats a request if it finds that a connection was closed.
    repeats = len(t.entries('killed', 'exit')) * sum(w['clients'] for w in t.workloads('http'))
    for key in requests.keys() | exchanges(t).keys():
        if key[2] == 'upstream':
            continue
        recorded = exchanges(t).get(key, [])
        arrived = [e for e in requests[key] if e.t < t.s['duration'] - 1 or key[2] != 'health']
        # A final read looks for one missing value if its list may be only a page, and has no record of its own for that.
        arrived = [e for e in arrived if e.t < t.end or key[2] != 'read']
        least = sum(not disturbed(t, x.sent, x.ended) and x.timeout > t.slack for x in recorded)
        most = sum(x.arrived for x in recorded) + repeats * (key[2] == 'request')
        if len(requests[key]) < least or len(arrived) > most:
            yield f'{key}: {len(requests[key])} requests arrived, but the record has {least} to {most}'


@prop
def timeouts_take_their_time(t, _):
    """A real client may wait for a CPU while the processes that measure the slack do not. That delays only some timeouts."""
    if not checked(t):
        return
    late = [(x.ended - x.sent - x.timeout, key, x) for key, recorded in exchanges(t).items() for x in recorded if x.cause == 'timeout']
    yield from (f'{key}: {x}' for by, key, x in late if not -0.002 <= by <= t.slack + 0.002 + t.real * 0.25)
    if len(late) >= 5 and sum(by > t.slack + 0.002 for by, _, _ in late) > len(late) / 2:
        yield f'most of {len(late)} timeouts are late'


@prop
def stalled_clients_do_nothing(t, _):
    """A workload has a worker for each node, and the event does not say which of them was stalled."""
    for workload, start, end in t.stalls:
        attempts = [a for a in t.attempts if a.workload == workload]
        working = {a.node for a in attempts if a.sent is not None and start + 1e-3 < a.sent < end - 1e-3 and a.outcome == 'ok'}
        if working and working == {a.node for a in attempts}:
            yield f'{workload}: all its workers sent requests during the stall from {start:.3f} s to {end:.3f} s'


@prop
def every_due_operation_is_recorded(t, run):
    if not checked(t) or run.summary['status'] != 'complete':
        return
    for w in t.workloads():
        due = sorted(o[0].due for o in operations(t) if o[0].workload == w['name'])
        if w['mode'] != 'open' or w['arrival'] != 'even' or 'pauses' in w:
            continue
        step = 1 / w['rate']
        yield from (f"{w['name']}: nothing is due between {a:.3f} s and {b:.3f} s" for a, b in zip(due, due[1:])
                    if b - a > 1.01 * step and b < t.s['duration'] - t.slack)
        # The clients start when the host lets them, but the numbers show whether the first operations are missing.
        numbers = sorted(o[0].operation for o in operations(t) if o[0].workload == w['name'])
        if numbers[:1] != [0]:
            yield f"{w['name']}: the first operations have the numbers {numbers[:3]}"
        if not due or due[-1] < active(t, w)[1] - step - t.slack - 0.001:
            yield f"{w['name']}: the operations are due from {due[:1]} to {due[-1:]}"


@prop
def partitions_are_on_the_wire(t, _):
    """Nothing crosses a partition in any of its windows, unless the record says that the run was impaired."""
    if not checked(t) or t.s['impairments']:
        return
    crossed = [(e.t - t.slack, e.t, (e.peer, e.node)) for e in t.entries('received')]
    crossed += [(x.sent, x.ended, (x.source, key[0])) for key, recorded in exchanges(t).items() for x in recorded if x.status]
    # A packet that is delayed, or that waits for a paused process, has crossed earlier.
    if any(f['kind'] in ('delay', 'pause') for f in t.s['faults']):
        crossed = crossed[len(t.entries('received')):]
    for name, f in t.faults.items():
        if f.spec['kind'] == 'partition' and not f.spec['no_hits']:
            edges = scenario.edges(f.spec)
            yield from (f'{name}: a packet crossed {edge} at {last:.3f} s' for first, last, edge in crossed if edge in edges and
                        any(start + t.slack < first and last < end - t.slack for start, end in f.windows))
