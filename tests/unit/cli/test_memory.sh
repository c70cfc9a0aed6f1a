#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# When memory runs out, the program reports it and exits; it never crashes (lib/memory.h).
. "$(dirname "$0")/../../lib/tap.sh"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
file=$tmp/many.yaml
{
	printf 'apiVersion: netchaos.dev/v1\nkind: Experiment\nspec:\n  faults:\n'
	for i in {1..900}; do
		printf '  - {name: f%d, from: a, to: b, loss: 1%%}\n' "$i"
	done
} > "$file"

"$CHAOS" check "$file" > "$tmp/plain" 2>&1
plain=$? n_reported=0 crashed=
for ((kib = 8 << 10; kib < 256 << 10; kib += 1 << 10)); do
	(ulimit -v "$kib" && exec "$CHAOS" check "$file") > "$tmp/out" 2>&1
	status=$?
	grep -q 'out of memory' "$tmp/out" && n_reported=$((n_reported + 1))
	[ "$status" -lt 128 ] || crashed+=" $kib"
	[ "$status" = "$plain" ] && cmp -s "$tmp/out" "$tmp/plain" && break
done
check "it reports out of memory" test "$n_reported" -gt 0
is "with any limit (KiB), it does not crash" "" "$crashed"
finish
