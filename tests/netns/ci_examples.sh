#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# The steps of the GitHub action and of the GitLab component work as written: they fetch a release, check it, run an
# experiment, and leave its results. tests/ci has the heavier checks.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
[ "$(id -u)" = 0 ] || skip_all "needs root"
/usr/bin/python3 -c 'import yaml' 2>/dev/null || skip_all "needs python3-yaml"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/chaos.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: ci-example}
spec:
  vars: {goal: "== 0", note: none}
  duration: 1s
  lab: {nodes: {a: {run: "sh -c 'echo ${note}; exec sleep 600'"}}}
  expect: ["servers.crashed ${goal}"]
END

# A release whose binary is a script that runs the chaos under test.
version=$(sed -n 's/^VERSION[[:space:]]*:= //p' "$tap_root/Makefile")
release=$tmp/owner/chaos/releases/download/v$version
archive=chaos-$version-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
mkdir -p "$release"
printf '#!/bin/sh\nexec "%s" "$@"\n' "$CHAOS" >"$tmp/chaos" && chmod +x "$tmp/chaos"
tar -czf "$release/$archive" -C "$tmp" chaos
(cd "$release" && sha256sum "$archive" >SHA256SUMS)

# job github|gitlab INPUT=VALUE...: runs the job in a new directory, $job, and returns its status.
job()
{
	job=$(mktemp -d "$tmp/job.XXXXXX") && cp "$tmp/chaos.yaml" "$job" && cd "$job" &&
		"$tap_root/tests/tools/ci_job.py" "$@" experiment=chaos.yaml >script &&
		TMPDIR=$job RUNNER_TEMP=$job GITHUB_PATH=$job/path GITHUB_OUTPUT=$job/output GITHUB_STEP_SUMMARY=$job/summary \
			GITHUB_SERVER_URL=file://$tmp sh script >log 2>&1
}

job github
is "GitHub: by default it fetches its own release, and a pass passes the job" "0 verdict=pass" "$? $(cat output)" || diag "$(cat log)"
job github source="$release/$archive" set=$'goal=== 7\nnote=two words\n'
is "GitHub: a failed expectation fails the job" "1 verdict=fail" "$? $(cat output)" || diag "$(cat log)"
like "GitHub: the job summary has it" '^\| \*\*fail\*\* \| `servers.crashed == 7` \| 0 \|$' "$(cat summary)"
check "GitHub: each line of \`set\` is one value" grep -q 'echo two words;' chaos-run/experiment.yaml

job gitlab source="file://$release" set=$'goal=== 7\nnote=two words'
is "GitLab: a failed expectation fails the job" 1 $? || diag "$(cat log)"
check "GitLab: it is a test case" grep -q '<testcase .*name="servers.crashed == 7"' chaos-run/junit.xml
check "GitLab: each line of \`set\` is one value" grep -q 'echo two words;' chaos-run/experiment.yaml

for system in github gitlab; do
	job $system source="$release" sha256=0123
	like "$system: an archive without the given checksum is not run" '^1 .*does not have the checksum 0123$' "$? $(cat log)"
done
echo >>"$release/$archive"
for system in github gitlab; do
	job $system source="$release"
	like "$system: nor is one that differs from SHA256SUMS" '^1 .*does not have the checksum [0-9a-f]{64}$' "$? $(cat log)"
done

# Ubuntu's bpftool wrapper, which needs a package for the running kernel, and a real bpftool from another kernel's
# package.
mkdir -p "$tmp/tools/6.8.0-1-generic" "$tmp/wrapper"
printf '#!/bin/sh\necho "WARNING: bpftool not found for kernel" >&2\nexit 2\n' >"$tmp/wrapper/bpftool"
printf '#!/bin/sh\n' >"$tmp/tools/6.8.0-1-generic/bpftool"
chmod +x "$tmp/wrapper/bpftool" "$tmp/tools/6.8.0-1-generic/bpftool"
like "on Ubuntu, the build finds a bpftool that works" "$tmp/tools/6.8.0-1-generic/bpftool gen skeleton" \
	"$(PATH=$tmp/wrapper:$PATH make -C "$tap_root" -nB LINUX_TOOLS="$tmp/tools" O="$tmp/o" "$tmp/o/gen/delay_line.skel.h" 2>&1)"
finish
