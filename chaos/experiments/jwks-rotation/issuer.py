# SPDX-License-Identifier: GPL-2.0-only
"""Publishes the ID of the current key: the start of the 5 seconds in which it is used for signing."""
import asyncio
import time


async def serve(reader, writer):
    try:
        await reader.readuntil(b"\r\n\r\n")
        key = b"%d" % (time.time() // 5 * 5)
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(key), key))
        await writer.drain()
    except (asyncio.IncompleteReadError, OSError):
        pass
    writer.close()


async def main():
    # one for each service, to tell their fetches apart
    for port in 8081, 8082:
        await asyncio.start_server(serve, "0.0.0.0", port, backlog=1024)
    await asyncio.Event().wait()


asyncio.run(main())
