# SPDX-License-Identifier: GPL-2.0-only
"""Expectations, defaults and the verdict: properties that hold for the whole table of metrics."""
from compare import prop


@prop
def unhit_fault_never_passes(t, run):
    if run.summary['verdict'] == 'pass':
        yield from (f'{name} hit nothing' for name, f in t.faults.items() if f.hit is False)


@prop
def harmless_expectation_keeps_fail(t, run):
    if run.summary['verdict'] == 'fail' and t.s['seed'] % 4 == 0:
        verdict = run.judge(expect=t.s['expect'] + ['duration > 1s'])['verdict']
        if verdict != 'fail':
            yield f'`duration > 1s` turns fail into {verdict}'
