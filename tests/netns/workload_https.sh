#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
#
# HTTP workloads against nginx with a private CA, client certificates and a token, and gRPC workloads against grpcio. The
# servers' own logs show what the clients sent. No assertion counts timeouts, which a busy host may cause.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in nginx openssl jq; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
/usr/bin/python3 -c 'import importlib.util as u; exit(not u.find_spec("grpc"))' || skip_all "python3-grpcio is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/workload-https-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

# certificate NAME OPTIONS...
certificate()
{
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" -keyout "$1.key" \
		-out "$1.crt" "${@:2}" 2>/dev/null
}
certificate ca
certificate server -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1
certificate client -CA ca.crt -CAkey ca.key
export TOKEN=Zq7xW-$RANDOM$RANDOM
echo "key-$RANDOM$RANDOM" >api-key

head -c 2000000 /dev/zero >large
cat >nginx.conf <<END
daemon off; master_process off; pid $tmp/nginx.pid; error_log stderr;
events {}
http {
	log_format seen '\$uri \$server_protocol \$connection \$ssl_client_s_dn \$http_idempotency_key \$http_x_api_key';
	access_log $tmp/access.log seen;
	client_body_temp_path $tmp; proxy_temp_path $tmp; fastcgi_temp_path $tmp; uwsgi_temp_path $tmp; scgi_temp_path $tmp;
	server {
		listen 8443 ssl http2; listen 8444 ssl; listen 8080 http2;
		ssl_certificate $tmp/server.crt; ssl_certificate_key $tmp/server.key;
		ssl_client_certificate $tmp/ca.crt; ssl_verify_client optional;
		if (\$http_authorization != "Bearer $TOKEN") { return 401; }
		location / { return 200 "order \$arg_id\\n"; }
		location /gzip { gzip on; gzip_min_length 1; return 200 "order"; }
		location /large { alias $tmp/large; }
		location /busy { return 429; }
		location /echo { return 500 "$(printf '%058d' 0) bad credentials: \$http_authorization"; }
	}
}
END
cat >server.py <<'END'
import concurrent.futures, grpc, time

def check(request, context):
    return b'\x08\x02' if b'draining' in request else b'\x08\x01'

def create(request, context):
    print(request.hex(), dict(context.invocation_metadata()).get('tenant'), file=log, flush=True)
    return b'\x0a\x07created'

def find(request, context):
    context.abort(grpc.StatusCode.NOT_FOUND, 'no such order')

def late(request, context):
    context.abort(grpc.StatusCode.DEADLINE_EXCEEDED, 'the database is slow')

def zipped(request, context):
    context.set_compression(grpc.Compression.Gzip)
    return b'\x0a\x46' + b'created' * 10

def large(request, context):
    return b'\x0a\xc0\x84\x3d' + bytes(1000000)

def slow(request, context):
    time.sleep(0.3)
    return b'\x0a\x04done'

def service(name, **methods):
    return grpc.method_handlers_generic_handler(name, {k: grpc.unary_unary_rpc_method_handler(v) for k, v in methods.items()})

log = open('calls.log', 'w')
server = grpc.server(concurrent.futures.ThreadPoolExecutor(2),
                     [service('grpc.health.v1.Health', Check=check), service('shop.Orders', Create=create, Find=find, Late=late, Zipped=zipped, Large=large)])
server.add_secure_port('127.0.0.1:50052', grpc.ssl_server_credentials([(open('server.key', 'rb').read(), open('server.crt', 'rb').read())]))
server.add_insecure_port('0.0.0.0:50051')
server.start()
# It sends GOAWAY while calls are in flight, and lets them finish.
aging = grpc.server(concurrent.futures.ThreadPoolExecutor(8), [service('shop.Orders', Slow=slow)], options=[('grpc.max_connection_age_ms', 1000)])
aging.add_insecure_port('0.0.0.0:50053')
aging.start()
server.wait_for_termination()
END
cat >e.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 6s
  lab:
    nodes:
      web: {run: nginx -e stderr -c $tmp/nginx.conf, ready: {tcp: 8443, within: 60s}}
      rpc: {run: env -C $tmp /usr/bin/python3 server.py, ready: {tcp: 50053, within: 90s}}
  systems:
    - name: described
      workload:
        request: {http: {url: "https://127.0.0.1:8443/described", ca_file: ca.crt, token: {env: TOKEN}, headers: {Idempotency-Key: "\${id}"}}}
        set: {add: {command: "true"}, read: {command: "true"}, list: {command: "true", value: "([0-9]+)"}} # not used without a check
  observe:
    probes:
      - {name: echo, endpoints: web, timeout: 60s, http: {url: "https://127.0.0.1:8443/echo", insecure: true, token: {env: TOKEN}}}
    workloads:
