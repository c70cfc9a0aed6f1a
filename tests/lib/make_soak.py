#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""
make_soak.py: writes the events.jsonl of a long synthetic run, line by line, in bounded memory. 16 clients do 1,000
operations per second. Every 100 s there is a 10 s fault, during which one write in ten gets no response. The output is
deterministic.

  make_soak.py DIR 300000                 300,000 writes to a set, and reads of it; nothing is lost
  make_soak.py DIR 300000 --check cas     also: register, counter, queue
  make_soak.py DIR 300000 --lose 7        the write of value 7 is acknowledged, and missing in the end
  make_soak.py DIR 300000 --check cas --stale 9000   the next read after operation 9,000 returns an early value
  make_soak.py DIR 300000 --ranges 1000   the final read also has 1,000 separate values that nobody wrote
  make_soak.py DIR 300000 --reads 5       the final read is repeated, with the same result
  make_soak.py DIR 300000 --retry         operations without a response are retried
"""
import argparse
import collections
import json
import os
import random

S = 1_000_000_000
MS = 1_000_000
CLIENTS = 16
KEYS = 5


def main():
    p = argparse.ArgumentParser()
    p.add_argument('dir')
    p.add_argument('operations', type=int)
    p.add_argument('--check', choices=['set', 'register', 'cas', 'counter', 'queue'], default='set')
    p.add_argument('--lose', type=int)
    p.add_argument('--ranges', type=int, default=0)
    p.add_argument('--reads', type=int, default=1)
    p.add_argument('--stale', type=int)
    p.add_argument('--retry', action='store_true')
    a = p.parse_args()
    rng = random.Random(1)
    n = a.operations
    end = n * MS
    windows = [[t, t + 10 * S] for t in range(50 * S, end - 20 * S, 100 * S)]
    os.makedirs(a.dir, exist_ok=True)
    with open(os.path.join(a.dir, 'events.jsonl'), 'w', encoding='ascii') as out:
        def put(t, typ, **fields):
            out.write(json.dumps({'t_ns': t, 'type': typ, **fields}, separators=(',', ':')) + '\n')

        put(0, 'run', version=1, name='soak', description=None, run_id='soak', seed=1, kernel='0', tool='chaos',
            duration_ns=end, traffic_bin_ns=100 * MS, mechanism='tcx', nodes=['db', 'app'],
            faults=[{'name': 'loss', 'parts': ['loss'], 'windows': windows, 'edges': [['app', 'db']], 'sides': []}],
            resources=[], workloads=[{'name': 'w', 'system': 'redis', 'check': a.check, 'nodes': ['app'],
                                      'clients': CLIENTS, 'mode': 'open', 'reads': 0.1, 'timeout_ns': S, 'target': 'db',
                                      'retry': {'policy': 'fixed' if a.retry else 'none'}, 'rate_per_s': 1000.0}],
            expect=[], allow=[], exempt=[])
        stored = [None] * KEYS
        intent = value = fault = 0
        missing = []
        queued = collections.deque()
        count = 0
        cleared = True
        for i in range(n):
            due = i * MS
            sent = due + rng.randrange(20_000, 60_000)
            completed = sent + rng.randrange(100_000, 900_000)
            if fault < len(windows) and cleared and due >= windows[fault][0]:
                put(due, 'fault', fault='loss', event='armed', occurrence=fault)
                put(due + 1000, 'fault', fault='loss', event='first_hit', occurrence=fault)
                cleared = False
            if not cleared and due >= windows[fault][1]:
                put(due, 'fault', fault='loss', event='cleared', occurrence=fault,
                    hits={'matched': 90, 'dropped': 9})
                cleared = True
                fault += 1
            key = i % KEYS
            read = rng.random() < 0.1 and value > 0
            fails = not cleared and rng.random() < 0.1
            cas = a.check == 'cas' and stored[key] is not None
            more = '"key":%d,' % key if a.check in ('register', 'cas') else ''
            what = 'read' if read else {'set': 'add', 'register': 'write', 'cas': 'cas' if cas else 'write',
                                        'counter': 'inc', 'queue': 'push'}[a.check]
            op_value = value
            if a.check == 'counter':
                count += not read and not fails
                op_value = None if fails else count
            elif a.check == 'queue':
                what, read = 'push', False
                if queued and i % 2:
                    what, read = 'pop', True
                    op_value = None if fails else queued.popleft()
                elif not fails:
                    queued.append(op_value)
            elif read:
                op_value = max(value - 40, 0) if a.check == 'set' else stored[key]
                if a.stale and i > a.stale and key == 0:
                    op_value, a.stale = old, None
            elif cas:
                more += '"expect":%d,' % stored[key]
            if key == 0 and i < 1000:
                old = stored[0]
            if not read:
                value += 1
                if a.check in ('counter', 'queue'):
                    pass
                elif fails or op_value == a.lose:
                    missing.append(op_value)
                else:
                    stored[key] = op_value
            shown = 'null' if op_value is None else op_value
            # A write without a response had no effect, so no read finds it.
            absent = read and a.check == 'set' and op_value != a.lose and op_value in missing[-40:]
            outcome = '"ok"' + (',"found":false' if absent else ',"found":true' if read else '')
            if fails:
                outcome = '"unknown","error":"no answer within 1 s"'
            line = ('{"t_ns":%d,"type":"op","workload":"w","client":%d,"node":"app","op":"%s","intent":%d,%s"value":%s,%s'
                    '"intended_ns":%d,"invoke_ns":%d,"return_ns":%d,"outcome":%s}\n')
            out.write(line % (completed, i % CLIENTS, what, intent, '', shown, more, due, sent, completed,
                              outcome))
            if fails and a.retry and a.check in ('set', 'register'):
                out.write(line % (completed + 1000, i % CLIENTS, what, intent, '"attempt":1,', shown, more, due,
                                  completed + 100, completed + 1000, '"ok"' + (',"found":true' if read else '')))
                if not read:
                    missing.pop()
                    stored[key] = op_value
            intent += 1
        if a.check == 'set':
            ranges, first = [], 0
            for gone in missing + [value]:
                if gone > first:
                    ranges.append([first, gone - 1])
                first = gone + 1
            ranges += [[v, v] for v in range(10**9, 10**9 + 2 * a.ranges, 2)]
            for attempt in range(a.reads):
                put(end + S, 'final', workload='w', node='db', ok=True, attempt=attempt, values=ranges)
        else:
            stored = {'counter': [count], 'queue': queued}.get(a.check, stored)
            put(end + S, 'final', workload='w', node='db', ok=True, attempt=0, values=[[v, v] for v in stored])
        put(end + 2 * S, 'end', status='complete', restored=True, recorder={'events': n, 'lost_events': 0})


main()
