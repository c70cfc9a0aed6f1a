# SPDX-License-Identifier: GPL-2.0-only
"""Faults in pytest: active inside `with fault(...)`, removed afterwards. Uses the network namespaces of README.md."""
import contextlib
import subprocess


@contextlib.contextmanager
def fault(*args):
    # --for bounds the fault if the test is killed before it can stop it.
    command = ["chaos", "inject", *args, "--for", "60s", "--detach"]
    run = subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout.strip()
    try:
        yield
    finally:
        subprocess.run(["chaos", "stop", run], check=True)


def reaches(address):
    ping = ["ip", "netns", "exec", "a", "ping", "-q", "-c", "1", "-W", "1", address]
    return subprocess.run(ping, stdout=subprocess.DEVNULL).returncode == 0


def test_partition():
    with fault("partition", "--from", "netns:a", "--to", "netns:b"):
        assert not reaches("192.0.2.2")
    assert reaches("192.0.2.2")
