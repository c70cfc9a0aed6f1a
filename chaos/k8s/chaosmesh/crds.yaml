# SPDX-License-Identifier: GPL-2.0-only
#
# The kinds of Chaos Mesh that the agents take, with what they accept of them. Anything else is refused by the API server,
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
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in these namespaces. Defaults to the namespace of the object.
                    labelSelectors:
                      additionalProperties: {type: string}
                      type: object
                      description: Pods with all these labels.
                    expressionSelectors:
                      maxItems: 4096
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
                      type: object
                      description: Pods with all these annotations.
                    fieldSelectors:
                      additionalProperties: {type: string}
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
                        items: {minLength: 1, type: string}
                        type: array
                      type: object
                      description: Pod names by namespace.
                    nodeSelectors:
                      additionalProperties: {type: string}
                      type: object
                      description: Pods on nodes with all these labels.
                    podPhaseSelectors:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: Pods in one of these phases.
                  type: object
                  description: Selects the pods that match all criteria.
                mode:
                  type: string
                  enum: [all, one, fixed, fixed-percent, random-max-percent]
                  description: How many of the matching pods are selected.
                value:
                  pattern: "^[0-9]*$"
                  type: string
                  description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                duration:
                  pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                  type: string
                  description: "Duration of the fault. By default, it lasts until the object is deleted."
                remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                target:
                  properties:
                    selector:
                      properties:
                        namespaces:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 4096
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
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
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
                            items: {minLength: 1, type: string}
                            type: array
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      pattern: "^[0-9]*$"
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                  required: [selector, mode]
                  type: object
                  description: Pods on the other side of the fault.
                direction:
                  type: string
                  enum: [to, from, both, ""]
                  description: "Packets to the target, from it, or both. Default: to."
                externalTargets:
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  nullable: true
                  type: array
                  description: "Addresses, networks and host names outside the cluster."
                device:
                  type: string
                  description: Restricts the selection to this network device of the pods.
                targetDevice: {type: string, description: Restricts the target to this network device.}
                partitionBehavior:
                  type: string
                  enum: [drop, reject]
                  description: Whether packets are dropped silently or rejected with an ICMP error.
                delay:
                  properties:
                    latency:
                      pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                      type: string
                      description: Delay added to each packet.
                    jitter:
                      pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                      type: string
                      description: Variation of the delay.
                    correlation:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: "Correlation with the previous packet, in percent."
                    reorder:
                      properties:
                        reorder:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: Percentage of packets that are sent ahead of the delayed ones.
                        correlation:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: "Correlation with the previous packet, in percent."
                        gap:
                          minimum: 0
                          maximum: 4294967295
                          type: integer
                          description: Only every Nth packet is reordered.
                      required: [reorder]
                      type: object
                      description: Reorders packets by exempting some from the delay.
                  required: [latency]
                  type: object
                  description: Delays packets.
                loss:
                  properties:
                    loss:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: Percentage of packets.
                    correlation:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: "Correlation with the previous packet, in percent."
                  required: [loss]
                  type: object
                  description: Drops packets.
                duplicate:
                  properties:
                    duplicate:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: Percentage of packets.
                    correlation:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: "Correlation with the previous packet, in percent."
                  required: [duplicate]
                  type: object
                  description: Duplicates packets.
                corrupt:
                  properties:
                    corrupt:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: Percentage of packets.
                    correlation:
                      pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                      type: string
                      description: "Correlation with the previous packet, in percent."
                  required: [corrupt]
                  type: object
                  description: Flips a bit in packets.
                rate:
                  properties:
                    rate:
                      pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                      type: string
                      description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                  required: [rate]
                  type: object
                  description: Bandwidth limit that can be combined with other netem faults.
                bandwidth:
                  properties:
                    rate:
                      pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                      type: string
                      description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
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
              required: [action, selector, mode]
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
                  type: string
                  description: "Five-field cron expression, or `@every 10m`."
                type:
                  type: string
                  enum: [NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Workflow]
                  description: Kind of the object to create.
                concurrencyPolicy:
                  type: string
                  enum: [Forbid, Allow]
                  description: "Whether a new object may start while the previous one is still active. Default: Forbid."
                historyLimit:
                  minimum: 1
                  type: integer
                  description: "Number of finished objects to keep. Default: 1."
                startingDeadlineSeconds:
                  minimum: 0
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
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in these namespaces. Defaults to the namespace of the object.
                        labelSelectors:
                          additionalProperties: {type: string}
                          type: object
                          description: Pods with all these labels.
                        expressionSelectors:
                          maxItems: 4096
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
                          type: object
                          description: Pods with all these annotations.
                        fieldSelectors:
                          additionalProperties: {type: string}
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
                            items: {minLength: 1, type: string}
                            type: array
                          type: object
                          description: Pod names by namespace.
                        nodeSelectors:
                          additionalProperties: {type: string}
                          type: object
                          description: Pods on nodes with all these labels.
                        podPhaseSelectors:
                          maxItems: 4096
                          items: {minLength: 1, type: string}
                          nullable: true
                          type: array
                          description: Pods in one of these phases.
                      type: object
                      description: Selects the pods that match all criteria.
                    mode:
                      type: string
                      enum: [all, one, fixed, fixed-percent, random-max-percent]
                      description: How many of the matching pods are selected.
                    value:
                      pattern: "^[0-9]*$"
                      type: string
                      description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                    duration:
                      pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                      type: string
                      description: "Duration of the fault. By default, it lasts until the object is deleted."
                    remoteCluster: {type: string, enum: [""], description: "Not supported; must be empty."}
                    target:
                      properties:
                        selector:
                          properties:
                            namespaces:
                              maxItems: 4096
                              items: {minLength: 1, type: string}
                              nullable: true
                              type: array
                              description: Pods in these namespaces. Defaults to the namespace of the object.
                            labelSelectors:
                              additionalProperties: {type: string}
                              type: object
                              description: Pods with all these labels.
                            expressionSelectors:
                              maxItems: 4096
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
                              type: object
                              description: Pods with all these annotations.
                            fieldSelectors:
                              additionalProperties: {type: string}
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
                                items: {minLength: 1, type: string}
                                type: array
                              type: object
                              description: Pod names by namespace.
                            nodeSelectors:
                              additionalProperties: {type: string}
                              type: object
                              description: Pods on nodes with all these labels.
                            podPhaseSelectors:
                              maxItems: 4096
                              items: {minLength: 1, type: string}
                              nullable: true
                              type: array
                              description: Pods in one of these phases.
                          type: object
                          description: Selects the pods that match all criteria.
                        mode:
                          type: string
                          enum: [all, one, fixed, fixed-percent, random-max-percent]
                          description: How many of the matching pods are selected.
                        value:
                          pattern: "^[0-9]*$"
                          type: string
                          description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                      required: [selector, mode]
                      type: object
                      description: Pods on the other side of the fault.
                    direction:
                      type: string
                      enum: [to, from, both, ""]
                      description: "Packets to the target, from it, or both. Default: to."
                    externalTargets:
                      maxItems: 4096
                      items: {minLength: 1, type: string}
                      nullable: true
                      type: array
                      description: "Addresses, networks and host names outside the cluster."
                    device:
                      type: string
                      description: Restricts the selection to this network device of the pods.
                    targetDevice: {type: string, description: Restricts the target to this network device.}
                    partitionBehavior:
                      type: string
                      enum: [drop, reject]
                      description: Whether packets are dropped silently or rejected with an ICMP error.
                    delay:
                      properties:
                        latency:
                          pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                          type: string
                          description: Delay added to each packet.
                        jitter:
                          pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                          type: string
                          description: Variation of the delay.
                        correlation:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: "Correlation with the previous packet, in percent."
                        reorder:
                          properties:
                            reorder:
                              pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                              type: string
                              description: Percentage of packets that are sent ahead of the delayed ones.
                            correlation:
                              pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                              type: string
                              description: "Correlation with the previous packet, in percent."
                            gap:
                              minimum: 0
                              maximum: 4294967295
                              type: integer
                              description: Only every Nth packet is reordered.
                          required: [reorder]
                          type: object
                          description: Reorders packets by exempting some from the delay.
                      required: [latency]
                      type: object
                      description: Delays packets.
                    loss:
                      properties:
                        loss:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: Percentage of packets.
                        correlation:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: "Correlation with the previous packet, in percent."
                      required: [loss]
                      type: object
                      description: Drops packets.
                    duplicate:
                      properties:
                        duplicate:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: Percentage of packets.
                        correlation:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: "Correlation with the previous packet, in percent."
                      required: [duplicate]
                      type: object
                      description: Duplicates packets.
                    corrupt:
                      properties:
                        corrupt:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: Percentage of packets.
                        correlation:
                          pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                          type: string
                          description: "Correlation with the previous packet, in percent."
                      required: [corrupt]
                      type: object
                      description: Flips a bit in packets.
                    rate:
                      properties:
                        rate:
                          pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                          type: string
                          description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                      required: [rate]
                      type: object
                      description: Bandwidth limit that can be combined with other netem faults.
                    bandwidth:
                      properties:
                        rate:
                          pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                          type: string
                          description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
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
                  required: [action, selector, mode]
                  type: object
                  description: A network fault between pods.
                podChaos: {x-kubernetes-preserve-unknown-fields: true}
                dnsChaos: {x-kubernetes-preserve-unknown-fields: true}
                httpChaos: {x-kubernetes-preserve-unknown-fields: true}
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
                    entry: {minLength: 1, type: string, description: The template that runs first.}
                    templates:
                      minItems: 1
                      maxItems: 4096
                      items:
                        properties:
                          name:
                            minLength: 1
                            type: string
                            description: "Name that `entry` and `children` refer to."
                          templateType: {minLength: 1, type: string, description: Type of the step.}
                          deadline:
                            pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                            type: string
                            description: Maximum duration of the step.
                          children:
                            maxItems: 4096
                            items: {minLength: 1, type: string}
                            nullable: true
                            type: array
                            description: Templates that Serial and Parallel run.
                          schedule:
                            x-kubernetes-preserve-unknown-fields: true
                            description: The spec of a Schedule.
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
                                description: "Synchronous ends when it reaches successThreshold; Continuous runs for its whole duration. Default: Continuous."
                              type:
                                type: string
                                enum: [HTTP]
                                description: "Protocol of the check. Default: HTTP."
                              duration:
                                pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                type: string
                                description: "Duration of the check. Defaults to the step's deadline."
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
                              recordsHistoryLimit: {minimum: 0, type: integer}
                              http:
                                properties:
                                  url: {minLength: 1, type: string, description: Request URL.}
                                  method:
                                    minLength: 1
                                    type: string
                                    description: "GET or POST. Default: GET."
                                  headers: {x-kubernetes-preserve-unknown-fields: true}
                                  body: {minLength: 1, type: string, description: Request body.}
                                  criteria:
                                    properties:
                                      statusCode:
                                        pattern: "^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$"
                                        type: string
                                        description: "Status code, or range of codes, that counts as success, e.g. 200 or 200-299."
                                    required: [statusCode]
                                    type: object
                                    description: Success criteria.
                                required: [url, criteria]
                                type: object
                                description: HTTP request of the check.
                            required: [http]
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
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 4096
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
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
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
                                      items: {minLength: 1, type: string}
                                      type: array
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                pattern: "^[0-9]*$"
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                              duration:
                                pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                type: string
                                description: "Duration of the fault. By default, it lasts until the object is deleted."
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
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods in these namespaces. Defaults to the namespace of the object.
                                      labelSelectors:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Pods with all these labels.
                                      expressionSelectors:
                                        maxItems: 4096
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
                                        type: object
                                        description: Pods with all these annotations.
                                      fieldSelectors:
                                        additionalProperties: {type: string}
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
                                          items: {minLength: 1, type: string}
                                          type: array
                                        type: object
                                        description: Pod names by namespace.
                                      nodeSelectors:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Pods on nodes with all these labels.
                                      podPhaseSelectors:
                                        maxItems: 4096
                                        items: {minLength: 1, type: string}
                                        nullable: true
                                        type: array
                                        description: Pods in one of these phases.
                                    type: object
                                    description: Selects the pods that match all criteria.
                                  mode:
                                    type: string
                                    enum: [all, one, fixed, fixed-percent, random-max-percent]
                                    description: How many of the matching pods are selected.
                                  value:
                                    pattern: "^[0-9]*$"
                                    type: string
                                    description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                                required: [selector, mode]
                                type: object
                                description: Pods on the other side of the fault.
                              direction:
                                type: string
                                enum: [to, from, both, ""]
                                description: "Packets to the target, from it, or both. Default: to."
                              externalTargets:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: "Addresses, networks and host names outside the cluster."
                              device:
                                type: string
                                description: Restricts the selection to this network device of the pods.
                              targetDevice:
                                type: string
                                description: Restricts the target to this network device.
                              partitionBehavior:
                                type: string
                                enum: [drop, reject]
                                description: Whether packets are dropped silently or rejected with an ICMP error.
                              delay:
                                properties:
                                  latency:
                                    pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                    type: string
                                    description: Delay added to each packet.
                                  jitter:
                                    pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                    type: string
                                    description: Variation of the delay.
                                  correlation:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                  reorder:
                                    properties:
                                      reorder:
                                        pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                        type: string
                                        description: Percentage of packets that are sent ahead of the delayed ones.
                                      correlation:
                                        pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                        type: string
                                        description: "Correlation with the previous packet, in percent."
                                      gap:
                                        minimum: 0
                                        maximum: 4294967295
                                        type: integer
                                        description: Only every Nth packet is reordered.
                                    required: [reorder]
                                    type: object
                                    description: Reorders packets by exempting some from the delay.
                                required: [latency]
                                type: object
                                description: Delays packets.
                              loss:
                                properties:
                                  loss:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: Percentage of packets.
                                  correlation:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                required: [loss]
                                type: object
                                description: Drops packets.
                              duplicate:
                                properties:
                                  duplicate:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: Percentage of packets.
                                  correlation:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                required: [duplicate]
                                type: object
                                description: Duplicates packets.
                              corrupt:
                                properties:
                                  corrupt:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: Percentage of packets.
                                  correlation:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                required: [corrupt]
                                type: object
                                description: Flips a bit in packets.
                              rate:
                                properties:
                                  rate:
                                    pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                                required: [rate]
                                type: object
                                description: Bandwidth limit that can be combined with other netem faults.
                              bandwidth:
                                properties:
                                  rate:
                                    pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                                    type: string
                                    description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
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
                            required: [action, selector, mode]
                            type: object
                            description: A network fault between pods.
                          podChaos: {x-kubernetes-preserve-unknown-fields: true}
                          dnsChaos: {x-kubernetes-preserve-unknown-fields: true}
                          httpChaos: {x-kubernetes-preserve-unknown-fields: true}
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
                        type: object
                      type: array
                      description: Definition of a step.
                  required: [entry, templates]
                  type: object
                  description: Runs faults in sequence and in parallel.
              required: [schedule, type]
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
                entry: {minLength: 1, type: string, description: The template that runs first.}
                templates:
                  minItems: 1
                  maxItems: 4096
                  items:
                    properties:
                      name:
                        minLength: 1
                        type: string
                        description: "Name that `entry` and `children` refer to."
                      templateType: {minLength: 1, type: string, description: Type of the step.}
                      deadline:
                        pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                        type: string
                        description: Maximum duration of the step.
                      children:
                        maxItems: 4096
                        items: {minLength: 1, type: string}
                        nullable: true
                        type: array
                        description: Templates that Serial and Parallel run.
                      schedule:
                        x-kubernetes-preserve-unknown-fields: true
                        description: The spec of a Schedule.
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
                            description: "Synchronous ends when it reaches successThreshold; Continuous runs for its whole duration. Default: Continuous."
                          type:
                            type: string
                            enum: [HTTP]
                            description: "Protocol of the check. Default: HTTP."
                          duration:
                            pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                            type: string
                            description: "Duration of the check. Defaults to the step's deadline."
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
                          recordsHistoryLimit: {minimum: 0, type: integer}
                          http:
                            properties:
                              url: {minLength: 1, type: string, description: Request URL.}
                              method:
                                minLength: 1
                                type: string
                                description: "GET or POST. Default: GET."
                              headers: {x-kubernetes-preserve-unknown-fields: true}
                              body: {minLength: 1, type: string, description: Request body.}
                              criteria:
                                properties:
                                  statusCode:
                                    pattern: "^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$"
                                    type: string
                                    description: "Status code, or range of codes, that counts as success, e.g. 200 or 200-299."
                                required: [statusCode]
                                type: object
                                description: Success criteria.
                            required: [url, criteria]
                            type: object
                            description: HTTP request of the check.
                        required: [http]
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
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in these namespaces. Defaults to the namespace of the object.
                              labelSelectors:
                                additionalProperties: {type: string}
                                type: object
                                description: Pods with all these labels.
                              expressionSelectors:
                                maxItems: 4096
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
                                type: object
                                description: Pods with all these annotations.
                              fieldSelectors:
                                additionalProperties: {type: string}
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
                                  items: {minLength: 1, type: string}
                                  type: array
                                type: object
                                description: Pod names by namespace.
                              nodeSelectors:
                                additionalProperties: {type: string}
                                type: object
                                description: Pods on nodes with all these labels.
                              podPhaseSelectors:
                                maxItems: 4096
                                items: {minLength: 1, type: string}
                                nullable: true
                                type: array
                                description: Pods in one of these phases.
                            type: object
                            description: Selects the pods that match all criteria.
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How many of the matching pods are selected.
                          value:
                            pattern: "^[0-9]*$"
                            type: string
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                          duration:
                            pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                            type: string
                            description: "Duration of the fault. By default, it lasts until the object is deleted."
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
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods in these namespaces. Defaults to the namespace of the object.
                                  labelSelectors:
                                    additionalProperties: {type: string}
                                    type: object
                                    description: Pods with all these labels.
                                  expressionSelectors:
                                    maxItems: 4096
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
                                    type: object
                                    description: Pods with all these annotations.
                                  fieldSelectors:
                                    additionalProperties: {type: string}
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
                                      items: {minLength: 1, type: string}
                                      type: array
                                    type: object
                                    description: Pod names by namespace.
                                  nodeSelectors:
                                    additionalProperties: {type: string}
                                    type: object
                                    description: Pods on nodes with all these labels.
                                  podPhaseSelectors:
                                    maxItems: 4096
                                    items: {minLength: 1, type: string}
                                    nullable: true
                                    type: array
                                    description: Pods in one of these phases.
                                type: object
                                description: Selects the pods that match all criteria.
                              mode:
                                type: string
                                enum: [all, one, fixed, fixed-percent, random-max-percent]
                                description: How many of the matching pods are selected.
                              value:
                                pattern: "^[0-9]*$"
                                type: string
                                description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                            required: [selector, mode]
                            type: object
                            description: Pods on the other side of the fault.
                          direction:
                            type: string
                            enum: [to, from, both, ""]
                            description: "Packets to the target, from it, or both. Default: to."
                          externalTargets:
                            maxItems: 4096
                            items: {minLength: 1, type: string}
                            nullable: true
                            type: array
                            description: "Addresses, networks and host names outside the cluster."
                          device:
                            type: string
                            description: Restricts the selection to this network device of the pods.
                          targetDevice:
                            type: string
                            description: Restricts the target to this network device.
                          partitionBehavior:
                            type: string
                            enum: [drop, reject]
                            description: Whether packets are dropped silently or rejected with an ICMP error.
                          delay:
                            properties:
                              latency:
                                pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                type: string
                                description: Delay added to each packet.
                              jitter:
                                pattern: "^(0|([0-9]+(\\.[0-9]*)?(ns|us|µs|ms|s|m|h))+)$"
                                type: string
                                description: Variation of the delay.
                              correlation:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: "Correlation with the previous packet, in percent."
                              reorder:
                                properties:
                                  reorder:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: Percentage of packets that are sent ahead of the delayed ones.
                                  correlation:
                                    pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                    type: string
                                    description: "Correlation with the previous packet, in percent."
                                  gap:
                                    minimum: 0
                                    maximum: 4294967295
                                    type: integer
                                    description: Only every Nth packet is reordered.
                                required: [reorder]
                                type: object
                                description: Reorders packets by exempting some from the delay.
                            required: [latency]
                            type: object
                            description: Delays packets.
                          loss:
                            properties:
                              loss:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: Percentage of packets.
                              correlation:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: "Correlation with the previous packet, in percent."
                            required: [loss]
                            type: object
                            description: Drops packets.
                          duplicate:
                            properties:
                              duplicate:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: Percentage of packets.
                              correlation:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: "Correlation with the previous packet, in percent."
                            required: [duplicate]
                            type: object
                            description: Duplicates packets.
                          corrupt:
                            properties:
                              corrupt:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: Percentage of packets.
                              correlation:
                                pattern: "^(100(\\.0*)?|[0-9]{1,2}(\\.[0-9]*)?)$"
                                type: string
                                description: "Correlation with the previous packet, in percent."
                            required: [corrupt]
                            type: object
                            description: Flips a bit in packets.
                          rate:
                            properties:
                              rate:
                                pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                                type: string
                                description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
                            required: [rate]
                            type: object
                            description: Bandwidth limit that can be combined with other netem faults.
                          bandwidth:
                            properties:
                              rate:
                                pattern: "^[0-9]+(\\.[0-9]+)? ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$"
                                type: string
                                description: "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second."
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
                        required: [action, selector, mode]
                        type: object
                        description: A network fault between pods.
                      podChaos: {x-kubernetes-preserve-unknown-fields: true}
                      dnsChaos: {x-kubernetes-preserve-unknown-fields: true}
                      httpChaos: {x-kubernetes-preserve-unknown-fields: true}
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
                    type: object
                  type: array
                  description: Definition of a step.
              required: [entry, templates]
              type: object
              description: Runs faults in sequence and in parallel.
              # END chaos
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
