# SPDX-License-Identifier: GPL-2.0-only
"""
cache.py origin-MODE | cache.py MODE ORIGIN: an origin on port 8081, or a server on port 8080 that fetches from it.

The server's cache is emptied when the file `flush` appears. It writes to the file `most` the most
fetches of one object that it had in flight since then. MODE is a list of words, joined by dashes:

  lock       one fetch for each object at a time
  pool       connections are reused
  stream     the origin sends the end of each response a second after its start
  abort      the kernel aborts a connection whose fetch is not acknowledged within 200 ms
  timeout    the server closes a connection whose fetch has taken 500 ms
  parts      each key needs eight objects
  id         each fetch has a header with a request ID
  sql, opaque  the fetch is a PostgreSQL query, or has an unknown format
  uncached   there is no cache, and a fifth of the requests call the origin
"""
import asyncio
import collections
import itertools
import os
import socket
import struct
import sys

mode = sys.argv[1].split('-')
cached, locks, idle = set(), collections.defaultdict(asyncio.Lock), []
in_flight, numbers, most = collections.Counter(), itertools.count(), 0


def encode(name):
    if 'sql' in mode:
        query = f"SELECT body FROM pages WHERE name = '{name}'\r\n\r\n".encode()
        return b'Q' + struct.pack('!I', 4 + len(query)) + query
    header = f'X-Request-ID: {next(numbers)}\r\n' if 'id' in mode else ''
    return f"{'FETCH' if 'opaque' in mode else 'GET'} {name} HTTP/1.1\r\nHost: origin\r\n{header}\r\n".encode()


async def fetch(name):
    global most
    reader, writer = idle.pop(0) if idle else await asyncio.open_connection(sys.argv[2], 8081)
    if 'abort' in mode:
        writer.get_extra_info('socket').setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 200)
    in_flight[name] += 1
    if in_flight[name] > most and flushed:
        most = in_flight[name]
        with open('most', 'w') as f:
            print(most, file=f)
    writer.write(encode(name))
    try:
        await asyncio.wait_for(reader.readuntil(b'\r\n\r\n'), 0.5 if 'timeout' in mode else None)
    except OSError:
        writer.close()
        raise
    finally:
        in_flight[name] -= 1
    if 'pool' in mode:
        idle.append((reader, writer))
    else:
        writer.close()


async def get(name):
    async with locks[name] if 'lock' in mode else asyncio.Lock():
        if name not in cached:
            await fetch(name)
            cached.add(name)


async def respond(path):
    global flushed
    if not flushed and os.path.exists('flush'):
        flushed = True
        cached.clear()
    if 'uncached' not in mode:
        await asyncio.gather(*(get(f'{path}/{part}') for part in range(8 if 'parts' in mode else 1)))
    elif next(numbers) % 5 == 0:
        await fetch('/ads')


async def serve(reader, writer):
    try:
        while request := await reader.readuntil(b'\r\n\r\n'):
            if 'origin' not in mode:
                await respond(request.split()[1].decode())
            response = b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'
            if {'origin', 'stream'} <= set(mode):
                writer.write(response[:8])
                await asyncio.sleep(1)
                response = response[8:]
            writer.write(response)
    except (asyncio.IncompleteReadError, OSError):
        writer.close()


async def main():
    if 'pool' in mode and 'origin' not in mode:
        idle.extend([await asyncio.open_connection(sys.argv[2], 8081) for _ in range(100)])
    if 'origin' not in mode and 'uncached' not in mode:
        await asyncio.gather(*(respond(f'/{key}') for key in range(20)))
    server = await asyncio.start_server(serve, '0.0.0.0', 8081 if 'origin' in mode else 8080, backlog=1024)
    await server.serve_forever()


flushed = False
asyncio.run(main())
