# SPDX-License-Identifier: GPL-2.0-only
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata:
  name: zookeeper-leader-isolated
  annotations:
    risk: Two leaders
    system: ZooKeeper {zookeeper} ×3
    expected: No write is lost, but a follower serves stale reads.
    source: ZooKeeper Programmer's Guide, Consistency Guarantees
    fails: reads.stale
    shows: writes.lost split_brain.level reads.stale
  description: >-
    Three ZooKeeper servers. First, the leader's messages to one follower are delayed by 0.3 seconds. Reads there are
    stale by that much, because a follower serves its local state. Then the leader is isolated for 12 seconds. The
    others elect a new leader after syncLimit ticks, and the old one steps down at about the same time. Since it cannot
    commit, no write is duplicated or lost.
  cure: >-
    Call sync before a read that must be current; the follower then catches up with the leader first. Since sync needs
    no quorum, an isolated leader can still serve an old value until it steps down, so the reads here end before that.
    `--set cure=true` applies it.
spec:
  vars:
    cure: false
  duration: 50s
  lab:
    warm_up: 60s
    nodes:
      n1:
        files:
          myid: "3"
          zoo.cfg: &cfg |
            tickTime=1000
            initLimit=20
            syncLimit=3
            dataDir=${dir}
            clientPort=2181
            admin.enableServer=false
            4lw.commands.whitelist=srvr,mntr,ruok
            server.3=${n1.ip}:2888:3888
            server.2=${n2.ip}:2888:3888
            server.1=${n3.ip}:2888:3888
        run:
          - &server >-
            java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp /usr/share/java/zookeeper.jar
            org.apache.zookeeper.server.quorum.QuorumPeerMain ${dir}/zoo.cfg
        ready: &ready
          command: >-
            sh -c 'printf srvr | nc -w 1 ${ip} 2181 | grep Mode'
          within: 120s
        needs: &needs {java: default-jre-headless, /usr/share/zookeeper/bin/zkServer.sh: zookeeper, nc: netcat-openbsd}
      n2:
        files: {myid: "2", zoo.cfg: *cfg}
        run: [*server]
        ready: *ready
        needs: *needs
      n3:
        files: {myid: "1", zoo.cfg: *cfg}
        # n1 becomes the leader if n1 and n2 form the first quorum: with equal history, the highest id wins.
        run:
          - >-
            sh -c 'until printf srvr | nc -w 1 ${n1.ip} 2181 | grep -q leader; do sleep 0.2; done; exec
            java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp /usr/share/java/zookeeper.jar
            org.apache.zookeeper.server.quorum.QuorumPeerMain ${dir}/zoo.cfg'
        ready: *ready
        needs: *needs
  faults:
    # First a lagging follower, then an isolated leader.
    - {name: late, at: 5s, for: 5s, from: n1, to: n3, delay: 300ms}
    - {name: cut, at: 15s, for: 12s, partition: {isolate: n1}}
  observe:
    roles:
      - {resource: zookeeper, system: zookeeper, endpoints: [n1, n2, n3], every: 200ms}
    workloads:
      # The first requests to a new JVM are slow.
      - {name: set, system: zookeeper, check: set, endpoints: [n1, n2, n3], rate: 15/s, reads: 0, timeout: 3s}
      # Mostly reads, so that many of them are stale.
      - {name: lag, system: zookeeper, check: set, endpoints: [n1, n3], for: 14s, clients: 6, max_clients: 32,
         rate: 60/s, reads: 0.93, timeout: 3s, consistency: {if: cure, then: sync}}
  expect:
    - writes.lost == 0
    - split_brain.level <= L1
    - reads.stale == 0
