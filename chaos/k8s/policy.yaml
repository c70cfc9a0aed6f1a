# SPDX-License-Identifier: GPL-2.0-only
#
# Admission policies for the checks that the schemas cannot express; no webhook is needed. The agents repeat all of them.
# Before Kubernetes 1.30 this kind does not exist, and only the agents refuse an object, in its status.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-objects}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [netchaos.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [experiments, experimentschedules]
      - apiGroups: [chaos-mesh.org]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [networkchaos, podchaos, dnschaos, httpchaos, schedules, workflows]
  # An old object that is not valid can still be annotated and deleted. The pause of a Workflow matches only to be denied.
  matchConditions:
    - name: new-spec-or-pause
      expression: >-
        oldObject == null || object.spec != oldObject.spec
        || object.kind == 'Workflow' && ['netchaos.dev/pause', 'experiment.chaos-mesh.org/pause'].exists(key,
        [oldObject, object].map(o, has(o.metadata.annotations) && key in o.metadata.annotations
        && o.metadata.annotations[key] == 'true') == [false, true])
  variables:
    - name: begun
      expression: oldObject != null && has(oldObject.status) && (has(oldObject.status.startAt) || has(oldObject.status.selectedAt))
    - name: experiment
      expression: "object.kind == 'Experiment' ? object.spec : object.kind == 'ExperimentSchedule' ? object.spec.experiment : {}"
    - {name: observe, expression: "has(variables.experiment.observe) ? variables.experiment.observe : {}"}
    - {name: annotations, expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}"}
    - name: templates
      expression: >-
        object.kind == 'Workflow' ? object.spec.templates
        : object.kind == 'Schedule' && has(object.spec.workflow) ? object.spec.workflow.templates : []
    - name: cron
      expression: "object.spec.?schedule.orValue('').lowerAscii().find('(^| )[^=]*$').trim()"
    - {name: skips, expression: "variables.annotations[?'netchaos.dev/skip-unsupported'].orValue('') == 'true'"}
  validations:
    - expression: >-
        object.kind != 'Workflow' || !has(object.metadata.annotations)
        || !['netchaos.dev/pause', 'experiment.chaos-mesh.org/pause'].exists(key,
        key in object.metadata.annotations && object.metadata.annotations[key] == 'true')
      message: a Workflow cannot be paused, as in Chaos Mesh; to end it, annotate it with workflow.chaos-mesh.org/abort=true
    - expression: "!variables.begun"
      message: this run has started, and a change of its spec would have no effect; delete the object and create it again
    - expression: "!has(variables.experiment.vars)"
      message: "spec.vars: an object in a cluster cannot have variables; `chaos run --kubeconfig` replaces them"
    - expression: variables.annotations[?'netchaos.dev/node-traffic'].orValue('fault') == 'fault'
      message: "netchaos.dev/node-traffic: expected `fault`, or no such annotation"
    - expression: >-
        object.kind.startsWith('Experiment')
        || variables.annotations[?'netchaos.dev/seed'].orValue('0').matches('^0*[0-9]{1,19}$')
        && variables.annotations[?'netchaos.dev/max-endpoints'].orValue('1').matches('^0*([1-9][0-9]{0,5}|1000000)$')
      message: "netchaos.dev/seed and netchaos.dev/max-endpoints: expected an integer, and 1 to 1000000 endpoints"
    - expression: >-
        object.kind.startsWith('Experiment')
        || variables.annotations[?'netchaos.dev/duration'].orValue('1s').matches('^([0-9]+([.][0-9]+)?(ns|us|µs|ms|s|m)|[0-9]{1,3}([.][0-9]+)?h)+$')
      message: "netchaos.dev/duration: expected a duration with a unit up to h, e.g. 30s or 24h"
    - expression: >-
        object.kind.startsWith('Experiment') || [duration(variables.annotations['netchaos.dev/duration'])].all(d,
        d > duration('0s') && d <= duration('720h') && (!has(object.spec.duration)
        || object.spec.?action.orValue('').endsWith('-kill') || duration(object.spec.duration) <= d))
      message: "netchaos.dev/duration: expected more than 0, at least spec.duration, and at most 720h"
    - expression: "!has(variables.experiment.allowHost) || !variables.experiment.allowHost"
      message: "spec.allowHost: faults on a node's own network are not available in a cluster"
    - expression: >-
        !(variables.observe.?probes.orValue([]) + variables.experiment.?invariants.orValue([])).exists(p, has(p.command))
      message: "`command` of a probe or an invariant would run as root on the nodes; expected `exec`, which runs it in the pod"
    - expression: >-
        variables.skips || variables.templates.all(t, t.templateType in
        ['Serial', 'Parallel', 'Suspend', 'Task', 'StatusCheck', 'Schedule', 'NetworkChaos', 'PodChaos', 'DNSChaos', 'HTTPChaos'])
      message: >-
        templates: this templateType is not supported; expected Serial, Parallel, Suspend, Task, StatusCheck, Schedule, NetworkChaos,
        PodChaos, DNSChaos or HTTPChaos, or the annotation netchaos.dev/skip-unsupported: "true" to skip such steps
    - expression: >-
        variables.cron.findAll('[0-9]+-[0-9]+').all(r, int(r.split('-')[0]) <= int(r.split('-')[1]))
        && variables.cron.findAll('[a-z]{3}-[a-z]{3}').all(r,
        'sun mon tue wed thu fri sat jan feb mar apr may jun jul aug sep oct nov dec'.matches(r.replace('-', '.*'))
        || r.split('-')[0] == r.split('-')[1])
      message: "spec.schedule: a range is descending"
    - expression: >-
        !variables.cron.matches(' (3[01](,3[01])? +(0?2|feb)|31 +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$')
      message: "spec.schedule: none of these months has such a day"
    - expression: "!variables.cron.startsWith('@every ') || duration(variables.cron.substring(7)) <= duration('87600h')"
      message: "spec.schedule: the interval is more than ten years"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-objects}
spec:
  policyName: netchaos-objects
  validationActions: [Deny]
---
# An object may select pods of its own namespace, and of namespaces whose annotation netchaos.dev/allow-from names its
# namespace. With `@rights` in that annotation, a user who may create such an object in that namespace may also select its
# pods from elsewhere. The agents rely on this policy for that check, so it fails closed. They trust it only for Experiment
# and NetworkChaos, and objects that they create for a schedule get no such permission. The policy is evaluated once for each
# namespace of the cluster, which is `params`. An object that is being deleted never starts, and may lose its finalizers.
# Only the stored object shows that: the server accepts a `deletionTimestamp` of null in a request, and then drops it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-namespaces}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: Namespace}
  matchConstraints:
    resourceRules:
      - apiGroups: [netchaos.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [experiments, experimentschedules]
      - apiGroups: [chaos-mesh.org]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [networkchaos, podchaos, dnschaos, httpchaos, schedules, workflows]
  variables:
    - {name: ns, expression: params.metadata.name}
    - name: experiment
      expression: "object.kind == 'Experiment' ? object.spec : object.kind == 'ExperimentSchedule' ? object.spec.experiment : {}"
    - name: endpoints
      expression: "has(variables.experiment.endpoints) ? variables.experiment.endpoints : {}"
    - name: templates
      expression: >-
        object.kind == 'Workflow' ? object.spec.templates
        : object.kind == 'Schedule' && has(object.spec.workflow) ? object.spec.workflow.templates : []
    # All that may embed a fault.
    - name: parents
      expression: >-
        (object.kind == 'Schedule' ? [object.spec] : []) + variables.templates
        + variables.templates.filter(t, has(t.schedule)).map(t, t.schedule)
    - name: faults
      expression: >-
        object.kind.endsWith('Chaos') ? [object.spec]
        : variables.parents.filter(t, has(t.networkChaos)).map(t, t.networkChaos)
        + variables.parents.filter(t, has(t.podChaos)).map(t, t.podChaos)
        + variables.parents.filter(t, has(t.dnsChaos)).map(t, t.dnsChaos)
        + variables.parents.filter(t, has(t.httpChaos)).map(t, t.httpChaos)
    - name: selectors
      expression: >-
        variables.faults.map(f, f.selector)
        + variables.faults.filter(f, has(f.target) && type(f.target) != string).map(f, f.target.selector)
    - name: chosen
      expression: >-
        variables.selectors.exists(s, has(s.namespaces) && s.namespaces != null && variables.ns in s.namespaces
        || has(s.pods) && variables.ns in s.pods
        || has(s.fieldSelectors) && 'metadata.namespace' in s.fieldSelectors
        && s.fieldSelectors['metadata.namespace'] == variables.ns)
        || variables.endpoints.exists(name, (type(variables.endpoints[name]) == list
        ? variables.endpoints[name] : [variables.endpoints[name]]).exists(s, has(s.pods)
        && (has(s.pods.namespace) && s.pods.namespace == variables.ns
        || has(s.pods.namespaces) && (type(s.pods.namespaces) == list
        ? variables.ns in s.pods.namespaces : s.pods.namespaces == variables.ns)
        || has(s.pods.names) && (type(s.pods.names) == list
        ? s.pods.names : [s.pods.names]).exists(n, n.startsWith(variables.ns + '/'))
        || has(s.pods.fields) && 'metadata.namespace' in s.pods.fields
        && s.pods.fields['metadata.namespace'] == variables.ns)))
    - name: allowed
      expression: >-
        has(params.metadata.annotations) && 'netchaos.dev/allow-from' in params.metadata.annotations
        ? params.metadata.annotations['netchaos.dev/allow-from'].replace(' ', ',').split(',') : []
  validations:
    - expression: >-
        oldObject != null && has(oldObject.metadata.deletionTimestamp)
        || variables.ns == request.namespace || !variables.chosen || '*' in variables.allowed
        || request.namespace in variables.allowed
        || '@rights' in variables.allowed && object.kind in ['Experiment', 'NetworkChaos']
        && request.userInfo.username != 'system:serviceaccount:netchaos:chaos-agent'
        && authorizer.group(request.resource.group)
        .resource(request.resource.resource).namespace(variables.ns).check('create').allowed()
      messageExpression: >-
        "an object of namespace `" + request.namespace + "` may not select pods of namespace `" + variables.ns
        + "`; an administrator can allow it there by the annotation netchaos.dev/allow-from: " + request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-namespaces}
spec:
  policyName: netchaos-namespaces
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# The agents create the pod of a Task, which could escalate the privileges of the Workflow's creator. So the creator needs the
# permission to create pods in that namespace. The agents refuse a Workflow or Schedule with a Task unless this policy has
# checked it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-tasks}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [chaos-mesh.org]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [schedules, workflows]
  # The garbage collector must be able to remove its finalizers.
  matchConditions:
    - {name: new-spec, expression: oldObject == null || object.spec != oldObject.spec}
  variables:
    - name: templates
      expression: >-
        object.kind == 'Workflow' ? object.spec.templates
        : has(object.spec.workflow) ? object.spec.workflow.templates : []
  validations:
    - expression: >-
        !variables.templates.exists(t, t.templateType == 'Task')
        || authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()
      message: a Task starts a container, so it needs the permission to create pods in this namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-tasks}
spec:
  policyName: netchaos-tasks
  validationActions: [Deny]
