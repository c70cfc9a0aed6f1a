# Three MongoDB servers, and clients that write with the defaults of version 4.2: a write is acknowledged before it is
# replicated. The search finds writes that are lost as a result:
#   micromamba create -n mongodb -c conda-forge mongodb=4.2
#   micromamba run -n mongodb chaos explore chaos/explore/mongodb.yaml
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: mongodb}
spec:
  duration: 15s
  lab:
    nodes:
      n1:
        run: &run mongod --replSet rs --bind_ip ${ip} --dbpath ${dir} --nounixsocket --wiredTigerCacheSizeGB 0.25
        ready:
          within: 60s
          command: >-
            mongo --quiet --host ${ip} --eval '
            rs.initiate({_id: "rs", settings: {electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500}, members: [
              {_id: 0, host: "${n1.ip}"}, {_id: 1, host: "${n2.ip}"}, {_id: 2, host: "${n3.ip}"}]});
            quit(rs.status().members.every(m => m.state == 1 || m.state == 2) ? 0 : 1)'
      n2: &other {run: *run, ready: {tcp: 27017}}
      n3: *other
  systems:
    - name: mongodb
      session:                                # one persistent shell per server, because it starts slowly
        command: mongo --quiet --host ${ip}
        send: 'is = db.isMaster(); print(is.ismaster ? "leads" : "follows", is.electionId)\n'
      leader: ^leads
      follower: ^follows
      epoch: 7fffffff0*([0-9]+)
      workload:
        session: {command: 'mongo --quiet --host ${ip}', send: 'rs.slaveOk(); print("ready")\n', ready: ^ready$}
        set:
          add: {send: 'db.set.insert({_id: ${value}})\n', ok: '"nInserted" : 1', fail: not master}
          read: {send: 'db.set.count({_id: ${value}})\n', ok: ^1$, none: ^0$}
          list: {send: 'db.set.find().forEach(x => print("value", x._id)); print("end")\n', value: '^value ([0-9]+)', ok: ^end$}
  observe:
    roles: [{resource: mongodb, system: mongodb, endpoints: [n1, n2, n3], every: 200ms}]
    workloads: [{name: set, system: mongodb, check: set, endpoints: [n1, n2, n3], clients: 3, rate: 50/s, timeout: 3s}]
  expect: [writes.lost == 0]
