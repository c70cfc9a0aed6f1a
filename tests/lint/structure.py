#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""structure.py CHECK [ARGUMENT]: prints the offenders against one convention; see test_structure.sh."""
import collections
import os
import re
import subprocess
import sys
from pathlib import Path

MAX_CYCLE = 3
STRING = r'"(?:\\.|[^"\\\n])*"'


def sources():
    return sorted(Path("user").rglob("*.[ch]"))


def call_graph(output):
    """Map each source file to those whose functions it references. Tables of a registry are data, and no edge."""
    objects = {f"{output}/{path.with_suffix('.o')}": path for path in sources()
               if path.suffix == ".c" and "preload" not in path.parts}
    defined, used = {}, collections.defaultdict(set)
    for line in subprocess.check_output(["nm", "-APg", *objects], text=True).splitlines():
        name, symbol, kind = line.split()[:3]
        if kind == "T":
            defined[symbol] = objects[name[:-1]]
        elif kind == "U":
            used[objects[name[:-1]]].add(symbol)
    return {path: {defined[s] for s in used[path] if s in defined} for path in objects.values()}


def cycles(output):
    graph = call_graph(output)
    reachable = {}
    for start in graph:
        seen, stack = {start}, [start]
        while stack:
            new = graph[stack.pop()] - seen
            seen |= new
            stack += new
        reachable[start] = seen
    components = {frozenset(b for b in reachable[a] if a in reachable[b]) for a in graph}
    return [" ".join(sorted(map(str, c))) for c in components if len(c) > MAX_CYCLE]


def diagram():
    modules = re.search(r"^MODULES\s*:= (.*)", Path("Makefile").read_text(), re.M)[1].split()
    readme = Path("user/README.md").read_text()
    drawn = set(re.findall(r"\b(\w+)/", re.search(r"```\n(.*?)```", readme, re.S)[1]))
    directories = {p.name for p in Path("user").iterdir() if p.is_dir()}
    listed = re.findall(r"^\| `([\w/]+)/` \|", readme, re.M)
    subdirectories = {str(p.parent.relative_to("user")) for p in sources()}
    return (sorted((drawn ^ set(modules)) | (directories ^ set(modules))) +
            [f"{name}/ is not in the table" for name in sorted(subdirectories - set(listed))] +
            [f"{name}/ does not exist" for name in listed if not Path("user", name).is_dir()] +
            ["the table is not in the order of MODULES"] * ([n for n in listed if "/" not in n] != modules))


def includes():
    """The linker does not notice a type or a constant that is taken from another module."""
    allowed = {}
    for module, deps in re.findall(r"^DEPS_(\w+)\s*:=(.*)", Path("Makefile").read_text(), re.M):
        inherited = [allowed[name] for name in re.findall(r"DEPS_(\w+)", deps)]
        allowed[module] = {module, *deps.split()}.union(*inherited)
    return [f"{path} includes from {module}/" for path in sources()
            for module in re.findall(r'^#include "(?:\.\./)*(\w+)/', path.read_text(), re.M)
            if module in allowed and module not in allowed[path.parts[1]]]


def tags():
    files = collections.defaultdict(list)
    for path in sources() + sorted(Path("bpf").rglob("*.[ch]")):
        for tag in re.findall(r"\bstruct (\w+) \{", path.read_text()):
            files[tag].append(str(path))
    return [f"struct {tag}: {' '.join(where)}" for tag, where in files.items() if len(where) > 1]


def literals():
    """A literal may continue on the next line only after a newline, a sentence, or a member of a JSON text."""
    found = []
    for path in sources():
        text = path.read_text()
        for match in re.finditer(rf"/\*.*?\*/|'(?:\\.|[^'\\])'|({STRING})(?=[ \t]*\n\s*({STRING}))|{STRING}", text, re.S):
            if match[1] and re.search(r'(?<!\\)\w[,;:]? ?"$', match[1]) and re.match(r'" ?[\w`%(]', match[2]):
                found.append(f"{path}:{text.count(chr(10), 0, match.start()) + 1}")
    return found


def links():
    found = []
    for top in ".github", "bpf", "chaos", "tests", "user":
        for path in [*Path(top).rglob("*.md"), *([Path("README.md")] if top == "user" else [])]:
            text = path.read_text()
            targets = [path.parent / t for t in re.findall(r"\]\(([^)#:]+)[)#]", text)]
            targets += [Path(t) for t in re.findall(r"`((?:bpf|tests|user)/[a-z0-9_/.]+)`", text)]
            found += [f"{path}: {t}" for t in targets if not os.path.exists(t)]
    return found


if __name__ == "__main__":
    check = {f.__name__: f for f in (cycles, diagram, includes, tags, literals, links)}[sys.argv[1]]
    for offender in check(*sys.argv[2:]):
        print(offender)
