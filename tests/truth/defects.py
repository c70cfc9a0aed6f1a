#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""
Shows that the ground-truth test can fail: reintroduces each known defect into a copy of the source, builds that, and expects
the test to catch it. The files in areas/ register the defects. Prints TAP.
"""
import argparse
import glob
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

import chaos
import run
from compare import DEFECTS

SEEDS, REAL_SEEDS, BATCH = 300, 8, 30


def read(path):
    with open(path, encoding='utf-8') as f:
        return f.read()


def write(path, text):
    with open(path, 'w', encoding='utf-8') as f:
        f.write(text)


def mismatches(defect):
    return [f'{path} does not have this text exactly once: {right}' for path, right, _ in defect.edits
            if not os.path.exists(os.path.join(chaos.ROOT, path)) or read(os.path.join(chaos.ROOT, path)).count(right) != 1]


def compile_errors(defect):
    """A patch can still apply after the names that it uses have changed."""
    sources = {}
    for path, right, wrong in defect.edits:
        sources[path] = (sources.get(path) or read(os.path.join(chaos.ROOT, path))).replace(right, wrong)
    command = ['cc', '-fsyntax-only', '-std=gnu23', '-D_GNU_SOURCE', '-DCHAOS_VERSION=""', f'-I{chaos.ROOT}/user',
               f'-I{chaos.OUTPUT}/gen', '-xc', '-']
    results = [subprocess.run(command, input=text, capture_output=True, text=True, check=False)
               for path, text in sources.items() if path.endswith('.c')]
    return [r.stderr for r in results if r.returncode]


def copy_tree(tree):
    """The objects are copied too, with their times, so that only the edited files are compiled."""
    os.mkdir(os.path.join(tree, '.output'))
    sources = [os.path.join(chaos.ROOT, p) for p in ('Makefile', 'bpf', 'chaos', 'tests', 'user', 'vmlinux')]
    subprocess.run(['cp', '-a', *sources, tree], check=True)
    # The dependency files of another output directory name paths that the copy does not have.
    if os.path.realpath(chaos.OUTPUT) == os.path.realpath(os.path.join(chaos.ROOT, '.output')):
        built = [f for p in ('bpf', 'gen', 'user', 'lib*') for f in glob.glob(os.path.join(chaos.OUTPUT, p))]
        subprocess.run(['cp', '-a', *built, os.path.join(tree, '.output')], check=True)


def disagrees(defect, program, first, last):
    """Returns the first message of the comparison that should catch the defect, or None."""
    out = subprocess.run([sys.executable, run.__file__, '--family', defect.family, '--seeds', f'{first}..{last}', '--only',
                          defect.caught_by, '--no-shrink', *['--real'] * defect.real],
                         env={**os.environ, 'CHAOS': program}, capture_output=True, text=True, check=False).stdout
    found = re.search(rf'^not ok \d+ - {re.escape(defect.caught_by)}(?!.*agree with the truth).*\n# (.*)', out, re.M)
    return found and found[1]


def try_defect(defect, tree):
    """Returns the output of the test, and the problems."""
    for path, right, wrong in defect.edits:
        write(os.path.join(tree, path), read(os.path.join(tree, path)).replace(right, wrong))
    built = subprocess.run(['make', '-s', f'-j{os.cpu_count()}', '-C', tree, 'O=.output', 'CFLAGS=-O0', 'WERROR=',
                            '.output/chaos'], env={**os.environ, 'MAKEFLAGS': ''}, capture_output=True, text=True, check=False)
    for path, _, _ in defect.edits:
        write(os.path.join(tree, path), read(os.path.join(chaos.ROOT, path)))
    if built.returncode:
        return None, ['it does not compile:', built.stderr]
    seeds = REAL_SEEDS if defect.real else SEEDS
    for first in range(0, seeds, BATCH):
        last = min(seeds, first + BATCH) - 1
        if message := disagrees(defect, os.path.join(tree, '.output/chaos'), first, last):
            control = disagrees(defect, chaos.PROGRAM, first, last)
            return message, ['the comparison disagrees also without the defect: ' + control] if control else []
    return None, [f'{defect.caught_by} agrees in {seeds} scenarios of {defect.family}']


def main():
    p = argparse.ArgumentParser(description=__doc__)
    p.add_argument('names', nargs='*', metavar='PREFIX', help='only the defects whose names start with this')
    p.add_argument('--fit', action='store_true', help='only check that the patch of each defect still applies and compiles')
    args = p.parse_args()
    chosen = {n: d for n, d in DEFECTS.items() if n.startswith(tuple(args.names or ['']))}
    tap = run.Tap()
    if args.fit:
        for name, defect in chosen.items():
            tap.result(f'the patch applies: {name}', mismatches(defect) or compile_errors(defect))
        return tap.finish()
    with tempfile.TemporaryDirectory(prefix='chaos-defects-') as tree:
        copy_tree(tree)
        for name, defect in chosen.items():
            message, problems = (None, mismatches(defect)) if mismatches(defect) else try_defect(defect, tree)
            tap.result(f'caught: {name}', problems)
            if message:
                print('# ' + message)
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
