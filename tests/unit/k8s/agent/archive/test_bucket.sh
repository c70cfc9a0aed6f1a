#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# test_bucket.sh: `chaos agent --archive --bucket` copies the reports to a real S3 server, also those that it could not copy before.
# Commands in single quotes are evaluated later.
# shellcheck disable=SC2016 source=tests/lib/tap.sh
. "$(dirname "$0")/../../../../lib/tap.sh"

for program in python3 curl jq; do
	command -v $program >/dev/null || skip_all "no $program"
done
minio=$(command -v minio || "$tap_root/tests/tools/minio") || skip_all "no minio, and no micromamba to install it"

tmp=$(mktemp -d)
pids=()
clean()
{
	[ ${#pids[@]} = 0 ] || kill "${pids[@]}" 2>/dev/null
	wait
	rm -rf "$tmp"
}
trap clean EXIT

python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" 2>"$tmp/server.log" &
pids+=($!)
wait_until 60 test -s "$tmp/url"
url=$(<"$tmp/url")
printf 'current-context: a\ncontexts: [{name: a, context: {cluster: c, user: u}}]\n' >"$tmp/config"
printf 'clusters: [{name: c, cluster: {server: "%s"}}]\nusers: [{name: u, user: {}}]\n' "$url" >>"$tmp/config"
jq -n --arg page "$(printf '<html>the report' | gzip | base64 -w0)" '{metadata: {name: "cut", labels: {"netchaos.dev/run": "r"}},
	data: {"summary.json": "{\"verdict\": \"pass\"}"}, binaryData: {"report.html.gz": $page}}' |
	curl -sf -o /dev/null -H "Content-Type: application/json" -d @- "$url/apis/netchaos.dev/v1alpha1/namespaces/shop/results"

secret=s3cret-$RANDOM$RANDOM
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
MINIO_ROOT_USER=reporter MINIO_ROOT_PASSWORD=$secret "$minio" server --quiet --address "127.0.0.1:$port" "$tmp/store" >"$tmp/minio.log" 2>&1 &
pids+=($!)
s3=http://127.0.0.1:$port
# s3_request METHOD PATH: send a signed request to the S3 server.
s3_request()
{
	curl -s --compressed --aws-sigv4 aws:amz:eu-north-1:s3 -u "reporter:$secret" -H "X-Amz-Content-Sha256: UNSIGNED-PAYLOAD" -X "$1" "$s3/$2"
}
# MinIO's health check succeeds before it accepts requests.
check "minio runs" wait_until 60 eval '[[ $(s3_request GET none/x) == *NoSuchBucket* ]]'

export AWS_ACCESS_KEY_ID=reporter AWS_SECRET_ACCESS_KEY=$secret AWS_REGION=eu-north-1
# start BUCKET
start()
{
	"$CHAOS" -v agent --archive "$tmp/reports" --bucket "$s3/$1" --kubeconfig "$tmp/config" --listen 127.0.0.1:0 >>"$tmp/log" 2>&1 &
	archive=$!
	pids+=("$archive")
}
mkdir "$tmp/reports"
start runs/of/chaos
check "a missing bucket is reported" wait_until 30 grep -q 'shop_cut_r: HTTP status 404, NoSuchBucket' "$tmp/log"
kill "$archive"
wait "$archive"
s3_request PUT runs
start runs/of/chaos/
check "the report is copied once the bucket exists" wait_until 30 test -e "$tmp/reports/shop_cut_r/copied"
is "a browser can read it there" '<html>the report' "$(s3_request GET runs/of/chaos/shop_cut_r/report.html)"
is "its summary is copied too" '{"verdict": "pass"}' "$(s3_request GET runs/of/chaos/shop_cut_r/summary.json)"
kill "$archive"
wait "$archive"
AWS_SECRET_ACCESS_KEY=wrong
rm -f "$tmp/reports/shop_cut_r/copied"
start runs
check "wrong credentials are reported" wait_until 30 grep -q 'SignatureDoesNotMatch' "$tmp/log"
is "the log contains no credentials" 0 "$(grep -cE "$secret|reporter" "$tmp/log")"
finish
