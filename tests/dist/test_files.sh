#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1800
#
# test_files.sh: the checksums, the binaries' dependencies, the packages, the image, the chart and the SBOM.
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$dist" || exit
sbom=chaos-$VERSION.spdx.json

check "the checksums are right" sha256sum --strict -c SHA256SUMS
is "and cover every file" "$(printf '%s\n' chaos*)" "$(cut -d ' ' -f 3 SHA256SUMS)"

for arch in amd64 arm64; do
	unpack $arch "$work/$arch"
	binary=$work/$arch/chaos
	is "$arch: it needs only libraries of glibc, and has no RPATH" '' \
		"$(readelf -d "$binary" | grep -E 'NEEDED|PATH' | grep -vE '\[(lib(c|m|dl|rt|pthread)\.so|ld-linux)')"
	is "$arch: of version 2.28 at most" GLIBC_2.28 \
		"$({ echo GLIBC_2.28; readelf -V "$binary" | grep -oE 'GLIBC_\w[0-9A-Z_.]*'; } | sort -V | tail -n 1)"
	is "$arch: it exports nothing that could replace a function of a client library" '' \
		"$(readelf -W --dyn-syms "$binary" | awk '$4 == "FUNC" && $7 != "UND"')"
	is "$arch: it has no path of the build" 0 "$(grep -acF -e "$CHAOS_DIST_CACHE" -e "$O" -e "$tap_root" "$binary")"
	check "$arch: lintian accepts the package" lintian --fail-on error,warning "chaos_${VERSION}_$arch.deb"
	dpkg-deb -x "chaos_${VERSION}_$arch.deb" "$work/deb-$arch"
	check "$arch: the package has the same binary" cmp "$binary" "$work/deb-$arch/usr/bin/chaos"
	rpm=chaos-$VERSION-1.$([ $arch = amd64 ] && echo x86_64 || echo aarch64).rpm
	check "$arch: so has the rpm" cmp "$binary" <(rpm2cpio "$rpm" | cpio --quiet -i --to-stdout ./usr/bin/chaos)
	is "$arch: the SBOM has its checksum" "$(sha256sum <"$binary" | cut -d ' ' -f 1)" \
		"$(jq -r ".packages[] | select(.SPDXID == \"SPDXRef-binary-$arch\") | .checksums[0].checksumValue" "$sbom")"
done
check "the package has man pages, completions and documents" \
	ls "$work"/deb-amd64/usr/share/{man/man1/chaos.1.gz,bash-completion/completions/chaos,doc/chaos/faults.md}
is "the links of its documents lead to files in it" "" "$(cd "$work/deb-amd64/usr/share/doc/chaos" &&
	grep -ohE '\]\([^):#]+[)#]' ./*.md | sed 's/^..//; s/.$//' | sort -u | while read -r f; do [ -e "$f" ] || echo "$f"; done)"
is "each library in the SBOM has its licence in the archive" \
	"$(jq -r '.packages[] | select(.primaryPackagePurpose == "LIBRARY") | "\(.name) \(.versionInfo)"' "$sbom")" \
	"$(tar -xzOf "chaos-$VERSION-linux-amd64.tar.gz" THIRD-PARTY-LICENSES | sed -n 's/^==== \(.*\), used under.*/\1/p')"
is "the SBOM's relationships name only its elements" '[]' \
	"$(jq -c '[.relationships[] | .spdxElementId, .relatedSpdxElement] - [.SPDXID, .packages[].SPDXID]' "$sbom")"

podman=(podman --root "$work/store" --runroot "$work/run" --tmpdir "$work/libpod" --storage-driver vfs --events-backend none)
check "podman loads the image" "${podman[@]}" load -i "chaos-$VERSION-image.oci.tar"
is "its user is not root" 65532:65532 "$("${podman[@]}" image inspect -f '{{.Config.User}}' "chaos:$VERSION")"
image=$("${podman[@]}" image mount "chaos:$VERSION")
like "chaos runs in it" "^chaos $VERSION " "$(chroot --userspec=65532:65532 "$image" /usr/bin/chaos --version 2>&1)"
check "and so do the shell and curl" chroot "$image" /bin/sh -c 'curl --version'
check "it has CA certificates" test -s "$image/etc/ssl/certs/ca-certificates.crt"
for system in postgres mysql rabbitmq zookeeper kafka nats; do
	check='set'
	[ $system != rabbitmq ] || check=queue
	cat >"$image/check.yaml" <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: client}
	spec:
	  duration: 1s
	  lab: {nodes: {n1: {}}}
	  observe: {workloads: [{name: w, system: $system, check: $check, endpoints: [n1]}]}
	END
	check "the client library of $system loads in it" "$enter" "$image" chaos check /check.yaml
done
"${podman[@]}" image unmount "chaos:$VERSION" >/dev/null

helm=$("$tap_root/tests/kube/build")/helm
check "helm accepts the chart" "$helm" lint "chaos-$VERSION.tgz"
"$helm" template chaos "$tap_root/chaos/k8s/chart" --set image=i >"$work/expected" 2>/dev/null
check "and renders it like its source" diff "$work/expected" <("$helm" template chaos "chaos-$VERSION.tgz" --set image=i)
finish
