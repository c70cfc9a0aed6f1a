#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""Compares the verdicts of chaos with the ground truth, and prints TAP. See README.md."""
import argparse
import glob
import importlib
import json
import multiprocessing
import os
import shlex
import shutil
import sys
import time
import traceback
from collections import defaultdict

sys.dont_write_bytecode = True

import chaos
import compare
import scenario
from real.harness import run_real

HERE = os.path.dirname(os.path.abspath(__file__))

for area in sorted(glob.glob(os.path.join(HERE, 'areas', '*.py'))):
    importlib.import_module('areas.' + os.path.basename(area)[:-3])

SHRUNK = 3  # the number of disagreements that are shrunk
SHRINK_SECONDS = 20


def check(s, only='', directory=None):
    try:
        t, run = (run_real if s['real'] else chaos.run_virtual)(s, directory)
        return compare.compare(t, run, only)
    except chaos.Failed as e:
        return [('chaos gives a verdict', str(e))], set()
    except Exception:
        return [('the test itself works', traceback.format_exc())], set()


def shrink(s, name):
    """Returns a simpler scenario in which the same comparison disagrees, and its message."""
    deadline, message, progress = time.monotonic() + SHRINK_SECONDS, None, True
    while progress:
        progress = False
        for candidate in scenario.simpler(s):
            if time.monotonic() > deadline:
                break
            if messages := [m for n, m in check(candidate, name)[0] if n == name]:
                s, message, progress = candidate, messages[0], True
                break
    return s, message


def work(job):
    s, only, directory = job
    return s, *check(s, only, directory)


def scenarios(args):
    if args.scenario:
        return [json.loads(args.scenario)]
    first, _, last = args.seeds.partition('..')
    names = args.family.split(',') if args.family else [n for n, f in scenario.FAMILIES.items() if (f.real and f.virtual if args.real else f.virtual)]
    # There are few scenarios with real packets, so the families take turns.
    return [scenario.generate(seed, names[seed % len(names)] if args.real else scenario.choose_family(seed, names), args.real)
            for seed in range(int(first), int(last or first) + 1)]


def coverage_problems(covered, real):
    """Some scenario must have compared each metric and each finding that chaos lists with the truth."""
    wanted = [(row['path'], 'value') for row in chaos.table('metrics')]
    wanted += [('finding ' + row['id'], how) for row in chaos.table('findings') for how in ('present', 'absent')]
    known = {name for name, _ in wanted}
    ours = {name for name in known if real == (name in compare.REAL_ONLY)}
    missing = {name: how for name, how in wanted if name in ours and (name, how) not in covered}
    compared = [*compare.METRICS, *('finding ' + f for f in compare.FINDINGS)]
    return ([f"{name}: never compared {'with a value' if how == 'value' else 'when ' + how}" for name, how in missing.items()] +
            [f'{name}: compared, but chaos does not list it' for name in compared if name not in known])


class Tap:
    def __init__(self):
        self.n = self.failed = 0

    def result(self, name, problems):
        self.n += 1
        self.failed += bool(problems)
        print(f"{'not ok' if problems else 'ok'} {self.n} - {name}")
        for line in '\n'.join(problems).splitlines():
            print('# ' + line)
        sys.stdout.flush()

    def finish(self):
        print(f'1..{self.n}')
        return 1 if self.failed else 0


def explain(name, cases, shrinks):
    s, message = cases[0]
    seeds = sorted({c['seed'] for c, _ in cases})
    lines = [message, f"seeds: {' '.join(map(str, seeds[:20]))}{' ...' * (len(seeds) > 20)} ({len(seeds)})",
             f"repeat: tests/truth/run.py --family {s['family']} --seeds {s['seed']}{' --real' * s['real']} --keep DIR"]
    if shrinks and not s['real']:
        small, message = shrink(s, name)
        if message:
            lines += ['shrunk: ' + message, 'repeat: tests/truth/run.py --scenario ' + shlex.quote(json.dumps(small))]
    return lines


def main():
    p = argparse.ArgumentParser(description=__doc__)
    p.add_argument('--seeds', default='0..99', metavar='N[..M]')
    p.add_argument('--family', metavar='NAME[,NAME...]', help='of: ' + ', '.join(scenario.FAMILIES))
    p.add_argument('--scenario', metavar='JSON', help='run this scenario instead')
    p.add_argument('--real', action='store_true', help='with real packets, as root')
    p.add_argument('--only', default='', metavar='PREFIX', help='only the comparisons whose names start with this')
    p.add_argument('--keep', metavar='DIR', help='keep each run directory, with its scenario, as DIR/SEED')
    p.add_argument('--gate', action='store_true', help='fail if a metric or a finding is not covered')
    p.add_argument('--no-shrink', action='store_true')
    p.add_argument('-j', '--jobs', type=int, default=1)
    args = p.parse_args()

    jobs = [(s, args.only, args.keep and os.path.join(args.keep, str(s['seed']))) for s in scenarios(args)]
    for s, _, directory in jobs:
        if directory:
            shutil.rmtree(directory, ignore_errors=True)
            os.makedirs(directory)
            with open(os.path.join(directory, 'scenario.json'), 'w', encoding='utf-8') as f:
                json.dump(s, f, indent=1)
    wrong, covered, by_family = defaultdict(list), set(), defaultdict(list)
    with multiprocessing.Pool(args.jobs) as pool:
        for s, disagreements, more in pool.imap(work, jobs):
            covered |= more
            by_family[s['family']].append(not disagreements)
            for name, message in disagreements:
                wrong[name].append((s, message))

    tap = Tap()
    for name, results in sorted(by_family.items()):
        tap.result(f'{name}: {sum(results)} of {len(results)} scenarios agree with the truth',
                   [] if all(results) else ['see below'])
    for i, (name, cases) in enumerate(wrong.items()):
        tap.result(name, explain(name, cases, i < SHRUNK and not args.no_shrink))
    if args.gate:
        tap.result('every metric and every finding is covered', coverage_problems(covered, args.real))
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
