# SPDX-License-Identifier: GPL-2.0-only
#
# The valid objects that differential.py mutates, by kind. Each spec is added to the keys of `base`,
# which are mutated only in the first one. `annotations` becomes metadata.
NetworkChaos:
  base: {mode: all, selector: {}, duration: 5s}
  specs:
    - action: partition
      direction: both
      partitionBehavior: reject
      device: eth0
      targetDevice: eth1
      target: {mode: fixed, value: "2", selector: {labelSelectors: {app: db}}}
      externalTargets: [10.0.0.0/8, "example.org:443", "[fd00::1]:80"]
      annotations: {netchaos.dev/seed: "7", netchaos.dev/duration: 1h, netchaos.dev/max-endpoints: "9", netchaos.dev/node-traffic: fault}
    - {action: delay, delay: {latency: 100ms, jitter: 10ms, correlation: "25", reorder: {reorder: "5", correlation: "10", gap: 2}}}
    - {action: loss, loss: {loss: "100", correlation: "25"}}
    - {action: netem, loss: {loss: "5"}, delay: {latency: 0s, jitter: 1ms}, duplicate: {duplicate: "5"}, corrupt: {corrupt: "5"}, rate: {rate: 1mbps}}
    - {action: bandwidth, bandwidth: {rate: 1mbps, limit: 2000, buffer: 1000, peakrate: 2000000, minburst: 1500}}
PodChaos:
  base: {mode: all, selector: {}, duration: 5s}
  specs:
    - action: pod-failure
      mode: fixed-percent
      value: "50"
      selector:
        namespaces: [default]
        labelSelectors: {app: web}
        expressionSelectors: [{key: tier, operator: In, values: [a]}]
        annotationSelectors: {team: shop}
        fieldSelectors: {metadata.name: web-0, status.podIP: 10.1.0.7, status.phase: Running, spec.nodeName: n1}
        nodes: [n1]
        nodeSelectors: {zone: a}
        podPhaseSelectors: [Running]
    - {action: pod-kill, gracePeriod: 5, selector: {pods: {default: [web-0]}}}
    - {action: container-kill, containerNames: [app]}
DNSChaos:
  base: {mode: all, selector: {}, duration: 5s}
  specs: [{action: error, patterns: ["example.*"]}]
HTTPChaos:
  base: {mode: all, selector: {}, duration: 5s}
  specs:
    - {target: Request, port: 80, abort: true, path: /api/*, method: GET, request_headers: {X-Tenant: acme}}
    - {target: Response, port: 80, delay: 1s}
Schedule:
  base: {type: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {}}}
  specs:
    - {schedule: "0 3 * * 1-5", concurrencyPolicy: Allow, historyLimit: 2, startingDeadlineSeconds: 60}
    - {schedule: "*/5 * * * *", startingDeadlineSeconds: null}
ExperimentSchedule:
  base: {experiment: {duration: 5s}}
  specs:
    - {schedule: "0 3 * * 1-5", timeZone: UTC, concurrencyPolicy: Allow, historyLimit: 2, startingDeadlineSeconds: 60}
Workflow:
  base: {entry: a}
  specs:
    - templates:
        - {name: a, templateType: Serial, deadline: 1m, children: [b, c]}
        - {name: b, templateType: Suspend, deadline: 5s}
        - {name: c, templateType: Parallel, children: [d]}
        - &kill {name: d, templateType: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {}}}
      annotations: {netchaos.dev/skip-unsupported: "true"}
    - templates:
        - name: b
          templateType: StatusCheck
          deadline: 1m
          abortWithStatusCheck: true
          statusCheck:
            {mode: Continuous, type: HTTP, duration: 30s, timeoutSeconds: 2, intervalSeconds: 5, failureThreshold: 2, successThreshold: 1,
             http: {url: "http://web:8080/health", method: POST, body: ping, headers: {Accept: [text/plain]}, criteria: {statusCode: 200-299}}}
        - {name: a, templateType: Parallel, children: [b, d]}
        - *kill
    - templates:
        - {name: a, templateType: Task, task: {container: {name: c, image: busybox}}, conditionalBranches: [{target: d, expression: exitCode == 0}]}
        - *kill
    - templates:
        - name: a
          templateType: Schedule
          deadline: 1m
          schedule: {schedule: "@every 10s", concurrencyPolicy: Allow, type: DNSChaos, dnsChaos: {action: error, mode: all, selector: {}, duration: 5s}}
    # `entry` does not lead to the second template, so its child need not exist.
    - templates: [{<<: *kill, name: a}, {name: unused, templateType: Serial, children: [gone]}]
