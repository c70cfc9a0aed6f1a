# SPDX-License-Identifier: GPL-2.0-only
"""
One server of the test service. It does no I/O, so the same code runs in virtual time and on sockets.

Its inputs are `request(request, reply)`, `receive(peer, message)` and timers. Everything else goes through `env`:

    env.now                          run time in seconds
    env.after(delay, function, *a)   a timer
    env.send(peer, message)          a datagram, which may be lost; a message is a list that JSON can encode
    env.call(peer, request, timeout, done)
                                     an HTTP request; done(status) gets None if there is no response
    env.log(kind, **fields)          an entry of the truth; env adds `t` and `node`
    env.exit(status)                 ends the process

A request has `api` ('kv' or 'http'), `op`, `workload` and `value`. A reply is `reply(status, value)`, where the status
is 'ok', 'none' or 'fail' on the key-value API, and a number on the HTTP API.

Log:
    start                                             the process has started, or was restarted
    request   api, op, workload, value               a request has arrived
    response  the same, and received, status, result  its response was sent
    exit      status                                  the process exits by itself

Episodes:
    crash     status                                  the process exits at `from`
"""
import random

from service.frontend import Frontend
from service.leadership import Leadership
from service.proxy import Proxy
from service.store import Store


class Node:
    def __init__(self, name, scenario, env, past=()):
        """`past` is what this node logged before it was killed. It stands for its disk."""
        self.name, self.scenario, self.env = name, scenario, env
        self.peers = [n for n in scenario['servers'] if n != name]
        self.rng = random.Random(f"{scenario['seed']} {name} {len(past)}")
        self.script = {}
        for episode in scenario['script']:
            if name in episode['nodes']:
                self.script.setdefault(episode['what'], []).append(episode)
        env.log('start')
        self.leadership = Leadership(self)
        self.store = Store(self, past)
        self.frontend = Frontend(self)
        self.proxy = Proxy(self)
        self.messages = {'entries': self.store.on_entries, 'received': self.store.on_received}
        for episode in self.episodes('crash'):
            if episode['from'] >= env.now:
                self.at(episode['from'], self.crash, episode['status'])

    def episodes(self, what):
        return self.script.get(what, ())

    def active(self, what, request=None):
        """Returns the episode that applies now. One with `api`, `op` or `workload` applies only to such requests."""
        for episode in self.script.get(what, ()):
            if not episode['from'] <= self.env.now < episode['to']:
                continue
            if request and any(episode.get(k, request[k]) != request[k] for k in ('api', 'op', 'workload')):
                continue
            if 'ratio' not in episode or self.rng.random() < episode['ratio']:
                return episode
        return None

    def at(self, time, function, *args):
        self.env.after(max(0, time - self.env.now), function, *args)

    def crash(self, status):
        self.env.log('exit', status=status)
        self.env.exit(status)

    def receive(self, peer, message):
        self.messages[message[0]](peer, *message[1:])

    def request(self, request, reply):
        op, env = request['op'], self.env
        # Role probes and final reads observe the service, and are no part of its load.
        if op == 'role':
            return self.leadership.role(reply)
        if op == 'list':
            return self.store.list(request, reply)
        received = env.now
        env.log('request', **request)

        def respond(status, result=None):
            env.log('response', received=received, status=status, result=result, **request)
            reply(status, result)

        return self.frontend.accept(request, respond)

    def execute(self, request, respond):
        """Performs a request that has passed the front end."""
        if request['api'] == 'kv':
            self.store.execute(request, respond)
        elif episode := self.active('proxy', request):
            self.proxy.forward(episode, respond)
        elif self.active('wrong', request):
            respond(200, 'wrong')
        else:
            respond(200, 'right')
