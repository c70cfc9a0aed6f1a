# SPDX-License-Identifier: GPL-2.0-only
"""A model of the clients of chaos (user/observe/workload). A workload with `pauses` stands for a command of the user."""
import math
from collections import Counter, defaultdict, deque

from scenario import HTTP_PORT, KV_PORT
from truth import Attempt, is_resent
from virtual.network import Connection
from virtual.world import ns

START = 0.02  # the clients start a little after run time 0
LATENESS = 50e-6
MAX_CLIENTS = 1000
BUDGET_TOKENS = 10
RETRY_AFTER_END = 3
ERRORS = {'not_sent': 'not sent: the client was still waiting for earlier responses',
          'timeout': 'no response within the timeout', 'connection': 'Connection refused', 'error_response': 'refused',
          'stalled': 'the client got no CPU time', 'read_only': 'follower'}
SUB_BITS = 7  # of the histograms in lib/algo/hist.h


def bucket(seconds):
    shift = max(0, ns(seconds).bit_length() - SUB_BITS - 1)
    return (shift << SUB_BITS) + (ns(seconds) >> shift)


class Workload:
    def __init__(self, world, spec):
        self.world, self.spec = world, spec
        self.rng = world.rng(spec['name'])
        self.start = max(START, spec['more'].get('at', 0))
        self.until = min(world.s['duration'], spec['more'].get('at', 0) + spec['more'].get('for', math.inf))
        self.clients = [Client(self, i, spec['nodes'][i % len(spec['nodes'])]) for i in range(spec['clients'])]
        self.added = {node: [] for node in spec['nodes']}  # idle clients that an open-loop workload has added
        self.backlog = {node: deque() for node in spec['nodes']}
        self.size = len(self.clients)
        self.operations = self.values = self.in_flight = 0
        self.failures = defaultdict(lambda: deque(maxlen=16))  # by node: of its last attempts
        self.waiting = {}  # by client: when its retry is due
        self.last_acked = None
        self.tokens = 0
        self.counts = Counter()
        self.times = {'lateness_ns': [], 'intended_ns': [], 'service_ns': []}
        start, end = (world.s.get('busy_host') or {}).get('stall', (0, 0))
        if start < end < world.s['duration']:
            world.at(end, lambda: world.record('stall', workload=spec['name'], from_ns=ns(start)))
        if spec['mode'] == 'open':
            world.at(self.start, self.arrive)
        else:
            for client in self.clients:
                self.think(client, self.start)

    def describe(self):
        """Returns its entry in the event "run"."""
        w, retry = self.spec, self.spec['retry']
        if 'pauses' in w:
            return {'name': w['name'], 'system': 'command', 'check': 'none', 'nodes': w['nodes'], 'command': True}
        pace = ({'rate_per_s': float(w['rate']), 'arrival': w['arrival']} if w['mode'] == 'open' else
                {'think_ns': ns(w['think'])})
        return {'name': w['name'], 'system': 'http' if w['api'] == 'http' else 'truth',
                'check': 'none' if w['api'] == 'http' else 'set', 'nodes': w['nodes'], 'clients': w['clients'],
                'mode': w['mode'], 'reads': float(w['reads']), 'timeout_ns': ns(w['timeout']),
                'retry': {'policy': retry['policy'], 'delay_ns': ns(retry['delay']), 'base_ns': ns(retry['base']),
                          'cap_ns': ns(retry['cap']), 'attempts': retry['attempts'], 'budget': float(retry['budget'])},
                'connections': w['connections'], 'target': w['target'], 'ordered': False, **pace,
                **({'writes': True, 'method': w['more']['method']} if w['more'].get('method', 'GET') != 'GET' else {}),
                **({'not_leader': True} if self.world.s.get('followers') else {}),
                **{key + '_ns': ns(w['more'][key]) for key in ('at', 'for') if key in w['more']}}

    def running(self):
        return self.world.now < self.until

    def next_operation_id(self):
        self.operations += 1
        self.tokens = min(BUDGET_TOKENS, self.tokens + self.spec['retry']['budget'])
        return self.operations - 1

    def think(self, client, since):
        self.world.at(since + self.rng.expovariate(1) * self.spec['think'], self.wake, client)

    def wake(self, client):
        if self.running():
            client.begin(self.next_operation_id(), self.world.now)

    def arrive(self):
        if not self.running():
            return
        for start, end in self.spec.get('pauses', ()):
            if start <= self.world.now < end:
                self.start = end - self.operations / self.spec['rate']
                self.world.at(end + LATENESS, self.arrive)
                return
        w, now, operation = self.spec, self.world.now, self.next_operation_id()
        client = self.clients[operation % len(self.clients)]
        if not client.busy:
            client.begin(operation, now)
        elif self.added[client.node]:
            self.added[client.node].pop().begin(operation, now)
        elif self.size < w['more'].get('max_clients', MAX_CLIENTS):
            self.size += 1
            Client(self, self.size - 1, client.node).begin(operation, now)
        else:
            self.backlog[client.node].append((operation, now))
        self.world.at(self.start + self.operations / w['rate'] if w['arrival'] == 'even' else
                      now + self.rng.expovariate(w['rate']), self.arrive)

    def release(self, client):
        """The client has finished an operation."""
        client.busy = False
        if self.spec['mode'] == 'closed':
            self.think(client, self.world.now)
            return
        backlog = self.backlog[client.node]
        while backlog:
            operation, due = backlog.popleft()
            if self.running() and self.world.now - due <= self.spec['timeout']:
                client.begin(operation, due)
                return
            attempt = client.first_attempt(operation, due)
            attempt.outcome, attempt.cause = 'fail', 'not_sent'
            self.record(attempt)
        if client.index >= len(self.clients):
            self.added[client.node].append(client)

    def choose(self):
        """Returns the next operation and its value."""
        if self.spec['api'] == 'http':
            return 'request', None
        if self.rng.random() < self.spec['reads'] and self.last_acked is not None:
            return 'read', self.last_acked
        self.values += 1
        return 'add', self.values - 1

    def backoff(self, attempt):
        """Returns the delay until the next attempt, or None if there is none."""
        retry = self.spec['retry']
        if retry['policy'] == 'none' or attempt.outcome == 'ok':
            return None
        if attempt.number + 1 >= retry['attempts']:
            self.counts['exhausted'] += 1
            return None
        if retry['budget']:
            if self.tokens < 1:
                self.counts['over_budget'] += 1
                return None
            self.tokens -= 1
        limit = min(retry['cap'], retry['base'] * 2 ** min(attempt.number, 60))
        return {'immediate': 0, 'fixed': retry['delay'], 'exponential': limit,
                'full-jitter': limit * self.rng.random()}[retry['policy']]

    def may_retry(self, node, due):
        end = self.world.s['duration']
        return due < end or due <= end + RETRY_AFTER_END and (self.running() or sum(self.failures[node]) <= 12)

    def is_busy(self):
        return self.in_flight or any(self.may_retry(client.node, due) for client, due in self.waiting.items())

    def lateness(self):
        busy = self.world.s.get('busy_host')
        seconds = LATENESS + (self.rng.expovariate(1 / busy['lateness']) if busy else 0)
        self.times['lateness_ns'].append(seconds)
        self.world.truth.lateness.append(seconds)
        return seconds

    def is_stalled(self, since):
        busy = self.world.s.get('busy_host')
        return busy and busy['stall'][0] <= since < busy['stall'][1]

    def record(self, a):
        a.ended = self.world.now
        self.world.truth.attempts.append(a)
        event = {'workload': a.workload, 'client': a.client, 'node': a.node, 'op': a.op, 'intent': a.operation,
                 'value': a.value, 'intended_ns': ns(a.due), 'invoke_ns': ns(a.sent), 'return_ns': ns(a.ended),
                 'outcome': a.outcome}
        if a.number:
            event['attempt'] = a.number
        if a.cause:
            event.update(cause=a.cause, error=f'status {a.status}' if a.status else ERRORS[a.cause])
        elif a.op == 'read':
            event['found'] = a.found
        if a.status:
            event['status'] = a.status
        if a.connected and a.op == 'request':
            event['conn'] = True
        if is_resent(self.world.s, a.op, a.value) and a.sent is not None:
            event['resent'] = 1
        self.world.record('op', **event)
        self.counts['late' if a.sent is None else 'attempts'] += 1
        if a.outcome == 'ok':
            self.times['intended_ns'].append(a.ended - a.due)
            self.times['service_ns'].append(a.ended - a.sent)

    def record_load(self):
        def quantiles(times):
            times = sorted(times)
            return {'n': len(times), **{name: ns(times[math.ceil(q * len(times)) - 1]) if times else None for name, q in
                                        (('p50', .5), ('p90', .9), ('p99', .99), ('p999', .999), ('max', 1))}}

        if 'pauses' in self.spec:
            own = [a for a in self.world.truth.attempts if a.workload == self.spec['name']]
            times = {'from_ns': ns(min(a.due for a in own)), 'to_ns': ns(self.world.now)} if own else {}
            self.world.record('command', workload=self.spec['name'], status=0, interrupted=False, **times)
        histogram = sorted(Counter(map(bucket, self.times['lateness_ns'])).items())
        self.world.record('load', workload=self.spec['name'], intents=self.operations,
                          lateness_counts=[x for pair in histogram for x in pair],
                          **{k: self.counts[k] for k in ('attempts', 'late', 'over_budget', 'exhausted')},
                          **{k: quantiles(v) for k, v in self.times.items()})


