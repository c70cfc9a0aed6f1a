# SPDX-License-Identifier: GPL-2.0-only
"""An origin server that takes 300 ms for a page, and no CPU."""
import asyncio


async def serve(reader, writer):
    try:
        await reader.readuntil(b"\r\n\r\n")
        await asyncio.sleep(0.3)
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\na page\n")
        await writer.drain()
    except (asyncio.IncompleteReadError, OSError):
        pass
    writer.close()


async def main():
    # one port for the nginx without a microcache, and one for the nginx with it
    for port in 8081, 8082:
        await asyncio.start_server(serve, "0.0.0.0", port, backlog=1024)
    await asyncio.Event().wait()


asyncio.run(main())
