#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
# cpus: 1
# retry: it bounds the median lateness of retries in wall-clock time, which a host that is overloaded for the whole run exceeds
#
# An experiment's HTTP clients against a real server that stalls. Checks from the record that the offered load is
# independent of the responses, that response times show the stall, and that retry policies, the retry budget and think
# times are followed.
# shellcheck disable=SC2016 # $l and the like are for jq
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in ip jq python3; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/load-test-XXXXXX") || exit 1
run=$tmp/run
events=$run/events.jsonl
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

cat >"$tmp/load.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: load-clients}
spec:
  seed: 7
  duration: 6s
  lab:
    nodes:
      server:
        files:
          # It returns 503 for the first second. Then it responds at once, except that it holds one request of each of
          # the 20 clients until a second after the last of them.
          server.py: |
            import asyncio, time
            n, resumed = 0, asyncio.Event()
            begin = time.monotonic() + 1
            async def serve(reader, writer):
                global n
                try:
                    while True:
                        head = await reader.readuntil(b"\r\n\r\n")
                        now = time.monotonic()
                        if head.startswith(b"GET /stall"):
                            n += 1
                            if n == 120:
                                asyncio.get_running_loop().call_later(1, resumed.set)
                            if n > 100:
                                await resumed.wait()
                        if head.startswith(b"GET /slow"):
                            await asyncio.sleep(0.1)
                        status = b"503 No" if head.startswith(b"GET /no") or now < begin else b"200 OK"
                        writer.write(b"HTTP/1.1 " + status + b"\r\nContent-Length: 2\r\n\r\nok")
                        await writer.drain()
                except (asyncio.IncompleteReadError, ConnectionError):
                    writer.close()
            async def main():
                async with await asyncio.start_server(serve, "0.0.0.0", 8080, backlog=1024) as s:
                    await s.serve_forever()
            asyncio.run(main())
        run: python3 ${dir}/server.py
        ready: {tcp: 8080, within: 60s}
      a: {run: sleep 1000}
      b: {run: sleep 1000}
  observe:
    workloads:
      - {name: open, system: http, url: 'http://${server.ip}:8080/stall/${key}', endpoints: [a, b], clients: 20,
         max_clients: 20, rate: 100/s, timeout: 20s, keys: 100}
      - {name: closed, system: http, url: 'http://${server.ip}:8080/', endpoints: a, clients: 20, mode: closed,
         think: 100ms, timeout: 20s}
      - {name: fixed, system: http, url: 'http://${server.ip}:9/', endpoints: b, clients: 3, mode: closed,
         retry: {policy: fixed, delay: 200ms, attempts: 5}, timeout: 20s}
      - {name: exponential, system: http, url: 'http://${ip}:8080/no', target: server, endpoints: b, clients: 3, mode: closed,
         think: 0, retry: {policy: exponential, base: 50ms, cap: 300ms, attempts: 6}, timeout: 20s}
      - {name: jitter, system: http, url: 'http://${server.ip}:8080/no', endpoints: a, clients: 10, mode: closed,
         think: 10ms, retry: {policy: full-jitter, base: 100ms, cap: 400ms, attempts: 5}, timeout: 20s}
      - {name: budget, system: http, url: 'http://${server.ip}:8080/no', endpoints: a, clients: 10, mode: closed,
         think: 50ms, retry: {policy: immediate, budget: 10%}, timeout: 20s}
      - {name: few, system: http, url: 'http://${server.ip}:8080/slow', endpoints: a, max_clients: 2, rate: 100/s}
END

# ops WORKLOAD FILTER: applies a jq filter to the array of the workload's attempts.
ops()
{
	jq -s -c --arg w "$1" "[.[] | select(.type == \"op\" and .workload == \$w)] | $2" "$events"
}

# check_ops NAME JQ-TEST WORKLOAD FILTER
check_ops()
{
	local found

	found=$(ops "$3" "$4")
	check "$1 ($found)" jq -n -e --argjson x "$found" "\$x | $2"
}

"$CHAOS" run --out "$run" "$tmp/load.yaml" >"$tmp/out" 2>&1
check "it runs to its end" jq -s -e 'last | .type == "end" and .status == "complete"' "$events" || diag "$(cat "$tmp/out")"

# ---- open loop and a stall ----

# By definition, request i is due exactly 10 ms after request i - 1.
check_ops "every scheduled request was offered once, at its intended time" '. == [true, true]' open \
	'sort_by(.intent) | [([.[].intent] == [range(length)]),
		(.[0].intended_ns as $t | all(.[]; .intended_ns - $t - .intent * 10000000 | . >= -1 and . <= 1))]'
