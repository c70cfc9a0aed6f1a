# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: helpers for the tests in this directory: a private host, snapshots of the state that must not change, and runs
# to disturb.
#
#   . "$(dirname "$0")/lib.sh"
#   private_host "$@"
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=../lib/tap.sh
. "$here/../lib/tap.sh"

# Re-executes the script in its own network, mount, PID and IPC namespaces, with an empty /run. It then sees only what
# it creates, nothing else on the host sees it, and everything disappears when it exits. A script that selects processes
# sets host_pids=1 to stay in the host's PID namespace, and has to end its processes itself.
private_host()
{
	local pids=(--pid)

	need_root
	[ -z "${host_pids-}" ] || pids=()
	if [ "${CHAOS_PRIVATE_HOST-}" != 1 ]; then
		CHAOS_PRIVATE_HOST=1 exec unshare --net --mount "${pids[@]}" --ipc --fork --kill-child "$0" "$@"
	fi
	work=$(mktemp -d)
	trap 'umount -l "$work/proc"; rm -rf --one-file-system "$work"' EXIT
	export HOST_PROC=$work/proc
	mkdir "$HOST_PROC"
	mount --bind /proc "$HOST_PROC"
	mount -t proc proc /proc
	umount -R -l /run/netns 2>/dev/null
	mount -t tmpfs -o mode=755 chaos-test /run
	# A private bpffs; otherwise there would be none in which pins could be left.
	mount -t bpf chaos-test /sys/fs/bpf 2>/dev/null
	mkdir /run/netns
	mount --bind /run/netns /run/netns
	mount --make-shared /run/netns
	sysctl -qw net.ipv4.ip_forward=0
	ip link set lo up
}

