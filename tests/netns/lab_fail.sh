#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Labs that fail to start: the error messages, and that nothing is left behind.
# shellcheck disable=SC2016 # ${ip} is for labctl
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/lab.sh"
lab_needs redis-server python3 setpriv mount unshare

# This test mounts its disks in a private mount namespace.
if [ -z "${LAB_FAIL_INSIDE:-}" ]; then
	rm -rf "$tmp"
	LAB_FAIL_INSIDE=1 exec unshare --mount --propagation private "$0" "$@"
fi

# reports ERE ARGS...: succeeds if labctl reports a matching error. Sets message.
reports()
{
	if lab_up "${@:2}"; then
		lab_down
		message="it came up"
		return 1
	fi
	message=$(sed -n '/^error /,/^destroyed /p' "$tmp/out")$(cat "$tmp/err")
	tr '\n' '|' <<<"$message" | grep -qE -- "$1"
}

# judge NAME ERE STATUS: expects that `reports` has succeeded, and that no process is left behind.
judge()
{
	if [ "$3" -ne 0 ]; then
		fail "$1" "expected to match: $2
            found: $message"
	elif ! no_lab_processes; then
		fail "$1" "processes remain: $(lab_processes)"
	else
		pass "$1"
	fi
}

# fails NAME ERE ARGS...
fails()
{
	reports "${@:2}" -w 50000
	judge "$1" "$2" $?
}

# times_out NAME ERE ARGS...: the error has the node's last state, which takes seconds to reach on a busy host.
times_out()
{
	reports "^error -110 n1: not ready within 8s: $2" "${@:3}" -w 8000
	judge "$1" "$2" $?
}

run_dir_is_empty()
{
	[ -z "$(ls -A "$run")" ]
}

fails "all missing programs at once, with their packages" \
	'^error -2 n1, n2: no-such-a is not installed: apt-get install pkg-a\|n1: no-such-b is not in PATH\|n2: no-such-c is not in PATH\|' \
	-n n1 -p no-such-a=pkg-a -r no-such-b -n n2 -p no-such-a=pkg-a -c 'no-such-c x'
check "and nothing was touched" run_dir_is_empty
fails "an unknown name" '^error -22 n1: run: unknown `\$\{n2\.ip\}`: expected .*did you mean `\$\{n1\.ip\}`\?' \
	-n n1 -r 'sleep ${n2.ip}'
check "and nothing was touched" run_dir_is_empty
fails "a program that is not in the node's directory" \
	"^error -2 n1: $run/nodes/n1/prog: cannot execute: No such file or directory" -n n1 -r '${dir}/prog'
fails "a program that is not executable" "^error -13 n1: $run/nodes/n1/prog: cannot execute: Permission denied" \
	-n n1 -f prog=hello -r '${dir}/prog'
fails "a readiness command that cannot be executed" '^error -2 n1: ready: .*/prog: cannot execute: No such file' \
	-n n1 -r 'sleep 1000' -c '${dir}/prog'
fails "a file outside of its directory" '^error -22 n1: file \.\./x would be outside' -n n1 -f ../x=y -r 'sleep 1000'
check "and nothing was left" run_dir_is_empty

fails "a server that exits at once, with the end of its log" \
	'^error -10 n1: `.*` ended with exit status 5 before the node was ready; see .*/sh.log:\|  two\|  three\|  four\|  five\|  six\|destroyed' \
	-n n1 -s -r 'printf "%s\n" one two three four five six; exit 5' -t 6379
fails "a server that exits with 0 before it is ready" \
	'^error -10 n1: `.*` ended with exit status 0 before .*; nothing in .*/sh.log\|' -n n1 -s -r 'exit 0' -t 6379
fails "a server that is killed" '^error -10 n1: `.*` was killed by signal 6 \(Aborted\) before' \
	-n n1 -s -r 'kill -ABRT $$$$' -t 6379
fails "a configuration that the server rejects" \
	'^error -10 n1: `redis-server .*` ended with exit status 1 before.*no-such-option' \
	-n n1 -f 'redis.conf=no-such-option 1' -r 'redis-server ${dir}/redis.conf' -t 6379
# The first server gets the port; the second fails, and so does the lab.
fails "a port that is taken" \
	'^error -10 n1: `redis-server --port 6379 --bind .*` ended with exit status 1.*Address already in use' \
	-n n1 -r 'redis-server --port 6379 --bind ${ip}' -r 'redis-server --port 6379 --bind ${ip}' -c false
times_out "a port that is not opened before the timeout" \
	'TCP port 6379: Connection refused; see .*/sh.log:\|  hello\|' \
	-n n1 -s -r 'echo hello; exec sleep 1000' -t 6379
# The kernel may choose that port as our source port, which results in a TCP self-connection.
times_out "a self-connection does not count as ready" \
	'TCP port 40000: ' \
	-n n1 -s -r 'echo 40000 40000 >/proc/sys/net/ipv4/ip_local_port_range; exec sleep 1000' -t 40000
times_out "a service that does not respond with 2xx" \
	'http://10.99.0.1:8000/none: HTTP status 404; see' \
	-n n1 -r 'python3 -m http.server --bind ${ip} 8000' -u 'http://${ip}:8000/none'
