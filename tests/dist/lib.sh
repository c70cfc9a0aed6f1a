# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: for the tests of what `make dist` has written. `make check-dist` runs them, and sets $VERSION, $COMMIT and
# $CHAOS_DIST_CACHE.
# shellcheck disable=SC2034 # for the scripts that source this

# shellcheck source=tests/lib/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/tap.sh"
: "${VERSION:?run make check-dist}" "${CHAOS_DIST_CACHE:?}"
need_root
dist=$O/dist
work=$(mktemp -d)
trap 'kill_own TERM $(jobs -p); rm -rf --one-file-system "$work"' EXIT

# unpack ARCH DIRECTORY: puts the shipped binary there.
unpack()
{
	mkdir -p "$2" && tar -xzf "$dist/chaos-$VERSION-linux-$1.tar.gz" -C "$2" chaos
}

# apt_get SUITE ARCH ARGUMENT...: apt-get for another release or architecture.
apt_get()
{
	bash -c '. "$0" && debian "$@"' "$tap_root/chaos/dist/lib.sh" "$@"
}

# extract SUITE ARCH DIRECTORY PACKAGE...: unpacks exactly these packages, into a tree with a merged /usr.
extract()
{
	local debs d

	debs=$(mktemp -d -p "$work")
	for d in bin sbin lib lib64; do
		mkdir -p "$3/usr/$d" && ln -sfn usr/$d "$3/$d"
	done
	(cd "$debs" && apt_get "$1" "$2" download "${@:4}") || return
	for d in "$debs"/*.deb; do
		dpkg-deb --fsys-tarfile "$d" | tar -x --keep-directory-symlink -C "$3" || return
	done
}
