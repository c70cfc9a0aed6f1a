#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
# cpus: 1
# quiet
#
# smoke.sh: runs every fuzz target on its committed corpus and for a few seconds of mutation. The seed is fixed, so that
# a change does not fail because of a chance finding in older code; that is what `make fuzz` is for.
. "$(dirname "$0")/../lib/tap.sh"

# Use a fresh directory: only `make fuzz` starts from the inputs that earlier runs found.
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
mkdir "$tmp/fuzz"
for f in "$O"/fuzz/fuzz_*; do
	[ -x "$f" ] && [ ! -d "$f" ] && ln -s "$f" "$tmp/fuzz/"
done
FUZZ_SEED=1 O=$tmp "$tap_root/tests/fuzz/run" -s 3 -j 1 >"$tmp/lines" 2>"$tmp/errors"
while read -r target line; do
	case $line in
	*' ok') pass "$target: $line" ;;
	*) fail "$target: $line" "$(tail -n 60 "$tmp/fuzz/log/$target")" ;;
	esac
done <"$tmp/lines"
is "every target has run" "$(find "$tap_root/tests/fuzz" -name 'fuzz_*.c' | wc -l)" "$tap_n"
[ ! -s "$tmp/errors" ] || diag "$(cat "$tmp/errors")"
finish
