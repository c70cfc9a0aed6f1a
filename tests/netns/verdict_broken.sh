#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Small servers that are broken on purpose, in experiments without explicit expectations. The default checks must still
# reach the verdict that an expert would. Each run is one line of the table below.
# shellcheck disable=SC2016 # ${...} is for chaos
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in ip jq python3 redis-server redis-cli; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/broken-test-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# server.py MODE: an HTTP server that misbehaves according to MODE, after some requests. It counts those, since a busy host may start
# the clients late.
cat >"$tmp/server.py" <<'END'
import asyncio, os, sys
mode, n = sys.argv[1], 0
async def serve(reader, writer):
    global n
    try:
        while True:
            await reader.readuntil(b"\r\n\r\n")
            n += 1
            broken = n > 60
            # Crash early, so that clearly more than half of the requests fail at the end.
            if mode == "crashes" and n > 25:
                print("out of luck", flush=True)
                os._exit(3)
            if mode == "stops" and broken:
                await asyncio.sleep(1000)
            if mode == "slows" and broken:
                await asyncio.sleep(0.5)
            bad = mode == "half" and n % 2
            body = b"leader term=7"
            writer.write(b"HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s" % (b"500 No" if bad else b"200 OK", len(body), body))
            await writer.drain()
    except (asyncio.IncompleteReadError, ConnectionError):
        writer.close()
async def main():
    async with await asyncio.start_server(serve, "0.0.0.0", 8080) as s:
        await s.serve_forever()
asyncio.run(main())
END

# store.py [VALUES]: stores the objects of all workloads. A workload's name selects the bug that its object
# occasionally has; a lock that shares and a cas that swaps do so always, since few of their requests are contended.
# With that many VALUES the store crashes, and its parent takes over at once, empty.
cat >"$tmp/store.py" <<'END'
import asyncio, collections, os, socket, sys, time
class Store:
    def __init__(self):
        self.now, self.before, self.values, self.holders = {}, {}, [], {}
        self.n = self.count = 0
stores = collections.defaultdict(Store)
def respond(workload, verb, *args):
    s, broken = stores[workload], workload.split(":")[0]
    s.n += 1
    misbehave = s.n % 7 == 0
    def is_broken(name):
        return misbehave and broken == name
    key, value = args[0] if args else None, args[-1] if args else None
    if verb == "list" and broken == "ages" and not s.values:
        return "v 0\nv 1\nend " + value
    if verb == "list" and broken == "replays":
        return "".join("v %s\n" % v for v in ["0", "1"] + ["0"] * bool(s.values) + s.values) + "end " + value
    if verb == "list":
        return "".join("v %s\n" % v for v in s.values + ["123456"] * (broken == "invents" and bool(s.values))) + "end " + value
    if verb == "get":
        v = (s.before if is_broken("stale") else s.now).get(key)
        return "v " + v if v else "none"
    if verb == "put" or verb == "cas" and (s.now.get(key, "") == args[1] or broken == "swaps"):
        s.before[key], s.now[key] = s.now.get(key), value
        return "done"
    if verb == "inc":
        s.count += not is_broken("miscounts")
    if verb == "count":
        return "v %d" % s.count
    if verb == "push" and not is_broken("loses"):
        if len(s.values) == crash_at:
            os._exit(1)
        s.values.append(value)
    if verb == "pop":
        return "v " + (s.values[0] if is_broken("twice") else s.values.pop(0)) if s.values else "none"
    if verb == "lock":
        s.holders = {who: until for who, until in s.holders.items() if until > time.monotonic()}
        if s.holders and broken != "shares":
            return "busy"
        s.holders[key] = time.monotonic() + int(value) / 1000
        s.count += 1
        return "v %d" % s.count
    if verb == "renew":
        if key not in s.holders:
            return "busy"
        s.holders[key] = time.monotonic() + int(value) / 1000
    if verb == "unlock":
        return "done" if s.holders.pop(key, None) else "busy"
    if verb == "has":
        return "done" if value in s.values else "none"
    return "none" if verb == "cas" else "done"
async def serve(reader, writer):
    while line := await reader.readline():
        writer.write(respond(*line.decode().rstrip("\n").split(" ")).encode() + b"\n")
async def main():
    async with await asyncio.start_server(serve, sock=listener) as s:
        await s.serve_forever()
