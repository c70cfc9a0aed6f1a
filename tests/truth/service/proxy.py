# SPDX-License-Identifier: GPL-2.0-only
"""
An HTTP request that needs a response from another server.

Log:
    call     upstream, attempt     a request was sent upstream, on a new connection; attempts count from 0
    called   upstream, began, ok   it has ended

Episodes:
    proxy    upstream, timeout, attempts, and
             then     what follows if all attempts fail: 'error' (502), 'fallback' (200), 'exit', or 'stuck' (502 for ever)
"""


class Proxy:
    def __init__(self, node):
        self.node, self.env = node, node.env
        self.stuck = False

    def forward(self, episode, respond, attempt=0):
        env, upstream, began = self.env, episode['upstream'], self.env.now

        def done(status):
            env.log('called', upstream=upstream, began=began, ok=status == 200)
            if status == 200:
                respond(200, 'right')
            elif attempt + 1 < episode['attempts']:
                self.forward(episode, respond, attempt + 1)
            else:
                self.give_up(episode['then'], respond)

        if self.stuck:
            respond(502)
            return
        env.log('call', upstream=upstream, attempt=attempt)
        env.call(upstream, {'api': 'http', 'op': 'upstream', 'workload': self.node.name, 'value': None},
                 episode['timeout'], done)

    def give_up(self, then, respond):
        if then == 'exit':
            self.node.crash(1)
        elif then == 'fallback':
            respond(200, 'right')
        else:
            self.stuck = then == 'stuck'
            respond(502)
