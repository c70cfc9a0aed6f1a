# SPDX-License-Identifier: GPL-2.0-only
"""A model of the role probes and the health probes of chaos."""
from scenario import HTTP_PORT
from virtual.network import Connection
from virtual.world import ns

RESOURCE = 'service'
ROLE_RTT, ROLE_TIMEOUT = 300e-6, 0.5
ROLE = {'op': 'role'}
ERRORS = {'timeout': 'no response within the timeout', 'connection': 'Connection refused', 'error_response': 'status 500',
          'wrong_response': 'the response matches no pattern'}


class RoleProbe:
    """It runs in its node, so no fault of the network affects it."""

    def __init__(self, world, node):
        self.world, self.node, self.every = world, node, world.s['roles']
        self.role = None
        self.waiting = None  # when the probe was sent that a paused server has not responded to
        world.at(world.rng('role ' + node).random() * 0.01, self.send)

    def send(self):
        if not self.world.observing:
            return
        process = self.world.processes[self.node]
        self.sent = self.world.now
        if not process.alive:
            self.fail('connection')
        elif process.held is not None:
            self.waiting = self.sent
            process.run(self.on_resume, process, self.sent)
            self.world.after(ROLE_TIMEOUT, self.on_timeout, self.sent)
        else:
            process.node.request(ROLE, self.record)

    def on_resume(self, process, sent):
        if self.waiting == sent:
            self.waiting = None
            process.node.request(ROLE, self.record)

    def on_timeout(self, sent):
        if self.waiting == sent:
            self.waiting = None
            self.fail('timeout')

    def fail(self, cause):
        self.record('error', None, cause=cause, error=ERRORS[cause])

    def record(self, role, epoch, **error):
        world = self.world
        received = world.now + ROLE_RTT
        world.record('role', received, resource=RESOURCE, node=self.node, send_ns=ns(self.sent), recv_ns=ns(received),
                     role=role, claim=role == 'leader', epoch=epoch, leader=None, **error)
        if self.role not in (None, role):
            world.record('role_change', received, resource=RESOURCE, node=self.node, epoch=epoch,
                         **{'from': self.role, 'to': role})
        self.role = role
        world.at(max(self.sent + self.every, received), self.send)


class HealthProbe:
    def __init__(self, world, spec):
        self.world, self.spec = world, spec
        self.connection = None
        world.at(0.02, self.send)

    def send(self):
        world, spec = self.world, self.spec
        if world.now >= world.s['duration']:
            return
        self.sent = world.now
        self.connection = Connection(world, spec['node'], spec['target'], HTTP_PORT)
        self.connection.exchange({'api': 'http', 'op': 'health', 'workload': spec['name'], 'value': None},
                                 self.on_response)
        world.after(spec['timeout'], self.on_timeout, self.connection)

    def on_timeout(self, connection):
        if connection is self.connection:
            self.end('timeout')

    def on_response(self, status, body):
        self.end('connection' if status is None else 'error_response' if status != 200 else
                 'wrong_response' if body != 'right' else None, status)

    def end(self, cause, status=None):
        world, spec = self.world, self.spec
        self.connection.close()
        self.connection = None
        if world.observing:
            world.truth.probes[spec['name']].append((self.sent, world.now, cause))
        world.record('probe', probe=spec['name'], node=spec['node'], send_ns=ns(self.sent), good=not cause,
                     **({'cause': cause, 'error': ERRORS[cause]} if cause else {}), **({'status': status} if status else {}))
        world.at(max(self.sent + spec['every'], world.now), self.send)


def start(world):
    s = world.s
    world.header['resources'] = []
    if s['roles']:
        world.header['resources'].append({'resource': RESOURCE, 'system': 'truth', 'nodes': s['servers'],
                                          'every_ns': ns(s['roles'])})
        for node in s['servers']:
            RoleProbe(world, node)
    world.header['probes'] = [{'name': p['name'], 'nodes': [p['node']], 'failures': p['failures'], 'successes': 0,
                               'every_ns': ns(p['every']), 'until_ns': ns(s['duration'])} for p in s['probes']]
    for spec in s['probes']:
        HealthProbe(world, spec)
