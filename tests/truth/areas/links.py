# SPDX-License-Identifier: GPL-2.0-only
"""`chaos explore --links`. A sweep runs its own trials, so it has no counterpart in virtual time."""
from compare import ANY, UNKNOWN, at_least, between, finding, metric, near, one_of, prop
from scenario import add_episode, add_nodes, add_workload, family
from truth import fact

LINK = 'n1>n2'
EXPECTED = {}  # by metric or finding: what it must be for a caller
CALLERS = [
    {'timeout': 0.2, 'attempts': 1, 'then': 'fallback'},
    {'timeout': 60, 'attempts': 1, 'then': 'error'},
    # The first expectation fails only with a fault, and the second also without one.
    {'timeout': 0.2, 'attempts': 4, 'then': 'error', 'expect': ['requests.failed == 0', 'servers.crashed > 0']},
    {'timeout': 0.2, 'attempts': 1, 'then': 'stuck'},
    {'timeout': 0.2, 'attempts': 1, 'then': 'exit'},
]


@family(virtual=False)
def sweep(_, s):
    """A server calls another one. The seeds cycle through CALLERS, because there are few sweeps."""
    add_nodes(s, 2, 1)
    s['duration'], s['sweep'] = 3, True
    add_workload(s, 'http', ['c1'], 'n1', clients=60, rate=10, timeout=8)
    add_episode(s, 'proxy', ['n1'], -1, upstream='n2', **CALLERS[s['seed'] % len(CALLERS)])
    s['expect'] = s['script'][0].get('expect', [])


@fact
def caller(t):
    return next(e for e in t.s['script'] if e['what'] == 'proxy')


def is_starved(t):
    """A call that timed out for lack of a CPU makes a trial, or the control run, behave as if there were a fault."""
    return t.slack > caller(t)['timeout']


@prop
def links_of_a_starved_sweep_are_waived(t, run):
    """
    Such a sweep compares nothing, and no other has the same caller, so a busy host would fail the coverage gate. Only
    what it would have covered is waived, so a metric or a finding without a comparison still fails the gate.
    """
    for name, function in EXPECTED.items() if t.s['sweep'] and is_starved(t) else ():
        if name.startswith('finding '):
            run.cover(name, 'present' if function(caller(t)) else 'absent')
        elif function(caller(t)):
            run.cover(name)
    return ()


def link_metric(name):
    def register(function):
        def expected(t):
            if not t.s['sweep']:
                return UNKNOWN
            return ANY if is_starved(t) else {LINK: function(caller(t))}
        EXPECTED['links[from>to].' + name] = function
        return metric('links[from>to].' + name, real=True)(expected)
    return register


def waits(c):
    return c['timeout'] > 10


def on_failure(c, fallback):
    return {'fallback': fallback, 'error': 'errors', 'stuck': 'never came back', 'exit': 'never came back'}[c['then']]


@link_metric('cut')
def _(c):
    return 'hangs' if waits(c) else on_failure(c, 'slower')


@link_metric('delay')
def _(c):
    return 'slower' if waits(c) else on_failure(c, 'slower')


@link_metric('reset')
def _(c):
    return on_failure(c, 'unaffected')


@link_metric('survives')
def _(c):
    return c['then'] == 'fallback'


@link_metric('hangs')
def _(c):
    return waits(c)


@link_metric('recovers')
def _(c):
    return c['then'] not in ('stuck', 'exit')


@link_metric('killed')
def _(c):
    """Each of the three faults has a run of its own, with new servers."""
    return 3 if c['then'] == 'exit' else 0


@link_metric('verdict')
def _(c):
    return 'fail' if c['then'] in ('stuck', 'exit') or 'expect' in c else 'pass'


@link_metric('retries')
def _(c):
    """
    The calls of the last requests of a fault fall after its end, so the factor may be up to a quarter too low. One call
    more at the end of the fault makes it a lower bound, which must not exceed the truth by more than one request can add.
    """
    n = c['attempts']
    value = near(n, relative=0.25)
    return one_of(value, at_least(between(0.75 * n, 1.06 * n))) if n > 1 else value


def link_finding(name, function):
    def expected(t):
        return t.s['sweep'] and (ANY if is_starved(t) else function(caller(t)))
    EXPECTED['finding links.' + name] = function
    finding('links.' + name, real=True)(expected)


link_finding('killed', lambda c: c['then'] == 'exit' and '^n1 exited')
link_finding('no_recovery', lambda c: c['then'] in ('stuck', 'exit'))
link_finding('no_timeout', lambda c: waits(c) and 'between n1 and n2')
link_finding('retry_storm', lambda c: c['attempts'] > 3 and 'n1 calls n2')
link_finding('control_failed', lambda c: 'expect' in c)
link_finding('run_failed', lambda c: 'expect' in c and 'requests.failed == 0')