---
# The agents run the command of a probe with `exec`, and read the object of one with `state`, with their own permissions. So
# the creator needs them too. The agents refuse such an object unless this policy has checked it. They would themselves be the
# creator of a schedule's objects, so a schedule cannot have these probes.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-probes}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [netchaos.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [experiments, experimentschedules]
  matchConditions:
    - {name: new-spec, expression: oldObject == null || object.spec != oldObject.spec}
  variables:
    - name: experiment
      expression: "object.kind == 'Experiment' ? object.spec : object.spec.experiment"
    - name: probes
      expression: >-
        (has(variables.experiment.observe) && has(variables.experiment.observe.probes) ? variables.experiment.observe.probes : [])
        + (has(variables.experiment.invariants) ? variables.experiment.invariants : [])
    - {name: execs, expression: "variables.probes.exists(p, has(p.exec))"}
    # The commands that run without a shell, and regular expressions for user/lib/str/argv.c: a character or a quoted string of
    # an argument, any number of these and of spaces, and the contents of double quotes.
    - name: commands
      expression: "variables.probes.filter(p, has(p.exec) && !(has(p.sh) && p.sh)).map(p, p.exec.command)"
    - name: quoted
      expression: >-
        r'(?:[^"\\]|\\.)*'
    - name: part
      expression: >-
        r"""(?:[^\s'"\\]|\\.|'[^']*'|""" + '"' + variables.quoted + '")'
    - {name: parts, expression: "'(?:' + variables.part + r'|\\s)*'"}
    - {name: states, expression: "variables.probes.filter(p, has(p.state)).map(p, p.state)"}
    - name: groups
      expression: "variables.states.map(s, s.apiVersion.contains('/') ? s.apiVersion.split('/')[0] : '')"
  validations:
    - expression: >-
        !variables.execs && size(variables.states) == 0
        || object.kind == 'Experiment' && request.userInfo.username != 'system:serviceaccount:netchaos:chaos-agent'
      message: a schedule cannot have probes with `exec` or `state`
    - expression: >-
        !variables.execs
        || authorizer.group('').resource('pods').subresource('exec').namespace(request.namespace).check('create').allowed()
      message: a probe with `exec` needs the permission to create pods/exec in this namespace
    - expression: variables.commands.all(c, c.matches(r'(?s)^\s*' + variables.part + variables.parts + '$'))
      message: "exec.command: empty command or unterminated quote"
    - expression: >-
        !variables.commands.exists(c, c.matches(r'(?s)^(?:(?:' + variables.parts + r'\s)?[0-9]*[|&;<>]|' + variables.parts
        + r';(?:\s|$)|\s*' + variables.part + variables.parts + r'\n[^-\s\\])'))
      message: >-
        exec.command: an operator such as | or >, or a second line, would be an argument, because the command runs without a shell;
        expected `sh: true` in the probe, or quotes if it is an argument
    - expression: >-
        !variables.commands.exists(c, c.contains('${')
        || c.matches('(?s)^' + variables.parts + r'\$\(')
        || c.matches('(?s)^(?:' + variables.parts + r"""[^A-Za-z0-9'"\\])?\$[A-Z_]{2}""")
        || !c.contains('sh -') && c.matches('(?s)^' + variables.parts + '"(?:' + variables.quoted + r'\$\(|(?:'
        + variables.quoted + r'[^A-Za-z0-9"\\])?\$[A-Z_]{2})'))
      message: >-
        exec.command: a variable or $(...) would not be expanded, because the command runs without a shell; expected `sh: true` in
        the probe
    - expression: "!variables.commands.exists(c, c.matches(r'^\\s*[A-Za-z_][A-Za-z0-9_]*='))"
      message: "exec.command: NAME=VALUE would be the program, because the command runs without a shell; put `env` before it"
    # The cost limit of an expression allows only two checks, so they cannot be made in a loop.
    - expression: size(variables.states) <= 6
      message: at most 6 probes and invariants can have `state`
    - expression: >-
        size(variables.states) <= 0 || authorizer.group(variables.groups[0]).resource(variables.states[0].resource)
        .namespace(request.namespace).name(variables.states[0].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
    - expression: >-
        size(variables.states) <= 1 || authorizer.group(variables.groups[1]).resource(variables.states[1].resource)
        .namespace(request.namespace).name(variables.states[1].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
    - expression: >-
        size(variables.states) <= 2 || authorizer.group(variables.groups[2]).resource(variables.states[2].resource)
        .namespace(request.namespace).name(variables.states[2].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
    - expression: >-
        size(variables.states) <= 3 || authorizer.group(variables.groups[3]).resource(variables.states[3].resource)
        .namespace(request.namespace).name(variables.states[3].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
    - expression: >-
        size(variables.states) <= 4 || authorizer.group(variables.groups[4]).resource(variables.states[4].resource)
        .namespace(request.namespace).name(variables.states[4].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
    - expression: >-
        size(variables.states) <= 5 || authorizer.group(variables.groups[5]).resource(variables.states[5].resource)
        .namespace(request.namespace).name(variables.states[5].name).check('get').allowed()
      message: a probe with `state` needs the permission to get that object
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-probes}
spec:
  policyName: netchaos-probes
  validationActions: [Deny]
---
# The next two policies repeat the checks of the parser. `make generate` writes them from its tables; see
# user/spec/options/policy.h. They rely on `Ignore`: a rule about a key that the object lacks cannot be evaluated, and passes.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-experiment-fields}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [netchaos.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [experiments, experimentschedules]
  matchConditions:
    - {name: new-spec, expression: oldObject == null || object.spec != oldObject.spec}
  # BEGIN chaos schema --policy netchaos.dev
  variables:
    - name: spec
      expression: "object.kind == 'Experiment' ? object.spec : object.spec.experiment"
    - name: end
      expression: "variables.spec.duration == 'until-stopped' ? duration('720h') : duration(string(variables.spec.duration).trim())"
    - {name: endpoints, expression: "variables.spec.?endpoints.orValue({})"}
    - {name: steps, expression: "variables.spec.?steps.orValue([])"}
    - {name: systems, expression: "variables.spec.?systems.orValue([])"}
    - {name: roles, expression: "variables.spec.?observe.?roles.orValue([])"}
    - {name: workloads, expression: "variables.spec.?observe.?workloads.orValue([])"}
    - name: template_names
      expression: "'id, uuid, key, value, client, workload, run_tag, expect, lease_ms, to_key, ip, node'.split(', ') + variables.endpoints.map(e, e + '.ip')"
    - name: role_keys
      expression: "{\"redis\": \"port user password tls ca_file cert_file key_file insecure\", \"sentinel\": \"port master_name user password tls ca_file cert_file key_file insecure\", \"redis-cluster\": \"port slot user password tls ca_file cert_file key_file insecure\", \"etcd\": \"port url user password tls ca_file cert_file key_file insecure\", \"consul\": \"port url token_file token tls ca_file cert_file key_file insecure\", \"zookeeper\": \"port tls ca_file cert_file key_file insecure\", \"kafka\": \"port identity topic partition user password tls ca_file cert_file key_file insecure\", \"patroni\": \"port url user password tls ca_file cert_file key_file insecure\", \"postgres\": \"port user password database tls ca_file cert_file key_file insecure\", \"galera\": \"port user password database tls ca_file cert_file key_file insecure\", \"rabbitmq\": \"port url user password tls ca_file cert_file key_file insecure\", \"nats\": \"port url topic account tls ca_file cert_file key_file insecure\", \"vault\": \"port url tls ca_file cert_file key_file insecure\", \"lease\": \"port url token_file token identity lease tls ca_file cert_file key_file insecure\", \"vrrp\": \"vip\"}"
    - {name: role_needs, expression: "{\"lease\": \"lease\", \"vrrp\": \"vip\"}"}
    - name: store_keys
      expression: "{\"redis\": \"resource fenced wait_replicas user password tls ca_file cert_file key_file insecure\", \"redis-cluster\": \"wait_replicas user password tls ca_file cert_file key_file insecure\", \"etcd\": \"consistency user password tls ca_file cert_file key_file insecure\", \"consul\": \"consistency lock_delay health_checks token tls ca_file cert_file key_file insecure\", \"zookeeper\": \"consistency session_timeout user password\", \"kafka\": \"topic partitions replicas topic_config client_config acks isolation user password sasl_mechanism tls ca_file cert_file key_file insecure\", \"postgres\": \"isolation session_settings user password database tls ca_file cert_file key_file insecure\", \"mysql\": \"isolation session_settings user password database tls ca_file cert_file key_file insecure\", \"memcached\": \"user password tls ca_file cert_file key_file insecure\", \"rabbitmq\": \"queue_type heartbeat user password database tls ca_file cert_file key_file insecure\", \"nats\": \"user password topic replicas topic_config deduplicate token tls ca_file cert_file key_file insecure\", \"http\": \"\", \"grpc\": \"\"}"
    - name: store_checks
      expression: "{\"redis\": \"set register cas counter queue lock\", \"redis-cluster\": \"set register cas counter queue lock\", \"etcd\": \"set register cas counter lock log\", \"consul\": \"set register cas counter lock\", \"zookeeper\": \"set register cas counter\", \"kafka\": \"set log\", \"postgres\": \"set register cas counter queue bank\", \"mysql\": \"set register cas counter queue bank\", \"memcached\": \"register cas counter\", \"rabbitmq\": \"queue\", \"nats\": \"set register cas counter queue log\"}"
    - name: store_modes
      expression: "{\"etcd\": \"linearizable serializable\", \"consul\": \"default consistent stale\", \"zookeeper\": \"default sync\"}"
    - name: consumer_keys
      expression: "{\"etcd\": \"\", \"kafka\": \"group session_timeout commit_interval\", \"nats\": \"group session_timeout\"}"
    - {name: t1, expression: "dyn([variables.spec])"}
    - name: t2
      expression: "dyn(variables.t1.filter(p, 'endpoints' in p && p['endpoints'] != null).map(p, p['endpoints']).map(m, m.map(k, (type(m[k]) == list ? m[k] : [m[k]]).filter(v, type(v) == map)))[?0].orValue([]))"
    - name: t3
      expression: "dyn(variables.t2.map(l0, l0.filter(p, 'not' in p && p['not'] != null).map(p, p['not']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))))"
    - name: t4
      expression: "dyn([variables.t2.map(l0, l0.filter(p, 'pods' in p && p['pods'] != null).map(p, p['pods']).filter(v, type(v) == map))]) + dyn(variables.t3.map(l0, l0.map(l1, l1.filter(p, 'pods' in p && p['pods'] != null).map(p, p['pods']).filter(v, type(v) == map))))"
    - name: t5
      expression: "dyn(variables.t4.map(l0, l0.map(l1, l1.filter(p, 'expressions' in p && p['expressions'] != null).map(p, p['expressions']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map)))))"
    - name: t6
      expression: "dyn(variables.t2.map(l0, l0.filter(p, 'pick' in p && p['pick'] != null).map(p, p['pick']).map(v, type(v) == map ? v : dyn({'mode': v}))))"
    - name: t7
      expression: "dyn(variables.t1.filter(p, 'systems' in p && p['systems'] != null).map(p, p['systems']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t8
      expression: "dyn(variables.t7.filter(p, 'tcp' in p && p['tcp'] != null).map(p, p['tcp']).filter(v, type(v) == map))"
    - name: t9
      expression: "dyn(variables.t7.filter(p, 'workload' in p && p['workload'] != null).map(p, p['workload']).filter(v, type(v) == map))"
    - name: t10
      expression: "dyn(variables.t9.filter(p, 'tcp' in p && p['tcp'] != null).map(p, p['tcp']).map(v, type(v) == map ? v : dyn({'port': v})))"
    - name: t11
      expression: "dyn(variables.t9.filter(p, 'set' in p && p['set'] != null).map(p, p['set']).filter(v, type(v) == map))"
    - name: t12
      expression: "dyn(variables.t9.filter(p, 'register' in p && p['register'] != null).map(p, p['register']).filter(v, type(v) == map))"
    - name: t13
      expression: "dyn(variables.t9.filter(p, 'cas' in p && p['cas'] != null).map(p, p['cas']).filter(v, type(v) == map))"
    - name: t14
      expression: "dyn(variables.t9.filter(p, 'counter' in p && p['counter'] != null).map(p, p['counter']).filter(v, type(v) == map))"
    - name: t15
      expression: "dyn(variables.t9.filter(p, 'queue' in p && p['queue'] != null).map(p, p['queue']).filter(v, type(v) == map))"
    - name: t16
      expression: "dyn(variables.t9.filter(p, 'lock' in p && p['lock'] != null).map(p, p['lock']).filter(v, type(v) == map))"
    - name: t17
      expression: "dyn(variables.t9.filter(p, 'bank' in p && p['bank'] != null).map(p, p['bank']).filter(v, type(v) == map))"
    - name: t18
      expression: "dyn(variables.t9.filter(p, 'request' in p && p['request'] != null).map(p, p['request']).filter(v, type(v) == map)) + dyn(variables.t11.filter(p, 'add' in p && p['add'] != null).map(p, p['add']).filter(v, type(v) == map)) + dyn(variables.t11.filter(p, 'read' in p && p['read'] != null).map(p, p['read']).filter(v, type(v) == map)) + dyn(variables.t11.filter(p, 'list' in p && p['list'] != null).map(p, p['list']).filter(v, type(v) == map)) + dyn(variables.t12.filter(p, 'read' in p && p['read'] != null).map(p, p['read']).filter(v, type(v) == map)) + dyn(variables.t12.filter(p, 'write' in p && p['write'] != null).map(p, p['write']).filter(v, type(v) == map)) + dyn(variables.t13.filter(p, 'read' in p && p['read'] != null).map(p, p['read']).filter(v, type(v) == map)) + dyn(variables.t13.filter(p, 'cas' in p && p['cas'] != null).map(p, p['cas']).filter(v, type(v) == map)) + dyn(variables.t13.filter(p, 'create' in p && p['create'] != null).map(p, p['create']).filter(v, type(v) == map)) + dyn(variables.t14.filter(p, 'read' in p && p['read'] != null).map(p, p['read']).filter(v, type(v) == map)) + dyn(variables.t14.filter(p, 'inc' in p && p['inc'] != null).map(p, p['inc']).filter(v, type(v) == map)) + dyn(variables.t15.filter(p, 'push' in p && p['push'] != null).map(p, p['push']).filter(v, type(v) == map)) + dyn(variables.t15.filter(p, 'pop' in p && p['pop'] != null).map(p, p['pop']).filter(v, type(v) == map)) + dyn(variables.t15.filter(p, 'list' in p && p['list'] != null).map(p, p['list']).filter(v, type(v) == map)) + dyn(variables.t16.filter(p, 'acquire' in p && p['acquire'] != null).map(p, p['acquire']).filter(v, type(v) == map)) + dyn(variables.t16.filter(p, 'release' in p && p['release'] != null).map(p, p['release']).filter(v, type(v) == map)) + dyn(variables.t16.filter(p, 'renew' in p && p['renew'] != null).map(p, p['renew']).filter(v, type(v) == map)) + dyn(variables.t17.filter(p, 'transfer' in p && p['transfer'] != null).map(p, p['transfer']).filter(v, type(v) == map)) + dyn(variables.t17.filter(p, 'read' in p && p['read'] != null).map(p, p['read']).filter(v, type(v) == map))"
    - name: t19
      expression: "dyn(variables.t1.filter(p, 'steps' in p && p['steps'] != null).map(p, p['steps']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t20
      expression: "dyn(variables.t1.filter(p, 'faults' in p && p['faults'] != null).map(p, p['faults']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t21
      expression: "dyn(variables.t20.filter(p, 'after' in p && p['after'] != null).map(p, p['after']).filter(v, type(v) == map))"
    - name: t22
      expression: "dyn(variables.t20.filter(p, 'flap' in p && p['flap'] != null).map(p, p['flap']).filter(v, type(v) == map))"
    - name: t23
      expression: "dyn(variables.t20.filter(p, 'match' in p && p['match'] != null).map(p, p['match']).filter(v, type(v) == map))"
    - name: t24
      expression: "dyn(variables.t23.filter(p, 'not' in p && p['not'] != null).map(p, p['not']).filter(v, type(v) == map))"
    - name: t25
      expression: "dyn(variables.t23.filter(p, 'http' in p && p['http'] != null).map(p, p['http']).filter(v, type(v) == map))"
    - name: t26
      expression: "dyn(variables.t20.filter(p, 'only_if' in p && p['only_if'] != null).map(p, p['only_if']).filter(v, type(v) == map))"
    - name: t27
      expression: "dyn(variables.t20.filter(p, 'partition' in p && p['partition'] != null).map(p, p['partition']).filter(v, type(v) == map))"
    - name: t28
      expression: "dyn(variables.t27.filter(p, 'simplex' in p && p['simplex'] != null).map(p, p['simplex']).filter(v, type(v) == map))"
    - name: t29
      expression: "dyn(variables.t20.filter(p, 'except' in p && p['except'] != null).map(p, p['except']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t20.filter(p, 'from' in p && p['from'] != null).map(p, p['from']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t20.filter(p, 'to' in p && p['to'] != null).map(p, p['to']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'isolate' in p && p['isolate'] != null).map(p, p['isolate']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'halves' in p && p['halves'] != null).map(p, p['halves']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'groups' in p && p['groups'] != null).map(p, p['groups']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'bridge' in p && p['bridge'] != null).map(p, p['bridge']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'majorities_ring' in p && p['majorities_ring'] != null).map(p, p['majorities_ring']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t27.filter(p, 'of' in p && p['of'] != null).map(p, p['of']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t28.filter(p, 'from' in p && p['from'] != null).map(p, p['from']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))) + dyn(variables.t28.filter(p, 'to' in p && p['to'] != null).map(p, p['to']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map)))"
    - name: t30
      expression: "dyn(variables.t20.filter(p, 'duplicate' in p && p['duplicate'] != null).map(p, p['duplicate']).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t31
      expression: "dyn(variables.t20.filter(p, 'reset' in p && p['reset'] != null).map(p, p['reset']).filter(v, v != true).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t32
      expression: "dyn(variables.t20.filter(p, 'reject' in p && p['reject'] != null).map(p, p['reject']).filter(v, v != true).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t33
      expression: "dyn(variables.t20.filter(p, 'mtu' in p && p['mtu'] != null).map(p, p['mtu']).map(v, type(v) == map ? v : dyn({'size': v})))"
    - name: t34
      expression: "dyn(variables.t20.filter(p, 'loss' in p && p['loss'] != null).map(p, p['loss']).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t35
      expression: "dyn(variables.t34.filter(p, 'gemodel' in p && p['gemodel'] != null).map(p, p['gemodel']).filter(v, type(v) == map))"
    - name: t36
      expression: "dyn(variables.t34.filter(p, 'state' in p && p['state'] != null).map(p, p['state']).filter(v, type(v) == map))"
    - name: t37
      expression: "dyn(variables.t20.filter(p, 'corrupt' in p && p['corrupt'] != null).map(p, p['corrupt']).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t38
      expression: "dyn(variables.t20.filter(p, 'ecn' in p && p['ecn'] != null).map(p, p['ecn']).filter(v, v != true).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t39
      expression: "dyn(variables.t20.filter(p, 'ttl' in p && p['ttl'] != null).map(p, p['ttl']).map(v, type(v) == map ? v : dyn({'hops': v})))"
    - name: t40
      expression: "dyn(variables.t20.filter(p, 'rate' in p && p['rate'] != null).map(p, p['rate']).map(v, type(v) == map ? v : dyn({'bandwidth': v})))"
    - name: t41
      expression: "dyn(variables.t20.filter(p, 'reorder' in p && p['reorder'] != null).map(p, p['reorder']).map(v, type(v) == map ? v : dyn({'probability': v})))"
    - name: t42
      expression: "dyn(variables.t20.filter(p, 'delay' in p && p['delay'] != null).map(p, p['delay']).map(v, type(v) == map ? v : dyn({'latency': v})))"
    - name: t43
      expression: "dyn(variables.t20.filter(p, 'dns' in p && p['dns'] != null).map(p, p['dns']).map(v, type(v) == map ? v : dyn({'name': v})))"
    - name: t44
      expression: "dyn(variables.t20.filter(p, 'pause' in p && p['pause'] != null).map(p, p['pause']).filter(v, v != true).map(v, type(v) == map ? v : dyn({'process': v})))"
    - name: t45
      expression: "dyn(variables.t20.filter(p, 'kill' in p && p['kill'] != null).map(p, p['kill']).filter(v, v != true).map(v, type(v) == map ? v : dyn({'process': v})))"
    - name: t46
      expression: "dyn(variables.t1.filter(p, 'observe' in p && p['observe'] != null).map(p, p['observe']).filter(v, type(v) == map))"
    - name: t47
      expression: "dyn(variables.t46.filter(p, 'traffic' in p && p['traffic'] != null).map(p, p['traffic']).filter(v, type(v) == map))"
    - name: t48
      expression: "dyn(variables.t46.filter(p, 'roles' in p && p['roles'] != null).map(p, p['roles']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t49
      expression: "dyn(variables.t46.filter(p, 'probes' in p && p['probes'] != null).map(p, p['probes']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t50
      expression: "dyn(variables.t46.filter(p, 'workloads' in p && p['workloads'] != null).map(p, p['workloads']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t51
      expression: "dyn(variables.t50.filter(p, 'retry' in p && p['retry'] != null).map(p, p['retry']).map(v, type(v) == map ? v : dyn({'policy': v})))"
    - name: t52
      expression: "dyn(variables.t50.filter(p, 'keys' in p && p['keys'] != null).map(p, p['keys']).map(v, type(v) == map ? v : dyn({'count': v})))"
    - name: t53
      expression: "dyn(variables.t1.filter(p, 'invariants' in p && p['invariants'] != null).map(p, p['invariants']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
    - name: t54
      expression: "dyn(variables.t18.filter(p, 'http' in p && p['http'] != null).map(p, p['http']).map(v, type(v) == map ? v : dyn({'url': v}))) + dyn(variables.t49.filter(p, 'http' in p && p['http'] != null).map(p, p['http']).map(v, type(v) == map ? v : dyn({'url': v}))) + dyn(variables.t53.filter(p, 'http' in p && p['http'] != null).map(p, p['http']).map(v, type(v) == map ? v : dyn({'url': v})))"
    - name: t55
      expression: "dyn(variables.t49.filter(p, 'sql' in p && p['sql'] != null).map(p, p['sql']).filter(v, type(v) == map)) + dyn(variables.t53.filter(p, 'sql' in p && p['sql'] != null).map(p, p['sql']).filter(v, type(v) == map))"
    - name: t56
      expression: "dyn(variables.t49.filter(p, 'promql' in p && p['promql'] != null).map(p, p['promql']).filter(v, type(v) == map)) + dyn(variables.t53.filter(p, 'promql' in p && p['promql'] != null).map(p, p['promql']).filter(v, type(v) == map))"
    - name: t57
      expression: "dyn([variables.t48.filter(p, 'token' in p && p['token'] != null).map(p, p['token']).filter(v, type(v) == map)]) + dyn([variables.t48.filter(p, 'password' in p && p['password'] != null).map(p, p['password']).filter(v, type(v) == map)]) + dyn([variables.t50.filter(p, 'password' in p && p['password'] != null).map(p, p['password']).filter(v, type(v) == map)]) + dyn(variables.t50.filter(p, 'headers' in p && p['headers'] != null).map(p, p['headers']).map(m, m.map(k, m[k]).filter(v, type(v) == map))) + dyn([variables.t50.filter(p, 'token' in p && p['token'] != null).map(p, p['token']).filter(v, type(v) == map)]) + dyn(variables.t54.filter(p, 'headers' in p && p['headers'] != null).map(p, p['headers']).map(m, m.map(k, m[k]).filter(v, type(v) == map))) + dyn([variables.t54.filter(p, 'token' in p && p['token'] != null).map(p, p['token']).filter(v, type(v) == map)]) + dyn([variables.t55.filter(p, 'password' in p && p['password'] != null).map(p, p['password']).filter(v, type(v) == map)]) + dyn(variables.t56.filter(p, 'headers' in p && p['headers'] != null).map(p, p['headers']).map(m, m.map(k, m[k]).filter(v, type(v) == map))) + dyn([variables.t56.filter(p, 'token' in p && p['token'] != null).map(p, p['token']).filter(v, type(v) == map)])"
    - name: t58
      expression: "dyn(variables.t48.filter(p, 'ca_file' in p && p['ca_file'] != null).map(p, p['ca_file']).filter(v, type(v) == map)) + dyn(variables.t48.filter(p, 'cert_file' in p && p['cert_file'] != null).map(p, p['cert_file']).filter(v, type(v) == map)) + dyn(variables.t48.filter(p, 'key_file' in p && p['key_file'] != null).map(p, p['key_file']).filter(v, type(v) == map)) + dyn(variables.t50.filter(p, 'ca_file' in p && p['ca_file'] != null).map(p, p['ca_file']).filter(v, type(v) == map)) + dyn(variables.t50.filter(p, 'cert_file' in p && p['cert_file'] != null).map(p, p['cert_file']).filter(v, type(v) == map)) + dyn(variables.t50.filter(p, 'key_file' in p && p['key_file'] != null).map(p, p['key_file']).filter(v, type(v) == map)) + dyn(variables.t54.filter(p, 'ca_file' in p && p['ca_file'] != null).map(p, p['ca_file']).filter(v, type(v) == map)) + dyn(variables.t54.filter(p, 'cert_file' in p && p['cert_file'] != null).map(p, p['cert_file']).filter(v, type(v) == map)) + dyn(variables.t54.filter(p, 'key_file' in p && p['key_file'] != null).map(p, p['key_file']).filter(v, type(v) == map)) + dyn(variables.t55.filter(p, 'ca_file' in p && p['ca_file'] != null).map(p, p['ca_file']).filter(v, type(v) == map)) + dyn(variables.t55.filter(p, 'cert_file' in p && p['cert_file'] != null).map(p, p['cert_file']).filter(v, type(v) == map)) + dyn(variables.t55.filter(p, 'key_file' in p && p['key_file'] != null).map(p, p['key_file']).filter(v, type(v) == map)) + dyn(variables.t56.filter(p, 'ca_file' in p && p['ca_file'] != null).map(p, p['ca_file']).filter(v, type(v) == map)) + dyn(variables.t56.filter(p, 'cert_file' in p && p['cert_file'] != null).map(p, p['cert_file']).filter(v, type(v) == map)) + dyn(variables.t56.filter(p, 'key_file' in p && p['key_file'] != null).map(p, p['key_file']).filter(v, type(v) == map))"
    - name: t59
      expression: "dyn(variables.t57.map(l0, l0.filter(p, 'secretKeyRef' in p && p['secretKeyRef'] != null).map(p, p['secretKeyRef']).filter(v, type(v) == map))) + dyn([variables.t58.filter(p, 'secretKeyRef' in p && p['secretKeyRef'] != null).map(p, p['secretKeyRef']).filter(v, type(v) == map)])"
    - name: t60
      expression: "dyn(variables.t49.filter(p, 'exec' in p && p['exec'] != null).map(p, p['exec']).filter(v, type(v) == map)) + dyn(variables.t53.filter(p, 'exec' in p && p['exec'] != null).map(p, p['exec']).filter(v, type(v) == map))"
    - name: t61
      expression: "dyn(variables.t49.filter(p, 'state' in p && p['state'] != null).map(p, p['state']).filter(v, type(v) == map)) + dyn(variables.t53.filter(p, 'state' in p && p['state'] != null).map(p, p['state']).filter(v, type(v) == map))"
    - name: t62
      expression: "dyn(variables.t1.filter(p, 'guard' in p && p['guard'] != null).map(p, p['guard']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))[?0].orValue([]))"
  validations:
    - expression: "variables.t1.all(self, [\"settle\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2592000000000000.5))))"
      message: "spec: `settle` is out of range; expected at least 0s and at most 720h"
    - expression: "variables.t1.all(self, [\"lab\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec: `lab` is not available in a cluster"
    - expression: "variables.t1.all(self, variables.end > duration('0s') && variables.end <= duration('720h') && !self.duration.matches('^[1-9][0-9]{6,}h'))"
      message: "spec: `duration` is out of range; expected more than 0 and at most 720h"
    - expression: "variables.t1.all(self, variables.endpoints.all(n, n.matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$') && size(n) <= 63 && !(n in ['all', 'other'])))"
      message: "spec: an endpoint has an invalid name; expected at most 63 letters, digits, `-`, `_` and `.`, and not `all` or `other`"
    - expression: "variables.t1.all(self, variables.endpoints.all(n, self.endpoints[n] != [] && (type(self.endpoints[n]) == list ? self.endpoints[n] : [self.endpoints[n]]).all(s, type(s) == map) && [(type(self.endpoints[n]) == list ? self.endpoints[n] : [self.endpoints[n]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec: spec.endpoints needs different selectors such as {pods: {labels: {app: web}}}; `chaos run --kubeconfig` converts the short forms"
    - expression: "variables.t1.all(self, [self.?faults.orValue([]), variables.steps, variables.systems, variables.workloads].all(items, [items.filter(i, has(i.name)).map(i, i.name)].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec: two faults, steps, systems or workloads have the same name"
    - expression: "variables.t1.all(self, [variables.roles.map(r, r.resource) + (self.?observe.?probes.orValue([]) + self.?invariants.orValue([])).map(p, p.name)].all(l, l.all(a, l.exists_one(b, a == b))))"
      message: "spec: two roles, probes or invariants have the same name"
    - expression: "variables.t1.all(self, ['expect'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'(?s)^\\s*[^\\s<>=!].*([<>]=?|==|!=)\\s*[^\\s=]')))))"
      message: "spec: `expect` is not valid; expected PATH OP VALUE, e.g. `writes.lost == 0`"
    - expression: "variables.t2.all(l0, l0.all(self, self.all(k, k in ['netns', 'cidr', 'host', 'interface', 'process', 'cgroup', 'unit', 'container', 'pods', 'ssh', 'ports', 'proto', 'not', 'pick'])))"
      message: "spec.endpoints: unknown or missing key; expected `cidr` `host` `pods` `ports` `proto` `not` `pick`"
    - expression: "variables.t2.all(l0, l0.all(self, [\"netns\", \"interface\", \"process\", \"cgroup\", \"unit\", \"container\", \"ssh\"].all(k, !(k in self) || self[k] == null || false)))"
      message: "spec.endpoints: `netns` or `interface` or `process` or `cgroup` or `unit` or `container` or `ssh` is not available in a cluster"
    - expression: "variables.t2.all(l0, l0.all(self, [\"cidr\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "spec.endpoints: `cidr` has an invalid value; expected e.g. 10.0.0.0/8"
    - expression: "variables.t2.all(l0, l0.all(self, [\"host\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "spec.endpoints: `host` has an invalid value; expected e.g. db.example.org"
    - expression: "variables.t2.all(l0, l0.all(self, [\"pods\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map))))"
      message: "spec.endpoints: `pods` has an invalid value"
    - expression: "variables.t2.all(l0, l0.all(self, [\"ports\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+(-[0-9]+)?$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 65535.0)))))"
      message: "spec.endpoints: `ports` has an invalid value; expected e.g. [6379, 8000-8100]"
    - expression: "variables.t2.all(l0, l0.all(self, [\"proto\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(tcp|udp|sctp|icmp|icmpv6|vrrp|[0-9]{1,3})$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 255.0)))))"
      message: "spec.endpoints: `proto` has an invalid value; expected e.g. tcp, udp, sctp, icmp, icmpv6, vrrp"
    - expression: "variables.t2.all(l0, l0.all(self, [\"not\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) == map || type(v) != list && string(v).matches(r'[:.]')))))"
      message: "spec.endpoints: `not` has an invalid value"
    - expression: "variables.t2.all(l0, l0.all(self, [\"pick\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list))))"
      message: "spec.endpoints: `pick` has an invalid value"
    - expression: "variables.t2.all(l0, l0.all(self, size(['pods', 'cidr', 'host'].filter(k, k in self && self[k] != null)) == 1))"
      message: "spec.endpoints: a selector needs exactly one of pods, cidr and host"
    - expression: "variables.t2.all(l0, l0.all(self, ['cidr'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.split('/')].all(p, (p[0].matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !p[0].contains(':::')) && size(p) <= 2 && (size(p) == 1 || p[1].matches('^[0-9]+$') && int(p[1]) <= (v.contains(':') ? 128 : 32))))))))"
      message: "spec.endpoints: `cidr` is not a valid network; expected e.g. 10.0.0.0/8 or fd00::/8"
    - expression: "variables.t2.all(l0, l0.all(self, ['cidr'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.findAll('[0-9]+').map(n, int(n))].all(p, v.contains(':') || [0, 1, 2, 3].all(i, p[4] >= 8 * i + 8 || p[i] % [256, 128, 64, 32, 16, 8, 4, 2][p[4] > 8 * i ? p[4] - 8 * i : 0] == 0)))))))"
      message: "spec.endpoints: `cidr` has bits set past its prefix"
    - expression: "variables.t2.all(l0, l0.all(self, ['host'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^([A-Za-z0-9_-]{1,63}[.])*[A-Za-z0-9_-]{1,63}[.]?$'))))))"
      message: "spec.endpoints: `host` is not a valid host name; expected e.g. db.example.org"
    - expression: "variables.t2.all(l0, l0.all(self, !['pick'].exists(k, k in self) || (!has(self.cidr))))"
      message: "spec.endpoints: `pick` needs `pods`"
    - expression: "variables.t2.all(l0, l0.all(self, !['not'].exists(k, k in self) || (!has(self.host) && [(type(self.not) == list ? self.not : [self.not])].all(l, l.all(a, l.exists_one(b, a == b))) && (type(self.not) == list ? self.not : [self.not]).all(x, type(x) != map || has(x.pods) == has(self.pods)))))"
      message: "spec.endpoints: `not` needs different selectors of the same kind: pods can only exclude pods, and networks only networks"
    - expression: "variables.t2.all(l0, l0.all(self, ['ports'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.split('-').all(p, int(p) >= 1 && int(p) <= 65535) && [v.split('-')].all(p, int(p[0]) <= int(p[size(p) - 1])))))))"
      message: "spec.endpoints: a port is not valid; expected 1 to 65535 or a range such as 8000-8100"
    - expression: "variables.t2.all(l0, l0.all(self, !['ports'].exists(k, k in self) || (string(self[?'proto'].orValue(dyn('tcp'))) in ['tcp', 'udp', 'sctp', '6', '17', '132'])))"
      message: "spec.endpoints: this protocol has no ports; expected proto tcp, udp or sctp"
    - expression: "variables.t2.all(l0, l0.all(self, (type(self.pods.phases) == list ? self.pods.phases : [self.pods.phases]).exists(p, !(p in ['Succeeded', 'Failed']))))"
      message: "spec.endpoints: terminated pods have no network; expected the phase Running"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, self.all(k, k in ['netns', 'cidr', 'host', 'interface', 'process', 'cgroup', 'unit', 'container', 'pods']))))"
      message: "spec.endpoints.not: unknown or missing key; expected `cidr` `host` `pods`"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, [\"netns\", \"interface\", \"process\", \"cgroup\", \"unit\", \"container\"].all(k, !(k in self) || self[k] == null || false))))"
      message: "spec.endpoints.not: `netns` or `interface` or `process` or `cgroup` or `unit` or `container` is not available in a cluster"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, [\"cidr\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "spec.endpoints.not: `cidr` has an invalid value; expected e.g. 10.0.0.0/8"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, [\"host\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "spec.endpoints.not: `host` has an invalid value; expected e.g. db.example.org"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, [\"pods\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map)))))"
      message: "spec.endpoints.not: `pods` has an invalid value"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, size(['pods', 'cidr'].filter(k, k in self && self[k] != null)) == 1 && !has(self.host))))"
      message: "spec.endpoints.not: expected one of pods and cidr"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, ['cidr'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.split('/')].all(p, (p[0].matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !p[0].contains(':::')) && size(p) <= 2 && (size(p) == 1 || p[1].matches('^[0-9]+$') && int(p[1]) <= (v.contains(':') ? 128 : 32)))))))))"
      message: "spec.endpoints.not: `cidr` is not a valid network; expected e.g. 10.0.0.0/8 or fd00::/8"
    - expression: "variables.t3.all(l0, l0.all(l1, l1.all(self, ['cidr'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.findAll('[0-9]+').map(n, int(n))].all(p, v.contains(':') || [0, 1, 2, 3].all(i, p[4] >= 8 * i + 8 || p[i] % [256, 128, 64, 32, 16, 8, 4, 2][p[4] > 8 * i ? p[4] - 8 * i : 0] == 0))))))))"
      message: "spec.endpoints.not: `cidr` has bits set past its prefix"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, self.all(k, k in ['namespace', 'name', 'labels', 'node', 'namespaces', 'names', 'expressions', 'hostNetwork', 'device', 'container', 'process', 'annotations', 'nodes', 'nodeLabels', 'phases', 'fields']))))"
      message: "pods: unknown or missing key; expected `namespace` `name` `labels` `node` `namespaces` `names` `expressions` `hostNetwork` `device` `container` `process` `annotations` `nodes` `nodeLabels` `phases` `fields`"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"namespace\", \"name\", \"node\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `namespace` or `name` or `node` has an invalid value"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"namespaces\", \"nodes\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `namespaces` or `nodes` has an invalid value"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"names\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `names` has an invalid value; expected e.g. [shop/web-0]"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"expressions\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) == map)))))"
      message: "pods: `expressions` has an invalid value"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"hostNetwork\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && type(v) == bool)))))"
      message: "pods: `hostNetwork` has an invalid value"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"device\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `device` has an invalid value; expected e.g. eth0"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"container\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `container` has an invalid value; expected e.g. proxy"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"process\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `process` has an invalid value; expected e.g. envoy"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, [\"phases\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))))"
      message: "pods: `phases` has an invalid value; expected e.g. [Running]"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, size(self) > 0)))"
      message: "pods: expected one of namespace, name, labels, node, namespaces, names, expressions, annotations, nodes, nodeLabels, phases, fields"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['namespace', 'name', 'node', 'namespaces', 'nodes', 'container'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$')))))))"
      message: "pods: a namespace, pod, node or container has an invalid name"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['names'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}/[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$')))))))"
      message: "pods: `names` is not valid; expected NAMESPACE/NAME"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['device'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^/: [:cntrl:]]{1,15}$')))) && ['process'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, size(v) <= 15))))))"
      message: "pods: `device` or `process` is not valid; expected a name of at most 15 characters"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, !['container', 'process'].exists(k, k in self) || (!has(self.device)))))"
      message: "pods: `device` cannot be combined with `container` or `process`"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['phases'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^(Pending|Running|Succeeded|Failed|Unknown)$')))))))"
      message: "pods: `phases` is not valid; expected Pending, Running, Succeeded, Failed or Unknown"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['labels', 'annotations', 'nodeLabels', 'fields', 'expressions'].all(k, !(k in self) || (type(self[k]) == map || type(self[k]) == list) && size(self[k]) > 0))))"
      message: "pods: `labels`, `annotations`, `nodeLabels`, `fields` and `expressions` cannot be empty"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['labels', 'annotations', 'nodeLabels'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[^= [:cntrl:]]+$') && type(v) != map && type(v) != list && !string(v).matches(r'[[:cntrl:]]')))))))"
      message: "pods: a label or an annotation is not valid; expected a key without a space or `=`, and a string of one line"
    - expression: "variables.t4.all(l0, l0.all(l1, l1.all(self, ['fields'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k == 'status.podIP' ? (v.matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !v.contains(':::')) : k == 'status.phase' ? v in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'] : k in ['metadata.name', 'metadata.namespace', 'spec.nodeName'] && v.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$')))))))"
      message: "pods: `fields` is not valid; expected a name in metadata.name, metadata.namespace or spec.nodeName, a phase in status.phase, or an address in status.podIP"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, self.all(k, k in ['key', 'operator', 'values']) && 'key' in self && 'operator' in self))))"
      message: "an expression: unknown or missing key; expected `key` (required) `operator` (required) `values`"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, [\"key\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))))"
      message: "an expression: `key` has an invalid value"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, [\"operator\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(In|NotIn|Exists|DoesNotExist)$'))))))))"
      message: "an expression: `operator` has an invalid value; expected e.g. In, NotIn, Exists, DoesNotExist"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, [\"values\"].all(k, !(k in self) || self[k] == null || (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list))))))"
      message: "an expression: `values` has an invalid value"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, ['key'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^= [:cntrl:]]{1,506}$'))))))))"
      message: "an expression: `key` is not a valid label key; expected e.g. app.kubernetes.io/name"
    - expression: "variables.t5.all(l0, l0.all(l1, l1.all(l2, l2.all(self, (self.operator in ['In', 'NotIn']) == (has(self.values) && self.values != null && self.values != [])))))"
      message: "an expression: the operators In and NotIn need `values`, and the others take none"
    - expression: "variables.t6.all(l0, l0.all(self, self.all(k, k in ['mode', 'value']) && 'mode' in self))"
      message: "spec.endpoints.pick: unknown or missing key; expected `mode` (required) `value`"
    - expression: "variables.t6.all(l0, l0.all(self, [\"mode\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(all|one|fixed|fixed-percent|random-max-percent)$'))))))"
      message: "spec.endpoints.pick: `mode` has an invalid value; expected e.g. all, one, fixed, fixed-percent, random-max-percent"
    - expression: "variables.t6.all(l0, l0.all(self, [\"value\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 1000000.0)))))"
      message: "spec.endpoints.pick: `value` has an invalid value"
    - expression: "variables.t6.all(l0, l0.all(self, !(self.mode in ['all', 'one']) == has(self.value)))"
      message: "spec.endpoints.pick: the modes all and one take no `value`, and the others need it"
    - expression: "variables.t6.all(l0, l0.all(self, !self.mode.endsWith('percent') || int(self.value) <= 100))"
      message: "spec.endpoints.pick: `value` is out of range; expected 1 to 100 percent"
    - expression: "variables.t7.all(self, [\"command\", \"sh\", \"session\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.systems: `command` or `sh` or `session` is not available in a cluster"
    - expression: "variables.t7.all(self, size(['http', 'tcp'].filter(k, k in self && self[k] != null)) == (has(self.leader) ? 1 : 0) && ['leader', 'workload'].exists(k, k in self))"
      message: "spec.systems: expected a `workload`, or a role probe with `leader` and one of `http` and `tcp`"
    - expression: "variables.t7.all(self, ['set', 'register', 'cas', 'counter', 'queue', 'lock', 'bank', 'request'].exists(k, k in self.workload))"
      message: "spec.systems: `workload` has no operations; expected one of set, register, cas, counter, queue, lock, bank, request"
    - expression: "variables.t7.all(self, ['http'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^https?://[^ ]*$')))))"
      message: "spec.systems: `http` is not a valid URL; expected http:// or https://, and no space"
    - expression: "variables.t7.all(self, ['http'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "spec.systems: `http` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t9.all(self, [\"setup\", \"session\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.systems.workload: `setup` or `session` is not available in a cluster"
    - expression: "variables.t9.all(self, [\"tcp\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "spec.systems.workload: `tcp` has an invalid value"
    - expression: "variables.t10.all(self, self.all(k, k in ['port', 'send', 'ready']) && 'port' in self)"
      message: "spec.systems.workload.tcp: unknown or missing key; expected `port` (required) `send` `ready`"
    - expression: "variables.t10.all(self, [\"port\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 65535.0))))"
      message: "spec.systems.workload.tcp: `port` has an invalid value"
    - expression: "variables.t18.all(self, [\"command\"].all(k, !(k in self) || self[k] == null || false))"
      message: "an operation: `command` is not available in a cluster"
    - expression: "variables.t18.all(self, [\"http\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "an operation: `http` has an invalid value"
    - expression: "variables.t18.all(self, size(['command', 'http', 'send'].filter(k, k in self && self[k] != null)) == 1)"
      message: "an operation: expected one of `http` and `send`"
    - expression: "variables.t19.all(self, [\"for\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2592000000000000.5))))"
      message: "spec.steps: `for` is out of range; expected at least 0s and at most 720h"
    - expression: "variables.t19.all(self, self.run != 'task')"
      message: "spec.steps: a task runs only in a Workflow"
    - expression: "variables.t19.all(self, self == variables.steps[0] ? !('in' in self) : 'in' in self && variables.steps.exists(p, p != self && p.name == self['in'] && p.run in ['serial', 'parallel']))"
      message: "spec.steps: each step but the first needs `in`, with the name of a serial or parallel step"
    - expression: "variables.t19.all(self, ['when'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^(\\s|[()!]|==|!=|[<>]=?|&&|[|][|]|-?[0-9][0-9a-fA-FxXpP.+-]*|\"([^\"\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\"|\\x27([^\\x27\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\\x27|exitCode|stdout|true|false|not|and|or|contains|startsWith|endsWith|matches)*$')))) && ['when'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches(r'[=<>!&|(]\\s*$')))))"
      message: "spec.steps: `when` is not a valid condition; expected e.g. `exitCode == 0` or `stdout contains \"ok\"`"
    - expression: "variables.t20.all(self, [\"except\", \"from\", \"to\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) == map || type(v) != list && string(v).matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$'))))"
      message: "spec.faults: `except` or `from` or `to` has an invalid value"
    - expression: "variables.t20.all(self, [\"at\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2305843009213693951.5))))"
      message: "spec.faults: `at` is out of range; expected at least 0s and at most 640512h"
    - expression: "variables.t20.all(self, [\"for\", \"every\", \"ramp\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1.0 && x <= 2305843009213693951.5))))"
      message: "spec.faults: `for` or `every` or `ramp` is out of range; expected at least 1ns and at most 640512h"
    - expression: "variables.t20.all(self, [\"partition\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map)))"
      message: "spec.faults: `partition` has an invalid value"
    - expression: "variables.t20.all(self, [\"duplicate\", \"reset\", \"reject\", \"mtu\", \"loss\", \"corrupt\", \"ecn\", \"ttl\", \"rate\", \"reorder\", \"delay\", \"dns\", \"pause\", \"kill\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "spec.faults: `duplicate` or `reset` or `reject` or `mtu` or `loss` or `corrupt` or `ecn` or `ttl` or `rate` or `reorder` or `delay` or `dns` or `pause` or `kill` has an invalid value"
    - expression: "variables.t20.all(self, [\"restart\", \"clock\", \"disk\", \"command\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.faults: `restart` or `clock` or `disk` or `command` is not available in a cluster"
    - expression: "variables.t20.all(self, ['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', 'pause', 'kill', 'restart', 'clock', 'disk', 'command', ].exists(k, k in self))"
      message: "spec.faults: a fault has no type; expected e.g. partition, loss, delay or kill"
    - expression: "variables.t20.all(self, ['partition', 'from', 'to'].exists(k, k in self) || has(self.delay) && type(self.delay) == map && has(self.delay.matrix))"
      message: "spec.faults: a fault has no endpoints; expected `from`, `to` or both"
    - expression: "variables.t20.all(self, ['from', 'to', 'except'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['from', 'to', 'except'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.faults: unknown endpoint in `from`, `to` or `except`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t20.all(self, !['internal'].exists(k, k in self) || (!has(self.from) || !has(self.to)))"
      message: "spec.faults: `internal` requires that `from` or `to` is omitted"
    - expression: "variables.t20.all(self, duration(string(self.at).trim()) < variables.end && (has(self.every) || duration(string(self.at).trim()) + duration(string(self['for']).trim()) <= variables.end))"
      message: "spec.faults: a fault starts or ends after the end of the run; expected a longer spec.duration"
    - expression: "variables.t20.all(self, variables.spec.duration != 'until-stopped' || !['after', 'for', 'every', 'flap'].exists(k, k in self) && duration(string(self.at).trim()) == duration('0s'))"
      message: "spec.faults: with `duration: until-stopped`, a fault is always active; expected `at: 0s` and no `for`, `every` or `flap`"
    - expression: "variables.t20.all(self, !['every'].exists(k, k in self) || ('for' in self && !has(self.flap) && (!has(self.at) || duration(string(self['for']).trim()) <= duration(string(self.every).trim()))))"
      message: "spec.faults: `every` needs a `for` that is not longer, and cannot be combined with `flap`"
    - expression: "variables.t20.all(self, !['times'].exists(k, k in self) || (['every', 'flap'].exists(k, k in self)))"
      message: "spec.faults: `times` requires `every` or `flap`"
    - expression: "variables.t20.all(self, (variables.end - duration(string(self.at).trim()) - duration('1ns')).getSeconds() >= duration(string(self.every).trim()).getSeconds() * (self.times - 1))"
      message: "spec.faults: not all `times` occurrences start before the run ends"
    - expression: "variables.t20.all(self, has(self.ramp) ? ['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', ].filter(k, k in self && !(k in ['dns', 'partition'])).exists(k, (type(self[k]) == map ? self[k].map(j, self[k][j]) : [self[k]]).exists(v, size(string(v).split('..').filter(s, s != string(v).split('..')[0])) > 0)) : 'for' in self || !['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', ].filter(k, k in self && !(k in ['dns', 'partition'])).exists(k, (type(self[k]) == map ? self[k].map(j, self[k][j]) : [self[k]]).exists(v, size(string(v).split('..').filter(s, s != string(v).split('..')[0])) > 0)))"
      message: "spec.faults: a value A..B needs `ramp` or `for`, and `ramp` needs such a value"
    - expression: "variables.t20.all(self, !['partition', 'pause', 'kill'].exists(k, k in self) || (size(['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', 'pause', 'kill', 'restart', 'clock', 'disk', 'command', ].filter(k, k in self && self[k] != null)) == 1))"
      message: "spec.faults: partition, pause and kill cannot be combined with another type; expected a fault for each"
    - expression: "variables.t20.all(self, !['partition'].exists(k, k in self) || (!['from', 'to', 'direction', 'internal'].exists(k, k in self)))"
      message: "spec.faults: a partition has its own sets; expected no `from`, `to`, `direction` or `internal`"
    - expression: "variables.t20.all(self, !self.partition.l2 || size(self.match) == 0)"
      message: "spec.faults: `match` cannot be combined with `l2: true`, because ARP has no ports"
    - expression: "variables.t20.all(self, !['pause', 'kill'].exists(k, k in self) || (has(self.to) && !['from', 'direction', 'internal', 'except', 'match'].exists(k, k in self) && ['to'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (type(variables.endpoints[v]) == list ? variables.endpoints[v] : [variables.endpoints[v]]).all(s, has(s.pods) && !has(s.ports) && !has(s.proto)))))))"
      message: "spec.faults: pause and kill apply to processes; expected `to` alone, with pods without ports"
    - expression: "variables.t20.all(self, !['kill'].exists(k, k in self) || (['for', 'flap'].exists(k, k in self) || size(variables.workloads) == 0 || variables.spec.duration == 'until-stopped'))"
      message: "spec.faults: with a workload, `kill` needs `for`: the time in which requests may fail"
    - expression: "variables.t20.all(self, size(['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', 'pause', 'kill', 'restart', 'clock', 'disk', 'command', ].filter(k, k in self && self[k] != null)) == 1 || (string((type(self.loss) == map ? self.loss.probability : self.loss)).endsWith('%') ? double((type(self.loss) == map ? self.loss.probability : self.loss).replace('%', '')) : double((type(self.loss) == map ? self.loss.probability : self.loss)) * 100.0) < 100.0 || self.?match.?nth.hasValue() || self.?match.?first.hasValue())"
      message: "spec.faults: a loss of 100% drops all packets, so it cannot be combined with another type"
    - expression: "variables.t20.all(self, self.loss != {} || self.?match.?nth.hasValue() || self.?match.?first.hasValue())"
      message: "spec.faults: `loss` has no value; expected e.g. 5%"
    - expression: "variables.t20.all(self, !['reorder'].exists(k, k in self) || (has(self.delay) && (type(self.delay) != map || self.delay.?order.orValue('') != 'keep')))"
      message: "spec.faults: `reorder` requires a `delay` without `order: keep`"
    - expression: "variables.t20.all(self, !['reset'].exists(k, k in self) || (!has(self.reject) && string(self.match.proto) in ['tcp', '6']))"
      message: "spec.faults: `reset` only applies to TCP, and cannot be combined with `reject`"
    - expression: "variables.t20.all(self, !['dns'].exists(k, k in self) || (size(['partition', 'duplicate', 'reset', 'reject', 'mtu', 'loss', 'corrupt', 'ecn', 'ttl', 'rate', 'reorder', 'delay', 'dns', 'pause', 'kill', 'restart', 'clock', 'disk', 'command', ].filter(k, k in self && self[k] != null)) > 1 || type(self.dns) == map && (has(self.dns.answer) || has(self.dns.delay))))"
      message: "spec.faults: `dns` has no action; expected `answer`, `delay` or another fault type"
    - expression: "variables.t20.all(self, !['dns'].exists(k, k in self) || (!(has(self.delay) && has(self.dns.delay)) && !['http', 'requests', 'sni'].exists(k, k in self.match)))"
      message: "spec.faults: `dns` cannot be combined with a second `delay`, or with `http`, `requests` or `sni` in `match`"
    - expression: "variables.t20.all(self, !(has(self.delay) && type(self.delay) == map && has(self.delay.matrix)) || !['from', 'to', 'direction', 'internal'].exists(k, k in self))"
      message: "spec.faults: a matrix defines the endpoints; expected no `from`, `to`, `direction` or `internal`"
    - expression: "variables.t20.all(self, ['pause', 'kill'].all(k, !(k in self) || (type(self[k]) == map ? self[k].map(j, self[k][j]) : [self[k]]).all(v, !string(v).contains('${'))))"
      message: "spec.faults: `pause` or `kill` has a `${...}` that no tool has replaced"
    - expression: "variables.t21.all(self, [\"leader_change\", \"writes\", \"packets\", \"match\", \"fault\", \"ends\", \"begins\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.faults.after: `leader_change` or `writes` or `packets` or `match` or `fault` or `ends` or `begins` is not available in a cluster"
    - expression: "variables.t21.all(self, [\"wait\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2305843009213693951.5))))"
      message: "spec.faults.after: `wait` is out of range; expected at least 0s and at most 640512h"
    - expression: "variables.t21.all(self, [\"within\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1.0 && x <= 2305843009213693951.5))))"
      message: "spec.faults.after: `within` is out of range; expected at least 1ns and at most 640512h"
    - expression: "variables.t21.all(self, has(self.step) && variables.steps.exists(s, s.name == self.step))"
      message: "spec.faults.after: expected `step`, with a name of `steps`"
    - expression: "variables.t22.all(self, [\"down\", \"up\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 2305843009213693951.5))))"
      message: "spec.faults.flap: `down` or `up` is out of range; expected at least 1ms and at most 640512h"
    - expression: "variables.t22.all(self, ['down', 'up'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.split('..').map(s, duration(s.trim()))].all(p, p[0] <= p[size(p) - 1] && p[size(p) - 1] <= variables.end)))))"
      message: "spec.faults.flap: `down` or `up` is a descending range, or longer than the run"
    - expression: "variables.t23.all(self, [\"ports\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+(-[0-9]+)?$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 65535.0))))"
      message: "spec.faults.match: `ports` has an invalid value; expected e.g. [6379, 8000-8100]"
    - expression: "variables.t23.all(self, [\"sports\", \"dports\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+(-[0-9]+)?$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 65535.0))))"
      message: "spec.faults.match: `sports` or `dports` has an invalid value; expected e.g. [6379]"
    - expression: "variables.t23.all(self, [\"tcp_flags\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.faults.match: `tcp_flags` has an invalid value; expected e.g. syn,!ack"
    - expression: "variables.t23.all(self, [\"connections\", \"requests\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.match: `connections` or `requests` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t23.all(self, [\"connections\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(existing|[0-9.]+%?)$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.match: `connections` has an invalid value; expected e.g. existing"
    - expression: "variables.t23.all(self, [\"after\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'b': 1.0, 'kb': 1024.0, 'mb': 1048576.0, 'gb': 1073741824.0, 'kbit': 128.0, 'mbit': 131072.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 1.0 && x <= 1125899906842624.0))))"
      message: "spec.faults.match: `after` is out of range; expected 1 to 1125899906842624"
    - expression: "variables.t23.all(self, [\"http\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$'))))"
      message: "spec.faults.match: `http` has an invalid value"
    - expression: "variables.t23.all(self, [\"requests\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.match: `requests` has an invalid value; expected e.g. 30%"
    - expression: "variables.t23.all(self, ['ports', 'sports', 'dports'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.split('-').all(p, int(p) >= 1 && int(p) <= 65535) && [v.split('-')].all(p, int(p[0]) <= int(p[size(p) - 1]))))))"
      message: "spec.faults.match: a port is not valid; expected 1 to 65535 or a range such as 8000-8100"
    - expression: "variables.t23.all(self, !['ports', 'sports', 'dports', 'connections'].exists(k, k in self) || (string(self[?'proto'].orValue(dyn('tcp'))) in ['tcp', 'udp', 'sctp', '6', '17', '132']))"
      message: "spec.faults.match: this protocol has no ports; expected proto tcp, udp or sctp"
    - expression: "variables.t23.all(self, !['tcp_flags', 'state', 'after', 'sni', 'http', 'requests'].exists(k, k in self) || (string(self.proto) in ['tcp', '6']))"
      message: "spec.faults.match: tcp_flags, state, after, sni, http and requests need proto tcp"
    - expression: "variables.t23.all(self, !has(self.ports) || !has(self.not.ports))"
      message: "spec.faults.match: `ports` cannot be combined with `not: {ports: ...}`"
    - expression: "variables.t23.all(self, !['http', 'requests'].exists(k, k in self) || (!has(self.sni)))"
      message: "spec.faults.match: `sni` cannot be combined with `http` or `requests`, because TLS hides the requests"
    - expression: "variables.t23.all(self, !['http', 'requests', 'sni'].exists(k, k in self) || (self.state != 'new'))"
      message: "spec.faults.match: state new matches only a SYN, which has no server name or request"
    - expression: "variables.t23.all(self, ['tcp_flags'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.split(',').all(f, f.matches('^ *!?(fin|syn|rst|psh|ack|urg)( |$)'))))))"
      message: "spec.faults.match: `tcp_flags` is not valid; expected fin syn rst psh ack urg, with `!` for clear"
    - expression: "variables.t23.all(self, ['length'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches('[0-9]') && v.findAll('[0-9]+').all(n, int(n) <= 65535) && [v.split('..')].all(p, int(p[0]) <= int(p[size(p) - 1]))))))"
      message: "spec.faults.match: `length` is not valid; expected 0 to 65535, e.g. 512, 1000.. or 100..200"
    - expression: "variables.t23.all(self, ['sni'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches('^[A-Za-z0-9_.-]*[*]?[A-Za-z0-9_.-]*$') && !v.matches('^[.]|[.]$|^[0-9.]*$') && size(v) <= 255))))"
      message: "spec.faults.match: `sni` is not a valid server name; expected e.g. api.example.org or *.example.org"
    - expression: "variables.t23.all(self, [self.requests.split('..')].all(p, p[0] == p[1]) && !self.after.contains('..'))"
      message: "spec.faults.match: `requests` and `after` cannot be a ramp"
    - expression: "variables.t24.all(self, [\"ports\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+(-[0-9]+)?$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 65535.0))))"
      message: "spec.faults.match.not: `ports` has an invalid value; expected e.g. [22, 8080]"
    - expression: "variables.t24.all(self, ['ports'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.split('-').all(p, int(p) >= 1 && int(p) <= 65535) && [v.split('-')].all(p, int(p[0]) <= int(p[size(p) - 1]))))))"
      message: "spec.faults.match.not: a port is not valid; expected 1 to 65535 or a range such as 8000-8100"
    - expression: "variables.t25.all(self, self.all(k, k in ['method', 'path', 'header']))"
      message: "spec.faults.match.http: unknown or missing key; expected `method` `path` `header`"
    - expression: "variables.t25.all(self, ['method'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Z]{1,16}$')))))"
      message: "spec.faults.match.http: `method` is not valid; expected upper case, e.g. GET"
    - expression: "variables.t25.all(self, ['path'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches('^((/|http)[^ ?#*]*[*]?|[*])[^ ?#*]*$') && !v.contains('${') && size(v) <= 255))))"
      message: "spec.faults.match.http: `path` is not valid; expected no query or variable, and at most one `*`, e.g. /api/*"
    - expression: "variables.t25.all(self, ['header'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+(:[^*\\r\\n]*[*]?)?$') && !v.contains('${') && size(v) <= 255))))"
      message: "spec.faults.match.http: `header` is not valid; expected its name, or `Name: value` with at most one `*`, at the end"
    - expression: "variables.t26.all(self, variables.roles.exists(r, r.resource == self.resource && self.endpoint in (type(r.endpoints) == list ? r.endpoints : [r.endpoints])))"
      message: "spec.faults.only_if: there is no role probe of this endpoint and resource; expected both in `observe.roles`"
    - expression: "variables.t27.all(self, [\"isolate\", \"bridge\", \"majorities_ring\", \"of\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) == map || type(v) != list && string(v).matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$'))))"
      message: "spec.faults.partition: `isolate` or `bridge` or `majorities_ring` or `of` has an invalid value"
    - expression: "variables.t27.all(self, size(['isolate', 'halves', 'groups', 'bridge', 'majorities_ring', 'simplex'].filter(k, k in self && self[k] != null)) == 1)"
      message: "spec.faults.partition: expected exactly one of isolate, halves, groups, bridge, majorities_ring and simplex"
    - expression: "variables.t27.all(self, ['isolate', 'bridge', 'of'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['isolate', 'bridge', 'of'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.faults.partition: unknown endpoint in `isolate`, `bridge` or `of`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t27.all(self, ['halves', 'groups'].all(k, !(k in self) || [self[k].map(s, (type(s) == list ? s : [s]).filter(n, type(n) != map))].all(sets, self[k].all(s, s != [] && !({} in (type(s) == list ? s : [s]))) && sets.all(s, s.all(n, type(n) != list && string(n) in variables.endpoints && s.exists_one(m, m == n) && sets.exists_one(t, n in t))))))"
      message: "spec.faults.partition: unknown endpoint in `halves` or `groups`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t27.all(self, type(self.majorities_ring) == map || [self.majorities_ring == 'all' ? variables.endpoints.map(e, e) : (type(self.majorities_ring) == list ? self.majorities_ring : [self.majorities_ring])].all(l, size(l) >= 3 && l.all(n, n in variables.endpoints && l.exists_one(m, m == n))))"
      message: "spec.faults.partition: `majorities_ring` needs at least 3 different names of spec.endpoints"
    - expression: "variables.t27.all(self, !['of'].exists(k, k in self) || (has(self.bridge) && (type(self.of) == map || size((type(self.of) == list ? self.of : [self.of])) >= 2) && ['of'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !(v in (type(self.bridge) == list ? self.bridge : [self.bridge])))))))"
      message: "spec.faults.partition: `of` requires `bridge`, and at least two other endpoints"
    - expression: "variables.t28.all(self, [\"from\", \"to\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) == map || type(v) != list && string(v).matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$'))))"
      message: "spec.faults.partition.simplex: `from` or `to` has an invalid value"
    - expression: "variables.t28.all(self, ['from', 'to'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['from', 'to'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.faults.partition.simplex: unknown endpoint in `from` or `to`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t28.all(self, ['from'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !(v in (type(self.to) == list ? self.to : [self.to]))))))"
      message: "spec.faults.partition.simplex: an endpoint is in both `from` and `to`"
    - expression: "variables.t29.all(l0, l0.all(self, self.all(k, k in ['random', 'of', 'role', 'resource', 'follow'])))"
      message: "a random set: unknown or missing key; expected `random` `of` `role` `resource` `follow`"
    - expression: "variables.t29.all(l0, l0.all(self, [\"random\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 4096.0)))))"
      message: "a random set: `random` has an invalid value; expected e.g. 1"
    - expression: "variables.t29.all(l0, l0.all(self, [\"of\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "a random set: `of` has an invalid value; expected e.g. [a, b, c]"
    - expression: "variables.t29.all(l0, l0.all(self, [\"role\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(leader|holder|follower)$')) && v != ''))))"
      message: "a random set: `role` has an invalid value; expected e.g. leader, holder, follower"
    - expression: "variables.t29.all(l0, l0.all(self, [\"resource\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "a random set: `resource` has an invalid value; expected e.g. redis-main"
    - expression: "variables.t29.all(l0, l0.all(self, [\"follow\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && type(v) == bool))))"
      message: "a random set: `follow` has an invalid value; expected e.g. false"
    - expression: "variables.t29.all(l0, l0.all(self, size(['random', 'role'].filter(k, k in self && self[k] != null)) > 0 && (has(self.role) || !has(self.follow))))"
      message: "a random set: expected `random`, or `role` and optionally `follow`"
    - expression: "variables.t29.all(l0, l0.all(self, ['of'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['of'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b))))))"
      message: "a random set: unknown endpoint in `of`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t29.all(l0, l0.all(self, has(self.role) || int(self.random) <= size(has(self.of) ? (type(self.of) == list ? self.of : [self.of]) : variables.endpoints.map(e, e)) || has(self.of) && size((type(self.of) == list ? self.of : [self.of])) == 1 && (type(self.of) == list ? self.of : [self.of]).map(n, variables.endpoints[n]).all(e, type(e) == map && has(e.pods) && !has(e.pick))))"
      message: "a random set: `random` is more than the endpoints to sample from"
    - expression: "variables.t29.all(l0, l0.all(self, !['role'].exists(k, k in self) || (variables.roles.exists_one(r, r.resource == self[?'resource'].orValue(dyn(r.resource))))))"
      message: "a random set: `role` needs a role probe in `observe.roles`, and its `resource` if there are several"
    - expression: "variables.t30.all(self, self.all(k, k in ['probability', 'correlation']) && 'probability' in self)"
      message: "spec.faults.duplicate: unknown or missing key; expected `probability` (required) `correlation`"
    - expression: "variables.t30.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.duplicate: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t30.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.duplicate: `probability` has an invalid value"
    - expression: "variables.t30.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.faults.duplicate: `correlation` is out of range; expected less than 100%"
    - expression: "variables.t30.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.duplicate: `correlation` has an invalid value; expected e.g. 0%"
    - expression: "variables.t31.all(self, self.all(k, k in ['probability', 'ends', 'per']))"
      message: "spec.faults.reset: unknown or missing key; expected `probability` `ends` `per`"
    - expression: "variables.t31.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.reset: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t31.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.reset: `probability` has an invalid value; expected e.g. 100%"
    - expression: "variables.t32.all(self, self.all(k, k in ['probability', 'with']))"
      message: "spec.faults.reject: unknown or missing key; expected `probability` `with`"
    - expression: "variables.t32.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.reject: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t32.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.reject: `probability` has an invalid value; expected e.g. 100%"
    - expression: "variables.t33.all(self, self.all(k, k in ['size', 'icmp']) && 'size' in self)"
      message: "spec.faults.mtu: unknown or missing key; expected `size` (required) `icmp`"
    - expression: "variables.t33.all(self, [\"size\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'b': 1.0, 'kb': 1024.0, 'mb': 1048576.0, 'gb': 1073741824.0, 'kbit': 128.0, 'mbit': 131072.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 68.0 && x <= 65535.0))))"
      message: "spec.faults.mtu: `size` is out of range; expected 68 to 65535"
    - expression: "variables.t33.all(self, [\"size\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 68.0 && double(v) <= 65535.0))))"
      message: "spec.faults.mtu: `size` has an invalid value; expected e.g. 1400"
    - expression: "variables.t34.all(self, self.all(k, k in ['probability', 'correlation', 'burst', 'gemodel', 'p', 'r', 'h', 'k', 'state', 'every', 'first']))"
      message: "spec.faults.loss: unknown or missing key; expected `probability` `correlation` `burst` `gemodel` `p` `r` `h` `k` `state` `every` `first`"
    - expression: "variables.t34.all(self, [\"probability\", \"p\", \"r\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.loss: `probability` or `p` or `r` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t34.all(self, [\"probability\", \"p\", \"r\", \"h\", \"k\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss: `probability` or `p` or `r` or `h` or `k` has an invalid value"
    - expression: "variables.t34.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.faults.loss: `correlation` is out of range; expected less than 100%"
    - expression: "variables.t34.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss: `correlation` has an invalid value; expected e.g. 0%"
    - expression: "variables.t34.all(self, [\"burst\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 1.0 && x <= 1000000.0))))"
      message: "spec.faults.loss: `burst` is out of range; expected 1 to 1000000"
    - expression: "variables.t34.all(self, [\"burst\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 1000000.0))))"
      message: "spec.faults.loss: `burst` has an invalid value"
    - expression: "variables.t34.all(self, [\"h\", \"k\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x <= 100.0))))"
      message: "spec.faults.loss: `h` or `k` is out of range; expected at most 100%"
    - expression: "variables.t34.all(self, size(self) == 0 || size(['probability', 'gemodel', 'p', 'state', 'every', 'first'].filter(k, k in self && self[k] != null)) == 1 && (!['p', 'r', 'h', 'k'].exists(k, k in self) || (has(self.p) && has(self.r))))"
      message: "spec.faults.loss: expected exactly one of probability, gemodel (or p, r, h, k), state, every and first"
    - expression: "variables.t34.all(self, size(['correlation', 'burst'].filter(k, k in self && self[k] != null)) <= (has(self.probability) ? 1 : 0))"
      message: "spec.faults.loss: `probability` may have either `correlation` or `burst`"
    - expression: "variables.t34.all(self, double(self.burst) > 1.0 && (string(self.probability).endsWith('%') ? double(self.probability.replace('%', '')) : double(self.probability) * 100.0) <= 100.001 * double(self.burst) / (1.0 + double(self.burst)))"
      message: "spec.faults.loss: `burst` is too short; expected more than 1, and at least probability / (1 - probability)"
    - expression: "variables.t35.all(self, [\"p\", \"r\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.loss.gemodel: `p` or `r` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t35.all(self, [\"p\", \"r\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.gemodel: `p` or `r` has an invalid value"
    - expression: "variables.t35.all(self, [\"h\", \"k\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x <= 100.0))))"
      message: "spec.faults.loss.gemodel: `h` or `k` is out of range; expected at most 100%"
    - expression: "variables.t35.all(self, [\"h\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.gemodel: `h` has an invalid value; expected e.g. 0%"
    - expression: "variables.t35.all(self, [\"k\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.gemodel: `k` has an invalid value; expected e.g. 100%"
    - expression: "variables.t36.all(self, [\"p13\", \"p31\", \"p32\", \"p23\", \"p14\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x <= 100.0))))"
      message: "spec.faults.loss.state: `p13` or `p31` or `p32` or `p23` or `p14` is out of range; expected at most 100%"
    - expression: "variables.t36.all(self, [\"p13\", \"p31\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.state: `p13` or `p31` has an invalid value"
    - expression: "variables.t36.all(self, [\"p32\", \"p14\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.state: `p32` or `p14` has an invalid value; expected e.g. 0%"
    - expression: "variables.t36.all(self, [\"p23\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.loss.state: `p23` has an invalid value; expected e.g. 100%"
    - expression: "variables.t36.all(self, (string(self.p13).endsWith('%') ? double(self.p13.replace('%', '')) : double(self.p13) * 100.0) + (string(self.p14).endsWith('%') ? double(self.p14.replace('%', '')) : double(self.p14) * 100.0) < 100.001 && (string(self.p31).endsWith('%') ? double(self.p31.replace('%', '')) : double(self.p31) * 100.0) + (string(self.p32).endsWith('%') ? double(self.p32.replace('%', '')) : double(self.p32) * 100.0) < 100.001)"
      message: "spec.faults.loss.state: p13 and p14, or p31 and p32, are more than 100% together"
    - expression: "variables.t37.all(self, self.all(k, k in ['probability', 'correlation', 'kind']) && 'probability' in self)"
      message: "spec.faults.corrupt: unknown or missing key; expected `probability` (required) `correlation` `kind`"
    - expression: "variables.t37.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.corrupt: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t37.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.corrupt: `probability` has an invalid value"
    - expression: "variables.t37.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.faults.corrupt: `correlation` is out of range; expected less than 100%"
    - expression: "variables.t37.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.corrupt: `correlation` has an invalid value; expected e.g. 0%"
    - expression: "variables.t38.all(self, self.all(k, k in ['probability']))"
      message: "spec.faults.ecn: unknown or missing key; expected `probability`"
    - expression: "variables.t38.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.ecn: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t38.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.ecn: `probability` has an invalid value; expected e.g. 100%"
    - expression: "variables.t39.all(self, self.all(k, k in ['hops']) && 'hops' in self)"
      message: "spec.faults.ttl: unknown or missing key; expected `hops` (required)"
    - expression: "variables.t39.all(self, [\"hops\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 1.0 && x <= 255.0))))"
      message: "spec.faults.ttl: `hops` is out of range; expected 1 to 255"
    - expression: "variables.t39.all(self, [\"hops\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 255.0))))"
      message: "spec.faults.ttl: `hops` has an invalid value; expected e.g. 5"
    - expression: "variables.t40.all(self, self.all(k, k in ['bandwidth', 'burst', 'queue', 'per']) && 'bandwidth' in self)"
      message: "spec.faults.rate: unknown or missing key; expected `bandwidth` (required) `burst` `queue` `per`"
    - expression: "variables.t40.all(self, [\"bandwidth\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'bit': 1.0, 'kbit': 1e3, 'mbit': 1e6, 'gbit': 1e9, 'tbit': 1e12, 'bps': 8.0, 'kbps': 8e3, 'mbps': 8e6, 'gbps': 8e9, 'tbps': 8e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x > 0.0 && x <= 1e15))))"
      message: "spec.faults.rate: `bandwidth` is out of range; expected more than 0 and at most 1000tbit"
    - expression: "variables.t40.all(self, [\"bandwidth\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])(\\.\\.[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS]))? *$')))))"
      message: "spec.faults.rate: `bandwidth` has an invalid value"
    - expression: "variables.t40.all(self, [\"burst\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'b': 1.0, 'kb': 1024.0, 'mb': 1048576.0, 'gb': 1073741824.0, 'kbit': 128.0, 'mbit': 131072.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 1.0 && x <= 1099511627776.0))))"
      message: "spec.faults.rate: `burst` is out of range; expected 1 to 1099511627776"
    - expression: "variables.t40.all(self, ['queue'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches('[smh] *$') ? duration(string(v).trim()) > duration('0s') && duration(string(v).trim()) <= duration('1m') : !v.matches('^[0-9]+$') || int(v) >= 1514))))"
      message: "spec.faults.rate: `queue` is out of range; expected at least 1514 bytes, or a delay above 0 and of at most 1m"
    - expression: "variables.t40.all(self, !self.bandwidth.matches('[KMGT].*bps'))"
      message: "spec.faults.rate: `bandwidth` is ambiguous; expected e.g. mbit for bits or mbps for bytes"
    - expression: "variables.t40.all(self, ['queue'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^ *([0-9.]+(?i:[kmg]?b|[kmg]ib|[kmg]bit)?|[0-9.]+[num]?s|[0-9.]{1,6}[mh]) *$')))))"
      message: "spec.faults.rate: `queue` is not valid; expected bytes, e.g. 64kb, or a queueing delay, e.g. 50ms"
    - expression: "variables.t41.all(self, self.all(k, k in ['probability', 'correlation', 'gap']) && 'probability' in self)"
      message: "spec.faults.reorder: unknown or missing key; expected `probability` (required) `correlation` `gap`"
    - expression: "variables.t41.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.exists(x, x > 0.0) && n.all(x, x <= 100.0))))"
      message: "spec.faults.reorder: `probability` is out of range; expected more than 0% and at most 100%"
    - expression: "variables.t41.all(self, [\"probability\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.reorder: `probability` has an invalid value"
    - expression: "variables.t41.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.faults.reorder: `correlation` is out of range; expected less than 100%"
    - expression: "variables.t41.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.reorder: `correlation` has an invalid value; expected e.g. 0%"
    - expression: "variables.t42.all(self, self.all(k, k in ['latency', 'jitter', 'correlation', 'distribution', 'table', 'order', 'matrix']))"
      message: "spec.faults.delay: unknown or missing key; expected `latency` `jitter` `correlation` `distribution` `order` `matrix`"
    - expression: "variables.t42.all(self, [\"latency\", \"jitter\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 60000000000.5))))"
      message: "spec.faults.delay: `latency` or `jitter` is out of range; expected at least 0s and at most 1m"
    - expression: "variables.t42.all(self, [\"latency\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 0.0))))"
      message: "spec.faults.delay: `latency` has an invalid value"
    - expression: "variables.t42.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.faults.delay: `correlation` is out of range; expected less than 100%"
    - expression: "variables.t42.all(self, [\"correlation\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.faults.delay: `correlation` has an invalid value; expected e.g. 0%"
    - expression: "variables.t42.all(self, [\"table\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.faults.delay: `table` is not available in a cluster"
    - expression: "variables.t42.all(self, size(['latency', 'matrix'].filter(k, k in self && self[k] != null)) == 1)"
      message: "spec.faults.delay: expected either `latency` or `matrix`"
    - expression: "variables.t42.all(self, !['correlation', 'distribution'].exists(k, k in self) || (has(self.jitter) && self[?'distribution'].orValue(dyn('')) != 'table'))"
      message: "spec.faults.delay: `correlation` and `distribution` require `jitter`, and a table is not available in a cluster"
    - expression: "variables.t42.all(self, [duration(string(self[?'jitter'].orValue(dyn(0))).trim())].all(j, [duration(string(self.latency).trim()) + j + j + j + j].all(d, d > duration('0s') && d <= duration('1m'))))"
      message: "spec.faults.delay: latency and 4 times jitter are out of range; expected more than 0 and at most 1m"
    - expression: "variables.t42.all(self, self.order != 'keep' || duration(string(self.jitter).trim()) <= duration(string(self.latency).trim()))"
      message: "spec.faults.delay: with `order: keep`, the jitter cannot be above the latency"
    - expression: "variables.t42.all(self, size(self.matrix) > 0 && self.matrix.all(a, a in variables.endpoints && type(self.matrix[a]) == map && size(self.matrix[a]) > 0 && self.matrix[a].all(b, b in variables.endpoints)))"
      message: "spec.faults.delay: `matrix` is not valid; expected names of spec.endpoints, e.g. {eu: {us: 90ms}}"
    - expression: "variables.t42.all(self, self.matrix.all(a, self.matrix[a].all(b, [self.matrix[a][b]].all(v, type(v) != list && type(v) != map && string(v).split('..').all(s, s.matches(r'^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$') && !s.matches('^[1-9][0-9]{6,}h') && duration(string(s).trim()) <= duration('1m'))))))"
      message: "spec.faults.delay: `matrix` has an invalid latency; expected a duration of at most 1m"
    - expression: "variables.t43.all(self, self.all(k, k in ['name', 'answer', 'delay']) && 'name' in self)"
      message: "spec.faults.dns: unknown or missing key; expected `name` (required) `answer` `delay`"
    - expression: "variables.t43.all(self, [\"name\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.faults.dns: `name` has an invalid value; expected e.g. \"*.example.org\""
    - expression: "variables.t43.all(self, [\"delay\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1.0 && x <= 60000000000.5))))"
      message: "spec.faults.dns: `delay` is out of range; expected at least 1ns and at most 1m"
    - expression: "variables.t43.all(self, ['name'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9_.-]*[*]?[A-Za-z0-9_.-]*$')))) && size(self.name) <= 251)"
      message: "spec.faults.dns: `name` is not valid; expected a DNS name with at most one `*`, e.g. *.example.org"
    - expression: "variables.t43.all(self, ['answer'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in ['timeout', 'nxdomain', 'servfail', 'refused'] || (v.matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !v.contains(':::'))))))"
      message: "spec.faults.dns: `answer` is not valid; expected timeout, nxdomain, servfail, refused or an address"
    - expression: "variables.t44.all(self, self.all(k, k in ['process', 'container']))"
      message: "spec.faults.pause: unknown or missing key; expected `process` `container`"
    - expression: "variables.t44.all(self, [\"process\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.faults.pause: `process` has an invalid value; expected e.g. redis-sentinel"
    - expression: "variables.t45.all(self, self.all(k, k in ['process', 'container', 'delete', 'grace']))"
      message: "spec.faults.kill: unknown or missing key; expected `process` `container` `delete` `grace`"
    - expression: "variables.t45.all(self, [\"process\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.faults.kill: `process` has an invalid value; expected e.g. redis-sentinel"
    - expression: "variables.t45.all(self, [\"grace\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 3600000000000.5))))"
      message: "spec.faults.kill: `grace` is out of range; expected at least 0s and at most 1h"
    - expression: "variables.t46.all(self, [\"capture\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.observe: `capture` is not available in a cluster"
    - expression: "variables.t47.all(self, [\"bin\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 10000000.0 && x <= 10000000000.5))))"
      message: "spec.observe.traffic: `bin` is out of range; expected at least 10ms and at most 10s"
    - expression: "variables.t48.all(self, [\"endpoints\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.observe.roles: `endpoints` has an invalid value; expected e.g. [n1, n2, n3]"
    - expression: "variables.t48.all(self, [\"ca_file\", \"cert_file\", \"key_file\", \"token\", \"password\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'.'))))"
      message: "spec.observe.roles: `ca_file` or `cert_file` or `key_file` or `token` or `password` has an invalid value"
    - expression: "variables.t48.all(self, [\"token_file\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.observe.roles: `token_file` is not available in a cluster"
    - expression: "variables.t48.all(self, [\"every\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 60000000000.5))))"
      message: "spec.observe.roles: `every` is out of range; expected at least 1ms and at most 1m"
    - expression: "variables.t48.all(self, self.system in variables.role_keys || variables.systems.exists(s, s.name == self.system))"
      message: "spec.observe.roles: unknown `system`; expected a name of `systems`, or one that `chaos help system` lists"
    - expression: "variables.t48.all(self, self.all(k, k in ['resource', 'system', 'endpoints', 'every'] || k in variables.role_keys[self.system].split(' ') || !variables.role_keys.exists(s, k in variables.role_keys[s].split(' '))))"
      message: "spec.observe.roles: a key does not apply to this `system`; see `chaos help system`"
    - expression: "variables.t48.all(self, variables.role_needs[self.system] in self)"
      message: "spec.observe.roles: a key that this `system` needs is missing, such as `vip` or `lease`"
    - expression: "variables.t48.all(self, ['resource'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$')))))"
      message: "spec.observe.roles: `resource` is not a valid name; expected at most 63 letters, digits, `-`, `_` and `.`"
    - expression: "variables.t48.all(self, ['vip'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (v.matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !v.contains(':::'))))))"
      message: "spec.observe.roles: `vip` is not a valid address"
    - expression: "variables.t48.all(self, ['lease'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[a-z0-9.-]+/[a-z0-9.-]+$')))))"
      message: "spec.observe.roles: `lease` is not valid; expected NAMESPACE/NAME"
    - expression: "variables.t48.all(self, !['url'].exists(k, k in self) || (!has(self.port)))"
      message: "spec.observe.roles: the port is in `url` already"
    - expression: "variables.t48.all(self, has(self.endpoints))"
      message: "spec.observe.roles: in a cluster, it needs the `endpoints` to run in"
    - expression: "variables.t48.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['endpoints'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.observe.roles: unknown endpoint in `endpoints`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t48.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (type(variables.endpoints[v]) == list ? variables.endpoints[v] : [variables.endpoints[v]]).exists(s, has(s.pods))))))"
      message: "spec.observe.roles: `endpoints` has one without a network namespace to run in; expected pods"
    - expression: "variables.t48.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^https?://[^ ]*$')))))"
      message: "spec.observe.roles: `url` is not a valid URL; expected http:// or https://, and no space"
    - expression: "variables.t48.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "spec.observe.roles: `url` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t48.all(self, ['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef)))"
      message: "spec.observe.roles: a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"
    - expression: "variables.t48.all(self, (!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && self[?'insecure'].orValue(dyn(false))))"
      message: "spec.observe.roles: `key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"
    - expression: "variables.t48.all(self, !has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !['ca_file', 'cert_file'].exists(k, k in self) && !self[?'insecure'].orValue(dyn(false))))"
      message: "spec.observe.roles: `tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"
    - expression: "variables.t48.all(self, has(self.user) ? !has(self.token) : !has(self.password) || !(self.system in ['etcd', 'kafka', 'memcached', 'nats', 'zookeeper']))"
      message: "spec.observe.roles: `password` needs `user`, and `user` cannot be combined with `token`"
    - expression: "variables.t48.all(self, ['topic'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9._-]{1,249}$')))))"
      message: "spec.observe.roles: `topic` is not valid; expected at most 249 letters, digits and . _ -"
    - expression: "variables.t48.all(self, ['user', 'password', 'token', 'database'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches('[$][{]|^[{](env|file):|^[$][A-Z][A-Z0-9_]*$')))))"
      message: "spec.observe.roles: variables are not expanded in a credential; expected its value, or `secretKeyRef`"
    - expression: "variables.t49.all(self, [\"endpoints\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.observe.probes: `endpoints` has an invalid value; expected e.g. [web]"
    - expression: "variables.t49.all(self, [\"http\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "spec.observe.probes: `http` has an invalid value"
    - expression: "variables.t49.all(self, [\"every\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 10000000.0 && x <= 3600000000000.5))))"
      message: "spec.observe.probes: `every` is out of range; expected at least 10ms and at most 1h"
    - expression: "variables.t49.all(self, [\"timeout\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 600000000000.5))))"
      message: "spec.observe.probes: `timeout` is out of range; expected at least 1ms and at most 10m"
    - expression: "variables.t49.all(self, [\"at\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2592000000000000.5))))"
      message: "spec.observe.probes: `at` is out of range; expected at least 0s and at most 720h"
    - expression: "variables.t49.all(self, [\"for\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1.0 && x <= 2592000000000000.5))))"
      message: "spec.observe.probes: `for` is out of range; expected at least 1ns and at most 720h"
    - expression: "variables.t49.all(self, size(['http', 'command', 'sql', 'promql', 'exec', 'state'].filter(k, k in self && self[k] != null)) == 1)"
      message: "spec.observe.probes: expected exactly one of http, sql, promql, exec and state"
    - expression: "variables.t49.all(self, has(self.endpoints))"
      message: "spec.observe.probes: in a cluster, it needs the `endpoints` to run in"
    - expression: "variables.t49.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['endpoints'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.observe.probes: unknown endpoint in `endpoints`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t49.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (type(variables.endpoints[v]) == list ? variables.endpoints[v] : [variables.endpoints[v]]).exists(s, has(s.pods))))))"
      message: "spec.observe.probes: `endpoints` has one without a network namespace to run in; expected pods"
    - expression: "variables.t49.all(self, !['ok', 'value'].exists(k, k in self) || (!has(self.promql) && (!has(self.value) || has(self.expect) && self.value.contains('('))))"
      message: "spec.observe.probes: `value` needs `expect` and a group (...), and `promql` takes neither `ok` nor `value`"
    - expression: "variables.t49.all(self, type(self.expect) != map && type(self.expect) != list && string(self.expect).matches(r'^\\s*([<>]=?|==|!=)?\\s*[-+]?[.]?[0-9]'))"
      message: "spec.observe.probes: `expect` is not valid; expected a number or a comparison, e.g. 0 or \"<= 5\""
    - expression: "variables.t49.all(self, has(self.state.field) == ['ok', 'expect'].exists(k, k in self))"
      message: "spec.observe.probes: the `field` of a `state` needs `ok` or `expect`, and a `condition` takes neither"
    - expression: "variables.t49.all(self, !['exec', 'state'].exists(k, k in self) || (duration(string(self.every).trim()) >= duration('500ms')))"
      message: "spec.observe.probes: each evaluation is a request to the API server; expected `every` of at least 500ms"
    - expression: "variables.t50.all(self, [\"command\", \"sh\", \"results\"].all(k, !(k in self) || self[k] == null || false))"
      message: "spec.observe.workloads: `command` or `sh` or `results` is not available in a cluster"
    - expression: "variables.t50.all(self, [\"session_timeout\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 100000000.0 && x <= 300000000000.5))))"
      message: "spec.observe.workloads: `session_timeout` is out of range; expected at least 100ms and at most 5m"
    - expression: "variables.t50.all(self, [\"commit_interval\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 3600000000000.5))))"
      message: "spec.observe.workloads: `commit_interval` is out of range; expected at least 1ms and at most 1h"
    - expression: "variables.t50.all(self, [\"endpoints\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.observe.workloads: `endpoints` has an invalid value; expected e.g. [n1, n2, n3]"
    - expression: "variables.t50.all(self, [\"lease\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000000.0 && x <= 3600000000000.5))))"
      message: "spec.observe.workloads: `lease` is out of range; expected at least 1s and at most 1h"
    - expression: "variables.t50.all(self, [\"hold\", \"at\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 2592000000000000.5))))"
      message: "spec.observe.workloads: `hold` or `at` is out of range; expected at least 0s and at most 720h"
    - expression: "variables.t50.all(self, [\"lock_delay\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 60000000000.5))))"
      message: "spec.observe.workloads: `lock_delay` is out of range; expected at least 1ms and at most 1m"
    - expression: "variables.t50.all(self, [\"password\", \"token\", \"ca_file\", \"cert_file\", \"key_file\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'.'))))"
      message: "spec.observe.workloads: `password` or `token` or `ca_file` or `cert_file` or `key_file` has an invalid value"
    - expression: "variables.t50.all(self, [\"heartbeat\", \"think\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 3600000000000.5))))"
      message: "spec.observe.workloads: `heartbeat` or `think` is out of range; expected at least 0s and at most 1h"
    - expression: "variables.t50.all(self, [\"for\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1.0 && x <= 2592000000000000.5))))"
      message: "spec.observe.workloads: `for` is out of range; expected at least 1ns and at most 720h"
    - expression: "variables.t50.all(self, [\"rate\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, '/s': 1.0, '/m': 1.0 / 60.0, '/h': 1.0 / 3600.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x > 0.0 && x <= 100000.0))))"
      message: "spec.observe.workloads: `rate` is out of range; expected more than 0 and at most 100000/s"
    - expression: "variables.t50.all(self, [\"rate\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?(/[smh])? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 100000.0))))"
      message: "spec.observe.workloads: `rate` has an invalid value"
    - expression: "variables.t50.all(self, [\"reads\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.observe.workloads: `reads` is out of range; expected less than 100%"
    - expression: "variables.t50.all(self, [\"reads\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.observe.workloads: `reads` has an invalid value"
    - expression: "variables.t50.all(self, [\"timeout\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 600000000000.5))))"
      message: "spec.observe.workloads: `timeout` is out of range; expected at least 1ms and at most 10m"
    - expression: "variables.t50.all(self, [\"retry\", \"keys\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "spec.observe.workloads: `retry` or `keys` has an invalid value"
    - expression: "variables.t50.all(self, [\"expect_status\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^([1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?|[A-Z_]+)$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 100.0 && double(v) <= 599.0))))"
      message: "spec.observe.workloads: `expect_status` has an invalid value; expected e.g. 200..399"
    - expression: "variables.t50.all(self, has(self.endpoints))"
      message: "spec.observe.workloads: in a cluster, it needs the `endpoints` to run in"
    - expression: "variables.t50.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['endpoints'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.observe.workloads: unknown endpoint in `endpoints`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t50.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (type(variables.endpoints[v]) == list ? variables.endpoints[v] : [variables.endpoints[v]]).exists(s, has(s.pods))))))"
      message: "spec.observe.workloads: `endpoints` has one without a network namespace to run in; expected pods"
    - expression: "variables.t50.all(self, ['target', 'read_from', 'resource'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['target', 'read_from', 'resource'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.observe.workloads: unknown endpoint in `target`, `read_from` or `resource`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t50.all(self, duration(string(self.at).trim()) < variables.end)"
      message: "spec.observe.workloads: `at` is not before the end of the run"
    - expression: "variables.t50.all(self, has(self.consumes) || self.system in variables.store_keys || variables.systems.exists(s, s.name == self.system && has(s.workload)))"
      message: "spec.observe.workloads: unknown `system`; expected a name of `systems` with a workload, or one that `chaos help system` lists"
    - expression: "variables.t50.all(self, has(self.consumes) || (self.system in ['http', 'grpc'] ? has(self.url) && self[?'check'].orValue(dyn('none')) == 'none' : has(self.check)))"
      message: "spec.observe.workloads: the systems http and grpc need `url` and have no `check`, and the others need `check`"
    - expression: "variables.t50.all(self, has(self.consumes) || self.system in ['http', 'grpc'] || (self.system in variables.store_keys ? self.check != 'none' && (self.check == 'log' ? self.system in variables.consumer_keys : (self.check == 'session' ? 'register' : self.check) in variables.store_checks[self.system].split(' ')) : variables.systems.exists(s, s.name == self.system && (self.check == 'none' || (self.check == 'session' ? 'register' : self.check) in s.workload))))"
      message: "spec.observe.workloads: this `system` does not have this `check`; see `chaos help system`"
    - expression: "variables.t50.all(self, has(self.consumes) ? variables.workloads.exists(w, w.name == self.consumes && w.?check.orValue('') == 'log') : self[?'check'].orValue(dyn('none')) != 'log' || variables.workloads.exists(w, w.?consumes.orValue('') == self.name))"
      message: "spec.observe.workloads: a workload with `check: log` needs another that `consumes` it, and only such a workload can be consumed"
    - expression: "variables.t50.all(self, variables.workloads.filter(w, w.name == self.consumes).all(w, self.all(k, k in ('name consumes endpoints target port clients at timeout ordered ' + variables.consumer_keys[w.system]).split(' '))))"
      message: "spec.observe.workloads: a key does not apply to consumers of this system; see `chaos help system`"
    - expression: "variables.t50.all(self, !['group', 'commit_interval'].exists(k, k in self) || (has(self.consumes)))"
      message: "spec.observe.workloads: `group` and `commit_interval` only apply to a workload with `consumes`"
    - expression: "variables.t50.all(self, has(self.consumes) || 'user password database queue_type heartbeat topic partitions replicas topic_config client_config deduplicate acks isolation consistency lock_delay health_checks session_timeout tls ca_file cert_file key_file insecure token sasl_mechanism session_settings wait_replicas resource'.split(' ').all(k, !(k in self) || k in (self.system in ['http', 'grpc'] ? 'tls ca_file cert_file key_file insecure token' : variables.store_keys[?self.system].orValue('')).split(' ')))"
      message: "spec.observe.workloads: a key for the login, the connection or the topic does not apply to this `system`; see `chaos help system`"
    - expression: "variables.t50.all(self, !['consistency'].exists(k, k in self) || (self.consistency in variables.store_modes[self.system].split(' ') && !(self[?'check'].orValue(dyn('none')) in ['lock', 'log'])))"
      message: "spec.observe.workloads: this `system` or `check` does not have this `consistency`"
    - expression: "variables.t50.all(self, self.system in ['http', 'grpc'] ? !['port', 'reads'].exists(k, k in self) : !['url', 'method', 'body', 'expect_status', 'ok', 'headers', 'http2', 'connections'].exists(k, k in self))"
      message: "spec.observe.workloads: url, method, body, expect_status, ok, headers, http2 and connections only apply to the systems http and grpc, and port and reads to the others"
    - expression: "variables.t50.all(self, self.system == 'grpc' ? !['body', 'http2'].exists(k, k in self) : !has(self.message))"
      message: "spec.observe.workloads: system grpc has `message`, and system http has `body` and `http2`"
    - expression: "variables.t50.all(self, self.system == 'grpc' || self.method.matches(r'^[^a-z]') && self.method.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && size(self.method) <= 32 && (self.method != 'HEAD' || !['body', 'ok'].exists(k, k in self)))"
      message: "spec.observe.workloads: `method` is not valid; expected e.g. GET, and no `body` or `ok` with HEAD"
    - expression: "variables.t50.all(self, [{'accounts': 'bank', 'balance': 'bank', 'lease': 'lock', 'hold': 'lock', 'lock_delay': 'lock', 'health_checks': 'lock', 'resource': 'lock', 'keys': 'none', 'read_from': 'session bank', 'deduplicate': 'set log', 'sample_replicas': 'set'}].all(m, m.all(k, !(k in self) || self[?'check'].orValue(dyn('none')) in m[k].split(' '))))"
      message: "spec.observe.workloads: a key does not apply to this `check`: bank has accounts, balance and read_from; session has read_from; lock has lease, hold, lock_delay, health_checks and resource; log has deduplicate; set has deduplicate and sample_replicas; none has keys"
    - expression: "variables.t50.all(self, !['reads'].exists(k, k in self) || (self[?'check'].orValue(dyn('none')) != 'log'))"
      message: "spec.observe.workloads: `reads` does not apply to the producers of a log"
    - expression: "variables.t50.all(self, !['ordered'].exists(k, k in self) || (has(self.consumes) || self[?'check'].orValue(dyn('none')) == 'queue'))"
      message: "spec.observe.workloads: `ordered` only applies to check queue, and to a workload with `consumes`"
    - expression: "variables.t50.all(self, !['reads'].exists(k, k in self) || (!(self[?'check'].orValue(dyn('none')) in ['queue', 'lock']) || !string(self.reads).matches('^[0.]*[1-9]')))"
      message: "spec.observe.workloads: `reads` does not apply to the checks queue and lock"
    - expression: "variables.t50.all(self, !['fenced'].exists(k, k in self) || (has(self.resource)))"
      message: "spec.observe.workloads: `fenced` needs a `resource` to fence"
    - expression: "variables.t50.all(self, self[?'mode'].orValue(dyn('open')) == 'open' ? !has(self.think) : !['rate', 'arrival', 'max_clients'].exists(k, k in self))"
      message: "spec.observe.workloads: mode open has `rate`, `arrival` and `max_clients`, and mode closed has `think`"
    - expression: "variables.t50.all(self, type(self.endpoints) != list || self.clients >= size(self.endpoints))"
      message: "spec.observe.workloads: `clients` leaves one of `endpoints` without a client"
    - expression: "variables.t50.all(self, self.max_clients >= self.clients)"
      message: "spec.observe.workloads: `max_clients` is below `clients`"
    - expression: "variables.t50.all(self, ['expect_status'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.split('..')].all(p, int(p[0]) <= int(p[size(p) - 1]))))))"
      message: "spec.observe.workloads: `expect_status` is a descending range; expected e.g. 200..299"
    - expression: "variables.t50.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^https?://[^ ]*$')))))"
      message: "spec.observe.workloads: `url` is not a valid URL; expected http:// or https://, and no space"
    - expression: "variables.t50.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "spec.observe.workloads: `url` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t50.all(self, ['body'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "spec.observe.workloads: `body` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t50.all(self, ['headers'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && (type(v) == map || type(v) != list && string(v).matches(r'^[^\\r\\n]+$') && string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names))))))"
      message: "spec.observe.workloads: `headers` has an invalid name, or a value that is not one line or has an unknown ${variable}"
    - expression: "variables.t50.all(self, ['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef)))"
      message: "spec.observe.workloads: a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"
    - expression: "variables.t50.all(self, (!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && self[?'insecure'].orValue(dyn(false))))"
      message: "spec.observe.workloads: `key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"
    - expression: "variables.t50.all(self, !has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !['ca_file', 'cert_file'].exists(k, k in self) && !self[?'insecure'].orValue(dyn(false))))"
      message: "spec.observe.workloads: `tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"
    - expression: "variables.t50.all(self, has(self.user) ? !has(self.token) : !has(self.password) || !(self.system in ['etcd', 'kafka', 'memcached', 'nats', 'zookeeper']))"
      message: "spec.observe.workloads: `password` needs `user`, and `user` cannot be combined with `token`"
    - expression: "variables.t50.all(self, ['topic'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9._-]{1,249}$')))))"
      message: "spec.observe.workloads: `topic` is not valid; expected at most 249 letters, digits and . _ -"
    - expression: "variables.t50.all(self, ['user', 'password', 'token', 'database'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches('[$][{]|^[{](env|file):|^[$][A-Z][A-Z0-9_]*$')))))"
      message: "spec.observe.workloads: variables are not expanded in a credential; expected its value, or `secretKeyRef`"
    - expression: "variables.t50.all(self, !['sasl_mechanism'].exists(k, k in self) || (has(self.user)))"
      message: "spec.observe.workloads: `sasl_mechanism` needs `user`"
    - expression: "variables.t50.all(self, !['port'].exists(k, k in self) || (self.system in variables.store_keys))"
      message: "spec.observe.workloads: a system of `systems` has no `port`"
    - expression: "variables.t50.all(self, !['session_timeout', 'commit_interval'].exists(k, k in self) || (!has(self.consumes) || self[?'group'].orValue(dyn(false)) || variables.workloads.all(w, w.name != self.consumes || !variables.consumer_keys[w.system].contains('commit_interval'))))"
      message: "spec.observe.workloads: `session_timeout` and `commit_interval` only apply to `group: true`"
    - expression: "variables.t50.all(self, ['topic_config', 'client_config', 'session_settings'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "spec.observe.workloads: a setting of `topic_config`, `client_config` or `session_settings` has no value"
    - expression: "variables.t50.all(self, !['client_config'].exists(k, k in self) || (self.client_config.all(k, k in 'reconnect.backoff.ms reconnect.backoff.max.ms socket.connection.setup.timeout.ms topic.metadata.refresh.interval.ms topic.metadata.refresh.fast.interval.ms topic.metadata.refresh.sparse topic.metadata.propagation.max.ms metadata.max.age.ms retry.backoff.ms retry.backoff.max.ms connections.max.idle.ms socket.keepalive.enable socket.nagle.disable socket.max.fails socket.send.buffer.bytes socket.receive.buffer.bytes broker.address.ttl broker.address.family client.dns.lookup client.id client.rack metadata.recovery.strategy api.version.request.timeout.ms linger.ms compression.type compression.codec compression.level fetch.wait.max.ms fetch.min.bytes fetch.max.bytes max.partition.fetch.bytes fetch.error.backoff.ms heartbeat.interval.ms max.poll.interval.ms coordinator.query.interval.ms'.split(' '))))"
      message: "spec.observe.workloads: a property of `client_config` is unknown, or could break the check; see `chaos help client_config`"
    - expression: "variables.t50.all(self, ['client_config'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k in ['client.id', 'client.rack'] || type(v) == map || type(v) == list || string(v).matches('^([^0-9]|0$|[1-9][0-9]*$)')))))"
      message: "spec.observe.workloads: a value of `client_config` is not valid; expected an integer without a unit"
    - expression: "variables.t50.all(self, [duration(string(self.heartbeat).trim())].all(d, d == duration(string(d.getSeconds()) + 's')))"
      message: "spec.observe.workloads: `heartbeat` is not a whole number of seconds"
    - expression: "variables.t50.all(self, ['expect_status'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches('^[0-9]') != (self.system == 'grpc')))))"
      message: "spec.observe.workloads: `expect_status` is not valid; expected numbers for http, and names such as NOT_FOUND for grpc"
    - expression: "variables.t50.all(self, [duration(string(self.lease).trim())].all(d, d == duration(string(d.getSeconds()) + 's')))"
      message: "spec.observe.workloads: `lease` is not a whole number of seconds"
    - expression: "variables.t50.all(self, self.system != 'consul' || duration(string(self.lease).trim()) >= duration('10s'))"
      message: "spec.observe.workloads: consul has no `lease` below 10s"
    - expression: "variables.t51.all(self, self.all(k, k in ['policy', 'delay', 'base', 'cap', 'attempts', 'budget']) && 'policy' in self)"
      message: "spec.observe.workloads.retry: unknown or missing key; expected `policy` (required) `delay` `base` `cap` `attempts` `budget`"
    - expression: "variables.t51.all(self, [\"policy\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^(none|immediate|fixed|exponential|full-jitter)$')))))"
      message: "spec.observe.workloads.retry: `policy` has an invalid value; expected e.g. none, immediate, fixed, exponential, full-jitter"
    - expression: "variables.t51.all(self, [\"delay\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 0.0 && x <= 3600000000000.5))))"
      message: "spec.observe.workloads.retry: `delay` is out of range; expected at least 0s and at most 1h"
    - expression: "variables.t51.all(self, [\"base\", \"cap\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000.0 && x <= 3600000000000.5))))"
      message: "spec.observe.workloads.retry: `base` or `cap` is out of range; expected at least 1us and at most 1h"
    - expression: "variables.t51.all(self, [\"budget\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 100.0, '%': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x < 100.0))))"
      message: "spec.observe.workloads.retry: `budget` is out of range; expected less than 100%"
    - expression: "variables.t51.all(self, [\"budget\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)?%? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 1.0))))"
      message: "spec.observe.workloads.retry: `budget` has an invalid value"
    - expression: "variables.t51.all(self, self.all(k, k == 'policy' || self.policy != 'none' && (k == 'delay' ? self.policy == 'fixed' : !(k in ['base', 'cap']) || self.policy in ['exponential', 'full-jitter'])))"
      message: "spec.observe.workloads.retry: a key does not apply to this policy: fixed has `delay`, exponential and full-jitter have `base` and `cap`, and none has no keys"
    - expression: "variables.t51.all(self, duration(string(self[?'base'].orValue(dyn('100ms'))).trim()) <= duration(string(self[?'cap'].orValue(dyn('10s'))).trim()))"
      message: "spec.observe.workloads.retry: `cap` is below `base`"
    - expression: "variables.t52.all(self, self.all(k, k in ['count', 'zipf']) && 'count' in self)"
      message: "spec.observe.workloads.keys: unknown or missing key; expected `count` (required) `zipf`"
    - expression: "variables.t52.all(self, [\"count\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[0-9]+$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 1.0 && double(v) <= 1000000.0))))"
      message: "spec.observe.workloads.keys: `count` has an invalid value"
    - expression: "variables.t52.all(self, [\"zipf\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x >= 0.0 && x <= 10.0))))"
      message: "spec.observe.workloads.keys: `zipf` is out of range; expected 0 to 10"
    - expression: "variables.t52.all(self, [\"zipf\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^ *[0-9]+(\\.[0-9]+)? *$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 0.0 && double(v) <= 10.0))))"
      message: "spec.observe.workloads.keys: `zipf` has an invalid value"
    - expression: "variables.t52.all(self, double(self.zipf) > 0.0)"
      message: "spec.observe.workloads.keys: `zipf` is out of range; expected more than 0 and at most 10"
    - expression: "variables.t53.all(self, [\"endpoints\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && v != '')))"
      message: "spec.invariants: `endpoints` has an invalid value; expected e.g. [web]"
    - expression: "variables.t53.all(self, [\"http\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != list)))"
      message: "spec.invariants: `http` has an invalid value"
    - expression: "variables.t53.all(self, [\"within\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 3600000000000.5))))"
      message: "spec.invariants: `within` is out of range; expected at least 1ms and at most 1h"
    - expression: "variables.t53.all(self, [\"every\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 10000000.0 && x <= 3600000000000.5))))"
      message: "spec.invariants: `every` is out of range; expected at least 10ms and at most 1h"
    - expression: "variables.t53.all(self, [\"timeout\"].all(k, !(k in self) || self[k] == null || [string(self[k]).split('..').map(s, double(s.find('[0-9.]+')) * {'': 1.0, 'ns': 1.0, 'us': 1e3, 'ms': 1e6, 's': 1e9, 'm': 6e10, 'h': 3.6e12}[s.find('[a-zA-Z%/]+').lowerAscii()])].all(n, n.all(x, x + 0.5 >= 1000000.0 && x <= 600000000000.5))))"
      message: "spec.invariants: `timeout` is out of range; expected at least 1ms and at most 10m"
    - expression: "variables.t53.all(self, size(['http', 'command', 'sql', 'promql', 'exec', 'state'].filter(k, k in self && self[k] != null)) == 1)"
      message: "spec.invariants: expected exactly one of http, sql, promql, exec and state"
    - expression: "variables.t53.all(self, has(self.endpoints))"
      message: "spec.invariants: in a cluster, it needs the `endpoints` to run in"
    - expression: "variables.t53.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v in variables.endpoints))) && ['endpoints'].all(k, !(k in self) || [(type(self[k]) == list ? self[k] : [self[k]])].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "spec.invariants: unknown endpoint in `endpoints`, or one that is listed twice; expected names of spec.endpoints"
    - expression: "variables.t53.all(self, ['endpoints'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, (type(variables.endpoints[v]) == list ? variables.endpoints[v] : [variables.endpoints[v]]).exists(s, has(s.pods))))))"
      message: "spec.invariants: `endpoints` has one without a network namespace to run in; expected pods"
    - expression: "variables.t53.all(self, !['ok', 'value'].exists(k, k in self) || (!has(self.promql) && (!has(self.value) || has(self.expect) && self.value.contains('('))))"
      message: "spec.invariants: `value` needs `expect` and a group (...), and `promql` takes neither `ok` nor `value`"
    - expression: "variables.t53.all(self, type(self.expect) != map && type(self.expect) != list && string(self.expect).matches(r'^\\s*([<>]=?|==|!=)?\\s*[-+]?[.]?[0-9]'))"
      message: "spec.invariants: `expect` is not valid; expected a number or a comparison, e.g. 0 or \"<= 5\""
    - expression: "variables.t53.all(self, has(self.state.field) == ['ok', 'expect'].exists(k, k in self))"
      message: "spec.invariants: the `field` of a `state` needs `ok` or `expect`, and a `condition` takes neither"
    - expression: "variables.t53.all(self, !['exec', 'state'].exists(k, k in self) || (duration(string(self.every).trim()) >= duration('500ms')))"
      message: "spec.invariants: each evaluation is a request to the API server; expected `every` of at least 500ms"
    - expression: "variables.t53.all(self, !['within'].exists(k, k in self) || (!has(self.when)))"
      message: "spec.invariants: `within` cannot be combined with `when`"
    - expression: "variables.t53.all(self, !['sql', 'promql'].exists(k, k in self) || (['ok', 'expect'].exists(k, k in self)))"
      message: "spec.invariants: `sql` needs `expect` or `ok`, and `promql` needs `expect`"
    - expression: "variables.t54.all(self, self.all(k, k in ['url', 'method', 'headers', 'token', 'ca_file', 'cert_file', 'key_file', 'insecure', 'http2', 'follow_redirects', 'body', 'status']) && 'url' in self)"
      message: "an HTTP exchange: unknown or missing key; expected `url` (required) `method` `headers` `token` `ca_file` `cert_file` `key_file` `insecure` `http2` `follow_redirects` `body` `status`"
    - expression: "variables.t54.all(self, [\"url\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != '')))"
      message: "an HTTP exchange: `url` has an invalid value; expected e.g. http://${ip}:8080/kv/${key}"
    - expression: "variables.t54.all(self, [\"token\", \"ca_file\", \"cert_file\", \"key_file\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'.'))))"
      message: "an HTTP exchange: `token` or `ca_file` or `cert_file` or `key_file` has an invalid value"
    - expression: "variables.t54.all(self, [\"status\"].all(k, !(k in self) || self[k] == null || self[k] != [] && (type(self[k]) == list ? self[k] : [self[k]]).all(v, type(v) != map && type(v) != list && (type(v) == double && v < 0.001 || string(v).matches(r'^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$')) && (!string(v).matches('^[0-9]+$') || double(v) >= 100.0 && double(v) <= 599.0))))"
      message: "an HTTP exchange: `status` has an invalid value; expected e.g. 200..299"
    - expression: "variables.t54.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^https?://[^ ]*$')))))"
      message: "an HTTP exchange: `url` is not a valid URL; expected http:// or https://, and no space"
    - expression: "variables.t54.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "an HTTP exchange: `url` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t54.all(self, ['body'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "an HTTP exchange: `body` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t54.all(self, ['status'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, [v.split('..')].all(p, int(p[0]) <= int(p[size(p) - 1]))))))"
      message: "an HTTP exchange: `status` is a descending range; expected e.g. 200..299"
    - expression: "variables.t54.all(self, ['headers'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && (type(v) == map || type(v) != list && string(v).matches(r'^[^\\r\\n]+$') && string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names))))))"
      message: "an HTTP exchange: `headers` has an invalid name, or a value that is not one line or has an unknown ${variable}"
    - expression: "variables.t54.all(self, ['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef)))"
      message: "an HTTP exchange: a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"
    - expression: "variables.t54.all(self, (!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && self[?'insecure'].orValue(dyn(false))))"
      message: "an HTTP exchange: `key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"
    - expression: "variables.t54.all(self, !has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !['ca_file', 'cert_file'].exists(k, k in self) && !self[?'insecure'].orValue(dyn(false))))"
      message: "an HTTP exchange: `tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"
    - expression: "variables.t55.all(self, [\"password\", \"ca_file\", \"cert_file\", \"key_file\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'.'))))"
      message: "an SQL query: `password` or `ca_file` or `cert_file` or `key_file` has an invalid value"
    - expression: "variables.t55.all(self, ['query', 'host'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "an SQL query: `query` or `host` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t55.all(self, ['host'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches('^[^:]*:[^:]*$')))))"
      message: "an SQL query: `host` takes no port; expected e.g. `host: db, port: 5432`"
    - expression: "variables.t55.all(self, has(self.system) || self.port != 3306)"
      message: "an SQL query: `port` is that of MySQL, but the default is PostgreSQL; expected `system`"
    - expression: "variables.t55.all(self, ['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef)))"
      message: "an SQL query: a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"
    - expression: "variables.t55.all(self, (!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && self[?'insecure'].orValue(dyn(false))))"
      message: "an SQL query: `key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"
    - expression: "variables.t55.all(self, !has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !['ca_file', 'cert_file'].exists(k, k in self) && !self[?'insecure'].orValue(dyn(false))))"
      message: "an SQL query: `tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"
    - expression: "variables.t55.all(self, ['user', 'password', 'token', 'database'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches('[$][{]|^[{](env|file):|^[$][A-Z][A-Z0-9_]*$')))))"
      message: "an SQL query: variables are not expanded in a credential; expected its value, or `secretKeyRef`"
    - expression: "variables.t56.all(self, [\"token\", \"ca_file\", \"cert_file\", \"key_file\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map || type(v) != list && string(v).matches(r'.'))))"
      message: "a query: `token` or `ca_file` or `cert_file` or `key_file` has an invalid value"
    - expression: "variables.t56.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^https?://[^ ]*$')))))"
      message: "a query: `url` is not a valid URL; expected http:// or https://, and no space"
    - expression: "variables.t56.all(self, ['url'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "a query: `url` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t56.all(self, ['query'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names)))))"
      message: "a query: `query` has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"
    - expression: "variables.t56.all(self, ['headers'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && (type(v) == map || type(v) != list && string(v).matches(r'^[^\\r\\n]+$') && string(v).replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1)).all(s, s in variables.template_names))))))"
      message: "a query: `headers` has an invalid name, or a value that is not one line or has an unknown ${variable}"
    - expression: "variables.t56.all(self, ['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef)))"
      message: "a query: a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"
    - expression: "variables.t56.all(self, (!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && self[?'insecure'].orValue(dyn(false))))"
      message: "a query: `key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"
    - expression: "variables.t56.all(self, !has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !['ca_file', 'cert_file'].exists(k, k in self) && !self[?'insecure'].orValue(dyn(false))))"
      message: "a query: `tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"
    - expression: "variables.t57.all(l0, l0.all(self, self.all(k, k in ['secretKeyRef', 'file', 'env'])))"
      message: "a secret: unknown or missing key; expected `secretKeyRef`"
    - expression: "variables.t57.all(l0, l0.all(self, [\"secretKeyRef\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map))))"
      message: "a secret: `secretKeyRef` has an invalid value"
    - expression: "variables.t57.all(l0, l0.all(self, [\"file\", \"env\"].all(k, !(k in self) || self[k] == null || false)))"
      message: "a secret: `file` or `env` is not available in a cluster"
    - expression: "variables.t57.all(l0, l0.all(self, has(self.secretKeyRef)))"
      message: "a secret: expected a string or `secretKeyRef`"
    - expression: "variables.t58.all(self, self.all(k, k in ['secretKeyRef']))"
      message: "a file: unknown or missing key; expected `secretKeyRef`"
    - expression: "variables.t58.all(self, [\"secretKeyRef\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) == map)))"
      message: "a file: `secretKeyRef` has an invalid value"
    - expression: "variables.t59.all(l0, l0.all(self, self.all(k, k in ['name', 'key']) && 'name' in self && 'key' in self))"
      message: "a key of a Secret: unknown or missing key; expected `name` (required) `key` (required)"
    - expression: "variables.t59.all(l0, l0.all(self, [\"name\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "a key of a Secret: `name` has an invalid value; expected e.g. db"
    - expression: "variables.t59.all(l0, l0.all(self, [\"key\"].all(k, !(k in self) || self[k] == null || [self[k]].all(v, type(v) != map && type(v) != list && v != ''))))"
      message: "a key of a Secret: `key` has an invalid value; expected e.g. password"
    - expression: "variables.t59.all(l0, l0.all(self, ['name'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^./:?#%][^/:?#%]*$'))))))"
      message: "a key of a Secret: `name` is not a valid name of a Secret"
    - expression: "variables.t60.all(self, ['container'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[a-z0-9-][a-z0-9.-]{0,252}$')))))"
      message: "a command in a pod: `container` is not valid; expected a-z, 0-9, `-` and `.`"
    - expression: "variables.t61.all(self, ['field'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[A-Za-z0-9_./:-]+$')))))"
      message: "the state of an object: `field` is not valid; expected keys and indexes with dots between them, as in status.containerStatuses.0.restartCount"
    - expression: "variables.t61.all(self, ['resource', 'name'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[a-z0-9-][a-z0-9.-]{0,252}$')))) && ['apiVersion'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[a-z0-9-][a-z0-9.-]{0,252}(/[a-z0-9-][a-z0-9.-]{0,252})?$')))))"
      message: "the state of an object: `apiVersion`, `resource` or `name` is not valid; expected a-z, 0-9, `-` and `.`"
    - expression: "variables.t61.all(self, has(self.field) ? !has(self.condition) : has(self.condition) && !has(self.default))"
      message: "the state of an object: expected either `condition`, or `field` and optionally `default`"
    - expression: "variables.t62.all(self, ['when'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'(?s)^\\s*[^\\s<>=!].*([<>]=?|==|!=)\\s*[^\\s=]')))))"
      message: "spec.guard: `when` is not valid; expected PATH OP VALUE, e.g. `writes.failed > 1000`"
  # END chaos
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-experiment-fields}
spec:
  policyName: netchaos-experiment-fields
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: netchaos-chaosmesh-fields}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [chaos-mesh.org]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [networkchaos, podchaos, dnschaos, httpchaos, schedules, workflows]
  matchConditions:
    - {name: new-spec, expression: oldObject == null || object.spec != oldObject.spec}
  # BEGIN chaos schema --policy chaos-mesh.org
  variables:
    - name: workflow
      expression: "object.kind == 'Workflow' ? object.spec : object.spec.workflow"
    - name: level0
      expression: "variables.workflow.templates.filter(t, t.name == variables.workflow.entry)"
    - name: level1
      expression: "size(variables.level0) == 0 ? [] : variables.workflow.templates.filter(t, variables.level0.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level2
      expression: "size(variables.level1) == 0 ? [] : variables.workflow.templates.filter(t, variables.level1.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level3
      expression: "size(variables.level2) == 0 ? [] : variables.workflow.templates.filter(t, variables.level2.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level4
      expression: "size(variables.level3) == 0 ? [] : variables.workflow.templates.filter(t, variables.level3.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level5
      expression: "size(variables.level4) == 0 ? [] : variables.workflow.templates.filter(t, variables.level4.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level6
      expression: "size(variables.level5) == 0 ? [] : variables.workflow.templates.filter(t, variables.level5.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level7
      expression: "size(variables.level6) == 0 ? [] : variables.workflow.templates.filter(t, variables.level6.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level8
      expression: "size(variables.level7) == 0 ? [] : variables.workflow.templates.filter(t, variables.level7.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level9
      expression: "size(variables.level8) == 0 ? [] : variables.workflow.templates.filter(t, variables.level8.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level10
      expression: "size(variables.level9) == 0 ? [] : variables.workflow.templates.filter(t, variables.level9.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level11
      expression: "size(variables.level10) == 0 ? [] : variables.workflow.templates.filter(t, variables.level10.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level12
      expression: "size(variables.level11) == 0 ? [] : variables.workflow.templates.filter(t, variables.level11.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level13
      expression: "size(variables.level12) == 0 ? [] : variables.workflow.templates.filter(t, variables.level12.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level14
      expression: "size(variables.level13) == 0 ? [] : variables.workflow.templates.filter(t, variables.level13.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level15
      expression: "size(variables.level14) == 0 ? [] : variables.workflow.templates.filter(t, variables.level14.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level16
      expression: "size(variables.level15) == 0 ? [] : variables.workflow.templates.filter(t, variables.level15.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level17
      expression: "size(variables.level16) == 0 ? [] : variables.workflow.templates.filter(t, variables.level16.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level18
      expression: "size(variables.level17) == 0 ? [] : variables.workflow.templates.filter(t, variables.level17.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level19
      expression: "size(variables.level18) == 0 ? [] : variables.workflow.templates.filter(t, variables.level18.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level20
      expression: "size(variables.level19) == 0 ? [] : variables.workflow.templates.filter(t, variables.level19.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level21
      expression: "size(variables.level20) == 0 ? [] : variables.workflow.templates.filter(t, variables.level20.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level22
      expression: "size(variables.level21) == 0 ? [] : variables.workflow.templates.filter(t, variables.level21.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level23
      expression: "size(variables.level22) == 0 ? [] : variables.workflow.templates.filter(t, variables.level22.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level24
      expression: "size(variables.level23) == 0 ? [] : variables.workflow.templates.filter(t, variables.level23.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level25
      expression: "size(variables.level24) == 0 ? [] : variables.workflow.templates.filter(t, variables.level24.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level26
      expression: "size(variables.level25) == 0 ? [] : variables.workflow.templates.filter(t, variables.level25.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level27
      expression: "size(variables.level26) == 0 ? [] : variables.workflow.templates.filter(t, variables.level26.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level28
      expression: "size(variables.level27) == 0 ? [] : variables.workflow.templates.filter(t, variables.level27.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level29
      expression: "size(variables.level28) == 0 ? [] : variables.workflow.templates.filter(t, variables.level28.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level30
      expression: "size(variables.level29) == 0 ? [] : variables.workflow.templates.filter(t, variables.level29.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level31
      expression: "size(variables.level30) == 0 ? [] : variables.workflow.templates.filter(t, variables.level30.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level32
      expression: "size(variables.level31) == 0 ? [] : variables.workflow.templates.filter(t, variables.level31.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: level33
      expression: "size(variables.level32) == 0 ? [] : variables.workflow.templates.filter(t, variables.level32.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))"
    - name: reached
      expression: "dyn(variables.level0) + dyn(variables.level1) + dyn(variables.level2) + dyn(variables.level3) + dyn(variables.level4) + dyn(variables.level5) + dyn(variables.level6) + dyn(variables.level7) + dyn(variables.level8) + dyn(variables.level9) + dyn(variables.level10) + dyn(variables.level11) + dyn(variables.level12) + dyn(variables.level13) + dyn(variables.level14) + dyn(variables.level15) + dyn(variables.level16) + dyn(variables.level17) + dyn(variables.level18) + dyn(variables.level19) + dyn(variables.level20) + dyn(variables.level21) + dyn(variables.level22) + dyn(variables.level23) + dyn(variables.level24) + dyn(variables.level25) + dyn(variables.level26) + dyn(variables.level27) + dyn(variables.level28) + dyn(variables.level29) + dyn(variables.level30) + dyn(variables.level31) + dyn(variables.level32)"
    - {name: too_deep, expression: "size(variables.level33) > 0"}
    - {name: t1, expression: "dyn(object.kind == 'Schedule' ? [object.spec] : [])"}
    - name: t2
      expression: "dyn(object.kind == 'Workflow' ? [object.spec] : []) + dyn(variables.t1.filter(p, 'workflow' in p && p['workflow'] != null).map(p, p['workflow']).filter(v, type(v) == map))"
    - name: t3
      expression: "dyn(variables.t2.filter(p, 'templates' in p && p['templates'] != null).map(p, p['templates']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map)))"
    - name: t4
      expression: "dyn(variables.t3.map(l0, l0.filter(p, 'schedule' in p && p['schedule'] != null).map(p, p['schedule']).filter(v, type(v) == map)))"
    - name: t5
      expression: "dyn(variables.t3.map(l0, l0.filter(p, 'task' in p && p['task'] != null).map(p, p['task']).filter(v, type(v) == map)))"
    - name: t6
      expression: "dyn(variables.t3.map(l0, l0.filter(p, 'conditionalBranches' in p && p['conditionalBranches'] != null).map(p, p['conditionalBranches']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))))"
    - name: t7
      expression: "dyn(variables.t3.map(l0, l0.filter(p, 'statusCheck' in p && p['statusCheck'] != null).map(p, p['statusCheck']).filter(v, type(v) == map)))"
    - name: t8
      expression: "dyn(variables.t7.map(l0, l0.filter(p, 'http' in p && p['http'] != null).map(p, p['http']).filter(v, type(v) == map)))"
    - name: t9
      expression: "dyn(variables.t8.map(l0, l0.filter(p, 'criteria' in p && p['criteria'] != null).map(p, p['criteria']).filter(v, type(v) == map)))"
    - name: t10
      expression: "dyn([object.kind == 'HTTPChaos' ? [object.spec] : []]) + dyn([variables.t1.filter(p, 'httpChaos' in p && p['httpChaos'] != null).map(p, p['httpChaos']).filter(v, type(v) == map)]) + dyn(variables.t3.map(l0, l0.filter(p, 'httpChaos' in p && p['httpChaos'] != null).map(p, p['httpChaos']).filter(v, type(v) == map))) + dyn(variables.t4.map(l0, l0.filter(p, 'httpChaos' in p && p['httpChaos'] != null).map(p, p['httpChaos']).filter(v, type(v) == map)))"
    - name: t11
      expression: "dyn([object.kind == 'DNSChaos' ? [object.spec] : []]) + dyn([variables.t1.filter(p, 'dnsChaos' in p && p['dnsChaos'] != null).map(p, p['dnsChaos']).filter(v, type(v) == map)]) + dyn(variables.t3.map(l0, l0.filter(p, 'dnsChaos' in p && p['dnsChaos'] != null).map(p, p['dnsChaos']).filter(v, type(v) == map))) + dyn(variables.t4.map(l0, l0.filter(p, 'dnsChaos' in p && p['dnsChaos'] != null).map(p, p['dnsChaos']).filter(v, type(v) == map)))"
    - name: t12
      expression: "dyn([object.kind == 'PodChaos' ? [object.spec] : []]) + dyn([variables.t1.filter(p, 'podChaos' in p && p['podChaos'] != null).map(p, p['podChaos']).filter(v, type(v) == map)]) + dyn(variables.t3.map(l0, l0.filter(p, 'podChaos' in p && p['podChaos'] != null).map(p, p['podChaos']).filter(v, type(v) == map))) + dyn(variables.t4.map(l0, l0.filter(p, 'podChaos' in p && p['podChaos'] != null).map(p, p['podChaos']).filter(v, type(v) == map)))"
    - name: t13
      expression: "dyn([object.kind == 'NetworkChaos' ? [object.spec] : []]) + dyn([variables.t1.filter(p, 'networkChaos' in p && p['networkChaos'] != null).map(p, p['networkChaos']).filter(v, type(v) == map)]) + dyn(variables.t3.map(l0, l0.filter(p, 'networkChaos' in p && p['networkChaos'] != null).map(p, p['networkChaos']).filter(v, type(v) == map))) + dyn(variables.t4.map(l0, l0.filter(p, 'networkChaos' in p && p['networkChaos'] != null).map(p, p['networkChaos']).filter(v, type(v) == map)))"
    - name: t14
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'target' in p && p['target'] != null).map(p, p['target']).filter(v, type(v) == map)))"
    - name: t15
      expression: "dyn(variables.t10.map(l0, l0.filter(p, 'selector' in p && p['selector'] != null).map(p, p['selector']).filter(v, type(v) == map))) + dyn(variables.t11.map(l0, l0.filter(p, 'selector' in p && p['selector'] != null).map(p, p['selector']).filter(v, type(v) == map))) + dyn(variables.t12.map(l0, l0.filter(p, 'selector' in p && p['selector'] != null).map(p, p['selector']).filter(v, type(v) == map))) + dyn(variables.t13.map(l0, l0.filter(p, 'selector' in p && p['selector'] != null).map(p, p['selector']).filter(v, type(v) == map))) + dyn(variables.t14.map(l0, l0.filter(p, 'selector' in p && p['selector'] != null).map(p, p['selector']).filter(v, type(v) == map)))"
    - name: t16
      expression: "dyn(variables.t15.map(l0, l0.filter(p, 'expressionSelectors' in p && p['expressionSelectors'] != null).map(p, p['expressionSelectors']).map(m, (type(m) == list ? m : [m]).filter(v, type(v) == map))))"
    - name: t17
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'delay' in p && p['delay'] != null).map(p, p['delay']).filter(v, type(v) == map)))"
    - name: t18
      expression: "dyn(variables.t17.map(l0, l0.filter(p, 'reorder' in p && p['reorder'] != null).map(p, p['reorder']).filter(v, type(v) == map)))"
    - name: t19
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'loss' in p && p['loss'] != null).map(p, p['loss']).filter(v, type(v) == map)))"
    - name: t20
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'duplicate' in p && p['duplicate'] != null).map(p, p['duplicate']).filter(v, type(v) == map)))"
    - name: t21
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'corrupt' in p && p['corrupt'] != null).map(p, p['corrupt']).filter(v, type(v) == map)))"
    - name: t22
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'rate' in p && p['rate'] != null).map(p, p['rate']).filter(v, type(v) == map)))"
    - name: t23
      expression: "dyn(variables.t13.map(l0, l0.filter(p, 'bandwidth' in p && p['bandwidth'] != null).map(p, p['bandwidth']).filter(v, type(v) == map)))"
  validations:
    - expression: "variables.t2.all(self, [self.templates.map(t, t.name)].all(l, l.all(a, l.exists_one(b, a == b))))"
      message: "a Workflow: two templates have the same name"
    - expression: "variables.t2.all(self, [self.templates.map(t, t.name)].all(names, variables.reached.all(t, t.children.all(c, c != t.name && c in names) && t.conditionalBranches.all(b, b.target != t.name && b.target in names))))"
      message: "a Workflow: a child or the target of a branch is not the name of another template"
    - expression: "variables.t2.all(self, !variables.too_deep)"
      message: "a Workflow: the templates form a cycle, or are nested too deeply"
    - expression: "variables.t2.all(self, variables.reached.exists(t, t.templateType in ['Schedule', 'NetworkChaos', 'PodChaos', 'DNSChaos', 'HTTPChaos'] || t.templateType.endsWith('Chaos') && !object.metadata.?annotations[?'netchaos.dev/skip-unsupported'].hasValue()))"
      message: "a Workflow: it has no fault step that `entry` leads to"
    - expression: "variables.t3.all(l0, l0.all(self, self.templateType in ['Serial', 'Parallel', 'Suspend', 'Task', 'StatusCheck', 'Schedule'] || self.templateType.endsWith('Chaos')))"
      message: "a template: unknown `templateType`"
    - expression: "variables.t3.all(l0, l0.all(self, !has(self.schedule) || [duration(self.deadline) - duration(self.schedule.schedule.substring(7))].all(left, left > duration('-1s') && ['networkChaos', 'podChaos', 'dnsChaos', 'httpChaos'].filter(k, k.lowerAscii() == self.schedule.type.lowerAscii()).map(k, self.schedule[k]).filter(f, !f.?action.orValue('').endsWith('-kill')).all(f, duration(f.duration) < left + duration('1s')))))"
      message: "a template: no fault fits into this Schedule: the first starts after one interval, and must end by the `deadline`"
    - expression: "variables.t4.all(l0, l0.all(self, self[?'concurrencyPolicy'].orValue(dyn('')) != 'Allow' || ['networkChaos', 'podChaos', 'dnsChaos', 'httpChaos'].filter(k, k.lowerAscii() == self.type.lowerAscii()).map(k, self[k]).filter(f, !f.?action.orValue('').endsWith('-kill')).all(f, duration(f.duration) <= duration(self.schedule.substring(7)))))"
      message: "a Schedule: the duration exceeds the interval, so with concurrencyPolicy Allow occurrences would overlap; expected Forbid"
    - expression: "variables.t6.all(l0, l0.all(l1, l1.all(self, ['expression'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^(\\s|[()!]|==|!=|[<>]=?|&&|[|][|]|-?[0-9][0-9a-fA-FxXpP.+-]*|\"([^\"\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\"|\\x27([^\\x27\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\\x27|exitCode|stdout|true|false|not|and|or|contains|startsWith|endsWith|matches)*$')))) && ['expression'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.matches(r'[=<>!&|(]\\s*$')))))))"
      message: "a branch: `expression` is not a valid condition; expected e.g. `exitCode == 0` or `stdout contains \"ok\"`"
    - expression: "variables.t8.all(l0, l0.all(self, ['headers'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && v.all(s, !s.matches(r'[\\r\\n]')))))))"
      message: "an HTTP check: `headers` has an invalid name, or a value with several lines"
    - expression: "variables.t8.all(l0, l0.all(self, [self.criteria.statusCode].all(v, [v.split('-')].all(p, int(p[0]) <= int(p[size(p) - 1])))))"
      message: "an HTTP check: `statusCode` is a descending range; expected e.g. 200-299"
    - expression: "variables.t10.all(l0, l0.all(self, self[?'action'].orValue(dyn('')) == 'pod-kill' || ([self] + (type(self[?'target'].orValue(dyn(0))) == map ? [self.target] : [])).all(s, [s.selector.?podPhaseSelectors.orValue([])].all(l, size(l) == 0 || l.exists(p, !(p in ['Succeeded', 'Failed']))))))"
      message: "an HTTPChaos: `podPhaseSelectors`: terminated pods have no network; expected Running"
    - expression: "variables.t10.all(l0, l0.all(self, ['request_headers'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+$') && !v.matches(r'[\\r\\n]|[$][{]'))))))"
      message: "an HTTPChaos: `request_headers` has an invalid name, or a value with several lines or a `${...}`"
    - expression: "variables.t11.all(l0, l0.all(self, self[?'action'].orValue(dyn('')) == 'pod-kill' || ([self] + (type(self[?'target'].orValue(dyn(0))) == map ? [self.target] : [])).all(s, [s.selector.?podPhaseSelectors.orValue([])].all(l, size(l) == 0 || l.exists(p, !(p in ['Succeeded', 'Failed']))))))"
      message: "a DNSChaos: `podPhaseSelectors`: terminated pods have no network; expected Running"
    - expression: "variables.t12.all(l0, l0.all(self, self[?'action'].orValue(dyn('')) == 'pod-kill' || ([self] + (type(self[?'target'].orValue(dyn(0))) == map ? [self.target] : [])).all(s, [s.selector.?podPhaseSelectors.orValue([])].all(l, size(l) == 0 || l.exists(p, !(p in ['Succeeded', 'Failed']))))))"
      message: "a PodChaos: `podPhaseSelectors`: terminated pods have no network; expected Running"
    - expression: "variables.t12.all(l0, l0.all(self, self.action != 'container-kill' || self.containerNames.all(n, !n.contains('${'))))"
      message: "a PodChaos: `containerNames` has a `${...}` that no tool has replaced"
    - expression: "variables.t13.all(l0, l0.all(self, self[?'action'].orValue(dyn('')) == 'pod-kill' || ([self] + (type(self[?'target'].orValue(dyn(0))) == map ? [self.target] : [])).all(s, [s.selector.?podPhaseSelectors.orValue([])].all(l, size(l) == 0 || l.exists(p, !(p in ['Succeeded', 'Failed']))))))"
      message: "a NetworkChaos: `podPhaseSelectors`: terminated pods have no network; expected Running"
    - expression: "variables.t13.all(l0, l0.all(self, [self.externalTargets].all(l, l.all(a, l.exists_one(b, a == b)))))"
      message: "a NetworkChaos: `externalTargets` has the same target twice"
    - expression: "variables.t13.all(l0, l0.all(self, ['externalTargets'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, !v.contains('..') && !v.startsWith('.') && !v.contains(':::') && !v.matches(r'/(129|1[3-9].|[2-9]..|[0-9]{4,})$|[^.]{64}') && v.findAll(r'(^[^:]*|\\]):[0-9]+$').all(s, int(s.find('[0-9]+$')) <= 65535))))))"
      message: "a NetworkChaos: `externalTargets` has an invalid address, host name or port"
    - expression: "variables.t13.all(l0, l0.all(self, ['device', 'targetDevice'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^[:cntrl:]]*$'))))))"
      message: "a NetworkChaos: a device has an invalid name; expected e.g. eth0"
    - expression: "variables.t13.all(l0, l0.all(self, ['rate', 'bandwidth'].all(k, !(k in self) || double(self[k].rate.find('[0-9.]+')) <= {'tbit': 1000.0, 'tbps': 125.0}[self[k].rate.find('[a-zA-Z]+').lowerAscii()])))"
      message: "a NetworkChaos: the rate is out of range; expected at most 1000tbit"
    - expression: "variables.t13.all(l0, l0.all(self, double(self.loss.loss) < 100.0 || duration(self.delay.jitter) == duration('0s')))"
      message: "a NetworkChaos: a loss of 100 drops all packets, so it cannot be combined with a jitter"
    - expression: "variables.t15.all(l0, l0.all(self, ['labelSelectors', 'annotationSelectors', 'nodeSelectors'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k.matches(r'^[^= [:cntrl:]]+$') && type(v) != map && type(v) != list && !string(v).matches(r'[[:cntrl:]]'))))))"
      message: "a selector: a label or an annotation is not valid; expected a key without a space or `=`, and a string of one line"
    - expression: "variables.t15.all(l0, l0.all(self, ['fieldSelectors'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, k == 'status.podIP' ? (v.matches(r'^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])|([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*)$') && !v.contains(':::')) : k == 'status.phase' ? v in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'] : k in ['metadata.name', 'metadata.namespace', 'spec.nodeName'] && v.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$'))))))"
      message: "a selector: `fieldSelectors` is not valid; expected a name in metadata.name, metadata.namespace or spec.nodeName, a phase in status.phase, or an address in status.podIP"
    - expression: "variables.t15.all(l0, l0.all(self, ['namespaces', 'nodes'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$')))) && ['pods'].all(m, !(m in self) || self[m].all(k, [self[m][k]].all(v, ([k] + v).all(n, n.matches(r'^[^/ [:cntrl:]][^/[:cntrl:]]{0,252}$')))))))"
      message: "a selector: `namespaces`, `nodes` or `pods` has an invalid name"
    - expression: "variables.t16.all(l0, l0.all(l1, l1.all(self, ['key'].all(k, !(k in self) || (type(self[k]) == list ? self[k] : [self[k]]).all(x, type(x) == map || [string(x)].all(v, v.matches(r'^[^= [:cntrl:]]{1,506}$')))))))"
      message: "an expression: `key` is not a valid label key; expected e.g. app.kubernetes.io/name"
    - expression: "variables.t16.all(l0, l0.all(l1, l1.all(self, (self.operator in ['In', 'NotIn']) == (has(self.values) && self.values != null && self.values != []))))"
      message: "an expression: the operators In and NotIn need `values`, and the others take none"
  # END chaos
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: netchaos-chaosmesh-fields}
spec:
  policyName: netchaos-chaosmesh-fields
  validationActions: [Deny]
