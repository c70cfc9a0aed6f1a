#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_rules.sh: each rule of `chaos help verdict` is proved by a unit test, which rules.c names.
. "$(dirname "$0")/../../../lib/tap.sh"

rules=$("$CHAOS" help verdict)
is "exit status" 0 $?
names=$(sed -n 's|^\t/\* test: \([a-z0-9_]*\) \*/$|\1|p' "$tap_root/user/judge/verdict/rules.c")
is "each rule names a test" "$(grep -c '^  - ' <<<"$rules")" "$(wc -l <<<"$names")"
names=$(sort -u <<<"$names")
is "users do not see the names" 0 "$(grep -cFf <(echo "$names") <<<"$rules")"
check "there are tests" test "$(wc -l <<<"$names")" -gt 15
for name in $names; do
	check "$name" grep -rqE "cmocka_unit_test(_teardown)?\($name\b" "$tap_root/tests/unit"
done
finish
