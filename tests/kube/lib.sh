# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# lib.sh: helpers to create pods and send packets between them, on the cluster in KUBE_DIR (see `cluster`), where the agents
# already run. Sourcing it creates a namespace for the script, which is deleted on exit.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/tap.sh"

kube_here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[ -n "${KUBE_DIR:-}" ] || skip_all "no cluster: make check-kube, or KUBE_DIR=DIR of tests/kube/suite.sh --keep"
cluster=$kube_here/cluster
netio=$O/tests/netns/netio
ns=t-$(basename "$0" .sh | tr -dc a-z0-9)-$$
work=$(mktemp -d)
base_image=docker.io/chaos-test/base:1

k()
{
	"$cluster" sh "$KUBE_DIR" kubectl "$@"
}

kn()
{
	k -n "$ns" "$@"
}

kube_end()
{
	local status=$?

	! declare -F cleanup >/dev/null || cleanup
	kill_own TERM "${watchers[@]}"
	if [ "$tap_bad" -ne 0 ]; then
		kn get experiments,networkchaos,pods -o wide 2>&1 | sed 's/^/# /'
		kn get experiments,networkchaos -o json 2>/dev/null | jq -c '.items[] | [.metadata.name, .status]' | sed 's/^/# /'
	fi
	k delete namespace "$ns" --wait=false >/dev/null 2>&1
	rm -rf "$work"
	exit "$status"
}
trap kube_end EXIT
trap 'exit 130' INT TERM

k create namespace "$ns" >/dev/null || { fail "the cluster of $KUBE_DIR responds"; finish; }
# Pods are rejected until the default service account exists.
kn create serviceaccount default >/dev/null 2>&1 || wait_until 30 kn get serviceaccount default

# --- pods -----------------------------------------------------------------------------------------------------------

# pod NAME NODE [LABEL=VALUE...]: print the manifest of a pod that serves HTTP on port 8080.
pod()
{
	local name=$1 node=$2 l

	shift 2
	cat <<-END
	---
	apiVersion: v1
	kind: Pod
	metadata:
	  name: $name
	  labels:
	    name: $name
	$(for l; do echo "    ${l%%=*}: \"${l#*=}\""; done)
	spec:
	  nodeSelector: {kubernetes.io/hostname: $node}
	  terminationGracePeriodSeconds: 0
	  containers:
	    - name: c
	      image: "$base_image"
	      imagePullPolicy: Never
	      command: [/bin/httpd, -f, -p, "8080"]
	END
}

# ready_pods NAME...: wait until the pods are Ready.
ready_pods()
{
	local p

	for p; do
		kn wait pod "$p" --for=condition=Ready --timeout=60s >/dev/null || return
	done
}

