# SPDX-License-Identifier: GPL-2.0-only
"""service.py ISSUER: checks tokens. For an unknown key, port 8081 fetches in every request, and 8082 once."""
import asyncio
import sys

known = {}     # port -> key IDs
fetching = {}  # port -> the fetch in flight


async def fetch(port):
    reader, writer = await asyncio.open_connection(sys.argv[1], port)
    writer.write(b"GET /.well-known/jwks.json HTTP/1.1\r\nHost: issuer\r\n\r\n")
    response = await reader.read()
    writer.close()
    known[port].add(response.split(b"\r\n\r\n")[1])


async def check(port, key):
    if key in known[port]:
        return
    if port == 8081:
        await fetch(port)
    else:
        # single flight: concurrent requests wait for the fetch in flight
        if port not in fetching:
            fetching[port] = asyncio.ensure_future(fetch(port))
            fetching[port].add_done_callback(lambda done: fetching.pop(port))
        await fetching[port]


async def serve(reader, writer):
    port = writer.get_extra_info("sockname")[1]
    try:
        while True:
            request = await reader.readuntil(b"\r\n\r\n")
            key = request.split(b"Bearer ")[1].split(b"\r\n")[0]
            try:
                await check(port, key)
            except OSError:
                pass
            status = b"200 OK" if key in known[port] else b"401 Unauthorized"
            writer.write(b"HTTP/1.1 %s\r\nContent-Length: 0\r\n\r\n" % status)
    except (asyncio.IncompleteReadError, OSError):
        pass
    writer.close()


async def main():
    for port in 8081, 8082:
        known[port] = set()
        await asyncio.start_server(serve, "0.0.0.0", port, backlog=1024)
    await asyncio.Event().wait()


asyncio.run(main())
