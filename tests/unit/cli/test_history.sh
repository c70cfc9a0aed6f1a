#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_history.sh: `chaos report --history` checks Jepsen histories, and `--export` writes them.
. "$(dirname "$0")/../../lib/tap.sh"

[ -x "$CHAOS" ] || skip_all "no $CHAOS"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT

# judge STATUS NAME ERE FILE MODEL [MORE...]: the exit status, and what is printed
judge()
{
	local status=$1 name=$2 ere=$3 out

	out=$(cd "$tmp" && "$CHAOS" report --history "$4" --model "${@:5}" 2>&1)
	is "$name: exit status" "$status" "$?"
	like "$name: output" "$ere" "$(tr -s '\n ' ' ' <<<"$out")"
}

cat >"$tmp/stale.edn" <<END
{:type :invoke, :f :write, :value 1, :process 0, :time 1000000}
{:type :ok, :f :write, :value 1, :process 0, :time 2000000}
{:type :invoke, :f :write, :value 2, :process 0, :time 3000000}
{:type :ok, :f :write, :value 2, :process 0, :time 4000000}
{:type :info, :f :start, :process :nemesis, :time 4500000}
{:type :invoke, :f :read, :value nil, :process 1, :time 5000000}
{:type :ok, :f :read, :value 1, :process 1, :time 6000000}
END
judge 1 "a stale read" "Verdict: fail .*process 1 at 0.006 s returned 1, but 2 .* start on lines 1, 3 and 6\." stale.edn register
sed '$s/:value 1/:value 2/' "$tmp/stale.edn" >"$tmp/good.edn"
judge 0 "a fresh read" "Verdict: pass .* No violation was found in 3 operations\." good.edn register
judge 1 "only writes" "Verdict: unknown .* no operation observed a value" /dev/stdin register < <(head -5 "$tmp/stale.edn")
judge 1 "a set whose final read timed out" "Verdict: unknown" /dev/stdin set <<END
{:type :invoke, :f :read, :process 0}
{:type :ok, :f :read, :value #{}, :process 0}
{:type :invoke, :f :add, :value 1, :process 0}
{:type :ok, :f :add, :value 1, :process 0}
{:type :invoke, :f :read, :process 0}
{:type :info, :f :read, :process 0}
END
judge 1 "a bank that was read once" "Verdict: unknown .* only one read" /dev/stdin bank <<END
{:type :invoke, :f :read, :process 0}
{:type :ok, :f :read, :value {0 50, 1 47}, :process 0}
END
judge 1 "a bank without transfers" "Verdict: unknown .* no transfer succeeded" /dev/stdin bank <<END
{:type :invoke, :f :read, :process 0}
{:type :ok, :f :read, :value {0 50, 1 47}, :process 0}
{:type :invoke, :f :read, :process 0}
{:type :ok, :f :read, :value {0 50, 1 47}, :process 0}
END
judge 2 "balances as rows" "expected the balances as a map" /dev/stdin bank <<END
{:type :invoke, :f :read, :process 0, :rate ##NaN, :error #:db{:code #"x+"}}
{:type :ok, :f :read, :value [{:id 0 :balance 50} {:id 1 :balance 50}], :process 0}
END
judge 1 "a value from before" "If the register had an initial value, give it with --initial" /dev/stdin register <<END
{"type": "invoke", "f": "read", "process": 0}
{"type": "ok", "f": "read", "process": 0, "value": 5}
END
judge 1 "a session that reads the initial value after its write" "Verdict: fail" /dev/stdin session --initial 0 <<END
{:type :invoke, :f :write, :value 1, :process 0}
{:type :ok, :f :write, :value 1, :process 0}
{:type :invoke, :f :read, :process 0}
{:type :ok, :f :read, :value 0, :process 0}
END
judge 2 "no such file" "none.edn: cannot be read: No such file" none.edn set
judge 2 "another model" "good.edn:1:1: :f is .write.; expected one of read, add for a set" good.edn set
judge 2 "no such model" "expected one of register" good.edn sets
like "as JSON" '"verdict": "fail".*"lines": \[ 1, 3, 6 \]' \
	"$("$CHAOS" report --history "$tmp/stale.edn" --model register --json | tr -s '\n ' ' ')"

if command -v python3 >/dev/null; then
	# 30 writes without a response, of three values, and reads that see them in any order
	python3 - >"$tmp/open.json" <<'END'
import random
random.seed(3)
for i in range(30):
    print('{"type": "invoke", "f": "write", "process": %d, "value": %d}' % (100 + i, i % 3))
for i in range(300):
    print('{"type": "invoke", "f": "read", "process": %d}' % (i % 5))
    print('{"type": "ok", "f": "read", "process": %d, "value": %d}' % (i % 5, random.randrange(3)))
END
	judge 1 "inconclusive: the verified prefix" "Verdict: unknown .* no violation until 0\.[0-9]+ s" open.json register
	python3 "$tap_root/tests/lib/make_events.py" redis "$tmp/run"
	for name in run.edn run.json; do
		check "a run as $name" "$CHAOS" report "$tmp/run" --export "$tmp/$name"
		judge 1 "$name: the lost writes are there" "Verdict: fail .* violations" "$name" set
	done
	is "an unknown workload: exit status" 2 \
		"$("$CHAOS" report "$tmp/run" --workload sets --export "$tmp/none" 2>"$tmp/error"; echo $?)"
	like "an unknown workload: the valid names are listed" "no workload .sets. has a check; expected one of " "$(cat "$tmp/error")"
	check "no file is created" test ! -e "$tmp/none"
else
	skip "the export of a run" "no python3"
fi
finish
