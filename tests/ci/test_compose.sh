#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# The service of chaos/ci/compose.yaml, with only the privileges that it lists, injects faults into another service of
# its project, and its exit status is the verdict. The project's network is in a network namespace of this test.
# shellcheck source=tests/lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
conda=$("$tap_root/tests/tools/conda" docker-compose) || skip_all "no micromamba to install docker-compose"
PATH=$conda:$PATH
[ -n "${OWN_NETNS:-}" ] || OWN_NETNS=1 exec unshare -n "$0"
ip link set lo up
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/../netns/tools/podman.sh"
inside 'for d in /var/lib/cni /run/netns; do [ ! -d $d ] || mount -t tmpfs none $d; done'

# The image: chaos, and the libraries that it links or loads for HTTP.
curl=$(ldconfig -p | awk '$1 == "libcurl.so.4" { print $NF; exit }')
mkdir -p "$tmp"/image/{etc,tmp,run} && cp "$CHAOS" "$tmp/image/chaos" && cp /etc/passwd "$tmp/image/etc"
{ echo "$curl"; ldd "$CHAOS" "$curl" | grep -oE '/[^ ]+ \(' | cut -d ' ' -f 1; } | sort -u | xargs cp -L --parents -t "$tmp/image"
tar -C "$tmp/image" -cf "$tmp/chaos.tar" .
check "the image is imported" inside 'podman_ import -q --change "ENTRYPOINT [\"/chaos\"]" "$TMP/chaos.tar" localhost/chaos'

project=shop$$
mkdir "$tmp/$project" && cd "$tmp/$project" && chown 1000 . && cp "$tap_root/chaos/ci/compose.yaml" compose.chaos.yaml
cat >compose.yaml <<'END'
services:
  web:
    image: localhost/bb
    command: [/bin/busybox, httpd, -f, -p, "80", -h, /bin]
END
cat >chaos.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  vars: {goal: "> 0"}
  duration: 6s
  endpoints: {web: "compose:$project/web"}
  faults:
    - {name: slow, at: 1s, for: 2s, from: web, delay: 50ms}
    - {name: cut, at: 3s, for: 2s, partition: {isolate: web}}
  observe:
    workloads: [{name: users, system: http, url: "http://\${web.ip}/none", expect_status: [404], rate: 10/s, timeout: 5s}]
  expect: ["faults[slow].hits.delayed > 0", "faults[cut].hits.dropped \${goal}"]
  allow: [availability, requests, recovery]
END

# Docker's own Compose talks to podman through its Docker API. This file only adapts the project to the test.
cat >test.yaml <<END
services: {web: {cgroup_parent: /$parent}, chaos: {cgroup_parent: /$parent}}
networks: {default: {name: $project, external: true}}
END
inside "podman_ --network-config-dir $tmp/networks network create --disable-dns $project" >/dev/null
inside "podman_ --network-config-dir $tmp/networks system service --time 0 unix://$tmp/socket" >"$tmp/service.log" 2>&1 &
podman_cleanup()
{
	inside 'podman_ rm -fa -t 0' >/dev/null 2>&1
	pgrep -f -- "system service --time 0 unix://$tmp/socket" | xargs -r kill
}
wait_until 60 test -S "$tmp/socket"
compose()
{
	DOCKER_HOST=unix://$tmp/socket CHAOS_IMAGE=localhost/chaos docker-compose -f compose.yaml -f compose.chaos.yaml \
		-f test.yaml "$@" >"$tmp/log" 2>&1 </dev/null
}

# `compose run` gets no exit status from the API of podman 4.3, so podman itself is asked for it.
state()
{
	inside "podman_ inspect -f '{{.State.$1}}' $project-chaos-1"
}
has_exited()
{
	[ "$(state Running)" = false ]
}
run_service()
{
	compose up -d --force-recreate chaos && wait_until 120 has_exited || return 125
	inside "podman_ logs $project-chaos-1" >>"$tmp/log" 2>&1
	return "$(state ExitCode)"
}

check "the project starts" compose up -d web || diag "$(cat "$tmp/log")"
run_service
is "the faults hit the service, and the job passes" "0 pass pass" \
	"$? $(jq -r '[.expectations[].verdict] | join(" ")' chaos-run/summary.json)" || diag "$(cat "$tmp/log")"
rm -rf chaos-run && sed -i 's/goal: "> 0"/goal: "== 0"/' chaos.yaml
run_service
is "a failed expectation fails the job" "1 fail" "$? $(jq -r .verdict chaos-run/summary.json)" || diag "$(cat "$tmp/log")"
finish
