# SPDX-License-Identifier: GPL-2.0-only
#
# A tag vX.Y.Z builds, tests and publishes a release; see chaos/dist/README.md.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - name: The Makefile and the changelog have the version of the tag
        run: |
          grep -x "VERSION[[:space:]]*:= ${GITHUB_REF_NAME#v}" Makefile
          grep -x "## ${GITHUB_REF_NAME#v}" chaos/docs/CHANGELOG.md
      - name: make check-dist
        env:
          MAINTAINER: ${{ vars.MAINTAINER }}
        run: sudo --preserve-env=CI,MAINTAINER env "PATH=$PATH" "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" make check-dist
      - name: Upload the logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: .output/test-logs
          include-hidden-files: true
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: .output/dist
          include-hidden-files: true

  # Only this job may write, and it runs nothing that the build has downloaded.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: dist
          path: dist
      - name: Push the image and the chart
        working-directory: dist
        run: |
          version=${GITHUB_REF_NAME#v}
          sha256sum --strict -c SHA256SUMS
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          skopeo copy --all --preserve-digests "oci-archive:chaos-$version-image.oci.tar" \
            "docker://ghcr.io/${GITHUB_REPOSITORY,,}:$version"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push "chaos-$version.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Publish the release
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { on = $2 == version; next } on' chaos/docs/CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "chaos ${GITHUB_REF_NAME#v}" --notes-file notes.md dist/*
