# SPDX-License-Identifier: GPL-2.0-only
"""The clock, the record and the server processes of a run in virtual time."""
import heapq
import itertools
import random
from types import SimpleNamespace

from service.node import Node
from truth import Truth


def ns(seconds):
    return None if seconds is None else round(seconds * 1e9)


class World:
    def __init__(self, scenario):
        self.s = scenario
        self.truth = Truth(scenario)
        self.now = 0.0
        self.timers, self.order = [], itertools.count()
        self.events = []
        self.header = {}  # more fields of the event "run"
        self.footer = {}  # more fields of the event "end"
        self.recorder = {}  # more fields of its member "recorder"
        self.observing = True  # until the last final read
        self.network = None
        self.processes = {}

    def rng(self, name):
        return random.Random(f"{self.s['seed']} {name}")

    def at(self, time, function, *args):
        heapq.heappush(self.timers, (time, next(self.order), function, args))

    def after(self, delay, function, *args):
        heapq.heappush(self.timers, (self.now + delay, next(self.order), function, args))

    def run_until(self, time):
        timers, pop = self.timers, heapq.heappop
        while timers and timers[0][0] <= time:
            self.now, _, function, args = pop(timers)
            function(*args)
        self.now = max(self.now, time)

    def record(self, type_, at=None, /, **fields):
        """Appends an event to events.jsonl."""
        if self.observing:
            self.events.append({'t_ns': round((self.now if at is None else at) * 1e9), 'type': type_, **fields})


class Process:
    """The `env` of a node, from its start until it exits or is killed."""

    def __init__(self, world, name):
        self.world, self.name = world, name
        self.alive = True
        self.held = None  # while it is paused: the calls that wait
        world.processes[name] = self
        self.node = Node(name, world.s, self, [e for e in world.truth.log if e.node == name])

    @property
    def now(self):
        return self.world.now

    def run(self, function, *args):
        if self.held is not None:
            self.held.append((function, args))
        elif self.alive:
            function(*args)

    def after(self, delay, function, *args):
        self.world.after(delay, self.run, function, *args)

    def send(self, peer, message):
        self.world.network.datagram(self.name, peer, message)

    def call(self, peer, request, timeout, done):
        self.world.network.call(self.name, peer, request, timeout, lambda status: self.run(done, status))

    def log(self, kind, **fields):
        self.world.truth.log.append(SimpleNamespace(t=self.world.now, node=self.name, kind=kind, **fields))

    def exit(self, status):
        self.end('exited', f'exit status {status}', status=status)

    def kill(self, fault):
        if self.alive:
            self.log('killed')
            self.end('ended', 'signal SIGKILL', signal='SIGKILL', fault=fault)

    def end(self, event, text, **how):
        self.alive, self.held = False, None
        self.world.record('node', node=self.name, event=event, command='server', status=text)
        self.world.record('server_exit', node=self.name, command='server', last='', **how)
        self.world.network.reset_connections(self)

    def pause(self):
        if self.alive and self.held is None:
            self.log('paused')
            self.held = []

    def resume(self):
        if self.held is not None:
            self.log('resumed')
            held, self.held = self.held, None
            for function, args in held:
                self.run(function, *args)