# A user's runs are listed in /tmp, where other tests' runs would be visible too. The source and build trees may also be
# under /tmp.
private_tmp()
{
	local real=$work dir

	mkdir /run/tmp && mount --rbind /tmp /run/tmp && mount -t tmpfs -o mode=1777 chaos-tmp /tmp
	for dir in "$tap_root" "$O"; do
		case $dir in /tmp/*) mkdir -p "$dir" && mount --rbind "/run$dir" "$dir" ;; esac
	done
	HOST_PROC=/run$real/proc
	work=/tmp/work
	mkdir -m 755 "$work"
	# shellcheck disable=SC2064
	trap "umount -R -l /tmp /run/tmp; umount -l '$real/proc'; rm -rf --one-file-system '$real'" EXIT
}

need_chaos()
{
	[ -x "$CHAOS" ] || { echo "Bail out! $CHAOS is not built"; exit 1; }
}

snapshot()
{
	"$here/snapshot" "$@"
}

# same_as FILE [NETNS...]: succeeds if the state equals this snapshot. BPF programs belong to the whole host, so those
# that were orphaned already are somebody else's, and may stay or go.
same_as()
{
	local before=$1

	shift
	snapshot "$@" | grep -vxFf <(grep '^bpf program' "$before") >"$work/now"
	diff -U 0 <(grep -v '^bpf program' "$before") "$work/now" >"$work/difference"
}

# as_before NAME FILE [NETNS...]: checks that the state equals this snapshot, allowing time for the kernel to free
# namespaces and BPF programs asynchronously.
as_before()
{
	local name=$1

	shift
	if wait_until 10 same_as "$@"; then
		pass "$name"
	else
		fail "$name" "what changed:
$(grep '^[-+][^-+]' "$work/difference" | head -n 40)"
	fi
}

# Creates the namespaces a and b, connected by a veth pair. a has third-party configuration: a root qdisc, a clsact
# qdisc with a filter, and a firewall chain.
make_pair()
{
	add_netns a b
	ip link add eth0 netns a type veth peer name eth0 netns b
	ip -n a addr add 192.0.2.1/24 dev eth0
	ip -n b addr add 192.0.2.2/24 dev eth0
	ip -n a addr add 2001:db8::1/64 dev eth0 nodad
	ip -n b addr add 2001:db8::2/64 dev eth0 nodad
	for ns in a b; do
		ip -n $ns link set lo up
		ip -n $ns link set eth0 up
	done
	tc -n a qdisc add dev eth0 root handle 7: tbf rate 1gbit burst 1mb latency 50ms
	tc -n a qdisc add dev eth0 clsact
	tc -n a filter add dev eth0 egress protocol ip prio 5 u32 match ip dst 203.0.113.1/32 flowid 7:1
	ip netns exec a nft 'add table inet theirs; add chain inet theirs in { type filter hook input priority 0; }' \
		2>/dev/null || true
	wait_until 5 can_ping a 192.0.2.2
	wait_until 5 can_ping a 2001:db8::2
	# Link-local addresses and their routes appear a second after the device.
	wait_until 5 settled a && wait_until 5 settled b
}

settled()
{
	! ip -n "$1" -6 addr show tentative | grep -q . &&
		[ "$(ip -n "$1" -6 route show table local | grep -c '^local fe80::')" -ge 1 ]
}

# can_ping NETNS ADDRESS
can_ping()
{
	ip netns exec "$1" ping -n -c 1 -W 1 "$2"
}

silent()
{
	! ip netns exec "$1" ping -n -c 1 -W 0.3 "$2"
}

# random N: sets random_is to 0 ... N-1. The seed is in SEED, so that a failure can be reproduced.
: "${SEED:=$(($(date +%s) % 100000))}"
RANDOM=$SEED
# shellcheck disable=SC2034
random()
{
	random_is=$(((RANDOM * 32768 + RANDOM) % $1))
}

# pause MS
pause()
{
	sleep "$(($1 / 1000)).$(printf %03d $(($1 % 1000)))"
}

# start COMMAND...: runs it in the background with output in $work/out, and sets pid. As in an interactive shell, SIGINT
# is not ignored.
start()
{
	# Truncate here and not in the new process, so that a caller waiting for its output cannot read the previous
	# command's.
	: >"$work/out"
	set -m
	"$@" >"$work/out" 2>&1 </dev/null &
	pid=$!
	set +m
}

# ended SECONDS: waits for $pid and sets status. Returns 1 if it is still running.
# shellcheck disable=SC2034
ended()
{
	wait_gone "$1" "$pid" || return 1
	wait "$pid"
	status=$?
}

# ends NAME SECONDS: checks that the process exits, and sets status, which `check` could not do from its subshell.
# shellcheck disable=SC2034
ends()
{
	status=none
	if ended "$2"; then
		pass "$1"
	else
		fail "$1" "process $pid is still running after $2 s"
	fi
}

# active: succeeds if a run responds and has an active fault.
active()
{
	"$CHAOS" status --json | jq -ne '[input[] | select(.alive) | .status.faults[]? | select(.active)] | length > 0'
}

# A short experiment with two Redis servers, for tests that interrupt it.
light_experiment()
{
	cat <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: light}
spec:
  seed: 7
  duration: 4s
  lab:
    nodes:
      n1:
        run: ["redis-server --bind ${ip} 127.0.0.1 --port 6379 --protected-mode no --dir ${dir} --save ''"]
        ready: {tcp: 6379}
        needs: {redis-server: redis-server}
      n2:
        run: ["redis-server --bind ${ip} 127.0.0.1 --port 6379 --protected-mode no --dir ${dir} --save '' --replicaof ${n1.ip} 6379"]
        ready: {tcp: 6379}
  faults:
    - {name: cut, at: 1s, for: 2s, partition: {isolate: n1}}
  observe:
    roles: [{resource: redis, system: redis, endpoints: [n1, n2]}]
    workloads: [{name: set, system: redis, check: set, endpoints: [n1, n2], clients: 2, rate: 50/s}]
EOF
}
