#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# agent_fake.sh: `chaos agent` on a one-node cluster with a fake API server (tests/tools/fake_api.py). The only pod is a
# process in a network namespace and in a cgroup named as the kubelet names them. A NetworkChaos is injected, reported
# in the status, paused, resumed and removed. Killing the agent removes its faults, and the next agent resumes them.
# Expressions that are evaluated later are in single quotes.
# shellcheck disable=SC2016 source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"

command -v python3 >/dev/null || skip_all "no python3"
command -v curl >/dev/null || skip_all "no curl"

tmp=$(mktemp -d)
ns=chaosag$$
pod=$(cat /proc/sys/kernel/random/uuid)
api='' agent='' sleeper='' impostor='' web=''
cgroups=()
clean()
{
	[ -z "$agent" ] || kill "$agent" 2>/dev/null
	wait "$agent" 2>/dev/null
	[ -z "$api" ] || kill "$api" 2>/dev/null
	kill_own KILL "$sleeper" "$impostor" "$web"
	wait 2>/dev/null
	ip netns del "$ns" 2>/dev/null
	ip netns del "$ns-b" 2>/dev/null
	for c in "${cgroups[@]}"; do
		rmdir -p --ignore-fail-on-non-empty "$c" 2>/dev/null
	done
	rm -rf "$tmp"
}
trap clean EXIT

# ---- the node: one pod that replies to pings from the host

# A subnet unique to this run, because the host's namespace has an address in it too.
net=10.177.$(($$ % 256))
ip netns add "$ns" || skip_all "no network namespaces"
ip link add "cag$$" type veth peer name eth0 netns "$ns"
ip addr add "$net.1/24" dev "cag$$"
ip link set "cag$$" up
for i in 2 3 4 5; do
	ip -n "$ns" addr add "$net.$i/24" dev eth0
