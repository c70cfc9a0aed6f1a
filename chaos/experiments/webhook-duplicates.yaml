# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: webhook-duplicates
  annotations:
    risk: Work done twice
    system: curl {curl}
    expected: An event whose response is lost is applied again, unless it has an idempotency key.
    source: IETF draft, The Idempotency-Key HTTP Header Field
    fails: checks[naive].violations
    shows: checks[naive].violations checks[keyed].violations
  description: >-
    curl delivers webhooks and, like every webhook sender, retries them, here after a timeout of one second. For 6
    seconds the receiver's responses are dropped: each event has taken effect, yet is delivered two or three more
    times, so the receiver counts far too many events. The second workload has the cure, for comparison.
  cure: >-
    The sender gives each event an idempotency key, and the receiver applies each key once, as in the second
    workload. `--set cure=true` runs only that one.
spec:
  vars:
    cure: false
  duration: 22s
  lab:
    nodes:
      receiver:
        files:
          receiver.py: {file: webhook-duplicates/receiver.py}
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
    - {name: lost-responses, at: 6s, for: 6s, from: receiver, to: sender, match: {proto: tcp, length: 61..}, loss: 100%}
  observe:
    traffic: {bin: 50ms}
    workloads:
      - if: cure
        else: {name: naive, system: webhook, check: counter, endpoints: [sender], clients: 40, rate: 4/s, timeout: 20s}
      - {name: keyed, system: webhook, check: counter, endpoints: [sender], clients: 40, rate: 4/s, timeout: 20s}
  expect:
    - checks[keyed].violations == 0
    - {if: cure, else: "checks[naive].violations == 0"}
