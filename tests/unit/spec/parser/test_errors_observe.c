// SPDX-License-Identifier: GPL-2.0-only
/* Errors in systems, role probes, workloads, guards and expectations. */
#include "errors.h"

/* clang-format off */
static const struct error_case cases[] = {
	{LAB "  systems:\n"
	 "  - {name: redis, command: x, leader: y}\n",
	 "f.yaml:8:12: `redis` is a built-in system; choose another name"},
	{LAB "  systems:\n"
	 "  - {name: a, leader: y}\n",
	 "f.yaml:8:5: 0 kinds of exchange; expected one of command, http, tcp, session"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x, http: 'http://x', leader: y}\n",
	 "f.yaml:8:5: 2 kinds of exchange; expected one of command, http, tcp, session"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x}\n",
	 "f.yaml:8:5: a system needs `leader`"},
	{LAB "  systems:\n"
	 "  - {name: a, http: 'http://x', sh: true, leader: y}\n",
	 "f.yaml:8:37: `sh` is for `command`"},
	{LAB "  systems:\n"
	 "  - {name: a, sh: false, command: \"x 'y\", leader: y}\n",
	 "f.yaml:8:35: `x 'y`: empty command or unterminated quote"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x, leader: '('}\n",
	 "f.yaml:8:35: `(` is not a pattern: Missing ')'"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x, leader: y, epoch: '[0-9]+'}\n",
	 "f.yaml:8:45: `[0-9]+` has no group; expected (...) around the epoch's number"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x, leader: 'a{200}{200}'}\n",
	 "f.yaml:8:35: `a{200}{200}` is too big; expected at most 512 characters, and 4096 with repetitions expanded"},
	{LAB "  systems:\n"
	 "  - {name: a, http: x, leader: y}\n",
	 "f.yaml:8:21: `x` is not a valid URL; expected e.g. http://${ip}:8080/status"},
	{LAB "  systems:\n"
	 "  - {name: a, tcp: {send: x}, leader: y}\n",
	 "f.yaml:8:20: a TCP exchange needs `port`"},
	{LAB "  systems:\n"
	 "  - {name: a, tcp: {port: 1, send: 'x\\q'}, leader: y}\n",
	 "f.yaml:8:36: bad escape; expected \\n \\r \\t \\\\ \\\" or \\xHH, not \\x00"},
	{LAB "  systems:\n"
	 "  - {name: a, tcp: {port: 1, send: 'x\\x00'}, leader: y}\n",
	 "f.yaml:8:36: bad escape; expected \\n \\r \\t \\\\ \\\" or \\xHH, not \\x00"},
	{LAB "  systems:\n"
	 "  - {name: a, command: 'x ${foo}', leader: y}\n",
	 "f.yaml:8:24: unknown `${foo}`; `$${` gives a `${`; expected ip, node, ENDPOINT.ip, or in a lab ip6, dir and NODE.ip6"},
	{LAB "  systems:\n"
	 "  - {name: a, command: x, leader: y}\n"
	 "  - {name: a, command: x, leader: y}\n",
	 "f.yaml:9:12: a second system called `a`; the first is on line 8"},
	{LAB "  observe: {traffic: {bin: 1ms}}\n",
	 "f.yaml:7:28: `1ms` is out of range; expected 10ms to 10s"},
	{LAB "  observe: {traffic: {bin: 11s}}\n",
	 "f.yaml:7:28: `11s` is out of range; expected 10ms to 10s"},
	{LAB "  observe: {traffic: 100ms}\n",
	 "f.yaml:7:22: found `100ms`; expected traffic: bin"},
	{LAB "  invariants: [{name: a, command: x | y}]\n",
	 "f.yaml:7:35: `|` would be an argument, because the command runs without a shell; expected `sh: true` or sh -c '...', or quotes if it is an argument"},
	{HEAD "  duration: 60s\n  lab: {nodes: {n1: {run: [x, x && y]}, n2: {run: x && y, sh: true}}}\n",
	 "f.yaml:6:31: `&&` would be an argument, because the command runs without a shell; expected `sh: true` or sh -c '...', or quotes if it is an argument"},
	{LAB "  observe: {probes: [{name: a}]}\n",
	 "f.yaml:7:22: expected one of http, command, sql, promql, exec, state; found 0"},
	{LAB "  observe: {probes: [{name: a, command: x}, {name: a, command: x}]}\n",
	 "f.yaml:7:52: a second probe or role called `a`"},
	{LAB "  observe: {probes: [{name: a, http: {url: 'http://x', status: 99}}]}\n",
	 "f.yaml:7:64: `99` is not a valid status; expected 100 to 599, e.g. 200 or 200..299"},
	{LAB "  observe: {probes: [{name: a, promql: {url: x, query: up}}]}\n",
	 "f.yaml:7:46: `x` is not a valid URL; expected e.g. http://prometheus:9090"},
	{LAB "  observe: {workloads: [{name: a, system: grpc, url: 'grpcs://x:1'}]}\n",
	 "f.yaml:7:54: a gRPC server has the URL of HTTP; expected `https://x:1` with `system: grpc`"},
	{LAB "  invariants: [{name: a, sql: {host: 'n1:5432', query: q}, expect: 1}]\n",
	 "f.yaml:7:38: `host` takes no port; expected e.g. `host: db, port: 5432`"},
	{LAB "  invariants: [{name: a, command: x, expect: true}]\n",
	 "f.yaml:7:46: `true` is not a number; expected `ok: true`"},
	{LAB "  faults: [{at: 1s, to: 'n1:5432', loss: 1%}]\n",
	 "f.yaml:7:25: `n1:5432` has a port; expected `n1`, and in a fault `match: {ports: [5432]}`"},
	{LAB "  invariants: [{name: a, promql: {url: 'http://x', query: up, when: end}, expect: 1}]\n",
	 "f.yaml:7:63: unknown key `when`; it belongs further out, as a key of an invariant"},
	{LAB "  invariants: [{name: a, promql: {url: 'http://x', query: balance >= 0}}]\n",
	 "f.yaml:7:16: an invariant with `promql` needs `expect`, which each series must satisfy; expected e.g. `query: min(balance)` and `expect: \">= 0\"`"},
	{LAB "  observe: {probes: [{name: a, promql: {url: 'http://x', query: '${y}'}}]}\n",
	 "f.yaml:7:65: unknown `${y}`<...>"},
	{LAB "  observe: {trafic: {}}\n",
	 "f.yaml:7:13: unknown key `trafic`; did you mean `traffic`?"},
	{LAB "  observe: {roles: [{resource: r, system: rediss, endpoints: n1}]}\n",
	 "f.yaml:7:43: unknown system `rediss`; did you mean `redis`?"},
	{LAB "  observe: {roles: [{resource: r, system: mongodb, endpoints: n1}]}\n",
	 "f.yaml:7:43: unknown system `mongodb`; expected redis, sentinel, <...>"},
	{LAB "  observe: {roles: [{resource: r, system: vrrp, endpoints: n1}]}\n",
	 "f.yaml:7:21: system vrrp needs `vip`, the virtual IP address"},
	{LAB "  observe: {roles: [{resource: r, system: vrrp, vip: 10.0.0.1/24, endpoints: n1}]}\n",
	 "f.yaml:7:54: `10.0.0.1/24` is not a valid address; expected e.g. 10.99.0.100, without a prefix length"},
	{LAB "  observe: {roles: [{resource: r, system: redis, vip: 10.0.0.1, endpoints: n1}]}\n",
	 "f.yaml:7:55: `vip` only applies to system vrrp, not to redis"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, resource: n1, endpoints: n1}]}\n",
	 "f.yaml:7:72: `resource` only applies to check lock of system redis: it is the server that the lock protects"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: lock, fenced: true, endpoints: n1}]}\n",
	 "f.yaml:7:71: `fenced` without a `resource` to fence"},
	{LAB "  invariants: [{name: i, command: x, ok: '== 0'}]\n",
	 "f.yaml:7:42: `ok` is a pattern, not a comparison; expected `expect: \"== 0\"`"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: lock, resource: n9, endpoints: n1}]}\n",
	 "f.yaml:7:73: unknown endpoint `n9`; expected n1, n2, n3"},
	{LAB "  observe: {roles: [{resource: r, system: redis, master_name: m, endpoints: n1}]}\n",
	 "f.yaml:7:63: `master_name` only applies to system sentinel, not to redis"},
	{LAB "  observe: {roles: [{resource: r, system: vrrp, vip: 10.0.0.1, port: 1, endpoints: n1}]}\n",
	 "f.yaml:7:70: system vrrp has no port"},
	{LAB "  observe: {roles: [{resource: r, system: zookeper, endpoints: n1}]}\n",
	 "f.yaml:7:43: unknown system `zookeper`; did you mean `zookeeper`?"},
	{LAB "  observe: {roles: [{resource: r, system: etcd, lease: a/b, endpoints: n1}]}\n",
	 "f.yaml:7:56: `lease` only applies to system lease, not to etcd"},
	{LAB "  observe: {roles: [{resource: r, system: redis, slot: 5, endpoints: n1}]}\n",
	 "f.yaml:7:56: `slot` only applies to system redis-cluster, not to redis"},
	{LAB "  observe: {roles: [{resource: r, system: vault, token_file: t, endpoints: n1}]}\n",
	 "f.yaml:7:62: `token_file` only applies to system consul, lease, not to vault"},
	{LAB "  observe: {roles: [{resource: r, system: lease, lease: nope, endpoints: n1}]}\n",
	 "f.yaml:7:57: `nope` is not a valid lease; expected NAMESPACE/NAME, e.g. kube-system/kube-scheduler"},
	{LAB "  observe: {roles: [{resource: r, system: lease, endpoints: n1}]}\n",
	 "f.yaml:7:21: system lease needs `lease`, NAMESPACE/NAME"},
	{LAB "  observe: {roles: [{resource: r, system: nats, url: ftp://x, endpoints: n1}]}\n",
	 "f.yaml:7:54: `ftp://x` is not a valid URL; expected e.g. https://${ip}:8200"},
	{LAB "  observe: {roles: [{resource: r, system: redis, endpoints: n1, every: 100us}]}\n",
	 "f.yaml:7:72: `100us` is out of range; expected 1ms to 1m"},
	{LAB "  observe: {roles: [{resource: r, system: redis, endpoints: [n1, n5]}]}\n",
	 "f.yaml:7:66: unknown endpoint `n5`; expected n1, n2, n3"},
	{LAB "  observe: {roles: [{resource: r, system: redis, endpoints: []}]}\n",
	 "f.yaml:7:61: empty list; expected an endpoint or a list of them"},
	{LAB "  observe: {roles: [{resource: r, system: redis, endpoints: [n1, n1]}]}\n",
	 "f.yaml:7:66: `n1` is in this list twice"},
	{LAB "  observe: {roles: [{system: redis}]}\n",
	 "f.yaml:7:21: a role needs `resource`, e.g. redis-main\n"
	 "f.yaml:7:21: a role needs `endpoints`, e.g. [n1, n2, n3]"},
	{LAB "  observe: {roles: [{resource: r, system: redis, endpoints: n1}, {resource: r, system: redis, endpoints: n2}]}\n",
	 "f.yaml:7:77: a second role of resource `r`; the first is on line 7"},
	/* workloads on user-defined systems */
	{LAB "  systems:\n  - {name: a, workload: {}}\n",
	 "f.yaml:8:25: a workload without operations; expected one of set, register, cas, counter, queue, lock, bank, request"},
	{LAB "  systems:\n  - {name: a, workload: {counter: {inc: {command: x}}}}\n",
	 "f.yaml:8:35: a check needs `read`"},
	{LAB "  systems:\n  - name: a\n    workload:\n      counter:\n        inc: {comand: x}\n        read: {command: y, ok: '([0-9]+)'}\n",
	 "f.yaml:11:14: 0 kinds of exchange; expected one of command, http, send\n"
	 "f.yaml:11:15: unknown key `comand`; did you mean `command`?"},
	{LAB "  systems:\n  - name: a\n    workload:\n      counter:\n        inc: {command: \"x 'y\"}\n        read: {command: y, ok: '[0-9]+'}\n",
	 "f.yaml:11:24: `x 'y`: empty command or unterminated quote\n"
"f.yaml:12:32: `[0-9]+` has no group; expected (...) around the count"},
	{LAB "  systems:\n  - name: a\n    workload:\n      counter:\n        inc: {send: x, ok: y}\n        read: {http: 'ftp://x', ok: '(.)'}\n",
	 "f.yaml:11:21: `send` has no destination; expected `session` or `tcp` in the workload\n"
"f.yaml:12:22: `ftp://x` is not a valid URL; expected e.g. http://${ip}:8080/kv/${key}"},
	{LAB "  systems:\n  - name: a\n    workload:\n      tcp: 70000\n      queue:\n        push: {send: 'x ${vale}'}\n        pop: {send: '\\q', ok: '(.)'}\n        list: {send: x, ok: '.'}\n",
	 "f.yaml:10:12: `70000` is out of range; expected 1 to 65535\n"
"f.yaml:12:15: push of queue needs `ok`, a pattern for the line that reports success\n"
"f.yaml:12:22: unknown `${vale}`; `$${` gives a `${`; expected id, uuid, key, value, client, workload, run_tag, expect, lease_ms, to_key, ip, node, ENDPOINT.ip, or in a lab ip6, dir and NODE.ip6\n"
"f.yaml:13:21: bad escape; expected \\n"
" \\r \\t \\\\ \\\" or \\xHH, not \\x00\n"
"f.yaml:14:15: list of queue needs `value`, a pattern with (...) around a value"},
	{LAB "  systems:\n  - {name: postgres, command: x, leader: y}\n",
	 "f.yaml:8:12: `postgres` is a built-in system; choose another name"},
	{LAB "  observe: {workloads: [{name: w, system: rabbitmq, check: set, endpoints: n1}]}\n",
	 "f.yaml:7:60: rabbitmq has no set to check; expected one of queue"},
	{LAB "  observe: {workloads: [{name: w, system: kafka, check: set, endpoints: n1, topic: a/b, acks: 0}]}\n",
	 "f.yaml:7:84: `a/b` is not a valid topic; expected at most 249 letters, digits and . _ -\n"
"f.yaml:7:95: unknown acks `0`; expected all, 1"},
	{LAB "  observe:\n    workloads:\n"
	     "    - {name: a, system: kafka, check: set, endpoints: n1, topic: t}\n"
	     "    - {name: b, system: kafka, check: set, endpoints: n1, topic: t}\n",
	 "f.yaml:10:7: workload a already writes to the topic `t`; expected another topic, or one workload with several `endpoints`"},
	{LAB "  observe:\n    workloads:\n"
	     "    - {name: a, system: kv, check: counter, endpoints: n1}\n"
	     "    - {name: b, system: kv, check: counter, endpoints: n1}\n"
	     "  systems:\n  - name: kv\n    workload:\n      counter:\n"
	     "        inc: {http: 'http://${ip}/inc'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n",
	 "f.yaml:10:7: workload a already writes to this counter, and each would take the other's values for its own; expected ${workload} in the operations of system `kv`, or one workload"},
	{LAB "  observe:\n    workloads:\n"
	     "    - {name: a, system: kv, check: counter, endpoints: n1}\n"
	     "    - {name: b, system: kv, check: none, endpoints: n2}\n"
	     "  systems:\n  - name: kv\n    workload:\n      counter:\n"
	     "        inc: {http: 'http://${ip}/inc'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n"
	     "      request: {http: 'http://${ip}/inc'}\n",
	 "f.yaml:10:7: workload a already writes to this counter, and each would take the other's values for its own; expected ${workload} in the operations of system `kv`, or one workload, or a system for each if their servers share no data"},
	{LAB "  observe:\n    workloads:\n"
	     "    - {name: a, system: kv, check: counter, endpoints: n1}\n"
	     "    - {name: b, system: kv, check: register, endpoints: n1}\n"
	     "  systems:\n  - name: kv\n    workload:\n      counter:\n"
	     "        inc: {http: 'http://${ip}/inc'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n"
	     "      register:\n        write: {http: 'http://${ip}/${value}'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n",
	 "f.yaml:10:7: workload a already writes to this register, and each would take the other's values for its own; expected ${workload} in the operations of system `kv`, or one workload"},
	{LAB "  observe: {workloads: [{name: a, system: kv, check: register, endpoints: n1}]}\n"
	     "  systems:\n  - name: kv\n    workload:\n      register:\n"
	     "        write: {http: 'http://${ip}/${key}/${value}'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n",
	 "f.yaml:7:25: `check: register` cannot work with system `kv`; expected ${key} in its operation `read`"},
	{LAB "  observe: {workloads: [{name: a, system: kv, check: session, endpoints: n1}]}\n"
	     "  systems:\n  - name: kv\n    workload:\n      register:\n"
	     "        write: {http: 'http://${ip}/${value}'}\n"
	     "        read: {http: 'http://${ip}/', ok: '([0-9]+)'}\n",
	 "f.yaml:7:25: `check: session` cannot work with system `kv`; expected ${key} in its operation `read`"},
	{LAB "  observe: {workloads: [{name: a, system: kv, check: queue, endpoints: n1}]}\n"
	     "  systems:\n  - name: kv\n    workload:\n      queue:\n"
	     "        push: {http: 'http://${ip}/push/${id}'}\n"
	     "        pop: {http: 'http://${ip}/pop', ok: '([0-9]+)'}\n",
	 "f.yaml:7:25: `check: queue` cannot work with system `kv`; expected ${value} in its operation `push`"},
	{LAB "  observe:\n    workloads:\n"
	     "    - {name: a, system: kv, check: lock, endpoints: n1}\n"
	     "    - {name: b, system: kv, check: lock, endpoints: n1}\n"
	     "  systems:\n  - name: kv\n    workload:\n      lock:\n"
	     "        acquire: {http: 'http://${ip}/lock?by=${workload}-${client}'}\n"
	     "        release: {http: 'http://${ip}/unlock?by=${workload}-${client}'}\n",
	 "f.yaml:10:7: workload a already uses the lock of system `kv`, and each would overlook the other's holders; expected one workload with several `endpoints`, or a system for each lock"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: 'http://a/', token: Bearer x}]}\n",
	 "f.yaml:7:74: expected the token alone, since chaos adds `Bearer `"},
	{LAB "  endpoints: {db: {netns: n1, ports: [6380]}}\n"
	     "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n2, target: db}]}\n",
	 "f.yaml:8:25: the standard port of redis, 6379, is not among the `ports` of `db`; expected `port: 6380` here, or `port: 6379` if that is the same server"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, acks: 1}]}\n",
	 "f.yaml:7:83: `acks` does not apply to system redis"},
	{LAB "  observe: {roles: [{resource: r, system: kafka, endpoints: n1, partition: 1}]}\n",
	 "f.yaml:7:76: `partition` needs `topic`, e.g. `topic: orders`"},
	{LAB "  observe: {workloads: [{name: w, system: kafka, check: queue, endpoints: n1}]}\n",
	 "f.yaml:7:57: kafka has no queue to check; expected one of set log"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: queue, endpoints: n1, reads: 5%}]}\n", 
	 "f.yaml:7:86: `reads` does not apply to the checks queue and lock"},
	{LAB "  observe: {workloads: [{name: w, system: kafka, check: set, endpoints: n1, reads: 0.1}]}\n",
	 "f.yaml:7:84: kafka cannot read single values; its set is read at the end"},
	{LAB "  observe: {workloads: [{name: w, system: zookeeper, check: set, endpoints: n1, tls: true}]}\n",
	 "f.yaml:7:86: `tls` does not apply to system zookeeper"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, token: t}]}\n",
	 "f.yaml:7:84: `token` does not apply to system redis"},
	{LAB "  observe: {workloads: [{name: w, system: etcd, check: set, endpoints: n1, password: p}]}\n",
	 "f.yaml:7:86: `password` needs `user`"},
	{LAB "  observe: {workloads: [{name: w, system: etcd, check: set, endpoints: n1, consistency: stale}]}\n",
	 "f.yaml:7:89: etcd has no mode stale; expected one of linearizable serializable"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, ca_file: c, tls: false}]}\n",
	 "f.yaml:7:94: `tls` is false, but `ca_file`, `cert_file` and `insecure` imply TLS"},
	{LAB "  observe: {workloads: [{name: w, system: postgres, check: set, endpoints: n1, session_settings: {a: it's}}]}\n",
	 "f.yaml:7:102: ..."},
	{LAB "  observe: {workloads: [{name: w, system: postgres, check: set, endpoints: n1, session_settings: {transaction_isolation: x}}]}\n",
	 "f.yaml:7:99: `transaction_isolation` has a key of its own in the workload; expected e.g. `isolation: serializable`"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: lock, endpoints: n1, hold: 20s, rate: 1/s, clients: 4}]}\n",
	 "f.yaml:7:84: a client has an operation only every 4.0 s, so it cannot renew a lease of 3 s; expected a higher `rate`, fewer `clients`, or a longer `lease`"},
	{LAB "  observe: {roles: [{resource: r, system: vault, endpoints: n1, url: 'http://x', ca_file: c}]}\n",
	 "f.yaml:7:91: `ca_file` only applies to a URL with https://"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, database: d, queue_type: quorum}]}\n",
	 "f.yaml:7:87: `database` does not apply to system redis\n"