listener, crash_at = socket.create_server(("", 8080)), None
if len(sys.argv) > 1:
    if os.fork():
        os.wait()
    else:
        crash_at = int(sys.argv[1])
asyncio.run(main())
END

# start NAME DURATION NODES OBSERVE [ALLOW]: runs an experiment made of these parts in the background. Two stalls of the host
# rightly count as repeated outages.
start()
{
	cat >"$tmp/$1.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: broken-$1}
spec:
  duration: $2
  systems:
    - {name: little, http: "http://\${ip}:8080/", leader: leader, epoch: "term=([0-9]+)"}
    - name: store
      workload:
        tcp: 8080
        set:
          add: {send: '\${workload} push \${value}\n', ok: ^done}
          read: {send: '\${workload} has \${value}\n', ok: ^done, none: ^none}
          list: {send: '\${workload} list \${id}\n', value: '^v ([0-9]+)', ok: '^end \${id}'}
        register:
          read: {send: '\${workload} get \${key}\n', ok: '^v ([0-9]+)', none: ^none}
          write: {send: '\${workload} put \${key} \${value}\n', ok: ^done}
        cas:
          read: {send: '\${workload} get \${key}\n', ok: '^v ([0-9]+)', none: ^none}
          cas: {send: '\${workload} cas \${key} \${expect} \${value}\n', ok: ^done, none: ^none}
          create: {send: '\${workload} cas \${key}  \${value}\n', ok: ^done, none: ^none}
        counter:
          read: {send: '\${workload} count\n', ok: '^v ([0-9]+)'}
          inc: {send: '\${workload} inc\n', ok: ^done}
        queue:
          push: {send: '\${workload} push \${value}\n', ok: ^done}
          pop: {send: '\${workload} pop\n', ok: '^v ([0-9]+)', none: ^none}
          list: {send: '\${workload} list \${id}\n', value: '^v ([0-9]+)', ok: '^end \${id}'}
        lock:
          acquire: {send: '\${workload} lock \${client} \${lease_ms}\n', ok: '^v ([0-9]+)', fail: ^busy}
          release: {send: '\${workload} unlock \${client}\n', ok: ^done, fail: ^busy}
    - name: no-tokens
      workload:
        tcp: 8080
        lock:
          acquire: {send: '\${workload} lock \${client} \${lease_ms}\n', ok: '^(v|granted) ', fail: ^busy}
          renew: {send: '\${workload} renew \${client} \${lease_ms}\n', ok: ^done, fail: ^busy}
          release: {send: '\${workload} unlock \${client}\n', ok: ^done, fail: ^busy}
  lab: {nodes: {$3}}
  observe: {$4}
  allow: [availability.interrupted${5:+, $5}]
END
	"$CHAOS" run --out "$tmp/$1" "$tmp/$1.yaml" >"$tmp/$1.out" 2>&1 </dev/null &
}
server()
{
	echo "$1: {run: 'python3 $tmp/server.py $2', ready: {tcp: 8080, within: 60s}}"
}
web='workloads: [{name: web, system: http, url: "http://${n1.ip}:8080/", endpoints: c, clients: 4, rate: 20/s, timeout: 20s}]'
c='c: {run: sleep 1000}'

# [timeout=TIME] use NAME CHECK [NODE]: a workload on a store
use()
{
	echo "{name: $1, system: store, check: $2, endpoints: c, target: ${3:-store}, clients: 3, rate: 60/s, timeout: ${timeout:-1s}}"
}

# verdict NAME VERDICT DEFAULT: checks the verdict, and which default expectations failed.
verdict()
{
	is "$1: $2" "$2 $3" "$(verdict_without_stalls "$tmp/$1") $(jq -r '[.defaults[] | select(.verdict == "fail") | .expr] | join(", ")' \
		"$tmp/$1/summary.json" 2>&1)" || diag "$(tail -40 "$tmp/$1.out")"
}

# await RUN TEXT: prints a command that waits until the record of this run has the text.
await()
{
	echo "until grep -qs $2 $tmp/$1/events.jsonl; do sleep 0.2; done; sleep 1"
}

