#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
#
# Every fault type and every key of `match` has the same effect through `chaos inject`, in a lab, and on `endpoints`. The
# lists come from chaos itself, so the test fails until a new one has a case in tools/every_fault.py.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
command -v python3 >/dev/null || skip_all "no python3"

python3 "$(dirname "$0")/tools/every_fault.py" drive "$CHAOS" "$tmp" "$A" "$B" 192.0.2.2 >"$tmp/results" 2>"$tmp/errors" &
bg+=($!)
wait $!
status=$?
while IFS=$'\t' read -r result name detail; do
	if [ "$result" = ok ]; then pass "$name"; else fail "$name" "$detail"; fi
done <"$tmp/results"
if [ $status = 0 ]; then pass "all cases have run"; else fail "all cases have run" "$(cat "$tmp/errors")"; fi
finish