done
ip -n "$ns" link set eth0 up
ip -n "$ns" link set lo up
ip netns exec "$ns" sleep 1000 &
sleeper=$!
for root in /sys/fs/cgroup /sys/fs/cgroup/*; do
	[ -w "$root/cgroup.procs" ] || continue
	c=$root/kubepods/pod$pod/$(printf '%064d' 7)
	mkdir -p "$c" 2>/dev/null || continue
	cgroups+=("$c")
	echo $sleeper >"$c/cgroup.procs" 2>/dev/null
done

# A process of another pod, in a cgroup that it created and named after this pod's.
ip netns add "$ns-b"
ip netns exec "$ns-b" sleep 1000 &
impostor=$!
for root in /sys/fs/cgroup /sys/fs/cgroup/*; do
	[ -w "$root/cgroup.procs" ] || continue
	c=$root/kubepods/pod$(cat /proc/sys/kernel/random/uuid)/$(printf '%064d' 8)/kubepods/pod$pod/$(printf '%064d' 9)
	mkdir -p "$c" 2>/dev/null || continue
	cgroups+=("$c")
	echo $impostor >"$c/cgroup.procs" 2>/dev/null
done
wait_until 60 grep -qx sleep "/proc/$sleeper/comm" && wait_until 60 grep -qx sleep "/proc/$impostor/comm"
"$CHAOS" targets --json "pod:$pod" >"$tmp/targets"
check "the pod is identified by its cgroup" grep -qw $sleeper "$tmp/targets"
check "a look-alike cgroup below another pod is ignored" eval '! grep -qw $impostor "$tmp/targets"'

# ---- the cluster

serve()
{
	python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" 2>>"$tmp/server.log" &
	api=$!
	wait_until 60 test -s "$tmp/url"
	url=$(<"$tmp/url")
	printf 'current-context: a\ncontexts: [{name: a, context: {cluster: c, user: u}}]\n' >"$tmp/config"
	printf 'clusters: [{name: c, cluster: {server: "%s"}}]\nusers: [{name: u, user: {}}]\n' "$url" >>"$tmp/config"
}

objects=/apis/chaos-mesh.org/v1alpha1/namespaces/shop/networkchaos

api()
{
	curl -s -o "$tmp/response" -X "$1" -H "Content-Type: ${4-application/json}" -d "${3-}" "$url$2"
}

status()
{
	curl -s "$url$objects/$1" | jq -r ".status | $2"
}

status_is()
{
	[ "$(status "$1" "$2")" = "$3" ]
}

# status_not NAME PATH VALUE
status_not()
{
	! status_is "$@"
}

schedule_has_created()
{
	curl -s "$url$objects" | grep -q '"often-[0-9]'
}

refused_by_path()
{
	status odd .message | grep -q '^spec\.action: '
}

annotate()
{
	api PATCH "$objects/$1" "{\"metadata\":{\"annotations\":{\"$2\":$3}}}" application/merge-patch+json
}

pings()
{
	ip netns exec "$ns" ping -q -c 1 -W 1 "$net.1" >/dev/null
}

no_ping()
{
	! pings
}

# The names of two Services, which only the agent can resolve.
printf '%s\n' '127.0.0.1 localhost' "$net.1 gate.shop.svc" "$net.2 web.shop.svc" >"$tmp/hosts"
chaos_agent()
{
	unshare --mount --propagation private bash -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$tmp/hosts" \
		"$CHAOS" -v agent --node n1 --kubeconfig "$tmp/config" --dir "$tmp/runs" --listen :0 --lead 500ms \
		>>"$tmp/agent.log" 2>&1 &
	agent=$!
}

net_chaos()
{
	jq -n --arg name "$1" --arg for "$2" '{metadata: {name: $name, namespace: "shop",
		annotations: {"netchaos.dev/node-traffic": "fault"}}, spec: {action: "partition",
		mode: "all", direction: "both", duration: $for, selector: {namespaces: ["shop"], labelSelectors: {app: "web"}}}}'
}

serve
api POST /api/v1/namespaces/shop/pods "$(jq -n --arg uid "$pod" --arg ip "$net.2" '{metadata: {name: "web-0", namespace: "shop", uid: $uid,
	labels: {app: "web"}}, spec: {nodeName: "n1"}, status: {phase: "Running", podIP: $ip,
	podIPs: [{ip: $ip}]}}')"
check "the pod is reachable before the fault" pings
chaos_agent
wait_until 60 grep -q 'health: port' "$tmp/agent.log"

# ---- the health port: other pods open as many connections as they can and keep them open

http_port()
{
	sed -n 's/.*metrics and health: port //p' "$tmp/agent.log" | tail -1
}
ip netns exec "$ns" python3 - "$net.1" "$(http_port)" >"$tmp/held" 2>&1 <<-'END' &
	import socket, sys, time
	all = []
	for i in range(4):  # as four pods, with 16 connections each
	    for k in range(16):
	        s = socket.socket()
	        s.bind((sys.argv[1][:-1] + str(i + 2), 0))
	        s.connect((sys.argv[1], int(sys.argv[2])))
	        all.append(s)
	print("held", flush=True)
	begin = time.monotonic()
	while all and time.monotonic() < begin + 60:
	    for s in list(all):
	        try:
	            s.send(b"G")
	        except OSError:
	            all.remove(s)
	    time.sleep(0.5)
	print("left", len(all))
END
holder=$!
check "many connections are open" wait_until 60 grep -q held "$tmp/held"
check "the kubelet's probe still gets a response" curl -sf -m 5 "http://127.0.0.1:$(http_port)/healthz"
wait $holder
check "all are closed, although they keep sending" grep -qx 'left 0' "$tmp/held"

# metrics_code TOKEN: prints the HTTP status that another pod gets.
metrics_code()
{
	ip netns exec "$ns" curl -s -m 20 -o /dev/null -w '%{http_code}' ${1:+-H "Authorization: Bearer $1"} \
		"http://$net.1:$(http_port)/metrics"
}
is "metrics require authentication" 401 "$(metrics_code)"
is "an unknown token is rejected" 403 "$(metrics_code x)"
is "so is one that is not UTF-8, and it blocks no other" 403 "$(metrics_code $'\xff')"
is "an account without permission is rejected" 403 "$(metrics_code web-token)"
is "an account with permission is accepted" 200 "$(metrics_code reader-token)"

# ---- a run

api POST "$objects" "$(net_chaos cut 600s)"
check "Running" wait_until 60 status_is cut .phase Running
check "the pod is partitioned" wait_until 60 no_ping
check "the pod is reported as Injected" wait_until 60 status_is cut '.nodes.n1.pods["shop/web-0"].phase' Injected
check "with its hits" wait_until 60 status_is cut '.nodes.n1.pods["shop/web-0"].hits | length > 0' true
check "the condition for kubectl wait is set" wait_until 60 \
	status_is cut '.conditions[] | select(.type == "AllInjected").status' True

annotate cut experiment.chaos-mesh.org/pause '"true"'
check "pausing removes the fault" wait_until 60 pings
check "the phase is Paused" wait_until 60 status_is cut .phase Paused
annotate cut experiment.chaos-mesh.org/pause null
check "resuming injects it again" wait_until 60 no_ping
check "in a second segment" wait_until 60 status_is cut .nodes.n1.segments 2

kill -9 "$agent"
wait "$agent" 2>/dev/null
check "killing the agent removes its faults" wait_until 60 pings
start=$(status cut .startAt)
chaos_agent
check "the next agent resumes the run" wait_until 60 no_ping
is "with the same start time" "$(status cut .startAt)" "$start"

annotate cut netchaos.dev/stop '"true"'
check "stopping removes the fault" wait_until 60 pings
check "the record is uploaded to the API server" wait_until 60 status_is cut .nodes.n1.record.chunks 1
check "Done" wait_until 60 status_is cut .nodes.n1.phase Done
check "Stopped" wait_until 60 status_is cut .phase Stopped
check "and there is a report" wait_until 120 status_not cut .verdict null
curl -s "$url/apis/netchaos.dev/v1alpha1/namespaces/shop/results/cut-chaos" >"$tmp/report.json"
is "in a Result that the object owns" "$(jq -r '.metadata.ownerReferences[0].uid' "$tmp/report.json")" \
	"$(curl -s "$url$objects/cut" | jq -r .metadata.uid)"
is "this node collected the report" \
	"$(jq -r '.data["summary.json"] | fromjson | .cluster.collector' "$tmp/report.json")" n1
check "with the hits" eval '[ "$(jq ".data[\"summary.json\"] | fromjson | .faults[0].hits.dropped" "$tmp/report.json")" -gt 0 ]'
check "and the HTML report" eval 'jq -r ".binaryData[\"report.html.gz\"]" "$tmp/report.json" | base64 -d | gunzip | grep -q "<html"'

agent_url=http://127.0.0.1:$(http_port)
check "the agent is ready" eval 'curl -sf "$agent_url/readyz" >/dev/null'
curl -s "$agent_url/metrics" >"$tmp/metrics"
check "it counts the hits" \
	grep -qE '^chaos_fault_hits_total\{kind="NetworkChaos",namespace="shop",run="cut",.*effect="dropped",.*\} [1-9]' "$tmp/metrics"
check "and the run" grep -qx 'chaos_runs{phase="Stopped"} 1' "$tmp/metrics"
check "Events on the object" wait_until 60 eval 'curl -s "$url/api/v1/namespaces/shop/events" |
	jq -e "[.items[] | select(.involvedObject.kind == \"NetworkChaos\")] | length > 1"'

# pod_has_event REASON: succeeds if the pod has an Event with this reason that names the run.
pod_has_event()
{
	curl -s "$url/api/v1/namespaces/shop/events" >"$tmp/events.json"
	jq -e --arg reason "$1" '[.items[] | select(.involvedObject.kind == "Pod" and .involvedObject.name == "web-0" and
		.involvedObject.namespace == "shop" and .reason == $reason and (.message | test("shop/cut")))] | length > 0' \
		"$tmp/events.json"
}
check "an Event on the pod at injection" wait_until 60 pod_has_event ChaosInjected
check "an Event on the pod at recovery" wait_until 60 pod_has_event ChaosRecovered

api POST "$objects" "$(net_chaos gone 600s)"
check "a second partition is injected" wait_until 60 no_ping
api DELETE "$objects/gone"
check "deleting the object removes the fault" wait_until 60 pings

# ---- API server outage: an active fault ends on time, and is reported after the outage

api POST "$objects" "$(net_chaos away 20s)"
check "a third partition is injected" wait_until 60 no_ping
curl -s -X POST -d '["any:/apis=reset", "any:/api/=reset"]' "$url/fake/rules" >/dev/null
curl -s -X POST -d '' "$url/fake/drop" >/dev/null
check "it ends without the API server" wait_until 90 pings
curl -s -X POST -d '[]' "$url/fake/rules" >/dev/null
check "and is reported after the outage" wait_until 90 status_is away .phase Finished
check "with its record" wait_until 60 status_is away .nodes.n1.record.chunks 1

# ---- a Schedule

# It selects no pod, because the fault of its last object could still be active during the next checks.
api POST "${objects/networkchaos/schedules}" "$(net_chaos x 1s | jq '{metadata: {name: "often", namespace: "shop"}, spec:
	{schedule: "@every 3s", type: "NetworkChaos", concurrencyPolicy: "Forbid", historyLimit: 1, networkChaos: .spec}} |
	.spec.networkChaos.selector.labelSelectors.app = "none"')"
check "a Schedule creates objects" wait_until 60 schedule_has_created
api DELETE "${objects/networkchaos/schedules}/often"

# ---- objects in another namespace may select these pods only if an administrator allows it

theirs=${objects/shop/other}
api POST "$theirs" "$(net_chaos theft 600s | jq '.metadata.namespace = "other"')"
# has_status PATH FILTER
has_status()
{
	curl -s "$url$1" | jq -e ".status | $2" >/dev/null
}
check "an object of another namespace is refused" wait_until 60 has_status "$theirs/theft" '.phase == "Refused"'
check "the message names the rule" has_status "$theirs/theft" '.message | test("^spec.selector: .*`other` may not select pods of namespace `shop`.*allow-from")'
check "no fault was injected" pings
api POST /api/v1/namespaces '{"metadata": {"name": "shop", "annotations": {"netchaos.dev/allow-from": "qa, other"}}}'
# renew PATH OBJECT: a refusal is final, so an object has to be created again once it is allowed.
renew()
{
	local path

	path=$1/$(jq -r .metadata.name <<<"$2")
	api DELETE "$path"
	api POST "$1" "$2"
	wait_until 60 has_status "$path" '.phase == "Refused" or .selectedAt' && has_status "$path" .selectedAt &&
		wait_until 60 no_ping
}
check "the namespace's annotation allows a new object" \
	wait_until 60 renew "$theirs" "$(net_chaos theft 600s | jq '.metadata.namespace = "other"')"
api PATCH /api/v1/namespaces/shop '{"metadata": {"annotations": null}}' application/merge-patch+json
check "until the annotation is removed" wait_until 60 pings
check "which the status says" wait_until 60 has_status "$theirs/theft" '.phase == "Failed" and .reason == "NotAllowed"'
api DELETE "$theirs/theft"

# ---- a Service as an external target: its namespace defaults to the object's

api POST "$objects" "$(net_chaos outside 600s | jq '.spec.externalTargets = ["gate"]')"
check "a Service is refused" wait_until 60 status_is outside .phase Refused
check "the message has its full name" eval 'status outside .message | grep -q "may not select .gate\.shop\.svc"'
api PATCH /api/v1/namespaces/shop '{"metadata": {"annotations": {"netchaos.dev/allow-networks": "gate.shop.svc"}}}' application/merge-patch+json
check "once an administrator allows it, it is partitioned" \
	wait_until 60 renew "$objects" "$(net_chaos outside 600s | jq '.spec.externalTargets = ["gate"]')"
api DELETE "$objects/outside"
check "until the object is deleted" wait_until 60 pings

# ---- a tenant at its limit does not delay another

other_pod=$(basename "$(dirname "$(dirname "$(dirname "$(dirname "${cgroups[-1]}")")")")")
api POST /api/v1/namespaces/other/pods "$(jq -n --arg uid "${other_pod#pod}" --arg ip "$net.9" '{metadata: {name: "p", namespace: "other", uid: $uid},
	spec: {nodeName: "n1"}, status: {phase: "Running", podIP: $ip, podIPs: [{ip: $ip}]}}')"
for i in {1..20}; do
	api POST "$theirs" "$(net_chaos "many-$i" 600s | jq '.metadata.namespace = "other" | .spec.selector = {namespaces: ["other"]}')"
done
started()
{
	curl -s "$url$theirs" | jq '[.items[] | select(.status.startAt)] | length'
}
check "many runs start" wait_until 60 eval '[ "$(started)" -ge 8 ]'
api POST "$objects" "$(net_chaos short 600s)"
check "the other tenant's run starts" wait_until 60 no_ping
api DELETE "$objects/short"
check "and heals" wait_until 60 pings
is "the first tenant's other runs wait" 8 "$(started)"
check "and their status gives the reason" wait_until 60 eval 'curl -s "$url$theirs" | jq -e "[.items[].status.message // \"\" | select(test(\"8 may be active\"))] | length == 12" >/dev/null'
for i in {1..20}; do
	api DELETE "$theirs/many-$i"
done

# ---- a password from a Secret reaches the probed server and appears in no output

cat >"$tmp/server.py" <<-'END'
	import http.server, sys
	class H(http.server.BaseHTTPRequestHandler):
	    def do_GET(self):
	        print(self.headers.get("Authorization"), file=sys.stderr, flush=True)
	        self.send_response(200)
	        self.send_header("Content-Length", "0")
	        self.end_headers()
	    def log_message(self, *args):
	        pass
	http.server.HTTPServer(("", 8008), H).serve_forever()
END
ip netns exec "$ns" python3 "$tmp/server.py" 2>"$tmp/server_log" &
web=$!
password=pass$RANDOM$RANDOM$RANDOM
experiments=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments
api POST "$experiments" "$(jq -n '{metadata: {name: "login", namespace: "shop"}, spec: {duration: "600s",
	endpoints: {web: {pods: {labels: {app: "web"}}}}, observe: {roles: [{resource: "pg", system: "patroni", endpoints: ["web"],
	user: "admin", password: {secretKeyRef: {name: "db", key: "word"}}}],
	workloads: [{name: "named", system: "http", rate: 5, endpoints: ["web"], url: "http://web:8008/",
	headers: {Authorization: "by name"}}]}}}')"
login_status_matches()
{
	curl -s "$url$experiments/login" | jq -e --arg re "$1" '.status | tostring | test($re)' >/dev/null
}
check "the status reports a missing Secret" wait_until 60 login_status_matches 'Secret db cannot be read'
api POST /api/v1/namespaces/shop/secrets "$(jq -n --arg p "$password" '{metadata: {name: "db"}, data: {word: ($p | @base64)}}')"
check "the probe sends the password" wait_until 60 grep -qx "Basic $(printf 'admin:%s' "$password" | base64 -w0)" "$tmp/server_log"
check "clients find a Service by its short name" wait_until 60 grep -qx 'by name' "$tmp/server_log"
api PATCH "$experiments/login" '{"metadata": {"annotations": {"netchaos.dev/stop": "true"}}}' application/merge-patch+json
check "the report is there" wait_until 90 login_status_matches '"verdict"'
for what in experiments results; do
	curl -s "$url${experiments%/*}/$what"
done >"$tmp/written"
curl -s "$url/api/v1/namespaces/shop/events" >>"$tmp/written"
jq -r '.items[]? | .binaryData // {} | .[]' "$tmp/written" 2>/dev/null | while read -r part; do
	base64 -d <<<"$part" | gunzip
done >>"$tmp/written.parts" 2>/dev/null
check "the compressed output of this run is searched too" grep -qaE '"name": ?"login"' "$tmp/written.parts"
is "the password appears in no output" '' \
	"$(grep -rlaF -e "$password" -e "$(printf %s "$password" | base64 -w0)" "$tmp/runs" "$tmp/agent.log" "$tmp"/written* /proc/[0-9]*/cmdline 2>/dev/null)"
kill $web

# ---- invalid objects

api POST "$objects" "$(net_chaos odd 600s | jq '.spec.action = "explode"')"
check "an unknown action is refused" wait_until 60 status_is odd .phase Refused
check "the message has the field path" refused_by_path

kill "$agent"
wait "$agent"
is "the agent exits with 0 on SIGTERM" $? 0
agent=''
[ "$tap_bad" -eq 0 ] || diag "$(tail -50 "$tmp/agent.log")"
finish
