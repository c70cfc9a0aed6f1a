#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# agent_watches.sh: the objects of one namespace decide which pods an agent watches. That must not keep the runs of another
# namespace from following their pods, however long a list takes.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pods.sh
. "$(dirname "$0")/tools/pods.sh"
# shellcheck source=tests/netns/tools/agents.sh
. "$(dirname "$0")/tools/agents.sh"

others=${objects/shop/other}

# other NAME [MEMBER]: creates an object in the other namespace, with one more member in its selector.
other()
{
	api POST "$others" "{\"metadata\": {\"name\": \"$1\", \"namespace\": \"other\"}, \"spec\": {\"action\": \"partition\",
		\"mode\": \"all\", \"selector\": {\"labelSelectors\": {\"app\": \"none\"}${2:+, $2}}}}"
}

# is_waiting NAME: succeeds once that object was found to match no pod.
is_waiting()
{
	objects=$others status "$1" .message | grep 'nothing matches'
}

lists_of_all_pods()
{
	curl -s "$url/fake/log" | grep -c 'GET /api/v1/pods?limit'
}

serve || fail "the server starts"
for n in 1 2 3; do
	pod $n n1 || fail "pod $n"
done
pod_object 1 n1 db
pod_object 2 n1 web
start_agent n1
partition_pods cut 300s
check "a partition starts" wait_until 60 no_reach 2 1

api POST /fake/rules '["list:/api/v1/pods?=hold"]'
other first
check "a second namespace makes the agent list all pods" wait_until 60 eval '[ "$(lists_of_all_pods)" = 1 ]'
check "a pod that is not selected yet reaches the others" reach 3 1
pod_object 3 n1 web
check "meanwhile, the partition hits it once it is" wait_until 30 no_reach 3 1
api POST /fake/rules '[]'
check "the list ends" wait_until 60 is_waiting first

api DELETE "$others/first"
other second '"nodeSelectors": {"a": "b"}'
check "an object with a node selector is resolved" wait_until 60 is_waiting second
is "without another list of all pods" 1 "$(lists_of_all_pods)"
api DELETE "$objects/cut"
check "the partition heals" wait_until 60 reach 3 1
finish
