# SPDX-License-Identifier: GPL-2.0-only
"""Faults that were not in effect for part of their windows. tests/netns/impairments.sh causes real impairments."""
from compare import defect, prop
from scenario import add_fault, add_impairment, add_nodes, add_workload, family, isolate, uniform

KINDS = ('lease_lapsed', 'window_missed', 'unfaulted_packets', 'not_attached', 'member_missed')


@family(weight=0.5, real=False)
def impaired(rng, s):
    """A healthy service, and a partition that lapses for a while."""
    add_nodes(s, 1, 1)
    s['duration'] = rng.randint(8, 12)
    add_workload(s, rng.choice(['http', 'kv']), ['c1'], 'n1', clients=4, timeout=0.5)
    fault = add_fault(s, 'partition', 2, 2, sides=isolate(s, 'n1'))
    start = uniform(rng, 2.5, 3.5)
    add_impairment(s, rng.choice(KINDS), rng.choice([fault['name'], None]), start, round(start + 0.4, 3))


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


defect('impairments: the verdict ignores them', 'user/judge/verdict/verdict.c', 'i < h->n_impairments; i++) {',
       'i < h->n_impairments && !h; i++) {', family='impaired', caught_by='impaired_run_never_passes')
