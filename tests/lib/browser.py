#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-only
"""browser.py CHROMIUM ARGUMENT...: renders many pages in one browser, because starting it costs more than drawing a page.

Reads lines `WHAT WIDTH HEIGHT URL FILE`, and prints FILE once it is written. WHAT is:

    dom     the document after its scripts ran
    shot    a screenshot (PNG)
    pdf     the printed document
    paint   the milliseconds from the navigation to the first frame after its scripts ran

It exits at EOF, or when a page takes more than PAGE_SECONDS, and terminates the browser.
"""
import base64
import json
import os
import signal
import sys
import time

PAGE_SECONDS = 240  # on a busy host
EXPRESSIONS = {
    "dom": "document.documentElement.outerHTML",
    "paint": "new Promise(done => requestAnimationFrame(() => setTimeout(() => done(performance.now().toFixed()))))",
}


class Browser:
    """The DevTools protocol over two pipes, as NUL-terminated JSON. The browser reads descriptor 3 and writes to 4."""

    def __init__(self, command):
        (read_end, self.requests), (responses, write_end) = os.pipe(), os.pipe()
        self.responses = os.fdopen(responses, "rb")
        self.buffer = b""
        self.last_id = 0
        self.session = None
        self.pid = os.posix_spawnp(
            command[0], command + ["--remote-debugging-pipe", "about:blank"], os.environ,
            file_actions=[(os.POSIX_SPAWN_DUP2, read_end, 3), (os.POSIX_SPAWN_DUP2, write_end, 4)])
        os.close(read_end)
        os.close(write_end)
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        self.call("Page.enable")

    def end(self):
        """Terminates the browser. Once this returns, it no longer writes to its directory."""
        os.close(self.requests)
        os.waitpid(self.pid, 0)

    def message(self):
        while b"\0" not in self.buffer:
            part = self.responses.read1(1 << 20)
            if not part:
                sys.exit("the browser has ended")
            self.buffer += part
        text, self.buffer = self.buffer.split(b"\0", 1)
        return json.loads(text)

    def call(self, method, until=None, **params):
        """Calls a method and returns its result. With until, also waits for that event."""
        self.last_id += 1
        request = {"id": self.last_id, "method": method, "params": params}
        if self.session:
            request["sessionId"] = self.session
        os.write(self.requests, json.dumps(request).encode() + b"\0")
        result = None
        while result is None or until:
            got = self.message()
            if got.get("id") == self.last_id:
                if "error" in got:
                    sys.exit(f"{method}: {got['error']}")
                result = got["result"]
            elif got.get("method") == until:
                until = None
            elif got.get("method") == "Inspector.targetCrashed":
                sys.exit("the page has crashed")
        return result

    def open(self, width, height, url):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        # A URL that differs only in its fragment would not be reloaded.
        for address in "about:blank", url:
            self.call("Page.navigate", until="Page.loadEventFired", url=address)
        # The load event may have been that of the previous document.
        while self.call("Runtime.evaluate", expression="document.readyState")["result"]["value"] != "complete":
            time.sleep(0.05)


def main():
    signal.alarm(PAGE_SECONDS)
    browser = Browser(sys.argv[1:])
    signal.alarm(0)
    for line in sys.stdin:
        what, width, height, url, file = line.rstrip("\n").split(" ", 4)
        signal.alarm(PAGE_SECONDS)
        browser.open(int(width), int(height), url)
        if what in EXPRESSIONS:
            page = browser.call("Runtime.evaluate", expression=EXPRESSIONS[what], awaitPromise=True)
            made = page["result"]["value"].encode()
        else:
            page = browser.call("Page.captureScreenshot" if what == "shot" else "Page.printToPDF")
            made = base64.b64decode(page["data"])
        with open(file, "wb") as out:
            out.write(made)
        signal.alarm(0)
        print(file, flush=True)
    signal.alarm(PAGE_SECONDS)
    browser.end()


main()
