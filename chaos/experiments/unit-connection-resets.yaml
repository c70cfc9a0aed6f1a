# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: unit-connection-resets
  annotations:
    risk: A safeguard that fails
    target: a systemd unit that serves HTTP
    system: nginx {nginx} in the cgroup of a unit
    expected: A request on a connection that is reset fails. An idempotent one may be retried.
    source: RFC 9110, section 9.2.2
    fails: requests.error_rate
  description: >-
    Acts on a running systemd unit, by default Debian's nginx; `--set unit=NAME --set url=URL` names another. For 5
    seconds, one in five requests to it is reset, as by a proxy that restarts. That affects all of its clients, and
    those that do not retry fail.
  cure: >-
    Retry idempotent requests, a few times and with jitter. `--set cure=true` applies it.
spec:
  vars:
    cure: false
    unit: nginx
    url: http://localhost/
    resets: 20%
  duration: 11s
  endpoints:
    web: unit:${unit}
  faults:
    - {name: resets, at: 3s, for: 5s, to: web, match: {requests: "${resets}"}, reset: true}
  observe:
    workloads:
      - name: users
        system: http
        url: ${url}
        rate: 30/s
        retry: {if: cure, then: {policy: full-jitter, base: 20ms, attempts: 5}}
  expect:
    - requests.error_rate in fault <= 3%
