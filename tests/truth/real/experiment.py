# SPDX-License-Identifier: GPL-2.0-only
"""Translates a scenario into an experiment."""
import os
import shlex
import sys

from scenario import HTTP_PORT, KV_PORT, ROLE_PORT, UNUSED_PORT
from virtual.probes import RESOURCE

SOURCES = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))

SYSTEM = {
    'name': 'truth', 'http': f'http://${{ip}}:{ROLE_PORT}/role',
    'leader': '^leader', 'follower': '^follower', 'epoch': 'epoch ([0-9]+)',
    'workload': {
        'tcp': KV_PORT,
        'set': {
            'add': {'send': r'add ${workload} ${value}\n', 'ok': '^ok$', 'fail': '^fail$'},
            'read': {'send': r'read ${workload} ${value} ${client}\n', 'ok': '^ok$', 'none': '^none$', 'fail': '^fail$'},
            'list': {'send': r'list ${workload}\n', 'value': '^([0-9]+)$', 'ok': '^ok$', 'fail': '^fail$'},
        },
    },
}


def duration(seconds):
    return f'{round(seconds * 1e6)}us'


def percent(ratio):
    return f'{ratio * 100:g}%'


def server(s, name, directory):
    command = ['env', 'PYTHONPATH=' + SOURCES, sys.executable, '-B', '-S', '-m', 'real.server', directory, name]
    return {'run': ' '.join([shlex.join(command)] + [f'{n}=${{{n}.ip}}' for n in s['servers']]),
            'ready': {'tcp': KV_PORT, 'within': '60s'}}


def fault(f):
    out = {'name': f['name'], 'at': duration(f['at']), 'for': duration(f['for'])}
    if f['every']:
        out.update(every=duration(f['every']), times=f['times'])
    if f['no_hits']:
        out['match'] = {'proto': 'tcp', 'ports': [UNUSED_PORT]}
    if 'source' in f:
        out['from'] = f['source']
    if 'target' in f:
        out['to'] = f['target']
    out[f['kind']] = ({'groups': f['sides']} if f['kind'] == 'partition' else duration(f['latency']) if 'latency' in f else
                      percent(f['probability']) if 'probability' in f else {})
    return out


def retry(r):
    keys = {'fixed': ['delay'], 'exponential': ['base', 'cap'], 'full-jitter': ['base', 'cap']}.get(r['policy'], [])
    return {'policy': r['policy'], 'attempts': r['attempts'], **{k: duration(r[k]) for k in keys},
            **({'budget': percent(r['budget'])} if r['budget'] else {})}


def workload(w):
    out = {'name': w['name'], 'endpoints': w['nodes'], 'clients': w['clients'], 'mode': w['mode'],
           'timeout': duration(w['timeout'])}
    out.update({'rate': f"{w['rate']}/s", 'arrival': w['arrival']} if w['mode'] == 'open' else {'think': duration(w['think'])})
    if w['target']:
        out['target'] = w['target']
    if w['retry']['policy'] != 'none':
        out['retry'] = retry(w['retry'])
    if w['api'] == 'kv':
        out.update(system='truth', check='set', reads=percent(w['reads']))
    else:
        out.update(system='http', url=f"http://${{ip}}:{HTTP_PORT}/request/{w['name']}", connections=w['connections'])
    return {**out, **w['more']}


def probe(p):
    return {'name': p['name'], 'endpoints': [p['node']], 'ok': '^right$', 'failures': p['failures'],
            'http': f"http://${{{p['target']}.ip}}:{HTTP_PORT}/health/{p['name']}",
            'every': duration(p['every']), 'timeout': duration(p['timeout'])}


def present(**keys):
    return {key: value for key, value in keys.items() if value}


def experiment(s, directory):
    observe = present(
        workloads=[workload(w) for w in s['workloads']], probes=[probe(p) for p in s['probes']],
        traffic=s['traffic'] and {'bin': duration(s['traffic'])},
        roles=s['roles'] and [{'resource': RESOURCE, 'system': 'truth', 'endpoints': s['servers'],
                               'every': duration(s['roles'])}])
    nodes = {**{n: server(s, n, directory) for n in s['servers']}, **{n: {} for n in s['clients']}}
    spec = present(duration=duration(s['duration']), lab={'nodes': nodes}, systems=[SYSTEM], observe=observe,
                   faults=[fault(f) for f in s['faults']], expect=s['expect'], allow=s['allow'],
                   settle=s['settle'] is not None and duration(s['settle']))
    return {'apiVersion': 'netchaos.dev/v1alpha1', 'kind': 'Experiment',
            'metadata': {'name': f"{s['family'].replace('_', '-')}-{s['seed']}"}, 'spec': {'seed': s['seed'], **spec}}
