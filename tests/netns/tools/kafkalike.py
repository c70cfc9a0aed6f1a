#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""kafkalike.py PORT BROKERS [ERROR]: enough of Kafka's protocol for a client to create a topic and produce to it.

This process is the brokers 127.0.0.1, 127.0.0.2, ... They start without topics and store no messages. It logs requests:
"create NAME partitions P replicas R CONFIG=VALUE...", whose first two responses are ERROR (0), and "produce NAME acks A" for
the first message. A topic whose creation fails with 36 (already exists) exists from then on.
"""
import asyncio
import struct
import sys

PRODUCE, METADATA, API_VERSIONS, CREATE_TOPICS = 0, 3, 18, 19
VERSIONS = {PRODUCE: (0, 3), 1: (0, 4), METADATA: (0, 4), API_VERSIONS: (0, 0), CREATE_TOPICS: (0, 4)}
NO_TOPIC, UNSUPPORTED_VERSION, EXISTS = 3, 35, 36

port, brokers = int(sys.argv[1]), int(sys.argv[2])
errors = [int(sys.argv[3])] * 2 if len(sys.argv) > 3 else []
topics, logged = set(), set()


class Request:
    def __init__(self, data):
        self.data, self.at = data, 0

    def number(self, fmt):
        value, = struct.unpack_from(">" + fmt, self.data, self.at)
        self.at += struct.calcsize(fmt)
        return value

    def text(self):
        n = self.number("h")
        self.at += max(n, 0)
        return None if n < 0 else self.data[self.at - n:self.at].decode()

    def list(self, item):
        return [item() for _ in range(max(self.number("i"), 0))]


def number(fmt, *values):
    return struct.pack(">" + fmt, *values)


def text(s):
    return number("h", -1) if s is None else number("h", len(s)) + s.encode()


def array(items):
    return number("i", len(items)) + b"".join(items)


def log_once(line):
    if line not in logged:
        logged.add(line)
        print(line, flush=True)


def api_versions(r, version):
    error = UNSUPPORTED_VERSION if version > 0 else 0
    return number("h", error) + array([number("hhh", k, *v) for k, v in VERSIONS.items()])


def metadata(r, version):
    def topic(name):
        exists = name in topics
        ids = array([number("i", i + 1) for i in range(brokers)])
        partition = number("hii", 0, 0, 1) + ids + ids
        return number("h", 0 if exists else NO_TOPIC) + text(name) + b"\0" + array([partition] if exists else [])

    nodes = [number("i", i + 1) + text(f"127.0.0.{i + 1}") + number("i", port) + text(None) for i in range(brokers)]
    return number("i", 0) + array(nodes) + text(None) + number("i", 1) + array([topic(t) for t in r.list(r.text)])


def create(r, version):
    def topic():
        name, partitions, replicas = r.text(), r.number("i"), r.number("h")
        r.list(lambda: (r.number("i"), r.list(lambda: r.number("i"))))
        config = r.list(lambda: f" {r.text()}={r.text()}")
        log_once(f"create {name} partitions {partitions} replicas {replicas}{''.join(config)}")
        return name

    responses = []
    for name in r.list(topic):
        error = errors.pop() if errors else 0
        if error in (0, EXISTS):
            topics.add(name)
        responses.append(text(name) + number("h", error) + text(None))
    return number("i", 0) + array(responses)


def produce(r, version):
    r.text()
    acks = r.number("h")
    r.number("i")

    def topic():
        name = r.text()

        def partition():
            index, size = r.number("i"), r.number("i")
            r.at += size
            return number("ihqq", index, 0 if name in topics else NO_TOPIC, 0, -1)

        log_once(f"produce {name} acks {acks}")
        return text(name) + array(r.list(partition))

    return array(r.list(topic)) + number("i", 0)


HANDLERS = {API_VERSIONS: api_versions, METADATA: metadata, CREATE_TOPICS: create, PRODUCE: produce}


async def serve(reader, writer):
    try:
        while True:
            size, = struct.unpack(">i", await reader.readexactly(4))
            r = Request(await reader.readexactly(size))
            key, version, correlation = r.number("h"), r.number("h"), r.number("i")
            r.text()
            response = number("i", correlation) + HANDLERS[key](r, version)
            writer.write(number("i", len(response)) + response)
    except (asyncio.IncompleteReadError, ConnectionError):
        pass
    writer.close()


async def main():
    server = await asyncio.start_server(serve, "0.0.0.0", port)
    print("up", flush=True)
    await server.serve_forever()


asyncio.run(main())
