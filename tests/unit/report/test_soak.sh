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

# The program needs 76 to 81 bytes. The figure varies by about 3 from run to run, because the kernel counts resident pages
# in batches for each CPU. The limit is five times that above the highest, and a second copy of each operation (32 bytes) exceeds it.
limit=96

value()
{
	jq -r "$1" "$dir/run/summary.json"
}

few=$(peak 20000)
many=$(peak 300000)
each=$(((many - few) / 280000))
diag "$each bytes for each operation"
check "$limit bytes for each operation are enough" test "$each" -le $limit
is "nothing was lost" "pass 0" "$(value '"\(.verdict) \(.writes.lost)"')"
peak 100000 --lose 77 >/dev/null
is "one lost write among 100,000 is found" "fail 1 1" \
	"$(value '"\(.verdict) \(.writes.lost) \(.checks[0].violations)"')"

# If writes fail in turn, the final read has a range for each of the others.
few=$(peak 20000)
many=$(peak 20000 --ranges 300000 --reads 8)
each=$(((many - few) / 300000))
diag "$each bytes for each range of a final read"
check "the ranges are kept neither as a JSON tree, nor once for each of 8 equal reads" test "$each" -le 100
is "all ranges are read" 300000 "$(value .writes.unexpected)"

# Beyond a million, the operations are in a file. The report needs 84 MB, and 128 MB if a pass keeps that file mapped.
many=$(peak 3000000)
diag "$((many >> 20)) MiB for 3,000,000 operations"
check "no pass keeps all operations in memory" test "$many" -le $((105 << 20))

few=$(peak 20000 --check register --retry)
many=$(peak 300000 --check register --retry)
each=$(((many - few) / 280000))
valid_peak=$many
diag "$each bytes for each operation on a register"
check "$limit bytes are enough for registers too" test "$each" -le $limit
is "the register history passes" "pass 0" "$(value '"\(.verdict) \(.checks[0].violations)"')"
for check in counter queue; do
	few=$(peak 20000 --check $check)
	many=$(peak 300000 --check $check)
	each=$(((many - few) / 280000))
	diag "$each bytes for each operation on a $check"
	check "$limit bytes are enough for a $check" test "$each" -le $limit
	is "the history passes" "pass 0" "$(value '"\(.verdict) \(.checks[0].violations)"')"
done
invalid_peak=$(peak 300000 --check register --stale 270000)
check "an invalid history needs little more memory" test "$invalid_peak" -le $((valid_peak + valid_peak / 4))
is "one stale read among 300,000 operations is found" "fail fail 1" \
	"$(value '"\(.verdict) \(.checks[0].verdict) \(.checks[0].violations)"')"
like "the message names the stale read and how far the history is valid" "returned [0-9]+, but [0-9]+ had been acknowledged .* the history is valid up to \+[0-9.]+ s" \
	"$(value '.checks[0].words')"
finish
