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
    # All selectors of all endpoints. A single selector is short for a list of one.
    - name: endpoints
      expression: "has(variables.experiment.endpoints) ? variables.experiment.endpoints : {}"
    - {name: faults, expression: "has(variables.experiment.faults) ? variables.experiment.faults : []"}
    - {name: observe, expression: "has(variables.experiment.observe) ? variables.experiment.observe : {}"}
    # The endpoints that each fault names directly.
    - name: sides
      expression: >-
        variables.faults.map(f, ['from', 'to', 'except'].filter(k, k in f).map(k, f[k])
        + (has(f.partition) ? ['isolate', 'halves'].filter(k, k in f.partition).map(k, f.partition[k]) : []))
    # Times that CEL can parse. The agents check the others.
    - {name: time, expression: "'^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'"}
    - name: timed
      expression: >-
        size(variables.faults) == 0 || !variables.experiment.duration.matches(variables.time) ? []
        : variables.faults.filter(f, has(f.at) && string(f.at).matches(variables.time))
    - {name: annotations, expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}"}
    - name: templates
      expression: >-
        object.kind == 'Workflow' ? object.spec.templates
        : object.kind == 'Schedule' && has(object.spec.workflow) ? object.spec.workflow.templates : []
    - {name: names, expression: "variables.templates.map(t, t.name)"}
    - {name: skips, expression: "variables.annotations[?'netchaos.dev/skip-unsupported'].orValue('') == 'true'"}
  validations:
    - expression: >-
        object.kind != 'Workflow' || !has(object.metadata.annotations)
        || !['netchaos.dev/pause', 'experiment.chaos-mesh.org/pause'].exists(key,
        key in object.metadata.annotations && object.metadata.annotations[key] == 'true')
      message: a Workflow cannot be paused, as in Chaos Mesh; to end it, annotate it with workflow.chaos-mesh.org/abort=true
    - expression: "!variables.begun"
      message: this run has started, and a change of its spec would have no effect; delete the object and create it again
    - expression: "!has(variables.experiment.lab)"
      message: "spec.lab: a lab is not available in a cluster; expected endpoints that select existing pods"
    - expression: "!has(variables.experiment.vars)"
      message: "spec.vars: an object in a cluster cannot have variables; `chaos run --kubeconfig` replaces them"
    - expression: >-
        variables.endpoints.all(name, (type(variables.endpoints[name]) == list
        ? variables.endpoints[name] : [variables.endpoints[name]]).all(s, type(s) != string && (has(s.pods) || has(s.cidr) || has(s.host))))
      message: "spec.endpoints: this selector is not available in a cluster; expected pods, cidr or host"
    - expression: variables.annotations[?'netchaos.dev/node-traffic'].orValue('fault') == 'fault'
      message: "netchaos.dev/node-traffic: expected `fault`, or no such annotation"
    - expression: >-
        object.kind.startsWith('Experiment')
        || variables.annotations[?'netchaos.dev/seed'].orValue('0').matches('^[0-9]+$')
        && variables.annotations[?'netchaos.dev/max-endpoints'].orValue('1').matches('^0*[1-9][0-9]*$')
      message: "netchaos.dev/seed and netchaos.dev/max-endpoints: expected an integer, and at least 1 endpoint"
    - expression: >-
        object.kind.startsWith('Experiment')
        || variables.annotations[?'netchaos.dev/duration'].orValue('1s').matches('^([0-9]+([.][0-9]*)?(ns|us|µs|ms|s|m|h))+$')
      message: "netchaos.dev/duration: expected a duration with a unit up to h, e.g. 30s or 24h"
    # Most fields of an Experiment have several forms and so no type, which hides them from the rules of a CRD.
    - expression: "!has(variables.experiment.allowHost) || !variables.experiment.allowHost"
      message: "spec.allowHost: faults on a node's own network are not available in a cluster"
    - expression: "!has(variables.observe.capture)"
      message: "spec.observe.capture: captured packets would stay on the nodes"
    - expression: >-
        !(variables.observe.?probes.orValue([]) + variables.experiment.?invariants.orValue([])).exists(p, has(p.command))
      message: "`command` of a probe or an invariant would run as root on the nodes; expected `exec`, which runs it in the pod"
    - expression: "!variables.faults.exists(f, ['command', 'restart', 'clock', 'disk'].exists(k, k in f))"
      message: "spec.faults: command, restart, clock and disk are not available in a cluster"
    - expression: >-
        variables.faults.all(f, ['partition', 'loss', 'delay', 'duplicate', 'reset', 'reject', 'mtu', 'corrupt', 'ecn', 'ttl', 'rate',
        'reorder', 'dns', 'pause', 'kill', 'command', 'restart', 'clock', 'disk'].exists(k, k in f))
      message: "spec.faults: a fault has no type; expected e.g. partition, loss, delay or kill"
    - expression: variables.faults.all(f, has(f.partition) || has(f.from) || has(f.to))
      message: "spec.faults: a fault has no endpoints; expected `from`, `to` or both"
    - expression: >-
        variables.sides.all(sides, sides.all(s, (type(s) == list ? s : [s]).all(n, type(n) != string || n in variables.endpoints)))
      message: "spec.faults: unknown endpoint; expected a name from spec.endpoints"
    - expression: >-
        !variables.faults.exists(f, ['loss', 'duplicate', 'corrupt', 'reorder', 'reset', 'reject'].exists(k, k in f
        && type(f[k]) == string && f[k].matches('^[0-9.]+%$') && double(f[k].replace('%', '')) > 100.0))
      message: "spec.faults: a percentage is out of range; expected at most 100%"
    - expression: >-
        variables.faults.filter(f, has(f.delay)).map(f, type(f.delay) == map ? f.delay.?latency.orValue(0) : f.delay)
        .all(d, !string(d).matches(variables.time) || duration(d) <= duration('60s'))
      message: "spec.faults: a delay is out of range; expected at most 1m"
    - expression: >-
        variables.timed.all(f, duration(f.at) < duration(variables.experiment.duration)
        && (!('for' in f) || !string(f['for']).matches(variables.time)
        || duration(f.at) + duration(f['for']) <= duration(variables.experiment.duration)))
      message: "spec.faults: a fault starts or ends after the end of the run; expected a longer spec.duration"
    - expression: >-
        variables.skips || variables.templates.all(t, t.templateType in
        ['Serial', 'Parallel', 'Suspend', 'Task', 'StatusCheck', 'Schedule', 'NetworkChaos', 'PodChaos', 'DNSChaos', 'HTTPChaos'])
      message: >-
        templates: this templateType is not supported; expected Serial, Parallel, Suspend, Task, StatusCheck, Schedule, NetworkChaos,
        PodChaos, DNSChaos or HTTPChaos, or the annotation netchaos.dev/skip-unsupported: "true" to skip such steps
    - expression: >-
        size(variables.templates) == 0 || variables.templates.exists(t, t.templateType in
        ['Schedule', 'NetworkChaos', 'PodChaos', 'DNSChaos', 'HTTPChaos'])
      message: "templates: the Workflow has no fault step"
    - expression: variables.names.all(a, variables.names.exists_one(b, a == b))
      message: "templates: two templates have the same name"
    - expression: >-
        variables.templates.all(t, (!has(t.children) || t.children == null || t.children.all(c, c != t.name && c in variables.names))
        && (!has(t.conditionalBranches) || t.conditionalBranches == null
        || t.conditionalBranches.all(b, b.target != t.name && b.target in variables.names)))
      message: "templates: a child or the target of a branch is not the name of another template"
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
        has(object.metadata.deletionTimestamp)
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
