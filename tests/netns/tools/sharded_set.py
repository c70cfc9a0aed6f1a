# SPDX-License-Identifier: GPL-2.0-only
"""sharded_set.py PEER: a set over HTTP that sends its values to PEER. After an outage, one shard of 16 follows 4 s late.

/flaky/ID fails the first attempt of each ID, and /status/N responds with that status.
/commit/V adds to the local set in groups, twice a second. The first value of three groups is visible only 5 s later.
/defer/V adds a value that is visible only after a request for /deferred. /page/N lists the first N values.
/index lists three values until 10 s after its first request, and then all.
/lossy/V is /add/V, but forgets the value 20. /error responds with an error message, and the status 200.
/depths gives two numbers: the first is 1 until the second, which falls with each request, is 0.
"""
import http.server
import sys
import threading
import time
import urllib.request

values, unsent, attempted, deferred = set(), set(), set(), set()
groups, first_request = {}, {}
countdown = iter(range(12, 0, -1))


def replicate():
    hold_until, held = 0, set()
    while not time.sleep(0.05):
        batch = set(unsent) - (held if time.time() < hold_until else set())
        try:
            urllib.request.urlopen(f"http://{sys.argv[1]}:8080/copy/" + ",".join(batch), timeout=0.3).close()
            unsent.difference_update(batch)
        except OSError:
            hold_until, held = time.time() + 4, {v for v in set(unsent) if int(v) % 16 == 5}


def commit(value):
    group = int(time.monotonic() * 2) + 1
    is_late = groups.setdefault(group, value) == value and 4 <= len(groups) <= 6
    # The first is acknowledged before the others, so that it is never the newest write for long.
    time.sleep(max(0, group / 2 + (0 if is_late else 0.005) - time.monotonic()))
    if is_late:
        threading.Timer(5, values.add, [value]).start()
    else:
        values.add(value)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        verb, _, argument = self.path[1:].partition("/")
        status, body = 200, "price $5"
        if verb in ("add", "copy"):
            values.update(filter(None, argument.split(",")))
        if verb == "add":
            unsent.add(argument)
        elif verb == "lossy":
            values.update({argument} - {"20"})
        elif verb == "commit":
            commit(argument)
        elif verb == "has":
            body = str(argument in values).lower()
        elif verb == "list":
            body = "\n".join(set(values))
        elif verb == "error":
            body = "no leader"
        elif verb == "defer":
            deferred.add(argument)
        elif verb == "deferred":
            # An invariant asks this only after the final reads have given up.
            values.update(deferred)
            body = str(len(deferred - values))
        elif verb == "depths":
            depth = next(countdown, 0)
            body = f"{min(depth, 1)}\n{depth}"
        elif verb == "index":
            is_fresh = time.monotonic() > first_request.setdefault(verb, time.monotonic()) + 10
            body = "\n".join(sorted(values, key=int)[:None if is_fresh else 3])
        elif verb == "page":
            body = "\n".join(sorted(values, key=int)[:int(argument)])
        elif verb == "flaky" and argument not in attempted:
            attempted.add(argument)
            status = 503
        elif verb == "status":
            status = int(argument)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *args):
        pass


threading.Thread(target=replicate, daemon=True).start()
http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