END
# workload NAME SYSTEM NODE KEYS
workload()
{
	echo "      - {name: $1, system: $2, endpoints: $3, rate: 3/s, max_clients: 1, timeout: 30s, $4}" >>e.yaml
}
url=https://127.0.0.1:8443
auth='ca_file: ca.crt, token: {env: TOKEN}'
# shellcheck disable=SC2016 # chaos expands these variables
{
	workload gzip http web "url: '$url/gzip', $auth, ok: '^order', headers: {Accept-Encoding: gzip}"
	workload mtls http web "url: '$url/mtls?id=\${id}', $auth, cert_file: client.crt, key_file: client.key, ok: '^order \${id}',
	  headers: {Idempotency-Key: '\${uuid}', X-Api-Key: {file: api-key}}"
	workload h2 http web "url: $url/h2, $auth, http2: true"
	workload h2c http web 'url: "http://${ip}:8080/h2c", token: {env: TOKEN}, http2: true'
	workload large http web 'url: "http://${ip}:8080/large", token: {env: TOKEN}, http2: true'
	workload large-rpc grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Large'
	workload no-h2 http web "url: 'https://127.0.0.1:8444/', $auth, http2: true"
	workload insecure http web 'url: "https://${ip}:8443/", insecure: true, token: {env: TOKEN}'
	workload no-token http web "url: $url/, ca_file: ca.crt"
	workload wrong-body http web "url: $url/, $auth, ok: receipt"
	workload part-of-word http web "url: $url/, $auth, ok: rder"
	workload not-empty http web "url: $url/, $auth, ok: '^$'"
	workload expected http web "url: $url/busy, $auth, expect_status: [200, 429], ok: receipt"
	workload wrong-error http web "url: $url/busy, $auth, expect_status: [429], ok: receipt"
	workload retried http web "url: $url/busy/retried, $auth, headers: {Idempotency-Key: '\${id}'}, retry: {policy: immediate, attempts: 2}"
	workload late http web "url: $url/, $auth, at: 2s, for: 3s"
	workload unchecked described web 'check: none'
	workload untrusted http web "url: $url/, ca_file: client.crt"
	workload misnamed http web 'url: "https://${ip}:8443/", ca_file: ca.crt'
	workload early grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Missing'
	workload health grpc rpc 'url: "http://${ip}:50051"'
	workload tls grpc rpc 'url: "https://127.0.0.1:50052", ca_file: ca.crt'
	workload draining grpc rpc 'url: "http://${ip}:50051", message: {1: draining}'
	workload create grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Create, ok: created, headers: {tenant: "${workload}"},
	  message: {1: "c${client}", 2: 300, 3: {1: true}, 4: [1, 2], 5: 1.5}'
	workload find grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Find, message: CgF4'
	workload deadline grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Late'
	workload zipped grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Zipped, ok: createdcreated'
	workload goaway grpc rpc 'url: "http://${ip}:50053", method: shop.Orders/Slow'
	workload absent grpc rpc 'url: "http://${ip}:50051", method: shop.Orders/Find, expect_status: [OK, NOT_FOUND]'
}
sed -i 's/^\t/        /' e.yaml
"$CHAOS" run e.yaml --out run >out 2>&1
is "the run completes, and some of its workloads fail" 1 $? || diag "$(cat out)"

# results WORKLOAD: the distinct results of the requests that were sent.
results()
{
	jq -rs --arg w "$1" 'map(select(.type == "op" and .workload == $w and .invoke_ns) | .error // "ok") | unique | join("; ")' run/events.jsonl
}
# seen PATH COLUMNS: these columns of nginx's log, for each request of a client.
seen()
{
	awk -v path="$1" '$1 == path' access.log | cut -d' ' -f"$2"
}

for name in mtls h2 h2c large large-rpc insecure expected late unchecked health tls create zipped goaway absent; do
	is "$name succeeds" ok "$(results $name)"
done
is "a server without HTTP/2 is an error" "the server does not support HTTP/2" "$(results no-h2)"
is "another CA is not trusted" "the server's certificate is not trusted; check \`ca_file\` and the host name" "$(results untrusted)"
# Only OpenSSL tells the two apart.
if grep -qa 'Mbed TLS\|mbedTLS' "$CHAOS"; then
	skip "the certificate is for another name" "this binary has Mbed TLS"
