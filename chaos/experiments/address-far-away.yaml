# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: address-far-away
  annotations:
    risk: Slow responses
    target: an HTTP server at an address
    system: nginx {nginx} at an address
    expected: A request on a new connection takes two round trips, and one on an open connection takes one.
    source: RFC 9293, section 3.5; RFC 9112, section 9.3
    fails: latency.intended.p50
  description: >-
    Acts on a server at an address, on which nothing has to be installed; `--set host=NAME --set port=N` names it. For
    6 seconds, packets from this machine to that port take 200 ms longer, as if the server had moved to another
    continent. Clients that connect for each request pay that twice.
  cure: >-
    Keep connections open and reuse them. `--set cure=true` applies it.
spec:
  vars:
    cure: false
    host: 203.0.113.2 # an address for documentation; set that of your server
    port: 80
    delay: 200ms
  duration: 12s
  allowHost: true # The fault acts on this machine, but only on the packets to that port.
  endpoints:
    here: netns:/proc/self/ns/net
    server: {host: "${host}", ports: ["${port}"]}
  faults:
    - {name: far, at: 3s, for: 6s, from: here, to: server, delay: "${delay}"}
  observe:
    workloads:
      - {name: users, system: http, url: "http://${host}:${port}/", rate: 10/s, timeout: 3s,
         connections: {if: cure, then: keep, else: new}}
  expect:
    - latency.intended.p50 in fault <= 350ms
