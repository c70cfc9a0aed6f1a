#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""every_fault.py: the cases of every_fault.sh, and the programs that run them.

    drive CHAOS DIRECTORY CLIENT_NETNS SERVER_NETNS ADDRESS   prints `ok|not ok<TAB>name<TAB>detail` for each check
    server                                                    responds on the ports of all cases
    client ADDRESS DIRECTORY FIRST END                        observes these cases once DIRECTORY/go exists
    victim DIRECTORY                                          reads the clock and calls fsync(), for faults on processes

A case has two ports of its own, so that many faults are active at once. It is judged by what the client observes.
"""
import collections
import concurrent.futures
import contextlib
import json
import os
import re
import selectors
import signal
import socket
import ssl
import subprocess
import sys
import time

BASE_PORT = 7000
READY_PORT = 6999
BATCH = 12  # a pair of endpoints has at most 15 rules
LONG_S = 50  # the timeout if a response is expected, even on a busy host
SHORT_S = 0.5  # the timeout if none is expected
IP_RECVTTL = 12
DNS_QUERY = b'\0\1\1\0\0\1\0\0\0\0\0\0\2db\7example\0\0\1\0\1'


class Client:
    """The traffic of one case. An exchange returns `ok`, `silent` or `refused`."""

    def __init__(self, address, port):
        self.address, self.port = address, port
        self.established = wait_for(lambda: self.connect(), 'the server')

    def connect(self):
        with contextlib.suppress(ConnectionError):
            return socket.create_connection((self.address, self.port), LONG_S)
        return None

    @staticmethod
    def echo(s, data=b'x', timeout=LONG_S):
        if not s:
            return 'refused'
        try:
            s.settimeout(timeout)
            s.sendall(data)
            left = len(data)
            while left > 0:
                left -= len(s.recv(65536)) or sys.exit('the server has closed a connection')
        except socket.timeout:
            return 'silent'
        except ConnectionError:
            return 'refused'
        return 'ok'

    def tcp(self, data=b'x'):
        return self.echo(self.connect(), data)

    def datagram_socket(self, other_port=False, sport=0, tos=0):
        s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        s.setsockopt(socket.IPPROTO_IP, socket.IP_TOS, tos)
        s.bind(('', sport))
        s.connect((self.address, self.port + other_port))
        s.settimeout(LONG_S)
        return s

    def udp(self, size=1, timeout=LONG_S, **options):
        return self.echo(self.datagram_socket(**options), bytes(size), timeout)

    def responses(self, data, n=1, **options):
        """The server appends the TTL and the TOS with which a datagram has arrived."""
        s = self.datagram_socket(**options)
        s.send(data)
        return [s.recv(65536) for _ in range(n)]

    def takes_longer_than(self, seconds, size):
        start = time.monotonic()
        return self.udp(size) == 'ok' and time.monotonic() - start > seconds

    def http(self, path):
        return self.tcp(b'GET %s HTTP/1.1\r\n\r\n' % path)

    def tls(self, name):
        hello = ssl.MemoryBIO()
        with contextlib.suppress(ssl.SSLWantReadError):
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(ssl.MemoryBIO(), hello, server_hostname=name).do_handshake()
        return self.tcp(hello.read())


def outcomes(exchange):
    """With a probability of 50 %, 40 exchanges have only one outcome once in 2^39 runs."""
    return sorted({exchange() for _ in range(40)})


# key: of the fault type or of `match`. args and fault: the same for `chaos inject` and for a file, where PORT is the
# first port of the case.
Case = collections.namedtuple('Case', 'key args fault observe expected')
HIT_MISS = ['refused', 'ok']


def match(key, value, args, effect, observe, expected=HIT_MISS):
    return Case(key, f'{effect} {args}', {effect: True, 'match': {key: value}}, observe, expected)


CASES = [
    Case('partition', 'partition --proto udp', {'partition': {'halves': ['client', 'server']}, 'match': {'proto': 'udp'}},
         lambda c: c.udp(timeout=SHORT_S), 'silent'),
    Case('loss', 'loss 100%', {'loss': '100%'}, lambda c: c.udp(timeout=SHORT_S), 'silent'),
    Case('duplicate', 'duplicate 100%', {'duplicate': '100%'}, lambda c: len(c.responses(b'x', 2)), 2),
    Case('reset', 'reset', {'reset': True}, lambda c: c.echo(c.established), 'refused'),
    Case('reject', 'reject', {'reject': True}, lambda c: c.udp(), 'refused'),
    Case('mtu', 'mtu 1000', {'mtu': 1000}, lambda c: [c.udp(1200, SHORT_S), c.udp(800)], ['silent', 'ok']),
    Case('corrupt', 'corrupt 100% --kind silent', {'corrupt': {'probability': '100%', 'kind': 'silent'}},
         lambda c: c.responses(b'abcd')[0][:4] != b'abcd', True),
    Case('ecn', 'ecn 100%', {'ecn': '100%'}, lambda c: c.responses(b'x', tos=2)[0][-1], 3),
    Case('ttl', 'ttl 7', {'ttl': 7}, lambda c: c.responses(b'x')[0][-2], 7),
    Case('rate', 'rate 20kbit', {'rate': '20kbit'}, lambda c: c.takes_longer_than(0.39, 1000), True),
    Case('reorder', 'reorder 100% --latency 60s', {'reorder': '100%', 'delay': '60s'}, lambda c: c.udp(), 'ok'),
    Case('delay', 'delay 400ms', {'delay': '400ms'}, lambda c: c.takes_longer_than(0.39, 1), True),
    Case('dns', 'dns nxdomain --name db.example', {'dns': {'answer': 'nxdomain', 'name': 'db.example'}},
         lambda c: c.responses(DNS_QUERY)[0][3] & 15, 3),
    match('proto', 'udp', '--proto udp', 'reject', lambda c: [c.udp(), c.tcp()]),
    match('ports', ['PORT'], '--port PORT', 'reject', lambda c: [c.udp(), c.udp(other_port=True)]),
    match('not', {'ports': ['PORT']}, '--port !PORT', 'reject', lambda c: [c.udp(other_port=True), c.udp()]),
    match('sports', ['PORT'], '--sport PORT', 'reject', lambda c: [c.udp(sport=c.port), c.udp()]),
    match('dports', ['PORT'], '--dport PORT', 'reject', lambda c: [c.udp(), c.udp(other_port=True)]),
    match('tcp_flags', 'syn', '--tcp-flags syn', 'reset', lambda c: [c.tcp(), c.echo(c.established)]),
    match('length', '500..', '--length 500..', 'reject', lambda c: [c.udp(600), c.udp(100)]),
    match('dscp', 'ef', '--dscp ef', 'reject', lambda c: [c.udp(tos=46 << 2), c.udp()]),
    match('state', 'new', '--state new', 'reset', lambda c: [c.tcp(), c.echo(c.established)]),
    match('connections', '50%', '--connections 50%', 'reset', lambda c: outcomes(c.tcp), sorted(HIT_MISS)),
    match('connections', 'existing', '--connections existing', 'reset', lambda c: [c.echo(c.established), c.tcp()]),
    Case('connections', 'loss 100% --connections existing', {'loss': '100%', 'match': {'connections': 'existing'}},
         lambda c: [c.echo(c.established, timeout=SHORT_S), c.tcp()], ['silent', 'ok']),
    match('after', '1kb', '--after 1kb', 'reset', lambda c: [c.tcp(bytes(1200)), c.tcp(bytes(800))]),
    match('http', 'GET /a/*', '--http /a/*', 'reset', lambda c: [c.http(b'/a/1'), c.http(b'/b/1')]),
    match('requests', '50%', '--requests 50%', 'reset', lambda c: outcomes(lambda: c.http(b'/')), sorted(HIT_MISS)),
    match('sni', '*.A.example', '--sni *.A.example', 'reset', lambda c: [c.tls('API.a.example'), c.tls('api.b.example')]),
    match('nth', 2, '--nth 2', 'reject', lambda c: [c.udp() for _ in range(4)], ['ok', 'refused'] * 2),
    match('first', 1, '--first 1', 'reject', lambda c: [c.udp(), c.udp()]),
]

# The faults on processes, and whether they need a lab.
PROCESS_CASES = {'pause': (True, False), 'kill': (True, False), 'restart': (True, True), 'clock': ('1h', True),
                 'disk': ('errors', True)}


def port_of(i):
    return BASE_PORT + 2 * i


def wait_for(condition, what):
    deadline = time.monotonic() + 2 * LONG_S
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f'timed out waiting for {what}')
        time.sleep(0.02)
    return result


# --- the programs under the faults ---

def server():
    selector = selectors.DefaultSelector()

    def datagram(s):
        data, control, _, peer = s.recvmsg(65536, 256)
        fields = {kind: value[0] for _, kind, value in control}
        s.sendto(data + bytes([fields[socket.IP_TTL], fields[socket.IP_TOS]]), peer)

    def stream(s):
        with contextlib.suppress(OSError):
            if data := s.recv(65536):
                s.sendall(data)
                return
        selector.unregister(s)
        s.close()

    for port in range(BASE_PORT, port_of(len(CASES))):
        udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        udp.setsockopt(socket.IPPROTO_IP, IP_RECVTTL, 1)
        udp.setsockopt(socket.IPPROTO_IP, socket.IP_RECVTOS, 1)
        udp.bind(('', port))
        selector.register(udp, selectors.EVENT_READ, datagram)
        selector.register(socket.create_server(('', port)), selectors.EVENT_READ,
                          lambda s: selector.register(s.accept()[0], selectors.EVENT_READ, stream))
    while True:
        for key, _ in selector.select():
            key.data(key.fileobj)


def client(address, directory, first, end):
    def observe(i):
        try:
            return CASES[i].observe(clients[i])
        except OSError as e:
            return repr(e)

    clients = {i: Client(address, port_of(i)) for i in range(int(first), int(end))}
    # After one exchange, nothing of the handshake is left for a fault to hit.
    for c in clients.values():
        c.echo(c.established)
    with socket.create_server(('', READY_PORT)):
        open(f'{directory}/ready', 'w').close()
        wait_for(lambda: os.path.exists(f'{directory}/go'), 'the faults')
        with concurrent.futures.ThreadPoolExecutor(BATCH) as pool, open(f'{directory}/part', 'w') as out:
            json.dump(list(pool.map(observe, clients)), out)
        os.rename(f'{directory}/part', f'{directory}/observed')
        signal.pause()


def victim(directory):
    with open(f'{directory}/victim', 'w') as file:
        while time.time():
            with contextlib.suppress(OSError):
                os.fsync(file)
            time.sleep(0.2)


# --- the three ways to specify a fault ---

def report(name, expected, found):
    print('ok' if found == expected else 'not ok', name, f'expected {expected!r}, found {found!r}', sep='\t', flush=True)


def read(path):
    with contextlib.suppress(FileNotFoundError), open(path) as file:
        return file.read()
    return ''


def self_argv(*args):
    return [sys.executable, '-S', os.path.abspath(__file__), *map(str, args)]


class Trial(contextlib.ExitStack):
    """A directory, and processes that end with it."""

    def __init__(self, chaos, directory):
        super().__init__()
        self.chaos, self.directory, self.logs = chaos, directory, 0
        os.mkdir(directory)

    def start(self, argv, stop=signal.SIGKILL, **options):
        process = self.enter_context(subprocess.Popen(argv, **options))
        self.callback(process.send_signal, stop)
        return process

    def start_chaos(self, args, until):
        """Runs chaos until the end of the trial, and waits for its output to satisfy `until`."""
        self.logs += 1
        log = f'{self.directory}/log{self.logs}'
        with open(log, 'w') as out:
            process = self.start([self.chaos, *args], signal.SIGTERM, stdout=out, stderr=out)
        wait_for(lambda: process.poll() is not None or until(read(log)), log)
        if not until(read(log)):
            raise RuntimeError(f'{args}: {read(log)}')

    def write(self, spec):
        path = f'{self.directory}/experiment.json'
        with open(path, 'w') as file:
            json.dump({'apiVersion': 'netchaos.dev/v1alpha1', 'kind': 'Experiment', 'spec': {'duration': '10m', **spec}}, file)
        return path

    def run(self, spec):
        self.start_chaos(['run', self.write(spec), '--out', f'{self.directory}/run'],
                         lambda log: all(f['name'] + ': armed' in log for f in spec['faults']))


def file_fault(i):
    fault = json.loads(json.dumps(CASES[i].fault).replace('"PORT"', str(port_of(i))))
    fault['match'] = {'dports': [port_of(i), port_of(i) + 1], **fault.get('match', {})}
    return {'name': f'case{i}', 'at': '0s', **({} if 'partition' in fault else {'from': 'client', 'to': 'server'}), **fault}


def inject_args(i):
    args = CASES[i].args.replace('PORT', str(port_of(i))).split()
    return args if '--dport' in args else [*args, '--dport', f'{port_of(i)},{port_of(i) + 1}']


def packet_faults(t, way, batch, netns, address):
    faults = [file_fault(i) for i in batch]
    client_args = [t.directory, batch.start, batch.stop]
    if way == 'lab':
        t.run({'faults': faults, 'lab': {'nodes': {
            'server': {'run': [' '.join(self_argv('server'))]},
            'client': {'run': [' '.join(self_argv('client', '${server.ip}', *client_args))],
                       'ready': {'tcp': READY_PORT, 'within': '2m'}}}}})
    else:
        t.start(['ip', 'netns', 'exec', netns['client'], *self_argv('client', address, *client_args)])
        wait_for(lambda: os.path.exists(f'{t.directory}/ready'), 'the client')
    if way == 'endpoints':
        t.run({'faults': faults, 'endpoints': {name: {'netns': n} for name, n in netns.items()}})
    for i in batch if way == 'inject' else []:
        t.start_chaos(['inject', *inject_args(i), '--from', 'netns:' + netns['client'], '--to', 'netns:' + netns['server'],
                       '--for', '10m', '--allow-idle'], lambda log: ': armed' in log)
    open(f'{t.directory}/go', 'w').close()
    for i, found in zip(batch, json.loads(wait_for(lambda: read(f'{t.directory}/observed'), 'the results'))):
        report(f'{way}: {CASES[i].args}', CASES[i].expected, found)


def process_faults(t, way):
    """The tests of each type show its effect. Here it must reach a process, or be refused with the reason."""
    faults, targets = [], {}
    for key, (value, needs_lab) in PROCESS_CASES.items():
        fault = {'name': key, 'at': '0s', 'for': '5m', 'to': key, key: value}
        pid = os.getpid() if way == 'lab' or needs_lab else t.start(['sleep', '600']).pid
        target = {'run': [' '.join(self_argv('victim', '${dir}'))]} if way == 'lab' else {'process': {'pid': pid}}
        args = ['inject', key, *([] if value is True else [value]), '--to', f'pid:{pid}', '--for', '1s', '--json']
        if way == 'endpoints' and needs_lab:
            args = ['check', t.write({'faults': [fault], 'endpoints': {key: target}})]
        elif way != 'inject':
            faults.append(fault)
            targets[key] = target
            continue
        done = subprocess.run([t.chaos, *args], capture_output=True, text=True, check=False)
        if needs_lab:
            report(f'{way}: {key} is refused', (2, True), (done.returncode, 'lab node' in done.stderr))
        else:
            report(f'{way}: {key}', [1], [f['processes'] for f in json.loads(done.stdout)])
    if faults:
        t.run({'faults': faults, **({'lab': {'nodes': targets}} if way == 'lab' else {'endpoints': targets})})
    for fault in faults:
        hit = re.compile(r'"fault": ?"%s".*"first_hit"' % fault['name'])
        report(f'{way}: {fault["name"]}', True, bool(wait_for(lambda: hit.search(read(f'{t.directory}/run/events.jsonl')), hit)))


def mappings(schema):
    """All sets of keys in a JSON Schema."""
    if isinstance(schema, dict) and 'properties' in schema:
        yield set(schema['properties'])
    for child in schema.values() if isinstance(schema, dict) else schema if isinstance(schema, list) else []:
        yield from mappings(child)


def check_tables(chaos):
    refusal = subprocess.run([chaos, 'inject', 'no-such-fault'], capture_output=True, text=True, check=False).stderr
    types = set(re.split(', | or ', re.search(r'expected ((\w+, )+\w+ or \w+)', refusal)[1]))
    types.remove('command')  # An operator's action affects no traffic or process by itself; actions.sh tests it.
    matches = next(keys for keys in mappings(json.loads(subprocess.check_output([chaos, 'schema']))) if 'tcp_flags' in keys)
    report('each fault type and each key of `match` has a case', set(),
           (types | matches) ^ ({c.key for c in CASES} | set(PROCESS_CASES)))


def drive(chaos, directory, client_netns, server_netns, address):
    netns = {'client': client_netns, 'server': server_netns}
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    check_tables(chaos)
    with Trial(chaos, f'{directory}/server') as outer:
        outer.start(['ip', 'netns', 'exec', server_netns, *self_argv('server')])
        for way in 'inject', 'lab', 'endpoints':
            for first in range(0, len(CASES), BATCH):
                with Trial(chaos, f'{directory}/{way}{first}') as t:
                    packet_faults(t, way, range(first, min(first + BATCH, len(CASES))), netns, address)
            with Trial(chaos, f'{directory}/{way}') as t:
                process_faults(t, way)


if __name__ == '__main__':
    {'drive': drive, 'server': server, 'client': client, 'victim': victim}[sys.argv[1]](*sys.argv[2:])
