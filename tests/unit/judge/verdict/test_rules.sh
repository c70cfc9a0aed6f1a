#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_rules.sh: `chaos help verdict` names a test behind each rule, and there is one of that name.
. "$(dirname "$0")/../../../lib/tap.sh"

rules=$("$CHAOS" help verdict)
is "exit status" 0 $?
names=$(grep -o '\[[a-z0-9_]*\]$' <<<"$rules" | tr -d '[]' | sort -u)
check "there are tests" test "$(wc -l <<<"$names")" -gt 15
for name in $names; do
	check "$name" grep -rqE "cmocka_unit_test(_teardown)?\($name\b" "$tap_root/tests/unit"
done
finish
