# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: cache-lost
  annotations:
    risk: Everybody retries or fetches at once
    system: nginx {nginx}, memcached {memcached}
    expected: When a cache fails, its whole load reaches the origin.
    source: Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, on the Gutter pool
    fails: herd.kind
  description: >-
    nginx serves three pages from memcached, and falls back to the origin on a miss. memcached is isolated for 8
    seconds, so every request of 100 clients goes to the origin, which had no load before. A second server has the
    cure, for comparison.
  cure: >-
    A one-second cache in front of the origin with one fetch per page at a time (`proxy_cache_lock`,
    `proxy_cache_use_stale updating`), as in the second server. `--set cure=true` runs only that one.
spec:
  vars:
    cure: false
  duration: 24s
  lab:
    nodes:
      memcached:
        files:
          pages: "set /0 0 0 7\r\na page\n\r\nset /1 0 0 7\r\na page\n\r\nset /2 0 0 7\r\na page\n\r\nquit\r\n"
        run: ["memcached -u root -l ${ip} -p 11211"]
        # Ready once the pages are cached.
        ready: {command: "sh -c 'nc ${ip} 11211 <${dir}/pages | grep -q STORED'", within: 30s}
        needs: {memcached: memcached, nc: netcat-openbsd}
      origin:
        files:
          origin.py: {file: cache-lost/origin.py}
        run: ["python3 ${dir}/origin.py"]
        ready: {tcp: 8082, within: 30s}
        needs: {python3: python3}
      web:
        files:
          nginx.conf: |
            daemon off;
            user root;
            worker_processes 1;
            pid "${dir}/nginx.pid";
            error_log stderr crit;
            events { worker_connections 4096; }
            http {
              access_log off;
              proxy_cache_path "${dir}/second" keys_zone=second:1m;
              proxy_temp_path "${dir}/tmp";
              memcached_connect_timeout 200ms;
              memcached_read_timeout 200ms;
              default_type text/plain;
              upstream pages { server ${memcached.ip}:11211 max_fails=0; keepalive 64; }
              server {
                listen ${ip}:8081;
                location / {
                  set $memcached_key $uri;
                  memcached_pass pages;
                  error_page 404 502 504 = @origin;
                }
                location @origin { proxy_pass http://${origin.ip}:8081; }
              }
              server {
                listen ${ip}:8082;
                location / {
                  set $memcached_key $uri;
                  memcached_pass pages;
                  error_page 404 502 504 = @origin;
                }
                location @origin {
                  proxy_pass http://${origin.ip}:8082;
                  proxy_cache second;
                  proxy_cache_valid 1s;
                  proxy_cache_lock on;
                  proxy_cache_use_stale updating;
                }
              }
            }
        run: ["nginx -e stderr -p ${dir} -c ${dir}/nginx.conf"]
        ready: {tcp: 8082}
        needs: {nginx: nginx-light}
      c1: {}
      c2: {}
  faults:
    - {name: cut, at: 8s, for: 8s, partition: {isolate: memcached}}
  observe:
    traffic: {bin: 50ms}
    workloads:
      - if: cure
        else:
          name: plain
          system: http
          url: http://${web.ip}:8081/${key}
          target: web
          endpoints: [c1, c2]
          clients: 50
          mode: closed
          think: 1s
          timeout: 5s
          keys: 3
      - name: guarded
        system: http
        url: http://${web.ip}:8082/${key}
        target: web
        endpoints: [c1, c2]
        clients: 50
        mode: closed
        think: 1s
        timeout: 5s
        keys: 3
  expect:
    - herd.kind != cache stampede
