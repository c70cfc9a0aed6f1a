#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Faults that match selected HTTP requests, tested with nginx and curl.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
for program in nginx curl; do
	command -v $program >/dev/null || skip_all "no $program"
done

cat >"$tmp/nginx.conf" <<EOF
daemon off; master_process off; pid $tmp/pid; error_log $tmp/error;
events { worker_connections 512; }
http {
	log_format path "\$request_method \$request_uri"; access_log $tmp/access path;
	server { listen [::]:80 ipv6only=off; location / { return 200 "ok\n"; } location /large { root $tmp; } }
}
EOF
ip netns exec "$B" nginx -c "$tmp/nginx.conf" &
bg+=($!)

# http_status [OPTION...] PATH...: prints each path's status, or 000. All requests share a connection for as long as it stays
# open.
http_status()
{
	local options=() paths=()

	while [[ $1 != /* ]]; do
		options+=("$1")
		shift
	done
	for path; do
		paths+=(-o /dev/null "http://${server:-192.0.2.2}$path")
	done
	ip netns exec "$A" curl -gsS -m "${limit:-60}" -w '%{http_code}\n' "${options[@]}" "${paths[@]}" 2>"$tmp/curl" | paste -sd' '
}
# slow [OPTION...] PATH...: succeeds if the response arrives, but after at least 700 ms.
slow()
{
	local from=$EPOCHREALTIME got ms

	got=$(http_status "$@")
	ms=$(((${EPOCHREALTIME/./} - ${from/./}) / 1000))
	diag "$got after $ms ms"
	[ "$got" = 200 ] && [ "$ms" -ge 700 ]
}
# fast PATH: succeeds if the response arrives within 500 ms.
# shellcheck disable=SC2317 # called by check_twice
fast()
{
	[ "$(limit=0.5 http_status "$1")" = 200 ]
}
# shellcheck disable=SC2317 # called by wait_until
ready()
{
	[ "$(http_status /)" = 200 ]
}
check "the server responds" wait_until 60 ready

inject reset --http 'GET /api/*' --from "netns:$A" --to "netns:$B"
is "reset: a matching request" 000 "$(http_status /api/users)"
like "reset: with an RST" reset "$(cat "$tmp/curl")"
is "reset: with a query" 000 "$(http_status '/api/?id=7')"
is "reset: over IPv6" 000 "$(server='[fd00:2::2]' http_status /api/users)"
is "not another path" 200 "$(http_status /apis)"
is "not another method" 200 "$(http_status -X DELETE /api/users)"
is "a later request on a connection" "200 200 000 200" "$(http_status / /apis /api/users /)"
heal
like "the hits are counted" "[1-9][0-9]* reset" "$(cat "$tmp/fault")"

# The request has several segments, so the server acknowledges some before it responds.
head -c 20000 /dev/zero >"$tmp/large"
inject reset --http /large --from "netns:$B" --to "netns:$A"
is "reset of a response: not even its first segment arrives" 000 "$(http_status -H "X-Padding: $(printf %06000d 0)" /large)"
check "reset of a response: the server has got the request" wait_until 60 grep -q "GET /large" "$tmp/access"
is "reset of a response: 100 Continue arrives" 100 "$(http_status -X GET -H 'Expect: 100-continue' -d x=1 /large)"
heal

inject delay 700ms --http '/slow*.html' --from "netns:$A" --to "netns:$B"
check "delay: any method" slow -d x=1 /slow/7.html
check_twice "delay: the end of the path must match" fast /slow/7.htm
# Three delayed requests alternate with three others. Each line has the number of new connections and the time of one request.
others_are_fast()
{
	ip netns exec "$A" curl -sS -m 60 -w '%{num_connects} %{time_total}\n' -o /dev/null 'http://192.0.2.2/{slow.html,}' \
		-o /dev/null 'http://192.0.2.2/{slow.html,}' -o /dev/null 'http://192.0.2.2/{slow.html,}' |
		awk '{ print; n += $1 } NR % 2 == 0 && $2 < 0.5 { fast++ } END { exit !(n == 1 && fast == 3) }'
}
check_twice "delay: not the next request on that connection" others_are_fast
heal

# These messages take five round trips or more, so delayed ACKs would exceed the timeout.
head -c 900000 /dev/zero >"$tmp/large"
inject delay 3s --http /large --from "netns:$A" --to "netns:$B"
check "delay of a request: its response is not slowed" ip netns exec "$A" curl -sS -m 9 -o /dev/null http://192.0.2.2/large
heal
ip netns exec "$B" socat -u TCP-LISTEN:81 "CREATE:$tmp/upload" &
bg+=($!)
inject delay 30s --http /large --from "netns:$B" --to "netns:$A"
{ printf 'POST /large HTTP/1.1\r\n\r\n' && cat "$tmp/large"; } >"$tmp/request"
ip netns exec "$A" socat -u "OPEN:$tmp/request" TCP:192.0.2.2:81,retry=60 &
bg+=($!)
check "delay of a response: its request is not slowed" wait_until 20 cmp -s "$tmp/request" "$tmp/upload"
heal

# The server has processed the request, but the client gets no response.
inject partition --direction from --http POST --from "netns:$A" --to "netns:$B"
is "no response to a POST" 000 "$(limit=3 http_status -d x=1 /order)"
check "the server received it" wait_until 60 grep -qx "POST /order" "$tmp/access"
is "a GET gets its response" 200 "$(http_status /order)"
heal

inject partition --http '/* X-Tenant: acme' --from "netns:$A" --to "netns:$B"
is "a header" 000 "$(limit=1 http_status -H 'x-tenant:  ACME' /)"
is "a header after 1,500 bytes" 000 "$(limit=1 http_status -H "Cookie: $(printf '%01500d' 0)" -H 'X-Tenant: acme' /)"
is "not another value" 200 "$(http_status -H 'X-Tenant: acme2' /)"
is "not in the body" 200 "$(http_status -d $'\r\nX-Tenant: acme\r\n' /)"
is "not without the header" 200 "$(http_status /)"
heal

inject reset --requests 50% --seed 1 --from "netns:$A" --to "netns:$B"
# shellcheck disable=SC2046 # 60 words
got=$(http_status $(printf '/%s ' {1..60}))
n=$(grep -o 000 <<<"$got" | wc -l)
diag "$n of 60 requests were reset"
# About 20, because curl retries when a reused connection is reset. Less than one seed in a million is out of range.
check "a fraction of the requests" test "$n" -ge 2 -a "$n" -le 48
heal

# unreadable PATTERN CURL_OPTION...: the first bytes of a client suffice, so the server need not speak its protocol.
unreadable()
{
	# Not /*: the sockets of earlier steps may still retransmit the requests that were dropped.
	inject reset --http '/unreadable*' --from "netns:$A" --to "netns:$B"
	ip netns exec "$A" curl -s -m 60 "${@:2}" >/dev/null
	check "$1: a warning" wait_until 60 grep -q "nothing has matched so far: the connections use $1" "$tmp/fault"
	heal
	like "$1: the reason at the end" "nothing was hit: the connections use $1" "$(cat "$tmp/fault")"
}
unreadable TLS https://192.0.2.2:80/
unreadable HTTP/2 --http2-prior-knowledge http://192.0.2.2/
like "also when the sender was a command, which has exited" "nothing was hit: the connections use TLS" \
	"$(ip netns exec "$A" "$CHAOS" inject reset --http '/unreadable*' --to 192.0.2.2 -- curl -s -m 60 https://192.0.2.2:80/ 2>&1)"

for words in 503 'http 503' 'abort --http /api' '--status 503'; do
	# shellcheck disable=SC2086 # several words
	like "$words: the closest fault is suggested" "does not rewrite responses.*inject reset --http" \
		"$("$CHAOS" inject $words --to "netns:$B" --for 1s 2>&1 | tr '\n' ' ')"
done
finish