# The clients start after the run starts, and stop when its end is noticed. A stall of the host can delay either.
check_ops "about 600" '. >= 350 and . <= 900' open length
check_ops "none failed, and none was sent before the server was ready" '. == ["ok"]' open '[.[] | select(.invoke_ns).outcome] | unique'
like "a server that never responded is reported" "Before the start: workload fixed: the clients at b" \
	"$(jq -r '.findings[]' "$run/summary.json")"
# A one-second stall covers a hundred requests, half of which were due more than half a second before it ended. Only
# twenty, one per client, were in flight.
stall='[.[] | select(.return_ns - .intended_ns > 0.4e9)] | length'
check_ops "response time shows the stall" '. >= 45' open "$stall"
check_ops "service time hides most of it" '.[0] >= 5 and .[0] < 0.7 * .[1]' open "[(${stall/intended/invoke}), ($stall)]"
check_ops "half of the clients are on each side" '. == ["a", "b"]' open '[.[].node] | unique'
check_ops "keys are drawn from the whole range" '. >= 85' open '[.[].key] | unique | length'
check_ops "each client keeps its connection" '. == 20' open '[.[] | select(.conn)] | length'

# ---- closed loop ----

# Think time runs from a response until the next request is due. The last of each client's 60 or so think times is
# truncated.
check_ops "the mean think time is 100 ms (ms)" '. > 88 and . < 112' closed 'group_by(.client) | map(sort_by(.intent) |
	[.[1:], .[:-1]] | transpose | .[] | (.[0].intended_ns - .[1].return_ns) / 1e6) | add / length * 10 | round / 10'

# ---- retries: the wait between consecutive attempts ----

waits='sort_by(.intent, .attempt) | [.[1:], .[:-1]] | transpose |
	map(select(.[0].intent == .[1].intent) | {k: (.[1].attempt // 0), w: (.[0].invoke_ns - .[1].return_ns)})'
# Lateness in ms: never negative, and the median is bounded even on a busy host.
late='[length, (map(.l) | min), (map(.l) | sort | .[length / 2 | floor])] | map(. * 1000 | round / 1000)'
bound='.[0] >= 10 and .[1] >= 0 and .[2] <= 100'
check_ops "fixed: 200 ms (waits, minimum and median lateness in ms)" "$bound" fixed "$waits | map({l: (.w / 1e6 - 200)}) | $late"
check_ops "exponential: 50 ms, doubled, at most 300 ms" "$bound" exponential \
	"$waits | map({l: (.w / 1e6 - ([300, 50 * pow(2; .k)] | min))}) | $late"
check_ops "full jitter: uniform up to the backoff (waits, min, median, max as fractions)" \
	'.[0] > 50 and .[1] >= 0 and .[1] < 0.25 and .[2] > 0.3 and .[2] < 0.85 and .[3] > 0.85' jitter \
	"$waits | map(.w / 1e6 / ([400, 100 * pow(2; .k)] | min)) | [length, min, sort[length / 2 | floor], max]"
check_ops "attempts are bounded" '. == 4' fixed '[.[].attempt // 0] | max'
check_ops "a refused connection is a definite failure" '. == ["fail"]' fixed '[.[].outcome] | unique'
check_ops "a 503 response is a failure, with its status" '. == [["fail", 503]]' exponential '[.[] | [.outcome, .status]] | unique'
# An operation in flight has earned a tenth of a retry but is not recorded yet; there are ten clients.
check_ops "at most 10 % are retries (operations, retries)" '.[1] > 0 and .[1] * 10 <= .[0] + 10 and .[1] * 10 >= .[0] - 120' budget \
	'[(map(select((.attempt // 0) == 0)) | length), (map(select(.attempt)) | length)]'

# ---- the workload's warnings and totals ----

like "two clients cannot do 100 operations of 100 ms in a second" \
	'workload few has reached its limit of 2 clients' "$(cat "$tmp/out")"
is "which is reported once" 1 "$(grep -c 'workload few has reached' "$tmp/out")"

check "totals agree with the events" jq -s -e '. as $all | [.[] | select(.type == "load")] | length == 7 and all(.[];
	. as $l | [$all[] | select(.type == "op" and .workload == $l.workload)] |
	([.[] | select(.attempt == null)] | length) == $l.intents and
	([.[] | select(.invoke_ns != null)] | length) == $l.attempts and $l.lateness_ns.n == $l.attempts)' "$events"
finish
