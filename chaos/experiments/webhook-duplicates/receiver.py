# SPDX-License-Identifier: GPL-2.0-only
"""Receives webhooks: POST counts an event, and GET returns the count."""
import asyncio
import collections

events = collections.defaultdict(list)  # by path: their idempotency keys


async def serve(reader, writer):
    try:
        request = (await reader.readuntil(b"\r\n\r\n")).decode()
        method, path = request.split()[:2]
        if method == "POST":
            key = request.split("Idempotency-Key: ")[1].split()[0]
            if path.startswith("/naive") or key not in events[path]:
                events[path].append(key)
        text = "events %d" % len(events[path])
        writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        await writer.drain()
    except (asyncio.IncompleteReadError, OSError):
        pass
    writer.close()


async def main():
    server = await asyncio.start_server(serve, "0.0.0.0", 8080)
    await server.serve_forever()


asyncio.run(main())
