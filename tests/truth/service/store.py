# SPDX-License-Identifier: GPL-2.0-only
"""
The key-value API: for each workload a collection of values, which is replicated asynchronously.

Each node numbers the changes that it accepts, and sends them to every peer until the peer has confirmed them.

Log:
    accept   change                            a change [workload, value, copies] is to be replicated from this node
    apply    workload, value, copies, origin   this replica has that many more copies of the value; negative: fewer.
                                               `origin` is the peer that sent the change, or None

Episodes, each optionally with `ratio` and `workload`:
    lag      seconds    changes that this node accepts are sent that much later; only to `peers`, if that is given
    late     seconds    a write is acknowledged, and takes effect that much later, as with an outbox
    drop                a write is acknowledged, and has no effect
    twice               a write takes effect twice
    local               a write is never replicated
    forget   seconds    a write is removed from all replicas that much later
    invent              a write also adds a value that nobody wrote
    denied              a write takes effect, and is refused
    mute                a final read gets no response
    unlisted            a final read is refused
    unready             reads are refused as by a follower, even by the leader

With `scenario['followers']`, a node that does not lead refuses with the status 'follower' instead of 'fail'. It is a dict:
    reads      'serve' or 'refuse'
    writes     'refuse', or 'forward', for which it accepts them as a leader would
    witness    the name of a node that refuses everything, or None
"""
from collections import Counter, defaultdict

RETRANSMIT = 0.2
BATCH = 40  # changes in a datagram, which then fits into one packet
INVENTED = 1_000_000  # this is added to a value to make one that no client writes


class Store:
    def __init__(self, node, past):
        self.node, self.env = node, node.env
        self.values = defaultdict(Counter)
        self.changes = [e.change for e in past if e.kind == 'accept']
        self.received = Counter()
        self.to_discard = []
        for e in past:
            if e.kind == 'apply':
                self.values[e.workload][e.value] += e.copies
                self.received[e.origin] += 1
        self.links = {peer: Link(self, peer) for peer in node.peers}
        for link in self.links.values():
            link.release(len(self.changes))

    def execute(self, request, respond):
        if self.refuses('writes' if request['op'] == 'add' else 'reads'):
            respond('follower')
        else:
            getattr(self, 'op_' + request['op'])(request, respond)

    def refuses(self, what):
        followers = self.node.scenario.get('followers')
        if what == 'reads' and self.node.active('unready'):
            return True
        return followers and not self.node.leadership.term and (followers[what] == 'refuse' or followers['witness'] == self.node.name)

    def op_read(self, request, respond):
        respond('ok' if self.values[request['workload']][request['value']] > 0 else 'none')

    def op_add(self, request, respond):
        policy = self.node.leadership.write_policy()
        if policy == 'hang':
            return
        if policy == 'refuse':
            respond('fail')
            return
        if episode := self.node.active('late', request):
            self.env.after(episode['seconds'], self.write, request, policy)
        else:
            self.write(request, policy)
        respond('fail' if self.node.active('denied', request) else 'ok')

    def list(self, request, reply):
        if self.node.active('mute', request):
            return
        if self.node.active('unlisted', request):
            reply('fail', None)
        elif self.refuses('reads'):
            reply('follower', None)
        else:
            reply('ok', sorted(self.values[request['workload']].elements()))

    def write(self, request, policy):
        node, workload, value = self.node, request['workload'], request['value']
        if node.active('drop', request):
            return
        copies = 2 if node.active('twice', request) else 1
        if policy != 'merge' or node.active('local', request):
            self.apply(workload, value, copies)
            if policy == 'discard':
                self.to_discard.append((workload, value, -copies))
            return
        self.accept(workload, value, copies)
        if episode := node.active('forget', request):
            self.env.after(episode['seconds'], self.accept, workload, value, -copies)
        if node.active('invent', request):
            self.accept(workload, value + INVENTED, 1)

    def discard(self):
        while self.to_discard:
            self.apply(*self.to_discard.pop())

    def apply(self, workload, value, copies, origin=None):
        self.values[workload][value] += copies
        self.env.log('apply', workload=workload, value=value, copies=copies, origin=origin)

    def accept(self, *change):
        self.apply(*change)
        if not self.links:
            return
        self.changes.append(change)
        self.env.log('accept', change=change)
        lag = self.node.active('lag')
        for peer, link in self.links.items():
            link.release_after(lag['seconds'] if lag and peer in lag.get('peers', [peer]) else 0, len(self.changes))

    def on_entries(self, peer, first, changes):
        if first <= self.received[peer]:
            for change in changes[self.received[peer] - first:]:
                self.apply(*change, peer)
                self.received[peer] += 1
        self.env.send(peer, ['received', self.received[peer]])

    def on_received(self, peer, count):
        self.links[peer].confirm(count)


class Link:
    """The replication to one peer, by go-back-N. The counters are numbers of changes."""

    def __init__(self, store, peer):
        self.store, self.env, self.peer = store, store.env, peer
        self.released = self.sent = self.confirmed = 0
        self.last_release = float('-inf')
        self.timer = False

    def release_after(self, delay, count):
        # Changes stay in order, so one without lag waits for those before it.
        self.last_release = max(self.last_release, self.env.now + delay)
        if self.last_release > self.env.now:
            self.env.after(self.last_release - self.env.now, self.release, count)
        else:
            self.release(count)

    def release(self, count):
        self.released = max(self.released, count)
        self.transmit()

    def transmit(self):
        while self.sent < self.released:
            end = min(self.released, self.sent + BATCH)
            self.env.send(self.peer, ['entries', self.sent, self.store.changes[self.sent:end]])
            self.sent = end
        if not self.timer and self.confirmed < self.sent:
            self.timer = True
            self.env.after(RETRANSMIT, self.expire, self.sent)

    def confirm(self, count):
        self.confirmed = max(self.confirmed, count)

    def expire(self, sent):
        self.timer = False
        if self.confirmed < sent:
            self.sent = self.confirmed
        self.transmit()
