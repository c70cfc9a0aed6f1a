#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_help.sh: `chaos help` and `chaos schema` reflect the option tables.
. "$(dirname "$0")/../../lib/tap.sh"

[ -x "$CHAOS" ] || skip_all "no $CHAOS"

# help_matches NAME ERE TOPIC: the output of `chaos help TOPIC` has a line that matches ERE.
help_matches()
{
	like "$1" "$2" "$("$CHAOS" help ${3:+"$3"} 2>&1)"
}

help_matches "the keys of spec" "^  faults +Faults to inject"
help_matches "a command" "^Usage: chaos run" run
help_matches "a key by its whole name" "^lab.nodes.ready.within$" lab.nodes.ready.within
help_matches "a key by the end of its name" "^lab.nodes.ready.within$" ready.within
help_matches "its range and default" "A duration from .* to .*Default: 10s" ready.within
help_matches "the systems, with their options" "^  etcd$" system
help_matches "and checks" "checks: register cas counter session$" system
help_matches "what is inside a key" "^  snaplen +Maximum length captured per packet" observe.capture
help_matches "a metric" "^      Acknowledged writes that are on no replica" writes.lost
help_matches "a group of metrics" "^  latency.intended_ms.p99 .ms.$" latency.intended
help_matches "the nearest key" "did you mean \`maxEndpoints\`" maxEndpoint
help_matches "the nearest key by its whole name" "did you mean \`lab.nodes\`" lab.node

for command in '' $("$CHAOS" --help | sed -nE '/^Examples:/q; s/^  ([a-z]+) .*/\1/p'); do
	is "chaos $command --help has two examples" 2 \
		"$("$CHAOS" ${command:+"$command"} --help | sed -n '/^Examples:/,$p' | grep -A1 '^  # ' | grep -c '^  chaos ')"
done

if /usr/bin/python3 -c 'import jsonschema, yaml' 2>/dev/null; then
	is "the schema accepts the shipped experiments and refuses mistakes" "all as expected" \
		"$("$tap_root/tests/tools/schema_check.py" "$CHAOS" 2>&1)"
else
	skip "the schema accepts the shipped experiments and refuses mistakes" "no python3-jsonschema"
fi

generated() # FILE: with the parts that chaos prints
{
	awk -v chaos="$CHAOS" -f "$tap_root/user/cli/generate.awk" "$tap_root/$1"
}
check "the CRD is what \`make generate\` writes" \
	diff "$tap_root/chaos/k8s/crd-experiment.yaml" <(generated chaos/k8s/crd-experiment.yaml)
check "so is the table of faults" diff "$tap_root/chaos/docs/faults.md" <(generated chaos/docs/faults.md)
check "so is the schema of events" diff "$tap_root/chaos/docs/events.schema.json" <("$CHAOS" schema events)
check "the man page has the keys of the experiment file" grep -q '^\.It Cm maxEndpoints' <(generated user/cli/chaos-experiment.5)
finish