class Client:
    def __init__(self, workload, index, node):
        self.workload, self.world, self.spec = workload, workload.world, workload.spec
        self.index, self.node, self.server = index, node, self.spec['target'] or node
        self.busy = False
        self.connection = self.attempt = None

    def first_attempt(self, operation, due):
        return Attempt(self.spec['name'], self.index, self.node, self.server, *self.workload.choose(), operation, 0, due)

    def begin(self, operation, due):
        self.busy = True
        self.workload.in_flight += 1
        self.world.after(self.workload.lateness(), self.send, self.first_attempt(operation, due))

    def send(self, a):
        w = self.spec
        self.attempt, a.sent = a, self.world.now
        if not self.connection or self.connection.closed:
            self.connection = Connection(self.world, self.node, self.server, KV_PORT if w['api'] == 'kv' else HTTP_PORT)
            a.connected = True
        self.connection.exchange({'api': w['api'], 'op': a.op, 'workload': a.workload, 'value': a.value},
                                 self.on_response)
        self.world.after(w['timeout'], self.on_timeout, a)

    def on_timeout(self, a):
        if self.attempt is a:
            self.no_response('stalled' if self.workload.is_stalled(a.sent) else 'timeout')

    def no_response(self, cause):
        self.attempt.outcome, self.attempt.cause = 'unknown' if self.connection.established else 'fail', cause
        self.connection.close()
        self.end()

    def on_response(self, status, body):
        a = self.attempt
        if self.workload.is_stalled(a.sent):
            return
        if status is None:
            self.no_response('connection')
            return
        if a.op == 'request':
            a.status = status
        if status == 'follower':
            a.outcome, a.cause = 'fail', 'read_only'
        elif not self.is_success(status):
            a.outcome, a.cause = 'fail', 'error_response'
        elif body == 'wrong' and 'ok' in self.spec['more']:
            a.outcome, a.cause = 'fail', 'wrong_response'
        elif a.op == 'read':
            a.found = status == 'ok'
        elif a.op == 'add':
            self.workload.last_acked = a.value
        if self.spec['connections'] == 'new':
            self.connection.close()
        self.end()

    def is_success(self, status):
        return status != 'fail' if self.spec['api'] == 'kv' else 200 <= status <= 399 or status == self.spec.get('expect_status')

    def end(self):
        a, self.attempt = self.attempt, None
        self.workload.record(a)
        self.workload.in_flight -= 1
        if self.workload.running():
            self.workload.failures[self.node].append(a.outcome != 'ok')
        delay = self.workload.backoff(a)
        if delay is None or not self.workload.may_retry(self.node, self.world.now + delay):
            self.workload.release(self)
        else:
            self.workload.waiting[self] = self.world.now + delay
            self.world.after(delay, self.retry, a)

    def retry(self, a):
        if not self.workload.may_retry(self.node, self.workload.waiting.pop(self)):
            self.workload.release(self)
            return
        self.workload.in_flight += 1
        self.world.after(self.workload.lateness(), self.send,
                         Attempt(a.workload, a.client, a.node, a.server, a.op, a.value, a.operation, a.number + 1, a.due))
