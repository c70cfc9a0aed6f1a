# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: keepalived-dual-vip
  annotations:
    risk: Two leaders
    system: keepalived {keepalived} ×2
    expected: A backup that misses three advertisements takes the address too.
    source: RFC 5798, section 6.4.2
    fails: split_brain.level
  description: >-
    Two keepalived routers share a virtual IP address; for 8 seconds, only the VRRP advertisements between them are
    dropped. The backup takes over the address while the master keeps it. There are two holders until the first
    advertisement after the heal, and no epoch to decide between them.
  cure: >-
    A witness that grants a lease to one router: the other stays in the state FAULT until that lease expires. The price
    is a slower failover, and no holder while the witness is down. `--set cure=true` applies it.
spec:
  vars:
    cure: false
    track: {if: cure, then: "track_script {\nlease\n}"}
  duration: 25s
  lab:
    nodes:
      n1:
        files: &files
          keepalived.conf: |
            global_defs {
                script_user root
            }
            # A holder that cannot renew its lease of 10 s gives up the address within 8 s.
            vrrp_script lease {
                script "/bin/sh ${dir}/lease.sh ${node}"
                interval 2
                fall 2
                init_fail
            }
            vrrp_instance VI {
                interface eth0
                virtual_router_id 51
                @n1 state MASTER
                @n1 priority 200
                @n2 priority 150
                advert_int 1
                virtual_ipaddress {
                    192.0.2.100/32
                }
                ${track}
            }
          lease.sh: {file: keepalived-dual-vip/lease.sh}
        run: &run
          - >-
            keepalived --dont-fork --vrrp --log-console --log-detail --use-file ${dir}/keepalived.conf --config-id ${node}
            --pid ${dir}/keepalived.pid --vrrp_pid ${dir}/vrrp.pid
        ready: {command: "sh -c 'ip -4 address show dev eth0 | grep -q 192.0.2.100'", within: 30s}
        needs: {keepalived: keepalived, ip: iproute2}
      n2: {files: *files, run: *run, depends_on: [n1]}
      witness:
        if: cure
        then:
          run: redis-server --protected-mode no --save ""
          ready: {tcp: 6379, within: 30s}
          needs: {redis-server: redis-server, redis-cli: redis-tools}
  faults:
    - {name: no-vrrp, at: 8s, for: 8s, partition: {groups: [[n1], [n2]]}, match: {proto: vrrp}}
  observe:
    roles:
      - {resource: vip, system: vrrp, endpoints: [n1, n2], vip: 192.0.2.100, every: 20ms}
  expect:
    - split_brain.level == L0