times_out "a readiness command that never succeeds" \
	'`ls /none`: exit status 2; see .*/ready.log:\|  ls: .*/none' \
	-n n1 -r 'sleep 1000' -c 'ls /none'
times_out "a readiness command that hangs, with the end of its log" \
	'`sh -c .*sleep 999.`: no response( yet)?; see .*/ready.log:\|  waiting\|' \
	-n n1 -r 'sleep 1000' -c 'sh -c "echo waiting >&2; exec sleep 999"'

lab_up -n n1 -r 'python3 -m http.server --bind ${ip} 8000' -u 'http://${ip}:8000/' -w 50000 \
	-n n2 -s -r 'python3 -m http.server --bind ${ip6} 8000 & exit 0' -t 8000 -w 50000 \
	-n n3 -r 'python3 -m http.server --bind 127.0.0.1 8000' -t 8000 -w 50000
is "ready by HTTP, by TCP over IPv6 of a daemon, by TCP on loopback" 0 $?
lab_down
is "clean shutdown" 0 $?

# The process that parses responses from a possibly hostile server is unprivileged. The controller does not even load
# libcurl.
is_probing()
{
	grep -q libcurl "/proc/$(pgrep -P "$lab_pid" -x -U 65534 chaos-client)/maps"
}
lab_launch -n n1 -r 'sleep 1000' -u 'http://${ip}:8000/' -w 120000
check "the HTTP probe runs as user nobody" wait_until 60 is_probing
prober=$(pgrep -P "$lab_pid" -x chaos-client)
is "it has no capabilities" 0000000000000000 "$(awk '/^CapPrm/ { print $2 }' "/proc/$prober/status")"
is "the controller has not loaded libcurl" 0 "$(grep -c libcurl "/proc/$lab_pid/maps")"
kill -TERM "$lab_pid"
wait "$lab_pid"
lab_pid=
check "the probe exits with the lab" wait_until 60 test ! -e "/proc/$prober"

lab_launch -n n1 -r 'sleep 1000' -t 6379 -w 120000
wait_until 60 lab_output_has '^started'
kill -TERM "$lab_pid"
check "a wait is interrupted" wait_until 60 lab_output_has '^error -4 interrupted'
wait "$lab_pid"
lab_pid=
check "and nothing remains" no_lab_processes

# ---- directories ----

lab_up -n x -r true
is "a command may exit with 0 if there is no readiness check" 0 $?
check "its exit is an event" wait_until 60 lab_output_has '^exit x 0 '
lab_down
rm -rf "$run/nodes"
mkdir -p "$run/nodes/n1" && echo precious >"$run/nodes/n1/file"
is "an existing node directory is refused" "error -17 $run/nodes/n1: File exists" \
	"$("$LABCTL" -d "$run" -n n0 -r 'sleep 1' -n n1 -r 'sleep 1' 2>&1 </dev/null | grep ^error)"
is "and is left alone" "precious nodes nodes/n1 nodes/n1/file" \
	"$(cat "$run/nodes/n1/file") $(cd "$run" && find . -mindepth 1 -printf '%P\n' | sort | paste -sd ' ')"
chmod 755 "$tmp" && chmod 777 "$run" && rm -rf "$run/nodes"
like "not root" '^error -1 cannot create a network namespace: Operation not permitted \(root is needed\)' \
	"$(setpriv --reuid 65534 --regid 65534 --clear-groups "$LABCTL" -d "$run" -n n1 -r 'sleep 1' 2>&1 </dev/null | grep ^error)"
check "and nothing was left" run_dir_is_empty

# ---- a full disk ----

mkdir "$tmp/small" && mount -t tmpfs -o size=64k,nr_inodes=64 lab-test "$tmp/small" || exit 1
head -c 65536 /dev/zero >"$tmp/small/full" 2>/dev/null
on_small()
{
	"$LABCTL" -d "$tmp/small" "$@" 2>&1 </dev/null
}
like "a disk that is full from the start" '^error -28 .*No space left on device' \
	"$(on_small -n n1 -f "big=$(seq 2000)" -r 'sleep 1000')"
is "nothing is left" "full" "$(ls -A "$tmp/small")"
rm "$tmp/small/full"
rm -rf "$run" && ln -s "$tmp/small" "$tmp/link"
lab_launch -d "$tmp/small" -n n1 -f 'conf=x' -s -r 'yes >$${PWD}/fill; echo full; exec sleep 1000' \
	-r 'while :; do mkdir -p d/e && echo x >d/e/f; sleep 0.05; done'
disk_full()
{
	[ "$(df --output=avail "$tmp/small" | tail -n 1)" -eq 0 ]
}
wait_until 60 lab_output_has '^up'
check "a disk that fills up" wait_until 60 disk_full
lab_down
is "the lab shuts down cleanly on a full disk" 0 $?
is "nothing but logs and rendered files is left" "nodes nodes/n1 nodes/n1/conf nodes/n1/sh-2.log nodes/n1/sh.log" \
	"$(cd "$tmp/small" && find . -mindepth 1 -printf '%P\n' | sort | paste -sd ' ')"
check "no process either" no_lab_processes
umount "$tmp/small"
finish
