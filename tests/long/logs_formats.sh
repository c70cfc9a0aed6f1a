#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# The logs that real programs write: conmon in the CRI format and to the journal, journald for a unit, and Docker's
# json-file driver. Each part is skipped if its program is not installed.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/../netns/tools/podman.sh"

daemons=() unit=$v2/chaos$$.slice/logger$$.service
podman_cleanup()
{
	[ ! -S "$tmp/docker.sock" ] || inside "docker -H unix://$tmp/docker.sock rm -f logger$$" >/dev/null 2>&1
	kill_own TERM "${daemons[@]}"
	wait_gone 30 "${daemons[@]}"
	[ ! -d "$unit" ] || wait_until 10 rmdir "$unit"
	[ ! -d "${unit%/*}" ] || rmdir "${unit%/*}"
}

# in_background SCRIPT: like inside, but $! is the program that the script executes.
in_background() { nsenter --mount="/proc/$holder/ns/mnt" bash -c "$1" </dev/null & }

# The server prints "ready" until the file `go` exists, and then lines that are hard to record.
mkdir "$tmp/shared"
cat >"$tmp/shared/talk" <<'END'
until [ -e "${0%/*}/go" ]; do echo ready; sleep 0.2; done
echo '<b>"quoted" \ réseau</b>'
echo 'on standard error' >&2
printf 'login password='; sleep 0.3; echo hunter2
printf 'long %040000d\n' 0
for i in 1 2 3 4 5 6; do sleep 0.5; printf 'filler %04000d\n' 0; done
sleep 0.5; echo last
exec sleep 500
END

# records NAME SELECTOR [MORE]: MORE is expected before the other lines.
records()
{
	local events=$tmp/$1/events.jsonl run

	in_background "exec '$CHAOS' inject pause --to '$2' --every 280s --for 1ms --out '$tmp/$1' >'$tmp/$1.out' 2>&1"
	run=$!
	check "$1: the log is found" wait_until 30 grep -qs '"text":"ready"' "$events" || diag "$(cat "$tmp/$1.out")"
	touch "$tmp/shared/go"
	wait_until 30 grep -qs '"text":"last"' "$events"
	kill -TERM "$run"
	wait "$run"
	rm "$tmp/shared/go"
	is "$1: the lines, without what was added to them" \
		"${3-}"'<b>"quoted" \ réseau</b>|filler 000 (503)|last|login password=*******|long 00000 (503)|on standard error|ready' \
		"$(jq -rs 'map(select(.type == "log").text // empty | if length > 100 then "\(.[:10]) (\(length))" else . end) | unique | join("|")' "$events")"
}

container="--network none --cgroup-parent /$parent -v $tmp/shared:/shared"
inside "podman_ run -d $container --log-driver k8s-file --name cri$$ localhost/bb sh /shared/talk" >/dev/null
records cri "container:cri$$"

if [ -x /usr/lib/systemd/systemd-journald ] && [ -s /etc/machine-id ]; then
	# A journal of its own, in the mount namespace of the test. journald finds the unit of a process by its cgroup.
	inside 'for d in /run/systemd /run/log /var/log; do mkdir -p $d && mount -t tmpfs none $d; done; mkdir /run/systemd/journal'
	in_background "exec unshare -n /usr/lib/systemd/systemd-journald >'$tmp/journald.out' 2>&1"
	daemons+=($!)
	wait_until 30 inside 'test -S /run/systemd/journal/stdout'

	inside "podman_ run -d $container --log-driver journald --name journal$$ localhost/bb sh /shared/talk" >/dev/null
	# conmon splits a long line into entries of the journal, which stay separate.
	records journal "container:journal$$" '0000000000 (503)|'

	mkdir -p "$unit"
	in_background "echo \$\$ >'/sys/fs/cgroup${unit#"$v2"}/cgroup.procs'; exec unshare -n systemd-cat sh '$tmp/shared/talk'"
	daemons+=($!)
	wait_until 30 grep -q . "$unit/cgroup.procs"
	records unit "unit:logger$$.service"
else
	skip "the journal" "no systemd-journald"
fi

if command -v dockerd >/dev/null; then
	# dockerd writes to /etc and /run whatever its options are.
	mkdir "$tmp/etc" "$tmp/etc-work"
	inside 'mount -t overlay none -o "lowerdir=/etc,upperdir=$TMP/etc,workdir=$TMP/etc-work" /etc && mount -t tmpfs none /run'
	in_background "exec unshare -n dockerd --data-root '$tmp/docker-data' --exec-root '$tmp/docker-exec' -p '$tmp/docker.pid' \
		-H 'unix://$tmp/docker.sock' --storage-driver vfs --bridge none --iptables=false --ip-forward=false \
		--add-runtime 'test=$tmp/runtime' --default-runtime test >'$tmp/dockerd.out' 2>&1"
	daemons+=($!)
	docker="docker -H unix://$tmp/docker.sock"
	wait_until 60 inside "$docker import '$tmp/image.tar' bb"
	id=$(inside "$docker run -d $container --log-opt max-size=10k --log-opt max-file=2 --name logger$$ bb sh /shared/talk")
	records docker "container:${id:0:12}"
	check "docker: the log was rotated meanwhile" test -e "$tmp/docker-data/containers/$id/$id-json.log.1"
else
	skip "Docker" "no dockerd"
fi
finish