# procs_of UID: the PIDs in a pod's cgroups. cgroup.procs always has size 0, so it has to be read.
procs_of()
{
	cat /sys/fs/cgroup/pids/ck-*/kubepods{,/*}/pod"$1"/*/cgroup.procs /sys/fs/cgroup/ck-*/kubepods{,/*}/pod"$1"/*/cgroup.procs \
		2>/dev/null
}

pid_of()
{
	procs_of "$(kn get pod "$1" -o jsonpath='{.metadata.uid}')" | head -n 1 | grep .
}

# ip_of POD [6]
ip_of()
{
	kn get pod "$1" -o json | jq -r --arg six "${2:-}" '[.status.podIPs[].ip | select((. | contains(":")) == ($six == "6"))][0]'
}

# cache_pod_info POD...: cache the pid, ip and ip6 of each pod. Call it again after a pod was recreated.
declare -A pid=() ip=() ip6=()
cache_pod_info()
{
	local p

	for p; do
		# shellcheck disable=SC2034 # for the scripts
		pid[$p]=$(pid_of "$p") && ip[$p]=$(ip_of "$p") && ip6[$p]=$(ip_of "$p" 6) || return
	done
}

# pods_run POD...: wait for the pods and cache their PIDs and addresses. Ends the script if they do not start.
pods_run()
{
	if ready_pods "$@" && cache_pod_info "$@"; then
		pass "the pods are running"
		return
	fi
	fail "the pods are running" "$(kn get pods -o wide)"
	finish
}

# start_pods POD:NODE...: create the pods, then call pods_run.
start_pods()
{
	local p

	for p; do
		pod "${p%:*}" "${p#*:}"
	done | kn apply -f - >/dev/null
	pods_run "${@%:*}"
}

# --- packets --------------------------------------------------------------------------------------------------------

# count_received FROM TO [N]: send N datagrams (default 20) one way and print how many arrive.
count_received()
{
	local n=${3:-20}

	"$netio" udp "${pid[$1]}" "${ip[$1]}" "${pid[$2]}" "${ip[$2]}" "$n" 2>/dev/null | awk '{ print $2 }'
}
count_received6()
{
	local n=${3:-20}

	"$netio" udp "${pid[$1]}" "${ip6[$1]}" "${pid[$2]}" "${ip6[$2]}" "$n" 2>/dev/null | awk '{ print $2 }'
}

# path_is_open FROM TO, path_is_blocked FROM TO: all datagrams arrive, or none does.
path_is_open()
{
	[ "$(count_received "$1" "$2" 5)" = 5 ]
}
path_is_blocked()
{
	[ "$(count_received "$1" "$2" 5)" = 0 ]
}

# count_blocked_paths POD...: the number of blocked paths between these pods. All are tested at once, each on its own port.
count_blocked_paths()
{
	local from to port=4000

	for from; do
		for to; do
			port=$((port + 1))
			[ "$from" = "$to" ] ||
				"$netio" udp "${pid[$from]}" "${ip[$from]}" "${pid[$to]}" "${ip[$to]}" 3 "$port" 2>/dev/null &
		done
	done | grep -c ' 0$'
	wait
}

# rtt FROM TO [COUNT]: the minimum RTT of COUNT pings, in whole milliseconds.
rtt()
{
	nsenter --net="/proc/${pid[$1]}/ns/net" ping -n -c "${3:-3}" -i 0.2 -W 5 "${ip[$2]}" 2>/dev/null |
		sed -nE 's/.* = ([0-9]+)[.0-9]*\/.*/\1/p'
}
# slow FROM TO MS: whether the RTT is at least MS milliseconds.
slow()
{
	local t

	t=$(rtt "$1" "$2" 1)
	[ -n "$t" ] && [ "$t" -ge "$3" ]
}

# http FROM ADDRESS[:PORT]: whether an HTTP request from a pod gets a response (404 counts).
http()
{
	nsenter --net="/proc/${pid[$1]}/ns/net" curl -s -o /dev/null -m 2 "http://$2/"
}

# --- runs -----------------------------------------------------------------------------------------------------------

# experiment NAME DURATION: print the start of an Experiment. The caller appends `endpoints:` and `faults:`, indented by two.
experiment()
{
	cat <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	metadata: {name: $1}
	spec:
	  duration: $2
	END
}

# between NAME DURATION FAULT: print an Experiment with the pods a and b as endpoints and one fault with the keys FAULT.
between()
{
	experiment "$1" "$2"
	echo "  endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}}"
	echo "  faults: [{$3}]"
}

# status KIND/NAME JQ: apply a jq filter to the object's status.
status()
{
	kn get "$1" -o json | jq -r ".status | $2"
}
phase_is()
{
	[ "$(status "$1" .phase)" = "$2" ]
}
wait_phase()
{
	wait_until "${3:-60}" phase_is "$1" "$2"
}
# watch_steps WORKFLOW: record the output of `kubectl get -w`. did_step WORKFLOW STEP: whether it showed STEP running.
watchers=()
watch_steps()
{
	"$cluster" sh "$KUBE_DIR" kubectl -n "$ns" get workflow "$1" -w --no-headers >"$work/$1.steps" &
	watchers+=($!)
}
did_step()
{
	grep -q "Running .*$2" "$work/$1.steps"
}
# hits KIND/NAME: the number of packets that faults have hit, on all nodes.
hits()
{
	status "$1" '[.nodes[]?.pods[]?.hits // {} | .[]] | add // 0'
}
verdict_is()
{
	[ "$(status "$1" .verdict)" = "$2" ]
}
# start_ns KIND/NAME: the wall-clock time at which the run starts, in nanoseconds.
start_ns()
{
	date -d "$(status "$1" .startAt)" +%s%N
}
agent_on()
{
	k -n netchaos get pods -l app.kubernetes.io/name=chaos-agent --field-selector "spec.nodeName=$1" \
		-o jsonpath='{.items[0].metadata.name}'
}
agents_ready()
{
	[ "$(k -n netchaos get daemonset chaos-agent -o jsonpath='{.status.numberReady}')" = 2 ]
}
