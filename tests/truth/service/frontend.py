# SPDX-License-Identifier: GPL-2.0-only
"""
What happens to a request of either API before it is performed: errors, latency, hangs, and a queue.

`scenario['queue']`, if it is set, is {workers, seconds, limit}: each request occupies a worker for that long, also if
its client has given up. A request that finds `limit` others waiting is refused. With `ramp`, which is [from, to], the
service time grows to `seconds` in that time.

Log:
    queue    length     the number of waiting requests has changed

Episodes, each optionally with `ratio`, `api`, `op` and `workload`:
    errors   status     the request is refused; the status is for the HTTP API
    limit    rate, burst  a token bucket admits it, or else it gets the status 429
    stall               it waits until the episode ends, as in a garbage collection
    slow     seconds    it takes that much longer; with `sigma`, that is the median of a log-normal distribution
    hang                it gets no response, and has no effect
    silent              it is performed, but gets no response
    wrong               an HTTP response has the status 200 and the wrong body
"""
from collections import deque


class Frontend:
    def __init__(self, node):
        self.node, self.env = node, node.env
        self.queue = node.scenario['queue']
        self.waiting = deque()
        self.busy = 0
        self.bucket_full_at = 0

    def accept(self, request, respond):
        node = self.node
        if node.active('hang', request):
            return
        if episode := node.active('errors', request):
            self.refuse(request, respond, episode.get('status', 500))
            return
        if (episode := node.active('limit', request)) and not self.take_token(episode['rate'], episode['burst']):
            self.refuse(request, respond, 429)
            return
        if node.active('silent', request):
            respond = ignore
        if episode := node.active('stall', request):
            node.at(episode['to'], self.enqueue, request, respond)
        elif episode := node.active('slow', request):
            factor = node.rng.lognormvariate(0, episode['sigma']) if 'sigma' in episode else 1
            self.env.after(episode['seconds'] * factor, self.enqueue, request, respond)
        else:
            self.enqueue(request, respond)

    def take_token(self, rate, burst):
        full_at = max(self.bucket_full_at, self.env.now) + 1 / rate
        if admitted := full_at - self.env.now <= burst / rate:
            self.bucket_full_at = full_at
        return admitted

    @staticmethod
    def refuse(request, respond, status):
        respond(status if request['api'] == 'http' else 'fail')

    def service_time(self):
        start, end = self.queue.get('ramp', (-2, -1))
        return self.queue['seconds'] * min(1, max(0.01, (self.env.now - start) / (end - start)))

    def enqueue(self, request, respond):
        if not self.queue:
            self.node.execute(request, respond)
        elif self.busy < self.queue['workers']:
            self.busy += 1
            self.env.after(self.service_time(), self.finish, request, respond)
        elif len(self.waiting) < self.queue['limit']:
            self.waiting.append((request, respond))
            self.env.log('queue', length=len(self.waiting))
        else:
            self.refuse(request, respond, 503)

    def finish(self, request, respond):
        self.node.execute(request, respond)
        if self.waiting:
            self.env.after(self.service_time(), self.finish, *self.waiting.popleft())
            self.env.log('queue', length=len(self.waiting))
        else:
            self.busy -= 1


def ignore(*_):
    pass
