# SPDX-License-Identifier: GPL-2.0-only
"""Compares summary.json with the truth. The files in areas/ register what the truth implies."""
import functools
import re
from dataclasses import dataclass

METRICS, FINDINGS, PROPERTIES, DEFECTS = {}, {}, {}, {}
REAL_ONLY = set()  # the metrics and findings that virtual time cannot cover


def _register(table, names):
    def register(function):
        for name in names:
            assert name not in table, f'{name} is compared twice'
            table[name] = function
        return function
    return register


def metric(path, real=False):
    """
    Registers `function(t)`, which returns what the metric must be. For a path with an index it returns a dict by index
    (nested, for several indexes); an element that is missing from the dict must have no value, unless the dict has the
    key OTHERS. With real=True, only scenarios with real packets can cover it.
    """
    if real:
        REAL_ONLY.add(path)
    return _register(METRICS, [path])


def metrics(pattern, names):
    """Registers `function(t, name)` for the path `pattern % name` of each name."""
    def register(function):
        for name in names:
            metric(pattern % name)(lambda t, name=name: function(t, name))
        return function
    return register


def finding(name, real=False):
    """
    Registers `function(t)`, which returns whether the finding must be reported, or ANY in a borderline case. In place of
    True it may return a regular expression that the text must match. For `real`, see metric().
    """
    if real:
        REAL_ONLY.add('finding ' + name)
    return _register(FINDINGS, [name])


def prop(function):
    """Registers `function(t, run)`, which yields a message for each violation of a property."""
    return _register(PROPERTIES, [function.__name__])(function)


@dataclass
class Defect:
    edits: list
    family: str
    caught_by: str
    real: bool


def defect(name, path, right, wrong, *more, family, caught_by, real=False):
    """
    Registers a defect for defects.py to reintroduce: in the file `path`, the text `right`, which must occur once, is
    replaced by `wrong`; `more` is further such triples. A scenario of `family` must then make a comparison disagree
    whose name starts with `caught_by`.
    """
    edits = [(path, right, wrong)] + [more[i:i + 3] for i in range(0, len(more), 3)]
    _register(DEFECTS, [name])(Defect(edits, family, caught_by, real))


# What a comparison can return, besides the exact value.

UNKNOWN, NEVER, OTHERS = None, 'never', object()


class Expected:
    def __init__(self, text, accepts):
        self.text, self.accepts = text, accepts

    def __repr__(self):
        return self.text


ANY = Expected('anything', lambda value, bound: True)  # the truth does not decide it; this covers nothing


def is_number(value):
    return isinstance(value, (int, float)) and not isinstance(value, bool)


def agrees(expected, value, bound=None):
    if isinstance(expected, Expected):
        return expected.accepts(value, bound)
    if is_number(expected) and is_number(value):
        return not bound and abs(expected - value) <= 1e-9 * max(1, abs(expected))
    return not bound and type(expected) is type(value) and expected == value


def between(low, high):
    return Expected(f'{low:.6g} to {high:.6g}',
                    lambda value, bound: not bound and is_number(value) and low - 1e-9 <= value <= high + 1e-9)


def near(number, absolute=0, relative=0):
    if number is None:
        return UNKNOWN
    tolerance = absolute + relative * abs(number)
    return between(number - tolerance, number + tolerance)


def one_of(*choices):
    return Expected(' or '.join(map(repr, choices)), lambda value, bound: any(agrees(c, value, bound) for c in choices))


def at_least(expected):
    """The value is marked as a lower bound, and its number is as expected."""
    return Expected(f'at least ({expected!r})', lambda value, bound: bound == 'at least' and agrees(expected, value))


def at_most(expected):
    return Expected(f'at most ({expected!r})', lambda value, bound: bound == 'at most' and agrees(expected, value))


def limits(summary, path, value):
    """Returns the lowest and the highest time that the `value` at `path` stands for, with its bound or its range."""
    bound = summary['bounds'].get(path)
    low, high = summary['ranges'].get(path, (0 if bound == 'at most' else value, value))
    return low, float('inf') if bound == 'at least' else high


@functools.cache
def steps(path):
    """Splits `a.b[key].c{what}` into (name, opening bracket, key)."""
    return re.findall(r'(\w+)(?:([\[{])(.*?)[\]}])?', path)


def elements(container, bracket, key):
    """Returns the elements of a list or an object of summary.json by their index."""
    if bracket == '{' or not container:
        return container or {}
    if key == '#':
        return dict(enumerate(container))
    if '>' in key:
        return {'>'.join(e[k] for k in key.split('>')): e for e in container}
    if key.endswith('@'):
        owners = (e.get('workload') or e.get('service') or e.get('node') for e in container)
        return {e[key[:-1]] + (f'@{owner}' if owner else ''): e for e, owner in zip(container, owners)}
    return {e[key]: e for e in container}


def pairs(rest, found, expected, prefix=''):
    """Yields (path with its indexes, expected, found)."""
    if expected is ANY:
        return
    if not rest:
        yield prefix, expected, found
        return
    name, bracket, key = rest[0]
    found, prefix = (found or {}).get(name), f'{prefix}.{name}'.lstrip('.')
    if not bracket:
        yield from pairs(rest[1:], found, expected, prefix)
        return
    found = elements(found, bracket, key)
    expected = dict(enumerate(expected)) if isinstance(expected, (list, tuple)) else expected or {}
    for index in {**expected, **found}:
        if index is not OTHERS:
            yield from pairs(rest[1:], found.get(index), expected.get(index, expected.get(OTHERS)),
                             f'{prefix}[{index}]')


def compare(t, run, only=''):
    """Returns the disagreements as (name of the comparison, message), and what was covered as (name, how)."""
    summary, wrong, covered = run.summary, [], set()
    only = 'links' if t.s['sweep'] else only  # the summary of a sweep has nothing else
    bounds, reasons = summary.get('bounds') or {}, summary.get('unknown') or {}
    for name, function in METRICS.items():
        if not name.startswith(only):
            continue
        for path, expected, value in pairs(steps(name), summary, function(t)):
            if not agrees(expected, value, bounds.get(path)):
                found = f'unknown ({reasons.get(path)})' if value is None else f"{bounds.get(path, '')} {value!r}".strip()
                wrong.append((name, f"{path}: expected {'unknown' if expected is None else repr(expected)}, found {found}"))
            elif value not in (None, 0, 'L0', 'none', ''):
                covered.add((name, 'value'))
    for name, function in FINDINGS.items():
        label = 'finding ' + name
        expected = function(t) if label.startswith(only) or t.s['sweep'] and name.startswith(only) else ANY
        if expected is ANY:
            continue
        texts = run.findings(name)
        if texts and not expected:
            wrong.append((label, f'{label} is invented: {texts[0]}'))
        elif expected and not texts:
            wrong.append((label, f'{label} is missing'))
        elif isinstance(expected, str) and not any(re.search(expected, text) for text in texts):
            wrong.append((label, f'{label} does not match /{expected}/: {texts[0]}'))
        else:
            covered.add((label, 'present' if texts else 'absent'))
    for name, function in PROPERTIES.items():
        if name.startswith(only):
            wrong += [(name, f'{name}: {message}') for message in function(t, run)]
    return wrong, covered | run.covered
