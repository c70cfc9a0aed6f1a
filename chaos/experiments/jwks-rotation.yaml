# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: jwks-rotation
  annotations:
    risk: Everybody retries or fetches at once
    system: a service behind nginx {nginx}
    expected: A verifier fetches the keys again when a token has an unknown key ID.
    source: OpenID Connect Core 1.0, section 10.1.1
    fails: herd.kind
  description: >-
    Two services verify tokens with keys that an issuer publishes; the issuer rotates its key every 5 seconds. For 12
    seconds the issuer takes 1 second per response. Until the first response arrives, every request signed with the
    new key triggers another fetch, so a rotation causes dozens of fetches where one would do. The second service has
    the cure, for comparison.
  cure: >-
    One fetch at a time (single flight), for which the other requests wait, as in the second service. `--set
    cure=true` runs only that one.
spec:
  vars:
    cure: false
  duration: 28s
  lab:
    nodes:
      issuer:
        files:
          issuer.py: {file: jwks-rotation/issuer.py}
        run: ["python3 ${dir}/issuer.py"]
        ready: {tcp: 8082, within: 30s}
        needs: {python3: python3}
      service:
        files:
          service.py: {file: jwks-rotation/service.py}
        run: ["python3 ${dir}/service.py ${issuer.ip}"]
        ready: {tcp: 8082, within: 30s}
        needs: {python3: python3}
      # The login proxy: it adds a token signed with the newest key to each request.
      gateway:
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
              map $msec $key {
                ~^(?<tens>\d+)[0-4]\. "$${tens}0";
                ~^(?<tens>\d+)[5-9]\. "$${tens}5";
              }
              proxy_http_version 1.1;
              proxy_set_header Connection "";
              proxy_set_header Authorization "Bearer $key";
              upstream each { server ${service.ip}:8081; keepalive 200; }
              upstream single { server ${service.ip}:8082; keepalive 200; }
              server {
                listen ${ip}:80;
                location /each { proxy_pass http://each; }
                location /single { proxy_pass http://single; }
              }
            }
        run: ["nginx -e stderr -p ${dir} -c ${dir}/nginx.conf"]
        ready: {tcp: 80}
        needs: {nginx: nginx-light}
      c1: {}
      c2: {}
  faults:
    # Connecting takes half a second, and the response another half.
    - {name: slow, at: 9s, for: 12s, from: issuer, to: service, delay: 500ms}
  observe:
    traffic: {bin: 50ms}
    workloads:
      - if: cure
        else:
          name: each
          system: http
          url: http://${gateway.ip}/each
          target: gateway
          endpoints: [c1, c2]
          clients: 60
          mode: closed
          think: 1s
          timeout: 5s
      - name: single
        system: http
        url: http://${gateway.ip}/single
        target: gateway
        endpoints: [c1, c2]
        clients: 60
        mode: closed
        think: 1s
        timeout: 5s
  expect:
    - herd.kind != cache stampede
