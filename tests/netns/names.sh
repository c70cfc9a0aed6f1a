#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# Clients find their servers without `endpoints`, by name and by ${NAME.ip}. A lab has `env` and `depends_on`.
. "$(dirname "$0")/../lib/tap.sh"
command -v python3 >/dev/null || skip_all "no python3"
# shellcheck source=tests/netns/tools/pair.sh
. "$(dirname "$0")/tools/pair.sh"

# served RUN WORKLOAD: succeeds if a request of the workload has succeeded.
served()
{
	jq -se --arg w "$2" 'any(.type == "op" and .workload == $w and .outcome == "ok")' "$tmp/$1/events.jsonl"
}
probed()
{
	jq -se 'any(.type == "probe" and .good)' "$tmp/$1/events.jsonl"
}

# `app` fails at once unless `db` is listening, which takes a while.
cat >"$tmp/lab.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  lab:
    nodes:
      app:
        depends_on: [db]
        env: {DB: db, OWN: "${node}", TZ: lab, LD_PRELOAD: libm.so.6}
        run: >-
          bash -ec 'exec 3<>/dev/tcp/$DB/7000; echo "$OWN $TZ" >seen.log; getent hosts other >other.log; echo "$LD_PRELOAD" >preload.log; exec python3 -m http.server 8080'
        ready: {http: "http://app:8080/", within: 120s}
      db:
        run: >-
          sh -c 'sleep 0.5; exec socat TCP-LISTEN:7000,fork,reuseaddr EXEC:cat'
        ready: {tcp: 7000, within: 120s}
  faults: [{name: skew, at: 9m, to: app, clock: 1h}]
  observe:
    probes: [{name: up, http: "http://${app.ip}:8080/", timeout: 30s}]
    workloads: [{name: visit, system: http, url: "http://app:8080/", rate: 3/s, timeout: 30s}]
EOF
hosts=$(cat /etc/hosts)
# A developer's own lines for the same names must not lead the clients astray.
printf '127.0.0.1 localhost\n127.0.0.1\tAPP other db # web\n::1 web\n127.0.0.1 unnamed\n' >"$tmp/hosts"
# shellcheck disable=SC2016
own_hosts=(unshare -m sh -c 'mount --bind "$0" /etc/hosts; exec "$@"' "$tmp/hosts")
TZ=UTC "${own_hosts[@]}" "$CHAOS" run "$tmp/lab.yaml" --out "$tmp/lab" >"$tmp/fault" 2>&1 &
fault=$!
check "clients run in a node of their own" wait_until 120 served lab visit || diag "$(cat "$tmp/fault")"
check "so does a probe of a node" wait_until 60 probed lab
is "a node starts after the one it depends on, finds it by name, and has its variables" "app lab" \
	"$(cat "$tmp/lab/nodes/app/seen.log")"
like "other names of a line still resolve" '^127.0.0.1 +other$' "$(cat "$tmp/lab/nodes/app/other.log")"
like "its LD_PRELOAD is kept beside that of a clock fault" '^libm.so.6:/' "$(cat "$tmp/lab/nodes/app/preload.log")"
is "the names of this machine are unchanged" "$hosts" "$(cat /etc/hosts)"
heal

ip netns exec "$B" python3 -m http.server -d "$tmp/lab" 8080 >/dev/null 2>&1 &
bg+=($!)
check "a server outside a lab" wait_until 120 ip netns exec "$A" bash -c 'exec 2>&- 3<>/dev/tcp/192.0.2.2/8080'
C=pc$$
pair_cleanup()
{
	ip netns del "$C"
}
add_netns "$C"
ip -n "$C" addr add 198.51.100.9/24 dev lo
cat >"$tmp/host.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {web: "netns:$B", address: 192.0.2.2, unnamed: 192.0.2.7, replicas: ["netns:$B", "netns:$C"]}
  faults: [{name: act, at: 1s, to: web, command: {run: "readlink /proc/self/ns/mnt >$tmp/mnt", sh: true}}]
  observe:
    probes: [{name: lookup, command: getent hosts unnamed, ok: 192.0.2.7, every: 1s, timeout: 30s}]
    workloads:
      - {name: name, system: http, url: "http://web:8080/", rate: 3/s, timeout: 30s}
      - {name: replicas, system: http, url: "http://replicas:8080/", rate: 3/s, timeout: 30s}
      - {name: ip, system: http, url: "http://\${web.ip}:8080/", rate: 3/s, timeout: 30s}
      - {name: cidr, system: http, url: "http://\${address.ip}:8080/", rate: 3/s, timeout: 30s}
EOF
ip netns exec "$A" "${own_hosts[@]}" "$CHAOS" run - --out "$tmp/host" <"$tmp/host.yaml" >"$tmp/fault" 2>&1 &
fault=$!
for workload in name replicas ip cidr; do
	check "clients on this machine reach an endpoint by $workload" wait_until 60 served host $workload ||
		diag "$(cat "$tmp/fault")"
done
check "a command resolves a name that no URL has" wait_until 60 probed host
wait_until 60 test -s "$tmp/mnt"
is "an action that needs no name sees the mounts of chaos" "$(readlink "/proc/$fault/ns/mnt" || echo "chaos has exited")" "$(cat "$tmp/mnt")"
heal

# This run enters no namespace, and so needs the fewest privileges.
cat >"$tmp/address.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 10m
  endpoints: {web: 192.0.2.2}
  observe: {workloads: [{name: name, system: http, url: "http://web:8080/", rate: 3/s, timeout: 30s}]}
EOF
ip netns exec "$A" "$CHAOS" run "$tmp/address.yaml" --out "$tmp/address" >"$tmp/fault" 2>&1 &
fault=$!
check "a name resolves if all endpoints are addresses" wait_until 60 served address name || diag "$(cat "$tmp/fault")"
heal
sed -i 's|address: 192.0.2.2|address: 192.0.2.0/24|' "$tmp/host.yaml"
like "a network is not an address" 'address.ip.*no single address' \
	"$(ip netns exec "$A" "$CHAOS" run "$tmp/host.yaml" --out "$tmp/range" 2>&1)"
finish
