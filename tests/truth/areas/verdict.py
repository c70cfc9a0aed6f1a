# SPDX-License-Identifier: GPL-2.0-only
"""
Expectations, defaults and the verdict: properties that hold for the whole table of metrics. The other areas compare the
values with the truth. This one draws expectations around them, and derives each verdict from `chaos help verdict`.
"""
import copy
import math
import operator
import random
import re

import chaos
from areas.availability import gaps_in, time_without_success
from areas.impairments import STRONGER
from compare import agrees, defect, elements, prop, steps
from scenario import add_fault, add_impairment, add_nodes, add_workload, family, isolate, uniform
from truth import fault_windows, operations

OPERATORS = {'<=': operator.le, '<': operator.lt, '>=': operator.ge, '>': operator.gt, '==': operator.eq, '!=': operator.ne}
# How a value may be written, and the size of that unit in the unit of its metric.
UNITS = {'s': {'s': 1, 'ms': 1e-3}, 'ms': {'s': 1e3, 'ms': 1}, 'per_s': {'/s': 1, '/m': 1 / 60}, 'ratio': {'': 1, '%': 0.01},
         'count': {'': 1}, 'bytes': {'': 1}}
DRAWN = 24  # expectations for one record


@family()
def weakened(rng, s):
    """A correct service, whose fault may hit nothing or lapse."""
    add_nodes(s, 1, 1)
    s['duration'] = 6 if s['real'] else rng.randint(9, 12)
    add_workload(s, rng.choice(['http', 'kv']), ['c1'], 'n1', clients=4, timeout=0.5)
    at, how = uniform(rng, 1.5, 2.5), rng.choice(['whole', 'no_hits', 'impaired', 'unaffected'])
    if how == 'unaffected':
        fault = add_fault(s, 'loss', at, 1, source='c1', target='n1', probability=0.001)
    elif how == 'whole' and not s['real'] and s['seed'] % 2:  # some occurrences drop nothing
        fault = add_fault(s, 'loss', at, 0.25, every=0.5, times=6, source='c1', target='n1', probability=0.05)
    else:
        fault = add_fault(s, 'partition', at, 1, sides=isolate(s, 'n1'), no_hits=how == 'no_hits')
    if how == 'impaired' and not s['real']:
        add_impairment(s, rng.choice(['lease_lapsed', 'window_missed']), fault['name'], at + 0.4, at + 0.8)
    s['expect'] = rng.choice([[], ['duration > 1s'], ['recorder.lost_events == 0']])


def is_weakened(t):
    """Returns whether a fault was weaker than the experiment says, or None if the truth cannot tell."""
    if t.s['impairments'] or any(f.hit is False for f in t.faults.values()):
        return True
    return None if t.real or any(f.hit is None for f in t.faults.values()) else False


def values(rest, found, prefix=''):
    """Yields the full path and the value of each element of a metric."""
    if not rest:
        yield prefix, found
        return
    name, bracket, key = rest[0]
    if not isinstance(found, dict) or name not in found:
        return
    prefix = f'{prefix}.{name}'.lstrip('.')
    if not bracket:
        yield from values(rest[1:], found[name], prefix)
        return
    for index, element in elements(found[name], bracket, key).items():
        yield from values(rest[1:], element, f'{prefix}[{index}]')


def number(row, value):
    if row['unit'] == 'string':
        return value
    return math.inf if value == 'never' else int(value[1]) if row['unit'] == 'level' else value


