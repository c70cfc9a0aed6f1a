#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
#
# test_examples.sh: the built-in examples are listed, written and loaded. tests/experiments runs them.
# shellcheck source=tests/lib/tap.sh disable=SC2016
. "$(dirname "$0")/../../lib/tap.sh"
tmp=$(mktemp -d) || exit 1
trap 'rm -rf "$tmp"' EXIT
cd "$tmp" || exit 1

"$CHAOS" examples --json >list.json
is "each has a risk, a duration, packages or a target, and names the option of its cure" "" "$(jq -r '.[] |
	select(.risk == "Other" or .duration_s < 1 or (.needs == [] and .target == null) or
	       (.has_cure and ((.cure // .description) | contains("--set cure=true") | not))) | .name' list.json)"
like "the list marks what is not installed" '^  retry-storm-haproxy +36 s  cure  python3\* haproxy\*$' \
	"$(PATH=/nonexistent "$CHAOS" examples)"
is "the client libraries of workloads and invariants are among the packages" "librabbitmq4 libpq5 libzookeeper-mt2" \
	"$(jq -r '[.[] | select(.name | test("^(rabbitmq-ignore|saga|zookeeper)")).needs[-1]] | join(" ")' list.json)"

for name in $(jq -r '.[].name' list.json); do
	"$CHAOS" -q examples "$name" --out all
done
check "the written files are those of the source tree" diff -r "$tap_root/chaos/experiments" all

echo edited >all/jwks-rotation/service.py && rm all/jwks-rotation.yaml
"$CHAOS" examples jwks-rotation --out all 2>/dev/null
is "nothing is written if one file exists" "2 edited" "$? $(cat all/jwks-rotation/service.py all/jwks-rotation.yaml 2>/dev/null)"

# Without a PATH, a valid experiment fails only at the last checks, for its servers or its targets.
check "some have a cure" jq -ne 'any(input[]; .has_cure)' list.json
is "each cure is a valid experiment" "" "$(for name in $(jq -r '.[] | select(.has_cure).name' list.json); do
	{ PATH=/nonexistent "$CHAOS" check --example "$name" --set cure=true >/dev/null || [ $? = 2 ] || echo "$name has failed"; } 2>&1 |
		grep -vE 'is not (installed|in PATH)|no running (container|unit)'
done)"

# refused NAME PATTERN ARGUMENT...
refused()
{
	local out

	out=$(PATH=/nonexistent "$CHAOS" "${@:3}" 2>&1)
	like "$1" "^2 .*$2" "$? $(paste -sd ' ' <<<"$out")"
}
refused "a missing server is named with its package" 'haproxy is not installed: .* haproxy' check --example retry-storm-haproxy
refused "also for written files" 'haproxy is not installed' check all/retry-storm-haproxy.yaml
refused "a misspelled example" 'did you mean `cache-lost`' run --example cache-lots
refused "an unknown variable" 'retry-storm-haproxy.yaml:[0-9]+:[0-9]+: --set: no variable `cur`' \
	explore --example retry-storm-haproxy --set cur=true
refused "an unknown variable to vary" 'with rat=1: .*yaml:[0-9]+:[0-9]+: --vary: no variable `rat`; did you mean `rate`' \
	explore --example retry-storm-haproxy --vary rat=1..5
refused "a range without its unit" 'with outage=1: .*yaml:[0-9]+:[0-9]+: ' explore --example retry-storm-haproxy --vary outage=1..5
refused "a variable that is set and varied" 'both --set and --vary' explore --example retry-storm-haproxy --vary rate=1..5 --set rate=3
refused "a setting without a value" 'KEY=VALUE' run --example cache-lost --set cure
refused "a file and an example" 'both a FILE and --example' run --example cache-lost list.json
refused "the name of an example as a file" 'use `--example cache-lost`' run cache-lost

for old in etcd-linearizable etcd-pre-vote galera-split rabbitmq-pause-minority rabbitmq-quorum-queue redis-min-replicas retry-storm-budget; do
	read -ra now < <("$CHAOS" run "chaos/experiments/$old.yaml" 2>&1 | sed -n 's/.*use `\(.*\)`$/\1/p')
	refused "the old file $old.yaml leads to a valid experiment" 'is not installed' check "${now[@]}"
done
finish
