#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# actionlint accepts the action with its scripts, the example workflows with their inputs, and our own workflows.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
conda=$("$tap_root/tests/tools/conda" actionlint) || skip_all "no micromamba to install actionlint"
PATH=$conda:$PATH

# actionlint knows the inputs of an action only if it is in the same repository.
mkdir -p "$tmp/repo/.git" "$tmp/repo/.github/workflows" && cd "$tmp/repo" || exit 1
cp -r "$tap_root/chaos/ci/action" . && cp "$tap_root"/.github/workflows/* .github/workflows
"$tap_root/tests/tools/ci_job.py" workflow >.github/workflows/steps-of-the-action.yml
for file in "$tap_root"/chaos/ci/github-*.yml; do
	sed 's|OWNER/chaos/chaos/ci/action@.*|./action|' "$file" >".github/workflows/${file##*/}"
done
for file in .github/workflows/*; do
	is "${file##*/}" "" "$(actionlint "$file" 2>&1)"
done
finish
