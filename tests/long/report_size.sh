#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 1
#
# report.html of a run of an hour with 1 GB of logs is one file below 2 MB that needs no network. The time to paint it
# depends on the host, so it is only printed; it should be below 2 s.
#
# The hour is generated, with as many lines as the collector records at most. A short real run shows that it keeps to
# this rate when a process writes 1 GB.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/browser.sh"
need_root

tmp=$(mktemp -d) pids=()
trap 'kill_own TERM "${pids[@]}"; stop_browser; rm -rf "$tmp"' EXIT
start_browser

# within_budget NAME
within_budget()
{
	local file=$tmp/$1/report.html size page

	size=$(stat -c %s "$file")
	check "$1: the page is below 2 MB ($size bytes)" [ "$size" -lt 2000000 ]
	page=$(dom "$file")
	is "$1: it is drawn without an error" 0 "$(attr errors "$page")$(attr error "$page")"
	check "$1: it has log lines" grep -qE 'Lines of all logs around [-+0-9]' "$tmp/dom"
	check "$1: it may load nothing" grep -q "Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline';" "$file"
	for _ in 1 2 3; do
		browse paint "$file" "$tmp/ms"
		diag "$1: painted after $(cat "$tmp/ms") ms"
	done
}

python3 "$tap_root/tests/lib/make_events.py" redis "$tmp/hour" --duration 3600 --rate 20 --faults 2
python3 - "$tmp/hour/events.jsonl" <<'END'
import json, random, sys

rng = random.Random(1)
words = ['<b>', '"quoted"', 'r\u00e9seau', 'failed'] + [''.join(rng.choices('ghijklmnopqrstuvwxyz', k=7)) for _ in range(300)]
with open(sys.argv[1], encoding='utf-8') as f:
    *events, end = f
with open(sys.argv[1], 'w', encoding='utf-8') as f:
    f.writelines(events)
    # 48 logs, 60 lines of about 200 bytes a second, and 23 omitted lines for each of them.
    for i in range(60 * 3600):
        text = ' '.join(rng.choices(words, k=25)) if i % 3 else f'10.0.0.{i % 250} GET /items/{i} 200 ' + 'x' * 170
        print(json.dumps({'t_ns': i * 10**9 // 60, 'type': 'log', 'node': f'n{i % 3 + 1}', 'source': f'server{i // 3 % 16}',
                          'text': text, 'omitted': 23}), file=f)
    f.write(end)
END
"$CHAOS" report "$tmp/hour" >/dev/null
within_budget hour

unshare -n sleep 900 >>"$tmp/process.log" 2>&1 &
pids+=($!)
wait_until 60 grep -qx sleep "/proc/$!/comm"
began=$SECONDS
"$CHAOS" inject pause --to "pid:$!" --every 800s --for 1ms --out "$tmp/flood" >"$tmp/out" 2>&1 &
pids+=($!)
# shellcheck disable=SC2317 # wait_until calls it
is_logged() { echo "$1" >>"$tmp/process.log" && grep -qs "\"text\":\"$1" "$tmp/flood/events.jsonl"; }
check "flood: the log is followed" wait_until 60 is_logged started
yes "10.0.0.1 GET /items/1 200 $(printf %0170d 0)" | head -c 1000000000 >>"$tmp/process.log"
check "flood: a line after 1 GB is recorded" wait_until 60 is_logged "leader lost"
kill -INT "${pids[1]}"
wait "${pids[1]}"
lines=$(grep -c '"type":"log"' "$tmp/flood/events.jsonl")
check "flood: at most 60 lines a second after a burst ($lines)" [ "$lines" -le $((400 + 60 * (SECONDS - began + 1))) ]
within_budget flood
[ "$tap_bad" = 0 ] || diag "$(cat "$tmp/out")"
finish
