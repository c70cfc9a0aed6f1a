#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# logs_podman.sh: the log of a real container is recorded, without what the runtime adds to each line.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
need_root

# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/tools/podman.sh"

check "a container" inside "podman_ run -d --network none --cgroup-parent /$parent --log-driver k8s-file --name logger$$ \
	localhost/bb sh -c 'while echo still here; do sleep 1; done'"
inside "exec '$CHAOS' inject pause --to container:logger$$ --every 280s --for 1ms --out '$tmp/record'" >"$tmp/out" 2>&1 &
run=$!
check "its lines are recorded" wait_until 120 grep -qs "\"source\":\"logger$$\",\"text\":\"still here\"" "$tmp/record/events.jsonl"
kill_own INT "$run"
[ "$tap_bad" = 0 ] || diag "$(cat "$tmp/out")"
finish
