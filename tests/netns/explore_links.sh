#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# retry: the services have timeouts of 50 ms and the faults last 2 s, so a stall of the host changes what users see
# cpus: 1
#
# `chaos explore --links` on five small services reports the call without a timeout and the call that is retried, and
# has no findings for the others. A service that a fault kills is reported first, and the sweep goes on without it.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3 ip curl; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/links-test-XXXXXX") || exit 1
user=lku$$ web=lkw$$ db=lkd$$ worker=lkx$$
cleanup()
{
	local name

	for name in "$user" "$web" "$db" "$worker"; do
		ip netns pids "$name" 2>/dev/null | xargs -r kill -9
		ip netns del "$name" 2>/dev/null
	done
	rm -rf "$tmp"
}
trap cleanup EXIT
trap 'exit 1' HUP INT TERM
file=$tmp/shop.yaml
# Twenty servers start at once, which can take longer than the default.
sed 's/ready: {tcp: 8080}/ready: {tcp: 8080, within: 60s}/' "$tap_root/chaos/explore/shop.yaml" >"$file"

# links FILTER: prints the links in the summary that match a jq filter.
links()
{
	jq -r "[.links[] | select($1) | .from + \">\" + .to] | sort | join(\" \")" "$tmp/out/summary.json"
}

sed 's/web>cart/web>card/' "$file" >"$tmp/wrong.yaml"
out=$("$CHAOS" explore --links -o "$tmp/wrong" "$tmp/wrong.yaml" 2>&1)
is "an expectation on an unknown service: exit status" 2 $?
like "an expectation on an unknown service: position and suggestion" 'wrong.yaml:53:17: no endpoint .card.; did you mean .cart.' "$out"

# Concurrently, the same sweep on services that are already running: a user, a service, a backend that it waits for,
# and a worker that exits at the first error of that backend.
sed -n '/service.py: &service/,/serve_forever/s/^ \{12\}//p' "$file" >"$tmp/service.py"
add_netns "$user" "$web" "$db" "$worker"
ip link add eth0 netns "$user" type veth peer name eth0 netns "$web"
ip link add eth1 netns "$web" type veth peer name eth0 netns "$db"
ip link add eth0 netns "$worker" type veth peer name eth1 netns "$db"
while read -r ns dev address; do
	ip -n "$ns" address add "$address/30" dev "$dev"
	ip -n "$ns" link set "$dev" up
done <<END_OF_LIST
$user eth0 192.0.2.1
$web eth0 192.0.2.2
$web eth1 192.0.2.5
$db eth0 192.0.2.6
$worker eth0 192.0.2.9
$db eth1 192.0.2.10
END_OF_LIST
ip netns exec "$db" python3 "$tmp/service.py" >/dev/null 2>&1 &
ip netns exec "$web" python3 "$tmp/service.py" 192.0.2.6 >/dev/null 2>&1 &
service_responds()
{
	ip netns exec "$user" curl -sf http://192.0.2.2:8080/
}
check "two services run" wait_until 60 service_responds
ip netns exec "$worker" python3 -c 'import time, urllib.request
while urllib.request.urlopen("http://192.0.2.10:8080/").read() is not None: time.sleep(0.2)' >/dev/null 2>&1 &
"$CHAOS" explore --links --hold 2s --json -o "$tmp/running" --url http://192.0.2.2:8080/ --from "netns:$user" \
	"netns:$web" "netns:$db" "netns:$worker" >"$tmp/running.json" 2>"$tmp/running.err" &
running=$!

out=$("$CHAOS" explore --links --hold 2s --jobs 4 -o "$tmp/out" "$file" 2>&1)
is "something was found: exit status" 1 $?
is "the call graph" "cart>stock web>ads web>cart web>payment" "$(links true)"
is "only one link makes users hang" "web>payment" "$(links .hangs)"
is "only one link has retries" "cart>stock" "$(links '.retries >= 3')"
is "users do not notice the loss of one link" "web>ads" "$(links .survives)"
is "users are served again after each fault" "cart>stock web>ads web>cart web>payment" "$(links .recovers)"
is "errors where there is a timeout" "cart>stock web>cart" "$(links '.cut == "errors"')"
is "both are reported" 2 "$(jq '[.findings[] | select(test("^(Users hang: .* between web and payment|Load amplification: .* cart calls stock)"))] | length' \
	"$tmp/out/summary.json")"
is "there are no other findings" 2 "$(jq '.findings | length' "$tmp/out/summary.json")"
is "JUnit: the file's expectations, and the default checks that failed" 'tests="4" failures="2"' \
	"$(grep -m 1 -o 'tests="[0-9]*" failures="[0-9]*"' "$tmp/out/junit.xml")"
wait $running
is "on running services: exit status" 1 $?
is "on running services: users hang" "$web>$db hangs" \
	"$(jq -r --arg web "$web" '.links[] | select(.from == $web) | "\(.from)>\(.to) \(.cut)"' "$tmp/running.json")"
like "on running services: the worker that exited comes first" "^$worker exited after a reset between $worker and $db began" \
	"$(jq -r '.findings[0]' "$tmp/running.json")"
[ "$tap_bad" = 0 ] || diag "$out" "$(cat "$tmp/running.err")"

if chromium=$(command -v chromium || command -v chromium-browser || command -v google-chrome); then
	page=$(timeout -k 2 200 "$chromium" --headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking \
		--user-data-dir="$tmp/profile" --dump-dom "file://$tmp/out/report.html" 2>/dev/null)
	like "the page renders without an error" '<html[^>]* data-errors="0"' "$page"
	like "the page shows the link that hangs" '<g class="link r3">.*<text [^>]*>hangs</text>' "$page"
else
	skip "the page draws itself" "no chromium"
fi
finish
