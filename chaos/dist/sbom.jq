# SPDX-License-Identifier: GPL-2.0-only
#
# Writes the software bill of materials of a release as SPDX 2.3. Its input has three kinds of lines:
#
#   binary ARCH SHA-256
#   library ROW                  a row of libraries.txt: it is linked into each binary
#   image ARCH NAME VERSION      a Debian package in the image

def spdx_id: "SPDXRef-" + (join("-") | gsub("[^A-Za-z0-9.-]"; "-"));
def package($id; $name; $version):
	{SPDXID: ($id | spdx_id), name: $name, versionInfo: $version, downloadLocation: "NOASSERTION", filesAnalyzed: false};
def purl($url): {externalRefs: [{referenceCategory: "PACKAGE-MANAGER", referenceType: "purl", referenceLocator: $url}]};
def relation($from; $type; $to): {spdxElementId: ($from | spdx_id), relationshipType: $type, relatedSpdxElement: ($to | spdx_id)};

[inputs | [splits("\\s+")]] as $lines
| [$lines[] | select(.[0] == "binary")] as $binaries
| [$lines[] | select(.[0] == "library")] as $libraries
| [$lines[] | select(.[0] == "image")] as $debs
| {
	spdxVersion: "SPDX-2.3", dataLicense: "CC0-1.0", SPDXID: "SPDXRef-DOCUMENT", name: "chaos-\(env.VERSION)",
	documentNamespace: "https://spdx.org/spdxdocs/chaos-\($binaries[0][2])",
	creationInfo: {created: (env.SOURCE_DATE_EPOCH | tonumber | todate), creators: ["Tool: chaos-dist-\(env.VERSION)"]},
	packages: [
		($binaries[]
		| package(.[:2]; "chaos"; env.VERSION) + {
			licenseDeclared: "GPL-2.0-only", primaryPackagePurpose: "APPLICATION",
			sourceInfo: "built for linux/\(.[1]) from commit \(env.COMMIT)",
			checksums: [{algorithm: "SHA256", checksumValue: .[2]}]},
		  package(["image", .[1]]; "chaos-image-\(.[1])"; env.VERSION) + {primaryPackagePurpose: "CONTAINER"}),
		($libraries[]
		| package(.[:2]; .[1]; .[2]) + purl("pkg:generic/\(.[1])@\(.[2])") + {
			licenseConcluded: .[4], primaryPackagePurpose: "LIBRARY",
			sourceInfo: "from Debian \(.[3]); SHA-256 \(.[6])"}),
		($debs[] | package(.[:3]; .[2]; .[3]) + purl("pkg:deb/debian/\(.[2] | @uri)@\(.[3] | @uri)?arch=\(.[1])"))
	],
	relationships: [
		($binaries[] as $b
		| relation(["DOCUMENT"]; "DESCRIBES"; $b[:2], ["image", $b[1]]),
		  relation(["image", $b[1]]; "CONTAINS"; $b[:2]),
		  relation($b[:2]; "STATIC_LINK"; $libraries[][:2])),
		($debs[] | relation(.[:2]; "CONTAINS"; .[:3]))
	]
}
