#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# Settling, duplicates, staleness and convergence, with stores that are files, and with a Redis replica.
# shellcheck disable=SC2016 # ${...} is for chaos
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in ip jq socat /usr/bin/python3 redis-server redis-cli; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/data-test-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# start NAME: runs the spec on stdin in the background.
start()
{
	{
		printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n'
		cat
	} >"$tmp/$1.yaml"
	"$CHAOS" run --out "$tmp/$1" "$tmp/$1.yaml" >"$tmp/$1.out" 2>&1 </dev/null &
}

# store NAME CHECK SERVER OPERATIONS [KEY]: SERVER moves what the clients write to the file `in` on to the file `out`.
store()
{
	start "$1" <<END
  duration: ${duration:-3s}
  ${5:-}
  allow: [availability, requests]
  lab: {nodes: {a: {sh: true, run: 'touch in out; $3'}}}
  systems: [{name: files, workload: {$2: {$4}}}]
  observe: {workloads: [{name: w, system: files, check: $2, endpoints: [a], rate: 5/s, reads: ${reads:-0}, timeout: 10s, ${options:-}}]}
END
}

# holds NAME DESCRIPTION FILTER
holds()
{
	check "$1: $2" jq -e "$3" "$tmp/$1/summary.json" || diag "$(tail -30 "$tmp/$1.out")"
}

add='add: {sh: true, command: "echo ${value} >> ${dir}/in; echo ok", ok: ok},
    read: {sh: true, command: "grep -sx ${value} ${dir}/out || echo no", ok: "^[0-9]", none: ^no}'
list='list: {sh: true, command: "cat ${dir}/out; echo end", value: "^([0-9]+)$", ok: ^end}'
counter='inc: {sh: true, command: "echo >> ${dir}/in; echo ok", ok: ok},
    read: {sh: true, command: "wc -l < ${dir}/out", ok: "^([0-9]+)"}'
outbox='while :; do cp in next; sleep 0.5; mv next out; done'

store twice set 'while :; do sed p in > next; mv next out; sleep 0.1; done' "$add, $list"
store outbox set "$outbox" "$add, $list"
store counts counter "$outbox" "$counter"
wait
store lost set 'sleep 1000' "$add, $list"
store slow set 'until [ -s in ]; do sleep 0.1; done; sleep 8; cp in out; sleep 1000' "$add, $list" 'settle: 9s'
duration=4s store within set 'until [ -s in ]; do sleep 0.1; done; sleep 14; cp in out; sleep 1000' "$add, $list" \
	'faults: [{at: 1s, for: 1s, to: a, pause: true}]
  invariants: [{name: drained, endpoints: [a], command: "test -s ${dir}/out", within: 60s}]'
options='sample_replicas: false' store unsampled set "$outbox" "$add, $list"
duration=25s options='sample_replicas: false' store unguarded set "$outbox" "$add, $list" 'guard: [{when: reads.max_staleness > 20s}]'
duration=9s store batches set 'until [ -s in ]; do sleep 0.1; done; while sleep 7; do cp in next; mv next out; done' "$add, $list"
duration=9s store refills set \
	'until [ -s in ]; do sleep 0.1; done; while sleep 0.1; do n=$(wc -l < in); tail -n +$((n > 15 && n < 35 ? 12 : 1)) in > next; mv next out; done' \
	"$add, $list"
# It does not respond for a while, and then lacks the writes from the 5th to the 30th until it has 70. Its reads
# are so slow that the audit skips most writes.
duration=16s store snapshot set \
	'while sleep 0.1; do n=$(wc -l < in); if [ $n -gt 25 -a $n -lt 70 ]; then sed 5,30d in; else cat in; fi > next; mv next out; done' \
	"${add/grep/'sleep 0.2; n=$(wc -l < ${dir}/in); [ $n -lt 20 -o $n -gt 35 ] || exit 9; grep'}, $list"
