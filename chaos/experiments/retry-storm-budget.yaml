# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: retry-storm-budget
  description: >-
    retry-storm-haproxy with one change: clients may retry at most 10 % of their requests. The partition of 10
    seconds is just as bad, but afterwards 33 requests per second arrive at a capacity of 50, so haproxy's queue
    drains and the service recovers within seconds.
spec:
  duration: 36s
  lab:
    nodes:
      app:
        files:
          app.py: |
            # Takes 160 ms per response, and no CPU.
            import asyncio

            async def serve(reader, writer):
                try:
                    while await reader.readuntil(b"\r\n\r\n"):
                        await asyncio.sleep(0.16)
                        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok\n")
                except (asyncio.IncompleteReadError, OSError):
                    pass
                writer.close()

            async def main():
                server = await asyncio.start_server(serve, "${ip}", 8080)
                await server.serve_forever()

            asyncio.run(main())
        run: ["python3 ${dir}/app.py"]
        ready: {tcp: 8080, within: 30s}
        needs: {python3: python3}
      proxy:
        files:
          haproxy.cfg: |
            global
              maxconn 4000
              nbthread 1
            defaults
              mode http
              timeout connect 3s
              timeout client 30s
              timeout server 30s
              timeout queue 2s
            frontend web
              bind ${ip}:80
              default_backend app
            backend app
              # 8 at once, 160 ms each: 50 a second
              server app ${app.ip}:8080 maxconn 8
        run: ["haproxy -db -f ${dir}/haproxy.cfg"]
        ready: {tcp: 80}
        needs: {haproxy: haproxy}
      c1: {}
      c2: {}
  faults:
    - {name: blip, at: 8s, for: 10s, partition: {isolate: app}}
  observe:
    traffic: {bin: 50ms}
    workloads:
      - name: shop
        system: http
        url: http://${proxy.ip}/
        target: proxy
        endpoints: [c1, c2]
        clients: 100
        rate: 30/s
        timeout: 1s
        retry: {policy: immediate, attempts: 2, budget: 10%}
  expect:
    - herd.kind != retry storm
    - herd.metastable == false
    - recovery.time <= 15s
  allow: [requests.failed] # while the server is isolated, haproxy responds with 503