class RandomExpectation:
    """An expectation with its limit near @value."""

    def __init__(self, rng, row, path, value, window=''):
        self.row, self.path, self.window, self.unit = row, path, window, None
        self.op = rng.choice(['==', '!='] if row['unit'] in ('bool', 'string') else list(OPERATORS))
        if row['unit'] == 'string':
            self.limit = written = rng.choice(row['choices'] or [value or 'x', 'x'])
        elif row['unit'] == 'bool':
            self.limit = rng.random() < 0.5
            written = str(self.limit).lower()
        elif row['unit'] == 'level':
            self.limit = rng.randint(0, 5)
            written = f'L{self.limit}'
        else:
            self.unit, size = rng.choice(list(UNITS[row['unit']].items()))
            around = abs(value) / size if isinstance(value, (int, float)) else 1
            is_integer = row['unit'] in ('count', 'bytes')
            limit = round(around * rng.choice([0.5, 0.99, 1.01, 2] + [1] * 2 * is_integer) + rng.choice([is_integer, 0.001]), 0 if is_integer else 3)
            self.limit, written = limit * size, f'{limit:.{0 if is_integer else 3}f}{self.unit}'
        self.text = f"{path}{' in ' * bool(window)}{window} {self.op} {written}"
        if row['unit'] == 's' and (self.op, self.limit) == ('>=', 0) and not row['negative'] and not row['finite']:
            self.op, self.limit = '<', math.inf  # it asks whether the time is not "never"

    def outcomes(self, value, bound):
        """Returns the results that the value allows."""
        x = number(self.row, value)
        if isinstance(x, float) and math.isclose(x, self.limit, rel_tol=2e-15):  # the rounding error of a division
            x = self.limit
        if not bound:
            return {OPERATORS[self.op](x, self.limit)}
        end = self.row['most'] or math.inf if bound == 'at least' else -math.inf if self.row['negative'] else 0
        low, high = sorted([x, end])
        return {OPERATORS[self.op](y, self.limit) for y in (low, high, self.limit) if low <= y <= high}

    def is_worse(self, value):
        x = number(self.row, value)
        if self.row['unit'] == 'string':
            return self.row['good'] not in (None, x)
        too_high = x > self.limit if x != self.limit else self.op == '<' or self.op == '!=' and x > 0
        return self.row['worse'] == ('higher' if too_high else 'lower')

    def verdicts(self, result, weak, uncertain, disagreed):
        """Returns the verdicts that are right for @result, an element of "expectations"."""
        value, found, subject = result['value'], result['found'] or '', self.row['subject']
        bound = found[:8].strip() if found.startswith('at ') else None
        outcomes = {True, False} if value is None else self.outcomes(value, bound)
        if len(outcomes) > 1:
            return {'unknown'}
        if outcomes == {True}:
            if weak and subject == 'system':
                return {'unknown'}
            return {'pass', 'unknown'} if uncertain or self.window or weak is None else {'pass'}
        if disagreed and subject != 'run' and self.row['performance']:
            return {'unknown'}
        if subject == 'run' or subject == 'system' and self.is_worse(value) or weak is False:
            return {'fail'}
        return {'unknown'} if weak else {'fail', 'unknown'}


def draw(t, run):
    """Returns expectations on metrics from the whole table, each with the value that summary.json has for it."""
    rng, drawn = random.Random(f"{t.s['seed']} expect"), []
    for row in rng.sample(chaos.table('metrics'), 3 * DRAWN):
        found = list(values(steps(row['path']), run.summary))
        if row['any_percentile']:
            found = [(row['path'][:-1] + rng.choice(['75', '99.5']), 10)]
        if not found or len(drawn) == DRAWN:
            continue
        path, value = rng.choice(found)
        window = rng.choice(row['windows']) if row['windows'] and t.faults and rng.random() < 0.2 else ''
        window = window.replace('NAME', rng.choice(list(t.faults) or ['']))
        drawn.append((RandomExpectation(rng, row, path, value, window), None if path in run.summary['unknown'] else value))
    return drawn


def check_printed(e, result):
    """The printed value is in the unit of the expectation, and on the same side of the limit as the value."""
    if e.unit is None or result['value'] in (None, 'never'):
        return
    match = re.fullmatch(r'(?:at \w+ )?(-?[\d,.e+-]+) ?(.*)', result['found'])
    printed = float(match[1].replace(',', '')) * UNITS[e.row['unit']][e.unit] if match else math.nan
    value = result['value']
    if not match or match[2] != e.unit or not abs(printed - value) <= 0.005 * abs(value) or \
            not math.isclose(value, e.limit) and (printed == e.limit or (printed < e.limit) != (value < e.limit)):
        yield f"`{e.text}` prints {value} as `{result['found']}`"


def metric_of(default):
    return default['expr'].split()[0]


