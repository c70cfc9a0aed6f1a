# SPDX-License-Identifier: GPL-2.0-only
"""Faults that were not in effect for part of their windows. tests/netns/impairments.sh causes real impairments."""
import json

from compare import defect, prop
from scenario import add_fault, add_impairment, add_nodes, add_workload, family, isolate, uniform

STRONGER = ('nodes_disagreed', 'not_restarted', 'window_overrun', 'queue_full', 'packets_late', 'rate_not_reached')
KINDS = ('lease_lapsed', 'window_missed', 'unfaulted_packets', 'not_attached', 'member_missed') + STRONGER


@family(weight=0.5, real=False)
def impaired(rng, s):
    """A healthy service, and a partition that lapses for a while."""
    add_nodes(s, 1, 1)
    s['duration'] = rng.randint(8, 12)
    add_workload(s, rng.choice(['http', 'kv']), ['c1'], 'n1', clients=4, timeout=0.5)
    fault = add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))
    start = uniform(rng, 2.5, 3.5)
    add_impairment(s, rng.choice(KINDS), rng.choice([fault['name'], None]), start, round(start + 0.4, 3))


@family(virtual=False)
def stalled(rng, s):
    """The controller is stopped during the pulses of a partition. The kernel runs those of `every`, so none may be missing."""
    add_nodes(s, 1, 1)
    s['duration'], s['stall'] = 8, uniform(rng, 2.5, 3.5)
    add_workload(s, 'http', ['c1'], 'n1', clients=4, timeout=0.3)
    add_fault(s, 'partition', 1, 0.4, every=0.8, times=6, sides=isolate(s, 'n1'))


@prop
def impaired_run_never_passes(t, run):
    """This holds whatever is expected. An impairment alone is no failure either."""
    if not t.s['impairments']:
        return
    if run.summary['verdict'] == 'pass' or run.judge(expect=['duration > 1s'])['verdict'] == 'pass':
        yield 'the verdict is pass'
    body = ''.join(line for line in run.body.splitlines(True) if '"type":"impairment"' not in line)
    if run.summary['verdict'] == 'fail' and type(run)(run.header, body, None).judge()['verdict'] != 'fail':
        yield 'the impairment turns the verdict into fail'


@prop
def only_a_stronger_fault_excuses_an_outage(t, run):
    """The other kinds make a fault weaker, so requests that failed in spite of them still fail the run."""
    if t.s['family'] != 'impaired' or not t.s['impairments'] or not run.summary['requests']['failed']:
        return
    expected = 'unknown' if t.s['impairments'][0]['kind'] in STRONGER else 'fail'
    if (found := run.judge(expect=['requests.failed == 0'])['expectations'][0]['verdict']) != expected:
        yield f'expected {expected}, found {found}'


@prop
def a_stalled_probe_does_not_pass(t, run):
    """The results of 3 s, or all after 5 s, are removed from the record, as if chaos had been stopped."""
    continuous = {p['name'] for p in run.header.get('probes', [])
                  if p.get('purpose') != 'end' and not p['successes'] and 0 < p.get('every_ns', 0) * p['failures'] < 2e9}
    if t.real or not continuous or t.s['duration'] < 9:
        return
    until_ns = 8e9 if t.s['seed'] % 2 else 1e15
    body = ''.join(line for line in run.body.splitlines(True)
                   if '"type":"probe"' not in line or not 5e9 < json.loads(line)['t_ns'] < until_ns)
    summary = type(run)(run.header, body, None).judge()
    for x in summary.get('probes', []) + summary.get('invariants', []):
        if x['name'] in continuous and x['verdict'] == 'pass':
            yield f"{x['name']} passes"


defect('impairments: a probe that could not run passes', 'user/judge/analysis/probes.c', 'late_ns >= STALL_MIN_NS', 'late_ns >= 9 * STALL_MIN_NS',
       family='health', caught_by='a_stalled_probe_does_not_pass')
defect('impairments: the verdict ignores them', 'user/judge/verdict/verdict.c', 'i < h->n_impairments; i++) {',
       'i < h->n_impairments && !h; i++) {', family='impaired', caught_by='impaired_run_never_passes')
defect('impairments: a stopped controller misses pulses, and does not say so', 'user/inject/selection/plan.c',
       'df->has_pulses = f->every_ns &&', 'df->has_pulses = false &&',
       'user/inject/faults/timeline.c', 'fs->programmed_ns[k % CHAOS_WINDOWS] = current_time(tl);', '',
       family='stalled', caught_by='partitions_are_on_the_wire', real=True)
