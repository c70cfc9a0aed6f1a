#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 2
#
# A Compose project of a web service, Redis and PostgreSQL: the file that `chaos init` writes fails a service that never
# reconnects, and passes one that does.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in podman-compose python3 curl redis-server pg_config; do
	command -v "$program" >/dev/null || skip_all "no $program"
done
[ -x /usr/lib/cni/dnsname ] || skip_all "containers have no name server here"
[ "${CHAOS_OWN_NET-}" ] || CHAOS_OWN_NET=1 exec unshare --net "$0" "$@"
ip link set lo up
# shellcheck source=tests/netns/tools/podman.sh
. "$tap_root/tests/netns/tools/podman.sh"
# shellcheck source=tests/netns/tools/compose.sh
. "$tap_root/tests/netns/tools/compose.sh"

check "an image" import_host_image
cp "$tap_root/tests/netns/tools/shop.py" "$tmp"
bin=$(pg_config --bindir)
cat >"$tmp/db.sh" <<EOF
$bin/initdb -N -A trust /tmp/db && echo 'host all all all trust' >>/tmp/db/pg_hba.conf &&
	exec $bin/postgres -D /tmp/db -h '*' -k /tmp
EOF
web='exec /usr/bin/python3 /shop.py redis=cache postgres=db'
echo "$web" >"$tmp/web.sh"
cat >"$tmp/compose.yaml" <<'EOF'
services:
  web: &service
    image: localhost/host
    volumes: ["/usr:/usr:ro", "./shop.py:/shop.py:ro", "./web.sh:/web.sh:ro", "./db.sh:/db.sh:ro"]
    command: sh /web.sh
    ports: ["8000:8080"]
  cache: {<<: *service, ports: [], command: "redis-server --protected-mode no --dir /tmp"}
  db: {<<: *service, ports: [], user: postgres, command: sh /db.sh}
EOF
out=$(compose -p "shop$$" up -d 2>&1)
is "the project starts" 0 $? || diag "$out"
check "users are served" wait_until 240 curl -sf http://localhost:8000/ ||
	diag "$(inside "'$tmp/podman' ps -a; for s in web db cache; do '$tmp/podman' logs shop$$_\${s}_1; done" 2>&1)"

# faults_of FILE: the names of its faults, sorted.
faults_of()
{
	"$CHAOS" check --json "$1" | jq -r '[.[0].faults[].fault] | sort | join(" ")'
}
"$CHAOS" init --url http://localhost:8000/ >"$tmp/url.yaml"
is "the calls behind a published port" "cache-down cache-idle cache-reset db-down db-idle db-reset" "$(faults_of "$tmp/url.yaml")"
"$CHAOS" init "compose:shop$$/*" >"$tmp/first.yaml"
is "the same without a URL" "cache-down cache-idle cache-reset db-down db-idle db-reset" "$(faults_of "$tmp/first.yaml")"
diag "$(cat "$tmp/first.yaml")"
like "a service's name is explained" "did you mean .*compose:shop$$/db" "$("$CHAOS" inject loss 1 --to db 2>&1)"

out=$("$CHAOS" inject delay 200ms --to "compose:shop$$/db" -- curl -sf http://localhost:8000/ 2>&1)
is "a command runs under a fault on a service" 0 $? || diag "$out"

cat >"$tmp/inside.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 2s
  endpoints: {client: compose:shop$$/cache}
  observe: {workloads: [{name: w, system: http, endpoints: client, url: "http://web:8080/", rate: 3/s, timeout: 30s}]}
EOF
out=$("$CHAOS" run "$tmp/inside.yaml" --out "$tmp/inside" 2>&1)
is "a name resolves as in the client's container" true \
	"$(jq -s 'any(.type == "op" and .outcome == "ok")' "$tmp/inside/events.jsonl")" || diag "$out"

out=$("$CHAOS" run "$tmp/first.yaml" --out "$tmp/bug" 2>&1)
is "a service that never reconnects fails" fail "$(jq -r .verdict "$tmp/bug/summary.json")"
diag "$out"

echo "$web --reconnect" >"$tmp/web.sh"
inside "'$tmp/podman' restart -t 0 shop$$_web_1" >/dev/null
check "the cured service is up" wait_until 120 curl -sf http://localhost:8000/
out=$("$CHAOS" run "$tmp/first.yaml" --out "$tmp/cure" 2>&1)
is "... and passes the same file" pass "$(jq -r .verdict "$tmp/cure/summary.json")"
diag "$out"
finish
