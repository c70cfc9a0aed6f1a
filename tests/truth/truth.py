# SPDX-License-Identifier: GPL-2.0-only
"""What really happened in a run. Times are seconds of run time."""
import functools
from collections import Counter, defaultdict
from dataclasses import dataclass, field


@dataclass(slots=True)
class Attempt:
    """One attempt of an operation, as its client saw it."""
    workload: str
    client: int
    node: str  # where the client runs
    server: str
    op: str  # 'add', 'read' or 'request'
    value: int | None
    operation: int  # the same for all attempts of an operation, and unique in the workload
    number: int  # from 0
    due: float  # of the first attempt
    sent: float | None = None  # None: never
    ended: float = 0
    outcome: str = 'ok'  # 'fail': it certainly had no effect, or was refused; 'unknown'
    cause: str | None = None  # 'not_sent', 'timeout', 'connection', 'error_response' or 'stalled'
    status: int | None = None  # of HTTP
    found: bool | None = None  # of a read
    connected: bool = False  # it opened a connection, or tried to


@dataclass
class Fault:
    """What a fault did. With real packets, the counts are None, and `hit` is None if the servers cannot tell."""
    spec: dict
    windows: list
    hit: bool | None = False
    first_hit: float | None = None
    hit_in: set = field(default_factory=set)  # the occurrences with a hit; only in virtual time
    hits: Counter | None = field(default_factory=Counter)  # by the names in summary.json
    edges: dict | None = field(default_factory=dict)  # (from, to): the fields of an edge in the event "cleared"


class Truth:
    def __init__(self, scenario):
        self.s = scenario
        self.real = scenario['real']
        self.log = []  # of all servers, by time: see service/. The harness adds 'killed', 'paused' and 'resumed'
        self.attempts = []  # in the order in which they ended
        self.faults = {}  # by name
        self.probes = defaultdict(list)  # by name: (sent, ended, cause); the cause of a success is None
        self.traffic = None  # (client, server, proto, port): {counter: [time of each]}; None if it is not known
        self.timings = {}  # by the same key: {'connect' or 'first_byte': [(time, seconds)]}
        self.stalls = []  # with real packets: (workload, from, to) in which one of its workers says that it could not run
        self.lateness = []  # in virtual time: by how much each attempt was sent late
        self.end = scenario['duration']  # when the clients had stopped
        self.finished = self.end  # when the last final read had ended; the log may go on
        self.read_until = {}  # by workload: when its last final read was, if that is known
        self.found = set()  # each (workload, value) that a sample in virtual time has found without an acknowledgement
        self.sampling_reads = 0  # in virtual time
        self.slack = 1e-6  # by how much a time may be off because a process had to wait for a CPU
        self.facts = {}

    def entries(self, *kinds):
        if kinds not in self.facts:
            self.facts[kinds] = [e for e in self.log if e.kind in kinds]
        return self.facts[kinds]

    def workloads(self, api=None):
        return [w for w in self.s['workloads'] if api in (None, w['api'])]


def fact(function):
    """Caches a function of the truth."""
    @functools.wraps(function)
    def cached(t, *args):
        key = (function, args)
        if key not in t.facts:
            t.facts[key] = function(t, *args)
        return t.facts[key]
    return cached


@fact
def operations(t):
    """Returns the attempts of each operation that was due, as a list of lists."""
    by_id = defaultdict(list)
    for a in t.attempts:
        by_id[a.workload, a.operation].append(a)
    return list(by_id.values())


@fact
def fault_windows(t):
    """Returns the times in which any fault was scheduled, sorted and merged."""
    return merge(w for f in t.faults.values() for w in f.windows)


def merge(windows):
    merged = []
    for start, end in sorted(windows):
        if merged and start <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged


def active(t, w):
    """Returns from when until when the workload `w` was to send."""
    at = w['more'].get('at', 0)
    return at, min(t.s['duration'], at + w['more'].get('for', t.s['duration']))


def is_resent(s, op, value):
    """With `resends`, the client library says that it has sent each odd value again."""
    return bool(s.get('resends')) and op == 'add' and value % 2 == 1
