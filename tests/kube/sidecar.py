#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""sidecar.py: a transparent TCP proxy for the current network namespace, which intercepts connections as Istio's sidecar does.

Prints `ready`, and then the original destination of each connection."""
import asyncio
import os
import socket
import struct
import subprocess

PORT = 15001
UID = 1337
SO_ORIGINAL_DST = 80


async def copy(reader, writer):
    while data := await reader.read(65536):
        writer.write(data)
        await writer.drain()
    writer.write_eof()


async def relay(reader, writer):
    original = writer.get_extra_info("socket").getsockopt(socket.SOL_IP, SO_ORIGINAL_DST, 16)
    port, address = struct.unpack("!2xH4s8x", original)
    print(socket.inet_ntoa(address), port, flush=True)
    try:
        upstream_reader, upstream_writer = await asyncio.open_connection(socket.inet_ntoa(address), port)
        await asyncio.gather(copy(reader, upstream_writer), copy(upstream_reader, writer))
        upstream_writer.close()
    except OSError:
        pass
    writer.close()


async def main():
    for match in ("PREROUTING", f"OUTPUT ! -o lo -m owner ! --uid-owner {UID}"):
        subprocess.run(f"iptables -t nat -A {match} -p tcp -j REDIRECT --to-ports {PORT}".split(), check=True)
    server = await asyncio.start_server(relay, "0.0.0.0", PORT)
    os.setuid(UID)
    print("ready", flush=True)
    await server.serve_forever()


asyncio.run(main())
