# SPDX-License-Identifier: GPL-2.0-only
"""The traffic of each service. Only the network in virtual time counts its packets."""
from collections import defaultdict

from compare import ANY, UNKNOWN, defect, metric, metrics, near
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
    """The record has whole microseconds."""
    def mean(flows):
        samples = [seconds for flow in flows for _, seconds in t.timings[flow].get(name, ())]
        return near(1000 * sum(samples) / len(samples), 1e-3) if samples else UNKNOWN

    return by_service(t, mean)


@metric('traffic.services[service].port')
def _(t):
    return by_service(t, lambda flows: flows[0][3])


defect('traffic: a mean time is in microseconds', 'user/judge/analysis/traffic.c', 'json_real(us / n / 1000)', 'json_real(us / n)',
       family='faults', caught_by='traffic.services[service].connect_ms')
