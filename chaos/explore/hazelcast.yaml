# A queue of Hazelcast 3.8 on three servers, used by its REST interface. An isolated server keeps a queue of its own. The
# search finds messages that are delivered twice:
#   mvn dependency:copy -Dartifact=com.hazelcast:hazelcast:3.8.3 -DoutputDirectory=.
#   CLASSPATH=$PWD/hazelcast-3.8.3.jar chaos explore chaos/explore/hazelcast.yaml
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: hazelcast}
spec:
  duration: 15s
  lab:
    nodes:
      n1: &node
        files:
          hazelcast.xml: |
            <hazelcast xmlns="http://www.hazelcast.com/schema/config">
              <properties>
                <property name="hazelcast.rest.enabled">true</property>
                <property name="hazelcast.phone.home.enabled">false</property>
                <property name="hazelcast.heartbeat.interval.seconds">1</property>
                <property name="hazelcast.max.no.heartbeat.seconds">4</property>
                <property name="hazelcast.merge.first.run.delay.seconds">3</property>
                <property name="hazelcast.merge.next.run.delay.seconds">3</property>
              </properties>
              <network>
                <join>
                  <multicast enabled="false"/>
                  <tcp-ip enabled="true"><members>${n1.ip},${n2.ip},${n3.ip}</members></tcp-ip>
                </join>
                <interfaces enabled="true"><interface>${ip}</interface></interfaces>
              </network>
              <queue name="default"><backup-count>2</backup-count></queue>
            </hazelcast>
        run: java -Xmx128m -Dhazelcast.config=${dir}/hazelcast.xml com.hazelcast.core.server.StartServer
        ready:
          command: sh -c 'curl -fs http://${ip}:5701/hazelcast/rest/cluster | grep -F "Members [3]"'
          within: 60s
        needs: {java: default-jre-headless, curl: curl}
      n2: *node
      n3: *node
  systems:
    - name: hazelcast
      workload:
        queue:
          push: {http: {url: 'http://${ip}:5701/hazelcast/rest/queues/${workload}', method: POST, body: '${value}'}, ok: ^HTTP 200}
          pop: {http: 'http://${ip}:5701/hazelcast/rest/queues/${workload}/0', ok: '^([0-9]+)$', none: ^HTTP 204}
  observe:
    workloads: [{name: queue, system: hazelcast, check: queue, endpoints: [n1, n2, n3], clients: 3, rate: 50/s}]
  expect: ["checks[queue].violations == 0"]