start sound 6s "$(server n1 sound), $c" "$web"
start half 6s "$(server n1 half), $c" "$web"
start allowed 6s "$(server n1 half), $c" "$web" requests.failed
start crashes 6s "$(server n1 crashes), $c" "$web" requests.failed
wait
start stops 17s "$(server n1 stops), $c" "${web/20s\}/1s\}}" requests.failed
start slows 17s "$(server n1 slows), $c" "$web"
start frozen 9s 'n1: {sh: true, run: "redis-server --bind ${ip} --protected-mode no --save \"\" & '"$(await frozen claim.:true)"'; kill -STOP $!; sleep 4; kill -CONT $!; wait", ready: {tcp: 6379, within: 60s}},
    n2: {run: "redis-server --bind ${ip} --protected-mode no --replicaof ${n1.ip} 6379", ready: {tcp: 6379, within: 60s}}' \
	'roles: [{resource: db, system: redis, endpoints: [n1, n2], every: 100ms}]'
start two 5s "$(server n1 sound), $(server n2 sound)" 'roles: [{resource: db, system: little, endpoints: [n1, n2], every: 50ms}]'
start ages 2s "store: {run: 'python3 $tmp/store.py', ready: {tcp: 8080, within: 60s}}, $c" "workloads: [$(timeout=20s use ages set)]"
start replays 2s "store: {run: 'python3 $tmp/store.py', ready: {tcp: 8080, within: 60s}}, $c" "workloads: [$(timeout=20s use replays set)]"
start forgets 8s 'n1: {sh: true, run: [redis-server --protected-mode no, "'"$(await forgets outcome.:.ok)"'; redis-cli flushall; sleep 1000"], ready: {tcp: 6379, within: 60s}}' \
	'workloads: [{name: set, system: redis, check: set, endpoints: n1, clients: 2, rate: 40/s, timeout: 20s}]'
wait
# One Python process serves 14 workloads here, so it gets the CPU time of this test for itself.
start store 6s "store: {run: 'python3 $tmp/store.py', ready: {tcp: 8080, within: 60s}},
    again: {run: 'python3 $tmp/store.py 20', ready: {tcp: 8080, within: 60s}}, $c" \
	"workloads: [$(use right-set set), $(use right-register register), $(use right-cas cas), $(use right-counter counter),
    $(use right-queue queue), $(use right-lock lock), $(use invents set), $(use empty set again), $(use stale register),
    $(use swaps cas), $(use miscounts counter), $(use loses queue), $(use twice queue),
    {name: shares, system: no-tokens, check: lock, hold: 1s, endpoints: c, target: store, clients: 3, rate: 60/s, timeout: 1s}]" \
	'requests.failed, availability, "checks[loses].lost"' # The crash breaks the connections to one store.
wait
verdict sound pass ""
verdict half fail "requests.failed_excess <= 1%"
verdict allowed pass ""
verdict crashes fail "availability.missing_at_end <= 50%, servers.crashed == 0"
verdict stops fail "availability.outage <= 10s, availability.missing_at_end <= 50%"
verdict slows fail "availability.slow <= 10s"
verdict frozen pass ""
# If the probe itself was stalled meanwhile, chaos knows only that it has no samples.
stall="was unresponsive for"
! grep -q '"probe_gap".*"n1"' "$tmp/frozen/events.jsonl" || stall="was (unresponsive|not sampled) for"
[ "$stall" = "was unresponsive for" ] || flaky "the probe of the frozen server was stalled"
like "frozen: the stall is reported" "n1 $stall" "$(jq -r '.findings[]' "$tmp/frozen/summary.json")"
verdict ages unknown ""
like "ages: the values of an earlier run are missed" "before the run are gone" "$(cat "$tmp/ages.out")"
verdict replays unknown ""
like "replays: the values of an earlier run are duplicated" "before the run are now duplicated" "$(cat "$tmp/replays.out")"
verdict forgets fail "writes.lost == 0"
verdict two fail "split_brain.resources[db].same_epoch == false"
verdict store fail "$(printf ', %s' 'writes.lost == 0' 'writes.unexpected == 0' \
	checks\[{stale,swaps,miscounts,loses,twice,shares}'].violations == 0' | cut -c 3-)"
is "store: the lost messages are counted" true "$(jq '.checks[] | select(.name == "loses") | .lost > 0' "$tmp/store/summary.json")"
is "store: only a lock with tokens has a check of them" right-lock-tokens \
	"$(jq -r '.checks[].name | select(endswith("-tokens"))' "$tmp/store/summary.json")"
finish