@prop
def expectations_follow_the_rules(t, run):
    if t.s['seed'] % 2:
        return
    drawn, weak = draw(t, run), is_weakened(t)
    plain = run.judge(expect=[]) if t.s['expect'] else run.summary
    s = run.judge(expect=[e.text for e, _ in drawn])
    # Whatever makes a default unknown in the run without expectations also makes a met expectation unknown.
    uncertain = any(d['verdict'] != 'pass' and d['reason'] for d in plain['defaults']) or plain['verdict'] == 'unknown'
    for (e, value), result in zip(drawn, s['expectations']):
        # The summary names one kind of herd. Another is found if a finding has it too, and may be unknown if not.
        if e.path == 'herd.kind' and value not in (None, 'none') and e.limit not in (value, 'none'):
            if any(f['id'] == 'herd.other_kind' and e.limit in f['text'] for f in s['finding_details']):
                value = e.limit
            elif result['value'] is None:
                value = None
        if not e.window and not e.row['any_percentile'] and result['value'] != value:
            yield f"`{e.text}` is judged by {result['value']}, but summary.json has {value}"
        # The end of the run may cut a failover short.
        if result['value'] == 'never' and result['verdict'] == 'unknown' and re.search(r'\.t_(elect|stepdown)', e.path) and \
                t.end - max(a for f in t.faults.values() for a, _ in f.windows) < e.limit + t.slack < math.inf:
            continue
        # A limit on the whole run needs a request in each fault.
        if missed := re.match('no request was sent during fault `(.*?)`', result['reason'] or ''):
            if not any(start + t.slack < o[0].due < end - t.slack for o in operations(t) for start, end in t.faults[missed[1]].windows):
                continue
        # A limit within the resolution of a time decides nothing. Other properties compare that range with the truth.
        low, high = s['ranges'].get(e.path, (0, 0))
        undecided = low < high and len({OPERATORS[e.op](y, e.limit) for y in (low, high, e.limit) if low <= y <= high}) > 1
        if e.window and ' to ' in (result['found'] or ''):
            continue
        if undecided and not e.window:
            if result['verdict'] != 'unknown' or ' to ' not in result['found']:
                yield f"`{e.text}` is {result['verdict']} for {low} to {high}: found {result['found']}"
            continue
        if result['verdict'] not in e.verdicts(result, weak, uncertain, any(i['kind'] in STRONGER for i in t.s['impairments'])):
            yield f"`{e.text}` is {result['verdict']}: found {result['found']}, reason {result['reason']}"
        if result['verdict'] == 'unknown' and not result['reason']:
            yield f'`{e.text}` is unknown without a reason'
        if ' to ' not in (result['found'] or '') or high - low <= 0.25:
            yield from check_printed(e, result)
    named = {re.sub(r'_(s|ms|per_s)$', '', e.path) for e, _ in drawn if not e.window}
    kept = [d for d in plain['defaults'] if metric_of(d) not in named]
    if s['defaults'] != kept:
        yield f"the defaults are {[d['expr'] for d in s['defaults']]}, not {[d['expr'] for d in kept]}"
    if len({d['expr'] for d in plain['defaults']}) != len(plain['defaults']):
        yield 'a default is listed twice'
    verdicts = {x['verdict'] for x in s['expectations'] + s['defaults']} | ({'unknown'} if weak else set())
    if s['verdict'] != 'fail' if 'fail' in verdicts else s['verdict'] == 'fail' or 'unknown' in verdicts and s['verdict'] == 'pass':
        yield f"the run is {s['verdict']} with the results {sorted(verdicts)}"


@prop
def windows_count_their_own_writes(t, run):
    if t.real or t.s['seed'] % 4 != 1 or not t.workloads('kv') or not fault_windows(t):
        return
    start, end = fault_windows(t)[0][0], fault_windows(t)[-1][1]
    if end >= t.end or t.s['impairments']:
        return
    acked = [a.ended for a in t.attempts if a.op == 'add' and a.outcome == 'ok']
    windows = {'baseline': [(0, start)], 'fault': fault_windows(t)}
    s = run.judge(expect=[f'writes.acked in {name} > 0' for name in windows])
    for (name, parts), result in zip(windows.items(), s['expectations']):
        least, most = (sum(low + slack <= x < high - slack for x in acked for low, high in parts) for slack in (t.slack, -t.slack))
        if not least <= (result['value'] or 0) <= most:
            yield f"{result['value']} writes in {name}, not {least}"


@prop
def windows_have_their_own_requests_and_gaps(t, run):
    """A request that is due shortly before a fault may belong to it."""
    if t.real or len(t.workloads()) != 1 or not t.workloads('http') or not fault_windows(t) or t.s['impairments']:
        return
    if t.s['seed'] % 3 and len(fault_windows(t)) == 1:
        return
    due = [o[0].due for o in operations(t)]
    lead = 0.2 + max((o[-1].ended - o[0].due for o in operations(t) if o[-1].outcome == 'ok'), default=0)
    start = fault_windows(t)[0][0]
    count, gap = (r['value'] for r in run.judge(expect=['requests.due in fault > 0', 'availability.gap in baseline < 1s'])['expectations'])
    if t.s.get('command', {}).get('junit'):
        if count is not None:
            yield f'{count} requests in the faults, although JUnit XML does not say when its tests ran'
        return
    least, most = (sum(any(a - before <= x < b + after for a, b in fault_windows(t)) for x in due)
                   for before, after in ((-t.slack, -t.slack), (lead, t.slack)))
    if not least <= (count or 0) <= most:
        yield f'{count} requests in the faults, not {least} to {most}'
    expected = time_without_success(t, [gaps_in(t, operations(t), 0, start, unsent) for unsent in (False, True)])
    if len(t.workloads()[0]['nodes']) == 1 and start > 0 and not any(agrees(expected, gap, bound) for bound in (None, 'at most')):
        yield f'a gap of {gap} s in the baseline, not {expected}'


