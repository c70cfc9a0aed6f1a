#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 180
#
# A workload on a real ZooKeeper server that is killed and restarted.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/tools/rec.sh"
. "$(dirname "$0")/tools/stores.sh"
[ -f /usr/share/java/zookeeper.jar ] || skip_all "zookeeper is not installed"
rec_needs java

cat >"$tmp/zoo.cfg" <<END
tickTime=1000
dataDir=$tmp/zk
clientPort=2181
admin.enableServer=false
END
up()
{
	server zk java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar \
		org.apache.zookeeper.server.quorum.QuorumPeerMain "$tmp/zoo.cfg"
	wait_until 60 accepts_connections
}
accepts_connections()
{
	inside bash -c 'exec 2>/dev/null 3<>/dev/tcp/127.0.0.1/2181'
}
kill_and_restart zookeeper 2181 up -R 0.1
check "attempted = ok + fail + unknown; acknowledged writes are present" check_set_history
check "failed writes are absent" fails_are_absent

cat >"$tmp/e.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  lab:
    nodes:
      s:
        files: {zoo.cfg: "tickTime=1000\\ndataDir=\${dir}/zk\\nclientPort=2181\\nadmin.enableServer=false\\n"}
        run: java -Xmx128m -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
        ready: {tcp: 2181, within: 60s}
  observe:
    workloads: [{name: w, system: zookeeper, check: set, target: s, rate: 5/s, timeout: 10s, session_timeout: 60s}]
END
"$CHAOS" run "$tmp/e.yaml" --out "$tmp/e" >"$tmp/e.out" 2>&1
is "the server limits the session timeout to 20 ticks, and both are recorded" "60000 ms/file,20000 ms/server" \
	"$(jq -r '[("requested", "negotiated") as $kind | .settings[] | select(.name == "\($kind) session timeout") |
		"\(.value)/\(.source)"] | join(",")' "$tmp/e/summary.json")" || diag "$(cat "$tmp/e.out")"
finish
