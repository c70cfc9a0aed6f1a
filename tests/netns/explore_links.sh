#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 1
#
# The sweep of links on five small services: the call without a timeout and the one that is repeated are found and
# named, and nothing is said of the others.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in jq python3 ip curl; do
	command -v "$program" >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d "${TMPDIR:-/tmp}/links-test-XXXXXX") || exit 1
user=lku$$ web=lkw$$ db=lkd$$
cleanup()
{
	local name

	for name in "$user" "$web" "$db"; do
		ip netns pids "$name" 2>/dev/null | xargs -r kill -9
		ip netns del "$name" 2>/dev/null
	done
	rm -rf "$tmp"
}
trap cleanup EXIT
trap 'exit 1' HUP INT TERM
file=$tap_root/chaos/explore/shop.yaml

# links FILTER: of the result
links()
{
	jq -r "[.links[] | select($1) | .from + \">\" + .to] | sort | join(\" \")" "$tmp/out/summary.json"
}

sed 's/web>cart/web>card/' "$file" >"$tmp/wrong.yaml"
out=$("$CHAOS" explore --links -o "$tmp/wrong" "$tmp/wrong.yaml" 2>&1)
is "an expectation of a service that is not there: exit status" 2 $?
like "an expectation of a service that is not there: place and advice" 'wrong.yaml:53:17: no endpoint .card.; did you mean .cart.' "$out"

# The same on what runs already: a user, a service and another one that it waits for. At the same time.
sed -n '/service.py: &service/,/serve_forever/s/^ \{12\}//p' "$file" >"$tmp/service.py"
add_netns "$user" "$web" "$db"
ip link add eth0 netns "$user" type veth peer name eth0 netns "$web"
ip link add eth1 netns "$web" type veth peer name eth0 netns "$db"
while read -r ns dev address; do
	ip -n "$ns" address add "$address/30" dev "$dev"
	ip -n "$ns" link set "$dev" up
done <<END_OF_LIST
$user eth0 192.0.2.1
$web eth0 192.0.2.2
$web eth1 192.0.2.5
$db eth0 192.0.2.6
END_OF_LIST
ip netns exec "$db" python3 "$tmp/service.py" >/dev/null 2>&1 &
ip netns exec "$web" python3 "$tmp/service.py" 192.0.2.6 >/dev/null 2>&1 &
answers()
{
	ip netns exec "$user" curl -sf http://192.0.2.2:8080/
}
check "two services run" wait_until 20 answers
"$CHAOS" explore --links --hold 2s --json -o "$tmp/running" --url http://192.0.2.2:8080/ --from "netns:$user" \
	"netns:$web" "netns:$db" >"$tmp/running.json" 2>"$tmp/running.err" &
running=$!

out=$("$CHAOS" explore --links --hold 2s --jobs 4 -o "$tmp/out" "$file" 2>&1)
is "something was found: exit status" 1 $?
is "who calls whom" "cart>stock web>ads web>cart web>payment" "$(links true)"
is "users wait for one link only" "web>payment" "$(links .hangs)"
is "calls of one link only are repeated" "cart>stock" "$(links '.retries >= 3')"
is "users do not notice the loss of one link" "web>ads" "$(links .survives)"
is "users are served again after each fault" "cart>stock web>ads web>cart web>payment" "$(links .recovers)"
is "errors where there is a timeout" "cart>stock web>cart" "$(links '.cut == "errors"')"
is "both are named" 2 "$(jq '[.findings[] | select(test("^(No timeout: web waits for payment|Retry storm: .* cart calls stock)"))] | length' \
	"$tmp/out/summary.json")"
is "nothing else is" 2 "$(jq '.findings | length' "$tmp/out/summary.json")"
is "JUnit: the expectations of the file, and what failed by default" 'tests="4" failures="2"' \
	"$(grep -m 1 -o 'tests="[0-9]*" failures="[0-9]*"' "$tmp/out/junit.xml")"
wait $running
is "on what runs already: exit status" 1 $?
is "on what runs already: users wait" "$web>$db hangs" "$(jq -r '.links[] | "\(.from)>\(.to) \(.cut)"' "$tmp/running.json")"
[ "$tap_bad" = 0 ] || diag "$out" "$(cat "$tmp/running.err")"

if chromium=$(command -v chromium || command -v chromium-browser || command -v google-chrome); then
	page=$(timeout -k 2 60 "$chromium" --headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking \
		--user-data-dir="$tmp/profile" --dump-dom "file://$tmp/out/report.html" 2>/dev/null)
	like "the page draws itself without an error" '<html[^>]* data-errors="0"' "$page"
	like "the page draws the link that hangs" '<g class="link r3">.*<text [^>]*>hangs</text>' "$page"
else
	skip "the page draws itself" "no chromium"
fi
finish
