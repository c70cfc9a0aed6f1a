# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: for the tests of what `make dist` has written. `make check-dist` runs them, and sets $VERSION, $COMMIT and
# $CHAOS_DIST_CACHE.
# shellcheck disable=SC2034 # for the scripts that source this

# shellcheck source=tests/lib/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/tap.sh"
# shellcheck source=tests/lib/apt.sh
. "$tap_root/tests/lib/apt.sh"
: "${VERSION:?run make check-dist}" "${CHAOS_DIST_CACHE:?}"
need_root
dist=$O/dist
enter=$tap_root/tests/dist/enter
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

# bootstrap SUITE DIRECTORY PACKAGE,...: creates a Debian with only the essential packages and these. It is cached for a week.
bootstrap()
{
	local tar=$CHAOS_DIST_CACHE/roots/$1-$3.tar

	mkdir -p "${tar%/*}" "$2"
	if [ -z "$(find "$tar" -mtime -7 2>/dev/null)" ]; then
		mmdebstrap --quiet --variant=essential --include="$3" --format=tar \
			--aptopt='Acquire::Check-Valid-Until "false"' "$1" "$tar.new" \
			"deb [signed-by=$debian_keyring] $(debian_mirror) $1 main" >&2 && mv "$tar.new" "$tar" || return
	fi
	tar -xf "$tar" -C "$2"
}
