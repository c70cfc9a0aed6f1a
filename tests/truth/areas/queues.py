# SPDX-License-Identifier: GPL-2.0-only
"""Messages that a queue loses. `Truth` does not model its clients, so it runs as a separate scenario."""
import random
from collections import deque

import chaos
from compare import agrees, at_least, at_most, defect, prop
from scenario import add_nodes, generate
from virtual.harness import extension
from virtual.world import ns

PURGE = 5  # when the queue may drop all that it has


@extension
def push_and_pop(world):
    """A model of a queue and its clients. A pop without a response may or may not have removed a message."""
    spec = world.s.get('messages')
    if not spec:
        return
    rng, queue, log = world.rng('messages'), deque(), {'gone': 0, 'indeterminate': 0}
    world.header['workloads'].append({'name': 'jobs', 'system': 'truth', 'check': 'queue', 'nodes': ['n1']})

    def record(at, op, value, outcome='ok'):
        world.record('op', at + 0.01, workload='jobs', client=int(op == 'pop'), node='n1', op=op, value=value, outcome=outcome,
                     intended_ns=ns(at), invoke_ns=ns(at), return_ns=ns(at + 0.01))

    for i in range(1, 10 * world.s['duration']):
        if i == 10 * PURGE and spec['purges']:
            log['gone'] += len(queue)
            queue.clear()
        queue.append(i)
        record(i / 10, 'push', i)
        if rng.random() < spec['timeouts']:
            log['indeterminate'] += 1
            if rng.random() < spec['takes']:
                log['gone'] += 1
                queue.popleft()
            record(i / 10 + 0.05, 'pop', None, 'unknown')
        elif rng.random() < 0.7:
            record(i / 10 + 0.05, 'pop', queue.popleft())
    world.record('final', world.s['duration'], workload='jobs', node='n1', ok=True, attempt=1,
                 values=[[queue[0], queue[-1]]] if queue else [])
    spec.update(log)


@prop
def lost_messages_are_counted(t, run):
    if t.real or t.s['seed'] % 16 != 7:
        return
    rng, s = random.Random(t.s['seed']), generate(t.s['seed'], 'health', False)
    log = {'purges': rng.random() < 0.5, 'timeouts': rng.choice([0, 0.05, 0.4]), 'takes': rng.choice([0, 0.5])}
    s.update(duration=8, script=[], probes=[], faults=[], impairments=[], allow=['availability', 'requests'], messages=log,
             expect=['checks[jobs].violations <= 1000'])
    add_nodes(s, 1, 1)
    own = chaos.run_virtual(s)[1]
    gone, proved = log['gone'], max(0, log['gone'] - log['indeterminate'])
    expected = gone if gone == proved else at_least(proved) if proved else at_most(gone)
    value, bound = own.summary['checks'][0]['lost'], own.summary['bounds'].get('checks[jobs].lost')
    if not agrees(expected, value, bound):
        yield f'{log}: {bound} {value} were lost'
    elif value:
        run.cover('checks[name].lost')
    if own.summary['verdict'] != ('fail' if proved else 'unknown' if gone else 'pass'):
        yield f"{log}: the verdict is {own.summary['verdict']}: {own.summary['verdict_reasons']}"
    if gone and not proved and 'allow: [checks.lost]' not in str(own.summary['findings']):
        yield f'{log}: no finding says what to change'
    for name, is_expected in (('messages.lost', proved > 0), ('messages.missing', gone > 0 and not proved)):
        if bool(own.findings(name)) != is_expected:
            yield f"{log}: finding {name} is {'missing' if is_expected else 'invented'}"
        run.cover('finding ' + name, 'present' if is_expected else 'absent')


defect('queues: messages that are gone do not count', 'user/judge/verdict/metrics.c', 'if (lost == missing)',
       'if (lost <= missing)', family='health', caught_by='lost_messages_are_counted')
