#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# A fault on a role has a window by the name that the user gave it.
. "$(dirname "$0")/../../lib/tap.sh"

# checked TARGET NAME
checked()
{
	"$CHAOS" check - 2>&1 <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	spec:
	  duration: 20s
	  lab: {nodes: {a: {}, b: {}, c: {}}}
	  faults: [{name: cut, at: 2s, for: 2s, partition: {isolate: $1}}]
	  observe:
	    roles: [{resource: db, system: redis, endpoints: [a, b, c]}]
	    workloads: [{name: set, system: redis, check: set, endpoints: [a]}]
	  expect: ["requests.error_rate in fault $2 < 50%"]
	END
}
check "the leader" checked '{role: leader}' cut
check "a random follower" checked '{role: follower, random: 1}' cut
check "one of its parts" checked '{role: leader}' cut-b
like "another name is refused" 'no fault .cut-d.' "$(checked '{role: leader}' cut-d || :)"
finish
