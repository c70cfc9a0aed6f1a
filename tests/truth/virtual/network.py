# SPDX-License-Identifier: GPL-2.0-only
"""
The network: datagrams between servers, and as much of TCP as a client notices: the handshake, retransmissions and
resets. A request and a response are one packet each. Packets within a node are not affected by faults and are not counted.
"""
from collections import defaultdict

from scenario import HTTP_PORT, PEER_PORT
from virtual.world import ns

LATENCY, JITTER = 100e-6, 100e-6
PACKET_BYTES = 100
RTO, SYN_RTO, RETRANSMISSIONS = 0.2, 1, 8


class Network:
    def __init__(self, world):
        self.world = world
        self.random = world.rng('network').random
        self.faults = {}  # (from, to): the active faults
        self.connections = {}  # those that are established, as an ordered set
        self.flows = defaultdict(lambda: defaultdict(list)) if world.s['traffic'] else None
        self.timings = defaultdict(lambda: defaultdict(list))  # flow: {'connect': [(time, seconds)], ...}

    def count(self, flow, counter):
        if self.flows is not None and flow[0] != flow[1] and self.world.observing:
            self.flows[flow][counter].append(self.world.now)

    def time(self, flow, what, seconds):
        if self.flows is not None and flow[0] != flow[1] and self.world.observing:
            self.timings[flow][what].append((self.world.now, seconds))

    def packet(self, flow, reverse, arrive, *args):
        """Sends a packet from the client of a flow, or back to it. Returns whether it will arrive."""
        delay = LATENCY + JITTER * self.random()
        edge = (flow[1], flow[0]) if reverse else flow[:2]
        if self.flows is not None:
            self.count(flow, 'back_packets' if reverse else 'packets')
        for fault in self.faults.get(edge, ()):
            more = fault.apply(edge, PACKET_BYTES)
            if more is None:
                self.count(flow, 'dropped')
                return False
            delay += more
        self.world.after(delay, arrive, *args)
        return True

    def datagram(self, source, target, message):
        self.packet((source, target, 'udp', PEER_PORT), False, self.deliver, source, target, message)

    def deliver(self, source, target, message):
        process = self.world.processes[target]
        process.run(process.node.receive, source, message)

    def call(self, source, target, request, timeout, done):
        connection, waiting = Connection(self.world, source, target, HTTP_PORT), [done]

        def end(status, _=None):
            if waiting:
                connection.close()
                waiting.pop()(status)

        connection.exchange(request, end)
        self.world.after(timeout, end, None)

    def reset_connections(self, process):
        for connection in [c for c in self.connections if c.process is process]:
            connection.reset()

    def record_bins(self):
        if self.flows is None:
            return
        world, width = self.world, self.world.s['traffic']
        world.truth.traffic, world.truth.timings = self.flows, self.timings
        n = int(world.now / width) + 1

        def bins(amounts):
            sums = [0] * n
            for time, amount in amounts:
                sums[int(time / width)] += amount
            return sums

        for flow, counters in self.flows.items():
            arrays = {name: bins((t, 1) for t in times) for name, times in counters.items()}
            for way in ('', 'back_'):
                if way + 'packets' in arrays:
                    arrays[way + 'bytes'] = [PACKET_BYTES * k for k in arrays[way + 'packets']]
            for what, samples in self.timings[flow].items():
                arrays[what + '_us'] = bins((t, round(seconds * 1e6)) for t, seconds in samples)
                arrays[what + '_n'] = bins((t, 1) for t, _ in samples)
            world.record('bins', client=flow[0], server=flow[1], proto=flow[2], port=flow[3], start_ns=0,
                         bin_ns=ns(width), n=n, **arrays)


class Connection:
    """A TCP connection with one request at a time. It is opened by its first request."""

    def __init__(self, world, client, server, port):
        self.world, self.network = world, world.network
        self.flow = (client, server, 'tcp', port)
        self.process = None  # that accepted it
        self.began = None  # the time of the first SYN, until the first response
        self.established = self.closed = False
        self.request = self.done = None

    def exchange(self, request, done):
        """Calls done(status, result), unless the client closes the connection first. A status of None is a reset."""
        self.request, self.done = request, done
        if self.established:
            self.segment(False, 0, self.on_request, request)
        else:
            self.began = self.world.now
            self.syn(0)

    def close(self):
        if self.established and not self.closed:
            self.network.count(self.flow, 'fin')
            self.network.count(self.flow, 'back_fin')
            self.network.count(self.flow, 'closed')
        self.closed, self.done = True, None
        self.network.connections.pop(self, None)

    def syn(self, number):
        if self.established or self.closed:
            return
        self.network.count(self.flow, 'syn_again' if number else 'syn')
        if number:
            self.network.count(self.flow, 'retransmits')
        self.network.packet(self.flow, False, self.on_syn)
        self.world.after(SYN_RTO * 2 ** max(0, number - 4), self.syn, number + 1)

    def on_syn(self):
        process = self.world.processes.get(self.flow[1])
        if process and process.alive:
            self.network.count(self.flow, 'synack')
            self.network.packet(self.flow, True, self.on_synack, process)
        else:
            self.reset()

    def on_synack(self, process):
        if self.established or self.closed:
            return
        self.established, self.process = True, process
        self.network.connections[self] = None
        self.network.count(self.flow, 'opened')
        self.network.time(self.flow, 'connect', self.world.now - self.began)
        self.segment(False, 0, self.on_request, self.request)

    def segment(self, reverse, number, arrive, *args):
        # The kernel goes on retransmitting after a close, so a request can take effect after its timeout.
        self.network.count(self.flow, 'back_data_packets' if reverse else 'data_packets')
        if number:
            self.network.count(self.flow, 'back_retransmits' if reverse else 'retransmits')
        if not self.network.packet(self.flow, reverse, arrive, *args) and number < RETRANSMISSIONS:
            self.world.after(RTO * 2 ** number, self.segment, reverse, number + 1, arrive, *args)

    def on_request(self, request):
        if self.process.alive:
            self.process.run(self.process.node.request, request, self.reply)
        else:
            self.reset()

    def reply(self, status, result):
        self.segment(True, 0, self.on_response, status, result)

    def on_response(self, status, result):
        if self.began is not None and status is not None:
            self.network.time(self.flow, 'first_byte', self.world.now - self.began)
            self.began = None
        done, self.done = self.done, None
        if done:
            done(status, result)

    def reset(self):
        self.network.count(self.flow, 'back_rst')
        self.network.packet(self.flow, True, self.on_reset)

    def on_reset(self):
        self.closed = True
        self.network.connections.pop(self, None)
        self.on_response(None, None)
