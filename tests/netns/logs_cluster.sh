#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# The agents of two nodes record the logs of pods only while their namespace allows it, and the report has those of both.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

serve
api POST /api/v1/namespaces '{"metadata": {"name": "shop"}}'
pod 1 n1
pod 2 n1
pod 11 n2
pod_object 1 n1 web
pod_object 2 n1 bystander
pod_object 11 n2 db

directory() { echo "$tmp/pods/shop_p$1_$(uid_of "$1")/app"; }
mkdir -p "$(directory 1)" "$(directory 2)" "$(directory 11)"
cp "$(command -v sleep)" "$tmp/containerd"
"$tmp/containerd" 400 3>>"$(directory 1)/0.log" 4>>"$(directory 2)/0.log" 5>>"$(directory 11)/0.log" &
bg+=($!)
disown
# A process in a pod poses as the runtime, to add a log to another pod.
mkdir -p "$(directory 1)/../forged"
"$tmp/containerd" 400 3>>"$(directory 1)/../forged/0.log" &
bg+=($!)
disown
echo $! >"$(dirname "$(find "$v2/ck$$-n1/kubepods" -path '*/pod*/*/cgroup.procs')")/cgroup.procs"

# These agents, like real ones, lack the capabilities that override file permissions, and the mount of the logs.
cat >"$tmp/agent" <<END
#!/bin/bash
exec unshare -m bash -c 'mount -t tmpfs none $tmp/pods &&
	exec setpriv --bounding-set -all,+net_admin,+sys_admin,+sys_ptrace,+kill,+setuid,+setgid $CHAOS "\$@"' _ "\$@"
END
chmod +x "$tmp/agent"
CHAOS=$tmp/agent start_agent n1
CHAOS=$tmp/agent start_agent n2

# write_log POD TEXT [FILE]
write_log() { echo "$(date -u +%FT%T.%NZ) stdout F $2" >>"$(directory "$1")/${3-0.log}"; }
recorded() { grep -qs "\"type\":\"log\".*$1" "$tmp"/runs-*/*/segment-*/events.jsonl; }
# shellcheck disable=SC2317 # wait_until calls it
write_until_recorded() { write_log "$@" && recorded "$2"; }
allow() { api PATCH /api/v1/namespaces/shop "{\"metadata\": {\"annotations\": {\"netchaos.dev/allow-logs\": $1}}}" application/merge-patch+json; }
collectors() { pgrep -cx chaos-logs -P "$(child_of n1 "$1"),$(child_of n2 "$1")" -r R,S,D; }
# shellcheck disable=SC2317
no_collector() { [ "$(collectors "$1")" = 0 ]; }

# lines NAME: ends the run, and prints the log lines of its report.
lines()
{
	api PATCH "$objects/$1" '{"metadata": {"annotations": {"netchaos.dev/stop": "true"}}}' application/merge-patch+json
	wait_until 120 status_is "$1" '.verdict != null' true >&2
	curl -s "$url/apis/netchaos.dev/v1alpha1/namespaces/shop/results/$1-chaos" | jq -r '.binaryData["report.html.gz"]' | base64 -d | gunzip |
		sed -n 's|^<script id="data" type="application/json">\(.*\)</script>$|\1|p' |
		jq -r '.lanes.logs | .sources as $s | [.lines[]? | "\($s[.[1]].source): \(.[3])"] | unique | "[" + join(", ") + "]"'
}

partition_pods denied 600s
check "a run in a namespace without the annotation" wait_until 60 condition denied AllInjected True
write_log 1 "not allowed"
check "nothing follows the logs" no_collector denied
is "its report has no line" "[]" "$(lines denied)"

allow '"shop"'
partition_pods allowed 600s
check "with the annotation, one node records" wait_until 60 write_until_recorded 1 "web is up"
check "and so does the other" wait_until 60 write_until_recorded 11 "db is up"
write_log 2 "not selected"
write_log 1 "forged" ../forged/0.log
mv "$(directory 1)/0.log" "$(directory 1)/0.log.20260101-000000"
write_log 1 "rotated"
check "the kubelet rotates a log" wait_until 60 recorded rotated
write_log 11 "restarted" 1.log
check "a container restarts" wait_until 60 recorded restarted
is "each node follows its logs" 2 "$(collectors allowed)"
allow null
check "the annotation is removed: the recording ends" wait_until 60 no_collector allowed
write_log 1 "no longer allowed"
is "the report has the lines of the selected pods on both nodes" \
	"[p1/app: rotated, p1/app: web is up, p11/app: db is up, p11/app: restarted]" "$(lines allowed)"
[ "$tap_bad" -eq 0 ] || diag "$(tail -n 30 "$tmp"/agent-*.log)"
finish
