#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 90
#
# The CI examples for GitHub and GitLab: they parse, request minimal permissions, upload artifacts that a run really
# writes, and their commands to check and run an experiment work verbatim.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
[ "$(id -u)" = 0 ] || skip_all "needs root"
python3 -c 'import yaml' 2>/dev/null || skip_all "needs python3-yaml"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

cat >"$tmp/chaos.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: ci-example}
spec:
  duration: 1500ms
  lab:
    nodes:
      a: {run: ["ping -q -n -i 0.05 ${b.ip}"], needs: {ping: iputils-ping}}
      b: {run: ["sleep 100"]}
  faults: [{name: cut, at: 500ms, for: 500ms, partition: {halves: [[a], [b]]}}]
  expect: ["faults[cut].hits.dropped > 0"]
END

# about FILE EXPR: evaluates a Python expression on the parsed file `y`. A list is printed one element per line.
about()
{
	python3 - "$tap_root/chaos/ci/$1" "$2" <<'END'
import sys, yaml
y = yaml.safe_load(open(sys.argv[1]))
v = eval(sys.argv[2])
print('\n'.join(map(str, v)) if isinstance(v, list) else v)
END
}

# run_lines NAME: runs the commands on standard input as the CI runner would, in a separate directory.
run_lines()
{
	mkdir -p "$tmp/$1/chaos" "$tmp/$1/bin" && cp "$tmp/chaos.yaml" "$tmp/$1"
	ln -s "$(dirname "$CHAOS")" "$tmp/$1/chaos/.output"
	# A stub for the runner's sudo; the test is already root.
	printf '#!/bin/sh\nexec "$@"\n' >"$tmp/$1/bin/sudo" && chmod +x "$tmp/$1/bin/sudo"
	(cd "$tmp/$1" && GITHUB_STEP_SUMMARY=$tmp/$1/summary.md PATH=$tmp/$1/bin:$PATH CHAOS=chaos/.output/chaos EXPERIMENT=chaos.yaml bash -e) \
		>"$tmp/$1/log" 2>&1
}

# Checks that a job's artifacts exist, including the server's log and the experiment as it was run.
kept()
{
	local f

	[ -s "$tmp/$1"/chaos-run/experiment.yaml ] && ls "$tmp/$1"/chaos-run/nodes/*/*.log >/dev/null || return

	while read -r f; do
		[ -s "$tmp/$1/$f" ] || { echo "not there: $f"; return 1; }
	done
}

github="y['jobs']['chaos']['steps']"
is "GitHub: the token is read-only" "{'contents': 'read'}" "$(about github-actions.yml "y['permissions']")"
is "GitHub: its variables" "chaos/.output/chaos chaos.yaml" \
	"$(about github-actions.yml "[y['jobs']['chaos']['env'][k] for k in ('CHAOS', 'EXPERIMENT')]" | paste -sd ' ')"
is "GitHub: the build's targets exist" "" "$(about github-actions.yml \
	"[w for s in ${github} for l in s.get('run', '').splitlines() if 'make -C chaos' in l for w in l.split()[l.split().index('chaos') + 1:]]" |
	while read -r t; do make -C "$tap_root" -n "$t" >/dev/null 2>&1 || echo "$t"; done)"
about github-actions.yml "[s['run'] for s in ${github} if 'run' in s and 'make' not in s['run']]" | run_lines github
is "GitHub: the check, run and publish commands work" 0 $?
like "GitHub: expectations are in the job summary" '^\| `faults.cut..hits.dropped > 0` \| pass \| [0-9]+ \|$' \
	"$(cat "$tmp/github/summary.md")"
check "GitHub: its artifacts exist" kept github \
	< <(about github-actions.yml "${github}[-1]['with']['path'].split()")

# Ubuntu's bpftool wrapper, which needs a package for the running kernel, and a real bpftool from another kernel's
# package.
mkdir -p "$tmp/tools/6.8.0-1-generic" "$tmp/wrapper"
printf '#!/bin/sh\necho "WARNING: bpftool not found for kernel" >&2\nexit 2\n' >"$tmp/wrapper/bpftool"
printf '#!/bin/sh\n' >"$tmp/tools/6.8.0-1-generic/bpftool"
chmod +x "$tmp/wrapper/bpftool" "$tmp/tools/6.8.0-1-generic/bpftool"
like "GitHub: the build finds a bpftool that works" "$tmp/tools/6.8.0-1-generic/bpftool gen skeleton" \
	"$(PATH=$tmp/wrapper:$PATH make -C "$tap_root" -nB LINUX_TOOLS="$tmp/tools" O="$tmp/o" "$tmp/o/gen/line.skel.h" 2>&1)"

is "GitLab: its variables" "chaos/.output/chaos chaos.yaml" \
	"$(about gitlab-ci.yml "[y['chaos']['variables'][k] for k in ('CHAOS', 'EXPERIMENT')]" | paste -sd ' ')"
about gitlab-ci.yml "y['chaos']['script']" | run_lines gitlab
is "GitLab: the check and run commands work" 0 $?
check "GitLab: its artifacts exist" kept gitlab < <(about gitlab-ci.yml \
	"y['chaos']['artifacts']['paths'] + [y['chaos']['artifacts']['reports']['junit']]")
finish