"f.yaml:7:102: `queue_type` does not apply to system redis"},
	{LAB "  observe: {workloads: [{name: w, system: rabbitmq, check: queue, endpoints: n1, queue_type: quorun}]}\n",
	 "f.yaml:7:94: unknown queue type `quorun`; expected classic, quorum; did you mean `quorum`?"},
	{LAB "  systems:\n  - name: a\n    workload: {counter: {inc: {command: x}, read: {command: y, ok: '(.)'}}}\n"
	 "  observe: {roles: [{resource: r, system: a, endpoints: n1}], workloads: [{name: w, system: a, check: set, endpoints: n1, port: 3}]}\n",
	 "f.yaml:10:43: system `a` has no role probe, only a workload\n"
"f.yaml:10:103: system `a` has no operations for check set\n"
"f.yaml:10:129: system a has no port"},
	{LAB "  observe: {workloads: [{name: w, system: sentinel, check: set, endpoints: n1}]}\n",
	 "f.yaml:7:43: unknown workload system `sentinel`; expected redis, redis-cluster, <...>"},
	{LAB "  observe: {workloads: [{name: w, system: redsi, check: set, endpoints: n1}]}\n",
	 "f.yaml:7:43: unknown workload system `redsi`; expected redis, redis-cluster, <...>"},
	{LAB "  observe: {workloads: [{name: w, system: etcd, check: queue, endpoints: n1}]}\n",
	 "f.yaml:7:56: etcd has no queue to check; expected one of set register cas counter lock log session"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: etcd, check: log, endpoints: n1}\n",
	 "f.yaml:9:7: a log needs consumers; expected another workload, e.g. {name: readers, consumes: w}"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: etcd, check: set, endpoints: n1}\n    - {name: c, consumes: w, endpoints: n1}\n",
	 "f.yaml:10:27: `w` is not a log; expected the name of an earlier workload with `check: log`"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: etcd, check: log, endpoints: n1}\n    - {name: c, consumes: w, endpoints: n1, group: true}\n",
	 "f.yaml:10:52: `group` does not apply to consumers of etcd; expected one of <...>"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: log, endpoints: n1}\n    - {name: c, consumes: w, endpoints: n1, session_timeout: 6s}\n",
	 "f.yaml:10:62: `session_timeout` only applies to `group: true`"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: set, endpoints: n1, session_timeout: 6s}\n",
	 "f.yaml:9:76: `session_timeout` does not apply to system kafka; put it in the workload with `consumes`"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: consul, check: set, endpoints: n1, lock_delay: 1s}\n",
	 "f.yaml:9:72: `lock_delay` only applies to check lock"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: set, endpoints: n1, client_config: {retries: 3}}\n",
	 "f.yaml:9:75: `retries` would break the check, <...>"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: set, endpoints: n1, client_config: {acks: 0}}\n",
	 "f.yaml:9:75: `acks` has a key of its own; use `acks`"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: set, endpoints: n1, client_config: {plugin.library.paths: x}}\n",
	 "f.yaml:9:75: `plugin.library.paths` is unknown, or could break the check; <...>"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: kafka, check: set, endpoints: n1, client_config: {linger.ms: 1s}}\n",
	 "f.yaml:9:86: `1s` is not valid; expected an integer without a unit, in milliseconds or bytes"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: redis, check: set, endpoints: [n1, n2], clients: 1}\n",
	 "f.yaml:9:74: `1` leaves `n2` without a client; expected at least 2, or fewer `endpoints`"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: nats, check: set, endpoints: n1, client_config: {linger.ms: 1}}\n",
	 "f.yaml:9:73: `client_config` does not apply to system nats"},
	{LAB "  observe:\n    workloads:\n    - {name: w, system: rabbitmq, check: queue, endpoints: n1, heartbeat: 1500ms}\n",
	 "f.yaml:9:75: `1500ms` is not a whole number of seconds; expected e.g. 10s"},
	{LAB "  observe: {workloads: [{name: w, system: consul, check: queue, endpoints: n1, user: u}]}\n",
	 "f.yaml:7:58: consul has no queue to check; expected one of set register cas counter lock session\n"
"f.yaml:7:86: `user` does not apply to system consul"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, read_from: n1}]}\n",
	 "f.yaml:7:88: `read_from` only applies to check session or bank"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: bank, endpoints: n1}]}\n",
	 "f.yaml:7:57: redis has no bank to check; expected one of set register cas counter queue lock session"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, hold: 5s}]}\n",
	 "f.yaml:7:83: `hold` only applies to check lock"},
	{LAB "  observe: {workloads: [{name: w, system: consul, check: lock, endpoints: n1, lease: 5s}]}\n",
	 "f.yaml:7:86: consul has no lease below 10s"},
	{LAB "  observe: {workloads: [{name: w, system: etcd, check: lock, endpoints: n1, lease: 2500ms}]}\n",
	 "f.yaml:7:84: `lease` is not a whole number of seconds; expected e.g. 3s"},
	{LAB "  observe: {workloads: [{name: w, system: redis-cluster, check: session, endpoints: n1, read_from: n1}]}\n",
	 "f.yaml:7:100: `read_from` does not apply to this system, whose clients choose the server"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: sat, endpoints: n1}]}\n",
	 "f.yaml:7:57: unknown check `sat`; expected set, register, cas, counter, queue, lock, session, bank, log, none; did you mean `set`?"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, clients: 0}]}\n",
	 "f.yaml:7:86: `0` is out of range; expected 1 to 10000"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, rate: 0/s}]}\n",
	 "f.yaml:7:83: `0/s` is out of range; expected more than 0 and at most 100000/s"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, rate: fast}]}\n",
	 "f.yaml:7:83: `fast` is not a valid rate; expected a number with /s /m /h, e.g. 100/s"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, rate: 200000/s}]}\n",
	 "f.yaml:7:83: `200000/s` is out of range; expected more than 0 and at most 100000/s"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, reads: 100%}]}\n",
	 "f.yaml:7:84: `100%` is out of range; expected 0% up to, not including, 100%"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, reads: x}]}\n",
	 "f.yaml:7:84: `x` is not a valid fraction; expected e.g. 1.5%"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, timeout: 0s}]}\n",
	 "f.yaml:7:86: `0s` is out of range; expected 1ms to 10m"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1}, {name: w, system: redis, check: set, endpoints: n1}]}\n",
	 "f.yaml:7:85: a second workload called `w`; the first is on line 7"},
	{LAB "  observe: {workloads: [{name: w, system: redis, endpoints: n1}]}\n",
	 "f.yaml:7:25: a workload needs `check`"},
	{LAB "  observe: {workloads: [{name: w, system: http, endpoints: n1}]}\n",
	 "f.yaml:7:25: system http needs `url`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, check: set}]}\n",
	 "f.yaml:7:86: system http has only check none"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: none, endpoints: n1}]}\n",
	 "f.yaml:7:57: check none only applies to system http, grpc and those of `systems`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, mode: closd}]}\n",
	 "f.yaml:7:85: `closd` is not a valid mode; expected open or closed; did you mean `closed`?"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, mode: closed, rate: 5/s}]}\n",
	 "f.yaml:7:99: `rate` only applies to mode open; mode closed has `think`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, mode: closed, arrival: poisson}]}\n",
	 "f.yaml:7:102: `arrival` only applies to mode open; mode closed has `think`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, think: 1s}]}\n",
	 "f.yaml:7:86: `think` only applies to mode closed; mode open has `rate`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, arrival: poison}]}\n",
	 "f.yaml:7:88: `poison` is not a valid arrival; expected even or poisson; did you mean `poisson`?"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: imediate}]}\n",
	 "f.yaml:7:86: `imediate` is not a valid retry policy; expected none, immediate, fixed, exponential or full-jitter; did you mean `immediate`?"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: full_jitter}}]}\n",
	 "f.yaml:7:95: `full_jitter` is not a valid retry policy; expected none, immediate, fixed, exponential or full-jitter; did you mean `full-jitter`?"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {delay: 1s}}]}\n",
	 "f.yaml:7:86: a retry policy needs `policy`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: immediate, delay: 1s}}]}\n",
	 "f.yaml:7:113: `delay` only applies to policy fixed"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: fixed, base: 1s}}]}\n",
	 "f.yaml:7:108: `base` only applies to policy exponential or full-jitter"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: fixed, cap: 1s}}]}\n",
	 "f.yaml:7:107: `cap` only applies to policy exponential or full-jitter"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: none, attempts: 3}}]}\n",
	 "f.yaml:7:111: `attempts` only applies to a policy that retries"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: none, budget: 10%}}]}\n",
	 "f.yaml:7:109: `budget` only applies to a policy that retries"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: exponential, base: 2s, cap: 1s}}]}\n",
	 "f.yaml:7:123: the cap is below the base"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, retry: {policy: fixed, attempts: 0}}]}\n",
	 "f.yaml:7:112: `0` is out of range; expected 1 to 1000000"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, connections: pooled}]}\n",
	 "f.yaml:7:92: `pooled` is not a valid kind of connections; expected keep or new"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, expect_status: 600}]}\n",
	 "f.yaml:7:94: `600` is not a valid status; expected 100 to 599, e.g. 200 or 200..299"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, expect_status: 299..200}]}\n",
	 "f.yaml:7:94: `299..200` is not a valid status; expected 100 to 599, e.g. 200 or 200..299"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, keys: 0}]}\n",
	 "f.yaml:7:85: `0` is out of range; expected 1 to 1000000"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, keys: {count: 5, zipf: 0}}]}\n",
	 "f.yaml:7:102: `0` is not a valid exponent; expected more than 0 and at most 10"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, method: G T}]}\n",
	 "f.yaml:7:87: `G T` is not a valid method; expected e.g. GET or POST, in upper case"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, headers: {'a b': c}}]}\n",
	 "f.yaml:7:89: `a b` is not a valid header name"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, headers: {a: \"b\\nc\"}}]}\n",
	 "f.yaml:7:92: a header value must be a single line"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, headers: {a: $uuid}}]}\n",
	 "f.yaml:7:92: `$uuid` would be sent as it stands; expected `${uuid}`; `$$` gives a `$`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, port: 80}]}\n",
	 "f.yaml:7:85: `port` does not apply to system http; put it in `url`"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://x, endpoints: n1, target: n7}]}\n",
	 "f.yaml:7:87: unknown endpoint `n7`; expected n1, n2, n3"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, url: http://x}]}\n",
	 "f.yaml:7:82: `url` only applies to system http"},
	{LAB "  observe: {workloads: [{name: w, system: redis, check: set, endpoints: n1, connections: new}]}\n",
	 "f.yaml:7:90: `connections` only applies to system http; other systems reuse connections"},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: http, url: http://x, headers: {a: '${lease_ms}'}}]}\n",
	 "f.yaml:7:92: unknown `${lease_ms}`; ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: http, url: http://x, ca_file: ca.pem}]}\n",
	 "f.yaml:7:88: `ca_file` only applies to a URL with https://"},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: http, url: http://x, insecure: true}]}\n",
	 "f.yaml:7:89: `insecure` only applies to a URL with https://"},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: http, url: http://x, at: 60s}]}\n",
	 "f.yaml:7:83: `at` is not before the end of the run; ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: grpc, url: http://x, message: {user: a}}]}\n",
	 "f.yaml:7:89: `user` is not a field number; ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: grpc, url: http://x, message: {1: 0x10}}]}\n",
	 "f.yaml:7:92: `0x10` is not a decimal number in the range of int64; ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: grpc, url: http://x, message: {1: True}}]}\n",
	 "f.yaml:7:92: `True` would be sent as a string; ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: grpc, url: http://x, message: {1: null}}]}\n",
	 "f.yaml:7:92: `null` would be sent as a string; ..."},
	{LAB "  endpoints: {c: \"comm:c\"}\n  faults: [{at: 1s, to: c, kill: true}]\n  observe: {workloads: [{name: w, system: http, url: http://n1}]}\n",
	 "f.yaml:8:12: outside a lab, `kill` needs `for`: ..."},
	{LAB "  faults: [{at: 1s, to: n1, kill: \"${x}\"}]\n",
	 "f.yaml:7:35: `${x}` would be matched as it stands; ..."},
	{LAB "  faults: [{at: 1s, to: n1, loss: 1%, match: {http: {path: \"/${key}\"}}}]\n",
	 "f.yaml:7:60: `/${key}` would be matched as it stands; ..."},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://n1, headers: {K: $(uuidgen)}}]}\n",
	 "f.yaml:7:78: `$(uuidgen)` would be sent as it stands; ..."},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://n1, body: '{{$guid}}'}]}\n",
	 "f.yaml:7:71: `$guid` would be sent as it stands; ..."},
	{LAB "  observe: {workloads: [{name: w, system: http, url: \"http://n1/?k=$KEY&x\"}]}\n",
	 "f.yaml:7:54: `$KEY`: environment variables are not expanded; ..."},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://n1, body: $$AA 1$BB $Cc $DD}]}\n",
	 "f.yaml:7:71: `$DD`: environment variables are not expanded; ..."},
	{LAB "  observe: {workloads: [{name: w, system: http, url: http://n1, method: HEAD, ok: x}]}\n",
	 "f.yaml:7:83: `ok` cannot match with method HEAD, ..."},
	{LAB "  endpoints: {c: \"comm:c\"}\n  observe: {workloads: [{name: w, system: http, url: http://n1, target: c}]}\n",
	 "f.yaml:8:73: `target` is not the endpoint that `url` names; ..."},
	{LAB "  faults: [{at: 10s, to: n1, loss: 1%, match: {sni: a.org, state: new}}]\n",
	 "f.yaml:7:67: state new matches only a SYN, which has no server name or request; ..."},
	{LAB "  observe:\n    workloads:\n    - name: w\n      endpoints: n1\n      system: grpc\n      url: http://x\n      message:\n        1: ${key}\n",
	 "f.yaml:14:12: `${key}` would be sent as a string, ..."},
	{LAB "  observe: {workloads: [{name: w, endpoints: n1, system: grpc, url: http://x, method: Get}]}\n",
	 "f.yaml:7:87: `Get` is not a valid method; expected e.g. shop.v1.Orders/Create, without a leading slash"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: ftp://x, endpoints: n1}]}\n",
	 "f.yaml:7:54: `ftp://x` is not a valid URL; expected e.g. http://${server.ip}:8080/${key}"},
	{LAB "  observe: {workloads: [{name: w, system: http, url: 'http://${n9.ip}/${key}', endpoints: n1}]}\n",
	 "f.yaml:7:54: unknown `${n9.ip}`; `$${` gives a `${`; expected id, uuid, key, value, client, workload, run_tag, ip, node, ENDPOINT.ip, or in a lab ip6, dir and NODE.ip6"},
	{LAB "  endpoints: {net: {cidr: 10.0.0.0/8}}\n"
	 "  observe: {roles: [{resource: r, system: redis, endpoints: net}]}\n",
	 "f.yaml:8:61: `net` has no network namespace to run in; expected a lab node, a netns, pods, a container, processes or one address; without `endpoints` it runs on this machine"},
	{LAB "  endpoints: {net: {cidr: 10.0.0.0/8}}\n"
	 "  observe: {workloads: [{name: w, system: redis, check: set, target: net}]}\n",
	 "f.yaml:8:70: `net` has the address range 10.0.0.0/8, which names no server; expected one address"},
	{LAB "  endpoints: {eu: [{netns: n1}, {netns: n2}]}\n"
	 "  observe: {roles: [{resource: r, system: redis, endpoints: eu}]}\n",
	 "f.yaml:8:61: `eu` has the lab node n1 among other selectors; expected each node by its own name"},
	{LAB "  endpoints: {web: 'comm:nginx'}\n"
	 "  observe: {workloads: [{name: w, system: redis, endpoints: web, target: n1, check: set}]}\n",
	 "f.yaml:8:74: `web` selects processes, so a fault between it and `n1` would not affect these requests; omit `endpoints` to send them from this machine, or name a netns or a container there"},
	{LAB "  endpoints: {web: 'comm:nginx'}\n"
	 "  observe: {probes: [{name: p, endpoints: web, http: 'http://n1/'}]}\n",
	 "f.yaml:8:54: `web` selects processes, so a fault between it and `n1` would not affect these requests; omit `endpoints` to send them from this machine, or name a netns or a container there"},
	{LAB "  endpoints: {web: 'comm:nginx'}\n"
	 "  observe: {capture: {endpoints: web}}\n",
	 "f.yaml:8:34: `web` selects processes, and a capture has all packets of a network namespace; expected a lab node, a netns, pods or a container"},
	{LAB "  guard: [{then: abort}]\n",
	 "f.yaml:7:11: a guard needs `when`, e.g. writes.failed > 1000"},
	{LAB "  guard: [{when: x, then: pause}]\n",
	 "f.yaml:7:27: `pause` is not a valid guard action; expected abort"},
	{LAB "  guard: [{wen: x}]\n",
	 "f.yaml:7:11: a guard needs `when`, e.g. writes.failed > 1000\n"
	 "f.yaml:7:12: unknown key `wen`; did you mean `when`?"},
	{LAB "  expect: []\n",
	 "f.yaml:7:11: empty list; expected a list of expectations"},
	{LAB "  expect: [{a: b}]\n",
	 "f.yaml:7:12: found a mapping; expected an expectation, e.g. writes.lost == 0"},
	{LAB "  expect: ['']\n",
	 "f.yaml:7:12: empty string; expected an expectation, e.g. writes.lost == 0"},
};
/* clang-format on */

static void test_errors(void **state)
{
	(void)state;
	expect_errors(cases, sizeof(cases) / sizeof(cases[0]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
