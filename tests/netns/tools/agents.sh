# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# agents.sh: runs the agents of several nodes on this host, with tests/tools/fake_api.py as their API server. Source it
# after pods.sh, whose pods and cleanup it uses.
# shellcheck disable=SC2154,SC2034
command -v python3 >/dev/null || skip_all "no python3"
command -v curl >/dev/null || skip_all "no curl"

# The pids of the agents, by node.
declare -A agents=()

serve()
{
	python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" 2>>"$tmp/server.log" &
	bg+=($!)
	wait_until 60 test -s "$tmp/url" || return
	url=$(<"$tmp/url")
	printf 'current-context: a\ncontexts: [{name: a, context: {cluster: c, user: u}}]\n' >"$tmp/config"
	printf 'clusters: [{name: c, cluster: {server: "%s"}}]\nusers: [{name: u, user: {}}]\n' "$url" >>"$tmp/config"
}

# api METHOD PATH [BODY [TYPE]]
api()
{
	curl -s -o "$tmp/response" -X "$1" -H "Content-Type: ${4-application/json}" -d "${3-}" "$url$2"
}

objects=/apis/chaos-mesh.org/v1alpha1/namespaces/shop/networkchaos

# status NAME FILTER: applies a jq filter to the status of a NetworkChaos.
status()
{
	curl -s "$url$objects/$1" | jq -r ".status | $2"
}

# status_is NAME FILTER VALUE
status_is()
{
	[ "$(status "$1" "$2")" = "$3" ]
}

# condition NAME TYPE VALUE
condition()
{
	status_is "$1" ".conditions[] | select(.type == \"$2\").status" "$3"
}

# status_reports NAME REASON REGEX: succeeds if the object's status has this reason and a matching message.
status_reports()
{
	status "$1" '"\(.reason): \(.message)"' | grep -qE "^$2: $3"
}

# pod_object N NODE APP: creates the API object of pod N.
pod_object()
{
	api POST /api/v1/namespaces/shop/pods "$(jq -n --arg n "$1" --arg uid "$(uid_of "$1")" --arg node "$2" --arg app "$3" \
		'{metadata: {name: "p\($n)", namespace: "shop", uid: $uid, labels: {app: $app}}, spec: {nodeName: $node},
		status: {phase: "Running", podIP: "10.77.0.\($n)", podIPs: [{ip: "10.77.0.\($n)"}]}}')"
}

# start_agent NODE [OPTION...]: starts the node's agent, once the previous one has exited.
start_agent()
{
	[ -z "${agents[$1]-}" ] || wait_gone 60 "${agents[$1]}"
	"$CHAOS" -v agent --node "$1" --kubeconfig "$tmp/config" --dir "$tmp/runs-$1" --listen 127.0.0.1:0 --lead 500ms \
		"${@:2}" \
		>>"$tmp/agent-$1.log" 2>&1 &
	agents[$1]=$!
	bg+=($!)
	disown
}

# partition_pods NAME DURATION: creates a partition between web and db.
partition_pods()
{
	api POST "$objects" "$(jq -n --arg name "$1" --arg for "$2" '{metadata: {name: $name, namespace: "shop"}, spec: {
		action: "partition", mode: "all", direction: "both", duration: $for,
		selector: {namespaces: ["shop"], labelSelectors: {app: "web"}},
		target: {mode: "all", selector: {namespaces: ["shop"], labelSelectors: {app: "db"}}}}}')"
}

# child_of NODE NAME: prints the pid of the node's run process for this object.
child_of()
{
	cut -d ' ' -f 1 "$tmp/runs-$1/$(curl -s "$url$objects/$2" | jq -r .metadata.uid)/pid"
}