store trickles set \
	'until [ -s in ]; do sleep 0.1; done; n=0; while sleep 0.7; do n=$((n + 1)); head -n -1 in | head -$n > next; mv next out; done' \
	"$add, $list" 'settle: 3s'
store late set \
	'ln -f in out; until [ -s in ]; do sleep 0.1; done; sleep 14; tail -n +3 in > next; mv next out; sleep 1000' \
	"$add, $list" 'settle: 20s'
store crash set 'ln -f in out; until [ -s in ]; do sleep 0.1; done; sleep 8; exit 3' "$add, $list" 'settle: 12s'
duration=5s store behind set \
	'until [ -s in ]; do sleep 0.1; done; n=0; while sleep 0.6; do n=$((n + 1)); head -$n in > next; mv next out; done' \
	"$add, $list"
# Every third list of the target comes from a server that has only ten writes, which must not pass for one page of them.
duration=4s options='target: a' store balanced set 'sleep 1000' "${add/\/out/\/in}"', list: {sh: true, value: "^([0-9]+)$", ok: ^end,
    command: "echo >> ${dir}/out; head -n $(($(wc -l < ${dir}/out) % 3 ? 99 : 10)) ${dir}/in; echo end"}'
# Here that server is empty, and nothing tells its response from an error.
options='target: a' store emptied set 'sleep 1000' "${add/\/out/\/in}"', list: {sh: true, value: "^([0-9]+)$",
    command: "echo >> ${dir}/out; head -n $(($(wc -l < ${dir}/out) % 3 ? 99 : 0)) ${dir}/in"}'
# Its first final list still has the messages that were popped.
store view queue 'sleep 1000' 'push: {sh: true, command: "echo ${value} >> ${dir}/in; touch ${dir}/m${value}; echo ok", ok: ok},
    pop: {sh: true, ok: "^m([0-9]+)", none: ^no, command: "cd ${dir}; for m in m*; do rm $m 2>&- && echo $m && exit; done; echo no"},
    list: {sh: true, value: "^m?([0-9]+)$", ok: ^end,
      command: "cd ${dir}; if [ -s in -a ! -s out ]; then tee out < in; else ls; fi; echo end"}'
store corrupt queue 'sleep 1000' 'push: {command: "echo ok ${value}", ok: ok}, pop: {command: echo -1, ok: "^(.+)", none: ^no}'
reads=0.5 store desync set 'ln -f in out; sleep 1000' "${add%%read:*}"'read: {command: "echo ${value}0", ok: "^([0-9]+)"}, '"$list"
store garbage set 'ln -f in out; sleep 1000' "${add/echo ok/'[ ${value} = 3 ] && echo NaN || echo ok'}, $list"
# Its list always has a line that is no value, and gets another during the run.
for extra in header:true invalid:'[ -s ${dir}/in ] && echo undefined'; do
	store "${extra%%:*}" set 'ln -f in out; sleep 1000' \
		"$add, list: {sh: true, command: 'echo id; ${extra#*:}; cat \${dir}/out', value: '^(.+)\$'}"
done
reads=0.5 duration=10s store status set 'ln -f in out; sleep 1000' "${add%%read:*}"'read: {sh: true, ok: "^[0-9]", none: ^no,
    command: "case ${value} in *[02468]) echo ${value} ;; *) echo no; exit 1 ;; esac"}, '"$list"
# Each server has only its own writes, until a read fetches one from the other.
start repair <<END
  duration: 2s
  settle: 6s
  lab: {nodes: {a: {run: sleep 1000, files: {in: ''}}, b: {run: sleep 1000, files: {in: ''}}}}
  systems: [{name: files, workload: {set: {add: {sh: true, command: 'echo \${value} >> \${dir}/in'},
    read: {sh: true, command: 'cat \${dir}/../?/in | grep -m1 -x \${value} | tee -a \${dir}/in', ok: '^[0-9]'},
    list: {sh: true, command: 'sort -u \${dir}/in; echo end', value: '^([0-9]+)\$', ok: ^end}}}}]
  observe: {workloads: [{name: w, system: files, check: set, endpoints: [a, b], rate: 3/s, reads: 0, timeout: 10s, sample_replicas: false}]}
