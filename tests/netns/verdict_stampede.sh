#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# A cache is emptied while its origin is slow. It logs how many fetches of one object it had in flight, and the
# verdict is compared with that.
# shellcheck disable=SC2016 # ${...} is for chaos
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in ip jq /usr/bin/python3; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
cache=$(realpath "$(dirname "$0")/tools/cache.py")
tmp=$(mktemp -d "${TMPDIR:-/tmp}/stampede-test-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# start MODE KEYS [FAULT]
start()
{
	mkdir "$tmp/$1"
	cat >"$tmp/$1.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 9s
  lab:
    nodes:
      origin: {run: /usr/bin/python3 $cache origin-$1, ready: {tcp: 8081, within: 60s}}
      app:
        depends_on: [origin]
        sh: true
        run: cd $tmp/$1 && exec /usr/bin/python3 $cache $1 \${origin.ip}
        ready: {tcp: 8080, within: 60s}
      client: {}
  faults:
    - {at: 4s, for: 4s, ${3:-from: origin, to: app, delay: 1s}}
    - {at: 4.5s, to: app, command: touch $tmp/$1/flush}
  observe:
    traffic: {bin: 100ms}
    workloads:
      - {name: w, system: http, url: "http://\${app.ip}:8080/\${key}", keys: $2, endpoints: [client], rate: 40/s, timeout: 10s}
END
	"$CHAOS" run --out "$tmp/$1/run" "$tmp/$1.yaml" >"$tmp/$1.out" 2>&1 </dev/null &
}

# kind MODE KIND: KIND is JSON, in which null is unknown.
kind()
{
	is "$1: the kind" "$2" "$(jq .herd.kind "$tmp/$1/run/summary.json")" || diag "$(tail -30 "$tmp/$1.out")"
}

# counted MODE COUNTER: the server counts a response only when it has read it, so it may have a few more.
counted()
{
	local most found

	most=$(cat "$tmp/$1/most")
	found=$(jq -s "map(select(.type == \"bins\" and .server == \"origin\") | .$2[]?) | max" "$tmp/$1/run/events.jsonl")
	check "$1: $2 is $found, for $most fetches of one object" jq -ne "$found <= $most and 2 * $found >= $most"
}

start plain 1
start pool 1 'from: app, to: origin, delay: 1s'
start sql-pool 1
start id-pool 1
start connect 1 'partition: {isolate: origin}'
start stream 1 'from: client, to: app, delay: 1ms'
wait
start lock 20
start lock-parts-pool 1
start opaque-pool 1
start uncached-pool 1
start lock-pool-abort 1 'partition: {isolate: origin}'
start lock-pool-timeout 1 'partition: {isolate: origin}'
wait

for mode in plain pool sql-pool; do
	kind $mode '"cache stampede"'
	counted $mode identical_max
done
for mode in lock lock-parts-pool; do
	kind $mode '"none"'
	counted $mode same_url_max
done
for mode in id-pool opaque-pool uncached-pool stream; do
	kind $mode null
done
check "connect: fetches that wait for a connection are not ruled out" jq -e '.herd.kind != "none"' "$tmp/connect/run/summary.json"
counted id-pool same_url_max
counted lock-pool-abort identical_max
counted lock-pool-timeout identical_max
finish