else
	is "the certificate is for another name" "the server's certificate is for another host name or address" "$(results misnamed)"
fi
is "a response that precedes the request's body is the outcome" "gRPC status UNIMPLEMENTED: Method not found!" "$(results early)"
like "the finding names the gRPC status" 'early ever succeeded; the most common error was: gRPC status UNIMPLEMENTED\.' \
	"$(jq -r '.finding_details[].text' run/summary.json)"
is "a compressed body is decompressed" ok "$(results gzip)"
is "the server needs the token" "status 401" "$(results no-token)"
is "the body is checked" "the body does not match \`ok\`" "$(results wrong-body)"
is "so is that of an error, if no success is expected" "the body does not match \`ok\`" "$(results wrong-error)"
is "a word matches only as a whole" "the body does not match \`ok\`" "$(results part-of-word)"
is "the end of its last line is no empty body" "the body does not match \`ok\`" "$(results not-empty)"
like "the finding counts wrong bodies" '[0-9]+ responses had an expected status and a wrong body' "$(jq -r '.finding_details[].text' run/summary.json)"
is "a service that is not serving fails its health check" "the health check does not report SERVING" "$(results draining)"
is "the gRPC status is the outcome" "gRPC status NOT_FOUND: no such order" "$(results find)"
is "a prompt DEADLINE_EXCEEDED is a response, not a timeout" error_response \
	"$(jq -rs 'map(select(.type == "op" and .workload == "deadline" and .status).cause) | unique | join(" ")' run/events.jsonl)"
is "the gRPC server gets the message and the metadata" "0a02633010ac021a0208012001200229000000000000f83f create" "$(sort -u calls.log)"

# The first line of each path is the readiness check, which has no headers.
is "nginx sees the client certificate and the header from a file" "CN=client $(cat api-key)" "$(seen /mtls 4,6 | grep -v ' -$' | sort -u)"
is "each request has a UUID of its own" "" "$(seen /mtls 5,6 | grep -v ' -$' | cut -d' ' -f1 | sort | uniq -c |
	grep -vE '^ *1 [0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$')"
is "a retry has the id of its operation" 2 "$(seen /busy/retried 5 | grep -vx -- - | sort | uniq -c | awk '{print $1}' | sort -n | tail -1)"
is "the operations of a custom system have different ids" 1 "$(seen /described 5 | sort | uniq -c | awk '{print $1}' | sort -u)"
for name in h2 h2c; do
	is "$name uses HTTP/2" HTTP/2.0 "$(seen /$name 2 | sort -u)"
	is "$name keeps its connection" 1 "$(jq -s --arg w $name 'map(select(.type == "op" and .workload == $w and .conn)) | length' run/events.jsonl)"
done
is "a workload runs only from \`at\` and for \`for\`" true \
	"$(jq -s 'map(select(.type == "op" and .workload == "late").intended_ns) | min >= 2e9 and max < 5e9' run/events.jsonl)"
like "the server has repeated the token" 'Bearer \*+' "$(jq -r 'select(.type == "probe").error' run/events.jsonl)"
is "no secret is in the run directory or the output, nor a part of one" "" \
	"$(grep -rlF -e "${TOKEN:0:6}" -e "$(cat api-key)" -e "$(sed -n 2p client.key)" run out)"

# The requests that were sent during the partition time out, whatever the load of the host.
sed '/^  systems:/,$d' e.yaml >cut.yaml
cat >>cut.yaml <<'END'
  faults: [{at: 2s, for: 3s, partition: {halves: [web, rpc]}}]
  observe:
    workloads:
      - {name: h2, system: http, endpoints: rpc, url: "http://web:8080/", http2: true, expect_status: 401, rate: 3/s, max_clients: 1, timeout: 500ms}
      - {name: rpc, system: grpc, endpoints: web, url: "http://rpc:50051", rate: 3/s, max_clients: 1, timeout: 500ms}
END
"$CHAOS" run cut.yaml --out cut >out 2>&1
for name in h2 rpc; do
	is "$name opens a new connection after a timeout" true "$(jq -s --arg w $name '
		map(select(.type == "op" and .workload == $w and .invoke_ns)) |
		[range(1; length) as $i | select(.[$i - 1] | .cause == "timeout" and (.status | not)) | .[$i].conn] | length > 0 and all' cut/events.jsonl)" ||
		diag "$(cat out)"
done
finish
