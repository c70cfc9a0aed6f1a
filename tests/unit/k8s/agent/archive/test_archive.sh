#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_archive.sh: `chaos agent --archive` keeps the newest reports of each namespace, also when it sees all Results again, and
# a report from a hostile user cannot read the others.
# Commands in single quotes are evaluated later.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../../../../lib/tap.sh"

command -v python3 >/dev/null || skip_all "no python3"
command -v curl >/dev/null || skip_all "no curl"

tmp=$(mktemp -d)
api='' archive=''
clean()
{
	[ -z "$archive" ] || kill "$archive"
	[ -z "$api" ] || kill "$api"
	wait
	rm -rf "$tmp"
}
trap clean EXIT

python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" 2>"$tmp/server.log" &
api=$!
wait_until 60 test -s "$tmp/url"
url=$(<"$tmp/url")
printf 'current-context: a\ncontexts: [{name: a, context: {cluster: c, user: u}}]\n' >"$tmp/config"
printf 'clusters: [{name: c, cluster: {server: "%s"}}]\nusers: [{name: u, user: {}}]\n' "$url" >>"$tmp/config"

# result NAMESPACE NAME DAY: a report created on this day of January
result()
{
	local at=$url/apis/netchaos.dev/v1alpha1/namespaces/$1/results page="<html><script>1</script>$2"

	jq -n --arg name "$2" --arg page "$(printf %s "$page" | gzip | base64 -w0)" '{metadata: {name: $name, labels: {"netchaos.dev/run": "r"}},
		data: {"summary.json": "{\"verdict\": \"pass\"}"}, binaryData: {"report.html.gz": $page}}' |
		curl -sf -o /dev/null -H "Content-Type: application/json" -d @- "$at"
	curl -sf -o /dev/null -X PATCH -H "Content-Type: application/merge-patch+json" \
		-d "{\"metadata\": {\"creationTimestamp\": \"2026-01-01T00:00:00Z\",
			\"managedFields\": [{\"time\": \"2026-01-${3}T00:00:00Z\"}]}}" "$at/$2"
}

start()
{
	: >"$tmp/log"
	"$CHAOS" -v agent --archive "$tmp/reports" --keep-runs 3 --kubeconfig "$tmp/config" --listen 127.0.0.1:0 2>"$tmp/log" &
	archive=$!
	wait_until 30 grep -q 'reports: port' "$tmp/log"
	page=http://127.0.0.1:$(sed -n 's/.*reports: port //p' "$tmp/log")
}

# The Results that the page lists, the newest first.
listed()
{
	curl -s "$page/" | sed -n 's/^<tr>.*<td>\([a-z]*\)<td>\([a-z]*\)<td class=pass.*/\1 \2/p' | paste -sd,
}

mkdir "$tmp/reports"
# The API server lists them by name, so the newest come first.
result many a 09
result many b 08
result many c 07
result many d 06
result shop x 02
start
check "the newest reports of each namespace are kept" wait_until 30 eval '[ "$(listed)" = "many a,many b,shop x" ]'
kill "$archive"
wait "$archive"
start
result many e 31 # its time is not changed before it is seen: now
check "the same ones are kept after a restart" wait_until 30 eval '[ "$(listed)" = "many e,many a,shop x" ]'

report=$page/shop_x_r/report.html
is "a report is served" '<html><script>1</script>x' "$(curl -s --compressed "$report")"
like "its scripts cannot read other pages" 'Content-Security-Policy: sandbox allow-scripts;' "$(curl -s -D - -o /dev/null "$report")"
long=$(printf 'y%.0s' {1..253})
result long "$long" 31
check "a Result with the longest name is kept too" wait_until 30 curl -sf -o /dev/null "$page/long_${long:0:126}_r/report.html"
finish
