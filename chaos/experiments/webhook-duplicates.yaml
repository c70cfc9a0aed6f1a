# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: webhook-duplicates
  description: >-
    curl delivers webhooks and, like every webhook sender, retries them, here after a timeout of one second. For 6
    seconds the receiver's responses are dropped: each event has taken effect, yet is delivered two or three more
    times, so the receiver counts far too many events. The fix, shown by the second workload: the sender gives each
    event an idempotency key, and the receiver applies each key once.
spec:
  duration: 22s
  lab:
    nodes:
      receiver:
        files:
          receiver.py: |
            # POST counts an event, GET returns the count.
            import asyncio

            events = 0   # at /naive
            keys = set() # at /keyed

            async def serve(reader, writer):
                global events
                try:
                    request = (await reader.readuntil(b"\r\n\r\n")).decode()
                    naive = " /naive" in request
                    if request.startswith("POST") and naive:
                        events += 1
                    elif request.startswith("POST"):
                        keys.add(request.split("Idempotency-Key: ")[1].split()[0])
                    text = "events %d" % (events if naive else len(keys))
                    writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
                    await writer.drain()
                except (asyncio.IncompleteReadError, OSError):
                    pass
                writer.close()

            async def main():
                server = await asyncio.start_server(serve, "${ip}", 8080)
                await server.serve_forever()

            asyncio.run(main())
        run: ["python3 ${dir}/receiver.py"]
        ready: {tcp: 8080, within: 30s}
        needs: {python3: python3, curl: curl}
      sender: {}
  systems:
    - name: webhook
      workload:
        counter:
          inc:
            command: >-
              curl -sS -X POST -m 1 --retry 20 --retry-delay 1 -H 'Idempotency-Key: ${id}'
              http://${receiver.ip}:8080/${workload}
            ok: '^events'
          read: {http: 'http://${receiver.ip}:8080/${workload}', ok: '^events ([0-9]+)$'}
  faults:
    # Responses are longer than 60 bytes; handshakes and pure ACKs are not.
    - {name: lost-answers, at: 6s, for: 6s, from: receiver, to: sender, match: {proto: tcp, length: 61..}, loss: 100%}
  observe:
    traffic: {bin: 50ms}
    workloads:
      - {name: naive, system: webhook, check: counter, endpoints: [sender], clients: 40, rate: 4/s, timeout: 20s}
      - {name: keyed, system: webhook, check: counter, endpoints: [sender], clients: 40, rate: 4/s, timeout: 20s}
  expect:
    - checks[keyed].violations == 0
    - checks[naive].violations == 0
