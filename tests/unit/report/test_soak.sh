#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_soak.sh: the memory that a report needs for each operation of a long run, and its verdict.
. "$(dirname "$0")/../../lib/tap.sh"

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

# peak OPERATIONS [ARG...]: the peak RSS of `chaos report` on such a run, in bytes.
peak()
{
	rm -f "$dir/run/summary.json"
	"$tap_root/tests/lib/make_soak.py" "$dir/run" "$@" || return
	python3 - "$CHAOS" report "$dir/run" <<-'EOF'
		import resource, subprocess, sys
		subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL)
		print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024)
	EOF
}

# baseline [ARG...]: the same for a short run. It includes pages of the program's file, of which the kernel maps fewer if
# it has just reclaimed them. That would count as memory of the long run, so take the highest of three.
baseline()
{
	for _ in 1 2 3; do
		peak 20000 "$@"
	done | sort -n | tail -n 1
}

value()
{
	jq -r "$1" "$dir/run/summary.json"
}

few=$(baseline)
many=$(peak 300000)
each=$(((many - few) / 280000))
diag "$each bytes for each operation"
check "80 bytes for each operation are enough" test "$each" -le 80
is "nothing was lost" "pass 0" "$(value '"\(.verdict) \(.writes.lost)"')"
peak 100000 --lose 77 >/dev/null
is "one lost write among 100,000 is found" "fail 1 1" \
	"$(value '"\(.verdict) \(.writes.lost) \(.checks[0].violations)"')"

few=$(baseline --check register --retry)
many=$(peak 300000 --check register --retry)
each=$(((many - few) / 280000))
valid_peak=$many
diag "$each bytes for each operation on a register"
check "80 bytes are enough for registers too" test "$each" -le 80
is "the register history passes" "pass 0" "$(value '"\(.verdict) \(.checks[0].violations)"')"
for check in counter queue; do
	few=$(baseline --check $check)
	many=$(peak 300000 --check $check)
	each=$(((many - few) / 280000))
	diag "$each bytes for each operation on a $check"
	check "80 bytes are enough for a $check" test "$each" -le 80
	is "the history passes" "pass 0" "$(value '"\(.verdict) \(.checks[0].violations)"')"
done
invalid_peak=$(peak 300000 --check register --stale 270000)
check "an invalid history needs little more memory" test "$invalid_peak" -le $((valid_peak + valid_peak / 4))
is "one stale read among 300,000 operations is found" "fail fail 1" \
	"$(value '"\(.verdict) \(.checks[0].verdict) \(.checks[0].violations)"')"
like "the message names the stale read and how far the history is valid" "returned [0-9]+, but [0-9]+ had been acknowledged .* the history is valid up to \+[0-9.]+ s" \
	"$(value '.checks[0].words')"
finish