Experiment:
  base:
    duration: 1m
    endpoints: {a: {pods: {name: a}}, b: {pods: {name: b}}, c: {pods: {name: c}}}
    faults: [{at: 10s, for: 10s, from: a, loss: 5%}]
  specs:
    - {seed: 7, settle: 5s, maxEndpoints: 9}
    - endpoints:
        a:
          pods: {namespace: default, labels: {app: web}, expressions: [{key: tier, operator: In, values: [a]}], device: eth0, nodes: [n1],
                 annotations: {team: shop}, nodeLabels: {zone: a}, phases: [Running], fields: {status.podIP: 10.1.0.7}}
          ports: [80, 8000-8100]
          proto: tcp
          pick: {mode: fixed-percent, value: 50}
          not: {pods: {name: web-0}}
        b: [{cidr: 10.0.0.0/8, not: [{cidr: 10.1.0.0/16}]}, {host: db.example.org, ports: 5432}, {pods: {names: [default/db-0], container: app}, pick: one}]
    - faults: [{name: slow, at: 5s, for: 5s, every: 10s, times: 3, from: a, to: [b], except: c, direction: both,
                delay: {latency: 100ms, jitter: 10ms, correlation: 25%, distribution: normal, order: keep}}]
    - faults: [{at: 5s, for: 20s, ramp: 10s, from: {random: 1, of: [a, b]}, internal: true, delay: 10ms..100ms, reorder: {probability: 5%, gap: 2}}]
    - faults: [{at: 5s, from: a, to: {random: 2, of: b}, loss: 1%}, {at: 5s, to: {random: 3, of: [c]}, delay: 1ms}]
    - faults: [{at: 5s, flap: {down: 1s..2s, up: 3s}, to: a, loss: {probability: 5%, burst: 3}, duplicate: 1%, corrupt: {probability: 1%, kind: silent}}]
    - faults: [{at: 5s, to: a, loss: {gemodel: {p: 1%, r: 10%, h: 50%, k: 99%}}}, {at: 5s, to: b, loss: {state: {p13: 1%, p31: 10%, p14: 1%}}}]
    - faults: [{at: 5s, to: a, rate: {bandwidth: 1mbit, burst: 16kb, queue: 50ms, per: sender}, mtu: 1400, ttl: 5, ecn: 5%}]
    - faults: [{at: 5s, to: a, reset: true, match: {proto: tcp, ports: [80], tcp_flags: "psh,!fin", length: 100..200, dscp: ef, state: established,
                connections: 30%, after: 64kb, http: {method: GET, path: /api/*, header: "X-Tenant: acme"}, requests: 30%}}]
    - faults: [{at: 5s, to: a, reject: {probability: 50%, with: port}, match: {sni: api.example.org, not: {ports: [22]}, nth: 2}}]
    - faults: [{at: 5s, from: a, dns: {name: "*.example.org", answer: nxdomain, delay: 1s}}]
    - faults: [{at: 5s, for: 5s, partition: {halves: [a, [b, c]], l2: true}}, {at: 15s, for: 5s, partition: {isolate: a}}]
    - faults: [{at: 5s, for: 5s, partition: {simplex: {from: a, to: b}}}, {at: 15s, for: 5s, partition: {bridge: a, of: [b, c]}},
               {at: 25s, partition: {majorities_ring: [a, b, c]}}]
    - faults: [{at: 5s, for: 5s, to: a, kill: {delete: true, grace: 5s}}, {at: 5s, for: 5s, to: b, pause: {process: etcd}}]
    - faults: [{at: 5s, delay: {matrix: {a: {b: 90ms}}}}]
    - steps: [{name: all, run: serial}, {name: first, run: wait, in: all, for: 5s}]
      faults: [{after: {step: first, wait: 1s}, for: 2s, to: a, loss: 5%}]
    - observe: {traffic: {bin: 100ms}, roles: [{resource: db, system: etcd, endpoints: [a, b], port: 2379, every: 50ms, user: root, password: {secretKeyRef: {name: db, key: password}}}]}
      faults: [{at: 5s, for: 5s, partition: {isolate: {role: leader, resource: db}}}, {at: 15s, to: a, loss: 5%, only_if: {endpoint: a, role: leader, resource: db}}]
    - observe:
        probes:
          - {name: web, endpoints: [a], http: {url: "https://web/health", method: GET, headers: {Accept: text/plain}, status: 200..299, insecure: true},
             ok: ready, every: 1s, timeout: 1s, at: 1s, for: 30s, failures: 2}
    - observe:
        probes:
          - {name: ping, endpoints: a, exec: {command: redis-cli ping, container: app}}
          - {name: up, endpoints: a, state: {apiVersion: apps/v1, resource: deployments, name: web, field: status.readyReplicas}, expect: ">= 2"}
    - invariants:
        - {name: sum, endpoints: a, sql: {query: select 1, system: mysql, host: db, port: 3306}, expect: 1, within: 5s}
        - {name: errors, endpoints: a, promql: {url: "http://prometheus:9090", query: up}, expect: ">= 1", when: always}
    - observe:
        workloads:
          - {name: users, system: http, endpoints: [a], target: b, url: "http://${ip}:8080/${key}", method: PUT, body: ping, rate: 50/s, clients: 5, timeout: 1s,
             expect_status: [200..299], keys: {count: 10, zipf: 1.1}, retry: {policy: exponential, base: 100ms, cap: 1s, attempts: 3, budget: 10%}}
      guard: [{when: requests.error_rate > 50%, then: abort}]
      expect: [requests.error_rate < 1%]
    - observe:
        workloads: [{name: w, system: etcd, check: lock, endpoints: [a], mode: closed, think: 1s, lease: 3s, at: 1s, for: 30s}]
      allow: [split_brain]
    - observe:
        workloads:
          - {name: log, system: kafka, check: log, endpoints: [a], topic: orders, partitions: 3, topic_config: {min.insync.replicas: 2},
             client_config: {reconnect.backoff.max.ms: 10000}}
          - {name: jobs, system: rabbitmq, check: queue, endpoints: [a], heartbeat: 5s}
          - {name: znodes, system: zookeeper, check: set, endpoints: [a], session_timeout: 6s}
          - {name: sessions, system: consul, check: lock, endpoints: [a], lock_delay: 1s, health_checks: false}
          - {name: readers, consumes: log, endpoints: [a], group: true, session_timeout: 6s}
    - systems:
        - name: mine
          http: "http://${ip}:8080/role"
          leader: leader
          workload: {register: {read: {http: "http://${ip}:8080/${key}", value: "(.*)"}, write: {http: {url: "http://${ip}:8080/${key}", method: PUT, body: "${value}"}}}}
      observe: {workloads: [{name: w, system: mine, check: register, endpoints: [a]}]}
