# SPDX-License-Identifier: GPL-2.0-only
"""Health probes."""
import copy
import random

import chaos
from compare import UNKNOWN, defect, finding, metric, prop
from scenario import add_episode, add_fault, add_nodes, add_probe, family, uniform


@family()
def health(rng, s):
    """A probed server that fails, hangs or responds wrongly for a while."""
    add_nodes(s, 1, 1)
    s['duration'] = 5 if s['real'] else rng.randint(5, 15)
    add_probe(s, 'c1', 'n1', failures=rng.choice([1, 3]), timeout=1.7 if not s['real'] and s['seed'] % 2 else 0.4)
    if rng.random() < 0.7:
        start = uniform(rng, 0, 3)
        add_episode(s, rng.choice(['errors', 'hang', 'wrong']), ['n1'], start, round(start + uniform(rng, 0.2, 4), 3))
    elif not s['real'] and rng.random() < 0.3:
        add_episode(s, 'hang', ['n1'])


@metric('probes[name].samples')
def _(t):
    return {p['name']: len(t.probes[p['name']]) for p in t.s['probes']}


@metric('probes[name].failed')
def _(t):
    return {p['name']: sum(cause is not None for _, _, cause in t.probes[p['name']]) for p in t.s['probes']}


@metric('probes[name].consecutive_failures')
def _(t):
    outcomes = {p['name']: ''.join('x' if cause else ' ' for _, _, cause in t.probes[p['name']]) for p in t.s['probes']}
    return {name: max(map(len, text.split()), default=0) for name, text in outcomes.items()}


def outcomes_of(t, p):
    return ''.join('x' if cause else '+' for _, _, cause in t.probes[p['name']])


def has_failed(t, p):
    return 'x' * p['failures'] in outcomes_of(t, p)


def has_passed(t, p):
    """It has not if a server that fails at once would have reached the threshold in the time of its failures."""
    slots = ''.join('x' * max(1, int((ended - sent) / p['every'])) if cause else '+' for sent, ended, cause in t.probes[p['name']])
    return slots.endswith('+') and 'x' * p['failures'] not in slots


@metric('probes[name].verdict')
def _(t):
    return {p['name']: 'fail' if has_failed(t, p) else 'pass' if has_passed(t, p) else UNKNOWN for p in t.s['probes']}


@finding('probe.failed')
def _(t):
    return any(has_failed(t, p) for p in t.s['probes'])


@finding('probe.errors')
def _(t):
    return any('x' in outcomes_of(t, p) and not has_failed(t, p) for p in t.s['probes'])


@finding('probe.no_results')
def _(t):
    return any(not t.probes[p['name']] for p in t.s['probes'])


@prop
def only_a_response_proves_a_violation(t, run):
    """A probe with enough wrong responses in a row fails the run. One that never got a response leaves it unknown."""
    results = {d['expr'].split()[0]: d['verdict'] for d in run.summary['defaults']}
    for p in t.s['probes'] if not t.s['expect'] and not t.s['allow'] else ():
        causes = [cause for _, _, cause in t.probes[p['name']]]
        wrong = 'x' * p['failures'] in ''.join('x' if c in ('wrong_response', 'error_response') else ' ' for c in causes)
        result = results.get(f"probes[{p['name']}].verdict")
        if wrong and (result, run.summary['verdict']) != ('fail', 'fail'):
            yield f"{p['name']} got wrong responses, and is {result}"
        if set(causes) <= {'timeout', 'connection'} and result != 'unknown':
            yield f"{p['name']} never got a response, and is {result}"


@prop
def failing_fast_is_no_worse_than_hanging(t, run):
    """A server that is unavailable during a fault proves no violation. One that has another error, or no fault, does."""
    if t.real or t.s['family'] != 'health' or not t.s['probes'] or t.s['seed'] % 2:
        return
    rng, s = random.Random(t.s['seed']), copy.deepcopy(t.s)
    status, start = rng.choice([404, 500, 503, 504, None]), rng.choice([2, 2, 11])
    s.update(duration=16, script=[], faults=[], impairments=[], expect=[], allow=[])
    add_fault(s, 'delay', 2, 3, source='c1', target='n1', latency=0.01)
    add_episode(s, 'errors' if status else 'hang', ['n1'], start, start + 3, status=status)
    result = next(d for d in chaos.run_virtual(s)[1].summary['defaults'] if d['expr'].startswith('probes'))
    if result['verdict'] != ('unknown' if start == 2 and status != 404 else 'fail'):
        yield f'status {status} from {start} s: {result}'


@prop
def results_from_outside_the_faults_prove_nothing(t, _):
    if t.real or t.s['family'] != 'health' or not t.s['probes'] or t.s['seed'] % 8 != 1:
        return
    s = copy.deepcopy(t.s)
    s.update(duration=16, script=[], faults=[], impairments=[], expect=[], allow=[])
    s['probes'][0]['every'] = 10
    add_fault(s, 'pause', 12 if s['seed'] % 16 == 1 else 4, 2, target='n1')
    if verdict := chaos.run_virtual(s)[1].summary['probes'][0]['verdict']:
        yield f'the probe has the verdict {verdict}'


defect('probes: 503 during a fault is a violation', 'user/judge/analysis/probes.c', 'a->status / 100 == 5', 'a->status == 500',
       family='health', caught_by='failing_fast_is_no_worse_than_hanging')
defect('probes: a hang hides the requests that were due', 'user/judge/analysis/probes.c', 'due + due_during(p, a)',
       'due + !!due_during(p, a)', family='health', caught_by='probes[name].verdict')
defect('probes: a failed probe does not fail the run', 'user/judge/verdict/metrics.c',
       '.by_default = "== pass",\n\t .default_needs = {&need_probe_start,', '.default_needs = {&need_probe_start,',
       family='health', caught_by='only_a_response_proves_a_violation')
defect('probes: no response is a violation', 'user/judge/verdict/evidence.c', 'return !t.failed || t.conclusive;',
       'return true || t.failed;', family='health', caught_by='only_a_response_proves_a_violation')