@prop
def weakened_fault_never_passes(t, run):
    if is_weakened(t) and run.summary['verdict'] == 'pass':
        yield 'a fault hit nothing or was impaired'


@prop
def another_expectation_never_gives_a_pass(t, run):
    """All that pass are added at once, except those on the metrics that did not pass."""
    if run.summary['verdict'] == 'pass' or t.s['seed'] % 4 != 3:
        return
    unmet = {metric_of(d) for d in run.summary['defaults'] if d['verdict'] != 'pass'}
    more = [f'{re.sub(r"_s$", "", path)} != 1234567' + {'s': 's', 'ms': 'ms'}.get(row['unit'], '')
            for row in chaos.table('metrics') if row['unit'] in UNITS and not row['label']
            for path, value in list(values(steps(row['path']), run.summary))[:1]
            if value is not None and path not in run.summary['bounds']]
    s = run.judge(expect=t.s['expect'] + [text for text in more if text.split()[0] not in unmet])
    if s['verdict'] != run.summary['verdict']:
        yield f"expectations that hold turn {run.summary['verdict']} into {s['verdict']}"


@prop
def longer_run_of_a_correct_system_never_fails(t, run):
    if t.real or t.s['script'] or t.s['queue'] or run.summary['verdict'] != 'pass' or t.s['seed'] % 3:
        return
    if any(f['at'] + (f['every'] or 0) * (f['times'] - 1) + f['for'] > t.s['duration'] for f in t.s['faults']):
        return  # the longer run would have more of the fault
    _, longer = chaos.run_virtual({**t.s, 'duration': 2 * t.s['duration']})
    if longer.summary['verdict'] == 'fail':
        yield f"twice the duration fails: {longer.summary['verdict_reasons']}"


@prop
def a_healthy_workload_elsewhere_changes_no_verdict(t, run):
    """It may have far more requests than the others. The test service has one queue for all its servers."""
    if t.real or t.s['seed'] % 16 != 5 or t.s['queue'] or t.s['expect'] or not t.workloads():
        return
    s, rng = copy.deepcopy(t.s), random.Random(t.s['seed'])
    s['servers'].append('x1')
    s['clients'].append('y1')
    for f in s['faults']:
        if 'sides' in f:
            max(f['sides'], key=len).extend(['x1', 'y1'])
    add_workload(s, 'http', ['y1'], 'x1', rate=rng.choice([5, 100]), clients=4, mode=rng.choice(['open', 'closed']), think=0.05)
    if (summary := chaos.run_virtual(s)[1].summary)['verdict'] != run.summary['verdict']:
        yield f"{run.summary['verdict']} becomes {summary['verdict']}: {summary['verdict_reasons']}"


@prop
def unknown_values_have_a_reason(t, run):
    for row in chaos.table('metrics') if t.s['seed'] % 8 == 0 else []:
        for path, value in values(steps(row['path']), run.summary):
            if value is None and not run.summary['unknown'].get(path):
                yield f'{path} is null without a reason'


WINDOWED = 'user/judge/verdict/windowed.c'
defect('windows: the time outside of a window is a gap in it', WINDOWED, '&whole->demands, s,',
       '&whole->demands, &(struct windows){&(struct window){0, whole->timing.end_ns}, 1},',
       family='repeated', caught_by='windows_have_their_own_requests_and_gaps')

VERDICT = 'user/judge/verdict/verdict.c'
defect('verdict: any expectation removes the defaults', VERDICT,
       'if (!json_object_get(x->replaced, json__text(d, "path", "")))', 'if (!json_object_size(x->replaced))',
       family='weakened', caught_by='expectations_follow_the_rules')
defect('verdict: an expectation hides a fault that hit nothing', VERDICT,
       '\tcheck_faults(h, d);', '\tif (!h->expect.n)\n\t\tcheck_faults(h, d);',
       family='weakened', caught_by='weakened_fault_never_passes')
defect('verdict: a loss that dropped nothing passes', 'user/judge/analysis/fault_hits.c', '!is_only_rate(&h->faults[fault]) || ', '',
       family='weakened', caught_by='weakened_fault_never_passes')
defect('verdict: impairments are not read', VERDICT, 'i < h->n_impairments; i++', 'i < h->n_impairments && false; i++',
       family='weakened', caught_by='weakened_fault_never_passes')
defect('verdict: a value is not printed in the unit of the expectation', 'user/judge/verdict/expect.c',
       'add_number(&t, v.number / e->scale, e->number / e->scale);', 'add_number(&t, v.number, e->number);',
       family='weakened', caught_by='expectations_follow_the_rules')
