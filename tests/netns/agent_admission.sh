#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# agent_admission.sh: an agent refuses each object that our CRDs and policies reject, and no valid one. Objects that were
# stored under the CRDs of Chaos Mesh have passed neither.
# shellcheck source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

/usr/bin/python3 -c 'import yaml' 2>/dev/null || skip_all "no PyYAML"
work=$tmp ns=shop
# shellcheck source=tests/kube/admission_rows.sh
. "$tap_root/tests/kube/admission_rows.sh"
# Only the agents can tell this.
workflow "{name: a, templateType: Schedule, deadline: 10s, schedule: {schedule: '@every 4s', type: NetworkChaos, networkChaos: {$cut, duration: 8s}}}" .

serve
api POST /api/v1/namespaces '{"metadata": {"name": "shop", "annotations": {"netchaos.dev/allow-networks": "*"}}}'
/usr/bin/python3 - "$url" "$work"/rows/* >"$tmp/lists" <<-'END'
	import json, sys, urllib.request, yaml

	for file in sys.argv[2:]:
	    o = yaml.safe_load(open(file))
	    plural = o["kind"].lower() + ("" if o["kind"].endswith("Chaos") else "s")
	    url = f"{sys.argv[1]}/apis/{o['apiVersion']}/namespaces/shop/{plural}"
	    urllib.request.urlopen(urllib.request.Request(url, json.dumps(o).encode(), {"Content-Type": "application/json"})).read()
	    print(url)
END
start_agent n1

# The permissions for a schedule are checked on the objects that it creates.
for i in "${!specs[@]}"; do
	[[ ${specs[i]} != ExperimentSchedule* || ${patterns[i]} != 'may not select' ]] || unset 'specs[i]'
done
all_are_refused()
{
	sort -u "$tmp/lists" | xargs curl -s | jq -r '.items[] | select(.status.phase == "Refused") | "\(.metadata.name) \(.status.message)"' >"$tmp/refused"
	refused=$(<"$tmp/refused")
	for i in "${!specs[@]}"; do
		[[ -z ${patterns[i]} || $refused == *"row-$i-x "* ]] || return
	done
}
wait_until 90 all_are_refused
for i in "${!specs[@]}"; do
	if [ -n "${patterns[i]}" ]; then
		check "refused: ${specs[i]}" grep -q "^row-$i-x " "$tmp/refused"
	else
		is "accepted: ${specs[i]}" '' "$(grep "^row-$i-x " "$tmp/refused")"
	fi
done
check "a step into which no fault fits is named" grep -q 'spec.templates.1..schedule: no fault fits' "$tmp/refused"

# Each draw of this fault is another fault with 900 endpoints on each side.
experiments=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments
api POST "$experiments" "$(jq -nc '[range(900) | "e\(.)"] as $all | {metadata: {name: "slow", namespace: "shop"}, spec: {duration: "1h",
	endpoints: ($all | map({(.): {pods: {name: .}}}) | add),
	faults: [{at: "0s", every: "2s", for: "1s", times: 900, from: {random: 895, of: $all}, to: $all, loss: "1%"}]}}')"
objects=$experiments check "a spec that takes long to parse is refused" \
	wait_until 60 status_is slow '"\(.phase) \(.message // "" | test("1 s of CPU time"))"' 'Refused true'
api POST "$objects" "$(jq -nc '{metadata: {name: "padded", namespace: "shop", annotations: ([range(1100) | {"a\(.)": ""}] | add)},
	spec: {action: "partition", mode: "all", duration: "1s", selector: {namespaces: ["shop"]}}}')"
check "so is an object with more annotations than the agent reads" \
	wait_until 60 status_is padded '"\(.phase) \(.message // "" | test("^metadata.annotations"))"' 'Refused true'
finish
