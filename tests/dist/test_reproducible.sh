#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 7200
# cpus: 2
#
# test_reproducible.sh: a second build in another directory, with another umask and time zone, gives the same bytes. It builds
# the libraries again too, in a cache of its own, unless SHARE_CACHE is set.
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"

cache=$work/cache
[ -z "${SHARE_CACHE-}" ] || cache=$CHAOS_DIST_CACHE
umask 077
mkdir "$work/tree"
git -C "$tap_root" ls-files -z --cached --others --exclude-standard |
	tar -c -C "$tap_root" --null -T - | tar -xm --no-same-permissions -C "$work/tree"
check "the second build succeeds" env -u MAKEFLAGS -u O TZ=Asia/Tokyo make -C "$work/tree" dist DIST_CACHE="$cache"
is "all files are the same" "$(<"$dist/SHA256SUMS")" "$(<"$work/tree/.output/dist/SHA256SUMS")"
finish
