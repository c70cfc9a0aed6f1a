# SPDX-License-Identifier: GPL-2.0-only
"""
The checks of other data types than sets. Each has a model of a store and its clients, which counts what it did wrong. These
clients are not part of `Truth`, so each model runs as a separate scenario.
"""
import random

import chaos
from compare import defect, prop
from scenario import add_nodes, generate
from virtual.harness import extension
from virtual.world import ns

DURATION = 8


class Model:
    """Records the workload "w". `violations` has the expected number for each check, or None if it must be unknown."""

    def __init__(self, world):
        self.world, self.rng = world, world.rng('model')
        self.violations, self.pattern = {}, ''

    def declare(self, check, **fields):
        self.world.header['workloads'].append({'name': 'w', 'system': 'truth', 'check': check, 'nodes': ['n1'], **fields})

    def op(self, at, client, op, value, outcome='ok', **fields):
        self.world.record('op', at + 0.01, workload='w', client=client, node='n1', op=op, value=value, outcome=outcome,
                          intended_ns=ns(at), invoke_ns=ns(at), return_ns=ns(at + 0.01), **fields)


def session(m):
    """Reads go to one of two replicas, which lag. With `waits`, a read waits for the newest version that its client has seen."""
    lags, waits, reads = [m.rng.choice([0, 0.3]), m.rng.choice([0, 1])], m.rng.random() < 0.4, m.rng.choice([0, 0.6, 0.6, 0.6])
    versions, seen, wrong = {key: [(-1, None)] for key in range(3)}, {}, 0
    m.declare('session')
    for i in range(1, 20 * DURATION - 1):
        at, client = i / 20, m.rng.randrange(3)
        if m.rng.random() >= reads:
            versions[client].append((at, i))
            seen[client, client] = len(versions[client]) - 1
            m.op(at, client, 'write', i, key=client)
            continue
        key, lag = m.rng.randrange(3), m.rng.choice(lags)
        least = seen.get((client, key), 0)
        version = max([n for n, (t, _) in enumerate(versions[key]) if t <= at - lag] + [least * waits])
        wrong += version < least
        seen[client, key] = max(version, least)
        m.op(at, client, 'read', versions[key][version][1], key=key)
    m.violations, m.pattern = {'w': wrong if reads else None}, 'read of w/'


def bank(m):
    """
    A transfer may credit its account late, or never. Reads are stale by two transfers, and at first find no account.
    The accounts may also vanish for a while or never be read (the replica is empty, or aborts each read), and the last transfer may make the total negative.
    """
    late, lost, refused = m.rng.choice([0, 0.2]), m.rng.choice([0, 0, 0.02]), m.rng.choice([0.1, 0.1, 0.1, 1])
    totals, total, wrong, any_transfer = [None, None, 500], 500, 0, False
    vanished = m.rng.choice([(), range(50, 55)]) if refused < 1 else ()
    empty = not vanished and m.rng.random() < 0.2
    aborted = empty and m.rng.random() < 0.5
    m.declare('bank', total=500)
    overlap = m.rng.random() < 0.7
    if overlap:
        m.op(0.095, 2, 'transfer', 1, 'fail', cause='conflict', key=1, to_key=0)
    else:
        m.op(0.095, 2, 'transfer', 1, 'unknown', cause='timeout', key=1, to_key=0)
    for i in range(1, 10 * DURATION - 1):
        amount = m.rng.randint(1, 5)
        if m.rng.random() < refused:
            m.op(i / 10, 0, 'transfer', amount, 'fail', cause='conflict', key=0, to_key=1)
            totals.append(total)
        else:
            m.op(i / 10, 0, 'transfer', amount, key=0, to_key=1)
            total, any_transfer = total - amount * (m.rng.random() < lost), True
            totals.append(total - amount * (m.rng.random() < late))
        found = None if i in vanished or empty else totals[i]
        wrong += i in vanished or found not in (None, 500)
        if aborted:
            m.op(i / 10 + 0.05, 1, 'read', None, 'fail', cause='conflict')
        else:
            m.op(i / 10 + 0.05, 1, 'read', None, **({} if found is None else {'total': found}))
    total -= any_transfer * m.rng.choice([0, 0, 1, 600])  # by the last transfer, which only the final read shows
    m.world.record('final', DURATION, workload='w', node='n1', ok=True, attempt=1,
                   **({'values': [[total, total]]} if total >= 0 else {'values': [], 'negative_total': total}))
    wrong += total != 500
    m.violations, m.pattern = {'w': wrong if any_transfer and (not empty or total != 500) and (overlap or wrong) else None}, 'not 500'


