#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# The syntax of tc, pumba, Toxiproxy, Compose, kubectl and k6 is refused, with a suggestion that works.
#
# A row is CONTEXT | WRONG | FORM. With WRONG in place of the @ in CONTEXT, chaos must exit with status 2 and show FORM in
# backquotes. With FORM in its place, chaos must accept the input.
# shellcheck disable=SC2016 # backquotes and ${...} are for chaos
. "$(dirname "$0")/../safety/lib.sh"
# The forms name containers and pods, which must not match those of other tests.
private_host "$@"
pair_cleanup()
{
	umount -l "$work/proc" && rmdir "$work/proc" "$work"
}
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"
cd "$tmp" || exit 2
set -f
export NAME=secret

# rows FUNCTION: tries each row of standard input. FUNCTION INPUT runs chaos; with a second argument, without any effect.
rows()
{
	local line context wrong form out status

	while read -r line; do
		context=${line%% | *} form=${line##* | } wrong=${line#* | } wrong=${wrong% | *}
		out=$("$1" "${context/@/"$wrong"}" 2>&1 </dev/null)
		status=$?
		if [[ $status != 2 || $out != *"\`$form\`"* ]]; then
			fail "$1: $wrong" "expected status 2 and \`$form\`, found $status: $out"
		elif ! out=$("$1" "${context/@/"$form"}" harmless 2>&1 </dev/null); then
			fail "$1: $wrong" "\`$form\` does not work: $out"
		else
			pass "$1: $wrong"
		fi
	done
}

# check_file SPEC: checks an experiment. What its selectors name need not exist here, so that error is accepted.
check_file()
{
	local out status

	printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec: {duration: 60s, %s}\n' "$1" >FILE
	out=$("$CHAOS" check FILE 2>&1)
	status=$?
	echo "$out"
	[[ $status == 0 || (${2-} && $out =~ $absent) ]] || return $status
}
absent='no running (container|pod)|no such pod|no pod here|no interface|no process|does not resolve'
lab='lab: {nodes: {web: {}, db: {}}}'
clients='observe: {workloads: [{name: w, system: http, url: "http://web/"}]}'

guard='guard: [{when: "requests.failed > 5", then: abort}]'
like "a guard without a source of data is refused" "no workloads" "$(check_file "$lab, $guard")"
like "so is one whose data come too late" "read only at the end" \
	"$(check_file "$lab, $guard, observe: {workloads: [{name: w, command: make, results: out.xml}]}")"

fault() { check_file "$lab, faults: [{$1}]" "${2-}"; }
rows fault <<'EOF'
at: 1s, to: db, loss: 1%, @ | duration: 10s | for: 10s
to: db, loss: 1%, @ | start: 5s | at: 5s
at: 1s, for: 1s, to: db, loss: 1%, @ | interval: 10s | every: 10s
at: 1s, for: 1s, every: 5s, to: db, loss: 1%, @ | count: 3 | times: 3
at: 1s, loss: 1%, @ | target: db | to: db
at: 1s, loss: 1%, @ | source: web | from: web
at: 1s, to: db, loss: 1%, @ | stream: downstream | direction: both
at: 1s, to: db, @ | type: latency | delay: 100ms
at: 1s, to: db, @ | latency: 100ms | delay: 100ms
at: 1s, to: db, @ | delay: 100ms, jitter: 20ms | delay: {latency: 100ms, jitter: 20ms}
at: 1s, to: db, @ | drop: 5% | loss: 5%
at: 1s, to: db, @ | bandwidth: 1mbit | rate: 1mbit
at: 1s, @ | timeout: 0 | partition: {isolate: db}
at: 1s, to: db, @ | reset_peer: {} | reset: true
at: 1s, to: db, reset: true, @ | limit_data: 1000 | match: {after: 64kb}
at: 1s, to: db, delay: 1s, @ | toxicity: 0.5 | match: {connections: 50%}
at: 1s, to: db, delay: 1s, @ | port: 5432 | match: {ports: [5432]}
at: 1s, to: db, delay: 1s, @ | http: POST | match: {http: POST}
at: 1s, to: db, delay: 1s, @ | protocol: tcp | match: {proto: tcp}
at: 1s, for: 1s, to: db, @ | stop: true | kill: true
at: 1s, to: db, delay: {@} | time: 100 | latency: 100ms
at: 1s, to: db, delay: {latency: 1s, @} | variation: 20 | jitter: 20ms
at: 1s, to: db, loss: {@} | percent: 5 | probability: 5%
at: 1s, to: db, rate: {@} | rate: 1mbit | bandwidth: 1mbit
at: 1s, to: db, rate: {bandwidth: 1mbit, @} | buffer: 16kb | burst: 16kb
at: 1s, to: db, rate: {bandwidth: 1mbit, @} | limit: 1000 | queue: 64kb
at: 1s, partition: @ | [web, db] | {halves: [[web], [db]]}
at: 1s, @ | from: db, to: web, partition: {isolate: db} | partition: {simplex: {from: db, to: web}}
at: 1s, partition: @ | true | {isolate: db}
at: 1s, partition: {@} | between: [web, db] | halves: [[web], [db]]
at: 1s, partition: {@} | from: web, to: db | simplex: {from: web, to: db}
at: 1s, to: db, loss: 1%, match: @ | 5432 | {ports: [5432]}
at: 1s, to: db, reset: true, match: {@} | path: /api | http: GET /api/*
EOF

node() { check_file "lab: {nodes: {db: {}, web: {${1//redis-server/true}}}}" "${2-}"; }
rows node <<'EOF'
@ | command: redis-server | run: redis-server --port 6379
@ | image: redis | run: redis-server --port 6379
@ | environment: {PORT: 80} | env: {PORT: 8080}
env: @ | [PORT=8080] | {PORT: 8080}
@ | healthcheck: {test: ping} | ready: {tcp: 6379}
@ | links: [db] | depends_on: [db]
@ | depends_on: {db: {condition: service_healthy}} | depends_on: [db]
@ | volumes: [./a:/a] | files: {app.conf: text}
ready: @ | 6379 | {tcp: 6379}
ready: {@} | tcpSocket: {port: 6379} | tcp: 6379
ready: {tcp: 1, @} | start_period: 30s | within: 30s
EOF

spec() { check_file "$1" "${2-}"; }
rows spec <<EOF
@ | services: {db: {}} | lab: {nodes: {db: {}}}
lab: {@} | services: {db: {}} | nodes: {db: {}}
@ | proxies: [redis] | endpoints: {cache: container:redis}
$lab, @ | toxics: [] | faults: [{at: 1s, to: db, delay: 100ms}]
$lab, @ | workloads: [] | observe: {workloads: [{name: users, system: http, url: http://web/}]}
$lab, $clients, @ | thresholds: [] | expect: [requests.error_rate < 1%]
$lab, $clients, expect: [@ < 1s] | latency.p99 | latency.intended.p99
$lab, $clients, expect: [@ < 1%] | http_req_failed | requests.error_rate
$lab, $clients, expect: [@ < 1s] | downtime | availability.outage
$lab, $clients, faults: [{at: 9s, for: 1s, to: web, loss: 1%}], expect: [@ < 1s] | MTTR | recovery.time
$lab, observe: {probes: [{name: p, http: @}]} | http://\${web.ip}:8080/ | "http://\${web.ip}:8080/"
$lab, observe: {probes: [{name: p, @}]} | url: http://web/ | http: http://web:8080/health
$lab, observe: {probes: [{name: p, http: http://web/, @}]} | periodSeconds: 1 | every: 1s
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, @}]} | vus: 10 | clients: 10
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, @}]} | rps: 10 | rate: 10/s
$lab, observe: {workloads: [{name: w, system: redis, check: set, @}]} | server: db | target: db
$lab, observe: {workloads: [{name: w, system: kafka, check: set, target: db, @}]} | replication_factor: 3 | replicas: 3
$lab, observe: {workloads: [{name: w, system: kafka, check: set, target: db, @}]} | min.insync.replicas: 2 | topic_config: {min.insync.replicas: 2}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, @}]} | headers: {Authorization: Bearer \$PATH} | token: {env: PATH}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, @}]} | headers: {Authorization: "Bearer {env: NAME}"} | token: {env: NAME}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, token: @}]} | \$NAME | {env: NAME}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, token: @}]} | "user-\${key}" | {env: NAME}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, @}]} | headers: {Authorization: "Bearer \${PATH}"} | token: {env: PATH}
$lab, observe: {probes: [{name: p, http: {url: http://web/, headers: {@}}}]} | X-Key: \$PATH | X-Key: {env: PATH}
$lab, observe: {workloads: [{name: w, system: http, url: http://web/, body: @}]} | {id: 1} | '{"id": 1}'
$lab, observe: {probes: [{name: p, http: {url: http://web/, body: @}}]} | {id: 1} | '{"id": 1}'
$lab, observe: {workloads: [{name: w, command: @}]} | CURE=1 true | env CURE=1 true
$lab, observe: {workloads: [{name: w, @}]} | command: pytest, env: {A: b} | command: env NAME=VALUE pytest
$lab, invariants: [{name: i, http: http://web/, expect: 0, @}] | json: .count | value: '"count": *([0-9]+)'
endpoints: {a: @} | web | container:web
endpoints: {a: @} | shop/web | compose:shop/web
endpoints: {a: @} | db.invalid:5432 | host:db.invalid#5432
endpoints: {a: @} | compose:shop/db:5432 | compose:shop/db#5432
endpoints: {a: @} | pod/web | pod:web
endpoints: {a: @} | deployment/web | pods:app=web
endpoints: {a: @} | docker:web | container:web
endpoints: {a: {@}} | compose: shop/web | container: {compose: shop/web}
endpoints: {a: {@}} | ip: 10.0.0.7 | cidr: 10.0.0.7
endpoints: {a: {@}} | labelSelectors: {app: web} | pods: {namespace: shop, labels: {app: web}}
endpoints: {a: {pods: {@}}} | matchLabels: {app: web} | labels: {app: web}
EOF

server=srv port=7000
cp "$(command -v socat)" "$server"
nsenter --net="/run/netns/$A" "./$server" "TCP-LISTEN:$port,fork" EXEC:cat &
pid=$!
bg+=("$pid")
check "a server listens" wait_until 60 echoes "$A" 127.0.0.1 "$port"

# beside_server SPEC: checks an experiment in the namespace of that server.
beside_server()
{
	printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec: {duration: 60s, %s}\n' "$1" >FILE
	nsenter --net="/run/netns/$A" "$CHAOS" check FILE
}
cut='faults: [{at: 1s, partition: {halves: [a, b]}}]'
rows beside_server <<EOF
endpoints: {a: @, b: netns:$B}, $cut | 127.0.0.1:$port | tree:$pid#$port
endpoints: {a: @, b: netns:$B}, $cut | host:localhost#$port | tree:$pid#$port
endpoints: {a: @}, faults: [{at: 1s, from: a, loss: 1%}] | "[::1]:$port" | tree:$pid#$port
EOF
like "a loopback address is refused with its position" "^chaos: FILE:3:38: " "$(beside_server "endpoints: {a: 127.0.0.0/8, b: pid:$pid}, $cut" 2>&1)"
many=$(seq -s ', ' -f "netns:$B#%g" 65)
like "too many ports" "more than 64 different ports" "$(check_file "endpoints: {a: [${many//$B/$A}], b: [$many]}, $cut" 2>&1)"
check "another loopback address is accepted" beside_server "endpoints: {a: 127.0.0.2:$port, b: pid:$pid}, $cut"
check "so is a prefix that includes other addresses" beside_server "endpoints: {a: 0.0.0.0/0#$port, b: pid:$pid}, $cut"
check "so is 127.0.0.1 outside the faults" beside_server "endpoints: {a: netns:$B, b: pid:$pid, c: 127.0.0.1:$port}, $cut"

# A suggested form of `check` is run, and one of `inject` with --dry-run. Of other commands, only the options are parsed.
# shellcheck disable=SC2086 # the input is split into arguments
command_line()
{
	local out status last=${2:+--help}

	[[ $1 != *inject* ]] || last=--dry-run
	[[ $1 != *"chaos check"* || ! ${2-} ]] || last=''
	out=$(nsenter --net="/run/netns/$A" "$CHAOS" ${1#chaos } $last 2>&1)
	status=$?
	echo "$out"
	[[ $status == 0 || (${2-} && $out =~ $absent) ]] || return $status
}
check_file "$lab" >/dev/null
echo 'services: {web: {image: nginx}}' >compose.yaml
like "a run that is refused announces no report" "exists already" "$(command_line "run FILE -o . --listen 0" | grep -m 1 'exists already\|report is at')"
rows command_line <<EOF
@ | validate FILE | chaos check FILE
@ | list | chaos status
@ | ps | chaos targets
@ | apply -f FILE | chaos run FILE
@ | delete | chaos stop
@ | cleanup | chaos clear
@ | version | chaos --version
@ | first.yaml | chaos run first.yaml
@ | netem --duration 1m delay web | chaos inject delay 100ms --to container:db
@ | run -f FILE | chaos run FILE
@ | check --filename=FILE | chaos check FILE
@ | run --dry-run FILE | chaos check FILE
@ | check compose.yaml | chaos init
@ | init -f compose.yaml | chaos init
init @ | --url localhost:8080 | --url http://localhost:8080
init @ | --url grpc://localhost:50051/shop.Orders/Create | --url grpc://localhost:50051
run FILE @ | -n shop | --namespace shop
status @ | -o json | --json
status @ | --jsno | --json
targets @ | $server | comm:$server
inject @ --to netns:$B | latency 100ms | delay 100ms 20ms
inject @ --to netns:$B | netem delay 100ms | delay 100ms
inject @ --to netns:$B | delay --time 100 | delay 100ms
inject @ --to netns:$B | loss --percent 5 | loss 5%
inject @ --to netns:$B | loss-gemodel | loss gemodel 1% 30%
inject @ --to netns:$B | tbf | rate 1mbit
inject @ --to netns:$B | limit_data | reset --after 64kb
inject @ --to netns:$B | timeout | partition
inject delay 1ms @ | dev eth0 | --from interface:eth0
inject delay 1ms @ | --interface eth0 | --from interface:eth0
inject delay 1ms @ | mydb | --to container:mydb
inject delay 1ms @ | --target db | --to container:db
inject delay 1ms @ | -l app=web | --to pods:shop/app=web
inject delay 1ms --to netns:$B @ | -d 30s | --for 30s
inject delay 1ms --to netns:$B @ | --interval 10s | --every 10s --for 2s
inject delay 1ms --to netns:$B @ | --toxicity 0.5 | --connections 50%
inject delay 1ms --to netns:$B @ | --downstream | --direction from
inject delay 1ms --to netns:$B @ | --egress-port 5432 | --port 5432
inject delay 1ms --to @ | localhost:$port | tree:$pid#$port
inject delay 1ms --to @ | :$port | tree:$pid#$port
inject delay 1ms --to @ | 127.0.0.1:$port | tree:$pid#$port
inject delay 1ms --from @ | 127.0.0.1:$port | tree:$pid#$port
inject delay 1ms --from netns:$B --to @ | redis://user:secret@192.0.2.9:6379/0 | 192.0.2.9:6379
inject delay 1ms --to @ | localhost:1 | comm:NAME#1
inject delay 1ms --to @ | $B | netns:$B
inject delay 1ms --to @ | $server:$port | comm:$server#$port
inject delay 1ms --to @ | app=web | container:app=web
inject delay 1ms --to @ | deployment:web | pods:shop/app=web
EOF

out=$(setpriv --bounding-set -all "$CHAOS" watch --once 2>&1)
like "watch without privileges says so" "^2 .*missing privileges" "$? $out"
finish
