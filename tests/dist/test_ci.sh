#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 1800
#
# test_ci.sh: the steps of the GitLab component and of the GitHub action work as written on a minimal Debian 12, with the files
# of `make dist` from a web server, a directory or a single file. tests/netns/ci_examples.sh covers the other inputs.
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"
root=$work/root
archive=chaos-$VERSION-linux-amd64.tar.gz
release=/srv/owner/chaos/releases/download/v$VERSION

# Like Debian's container images, it has apt, but no package lists, and starts no services.
bootstrap bookworm "$root" apt,debian-archive-keyring || { fail "a root file system can be built"; finish; }
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
cp --remove-destination /etc/{hosts,resolv.conf} "$root/etc"
install -D -m 644 -t "$root$release" "$dist"/{"$archive",SHA256SUMS}
sum=$(sha256sum <"$dist/$archive" | cut -d ' ' -f 1)

python3 -u -m http.server --bind 127.0.0.1 --directory "$root/srv" 0 >"$work/server" 2>&1 &
wait_until 60 grep -q 'port [0-9]' "$work/server"
server=$(grep -om 1 'http://[0-9.:]*' "$work/server")

cat >"$work/chaos.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: redis-cut}
spec:
  vars: {goal: "> 0"}
  duration: 6s
  lab:
    nodes:
      db: {run: ["redis-server --bind ${ip} --port 6379 --protected-mode no"], ready: {tcp: 6379}}
      app: {}
  faults: [{name: cut, at: 1s, for: 2s, partition: {halves: [app, db]}}]
  observe:
    workloads: [{name: set, system: redis, check: set, endpoints: [app], target: db, rate: 20/s, timeout: 1s}]
  expect: ["faults[cut].hits.dropped ${goal}"]
  allow: [availability, requests, recovery]
END

# job github|gitlab INPUT=VALUE...: runs the job as $uid in a new directory, which becomes the current one.
job()
{
	local dir start=$SECONDS status

	cd "$(mktemp -d "$root/home/job.XXXXXX")" && dir=${PWD#"$root"} && cp "$work/chaos.yaml" . &&
		"$tap_root/tests/tools/ci_job.py" "$@" experiment=chaos.yaml >script && chown -R "$uid" . || return 125
	"$enter" "$root" setpriv --reuid "$uid" --regid "$uid" --clear-groups env -C "$dir" {RUNNER_TEMP,TMPDIR}="$dir" \
		GITHUB_PATH="$dir/path" GITHUB_OUTPUT="$dir/output" GITHUB_STEP_SUMMARY="$dir/summary" \
		GITHUB_SERVER_URL="$server" bash script >log 2>&1
	status=$?
	diag "the job took $((SECONDS - start)) s"
	return $status
}

# Both systems must refuse a wrong checksum before they unpack the archive.
wrong_checksum()
{
	job "$1" source="$release/$archive" sha256="$(tr 0-9a-f 1-9a-f0 <<<"$sum")"
	like "$1: a wrong checksum fails the job" '^1 .*does not have the checksum' "$? $(<log)"
	is "$1: and nothing is unpacked or run" '' "$(find . -name chaos -o -name chaos-run)"
}

# GitLab runs a job as root. The first job has to install curl by itself.
uid=0
job gitlab source="$server${release#/srv}" packages=redis-server
is "gitlab: from a URL, a pass passes the job" "0 pass" "$? $(jq -r .verdict chaos-run/summary.json)" || diag "$(tail -n 20 log)"
job gitlab source="$release/$archive" sha256="$sum" set='goal=== 0'
is "gitlab: from a file, a failed expectation fails it" "1 fail" "$? $(jq -r .verdict chaos-run/summary.json)" ||
	diag "$(tail -n 20 log)"
check "gitlab: the expectation is a test case" grep -qF 'name="faults[cut].hits.dropped == 0"' chaos-run/junit.xml
wrong_checksum gitlab

# A hosted runner of GitHub has curl, and runs a job as a user who may use sudo.
uid=1001
check "the root file system becomes a runner" "$enter" "$root" sh -ec "apt-get install -qy --no-install-recommends sudo
	useradd --uid $uid runner; echo 'runner ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/runner"
job github
is "github: from its own release, a pass passes the job" "0 verdict=pass" "$? $(<output)" || diag "$(tail -n 20 log)"
check "github: the runner can upload the report" test -s chaos-run/report.html -a -z "$(find chaos-run ! -uid $uid)"
job github source="$release" set='goal=== 0'
is "github: from a directory, a failed expectation fails it" "1 verdict=fail" "$? $(<output)" || diag "$(tail -n 20 log)"
check "github: the job summary has the expectation" grep -qE '^\| \*\*fail\*\* \| .faults.*hits.dropped == 0. ' summary
wrong_checksum github
finish