def lease(m):
    """
    Client 0 renews a lease of 1 s for 4 s, while client 1 tries to get the lock. The server may forget the lock, or ignore
    the renewals that it confirms. The holder may also pause for longer than its lease, which is no fault of the server.
    It may learn of a loss from a release instead of a renewal. A proxy of a custom system may have repeated that.
    """
    how, contends = m.rng.choice(['sound', 'forgets', 'ignores', 'pauses']), m.rng.random() < 0.6
    releases = m.rng.random() < 0.5
    holder, expires, renewed, stolen, lost, holds = 0, 1.5, 0.5, 0, 0, True
    system = m.rng.choice(['truth', 'etcd'])
    m.declare('lock', system=system)
    m.op(0.5, 0, 'acquire', 1, lease_ns=ns(1), token=1)
    for at in (0.5 + i * 0.3 for i in range(1, 14)):
        if at > expires or how == 'forgets' and at > 3:
            holder = None if holder == 0 else holder
        if contends and holder is None:
            holder, stolen = 1, int(at - 0.1 < renewed + 1)
            m.op(at - 0.1, 1, 'acquire', 2, lease_ns=ns(10), token=2)
        if not holds or how == 'pauses' and 2 < at < 3.7:
            continue
        if releases and at > 3 and holder != 0:
            m.op(at, 0, 'release', 1, 'fail', cause='conflict')
            holds, lost = False, int(at < renewed + 1)
            lost = None if lost and system == 'truth' else lost
        elif holder == 0:
            m.op(at, 0, 'renew', 1, lease_ns=ns(1))
            renewed, expires = at, expires if how == 'ignores' else at + 1.1
        else:
            m.op(at, 0, 'renew', 1, 'fail', cause='conflict', lease_ns=ns(1))
            holds, lost = False, int(at < renewed + 1)
    m.violations = {'w': stolen if holder == 1 else None, 'w-tokens': 0, 'w-renewals': lost}
    m.pattern = 'two clients held' if lost is None else 'or release was refused'


MODELS = [session, bank, lease]


@extension
def run_model(world):
    if 'model' in world.s:
        world.truth.model = Model(world)
        MODELS[world.s['model']](world.truth.model)


@prop
def models_are_checked(t, run):
    if t.real or t.s['seed'] % 8 != 3:
        return
    s = generate(t.s['seed'], 'health', False)
    s.update(duration=DURATION, script=[], probes=[], faults=[], impairments=[], allow=['availability', 'requests'], expect=[],
             model=random.Random(t.s['seed']).randrange(len(MODELS)))
    add_nodes(s, 1, 1)
    truth, own = chaos.run_virtual(s)
    name, expected = MODELS[s['model']].__name__, truth.model.violations
    found = {c['name']: c['violations'] for c in own.summary['checks']}
    if found != expected:
        yield f'{name}: expected the violations {expected}, found {found}'
    verdict = 'fail' if any(expected.values()) else 'unknown' if None in expected.values() else 'pass'
    if own.summary['verdict'] != verdict:
        yield f"{name}: expected {verdict}, found {own.summary['verdict']}: {own.summary['verdict_reasons']}"
    if any(truth.model.pattern in text for text in own.findings('check.failed')) != (verdict == 'fail'):
        yield f"{name}: the findings are {own.findings('check.failed')}"


defect('models: a session may read an older value of another client', 'user/judge/check/checkers/session.c',
       's.v[i].write != NO_OP && ops[i].complete_ns != T_INF', '!reads && ops[i].complete_ns != T_INF',
       family='health', caught_by='models_are_checked')
defect('models: the final total of a bank is not checked', 'user/judge/analysis/workload/checks.c',
       '!f || !f->ok || (!f->n_ranges && !must_exist)', 'f || !f || must_exist', family='health', caught_by='models_are_checked')
defect('models: a refused release is no lost lock', 'user/judge/analysis/workload/checks.c',
       '(o->verb == VERB_RENEW || o->verb == VERB_RELEASE) &&', 'o->verb == VERB_RENEW &&', family='health',
       caught_by='models_are_checked')
defect('models: a renewal does not extend a lease', 'user/judge/analysis/workload/checks.c',
       'return c->renewals[after - 1].until_ns;', 'return acquire->invoke_ns + lease_ns;', family='health',
       caught_by='models_are_checked')
