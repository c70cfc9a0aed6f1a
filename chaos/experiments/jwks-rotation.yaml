# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: jwks-rotation
  description: >-
    Two services verify tokens with keys that an issuer publishes; the issuer rotates its key every 5 seconds. For
    12 seconds the issuer takes 1 second per response. Until the first response arrives, every request signed with
    the new key triggers another fetch, so a rotation causes dozens of fetches where one would do. The fix, shown by
    the second service: one fetch at a time (single flight), for which the other requests wait. Negative caching
    does the same for tokens with made-up keys.
spec:
  duration: 28s
  lab:
    nodes:
      issuer:
        files:
          # The key ID is the start of the 5 seconds in which the key is used for signing.
          issuer.py: |
            import asyncio, time

            async def serve(reader, writer):
                try:
                    await reader.readuntil(b"\r\n\r\n")
                    key = b"%d" % (time.time() // 5 * 5)
                    writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(key), key))
                    await writer.drain()
                except (asyncio.IncompleteReadError, OSError):
                    pass
                writer.close()

            async def main():
                # one for each service, to tell their fetches apart
                for port in 8081, 8082:
                    await asyncio.start_server(serve, "${ip}", port, backlog=1024)
                await asyncio.Event().wait()

            asyncio.run(main())
        run: ["python3 ${dir}/issuer.py"]
        ready: {tcp: 8082, within: 30s}
        needs: {python3: python3}
      service:
        files:
          service.py: |
            import asyncio

            known = {}     # port -> key IDs
            fetching = {}  # port -> the fetch in flight

            async def fetch(port):
                reader, writer = await asyncio.open_connection("${issuer.ip}", port)
                writer.write(b"GET /.well-known/jwks.json HTTP/1.1\r\nHost: issuer\r\n\r\n")
                answer = await reader.read()
                writer.close()
                known[port].add(answer.split(b"\r\n\r\n")[1])

            async def check(port, key):
                if key in known[port]:
                    return
                if port == 8081:
                    await fetch(port)
                else:
                    # single flight: concurrent requests wait for the fetch in flight
                    if port not in fetching:
                        fetching[port] = asyncio.ensure_future(fetch(port))
                        fetching[port].add_done_callback(lambda done: fetching.pop(port))
                    await fetching[port]

            async def serve(reader, writer):
                port = writer.get_extra_info("sockname")[1]
                try:
                    while True:
                        request = await reader.readuntil(b"\r\n\r\n")
                        key = request.split(b"Bearer ")[1].split(b"\r\n")[0]
                        try:
                            await check(port, key)
                        except OSError:
                            pass
                        status = b"200 OK" if key in known[port] else b"401 Unauthorized"
                        writer.write(b"HTTP/1.1 %s\r\nContent-Length: 0\r\n\r\n" % status)
                except (asyncio.IncompleteReadError, OSError):
                    pass
                writer.close()

            async def main():
                for port in 8081, 8082:
                    known[port] = set()
                    await asyncio.start_server(serve, "${ip}", port, backlog=1024)
                await asyncio.Event().wait()

            asyncio.run(main())
        run: ["python3 ${dir}/service.py"]
        ready: {tcp: 8082, within: 30s}
        needs: {python3: python3}
      # The login proxy: it adds a token signed with the newest key to each request.
      gateway:
        files:
          nginx.conf: |
            daemon off;
            user root;
            worker_processes 1;
            pid ${dir}/nginx.pid;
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
      - name: each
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
