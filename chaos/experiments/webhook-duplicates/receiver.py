# SPDX-License-Identifier: GPL-2.0-only
"""Receives webhooks: POST counts an event, and GET returns the count."""
import asyncio

events = 0   # at /naive
keys = set() # at /keyed


async def serve(reader, writer):
    global events
    try:
        request = (await reader.readuntil(b"\r\n\r\n")).decode()
        naive = " /naive" in request
        if request.startswith("POST") and naive:
            events += 1
        elif request.startswith("POST"):
            keys.add(request.split("Idempotency-Key: ")[1].split()[0])
        text = "events %d" % (events if naive else len(keys))
        writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        await writer.drain()
    except (asyncio.IncompleteReadError, OSError):
        pass
    writer.close()


async def main():
    server = await asyncio.start_server(serve, "0.0.0.0", 8080)
    await server.serve_forever()


asyncio.run(main())
