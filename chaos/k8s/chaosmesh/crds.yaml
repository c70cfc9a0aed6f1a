# SPDX-License-Identifier: GPL-2.0-only
#
# The kinds of Chaos Mesh that the agents run, with the fields that they support. Anything else is refused by the API server,
# or by the agents with the field's path and a reason.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: networkchaos.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: NetworkChaos, listKind: NetworkChaosList, plural: networkchaos, singular: networkchaos}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Action, type: string, jsonPath: .spec.action}
        - {name: Duration, type: string, jsonPath: .spec.duration}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes NetworkChaos
              properties:
                action:
                  type: string
                  enum: [netem, delay, loss, duplicate, corrupt, partition, bandwidth]
                  description: Type of the fault.
                selector:
                  properties:
                    namespaces:
                      maxItems: 4096
                      items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in these namespaces. Defaults to the namespace of the object.
                    labelSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these labels.
                    expressionSelectors:
                      maxItems: 64
                      items:
                        properties:
                          key: {minLength: 1, type: string, description: Label key.}
                          operator:
                            type: string
                            enum: [In, NotIn, Exists, DoesNotExist]
                            description: "Operator, as in a Kubernetes label selector."
                          values:
                            maxItems: 4096
                            items: {type: string}
                            nullable: true
                            type: array
                            description: "Label values, for In and NotIn."
                        required: [key, operator]
                        type: object
                      nullable: true
                      type: array
                      description: Pods whose labels satisfy all these requirements.
                    annotationSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these annotations.
                    fieldSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: "Pods with all these fields, e.g. metadata.name."
                    nodes:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods on one of these nodes.
                    pods:
                      additionalProperties:
                        minItems: 1
                        maxItems: 4096
                        items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                        type: array
                      maxProperties: 4096
                      type: object
                      description: Pod names by namespace.
                    nodeSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods on nodes with all these labels.
                    podPhaseSelectors:
                      maxItems: 4096
                      items:
                        minLength: 1
                        type: string
                        enum: [Pending, Running, Succeeded, Failed, Unknown]
                      nullable: true
                      type: array
                      description: Pods in one of these phases.
                  x-kubernetes-validations:
                    - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                      message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                    - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                      message: "the operators In and NotIn need `values`, and the others take none"
                    - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                      message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                    - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                      message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                  type: object
                  description: Selects the pods that match all criteria.
                mode:
                  type: string
                  enum: [all, one, fixed, fixed-percent, random-max-percent]
                  description: How many of the matching pods are selected.
                value:
                  maxLength: 7
                  type: string
                  description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[0-9]*$')"
                      message: "expected a whole number without %, e.g. \"2\""
                duration:
                  maxLength: 64
                  type: string
                  description: "Duration of the fault. By default, it lasts until the object is deleted."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                      message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                target:
                  properties:
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 64
                          items:
                            properties:
                              key: {minLength: 1, type: string, description: Label key.}
                              operator:
                                type: string
                                enum: [In, NotIn, Exists, DoesNotExist]
                                description: "Operator, as in a Kubernetes label selector."
                              values:
                                maxItems: 4096
                                items: {type: string}
                                nullable: true
                                type: array
                                description: "Label values, for In and NotIn."
                            required: [key, operator]
                            type: object
                          nullable: true
                          type: array
                          description: Pods whose labels satisfy all these requirements.
                        annotationSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: "Pods with all these fields, e.g. metadata.name."
                        nodes:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods on one of these nodes.
                        pods:
                          additionalProperties:
                            minItems: 1
                            maxItems: 4096
                            items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                            type: array
                          maxProperties: 4096
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items:
                            minLength: 1
                            type: string
                            enum: [Pending, Running, Succeeded, Failed, Unknown]
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      x-kubernetes-validations:
                        - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                          message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                        - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                          message: "the operators In and NotIn need `values`, and the others take none"
                        - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                          message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                        - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                          message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      maxLength: 7
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[0-9]*$')"
                          message: "expected a whole number without %, e.g. \"2\""
                  required: [selector, mode]
                  x-kubernetes-validations:
                    - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                      message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                    - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                      message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                  type: object
                  description: Pods on the other side of the fault.
                direction:
                  type: string
                  enum: [to, from, both, ""]
                  description: "Packets to the target, from it, or both. Default: to."
                externalTargets:
                  maxItems: 512
                  items:
                    minLength: 1
                    maxLength: 260
                    type: string
                    x-kubernetes-validations:
                      - rule: "self.matches(r'^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$')"
                        message: "expected an address, a network or a host name, with an optional port, e.g. 10.0.0.0/8 or example.org:443"
                  nullable: true
                  type: array
                  description: "Addresses, networks and host names outside the cluster."
                device:
                  maxLength: 15
                  type: string
                  description: Restricts the selection to this network device of the pods.
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[^/: ]*$')"
                      message: "expected the name of a network device, e.g. eth0"
                targetDevice:
                  maxLength: 15
                  type: string
                  description: Restricts the target to this network device.
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[^/: ]*$')"
                      message: "expected the name of a network device, e.g. eth0"
                partitionBehavior:
                  type: string
                  enum: [drop, reject]
                  description: Whether packets are dropped silently or rejected with an ICMP error.
                delay:
                  properties:
                    latency:
                      maxLength: 64
                      type: string
                      description: Delay added to each packet.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    jitter:
                      maxLength: 64
                      type: string
                      description: Variation of the delay.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    correlation:
                      maxLength: 32
                      type: string
                      description: "Correlation with the previous packet, in percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                    reorder:
                      properties:
                        reorder:
                          maxLength: 32
                          type: string
                          description: Percentage of packets that are sent ahead of the delayed ones.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        correlation:
                          maxLength: 32
                          type: string
                          description: "Correlation with the previous packet, in percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        gap:
                          minimum: 0
                          maximum: 4294967295
                          type: integer
                          description: Only every Nth packet is reordered.
                      required: [reorder]
                      x-kubernetes-validations:
                        - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                          message: "correlation 100: all packets would be treated like the first one; expected less"
                      type: object
                      description: Reorders packets by exempting some from the delay.
                  required: [latency]
                  x-kubernetes-validations:
                    - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                      message: "latency and 4 times jitter are more than 60s, the maximum delay"
                    - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                      message: "correlation 100: the jitter would never change; expected less"
                    - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                      message: "reordering requires a delay: reordered packets overtake the delayed ones"
                  type: object
                  description: Delays packets.
                loss:
                  properties:
                    loss:
                      maxLength: 32
                      type: string
                      description: Percentage of packets.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                    correlation:
                      maxLength: 32
                      type: string
                      description: "Correlation with the previous packet, in percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                  required: [loss]
                  x-kubernetes-validations:
                    - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                      message: "correlation 100: all packets would be treated like the first one; expected less"
                  type: object
                  description: Drops packets.
                duplicate:
                  properties:
                    duplicate:
                      maxLength: 32
                      type: string
                      description: Percentage of packets.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                    correlation:
                      maxLength: 32
                      type: string
                      description: "Correlation with the previous packet, in percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                  required: [duplicate]
                  x-kubernetes-validations:
                    - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                      message: "correlation 100: all packets would be treated like the first one; expected less"
                  type: object
                  description: Duplicates packets.
                corrupt:
                  properties:
                    corrupt:
                      maxLength: 32
                      type: string
                      description: Percentage of packets.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                    correlation:
                      maxLength: 32
                      type: string
                      description: "Correlation with the previous packet, in percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                          message: "expected a number from 0 to 100 without %, e.g. \"25\""
                  required: [corrupt]
                  x-kubernetes-validations:
                    - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                      message: "correlation 100: all packets would be treated like the first one; expected less"
                  type: object
                  description: Flips a bit in packets.
                rate:
                  properties:
                    rate:
                      maxLength: 32
                      type: string
                      description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                          message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                  required: [rate]
                  type: object
                  description: Bandwidth limit that can be combined with other netem faults.
                bandwidth:
                  properties:
                    rate:
                      maxLength: 32
                      type: string
                      description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                          message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                    limit:
                      minimum: 1
                      maximum: 4294967295
                      type: integer
                      description: Queue limit in bytes.
                    buffer:
                      minimum: 1
                      maximum: 4294967295
                      type: integer
                      description: Size of the token bucket in bytes.
                    peakrate:
                      minimum: 0
                      type: integer
                      description: "Peak rate in bits per second, which also limits bursts."
                    minburst:
                      minimum: 0
                      maximum: 4294967295
                      type: integer
                      description: Size of the peak-rate bucket in bytes.
                  required: [rate, limit, buffer]
                  type: object
                  description: "Token bucket filter, as in tc-tbf(8)."
                scheduler:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
              required: [action, selector, mode]
              x-kubernetes-validations:
                - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                  message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                  message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                  message: "`duration` is out of range; expected more than 0 and at most 720h"
                - rule: "self.action != 'delay' || has(self.delay)"
                  message: "action delay needs `delay`"
                - {rule: "self.action != 'loss' || has(self.loss)", message: "action loss needs `loss`"}
                - rule: "self.action != 'duplicate' || has(self.duplicate)"
                  message: "action duplicate needs `duplicate`"
                - rule: "self.action != 'corrupt' || has(self.corrupt)"
                  message: "action corrupt needs `corrupt`"
                - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                  message: "action bandwidth needs `bandwidth`"
                - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                  message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                  message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                  message: "only action bandwidth uses `bandwidth`"
                - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                  message: "only action partition uses `partitionBehavior: reject`"
                - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                  message: "`targetDevice` without `target`"
                - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                  message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                  message: "all percentages and durations are 0, so the fault has no effect"
                - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                  message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
              type: object
              description: A network fault between pods.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: schedules.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: Schedule, listKind: ScheduleList, plural: schedules, singular: schedule}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Schedule, type: string, jsonPath: .spec.schedule}
        - {name: Type, type: string, jsonPath: .spec.type}
        - {name: Last, type: date, jsonPath: .status.time}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes Schedule
              properties:
                schedule:
                  minLength: 1
                  maxLength: 256
                  type: string
                  description: "Cron expression, or `@every 10m`."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^((CRON_)?TZ=[^ ]+ +)?(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|@every ([0-9]+(\\.[0-9]+)?(ms|s|m|h))+| *(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*[1-9][0-9]*)?(,([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*[1-9][0-9]*)?)* +){1,2}([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*[1-9][0-9]*)?(,([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/0*[1-9][0-9]*)?)* *)$')"
                      message: "expected minute (0-59), hour (0-23), day (1-31), month (1-12) and weekday (0-6), e.g. `0 3 * * 1-5`, or @daily, @hourly or `@every 10m`"
                type:
                  type: string
                  enum: [Workflow, NetworkChaos, PodChaos, DNSChaos, HTTPChaos]
                  description: Kind of the object to create.
                concurrencyPolicy:
                  type: string
                  enum: [Forbid, Allow, ""]
                  description: "Whether a new object may start while the previous one is still active. Default: Forbid."
                historyLimit:
                  minimum: 1
                  type: integer
                  description: "Number of finished objects to keep. Default: 1."
                startingDeadlineSeconds:
                  minimum: 0
                  nullable: true
                  type: integer
                  description: Deadline in seconds for starting a missed occurrence.
                networkChaos:
                  properties:
                    action:
                      type: string
                      enum: [netem, delay, loss, duplicate, corrupt, partition, bandwidth]
                      description: Type of the fault.
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 64
                          items:
                            properties:
                              key: {minLength: 1, type: string, description: Label key.}
                              operator:
                                type: string
                                enum: [In, NotIn, Exists, DoesNotExist]
                                description: "Operator, as in a Kubernetes label selector."
                              values:
                                maxItems: 4096
                                items: {type: string}
                                nullable: true
                                type: array
                                description: "Label values, for In and NotIn."
                            required: [key, operator]
                            type: object
                          nullable: true
                          type: array
                          description: Pods whose labels satisfy all these requirements.
                        annotationSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: "Pods with all these fields, e.g. metadata.name."
                        nodes:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods on one of these nodes.
                        pods:
                          additionalProperties:
                            minItems: 1
                            maxItems: 4096
                            items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                            type: array
                          maxProperties: 4096
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items:
                            minLength: 1
                            type: string
                            enum: [Pending, Running, Succeeded, Failed, Unknown]
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      x-kubernetes-validations:
                        - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                          message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                        - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                          message: "the operators In and NotIn need `values`, and the others take none"
                        - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                          message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                        - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                          message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      maxLength: 7
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[0-9]*$')"
                          message: "expected a whole number without %, e.g. \"2\""
                    duration:
                      maxLength: 64
                      type: string
                      description: "Duration of the fault. By default, it lasts until the object is deleted."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                    target:
                      properties:
                        selector:
                          properties:
                            namespaces:
                              maxItems: 4096
                              items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                              nullable: true
                              type: array
                              description: Pods in these namespaces. Defaults to the namespace of the object.
                            labelSelectors:
                              additionalProperties: {type: string}
                              maxProperties: 4096
                              type: object
                              description: Pods with all these labels.
                            expressionSelectors:
                              maxItems: 64
                              items:
                                properties:
                                  key: {minLength: 1, type: string, description: Label key.}
                                  operator:
                                    type: string
                                    enum: [In, NotIn, Exists, DoesNotExist]
                                    description: "Operator, as in a Kubernetes label selector."
                                  values:
                                    maxItems: 4096
                                    items: {type: string}
                                    nullable: true
                                    type: array
                                    description: "Label values, for In and NotIn."
                                required: [key, operator]
                                type: object
                              nullable: true
                              type: array
                              description: Pods whose labels satisfy all these requirements.
                            annotationSelectors:
                              additionalProperties: {type: string}
                              maxProperties: 4096
                              type: object
                              description: Pods with all these annotations.
                            fieldSelectors:
                              additionalProperties: {type: string}
                              maxProperties: 4096
                              type: object
                              description: "Pods with all these fields, e.g. metadata.name."
                            nodes:
                              maxItems: 4096
                              items: {minLength: 1, type: string}
                              nullable: true
                              type: array
                              description: Pods on one of these nodes.
                            pods:
                              additionalProperties:
                                minItems: 1
                                maxItems: 4096
                                items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                type: array
                              maxProperties: 4096
                              type: object
                              description: Pod names by namespace.
                            nodeSelectors:
                              additionalProperties: {type: string}
                              maxProperties: 4096
                              type: object
                              description: Pods on nodes with all these labels.
                            podPhaseSelectors:
                              maxItems: 4096
                              items:
                                minLength: 1
                                type: string
                                enum: [Pending, Running, Succeeded, Failed, Unknown]
                              nullable: true
                              type: array
                              description: Pods in one of these phases.
                          x-kubernetes-validations:
                            - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                              message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                            - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                              message: "the operators In and NotIn need `values`, and the others take none"
                            - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                              message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                            - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                              message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                          type: object
                          description: Selects the pods that match all criteria.
                        mode:
                          type: string
                          enum: [all, one, fixed, fixed-percent, random-max-percent]
                          description: How many of the matching pods are selected.
                        value:
                          maxLength: 7
                          type: string
                          description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^[0-9]*$')"
                              message: "expected a whole number without %, e.g. \"2\""
                      required: [selector, mode]
                      x-kubernetes-validations:
                        - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                          message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                        - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                          message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                      type: object
                      description: Pods on the other side of the fault.
                    direction:
                      type: string
                      enum: [to, from, both, ""]
                      description: "Packets to the target, from it, or both. Default: to."
                    externalTargets:
                      maxItems: 512
                      items:
                        minLength: 1
                        maxLength: 260
                        type: string
                        x-kubernetes-validations:
                          - rule: "self.matches(r'^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$')"
                            message: "expected an address, a network or a host name, with an optional port, e.g. 10.0.0.0/8 or example.org:443"
                      nullable: true
                      type: array
                      description: "Addresses, networks and host names outside the cluster."
                    device:
                      maxLength: 15
                      type: string
                      description: Restricts the selection to this network device of the pods.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[^/: ]*$')"
                          message: "expected the name of a network device, e.g. eth0"
                    targetDevice:
                      maxLength: 15
                      type: string
                      description: Restricts the target to this network device.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[^/: ]*$')"
                          message: "expected the name of a network device, e.g. eth0"
                    partitionBehavior:
                      type: string
                      enum: [drop, reject]
                      description: Whether packets are dropped silently or rejected with an ICMP error.
                    delay:
                      properties:
                        latency:
                          maxLength: 64
                          type: string
                          description: Delay added to each packet.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                              message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                        jitter:
                          maxLength: 64
                          type: string
                          description: Variation of the delay.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                              message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                        correlation:
                          maxLength: 32
                          type: string
                          description: "Correlation with the previous packet, in percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        reorder:
                          properties:
                            reorder:
                              maxLength: 32
                              type: string
                              description: Percentage of packets that are sent ahead of the delayed ones.
                              x-kubernetes-validations:
                                - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                  message: "expected a number from 0 to 100 without %, e.g. \"25\""
                            correlation:
                              maxLength: 32
                              type: string
                              description: "Correlation with the previous packet, in percent."
                              x-kubernetes-validations:
                                - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                  message: "expected a number from 0 to 100 without %, e.g. \"25\""
                            gap:
                              minimum: 0
                              maximum: 4294967295
                              type: integer
                              description: Only every Nth packet is reordered.
                          required: [reorder]
                          x-kubernetes-validations:
                            - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                              message: "correlation 100: all packets would be treated like the first one; expected less"
                          type: object
                          description: Reorders packets by exempting some from the delay.
                      required: [latency]
                      x-kubernetes-validations:
                        - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                          message: "latency and 4 times jitter are more than 60s, the maximum delay"
                        - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                          message: "correlation 100: the jitter would never change; expected less"
                        - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                          message: "reordering requires a delay: reordered packets overtake the delayed ones"
                      type: object
                      description: Delays packets.
                    loss:
                      properties:
                        loss:
                          maxLength: 32
                          type: string
                          description: Percentage of packets.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        correlation:
                          maxLength: 32
                          type: string
                          description: "Correlation with the previous packet, in percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                      required: [loss]
                      x-kubernetes-validations:
                        - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                          message: "correlation 100: all packets would be treated like the first one; expected less"
                      type: object
                      description: Drops packets.
                    duplicate:
                      properties:
                        duplicate:
                          maxLength: 32
                          type: string
                          description: Percentage of packets.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        correlation:
                          maxLength: 32
                          type: string
                          description: "Correlation with the previous packet, in percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                      required: [duplicate]
                      x-kubernetes-validations:
                        - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                          message: "correlation 100: all packets would be treated like the first one; expected less"
                      type: object
                      description: Duplicates packets.
                    corrupt:
                      properties:
                        corrupt:
                          maxLength: 32
                          type: string
                          description: Percentage of packets.
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                        correlation:
                          maxLength: 32
                          type: string
                          description: "Correlation with the previous packet, in percent."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                              message: "expected a number from 0 to 100 without %, e.g. \"25\""
                      required: [corrupt]
                      x-kubernetes-validations:
                        - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                          message: "correlation 100: all packets would be treated like the first one; expected less"
                      type: object
                      description: Flips a bit in packets.
                    rate:
                      properties:
                        rate:
                          maxLength: 32
                          type: string
                          description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                              message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                      required: [rate]
                      type: object
                      description: Bandwidth limit that can be combined with other netem faults.
                    bandwidth:
                      properties:
                        rate:
                          maxLength: 32
                          type: string
                          description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                          x-kubernetes-validations:
                            - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                              message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                        limit:
                          minimum: 1
                          maximum: 4294967295
                          type: integer
                          description: Queue limit in bytes.
                        buffer:
                          minimum: 1
                          maximum: 4294967295
                          type: integer
                          description: Size of the token bucket in bytes.
                        peakrate:
                          minimum: 0
                          type: integer
                          description: "Peak rate in bits per second, which also limits bursts."
                        minburst:
                          minimum: 0
                          maximum: 4294967295
                          type: integer
                          description: Size of the peak-rate bucket in bytes.
                      required: [rate, limit, buffer]
                      type: object
                      description: "Token bucket filter, as in tc-tbf(8)."
                    scheduler:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
                  required: [action, selector, mode]
                  x-kubernetes-validations:
                    - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                      message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                    - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                      message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                    - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                      message: "`duration` is out of range; expected more than 0 and at most 720h"
                    - rule: "self.action != 'delay' || has(self.delay)"
                      message: "action delay needs `delay`"
                    - rule: "self.action != 'loss' || has(self.loss)"
                      message: "action loss needs `loss`"
                    - rule: "self.action != 'duplicate' || has(self.duplicate)"
                      message: "action duplicate needs `duplicate`"
                    - rule: "self.action != 'corrupt' || has(self.corrupt)"
                      message: "action corrupt needs `corrupt`"
                    - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                      message: "action bandwidth needs `bandwidth`"
                    - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                      message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                    - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                      message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                    - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                      message: "only action bandwidth uses `bandwidth`"
                    - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                      message: "only action partition uses `partitionBehavior: reject`"
                    - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                      message: "`targetDevice` without `target`"
                    - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                      message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                    - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                      message: "all percentages and durations are 0, so the fault has no effect"
                    - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                      message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
                  type: object
                  description: A network fault between pods.
                podChaos:
                  properties:
                    action:
                      type: string
                      enum: [pod-kill, pod-failure, container-kill]
                      description: Type of the fault.
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 64
                          items:
                            properties:
                              key: {minLength: 1, type: string, description: Label key.}
                              operator:
                                type: string
                                enum: [In, NotIn, Exists, DoesNotExist]
                                description: "Operator, as in a Kubernetes label selector."
                              values:
                                maxItems: 4096
                                items: {type: string}
                                nullable: true
                                type: array
                                description: "Label values, for In and NotIn."
                            required: [key, operator]
                            type: object
                          nullable: true
                          type: array
                          description: Pods whose labels satisfy all these requirements.
                        annotationSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: "Pods with all these fields, e.g. metadata.name."
                        nodes:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods on one of these nodes.
                        pods:
                          additionalProperties:
                            minItems: 1
                            maxItems: 4096
                            items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                            type: array
                          maxProperties: 4096
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items:
                            minLength: 1
                            type: string
                            enum: [Pending, Running, Succeeded, Failed, Unknown]
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      x-kubernetes-validations:
                        - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                          message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                        - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                          message: "the operators In and NotIn need `values`, and the others take none"
                        - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                          message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                        - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                          message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      maxLength: 7
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[0-9]*$')"
                          message: "expected a whole number without %, e.g. \"2\""
                    duration:
                      maxLength: 64
                      type: string
                      description: "Duration of the fault. By default, it lasts until the object is deleted."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                    containerNames:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: "For container-kill: the containers to kill."
                    gracePeriod:
                      minimum: 0
                      maximum: 3600
                      type: integer
                      description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                    scheduler:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                  required: [action, selector, mode]
                  x-kubernetes-validations:
                    - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                      message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                    - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                      message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                    - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                      message: "`duration` is out of range; expected more than 0 and at most 720h"
                    - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                      message: "action container-kill needs `containerNames`"
                  type: object
                  description: Kills or pauses pods or their containers.
                dnsChaos:
                  properties:
                    action:
                      type: string
                      enum: [error, random]
                      description: Whether queries get SERVFAIL or a wrong address.
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 64
                          items:
                            properties:
                              key: {minLength: 1, type: string, description: Label key.}
                              operator:
                                type: string
                                enum: [In, NotIn, Exists, DoesNotExist]
                                description: "Operator, as in a Kubernetes label selector."
                              values:
                                maxItems: 4096
                                items: {type: string}
                                nullable: true
                                type: array
                                description: "Label values, for In and NotIn."
                            required: [key, operator]
                            type: object
                          nullable: true
                          type: array
                          description: Pods whose labels satisfy all these requirements.
                        annotationSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: "Pods with all these fields, e.g. metadata.name."
                        nodes:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods on one of these nodes.
                        pods:
                          additionalProperties:
                            minItems: 1
                            maxItems: 4096
                            items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                            type: array
                          maxProperties: 4096
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items:
                            minLength: 1
                            type: string
                            enum: [Pending, Running, Succeeded, Failed, Unknown]
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      x-kubernetes-validations:
                        - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                          message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                        - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                          message: "the operators In and NotIn need `values`, and the others take none"
                        - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                          message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                        - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                          message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      maxLength: 7
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[0-9]*$')"
                          message: "expected a whole number without %, e.g. \"2\""
                    duration:
                      maxLength: 64
                      type: string
                      description: "Duration of the fault. By default, it lasts until the object is deleted."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                    patterns:
                      maxItems: 4096
                      items:
                        minLength: 1
                        maxLength: 250
                        type: string
                        x-kubernetes-validations:
                          - rule: "self.matches(r'^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$')"
                            message: "expected a name with at most one `*` and no `?`, e.g. example.*"
                      nullable: true
                      type: array
                      description: "Query names, each with at most one `*`. By default, all names match."
                    containerNames:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: "Not supported; must be empty."
                    scheduler:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                  required: [action, selector, mode]
                  x-kubernetes-validations:
                    - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                      message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                    - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                      message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                    - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                      message: "`duration` is out of range; expected more than 0 and at most 720h"
                    - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                      message: "the containers of a pod share a network namespace; expected no `containerNames`"
                    - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                      message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
                  type: object
                  description: Makes DNS queries of pods fail.
                httpChaos:
                  properties:
                    target:
                      type: string
                      enum: [Request, Response]
                      description: "Whether the fault acts on the request, or on the response after the server has got the request."
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 64
                          items:
                            properties:
                              key: {minLength: 1, type: string, description: Label key.}
                              operator:
                                type: string
                                enum: [In, NotIn, Exists, DoesNotExist]
                                description: "Operator, as in a Kubernetes label selector."
                              values:
                                maxItems: 4096
                                items: {type: string}
                                nullable: true
                                type: array
                                description: "Label values, for In and NotIn."
                            required: [key, operator]
                            type: object
                          nullable: true
                          type: array
                          description: Pods whose labels satisfy all these requirements.
                        annotationSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: "Pods with all these fields, e.g. metadata.name."
                        nodes:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods on one of these nodes.
                        pods:
                          additionalProperties:
                            minItems: 1
                            maxItems: 4096
                            items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                            type: array
                          maxProperties: 4096
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          maxProperties: 4096
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items:
                            minLength: 1
                            type: string
                            enum: [Pending, Running, Succeeded, Failed, Unknown]
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      x-kubernetes-validations:
                        - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                          message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                        - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                          message: "the operators In and NotIn need `values`, and the others take none"
                        - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                          message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                        - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                          message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      maxLength: 7
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[0-9]*$')"
                          message: "expected a whole number without %, e.g. \"2\""
                    duration:
                      maxLength: 64
                      type: string
                      description: "Duration of the fault. By default, it lasts until the object is deleted."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                    port:
                      minimum: 1
                      maximum: 65535
                      type: integer
                      description: "Port of the servers in the pods, and of those that the pods call."
                    abort: {type: boolean, description: Resets the connection.}
                    delay:
                      maxLength: 64
                      type: string
                      description: Delay of the request or of the response.
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                          message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                    path:
                      minLength: 1
                      maxLength: 200
                      type: string
                      description: "Path of the request, with at most one `*`. By default, all paths match."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                          message: "expected a path with at most one `*` and no query, e.g. /api/*"
                    method:
                      minLength: 1
                      maxLength: 16
                      type: string
                      description: "Method of the request. By default, all methods match."
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^[A-Z]+$')"
                          message: "expected a method in upper case, e.g. GET"
                    request_headers:
                      additionalProperties:
                        maxLength: 96
                        type: string
                        x-kubernetes-validations:
                          - rule: "self.matches(r'^[^*]+$')"
                            message: "expected a value that is not empty and has no `*`"
                      maxProperties: 1
                      type: object
                      description: One header that the request must have.
                    replace:
                      description: Not supported.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        path:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        method:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        code:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        body:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        queries:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        headers:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                    patch:
                      description: Not supported.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        body:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        queries:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                        headers:
                          x-kubernetes-preserve-unknown-fields: true
                          additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                    code:
                      description: Not supported.
                      type: integer
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                    response_headers:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                    tls:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations:
                        - rule: "false"
                          message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                    scheduler:
                      description: Not supported.
                      type: object
                      additionalProperties: {type: string}
                      x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                  required: [target, selector, mode, port]
                  x-kubernetes-validations:
                    - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                      message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                    - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                      message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                    - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                      message: "`duration` is out of range; expected more than 0 and at most 720h"
                    - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                      message: "an HTTPChaos needs either `abort: true` or a `delay`"
                    - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                      message: "`delay` is out of range; expected more than 0 and at most 60s"
                    - rule: "!has(self.path) || !self.path.contains('${')"
                      message: "`path` has a `${...}` that no tool has replaced"
                  type: object
                  description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
                stressChaos: {x-kubernetes-preserve-unknown-fields: true}
                ioChaos: {x-kubernetes-preserve-unknown-fields: true}
                timeChaos: {x-kubernetes-preserve-unknown-fields: true}
                kernelChaos: {x-kubernetes-preserve-unknown-fields: true}
                jvmChaos: {x-kubernetes-preserve-unknown-fields: true}
                blockChaos: {x-kubernetes-preserve-unknown-fields: true}
                awsChaos: {x-kubernetes-preserve-unknown-fields: true}
                azureChaos: {x-kubernetes-preserve-unknown-fields: true}
                gcpChaos: {x-kubernetes-preserve-unknown-fields: true}
                cloudStackVMChaos: {x-kubernetes-preserve-unknown-fields: true}
                physicalmachineChaos: {x-kubernetes-preserve-unknown-fields: true}
                workflow:
                  properties:
                    entry:
                      minLength: 1
                      maxLength: 253
                      type: string
                      description: The template that runs first.
                    templates:
                      minItems: 1
                      maxItems: 1000
                      items:
                        properties:
                          name:
                            minLength: 1
                            maxLength: 253
                            type: string
                            description: "Name that `entry` and `children` refer to."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$')"
                                message: "expected letters, digits, `-`, `_` and `.`, e.g. network-delay"
                          templateType:
                            minLength: 1
                            maxLength: 32
                            type: string
                            description: Type of the step.
                          deadline:
                            maxLength: 64
                            type: string
                            description: Maximum duration of the step.
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          children:
                            maxItems: 4096
                            items: {minLength: 1, type: string}
                            nullable: true
                            type: array
                            description: Templates that Serial and Parallel run.
                          schedule:
                            properties:
                              schedule:
                                minLength: 1
                                maxLength: 256
                                type: string
                                description: "Interval, e.g. `@every 10m`."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^@every ([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')"
                                    message: "expected an interval, e.g. `@every 10m`; a step of a Workflow takes no cron expression"
                              type:
                                type: string
                                enum: [NetworkChaos, PodChaos, DNSChaos, HTTPChaos]
                                description: Kind of the object to create.
                              concurrencyPolicy:
                                type: string
                                enum: [Forbid, Allow, ""]
                                description: "Whether a new object may start while the previous one is still active. Default: Forbid."
                              historyLimit:
                                minimum: 1
                                type: integer
                                description: "Number of finished objects to keep. Default: 1."
                              startingDeadlineSeconds:
                                minimum: 0
                                nullable: true
                                type: integer
                                description: Deadline in seconds for starting a missed occurrence.
                              networkChaos:
                                properties:
                                  action:
                                    type: string
                                    enum:
                                      - netem
                                      - delay
                                      - loss
                                      - duplicate
                                      - corrupt
                                      - partition
                                      - bandwidth
                                    description: Type of the fault.
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                  duration:
                                    maxLength: 64
                                    type: string
                                    description: "Duration of the fault. By default, it lasts until the object is deleted."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  remoteCluster:
                                    type: string
                                    enum: [""]
                                    description: "Not supported; must be empty."
                                  target:
                                    properties:
                                      selector:
                                        properties:
                                          namespaces:
                                            maxItems: 4096
                                            items:
                                              pattern: "^[a-z0-9][a-z0-9-]*$"
                                              minLength: 1
                                              type: string
                                            nullable: true
                                            type: array
                                            description: Pods in these namespaces. Defaults to the namespace of the object.
                                          labelSelectors:
                                            additionalProperties: {type: string}
                                            maxProperties: 4096
                                            type: object
                                            description: Pods with all these labels.
                                          expressionSelectors:
                                            maxItems: 64
                                            items:
                                              properties:
                                                key:
                                                  minLength: 1
                                                  type: string
                                                  description: Label key.
                                                operator:
                                                  type: string
                                                  enum: [In, NotIn, Exists, DoesNotExist]
                                                  description: "Operator, as in a Kubernetes label selector."
                                                values:
                                                  maxItems: 4096
                                                  items: {type: string}
                                                  nullable: true
                                                  type: array
                                                  description: "Label values, for In and NotIn."
                                              required: [key, operator]
                                              type: object
                                            nullable: true
                                            type: array
                                            description: Pods whose labels satisfy all these requirements.
                                          annotationSelectors:
                                            additionalProperties: {type: string}
                                            maxProperties: 4096
                                            type: object
                                            description: Pods with all these annotations.
                                          fieldSelectors:
                                            additionalProperties: {type: string}
                                            maxProperties: 4096
                                            type: object
                                            description: "Pods with all these fields, e.g. metadata.name."
                                          nodes:
                                            maxItems: 4096
                                            items: {minLength: 1, type: string}
                                            nullable: true
                                            type: array
                                            description: Pods on one of these nodes.
                                          pods:
                                            additionalProperties:
                                              minItems: 1
                                              maxItems: 4096
                                              items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                              type: array
                                            maxProperties: 4096
                                            type: object
                                            description: Pod names by namespace.
                                          nodeSelectors:
                                            additionalProperties: {type: string}
                                            maxProperties: 4096
                                            type: object
                                            description: Pods on nodes with all these labels.
                                          podPhaseSelectors:
                                            maxItems: 4096
                                            items:
                                              minLength: 1
                                              type: string
                                              enum: [Pending, Running, Succeeded, Failed, Unknown]
                                            nullable: true
                                            type: array
                                            description: Pods in one of these phases.
                                        x-kubernetes-validations:
                                          - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                            message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                          - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                            message: "the operators In and NotIn need `values`, and the others take none"
                                          - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                            message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                          - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                            message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                        type: object
                                        description: Selects the pods that match all criteria.
                                      mode:
                                        type: string
                                        enum: [all, one, fixed, fixed-percent, random-max-percent]
                                        description: How many of the matching pods are selected.
                                      value:
                                        maxLength: 7
                                        type: string
                                        description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^[0-9]*$')"
                                            message: "expected a whole number without %, e.g. \"2\""
                                    required: [selector, mode]
                                    x-kubernetes-validations:
                                      - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                        message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                      - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                        message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                    type: object
                                    description: Pods on the other side of the fault.
                                  direction:
                                    type: string
                                    enum: [to, from, both, ""]
                                    description: "Packets to the target, from it, or both. Default: to."
                                  externalTargets:
                                    maxItems: 512
                                    items:
                                      pattern: "^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$"
                                      minLength: 1
                                      maxLength: 260
                                      type: string
                                    nullable: true
                                    type: array
                                    description: "Addresses, networks and host names outside the cluster."
                                  device:
                                    maxLength: 15
                                    type: string
                                    description: Restricts the selection to this network device of the pods.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[^/: ]*$')"
                                        message: "expected the name of a network device, e.g. eth0"
                                  targetDevice:
                                    maxLength: 15
                                    type: string
                                    description: Restricts the target to this network device.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[^/: ]*$')"
                                        message: "expected the name of a network device, e.g. eth0"
                                  partitionBehavior:
                                    type: string
                                    enum: [drop, reject]
                                    description: Whether packets are dropped silently or rejected with an ICMP error.
                                  delay:
                                    properties:
                                      latency:
                                        maxLength: 64
                                        type: string
                                        description: Delay added to each packet.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                            message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                      jitter:
                                        maxLength: 64
                                        type: string
                                        description: Variation of the delay.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                            message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      reorder:
                                        properties:
                                          reorder:
                                            maxLength: 32
                                            type: string
                                            description: Percentage of packets that are sent ahead of the delayed ones.
                                            x-kubernetes-validations:
                                              - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                                message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                          correlation:
                                            maxLength: 32
                                            type: string
                                            description: "Correlation with the previous packet, in percent."
                                            x-kubernetes-validations:
                                              - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                                message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                          gap:
                                            minimum: 0
                                            maximum: 4294967295
                                            type: integer
                                            description: Only every Nth packet is reordered.
                                        required: [reorder]
                                        x-kubernetes-validations:
                                          - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                                            message: "correlation 100: all packets would be treated like the first one; expected less"
                                        type: object
                                        description: Reorders packets by exempting some from the delay.
                                    required: [latency]
                                    x-kubernetes-validations:
                                      - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                                        message: "latency and 4 times jitter are more than 60s, the maximum delay"
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                                        message: "correlation 100: the jitter would never change; expected less"
                                      - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                                        message: "reordering requires a delay: reordered packets overtake the delayed ones"
                                    type: object
                                    description: Delays packets.
                                  loss:
                                    properties:
                                      loss:
                                        maxLength: 32
                                        type: string
                                        description: Percentage of packets.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                    required: [loss]
                                    x-kubernetes-validations:
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                                        message: "correlation 100: all packets would be treated like the first one; expected less"
                                    type: object
                                    description: Drops packets.
                                  duplicate:
                                    properties:
                                      duplicate:
                                        maxLength: 32
                                        type: string
                                        description: Percentage of packets.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                    required: [duplicate]
                                    x-kubernetes-validations:
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                                        message: "correlation 100: all packets would be treated like the first one; expected less"
                                    type: object
                                    description: Duplicates packets.
                                  corrupt:
                                    properties:
                                      corrupt:
                                        maxLength: 32
                                        type: string
                                        description: Percentage of packets.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                    required: [corrupt]
                                    x-kubernetes-validations:
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                                        message: "correlation 100: all packets would be treated like the first one; expected less"
                                    type: object
                                    description: Flips a bit in packets.
                                  rate:
                                    properties:
                                      rate:
                                        maxLength: 32
                                        type: string
                                        description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                            message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                    required: [rate]
                                    type: object
                                    description: Bandwidth limit that can be combined with other netem faults.
                                  bandwidth:
                                    properties:
                                      rate:
                                        maxLength: 32
                                        type: string
                                        description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                            message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                      limit:
                                        minimum: 1
                                        maximum: 4294967295
                                        type: integer
                                        description: Queue limit in bytes.
                                      buffer:
                                        minimum: 1
                                        maximum: 4294967295
                                        type: integer
                                        description: Size of the token bucket in bytes.
                                      peakrate:
                                        minimum: 0
                                        type: integer
                                        description: "Peak rate in bits per second, which also limits bursts."
                                      minburst:
                                        minimum: 0
                                        maximum: 4294967295
                                        type: integer
                                        description: Size of the peak-rate bucket in bytes.
                                    required: [rate, limit, buffer]
                                    type: object
                                    description: "Token bucket filter, as in tc-tbf(8)."
                                  scheduler:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
                                required: [action, selector, mode]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                  - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                    message: "`duration` is out of range; expected more than 0 and at most 720h"
                                  - rule: "self.action != 'delay' || has(self.delay)"
                                    message: "action delay needs `delay`"
                                  - rule: "self.action != 'loss' || has(self.loss)"
                                    message: "action loss needs `loss`"
                                  - rule: "self.action != 'duplicate' || has(self.duplicate)"
                                    message: "action duplicate needs `duplicate`"
                                  - rule: "self.action != 'corrupt' || has(self.corrupt)"
                                    message: "action corrupt needs `corrupt`"
                                  - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                                    message: "action bandwidth needs `bandwidth`"
                                  - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                    message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                                  - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                    message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                                  - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                                    message: "only action bandwidth uses `bandwidth`"
                                  - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                                    message: "only action partition uses `partitionBehavior: reject`"
                                  - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                                    message: "`targetDevice` without `target`"
                                  - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                                    message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                                  - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                                    message: "all percentages and durations are 0, so the fault has no effect"
                                  - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                                    message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
                                type: object
                                description: A network fault between pods.
                              podChaos:
                                properties:
                                  action:
                                    type: string
                                    enum: [pod-kill, pod-failure, container-kill]
                                    description: Type of the fault.
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                  duration:
                                    maxLength: 64
                                    type: string
                                    description: "Duration of the fault. By default, it lasts until the object is deleted."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  remoteCluster:
                                    type: string
                                    enum: [""]
                                    description: "Not supported; must be empty."
                                  containerNames:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: "For container-kill: the containers to kill."
                                  gracePeriod:
                                    minimum: 0
                                    maximum: 3600
                                    type: integer
                                    description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                                  scheduler:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - {rule: "false", message: "not supported; use the kind Schedule"}
                                required: [action, selector, mode]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                  - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                    message: "`duration` is out of range; expected more than 0 and at most 720h"
                                  - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                                    message: "action container-kill needs `containerNames`"
                                type: object
                                description: Kills or pauses pods or their containers.
                              dnsChaos:
                                properties:
                                  action:
                                    type: string
                                    enum: [error, random]
                                    description: Whether queries get SERVFAIL or a wrong address.
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                  duration:
                                    maxLength: 64
                                    type: string
                                    description: "Duration of the fault. By default, it lasts until the object is deleted."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  remoteCluster:
                                    type: string
                                    enum: [""]
                                    description: "Not supported; must be empty."
                                  patterns:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$"
                                      minLength: 1
                                      maxLength: 250
                                      type: string
                                    nullable: true
                                    type: array
                                    description: "Query names, each with at most one `*`. By default, all names match."
                                  containerNames:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: "Not supported; must be empty."
                                  scheduler:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - {rule: "false", message: "not supported; use the kind Schedule"}
                                required: [action, selector, mode]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                  - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                    message: "`duration` is out of range; expected more than 0 and at most 720h"
                                  - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                                    message: "the containers of a pod share a network namespace; expected no `containerNames`"
                                  - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                                    message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
                                type: object
                                description: Makes DNS queries of pods fail.
                              httpChaos:
                                properties:
                                  target:
                                    type: string
                                    enum: [Request, Response]
                                    description: "Whether the fault acts on the request, or on the response after the server has got the request."
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                  duration:
                                    maxLength: 64
                                    type: string
                                    description: "Duration of the fault. By default, it lasts until the object is deleted."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  remoteCluster:
                                    type: string
                                    enum: [""]
                                    description: "Not supported; must be empty."
                                  port:
                                    minimum: 1
                                    maximum: 65535
                                    type: integer
                                    description: "Port of the servers in the pods, and of those that the pods call."
                                  abort: {type: boolean, description: Resets the connection.}
                                  delay:
                                    maxLength: 64
                                    type: string
                                    description: Delay of the request or of the response.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  path:
                                    minLength: 1
                                    maxLength: 200
                                    type: string
                                    description: "Path of the request, with at most one `*`. By default, all paths match."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                                        message: "expected a path with at most one `*` and no query, e.g. /api/*"
                                  method:
                                    minLength: 1
                                    maxLength: 16
                                    type: string
                                    description: "Method of the request. By default, all methods match."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[A-Z]+$')"
                                        message: "expected a method in upper case, e.g. GET"
                                  request_headers:
                                    additionalProperties:
                                      maxLength: 96
                                      type: string
                                      x-kubernetes-validations:
                                        - rule: "self.matches(r'^[^*]+$')"
                                          message: "expected a value that is not empty and has no `*`"
                                    maxProperties: 1
                                    type: object
                                    description: One header that the request must have.
                                  replace:
                                    description: Not supported.
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      path:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      method:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      code:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      body:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      queries:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      headers:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                                  patch:
                                    description: Not supported.
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      body:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      queries:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                      headers:
                                        x-kubernetes-preserve-unknown-fields: true
                                        additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                                  code:
                                    description: Not supported.
                                    type: integer
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                                  response_headers:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                                  tls:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - rule: "false"
                                        message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                                  scheduler:
                                    description: Not supported.
                                    type: object
                                    additionalProperties: {type: string}
                                    x-kubernetes-validations:
                                      - {rule: "false", message: "not supported; use the kind Schedule"}
                                required: [target, selector, mode, port]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                  - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                    message: "`duration` is out of range; expected more than 0 and at most 720h"
                                  - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                                    message: "an HTTPChaos needs either `abort: true` or a `delay`"
                                  - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                                    message: "`delay` is out of range; expected more than 0 and at most 60s"
                                  - rule: "!has(self.path) || !self.path.contains('${')"
                                    message: "`path` has a `${...}` that no tool has replaced"
                                type: object
                                description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
                              stressChaos: {x-kubernetes-preserve-unknown-fields: true}
                              ioChaos: {x-kubernetes-preserve-unknown-fields: true}
                              timeChaos: {x-kubernetes-preserve-unknown-fields: true}
                              kernelChaos: {x-kubernetes-preserve-unknown-fields: true}
                              jvmChaos: {x-kubernetes-preserve-unknown-fields: true}
                              blockChaos: {x-kubernetes-preserve-unknown-fields: true}
                              awsChaos: {x-kubernetes-preserve-unknown-fields: true}
                              azureChaos: {x-kubernetes-preserve-unknown-fields: true}
                              gcpChaos: {x-kubernetes-preserve-unknown-fields: true}
                              cloudStackVMChaos: {x-kubernetes-preserve-unknown-fields: true}
                              physicalmachineChaos: {x-kubernetes-preserve-unknown-fields: true}
                            required: [schedule, type]
                            x-kubernetes-validations:
                              - rule: "self.type != 'NetworkChaos' || has(self.networkChaos)"
                                message: "type NetworkChaos needs `networkChaos`"
                              - rule: "self.type != 'PodChaos' || has(self.podChaos)"
                                message: "type PodChaos needs `podChaos`"
                              - rule: "self.type != 'DNSChaos' || has(self.dnsChaos)"
                                message: "type DNSChaos needs `dnsChaos`"
                              - rule: "self.type != 'HTTPChaos' || has(self.httpChaos)"
                                message: "type HTTPChaos needs `httpChaos`"
                              - rule: "!self.schedule.matches('@every ((0+([.]0*)?[a-z]+)+|[0-9]{1,3}ms|0[.][0-9]*s)$')"
                                message: "the interval is less than 1s; expected e.g. `@every 10m`"
                              - rule: "!(self.type == 'NetworkChaos' && has(self.networkChaos) && !has(self.networkChaos.duration) || self.type == 'DNSChaos' && has(self.dnsChaos) && !has(self.dnsChaos.duration) || self.type == 'HTTPChaos' && has(self.httpChaos) && !has(self.httpChaos.duration) || self.type == 'PodChaos' && has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure')"
                                message: "a scheduled fault needs its `duration`"
                            type: object
                            description: Repeats a fault until the deadline.
                          task:
                            properties:
                              container:
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Container, as in a pod spec. It runs once."
                              volumes:
                                x-kubernetes-preserve-unknown-fields: true
                                description: As in a pod spec.
                              serviceAccountName: {minLength: 1, type: string, description: As in a pod spec.}
                              nodeSelector:
                                x-kubernetes-preserve-unknown-fields: true
                                description: As in a pod spec.
                              tolerations:
                                x-kubernetes-preserve-unknown-fields: true
                                description: As in a pod spec.
                              imagePullSecrets:
                                x-kubernetes-preserve-unknown-fields: true
                                description: As in a pod spec.
                            required: [container]
                            type: object
                            description: A pod with one container.
                          conditionalBranches:
                            maxItems: 4096
                            items:
                              properties:
                                target:
                                  minLength: 1
                                  type: string
                                  description: Name of the template to run.
                                expression:
                                  type: string
                                  description: "Condition on `exitCode` and `stdout` under which the target runs. Default: always."
                              required: [target]
                              type: object
                            nullable: true
                            type: array
                            description: Branch that runs after a Task.
                          statusCheck:
                            properties:
                              mode:
                                type: string
                                enum: [Continuous, Synchronous]
                                description: "Synchronous ends when it reaches successThreshold; Continuous runs for its whole duration. Default: Synchronous."
                              type:
                                type: string
                                enum: [HTTP]
                                description: "Protocol of the check. Default: HTTP."
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the check. Defaults to the step's deadline."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              timeoutSeconds:
                                minimum: 1
                                maximum: 600
                                type: integer
                                description: "Timeout per request. Default: 1."
                              intervalSeconds:
                                minimum: 1
                                maximum: 3600
                                type: integer
                                description: "Interval between requests. Default: 10."
                              failureThreshold:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "Number of consecutive failures after which the check fails. Default: 3."
                              successThreshold:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "With mode Synchronous: number of consecutive successes after which the check passes. Default: 1."
                              recordsHistoryLimit:
                                minimum: 0
                                type: integer
                                description: "Ignored: the report has all results."
                              http:
                                properties:
                                  url:
                                    pattern: "^https?://[^ $/]+(/[^ ]*)?$"
                                    minLength: 1
                                    maxLength: 2048
                                    type: string
                                    description: Request URL.
                                  method:
                                    minLength: 1
                                    type: string
                                    enum: [GET, POST]
                                    description: "Request method. Default: GET."
                                  headers:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Request headers.
                                  body: {minLength: 1, type: string, description: Request body.}
                                  criteria:
                                    properties:
                                      statusCode:
                                        maxLength: 7
                                        type: string
                                        description: "Status code, or range of codes, that counts as success, e.g. 200 or 200-299."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$')"
                                            message: "expected a status or a range, e.g. \"200\" or \"200-299\""
                                    required: [statusCode]
                                    type: object
                                    description: Success criteria.
                                required: [url, criteria]
                                type: object
                                description: HTTP request of the check.
                            required: [http]
                            x-kubernetes-validations:
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                            type: object
                            description: HTTP health check that runs alongside the other steps.
                          abortWithStatusCheck:
                            nullable: true
                            type: boolean
                            description: "For a StatusCheck: whether a failure aborts the Workflow. Default: false."
                          networkChaos:
                            properties:
                              action:
                                type: string
                                enum:
                                  - netem
                                  - delay
                                  - loss
                                  - duplicate
                                  - corrupt
                                  - partition
                                  - bandwidth
                                description: Type of the fault.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              target:
                                properties:
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                required: [selector, mode]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                type: object
                                description: Pods on the other side of the fault.
                              direction:
                                type: string
                                enum: [to, from, both, ""]
                                description: "Packets to the target, from it, or both. Default: to."
                              externalTargets:
                                maxItems: 512
                                items:
                                  pattern: "^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$"
                                  minLength: 1
                                  maxLength: 260
                                  type: string
                                nullable: true
                                type: array
                                description: "Addresses, networks and host names outside the cluster."
                              device:
                                maxLength: 15
                                type: string
                                description: Restricts the selection to this network device of the pods.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[^/: ]*$')"
                                    message: "expected the name of a network device, e.g. eth0"
                              targetDevice:
                                maxLength: 15
                                type: string
                                description: Restricts the target to this network device.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[^/: ]*$')"
                                    message: "expected the name of a network device, e.g. eth0"
                              partitionBehavior:
                                type: string
                                enum: [drop, reject]
                                description: Whether packets are dropped silently or rejected with an ICMP error.
                              delay:
                                properties:
                                  latency:
                                    maxLength: 64
                                    type: string
                                    description: Delay added to each packet.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  jitter:
                                    maxLength: 64
                                    type: string
                                    description: Variation of the delay.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  reorder:
                                    properties:
                                      reorder:
                                        maxLength: 32
                                        type: string
                                        description: Percentage of packets that are sent ahead of the delayed ones.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      gap:
                                        minimum: 0
                                        maximum: 4294967295
                                        type: integer
                                        description: Only every Nth packet is reordered.
                                    required: [reorder]
                                    x-kubernetes-validations:
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                                        message: "correlation 100: all packets would be treated like the first one; expected less"
                                    type: object
                                    description: Reorders packets by exempting some from the delay.
                                required: [latency]
                                x-kubernetes-validations:
                                  - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                                    message: "latency and 4 times jitter are more than 60s, the maximum delay"
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                                    message: "correlation 100: the jitter would never change; expected less"
                                  - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                                    message: "reordering requires a delay: reordered packets overtake the delayed ones"
                                type: object
                                description: Delays packets.
                              loss:
                                properties:
                                  loss:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [loss]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Drops packets.
                              duplicate:
                                properties:
                                  duplicate:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [duplicate]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Duplicates packets.
                              corrupt:
                                properties:
                                  corrupt:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [corrupt]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Flips a bit in packets.
                              rate:
                                properties:
                                  rate:
                                    maxLength: 32
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                        message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                required: [rate]
                                type: object
                                description: Bandwidth limit that can be combined with other netem faults.
                              bandwidth:
                                properties:
                                  rate:
                                    maxLength: 32
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                        message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                  limit:
                                    minimum: 1
                                    maximum: 4294967295
                                    type: integer
                                    description: Queue limit in bytes.
                                  buffer:
                                    minimum: 1
                                    maximum: 4294967295
                                    type: integer
                                    description: Size of the token bucket in bytes.
                                  peakrate:
                                    minimum: 0
                                    type: integer
                                    description: "Peak rate in bits per second, which also limits bursts."
                                  minburst:
                                    minimum: 0
                                    maximum: 4294967295
                                    type: integer
                                    description: Size of the peak-rate bucket in bytes.
                                required: [rate, limit, buffer]
                                type: object
                                description: "Token bucket filter, as in tc-tbf(8)."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "self.action != 'delay' || has(self.delay)"
                                message: "action delay needs `delay`"
                              - rule: "self.action != 'loss' || has(self.loss)"
                                message: "action loss needs `loss`"
                              - rule: "self.action != 'duplicate' || has(self.duplicate)"
                                message: "action duplicate needs `duplicate`"
                              - rule: "self.action != 'corrupt' || has(self.corrupt)"
                                message: "action corrupt needs `corrupt`"
                              - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                                message: "action bandwidth needs `bandwidth`"
                              - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                              - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                              - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                                message: "only action bandwidth uses `bandwidth`"
                              - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                                message: "only action partition uses `partitionBehavior: reject`"
                              - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                                message: "`targetDevice` without `target`"
                              - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                                message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                              - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                                message: "all percentages and durations are 0, so the fault has no effect"
                              - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                                message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
                            type: object
                            description: A network fault between pods.
                          podChaos:
                            properties:
                              action:
                                type: string
                                enum: [pod-kill, pod-failure, container-kill]
                                description: Type of the fault.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              containerNames:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: "For container-kill: the containers to kill."
                              gracePeriod:
                                minimum: 0
                                maximum: 3600
                                type: integer
                                description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                                message: "action container-kill needs `containerNames`"
                            type: object
                            description: Kills or pauses pods or their containers.
                          dnsChaos:
                            properties:
                              action:
                                type: string
                                enum: [error, random]
                                description: Whether queries get SERVFAIL or a wrong address.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              patterns:
                                maxItems: 4096
                                items:
                                  pattern: "^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$"
                                  minLength: 1
                                  maxLength: 250
                                  type: string
                                nullable: true
                                type: array
                                description: "Query names, each with at most one `*`. By default, all names match."
                              containerNames:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: "Not supported; must be empty."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                                message: "the containers of a pod share a network namespace; expected no `containerNames`"
                              - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                                message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
                            type: object
                            description: Makes DNS queries of pods fail.
                          httpChaos:
                            properties:
                              target:
                                type: string
                                enum: [Request, Response]
                                description: "Whether the fault acts on the request, or on the response after the server has got the request."
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              port:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: "Port of the servers in the pods, and of those that the pods call."
                              abort: {type: boolean, description: Resets the connection.}
                              delay:
                                maxLength: 64
                                type: string
                                description: Delay of the request or of the response.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              path:
                                minLength: 1
                                maxLength: 200
                                type: string
                                description: "Path of the request, with at most one `*`. By default, all paths match."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                                    message: "expected a path with at most one `*` and no query, e.g. /api/*"
                              method:
                                minLength: 1
                                maxLength: 16
                                type: string
                                description: "Method of the request. By default, all methods match."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[A-Z]+$')"
                                    message: "expected a method in upper case, e.g. GET"
                              request_headers:
                                additionalProperties:
                                  maxLength: 96
                                  type: string
                                  x-kubernetes-validations:
                                    - rule: "self.matches(r'^[^*]+$')"
                                      message: "expected a value that is not empty and has no `*`"
                                maxProperties: 1
                                type: object
                                description: One header that the request must have.
                              replace:
                                description: Not supported.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  path:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  method:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  code:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  body:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  queries:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  headers:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                              patch:
                                description: Not supported.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  body:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  queries:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  headers:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                              code:
                                description: Not supported.
                                type: integer
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                              response_headers:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                              tls:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [target, selector, mode, port]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                                message: "an HTTPChaos needs either `abort: true` or a `delay`"
                              - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                                message: "`delay` is out of range; expected more than 0 and at most 60s"
                              - rule: "!has(self.path) || !self.path.contains('${')"
                                message: "`path` has a `${...}` that no tool has replaced"
                            type: object
                            description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
                          stressChaos: {x-kubernetes-preserve-unknown-fields: true}
                          ioChaos: {x-kubernetes-preserve-unknown-fields: true}
                          timeChaos: {x-kubernetes-preserve-unknown-fields: true}
                          kernelChaos: {x-kubernetes-preserve-unknown-fields: true}
                          jvmChaos: {x-kubernetes-preserve-unknown-fields: true}
                          blockChaos: {x-kubernetes-preserve-unknown-fields: true}
                          awsChaos: {x-kubernetes-preserve-unknown-fields: true}
                          azureChaos: {x-kubernetes-preserve-unknown-fields: true}
                          gcpChaos: {x-kubernetes-preserve-unknown-fields: true}
                          cloudStackVMChaos: {x-kubernetes-preserve-unknown-fields: true}
                          physicalmachineChaos: {x-kubernetes-preserve-unknown-fields: true}
                        required: [name, templateType]
                        x-kubernetes-validations:
                          - rule: "!has(self.deadline) || duration(self.deadline) > duration('0s') && duration(self.deadline) <= duration('720h')"
                            message: "`deadline` is out of range; expected more than 0 and at most 720h"
                          - rule: "self.templateType != 'NetworkChaos' || has(self.networkChaos)"
                            message: "templateType NetworkChaos needs `networkChaos`"
                          - rule: "self.templateType != 'PodChaos' || has(self.podChaos)"
                            message: "templateType PodChaos needs `podChaos`"
                          - rule: "self.templateType != 'DNSChaos' || has(self.dnsChaos)"
                            message: "templateType DNSChaos needs `dnsChaos`"
                          - rule: "self.templateType != 'HTTPChaos' || has(self.httpChaos)"
                            message: "templateType HTTPChaos needs `httpChaos`"
                          - rule: "self.templateType != 'Schedule' || has(self.schedule)"
                            message: "templateType Schedule needs `schedule`"
                          - rule: "self.templateType != 'StatusCheck' || has(self.statusCheck)"
                            message: "templateType StatusCheck needs `statusCheck`"
                          - rule: "self.templateType != 'Task' || has(self.task)"
                            message: "templateType Task needs `task`"
                          - rule: "(self.templateType in ['Serial', 'Parallel']) == (has(self.children) && size(self.children) > 0)"
                            message: "Serial and Parallel need `children`, and the other types take none"
                          - rule: "self.templateType == 'Task' || !has(self.conditionalBranches) || size(self.conditionalBranches) == 0"
                            message: "only a Task has `conditionalBranches`"
                          - rule: "(!has(self.networkChaos) || self.templateType == 'NetworkChaos') && (!has(self.podChaos) || self.templateType == 'PodChaos') && (!has(self.dnsChaos) || self.templateType == 'DNSChaos') && (!has(self.httpChaos) || self.templateType == 'HTTPChaos') && (!has(self.schedule) || self.templateType == 'Schedule') && (!has(self.statusCheck) || self.templateType == 'StatusCheck') && (!has(self.task) || self.templateType == 'Task')"
                            message: "the template has the spec of another type than its `templateType`"
                          - rule: "has(self.deadline) || !(self.templateType in ['Suspend', 'Schedule'] || has(self.networkChaos) && !has(self.networkChaos.duration) || has(self.dnsChaos) && !has(self.dnsChaos.duration) || has(self.httpChaos) && !has(self.httpChaos.duration) || has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure' || has(self.statusCheck) && !has(self.statusCheck.duration) && has(self.statusCheck.mode) && self.statusCheck.mode == 'Continuous')"
                            message: "this template needs its `deadline`"
                        type: object
                      type: array
                      description: Definition of a step.
                  required: [entry, templates]
                  x-kubernetes-validations:
                    - rule: "self.templates.exists(t, t.name == self.entry)"
                      message: "`entry` is not the name of a template"
                  type: object
                  description: Runs faults in sequence and in parallel.
              required: [schedule, type]
              x-kubernetes-validations:
                - rule: "self.type != 'NetworkChaos' || has(self.networkChaos)"
                  message: "type NetworkChaos needs `networkChaos`"
                - rule: "self.type != 'PodChaos' || has(self.podChaos)"
                  message: "type PodChaos needs `podChaos`"
                - rule: "self.type != 'DNSChaos' || has(self.dnsChaos)"
                  message: "type DNSChaos needs `dnsChaos`"
                - rule: "self.type != 'HTTPChaos' || has(self.httpChaos)"
                  message: "type HTTPChaos needs `httpChaos`"
                - rule: "self.type != 'Workflow' || has(self.workflow)"
                  message: "type Workflow needs `workflow`"
                - rule: "!self.schedule.matches('@every ((0+([.]0*)?[a-z]+)+|[0-9]{1,3}ms|0[.][0-9]*s)$')"
                  message: "the interval is less than 1s; expected e.g. `@every 10m`"
              type: object
              description: Creates a fault or a Workflow on a schedule.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workflows.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: Workflow, listKind: WorkflowList, plural: workflows, singular: workflow}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Step, type: string, jsonPath: .status.step}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes Workflow
              properties:
                entry:
                  minLength: 1
                  maxLength: 253
                  type: string
                  description: The template that runs first.
                templates:
                  minItems: 1
                  maxItems: 1000
                  items:
                    properties:
                      name:
                        minLength: 1
                        maxLength: 253
                        type: string
                        description: "Name that `entry` and `children` refer to."
                        x-kubernetes-validations:
                          - rule: "self.matches(r'^[A-Za-z0-9][A-Za-z0-9_.-]*$')"
                            message: "expected letters, digits, `-`, `_` and `.`, e.g. network-delay"
                      templateType:
                        minLength: 1
                        maxLength: 32
                        type: string
                        description: Type of the step.
                      deadline:
                        maxLength: 64
                        type: string
                        description: Maximum duration of the step.
                        x-kubernetes-validations:
                          - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                            message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                      children:
                        maxItems: 4096
                        items: {minLength: 1, type: string}
                        nullable: true
                        type: array
                        description: Templates that Serial and Parallel run.
                      schedule:
                        properties:
                          schedule:
                            minLength: 1
                            maxLength: 256
                            type: string
                            description: "Interval, e.g. `@every 10m`."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^@every ([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$')"
                                message: "expected an interval, e.g. `@every 10m`; a step of a Workflow takes no cron expression"
                          type:
                            type: string
                            enum: [NetworkChaos, PodChaos, DNSChaos, HTTPChaos]
                            description: Kind of the object to create.
                          concurrencyPolicy:
                            type: string
                            enum: [Forbid, Allow, ""]
                            description: "Whether a new object may start while the previous one is still active. Default: Forbid."
                          historyLimit:
                            minimum: 1
                            type: integer
                            description: "Number of finished objects to keep. Default: 1."
                          startingDeadlineSeconds:
                            minimum: 0
                            nullable: true
                            type: integer
                            description: Deadline in seconds for starting a missed occurrence.
                          networkChaos:
                            properties:
                              action:
                                type: string
                                enum:
                                  - netem
                                  - delay
                                  - loss
                                  - duplicate
                                  - corrupt
                                  - partition
                                  - bandwidth
                                description: Type of the fault.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              target:
                                properties:
                                  selector:
                                    properties:
                                      namespaces:
                                        maxItems: 4096
                                        items:
                                          pattern: "^[a-z0-9][a-z0-9-]*$"
                                          minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 64
                                        items:
                                          properties:
                                            key:
                                              minLength: 1
                                              type: string
                                              description: Label key.
                                            operator:
                                              type: string
                                              enum: [In, NotIn, Exists, DoesNotExist]
                                              description: "Operator, as in a Kubernetes label selector."
                                            values:
                                              maxItems: 4096
                                              items: {type: string}
                                              nullable: true
                                              type: array
                                              description: "Label values, for In and NotIn."
                                          required: [key, operator]
                                          type: object
                                        nullable: true
                                        type: array
                                        description: Pods whose labels satisfy all these requirements.
                                      annotationSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: "Pods with all these fields, e.g. metadata.name."
                                      nodes:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods on one of these nodes.
                                      pods:
                                        additionalProperties:
                                          minItems: 1
                                          maxItems: 4096
                                          items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                          type: array
                                        maxProperties: 4096
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        maxProperties: 4096
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items:
                                          minLength: 1
                                          type: string
                                          enum: [Pending, Running, Succeeded, Failed, Unknown]
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    x-kubernetes-validations:
                                      - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                        message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                      - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                        message: "the operators In and NotIn need `values`, and the others take none"
                                      - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                        message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                      - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                        message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    maxLength: 7
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[0-9]*$')"
                                        message: "expected a whole number without %, e.g. \"2\""
                                required: [selector, mode]
                                x-kubernetes-validations:
                                  - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                    message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                                  - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                    message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                                type: object
                                description: Pods on the other side of the fault.
                              direction:
                                type: string
                                enum: [to, from, both, ""]
                                description: "Packets to the target, from it, or both. Default: to."
                              externalTargets:
                                maxItems: 512
                                items:
                                  pattern: "^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$"
                                  minLength: 1
                                  maxLength: 260
                                  type: string
                                nullable: true
                                type: array
                                description: "Addresses, networks and host names outside the cluster."
                              device:
                                maxLength: 15
                                type: string
                                description: Restricts the selection to this network device of the pods.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[^/: ]*$')"
                                    message: "expected the name of a network device, e.g. eth0"
                              targetDevice:
                                maxLength: 15
                                type: string
                                description: Restricts the target to this network device.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[^/: ]*$')"
                                    message: "expected the name of a network device, e.g. eth0"
                              partitionBehavior:
                                type: string
                                enum: [drop, reject]
                                description: Whether packets are dropped silently or rejected with an ICMP error.
                              delay:
                                properties:
                                  latency:
                                    maxLength: 64
                                    type: string
                                    description: Delay added to each packet.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  jitter:
                                    maxLength: 64
                                    type: string
                                    description: Variation of the delay.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                        message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  reorder:
                                    properties:
                                      reorder:
                                        maxLength: 32
                                        type: string
                                        description: Percentage of packets that are sent ahead of the delayed ones.
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      correlation:
                                        maxLength: 32
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                        x-kubernetes-validations:
                                          - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                            message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                      gap:
                                        minimum: 0
                                        maximum: 4294967295
                                        type: integer
                                        description: Only every Nth packet is reordered.
                                    required: [reorder]
                                    x-kubernetes-validations:
                                      - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                                        message: "correlation 100: all packets would be treated like the first one; expected less"
                                    type: object
                                    description: Reorders packets by exempting some from the delay.
                                required: [latency]
                                x-kubernetes-validations:
                                  - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                                    message: "latency and 4 times jitter are more than 60s, the maximum delay"
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                                    message: "correlation 100: the jitter would never change; expected less"
                                  - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                                    message: "reordering requires a delay: reordered packets overtake the delayed ones"
                                type: object
                                description: Delays packets.
                              loss:
                                properties:
                                  loss:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [loss]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Drops packets.
                              duplicate:
                                properties:
                                  duplicate:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [duplicate]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Duplicates packets.
                              corrupt:
                                properties:
                                  corrupt:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                required: [corrupt]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Flips a bit in packets.
                              rate:
                                properties:
                                  rate:
                                    maxLength: 32
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                        message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                required: [rate]
                                type: object
                                description: Bandwidth limit that can be combined with other netem faults.
                              bandwidth:
                                properties:
                                  rate:
                                    maxLength: 32
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                        message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                                  limit:
                                    minimum: 1
                                    maximum: 4294967295
                                    type: integer
                                    description: Queue limit in bytes.
                                  buffer:
                                    minimum: 1
                                    maximum: 4294967295
                                    type: integer
                                    description: Size of the token bucket in bytes.
                                  peakrate:
                                    minimum: 0
                                    type: integer
                                    description: "Peak rate in bits per second, which also limits bursts."
                                  minburst:
                                    minimum: 0
                                    maximum: 4294967295
                                    type: integer
                                    description: Size of the peak-rate bucket in bytes.
                                required: [rate, limit, buffer]
                                type: object
                                description: "Token bucket filter, as in tc-tbf(8)."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "self.action != 'delay' || has(self.delay)"
                                message: "action delay needs `delay`"
                              - rule: "self.action != 'loss' || has(self.loss)"
                                message: "action loss needs `loss`"
                              - rule: "self.action != 'duplicate' || has(self.duplicate)"
                                message: "action duplicate needs `duplicate`"
                              - rule: "self.action != 'corrupt' || has(self.corrupt)"
                                message: "action corrupt needs `corrupt`"
                              - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                                message: "action bandwidth needs `bandwidth`"
                              - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                              - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                                message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                              - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                                message: "only action bandwidth uses `bandwidth`"
                              - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                                message: "only action partition uses `partitionBehavior: reject`"
                              - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                                message: "`targetDevice` without `target`"
                              - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                                message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                              - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                                message: "all percentages and durations are 0, so the fault has no effect"
                              - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                                message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
                            type: object
                            description: A network fault between pods.
                          podChaos:
                            properties:
                              action:
                                type: string
                                enum: [pod-kill, pod-failure, container-kill]
                                description: Type of the fault.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              containerNames:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: "For container-kill: the containers to kill."
                              gracePeriod:
                                minimum: 0
                                maximum: 3600
                                type: integer
                                description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                                message: "action container-kill needs `containerNames`"
                            type: object
                            description: Kills or pauses pods or their containers.
                          dnsChaos:
                            properties:
                              action:
                                type: string
                                enum: [error, random]
                                description: Whether queries get SERVFAIL or a wrong address.
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              patterns:
                                maxItems: 4096
                                items:
                                  pattern: "^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$"
                                  minLength: 1
                                  maxLength: 250
                                  type: string
                                nullable: true
                                type: array
                                description: "Query names, each with at most one `*`. By default, all names match."
                              containerNames:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: "Not supported; must be empty."
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [action, selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                                message: "the containers of a pod share a network namespace; expected no `containerNames`"
                              - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                                message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
                            type: object
                            description: Makes DNS queries of pods fail.
                          httpChaos:
                            properties:
                              target:
                                type: string
                                enum: [Request, Response]
                                description: "Whether the fault acts on the request, or on the response after the server has got the request."
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                              duration:
                                maxLength: 64
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              remoteCluster:
                                type: string
                                enum: [""]
                                description: "Not supported; must be empty."
                              port:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: "Port of the servers in the pods, and of those that the pods call."
                              abort: {type: boolean, description: Resets the connection.}
                              delay:
                                maxLength: 64
                                type: string
                                description: Delay of the request or of the response.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              path:
                                minLength: 1
                                maxLength: 200
                                type: string
                                description: "Path of the request, with at most one `*`. By default, all paths match."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                                    message: "expected a path with at most one `*` and no query, e.g. /api/*"
                              method:
                                minLength: 1
                                maxLength: 16
                                type: string
                                description: "Method of the request. By default, all methods match."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[A-Z]+$')"
                                    message: "expected a method in upper case, e.g. GET"
                              request_headers:
                                additionalProperties:
                                  maxLength: 96
                                  type: string
                                  x-kubernetes-validations:
                                    - rule: "self.matches(r'^[^*]+$')"
                                      message: "expected a value that is not empty and has no `*`"
                                maxProperties: 1
                                type: object
                                description: One header that the request must have.
                              replace:
                                description: Not supported.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  path:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  method:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  code:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  body:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  queries:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  headers:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                              patch:
                                description: Not supported.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  body:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  queries:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                  headers:
                                    x-kubernetes-preserve-unknown-fields: true
                                    additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                              code:
                                description: Not supported.
                                type: integer
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                              response_headers:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                              tls:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations:
                                  - rule: "false"
                                    message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                              scheduler:
                                description: Not supported.
                                type: object
                                additionalProperties: {type: string}
                                x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                            required: [target, selector, mode, port]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                              - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                                message: "`duration` is out of range; expected more than 0 and at most 720h"
                              - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                                message: "an HTTPChaos needs either `abort: true` or a `delay`"
                              - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                                message: "`delay` is out of range; expected more than 0 and at most 60s"
                              - rule: "!has(self.path) || !self.path.contains('${')"
                                message: "`path` has a `${...}` that no tool has replaced"
                            type: object
                            description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
                          stressChaos: {x-kubernetes-preserve-unknown-fields: true}
                          ioChaos: {x-kubernetes-preserve-unknown-fields: true}
                          timeChaos: {x-kubernetes-preserve-unknown-fields: true}
                          kernelChaos: {x-kubernetes-preserve-unknown-fields: true}
                          jvmChaos: {x-kubernetes-preserve-unknown-fields: true}
                          blockChaos: {x-kubernetes-preserve-unknown-fields: true}
                          awsChaos: {x-kubernetes-preserve-unknown-fields: true}
                          azureChaos: {x-kubernetes-preserve-unknown-fields: true}
                          gcpChaos: {x-kubernetes-preserve-unknown-fields: true}
                          cloudStackVMChaos: {x-kubernetes-preserve-unknown-fields: true}
                          physicalmachineChaos: {x-kubernetes-preserve-unknown-fields: true}
                        required: [schedule, type]
                        x-kubernetes-validations:
                          - rule: "self.type != 'NetworkChaos' || has(self.networkChaos)"
                            message: "type NetworkChaos needs `networkChaos`"
                          - rule: "self.type != 'PodChaos' || has(self.podChaos)"
                            message: "type PodChaos needs `podChaos`"
                          - rule: "self.type != 'DNSChaos' || has(self.dnsChaos)"
                            message: "type DNSChaos needs `dnsChaos`"
                          - rule: "self.type != 'HTTPChaos' || has(self.httpChaos)"
                            message: "type HTTPChaos needs `httpChaos`"
                          - rule: "!self.schedule.matches('@every ((0+([.]0*)?[a-z]+)+|[0-9]{1,3}ms|0[.][0-9]*s)$')"
                            message: "the interval is less than 1s; expected e.g. `@every 10m`"
                          - rule: "!(self.type == 'NetworkChaos' && has(self.networkChaos) && !has(self.networkChaos.duration) || self.type == 'DNSChaos' && has(self.dnsChaos) && !has(self.dnsChaos.duration) || self.type == 'HTTPChaos' && has(self.httpChaos) && !has(self.httpChaos.duration) || self.type == 'PodChaos' && has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure')"
                            message: "a scheduled fault needs its `duration`"
                        type: object
                        description: Repeats a fault until the deadline.
                      task:
                        properties:
                          container:
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Container, as in a pod spec. It runs once."
                          volumes:
                            x-kubernetes-preserve-unknown-fields: true
                            description: As in a pod spec.
                          serviceAccountName: {minLength: 1, type: string, description: As in a pod spec.}
                          nodeSelector:
                            x-kubernetes-preserve-unknown-fields: true
                            description: As in a pod spec.
                          tolerations:
                            x-kubernetes-preserve-unknown-fields: true
                            description: As in a pod spec.
                          imagePullSecrets:
                            x-kubernetes-preserve-unknown-fields: true
                            description: As in a pod spec.
                        required: [container]
                        type: object
                        description: A pod with one container.
                      conditionalBranches:
                        maxItems: 4096
                        items:
                          properties:
                            target:
                              minLength: 1
                              type: string
                              description: Name of the template to run.
                            expression:
                              type: string
                              description: "Condition on `exitCode` and `stdout` under which the target runs. Default: always."
                          required: [target]
                          type: object
                        nullable: true
                        type: array
                        description: Branch that runs after a Task.
                      statusCheck:
                        properties:
                          mode:
                            type: string
                            enum: [Continuous, Synchronous]
                            description: "Synchronous ends when it reaches successThreshold; Continuous runs for its whole duration. Default: Synchronous."
                          type:
                            type: string
                            enum: [HTTP]
                            description: "Protocol of the check. Default: HTTP."
                          duration:
                            maxLength: 64
                            type: string
                            description: "Duration of the check. Defaults to the step's deadline."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          timeoutSeconds:
                            minimum: 1
                            maximum: 600
                            type: integer
                            description: "Timeout per request. Default: 1."
                          intervalSeconds:
                            minimum: 1
                            maximum: 3600
                            type: integer
                            description: "Interval between requests. Default: 10."
                          failureThreshold:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "Number of consecutive failures after which the check fails. Default: 3."
                          successThreshold:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "With mode Synchronous: number of consecutive successes after which the check passes. Default: 1."
                          recordsHistoryLimit:
                            minimum: 0
                            type: integer
                            description: "Ignored: the report has all results."
                          http:
                            properties:
                              url:
                                pattern: "^https?://[^ $/]+(/[^ ]*)?$"
                                minLength: 1
                                maxLength: 2048
                                type: string
                                description: Request URL.
                              method:
                                minLength: 1
                                type: string
                                enum: [GET, POST]
                                description: "Request method. Default: GET."
                              headers:
                                additionalProperties:
                                  minItems: 1
                                  maxItems: 4096
                                  items: {type: string}
                                  type: array
                                maxProperties: 4096
                                type: object
                                description: Request headers.
                              body: {minLength: 1, type: string, description: Request body.}
                              criteria:
                                properties:
                                  statusCode:
                                    maxLength: 7
                                    type: string
                                    description: "Status code, or range of codes, that counts as success, e.g. 200 or 200-299."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$')"
                                        message: "expected a status or a range, e.g. \"200\" or \"200-299\""
                                required: [statusCode]
                                type: object
                                description: Success criteria.
                            required: [url, criteria]
                            type: object
                            description: HTTP request of the check.
                        required: [http]
                        x-kubernetes-validations:
                          - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                            message: "`duration` is out of range; expected more than 0 and at most 720h"
                        type: object
                        description: HTTP health check that runs alongside the other steps.
                      abortWithStatusCheck:
                        nullable: true
                        type: boolean
                        description: "For a StatusCheck: whether a failure aborts the Workflow. Default: false."
                      networkChaos:
                        properties:
                          action:
                            type: string
                            enum: [netem, delay, loss, duplicate, corrupt, partition, bandwidth]
                            description: Type of the fault.
                          selector:
                            properties:
                              namespaces:
                                maxItems: 4096
                                items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in these namespaces. Defaults to the namespace of the object.
                              labelSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these labels.
                              expressionSelectors:
                                maxItems: 64
                                items:
                                  properties:
                                    key: {minLength: 1, type: string, description: Label key.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: "Operator, as in a Kubernetes label selector."
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Label values, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                nullable: true
                                type: array
                                description: Pods whose labels satisfy all these requirements.
                              annotationSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these annotations.
                              fieldSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: "Pods with all these fields, e.g. metadata.name."
                              nodes:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods on one of these nodes.
                              pods:
                                additionalProperties:
                                  minItems: 1
                                  maxItems: 4096
                                  items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                  type: array
                                maxProperties: 4096
                                type: object
                                description: Pod names by namespace.
                              nodeSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods on nodes with all these labels.
                              podPhaseSelectors:
                                maxItems: 4096
                                items:
                                  minLength: 1
                                  type: string
                                  enum: [Pending, Running, Succeeded, Failed, Unknown]
                                nullable: true
                                type: array
                                description: Pods in one of these phases.
                            x-kubernetes-validations:
                              - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                              - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                message: "the operators In and NotIn need `values`, and the others take none"
                              - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                              - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                            type: object
                            description: Selects the pods that match all criteria.
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How many of the matching pods are selected.
                          value:
                            maxLength: 7
                            type: string
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[0-9]*$')"
                                message: "expected a whole number without %, e.g. \"2\""
                          duration:
                            maxLength: 64
                            type: string
                            description: "Duration of the fault. By default, it lasts until the object is deleted."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          remoteCluster:
                            type: string
                            enum: [""]
                            description: "Not supported; must be empty."
                          target:
                            properties:
                              selector:
                                properties:
                                  namespaces:
                                    maxItems: 4096
                                    items:
                                      pattern: "^[a-z0-9][a-z0-9-]*$"
                                      minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 64
                                    items:
                                      properties:
                                        key: {minLength: 1, type: string, description: Label key.}
                                        operator:
                                          type: string
                                          enum: [In, NotIn, Exists, DoesNotExist]
                                          description: "Operator, as in a Kubernetes label selector."
                                        values:
                                          maxItems: 4096
                                          items: {type: string}
                                          nullable: true
                                          type: array
                                          description: "Label values, for In and NotIn."
                                      required: [key, operator]
                                      type: object
                                    nullable: true
                                    type: array
                                    description: Pods whose labels satisfy all these requirements.
                                  annotationSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: "Pods with all these fields, e.g. metadata.name."
                                  nodes:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods on one of these nodes.
                                  pods:
                                    additionalProperties:
                                      minItems: 1
                                      maxItems: 4096
                                      items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                      type: array
                                    maxProperties: 4096
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    maxProperties: 4096
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items:
                                      minLength: 1
                                      type: string
                                      enum: [Pending, Running, Succeeded, Failed, Unknown]
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                x-kubernetes-validations:
                                  - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                    message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                                  - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                    message: "the operators In and NotIn need `values`, and the others take none"
                                  - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                    message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                                  - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                    message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                maxLength: 7
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^[0-9]*$')"
                                    message: "expected a whole number without %, e.g. \"2\""
                            required: [selector, mode]
                            x-kubernetes-validations:
                              - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                                message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                              - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                                message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                            type: object
                            description: Pods on the other side of the fault.
                          direction:
                            type: string
                            enum: [to, from, both, ""]
                            description: "Packets to the target, from it, or both. Default: to."
                          externalTargets:
                            maxItems: 512
                            items:
                              pattern: "^(([A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?|((25[0-5]|(2[0-4]|1?[0-9])?[0-9])\\.){3}(25[0-5]|(2[0-4]|1?[0-9])?[0-9])(/(3[0-2]|[12]?[0-9]))?|\\[[0-9A-Fa-f:./]+\\])(:([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3}))?|([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?)$"
                              minLength: 1
                              maxLength: 260
                              type: string
                            nullable: true
                            type: array
                            description: "Addresses, networks and host names outside the cluster."
                          device:
                            maxLength: 15
                            type: string
                            description: Restricts the selection to this network device of the pods.
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[^/: ]*$')"
                                message: "expected the name of a network device, e.g. eth0"
                          targetDevice:
                            maxLength: 15
                            type: string
                            description: Restricts the target to this network device.
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[^/: ]*$')"
                                message: "expected the name of a network device, e.g. eth0"
                          partitionBehavior:
                            type: string
                            enum: [drop, reject]
                            description: Whether packets are dropped silently or rejected with an ICMP error.
                          delay:
                            properties:
                              latency:
                                maxLength: 64
                                type: string
                                description: Delay added to each packet.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              jitter:
                                maxLength: 64
                                type: string
                                description: Variation of the delay.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                    message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                              correlation:
                                maxLength: 32
                                type: string
                                description: "Correlation with the previous packet, in percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                              reorder:
                                properties:
                                  reorder:
                                    maxLength: 32
                                    type: string
                                    description: Percentage of packets that are sent ahead of the delayed ones.
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  correlation:
                                    maxLength: 32
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                    x-kubernetes-validations:
                                      - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                        message: "expected a number from 0 to 100 without %, e.g. \"25\""
                                  gap:
                                    minimum: 0
                                    maximum: 4294967295
                                    type: integer
                                    description: Only every Nth packet is reordered.
                                required: [reorder]
                                x-kubernetes-validations:
                                  - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.reorder) in [0.0, 100.0]"
                                    message: "correlation 100: all packets would be treated like the first one; expected less"
                                type: object
                                description: Reorders packets by exempting some from the delay.
                            required: [latency]
                            x-kubernetes-validations:
                              - rule: "duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') + duration(has(self.jitter) ? self.jitter : '0s') <= duration('60s')"
                                message: "latency and 4 times jitter are more than 60s, the maximum delay"
                              - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || duration(has(self.jitter) ? self.jitter : '0s') == duration('0s')"
                                message: "correlation 100: the jitter would never change; expected less"
                              - rule: "!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + duration(has(self.jitter) ? self.jitter : '0s') > duration('0s')"
                                message: "reordering requires a delay: reordered packets overtake the delayed ones"
                            type: object
                            description: Delays packets.
                          loss:
                            properties:
                              loss:
                                maxLength: 32
                                type: string
                                description: Percentage of packets.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                              correlation:
                                maxLength: 32
                                type: string
                                description: "Correlation with the previous packet, in percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                            required: [loss]
                            x-kubernetes-validations:
                              - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.loss) in [0.0, 100.0]"
                                message: "correlation 100: all packets would be treated like the first one; expected less"
                            type: object
                            description: Drops packets.
                          duplicate:
                            properties:
                              duplicate:
                                maxLength: 32
                                type: string
                                description: Percentage of packets.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                              correlation:
                                maxLength: 32
                                type: string
                                description: "Correlation with the previous packet, in percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                            required: [duplicate]
                            x-kubernetes-validations:
                              - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.duplicate) in [0.0, 100.0]"
                                message: "correlation 100: all packets would be treated like the first one; expected less"
                            type: object
                            description: Duplicates packets.
                          corrupt:
                            properties:
                              corrupt:
                                maxLength: 32
                                type: string
                                description: Percentage of packets.
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                              correlation:
                                maxLength: 32
                                type: string
                                description: "Correlation with the previous packet, in percent."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$')"
                                    message: "expected a number from 0 to 100 without %, e.g. \"25\""
                            required: [corrupt]
                            x-kubernetes-validations:
                              - rule: "!has(self.correlation) || double(self.correlation) < 100.0 || double(self.corrupt) in [0.0, 100.0]"
                                message: "correlation 100: all packets would be treated like the first one; expected less"
                            type: object
                            description: Flips a bit in packets.
                          rate:
                            properties:
                              rate:
                                maxLength: 32
                                type: string
                                description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                    message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                            required: [rate]
                            type: object
                            description: Bandwidth limit that can be combined with other netem faults.
                          bandwidth:
                            properties:
                              rate:
                                maxLength: 32
                                type: string
                                description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                x-kubernetes-validations:
                                  - rule: "self.matches(r'^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$')"
                                    message: "expected a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps"
                              limit:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: Queue limit in bytes.
                              buffer:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: Size of the token bucket in bytes.
                              peakrate:
                                minimum: 0
                                type: integer
                                description: "Peak rate in bits per second, which also limits bursts."
                              minburst:
                                minimum: 0
                                maximum: 4294967295
                                type: integer
                                description: Size of the peak-rate bucket in bytes.
                            required: [rate, limit, buffer]
                            type: object
                            description: "Token bucket filter, as in tc-tbf(8)."
                          scheduler:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"
                        required: [action, selector, mode]
                        x-kubernetes-validations:
                          - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                            message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                          - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                            message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                          - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                            message: "`duration` is out of range; expected more than 0 and at most 720h"
                          - rule: "self.action != 'delay' || has(self.delay)"
                            message: "action delay needs `delay`"
                          - rule: "self.action != 'loss' || has(self.loss)"
                            message: "action loss needs `loss`"
                          - rule: "self.action != 'duplicate' || has(self.duplicate)"
                            message: "action duplicate needs `duplicate`"
                          - rule: "self.action != 'corrupt' || has(self.corrupt)"
                            message: "action corrupt needs `corrupt`"
                          - rule: "self.action != 'bandwidth' || has(self.bandwidth)"
                            message: "action bandwidth needs `bandwidth`"
                          - rule: "self.action != 'netem' || (has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                            message: "action netem needs one of delay, loss, duplicate, corrupt, rate"
                          - rule: "!(self.action in ['partition', 'bandwidth']) || !(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
                            message: "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"
                          - rule: "self.action == 'bandwidth' || !has(self.bandwidth)"
                            message: "only action bandwidth uses `bandwidth`"
                          - rule: "self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'"
                            message: "only action partition uses `partitionBehavior: reject`"
                          - rule: "has(self.target) || !has(self.targetDevice) || self.targetDevice == ''"
                            message: "`targetDevice` without `target`"
                          - rule: "(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')"
                            message: "traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"
                          - rule: "!(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate)) || has(self.rate) || has(self.loss) && double(self.loss.loss) > 0.0 || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && (duration(self.delay.latency) > duration('0s') || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))"
                            message: "all percentages and durations are 0, so the fault has no effect"
                          - rule: "!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || has(self.duplicate) && double(self.duplicate.duplicate) > 0.0 || has(self.corrupt) && double(self.corrupt.corrupt) > 0.0 || has(self.delay) && duration(self.delay.latency) > duration('0s'))"
                            message: "a loss of 100 drops all packets, so it cannot be combined with another effect"
                        type: object
                        description: A network fault between pods.
                      podChaos:
                        properties:
                          action:
                            type: string
                            enum: [pod-kill, pod-failure, container-kill]
                            description: Type of the fault.
                          selector:
                            properties:
                              namespaces:
                                maxItems: 4096
                                items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in these namespaces. Defaults to the namespace of the object.
                              labelSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these labels.
                              expressionSelectors:
                                maxItems: 64
                                items:
                                  properties:
                                    key: {minLength: 1, type: string, description: Label key.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: "Operator, as in a Kubernetes label selector."
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Label values, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                nullable: true
                                type: array
                                description: Pods whose labels satisfy all these requirements.
                              annotationSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these annotations.
                              fieldSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: "Pods with all these fields, e.g. metadata.name."
                              nodes:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods on one of these nodes.
                              pods:
                                additionalProperties:
                                  minItems: 1
                                  maxItems: 4096
                                  items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                  type: array
                                maxProperties: 4096
                                type: object
                                description: Pod names by namespace.
                              nodeSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods on nodes with all these labels.
                              podPhaseSelectors:
                                maxItems: 4096
                                items:
                                  minLength: 1
                                  type: string
                                  enum: [Pending, Running, Succeeded, Failed, Unknown]
                                nullable: true
                                type: array
                                description: Pods in one of these phases.
                            x-kubernetes-validations:
                              - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                              - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                message: "the operators In and NotIn need `values`, and the others take none"
                              - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                              - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                            type: object
                            description: Selects the pods that match all criteria.
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How many of the matching pods are selected.
                          value:
                            maxLength: 7
                            type: string
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[0-9]*$')"
                                message: "expected a whole number without %, e.g. \"2\""
                          duration:
                            maxLength: 64
                            type: string
                            description: "Duration of the fault. By default, it lasts until the object is deleted."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          remoteCluster:
                            type: string
                            enum: [""]
                            description: "Not supported; must be empty."
                          containerNames:
                            maxItems: 4096
                            items: {minLength: 1, type: string}
                            nullable: true
                            type: array
                            description: "For container-kill: the containers to kill."
                          gracePeriod:
                            minimum: 0
                            maximum: 3600
                            type: integer
                            description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                          scheduler:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                        required: [action, selector, mode]
                        x-kubernetes-validations:
                          - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                            message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                          - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                            message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                          - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                            message: "`duration` is out of range; expected more than 0 and at most 720h"
                          - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                            message: "action container-kill needs `containerNames`"
                        type: object
                        description: Kills or pauses pods or their containers.
                      dnsChaos:
                        properties:
                          action:
                            type: string
                            enum: [error, random]
                            description: Whether queries get SERVFAIL or a wrong address.
                          selector:
                            properties:
                              namespaces:
                                maxItems: 4096
                                items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in these namespaces. Defaults to the namespace of the object.
                              labelSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these labels.
                              expressionSelectors:
                                maxItems: 64
                                items:
                                  properties:
                                    key: {minLength: 1, type: string, description: Label key.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: "Operator, as in a Kubernetes label selector."
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Label values, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                nullable: true
                                type: array
                                description: Pods whose labels satisfy all these requirements.
                              annotationSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these annotations.
                              fieldSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: "Pods with all these fields, e.g. metadata.name."
                              nodes:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods on one of these nodes.
                              pods:
                                additionalProperties:
                                  minItems: 1
                                  maxItems: 4096
                                  items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                  type: array
                                maxProperties: 4096
                                type: object
                                description: Pod names by namespace.
                              nodeSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods on nodes with all these labels.
                              podPhaseSelectors:
                                maxItems: 4096
                                items:
                                  minLength: 1
                                  type: string
                                  enum: [Pending, Running, Succeeded, Failed, Unknown]
                                nullable: true
                                type: array
                                description: Pods in one of these phases.
                            x-kubernetes-validations:
                              - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                              - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                message: "the operators In and NotIn need `values`, and the others take none"
                              - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                              - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                            type: object
                            description: Selects the pods that match all criteria.
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How many of the matching pods are selected.
                          value:
                            maxLength: 7
                            type: string
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[0-9]*$')"
                                message: "expected a whole number without %, e.g. \"2\""
                          duration:
                            maxLength: 64
                            type: string
                            description: "Duration of the fault. By default, it lasts until the object is deleted."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          remoteCluster:
                            type: string
                            enum: [""]
                            description: "Not supported; must be empty."
                          patterns:
                            maxItems: 4096
                            items:
                              pattern: "^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$"
                              minLength: 1
                              maxLength: 250
                              type: string
                            nullable: true
                            type: array
                            description: "Query names, each with at most one `*`. By default, all names match."
                          containerNames:
                            maxItems: 4096
                            items: {minLength: 1, type: string}
                            nullable: true
                            type: array
                            description: "Not supported; must be empty."
                          scheduler:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                        required: [action, selector, mode]
                        x-kubernetes-validations:
                          - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                            message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                          - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                            message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                          - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                            message: "`duration` is out of range; expected more than 0 and at most 720h"
                          - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                            message: "the containers of a pod share a network namespace; expected no `containerNames`"
                          - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                            message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
                        type: object
                        description: Makes DNS queries of pods fail.
                      httpChaos:
                        properties:
                          target:
                            type: string
                            enum: [Request, Response]
                            description: "Whether the fault acts on the request, or on the response after the server has got the request."
                          selector:
                            properties:
                              namespaces:
                                maxItems: 4096
                                items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in these namespaces. Defaults to the namespace of the object.
                              labelSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these labels.
                              expressionSelectors:
                                maxItems: 64
                                items:
                                  properties:
                                    key: {minLength: 1, type: string, description: Label key.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: "Operator, as in a Kubernetes label selector."
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Label values, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                nullable: true
                                type: array
                                description: Pods whose labels satisfy all these requirements.
                              annotationSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods with all these annotations.
                              fieldSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: "Pods with all these fields, e.g. metadata.name."
                              nodes:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods on one of these nodes.
                              pods:
                                additionalProperties:
                                  minItems: 1
                                  maxItems: 4096
                                  items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                                  type: array
                                maxProperties: 4096
                                type: object
                                description: Pod names by namespace.
                              nodeSelectors:
                                additionalProperties: {type: string}
                                maxProperties: 4096
                                type: object
                                description: Pods on nodes with all these labels.
                              podPhaseSelectors:
                                maxItems: 4096
                                items:
                                  minLength: 1
                                  type: string
                                  enum: [Pending, Running, Succeeded, Failed, Unknown]
                                nullable: true
                                type: array
                                description: Pods in one of these phases.
                            x-kubernetes-validations:
                              - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                                message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                              - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                                message: "the operators In and NotIn need `values`, and the others take none"
                              - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                                message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                              - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                                message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                            type: object
                            description: Selects the pods that match all criteria.
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How many of the matching pods are selected.
                          value:
                            maxLength: 7
                            type: string
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[0-9]*$')"
                                message: "expected a whole number without %, e.g. \"2\""
                          duration:
                            maxLength: 64
                            type: string
                            description: "Duration of the fault. By default, it lasts until the object is deleted."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          remoteCluster:
                            type: string
                            enum: [""]
                            description: "Not supported; must be empty."
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Port of the servers in the pods, and of those that the pods call."
                          abort: {type: boolean, description: Resets the connection.}
                          delay:
                            maxLength: 64
                            type: string
                            description: Delay of the request or of the response.
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                                message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                          path:
                            minLength: 1
                            maxLength: 200
                            type: string
                            description: "Path of the request, with at most one `*`. By default, all paths match."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                                message: "expected a path with at most one `*` and no query, e.g. /api/*"
                          method:
                            minLength: 1
                            maxLength: 16
                            type: string
                            description: "Method of the request. By default, all methods match."
                            x-kubernetes-validations:
                              - rule: "self.matches(r'^[A-Z]+$')"
                                message: "expected a method in upper case, e.g. GET"
                          request_headers:
                            additionalProperties:
                              maxLength: 96
                              type: string
                              x-kubernetes-validations:
                                - rule: "self.matches(r'^[^*]+$')"
                                  message: "expected a value that is not empty and has no `*`"
                            maxProperties: 1
                            type: object
                            description: One header that the request must have.
                          replace:
                            description: Not supported.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              path:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              method:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              code:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              body:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              queries:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              headers:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                          patch:
                            description: Not supported.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              body:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              queries:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                              headers:
                                x-kubernetes-preserve-unknown-fields: true
                                additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                          code:
                            description: Not supported.
                            type: integer
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                          response_headers:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                          tls:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations:
                              - rule: "false"
                                message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                          scheduler:
                            description: Not supported.
                            type: object
                            additionalProperties: {type: string}
                            x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
                        required: [target, selector, mode, port]
                        x-kubernetes-validations:
                          - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                            message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                          - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                            message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                          - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                            message: "`duration` is out of range; expected more than 0 and at most 720h"
                          - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                            message: "an HTTPChaos needs either `abort: true` or a `delay`"
                          - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                            message: "`delay` is out of range; expected more than 0 and at most 60s"
                          - rule: "!has(self.path) || !self.path.contains('${')"
                            message: "`path` has a `${...}` that no tool has replaced"
                        type: object
                        description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
                      stressChaos: {x-kubernetes-preserve-unknown-fields: true}
                      ioChaos: {x-kubernetes-preserve-unknown-fields: true}
                      timeChaos: {x-kubernetes-preserve-unknown-fields: true}
                      kernelChaos: {x-kubernetes-preserve-unknown-fields: true}
                      jvmChaos: {x-kubernetes-preserve-unknown-fields: true}
                      blockChaos: {x-kubernetes-preserve-unknown-fields: true}
                      awsChaos: {x-kubernetes-preserve-unknown-fields: true}
                      azureChaos: {x-kubernetes-preserve-unknown-fields: true}
                      gcpChaos: {x-kubernetes-preserve-unknown-fields: true}
                      cloudStackVMChaos: {x-kubernetes-preserve-unknown-fields: true}
                      physicalmachineChaos: {x-kubernetes-preserve-unknown-fields: true}
                    required: [name, templateType]
                    x-kubernetes-validations:
                      - rule: "!has(self.deadline) || duration(self.deadline) > duration('0s') && duration(self.deadline) <= duration('720h')"
                        message: "`deadline` is out of range; expected more than 0 and at most 720h"
                      - rule: "self.templateType != 'NetworkChaos' || has(self.networkChaos)"
                        message: "templateType NetworkChaos needs `networkChaos`"
                      - rule: "self.templateType != 'PodChaos' || has(self.podChaos)"
                        message: "templateType PodChaos needs `podChaos`"
                      - rule: "self.templateType != 'DNSChaos' || has(self.dnsChaos)"
                        message: "templateType DNSChaos needs `dnsChaos`"
                      - rule: "self.templateType != 'HTTPChaos' || has(self.httpChaos)"
                        message: "templateType HTTPChaos needs `httpChaos`"
                      - rule: "self.templateType != 'Schedule' || has(self.schedule)"
                        message: "templateType Schedule needs `schedule`"
                      - rule: "self.templateType != 'StatusCheck' || has(self.statusCheck)"
                        message: "templateType StatusCheck needs `statusCheck`"
                      - rule: "self.templateType != 'Task' || has(self.task)"
                        message: "templateType Task needs `task`"
                      - rule: "(self.templateType in ['Serial', 'Parallel']) == (has(self.children) && size(self.children) > 0)"
                        message: "Serial and Parallel need `children`, and the other types take none"
                      - rule: "self.templateType == 'Task' || !has(self.conditionalBranches) || size(self.conditionalBranches) == 0"
                        message: "only a Task has `conditionalBranches`"
                      - rule: "(!has(self.networkChaos) || self.templateType == 'NetworkChaos') && (!has(self.podChaos) || self.templateType == 'PodChaos') && (!has(self.dnsChaos) || self.templateType == 'DNSChaos') && (!has(self.httpChaos) || self.templateType == 'HTTPChaos') && (!has(self.schedule) || self.templateType == 'Schedule') && (!has(self.statusCheck) || self.templateType == 'StatusCheck') && (!has(self.task) || self.templateType == 'Task')"
                        message: "the template has the spec of another type than its `templateType`"
                      - rule: "has(self.deadline) || !(self.templateType in ['Suspend', 'Schedule'] || has(self.networkChaos) && !has(self.networkChaos.duration) || has(self.dnsChaos) && !has(self.dnsChaos.duration) || has(self.httpChaos) && !has(self.httpChaos.duration) || has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure' || has(self.statusCheck) && !has(self.statusCheck.duration) && has(self.statusCheck.mode) && self.statusCheck.mode == 'Continuous')"
                        message: "this template needs its `deadline`"
                    type: object
                  type: array
                  description: Definition of a step.
              required: [entry, templates]
              x-kubernetes-validations:
                - rule: "self.templates.exists(t, t.name == self.entry)"
                  message: "`entry` is not the name of a template"
              type: object
              description: Runs faults in sequence and in parallel.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: podchaos.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: PodChaos, listKind: PodChaosList, plural: podchaos, singular: podchaos}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Action, type: string, jsonPath: .spec.action}
        - {name: Duration, type: string, jsonPath: .spec.duration}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes PodChaos
              properties:
                action:
                  type: string
                  enum: [pod-kill, pod-failure, container-kill]
                  description: Type of the fault.
                selector:
                  properties:
                    namespaces:
                      maxItems: 4096
                      items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in these namespaces. Defaults to the namespace of the object.
                    labelSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these labels.
                    expressionSelectors:
                      maxItems: 64
                      items:
                        properties:
                          key: {minLength: 1, type: string, description: Label key.}
                          operator:
                            type: string
                            enum: [In, NotIn, Exists, DoesNotExist]
                            description: "Operator, as in a Kubernetes label selector."
                          values:
                            maxItems: 4096
                            items: {type: string}
                            nullable: true
                            type: array
                            description: "Label values, for In and NotIn."
                        required: [key, operator]
                        type: object
                      nullable: true
                      type: array
                      description: Pods whose labels satisfy all these requirements.
                    annotationSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these annotations.
                    fieldSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: "Pods with all these fields, e.g. metadata.name."
                    nodes:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods on one of these nodes.
                    pods:
                      additionalProperties:
                        minItems: 1
                        maxItems: 4096
                        items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                        type: array
                      maxProperties: 4096
                      type: object
                      description: Pod names by namespace.
                    nodeSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods on nodes with all these labels.
                    podPhaseSelectors:
                      maxItems: 4096
                      items:
                        minLength: 1
                        type: string
                        enum: [Pending, Running, Succeeded, Failed, Unknown]
                      nullable: true
                      type: array
                      description: Pods in one of these phases.
                  x-kubernetes-validations:
                    - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                      message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                    - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                      message: "the operators In and NotIn need `values`, and the others take none"
                    - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                      message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                    - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                      message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                  type: object
                  description: Selects the pods that match all criteria.
                mode:
                  type: string
                  enum: [all, one, fixed, fixed-percent, random-max-percent]
                  description: How many of the matching pods are selected.
                value:
                  maxLength: 7
                  type: string
                  description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[0-9]*$')"
                      message: "expected a whole number without %, e.g. \"2\""
                duration:
                  maxLength: 64
                  type: string
                  description: "Duration of the fault. By default, it lasts until the object is deleted."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                      message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                containerNames:
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  nullable: true
                  type: array
                  description: "For container-kill: the containers to kill."
                gracePeriod:
                  minimum: 0
                  maximum: 3600
                  type: integer
                  description: "For pod-kill: the seconds that the pod has to terminate. Default: 0."
                scheduler:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
              required: [action, selector, mode]
              x-kubernetes-validations:
                - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                  message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                  message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                  message: "`duration` is out of range; expected more than 0 and at most 720h"
                - rule: "self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0"
                  message: "action container-kill needs `containerNames`"
              type: object
              description: Kills or pauses pods or their containers.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: dnschaos.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: DNSChaos, listKind: DNSChaosList, plural: dnschaos, singular: dnschaos}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Action, type: string, jsonPath: .spec.action}
        - {name: Duration, type: string, jsonPath: .spec.duration}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes DNSChaos
              properties:
                action:
                  type: string
                  enum: [error, random]
                  description: Whether queries get SERVFAIL or a wrong address.
                selector:
                  properties:
                    namespaces:
                      maxItems: 4096
                      items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in these namespaces. Defaults to the namespace of the object.
                    labelSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these labels.
                    expressionSelectors:
                      maxItems: 64
                      items:
                        properties:
                          key: {minLength: 1, type: string, description: Label key.}
                          operator:
                            type: string
                            enum: [In, NotIn, Exists, DoesNotExist]
                            description: "Operator, as in a Kubernetes label selector."
                          values:
                            maxItems: 4096
                            items: {type: string}
                            nullable: true
                            type: array
                            description: "Label values, for In and NotIn."
                        required: [key, operator]
                        type: object
                      nullable: true
                      type: array
                      description: Pods whose labels satisfy all these requirements.
                    annotationSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these annotations.
                    fieldSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: "Pods with all these fields, e.g. metadata.name."
                    nodes:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods on one of these nodes.
                    pods:
                      additionalProperties:
                        minItems: 1
                        maxItems: 4096
                        items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                        type: array
                      maxProperties: 4096
                      type: object
                      description: Pod names by namespace.
                    nodeSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods on nodes with all these labels.
                    podPhaseSelectors:
                      maxItems: 4096
                      items:
                        minLength: 1
                        type: string
                        enum: [Pending, Running, Succeeded, Failed, Unknown]
                      nullable: true
                      type: array
                      description: Pods in one of these phases.
                  x-kubernetes-validations:
                    - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                      message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                    - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                      message: "the operators In and NotIn need `values`, and the others take none"
                    - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                      message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                    - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                      message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                  type: object
                  description: Selects the pods that match all criteria.
                mode:
                  type: string
                  enum: [all, one, fixed, fixed-percent, random-max-percent]
                  description: How many of the matching pods are selected.
                value:
                  maxLength: 7
                  type: string
                  description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[0-9]*$')"
                      message: "expected a whole number without %, e.g. \"2\""
                duration:
                  maxLength: 64
                  type: string
                  description: "Duration of the fault. By default, it lasts until the object is deleted."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                      message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                patterns:
                  maxItems: 4096
                  items:
                    minLength: 1
                    maxLength: 250
                    type: string
                    x-kubernetes-validations:
                      - rule: "self.matches(r'^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$')"
                        message: "expected a name with at most one `*` and no `?`, e.g. example.*"
                  nullable: true
                  type: array
                  description: "Query names, each with at most one `*`. By default, all names match."
                containerNames:
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  nullable: true
                  type: array
                  description: "Not supported; must be empty."
                scheduler:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
              required: [action, selector, mode]
              x-kubernetes-validations:
                - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                  message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                  message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                  message: "`duration` is out of range; expected more than 0 and at most 720h"
                - rule: "!has(self.containerNames) || size(self.containerNames) == 0"
                  message: "the containers of a pod share a network namespace; expected no `containerNames`"
                - rule: "!has(self.patterns) || size(self.patterns) <= 15"
                  message: "`patterns` has more than 15 names; expected the others in a second DNSChaos"
              type: object
              description: Makes DNS queries of pods fail.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: httpchaos.chaos-mesh.org
spec:
  group: chaos-mesh.org
  scope: Namespaced
  names: {kind: HTTPChaos, listKind: HTTPChaosList, plural: httpchaos, singular: httpchaos}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Target, type: string, jsonPath: .spec.target}
        - {name: Duration, type: string, jsonPath: .spec.duration}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              # BEGIN chaos schema --kubernetes HTTPChaos
              properties:
                target:
                  type: string
                  enum: [Request, Response]
                  description: "Whether the fault acts on the request, or on the response after the server has got the request."
                selector:
                  properties:
                    namespaces:
                      maxItems: 4096
                      items: {pattern: "^[a-z0-9][a-z0-9-]*$", minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in these namespaces. Defaults to the namespace of the object.
                    labelSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these labels.
                    expressionSelectors:
                      maxItems: 64
                      items:
                        properties:
                          key: {minLength: 1, type: string, description: Label key.}
                          operator:
                            type: string
                            enum: [In, NotIn, Exists, DoesNotExist]
                            description: "Operator, as in a Kubernetes label selector."
                          values:
                            maxItems: 4096
                            items: {type: string}
                            nullable: true
                            type: array
                            description: "Label values, for In and NotIn."
                        required: [key, operator]
                        type: object
                      nullable: true
                      type: array
                      description: Pods whose labels satisfy all these requirements.
                    annotationSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods with all these annotations.
                    fieldSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: "Pods with all these fields, e.g. metadata.name."
                    nodes:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods on one of these nodes.
                    pods:
                      additionalProperties:
                        minItems: 1
                        maxItems: 4096
                        items: {pattern: "^[^/ ]+$", minLength: 1, type: string}
                        type: array
                      maxProperties: 4096
                      type: object
                      description: Pod names by namespace.
                    nodeSelectors:
                      additionalProperties: {type: string}
                      maxProperties: 4096
                      type: object
                      description: Pods on nodes with all these labels.
                    podPhaseSelectors:
                      maxItems: 4096
                      items:
                        minLength: 1
                        type: string
                        enum: [Pending, Running, Succeeded, Failed, Unknown]
                      nullable: true
                      type: array
                      description: Pods in one of these phases.
                  x-kubernetes-validations:
                    - rule: "(!has(self.pods) || size(self.pods) == 0) || (!has(self.labelSelectors) || size(self.labelSelectors) == 0) && (!has(self.expressionSelectors) || size(self.expressionSelectors) == 0) && (!has(self.annotationSelectors) || size(self.annotationSelectors) == 0) && (!has(self.fieldSelectors) || size(self.fieldSelectors) == 0) && (!has(self.nodes) || size(self.nodes) == 0) && (!has(self.nodeSelectors) || size(self.nodeSelectors) == 0) && (!has(self.podPhaseSelectors) || size(self.podPhaseSelectors) == 0)"
                      message: "only `namespaces` can be combined with `pods`: Chaos Mesh would ignore the rest"
                    - rule: "!has(self.expressionSelectors) || self.expressionSelectors.all(e, (e.operator in ['In', 'NotIn']) == (has(e.values) && size(e.values) > 0))"
                      message: "the operators In and NotIn need `values`, and the others take none"
                    - rule: "!has(self.fieldSelectors) || size(self.fieldSelectors) == size(['metadata.name', 'metadata.namespace', 'spec.nodeName', 'status.phase', 'status.podIP'].filter(f, f in self.fieldSelectors))"
                      message: "`fieldSelectors` may have metadata.name, metadata.namespace, spec.nodeName, status.phase and status.podIP"
                    - rule: "!has(self.fieldSelectors) || !('status.phase' in self.fieldSelectors) || self.fieldSelectors['status.phase'] in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']"
                      message: "status.phase may be Pending, Running, Succeeded, Failed or Unknown"
                  type: object
                  description: Selects the pods that match all criteria.
                mode:
                  type: string
                  enum: [all, one, fixed, fixed-percent, random-max-percent]
                  description: How many of the matching pods are selected.
                value:
                  maxLength: 7
                  type: string
                  description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[0-9]*$')"
                      message: "expected a whole number without %, e.g. \"2\""
                duration:
                  maxLength: 64
                  type: string
                  description: "Duration of the fault. By default, it lasts until the object is deleted."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                      message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                port:
                  minimum: 1
                  maximum: 65535
                  type: integer
                  description: "Port of the servers in the pods, and of those that the pods call."
                abort: {type: boolean, description: Resets the connection.}
                delay:
                  maxLength: 64
                  type: string
                  description: Delay of the request or of the response.
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$')"
                      message: "expected a duration with a unit, e.g. 100ms, 30s or 1h30m"
                path:
                  minLength: 1
                  maxLength: 200
                  type: string
                  description: "Path of the request, with at most one `*`. By default, all paths match."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$')"
                      message: "expected a path with at most one `*` and no query, e.g. /api/*"
                method:
                  minLength: 1
                  maxLength: 16
                  type: string
                  description: "Method of the request. By default, all methods match."
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^[A-Z]+$')"
                      message: "expected a method in upper case, e.g. GET"
                request_headers:
                  additionalProperties:
                    maxLength: 96
                    type: string
                    x-kubernetes-validations:
                      - rule: "self.matches(r'^[^*]+$')"
                        message: "expected a value that is not empty and has no `*`"
                  maxProperties: 1
                  type: object
                  description: One header that the request must have.
                replace:
                  description: Not supported.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    path:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    method:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    code:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    body:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    queries:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    headers:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                patch:
                  description: Not supported.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    body:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    queries:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                    headers:
                      x-kubernetes-preserve-unknown-fields: true
                      additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use `abort` or `delay`: requests and responses cannot be modified"
                code:
                  description: Not supported.
                  type: integer
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                response_headers:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use `path`, `method` and `request_headers`: only requests can be matched, not responses"
                tls:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations:
                    - rule: "false"
                      message: "not supported; use cleartext HTTP/1.1: encrypted traffic cannot be inspected"
                scheduler:
                  description: Not supported.
                  type: object
                  additionalProperties: {type: string}
                  x-kubernetes-validations: [{rule: "false", message: "not supported; use the kind Schedule"}]
              required: [target, selector, mode, port]
              x-kubernetes-validations:
                - rule: "(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')"
                  message: "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"
                - rule: "!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)"
                  message: "`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"
                - rule: "!has(self.duration) || duration(self.duration) > duration('0s') && duration(self.duration) <= duration('720h')"
                  message: "`duration` is out of range; expected more than 0 and at most 720h"
                - rule: "(has(self.abort) && self.abort) != has(self.delay)"
                  message: "an HTTPChaos needs either `abort: true` or a `delay`"
                - rule: "!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')"
                  message: "`delay` is out of range; expected more than 0 and at most 60s"
                - rule: "!has(self.path) || !self.path.contains('${')"
                  message: "`path` has a `${...}` that no tool has replaced"
              type: object
              description: Aborts or delays the HTTP/1.1 requests that pods receive and send.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
