#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 240
# cpus: 1
#
# Healthy etcd, Redis, PostgreSQL and nginx without any fault: the verdict is pass, and no finding reports a problem.
# If the record shows that the host has stalled, the findings and failures that report this are right.
# RUNS=100 does more than one run of each; PARALLEL=2 runs fewer in parallel.
# shellcheck disable=SC2016 # ${...} is for chaos
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../lib/stalls.sh"
: "${RUNS:=4}" "${PARALLEL:=4}"
systems=(etcd redis postgres nginx)
tmp=$O/test-runs/healthy
rm -rf "$tmp"
mkdir -p "$tmp" || exit 1

# Findings that do not report a problem.
benign='^(To measure staleness, |No acknowledged write was lost: |No split brain|Replicas refused |Check [a-z-]+ passed: |[0-9,]+ writes? took effect)'
# The IDs of the findings that a stall causes.
stall_findings='^(availability|requests|leader\.(none|unresponsive|failover)|split_brain\.claims|reads\.staleness|run\.(inconclusive|before_start))'

cat >"$tmp/etcd" <<'END'
  lab:
    nodes:
      n1: &etcd
        run:
          - >-
            etcd --name ${node} --data-dir ${dir}/data
            --listen-peer-urls http://${ip}:2380 --initial-advertise-peer-urls http://${ip}:2380
            --listen-client-urls http://${ip}:2379 --advertise-client-urls http://${ip}:2379
            --initial-cluster n1=http://${n1.ip}:2380,n2=http://${n2.ip}:2380,n3=http://${n3.ip}:2380
        ready: {tcp: 2379, within: 60s}
        needs: {etcd: etcd-server}
      n2: *etcd
      n3: *etcd
  observe:
    traffic: {}
    roles: [{resource: etcd, system: etcd, endpoints: [n1, n2, n3]}]
    workloads:
      - {name: set, system: etcd, check: set, endpoints: [n1, n2, n3], clients: 3, max_clients: 24, rate: 60/s, timeout: 3s}
      - {name: cas, system: etcd, check: cas, endpoints: [n1, n2, n3], clients: 3, max_clients: 24, rate: 30/s, timeout: 3s}
      - {name: lock, system: etcd, check: lock, endpoints: [n1, n2, n3], clients: 3, max_clients: 24, rate: 15/s, timeout: 3s}
END
cat >"$tmp/redis" <<'END'
  lab:
    nodes:
      n1:
        run: ["redis-server --bind ${ip} --port 6379 --protected-mode no --save ''"]
        ready: {tcp: 6379, within: 60s}
        needs: &needs {redis-server: redis-server}
      n2:
        run: ["redis-server --bind ${ip} --port 6379 --protected-mode no --save '' --replicaof ${n1.ip} 6379"]
        ready: {tcp: 6379, within: 60s}
        needs: *needs
  observe:
    traffic: {}
    roles: [{resource: redis, system: redis, endpoints: [n1, n2]}]
    workloads:
      - {name: set, system: redis, check: set, endpoints: n1, clients: 3, max_clients: 24, rate: 100/s, timeout: 3s}
      - {name: register, system: redis, check: register, endpoints: n1, clients: 3, max_clients: 24, rate: 50/s, timeout: 3s}
      - {name: queue, system: redis, check: queue, endpoints: n1, clients: 3, max_clients: 24, rate: 50/s, timeout: 3s}
      - {name: counter, system: redis, check: counter, endpoints: n1, clients: 3, max_clients: 24, rate: 50/s, timeout: 3s}
END
cat >"$tmp/postgres" <<'END'
  lab:
    nodes:
      n1:
        user: postgres
        files:
          pg_hba.conf: |
            host all all 0.0.0.0/0 trust
          postgresql.conf: |
            listen_addresses = '*'
            unix_socket_directories = ''
            hba_file = '${dir}/pg_hba.conf'
            shared_buffers = 16MB
            fsync = off
        run:
          - >-
            sh -c '/usr/lib/postgresql/15/bin/initdb -D data -U postgres --no-sync --locale=C -E UTF8 >initdb.log 2>&1 &&
            exec /usr/lib/postgresql/15/bin/postgres -D data -c config_file=${dir}/postgresql.conf'
        ready: {tcp: 5432, within: 60s}
        needs: {/usr/lib/postgresql/15/bin/postgres: postgresql-15}
  observe:
    traffic: {}
    roles: [{resource: postgres, system: postgres, user: postgres, endpoints: n1}]
    workloads:
      - {name: set, system: postgres, user: postgres, check: set, endpoints: n1, clients: 3, max_clients: 24, rate: 60/s, timeout: 3s}
      - {name: queue, system: postgres, user: postgres, check: queue, endpoints: n1, clients: 3, max_clients: 24, rate: 30/s, timeout: 3s}
      - {name: register, system: postgres, user: postgres, check: register, endpoints: n1, clients: 3, max_clients: 24, rate: 30/s, timeout: 3s}
END
cat >"$tmp/nginx" <<'END'
  lab:
    nodes:
      server:
        files:
          nginx.conf: |
            daemon off;
            user root;
            worker_processes 1;
            pid ${dir}/nginx.pid;
            error_log stderr crit;
            events { worker_connections 1024; }
            http {
              access_log off;
              server { listen ${ip}:80; location / { return 200 "here\n"; } }
            }
        run: ["nginx -e stderr -p ${dir} -c ${dir}/nginx.conf"]
        ready: {tcp: 80, within: 60s}
        needs: {nginx: nginx-light}
      app: {}
  observe:
    traffic: {}
    workloads:
      - {name: web, system: http, url: "http://${server.ip}/", target: server, endpoints: app, clients: 20, rate: 200/s}
END

for system in "${systems[@]}"; do
	cat - "$tmp/$system" >"$tmp/$system.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: healthy-$system}
spec:
  duration: 8s
END
done

for ((i = 0; i < RUNS; i++)); do
	[ "$(jobs -rp | wc -l)" -lt "$PARALLEL" ] || wait -n
	system=${systems[i % ${#systems[@]}]}
	"$CHAOS" run --out "$tmp/$i-$system" "$tmp/$system.yaml" >"$tmp/$i-$system.out" 2>&1 </dev/null &
done
wait
# was_slow DIR: succeeds if a server took more than 0.25 s to respond to a client, or 0.1 s to a role probe.
was_slow()
{
	jq -ne 'any(inputs; .type == "op" and .t_ns - .intended_ns > 25e7 or
		.type == "role" and (.cause == "timeout" or .recv_ns - .send_ns > 1e8))' "$1/events.jsonl" >/dev/null
}

# select_problems RUN FILTER
select_problems()
{
	jq -r --arg benign "$benign" --arg stall_findings "$stall_findings" "$2" "$tmp/$1/summary.json" 2>&1
}

for ((i = 0; i < RUNS; i++)); do
	run=$i-${systems[i % ${#systems[@]}]}
	problems=$(select_problems "$run" '(.verdict | select(. != "pass")), (.findings[] | select(test($benign) | not))')
	if [ -n "$problems" ] && { was_slow "$tmp/$run" || was_stalled "$tmp/$run"; }; then
		flaky "$run: the host has stalled: ${problems%%$'\n'*}"
		problems=$(select_problems "$run" '(.verdict_reasons[] | select(test("^(availability|requests)|was not sampled for") | not)),
			(.finding_details[] | select(.id | test($stall_findings) | not).text | select(test($benign) | not))')
	fi
	is "$run: pass, and no finding reports a problem" "" "$problems" || diag "$(tail -30 "$tmp/$run.out")"
done
finish