END
for accounts in same:'130 70' differ:'60 140' error:'Error without leader'; do
	start "bank-${accounts%:*}" <<END
  duration: 2s
  settle: 4s
  lab: {nodes: {a: {run: sleep 1000, files: {bank: 70 130}}, b: {run: sleep 1000, files: {bank: ${accounts#*:}}}}}
  systems: [{name: files, workload: {bank: {transfer: {command: echo ok, ok: ok}, read: {command: 'cat \${dir}/bank', value: '([0-9]+)'}}}}]
  observe: {workloads: [{name: w, system: files, check: bank, accounts: 2, endpoints: [a, b], rate: 5/s, timeout: 10s}]}
END
done
# It cannot be read from 24 s to 42 s, like a server whose peer waits for a retransmission. With so long a fault, the run
# tries until 51 s; without one, until 36 s.
start silent <<END
  duration: 26s
  allow: [availability, requests, recovery]
  lab:
    nodes:
      a: {sh: true, run: 'touch in; ln in out; until [ -s in ]; do sleep 0.1; done; sleep 24; touch down; sleep 18; rm down; sleep 1000'}
      b: {}
  faults: [{at: 1s, for: 25s, partition: {isolate: b}}]
  systems: [{name: files, workload: {set: {$add, list: {sh: true, value: "^([0-9]+)$", ok: ^end,
    command: "test ! -e \${dir}/down && cat \${dir}/out && echo end"}}}}]
  observe: {workloads: [{name: w, system: files, check: set, endpoints: [a], rate: 1/s, reads: 0, timeout: 10s}]}
END
# The relay's connection retransmits about 13 s and 26 s after the cut began, so 10 s after the end of the run.
for what in set invariant; do
	observed="systems: [{name: files, workload: {set: {$add, $list}}}]
  observe: {workloads: [{name: w, system: files, check: set, endpoints: [a], rate: 5/s, reads: 0, timeout: 10s}]}"
	writer=:
	if [ $what = invariant ]; then
		observed='invariants: [{name: relayed, endpoints: [a], command: "cmp ${dir}/in ${dir}/out"}]'
		writer='for i in $(seq 50); do echo $i >> in; sleep 0.2; done'
	fi
	start backoff-$what <<END
  duration: 19s
  allow: [availability, requests, recovery]
  lab:
    nodes:
      a: {sh: true, run: 'touch in out; $writer & tail -n +1 -f in | socat - TCP:\${b.ip}:7000,retry=100,interval=0.1 > out'}
      b: {run: "socat TCP-LISTEN:7000,fork PIPE", ready: {tcp: 7000, within: 60s}}
  faults: [{at: 2s, for: 16s, partition: {isolate: b}}]
  $observed
END
done
# The server never shows a write. It responds with 503 to the reads for whose number `n` its argument is true.
cat >"$tmp/busy.py" <<'END'
import itertools, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
reads = itertools.count(1)

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(503 if 'read' in self.path and eval(sys.argv[1], {'n': next(reads)}) else 200)
        self.end_headers()
        self.wfile.write(b'no')

ThreadingHTTPServer(('', 80), Handler).serve_forever()
END
for server in limited:n%2==0 down:'1<n<6'; do
	start "${server%:*}" <<END
  duration: 20s
  lab: {nodes: {a: {run: "/usr/bin/python3 $tmp/busy.py '${server#*:}'", ready: {tcp: 80, within: 60s}}}}
  systems: [{name: web, workload: {set: {add: {http: 'http://a/\${value}'}, read: {http: 'http://a/read/\${value}', ok: "yes", none: "no"},
    list: {http: 'http://a/', value: '^([0-9]+)'}}}}]
  observe: {workloads: [{name: w, system: web, check: set, endpoints: [a], rate: 2/s, reads: 0, timeout: 10s}]}
END
done
start replica <<'END'
  duration: 12s
  allow: [availability]
  lab:
    nodes:
      n1: {run: "redis-server --bind ${ip} --protected-mode no --repl-diskless-sync-delay 0", ready: {tcp: 6379, within: 60s}}
      n2:
        run: redis-server --bind ${ip} --protected-mode no --replicaof ${n1.ip} 6379
        ready: {command: "sh -c 'redis-cli -h ${ip} role | grep -q connected'", within: 60s}
  faults: [{name: cut, at: 2s, for: 4s, partition: {isolate: n2}}]
  observe: {workloads: [{name: set, system: redis, check: set, endpoints: [n1, n2], rate: 50/s}]}
END
wait
# The first read of a value, and every seventh after it, goes to a server that has only the first ten writes. In this
# store and the next, a read takes longer than the interval of the samples.
duration=15s options='target: a' store uneven set 'ln -f in out; sleep 1000' \
	"${add/'grep -sx ${value} ${dir}/out'/'sleep 0.1; echo >> ${dir}/n${value}; head -$(($(wc -l < ${dir}/n${value}) % 7 == 1 ? 10 : 999)) ${dir}/in | grep -x ${value}'}, $list"
# A write is visible while it is among the last five, and the first ten always are.
duration=15s store recent set 'ln -f in out; sleep 1000' \
	"${add/'grep -sx ${value} ${dir}/out'/'sleep 0.1; (head ${dir}/in; tail -5 ${dir}/in) | grep -m1 -x ${value}'}, $list"
# The second write is lost, and those from the 11th on appear only with the 60th.
duration=15s store masked set \
	'while sleep 0.1; do head -$(($(wc -l < in) < 60 ? 10 : 999)) in | sed 2d > next; mv next out; done' "$add, $list"
# The pause ends with the run, and the server drops two writes 1.5 s later. It does not wait for the last writes, which a
# stall may keep from being sent.
store rollback set 'ln -f in out; until [ $(wc -l < in) -gt 8 ]; do sleep 0.1; done; sleep 1.5; sed -i 1,2d out; sleep 1000' \
	"$add, $list" 'faults: [{at: 1s, to: a, pause: true}]'
wait

holds twice "each value counts as duplicated" '.verdict == "fail" and .writes.acked > 0 and .writes.duplicated == .writes.acked'
holds outbox "late writes are not lost" '.verdict == "pass" and .writes.lost == 0'
holds counts "nor are late increments" '.checks[0].verdict == "pass"'
holds lost "writes that never arrive are" '.verdict == "fail" and .writes.acked > 0 and .writes.lost == .writes.acked'
check "lost: the run shows what it waits for" grep -q 'settling .*acknowledged writes are missing' "$tmp/lost/chaos.log"
check "lost: and gives up after 3 s" jq -se 'map(select(.type == "final") | .t_ns) | (max - min) / 1e9 | . >= 3 and . < 25' \
	"$tmp/lost/events.jsonl"
holds batches "a store that showed its writes 7 s late gets that long again" '.writes.acked > 0 and .writes.lost == 0'
holds within "the time that an invariant allows is waited for" '.writes.acked > 0 and .writes.lost == 0'
holds outbox "the reads that measure staleness are reported" '.reads.sampling > 0'
holds limited "they back off under a rate limit" '.reads.sampling | . > 0 and . < 25'
holds down "but not after an outage" '.reads.sampling > 25'
holds unsampled "they can be turned off" '.reads.sampling == 0 and .bounds["reads.max_staleness_s"] == "at least"'
check "unguarded: a guard that needs them then aborts the run" grep -q 'guards can no longer be evaluated' "$tmp/unguarded.out"
holds refills "old writes that are missing for 4 s are stale" '.reads.max_staleness_s > 4'
# Concurrent writes may reach the file out of order, so its 5th line need not be the value 5.
check "snapshot: so are those that a restart has dropped, from the first on" \
	jq -se 'any(.type == "replica" and .t_ns > 7e9 and (.lacks // 99) < 10)' "$tmp/snapshot/events.jsonl"
holds balanced "the servers behind a target are compared" '.verdict != "pass" and .writes.lost == 0 and .writes.diverged != false'
holds emptied "an empty one is not left out" '.verdict != "pass"'
holds view "a list may lag behind the pops" '.checks[0].verdict == "pass"'
holds uneven "a server that few reads reach is stale too" '.reads.max_staleness_s > 5 and .bounds["reads.max_staleness_s"] == "at least"'
holds recent "so is a write that was visible at first" '.reads.max_staleness_s > 3'
holds masked "a lost write does not hide a later lag" '.writes.lost == 1 and (.reads.max_staleness_s | . > 4 and . < 13)'
holds masked "the loss says until when it was awaited" 'any(.findings[]; test("still missing at .* `settle`"))'
holds rollback "the system gets time to react to the last heal" '.verdict == "fail" and .writes.lost == 2'
holds corrupt "a message that is no value is a wrong response" '.requests.wrong > 0 and .bounds["requests.wrong"] == null'
holds desync "another element is no stale read" '.verdict != "pass" and .reads.ok == 0 and .requests.failed > 0'
holds garbage "output that matches no pattern may be wrong" '.requests.wrong == 1 and .bounds["requests.wrong"] == "at most"'
holds header "a line that was there before the run is no value" '.writes.unexpected == 0 and .bounds["writes.unexpected"] == null'
holds invalid "a new one may be corrupt" '.verdict == "unknown" and .bounds["writes.unexpected"] == "at least"'
holds status "a read that failed although \`none\` matched may be stale" '.bounds["reads.stale"] == "at least"'
holds repair "the final reads do not repair replicas" '.verdict == "fail" and .writes.diverged'
holds bank-same "the order of balances does not matter" '.writes.diverged == false'
holds bank-differ "an equal total does not hide other balances" '.verdict == "fail" and .writes.diverged'
holds bank-error "an error message is no total of 0" '.writes.diverged == null and .checks[0].verdict != "fail"'
holds slow "settle waits longer" '.verdict == "pass" and .writes.lost == 0'
holds late "a loss late in the settle time is no pause between batches" '.verdict == "fail" and .writes.lost == 2'
holds crash "a server that crashes while the run settles fails it" '.verdict == "fail" and .servers.crashed == 1'
holds silent "after a long fault, a server gets as long to respond" '.writes.acked > 0 and .writes.lost == 0'
holds backoff-set "writes that wait for a retransmission are not lost" '.writes.acked > 0 and .writes.lost == 0'
holds backoff-invariant "nor do they violate an invariant" '.invariants[0].verdict == "pass"'
holds behind "staleness that still grows is a lower bound" '.writes.lost == 0 and .bounds["reads.max_staleness_s"] == "at least"'
holds trickles "while writes still arrive, a loss is not proved" '.verdict == "unknown" and .bounds["writes.lost"] == "at most"'
holds replica "it converges after TCP's next retransmission" '.availability.replicas_equal_s | . >= 0 and . < 12'
# A stall of the host can move either end by two seconds. tests/truth checks the accuracy.
holds replica "it is stale from the cut until then" '.reads.max_staleness_s > 1.5 and .reads.max_staleness_s < .availability.replicas_equal_s + 6.5'

if /usr/bin/python3 -c 'import jsonschema' 2>/dev/null; then
	is "the records are valid by the published schema" "all as expected" \
		"$("$tap_root/tests/tools/events_check.py" "$tmp"/{replica,lost,counts}/events.jsonl 2>&1)"
else
	skip "the records are valid by the published schema" "no python3-jsonschema"
fi
finish
