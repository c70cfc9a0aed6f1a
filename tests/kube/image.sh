#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# alone
#
# image.sh: builds chaos/k8s/Dockerfile and runs the agents from that image on a cluster. `make check-image` runs it. It
# installs a compiler and rebuilds the program.
# shellcheck source=tests/lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
here=$(cd "$(dirname "$0")" && pwd)
for program in podman mmdebstrap jq; do
	command -v $program >/dev/null || skip_all "no $program"
done

tmp=$(mktemp -d)
trap 'rm -rf --one-file-system "$tmp"' EXIT
if ! "$here/dockerfile" "$tmp/image.tar" >"$tmp/log" 2>&1; then
	fail "the Dockerfile builds" "$(tail -n 30 "$tmp/log")"
	finish
fi
pass "the Dockerfile builds"
mkdir "$tmp/image" "$tmp/root"
tar -C "$tmp/image" -xf "$tmp/image.tar"
for layer in $(jq -r '.[0].Layers[]' "$tmp/image/manifest.json"); do
	tar -C "$tmp/root" -xf "$tmp/image/$layer"
done
is "the image's user is not root" 65532:65532 "$(jq -r .config.User "$tmp/image/$(jq -r '.[0].Config' "$tmp/image/manifest.json")")"

# inside COMMAND...: run a command in the image, as the image's user.
inside()
{
	chroot --userspec=65532:65532 "$tmp/root" "$@"
}
like "the program runs" 'Usage: chaos' "$(inside /usr/bin/chaos --help 2>&1)"
is "no shared library is missing" "" "$(inside ldd /usr/bin/chaos | grep 'not found')"
libraries=$(grep -rhoE '"lib[a-z0-9_]+\.so\.[0-9.]+"' "$tap_root/user" | tr -d '"' | sort -u)
like "the source names the libraries that are loaded on demand" 'libsqlite3' "$libraries"
for library in $libraries; do
	check "a library that is loaded on demand is present: $library" eval 'inside ldconfig -p | grep -qF "$library"'
done
check "CA certificates are present, for HTTPS to a bucket" test -s "$tmp/root/etc/ssl/certs/ca-certificates.crt"

sbom=$tmp/root/usr/share/doc/chaos/sbom.spdx.json
is "the SBOM lists the same packages as dpkg" \
	"$(inside dpkg-query -W -f '${Package} ${Version}\n' | sort)" \
	"$(jq -r '.packages[] | select(.versionInfo) | "\(.name) \(.versionInfo)"' "$sbom" | sort)"
is "the SBOM has the checksum of the program" "$(sha256sum <"$tmp/root/usr/bin/chaos" | cut -d ' ' -f 1)" \
	"$(jq -r '.packages[] | select(.name == "chaos") | .checksums[0].checksumValue' "$sbom")"

# These run with the privileges, the user and the read-only root file system of daemonset.yaml.
AGENT_IMAGE=$tmp/image.tar "$here/suite.sh" "$here"/test_{partition,reach,reports}.sh >"$tmp/suite" 2>&1
status=$?
is "agents from this image pass the cluster tests" 0 $status
[ $status = 0 ] || diag "$(grep -v '^ok' "$tmp/suite" | head -n 60)"
finish
