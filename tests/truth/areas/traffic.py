# SPDX-License-Identifier: GPL-2.0-only
"""The traffic of each service. Only the network in virtual time counts its packets."""
from collections import defaultdict

import chaos
from compare import ANY, UNKNOWN, at_least, defect, metric, metrics, near, one_of, prop
from scenario import add_fault, add_nodes, add_workload, edges, emptied
from truth import fact
from virtual.network import PACKET_BYTES


@fact
def services(t):
    """Returns the flows of each service by its name."""
    found = defaultdict(list)
    for flow in t.traffic or ():
        found[f"{flow[1]}:{flow[3]}{'/udp' * (flow[2] == 'udp')}"].append(flow)
    return found


def by_service(t, function):
    return ANY if t.real else {name: function(flows) for name, flows in services(t).items()}


@metrics('traffic.services[service].%s', ['packets', 'back_packets', 'bytes', 'back_bytes', 'syn', 'syn_again', 'synack', 'rst',
                                          'back_rst', 'fin', 'back_fin', 'retransmits', 'back_retransmits', 'opened', 'closed',
                                          'dropped'])
def _(t, name):
    counter, size = name.replace('bytes', 'packets'), PACKET_BYTES if 'bytes' in name else 1
    return by_service(t, lambda flows: size * sum(len(t.traffic[flow].get(counter, ())) for flow in flows))


@metrics('traffic.services[service].%s_ms', ['connect', 'first_byte'])
def _(t, name):
    """The record has whole microseconds. A response is timed before a fault acts on it."""
    faults = [(f.spec['kind'], set(edges(f.spec))) for f in t.faults.values() if f.windows]

    def mean(flows):
        samples = [seconds for flow in flows for _, seconds in t.timings[flow].get(name, ())]
        if not samples:
            return UNKNOWN
        value = near(1000 * sum(samples) / len(samples), 1e-3)
        hit = any((flow[1], flow[0]) in pairs and (kind != 'partition' or name == 'first_byte') for flow in flows for kind, pairs in faults)
        return one_of(value, at_least(value)) if hit else value

    return by_service(t, mean)


@prop
def a_delay_of_responses_bounds_the_connect_time(t, _):
    if t.real or t.s['family'] != 'faults' or t.s['seed'] % 4:
        return
    s = emptied(t.s, duration=4, traffic=0.1, roles=None)
    add_nodes(s, 1, 1)
    add_workload(s, 'http', ['c1'], 'n1', connections='new')
    add_fault(s, 'delay', 1, 2, source='n1', target='c1', latency=0.2)
    if chaos.run_virtual(s)[1].summary['bounds'].get('traffic.services[n1:8080].connect_ms') != 'at least':
        yield 'the connect time is exact, but lacks the delay'


@metric('traffic.services[service].port')
def _(t):
    return by_service(t, lambda flows: flows[0][3])


defect('traffic: a mean time is in microseconds', 'user/judge/analysis/traffic.c', 'json_real(us / n / 1000)', 'json_real(us / n)',
       family='faults', caught_by='traffic.services[service].connect_ms')
