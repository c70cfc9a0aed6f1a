# SPDX-License-Identifier: GPL-2.0-only
"""Runs a scenario in virtual time, and returns the events that chaos would have recorded, with the truth."""
import scenario
from virtual import faults, probes, replicas
from virtual.clients import Workload
from virtual.network import Network
from virtual.settle import settle
from virtual.world import Process, World, ns

DRAIN_S = 40  # the service keeps running for this long, to show what would still have arrived

EXTENSIONS = []


def extension(function):
    """Registers `function(world)`, which is called before each run. It may set timers and record events."""
    EXTENSIONS.append(function)
    return function


def header(world):
    s = world.s
    return {'t_ns': 0, 'type': 'run', 'version': 1, 'name': s['family'], 'description': None,
            'run_id': f"{s['family']}-{s['seed']}", 'seed': s['seed'], 'kernel': 'virtual', 'tool': 'tests/truth',
            'duration_ns': ns(s['duration']), 'start_monotonic_ns': ns(1000), 'start_realtime_ns': ns(1_800_000_000),
            'places': [{'place': n, 'endpoint': n, 'here': True} for n in scenario.nodes(s)],
            'traffic_bin_ns': ns(s['traffic'] or 0.1), 'mechanism': 'tcx', 'nodes': scenario.nodes(s),
            'expect': s['expect'], 'allow': s['allow'], 'exempt': [], **world.header}


def simulate(s):
    world = World(s)
    t = world.truth
    world.network = Network(world)
    world.record('phase', -0.5, phase='lab')
    for node in scenario.nodes(s):
        world.record('node', -0.5, node=node, event='started')
        world.record('node', -0.4, node=node, event='ready')
    world.record('phase', phase='baseline')
    for node in s['servers']:
        Process(world, node)
    faults.start(world)
    probes.start(world)
    workloads = [Workload(world, spec) for spec in s['workloads']]
    world.header['workloads'] = [w.describe() for w in workloads]
    replicas.start(world)
    for function in EXTENSIONS:
        function(world)

    world.run_until(s['duration'])
    while any(w.is_busy() for w in workloads):
        world.run_until(world.timers[0][0])
    t.end = world.now
    for w in workloads:
        w.record_load()
    world.record('phase', phase='final')
    settle(world)
    world.run_until(world.now + 0.001)
    t.finished = world.now
    world.network.record_bins()
    world.record('phase', phase='end')
    recorder = {'events': len(world.events) + 2, 'lost_events': 0, 'probe_gaps': 0, 'late_bins': 0, 'unnamed_flows': 0,
                'held_up_ns': 0, **world.recorder}
    world.record('end', **{'status': 'complete', 'reason': '', 'restored': True, 'recorder': recorder, **world.footer})
    world.observing = False
    if t.workloads('kv'):
        world.run_until(world.now + DRAIN_S)
    return [header(world)] + world.events, t
