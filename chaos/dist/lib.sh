# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: what the scripts of `make dist` share. Downloads and third-party builds are kept in $cache, outside the tree.
# shellcheck disable=SC2034 # for the scripts that source this

set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C TZ=UTC
umask 022

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tree=$(cd "$here/../.." && pwd)
cache=${CHAOS_DIST_CACHE:?is set by make}
# shellcheck source=tests/lib/apt.sh
. "$tree/tests/lib/apt.sh"

# The name that the compiler and rpm have for each of Debian's architectures.
declare -A machines=([amd64]=x86_64 [arm64]=aarch64)

die()
{
	echo "make dist: $*" >&2
	exit 1
}

# pinned: prints the rows of libraries.txt.
pinned()
{
	grep -v '^#' "$here/libraries.txt"
}

# debian SUITE ARCH ARGUMENT...: runs apt-get on the packages of another release or architecture, without changing the host.
# The package lists are updated once a day, and when DEBIAN_MIRROR has changed.
debian()
{
	local suite=$1 arch=$2 dir=$cache/apt/$1-$2 mirror

	shift 2
	mkdir -p "$dir"
	(
		flock 9
		if [ -z "$(find "$dir/updated" -mtime -1 2>/dev/null)" ] || [ "$(<"$dir/updated")" != "${DEBIAN_MIRROR-}" ]; then
			configure_apt "$dir"
			mirror=${DEBIAN_MIRROR:-$(debian_mirror)}
			printf 'APT::Architecture "%s";\nAPT::Architectures { "%s"; };\n' "$arch" "$arch" >>"$dir/apt.conf"
			printf "%s [signed-by=$debian_keyring] $mirror $suite main\n" deb deb-src >"$dir/sources.list"
			apt-get -c "$dir/apt.conf" -qq --error-on=any update >&2 || exit
			echo "${DEBIAN_MIRROR-}" >"$dir/updated"
		fi
		apt-get -c "$dir/apt.conf" -qq "$@"
	) 9>"$dir/lock"
}

# conda NAME ARGUMENT...: installs packages of conda-forge into $cache/NAME, unless the same ones are there.
conda()
{
	local dir=$cache/$1

	shift
	mkdir -p "$cache"
	(
		flock 9
		[ "$(cat "$dir/installed" 2>/dev/null)" != "$*" ] || exit 0
		command -v micromamba >/dev/null || die "micromamba is missing; https://mamba.readthedocs.io says how to install it"
		rm -rf "$dir"
		micromamba create --quiet --yes --prefix "$dir" --override-channels --channel conda-forge "$@" >&2 || exit
		echo "$*" >"$dir/installed"
	) 9>"$dir.lock"
}
